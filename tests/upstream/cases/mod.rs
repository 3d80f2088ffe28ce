//! One runner for each file of cases. To add one, write a module and list it in [`RUNNERS`].

pub(crate) mod case;
mod cel;
mod daemonset;
mod disruption;
mod endpoint_slice;
mod etcd_semantics;
mod eviction;
mod fixtures;
mod hpa;
mod interpod_affinity;
mod job;
mod labels;
mod limit_range;
mod node_affinity;
mod node_lifecycle;
mod pod_gc;
mod pod_security;
mod preemption;
mod printers;
mod probes_restart;
mod quantity;
mod quota;
mod rbac;
mod replicaset_ranking;
mod rolling_update;
mod scheduler_fit;
mod scheduler_score_resources;
mod statefulset;
mod strategic_patch;
mod taints;
mod topology_spread;
mod validation;
mod volume_binding;
mod world;

use case::ConformanceCase;

/// Runs one case. The error describes the mismatch.
pub(crate) type Runner = fn(&ConformanceCase) -> Result<(), String>;

/// Maps each case file to its runner.
pub(crate) const RUNNERS: &[(&str, Runner)] = &[
    ("etcd/semantics", etcd_semantics::run),
    ("k8s/cel", cel::run),
    ("k8s/daemonset", daemonset::run),
    ("k8s/disruption", disruption::run),
    ("k8s/endpoint_slice", endpoint_slice::run),
    ("k8s/eviction", eviction::run),
    ("k8s/hpa", hpa::run),
    ("k8s/interpod_affinity", interpod_affinity::run),
    ("k8s/job", job::run),
    ("k8s/labels", labels::run),
    ("k8s/limit_range", limit_range::run),
    ("k8s/node_affinity", node_affinity::run),
    ("k8s/node_lifecycle", node_lifecycle::run),
    ("k8s/pod_security", pod_security::run),
    ("k8s/pod_gc", pod_gc::run),
    ("k8s/preemption", preemption::run),
    ("k8s/printers", printers::run),
    ("k8s/probes_restart", probes_restart::run),
    ("k8s/quantity", quantity::run),
    ("k8s/quota", quota::run),
    ("k8s/rbac", rbac::run),
    ("k8s/scheduler_fit", scheduler_fit::run),
    ("k8s/scheduler_score_resources", scheduler_score_resources::run),
    ("k8s/taints", taints::run),
    ("k8s/topology_spread", topology_spread::run),
    ("k8s/validation", validation::run),
    ("k8s/volume_binding", volume_binding::run),
    ("k8s/replicaset_ranking", replicaset_ranking::run),
    ("k8s/rolling_update", rolling_update::run),
    ("k8s/statefulset", statefulset::run),
    ("k8s/strategic_patch", strategic_patch::run),
];
