//! Topology aware routing (`topology-mode: Auto`): allocates a Service's endpoints to zones in
//! proportion to their CPU, so that clients find some in their own zone and none is overloaded.
//!
//! Source: kubernetes/endpointslice:topologycache/{topologycache,sliceinfo,utils}.go.

use std::sync::Arc;

use crate::api::service::Endpoint;
use crate::api::service_traffic::OptionalEndpointHints;
use crate::api::well_known_constants::{LABEL_ZONE, READY};
use crate::api::{EndpointSlice, Kind, Node, ObjectKey, ObjectReference, Service, Str};
use crate::kernel::{OrderedMap, OrderedSet};

use super::super::controller_trait::{ControllerView, PendingEvent};
use super::reconciler::SliceChanges;

/// Control-plane nodes are excluded from the allocation.
/// Source: topologycache.go `hasExcludedLabels`.
const EXCLUDED_NODE_LABELS: [&str; 2] =
    ["node-role.kubernetes.io/control-plane", "node-role.kubernetes.io/master"];

const ENABLED: Str = arcstr::literal!("TopologyAwareHintsEnabled");
const DISABLED: Str = arcstr::literal!("TopologyAwareHintsDisabled");

/// Maps each zone name to a quantity, such as CPU or a number of endpoints.
pub type ZoneAmounts = OrderedMap<Str, i128>;

/// Adds or removes zone hints according to the Service's topology mode, and returns the resulting Events.
pub(super) fn update_hints(
    view: &ControllerView<'_>,
    service: &Service,
    (existing, changes): (&[Arc<EndpointSlice>], &mut SliceChanges),
    has_zone_hints: &mut bool,
) -> Vec<PendingEvent> {
    let involved = || ObjectReference::to(Kind::Service, &service.metadata);
    let with_address_type = |message: &str| format!("{message}, addressType: IPv4");
    let before = *has_zone_hints;
    if !service.shares_out_by_zone() {
        *has_zone_hints = false;
        let message = with_address_type("Topology Aware Hints has been disabled");
        return before
            .then(|| PendingEvent::warning(involved(), DISABLED, message))
            .into_iter()
            .collect();
    }
    let outcome = add_hints(changes, existing, view.caches.zone_totals().cpu_by_zone());
    *has_zone_hints = outcome.is_ok();
    match outcome {
        Ok(()) if before => Vec::new(),
        Ok(()) => {
            vec![PendingEvent::normal(
                involved(),
                ENABLED,
                with_address_type("Topology Aware Hints has been enabled"),
            )]
        }
        Err(reason) => {
            vec![PendingEvent::warning(involved(), DISABLED, with_address_type(&reason))]
        }
    }
}

/// Whether the Service's hints give some zone less than its minimum number of endpoints.
///
/// Source: utils.go `serviceOverloaded`.
pub(super) fn is_overloaded(view: &ControllerView<'_>, key: &ObjectKey) -> bool {
    let Some(service) = view.caches.get::<Service>(key) else { return false };
    let Some(cpu) = view.caches.zone_totals().cpu_by_zone() else { return true };
    let slices = view.caches.controlled_by::<EndpointSlice>(service.metadata.uid);
    let mut hinted = ZoneAmounts::new();
    for zone in
        slices.flat_map(|slice| &slice.endpoints).flat_map(|endpoint| endpoint.hints.zones())
    {
        *hinted.entry(zone.name.clone()).or_default() += 1;
    }
    let Ok((allocations, _)) = zone_allocations(cpu, hinted.values().sum()) else { return true };
    allocations.iter().any(|(zone, share)| hinted.get(zone).is_none_or(|count| *count < share.min))
}

/// The CPU of each zone. `None` if a node lacks a zone or CPU, or if there is only one zone.
///
/// Source: topologycache.go `SetNodes`.
pub fn cpu_by_zone<'n>(nodes: impl Iterator<Item = &'n Arc<Node>>) -> Option<ZoneAmounts> {
    let mut zones = ZoneAmounts::new();
    for node in nodes.filter(|node| is_eligible_for_hints(node)) {
        let (zone, cpu) = zone_and_cpu(node)?;
        *zones.entry(zone.clone()).or_default() += cpu;
    }
    (zones.len() > 1).then_some(zones)
}

/// Whether the node is ready and not part of the control plane.
pub(crate) fn is_eligible_for_hints(node: &Node) -> bool {
    let is_excluded =
        EXCLUDED_NODE_LABELS.iter().any(|key| node.metadata.labels.get(key).is_some());
    !is_excluded && node.status.conditions.is_true(&READY)
}

/// The node's zone and allocatable CPU, if both are set.
pub(crate) fn zone_and_cpu(node: &Node) -> Option<(&Str, i128)> {
    let zone = node.metadata.labels.get(&LABEL_ZONE).filter(|zone| !zone.is_empty())?;
    let cpu = node.status.allocatable.get("cpu").filter(|cpu| cpu.nano > 0)?;
    Some((zone, cpu.nano))
}

struct ZoneAllocation {
    /// The minimum number of endpoints.
    min: i128,
    /// The desired number of endpoints, multiplied by the total CPU.
    desired: i128,
}

/// Returns each zone's endpoint allocation, and the number of endpoints left after every zone has received
/// its minimum.
///
/// Simplified: uses exact fractions. Upstream's floating point can round up, so it fails with 5 equal zones
/// and 6 endpoints.
///
/// Errors: there are too few endpoints.
/// Source: topologycache.go `getAllocations`; the overload threshold is 20%.
fn zone_allocations(
    cpu: &ZoneAmounts,
    endpoints: i128,
) -> Result<(OrderedMap<Str, ZoneAllocation>, i128), String> {
    let zones = i128::try_from(cpu.len()).unwrap_or(i128::MAX);
    let message = |reason: &str| format!("{reason} ({endpoints} endpoints, {zones} zones)");
    if zones > endpoints {
        return Err(message("Insufficient number of endpoints"));
    }
    let total: i128 = cpu.values().sum();
    let share = |zone_cpu: &i128| {
        let desired = zone_cpu * endpoints;
        let (numerator, denominator) = (5 * desired, 6 * total);
        let min = (numerator + denominator - 1) / denominator;
        ZoneAllocation { min, desired: desired.max(min * total) }
    };
    let allocations: OrderedMap<Str, ZoneAllocation> =
        cpu.iter().map(|(zone, zone_cpu)| (zone.clone(), share(zone_cpu))).collect();
    let free = endpoints - allocations.values().map(|allocation| allocation.min).sum::<i128>();
    if free < 0 {
        return Err(message(
            "Unable to allocate minimum required endpoints to each zone without exceeding \
             overload threshold",
        ));
    }
    Ok((allocations, free))
}

/// Assigns a zone hint to every ready endpoint with minimal changes. On failure, removes all hints.
///
/// Errors: the hints cannot be assigned. The error gives the reason.
/// Source: topologycache.go `AddHints`.
pub fn add_hints(
    changes: &mut SliceChanges,
    existing: &[Arc<EndpointSlice>],
    cpu: Option<&ZoneAmounts>,
) -> Result<(), String> {
    let touched = slice_names(changes.delete.iter().map(Arc::as_ref).chain(&changes.update));
    let unchanged: Vec<&Arc<EndpointSlice>> =
        existing.iter().filter(|slice| !touched.contains(&slice.metadata.name)).collect();
    let outcome = try_add_hints(changes, &unchanged, cpu);
    if outcome.is_err() {
        let changed_slices = changes.create.iter_mut().chain(&mut changes.update);
        changed_slices.flat_map(|slice| &mut slice.endpoints).for_each(clear_hints);
        let updated_names = slice_names(changes.update.iter());
        for slice in unchanged {
            let is_hinted = slice.endpoints.iter().any(|endpoint| !endpoint.hints.is_empty());
            if is_hinted && !updated_names.contains(&slice.metadata.name) {
                let mut slice = EndpointSlice::clone(slice);
                slice.endpoints.iter_mut().for_each(clear_hints);
                changes.update.push(slice);
            }
        }
    }
    outcome
}

fn slice_names<'s>(slices: impl Iterator<Item = &'s EndpointSlice>) -> OrderedSet<Str> {
    slices.map(|slice| slice.metadata.name.clone()).collect()
}

fn clear_hints(endpoint: &mut Endpoint) {
    endpoint.hints = OptionalEndpointHints::default();
}

fn try_add_hints(
    changes: &mut SliceChanges,
    unchanged: &[&Arc<EndpointSlice>],
    cpu: Option<&ZoneAmounts>,
) -> Result<(), String> {
    let cpu = cpu.ok_or(
        "Insufficient Node information: allocatable CPU or zone not specified on one or more nodes",
    )?;
    let touched = changes.create.iter().chain(&changes.update);
    let slices = touched.chain(unchanged.iter().map(|slice| &***slice));
    let ready = slices
        .flat_map(|slice| &slice.endpoints)
        .filter(|endpoint| endpoint.conditions.ready)
        .count();
    let (allocations, free) = zone_allocations(cpu, i128::try_from(ready).unwrap_or(i128::MAX))?;
    let mut assigned = ZoneAmounts::new();
    for slice in unchanged {
        match hints_by_zone(slice, &assigned, &allocations, free) {
            Some(more) => more
                .into_iter()
                .for_each(|(zone, count)| *assigned.entry(zone).or_default() += count),
            None => changes.update.push(EndpointSlice::clone(slice)),
        }
    }
    let mut endpoints: Vec<&mut Endpoint> = changes
        .create
        .iter_mut()
        .chain(&mut changes.update)
        .flat_map(|slice| &mut slice.endpoints)
        .collect();
    // Start by setting each endpoint's hint to the zone that the endpoint is in.
    for endpoint in &mut endpoints {
        clear_hints(endpoint);
        if endpoint.conditions.ready {
            if endpoint.zone.is_empty() {
                return Err("One or more endpoints do not have a zone specified".to_owned());
            }
            endpoint.hints = OptionalEndpointHints::for_zone(&endpoint.zone);
            *assigned.entry(endpoint.zone.clone()).or_default() += 1;
        }
    }
    let desired =
        allocations.into_iter().map(|(zone, allocation)| (zone, allocation.desired)).collect();
    redistribute_hints(
        &mut endpoints,
        giving_and_receiving_zones(&desired, &assigned, cpu.values().sum()),
    );
    Ok(())
}

/// Counts an unchanged slice's hints by zone. Returns `None` if they must be reassigned.
///
/// Source: utils.go `getHintsByZone`.
fn hints_by_zone(
    slice: &EndpointSlice,
    assigned: &ZoneAmounts,
    allocations: &OrderedMap<Str, ZoneAllocation>,
    free: i128,
) -> Option<ZoneAmounts> {
    let mut hinted = ZoneAmounts::new();
    for endpoint in slice.endpoints.iter().filter(|endpoint| endpoint.conditions.ready) {
        let zones = endpoint.hints.zones();
        if zones.is_empty() {
            return None;
        }
        zones.iter().for_each(|zone| *hinted.entry(zone.name.clone()).or_default() += 1);
    }
    let may_stay = |(zone, count): (&Str, &i128)| {
        let before = assigned.get(zone).copied().unwrap_or_default();
        allocations.get(zone).is_some_and(|share| count + before <= share.min + free)
    };
    hinted.iter().all(may_stay).then_some(hinted)
}

/// Computes how many endpoints each zone must give up or receive. The values in `desired` are endpoint counts
/// multiplied by `unit`.
///
/// Source: utils.go `getGivingAndReceivingZones`.
pub fn giving_and_receiving_zones(
    desired: &ZoneAmounts,
    assigned: &ZoneAmounts,
    unit: i128,
) -> (ZoneAmounts, ZoneAmounts) {
    let (mut surplus, mut deficit) = (ZoneAmounts::new(), ZoneAmounts::new());
    for (zone, desired) in desired {
        let more = assigned.get(zone).copied().unwrap_or_default() * unit - desired;
        let (side, amount) = if more > 0 { (&mut surplus, more) } else { (&mut deficit, -more) };
        side.insert(zone.clone(), amount);
    }
    // Break ties by zone name.
    let max = |side: &ZoneAmounts| {
        let max = side.iter().rev().max_by_key(|(_, amount)| **amount);
        max.filter(|(_, amount)| **amount > 0).map(|(zone, amount)| (zone.clone(), *amount))
    };
    let (mut gives, mut gets) = (ZoneAmounts::new(), ZoneAmounts::new());
    while let (Some((giver, more)), Some((taker, less))) = (max(&surplus), max(&deficit)) {
        if more.max(less) < unit || 2 * more.min(less) < unit {
            break;
        }
        surplus.insert(giver.clone(), more - unit);
        deficit.insert(taker.clone(), less - unit);
        *gives.entry(giver).or_default() += 1;
        *gets.entry(taker).or_default() += 1;
    }
    (gives, gets)
}

/// Reassigns hints from zones with too many endpoints to zones with too few.
///
/// Source: utils.go `redistributeHints`.
fn redistribute_hints(
    endpoints: &mut [&mut Endpoint],
    (mut gives, mut gets): (ZoneAmounts, ZoneAmounts),
) {
    for endpoint in endpoints.iter_mut().filter(|endpoint| endpoint.conditions.ready) {
        let Some(left) = gives.get_mut(&endpoint.zone).filter(|left| **left > 0) else { continue };
        let Some((taker, open)) = gets.iter_mut().find(|(_, open)| **open > 0) else { return };
        endpoint.hints = OptionalEndpointHints::for_zone(taker);
        *left -= 1;
        *open -= 1;
    }
}
