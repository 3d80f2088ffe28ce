//! Tests where playback stops, and that the Raft diagram follows a write to its commit or its erasure.

use std::sync::Arc;

use prova_cluster::ElectionGroup;
use prova_dashboard::app::{App, DisplayOptions, Focus};
use prova_dashboard::page_model::Block;
use prova_dashboard::picture::{ElectionPicture, Picture};
use prova_dashboard::screen_export::cells;
use prova_kernel::{SimTime, Span};
use prova_observe::election_log::ElectionEventKind;
use prova_runner::{Run, RunOptions};
use prova_scenario::Plan;
use prova_ui_texts::dashboard::views::election::ElectionStep;

use crate::stage::{English, keys, open, open_plan, screen_text};
use crate::{common, size};

const FRAME: Span = Span::millis(400);

fn plan_with_seed(name: &str, seed: u64) -> Arc<Plan> {
    let plan = Arc::unwrap_or_clone(common::load_builtin_plan(name));
    Arc::new(Plan { seed, ..plan })
}

fn now(app: &App) -> SimTime {
    app.current_branch().expect("a run").timeline.cursor().at
}

/// Presses Space and waits for the next stop. Returns the time on the clock after each frame.
fn play_to_next_stop(app: &mut App) -> Vec<SimTime> {
    keys(app, "space");
    let mut times = Vec::new();
    while app.is_playing() || app.is_chasing() {
        app.tick(FRAME);
        times.push(now(app));
        assert!(times.len() < 20_000, "{}", screen_text(app));
    }
    if app.screen().overlay.is_some() {
        keys(app, "esc");
    }
    times
}

fn diagram(app: &mut App) -> Option<ElectionPicture> {
    let panels = app.screen().panels;
    let picture = panels.iter().find(|panel| panel.focus == Focus::Main)?.page.picture()?;
    if let Picture::Ballot(election) = picture { Some((**election).clone()) } else { None }
}

/// When each election but a group's first one ends, and the step that ends it, in a run without a dashboard.
fn takeovers(plan: Arc<Plan>) -> Vec<(SimTime, ElectionStep)> {
    let mut run = Run::new(plan, RunOptions::default()).expect("a valid plan");
    run.play_until(run.plan().until);
    let mut found = Vec::new();
    for group in [ElectionGroup::Etcd, ElectionGroup::Scheduler, ElectionGroup::Controllers] {
        let events = run.seen().expect("an observed run").elections.events(group).iter();
        let results = events.filter_map(|event| match (group, &event.kind) {
            (ElectionGroup::Etcd, ElectionEventKind::Committed { .. }) => {
                Some((event.at, ElectionStep::Committed))
            }
            (ElectionGroup::Etcd, _) => None,
            (_, ElectionEventKind::Won { .. }) => Some((event.at, ElectionStep::HoldsLease)),
            (_, _) => None,
        });
        found.extend(results.skip(1));
    }
    found
}

#[test]
fn playback_stops_on_the_finished_diagram_of_every_election() {
    let scenarios = [
        "leader-election",
        "split-vote",
        "stale-candidate",
        "isolated-leader",
        "stale-read",
        "raft/wan-one-failed",
        "raft/wan-two-failed",
        "raft/randomized-timeouts",
    ];
    let (mut raft, mut leases) = (0, 0);
    for seed in 1..=size::cases(3, 20) {
        for name in scenarios {
            let plan = plan_with_seed(name, seed);
            let mut missed = takeovers(Arc::clone(&plan));
            raft += missed.iter().filter(|(_, step)| *step == ElectionStep::Committed).count();
            leases += missed.iter().filter(|(_, step)| *step == ElectionStep::HoldsLease).count();
            // Under another name the scenario has no notes, and plays at a constant speed.
            let folder = if seed % 3 == 0 { "own-" } else { "scenarios/" };
            let size = if seed % 2 == 0 { (80, 24) } else { (120, 36) };
            let options = DisplayOptions { size, ..English::options() };
            let mut app =
                open_plan(format!("{folder}{name}.ron"), None, Arc::clone(&plan), options);
            while !missed.is_empty() && now(&app) < plan.until {
                play_to_next_stop(&mut app);
                let (at, text) = (now(&app), screen_text(&mut app));
                let rows = diagram(&mut app).map(|picture| picture.rows).unwrap_or_default();
                let drawn = rows.iter().filter(|row| row.at == at && text.contains(&row.label));
                drawn.for_each(|row| missed.retain(|result| *result != (at, row.step)));
            }
            assert!(missed.is_empty(), "{name}, seed {seed}: no stop at {missed:?}");
        }
    }
    println!("{raft} Raft elections and {leases} takeovers of a Lease");
    assert!(raft >= 12 && leases >= 3, "{raft} and {leases}");
}

#[test]
fn stale_candidate_is_refused_and_the_isolated_leader_erases_its_write_with_any_seed() {
    let cases = [
        ("stale-candidate", "63s", "etcd-1, whose"),
        ("isolated-leader", "90300ms", "(never committed)"),
    ];
    for seed in 1..=size::cases(4, 20) {
        for (name, at, part) in cases {
            let mut app =
                open_plan("own.ron".into(), None, plan_with_seed(name, seed), English::options());
            keys(&mut app, &format!("g {at} enter 5"));
            let text = screen_text(&mut app);
            assert!(text.contains(part), "seed {seed}\n{text}");
        }
    }
}

#[test]
fn each_stop_of_the_notes_marks_its_own_step_whatever_the_seed() {
    let pages = [
        ("Before it becomes a candidate", ElectionStep::GrantsPreVote),
        ("The member whose timer", ElectionStep::AsksVote),
        ("The other follower says", ElectionStep::Won),
        ("The new leader at once", ElectionStep::Committed),
    ];
    for seed in [1, 3] {
        let options = DisplayOptions { size: (200, 50), ..English::options() };
        let plan = plan_with_seed("leader-election", seed);
        let mut app = open_plan("scenarios/leader-election.ron".into(), None, plan, options);
        keys(&mut app, "g 59s enter");
        play_to_next_stop(&mut app);
        assert!(screen_text(&mut app).contains("The election timers are filling: etcd-"));
        for (opening, step) in pages {
            play_to_next_stop(&mut app);
            let rows = diagram(&mut app).expect("the diagram").rows;
            let marked = rows.iter().rfind(|row| row.is_current).map(|row| row.step);
            assert_eq!(marked, Some(step), "seed {seed}");
            let panels = app.screen().panels;
            let mut blocks = panels.iter().flat_map(|panel| &panel.page.blocks);
            let note = blocks.find_map(|block| {
                let Block::Passages(passages) = block else { return None };
                let lines = &passages.iter().find(|passage| passage.now)?.lines;
                Some(lines.iter().map(|line| line.letters()).collect::<String>())
            });
            assert!(note.as_ref().is_some_and(|note| note.contains(opening)), "{seed}: {note:?}");
        }
    }
}

#[test]
fn erased_write_is_struck_out_below_the_entries_that_replaced_it() {
    let mut app = open("isolated-leader", English::options());
    let struck = |app: &mut App| {
        let buffer = cells(&app.screen(), app.look().theme);
        let struck =
            buffer.content.iter().filter(|cell| format!("{:?}", cell.modifier).contains("CROSSED"));
        struck.map(|cell| cell.symbol()).collect::<String>()
    };
    keys(&mut app, "g 61400ms enter 5");
    assert!(screen_text(&mut app).contains("write 332: frontend"));
    assert_eq!(struck(&mut app), "");
    keys(&mut app, "g 91s enter");
    assert_eq!(struck(&mut app), "write 332: frontend11");
    let picture = diagram(&mut app).expect("the diagram");
    let column = picture.columns.iter().position(|index| *index == Some(332)).expect("entry 332");
    assert_eq!(picture.erasure().and_then(|row| row.term_at(332)), Some(1));
    assert!(picture.seats.iter().all(|member| member.column_terms[column] == Some(2)));
}

#[test]
fn write_is_committed_while_the_slow_follower_is_still_saving_it() {
    let mut app = open("isolated-leader", English::options());
    keys(&mut app, "g 35100ms enter 5");
    let (text, picture) = (screen_text(&mut app), diagram(&mut app).expect("the diagram"));
    assert!(
        text.contains(": frontend") && text.contains("is committed: it is on 2 of 3"),
        "{text}"
    );
    let index = picture.rows[0].entries[0].index;
    let unsaved = picture.seats.iter().map(|member| picture.is_unsaved(member, index));
    assert_eq!(unsaved.collect::<Vec<_>>(), [true, false, false]);
}

#[test]
fn lease_names_its_holder_as_the_diagram_does() {
    let mut app = open("leader-election", English::options());
    keys(&mut app, "g 105s enter 5");
    let text = screen_text(&mut app);
    assert!(text.contains("holder: scheduler-3") && !text.contains("cp-3"), "{text}");
}

#[test]
fn delivered_request_has_no_cross_on_its_way() {
    let options = DisplayOptions { size: (120, 50), ..English::options() };
    let mut app = open("split-vote", options);
    keys(&mut app, "g 61s enter 5");
    let text = screen_text(&mut app);
    let request = text.lines().find(|line| line.contains("vote? log ends")).expect(&text);
    assert!(text.contains("╌ etcd-2 ╌") && !request.contains('✖'), "{text}");
}

#[test]
fn scripted_fault_is_announced_after_one_of_the_users() {
    let mut app = open("leader-election", English::options());
    keys(&mut app, "g 55s enter :");
    app.paste("do crash(etcd(3))");
    keys(&mut app, "enter");
    let text = screen_text(&mut app);
    assert!(text.contains("The scenario's own fault will follow at 60 s"), "{text}");
    while now(&app) < SimTime::from_secs(60) {
        play_to_next_stop(&mut app);
    }
    let text = screen_text(&mut app);
    assert!(text.contains("The scenario added its own fault to yours at 60 s"), "{text}");
}

#[test]
fn playback_neither_lingers_on_one_moment_nor_jumps_to_the_end() {
    let mut app = open("node-failure", English::options());
    let end = app.current_branch().expect("a run").timeline.end();
    let mut times = Vec::new();
    while now(&app) < end {
        // The dashboard simulates ahead while the reader reads.
        while app.is_busy() {
            app.tick(Span::ZERO);
        }
        times = play_to_next_stop(&mut app);
        let same_second = times.chunk_by(|a, b| a.as_secs() == b.as_secs()).map(<[_]>::len);
        assert!(same_second.max() <= Some(12), "{times:?}");
    }
    assert!(times.windows(2).all(|pair| pair[1].since(pair[0]) < Span::secs(60)), "{times:?}");
    assert!(times.len() > 3, "{times:?}");
}
