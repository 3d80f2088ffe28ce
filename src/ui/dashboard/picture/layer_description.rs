//! Describes the map's layer, countdowns and request routes in sentences.

use crate::dashboard::page_model::Target;
use crate::narration::number_format;
use crate::ui_texts::dashboard::views::cluster_picture::PictureLabel;
use crate::ui_texts::dashboard::views::map_layers::{LayerHeadline, LayerLabel};
use crate::ui_texts::{Key as _, Lang};

use super::{
    ClientRoute, ClusterPicture, ComponentsLayer, Countdown, ElementState, Layer, LayerChains,
    LayerKind, ObjectCard, PodOrClientTile, PodStartup, TimeoutKind, WireState,
};

type LayerSentence<'a> = (Option<&'a Target>, String);

pub(super) fn describe_layer<'a>(
    cluster: &'a ClusterPicture,
    lang: Lang,
    sentences: &mut Vec<LayerSentence<'a>>,
) {
    sentences
        .extend(cluster.countdowns.iter().map(|countdown| (None, countdown.describe_expiry(lang))));
    match &cluster.layer {
        Layer::Machines => {}
        Layer::Components(components) => describe_components(components, lang, sentences),
        Layer::Chains(chains) => describe_chains(chains, lang, sentences),
    }
    sentences.extend(cluster.routes.iter().map(|route| (None, describe_route(route, lang))));
}

impl Countdown {
    /// Describes what happens on expiry, and when.
    pub fn describe_expiry(&self, lang: Lang) -> String {
        let key = match self.timeout {
            TimeoutKind::Toleration => LayerHeadline::EvictionIn,
            TimeoutKind::GracePeriod => LayerHeadline::KillIn,
            TimeoutKind::BackOff => LayerHeadline::RestartIn,
            TimeoutKind::Detach => LayerHeadline::DetachIn,
        };
        key.fill(lang, &[("name", self.name.clone()), ("secs", self.remaining_secs().to_string())])
    }
}

impl ClientRoute {
    /// A short label for the outcome of the route's requests.
    pub const fn outcome(&self) -> LayerLabel {
        match (self.state, self.views_pages) {
            (ElementState::Idle, _) => LayerLabel::Idle,
            (ElementState::Well | ElementState::Starting, true) => LayerLabel::PagesLoad,
            (ElementState::Well | ElementState::Starting, false) => LayerLabel::Served,
            (ElementState::Degraded, true) => LayerLabel::MostPagesLoad,
            (ElementState::Degraded, false) => LayerLabel::SomeFail,
            (ElementState::Broken | ElementState::Lost, _) => LayerLabel::AllFail,
        }
    }
}

impl LayerChains {
    /// The text shown when there are no chains.
    pub const fn empty_label(&self) -> LayerLabel {
        match self.subject {
            LayerKind::Configuration => LayerLabel::NoConfiguration,
            LayerKind::Volumes => LayerLabel::NoVolumes,
            LayerKind::Containers => LayerLabel::NoPods,
            LayerKind::Services | LayerKind::Machines | LayerKind::Components => {
                LayerLabel::NoServices
            }
        }
    }
}

fn join_parts<'t>(parts: impl IntoIterator<Item = &'t str>) -> String {
    let parts = parts.into_iter().map(|part| part.trim_start_matches(['■', '✔', '○', '✖', ' ']));
    parts.filter(|part| !part.is_empty()).collect::<Vec<_>>().join("; ")
}

fn describe_card(card: &ObjectCard) -> LayerSentence<'_> {
    let lines = card.lines.iter().chain([&card.footer]).map(String::as_str);
    (card.target.as_ref(), format!("{}: {}", card.kind, join_parts(lines)))
}

fn describe_tile<'a>(tile: &PodOrClientTile, path: &str, lang: Lang) -> LayerSentence<'a> {
    let link = match tile.link {
        WireState::Open => "",
        WireState::Closed => LayerLabel::Closed.text(lang),
        WireState::Missing => LayerLabel::Unlinked.text(lang),
    };
    // This sentence has no selection target, because the pod can already be selected in the description of
    // its machine.
    (None, join_parts([path, &tile.note, link]))
}

fn describe_chains<'a>(
    chains: &'a LayerChains,
    lang: Lang,
    sentences: &mut Vec<LayerSentence<'a>>,
) {
    sentences.push((None, format!("{}:", chains.subject.label().text(lang))));
    if chains.all.is_empty() {
        sentences.push((None, chains.empty_label().text(lang).to_owned()));
    }
    for chain in &chains.all {
        let name = chain.card.lines.first().unwrap_or(&chain.card.kind);
        sentences.extend(chain.cards().map(describe_card));
        for source in &chain.sources {
            sentences.push(describe_tile(source, &format!("{} → {name}", source.name), lang));
        }
        for sink in &chain.sinks {
            let arrow = format!("{name} → {}", sink.name);
            sentences.push(describe_tile(
                sink,
                if sink.link == WireState::Missing { &sink.name } else { &arrow },
                lang,
            ));
        }
    }
    if chains.hidden > 0 {
        sentences.push((
            None,
            PictureLabel::MorePods.fill(lang, &[("count", chains.hidden.to_string())]),
        ));
    }
    sentences.extend(chains.nodes.iter().map(|node| describe_tile(node, &node.name, lang)));
}

fn describe_components<'a>(
    components: &'a ComponentsLayer,
    lang: Lang,
    sentences: &mut Vec<LayerSentence<'a>>,
) {
    sentences
        .extend([describe_card(&components.controllers), describe_card(&components.scheduler)]);
    for (node, runtime) in &components.runtimes {
        sentences.push((
            None,
            format!(
                "{}: {node}: kubelet, {runtime}, kube-proxy",
                LayerLabel::Components.text(lang)
            ),
        ));
    }
    if let Some(startup) = &components.startup {
        sentences.extend([
            (None, startup.summary.clone()),
            (None, describe_startup_steps(startup, lang)),
        ]);
        for (node, score) in &startup.scores {
            let score =
                score.map(|score| LayerLabel::Score.fill(lang, &[("score", score.to_string())]));
            sentences.push((
                None,
                format!("{node}: {}", score.as_deref().unwrap_or(LayerLabel::Filtered.text(lang))),
            ));
        }
    }
}

fn describe_startup_steps(startup: &PodStartup, lang: Lang) -> String {
    let now = if startup.is_stuck { LayerLabel::Stuck } else { LayerLabel::UnderWay };
    let steps =
        startup.steps.iter().enumerate().map(|(index, (_, name))| match index.cmp(&startup.done) {
            std::cmp::Ordering::Less => format!("{name} ({})", LayerLabel::Done.text(lang)),
            std::cmp::Ordering::Equal => format!("{name} ({})", now.text(lang)),
            std::cmp::Ordering::Greater => name.clone(),
        });
    format!("{}: {}", startup.name, steps.collect::<Vec<_>>().join(" → "))
}

fn describe_route(route: &ClientRoute, lang: Lang) -> String {
    let hops: Vec<&str> = route.hops.iter().map(|(name, _)| name.as_str()).collect();
    let path = format!("{} → {}", route.name, hops.join(" → "));
    let rate =
        PictureLabel::Rate.fill(lang, &[("rate", number_format::format_rate(lang, route.rate))]);
    let broken = route.breaks_at.and_then(|index| hops.get(index));
    let broken =
        broken.map(|name| LayerLabel::BreaksAt.fill(lang, &[("name", name)])).unwrap_or_default();
    let is_over = route.state < ElementState::Degraded && route.lost > 0;
    let lost = if is_over { LayerLabel::LostEarlier.pair() } else { PictureLabel::Lost.pair() };
    let lost = lost.fill(lang, &[("count", number_format::format_count(lang, route.lost))]);
    let outcome = route.stop_reason.as_deref().unwrap_or(route.outcome().text(lang));
    join_parts([path.as_str(), &rate, outcome, &broken, &lost])
}
