//! Shows control plane problems on the cluster map: outages that block all API writes, and status labels for
//! components that are degraded or not running.

use crate::dashboard::page_model::Target;
use crate::dashboard::picture::{
    ClusterPicture, ControlPlaneDegradation, ElectedComponent, WriteOutage,
};
use crate::dashboard::view_context::ViewContext;
use crate::narration::explanation::{Condition, Finding};
use crate::ui_texts::Key as _;
use crate::ui_texts::dashboard::views::cluster_picture::{PictureHeadline, PictureLabel};

#[expect(
    clippy::wildcard_enum_match_arm,
    reason = "other conditions are not about the control plane"
)]
pub(super) fn show_control_plane(
    cx: &ViewContext<'_>,
    findings: &[Finding],
    cluster: &mut ClusterPicture,
) {
    cluster.shut = findings.iter().find_map(|finding| match finding.condition {
        Condition::NoApiServer => Some(WriteOutage::NoApi),
        Condition::NoQuorum { .. } => Some(WriteOutage::NoMajority),
        Condition::EtcdFull => Some(WriteOutage::NoSpace),
        Condition::NoEtcdLeader => Some(WriteOutage::NoLeader),
        _ => None,
    });
    // Leases cannot be renewed during a write outage, so a lost Lease is not shown separately.
    for finding in findings.iter().filter(|_| cluster.shut.is_none()) {
        match finding.condition {
            Condition::NoScheduler => cluster.idle.push(ElectedComponent::Scheduler),
            Condition::NoControllers => cluster.idle.push(ElectedComponent::Controllers),
            _ => cluster.strains.extend(degradation(cx, finding, findings)),
        }
    }
    cluster.strains.dedup_by(|later, earlier| later.word == earlier.word);
}

/// The label and the headline of a finding that degrades the control plane without stopping it.
#[expect(clippy::wildcard_enum_match_arm, reason = "other conditions are no degradations")]
pub(super) fn degradation(
    cx: &ViewContext<'_>,
    finding: &Finding,
    findings: &[Finding],
) -> Option<ControlPlaneDegradation> {
    let count = super::captions::count_alike(finding, findings);
    let servers = cx.seen.directory.counts().control_planes as usize;
    let mut args = vec![
        ("count", count.to_string()),
        ("up", servers.saturating_sub(count).to_string()),
        ("all", servers.to_string()),
    ];
    let (target, label, summary, detail) = match &finding.condition {
        Condition::ComponentUnauthorized(request) => (
            Target::Call(*request),
            PictureLabel::Unauthorized,
            PictureHeadline::Expired,
            PictureHeadline::IdleMore,
        ),
        Condition::ComponentForbidden(name) => {
            args.push(("name", name.clone()));
            (
                Target::Fact(finding.cause?),
                PictureLabel::Forbidden,
                PictureHeadline::NoRole,
                PictureHeadline::NoRoleMore,
            )
        }
        Condition::ApiServerDown(slot) => (
            Target::Process(*slot),
            PictureLabel::Servers,
            PictureHeadline::ServersDown,
            PictureHeadline::ServersDownMore,
        ),
        Condition::Throttled(request) => (
            Target::Call(*request),
            PictureLabel::Throttled,
            PictureHeadline::Throttled,
            PictureHeadline::ThrottledMore,
        ),
        Condition::SlowDisk(slot) => (
            Target::Process(*slot),
            PictureLabel::SlowDisk,
            PictureHeadline::SlowDisks,
            PictureHeadline::SlowDisksMore,
        ),
        _ => return None,
    };
    let sentences = (summary.fill(cx.lang, &args), detail.text(cx.lang).to_owned());
    Some(ControlPlaneDegradation { target, word: label.fill(cx.lang, &args), said: sentences })
}
