//! Finds the `pre-install` hooks of a rendered chart that use objects which Helm creates only after the hook has
//! completed: ordinary objects of the chart, and hooks of a higher weight.
//!
//! Simplified: hooks of the same weight are taken to be created in an order that works.
//! Source: helm/helm-www:content/en/docs/topics/charts_hooks.md, helm/helm:pkg/action/hooks.go `execHook`.

use super::ScenarioLoader;
use super::rendered_charts::HOOK_ANNOTATION;
use crate::api::omitted_values::is_placeholder;
use crate::api::{Kind, Object, ObjectKey, Pod, PodSpec};
use crate::diagnostic::Diagnostic;
use crate::dump::placeholder_objects::collect_other_refs;
use crate::dump::{collect_config_refs, format_name_list};
use crate::kernel::{OrderedMap, OrderedSet};
use crate::manifest::{Manifest, ManifestObject};
use crate::plan::EarlyHook;
use crate::simulation_texts::diagnostics::charts;
use crate::source::FileId;

const PRE_INSTALL: &str = "pre-install";

/// `helm template` writes this before each object.
const SOURCE_COMMENT: &str = "# Source: ";

type ObjectId = (Kind, ObjectKey);

impl ScenarioLoader<'_> {
    /// Warns about each such hook, and records those that would block `helm install`. `earlier` are the manifests that
    /// the run has applied by then.
    pub(super) fn report_early_hooks(&mut self, manifests: &[Manifest], earlier: &[&Manifest]) {
        let items: Vec<&ManifestObject> =
            manifests.iter().flat_map(|manifest| &manifest.objects).collect();
        let hooks: Vec<_> =
            items.iter().filter(|item| runs_on(&item.object, PRE_INSTALL)).collect();
        if hooks.is_empty() {
            return;
        }
        let mut rendered: OrderedSet<FileId> = items.iter().map(|item| item.place.file).collect();
        rendered.retain(|id| {
            self.files.get(*id).is_some_and(|file| file.text.contains(SOURCE_COMMENT))
        });
        let dump = self.dump.as_ref().map(|(dump, _)| &dump.snapshot);
        let applied =
            earlier.iter().flat_map(|manifest| &manifest.objects).map(|item| &item.object);
        let existing: Vec<&Object> =
            dump.iter().flat_map(|dump| &dump.objects).chain(applied).collect();

        for hook in hooks {
            let Some(spec) = hook.object.pod_spec() else { continue };
            let chart = items.iter().filter(|item| is_same_chart(hook, item, &rendered));
            let chart: Vec<&Object> = chart.map(|item| &item.object).collect();
            let is_installed = is_release_installed(&hook.object, &chart, &existing);
            if is_installed && !runs_on(&hook.object, "pre-upgrade") {
                continue;
            }

            let needed = needed_objects(&hook.object, spec);
            let mut found =
                EarlyHook { hook: id_of(&hook.object), missing: Vec::new(), assumed: Vec::new() };
            let mut names = Vec::new();
            for object in later_objects(&hook.object, spec, &chart, &needed) {
                let id = id_of(object);
                let copy = existing.iter().find(|other| is_same_object(other, object));
                let is_omitted = dump.is_some_and(|dump| !dump.dumped_kinds.contains(&id.0));
                if is_omitted && copy.is_none_or(|copy| is_placeholder(copy.meta())) {
                    found.assumed.extend(needed.contains(&id).then_some(id));
                } else if copy.is_none() {
                    names.push(format!("{} {}", id.0.name(), id.1.name));
                    found.missing.extend(needed.contains(&id).then_some(id));
                }
            }

            if !names.is_empty() {
                let warning = Diagnostic::warning(&charts::HOOK_RUNS_FIRST, hook.place);
                self.diagnostics.push(warning.arg("names", format_name_list(&names)));
            }
            // Helm waits for no other kind of hook.
            if !is_installed && matches!(hook.object.kind(), Kind::Job | Kind::Pod) {
                self.early_hooks.push(found);
            }
        }
    }
}

/// Whether `item` belongs to the hook's chart. A file that is applied beside Helm's output, such as
/// one with Secrets, does not. `rendered` are the files that Helm wrote.
fn is_same_chart(
    hook: &ManifestObject,
    item: &ManifestObject,
    rendered: &OrderedSet<FileId>,
) -> bool {
    let is_from_helm =
        |item: &ManifestObject| has_helm_label(&item.object) || rendered.contains(&item.place.file);
    item.place.file == hook.place.file
        || is_hook(&item.object)
        || !is_from_helm(hook)
        || is_from_helm(item)
}

fn id_of(object: &Object) -> ObjectId {
    (object.kind(), object.key())
}

fn is_same_object(one: &Object, other: &Object) -> bool {
    one.kind() == other.kind() && one.key() == other.key()
}

fn is_hook(object: &Object) -> bool {
    object.meta().annotations.get(HOOK_ANNOTATION).is_some()
}

fn runs_on(object: &Object, event: &str) -> bool {
    let events = object.meta().annotations.get(HOOK_ANNOTATION);
    events.is_some_and(|events| {
        events.split(',').any(|other| other.trim().eq_ignore_ascii_case(event))
    })
}

fn weight(object: &Object) -> i64 {
    let text = object.meta().annotations.get("helm.sh/hook-weight");
    text.and_then(|text| text.parse().ok()).unwrap_or(0)
}

/// The objects without which the hook's pod cannot start. An optional reference, a pull secret and a ConfigMap or
/// Secret in a volume that nothing mounts do not hold it up.
fn needed_objects(hook: &Object, spec: &PodSpec) -> OrderedSet<ObjectId> {
    let namespace = &hook.meta().namespace;
    let containers = spec.init_containers.iter().chain(&*spec.containers);
    let mounts: Vec<_> = containers.flat_map(|container| &container.volume_mounts).collect();
    let volumes =
        spec.volumes.iter().filter(|volume| mounts.iter().any(|mount| mount.name == volume.name));
    let mounted = PodSpec { volumes: volumes.cloned().collect(), ..spec.clone() };

    let mut references = OrderedMap::new();
    collect_config_refs(&mounted, namespace, &mut references);
    collect_other_refs(spec, namespace, &mut references);
    // Kubernetes creates this ServiceAccount in every namespace.
    references.remove(&(Kind::ServiceAccount, ObjectKey::new(namespace.clone(), "default")));
    references.into_keys().collect()
}

/// The objects of the chart that the hook uses, and that Helm creates after it.
fn later_objects<'c>(
    hook: &Object,
    spec: &PodSpec,
    chart: &[&'c Object],
    needed: &OrderedSet<ObjectId>,
) -> Vec<&'c Object> {
    let pod = Pod { spec: spec.clone().into(), ..Pod::default() };
    let is_used = |object: &Object| {
        let meta = object.meta();
        needed.contains(&id_of(object))
            || meta.namespace == hook.meta().namespace && pod.uses(object.kind(), &meta.name)
    };
    // A chart may have one object twice: as a hook, and as an ordinary object.
    let is_created_before = |object: &Object| {
        chart.iter().any(|other| {
            is_same_object(other, object)
                && runs_on(other, PRE_INSTALL)
                && weight(other) <= weight(hook)
        })
    };
    chart.iter().copied().filter(|object| is_used(object) && !is_created_before(object)).collect()
}

fn label<'o>(object: &'o Object, name: &str) -> Option<&'o str> {
    object.meta().labels.get(name).map(|value| value.as_str())
}

fn has_helm_label(object: &Object) -> bool {
    ["app.kubernetes.io/managed-by", "heritage"]
        .iter()
        .any(|name| label(object, name) == Some("Helm"))
}

/// The release that a chart's labels conventionally name.
fn labeled_release(object: &Object) -> Option<&str> {
    label(object, "app.kubernetes.io/instance").or_else(|| label(object, "release"))
}

/// The release that an object of a cluster belongs to, or whose deployed revision it records.
fn installed_release(object: &Object) -> Option<&str> {
    if object.kind() == Kind::Secret && label(object, "owner") == Some("helm") {
        let is_deployed = matches!(label(object, "status"), None | Some("deployed" | "superseded"));
        return label(object, "name").filter(|_| is_deployed);
    }
    let annotated = object.meta().annotations.get("meta.helm.sh/release-name");
    annotated
        .map(|name| name.as_str())
        .or_else(|| labeled_release(object).filter(|_| has_helm_label(object)))
}

/// Whether the hook's release is among the `existing` objects. Helm then upgrades it, and runs no `pre-install` hook.
fn is_release_installed(hook: &Object, chart: &[&Object], existing: &[&Object]) -> bool {
    let release = labeled_release(hook);
    let ordinary = || chart.iter().filter(|object| !is_hook(object));
    // Without a label on the hook, the chart's other objects name the release, by their label or their own name.
    let is_hooks_release = |name: &str| match release {
        Some(release) => release == name,
        None => {
            ordinary().any(|object| labeled_release(object).unwrap_or(&object.meta().name) == name)
        }
    };
    existing.iter().any(|old| {
        let meta = old.meta();
        // These objects remain after a failed installation or an uninstallation, so they do not
        // show that the release is installed.
        let may_be_left_over = is_hook(old)
            || meta.controller().is_some()
            || old.kind() == Kind::PersistentVolumeClaim
            || meta.annotations.get("helm.sh/resource-policy").is_some();
        if may_be_left_over || meta.namespace != hook.meta().namespace {
            return false;
        }
        let name = installed_release(old);
        let is_in_chart = || ordinary().any(|object| is_same_object(object, old));
        name.is_some_and(is_hooks_release)
            || (name.is_some() || has_helm_label(old))
                && release.zip(name).is_none()
                && is_in_chart()
    })
}
