//! Collects the state of etcd's members, and whether writes are possible.

use crate::cluster::{ActorRole, ElectionGroup};
use crate::dashboard::page_model::Target;
use crate::dashboard::picture::{EtcdMemberState, EtcdMemberView};
use crate::dashboard::view_context::ViewContext;
use crate::dashboard::views::shared_helpers::is_process_running;
use crate::kernel::{ActorState, Slot};
use crate::raft::{Role as RaftRole, VoterSet};

/// The actual state of each etcd member.
pub(super) fn collect_member_states(cx: &ViewContext<'_>) -> Vec<EtcdMemberView> {
    let (world, directory) = (cx.run.sim().world(), &cx.seen.directory);
    let leader = current_leader(cx);
    let member = |(number, index): (u32, usize)| {
        let member = world.etcd_member(index)?;
        let slot = directory.slot(ActorRole::Etcd(number));
        // The map shows each member's local state, so a stale leader is still shown as a leader.
        let standing = member_role(cx, (slot, member), Some(slot));
        Some(EtcdMemberView {
            target: Target::Process(slot),
            name: directory.name(slot),
            standing,
            is_deposed: standing == EtcdMemberState::Leader && leader != Some(slot),
            votes: current_voters(cx).is_none_or(|voters| voters.contains(member.node().id())),
            is_cut: is_partitioned(cx, slot),
            is_slow: member.disk().fsync() != member.config().fsync,
        })
    };
    (0..).zip(0..world.etcd().len()).filter_map(member).collect()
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

/// The cluster membership according to the member with the highest applied index.
fn current_voters<'s>(cx: &ViewContext<'s>) -> Option<&'s VoterSet> {
    let nodes = cx.run.sim().world().etcd().map(crate::etcd::Member::node);
    let newest = nodes.max_by_key(|node| node.applied_index())?;
    Some(newest.voters()).filter(|voters| !voters.ids().is_empty())
}

/// The role to display for a member. If several members claim leadership, only `leader` is shown as the
/// leader.
pub(in crate::dashboard::views) fn member_role(
    cx: &ViewContext<'_>,
    (slot, member): (Slot, &crate::etcd::Member),
    leader: Option<Slot>,
) -> EtcdMemberState {
    let (id, voters) = (member.node().id(), current_voters(cx));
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
