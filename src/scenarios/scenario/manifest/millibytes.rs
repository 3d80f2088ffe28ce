//! Warns about memory and storage that are written with the suffix `m` in place of `Mi`.

use super::document_to_object::Manifest;
use crate::diagnostic::{Diagnostic, Diagnostics};
use crate::simulation_texts::diagnostics::api_validation::MILLIBYTES;
use crate::source::SourceLocation;
use crate::syntax_tree::SyntaxNode;

/// The largest number that is reported as a mistake. Larger numbers are intentional, because the API server
/// itself prints `1.2Gi` as `1288490188800m`.
const MAX_MISTAKEN: u64 = 1_000_000;

pub(super) fn warn_of_millibytes(manifests: &[&Manifest], diagnostics: &mut Diagnostics) {
    for item in manifests.iter().flat_map(|manifest| &manifest.objects) {
        check_node(&item.node, item.place, diagnostics);
    }
}

fn check_node(node: &SyntaxNode, object: SourceLocation, diagnostics: &mut Diagnostics) {
    node.items().iter().for_each(|item| check_node(item, object, diagnostics));
    for entry in node.entries() {
        if !matches!(entry.key.as_str(), "limits" | "requests" | "default" | "defaultRequest") {
            check_node(&entry.value, object, diagnostics);
            continue;
        }
        // Also check list items, because `limits` is a list in a LimitRange.
        entry.value.items().iter().for_each(|item| check_node(item, object, diagnostics));
        for resource in ["memory", "ephemeral-storage", "storage"] {
            if let Some(value) = entry.value.get(resource)
                && let Some(number) = value.text().and_then(|text| text.strip_suffix('m'))
                && number.parse::<u64>().is_ok_and(|number| (1..MAX_MISTAKEN).contains(&number))
            {
                let warning =
                    Diagnostic::warning(&MILLIBYTES, SourceLocation { span: value.span, ..object });
                diagnostics.push(
                    warning.arg("value", format!("{number}m")).arg("meant", format!("{number}Mi")),
                );
            }
        }
    }
}
