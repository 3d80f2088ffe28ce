//! Warns about the annotations and paths of an Ingress that may change its routing and are not simulated.

use super::document_to_object::Manifest;
use crate::api::Kind;
use crate::diagnostic::{Diagnostic, Diagnostics};
use crate::simulation_texts::diagnostics::api_validation::{
    INGRESS_ANNOTATION, INGRESS_LITERAL_PATH,
};
use crate::source::SourceLocation;
use crate::wire::ingress_annotations::{refused_path, unsimulated_annotations, unsimulated_path};

pub(super) fn warn_of_annotations(manifests: &[&Manifest], diagnostics: &mut Diagnostics) {
    let items = manifests.iter().flat_map(|manifest| &manifest.objects);
    for item in items.filter(|item| item.object.kind() == Kind::Ingress) {
        let meta = item.object.meta();
        if let Some(path) = refused_path(meta).filter(|_| unsimulated_path(meta).is_none()) {
            let rules =
                item.node.at(&["spec", "rules"]).into_iter().flat_map(|rules| rules.items());
            let entries = rules
                .filter_map(|rule| rule.at(&["http", "paths"]))
                .flat_map(|paths| paths.items());
            let node = entries
                .filter_map(|entry| entry.get("path"))
                .find(|node| node.text() == Some(path));
            let location = SourceLocation {
                span: node.map_or(item.place.span, |node| node.span),
                ..item.place
            };
            diagnostics
                .push(Diagnostic::warning(&INGRESS_LITERAL_PATH, location).arg("path", path));
        }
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
