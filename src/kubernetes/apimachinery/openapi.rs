//! OpenAPI v3 documents, for `kubectl explain`, client-side apply and validation.
//!
//! Simplified: only common fields have descriptions, and operations list only the
//! parameters that clients look for.

use serde_json::{Map, Value, json};

use crate::field_docs::{self, ANY_KIND, WHOLE_TYPE};
use crate::schema::builtin_type_table::{BuiltinType, StructDefinition, StructField};
use crate::schema::{self, SchemaCursor};

const GVK: &str = "x-kubernetes-group-version-kind";

/// One served version of a kind.
#[derive(Clone, Debug, Default)]
pub struct OpenApiResource {
    /// The API group; empty for the core group.
    pub group: String,
    pub version: String,
    pub kind: String,
    /// The resource name used in URL paths.
    pub plural: String,
    pub namespaced: bool,
    /// Only `status` and `scale` get paths in the document.
    pub subresources: Vec<String>,
    /// The `openAPIV3Schema` of a custom kind, if it has one.
    pub custom_schema: Option<Value>,
}

/// The response to `GET /openapi/v3`. Clients cache a document by the hash in its URL.
pub fn build_v3_index(resources: &[OpenApiResource]) -> Value {
    let sources = [env!("CARGO_PKG_VERSION"), field_docs::DESCRIPTIONS, field_docs::ENUMS];
    let seed = sources.map(str::as_bytes).into_iter().fold(0xcbf2_9ce4_8422_2325, fnv1a_hash);
    let mut hashes = std::collections::BTreeMap::new();
    for resource in resources {
        let digest = hashes.entry(base_path(resource)).or_insert(seed);
        *digest = fnv1a_hash(*digest, format!("{resource:?}").as_bytes());
    }
    let entry = |(path, hash): (String, u64)| {
        let url = format!("/openapi/v3/{path}?hash={hash:016X}");
        (path, json!({"serverRelativeURL": url}))
    };
    json!({"paths": hashes.into_iter().map(entry).collect::<Map<_, _>>()})
}

/// Builds the OpenAPI document for an API group and version. Returns `None` if none of the resources belongs
/// to that group and version.
pub fn build_group_document(
    group: &str,
    version: &str,
    resources: &[OpenApiResource],
) -> Option<Value> {
    let (mut paths, mut schemas) = (Map::new(), Schemas(Map::new()));
    for resource in
        resources.iter().filter(|resource| resource.group == group && resource.version == version)
    {
        add_paths(resource, &mut paths, &mut schemas);
    }
    (!paths.is_empty()).then(|| {
        let info = json!({"title": "Kubernetes", "version": "unversioned"});
        let mut document = json!({"openapi": "3.0.0", "info": info});
        document["paths"] = paths.into();
        document["components"]["schemas"] = schemas.0.into();
        document
    })
}

const fn fnv1a_hash(mut hash: u64, mut bytes: &[u8]) -> u64 {
    while let [byte, rest @ ..] = bytes {
        (hash, bytes) = ((hash ^ *byte as u64).wrapping_mul(0x0100_0000_01b3), rest);
    }
    hash
}

fn api_version(resource: &OpenApiResource) -> String {
    let OpenApiResource { group, version, .. } = resource;
    if group.is_empty() { version.clone() } else { format!("{group}/{version}") }
}

fn base_path(resource: &OpenApiResource) -> String {
    format!("{}/{}", if resource.group.is_empty() { "api" } else { "apis" }, api_version(resource))
}

fn schema_ref(name: &str) -> Value {
    json!({"$ref": format!("#/components/schemas/{name}")})
}

/// The request and response type of the operations on a path.
struct OperationTarget {
    gvk: Value,
    schema: Value,
    is_custom: bool,
}

fn add_paths(resource: &OpenApiResource, paths: &mut Map<String, Value>, schemas: &mut Schemas) {
    let OpenApiResource { group, version, kind, plural, .. } = resource;
    let gvk = |kind: &str| json!({"group": group, "version": version, "kind": kind});
    let built_in = schema::built_in_type(&api_version(resource), kind);
    let name = match built_in {
        Some(BuiltinType::Struct(name)) => schemas.add_struct(name),
        _ => schemas.add_custom(resource),
    };
    schemas.set_kind(&name, &gvk(kind));
    let list_name = format!("{name}List");
    let list = json!({"type": "object", "required": ["items"], "properties": {
        "apiVersion": {"type": "string"}, "kind": {"type": "string"},
        "items": {"type": "array", "items": {"allOf": [schema_ref(&name)]}},
        "metadata": schemas.type_schema(&BuiltinType::Struct("meta.v1.ListMeta")),
    }});
    schemas.0.insert(list_name.clone(), list);
    schemas.set_kind(&list_name, &gvk(&format!("{kind}List")));

    let is_custom = built_in.is_none();
    let object = OperationTarget { gvk: gvk(kind), schema: schema_ref(&name), is_custom };
    let list = OperationTarget { gvk: gvk(kind), schema: schema_ref(&list_name), is_custom };
    let scope = if resource.namespaced { "/namespaces/{namespace}" } else { "" };
    let collection = format!("/{}{scope}/{plural}", base_path(resource));
    let mut add = |path: String, actions: &[&str], target: &OperationTarget| {
        let parameters: Vec<_> = ["name", "namespace"]
            .into_iter()
            .filter(|name| path.contains(&format!("{{{name}}}")))
            .map(|name| json!({"name": name, "in": "path", "required": true, "schema": {"type": "string"}}))
            .collect();
        let item = paths.entry(path).or_insert(json!({"parameters": parameters}));
        for &action in actions {
            item[if action == "list" { "get" } else { action }] = build_operation(action, target);
        }
    };
    add(format!("/{}/{plural}", base_path(resource)), &["list"], &list);
    add(collection.clone(), &["list"], &list);
    add(collection.clone(), &["post"], &object);
    add(format!("{collection}/{{name}}"), &["get", "put", "patch", "delete"], &object);
    if resource.subresources.iter().any(|name| name == "status") {
        add(format!("{collection}/{{name}}/status"), &["get", "put", "patch"], &object);
    }
    if resource.subresources.iter().any(|name| name == "scale") {
        let gvk = json!({"group": "autoscaling", "version": "v1", "kind": "Scale"});
        let name = schemas.add_struct("autoscaling.v1.Scale");
        schemas.set_kind(&name, &gvk);
        let scale = OperationTarget { gvk, schema: schema_ref(&name), is_custom };
        add(format!("{collection}/{{name}}/scale"), &["get", "put", "patch"], &scale);
    }
}

/// Builds an OpenAPI operation. kubectl relies on server-side validation if the `patch` operation has a
/// `fieldValidation` parameter, and uses the operation's media types to choose the patch type for an apply.
fn build_operation(action: &str, target: &OperationTarget) -> Value {
    let content = json!({"application/json": {"schema": target.schema}});
    let parameters = match action {
        "list" => "continue fieldSelector labelSelector resourceVersion",
        "post" | "put" | "patch" => "dryRun fieldManager fieldValidation",
        "delete" => "dryRun propagationPolicy",
        _ => "pretty",
    };
    let query = |name| json!({"name": name, "in": "query", "schema": {"type": "string"}});
    let mut operation = json!({
        "parameters": parameters.split(' ').map(query).collect::<Vec<_>>(),
        "responses": {"200": {"description": "OK", "content": content}},
        "x-kubernetes-action": action,
        GVK: target.gvk,
    });
    if action == "patch" {
        let types = [
            "apply-patch+yaml",
            "json-patch+json",
            "merge-patch+json",
            "strategic-merge-patch+json",
        ];
        for name in types.iter().filter(|name| !target.is_custom || !name.starts_with("strategic"))
        {
            operation["requestBody"]["content"][format!("application/{name}")] =
                json!({"schema": {"type": "object"}});
        }
    } else if action == "post" || action == "put" {
        operation["requestBody"] = json!({"content": content, "required": true});
    }
    operation
}

/// The schemas of a document, by their full names.
struct Schemas(Map<String, Value>);

impl Schemas {
    fn set_kind(&mut self, name: &str, gvk: &Value) {
        if let Some(Value::Object(schema)) = self.0.get_mut(name) {
            schema.insert(GVK.to_owned(), json!([gvk]));
        }
    }

    fn add_struct(&mut self, short: &str) -> String {
        let package = match short.split('.').next() {
            Some("meta") => "apimachinery.pkg.apis",
            Some("apiextensions") => "apiextensions-apiserver.pkg.apis",
            Some("apiregistration") => "kube-aggregator.pkg.apis",
            _ => "api",
        };
        let name = format!("io.k8s.{package}.{short}");
        let Some(definition) =
            StructDefinition::by_name(short).filter(|_| !self.0.contains_key(&name))
        else {
            return name;
        };
        // Insert a placeholder first, because types may be recursive.
        self.0.insert(name.clone(), Value::Null);
        let mut schema = field_docs::annotate(json!({"type": "object"}), short, WHOLE_TYPE);
        for field in &definition.fields {
            schema["properties"][field.name] =
                field_docs::annotate(self.field_schema(field), short, field.name);
        }
        let required = definition.fields.iter().filter(|field| field.has_marker("required"));
        let required: Vec<_> = required.map(|field| field.name).collect();
        if !required.is_empty() {
            schema["required"] = required.into();
        }
        if definition.is_atomic {
            schema["x-kubernetes-map-type"] = "atomic".into();
        }
        self.0.insert(name.clone(), schema);
        name
    }

    fn field_schema(&mut self, field: &'static StructField) -> Value {
        let mut schema = self.type_schema(&field.shape);
        let marks = [
            ("patch", "patch-strategy"),
            ("by", "patch-merge-key"),
            ("list", "list-type"),
            ("map", "map-type"),
        ];
        for (mark, extension) in marks {
            if let Some(value) = field.marker_value(mark) {
                schema[format!("x-kubernetes-{extension}")] = value.into();
            }
        }
        if let Some(keys) = field.marker_value("keys") {
            schema["x-kubernetes-list-map-keys"] = keys.split(',').collect();
        }
        if let Some(default) = SchemaCursor::BuiltIn(&field.shape, Some(field)).default_value() {
            schema["default"] = default;
        }
        schema
    }

    fn type_schema(&mut self, shape: &BuiltinType) -> Value {
        let formatted = |name: &str, format: &str| json!({"type": name, "format": format});
        let text_or = |other: &str| json!({"oneOf": [{"type": "string"}, {"type": other}]});
        let (package, schema) = match shape {
            BuiltinType::Text => return json!({"type": "string"}),
            BuiltinType::Bool => return json!({"type": "boolean"}),
            BuiltinType::Int32 => return formatted("integer", "int32"),
            BuiltinType::Int64 => return formatted("integer", "int64"),
            BuiltinType::Number => return formatted("number", "double"),
            BuiltinType::Bytes => return formatted("string", "byte"),
            BuiltinType::Any => return json!({"x-kubernetes-preserve-unknown-fields": true}),
            BuiltinType::List(item) => {
                return json!({"type": "array", "items": self.type_schema(item)});
            }
            BuiltinType::Map(value) => {
                return json!({"type": "object", "additionalProperties": self.type_schema(value)});
            }
            BuiltinType::Struct(name) => {
                return json!({"allOf": [schema_ref(&self.add_struct(name))]});
            }
            BuiltinType::Time(_) => {
                ("apimachinery.pkg.apis.meta.v1", formatted("string", "date-time"))
            }
            BuiltinType::Quantity => ("apimachinery.pkg.api.resource", text_or("number")),
            BuiltinType::IntOrText => ("apimachinery.pkg.util.intstr", text_or("integer")),
            BuiltinType::Either(..) => {
                ("apiextensions-apiserver.pkg.apis.apiextensions.v1", json!({}))
            }
        };
        let name = format!("io.k8s.{package}.{}", shape.name());
        self.0.insert(name.clone(), schema);
        json!({"allOf": [schema_ref(&name)]})
    }

    fn add_custom(&mut self, resource: &OpenApiResource) -> String {
        let group: Vec<_> = resource.group.split('.').rev().collect();
        let name = format!("{}.{}.{}", group.join("."), resource.version, resource.kind);
        let open = json!({"type": "object", "x-kubernetes-preserve-unknown-fields": true});
        let mut schema = resource.custom_schema.clone().filter(Value::is_object).unwrap_or(open);
        let mut properties = schema["properties"].as_object().cloned().unwrap_or_default();
        let (text, metadata) = (&BuiltinType::Text, &BuiltinType::Struct("meta.v1.ObjectMeta"));
        for (field, shape) in [("apiVersion", text), ("kind", text), ("metadata", metadata)] {
            let schema = field_docs::annotate(self.type_schema(shape), ANY_KIND, field);
            properties.insert(field.to_owned(), schema);
        }
        schema["properties"] = properties.into();
        // A custom kind must not overwrite a built-in type that other schemas reference.
        self.0.entry(name.clone()).or_insert(schema);
        name
    }
}
