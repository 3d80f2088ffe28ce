//! Collects the route of each client's requests, and the Service at which they fail.

use crate::api::{ObjectKey, Str};
use crate::dashboard::picture::{Cluster, Fault, Route, State};
use crate::dashboard::view_context::Scene;
use crate::dashboard::views::shared_helpers::shown;
use crate::kernel::{OrderedSet, Span};
use crate::narration::client_names::client_name;
use crate::traffic::Traffic;

/// A loss is current for this long.
const RECENT: Span = Span::secs(3);

/// The routes of all clients that have begun; none where one line says everything.
pub(super) fn routes(scene: &Scene<'_>, cluster: &Cluster) -> Vec<Route> {
    let clients = scene.run.sim().world().clients();
    let is_simple = clients.len() < 2 && clients.iter().all(|own| own.client().through.is_empty());
    if is_simple || cluster.customers.is_none() {
        return Vec::new();
    }
    let down =
        cluster.nodes().filter(|node| matches!(node.fault, Some(Fault::Dead | Fault::Frozen)));
    let down: OrderedSet<&Str> = down.map(|node| &node.name).collect();
    let all: Vec<Route> = clients.iter().map(|own| route(scene, own, &down)).collect();
    if all.len() > 2 && all.iter().any(|own| own.hops.len() > 1) { joined(all) } else { all }
}

/// One route for all clients that pass the same Services, under the name of the first.
fn joined(all: Vec<Route>) -> Vec<Route> {
    let mut routes: Vec<Route> = Vec::new();
    for route in all {
        let Some(known) = routes.iter_mut().find(|own| own.hops == route.hops) else {
            routes.push(route);
            continue;
        };
        known.rate += route.rate;
        known.lost += route.lost;
        if known.state == State::Idle || route.state > known.state.max(State::Idle) {
            (known.state, known.breaks_at) = (route.state, route.breaks_at);
        }
    }
    routes
}

fn route(scene: &Scene<'_>, traffic: &Traffic, down: &OrderedSet<&Str>) -> Route {
    let client = traffic.client();
    let services: Vec<&ObjectKey> =
        std::iter::once(&client.service).chain(client.through.iter()).collect();
    let works = |key: &ObjectKey| {
        let slices = scene.seen.model.slices_of(key);
        let mut ends = slices.iter().flat_map(|slice| &slice.endpoints);
        ends.any(|end| end.conditions.ready && !down.contains(&end.node_name))
    };
    let hops: Vec<(String, bool)> = services.iter().map(|key| (shown(key), works(key))).collect();
    // Orders on their way to a dead Service are lost, though their client still waits.
    let is_doomed = hops.len() > 1 && traffic.rate() > 0 && hops.iter().any(|(_, works)| !works);
    let state = if is_doomed { State::Lost } else { state(scene, traffic) };
    // A Service without a working pod stops every request; other losses come and go.
    let last = scene.seen.ways.of(&client.name).and_then(|own| own.lost.as_ref());
    let last = || services.iter().position(|key| last.is_some_and(|way| way.end.told_of() == *key));
    let breaks_at = hops.iter().position(|(_, works)| !works).or_else(last).unwrap_or(0);
    let orders_here = |other: &Traffic| {
        other.client().service == client.service && !other.client().through.is_empty()
    };
    Route {
        name: client_name(scene.lang, &client.name).into(),
        rate: traffic.rate(),
        hops,
        breaks_at: (state >= State::Degraded).then_some(breaks_at),
        state,
        lost: scene.seen.metrics.requests_of(Some(&client.name)).1,
        views_pages: client.through.is_empty()
            && scene.run.sim().world().clients().iter().any(orders_here),
    }
}

/// What becomes of a client's requests now.
pub(super) fn state(scene: &Scene<'_>, traffic: &Traffic) -> State {
    let (name, now) = (&traffic.client().name, scene.run.now());
    let Some(counts) = scene.seen.metrics.clients.get(name) else { return State::Idle };
    let (lost, all) = counts.lately();
    let ways = scene.seen.ways.of(name);
    let served = ways.and_then(|own| own.served.as_ref()).map(|way| way.at);
    let lost_at = counts.lost_between.map(|(_, last)| last);
    let is_recent = lost_at.is_some_and(|at| now.since(at) <= RECENT);
    // A slow client fails until its next answer, however long that takes.
    let is_silent =
        ways.is_some() && lost_at > served && served.is_none_or(|at| now.since(at) > RECENT);
    if traffic.rate() == 0 && !is_recent {
        State::Idle
    } else if lost == all || is_silent && lost > 1 {
        State::Lost
    } else if is_silent || is_recent && lost > 0 {
        State::Degraded
    } else {
        State::Well
    }
}
