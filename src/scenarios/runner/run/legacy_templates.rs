//! Keeps the pod names of stored files that depend on how an earlier release handled pod templates.
//!
//! Release 0.2.0 stored a pod's defaults in its template and compared templates literally, so the same update
//! could produce different pod names. Releases up to 0.8.0 omitted every value of a cluster dump, which gives
//! other template hashes. Stored files do not record which release wrote them.
//!
//! Unless a file sets `legacy-templates`, the first recorded change of requests or limits decides: the setting is on
//! if 0.2.0 recorded it. Without such a change, trial runs decide. The setting is then on if more of the generated
//! names that the file refers to exist with it than without it.

use std::sync::Arc;

use crate::api::omitted_values::OMITTED_VALUE;
use crate::api::{Kind, Object};
use crate::kernel::{OrderedSet, SimTime, Span};
use crate::request_loops::is_repeated;
use crate::scenario::dump::omit_in_workloads;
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

/// Tries the plan with the template handling of earlier releases, and returns the variant in which the fewest of the
/// generated names that it refers to are missing. An explicit `legacy-templates` setting takes precedence.
pub(super) fn resolve(plan: Arc<Plan>, seed: Option<u64>) -> Arc<Plan> {
    let is_legacy = if plan.cluster.settings.contains_key(LEGACY_TEMPLATES) {
        Some(plan.has_legacy_templates())
    } else {
        is_legacy_recording(&plan)
    };
    let mut best = if is_legacy == Some(true) { with_legacy_templates(&plan) } else { plan };
    let has_variants = is_legacy.is_none() || best.cluster.snapshot.is_some();
    let mut steps =
        best.steps.iter().enumerate().filter(|(index, _)| !is_repeated(&best.steps, *index));
    if !has_variants
        || !steps.any(|(_, step)| may_change_template(&step.action.value, &step.objects))
    {
        return best;
    }
    let mut fewest = count_missing_names(best.clone(), seed);
    if fewest == 0 {
        return best;
    }
    let mut variants = Vec::new();
    variants.extend(is_legacy.is_none().then(|| with_legacy_templates(&best)));
    for omitted in with_omitted_values(&best) {
        variants.push(omitted.clone());
        variants.extend(is_legacy.is_none().then(|| with_legacy_templates(&omitted)));
    }
    for variant in variants {
        let missing = count_missing_names(variant.clone(), seed);
        if missing < fewest {
            (best, fewest) = (variant, missing);
        }
        if fewest == 0 {
            break;
        }
    }
    best
}

/// Up to two variants of a plan in which the dump's values are omitted, as releases up to 0.8.0 did. The first omits
/// them in the workloads that only steps apply, and the second also in those that are applied at the start.
fn with_omitted_values(plan: &Plan) -> Vec<Arc<Plan>> {
    let Some(mut snapshot) = plan.cluster.snapshot.clone() else { return Vec::new() };
    let id = |object: &Object| (object.kind(), object.key());
    let first: OrderedSet<_> = plan.objects.iter().map(id).collect();
    let later = plan.steps.iter().flat_map(|step| &step.objects).map(id);
    let later: OrderedSet<_> = later.filter(|id| !first.contains(id)).collect();
    let mut variants = Vec::new();
    for applied in [later, first] {
        let before = snapshot.clone();
        omit_in_workloads(
            &mut Arc::make_mut(&mut snapshot).objects,
            &|workload| applied.contains(&id(workload)),
            &|value| value != OMITTED_VALUE,
        );
        if snapshot != before {
            let mut variant = plan.clone();
            variant.cluster.snapshot = Some(snapshot.clone());
            variants.push(Arc::new(variant));
        }
    }
    variants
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
pub(super) fn count_missing_names(plan: Arc<Plan>, seed: Option<u64>) -> usize {
    // The first request of a loop has all of its names.
    let steps = plan.steps.iter().enumerate();
    let steps =
        steps.filter(|(index, step)| step.objects.is_empty() && !is_repeated(&plan.steps, *index));
    let steps = steps.map(|(_, step)| (step.at, find_generated_names(&step.action)));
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
