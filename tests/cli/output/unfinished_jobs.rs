//! A job that was started with `&` in a paused dashboard is finished or reported, and never dropped silently.

use std::path::Path;
use std::process::Output;

use super::{assert_exits, command, read, stderr_text, stdout_text, test_dir, write_file};

const JOB: &str = "for name in a b c; do kubectl create cm late-$name; done &";
const SESSION: &str = ".prova/oturum.ron";

/// Types `lines` into a paused dashboard, beginning at its prompt.
fn type_at_prompt(lines: &str, dir: &Path) -> Output {
    assert_exits(0, &mut command("prova dashboard green.ron", dir), &format!("K\n{lines}\n"))
}

/// The name suffixes of the ConfigMaps that a saved session creates.
fn saved_names(dir: &Path, file: &str) -> String {
    let session = read(dir, file);
    "abcz".chars().filter(|suffix| session.contains(&format!("late-{suffix}"))).collect()
}

#[test]
fn quitting_finishes_the_job() {
    for ending in ["esc\nq", "", "kubectl get pods -w"] {
        let dir = test_dir("job-at-quit");
        let output = type_at_prompt(&format!("{JOB}\n{ending}"), &dir);
        assert_eq!(saved_names(&dir, SESSION), "abc", "{ending}");
        assert_eq!(stderr_text(&output), "", "{ending}");
    }
}

#[test]
fn job_reads_files_from_the_disk_while_the_dashboard_quits() {
    let dir = test_dir("job-with-files");
    for name in ["a", "b", "c"] {
        let manifest =
            format!("{{apiVersion: v1, kind: ConfigMap, metadata: {{name: late-{name}}}}}");
        write_file(&dir, &format!("{name}.yaml"), &manifest);
    }
    type_at_prompt("for name in a b c; do kubectl apply -f $name.yaml; done &\nesc\nq", &dir);
    assert_eq!(saved_names(&dir, SESSION), "abc");
}

#[test]
fn quitting_reports_an_endless_job() {
    let dir = test_dir("endless-job-at-quit");
    let output = type_at_prompt("while true; do etcdctl put a b; done &\nesc\nq", &dir);
    assert!(stderr_text(&output).contains("A background job has not finished"));
}

#[test]
fn wait_returns_while_the_clock_is_paused() {
    let dir = test_dir("job-and-wait");
    let lines = format!("{JOB}\nwait\nkubectl create cm late-z\nesc\n:save all.ron\nq");
    let output = type_at_prompt(&lines, &dir);
    assert_eq!(saved_names(&dir, "all.ron"), "abcz");
    assert!(!stdout_text(&output).contains("background job"), "{}", stdout_text(&output));
}

#[test]
fn saving_warns_of_the_job() {
    let warning = "The file lacks the remaining commands of a background job";
    let dir = test_dir("job-at-save");
    let output = type_at_prompt(&format!("{JOB}\nesc\n:save part.ron\nq"), &dir);
    assert!(stdout_text(&output).contains(warning), "{}", stdout_text(&output));
    assert_eq!(saved_names(&dir, "part.ron"), "a");
    assert_eq!(saved_names(&dir, SESSION), "abc");

    for (wait, is_warned) in [("", true), ("wait;", false)] {
        let script = format!("{JOB} {wait} save --session shell-{is_warned}.ron\n");
        let output = assert_exits(0, &mut command("prova shell", &dir), &script);
        assert_eq!(stderr_text(&output).contains(warning), is_warned, "{script}");
    }
}

#[test]
fn closing_a_saved_scenario_warns_of_the_job() {
    let dir = test_dir("job-at-close");
    let output = type_at_prompt(&format!("{JOB}\nesc\n:save part.ron\nesc\nesc\nq"), &dir);
    let warning = "A background job has not finished. Press the key again";
    assert!(stdout_text(&output).contains(warning), "{}", stdout_text(&output));
    assert_eq!(saved_names(&dir, SESSION), "abc");
}

#[test]
fn quitting_waits_for_a_deletion() {
    let dir = test_dir("job-in-delete");
    let job = "(kubectl run x --image=nginx; kubectl delete pod x; kubectl create cm late-a) &";
    type_at_prompt(&format!("sleep 10\n{job}\nesc\nq"), &dir);
    assert_eq!(saved_names(&dir, SESSION), "a");
}

#[test]
fn jump_to_the_end_finishes_the_job_first() {
    let dir = test_dir("job-at-end");
    let output = type_at_prompt(
        &format!("{JOB}\nesc\nend\n:save all.ron\nK\nkubectl create cm late-z"),
        &dir,
    );
    assert_eq!(saved_names(&dir, "all.ron"), "abc");
    assert_eq!(saved_names(&dir, SESSION), "abcz", "{}", stdout_text(&output));
}

#[test]
fn going_back_reports_that_it_stopped_the_job() {
    let dir = test_dir("job-and-rewind");
    let output = type_at_prompt(&format!("sleep 5\n{JOB}\nesc\nleft\nq"), &dir);
    assert!(stdout_text(&output).contains("The command was stopped"), "{}", stdout_text(&output));
}

#[test]
fn job_that_outlasts_the_run_extends_it() {
    let job = "K\nsleep 59\nfor i in $(seq 30); do kubectl create cm c$i; done &\nesc\n";
    for keys in ["q\n", "end\nq\n"] {
        let dir = test_dir("job-outlasts-run");
        let mut dashboard = command("prova dashboard first-pod", &dir);
        let output = assert_exits(0, &mut dashboard, &format!("{job}{keys}"));
        assert_eq!(stderr_text(&output), "", "{keys}");
        assert!(read(&dir, SESSION).contains("create cm c30"), "{keys}");
    }
}

#[test]
fn sleeping_job_gets_two_minutes_and_any_job_that_is_cut_short_is_reported() {
    for (job, is_done, is_reported) in [
        ("(sleep 100; echo done)", true, false),
        ("(sleep 130; echo done)", false, true),
        ("(kubectl get pods -w; echo done)", false, true),
        ("kubectl proxy", false, false),
    ] {
        let mut shell = command("prova shell", &test_dir("job-at-end-of-script"));
        let output = assert_exits(0, &mut shell, &format!("{job} &\n"));
        assert_eq!(stdout_text(&output).contains("done"), is_done, "{job}");
        assert_eq!(stderr_text(&output).contains("has not finished"), is_reported, "{job}");
        let is_stopped = stderr_text(&output).contains("was stopped with the shell");
        assert_eq!(is_stopped, job == "kubectl proxy", "{job}");
    }
}
