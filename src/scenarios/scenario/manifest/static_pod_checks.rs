//! Checks for static pod manifests that a kubelet would not run.

use super::document_to_object::Manifest;
use crate::api::{Object, Pod, Resource as _};
use crate::diagnostic::{Diagnostic, Diagnostics};
use crate::simulation_texts::diagnostics::api_validation;
use crate::source::SourceLocation;

/// Warns about objects that the kubelet would skip with only a log message.
///
/// Source: kubernetes/kubernetes:pkg/kubelet/config/{common,file}.go.
pub(crate) fn check_static_pods(manifests: &[Manifest], diagnostics: &mut Diagnostics) {
    for item in manifests.iter().flat_map(|manifest| &manifest.objects) {
        let reason = match Pod::of(&item.object).map(|pod| pod.api_reference()) {
            None => "couldn't parse as pod, please check config file".to_owned(),
            Some(Some(reference)) => format!("static pods may not reference {reference}"),
            Some(None) => continue,
        };
        let span = item.node.get("kind").map_or(item.place.span, |node| node.span);
        let warning = Diagnostic::warning(
            &api_validation::STATIC_MANIFEST_IGNORED,
            SourceLocation { span, ..item.place },
        );
        diagnostics.push(warning.arg("object", name(&item.object)).arg("reason", reason));
    }
}

fn name(object: &Object) -> String {
    format!("{}/{}", object.kind().name(), object.meta().name)
}
