//! Label indexes for finding pods by selector, adoptable orphans, and the workloads and budgets that select a
//! pod.

use crate::api::{
    DaemonSet, Deployment, Job, Kind, LabelSelector, Labels, Object, ObjectKey, ObjectMeta,
    PodDisruptionBudget, ReplicaSet, ReplicationController, Resource as _, StatefulSet, Str,
};
use crate::client::{LabelIndex, SelectorIndex, selector_requirements};
use crate::kernel::{OrderedMap, OrderedSet, Shared, SharedMap};
use crate::pod_counts_by_owner::{PodSelector, per_pod_labels, shared_labels, uses_per_pod_labels};

use super::InformerEvent;

const NO_LABELS: &Labels = &Labels::EMPTY;

/// The label indexes. They change only when an object is added or deleted, or its labels, controller or
/// selector change.
#[derive(Clone, Debug, Default)]
pub(super) struct LabelIndexes {
    /// The names of pods by namespace and shared labels.
    groups: SharedMap<(Str, Labels), Shared<OrderedSet<Str>>>,
    /// Indexes `groups` by label.
    group_labels: LabelIndex<Labels>,
    /// An index from pod-specific labels to the pod's name and the labels that it shares with other pods.
    per_pod_labels: LabelIndex<(Labels, Str)>,
    /// The names of objects that could be adopted.
    orphans: OrderedMap<Kind, LabelIndex<Str>>,
    /// Object names, indexed by selector.
    selectors: OrderedMap<Kind, SelectorIndex<Str>>,
}

/// The selector of a workload or a PodDisruptionBudget.
fn object_selector(object: &Object) -> Option<LabelSelector> {
    let rc_selector =
        || ReplicationController::of(object).map(|workload| workload.spec.selector.clone());
    ReplicaSet::of(object)
        .map(|workload| &workload.spec.selector)
        .or_else(|| Deployment::of(object).map(|workload| &workload.spec.selector))
        .or_else(|| StatefulSet::of(object).map(|workload| &workload.spec.selector))
        .or_else(|| DaemonSet::of(object).map(|workload| &workload.spec.selector))
        .or_else(|| Job::of(object)?.spec.selector.as_ref())
        .or_else(|| PodDisruptionBudget::of(object)?.spec.selector.as_ref())
        .cloned()
        .or_else(|| rc_selector().map(LabelSelector::of))
}

/// The labels of an object without a managing controller.
fn orphan_labels(meta: &ObjectMeta) -> Option<&Labels> {
    meta.controller().is_none().then_some(&meta.labels)
}

impl LabelIndexes {
    pub(super) fn update(&mut self, change: &InformerEvent) {
        let kind = change.kind();
        let ObjectMeta { namespace, name, .. } = change.object().meta();
        let metas = [&change.old, &change.new].map(|side| side.as_ref().map(Object::meta));
        if matches!(kind, Kind::Pod | Kind::ReplicaSet | Kind::ControllerRevision) {
            let [before, after] = metas.map(|meta| meta.and_then(orphan_labels));
            if before != after {
                let orphans = self.orphans.entry(kind).or_default();
                before.into_iter().for_each(|labels| orphans.remove(namespace, name, labels));
                after.into_iter().for_each(|labels| orphans.insert(namespace, name, labels));
            }
        }
        if kind == Kind::Pod {
            let [before, after] = metas.map(|meta| meta.map(|meta| &meta.labels));
            if before != after {
                before.into_iter().for_each(|labels| self.remove_pod(&change.key(), labels));
                after.into_iter().for_each(|labels| self.insert_pod(&change.key(), labels));
            }
            return;
        }
        let [before, after] =
            [&change.old, &change.new].map(|object| object.as_ref().and_then(object_selector));
        if before != after {
            self.selectors.entry(kind).or_default().set_selector(
                namespace,
                name.clone(),
                after.as_ref(),
            );
        }
    }

    fn insert_pod(&mut self, ObjectKey { namespace, name }: &ObjectKey, labels: &Labels) {
        let shared = shared_labels(labels);
        let names = self.groups.get_or_default(&(namespace.clone(), shared.clone()));
        if names.is_empty() {
            self.group_labels.insert(namespace, &shared, &shared);
        }
        names.insert(name.clone());
        if shared.len() < labels.len() {
            self.per_pod_labels.insert(namespace, &(shared, name.clone()), &per_pod_labels(labels));
        }
    }

    fn remove_pod(&mut self, ObjectKey { namespace, name }: &ObjectKey, labels: &Labels) {
        let group = (namespace.clone(), shared_labels(labels));
        let Some(names) = self.groups.get_mut(&group) else { return };
        names.remove(name);
        if names.is_empty() {
            self.groups.remove(&group);
            self.group_labels.remove(namespace, &group.1, &group.1);
        }
        if group.1.len() < labels.len() {
            self.per_pod_labels.remove(
                namespace,
                &(group.1, name.clone()),
                &per_pod_labels(labels),
            );
        }
    }

    /// Returns the names of the pods that may match a selector, grouped by their shared labels. A selector
    /// that uses pod-specific labels may match only part of a group.
    pub(super) fn candidate_pod_groups<'a>(
        &'a self,
        namespace: &'a Str,
        selector: &'a impl PodSelector,
    ) -> impl Iterator<Item = &'a OrderedSet<Str>> {
        let per_pod = uses_per_pod_labels(selector);
        let (pairs, expressions) = selector.requirements().unwrap_or((NO_LABELS, &[]));
        let narrowed = (&shared_labels(pairs), if per_pod { &[] } else { expressions });
        let groups = self.group_labels.matching_keys(namespace, narrowed).into_iter();
        groups
            .filter(move |labels| per_pod || selector.selects(labels))
            .filter_map(|labels| self.groups.get(&(namespace.clone(), labels.clone())))
            .map(|names| &**names)
    }

    /// Returns the names of the pods that have the pod-specific labels required by the selector, if it
    /// requires any. The order is that of [`Self::groups`].
    pub(super) fn find_by_per_pod_labels(
        &self,
        namespace: &Str,
        selector: &impl PodSelector,
    ) -> Option<Vec<&Str>> {
        let labels =
            Some(per_pod_labels(selector.requirements()?.0)).filter(|labels| !labels.is_empty())?;
        let matches = self.per_pod_labels.matching_keys(namespace, (&labels, &[]));
        Some(matches.into_iter().map(|(_, name)| name).collect())
    }

    /// The sorted names of the orphans that match a selector.
    pub(super) fn matching_orphan_names(
        &self,
        kind: Kind,
        namespace: &Str,
        selector: &LabelSelector,
    ) -> Vec<&Str> {
        let index = self.orphans.get(&kind);
        index
            .map(|index| index.matching_keys(namespace, selector_requirements(selector)))
            .unwrap_or_default()
    }

    /// The sorted names of the objects of `kind` whose selector matches `meta`.
    pub(super) fn names_with_matching_selector(&self, kind: Kind, meta: &ObjectMeta) -> Vec<&Str> {
        let index = self.selectors.get(&kind);
        index
            .map(|index| index.matching_selectors(&meta.namespace, &meta.labels))
            .unwrap_or_default()
    }
}
