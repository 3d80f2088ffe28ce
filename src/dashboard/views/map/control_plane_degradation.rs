//! Collects what degrades the control plane without stopping it: servers that are down, slow disks
//! and rejected requests.

use crate::api::Kind;
use crate::cluster::Role as Seat;
use crate::dashboard::page_model::Target;
use crate::dashboard::picture::{Member, Strain};
use crate::dashboard::view_context::Scene;
use crate::kernel::{ActorState, Span};
use crate::observe::{Change, FactId, What};
use crate::texts::Key as _;
use crate::texts::dashboard::views::cluster_picture::{Headline as W, Label};
use crate::wire::Note;
use crate::wire::api::StatusReason;

/// A server that has sent somebody away is full for so long.
const OF_LATE: Span = Span::secs(5);

/// All that there is, the worst first.
pub(super) fn strains(scene: &Scene<'_>, members: &[Member]) -> Vec<Strain> {
    let all = [
        unauthorized(scene),
        forbidden(scene),
        servers(scene),
        throttled(scene),
        disks(scene, members),
    ];
    all.into_iter().flatten().collect()
}

fn strain(
    scene: &Scene<'_>,
    target: Target,
    (word, says, more): (Label, W, W),
    args: &[(&str, String)],
) -> Strain {
    let said = (says.fill(scene.lang, args), more.text(scene.lang).to_owned());
    Strain { target, word: word.fill(scene.lang, args), said }
}

/// An API server refuses the certificate of the scheduler or the controller manager.
pub(super) fn unauthorized(scene: &Scene<'_>) -> Option<Strain> {
    let mut calls = scene.seen.tape.calls().rev().map(|call| &call.note);
    let newest = calls.find(|note| note.user.starts_with("system:kube-"))?;
    newest.denial.as_ref().filter(|own| own.reason == StatusReason::Unauthorized)?;
    Some(strain(
        scene,
        Target::Call(newest.request),
        (Label::Unauthorized, W::Expired, W::IdleMore),
        &[],
    ))
}

/// One of the cluster's own programs has been refused since a role was last written.
fn forbidden(scene: &Scene<'_>) -> Option<Strain> {
    if !scene.run.sim().world().misses_roles() {
        return None;
    }
    let facts = &scene.seen.facts;
    let all = (0..u32::try_from(facts.len()).unwrap_or(u32::MAX)).rev().map(FactId);
    let is_role = |own: &Change| own.new.is_some() && own.kind.group() == Kind::Role.group();
    let newest = all.filter_map(|id| Some((id, &facts.get(id)?.what)));
    let mut since =
        newest.take_while(|(_, what)| !matches!(what, What::Changed(own) if is_role(own)));
    let (id, name) = since.find_map(|(id, what)| {
        let What::Noted(Note::Denied(denial)) = what else { return None };
        let own = denial
            .user
            .strip_prefix("system:")
            .filter(|_| denial.reason == StatusReason::Forbidden)?;
        let name = own
            .strip_prefix("serviceaccount:kube-system:")
            .or(own.starts_with("kube-").then_some(own))?;
        Some((id, name.to_owned()))
    })?;
    Some(strain(
        scene,
        Target::Fact(id),
        (Label::Forbidden, W::NoRole, W::NoRoleMore),
        &[("name", name)],
    ))
}

/// Some API servers are down.
fn servers(scene: &Scene<'_>) -> Option<Strain> {
    let (sim, directory) = (scene.run.sim(), &scene.seen.directory);
    let all = directory.counts().control_planes;
    let slots = (0..all).map(|number| directory.slot(Seat::ApiServer(number)));
    let down: Vec<_> = slots.filter(|slot| sim.state(*slot) != ActorState::Running).collect();
    let up = all as usize - down.len();
    let args =
        [("count", down.len().to_string()), ("up", up.to_string()), ("all", all.to_string())];
    let words = (Label::Servers, W::ServersDown, W::ServersDownMore);
    Some(strain(scene, Target::Process(*down.first()?), words, &args))
}

/// An API server has more calls than seats.
fn throttled(scene: &Scene<'_>) -> Option<Strain> {
    let calls = scene.seen.tape.calls().rev();
    let mut late = calls.take_while(|call| scene.run.now().since(call.at) <= OF_LATE);
    let sent_away = late.find(|call| {
        let is_full =
            call.note.refused.as_ref().is_some_and(|own| own.0 == StatusReason::TooManyRequests);
        // A disruption budget answers an eviction with the same code.
        is_full && call.note.part != "eviction"
    })?;
    let words = (Label::Throttled, W::Throttled, W::ThrottledMore);
    Some(strain(scene, Target::Call(sent_away.note.request), words, &[]))
}

/// Members of etcd write slowly.
fn disks(scene: &Scene<'_>, members: &[Member]) -> Option<Strain> {
    let slow: Vec<&Member> =
        members.iter().filter(|own| own.is_slow && !own.standing.is_down()).collect();
    let words = (Label::SlowDisk, W::SlowDisks, W::SlowDisksMore);
    Some(strain(scene, slow.first()?.target.clone(), words, &[("count", slow.len().to_string())]))
}
