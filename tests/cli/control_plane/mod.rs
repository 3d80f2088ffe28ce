//! Short scenarios that check behavior against a real control plane and kubectl (1.34.3).

use super::{dir_with_file, process_exit_code, prova, stderr_text, stdout_text};

mod controllers;
mod kubectl;
mod kubelet;
mod stored_fields;

const POD_SPEC: &str = "{containers: [{name: c, image: 'app:1'}]}";

/// A Deployment `web` with these annotations and this pod spec.
fn deployment_manifest(annotations: &str, pod_spec: &str) -> String {
    format!(
        "{{apiVersion: apps/v1, kind: Deployment, metadata: {{name: web, annotations: {{{annotations}}}}}, \
         spec: {{selector: {{matchLabels: {{app: web}}}}, \
         template: {{metadata: {{labels: {{app: web}}}}, spec: {pod_spec}}}}}}}"
    )
}

/// Builds the manifest of a core API object. `body` holds the fields other than the name.
fn core_object(kind: &str, name: &str, body: &str) -> String {
    format!("{{apiVersion: v1, kind: {kind}, metadata: {{name: {name}}}, {body}}}")
}

fn format_step(at_s: u32, action: &str) -> String {
    format!("(at: \"{at_s}s\", do: {action})")
}

/// A step that applies these objects.
fn apply_step(at_s: u32, objects: &[String]) -> String {
    format_step(at_s, &format!("apply(inline(r#\"{}\"#))", objects.join("\n---\n")))
}

fn field_predicate(object: &str, path: &str, expected: &str) -> String {
    format!("field(of: {object:?}, path: {path:?}, is: {expected:?})")
}

fn expect_event(object: &str, reason: &str, contains: &str) -> String {
    format!(
        "eventually(that: event(about: {object:?}, reason: {reason:?}, contains: {contains:?}))"
    )
}

/// An expectation that `predicate` holds at `at_s` seconds.
fn expect_at(at_s: u32, predicate: &str) -> String {
    format!("eventually(that: {predicate}, from: \"{at_s}s\", within: \"500ms\")")
}

/// Simulates two minutes, asserts that every expectation holds, and returns the output.
fn run_scenario(name: &str, steps: &[String], expect: &[String]) -> String {
    let text = format!(
        "(title: \"t\", until: \"2m\", cluster: (kubernetes: \"1.34\", nodes: [(name: \"n\", count: 2)]),\n\
         steps: [\n{}\n],\nexpect: [\n{}\n])",
        steps.join(",\n"),
        expect.join(",\n")
    );
    let dir = dir_with_file(&format!("control-plane-{name}"), "s.ron", &text);
    let output = prova(&["run", "s.ron", "--lang", "en", "--plain"], &dir);
    assert_eq!(
        process_exit_code(&output),
        0,
        "{text}\n{}\n{}",
        stdout_text(&output),
        stderr_text(&output)
    );
    stdout_text(&output)
}
