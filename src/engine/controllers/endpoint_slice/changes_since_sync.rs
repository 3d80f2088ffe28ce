//! Tracks the changes behind a Service since its last sync, so that the next sync is incremental: a
//! Service with thousands of pods is synced dozens of times a second.
//!
//! The outcome is the same as that of a look at everything (a test holds it), and it takes the
//! same virtual time: upstream's controller goes through all pods each time.

use std::sync::Arc;

use crate::api::service::Endpoint;
use crate::api::{EndpointSlice, Str};
use crate::kernel::{OrderedSet, SharedMap};

/// One Service between two looks.
#[derive(Clone, Debug, Default)]
pub struct Known {
    /// The versions of what all endpoints were made from; none: the slices do not follow from it.
    made_from: Option<Sources>,
    /// Pods that changed since.
    changed: OrderedSet<Str>,
    /// The slice in which the endpoint of each pod stands, as the cache shows it.
    places: SharedMap<Str, Str>,
    /// Whether its endpoints are shared out among the zones.
    pub(super) is_shared_out: bool,
}

/// What every endpoint of a Service depends on besides its pod.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Sources {
    /// The version of the Service.
    pub service: u64,
    /// How often a node went or moved to another zone.
    pub nodes: u64,
}

/// What a look goes through.
#[derive(Clone, Debug)]
pub enum Extent {
    /// Every pod and every slice.
    All,
    /// What changed.
    Changed {
        /// These pods, whether they are still there or not.
        pods: OrderedSet<Str>,
        /// The slices in which they stand.
        slices: OrderedSet<Str>,
    },
}

impl Known {
    /// A pod changed that the Service selects or selected.
    pub fn pod_changed(&mut self, pod: &Str) {
        if self.made_from.is_some() {
            self.changed.insert(pod.clone());
        }
    }

    /// The cache shows another version of a slice.
    pub fn slice_changed(&mut self, old: Option<&EndpointSlice>, new: Option<&EndpointSlice>) {
        let endpoints = |slice: Option<&'_ EndpointSlice>| slice.map_or(0, |it| it.endpoints.len());
        let pod = |slice: Option<&EndpointSlice>, at: usize| {
            slice.and_then(|slice| slice.endpoints.get(at)).and_then(pod_of).cloned()
        };
        // Most endpoints stay where they are.
        let moved = (0..endpoints(old).max(endpoints(new)))
            .map(|at| (pod(old, at), pod(new, at)))
            .filter(|(old, new)| old != new);
        let (left, came): (Vec<_>, Vec<_>) = moved.unzip();
        for pod in left.into_iter().flatten() {
            let here = old.map(|slice| &slice.metadata.name);
            if self.places.get(&pod) == here {
                self.places.remove(&pod);
            }
        }
        for pod in came.into_iter().flatten() {
            if let Some(slice) = new {
                self.places.insert(pod, slice.metadata.name.clone());
            }
        }
    }

    /// A look begins at slices that follow from `known`, if from anything.
    pub fn look(&mut self, sources: Sources, slices: &[Arc<EndpointSlice>], own: bool) -> Extent {
        let pods = std::mem::take(&mut self.changed);
        if own && self.made_from == Some(sources) {
            let slices = pods.iter().filter_map(|pod| self.places.get(pod)).cloned().collect();
            return Extent::Changed { pods, slices };
        }
        self.made_from = Some(sources);
        self.places.clear();
        slices.iter().for_each(|slice| self.slice_changed(None, Some(slice)));
        Extent::All
    }

    /// What was to be written was not: the next look goes through everything.
    pub fn doubt(&mut self) {
        self.made_from = None;
        self.changed.clear();
    }
}

impl Extent {
    /// Whether the look goes through this slice. An empty one can always be put to use.
    #[must_use]
    pub fn has_slice(&self, slice: &EndpointSlice) -> bool {
        match self {
            Extent::All => true,
            Extent::Changed { slices, .. } => {
                slice.endpoints.is_empty() || slices.contains(&slice.metadata.name)
            }
        }
    }

    /// Whether it goes through this endpoint; others stay as they are.
    #[must_use]
    pub fn has(&self, endpoint: &Endpoint) -> bool {
        match self {
            Extent::All => true,
            Extent::Changed { pods, .. } => pod_of(endpoint).is_none_or(|pod| pods.contains(pod)),
        }
    }
}

fn pod_of(endpoint: &Endpoint) -> Option<&Str> {
    endpoint.target_ref.as_ref().map(|pod| &pod.name)
}
