//! Tests the rules that graders apply in addition to an exercise's own checks, and their failure messages.

use std::io::{BufRead as _, BufReader};
use std::process::Stdio;

use prova_course::embedded_assets::{exercise_file_path, text};

use crate::teachers::{run_prova, test_dir, write_file};

#[test]
fn probe_that_cannot_succeed_fails_even_if_the_run_ends_before_it() {
    const ID: &str = "04-a-podsuz-deployment";
    let dir = test_dir("late-probe");
    let solution = text(&exercise_file_path(ID, "solution/kasa.yaml")).expect("a solution");
    for request in [
        "port: 81",
        "port: 8080, path: /yok",
        "port: 8080, scheme: HTTPS",
        "port: 8080, host: localhost",
    ] {
        let probe = format!("livenessProbe: {{httpGet: {{{request}}}, initialDelaySeconds: 900}}");
        let lines =
            format!("kasa:v1\n          env: [{{name: PORT, value: '81'}}]\n          {probe}");
        write_file(
            &dir,
            &format!("alistirmalar/{ID}/kasa.yaml"),
            &solution.replace("kasa:v1", &lines),
        );
        let (code, output) = run_prova("--lang en learn 04-a --once", &[], &dir);
        assert!(
            code == 1 && output.contains("livenessProbe can never succeed"),
            "{request}: {output}"
        );
    }
}

#[test]
fn incident_records_clock_commands_and_forgives_mistyped_ones() {
    let dir = test_dir("incident-clock");
    let journal = "kubectl get pod kassa\nkubectl wait pod/kassa --for=condition=Ready\n";
    write_file(&dir, "alistirmalar/09-x-kasaya-ulasilamiyor/journal.txt", journal);
    let mut command = crate::program::command();
    command.args(["learn", "09-x", "--serve"]).current_dir(&dir);
    let mut server =
        command.stdout(Stdio::piped()).stderr(Stdio::null()).spawn().expect("it starts");
    BufReader::new(server.stdout.as_mut().expect("piped")).lines().next();
    let steps = [
        r#"kubectl("delete pod kassa")"#,
        r##"kubectl(r#"patch service kasa -p '{"spec":{"selector":{"surum":null}}}'"#)"##,
        r#"cordon("n1")"#,
    ];
    let codes =
        steps.map(|step| run_prova("clock --kubeconfig .prova/kubeconfig do", &[step], &dir).0);
    server.kill().expect("it runs");
    server.wait().expect("it ends");
    assert_eq!(codes, [1, 0, 2]);
    let (code, output) = run_prova("learn 09-x --once", &[], &dir);
    assert_eq!(code, 0, "{output}");
}

#[test]
fn failed_incident_says_what_was_found() {
    let dir = test_dir("incident-messages");
    for (id, command, part) in [
        ("05-x", "set image deploy/fiyat-b fiyat=shop/fiyat:v2", "deployment/fiyat-b still exists"),
        ("10-x", "set env deploy/fatura DB_PASSWORD=x", "other than expected: [magaza] [x]"),
    ] {
        assert_eq!(run_prova(&format!("learn {id} -- {command}"), &[], &dir).0, 0);
        let (code, output) = run_prova("--lang en learn --once", &[id], &dir);
        assert!(code == 1 && output.contains(part), "{output}");
    }
}

#[test]
fn nearest_cause_belongs_to_the_part_that_failed() {
    let dir = test_dir("nearest-cause");
    let pod = |node: &str| {
        let spec = format!("{{nodeName: {node}, containers: [{{name: a, image: nginx}}]}}");
        format!(
            r#"inline("{{apiVersion: v1, kind: Pod, metadata: {{name: {node}}}, spec: {spec}}}")"#
        )
    };
    let rest = r#"steps: [(at: "20s", do: crash(node("n3"))), (at: "21s", do: crash(node("n2")))],
        expect: [always(that: all([ready("pod/n1"), ready("pod/n3")]), from: "19s")]"#;
    write_file(
        &dir,
        "a.ron",
        &format!(r#"(title: "t", until: "90s", apply: [{}, {}], {rest})"#, pod("n1"), pod("n3")),
    );
    let (_, output) = run_prova("--lang en run a.ron", &[], &dir);
    let cause = output.lines().find(|line| line.trim_start().starts_with("cause:"));
    assert!(cause.is_some_and(|line| line.contains("n3 crashed")), "{output}");
}

#[test]
fn grade_names_the_workspaces_that_it_left_out() {
    let dir = test_dir("two-workspaces");
    for folder in ["ali", "ali/son"] {
        write_file(
            &dir,
            &format!("sinif/{folder}/alistirmalar/05-b-olay-kayboldu/answer.ron"),
            "(",
        );
    }
    for format in [&[][..], &["--csv"], &["--json"]] {
        let (_, output) = run_prova("grade sinif", format, &dir);
        assert!(output.contains("ali/son"), "{output}");
    }
}

#[test]
fn a_verdict_has_no_markup_empty_measurement_or_padded_time() {
    let dir = test_dir("verdict-wording");
    for (id, part) in [("21-b", "other than expected: 404 Not Found\n"), ("09-a", " lost\n")] {
        let (code, output) = run_prova("--lang en learn --once", &[id], &dir);
        assert!(code == 1 && output.contains(part) && !output.contains(".000 s"), "{output}");
    }
}
