//! The scheduler's cache of claims, volumes and StorageClasses, and the matching of a pod's claims
//! to volumes on a node.
//!
//! Source: kubernetes/kubernetes:pkg/scheduler/framework/plugins/volumebinding/binder.go.

use std::sync::Arc;

use crate::api::persistent_volume_claim::SELECTED_NODE;
use crate::api::storage_capacity::{
    CsiStorageCapacity, is_capacity_tracking_enabled, requested_bytes,
};
use crate::api::{
    CSINode, Kind, Labels, ObjectKey, PersistentVolume, PersistentVolumeClaim, Pod, StorageClass,
    Str,
};
use crate::client::VolumeIndex;
use crate::kernel::{OrderedMap, StableSort as _};

use super::volumes_by_node::VolumesByNode;
use crate::lazy_watch_cache::LazyWatchCache;

/// The kinds that describe CSI storage capacity.
pub(crate) const CAPACITY_KINDS: [Kind; 2] = [Kind::CSIDriver, Kind::CSIStorageCapacity];

#[derive(Clone, Debug, Default)]
pub struct StorageCache {
    claims: OrderedMap<ObjectKey, Arc<PersistentVolumeClaim>>,
    volumes: OrderedMap<Str, Arc<PersistentVolume>>,
    volume_index: VolumeIndex,
    classes: OrderedMap<Str, Arc<StorageClass>>,
    /// The CSINode of each node.
    drivers: OrderedMap<Str, Arc<CSINode>>,
    /// The cached objects of the kinds listed in [`CAPACITY_KINDS`].
    pub(crate) capacities: LazyWatchCache,
}

/// The names of the claims that a pod mounts.
pub fn claim_names(pod: &Pod) -> impl Iterator<Item = Str> {
    pod.claim_names()
}

/// The reason why a pod's claims cannot be satisfied on any node.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum PodClaimError {
    /// The claim does not exist.
    Missing(Str),
    /// The ephemeral claim has not been created yet.
    Awaited(Str),
    /// The ephemeral claim is not owned by this pod.
    Foreign(Str),
    /// The claim is being deleted.
    Leaving(Str),
    /// The claim's bound volume no longer exists.
    Lost(Str, Str),
    /// A claim with immediate binding is still unbound.
    Unbound,
}

/// A pod's bound volumes and unbound claims.
#[derive(Clone, Debug, Default)]
pub struct VolumeRequirements {
    /// The volumes of the bound claims.
    pub bound: Vec<Arc<PersistentVolume>>,
    /// Whether a bound claim's volume no longer exists.
    pub misses_volume: bool,
    /// The `WaitForFirstConsumer` claims, smallest first.
    pub waiting: Vec<DelayedClaim>,
}

/// An unbound `WaitForFirstConsumer` claim.
#[derive(Clone, Debug)]
pub struct DelayedClaim {
    pub claim: Arc<PersistentVolumeClaim>,
    /// The candidate volumes, smallest first.
    volumes: Vec<Arc<PersistentVolume>>,
    by_node: VolumesByNode,
    /// The StorageClass used to provision a volume if no existing volume matches.
    class: Arc<StorageClass>,
    /// The driver's capacities, or `None` if they are not tracked.
    capacity: Option<Vec<CsiStorageCapacity>>,
}

/// How a claim is satisfied on a node.
#[derive(Clone, Debug)]
pub enum VolumeChoice {
    /// Bind an existing volume.
    Volume(Arc<PersistentVolume>),
    /// Provision a new volume.
    Provision,
}

impl VolumeRequirements {
    /// Whether all bound volumes are reachable from the node.
    pub fn are_near(&self, node: &str, labels: &Labels) -> bool {
        self.bound.iter().all(|volume| volume.is_near(node, labels))
    }

    /// Chooses whether to bind or provision a volume for each unbound claim. Returns `None` if any claim
    /// cannot be satisfied on this node.
    ///
    /// Source: `FindPodVolumes`.
    pub fn choose(&self, node: &str, labels: &Labels) -> Option<Vec<VolumeChoice>> {
        let mut taken: Vec<&Str> = Vec::new();
        let mut choices = Vec::with_capacity(self.waiting.len());
        for delayed in &self.waiting {
            let selected = delayed.claim.metadata.annotations.get(&SELECTED_NODE);
            if selected.is_some_and(|selected| selected != node) {
                return None;
            }
            let found =
                delayed.volume_on_node((node, labels), &taken).filter(|_| selected.is_none());
            if let Some(volume) = found {
                taken.push(&volume.metadata.name);
                choices.push(VolumeChoice::Volume(volume.clone()));
            } else if delayed.class.provisions() && delayed.class.allows(labels) {
                choices.push(VolumeChoice::Provision);
            } else {
                return None;
            }
        }
        Some(choices)
    }

    /// Whether there is capacity for the volumes to provision at this node.
    pub fn have_room(&self, choices: &[VolumeChoice], labels: &Labels) -> bool {
        self.waiting.iter().zip(choices).all(|(delayed, choice)| {
            matches!(choice, VolumeChoice::Volume(_))
                || delayed.capacity.is_none()
                || delayed.capacity_on_node(labels).is_some()
        })
    }

    /// Whether storage utilization can differ between nodes.
    pub fn can_be_weighed(&self) -> bool {
        self.waiting.iter().any(|delayed| !delayed.volumes.is_empty() || delayed.capacity.is_some())
    }

    /// Returns the requested and available bytes for each StorageClass. Uses the selected existing volumes,
    /// or the provisioning capacity if no existing volume is selected.
    ///
    /// Source: volume_binding.go `Score`.
    pub fn use_by_class(&self, node: &str, labels: &Labels) -> OrderedMap<Str, (i64, i64)> {
        let choices = self.choose(node, labels).unwrap_or_default();
        let has_volume = choices.iter().any(|choice| matches!(choice, VolumeChoice::Volume(_)));
        let mut classes: OrderedMap<Str, (i64, i64)> = OrderedMap::new();
        for (delayed, choice) in self.waiting.iter().zip(&choices) {
            let class = &delayed.class.metadata.name;
            let (requested, available) = classes.get(class).copied().unwrap_or_default();
            let available = match (choice, delayed.capacity_on_node(labels)) {
                (VolumeChoice::Volume(volume), _) => available.saturating_add(
                    volume.spec.capacity.get("storage").map_or(0, |amount| amount.value()),
                ),
                // Claims of one class share the capacity.
                (VolumeChoice::Provision, Some(capacity)) if !has_volume => {
                    capacity.left.unwrap_or(0)
                }
                (VolumeChoice::Provision, _) => continue,
            };
            classes.insert(
                class.clone(),
                (requested.saturating_add(requested_bytes(&delayed.claim)), available),
            );
        }
        classes
    }
}

impl DelayedClaim {
    fn capacity_on_node(&self, labels: &Labels) -> Option<&CsiStorageCapacity> {
        self.capacity.iter().flatten().find(|capacity| {
            capacity.offers(requested_bytes(&self.claim)) && capacity.is_near(labels)
        })
    }

    /// The best volume for the claim on a node. A pre-bound volume is the only candidate.
    fn volume_on_node(
        &self,
        (node, labels): (&str, &Labels),
        taken: &[&Str],
    ) -> Option<&Arc<PersistentVolume>> {
        let free = |volume: &&Arc<PersistentVolume>| !taken.contains(&&volume.metadata.name);
        let is_reachable = |volume: &&Arc<PersistentVolume>| volume.is_near(node, labels);
        let first = self.volumes.iter().find(free)?;
        if first.is_kept_for(&self.claim) {
            return Some(first).filter(is_reachable);
        }
        let fits =
            |index: usize| self.volumes.get(index).filter(free).filter(is_reachable).is_some();
        self.volumes.get(self.by_node.find_first_matching(labels, fits)?)
    }
}

impl StorageCache {
    /// Adds, updates or removes a claim.
    pub fn set_claim(&mut self, key: ObjectKey, claim: Option<Arc<PersistentVolumeClaim>>) {
        match claim {
            Some(claim) => drop(self.claims.insert(key, claim)),
            None => drop(self.claims.remove(&key)),
        }
    }

    /// Adds, updates or removes a volume.
    pub fn set_volume(&mut self, name: &Str, volume: Option<Arc<PersistentVolume>>) {
        let old = match &volume {
            Some(volume) => self.volumes.insert(name.clone(), volume.clone()),
            None => self.volumes.remove(name),
        };
        self.volume_index.update(old.as_ref(), volume.as_ref());
    }

    /// Adds, updates or removes a StorageClass.
    pub fn set_class(&mut self, name: &Str, class: Option<Arc<StorageClass>>) {
        match class {
            Some(class) => drop(self.classes.insert(name.clone(), class)),
            None => drop(self.classes.remove(name)),
        }
    }

    /// Adds, updates or removes a CSINode.
    pub fn set_drivers(&mut self, node: &Str, drivers: Option<Arc<CSINode>>) {
        match drivers {
            Some(drivers) => drop(self.drivers.insert(node.clone(), drivers)),
            None => drop(self.drivers.remove(node)),
        }
    }

    /// The CSINode of each node.
    pub const fn drivers(&self) -> &OrderedMap<Str, Arc<CSINode>> {
        &self.drivers
    }

    pub fn get(&self, namespace: &Str, name: &Str) -> Option<&Arc<PersistentVolumeClaim>> {
        self.claims.get(&ObjectKey { namespace: namespace.clone(), name: name.clone() })
    }

    /// The provisioner of a StorageClass.
    pub fn provisioner(&self, class: &str) -> Option<Str> {
        self.classes.get(class).map(|class| class.driver())
    }

    /// The volumes bound to a pod's claims.
    pub fn volumes_of<'c>(
        &'c self,
        pod: &'c Pod,
    ) -> impl Iterator<Item = &'c Arc<PersistentVolume>> {
        let claims = claim_names(pod).filter_map(|name| self.get(&pod.metadata.namespace, &name));
        claims.filter_map(|claim| self.volumes.get(&claim.spec.volume_name))
    }

    /// Collects a pod's storage requirements.
    ///
    /// Errors: the pod's claims cannot be satisfied on any node.
    pub fn wishes(&self, pod: &Pod) -> Result<VolumeRequirements, PodClaimError> {
        let mut needs = VolumeRequirements::default();
        let mut unbound = false;
        for volume in pod.spec.volumes.iter() {
            let Some(name) = volume.claim_of(&pod.metadata.name) else { continue };
            let is_ephemeral = !volume.ephemeral.is_none();
            let claim = self.get(&pod.metadata.namespace, &name).ok_or_else(|| {
                let missing =
                    if is_ephemeral { PodClaimError::Awaited } else { PodClaimError::Missing };
                missing(name.clone())
            })?;
            if is_ephemeral && !pod.owns_claim(claim) {
                return Err(PodClaimError::Foreign(name));
            }
            if claim.metadata.is_terminating() {
                return Err(PodClaimError::Leaving(name));
            }
            let volume = &claim.spec.volume_name;
            if claim.status.phase == "Lost" {
                return Err(PodClaimError::Lost(name, volume.clone()));
            }
            if claim.is_fully_bound() {
                let found = self.volumes.get(volume).cloned();
                needs.misses_volume |= found.is_none();
                needs.bound.extend(found);
                continue;
            }
            let class = self.classes.get(claim.class()).filter(|class| class.waits());
            match class.filter(|_| volume.is_empty()) {
                Some(class) => {
                    needs.waiting.push(self.delayed_claim(claim, class, pod.spec.volumes.len()))
                }
                None => unbound = true,
            }
        }
        // Source: binder.go `findMatchingVolumes`, `byPVCSize`.
        let size = |delayed: &DelayedClaim| {
            delayed.claim.spec.resources.requests.get("storage").map(|request| request.nano)
        };
        needs.waiting.stable_sort_by_key(size);
        if unbound { Err(PodClaimError::Unbound) } else { Ok(needs) }
    }

    /// Collects the candidate volumes for an unbound `WaitForFirstConsumer` claim. `max` must exceed the
    /// number of volumes that the pod's other claims can take.
    fn delayed_claim(
        &self,
        claim: &Arc<PersistentVolumeClaim>,
        class: &Arc<StorageClass>,
        max: usize,
    ) -> DelayedClaim {
        let fitting = self
            .volume_index
            .find_candidate_volumes(claim, max, |volume| volume.is_for_waiting(claim));
        let mut volumes: Vec<Arc<PersistentVolume>> = fitting.into_iter().cloned().collect();
        let size = |volume: &PersistentVolume| {
            volume.spec.capacity.get("storage").map(|amount| amount.nano)
        };
        volumes.stable_sort_by_key(|volume| (!volume.is_kept_for(claim), size(volume)));
        let driver = self.capacities.get(Kind::CSIDriver, &ObjectKey::new("", class.driver()));
        let all = self.capacities.all(Kind::CSIStorageCapacity);
        let all = all.filter_map(|object| CsiStorageCapacity::of(object, &class.metadata.name));
        let capacity = driver.is_some_and(is_capacity_tracking_enabled).then(|| all.collect());
        let by_node = VolumesByNode::new(&volumes);
        DelayedClaim { claim: claim.clone(), volumes, by_node, class: class.clone(), capacity }
    }

    /// Records a volume binding decision in the cache before it is sent to the API server. Returns the volume
    /// to update, if any.
    pub fn assume(
        &mut self,
        claim: &Arc<PersistentVolumeClaim>,
        choice: &VolumeChoice,
        node: &Str,
    ) -> Option<Arc<PersistentVolume>> {
        let meta = &claim.metadata;
        match choice {
            VolumeChoice::Volume(volume) => {
                let mut bound = PersistentVolume::clone(volume);
                bound.bind_to(claim);
                let bound = Arc::new(bound);
                self.set_volume(&volume.metadata.name, Some(bound.clone()));
                Some(bound)
            }
            VolumeChoice::Provision => {
                let mut annotated = PersistentVolumeClaim::clone(claim);
                let annotations = &mut annotated.metadata.annotations;
                *annotations = annotations.with(SELECTED_NODE, node.clone());
                self.set_claim(meta.key(), Some(Arc::new(annotated)));
                None
            }
        }
    }
}
