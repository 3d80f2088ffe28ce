//! `run --quiet` records less, which changes nothing that it prints or writes.

use crate::{dir_with_file, prova, stdout_text};

/// The pod fits no node, and the plan has no step or client.
const PENDING_POD: &str = "{apiVersion: v1, kind: Pod, metadata: {name: web}, spec: {containers: \
                           [{name: web, image: nginx, resources: {requests: {cpu: 7}}}]}}";

#[test]
fn quiet_run_keeps_the_diagnosis_the_json_and_the_trace() {
    let dir = dir_with_file("quiet-run", "web.yaml", PENDING_POD);
    let run = |flags: &[&str]| {
        let args = [&["run", "web.yaml", "--until", "1m", "--lang", "en"], flags].concat();
        stdout_text(&prova(&args, &dir))
    };
    let trace = |name: &str, flag: &str| {
        let _ = std::fs::remove_file(dir.join(name));
        let printed = run(&["--trace", name, flag]);
        (printed, std::fs::read_to_string(dir.join(name)).unwrap())
    };

    let (printed, quiet_trace) = trace("quiet.jsonl", "-q");
    assert!(printed.contains("too little cpu is free"), "{printed}");
    assert_eq!(run(&["-q"]), printed);
    assert!(quiet_trace == trace("plain.jsonl", "--plain").1, "the traces differ");
    assert_eq!(run(&["-q", "--json"]), run(&["--json"]));
}
