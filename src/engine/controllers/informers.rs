//! The controller manager's shared informers, one per kind, with indexes so that a sync need not
//! scan all pods.
//!
//! Source: kubernetes/client-go:informers/factory.go (`SharedInformerFactory`).

mod balancer_addresses;
mod budget_counts;
mod label_indexes;
mod queries;
mod quota_totals;
mod zone_totals;

use crate::api::job::LABEL_CONTROLLER_UID;
use crate::api::{
    ConfigMap, ControllerRevision, CronJob, DaemonSet, Deployment, EndpointSlice,
    HorizontalPodAutoscaler, Job, Kind, Lease, Namespace, Node, Object, ObjectKey, OwnerReference,
    PersistentVolume, PersistentVolumeClaim, Pod, PodDisruptionBudget, PodPhase, ReplicaSet,
    ReplicationController, Resource, ResourceQuota, Secret, Service, ServiceAccount, StatefulSet,
    StorageClass, Str, Uid, VolumeAttachment,
};
use crate::client::{ApiClient, Feed, IndexId, IndexKey, Informer, InformerId, VolumeIndex};
use crate::kernel::{OrderedMap, OrderedSet, SharedMap};
use crate::wire::Cx;

use super::job::sync_plan::is_tracked;
use super::metadata_cache::{Others, informer_of};
use super::pod_counts_by_owner::PodCounts;
use super::pods_by_pvc::ClaimUsers;
use balancer_addresses::BalancerAddresses;
use budget_counts::BudgetCounts;
use label_indexes::LabelIndexes;
use quota_totals::QuotaTotals;
use zone_totals::ZoneTotals;

pub use super::cache_event::{Change, Sides};
pub use super::pod_counts_by_owner::Selects;

/// Index of every kind: the uid of the managing controller.
const BY_CONTROLLER: IndexId = IndexId(0);
/// Index of every kind: the namespace, for objects without a managing controller.
const ORPHANS: IndexId = IndexId(1);
/// Index of pods: the node.
const BY_NODE: IndexId = IndexId(2);
/// Index of pods: [`ENDED`], or else [`TERMINATING`].
const BY_END: IndexId = IndexId(3);
/// Index of the pods of Jobs: the Job's uid; as text if the pod has succeeded, is counted, and has
/// that uid as a label.
const BY_JOB: IndexId = IndexId(4);
/// Index of attachments: the volume.
const BY_VOLUME: IndexId = IndexId(2);
/// Index of Secrets: the ServiceAccount whose token they hold.
const BY_ACCOUNT: IndexId = IndexId(2);
/// Index of Services: the empty name, for those with node ports.
const EXPOSED: IndexId = IndexId(2);

/// Pods whose phase is Succeeded or Failed.
const ENDED: Str = arcstr::literal!("ended");
/// Other pods that are being deleted.
const TERMINATING: Str = arcstr::literal!("terminating");

macro_rules! caches {
    ($($field:ident: $kind:ident,)*) => {
        /// Whether the kind has an informer.
        const fn has_informer(kind: Kind) -> bool {
            matches!(kind, $(Kind::$kind)|*)
        }

        /// The informers of the kinds that the controllers act on, and what there is of others.
        #[derive(Clone, Debug)]
        pub struct Caches {
            $($field: Informer<$kind>,)*
            others: Others,
            /// Objects by their labels and by their selectors.
            labels: LabelIndexes,
            /// The volumes that claims may get.
            volume_index: VolumeIndex,
            /// Where each object is.
            places: SharedMap<(Kind, Uid), ObjectKey>,
            /// How many pods each controller object has.
            pod_counts: PodCounts,
            /// The pods of each budget.
            budget_counts: OrderedMap<ObjectKey, BudgetCounts>,
            /// What pods use of each quota, by namespace and name.
            quota_totals: OrderedMap<Str, OrderedMap<Str, QuotaTotals>>,
            /// The nodes and the CPU of each zone.
            zones: ZoneTotals,
            /// The addresses of load balancers.
            balancer_addresses: BalancerAddresses,
            /// Pods by the claims that they name.
            claim_users: ClaimUsers,
            /// Objects by owners, as far as the informers' indexes do not hold them: by those that
            /// are not their managing controller, and all objects of the other kinds.
            further_owners: OrderedMap<Uid, OrderedSet<(Kind, ObjectKey)>>,
        }

        impl Caches {
            /// Empty caches.
            #[must_use]
            pub fn new() -> Self {
                let others = Kind::ALL.into_iter().filter(|kind| is_followed(*kind));
                let mut caches = Caches {
                    $($field: informer(),)*
                    others: Others::new(others),
                    labels: LabelIndexes::default(),
                    volume_index: VolumeIndex::default(),
                    places: SharedMap::default(),
                    pod_counts: PodCounts::default(),
                    budget_counts: OrderedMap::new(),
                    quota_totals: OrderedMap::new(),
                    zones: ZoneTotals::default(),
                    balancer_addresses: BalancerAddresses::default(),
                    claim_users: ClaimUsers::default(),
                    further_owners: OrderedMap::new(),
                };
                caches.pods = informer().index(node_key).index(end_key).index(job_key);
                caches.attachments = informer().index(volume_key);
                caches.secrets = informer().index(account_key);
                caches.services = informer().index(exposed_key);
                caches
            }

            /// Asks the client to fill them and to keep them filled.
            pub fn inform<T: Clone + std::fmt::Debug>(
                &self,
                cx: &mut Cx<'_>,
                client: &mut ApiClient<T>,
            ) {
                $(client.inform(cx, &self.$field);)*
                self.others.follow(cx, client);
            }

            /// Whether every first list has arrived.
            #[must_use]
            pub fn have_synced(&self) -> bool {
                self.others.have_synced() $(&& self.$field.has_synced())*
            }

            /// Takes in what the client brought and shows each difference to `each`.
            pub fn apply(
                &mut self,
                id: InformerId,
                feed: Feed,
                each: &mut dyn FnMut(&Caches, &Change),
            ) {
                $(if id == self.$field.id() {
                    for delta in self.$field.apply(feed) {
                        let change = Change {
                            old: delta.old.map(Resource::into_object),
                            new: delta.new.map(Resource::into_object),
                        };
                        self.index(&change);
                        each(self, &change);
                    }
                    return;
                })*
                for change in self.others.apply(id, feed) {
                    self.index(&change);
                    each(self, &change);
                }
            }

            /// Shows every object as if it were new.
            pub fn each(&self, each: &mut dyn FnMut(&Change)) {
                $(for object in self.$field.lister().iter() {
                    let new = Some(object.clone().into_object());
                    each(&Change { old: None, new });
                })*
                for object in self.others.iter() {
                    each(&Change { old: None, new: Some(object.clone()) });
                }
            }

            /// The object called `key`, of any kind.
            #[must_use]
            pub fn object(&self, kind: Kind, key: &ObjectKey) -> Option<Object> {
                $(if kind == Kind::$kind {
                    return self.$field.get(key).cloned().map(Resource::into_object);
                })*
                self.others.get(kind, key).cloned()
            }

            /// The objects of one kind in a namespace.
            #[must_use]
            pub fn objects_in(&self, kind: Kind, namespace: &str) -> Vec<Object> {
                $(if kind == Kind::$kind {
                    let all = self.in_namespace::<$kind>(namespace);
                    return all.cloned().map(Resource::into_object).collect();
                })*
                self.others.in_namespace(kind, namespace).cloned().collect()
            }

            /// Where the object with this identity is.
            #[must_use]
            pub fn find(&self, kind: Kind, uid: Uid) -> Option<ObjectKey> {
                self.places.get(&(kind, uid)).cloned()
            }

            /// Everything that `uid` owns, as its controller or not; found as it is asked for.
            pub fn dependents(&self, uid: Uid) -> impl Iterator<Item = Object> {
                let further = self.further_owners.get(&uid).into_iter().flatten();
                let further = further.filter_map(|(kind, key)| self.object(*kind, key));
                std::iter::empty()
                    $(.chain(
                        self.controlled_by::<$kind>(uid).cloned().map(Resource::into_object)
                    ))*
                    .chain(further)
            }

            /// How many objects `uid` owns.
            #[must_use]
            pub fn count_dependents(&self, uid: Uid) -> usize {
                let further = self.further_owners.get(&uid).map_or(0, OrderedSet::len);
                further $(+ self.count_controlled_by::<$kind>(uid))*
            }
        }

        $(impl Cached for $kind {
            fn cache(caches: &Caches) -> &Informer<Self> { &caches.$field }
        })*
    };
}

caches! {
    namespaces: Namespace,
    nodes: Node,
    pods: Pod,
    replica_sets: ReplicaSet,
    deployments: Deployment,
    services: Service,
    endpoint_slices: EndpointSlice,
    leases: Lease,
    config_maps: ConfigMap,
    secrets: Secret,
    autoscalers: HorizontalPodAutoscaler,
    service_accounts: ServiceAccount,
    stateful_sets: StatefulSet,
    daemon_sets: DaemonSet,
    controller_revisions: ControllerRevision,
    claims: PersistentVolumeClaim,
    volumes: PersistentVolume,
    storage_classes: StorageClass,
    attachments: VolumeAttachment,
    jobs: Job,
    cron_jobs: CronJob,
    replication_controllers: ReplicationController,
    budgets: PodDisruptionBudget,
    quotas: ResourceQuota,
}

/// A kind that the manager has a cache of.
pub trait Cached: Resource {
    /// Its cache.
    fn cache(caches: &Caches) -> &Informer<Self>;
}

/// Whether the objects of a kind without an informer are kept: all but Events, which own nothing and
/// are owned by nobody.
///
/// Source: kubernetes/kubernetes:pkg/controller/garbagecollector/graph_builder.go
/// `DefaultIgnoredResources`.
fn is_followed(kind: Kind) -> bool {
    !has_informer(kind) && kind != Kind::Event && !UNWATCHED.contains(&kind)
}

/// Kinds that nobody makes here but people.
///
/// Simplified: upstream's garbage collector watches them, too; here they stay when their owner or their
/// namespace goes. The rules that taint devices are watched from the first claim to a device on.
const UNWATCHED: &[Kind] = &[
    Kind::ClusterTrustBundle,
    Kind::DeviceTaintRule,
    Kind::PodCertificateRequest,
    Kind::StorageVersionMigration,
];

/// An informer with the indexes that every kind has.
fn informer<R: Resource>() -> Informer<R> {
    Informer::new(informer_of(R::KIND)).index(controller_key).index(orphan_key)
}

fn controller_key<R: Resource>(object: &R) -> Option<IndexKey> {
    object.meta().controller().map(|owner| IndexKey::Uid(owner.uid))
}

fn orphan_key<R: Resource>(object: &R) -> Option<IndexKey> {
    let meta = object.meta();
    meta.controller().is_none().then(|| IndexKey::Name(meta.namespace.clone()))
}

fn node_key(pod: &Pod) -> Option<IndexKey> {
    (!pod.spec.node_name.is_empty()).then(|| IndexKey::Name(pod.spec.node_name.clone()))
}

fn end_key(pod: &Pod) -> Option<IndexKey> {
    if pod.is_terminal() {
        return Some(IndexKey::Name(ENDED));
    }
    pod.metadata.is_terminating().then_some(IndexKey::Name(TERMINATING))
}

fn job_key(pod: &Pod) -> Option<IndexKey> {
    let uid = pod.metadata.controller().filter(|owner| owner.kind == Kind::Job)?.uid;
    let is_counted = pod.status.phase == PodPhase::Succeeded && !is_tracked(pod);
    let label = pod.metadata.labels.get(&LABEL_CONTROLLER_UID);
    let label = label.filter(|label| is_counted && label.as_str() == uid.to_string());
    Some(label.map_or(IndexKey::Uid(uid), |label| IndexKey::Name(label.clone())))
}

fn volume_key(attachment: &VolumeAttachment) -> Option<IndexKey> {
    Some(IndexKey::Name(attachment.spec.source.persistent_volume_name.clone()))
}

fn account_key(secret: &Secret) -> Option<IndexKey> {
    super::service_account_token::account(secret).map(IndexKey::Object)
}

fn exposed_key(service: &Service) -> Option<IndexKey> {
    service.is_on_nodes().then(|| IndexKey::Name(Str::new()))
}

impl Default for Caches {
    fn default() -> Self {
        Caches::new()
    }
}

impl Caches {
    /// Begins to follow the custom kinds whose definitions were seen since the last time.
    pub fn follow_found<T: Clone + std::fmt::Debug>(
        &mut self,
        cx: &mut Cx<'_>,
        client: &mut ApiClient<T>,
    ) {
        self.others.follow_found(cx, client);
    }

    /// The objects of the kind that `definition` brings, if it is a definition.
    pub fn defined_by<'a>(&'a self, definition: &'a Object) -> impl Iterator<Item = &'a Object> {
        let stored = if let Object::Stored(stored) = definition { Some(stored) } else { None };
        let definition = stored.and_then(|stored| stored.definition());
        definition.into_iter().flat_map(|definition| {
            self.others.iter().filter(move |object| definition.is_of(object.kind()))
        })
    }

    /// All objects of a kind without an informer of its own.
    pub fn all_stored(&self, kind: Kind) -> impl Iterator<Item = &Object> {
        self.others.of_kind(kind)
    }

    /// The custom kinds that there are.
    pub fn custom_kinds(&self) -> impl Iterator<Item = Kind> {
        self.others.custom_kinds()
    }

    /// The kind as it is served: a reference knows only the name of a custom one. None: there is no
    /// such kind.
    #[must_use]
    pub fn served(&self, kind: Kind) -> Option<Kind> {
        if matches!(kind, Kind::Custom(_)) {
            return self.custom_kinds().find(|known| *known == kind);
        }
        Some(kind)
    }

    /// The number under which news of `kind` come, if anybody listens.
    #[cfg(test)]
    pub(super) fn number_of(&self, kind: Kind) -> Option<InformerId> {
        if has_informer(kind) { Some(informer_of(kind)) } else { self.others.number_of(kind) }
    }

    /// Forgets everything, as a process that died.
    pub fn crash(&mut self) {
        *self = Caches::new();
    }

    /// Keeps what the informers' own indexes do not hold.
    fn index(&mut self, change: &Change) {
        self.labels.change(change);
        self.index_uid(change);
        self.index_budgets(change);
        self.index_quotas(change);
        if let Some((old, new)) = change.of::<Node>() {
            self.zones.change(old, new);
        }
        if let Some((old, new)) = change.of::<Service>() {
            self.balancer_addresses.change(old, new);
        }
        if let Some((old, new)) = change.of::<PersistentVolume>() {
            self.volume_index.change(old, new);
        }
        if let Some((old, new)) = change.of::<Pod>() {
            self.pod_counts.change(old, new);
            self.claim_users.change(old.map(AsRef::as_ref), new.map(AsRef::as_ref));
        }
        if let (Some(old), Some(new)) = (&change.old, &change.new)
            && old.meta().owner_references == new.meta().owner_references
        {
            return;
        }
        let indexed = has_informer(change.kind());
        let further = |object: Option<&Object>| -> Vec<OwnerReference> {
            let owners = object.map_or(&[][..], |object| &object.meta().owner_references);
            owners.iter().filter(|owner| !(indexed && owner.controller)).cloned().collect()
        };
        let (before, after) = (further(change.old.as_ref()), further(change.new.as_ref()));
        if before == after {
            return;
        }
        let item = (change.kind(), change.key());
        for owner in before {
            if let Some(items) = self.further_owners.get_mut(&owner.uid) {
                items.remove(&item);
                if items.is_empty() {
                    self.further_owners.remove(&owner.uid);
                }
            }
        }
        for owner in after {
            self.further_owners.entry(owner.uid).or_default().insert(item.clone());
        }
    }

    fn index_uid(&mut self, change: &Change) {
        let place = |object: &Object| (object.kind(), object.meta().uid);
        let (before, after) = (change.old.as_ref().map(place), change.new.as_ref().map(place));
        if before == after {
            return;
        }
        if let Some(before) = before {
            self.places.remove(&before);
        }
        if let Some(after) = after {
            self.places.insert(after, change.key());
        }
    }
}
