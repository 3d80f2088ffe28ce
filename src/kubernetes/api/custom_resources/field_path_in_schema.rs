//! Resolves the JSON paths used in CRDs, such as `.spec.size` and `.labels['a.b']`.
//!
//! Source: kubernetes/apiextensions-apiserver:pkg/apiserver/schema/cel/validation.go `ValidFieldPath`.

use serde_json::Value as Json;

use super::normalization::{additional_properties, is_keyword_true, property_schema};
use super::structural_schema_check::declared_properties;

/// Resolves a JSON path in a schema. Returns the field names and the schema at the end of the path.
///
/// Errors: the path is invalid. The message matches the API server's.
pub(super) fn resolve_path<'a>(
    schema: &'a Json,
    path: &str,
    allow_brackets: bool,
) -> Result<(Vec<String>, &'a Json), String> {
    const END: &str = "unexpected end of JSON path";
    let (mut rest, mut schema, mut names) = (path, schema, Vec::new());
    while !rest.is_empty() {
        let (delimiter, after) = next_token(rest);
        let (name, next) = match delimiter {
            "." if after.is_empty() => return Err(END.to_owned()),
            "." => {
                let (name, next) = next_token(after);
                (name.to_owned(), next)
            }
            "[" if !allow_brackets => return Err("array notation is not allowed".to_owned()),
            "[" if after.is_empty() => return Err(END.to_owned()),
            "[" => {
                let (quoted, next) = next_token(after);
                let name = quoted.strip_prefix('\'').and_then(|rest| rest.strip_suffix('\''));
                let name =
                    name.ok_or_else(|| format!("expected single quoted string but got {quoted}"))?;
                let next = next.strip_prefix(']').ok_or(END)?;
                (name.replace("\\'", "'").replace("\\\\", "\\"), next)
            }
            other => return Err(format!("expected [ or . but got: {other}")),
        };
        let inner = if declared_properties(schema).next().is_some() {
            property_schema(schema, &name)
        } else if is_keyword_true(schema, "additionalProperties") {
            // `additionalProperties: true` allows any field with any value.
            return Ok((names, &Json::Null));
        } else {
            additional_properties(schema)
        };
        schema = inner.ok_or("does not refer to a valid field")?;
        names.push(name);
        rest = next;
    }
    Ok((names, schema))
}

/// Splits off the first delimiter, name or quoted name.
fn next_token(text: &str) -> (&str, &str) {
    let bytes = text.as_bytes();
    let end = match bytes.first() {
        Some(b'.' | b'[' | b']') => 1,
        Some(b'\'') => {
            let is_end = |index: &usize| bytes[*index] == b'\'' && bytes[index - 1] != b'\\';
            (1..bytes.len()).find(is_end).map_or(bytes.len(), |index| index + 1)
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
    fn resolves_valid_paths_and_rejects_invalid_ones() {
        let schema = json!({"properties": {"spec": {"properties": {"a.b": {"type": "string"},
            "labels": {"additionalProperties": {"type": "integer"}}}}}});
        let type_at =
            |path: &str| resolve_path(&schema, path, true).map(|(_, node)| node["type"].clone());
        assert_eq!(type_at(".spec['a.b']"), Ok(json!("string")));
        assert_eq!(type_at(".spec.labels['x']"), Ok(json!("integer")));
        assert_eq!(type_at(".spec.labels.x"), Ok(json!("integer")));
        for (path, error) in [
            ("spec", "expected [ or . but got: spec"),
            (".spec.", "unexpected end of JSON path"),
            (".spec.size", "does not refer to a valid field"),
            (".spec[0]", "expected single quoted string but got 0"),
        ] {
            assert_eq!(type_at(path), Err(error.to_owned()), "{path}");
        }
        let quoted = resolve_path(&schema, ".spec['a.b']", false);
        assert_eq!(quoted.map(|_| ()), Err("array notation is not allowed".to_owned()));
    }
}
