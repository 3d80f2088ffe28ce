//! The scheduler's cache of claims, volumes and StorageClasses, and the matching of a pod's claims
//! to volumes on a node.
//!
//! Source: kubernetes/kubernetes:pkg/scheduler/framework/plugins/volumebinding/binder.go.

use std::sync::Arc;

use crate::api::persistent_volume_claim::SELECTED_NODE;
use crate::api::storage_capacity::{Capacity, requested_bytes, tracks_capacity};
use crate::api::{
    CSINode, Kind, Labels, ObjectKey, PersistentVolume, PersistentVolumeClaim, Pod, StorageClass,
    Str,
};
use crate::client::VolumeIndex;
use crate::kernel::OrderedMap;

use super::lazy_watch_cache::Followed;
use super::volumes_by_node::VolumesByNode;

/// The kinds that say how much room drivers have.
pub(super) const CAPACITY_KINDS: [Kind; 2] = [Kind::CSIDriver, Kind::CSIStorageCapacity];

/// What the scheduler knows of storage.
#[derive(Clone, Debug, Default)]
pub struct Claims {
    claims: OrderedMap<ObjectKey, Arc<PersistentVolumeClaim>>,
    volumes: OrderedMap<Str, Arc<PersistentVolume>>,
    volume_index: VolumeIndex,
    classes: OrderedMap<Str, Arc<StorageClass>>,
    /// What the drivers of each machine say.
    drivers: OrderedMap<Str, Arc<CSINode>>,
    /// The objects of [`CAPACITY_KINDS`].
    pub(super) capacities: Followed,
}

/// The names of the claims that a pod mounts.
pub fn claimed(pod: &Pod) -> impl Iterator<Item = Str> {
    pod.claim_names()
}

/// Why a pod cannot have its claims, wherever it is.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Obstacle {
    /// There is no such claim.
    Missing(Str),
    /// The claim is to be made for the pod, and is not yet.
    Awaited(Str),
    /// A claim has the name of one for this pod, and is somebody else's.
    Foreign(Str),
    /// The claim is being deleted.
    Leaving(Str),
    /// The claim had a volume, and it is gone.
    Lost(Str, Str),
    /// The claim does not wait for its pod, and has no volume yet.
    Unbound,
}

/// What a pod wants of storage.
#[derive(Clone, Debug, Default)]
pub struct Wishes {
    /// The volumes that it has.
    pub bound: Vec<Arc<PersistentVolume>>,
    /// Whether a volume that it had is not there any more.
    pub misses_volume: bool,
    /// The claims that get theirs with it; the smallest wishes first, since they are the easiest to
    /// fulfil.
    pub waiting: Vec<Waiting>,
}

/// A claim that waits for its first pod.
#[derive(Clone, Debug)]
pub struct Waiting {
    /// The claim.
    pub claim: Arc<PersistentVolumeClaim>,
    /// The volumes that it could have, the smallest first.
    volumes: Vec<Arc<PersistentVolume>>,
    by_node: VolumesByNode,
    /// Who makes one otherwise.
    class: Arc<StorageClass>,
    /// The room that its driver has; none where that is not to be heeded.
    room: Option<Vec<Capacity>>,
}

/// What a claim gets on a machine.
#[derive(Clone, Debug)]
pub enum Choice {
    /// A volume that is there.
    Volume(Arc<PersistentVolume>),
    /// A new one.
    Provision,
}

impl Wishes {
    /// Whether the machine reaches every volume that the pod has.
    #[must_use]
    pub fn are_near(&self, node: &str, labels: &Labels) -> bool {
        self.bound.iter().all(|volume| volume.is_near(node, labels))
    }

    /// What each waiting claim gets on a machine; none when one of them gets nothing.
    ///
    /// Source: `FindPodVolumes`.
    #[must_use]
    pub fn choose(&self, node: &str, labels: &Labels) -> Option<Vec<Choice>> {
        let mut taken: Vec<&Str> = Vec::new();
        let mut choices = Vec::with_capacity(self.waiting.len());
        for own in &self.waiting {
            let selected = own.claim.metadata.annotations.get(&SELECTED_NODE);
            if selected.is_some_and(|selected| selected != node) {
                return None;
            }
            let found = own.volume_near((node, labels), &taken).filter(|_| selected.is_none());
            if let Some(volume) = found {
                taken.push(&volume.metadata.name);
                choices.push(Choice::Volume(volume.clone()));
            } else if own.class.provisions() && own.class.allows(labels) {
                choices.push(Choice::Provision);
            } else {
                return None;
            }
        }
        Some(choices)
    }

    /// Whether there is room near a machine for the volumes that would be made there.
    #[must_use]
    pub fn have_room(&self, choices: &[Choice], labels: &Labels) -> bool {
        self.waiting.iter().zip(choices).all(|(own, choice)| {
            matches!(choice, Choice::Volume(_))
                || own.room.is_none()
                || own.room_near(labels).is_some()
        })
    }

    /// Whether machines can differ in how full the claims would make their volumes or drivers.
    #[must_use]
    pub fn can_be_weighed(&self) -> bool {
        self.waiting.iter().any(|own| !own.volumes.is_empty() || own.room.is_some())
    }

    /// What is asked for and what there is on a machine, by class \[bytes\]: of the volumes that are there,
    /// or, if no claim gets such a one, of the room for new ones.
    ///
    /// Source: volume_binding.go `Score`.
    #[must_use]
    pub fn use_by_class(&self, node: &str, labels: &Labels) -> OrderedMap<Str, (i64, i64)> {
        let choices = self.choose(node, labels).unwrap_or_default();
        let has_volume = choices.iter().any(|own| matches!(own, Choice::Volume(_)));
        let mut classes: OrderedMap<Str, (i64, i64)> = OrderedMap::new();
        for (own, choice) in self.waiting.iter().zip(&choices) {
            let class = &own.class.metadata.name;
            let (asked, there) = classes.get(class).copied().unwrap_or_default();
            let there = match (choice, own.room_near(labels)) {
                (Choice::Volume(volume), _) => there.saturating_add(
                    volume.spec.capacity.get("storage").map_or(0, |own| own.value()),
                ),
                // The claims of a class share one room.
                (Choice::Provision, Some(room)) if !has_volume => room.left.unwrap_or(0),
                (Choice::Provision, _) => continue,
            };
            classes
                .insert(class.clone(), (asked.saturating_add(requested_bytes(&own.claim)), there));
        }
        classes
    }
}

impl Waiting {
    fn room_near(&self, labels: &Labels) -> Option<&Capacity> {
        self.room
            .iter()
            .flatten()
            .find(|own| own.offers(requested_bytes(&self.claim)) && own.is_near(labels))
    }

    /// The volume that the claim gets on a machine, if any. One that is kept for it is the only one that
    /// it can get.
    fn volume_near(
        &self,
        (node, labels): (&str, &Labels),
        taken: &[&Str],
    ) -> Option<&Arc<PersistentVolume>> {
        let free = |own: &&Arc<PersistentVolume>| !taken.contains(&&own.metadata.name);
        let is_near = |own: &&Arc<PersistentVolume>| own.is_near(node, labels);
        let first = self.volumes.iter().find(free)?;
        if first.is_kept_for(&self.claim) {
            return Some(first).filter(is_near);
        }
        let fits = |place: usize| self.volumes.get(place).filter(free).filter(is_near).is_some();
        self.volumes.get(self.by_node.first(labels, fits)?)
    }
}

impl Claims {
    /// A claim came, changed or went.
    pub fn set_claim(&mut self, key: ObjectKey, claim: Option<Arc<PersistentVolumeClaim>>) {
        match claim {
            Some(claim) => drop(self.claims.insert(key, claim)),
            None => drop(self.claims.remove(&key)),
        }
    }

    /// A volume came, changed or went.
    pub fn set_volume(&mut self, name: &Str, volume: Option<Arc<PersistentVolume>>) {
        let old = match &volume {
            Some(volume) => self.volumes.insert(name.clone(), volume.clone()),
            None => self.volumes.remove(name),
        };
        self.volume_index.change(old.as_ref(), volume.as_ref());
    }

    /// A class came, changed or went.
    pub fn set_class(&mut self, name: &Str, class: Option<Arc<StorageClass>>) {
        match class {
            Some(class) => drop(self.classes.insert(name.clone(), class)),
            None => drop(self.classes.remove(name)),
        }
    }

    /// The drivers of a machine came, changed or went.
    pub fn set_drivers(&mut self, node: &Str, drivers: Option<Arc<CSINode>>) {
        match drivers {
            Some(drivers) => drop(self.drivers.insert(node.clone(), drivers)),
            None => drop(self.drivers.remove(node)),
        }
    }

    /// What the drivers of machines say.
    #[must_use]
    pub const fn drivers(&self) -> &OrderedMap<Str, Arc<CSINode>> {
        &self.drivers
    }

    /// The claim called `name`.
    #[must_use]
    pub fn get(&self, namespace: &Str, name: &Str) -> Option<&Arc<PersistentVolumeClaim>> {
        self.claims.get(&ObjectKey { namespace: namespace.clone(), name: name.clone() })
    }

    /// Who makes the volumes of a class.
    #[must_use]
    pub fn provisioner(&self, class: &str) -> Option<Str> {
        self.classes.get(class).map(|class| class.driver())
    }

    /// The volumes that a pod has.
    pub fn volumes_of<'c>(
        &'c self,
        pod: &'c Pod,
    ) -> impl Iterator<Item = &'c Arc<PersistentVolume>> {
        let claims = claimed(pod).filter_map(|name| self.get(&pod.metadata.namespace, &name));
        claims.filter_map(|claim| self.volumes.get(&claim.spec.volume_name))
    }

    /// What a pod wants of storage.
    ///
    /// Errors: no machine could give it.
    pub fn wishes(&self, pod: &Pod) -> Result<Wishes, Obstacle> {
        let mut wishes = Wishes::default();
        let mut unbound = false;
        for own in pod.spec.volumes.iter() {
            let Some(name) = own.claim_of(&pod.metadata.name) else { continue };
            let made_for_it = !own.ephemeral.is_none();
            let claim = self.get(&pod.metadata.namespace, &name).ok_or_else(|| {
                let missing = if made_for_it { Obstacle::Awaited } else { Obstacle::Missing };
                missing(name.clone())
            })?;
            if made_for_it && !pod.owns_claim(claim) {
                return Err(Obstacle::Foreign(name));
            }
            if claim.metadata.is_terminating() {
                return Err(Obstacle::Leaving(name));
            }
            let volume = &claim.spec.volume_name;
            if claim.status.phase == "Lost" {
                return Err(Obstacle::Lost(name, volume.clone()));
            }
            if claim.is_fully_bound() {
                let found = self.volumes.get(volume).cloned();
                wishes.misses_volume |= found.is_none();
                wishes.bound.extend(found);
                continue;
            }
            let class = self.classes.get(claim.class()).filter(|own| own.waits());
            match class.filter(|_| volume.is_empty()) {
                Some(class) => {
                    wishes.waiting.push(self.waiting(claim, class, pod.spec.volumes.len()))
                }
                None => unbound = true,
            }
        }
        // Source: binder.go `findMatchingVolumes`, `byPVCSize`.
        let size = |own: &Waiting| {
            own.claim.spec.resources.requests.get("storage").map(|wanted| wanted.nano)
        };
        wishes.waiting.sort_by_key(size);
        if unbound { Err(Obstacle::Unbound) } else { Ok(wishes) }
    }

    /// The pod's other claims take fewer than `most` volumes away from this one.
    fn waiting(
        &self,
        claim: &Arc<PersistentVolumeClaim>,
        class: &Arc<StorageClass>,
        most: usize,
    ) -> Waiting {
        let fitting = self.volume_index.candidates(claim, most, |own| own.is_for_waiting(claim));
        let mut volumes: Vec<Arc<PersistentVolume>> = fitting.into_iter().cloned().collect();
        let size = |own: &PersistentVolume| own.spec.capacity.get("storage").map(|own| own.nano);
        volumes.sort_by_key(|own| (!own.is_kept_for(claim), size(own)));
        let driver = self.capacities.get(Kind::CSIDriver, &ObjectKey::new("", class.driver()));
        let all = self.capacities.all(Kind::CSIStorageCapacity);
        let all = all.filter_map(|own| Capacity::of(own, &class.metadata.name));
        let room = driver.is_some_and(tracks_capacity).then(|| all.collect());
        let by_node = VolumesByNode::new(&volumes);
        Waiting { claim: claim.clone(), volumes, by_node, class: class.clone(), room }
    }

    /// Takes a choice for done, until the API server shows it; gives what has to be written.
    pub fn assume(
        &mut self,
        claim: &Arc<PersistentVolumeClaim>,
        choice: &Choice,
        node: &Str,
    ) -> Option<Arc<PersistentVolume>> {
        let meta = &claim.metadata;
        match choice {
            Choice::Volume(volume) => {
                let mut kept = PersistentVolume::clone(volume);
                kept.bind_to(claim);
                let kept = Arc::new(kept);
                self.set_volume(&volume.metadata.name, Some(kept.clone()));
                Some(kept)
            }
            Choice::Provision => {
                let mut asked = PersistentVolumeClaim::clone(claim);
                let annotations = &mut asked.metadata.annotations;
                *annotations = annotations.with(SELECTED_NODE, node.clone());
                self.set_claim(meta.key(), Some(Arc::new(asked)));
                None
            }
        }
    }
}
