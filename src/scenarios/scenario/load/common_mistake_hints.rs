//! Hints for common mistakes that the parsers alone cannot recognise.

use std::path::Path;

use super::ScenarioLoader;
use crate::api::custom_resources::is_same_version;
use crate::api::{Kind, Object};
use crate::diagnostic::{Diagnostic, Diagnostics, PlaceholderValue};
use crate::dump;
use crate::kernel::OrderedSet;
use crate::manifest::{Manifest, ManifestObject, find_apply_start_indexes};
use crate::simulation_texts::diagnostics::{
    prerequisite_command_hints, schema_mismatch, unknown_names,
};
use crate::source::SourceLocation;

/// Pairs of a wrong field name and the one probably intended.
const FIELD_CORRECTIONS: [(&str, &str); 3] =
    [("availability_at_most", "lost_at_least"), ("that", "of"), ("of", "that")];

impl ScenarioLoader<'_> {
    /// Filters out Helm chart files and reports an error for each chart.
    pub(super) fn filter_out_helm_charts<'n>(&mut self, names: &[&'n str]) -> Vec<&'n str> {
        let mut charts = Vec::new();
        for name in names.iter().filter(|name| Path::new(name).ends_with("Chart.yaml")) {
            let Ok(text) = self.sources.read(name) else { continue };
            if text.lines().any(|line| line.starts_with("kind:")) {
                continue;
            }
            let folder = Path::new(name).parent();
            let path = folder.and_then(Path::to_str).filter(|path| !path.is_empty());
            let location =
                SourceLocation { file: self.files.add(*name, text), ..SourceLocation::default() };
            let error = Diagnostic::error(&prerequisite_command_hints::HELM_CHART, location);
            self.diagnostics.push(error.arg("folder", path.unwrap_or(".")));
            charts.push(folder);
        }
        names.iter().copied().filter(|name| !charts.contains(&Path::new(name).parent())).collect()
    }
}

/// Returns the kinds defined by any CustomResourceDefinitions in `objects`.
fn defined_kinds<'o>(objects: impl Iterator<Item = &'o Object>) -> Vec<Kind> {
    let definitions = objects.filter_map(|object| {
        let Object::Stored(stored) = object else { return None };
        stored.definition()
    });
    definitions.flat_map(|definition| definition.served()).collect()
}

/// Emits one warning for all custom resources that are applied together with their CRD.
pub(super) fn warn_crd_in_same_apply(
    before: &[Object],
    manifests: &[Manifest],
    diagnostics: &mut Diagnostics,
) {
    let includes =
        |kinds: &[Kind], kind: Kind| kinds.iter().any(|other| is_same_version(*other, kind));
    let (mut available, mut begin, mut unsent) = (defined_kinds(before.iter()), 0, Vec::new());
    for end in find_apply_start_indexes(manifests).into_iter().chain([manifests.len()]) {
        let apply = manifests.get(begin..end).unwrap_or_default();
        let items = apply.iter().flat_map(|manifest| &manifest.objects);
        let added = defined_kinds(items.clone().map(|item| &item.object));
        unsent.extend(items.filter(|item| {
            includes(&added, item.object.kind()) && !includes(&available, item.object.kind())
        }));
        available.extend(added);
        begin = end;
    }
    let Some(first) = unsent.first() else { return };
    let kinds: OrderedSet<String> =
        unsent.iter().map(|item| item.object.kind().to_string()).collect();
    let kinds = dump::format_name_list(&kinds.into_iter().collect::<Vec<_>>());
    let warning =
        Diagnostic::warning(&prerequisite_command_hints::DEFINED_IN_SAME_APPLY, first.place);
    diagnostics.push(warning.arg("count", unsent.len().to_string()).arg("kinds", kinds));
}

/// Emits one warning for all hand-written Nodes with a capacity, since they do not create machines.
pub(super) fn warn_nodes_without_kubelet(manifests: &[Manifest], diagnostics: &mut Diagnostics) {
    let items = manifests.iter().flat_map(|manifest| &manifest.objects);
    let has_status =
        |item: &ManifestObject, field: &str| item.node.at(&["status", field]).is_some();
    let nodes: Vec<_> = items
        .filter(|item| item.object.kind() == Kind::Node)
        .filter(|item| has_status(item, "allocatable") || has_status(item, "capacity"))
        .collect();
    let Some(first) = nodes.first() else { return };
    let names: Vec<String> = nodes.iter().map(|item| item.object.meta().name.to_string()).collect();
    dump::warn_without_kubelet(&names, first.place, diagnostics);
}

/// Warns if there are exported, scheduled, controller-owned pods but no Nodes.
pub(super) fn warn_dump_without_nodes(manifests: &[Manifest], diagnostics: &mut Diagnostics) {
    let is_exported = |item: &&ManifestObject| {
        let has_field = |path: &[&str]| item.node.at(path).is_some();
        item.object.kind() == Kind::Pod
            && has_field(&["metadata", "ownerReferences"])
            && has_field(&["metadata", "uid"])
            && has_field(&["spec", "nodeName"])
    };
    if let Some(pod) = manifests.iter().flat_map(|manifest| &manifest.objects).find(is_exported) {
        diagnostics.push(Diagnostic::warning(
            &crate::simulation_texts::diagnostics::cluster_dump::NO_NODES,
            pod.place,
        ));
    }
}

/// The value of the placeholder `name`.
pub(super) fn text_argument<'d>(diagnostic: &'d Diagnostic, name: &str) -> &'d str {
    match diagnostic.args.iter().find(|(key, _)| *key == name) {
        Some((_, PlaceholderValue::Text(text))) => text,
        Some((_, PlaceholderValue::Words(_))) | None => "",
    }
}

/// Rewrites parse diagnostics that have a more likely cause in the scenario language.
pub(super) fn add_scenario_hints(diagnostics: Diagnostics) -> Vec<Diagnostic> {
    let mut all: Vec<Diagnostic> = diagnostics.into_iter().map(add_hint).collect();
    // Do not also report the intended field as missing.
    let intended: OrderedSet<(String, String)> = all
        .iter()
        .filter(|error| error.code == &schema_mismatch::UNKNOWN_FIELD)
        .filter_map(|error| {
            Some((text_argument(error, "owner").to_owned(), intended_field(error)?.to_owned()))
        })
        .collect();
    all.retain(|error| {
        error.code != &schema_mismatch::MISSING_FIELD
            || !intended.contains(&(
                text_argument(error, "owner").to_owned(),
                text_argument(error, "field").to_owned(),
            ))
    });
    all
}

/// Returns the field that the user probably meant instead of an unknown field, if the parent type has such a
/// field.
fn intended_field(diagnostic: &Diagnostic) -> Option<&'static str> {
    let (_, intended) = FIELD_CORRECTIONS
        .iter()
        .find(|(actual, _)| *actual == text_argument(diagnostic, "field"))?;
    let exists = diagnostic.suggestions.iter().any(|field| field == intended)
        || *intended == "lost_at_least" && text_argument(diagnostic, "owner").contains("expect");
    exists.then_some(*intended)
}

fn add_hint(mut diagnostic: Diagnostic) -> Diagnostic {
    if diagnostic.code == &schema_mismatch::UNKNOWN_FIELD
        && let Some(intended) = intended_field(&diagnostic)
    {
        diagnostic.suggestions = vec![intended.to_owned()];
    }
    if diagnostic.code != &schema_mismatch::UNKNOWN_VARIANT || !diagnostic.suggestions.is_empty() {
        return diagnostic;
    }
    let (path, actual) =
        (text_argument(&diagnostic, "path"), text_argument(&diagnostic, "found").to_owned());
    if path.contains("traffic") && path.ends_with(".from") {
        return Diagnostic::error(&unknown_names::BAD_CLIENT_LOCATION, diagnostic.place)
            .arg("target", actual);
    }
    if actual.contains('/') && text_argument(&diagnostic, "choices").contains("host_of") {
        diagnostic.suggestions.push(format!("host_of({actual:?})"));
    }
    diagnostic
}
