//! Turns on `legacy-templates` for the stored files that depend on how 0.2.0 handled pod templates.
//!
//! That release stored a pod's defaults in its template and compared templates literally, so the same update
//! could produce different pod names. Stored files do not record which release wrote them.

use std::sync::Arc;

use crate::api::{Kind, Object};
use crate::kernel::{OrderedSet, SimTime, Span};
use crate::scenario::generated_names::{LEGACY_TEMPLATES, find_generated_names};
use crate::scenario::plan::Plan;
use crate::scenario::steps::Action;
use crate::scenario::steps::request::SendRequest;

use super::{Run, RunOptions};

/// The query parameter that distinguishes a newly recorded change of resources from a change that 0.2.0
/// recorded.
const CURRENT_RULES: &str = "provaLegacyTemplates=false";
/// The maximum number of simulation steps in a trial run, which detects whether `legacy-templates` is needed.
/// It limits the delay before the real run starts, even for a plan from an untrusted link.
const MAX_TRIAL_STEPS: u64 = 1_000_000;
/// How often a trial run checks whether the names in the expectations exist.
const SAMPLE_INTERVAL: Span = Span::secs(2);

impl Run {
    /// Adds the `CURRENT_RULES` query parameter to a write that changes resources, so that replaying it from
    /// the action journal does not turn on `legacy-templates`.
    pub(crate) fn mark_template_rules(&self, mut request: SendRequest) -> SendRequest {
        if changes_resources(&request) && !self.plan.has_legacy_templates() {
            let path = &mut request.path.value;
            path.push(if path.contains('?') { '&' } else { '?' });
            path.push_str(CURRENT_RULES);
        }
        request
    }
}

fn changes_resources(request: &SendRequest) -> bool {
    let body = request.body.as_ref().map_or("", |body| body.value.as_str());
    matches!(request.method.value.as_str(), "PATCH" | "PUT")
        && ["/apis/apps/", "/apis/batch/"].iter().any(|group| request.path.value.starts_with(group))
        && ["limits", "requests"].iter().any(|field| body.contains(field))
}

/// Returns the plan to run, with `legacy-templates` turned on if needed. An explicit setting takes
/// precedence.
pub(super) fn resolve(plan: Arc<Plan>, seed: Option<u64>) -> Arc<Plan> {
    let is_legacy = if plan.cluster.settings.contains_key(LEGACY_TEMPLATES) {
        plan.has_legacy_templates()
    } else {
        is_legacy_recording(&plan).unwrap_or_else(|| has_legacy_names(&plan, seed))
    };
    if is_legacy { with_legacy_templates(&plan) } else { plan }
}

fn with_legacy_templates(plan: &Plan) -> Arc<Plan> {
    let mut plan = plan.clone();
    plan.cluster.settings.insert(LEGACY_TEMPLATES.to_owned(), "true".to_owned());
    if let Some(snapshot) = &mut plan.cluster.snapshot {
        Arc::make_mut(snapshot).objects.iter_mut().for_each(Object::apply_legacy_template_defaults);
    }
    Arc::new(plan)
}

/// Whether the plan was recorded by release 0.2.0. Returns `None` if no recorded step changes resources. A
/// recorded step is recognized by its time, which is not a whole microsecond.
fn is_legacy_recording(plan: &Plan) -> Option<bool> {
    let mut recorded = plan.steps.iter().filter(|step| !step.at.as_nanos().is_multiple_of(1_000));
    recorded.find_map(|step| {
        let Action::Request(request) = &step.action.value else { return None };
        changes_resources(request).then(|| !request.path.value.contains(CURRENT_RULES))
    })
}

/// Whether the plan refers to generated names that exist only with `legacy-templates`. Compares the numbers
/// of missing names in trial runs with and without that setting.
fn has_legacy_names(plan: &Arc<Plan>, seed: Option<u64>) -> bool {
    if !plan.steps.iter().any(|step| may_change_template(&step.action.value, &step.objects)) {
        return false;
    }
    let missing = count_missing_names(plan.clone(), seed);
    missing > 0 && count_missing_names(with_legacy_templates(plan), seed) < missing
}

fn may_change_template(action: &Action, objects: &[Object]) -> bool {
    if let Action::Request(request) = action {
        return request
            .body
            .as_ref()
            .is_some_and(|body| body.value.to_ascii_lowercase().contains("template"));
    }
    matches!(action, Action::Kubectl(_)) || objects.iter().any(|object| object.template().is_some())
}

/// Runs the plan without observers and counts the generated names that do not exist. A name in a step must
/// exist when the step begins, and any other name at some time during the run.
fn count_missing_names(plan: Arc<Plan>, seed: Option<u64>) -> usize {
    let steps = plan.steps.iter().filter(|step| step.objects.is_empty());
    let steps = steps.map(|step| (step.at, find_generated_names(&step.action)));
    let steps: Vec<_> = steps.filter(|(_, names)| !names.is_empty()).collect();
    let mut expected = find_generated_names(&(&plan.expect, &plan.bookmarks));
    if steps.is_empty() && expected.is_empty() {
        return 0;
    }
    let Ok(mut run) = Run::boot(plan, RunOptions { seed, observe: false }) else { return 0 };
    let mut missing = 0;
    for (at, mut names) in steps {
        let before = at.saturating_sub(Span::nanos(1));
        search_until(&mut run, before, &mut expected);
        remove_existing_at(&mut run, before, &mut names);
        missing += names.len();
    }
    let end = run.plan.until;
    search_until(&mut run, end, &mut expected);
    missing + expected.len()
}

fn search_until(run: &mut Run, end: SimTime, names: &mut OrderedSet<String>) {
    let mut at = run.now();
    while at < end && !names.is_empty() && run.steps < MAX_TRIAL_STEPS {
        at = end.min(at + SAMPLE_INTERVAL);
        remove_existing_at(run, at, names);
    }
}

fn remove_existing_at(run: &mut Run, at: SimTime, names: &mut OrderedSet<String>) {
    while run.steps < MAX_TRIAL_STEPS && run.step_until(at) {}
    if run.sim.world().etcd().len() == 0 {
        return;
    }
    for kind in [Kind::Pod, Kind::ReplicaSet, Kind::ControllerRevision] {
        let objects = run.sim.world().stored(kind);
        names.retain(|name| {
            !objects.iter().any(|object| object.meta().name.contains(name.as_str()))
        });
    }
}
