//! Tests that seeking reaches the same state as running forward.

use std::sync::Arc;

use proptest::prelude::*;

use prova_kernel::{SimTime, Span};
use prova_narration::explanation::{Problem, find_causes};
use prova_observe::FactId;
use prova_runner::{
    ForkChange, MarkKind, Run, RunOptions, SearchStatus, SeekTarget, Timeline, UserAction, compare,
};
use prova_scenario::load::parse_predicate;
use prova_scenario::source::{ReadError, Sources};
use prova_scenario::{Overrides, Plan, load, parse_action, parse_action_with_objects};
use prova_ui_texts::Lang;

struct OverlaySources(Vec<(String, String)>);

impl Sources for OverlaySources {
    fn read(&self, name: &str) -> Result<String, ReadError> {
        if let Some((_, text)) = self.0.iter().find(|(path, _)| path == name) {
            return Ok(text.clone());
        }
        let root = std::path::Path::new(env!("CARGO_MANIFEST_DIR"));
        std::fs::read_to_string(root.join(name)).map_err(|_| ReadError::NotFound)
    }
}

fn load_plan(file: &str, texts: Vec<(String, String)>) -> Arc<Plan> {
    let loaded = load(&[file], &Overrides::default(), &OverlaySources(texts));
    Arc::new(loaded.value.unwrap_or_else(|| panic!("{file}: {:?}", loaded.diagnostics)))
}

fn plan(name: &str) -> Arc<Plan> {
    load_plan(&format!("scenarios/{name}.ron"), Vec::new())
}

fn fingerprint(run: &Run) -> (u64, String, u64, usize, Vec<(usize, SimTime)>) {
    let facts = run.seen().map_or(0, |observation| observation.facts.len());
    let bookmarks = run.bookmarks().iter().map(|(number, at)| (*number, *at)).collect();
    let sim = run.sim();
    (run.steps(), sim.digest().to_string(), sim.delivered(), facts, bookmarks)
}

#[test]
fn replays_start_no_replays_and_seeking_repeats_none() {
    let pod = |name: &str, port: u16| {
        format!(
            "{{apiVersion: v1, kind: Pod, metadata: {{name: {name}}}, spec: {{containers: \
             [{{name: c, image: nginx, readinessProbe: {{tcpSocket: {{port: {port}}}}}}}]}}}}"
        )
    };
    let pods = [pod("a", 80), pod("b", 80), pod("c", 80), pod("broken", 81)].join("\n---\n");
    let crashes = [("a", 80), ("b", 84), ("c", 88)]
        .map(|(name, at)| format!(r#"(at: "{at}s", do: container_crash("pod/{name}"))"#));
    let text = format!(
        r#"(title: "t", until: "110s", apply: [inline({pods:?})], steps: [{}])"#,
        crashes.join(", ")
    );
    let plan = load_plan("t.ron", vec![("t.ron".to_owned(), text)]);
    let mut timeline = Timeline::new(plan, RunOptions::default()).expect("the plan is checked");
    for _ in 0..3 {
        timeline.seek(SimTime::from_secs(50));
        timeline.seek(timeline.end());
        assert!(!timeline.run().report().passed());
        assert_eq!(timeline.run().replay_count(), crashes.len());
    }
    let run = timeline.run();
    find_causes(run, Problem::of_verdict(run, &run.report()));
    // The search replays without each step, without none and without all.
    assert_eq!(run.replay_count(), 2 * crashes.len() + 2);
}

proptest! {
    #![proptest_config(crate::size::proptest_config(3, 12))]

    #[test]
    fn running_and_seeking_by_time_or_step_reach_the_same_state(
        seconds in 1u64..150, detour in 0u64..170, explored in any::<bool>(),
    ) {
        let plan = plan("leader-election");
        let at = SimTime::ZERO + Span::secs(seconds);
        let mut reference = Run::new(plan.clone(), RunOptions::default()).unwrap();
        reference.play_until(at);
        let mut timeline = Timeline::new(plan, RunOptions::default()).unwrap();
        if explored {
            timeline.explore_all();
        }
        timeline.seek(SimTime::ZERO + Span::secs(detour));
        timeline.seek(at);
        prop_assert_eq!(fingerprint(timeline.run()), fingerprint(&reference));
        let cursor = timeline.cursor();
        timeline.seek_step(cursor.step / 2);
        timeline.seek_step(cursor.step);
        prop_assert_eq!(fingerprint(timeline.run()), fingerprint(&reference));
        prop_assert!(timeline.back());
        prop_assert_eq!(timeline.cursor().step, cursor.step - 1);
        prop_assert!(timeline.forward());
        prop_assert_eq!(fingerprint(timeline.run()), fingerprint(&reference));
    }

    #[test]
    fn batched_seek_matches_direct_seek(
        seconds in 1u64..150, detour in 0u64..170_000, explored in any::<bool>(), batch in 1u64..3_000,
    ) {
        let plan = plan("leader-election");
        let mut direct = Timeline::new(plan.clone(), RunOptions::default()).unwrap();
        direct.seek(time_from_secs(seconds));
        let target = direct.cursor();
        let mut timeline = Timeline::new(plan, RunOptions::default()).unwrap();
        if explored {
            timeline.explore_all();
        }
        // No event occurs at this time, so the cursor rests between steps.
        timeline.seek(SimTime::ZERO + Span::nanos(detour * 1_000_003));
        let origin = (timeline.cursor(), fingerprint(timeline.run()));
        seek_in_batches(&mut timeline, SeekTarget::Time(time_from_secs(seconds)), batch);
        prop_assert_eq!((timeline.cursor(), fingerprint(timeline.run())), (target, fingerprint(direct.run())));
        seek_in_batches(&mut timeline, SeekTarget::Step(target.step / 2), batch);
        direct.seek_step(target.step / 2);
        prop_assert_eq!(timeline.cursor(), direct.cursor());
        prop_assert_eq!(fingerprint(timeline.run()), fingerprint(direct.run()));
        // Seek back to the intermediate position, whose time may be later than that of its last step.
        seek_in_batches(&mut timeline, SeekTarget::Back(origin.0), batch);
        prop_assert_eq!((timeline.cursor(), fingerprint(timeline.run())), origin);
    }
}

/// Seeks to `goal` in batches of `batch` steps, and asserts that no batch is too large.
fn seek_in_batches(timeline: &mut Timeline, goal: SeekTarget, batch: u64) {
    let mut before = timeline.cursor();
    for round in 0.. {
        let arrived = timeline.go_on(goal, batch);
        let cursor = timeline.cursor();
        // The first batch may start from a checkpoint.
        assert!(
            round == 0 || cursor.step <= before.step + 2 * batch,
            "a bite of {batch} is too big"
        );
        if arrived {
            return;
        }
        before = cursor;
    }
}

#[test]
fn position_with_too_many_steps_is_reached_at_its_time() {
    let mut timeline = Timeline::new(plan("node-failure"), RunOptions::default()).unwrap();
    timeline.seek(SimTime::from_secs(70));
    let expected = timeline.cursor();
    let mut stored = expected;
    stored.step *= 3;
    for start in [0, 400] {
        timeline.seek(SimTime::from_secs(start));
        seek_in_batches(&mut timeline, SeekTarget::Back(stored), 500);
        assert_eq!(timeline.cursor(), expected, "from {start} s");
    }
}

#[test]
fn interrupted_seek_leaves_a_valid_state() {
    let plan = plan("leader-election");
    let end = plan.until;
    let mut direct = Timeline::new(plan.clone(), RunOptions::default()).unwrap();
    direct.seek(end);
    let mut timeline = Timeline::new(plan.clone(), RunOptions::default()).unwrap();
    timeline.seek(time_from_secs(100));
    timeline.seek(time_from_secs(10));
    assert!(!timeline.go_on(SeekTarget::Time(time_from_secs(90)), 500), "one bite is not enough");
    let from = timeline.cursor().step;
    for _ in 0..3 {
        assert!(
            !timeline.go_on(SeekTarget::Time(time_from_secs(90)), 500),
            "three bites are not enough"
        );
    }
    let half = timeline.cursor();
    assert_eq!(half.step, from + 1_500);
    assert!(timeline.frontier().at >= time_from_secs(100), "what was known stays known");
    let mut reference = Timeline::new(plan, RunOptions::default()).unwrap();
    reference.seek_step(half.step);
    assert_eq!(fingerprint(timeline.run()), fingerprint(reference.run()));
    // Stepping and seeking still work from there.
    assert!(timeline.back() && timeline.forward());
    assert_eq!(fingerprint(timeline.run()), fingerprint(reference.run()));
    timeline.seek(end);
    assert_eq!(fingerprint(timeline.run()), fingerprint(direct.run()));
}

#[test]
fn seeking_to_an_event_reaches_same_state_from_any_start_time() {
    let mut timeline = Timeline::new(plan("node-failure"), RunOptions::default()).unwrap();
    timeline.seek(time_from_secs(60));
    let id = timeline.next_fact(|_, _| true).unwrap();
    let expected = (timeline.cursor(), fingerprint(timeline.run()));
    for from in [time_from_secs(5), time_from_secs(60), time_from_secs(120)] {
        timeline.seek(from);
        seek_in_batches(&mut timeline, SeekTarget::Fact(FactId(id.0)), 700);
        assert_eq!((timeline.cursor(), fingerprint(timeline.run())), expected);
    }
}

#[test]
fn batched_search_matches_direct_search_and_keeps_the_cursor_if_not_found() {
    let mut timeline = Timeline::new(plan("node-failure"), RunOptions::default()).unwrap();
    let lost = parse_predicate("event(reason: \"NodeNotReady\")", Lang::Tr).expect("a condition");
    let never = parse_predicate("event(reason: \"Nonsense\")", Lang::Tr).expect("a condition");
    for first in [true, false] {
        timeline.seek(time_from_secs(30));
        let direct = if first { timeline.first(&lost) } else { timeline.last(&lost) };
        let expected = fingerprint(timeline.run());
        timeline.seek(time_from_secs(30));
        let mut search = timeline.begin_search(&lost, first);
        let mut batches = 0;
        let found = loop {
            batches += 1;
            match timeline.search_on(&mut search, 2_000) {
                SearchStatus::NotYet => {}
                SearchStatus::At(moment) => break Some(moment),
                SearchStatus::Nothing => break None,
            }
        };
        assert!(
            found.is_some() && found == direct && batches > 3,
            "{found:?} {direct:?} {batches}"
        );
        assert_eq!(fingerprint(timeline.run()), expected);
    }
    timeline.seek(time_from_secs(30));
    let origin = (timeline.cursor(), fingerprint(timeline.run()));
    assert_eq!(timeline.first(&never), None);
    assert_eq!((timeline.cursor(), fingerprint(timeline.run())), origin);
}

#[test]
fn previewing_another_time_does_not_move_the_cursor() {
    let mut timeline = Timeline::new(plan("leader-election"), RunOptions::default()).unwrap();
    timeline.seek(time_from_secs(80));
    timeline.seek(time_from_secs(40));
    let origin = (timeline.cursor(), fingerprint(timeline.run()));
    let end = timeline.end();
    for to in [SimTime::ZERO, time_from_secs(20), time_from_secs(60), time_from_secs(120), end] {
        let mut scout = timeline.scout(to);
        while !scout.go_on(900) {}
        let mut reference = timeline.clone();
        reference.seek(to);
        assert_eq!(fingerprint(scout.run()), fingerprint(reference.run()), "{to:?}");
        assert_eq!((timeline.cursor(), fingerprint(timeline.run())), origin);
    }
}

#[test]
fn seeking_to_the_end_gives_the_report_of_a_full_run() {
    let plan = plan("node-failure");
    let report = Run::new(plan.clone(), RunOptions::default()).unwrap().finish();
    let mut timeline = Timeline::new(plan.clone(), RunOptions::default()).unwrap();
    timeline.explore_all();
    timeline.seek(SimTime::ZERO + Span::secs(70));
    timeline.seek(plan.until);
    let found = timeline.run().report();
    assert_eq!(found.digest, report.digest);
    assert_eq!(found.outcomes.len(), report.outcomes.len());
    assert!(found.passed() && report.passed());
    assert_eq!(found.bookmarks, report.bookmarks);
}

#[test]
fn fork_diverges_only_when_a_setting_changes() {
    let plan = plan("node-failure");
    let mut timeline = Timeline::new(plan, RunOptions::default()).unwrap();
    let late = SimTime::ZERO + Span::secs(200);
    timeline.seek(late);
    let mut same = timeline.fork(ForkChange::Nothing).unwrap();
    let mut other = timeline
        .fork(ForkChange::Setting(
            "kube-apiserver.default-unreachable-toleration-seconds".to_owned(),
            "30".to_owned(),
        ))
        .unwrap();
    for fork in [&mut timeline, &mut same, &mut other] {
        fork.seek(SimTime::ZERO + Span::secs(300));
    }
    assert_eq!(fingerprint(timeline.run()), fingerprint(same.run()));
    let differences = compare(timeline.run().seen().unwrap(), other.run().seen().unwrap());
    assert!(!differences.is_empty(), "replacements are there by then in the other future");
}

#[test]
fn saved_session_replays_identically() {
    let file = "scenarios/first-pod.ron";
    let plan = load_plan(file, Vec::new());
    let mut timeline = Timeline::new(plan.clone(), RunOptions::default()).unwrap();
    timeline.seek(SimTime::ZERO + Span::secs(15));
    perform_action(&mut timeline, "crash(kubelet(\"n1\"))");
    timeline.seek(plan.until);
    let done = fingerprint(timeline.run());
    let text = std::fs::read_to_string(file).unwrap();
    let saved = timeline.actions().written_into(&text).unwrap();
    let reloaded = load_plan(file, vec![(file.to_owned(), saved)]);
    let mut run = Run::new(reloaded, RunOptions::default()).unwrap();
    run.play_until(plan.until);
    assert_eq!(fingerprint(&run), done);
    let mut untouched = Run::new(plan.clone(), RunOptions::default()).unwrap();
    untouched.play_until(plan.until);
    assert_ne!(fingerprint(&untouched).1, done.1);
}

/// Performs an action, given in scenario syntax, at the cursor.
fn perform_action(timeline: &mut Timeline, source: &str) {
    timeline.act(UserAction::new(parse_action(source, Lang::Tr).expect("real words"), source));
}

fn time_from_secs(seconds: u64) -> SimTime {
    SimTime::ZERO + Span::secs(seconds)
}

#[test]
fn user_action_is_replayed_after_a_rewind() {
    let mut timeline = Timeline::new(plan("first-pod"), RunOptions::default()).unwrap();
    timeline.explore_all();
    timeline.seek(time_from_secs(15));
    perform_action(&mut timeline, "crash(kubelet(\"n1\"))");
    timeline.seek(time_from_secs(20));
    let reference = fingerprint(timeline.run());
    timeline.seek(time_from_secs(10));
    timeline.seek(time_from_secs(20));
    assert_eq!(fingerprint(timeline.run()), reference, "by seeking");
    timeline.seek(time_from_secs(10));
    while timeline.cursor().step < reference.0 && timeline.forward() {}
    assert_eq!(fingerprint(timeline.run()), reference, "by steps");
    timeline.seek(time_from_secs(12));
    perform_action(&mut timeline, "crash(runtime(\"n2\"))");
    assert_eq!(timeline.actions().len(), 2, "a later action stays planned");
    let fork = timeline.fork(ForkChange::Seed(7)).unwrap();
    assert!(fork.actions().iter().eq(timeline.actions().iter()));
    let mut without = timeline.fork(ForkChange::WithoutAction(1)).unwrap();
    without.seek(time_from_secs(20));
    assert_eq!(fingerprint(without.run()), reference, "the first action alone");
}

#[test]
fn simultaneous_actions_keep_their_order_when_saved() {
    let file = "scenarios/first-pod.ron";
    let plan = load_plan(file, Vec::new());
    let mut timeline = Timeline::new(plan.clone(), RunOptions::default()).unwrap();
    timeline.seek(time_from_secs(15));
    // The fault ends at exactly the time of the next action.
    perform_action(&mut timeline, "crash(target: kubelet(\"n1\"), for: \"5s\")");
    timeline.seek(time_from_secs(20));
    perform_action(&mut timeline, "crash(kubelet(\"n1\"))");
    timeline.seek(plan.until);
    let text = std::fs::read_to_string(file).unwrap();
    let saved = timeline.actions().written_into(&text).unwrap();
    let reloaded = load_plan(file, vec![(file.to_owned(), saved)]);
    let mut run = Run::new(reloaded, RunOptions::default()).unwrap();
    run.play_until(plan.until);
    assert_eq!(fingerprint(&run), fingerprint(timeline.run()));
}

#[test]
fn manual_apply_is_saved_as_an_apply_step() {
    let file = "scenarios/first-pod.ron";
    let plan = load_plan(file, Vec::new());
    let mut timeline = Timeline::new(plan.clone(), RunOptions::default()).unwrap();
    timeline.seek(time_from_secs(15));
    let source = "apply(\"manifests/shop/frontend.yaml\")";
    let (action, objects) =
        parse_action_with_objects(source, file, &OverlaySources(Vec::new()), Lang::Tr)
            .expect("a manifest");
    assert!(!objects.is_empty());
    timeline.act(UserAction { objects, ..UserAction::new(action, source) });
    timeline.seek(plan.until);
    let text = std::fs::read_to_string(file).unwrap();
    let saved = timeline.actions().written_into(&text).unwrap();
    let mut run =
        Run::new(load_plan(file, vec![(file.to_owned(), saved)]), RunOptions::default()).unwrap();
    run.play_until(plan.until);
    assert_eq!(fingerprint(&run), fingerprint(timeline.run()));
    let missing = parse_action_with_objects(
        "apply(\"none.yaml\")",
        file,
        &OverlaySources(Vec::new()),
        Lang::En,
    );
    assert!(missing.unwrap_err().contains("none.yaml"));
}

#[test]
fn user_actions_are_marked_and_saved_in_time_order() {
    let file = "scenarios/first-pod.ron";
    let mut timeline = Timeline::new(load_plan(file, Vec::new()), RunOptions::default()).unwrap();
    for number in (0..150).rev() {
        timeline.seek(time_from_secs(10) + Span::millis(number));
        perform_action(&mut timeline, "cordon(\"n1\")");
    }
    let marks = timeline.marks();
    let actions: Vec<_> = marks.iter().filter(|mark| mark.kind == MarkKind::Action).collect();
    assert!(actions.len() == 150 && actions.is_sorted_by_key(|mark| mark.at));
    let text = std::fs::read_to_string(file).unwrap();
    let saved = timeline.actions().written_into(&text).unwrap();
    let reloaded = load_plan(file, vec![(file.to_owned(), saved)]);
    let by_hand: Vec<_> =
        reloaded.steps.iter().filter(|step| step.at >= time_from_secs(10)).collect();
    assert!(by_hand.len() >= 150 && by_hand.is_sorted_by_key(|step| step.at));
}

#[test]
fn next_and_previous_fact_move_the_cursor() {
    let mut timeline = Timeline::new(plan("node-failure"), RunOptions::default()).unwrap();
    timeline.seek(SimTime::ZERO + Span::secs(100));
    let first = timeline.next_fact(|_, _| true).unwrap();
    let cursor = timeline.cursor();
    let second = timeline.next_fact(|_, _| true).unwrap();
    assert!(second > first && timeline.cursor() >= cursor);
    timeline.previous_fact(|_, _| true).unwrap();
    assert!(timeline.cursor() <= cursor);
}
