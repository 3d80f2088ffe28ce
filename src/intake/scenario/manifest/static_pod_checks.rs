//! Checks static pod manifests for what a kubelet will not run.

use super::document_to_object::Manifest;
use crate::api::{Object, Pod, Resource as _};
use crate::scenario::diagnostic::{Diagnostic, Diagnostics};
use crate::scenario::source::Place;
use crate::texts::diagnostics::api_validation;

/// Says of each object why its kubelet leaves it alone: only the log of the machine would tell.
///
/// Source: kubernetes/kubernetes:pkg/kubelet/config/{common,file}.go.
pub(crate) fn check_folder(manifests: &[Manifest], found: &mut Diagnostics) {
    for item in manifests.iter().flat_map(|manifest| &manifest.objects) {
        let why = match Pod::of(&item.object).map(|pod| pod.api_reference()) {
            None => "couldn't parse as pod, please check config file".to_owned(),
            Some(Some(what)) => format!("static pods may not reference {what}"),
            Some(None) => continue,
        };
        let span = item.node.get("kind").map_or(item.place.span, |node| node.span);
        let warning = Diagnostic::warning(
            &api_validation::STATIC_MANIFEST_IGNORED,
            Place { span, ..item.place },
        );
        found.push(warning.arg("object", name(&item.object)).arg("reason", why));
    }
}

fn name(object: &Object) -> String {
    format!("{}/{}", object.kind().name(), object.meta().name)
}
