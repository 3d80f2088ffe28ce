//! The flow diagram of a client request: DNS name or entry point, proxy rule, pod and response,
//! with the link that failed.

use crate::api::Kind;
use crate::dashboard::flow_diagram_model::{FlowDiagram, FlowStage, StageOutcome};
use crate::dashboard::page_model::{Role, Text};
use crate::dashboard::view_context::ViewContext;
use crate::kernel::Span;
use crate::narration::client_names::client_name;
use crate::narration::fact_sentence::loss_reason_text;
use crate::narration::number_format;
use crate::observe::{ClientRequestPaths, RequestPath, loss_reason_name};
use crate::ui_texts::dashboard::views::api_requests::RequestViewText;
use crate::ui_texts::dashboard::views::flow_diagrams::RequestFlowText;
use crate::ui_texts::dashboard::views::headlines::TrafficHeadline;
use crate::ui_texts::network::RequestPathText;
use crate::ui_texts::{Key as _, Lang};
use crate::wire::dns::DnsAnswer;
use crate::wire::node_machine_messages::EntryPoint;
use crate::wire::observer_notes::RequestLossReason;
use crate::wire::request_hop::ConnectionHop;

use crate::views::shared_helpers::status_line;
use crate::views::traffic_state;

/// How long a lost request stays on screen despite later successes. Otherwise a client that loses every third
/// request would usually look healthy.
const LOSS_DISPLAY_DURATION: Span = Span::secs(5);

/// A stage at which a request can fail.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum ClientRequestStage {
    Entry,
    Name,
    Rule,
    Policy,
    Pod,
}

/// A recent lost request, or else the client's last successful one.
pub(crate) fn select_displayed_request<'w>(
    cx: &ViewContext<'_>,
    traces: &'w ClientRequestPaths,
) -> Option<&'w RequestPath> {
    let is_recent = |lost: &&RequestPath| {
        let is_last = traces.served.as_ref().is_none_or(|served| served.at <= lost.at);
        is_last || cx.run.now().since(lost.at) <= LOSS_DISPLAY_DURATION
    };
    traces.lost.as_deref().filter(is_recent).or(traces.served.as_deref())
}

/// Whether a DNS lookup was sent and never answered.
fn is_awaiting_dns(hop: &ConnectionHop) -> bool {
    hop.lookup.as_ref().is_some_and(|lookup| matches!(lookup.answer, DnsAnswer::Awaited))
}

fn failed_stage(trace: &RequestPath) -> Option<ClientRequestStage> {
    let last = trace.hops.last();
    Some(match trace.end.lost? {
        RequestLossReason::NoName | RequestLossReason::NoDns | RequestLossReason::Leaves => {
            ClientRequestStage::Name
        }
        RequestLossReason::Closed | RequestLossReason::Pending => ClientRequestStage::Entry,
        RequestLossReason::NoEndpoint
        | RequestLossReason::NoRule
        | RequestLossReason::Unavailable
        | RequestLossReason::BadBackend => ClientRequestStage::Rule,
        RequestLossReason::ErrorStatus(_) => ClientRequestStage::Pod,
        RequestLossReason::TimedOut | RequestLossReason::Refused => match last {
            _ if trace.end.barred.is_some() => ClientRequestStage::Policy,
            Some(hop) if is_awaiting_dns(hop) => ClientRequestStage::Name,
            Some(hop) if hop.choice.is_some() => ClientRequestStage::Pod,
            Some(_) => ClientRequestStage::Rule,
            None if trace.end.pod.is_some() => ClientRequestStage::Pod,
            None => ClientRequestStage::Entry,
        },
    })
}

/// Whether the request was, or should have been, routed by an ingress controller.
fn uses_ingress(trace: &RequestPath) -> bool {
    use RequestLossReason::{BadBackend, NoRule, Unavailable};
    trace.end.led.is_some() || matches!(trace.end.lost, Some(NoRule | Unavailable | BadBackend))
}

/// Shows each stage of a request, or each Service if it passed through several.
pub(crate) fn request_diagram(cx: &ViewContext<'_>, trace: &RequestPath) -> FlowDiagram {
    let (lang, end) = (cx.lang, &trace.end);
    let client = FlowStage::new(
        RequestFlowText::Client.text(lang),
        StageOutcome::Plain,
        client_name(lang, &end.client),
    );
    let mut stations = vec![client.and(&number_format::format_timestamp(lang, trace.at))];
    // A DNS or network policy failure is not caused by any Service, so show the individual stages of the
    // request.
    let is_of_service = matches!(
        failed_stage(trace),
        None | Some(ClientRequestStage::Rule | ClientRequestStage::Pod)
    ) || has_no_ready_pods(cx, trace);
    if is_of_service && !uses_ingress(trace) && traffic_state::visited_services(trace).len() > 1 {
        stations.extend(service_stages(cx, trace));
    } else {
        stations.extend(last_hop_stages(cx, trace));
    }
    let answer = RequestPathText::Answer.text(lang);
    stations.push(match failed_stage(trace) {
        Some(_) => {
            FlowStage::new(answer, StageOutcome::Unreached, RequestFlowText::NotCome.text(lang))
        }
        None => FlowStage::new(
            answer,
            StageOutcome::Passes,
            &number_format::format_span(lang, end.took),
        ),
    });
    FlowDiagram { target: None, says: summarize_request(cx, trace), stations }
}

/// Builds one diagram box for each Service that the request passed through.
fn service_stages(cx: &ViewContext<'_>, trace: &RequestPath) -> Vec<FlowStage> {
    let (lang, services) = (cx.lang, traffic_state::visited_services(trace));
    let stations = services.iter().enumerate().map(|(index, service)| {
        let Some(stage) = failed_stage(trace).filter(|_| index + 1 == services.len()) else {
            let hop = trace.hops.iter().find(|hop| hop.called == **service);
            let node = hop.and_then(|hop| hop.choice.as_ref()).map_or("", |choice| &choice.node);
            return FlowStage::new(
                &service.name,
                StageOutcome::Passes,
                RequestFlowText::Reached.text(lang),
            )
            .and(node);
        };
        match has_no_ready_pods(cx, trace) {
            true => FlowStage::new(
                &service.name,
                StageOutcome::Stops,
                TrafficHeadline::NoPod.text(lang),
            ),
            false => build_failed_stage(trace, (stage, &service.name), lang),
        }
    });
    stations.collect()
}

/// Whether a request failed because its Service has no ready pod. For a headless Service, the missing DNS
/// record is only a symptom of that.
fn has_no_ready_pods(cx: &ViewContext<'_>, trace: &RequestPath) -> bool {
    let (model, service) = (&cx.seen.model, trace.end.told_of());
    matches!(trace.end.lost, Some(RequestLossReason::NoName | RequestLossReason::NoEndpoint))
        && !model.slices_of(service).is_empty()
        && model.get(Kind::Service, service).is_some()
        && model.ready_endpoints(service) == 0
}

/// Builds the diagram stages for the request's last hop, starting with the Service that made the call.
fn last_hop_stages(cx: &ViewContext<'_>, trace: &RequestPath) -> Vec<FlowStage> {
    let lang = cx.lang;
    let mut stations = Vec::new();
    let before = trace
        .hops
        .iter()
        .rev()
        .nth(1)
        .filter(|_| trace.hops.len() > 1 + usize::from(uses_ingress(trace)));
    if let Some(hop) = before {
        stations.push(FlowStage::new(
            RequestFlowText::Via.text(lang),
            StageOutcome::Passes,
            &hop.called.name,
        ));
    }
    let entry = if uses_ingress(trace) && before.is_none() {
        trace.hops.first()
    } else {
        trace.hops.last()
    };
    let (entry, failed) = (entry.map(AsRef::as_ref), failed_stage(trace));
    let unreached = |name: &str| {
        FlowStage::new(name, StageOutcome::Unreached, RequestViewText::NotReached.text(lang))
    };
    let mut has_ended = false;
    for stage in expected_stages(cx, entry, failed) {
        let name = stage_name(cx, stage, uses_ingress(trace) && before.is_none());
        stations.push(match failed {
            _ if has_ended => unreached(name),
            Some(at) if at == stage => build_failed_stage(trace, (stage, name), lang),
            Some(_) | None => build_passed_stage(cx, (trace, entry), (stage, name)),
        });
        has_ended |= failed == Some(stage);
    }
    stations
}

/// The stages that apply to a request, in order.
fn expected_stages(
    cx: &ViewContext<'_>,
    entry: Option<&ConnectionHop>,
    failed: Option<ClientRequestStage>,
) -> Vec<ClientRequestStage> {
    let applies = |stage: &ClientRequestStage| match stage {
        _ if failed == Some(*stage) => true,
        ClientRequestStage::Name => entry.is_some_and(|hop| hop.lookup.is_some()),
        ClientRequestStage::Entry => {
            entry.is_some_and(|hop| hop.lookup.is_none() && hop.door != EntryPoint::Inside)
        }
        // Without Kubernetes an address maps directly to a container.
        ClientRequestStage::Rule => cx.run.plan().manual_deployment.is_none(),
        ClientRequestStage::Policy => false,
        ClientRequestStage::Pod => true,
    };
    // A policy can drop the DNS query itself.
    let order = match entry.is_some_and(is_awaiting_dns) {
        true => [
            ClientRequestStage::Policy,
            ClientRequestStage::Name,
            ClientRequestStage::Entry,
            ClientRequestStage::Rule,
            ClientRequestStage::Pod,
        ],
        false => [
            ClientRequestStage::Name,
            ClientRequestStage::Entry,
            ClientRequestStage::Rule,
            ClientRequestStage::Policy,
            ClientRequestStage::Pod,
        ],
    };
    order.into_iter().filter(applies).collect()
}

fn stage_name(cx: &ViewContext<'_>, stage: ClientRequestStage, via_ingress: bool) -> &'static str {
    let is_manual = cx.run.plan().manual_deployment.is_some();
    match stage {
        ClientRequestStage::Name if is_manual => RequestPathText::Name.text(cx.lang),
        ClientRequestStage::Name => "DNS",
        ClientRequestStage::Entry => RequestPathText::Door.text(cx.lang),
        ClientRequestStage::Rule if via_ingress => RequestFlowText::Router.text(cx.lang),
        ClientRequestStage::Rule => RequestPathText::Rule.text(cx.lang),
        ClientRequestStage::Policy => RequestPathText::Policy.text(cx.lang),
        ClientRequestStage::Pod if is_manual => RequestFlowText::Container.text(cx.lang),
        ClientRequestStage::Pod => RequestPathText::Pod.text(cx.lang),
    }
}

/// The pod that a request was sent to, and its node.
fn target_pod(trace: &RequestPath) -> (&str, &str) {
    match trace.hops.last().and_then(|hop| hop.choice.as_ref()) {
        Some(choice) => (&choice.target.pod.name, &choice.node),
        None => (trace.end.pod.as_ref().map_or("", |pod| &pod.name), ""),
    }
}

fn build_passed_stage(
    cx: &ViewContext<'_>,
    (trace, entry): (&RequestPath, Option<&ConnectionHop>),
    (stage, name): (ClientRequestStage, &str),
) -> FlowStage {
    let lang = cx.lang;
    let station = |word: &str| FlowStage::new(name, StageOutcome::Passes, word);
    match stage {
        ClientRequestStage::Name => {
            let is_cached =
                entry.and_then(|hop| hop.lookup.as_ref()).is_some_and(|lookup| lookup.is_cached);
            let word = if is_cached { RequestFlowText::Cached } else { RequestFlowText::Found };
            station(word.text(lang)).and(entry.map_or("", |hop| &hop.called.name))
        }
        ClientRequestStage::Entry | ClientRequestStage::Policy => {
            station(RequestFlowText::Open.text(lang)).and(entry.map_or("", |hop| &hop.node))
        }
        ClientRequestStage::Rule => {
            let last = trace.hops.last();
            let candidates =
                last.and_then(|hop| hop.choice.as_ref()).map_or(1, |choice| choice.among);
            let rule = trace.end.led.as_ref().map(|route| route.rule.as_str());
            let rule = rule.or(last.map(|hop| hop.called.name.as_str())).unwrap_or_default();
            station(&RequestFlowText::Among.fill(lang, &[("count", candidates.to_string())]))
                .and(rule)
        }
        ClientRequestStage::Pod => station(RequestFlowText::Reached.text(lang))
            .and(target_pod(trace).0)
            .and(target_pod(trace).1),
    }
}

fn build_failed_stage(
    trace: &RequestPath,
    (stage, name): (ClientRequestStage, &str),
    lang: Lang,
) -> FlowStage {
    let end = &trace.end;
    let status;
    let word = match end.lost {
        _ if stage == ClientRequestStage::Policy => RequestFlowText::Dropped.text(lang),
        Some(RequestLossReason::NoName) => RequestFlowText::NoName.text(lang),
        Some(RequestLossReason::Leaves) => RequestFlowText::Outward.text(lang),
        Some(RequestLossReason::Closed) => RequestFlowText::Shut.text(lang),
        Some(RequestLossReason::Pending) => RequestFlowText::NoAddress.text(lang),
        Some(RequestLossReason::NoEndpoint) => RequestFlowText::NoEnd.text(lang),
        Some(RequestLossReason::ErrorStatus(code)) => {
            status = code.to_string();
            &status
        }
        Some(RequestLossReason::NoRule) => "404",
        Some(RequestLossReason::BadBackend) => "500",
        Some(RequestLossReason::Unavailable) => "503",
        Some(RequestLossReason::Refused) => RequestFlowText::Refuses.text(lang),
        Some(RequestLossReason::TimedOut | RequestLossReason::NoDns) | None => {
            RequestFlowText::Silent.text(lang)
        }
    };
    let station = FlowStage::new(name, StageOutcome::Stops, word);
    match stage {
        ClientRequestStage::Pod => station.and(target_pod(trace).0).and(target_pod(trace).1),
        ClientRequestStage::Policy => station.and(blocking_policy_name(trace)),
        ClientRequestStage::Entry | ClientRequestStage::Name | ClientRequestStage::Rule => {
            station.and(&end.told_of().name)
        }
    }
}

fn blocking_policy_name(trace: &RequestPath) -> &str {
    trace.end.barred.as_ref().map_or("", |denial| &denial.policy.name)
}

pub(crate) fn summarize_request(cx: &ViewContext<'_>, trace: &RequestPath) -> Text {
    let (lang, end) = (cx.lang, &trace.end);
    if end.beyond.is_some() && has_no_ready_pods(cx, trace) {
        let args = [("service", end.told_of().name.as_str())];
        return status_line(cx, Role::Bad, &TrafficHeadline::NoEndpoint.fill(lang, &args));
    }
    let (role, key) = match failed_stage(trace) {
        None => (Role::Good, RequestFlowText::SaysServed),
        Some(ClientRequestStage::Name) => (Role::Bad, RequestFlowText::SaysName),
        Some(ClientRequestStage::Entry) => (Role::Bad, RequestFlowText::SaysDoor),
        Some(ClientRequestStage::Rule) => (Role::Bad, RequestFlowText::SaysRule),
        Some(ClientRequestStage::Policy) => (Role::Bad, RequestFlowText::SaysPolicy),
        Some(ClientRequestStage::Pod) => (Role::Bad, RequestFlowText::SaysPod),
    };
    let reason = end.lost.map_or("", |reason| loss_reason_text(loss_reason_name(reason), lang));
    let duration = number_format::format_span(lang, end.took);
    let args = [
        ("why", reason),
        ("took", &duration),
        ("pod", target_pod(trace).0),
        ("policy", blocking_policy_name(trace)),
    ];
    status_line(cx, role, &key.fill(lang, &args))
}
