//! Warns about environment variables that get a value from a Secret that ends in a newline.

use super::document_to_object::Manifest;
use crate::api::{Container, Kind, Str};
use crate::caveats::object_index::ObjectIndex;
use crate::diagnostic::{Diagnostic, Diagnostics};
use crate::simulation_texts::diagnostics::api_validation::SECRET_NEWLINE;
use crate::source::SourceLocation;
use crate::syntax_tree::SyntaxNode;

pub(super) fn warn_of_secret_newlines(manifests: &[&Manifest], diagnostics: &mut Diagnostics) {
    let items = || manifests.iter().flat_map(|manifest| &manifest.objects);
    let secrets = items().map(|item| &item.object).filter(|object| object.kind() == Kind::Secret);
    let secrets = ObjectIndex::new(secrets.collect());
    for item in items().filter(|_| !secrets.is_empty()) {
        let Some(spec) = item.object.pod_spec() else { continue };
        let find = |kind: Kind, name: &Str| {
            secrets.find_by_name(kind, (&item.object.meta().namespace, name))
        };
        for container in spec
            .init_containers
            .iter()
            .chain(&*spec.containers)
            .filter(|container| container.reads_sources())
        {
            let Container { env, .. } = container.with_values(&find);
            for variable in env.iter().filter(|variable| {
                variable.value.ends_with('\n') && !container.env.contains(variable)
            }) {
                // The warning points at the reference, so that it does not quote the Secret's value.
                let name = find_entry(&item.node, &|key, value| {
                    key == "name" && value.text() == Some(&variable.name)
                });
                let node = name
                    .or_else(|| find_entry(&item.node, &|key, _| key == "secretRef")?.get("name"));
                let location = SourceLocation {
                    span: node.map_or(item.place.span, |node| node.span),
                    ..item.place
                };
                diagnostics.push(
                    Diagnostic::warning(&SECRET_NEWLINE, location)
                        .arg("name", variable.name.as_str()),
                );
            }
        }
    }
}

fn find_entry<'n>(
    node: &'n SyntaxNode,
    matches: &dyn Fn(&str, &SyntaxNode) -> bool,
) -> Option<&'n SyntaxNode> {
    let in_entries = node.entries().iter().find_map(|entry| {
        matches(&entry.key, &entry.value)
            .then_some(&entry.value)
            .or_else(|| find_entry(&entry.value, matches))
    });
    in_entries.or_else(|| node.items().iter().find_map(|item| find_entry(item, matches)))
}
