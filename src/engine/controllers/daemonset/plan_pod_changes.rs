//! Plans the pods to create and delete, in steady state and in a rolling update.
//!
//! Source: kubernetes/kubernetes:pkg/controller/daemon/daemon_controller.go (`podsShouldBeOnNode`,
//! `updateDaemonSetStatus`) and update.go (`rollingUpdate`).

use std::sync::Arc;

use crate::api::daemon_set::{DaemonSetStatus, RollingUpdateDaemonSet};
use crate::api::stateful_set::UpdateStrategyType;
use crate::api::{DaemonSet, IntOrString, Node, Pod, PodPhase, Str, Time};

use super::super::controller_revisions::LABEL_REVISION;
use super::super::replicaset::status::is_available;
use super::node_eligibility::{Eligibility, Verdict, target_node};
use super::per_node_status::{Counts, Standing};

/// The pod of the present template, and the one of an older.
type NewAndOld = (Option<Arc<Pod>>, Option<Arc<Pod>>);

/// A pod, and the node that it is on or meant for.
type Placed<'a> = (&'a Str, &'a Arc<Pod>);

/// What is known of a DaemonSet, its nodes and its pods at one moment.
#[derive(Debug)]
pub struct Survey<'a> {
    set: &'a DaemonSet,
    /// The hash of the present revision.
    hash: Str,
    now: Time,
    /// Each node, and whether it suits.
    nodes: Vec<(&'a Arc<Node>, Verdict)>,
    /// The pods, by the nodes that they are on or meant for, and by age.
    pods: Vec<Placed<'a>>,
}

/// Pods to make and to delete.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Changes {
    /// The nodes that get a pod.
    pub create: Vec<Str>,
    /// Pods that go.
    pub delete: Vec<Arc<Pod>>,
    /// Pods among them that have ended by themselves, in the order of their nodes.
    pub ended: Vec<Arc<Pod>>,
}

impl Changes {
    /// The same by names: two views of one pod may differ in what does not matter here.
    pub(super) fn names(&self) -> [Vec<Str>; 3] {
        let names = |pods: &[Arc<Pod>]| pods.iter().map(|pod| pod.metadata.name.clone()).collect();
        [self.create.clone(), names(&self.delete), names(&self.ended)]
    }
}

impl<'a> Survey<'a> {
    /// Looks at every node once.
    pub fn new(
        set: &'a DaemonSet,
        hash: Str,
        nodes: impl Iterator<Item = &'a Arc<Node>>,
        pods: impl Iterator<Item = &'a Arc<Pod>>,
        now: Time,
    ) -> Self {
        let eligibility = Eligibility::of(&set.spec.template.spec);
        let nodes = nodes.map(|node| (node, eligibility.verdict(node))).collect();
        // A pod that ended and is marked only waits for its finalizers.
        let counts = |pod: &&Arc<Pod>| !(pod.is_terminal() && pod.metadata.is_terminating());
        let placed = |pod: &'a Arc<Pod>| target_node(pod).map(|node| (node, pod));
        let mut pods: Vec<_> = pods.filter(counts).filter_map(placed).collect();
        pods.sort_unstable_by(|(node_a, a), (node_b, b)| {
            let age = |pod: &Pod| (pod.spec.node_name.is_empty(), pod.metadata.creation_timestamp);
            let by_age = || age(a).cmp(&age(b)).then_with(|| a.metadata.name.cmp(&b.metadata.name));
            node_a.cmp(node_b).then_with(by_age)
        });
        Survey { set, hash, now, nodes, pods }
    }

    fn on(&self, node: &Str) -> &[Placed<'a>] {
        let first = self.pods.partition_point(|(of, _)| *of < node);
        let count = self.pods[first..].iter().take_while(|(of, _)| *of == node).count();
        &self.pods[first..first + count]
    }

    /// Each node by name, whether it suits, and its pods. Nodes and pods stand in the same order.
    fn each_node(&self) -> impl Iterator<Item = (&'a Str, Verdict, &[Placed<'a>])> {
        let mut rest = self.pods.as_slice();
        self.nodes.iter().map(move |&(node, verdict)| {
            let name = &node.metadata.name;
            rest = &rest[rest.iter().take_while(|(of, _)| *of < name).count()..];
            let (own, later) = rest.split_at(rest.iter().take_while(|(of, _)| *of == name).count());
            rest = later;
            (name, verdict, own)
        })
    }

    fn is_new(&self, pod: &Pod) -> bool {
        pod.metadata.labels.get(&LABEL_REVISION) == Some(&self.hash)
    }

    fn is_available(&self, pod: &Pod) -> bool {
        is_available(pod, self.set.spec.min_ready_seconds, self.now)
    }

    /// How many pods may be too many and how many may be missing during an update.
    fn bounds(&self) -> (usize, usize) {
        let wanted = self.nodes.iter().filter(|(_, verdict)| verdict.run).count();
        self.bounds_of(i32::try_from(wanted).unwrap_or(i32::MAX))
    }

    /// The same for a number of nodes.
    fn bounds_of(&self, wanted: i32) -> (usize, usize) {
        let defaults = RollingUpdateDaemonSet::default();
        let strategy = &self.set.spec.update_strategy;
        let bounds = strategy.rolling_update.as_ref().unwrap_or(&defaults);
        let of = |part: &IntOrString| {
            usize::try_from(part.scaled(wanted, true).unwrap_or(0)).unwrap_or(0)
        };
        let (surge, unavailable) = (of(&bounds.max_surge), of(&bounds.max_unavailable));
        (surge, if surge == 0 && unavailable == 0 { 1 } else { unavailable })
    }

    /// Whether new pods run beside old ones during an update, however many nodes there are.
    /// Source: kubernetes/kubernetes:pkg/controller/daemon/util/daemonset_util.go `AllowsSurge`.
    fn surges(&self) -> bool {
        self.set.spec.update_strategy.kind == UpdateStrategyType::RollingUpdate
            && self.bounds_of(1).0 > 0
    }

    /// One pod on every node that suits, none on others.
    #[must_use]
    pub fn manage(&self) -> Changes {
        let mut changes = Changes::default();
        let surges = self.surges();
        for (name, verdict, pods) in self.each_node() {
            if verdict.run && pods.is_empty() {
                changes.create.push(name.clone());
            } else if verdict.keep {
                self.keep(name, (pods, verdict.run && surges, surges), &mut changes);
            } else {
                let stays = |pod: &Pod| !pod.metadata.is_terminating();
                let own = pods.iter().map(|(_, pod)| *pod);
                changes.delete.extend(own.filter(|pod| stays(pod)).cloned());
            }
        }
        // Nobody else would delete a pod that waits for a node that is gone.
        let is_known = |name: &Str| {
            self.nodes.binary_search_by(|(node, _)| node.metadata.name.cmp(name)).is_ok()
        };
        let lost = self.pods.iter().filter(|(_, pod)| pod.spec.node_name.is_empty());
        let lost = lost.filter(|(node, _)| !is_known(node));
        changes.delete.extend(lost.map(|(_, pod)| Arc::clone(pod)));
        changes
    }

    /// The pods of a node where one may be: ended ones go, and all but one (or two, in a surge).
    fn keep(
        &self,
        node: &Str,
        (pods, refills, surges): (&[Placed<'a>], bool, bool),
        changes: &mut Changes,
    ) {
        if matches!(pods, [(_, only)] if !only.is_terminal() && !only.metadata.is_terminating()) {
            return;
        }
        let live = pods.iter().map(|(_, pod)| *pod).filter(|pod| !pod.metadata.is_terminating());
        let (ended, running): (Vec<_>, Vec<_>) = live.partition(|pod| pod.is_terminal());
        changes.ended.extend(ended.into_iter().cloned());
        if !surges {
            changes.delete.extend(running.into_iter().skip(1).cloned());
            return;
        }
        if running.len() <= 1 {
            changes.create.extend((running.is_empty() && refills).then(|| node.clone()));
            return;
        }
        let (new, old): (Vec<_>, Vec<_>) = running.into_iter().partition(|pod| self.is_new(pod));
        let too_many = new.iter().skip(1).chain(old.iter().skip(1));
        changes.delete.extend(too_many.map(|pod| Arc::clone(pod)));
        if let (Some(new), Some(old)) = (new.first(), old.first())
            && (!old.is_ready() || self.is_available(new))
        {
            changes.delete.push(Arc::clone(old));
        }
    }

    /// The one new and the one old pod of a node; none when there are more.
    fn pair(&self, pods: &[Placed<'a>]) -> Option<NewAndOld> {
        let (mut new, mut old) = (None, None);
        for (_, pod) in pods.iter().filter(|(_, pod)| !pod.metadata.is_terminating()) {
            let place = if self.is_new(pod) { &mut new } else { &mut old };
            if place.replace(Arc::clone(pod)).is_some() {
                return None;
            }
        }
        Some((new, old))
    }

    /// Every node that has a pod or should have one, in the order of names; whether it should.
    fn places(&self) -> Vec<(Str, bool)> {
        let wanted = self.nodes.iter().filter(|(_, verdict)| verdict.run);
        let wanted = wanted.map(|(node, _)| (node.metadata.name.clone(), true));
        let mut places: Vec<(Str, bool)> = wanted.collect();
        places.extend(self.pods.iter().map(|(node, _)| (Str::clone(node), false)));
        places.sort_by(|(a, run_a), (b, run_b)| a.cmp(b).then_with(|| run_b.cmp(run_a)));
        places.dedup_by(|(a, _), (b, _)| a == b);
        places
    }

    /// The next step of a rolling update.
    #[must_use]
    pub fn update(&self) -> Changes {
        if self.pods.iter().all(|(_, pod)| self.is_new(pod)) {
            return Changes::default();
        }
        match self.bounds() {
            (0, most) => self.replace(most),
            (surge, _) => self.surge(surge),
        }
    }

    /// Deletes old pods; the standing order makes new ones.
    fn replace(&self, most: usize) -> Changes {
        let (mut missing, mut down, mut up) = (0usize, Vec::new(), Vec::new());
        for (node, _) in self.places() {
            match self.pair(self.on(&node)) {
                Some((Some(new), None)) => missing += usize::from(!self.is_available(&new)),
                Some((None, Some(old))) if self.is_available(&old) => up.push(old),
                Some((None, Some(old))) => {
                    // It is missing anyway.
                    down.push(old);
                    missing += 1;
                }
                Some((None, None) | (Some(_), Some(_))) | None => missing += 1,
            }
        }
        let room = most.saturating_sub(missing);
        down.extend(up.into_iter().take(room));
        Changes { delete: down, ..Changes::default() }
    }

    /// Makes new pods beside old ones, and deletes those whose successor is available.
    fn surge(&self, most: usize) -> Changes {
        let (mut changes, mut unwanted) = (Changes::default(), Vec::new());
        let (mut beside, mut available, mut candidates) = (0usize, 0usize, Vec::new());
        let mut wanted = 0usize;
        for (node, run) in self.places() {
            wanted += usize::from(run);
            let Some((new, old)) = self.pair(self.on(&node)) else {
                beside += 1;
                continue;
            };
            let serves = old.as_ref().or(new.as_ref()).is_some_and(|pod| self.is_available(pod));
            available += usize::from(serves);
            match (new, old) {
                (_, None) => {}
                (None, Some(old)) if !run && serves => unwanted.push(old),
                (None, Some(old)) if !run => changes.delete.push(old),
                (None, Some(_)) if !serves => changes.create.push(node),
                (None, Some(_)) => candidates.push(node),
                (Some(new), Some(_)) if !self.is_available(&new) => beside += 1,
                (Some(_), Some(old)) => changes.delete.push(old),
            }
        }
        // Nodes that no longer suit keep their pod until others serve in its place.
        let spare = available.saturating_sub(wanted);
        changes.delete.extend(unwanted.into_iter().take(spare));
        changes.create.extend(candidates.into_iter().take(most.saturating_sub(beside)));
        changes
    }

    /// The counts; those of a generation that was not acted on yet keep the old number.
    #[must_use]
    pub fn status(&self, collisions: i32, acted: bool) -> DaemonSetStatus {
        let mut sum = Counts::default();
        for (_, verdict, pods) in self.each_node() {
            sum.replace(Counts::default(), self.counts(verdict, pods));
        }
        sum.status(self.set, collisions, acted)
    }

    /// What one node adds to the status: of its pods the oldest counts.
    fn counts(&self, verdict: Verdict, pods: &[Placed<'a>]) -> Counts {
        let Some((_, pod)) = pods.first() else {
            return Counts { desired: i32::from(verdict.run), ..Counts::default() };
        };
        if !verdict.run {
            return Counts { misscheduled: 1, ..Counts::default() };
        }
        Counts {
            desired: 1,
            current: 1,
            ready: i32::from(pod.is_ready()),
            available: i32::from(self.is_available(pod)),
            updated: i32::from(self.is_new(pod)),
            misscheduled: 0,
        }
    }

    /// How things stand under the name of a node.
    pub(super) fn standing(&self, name: &Str) -> Standing {
        let place = self.nodes.binary_search_by(|(node, _)| node.metadata.name.cmp(name));
        let (verdict, pods) = (place.ok().map(|place| self.nodes[place].1), self.on(name));
        let is_settled = match pods {
            [] => verdict.is_none_or(|own| !own.run),
            [(_, only)] => {
                verdict.is_some_and(|own| own.keep)
                    && !only.is_terminal()
                    && !only.metadata.is_terminating()
            }
            _ => false,
        };
        Standing {
            counts: verdict.map(|own| self.counts(own, pods)).unwrap_or_default(),
            is_unsettled: !is_settled,
            is_outdated: pods.iter().any(|(_, pod)| !self.is_new(pod)),
            waits: pods.iter().any(|(_, pod)| pod.is_ready() && !self.is_available(pod)),
        }
    }
}

/// Whether a pod ended badly.
#[must_use]
pub fn has_failed(pod: &Pod) -> bool {
    pod.status.phase == PodPhase::Failed
}
