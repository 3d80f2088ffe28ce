//! Finds the facts of a run that call for a passage of the notes.

use crate::api::well_known_constants::{NS_KUBE_SYSTEM, READY};
use crate::api::{ConditionStatus, EndpointSlice, Kind, Node, Object};
use crate::kernel::{KernelNote, OrderedSet, SimTime, Slot, StableSort as _};
use crate::narration::story::load_rise_times;
use crate::observe::{Fact, FactKind, ObjectChange, Observation};
use crate::runner::Run;
use crate::wire::observer_notes::{RaftNote, RaftRole};
use crate::wire::recorded_command::CommandVerb;
use crate::wire::{FaultEffect, FaultKind, Note};

use super::subjects::Subject;

/// A kind of fact that a passage can explain.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Cue {
    KubeletCrashed,
    NodeUnknown,
    PodEvicted,
    ElectionStarted,
    /// The only member of etcd crashed, so no election follows.
    EtcdCrashed,
    SchedulerChanged,
    DeploymentScaled,
    LoadRose,
    Rescaled,
    LeaderElected,
    EndpointsChanged,
    ReplicaCreated,
    PodBound,
    ContainerStarted,
    PodReady,
}

impl Cue {
    /// The subjects that explain the fact, the most specific one first.
    pub(super) fn subjects(self) -> &'static [Subject] {
        use Subject::{ControllerManager, Etcd, NodeController, Raft};
        match self {
            Cue::KubeletCrashed => &[NodeController, Subject::Kubelet],
            Cue::NodeUnknown => &[NodeController, ControllerManager],
            Cue::PodEvicted => {
                &[Subject::Eviction, Subject::Taint, NodeController, ControllerManager]
            }
            Cue::ElectionStarted => &[Subject::LeaderElection, Raft, Etcd],
            Cue::EtcdCrashed => &[Etcd],
            Cue::SchedulerChanged | Cue::PodBound => &[Subject::Scheduler],
            Cue::DeploymentScaled => &[Subject::Deployment],
            Cue::LoadRose | Cue::Rescaled => &[Subject::Autoscaling],
            Cue::LeaderElected => &[Subject::LogReplication, Raft, Etcd],
            Cue::EndpointsChanged => &[Subject::Endpoint, Subject::Service, Subject::Proxy],
            Cue::ReplicaCreated => &[Subject::ReplicaSet, ControllerManager],
            Cue::ContainerStarted => &[Subject::Kubelet],
            Cue::PodReady => &[Subject::Readiness],
        }
    }

    /// Whether the fact begins something new. The other facts are its consequences.
    pub(super) fn leads(self) -> bool {
        !matches!(
            self,
            Cue::LeaderElected
                | Cue::EndpointsChanged
                | Cue::ReplicaCreated
                | Cue::PodBound
                | Cue::ContainerStarted
                | Cue::PodReady
        )
    }
}

/// The cues of a run so far, in time order. Those of the cluster's startup are left out.
pub(super) fn find_cues(run: &Run) -> Vec<(SimTime, Cue)> {
    let Some(observation) = run.seen() else { return Vec::new() };
    let rises = load_rise_times(run).into_iter().filter(|at| *at <= run.now());
    let mut cues: Vec<(SimTime, Cue)> = rises.map(|at| (at, Cue::LoadRose)).collect();
    let first_step = observation.facts.iter().find(|(_, fact)| disturbs_cluster(fact));
    let starts = first_step.map(|(_, fact)| fact.at).into_iter();
    let Some(start) = starts.chain(cues.iter().map(|(at, _)| *at)).min() else { return cues };

    let mut leaders = Leaders::default();
    for (_, fact) in observation.facts.iter() {
        let cue = match &fact.what {
            FactKind::Changed(change) if fact.at >= start => cue_of_change(change),
            FactKind::Changed(_) => None,
            FactKind::Noted(note) => leaders.cue_of_note(note, fact.actor, observation),
        };
        cues.extend(cue.filter(|_| fact.at >= start).map(|cue| (fact.at, cue)));
    }
    cues.stable_sort_by_key(|(at, _)| *at);
    cues
}

/// Whether a fact is a fault, or a command that scales a workload or removes pods.
fn disturbs_cluster(fact: &Fact) -> bool {
    let FactKind::Noted(note) = &fact.what else { return false };
    if let Note::Fault { kind, effect, .. } = note {
        let is_harmless =
            matches!(kind, FaultKind::OffFromStart | FaultKind::NoTarget | FaultKind::LoadChange);
        return !is_harmless && *effect != FaultEffect::Fails;
    }
    let Note::Kubectl { command, outcome: None } = note else { return false };
    matches!(
        command.verb,
        CommandVerb::Delete { .. } | CommandVerb::Drain | CommandVerb::Evict | CommandVerb::Scale
    )
}

/// The leaders at the fact that is being read, which tell a leader's crash from a follower's.
#[derive(Default)]
struct Leaders {
    etcd_members: OrderedSet<Slot>,
    etcd: Option<Slot>,
    scheduler: Option<Slot>,
}

impl Leaders {
    #[expect(clippy::wildcard_enum_match_arm, reason = "the other notes call for no passage")]
    fn cue_of_note(&mut self, note: &Note, actor: Slot, observation: &Observation) -> Option<Cue> {
        match note {
            Note::Kernel(KernelNote::Crashed(slot)) => {
                if self.etcd.take_if(|leader| leader == slot).is_some() {
                    let has_peers = self.etcd_members.len() > 1;
                    return Some(if has_peers { Cue::ElectionStarted } else { Cue::EtcdCrashed });
                }
                if self.scheduler == Some(*slot) {
                    return Some(Cue::SchedulerChanged);
                }
                let is_kubelet = observation.directory.name(*slot).starts_with("kubelet@");
                is_kubelet.then_some(Cue::KubeletCrashed)
            }
            Note::Raft(RaftNote::Role { role, .. }) => {
                self.etcd_members.insert(actor);
                self.etcd.take_if(|leader| *leader == actor);
                match role {
                    RaftRole::Leader => {
                        self.etcd = Some(actor);
                        Some(Cue::LeaderElected)
                    }
                    RaftRole::Candidate => Some(Cue::ElectionStarted),
                    RaftRole::Follower | RaftRole::PreCandidate => None,
                }
            }
            Note::Leading { lease, leads: true, .. } if lease.as_str() == "kube-scheduler" => {
                self.scheduler.replace(actor).map(|_| Cue::SchedulerChanged)
            }
            Note::Kubectl { command, outcome: None } => (command.verb == CommandVerb::Scale
                && command.has_target_of_kind(Kind::Deployment))
            .then_some(Cue::DeploymentScaled),
            _ => None,
        }
    }
}

fn cue_of_change(change: &ObjectChange) -> Option<Cue> {
    if change.key.namespace == NS_KUBE_SYSTEM {
        return None;
    }
    let is_unknown =
        |node: &Node| node.status.conditions.status(&READY) == Some(ConditionStatus::Unknown);
    let ready_count = |slice: &EndpointSlice| {
        slice.endpoints.iter().filter(|endpoint| endpoint.conditions.ready).count()
    };
    match (&change.old, change.new.as_ref()?) {
        (_, Object::Event(event)) => match event.reason.as_str() {
            // The same reason also reports an eviction that was cancelled.
            "TaintManagerEviction" if event.message.starts_with("Marking") => Some(Cue::PodEvicted),
            "SuccessfulRescale" => Some(Cue::Rescaled),
            "Started" => Some(Cue::ContainerStarted),
            _ => None,
        },
        (Some(Object::Node(old)), Object::Node(new)) => {
            (is_unknown(new) && !is_unknown(old)).then_some(Cue::NodeUnknown)
        }
        (Some(Object::EndpointSlice(old)), Object::EndpointSlice(new)) => {
            (ready_count(old) != ready_count(new)).then_some(Cue::EndpointsChanged)
        }
        (None, Object::Pod(pod)) => {
            (pod.metadata.controller()?.kind == Kind::ReplicaSet).then_some(Cue::ReplicaCreated)
        }
        (Some(Object::Pod(old)), Object::Pod(new)) if old.spec.node_name != new.spec.node_name => {
            Some(Cue::PodBound)
        }
        (Some(Object::Pod(old)), Object::Pod(new)) => {
            (new.is_ready() && !old.is_ready()).then_some(Cue::PodReady)
        }
        _ => None,
    }
}
