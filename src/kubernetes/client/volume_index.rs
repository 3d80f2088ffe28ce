//! An index of the PersistentVolumes that a claim can bind to: those reserved for it, and free ones by class
//! and size. The volume binder and the scheduler use it instead of a scan.

use std::sync::Arc;

use crate::api::persistent_volume::AVAILABLE;
use crate::api::{ObjectKey, PersistentVolume, PersistentVolumeClaim, ResourceList, Str};
use crate::kernel::{OrderedMap, Shared, SharedMap};

use super::label_index::{LabelIndex, selector_requirements};

/// Searching by label is faster than by size if the selector has at most this many candidates.
const SELECTOR_SCAN_MAX: usize = 64;

/// Free volumes that are interchangeable except for size and name.
type VolumePool = OrderedMap<(i128, Str), Arc<PersistentVolume>>;

#[derive(Clone, Debug, Default)]
pub struct VolumeIndex {
    /// Volumes with a `claimRef`, by claim.
    reserved: SharedMap<ObjectKey, Vec<Arc<PersistentVolume>>>,
    /// Free volumes by storage class, then by [`pool_key`].
    pools: SharedMap<Str, OrderedMap<String, Shared<VolumePool>>>,
    /// Free volumes by name. `labels` indexes them with the storage class as the namespace.
    free: SharedMap<Str, Arc<PersistentVolume>>,
    labels: LabelIndex<Str>,
}

fn storage_size(list: &ResourceList) -> i128 {
    list.get("storage").map_or(0, |size| size.nano)
}

fn pool_key(volume: &PersistentVolume) -> String {
    let spec = &volume.spec;
    serde_json::to_string(&(&spec.access_modes, &spec.volume_mode, &spec.node_affinity))
        .unwrap_or_else(|_| volume.metadata.name.to_string())
}

impl VolumeIndex {
    /// Updates the index for an added, changed or deleted volume.
    pub fn update(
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
            let pool = self.pools.get_or_default(&class).entry(pool_key(volume)).or_default();
            pool.insert((storage_size(&volume.spec.capacity), name.clone()), volume.clone());
            self.labels.insert(&class, name, &volume.metadata.labels);
            self.free.insert(name.clone(), volume.clone());
        }
    }

    fn remove(&mut self, volume: &PersistentVolume) {
        let name = &volume.metadata.name;
        if let Some(claim) = volume.claim() {
            let reserved = self.reserved.get_or_default(&claim);
            reserved.retain(|right| right.metadata.name != *name);
            if reserved.is_empty() {
                self.reserved.remove(&claim);
            }
        } else if self.free.remove(name).is_some() {
            let (class, key) = (Str::from(volume.class()), pool_key(volume));
            self.labels.remove(&class, name, &volume.metadata.labels);
            let pools = self.pools.get_or_default(&class);
            let pool = pools.entry(key.clone()).or_default();
            pool.remove(&(storage_size(&volume.spec.capacity), name.clone()));
            if pool.is_empty() {
                pools.remove(&key);
            }
            if pools.is_empty() {
                self.pools.remove(&class);
            }
        }
    }

    /// Returns the volumes that `fit` accepts for a claim, sorted by name. The result includes all volumes
    /// reserved for the claim, and at least the `max` smallest free volumes for each combination of access
    /// modes and node affinity.
    pub fn find_candidate_volumes(
        &self,
        claim: &PersistentVolumeClaim,
        max: usize,
        fit: impl Fn(&PersistentVolume) -> bool,
    ) -> Vec<&Arc<PersistentVolume>> {
        let fits = |volume: &&Arc<PersistentVolume>| fit(volume);
        let reserved = self.reserved.get(&claim.metadata.key()).into_iter().flatten();
        let mut found: Vec<_> = reserved.filter(fits).collect();
        let class = Str::from(claim.class());
        let selector = claim.spec.selector.as_ref().map(selector_requirements);
        if let Some(narrow) = selector
            .filter(|selector| self.labels.candidate_count(&class, *selector) <= SELECTOR_SCAN_MAX)
        {
            let names = self.labels.matching_keys(&class, narrow).into_iter();
            found.extend(names.filter_map(|name| self.free.get(name)).filter(fits));
        } else if max > 0 {
            let smallest = (storage_size(&claim.spec.resources.requests), Str::new());
            let has_modes = |volume: &&Arc<PersistentVolume>| {
                claim.spec.access_modes.iter().all(|mode| volume.spec.access_modes.contains(mode))
            };
            for pool in self.pools.get(&class).into_iter().flat_map(OrderedMap::values) {
                let large_enough = pool.range(smallest.clone()..).map(|(_, volume)| volume);
                found.extend(large_enough.take_while(has_modes).filter(fits).take(max));
            }
        }
        found.sort_unstable_by(|left, right| left.metadata.name.cmp(&right.metadata.name));
        found
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;
    use serde_json::{Value, json};

    use super::*;
    use crate::api::persistent_volume::find_best_volume;

    /// Generates the spec fields shared by volumes and claims.
    fn arb_storage_spec() -> impl Strategy<Value = (Value, Value)> {
        let modes = prop::sample::subsequence(vec!["ReadWriteOnce", "ReadOnlyMany"], 1..=2);
        (modes, 0..2, 1..4).prop_map(|(modes, class, size)| {
            let spec = json!({"accessModes": modes, "storageClassName": format!("c{class}")});
            (spec, json!({"storage": format!("{size}Gi")}))
        })
    }

    fn arb_volume() -> impl Strategy<Value = Arc<PersistentVolume>> {
        (0..8, arb_storage_spec(), 0..6, 0..2).prop_map(|(name, (mut spec, size), state, disk)| {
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

    fn arb_claim() -> impl Strategy<Value = PersistentVolumeClaim> {
        (arb_storage_spec(), any::<bool>()).prop_map(|((mut spec, size), selects)| {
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
        fn candidate_volumes_include_the_best_match_for_a_claim(
            steps in prop::collection::vec((arb_volume(), arb_claim()), 0..16)
        ) {
            let (mut index, mut volumes) = (VolumeIndex::default(), OrderedMap::new());
            for (volume, claim) in steps {
                let old = volumes.insert(volume.metadata.name.clone(), volume.clone());
                index.update(old.as_ref(), Some(&volume));
                let candidates = index.find_candidate_volumes(&claim, 1, |volume| volume.fits(&claim));
                let best = find_best_volume(&claim, candidates.into_iter(), false);
                prop_assert_eq!(best, find_best_volume(&claim, volumes.values(), false));
            }
            volumes.values().for_each(|volume| index.update(Some(volume), None));
            prop_assert!(index.reserved.is_empty() && index.pools.is_empty() && index.free.is_empty());
        }
    }
}
