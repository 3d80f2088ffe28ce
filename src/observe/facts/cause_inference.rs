//! Finds the cause of a fact when the event in which it occurred does not identify it.

use crate::api::service::dns_service;
use crate::api::{Kind, Object, ObjectKey};
use crate::cluster::Directory;
use crate::kernel::{KernelNote, NoteRecord, SimTime};
use crate::wire::Note;
use crate::wire::etcd::Revision;
use crate::wire::observer_notes::{CallNote, RaftNote, RaftRole, RequestLost, RequestNote};

use super::{Fact, FactId, Facts, What};
use crate::observe::active_faults::runtime_of;
use crate::observe::committed_state::Change;
use crate::observe::notable_changes::is_ready;

/// How the users of kubelets begin.
const KUBELET: &str = "system:node:";

/// A word that more commands of one moment share is a verb or a kind, and no object's name. Prova's own choice.
const NAMESAKES_MAX: usize = 16;

/// The words of a command line; `deployment/web` are two.
fn words(line: &str) -> impl Iterator<Item = &str> {
    line.split([' ', '/'])
}

/// Where the cause of a note is to be found.
pub(super) enum Story {
    /// In the event in which it was taken.
    Inherited,
    /// In what is told of its subject; if nothing is, nothing is known.
    Own(Option<FactId>),
}

impl Facts {
    /// Where the cause of a note lies: the event it stands in may stem from what its actor did
    /// before, which has nothing to do with it.
    pub(super) fn story(&self, noted: &NoteRecord<Note>, directory: &Directory) -> Story {
        match &noted.note {
            Note::Decision(decision) => Story::Own(self.newest(Kind::Pod, &decision.pod)),
            Note::Request(request) => Story::Own(self.loss(noted, request, directory)),
            Note::Rules { service, .. } => {
                self.endpoints.get(service).map_or(Story::Inherited, |id| Story::Own(Some(*id)))
            }
            Note::Files { source: (kind, key), .. } => Story::Own(self.newest(*kind, key)),
            Note::Waits { barred: Some(by), .. } => {
                Story::Own(self.newest(Kind::NetworkPolicy, &by.policy))
            }
            Note::Machine(it) => {
                let node = || self.newest(Kind::Node, &ObjectKey::new("", it.machine.clone()));
                let pod = it.pod.as_ref().map(|pod| self.newest(Kind::Pod, pod));
                Story::Own(pod.unwrap_or_else(node))
            }
            Note::Kernel(kernel) => self.stroke(noted.at, *kernel, directory),
            Note::Raft(_)
            | Note::Applied(_)
            | Note::Call(_)
            | Note::Audited(_)
            | Note::Leading { .. }
            | Note::Hop(_)
            | Note::Wrote { .. }
            | Note::Waits { .. }
            | Note::Kubectl { .. }
            | Note::Hand(_)
            | Note::EvictionRefused { .. }
            | Note::Denied(_)
            | Note::Warned(_)
            | Note::Fault { .. }
            | Note::Restored(_)
            | Note::Bookmark(_)
            | Note::EtcdClient(_)
            | Note::Because(_) => Story::Inherited,
        }
    }

    /// What the engine does to a process it does because of the fault, or its end, of that moment.
    fn stroke(&self, at: SimTime, note: KernelNote, directory: &Directory) -> Story {
        let (KernelNote::Crashed(slot)
        | KernelNote::Restarted(slot)
        | KernelNote::Paused(slot)
        | KernelNote::Resumed(slot)) = note
        else {
            return Story::Inherited;
        };
        let fault = directory.machine_of(slot).and_then(|machine| self.fault_on(&machine.name));
        let fault = fault.filter(|id| self.get(*id).is_some_and(|fault| fault.at == at));
        fault.map_or(Story::Inherited, |fault| Story::Own(Some(fault)))
    }

    /// A member asks for votes because it hears no leader, and silence sends no message: the cause is
    /// the fault that struck the last leader, or that cut off the member itself.
    pub(super) fn tie_election(&mut self, id: FactId, noted: &NoteRecord<Note>) {
        let Note::Raft(RaftNote::Role { role, .. }) = &noted.note else { return };
        // Who has asked first whether it would get votes has told why.
        let has_probed = self.web.causes(id).filter_map(|cause| self.get(cause)).any(|cause| {
            let role = RaftRole::PreCandidate;
            matches!(&cause.what, What::Noted(Note::Raft(RaftNote::Role { role: it, .. })) if *it == role)
        });
        match role {
            RaftRole::Leader => self.elected = Some(noted.actor),
            RaftRole::Follower => {}
            RaftRole::Candidate if has_probed => {}
            RaftRole::Candidate | RaftRole::PreCandidate => {
                let mut silent = self.elected.into_iter().chain([noted.actor]);
                if let Some(fault) = silent.find_map(|slot| self.harms.after(slot, noted.at)) {
                    self.link(fault, id);
                }
            }
        }
    }

    /// Why a request was lost: a fault that silenced whom it went to while it was on its way;
    /// else what is told of the pod or of the endpoints. A fault elsewhere is no reason.
    fn loss(
        &self,
        noted: &NoteRecord<Note>,
        request: &RequestNote,
        directory: &Directory,
    ) -> Option<FactId> {
        let pod = request.pod.as_ref().and_then(|pod| self.newest(Kind::Pod, pod));
        let gone = pod.filter(|pod| self.get(*pod).is_some_and(Fact::is_of_failing_pod));
        let endpoints = |of: &ObjectKey| {
            let known = self.endpoints.get(of).copied();
            known.or_else(|| self.newest(Kind::Service, of))
        };
        let sent = SimTime::ZERO + noted.at.since(SimTime::ZERO + request.took);
        match request.lost? {
            RequestLost::NoEndpoint | RequestLost::Unavailable => endpoints(request.told_of()),
            RequestLost::NoDns => {
                let way =
                    request.name_server.into_iter().flat_map(|own| [Some(own), request.asked]);
                let harm = way.flatten().find_map(|slot| self.harms.after(slot, sent));
                harm.or_else(|| endpoints(&dns_service()))
            }
            RequestLost::NoRule | RequestLost::BadBackend => None,
            RequestLost::Closed
            | RequestLost::Pending
            | RequestLost::NoName
            | RequestLost::Leaves => self.newest(Kind::Service, &request.service),
            RequestLost::Refused => gone,
            RequestLost::TimedOut if request.barred.is_some() => {
                let policy = request.barred.as_ref().map(|by| &by.policy);
                policy.and_then(|policy| self.newest(Kind::NetworkPolicy, policy))
            }
            RequestLost::TimedOut => {
                let node = pod.and_then(|pod| self.get(pod)).and_then(Fact::node);
                let server = node.and_then(|node| runtime_of(node, directory));
                let way = [server, request.asked, Some(noted.actor)].into_iter().flatten();
                let harm = way.filter_map(|slot| self.harms.after(slot, sent)).next();
                let program = || self.harms.of_pod(request.pod.as_ref()?, sent);
                harm.or_else(program).or(gone)
            }
        }
    }

    /// Makes `own` the only cause of a fact.
    pub(super) fn tell_of(&mut self, id: FactId, own: Option<FactId>) {
        let inherited: Vec<FactId> = self.web.causes(id).collect();
        for cause in inherited {
            self.web.untie(cause, id);
        }
        if let Some(own) = own {
            self.link(own, id);
        }
    }

    /// What falls silent has a cause that sent no message: a node, the fault on its machine; a
    /// pod, its silent node or the fault in its program.
    pub(super) fn silence_behind(&self, change: &Change, directory: &Directory) -> Option<FactId> {
        match (&change.old, &change.new) {
            (_, Some(Object::Node(node))) if !is_ready(node) => {
                self.harms.of_node(&node.metadata.name, directory)
            }
            (Some(Object::Pod(old)), Some(Object::Pod(new)))
                if old.is_ready() && !new.is_ready() =>
            {
                let node = ObjectKey::new("", new.spec.node_name.clone());
                let node = self.newest(Kind::Node, &node);
                let silent = |id: &FactId| self.get(*id).is_some_and(Fact::is_of_silent_node);
                node.filter(silent).or_else(|| self.harms.of_pod(&change.key, SimTime::MAX))
            }
            _ => None,
        }
    }

    /// Ties a revision to the call that asked for it: etcd batches writes, so the event in which
    /// a revision was applied may stem from another call. A call that was made for nothing known
    /// leaves its revision without a cause.
    pub(super) fn adopt(&mut self, call: &CallNote) {
        let revision = Revision::try_from(call.version).unwrap_or(0);
        let Some(id) = self.of_revision(revision) else { return };
        let cause = self.cause_of(id, call);
        let strangers: Vec<FactId> =
            self.web.causes(id).filter(|tied| !self.belongs(*tied, id)).collect();
        for stranger in strangers {
            self.web.untie(stranger, id);
        }
        if let Some(cause) = cause {
            self.link(cause, id);
        }
    }

    /// The cause of a change that a call asked for. The scheduler decides on several pods while it
    /// handles one event: of its decisions, the one on that pod. A kubelet looks after all pods of
    /// its node in one loop: what it tells of a pod goes on from what was told of that pod before.
    fn cause_of(&self, id: FactId, call: &CallNote) -> Option<FactId> {
        let asked = self.behind(call.request);
        let What::Changed(change) = &self.get(id)?.what else { return asked };
        let asked = asked.map(|asked| self.command_for(asked, (change, call)).unwrap_or(asked));
        let pod = match change.either() {
            Some(Object::Pod(_)) => &change.key,
            Some(Object::Event(event)) if event.involved_object.kind == Kind::Pod => {
                &event.involved_object.key()
            }
            // One pass of a controller goes over all nodes: none is the cause of the next.
            Some(Object::Node(_)) => return asked.filter(|it| !self.is_of_other_node(*it, change)),
            Some(claim) if claim.kind() == Kind::ResourceClaim => {
                let Some(owner) = claim.meta().controller() else { return asked };
                &ObjectKey::new(change.key.namespace.clone(), owner.name.clone())
            }
            Some(_) | None => return self.metric_behind(asked).or(asked),
        };
        let other =
            |fact: &Fact| matches!(&fact.what, What::Noted(Note::Decision(it)) if it.pod != *pod);
        let behind = asked.and_then(|asked| self.get(asked));
        // The scheduler touches a pod that has its node only to make room for another one.
        let is_victim =
            matches!(&change.old, Some(Object::Pod(old)) if !old.spec.node_name.is_empty());
        let found_no_node = |fact: &Fact| matches!(&fact.what, What::Noted(Note::Decision(it)) if it.node.is_none());
        if behind.is_some_and(|fact| other(fact) && !(is_victim && found_no_node(fact))) {
            return self.decided.get(pod).copied();
        }
        let own = |fact: &Fact| fact.is_about(Kind::Pod, pod) || fact.strikes(pod);
        if call.user.starts_with(KUBELET) && !behind.is_some_and(own) {
            // An Event is tied to its object's story already.
            return self.earlier.get(pod).copied().filter(|_| change.kind == Kind::Pod);
        }
        asked
    }

    /// Files a command under each of its words, so that none is searched for among thousands of one moment.
    pub(super) fn file_command(&mut self, id: FactId, at: SimTime, line: &str) {
        for word in words(line) {
            let place = (at, word.into());
            let known = self.commands.get(&place).map_or(&[][..], Vec::as_slice);
            if known.len() < NAMESAKES_MAX {
                let all = [known, &[id]].concat();
                self.commands.insert(place, all);
            }
        }
    }

    /// Commands that are typed in one moment leave together once the connection stands, all behind the `first`.
    /// Of those, the one that names what has changed; none if `first` is no command, or none names it.
    ///
    /// Simplified: of two edits of one object that are neither a scaling nor a deletion, the first is taken.
    fn command_for(&self, first: FactId, (change, call): (&Change, &CallNote)) -> Option<FactId> {
        let typed = |id: FactId| {
            let What::Noted(Note::Kubectl { command, outcome: None }) = &self.get(id)?.what else {
                return None;
            };
            Some((id, command))
        };
        typed(first)?;
        let fitting = self.commands.get(&(self.get(first)?.at, change.key.name.clone()))?;
        let fitting = fitting.iter().copied().filter(|id| *id >= first).filter_map(typed);
        let names = |line: &str, word: &str| words(line).any(|own| own.eq_ignore_ascii_case(word));
        let differs = |line: &str| {
            let deeds = [("scale", call.part), ("delete", call.verb)];
            (
                !names(line, change.kind.name()),
                deeds.map(|(word, own)| names(line, word) != (own == word)),
            )
        };
        fitting.min_by_key(|(_, line)| differs(line)).map(|(id, _)| id)
    }

    /// An autoscaler looks by the clock, so that behind what it does stands only what it did before (`asked`).
    /// Where it goes by served metrics alone, the cause is the last change of one of them.
    fn metric_behind(&self, asked: Option<FactId>) -> Option<FactId> {
        let What::Changed(change) = &self.get(asked?)?.what else { return None };
        if change.kind != Kind::HorizontalPodAutoscaler || self.metrics.is_empty() {
            return None;
        }
        let scaler = change.new.as_ref()?.to_json();
        let mut newest = None;
        for metric in scaler.pointer("/spec/metrics")?.as_array()? {
            let mut sources = ["external", "object", "pods"].into_iter();
            let name = sources.find_map(|own| metric[own]["metric"]["name"].as_str())?;
            newest = newest.max(self.metrics.get(name).copied());
        }
        newest
    }

    /// Whether a fact is the change of a node, and of another one than this change.
    fn is_of_other_node(&self, id: FactId, change: &Change) -> bool {
        let what = self.get(id).map(|fact| &fact.what);
        matches!(what, Some(What::Changed(it)) if it.kind == Kind::Node && it.key != change.key)
    }

    /// Whether a cause of a change was tied to it for what it says, not for the event's sake.
    fn belongs(&self, cause: FactId, id: FactId) -> bool {
        let Some(fact) = self.get(id) else { return false };
        let What::Changed(change) = &fact.what else { return true };
        if change.kind == Kind::Node && self.is_of_other_node(cause, change) {
            return false;
        }
        let Some(cause) = self.get(cause) else { return false };
        if let Some(Object::Event(event)) = &change.new {
            let about = &event.involved_object;
            return cause.is_about(about.kind, &about.key());
        }
        let fault = if change.kind == Kind::Pod {
            cause.strikes(&change.key)
        } else {
            matches!(cause.what, What::Noted(Note::Fault { .. }))
        };
        matches!(change.kind, Kind::Node | Kind::Pod) && (fault || cause.is_of_silent_node())
    }
}
