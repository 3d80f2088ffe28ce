//! Tests grading with several random seeds: provisional results, the search for the lowest failing seed, and
//! the optimizations that share the start of runs or stop them early.

use std::path::Path;
use std::sync::Arc;

use prova_course::grading_seeds::find_lowest;
use prova_course::shown_solutions::MARKER_FILE;
use prova_kernel::SimTime;
use prova_observe::format_trace_lines;
use prova_runner::{ForkPoints, Run, RunOptions, SharedPrefix};
use prova_scenario::source::InMemorySources;
use prova_scenario::{Overrides, Plan, load};

use crate::teachers::{run_prova, test_dir, write_file};

const WEB: &str = r#"
    inline("{apiVersion: v1, kind: Pod, metadata: {name: web, labels: {app: web}}, spec: {containers: [{name: a, image: nginx}]}}"),
    inline("{apiVersion: v1, kind: Service, metadata: {name: web}, spec: {selector: {app: web}, ports: [{port: 80}]}}")"#;

/// Creates a course with one exercise, whose starting file passes only if the scheduler happens to avoid node
/// `n1`. Returns that file.
fn write_lucky_course(dir: &Path) -> String {
    let exercise = r#"(id: "30-a", chapter: "30", title: "t", kind: O, minutes: 1, hints: ["a", "b", "c", "d"],
        checks: [(name: "away", that: always(that: pods(of: "namespace/default", on: "n1", at_most: 0), note: "web stays away"))],
        debrief: (why: (tr: "w"), real: (tr: "r")))"#;
    let start = format!(
        r#"(title: "t", until: "15s", cluster: (nodes: [(name: "n", count: 4)]), apply: [{WEB}])"#
    );
    for (file, text) in
        [("exercise.ron", exercise), ("start.ron", start.as_str()), ("text.md", "# t")]
    {
        write_file(dir, &format!("course/scenarios/exercises/30-a/{file}"), text);
    }
    start
}

fn learn(dir: &Path, threads: &str) -> (Option<i32>, String) {
    let mut command = crate::program::command();
    command.args("--lang en learn 30-a --once --course course".split(' '));
    let output =
        command.current_dir(dir).env("RAYON_NUM_THREADS", threads).output().expect("it runs");
    (output.status.code(), String::from_utf8(output.stdout).expect("UTF-8"))
}

#[test]
fn lucky_answer_is_provisional_and_fails_on_the_same_seed_with_any_number_of_threads() {
    let dir = test_dir("lucky-seed");
    write_lucky_course(&dir);
    let (code, output) = learn(&dir, "1");
    let (first, rest) = output.split_once("it breaks on seed 8;").expect(&output);
    assert!(first.contains("Provisional: 1/1") && rest.contains("✖ web stays away"), "{output}");
    assert!(code == Some(1) && rest.contains("1 pod") && !output.contains("passed"), "{output}");
    assert_eq!(learn(&dir, "7"), (code, output));
    let (_, list) = run_prova("--lang en learn --list --course course", &[], &dir);
    assert!(list.lines().any(|line| line.contains("30-a") && line.contains("tried")), "{list}");
    let (_, json) = run_prova("learn 30-a --once --json --course course", &[], &dir);
    let json: serde_json::Value = serde_json::from_str(&json).unwrap();
    assert_eq!(json["exercises"][0]["seeds"], serde_json::json!({"passed": 13, "of": 20}));
}

#[test]
fn answers_with_the_same_plan_share_their_seeds_and_other_answers_do_not() {
    let dir = test_dir("shared-runs");
    let start = write_lucky_course(&dir);
    let commented = format!("// My answer.\n{}", start.replace("title:", "\n  title:"));
    let pinned = start.replace("spec: {containers", "spec: {nodeName: n2, containers");
    let answers = [("ada", &start), ("ben", &commented), ("cem", &pinned)];
    for (student, answer) in answers {
        write_file(&dir, &format!("class/{student}/alistirmalar/30-a/scenario.ron"), answer);
    }
    let (_, json) = run_prova("grade class --json --course course", &[], &dir);
    let json: serde_json::Value = serde_json::from_str(&json).expect(&json);
    let passed = [0, 1, 2].map(|row| &json["students"][row]["exercises"][0]["seeds"]["passed"]);
    assert_eq!(passed, [13, 13, 20], "{json}");

    // A result that no run gives shows who reads the stored one.
    let shared = dir.join("shared");
    std::fs::create_dir(&shared).unwrap();
    let count_seeds = |student: &str| {
        let line = "learn 30-a --once --json --course ../../course --shared-runs ../../shared";
        let (_, json) = run_prova(line, &[], &dir.join("class").join(student));
        let json: serde_json::Value = serde_json::from_str(&json).expect(&json);
        json["exercises"][0]["seeds"]["of"].clone()
    };
    assert_eq!(count_seeds("ada"), 20);
    let file = std::fs::read_dir(&shared).unwrap().next().unwrap().unwrap().path();
    std::fs::write(&file, r#"[[], [{"name": "away", "demand": ""}]]"#).unwrap();
    assert_eq!(["ben", "cem"].map(count_seeds), [2, 20]);
    std::fs::write(&file, "[[], [").unwrap();
    assert_eq!(count_seeds("ben"), 20);
}

#[test]
fn equal_answers_share_a_passing_grade_and_keep_their_own_remarks() {
    let dir = test_dir("shared-grades");
    let start = write_lucky_course(&dir);
    let pinned = start.replace("spec: {containers", "spec: {nodeName: n2, containers");
    let answers = [
        ("ada", pinned.clone()),
        ("ben", format!("// My answer.\n{pinned}")),
        ("cem", pinned.replace("nodeName: n2", "nodeName: n3")),
        ("dan", pinned.replace("nodeName: n2", "nodeName: n1")),
    ];
    for (student, answer) in &answers {
        write_file(&dir, &format!("{student}/alistirmalar/30-a/scenario.ron"), answer);
    }
    write_file(&dir, &format!("ben/alistirmalar/30-a/{MARKER_FILE}"), "");
    std::fs::create_dir(dir.join("shared")).unwrap();
    let grade = |student: &str, options: &[&str]| {
        let line = "learn 30-a --once --json --course ../course --shared-runs ../shared";
        let (_, json) = run_prova(line, options, &dir.join(student));
        serde_json::from_str::<serde_json::Value>(&json).expect(&json)["exercises"][0].take()
    };
    let files = || std::fs::read_dir(dir.join("shared")).unwrap().map(|file| file.unwrap().path());

    assert_eq!(grade("dan", &[])["result"], "failed");
    assert_eq!(files().count(), 0, "a failure on the first seed is not stored");

    // A name that no run gives shows who reads the stored grade.
    assert_eq!(grade("ada", &[])["result"], "passed");
    for file in files() {
        let text = std::fs::read_to_string(&file).unwrap();
        std::fs::write(file, text.replace(r#""away""#, r#""stored""#)).unwrap();
    }
    let grades = [("ada", &[][..]), ("ben", &[]), ("cem", &[]), ("ada", &["--class", "word"])]
        .map(|(student, options)| grade(student, options));
    let names = grades.each_ref().map(|grade| &grade["checks"][0]["name"]);
    assert_eq!(names, ["stored", "stored", "away", "away"]);
    assert_eq!([&grades[0]["solution_shown"], &grades[1]["solution_shown"]], [false, true]);
    assert_ne!(grades[0]["remarks"], grades[1]["remarks"]);
}

#[test]
fn search_covers_both_ends_of_the_range_and_returns_the_lowest_find() {
    for lowest in 2..=22 {
        let found = find_lowest(2..=21, |seed| (seed >= lowest).then_some(seed));
        assert_eq!(found, (lowest <= 21).then_some(lowest));
    }
}

#[test]
fn incident_verdict_shows_logs_only_to_the_teacher() {
    let dir = test_dir("incident-logs");
    for (id, cause) in [("19-x", "bad address"), ("20-x", "BATCH_SIZE")] {
        let (_, output) = run_prova("--lang en learn", &[id], &dir);
        assert!(!output.contains(cause) && output.contains("expected output"), "{output}");
        assert!(run_prova("learn --once --json", &[id], &dir).1.contains(cause));
    }
}

fn plan(until: &str, steps: &str, expect: &str) -> Arc<Plan> {
    let text = format!(
        r#"(title: "t", until: "{until}", apply: [{WEB}], steps: [{steps}], expect: [{expect}],
        traffic: [(name: "c", service: "web", rate: constant(20), start: "20s")])"#
    );
    let loaded =
        load(&["t.ron"], &Overrides::default(), &InMemorySources::new().with("t.ron", text));
    Arc::new(loaded.value.unwrap_or_else(|| panic!("{:?}", loaded.diagnostics)))
}

fn start(plan: &Arc<Plan>) -> Run {
    Run::new(plan.clone(), RunOptions::default()).expect("a checked plan")
}

fn share(plans: &[Arc<Plan>], earliest: SimTime) -> Option<SharedPrefix> {
    SharedPrefix::new(plans, earliest, |plan, _| Some(start(&plan)))
}

fn trace_and_report(mut run: Run) -> Vec<String> {
    let report = format!("{:?}", run.finish());
    let observation = run.seen().expect("an observed run");
    let facts = observation
        .facts
        .iter()
        .flat_map(|(id, _)| format_trace_lines(&observation.facts, id, &observation.directory));
    facts.chain([report]).collect()
}

#[test]
fn branch_of_a_shared_prefix_equals_a_run_from_the_start() {
    let common =
        r#"(at: "22s", do: kubectl("exec web -- sleep 9")), (at: "25s", do: cordon("n1")),"#;
    let plans = [
        ("35s", "", r#"always(that: ready("pod/web"), from: "20s"), requests(lost_at_most: 0)"#),
        (
            "45s",
            r#"(at: "25s", do: uncordon("n1"))"#,
            r#"never(that: ready("pod/web"), until: "21s")"#,
        ),
        (
            "40s",
            r#"(at: "30s", do: delete("pod/web"))"#,
            r#"requests(lost_at_most: 0, from: "28s")"#,
        ),
    ]
    .map(|(until, step, expect)| plan(until, &format!("{common}{step}"), expect));
    let mut prefix = share(&plans, SimTime::from_secs(22)).unwrap();
    prefix.run.play_until(SimTime::from_secs(22));
    for plan in &plans {
        let branch = prefix.branch(plan).unwrap();
        assert_eq!(branch.now().as_secs(), 24);
        assert_eq!(trace_and_report(branch), trace_and_report(start(plan)));
    }
    assert!(share(&plans, SimTime::from_secs(25)).is_none());
}

#[test]
fn step_that_changes_how_the_cluster_starts_shares_nothing() {
    let policy = r#"(at: "25s", do: apply(inline("{apiVersion: networking.k8s.io/v1, kind: NetworkPolicy, metadata: {name: a}, spec: {podSelector: {}}}")))"#;
    let plans = ["", policy].map(|steps| plan("30s", steps, "requests(lost_at_most: 0)"));
    assert!(share(&plans, SimTime::ZERO).is_none());
}

#[test]
fn run_from_a_fork_point_equals_a_run_from_the_start() {
    let [cordon, label, delete] = [
        r#"(at: "25s", do: cordon("n1")),"#,
        r#"(at: "35s", do: kubectl("label pod web a=b")),"#,
        r#"(at: "45s", do: delete("pod/web")),"#,
    ];
    let policy = r#"(at: "50s", do: apply(inline("{apiVersion: networking.k8s.io/v1, kind: NetworkPolicy, metadata: {name: a}, spec: {podSelector: {}}}")))"#;
    let expect = "requests(lost_at_most: 0)";
    let mut points = ForkPoints::with_capacity(10);
    let mut whole = start(&plan("60s", &[cordon, label, delete].concat(), expect));
    whole.play_until(SimTime::from_secs(15));
    points.record(&mut whole, SimTime::from_secs(60), &"opening");

    for (plan, latest, expected_start) in [
        (plan("60s", &[cordon, label, delete].concat(), expect), 60, 44),
        (plan("60s", &[cordon, label, delete].concat(), expect), 40, 34),
        (plan("60s", &[cordon, label].concat(), expect), 60, 44),
        (plan("60s", &[cordon, delete].concat(), expect), 60, 34),
        (plan("60s", &[label, delete].concat(), expect), 60, 24),
        (plan("60s", &format!(r#"(at: "18s", do: cordon("n2")), {label}"#), expect), 60, 15),
        (plan("60s", &[cordon, label, policy].concat(), expect), 60, 0),
        (plan("70s", cordon, expect), 60, 0),
        (plan("60s", cordon, "requests(lost_at_most: 1)"), 60, 0),
    ] {
        let (run, stored) = points.start(plan.clone(), None, SimTime::from_secs(latest)).unwrap();
        assert_eq!(run.now().as_secs(), expected_start);
        assert_eq!(stored.is_some(), expected_start > 0);
        assert_eq!(trace_and_report(run), trace_and_report(start(&plan)));
    }
}

#[test]
fn run_stops_early_only_for_a_failure_that_nothing_can_undo() {
    let outage = format!(
        r#"(at: "25s", do: delete("pod/web")), (at: "60s", do: apply({}))"#,
        WEB.lines().nth(1).unwrap()
    );
    for (expect, fails) in [
        (r#"always(that: ready("pod/web"), from: "20s")"#, true),
        (r#"eventually(that: ready("pod/web"), from: "30s", within: "5s")"#, true),
        (r#"eventually(that: ready("pod/web"), from: "30s")"#, false),
        (r#"settles(that: ready("pod/web"), within: "24s")"#, true),
        (r#"settles(that: ready("pod/web"), within: "80s")"#, false),
        (r#"count(of: event(reason: "Killing"), at_most: 0)"#, true),
        (r#"count(of: event(reason: "Scheduled", contains: "web"), at_least: 2)"#, false),
        ("requests(lost_at_most: 3)", true),
        ("requests(availability_at_least: 0.3)", false),
    ] {
        let mut run = start(&plan("100s", &outage, expect));
        assert_eq!(run.play_until_failure(), fails.then_some(0), "{expect}");
        assert_eq!(run.now() < SimTime::from_secs(60), fails, "{expect}");
        assert_eq!(run.finish().outcomes[0].is_broken(), fails, "{expect}");
    }
}
