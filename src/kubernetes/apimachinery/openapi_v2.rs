//! The definitions of the OpenAPI v2 document, converted from v3. Terraform's Kubernetes provider reads its
//! type information from this document.
//!
//! Source: kubernetes/apiextensions-apiserver:pkg/controller/openapi/v2/conversion.go.

use std::collections::BTreeSet;

use serde_json::{Map, Value};

use crate::openapi::{OpenApiResource, build_group_document};

/// The schemas of the resources and of all types that they refer to, by their full names.
pub fn build_definitions(resources: &[OpenApiResource]) -> Map<String, Value> {
    let versions: BTreeSet<_> =
        resources.iter().map(|resource| (&resource.group, &resource.version)).collect();
    let mut definitions = Map::new();
    for (group, version) in versions {
        let mut document = build_group_document(group, version, resources).unwrap_or_default();
        let Value::Object(schemas) = document["components"]["schemas"].take() else { continue };
        for (name, mut schema) in schemas {
            // A kind that another group embeds, such as PersistentVolumeClaim, has
            // `x-kubernetes-group-version-kind` only in its own group's document, so prefer that schema.
            let is_kind = schema.get("x-kubernetes-group-version-kind").is_some();
            if is_kind || !definitions.contains_key(&name) {
                convert_schema(&mut schema);
                definitions.insert(name, schema);
            }
        }
    }
    for name in ["api.resource.Quantity", "util.intstr.IntOrString"] {
        if let Some(schema) = definitions.get_mut(&format!("io.k8s.apimachinery.pkg.{name}")) {
            schema["type"] = "string".into();
            if name.ends_with("IntOrString") {
                schema["format"] = "int-or-string".into();
            }
        }
    }
    definitions
}

fn convert_schema(schema: &mut Value) {
    let reference = schema.pointer("/allOf/0/$ref").and_then(Value::as_str);
    let reference = reference.map(|path| path.replace("/components/schemas/", "/definitions/"));
    let Value::Object(keywords) = schema else { return };
    for unsupported in ["allOf", "anyOf", "default", "not", "nullable", "oneOf"] {
        keywords.remove(unsupported);
    }
    keywords.extend(reference.map(|path| ("$ref".to_owned(), path.into())));
    for keyword in ["items", "additionalProperties"] {
        keywords.get_mut(keyword).into_iter().for_each(convert_schema);
    }
    if let Some(Value::Object(properties)) = keywords.get_mut("properties") {
        properties.values_mut().for_each(convert_schema);
    }
}
