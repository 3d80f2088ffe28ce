//! The network view (Ağ): Services, their endpoints, the nodes' proxy rules and pods, with served
//! and lost requests.

use crate::api::gateway::HTTP_ROUTE;
use crate::api::service::Endpoint;
use crate::api::well_known_constants::NS_KUBE_SYSTEM;
use crate::api::{Kind, Object, ObjectKey, Service, Str};
use crate::cluster::ActorRole;
use crate::dashboard::page_model::{Block, Page, PageRow, Role, SizeTier, Table, Target, Text};
use crate::dashboard::view_context::ViewContext;
use crate::kernel::{ActorState, OrderedSet};
use crate::narration::client_names::client_name;
use crate::narration::fact_sentence::loss_reason_text;
use crate::narration::number_format;
use crate::observe::{RequestCounts, loss_reason_name};
use crate::ui_texts::Key as _;
use crate::ui_texts::dashboard::views::headlines::TrafficHeadline;
use crate::ui_texts::dashboard::views::net as words;
use crate::ui_texts::dashboard::views::net::NetworkViewText;
use crate::ui_texts::dashboard::views::objects::ObjectViewText;
use crate::ui_texts::verdict::VerdictText;
use crate::wire::node_machine_messages::ServiceRules;

use super::shared_helpers::{
    display_key, format_percent, linked_row, number_text, numeric_column, text_column,
};
use super::{View, traffic_state};

/// The maximum number of Services whose endpoints and rules are all shown. If there are more, only the
/// Service that the user opens is expanded.
const EXPANDED_SERVICES_MAX: usize = 4;
/// Above this node count, nodes with up-to-date rules are counted instead of listed.
const NODES_MAX: usize = 12;
/// The maximum number of Services in the table. Use the filter to find others.
const ROWS_MAX: usize = 200;
/// The maximum number of (Service, node) pairs whose rules are checked for the table. Further Services are
/// checked when opened.
const PAIRS_MAX: usize = 10_000;
const NO_VALUE: &str = "-";

pub(super) const VIEW: View = View::new("net", Some('7'), (words::NAME, words::HINT), build_page)
    .with_detail_page(detail_page)
    .with_headline(traffic_state::headline);

/// Shows a Service's endpoints, rules and DNS records, or the path of a client's requests.
fn detail_page(cx: &ViewContext<'_>, target: &Target) -> Option<Page> {
    if let Target::Named(client) = target {
        return super::details::request_details::client_page(cx, client);
    }
    let Target::Object(Kind::Service, key) = target else { return None };
    let mut blocks = vec![service_table(cx, Some(key))];
    blocks.extend(service_blocks(cx, key));
    blocks.extend(super::details::request_details::dns_record_blocks(cx, key));
    let title = Text::new(Role::Strong, format!("service/{}", display_key(key)));
    Some(Page { title, blocks })
}

fn build_page(cx: &ViewContext<'_>) -> Page {
    let keys: Vec<ObjectKey> = cx
        .seen
        .model
        .of::<Service>()
        .filter(|service| !is_system_service(service))
        .map(|service| service.metadata.key())
        .collect();
    let mut blocks: Vec<Block> = super::details::request_details::current_request_diagram(cx)
        .map(Block::Diagram)
        .into_iter()
        .collect();
    if cx.run.sim().world().assumes_dns() {
        blocks.push(Block::Prose(vec![Text::new(
            Role::Warning,
            VerdictText::DnsAssumed.text(cx.lang),
        )]));
    }
    if shows_client_paths(cx) {
        blocks.extend([
            client_table(cx),
            heading_block(TrafficHeadline::Services.text(cx.lang)),
            service_table(cx, None),
        ]);
    } else {
        blocks.extend([
            service_table(cx, None),
            heading_block(NetworkViewText::Requests.text(cx.lang)),
            client_table(cx),
        ]);
    }
    if !cx.seen.metrics.requests_by_route.is_empty() {
        blocks.extend([heading_block(ingress_heading(cx)), ingress_table(cx)]);
    }
    if keys.len() <= EXPANDED_SERVICES_MAX {
        let matches_filter = |key: &&ObjectKey| cx.filter.lets_through(&display_key(key));
        blocks.extend(keys.iter().filter(matches_filter).flat_map(|key| service_blocks(cx, key)));
    } else {
        let hint = Text::new(Role::Faint, NetworkViewText::OpenOne.text(cx.lang));
        blocks.push(Block::Prose(vec![hint]));
    }
    Page { title: Text::default(), blocks }
}

fn heading_block(text: impl Into<String>) -> Block {
    Block::Heading(Text::new(Role::Title, text))
}

/// Builds a table of all Services, or of just `only`.
fn service_table(cx: &ViewContext<'_>, only: Option<&ObjectKey>) -> Block {
    let tr = |key: NetworkViewText| key.text(cx.lang);
    let columns = vec![
        text_column(tr(NetworkViewText::Service), SizeTier::Small, 10, 1),
        text_column("ClusterIP", SizeTier::Small, 14, 0),
        numeric_column(tr(NetworkViewText::ReadyEnds), SizeTier::Small, 6),
        text_column(tr(NetworkViewText::Rules), SizeTier::Small, 10, 0),
        numeric_column(tr(NetworkViewText::Won), SizeTier::Normal, 6),
        numeric_column(tr(NetworkViewText::Lost), SizeTier::Small, 6),
    ];
    let services = cx.seen.model.of::<Service>().filter(|service| {
        let key = service.metadata.key();
        only.is_none_or(|only| *only == key) && cx.filter.lets_through(&display_key(&key))
    });
    // List user Services before system Services.
    let (system, user): (Vec<_>, Vec<_>) = services.partition(|service| is_system_service(service));
    let omitted = (user.len() + system.len()).saturating_sub(ROWS_MAX);
    let checked_max = (PAIRS_MAX / cx.seen.model.count(Kind::Node).max(1)).max(1);
    let rows = user.into_iter().chain(system).take(ROWS_MAX).enumerate();
    let rows = rows.map(|(index, service)| service_row(cx, service, index < checked_max));
    let mut rows: Vec<PageRow> = rows.collect();
    if omitted > 0 {
        let text = ObjectViewText::More.fill(cx.lang, &[("count", omitted.to_string())]);
        rows.push(PageRow { target: None, cells: vec![Text::new(Role::Faint, text)], now: false });
    }
    Block::Table(Table { columns, rows, empty: tr(NetworkViewText::NoServices).to_owned() })
}

fn is_system_service(service: &Service) -> bool {
    service.metadata.namespace == NS_KUBE_SYSTEM || is_api_service(service)
}

fn is_api_service(service: &Service) -> bool {
    service.metadata.namespace == "default" && service.metadata.name == "kubernetes"
}

/// Summarizes how many nodes have up-to-date rules for a Service.
fn rule_sync_summary(cx: &ViewContext<'_>, service: &ObjectKey) -> Text {
    let states: Vec<(Str, ProxyRuleState)> = rule_states_by_node(cx, service);
    let fresh =
        states.iter().filter(|(_, rules)| matches!(rules, ProxyRuleState::Fresh(_))).count();
    let stale = states.iter().filter(|(_, rules)| rules.is_out_of_sync()).count();
    let args = [("fresh", fresh.to_string()), ("stale", stale.to_string())];
    let (role, key) = if stale == 0 {
        (Role::Good, NetworkViewText::AllFresh)
    } else {
        (Role::Warning, NetworkViewText::Cells)
    };
    Text::state(role, key.fill(cx.lang, &args), cx.ascii)
}

fn service_row(cx: &ViewContext<'_>, service: &Service, checks_rules: bool) -> PageRow {
    let key = service.metadata.key();
    let endpoints = service_endpoints(cx, &key);
    let ready = endpoints.iter().filter(|endpoint| endpoint.conditions.ready).count();
    let role = if ready == 0 { Role::Bad } else { Role::Plain };
    let rules = if !cx.has_proxy_rules(&key) {
        Text::new(Role::Faint, NO_VALUE)
    } else if checks_rules {
        rule_sync_summary(cx, &key)
    } else {
        Text::new(Role::Faint, NetworkViewText::WhenOpened.text(cx.lang))
    };
    let counts = cx.seen.metrics.requests.get(&key);
    let lost = counts.map(RequestCounts::lost);
    let lost_role = if lost > Some(0) { Role::Bad } else { Role::Plain };
    let cells = vec![
        Text::new(Role::Strong, display_key(&key)),
        Text::plain(service.spec.cluster_ip.as_str()),
        Text::new(role, format!("{ready}/{}", endpoints.len())),
        rules,
        count_cell(cx, Role::Plain, counts.map(|counts| counts.served)),
        count_cell(cx, lost_role, lost),
    ];
    linked_row(Target::Object(Kind::Service, key), cells)
}

/// Requests are counted only at the Service that a client calls, so the Services behind it have no count.
fn count_cell(cx: &ViewContext<'_>, role: Role, count: Option<u64>) -> Text {
    let text = |count| Text::new(role, number_format::format_count(cx.lang, count));
    count.map_or_else(|| Text::new(Role::Faint, NO_VALUE), text)
}

/// Whether the client table is shown first and includes request paths. This happens when there are several
/// clients, because the diagram cannot show them all.
fn shows_client_paths(cx: &ViewContext<'_>) -> bool {
    let mut paths =
        cx.seen.metrics.clients.keys().filter_map(|name| cx.seen.request_paths.of(name));
    paths.nth(1).is_some()
}

/// Builds a table of request counts and loss reasons per client.
fn client_table(cx: &ViewContext<'_>) -> Block {
    let tr = |key: NetworkViewText| key.text(cx.lang);
    let has_paths = shows_client_paths(cx);
    let mut columns = vec![
        text_column(tr(NetworkViewText::Client), SizeTier::Small, 12, 0),
        numeric_column(tr(NetworkViewText::Won), SizeTier::Small, 6),
        numeric_column(tr(NetworkViewText::Lost), SizeTier::Small, 6),
        numeric_column(tr(NetworkViewText::Share), SizeTier::Normal, 8),
        text_column(tr(NetworkViewText::Why), SizeTier::Small, 16, 1),
    ];
    if has_paths {
        columns.iter_mut().skip(3).for_each(|column| column.from = SizeTier::Wide);
        columns.insert(1, text_column(TrafficHeadline::Now.text(cx.lang), SizeTier::Small, 16, 0));
    }
    let clients = cx.seen.metrics.clients.iter();
    let rows = clients.map(|(name, counts)| {
        let target = Some(Target::Named(name.to_string()));
        let lost_role = if counts.lost() == 0 { Role::Plain } else { Role::Bad };
        let share = format_percent(cx.lang, counts.availability());
        let mut cells = vec![
            Text::new(Role::Strong, client_name(cx.lang, name)),
            Text::plain(number_format::format_count(cx.lang, counts.served)),
            Text::new(lost_role, number_format::format_count(cx.lang, counts.lost())),
            Text::plain(share),
            Text::plain(format_loss_reasons(cx, counts)),
        ];
        if has_paths {
            let stopped = || Text::new(Role::Faint, TrafficHeadline::Stopped.text(cx.lang));
            cells.insert(
                1,
                traffic_state::current_request(cx, name)
                    .map_or_else(stopped, traffic_state::format_path),
            );
        }
        PageRow { target, cells, now: false }
    });
    Block::Table(Table {
        columns,
        rows: rows.collect(),
        empty: tr(NetworkViewText::NoRequests).to_owned(),
    })
}

/// Returns a heading that lists the APIs (Ingress, Gateway API) that routed external requests to Services.
fn ingress_heading(cx: &ViewContext<'_>) -> &'static str {
    let mut kinds = cx.seen.metrics.requests_by_route.keys().map(|(_, (kind, _), _)| *kind);
    if kinds.any(|kind| kind == HTTP_ROUTE) { "Ingress, Gateway API" } else { "Ingress" }
}

/// Builds a table of ingress routes: host and path, Ingress or route, and Service. Pods are listed under
/// their Service.
fn ingress_table(cx: &ViewContext<'_>) -> Block {
    let tr = |key: NetworkViewText| key.text(cx.lang);
    let columns = vec![
        text_column(tr(NetworkViewText::Address), SizeTier::Small, 16, 1),
        text_column(ingress_heading(cx), SizeTier::Normal, 10, 0),
        text_column(tr(NetworkViewText::Service), SizeTier::Small, 12, 0),
        numeric_column(tr(NetworkViewText::Won), SizeTier::Small, 6),
        numeric_column(tr(NetworkViewText::Lost), SizeTier::Small, 6),
    ];
    let rows =
        cx.seen.metrics.requests_by_route.iter().map(|((rule, (_, route), service), counts)| {
            let lost_role = if counts.lost() == 0 { Role::Plain } else { Role::Bad };
            let rule =
                if rule.is_empty() { tr(NetworkViewText::EveryOther) } else { rule.as_str() };
            let cells = vec![
                Text::new(Role::Strong, rule),
                Text::plain(display_key(route)),
                Text::plain(display_key(service)),
                Text::plain(number_format::format_count(cx.lang, counts.served)),
                Text::new(lost_role, number_format::format_count(cx.lang, counts.lost())),
            ];
            linked_row(Target::Object(Kind::Service, service.clone()), cells)
        });
    Block::Table(Table { columns, rows: rows.collect(), empty: String::new() })
}

/// Formats the number of lost requests for each reason, as a list of `reason: count` entries.
fn format_loss_reasons(cx: &ViewContext<'_>, counts: &RequestCounts) -> String {
    let parts = counts.lost.iter().map(|(reason, count)| {
        format!(
            "{}: {}",
            loss_reason_text(loss_reason_name(*reason), cx.lang),
            number_format::format_count(cx.lang, *count)
        )
    });
    parts.collect::<Vec<_>>().join(", ")
}

/// Shows a Service's endpoints and each node's proxy rules.
fn service_blocks(cx: &ViewContext<'_>, key: &ObjectKey) -> Vec<Block> {
    let args = [("service", display_key(key))];
    let mut blocks = vec![
        heading_block(NetworkViewText::Endpoints.fill(cx.lang, &args)),
        endpoint_table(cx, key),
    ];
    if cx.has_proxy_rules(key) {
        let heading = heading_block(NetworkViewText::RulesOf.fill(cx.lang, &args));
        blocks.extend([heading, rules_table(cx, key)]);
    }
    blocks
}

fn service_endpoints<'a>(cx: &ViewContext<'a>, service: &ObjectKey) -> Vec<&'a Endpoint> {
    cx.seen.model.slices_of(service).into_iter().flat_map(|slice| &slice.endpoints).collect()
}

fn endpoint_pod(endpoint: &Endpoint) -> Option<ObjectKey> {
    endpoint.target_ref.as_ref().map(|pod| pod.key())
}

fn endpoint_table(cx: &ViewContext<'_>, service: &ObjectKey) -> Block {
    let tr = |key: NetworkViewText| key.text(cx.lang);
    let columns = vec![
        text_column(tr(NetworkViewText::Pod), SizeTier::Small, 16, 1),
        text_column(tr(NetworkViewText::Address), SizeTier::Normal, 12, 0),
        text_column(tr(NetworkViewText::Node), SizeTier::Small, 6, 0),
        text_column(tr(NetworkViewText::State), SizeTier::Small, 12, 0),
        numeric_column(tr(NetworkViewText::Won), SizeTier::Normal, 6),
    ];
    let served = cx.seen.metrics.served_by.get(service);
    let rows = service_endpoints(cx, service).into_iter().map(|endpoint| {
        let conditions = endpoint.conditions;
        let mut labels = Vec::new();
        labels.extend(conditions.ready.then_some("ready"));
        labels.extend((conditions.serving && !conditions.ready).then_some("serving"));
        labels.extend(conditions.terminating.then_some("terminating"));
        let (role, label) = match labels.as_slice() {
            [] => (Role::Bad, "not ready".to_owned()),
            _ if conditions.terminating => (Role::Starting, labels.join(", ")),
            _ => (Role::Good, labels.join(", ")),
        };
        let pod = endpoint_pod(endpoint);
        let count = served.zip(pod.as_ref());
        let count = count.map(|(served, pod)| served.get(&pod.name).copied().unwrap_or_default());
        let cells = vec![
            Text::plain(pod.as_ref().map(display_key).unwrap_or_default()),
            Text::plain(endpoint.addresses.first().map(Str::as_str).unwrap_or_default()),
            Text::plain(endpoint.node_name.as_str()),
            Text::state(role, label, cx.ascii),
            count_cell(cx, Role::Plain, count),
        ];
        PageRow { target: pod.map(|pod| Target::Object(Kind::Pod, pod)), cells, now: false }
    });
    Block::Table(Table {
        columns,
        rows: rows.collect(),
        empty: tr(NetworkViewText::NoEndpoints).to_owned(),
    })
}

/// The state of a node's proxy rules for one Service, compared with the ready pods.
#[derive(Clone)]
enum ProxyRuleState {
    /// The rules route to exactly the ready pods.
    Fresh(usize),
    /// The rules still route to unready pods. Holds those pods and the number of ready pods in the rules.
    Stale(Vec<ObjectKey>, usize),
    /// The rules omit some ready pods.
    Behind(usize, usize),
    /// The node has no rules for the Service.
    None,
    /// The machine is powered off.
    Off,
}

impl ProxyRuleState {
    fn is_out_of_sync(&self) -> bool {
        match self {
            ProxyRuleState::Stale(..) | ProxyRuleState::Behind(..) => true,
            ProxyRuleState::Fresh(_) | ProxyRuleState::None | ProxyRuleState::Off => false,
        }
    }
}

/// The pods that the rules route to: the ready ones or, if there are none, the terminating ones that are
/// still serving.
fn backend_pods(rules: &ServiceRules) -> Vec<ObjectKey> {
    let all_endpoints = || rules.slices.iter().flat_map(|slice| &slice.endpoints);
    let ready: Vec<ObjectKey> = all_endpoints()
        .filter(|endpoint| endpoint.conditions.ready)
        .filter_map(endpoint_pod)
        .collect();
    if !ready.is_empty() {
        return ready;
    }
    let terminating = all_endpoints()
        .filter(|endpoint| endpoint.conditions.serving && endpoint.conditions.terminating);
    terminating.filter_map(endpoint_pod).collect()
}

fn rule_states_by_node(cx: &ViewContext<'_>, service: &ObjectKey) -> Vec<(Str, ProxyRuleState)> {
    let model = &cx.seen.model;
    let ready: OrderedSet<ObjectKey> = service_endpoints(cx, service)
        .into_iter()
        .filter(|endpoint| endpoint.conditions.ready)
        .filter_map(endpoint_pod)
        .collect();
    let sim = cx.run.sim();
    // Nodes that received the same updates share their rules, so check those only once.
    let mut last: Option<(&ServiceRules, ProxyRuleState)> = None;
    let state_on = |node: &ObjectKey| {
        let node = &node.name;
        let host_state = sim.world().runtime_of(node).map(|slot| sim.state(slot));
        let state = match (sim.world().rules_on(node, service), &last) {
            _ if host_state == Some(ActorState::Crashed) => ProxyRuleState::Off,
            (None, _) => ProxyRuleState::None,
            (Some(rules), Some((previous, state))) if std::ptr::eq(rules, *previous) => {
                state.clone()
            }
            (Some(rules), _) => {
                last.insert((rules, classify_proxy_rules(cx, rules, &ready))).1.clone()
            }
        };
        (node.clone(), state)
    };
    model.keys(Kind::Node).map(state_on).collect()
}

/// Compares proxy rules with the ready pods.
fn classify_proxy_rules(
    cx: &ViewContext<'_>,
    rules: &ServiceRules,
    ready: &OrderedSet<ObjectKey>,
) -> ProxyRuleState {
    let backends = backend_pods(rules);
    let is_ready = |pod: &ObjectKey| match cx.seen.model.get(Kind::Pod, pod) {
        Some(Object::Pod(pod)) => pod.is_ready(),
        Some(_) | None => false,
    };
    let stale: Vec<ObjectKey> = backends.iter().filter(|pod| !is_ready(pod)).cloned().collect();
    // For addresses without a pod, such as the API servers', trust the slice's ready condition.
    let endpoints = rules.slices.iter().flat_map(|slice| &slice.endpoints);
    let others = endpoints
        .filter(|endpoint| endpoint.conditions.ready && endpoint_pod(endpoint).is_none())
        .count();
    let good = backends.len() - stale.len() + others;
    let missing = ready.iter().filter(|pod| !backends.contains(pod)).count();
    match (stale.is_empty(), missing) {
        (false, _) => ProxyRuleState::Stale(stale, good),
        (true, 0) => ProxyRuleState::Fresh(good),
        (true, missing) => ProxyRuleState::Behind(good, missing),
    }
}

fn rules_table(cx: &ViewContext<'_>, service: &ObjectKey) -> Block {
    let tr = |key: NetworkViewText| key.text(cx.lang);
    let columns = vec![
        text_column(tr(NetworkViewText::Node), SizeTier::Small, 8, 0),
        text_column(tr(NetworkViewText::State), SizeTier::Small, 12, 0),
        text_column(tr(NetworkViewText::LeadsTo), SizeTier::Small, 16, 1),
    ];
    let nodes = rule_states_by_node(cx, service);
    let many = nodes.len() > NODES_MAX;
    let listed =
        nodes.iter().filter(|(_, rules)| !many || !matches!(rules, ProxyRuleState::Fresh(_)));
    let mut rows: Vec<PageRow> = listed.map(|(node, rules)| rules_row(cx, node, rules)).collect();
    if nodes.len() > rows.len() {
        let args = [("count", (nodes.len() - rows.len()).to_string())];
        let text = Text::new(Role::Faint, NetworkViewText::More.fill(cx.lang, &args));
        rows.push(PageRow { target: None, cells: vec![text], now: false });
    }
    Block::Table(Table { columns, rows, empty: String::new() })
}

fn rules_row(cx: &ViewContext<'_>, node: &Str, rules: &ProxyRuleState) -> PageRow {
    let (role, key) = match rules {
        ProxyRuleState::Fresh(_) => (Role::Good, NetworkViewText::Fresh),
        ProxyRuleState::Stale(..) => (Role::Warning, NetworkViewText::Stale),
        ProxyRuleState::Behind(..) => (Role::Starting, NetworkViewText::Behind),
        ProxyRuleState::None => (Role::Waiting, NetworkViewText::None),
        ProxyRuleState::Off => (Role::Bad, NetworkViewText::Off),
    };
    let backends = match rules {
        ProxyRuleState::Fresh(good) => number_text(good),
        ProxyRuleState::Behind(good, missing) => Text::plain(format!("{good}/{}", good + missing)),
        ProxyRuleState::Stale(stale, good) => stale.iter().fold(number_text(good), |text, pod| {
            let text = text.and(Role::Plain, " + ");
            text.and(
                Role::Warning,
                NetworkViewText::StaleEnd.fill(cx.lang, &[("pod", display_key(pod))]),
            )
        }),
        ProxyRuleState::None | ProxyRuleState::Off => Text::default(),
    };
    let proxy = cx.seen.directory.machine(node).and_then(|machine| {
        let is_proxy = |slot: &&crate::kernel::Slot| {
            matches!(cx.seen.directory.role(**slot), Some(ActorRole::Proxy(_)))
        };
        machine.slots.iter().find(is_proxy).copied()
    });
    let target = proxy.map(Target::Process);
    let cells =
        vec![Text::plain(node.as_str()), Text::state(role, key.text(cx.lang), cx.ascii), backends];
    PageRow { target, cells, now: false }
}
