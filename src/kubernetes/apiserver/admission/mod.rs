//! Step 3, admission control: plugins mutate or reject every write.
//!
//! Each plugin has one file and one entry in [`PLUGINS`], in upstream order. It is called twice per write:
//! first to mutate the object ([`Plugin::admit`]), and again after all mutations and object validation
//! ([`Plugin::validate`]).
//!
//! Simplified: an update is validated before the plugins mutate it, and again if they change it. If a webhook
//! or policy changes the object, all plugins are reinvoked.
//! Source: kubernetes/kubernetes:pkg/kubeapiserver/options/plugins.go, `AllOrderedPlugins`;
//! kubernetes/apiserver:pkg/admission/interfaces.go.

mod admission_webhooks;
mod apply_mutations;
mod certificates;
mod default_storage_class;
mod default_toleration_seconds;
mod enabled_plugins;
mod limit_ranger;
mod mutating_admission_policy;
mod namespace_lifecycle;
mod node_restriction;
mod observed_mutations;
mod persistent_volume_claim_resize;
mod pod_resize_validator;
mod pod_security;
mod priority;
mod registrations;
mod reinvocation;
mod resource_quota;
mod runtime_class;
mod service_account;
mod storage_object_in_use_protection;
mod taint_nodes_by_condition;
mod validating_admission_policy;

use std::sync::Arc;

use crate::api::{Kind, Object, ObjectKey, Resource, Str, Time};
use crate::kernel::Span;
use crate::wire::api::{ApiCall, Status};
use crate::wire::observer_notes::{AdmissionNotice, AdmissionPluginResult};

use super::auth::authenticate::UserIdentity;
use super::auth::authorize::AuthzContext;
use super::flag_types::PluginNames;
use super::storage::watchcache::KindCache;
use enabled_plugins::enabled_plugins;

pub(super) use admission_webhooks::WebhookCall;
pub(super) use default_toleration_seconds::Tolerations;
pub use observed_mutations::{ObservedMutations, PodEdit, injection_requests};
pub(super) use registrations::{AdmissionRegistrations, REGISTRATIONS};

/// The admission operation. Posting a subresource (`binding`, `eviction`) is also a create.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Operation {
    Create,
    Update,
    Delete,
}

/// The attributes of a write request, and the server state that admission plugins can read.
///
/// Source: kubernetes/apiserver:pkg/admission/interfaces.go, `Attributes`.
#[derive(Clone, Copy)]
pub(super) struct Attributes<'a> {
    pub(super) operation: Operation,
    /// The subresource, such as `status` or `scale`. Empty for the main resource.
    pub(super) subresource: &'static str,
    pub(super) kind: Kind,
    pub(super) key: &'a ObjectKey,
    /// The requesting user, or `None` for the server itself.
    pub(super) user: Option<&'a UserIdentity>,
    /// The stored object, or `None` on creation.
    pub(super) old: Option<&'a Object>,
    pub(super) now: Time,
    /// Whether this is the second pass, after a webhook or policy changed the object.
    pub(super) is_reinvocation: bool,
    /// The webhooks and policies registered for reinvocation. `None` outside the mutating phase.
    pub(super) reinvocations: Option<&'a reinvocation::ReinvocationTracker>,
    pub(super) context: AdmissionContext<'a>,
}

/// The server state that plugins can read.
#[derive(Clone, Copy)]
pub(super) struct AdmissionContext<'a> {
    /// The precomputed default pod tolerations.
    pub(super) tolerations: &'a Tolerations,
    /// The watch caches, indexed by [`Kind::index`].
    pub(super) caches: &'a [KindCache],
    pub(super) side_effects: &'a AdmissionSideEffects,
    /// The newest version of the Pod Security Standards.
    pub(super) pod_security_version: u32,
    /// Whether to reject a resize that exceeds the size of the pod's node.
    pub(super) validates_resize_fit: bool,
    /// Whether to report to observers which fields each plugin set.
    pub(super) lists_changes: bool,
    /// The registered webhooks and policies.
    pub(super) registrations: &'a AdmissionRegistrations,
    pub(super) disabled: &'a PluginNames,
    pub(super) observed: Option<&'a ObservedMutations>,
    /// The authorization state, for CEL expressions that use `authorizer`.
    pub(super) authorizer: Option<AuthzContext<'a>>,
}

/// The reads, writes and webhook calls that admission has performed for one request.
#[derive(Clone, Debug, Default)]
pub(super) struct AdmissionSideEffects {
    /// Objects read from etcd because the cache lacked them or was stale. `None` means that the object does
    /// not exist.
    read: Vec<(Kind, ObjectKey, Option<Object>)>,
    /// The objects that admission had to write before the request could proceed, and that are now stored.
    writes: Vec<(Kind, ObjectKey)>,
    pub(super) webhook_calls: Vec<WebhookCall>,
    /// The total time spent waiting for webhooks.
    pub(super) webhook_wait: Span,
}

/// The reason why a plugin rejects or suspends a write.
#[derive(Debug)]
pub(super) enum AdmissionStop {
    Denied(Status),
    /// Read this key from etcd, then run the plugin again.
    NeedsRead(Kind, ObjectKey),
    /// Write this object, conditional on its resource version, then run the plugin again.
    NeedsWrite(Object),
    /// Call these webhooks in parallel, then run the plugin again.
    NeedsWebhooks(Vec<WebhookCall>),
}

impl From<Status> for AdmissionStop {
    fn from(status: Status) -> Self {
        AdmissionStop::Denied(status)
    }
}

/// An admission plugin. `object` is the object to store, or `None` for deletions and for subresources that
/// are not part of the object.
trait Plugin: Sync {
    /// Whether the plugin is called for objects of this kind.
    fn handles_kind(&self, _kind: Kind) -> bool {
        true
    }

    /// Runs the plugin's mutating phase, which can modify the object, or reject or suspend the request.
    fn admit(
        &self,
        _call: &Attributes<'_>,
        _object: Option<&mut Object>,
    ) -> Result<(), AdmissionStop> {
        Ok(())
    }

    /// Validates the mutated object.
    fn validate(
        &self,
        _call: &Attributes<'_>,
        _object: Option<&Object>,
    ) -> Result<(), AdmissionStop> {
        Ok(())
    }

    /// Whether the plugin runs user-registered webhooks or policies that can mutate the object.
    fn is_dynamic_mutator(&self) -> bool {
        false
    }

    /// Whether the plugin does nothing but run user-registered webhooks or policies.
    fn is_dynamic(&self) -> bool {
        self.is_dynamic_mutator()
    }

    /// Extra information for observers. It does not affect the result.
    fn observer_remarks(&self, _call: &Attributes<'_>, _object: Option<&Object>) -> Vec<String> {
        Vec::new()
    }

    /// The client warnings and audit annotations for this write.
    fn notices(&self, _call: &Attributes<'_>, _object: Option<&Object>) -> Vec<AdmissionNotice> {
        Vec::new()
    }
}

type NamedPlugin = (&'static str, &'static dyn Plugin);

/// All admission plugins, with the same names and order as in kube-apiserver.
const PLUGINS: &[NamedPlugin] = &[
    ("NamespaceLifecycle", &namespace_lifecycle::NamespaceLifecycle),
    ("LimitRanger", &limit_ranger::LimitRanger),
    ("ServiceAccount", &service_account::ServiceAccountPlugin),
    ("NodeRestriction", &node_restriction::NodeRestriction),
    ("TaintNodesByCondition", &taint_nodes_by_condition::TaintNodesByCondition),
    ("PodSecurity", &pod_security::PodSecurity),
    ("Priority", &priority::Priority),
    ("DefaultTolerationSeconds", &default_toleration_seconds::DefaultTolerationSeconds),
    ("DefaultStorageClass", &default_storage_class::DefaultStorageClass),
    (
        "StorageObjectInUseProtection",
        &storage_object_in_use_protection::StorageObjectInUseProtection,
    ),
    ("PersistentVolumeClaimResize", &persistent_volume_claim_resize::PersistentVolumeClaimResize),
    ("RuntimeClass", &runtime_class::RuntimeClass),
    ("CertificateApproval", &certificates::SignerPermission("approve")),
    ("CertificateSigning", &certificates::SignerPermission("sign")),
    ("CertificateSubjectRestriction", &certificates::SubjectRestriction),
    ("PodResizeValidator", &pod_resize_validator::PodResizeValidator),
    ("MutatingAdmissionPolicy", &mutating_admission_policy::MutatingAdmissionPolicy),
    ("MutatingAdmissionWebhook", &admission_webhooks::MutatingAdmissionWebhook),
    ("ValidatingAdmissionPolicy", &validating_admission_policy::ValidatingAdmissionPolicy),
    ("ValidatingAdmissionWebhook", &admission_webhooks::ValidatingAdmissionWebhook),
    ("ResourceQuota", &resource_quota::ResourceQuotaPlugin),
];

pub(super) fn plugin_names() -> impl Iterator<Item = &'static str> {
    PLUGINS.iter().map(|(name, _)| *name)
}

/// The result of each admission plugin, recorded for observers, or `None` if the request is not traced.
pub(super) type PluginTrace = Option<Vec<AdmissionPluginResult>>;

/// Runs the mutating phase of admission.
///
/// Errors: returns the error of the first plugin that fails.
/// Source: kubernetes/apiserver:pkg/admission/reinvocation.go.
pub(super) fn admit(
    call: &Attributes<'_>,
    mut object: Option<&mut Object>,
    trace: &mut PluginTrace,
) -> Result<(), AdmissionStop> {
    let reinvocations = reinvocation::ReinvocationTracker::default();
    let call = &Attributes { reinvocations: Some(&reinvocations), ..*call };
    let observed = call.context.observed.filter(|_| call.is_object_creation());
    let submitted = observed.and_then(|_| object.as_deref().cloned());
    let mut is_changed = run_mutating_pass(call, object.as_deref_mut(), trace)?;
    if let Some(((observed, submitted), object)) =
        observed.zip(submitted).zip(object.as_deref_mut())
    {
        is_changed |= observed.admit(call, &submitted, object)?;
    }
    if is_changed {
        run_mutating_pass(&Attributes { is_reinvocation: true, ..*call }, object, trace)?;
    }
    Ok(())
}

/// Runs each plugin once. Returns whether a webhook or policy changed the object.
fn run_mutating_pass(
    call: &Attributes<'_>,
    mut object: Option<&mut Object>,
    trace: &mut PluginTrace,
) -> Result<bool, AdmissionStop> {
    let mut is_changed = false;
    let lists_changes = trace.is_some() && call.context.lists_changes;
    for (name, plugin) in enabled_plugins(call) {
        let is_dynamic = call.context.registrations.has_mutators() && plugin.is_dynamic_mutator();
        let before = object.as_deref().filter(|_| is_dynamic || lists_changes).cloned();
        let verdict = plugin.admit(call, object.as_deref_mut());
        let current = object.as_deref();
        let change = before.as_ref().zip(current).filter(|(before, current)| !current.same(before));
        is_changed |= is_dynamic && change.is_some();
        if let Some(trace) = trace.as_mut().filter(|_| lists_changes) {
            let remarks =
                if is_dynamic { plugin.observer_remarks(call, current) } else { Vec::new() };
            let changes =
                change.map(|(before, current)| apply_mutations::changed_fields(before, current));
            trace.extend(record_plugin_actions(
                name,
                &verdict,
                (changes.unwrap_or_default(), remarks),
            ));
        }
        verdict?;
    }
    Ok(is_changed)
}

/// Runs the validating phase of admission.
///
/// Errors: returns the error of the first plugin that fails.
pub(super) fn validate(
    call: &Attributes<'_>,
    object: Option<&Object>,
    trace: &mut PluginTrace,
) -> Result<(), AdmissionStop> {
    enabled_plugins(call).try_for_each(|(name, plugin)| {
        let verdict = plugin.validate(call, object);
        if let Some(trace) = trace {
            let is_dynamic = plugin.is_dynamic_mutator();
            let remarks =
                if is_dynamic { Vec::new() } else { plugin.observer_remarks(call, object) };
            if verdict.is_ok() && remarks.is_empty() {
                return Ok(());
            }
            let note = record_plugin_actions(name, &verdict, (Vec::new(), remarks));
            trace.extend(note.map(|note| AdmissionPluginResult {
                notices: plugin.notices(call, object),
                ..note
            }));
        }
        verdict
    })
}

/// Records a plugin's actions, or returns `None` if there were none.
fn record_plugin_actions(
    plugin: &'static str,
    verdict: &Result<(), AdmissionStop>,
    (changes, remarks): (Vec<String>, Vec<String>),
) -> Option<AdmissionPluginResult> {
    let refused = matches!(verdict, Err(AdmissionStop::Denied(_)));
    if !refused && changes.is_empty() && remarks.is_empty() {
        return None;
    }
    let actions = changes.into_iter().chain(remarks).map(Str::from).collect();
    Some(AdmissionPluginResult { plugin, did: actions, notices: Vec::new(), refused })
}

impl Operation {
    pub(super) const fn from_call(call: &ApiCall) -> Operation {
        match call {
            ApiCall::Create { .. }
            | ApiCall::Bind { .. }
            | ApiCall::Evict { .. }
            | ApiCall::Token { .. } => Operation::Create,
            ApiCall::Delete { .. } => Operation::Delete,
            ApiCall::Get { .. }
            | ApiCall::List { .. }
            | ApiCall::Update { .. }
            | ApiCall::Patch { .. } => Operation::Update,
        }
    }
}

impl Attributes<'_> {
    /// Whether the request creates an object, as opposed to a subresource.
    fn is_object_creation(&self) -> bool {
        self.operation == Operation::Create && self.subresource.is_empty()
    }

    /// Whether to invoke a webhook or policy in this pass.
    fn should_invoke(&self, name: (&str, &str), object: Option<&Object>) -> bool {
        let is_due = || {
            self.reinvocations
                .zip(object)
                .is_some_and(|(tracker, current)| tracker.needs_reinvocation(name, current))
        };
        !self.is_reinvocation || is_due()
    }

    /// Marks a webhook or policy for reinvocation if the object changes later.
    fn register_reinvocation(&self, name: (&str, &str), object: Option<&Object>) {
        if let Some((tracker, object)) =
            self.reinvocations.zip(object).filter(|_| !self.is_reinvocation)
        {
            tracker.record_invocation(name, object);
        }
    }

    fn get_cached<R: Resource>(&self, key: &ObjectKey) -> Option<&Arc<R>> {
        self.context.caches[R::KIND.index()].get(key).and_then(|entry| R::of(&entry.object))
    }

    /// Gets an object from the cache. Falls back to etcd on a miss, because the cache may lag.
    ///
    /// Errors: the object must be read from etcd first.
    fn get_from_cache_or_etcd<R: Resource>(
        &self,
        key: ObjectKey,
    ) -> Result<Option<Arc<R>>, AdmissionStop> {
        if let Some(found) = self.get_cached::<R>(&key) {
            return Ok(Some(found.clone()));
        }
        match self.context.side_effects.previous_read(R::KIND, &key) {
            Some(found) => Ok(found.as_ref().and_then(R::of).cloned()),
            None => Err(AdmissionStop::NeedsRead(R::KIND, key)),
        }
    }

    /// Like `find`, for a kind known only at run time.
    ///
    /// Errors: the object must be read from etcd first.
    pub(super) fn find_object(
        &self,
        kind: Kind,
        key: ObjectKey,
    ) -> Result<Option<Object>, AdmissionStop> {
        if let Some(entry) = self.context.caches[kind.index()].get(&key) {
            return Ok(Some(entry.object.clone()));
        }
        self.context
            .side_effects
            .previous_read(kind, &key)
            .cloned()
            .ok_or(AdmissionStop::NeedsRead(kind, key))
    }

    fn list_cached<R: Resource>(&self) -> impl Iterator<Item = &Arc<R>> {
        self.context.caches[R::KIND.index()].all().filter_map(R::of)
    }

    /// Lists the cached objects of a kind in the request's namespace. If the request has read a newer version
    /// of an object, that version is used.
    pub(super) fn list_in_namespace<R: Resource>(&self) -> impl Iterator<Item = &Arc<R>> {
        let objects = self.context.caches[R::KIND.index()].in_namespace(&self.key.namespace);
        objects.filter_map(R::of).filter_map(|object| {
            let version = |object: &R| object.meta().resource_version;
            match self.context.side_effects.previous_read(R::KIND, &object.key()) {
                Some(None) => None,
                Some(Some(read)) => Some(
                    R::of(read).filter(|read| version(read) > version(object)).unwrap_or(object),
                ),
                None => Some(object),
            }
        })
    }

    /// Whether this request has already written the given object, which admission required to be updated
    /// first.
    pub(super) fn has_completed_write(&self, kind: Kind, name: &Str) -> bool {
        let mut writes = self.context.side_effects.writes.iter();
        writes.any(|(written_kind, key)| *written_kind == kind && key.name == *name)
    }
}

impl AdmissionSideEffects {
    fn previous_read(&self, kind: Kind, key: &ObjectKey) -> Option<&Option<Object>> {
        let mut read = self.read.iter();
        read.find(|(read_kind, read_key, _)| *read_kind == kind && read_key == key)
            .map(|(_, _, found)| found)
    }

    pub(super) fn record_read(&mut self, kind: Kind, key: ObjectKey, found: Option<Object>) {
        self.read.retain(|(read_kind, read_key, _)| *read_kind != kind || *read_key != key);
        self.read.push((kind, key, found));
    }

    pub(super) fn record_webhook_calls(&mut self, calls: Vec<WebhookCall>, waited: Span) {
        self.webhook_calls.extend(calls);
        self.webhook_wait += waited;
    }

    pub(super) fn record_write(&mut self, kind: Kind, key: ObjectKey) {
        self.writes.push((kind, key));
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Calls `test` with the admission attributes of a create request. The caches are empty.
    pub(super) fn with_create_attributes<T>(
        kind: Kind,
        test: impl FnOnce(Attributes<'_>) -> T,
    ) -> T {
        let tolerations = Tolerations::new(&super::super::config::Config::default());
        let caches: Vec<KindCache> = Kind::ALL.into_iter().map(KindCache::new).collect();
        let (side_effects, registrations) =
            (AdmissionSideEffects::default(), AdmissionRegistrations::default());
        test(Attributes {
            operation: Operation::Create,
            subresource: "",
            kind,
            key: &ObjectKey::new("shop", "web"),
            user: None,
            old: None,
            now: Time::default(),
            is_reinvocation: false,
            reinvocations: None,
            context: AdmissionContext {
                tolerations: &tolerations,
                caches: &caches,
                side_effects: &side_effects,
                pod_security_version: 37,
                validates_resize_fit: true,
                lists_changes: true,
                registrations: &registrations,
                disabled: &PluginNames::default(),
                authorizer: None,
                observed: None,
            },
        })
    }

    #[test]
    fn plugin_names_are_unique() {
        let mut names: Vec<_> = PLUGINS.iter().map(|(name, _)| name).collect();
        names.sort_unstable();
        names.dedup();
        assert_eq!(names.len(), PLUGINS.len());
    }
}
