//! Headline text for problems other than machines and pods: failing orders, lost data, Services without
//! endpoints, and countdowns.

use crate::dashboard::picture::{ClusterPicture, ElementState, Layer, PodDisplayState};
use crate::texts::dashboard::views::cluster_picture::PictureHeadline;
use crate::texts::dashboard::views::map_layers::LayerHeadline as W;
use crate::texts::{Key as _, Lang};

use super::layers::{HeadlineText, LayerProblems};

/// Builds the headline for a cluster in which no machine or pod is failing.
///
/// Invariant: never reports a healthy cluster while data is lost, orders fail or a Service has no endpoints.
pub(super) fn headline_without_pod_failures(
    cluster: &ClusterPicture,
    fallback: HeadlineText,
    concerns: &LayerProblems,
    lang: Lang,
) -> HeadlineText {
    if fallback.0 != PictureHeadline::Calm.text(lang) {
        return fallback;
    }
    let orders = describe_failing_orders(cluster, lang).map(|summary| (summary, String::new()));
    let rest = [&concerns.data, &concerns.orders, &concerns.service, &concerns.configuration];
    orders.or_else(|| rest.into_iter().find_map(Clone::clone)).unwrap_or(fallback)
}

/// Describes the failing order requests, and mentions whether page requests still succeed.
fn describe_failing_orders(cluster: &ClusterPicture, lang: Lang) -> Option<String> {
    let route = cluster
        .routes
        .iter()
        .find(|route| route.hops.len() > 1 && route.state == ElementState::Lost)?;
    let (name, _) = route.hops.get(route.breaks_at?)?;
    let pages = cluster
        .routes
        .iter()
        .find(|other| other.views_pages && other.hops.first() == route.hops.first());
    let key = match pages.map(|other| other.state) {
        Some(ElementState::Well) => W::PagesButNoOrders,
        Some(ElementState::Degraded) => W::MostPagesNoOrders,
        Some(
            ElementState::Idle | ElementState::Starting | ElementState::Broken | ElementState::Lost,
        )
        | None => W::OrdersFail,
    };
    Some(key.fill(lang, &[("name", name)]))
}

/// Appends the main impact on clients and the next timeout to the second sentence of the headline.
pub(super) fn append_consequences(
    cluster: &ClusterPicture,
    (summary, detail): (&str, &mut String),
    concerns: &LayerProblems,
    lang: Lang,
) {
    let is_broken =
        cluster.nodes().flat_map(|node| &node.pods).any(|pod| pod.look == PodDisplayState::Broken);
    let other = |concern: &Option<HeadlineText>| {
        concern.as_ref().map(|(text, _)| text.clone()).filter(|text| text != summary)
    };
    let mut first = describe_failing_orders(cluster, lang).filter(|text| text != summary);
    first = first.or_else(|| other(&concerns.data)).or_else(|| other(&concerns.orders));
    let wait = cluster
        .countdowns
        .iter()
        .filter(|countdown| !countdown.remaining.is_zero())
        .min_by_key(|countdown| countdown.remaining);
    let wait = wait.map(|countdown| countdown.describe_expiry(lang));
    if first.is_none() && detail.is_empty() && is_broken {
        first = other(&concerns.configuration);
    }
    let startup = match &cluster.layer {
        Layer::Components(components) => components
            .startup
            .as_ref()
            .filter(|startup| startup.current_step().is_some() && !startup.is_stuck),
        Layer::Machines | Layer::Chains(_) => None,
    };
    let is_routine = detail.is_empty() || summary == PictureHeadline::Starting.text(lang);
    let startup = startup.filter(|_| is_routine).map(|startup| startup.summary.clone());
    // A narrow screen truncates the sentence, so put the client impact first. The countdown is also visible
    // on the map.
    let parts = match first {
        Some(first) => [Some(first), wait, Some(detail.clone())],
        None => [startup.or_else(|| Some(detail.clone())), wait, None],
    };
    *detail =
        parts.into_iter().flatten().filter(|part| !part.is_empty()).collect::<Vec<_>>().join(" ");
}
