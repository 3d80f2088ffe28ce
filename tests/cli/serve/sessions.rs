//! Tests the recording of sessions while `prova serve` runs, `--resume`, and the results of `prova clock do`.

use super::{CONFIG_MAPS, ServerProcess, assert_owner_only, empty_dir, replayed_digest};
use crate::{process_exit_code, prova, stderr_text};

const SESSION: &str = ".prova/serve-1.ron";

fn config_map(name: &str) -> String {
    format!(
        "apiVersion: v1\r\nkind: ConfigMap\r\nmetadata: {{name: {name}}}\r\ndata: {{a: 'ş\"#//'}}\r\n"
    )
}

/// A number that changes when a session's file is rewritten.
#[cfg(unix)]
fn file_identity(metadata: &std::fs::Metadata) -> u64 {
    std::os::unix::fs::MetadataExt::ino(metadata)
}

/// The file size, which replaces the inode number outside Unix. New steps overwrite padding in the file, so
/// the size changes only on a rewrite.
#[cfg(not(unix))]
fn file_identity(metadata: &std::fs::Metadata) -> u64 {
    metadata.len()
}

fn has_config_map(server: &ServerProcess, name: &str) -> bool {
    server.get(&format!("{CONFIG_MAPS}/{name}")).0 == 200
}

#[test]
fn killed_server_resumes_with_the_same_digest_and_without_its_manifests() {
    let dir = empty_dir("serve-killed");
    let write = |name: &str| std::fs::write(dir.join("map.yaml"), config_map(name)).unwrap();
    write("first");
    let steps = r#"steps: [(at: "7s", do: kubectl("apply -f map.yaml"))]"#;
    let text = format!(r#"(title: "t", apply: ["map.yaml"], {steps}, until: "8s")"#);
    std::fs::write(dir.join("a.ron"), text).unwrap();
    let server = ServerProcess::start(dir.clone(), &["a.ron", "--paused"]);
    for (name, step) in
        [("second", r#"apply("map.yaml")"#), ("third", r#"kubectl("create -f map.yaml")"#)]
    {
        write(name);
        server.run_clock_command(&["do", step]);
    }
    // The first NetworkPolicy starts new watches. A replay must not start them earlier than the session did.
    let policy = "{apiVersion: networking.k8s.io/v1, kind: NetworkPolicy, metadata: {name: p}, spec: {podSelector: {}}}";
    server.run_clock_command(&["do", &format!("apply(inline({policy:?}))")]);
    server.run_clock_command(&["goto", "15s"]);
    server.create_config_map("left", "1");
    server.run_clock_command(&["goto", "12s"]);
    server.create_config_map("fourth", "1");
    let live = server.run_clock_command(&["goto", "20s"]);
    drop(server);
    std::fs::remove_file(dir.join("map.yaml")).unwrap();
    assert_owner_only(&dir.join(SESSION));
    assert_eq!(live["digest"], replayed_digest(SESSION, &dir));

    let server = ServerProcess::start(dir.clone(), &["--resume", "--paused"]);
    let resumed = server.run_clock_command(&[]);
    assert_eq!((&resumed["now_ns"], &resumed["digest"]), (&live["now_ns"], &live["digest"]));
    let names = ["first", "second", "third", "fourth", "left"];
    assert_eq!(names.map(|name| has_config_map(&server, name)), [true, true, true, true, false]);
    server.create_config_map("fifth", "1");
    server.stop_and_replay(&[".prova/serve-2.ron"]);
    let server =
        ServerProcess::start(dir, &["--resume", ".prova/serve-1-branch-1.ron", "--paused"]);
    assert!(has_config_map(&server, "left"));
}

#[test]
fn session_file_is_rewritten_only_when_it_has_doubled() {
    let dir = empty_dir("serve-linear");
    let server = ServerProcess::start(dir.clone(), &["--paused"]);
    let mut files = Vec::new();
    for number in 0..64 {
        server.create_config_map(&format!("map-{number}"), &"x".repeat(2_000));
        files.push(file_identity(&std::fs::metadata(dir.join(SESSION)).unwrap()));
    }
    files.dedup();
    assert!((2..=5).contains(&files.len()), "{files:?}");
    drop(server);
    let args = ["--resume", SESSION, "--save", SESSION, "--paused"];
    let server = ServerProcess::start(dir.clone(), &args);
    assert!(has_config_map(&server, "map-0") && has_config_map(&server, "map-63"));
    server.create_config_map("same-file", "1");
    assert!(std::fs::read_to_string(dir.join(SESSION)).unwrap().contains("same-file"));
}

#[test]
#[cfg_attr(windows, ignore = "sends a Unix signal")]
fn failed_write_is_reported_and_repeated() {
    let dir = empty_dir("serve-unwritable");
    let server = ServerProcess::start(dir.clone(), &["--paused", "--save", "out/s.ron"]);
    std::fs::write(dir.join("out"), "").unwrap();
    server.create_config_map("kept", "1");
    std::fs::remove_file(dir.join("out")).unwrap();
    assert!(server.stop().contains("for now the session is saved in"));
    assert!(std::fs::read_to_string(dir.join("out/s.ron")).unwrap().contains("kept"));
}

#[test]
fn resume_refuses_what_is_no_session_or_would_change_its_past() {
    let dir = empty_dir("serve-no-session");
    for (args, code, part) in [
        (&[][..], 6, "no saved session"),
        (&["a.yaml"], 2, "one session"),
        (&["--seed", "2"], 2, "--seed"),
    ] {
        let output = prova(&[&["serve", "--lang", "en", "--resume"], args].concat(), &dir);
        assert!(
            process_exit_code(&output) == code && stderr_text(&output).contains(part),
            "{output:?}"
        );
    }
}

#[test]
fn clock_do_shows_the_answer_of_a_command_and_fails_with_it() {
    let server = ServerProcess::start(empty_dir("serve-answers"), &["--paused"]);
    for (step, part) in [
        (r#"request("DELETE", "/api/v1/namespaces/default/pods/gone")"#, "\"gone\" not found"),
        (r#"kubectl("get pod nobody")"#, "\"nobody\" not found"),
        (r#"kubectl("wait node/n1 --for=condition=DiskPressure --timeout=2s")"#, "timed out"),
        (
            r#"apply(inline("{apiVersion: v1, kind: ConfigMap, metadata: {name: a, namespace: nowhere}}"))"#,
            "\"nowhere\" not found",
        ),
    ] {
        let output =
            prova(&["clock", "do", step, "--kubeconfig", ".prova/kubeconfig"], &server.dir);
        assert!(
            process_exit_code(&output) == 1 && stderr_text(&output).contains(part),
            "{output:?}"
        );
    }
    // The error of the earlier `apply` has not arrived yet, and must not be reported for this step.
    server.run_clock_command(&["do", r#"cordon("n1")"#]);
    let answer = server.run_clock_command(&["do", r#"kubectl("get node n1 -o name")"#]);
    assert_eq!(answer["output"], "node/n1\n");
}

#[test]
#[cfg_attr(windows, ignore = "Wine 8.0 neither deletes nor replaces an open file")]
fn deleted_session_file_is_written_again_and_a_replaced_one_is_kept() {
    let dir = empty_dir("serve-deleted");
    let read = |name: &str| std::fs::read_to_string(dir.join(name)).unwrap();
    let server = ServerProcess::start(dir.clone(), &["--paused"]);
    server.create_config_map("first", "1");
    std::fs::remove_file(dir.join(SESSION)).unwrap();
    server.create_config_map("second", "1");
    assert!(read(SESSION).contains("first") && read(SESSION).contains("second"));
    std::fs::write(dir.join("edited"), "// edited").unwrap();
    std::fs::rename(dir.join("edited"), dir.join(SESSION)).unwrap();
    server.create_config_map("third", "1");
    server.stop();
    assert_eq!(read(SESSION), "// edited");
    assert!(["first", "third"].iter().all(|name| read(".prova/serve-2.ron").contains(name)));
}

/// The endpoint of a Service that a command reaches depends on the time.
#[test]
fn repeated_exec_on_a_paused_clock_starts_at_different_times() {
    let server = ServerProcess::start(empty_dir("serve-exec-loop"), &["first-pod", "--paused"]);
    server.run_clock_command(&["goto", "30s"]);
    let now = || server.run_clock_command(&[])["now_ns"].as_u64().unwrap();
    let start = now();
    let elapsed = ["ilk-pod", "ilk-pod", "missing", "ilk-pod"].map(|pod| {
        server.get(&format!(
            "/api/v1/namespaces/default/pods/{pod}/exec?stdout=true&command=hostname"
        ));
        now() - start
    });
    assert_eq!(elapsed, [0, 1_000_000, 1_000_000, 2_000_000]);
}
