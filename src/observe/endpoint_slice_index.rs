//! An incremental index of EndpointSlices by Service, which avoids scanning all slices.

use crate::api::EndpointSlice;
use crate::api::Object;
use crate::api::ObjectKey;
use crate::api::Resource;
use crate::api::service::SERVICE_NAME_LABEL;
use crate::kernel::SortedMap;

/// Service and slice.
#[derive(Clone, Debug, Default)]
pub(super) struct Slices {
    places: SortedMap<(ObjectKey, ObjectKey), ()>,
}

fn place(object: Option<&Object>) -> Option<(ObjectKey, ObjectKey)> {
    let meta = &object.and_then(EndpointSlice::of)?.metadata;
    let service = meta.labels.get(&SERVICE_NAME_LABEL)?;
    Some((ObjectKey::new(meta.namespace.clone(), service.clone()), meta.key()))
}

impl Slices {
    /// Takes in that an object came, changed or went.
    pub(super) fn change(&mut self, old: Option<&Object>, new: Option<&Object>) {
        let (was, is) = (place(old), place(new));
        if was == is {
            return;
        }
        if let Some(was) = was {
            self.places.remove(&was);
        }
        if let Some(is) = is {
            self.places.insert(is, ());
        }
    }

    /// The slices of a Service, sorted.
    pub(super) fn of<'s>(&'s self, service: &'s ObjectKey) -> impl Iterator<Item = &'s ObjectKey> {
        let from = (service.clone(), ObjectKey::default());
        let all = self.places.from(&from).map(|(place, ())| place);
        all.take_while(move |(of, _)| of == service).map(|(_, slice)| slice)
    }
}
