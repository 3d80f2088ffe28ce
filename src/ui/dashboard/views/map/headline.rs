//! The headline of the map: the most severe finding of the diagnosis, and its impact on clients.
//!
//! Invariant: the headline reports a healthy cluster only if the diagnosis has no findings.

use crate::dashboard::picture::{
    ClusterPicture, ElementState, Headline, Layer, LayerKind, NodeView, PodDisplayState,
};
use crate::dashboard::view_context::ViewContext;
use crate::dashboard::views::other_problems::other_problems;
use crate::narration::explanation::{Condition, Finding, MachineFault, flatten};
use crate::ui_texts::dashboard::views::cluster_picture::PictureHeadline;
use crate::ui_texts::dashboard::views::map_layers::LayerHeadline;
use crate::ui_texts::{Key as _, Lang};

use super::captions::{HeadlineText, describe_finding, describe_recent_losses};
use super::custom_resources::{describe_missing_operator, is_about_custom_resource};
use super::disruptions::{describe_graceful_stop, describe_latest_disruption};

/// The finding that the headline reports, and from which the "why?" command starts.
#[expect(clippy::wildcard_enum_match_arm, reason = "a new condition is shown by default")]
pub(super) fn headline_finding<'f>(
    cx: &ViewContext<'_>,
    cluster: &ClusterPicture,
    findings: &'f [Finding],
) -> Option<&'f Finding> {
    let is_changing = describe_pods(cluster, cx.lang).0 != PictureHeadline::Calm.text(cx.lang);
    let shows_configuration = matches!(&cluster.layer, Layer::Chains(chains) if chains.subject == LayerKind::Configuration);
    let first = findings.iter().find(|finding| is_drawn(cluster, finding));
    let first = first.filter(|finding| finding.condition < Condition::Settling);
    // While pods start or stop, the pod counts are a better headline than a finding about one pod.
    let first = first.or(findings.first()).filter(|finding| match &finding.condition {
        Condition::StaleConfiguration(..) => {
            !is_changing && (shows_configuration || !cx.hides_answers)
        }
        Condition::Other if is_about_custom_resource(finding) => !is_changing,
        Condition::Other => !is_changing || !cx.hides_answers,
        condition => !is_changing || *condition != Condition::Settling,
    });
    first.filter(is_application).and(reason_for_losses(findings)).or(first)
}

/// False for a finding about a control plane machine, because the map shows only its components.
fn is_drawn(cluster: &ClusterPicture, finding: &Finding) -> bool {
    let is_node = |node: &NodeView| finding.object.iter().any(|(_, key)| key.name == node.name);
    !matches!(finding.condition, Condition::Machine(_)) || cluster.nodes().any(is_node)
}

/// Builds the headline for `first`, the result of [`headline_finding`].
pub(super) fn build_headline(
    cx: &ViewContext<'_>,
    cluster: &ClusterPicture,
    first: Option<&Finding>,
    findings: &[Finding],
) -> Headline {
    let lang = cx.lang;
    let describe = |finding: &Finding| describe_finding(cx, cluster, (finding, findings));
    let (pods, orders) = (describe_pods(cluster, lang), describe_failing_orders(cluster, lang));
    let is_changing = pods.0 != PictureHeadline::Calm.text(lang);
    let (summary, mut detail) = match (first, &orders) {
        (Some(finding), _) => describe(finding),
        (None, Some(orders)) if !is_changing => (orders.clone(), String::new()),
        (None, _) => pods,
    };
    let mut losses = describe_recent_losses(cx).filter(|text| orders.is_none() && *text != summary);
    // A narrow screen truncates the detail, so the impact on clients comes first.
    let mut impact = orders.filter(|orders| *orders != summary);
    for finding in first.iter().flat_map(|_| findings) {
        let (other, reason) = describe(finding);
        let is_loss = [Condition::DataLost, Condition::OrdersLost].contains(&finding.condition);
        if other != summary && (is_loss || !is_drawn(cluster, finding)) {
            impact = impact.or(Some(other));
        } else if other != summary && first.is_some_and(|first| is_second_problem(first, finding)) {
            let needs_reason = finding.condition == Condition::CreationRejected;
            detail = if needs_reason { format!("{other} {reason}") } else { other };
            break;
        }
    }
    // Losses that the summary explains are counted last.
    let impact = impact.or_else(|| losses.take_if(|_| first.filter(is_application).is_none()));
    let startup = pod_startup(cluster)
        .filter(|_| detail.is_empty() || summary == PictureHeadline::Starting.text(lang));
    let running = cluster.countdowns.iter().filter(|countdown| !countdown.remaining.is_zero());
    let countdown = running.min_by_key(|countdown| countdown.remaining);
    let countdown = countdown.map(|countdown| countdown.describe_expiry(lang));
    // Successful client requests depend on the assumption that DNS still works.
    let assumption = (cluster.shut.is_some() && cx.run.sim().world().assumes_dns())
        .then(|| PictureHeadline::DnsAssumed.text(lang).to_owned());
    let second = first.and_then(|first| describe_second_problem(cx, cluster, first, findings));
    let second = second.filter(|text| !text.starts_with(&summary) && *text != detail);
    let disruption = describe_disruption(cx, cluster, first, is_changing);
    let parts = match impact {
        Some(impact) => [Some(impact), second, countdown, Some(detail), disruption, assumption],
        None => [second, startup.or(Some(detail)), disruption, countdown, None, assumption],
    };
    let operator = describe_missing_operator(cx).filter(|operator| *operator != summary);
    let parts = [operator].into_iter().chain(parts).chain([losses]).flatten();
    let parts: Vec<String> = parts.filter(|part| !part.is_empty()).collect();
    Headline { says: summary, more: parts.join(" "), step: String::new() }
}

/// Describes a problem of an application that `first` does not explain. Other machines and components are left to
/// `is_second_problem`.
fn describe_second_problem(
    cx: &ViewContext<'_>,
    cluster: &ClusterPicture,
    first: &Finding,
    findings: &[Finding],
) -> Option<String> {
    let is_own_problem = |finding: &&Finding| {
        finding.condition != Condition::CreationRejected
            && flatten([*finding]).iter().all(|(_, part)| part.condition >= Condition::PodSlow)
    };
    let others = other_problems(cx, findings, std::slice::from_ref(first));
    let second = others.into_iter().filter(|_| !cx.hides_answers).find(is_own_problem)?;
    let (summary, reason) = describe_finding(cx, cluster, (second, findings));
    Some(format!("{summary} {reason}").trim_end().to_owned())
}

/// Names the graceful stop, eviction or preemption whose effect the headline reports.
fn describe_disruption(
    cx: &ViewContext<'_>,
    cluster: &ClusterPicture,
    first: Option<&Finding>,
    is_changing: bool,
) -> Option<String> {
    if cx.hides_answers {
        return None;
    }
    // The headline of a failed machine says what becomes of its pods.
    let is_about_pods =
        first.map_or(is_changing, |first| first.condition >= Condition::NodeNotReady);
    describe_graceful_stop(cx, cluster)
        .or_else(|| is_about_pods.then(|| describe_latest_disruption(cx)).flatten())
}

fn is_application(finding: &&Finding) -> bool {
    (Condition::PodSlow..=Condition::RequestsLost).contains(&finding.condition)
}

/// The most severe reason for the current losses, which comes before the problems of other applications.
fn reason_for_losses(findings: &[Finding]) -> Option<&Finding> {
    let losses = findings.iter().filter(|finding| finding.condition == Condition::RequestsLost);
    let reasons = losses.filter(|loss| !loss.reasons.is_empty()).flat_map(Finding::path);
    reasons.filter(is_application).min_by_key(|finding| &finding.condition)
}

/// Whether the headline's detail line should report `other` as a separate problem. It then replaces the
/// consequences of `first`, which the map already shows.
fn is_second_problem(first: &Finding, other: &Finding) -> bool {
    let is_outage = first.condition <= Condition::Machine(MachineFault::ProxyDead)
        || first.condition == Condition::PodUnscheduled;
    let is_independent = matches!(
        other.condition,
        Condition::Machine(_)
            | Condition::PodUnscheduled
            | Condition::CreationRejected
            | Condition::NodeReturned
    ) && other.condition != first.condition;
    // If the quorum is lost, the stopped members are the cause of the first problem and not a second problem.
    let has_quorum = first.condition > Condition::EtcdUnreachable;
    // Always report a blocked drain, because a user is waiting for it to finish.
    matches!(other.condition, Condition::DrainBlocked(_))
        || is_outage && is_independent
        || is_outage && has_quorum && matches!(other.condition, Condition::MemberDown { .. })
        || matches!(first.condition, Condition::NoScheduler | Condition::NoControllers)
            && matches!(other.condition, Condition::ComponentUnauthorized(_))
}

/// The current startup step of the pod that the components layer tracks.
fn pod_startup(cluster: &ClusterPicture) -> Option<String> {
    let Layer::Components(components) = &cluster.layer else { return None };
    let startup = components.startup.as_ref()?;
    (startup.current_step().is_some() && !startup.is_stuck).then(|| startup.summary.clone())
}

/// Describes the client route on which all order requests fail, and whether page views through the same entry
/// point still succeed.
fn describe_failing_orders(cluster: &ClusterPicture, lang: Lang) -> Option<String> {
    let mut routes = cluster.routes.iter();
    let route = routes.find(|route| route.hops.len() > 1 && route.state == ElementState::Lost)?;
    let (name, _) = route.hops.get(route.breaks_at?)?;
    let mut others = cluster.routes.iter();
    let pages = others.find(|other| other.views_pages && other.hops.first() == route.hops.first());
    let key = match pages.map(|other| other.state) {
        Some(ElementState::Well) => LayerHeadline::PagesButNoOrders,
        Some(ElementState::Degraded) => LayerHeadline::SomePagesNoOrders,
        Some(ElementState::Broken | ElementState::Lost) => LayerHeadline::NoPagesNoOrders,
        Some(ElementState::Idle | ElementState::Starting) | None => LayerHeadline::OrdersFail,
    };
    Some(key.fill(lang, &[("name", name)]))
}

/// Builds a headline from the numbers of running, starting and terminating pods.
fn describe_pods(cluster: &ClusterPicture, lang: Lang) -> HeadlineText {
    let all_pods = || cluster.nodes().flat_map(|node| &node.pods).filter(|pod| !pod.is_completed());
    let ending = || all_pods().filter(|pod| pod.look == PodDisplayState::Ends);
    let pods = all_pods().count() - ending().count();
    let ready = all_pods().filter(|pod| pod.look == PodDisplayState::Works).count();
    // Desired pods that do not exist yet count as not ready.
    let desired = pods.saturating_add(cluster.missing);
    let count = [("pods", desired.to_string()), ("ready", ready.to_string())];
    if ready < desired {
        // Also count starting pods whose status is Running, to match kubectl, which shows Running before the
        // application responds.
        let running = ready
            + all_pods()
                .filter(|pod| {
                    matches!(pod.look, PodDisplayState::Starts(_)) && pod.word == "Running"
                })
                .count();
        // In a large cluster, the map model does not include individual pods.
        let detail = if cluster.is_crowded() && pods == 0 {
            String::new()
        } else if running > ready {
            PictureHeadline::WarmingUp
                .fill(lang, &[&count[..], &[("running", running.to_string())]].concat())
        } else {
            PictureHeadline::StartingMore.fill(lang, &count)
        };
        let summary = if ready == pods && !cluster.is_crowded() {
            PictureHeadline::Missing
        } else {
            PictureHeadline::Starting
        };
        return (summary.fill(lang, &[("count", cluster.missing.to_string())]), detail);
    }
    // A container also stops without its pod being deleted, for example after a failed liveness probe.
    let (key, ended) = match ending().filter(|pod| pod.word == "Terminating").count() {
        0 => (PictureHeadline::Stopping, ending().count()),
        terminating => (PictureHeadline::Ending, terminating),
    };
    if ended > 0 {
        return (key.fill(lang, &[("count", ended.to_string())]), String::new());
    }
    let rate = cluster.customers.map_or(0, |customers| customers.rate / 1_000);
    let detail = match (rate, pods) {
        (0, 0) if cluster.is_crowded() => String::new(),
        (0, 0) => PictureHeadline::CalmEmpty.text(lang).to_owned(),
        (0, _) => PictureHeadline::CalmMore.fill(lang, &count),
        (rate, _) => PictureHeadline::CalmServed.fill(lang, &[("rate", rate.to_string())]),
    };
    (PictureHeadline::Calm.text(lang).to_owned(), detail)
}
