//! The workloads of Kubernetes' own benchmark, with the pods per second below which its CI fails.
//!
//! Source: kubernetes/kubernetes:test/integration/scheduler_perf/*/performance-config.yaml.

use serde_json::{Value, json};

pub(crate) const HOST: &str = "kubernetes.io/hostname";
pub(crate) const ZONE: &str = "topology.kubernetes.io/zone";
pub(crate) const GPU: &str = "example.com/gpu";
/// The pods of the DaemonSet go round so many nodes.
const DAEMON_NODES: u32 = 15_000;

/// What else happens while the measured pods get their nodes.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Beside {
    Nothing,
    /// A node and a Service come and go.
    Churn,
    /// Pods come that fit nowhere.
    Hopeless,
    /// Pods come for which others must go.
    Preemptors,
    /// Pods on the nodes are being deleted.
    Deletions,
    /// A Service selects the pods, so that the default constraints spread them.
    Service,
    /// Every sixth node has a taint.
    Taints,
}

/// One line of the table.
pub(crate) struct Workload {
    pub(crate) name: &'static str,
    pub(crate) nodes: u32,
    /// So many pods are placed before, and so many are measured.
    pub(crate) pods: (u32, u32),
    /// Upstream's threshold \[pods/s\].
    pub(crate) threshold: u32,
    /// The fields of a pod's spec beside its container, by the pod's number.
    pub(crate) spec: fn(u32) -> Value,
    pub(crate) beside: Beside,
}

fn plain(_: u32) -> Value {
    json!({})
}

fn term(key: &str) -> Value {
    json!({"labelSelector": {"matchLabels": {"color": "blue"}}, "topologyKey": key})
}

fn in_namespaces(mut term: Value) -> Value {
    term["namespaceSelector"] = json!({"matchLabels": {"team": "devops"}});
    term
}

fn required(kind: &str, term: Value) -> Value {
    json!({"affinity": {kind: {"requiredDuringSchedulingIgnoredDuringExecution": [term]}}})
}

fn preferred(kind: &str, term: Value) -> Value {
    let wish = json!({"weight": 1, "podAffinityTerm": term});
    json!({"affinity": {kind: {"preferredDuringSchedulingIgnoredDuringExecution": [wish]}}})
}

fn near(term: Value) -> Value {
    let terms = json!({"nodeSelectorTerms": [term]});
    json!({"affinity": {"nodeAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": terms}}})
}

fn spread(key: &str, skew: u32, otherwise: &str) -> Value {
    let mut rule = term(key);
    (rule["maxSkew"], rule["whenUnsatisfiable"]) = (skew.into(), otherwise.into());
    rule["nodeTaintsPolicy"] = "Honor".into();
    json!({"topologySpreadConstraints": [rule]})
}

fn on_its_node(number: u32) -> Value {
    let name = format!("node-{}", number % DAEMON_NODES);
    near(json!({"matchFields": [{"key": "metadata.name", "operator": "In", "values": [name]}]}))
}

fn in_two_zones(_: u32) -> Value {
    near(
        json!({"matchExpressions": [{"key": ZONE, "operator": "In", "values": ["zone-0", "zone-1"]}]}),
    )
}

/// Plain pods among others that have rules of every sort.
fn mixed(number: u32) -> Value {
    match number % 50 {
        0 => preferred("podAffinity", term(HOST)),
        1 => preferred("podAntiAffinity", term(HOST)),
        2 => required("podAffinity", term(ZONE)),
        _ => plain(number),
    }
}

/// Keeps away from pods that there are none of.
fn shy(_: u32) -> Value {
    let term = json!({"labelSelector": {"matchLabels": {"color": "green"}}, "topologyKey": HOST});
    required("podAntiAffinity", term)
}

const fn line(
    name: &'static str,
    (nodes, before, measured): (u32, u32, u32),
    threshold: u32,
    spec: fn(u32) -> Value,
    beside: Beside,
) -> Workload {
    Workload { name, nodes, pods: (before, measured), threshold, spec, beside }
}

/// In the order of upstream's folders.
#[rustfmt::skip]
pub(crate) const WORKLOADS: &[Workload] = &[
    line("SchedulingBasic", (5000, 1000, 10_000), 680, plain, Beside::Nothing),
    line("SchedulingBasic, large", (5000, 5000, 50_000), 810, plain, Beside::Nothing),
    line("SchedulingDaemonset", (DAEMON_NODES, 0, 30_000), 1100, on_its_node, Beside::Nothing),
    line("SchedulingWithMixedChurn", (5000, 0, 10_000), 710, plain, Beside::Churn),
    line("Unschedulable", (5000, 100, 10_000), 590, plain, Beside::Hopeless),
    line("Unschedulable, 20,000 before", (5000, 20_000, 10_000), 600, plain, Beside::Hopeless),
    line("PreemptionAsync", (5000, 20_000, 5000), 570, plain, Beside::Preemptors),
    // A gated pod is in no queue here, so that only the others are there to be measured.
    line("SchedulingWhileGated", (1, 0, 20_000), 910, plain, Beside::Nothing),
    line("SchedulingDeletedPodsWithFinalizers", (5000, 2500, 5000), 830, plain, Beside::Deletions),
    line("SchedulingNodeAffinity", (5000, 5000, 10_000), 220, in_two_zones, Beside::Nothing),
    line("SchedulingPodAntiAffinity", (5000, 1000, 2000), 60, |_| required("podAntiAffinity", term(HOST)), Beside::Nothing),
    line("SchedulingPodMatchingAntiAffinity", (5000, 1000, 5000), 595, |n| if n < 1000 { shy(n) } else { plain(n) }, Beside::Nothing),
    line("SchedulingPodAffinity", (5000, 5000, 5000), 35, |_| required("podAffinity", term(ZONE)), Beside::Nothing),
    line("SchedulingPreferredPodAffinity", (5000, 5000, 5000), 90, |_| preferred("podAffinity", term(HOST)), Beside::Nothing),
    line("SchedulingPreferredPodAntiAffinity", (5000, 5000, 5000), 90, |_| preferred("podAntiAffinity", term(HOST)), Beside::Nothing),
    line("RequiredPodAntiAffinityWithNSSelector", (6000, 4000, 2000), 24, |_| required("podAntiAffinity", in_namespaces(term(HOST))), Beside::Nothing),
    line("PreferredAntiAffinityWithNSSelector", (6000, 4000, 2000), 55, |_| preferred("podAntiAffinity", in_namespaces(term(HOST))), Beside::Nothing),
    line("MixedSchedulingBasePod", (5000, 10_000, 5000), 140, mixed, Beside::Nothing),
    line("TopologySpreading", (5000, 5000, 5000), 460, |_| spread(ZONE, 5, "DoNotSchedule"), Beside::Nothing),
    line("PreferredTopologySpreading", (5000, 5000, 5000), 340, |_| spread(ZONE, 5, "ScheduleAnyway"), Beside::Nothing),
    line("DefaultTopologySpreading", (5000, 5000, 50_000), 160, plain, Beside::Service),
    line("SchedulingWithNodeInclusionPolicy", (5000, 0, 4000), 270, |_| spread(HOST, 1, "DoNotSchedule"), Beside::Taints),
    line("SchedulingWithExtendedResource", (5000, 0, 5000), 180, |_| json!({"gpu": 1}), Beside::Nothing),
];
