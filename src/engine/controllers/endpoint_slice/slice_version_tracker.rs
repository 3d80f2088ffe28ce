//! Tracks the slice versions that this controller has written, so that it never reconciles from a
//! stale cache and does not resync on its own writes.
//!
//! Source: kubernetes/endpointslice:util/endpointslice_tracker.go.

use crate::api::{EndpointSlice, ObjectKey, Uid};
use crate::kernel::OrderedMap;

/// What is expected of one slice.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Expected {
    /// The cache shows at least this version.
    Version(u64),
    /// The cache no longer shows it.
    Gone,
}

/// What the cache shows of a Service's slices.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Shown {
    /// Not yet all that was written.
    Stale,
    /// Just what was written.
    Own,
    /// Something that somebody else wrote, too.
    Foreign,
}

/// The slices that were written, by Service.
#[derive(Clone, Debug, Default)]
pub struct Tracker {
    services: OrderedMap<ObjectKey, OrderedMap<Uid, Expected>>,
}

impl Tracker {
    /// A slice was written, or found to be as it should, and is now as shown.
    pub fn wrote(&mut self, service: &ObjectKey, slice: &EndpointSlice) {
        let version = Expected::Version(slice.metadata.resource_version);
        self.services.entry(service.clone()).or_default().insert(slice.metadata.uid, version);
    }

    /// A slice was deleted.
    pub fn deleted(&mut self, service: &ObjectKey, slice: &EndpointSlice) {
        let slices = self.services.entry(service.clone()).or_default();
        slices.insert(slice.metadata.uid, Expected::Gone);
    }

    /// What these slices, all that the cache has of the Service, are beside what was written.
    pub fn compare<'a>(
        &self,
        service: &ObjectKey,
        slices: impl Iterator<Item = &'a EndpointSlice>,
    ) -> Shown {
        let Some(expected) = self.services.get(service) else { return Shown::Foreign };
        let (mut found, mut foreign) = (0, false);
        for slice in slices {
            let version = slice.metadata.resource_version;
            match expected.get(&slice.metadata.uid) {
                Some(Expected::Version(written)) if version < *written => return Shown::Stale,
                Some(Expected::Gone) => return Shown::Stale,
                Some(Expected::Version(written)) => {
                    found += 1;
                    foreign |= version > *written;
                }
                None => foreign = true,
            }
        }
        let written = expected.values().filter(|expected| **expected != Expected::Gone).count();
        if found < written {
            return Shown::Stale;
        }
        if foreign { Shown::Foreign } else { Shown::Own }
    }

    /// Whether the cache shows something that this controller did not write.
    #[must_use]
    pub fn surprises(&self, service: &ObjectKey, slice: &EndpointSlice) -> bool {
        match self.services.get(service).and_then(|slices| slices.get(&slice.metadata.uid)) {
            Some(Expected::Version(version)) => slice.metadata.resource_version > *version,
            Some(Expected::Gone) => false,
            None => true,
        }
    }

    /// The cache no longer shows a slice; whether that was not this controller's doing.
    pub fn gone(&mut self, service: &ObjectKey, slice: &EndpointSlice) -> bool {
        let known = self.services.get_mut(service);
        let expected = known.and_then(|slices| slices.remove(&slice.metadata.uid));
        expected.is_some_and(|expected| expected != Expected::Gone)
    }

    /// The Service is gone.
    pub fn forget(&mut self, service: &ObjectKey) {
        self.services.remove(service);
    }
}
