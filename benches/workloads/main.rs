//! Measures pods per second for the workloads of Kubernetes' scheduler benchmark.
//!
//! Like upstream, it covers filtering, scoring, preemption and the snapshot, but not the API server.
//!
//! Run with `cargo bench --bench workloads [-- NAME]`. With `-- --tiny`, and in `cargo test`, the benchmark
//! only checks that all pods are scheduled.

#![expect(clippy::disallowed_types, clippy::print_stdout, reason = "a benchmark reads the clock")]

mod table;

use std::sync::Arc;
use std::time::Instant;

use prova_api::{Labels, Node, Pod, PodSpec, Service, Uid};
use prova_kernel::{Purpose, Slot, Stream};
use prova_scheduler::cluster_snapshot::Snapshot;
use prova_scheduler::framework::Profile;
use prova_scheduler::node_info::{NodeId, PodInfo};
use prova_scheduler::preemption::{
    MIN_CANDIDATE_NODES_ABSOLUTE, MIN_CANDIDATE_NODES_PERCENTAGE, VictimPolicy,
    compare_by_importance, find_candidates, select_best_candidate, target_candidate_count,
};
use prova_scheduler::scheduling_cycle::{ScheduleResult, SchedulingAlgorithm};
use serde_json::{Value, json};

use table::{BackgroundLoad, GPU, HOST, SchedulerWorkload, WORKLOADS, ZONE};

/// The number of measured pods to schedule between two rounds of background load.
const BACKGROUND_INTERVAL: u32 = 100;
/// `--tiny` divides all sizes by this factor.
const TINY_DIVISOR: u32 = 200;

/// Source: scheduler_perf/templates/node-default.yaml. A single node has room for all pods.
fn make_node(number: u32, workload: &SchedulerWorkload) -> Arc<Node> {
    let name = format!("node-{number}");
    let size = if workload.nodes == 1 { 1000 } else { 1 };
    let tainted = workload.background == BackgroundLoad::Taints && number % 6 == 5;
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
fn make_pod(number: u32, mut spec: Value, cpu: &str) -> Arc<Pod> {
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

fn make_service() -> Service {
    let metadata = json!({"name": "blue", "namespace": "default"});
    let service = json!({"metadata": metadata, "spec": {"selector": {"color": "blue"}}});
    serde_json::from_value(service).expect("a Service")
}

/// A scheduler without the scheduling queue or API calls.
struct SchedulerBench<'w> {
    workload: &'w SchedulerWorkload,
    profile: Profile,
    algorithm: SchedulingAlgorithm,
    snapshot: Snapshot,
    rng: Stream,
}

impl SchedulerBench<'_> {
    fn new(workload: &SchedulerWorkload, nodes: u32) -> SchedulerBench<'_> {
        let mut snapshot = Snapshot::default();
        (0..nodes).for_each(|number| snapshot.set_node(make_node(number, workload)));
        let labels: Labels = [("team", "devops")].into_iter().collect();
        snapshot.set_namespace(&"default".into(), Some(&labels));
        if workload.background == BackgroundLoad::Service {
            let service = make_service();
            snapshot.selectors.set_service(&service.metadata.key(), Some(&service));
        }
        let rng = Stream::new(1, Slot(0), Purpose::named("scheduler-tie"));
        let (profile, algorithm) = (Profile::default(), SchedulingAlgorithm::default());
        SchedulerBench { workload, profile, algorithm, snapshot, rng }
    }

    fn select_node(&mut self, info: &Arc<PodInfo>) -> Option<NodeId> {
        let SchedulerBench { profile, algorithm, snapshot, rng, .. } = self;
        match algorithm.schedule(profile, info, snapshot, || rng) {
            ScheduleResult::Node(node) => Some(node),
            ScheduleResult::NoNodes | ScheduleResult::Unschedulable { .. } => None,
        }
    }

    /// Schedules the pod, adds it to the scheduler's cache as an assumed pod, and then records it as bound.
    fn schedule_and_bind(&mut self, pod: Arc<Pod>) {
        let mut bound = Pod::clone(&pod);
        let info = Arc::new(PodInfo::of(pod));
        let node = self.select_node(&info).expect("there is room for every pod");
        self.snapshot.assume(info, node);
        let name = self.snapshot.node_of(bound.metadata.uid).cloned();
        bound.spec =
            PodSpec { node_name: name.unwrap_or_default(), ..PodSpec::clone(&bound.spec) }.into();
        self.snapshot.set_pod(Arc::new(bound));
    }

    /// Preempts victims for a pod that needs a whole node. The pod itself is not added.
    fn preempt_victims_for(&mut self, pod: Arc<Pod>) {
        let info = Arc::new(PodInfo::of(pod));
        if self.select_node(&info).is_some() {
            return;
        }
        let nodes: Vec<NodeId> = self.algorithm.refused().iter().map(|(node, _)| *node).collect();
        let (percent, min) = (MIN_CANDIDATE_NODES_PERCENTAGE, MIN_CANDIDATE_NODES_ABSOLUTE);
        let search = (&nodes[..], 0, target_candidate_count(nodes.len(), percent, min));
        let rules = VictimPolicy { may_go: |_: &PodInfo| true, order: compare_by_importance };
        let found =
            find_candidates((&self.profile, &info), &mut self.snapshot, search, &[], &rules);
        for victim in select_best_candidate(found).expect("every node can be emptied").victims {
            self.snapshot.remove_pod(victim.pod.metadata.uid);
        }
    }

    fn apply_background_load(&mut self, round: u32) {
        let other = u32::MAX - round;
        match self.workload.background {
            BackgroundLoad::Nothing | BackgroundLoad::Service | BackgroundLoad::Taints => {}
            BackgroundLoad::Churn => {
                let mut service = make_service();
                service.spec.selector = [("color", "green")].into_iter().collect();
                self.snapshot.selectors.set_service(&service.metadata.key(), Some(&service));
                self.snapshot.selectors.set_service(&service.metadata.key(), None);
                self.snapshot.set_node(make_node(other, self.workload));
                self.snapshot.remove_node(&format!("node-{other}"));
            }
            BackgroundLoad::Unschedulable => {
                let info = Arc::new(PodInfo::of(make_pod(other, json!({}), "9")));
                assert!(self.select_node(&info).is_none());
            }
            BackgroundLoad::Preemptors => {
                self.preempt_victims_for(make_pod(other, json!({"priority": 10}), "4"))
            }
            BackgroundLoad::Deletions => {
                self.snapshot.remove_pod(Uid::new(u64::from(round) + 1));
            }
        }
    }
}

/// Runs the workload and returns the number of pods scheduled per second.
fn measure_throughput(workload: &SchedulerWorkload, divisor: u32) -> f64 {
    let mut bench = SchedulerBench::new(workload, workload.nodes.div_ceil(divisor));
    let (before, measured) = (workload.pods.0 / divisor, workload.pods.1 / divisor);
    // If a pod is pinned to a node, that node must also exist in the scaled-down cluster.
    let spec = |number: u32| (workload.spec)(if divisor == 1 { number } else { number % 50 });
    let mut pods = (0..before + measured).map(|number| make_pod(number, spec(number), "100m"));
    (0..before).zip(&mut pods).for_each(|(_, pod)| bench.schedule_and_bind(pod));
    let pending: Vec<Arc<Pod>> = pods.collect();
    let start = Instant::now();
    for (number, pod) in (0..).zip(pending) {
        if number % BACKGROUND_INTERVAL == 0 {
            bench.apply_background_load(number / BACKGROUND_INTERVAL);
        }
        bench.schedule_and_bind(pod);
    }
    f64::from(measured) / start.elapsed().as_secs_f64()
}

fn main() {
    let args: Vec<String> = std::env::args().skip(1).collect();
    let has_flag = |flag: &str| args.iter().any(|arg| arg == flag);
    let divisor = if has_flag("--bench") && !has_flag("--tiny") { 1 } else { TINY_DIVISOR };
    let filter = args.iter().find(|arg| !arg.starts_with('-'));
    println!(
        "{:<40} {:>6} {:>7} {:>9} {:>11}",
        "workload", "nodes", "pods", "pods/s", "Kubernetes"
    );
    for workload in WORKLOADS
        .iter()
        .filter(|workload| filter.is_none_or(|filter| workload.name.contains(filter)))
    {
        let SchedulerWorkload { name, nodes, pods: (_, pods), threshold, .. } = workload;
        let (rate, nodes, pods) =
            (measure_throughput(workload, divisor), nodes.div_ceil(divisor), pods / divisor);
        println!("{name:<40} {nodes:>6} {pods:>7} {rate:>9.0} {threshold:>11}");
    }
}
