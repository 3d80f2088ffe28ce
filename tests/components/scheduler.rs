//! Property tests: the scheduler never overcommits a node, never loses a queued pod, and keeps correct
//! counts.

use std::collections::BTreeMap;
use std::sync::Arc;

use proptest::collection::vec;
use proptest::prelude::*;
use prova_api::pod::ResourceRequirements;
use prova_api::well_known_constants::{LABEL_HOSTNAME, LABEL_ZONE};
use prova_api::{Container, LabelSelector, Labels, Node, ObjectMeta, Pod, PodSpec, Quantity, Uid};
use prova_kernel::{Purpose, SimTime, Slot, Span, Stream};
use prova_scheduler::cluster_events::ClusterEvent;
use prova_scheduler::cluster_snapshot::Snapshot;
use prova_scheduler::framework::{PluginSet, Profile};
use prova_scheduler::node_info::PodInfo;
use prova_scheduler::queue::{QueueConfig, SchedulingQueue};
use prova_scheduler::scheduling_cycle::{ScheduleResult, SchedulingAlgorithm};

/// A randomly generated operation.
#[derive(Clone, Debug)]
enum SchedulerOp {
    /// Adds or resizes a node.
    Node {
        name: u8,
        zone: u8,
        cpu: i64,
        pods: i64,
    },
    /// Deletes a node; its pods are still counted.
    DeleteNode(u8),
    Pod {
        app: u8,
        cpu: i64,
        port: bool,
    },
    DeletePod(usize),
    Terminate(usize),
    /// One scheduling cycle, whose binding succeeds or is rejected.
    Cycle {
        refused: bool,
    },
    Wait(u64),
}

fn operation_strategy() -> impl Strategy<Value = SchedulerOp> {
    prop_oneof![
        2 => (0..6u8, 0..3u8, 1..8i64, 1..5i64).prop_map(|(name, zone, cpu, pods)| {
            SchedulerOp::Node { name, zone, cpu: cpu * 250, pods }
        }),
        1 => (0..6u8).prop_map(SchedulerOp::DeleteNode),
        6 => (0..3u8, 0..5i64, prop::bool::weighted(0.1)).prop_map(|(app, cpu, port)| {
            SchedulerOp::Pod { app, cpu: cpu * 150, port }
        }),
        2 => any::<prop::sample::Index>().prop_map(|index| SchedulerOp::DeletePod(index.index(1000))),
        1 => any::<prop::sample::Index>().prop_map(|index| SchedulerOp::Terminate(index.index(1000))),
        8 => prop::bool::weighted(0.1).prop_map(|refused| SchedulerOp::Cycle { refused }),
        1 => (0..20u64).prop_map(SchedulerOp::Wait),
    ]
}

#[derive(Clone, Debug)]
struct ModelPod {
    pod: Arc<Pod>,
    cpu: i64,
    node: Option<String>,
}

/// The scheduler's components without messaging, and a reference model of the cluster.
struct SchedulerHarness {
    snapshot: Snapshot,
    queue: SchedulingQueue,
    profile: Profile,
    algorithm: SchedulingAlgorithm,
    rng: Stream,
    now: SimTime,
    nodes: BTreeMap<String, Arc<Node>>,
    pods: BTreeMap<u64, ModelPod>,
    last_uid: u64,
}

impl SchedulerHarness {
    fn new() -> Self {
        SchedulerHarness {
            snapshot: Snapshot::default(),
            queue: SchedulingQueue::new(QueueConfig::default()),
            profile: Profile::default(),
            algorithm: SchedulingAlgorithm::default(),
            rng: Stream::new(1, Slot(0), Purpose::named("scheduler-tie")),
            now: SimTime::ZERO,
            nodes: BTreeMap::new(),
            pods: BTreeMap::new(),
            last_uid: 0,
        }
    }

    fn apply_operation(&mut self, step: &SchedulerOp) {
        match step {
            SchedulerOp::Node { name, zone, cpu, pods } => {
                self.upsert_node(*name, *zone, *cpu, *pods)
            }
            SchedulerOp::DeleteNode(name) => {
                if let Some(node) = self.nodes.remove(&format!("n{name}")) {
                    self.snapshot.remove_node(&node.metadata.name);
                    self.notify_queue(&ClusterEvent::NodeDeleted(node));
                }
            }
            SchedulerOp::Pod { app, cpu, port } => self.add_pod(*app, *cpu, *port),
            SchedulerOp::DeletePod(index) => {
                if let Some(uid) = self.uid(*index) {
                    self.pods.remove(&uid);
                    self.queue.remove(Uid::new(uid));
                    self.remove_pod(Uid::new(uid));
                }
            }
            SchedulerOp::Terminate(index) => {
                let uid = self.uid(*index);
                if let Some(entry) = uid.and_then(|uid| self.pods.get_mut(&uid))
                    && entry.node.is_some()
                {
                    let mut pod = Pod::clone(&entry.pod);
                    pod.metadata.deletion_timestamp = Some(prova_api::Time::default());
                    entry.pod = Arc::new(pod);
                    self.snapshot.set_pod(Arc::clone(&entry.pod));
                }
            }
            SchedulerOp::Cycle { refused } => drop(self.run_scheduling_cycle(*refused)),
            SchedulerOp::Wait(secs) => {
                self.now += Span::secs(*secs);
                self.queue.flush(self.now);
            }
        }
    }

    fn uid(&self, index: usize) -> Option<u64> {
        let count = self.pods.len().max(1);
        self.pods.keys().nth(index % count).copied()
    }

    fn upsert_node(&mut self, name: u8, zone: u8, cpu: i64, pods: i64) {
        let name = format!("n{name}");
        let mut node = Node { metadata: ObjectMeta::named("", name.as_str()), ..Node::default() };
        let zone = format!("z{zone}");
        let labels = [(LABEL_HOSTNAME, name.as_str()), (LABEL_ZONE, zone.as_str())];
        node.metadata.labels = labels.into_iter().collect();
        // Never shrink a node below its requests: that overcommit would not be the scheduler's fault.
        let (node_usage, count) = self.node_usage(&name);
        let amount = |n: i64| Quantity::from_milli(n);
        node.status.allocatable.insert("cpu".into(), amount(cpu.max(node_usage)));
        let pods = pods.max(i64::try_from(count).unwrap_or(0));
        node.status.allocatable.insert("pods".into(), amount(pods * 1000));
        let node = Arc::new(node);
        let old = self.nodes.insert(name, Arc::clone(&node));
        self.snapshot.set_node(Arc::clone(&node));
        self.notify_queue(&ClusterEvent::Node { old, new: node });
    }

    /// The requested CPU and pod count of a node in the model.
    fn node_usage(&self, name: &str) -> (i64, usize) {
        let pods = self.pods.values().filter(|entry| entry.node.as_deref() == Some(name));
        pods.fold((0, 0), |(cpu, count), entry| (cpu + entry.cpu, count + 1))
    }

    fn add_pod(&mut self, app: u8, cpu: i64, port: bool) {
        self.last_uid += 1;
        let uid = self.last_uid;
        let requests = [("cpu".into(), Quantity::from_milli(cpu))].into();
        let mut container = Container {
            resources: ResourceRequirements { requests, ..ResourceRequirements::default() },
            ..Container::default()
        };
        if port {
            let port = prova_api::pod::ContainerPort { host_port: 80, ..Default::default() };
            container.ports.push(port);
        }
        let spec = PodSpec { containers: [container].into(), ..PodSpec::default() };
        let metadata = ObjectMeta {
            labels: [("app", format!("a{app}"))].into_iter().collect(),
            uid: Uid::new(uid),
            ..ObjectMeta::named("default", format!("p{uid}"))
        };
        let pod = Arc::new(Pod { metadata, spec: spec.into(), ..Pod::default() });
        self.pods.insert(uid, ModelPod { pod: Arc::clone(&pod), cpu, node: None });
        self.queue.add(Arc::new(PodInfo::of(pod)), self.now);
    }

    fn notify_queue(&mut self, event: &ClusterEvent) {
        self.queue.on_event(event, &self.profile, self.now);
    }

    fn remove_pod(&mut self, uid: Uid) {
        let info = self.snapshot.pod(uid).cloned();
        if self.snapshot.remove_pod(uid)
            && let Some(info) = info
        {
            self.notify_queue(&ClusterEvent::PodDeleted(info));
        }
    }

    /// Runs one scheduling cycle and returns the attempted pod, if any.
    fn run_scheduling_cycle(&mut self, refused: bool) -> Option<u64> {
        let info = self.queue.pop()?;
        let uid = info.pod.metadata.uid;
        let rng = &mut self.rng;
        match self.algorithm.schedule(&self.profile, &info, &mut self.snapshot, || rng) {
            ScheduleResult::Node(id) => {
                let name = self.snapshot.node(id).name.clone();
                self.snapshot.assume(Arc::clone(&info), id);
                self.queue.decided(uid);
                if refused {
                    self.remove_pod(uid);
                    let no_plugins = PluginSet::default();
                    self.queue.give_back(uid, no_plugins, &self.profile, self.now);
                } else {
                    let mut pod = Pod::clone(&info.pod);
                    pod.spec.node_name = name.clone();
                    let pod = Arc::new(pod);
                    self.queue.remove(uid);
                    self.snapshot.set_pod(Arc::clone(&pod));
                    let entry = self.pods.get_mut(&uid.bits()).expect("only known pods are tried");
                    entry.node = Some(name.to_string());
                    entry.pod = Arc::clone(&pod);
                    self.notify_queue(&ClusterEvent::PodAdded(pod));
                }
            }
            ScheduleResult::NoNodes => {
                self.queue.give_back(uid, PluginSet::default(), &self.profile, self.now);
            }
            ScheduleResult::Unschedulable { refused_by, .. } => {
                self.queue.give_back(uid, refused_by, &self.profile, self.now);
            }
        }
        Some(uid.bits())
    }

    fn check_nodes(&self) {
        for (name, node) in &self.nodes {
            let info = self.snapshot.find(name).expect("a known node is in the picture");
            let (cpu, count) = self.node_usage(name);
            assert_eq!(info.requested.milli_cpu, cpu, "{name}: CPU as one would add it up");
            assert_eq!(info.pods.len(), count, "{name}: pods as one would count them");
            let list = &node.status.allocatable;
            assert!(cpu <= list["cpu"].milli_value(), "{name}: CPU is overcommitted");
            let allowed = usize::try_from(list["pods"].value()).expect("a small number");
            assert!(count <= allowed, "{name}: too many pods");
            let with_port = self.pods.values().filter(|entry| {
                entry.node.as_deref() == Some(name)
                    && entry.pod.spec.containers.iter().any(|c| !c.ports.is_empty())
            });
            assert!(with_port.count() <= 1, "{name}: a host port is taken twice");
        }
    }

    fn check_queue(&self) {
        let waiting = self.pods.iter().filter(|(_, entry)| entry.node.is_none());
        let mut count = 0;
        for (uid, _) in waiting {
            assert!(self.queue.contains(Uid::new(*uid)), "pod {uid} is lost");
            count += 1;
        }
        let sizes = self.queue.sizes();
        let queued = sizes.active + sizes.backoff + sizes.unschedulable + sizes.in_flight;
        assert_eq!(queued, count, "every waiting pod is in one place: {sizes:?}");
    }

    fn check_counts(&mut self) {
        let labels: Labels = [("app", "a1")].into_iter().collect();
        let selector = LabelSelector::of(labels.clone());
        let group = self.snapshot.spread_group(&"default".into(), &selector);
        let key = self.snapshot.topology_key(&LABEL_ZONE);
        let counts = self.snapshot.spread_by_value(group, key).to_vec();
        let mut got: BTreeMap<String, u32> = BTreeMap::new();
        for (value, pods) in counts.into_iter().enumerate().filter(|(_, pods)| *pods > 0) {
            let name = self.snapshot.topology().value_name(key, value).to_string();
            got.insert(name, pods);
        }
        let mut want: BTreeMap<String, u32> = BTreeMap::new();
        for entry in self.pods.values() {
            let node = entry.node.as_ref().and_then(|name| self.nodes.get(name));
            let meta = &entry.pod.metadata;
            if let Some(node) = node
                && meta.labels.contains_all(&labels)
                && !meta.is_terminating()
            {
                let zone = node.metadata.labels.get(&LABEL_ZONE).expect("every node has a zone");
                *want.entry(zone.to_string()).or_insert(0) += 1;
            }
        }
        assert_eq!(got, want, "pods by zone as one would count them");
    }
}

proptest! {
    #![proptest_config(crate::size::proptest_config(64, 256))]

    #[test]
    fn nodes_are_never_overcommitted_and_counts_are_correct(steps in vec(operation_strategy(), 1..200)) {
        let mut harness = SchedulerHarness::new();
        for step in &steps {
            harness.apply_operation(step);
            harness.check_nodes();
            harness.check_counts();
        }
    }

    #[test]
    fn every_pending_pod_is_eventually_retried(steps in vec(operation_strategy(), 1..200)) {
        let mut harness = SchedulerHarness::new();
        for step in &steps {
            harness.apply_operation(step);
            harness.check_queue();
        }
        // Every pending pod is retried within 5.5 minutes.
        let waiting: Vec<u64> = harness.pods.iter()
            .filter(|(_, entry)| entry.node.is_none())
            .map(|(uid, _)| *uid)
            .collect();
        let end = harness.now + Span::secs(331);
        let mut tried = std::collections::BTreeSet::new();
        while harness.now < end {
            for _ in 0..200 {
                let Some(uid) = harness.run_scheduling_cycle(false) else { break };
                tried.insert(uid);
            }
            harness.now += Span::secs(1);
            harness.queue.flush(harness.now);
        }
        for uid in waiting {
            prop_assert!(tried.contains(&uid), "pod {} was never tried again", uid);
        }
    }

    #[test]
    fn queue_flush_is_scheduled_whenever_pods_are_in_backoff_or_unschedulable(steps in vec(operation_strategy(), 1..100)) {
        let mut harness = SchedulerHarness::new();
        for step in &steps {
            harness.apply_operation(step);
            let sizes = harness.queue.sizes();
            let due = harness.queue.next_flush(harness.now);
            prop_assert_eq!(due.is_some(), sizes.backoff + sizes.unschedulable > 0);
        }
    }
}
