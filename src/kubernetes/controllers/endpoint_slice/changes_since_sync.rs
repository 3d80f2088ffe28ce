//! Tracks the changes to a Service's pods since its last sync, so that the next sync is incremental. A
//! Service with thousands of pods is synced dozens of times a second.
//!
//! The result equals that of a full sync (a test checks this). It also costs the same simulated time, because
//! upstream scans all pods every time.

use std::sync::Arc;

use crate::api::service::Endpoint;
use crate::api::{EndpointSlice, Str};
use crate::kernel::{OrderedSet, SharedMap};

/// The changes affecting one Service since its last sync.
#[derive(Clone, Debug, Default)]
pub struct ServiceChanges {
    /// The input versions that the slices were built from. `None` forces a full sync.
    synced_versions: Option<InputVersions>,
    /// Pods that changed since the last sync.
    changed: OrderedSet<Str>,
    /// The cached slice that contains each pod's endpoint.
    slice_by_pod: SharedMap<Str, Str>,
    /// Whether the endpoints have zone hints for topology aware routing.
    pub(super) has_zone_hints: bool,
}

/// Versions of the inputs, other than pods, that endpoints depend on.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct InputVersions {
    /// The Service's resource version.
    pub service: u64,
    /// The number of node deletions and zone changes.
    pub nodes: u64,
}

/// The pods and slices that a sync examines.
#[derive(Clone, Debug)]
pub enum SyncScope {
    /// Every pod and every slice.
    All,
    /// The sync examines only the pods that changed.
    Changed {
        /// The changed pods, including deleted ones.
        pods: OrderedSet<Str>,
        /// The EndpointSlices that contain the changed pods.
        slices: OrderedSet<Str>,
    },
}

impl ServiceChanges {
    /// Records a change to a pod that the Service selects or used to select.
    pub fn pod_changed(&mut self, pod: &Str) {
        if self.synced_versions.is_some() {
            self.changed.insert(pod.clone());
        }
    }

    /// Updates the pod index after a cached slice changed.
    pub fn slice_changed(&mut self, old: Option<&EndpointSlice>, new: Option<&EndpointSlice>) {
        let endpoints =
            |slice: Option<&'_ EndpointSlice>| slice.map_or(0, |slice| slice.endpoints.len());
        let pod = |slice: Option<&EndpointSlice>, index: usize| {
            slice.and_then(|slice| slice.endpoints.get(index)).and_then(target_pod_name).cloned()
        };
        // Most endpoints keep their position in the slice.
        let moved = (0..endpoints(old).max(endpoints(new)))
            .map(|index| (pod(old, index), pod(new, index)))
            .filter(|(old, new)| old != new);
        let (removed, added): (Vec<_>, Vec<_>) = moved.unzip();
        for pod in removed.into_iter().flatten() {
            let slice_name = old.map(|slice| &slice.metadata.name);
            if self.slice_by_pod.get(&pod) == slice_name {
                self.slice_by_pod.remove(&pod);
            }
        }
        for pod in added.into_iter().flatten() {
            if let Some(slice) = new {
                self.slice_by_pod.insert(pod, slice.metadata.name.clone());
            }
        }
    }

    /// Starts a sync and returns the pods and slices to examine. The sync is incremental only if the input
    /// versions are unchanged and no other client has modified the slices.
    pub fn look(
        &mut self,
        versions: InputVersions,
        slices: &[Arc<EndpointSlice>],
        slices_unchanged: bool,
    ) -> SyncScope {
        let pods = std::mem::take(&mut self.changed);
        if slices_unchanged && self.synced_versions == Some(versions) {
            let slices =
                pods.iter().filter_map(|pod| self.slice_by_pod.get(pod)).cloned().collect();
            return SyncScope::Changed { pods, slices };
        }
        self.synced_versions = Some(versions);
        self.slice_by_pod.clear();
        slices.iter().for_each(|slice| self.slice_changed(None, Some(slice)));
        SyncScope::All
    }

    /// Forces a full sync next time, such as after a failed write.
    pub fn doubt(&mut self) {
        self.synced_versions = None;
        self.changed.clear();
    }
}

impl SyncScope {
    /// Whether the sync must examine this slice. Empty slices are always included, so that they can be
    /// reused.
    pub fn has_slice(&self, slice: &EndpointSlice) -> bool {
        match self {
            SyncScope::All => true,
            SyncScope::Changed { slices, .. } => {
                slice.endpoints.is_empty() || slices.contains(&slice.metadata.name)
            }
        }
    }

    /// Whether the sync must examine this endpoint.
    pub fn has(&self, endpoint: &Endpoint) -> bool {
        match self {
            SyncScope::All => true,
            SyncScope::Changed { pods, .. } => {
                target_pod_name(endpoint).is_none_or(|pod| pods.contains(pod))
            }
        }
    }
}

fn target_pod_name(endpoint: &Endpoint) -> Option<&Str> {
    endpoint.target_ref.as_ref().map(|pod| &pod.name)
}
