//! Tests that the built-in kubectl accepts, refuses and converts a manifest as the loader does.

use prova_scenario::load::load_manifests;
use prova_scenario::source::InMemorySources;

use crate::kubectl_verbs::Client;
use crate::session::RestSession;

fn pod(name: &str, fields: &str, container: &str) -> String {
    format!(
        "apiVersion: v1\nkind: Pod\nmetadata: {{name: {name}}}\n\
         spec: {{containers: [{{name: a, image: nginx, {container}}}], {fields}}}\n"
    )
}

fn config_map(metadata: &str) -> String {
    format!("apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: a\n{metadata}\n")
}

#[track_caller]
fn apply(client: &mut Client, manifest: &str, code: i32, part: &str) {
    client.files.insert("a.yaml".to_owned(), manifest.into());
    client.expect("apply -f a.yaml", code, part);
}

#[test]
fn loader_and_kubectl_accept_the_same_manifests() {
    let mut client = Client::new();
    for (manifest, code, part) in [
        (pod("a", "terminationGracePeriodSeconds: 2.0", ""), 0, "created"),
        (pod("b", "terminationGracePeriodSeconds: 2.5", ""), 1, "cannot unmarshal"),
        (pod("c", "", "args: [a, null]"), 0, "created"),
        (pod("d", "", "ports: [null]"), 1, "containerPort"),
        (pod("e", "", "resources: {limits: {cpu: '100m '}}"), 0, "created"),
        (config_map("  annotations: {a: !secret b}"), 0, "created"),
        (config_map("  annotations:\n    owner:studio"), 1, "unable to decode"),
        (config_map("  namespace: 2027"), 1, "unable to decode"),
        (config_map("\t"), 1, "tab character at a.yaml:5:1"),
    ] {
        let sources = InMemorySources::new().with("a.yaml", manifest.as_str());
        assert_eq!(load_manifests(&["a.yaml"], &sources).has_errors(), code != 0, "{manifest}");
        apply(&mut client, &manifest, code, part);
    }
}

#[test]
fn manifest_that_the_scenario_applied_is_unchanged_for_kubectl() {
    let manifests = [
        config_map("data: {script: 'a && b > c'}"),
        pod("a", "terminationGracePeriodSeconds: 2.0", ""),
        "apiVersion: v1\nkind: Namespace\nmetadata: {name: a}\nspec: {}\nstatus: {}\n".to_owned(),
        "apiVersion: autoscaling/v1\nkind: HorizontalPodAutoscaler\nmetadata: {name: a}\n\
         spec: {maxReplicas: 2, targetCPUUtilizationPercentage: 50, \
         scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: a}}\n"
            .to_owned(),
    ];
    let all = manifests.join("---\n");
    let mut client = Client::new();
    client.session = RestSession::new(&format!("(title: \"t\", apply: [inline({all:?})])"));
    for manifest in &manifests {
        apply(&mut client, manifest, 0, "unchanged");
    }
    apply(&mut client, &config_map("data: {script: a}"), 0, "configured");
}

#[test]
fn pod_with_a_toleration_can_be_applied_again_and_keeps_the_defaults() {
    let tolerating =
        |key: &str| pod("a", &format!("tolerations: [{{key: {key}, operator: Exists}}]"), "");
    let mut client = Client::new();
    apply(&mut client, &tolerating("gpu"), 0, "created");
    apply(&mut client, &tolerating("gpu"), 0, "pod/a");
    client.expect("get pod a -o jsonpath={.spec.tolerations[*].key}", 0, "unreachable");
    apply(&mut client, &tolerating("disk"), 1, "existing toleration can not be modified");
}
