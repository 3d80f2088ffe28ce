//! The pass criteria of an experiment.

pub(super) mod jobs;
pub(super) mod pod_groups;
pub(super) mod roles;

use crate::scenario::ignored_objects::name_to_ignore;
use crate::ui_texts::ask::findings::FindingText;

use super::localize;
use super::study::{AskError, ClusterDumpStudy};
use super::survey::SurveyedWorkload;
use super::trial::AskTrial;

/// The least severe impact that makes a node loss or drain experiment fail.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum FailOn {
    /// Fail if a workload has no ready pod at any time. This is the default for node losses.
    Outage,
    /// Fail only if the cluster does not recover by itself. This is the default for drains.
    Lasting,
}

impl ClusterDumpStudy {
    /// Returns an error if an `--ignore` name matches no object of the dump or the manifests.
    pub fn check_ignored_names(&self) -> Result<(), AskError> {
        if self.options.ignore.is_empty() {
            return Ok(());
        }
        let mut known = self.plan_with_manifests()?.ignorable_names();
        let workloads = self.settled_trial(1)?.survey.workloads.keys();
        known.extend(workloads.map(|(_, key)| name_to_ignore(key)));
        let Some(name) = self.options.ignore.iter().find(|name| !known.contains(*name)) else {
            return Ok(());
        };
        let text = localize!(self.lang, FindingText::NothingToIgnore, name = name);
        Err(self.unknown_name_error(text, name, known.into_iter().collect()))
    }

    /// Whether a node loss experiment may pass even if this workload is down until its pods are replaced.
    pub(super) fn tolerates_outage(&self, workload: &SurveyedWorkload, trial: &AskTrial) -> bool {
        match self.options.fail_on {
            Some(level) => level == FailOn::Lasting,
            None => roles::is_background_add_on(workload, trial.committed_state()),
        }
    }
}
