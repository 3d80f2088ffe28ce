//! Tests `prova storm etcd` and the minimized scenarios for injected bugs.

use std::path::{Path, PathBuf};

use serde_json::Value;

use crate::{folder, process_exit_code, prova, stderr_text, stdout_text};

fn run_prova(args: &[&str], dir: &PathBuf) -> (i32, String) {
    let output = prova(args, dir);
    (process_exit_code(&output), format!("{}{}", stdout_text(&output), stderr_text(&output)))
}

fn run_storm_json(line: &str, dir: &PathBuf) -> (i32, Value) {
    let output = prova(&line.split(' ').chain(["--json"]).collect::<Vec<_>>(), dir);
    let report = serde_json::from_str(&stdout_text(&output));
    (
        process_exit_code(&output),
        report.unwrap_or_else(|error| panic!("{error}: {}", stderr_text(&output))),
    )
}

#[test]
fn etcd_storm_finds_no_violations_and_meets_coverage_threshold() {
    let (exit, report) = run_storm_json("storm etcd --runs 15", &folder("etcd-storm-clean"));
    assert_eq!((exit, &report["runs"]), (0, &15.into()), "{report}");
    let situations = report["situations"].as_array().unwrap();
    let reached = situations.iter().filter(|situation| situation["runs"] != 0).count();
    assert!(reached >= 12, "{report}");
    let has_grown =
        |situation: &Value| situation["name"] == "single-member-grown" && situation["runs"] != 0;
    assert!(situations.iter().any(has_grown), "{report}");
}

#[test]
fn etcd_storm_detects_injected_bug_and_writes_a_reproducer() {
    let dir = folder("etcd-storm-bug");
    let (exit, report) =
        run_storm_json("storm etcd --bug commit-beyond-match --time 15s --runs 30", &dir);
    let found = &report["violation"];
    assert_eq!((exit, found["property"].as_str()), (1, Some("state-machine-safety")), "{report}");
    assert!(found["faults"].as_u64() < found["drawn_faults"].as_u64(), "{report}");
    let file = found["scenario"].as_str().unwrap();
    let (exit, text) = run_prova(&["run", file, "--plain"], &dir);
    assert!(exit == 1 && text.contains("state-machine-safety"), "{text}");
    assert_eq!(run_prova(&["run", file, "--set", "etcd.bug=none"], &dir).0, 0);
}

#[test]
fn etcd_storm_tolerates_divergence_caused_by_disk_rollback() {
    let (exit, report) =
        run_storm_json("storm etcd --seed 5241 --runs 1", &folder("etcd-storm-split"));
    assert_eq!((exit, &report["excused_runs"]), (0, &1.into()), "{report}");
}

#[test]
fn leader_self_removal_scenario_reproduces_the_upstream_stall() {
    let args = ["run", "raft/leader-removes-itself", "--lang", "en"];
    let (exit, text) = run_prova(&args, &folder("etcd-stall"));
    assert!(exit == 0 && text.contains("a removed member returns only after"), "{text}");
}

#[test]
fn storm_without_a_kind_lists_the_kinds() {
    for line in ["storm --lang en", "storm --merge shards --runs 5 --lang en"] {
        let (exit, text) =
            run_prova(&line.split(' ').collect::<Vec<_>>(), &folder("storm-no-kind"));
        assert!(exit == 2 && text.contains("etcd, cluster"), "{text}");
    }
}

#[test]
fn storm_rejects_an_injected_bug_that_has_no_effect() {
    let dir = folder("etcd-storm-idle-bug");
    for (bugs, hint) in [
        ("ack-before-fsync --bug no-log-check", "only one bug"),
        ("no-leader-election", "prova storm cluster"),
    ] {
        let line = format!("storm etcd --runs 1 --lang en --bug {bugs}");
        let (exit, text) = run_prova(&line.split(' ').collect::<Vec<_>>(), &dir);
        assert!(exit == 2 && text.contains(hint), "{text}");
    }
}

#[test]
fn etcd_violation_is_reported_in_turkish() {
    let line = "storm etcd --runs 1 --time 1s --lang tr --bug ack-before-fsync";
    let (exit, text) =
        run_prova(&line.split(' ').collect::<Vec<_>>(), &folder("etcd-storm-turkish"));
    assert!(exit == 1 && text.contains("çoğunluğun diskine yazılmadan"), "{text}");
}

#[test]
fn dashboard_shows_property_violation_only_after_it_occurs() {
    let file = concat!(env!("CARGO_MANIFEST_DIR"), "/scenarios/bugs/no-log-check.ron");
    let dir = folder("violation-headline");
    let frame =
        |at| run_prova(&["frame", file, "--at", at, "--lang", "en", "--size", "160x40"], &dir).1;
    let (before, at_violation) = (frame("1s"), frame("violation"));
    assert!(at_violation.contains("leader-completeness broke at"), "{at_violation}");
    assert!(!before.contains("broke at"), "{before}");
}

#[test]
fn raft_view_shows_log_entry_referenced_by_violation() {
    let args = ["frame", "bugs/commit-old-term", "--at", "violation", "--lang", "en"];
    let (_, frame) =
        run_prova(&[&args[..], &["--size", "120x36"]].concat(), &folder("violation-log"));
    assert!(frame.contains("the committed entry 41"), "{frame}");
    let cells = |label: &str| -> Vec<&str> {
        let row = frame.lines().rev().find_map(|line| line.trim_start().strip_prefix(label));
        row.unwrap_or_default().split([' ', '┃']).filter(|cell| !cell.is_empty()).collect()
    };
    let column = cells("log ").iter().position(|index| *index == "41").expect(&frame);
    let terms = ["etcd-1 ", "etcd-2 ", "etcd-3 "].map(|member| cells(member)[column]);
    assert_eq!(terms, ["2", "(3)", "2"], "only the leader has another entry 41: {frame}");
}

#[test]
fn etcd_only_verdict_reports_a_missing_leader_and_failed_commands() {
    let dir = folder("etcd-alone-verdicts");
    for (step, exit, expected) in [
        (r#"etcdctl("compact 1")"#, 0, "compacted revision 1"),
        (r#"etcdctl("compact 9")"#, 1, "Verdict: 1 command failed"),
        ("corrupt_disk(etcd(1))", 0, "it has no leader at the end"),
    ] {
        let text = format!(
            r#"(title: "t", until: "5s", cluster: (control_planes: 0, etcd: 1, nodes: []),
                steps: [(at: "2s", do: etcdctl("put k 1")), (at: "3s", do: {step})])"#
        );
        std::fs::write(dir.join("t.ron"), text).unwrap();
        let (code, text) = run_prova(&["run", "t.ron", "--lang", "en"], &dir);
        assert!(code == exit && text.contains(expected), "{text}");
    }
}

#[test]
fn sweep_prints_short_durations_in_milliseconds() {
    let line = "sweep raft/randomized-timeouts --seeds 1..5 --measure leaderless-time --lang en";
    let (_, text) = run_prova(&line.split(' ').collect::<Vec<_>>(), &folder("sweep-milliseconds"));
    assert!(text.contains("leaderless-time [ms]"), "{text}");
}

#[test]
fn each_bug_scenario_fails_only_when_its_bug_is_injected() {
    let dir = folder("bug-scenarios");
    let bugs = Path::new(env!("CARGO_MANIFEST_DIR")).join("scenarios/bugs");
    let files: Vec<PathBuf> = bugs.read_dir().unwrap().map(|entry| entry.unwrap().path()).collect();
    assert_eq!(files.len(), prova_etcd::EtcdBug::all().count() + 3, "three safeguards besides");
    for file in files {
        let (name, path) = (file.file_stem().unwrap().to_str().unwrap(), file.to_str().unwrap());
        let source = std::fs::read_to_string(&file).unwrap();
        let property =
            source.split_once("Bozulan özellik: `").unwrap().1.split('`').next().unwrap();
        let (exit, text) = run_prova(&["run", path, "--plain", "--lang", "en"], &dir);
        let is_broken = |line: &str| line.contains("failed:") && line.contains(property);
        assert!(exit == 1 && text.lines().any(is_broken), "{name}: {text}");
        let off = match name {
            "no-pre-vote" => "pre-vote=true",
            "no-check-quorum" => "check-quorum=true",
            "no-leader-election" => "kube-controller-manager.leader-elect=true",
            _ => {
                assert!(source.contains(&format!("\"etcd.bug\": \"{name}\"")), "{name}");
                "etcd.bug=none"
            }
        };
        let (exit, text) = run_prova(&["run", path, "--set", off], &dir);
        assert_eq!(exit, 0, "{name}: {text}");
    }
}
