//! Renders a branch of a session as a scenario that replays to the same digest.

use crate::kernel::SimTime;
use crate::scenario::insert_source_entry::{field_span, with_field};

use super::Session;

/// Formats a time as the value of a scenario's `until` or `clock`.
pub fn format_time_field(time: SimTime) -> String {
    format!("\"{}\"", time.since(SimTime::ZERO))
}

impl Session {
    /// The prompt's kubeconfig, once it has differed from the scenario's.
    pub fn kubeconfig(&self) -> Option<&str> {
        self.kubeconfig.as_deref()
    }

    /// Records the prompt's kubeconfig, which holds the current namespace.
    pub fn set_kubeconfig(&mut self, kubeconfig: Option<&str>) {
        let given = self.timeline().run().plan().kubeconfig.as_deref();
        if self.kubeconfig().or(given) != kubeconfig {
            self.kubeconfig = kubeconfig.map(str::to_owned);
        }
    }

    /// The time at which the text of the branch `number` ends. That branch must exist.
    pub fn end_of(&self, number: usize) -> SimTime {
        let timeline = &self.branches[number].timeline;
        self.scenario_end.map_or(timeline.end(), |end| end.max(timeline.frontier().at))
    }

    /// The branch `number` as a scenario for the file [`Session::path`], with the user's actions as its last steps.
    /// `None` if it has no source.
    pub fn text(&self, number: usize) -> Option<String> {
        let branch = self.branch(number)?;
        let (run, mut text) = (branch.timeline.known(), branch.source.clone()?);
        if let Some(scenario_end) = self.scenario_end {
            text = with_field(&text, &["until"], &format_time_field(self.end_of(number)))?;
            if run.now() < scenario_end || field_span(&text, "clock").is_some() {
                text = with_field(&text, &["clock"], &format_time_field(run.now()))?;
            }
        }
        if let Some(kubeconfig) = &self.kubeconfig {
            text = with_field(&text, &["kubeconfig"], &format!("{kubeconfig:?}"))?;
        }
        run.actions().written_into(&run.with_trial_times(&text))
    }
}
