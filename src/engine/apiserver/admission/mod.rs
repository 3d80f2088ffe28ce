//! Step 3, admission control: plugins mutate or reject every write.
//!
//! A plugin is one file and one line in [`PLUGINS`], which has Kubernetes' own order. It hears of a
//! write twice: first to complete it ([`Plugin::admit`]), and again when every plugin has had its say
//! and the object is valid ([`Plugin::validate`]).
//!
//! Simplified: an update is checked before the plugins complete it, and again if they change it.
//! Somebody outside may change an object, too; then every plugin hears of it a second time.
//! Source: kubernetes/kubernetes:pkg/kubeapiserver/options/plugins.go, `AllOrderedPlugins`;
//! kubernetes/apiserver:pkg/admission/interfaces.go.

mod admission_webhooks;
mod apply_mutations;
mod default_storage_class;
mod default_toleration_seconds;
mod limit_ranger;
mod mutating_admission_policy;
mod namespace_lifecycle;
mod node_restriction;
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

use std::sync::{Arc, LazyLock};

use crate::api::{Kind, Object, ObjectKey, Resource, Str, Time};
use crate::kernel::Span;
use crate::wire::api::{ApiCall, Status};
use crate::wire::observer_notes::{Notice, PluginNote};

use super::authenticate::Identity;
use super::authorize::Rights;
use super::flag_types::PluginNames;
use super::watchcache::KindCache;

pub(super) use admission_webhooks::Asked;
pub(super) use default_toleration_seconds::Tolerations;
pub(super) use registrations::{KINDS as REGISTRATIONS, Registrations};

/// What is done to an object. Making a subresource (`binding`, `eviction`) is a create, too.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Operation {
    Create,
    Update,
    Delete,
}

/// What a plugin is told of a write, and what it may look at.
///
/// Source: kubernetes/apiserver:pkg/admission/interfaces.go, `Attributes`.
#[derive(Clone, Copy)]
pub(super) struct Attributes<'a> {
    pub(super) operation: Operation,
    /// `status`, `scale`, `eviction` …; empty for the object itself.
    pub(super) subresource: &'static str,
    pub(super) kind: Kind,
    /// Namespace and name of the object.
    pub(super) key: &'a ObjectKey,
    /// Who asks; none for the server itself.
    pub(super) who: Option<&'a Identity>,
    /// The object as it is stored; none when it is made.
    pub(super) old: Option<&'a Object>,
    pub(super) now: Time,
    /// Whether somebody outside has changed the object, and everybody looks at it a second time.
    pub(super) is_again: bool,
    /// Who wants to be asked that second time; none while nobody may change the object.
    pub(super) answered: Option<&'a reinvocation::Answered>,
    pub(super) known: Known<'a>,
}

/// What the server knows.
#[derive(Clone, Copy)]
pub(super) struct Known<'a> {
    /// The tolerations that every pod gets, made once.
    pub(super) tolerations: &'a Tolerations,
    /// What the caches hold, by [`Kind::index`].
    pub(super) caches: &'a [KindCache],
    /// What this call has to do with other objects.
    pub(super) beside: &'a Beside,
    /// The newest version of the Pod Security Standards.
    pub(super) standards: u32,
    /// Whether no pod may be made larger than its node.
    pub(super) bounds_resizes: bool,
    /// Whether observers want to know which fields each plugin has set.
    pub(super) lists_changes: bool,
    /// Who else is asked.
    pub(super) registrations: &'a Registrations,
    /// Plugins that are switched off.
    pub(super) disabled: &'a PluginNames,
    /// By what the authorizers judge, for expressions that ask them.
    pub(super) rights: Option<Rights<'a>>,
}

/// What one call has read and written of other objects before its own.
#[derive(Clone, Debug, Default)]
pub(super) struct Beside {
    /// Objects that were read from etcd, since the caches did not have them, or not as they are;
    /// none: there is no such object.
    read: Vec<(Kind, ObjectKey, Option<Object>)>,
    /// What had to be written first, and is.
    written: Vec<(Kind, ObjectKey)>,
    /// Webhooks that were called.
    asked: Vec<Asked>,
    /// How long the call has waited for them.
    pub(super) waited: Span,
}

/// Why a plugin does not let a write go on.
#[derive(Debug)]
pub(super) enum Stop {
    /// It is refused.
    Refused(Status),
    /// The plugin must know first what etcd has under this key; it is asked again then.
    Ask(Kind, ObjectKey),
    /// This must be written first, over the version that it carries; the plugin is asked again then.
    First(Object),
    /// These webhooks must be called first, all at one time; the plugin is asked again then.
    Outside(Vec<Asked>),
}

impl From<Status> for Stop {
    fn from(status: Status) -> Self {
        Stop::Refused(status)
    }
}

/// One admission plugin. `object` is what shall be stored; none for a deletion and for subresources
/// that are no part of the object.
trait Plugin: Sync {
    /// Whether it has anything to say about objects of a kind; of others it does not hear.
    fn minds(&self, _kind: Kind) -> bool {
        true
    }

    /// Completes the object, or stops the write.
    fn admit(&self, _call: &Attributes<'_>, _object: Option<&mut Object>) -> Result<(), Stop> {
        Ok(())
    }

    /// Looks at what came of it, and may stop the write.
    fn validate(&self, _call: &Attributes<'_>, _object: Option<&Object>) -> Result<(), Stop> {
        Ok(())
    }

    /// Whether it lets others change the object, whom the server does not know.
    fn is_from_outside(&self) -> bool {
        false
    }

    /// What observers are told beside the verdict. It decides nothing.
    fn remarks(&self, _call: &Attributes<'_>, _object: Option<&Object>) -> Vec<String> {
        Vec::new()
    }

    /// Which of its remarks go to the caller, or into the audit trail.
    fn notices(&self, _call: &Attributes<'_>, _object: Option<&Object>) -> Vec<Notice> {
        Vec::new()
    }
}

/// A plugin with its name.
type Named = (&'static str, &'static dyn Plugin);

/// The plugins by upstream's names, in upstream's order.
const PLUGINS: &[Named] = &[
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
    ("PodResizeValidator", &pod_resize_validator::PodResizeValidator),
    ("MutatingAdmissionPolicy", &mutating_admission_policy::MutatingAdmissionPolicy),
    ("MutatingAdmissionWebhook", &admission_webhooks::MutatingAdmissionWebhook),
    ("ValidatingAdmissionPolicy", &validating_admission_policy::ValidatingAdmissionPolicy),
    ("ValidatingAdmissionWebhook", &admission_webhooks::ValidatingAdmissionWebhook),
    ("ResourceQuota", &resource_quota::ResourceQuotaPlugin),
];

/// By the number of a kind, the plugins that mind it; for custom kinds, which come last, all.
static MINDING: LazyLock<Vec<Vec<&Named>>> = LazyLock::new(|| {
    let minding = |kind: Kind| PLUGINS.iter().filter(|(_, plugin)| plugin.minds(kind)).collect();
    Kind::ALL.into_iter().map(minding).chain([PLUGINS.iter().collect()]).collect()
});

/// The names of all plugins.
pub(super) fn names() -> impl Iterator<Item = &'static str> {
    PLUGINS.iter().map(|(name, _)| *name)
}

/// The plugins that look at a write.
fn plugins(call: &Attributes<'_>) -> impl Iterator<Item = &'static Named> {
    let disabled = call.known.disabled;
    let minding = &MINDING[call.kind.index()];
    minding.iter().copied().filter(move |(name, _)| !disabled.contains(name))
}

/// What observers are told of the plugins; none when nobody wants to know.
pub(super) type Told = Option<Vec<PluginNote>>;

/// Lets the plugins complete a write.
///
/// Errors: the first plugin that stops it.
/// Source: kubernetes/apiserver:pkg/admission/reinvocation.go.
pub(super) fn admit(
    call: &Attributes<'_>,
    mut object: Option<&mut Object>,
    told: &mut Told,
) -> Result<(), Stop> {
    let answered = reinvocation::Answered::default();
    let call = &Attributes { answered: Some(&answered), ..*call };
    if admit_once(call, object.as_deref_mut(), told)? {
        admit_once(&Attributes { is_again: true, ..*call }, object, told)?;
    }
    Ok(())
}

/// Asks every plugin once; whether somebody outside has changed the object.
fn admit_once(
    call: &Attributes<'_>,
    mut object: Option<&mut Object>,
    told: &mut Told,
) -> Result<bool, Stop> {
    let mut is_changed = false;
    let lists_changes = told.is_some() && call.known.lists_changes;
    for (name, plugin) in plugins(call) {
        let is_outside = plugin.is_from_outside() && call.known.registrations.may_change();
        let before = object.as_deref().filter(|_| is_outside || lists_changes).cloned();
        let verdict = plugin.admit(call, object.as_deref_mut());
        let now = object.as_deref();
        let change = before.as_ref().zip(now).filter(|(before, now)| !now.same(before));
        is_changed |= is_outside && change.is_some();
        if let Some(told) = told.as_mut().filter(|_| lists_changes) {
            let remarks = if is_outside { plugin.remarks(call, now) } else { Vec::new() };
            let changes = change.map(|(before, now)| apply_mutations::differences(before, now));
            told.extend(note(name, &verdict, (changes.unwrap_or_default(), remarks)));
        }
        verdict?;
    }
    Ok(is_changed)
}

/// Lets the plugins look at what shall be stored.
///
/// Errors: the first plugin that stops it.
pub(super) fn validate(
    call: &Attributes<'_>,
    object: Option<&Object>,
    told: &mut Told,
) -> Result<(), Stop> {
    plugins(call).try_for_each(|(name, plugin)| {
        let verdict = plugin.validate(call, object);
        if let Some(told) = told {
            let is_outside = plugin.is_from_outside();
            let remarks = if is_outside { Vec::new() } else { plugin.remarks(call, object) };
            let note = note(name, &verdict, (Vec::new(), remarks));
            told.extend(
                note.map(|own| PluginNote { notices: plugin.notices(call, object), ..own }),
            );
        }
        verdict
    })
}

/// What a plugin did; none when it only looked.
fn note(
    plugin: &'static str,
    verdict: &Result<(), Stop>,
    (changes, remarks): (Vec<String>, Vec<String>),
) -> Option<PluginNote> {
    let refused = matches!(verdict, Err(Stop::Refused(_)));
    if !refused && changes.is_empty() && remarks.is_empty() {
        return None;
    }
    let did = changes.into_iter().chain(remarks).map(Str::from).collect();
    Some(PluginNote { plugin, did, notices: Vec::new(), refused })
}

impl Operation {
    /// What a call does.
    pub(super) const fn of(call: &ApiCall) -> Operation {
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
    /// Whether an object is made, and not one of its subresources.
    fn makes_object(&self) -> bool {
        self.operation == Operation::Create && self.subresource.is_empty()
    }

    /// Whether somebody outside has its turn in this round.
    fn is_turn_of(&self, name: (&str, &str), object: Option<&Object>) -> bool {
        let is_due = || self.answered.zip(object).is_some_and(|(all, now)| all.is_due(name, now));
        !self.is_again || is_due()
    }

    /// Somebody outside has answered, and wants to be asked again if the object changes.
    fn may_ask_again(&self, name: (&str, &str), object: Option<&Object>) {
        if let Some((all, object)) = self.answered.zip(object).filter(|_| !self.is_again) {
            all.keep(name, object);
        }
    }

    /// One object, as the cache has it.
    fn cached<R: Resource>(&self, key: &ObjectKey) -> Option<&Arc<R>> {
        self.known.caches[R::KIND.index()].get(key).and_then(|entry| R::of(&entry.object))
    }

    /// One object, or none if there is none. The caches may be a little behind, so what they lack
    /// is looked up in etcd.
    ///
    /// Errors: it has to be looked up first.
    fn find<R: Resource>(&self, key: ObjectKey) -> Result<Option<Arc<R>>, Stop> {
        if let Some(found) = self.cached::<R>(&key) {
            return Ok(Some(found.clone()));
        }
        match self.known.beside.read_of(R::KIND, &key) {
            Some(found) => Ok(found.as_ref().and_then(R::of).cloned()),
            None => Err(Stop::Ask(R::KIND, key)),
        }
    }

    /// The same for a kind that is known only now.
    ///
    /// Errors: it has to be looked up first.
    pub(super) fn find_object(&self, kind: Kind, key: ObjectKey) -> Result<Option<Object>, Stop> {
        if let Some(entry) = self.known.caches[kind.index()].get(&key) {
            return Ok(Some(entry.object.clone()));
        }
        self.known.beside.read_of(kind, &key).cloned().ok_or(Stop::Ask(kind, key))
    }

    /// All objects of a kind that the cache holds.
    fn all<R: Resource>(&self) -> impl Iterator<Item = &Arc<R>> {
        self.known.caches[R::KIND.index()].all().filter_map(R::of)
    }

    /// The objects of a kind in the namespace of this call, each as new as this call has seen it.
    pub(super) fn in_namespace<R: Resource>(&self) -> impl Iterator<Item = &Arc<R>> {
        let inside = self.known.caches[R::KIND.index()].in_namespace(&self.key.namespace);
        inside.filter_map(R::of).filter_map(|object| {
            let version = |object: &R| object.meta().resource_version;
            match self.known.beside.read_of(R::KIND, &object.key()) {
                Some(None) => None,
                Some(Some(read)) => Some(
                    R::of(read).filter(|read| version(read) > version(object)).unwrap_or(object),
                ),
                None => Some(object),
            }
        })
    }

    /// Whether an object that had to be written first is written.
    pub(super) fn is_written(&self, kind: Kind, name: &Str) -> bool {
        let mut written = self.known.beside.written.iter();
        written.any(|(of, key)| *of == kind && key.name == *name)
    }
}

impl Beside {
    fn read_of(&self, kind: Kind, key: &ObjectKey) -> Option<&Option<Object>> {
        let mut read = self.read.iter();
        read.find(|(of, known, _)| *of == kind && known == key).map(|(_, _, found)| found)
    }

    /// Takes in what etcd has under a key.
    pub(super) fn has_read(&mut self, kind: Kind, key: ObjectKey, found: Option<Object>) {
        self.read.retain(|(of, known, _)| *of != kind || *known != key);
        self.read.push((kind, key, found));
    }

    /// Takes in that webhooks were called.
    pub(super) fn has_asked(&mut self, asked: Vec<Asked>, waited: Span) {
        self.asked.extend(asked);
        self.waited += waited;
    }

    /// Takes in that something is written that had to be.
    pub(super) fn has_written(&mut self, kind: Kind, key: ObjectKey) {
        self.written.push((kind, key));
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Calls `test` with the attributes of a create, with empty caches.
    pub(super) fn creating<T>(kind: Kind, test: impl FnOnce(Attributes<'_>) -> T) -> T {
        let tolerations = Tolerations::new(&super::super::config::Config::default());
        let caches: Vec<KindCache> = Kind::ALL.into_iter().map(KindCache::new).collect();
        let (beside, registrations) = (Beside::default(), Registrations::default());
        test(Attributes {
            operation: Operation::Create,
            subresource: "",
            kind,
            key: &ObjectKey::new("shop", "web"),
            who: None,
            old: None,
            now: Time::default(),
            is_again: false,
            answered: None,
            known: Known {
                tolerations: &tolerations,
                caches: &caches,
                beside: &beside,
                standards: 37,
                bounds_resizes: true,
                lists_changes: true,
                registrations: &registrations,
                disabled: &PluginNames::default(),
                rights: None,
            },
        })
    }

    #[test]
    fn plugins_have_names_of_their_own() {
        let mut names: Vec<_> = PLUGINS.iter().map(|(name, _)| name).collect();
        names.sort_unstable();
        names.dedup();
        assert_eq!(names.len(), PLUGINS.len());
    }
}
