//! Collects the route of each client's requests, and the Service at which they fail.

use crate::api::{ObjectKey, Str};
use crate::cluster::ActorRole;
use crate::dashboard::picture::{ClientRoute, ClusterPicture, ElementState, MachineFault};
use crate::dashboard::view_context::ViewContext;
use crate::dashboard::views::shared_helpers::{display_key, is_process_running};
use crate::kernel::{OrderedSet, SimTime, Span, StableSort as _};
use crate::narration::client_names::client_name;
use crate::observe::FactKind;
use crate::runtime::PodActivity;
use crate::traffic::TrafficGenerator;
use crate::ui_texts::Key as _;
use crate::ui_texts::dashboard::views::cluster_picture::PictureLabel;
use crate::wire::Note;
use crate::wire::observer_notes::RequestNote;

use super::past_state::{end_of_facts, facts_before};

const RECENT_LOSS_WINDOW: Span = Span::secs(3);
/// A steady loss is recognized by this many lost requests within `STEADY_LOSS_WINDOW`.
const STEADY_LOSS_COUNT: usize = 10;
const STEADY_LOSS_WINDOW: Span = Span::secs(60);
/// A steady loss is over after this many times its median interval. Chance produces such a pause about once in a
/// thousand intervals.
const STEADY_LOSS_PAUSE_FACTOR: u64 = 20;
const STEADY_LOSS_PAUSE_MAX: Span = Span::secs(10);

/// Builds the request route of every client that has started. Returns an empty list if the one-line traffic
/// summary is sufficient.
pub(super) fn build_routes(cx: &ViewContext<'_>, cluster: &ClusterPicture) -> Vec<ClientRoute> {
    let clients = cx.run.sim().world().clients();
    let is_simple = clients.len() < 2
        && clients.iter().all(|traffic| traffic.client().through.is_empty())
        && (clients.is_empty() || stop_reason(cx, 0).is_none());
    if is_simple || cluster.customers.is_none() {
        return Vec::new();
    }
    let down = cluster
        .nodes()
        .filter(|node| matches!(node.fault, Some(MachineFault::Dead | MachineFault::Frozen)));
    let down: OrderedSet<&Str> = down.map(|node| &node.name).collect();
    let route = |(number, traffic): (u32, &TrafficGenerator)| ClientRoute {
        stop_reason: stop_reason(cx, number),
        ..client_route(cx, traffic, &down)
    };
    let per_client: Vec<ClientRoute> = (0..).zip(clients).map(route).collect();
    if per_client.len() > 2 && per_client.iter().any(|route| route.hops.len() > 1) {
        merge_routes(per_client)
    } else {
        per_client
    }
}

/// If the client has stopped because its node is down, returns a message that names the node.
fn stop_reason(cx: &ViewContext<'_>, client: u32) -> Option<String> {
    let slot = cx.seen.directory.slot(ActorRole::Traffic(client));
    let machine = cx.seen.directory.machine_of(slot).filter(|_| !is_process_running(cx, slot))?;
    Some(PictureLabel::ClientStopped.fill(cx.lang, &[("node", machine.name.as_str())]))
}

/// Merges the routes that pass through the same Services, keeping the first client's name.
fn merge_routes(per_client: Vec<ClientRoute>) -> Vec<ClientRoute> {
    let mut routes: Vec<ClientRoute> = Vec::new();
    for route in per_client {
        let is_alike = |other: &&mut ClientRoute| {
            other.hops == route.hops && other.stop_reason == route.stop_reason
        };
        let Some(merged) = routes.iter_mut().find(is_alike) else {
            routes.push(route);
            continue;
        };
        merged.rate += route.rate;
        merged.lost += route.lost;
        if merged.state == ElementState::Idle || route.state > merged.state.max(ElementState::Idle)
        {
            (merged.state, merged.breaks_at) = (route.state, route.breaks_at);
        }
    }
    routes
}

fn client_route(
    cx: &ViewContext<'_>,
    traffic: &TrafficGenerator,
    down: &OrderedSet<&Str>,
) -> ClientRoute {
    let client = traffic.client();
    let mut services: Vec<&ObjectKey> =
        std::iter::once(&client.service).chain(client.through.iter()).collect();
    // An ingress controller forwards to a Service that the client does not name, so take it from the latest
    // request that matched a rule.
    let paths = cx.seen.request_paths.of(&client.name).into_iter();
    let paths = paths.flat_map(|paths| paths.served.iter().chain(&paths.lost));
    let matched = paths.filter_map(|path| Some((path.at, &path.end.led.as_ref()?.service))).max();
    if let Some((_, backend)) =
        matched.filter(|(_, backend)| services.len() > 1 && !services.contains(backend))
    {
        services.insert(1, backend);
    }
    let is_up = |key: &ObjectKey| {
        let slices = cx.seen.model.slices_of(key);
        let mut endpoints = slices.iter().flat_map(|slice| &slice.endpoints);
        endpoints.any(|endpoint| endpoint.conditions.ready && !down.contains(&endpoint.node_name))
    };
    let hops: Vec<(String, bool)> =
        services.iter().map(|key| (display_key(key), is_up(key))).collect();
    // Order requests in flight to an unavailable Service count as lost, even though the client is still
    // waiting.
    let will_fail = hops.len() > 1 && traffic.rate() > 0 && hops.iter().any(|(_, is_up)| !is_up);
    let state = if will_fail { ElementState::Lost } else { client_state(cx, traffic) };
    // Some requests fail at the first Service whenever one of its nodes is down, so the route is
    // shown as broken there only if none of its pods answers.
    let failed = furthest_failure(cx, &client.name, &services)
        .filter(|hop| *hop > 0 || is_unresponsive(cx, &client.service, down));
    let first_down = hops.iter().position(|(_, is_up)| !is_up);
    let breaks_at = first_down.into_iter().chain(failed).min().unwrap_or(0);
    let orders_here = |other: &TrafficGenerator| {
        other.client().service == client.service && !other.client().through.is_empty()
    };
    ClientRoute {
        name: client_name(cx.lang, &client.name).into(),
        rate: traffic.rate(),
        hops,
        breaks_at: (state >= ElementState::Degraded).then_some(breaks_at),
        state,
        lost: cx.seen.metrics.requests_of(Some(&client.name)).1,
        views_pages: client.through.is_empty()
            && cx.run.sim().world().clients().iter().any(orders_here),
        stop_reason: None,
    }
}

/// The index of the furthest of `services` at which the client has recently lost a request. Without
/// a recent loss, the index of the Service of its last loss.
fn furthest_failure(cx: &ViewContext<'_>, client: &Str, services: &[&ObjectKey]) -> Option<usize> {
    let hop = |request: &RequestNote| services.iter().position(|key| request.told_of() == *key);
    let recent = facts_before(cx, end_of_facts(cx))
        .take_while(|(_, fact)| cx.run.now().since(fact.at) <= RECENT_LOSS_WINDOW);
    let hops = recent.filter_map(|(_, fact)| {
        let FactKind::Noted(Note::Request(request)) = &fact.what else { return None };
        if request.client == *client { hop(request) } else { None }
    });
    hops.max().or_else(|| hop(&cx.seen.request_paths.of(client)?.lost.as_ref()?.end))
}

fn is_unresponsive(cx: &ViewContext<'_>, service: &ObjectKey, down: &OrderedSet<&Str>) -> bool {
    let (slices, world) = (cx.seen.model.slices_of(service), cx.run.sim().world());
    let endpoints = slices.iter().flat_map(|slice| &slice.endpoints);
    endpoints.filter(|one| one.conditions.ready && !down.contains(&one.node_name)).all(|endpoint| {
        let key = endpoint.target_ref.as_ref().map(|pod| pod.key());
        let mut pods = world.aboard(&endpoint.node_name, cx.run.now()).into_iter();
        pods.any(|(pod, state)| state == PodActivity::Hangs && Some(pod.metadata.key()) == key)
    })
}

/// The current health of a client's requests.
pub(super) fn client_state(cx: &ViewContext<'_>, traffic: &TrafficGenerator) -> ElementState {
    let (name, now) = (&traffic.client().name, cx.run.now());
    let Some(counts) = cx.seen.metrics.clients.get(name) else { return ElementState::Idle };
    let (lost, total) = counts.lately();
    let paths = cx.seen.request_paths.of(name);
    let served = paths.and_then(|paths| paths.served.as_ref()).map(|path| path.at);
    let lost_at = counts.lost_between.map(|(_, last)| last);
    let is_recent = lost_at.is_some_and(|at| now.since(at) <= RECENT_LOSS_WINDOW);
    // A client that sends requests infrequently is shown as failing until its next successful response,
    // however long that takes.
    let is_silent = paths.is_some()
        && lost_at > served
        && served.is_none_or(|at| now.since(at) > RECENT_LOSS_WINDOW);
    if traffic.rate() == 0 && !is_recent {
        ElementState::Idle
    } else if lost == total || is_silent && lost > 1 {
        ElementState::Lost
    } else if is_silent
        || is_recent && (lost > 0 || has_dead_endpoint(cx, traffic))
        || lost_at.is_some_and(|at| is_losing_steadily(cx, name, now.since(at)))
    {
        ElementState::Degraded
    } else {
        ElementState::Well
    }
}

/// Whether the client has been losing a part of its requests, so that the `pause` since the last loss may be
/// chance. Ten requests in a row often succeed while a fifth of all are lost.
fn is_losing_steadily(cx: &ViewContext<'_>, client: &Str, pause: Span) -> bool {
    if pause > STEADY_LOSS_PAUSE_MAX {
        return false;
    }
    let recent = facts_before(cx, end_of_facts(cx))
        .take_while(|(_, fact)| cx.run.now().since(fact.at) <= STEADY_LOSS_WINDOW);
    let losses = recent.filter_map(|(_, fact)| {
        let FactKind::Noted(Note::Request(request)) = &fact.what else { return None };
        (request.client == *client).then_some((fact.at, request.number))
    });
    let losses: Vec<(SimTime, u64)> = losses.take(STEADY_LOSS_COUNT).collect();
    if losses.len() < STEADY_LOSS_COUNT {
        return false;
    }
    let mut intervals: Vec<Span> =
        losses.windows(2).map(|pair| pair[0].0.since(pair[1].0)).collect();
    intervals.stable_sort();
    let median = intervals[intervals.len() / 2];
    // An outage that lost every request is over as soon as requests succeed.
    let is_partial = losses.windows(2).filter(|pair| pair[0].1.abs_diff(pair[1].1) > 1).count() > 2;
    is_partial
        && median <= RECENT_LOSS_WINDOW
        && pause <= median.saturating_mul(STEADY_LOSS_PAUSE_FACTOR)
}

/// Whether the client's requests can still be routed to a node that is down. If so, consecutive requests may
/// succeed by chance, which does not mean that the outage has ended.
fn has_dead_endpoint(cx: &ViewContext<'_>, traffic: &TrafficGenerator) -> bool {
    let (client, world) = (traffic.client(), cx.run.sim().world());
    let is_down =
        |node: &str| world.runtime_of(node).is_some_and(|slot| !is_process_running(cx, slot));
    std::iter::once(&client.service).chain(client.through.iter()).any(|key| {
        let slices = cx.seen.model.slices_of(key);
        let mut endpoints = slices.iter().flat_map(|slice| &slice.endpoints);
        endpoints.any(|endpoint| endpoint.conditions.ready && is_down(&endpoint.node_name))
    })
}
