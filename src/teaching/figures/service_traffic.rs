//! Adds past traffic to a Service's diagram, so that a reader who looks later still sees what happened.

use crate::api::well_known_constants::READY;
use crate::api::{Kind, Pod, Resource as _};
use crate::dashboard::page_model::Target;
use crate::dashboard::picture::{ConnectionChain, ElementState, PodOrClientTile, WireState};
use crate::dashboard::view_context::ViewContext;
use crate::narration::number_format::format_count;
use crate::ui_texts::Key as _;
use crate::ui_texts::dashboard::views::cluster_picture::PictureLabel;
use crate::ui_texts::figures::FigureLabel;

/// Adds each client's total of lost requests, and the time at which a dead pod stopped being a ready endpoint.
pub(super) fn with_history(cx: &ViewContext<'_>, chain: &ConnectionChain) -> ConnectionChain {
    let mut annotated = chain.clone();
    let Some(Target::Object(Kind::Service, service)) = &chain.card.target else { return annotated };
    let clients = cx.run.sim().world().clients().iter().map(|traffic| traffic.client());
    let clients = clients.filter(|client| client.service == *service);
    for (tile, client) in annotated.sources.iter_mut().zip(clients) {
        let (_, lost) = cx.seen.metrics.requests_of(Some(&client.name));
        // Skip a failing client, because its tile already shows the number of lost requests.
        if lost > 0 && tile.state < ElementState::Degraded {
            let lost = PictureLabel::Lost.fill(cx.lang, &[("count", format_count(cx.lang, lost))]);
            tile.note = format!("{} · {lost}", tile.note);
        }
    }
    for tile in &mut annotated.sinks {
        if let Some(secs) = not_ready_since(cx, tile) {
            let since = FigureLabel::NotReadySince.fill(cx.lang, &[("secs", secs.to_string())]);
            tile.note = format!("{} · {since}", tile.note);
        }
    }
    annotated
}

fn not_ready_since(cx: &ViewContext<'_>, tile: &PodOrClientTile) -> Option<u64> {
    let Some(Target::Object(Kind::Pod, key)) = &tile.target else { return None };
    let pod = Pod::of(cx.seen.model.get(Kind::Pod, key)?)?;
    let since = pod.status.conditions.get(READY.as_str())?.last_transition_time?;
    let is_removed = tile.link != WireState::Open && !pod.is_ready();
    (is_removed && tile.state == ElementState::Lost).then(|| since.0.as_secs())
}

/// Whether this pod has served no requests for the Service while other pods have, as happens with
/// topology-aware routing.
pub(super) fn is_unused(
    cx: &ViewContext<'_>,
    chain: &ConnectionChain,
    tile: &PodOrClientTile,
) -> bool {
    let Some(Target::Object(Kind::Service, service)) = &chain.card.target else { return false };
    let has_served = |tile: &PodOrClientTile| {
        let Some(Target::Object(Kind::Pod, pod)) = &tile.target else { return None };
        Some(cx.seen.metrics.served_by.get(service)?.contains_key(&pod.name))
    };
    has_served(tile) == Some(false) && chain.sinks.iter().any(|sink| has_served(sink) == Some(true))
}
