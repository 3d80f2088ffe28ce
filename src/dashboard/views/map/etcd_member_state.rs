//! Collects the state of etcd's members, and whether writes are possible.

use crate::cluster::{Group, Role as Seat};
use crate::dashboard::page_model::Target;
use crate::dashboard::picture::{Member, Shut, Standing};
use crate::dashboard::view_context::Scene;
use crate::dashboard::views::shared_helpers::is_alive;
use crate::kernel::{ActorState, Slot};
use crate::raft::{Role as RaftRole, VoterSet};
use crate::wire::etcd::AlarmType;

/// The members, as they stand in truth.
pub(super) fn members(scene: &Scene<'_>) -> Vec<Member> {
    let (world, directory) = (scene.run.sim().world(), &scene.seen.directory);
    let leader = leader(scene);
    let member = |(number, place): (u32, usize)| {
        let own = world.etcd_member(place)?;
        let slot = directory.slot(Seat::Etcd(number));
        Some(Member {
            target: Target::Process(slot),
            name: directory.name(slot),
            standing: standing(scene, (slot, own), leader),
            votes: membership(scene).is_none_or(|all| all.contains(own.node().id())),
            is_cut: is_cut(scene, slot),
            is_slow: own.disk().fsync() != own.config().fsync,
        })
    };
    (0..).zip(0..world.etcd().len()).filter_map(member).collect()
}

/// The member that leads: in the highest term of those that live.
pub(in crate::dashboard::views) fn leader(scene: &Scene<'_>) -> Option<Slot> {
    scene.run.sim().world().leader(Group::Etcd, |slot| is_alive(scene, slot))
}

/// Whether a member runs and the network parts it from so many others that no majority is left to it.
pub(in crate::dashboard::views) fn is_cut(scene: &Scene<'_>, slot: Slot) -> bool {
    let (sim, directory) = (scene.run.sim(), &scene.seen.directory);
    let all = directory.counts().etcd_members;
    let others =
        (0..all).map(|number| directory.slot(Seat::Etcd(number))).filter(|other| *other != slot);
    let is_parted =
        |other: &Slot| sim.links().severs(slot, *other) || sim.links().severs(*other, slot);
    is_alive(scene, slot) && others.filter(is_parted).count() * 2 >= all as usize
}

/// Who belongs to the cluster, as the member knows it that has applied most.
fn membership<'s>(scene: &Scene<'s>) -> Option<&'s VoterSet> {
    let nodes = scene.run.sim().world().etcd().map(crate::etcd::Member::node);
    let newest = nodes.max_by_key(|node| node.applied_index())?;
    Some(newest.voters()).filter(|all| !all.ids().is_empty())
}

/// How a member stands; of those that believe to lead, one does.
pub(in crate::dashboard::views) fn standing(
    scene: &Scene<'_>,
    (slot, member): (Slot, &crate::etcd::Member),
    leader: Option<Slot>,
) -> Standing {
    let (id, all) = (member.node().id(), membership(scene));
    match (scene.run.sim().state(slot), member.node().role()) {
        _ if all.is_some_and(|all| !all.is_member(id)) => Standing::Removed,
        (ActorState::Running, _) if all.is_some_and(|all| !all.contains(id)) => Standing::Learner,
        (ActorState::Crashed, _) => Standing::Dead,
        (ActorState::Paused, _) => Standing::Frozen,
        (ActorState::Running, RaftRole::Leader) if leader == Some(slot) => Standing::Leader,
        (ActorState::Running, RaftRole::Candidate | RaftRole::PreCandidate) => Standing::Candidate,
        (ActorState::Running, RaftRole::Leader | RaftRole::Follower) => Standing::Follower,
    }
}

/// Why nothing can be written.
pub(super) fn shut(scene: &Scene<'_>, members: &[Member]) -> Option<Shut> {
    let (sim, directory) = (scene.run.sim(), &scene.seen.directory);
    let servers = (0..directory.counts().control_planes).map(Seat::ApiServer);
    let mut answer = servers.map(|server| sim.state(directory.slot(server)));
    if !answer.any(|state| state == ActorState::Running) {
        return Some(Shut::NoApi);
    }
    let (alive, all) = Member::voters(members);
    if alive * 2 <= all {
        return Some(Shut::NoMajority);
    }
    if sim.world().etcd().any(|member| member.store().has_alarm(AlarmType::NoSpace)) {
        return Some(Shut::NoSpace);
    }
    let leads = |member: &Member| member.standing == Standing::Leader;
    // Before the first election nobody has missed a leader yet.
    let missed = scene.seen.metrics.elections > 0;
    (missed && !members.iter().any(leads)).then_some(Shut::NoLeader)
}
