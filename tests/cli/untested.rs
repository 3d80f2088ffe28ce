//! Tests that every output format reports steps that had no effect and commands that were rejected.

use serde_json::{Value, json};

use super::{PASSING, dir_with_file, process_exit_code, prova, scenario, stderr_text, stdout_text};

/// Asserts the exit code and the text in every output, and returns the JSON report.
fn assert_reported_everywhere(name: &str, step: &str, (code, text): (i32, &str)) -> Value {
    let source = scenario(PASSING).replace("crash(kubelet(\"n1\"))", step);
    let dir = dir_with_file(name, "a.ron", &source);
    let _ = std::fs::remove_dir_all(dir.join("out"));
    let run =
        |line: &str| prova(&line.split(' ').chain(["--lang", "en"]).collect::<Vec<_>>(), &dir);
    for shard in ["1/2", "2/2"] {
        run(&format!("sweep a.ron --seeds 1..2 --out out --shard {shard}"));
    }
    for line in [
        "run a.ron -q --junit r.xml",
        "sweep a.ron --seeds 1..2",
        "sweep a.ron --seeds 1..2 --csv",
        "sweep --merge out --json",
    ] {
        let output = run(line);
        let all = stdout_text(&output) + &stderr_text(&output);
        let all = all.split_whitespace().collect::<Vec<_>>().join(" ");
        assert_eq!(process_exit_code(&output), code, "{line}: {all}");
        assert!(all.contains("a.ron:14:37: step") && all.contains(text), "{line}: {all}");
    }
    let junit = std::fs::read_to_string(dir.join("r.xml")).unwrap();
    assert!(junit.contains("a.ron:14:37") && junit.contains(text), "{junit}");
    assert_eq!(junit.contains("<skipped"), code == 7, "{junit}");
    serde_json::from_str(&stdout_text(&run("run a.ron --json"))).unwrap()
}

#[test]
fn missed_fault_is_inconclusive_in_every_output() {
    let expected = (7, "Did you mean `deployment/web`?");
    let report = assert_reported_everywhere("missed-fault", r#"hang("pod/web")"#, expected);
    let fields =
        ["code", "file", "line", "column", "suggestion"].map(|name| &report["untested"][0][name]);
    assert_eq!(json!(fields), json!(["no-target", "a.ron", 14, 37, "deployment/web"]));
}

#[test]
fn refused_command_is_a_remark_in_every_output() {
    let step = r#"kubectl("create namespace default")"#;
    let report = assert_reported_everywhere("refused-command", step, (0, "already exists"));
    assert_eq!(report["step_remarks"][0]["code"], "refused");
    assert_eq!(report["untested"], json!([]));
}
