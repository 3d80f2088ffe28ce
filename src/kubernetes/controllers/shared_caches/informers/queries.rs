//! Indexed lookups that the controllers run against the informer caches.

use std::sync::Arc;

use crate::api::job::LABEL_CONTROLLER_UID;
use crate::api::persistent_volume::find_best_volume;
use crate::api::{
    LabelSelector, ObjectKey, ObjectMeta, PersistentVolume, PersistentVolumeClaim, Pod, Secret,
    Service, Str, Uid, VolumeAttachment,
};
use crate::client::{IndexKey, Lister};
use crate::kernel::OrderedSet;
use crate::pod_counts_by_owner::{PodGroupCounts, PodSelector, uses_per_pod_labels};

use super::zone_totals::ZoneTotals;
use super::{
    BY_ACCOUNT, BY_CONTROLLER, BY_JOB, BY_NODE, BY_TERMINATION, BY_VOLUME, Cached, Caches, EXPOSED,
    ORPHANS, TERMINATED, TERMINATING,
};

impl Caches {
    /// All objects of one kind.
    pub fn all<R: Cached>(&self) -> &Lister<R> {
        R::cache(self).lister()
    }

    pub fn get<R: Cached>(&self, key: &ObjectKey) -> Option<&Arc<R>> {
        R::cache(self).get(key)
    }

    /// The objects in a namespace, sorted by name.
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

    /// The number of objects controlled by `uid`.
    pub fn count_controlled_by<R: Cached>(&self, uid: Uid) -> usize {
        self.all::<R>().count(BY_CONTROLLER, &IndexKey::Uid(uid))
    }

    /// A Job's pods, sorted by name. Succeeded pods that are already counted are skipped if `selector` is
    /// known to match them.
    pub(crate) fn pods_of_job(
        &self,
        uid: Uid,
        selector: &LabelSelector,
    ) -> impl Iterator<Item = &Arc<Pod>> + use<'_> {
        let (pods, text) = (self.pods.lister(), Str::from(uid.to_string()));
        let is_generated = selector.match_expressions.is_empty()
            && selector.match_labels.len() == 1
            && selector.match_labels.get(&LABEL_CONTROLLER_UID) == Some(&text);
        let key = IndexKey::Uid(uid);
        let indexed = pods.count(BY_JOB, &key) + pods.count(BY_JOB, &IndexKey::Name(text));
        let is_complete = indexed == pods.count(BY_CONTROLLER, &key);
        pods.by(if is_generated && is_complete { BY_JOB } else { BY_CONTROLLER }, &key)
    }

    /// The node count and total CPU per zone.
    pub(crate) const fn zone_totals(&self) -> &ZoneTotals {
        &self.zones
    }

    pub(crate) fn next_free_balancer_address(&self) -> String {
        self.balancer_addresses.first_free_address()
    }

    /// The objects in a namespace that have no controller.
    pub fn orphans<R: Cached>(&self, namespace: &Str) -> impl Iterator<Item = &Arc<R>> {
        self.all::<R>().by(ORPHANS, &IndexKey::Name(namespace.clone()))
    }

    /// The orphaned pods, ReplicaSets or ControllerRevisions that match `selector`, sorted by name.
    pub(crate) fn adoptable_orphans<'a, R: Cached>(
        &'a self,
        namespace: &Str,
        selector: &LabelSelector,
    ) -> impl Iterator<Item = &'a Arc<R>> + use<'a, R> {
        self.get_by_names(
            namespace.clone(),
            self.labels.matching_orphan_names(R::KIND, namespace, selector),
        )
    }

    /// The workloads or budgets whose selector matches `meta`, sorted by name.
    pub(crate) fn objects_with_matching_selector<'a, R: Cached>(
        &'a self,
        meta: &ObjectMeta,
    ) -> impl Iterator<Item = &'a Arc<R>> + use<'a, R> {
        self.get_by_names(
            meta.namespace.clone(),
            self.labels.names_with_matching_selector(R::KIND, meta),
        )
    }

    fn get_by_names<'a, R: Cached>(
        &'a self,
        namespace: Str,
        names: Vec<&'a Str>,
    ) -> impl Iterator<Item = &'a Arc<R>> {
        let key = move |name: &Str| ObjectKey::new(namespace.clone(), name.clone());
        names.into_iter().filter_map(move |name| self.get(&key(name)))
    }

    /// The best volume for an unbound claim. With `delay_binding`, only pre-bound volumes qualify.
    pub(crate) fn find_best_volume_for_claim(
        &self,
        claim: &PersistentVolumeClaim,
        delay_binding: bool,
    ) -> Option<&Arc<PersistentVolume>> {
        let fits =
            |volume: &PersistentVolume| volume.fits(claim) && !volume.metadata.is_terminating();
        let candidates =
            self.volume_index.find_candidate_volumes(claim, usize::from(!delay_binding), fits);
        find_best_volume(claim, candidates.into_iter(), delay_binding)
    }

    pub(crate) fn token_secrets(&self, account: ObjectKey) -> impl Iterator<Item = &Arc<Secret>> {
        self.secrets.lister().by(BY_ACCOUNT, &IndexKey::Object(account))
    }

    pub(crate) fn node_port_services(&self) -> impl Iterator<Item = &Arc<Service>> {
        self.services.lister().by(EXPOSED, &IndexKey::Name(Str::new()))
    }

    /// The pods bound to a node.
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

    /// The pods in phase Succeeded or Failed.
    pub fn ended_pods(&self) -> impl Iterator<Item = &Arc<Pod>> {
        self.pods.lister().by(BY_TERMINATION, &IndexKey::Name(TERMINATED))
    }

    /// The pods that are being deleted and have not yet terminated.
    pub fn terminating_pods(&self) -> impl Iterator<Item = &Arc<Pod>> {
        self.pods.lister().by(BY_TERMINATION, &IndexKey::Name(TERMINATING))
    }

    /// The pods that reference a claim.
    pub fn pods_with_claim<'a>(
        &'a self,
        claim: &ObjectKey,
    ) -> impl Iterator<Item = &'a Arc<Pod>> + use<'a> {
        let namespace = claim.namespace.clone();
        let key = move |name: &Str| ObjectKey::new(namespace.clone(), name.clone());
        self.claim_users.pods_using_claim(claim).filter_map(move |name| self.pods.get(&key(name)))
    }

    /// The VolumeAttachments of a volume.
    pub fn attachments_of(&self, volume: &Str) -> impl Iterator<Item = &Arc<VolumeAttachment>> {
        self.attachments.lister().by(BY_VOLUME, &IndexKey::Name(volume.clone()))
    }

    /// A controller's active pod counts, grouped by shared labels.
    pub fn pod_counts(&self, controller: Uid) -> &[PodGroupCounts] {
        self.pod_counts.of(controller)
    }

    /// The pods in a namespace that match `selector`, which is evaluated once per label set.
    pub fn pods_with<'a>(
        &'a self,
        namespace: &'a Str,
        selector: &'a impl PodSelector,
    ) -> impl Iterator<Item = &'a Arc<Pod>> {
        let per_pod = uses_per_pod_labels(selector);
        let candidates =
            if per_pod { self.labels.find_by_per_pod_labels(namespace, selector) } else { None };
        let groups = candidates
            .is_none()
            .then(|| self.labels.candidate_pod_groups(namespace, selector).flatten());
        candidates
            .into_iter()
            .flatten()
            .chain(groups.into_iter().flatten())
            .filter_map(|name| {
                self.pods.get(&ObjectKey { namespace: namespace.clone(), name: name.clone() })
            })
            .filter(move |pod| !per_pod || selector.selects(&pod.metadata.labels))
    }

    /// The number of pods that match `selector`.
    pub fn count_pods_with(&self, namespace: &Str, selector: &impl PodSelector) -> usize {
        if uses_per_pod_labels(selector) {
            return self.pods_with(namespace, selector).count();
        }
        self.labels.candidate_pod_groups(namespace, selector).map(OrderedSet::len).sum()
    }
}
