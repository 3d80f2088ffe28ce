//! Tests of the list of controllers.

use super::*;

/// Source: kubernetes/kubernetes:cmd/kube-controller-manager/names/controller_names.go.
const UPSTREAM_NAMES: &[&str] = &[
    // Part of the cloud-controller-manager: kubernetes/cloud-provider:names/controller_names.go.
    "service-lb-controller",
    "ephemeral-volume-controller",
    "persistentvolume-binder-controller",
    "persistentvolume-attach-detach-controller",
    "persistentvolume-protection-controller",
    // A separate binary upstream: kubernetes-csi/external-provisioner.
    "external-provisioner",
    "root-ca-certificate-publisher-controller",
    "serviceaccount-token-controller",
    "endpointslice-controller",
    "endpointslice-mirroring-controller",
    // A part of the API server upstream: kubernetes/kube-aggregator.
    "apiservice-available-controller",
    "replicationcontroller-controller",
    "persistentvolumeclaim-protection-controller",
    "pod-garbage-collector-controller",
    "resourcequota-controller",
    "namespace-controller",
    "serviceaccount-controller",
    "garbage-collector-controller",
    "daemonset-controller",
    "job-controller",
    "deployment-controller",
    "replicaset-controller",
    "horizontal-pod-autoscaler-controller",
    "disruption-controller",
    "statefulset-controller",
    "cronjob-controller",
    "node-ipam-controller",
    "node-lifecycle-controller",
    "taint-eviction-controller",
    "ttl-after-finished-controller",
    "resourceclaim-controller",
    "device-taint-eviction-controller",
    "certificatesigningrequest-approving-controller",
    "certificatesigningrequest-signing-controller",
    // Third-party add-ons.
    "ingress-controller",
    "gateway-controller",
    "prometheus-operator",
    "longhorn-manager",
];

#[test]
fn controller_names_are_unique_and_match_upstream() {
    for (index, entry) in CONTROLLERS.iter().enumerate() {
        assert!(UPSTREAM_NAMES.contains(&entry.name), "{} is no name of upstream", entry.name);
        let first = CONTROLLERS.iter().position(|other| other.name == entry.name);
        assert_eq!(first, Some(index), "{} stands there twice", entry.name);
    }
    // The controllers that watch a kind are stored in a 64-bit mask.
    assert!(CONTROLLERS.len() <= 64);
}

#[test]
fn every_controller_starts_idle_with_its_registered_name() {
    let config = Config::default();
    for entry in CONTROLLERS {
        let mut runner = (entry.make)(&config);
        assert_eq!(runner.name(), entry.name);
        assert_eq!(runner.load(), (0, 0));
        let caches = Caches::new();
        let now = Time(SimTime::ZERO);
        let view = ControllerView { now, event: None, caches: &caches, config: &config };
        assert_eq!(runner.take(&view), None);
        assert!(!runner.event_source().is_empty());
    }
}
