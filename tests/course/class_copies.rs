//! Tests that neither reading nor a scratch copy decides which of a student's copies is graded.

use std::path::Path;
use std::time::{Duration, UNIX_EPOCH};

use prova_course::exam::{ExamError, ExamFile, ExamSettings};
use prova_course::review::adds_only_reads;
use serde_json::Value;

use crate::class_layouts::{EXERCISE, answer, dated_zip, grade};
use crate::exams::{repaired, run_at_prompt};
use crate::teachers::{run_prova, test_dir, write_file};

const WRITE: &str = r#"request(method: "DELETE", path: "/api/v1/namespaces/default/pods/a")"#;
const READS: [&str; 2] = ["get pods", "create configmap a --dry-run=server"];
/// The journal records this `exec` although it only reads, because the request adds a line to the container's log.
const EXEC: &str = "exec deployment/kampanya -- curl -s localhost";

/// Dates a file to this hour of a day in 2023.
fn set_hour(file: &Path, hour: u64) {
    let file = std::fs::File::options().write(true).open(file).unwrap();
    file.set_modified(UNIX_EPOCH + Duration::from_secs(1_700_000_000 + hour * 3_600)).unwrap();
}

/// Runs a command in an incident, and returns the path of its journal.
fn run_in_incident(command: &str, workspace: &Path) -> std::path::PathBuf {
    std::fs::create_dir_all(workspace).unwrap();
    let (exit, printed) = run_prova(&format!("learn 03-x -- {command}"), &[], workspace);
    assert_eq!(exit, 0, "{printed}");
    let folder = std::fs::read_dir(workspace.join("alistirmalar")).unwrap().next().unwrap();
    folder.unwrap().path().join("journal.txt")
}

#[test]
fn only_a_write_makes_a_journal_another_answer() {
    let old = format!("# head\nat 60s\n{WRITE}\nat 62s\n");
    let request = |path: &str| format!("request(method: \"POST\", path: \"/api/v1/{path}\")");
    for (line, is_read) in [
        ("sleep 5".to_owned(), true),
        (request("namespaces/default/configmaps?dryRun=All"), true),
        (request("namespaces/default/serviceaccounts/default/token"), true),
        (request("namespaces/default/configmaps"), false),
        (request("namespaces/default/pods/a/exec?command=kill&command=1"), true),
        (request("namespaces/default/pods/a/eviction"), false),
        ("kubectl delete pod b".to_owned(), false),
    ] {
        let new = format!("# head\nat 60s\n{WRITE}\n\n# typed\nat 63s\n{line}\nat 70s\n");
        assert_eq!(adds_only_reads(&old, &new), is_read, "{line}");
    }
    assert!(!adds_only_reads(&old, "") && !adds_only_reads(&old, &old.replace("60s", "61s")));
}

#[test]
fn looking_at_an_incident_changes_no_mark_but_a_write_does() {
    let dir = test_dir("copies-looking");
    let [first, last, untouched] = ["a", "b", "c"].map(|name| dir.join("class/ada").join(name));
    set_hour(&run_in_incident("set image deployment/kampanya kampanya=nginx:latest", &first), 1);
    set_hour(&run_in_incident("set image deployment/kampanya kampanya=nginx:alpine", &last), 2);
    for read in READS {
        run_in_incident(read, &first);
        run_in_incident(read, &untouched);
    }
    for read in [EXEC, "drain n1 --dry-run=server --ignore-daemonsets"] {
        run_in_incident("rollout status deployment/kampanya", &first);
        run_in_incident(read, &first);
    }
    let journal = std::fs::read_to_string(run_in_incident(READS[0], &first)).unwrap();
    assert!(journal.contains("/exec?") && journal.contains("/eviction"), "{journal}");
    assert_eq!(grade("grade class --students-in .", &dir).0, ["ada passed"]);

    run_in_incident("create configmap later", &first);
    assert_eq!(grade("grade class --students-in .", &dir).0, ["ada failed"]);
}

#[test]
fn of_two_copies_with_one_time_the_one_with_a_further_exec_is_graded() {
    let dir = test_dir("copies-exec");
    for name in ["a", "b", "c"] {
        let workspace = dir.join("class/ada").join(name);
        run_in_incident("set image deployment/kampanya kampanya=nginx:alpine", &workspace);
        set_hour(&run_in_incident("rollout status deployment/kampanya", &workspace), 1);
    }
    run_in_incident(EXEC, &dir.join("class/ada/b"));

    let printed = run_prova("grade class 03-x --students-in . --json", &[], &dir).1;
    let report: Value = serde_json::from_str(printed.lines().next().unwrap()).expect(&printed);
    let folder = report["students"][0]["exercises"][0]["folder"].as_str().unwrap();
    assert!(folder.contains("ada/b/"), "{printed}");
}

#[test]
fn the_own_workspace_beats_only_the_copies_inside_it() {
    let dir = test_dir("copies-scratch");
    for (name, workspace, later) in [
        ("ada", "", "alistirmalar/01-b"),
        ("ben", "", "alistirmalar/alistirmalar/ID"),
        ("can", "", "backup/alistirmalar/ID"),
        ("ece", "odev/", "odev/alistirmalar - Copy/ID"),
        ("gul", "odev/", "odev_son/alistirmalar/ID"),
    ] {
        let original = format!("class/{name}/{workspace}alistirmalar/{EXERCISE}/answer.ron");
        write_file(&dir, &original, &answer(true));
        set_hour(&dir.join(original), 1);
        let later = format!("class/{name}/{}/answer.ron", later.replace("ID", EXERCISE));
        write_file(&dir, &later, &answer(false));
    }
    // Another zip file, such as the page's export, is compared by time.
    let path = format!("alistirmalar/{EXERCISE}/answer.ron");
    write_file(&dir, &format!("class/nil/{path}"), &answer(false));
    set_hour(&dir.join("class/nil").join(&path), 1);
    let later = dated_zip(&answer(true), 0);
    std::fs::write(dir.join("class/nil/prova.zip"), later).unwrap();
    // A later backup that is zipped inside `alistirmalar` does not take the mark from the student's own answer.
    write_file(&dir, &format!("class/oya/{path}"), &answer(true));
    set_hour(&dir.join("class/oya").join(&path), 1);
    let later = dated_zip(&answer(false), 0);
    std::fs::write(dir.join("class/oya/alistirmalar/backup.zip"), later).unwrap();

    let (rows, printed) = grade("grade class", &dir);
    let expected =
        "ada passed, ben passed, can passed, ece passed, gul failed, nil passed, oya passed";
    assert_eq!(rows.join(", "), expected);
    assert_eq!(printed.matches("because they are renamed or nested").count(), 5, "{printed}");
}

fn exam_settings(minutes: Option<u64>) -> ExamSettings {
    ExamSettings { topics: vec!["services".into()], level: 1, parts: 1, minutes }
}

#[test]
fn looking_at_an_exam_file_changes_no_points() {
    let dir = test_dir("copies-exam");
    let code = exam_settings(None).issue("plum", "ada").unwrap();
    write_file(&dir, "codes.csv", &format!("student,code\nada,{code}\n"));
    let mut first = ExamFile::start(code, 1_000);
    first.record(0, "kubectl create configmap a\n", 1_010).unwrap();
    write_file(&dir, &format!("in/ada/first/{}", code.file_name()), &first.to_text());
    write_file(&dir, &format!("in/ada/last/{}", code.file_name()), &repaired(code).to_text());
    let points = || {
        let printed = run_prova("grade in --exam codes.csv --json", &[], &dir).1;
        let report: Value = serde_json::from_str(printed.lines().next().unwrap()).expect(&printed);
        report["students"][0]["points"].clone()
    };

    run_at_prompt(
        code,
        &(READS.map(|read| format!("kubectl {read}\n"))).concat(),
        &dir.join("in/ada/first"),
    );
    assert_eq!(points(), 100);
    run_at_prompt(code, "kubectl create configmap b\n", &dir.join("in/ada/first"));
    assert_eq!(points(), 0);
}

#[test]
fn reading_still_counts_against_the_time_limit() {
    let code = exam_settings(Some(30)).issue("plum", "ada").unwrap();
    let mut file = ExamFile::start(code, 1_000);
    file.record(0, &format!("{WRITE}\nat 62s\n"), 1_060).unwrap();
    let mut earlier = file.clone();
    file.record(0, &format!("{WRITE}\nat 64s\n"), 2_700).unwrap();

    let mut file = ExamFile::parse(&file.to_text()).unwrap();
    assert_eq!((file.changed(), file.saved()), (1_060, 2_700));
    assert_eq!(file.seconds_left(1_100), Some(100), "the clock was set back");
    earlier.keep_clock_of(&file);
    assert_eq!(earlier.seconds_left(1_100), Some(100), "an earlier file was restored");
    assert_eq!(file.record(0, &format!("{WRITE}\nat 66s\n"), 2_800), Err(ExamError::TimeIsUp));
}
