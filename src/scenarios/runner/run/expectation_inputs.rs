//! Tells the expectations of what no event shows: that a step is about to run, and that a paused leader has timed
//! out.

use crate::judge::StepImpact;
use crate::kernel::SimTime;
use crate::missed_steps::FLAGS_WITH_VALUE;
use crate::scenario::steps::Action;
use crate::wire::etcd::{AlarmAction, EtcdRequest};
use crate::wire::etcdctl_commands::{EtcdctlCommandLine, EtcdctlRequest};

use super::Run;
use super::scheduled_actions::AgendaEntry;

/// The verbs of kubectl that write nothing.
const READING_VERBS: &str = "api-resources api-versions cluster-info config describe diff events explain get logs \
    top version wait";

/// The subcommands of `auth` and `rollout` that write nothing.
const READING_SUBCOMMANDS: [&str; 4] = ["can-i", "history", "status", "whoami"];

fn kubectl_impact(command: &str) -> StepImpact {
    let words: Vec<&str> = command.split_whitespace().take_while(|word| *word != "--").collect();
    // The value of a flag can be spelled like a verb, as in `-n logs`.
    let is_flag_value = |index: usize| index > 0 && FLAGS_WITH_VALUE.contains(&words[index - 1]);
    let position = (0..words.len())
        .find(|index| !is_flag_value(*index) && prova_kubectl::is_verb(words[*index]));
    let verb = position.map_or("", |index| words[index]);
    let is_dry_run = |word: &&str| word.starts_with("--dry-run") && *word != "--dry-run=none";
    let has_reading_subcommand = matches!(verb, "auth" | "rollout")
        && words.iter().any(|word| READING_SUBCOMMANDS.contains(word));
    if READING_VERBS.split(' ').any(|other| other == verb)
        || has_reading_subcommand
        || words.iter().any(is_dry_run)
    {
        StepImpact::None
    } else if verb == "exec" {
        StepImpact::Indirect
    } else {
        StepImpact::Direct
    }
}

fn is_etcdctl_read(command: &str) -> bool {
    let Ok(line) = command.parse::<EtcdctlCommandLine>() else { return true };
    let EtcdctlRequest::Plain(request) = line.request else {
        return matches!(line.request, EtcdctlRequest::Watch(..));
    };
    matches!(&request, EtcdRequest::Alarm(alarm) if alarm.action == AlarmAction::Get)
        || matches!(&request, EtcdRequest::Txn(txn) if txn.is_read_only())
        || matches!(
            request,
            EtcdRequest::Range(_)
                | EtcdRequest::LeaseTimeToLive(_)
                | EtcdRequest::LeaseLeases
                | EtcdRequest::HashKv(_)
                | EtcdRequest::Status
                | EtcdRequest::MemberList
        )
}

fn impact_of(action: &Action) -> StepImpact {
    if let Action::Kubectl(kubectl) = action {
        return kubectl_impact(&kubectl.command.value);
    }
    if matches!(action, Action::SnapshotSave(_) | Action::UseContext(_) | Action::CreateToken(_))
        || matches!(action, Action::Etcdctl(etcdctl) if is_etcdctl_read(&etcdctl.command.value))
    {
        StepImpact::None
    } else if matches!(action, Action::Recover(_) | Action::Resume(_) | Action::Heal(_))
        || matches!(action, Action::LoadChange(_) | Action::SetMetric(_) | Action::EtcdLoad(_))
    {
        StepImpact::Indirect
    } else {
        StepImpact::Direct
    }
}

impl Run {
    /// Call this just before an entry of the agenda is executed.
    pub(super) fn announce_step(&mut self, entry: &AgendaEntry) {
        let impact = if let AgendaEntry::Step(number) = entry {
            Some(impact_of(&self.plan.steps[*number].action.value))
        } else if let AgendaEntry::Action(number) = entry {
            self.actions.get(*number).map(|entry| impact_of(&entry.action))
        } else {
            None
        };
        if let (Some(impact), Some(observation)) = (impact, &self.observation) {
            self.evaluator.before_step(self.sim.now(), impact, observation);
        }
    }

    /// Moves the clock to each timeout of a paused leader up to `next`, and evaluates the expectations there.
    #[inline]
    pub(super) fn pass_leader_timeouts(&mut self, next: SimTime) {
        while let Some(at) = self.seen().and_then(|observation| observation.next_leader_timeout())
            && at <= next
        {
            self.open_and_close_windows(at);
            self.sim.advance_to(at);
            if let Some(observation) = &mut self.observation {
                observation.end_leader_timeouts(at);
            }
            self.evaluate_changes();
        }
    }
}
