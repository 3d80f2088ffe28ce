//! Derives the selector of the default spread constraints from a pod's Services and its owner.

use std::sync::Arc;

use crate::api::{
    Kind, LabelRequirement, LabelSelector, Labels, ObjectKey, Operator, Pod, ReplicaSet, Service,
    Str,
};
use crate::client::SelectorIndex;
use crate::kernel::{FixedMap, OrderedMap};

/// The selector cache is cleared when it reaches this many entries. Each StatefulSet pod needs its own entry,
/// because its labels are unique.
const MAX_MEMO_ENTRIES: usize = 1024;

/// A pod's labels, owner and namespace.
type SelectorMemoKey = (Labels, Option<(Kind, ObjectKey)>, Str);

/// The selectors of Services and of the controllers that own pods.
#[derive(Clone, Debug, Default)]
pub struct SpreadSelectors {
    /// Selectors of the Services of a namespace, by name.
    services: SelectorIndex<Str>,
    /// Selectors of ReplicaSets, StatefulSets and ReplicationControllers.
    sets: FixedMap<(Kind, ObjectKey), (LabelSelector, u64)>,
    memo: FixedMap<SelectorMemoKey, MemoizedSelector>,
    /// Incremented when a Service's selector changes.
    services_version: u64,
    /// Incremented when a controller's selector is added or changed.
    stamp: u64,
}

/// A cached selector and the versions it was computed from.
#[derive(Clone, Debug)]
struct MemoizedSelector {
    services_version: u64,
    set_stamp: u64,
    selector: Option<Arc<LabelSelector>>,
}

impl SpreadSelectors {
    /// Adds, updates or removes a Service.
    pub fn set_service(&mut self, key: &ObjectKey, service: Option<&Service>) {
        let selector = service.map(|service| &service.spec.selector).filter(|s| !s.is_empty());
        let selector = selector.cloned().map(LabelSelector::of);
        if self.services.set_selector(&key.namespace, key.name.clone(), selector.as_ref()) {
            self.services_version += 1;
        }
    }

    /// Adds, updates or removes a ReplicaSet.
    pub fn set_replica_set(&mut self, key: &ObjectKey, set: Option<&ReplicaSet>) {
        self.set_owner(Kind::ReplicaSet, key, set.map(|set| &set.spec.selector));
    }

    /// Adds, updates or removes the selector of an owning controller.
    pub fn set_owner(&mut self, kind: Kind, key: &ObjectKey, selector: Option<&LabelSelector>) {
        let owner = (kind, key.clone());
        let Some(selector) = selector else {
            self.sets.remove(&owner);
            return;
        };
        if self.sets.get(&owner).is_none_or(|(existing, _)| existing != selector) {
            self.stamp += 1;
            self.sets.insert(owner, (selector.clone(), self.stamp));
        }
    }

    /// Merges the selectors of the pod's Services and its controller. Returns `None` if it has neither.
    ///
    /// Source: kubernetes/kubernetes:pkg/scheduler/framework/plugins/helper/spread.go.
    pub fn default_selector(&mut self, pod: &Pod) -> Option<Arc<LabelSelector>> {
        let meta = &pod.metadata;
        let owner = meta.controller().map(|owner| {
            let key = ObjectKey { namespace: meta.namespace.clone(), name: owner.name.clone() };
            (owner.kind, key)
        });
        let set = owner.as_ref().and_then(|owner| self.sets.get(owner));
        let set_stamp = set.map_or(0, |(_, stamp)| *stamp);
        let memo_key =
            (meta.labels.clone(), owner.filter(|_| set.is_some()), meta.namespace.clone());
        if let Some(existing) = self.memo.get(&memo_key)
            && existing.services_version == self.services_version
            && existing.set_stamp == set_stamp
        {
            return existing.selector.clone();
        }
        let set = set.map(|(selector, _)| selector);
        let joined = self.merge_selectors(&meta.namespace, &meta.labels, set);
        let selector = (!joined.is_empty()).then(|| Arc::new(joined));
        let services_version = self.services_version;
        let entry = MemoizedSelector { services_version, set_stamp, selector: selector.clone() };
        if self.memo.len() >= MAX_MEMO_ENTRIES {
            self.memo.clear();
        }
        self.memo.insert(memo_key, entry);
        selector
    }

    fn merge_selectors(
        &self,
        namespace: &Str,
        labels: &Labels,
        set: Option<&LabelSelector>,
    ) -> LabelSelector {
        let services = self.services.matching_selectors(namespace, labels).into_iter();
        let mut pairs: OrderedMap<Str, Str> = OrderedMap::new();
        for selector in services.filter_map(|name| self.services.get(namespace, name)) {
            let selector = &selector.match_labels;
            pairs.extend(selector.iter().map(|(key, value)| (key.clone(), value.clone())));
        }
        let mut expressions = Vec::new();
        if let Some(set) = set {
            expressions.clone_from(&set.match_expressions);
            for (key, value) in set.match_labels.iter() {
                let existing = pairs.entry(key.clone()).or_insert_with(|| value.clone());
                if existing != value {
                    let (key, values) = (key.clone(), vec![value.clone()]);
                    expressions.push(LabelRequirement { key, operator: Operator::In, values });
                }
            }
        }
        LabelSelector { match_labels: pairs.into_iter().collect(), match_expressions: expressions }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::api::{OwnerReference, Uid};

    #[test]
    fn pods_of_a_stateful_set_are_spread_by_its_selector() {
        let mut selectors = SpreadSelectors::default();
        let key = ObjectKey { namespace: Str::from("default"), name: Str::from("db") };
        let selector =
            LabelSelector::of([(Str::from("app"), Str::from("db"))].into_iter().collect());
        selectors.set_owner(Kind::StatefulSet, &key, Some(&selector));
        let mut pod = Pod::default();
        pod.metadata.namespace = Str::from("default");
        pod.metadata.labels = [
            (Str::from("app"), Str::from("db")),
            (Str::from("statefulset.kubernetes.io/pod-name"), Str::from("db-0")),
        ]
        .into_iter()
        .collect();
        assert_eq!(selectors.default_selector(&pod), None, "it has no owner");
        let owner = OwnerReference {
            kind: Kind::StatefulSet,
            name: Str::from("db"),
            uid: Uid::new(7),
            controller: true,
            block_owner_deletion: true,
        };
        pod.metadata.owner_references.push(owner);
        assert_eq!(selectors.default_selector(&pod).as_deref(), Some(&selector));
        selectors.set_owner(Kind::StatefulSet, &key, None);
        assert_eq!(selectors.default_selector(&pod), None, "the set is gone");
    }
}
