//! An index of the PersistentVolumes that a claim may still get: those reserved for it, and free
//! ones by class and size. The volume binder and the scheduler use it instead of a scan.

use std::sync::Arc;

use crate::api::persistent_volume::AVAILABLE;
use crate::api::{ObjectKey, PersistentVolume, PersistentVolumeClaim, ResourceList, Str};
use crate::kernel::{OrderedMap, Shared, SharedMap};

use super::label_index::{LabelIndex, requirements};

/// A claim's selector that leaves at most so many volumes is quicker than going by size.
const FEW: usize = 64;

/// Free volumes that differ in no way that decides between them but size and name.
type Pool = OrderedMap<(i128, Str), Arc<PersistentVolume>>;

/// The index.
#[derive(Clone, Debug, Default)]
pub(crate) struct VolumeIndex {
    /// By the claim that they name.
    reserved: SharedMap<ObjectKey, Vec<Arc<PersistentVolume>>>,
    /// By class, then by [`pool_of`].
    pools: SharedMap<Str, OrderedMap<String, Shared<Pool>>>,
    /// The free ones by name, and by their labels with the class in place of a namespace.
    free: SharedMap<Str, Arc<PersistentVolume>>,
    labels: LabelIndex<Str>,
}

fn size(list: &ResourceList) -> i128 {
    list.get("storage").map_or(0, |size| size.nano)
}

fn pool_of(volume: &PersistentVolume) -> String {
    let spec = &volume.spec;
    serde_json::to_string(&(&spec.access_modes, &spec.volume_mode, &spec.node_affinity))
        .unwrap_or_else(|_| volume.metadata.name.to_string())
}

impl VolumeIndex {
    /// A volume was added, changed or deleted.
    pub(crate) fn change(
        &mut self,
        old: Option<&Arc<PersistentVolume>>,
        new: Option<&Arc<PersistentVolume>>,
    ) {
        old.into_iter().for_each(|volume| self.remove(volume));
        new.into_iter().for_each(|volume| self.insert(volume));
    }

    fn insert(&mut self, volume: &Arc<PersistentVolume>) {
        if let Some(claim) = volume.claim() {
            self.reserved.get_or_default(&claim).push(volume.clone());
        } else if volume.status.phase == AVAILABLE {
            let (class, name) = (Str::from(volume.class()), &volume.metadata.name);
            let pool = self.pools.get_or_default(&class).entry(pool_of(volume)).or_default();
            pool.insert((size(&volume.spec.capacity), name.clone()), volume.clone());
            self.labels.insert(&class, name, &volume.metadata.labels);
            self.free.insert(name.clone(), volume.clone());
        }
    }

    fn remove(&mut self, volume: &PersistentVolume) {
        let name = &volume.metadata.name;
        if let Some(claim) = volume.claim() {
            let reserved = self.reserved.get_or_default(&claim);
            reserved.retain(|other| other.metadata.name != *name);
            if reserved.is_empty() {
                self.reserved.remove(&claim);
            }
        } else if self.free.remove(name).is_some() {
            let (class, place) = (Str::from(volume.class()), pool_of(volume));
            self.labels.remove(&class, name, &volume.metadata.labels);
            let pools = self.pools.get_or_default(&class);
            let pool = pools.entry(place.clone()).or_default();
            pool.remove(&(size(&volume.spec.capacity), name.clone()));
            if pool.is_empty() {
                pools.remove(&place);
            }
            if pools.is_empty() {
                self.pools.remove(&class);
            }
        }
    }

    /// Volumes that `fit` a claim, by name: all that are reserved for it, and at least the `most`
    /// smallest free ones for every combination of access modes and node affinity.
    pub(crate) fn candidates(
        &self,
        claim: &PersistentVolumeClaim,
        most: usize,
        fit: impl Fn(&PersistentVolume) -> bool,
    ) -> Vec<&Arc<PersistentVolume>> {
        let fits = |volume: &&Arc<PersistentVolume>| fit(volume);
        let reserved = self.reserved.get(&claim.metadata.key()).into_iter().flatten();
        let mut found: Vec<_> = reserved.filter(fits).collect();
        let class = Str::from(claim.class());
        let selector = claim.spec.selector.as_ref().map(requirements);
        if let Some(narrow) = selector.filter(|it| self.labels.candidates(&class, *it) <= FEW) {
            let names = self.labels.selected(&class, narrow).into_iter();
            found.extend(names.filter_map(|name| self.free.get(name)).filter(fits));
        } else if most > 0 {
            let smallest = (size(&claim.spec.resources.requests), Str::new());
            let has_modes = |volume: &&Arc<PersistentVolume>| {
                claim.spec.access_modes.iter().all(|mode| volume.spec.access_modes.contains(mode))
            };
            for pool in self.pools.get(&class).into_iter().flat_map(OrderedMap::values) {
                let large_enough = pool.range(smallest.clone()..).map(|(_, volume)| volume);
                found.extend(large_enough.take_while(has_modes).filter(fits).take(most));
            }
        }
        found.sort_unstable_by(|one, other| one.metadata.name.cmp(&other.metadata.name));
        found
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;
    use serde_json::{Value, json};

    use super::*;
    use crate::api::persistent_volume::best_match;

    /// What volumes and claims have in common.
    fn spec() -> impl Strategy<Value = (Value, Value)> {
        let modes = prop::sample::subsequence(vec!["ReadWriteOnce", "ReadOnlyMany"], 1..=2);
        (modes, 0..2, 1..4).prop_map(|(modes, class, size)| {
            let spec = json!({"accessModes": modes, "storageClassName": format!("c{class}")});
            (spec, json!({"storage": format!("{size}Gi")}))
        })
    }

    fn volume() -> impl Strategy<Value = Arc<PersistentVolume>> {
        (0..8, spec(), 0..6, 0..2).prop_map(|(name, (mut spec, size), state, disk)| {
            spec["capacity"] = size;
            if state < 2 {
                spec["claimRef"] = json!({"namespace": "default", "name": format!("c{state}")});
            }
            let phase = if state == 2 { "Pending" } else { "Available" };
            let meta = json!({"name": format!("v{name}"), "labels": {"disk": format!("d{disk}")}});
            let volume = json!({"metadata": meta, "spec": spec, "status": {"phase": phase}});
            Arc::new(serde_json::from_value(volume).expect("a volume"))
        })
    }

    fn claim() -> impl Strategy<Value = PersistentVolumeClaim> {
        (spec(), any::<bool>()).prop_map(|((mut spec, size), selects)| {
            spec["resources"] = json!({"requests": size});
            if selects {
                spec["selector"] = json!({"matchLabels": {"disk": "d0"}});
            }
            let claim = json!({"metadata": {"namespace": "default", "name": "c0"}, "spec": spec});
            serde_json::from_value(claim).expect("a claim")
        })
    }

    proptest! {
        #[test]
        fn the_best_volume_is_among_the_candidates(
            steps in prop::collection::vec((volume(), claim()), 0..16)
        ) {
            let (mut index, mut all) = (VolumeIndex::default(), OrderedMap::new());
            for (volume, claim) in steps {
                let old = all.insert(volume.metadata.name.clone(), volume.clone());
                index.change(old.as_ref(), Some(&volume));
                let few = index.candidates(&claim, 1, |volume| volume.fits(&claim));
                let best = best_match(&claim, few.into_iter(), false);
                prop_assert_eq!(best, best_match(&claim, all.values(), false));
            }
            all.values().for_each(|volume| index.change(Some(volume), None));
            prop_assert!(index.reserved.is_empty() && index.pools.is_empty() && index.free.is_empty());
        }
    }
}
