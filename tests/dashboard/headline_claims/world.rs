//! What the predicates may read: the processes, etcd's objects, the containers and the request counters.

use prova_api::{Kind, Object, ObjectKey, Pod, Resource as _};
use prova_cluster::ActorRole;
use prova_kernel::{ActorState, KernelNote, SimTime, Slot, Span};
use prova_node::runtime::PodActivity;
use prova_observe::{FactKind, Observation};
use prova_runner::Run;
use prova_wire::Note;
use regex_lite::Captures;
use serde_json::Value;

pub(super) struct World<'a> {
    pub(super) run: &'a Run,
    /// The whole headline, for a sentence whose subject another sentence names.
    pub(super) text: &'a str,
}

pub(super) fn number(captures: &Captures<'_>, group: usize) -> u64 {
    captures[group].parse().expect("a number")
}

impl World<'_> {
    pub(super) fn seen(&self) -> &Observation {
        self.run.seen().expect("an observation")
    }

    /// Checks a prediction on a copy of the run. A fault that begins or ends meanwhile makes it void.
    pub(super) fn after(&self, span: Span, holds: impl Fn(&World<'_>) -> bool) -> bool {
        let mut run = self.run.clone();
        run.play_on(span);
        let later = World { run: &run, text: self.text };
        let mut facts = later.seen().facts.iter().skip(self.seen().facts.len());
        facts.any(|(_, fact)| matches!(fact.what, FactKind::Noted(Note::Fault { .. })))
            || holds(&later)
    }

    /// The stored objects of a kind outside kube-system.
    pub(super) fn stored(&self, kind: Kind) -> Vec<Object> {
        let mut objects = self.run.sim().world().stored(kind);
        objects.retain(|object| object.meta().namespace != "kube-system");
        objects
    }

    /// An object as JSON, or null.
    pub(super) fn json(&self, kind: Kind, name: &str) -> Value {
        let key = ObjectKey::new(if kind == Kind::Node { "" } else { "default" }, name);
        self.run.sim().world().find(kind, &key).map(|object| object.to_json()).unwrap_or_default()
    }

    /// The stored pods that have not ended and that satisfy `filter`.
    pub(super) fn pods(&self, filter: impl Fn(&Pod) -> bool) -> Vec<Pod> {
        let objects = self.stored(Kind::Pod);
        let pods = objects.iter().filter_map(Pod::of).map(|pod| (**pod).clone());
        pods.filter(|pod| !pod.is_terminal() && filter(pod)).collect()
    }

    pub(super) fn pods_of(&self, workload: &str) -> Vec<Pod> {
        self.pods(|pod| pod.metadata.name.starts_with(&format!("{workload}-")))
    }

    /// What a pod's containers really do.
    pub(super) fn activity(&self, pod: &Pod) -> PodActivity {
        let node = &pod.spec.node_name;
        let aboard = self.run.sim().world().aboard(node, self.run.now()).into_iter();
        let mut aboard = aboard.filter(|_| self.machine(node) == ActorState::Running);
        let found = aboard.find(|(other, _)| other.metadata.uid == pod.metadata.uid);
        found.map_or(PodActivity::Rests, |(_, activity)| activity)
    }

    pub(super) fn responds(&self, pod: &Pod) -> bool {
        matches!(self.activity(pod), PodActivity::Works(_) | PodActivity::Lags)
    }

    pub(super) fn machine(&self, name: &str) -> ActorState {
        self.run.sim().state(self.run.sim().world().runtime_of(name).expect(name))
    }

    /// The names of the worker nodes that have a Node object.
    pub(super) fn workers(&self) -> Vec<String> {
        let names = self.run.plan().cluster.nodes.iter().map(|node| node.name.clone());
        names.filter(|name| !self.json(Kind::Node, name).is_null()).collect()
    }

    pub(super) fn stopped_workers(&self) -> Vec<String> {
        let workers = self.workers().into_iter();
        workers.filter(|name| self.machine(name) != ActorState::Running).collect()
    }

    /// Since when a node has not been ready, or `None` if it is ready.
    pub(super) fn not_ready_since(&self, name: &str) -> Option<SimTime> {
        let found = self.run.sim().world().find(Kind::Node, &ObjectKey::new("", name));
        let Object::Node(node) = found? else { return None };
        let ready = node.status.conditions.get("Ready")?;
        (ready.status != prova_api::ConditionStatus::True).then_some(ready.last_transition_time?.0)
    }

    pub(super) fn crashed_at(&self, name: &str) -> Option<SimTime> {
        let crash = KernelNote::Crashed(self.run.sim().world().runtime_of(name)?);
        let facts = self.seen().facts.iter().map(|(_, fact)| fact);
        let crashes = facts.filter(
            |fact| matches!(fact.what, FactKind::Noted(Note::Kernel(note)) if note == crash),
        );
        crashes.map(|fact| fact.at).last()
    }

    pub(super) fn is_running(&self, slot: Slot) -> bool {
        self.run.sim().state(slot) == ActorState::Running
    }

    /// How many of the first `count` processes with a role run.
    pub(super) fn running(&self, role: fn(u32) -> ActorRole, count: u32) -> u64 {
        let slots = (0..count).map(|number| self.seen().directory.slot(role(number)));
        slots.filter(|slot| self.is_running(*slot)).count() as u64
    }

    pub(super) fn lost_within(&self, span: Span) -> bool {
        let mut losses =
            self.seen().metrics.clients.values().filter_map(|counts| counts.lost_between);
        losses.any(|(_, last)| self.run.now().since(last) <= span)
    }

    /// The requests of a client, or of all, that are served and lost between now and `later`.
    pub(super) fn requests_until(&self, later: &World<'_>, client: Option<&str>) -> (u64, u64) {
        let count = |world: &World<'_>| world.seen().metrics.requests_of(client);
        (count(later).0 - count(self).0, count(later).1 - count(self).1)
    }
}
