//! Collects the state of etcd's members, and whether writes are possible.

use crate::api::Str;
use crate::cluster::{ActorRole, ElectionGroup};
use crate::dashboard::page_model::Target;
use crate::dashboard::picture::text_description::member_state_label;
use crate::dashboard::picture::{EtcdMemberState, EtcdMemberView};
use crate::dashboard::view_context::ViewContext;
use crate::dashboard::views::elections::handover::has_stopped_gracefully;
use crate::dashboard::views::shared_helpers::is_process_running;
use crate::dashboard::views::why::component_target;
use crate::kernel::{ActorState, Slot};
use crate::raft::Role as RaftRole;
use crate::ui_texts::Key as _;
use crate::ui_texts::dashboard::views::cluster_picture::PictureLabel;
use crate::ui_texts::dashboard::views::election::{ElectionText, HandoverText};
use crate::wire::etcd::member_number;

/// The actual state of each etcd member.
pub(super) fn collect_member_states(cx: &ViewContext<'_>) -> Vec<EtcdMemberView> {
    let (world, directory) = (cx.run.sim().world(), &cx.seen.directory);
    let (leader, voters) = (current_leader(cx), world.etcd_voters());
    let member = |(number, index): (u32, usize)| {
        let member = world.etcd_member(index)?;
        let slot = directory.slot(ActorRole::Etcd(number));
        // The map shows each member's local state, so a stale leader is still shown as a leader.
        let standing = member_role(cx, (slot, member), Some(slot));
        Some(EtcdMemberView {
            target: Target::Process(slot),
            name: directory.name(slot),
            standing,
            role: role_label(cx, slot, member),
            is_deposed: standing == EtcdMemberState::Leader && leader != Some(slot),
            votes: standing == EtcdMemberState::Unstarted || voters.started.contains(&slot),
            is_cut: is_partitioned(cx, slot),
            is_slow: member.disk().fsync() != member.config().fsync,
        })
    };
    let unstarted = |name| EtcdMemberView {
        target: component_target("etcd"),
        name,
        standing: EtcdMemberState::Unstarted,
        role: member_state_label(EtcdMemberState::Unstarted, cx.lang),
        is_deposed: false,
        votes: true,
        is_cut: false,
        is_slow: false,
    };
    let members = (0..).zip(0..world.etcd().len()).filter_map(member);
    members.chain(voters_without_process(cx).into_iter().map(unstarted)).collect()
}

/// The live leader with the highest term.
pub(in crate::dashboard::views) fn current_leader(cx: &ViewContext<'_>) -> Option<Slot> {
    cx.run.sim().world().leader(ElectionGroup::Etcd, |slot| is_process_running(cx, slot))
}

/// Whether a running member is partitioned from the majority.
pub(in crate::dashboard::views) fn is_partitioned(cx: &ViewContext<'_>, slot: Slot) -> bool {
    let (sim, directory) = (cx.run.sim(), &cx.seen.directory);
    let total = directory.counts().etcd_members;
    let others = (0..total)
        .map(|number| directory.slot(ActorRole::Etcd(number)))
        .filter(|other| *other != slot);
    let is_severed =
        |other: &Slot| sim.links().severs(slot, *other) || sim.links().severs(*other, slot);
    is_process_running(cx, slot) && others.filter(is_severed).count() * 2 >= total as usize
}

/// The names of the voters that were added and have never started, and that replace no member of the scenario.
pub(in crate::dashboard::views) fn voters_without_process(cx: &ViewContext<'_>) -> Vec<Str> {
    let processes = u64::from(cx.seen.directory.counts().etcd_members);
    let unstarted = cx.run.sim().world().etcd_voters().unstarted.into_iter();
    unstarted
        .filter(|number| *number > processes)
        .map(|number| format!("etcd-{number}").into())
        .collect()
}

/// The word for a member's role on the map, in the Raft view and in their tables.
pub(in crate::dashboard::views) fn role_label(
    cx: &ViewContext<'_>,
    slot: Slot,
    member: &crate::etcd::Member,
) -> &'static str {
    match (member_role(cx, (slot, member), current_leader(cx)), member.node().role()) {
        (EtcdMemberState::Dead, _) if has_stopped_gracefully(cx.seen, slot) => {
            HandoverText::StoppedLabel.text(cx.lang)
        }
        (EtcdMemberState::Follower, RaftRole::Leader) => PictureLabel::OldLeader.text(cx.lang),
        (EtcdMemberState::Candidate, RaftRole::PreCandidate) => {
            ElectionText::PreCandidate.text(cx.lang)
        }
        (state, _) => member_state_label(state, cx.lang),
    }
}

/// The role to display for a member. If several members claim leadership, only `leader` is shown as the
/// leader.
pub(in crate::dashboard::views) fn member_role(
    cx: &ViewContext<'_>,
    (slot, member): (Slot, &crate::etcd::Member),
    leader: Option<Slot>,
) -> EtcdMemberState {
    let world = cx.run.sim().world();
    let (id, voters) = (member.node().id(), world.etcd_membership());
    // A member that is removed and added again has a new ID, which its process gets only when it starts.
    if world.etcd_voters().unstarted.contains(&member_number(id.0)) {
        return EtcdMemberState::Unstarted;
    }
    match (cx.run.sim().state(slot), member.node().role()) {
        _ if voters.is_some_and(|voters| !voters.is_member(id)) => EtcdMemberState::Removed,
        (ActorState::Running, _) if voters.is_some_and(|voters| !voters.contains(id)) => {
            EtcdMemberState::Learner
        }
        (ActorState::Crashed, _) => EtcdMemberState::Dead,
        (ActorState::Paused, _) => EtcdMemberState::Frozen,
        (ActorState::Running, RaftRole::Leader) if leader == Some(slot) => EtcdMemberState::Leader,
        (ActorState::Running, RaftRole::Candidate | RaftRole::PreCandidate) => {
            EtcdMemberState::Candidate
        }
        (ActorState::Running, RaftRole::Leader | RaftRole::Follower) => EtcdMemberState::Follower,
    }
}
