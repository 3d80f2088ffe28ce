//! The schemas of built-in and custom kinds: unknown fields, types, timestamps and empty values.

pub mod builtin_type_table;
mod omitempty;
mod schema_cursor;
mod type_check;

use std::sync::Arc;

use serde_json::{Value, json};

use builtin_type_table::Type;
pub(crate) use schema_cursor::{ListType, Shape};

static DELETE_OPTIONS: Type = Type::Struct("meta.v1.DeleteOptions");

/// How many errors of one object are reported, and after how many bytes of them no more are.
const ERRORS_MAX: usize = 100;
const ERROR_BYTES_MAX: usize = 64 << 10;

/// The schema of one version of a kind. It is cheap to clone.
#[derive(Clone, Debug)]
pub struct Schema(Root);

#[derive(Clone, Debug)]
enum Root {
    BuiltIn(&'static Type),
    Custom(Arc<Value>),
}

impl Schema {
    /// The schema of a built-in kind, or of a request body such as Scale or DeleteOptions.
    #[must_use]
    pub fn built_in(api_version: &str, kind: &str) -> Option<Schema> {
        built_in_type(api_version, kind).map(|own| Schema(Root::BuiltIn(own)))
    }

    /// The schema of one version of a CustomResourceDefinition; without one, any field is allowed.
    #[must_use]
    pub fn custom(open_api_v3_schema: Option<&Value>) -> Schema {
        let open = || json!({"type": "object", "x-kubernetes-preserve-unknown-fields": true});
        let schema = open_api_v3_schema.filter(|own| own.is_object()).cloned().unwrap_or_else(open);
        Schema(Root::Custom(Arc::new(schema)))
    }

    /// Whether it is that of a custom kind, which takes no strategic merge patch.
    #[must_use]
    pub fn is_custom(&self) -> bool {
        matches!(self.0, Root::Custom(_))
    }

    /// Removes unknown fields and returns their paths, such as `spec.containers[0].foo`.
    pub fn prune(&self, object: &mut Value) -> Vec<String> {
        let mut unknown = Vec::new();
        prune(self.root(), object, &mut String::new(), &mut unknown);
        unknown
    }

    /// Checks that Go could decode the object. Of a custom kind that concerns only the metadata;
    /// the rest is a matter of validation.
    ///
    /// # Errors
    /// The decoder's message for the first value that has the wrong type or format.
    pub fn check_types(&self, object: &Value) -> Result<(), String> {
        match self.0 {
            Root::BuiltIn(own) => type_check::check(own, object),
            Root::Custom(_) => match self.root().under("metadata") {
                Shape::BuiltIn(own, _) => type_check::check(own, &object["metadata"]),
                Shape::Custom(..) | Shape::Unknown => Ok(()),
            },
        }
    }

    /// Calls `visit` for each timestamp, with whether it is a MicroTime. In a custom kind these are
    /// the metadata's and the strings of format `date-time`.
    pub fn visit_times(&self, object: &mut Value, visit: &mut dyn FnMut(&mut String, bool)) {
        visit_times(self.root(), object, visit);
    }

    /// Rewrites empty values as a round trip through the Go type does: `hostNetwork: false` and
    /// `labels: {}` go, while `resources: {}` and `lastProbeTime: null` appear.
    pub fn normalize(&self, object: &mut Value) {
        match (self.root(), self.root().under("metadata")) {
            (Shape::BuiltIn(own, _), _) => omitempty::normalize(own, object),
            (_, Shape::BuiltIn(own, _)) => {
                object
                    .get_mut("metadata")
                    .into_iter()
                    .for_each(|meta| omitempty::normalize(own, meta));
            }
            _ => {}
        }
    }

    pub(crate) fn root(&self) -> Shape<'_> {
        match &self.0 {
            Root::BuiltIn(own) => Shape::BuiltIn(own, None),
            Root::Custom(schema) => Shape::Custom(schema, true),
        }
    }
}

pub(crate) fn built_in_type(api_version: &str, kind: &str) -> Option<&'static Type> {
    // Clients send DeleteOptions in the version of the resource that they delete.
    if kind == "DeleteOptions" {
        return Some(&DELETE_OPTIONS);
    }
    let row = builtin_type_table::kinds()
        .iter()
        .find(|own| own.kind == kind && own.api_version == api_version);
    row.map(|own| &own.shape)
}

/// Whether another error may be reported. Each repeats its path, whose keys may be long.
pub(crate) fn has_room(errors: &[String]) -> bool {
    errors.len() < ERRORS_MAX && errors.iter().map(String::len).sum::<usize>() < ERROR_BYTES_MAX
}

fn prune(shape: Shape<'_>, value: &mut Value, path: &mut String, unknown: &mut Vec<String>) {
    let length = path.len();
    if matches!(shape, Shape::Unknown) {
        return;
    }
    if let Value::Object(map) = value {
        map.retain(|key, value| {
            path.push_str(if length > 0 { "." } else { "" });
            path.push_str(key);
            let child = shape.child(key);
            match child {
                Some(child) => prune(child, value, path, unknown),
                None if has_room(unknown) => unknown.push(path.clone()),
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

fn visit_times(shape: Shape<'_>, value: &mut Value, visit: &mut dyn FnMut(&mut String, bool)) {
    match (shape, value) {
        (Shape::Unknown, _) => {}
        (Shape::BuiltIn(Type::Time(name), _), Value::String(text)) => visit(text, *name != "Time"),
        (Shape::Custom(schema, _), Value::String(text)) if schema["format"] == "date-time" => {
            let has_fraction = text.contains('.');
            visit(text, has_fraction);
        }
        (_, Value::Object(map)) => {
            map.iter_mut().for_each(|(key, own)| visit_times(shape.under(key), own, visit));
        }
        (_, Value::Array(items)) => {
            items.iter_mut().for_each(|own| visit_times(shape.item(), own, visit));
        }
        _ => {}
    }
}
