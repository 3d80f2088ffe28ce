//! An incremental index of EndpointSlices by Service, which avoids scanning all slices.

use crate::api::service::SERVICE_NAME_LABEL;
use crate::api::{EndpointSlice, Object, ObjectKey, Resource};
use crate::kernel::SortedMap;

/// A sorted set of (Service, EndpointSlice) keys.
#[derive(Clone, Debug, Default)]
pub(super) struct EndpointSliceIndex {
    entries: SortedMap<(ObjectKey, ObjectKey), ()>,
}

fn index_key(object: Option<&Object>) -> Option<(ObjectKey, ObjectKey)> {
    let meta = &object.and_then(EndpointSlice::of)?.metadata;
    let service = meta.labels.get(&SERVICE_NAME_LABEL)?;
    Some((ObjectKey::new(meta.namespace.clone(), service.clone()), meta.key()))
}

impl EndpointSliceIndex {
    /// Updates the index for a created, updated or deleted object.
    pub(super) fn update(&mut self, old: Option<&Object>, new: Option<&Object>) {
        let (old_key, new_key) = (index_key(old), index_key(new));
        if old_key == new_key {
            return;
        }
        if let Some(old_key) = old_key {
            self.entries.remove(&old_key);
        }
        if let Some(new_key) = new_key {
            self.entries.insert(new_key, ());
        }
    }

    pub(super) fn slice_keys_for_service<'s>(
        &'s self,
        service: &'s ObjectKey,
    ) -> impl Iterator<Item = &'s ObjectKey> {
        let from = (service.clone(), ObjectKey::default());
        let keys = self.entries.from(&from).map(|(key, ())| key);
        keys.take_while(move |(owner, _)| owner == service).map(|(_, slice)| slice)
    }
}
