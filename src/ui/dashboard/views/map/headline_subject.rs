//! The item that the map's headline is about, which is selected and explained by default.
//!
//! Invariant: only `headline_finding` ranks the problems of a Kubernetes cluster.

use crate::dashboard::page_model::Target;
use crate::dashboard::picture::{ClusterPicture, PodDisplayState, PodView};
use crate::dashboard::view_context::ViewContext;
use crate::dashboard::views::why::{component_target, target_subject, whole_cluster};
use crate::narration::explanation::{Condition, Explanation, Finding, explain, leading_findings};
use crate::observe::FactKind;
use crate::runner::client_losses;
use crate::wire::Note;

use super::control_plane_degradation::degradation;
use super::headline::headline_finding;
use super::recent_events::{find_newest_fact, last_lost_request};

/// Whether the headline reports this finding as a problem. Unclassified findings and stale configuration are not
/// reported while answers are hidden, because the learner has to find the cause.
fn is_named_problem(cx: &ViewContext<'_>, finding: &Finding) -> bool {
    if matches!(finding.condition, Condition::Other | Condition::StaleConfiguration(..)) {
        return !cx.hides_answers;
    }
    (Condition::NoApiServer..Condition::Other).contains(&finding.condition)
}

/// The object, process, component or request that has this problem.
#[expect(clippy::wildcard_enum_match_arm, reason = "other findings name their object")]
fn problem_target(
    cx: &ViewContext<'_>,
    cluster: &ClusterPicture,
    finding: &Finding,
) -> Option<Target> {
    if let Some(degradation) = degradation(cx, finding, &[]) {
        return Some(degradation.target);
    }
    match finding.condition {
        Condition::NoApiServer | Condition::EtcdUnreachable => {
            Some(component_target("kube-apiserver"))
        }
        Condition::NoQuorum { .. } | Condition::EtcdFull | Condition::NoEtcdLeader => {
            Some(component_target("etcd"))
        }
        Condition::NoScheduler => Some(component_target("kube-scheduler")),
        Condition::NoControllers => Some(component_target("kube-controller-manager")),
        Condition::MemberIsolated(slot) => Some(Target::Process(slot)),
        Condition::MemberDown { .. } => {
            let mut voters = cluster.etcd.iter().filter(|member| member.votes);
            Some(voters.find(|member| member.standing.is_down())?.target.clone())
        }
        Condition::RequestsLost => {
            let mut clients = cx.seen.metrics.clients.keys();
            let client = clients.find(|client| client_losses(cx.run, client).is_some())?;
            find_newest_fact(
                cx,
                |fact| matches!(&fact.what, FactKind::Noted(Note::Request(lost)) if lost.client == *client),
            )
        }
        _ => {
            if let Some((kind, key)) = &finding.object {
                return Some(Target::Object(*kind, key.clone()));
            }
            let cause = cx.seen.facts.get(finding.cause?)?;
            let FactKind::Noted(Note::Fault { actors, .. }) = &cause.what else { return None };
            actors.first().map(|slot| Target::Process(*slot))
        }
    }
}

/// A pod that is starting or terminating, or else the last one that is new.
fn changing_pod(cluster: &ClusterPicture) -> Option<Target> {
    let pods = || cluster.nodes().flat_map(|node| &node.pods).filter(|pod| !pod.is_completed());
    let is_changing =
        |pod: &&PodView| matches!(pod.look, PodDisplayState::Starts(_) | PodDisplayState::Ends);
    let pod = pods().find(is_changing).or_else(|| pods().filter(|pod| pod.new).last())?;
    Some(pod.target.clone())
}

/// The selectable item that stands for a headline with this finding.
pub(super) fn headline_item(
    cx: &ViewContext<'_>,
    cluster: &ClusterPicture,
    finding: Option<&Finding>,
) -> Option<Target> {
    let Some(finding) = finding.filter(|finding| is_named_problem(cx, finding)) else {
        let has_losses = cluster.customers.is_some_and(|customers| customers.late.lost > 0);
        return if has_losses { last_lost_request(cx) } else { changing_pod(cluster) };
    };
    let target = problem_target(cx, cluster, finding)?;
    // Neither a whole component nor a node of a large cluster can be selected.
    if target == component_target("etcd") {
        let member = cluster.etcd.iter().find(|member| member.standing.is_down() || member.is_cut);
        return Some(member?.target.clone());
    } else if matches!(target, Target::Named(_)) {
        return None;
    }
    let mut zones = cluster.zones.iter();
    if cluster.is_crowded()
        && let Some(zone) = zones.find(|zone| zone.nodes.iter().any(|node| node.target == target))
    {
        return zone.target.clone();
    }
    Some(target)
}

/// The item for the headline of machines without Kubernetes: a machine that is off, or else a container.
pub(super) fn item_without_kubernetes(cluster: &ClusterPicture) -> Option<Target> {
    if let Some(node) = cluster.nodes().find(|node| node.fault.is_some()) {
        return Some(node.target.clone());
    }
    let mut pods = cluster.nodes().flat_map(|node| &node.pods);
    let failing =
        pods.find(|pod| matches!(pod.look, PodDisplayState::Full | PodDisplayState::Broken));
    failing.map(|pod| pod.target.clone()).or_else(|| changing_pod(cluster))
}

/// Whether an explanation reports this finding, and does not call its subject healthy.
fn states(explanation: &Explanation, finding: &Finding) -> bool {
    !explanation.is_well()
        && explanation.findings().iter().any(|(_, part)| part.text == finding.text)
}

/// Whether an explanation reports this finding, or leads back to one of its causes.
fn leads_to(explanation: &Explanation, finding: &Finding) -> bool {
    let root = explanation.root().map(|root| root.fact);
    states(explanation, finding) || root.is_some() && finding.path().any(|part| part.cause == root)
}

fn explain_target(cx: &ViewContext<'_>, target: &Target) -> Explanation {
    let subject = target_subject(cx, target);
    subject.map(|subject| explain(cx.run, &subject, cx.lang)).unwrap_or_default()
}

/// The target that explains the headline's problem, or `None` if it names none. An item that has just changed is
/// preferred if that change is an effect of the problem, as the replacement of a dead node's pod is.
pub(crate) fn target_for_headline(
    cx: &ViewContext<'_>,
    cluster: &ClusterPicture,
) -> Option<Target> {
    if cx.run.plan().manual_deployment.is_some() {
        return None;
    }
    let findings = leading_findings(cx.run, cx.lang);
    let finding = headline_finding(cx, cluster, &findings)?;
    if !is_named_problem(cx, finding) {
        return None;
    }
    if let Some(changed) = cluster.latest_change()
        && leads_to(&explain_target(cx, changed), finding)
    {
        return Some(changed.clone());
    }
    let target = problem_target(cx, cluster, finding);
    let is_request = matches!(target, Some(Target::Fact(_) | Target::Call(_)));
    if is_request || matches!(finding.condition, Condition::StaleConfiguration(..)) {
        return target;
    }
    // The explanation of the target may not report the finding: a Service without replicas is reported only for its
    // clients, and lost data only for the whole cluster. So those are tried next.
    let clients = cx.seen.metrics.clients.keys().map(|client| Target::Named(client.to_string()));
    let mut candidates = target.into_iter().chain(clients);
    let found = candidates.find(|candidate| states(&explain_target(cx, candidate), finding));
    Some(found.unwrap_or_else(whole_cluster))
}
