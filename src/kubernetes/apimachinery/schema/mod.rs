//! The schemas of built-in and custom kinds: unknown fields, types, timestamps and empty values.

pub mod builtin_type_table;
pub(crate) mod omitempty;
mod schema_cursor;
mod type_check;

use std::sync::Arc;

use serde_json::{Value, json};

use builtin_type_table::BuiltinType;
pub(crate) use schema_cursor::{ListType, SchemaCursor};

static DELETE_OPTIONS: BuiltinType = BuiltinType::Struct("meta.v1.DeleteOptions");

/// Limits on the number and total size of the errors reported for one object.
const MAX_ERRORS: usize = 100;
const MAX_ERROR_BYTES: usize = 64 << 10;

/// The schema of one version of a kind. It is cheap to clone.
#[derive(Clone, Debug)]
pub struct Schema(SchemaRoot);

#[derive(Clone, Debug)]
enum SchemaRoot {
    BuiltIn(&'static BuiltinType),
    Custom(Arc<Value>),
}

impl Schema {
    /// The schema of a built-in kind, or of a request body such as Scale or DeleteOptions.
    pub fn built_in(api_version: &str, kind: &str) -> Option<Schema> {
        built_in_type(api_version, kind).map(|ty| Schema(SchemaRoot::BuiltIn(ty)))
    }

    /// The schema of one version of a CustomResourceDefinition; without one, any field is allowed.
    pub fn custom(open_api_v3_schema: Option<&Value>) -> Schema {
        let open = || json!({"type": "object", "x-kubernetes-preserve-unknown-fields": true});
        let schema =
            open_api_v3_schema.filter(|schema| schema.is_object()).cloned().unwrap_or_else(open);
        Schema(SchemaRoot::Custom(Arc::new(schema)))
    }

    /// Whether this is a custom kind's schema. Custom kinds do not support strategic merge patches.
    pub fn is_custom(&self) -> bool {
        matches!(self.0, SchemaRoot::Custom(_))
    }

    /// Removes unknown fields and returns their paths, such as `spec.containers[0].foo`.
    pub fn prune(&self, object: &mut Value) -> Vec<String> {
        let mut unknown = Vec::new();
        prune(self.root(), object, &mut String::new(), &mut unknown);
        unknown
    }

    /// Checks that Go could decode the object. For a custom kind, only the metadata is checked; the rest is
    /// left to validation.
    ///
    /// # Errors
    /// The decoder's message for the first value that has the wrong type or format.
    pub fn check_types(&self, object: &Value) -> Result<(), String> {
        match self.0 {
            SchemaRoot::BuiltIn(ty) => type_check::check_value_type(ty, object),
            SchemaRoot::Custom(_) => match self.root().child_or_unknown("metadata") {
                SchemaCursor::BuiltIn(ty, _) => {
                    type_check::check_value_type(ty, &object["metadata"])
                }
                SchemaCursor::Custom(..) | SchemaCursor::Unknown => Ok(()),
            },
        }
    }

    /// Calls `visit` with each timestamp and whether it is a MicroTime. For a custom kind, visits metadata
    /// timestamps and `date-time` strings.
    pub fn visit_times(&self, object: &mut Value, visit: &mut dyn FnMut(&mut String, bool)) {
        self.visit_times_with_paths(object, &mut |_, text, is_micro_time| {
            visit(text, is_micro_time)
        });
    }

    /// Like [`Schema::visit_times`], but also passes the field path. List items are identified by their
    /// `type`, `name` or `key` if present, so that reordering does not change the path. An example is
    /// `/status/conditions/Ready/lastProbeTime`.
    pub fn visit_times_with_paths(
        &self,
        object: &mut Value,
        visit: &mut dyn FnMut(&str, &mut String, bool),
    ) {
        visit_times(self.root(), object, &mut String::new(), visit);
    }

    /// Rewrites empty values like a round trip through the Go type: removes `hostNetwork: false` and `labels:
    /// {}`, and adds `resources: {}` and `lastProbeTime: null`.
    pub fn normalize(&self, object: &mut Value) {
        match (self.root(), self.root().child_or_unknown("metadata")) {
            (SchemaCursor::BuiltIn(ty, _), _) => omitempty::normalize(ty, object),
            (_, SchemaCursor::BuiltIn(ty, _)) => {
                object
                    .get_mut("metadata")
                    .into_iter()
                    .for_each(|meta| omitempty::normalize(ty, meta));
            }
            _ => {}
        }
    }

    pub(crate) fn root(&self) -> SchemaCursor<'_> {
        match &self.0 {
            SchemaRoot::BuiltIn(ty) => SchemaCursor::BuiltIn(ty, None),
            SchemaRoot::Custom(schema) => SchemaCursor::Custom(schema, true),
        }
    }
}

pub(crate) fn built_in_type(api_version: &str, kind: &str) -> Option<&'static BuiltinType> {
    // Clients send DeleteOptions in the version of the resource that they delete.
    if kind == "DeleteOptions" {
        return Some(&DELETE_OPTIONS);
    }
    let row = builtin_type_table::kinds()
        .iter()
        .find(|row| row.kind == kind && row.api_version == api_version);
    row.map(|row| &row.shape)
}

/// Whether another error can be reported within the limits. Size is limited because each error includes its
/// field path, which may contain long keys.
pub(crate) fn is_below_error_limit(errors: &[String]) -> bool {
    errors.len() < MAX_ERRORS && errors.iter().map(String::len).sum::<usize>() < MAX_ERROR_BYTES
}

fn prune(shape: SchemaCursor<'_>, value: &mut Value, path: &mut String, unknown: &mut Vec<String>) {
    let length = path.len();
    if matches!(shape, SchemaCursor::Unknown) {
        return;
    }
    if let Value::Object(map) = value {
        map.retain(|key, value| {
            path.push_str(if length > 0 { "." } else { "" });
            path.push_str(key);
            let child = shape.child(key);
            match child {
                Some(child) => prune(child, value, path, unknown),
                None if is_below_error_limit(unknown) => unknown.push(path.clone()),
                None => {}
            }
            path.truncate(length);
            child.is_some()
        });
    } else if let Value::Array(items) = value {
        for (index, item) in items.iter_mut().enumerate() {
            path.push_str(&format!("[{index}]"));
            prune(shape.item(), item, path, unknown);
            path.truncate(length);
        }
    }
}

fn visit_times(
    shape: SchemaCursor<'_>,
    value: &mut Value,
    path: &mut String,
    visit: &mut dyn FnMut(&str, &mut String, bool),
) {
    let length = path.len();
    match (shape, value) {
        (SchemaCursor::Unknown, _) => {}
        (SchemaCursor::BuiltIn(BuiltinType::Time(name), _), Value::String(text)) => {
            visit(path, text, *name != "Time")
        }
        (SchemaCursor::Custom(schema, _), Value::String(text))
            if schema["format"] == "date-time" =>
        {
            let has_fraction = text.contains('.');
            visit(path, text, has_fraction);
        }
        (_, Value::Object(map)) => {
            for (key, child) in map {
                path.extend(["/", key.as_str()]);
                visit_times(shape.child_or_unknown(key), child, path, visit);
                path.truncate(length);
            }
        }
        (_, Value::Array(items)) => {
            for (index, child) in items.iter_mut().enumerate() {
                path.push('/');
                match ["type", "name", "key"].into_iter().find_map(|key| child[key].as_str()) {
                    Some(key) => path.push_str(key),
                    None => path.push_str(&index.to_string()),
                }
                visit_times(shape.item(), child, path, visit);
                path.truncate(length);
            }
        }
        _ => {}
    }
}
