//! Findings that name the cure of a common mistake, which the readers alone cannot recognise.

use std::path::Path;

use super::Loading;
use crate::api::custom_resources::is_same_version;
use crate::api::{Kind, Object};
use crate::kernel::OrderedSet;
use crate::scenario::diagnostic::{Arg, Diagnostic, Diagnostics};
use crate::scenario::dump;
use crate::scenario::manifest::{Manifest, ManifestObject, further_applies};
use crate::scenario::source::Place;
use crate::texts::diagnostics::{prerequisite_command_hints, schema_mismatch, unknown_names};

/// Fields that do not exist, and the one that says what their writer means.
const MEANT: [(&str, &str); 3] =
    [("availability_at_most", "lost_at_least"), ("that", "of"), ("of", "that")];

impl Loading<'_> {
    /// The names that are not part of a Helm chart; each chart among them becomes an error.
    pub(super) fn without_charts<'n>(&mut self, names: &[&'n str]) -> Vec<&'n str> {
        let mut charts = Vec::new();
        for name in names.iter().filter(|name| Path::new(name).ends_with("Chart.yaml")) {
            let Ok(text) = self.sources.read(name) else { continue };
            if text.lines().any(|line| line.starts_with("kind:")) {
                continue;
            }
            let folder = Path::new(name).parent();
            let shown = folder.and_then(Path::to_str).filter(|own| !own.is_empty());
            let place = Place { file: self.files.add(*name, text), ..Place::default() };
            let error = Diagnostic::error(&prerequisite_command_hints::HELM_CHART, place);
            self.found.push(error.arg("folder", shown.unwrap_or(".")));
            charts.push(folder);
        }
        names.iter().copied().filter(|name| !charts.contains(&Path::new(name).parent())).collect()
    }
}

/// The kinds that the CustomResourceDefinitions among some objects define.
fn defined<'o>(objects: impl Iterator<Item = &'o Object>) -> Vec<Kind> {
    let definitions = objects.filter_map(|object| {
        let Object::Stored(stored) = object else { return None };
        stored.definition()
    });
    definitions.flat_map(|definition| definition.served()).collect()
}

/// Warns once of all custom resources that are applied together with their definition.
pub(super) fn definitions_first(
    before: &[Object],
    manifests: &[Manifest],
    found: &mut Diagnostics,
) {
    let has = |kinds: &[Kind], kind: Kind| kinds.iter().any(|own| is_same_version(*own, kind));
    let (mut known, mut begin, mut unsent) = (defined(before.iter()), 0, Vec::new());
    for end in further_applies(manifests).into_iter().chain([manifests.len()]) {
        let apply = manifests.get(begin..end).unwrap_or_default();
        let items = apply.iter().flat_map(|manifest| &manifest.objects);
        let own = defined(items.clone().map(|item| &item.object));
        unsent.extend(
            items.filter(|item| has(&own, item.object.kind()) && !has(&known, item.object.kind())),
        );
        known.extend(own);
        begin = end;
    }
    let Some(first) = unsent.first() else { return };
    let kinds: OrderedSet<String> =
        unsent.iter().map(|item| item.object.kind().to_string()).collect();
    let kinds = dump::shown(&kinds.into_iter().collect::<Vec<_>>());
    let warning =
        Diagnostic::warning(&prerequisite_command_hints::DEFINED_IN_SAME_APPLY, first.place);
    found.push(warning.arg("count", unsent.len().to_string()).arg("kinds", kinds));
}

/// Warns once of all hand-written Nodes that state their own resources, as if that made machines.
pub(super) fn nodes_without_kubelet(manifests: &[Manifest], found: &mut Diagnostics) {
    let items = manifests.iter().flat_map(|manifest| &manifest.objects);
    let has = |item: &ManifestObject, field: &str| item.node.at(&["status", field]).is_some();
    let nodes: Vec<_> = items
        .filter(|item| item.object.kind() == Kind::Node)
        .filter(|item| has(item, "allocatable") || has(item, "capacity"))
        .collect();
    let Some(first) = nodes.first() else { return };
    let names: Vec<String> = nodes.iter().map(|item| item.object.meta().name.to_string()).collect();
    dump::tell_without_kubelet(&names, first.place, found);
}

/// Warns once of a dump that lacks its Nodes: it has pods that a controller made and a node runs.
pub(super) fn dump_without_nodes(manifests: &[Manifest], found: &mut Diagnostics) {
    let is_exported = |item: &&ManifestObject| {
        let has = |path: &[&str]| item.node.at(path).is_some();
        item.object.kind() == Kind::Pod
            && has(&["metadata", "ownerReferences"])
            && has(&["metadata", "uid"])
            && has(&["spec", "nodeName"])
    };
    if let Some(pod) = manifests.iter().flat_map(|manifest| &manifest.objects).find(is_exported) {
        found.push(Diagnostic::warning(
            &crate::texts::diagnostics::cluster_dump::NO_NODES,
            pod.place,
        ));
    }
}

/// The text that fills the hole `name` of a finding.
fn arg<'d>(found: &'d Diagnostic, name: &str) -> &'d str {
    match found.args.iter().find(|(own, _)| *own == name) {
        Some((_, Arg::Text(text))) => text,
        Some((_, Arg::Words(_))) | None => "",
    }
}

/// Rewrites the findings of a scenario's reader where the scenario language suggests a likelier cause.
pub(super) fn of_scenario(found: Diagnostics) -> Vec<Diagnostic> {
    let mut all: Vec<Diagnostic> = found.into_iter().map(with_cure).collect();
    // That the field which was meant is missing says nothing new.
    let meant: OrderedSet<(String, String)> = all
        .iter()
        .filter(|one| one.code == &schema_mismatch::UNKNOWN_FIELD)
        .filter_map(|one| Some((arg(one, "owner").to_owned(), meant(one)?.to_owned())))
        .collect();
    all.retain(|one| {
        one.code != &schema_mismatch::MISSING_FIELD
            || !meant.contains(&(arg(one, "owner").to_owned(), arg(one, "field").to_owned()))
    });
    all
}

/// The field that was meant in place of an unknown one, if its owner has it.
fn meant(found: &Diagnostic) -> Option<&'static str> {
    let (_, meant) = MEANT.iter().find(|(written, _)| *written == arg(found, "field"))?;
    let has_it = found.suggestions.iter().any(|own| own == meant)
        || *meant == "lost_at_least" && arg(found, "owner").contains("expect");
    has_it.then_some(*meant)
}

fn with_cure(mut found: Diagnostic) -> Diagnostic {
    if found.code == &schema_mismatch::UNKNOWN_FIELD
        && let Some(meant) = meant(&found)
    {
        found.suggestions = vec![meant.to_owned()];
    }
    if found.code != &schema_mismatch::UNKNOWN_VARIANT || !found.suggestions.is_empty() {
        return found;
    }
    let (path, written) = (arg(&found, "path"), arg(&found, "found").to_owned());
    if path.contains("traffic") && path.ends_with(".from") {
        return Diagnostic::error(&unknown_names::BAD_CLIENT_LOCATION, found.place)
            .arg("target", written);
    }
    if written.contains('/') && arg(&found, "choices").contains("host_of") {
        found.suggestions.push(format!("host_of({written:?})"));
    }
    found
}
