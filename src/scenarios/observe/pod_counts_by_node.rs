//! Incremental counts of pods by node and state, with their resource requests.
//!
//! Scanning 150,000 pods per query is too slow, so callers sum these counts instead.

use std::borrow::Cow;

use crate::api::pod::RestartPolicy;
use crate::api::pod_status::ContainerStatus;
use crate::api::{ObjectKey, Pod, PodPhase, Quantity, Str};
use crate::kernel::{OrderedSet, Shared, SharedMap, SortedMap};

/// The health of a pod, according to its status.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum PodHealth {
    /// Ready or completed successfully.
    Good,
    /// Starting or terminating.
    Starting,
    /// Not scheduled yet.
    Waiting,
    /// Failed, or blocked by a container error.
    Bad,
    /// The pod's phase is `Unknown`.
    Unknown,
}

/// A summary of a pod's status.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct PodState {
    /// The health category.
    pub health: PodHealth,
    /// The STATUS column of `kubectl get pods`.
    pub word: Cow<'static, str>,
    /// Whether the pod is in a terminal phase.
    pub ended: bool,
    /// Whether the Ready condition is true.
    pub ready: bool,
}

impl PodState {
    /// Derives the state from the pod's status.
    pub fn of(pod: &Pod) -> PodState {
        let ready = pod.is_ready();
        let (health, word) = health_and_status(pod, ready);
        PodState { health, word, ended: pod.is_terminal(), ready }
    }
}

fn health_and_status(pod: &Pod, ready: bool) -> (PodHealth, Cow<'static, str>) {
    if pod.metadata.is_terminating() {
        return (PodHealth::Starting, "Terminating".into());
    }
    let status = &pod.status;
    match status.phase {
        PodPhase::Succeeded => return (PodHealth::Good, "Completed".into()),
        PodPhase::Failed if status.reason.is_empty() => return (PodHealth::Bad, "Error".into()),
        PodPhase::Failed => return (PodHealth::Bad, status.reason.to_string().into()),
        PodPhase::Unknown => return (PodHealth::Unknown, "Unknown".into()),
        PodPhase::Pending | PodPhase::Running => {}
    }
    if pod.spec.node_name.is_empty() {
        return (PodHealth::Waiting, "Pending".into());
    }
    let containers = status.init_container_statuses.iter().chain(&status.container_statuses);
    if let Some(problem) = containers.filter_map(container_problem).next() {
        return problem;
    }
    if status.phase == PodPhase::Pending {
        // Containers have no status until a kubelet has seen the pod.
        let word =
            if status.container_statuses.is_empty() { "Pending" } else { "ContainerCreating" };
        return (PodHealth::Starting, word.into());
    }
    (if ready { PodHealth::Good } else { PodHealth::Starting }, "Running".into())
}

/// The pod status caused by a waiting or failed container.
fn container_problem(container: &ContainerStatus) -> Option<(PodHealth, Cow<'static, str>)> {
    if let Some(waiting) = &container.state.waiting {
        return Some(match waiting.reason.as_str() {
            "" | "ContainerCreating" => (PodHealth::Starting, "ContainerCreating".into()),
            "PodInitializing" => (PodHealth::Starting, "PodInitializing".into()),
            other => (PodHealth::Bad, other.to_owned().into()),
        });
    }
    let terminated =
        container.state.terminated.as_ref().filter(|terminated| terminated.exit_code != 0)?;
    Some((PodHealth::Bad, terminated.reason.to_string().into()))
}

/// The summed resource requests of a set of pods.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct RequestTotals {
    /// CPU in millicores.
    pub cpu: i64,
    /// Memory in bytes.
    pub memory: i64,
    /// The number of non-terminal pods.
    pub pods: i64,
}

impl RequestTotals {
    /// The requests of one pod; zero if it is terminal.
    pub fn of(pod: &Pod) -> RequestTotals {
        if pod.is_terminal() {
            return RequestTotals::default();
        }
        RequestTotals {
            cpu: effective_request(pod, "cpu"),
            memory: effective_request(pod, "memory"),
            pods: 1,
        }
    }

    /// The sum of both totals.
    #[must_use]
    pub fn and(self, other: RequestTotals) -> RequestTotals {
        RequestTotals {
            cpu: self.cpu + other.cpu,
            memory: self.memory + other.memory,
            pods: self.pods + other.pods,
        }
    }

    fn subtract_totals(self, other: RequestTotals) -> RequestTotals {
        let negated = RequestTotals { cpu: -other.cpu, memory: -other.memory, pods: -other.pods };
        self.and(negated)
    }
}

/// The larger of the sum over containers and sidecars and the largest init container request, plus overhead.
///
/// Simplified: earlier sidecars are not added to an init container's request.
fn effective_request(pod: &Pod, name: &str) -> i64 {
    let value = if name == "cpu" { Quantity::milli_value } else { Quantity::value };
    let amount =
        |container: &crate::api::Container| container.resources.requests.get(name).map_or(0, value);
    let is_sidecar = |container: &&crate::api::Container| {
        container.restart_policy == Some(RestartPolicy::Always)
    };
    let init = &pod.spec.init_containers;
    let regular: i64 = pod.spec.containers.iter().map(amount).sum();
    let sidecars: i64 = init.iter().filter(is_sidecar).map(amount).sum();
    let max_init =
        init.iter().filter(|container| !is_sidecar(container)).map(amount).max().unwrap_or(0);
    (regular + sidecars).max(max_init) + pod.spec.overhead.get(name).map_or(0, value)
}

/// The pods on one node that have the same state.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PodStateGroup {
    /// The state that the pods share.
    pub state: PodState,
    /// The number of pods.
    pub pods: usize,
    /// The pods' total requests.
    pub asked: RequestTotals,
}

impl PodStateGroup {
    /// The total requests of all the groups.
    pub fn asked(groups: &[PodStateGroup]) -> RequestTotals {
        groups.iter().map(|group| group.asked).fold(RequestTotals::default(), RequestTotals::and)
    }
}

/// Pod counts by node and state. Nodes without pods have no entry; unscheduled pods are under the empty name.
#[derive(Clone, Debug, Default)]
pub struct PodCountsByNode {
    nodes: SharedMap<Str, NodePods>,
    names: SortedMap<Str, ()>,
}

#[derive(Clone, Debug, Default)]
struct NodePods {
    /// The node's pod groups, sorted by pod state.
    groups: Vec<PodStateGroup>,
    keys: Shared<OrderedSet<ObjectKey>>,
}

impl PodCountsByNode {
    /// Updates the counts for a created, updated or deleted pod.
    pub(super) fn apply_pod_change(&mut self, old: Option<&Pod>, new: Option<&Pod>) {
        let moved = match (old, new) {
            (Some(old), Some(new)) => old.spec.node_name != new.spec.node_name,
            (Some(_), None) | (None, Some(_)) => true,
            (None, None) => false,
        };
        let before = old.map(|pod| (PodState::of(pod), RequestTotals::of(pod)));
        let same_requests = |new: &Pod| {
            old.is_some_and(|old| old.spec.is(&new.spec) && old.is_terminal() == new.is_terminal())
        };
        let after = new.map(|pod| {
            let cached = before.as_ref().filter(|_| same_requests(pod));
            (
                PodState::of(pod),
                cached.map_or_else(|| RequestTotals::of(pod), |(_, requests)| *requests),
            )
        });
        if !moved && before == after {
            return;
        }
        let key = |pod: &Pod| moved.then(|| pod.metadata.key());
        if let (Some(pod), Some(before)) = (old, before) {
            self.remove_pod_from_group(&pod.spec.node_name, &before, key(pod));
        }
        if let (Some(pod), Some(after)) = (new, after) {
            self.add_pod(&pod.spec.node_name, after, key(pod));
        }
    }

    /// Adds a pod to a group. If the pod is new on the node, `added` contains the pod's key.
    fn add_pod(
        &mut self,
        node: &Str,
        (state, requests): (PodState, RequestTotals),
        added: Option<ObjectKey>,
    ) {
        let entry = self.nodes.get_or_default(node);
        if entry.groups.is_empty() && entry.keys.is_empty() {
            self.names.add(node.clone(), ());
        }
        if let Some(key) = added {
            entry.keys.insert(key);
        }
        match entry.groups.binary_search_by(|group| group.state.cmp(&state)) {
            Ok(index) => {
                let group = &mut entry.groups[index];
                group.pods += 1;
                group.asked = group.asked.and(requests);
            }
            Err(index) => {
                entry.groups.insert(index, PodStateGroup { state, pods: 1, asked: requests })
            }
        }
    }

    /// Removes a pod from a group. `removed` is its key if it has left the node.
    fn remove_pod_from_group(
        &mut self,
        node: &Str,
        (state, requests): &(PodState, RequestTotals),
        removed: Option<ObjectKey>,
    ) {
        let Some(entry) = self.nodes.get_mut(node) else { return };
        if let Some(key) = removed {
            entry.keys.remove(&key);
        }
        let Ok(index) = entry.groups.binary_search_by(|group| group.state.cmp(state)) else {
            return;
        };
        let group = &mut entry.groups[index];
        group.pods -= 1;
        group.asked = group.asked.subtract_totals(*requests);
        if group.pods == 0 {
            entry.groups.remove(index);
        }
        // If only a pod's state changed, its key stays in the index and the pod is added back immediately.
        if entry.groups.is_empty() && entry.keys.is_empty() {
            self.nodes.remove(node);
            self.names.remove(node);
        }
    }

    /// The nodes that have pods, sorted by name, each with its groups sorted by state.
    pub fn nodes(&self) -> impl Iterator<Item = (&Str, &[PodStateGroup])> {
        self.names.keys().map(|node| (node, self.on(node)))
    }

    /// The pod groups of one node, sorted by state.
    pub fn on(&self, node: &str) -> &[PodStateGroup] {
        self.nodes.get(node).map_or(&[], |entry| entry.groups.as_slice())
    }

    /// The sorted keys of a node's pods. An empty name selects unscheduled pods.
    pub fn keys_on(&self, node: &Str) -> impl Iterator<Item = &ObjectKey> {
        self.nodes.get(node).into_iter().flat_map(|entry| entry.keys.iter())
    }
}

#[cfg(test)]
mod tests {
    use crate::kernel::OrderedMap;

    use proptest::prelude::*;

    use super::*;
    use crate::api::pod_status::ContainerStateWaiting;
    use crate::api::{Condition, ConditionStatus, Container, Time, well_known_constants};
    use crate::kernel::SimTime;

    const PHASES: [PodPhase; 5] = [
        PodPhase::Pending,
        PodPhase::Running,
        PodPhase::Succeeded,
        PodPhase::Failed,
        PodPhase::Unknown,
    ];

    /// Builds one of a few pod variants.
    fn make_pod(name: u8, (node, phase, variant): (u8, usize, u8)) -> Pod {
        let mut pod = Pod::default();
        pod.metadata.name = format!("pod-{name}").into();
        if node > 0 {
            pod.spec.node_name = format!("node-{node}").into();
        }
        pod.status.phase = PHASES[phase];
        match variant {
            0 => pod.metadata.deletion_timestamp = Some(Time(SimTime::ZERO)),
            1 => pod.status.reason = "Evicted".into(),
            2 => pod.status.container_statuses = vec![waiting_status("CrashLoopBackOff")].into(),
            3 => pod.status.container_statuses = vec![waiting_status("")].into(),
            _ => {
                let ready = Condition {
                    kind: well_known_constants::READY,
                    status: ConditionStatus::True,
                    last_transition_time: None,
                    last_heartbeat_time: None,
                    reason: Str::default(),
                    message: Str::default(),
                };
                pod.status.conditions.set(ready, Time(SimTime::ZERO));
            }
        }
        let mut container = Container::default();
        let cpu = Quantity::from_milli(i64::from(name % 3));
        container.resources.requests.insert(well_known_constants::CPU, cpu);
        pod.spec.containers = vec![container].into();
        pod
    }

    fn waiting_status(reason: &'static str) -> ContainerStatus {
        let mut status = ContainerStatus::default();
        let waiting = ContainerStateWaiting { reason: reason.into(), ..Default::default() };
        status.state.waiting = Some(waiting);
        status
    }

    type CountTable = OrderedMap<(Str, PodState), (usize, [i64; 3])>;

    fn incremental_counts(tally: &PodCountsByNode) -> CountTable {
        let mut counts = CountTable::new();
        for (node, groups) in tally.nodes() {
            assert!(!groups.is_empty(), "a node without pods has no entry");
            for PodStateGroup { state, pods, asked: requests } in groups {
                let sums = (*pods, [requests.cpu, requests.memory, requests.pods]);
                counts.insert((node.clone(), state.clone()), sums);
            }
        }
        counts
    }

    fn count_from_scratch(pods: &OrderedMap<u8, Pod>) -> CountTable {
        let mut counts = CountTable::new();
        for pod in pods.values() {
            let key = (pod.spec.node_name.clone(), PodState::of(pod));
            let (count, sum) = counts.entry(key).or_default();
            let requests = RequestTotals::of(pod);
            *count += 1;
            *sum = [sum[0] + requests.cpu, sum[1] + requests.memory, sum[2] + requests.pods];
        }
        counts
    }

    proptest! {
        #[test]
        fn incremental_counts_match_a_full_recount(
            steps in prop::collection::vec((0..40u8, 0..3u8, (0..4u8, 0..5usize, 0..6u8)), 0..300),
        ) {
            let (mut tally, mut pods) = (PodCountsByNode::default(), OrderedMap::new());
            for (name, op, variant) in steps {
                let new = (op > 0).then(|| make_pod(name, variant));
                let old = match &new {
                    Some(new) => pods.insert(name, new.clone()),
                    None => pods.remove(&name),
                };
                tally.apply_pod_change(old.as_ref(), new.as_ref());
            }
            prop_assert_eq!(incremental_counts(&tally), count_from_scratch(&pods));
            for node in ["", "node-1", "node-2", "node-3"] {
                let on_node = pods.values().filter(|pod| pod.spec.node_name == node);
                let mut expected: Vec<ObjectKey> = on_node.map(|pod| pod.metadata.key()).collect();
                expected.sort();
                let keys: Vec<ObjectKey> = tally.keys_on(&node.into()).cloned().collect();
                prop_assert_eq!(keys, expected);
            }
        }
    }
}
