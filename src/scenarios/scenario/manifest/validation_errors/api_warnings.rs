//! Reports the API server's warnings about the objects of manifests.

use prova_apimachinery::pod_warnings;

use super::locate_field_path::FieldLocation;
use crate::diagnostic::{Diagnostic, Diagnostics};
use crate::manifest::Manifest;
use crate::simulation_texts::diagnostics::api_validation::API_WARNING;
use crate::source::SourceLocation;
use crate::syntax_tree::Value;

pub(crate) fn report_api_warnings(manifests: &[&Manifest], diagnostics: &mut Diagnostics) {
    let items = manifests.iter().flat_map(|manifest| &manifest.objects);
    // The objects of a dump have no source text, and nobody applies them.
    for item in items.filter(|item| !matches!(item.node.value, Value::Null)) {
        for warning in pod_warnings::find(&item.object, None) {
            let Some((path, detail)) = warning.split_once(": ") else { continue };
            // `millibytes` reports the fractions that are mistakes, with a correction.
            if detail.starts_with("fractional byte value") {
                continue;
            }
            let span = FieldLocation::find(&item.node, path).last_node().span;
            let location = SourceLocation { span, ..item.place };
            diagnostics
                .push(Diagnostic::warning(&API_WARNING, location).arg("warning", warning.as_str()));
        }
    }
}
