//! Reports objects that the simulation only stores but that a real cluster acts on.

use super::document_to_object::Manifest;
use super::prerequisites::CustomKinds;
use crate::api::kind_metadata::KindSupport;
use crate::api::{Kind, gateway, prometheus_operator};
use crate::controllers::prometheus_operator::operator_container;
use crate::diagnostic::{Diagnostic, Diagnostics};
use crate::kernel::OrderedMap;
use crate::simulation_texts::diagnostics::schema_mismatch;

/// Kinds that have no controller in a real cluster either. Admission only looks up a pod's RuntimeClass.
const PASSIVE_KINDS: [Kind; 2] = [Kind::PodTemplate, Kind::RuntimeClass];

/// Emits a single note that covers all objects that are stored but not simulated. Kinds without a CRD get a
/// separate warning.
pub(crate) fn report_unsimulated_objects(manifests: &[&Manifest], diagnostics: &mut Diagnostics) {
    let defined = CustomKinds::from_manifests(manifests.iter().copied());
    let all = || manifests.iter().flat_map(|manifest| &manifest.objects);
    let has_operator = all().any(|item| operator_container(&item.object).is_some());
    let is_only_stored = |kind: Kind| {
        let is_acted_on = gateway::KINDS.contains(&kind)
            || has_operator && prometheus_operator::KINDS.contains(&kind);
        kind.facts().effect == KindSupport::Stored
            && !PASSIVE_KINDS.contains(&kind)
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
    diagnostics.push(
        Diagnostic::note(&schema_mismatch::ONLY_STORED, first.place).arg("kinds", kinds.join(", ")),
    );
}
