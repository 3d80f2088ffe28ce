//! JSON paths to an object's fields, as CRDs write them: `.spec.size`, `.labels['a.b']`.
//!
//! Source: kubernetes/apiextensions-apiserver:pkg/apiserver/schema/cel/validation.go `ValidFieldPath`.

use serde_json::Value as Json;

use super::normalization::{field, others, says};
use super::structural_schema_check::fields;

/// Follows a JSON path through a schema. Returns the names on it, and the schema that it leads to.
/// `may_quote`: names can stand in brackets, too.
///
/// Errors: why it leads nowhere, in the API server's words.
pub(super) fn follow<'a>(
    schema: &'a Json,
    path: &str,
    may_quote: bool,
) -> Result<(Vec<String>, &'a Json), String> {
    const END: &str = "unexpected end of JSON path";
    let (mut rest, mut schema, mut names) = (path, schema, Vec::new());
    while !rest.is_empty() {
        let (mark, after) = token(rest);
        let (name, next) = match mark {
            "." if after.is_empty() => return Err(END.to_owned()),
            "." => {
                let (name, next) = token(after);
                (name.to_owned(), next)
            }
            "[" if !may_quote => return Err("array notation is not allowed".to_owned()),
            "[" if after.is_empty() => return Err(END.to_owned()),
            "[" => {
                let (quoted, next) = token(after);
                let name = quoted.strip_prefix('\'').and_then(|own| own.strip_suffix('\''));
                let name =
                    name.ok_or_else(|| format!("expected single quoted string but got {quoted}"))?;
                let next = next.strip_prefix(']').ok_or(END)?;
                (name.replace("\\'", "'").replace("\\\\", "\\"), next)
            }
            other => return Err(format!("expected [ or . but got: {other}")),
        };
        let inner = if fields(schema).next().is_some() {
            field(schema, &name)
        } else if says(schema, "additionalProperties") {
            // Under any name there may be anything.
            return Ok((names, &Json::Null));
        } else {
            others(schema)
        };
        schema = inner.ok_or("does not refer to a valid field")?;
        names.push(name);
        rest = next;
    }
    Ok((names, schema))
}

/// The first mark, name or quoted name, and what follows it.
fn token(text: &str) -> (&str, &str) {
    let bytes = text.as_bytes();
    let end = match bytes.first() {
        Some(b'.' | b'[' | b']') => 1,
        Some(b'\'') => {
            let ends = |place: &usize| bytes[*place] == b'\'' && bytes[place - 1] != b'\\';
            (1..bytes.len()).find(ends).map_or(bytes.len(), |place| place + 1)
        }
        _ => text.find(['.', '[', ']']).unwrap_or(text.len()),
    };
    text.split_at(end)
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn a_way_leads_to_a_field() {
        let schema = json!({"properties": {"spec": {"properties": {"a.b": {"type": "string"},
            "labels": {"additionalProperties": {"type": "integer"}}}}}});
        let to = |path: &str| follow(&schema, path, true).map(|(_, own)| own["type"].clone());
        assert_eq!(to(".spec['a.b']"), Ok(json!("string")));
        assert_eq!(to(".spec.labels['x']"), Ok(json!("integer")));
        assert_eq!(to(".spec.labels.x"), Ok(json!("integer")));
        for (path, why) in [
            ("spec", "expected [ or . but got: spec"),
            (".spec.", "unexpected end of JSON path"),
            (".spec.size", "does not refer to a valid field"),
            (".spec[0]", "expected single quoted string but got 0"),
        ] {
            assert_eq!(to(path), Err(why.to_owned()), "{path}");
        }
        let quoted = follow(&schema, ".spec['a.b']", false);
        assert_eq!(quoted.map(|_| ()), Err("array notation is not allowed".to_owned()));
    }
}
