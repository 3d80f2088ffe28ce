//! Tests the clock at the prompt of a chapter's commands, for a student who pauses after each of them.

use prova_course::lesson_steps::{LessonStep, load_lesson};
use prova_ui_texts::Lang;
use serde_json::{Value, json};

use super::{Bench, assert_has};

/// Opens the last block of a chapter that contains `command`, as its page does, and returns its commands.
fn open_block(chapter: &str, command: &str) -> (Bench, Vec<String>, Value) {
    let lesson = load_lesson(chapter, Lang::En).expect(chapter).expect(chapter);
    let mut blocks = lesson.steps.iter().rev().filter_map(|step| {
        let LessonStep::Kubectl(block) = step else { return None };
        Some((step.scene()?, block))
    });
    let ((scenario, at, _), block) =
        blocks.find(|(_, block)| block.lines.concat().contains(command)).expect(command);
    let files: serde_json::Map<_, _> =
        lesson.manifests.iter().map(|(name, text)| (name.clone(), json!(text))).collect();
    let script = if block.marks.keeps_script { "kept" } else { "cut" };
    let request = json!({
        "do": "scene", "id": "a", "scenario": scenario, "at": at, "files": files, "commands": block.lines,
        "script": script,
    });
    (Bench::open(request.clone()), block.lines.clone(), request)
}

/// Runs each line after the clock has come to rest, and returns the output of all.
fn run_slowly(bench: &mut Bench, lines: &[impl AsRef<str>]) -> String {
    let start = bench.terminal.row;
    for line in lines {
        bench.run(line.as_ref());
        bench.rest();
    }
    bench
        .terminal
        .text()
        .lines()
        .skip(start)
        .flat_map(str::split_whitespace)
        .collect::<Vec<_>>()
        .join(" ")
}

#[test]
fn a_slow_student_sees_the_outputs_of_the_page() {
    for (chapter, command, expected) in [
        ("05-istenen-ve-gozlenen", "--replicas=4", "web 4 4 4"),
        ("12-uzlasma-lider-secimi", "kubectl run web", "web 0/1 Pending"),
        ("21-disaridan-gelen", "s/traefik/", "pod=web-"),
    ] {
        let (mut bench, lines, scene) = open_block(chapter, command);
        let output = run_slowly(&mut bench, &lines[..1]);
        let mut bench = bench.reload(scene);
        let output = output + &run_slowly(&mut bench, &lines[1..]);
        assert_has(&output, expected);
        assert!(!output.contains("clock played") && !output.contains("scenario"), "{output}");
    }
}

#[test]
fn a_slow_retry_after_the_repair_succeeds() {
    let (mut bench, lines, _) = open_block("21-disaridan-gelen", "s/traefik/");
    run_slowly(&mut bench, &lines);
    let retry = ["kubectl apply -f policy.yaml", "curl -fsS -m 2 shop.example/orders"];
    assert_has(&run_slowly(&mut bench, &retry), "pod=orders-");
}

#[test]
fn no_own_change_plays_through_a_scripted_change_and_a_sleep_names_it() {
    let (_, lines, mut request) = open_block("05-istenen-ve-gozlenen", "--replicas=4");
    request["script"] = json!("kept");
    let mut bench = Bench::open(request);
    run_slowly(&mut bench, &lines);
    for count in [2, 1] {
        let scale = format!("kubectl scale rs web --replicas={count}");
        let output = run_slowly(&mut bench, &[&scale, "kubectl get rs web"]);
        assert_has(&output, "stopped before the scenario's own step at 120 s");
        assert_has(&output, &format!("AGE web {count} "));
    }
    let output = run_slowly(&mut bench, &["sleep 5", "kubectl get rs web"]);
    assert_has(&output, "Meanwhile, the scenario ran its own step at 120 s");
    assert_has(&output, "AGE web 5 ");
}

#[test]
fn the_clock_stops_before_a_recovery_and_before_the_end_of_a_fault() {
    for (scenario, at, expected) in [
        ("watch-gap", "88s", "at 90 s: The controller manager"),
        ("pod-life", "118s", "at 120 s: the fault “"),
    ] {
        let mut bench =
            Bench::open(json!({"do": "scene", "id": "a", "scenario": scenario, "at": at}));
        assert_has(&run_slowly(&mut bench, &["kubectl create configmap mine"]), expected);
    }
}

#[test]
fn the_next_command_runs_at_the_same_time_however_fast_it_comes() {
    let [fast, slow] = [false, true].map(|is_slow| {
        let (mut bench, ..) = open_block("21-disaridan-gelen", "s/traefik/");
        bench.run("kubectl run mine --image=nginx:1.27");
        if is_slow {
            bench.rest();
        }
        assert_has(&run_slowly(&mut bench, &["kubectl get pod mine"]), "Running");
        bench.state["player"]["at"].clone()
    });
    assert_eq!(fast, slow);
}

#[test]
fn the_apply_button_plays_the_clock_even_for_a_suggested_line() {
    for (own, is_playing) in [(false, false), (true, true)] {
        let (mut bench, lines, _) = open_block("21-disaridan-gelen", "apply -f policy.yaml");
        bench.send(json!({"do": "run", "text": lines[0], "own": own}));
        assert_eq!(bench.state["player"]["playing"], is_playing);
    }
}

#[test]
fn a_figure_about_etcd_never_turns_to_a_lease() {
    for (scenario, at, has_lease) in
        [("isolated-leader", "85s", false), ("leader-election", "110s", true)]
    {
        let bench = Bench::open(
            json!({"do": "scene", "id": "a", "scenario": scenario, "kind": "raft", "at": at}),
        );
        assert_eq!(
            bench.state["picture"]["svg"].to_string().contains("transitions:"),
            has_lease,
            "{scenario}"
        );
    }
}

#[test]
fn the_chart_shows_no_usage_while_the_controllers_are_stopped() {
    let mut bench = Bench::open(
        json!({"do": "scene", "id": "a", "scenario": "scale-up", "kind": "chart", "at": "270s"}),
    );
    for is_stopped in [true, false] {
        bench.send(json!({"do": "press", "key": "controller-manager-1"}));
        bench.run("sleep 100");
        assert_eq!(
            bench.state["picture"]["text"].to_string().contains("not measured"),
            is_stopped,
            "{}",
            bench.state["picture"]["text"]
        );
    }
}
