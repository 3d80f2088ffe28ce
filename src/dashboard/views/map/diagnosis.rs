//! Puts the diagnosis into the headline of the map. The picture shows what is wrong; the diagnosis says why.

use crate::api::Kind;
use crate::dashboard::page_model::Target;
use crate::dashboard::picture::{ClusterPicture, PendingReason, PodDisplayState};
use crate::dashboard::view_context::ViewContext;
use crate::dashboard::views::capitalize_sentence;
use crate::narration::explanation::{Finding, FindingLevel, diagnose_object, first_finding};
use crate::texts::Key as _;
use crate::texts::dashboard::views::cluster_picture::PictureHeadline;
use crate::texts::dashboard::views::map_layers::LayerHeadline;
use crate::texts::dashboard::views::why::CauseViewText;

use super::headline::{
    describe_down_nodes, describe_failing_pod, describe_healthy_cluster,
    describe_hidden_failing_pod, describe_missing_replicas, describe_unscheduled_pods,
};
use super::layers::HeadlineText;

fn sentence(cx: &ViewContext<'_>, clause: &str) -> String {
    format!("{}.", capitalize_sentence(clause, cx.lang).trim_end_matches('.'))
}

fn is_problem(finding: &Finding) -> bool {
    finding.level == FindingLevel::Problem
}

/// The diagnosis of the pod or workload that a summary is about.
fn finding_behind(
    cx: &ViewContext<'_>,
    cluster: &ClusterPicture,
    summary: &str,
) -> Option<Finding> {
    let is_summary = |text: Option<HeadlineText>| text.is_some_and(|(text, _)| text == summary);
    let target = if is_summary(describe_unscheduled_pods(cluster, cx.lang)) {
        &cluster
            .waiting
            .iter()
            .find(|pod| pod.lack != PendingReason::Look)
            .or(cluster.waiting.first())?
            .target
    } else if is_summary(describe_failing_pod(cluster, cx.lang)) {
        &cluster
            .nodes()
            .flat_map(|node| &node.pods)
            .find(|pod| pod.look == PodDisplayState::Broken)?
            .target
    } else if is_summary(describe_hidden_failing_pod(cluster, cx.lang)) {
        &cluster.ailing.as_ref()?.target
    } else if is_summary(describe_missing_replicas(cluster, cx.lang)) {
        return find_rejection(cx);
    } else {
        return None;
    };
    let Target::Object(kind, key) = target else { return None };
    diagnose_object(cx.run, (*kind, key), cx.lang).filter(is_problem)
}

/// A workload whose own configuration, rather than one of its pods, is the problem.
fn find_rejection(cx: &ViewContext<'_>) -> Option<Finding> {
    first_finding(cx.run, cx.lang, |finding| {
        let is_workload = finding
            .object
            .as_ref()
            .is_some_and(|(kind, _)| ![Kind::Node, Kind::Pod, Kind::Service].contains(kind));
        is_workload
            && finding
                .reasons
                .first()
                .is_some_and(|reason| is_problem(reason) && reason.object == finding.object)
    })
}

/// Invariant: the headline says that all is well only if the diagnosis is empty.
pub(super) fn apply_diagnosis(
    cx: &ViewContext<'_>,
    cluster: &ClusterPicture,
    (summary, detail): HeadlineText,
) -> HeadlineText {
    let lang = cx.lang;
    let reason = |finding: &Finding| {
        finding.main_reason().filter(|_| !cx.hides_answers).map(|reason| sentence(cx, &reason))
    };
    let is_calm = summary == PictureHeadline::Calm.text(lang);
    let is_routine = summary == describe_healthy_cluster(cluster, lang).0;
    let has_no_endpoints = LayerHeadline::NoEndpointsMore.text(lang) == detail;
    if is_routine && (is_calm || !cx.hides_answers) {
        // Pods that start or stop are already described as such.
        return match first_finding(cx.run, lang, |finding| {
            is_calm || is_problem(finding) && finding.wait.is_none()
        }) {
            Some(_) if cx.hides_answers => {
                (CauseViewText::NotAsWanted.text(lang).to_owned(), String::new())
            }
            Some(finding) => (sentence(cx, &finding.text), reason(&finding).unwrap_or_default()),
            None => (summary, detail),
        };
    }
    let finding = if has_no_endpoints {
        first_finding(cx.run, lang, |finding| {
            is_problem(finding) && matches!(finding.object, Some((Kind::Service, _)))
        })
    } else if !cluster.is_crowded()
        && describe_down_nodes(cluster, lang).is_some_and(|(text, _)| text == summary)
        && let Some(rejection) = find_rejection(cx)
    {
        // The pods of a lost node are not replaced while their replacements are rejected.
        let reason = reason(&rejection).unwrap_or_default();
        return (summary, format!("{} {reason}", sentence(cx, &rejection.text)).trim().to_owned());
    } else {
        finding_behind(cx, cluster, &summary)
    };
    (summary, finding.as_ref().and_then(reason).unwrap_or(detail))
}
