//! The flow diagram of a client request: DNS name or entry point, proxy rule, pod and response,
//! with the link that failed.

use crate::api::Kind;
use crate::dashboard::flow_diagram_model::{Diagram, Passing, Station};
use crate::dashboard::page_model::{Role, Text};
use crate::dashboard::view_context::Scene;
use crate::kernel::Span;
use crate::narration::client_names::client_name;
use crate::narration::fact_sentence::lost_words;
use crate::narration::number_format;
use crate::observe::{ClientWays, Way, lost_name};
use crate::texts::Key as _;
use crate::texts::Lang;
use crate::texts::dashboard::views::api_requests::RequestWords;
use crate::texts::dashboard::views::flow_diagrams::Path as W;
use crate::texts::dashboard::views::headlines::Arrival;
use crate::texts::network::WayWords;
use crate::wire::dns::Answer;
use crate::wire::node_machine_messages::EntryPoint;
use crate::wire::observer_notes::RequestLost;
use crate::wire::request_hop::Hop;

use super::shared_helpers::headline;
use super::traffic_state;

/// So long a loss is shown, whatever is served meanwhile: where every third request is lost, the picture
/// must not look well two times of three.
const NEWS: Span = Span::secs(5);

/// Where a request can get lost.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Link {
    Door,
    Name,
    Rule,
    Policy,
    Pod,
}

/// The request of a client that is shown.
pub(super) fn of_moment<'w>(scene: &Scene<'_>, own: &'w ClientWays) -> Option<&'w Way> {
    let is_news = |lost: &&Way| {
        let is_last = own.served.as_ref().is_none_or(|served| served.at <= lost.at);
        is_last || scene.run.now().since(lost.at) <= NEWS
    };
    own.lost.as_deref().filter(is_news).or(own.served.as_deref())
}

/// Whether a name was asked for and never answered.
fn awaits(hop: &Hop) -> bool {
    hop.lookup.as_ref().is_some_and(|own| matches!(own.answer, Answer::Awaited))
}

/// The link at which a request was lost.
fn broken(way: &Way) -> Option<Link> {
    let last = way.hops.last();
    Some(match way.end.lost? {
        RequestLost::NoName | RequestLost::NoDns | RequestLost::Leaves => Link::Name,
        RequestLost::Closed | RequestLost::Pending => Link::Door,
        RequestLost::NoEndpoint
        | RequestLost::NoRule
        | RequestLost::Unavailable
        | RequestLost::BadBackend => Link::Rule,
        RequestLost::TimedOut | RequestLost::Refused => match last {
            _ if way.end.barred.is_some() => Link::Policy,
            Some(hop) if awaits(hop) => Link::Name,
            Some(hop) if hop.choice.is_some() => Link::Pod,
            Some(_) => Link::Rule,
            None if way.end.pod.is_some() => Link::Pod,
            None => Link::Door,
        },
    })
}

/// Whether an ingress controller chose, or should have.
fn is_led(way: &Way) -> bool {
    use RequestLost::{BadBackend, NoRule, Unavailable};
    way.end.led.is_some() || matches!(way.end.lost, Some(NoRule | Unavailable | BadBackend))
}

/// The way of a request: link by link, or Service by Service where it went through several.
pub(super) fn diagram(scene: &Scene<'_>, way: &Way) -> Diagram {
    let (lang, end) = (scene.lang, &way.end);
    let client = Station::new(W::Client.text(lang), Passing::Plain, client_name(lang, &end.client));
    let mut stations = vec![client.and(&number_format::moment(lang, way.at))];
    // A fault of DNS or a policy belongs to no Service: its link has to be seen.
    let is_of_service =
        matches!(broken(way), None | Some(Link::Rule | Link::Pod)) || lacks_pods(scene, way);
    if is_of_service && !is_led(way) && traffic_state::services(way).len() > 1 {
        stations.extend(hops(scene, way));
    } else {
        stations.extend(last_hop(scene, way));
    }
    let answer = WayWords::Answer.text(lang);
    stations.push(match broken(way) {
        Some(_) => Station::new(answer, Passing::Unreached, W::NotCome.text(lang)),
        None => Station::new(answer, Passing::Passes, &number_format::span(lang, end.took)),
    });
    Diagram { target: None, says: says(scene, way), stations }
}

/// One station for each Service of the path.
fn hops(scene: &Scene<'_>, way: &Way) -> Vec<Station> {
    let (lang, all) = (scene.lang, traffic_state::services(way));
    let stations = all.iter().enumerate().map(|(place, service)| {
        let Some(link) = broken(way).filter(|_| place + 1 == all.len()) else {
            let hop = way.hops.iter().find(|hop| hop.called == **service);
            let node = hop.and_then(|hop| hop.choice.as_ref()).map_or("", |choice| &choice.node);
            return Station::new(&service.name, Passing::Passes, W::Reached.text(lang)).and(node);
        };
        match lacks_pods(scene, way) {
            true => Station::new(&service.name, Passing::Stops, Arrival::NoPod.text(lang)),
            false => stops(way, (link, &service.name), lang),
        }
    });
    stations.collect()
}

/// Whether a request failed because its Service has no ready pod. A headless one then has no DNS
/// record either, which is only a symptom.
fn lacks_pods(scene: &Scene<'_>, way: &Way) -> bool {
    let (model, service) = (&scene.seen.model, way.end.told_of());
    matches!(way.end.lost, Some(RequestLost::NoName | RequestLost::NoEndpoint))
        && !model.slices_of(service).is_empty()
        && model.get(Kind::Service, service).is_some()
        && model.ready_endpoints(service) == 0
}

/// The links of the last hop, behind the Service that it started from.
fn last_hop(scene: &Scene<'_>, way: &Way) -> Vec<Station> {
    let lang = scene.lang;
    let mut stations = Vec::new();
    let before =
        way.hops.iter().rev().nth(1).filter(|_| way.hops.len() > 1 + usize::from(is_led(way)));
    if let Some(hop) = before {
        stations.push(Station::new(W::Via.text(lang), Passing::Passes, &hop.called.name));
    }
    let entry = if is_led(way) && before.is_none() { way.hops.first() } else { way.hops.last() };
    let (entry, broken) = (entry.map(AsRef::as_ref), broken(way));
    let unreached =
        |name: &str| Station::new(name, Passing::Unreached, RequestWords::NotReached.text(lang));
    let mut has_ended = false;
    for link in links(scene, entry, broken) {
        let name = name(scene, link, is_led(way) && before.is_none());
        stations.push(match broken {
            _ if has_ended => unreached(name),
            Some(at) if at == link => stops(way, (link, name), lang),
            Some(_) | None => passes(scene, (way, entry), (link, name)),
        });
        has_ended |= broken == Some(link);
    }
    stations
}

/// The links that a request has or should have passed, in their order.
fn links(scene: &Scene<'_>, entry: Option<&Hop>, broken: Option<Link>) -> Vec<Link> {
    let is_on = |link: &Link| match link {
        _ if broken == Some(*link) => true,
        Link::Name => entry.is_some_and(|hop| hop.lookup.is_some()),
        Link::Door => {
            entry.is_some_and(|hop| hop.lookup.is_none() && hop.door != EntryPoint::Inside)
        }
        // Without Kubernetes an address leads to its container and nowhere else.
        Link::Rule => scene.run.plan().by_hand.is_none(),
        Link::Policy => false,
        Link::Pod => true,
    };
    // A policy may drop the question for the name already.
    let all = match entry.is_some_and(awaits) {
        true => [Link::Policy, Link::Name, Link::Door, Link::Rule, Link::Pod],
        false => [Link::Name, Link::Door, Link::Rule, Link::Policy, Link::Pod],
    };
    all.into_iter().filter(is_on).collect()
}

fn name(scene: &Scene<'_>, link: Link, is_led: bool) -> &'static str {
    let by_hand = scene.run.plan().by_hand.is_some();
    match link {
        Link::Name if by_hand => WayWords::Name.text(scene.lang),
        Link::Name => "DNS",
        Link::Door => WayWords::Door.text(scene.lang),
        Link::Rule if is_led => W::Router.text(scene.lang),
        Link::Rule => WayWords::Rule.text(scene.lang),
        Link::Policy => WayWords::Policy.text(scene.lang),
        Link::Pod if by_hand => W::Container.text(scene.lang),
        Link::Pod => WayWords::Pod.text(scene.lang),
    }
}

/// The pod that a request was sent to, and its node.
fn pod(way: &Way) -> (&str, &str) {
    match way.hops.last().and_then(|hop| hop.choice.as_ref()) {
        Some(choice) => (&choice.target.pod.name, &choice.node),
        None => (way.end.pod.as_ref().map_or("", |pod| &pod.name), ""),
    }
}

fn passes(
    scene: &Scene<'_>,
    (way, entry): (&Way, Option<&Hop>),
    (link, name): (Link, &str),
) -> Station {
    let lang = scene.lang;
    let station = |word: &str| Station::new(name, Passing::Passes, word);
    match link {
        Link::Name => {
            let is_cached =
                entry.and_then(|hop| hop.lookup.as_ref()).is_some_and(|it| it.is_cached);
            let word = if is_cached { W::Cached } else { W::Found };
            station(word.text(lang)).and(entry.map_or("", |hop| &hop.called.name))
        }
        Link::Door | Link::Policy => {
            station(W::Open.text(lang)).and(entry.map_or("", |hop| &hop.node))
        }
        Link::Rule => {
            let last = way.hops.last();
            let among = last.and_then(|hop| hop.choice.as_ref()).map_or(1, |choice| choice.among);
            let by = way.end.led.as_ref().map(|led| led.rule.as_str());
            let by = by.or(last.map(|hop| hop.called.name.as_str())).unwrap_or_default();
            station(&W::Among.fill(lang, &[("count", among.to_string())])).and(by)
        }
        Link::Pod => station(W::Reached.text(lang)).and(pod(way).0).and(pod(way).1),
    }
}

fn stops(way: &Way, (link, name): (Link, &str), lang: Lang) -> Station {
    let end = &way.end;
    let word = match end.lost {
        _ if link == Link::Policy => W::Dropped.text(lang),
        Some(RequestLost::NoName) => W::NoName.text(lang),
        Some(RequestLost::Leaves) => W::Outward.text(lang),
        Some(RequestLost::Closed) => W::Shut.text(lang),
        Some(RequestLost::Pending) => W::NoAddress.text(lang),
        Some(RequestLost::NoEndpoint) => W::NoEnd.text(lang),
        Some(RequestLost::NoRule) => "404",
        Some(RequestLost::BadBackend) => "500",
        Some(RequestLost::Unavailable) => "503",
        Some(RequestLost::Refused) => W::Refuses.text(lang),
        Some(RequestLost::TimedOut | RequestLost::NoDns) | None => W::Silent.text(lang),
    };
    let station = Station::new(name, Passing::Stops, word);
    match link {
        Link::Pod => station.and(pod(way).0).and(pod(way).1),
        Link::Policy => station.and(policy(way)),
        Link::Door | Link::Name | Link::Rule => station.and(&end.told_of().name),
    }
}

fn policy(way: &Way) -> &str {
    way.end.barred.as_ref().map_or("", |by| &by.policy.name)
}

/// What became of a request, in a sentence.
pub(super) fn says(scene: &Scene<'_>, way: &Way) -> Text {
    let (lang, end) = (scene.lang, &way.end);
    if end.beyond.is_some() && lacks_pods(scene, way) {
        let args = [("service", end.told_of().name.as_str())];
        return headline(scene, Role::Bad, &Arrival::NoEndpoint.fill(lang, &args));
    }
    let (role, key) = match broken(way) {
        None => (Role::Good, W::SaysServed),
        Some(Link::Name) => (Role::Bad, W::SaysName),
        Some(Link::Door) => (Role::Bad, W::SaysDoor),
        Some(Link::Rule) => (Role::Bad, W::SaysRule),
        Some(Link::Policy) => (Role::Bad, W::SaysPolicy),
        Some(Link::Pod) => (Role::Bad, W::SaysPod),
    };
    let why = end.lost.map_or("", |why| lost_words(lost_name(why), lang));
    let took = number_format::span(lang, end.took);
    let args = [("why", why), ("took", &took), ("pod", pod(way).0), ("policy", policy(way))];
    headline(scene, role, &key.fill(lang, &args))
}
