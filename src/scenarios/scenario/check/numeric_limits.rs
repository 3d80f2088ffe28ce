//! Checks the rates, durations and counts of a scenario against the table of limits.

use super::{ScenarioChecker, initial_node_count};
use crate::api::Object;
use crate::api::job::JobSpec;
use crate::diagnostic::Diagnostic;
use crate::limits;
use crate::manifest::Manifest;
use crate::schema::{Rate, Scenario};
use crate::simulation_texts::diagnostics::{contradictions, input};
use crate::syntax_tree::spanned::Spanned;

/// Checks the run length, the total node count and Job parallelism.
pub(crate) fn check_limits(
    scenario: &Scenario,
    manifests: &[&Manifest],
    check: &mut ScenarioChecker<'_>,
) {
    for item in manifests.iter().flat_map(|manifest| &manifest.objects) {
        if job_spec(&item.object)
            .is_some_and(|job| effective_parallelism(job) > limits::JOB_PARALLELISM)
        {
            let diagnostic = Diagnostic::error(&input::PARALLELISM_TOO_HIGH, item.place);
            check.push_diagnostic(diagnostic.arg("most", limits::JOB_PARALLELISM.to_string()));
        }
    }
    let until = &scenario.until;
    if until.value.0.as_secs() > limits::RUN_HOURS_WARNING * 3600 {
        let long = Diagnostic::warning(&input::LONG_RUN, check.location(until.span));
        let hours = limits::RUN_HOURS_WARNING.to_string();
        check.push_diagnostic(long.arg("until", until.value.to_string()).arg("hours", hours));
    }
    let groups = &scenario.cluster.nodes;
    let counts = groups.iter().map(|group| initial_node_count(group).unwrap_or(1) as usize);
    let total = counts.clone().fold(0, usize::saturating_add);
    // A single oversized group is reported elsewhere.
    let is_new = total > limits::NODES && counts.max() <= Some(limits::NODES);
    if let Some(last) = groups.last().filter(|_| is_new) {
        let diagnostic =
            Diagnostic::error(&contradictions::TOO_MANY_NODES, check.location(last.name.span));
        check.push_diagnostic(
            diagnostic.arg("count", total.to_string()).arg("most", limits::NODES.to_string()),
        );
    }
}

pub(super) fn check_peak_rate(rate: &Spanned<Rate>, check: &mut ScenarioChecker<'_>) {
    let points = rate.value.curve(false).points;
    // Rates are stored in thousandths of a request per second.
    if points.iter().any(|(_, rate)| *rate > limits::REQUESTS_PER_SECOND * 1000) {
        let diagnostic = Diagnostic::error(&input::RATE_TOO_HIGH, check.location(rate.span));
        check.push_diagnostic(diagnostic.arg("most", limits::REQUESTS_PER_SECOND.to_string()));
    }
}

fn job_spec(object: &Object) -> Option<&JobSpec> {
    if let Object::CronJob(cron_job) = object {
        return Some(&cron_job.spec.job_template.spec);
    }
    if let Object::Job(job) = object { Some(&job.spec) } else { None }
}

fn effective_parallelism(job: &JobSpec) -> i32 {
    job.parallelism.unwrap_or(1).min(job.completions.unwrap_or(i32::MAX))
}

pub(super) fn concurrent_pod_count(object: &Object) -> i32 {
    if let Object::Job(job) = object {
        return if job.spec.suspend { 0 } else { effective_parallelism(&job.spec) };
    }
    object.replicas().unwrap_or(i32::from(matches!(object, Object::Pod(_))))
}
