//! Redacts passwords in a dump: environment values, Secrets, and the copies that `kubectl apply`
//! and others keep in annotations. The source text is redacted too while it is read, since it
//! appears in diagnostics and recordings.

use crate::api::pod_env::REDACTED_VALUE;
use crate::api::well_known_constants::ANNOTATION_LAST_APPLIED;
use crate::diagnostic::{Diagnostic, Diagnostics};
use crate::source::{FileId, SourceFiles, Span};
use crate::syntax_tree::{MapEntry, SyntaxNode, Value};
use crate::yaml::{self, YamlDocument};

/// The prefix that identifies annotations containing a compressed copy of an object.
const GZIP_BASE64_PREFIX: &str = "H4sI";

/// A list whose items are Secrets but have no `kind` field.
pub(super) const SECRET_LIST: &str = "SecretList";

/// The source span of a secret value and whether a program reads the value. Values that a program reads are
/// replaced with a non-empty placeholder.
pub(super) type SecretSpan = (Span, bool);

#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct RedactionResult {
    /// The number of redacted values.
    pub(crate) count: usize,
    /// Whether the file has syntax errors.
    pub(crate) is_broken: bool,
}

/// Reads an exported file and replaces its source with a redacted copy.
pub(crate) fn redact_exported_file(
    files: &mut SourceFiles,
    id: FileId,
    diagnostics: &mut Diagnostics,
) -> RedactionResult {
    read_documents(files, id, diagnostics).1
}

/// Like `read`, but also returns the documents.
///
/// Secrets cannot be located in a file with syntax errors, so all of it is blanked.
pub(super) fn read_documents(
    files: &mut SourceFiles,
    id: FileId,
    diagnostics: &mut Diagnostics,
) -> (Vec<YamlDocument>, RedactionResult) {
    let Some(file) = files.get(id).cloned() else { return Default::default() };
    let mut local = Diagnostics::new();
    let mut documents = yaml::parse_yaml_documents(&file, (id, file.whole()), &mut local);
    if local.has_errors() {
        files.replace(id, blank_all(&file.text));
        diagnostics.extend(local.iter().cloned().map(strip_source_text));
        return (Vec::new(), RedactionResult { count: 0, is_broken: true });
    }
    diagnostics.extend(local.iter().cloned());
    let mut secrets = Vec::new();
    documents.iter_mut().for_each(|document| redact_tree(&mut document.root, &mut secrets));
    (documents, redact_source(files, id, &secrets))
}

pub(super) fn redact_source(
    files: &mut SourceFiles,
    id: FileId,
    secrets: &[SecretSpan],
) -> RedactionResult {
    if let Some(file) = files.get(id).filter(|_| !secrets.is_empty()) {
        files.replace(id, blank_spans(&file.text, secrets));
    }
    RedactionResult { count: secrets.len(), is_broken: false }
}

/// Replaces everything except line breaks with spaces.
fn blank_all(text: &str) -> String {
    let cover = |byte| if matches!(byte, b'\n' | b'\r') { char::from(byte) } else { ' ' };
    text.bytes().map(cover).collect()
}

fn strip_source_text(mut diagnostic: Diagnostic) -> Diagnostic {
    let quotes = diagnostic.args.iter_mut().filter(|(name, _)| *name != "detail");
    quotes.for_each(|(_, arg)| *arg = "…".into());
    diagnostic.suggestions.clear();
    diagnostic
}

/// Whether the text contains registered Nodes exported from an API server. Tools may strip `nodeInfo` or
/// `resourceVersion`, so either is enough.
pub(crate) fn is_dump(text: &str) -> bool {
    let has_info = text.contains("nodeInfo") && text.contains("kubeletVersion");
    let is_node = |rest: &str| {
        let rest = skip_to_value(rest).strip_prefix("Node");
        rest.is_some_and(|rest| rest.starts_with("List") || !rest.starts_with(char::is_alphabetic))
    };
    let has_nodes = || text.split("kind").skip(1).any(is_node);
    if has_server_metadata(text) {
        return has_info || text.contains("allocatable") && has_nodes();
    }
    let is_uuid = |rest: &str| {
        let head = skip_to_value(rest).as_bytes().get(..9).and_then(<[u8]>::split_last);
        head.is_some_and(|(dash, hex)| *dash == b'-' && hex.iter().all(u8::is_ascii_hexdigit))
    };
    has_info && has_nodes() && text.split("uid").skip(1).any(is_uuid)
}

/// Skips the punctuation between a YAML or JSON key and its value.
fn skip_to_value(rest: &str) -> &str {
    rest.trim_start_matches(['"', '\'', ':', ' ', '\t'])
}

/// Whether the text has a numeric `resourceVersion`. The field name alone could come from a CRD schema.
pub(crate) fn has_server_metadata(text: &str) -> bool {
    let is_number =
        |rest: &str| skip_to_value(rest).starts_with(|first: char| first.is_ascii_digit());
    text.contains("uid") && text.split("resourceVersion").skip(1).any(is_number)
}

/// Redacts the secrets in a tree and records their spans.
pub(super) fn redact_tree(node: &mut SyntaxNode, spans: &mut Vec<SecretSpan>) {
    if let Value::Seq(items) = &mut node.value {
        items.iter_mut().for_each(|item| redact_tree(item, spans));
    }
    let Value::Map(entries) = &mut node.value else { return };
    let kind = entries.iter().find(|entry| matches!(entry.key.as_bytes(), b"kind"));
    let kind = kind.and_then(|entry| entry.value.text());
    let (secret, secrets) = (kind == Some("Secret"), kind == Some(SECRET_LIST));
    for MapEntry { key, value, .. } in entries {
        match key.as_str() {
            // A probe's headers may contain an auth token.
            "env" | "httpHeaders" => redact_env(value, spans),
            "annotations" => redact_annotations(value, spans),
            "data" | "stringData" if secret => redact_values(value, (false, &mut *spans)),
            "items" if secrets => redact_secret_list(value, spans),
            // A container's termination message.
            "terminated" => redact_field(value, "message", (false, &mut *spans)),
            _ => redact_tree(value, spans),
        }
    }
}

fn redact_secret_list(node: &mut SyntaxNode, spans: &mut Vec<SecretSpan>) {
    let Value::Seq(items) = &mut node.value else { return };
    items.iter_mut().for_each(|item| redact_list_item(SECRET_LIST, item, spans));
}

/// Items of a `SecretList` are treated as Secrets even without a `kind`.
pub(super) fn redact_list_item(list: &str, item: &mut SyntaxNode, spans: &mut Vec<SecretSpan>) {
    redact_tree(item, spans);
    let (SECRET_LIST, Value::Map(entries)) = (list, &mut item.value) else { return };
    for entry in entries.iter_mut().filter(|entry| entry.key == "data") {
        redact_values(&mut entry.value, (false, &mut *spans));
    }
}

/// Redacts environment variable values. The variables can be a list or, in some custom resources, a map.
fn redact_env(node: &mut SyntaxNode, spans: &mut Vec<SecretSpan>) {
    if let Value::Map(_) = &node.value {
        return redact_values(node, (true, &mut *spans));
    }
    let Value::Seq(items) = &mut node.value else { return };
    items.iter_mut().for_each(|item| redact_field(item, "value", (true, &mut *spans)));
}

/// Removes annotations that are redundant copies of the whole object.
fn redact_annotations(node: &mut SyntaxNode, spans: &mut Vec<SecretSpan>) {
    let Value::Map(entries) = &mut node.value else { return };
    entries.retain_mut(|entry| {
        let text = entry.value.text().unwrap_or_default();
        let copy = entry.key == ANNOTATION_LAST_APPLIED.as_str()
            || text.starts_with(GZIP_BASE64_PREFIX)
            || text.starts_with('{') && text.contains("\"spec\"");
        if copy {
            redact_value(&mut entry.value, (false, &mut *spans));
        }
        !copy
    });
}

fn redact_values(node: &mut SyntaxNode, (is_read, spans): (bool, &mut Vec<SecretSpan>)) {
    let Value::Map(entries) = &mut node.value else { return };
    entries.iter_mut().for_each(|entry| redact_value(&mut entry.value, (is_read, &mut *spans)));
}

fn redact_field(node: &mut SyntaxNode, name: &str, (is_read, spans): (bool, &mut Vec<SecretSpan>)) {
    let Value::Map(entries) = &mut node.value else { return };
    for entry in entries.iter_mut().filter(|entry| entry.key == name) {
        redact_value(&mut entry.value, (is_read, &mut *spans));
    }
}

fn redact_value(node: &mut SyntaxNode, (is_read, spans): (bool, &mut Vec<SecretSpan>)) {
    if !matches!(&node.value, Value::Null) && !matches!(node.text(), Some("" | REDACTED_VALUE)) {
        spans.push((node.span, is_read));
        node.value = Value::Str(if is_read { REDACTED_VALUE } else { "" }.to_owned());
    }
}

/// Replaces each span with an empty value or a placeholder, preserving all offsets.
fn blank_spans(text: &str, spans: &[SecretSpan]) -> String {
    let mut bytes = text.as_bytes().to_vec();
    for (span, is_read) in spans {
        let Some(part) = bytes.get_mut(span.start..span.end) else { continue };
        // A block scalar's first line holds only its indicator.
        let short = part.iter().take(3).take_while(|byte| !matches!(byte, b'\n' | b'\r')).count();
        let replacement = match (is_read, short) {
            (true, 3..) => "\".\"",
            (true, _) => REDACTED_VALUE,
            (false, 2..) => "\"\"",
            (false, _) => "~",
        };
        for (at, byte) in part.iter_mut().enumerate() {
            if !matches!(*byte, b'\n' | b'\r') {
                *byte = replacement.as_bytes().get(at).copied().unwrap_or(b' ');
            }
        }
    }
    String::from_utf8(bytes).unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The redacted text and the number of redacted values.
    fn redact(text: &str) -> (String, usize) {
        let (mut files, mut diagnostics) = (SourceFiles::new(), Diagnostics::new());
        let id = files.add("dump.yaml", text);
        let result = redact_exported_file(&mut files, id, &mut diagnostics);
        assert!(!diagnostics.has_errors(), "{text}");
        (files.get(id).map(|file| file.text.clone()).unwrap_or_default(), result.count)
    }

    #[test]
    fn redacts_only_secrets_in_every_yaml_style() {
        for text in [
            "env:\n- name: A\n  value: gizli\n- name: B\n  value: \"gizli\"\nkeep: me\n",
            "env:\n- name: A\n  value: |\n    gizli\n    gizli\n- name: B\n  value: x\nkeep: me\n",
            "env:\n- name: A\n  value: >-\n    gizli\n- {name: B, value: 'gizli ğ'}\nkeep: me\n",
            "{\"env\": [{\"name\": \"A\", \"value\": \"gizli\"}, {\"value\": \"gizli\"}], \"keep\": \"me\"}",
            "spec:\n  env:\n    A: gizli\n    B: gizli\nkeep: me\n",
            "kind: Secret\ndata:\n  a: gizli\n  b: gizli\nkeep: me\n",
            "kind: SecretList\nitems:\n- data:\n    a: gizli\n    b: gizli\nkeep: me\n",
            "httpHeaders:\n- {name: A, value: gizli}\nterminated:\n  message: gizli\nkeep: me\n",
            "{\"env\":[{\"name\":\"A\",\"value\":\"gizli\"},{\"value\":\"g\"}],\"keep\":\"me\"}",
        ] {
            let (output, count) = redact(text);
            assert_eq!(count, 2, "{text}");
            assert!(!output.contains("gizli") && output.contains("me"), "{output}");
            assert_eq!(output.lines().count(), text.lines().count());
            // The redacted text must still parse.
            assert!(!redact(&output).0.contains("gizli"));
        }
    }

    #[test]
    fn redacts_object_copies_in_annotations() {
        let text =
            "metadata:\n  annotations:\n    a: '{\"spec\":{\"env\":\"gizli\"}}'\n    b: stays\n";
        let (output, count) = redact(text);
        assert_eq!((count, output.contains("gizli"), output.contains("stays")), (1, false, true));
    }
    #[test]
    fn redacts_the_last_applied_configuration() {
        let text = format!("annotations:\n  {ANNOTATION_LAST_APPLIED}: '{{\"data\":\"gizli\"}}'\n");
        assert!(!redact(&text).0.contains("gizli"));
    }

    #[test]
    fn unparsable_file_is_blanked_entirely() {
        for text in ["env:\n- value: \"gizli", "env:\n- value: gizli: gizli\n", "a: !gizli b\n"] {
            let (mut files, mut diagnostics) = (SourceFiles::new(), Diagnostics::new());
            let id = files.add("dump.yaml", text);
            assert!(
                redact_exported_file(&mut files, id, &mut diagnostics).is_broken
                    && diagnostics.has_errors(),
                "{text}"
            );
            let output = files.get(id).map(|file| file.text.clone()).unwrap_or_default();
            assert_eq!((output.trim(), output.len()), ("", text.len()));
            assert!(!format!("{diagnostics:?}").contains("gizli"), "{diagnostics:?}");
        }
    }

    #[test]
    fn has_server_metadata_ignores_schema_property_names() {
        assert!(!has_server_metadata("resourceVersion:\n  type: string\nuid:\n  type: string\n"));
        assert!(has_server_metadata("{\"resourceVersion\": \"17\", \"uid\": \"a\"}"));
    }
}
