//! Tests that notes, milestones, expectations and counts stay true after the user changes a scenario.

use prova_dashboard::app::{App, DisplayOptions};
use prova_dashboard::plain_text_renderer::sentences;

use crate::stage::{English, keys, open, screen_text};

fn open_after(scenario: &str, size: (u16, u16), line: &str) -> App {
    let mut app = open(scenario, DisplayOptions { size, ..English::options() });
    keys(&mut app, line);
    app
}

fn transcript(scenario: &str, line: &str) -> String {
    sentences(&open_after(scenario, (170, 50), line).screen()).join("\n")
}

/// The names of the markers on the timeline.
fn milestones(scenario: &str, line: &str) -> Vec<String> {
    let strip = open_after(scenario, (170, 50), line).screen().strip.expect("a timeline");
    strip.marks.into_iter().map(|mark| mark.name).collect()
}

#[test]
fn in_a_branch_the_lesson_is_about_the_original_run() {
    let (unchanged, changed) =
        ("g 75 enter", "g 50 enter : do space crash(etcd(1)) enter g 75 enter");
    for (line, is_branch) in [(unchanged, false), (changed, true)] {
        let wide = screen_text(&mut open_after("leader-election", (170, 50), line));
        assert_eq!(wide.contains("In the original run"), is_branch, "{wide}");
        // The bar marks the current passage, and on a narrow screen its first sentences.
        let narrow = screen_text(&mut open_after("leader-election", (80, 24), line));
        assert_eq!(narrow.contains('▌'), !is_branch, "{narrow}");
    }
    let text = transcript("leader-election", &format!("{changed} tab"));
    assert!(!text.contains("On this branch"), "no step of the election is dated: {text}");
}

#[test]
fn a_milestone_that_came_before_its_predecessor_has_no_duration() {
    let after = |step: &str| {
        let line = format!("g 5 enter : do space {step} enter g 59 enter");
        screen_text(&mut open_after("node-failure", (80, 24), &line))
    };
    let text = after(r#"partition([node("n2")],[control_plane(1)])"#);
    assert!(text.contains("noticed") && !text.contains("it took"), "{text}");
    // The preceding milestone is the crash. If that happens earlier too, the order holds and a duration is shown.
    let text = after(r#"crash(node("n2"))"#);
    assert!(text.contains("it took 53."), "{text}");
}

#[test]
fn a_milestone_appears_only_if_its_event_happened() {
    let has = |scenario, line: &str, name: &str| {
        milestones(scenario, line).iter().any(|mark| mark == name)
    };
    assert!(has("node-failure", "g 500 enter", "eviction"));
    let recovered = "g 200 enter : do space recover(node(\"n2\")) enter g 500 enter";
    assert!(has("node-failure", recovered, "noticed"));
    assert!(!has("node-failure", recovered, "eviction"));

    assert!(has("node-failure", recovered, "crash"));
    assert!(!has("node-failure", "g 70 enter c down down enter g 80 enter", "crash"));

    let shrunk = "g 200 enter : do space scale(\"deployment/frontend\",10) enter g 240 enter";
    assert!(!has("scale-up", shrunk, "first scale-up"));
    assert!(has("scale-up", &format!("{shrunk} g 600 enter"), "first scale-up"));
}

#[test]
fn the_net_view_has_no_count_or_rules_for_the_inner_headless_service() {
    let text = transcript("node-failure", "g 300 enter 7");
    let row = |name: &str| {
        let start = format!("Service: {name};");
        text.lines().find(|line| line.contains(&start)).unwrap_or_else(|| panic!("{text}"))
    };
    assert!(row("database").ends_with("Served: -; Lost: -"), "{text}");
    assert!(!row("frontend").contains(": -"), "{text}");
    let log = transcript("node-failure", "g 300 enter 3 / rules enter");
    assert!(log.contains("frontend") && !log.contains("service/database"), "{log}");
}

#[test]
fn the_objects_view_does_not_call_stale_records_ready() {
    let text =
        transcript("node-failure", "g 50 enter : do space crash(apiserver(1)) enter g 70 enter 2");
    assert!(text.contains("these are the last records") && !text.contains("All nodes"), "{text}");
}

#[test]
fn an_ingress_host_resolves_while_its_controller_has_no_pod() {
    // The scenario stops its ingress controller at 90 s.
    let text =
        transcript("front-door", "g 110 enter K curl space -m space 2 space shop.example enter");
    assert!(text.contains("curl: (") && !text.contains("resolve"), "{text}");
}

#[test]
fn a_step_without_effect_is_not_on_the_timeline_of_a_branch() {
    let crashes = ": do space crash(etcd(1)) enter : do space crash(etcd(2)) enter";
    let marks = milestones("leader-election", &format!("g 50 enter {crashes} g 80 enter"));
    assert!(
        marks.iter().all(|mark| !mark.contains("leader") && !mark.contains("scaled")),
        "{marks:?}"
    );
}

#[test]
fn the_chart_draws_no_usage_for_a_workload_without_pods() {
    let usage = |line: &str| transcript("scale-up", line).contains("% of resources.requests");
    assert!(usage("g 290 enter 9"));
    assert!(!usage("g 200 enter : do space scale(\"deployment/frontend\",0) enter g 290 enter 9"));
}

#[test]
fn the_duration_after_adjoining_bars_covers_them_all() {
    let line = "g 80 enter : do space recover(etcd(3)) enter g 140 enter f enter";
    let text = screen_text(&mut open_after("leader-election", (150, 42), line));
    let bars = text.lines().filter(|row| row.contains("backend") && row.contains('▄'));
    let seconds = |row: &str| row.split(" s ").next()?.rsplit(' ').next()?.parse::<u32>().ok();
    let seconds: Vec<_> = bars.map(seconds).collect();
    // The new pods wait at least 15 s for the scheduler's Lease.
    assert!(seconds.len() == 2 && seconds.iter().all(|length| *length > Some(15)), "{text}");
}

#[test]
fn a_member_that_lost_its_disk_shows_no_log() {
    let line = "g 85 enter : do space lose_disk(etcd(2)) enter g 90 enter 5";
    let text = screen_text(&mut open_after("leader-election", (150, 42), line));
    let row =
        text.lines().find(|row| row.contains("disk lost")).unwrap_or_else(|| panic!("{text}"));
    assert!(row.contains("etcd-2") && !row.contains("committed"), "{text}");
}

#[test]
fn orders_fail_at_the_first_inner_service_that_loses_them() {
    let patch =
        r#"kubectl patch service backend --type=merge -p '{"spec":{"ports":[{"port":81}]}}'"#;
    let commands = [patch, "kubectl scale deployment database --replicas=0"];
    let typed = commands.map(|command| command.replace(' ', " space ")).join(" enter ");
    let text = transcript("leader-election", &format!("g 48 enter K {typed} enter esc g 57 enter"));
    assert!(text.contains("breaks at backend") && !text.contains("fail at database"), "{text}");
}

#[test]
fn orders_fail_at_the_frontend_only_if_it_loses_them() {
    for (fault, hop) in [("not_ready", "database"), ("hang", "frontend")] {
        let line =
            format!("g 200 enter : do space {fault}(\"deployment/frontend\") enter g 206 enter");
        let text = transcript("node-failure", &line);
        assert!(text.contains(&format!("breaks at {hop}")), "{fault}: {text}");
    }
}

#[test]
fn deleted_quota_forbids_no_pod() {
    let step = |command: &str| {
        format!(": do space kubectl(\"{}\") enter", command.replace(' ', " space "))
    };
    let create = step("create quota few --hard=pods=7");
    let delete = step("delete quota few");
    let line = format!("g 50 enter {create} g 125 enter {delete} g 135 enter");
    let text = transcript("leader-election", &line);
    assert!(text.contains("backend pods wait for their controller to try again"), "{text}");
}
