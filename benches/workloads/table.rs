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
    /// Pods that fit on no node are created.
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
    /// Upstream's threshold \[pods/s\].
    pub(crate) threshold: u32,
    /// Returns the pod spec, without containers, for a pod index.
    pub(crate) spec: fn(u32) -> Value,
    pub(crate) background: BackgroundLoad,
}

fn basic_spec(_: u32) -> Value {
    json!({})
}

fn term(key: &str) -> Value {
    json!({"labelSelector": {"matchLabels": {"color": "blue"}}, "topologyKey": key})
}

fn with_namespace_selector(mut term: Value) -> Value {
    term["namespaceSelector"] = json!({"matchLabels": {"team": "devops"}});
    term
}

fn required(kind: &str, term: Value) -> Value {
    json!({"affinity": {kind: {"requiredDuringSchedulingIgnoredDuringExecution": [term]}}})
}

fn preferred(kind: &str, term: Value) -> Value {
    let weighted = json!({"weight": 1, "podAffinityTerm": term});
    json!({"affinity": {kind: {"preferredDuringSchedulingIgnoredDuringExecution": [weighted]}}})
}

fn node_affinity(term: Value) -> Value {
    let terms = json!({"nodeSelectorTerms": [term]});
    json!({"affinity": {"nodeAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": terms}}})
}

fn spread(key: &str, skew: u32, when_unsatisfiable: &str) -> Value {
    let mut rule = term(key);
    (rule["maxSkew"], rule["whenUnsatisfiable"]) = (skew.into(), when_unsatisfiable.into());
    rule["nodeTaintsPolicy"] = "Honor".into();
    json!({"topologySpreadConstraints": [rule]})
}

fn pinned_to_node(number: u32) -> Value {
    let name = format!("node-{}", number % DAEMON_NODES);
    node_affinity(
        json!({"matchFields": [{"key": "metadata.name", "operator": "In", "values": [name]}]}),
    )
}

fn in_two_zones(_: u32) -> Value {
    node_affinity(
        json!({"matchExpressions": [{"key": ZONE, "operator": "In", "values": ["zone-0", "zone-1"]}]}),
    )
}

/// Mostly basic pods, mixed with pods that have various affinity rules.
fn mixed_affinity(number: u32) -> Value {
    match number % 50 {
        0 => preferred("podAffinity", term(HOST)),
        1 => preferred("podAntiAffinity", term(HOST)),
        2 => required("podAffinity", term(ZONE)),
        _ => basic_spec(number),
    }
}

/// An anti-affinity rule that matches no pods.
fn unmatched_anti_affinity(_: u32) -> Value {
    let term = json!({"labelSelector": {"matchLabels": {"color": "green"}}, "topologyKey": HOST});
    required("podAntiAffinity", term)
}

const fn row(
    name: &'static str,
    (nodes, before, measured): (u32, u32, u32),
    threshold: u32,
    spec: fn(u32) -> Value,
    background: BackgroundLoad,
) -> SchedulerWorkload {
    SchedulerWorkload { name, nodes, pods: (before, measured), threshold, spec, background }
}

/// Ordered like upstream's directories.
#[rustfmt::skip]
pub(crate) const WORKLOADS: &[SchedulerWorkload] = &[
    row("SchedulingBasic", (5000, 1000, 10_000), 680, basic_spec, BackgroundLoad::Nothing),
    row("SchedulingBasic, large", (5000, 5000, 50_000), 810, basic_spec, BackgroundLoad::Nothing),
    row("SchedulingDaemonset", (DAEMON_NODES, 0, 30_000), 1100, pinned_to_node, BackgroundLoad::Nothing),
    row("SchedulingWithMixedChurn", (5000, 0, 10_000), 710, basic_spec, BackgroundLoad::Churn),
    row("Unschedulable", (5000, 100, 10_000), 590, basic_spec, BackgroundLoad::Unschedulable),
    row("Unschedulable, 20,000 before", (5000, 20_000, 10_000), 600, basic_spec, BackgroundLoad::Unschedulable),
    row("PreemptionAsync", (5000, 20_000, 5000), 570, basic_spec, BackgroundLoad::Preemptors),
    // Gated pods are not queued here, so only the other pods are measured.
    row("SchedulingWhileGated", (1, 0, 20_000), 910, basic_spec, BackgroundLoad::Nothing),
    row("SchedulingDeletedPodsWithFinalizers", (5000, 2500, 5000), 830, basic_spec, BackgroundLoad::Deletions),
    row("SchedulingNodeAffinity", (5000, 5000, 10_000), 220, in_two_zones, BackgroundLoad::Nothing),
    row("SchedulingPodAntiAffinity", (5000, 1000, 2000), 60, |_| required("podAntiAffinity", term(HOST)), BackgroundLoad::Nothing),
    row("SchedulingPodMatchingAntiAffinity", (5000, 1000, 5000), 595, |n| if n < 1000 { unmatched_anti_affinity(n) } else { basic_spec(n) }, BackgroundLoad::Nothing),
    row("SchedulingPodAffinity", (5000, 5000, 5000), 35, |_| required("podAffinity", term(ZONE)), BackgroundLoad::Nothing),
    row("SchedulingPreferredPodAffinity", (5000, 5000, 5000), 90, |_| preferred("podAffinity", term(HOST)), BackgroundLoad::Nothing),
    row("SchedulingPreferredPodAntiAffinity", (5000, 5000, 5000), 90, |_| preferred("podAntiAffinity", term(HOST)), BackgroundLoad::Nothing),
    row("RequiredPodAntiAffinityWithNSSelector", (6000, 4000, 2000), 24, |_| required("podAntiAffinity", with_namespace_selector(term(HOST))), BackgroundLoad::Nothing),
    row("PreferredAntiAffinityWithNSSelector", (6000, 4000, 2000), 55, |_| preferred("podAntiAffinity", with_namespace_selector(term(HOST))), BackgroundLoad::Nothing),
    row("MixedSchedulingBasePod", (5000, 10_000, 5000), 140, mixed_affinity, BackgroundLoad::Nothing),
    row("TopologySpreading", (5000, 5000, 5000), 460, |_| spread(ZONE, 5, "DoNotSchedule"), BackgroundLoad::Nothing),
    row("PreferredTopologySpreading", (5000, 5000, 5000), 340, |_| spread(ZONE, 5, "ScheduleAnyway"), BackgroundLoad::Nothing),
    row("DefaultTopologySpreading", (5000, 5000, 50_000), 160, basic_spec, BackgroundLoad::Service),
    row("SchedulingWithNodeInclusionPolicy", (5000, 0, 4000), 270, |_| spread(HOST, 1, "DoNotSchedule"), BackgroundLoad::Taints),
    row("SchedulingWithExtendedResource", (5000, 0, 5000), 180, |_| json!({"gpu": 1}), BackgroundLoad::Nothing),
];
