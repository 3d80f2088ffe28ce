//! Builds the Services layer: clients, Services, endpoints, and each node's kube-proxy rules.

use std::sync::Arc;

use crate::api::well_known_constants::NS_KUBE_SYSTEM;
use crate::api::{EndpointSlice, Kind, Labels, ObjectKey, Pod, Service, Str};
use crate::dashboard::page_model::Target;
use crate::dashboard::picture::{Card, Chain, Cluster, Link, Node, State, Tile};
use crate::dashboard::view_context::Scene;
use crate::dashboard::views::shared_helpers::shown;
use crate::kernel::{OrderedSet, Span};
use crate::narration::client_names::client_name;
use crate::narration::number_format;
use crate::texts::Key as _;
use crate::texts::dashboard::views::cluster_picture::Label;
use crate::texts::dashboard::views::map_layers::{LayerHeadline as Says, LayerLabel as W};
use crate::traffic::Traffic;

use super::super::request_routes;
use super::{MACHINES_MAX, Said, application_pods, pod_of, pod_tile};

/// So many Services are looked at.
const SERVICES_MAX: usize = 200;
/// So many endpoints of a Service, and pods beside it, are looked at.
const ENDPOINTS_MAX: usize = 200;
const STRAYS_MAX: usize = 3;
/// The pods of a Service that is younger than this may not have been applied yet.
const YOUNG: Span = Span::secs(2);

/// The Services of applications.
fn services<'s>(scene: &Scene<'s>) -> impl Iterator<Item = &'s Service> + use<'s> {
    let is_own = |own: &&Service| {
        let meta = &own.metadata;
        meta.namespace != NS_KUBE_SYSTEM
            && !(meta.namespace == "default" && meta.name == "kubernetes")
    };
    scene.seen.model.of::<Service>().filter(is_own).take(SERVICES_MAX)
}

fn has_no_endpoints(scene: &Scene<'_>, service: &Service) -> bool {
    let key = service.metadata.key();
    let slices = scene.seen.model.slices_of(&key);
    // One ready endpoint settles it: a large Service is not counted through.
    let serves = |slice: &&Arc<EndpointSlice>| {
        (service.spec.is_headless() || !slice.ports.is_empty())
            && slice.endpoints.iter().any(|end| end.conditions.ready)
    };
    service.spec.external_name.is_empty() && !slices.iter().any(serves)
}

/// A Service that selects pods and has no endpoints, and whether no pod is on its way to it.
pub(super) fn concern(scene: &Scene<'_>, cluster: &Cluster) -> Option<(Said, bool)> {
    let is_stranded = |service: &Service| {
        let is_young = service
            .metadata
            .creation_timestamp
            .is_some_and(|born| scene.run.now().since(born.0) < YOUNG);
        let pods = || scene.seen.model.pods_of(Kind::Service, &service.metadata.key());
        let has_port = || {
            scene
                .seen
                .model
                .slices_of(&service.metadata.key())
                .iter()
                .any(|own| !own.ports.is_empty())
        };
        !cluster.is_crowded()
            && !is_young
            && cluster.missing == 0
            && (pods().is_empty()
                || !service.spec.is_headless()
                    && !has_port()
                    && pods().iter().all(|pod| pod.is_ready()))
    };
    let empty =
        services(scene).filter(|own| !own.spec.selector.is_empty() && has_no_endpoints(scene, own));
    let (service, is_stranded) =
        empty.take(MACHINES_MAX).map(|own| (own, is_stranded(own))).min_by_key(|(_, is)| !is)?;
    let says = Says::NoEndpoints.fill(scene.lang, &[("name", shown(&service.metadata.key()))]);
    Some(((says, Says::NoEndpointsMore.text(scene.lang).to_owned()), is_stranded))
}

pub(super) fn chains(scene: &Scene<'_>, cluster: &Cluster) -> Vec<Chain> {
    let mut all: Vec<Chain> = services(scene).map(|own| chain(scene, cluster, own)).collect();
    let called = scene.run.sim().world().clients().iter().filter(|own| own.rate() > 0);
    let called: OrderedSet<&ObjectKey> = called.map(|own| &own.client().service).collect();
    for key in called.into_iter().filter(|key| scene.seen.model.get(Kind::Service, key).is_none()) {
        let card = Card {
            target: None,
            kind: "Service".to_owned(),
            lines: vec![shown(key)],
            footer: W::Missing.text(scene.lang).to_owned(),
            state: State::Broken,
        };
        all.push(Chain { sources: clients(scene, key), card, ..Chain::default() });
    }
    all.sort_by(|one, other| one.card.lines.first().cmp(&other.card.lines.first()));
    all
}

fn pairs<'l>(labels: impl Iterator<Item = (&'l Str, &'l Str)>) -> String {
    labels.map(|(key, value)| format!("{key}={value}")).collect::<Vec<_>>().join(",")
}

fn chain(scene: &Scene<'_>, cluster: &Cluster, service: &Service) -> Chain {
    let (key, spec, lang) = (service.metadata.key(), &service.spec, scene.lang);
    let mut lines = vec![shown(&key)];
    // Each label has a line, so that a typo at its end is not cut off.
    if spec.selector.len() == 1 {
        lines.push("selector:".to_owned());
    }
    lines.extend(spec.selector.iter().map(|label| pairs(std::iter::once(label))));
    let card = Card {
        target: Some(Target::Object(Kind::Service, key.clone())),
        kind: "Service".to_owned(),
        lines,
        footer: if spec.is_headless() {
            "headless".to_owned()
        } else {
            spec.cluster_ip.to_string()
        },
        state: State::Well,
    };
    let mut chain = Chain {
        sources: clients(scene, &key),
        card,
        sinks: endpoints(scene, cluster, service),
        ..Chain::default()
    };
    if !spec.external_name.is_empty() {
        "ExternalName".clone_into(&mut chain.card.footer);
        chain.sinks = vec![Tile {
            name: spec.external_name.to_string(),
            note: "DNS".to_owned(),
            ..Tile::default()
        }];
    }
    // Pods that start are no trouble: their dashed arrows say that nothing passes yet.
    let is_coming = chain.sinks.iter().any(|own| own.state == State::Starting);
    if has_no_endpoints(scene, service) && !is_coming {
        let selected = scene.seen.model.pods_of(Kind::Service, &key);
        let why = if selected.is_empty() {
            chain.sinks.extend(strays(scene, cluster, service));
            W::NoPodMatches
        } else if selected.iter().any(|pod| pod.is_ready()) {
            W::NoSuchPort
        } else {
            W::NoPodReady
        };
        chain.sinks.iter_mut().for_each(|own| own.link = Link::Missing);
        chain.absent = Some(Card {
            kind: W::Endpoints.text(lang).to_owned(),
            lines: vec![W::NoEndpoints.text(lang).to_owned(), why.text(lang).to_owned()],
            state: State::Broken,
            ..Card::default()
        });
    }
    chain
}

fn clients(scene: &Scene<'_>, service: &ObjectKey) -> Vec<Tile> {
    let tile = |own: &Traffic| {
        let (name, state) = (&own.client().name, request_routes::state(scene, own));
        let note = if state >= State::Degraded {
            let lost = scene.seen.metrics.requests_of(Some(name)).1;
            Label::Lost.fill(scene.lang, &[("count", number_format::count(scene.lang, lost))])
        } else {
            Label::Rate.fill(scene.lang, &[("rate", number_format::rate(scene.lang, own.rate()))])
        };
        // An order may pass this Service and fail at a later one.
        let is_closed =
            state == State::Idle || state == State::Lost && own.client().through.is_empty();
        let link = if is_closed { Link::Closed } else { Link::Open };
        Tile { target: None, name: client_name(scene.lang, name).to_owned(), note, state, link }
    };
    scene
        .run
        .sim()
        .world()
        .clients()
        .iter()
        .filter(|own| own.client().service == *service)
        .map(tile)
        .collect()
}

fn endpoints(scene: &Scene<'_>, cluster: &Cluster, service: &Service) -> Vec<Tile> {
    let slices = scene.seen.model.slices_of(&service.metadata.key());
    let ends = slices.iter().flat_map(|slice| &slice.endpoints).take(ENDPOINTS_MAX);
    let tiles = ends.map(|end| {
        let target = end.target_ref.as_ref().map(|own| Target::Object(Kind::Pod, own.key()));
        let mut tile = match target.and_then(|own| pod_of(scene, &own)) {
            Some(pod) => pod_tile(cluster, pod),
            None => Tile {
                name: end.addresses.first().map(Str::to_string).unwrap_or_default(),
                ..Tile::default()
            },
        };
        if !end.conditions.ready {
            tile.link = Link::Closed;
            if tile.state == State::Well {
                tile.state = if end.conditions.terminating { State::Idle } else { State::Starting };
            }
        }
        tile
    });
    let mut tiles: Vec<Tile> = tiles.collect();
    tiles.sort_by(|one, other| (&one.note, &one.name).cmp(&(&other.note, &other.name)));
    tiles
}

/// Pods that no Service selects, with the labels that this one's selector asks about.
fn strays(scene: &Scene<'_>, cluster: &Cluster, service: &Service) -> Vec<Tile> {
    let selectors: Vec<&Labels> =
        services(scene).map(|own| &own.spec.selector).filter(|own| !own.is_empty()).collect();
    let is_stray = |pod: &&Pod| {
        pod.metadata.namespace == service.metadata.namespace
            && !selectors.iter().any(|own| pod.metadata.labels.contains_all(own))
    };
    let tile = |pod: &Pod| {
        let asked =
            pod.metadata.labels.iter().filter(|(key, _)| service.spec.selector.get(key).is_some());
        // Whoever is asked for the cause finds the labels with kubectl.
        Tile {
            note: if scene.asks { String::new() } else { pairs(asked) },
            ..pod_tile(cluster, pod)
        }
    };
    application_pods(scene).filter(is_stray).take(STRAYS_MAX).map(tile).collect()
}

/// Whether each node's rules lead to the addresses that are ready now.
pub(super) fn rules(scene: &Scene<'_>, cluster: &Cluster) -> Vec<Tile> {
    fn ready<'e>(slices: impl Iterator<Item = &'e Arc<EndpointSlice>>) -> OrderedSet<&'e Str> {
        let ends = slices.flat_map(|slice| &slice.endpoints).filter(|end| end.conditions.ready);
        ends.flat_map(|end| &end.addresses).collect()
    }
    let tile = |node: &Node| {
        let is_stale = |service: &Service| {
            let key = service.metadata.key();
            let written = scene.run.sim().world().rules_on(&node.name, &key);
            let wanted = scene.seen.model.slices_of(&key);
            !service.spec.is_headless()
                && ready(written.into_iter().flat_map(|own| &own.slices))
                    != ready(wanted.into_iter())
        };
        // A working kube-proxy catches up within a moment, which is no trouble.
        let (key, state) = match (services(scene).any(is_stale), node.fault) {
            (false, _) => (W::RulesFresh, State::Well),
            (true, None) => (W::RulesStale, State::Starting),
            (true, Some(_)) => (W::RulesStale, State::Degraded),
        };
        Tile {
            name: node.name.to_string(),
            note: key.text(scene.lang).to_owned(),
            state,
            ..Tile::default()
        }
    };
    cluster.nodes().filter(|_| cluster.room() <= MACHINES_MAX).map(tile).collect()
}
