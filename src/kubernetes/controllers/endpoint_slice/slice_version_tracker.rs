//! Tracks the slice versions that this controller has written, so that it never reconciles from a
//! stale cache and does not resync on its own writes.
//!
//! Source: kubernetes/endpointslice:util/endpointslice_tracker.go.

use crate::api::{EndpointSlice, ObjectKey, Uid};
use crate::kernel::OrderedMap;

/// The expected cache state of one slice.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum ExpectedSlice {
    /// The cache should have at least this version.
    Version(u64),
    Deleted,
}

/// How a Service's cached slices compare with this controller's writes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SliceCacheState {
    /// The cache does not yet reflect all of this controller's writes.
    Stale,
    /// The cache matches the writes exactly.
    Own,
    /// Another client also modified the slices.
    Foreign,
}

/// Tracks the slice versions that this controller wrote, by Service.
#[derive(Clone, Debug, Default)]
pub struct SliceVersionTracker {
    services: OrderedMap<ObjectKey, OrderedMap<Uid, ExpectedSlice>>,
}

impl SliceVersionTracker {
    /// Records the version of a slice that was written or found up to date.
    pub fn wrote(&mut self, service: &ObjectKey, slice: &EndpointSlice) {
        let version = ExpectedSlice::Version(slice.metadata.resource_version);
        self.services.entry(service.clone()).or_default().insert(slice.metadata.uid, version);
    }

    /// Records that this controller deleted a slice.
    pub fn deleted(&mut self, service: &ObjectKey, slice: &EndpointSlice) {
        let slices = self.services.entry(service.clone()).or_default();
        slices.insert(slice.metadata.uid, ExpectedSlice::Deleted);
    }

    /// Compares all cached slices of the Service with the recorded writes.
    pub fn compare<'a>(
        &self,
        service: &ObjectKey,
        slices: impl Iterator<Item = &'a EndpointSlice>,
    ) -> SliceCacheState {
        let Some(expected) = self.services.get(service) else { return SliceCacheState::Foreign };
        let (mut found, mut foreign) = (0, false);
        for slice in slices {
            let version = slice.metadata.resource_version;
            match expected.get(&slice.metadata.uid) {
                Some(ExpectedSlice::Version(min_version)) if version < *min_version => {
                    return SliceCacheState::Stale;
                }
                Some(ExpectedSlice::Deleted) => return SliceCacheState::Stale,
                Some(ExpectedSlice::Version(min_version)) => {
                    found += 1;
                    foreign |= version > *min_version;
                }
                None => foreign = true,
            }
        }
        let expected_count =
            expected.values().filter(|expected| **expected != ExpectedSlice::Deleted).count();
        if found < expected_count {
            return SliceCacheState::Stale;
        }
        if foreign { SliceCacheState::Foreign } else { SliceCacheState::Own }
    }

    /// Whether another client wrote this version of the slice.
    pub fn surprises(&self, service: &ObjectKey, slice: &EndpointSlice) -> bool {
        match self.services.get(service).and_then(|slices| slices.get(&slice.metadata.uid)) {
            Some(ExpectedSlice::Version(version)) => slice.metadata.resource_version > *version,
            Some(ExpectedSlice::Deleted) => false,
            None => true,
        }
    }

    /// Handles a slice deletion and returns whether it was unexpected.
    pub fn gone(&mut self, service: &ObjectKey, slice: &EndpointSlice) -> bool {
        let tracked = self.services.get_mut(service);
        let expected = tracked.and_then(|slices| slices.remove(&slice.metadata.uid));
        expected.is_some_and(|expected| expected != ExpectedSlice::Deleted)
    }

    /// Stops tracking a deleted Service.
    pub fn forget(&mut self, service: &ObjectKey) {
        self.services.remove(service);
    }
}
