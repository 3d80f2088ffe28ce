//! Reports objects that the simulation only stores but that a real cluster acts on.

use super::document_to_object::Manifest;
use super::prerequisites::Definitions;
use crate::api::kind_metadata::KindSupport;
use crate::api::{Kind, gateway, prometheus_operator};
use crate::controllers::prometheus_operator::operator_container;
use crate::kernel::OrderedMap;
use crate::scenario::diagnostic::{Diagnostic, Diagnostics};
use crate::texts::diagnostics::schema_mismatch;

/// Kinds without a controller that are not worth a word: nobody acts on a PodTemplate anywhere, and
/// admission looks up the RuntimeClass of a pod.
const AS_IN_LIFE: [Kind; 2] = [Kind::PodTemplate, Kind::RuntimeClass];

/// One note for all such objects of a load. A kind that nobody defines is not stored, and has a warning.
pub(crate) fn note_stored_only(manifests: &[&Manifest], found: &mut Diagnostics) {
    let defined = Definitions::of(manifests.iter().copied());
    let all = || manifests.iter().flat_map(|manifest| &manifest.objects);
    let has_operator = all().any(|item| operator_container(&item.object).is_some());
    let is_only_stored = |kind: Kind| {
        let is_acted_on = gateway::KINDS.contains(&kind)
            || has_operator && prometheus_operator::KINDS.contains(&kind);
        kind.facts().effect == KindSupport::Stored
            && !AS_IN_LIFE.contains(&kind)
            && !is_acted_on
            && (!matches!(kind, Kind::Custom(_)) || defined.find(kind).is_some())
    };
    let objects: Vec<_> = all().filter(|item| is_only_stored(item.object.kind())).collect();
    let Some(first) = objects.first() else { return };
    let mut counts: OrderedMap<&str, usize> = OrderedMap::new();
    for item in &objects {
        *counts.entry(item.object.kind().name()).or_default() += 1;
    }
    let kinds: Vec<String> = counts.iter().map(|(kind, count)| format!("{count} {kind}")).collect();
    found.push(
        Diagnostic::note(&schema_mismatch::ONLY_STORED, first.place).arg("kinds", kinds.join(", ")),
    );
}
