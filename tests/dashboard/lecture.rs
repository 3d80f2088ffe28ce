//! The stops of a lecture, and the projector that shows them.

use prova_cluster::ElectionGroup;
use prova_dashboard::app::{App, DisplayOptions};
use prova_dashboard::plain_text_renderer::sentences;
use prova_kernel::{SimTime, Span};
use prova_narration::story::Story;
use prova_narration::story::stops::{
    Stop, StopKind, StopList, StopOptions, StopView, moment_argument, summarize,
};
use prova_runner::{RunOptions, Timeline};
use prova_scenario::Plan;
use prova_ui_texts::Lang;

use crate::common::{load_builtin_plan, sampled_scenario_names};
use crate::stage::{English, keys, load_plan, open, open_text, screen_text, wait_for_seek};

const ETCD: &str = r#"cluster: (control_planes: 3, etcd: 3, nodes: [(name: "n", count: 1)])"#;

fn timeline_of(plan: impl Into<std::sync::Arc<Plan>>) -> Timeline {
    Timeline::new(plan.into(), RunOptions::default()).expect("a run")
}

fn stops_of(list: &StopList, timeline: &Timeline, hides_answers: bool) -> Vec<Stop> {
    list.stops(StopOptions { marks: &timeline.marks(), hides_answers, has_step_notes: true })
}

fn whole_list(timeline: &mut Timeline) -> StopList {
    timeline.explore_all();
    let mut list = StopList::new(timeline, Lang::En);
    list.read_ahead(timeline);
    list
}

fn all_stops(plan: impl Into<std::sync::Arc<Plan>>) -> Vec<Stop> {
    let mut timeline = timeline_of(plan);
    stops_of(&whole_list(&mut timeline), &timeline, false)
}

fn transcript(stops: &[Stop]) -> String {
    stops.iter().map(|stop| format!("{} {}\n", stop.at, stop.sentence())).collect()
}

fn projector(mut app: App) -> App {
    app.set_projector(true);
    wait_for_seek(&mut app);
    app
}

#[test]
fn election_unfolds_into_timer_request_votes_and_result() {
    let stops = all_stops(load_builtin_plan("leader-election"));
    let kinds: Vec<StopKind> = stops.iter().take(6).map(|stop| stop.lines[0].kind).collect();
    use StopKind::{Request, Result, Start, Step, Timer, Vote};
    assert_eq!(kinds, [Start, Step, Timer, Request, Vote, Result], "{}", transcript(&stops));
    assert!(stops[1..6].iter().all(|stop| stop.view == StopView::Election(ElectionGroup::Etcd)));
    let lease = stops
        .iter()
        .find(|stop| stop.sentence().ends_with("scheduler-2 leads"))
        .expect("a new scheduler");
    assert_eq!(lease.view, StopView::Election(ElectionGroup::Scheduler));
    assert_eq!(lease.lines[0].waits.len(), 1);
}

#[test]
fn member_that_cannot_win_has_stops_for_its_first_attempt_only() {
    let steps = r#"(at: "20s", do: crash(etcd(1))), (at: "20s", do: partition([etcd(2)], [etcd(3)])), (at: "9m", do: heal())"#;
    let stops =
        all_stops(load_plan(&format!(r#"(title: "t", until: "10m", {ETCD}, steps: [{steps}])"#)));
    let text = transcript(&stops);
    let outage: Vec<&Stop> =
        stops.iter().filter(|stop| stop.at < SimTime::from_secs(540)).collect();
    let timers = outage.iter().filter(|stop| stop.lines[0].kind == StopKind::Timer);
    // The election log has long dropped the first attempts by the end of the run.
    assert!(timers.clone().all(|stop| stop.at < SimTime::from_secs(30)), "{text}");
    assert!((1..=2).contains(&timers.count()), "{text}");
    assert!(outage[1].sentence().contains("etcd accepts no writes"), "{text}");
    let winner =
        stops.iter().position(|stop| stop.lines[0].kind == StopKind::Result).expect("a winner");
    assert_eq!(stops[winner - 1].lines[0].kind, StopKind::Vote, "{text}");
}

#[test]
fn no_stop_tells_what_has_not_happened_yet() {
    let stops = all_stops(load_builtin_plan("node-failure"));
    let text = transcript(&stops);
    let loss =
        stops.iter().find(|stop| stop.sentence().contains("service database")).expect("a loss");
    assert!(
        loss.sentence().contains("are being lost") && loss.at < SimTime::from_secs(70),
        "{text}"
    );
    assert!(stops.last().expect("a stop").sentence().contains("no longer lost"), "{text}");

    let rate = r#"curve([(at: "0s", rps: 1), (at: "10s", rps: 1), (at: "30s", rps: 7)])"#;
    let traffic =
        format!(r#"traffic: [(name: "c", service: "frontend", start: "30s", rate: {rate})]"#);
    let stops = all_stops(load_plan(&format!(
        r#"(title: "t", until: "2m", apply: ["scenarios/manifests/shop/frontend.yaml"], {traffic})"#
    )));
    let load: Vec<String> =
        stops.iter().map(Stop::sentence).filter(|text| text.contains("load")).collect();
    assert_eq!(load, ["the load begins to rise: c", "the load has risen (requests/s): c 1 → 7"]);
}

#[test]
fn stops_do_not_depend_on_the_portions_in_which_the_run_is_read() {
    for name in ["node-failure", "leader-election", "quorum-loss"] {
        let mut timeline = timeline_of(load_builtin_plan(name));
        let mut list = StopList::new(&timeline, Lang::En);
        let mut at = SimTime::ZERO;
        let mut settled = Vec::new();
        while at < timeline.end() {
            at += Span::millis(3_700);
            timeline.seek(at);
            list.read_to_cursor(&timeline);
            let mut stops = stops_of(&list, &timeline, false);
            stops.retain(|stop| stop.at < list.settled_until());
            let text = transcript(&stops);
            assert!(text.starts_with(&transcript(&settled)), "{name} at {at}:\n{text}");
            settled = stops;
        }
        assert_eq!(transcript(&settled), transcript(&all_stops(load_builtin_plan(name))), "{name}");
    }
}

/// The words of a line's first clause, without its numbers and names of nodes.
fn gist(text: &str) -> String {
    let clause = text.split([';', '(', '\n']).next().unwrap_or_default();
    let words = clause
        .split([' ', ','])
        .filter(|word| !word.is_empty() && !word.contains(|ch: char| ch.is_ascii_digit()));
    words.map(|word| word.trim_end_matches('s')).take(4).collect::<Vec<_>>().join(" ")
}

#[test]
fn every_line_of_the_story_has_a_stop() {
    /// The lines on a period, and what the stop at its beginning says instead.
    const UNFOLDED: [(&str, &str); 10] = [
        ("requests to service", "are being lost"),
        ("request to service", "are being lost"),
        ("answers every request again", "are no longer lost"),
        ("still loses", "are being lost"),
        (" grows ", "scales up"),
        (" shrinks ", "scales down"),
        ("the load rises", "the load"),
        ("the load falls", "the load"),
        ("candidates without a majority", "is a candidate"),
        ("have warmed up", "warmed up"),
    ];
    for name in sampled_scenario_names() {
        let mut timeline = timeline_of(load_builtin_plan(&name));
        let stops = stops_of(&whole_list(&mut timeline), &timeline, false);
        assert!(stops.is_sorted_by(|one, next| one.at < next.at), "{name}");
        let told: Vec<String> =
            stops.iter().flat_map(|stop| &stop.lines).map(|line| gist(&line.sentence)).collect();
        let text = transcript(&stops);

        let (run, seen) = (timeline.known(), timeline.known().seen().expect("an observation"));
        let mut story = Story::new(Lang::En, run.plan());
        seen.facts.iter().for_each(|(id, fact)| story.add_fact(id, fact, seen));
        for entry in story.take_entries(run, true) {
            // The stop of the cluster's start also tells which program leads first.
            if entry.text.ends_with("had no holder") && stops[0].sentence().contains(&entry.text) {
                continue;
            }
            let has_stop = match UNFOLDED.iter().find(|(period, _)| entry.text.contains(period)) {
                Some((_, beginning)) => text.contains(beginning),
                None if entry.tone == prova_narration::LineSeverity::Mark => true,
                None => told.iter().any(|line| gist(&entry.text).starts_with(line.as_str())),
            };
            assert!(has_stop, "{name}: {} {}\n{text}", entry.time, entry.text);
        }
    }
}

#[test]
fn unsolved_exercise_gives_no_reason_duration_or_note() {
    let mut timeline = timeline_of(load_builtin_plan("node-failure"));
    let stops = stops_of(&whole_list(&mut timeline), &timeline, true);
    let text = transcript(&stops);
    assert!(text.contains("node n2 crashed") && text.contains("pods are evicted"), "{text}");
    for secret in ["toleration", "timed out", "ready after", "tainted", "were lost"] {
        assert!(!text.contains(secret), "{secret}: {text}");
    }
    assert!(
        stops.iter().all(|stop| stop.notes.is_empty() && stop.wait_sentences(Lang::En).is_empty())
    );
}

#[test]
fn arrows_move_by_one_stop_and_each_stop_has_another_screen() {
    let stops = all_stops(load_builtin_plan("leader-election"));
    let mut app = projector(open("leader-election", English::options()));
    let mut screens = Vec::new();
    for stop in &stops {
        keys(&mut app, "right");
        assert_eq!(app.screen().strip.expect("a run").now, stop.at);
        let text = screen_text(&mut app);
        let words = text.split_whitespace().collect::<Vec<_>>().join(" ");
        assert!(words.contains(&stop.sentence()), "{text}");
        // The first row has the number of stops, which is known only near the end.
        screens.push(text.split_once('\n').expect("rows").1.to_owned());
    }
    assert!(screens.windows(2).all(|pair| pair[0] != pair[1]));
    for expected in screens.iter().rev().skip(1) {
        keys(&mut app, "pgup");
        assert_eq!(screen_text(&mut app).split_once('\n').expect("rows").1, expected);
    }
}

#[test]
fn command_of_a_slide_opens_its_stop() {
    // The last stop is too far for the seek to finish before the projector is turned on.
    for (name, indexes) in [("leader-election", 2..6), ("node-failure", 9..10)] {
        let stops = all_stops(load_builtin_plan(name));
        for index in indexes {
            let mut app = open(name, English::options());
            app.go(&moment_argument(&stops, index)).expect("a time");
            assert_eq!(projector(app).screen().headline.says, stops[index].sentence());
        }
    }
}

#[test]
fn second_outage_has_a_stop_but_the_repetitions_of_a_fault_have_none() {
    let with_steps = |steps: &str| {
        transcript(&all_stops(load_plan(&format!(
            r#"(title: "t", until: "150s", apply: ["scenarios/manifests/shop/frontend.yaml"], steps: [{steps}],
                traffic: [(name: "c", service: "frontend", start: "25s", rate: constant(10))])"#
        ))))
    };
    let scale = |at: u64, replicas: u64| {
        format!(r#"(at: "{at}s", do: scale("deployment/frontend", {replicas})),"#)
    };
    let text = with_steps(&[scale(30, 0), scale(45, 2), scale(90, 0)].concat());
    assert_eq!(
        (text.matches("are being lost").count(), text.matches("no longer lost").count()),
        (2, 1),
        "{text}"
    );

    let text = with_steps(r#"(at: "30s", do: container_crash("deployment/frontend", times: 3))"#);
    assert_eq!(text.matches("a container crashes").count(), 1, "{text}");
}

#[test]
fn drain_under_a_budget_has_one_outcome() {
    let manifests = r#"{apiVersion: apps/v1, kind: Deployment, metadata: {name: web}, spec: {replicas: 9, selector: {matchLabels: {app: web}},
  template: {metadata: {labels: {app: web}}, spec: {containers: [{name: web, image: x/web, readinessProbe: {tcpSocket: {port: 80}, periodSeconds: 1}}]}}}}
---
{apiVersion: policy/v1, kind: PodDisruptionBudget, metadata: {name: web}, spec: {maxUnavailable: 1, selector: {matchLabels: {app: web}}}}"#;
    let text = transcript(&all_stops(load_plan(&format!(
        r##"(title: "t", until: "70s", cluster: (images: {{"x/web": (size: "1Mi", ready: "2s", stop: "1s")}}),
            apply: [inline(r#"{manifests}"#)], steps: [(at: "30s", do: drain("n2"))])"##
    ))));
    assert!(text.matches("replaced").count() == 1 && text.contains("3 pods replaced"), "{text}");
}

#[test]
fn first_leader_of_an_interrupted_start_is_told_at_its_own_time() {
    let scenario = std::fs::read_to_string("scenarios/lost-lease.ron").expect("a scenario");
    let slow = r#"apply: ["scenarios/manifests/shop/database.yaml", "#;
    let scenario = scenario.replacen("apply: [", slow, 1);
    let scenario = scenario.replacen("steps: [", r#"steps: [(at: "12s", do: cordon("n2")), "#, 1);
    let stops = all_stops(load_plan(&scenario));
    let first = stops.iter().find(|stop| stop.sentence().contains("had no holder"));
    assert!(first.is_some_and(|stop| stop.at < SimTime::from_secs(12)), "{}", transcript(&stops));
}

#[test]
fn answer_joins_only_its_own_command() {
    let steps = r#"(at: "10s", do: etcdctl("move-leader 2")), (at: "20s", do: partition([etcd(1)], [etcd(2), etcd(3)])),
        (at: "21s", do: etcdctl("put color red --endpoints=etcd-1")), (at: "25950ms", do: etcdctl("put color green --endpoints=etcd-3"))"#;
    let stops =
        all_stops(load_plan(&format!(r#"(title: "t", until: "30s", {ETCD}, steps: [{steps}])"#)));
    let failure = stops
        .iter()
        .find(|stop| stop.sentence().contains("the command failed"))
        .expect("a failure");
    assert!(
        failure.sentence().contains("color red") && !failure.sentence().contains("green"),
        "{}",
        transcript(&stops)
    );
    let winner =
        stops.iter().find(|stop| stop.lines[0].kind == StopKind::Result).expect("a transfer");
    assert!(matches!(winner.subject, prova_narration::explanation::Subject::Process(_)));
}

#[test]
fn question_is_shown_before_its_answer_and_in_the_ordinary_dashboard() {
    let text = format!(
        r#"(title: "t", until: "1m", {ETCD}, steps: [(at: "20s", do: etcdctl("put a 1")), (at: "22s", do: etcdctl("get a")), (at: "24s", do: etcdctl("get a --rev=99999"))],
            bookmarks: [(name: "ask", at: "22s", note: "Which value comes back?")])"#
    );
    let stops = all_stops(load_plan(&text));
    let told: Vec<String> = stops.iter().map(Stop::sentence).collect();
    assert_eq!(told[2], "etcdctl get a", "{told:?}");
    assert!(told[3].starts_with("answer: a") && stops[3].notes.is_empty(), "{told:?}");
    assert!(told[4].contains("the command failed: etcdctl get a --rev=99999"), "{told:?}");

    let mut app = open_text(&text, English::options());
    keys(&mut app, "g 22 enter");
    assert!(screen_text(&mut app).contains("▌ ask: Which value comes back?"));
    keys(&mut app, "g 30 enter");
    let labels: Vec<String> = sentences(&app.screen())
        .into_iter()
        .filter(|line| line.starts_with("On the timeline"))
        .collect();
    assert!(labels[0].ends_with(": etcdctl put a 1"), "{labels:?}");
    let screen = screen_text(&mut app);
    assert!(screen.contains(" ask") && !screen.contains("Which value"), "{screen}");
}

#[test]
fn fork_has_its_own_stops_and_why_explains_the_stop() {
    let mut app =
        projector(open("node-failure", DisplayOptions { size: (80, 24), ..English::options() }));
    keys(&mut app, "right right right right right w");
    assert!(screen_text(&mut app).contains("Why?  node/n2"), "{}", screen_text(&mut app));
    keys(&mut app, "down : do space recover(node(\"n2\")) enter");
    let mut told = Vec::new();
    for _ in 0..8 {
        keys(&mut app, "right");
        told.push(app.screen().headline.says);
    }
    assert!(told.iter().any(|text| text.contains("node n2 is ready")), "{told:?}");
    assert!(!told.iter().any(|text| text.contains("evicted")), "{told:?}");
}

#[test]
fn summary_keeps_what_the_author_marked() {
    let stops = all_stops(load_builtin_plan("node-failure"));
    let kept = summarize(&stops, 5);
    assert!(
        kept.len() == 5 && kept[0] == 0 && kept.is_sorted_by(|one, next| one < next),
        "{kept:?}"
    );
    assert!((0..stops.len()).all(|index| stops[index].notes.is_empty() || kept.contains(&index)));
    assert_eq!(summarize(&stops, 60).len(), stops.len());
}
