//! Notable facts with their causes.
//!
//! Facts are tied by [`CausalGraph`], from each cause to its consequences. They
//! are only what a person would tell: objects that changed in a way that matters, Events,
//! elections, faults, commands. What lies between two facts (messages, timers) is passed over by
//! inheritance: every delivery knows the nearest fact behind it.

mod cause_inference;
mod forgetting;

use crate::api::Kind;
use crate::api::Object;
use crate::api::ObjectKey;
use crate::api::Str;
use crate::api::service::SERVICE_NAME_LABEL;
use crate::cluster::Directory;
use crate::kernel::Event;
use crate::kernel::EventId;
use crate::kernel::NoteRecord;
use crate::kernel::SharedMap;
use crate::kernel::SimTime;
use crate::kernel::Slot;
use crate::kernel::{Chunks, OrderedMap};
use crate::wire::Msg;
use crate::wire::Note;
use crate::wire::api::{ApiReply, CallId, WatchChange};
use crate::wire::etcd::Revision;

use super::active_faults::Harms;
use super::api_call_boundaries::{begun, ended};
use super::causal_graph::CausalGraph;
use super::committed_state::Change;
use super::notable_changes::{is_backstage, is_notable, matters, restarted};
use cause_inference::Story;
use forgetting::Forgetting;

/// The number of a fact.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct FactId(pub u32);

/// What happened.
#[derive(Clone, Debug)]
pub enum What {
    /// An object was created, changed or deleted.
    Changed(Box<Change>),
    /// A note of a component or of the plan.
    Noted(Note),
}

/// One fact.
#[derive(Clone, Debug)]
pub struct Fact {
    /// When.
    pub at: SimTime,
    /// While which event was handled.
    pub event: EventId,
    /// By whom.
    pub actor: Slot,
    /// What.
    pub what: What,
}

/// All notable facts of a run, with their causes.
#[derive(Clone, Debug, Default)]
pub struct Facts {
    /// What happens to single pods is left out.
    brief: bool,
    facts: Chunks<Fact, 64>,
    /// The facts after those, in a run that no longer keeps them all.
    forgetting: Option<Forgetting>,
    web: CausalGraph,
    /// The nearest fact behind each event, by the event's number; 0 for none, else fact + 1.
    behind: Chunks<u32, 512>,
    /// The same in a brief story, where only the few events have one that made a fact.
    behind_few: SharedMap<EventId, Option<FactId>>,
    /// The fact of a revision, in the same manner.
    revisions: Chunks<u32, 512>,
    /// Where the revisions of a restored etcd begin, and at which place of `revisions`.
    restored: (Revision, usize),
    /// The newest fact about each object.
    newest: SharedMap<(Kind, ObjectKey), FactId>,
    /// The fact before the newest, about each pod.
    earlier: SharedMap<ObjectKey, FactId>,
    /// The newest fact about the endpoints of each Service.
    endpoints: SharedMap<ObjectKey, FactId>,
    /// The newest decision on each pod.
    decided: SharedMap<ObjectKey, FactId>,
    /// What each open call was made for, by who called and the number of the call.
    asked: SharedMap<(Slot, CallId), FactId>,
    /// The commands of each moment, by the words in them.
    commands: SharedMap<(SimTime, Str), Vec<FactId>>,
    /// What a cloud did with its machines.
    machines: Vec<FactId>,
    /// The newest fault on each machine, by its name.
    faults: OrderedMap<Str, FactId>,
    /// The newest change of each metric that an adapter serves, by its name.
    metrics: OrderedMap<Str, FactId>,
    harms: Harms,
    /// The member of etcd that was elected last.
    elected: Option<Slot>,
}

impl Facts {
    /// No facts yet; a brief story leaves out what happens to single pods.
    #[must_use]
    pub fn new(brief: bool) -> Self {
        Facts { brief, ..Facts::default() }
    }

    /// How many facts there are.
    #[must_use]
    pub fn len(&self) -> usize {
        self.forgetting.as_ref().map_or(self.facts.len(), Forgetting::len)
    }

    /// Whether nothing notable has happened.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.len() == 0
    }

    /// One fact.
    #[must_use]
    pub fn get(&self, id: FactId) -> Option<&Fact> {
        self.facts.get(id.0 as usize).or_else(|| self.forgetting.as_ref()?.get(id))
    }

    /// All facts in the order in which they happened.
    pub fn iter(&self) -> impl Iterator<Item = (FactId, &Fact)> {
        let later = self.forgetting.iter().flat_map(Forgetting::iter);
        (0..).map(FactId).zip(self.facts.iter()).chain(later)
    }

    /// What caused a fact, the nearest cause first.
    pub fn causes(&self, id: FactId) -> impl Iterator<Item = FactId> {
        let mut causes: Vec<FactId> = self.web.causes(id).collect();
        causes.sort_unstable_by(|one, two| two.cmp(one));
        causes.into_iter()
    }

    /// What a fact caused.
    pub fn consequences(&self, id: FactId) -> impl Iterator<Item = FactId> {
        let mut consequences: Vec<FactId> = self.web.consequences(id).collect();
        consequences.sort_unstable();
        consequences.into_iter()
    }

    /// The newest fact about an object.
    #[must_use]
    pub fn newest(&self, kind: Kind, key: &ObjectKey) -> Option<FactId> {
        self.newest.get(&(kind, key.clone())).copied()
    }

    /// What a cloud did with its machines, the oldest first.
    pub(super) fn machines(&self) -> &[FactId] {
        &self.machines
    }

    /// The newest fault on a machine.
    #[must_use]
    pub fn fault_on(&self, machine: &str) -> Option<FactId> {
        self.faults.get(machine).copied()
    }

    /// The nearest fact behind an event.
    #[must_use]
    pub fn behind(&self, event: EventId) -> Option<FactId> {
        if event == EventId::NONE {
            return None; // what comes from outside has no cause on the stage
        }
        if self.brief {
            return self.behind_few.get(&event).copied().flatten();
        }
        stored(&self.behind, usize::try_from(event.0).ok()?)
    }

    fn of_revision(&self, revision: Revision) -> Option<FactId> {
        stored(&self.revisions, self.place_of(revision)?)
    }

    /// The place of a revision in `revisions`: a restored etcd may have left out a billion of them.
    fn place_of(&self, revision: Revision) -> Option<usize> {
        let (first, place) = self.restored;
        if first > 0 && revision >= first {
            return usize::try_from(revision - first).ok()?.checked_add(place);
        }
        usize::try_from(revision).ok()
    }

    /// A new etcd begins with the revision after this one. That is the newest to be told of all that it changes.
    pub(super) fn restored(
        &mut self,
        noted: &NoteRecord<Note>,
        revision: Revision,
        changes: &[Change],
    ) {
        let id = self.add(noted, What::Noted(noted.note.clone()));
        for change in changes.iter().filter(|own| own.kind != Kind::Event && matters(own)) {
            self.newest.insert((change.kind, change.key.clone()), id);
        }
        let known = self.revisions.len();
        let leaps = self.place_of(revision).is_none_or(|place| place > known);
        if leaps {
            self.restored = (revision, known);
        }
    }

    /// An event is about to be handled: it inherits the fact behind it.
    pub(super) fn delivery(&mut self, event: &Event<Msg>) {
        if self.brief || self.is_incomplete() {
            return;
        }
        let inherited = self.behind(event.cause);
        let behind = if let Some(call) = ended(&event.msg) {
            self.asked.remove(&(event.to.slot, call))
        } else if let Msg::Api(ApiReply::Watch(watch)) = &event.msg {
            self.of_watch(&watch.change, inherited)
        } else {
            inherited
        };
        if let (Some(call), Some(fact)) = (begun(&event.msg), behind) {
            self.asked.insert((event.from.slot, call), fact);
        }
        if behind.is_some() {
            self.set_behind(event.id, behind);
        }
    }

    /// The fact behind what a watch tells.
    fn of_watch(&self, told: &WatchChange, inherited: Option<FactId>) -> Option<FactId> {
        match told {
            WatchChange::Added(object)
            | WatchChange::Modified(object)
            | WatchChange::Deleted(object) => {
                let known = self.of_revision(Revision::try_from(told.version()).unwrap_or(0));
                known.or_else(|| self.newest(object.kind(), &object.key()))
            }
            WatchChange::Several(changes) => {
                changes.last().and_then(|last| self.of_watch(last, inherited))
            }
            WatchChange::Bookmark(_) => None,
            WatchChange::Expired | WatchChange::Closed => inherited,
        }
    }

    /// A note was taken that is not a change of objects.
    pub(super) fn note(&mut self, noted: &NoteRecord<Note>, directory: &Directory) {
        let has_causes = !self.is_incomplete();
        if has_causes && let Note::Call(call) = &noted.note {
            self.adopt(call);
        }
        if has_causes && let Note::Because(event) = &noted.note {
            self.set_behind(noted.event, self.behind(*event));
        }
        if !is_notable(&noted.note) || self.brief && matches!(noted.note, Note::Rules { .. }) {
            return;
        }
        if is_backstage(&noted.note, directory) {
            return;
        }
        let id = self.add(noted, What::Noted(noted.note.clone()));
        if !has_causes {
            return;
        }
        if let Story::Own(own) = self.story(noted, directory) {
            self.tell_of(id, own);
        }
        self.tie_election(id, noted);
        if let Note::Kubectl { command, outcome: None } = &noted.note {
            self.file_command(id, noted.at, command);
        }
        if let Note::Decision(decision) = &noted.note {
            self.decided.insert(decision.pod.clone(), id);
        }
        if let Note::EvictionRefused { pod, .. } = &noted.note {
            self.newest.insert((Kind::Pod, pod.clone()), id);
        }
        if let Note::Machine(it) = &noted.note {
            self.machines.push(id);
            self.newest.insert((Kind::Node, ObjectKey::new("", it.machine.clone())), id);
        }
        if let Note::Denied(denial) = &noted.note
            && !denial.object.1.name.is_empty()
        {
            self.newest.insert(denial.object.clone(), id);
        }
        if let Note::Fault { name: "set_metric", target, .. } = &noted.note {
            self.metrics.insert(target.split(" = ").next().unwrap_or_default().into(), id);
        }
        if let Note::Fault { machines, effect, actors, pods, .. } = &noted.note {
            self.harms.note((id, noted.at), *effect, actors, pods);
            for machine in machines.iter() {
                self.faults.insert(machine.clone(), id);
            }
        }
    }

    /// An object changed.
    pub(super) fn change(
        &mut self,
        noted: &NoteRecord<Note>,
        change: &Change,
        directory: &Directory,
    ) {
        let routine = matches!(
            change.kind,
            Kind::Pod | Kind::Event | Kind::EndpointSlice | Kind::ReplicaSet | Kind::Lease
        );
        if self.brief && routine || !matters(change) {
            return;
        }
        let id = self.add(noted, What::Changed(Box::new(change.clone())));
        if self.is_incomplete() {
            return;
        }
        if let Some(place) = self.place_of(change.revision) {
            self.revisions.set(place, id.0 + 1, &0);
        }
        if let Some(Object::Event(event)) = &change.new {
            // An Event speaks about an object: it belongs to that object's story, too.
            let about = &event.involved_object;
            if let Some(of) = self.newest(about.kind, &about.key()) {
                self.link(of, id);
            }
        } else {
            let before = self.newest.insert((change.kind, change.key.clone()), id);
            if let (Kind::Pod, Some(before)) = (change.kind, before) {
                self.earlier.insert(change.key.clone(), before);
            }
        }
        if let (Kind::EndpointSlice, Some(slice)) = (change.kind, change.either())
            && let Some(service) = slice.meta().labels.get(&SERVICE_NAME_LABEL)
        {
            let service = ObjectKey::new(change.key.namespace.clone(), service.clone());
            self.endpoints.insert(service, id);
        }
        if restarted(change) {
            self.harms.restarted(&change.key, noted.at);
        }
        if let Some(reason) = self.silence_behind(change, directory) {
            self.link(reason, id);
        }
    }

    fn add(&mut self, noted: &NoteRecord<Note>, what: What) -> FactId {
        // A name for a moment brings nothing about.
        let brings_about = !matches!(what, What::Noted(Note::Bookmark(_)));
        let fact = Fact { at: noted.at, event: noted.event, actor: noted.actor, what };
        let id = FactId(u32::try_from(self.len()).unwrap_or(u32::MAX));
        if let Some(forgetting) = &mut self.forgetting {
            forgetting.push(fact);
            return id;
        }
        self.facts.push(fact);
        self.web.add();
        if let Some(cause) = self.behind(noted.event) {
            self.link(cause, id);
        }
        if brings_about {
            self.set_behind(noted.event, Some(id));
        }
        id
    }

    fn link(&mut self, cause: FactId, consequence: FactId) {
        if cause < consequence {
            self.web.tie(cause, consequence);
        }
    }

    fn set_behind(&mut self, event: EventId, fact: Option<FactId>) {
        if self.brief {
            self.behind_few.insert(event, fact);
        } else if let Ok(index) = usize::try_from(event.0) {
            self.behind.set(index, fact.map_or(0, |fact| fact.0 + 1), &0);
        }
    }
}

/// A fact that was stored as its number and one.
fn stored(numbers: &Chunks<u32, 512>, index: usize) -> Option<FactId> {
    numbers.get(index).and_then(|stored| stored.checked_sub(1)).map(FactId)
}

impl Facts {
    /// When the first fault struck.
    #[must_use]
    pub fn first_fault(&self) -> Option<SimTime> {
        let is_fault = |fact: &&Fact| matches!(&fact.what, What::Noted(Note::Fault { .. }));
        self.iter().map(|(_, fact)| fact).find(is_fault).map(|fact| fact.at)
    }
}

impl Fact {
    /// Whether it is a fault that can concern this pod: one that names others does not.
    fn strikes(&self, pod: &ObjectKey) -> bool {
        let What::Noted(Note::Fault { pods, .. }) = &self.what else { return false };
        pods.is_empty() || pods.contains(pod)
    }

    /// Whether it is about this object.
    #[must_use]
    pub fn is_about(&self, kind: Kind, key: &ObjectKey) -> bool {
        match &self.what {
            What::Changed(change) => change.kind == kind && change.key == *key,
            What::Noted(Note::EvictionRefused { pod, .. }) => kind == Kind::Pod && pod == key,
            What::Noted(Note::Machine(it)) => kind == Kind::Node && it.machine == key.name,
            What::Noted(Note::Denied(denial)) => denial.object == (kind, key.clone()),
            What::Noted(Note::Restored(restored)) => {
                let all = &restored.forgotten;
                let mut all = all.made.iter().chain(&all.deleted).chain(&all.changed);
                all.any(|own| own.kind == kind && own.key == *key)
            }
            What::Noted(_) => false,
        }
    }
}
