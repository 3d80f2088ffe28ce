//! Runs a leader election trial: waits for an etcd leader, crashes it, and waits for a new leader.

use crate::cluster::ActorRole;
use crate::etcd::{Member, MemberFault};
use crate::kernel::{ActorState, Slot};
use crate::steps::StepAction as _;
use crate::steps::election_trial::{ElectionTrial, TRIAL_OVER};
use crate::target::{Election, FaultTarget};
use crate::wire::etcd::{EtcdIn, EtcdTimer};

use super::{DeferredAction, FaultEnding, MemberFaultEnding, StepContext};

impl StepContext<'_> {
    /// Advances the election trial once per heartbeat interval. `victim` contains the leader selected to
    /// crash and its term.
    pub(crate) fn advance_trial(&mut self, trial: ElectionTrial, mut victim: Option<(Slot, u64)>) {
        let members = self.of_role(|role| matches!(role, ActorRole::Etcd(_)));
        let Some(first) = members.first().and_then(|slot| self.member(*slot)) else { return };
        let interval = first.config().heartbeat_interval;
        let has_crashed = victim.is_some_and(|(slot, term)| {
            self.member(slot).is_some_and(|member| member.trial_crash_term() >= Some(term))
        });
        let is_busy =
            victim.is_some_and(|(slot, _)| self.member(slot).is_some_and(Member::is_in_trial));
        if has_crashed && !trial.freeze {
            return;
        }
        match self.agreed_leader(&members) {
            Some((leader, _)) if has_crashed => {
                self.report_fault(&TRIAL_OVER, self.describe_slots(&[leader]), &[]);
                return members.into_iter().for_each(|slot| self.pause(slot));
            }
            Some((leader, term)) if !is_busy => {
                self.report_fault(
                    &ElectionTrial::DESCRIPTIONS[0],
                    self.describe_slots(&[leader]),
                    &[leader],
                );
                let (uneven_logs, crash_after) =
                    (trial.uneven_logs, trial.crash_after.map(|delay| delay.0));
                self.apply_member_fault(
                    leader,
                    MemberFault::ElectionTrial { uneven_logs, crash_after },
                );
                self.sim.inject(leader, EtcdIn::Timer(EtcdTimer::Trial));
                victim = Some((leader, term));
            }
            Some(_) | None => {}
        }
        let next = FaultEnding::Member(MemberFaultEnding::Trial(trial, victim));
        self.deferred.push((interval, DeferredAction::End(&TRIAL_OVER, next)));
    }

    /// The leader and its term, if every running member follows it.
    fn agreed_leader(&self, members: &[Slot]) -> Option<(Slot, u64)> {
        let slot = *self.processes(&FaultTarget::Leader(Election::Etcd)).first()?;
        let leader = self.member(slot)?;
        let running = members.iter().filter(|slot| self.sim.state(**slot) == ActorState::Running);
        let mut running = running.filter_map(|slot| self.member(*slot));
        let is_known = running.all(|member| {
            !leader.node().voters().is_member(member.id())
                || member.reported_leader() == Some(leader.id())
        });
        is_known.then(|| (slot, leader.node().term()))
    }
}
