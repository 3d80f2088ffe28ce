//! Reports a custom resource's violations of its CustomResourceDefinition at their source
//! locations.
//!
//! The API server says the same when the object is applied ([`crate::api::custom_resources`]); whoever only checks
//! his files hears it from here. So do objects of the Gateway API, whose definitions the API server here
//! does not read.

use serde_json::Value as Json;

use super::locate_field_path::Spot;
use super::{FieldError, Refusal};
use crate::api::{Kind, Object, Unstructured, custom_resources};
use crate::kernel::OrderedMap;
use crate::scenario::diagnostic::{Diagnostic, Diagnostics};
use crate::scenario::did_you_mean::nearest;
use crate::scenario::manifest::{Manifest, ManifestObject};
use crate::scenario::source::Files;
use crate::scenario::syntax_tree::deserializer::Cx;
use crate::texts::diagnostics::schema_mismatch;

/// How upstream names the object itself.
const ITSELF: &str = "<nil>";

/// Holds the custom resources of a load against the definitions in it, or in the cluster that stands.
///
/// A definition that is there twice may change while the run goes on: then only the API server knows.
pub(crate) fn check_defined<'a>(
    manifests: &[&'a Manifest],
    standing: impl IntoIterator<Item = &'a Object>,
    files: &Files,
    found: &mut Diagnostics,
) {
    let items = || manifests.iter().flat_map(|manifest| &manifest.objects);
    let mut definitions: OrderedMap<&str, Vec<&Unstructured>> = OrderedMap::new();
    for object in items().map(|item| &item.object).chain(standing) {
        if let Object::Stored(own) = object
            && own.kind == Kind::CustomResourceDefinition
        {
            definitions.entry(&own.metadata.name).or_default().push(own);
        }
    }
    let alone: Vec<&Unstructured> =
        definitions.values().filter(|all| all.len() == 1).flatten().copied().collect();
    for item in items().filter(|item| matches!(item.object.kind(), Kind::Custom(_))) {
        let kind = item.object.kind();
        let defines = |own: &&&Unstructured| {
            own.definition().is_some_and(|own| own.is_of(kind) && own.serves(kind.api_version()))
        };
        if let Some(definition) = alone.iter().find(defines) {
            tell(item, definition, files, found);
        }
    }
}

fn tell(item: &ManifestObject, definition: &Unstructured, files: &Files, found: &mut Diagnostics) {
    let Some(file) = files.get(item.place.file) else { return };
    let cx = Cx::new(file, item.place.file);
    let mut object = item.object.clone();
    if custom_resources::has_status_subresource(definition, &object) {
        object.meta_mut().rest.set("status", None);
    }
    let unknown = custom_resources::prune_and_default(definition, &mut object);
    for path in &unknown {
        found.push(unknown_field(path, item, definition, &cx));
    }
    let errors = custom_resources::check(definition, &object, None);
    // A mistake in a part says more than one about the whole object.
    let has_parts = !unknown.is_empty() || errors.iter().any(|error| error.path != ITSELF);
    for error in errors.into_iter().filter(|error| error.path != ITSELF || !has_parts) {
        found.push(refusal(error, item, &cx));
    }
}

fn refusal(mut error: FieldError, item: &ManifestObject, cx: &Cx<'_>) -> Diagnostic {
    let is_whole = error.path == ITSELF;
    if is_whole {
        error.path.clear();
    }
    let spot = Spot::find(&item.node, &error.path);
    let kind = item.object.kind();
    let refusal = Refusal { error, spot, root: &item.node, kind: kind.name() };
    let told = refusal.plain(cx);
    if is_whole { Diagnostic { place: item.place, ..told } } else { told }
}

fn unknown_field(
    path: &str,
    item: &ManifestObject,
    definition: &Unstructured,
    cx: &Cx<'_>,
) -> Diagnostic {
    let kind = item.object.kind();
    let (owner, field) = path.rsplit_once('.').unwrap_or(("", path));
    let known = fields(definition, kind, owner);
    let place = cx.place(Spot::find(&item.node, path).head());
    Diagnostic::error(&schema_mismatch::UNKNOWN_FIELD, place)
        .arg("owner", if owner.is_empty() { kind.name() } else { owner })
        .arg("field", field)
        .suggest(nearest(field, known))
}

/// The fields that a definition knows at a place: `spec.rules[0]`.
fn fields<'d>(definition: &'d Unstructured, kind: Kind, path: &str) -> Vec<&'d str> {
    let version = kind.api_version().rsplit('/').next();
    let versions = definition.at("/spec/versions").and_then(Json::as_array);
    let own = versions.into_iter().flatten().find(|own| own["name"].as_str() == version);
    let mut schema = own.and_then(|own| own.pointer("/schema/openAPIV3Schema"));
    for step in path.split('.').filter(|step| !step.is_empty()) {
        let (name, places) = step
            .split_once('[')
            .map_or((step, 0), |(name, rest)| (name, 1 + rest.matches('[').count()));
        let named = schema.and_then(|own| own.get("properties")?.get(name));
        schema = named.or_else(|| schema?.get("additionalProperties"));
        for _ in 0..places {
            schema = schema.and_then(|own| own.get("items"));
        }
    }
    let known = schema.and_then(|own| own.get("properties")?.as_object());
    known.into_iter().flatten().map(|(name, _)| name.as_str()).collect()
}

#[cfg(test)]
mod tests {
    use crate::scenario::diagnostic::Severity;
    use crate::scenario::load::{Overrides, load};
    use crate::scenario::source::Texts;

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

    /// What is told of a route, with the text that it points at.
    fn told(group: &str, spec: &str) -> Vec<(String, String)> {
        let definition = DEFINITION.replace("GROUP", group);
        let route = format!(
            "apiVersion: {group}/v1\nkind: Route\nmetadata: {{name: a}}\n{spec}\nstatus: {{}}\n"
        );
        let sources = Texts::new().with("d.yaml", definition).with("r.yaml", route);
        let loaded = load(&["d.yaml", "r.yaml"], &Overrides::default(), &sources);
        let errors = loaded.diagnostics.iter().filter(|own| own.severity == Severity::Error);
        let all = errors.map(|own| {
            let file = loaded.files.get(own.place.file).expect("a file");
            (own.code.code.to_owned(), file.slice(own.place.span).to_owned())
        });
        all.collect()
    }

    #[test]
    fn a_resource_is_held_against_its_definition() {
        let one = |code: &str, text: &str| vec![(code.to_owned(), text.to_owned())];
        for group in ["example.com", "gateway.networking.k8s.io"] {
            assert_eq!(told(group, "spec: {size: 3, mode: Fast}"), []);
            assert_eq!(told(group, "spec: {size: 3, moed: Fast}"), one("P0201", "moed"));
            assert_eq!(told(group, "spec: {size: 3, mode: fast}"), one("P0212", "fast"));
            assert_eq!(told(group, "spec: {size: 30}"), one("P0337", "30"));
            assert_eq!(told(group, "spec: {mode: Slow}"), one("P0204", "mode"));
            let nested = "spec: {size: 3, rules: [{path: a}, {paht: b}]}";
            assert_eq!(told(group, nested), one("P0201", "paht"));
        }
    }
}
