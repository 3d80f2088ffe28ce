//! Describes the map's layer, countdowns and request routes in sentences.

use crate::dashboard::page_model::Target;
use crate::narration::number_format;
use crate::texts::Key as _;
use crate::texts::Lang;
use crate::texts::dashboard::views::cluster_picture::Label;
use crate::texts::dashboard::views::map_layers::{LayerHeadline, LayerLabel as W};

use super::{
    Birth, Card, Chains, Cluster, Components, Countdown, Layer, Link, Route, State, Tile, Timeout,
    Topic,
};

type Said<'a> = (Option<&'a Target>, String);

pub(super) fn describe<'a>(cluster: &'a Cluster, lang: Lang, said: &mut Vec<Said<'a>>) {
    said.extend(cluster.countdowns.iter().map(|own| (None, own.sentence(lang))));
    match &cluster.layer {
        Layer::Machines => {}
        Layer::Components(own) => components(own, lang, said),
        Layer::Chains(own) => chains(own, lang, said),
    }
    said.extend(cluster.routes.iter().map(|own| (None, route(own, lang))));
}

impl Countdown {
    /// What happens when, in a sentence.
    #[must_use]
    pub fn sentence(&self, lang: Lang) -> String {
        let key = match self.timeout {
            Timeout::Toleration => LayerHeadline::EvictionIn,
            Timeout::GracePeriod => LayerHeadline::KillIn,
            Timeout::BackOff => LayerHeadline::RestartIn,
            Timeout::Detach => LayerHeadline::DetachIn,
        };
        key.fill(lang, &[("name", self.name.clone()), ("secs", self.secs().to_string())])
    }
}

impl Route {
    /// What becomes of its requests, in a few words.
    #[must_use]
    pub const fn outcome(&self) -> W {
        match (self.state, self.views_pages) {
            (State::Idle, _) => W::Idle,
            (State::Well | State::Starting, true) => W::PagesLoad,
            (State::Well | State::Starting, false) => W::Served,
            (State::Degraded, true) => W::MostPagesLoad,
            (State::Degraded, false) => W::SomeFail,
            (State::Broken | State::Lost, _) => W::AllFail,
        }
    }
}

impl Chains {
    /// What stands in place of the chains where there are none.
    #[must_use]
    pub const fn nothing(&self) -> W {
        match self.subject {
            Topic::Configuration => W::NoConfiguration,
            Topic::Volumes => W::NoVolumes,
            Topic::Services | Topic::Machines | Topic::Components => W::NoServices,
        }
    }
}

fn joined<'t>(parts: impl IntoIterator<Item = &'t str>) -> String {
    let parts = parts.into_iter().map(|part| part.trim_start_matches(['■', '✔', '○', '✖', ' ']));
    parts.filter(|part| !part.is_empty()).collect::<Vec<_>>().join("; ")
}

fn card(own: &Card) -> Said<'_> {
    let lines = own.lines.iter().chain([&own.footer]).map(String::as_str);
    (own.target.as_ref(), format!("{}: {}", own.kind, joined(lines)))
}

fn tile<'a>(own: &Tile, way: &str, lang: Lang) -> Said<'a> {
    let link = match own.link {
        Link::Open => "",
        Link::Closed => W::Closed.text(lang),
        Link::Missing => W::Unlinked.text(lang),
    };
    // A pod can be selected in the sentence about its machine.
    (None, joined([way, &own.note, link]))
}

fn chains<'a>(own: &'a Chains, lang: Lang, said: &mut Vec<Said<'a>>) {
    said.push((None, format!("{}:", own.subject.label().text(lang))));
    if own.all.is_empty() {
        said.push((None, own.nothing().text(lang).to_owned()));
    }
    for chain in &own.all {
        let name = chain.card.lines.first().unwrap_or(&chain.card.kind);
        said.extend(chain.cards().map(card));
        for source in &chain.sources {
            said.push(tile(source, &format!("{} → {name}", source.name), lang));
        }
        for sink in &chain.sinks {
            let arrow = format!("{name} → {}", sink.name);
            said.push(tile(
                sink,
                if sink.link == Link::Missing { &sink.name } else { &arrow },
                lang,
            ));
        }
    }
    if own.more > 0 {
        said.push((None, Label::MorePods.fill(lang, &[("count", own.more.to_string())])));
    }
    said.extend(own.nodes.iter().map(|node| tile(node, &node.name, lang)));
}

fn components<'a>(own: &'a Components, lang: Lang, said: &mut Vec<Said<'a>>) {
    said.extend([card(&own.controllers), card(&own.scheduler)]);
    for (node, runtime) in &own.runtimes {
        said.push((
            None,
            format!("{}: {node}: kubelet, {runtime}, kube-proxy", W::Components.text(lang)),
        ));
    }
    if let Some(birth) = &own.birth {
        said.extend([(None, birth.says.clone()), (None, steps(birth, lang))]);
        for (node, score) in &birth.scores {
            let score = score.map(|score| W::Score.fill(lang, &[("score", score.to_string())]));
            said.push((
                None,
                format!("{node}: {}", score.as_deref().unwrap_or(W::Filtered.text(lang))),
            ));
        }
    }
}

fn steps(birth: &Birth, lang: Lang) -> String {
    let now = if birth.is_stuck { W::Stuck } else { W::UnderWay };
    let steps =
        birth.steps.iter().enumerate().map(|(place, (_, name))| match place.cmp(&birth.done) {
            std::cmp::Ordering::Less => format!("{name} ({})", W::Done.text(lang)),
            std::cmp::Ordering::Equal => format!("{name} ({})", now.text(lang)),
            std::cmp::Ordering::Greater => name.clone(),
        });
    format!("{}: {}", birth.name, steps.collect::<Vec<_>>().join(" → "))
}

fn route(own: &Route, lang: Lang) -> String {
    let hops: Vec<&str> = own.hops.iter().map(|(name, _)| name.as_str()).collect();
    let way = format!("{} → {}", own.name, hops.join(" → "));
    let rate = Label::Rate.fill(lang, &[("rate", number_format::rate(lang, own.rate))]);
    let broken = own.breaks_at.and_then(|place| hops.get(place));
    let broken = broken.map(|name| W::BreaksAt.fill(lang, &[("name", name)])).unwrap_or_default();
    let is_over = own.state < State::Degraded && own.lost > 0;
    let lost = if is_over { W::LostEarlier.pair() } else { Label::Lost.pair() };
    let lost = lost.fill(lang, &[("count", number_format::count(lang, own.lost))]);
    joined([way.as_str(), &rate, own.outcome().text(lang), &broken, &lost])
}
