//! Shows a simulated process as a cell of the map and as a detail page.

use crate::cluster::{ActorRole, ElectionGroup};
use crate::dashboard::page_model::{Block, ChainLink, MachineBoxCell, Page, Role, Target, Text};
use crate::dashboard::view_context::ViewContext;
use crate::dashboard::views::elections::handover::has_stopped_gracefully;
use crate::kernel::{ActorState, Slot};
use crate::narration::number_format;
use crate::observe::{Fact, FactKind};
use crate::raft::Role as RaftRole;
use crate::ui_texts::Key as _;
use crate::ui_texts::dashboard::views::cluster_map::ClusterMapText;
use crate::ui_texts::dashboard::views::election::HandoverText;
use crate::wire::Note;

use crate::views::map::{current_leader, role_label};
use crate::views::shared_helpers::{fact_summary, is_process_running, process_name};

/// The maximum number of recent facts on a process page.
const FACTS_MAX: usize = 30;

pub(crate) const fn is_control_plane(role: ActorRole) -> bool {
    match role {
        ActorRole::ApiServer(_)
        | ActorRole::Etcd(_)
        | ActorRole::Scheduler(_)
        | ActorRole::Controllers(_) => true,
        ActorRole::Kubectl
        | ActorRole::Balancer
        | ActorRole::Metrics
        | ActorRole::Kubelet(_)
        | ActorRole::Runtime(_)
        | ActorRole::Proxy(_)
        | ActorRole::Traffic(_)
        | ActorRole::Autoscaler
        | ActorRole::Authorizer
        | ActorRole::Cloud => false,
    }
}

pub(crate) fn process_cell(cx: &ViewContext<'_>, slot: Slot) -> MachineBoxCell {
    let (role, status) = process_status(cx, slot);
    let name = cx.seen.directory.name(slot).to_string();
    MachineBoxCell { target: Some(Target::Process(slot)), role, name, word: status }
}

/// The display style and label for the state of a process.
pub(crate) fn process_status(cx: &ViewContext<'_>, slot: Slot) -> (Role, String) {
    let tr = |key: ClusterMapText| key.text(cx.lang).to_owned();
    if let Some(ActorRole::Etcd(number)) = cx.seen.directory.role(slot) {
        return etcd_status(cx, slot, number);
    }
    match cx.run.sim().state(slot) {
        ActorState::Crashed if has_stopped_gracefully(cx.seen, slot) => {
            return (Role::Bad, HandoverText::StoppedLabel.text(cx.lang).to_owned());
        }
        ActorState::Crashed => return (Role::Bad, tr(ClusterMapText::Crashed)),
        ActorState::Paused => return (Role::Bad, tr(ClusterMapText::Paused)),
        ActorState::Running => {}
    }
    let world = cx.run.sim().world();
    let is_leader = |group: ElectionGroup| {
        world.leader(group, |slot| is_process_running(cx, slot)) == Some(slot)
    };
    match cx.seen.directory.role(slot) {
        Some(ActorRole::Scheduler(_)) if is_leader(ElectionGroup::Scheduler) => {
            (Role::Leader, tr(ClusterMapText::Leader))
        }
        Some(ActorRole::Controllers(_)) if is_leader(ElectionGroup::Controllers) => {
            (Role::Leader, tr(ClusterMapText::Leader))
        }
        Some(ActorRole::Scheduler(_) | ActorRole::Controllers(_)) => {
            (Role::Follower, tr(ClusterMapText::Standby))
        }
        Some(
            ActorRole::Kubectl
            | ActorRole::Etcd(_)
            | ActorRole::Balancer
            | ActorRole::Metrics
            | ActorRole::ApiServer(_)
            | ActorRole::Kubelet(_)
            | ActorRole::Runtime(_)
            | ActorRole::Proxy(_)
            | ActorRole::Traffic(_)
            | ActorRole::Autoscaler
            | ActorRole::Authorizer
            | ActorRole::Cloud,
        )
        | None => (Role::Good, tr(ClusterMapText::Works)),
    }
}

fn etcd_status(cx: &ViewContext<'_>, slot: Slot, number: u32) -> (Role, String) {
    let member = usize::try_from(number).ok();
    let Some(member) = member.and_then(|number| cx.run.sim().world().etcd_member(number)) else {
        return (Role::Unknown, String::new());
    };
    let label = role_label(cx, slot, member).to_owned();
    if !is_process_running(cx, slot) {
        return (Role::Bad, label);
    }
    let role = match member.node().role() {
        RaftRole::Leader if current_leader(cx) == Some(slot) => Role::Leader,
        RaftRole::Leader => Role::Warning,
        RaftRole::Candidate | RaftRole::PreCandidate => Role::Candidate,
        RaftRole::Follower => Role::Follower,
    };
    let args = [("role", label), ("term", member.node().term().to_string())];
    (role, ClusterMapText::Term.fill(cx.lang, &args))
}

/// Shows the state, faults and latest actions of a process.
pub(crate) fn build_page(cx: &ViewContext<'_>, slot: Slot) -> Page {
    let directory = &cx.seen.directory;
    let (role, status) = process_status(cx, slot);
    let label = |key: ClusterMapText| key.text(cx.lang).to_owned();
    let mut pairs = vec![
        (label(ClusterMapText::Process), Text::plain(process_name(cx, slot))),
        (label(ClusterMapText::State), Text::state(role, status, cx.ascii)),
    ];
    if let Some(host) = directory.machine_of(slot) {
        pairs.push((label(ClusterMapText::Machine), Text::plain(host.name.as_str())));
    }
    // Exclude object changes from the events of the etcd member that committed them. Match faults by their
    // targets, because a fault's actor is the one that injected it.
    let is_member = matches!(directory.role(slot), Some(ActorRole::Etcd(_)));
    let is_own = |fact: &Fact| match &fact.what {
        FactKind::Noted(Note::Fault { actors, .. }) => actors.contains(&slot),
        FactKind::Noted(_) => fact.actor == slot,
        FactKind::Changed(_) => fact.actor == slot && !is_member,
    };
    let facts = &cx.seen.facts;
    let mut links: Vec<ChainLink> = facts
        .iter()
        .filter(|(_, fact)| is_own(fact))
        .map(|(id, fact)| ChainLink {
            target: Some(Target::Fact(id)),
            depth: 0,
            at: number_format::format_timestamp(cx.lang, fact.at),
            text: fact_summary(fact, cx),
        })
        .collect();
    let skip = links.len().saturating_sub(FACTS_MAX);
    let links: Vec<ChainLink> = links.drain(skip..).rev().collect();
    let mut blocks = vec![Block::Pairs(pairs)];
    if !links.is_empty() {
        blocks.push(Block::Chain(links));
    }
    Page { title: Text::new(Role::Strong, process_name(cx, slot)), blocks }
}
