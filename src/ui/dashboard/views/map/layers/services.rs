//! Builds the Services layer: clients, Services, endpoints, and each node's kube-proxy rules.

use std::sync::Arc;

use crate::api::well_known_constants::NS_KUBE_SYSTEM;
use crate::api::{EndpointSlice, Kind, Labels, ObjectKey, Pod, Service, Str};
use crate::dashboard::page_model::Target;
use crate::dashboard::picture::{
    ClusterPicture, ConnectionChain, ElementState, NodeView, ObjectCard, PodOrClientTile, WireState,
};
use crate::dashboard::view_context::ViewContext;
use crate::dashboard::views::shared_helpers::display_key;
use crate::kernel::{OrderedSet, StableSort as _};
use crate::narration::client_names::client_name;
use crate::narration::number_format;
use crate::traffic::TrafficGenerator;
use crate::ui_texts::Key as _;
use crate::ui_texts::dashboard::views::cluster_picture::PictureLabel;
use crate::ui_texts::dashboard::views::map_layers::LayerLabel;

use super::super::request_routes;
use super::{MACHINES_MAX, application_pods, pod_tile, target_pod};

const SERVICES_MAX: usize = 200;
/// The maximum number of endpoints examined per Service.
const ENDPOINTS_MAX: usize = 200;
const UNSELECTED_PODS_MAX: usize = 3;

fn application_services<'s>(cx: &ViewContext<'s>) -> impl Iterator<Item = &'s Service> + use<'s> {
    let is_application = |service: &&Service| {
        let meta = &service.metadata;
        meta.namespace != NS_KUBE_SYSTEM
            && !(meta.namespace == "default" && meta.name == "kubernetes")
    };
    cx.seen.model.of::<Service>().filter(is_application).take(SERVICES_MAX)
}

fn has_no_endpoints(cx: &ViewContext<'_>, service: &Service) -> bool {
    let key = service.metadata.key();
    let slices = cx.seen.model.slices_of(&key);
    // Stop at the first ready endpoint to avoid scanning a large Service.
    let serves = |slice: &&Arc<EndpointSlice>| {
        (service.spec.is_headless() || !slice.ports.is_empty())
            && slice.endpoints.iter().any(|endpoint| endpoint.conditions.ready)
    };
    service.spec.external_name.is_empty() && !slices.iter().any(serves)
}

pub(super) fn build_service_diagrams(
    cx: &ViewContext<'_>,
    cluster: &ClusterPicture,
) -> Vec<ConnectionChain> {
    let mut chains: Vec<ConnectionChain> = application_services(cx)
        .map(|service| build_service_diagram(cx, cluster, service))
        .collect();
    let called = cx.run.sim().world().clients().iter().filter(|traffic| traffic.rate() > 0);
    let called: OrderedSet<&ObjectKey> = called.map(|traffic| &traffic.client().service).collect();
    for key in called.into_iter().filter(|key| cx.seen.model.get(Kind::Service, key).is_none()) {
        let card = ObjectCard {
            target: None,
            kind: "Service".to_owned(),
            lines: vec![display_key(key)],
            footer: LayerLabel::Missing.text(cx.lang).to_owned(),
            state: ElementState::Broken,
        };
        chains.push(ConnectionChain {
            sources: client_tiles(cx, key),
            card,
            ..ConnectionChain::default()
        });
    }
    chains.stable_sort_by(|left, right| left.card.lines.first().cmp(&right.card.lines.first()));
    chains
}

fn format_labels<'l>(labels: impl Iterator<Item = (&'l Str, &'l Str)>) -> String {
    labels.map(|(key, value)| format!("{key}={value}")).collect::<Vec<_>>().join(",")
}

fn build_service_diagram(
    cx: &ViewContext<'_>,
    cluster: &ClusterPicture,
    service: &Service,
) -> ConnectionChain {
    let (key, spec, lang) = (service.metadata.key(), &service.spec, cx.lang);
    let mut lines = vec![display_key(&key)];
    // Put each label on its own line, so that truncation does not hide a typo.
    if spec.selector.len() == 1 {
        lines.push("selector:".to_owned());
    }
    lines.extend(spec.selector.iter().map(|label| format_labels(std::iter::once(label))));
    let card = ObjectCard {
        target: Some(Target::Object(Kind::Service, key.clone())),
        kind: "Service".to_owned(),
        lines,
        footer: if spec.is_headless() {
            "headless".to_owned()
        } else {
            spec.cluster_ip.to_string()
        },
        state: ElementState::Well,
    };
    let mut chain = ConnectionChain {
        sources: client_tiles(cx, &key),
        card,
        sinks: endpoint_tiles(cx, cluster, service),
        ..ConnectionChain::default()
    };
    if !spec.external_name.is_empty() {
        "ExternalName".clone_into(&mut chain.card.footer);
        chain.sinks = vec![PodOrClientTile {
            name: spec.external_name.to_string(),
            note: "DNS".to_owned(),
            ..PodOrClientTile::default()
        }];
    }
    // Starting pods are not a problem. Their dashed arrows show that they receive no traffic yet.
    let is_starting = chain.sinks.iter().any(|tile| tile.state == ElementState::Starting);
    if has_no_endpoints(cx, service) && !is_starting {
        let selected = cx.seen.model.pods_of(Kind::Service, &key);
        let reason = if selected.is_empty() {
            chain.sinks.extend(unselected_pod_tiles(cx, cluster, service));
            LayerLabel::NoPodMatches
        } else if selected.iter().any(|pod| pod.is_ready()) {
            LayerLabel::NoSuchPort
        } else {
            LayerLabel::NoPodReady
        };
        chain.sinks.iter_mut().for_each(|tile| tile.link = WireState::Missing);
        chain.absent = Some(ObjectCard {
            kind: LayerLabel::Endpoints.text(lang).to_owned(),
            lines: vec![
                LayerLabel::NoEndpoints.text(lang).to_owned(),
                reason.text(lang).to_owned(),
            ],
            state: ElementState::Broken,
            ..ObjectCard::default()
        });
    }
    chain
}

fn client_tiles(cx: &ViewContext<'_>, service: &ObjectKey) -> Vec<PodOrClientTile> {
    let tile = |traffic: &TrafficGenerator| {
        let (name, state) = (&traffic.client().name, request_routes::client_state(cx, traffic));
        let note = if state >= ElementState::Degraded {
            let lost = cx.seen.metrics.requests_of(Some(name)).1;
            PictureLabel::Lost
                .fill(cx.lang, &[("count", number_format::format_count(cx.lang, lost))])
        } else {
            PictureLabel::Rate
                .fill(cx.lang, &[("rate", number_format::format_rate(cx.lang, traffic.rate()))])
        };
        // An order request may succeed at this Service and fail downstream.
        let is_closed = state == ElementState::Idle
            || state == ElementState::Lost && traffic.client().through.is_empty();
        let link = if is_closed { WireState::Closed } else { WireState::Open };
        PodOrClientTile {
            target: None,
            name: client_name(cx.lang, name).to_owned(),
            note,
            state,
            link,
        }
    };
    cx.run
        .sim()
        .world()
        .clients()
        .iter()
        .filter(|traffic| traffic.client().service == *service)
        .map(tile)
        .collect()
}

fn endpoint_tiles(
    cx: &ViewContext<'_>,
    cluster: &ClusterPicture,
    service: &Service,
) -> Vec<PodOrClientTile> {
    let slices = cx.seen.model.slices_of(&service.metadata.key());
    let endpoints = slices.iter().flat_map(|slice| &slice.endpoints).take(ENDPOINTS_MAX);
    let tiles = endpoints.map(|endpoint| {
        let target =
            endpoint.target_ref.as_ref().map(|target| Target::Object(Kind::Pod, target.key()));
        let mut tile = match target.and_then(|target| target_pod(cx, &target)) {
            Some(pod) => pod_tile(cluster, pod),
            None => PodOrClientTile {
                name: endpoint.addresses.first().map(Str::to_string).unwrap_or_default(),
                ..PodOrClientTile::default()
            },
        };
        if !endpoint.conditions.ready {
            tile.link = WireState::Closed;
            if tile.state == ElementState::Well {
                tile.state = if endpoint.conditions.terminating {
                    ElementState::Idle
                } else {
                    ElementState::Starting
                };
            }
        }
        tile
    });
    let mut tiles: Vec<PodOrClientTile> = tiles.collect();
    tiles.stable_sort_by(|left, right| (&left.note, &left.name).cmp(&(&right.note, &right.name)));
    tiles
}

/// Builds tiles for pods that no Service selects, showing their values for this Service's selector keys.
fn unselected_pod_tiles(
    cx: &ViewContext<'_>,
    cluster: &ClusterPicture,
    service: &Service,
) -> Vec<PodOrClientTile> {
    let selectors: Vec<&Labels> = application_services(cx)
        .map(|service| &service.spec.selector)
        .filter(|selector| !selector.is_empty())
        .collect();
    let is_unselected = |pod: &&Pod| {
        pod.metadata.namespace == service.metadata.namespace
            && !selectors.iter().any(|selector| pod.metadata.labels.contains_all(selector))
    };
    let tile = |pod: &Pod| {
        let labels =
            pod.metadata.labels.iter().filter(|(key, _)| service.spec.selector.get(key).is_some());
        // Hide the labels in an exercise, where the user has to find them with kubectl.
        PodOrClientTile {
            note: if cx.asks { String::new() } else { format_labels(labels) },
            ..pod_tile(cluster, pod)
        }
    };
    application_pods(cx).filter(is_unselected).take(UNSELECTED_PODS_MAX).map(tile).collect()
}

/// Builds a tile per node that shows whether its kube-proxy rules match the ready endpoints.
pub(super) fn proxy_rule_tiles(
    cx: &ViewContext<'_>,
    cluster: &ClusterPicture,
) -> Vec<PodOrClientTile> {
    fn ready_addresses<'e>(
        slices: impl Iterator<Item = &'e Arc<EndpointSlice>>,
    ) -> OrderedSet<&'e Str> {
        let endpoints =
            slices.flat_map(|slice| &slice.endpoints).filter(|endpoint| endpoint.conditions.ready);
        endpoints.flat_map(|endpoint| &endpoint.addresses).collect()
    }
    let tile = |node: &NodeView| {
        let is_stale = |service: &Service| {
            let key = service.metadata.key();
            let rules = cx.run.sim().world().rules_on(&node.name, &key);
            let desired = cx.seen.model.slices_of(&key);
            !service.spec.is_headless()
                && ready_addresses(rules.into_iter().flat_map(|rules| &rules.slices))
                    != ready_addresses(desired.into_iter())
        };
        // A healthy kube-proxy catches up quickly, so this does not count as degraded.
        let (key, state) = match (application_services(cx).any(is_stale), node.fault) {
            (false, _) => (LayerLabel::RulesFresh, ElementState::Well),
            (true, None) => (LayerLabel::RulesStale, ElementState::Starting),
            (true, Some(_)) => (LayerLabel::RulesStale, ElementState::Degraded),
        };
        PodOrClientTile {
            name: node.name.to_string(),
            note: key.text(cx.lang).to_owned(),
            state,
            ..PodOrClientTile::default()
        }
    };
    cluster.nodes().filter(|_| cluster.room() <= MACHINES_MAX).map(tile).collect()
}
