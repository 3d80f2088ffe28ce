//! Derives CEL types from a schema and type-checks rules, so that `self.replcas` and `self.replicas == '3'`
//! are rejected when the CRD is validated.
//!
//! Source: kubernetes/apiserver:pkg/cel/common/schemas.go `SchemaDeclType`, pkg/cel/escaping.go;
//! kubernetes/apiextensions-apiserver:pkg/apiserver/schema/cel/compilation.go,
//! pkg/apiserver/schema/cel/model/schemas.go `WithTypeAndObjectMeta`.

use std::sync::Arc;

use serde_json::Value as Json;

use crate::api::cel::{CelType, Expression, FieldTypes, RESERVED};

use super::META_FIELDS;
use super::cel_values::escape_field_name;
use super::normalization::{additional_properties, is_keyword_true, property_schema};
use super::structural_schema_check::declared_type;

/// The CEL type derived from a schema.
pub(super) type SchemaType<'a> = CelType<ObjectSchema<'a>>;

/// An object type whose fields are known.
#[derive(Clone, Copy, Debug)]
pub(super) enum ObjectSchema<'a> {
    /// A nested object.
    Nested(&'a Json),
    /// A root or embedded resource, which has a kind and a name regardless of its schema.
    Resource(&'a Json),
    /// A resource's metadata, of which only `name` and `generateName` are accessible.
    Metadata,
}

impl PartialEq for ObjectSchema<'_> {
    /// Each schema node is a distinct type, even if two nodes are identical.
    fn eq(&self, other: &Self) -> bool {
        match (self, other) {
            (ObjectSchema::Nested(a), ObjectSchema::Nested(b))
            | (ObjectSchema::Resource(a), ObjectSchema::Resource(b)) => std::ptr::eq(*a, *b),
            (ObjectSchema::Metadata, ObjectSchema::Metadata) => true,
            _ => false,
        }
    }
}

impl<'a> FieldTypes for ObjectSchema<'a> {
    fn field(self, name: &str) -> Option<SchemaType<'a>> {
        let text = CelType::Plain("string");
        let schema = match self {
            ObjectSchema::Metadata => {
                return ["generateName", "name"].contains(&name).then_some(text);
            }
            ObjectSchema::Resource(schema)
                if META_FIELDS.contains(&name) && !declares_type_and_object_meta(schema) =>
            {
                let is_metadata = name == "metadata";
                return Some(if is_metadata {
                    CelType::Object(ObjectSchema::Metadata)
                } else {
                    text
                });
            }
            ObjectSchema::Nested(schema) | ObjectSchema::Resource(schema) => schema,
        };
        let is_unescaped = escape_field_name(name) == name || RESERVED.contains(&name);
        let direct = property_schema(schema, name).filter(|_| is_unescaped);
        let by_escaped_name = || {
            let mut properties = schema.get("properties")?.as_object()?.iter();
            properties.find(|(key, _)| escape_field_name(key) == name).map(|(_, schema)| schema)
        };
        child_type(direct.or_else(by_escaped_name)?)
    }
}

/// Whether a schema explicitly declares `kind`, `apiVersion` and the name fields of `metadata`.
fn declares_type_and_object_meta(schema: &Json) -> bool {
    let has_type = |path: &str, expected: &str| {
        schema.pointer(path).is_some_and(|schema| declared_type(schema) == expected)
    };
    has_type("/properties/kind", "string")
        && has_type("/properties/apiVersion", "string")
        && has_type("/properties/metadata", "object")
        && has_type("/properties/metadata/properties/name", "string")
        && has_type("/properties/metadata/properties/generateName", "string")
}

fn child_type(schema: &Json) -> Option<SchemaType<'_>> {
    schema_type(schema, is_keyword_true(schema, "x-kubernetes-embedded-resource"))
}

/// Returns the CEL type of a schema, or `None` if it is untyped and so inaccessible to rules.
pub(super) fn schema_type(schema: &Json, is_resource: bool) -> Option<SchemaType<'_>> {
    if is_keyword_true(schema, "x-kubernetes-int-or-string") {
        return Some(CelType::Dyn);
    }
    Some(match declared_type(schema) {
        "array" => child_type(schema.get("items")?)?.listed(),
        "boolean" => CelType::Plain("bool"),
        "integer" => CelType::Plain("int"),
        "number" => CelType::Plain("double"),
        "object" => match additional_properties(schema) {
            Some(schema) => {
                CelType::Map(Arc::new(CelType::Plain("string")), Arc::new(child_type(schema)?))
            }
            None if is_resource => CelType::Object(ObjectSchema::Resource(schema)),
            None => CelType::Object(ObjectSchema::Nested(schema)),
        },
        "string" => CelType::Plain(match schema.get("format").and_then(Json::as_str) {
            Some("byte") => "bytes",
            Some("date" | "date-time") => "timestamp",
            Some("duration") => "duration",
            _ => "string",
        }),
        _ => return None,
    })
}

/// Returns the result type of an expression when `self` has type `ty`. `optional_old` is the value of the
/// rule's `optionalOldSelf` field.
///
/// Errors: CEL's message for the type error.
pub(super) fn infer_result_type(
    expression: &Expression,
    (ty, optional_old): (&SchemaType<'_>, bool),
) -> Result<String, String> {
    let old = if optional_old { ty.clone().optional() } else { ty.clone() };
    let actual = expression.typed(&[("self", ty.clone()), ("oldSelf", old)])?;
    Ok(actual.to_string())
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    fn type_check(
        schema: &Json,
        is_resource: bool,
        optional_old: bool,
        text: &str,
    ) -> Result<String, String> {
        let ty = schema_type(schema, is_resource).expect("a type");
        infer_result_type(&Expression::read(text).expect(text), (&ty, optional_old))
    }

    fn sample_schema() -> Json {
        let part = json!({"type": "object", "properties": {"name": {"type": "string"}}});
        json!({"type": "object", "properties": {
            "replicas": {"type": "integer"}, "store-name": {"type": "string"}, "if": {"type": "string"},
            "share": {"type": "number"}, "port": {"x-kubernetes-int-or-string": true},
            "free": {"x-kubernetes-preserve-unknown-fields": true},
            "since": {"type": "string", "format": "date-time"},
            "rest": {"type": "string", "format": "duration"}, "key": {"type": "string", "format": "byte"},
            "labels": {"type": "object", "additionalProperties": {"type": "string"}},
            "ports": {"type": "array", "items": {"type": "integer"}},
            "main": part, "parts": {"type": "array", "items": part}}})
    }

    #[test]
    fn well_typed_rules_have_type_bool() {
        for rule in [
            "self.replicas > 1 && self.store__dash__name == self.__if__ && self.if != ''",
            "has(self.parts) && self.parts.all(p, p.name != '' && self.parts.exists(o, o.name == p.name))",
            "self.?replicas.orValue(0) == 0 && self.labels.anything == 'a' && 'b' in self.labels",
            "self.port == 1 || self.port == '1' || type(self.port) == string && self.port.startsWith('a')",
            "self.parts[0].name == oldSelf.parts[0].name && self.parts.all(i, p, i > 0 && p.name != '')",
            "self.parts.map(p, p.name).all(self, self.size() > 0) && self == oldSelf",
            "self.replicas < 1.5 && self.share * 2.0 > double(self.replicas)",
            "self.since > timestamp('2026-01-01T00:00:00Z') && self.rest <= duration('1h')",
            "self.since + self.rest > self.since && self.key == b'a' && self.rest != null",
            "self.ports.sum() + self.ports.max() > size(self.ports) && [1, 2] + self.ports != []",
            "'%s has %d'.format([self.store__dash__name, self.replicas]) != ''",
            "self.?main.optMap(m, m.name.size()).orValue(0) < 9 && self.main != null",
            "self.labels.transformMap(k, v, v + k).all(k, k.matches('^a')) && !self.ports.exists_one(p, p == 1)",
            "quantity('1Gi').isGreaterThan(quantity('1Mi')) && cidr('10.0.0.0/8').containsIP('10.0.0.1')",
            "url('https://a/b').getQuery().exists(k, k == 'a') || self.parts.filter(p, has(p.name)).size() == 1",
        ] {
            assert_eq!(
                type_check(&sample_schema(), false, false, rule),
                Ok("bool".to_owned()),
                "{rule}"
            );
        }
    }

    #[test]
    fn ill_typed_rules_are_rejected() {
        for (rule, error) in [
            ("self.replcas > 1", "undefined field 'replcas'"),
            ("has(self.replcas)", "undefined field 'replcas'"),
            ("self.?replcas.hasValue()", "undefined field 'replcas'"),
            ("self.parts.all(p, p.nmae != '')", "undefined field 'nmae'"),
            ("self.parts[0].nmae == ''", "undefined field 'nmae'"),
            ("oldSelf.replcas == 1", "undefined field 'replcas'"),
            ("self.free == 1", "undefined field 'free'"),
            ("self.metadata.name == 'a'", "undefined field 'metadata'"),
            ("self.share.a == 1", "type 'double' does not support field selection"),
            ("self.replicas == '3'", "'_==_' applied to '(int, string)'"),
            ("self.replicas == 3.0", "'_==_' applied to '(int, double)'"),
            ("self.if == null", "'_==_' applied to '(string, null)'"),
            ("self.replicas + 'a' == ''", "'_+_' applied to '(int, string)'"),
            ("self.replicas.startsWith('a')", "'startsWith' applied to 'int.(string)'"),
            ("self.ports.exists(p, p == 'a')", "'_==_' applied to '(int, string)'"),
            ("self.main == self.parts[0]", "'_==_' applied to '(object, object)'"),
            ("self.ports || true", "expected type 'bool' but found 'list(int)'"),
            ("self.if in ['a', 1]", "expected type 'string' but found 'int'"),
            ("self.rest < duration('1d')", "invalid duration argument"),
            (
                "self.replicas.all(r, r > 1)",
                "expression of type 'int' cannot be range of a comprehension (must be list, map, or dynamic)",
            ),
        ] {
            let overload =
                if error.starts_with('\'') { "found no matching overload for " } else { "" };
            let actual = type_check(&sample_schema(), false, false, rule);
            assert_eq!(actual, Err(format!("{overload}{error}")), "{rule}");
        }
        // An int-or-string field has type `dyn`, not `bool`.
        assert_eq!(type_check(&sample_schema(), false, false, "self.port"), Ok("dyn".to_owned()));
    }

    #[test]
    fn resource_metadata_and_optional_old_self_are_typed() {
        let schema = sample_schema();
        let named = "self.metadata.name == 'a' && self.kind != ''";
        assert_eq!(type_check(&schema, true, false, named), Ok("bool".to_owned()));
        let actual = type_check(&schema, true, false, "has(self.metadata.labels)");
        assert_eq!(actual, Err("undefined field 'labels'".to_owned()));
        for (text, is_valid) in [
            ("oldSelf.hasValue() ? self.replicas >= oldSelf.value().replicas : true", true),
            ("self.replicas >= oldSelf.replicas.orValue(1)", true),
            ("self.replicas >= oldSelf.replicas", false),
            ("self.replicas >= oldSelf.replicas.orValue('a')", false),
        ] {
            assert_eq!(type_check(&schema, false, true, text).is_ok(), is_valid, "{text}");
        }
    }
}
