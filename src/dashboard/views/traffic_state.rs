//! Whether the requests of each client arrive, and at which Service of their path they fail.

use crate::api::{Kind, ObjectKey};
use crate::dashboard::page_model::{Role, Text};
use crate::dashboard::picture::Headline;
use crate::dashboard::view_context::Scene;
use crate::kernel::Span;
use crate::narration::client_names::client_name;
use crate::narration::number_format;
use crate::observe::Way;
use crate::texts::Key as _;
use crate::texts::dashboard::views::headlines::Arrival as W;

use super::client_request_diagram;
use super::headline::new;
use super::shared_helpers::shown;
use super::system_objects::is_system;

/// A client that has sent nothing for longer than this has stopped.
pub(super) const ACTIVE: Span = Span::secs(10);

/// The request that stands for a client now; none once the client has stopped.
pub(super) fn current<'s>(scene: &Scene<'s>, client: &str) -> Option<&'s Way> {
    let way = client_request_diagram::of_moment(scene, scene.seen.ways.of(client)?)?;
    (scene.run.now().since(way.at) <= ACTIVE).then_some(way)
}

/// The Services that a request reached, in turn. A lost one ends with the Service that failed it.
pub(super) fn services(way: &Way) -> Vec<&ObjectKey> {
    let mut all: Vec<&ObjectKey> = way.hops.iter().map(|hop| &hop.called).collect();
    all.dedup();
    let last = way.end.told_of();
    match all.iter().rposition(|service| *service == last) {
        Some(place) if way.end.lost.is_some() && way.end.beyond.is_some() => {
            all.truncate(place + 1)
        }
        None if all.is_empty() || way.end.beyond.is_some() => all.push(last),
        Some(_) | None => {}
    }
    all
}

/// A request's path in one line: `✔ frontend → ✔ backend → ✖ database`.
pub(super) fn path(way: &Way) -> Text {
    let all = services(way);
    all.iter().enumerate().fold(Text::default(), |text, (place, service)| {
        let fails = way.end.lost.is_some() && place + 1 == all.len();
        let (role, sign) = if fails { (Role::Bad, "✖") } else { (Role::Good, "✔") };
        let text = text.and(Role::Faint, if place == 0 { "" } else { " → " });
        text.and(role, format!("{sign} {}", service.name))
    })
}

/// The clients whose requests fail, then the others.
pub(super) fn headline(scene: &Scene<'_>) -> Headline {
    let lang = scene.lang;
    let clients = scene.seen.metrics.clients.keys();
    let mut ways: Vec<&Way> = clients.filter_map(|client| current(scene, client)).collect();
    ways.sort_by_key(|way| way.end.lost.is_none());
    let sentence = |way: &&Way| {
        let key = if way.end.lost.is_some() { W::Fails } else { W::OtherServed };
        let service = services(way).last().map(|key| shown(key)).unwrap_or_default();
        key.fill(
            lang,
            &[("client", client_name(lang, &way.end.client).to_owned()), ("service", service)],
        )
    };
    if let Some((first, others)) = ways.split_first().filter(|it| it.0.end.lost.is_some()) {
        return new(sentence(first), others.iter().map(sentence).collect::<Vec<_>>().join(" "));
    }
    // A large cluster keeps no single request, only counts.
    let late = scene.seen.flow.sum_of_late(scene.run.now());
    let history = match scene.seen.metrics.all_requests() {
        (0, 0) => String::new(),
        (_, 0) => W::NoneLost.text(lang).to_owned(),
        (_, lost) => W::LostBefore.fill(lang, &[("count", number_format::count(lang, lost))]),
    };
    match (late.lost, late.served) {
        (1.., _) => new(W::Losing.text(lang), history),
        (0, 1..) => new(W::Served.text(lang), history),
        (0, 0) => new(W::Idle.text(lang), without_endpoints(scene).unwrap_or(history)),
    }
}

/// The first of the user's Services that a request would find without a pod.
fn without_endpoints(scene: &Scene<'_>) -> Option<String> {
    let model = &scene.seen.model;
    let is_empty = |key: &&ObjectKey| {
        !is_system(key) && !model.slices_of(key).is_empty() && model.ready_endpoints(key) == 0
    };
    let service = model.keys(Kind::Service).find(is_empty)?;
    Some(W::NoEndpoint.fill(scene.lang, &[("service", shown(service))]))
}
