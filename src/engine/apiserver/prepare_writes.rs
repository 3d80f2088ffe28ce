//! Prepares write requests for their etcd transaction. `write_txn_result` handles the result.

use std::sync::Arc;

use crate::api::{Kind, Object, ObjectMeta, Time, certificate_signing_request, validation};
use crate::wire::Cx;
use crate::wire::api::{ApiCall, ApiOk, Status};
use crate::wire::etcd::{Key, KeyValue, TxnResponse};

use super::actor::{ApiServer, CLUSTER_IP, UID};
use super::admission::{Attributes, Operation, Stop, Told};
use super::authorize::Rights;
use super::etcd_client::Asker;
use super::event_ttl_leases::EventLeases;
use super::in_flight_requests::{Call, Pending, Stage, Step};
use super::registry::{self, Env, Outcome};
use super::request_handler::Verdict;
use super::write_txn::{Write, decode, found};
use super::{
    admission, custom_resource_validation, etcd_keys, eviction_api, service_allocator,
    status_errors,
};

/// A write that loses against others this often gives up. Upstream tries until its time is over.
pub(super) const ATTEMPTS_MAX: u32 = 100;

impl ApiServer {
    /// Makes a new object.
    pub(super) fn create(&mut self, cx: &mut Cx<'_>, id: u64, call: &mut Call) -> Verdict {
        match self.prepare(cx, call) {
            Ok(object) => {
                let key = etcd_keys::key(object.kind(), &object.key());
                let mut write = Write::new(key, 0, Some(object.clone()));
                write.claims = service_allocator::of(&object);
                self.store(cx, id, call, Pending { write, shown: object })
            }
            Err(stop) => self.stopped(cx, id, call, stop),
        }
    }

    /// Admission does not let a write go on: it is refused, or waits for something else.
    fn stopped(&mut self, cx: &mut Cx<'_>, id: u64, call: &mut Call, stop: Stop) -> Verdict {
        match stop {
            Stop::Refused(refusal) => Some(Err(refusal)),
            Stop::Ask(kind, key) => {
                let place = etcd_keys::key(kind, &key);
                call.step = Step::ReadForAdmission(kind, key);
                self.ask_for(cx, id, call, &place)
            }
            Stop::First(object) if call.is_dry_run() => {
                call.beside.has_written(object.kind(), object.key());
                self.write_again(cx, id, call)
            }
            Stop::First(mut object) => {
                let expected = object.meta().resource_version;
                object.meta_mut().resource_version = 0;
                let key = etcd_keys::key(object.kind(), &object.key());
                let write = self.sealed(Write::new(key, expected, Some(object.clone())));
                let request = write.request();
                call.step = Step::WriteFirst(Box::new(Pending { write, shown: object }));
                self.ask(cx, id, call, request)
            }
            Stop::Outside(asked) => {
                self.call_webhooks(cx, (id, call), asked);
                None
            }
        }
    }

    /// What had to be written first is written, or somebody else has changed it; the call begins
    /// again and knows that.
    pub(super) fn first_done(
        &mut self,
        cx: &mut Cx<'_>,
        id: u64,
        call: &mut Call,
        (first, txn): (&Object, &TxnResponse),
    ) -> Verdict {
        let (kind, key) = (first.kind(), first.key());
        if txn.succeeded {
            call.beside.has_written(kind, key);
        } else if call.attempts > ATTEMPTS_MAX {
            return Some(Err(status_errors::deadline()));
        } else {
            call.beside.has_read(kind, key, found(txn).and_then(decode));
        }
        self.write_again(cx, id, call)
    }

    /// Begins a write again that waited for something else.
    pub(super) fn write_again(&mut self, cx: &mut Cx<'_>, id: u64, call: &mut Call) -> Verdict {
        if matches!(call.request.call, ApiCall::Create { .. }) {
            self.create(cx, id, call)
        } else {
            self.change_cached(cx, id, call)
        }
    }

    /// Everything between the wish for a new object and its transaction.
    fn prepare(&mut self, cx: &mut Cx<'_>, call: &mut Call) -> Result<Object, Stop> {
        let ApiCall::Create { object: wanted } = &call.request.call else {
            return Err(status_errors::bad_request("not a create").into());
        };
        let sent = (self.describes_calls && cx.tells_details()).then(|| wanted.clone());
        self.know_rights();
        custom_resource_validation::look_up(&self.attributes(cx, call, None))?;
        let is_unnamed = wanted.meta().name.is_empty();
        let now = cx.now();
        let mut env = Env { now, chance: cx.chance(UID) };
        let mut object = registry::create(&mut env, wanted)?;
        if !self.config.gates.serve(object.kind()) {
            return Err(status_errors::no_such_resource().into());
        }
        self.config.gates.drop_disabled(&mut object);
        object.complete();
        let key = object.key();
        let attributes = Attributes { key: &key, ..self.attributes(cx, call, None) };
        custom_resource_validation::settle(&attributes, &mut object)?;
        if let (Object::Stored(own), Some(who)) = (&mut object, attributes.who) {
            certificate_signing_request::set_requester(own, (&who.user, who.caller().groups));
        }
        let mut told = call.admission_notes(cx);
        let admitted = admission::admit(&attributes, Some(&mut object), &mut told);
        call.told = told;
        admitted.map_err(|stop| if is_unnamed { unnamed(stop, object.meta()) } else { stop })?;
        object.complete();
        self.may_grant(call, (&object, None))?;
        call.stage = Stage::Validation;
        let mut errors = validation::validate_create(&object);
        errors.extend(validation::validate_for_older_version(&object, self.config.gates));
        errors.extend(service_allocator::outside(&object, &self.config));
        errors
            .extend(custom_resource_validation::faults(&self.attributes(cx, call, None), &object)?);
        if !errors.is_empty() {
            return Err(status_errors::invalid(object.kind(), &object.meta().name, &errors).into());
        }
        service_allocator::allocate(&mut object, &self.config, cx.chance(CLUSTER_IP));
        let attributes = Attributes { key: &key, ..self.attributes(cx, call, None) };
        let mut told = call.told.clone();
        let admitted = admission::validate(&attributes, Some(&object), &mut told);
        call.told = told;
        admitted?;
        call.change = sent.map(|sent| Arc::new((sent, object.clone())));
        call.key = key;
        self.specs.share(&mut object);
        self.share_namespace(&mut object);
        Ok(object)
    }

    /// Where policies judge writes, their expressions can ask what somebody may do.
    fn know_rights(&mut self) {
        if self.config.registrations {
            self.present_policy();
        }
    }

    /// What admission is told of a call.
    fn attributes<'a>(
        &'a self,
        cx: &Cx<'_>,
        call: &'a Call,
        old: Option<&'a Object>,
    ) -> Attributes<'a> {
        let wanted = &call.request.call;
        let Self { tolerations, caches, config, registrations, .. } = self;
        let (beside, standards) = (&call.beside, config.pod_security_version);
        let bounds_resizes = config.pod_resize_validator;
        let disabled = &config.disabled_plugins;
        let (access, policy, now) = (&config.access, self.policy.as_deref(), cx.now());
        let (before, remembered) = (self.found_policy.as_deref(), &self.remembered);
        let rights = Some(Rights { access, policy, before, remembered, caches, now });
        Attributes {
            operation: Operation::of(wanted),
            subresource: wanted.subresource(),
            kind: wanted.kind(),
            key: &call.key,
            who: call.who.as_ref(),
            old,
            now: Time(cx.now()),
            is_again: false,
            answered: None,
            known: admission::Known {
                tolerations,
                caches,
                beside,
                standards,
                registrations,
                disabled,
                bounds_resizes,
                lists_changes: self.describes_calls,
                rights,
            },
        }
    }

    /// A change looks at the cached object first; only etcd's own state can refuse it.
    pub(super) fn change_cached(&mut self, cx: &mut Cx<'_>, id: u64, call: &mut Call) -> Verdict {
        let kind = call.request.call.kind();
        let cache = &self.caches[kind.index()];
        if let Some(entry) = cache.get(&call.key).cloned() {
            let known = (entry.key.clone(), Some(&entry.object));
            match self.decide(cx, call, known) {
                Ok(Some(pending)) => return self.store(cx, id, call, pending),
                Err(stop @ (Stop::Ask(..) | Stop::First(_) | Stop::Outside(_))) => {
                    return self.stopped(cx, id, call, stop);
                }
                Ok(None) | Err(Stop::Refused(_)) => {}
            }
        }
        call.step = Step::ReadObject;
        let key = self.object_key(kind, &call.key);
        self.ask_for(cx, id, call, &key)
    }

    /// A change looks at what etcd has.
    pub(super) fn change_stored(
        &mut self,
        cx: &mut Cx<'_>,
        id: u64,
        (call, pair): (&mut Call, Option<&KeyValue>),
    ) -> Verdict {
        let kind = call.request.call.kind();
        let current = pair.and_then(decode);
        if let ApiCall::Get { .. } = call.request.call {
            let missing = || status_errors::not_found(kind, &call.key.name);
            return Some(current.map(ApiOk::Object).ok_or_else(missing));
        }
        if call.attempts > ATTEMPTS_MAX {
            return Some(Err(status_errors::deadline()));
        }
        let key = self.object_key(kind, &call.key);
        match self.decide(cx, call, (key, current.as_ref())) {
            Ok(Some(pending)) => self.store(cx, id, call, pending),
            Ok(None) => match self.stored_otherwise(call, pair, current.as_ref()) {
                Some(pending) => self.store(cx, id, call, pending),
                None => Some(Ok(shown(&call.request.call, current))),
            },
            Err(stop) => self.stopped(cx, id, call, stop),
        }
    }

    /// The write of an unchanged object that would be encrypted otherwise today than it is: so a
    /// person can bring a new key to old values.
    ///
    /// Source: kubernetes/apiserver:pkg/storage/etcd3/store.go, `GuaranteedUpdate` (`stale`).
    fn stored_otherwise(
        &self,
        call: &Call,
        pair: Option<&KeyValue>,
        current: Option<&Object>,
    ) -> Option<Pending> {
        let (pair, current) = (pair?, current?);
        let writes = matches!(call.request.call, ApiCall::Update { .. } | ApiCall::Patch { .. });
        if !writes || pair.value.seal() == self.config.encryption.seal(current.kind()) {
            return None;
        }
        let mut shown = current.clone();
        shown.meta_mut().resource_version = 0;
        let expected = current.meta().resource_version;
        Some(Pending { write: Write::new(pair.key.clone(), expected, Some(shown.clone())), shown })
    }

    /// A write with its object encrypted as the configuration wants it.
    fn sealed(&self, write: Write) -> Write {
        let kind = write.object.as_ref().map(Object::kind);
        let seal = kind.and_then(|kind| self.config.encryption.seal(kind)).cloned();
        Write { seal, ..write }
    }

    /// What shall be written, if anything.
    fn decide(
        &mut self,
        cx: &mut Cx<'_>,
        call: &mut Call,
        (key, current): (Key, Option<&Object>),
    ) -> Result<Option<Pending>, Stop> {
        call.stage = Stage::Validation;
        if call.request.call.subresource() == "resize" && !self.config.in_place_resize {
            return Err(status_errors::no_such_resource().into());
        }
        self.know_rights();
        custom_resource_validation::look_up(&self.attributes(cx, call, current))?;
        let now = cx.now();
        let mut env = Env { now, chance: cx.chance(UID) };
        let mut outcome = call.outcome(&mut env, current)?;
        let attributes = self.attributes(cx, call, current);
        custom_resource_validation::settle_change(&attributes, &mut outcome)?;
        let mut told = call.admission_notes(cx);
        let admitted = self.admit_change(&attributes, &mut outcome, &mut told);
        call.told = told;
        admitted?;
        let attributes = self.attributes(cx, call, current);
        if let (ApiCall::Evict { .. }, Some(Object::Pod(pod))) = (&call.request.call, current) {
            eviction_api::may_evict(&attributes, pod)?;
        }
        if let Outcome::Put(object) = &outcome {
            self.may_grant(call, (object, current))?;
        }
        let before = current.map_or_else(Vec::new, service_allocator::of);
        let expected = current.map_or(0, |object| object.meta().resource_version);
        let (object, shown) = match outcome {
            Outcome::Unchanged => return Ok(None),
            Outcome::Delete(shown) => (None, shown),
            Outcome::Put(mut object) => {
                service_allocator::allocate(&mut object, &self.config, cx.chance(CLUSTER_IP));
                object.meta_mut().resource_version = 0;
                if matches!(call.request.call, ApiCall::Bind { .. }) {
                    self.specs.share(&mut object);
                }
                (Some(object.clone()), object)
            }
        };
        let is_described = self.describes_calls && cx.tells_details();
        let change = current.zip(object.as_ref()).filter(|_| is_described);
        call.change = change.map(|(old, new)| Arc::new((old.clone(), new.clone())));
        let after = object.as_ref().map_or_else(Vec::new, service_allocator::of);
        let mut write = Write::new(key, expected, object);
        write.releases = before.iter().filter(|claim| !after.contains(claim)).cloned().collect();
        write.claims = after.into_iter().filter(|claim| !before.contains(claim)).collect();
        Ok(Some(Pending { write, shown }))
    }

    /// Asks the plugins about a change; what they add to it must be valid, too.
    fn admit_change(
        &self,
        call: &Attributes<'_>,
        outcome: &mut Outcome,
        told: &mut Told,
    ) -> Result<(), Stop> {
        let mut next = match outcome {
            Outcome::Unchanged => return Ok(()),
            Outcome::Put(next) | Outcome::Delete(next) => {
                Some(next).filter(|_| call.operation == Operation::Update)
            }
        };
        let before = next.as_deref().cloned();
        admission::admit(call, next.as_deref_mut(), told)?;
        if let (Some(next), Some(before), Some(stored)) = (next.as_deref(), &before, call.old)
            && !next.same(before)
        {
            let mut errors = validation::validate_update(next, stored);
            errors.extend(custom_resource_validation::faults(call, next)?);
            if !errors.is_empty() {
                return Err(status_errors::invalid(call.kind, &call.key.name, &errors).into());
            }
        }
        admission::validate(call, next.as_deref(), told)
    }

    /// Sends a transaction; that of an Event waits for a lease.
    fn store(&mut self, cx: &mut Cx<'_>, id: u64, call: &mut Call, pending: Pending) -> Verdict {
        if call.is_dry_run() {
            return Some(Ok(shown(&call.request.call, Some(pending.shown))));
        }
        let Pending { write, shown } = pending;
        let mut write = self.sealed(write);
        if call.request.call.kind() == Kind::Event && write.object.is_some() {
            match self.leases.usable(cx.now()) {
                Some(lease) => write.lease = lease,
                None => {
                    if self.leases.wait(id, write.clone()) {
                        let request = EventLeases::request(self.config.event_ttl);
                        self.etcd.ask(cx, Asker::Lease, request);
                    }
                    call.stage = Stage::Storage;
                    call.step = Step::Write(Box::new(Pending { write, shown }));
                    return None;
                }
            }
        }
        let request = write.request();
        call.step = Step::Write(Box::new(Pending { write, shown }));
        self.ask(cx, id, call, request)
    }
}

/// A refusal by mutating admission of an object that was sent without a name. Upstream generates the
/// name only after that phase, so the message has the prefix alone: `pods "web-" is forbidden`.
///
/// Source: kubernetes/apiserver:pkg/admission/errors.go `extractResourceName`.
fn unnamed(stop: Stop, meta: &ObjectMeta) -> Stop {
    let Stop::Refused(status) = stop else { return stop };
    let (name, prefix) = (format!("\"{}\"", meta.name), format!("\"{}\"", meta.generate_name));
    Stop::Refused(Status { message: status.message.replace(&name, &prefix).into(), ..status })
}

/// The answer to a change that changes nothing.
fn shown(call: &ApiCall, current: Option<Object>) -> ApiOk {
    match current {
        Some(object) if call.shows_object() => ApiOk::Object(object),
        Some(_) | None => ApiOk::Done,
    }
}
