//! A position in a schema, with one interface for built-in and custom kinds.

use serde_json::Value;

use super::builtin_type_table::{Field, Type};

static TEXT: Type = Type::Text;
static OBJECT_META: Type = Type::Struct("meta.v1.ObjectMeta");

#[derive(Clone, Copy)]
pub(crate) enum Shape<'a> {
    /// A type, and the field that has it.
    BuiltIn(&'static Type, Option<&'static Field>),
    /// An OpenAPI schema, and whether it is that of a whole object, with `metadata`.
    Custom(&'a Value, bool),
    /// Anything: maps merge by key, and lists are atomic.
    Unknown,
}

/// How the items of a list are owned and merged by server-side apply.
pub(crate) enum ListType<'a> {
    Atomic,
    Set,
    Map(Vec<&'a str>),
}

impl<'a> Shape<'a> {
    fn custom(schema: &'a Value) -> Shape<'a> {
        Shape::Custom(schema, schema["x-kubernetes-embedded-resource"] == true)
    }

    /// A field that the schema declares by name.
    pub(crate) fn field(self, key: &str) -> Option<Shape<'a>> {
        match self {
            Shape::BuiltIn(own, _) => {
                let own = if let Type::Either(one, _) = own { one } else { own };
                let field = own.as_struct()?.field(key)?;
                Some(Shape::BuiltIn(&field.shape, Some(field)))
            }
            Shape::Custom(_, true) if key == "metadata" => Some(Shape::BuiltIn(&OBJECT_META, None)),
            Shape::Custom(_, true) if key == "apiVersion" || key == "kind" => {
                Some(Shape::BuiltIn(&TEXT, None))
            }
            Shape::Custom(schema, _) => schema["properties"].get(key).map(Shape::custom),
            Shape::Unknown => None,
        }
    }

    /// A field or an entry of a map; `None` if the schema does not allow it.
    pub(crate) fn child(self, key: &str) -> Option<Shape<'a>> {
        self.field(key).or_else(|| match self {
            Shape::BuiltIn(Type::Map(value), _) => Some(Shape::BuiltIn(value, None)),
            Shape::BuiltIn(Type::Struct(_) | Type::Either(..), _) => None,
            Shape::BuiltIn(..) | Shape::Unknown => Some(Shape::Unknown),
            Shape::Custom(schema, _) => {
                let others = &schema["additionalProperties"];
                let is_open = schema["x-kubernetes-preserve-unknown-fields"] == true;
                let typed = others.is_object().then(|| Shape::custom(others));
                typed.or((is_open || *others == true).then_some(Shape::Unknown))
            }
        })
    }

    /// The same, for values that have been checked or need not be.
    pub(crate) fn under(self, key: &str) -> Shape<'a> {
        self.child(key).unwrap_or(Shape::Unknown)
    }

    /// The items of a list.
    pub(crate) fn item(self) -> Shape<'a> {
        match self {
            Shape::BuiltIn(Type::List(item), _) => Shape::BuiltIn(item, None),
            Shape::BuiltIn(Type::Either(_, other), _) => Shape::BuiltIn(other, None).item(),
            Shape::Custom(schema, _) => schema.get("items").map_or(Shape::Unknown, Shape::custom),
            Shape::BuiltIn(..) | Shape::Unknown => Shape::Unknown,
        }
    }

    fn mark(self, name: &str) -> Option<&'static str> {
        if let Shape::BuiltIn(_, field) = self { field?.mark(name) } else { None }
    }

    /// Whether strategic merge patches use a strategy here: `merge`, `replace` or `retainKeys`.
    pub(crate) fn has_strategy(self, strategy: &str) -> bool {
        self.mark("patch").is_some_and(|all| all.split([',', '|']).any(|own| own == strategy))
    }

    /// The field that identifies a list's items in strategic merge patches.
    pub(crate) fn merge_key(self) -> Option<&'static str> {
        self.mark("by")
    }

    /// Source: kubernetes/kube-openapi:pkg/schemaconv/smd.go `getListElementRelationship`.
    pub(crate) fn list_type(self) -> ListType<'a> {
        let (name, keys): (_, Vec<_>) = if let Shape::Custom(schema, _) = self {
            let keys = schema["x-kubernetes-list-map-keys"].as_array().into_iter().flatten();
            (schema["x-kubernetes-list-type"].as_str(), keys.filter_map(Value::as_str).collect())
        } else {
            let keys = self.mark("keys").or(self.merge_key());
            let implied = if keys.is_some() { "map" } else { "set" };
            let name = self.mark("list").or(self.has_strategy("merge").then_some(implied));
            (name, keys.into_iter().flat_map(|own| own.split(',')).collect())
        };
        match name {
            Some("map") => ListType::Map(keys),
            Some("set") => ListType::Set,
            _ => ListType::Atomic,
        }
    }

    /// Whether a map or a struct has one owner as a whole.
    pub(crate) fn is_atomic_map(self) -> bool {
        match self {
            Shape::BuiltIn(own, _) => self.mark("map").map_or_else(
                || own.as_struct().is_some_and(|own| own.is_atomic),
                |name| name == "atomic",
            ),
            Shape::Custom(schema, _) => schema["x-kubernetes-map-type"] == "atomic",
            Shape::Unknown => false,
        }
    }

    /// The default of a field that is a list's key.
    pub(crate) fn default(self) -> Option<Value> {
        if let Shape::Custom(schema, _) = self {
            return schema.get("default").cloned();
        }
        serde_json::from_str(self.mark("default")?).ok()
    }

    /// The OpenAPI type; empty where several are allowed.
    pub(crate) fn json_type(self) -> &'a str {
        match self {
            Shape::Custom(schema, _) => schema["type"].as_str().unwrap_or_default(),
            Shape::BuiltIn(Type::Text | Type::Bytes, _) => "string",
            Shape::BuiltIn(Type::Bool, _) => "boolean",
            Shape::BuiltIn(Type::Int32 | Type::Int64, _) => "integer",
            Shape::BuiltIn(Type::Number, _) => "number",
            Shape::BuiltIn(Type::List(_), _) => "array",
            Shape::BuiltIn(Type::Map(_) | Type::Struct(_), _) => "object",
            Shape::BuiltIn(..) | Shape::Unknown => "",
        }
    }
}
