//! kubectl's precondition errors, `rollout undo`, and clearing fields with `null`.

use super::{
    POD_SPEC, apply_step, core_object, deployment_manifest, expect_at, field_predicate,
    format_step, run_scenario,
};

const WEB: &str = "deployment/web";
const REVISION: &str = "metadata.annotations['deployment.kubernetes.io/revision']";

#[test]
fn rollout_and_taint_commands_fail_when_preconditions_are_not_met() {
    let taint = |value: &str| {
        format!("taint(node: \"n1\", key: \"busy\", value: \"{value}\", effect: PreferNoSchedule)")
    };
    let steps = [
        apply_step(10, &[deployment_manifest("", POD_SPEC)]),
        format_step(20, "rollback(\"deployment/web\")"),
        format_step(22, "resume_rollout(\"deployment/web\")"),
        format_step(25, "restart(\"deployment/web\")"),
        "(at: \"25500ms\", do: restart(\"deployment/web\"))".to_owned(),
        format_step(50, "pause_rollout(\"deployment/web\")"),
        format_step(52, "pause_rollout(\"deployment/web\")"),
        format_step(54, "rollback(\"deployment/web\")"),
        format_step(56, "restart(\"deployment/web\")"),
        format_step(58, "resume_rollout(\"deployment/web\")"),
        format_step(60, &taint("one")),
        format_step(62, &taint("two")),
    ];
    let expect = [
        expect_at(90, &field_predicate(WEB, REVISION, "2")),
        expect_at(90, &field_predicate("node/n1", "spec.taints[0].value", "one")),
    ];
    let output = run_scenario("wrong-state", &steps, &expect);
    for refusal in [
        "no rollout history found for deployment \"web\"",
        "deployments.apps \"web\" is not paused",
        "restart has already been triggered within the past second",
        "deployments.apps \"web\" is already paused",
        "you cannot rollback a paused deployment",
        "can't restart paused deployment (run rollout resume first)",
        "node n1 already has busy taint(s) with same effect(s) and --overwrite is false",
    ] {
        assert!(output.contains(refusal), "{refusal} is missing in\n{output}");
    }
}

#[test]
fn rollout_undo_restores_annotations_from_target_revision() {
    let second = POD_SPEC.replace("app:1", "app:2");
    let steps = [
        apply_step(10, &[deployment_manifest("kubernetes.io/change-cause: first", POD_SPEC)]),
        apply_step(
            30,
            &[deployment_manifest("kubernetes.io/change-cause: second, ticket: t2", &second)],
        ),
        format_step(50, "rollback(\"deployment/web\")"),
        format_step(70, "rollback(\"deployment/web\")"),
    ];
    let cause = "metadata.annotations['kubernetes.io/change-cause']";
    let expect = [
        expect_at(65, &field_predicate(WEB, cause, "first")),
        expect_at(65, &field_predicate(WEB, "metadata.annotations.ticket", "null")),
        expect_at(85, &field_predicate(WEB, cause, "second")),
        expect_at(85, &field_predicate(WEB, "metadata.annotations.ticket", "t2")),
        expect_at(85, &field_predicate(WEB, REVISION, "4")),
    ];
    run_scenario("undo", &steps, &expect);
}

#[test]
fn null_clears_a_field_that_was_never_applied() {
    let node = "{apiVersion: v1, kind: Node, metadata: {name: n1, labels: {kubernetes.io/arch: null}}, \
                spec: {unschedulable: null, taints: null}}";
    let cleared = deployment_manifest("", POD_SPEC)
        .replace("spec: {selector", "spec: {replicas: null, selector")
        .replace("{metadata: {labels", "{metadata: {annotations: null, labels");
    let steps = [
        apply_step(10, &[deployment_manifest("", POD_SPEC)]),
        format_step(20, "cordon(\"n1\")"),
        format_step(21, "taint(node: \"n1\", key: \"busy\", effect: NoSchedule)"),
        format_step(22, "scale(\"deployment/web\", 3)"),
        format_step(23, "restart(\"deployment/web\")"),
        apply_step(60, &[node.to_owned(), cleared]),
    ];
    let arch = "metadata.labels['kubernetes.io/arch']";
    let expect = [
        expect_at(55, &field_predicate("node/n1", arch, "amd64")),
        expect_at(55, &field_predicate(WEB, "spec.replicas", "3")),
        expect_at(70, "not(cordoned(\"n1\"))"),
        expect_at(70, &field_predicate("node/n1", "spec.taints", "null")),
        expect_at(61, &field_predicate("node/n1", arch, "null")),
        expect_at(70, &field_predicate(WEB, "spec.replicas", "1")),
        expect_at(70, &field_predicate(WEB, "spec.template.metadata.annotations", "null")),
    ];
    run_scenario("null-clears", &steps, &expect);
}

#[test]
fn null_in_a_map_or_list_is_treated_as_unset() {
    let pod_spec = |key: &str| {
        format!(
            "{{tolerations: [{{key: {key}, operator: Exists, value: null}}], containers: \
             [{{name: c, image: 'app:1', resources: {{limits: {{cpu: null, memory: 64Mi}}}}}}]}}"
        )
    };
    let map = |data: &str| core_object("ConfigMap", "c", &format!("data: {{{data}}}"));
    let steps = [
        apply_step(
            10,
            &[
                deployment_manifest("note: null", &pod_spec("a")),
                map("one: x, two: z, three: null"),
            ],
        ),
        apply_step(
            30,
            &[deployment_manifest("note: null", &pod_spec("b")), map("one: x, two: null")],
        ),
    ];
    let limits = "spec.template.spec.containers[0].resources.limits";
    let expect = [
        expect_at(20, &field_predicate("configmap/c", "data", r#"{"one":"x","two":"z"}"#)),
        expect_at(20, &field_predicate(WEB, limits, r#"{"memory":"64Mi"}"#)),
        expect_at(40, &field_predicate("configmap/c", "data", r#"{"one":"x"}"#)),
        expect_at(40, &field_predicate(WEB, "spec.template.spec.tolerations[0].key", "b")),
        expect_at(40, &field_predicate(WEB, "metadata.annotations.note", "")),
    ];
    run_scenario("null-inside", &steps, &expect);
}
