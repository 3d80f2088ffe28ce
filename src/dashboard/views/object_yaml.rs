//! An object as YAML, as `kubectl get -o yaml` writes it.

use serde_json::Value;

/// The lines of a value.
pub(super) fn lines(value: &Value) -> Vec<String> {
    let mut out = Vec::new();
    match value {
        Value::Object(fields) => {
            fields.iter().for_each(|(key, value)| entry(&scalar(key), value, &mut out));
        }
        Value::Array(items) => items.iter().for_each(|item| out.extend(item_lines(item))),
        Value::Null | Value::Bool(_) | Value::Number(_) | Value::String(_) => {
            out.push(plain(value));
        }
    }
    out
}

/// A field: its value stands behind it, or below it.
fn entry(key: &str, value: &Value, out: &mut Vec<String>) {
    match value {
        Value::Object(fields) if !fields.is_empty() => {
            out.push(format!("{key}:"));
            out.extend(lines(value).into_iter().map(|line| format!("  {line}")));
        }
        // kubectl does not indent a list below its field.
        Value::Array(items) if !items.is_empty() => {
            out.push(format!("{key}:"));
            out.extend(lines(value));
        }
        Value::String(text) if text.contains('\n') => {
            let keeps = if text.ends_with('\n') { "|" } else { "|-" };
            out.push(format!("{key}: {keeps}"));
            out.extend(text.lines().map(|line| format!("  {line}").trim_end().to_owned()));
        }
        Value::Object(_)
        | Value::Array(_)
        | Value::String(_)
        | Value::Null
        | Value::Bool(_)
        | Value::Number(_) => out.push(format!("{key}: {}", plain(value))),
    }
}

fn item_lines(item: &Value) -> Vec<String> {
    let lead =
        |(place, line): (usize, String)| format!("{}{line}", if place == 0 { "- " } else { "  " });
    lines(item).into_iter().enumerate().map(lead).collect()
}

fn plain(value: &Value) -> String {
    match value {
        Value::String(text) => scalar(text),
        Value::Object(_) => "{}".to_owned(),
        Value::Array(_) => "[]".to_owned(),
        Value::Null | Value::Bool(_) | Value::Number(_) => value.to_string(),
    }
}

/// A text; in quotes where a reader would take it for something else.
///
/// Source: YAML 1.2.2, 7.3.3 (plain scalars) and 10.3.2 (what they resolve to); `on`, `yes` and
/// their like are truth values for readers of YAML 1.1, such as kubectl's.
fn scalar(text: &str) -> String {
    const WORDS: [&str; 10] = ["true", "false", "yes", "no", "on", "off", "null", "~", "y", "n"];
    let begins =
        text.starts_with(|letter: char| letter.is_alphanumeric() || "/._".contains(letter));
    let breaks = text.contains(": ") || text.contains(" #") || text.ends_with([':', ' ']);
    let numeric = text.starts_with(|letter: char| letter.is_ascii_digit() || letter == '.')
        && text.chars().all(|letter| letter.is_ascii_hexdigit() || "+-._:xoTZ".contains(letter));
    let word = WORDS.iter().any(|word| text.eq_ignore_ascii_case(word));
    if begins && !breaks && !numeric && !word && !text.contains(char::is_control) {
        text.to_owned()
    } else {
        Value::String(text.to_owned()).to_string()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn it_is_written_as_kubectl_writes_it() {
        let object = json!({
            "apiVersion": "v1",
            "metadata": {"annotations": {}, "labels": {"app": "web", "pod-template-hash": "77"}},
            "spec": {
                "containers": [{"image": "shop/web:v1", "name": "web", "ports": [{"containerPort": 80}]}],
                "args": ["a", "b: c"],
                "script": "one\ntwo\n",
            },
        });
        let wanted = "apiVersion: v1
metadata:
  annotations: {}
  labels:
    app: web
    pod-template-hash: \"77\"
spec:
  args:
  - a
  - \"b: c\"
  containers:
  - image: shop/web:v1
    name: web
    ports:
    - containerPort: 80
  script: |
    one
    two";
        assert_eq!(lines(&object).join("\n"), wanted);
    }

    #[test]
    fn what_looks_like_something_else_stands_in_quotes() {
        for text in
            ["", "on", "No", "null", "1.5", "0x1f", "1e3", "12:30", "- a", "a #b", "*x", " a"]
        {
            assert!(scalar(text).starts_with('"'), "{text}");
        }
        for text in ["web-1", "500m", "8Gi", "/var/run", "a#b", "node.kubernetes.io/x", "NoExecute"]
        {
            assert_eq!(scalar(text), text);
        }
    }
}
