//! Warns about the annotations and paths of an Ingress that may change its routing and are not simulated.

use super::document_to_object::Manifest;
use crate::api::Kind;
use crate::diagnostic::{Diagnostic, Diagnostics};
use crate::simulation_texts::diagnostics::api_validation::INGRESS_ANNOTATION;
use crate::source::SourceLocation;
use crate::wire::ingress_annotations::{unsimulated_annotations, unsimulated_path};

pub(super) fn warn_of_annotations(manifests: &[&Manifest], diagnostics: &mut Diagnostics) {
    let items = manifests.iter().flat_map(|manifest| &manifest.objects);
    for item in items.filter(|item| item.object.kind() == Kind::Ingress) {
        let meta = item.object.meta();
        let annotation = unsimulated_annotations(meta).next().map(|name| name.as_str());
        let Some(name) = annotation.or_else(|| unsimulated_path(meta)) else { continue };
        let value =
            item.node.get("metadata").and_then(|metadata| metadata.get("annotations")?.get(name));
        let location = SourceLocation {
            span: value.map_or(item.place.span, |value| value.span),
            ..item.place
        };
        diagnostics.push(Diagnostic::warning(&INGRESS_ANNOTATION, location).arg("name", name));
    }
}
