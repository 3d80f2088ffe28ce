//! Checks the rates, durations and counts of a scenario against the table of limits.

use super::{Check, first_count};
use crate::api::Object;
use crate::api::job::JobSpec;
use crate::scenario::diagnostic::Diagnostic;
use crate::scenario::limits;
use crate::scenario::manifest::Manifest;
use crate::scenario::schema::{Rate, Scenario};
use crate::scenario::syntax_tree::spanned::Spanned;
use crate::texts::diagnostics::{contradictions, input};

/// The length of the run, the nodes of all groups together, and the pods of Jobs.
pub(crate) fn amounts(scenario: &Scenario, manifests: &[&Manifest], check: &mut Check<'_>) {
    for item in manifests.iter().flat_map(|manifest| &manifest.objects) {
        if job(&item.object).is_some_and(|job| parallelism(job) > limits::JOB_PARALLELISM) {
            let found = Diagnostic::error(&input::PARALLELISM_TOO_HIGH, item.place);
            check.push(found.arg("most", limits::JOB_PARALLELISM.to_string()));
        }
    }
    let until = &scenario.until;
    if until.value.0.as_secs() > limits::RUN_HOURS_WARNING * 3600 {
        let long = Diagnostic::warning(&input::LONG_RUN, check.place(until.span));
        let hours = limits::RUN_HOURS_WARNING.to_string();
        check.push(long.arg("until", until.value.to_string()).arg("hours", hours));
    }
    let groups = &scenario.cluster.nodes;
    let counts = groups.iter().map(|group| first_count(group).unwrap_or(1) as usize);
    let total = counts.clone().fold(0, usize::saturating_add);
    // A group that is too large by itself has its own finding.
    let is_new = total > limits::NODES && counts.max() <= Some(limits::NODES);
    if let Some(last) = groups.last().filter(|_| is_new) {
        let found = Diagnostic::error(&contradictions::TOO_MANY_NODES, check.place(last.name.span));
        check.push(found.arg("count", total.to_string()).arg("most", limits::NODES.to_string()));
    }
}

/// The highest point of a rate.
pub(super) fn peak(rate: &Spanned<Rate>, check: &mut Check<'_>) {
    let points = rate.value.curve(false).points;
    // Rates are kept in thousandths.
    if points.iter().any(|(_, rate)| *rate > limits::REQUESTS_PER_SECOND * 1000) {
        let found = Diagnostic::error(&input::RATE_TOO_HIGH, check.place(rate.span));
        check.push(found.arg("most", limits::REQUESTS_PER_SECOND.to_string()));
    }
}

fn job(object: &Object) -> Option<&JobSpec> {
    if let Object::CronJob(own) = object {
        return Some(&own.spec.job_template.spec);
    }
    if let Object::Job(own) = object { Some(&own.spec) } else { None }
}

fn parallelism(job: &JobSpec) -> i32 {
    job.parallelism.unwrap_or(1).min(job.completions.unwrap_or(i32::MAX))
}

/// How many pods an object asks for at one time.
pub(super) fn pods_at_once(object: &Object) -> i32 {
    if let Object::Job(job) = object {
        return if job.spec.suspend { 0 } else { parallelism(&job.spec) };
    }
    object.replicas().unwrap_or(i32::from(matches!(object, Object::Pod(_))))
}
