//! Tests that virtual time advances under saturation, when every controller, queue and timer has
//! more work than its workers and API calls can handle.

use std::fmt::Write as _;
use std::sync::Arc;

use proptest::prelude::*;

use super::{Run, RunOptions};
use crate::scenario::source::{ReadError, Sources};
use crate::scenario::{Overrides, load};

/// The concurrency and rate limit flags, each with a value that is high enough for the test workload.
const LIMITS: [(&str, u32); 14] = [
    ("concurrent-deployment-syncs", 5),
    ("concurrent-replicaset-syncs", 5),
    ("concurrent-gc-syncs", 20),
    ("concurrent-namespace-syncs", 10),
    ("concurrent-service-endpoint-syncs", 5),
    ("concurrent-horizontal-pod-autoscaler-syncs", 5),
    ("kube-controller-manager.kube-api-qps", 20),
    ("kube-controller-manager.kube-api-burst", 30),
    ("kube-scheduler.kube-api-qps", 50),
    ("kube-scheduler.kube-api-burst", 100),
    ("kubelet.kube-api-qps", 50),
    ("kubelet.kube-api-burst", 100),
    ("max-requests-inflight", 400),
    ("max-mutating-requests-inflight", 200),
];

/// A workload that exceeds the cluster's concurrency limits.
#[derive(Clone, Debug)]
struct SaturationLoad {
    /// The value of each limit: 1, 2 or a sufficiently high value.
    limits: Vec<u32>,
    nodes: u32,
    namespaces: u32,
    services: u32,
    /// Deployments per namespace. The API server rejects the pods of every second Deployment.
    deployments: u32,
    replicas: u32,
    crashes_zone: bool,
    deletes: bool,
    seed: u64,
}

fn load_strategy() -> impl Strategy<Value = SaturationLoad> {
    let limits =
        LIMITS.map(|(_, enough)| prop_oneof![3 => Just(1), 1 => Just(2), 2 => Just(enough)]);
    let sizes = (2u32..7, 1u32..9, 0u32..70, 0u32..4, 1u32..6);
    (limits, sizes, any::<(bool, bool)>(), 1u64..1000).prop_map(|(limits, sizes, faults, seed)| {
        let (nodes, namespaces, services, deployments, replicas) = sizes;
        let (crashes_zone, deletes) = faults;
        let limits = limits.to_vec();
        SaturationLoad {
            limits,
            nodes,
            namespaces,
            services,
            deployments,
            replicas,
            crashes_zone,
            deletes,
            seed,
        }
    })
}

impl SaturationLoad {
    fn scenario_text(&self) -> String {
        let limits = LIMITS.iter().zip(&self.limits);
        let settings: String =
            limits.map(|((name, _), value)| format!("\"{name}\": {value}, ")).collect();
        let mut steps = String::new();
        if self.deletes {
            for number in 0..self.namespaces {
                let _ = write!(steps, "(at: \"30s\", do: delete(\"namespace/n{number}\")), ");
            }
        }
        if self.crashes_zone {
            steps +=
                "(at: \"35s\", do: crash(zone(\"b\"))), (at: \"80s\", do: recover(zone(\"b\"))), ";
        }
        let count = self.nodes;
        format!(
            "(title: \"t\", seed: {}, until: \"100s\", cluster: (etcd: 3, nodes: [(name: \"a\", \
             count: {count}, zone: \"a\"), (name: \"b\", count: {count}, zone: \"b\")], settings: \
             {{{settings}}}), apply: [\"all.yaml\"], steps: [{steps}])",
            self.seed
        )
    }

    fn manifest(&self) -> String {
        let mut yaml = String::new();
        for namespace in 0..self.namespaces {
            let _ = write!(
                yaml,
                "apiVersion: v1\nkind: Namespace\nmetadata: {{name: n{namespace}}}\n---\n"
            );
            for app in 0..self.deployments {
                let refused = if app % 2 == 1 { "priorityClassName: missing, " } else { "" };
                let _ = write!(
                    yaml,
                    "apiVersion: apps/v1\nkind: Deployment\nmetadata: {{name: d{app}, namespace: \
                     n{namespace}}}\nspec:\n  replicas: {}\n  selector: {{matchLabels: {{app: d}}}}\n  \
                     template:\n    metadata: {{labels: {{app: d}}}}\n    spec: {{{refused}\
                     containers: [{{name: c, image: 'web:1'}}]}}\n---\n",
                    self.replicas
                );
            }
        }
        for service in 0..self.services {
            let namespace = service % self.namespaces;
            let _ = write!(
                yaml,
                "apiVersion: v1\nkind: Service\nmetadata: {{name: s{service}, namespace: n{namespace}}}\n\
                 spec: {{selector: {{app: d}}, ports: [{{port: 80}}]}}\n---\n"
            );
        }
        yaml
    }
}

impl Sources for SaturationLoad {
    fn read(&self, name: &str) -> Result<String, ReadError> {
        match name {
            "t.ron" => Ok(self.scenario_text()),
            "all.yaml" => Ok(self.manifest()),
            _ => Err(ReadError::NotFound),
        }
    }
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 10, max_shrink_iters: 40, ..ProptestConfig::default() })]
    #[test]
    fn saturated_workload_finishes_without_livelock_or_violations(workload in load_strategy()) {
        let loaded = load(&["t.ron"], &Overrides::default(), &workload);
        let found: Vec<String> = loaded.diagnostics.iter().map(|diagnostic| format!("{diagnostic:?}")).collect();
        let plan = loaded.value.unwrap_or_else(|| panic!("{}", found.join("\n")));
        let mut run = Run::new(Arc::new(plan), RunOptions::default()).expect("a checked plan is built");
        let report = run.finish();
        prop_assert!(run.sim().livelock().is_none(), "{:?}", run.sim().livelock());
        prop_assert_eq!(report.violations, vec![]);
    }
}
