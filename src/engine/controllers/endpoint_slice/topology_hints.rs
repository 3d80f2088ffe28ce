//! Topology aware routing (`topology-mode: Auto`): allocates a Service's endpoints to zones in
//! proportion to their CPU, so that clients find some in their own zone and none is overloaded.
//!
//! Simplified: the shares are looked at when the Service is, not whenever a node comes or goes.
//!
//! Source: kubernetes/endpointslice:topologycache/{topologycache,sliceinfo,utils}.go.

use std::sync::Arc;

use crate::api::service::Endpoint;
use crate::api::service_traffic::Hints;
use crate::api::well_known_constants::{LABEL_ZONE, READY};
use crate::api::{EndpointSlice, Kind, Node, ObjectReference, Service, Str};
use crate::kernel::{OrderedMap, OrderedSet};

use super::super::controller_trait::{PendingEvent, View};
use super::reconciler::Changes;

/// Nodes with one of these labels do not count: they are there for the cluster itself.
/// Source: topologycache.go `hasExcludedLabels`.
const EXCLUDED: [&str; 2] =
    ["node-role.kubernetes.io/control-plane", "node-role.kubernetes.io/master"];

const ENABLED: Str = arcstr::literal!("TopologyAwareHintsEnabled");
const DISABLED: Str = arcstr::literal!("TopologyAwareHintsDisabled");

/// An amount for each zone.
pub type Zones = OrderedMap<Str, i128>;

/// Gives the endpoints of `service` their zones if it wants that, or takes them back, and says so.
/// `slices` are those that are there and what is to become of them.
pub(super) fn hint(
    view: &View<'_>,
    service: &Service,
    (existing, changes): (&[Arc<EndpointSlice>], &mut Changes),
    is_shared_out: &mut bool,
) -> Vec<PendingEvent> {
    let about = || ObjectReference::to(Kind::Service, &service.metadata);
    let of = |message: &str| format!("{message}, addressType: IPv4");
    let before = *is_shared_out;
    if !service.shares_out_by_zone() {
        *is_shared_out = false;
        let message = of("Topology Aware Hints has been disabled");
        return before
            .then(|| PendingEvent::warning(about(), DISABLED, message))
            .into_iter()
            .collect();
    }
    let outcome = share_out(changes, existing, view.caches.zones().cpu());
    *is_shared_out = outcome.is_ok();
    match outcome {
        Ok(()) if before => Vec::new(),
        Ok(()) => {
            vec![PendingEvent::normal(
                about(),
                ENABLED,
                of("Topology Aware Hints has been enabled"),
            )]
        }
        Err(why) => vec![PendingEvent::warning(about(), DISABLED, of(&why))],
    }
}

/// The CPU of each zone; none when a node does not say its zone or its CPU, or when there is but one
/// zone.
///
/// Source: topologycache.go `SetNodes`.
#[must_use]
pub fn cpu_by_zone<'n>(nodes: impl Iterator<Item = &'n Arc<Node>>) -> Option<Zones> {
    let mut zones = Zones::new();
    for node in nodes.filter(|node| counts_for_hints(node)) {
        let (zone, cpu) = zone_and_cpu(node)?;
        *zones.entry(zone.clone()).or_default() += cpu;
    }
    (zones.len() > 1).then_some(zones)
}

/// Whether a node is ready and there for workloads.
pub(crate) fn counts_for_hints(node: &Node) -> bool {
    let is_excluded = EXCLUDED.iter().any(|key| node.metadata.labels.get(key).is_some());
    !is_excluded && node.status.conditions.is_true(&READY)
}

/// The zone and the allocatable CPU of a node that says both.
pub(crate) fn zone_and_cpu(node: &Node) -> Option<(&Str, i128)> {
    let zone = node.metadata.labels.get(&LABEL_ZONE).filter(|zone| !zone.is_empty())?;
    let cpu = node.status.allocatable.get("cpu").filter(|cpu| cpu.nano > 0)?;
    Some((zone, cpu.nano))
}

/// What one zone should have.
struct Share {
    /// The endpoints that it must have.
    least: i128,
    /// Its part of the endpoints, in parts of which the whole CPU makes one endpoint.
    wanted: i128,
}

/// The shares of all zones, and how many endpoints may go where they are not needed.
///
/// Simplified: fractions are exact here. Upstream's floating numbers can round up: with 5 equal zones and
/// 6 endpoints it gives up.
///
/// Errors: there are too few endpoints to share out.
/// Source: topologycache.go `getAllocations`; an endpoint may be overrun by a fifth.
fn shares(cpu: &Zones, endpoints: i128) -> Result<(OrderedMap<Str, Share>, i128), String> {
    let zones = i128::try_from(cpu.len()).unwrap_or(i128::MAX);
    let told = |why: &str| format!("{why} ({endpoints} endpoints, {zones} zones)");
    if zones > endpoints {
        return Err(told("Insufficient number of endpoints"));
    }
    let whole: i128 = cpu.values().sum();
    let share = |own: &i128| {
        let wanted = own * endpoints;
        let (over, under) = (5 * wanted, 6 * whole);
        let least = (over + under - 1) / under;
        Share { least, wanted: wanted.max(least * whole) }
    };
    let shares: OrderedMap<Str, Share> =
        cpu.iter().map(|(zone, own)| (zone.clone(), share(own))).collect();
    let free = endpoints - shares.values().map(|own| own.least).sum::<i128>();
    if free < 0 {
        return Err(told(
            "Unable to allocate minimum required endpoints to each zone without exceeding \
             overload threshold",
        ));
    }
    Ok((shares, free))
}

/// Gives every ready endpoint a zone, with as few changes as possible; if that cannot be done, no
/// endpoint has one.
///
/// Errors: why it cannot be done.
/// Source: topologycache.go `AddHints`.
pub fn share_out(
    changes: &mut Changes,
    existing: &[Arc<EndpointSlice>],
    cpu: Option<&Zones>,
) -> Result<(), String> {
    let touched = names(changes.delete.iter().map(Arc::as_ref).chain(&changes.update));
    let unchanged: Vec<&Arc<EndpointSlice>> =
        existing.iter().filter(|slice| !touched.contains(&slice.metadata.name)).collect();
    let outcome = try_to_share_out(changes, &unchanged, cpu);
    if outcome.is_err() {
        let written = changes.create.iter_mut().chain(&mut changes.update);
        written.flat_map(|slice| &mut slice.endpoints).for_each(clear);
        let written = names(changes.update.iter());
        for slice in unchanged {
            let is_hinted = slice.endpoints.iter().any(|own| !own.hints.is_empty());
            if is_hinted && !written.contains(&slice.metadata.name) {
                let mut slice = EndpointSlice::clone(slice);
                slice.endpoints.iter_mut().for_each(clear);
                changes.update.push(slice);
            }
        }
    }
    outcome
}

fn names<'s>(slices: impl Iterator<Item = &'s EndpointSlice>) -> OrderedSet<Str> {
    slices.map(|slice| slice.metadata.name.clone()).collect()
}

fn clear(endpoint: &mut Endpoint) {
    endpoint.hints = Hints::default();
}

fn try_to_share_out(
    changes: &mut Changes,
    unchanged: &[&Arc<EndpointSlice>],
    cpu: Option<&Zones>,
) -> Result<(), String> {
    let cpu = cpu.ok_or(
        "Insufficient Node information: allocatable CPU or zone not specified on one or more nodes",
    )?;
    let touched = changes.create.iter().chain(&changes.update);
    let all = touched.chain(unchanged.iter().map(|slice| &***slice));
    let ready = all.flat_map(|slice| &slice.endpoints).filter(|own| own.conditions.ready).count();
    let (shares, free) = shares(cpu, i128::try_from(ready).unwrap_or(i128::MAX))?;
    let mut has = Zones::new();
    for slice in unchanged {
        match hinted(slice, &has, &shares, free) {
            Some(more) => {
                more.into_iter().for_each(|(zone, own)| *has.entry(zone).or_default() += own)
            }
            None => changes.update.push(EndpointSlice::clone(slice)),
        }
    }
    let mut endpoints: Vec<&mut Endpoint> = changes
        .create
        .iter_mut()
        .chain(&mut changes.update)
        .flat_map(|own| &mut own.endpoints)
        .collect();
    // At first everybody has a client at home.
    for endpoint in &mut endpoints {
        clear(endpoint);
        if endpoint.conditions.ready {
            if endpoint.zone.is_empty() {
                return Err("One or more endpoints do not have a zone specified".to_owned());
            }
            endpoint.hints = Hints::for_zone(&endpoint.zone);
            *has.entry(endpoint.zone.clone()).or_default() += 1;
        }
    }
    let wanted = shares.into_iter().map(|(zone, own)| (zone, own.wanted)).collect();
    move_over(&mut endpoints, exchange(&wanted, &has, cpu.values().sum()));
    Ok(())
}

/// The zones that the endpoints of an unchanged slice are meant for; none when that cannot stay so.
///
/// Source: utils.go `getHintsByZone`.
fn hinted(
    slice: &EndpointSlice,
    has: &Zones,
    shares: &OrderedMap<Str, Share>,
    free: i128,
) -> Option<Zones> {
    let mut hinted = Zones::new();
    for endpoint in slice.endpoints.iter().filter(|own| own.conditions.ready) {
        let zones = endpoint.hints.zones();
        if zones.is_empty() {
            return None;
        }
        zones.iter().for_each(|zone| *hinted.entry(zone.name.clone()).or_default() += 1);
    }
    let may_stay = |(zone, own): (&Str, &i128)| {
        let before = has.get(zone).copied().unwrap_or_default();
        shares.get(zone).is_some_and(|share| own + before <= share.least + free)
    };
    hinted.iter().all(may_stay).then_some(hinted)
}

/// How many endpoints each zone gives to others, and gets from them. `wanted` is counted in parts, of
/// which `parts` make one endpoint.
///
/// Source: utils.go `getGivingAndReceivingZones`.
#[must_use]
pub fn exchange(wanted: &Zones, has: &Zones, parts: i128) -> (Zones, Zones) {
    let (mut surplus, mut lack) = (Zones::new(), Zones::new());
    for (zone, wanted) in wanted {
        let more = has.get(zone).copied().unwrap_or_default() * parts - wanted;
        let (side, amount) = if more > 0 { (&mut surplus, more) } else { (&mut lack, -more) };
        side.insert(zone.clone(), amount);
    }
    // Of several the first by its name.
    let most = |side: &Zones| {
        let most = side.iter().rev().max_by_key(|(_, amount)| **amount);
        most.filter(|(_, amount)| **amount > 0).map(|(zone, amount)| (zone.clone(), *amount))
    };
    let (mut gives, mut gets) = (Zones::new(), Zones::new());
    while let (Some((giver, more)), Some((taker, less))) = (most(&surplus), most(&lack)) {
        if more.max(less) < parts || 2 * more.min(less) < parts {
            break;
        }
        surplus.insert(giver.clone(), more - parts);
        lack.insert(taker.clone(), less - parts);
        *gives.entry(giver).or_default() += 1;
        *gets.entry(taker).or_default() += 1;
    }
    (gives, gets)
}

/// Means endpoints for other zones than their own.
///
/// Source: utils.go `redistributeHints`.
fn move_over(endpoints: &mut [&mut Endpoint], (mut gives, mut gets): (Zones, Zones)) {
    for endpoint in endpoints.iter_mut().filter(|own| own.conditions.ready) {
        let Some(left) = gives.get_mut(&endpoint.zone).filter(|left| **left > 0) else { continue };
        let Some((taker, open)) = gets.iter_mut().find(|(_, open)| **open > 0) else { return };
        endpoint.hints = Hints::for_zone(taker);
        *left -= 1;
        *open -= 1;
    }
}
