//! Checks across the objects of a file: duplicate names and dangling references.

use super::document_to_object::{Manifest, ManifestObject};
use super::prerequisites::Definitions;
use crate::api::horizontal_pod_autoscaler::CrossVersionObjectReference;
use crate::api::{Kind, Object, Pod, Service};
use crate::kernel::{OrderedMap, OrderedSet};
use crate::scenario::caveats::simulated_operator_outputs;
use crate::scenario::diagnostic::{Diagnostic, Diagnostics};
use crate::scenario::did_you_mean::nearest;
use crate::scenario::source::Place;
use crate::texts::diagnostics::{SecondaryLabel, api_validation};

/// Namespaces that every cluster has.
pub(crate) const SYSTEM_NAMESPACES: &[&str] =
    &["default", "kube-system", "kube-public", "kube-node-lease"];

/// Looks at all objects of one load together; they may stand in several files.
pub(crate) fn check_together(manifests: &[&Manifest], found: &mut Diagnostics) {
    duplicates(manifests, found);
    Definitions::of(manifests.iter().copied()).missing(manifests, found);
    if !found.has_errors() {
        // A document with errors is not among the objects; what it would have brought is unknown.
        namespaces(manifests, found);
        references(manifests, found);
    }
}

/// Two objects of one kind and name: kubectl applies the second over the first.
fn duplicates(manifests: &[&Manifest], found: &mut Diagnostics) {
    let mut first: OrderedMap<(Kind, String), Place> = OrderedMap::new();
    for item in manifests.iter().flat_map(|manifest| &manifest.objects) {
        let key = (item.object.kind(), item.object.key().to_string());
        if item.object.meta().name.is_empty() {
            continue;
        }
        if let Some(place) = first.get(&key) {
            let again = Diagnostic::warning(&api_validation::DUPLICATE_OBJECT, item.place)
                .arg("kind", key.0.name())
                .arg("name", key.1)
                .also(*place, SecondaryLabel::FirstHere);
            found.push(again);
        } else {
            first.insert(key, item.place);
        }
    }
}

/// The namespaces that the manifests make.
fn made<'a>(manifests: &[&'a Manifest]) -> OrderedSet<&'a str> {
    let objects = manifests.iter().flat_map(|manifest| &manifest.objects);
    let known = objects.filter(|item| item.object.kind() == Kind::Namespace);
    known.map(|item| item.object.meta().name.as_str()).collect()
}

/// The objects whose namespace nobody makes, with its name.
fn homeless<'a>(manifests: &[&'a Manifest]) -> Vec<(&'a str, &'a ManifestObject)> {
    let known = made(manifests);
    let objects = manifests.iter().flat_map(|manifest| &manifest.objects);
    let namespaced = objects.filter(|item| item.object.kind().is_namespaced());
    let named = namespaced.map(|item| (item.object.meta().namespace.as_str(), item));
    named.filter(|(name, _)| !SYSTEM_NAMESPACES.contains(name) && !known.contains(name)).collect()
}

/// The namespaces that the objects need and no manifest makes.
pub(crate) fn missing_namespaces<'a>(manifests: &[&'a Manifest]) -> OrderedSet<&'a str> {
    homeless(manifests).into_iter().map(|(name, _)| name).collect()
}

/// An object in a namespace that nobody creates is refused by the API server; one warning a name.
fn namespaces(manifests: &[&Manifest], found: &mut Diagnostics) {
    let known = made(manifests);
    let mut told = OrderedSet::new();
    for (namespace, item) in homeless(manifests) {
        if !told.insert(namespace) {
            continue;
        }
        let span = item.node.at(&["metadata", "namespace"]).map(|node| node.span);
        let place = Place { span: span.unwrap_or(item.place.span), ..item.place };
        let near = nearest(namespace, known.iter().copied());
        let missing = Diagnostic::warning(&api_validation::NAMESPACE_MISSING, place);
        found.push(missing.arg("name", namespace).suggest(near));
    }
}

/// Services whose selector matches no pod of `objects`, and autoscalers without their target.
///
/// A Service and its pods may live in two files.
#[expect(clippy::wildcard_enum_match_arm, reason = "other kinds refer to nothing")]
fn references(manifests: &[&Manifest], found: &mut Diagnostics) {
    let objects = || manifests.iter().flat_map(|manifest| &manifest.objects);
    let made =
        simulated_operator_outputs::made(&objects().map(|item| &item.object).collect::<Vec<_>>());
    let pods = PodsByLabel::of(objects().map(|item| &item.object).chain(&made));
    let names: OrderedSet<(Kind, &str, &str)> = objects()
        .map(|item| (item.object.kind(), item.object.meta()))
        .map(|(kind, meta)| (kind, meta.namespace.as_str(), meta.name.as_str()))
        .collect();
    for item in objects() {
        let namespace = &item.object.meta().namespace;
        match &item.object {
            Object::Service(service) if pods.has_none_for(service) => {
                let selector = item.node.at(&["spec", "selector"]);
                let span = selector.map_or(item.place.span, |node| node.span);
                let place = Place { span, ..item.place };
                let warning = Diagnostic::warning(&api_validation::SERVICE_SELECTS_NOTHING, place);
                found.push(warning.arg("name", service.metadata.name.as_str()));
            }
            Object::HorizontalPodAutoscaler(scaler) => {
                let target = &scaler.spec.scale_target_ref;
                if !names.contains(&(target.kind, namespace.as_str(), target.name.as_str())) {
                    let path = ["spec", "scaleTargetRef", "name"];
                    let span = item.node.at(&path).map_or(item.place.span, |node| node.span);
                    let place = Place { span, ..item.place };
                    let warning = Diagnostic::warning(&api_validation::SCALE_TARGET_MISSING, place);
                    found.push(warning.arg("target", named(target)));
                }
            }
            _ => {}
        }
    }
}

/// The objects that are or make pods, by namespace, label key and label value.
struct PodsByLabel<'a>(OrderedMap<(&'a str, &'a str, &'a str), Vec<&'a Object>>);

impl<'a> PodsByLabel<'a> {
    fn of(objects: impl Iterator<Item = &'a Object>) -> Self {
        let mut index: OrderedMap<_, Vec<_>> = OrderedMap::new();
        for object in objects {
            let Some((namespace, labels)) = template_labels(object) else { continue };
            for (key, value) in labels.iter() {
                index.entry((namespace, key.as_str(), value.as_str())).or_default().push(object);
            }
        }
        PodsByLabel(index)
    }

    /// Whether the Service has a selector, and it selects none of them.
    fn has_none_for(&self, service: &'a Service) -> bool {
        let namespace = service.metadata.namespace.as_str();
        let with_label = service.spec.selector.iter().map(|(key, value)| {
            self.0.get(&(namespace, key.as_str(), value.as_str())).map_or(&[][..], Vec::as_slice)
        });
        let fewest = with_label.min_by_key(|objects| objects.len());
        fewest.is_some_and(|objects| !objects.iter().any(|object| selects(service, object)))
    }
}

/// `Deployment/web`; with its group where Kubernetes has no such kind: `Deployment.extensions/web`.
fn named(target: &CrossVersionObjectReference) -> String {
    let (kind, name) = (target.kind.name(), &target.name);
    match target.kind.group() {
        group if matches!(target.kind, Kind::Custom(_)) && !group.is_empty() => {
            format!("{kind}.{group}/{name}")
        }
        _ => format!("{kind}/{name}"),
    }
}

/// Whether the Service means this pod, or the pods that this object makes.
#[must_use]
pub fn selects(service: &Service, object: &Object) -> bool {
    let selector = &service.spec.selector;
    template_labels(object).is_some_and(|(namespace, labels)| {
        service.metadata.namespace == *namespace
            && !selector.is_empty()
            && labels.contains_all(selector)
    })
}

/// Namespace and labels of the pods that an object is or makes.
fn template_labels(object: &Object) -> Option<(&str, &crate::api::Labels)> {
    let labels = match object.as_kind::<Pod>() {
        Some(pod) => &pod.metadata.labels,
        None => &object.template()?.metadata.labels,
    };
    Some((&object.meta().namespace, labels))
}
