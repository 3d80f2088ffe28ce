//! The cost of pods that wait for a device.

use serde_json::Value;

use super::{dir_with_file, prova};

const SCENARIO: &str = r#"(title: "t", until: "40s",
    cluster: (nodes: [(name: "n", count: 1, devices: [(driver: "gpu.example.com", count: 2)])]),
    apply: [inline("
{apiVersion: resource.k8s.io/v1, kind: DeviceClass, metadata: {name: gpu}, spec: {}}
---
{apiVersion: resource.k8s.io/v1, kind: ResourceClaimTemplate, metadata: {name: gpu},
 spec: {spec: {devices: {requests: [{name: gpu, exactly: {deviceClassName: gpu}}]}}}}
---
{apiVersion: apps/v1, kind: Deployment, metadata: {name: a}, spec: {replicas: PODS,
 selector: {matchLabels: {app: a}}, template: {metadata: {labels: {app: a}}, spec: {
  resourceClaims: [{name: gpu, resourceClaimTemplateName: gpu}], containers: [{name: c, image: nginx}]}}}}
")])"#;

#[test]
fn new_claim_does_not_retry_the_other_waiting_pods() {
    let [few, more, most] = ["2", "42", "202"].map(|pods| {
        let dir = dir_with_file("judged-devices", "s.ron", &SCENARIO.replace("PODS", pods));
        let output = prova(&["run", "s.ron", "--json"], &dir);
        let report: Value = serde_json::from_slice(&output.stdout).expect("a report");
        report["events_delivered"].as_u64().expect("a count")
    });
    assert!(most - few <= 6 * (more - few), "five times the pods: {few}, {more}, {most} events");
}
