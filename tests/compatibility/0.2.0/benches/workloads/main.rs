//! Pods per second of real time for the workloads of Kubernetes' own benchmark of its scheduler.
//!
//! It measures the decisions (filters, scores, preemption, the snapshot), as upstream's does but
//! for the API server between them.
//!
//! `cargo bench --bench workloads [-- NAME]`; with `-- --tiny` (and in `cargo test`) it only checks
//! that all pods find a node.

#![expect(clippy::disallowed_types, clippy::print_stdout, reason = "a benchmark reads the clock")]

mod table;

use std::sync::Arc;
use std::time::Instant;

use prova::api::{Labels, Node, Pod, PodSpec, Service, Uid};
use prova::kernel::{Purpose, Slot, Stream};
use prova::scheduler::cluster_snapshot::Snapshot;
use prova::scheduler::framework::Profile;
use prova::scheduler::node_info::{NodeId, PodInfo};
use prova::scheduler::preemption::{
    MIN_CANDIDATE_NODES_ABSOLUTE, MIN_CANDIDATE_NODES_PERCENTAGE, Rules, best, by_importance,
    candidates, candidates_to_find,
};
use prova::scheduler::scheduling_cycle::{Algorithm, Outcome};
use serde_json::{Value, json};

use table::{Beside, GPU, HOST, WORKLOADS, Workload, ZONE};

/// What goes on beside the measured pods happens once for so many of them.
const NOW_AND_THEN: u32 = 100;
/// `--tiny` is so many times smaller.
const TINY: u32 = 200;

/// Source: scheduler_perf/templates/node-default.yaml. A single node has room for all pods.
fn node(number: u32, workload: &Workload) -> Arc<Node> {
    let name = format!("node-{number}");
    let size = if workload.nodes == 1 { 1000 } else { 1 };
    let tainted = workload.beside == Beside::Taints && number % 6 == 5;
    let taints = Vec::from_iter(tainted.then(|| json!({"key": "foo", "effect": "NoSchedule"})));
    let node = json!({
        "metadata": {"name": name, "labels": {HOST: name, ZONE: format!("zone-{}", number % 3)}},
        "spec": {"taints": taints},
        "status": {"allocatable": {
            "cpu": (4 * size).to_string(), "memory": format!("{}Gi", 32 * size),
            "pods": (110 * size).to_string(), GPU: "1",
        }},
    });
    Arc::new(serde_json::from_value(node).expect("a node"))
}

/// Source: scheduler_perf/templates/pod-default.yaml.
fn pod(number: u32, mut spec: Value, cpu: &str) -> Arc<Pod> {
    let mut requests = json!({"cpu": cpu, "memory": "500Mi"});
    if let Some(count) = spec.as_object_mut().and_then(|fields| fields.remove("gpu")) {
        requests[GPU] = count.to_string().into();
    }
    spec["containers"] =
        json!([{"name": "c", "image": "pause", "resources": {"requests": requests}}]);
    let name = format!("pod-{number}");
    let metadata = json!({"name": name, "namespace": "default", "labels": {"color": "blue"}});
    let pod = serde_json::from_value(json!({"metadata": metadata, "spec": spec}));
    let mut pod: Pod = pod.expect("a pod");
    pod.metadata.uid = Uid::new(u64::from(number) + 1);
    Arc::new(pod)
}

fn service() -> Service {
    let metadata = json!({"name": "blue", "namespace": "default"});
    let service = json!({"metadata": metadata, "spec": {"selector": {"color": "blue"}}});
    serde_json::from_value(service).expect("a Service")
}

/// A scheduler without its queue and its requests.
struct Bench<'w> {
    workload: &'w Workload,
    profile: Profile,
    algorithm: Algorithm,
    snapshot: Snapshot,
    chance: Stream,
}

impl Bench<'_> {
    fn new(workload: &Workload, nodes: u32) -> Bench<'_> {
        let mut snapshot = Snapshot::default();
        (0..nodes).for_each(|number| snapshot.set_node(node(number, workload)));
        let labels: Labels = [("team", "devops")].into_iter().collect();
        snapshot.set_namespace(&"default".into(), Some(&labels));
        if workload.beside == Beside::Service {
            let service = service();
            snapshot.selectors.set_service(&service.metadata.key(), Some(&service));
        }
        let chance = Stream::new(1, Slot(0), Purpose::named("scheduler-tie"));
        let (profile, algorithm) = (Profile::default(), Algorithm::default());
        Bench { workload, profile, algorithm, snapshot, chance }
    }

    fn decide(&mut self, info: &Arc<PodInfo>) -> Option<NodeId> {
        let Bench { profile, algorithm, snapshot, chance, .. } = self;
        match algorithm.schedule(profile, info, snapshot, || chance) {
            Outcome::Node(node) => Some(node),
            Outcome::NoNodes | Outcome::Unschedulable { .. } => None,
        }
    }

    /// The pod is assumed on its node, and then heard of as bound.
    fn place(&mut self, pod: Arc<Pod>) {
        let mut bound = Pod::clone(&pod);
        let info = Arc::new(PodInfo::of(pod));
        let node = self.decide(&info).expect("there is room for every pod");
        self.snapshot.assume(info, node);
        let name = self.snapshot.node_of(bound.metadata.uid).cloned();
        bound.spec =
            PodSpec { node_name: name.unwrap_or_default(), ..PodSpec::clone(&bound.spec) }.into();
        self.snapshot.set_pod(Arc::new(bound));
    }

    /// Makes room for a pod that needs a whole node; it is gone again at once.
    fn preempt(&mut self, pod: Arc<Pod>) {
        let info = Arc::new(PodInfo::of(pod));
        if self.decide(&info).is_some() {
            return;
        }
        let nodes: Vec<NodeId> = self.algorithm.refused().iter().map(|(node, _)| *node).collect();
        let (share, least) = (MIN_CANDIDATE_NODES_PERCENTAGE, MIN_CANDIDATE_NODES_ABSOLUTE);
        let search = (&nodes[..], 0, candidates_to_find(nodes.len(), share, least));
        let rules = Rules { may_go: |_: &PodInfo| true, order: by_importance };
        let found = candidates((&self.profile, &info), &mut self.snapshot, search, &[], &rules);
        for victim in best(found).expect("every node can be emptied").victims {
            self.snapshot.remove_pod(victim.pod.metadata.uid);
        }
    }

    /// What happens for the `turn`th time beside the measured pods.
    fn beside(&mut self, turn: u32) {
        let other = u32::MAX - turn;
        match self.workload.beside {
            Beside::Nothing | Beside::Service | Beside::Taints => {}
            Beside::Churn => {
                let mut service = service();
                service.spec.selector = [("color", "green")].into_iter().collect();
                self.snapshot.selectors.set_service(&service.metadata.key(), Some(&service));
                self.snapshot.selectors.set_service(&service.metadata.key(), None);
                self.snapshot.set_node(node(other, self.workload));
                self.snapshot.remove_node(&format!("node-{other}"));
            }
            Beside::Hopeless => {
                let info = Arc::new(PodInfo::of(pod(other, json!({}), "9")));
                assert!(self.decide(&info).is_none());
            }
            Beside::Preemptors => self.preempt(pod(other, json!({"priority": 10}), "4")),
            Beside::Deletions => drop(self.snapshot.remove_pod(Uid::new(u64::from(turn) + 1))),
        }
    }
}

/// Pods per second.
fn play(workload: &Workload, smaller: u32) -> f64 {
    let mut bench = Bench::new(workload, workload.nodes.div_ceil(smaller));
    let (before, measured) = (workload.pods.0 / smaller, workload.pods.1 / smaller);
    // A pod that names its node must find it in a small cluster, too.
    let spec = |number: u32| (workload.spec)(if smaller == 1 { number } else { number % 50 });
    let mut pods = (0..before + measured).map(|number| pod(number, spec(number), "100m"));
    (0..before).zip(&mut pods).for_each(|(_, pod)| bench.place(pod));
    let waiting: Vec<Arc<Pod>> = pods.collect();
    let start = Instant::now();
    for (number, pod) in (0..).zip(waiting) {
        if number % NOW_AND_THEN == 0 {
            bench.beside(number / NOW_AND_THEN);
        }
        bench.place(pod);
    }
    f64::from(measured) / start.elapsed().as_secs_f64()
}

fn main() {
    let args: Vec<String> = std::env::args().skip(1).collect();
    let has = |flag: &str| args.iter().any(|arg| arg == flag);
    let smaller = if has("--bench") && !has("--tiny") { 1 } else { TINY };
    let only = args.iter().find(|arg| !arg.starts_with('-'));
    println!(
        "{:<40} {:>6} {:>7} {:>9} {:>11}",
        "workload", "nodes", "pods", "pods/s", "Kubernetes"
    );
    for workload in WORKLOADS.iter().filter(|it| only.is_none_or(|only| it.name.contains(only))) {
        let Workload { name, nodes, pods: (_, pods), threshold, .. } = workload;
        let (rate, nodes, pods) =
            (play(workload, smaller), nodes.div_ceil(smaller), pods / smaller);
        println!("{name:<40} {nodes:>6} {pods:>7} {rate:>9.0} {threshold:>11}");
    }
}
