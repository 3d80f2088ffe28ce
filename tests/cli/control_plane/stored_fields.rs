//! The fields that the API server and the controllers add to objects, and those that they omit.

use prova_api::{Kind, Object};
use serde_json::json;

use super::{POD_SPEC, apply_step, core_object, expect_at, field_predicate, run_scenario};

#[test]
fn pods_jobs_and_volumes_get_their_defaults() {
    let set = format!(
        "{{apiVersion: apps/v1, kind: StatefulSet, metadata: {{name: db}}, spec: {{selector: \
         {{matchLabels: {{app: db}}}}, template: {{metadata: {{labels: {{app: db}}}}, spec: {POD_SPEC}}}}}}}"
    );
    let job = "{apiVersion: batch/v1, kind: Job, metadata: {name: j}, spec: {template: {spec: \
               {restartPolicy: Never, containers: [{name: c, image: 'app:1'}]}}}}";
    let common = "storageClassName: manual, accessModes: [ReadWriteOnce]";
    let volume = format!("spec: {{{common}, capacity: {{storage: 1Gi}}, hostPath: {{path: /d}}}}");
    let claim = format!("spec: {{{common}, resources: {{requests: {{storage: 1Gi}}}}}}");
    let pod = |more: &str| {
        core_object(
            "Pod",
            "p",
            &format!("spec: {{{more} containers: [{{name: c, image: 'app:1'}}]}}"),
        )
    };
    let objects = [
        set,
        job.to_owned(),
        core_object("PersistentVolume", "v", &volume),
        core_object("PersistentVolumeClaim", "c", &claim),
        pod("dnsPolicy: ClusterFirst,"),
    ];
    // Removing a field that had its default value does not change the pod's spec.
    let steps = [apply_step(10, &objects), apply_step(30, &[pod("activeDeadlineSeconds: 900,")])];
    let by_controller = "metadata.annotations['pv.kubernetes.io/bound-by-controller']";
    let expect = [
        ("pod/db-0", "status.phase", "Running"),
        ("pod/db-0", "metadata.generation", "1"),
        ("pod/db-0", "metadata.generateName", "db-"),
        ("pod/db-0", "spec.preemptionPolicy", "PreemptLowerPriority"),
        ("pod/db-0", "spec.dnsPolicy", "ClusterFirst"),
        ("pod/db-0", "spec.enableServiceLinks", "true"),
        ("pod/p", "spec.activeDeadlineSeconds", "900"),
        ("job/j", "metadata.labels['batch.kubernetes.io/job-name']", "j"),
        ("persistentvolume/v", "spec.claimRef.kind", "PersistentVolumeClaim"),
        ("persistentvolume/v", by_controller, "yes"),
        ("persistentvolumeclaim/c", by_controller, "yes"),
    ];
    run_scenario(
        "defaults",
        &steps,
        &expect.map(|(object, path, value)| expect_at(60, &field_predicate(object, path, value))),
    );
}

#[test]
fn service_defaults_depend_on_service_type() {
    let service = |more: &str| {
        core_object("Service", "s", &format!("spec: {{{more}, ports: [{{port: 80}}]}}"))
    };
    let steps = [
        apply_step(10, &[service("type: LoadBalancer, sessionAffinity: ClientIP")]),
        apply_step(20, &[service("externalIPs: [192.0.2.1]")]),
        apply_step(30, &[service("type: ClusterIP")]),
        apply_step(40, &[service("type: ExternalName, externalName: shop.example")]),
        apply_step(50, &[service("clusterIP: None")]),
    ];
    let expect = [
        (15, "ipFamilyPolicy", "SingleStack"),
        (15, "ipFamilies", r#"["IPv4"]"#),
        (15, "internalTrafficPolicy", "Cluster"),
        (15, "externalTrafficPolicy", "Cluster"),
        (15, "allocateLoadBalancerNodePorts", "true"),
        (15, "sessionAffinityConfig.clientIP.timeoutSeconds", "10800"),
        (25, "type", "ClusterIP"),
        (25, "externalTrafficPolicy", "Cluster"),
        (25, "allocateLoadBalancerNodePorts", "null"),
        (25, "sessionAffinityConfig", "null"),
        (35, "externalTrafficPolicy", "null"),
        (45, "type", "ExternalName"),
        (45, "internalTrafficPolicy", "null"),
        (45, "clusterIPs", "null"),
        (55, "clusterIPs", r#"["None"]"#),
        (55, "ipFamilyPolicy", "RequireDualStack"),
    ];
    let holds = |(at_s, path, value)| {
        expect_at(at_s, &field_predicate("service/s", &format!("spec.{path}"), value))
    };
    let mut expect = expect.map(holds).to_vec();
    expect.push(expect_at(
        15,
        &format!("not({})", field_predicate("service/s", "spec.clusterIPs[0]", "null")),
    ));
    run_scenario("service-defaults", &steps, &expect);
}

#[test]
fn workloads_omit_the_counters_that_are_zero() {
    let status = |kind, status| {
        Object::from_json(kind, json!({"status": status})).unwrap().to_json()["status"].take()
    };
    let counted = json!({"replicas": 2, "unavailableReplicas": 2});
    assert_eq!(status(Kind::Deployment, counted.clone()), counted);
    assert_eq!(status(Kind::Deployment, json!({})), json!({}));
    assert_eq!(status(Kind::ReplicaSet, json!({})), json!({"replicas": 0}));
    assert_eq!(
        status(Kind::StatefulSet, json!({})),
        json!({"replicas": 0, "availableReplicas": 0})
    );
}

#[test]
fn expectation_treats_missing_status_counter_as_zero() {
    let steps = [apply_step(10, &[super::deployment_manifest("", POD_SPEC)])];
    let unavailable =
        |value| field_predicate("deployment/web", "status.unavailableReplicas", value);
    let expect =
        [format!("eventually(that: {})", unavailable("1")), expect_at(60, &unavailable("0"))];
    run_scenario("omitted-counter", &steps, &expect);
}
