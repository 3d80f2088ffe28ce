//! Namespace controller: deletes the contents of a terminating namespace, then finalizes it.
//!
//! One look: read the namespace afresh, list every kind in it, delete what is there, list again;
//! nothing left → take the finalizer `kubernetes` off; something left → look again later (pods
//! take their grace period). While an APIService is not available, nobody can tell whether the
//! namespace has objects of its kinds: the rest is deleted, and the namespace stays Terminating.
//!
//! Soft state: none.
//!
//! Simplified: upstream deletes a whole kind of a namespace in one call; here object by object.
//! Source: kubernetes/kubernetes:pkg/controller/namespace/{namespace_controller.go,
//! deletion/namespaced_resources_deleter.go}.

#[doc(hidden)]
pub use crate::api::small_core_kinds::FINALIZER_KUBERNETES;
use crate::api::{Condition, Kind, Namespace, Object, ObjectKey, Str, Time};
use crate::client::RetryLimit;
use crate::kernel::{OrderedMap, Span};
use crate::wire::api::{ApiCall, ApiOk, DeleteOptions, Part, Patch, Scope, Spelling};

use super::api_service_availability;
use super::config::Config;
use super::controller_trait::{
    Answer, Controller, Next, Plan, Queue, View, answered_object, is_failure,
};
use super::informers::Change;

#[doc(hidden)]
pub use crate::aliases::controllers_namespace::*;

/// How long it waits after a deletion was asked for, so that every API server knows of it.
/// Source: kubernetes/kubernetes:pkg/controller/namespace/namespace_controller.go
/// `namespaceDeletionGracePeriod`.
pub const NAMESPACE_DELETION_GRACE_PERIOD: Span = Span::secs(5);
/// Longest wait between two failed looks.
/// Source: kubernetes/kubernetes:pkg/controller/namespace/namespace_controller.go.
const RETRY_MAX: Span = Span::secs(60);

/// The namespace controller.
#[derive(Clone, Debug)]
pub struct NamespaceController;

/// What the calls under way are for.
#[derive(Clone, Debug)]
pub enum Phase {
    /// The namespace is read afresh.
    Fresh,
    /// Everything in it is listed.
    List(Object),
    /// Everything in it is deleted.
    Delete(Object),
    /// What is left is listed.
    Count(Object),
}

impl Controller for NamespaceController {
    type Key = ObjectKey;
    type Progress = Phase;

    const NAME: &'static str = "namespace-controller";
    const KINDS: &'static [Kind] = &[Kind::Namespace];

    fn new(_config: &Config) -> Self {
        NamespaceController
    }

    fn workers(config: &Config) -> u32 {
        config.concurrent_namespace_syncs
    }

    fn retry_limit() -> RetryLimit {
        RetryLimit { max: RETRY_MAX, qps: 0, ..RetryLimit::default() }
    }

    fn spelled(call: &ApiCall) -> Option<Spelling> {
        super::as_update(call)
    }

    fn observe(&mut self, _view: &View<'_>, change: &Change, queue: &mut Queue<'_, ObjectKey>) {
        if change.new.as_ref().is_some_and(|namespace| namespace.meta().is_terminating()) {
            queue.add_after(change.key(), NAMESPACE_DELETION_GRACE_PERIOD);
        }
    }

    fn reconcile(&mut self, view: &View<'_>, key: &ObjectKey) -> Plan<Phase> {
        let cached = view.caches.get::<Namespace>(key);
        if !cached.is_some_and(|namespace| namespace.metadata.is_terminating()) {
            return Plan::done();
        }
        let call = ApiCall::Get { kind: Kind::Namespace, key: key.clone() };
        Plan::then(vec![call], Phase::Fresh)
    }

    fn resume(
        &mut self,
        view: &View<'_>,
        key: &ObjectKey,
        progress: Phase,
        answers: Vec<Answer>,
    ) -> Plan<Phase> {
        if answers.iter().any(is_failure) {
            return Plan::retry();
        }
        match progress {
            Phase::Fresh => match answers.first().and_then(answered_object) {
                Some(object) if is_unfinished(object) => {
                    Plan::then(lists(view, &key.name), Phase::List(object.clone()))
                }
                Some(_) | None => Plan::done(),
            },
            Phase::List(namespace) => {
                let calls = found(&answers).map(delete).collect();
                Plan::then(calls, Phase::Delete(namespace))
            }
            Phase::Delete(namespace) => Plan::then(lists(view, &key.name), Phase::Count(namespace)),
            Phase::Count(namespace) => count(view, &namespace, &answers),
        }
    }
}

fn is_unfinished(object: &Object) -> bool {
    let namespace = object.as_kind::<Namespace>();
    namespace.is_some_and(|namespace| {
        namespace.metadata.is_terminating()
            && namespace.spec.finalizers.contains(&FINALIZER_KUBERNETES)
    })
}

/// Lists every kind of object in a namespace, custom ones included.
fn lists(view: &View<'_>, namespace: &Str) -> Vec<ApiCall> {
    let scope = Scope { namespace: Some(namespace.clone()), ..Scope::default() };
    let kinds = Kind::ALL.into_iter().chain(view.caches.custom_kinds());
    let kinds = kinds.filter(|kind| kind.is_namespaced());
    kinds.map(|kind| ApiCall::List { kind, scope: scope.clone() }).collect()
}

fn found(answers: &[Answer]) -> impl Iterator<Item = &Object> {
    answers.iter().flat_map(|answer| match answer {
        Ok(ApiOk::List { items, .. }) => &items[..],
        Ok(ApiOk::Object(_) | ApiOk::Token(_) | ApiOk::Done) | Err(_) => &[],
    })
}

fn delete(object: &Object) -> ApiCall {
    let options = DeleteOptions { uid: Some(object.meta().uid), ..DeleteOptions::default() };
    ApiCall::Delete { kind: object.kind(), key: object.key(), options }
}

/// What is left in a namespace, as its conditions tell.
///
/// Source: kubernetes/kubernetes:pkg/controller/namespace/deletion/status_condition_utils.go.
fn conditions(answers: &[Answer], undiscovered: &[String]) -> Vec<Condition> {
    let mut kinds: OrderedMap<String, usize> = OrderedMap::new();
    let mut finalizers: OrderedMap<&Str, usize> = OrderedMap::new();
    for object in found(answers) {
        let facts = object.kind().facts();
        *kinds.entry(format!("{}.{}", facts.plural, facts.group())).or_default() += 1;
        for finalizer in &object.meta().finalizers {
            *finalizers.entry(finalizer).or_default() += 1;
        }
    }
    let condition = |kind: &'static str, holds: bool, reason: &'static str, message: String| {
        Condition::new(kind.into(), holds, reason.into(), message.into())
    };
    let left: Vec<String> = kinds
        .iter()
        .map(|(kind, count)| format!("{kind} has {count} resource instances"))
        .collect();
    let held: Vec<String> = finalizers
        .iter()
        .map(|(name, count)| format!("{name} in {count} resource instances"))
        .collect();
    let (content, finalizing) = (
        format!("Some resources are remaining: {}", left.join(", ")),
        format!("Some content in the namespace has finalizers remaining: {}", held.join(", ")),
    );
    let removed = "All content successfully removed".to_owned();
    let gone = "All content-preserving finalizers finished".to_owned();
    let parsed = "All legacy kube types successfully parsed".to_owned();
    let deleted = "All content successfully deleted, may be waiting on finalization".to_owned();
    vec![
        discovery(undiscovered),
        condition(
            "NamespaceDeletionGroupVersionParsingFailure",
            false,
            "ParsedGroupVersions",
            parsed,
        ),
        condition("NamespaceDeletionContentFailure", false, "ContentDeleted", deleted),
        if left.is_empty() {
            condition("NamespaceContentRemaining", false, "ContentRemoved", removed)
        } else {
            condition("NamespaceContentRemaining", true, "SomeResourcesRemain", content)
        },
        if held.is_empty() {
            condition("NamespaceFinalizersRemaining", false, "ContentHasNoFinalizers", gone)
        } else {
            condition("NamespaceFinalizersRemaining", true, "SomeFinalizersRemain", finalizing)
        },
    ]
}

/// The condition that names the group versions whose resources could not be discovered.
///
/// Source: as above, `ProcessDiscoverResourcesErr`; kubernetes/client-go:discovery
/// `ErrGroupDiscoveryFailed`, `StaleGroupVersionError`.
fn discovery(undiscovered: &[String]) -> Condition {
    let kind = arcstr::literal!("NamespaceDeletionDiscoveryFailure");
    if undiscovered.is_empty() {
        let message = "All resources successfully discovered".into();
        return Condition::new(kind, false, "ResourcesDiscovered".into(), message);
    }
    let stale = |name: &String| format!("{name}: stale GroupVersion discovery: {name}");
    let message = format!(
        "Discovery failed for some groups, {} failing: unable to retrieve the complete list of \
         server APIs: {}",
        undiscovered.len(),
        undiscovered.iter().map(stale).collect::<Vec<_>>().join(", ")
    );
    Condition::new(kind, true, "DiscoveryFailed".into(), message.into())
}

/// The write of the conditions, if one of them changed.
fn report(namespace: &Object, wanted: Vec<Condition>, now: Time) -> Option<ApiCall> {
    let mut conditions = namespace.conditions().cloned().unwrap_or_default();
    let mut changed = false;
    for condition in wanted {
        changed |= conditions.set(condition, now);
    }
    let patch = Box::new(Patch::Conditions(conditions.0.to_vec()));
    changed.then(|| ApiCall::Patch { kind: Kind::Namespace, key: namespace.key(), patch })
}

/// Nothing left: the namespace may go. Else: look again after half of the longest grace period, or,
/// when discovery fails, later after each failure.
fn count(view: &View<'_>, namespace: &Object, answers: &[Answer]) -> Plan<Phase> {
    let grace = |object: &Object| {
        let seconds = object.meta().deletion_grace_period_seconds.unwrap_or(0);
        u64::try_from(seconds).unwrap_or(0)
    };
    let undiscovered = api_service_availability::unavailable(view.caches);
    let next = if undiscovered.is_empty() {
        let longest = found(answers).map(grace).max();
        longest.map(|longest| Next::Done { after: Some(Span::secs(longest / 2 + 1)) })
    } else {
        Some(Next::Retry)
    };
    if let Some(next) = next {
        let call = report(namespace, conditions(answers, &undiscovered), view.now);
        return Plan { calls: call.into_iter().collect(), events: Vec::new(), next };
    }
    let Some(namespace) = namespace.as_kind::<Namespace>() else { return Plan::done() };
    let mut finished = Namespace::clone(namespace);
    finished.spec.finalizers.retain(|finalizer| *finalizer != FINALIZER_KUBERNETES);
    Plan::last(vec![ApiCall::Update { object: finished.into(), part: Part::Finalize }])
}

#[cfg(test)]
mod tests {
    use super::super::test_harness::{Rig, replica_set};
    use super::*;
    use crate::api::{ConfigMap, ObjectMeta, Pod, ReplicaSet};

    #[test]
    fn a_namespace_is_emptied_and_then_goes() {
        let mut rig = Rig::of::<NamespaceController>();
        let mut namespace = Namespace::default();
        namespace.metadata.name = "default".into();
        namespace.spec.finalizers.push(FINALIZER_KUBERNETES);
        rig.create(namespace);
        rig.create(replica_set("web", 1));
        rig.create(ConfigMap { metadata: ObjectMeta::named("default", "c"), ..Default::default() });
        rig.create(ConfigMap { metadata: ObjectMeta::named("other", "c"), ..Default::default() });
        let mut pod = Pod { metadata: ObjectMeta::named("default", "p"), ..Pod::default() };
        pod.spec.node_name = "n1".into();
        let pod = rig.create(pod);
        let now = Time(rig.now);
        rig.change::<Namespace>(&ObjectKey::new("", "default"), |namespace| {
            namespace.metadata.deletion_timestamp = Some(now);
        });
        rig.pass(Span::secs(4));
        assert_eq!(rig.take_writes(), [""; 0]);
        rig.pass(Span::secs(2));
        // The pod takes its time; the rest is gone.
        assert_eq!((rig.all::<ReplicaSet>().len(), rig.all::<ConfigMap>().len()), (0, 1));
        assert_eq!((rig.all::<Pod>().len(), rig.all::<Namespace>().len()), (1, 1));
        rig.remove(Kind::Pod, &pod.key());
        rig.pass(Span::secs(16));
        assert!(rig.all::<Namespace>().is_empty());
    }
}
