//! Detects control plane degradation: unavailable servers, slow disks and rejected requests.

use crate::api::Kind;
use crate::cluster::ActorRole;
use crate::dashboard::page_model::Target;
use crate::dashboard::picture::{ControlPlaneDegradation, EtcdMemberView};
use crate::dashboard::view_context::ViewContext;
use crate::kernel::{ActorState, Span};
use crate::observe::{FactId, FactKind, ObjectChange};
use crate::texts::Key as _;
use crate::texts::dashboard::views::cluster_picture::{PictureHeadline as W, PictureLabel};
use crate::wire::Note;
use crate::wire::api::StatusReason;

/// How long a server counts as overloaded after it throttles a request.
const THROTTLE_WINDOW: Span = Span::secs(5);

/// Collects the control plane's current problems, from most to least severe.
pub(super) fn collect_degradations(
    cx: &ViewContext<'_>,
    members: &[EtcdMemberView],
) -> Vec<ControlPlaneDegradation> {
    let candidates = [
        detect_unauthorized_component(cx),
        detect_forbidden_component(cx),
        detect_api_servers_down(cx),
        detect_api_throttling(cx),
        detect_slow_disks(cx, members),
    ];
    candidates.into_iter().flatten().collect()
}

fn build_degradation(
    cx: &ViewContext<'_>,
    target: Target,
    (label, summary, detail): (PictureLabel, W, W),
    args: &[(&str, String)],
) -> ControlPlaneDegradation {
    let sentences = (summary.fill(cx.lang, args), detail.text(cx.lang).to_owned());
    ControlPlaneDegradation { target, word: label.fill(cx.lang, args), said: sentences }
}

/// Detects a rejected scheduler or controller manager certificate.
pub(super) fn detect_unauthorized_component(
    cx: &ViewContext<'_>,
) -> Option<ControlPlaneDegradation> {
    let mut calls = cx.seen.tape.calls().rev().map(|call| &call.note);
    let newest = calls.find(|note| note.user.starts_with("system:kube-"))?;
    newest.denial.as_ref().filter(|denial| denial.reason == StatusReason::Unauthorized)?;
    Some(build_degradation(
        cx,
        Target::Call(newest.request),
        (PictureLabel::Unauthorized, W::Expired, W::IdleMore),
        &[],
    ))
}

/// Detects a system component that was denied access since the last RBAC change.
fn detect_forbidden_component(cx: &ViewContext<'_>) -> Option<ControlPlaneDegradation> {
    if !cx.run.sim().world().misses_roles() {
        return None;
    }
    let facts = &cx.seen.facts;
    let ids = (0..u32::try_from(facts.len()).unwrap_or(u32::MAX)).rev().map(FactId);
    let is_role =
        |change: &ObjectChange| change.new.is_some() && change.kind.group() == Kind::Role.group();
    let newest = ids.filter_map(|id| Some((id, &facts.get(id)?.what)));
    let mut since = newest
        .take_while(|(_, kind)| !matches!(kind, FactKind::Changed(change) if is_role(change)));
    let (id, name) = since.find_map(|(id, kind)| {
        let FactKind::Noted(Note::Denied(denial)) = kind else { return None };
        let user = denial
            .user
            .strip_prefix("system:")
            .filter(|_| denial.reason == StatusReason::Forbidden)?;
        let name = user
            .strip_prefix("serviceaccount:kube-system:")
            .or(user.starts_with("kube-").then_some(user))?;
        Some((id, name.to_owned()))
    })?;
    Some(build_degradation(
        cx,
        Target::Fact(id),
        (PictureLabel::Forbidden, W::NoRole, W::NoRoleMore),
        &[("name", name)],
    ))
}

fn detect_api_servers_down(cx: &ViewContext<'_>) -> Option<ControlPlaneDegradation> {
    let (sim, directory) = (cx.run.sim(), &cx.seen.directory);
    let total = directory.counts().control_planes;
    let slots = (0..total).map(|number| directory.slot(ActorRole::ApiServer(number)));
    let down: Vec<_> = slots.filter(|slot| sim.state(*slot) != ActorState::Running).collect();
    let up = total as usize - down.len();
    let args =
        [("count", down.len().to_string()), ("up", up.to_string()), ("all", total.to_string())];
    let messages = (PictureLabel::Servers, W::ServersDown, W::ServersDownMore);
    Some(build_degradation(cx, Target::Process(*down.first()?), messages, &args))
}

/// Detects an API server that is over its concurrency limit.
fn detect_api_throttling(cx: &ViewContext<'_>) -> Option<ControlPlaneDegradation> {
    let calls = cx.seen.tape.calls().rev();
    let mut recent = calls.take_while(|call| cx.run.now().since(call.at) <= THROTTLE_WINDOW);
    let rejected = recent.find(|call| {
        let is_full = call
            .note
            .refused
            .as_ref()
            .is_some_and(|rejection| rejection.0 == StatusReason::TooManyRequests);
        // An eviction blocked by a disruption budget gets the same status code.
        is_full && call.note.part != "eviction"
    })?;
    let messages = (PictureLabel::Throttled, W::Throttled, W::ThrottledMore);
    Some(build_degradation(cx, Target::Call(rejected.note.request), messages, &[]))
}

fn detect_slow_disks(
    cx: &ViewContext<'_>,
    members: &[EtcdMemberView],
) -> Option<ControlPlaneDegradation> {
    let slow: Vec<&EtcdMemberView> =
        members.iter().filter(|member| member.is_slow && !member.standing.is_down()).collect();
    let messages = (PictureLabel::SlowDisk, W::SlowDisks, W::SlowDisksMore);
    Some(build_degradation(
        cx,
        slow.first()?.target.clone(),
        messages,
        &[("count", slow.len().to_string())],
    ))
}
