//! Reports whether each client's requests succeed, and at which Service they fail.

use crate::api::{Kind, ObjectKey};
use crate::dashboard::page_model::{Role, Text};
use crate::dashboard::picture::Headline;
use crate::dashboard::view_context::ViewContext;
use crate::kernel::{Span, StableSort as _};
use crate::narration::client_names::client_name;
use crate::narration::number_format;
use crate::observe::RequestPath;
use crate::ui_texts::Key as _;
use crate::ui_texts::dashboard::views::headlines::TrafficHeadline;

use super::diagrams::client_request_diagram;
use super::headline::new;
use super::shared_helpers::display_key;
use super::system_objects::is_in_system_namespace;

/// A client is considered stopped after this much idle time.
pub(super) const CLIENT_IDLE_TIMEOUT: Span = Span::secs(10);

/// The request that represents a client's current state, or `None` if the client has stopped.
pub(super) fn current_request<'s>(cx: &ViewContext<'s>, client: &str) -> Option<&'s RequestPath> {
    let path =
        client_request_diagram::select_displayed_request(cx, cx.seen.request_paths.of(client)?)?;
    (cx.run.now().since(path.at) <= CLIENT_IDLE_TIMEOUT).then_some(path)
}

/// The Services that a request reached, in order. For a lost request, the last is the one that failed.
pub(super) fn visited_services(path: &RequestPath) -> Vec<&ObjectKey> {
    let mut services: Vec<&ObjectKey> = path.hops.iter().map(|hop| &hop.called).collect();
    services.dedup();
    let last = path.end.told_of();
    match services.iter().rposition(|service| *service == last) {
        Some(index) if path.end.lost.is_some() && path.end.beyond.is_some() => {
            services.truncate(index + 1)
        }
        None if services.is_empty() || path.end.beyond.is_some() => services.push(last),
        Some(_) | None => {}
    }
    services
}

/// Formats the Services that a request visited, such as `✔ frontend → ✔ backend → ✖ database`.
pub(super) fn format_path(path: &RequestPath) -> Text {
    let services = visited_services(path);
    services.iter().enumerate().fold(Text::default(), |text, (index, service)| {
        let fails = path.end.lost.is_some() && index + 1 == services.len();
        let (role, sign) = if fails { (Role::Bad, "✖") } else { (Role::Good, "✔") };
        let text = text.and(Role::Faint, if index == 0 { "" } else { " → " });
        text.and(role, format!("{sign} {}", service.name))
    })
}

/// Builds the traffic headline, which lists failing clients before the others.
pub(super) fn headline(cx: &ViewContext<'_>) -> Headline {
    let lang = cx.lang;
    let clients = cx.seen.metrics.clients.keys();
    let mut paths: Vec<&RequestPath> =
        clients.filter_map(|client| current_request(cx, client)).collect();
    paths.stable_sort_by_key(|path| path.end.lost.is_none());
    let sentence = |path: &&RequestPath| {
        let key = if path.end.lost.is_some() {
            TrafficHeadline::Fails
        } else {
            TrafficHeadline::OtherServed
        };
        let service = visited_services(path).last().map(|key| display_key(key)).unwrap_or_default();
        key.fill(
            lang,
            &[("client", client_name(lang, &path.end.client).to_owned()), ("service", service)],
        )
    };
    if let Some((first, others)) = paths.split_first().filter(|split| split.0.end.lost.is_some()) {
        return new(sentence(first), others.iter().map(sentence).collect::<Vec<_>>().join(" "));
    }
    // Large clusters record only request counts.
    let recent = cx.seen.request_rate.sum_of_late(cx.run.now());
    let history = match cx.seen.metrics.all_requests() {
        (0, 0) => String::new(),
        (_, 0) => TrafficHeadline::NoneLost.text(lang).to_owned(),
        (_, lost) => TrafficHeadline::LostBefore
            .fill(lang, &[("count", number_format::format_count(lang, lost))]),
    };
    match (recent.lost, recent.served) {
        (1.., _) => new(TrafficHeadline::Losing.text(lang), history),
        (0, 1..) => new(TrafficHeadline::Served.text(lang), history),
        (0, 0) => {
            new(TrafficHeadline::Idle.text(lang), describe_empty_service(cx).unwrap_or(history))
        }
    }
}

/// Describes the first user Service that has no ready endpoints.
fn describe_empty_service(cx: &ViewContext<'_>) -> Option<String> {
    let model = &cx.seen.model;
    let is_empty = |key: &&ObjectKey| {
        !is_in_system_namespace(key)
            && !model.slices_of(key).is_empty()
            && model.ready_endpoints(key) == 0
    };
    let service = model.keys(Kind::Service).find(is_empty)?;
    Some(TrafficHeadline::NoEndpoint.fill(cx.lang, &[("service", display_key(service))]))
}
