//! A position in a schema, with one interface for built-in and custom kinds.

use serde_json::Value;

use super::builtin_type_table::{BuiltinType, StructField};

static TEXT: BuiltinType = BuiltinType::Text;
static OBJECT_META: BuiltinType = BuiltinType::Struct("meta.v1.ObjectMeta");

#[derive(Clone, Copy)]
pub(crate) enum SchemaCursor<'a> {
    /// A built-in type, along with the struct field that has this type, if any.
    BuiltIn(&'static BuiltinType, Option<&'static StructField>),
    /// An OpenAPI schema, and whether it describes a whole resource with `metadata`.
    Custom(&'a Value, bool),
    /// No schema: maps merge by key, and lists are atomic.
    Unknown,
}

/// How the items of a list are owned and merged by server-side apply.
pub(crate) enum ListType<'a> {
    Atomic,
    Set,
    Map(Vec<&'a str>),
}

impl<'a> SchemaCursor<'a> {
    fn custom(schema: &'a Value) -> SchemaCursor<'a> {
        SchemaCursor::Custom(schema, schema["x-kubernetes-embedded-resource"] == true)
    }

    /// A field that the schema declares by name.
    pub(crate) fn field(self, key: &str) -> Option<SchemaCursor<'a>> {
        match self {
            SchemaCursor::BuiltIn(ty, _) => {
                let ty = if let BuiltinType::Either(left, _) = ty { left } else { ty };
                let field = ty.as_struct()?.field(key)?;
                Some(SchemaCursor::BuiltIn(&field.shape, Some(field)))
            }
            SchemaCursor::Custom(_, true) if key == "metadata" => {
                Some(SchemaCursor::BuiltIn(&OBJECT_META, None))
            }
            SchemaCursor::Custom(_, true) if key == "apiVersion" || key == "kind" => {
                Some(SchemaCursor::BuiltIn(&TEXT, None))
            }
            SchemaCursor::Custom(schema, _) => {
                schema["properties"].get(key).map(SchemaCursor::custom)
            }
            SchemaCursor::Unknown => None,
        }
    }

    /// Returns the schema of a field or map entry, or `None` if the schema does not allow the key.
    pub(crate) fn child(self, key: &str) -> Option<SchemaCursor<'a>> {
        self.field(key).or_else(|| match self {
            SchemaCursor::BuiltIn(BuiltinType::Map(value), _) => {
                Some(SchemaCursor::BuiltIn(value, None))
            }
            SchemaCursor::BuiltIn(BuiltinType::Struct(_) | BuiltinType::Either(..), _) => None,
            SchemaCursor::BuiltIn(..) | SchemaCursor::Unknown => Some(SchemaCursor::Unknown),
            SchemaCursor::Custom(schema, _) => {
                let others = &schema["additionalProperties"];
                let is_open = schema["x-kubernetes-preserve-unknown-fields"] == true;
                let typed = others.is_object().then(|| SchemaCursor::custom(others));
                typed.or((is_open || *others == true).then_some(SchemaCursor::Unknown))
            }
        })
    }

    pub(crate) fn child_or_unknown(self, key: &str) -> SchemaCursor<'a> {
        self.child(key).unwrap_or(SchemaCursor::Unknown)
    }

    /// The schema of a list's items.
    pub(crate) fn item(self) -> SchemaCursor<'a> {
        match self {
            SchemaCursor::BuiltIn(BuiltinType::List(item), _) => SchemaCursor::BuiltIn(item, None),
            SchemaCursor::BuiltIn(BuiltinType::Either(_, other), _) => {
                SchemaCursor::BuiltIn(other, None).item()
            }
            SchemaCursor::Custom(schema, _) => {
                schema.get("items").map_or(SchemaCursor::Unknown, SchemaCursor::custom)
            }
            SchemaCursor::BuiltIn(..) | SchemaCursor::Unknown => SchemaCursor::Unknown,
        }
    }

    fn marker_value(self, name: &str) -> Option<&'static str> {
        if let SchemaCursor::BuiltIn(_, field) = self { field?.marker_value(name) } else { None }
    }

    /// Returns a patch marker, such as the merge key, of a built-in field. For a custom resource, returns the
    /// equivalent OpenAPI extension.
    fn patch_marker(self, name: &str, extension: &str) -> Option<&'a str> {
        if let SchemaCursor::Custom(schema, _) = self {
            return schema[extension].as_str();
        }
        self.marker_value(name)
    }

    /// Whether strategic merge patches use a strategy here: `merge`, `replace` or `retainKeys`.
    pub(crate) fn has_strategy(self, strategy: &str) -> bool {
        self.patch_marker("patch", "x-kubernetes-patch-strategy")
            .is_some_and(|all| all.split([',', '|']).any(|name| name == strategy))
    }

    /// The field that identifies a list's items in strategic merge patches.
    pub(crate) fn merge_key(self) -> Option<&'a str> {
        self.patch_marker("by", "x-kubernetes-patch-merge-key")
    }

    /// Source: kubernetes/kube-openapi:pkg/schemaconv/smd.go `getListElementRelationship`.
    pub(crate) fn list_type(self) -> ListType<'a> {
        let (name, keys): (_, Vec<_>) = if let SchemaCursor::Custom(schema, _) = self {
            let keys = schema["x-kubernetes-list-map-keys"].as_array().into_iter().flatten();
            (schema["x-kubernetes-list-type"].as_str(), keys.filter_map(Value::as_str).collect())
        } else {
            let keys = self.marker_value("keys").or(self.merge_key());
            let implied = if keys.is_some() { "map" } else { "set" };
            let name = self.marker_value("list").or(self.has_strategy("merge").then_some(implied));
            (name, keys.into_iter().flat_map(|keys| keys.split(',')).collect())
        };
        match name {
            Some("map") => ListType::Map(keys),
            Some("set") => ListType::Set,
            _ => ListType::Atomic,
        }
    }

    /// Whether server-side apply treats this map or struct as a single value.
    pub(crate) fn is_atomic_map(self) -> bool {
        match self {
            SchemaCursor::BuiltIn(ty, _) => self.marker_value("map").map_or_else(
                || ty.as_struct().is_some_and(|def| def.is_atomic),
                |name| name == "atomic",
            ),
            SchemaCursor::Custom(schema, _) => schema["x-kubernetes-map-type"] == "atomic",
            SchemaCursor::Unknown => false,
        }
    }

    /// Returns the default value of a field that is used as a list's merge key.
    pub(crate) fn default_value(self) -> Option<Value> {
        if let SchemaCursor::Custom(schema, _) = self {
            return schema.get("default").cloned();
        }
        serde_json::from_str(self.marker_value("default")?).ok()
    }

    /// Returns the OpenAPI type name, or an empty string if more than one type is allowed.
    pub(crate) fn json_type(self) -> &'a str {
        match self {
            SchemaCursor::Custom(schema, _) => schema["type"].as_str().unwrap_or_default(),
            SchemaCursor::BuiltIn(BuiltinType::Text | BuiltinType::Bytes, _) => "string",
            SchemaCursor::BuiltIn(BuiltinType::Bool, _) => "boolean",
            SchemaCursor::BuiltIn(BuiltinType::Int32 | BuiltinType::Int64, _) => "integer",
            SchemaCursor::BuiltIn(BuiltinType::Number, _) => "number",
            SchemaCursor::BuiltIn(BuiltinType::List(_), _) => "array",
            SchemaCursor::BuiltIn(BuiltinType::Map(_) | BuiltinType::Struct(_), _) => "object",
            SchemaCursor::BuiltIn(..) | SchemaCursor::Unknown => "",
        }
    }
}
