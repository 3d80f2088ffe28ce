//! The controllers' cache queries, each answered from an index.

use std::sync::Arc;

use crate::api::job::LABEL_CONTROLLER_UID;
use crate::api::persistent_volume::best_match;
use crate::api::{
    LabelSelector, ObjectKey, ObjectMeta, PersistentVolume, PersistentVolumeClaim, Pod, Secret,
    Service, Str, Uid, VolumeAttachment,
};
use crate::client::{IndexKey, Lister};
use crate::controllers::pod_counts_by_owner::{Class, Selects, tells_apart};
use crate::kernel::OrderedSet;

use super::zone_totals::ZoneTotals;
use super::{
    BY_ACCOUNT, BY_CONTROLLER, BY_END, BY_JOB, BY_NODE, BY_VOLUME, Cached, Caches, ENDED, EXPOSED,
    ORPHANS, TERMINATING,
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

    /// The pods of a Job, by name. Those that have succeeded and are counted play no part in a sync,
    /// and are left out if `selector` is known to select them.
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

    /// The nodes and the CPU of each zone.
    pub(crate) const fn zones(&self) -> &ZoneTotals {
        &self.zones
    }

    /// The first load balancer address that no Service has.
    pub(crate) fn free_balancer_address(&self) -> String {
        self.balancer_addresses.first_free()
    }

    /// The objects of a namespace that nobody manages.
    pub fn orphans<R: Cached>(&self, namespace: &Str) -> impl Iterator<Item = &Arc<R>> {
        self.all::<R>().by(ORPHANS, &IndexKey::Name(namespace.clone()))
    }

    /// The pods, ReplicaSets or ControllerRevisions that nobody manages and `selector` selects, by name.
    pub(crate) fn adoptable<'a, R: Cached>(
        &'a self,
        namespace: &Str,
        selector: &LabelSelector,
    ) -> impl Iterator<Item = &'a Arc<R>> + use<'a, R> {
        self.named(namespace.clone(), self.labels.orphans(R::KIND, namespace, selector))
    }

    /// The workloads or budgets whose selectors select the object with this metadata, by name.
    pub(crate) fn selecting<'a, R: Cached>(
        &'a self,
        meta: &ObjectMeta,
    ) -> impl Iterator<Item = &'a Arc<R>> + use<'a, R> {
        self.named(meta.namespace.clone(), self.labels.selecting(R::KIND, meta))
    }

    fn named<'a, R: Cached>(
        &'a self,
        namespace: Str,
        names: Vec<&'a Str>,
    ) -> impl Iterator<Item = &'a Arc<R>> {
        let key = move |name: &Str| ObjectKey::new(namespace.clone(), name.clone());
        names.into_iter().filter_map(move |name| self.get(&key(name)))
    }

    /// The volume that a claim without one gets; one that `waits` gets only what is reserved for it.
    pub(crate) fn best_volume(
        &self,
        claim: &PersistentVolumeClaim,
        waits: bool,
    ) -> Option<&Arc<PersistentVolume>> {
        let fits = |own: &PersistentVolume| own.fits(claim) && !own.metadata.is_terminating();
        let candidates = self.volume_index.candidates(claim, usize::from(!waits), fits);
        best_match(claim, candidates.into_iter(), waits)
    }

    /// The Secrets that hold a token of a ServiceAccount.
    pub(crate) fn tokens_of(&self, account: ObjectKey) -> impl Iterator<Item = &Arc<Secret>> {
        self.secrets.lister().by(BY_ACCOUNT, &IndexKey::Object(account))
    }

    /// The Services with node ports.
    pub(crate) fn exposed_services(&self) -> impl Iterator<Item = &Arc<Service>> {
        self.services.lister().by(EXPOSED, &IndexKey::Name(Str::new()))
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
        let few = if single { self.labels.by_own_labels(namespace, selector) } else { None };
        let groups = few.is_none().then(|| self.labels.groups(namespace, selector).flatten());
        few.into_iter()
            .flatten()
            .chain(groups.into_iter().flatten())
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
        self.labels.groups(namespace, selector).map(OrderedSet::len).sum()
    }
}
