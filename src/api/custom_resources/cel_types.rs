//! Derives the CEL types of an object's fields from its schema and type-checks rules against them:
//! `self.replcas` and `self.replicas == '3'` are rejected before any object exists.
//!
//! Source: kubernetes/apiserver:pkg/cel/common/schemas.go `SchemaDeclType`, pkg/cel/escaping.go;
//! kubernetes/apiextensions-apiserver:pkg/apiserver/schema/cel/compilation.go,
//! pkg/apiserver/schema/cel/model/schemas.go `WithTypeAndObjectMeta`.

use std::sync::Arc;

use serde_json::Value as Json;

use crate::api::cel::{CelType, Expression, Fields, RESERVED};

use super::COMMON;
use super::cel_values::escaped;
use super::normalization::{field, others, says};
use super::structural_schema_check::kind;

/// The type of a value that rules see.
pub(super) type Typed<'a> = CelType<Part<'a>>;

/// An object, or a part of one, whose fields are known.
#[derive(Clone, Copy, Debug)]
pub(super) enum Part<'a> {
    /// One with a schema.
    Own(&'a Json),
    /// A whole object with its schema: it has a kind and a name, whatever that says.
    Whole(&'a Json),
    /// The metadata of a whole object, of which rules see the name alone.
    Metadata,
}

impl PartialEq for Part<'_> {
    /// Each place of a schema is a type of its own, even where two places say the same.
    fn eq(&self, other: &Self) -> bool {
        match (self, other) {
            (Part::Own(a), Part::Own(b)) | (Part::Whole(a), Part::Whole(b)) => std::ptr::eq(*a, *b),
            (Part::Metadata, Part::Metadata) => true,
            _ => false,
        }
    }
}

impl<'a> Fields for Part<'a> {
    fn field(self, name: &str) -> Option<Typed<'a>> {
        let text = CelType::Plain("string");
        let schema = match self {
            Part::Metadata => return ["generateName", "name"].contains(&name).then_some(text),
            Part::Whole(schema) if COMMON.contains(&name) && !tells_common(schema) => {
                let is_metadata = name == "metadata";
                return Some(if is_metadata { CelType::Object(Part::Metadata) } else { text });
            }
            Part::Own(schema) | Part::Whole(schema) => schema,
        };
        let is_plain = escaped(name) == name || RESERVED.contains(&name);
        let own = field(schema, name).filter(|_| is_plain);
        let others = || {
            let mut all = schema.get("properties")?.as_object()?.iter();
            all.find(|(own, _)| escaped(own) == name).map(|(_, own)| own)
        };
        inner(own.or_else(others)?)
    }
}

/// Whether a schema declares `kind`, `apiVersion` and the names in `metadata` itself.
fn tells_common(schema: &Json) -> bool {
    let is = |path: &str, wanted: &str| schema.pointer(path).is_some_and(|own| kind(own) == wanted);
    is("/properties/kind", "string")
        && is("/properties/apiVersion", "string")
        && is("/properties/metadata", "object")
        && is("/properties/metadata/properties/name", "string")
        && is("/properties/metadata/properties/generateName", "string")
}

fn inner(schema: &Json) -> Option<Typed<'_>> {
    of(schema, says(schema, "x-kubernetes-embedded-resource"))
}

/// The type of a value; none when rules do not see it, since nobody knows what it is.
pub(super) fn of(schema: &Json, is_whole: bool) -> Option<Typed<'_>> {
    if says(schema, "x-kubernetes-int-or-string") {
        return Some(CelType::Dyn);
    }
    Some(match kind(schema) {
        "array" => inner(schema.get("items")?)?.listed(),
        "boolean" => CelType::Plain("bool"),
        "integer" => CelType::Plain("int"),
        "number" => CelType::Plain("double"),
        "object" => match others(schema) {
            Some(own) => CelType::Map(Arc::new(CelType::Plain("string")), Arc::new(inner(own)?)),
            None if is_whole => CelType::Object(Part::Whole(schema)),
            None => CelType::Object(Part::Own(schema)),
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

/// The type that an expression gives when `self` has the type `own`. `may_lack`: `oldSelf` is optional, as
/// `optionalOldSelf` says.
///
/// Errors: what does not fit together, in CEL's words.
pub(super) fn result(
    expression: &Expression,
    (own, may_lack): (&Typed<'_>, bool),
) -> Result<String, String> {
    let old = if may_lack { own.clone().optional() } else { own.clone() };
    let found = expression.typed(&[("self", own.clone()), ("oldSelf", old)])?;
    Ok(found.to_string())
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    fn said(schema: &Json, is_whole: bool, may_lack: bool, text: &str) -> Result<String, String> {
        let own = of(schema, is_whole).expect("a type");
        result(&Expression::read(text).expect(text), (&own, may_lack))
    }

    fn shop() -> Json {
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
    fn a_rule_that_fits_its_schema_is_a_truth() {
        for good in [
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
            assert_eq!(said(&shop(), false, false, good), Ok("bool".to_owned()), "{good}");
        }
    }

    #[test]
    fn types_that_do_not_fit_are_a_mistake() {
        for (bad, why) in [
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
                if why.starts_with('\'') { "found no matching overload for " } else { "" };
            let found = said(&shop(), false, false, bad);
            assert_eq!(found, Err(format!("{overload}{why}")), "{bad}");
        }
        // What can be anything is no truth.
        assert_eq!(said(&shop(), false, false, "self.port"), Ok("dyn".to_owned()));
    }

    #[test]
    fn a_whole_object_has_a_name_and_a_past_may_be_missing() {
        let schema = shop();
        let named = "self.metadata.name == 'a' && self.kind != ''";
        assert_eq!(said(&schema, true, false, named), Ok("bool".to_owned()));
        let found = said(&schema, true, false, "has(self.metadata.labels)");
        assert_eq!(found, Err("undefined field 'labels'".to_owned()));
        for (text, is_good) in [
            ("oldSelf.hasValue() ? self.replicas >= oldSelf.value().replicas : true", true),
            ("self.replicas >= oldSelf.replicas.orValue(1)", true),
            ("self.replicas >= oldSelf.replicas", false),
            ("self.replicas >= oldSelf.replicas.orValue('a')", false),
        ] {
            assert_eq!(said(&schema, false, true, text).is_ok(), is_good, "{text}");
        }
    }
}
