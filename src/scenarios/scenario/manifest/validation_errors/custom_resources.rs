//! Reports a custom resource's violations of its CustomResourceDefinition at their source
//! locations.
//!
//! The API server reports the same errors on apply ([`crate::api::custom_resources`]); this module reports
//! them without a run. It also covers Gateway API objects, whose CRDs the simulated API server ignores.

use serde_json::Value as Json;

use super::locate_field_path::FieldLocation;
use super::{FieldError, LocatedFieldError};
use crate::api::{Kind, Object, Unstructured, custom_resources};
use crate::diagnostic::{Diagnostic, Diagnostics};
use crate::did_you_mean::find_similar_words;
use crate::kernel::OrderedMap;
use crate::manifest::{Manifest, ManifestObject};
use crate::simulation_texts::diagnostics::schema_mismatch;
use crate::source::SourceFiles;
use crate::syntax_tree::deserializer::DeserializeContext;

/// Upstream's field path for the object itself.
const ROOT_PATH: &str = "<nil>";

/// Validates custom resources against the CRDs in the manifests or the dump.
///
/// A CRD that appears twice may change during the run, so it is left to the API server.
pub(crate) fn check_custom_resources<'a>(
    manifests: &[&'a Manifest],
    existing: impl IntoIterator<Item = &'a Object>,
    files: &SourceFiles,
    diagnostics: &mut Diagnostics,
) {
    let items = || manifests.iter().flat_map(|manifest| &manifest.objects);
    let mut definitions: OrderedMap<&str, Vec<&Unstructured>> = OrderedMap::new();
    for object in items().map(|item| &item.object).chain(existing) {
        if let Object::Stored(crd) = object
            && crd.kind == Kind::CustomResourceDefinition
        {
            definitions.entry(&crd.metadata.name).or_default().push(crd);
        }
    }
    let unique: Vec<&Unstructured> =
        definitions.values().filter(|all| all.len() == 1).flatten().copied().collect();
    for item in items().filter(|item| matches!(item.object.kind(), Kind::Custom(_))) {
        let kind = item.object.kind();
        let defines = |crd: &&&Unstructured| {
            crd.definition().is_some_and(|crd| crd.is_of(kind) && crd.serves(kind.api_version()))
        };
        if let Some(definition) = unique.iter().find(defines) {
            validate_resource(item, definition, files, diagnostics);
        }
    }
}

fn validate_resource(
    item: &ManifestObject,
    definition: &Unstructured,
    files: &SourceFiles,
    diagnostics: &mut Diagnostics,
) {
    let Some(file) = files.get(item.place.file) else { return };
    let cx = DeserializeContext::new(file, item.place.file);
    let mut object = item.object.clone();
    if custom_resources::has_status_subresource(definition, &object) {
        object.meta_mut().rest.set("status", None);
    }
    let unknown = custom_resources::prune_and_default(definition, &mut object);
    for path in &unknown {
        diagnostics.push(unknown_field_diagnostic(path, item, definition, &cx));
    }
    let errors = custom_resources::check(definition, &object, None);
    // Prefer field errors to errors about the whole object.
    let has_parts = !unknown.is_empty() || errors.iter().any(|error| error.path != ROOT_PATH);
    for error in errors.into_iter().filter(|error| error.path != ROOT_PATH || !has_parts) {
        diagnostics.push(field_error_diagnostic(error, item, &cx));
    }
}

fn field_error_diagnostic(
    mut error: FieldError,
    item: &ManifestObject,
    cx: &DeserializeContext<'_>,
) -> Diagnostic {
    let is_root = error.path == ROOT_PATH;
    if is_root {
        error.path.clear();
    }
    let field = FieldLocation::find(&item.node, &error.path);
    let kind = item.object.kind();
    let located = LocatedFieldError { error, field, root: &item.node, kind: kind.name() };
    let diagnostic = located.generic_diagnostic(cx);
    if is_root { Diagnostic { place: item.place, ..diagnostic } } else { diagnostic }
}

fn unknown_field_diagnostic(
    path: &str,
    item: &ManifestObject,
    definition: &Unstructured,
    cx: &DeserializeContext<'_>,
) -> Diagnostic {
    let kind = item.object.kind();
    let (owner, field) = path.rsplit_once('.').unwrap_or(("", path));
    let field_names = schema_field_names(definition, kind, owner);
    let location = cx.place(FieldLocation::find(&item.node, path).key_span());
    Diagnostic::error(&schema_mismatch::UNKNOWN_FIELD, location)
        .arg("owner", if owner.is_empty() { kind.name() } else { owner })
        .arg("field", field)
        .suggest(find_similar_words(field, field_names))
}

/// The field names that the CRD defines at a path such as `spec.rules[0]`.
fn schema_field_names<'d>(definition: &'d Unstructured, kind: Kind, path: &str) -> Vec<&'d str> {
    let version = kind.api_version().rsplit('/').next();
    let versions = definition.at("/spec/versions").and_then(Json::as_array);
    let entry = versions.into_iter().flatten().find(|entry| entry["name"].as_str() == version);
    let mut schema = entry.and_then(|entry| entry.pointer("/schema/openAPIV3Schema"));
    for step in path.split('.').filter(|step| !step.is_empty()) {
        let (name, depth) = step
            .split_once('[')
            .map_or((step, 0), |(name, rest)| (name, 1 + rest.matches('[').count()));
        let named = schema.and_then(|schema| schema.get("properties")?.get(name));
        schema = named.or_else(|| schema?.get("additionalProperties"));
        for _ in 0..depth {
            schema = schema.and_then(|schema| schema.get("items"));
        }
    }
    let properties = schema.and_then(|schema| schema.get("properties")?.as_object());
    properties.into_iter().flatten().map(|(name, _)| name.as_str()).collect()
}

#[cfg(test)]
mod tests {
    use crate::diagnostic::Severity;
    use crate::load::{Overrides, load};
    use crate::source::InMemorySources;

    const DEFINITION: &str = r#"
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: routes.GROUP, annotations: {api-approved.kubernetes.io: "https://a.b"}}
spec:
  group: GROUP
  scope: Namespaced
  names: {kind: Route, plural: routes, singular: route, listKind: RouteList}
  versions:
    - name: v1
      served: true
      storage: true
      subresources: {status: {}}
      schema:
        openAPIV3Schema:
          type: object
          properties:
            spec:
              type: object
              required: [size]
              properties:
                size: {type: integer, maximum: 9}
                mode: {type: string, enum: [Fast, Slow]}
                rules: {type: array, items: {type: object, properties: {path: {type: string}}}}
            status: {type: object, required: [never]}
"#;

    /// The error codes for a route, each with the source text that it points at.
    fn route_errors(group: &str, spec: &str) -> Vec<(String, String)> {
        let definition = DEFINITION.replace("GROUP", group);
        let route = format!(
            "apiVersion: {group}/v1\nkind: Route\nmetadata: {{name: a}}\n{spec}\nstatus: {{}}\n"
        );
        let sources = InMemorySources::new().with("d.yaml", definition).with("r.yaml", route);
        let loaded = load(&["d.yaml", "r.yaml"], &Overrides::default(), &sources);
        let errors = loaded.diagnostics.iter().filter(|error| error.severity == Severity::Error);
        let all = errors.map(|error| {
            let file = loaded.files.get(error.place.file).expect("a file");
            (error.code.code.to_owned(), file.slice(error.place.span).to_owned())
        });
        all.collect()
    }

    #[test]
    fn custom_resource_is_validated_against_its_crd() {
        let expected = |code: &str, text: &str| vec![(code.to_owned(), text.to_owned())];
        for group in ["example.com", "gateway.networking.k8s.io"] {
            assert_eq!(route_errors(group, "spec: {size: 3, mode: Fast}"), []);
            assert_eq!(
                route_errors(group, "spec: {size: 3, moed: Fast}"),
                expected("P0201", "moed")
            );
            assert_eq!(
                route_errors(group, "spec: {size: 3, mode: fast}"),
                expected("P0212", "fast")
            );
            assert_eq!(route_errors(group, "spec: {size: 30}"), expected("P0337", "30"));
            assert_eq!(route_errors(group, "spec: {mode: Slow}"), expected("P0204", "mode"));
            let nested = "spec: {size: 3, rules: [{path: a}, {paht: b}]}";
            assert_eq!(route_errors(group, nested), expected("P0201", "paht"));
        }
    }
}
