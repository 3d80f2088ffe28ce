//! Redacts passwords in a dump: environment values, Secrets, and the copies that `kubectl apply`
//! and others keep in annotations. The source text is redacted too while it is read, since it
//! appears in diagnostics and recordings.
//!
//! Invariant: reading the redacted source with the same manifests gives the same objects, so a recording replays.
//!
//! # From a dump to the verdict
//!
//! A cluster dump may show a ready pod that reads a password from a Secret. Prova then knows that the program
//! worked, but not whether it would work with another password.
//!
//! 1. The loader reads the run's manifests, and then redacts the dump's sensitive values, unless a manifest also
//!    states them. It does so in the objects and in the source text that a recording stores.
//! 2. Each redacted value becomes the same marker (`src/kubernetes/api/omitted_values.rs`). Simulated programs
//!    treat it as unknown, and no rule guesses the value. Outputs and template hashes use `.` in its place.
//! 3. The container runtime assumes (`src/kubernetes/node/runtime/dump_readiness.rs`) that a container works if it
//!    matches one that was ready in the dump.
//! 4. At the end, the verdict compares the cluster with the dump (`src/scenarios/runner/verdict/dump_changes.rs`).
//!    If the effect of a change depends on an omitted value, the run is inconclusive. If the scenario has
//!    expectations, they decide instead, and the verdict lists the change as an assumption.

use super::ManifestValues;
use prova_apimachinery::kubectl_rules::manifest::last_applied_text;

use crate::api::omitted_values::OMITTED_VALUE;
use crate::api::well_known_constants::ANNOTATION_LAST_APPLIED;
use crate::diagnostic::{Diagnostic, Diagnostics};
use crate::kernel::OrderedMap;
use crate::source::{FileId, SourceFile, SourceFiles, Span};
use crate::syntax_tree::{MapEntry, SyntaxNode, Value};
use crate::yaml::{self, YamlDocument};

/// The prefix that identifies annotations containing a compressed copy of an object.
const GZIP_BASE64_PREFIX: &str = "H4sI";

/// The start of a YAML block scalar whose content was redacted in the source text.
const BLANKED_BLOCK: &str = "\"\" ";

/// A list whose items are Secrets but have no `kind` field.
pub(super) const SECRET_LIST: &str = "SecretList";

/// A field whose value may be a password.
#[derive(Clone, Copy)]
pub(super) struct SecretField<'n> {
    pub(super) namespace: &'n str,
    /// The name of the variable, header, key or annotation.
    pub(super) name: &'n str,
    /// Whether the value is a variable or a probe's header, which must not become empty.
    is_variable: bool,
}

type SecretVisitor<'v> = &'v mut dyn FnMut(SecretField<'_>, &mut SyntaxNode);

#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct RedactionResult {
    /// The number of redacted values.
    pub(crate) count: usize,
    /// Whether the file has syntax errors.
    pub(crate) is_broken: bool,
}

/// Redacts syntax trees, and then the source text that they came from.
pub(super) struct Redactor<'k> {
    kept: &'k ManifestValues,
    /// Whether the last-applied annotation is redacted like an object, instead of being removed.
    keeps_last_applied: bool,
    /// The span of each redacted value, and the short text that replaces it.
    blanked: Vec<(Span, &'static str)>,
    /// The redacted last-applied annotations, by their span.
    annotations: OrderedMap<Span, String>,
}

/// Replaces the source of a manifest that was exported from a cluster with a redacted copy. Offsets are preserved.
pub(crate) fn redact_exported_file(
    files: &mut SourceFiles,
    id: FileId,
    kept: &ManifestValues,
    diagnostics: &mut Diagnostics,
) -> RedactionResult {
    Redactor::for_manifest(kept).read_documents(files, id, diagnostics).1
}

impl<'k> Redactor<'k> {
    pub(super) fn for_dump(kept: &'k ManifestValues) -> Self {
        Redactor { keeps_last_applied: true, ..Redactor::for_manifest(kept) }
    }

    fn for_manifest(kept: &'k ManifestValues) -> Self {
        let (blanked, annotations) = (Vec::new(), OrderedMap::new());
        Redactor { kept, keeps_last_applied: false, blanked, annotations }
    }

    /// Parses a file, and redacts its documents and its source.
    ///
    /// Secrets cannot be located in a file with syntax errors, so all of it is blanked.
    pub(super) fn read_documents(
        mut self,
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
        documents.iter_mut().for_each(|document| self.redact_tree(&mut document.root));
        let result = self.redact_source(files, id);
        // A rewritten annotation has moved the text that the parser's warnings point at.
        let has_moved = !self.annotations.is_empty() && local.iter().next().is_some();
        if let Some(file) = files.get(id).filter(|_| has_moved) {
            yaml::parse_yaml_documents(file, (id, file.whole()), diagnostics);
        } else {
            diagnostics.extend(local.iter().cloned());
        }
        (documents, result)
    }

    /// Applies the redactions so far to the source text. Line numbers are preserved.
    pub(super) fn redact_source(&self, files: &mut SourceFiles, id: FileId) -> RedactionResult {
        if let Some(file) = files.get(id).filter(|_| !self.blanked.is_empty()) {
            let text = blank_spans(&file.text, &self.blanked);
            files.replace(id, write_annotations(text, &self.annotations));
        }
        RedactionResult { count: self.blanked.len(), is_broken: false }
    }

    pub(super) fn redact_tree(&mut self, node: &mut SyntaxNode) {
        visit_secrets(node, None, &mut |field, value| self.redact_value(field, value));
    }

    /// Items of a `SecretList` are treated as Secrets even without a `kind`.
    pub(super) fn redact_list_item(&mut self, list: &str, item: &mut SyntaxNode) {
        let is_secret = list == SECRET_LIST;
        visit_fields(item, None, is_secret, &mut |field, value| self.redact_value(field, value));
    }

    fn redact_value(&mut self, field: SecretField<'_>, node: &mut SyntaxNode) {
        let is_kept = |text: &str| text.is_empty() || self.kept.contains(field, text);
        if node.value == Value::Null || node.text().is_some_and(is_kept) {
            return;
        }
        if field.is_variable {
            if node.text() != Some(self.kept.filler()) {
                self.blanked.push((node.span, self.kept.filler()));
            }
            node.value = Value::Str(OMITTED_VALUE.to_owned());
            return;
        }
        let is_last_applied = self.keeps_last_applied && field.name == ANNOTATION_LAST_APPLIED;
        let applied = node.text().filter(|_| is_last_applied);
        let Some(text) = applied.and_then(|text| self.redact_last_applied(text, field.namespace))
        else {
            self.blanked.push((node.span, ""));
            node.value = Value::Str(String::new());
            return;
        };
        let source = text.replace(OMITTED_VALUE, self.kept.filler());
        if node.text() != Some(source.as_str()) {
            self.blanked.push((node.span, ""));
            self.annotations.insert(node.span, source);
        }
        node.value = Value::Str(text);
    }

    /// Returns `None` unless the annotation holds an object with a kind, which decides where its secrets are.
    fn redact_last_applied(&self, text: &str, namespace: &str) -> Option<String> {
        let (file, mut diagnostics) = (SourceFile::new("", text), Diagnostics::new());
        let part = (FileId::default(), file.whole());
        let mut documents = yaml::parse_yaml_documents(&file, part, &mut diagnostics);
        let [YamlDocument { root, .. }] = documents.as_mut_slice() else { return None };
        // Redaction writes the annotation back as a quoted string. In a block scalar, the quotes become part of the
        // value, so the JSON has to be unquoted first.
        if let Some(quoted) = root.text().filter(|inner| inner.starts_with('{')) {
            return self.redact_last_applied(quoted, namespace);
        }
        if diagnostics.iter().next().is_some() || root.get("kind").is_none() {
            return None;
        }
        let mut inner = Redactor::for_manifest(self.kept);
        visit_secrets(root, Some(namespace), &mut |field, value| inner.redact_value(field, value));
        let redacted = last_applied_text(&root.json());
        // kubectl compares the annotation as text, so one without secrets keeps its spelling.
        let is_unchanged = inner.blanked.is_empty() && !redacted.contains(OMITTED_VALUE);
        Some(if is_unchanged { text.to_owned() } else { redacted })
    }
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

/// Calls `visit` for each value in a tree that may be a password. `namespace` is that of the enclosing object.
pub(super) fn visit_secrets(
    node: &mut SyntaxNode,
    namespace: Option<&str>,
    visit: SecretVisitor<'_>,
) {
    visit_fields(node, namespace, false, visit);
}

fn visit_fields(
    node: &mut SyntaxNode,
    namespace: Option<&str>,
    is_secret: bool,
    visit: SecretVisitor<'_>,
) {
    if let Value::Seq(items) = &mut node.value {
        items.iter_mut().for_each(|item| visit_fields(item, namespace, is_secret, visit));
    }
    let kind = node.get("kind").and_then(SyntaxNode::text);
    let (is_secret, has_secrets) = (is_secret || kind == Some("Secret"), kind == Some(SECRET_LIST));
    let stated = namespace.is_none().then(|| node.at(&["metadata", "namespace"])?.text());
    let stated = stated.flatten().filter(|name| !name.is_empty()).map(str::to_owned);
    let namespace = namespace.or(stated.as_deref());
    let data =
        SecretField { namespace: namespace.unwrap_or_default(), name: "", is_variable: false };
    let Value::Map(entries) = &mut node.value else { return };
    for MapEntry { key, value, .. } in entries {
        match key.as_str() {
            // A probe's headers may contain an auth token.
            "env" | "httpHeaders" => {
                visit_variables(value, SecretField { is_variable: true, ..data }, visit)
            }
            "annotations" => visit_object_copies(value, data, visit),
            "data" | "stringData" if is_secret => visit_entries(value, None, data, visit),
            "items" if has_secrets => visit_fields(value, namespace, true, visit),
            // A container's termination message.
            "terminated" => visit_entries(value, Some("message"), data, visit),
            _ => visit_fields(value, namespace, false, visit),
        }
    }
}

/// The variables can be a list or, in some custom resources, a map.
fn visit_variables(node: &mut SyntaxNode, field: SecretField<'_>, visit: SecretVisitor<'_>) {
    visit_entries(node, None, field, visit);
    let Value::Seq(items) = &mut node.value else { return };
    for item in items {
        let name = item.get("name").and_then(SyntaxNode::text).unwrap_or_default().to_owned();
        visit_entries(item, Some("value"), field, &mut |_, value| {
            visit(SecretField { name: &name, ..field }, value)
        });
    }
}

/// Visits the annotations that are copies of the whole object, and removes those that are empty afterwards.
fn visit_object_copies(node: &mut SyntaxNode, field: SecretField<'_>, visit: SecretVisitor<'_>) {
    let Value::Map(entries) = &mut node.value else { return };
    entries.retain_mut(|entry| {
        let text = entry.value.text().unwrap_or_default();
        let is_copy = entry.key == ANNOTATION_LAST_APPLIED.as_str()
            || text.starts_with(BLANKED_BLOCK) && text.trim_end() == BLANKED_BLOCK.trim_end()
            || text.starts_with(GZIP_BASE64_PREFIX)
            || text.starts_with('{') && text.contains("\"spec\"");
        if is_copy {
            visit(SecretField { name: &entry.key, ..field }, &mut entry.value);
        }
        !is_copy || entry.value.text().is_some_and(|text| !text.is_empty())
    });
}

/// Visits the values of a map, or only the one with the key `only`.
fn visit_entries(
    node: &mut SyntaxNode,
    only: Option<&str>,
    field: SecretField<'_>,
    visit: SecretVisitor<'_>,
) {
    let Value::Map(entries) = &mut node.value else { return };
    for entry in entries.iter_mut().filter(|entry| only.is_none_or(|key| entry.key == key)) {
        visit(SecretField { name: &entry.key, ..field }, &mut entry.value);
    }
}

/// Replaces each span with a text of at most one character, preserving all offsets.
fn blank_spans(text: &str, spans: &[(Span, &str)]) -> String {
    let mut bytes = text.as_bytes().to_vec();
    for (span, filler) in spans {
        let Some(part) = bytes.get_mut(span.start..span.end) else { continue };
        // A block scalar's first line holds only its indicator.
        let room = part.iter().take(3).take_while(|byte| !matches!(byte, b'\n' | b'\r')).count();
        let quoted = format!("\"{filler}\"");
        let plain = if filler.is_empty() { "~" } else { *filler };
        let replacement = if quoted.len() <= room { quoted.as_str() } else { plain };
        for (at, byte) in part.iter_mut().enumerate() {
            if !matches!(*byte, b'\n' | b'\r') {
                *byte = replacement.as_bytes().get(at).copied().unwrap_or(b' ');
            }
        }
    }
    String::from_utf8(bytes).unwrap_or_default()
}

/// Writes each annotation over the first line of its blanked span, as a string that is valid in YAML and JSON.
fn write_annotations(blanked: String, annotations: &OrderedMap<Span, String>) -> String {
    if annotations.is_empty() {
        return blanked;
    }
    let (mut text, mut copied) = (String::with_capacity(blanked.len()), 0);
    for (span, annotation) in annotations.iter() {
        let parts = blanked.get(copied..span.start).zip(blanked.get(span.start..span.end));
        let Some((before, old)) = parts else { continue };
        text.push_str(before);
        text.push_str(&serde_json::Value::from(annotation.as_str()).to_string());
        copied = span.start + old.find(['\n', '\r']).unwrap_or(old.len());
    }
    text + &blanked[copied..]
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The redacted text and the number of redacted values.
    fn redact(text: &str) -> (String, usize) {
        let (mut files, mut diagnostics) = (SourceFiles::new(), Diagnostics::new());
        let id = files.add("dump.yaml", text);
        let result =
            redact_exported_file(&mut files, id, &ManifestValues::default(), &mut diagnostics);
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
    fn redacted_block_scalars_are_read_as_the_same_objects() {
        let read = |text: &str| {
            let (mut files, kept) = (SourceFiles::new(), ManifestValues::default());
            let id = files.add("dump.yaml", text);
            let (documents, _) =
                Redactor::for_dump(&kept).read_documents(&mut files, id, &mut Diagnostics::new());
            (documents[0].root.json(), files.get(id).unwrap().text.clone())
        };
        for style in ["|", "|-", ">"] {
            for copy in [
                r#"{"kind":"Pod","spec":{"env":[{"name":"A","value":"gizli"}]}}"#,
                r#"{"kind":"Secret","data":{"a":"gizli"},"spec":{}}"#,
            ] {
                let block = format!("{style}\n    {copy}\n");
                let (first, source) = read(&format!(
                    "annotations:\n  {ANNOTATION_LAST_APPLIED}: {block}  other: {block}keep: me\n"
                ));
                assert!(
                    first.to_string().contains("kind") && !source.contains("gizli"),
                    "{source}"
                );
                assert_eq!(read(&source).0, first, "{source}");
            }
        }
    }

    #[test]
    fn unparsable_file_is_blanked_entirely() {
        for text in ["env:\n- value: \"gizli", "env:\n- value: gizli: gizli\n", "a: !gizli b\n"] {
            let (mut files, mut diagnostics) = (SourceFiles::new(), Diagnostics::new());
            let id = files.add("dump.yaml", text);
            assert!(
                redact_exported_file(&mut files, id, &ManifestValues::default(), &mut diagnostics)
                    .is_broken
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
