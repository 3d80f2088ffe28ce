//! The availability of each workload in a run: the periods with fewer working pods than desired.
//!
//! A pod counts while it is Ready and its machine runs. Kubernetes learns of a dead machine much
//! later than its customers do, and it is their loss that is told here.

use crate::api::Kind;
use crate::api::Object;
use crate::api::ObjectKey;
use crate::api::Str;
use crate::api::well_known_constants;
use crate::cluster::Role as Seat;
use crate::dashboard::picture::Gap;
use crate::kernel::{KernelNote, OrderedMap, OrderedSet, SimTime, Slot};
use crate::observe::{Change, Observation, What};
use crate::wire::Note;

/// A workload, by its kind and name.
type Crew = (Kind, ObjectKey);

/// What is known of a workload while its story is gone through.
#[derive(Default)]
struct Count {
    wanted: usize,
    works: usize,
    open: Option<Gap>,
    fate: Fate,
}

/// What became of a workload.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Fate {
    /// From when it was wanted until it first had all its pods: coming up is no loss by itself.
    pub(super) start: Option<Gap>,
    /// When it was short of pods later.
    pub(super) gaps: Vec<Gap>,
}

/// A pod as its customers find it.
#[derive(Clone)]
struct Hand {
    crew: Crew,
    node: Str,
    ready: bool,
    /// It went down with its machine, whatever is still told of it.
    fell: bool,
}

/// A story that is gone through fact by fact.
#[derive(Default)]
struct Story {
    crews: OrderedMap<Crew, Count>,
    pods: OrderedMap<ObjectKey, Hand>,
    /// The workload above each ReplicaSet.
    above: OrderedMap<ObjectKey, ObjectKey>,
    silent: OrderedSet<Str>,
}

/// Every workload with what became of it.
pub(super) fn fates(seen: &Observation) -> OrderedMap<ObjectKey, Fate> {
    let mut story = Story::default();
    for (_, fact) in seen.facts.iter() {
        let touched = match &fact.what {
            What::Changed(change) => story.change(change),
            What::Noted(Note::Kernel(note)) => {
                let machine = |slot: Slot| {
                    let is_machine = matches!(seen.directory.role(slot), Some(Seat::Runtime(_)));
                    let machine = seen.directory.machine_of(slot).filter(|_| is_machine)?;
                    Some(machine.name.clone())
                };
                story.strike(*note, machine)
            }
            What::Noted(_) => continue,
        };
        touched.iter().for_each(|crew| story.look(crew, fact.at));
    }
    let told = story.crews.into_iter().map(|((_, key), Count { open, mut fate, .. })| {
        fate.gaps.extend(open);
        (key, fate)
    });
    told.collect()
}

impl Story {
    /// An object changed; gives the workloads that this may have harmed or healed.
    fn change(&mut self, change: &Change) -> Vec<Crew> {
        if change.key.namespace == well_known_constants::NS_KUBE_SYSTEM {
            return Vec::new();
        }
        let count = |number: i32| usize::try_from(number).unwrap_or(0);
        let crew = (change.kind, change.key.clone());
        let wanted = match &change.new {
            Some(Object::Deployment(it)) => count(it.spec.replicas),
            Some(Object::StatefulSet(it)) => count(it.spec.replicas),
            Some(Object::ReplicationController(it)) => count(it.spec.replicas),
            Some(Object::DaemonSet(it)) => count(it.status.desired_number_scheduled),
            Some(Object::ReplicaSet(it)) => match it.metadata.controller() {
                Some(owner) => {
                    let above = ObjectKey::new(change.key.namespace.clone(), owner.name.clone());
                    self.above.insert(change.key.clone(), above);
                    return Vec::new();
                }
                None => count(it.spec.replicas),
            },
            None if self.crews.contains_key(&crew) => 0,
            Some(_) | None if change.kind == Kind::Pod => return self.pod(change),
            Some(_) | None => return Vec::new(),
        };
        self.crews.entry(crew.clone()).or_default().wanted = wanted;
        vec![crew]
    }

    fn pod(&mut self, change: &Change) -> Vec<Crew> {
        let Some(Object::Pod(pod)) = change.either() else { return Vec::new() };
        let Some(owner) = pod.metadata.controller() else { return Vec::new() };
        let key = ObjectKey::new(change.key.namespace.clone(), owner.name.clone());
        let crew = match (owner.kind, self.above.get(&key)) {
            (Kind::ReplicaSet, Some(above)) => (Kind::Deployment, above.clone()),
            (kind, _) => (kind, key),
        };
        let node = pod.spec.node_name.clone();
        let before = self.leave(&change.key);
        if change.new.is_some() {
            let ready = pod.is_ready() && !pod.is_terminal() && !pod.metadata.is_terminating();
            // What a machine tells after its fall is new.
            let fell = before.is_some_and(|hand| hand.fell) && self.silent.contains(&node);
            let hand = Hand { crew: crew.clone(), node, ready, fell };
            self.join(change.key.clone(), hand);
        }
        vec![crew]
    }

    fn works(&self, hand: &Hand) -> bool {
        hand.ready && !hand.fell && !self.silent.contains(&hand.node)
    }

    fn leave(&mut self, key: &ObjectKey) -> Option<Hand> {
        let hand = self.pods.remove(key)?;
        if self.works(&hand) {
            let count = self.crews.entry(hand.crew.clone()).or_default();
            count.works = count.works.saturating_sub(1);
        }
        Some(hand)
    }

    fn join(&mut self, key: ObjectKey, hand: Hand) {
        if self.works(&hand) {
            self.crews.entry(hand.crew.clone()).or_default().works += 1;
        }
        self.pods.insert(key, hand);
    }

    /// The engine did something to a process; only whole machines matter.
    fn strike(&mut self, note: KernelNote, machine: impl Fn(Slot) -> Option<Str>) -> Vec<Crew> {
        let (slot, silent, falls) = match note {
            KernelNote::Crashed(slot) => (slot, true, true),
            KernelNote::Paused(slot) => (slot, true, false),
            KernelNote::Restarted(slot) | KernelNote::Resumed(slot) => (slot, false, false),
            KernelNote::Lost { .. } | KernelNote::Held { .. } => return Vec::new(),
        };
        let Some(name) = machine(slot) else { return Vec::new() };
        let here = self.pods.iter().filter(|(_, hand)| hand.node == name);
        let here: Vec<ObjectKey> = here.map(|(key, _)| key.clone()).collect();
        let hands: Vec<(ObjectKey, Hand)> =
            here.into_iter().filter_map(|key| Some((key.clone(), self.leave(&key)?))).collect();
        if silent {
            self.silent.insert(name);
        } else {
            self.silent.remove(&name);
        }
        let mut touched = Vec::new();
        for (key, hand) in hands {
            touched.push(hand.crew.clone());
            self.join(key, Hand { fell: hand.fell || falls, ..hand });
        }
        touched
    }

    /// Whether a workload has what it wants at a moment.
    fn look(&mut self, crew: &Crew, at: SimTime) {
        let Some(count) = self.crews.get_mut(crew) else { return };
        let (works, wanted) = (count.works, count.wanted);
        let short = works < wanted;
        if count.fate.start.is_none_or(|start| start.until.is_none()) {
            let start = &mut count.fate.start;
            if wanted > 0 && start.is_none() {
                *start = Some(Gap { from: at, until: None, works, wanted });
            }
            if let Some(start) = start.as_mut().filter(|_| !short) {
                start.until = Some(at);
            }
            return;
        }
        match (short, &mut count.open) {
            (true, None) => count.open = Some(Gap { from: at, until: None, works, wanted }),
            (true, Some(gap)) => {
                (gap.works, gap.wanted) = (gap.works.min(works), gap.wanted.max(wanted));
            }
            (false, Some(gap)) => {
                let over = Gap { until: Some(at), ..*gap };
                count.open = None;
                // What is mended in the same moment nobody misses.
                count.fate.gaps.extend((over.from < at).then_some(over));
            }
            (false, None) => {}
        }
    }
}
