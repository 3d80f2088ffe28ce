//! Tests of the list of controllers.

use super::*;

/// Source: kubernetes/kubernetes:cmd/kube-controller-manager/names/controller_names.go.
const UPSTREAM: &[&str] = &[
    // Of the cloud-controller-manager: kubernetes/cloud-provider:names/controller_names.go.
    "service-lb-controller",
    "ephemeral-volume-controller",
    "persistentvolume-binder-controller",
    "persistentvolume-attach-detach-controller",
    "persistentvolume-protection-controller",
    // A program of its own upstream: kubernetes-csi/external-provisioner.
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
    // Not of Kubernetes itself: whoever wants one installs it.
    "ingress-controller",
    "gateway-controller",
    "prometheus-operator",
    "longhorn-manager",
];

#[test]
fn controllers_have_upstreams_names_and_each_its_own() {
    for (place, entry) in CONTROLLERS.iter().enumerate() {
        assert!(UPSTREAM.contains(&entry.name), "{} is no name of upstream", entry.name);
        let first = CONTROLLERS.iter().position(|other| other.name == entry.name);
        assert_eq!(first, Some(place), "{} stands there twice", entry.name);
    }
    // A change's listeners are the bits of one number.
    assert!(CONTROLLERS.len() <= 64);
}

#[test]
fn every_controller_is_made_under_the_name_of_its_line_and_rests_at_first() {
    let config = Config::default();
    for entry in CONTROLLERS {
        let mut runner = (entry.make)(&config);
        assert_eq!(runner.name(), entry.name);
        assert_eq!(runner.load(), (0, 0));
        let caches = Caches::new();
        let now = Time(SimTime::ZERO);
        let view = View { now, event: None, caches: &caches, config: &config };
        assert_eq!(runner.take(&view), None);
        assert!(!runner.event_source().is_empty());
    }
}
