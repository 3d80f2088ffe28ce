//! Prepares write requests for their etcd transaction. `write_txn_result` handles the result.

use std::sync::Arc;

use crate::api::{Kind, Object, ObjectMeta, Time, certificate_signing_request, validation};
use crate::wire::api::{ApiCall, ApiOk, Status};
use crate::wire::etcd::{Key, KeyValue, TxnResponse};
use crate::wire::{Cx, additions};

use super::actor::{ADDITION_UID, ApiServer, UID};
use super::admission::{AdmissionStop, Attributes, Operation, PluginTrace};
use super::auth::authorize::AuthzContext;
use super::in_flight_requests::{InFlightRequest, PendingTxn, RequestStage, RequestState};
use super::overridden_safeguards::report_overrides;
use super::registry::{self, RegistryEnv, WriteOutcome};
use super::request_handler::RequestPoll;
use super::storage::etcd_client::EtcdRequester;
use super::storage::event_ttl_leases::EventLeases;
use super::storage::write_txn::{GuardedWrite, current_key_value, decode_object};
use super::{
    admission, custom_resource_validation, etcd_keys, eviction_api, service_allocator,
    status_errors,
};

/// The maximum number of attempts for a conflicting write. Upstream retries until the request times out.
pub(super) const ATTEMPTS_MAX: u32 = 100;

impl ApiServer {
    pub(super) fn serve_create(
        &mut self,
        cx: &mut Cx<'_>,
        id: u64,
        call: &mut InFlightRequest,
    ) -> RequestPoll {
        match self.prepare_create(cx, call) {
            Ok(object) => {
                let key = etcd_keys::key(object.kind(), &object.key());
                let mut write = GuardedWrite::new(key, 0, Some(object.clone()));
                write.claims = service_allocator::allocation_keys(&object);
                self.send_txn(cx, id, call, PendingTxn { write, response: object })
            }
            Err(stop) => self.handle_admission_stop(cx, id, call, stop),
        }
    }

    /// Rejects a write request, or starts the read, write or webhook call that admission needs before it can
    /// continue.
    fn handle_admission_stop(
        &mut self,
        cx: &mut Cx<'_>,
        id: u64,
        call: &mut InFlightRequest,
        stop: AdmissionStop,
    ) -> RequestPoll {
        match stop {
            AdmissionStop::Denied(status) => Some(Err(status)),
            AdmissionStop::NeedsRead(kind, key) => {
                let etcd_key = etcd_keys::key(kind, &key);
                call.step = RequestState::ReadForAdmission(kind, key);
                self.read_etcd_key(cx, id, call, &etcd_key)
            }
            AdmissionStop::NeedsWrite(object) if call.is_dry_run() => {
                call.side_effects.record_write(object.kind(), object.key());
                self.restart_write(cx, id, call)
            }
            AdmissionStop::NeedsWrite(mut object) => {
                let expected = object.meta().resource_version;
                object.meta_mut().resource_version = 0;
                let key = etcd_keys::key(object.kind(), &object.key());
                let write =
                    self.with_encryption(GuardedWrite::new(key, expected, Some(object.clone())));
                let request = write.to_txn();
                call.step = RequestState::WritePrerequisite(Box::new(PendingTxn {
                    write,
                    response: object,
                }));
                self.send_etcd_request(cx, id, call, request)
            }
            AdmissionStop::NeedsWebhooks(webhooks) => {
                self.call_webhooks(cx, (id, call), webhooks);
                None
            }
        }
    }

    /// Records whether a write required by admission succeeded or hit a conflict, then restarts the original
    /// request.
    pub(super) fn on_prerequisite_written(
        &mut self,
        cx: &mut Cx<'_>,
        id: u64,
        call: &mut InFlightRequest,
        prerequisite: &Object,
        txn: &TxnResponse,
    ) -> RequestPoll {
        let (kind, key) = (prerequisite.kind(), prerequisite.key());
        if txn.succeeded {
            call.side_effects.record_write(kind, key);
        } else if call.attempts > ATTEMPTS_MAX {
            return Some(Err(status_errors::deadline_exceeded()));
        } else {
            call.side_effects.record_read(
                kind,
                key,
                current_key_value(txn).and_then(decode_object),
            );
        }
        self.restart_write(cx, id, call)
    }

    /// Restarts a write that was suspended by admission.
    pub(super) fn restart_write(
        &mut self,
        cx: &mut Cx<'_>,
        id: u64,
        call: &mut InFlightRequest,
    ) -> RequestPoll {
        if matches!(call.request.call, ApiCall::Create { .. }) {
            self.serve_create(cx, id, call)
        } else {
            self.update_from_cache(cx, id, call)
        }
    }

    /// Applies defaults to a new object, then runs admission and validation.
    fn prepare_create(
        &mut self,
        cx: &mut Cx<'_>,
        call: &mut InFlightRequest,
    ) -> Result<Object, AdmissionStop> {
        let ApiCall::Create { object: requested } = &call.request.call else {
            return Err(status_errors::bad_request("not a create").into());
        };
        let sent = (self.describes_calls && cx.tells_details()).then(|| requested.clone());
        self.ensure_rbac_policy();
        custom_resource_validation::prefetch_definition(
            &self.admission_attributes(cx, call, None),
        )?;
        let is_unnamed = requested.meta().name.is_empty();
        let now = cx.now();
        let stream = if additions::is_marked(requested.meta()) { ADDITION_UID } else { UID };
        let mut env = RegistryEnv { now, rng: cx.chance(stream), tolerations: None };
        let mut object = registry::create(&mut env, requested, &self.dumped_uids)?;
        if !self.config.gates.serve(object.kind()) {
            return Err(status_errors::no_such_resource().into());
        }
        self.config.gates.drop_disabled(&mut object);
        if self.config.legacy_templates {
            object.apply_legacy_template_defaults();
        }
        object.complete();
        let key = object.key();
        let attributes = Attributes { key: &key, ..self.admission_attributes(cx, call, None) };
        custom_resource_validation::prune_and_default(&attributes, &mut object)?;
        if let (Object::Stored(stored), Some(user)) = (&mut object, attributes.user) {
            certificate_signing_request::set_requester(
                stored,
                (&user.user, user.as_rbac_user().groups),
            );
        }
        let mut notes = call.new_plugin_trace(cx);
        let admitted = admission::admit(&attributes, Some(&mut object), &mut notes);
        call.plugin_notes = notes;
        admitted.map_err(|stop| {
            if is_unnamed { with_generate_name_in_error(stop, object.meta()) } else { stop }
        })?;
        object.complete();
        self.check_escalation(call, (&object, None))?;
        call.stage = RequestStage::Validation;
        service_allocator::check_node_port_range(&object, None, &self.config)?;
        let mut errors = validation::validate_create(&object);
        errors.extend(validation::validate_for_older_version(&object, self.config.gates));
        errors.extend(service_allocator::check_cluster_ip_range(&object, &self.config));
        errors.extend(custom_resource_validation::schema_errors(
            &self.admission_attributes(cx, call, None),
            &object,
        )?);
        if !errors.is_empty() {
            return Err(status_errors::invalid(object.kind(), &object.meta().name, &errors).into());
        }
        service_allocator::allocate(&mut object, &self.config, cx);
        let attributes = Attributes { key: &key, ..self.admission_attributes(cx, call, None) };
        let mut notes = call.plugin_notes.clone();
        let admitted = admission::validate(&attributes, Some(&object), &mut notes);
        call.plugin_notes = notes;
        admitted?;
        call.change = sent.map(|sent| Arc::new((sent, object.clone())));
        call.key = key;
        self.specs.intern(&mut object);
        self.intern_namespace(&mut object);
        Ok(object)
    }

    /// Builds the RBAC policy if admission policies may query the authorizer.
    fn ensure_rbac_policy(&mut self) {
        if self.config.registrations {
            self.get_or_build_policy();
        }
    }

    fn admission_attributes<'a>(
        &'a self,
        cx: &Cx<'_>,
        call: &'a InFlightRequest,
        old: Option<&'a Object>,
    ) -> Attributes<'a> {
        let request = &call.request.call;
        let Self { tolerations, caches, config, registrations, .. } = self;
        let (side_effects, pod_security_version) =
            (&call.side_effects, config.pod_security_version);
        let validates_resize_fit = config.pod_resize_validator;
        let disabled = &config.disabled_plugins;
        let (access, policy, now) = (&config.access, self.policy.as_deref(), cx.now());
        let (initial_policy, webhook_cache) = (self.initial_policy.as_deref(), &self.authz_cache);
        let authorizer =
            Some(AuthzContext { access, policy, initial_policy, webhook_cache, caches, now });
        Attributes {
            operation: Operation::from_call(request),
            subresource: call.admission_subresource(),
            kind: request.kind(),
            key: &call.key,
            user: call.identity.as_ref(),
            old,
            now: Time(cx.now()),
            is_reinvocation: false,
            reinvocations: None,
            context: admission::AdmissionContext {
                tolerations,
                caches,
                side_effects,
                pod_security_version,
                registrations,
                disabled,
                validates_resize_fit,
                observed: config.observed_mutations.as_deref(),
                lists_changes: self.describes_calls,
                authorizer,
            },
        }
    }

    /// Tries an update against the cached object first. A rejection is always rechecked against etcd.
    pub(super) fn update_from_cache(
        &mut self,
        cx: &mut Cx<'_>,
        id: u64,
        call: &mut InFlightRequest,
    ) -> RequestPoll {
        let kind = call.request.call.kind();
        let cache = &self.caches[kind.index()];
        if let Some(entry) = cache.get(&call.key).cloned() {
            let cached = (entry.key.clone(), Some(&entry.object));
            match self.prepare_update(cx, call, cached) {
                Ok(Some(pending)) => return self.send_txn(cx, id, call, pending),
                Err(
                    stop @ (AdmissionStop::NeedsRead(..)
                    | AdmissionStop::NeedsWrite(_)
                    | AdmissionStop::NeedsWebhooks(_)),
                ) => {
                    return self.handle_admission_stop(cx, id, call, stop);
                }
                Ok(None) | Err(AdmissionStop::Denied(_)) => {}
            }
        }
        call.step = RequestState::ReadObject;
        let key = self.etcd_key_for(kind, &call.key);
        self.read_etcd_key(cx, id, call, &key)
    }

    /// Continues a get or update with the object read from etcd.
    pub(super) fn update_from_etcd(
        &mut self,
        cx: &mut Cx<'_>,
        id: u64,
        (call, pair): (&mut InFlightRequest, Option<&KeyValue>),
    ) -> RequestPoll {
        let kind = call.request.call.kind();
        let current = pair.and_then(decode_object);
        if let ApiCall::Get { .. } = call.request.call {
            let missing = || status_errors::not_found(kind, &call.key.name);
            return Some(current.map(ApiOk::Object).ok_or_else(missing));
        }
        if call.attempts > ATTEMPTS_MAX {
            return Some(Err(status_errors::deadline_exceeded()));
        }
        let key = self.etcd_key_for(kind, &call.key);
        match self.prepare_update(cx, call, (key, current.as_ref())) {
            Ok(Some(pending)) => self.send_txn(cx, id, call, pending),
            Ok(None) => match self.build_reencryption_write(call, pair, current.as_ref()) {
                Some(pending) => self.send_txn(cx, id, call, pending),
                None => Some(Ok(success_response(&call.request.call, current))),
            },
            Err(stop) => self.handle_admission_stop(cx, id, call, stop),
        }
    }

    /// Rewrites an unchanged object whose encryption provider is outdated. This lets users re-encrypt old
    /// values with a new key.
    ///
    /// Source: kubernetes/apiserver:pkg/storage/etcd3/store.go, `GuaranteedUpdate` (`stale`).
    fn build_reencryption_write(
        &self,
        call: &InFlightRequest,
        pair: Option<&KeyValue>,
        current: Option<&Object>,
    ) -> Option<PendingTxn> {
        let (pair, current) = (pair?, current?);
        let writes = matches!(call.request.call, ApiCall::Update { .. } | ApiCall::Patch { .. });
        if !writes || pair.value.seal() == self.config.encryption.seal(current.kind()) {
            return None;
        }
        let mut response = current.clone();
        response.meta_mut().resource_version = 0;
        let expected = current.meta().resource_version;
        Some(PendingTxn {
            write: GuardedWrite::new(pair.key.clone(), expected, Some(response.clone())),
            response,
        })
    }

    /// Sets the configured encryption provider on a write.
    fn with_encryption(&self, write: GuardedWrite) -> GuardedWrite {
        let kind = write.object.as_ref().map(Object::kind);
        let seal = kind.and_then(|kind| self.config.encryption.seal(kind)).cloned();
        GuardedWrite { seal, ..write }
    }

    /// Computes the transaction for a change, or `None` if it is a no-op.
    fn prepare_update(
        &mut self,
        cx: &mut Cx<'_>,
        call: &mut InFlightRequest,
        (key, current): (Key, Option<&Object>),
    ) -> Result<Option<PendingTxn>, AdmissionStop> {
        call.stage = RequestStage::Validation;
        if call.request.call.subresource() == "resize" && !self.config.in_place_resize {
            return Err(status_errors::no_such_resource().into());
        }
        self.ensure_rbac_policy();
        let attributes = self.admission_attributes(cx, call, current);
        custom_resource_validation::prefetch_definition(&attributes)?;
        let scaled = custom_resource_validation::scale_outcome(&attributes, &call.request.call);
        let tolerations = self.tolerations.if_enabled(&self.config);
        let mut env = RegistryEnv { now: cx.now(), rng: cx.chance(UID), tolerations };
        let legacy = current.filter(|_| self.config.legacy_templates);
        let legacy = legacy.and_then(|current| registry::legacy_patch(current, &call.request.call));
        let outcome = scaled.map(Ok).or(legacy);
        let mut outcome = outcome.unwrap_or_else(|| call.compute_outcome(&mut env, current))?;
        let attributes = self.admission_attributes(cx, call, current);
        let is_external = call.external.is_some();
        custom_resource_validation::prepare_update(&attributes, &mut outcome, is_external)?;
        let mut notes = call.new_plugin_trace(cx);
        let admitted = self.admit_change(&attributes, &mut outcome, &mut notes);
        call.plugin_notes = notes;
        admitted?;
        let attributes = self.admission_attributes(cx, call, current);
        if let (ApiCall::Evict { .. }, Some(Object::Pod(pod))) = (&call.request.call, current) {
            eviction_api::check_eviction(&attributes, pod)?;
        }
        if let WriteOutcome::Put(object) = &outcome {
            self.check_escalation(call, (object, current))?;
        }
        let before = current.map_or_else(Vec::new, service_allocator::allocation_keys);
        let expected = current.map_or(0, |object| object.meta().resource_version);
        let mut requested = Vec::new();
        let (object, response) = match outcome {
            WriteOutcome::Unchanged => return Ok(None),
            WriteOutcome::Delete(response) => (None, response),
            WriteOutcome::Put(mut object) => {
                service_allocator::check_node_port_range(&object, current, &self.config)?;
                requested = service_allocator::allocation_keys(&object);
                service_allocator::allocate(&mut object, &self.config, cx);
                object.meta_mut().resource_version = 0;
                if matches!(call.request.call, ApiCall::Bind { .. }) {
                    self.specs.intern(&mut object);
                }
                (Some(object.clone()), object)
            }
        };
        report_overrides(cx, call, current, object.as_ref());
        let is_described = self.describes_calls && cx.tells_details();
        let change = current.zip(object.as_ref()).filter(|_| is_described);
        call.change = change.map(|(old, new)| Arc::new((old.clone(), new.clone())));
        let after = object.as_ref().map_or_else(Vec::new, service_allocator::allocation_keys);
        let mut write = GuardedWrite::new(key, expected, object);
        write.requested = requested;
        write.releases = before.iter().filter(|claim| !after.contains(claim)).cloned().collect();
        write.claims = after.into_iter().filter(|claim| !before.contains(claim)).collect();
        if write.object.is_none() && response.kind() == Kind::Service {
            write.releases.extend(self.key_of_endpoints_to_delete(&response));
        }
        Ok(Some(PendingTxn { write, response }))
    }

    /// Returns the key of the Endpoints object to delete together with a Service of the same name, regardless
    /// of who created it.
    ///
    /// Simplified: both objects are deleted in one transaction. Endpoints that have a finalizer or are not
    /// yet cached are not deleted.
    /// Source: kubernetes/kubernetes:pkg/registry/core/service/storage/storage.go `afterDelete`.
    fn key_of_endpoints_to_delete(&self, service: &Object) -> Option<Key> {
        let entry = self.caches[Kind::Endpoints.index()].get(&service.key())?;
        entry.object.meta().finalizers.is_empty().then(|| entry.key.clone())
    }

    /// Runs admission on a change, and revalidates the object if a plugin mutated it.
    fn admit_change(
        &self,
        call: &Attributes<'_>,
        outcome: &mut WriteOutcome,
        notes: &mut PluginTrace,
    ) -> Result<(), AdmissionStop> {
        let mut next = match outcome {
            WriteOutcome::Unchanged => return Ok(()),
            WriteOutcome::Put(next) | WriteOutcome::Delete(next) => {
                (call.operation == Operation::Update).then_some(next)
            }
        };
        let before = next.as_deref().cloned();
        admission::admit(call, next.as_deref_mut(), notes)?;
        if let (Some(next), Some(before), Some(stored)) = (next.as_deref(), &before, call.old)
            && !next.same(before)
        {
            let mut errors = if call.subresource == super::registry::EPHEMERAL_CONTAINERS {
                validation::validate_ephemeral_containers(next, stored)
            } else {
                validation::validate_update(next, stored)
            };
            errors.extend(custom_resource_validation::schema_errors(call, next)?);
            if !errors.is_empty() {
                return Err(status_errors::invalid(call.kind, &call.key.name, &errors).into());
            }
        }
        admission::validate(call, next.as_deref(), notes)
    }

    /// Sends a transaction. An Event may first have to wait for a lease.
    fn send_txn(
        &mut self,
        cx: &mut Cx<'_>,
        id: u64,
        call: &mut InFlightRequest,
        pending: PendingTxn,
    ) -> RequestPoll {
        if call.is_dry_run() {
            return Some(Ok(success_response(&call.request.call, Some(pending.response))));
        }
        let PendingTxn { write, response } = pending;
        let mut write = self.with_encryption(write);
        if call.request.call.kind() == Kind::Event && write.object.is_some() {
            // An Event that was added after release 0.3.0 (see `wire::additions`) reuses the etcd lease of
            // ordinary Events if possible, because the expiry of a second lease would cause an extra etcd
            // write.
            let is_added = call.is_added_event();
            let (pool, shared) = (usize::from(is_added), self.leases[0].fresh(cx.now()));
            match shared.filter(|_| is_added).or_else(|| self.leases[pool].try_reuse(cx.now())) {
                Some(lease) => write.lease = lease,
                None => {
                    if self.leases[pool].enqueue_and_check_needs_grant(id, write.clone()) {
                        let request = EventLeases::build_grant_request(self.config.event_ttl);
                        self.etcd.send_request(cx, EtcdRequester::Lease(pool), request);
                    }
                    call.stage = RequestStage::Storage;
                    call.step = RequestState::Write(Box::new(PendingTxn { write, response }));
                    return None;
                }
            }
        }
        let request = write.to_txn();
        call.step = RequestState::Write(Box::new(PendingTxn { write, response }));
        self.send_etcd_request(cx, id, call, request)
    }
}

/// Replaces the generated name with its prefix in a mutating admission error: `pods "web-" is forbidden`.
/// Upstream generates the name only after that phase.
///
/// Source: kubernetes/apiserver:pkg/admission/errors.go `extractResourceName`.
fn with_generate_name_in_error(stop: AdmissionStop, meta: &ObjectMeta) -> AdmissionStop {
    let AdmissionStop::Denied(status) = stop else { return stop };
    let (name, prefix) = (format!("\"{}\"", meta.name), format!("\"{}\"", meta.generate_name));
    AdmissionStop::Denied(Status {
        message: status.message.replace(&name, &prefix).into(),
        ..status
    })
}

/// Builds the response to a successful write.
fn success_response(call: &ApiCall, current: Option<Object>) -> ApiOk {
    match current {
        Some(object) if call.shows_object() => ApiOk::Object(object),
        Some(_) | None => ApiOk::Done,
    }
}
