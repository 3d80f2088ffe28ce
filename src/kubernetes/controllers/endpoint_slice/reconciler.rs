//! Packs endpoints into EndpointSlices with as few writes as possible.
//!
//! Every slice write is sent to every node's kube-proxy, so slices are not rebalanced. Slices that must
//! change anyway are filled first, fullest first. The remaining endpoints go into the best-fitting slice or
//! into new ones.
//!
//! Simplified: endpoints are taken in address order; upstream uses random map order.
//!
//! Source: kubernetes/endpointslice:reconciler.go.

use std::sync::Arc;

use crate::api::service::{Endpoint, EndpointPort, SERVICE_NAME_LABEL};
use crate::api::{EndpointSlice, Kind, Labels, ObjectMeta, OwnerReference, Service, Str};
use crate::kernel::{OrderedMap, OrderedSet, StableSort as _};

use super::changes_since_sync::SyncScope;
use super::pods_to_endpoints::{DesiredEndpoints, EndpointGroup, endpoint_id};

/// The label that identifies a slice's managing controller.
/// Source: kubernetes/api:discovery/v1/well_known_labels.go `LabelManagedBy`.
pub const MANAGED_BY_LABEL: Str = arcstr::literal!("endpointslice.kubernetes.io/managed-by");
/// This controller's value for the managed-by label.
pub const MANAGED_BY: Str = arcstr::literal!("endpointslice-controller.k8s.io");
/// The label on a slice of a headless Service.
const HEADLESS_LABEL: Str = arcstr::literal!("service.kubernetes.io/headless");
/// Slice labels that the controller sets rather than copies from the Service.
/// Source: kubernetes/endpointslice:utils.go `isReservedLabelKey`.
const RESERVED_LABELS: [Str; 3] = [SERVICE_NAME_LABEL, MANAGED_BY_LABEL, HEADLESS_LABEL];
const IPV4: Str = arcstr::literal!("IPv4");

/// The writes that bring the slices to the desired state.
#[derive(Clone, Debug, Default)]
pub struct SliceChanges {
    /// The slices to create. They do not have names yet.
    pub create: Vec<EndpointSlice>,
    /// Slices to update.
    pub update: Vec<EndpointSlice>,
    /// Slices to delete.
    pub delete: Vec<Arc<EndpointSlice>>,
}

/// Diffs the Service's slices against the desired endpoints within `scope`, with at most `max` endpoints per
/// slice.
pub fn plan_slice_changes(
    service: &Service,
    existing: &[Arc<EndpointSlice>],
    (desired, scope): (DesiredEndpoints, &SyncScope),
    max: usize,
) -> SliceChanges {
    let mut by_ports: OrderedMap<Vec<EndpointPort>, Vec<Arc<EndpointSlice>>> = OrderedMap::new();
    for slice in existing {
        let mut ports = slice.ports.clone();
        ports.stable_sort();
        by_ports.entry(ports).or_default().push(slice.clone());
    }
    let labels = slice_labels(service);
    let mut changes = SliceChanges::default();
    let mut groups = desired.groups;
    for ports in by_ports.keys() {
        groups.entry(ports.clone()).or_default();
    }
    for (ports, group) in groups {
        let slices = by_ports.remove(&ports).unwrap_or_default();
        let empty = || new_slice(service, &labels, &ports);
        let mut packer = SlicePacker::new(slices, max, service.shares_out_by_zone());
        packer.update_existing_slices(group, &labels, scope);
        packer.fill_changed_slices();
        packer.assign_remaining_endpoints(&empty);
        packer.collect_changes(&mut changes);
    }
    if existing.len() == changes.delete.len() && changes.create.is_empty() {
        ensure_placeholder_slice(&mut changes, new_slice(service, &labels, &[]));
    }
    reuse_deleted_slices(changes)
}

/// A Service without endpoints keeps one empty slice. The comparison treats missing and empty labels as
/// equal.
///
/// Source: reconciler.go `placeholderSliceCompare`.
fn ensure_placeholder_slice(changes: &mut SliceChanges, placeholder: EndpointSlice) {
    let contains = |labels: &Labels, others: &Labels| {
        let has_label = |key: &Str, value: &Str| labels.get(key).map_or("", Str::as_str) == value;
        others.iter().all(|(key, value)| has_label(key, value))
    };
    let is_placeholder = |slice: &EndpointSlice| {
        let (actual, desired) = (&slice.metadata.labels, &placeholder.metadata.labels);
        slice.endpoints.is_empty()
            && slice.ports.is_empty()
            && contains(actual, desired)
            && contains(desired, actual)
    };
    if let [slice] = &changes.delete[..]
        && is_placeholder(slice)
    {
        changes.delete.clear();
    } else {
        changes.create.push(placeholder);
    }
}

/// Reuses slices that would be deleted, replacing one deletion and one creation with a single update.
fn reuse_deleted_slices(mut changes: SliceChanges) -> SliceChanges {
    let mut remaining = Vec::new();
    for slice in std::mem::take(&mut changes.delete) {
        match changes.create.pop() {
            Some(new) => {
                let mut metadata = slice.metadata.clone();
                metadata.labels = new.metadata.labels.clone();
                changes.update.push(EndpointSlice { metadata, ..new });
            }
            None => remaining.push(slice),
        }
    }
    changes.delete = remaining;
    changes
}

/// Returns the labels for a Service's slices: the Service's own labels and the reserved labels that the
/// controller sets.
///
/// Source: utils.go `setEndpointSliceLabels`.
pub fn slice_labels(service: &Service) -> Labels {
    let mut labels = service
        .metadata
        .labels
        .without(&HEADLESS_LABEL)
        .with(SERVICE_NAME_LABEL, service.metadata.name.clone())
        .with(MANAGED_BY_LABEL, MANAGED_BY);
    // A Service without a cluster IP counts as headless.
    if service.spec.is_headless() || service.spec.cluster_ip.is_empty() {
        labels = labels.with(HEADLESS_LABEL, Str::new());
    }
    labels
}

/// Compares labels, ignoring the reserved ones, which never trigger an update.
///
/// Source: utils.go `setEndpointSliceLabels`.
pub fn has_same_unreserved_labels(left: &Labels, right: &Labels) -> bool {
    let is_copied = |(key, _): &(&Str, &Str)| !RESERVED_LABELS.contains(key);
    left.iter().filter(is_copied).eq(right.iter().filter(is_copied))
}

fn new_slice(service: &Service, labels: &Labels, ports: &[EndpointPort]) -> EndpointSlice {
    let owner = OwnerReference {
        kind: Kind::Service,
        name: service.metadata.name.clone(),
        uid: service.metadata.uid,
        controller: true,
        block_owner_deletion: true,
    };
    let metadata = ObjectMeta {
        generate_name: format!("{}-", service.metadata.name).into(),
        namespace: service.metadata.namespace.clone(),
        labels: labels.clone(),
        owner_references: vec![owner].into(),
        ..ObjectMeta::default()
    };
    EndpointSlice { metadata, address_type: IPV4, endpoints: Vec::new(), ports: ports.to_vec() }
}

/// Packs endpoints into the slices that share one port list.
struct SlicePacker {
    max: usize,
    /// Whether to preserve existing hints, because `topology_hints` assigns them later.
    keeps_hints: bool,
    /// Each existing slice and its updated version, if any.
    slices: Vec<(Arc<EndpointSlice>, Option<EndpointSlice>)>,
    /// The indexes of slices that became empty.
    emptied: OrderedSet<usize>,
    created: Vec<EndpointSlice>,
    unassigned: EndpointGroup,
}

impl SlicePacker {
    fn new(slices: Vec<Arc<EndpointSlice>>, max: usize, keeps_hints: bool) -> Self {
        let slices = slices.into_iter().map(|slice| (slice, None)).collect();
        let (emptied, created) = (OrderedSet::new(), Vec::new());
        SlicePacker {
            max: max.max(1),
            keeps_hints,
            slices,
            emptied,
            created,
            unassigned: EndpointGroup::new(),
        }
    }

    /// Keeps desired endpoints in their current slice, updating them as needed.
    fn update_existing_slices(
        &mut self,
        mut desired: EndpointGroup,
        labels: &Labels,
        scope: &SyncScope,
    ) {
        for (index, (slice, changed)) in self.slices.iter_mut().enumerate() {
            if !scope.has_slice(slice) {
                continue;
            }
            let mut retained: Vec<Endpoint> = Vec::with_capacity(slice.endpoints.len());
            let mut updated = false;
            for endpoint in &slice.endpoints {
                if !scope.has(endpoint) {
                    retained.push(endpoint.clone());
                } else if let Some(mut desired) = desired.remove(&endpoint_id(endpoint)) {
                    if self.keeps_hints {
                        desired.hints = endpoint.hints.clone();
                    }
                    updated |= desired != *endpoint;
                    retained.push(desired);
                }
            }
            let lost = retained.len() != slice.endpoints.len();
            if retained.is_empty() {
                self.emptied.insert(index);
            } else if lost || updated || !has_same_unreserved_labels(&slice.metadata.labels, labels)
            {
                let mut new = EndpointSlice::clone(slice);
                new.endpoints = retained;
                new.metadata.labels = labels.clone();
                *changed = Some(new);
            }
        }
        self.unassigned = desired;
    }

    /// Fills the slices that already need an update, fullest first.
    fn fill_changed_slices(&mut self) {
        let mut changed: Vec<&mut EndpointSlice> =
            self.slices.iter_mut().filter_map(|(_, changed)| changed.as_mut()).collect();
        changed.stable_sort_by_key(|slice| std::cmp::Reverse(slice.endpoints.len()));
        for slice in changed {
            fill_slice(slice, &mut self.unassigned, self.max);
        }
    }

    /// Puts the remaining endpoints into the best-fitting slice or into new ones.
    fn assign_remaining_endpoints(&mut self, empty: &dyn Fn() -> EndpointSlice) {
        while !self.unassigned.is_empty() {
            let size = self.unassigned.len();
            if size < self.max
                && let Some(index) = self.find_best_fit_slice(size)
            {
                let (slice, changed) = &mut self.slices[index];
                let slice = changed.insert(EndpointSlice::clone(slice));
                fill_slice(slice, &mut self.unassigned, self.max);
            } else {
                let mut slice = empty();
                fill_slice(&mut slice, &mut self.unassigned, self.max);
                self.created.push(slice);
            }
        }
    }

    /// The unchanged slice that comes closest to full when `size` endpoints are added.
    fn find_best_fit_slice(&self, size: usize) -> Option<usize> {
        let unchanged = self
            .slices
            .iter()
            .enumerate()
            .filter(|(index, (_, changed))| changed.is_none() && !self.emptied.contains(index));
        unchanged
            .filter_map(|(index, (slice, _))| {
                let remaining = self.max.checked_sub(size + slice.endpoints.len())?;
                Some((remaining, index))
            })
            .min()
            .map(|(_, index)| index)
    }

    fn collect_changes(self, changes: &mut SliceChanges) {
        for (index, (slice, changed)) in self.slices.into_iter().enumerate() {
            if self.emptied.contains(&index) {
                changes.delete.push(slice);
            } else if let Some(changed) = changed {
                changes.update.push(changed);
            }
        }
        changes.create.extend(self.created);
    }
}

/// Moves endpoints into `slice` until it is full or none remain.
fn fill_slice(slice: &mut EndpointSlice, unassigned: &mut EndpointGroup, max: usize) {
    while slice.endpoints.len() < max
        && let Some((_, endpoint)) = unassigned.pop_first()
    {
        slice.endpoints.push(endpoint);
    }
}
