//! In-flight requests: the concurrency limit, the waiting requests, and the steps each has passed.

use std::sync::Arc;

use crate::api::{Kind, Object, ObjectKey};
use crate::kernel::{EventId, FixedMap, SimTime, Slot, Span};
use crate::wire::api::ApiRequest;
use crate::wire::external_writes::ExternalWrite;
use crate::wire::observer_notes::{CallNote, Denial, Notice};
use crate::wire::{Cx, Note};

use super::authenticate::{Class, Identity};
use super::authorize::MASTERS;
use super::config::Config;
use super::flow_control::{Asked, Fairness, Seat};
use super::write_txn::Write;

/// One call.
#[derive(Clone, Debug)]
pub(super) struct Call {
    /// Who gets the answer; none for the server's own calls.
    pub(super) client: Option<Slot>,
    pub(super) request: Box<ApiRequest>,
    pub(super) key: ObjectKey,
    pub(super) who: Option<Identity>,
    pub(super) arrived: SimTime,
    /// The event in which it arrived.
    pub(super) cause: EventId,
    /// The version that it made; 0 as long as it made none.
    pub(super) version: u64,
    /// When it left the queue; none while it waits there.
    pub(super) started: Option<SimTime>,
    /// Its seat, or the one for which it waits; none without priority and fairness.
    pub(super) seat: Option<Seat>,
    pub(super) stage: Stage,
    pub(super) step: Step,
    /// How many objects it looks at; 0 for all but lists.
    pub(super) objects: usize,
    /// How often it has asked etcd.
    pub(super) attempts: u32,
    /// How long it has waited for somebody outside to say whether he may.
    pub(super) outside: Span,
    /// Why the caller was turned away.
    pub(super) denial: Option<Arc<Denial>>,
    /// What it has to do with other objects.
    pub(super) beside: super::admission::Beside,
    /// What its admission plugins did.
    pub(super) told: super::admission::Told,
    /// Its object before and after, where observers want to know.
    pub(super) change: Option<Arc<(Object, Object)>>,
    /// Set when the client is outside the simulation.
    pub(super) external: Option<Arc<ExternalWrite>>,
}

/// How far a call has come, for the observers.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Stage {
    Authenticate,
    Authorize,
    Queue,
    Admission,
    Validation,
    Storage,
}

/// What a call waits for.
#[derive(Clone, Debug)]
pub(super) enum Step {
    /// Its turn, or the end of its processing time.
    Working,
    /// The present state of its object.
    ReadObject,
    /// What an admission plugin must know.
    ReadForAdmission(Kind, ObjectKey),
    /// These admission webhooks, since then.
    Webhooks(SimTime, Vec<super::admission::Asked>),
    /// All objects in scope, straight from etcd.
    ReadList,
    /// The present revision of etcd, so that a list from the cache is no older.
    ReadRevision,
    /// The cache, to come to this revision.
    Fresh(u64),
    /// Something else that must be written before: a quota that is charged, a budget.
    WriteFirst(Box<Pending>),
    /// Its transaction; before it, for an Event, a lease.
    Write(Box<Pending>),
}

/// A transaction on its way, and what the answer will show.
#[derive(Clone, Debug)]
pub(super) struct Pending {
    pub(super) write: Write,
    pub(super) shown: Object,
}

/// All calls that are not answered yet.
#[derive(Clone, Debug)]
pub(super) struct Calls {
    next: u64,
    open: FixedMap<u64, Box<Call>>,
    /// Whose turn it is; none without priority and fairness.
    pub(super) fairness: Option<Fairness>,
    /// Without it: the reads and the writes that are worked on.
    active: [usize; 2],
}

/// What becomes of a new call.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Admitted {
    /// It is worked on now.
    Now,
    /// It waits.
    Later,
    /// There is no room.
    No,
}

impl Calls {
    /// None yet, at a server with these settings.
    pub(super) fn new(config: &Config) -> Self {
        let fairness = config.priority_and_fairness.then(|| Fairness::usual(config.seats()));
        Calls { next: 0, open: FixedMap::default(), fairness, active: [0; 2] }
    }

    /// Takes a call in; gives its number.
    pub(super) fn admit(
        &mut self,
        now: SimTime,
        mut call: Box<Call>,
        config: &Config,
    ) -> (u64, Admitted) {
        let id = self.next;
        let request = &call.request.call;
        let admitted = match &mut self.fairness {
            Some(fairness) => {
                let asked = Asked {
                    who: call.who.as_ref(),
                    verb: request.verb(),
                    kind: request.kind(),
                    subresource: request.subresource(),
                    namespace: &call.key.namespace,
                };
                let (seat, admitted) = fairness.enter(now, id, &asked, call.objects);
                call.seat = Some(seat);
                admitted
            }
            None => self.admit_without_queue(&call, config),
        };
        self.next += 1;
        self.open.insert(id, call);
        (id, admitted)
    }

    /// As it was before priority and fairness: who finds no room is sent away, whoever it is.
    ///
    /// Source: kubernetes/apiserver:pkg/server/filters/maxinflight.go.
    fn admit_without_queue(&mut self, call: &Call, config: &Config) -> Admitted {
        let mutating = call.request.call.is_mutating();
        let limit = if mutating {
            config.max_mutating_requests_inflight
        } else {
            config.max_requests_inflight
        };
        let active = &mut self.active[usize::from(mutating)];
        let is_privileged = call.who.as_ref().is_none_or(|who| who.is_in(MASTERS));
        if limit == 0 || *active < limit || is_privileged {
            *active += 1;
            Admitted::Now
        } else {
            Admitted::No
        }
    }

    pub(super) fn get_mut(&mut self, id: u64) -> Option<&mut Call> {
        self.open.get_mut(&id).map(AsMut::as_mut)
    }

    /// Takes a call out, to work on it.
    pub(super) fn take(&mut self, id: u64) -> Option<Box<Call>> {
        self.open.remove(&id)
    }

    /// Puts a call back that must wait.
    pub(super) fn put_back(&mut self, id: u64, call: Box<Call>) {
        self.open.insert(id, call);
    }

    /// A call has been answered; gives those whose turn has come.
    pub(super) fn done(&mut self, now: SimTime, call: &Call) -> Vec<u64> {
        match (&mut self.fairness, call.seat) {
            (Some(fairness), Some(seat)) if call.started.is_some() => fairness.leave(now, seat),
            (None, _) if call.started.is_some() => {
                self.active[usize::from(call.request.call.is_mutating())] -= 1;
                Vec::new()
            }
            _ => Vec::new(),
        }
    }

    /// Takes a call out that still waits for its turn.
    pub(super) fn give_up(&mut self, now: SimTime, id: u64) -> Option<Box<Call>> {
        let waits = self.open.get(&id).is_some_and(|call| call.started.is_none());
        let call = waits.then(|| self.take(id)).flatten()?;
        if let (Some(fairness), Some(seat)) = (&mut self.fairness, call.seat) {
            fairness.give_up(now, seat, id);
        }
        Some(call)
    }

    /// After how many seconds somebody who is sent away may come again.
    pub(super) fn retry_after(&mut self, now: SimTime, call: &Call) -> u64 {
        match (&mut self.fairness, call.seat) {
            (Some(fairness), Some(seat)) => fairness.drop_one(now, seat),
            _ => 1,
        }
    }
}

impl Call {
    /// A request that arrives now.
    pub(super) fn new(cx: &Cx<'_>, client: Option<Slot>, request: Box<ApiRequest>) -> Box<Call> {
        Box::new(Call {
            client,
            key: request.call.key(),
            request,
            who: None,
            arrived: cx.now(),
            cause: cx.event(),
            version: 0,
            started: None,
            seat: None,
            stage: Stage::Authenticate,
            step: Step::Working,
            objects: 0,
            attempts: 0,
            outside: Span::ZERO,
            denial: None,
            beside: Default::default(),
            told: None,
            change: None,
            external: None,
        })
    }

    /// What admission plugins have against it, though they let it pass.
    pub(super) fn notices(&self) -> impl Iterator<Item = &Notice> {
        self.told.iter().flatten().flat_map(|plugin| &plugin.notices)
    }

    /// Tells the observers of the warnings that kubectl shows; components only write them into their logs.
    pub(super) fn warn(&self, cx: &mut Cx<'_>) {
        let is_person = |who: &Identity| who.class != Class::Component && !who.is_kubelet;
        let is_typed = || self.who.as_ref().is_some_and(is_person);
        for notice in self.notices().filter(|_| is_typed()) {
            if let Notice::Warning(text) = notice {
                cx.note(|| Note::Warned(text.clone()));
            }
        }
    }

    /// What the observers are told when it ends, without its stages and what admission did.
    pub(super) fn note(
        &self,
        now: SimTime,
        refused: Option<&crate::wire::api::Status>,
    ) -> CallNote {
        let denied = self.denial.as_ref().map(|denial| &denial.user);
        let user = self.who.as_ref().map(|who| &who.user).or(denied);
        let (verb, part) = self.request.spelling();
        CallNote {
            user: user.unwrap_or(&self.request.user).clone(),
            verb,
            kind: self.request.call.kind(),
            part,
            key: self.key.clone(),
            request: self.cause,
            version: self.version,
            took: now.since(self.arrived),
            stages: Vec::new(),
            admitted: Vec::new(),
            change: self.change.clone().filter(|_| refused.is_none()),
            refused: refused.map(|status| (status.reason, status.message.clone())),
            denial: self.denial.clone(),
        }
    }

    /// The stages it went through, each with its time.
    ///
    /// The server's own work is one span in the play; here it is shared out over its parts.
    pub(super) fn stages(&self, now: SimTime, config: &Config) -> Vec<(&'static str, Span)> {
        let mutating = self.request.call.is_mutating();
        let cost = if mutating { config.write_cost } else { config.read_cost };
        let started = self.started.unwrap_or(now);
        let waited = self.beside.waited;
        let storage = now.since(started).saturating_sub(cost + waited);
        let admission = if mutating { cost * 4 / 10 + waited } else { Span::ZERO };
        let all = [
            (Stage::Authenticate, "authenticate", cost / 10),
            (Stage::Authorize, "authorize", cost / 10 + self.outside),
            (Stage::Queue, "queue", started.since(self.arrived).saturating_sub(self.outside)),
            (Stage::Admission, "admission", admission),
            (Stage::Validation, "validation", if mutating { cost * 4 / 10 } else { Span::ZERO }),
            (Stage::Storage, "storage", if mutating { storage } else { storage + cost * 8 / 10 }),
        ];
        all.into_iter()
            .filter(|(stage, _, _)| *stage <= self.stage)
            .filter(|(stage, _, span)| !span.is_zero() || *stage == Stage::Storage)
            .map(|(_, name, span)| (name, span))
            .collect()
    }
}
