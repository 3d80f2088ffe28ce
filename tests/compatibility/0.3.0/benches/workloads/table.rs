//! The workloads of Kubernetes' scheduler benchmark and their CI throughput thresholds.
//!
//! Source: kubernetes/kubernetes:test/integration/scheduler_perf/*/performance-config.yaml.

use serde_json::{Value, json};

pub(crate) const HOST: &str = "kubernetes.io/hostname";
pub(crate) const ZONE: &str = "topology.kubernetes.io/zone";
pub(crate) const GPU: &str = "example.com/gpu";
/// The number of nodes that the DaemonSet's pods are assigned to, round-robin.
const DAEMON_NODES: u32 = 15_000;

/// Background activity while the measured pods are scheduled.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum BackgroundLoad {
    Nothing,
    /// A node and a Service are created and deleted.
    Churn,
    /// Pods that do not fit on any node are created in the background.
    Unschedulable,
    /// Pods that preempt others are created.
    Preemptors,
    /// Pods on the nodes are being deleted.
    Deletions,
    /// A Service selects the pods, so that the default constraints spread them.
    Service,
    /// Every sixth node has a taint.
    Taints,
}

pub(crate) struct SchedulerWorkload {
    pub(crate) name: &'static str,
    pub(crate) nodes: u32,
    /// The number of initial pods and of measured pods.
    pub(crate) pods: (u32, u32),
    /// The minimum throughput that the upstream benchmark requires, in pods per second.
    pub(crate) threshold: u32,
    /// Returns the pod spec, without containers, for a pod index.
    pub(crate) spec: fn(u32) -> Value,
    pub(crate) background: BackgroundLoad,
}

fn basic_pod_spec(_: u32) -> Value {
    json!({})
}

fn affinity_term(key: &str) -> Value {
    json!({"labelSelector": {"matchLabels": {"color": "blue"}}, "topologyKey": key})
}

fn with_namespace_selector(mut term: Value) -> Value {
    term["namespaceSelector"] = json!({"matchLabels": {"team": "devops"}});
    term
}

fn required_affinity(kind: &str, term: Value) -> Value {
    json!({"affinity": {kind: {"requiredDuringSchedulingIgnoredDuringExecution": [term]}}})
}

fn preferred_affinity(kind: &str, term: Value) -> Value {
    let weighted = json!({"weight": 1, "podAffinityTerm": term});
    json!({"affinity": {kind: {"preferredDuringSchedulingIgnoredDuringExecution": [weighted]}}})
}

fn node_affinity(term: Value) -> Value {
    let terms = json!({"nodeSelectorTerms": [term]});
    json!({"affinity": {"nodeAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": terms}}})
}

fn topology_spread(key: &str, skew: u32, when_unsatisfiable: &str) -> Value {
    let mut rule = affinity_term(key);
    (rule["maxSkew"], rule["whenUnsatisfiable"]) = (skew.into(), when_unsatisfiable.into());
    rule["nodeTaintsPolicy"] = "Honor".into();
    json!({"topologySpreadConstraints": [rule]})
}

fn node_pinned_pod_spec(number: u32) -> Value {
    let name = format!("node-{}", number % DAEMON_NODES);
    node_affinity(
        json!({"matchFields": [{"key": "metadata.name", "operator": "In", "values": [name]}]}),
    )
}

fn two_zone_affinity(_: u32) -> Value {
    node_affinity(
        json!({"matchExpressions": [{"key": ZONE, "operator": "In", "values": ["zone-0", "zone-1"]}]}),
    )
}

/// Mostly basic pods, mixed with pods that have various affinity rules.
fn mixed_affinity_pod_spec(number: u32) -> Value {
    match number % 50 {
        0 => preferred_affinity("podAffinity", affinity_term(HOST)),
        1 => preferred_affinity("podAntiAffinity", affinity_term(HOST)),
        2 => required_affinity("podAffinity", affinity_term(ZONE)),
        _ => basic_pod_spec(number),
    }
}

/// An anti-affinity rule that matches no pods.
fn unmatched_anti_affinity_spec(_: u32) -> Value {
    let term = json!({"labelSelector": {"matchLabels": {"color": "green"}}, "topologyKey": HOST});
    required_affinity("podAntiAffinity", term)
}

const fn workload(
    name: &'static str,
    (nodes, before, measured): (u32, u32, u32),
    threshold: u32,
    spec: fn(u32) -> Value,
    background: BackgroundLoad,
) -> SchedulerWorkload {
    SchedulerWorkload { name, nodes, pods: (before, measured), threshold, spec, background }
}

/// The benchmark workloads, in the order of their directories upstream.
#[rustfmt::skip]
pub(crate) const WORKLOADS: &[SchedulerWorkload] = &[
    workload("SchedulingBasic", (5000, 1000, 10_000), 680, basic_pod_spec, BackgroundLoad::Nothing),
    workload("SchedulingBasic, large", (5000, 5000, 50_000), 810, basic_pod_spec, BackgroundLoad::Nothing),
    workload("SchedulingDaemonset", (DAEMON_NODES, 0, 30_000), 1100, node_pinned_pod_spec, BackgroundLoad::Nothing),
    workload("SchedulingWithMixedChurn", (5000, 0, 10_000), 710, basic_pod_spec, BackgroundLoad::Churn),
    workload("Unschedulable", (5000, 100, 10_000), 590, basic_pod_spec, BackgroundLoad::Unschedulable),
    workload("Unschedulable, 20,000 before", (5000, 20_000, 10_000), 600, basic_pod_spec, BackgroundLoad::Unschedulable),
    workload("PreemptionAsync", (5000, 20_000, 5000), 570, basic_pod_spec, BackgroundLoad::Preemptors),
    // Gated pods are not queued here, so only the other pods are measured.
    workload("SchedulingWhileGated", (1, 0, 20_000), 910, basic_pod_spec, BackgroundLoad::Nothing),
    workload("SchedulingDeletedPodsWithFinalizers", (5000, 2500, 5000), 830, basic_pod_spec, BackgroundLoad::Deletions),
    workload("SchedulingNodeAffinity", (5000, 5000, 10_000), 220, two_zone_affinity, BackgroundLoad::Nothing),
    workload("SchedulingPodAntiAffinity", (5000, 1000, 2000), 60, |_| required_affinity("podAntiAffinity", affinity_term(HOST)), BackgroundLoad::Nothing),
    workload("SchedulingPodMatchingAntiAffinity", (5000, 1000, 5000), 595, |n| if n < 1000 { unmatched_anti_affinity_spec(n) } else { basic_pod_spec(n) }, BackgroundLoad::Nothing),
    workload("SchedulingPodAffinity", (5000, 5000, 5000), 35, |_| required_affinity("podAffinity", affinity_term(ZONE)), BackgroundLoad::Nothing),
    workload("SchedulingPreferredPodAffinity", (5000, 5000, 5000), 90, |_| preferred_affinity("podAffinity", affinity_term(HOST)), BackgroundLoad::Nothing),
    workload("SchedulingPreferredPodAntiAffinity", (5000, 5000, 5000), 90, |_| preferred_affinity("podAntiAffinity", affinity_term(HOST)), BackgroundLoad::Nothing),
    workload("RequiredPodAntiAffinityWithNSSelector", (6000, 4000, 2000), 24, |_| required_affinity("podAntiAffinity", with_namespace_selector(affinity_term(HOST))), BackgroundLoad::Nothing),
    workload("PreferredAntiAffinityWithNSSelector", (6000, 4000, 2000), 55, |_| preferred_affinity("podAntiAffinity", with_namespace_selector(affinity_term(HOST))), BackgroundLoad::Nothing),
    workload("MixedSchedulingBasePod", (5000, 10_000, 5000), 140, mixed_affinity_pod_spec, BackgroundLoad::Nothing),
    workload("TopologySpreading", (5000, 5000, 5000), 460, |_| topology_spread(ZONE, 5, "DoNotSchedule"), BackgroundLoad::Nothing),
    workload("PreferredTopologySpreading", (5000, 5000, 5000), 340, |_| topology_spread(ZONE, 5, "ScheduleAnyway"), BackgroundLoad::Nothing),
    workload("DefaultTopologySpreading", (5000, 5000, 50_000), 160, basic_pod_spec, BackgroundLoad::Service),
    workload("SchedulingWithNodeInclusionPolicy", (5000, 0, 4000), 270, |_| topology_spread(HOST, 1, "DoNotSchedule"), BackgroundLoad::Taints),
    workload("SchedulingWithExtendedResource", (5000, 0, 5000), 180, |_| json!({"gpu": 1}), BackgroundLoad::Nothing),
];
