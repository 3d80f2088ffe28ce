//! Summarizes the start of a run in one line: what was applied, and what became ready.

use crate::LineSeverity;
use crate::fact_sentence::format_fact;
use crate::kernel::{SimTime, Span};
use crate::scenario::Plan;
use crate::simulation_texts::narration::NarrationMessage;
use crate::simulation_texts::story::StoryText;
use crate::simulation_texts::{Key as _, Lang};
use crate::wire::recorded_command::CommandVerb;

use super::stops::unfolding::unfold_start_up;
use super::story_line::{StoryLine, list_names};
use super::workloads::QUIET_TIME;
use super::{Story, StoryFact};

/// The startup summary is printed after this long, even if workloads are still making progress.
const MAX_LENGTH: Span = Span::mins(5);

#[derive(Debug, Default)]
pub(super) struct StartUp {
    /// The time of the first `kubectl apply` and the time of the latest startup progress. `None` if no
    /// startup is in progress.
    period: Option<(SimTime, SimTime)>,
    /// When the last of the initial `kubectl apply` commands was answered.
    applied_at: SimTime,
    objects: usize,
    /// The number of initial `kubectl apply` commands that have not begun yet.
    applies_left: usize,
    /// The times of the scenario steps that also apply objects. These steps are not part of the startup.
    later_applies: Vec<SimTime>,
    /// The running `kubectl apply` command, and the text that describes it in the report.
    running: Option<(String, String)>,
    /// The text that is shown instead of the number of applied objects if some were refused.
    failed_command: Option<String>,
    /// The numbers of containers and machines of a scenario without Kubernetes.
    manual_deployment: Option<(usize, usize)>,
    /// The workloads that have become ready, with their numbers of pods.
    ready: Vec<String>,
    /// The workloads that have failed, or became ready only after a step.
    late: Vec<String>,
    /// The lines on the programs that have acquired their Lease. Only an unfolded story has any.
    leaders: Vec<StoryLine>,
}

impl StartUp {
    pub(super) fn new(plan: &Plan) -> Self {
        let applying = plan.steps.iter().filter(|step| !step.objects.is_empty());
        StartUp {
            objects: plan.objects.len(),
            applies_left: if plan.objects.is_empty() { 0 } else { plan.applies().count() },
            later_applies: applying.map(|step| step.at).collect(),
            manual_deployment: plan
                .manual_deployment
                .as_ref()
                .map(|manual| (manual.containers.len(), plan.cluster.nodes.len())),
            ..StartUp::default()
        }
    }

    pub(super) fn since(&self) -> Option<SimTime> {
        self.period.map(|(from, _)| from)
    }

    /// Records the start of a command. Returns whether it applies the plan's initial manifests.
    pub(super) fn on_command(&mut self, fact: StoryFact<'_>, lang: Lang) -> bool {
        let command = fact.field("command");
        let is_initial = self.applies_left > 0
            && fact.command().is_some_and(|command| command.verb == CommandVerb::Apply)
            && !self.later_applies.contains(&fact.at);
        if is_initial {
            self.applies_left -= 1;
            self.running = Some((command.to_owned(), format_fact(fact.fields, lang).1));
            self.period.get_or_insert((fact.at, fact.at));
        }
        is_initial
    }

    pub(super) fn on_answer(&mut self, fact: StoryFact<'_>) {
        let Some((_, sentence)) =
            self.running.take_if(|(command, _)| command == fact.field("command"))
        else {
            return;
        };
        self.extend(fact.at);
        self.applied_at = fact.at;
        if fact.fields.field("error").is_some() {
            self.failed_command = Some(sentence);
        }
    }

    pub(super) fn on_manual_setup(&mut self, at: SimTime) {
        self.period = self.period.or(self.manual_deployment.map(|_| (at, at)));
    }

    pub(super) fn on_ready(&mut self, at: SimTime, workload: &str, pods: usize) {
        self.ready.extend((pods > 0).then(|| format!("{workload} {pods}")));
        self.extend(at);
    }

    pub(super) fn on_late(&mut self, workload: &str) {
        self.late.push(workload.to_owned());
    }

    pub(super) fn on_leader(&mut self, line: StoryLine) {
        self.extend(line.from);
        self.leaders.push(line);
    }

    fn extend(&mut self, at: SimTime) {
        self.period = self.period.map(|(from, to)| (from, to.max(at)));
    }
}

impl Story {
    pub(super) fn close_start_up(&mut self, now: SimTime, is_end: bool) {
        let (lang, start_up) = (self.lang, &mut self.start_up);
        let Some((from, to)) = start_up.period else { return };
        let is_applied = start_up.applies_left == 0 && start_up.running.is_none();
        let is_over =
            is_applied && now.since(to) > QUIET_TIME && !self.workloads.is_starting_up(now);
        if !is_over && !is_end && now.since(from) < MAX_LENGTH {
            return;
        }
        let stalled = self.workloads.end_start_up();
        // The counts of a workload that is not ready are those of this moment.
        let counted_at = if stalled.is_empty() { to } else { now };
        let unready = [std::mem::take(&mut start_up.late), stalled].concat();
        let command = start_up
            .failed_command
            .take()
            .or(start_up.running.take().map(|(_, sentence)| sentence));
        let text = match start_up.manual_deployment {
            Some((count, nodes)) => NarrationMessage::SetUpByHand
                .fill(lang, &[("count", count.to_string()), ("nodes", nodes.to_string())]),
            None => command.clone().unwrap_or_else(|| {
                StoryText::Applied.fill(lang, &[("count", start_up.objects.to_string())])
            }),
        };
        let mut line = StoryLine::sentence(from, (LineSeverity::Act, text));
        line.to = to;
        let is_healthy = is_applied && unready.is_empty() && command.is_none();
        let label = if is_healthy { StoryText::AllReady } else { StoryText::SomeReady };
        for (label, names) in [(label, &start_up.ready), (StoryText::NotReady, &unready)] {
            line.clauses.extend(
                (!names.is_empty())
                    .then(|| label.fill(lang, &[("names", list_names(lang, names))])),
            );
        }
        let StartUp { applied_at, mut leaders, .. } = std::mem::take(start_up);
        if !self.is_unfolded() {
            self.timeline.add(line);
            return;
        }
        line.to = counted_at;
        let is_interrupted = !unready.is_empty()
            || self.timeline.lines().any(|step| step.is_step && step.from <= to);
        // If the start is interrupted, its last line comes late, and the leader may have changed by then.
        if !is_interrupted {
            line.clauses.extend(leaders.drain(..).map(|leader| leader.text(lang)));
        }
        for line in unfold_start_up(line, applied_at, is_interrupted).into_iter().chain(leaders) {
            self.timeline.add(line);
        }
    }
}
