//! The units that a search names and omits. A typed command is one, although each of its requests is a step.

use crate::kernel::SimTime;
use crate::observe::Fact;
use crate::runner::{CommandStarts, NumberedStep, Run};
use crate::scenario::source::Span;
use crate::scenario::steps::Action;

/// A step, or all steps that one typed command sent.
#[derive(Clone, Debug)]
pub(super) struct Command {
    /// The number of the first step.
    pub(super) number: usize,
    /// The time of the first step.
    pub(super) at: SimTime,
    /// Invariant: there is at least one step.
    pub(super) steps: Vec<NumberedStep>,
}

/// Whether Prova generated the step for a run of plain manifests, for example to trigger a CronJob's first
/// run. The user did not write such a step, and so cannot correct it.
fn is_generated(run: &Run, step: &NumberedStep) -> bool {
    let planned = run.plan().steps.get(step.number);
    run.plan().expects_health
        && matches!(step.action, Action::CreateJob(_) | Action::Apply(_))
        && planned.is_some_and(|planned| planned.action.span == Span::default())
}

impl Command {
    /// The commands of a run so far, in the order in which they began.
    pub(super) fn all_of(run: &Run) -> Vec<Command> {
        let mut steps = run.numbered_steps();
        steps.retain(|step| step.at <= run.now() && !is_generated(run, step));

        let mut commands: Vec<Command> = Vec::new();
        let mut starts = CommandStarts::default();
        let mut last_typed: Option<usize> = None;
        for step in &steps {
            // A step of the plan may run between two requests of a command, such as the evictions of a drain.
            let is_typed = step.action.typed_command().is_some();
            if is_typed
                && !starts.is_start(step.at, &step.action)
                && let Some(index) = last_typed
            {
                commands[index].steps.push(step.clone());
                continue;
            }
            if is_typed {
                last_typed = Some(commands.len());
            }
            commands.push(Command { number: step.number, at: step.at, steps: vec![step.clone()] });
        }
        commands
    }

    /// Whether this command started a fault or a request.
    pub(super) fn has_started(&self, fact: &Fact) -> bool {
        let is_start = |step: &NumberedStep| {
            step.events.as_ref().map_or(fact.at == step.at, |events| events.contains(&fact.event))
        };
        self.steps.iter().any(is_start) || self.has_started_late(fact)
    }

    /// Whether this command started a fault after it had waited for its target.
    pub(super) fn has_started_late(&self, fact: &Fact) -> bool {
        let mut later = self.steps.iter().flat_map(|step| &step.later_events);
        later.any(|events| events.contains(&fact.event))
    }
}
