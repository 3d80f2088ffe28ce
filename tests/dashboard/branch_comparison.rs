//! Holds the figures of `f` and of a fork's headline against replays of both runs.
//!
//! The expected values come from the simulated world and the request counters, never from a diagnosis.

use std::collections::BTreeMap;

use prova_api::{Kind, ObjectKey, Pod};
use prova_cluster::ActorRole;
use prova_dashboard::page_model::Block;
use prova_dashboard::picture::{BranchOutcome, Picture};
use prova_dashboard::plain_text_renderer::sentences;
use prova_kernel::{ActorState, SimTime, Span};
use prova_narration::expectations::title;
use prova_narration::number_format::{format_count, rounded_duration};
use prova_raft::Role;
use prova_runner::{Run, Variation, VerdictStatus};
use prova_ui_texts::Lang;

use crate::interventions::Intervened;
use crate::size;
use crate::stage::{English, keys, open, screen_text};

const WORKLOADS: [&str; 4] = ["frontend", "backend", "cache", "database"];
const LEADER: &str = "etcd leader";
const JUDGEMENTS: [&str; 11] = [
    "better",
    "worse",
    "the same",
    "failed",
    "harm",
    "recovered",
    "was back",
    "earlier",
    "later",
    "waited",
    "request(",
];
/// The number of seconds after a machine's return in which its pods may still have their old status.
const RESTART_SECONDS: usize = 5;

/// The state of a run in the middle of each second.
struct World {
    /// The ready and desired counts by row. A second is `None` while statuses may be outdated.
    counts: Vec<Option<BTreeMap<&'static str, (usize, usize)>>>,
    lost: u64,
    expectations: Vec<(String, VerdictStatus)>,
}

fn sample_time(second: usize) -> SimTime {
    SimTime::from_secs(second as u64) + Span::millis(500)
}

fn stopped_machines(run: &Run) -> Vec<String> {
    let directory = &run.seen().unwrap().directory;
    let is_stopped = |slot: &_| {
        matches!(directory.role(*slot), Some(ActorRole::Runtime(_)))
            && run.sim().state(*slot) != ActorState::Running
    };
    let machines = directory.machines().iter().filter(|one| one.slots.iter().any(is_stopped));
    machines.map(|machine| machine.name.to_string()).collect()
}

fn counts_of(run: &Run, stopped: &[String]) -> BTreeMap<&'static str, (usize, usize)> {
    let seen = run.seen().unwrap();
    let pods = |name: &'static str| {
        let ready = seen.model.of::<Pod>().filter(|pod| {
            pod.metadata.name.starts_with(name)
                && pod.is_ready()
                && !pod.metadata.is_terminating()
                && !stopped.contains(&pod.spec.node_name.to_string())
        });
        let deployment = seen.model.get(Kind::Deployment, &ObjectKey::new("default", name));
        let desired = deployment.and_then(|one| one.replicas()).unwrap_or(0);
        (name, (ready.count(), usize::try_from(desired).unwrap()))
    };
    let has_leader = (0..).zip(run.sim().world().etcd()).any(|(index, member)| {
        let state = run.sim().state(seen.directory.slot(ActorRole::Etcd(index)));
        state == ActorState::Running && member.node().role() == Role::Leader
    });
    WORKLOADS.map(pods).into_iter().chain([(LEADER, (usize::from(has_leader), 1))]).collect()
}

impl World {
    fn replay(original: &Run) -> World {
        let end = original.plan().until;
        let mut run = Variation::default().start_until(original, end).unwrap();
        let (mut counts, mut stopped, mut settled) = (Vec::new(), Vec::new(), 0);
        for second in (0..).take_while(|second| sample_time(*second) < end) {
            run.play_until(sample_time(second));
            let before = std::mem::replace(&mut stopped, stopped_machines(&run));
            if before.iter().any(|machine| !stopped.contains(machine)) {
                settled = second + RESTART_SECONDS;
            }
            counts.push((second >= settled).then(|| counts_of(&run, &stopped)));
        }
        run.play_until(end);
        let (verdict, expected) = (run.report().verdict, run.plan().expect.iter().enumerate());
        let result = |(number, one): (_, &prova_scenario::syntax_tree::spanned::Spanned<_>)| {
            (title(&one.value, Lang::En), verdict.expectation(number))
        };
        let clients = run.seen().unwrap().metrics.clients.values();
        let lost = clients.map(|counts| counts.lost()).sum();
        World { counts, lost, expectations: expected.map(result).collect() }
    }

    fn at(&self, second: usize, name: &str) -> Option<(usize, usize)> {
        Some(self.counts.get(second)?.as_ref()?[name])
    }

    /// After the startup, a bar with the exact counts stands wherever pods are missing, and nowhere else.
    fn check_bars(&self, side: &BranchOutcome, case: &str) {
        for name in WORKLOADS.into_iter().chain([LEADER]) {
            let row = side.rows.iter().find(|row| row.name == name);
            let mut has_started = false;
            for second in 0..self.counts.len() {
                let Some((ready, desired)) = self.at(second, name) else { continue };
                let at = sample_time(second);
                let mut gaps = row.iter().flat_map(|row| &row.gaps);
                let gap = gaps.find(|gap| gap.from <= at && gap.until.is_none_or(|end| at < end));
                has_started |= (1..=ready).contains(&desired);
                let expected = (ready < desired).then_some((ready, desired));
                let drawn = gap.map(|gap| (gap.works, gap.wanted));
                assert!(
                    drawn == expected || drawn.is_none() && !has_started,
                    "{case}: {name} at {at} in {}: {drawn:?}, but {expected:?}",
                    side.name
                );
            }
        }
    }
}

fn check_sentence(says: &str, details: &str, [old, new]: [&World; 2], case: &str) {
    let [before, after] = [old, new].map(|world| format_count(Lang::En, world.lost));
    let singular = says.replace("request is lost", "requests are lost");
    let other =
        if before == after { format!("({before} w") } else { format!("instead of {before}") };
    assert!(singular.contains(&format!(" {after} requests are lost {other}")), "{case}: {says}");
    let results = || old.expectations.iter().zip(&new.expectations);
    for ((name, old), (_, new)) in results() {
        assert_eq!(details.contains(name), old != new, "{case}: {name}: {details}");
    }
    let count = |from: &[VerdictStatus], to| {
        results().filter(|((_, old), (_, new))| from.contains(old) && *new == to).count()
    };
    let passed = [VerdictStatus::Passed];
    let unmet = count(&passed, VerdictStatus::Failed);
    let clause =
        if unmet == 1 { "1 expectation".to_owned() } else { format!("{unmet} expectations") };
    // A fork that loses fewer requests names its unmet expectations only in the details.
    let is_in_headline = unmet > 0 && new.lost >= old.lost;
    let clause = format!("{clause} no longer hold");
    assert_eq!(says.contains(&format!(" {clause}")), is_in_headline, "{case}: {says}");
    assert_eq!(details.contains(&clause), unmet > 0, "{case}: {details}");
    let held =
        format!(" {}/{} expectations hold in both", count(&passed, passed[0]), results().len());
    assert_eq!(says.contains(&held), old.expectations == new.expectations, "{case}: {says}");
}

/// Checks one row of the table. Returns the workload if the row compares ready pods.
fn check_figure(
    cells: &[String],
    worlds: [&World; 2],
    (sides, end): (&[BranchOutcome; 2], SimTime),
    case: &str,
) -> Option<String> {
    let (name, label) = cells[0].split_once(": ").unwrap_or(("", &cells[0]));
    let period = label.strip_prefix("ready pods during ");
    for (side, (world, figure)) in sides.iter().zip(worlds.into_iter().zip(&cells[1..])) {
        if label == "lost requests" {
            assert_eq!(*figure, format_count(Lang::En, world.lost), "{case}");
        } else if let Some(period) = period {
            let (from, until) = period.trim_end_matches(" s").split_once('–').unwrap();
            for second in from.parse().unwrap()..until.parse().unwrap() {
                let ready = world.at(second, name).map(|(ready, _)| ready.to_string());
                assert!(
                    ready.is_none_or(|ready| ready == *figure),
                    "{case}: {cells:?} at {second}"
                );
            }
        } else {
            let row = side.rows.iter().find(|row| row.name.starts_with(name)).expect(case);
            let bars = row.gaps.iter().map(|gap| gap.until.unwrap_or(end).since(gap.from));
            assert_eq!(*figure, rounded_duration(Lang::En, bars.sum()), "{case}: {cells:?}");
        }
    }
    period.map(|_| name.to_owned())
}

/// Returns the sentences of the comparison, or `None` if no intervention made a branch.
fn check_comparison(mut intervened: Intervened, original: &World) -> Option<String> {
    keys(&mut intervened.app, "end 1");
    if intervened.run().actions().is_empty() && !intervened.description.contains(": set ") {
        return None;
    }
    let worlds = [original, &World::replay(intervened.run())];
    let (app, case) = (&mut intervened.app, &intervened.description);
    let fork = app.screen().headline;
    check_sentence(&fork.says, &fork.more, worlds, case);
    assert!(sentences(&app.screen()).iter().any(|line| line.contains(&fork.says)), "{case}");

    keys(app, "f enter");
    let screen = app.screen();
    let [Block::Picture(Picture::Futures(comparison)), Block::Table(table), ..] =
        &screen.panels[0].page.blocks[..]
    else {
        panic!("{case}: no comparison");
    };
    assert_eq!(screen.headline.says, fork.says, "{case}");
    assert!(fork.more.starts_with(&screen.headline.more), "{case}");
    check_sentence(&screen.headline.says, &comparison.why.join(" "), worlds, case);
    worlds.iter().zip(&comparison.sides).for_each(|(world, side)| world.check_bars(side, case));
    let rows = table.rows.iter().map(|row| row.cells.iter().map(|cell| cell.letters()).collect());
    let check =
        |cells: Vec<_>| check_figure(&cells, worlds, (&comparison.sides, comparison.end), case);
    let compared: Vec<String> = rows.filter_map(check).collect();
    for name in WORKLOADS {
        let ready = |second| worlds.map(|world| world.at(second, name).map(|(ready, _)| ready));
        let differs = |second| matches!(ready(second), [Some(old), Some(new)] if old != new);
        let lasts =
            |first| differs(first) && (first..first + 5).all(|next| ready(next) == ready(first));
        let is_shown = compared.iter().any(|other| other == name);
        assert!(is_shown || !(0..original.counts.len()).any(lasts), "{case}: {name}");
    }
    let text = sentences(&screen).join("\n");
    let lowercase = format!("{text} {}", fork.more).to_lowercase();
    // An expectation's note is the author's text.
    let own_words = (original.expectations.iter())
        .fold(lowercase, |text, (note, _)| text.replace(&note.to_lowercase(), ""));
    assert_eq!(JUDGEMENTS.iter().find(|word| own_words.contains(**word)), None, "{case}: {text}");
    Some(text)
}

fn original_world(scenario: &'static str) -> World {
    World::replay(Intervened::open(scenario).run())
}

#[test]
fn figures_of_a_comparison_are_those_of_the_two_runs() {
    let (mut originals, mut compared) = (BTreeMap::new(), 0);
    let cases = size::cases(3, 150);
    for intervened in (0..cases).map(Intervened::generate) {
        let scenario = intervened.scenario;
        let original = originals.entry(scenario).or_insert_with(|| original_world(scenario));
        compared += u64::from(check_comparison(intervened, original).is_some());
    }
    assert!(compared * 2 > cases, "only {compared} of {cases} cases made a branch");
}

#[test]
fn comparison_names_the_change_and_shows_what_was_counted() {
    let rows: [(_, _, _, &[&str]); 5] = [
        (
            "node-failure",
            120,
            "kubectl delete deployment database --wait=false",
            &[
                "Added `kubectl delete deployment database --wait=false` at 120 s.",
                "database: ready pods",
            ],
        ),
        ("node-failure", 120, "kubectl scale deploy database --replicas=2", &["(0/2)", "(1/2)"]),
        (
            "node-failure",
            0,
            "set default-not-ready-toleration-seconds=30",
            &[
                "default-not-ready-toleration-seconds is 30 s instead of 300 s.",
                "(1,125 without it)",
            ],
        ),
        (
            "leader-election",
            80,
            r#"do pause(leader(etcd), for: "15s")"#,
            &["etcd leader short from 80"],
        ),
        (
            "scale-up",
            0,
            "set horizontal-pod-autoscaler-downscale-stabilization=30s",
            &["frontend: ready pods during"],
        ),
    ];
    for (scenario, second, line, parts) in rows {
        let mut intervened = Intervened::open(scenario);
        intervened.go_to(SimTime::from_secs(second));
        intervened.enter(line);
        let text = check_comparison(intervened, &original_world(scenario)).expect(line);
        assert!(parts.iter().all(|part| text.contains(part)), "{line}: {text}");
    }
}

#[test]
fn legend_of_pods_is_shown_only_with_a_bar_of_pods() {
    for (scenario, line, has_pods) in [
        ("node-failure", "kubectl scale deploy database --replicas=2", true),
        ("etcd-member", r#"do pause(leader(etcd), for: "5s")"#, false),
    ] {
        let mut intervened = Intervened::open(scenario);
        intervened.go_to(SimTime::from_secs(10));
        intervened.enter(line);
        keys(&mut intervened.app, "end f enter");
        let text = sentences(&intervened.app.screen()).join("\n");
        assert!(has_pods || text.contains("etcd leader short from"), "{text}");
        assert_eq!(text.contains("Bars: ready/desired pods"), has_pods, "{text}");
    }
}

#[test]
fn small_screen_keeps_the_command_the_figures_and_the_unmet_expectation() {
    let mut app = open("node-failure", English::options());
    keys(&mut app, "g 120s enter :");
    app.paste("kubectl scale deployment database --replicas=2");
    keys(&mut app, "enter esc end f enter");
    let text = screen_text(&mut app);
    for part in
        ["--replicas=2` at 120 s", "lost requests", "database: ready pods", "longer holds: "]
    {
        assert!(text.contains(part), "{part}: {text}");
    }
}

#[test]
fn each_command_is_stated_once_and_a_removed_step_loses_its_bookmark() {
    let mut intervened = Intervened::open("node-failure");
    for second in [20, 40] {
        intervened.go_to(SimTime::from_secs(second));
        intervened.enter("kubectl delete pod -l tier=frontend --wait=false");
    }
    keys(&mut intervened.app, "c down down enter end f enter");
    let screen = intervened.app.screen();
    let (change, text) = (&screen.headline.more, sentences(&screen).join("\n"));
    assert!(change.starts_with("Removed `crash"), "{change}");
    assert!(text.contains("20.000 s kubectl delete"), "{text}");
    assert_eq!(change.matches("Added `kubectl delete pod").count(), 2, "{change}");
    assert!(text.contains("original: 60.000 s crash") && !text.contains("both: 60"), "{text}");
}
