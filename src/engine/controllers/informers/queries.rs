//! The controllers' cache queries, each answered from an index.

use std::sync::Arc;

use crate::api::{ObjectKey, Pod, Str, Uid, VolumeAttachment};
use crate::client::{IndexKey, Lister};
use crate::controllers::pod_counts_by_owner::{Class, Selects, tells_apart};
use crate::kernel::OrderedSet;

use super::{
    BY_CONTROLLER, BY_END, BY_NODE, BY_VOLUME, Cached, Caches, ENDED, ORPHANS, TERMINATING,
};

impl Caches {
    /// All objects of one kind.
    #[must_use]
    pub fn all<R: Cached>(&self) -> &Lister<R> {
        R::cache(self).lister()
    }

    /// One object.
    #[must_use]
    pub fn get<R: Cached>(&self, key: &ObjectKey) -> Option<&Arc<R>> {
        R::cache(self).get(key)
    }

    /// The objects of one namespace, by name.
    pub fn in_namespace<'a, R: Cached>(
        &'a self,
        namespace: &'a str,
    ) -> impl Iterator<Item = &'a Arc<R>> {
        self.all::<R>().in_namespace(namespace)
    }

    /// The objects whose managing controller is `uid`.
    pub fn controlled_by<R: Cached>(&self, uid: Uid) -> impl Iterator<Item = &Arc<R>> {
        self.all::<R>().by(BY_CONTROLLER, &IndexKey::Uid(uid))
    }

    /// How many they are.
    #[must_use]
    pub fn count_controlled_by<R: Cached>(&self, uid: Uid) -> usize {
        self.all::<R>().count(BY_CONTROLLER, &IndexKey::Uid(uid))
    }

    /// The objects of a namespace that nobody manages.
    pub fn orphans<R: Cached>(&self, namespace: &Str) -> impl Iterator<Item = &Arc<R>> {
        self.all::<R>().by(ORPHANS, &IndexKey::Name(namespace.clone()))
    }

    /// The pods of a node.
    pub fn pods_on(&self, node: &Str) -> impl Iterator<Item = &Arc<Pod>> {
        self.pods.lister().by(BY_NODE, &IndexKey::Name(node.clone()))
    }

    /// The names of the nodes that have pods, whether the nodes exist or not.
    pub fn nodes_with_pods(&self) -> impl Iterator<Item = &Str> {
        self.pods.lister().keys_of(BY_NODE).filter_map(|key| match key {
            IndexKey::Name(name) => Some(name),
            IndexKey::Uid(_) | IndexKey::Object(_) => None,
        })
    }

    /// The pods that have ended (Succeeded or Failed).
    pub fn ended_pods(&self) -> impl Iterator<Item = &Arc<Pod>> {
        self.pods.lister().by(BY_END, &IndexKey::Name(ENDED))
    }

    /// The pods that have not ended and are being deleted.
    pub fn terminating_pods(&self) -> impl Iterator<Item = &Arc<Pod>> {
        self.pods.lister().by(BY_END, &IndexKey::Name(TERMINATING))
    }

    /// The pods that name a claim.
    pub fn pods_with_claim<'a>(
        &'a self,
        claim: &ObjectKey,
    ) -> impl Iterator<Item = &'a Arc<Pod>> + use<'a> {
        let namespace = claim.namespace.clone();
        let key = move |name: &Str| ObjectKey::new(namespace.clone(), name.clone());
        self.claim_users.of(claim).filter_map(move |name| self.pods.get(&key(name)))
    }

    /// Where a volume is attached, or is to be.
    pub fn attachments_of(&self, volume: &Str) -> impl Iterator<Item = &Arc<VolumeAttachment>> {
        self.attachments.lister().by(BY_VOLUME, &IndexKey::Name(volume.clone()))
    }

    /// How many active pods a controller object has, by the labels that they share.
    #[must_use]
    pub fn pod_counts(&self, controller: Uid) -> &[Class] {
        self.pod_counts.of(controller)
    }

    /// The pods of a namespace that `selector` selects. It is asked once for each set of labels,
    /// not for each pod.
    pub fn pods_with<'a>(
        &'a self,
        namespace: &'a Str,
        selector: &'a impl Selects,
    ) -> impl Iterator<Item = &'a Arc<Pod>> {
        let single = tells_apart(selector);
        self.selected_groups(namespace, selector)
            .flatten()
            .filter_map(|name| {
                self.pods.get(&ObjectKey { namespace: namespace.clone(), name: name.clone() })
            })
            .filter(move |pod| !single || selector.selects(&pod.metadata.labels))
    }

    /// How many they are.
    #[must_use]
    pub fn count_pods_with(&self, namespace: &Str, selector: &impl Selects) -> usize {
        if tells_apart(selector) {
            return self.pods_with(namespace, selector).count();
        }
        self.selected_groups(namespace, selector).map(OrderedSet::len).sum()
    }

    /// The names of pods by shared labels, as far as the selector may select them.
    fn selected_groups<'a>(
        &'a self,
        namespace: &Str,
        selector: &'a impl Selects,
    ) -> impl Iterator<Item = &'a OrderedSet<Str>> {
        let single = tells_apart(selector);
        let groups = self.label_groups.get(namespace).into_iter().flatten();
        groups.filter(move |(labels, _)| single || selector.selects(labels)).map(|(_, names)| names)
    }
}
