//! Controller behavior on rejected requests, missing dependencies and manually created objects.

use super::{
    POD_SPEC, apply_step, core_object, deployment_manifest, expect_at, expect_event,
    field_predicate, format_step, run_scenario,
};

#[test]
fn job_retries_a_rejected_pod_with_backoff_and_reports_its_name_prefix() {
    let job = "{apiVersion: batch/v1, kind: Job, metadata: {name: batch}, spec: {template: {spec: \
               {restartPolicy: Never, priorityClassName: none, containers: [{name: c, image: 'app:1'}]}}}}";
    let steps = [apply_step(10, &[job.to_owned()])];
    let refusals = "event(about: \"job/batch\", reason: \"FailedCreate\")";
    let expect = [
        expect_event("job/batch", "FailedCreate", "pods \"batch-\" is forbidden: no PriorityClass"),
        // The controller tries to create the pod after 0, 1, 3, 7 and 15 s.
        format!("count(of: {refusals}, at_least: 5, until: \"35s\")"),
        format!("count(of: {refusals}, at_most: 6, until: \"35s\")"),
    ];
    run_scenario("refused-job", &steps, &expect);
}

#[test]
fn deployment_replica_failure_condition_has_last_update_time() {
    let spec = POD_SPEC.replacen('{', "{serviceAccountName: none, ", 1);
    let has_time = |index: u32| {
        let path = format!("status.conditions[{index}].lastUpdateTime");
        expect_at(30, &format!("not({})", field_predicate("deployment/web", &path, "null")))
    };
    let failure = "condition(of: \"deployment/web\", kind: \"ReplicaFailure\", is: True)";
    let expect = [expect_at(30, failure), has_time(0), has_time(1), has_time(2)];
    run_scenario("replica-failure", &[apply_step(10, &[deployment_manifest("", &spec)])], &expect);
}

#[test]
fn endpoints_are_mirrored_while_their_service_has_no_selector() {
    let service = |more: &str| {
        core_object("Service", "db", &format!("spec: {{{more} ports: [{{port: 80}}]}}"))
    };
    let endpoints = |ready: &str| {
        let addresses = format!("addresses: [{ready}], notReadyAddresses: [{{ip: 192.0.2.9}}]");
        core_object(
            "Endpoints",
            "db",
            &format!("subsets: [{{{addresses}, ports: [{{port: 80}}]}}]"),
        )
    };
    let steps = [
        apply_step(10, &[endpoints("{ip: 192.0.2.1}")]),
        apply_step(20, &[service("")]),
        apply_step(30, &[endpoints("{ip: 192.0.2.1}, {ip: 192.0.2.2}")]),
        format_step(40, "delete(\"endpointslice/db-*\")"),
        apply_step(50, &[service("selector: {app: none},")]),
        apply_step(60, &[service("")]),
        format_step(70, "delete(\"endpoints/db\")"),
    ];
    let ready = |at_s, count: u32| {
        expect_at(at_s, &format!("endpoints(service: \"db\", exactly: {count})"))
    };
    let expect = [
        expect_at(15, "not(exists(\"endpointslice/db-*\"))"),
        ready(25, 1),
        ready(35, 2),
        ready(45, 2),
        ready(55, 0),
        ready(65, 2),
        ready(75, 0),
    ];
    run_scenario("mirroring", &steps, &expect);
}

#[test]
fn released_pv_enters_failed_phase_when_no_plugin_supports_reclaim_policy() {
    let local = "local: {path: /d}, nodeAffinity: {required: {nodeSelectorTerms: \
                 [{matchExpressions: [{key: kubernetes.io/os, operator: Exists}]}]}}";
    let nfs = "nfs: {server: files.example, path: /}";
    let rows = [
        ("local", "Delete", local, "Failed", "no volume plugin matched"),
        ("nfs", "Delete", nfs, "Failed", "no deletable volume plugin matched"),
        ("data", "Delete", "hostPath: {path: /data}", "Failed", "only supports /tmp/.+"),
        ("recycled", "Recycle", local, "Failed", "No recycler plugin found"),
        ("csi", "Delete", "csi: {driver: d.example, volumeHandle: h}", "Released", ""),
        ("kept", "Retain", local, "Released", ""),
        ("tmp", "Delete", "hostPath: {path: /tmp/data}", "", ""),
    ];
    let (mut objects, mut expect) = (Vec::new(), Vec::new());
    for (name, policy, source, phase, message) in rows {
        let common = format!("storageClassName: {name}, accessModes: [ReadWriteOnce]");
        let policy_field = format!("persistentVolumeReclaimPolicy: {policy}");
        let spec =
            format!("spec: {{{common}, capacity: {{storage: 1Gi}}, {policy_field}, {source}}}");
        objects.push(core_object("PersistentVolume", name, &spec));
        let spec = format!("spec: {{{common}, resources: {{requests: {{storage: 1Gi}}}}}}");
        objects.push(core_object("PersistentVolumeClaim", &format!("c-{name}"), &spec));
        let volume = format!("persistentvolume/{name}");
        expect.push(expect_at(35, &field_predicate(&volume, "status.phase", "Bound")));
        let deleted = format!("not(exists({volume:?}))");
        let end = if phase.is_empty() {
            deleted
        } else {
            field_predicate(&volume, "status.phase", phase)
        };
        expect.push(expect_at(60, &end));
        if !message.is_empty() {
            expect.push(expect_event(&volume, &format!("VolumeFailed{policy}"), message));
        }
    }
    let steps =
        [apply_step(10, &objects), format_step(40, "delete(\"persistentvolumeclaim/c-*\")")];
    run_scenario("reclaim", &steps, &expect);
}

#[test]
fn unavailable_api_service_blocks_namespace_deletion() {
    let objects = [
        "{apiVersion: v1, kind: Namespace, metadata: {name: old}}".to_owned(),
        "{apiVersion: v1, kind: ConfigMap, metadata: {name: c, namespace: old}}".to_owned(),
        core_object("Service", "web", "spec: {selector: {app: web}, ports: [{port: 443}]}"),
        "{apiVersion: apiregistration.k8s.io/v1, kind: APIService, metadata: {name: v1.shop.example}, \
         spec: {group: shop.example, version: v1, groupPriorityMinimum: 1, versionPriority: 1, \
         service: {name: web, namespace: default}}}"
            .to_owned(),
    ];
    let steps = [
        apply_step(10, &objects),
        format_step(15, "delete(\"namespace/old\")"),
        apply_step(40, &[deployment_manifest("", POD_SPEC)]),
    ];
    let reason = |expected| {
        field_predicate("apiservice/v1.shop.example", "status.conditions[0].reason", expected)
    };
    let blocked = "condition(of: \"namespace/old\", kind: \"NamespaceDeletionDiscoveryFailure\", \
                is: True, reason: \"DiscoveryFailed\")";
    let expect = [
        expect_at(39, &reason("MissingEndpoints")),
        expect_at(39, blocked),
        expect_at(39, "not(exists(\"configmap/old/c\"))"),
        expect_at(115, &reason("Passed")),
        expect_at(115, "not(exists(\"namespace/old\"))"),
    ];
    run_scenario("api-service", &steps, &expect);
}

#[test]
fn event_messages_match_kubernetes() {
    let budget = |name: &str, selector: &str| {
        format!(
            "{{apiVersion: policy/v1, kind: PodDisruptionBudget, metadata: {{name: {name}}}, \
             spec: {{maxUnavailable: 1, selector: {selector}}}}}"
        )
    };
    let scaler = "{apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: h}, \
        spec: {maxReplicas: 2, scaleTargetRef: {apiVersion: apps/v1, kind: ReplicaSet, name: none}}}";
    let pod = "{apiVersion: v1, kind: Pod, metadata: {name: p, labels: {app: p}}, spec: \
               {nodeSelector: {disk: none}, containers: [{name: c, image: 'app:1'}]}}";
    let objects = [
        budget("a", "{matchLabels: {app: p}}"),
        budget("b", "{matchExpressions: [{key: app, operator: In, values: [p, q]}]}"),
        scaler.to_owned(),
        pod.to_owned(),
    ];
    let steps = [
        format_step(8, "taint(node: \"n1\", key: \"busy\", effect: NoSchedule)"),
        apply_step(10, &objects),
    ];
    let several = "Pod \"default\"/\"p\" matches multiple PodDisruptionBudgets.  Chose \"a\"";
    let by_label = "(selector: &LabelSelector{MatchLabels:map[string]string{app: p,},\
                    MatchExpressions:[]LabelSelectorRequirement{},})";
    let by_expression = "{LabelSelectorRequirement{Key:app,Operator:In,Values:[p q],},},})";
    let expect = [
        expect_event("pod/p", "MultiplePodDisruptionBudgets", several),
        expect_event("pod/p", "FailedScheduling", "2 node(s) had untolerated taint(s)"),
        expect_event("poddisruptionbudget/a", "UnmanagedPods", by_label),
        expect_event("poddisruptionbudget/b", "UnmanagedPods", by_expression),
        expect_event(
            "horizontalpodautoscaler/h",
            "FailedGetScale",
            "replicasets.apps \"none\" not found",
        ),
    ];
    run_scenario("wording", &steps, &expect);
}
