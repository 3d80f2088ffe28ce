//! Finds the images, metrics and webhooks that a scenario names but that nothing in its run uses.

use serde_json::Value;

use crate::api::{Kind, Object};
use crate::kernel::OrderedSet;
use crate::observe::{Fact, FactKind, Observation};
use crate::run::Run;
use crate::runtime::matches_image;
use crate::scenario::did_you_mean::find_similar_words;
use crate::scenario::faults::image_pull_failure::ImagePullFailure;
use crate::scenario::plan::{Plan, PlannedStep};
use crate::scenario::steps::Action;
use crate::verdict::Untested;
use crate::wire::{FaultKind, Note};

use super::{Miss, MissReason};

/// Reports the entries of `cluster.images` and `cluster.webhooks` that match no image or webhook of the run.
pub(super) fn find_unused_models(plan: &Plan, observation: &Observation) -> Vec<Untested> {
    let mut misses = Vec::new();
    let declared = image_names(plan.objects.iter().flat_map(images_of));
    // Search the run's whole history only if a configured image is not in the manifests.
    if plan.cluster.images.keys().any(|name| !declared.contains(name.as_str())) {
        let used = used_images(plan, observation);
        let unused = plan.cluster.images.keys().filter(|name| !used.contains(name.as_str()));
        misses.extend(unused.map(|name| unused_image(MissReason::UnusedImageModel, name, &used)));
    }
    if !plan.cluster.webhooks.is_empty() {
        let kinds = [Kind::MutatingWebhookConfiguration, Kind::ValidatingWebhookConfiguration];
        let objects =
            all_objects(plan, observation).filter(|object| kinds.contains(&object.kind()));
        let used = names_in(objects, "/webhooks", &["/name"]);
        let names = plan.cluster.webhooks.keys();
        misses.extend(
            names.filter_map(|name| find_unused(MissReason::UnusedWebhookModel, name, &used)),
        );
    }
    misses.into_iter().map(|miss| miss.to_finding(None).at_key(miss.name)).collect()
}

/// Returns why a step had no effect, for the steps whose target may appear at any later time.
pub(super) fn find_unused_in_step(
    step: &PlannedStep,
    run: &Run,
    observation: &Observation,
) -> Option<Miss> {
    let action = &step.action.value;
    if let Action::SetMetric(metric) = action {
        let objects = all_objects(run.plan(), observation);
        let autoscalers = objects.filter(|object| object.kind() == Kind::HorizontalPodAutoscaler);
        let names = ["/pods/metric/name", "/object/metric/name", "/external/metric/name"];
        let used = names_in(autoscalers, "/spec/metrics", &names);
        return find_unused(MissReason::UnusedMetric, &metric.name.value, &used);
    }
    let has_begun = |(_, fact): (_, &Fact)| {
        fact.at >= step.at
            && matches!(
                &fact.what,
                FactKind::Noted(Note::Fault { kind: FaultKind::ElectionTrial, .. })
            )
    };
    let has_missed =
        matches!(action, Action::ElectionTrial(_)) && !observation.facts.iter().any(has_begun);
    has_missed.then(|| Miss::new(MissReason::NoLeader, ""))
}

/// Finds a pull failure for an image that nothing in the run uses.
pub(super) fn find_unused_image(
    fault: &ImagePullFailure,
    run: &Run,
    observation: &Observation,
) -> Option<Miss> {
    let (pattern, used) = (&fault.image.value, used_images(run.plan(), observation));
    if used.iter().any(|image| matches_image(pattern, image)) {
        return None;
    }
    Some(unused_image(MissReason::UnusedImage, pattern, &used))
}

fn find_unused(reason: MissReason, name: &str, used: &OrderedSet<String>) -> Option<Miss> {
    let similar = || find_similar_words(name, used.iter().map(String::as_str));
    (!used.contains(name)).then(|| Miss::new(reason, name).suggest(similar()))
}

fn unused_image(reason: MissReason, name: &str, used: &OrderedSet<&str>) -> Miss {
    let with_registry = used.iter().filter(|image| image.ends_with(&format!("/{name}")));
    let similar = find_similar_words(name, used.iter().copied());
    Miss::new(reason, name).suggest(with_registry.map(|image| (*image).to_owned()).chain(similar))
}

/// The names of all images that the run uses.
fn used_images<'r>(plan: &'r Plan, observation: &'r Observation) -> OrderedSet<&'r str> {
    let manual = plan.manual_deployment.iter().flat_map(|deployment| &deployment.containers);
    let in_steps = plan.steps.iter().filter_map(|step| {
        let Action::SetImage(change) = &step.action.value else { return None };
        Some(change.image.as_str())
    });
    let all = all_objects(plan, observation).flat_map(images_of).chain(in_steps);
    image_names(all.chain(manual.map(|container| container.image.as_str())))
}

/// The image names, each also without its digest and without its tag, because `cluster.images` may use any of
/// these forms.
fn image_names<'r>(all: impl Iterator<Item = &'r str>) -> OrderedSet<&'r str> {
    let mut images = OrderedSet::new();
    for image in all.collect::<OrderedSet<_>>() {
        let tagged = image.split('@').next().unwrap_or(image);
        let untagged = tagged.rsplit_once(':').filter(|(_, tag)| !tag.contains('/'));
        images.extend([image, tagged, untagged.map_or(tagged, |(name, _)| name)]);
    }
    images
}

fn images_of(object: &Object) -> impl Iterator<Item = &str> {
    let specs = object.pod_spec().into_iter();
    specs
        .flat_map(|spec| spec.init_containers.iter().chain(&*spec.containers))
        .map(|container| container.image.as_str())
}

/// Collects the strings at the JSON pointers `names` from each entry of the array at the JSON pointer `list`,
/// for all objects.
fn names_in<'r>(
    objects: impl Iterator<Item = &'r Object>,
    list: &str,
    names: &[&str],
) -> OrderedSet<String> {
    let mut found = OrderedSet::new();
    for json in objects.map(Object::to_json) {
        for entry in json.pointer(list).and_then(Value::as_array).into_iter().flatten() {
            found.extend(
                names.iter().filter_map(|name| entry.pointer(name)?.as_str()).map(str::to_owned),
            );
        }
    }
    found
}

/// Every object that the plan declares or that existed during the run, with repeats.
pub(super) fn all_objects<'r>(
    plan: &'r Plan,
    observation: &'r Observation,
) -> impl Iterator<Item = &'r Object> {
    let dump = plan.cluster.snapshot.iter().flat_map(|snapshot| &snapshot.objects);
    let declared = plan.objects.iter().chain(plan.steps.iter().flat_map(|step| &step.objects));
    let past = observation.facts.iter().filter_map(|(_, fact)| changed_object(fact));
    declared.chain(dump).chain(observation.model.everything()).chain(past)
}

pub(super) fn changed_object(fact: &Fact) -> Option<&Object> {
    let FactKind::Changed(change) = &fact.what else { return None };
    change.either()
}
