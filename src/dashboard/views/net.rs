//! The network view (Ağ): Services, their endpoints, the nodes' proxy rules and pods, with served
//! and lost requests.

use crate::api::Kind;
use crate::api::Object;
use crate::api::ObjectKey;
use crate::api::Service;
use crate::api::Str;
use crate::api::gateway::HTTP_ROUTE;
use crate::api::service::Endpoint;
use crate::api::well_known_constants::NS_KUBE_SYSTEM;
use crate::cluster::Role as Seat;
use crate::dashboard::page_model::{Block, Page, Role, Row, Table, Target, Text, Tier};
use crate::dashboard::view_context::Scene;
use crate::kernel::{ActorState, OrderedSet};
use crate::narration::client_names::client_name;
use crate::narration::fact_sentence::lost_words;
use crate::narration::number_format;
use crate::observe::{RequestCounts, lost_name};
use crate::texts::Key as _;
use crate::texts::dashboard::views::headlines::Arrival;
use crate::texts::dashboard::views::net as words;
use crate::texts::dashboard::views::net::NetWords as W;
use crate::texts::dashboard::views::objects::ObjectWords;
use crate::texts::verdict::Verdict;
use crate::wire::node_machine_messages::ServiceRules;

use super::View;
use super::shared_helpers::{column, number, numbers, row, share, shown};
use super::traffic_state;

/// With more Services than this, only the opened one shows its endpoints and rules.
const OPEN_MAX: usize = 4;
/// With more nodes than this, those whose rules are up to date are only counted.
const NODES_MAX: usize = 12;
/// The most Services in the table; who looks for one among more filters.
const ROWS_MAX: usize = 200;
/// The rules of so many pairs of a Service and a node are held against the endpoints for one table; of
/// the Services after them, when they are opened.
const PAIRS_MAX: usize = 10_000;

pub(super) const VIEW: View = View::new("net", Some('7'), (words::NAME, words::HINT), page)
    .opening(inside)
    .headed(traffic_state::headline);

/// One Service with its endpoints, rules and records, or the way of a client's requests.
fn inside(scene: &Scene<'_>, target: &Target) -> Option<Page> {
    if let Target::Named(client) = target {
        return super::request_details::client(scene, client);
    }
    let Target::Object(Kind::Service, key) = target else { return None };
    let mut blocks = vec![services(scene, Some(key))];
    blocks.extend(one(scene, key));
    blocks.extend(super::request_details::records(scene, key));
    let title = Text::new(Role::Strong, format!("service/{}", shown(key)));
    Some(Page { title, blocks })
}

fn page(scene: &Scene<'_>) -> Page {
    let keys: Vec<ObjectKey> = scene
        .seen
        .model
        .of::<Service>()
        .filter(|service| !is_of_cluster(service))
        .map(|service| service.metadata.key())
        .collect();
    let mut blocks: Vec<Block> =
        super::request_details::of_moment(scene).map(Block::Diagram).into_iter().collect();
    if scene.run.sim().world().assumes_dns() {
        blocks.push(Block::Prose(vec![Text::new(
            Role::Warning,
            Verdict::DnsAssumed.text(scene.lang),
        )]));
    }
    if has_paths(scene) {
        blocks.extend([
            clients(scene),
            heading(Arrival::Services.text(scene.lang)),
            services(scene, None),
        ]);
    } else {
        blocks.extend([
            services(scene, None),
            heading(W::Requests.text(scene.lang)),
            clients(scene),
        ]);
    }
    if !scene.seen.metrics.ways.is_empty() {
        blocks.extend([heading(doors(scene)), ways(scene)]);
    }
    if keys.len() <= OPEN_MAX {
        let let_through = |key: &&ObjectKey| scene.filter.lets_through(&shown(key));
        blocks.extend(keys.iter().filter(let_through).flat_map(|key| one(scene, key)));
    } else {
        let hint = Text::new(Role::Faint, W::OpenOne.text(scene.lang));
        blocks.push(Block::Prose(vec![hint]));
    }
    Page { title: Text::default(), blocks }
}

fn heading(text: impl Into<String>) -> Block {
    Block::Heading(Text::new(Role::Title, text))
}

/// All Services in a table, or one of them.
fn services(scene: &Scene<'_>, only: Option<&ObjectKey>) -> Block {
    let word = |key: W| key.text(scene.lang);
    let columns = vec![
        column(word(W::Service), Tier::Small, 10, 1),
        column("ClusterIP", Tier::Small, 14, 0),
        numbers(word(W::ReadyEnds), Tier::Small, 6),
        column(word(W::Rules), Tier::Small, 10, 0),
        numbers(word(W::Won), Tier::Normal, 6),
        numbers(word(W::Lost), Tier::Small, 6),
    ];
    let services = scene.seen.model.of::<Service>().filter(|service| {
        let key = service.metadata.key();
        only.is_none_or(|only| *only == key) && scene.filter.lets_through(&shown(&key))
    });
    // The cluster's own Services stand last: people look for theirs.
    let (system, own): (Vec<_>, Vec<_>) = services.partition(|service| is_of_cluster(service));
    let more = (own.len() + system.len()).saturating_sub(ROWS_MAX);
    let judged = (PAIRS_MAX / scene.seen.model.count(Kind::Node).max(1)).max(1);
    let rows = own.into_iter().chain(system).take(ROWS_MAX).enumerate();
    let rows = rows.map(|(place, service)| service_row(scene, service, place < judged));
    let mut rows: Vec<Row> = rows.collect();
    if more > 0 {
        let text = ObjectWords::More.fill(scene.lang, &[("count", more.to_string())]);
        rows.push(Row { target: None, cells: vec![Text::new(Role::Faint, text)], now: false });
    }
    Block::Table(Table { columns, rows, empty: word(W::NoServices).to_owned() })
}

/// Whether a Service belongs to the cluster itself.
fn is_of_cluster(service: &Service) -> bool {
    service.metadata.namespace == NS_KUBE_SYSTEM || is_api(service)
}

/// Whether it is the Service of the API servers.
fn is_api(service: &Service) -> bool {
    service.metadata.namespace == "default" && service.metadata.name == "kubernetes"
}

/// How many nodes have a Service's rules as they should be.
fn freshness(scene: &Scene<'_>, service: &ObjectKey) -> Text {
    let states: Vec<(Str, Rules)> = nodes_rules(scene, service);
    let fresh = states.iter().filter(|(_, rules)| matches!(rules, Rules::Fresh(_))).count();
    let stale = states.iter().filter(|(_, rules)| rules.is_wrong()).count();
    let args = [("fresh", fresh.to_string()), ("stale", stale.to_string())];
    let (role, words) =
        if stale == 0 { (Role::Good, W::AllFresh) } else { (Role::Warning, W::Cells) };
    Text::state(role, words.fill(scene.lang, &args), scene.ascii)
}

fn service_row(scene: &Scene<'_>, service: &Service, is_judged: bool) -> Row {
    let key = service.metadata.key();
    let ends = endpoints(scene, &key);
    let ready = ends.iter().filter(|end| end.conditions.ready).count();
    let role = if ready == 0 { Role::Bad } else { Role::Plain };
    let rules = if is_judged {
        freshness(scene, &key)
    } else {
        Text::new(Role::Faint, W::WhenOpened.text(scene.lang))
    };
    let counts = scene.seen.metrics.requests.get(&key);
    let (won, lost) = counts.map_or((0, 0), |counts| (counts.served, counts.lost()));
    let lost_role = if lost == 0 { Role::Plain } else { Role::Bad };
    let cells = vec![
        Text::new(Role::Strong, shown(&key)),
        Text::plain(service.spec.cluster_ip.as_str()),
        Text::new(role, format!("{ready}/{}", ends.len())),
        rules,
        Text::plain(number_format::count(scene.lang, won)),
        Text::new(lost_role, number_format::count(scene.lang, lost)),
    ];
    row(Target::Object(Kind::Service, key), cells)
}

/// Whether the diagram leaves something out, since there are several clients. Their table then
/// comes first, with the path of each.
fn has_paths(scene: &Scene<'_>) -> bool {
    let mut known = scene.seen.metrics.clients.keys().filter_map(|name| scene.seen.ways.of(name));
    known.nth(1).is_some()
}

/// Requests by client, with the reasons of the lost ones.
fn clients(scene: &Scene<'_>) -> Block {
    let word = |key: W| key.text(scene.lang);
    let has_paths = has_paths(scene);
    let mut columns = vec![
        column(word(W::Client), Tier::Small, 12, 0),
        numbers(word(W::Won), Tier::Small, 6),
        numbers(word(W::Lost), Tier::Small, 6),
        numbers(word(W::Share), Tier::Normal, 8),
        column(word(W::Why), Tier::Small, 16, 1),
    ];
    if has_paths {
        columns.iter_mut().skip(3).for_each(|column| column.from = Tier::Wide);
        columns.insert(1, column(Arrival::Now.text(scene.lang), Tier::Small, 16, 0));
    }
    let clients = scene.seen.metrics.clients.iter();
    let rows = clients.map(|(name, counts)| {
        let target = Some(Target::Named(name.to_string()));
        let lost_role = if counts.lost() == 0 { Role::Plain } else { Role::Bad };
        let share = share(scene.lang, counts.availability());
        let mut cells = vec![
            Text::new(Role::Strong, client_name(scene.lang, name)),
            Text::plain(number_format::count(scene.lang, counts.served)),
            Text::new(lost_role, number_format::count(scene.lang, counts.lost())),
            Text::plain(share),
            Text::plain(reasons(scene, counts)),
        ];
        if has_paths {
            let stopped = || Text::new(Role::Faint, Arrival::Stopped.text(scene.lang));
            cells.insert(
                1,
                traffic_state::current(scene, name).map_or_else(stopped, traffic_state::path),
            );
        }
        Row { target, cells, now: false }
    });
    Block::Table(Table { columns, rows: rows.collect(), empty: word(W::NoRequests).to_owned() })
}

/// What led requests from outside to Services.
fn doors(scene: &Scene<'_>) -> &'static str {
    let mut led = scene.seen.metrics.ways.keys().map(|(_, (kind, _), _)| *kind);
    if led.any(|kind| kind == HTTP_ROUTE) { "Ingress, Gateway API" } else { "Ingress" }
}

/// The ways through ingress controllers: host and path, Ingress or route, Service; the pods stand with the
/// Service.
fn ways(scene: &Scene<'_>) -> Block {
    let word = |key: W| key.text(scene.lang);
    let columns = vec![
        column(word(W::Address), Tier::Small, 16, 1),
        column(doors(scene), Tier::Normal, 10, 0),
        column(word(W::Service), Tier::Small, 12, 0),
        numbers(word(W::Won), Tier::Small, 6),
        numbers(word(W::Lost), Tier::Small, 6),
    ];
    let rows = scene.seen.metrics.ways.iter().map(|((rule, (_, by), service), counts)| {
        let lost_role = if counts.lost() == 0 { Role::Plain } else { Role::Bad };
        let rule = if rule.is_empty() { word(W::EveryOther) } else { rule.as_str() };
        let cells = vec![
            Text::new(Role::Strong, rule),
            Text::plain(shown(by)),
            Text::plain(shown(service)),
            Text::plain(number_format::count(scene.lang, counts.served)),
            Text::new(lost_role, number_format::count(scene.lang, counts.lost())),
        ];
        row(Target::Object(Kind::Service, service.clone()), cells)
    });
    Block::Table(Table { columns, rows: rows.collect(), empty: String::new() })
}

/// Why requests were lost: `yanıt gelmedi: 12, …`.
fn reasons(scene: &Scene<'_>, counts: &RequestCounts) -> String {
    let one = counts.lost.iter().map(|(why, count)| {
        format!(
            "{}: {}",
            lost_words(lost_name(*why), scene.lang),
            number_format::count(scene.lang, *count)
        )
    });
    one.collect::<Vec<_>>().join(", ")
}

/// A Service's endpoints and its rules on the nodes.
fn one(scene: &Scene<'_>, key: &ObjectKey) -> Vec<Block> {
    let args = [("service", shown(key))];
    vec![
        heading(W::Endpoints.fill(scene.lang, &args)),
        endpoint_table(scene, key),
        heading(W::RulesOf.fill(scene.lang, &args)),
        rules_table(scene, key),
    ]
}

/// The endpoints as they are stored.
fn endpoints<'a>(scene: &Scene<'a>, service: &ObjectKey) -> Vec<&'a Endpoint> {
    scene.seen.model.slices_of(service).into_iter().flat_map(|slice| &slice.endpoints).collect()
}

fn pod_of(end: &Endpoint) -> Option<ObjectKey> {
    end.target_ref.as_ref().map(|pod| pod.key())
}

fn endpoint_table(scene: &Scene<'_>, service: &ObjectKey) -> Block {
    let word = |key: W| key.text(scene.lang);
    let columns = vec![
        column(word(W::Pod), Tier::Small, 16, 1),
        column(word(W::Address), Tier::Normal, 12, 0),
        column(word(W::Node), Tier::Small, 6, 0),
        column(word(W::State), Tier::Small, 12, 0),
        numbers(word(W::Won), Tier::Normal, 6),
    ];
    let served = scene.seen.metrics.served_by.get(service);
    let rows = endpoints(scene, service).into_iter().map(|end| {
        let conditions = end.conditions;
        let mut words = Vec::new();
        words.extend(conditions.ready.then_some("ready"));
        words.extend((conditions.serving && !conditions.ready).then_some("serving"));
        words.extend(conditions.terminating.then_some("terminating"));
        let (role, words) = match words.as_slice() {
            [] => (Role::Bad, "not ready".to_owned()),
            _ if conditions.terminating => (Role::Starting, words.join(", ")),
            _ => (Role::Good, words.join(", ")),
        };
        let pod = pod_of(end);
        let own = served.zip(pod.as_ref()).and_then(|(served, pod)| served.get(&pod.name));
        let own = own.copied().unwrap_or_default();
        let cells = vec![
            Text::plain(pod.as_ref().map(shown).unwrap_or_default()),
            Text::plain(end.addresses.first().map(Str::as_str).unwrap_or_default()),
            Text::plain(end.node_name.as_str()),
            Text::state(role, words, scene.ascii),
            Text::plain(number_format::count(scene.lang, own)),
        ];
        Row { target: pod.map(|pod| Target::Object(Kind::Pod, pod)), cells, now: false }
    });
    Block::Table(Table { columns, rows: rows.collect(), empty: word(W::NoEndpoints).to_owned() })
}

/// A node's rules of one Service against the truth.
#[derive(Clone)]
enum Rules {
    /// They lead to the ready pods, and to them only.
    Fresh(usize),
    /// They lead to pods that are not ready; with how many good ones there are.
    Stale(Vec<ObjectKey>, usize),
    /// They miss ready pods.
    Behind(usize, usize),
    /// There are none.
    None,
    /// The machine is off, and its kernel with it.
    Off,
}

impl Rules {
    fn is_wrong(&self) -> bool {
        match self {
            Rules::Stale(..) | Rules::Behind(..) => true,
            Rules::Fresh(_) | Rules::None | Rules::Off => false,
        }
    }
}

/// The endpoints that rules use: the ready ones; without any, those that end and still serve.
fn used(rules: &ServiceRules) -> Vec<ObjectKey> {
    let all = || rules.slices.iter().flat_map(|slice| &slice.endpoints);
    let ready: Vec<ObjectKey> =
        all().filter(|end| end.conditions.ready).filter_map(pod_of).collect();
    if !ready.is_empty() {
        return ready;
    }
    let ending = all().filter(|end| end.conditions.serving && end.conditions.terminating);
    ending.filter_map(pod_of).collect()
}

/// Every node's rules of a Service.
fn nodes_rules(scene: &Scene<'_>, service: &ObjectKey) -> Vec<(Str, Rules)> {
    let model = &scene.seen.model;
    let ready: OrderedSet<ObjectKey> = endpoints(scene, service)
        .into_iter()
        .filter(|end| end.conditions.ready)
        .filter_map(pod_of)
        .collect();
    let sim = scene.run.sim();
    // Nodes that have heard the same share their rules, which are then judged once.
    let mut last: Option<(&ServiceRules, Rules)> = None;
    let on = |node: &ObjectKey| {
        let node = &node.name;
        let is_off = sim.world().runtime_of(node).map(|slot| sim.state(slot));
        let stands = match (sim.world().rules_on(node, service), &last) {
            _ if is_off == Some(ActorState::Crashed) => Rules::Off,
            (None, _) => Rules::None,
            (Some(rules), Some((known, stands))) if std::ptr::eq(rules, *known) => stands.clone(),
            (Some(rules), _) => last.insert((rules, judged(scene, rules, &ready))).1.clone(),
        };
        (node.clone(), stands)
    };
    model.keys(Kind::Node).map(on).collect()
}

/// How rules stand against the pods that are ready.
fn judged(scene: &Scene<'_>, rules: &ServiceRules, ready: &OrderedSet<ObjectKey>) -> Rules {
    let used = used(rules);
    let is_ready = |pod: &ObjectKey| match scene.seen.model.get(Kind::Pod, pod) {
        Some(Object::Pod(pod)) => pod.is_ready(),
        Some(_) | None => false,
    };
    let stale: Vec<ObjectKey> = used.iter().filter(|pod| !is_ready(pod)).cloned().collect();
    // Addresses that belong to no pod, as those of the API servers, are as good as their slice says.
    let ends = rules.slices.iter().flat_map(|slice| &slice.endpoints);
    let others = ends.filter(|end| end.conditions.ready && pod_of(end).is_none()).count();
    let good = used.len() - stale.len() + others;
    let missing = ready.iter().filter(|pod| !used.contains(pod)).count();
    match (stale.is_empty(), missing) {
        (false, _) => Rules::Stale(stale, good),
        (true, 0) => Rules::Fresh(good),
        (true, missing) => Rules::Behind(good, missing),
    }
}

fn rules_table(scene: &Scene<'_>, service: &ObjectKey) -> Block {
    let word = |key: W| key.text(scene.lang);
    let columns = vec![
        column(word(W::Node), Tier::Small, 8, 0),
        column(word(W::State), Tier::Small, 12, 0),
        column(word(W::LeadsTo), Tier::Small, 16, 1),
    ];
    let nodes = nodes_rules(scene, service);
    let many = nodes.len() > NODES_MAX;
    let told = nodes.iter().filter(|(_, rules)| !many || !matches!(rules, Rules::Fresh(_)));
    let mut rows: Vec<Row> = told.map(|(node, rules)| rules_row(scene, node, rules)).collect();
    if nodes.len() > rows.len() {
        let args = [("count", (nodes.len() - rows.len()).to_string())];
        let text = Text::new(Role::Faint, W::More.fill(scene.lang, &args));
        rows.push(Row { target: None, cells: vec![text], now: false });
    }
    Block::Table(Table { columns, rows, empty: String::new() })
}

fn rules_row(scene: &Scene<'_>, node: &Str, rules: &Rules) -> Row {
    let (role, key) = match rules {
        Rules::Fresh(_) => (Role::Good, W::Fresh),
        Rules::Stale(..) => (Role::Warning, W::Stale),
        Rules::Behind(..) => (Role::Starting, W::Behind),
        Rules::None => (Role::Waiting, W::None),
        Rules::Off => (Role::Bad, W::Off),
    };
    let leads = match rules {
        Rules::Fresh(good) => number(good),
        Rules::Behind(good, missing) => Text::plain(format!("{good}/{}", good + missing)),
        Rules::Stale(stale, good) => stale.iter().fold(number(good), |text, pod| {
            let text = text.and(Role::Plain, " + ");
            text.and(Role::Warning, W::StaleEnd.fill(scene.lang, &[("pod", shown(pod))]))
        }),
        Rules::None | Rules::Off => Text::default(),
    };
    let proxy = scene.seen.directory.machine(node).and_then(|machine| {
        let is_proxy = |slot: &&crate::kernel::Slot| {
            matches!(scene.seen.directory.role(**slot), Some(Seat::Proxy(_)))
        };
        machine.slots.iter().find(is_proxy).copied()
    });
    let target = proxy.map(Target::Process);
    let cells = vec![
        Text::plain(node.as_str()),
        Text::state(role, key.text(scene.lang), scene.ascii),
        leads,
    ];
    Row { target, cells, now: false }
}
