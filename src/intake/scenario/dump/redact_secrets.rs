//! Redacts passwords in a dump: environment values, Secrets, and the copies that `kubectl apply`
//! and others keep in annotations. The source text is redacted too while it is read, since it
//! appears in diagnostics and recordings.

use crate::api::pod_env::REDACTED_VALUE;
use crate::api::well_known_constants::ANNOTATION_LAST_APPLIED;
use crate::scenario::diagnostic::{Diagnostic, Diagnostics};
use crate::scenario::source::{FileId, Files, Span};
use crate::scenario::syntax_tree::{Entry, Node, Value};
use crate::scenario::yaml::{self, Document};

/// Annotations that hold a whole object in another form begin so: gzip in base64.
const PACKED: &str = "H4sI";

/// The kind of a list whose items are Secrets without saying so.
pub(super) const SECRET_LIST: &str = "SecretList";

/// Where a secret stood, and whether a program reads it: then it is not empty, but not told.
pub(super) type Hidden = (Span, bool);

/// What was done to a text.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Veiled {
    /// How many secrets were taken out.
    pub(crate) hidden: usize,
    /// Whether its syntax is broken.
    pub(crate) is_broken: bool,
}

/// Reads a text that a cluster has exported, and puts one without secrets in its place.
pub(crate) fn read(files: &mut Files, id: FileId, found: &mut Diagnostics) -> Veiled {
    read_documents(files, id, found).1
}

/// The same, with the documents that the text holds.
///
/// Nobody can tell where secrets stand in a text whose syntax is broken: no word of it is shown.
pub(super) fn read_documents(
    files: &mut Files,
    id: FileId,
    found: &mut Diagnostics,
) -> (Vec<Document>, Veiled) {
    let Some(file) = files.get(id).cloned() else { return Default::default() };
    let mut own = Diagnostics::new();
    let mut documents = yaml::read(&file, (id, file.whole()), &mut own);
    if own.has_errors() {
        files.replace(id, covered(&file.text));
        found.extend(own.iter().cloned().map(wordless));
        return (Vec::new(), Veiled { hidden: 0, is_broken: true });
    }
    found.extend(own.iter().cloned());
    let mut secrets = Vec::new();
    documents.iter_mut().for_each(|document| take(&mut document.root, &mut secrets));
    (documents, blank_in(files, id, &secrets))
}

/// Puts a text without these secrets in the place of one.
pub(super) fn blank_in(files: &mut Files, id: FileId, secrets: &[Hidden]) -> Veiled {
    if let Some(file) = files.get(id).filter(|_| !secrets.is_empty()) {
        files.replace(id, blank(&file.text, secrets));
    }
    Veiled { hidden: secrets.len(), is_broken: false }
}

/// Nothing but the places of its lines.
fn covered(text: &str) -> String {
    let cover = |byte| if matches!(byte, b'\n' | b'\r') { char::from(byte) } else { ' ' };
    text.bytes().map(cover).collect()
}

/// A finding that quotes nothing of the text.
fn wordless(mut found: Diagnostic) -> Diagnostic {
    let quotes = found.args.iter_mut().filter(|(name, _)| *name != "detail");
    quotes.for_each(|(_, arg)| *arg = "…".into());
    found.suggestions.clear();
    found
}

/// Whether a text holds nodes that were registered, as only an API server shows them. Tools that shorten a
/// dump strip `nodeInfo` or `resourceVersion`; one of the two is enough.
pub(crate) fn is_dump(text: &str) -> bool {
    let has_info = text.contains("nodeInfo") && text.contains("kubeletVersion");
    let is_node = |rest: &str| {
        let rest = value_of(rest).strip_prefix("Node");
        rest.is_some_and(|rest| rest.starts_with("List") || !rest.starts_with(char::is_alphabetic))
    };
    let has_nodes = || text.split("kind").skip(1).any(is_node);
    if is_of_a_dump(text) {
        return has_info || text.contains("allocatable") && has_nodes();
    }
    let is_uuid = |rest: &str| {
        let head = value_of(rest).as_bytes().get(..9).and_then(<[u8]>::split_last);
        head.is_some_and(|(dash, hex)| *dash == b'-' && hex.iter().all(u8::is_ascii_hexdigit))
    };
    has_info && has_nodes() && text.split("uid").skip(1).any(is_uuid)
}

/// What follows the name of a field in YAML or JSON, from its value on.
fn value_of(rest: &str) -> &str {
    rest.trim_start_matches(['"', '\'', ':', ' ', '\t'])
}

/// Whether a text holds objects as an API server shows them: their versions are numbers. (The schema
/// of a custom resource may speak of the field, too.)
pub(crate) fn is_of_a_dump(text: &str) -> bool {
    let is_number = |rest: &str| value_of(rest).starts_with(|first: char| first.is_ascii_digit());
    text.contains("uid") && text.split("resourceVersion").skip(1).any(is_number)
}

/// Takes the secrets out of a tree, and tells where they stood.
pub(super) fn take(node: &mut Node, found: &mut Vec<Hidden>) {
    if let Value::Seq(items) = &mut node.value {
        items.iter_mut().for_each(|item| take(item, found));
    }
    let Value::Map(entries) = &mut node.value else { return };
    let kind = entries.iter().find(|entry| matches!(entry.key.as_bytes(), b"kind"));
    let kind = kind.and_then(|entry| entry.value.text());
    let (secret, secrets) = (kind == Some("Secret"), kind == Some(SECRET_LIST));
    for Entry { key, value, .. } in entries {
        match key.as_str() {
            // A probe's headers may carry the token that lets it in.
            "env" | "httpHeaders" => environment(value, found),
            "annotations" => annotations(value, found),
            "data" | "stringData" if secret => each_value(value, (false, &mut *found)),
            "items" if secrets => each_secret(value, found),
            // The last words of a program.
            "terminated" => field(value, "message", (false, &mut *found)),
            _ => take(value, found),
        }
    }
}

fn each_secret(node: &mut Node, found: &mut Vec<Hidden>) {
    let Value::Seq(items) = &mut node.value else { return };
    items.iter_mut().for_each(|item| take_from_item(SECRET_LIST, item, found));
}

/// Takes the secrets out of an item of a list of this kind; Secrets need not say what they are there.
pub(super) fn take_from_item(list: &str, item: &mut Node, found: &mut Vec<Hidden>) {
    take(item, found);
    let (SECRET_LIST, Value::Map(entries)) = (list, &mut item.value) else { return };
    for entry in entries.iter_mut().filter(|entry| entry.key == "data") {
        each_value(&mut entry.value, (false, &mut *found));
    }
}

/// A list of variables, or a mapping as some custom resources have it.
fn environment(node: &mut Node, found: &mut Vec<Hidden>) {
    if let Value::Map(_) = &node.value {
        return each_value(node, (true, &mut *found));
    }
    let Value::Seq(items) = &mut node.value else { return };
    items.iter_mut().for_each(|item| field(item, "value", (true, &mut *found)));
}

/// Copies of whole objects say nothing that the object does not say.
fn annotations(node: &mut Node, found: &mut Vec<Hidden>) {
    let Value::Map(entries) = &mut node.value else { return };
    entries.retain_mut(|entry| {
        let text = entry.value.text().unwrap_or_default();
        let copy = entry.key == ANNOTATION_LAST_APPLIED.as_str()
            || text.starts_with(PACKED)
            || text.starts_with('{') && text.contains("\"spec\"");
        if copy {
            hide(&mut entry.value, (false, &mut *found));
        }
        !copy
    });
}

fn each_value(node: &mut Node, (is_read, found): (bool, &mut Vec<Hidden>)) {
    let Value::Map(entries) = &mut node.value else { return };
    entries.iter_mut().for_each(|entry| hide(&mut entry.value, (is_read, &mut *found)));
}

fn field(node: &mut Node, name: &str, (is_read, found): (bool, &mut Vec<Hidden>)) {
    let Value::Map(entries) = &mut node.value else { return };
    for entry in entries.iter_mut().filter(|entry| entry.key == name) {
        hide(&mut entry.value, (is_read, &mut *found));
    }
}

fn hide(node: &mut Node, (is_read, found): (bool, &mut Vec<Hidden>)) {
    if !matches!(&node.value, Value::Null) && !matches!(node.text(), Some("" | REDACTED_VALUE)) {
        found.push((node.span, is_read));
        node.value = Value::Str(if is_read { REDACTED_VALUE } else { "" }.to_owned());
    }
}

/// The text with nothing but an empty value, or one that is not told, at each of these places. Every
/// other word stays where it was.
fn blank(text: &str, places: &[Hidden]) -> String {
    let mut bytes = text.as_bytes().to_vec();
    for (place, is_read) in places {
        let Some(part) = bytes.get_mut(place.start..place.end) else { continue };
        // A block begins with a mark alone in its line.
        let short = part.iter().take(3).take_while(|byte| !matches!(byte, b'\n' | b'\r')).count();
        let instead = match (is_read, short) {
            (true, 3..) => "\".\"",
            (true, _) => REDACTED_VALUE,
            (false, 2..) => "\"\"",
            (false, _) => "~",
        };
        for (at, byte) in part.iter_mut().enumerate() {
            if !matches!(*byte, b'\n' | b'\r') {
                *byte = instead.as_bytes().get(at).copied().unwrap_or(b' ');
            }
        }
    }
    String::from_utf8(bytes).unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use super::*;

    /// What is left of a text, and how many secrets were taken out.
    fn veiled(text: &str) -> (String, usize) {
        let (mut files, mut found) = (Files::new(), Diagnostics::new());
        let id = files.add("dump.yaml", text);
        let veiled = read(&mut files, id, &mut found);
        assert!(!found.has_errors(), "{text}");
        (files.get(id).map(|file| file.text.clone()).unwrap_or_default(), veiled.hidden)
    }

    #[test]
    fn secrets_go_however_they_are_written_and_nothing_else_does() {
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
            let (left, count) = veiled(text);
            assert_eq!(count, 2, "{text}");
            assert!(!left.contains("gizli") && left.contains("me"), "{left}");
            assert_eq!(left.lines().count(), text.lines().count());
            // What is left is read as before, without the secrets.
            assert!(!veiled(&left).0.contains("gizli"));
        }
    }

    #[test]
    fn copies_of_an_object_in_its_annotations_go_too() {
        let text =
            "metadata:\n  annotations:\n    a: '{\"spec\":{\"env\":\"gizli\"}}'\n    b: stays\n";
        let (left, count) = veiled(text);
        assert_eq!((count, left.contains("gizli"), left.contains("stays")), (1, false, true));
    }
    #[test]
    fn the_copy_that_kubectl_keeps_goes_whatever_it_holds() {
        let text = format!("annotations:\n  {ANNOTATION_LAST_APPLIED}: '{{\"data\":\"gizli\"}}'\n");
        assert!(!veiled(&text).0.contains("gizli"));
    }

    #[test]
    fn a_broken_text_shows_nothing() {
        for text in ["env:\n- value: \"gizli", "env:\n- value: gizli: gizli\n", "a: !gizli b\n"] {
            let (mut files, mut found) = (Files::new(), Diagnostics::new());
            let id = files.add("dump.yaml", text);
            assert!(read(&mut files, id, &mut found).is_broken && found.has_errors(), "{text}");
            let left = files.get(id).map(|file| file.text.clone()).unwrap_or_default();
            assert_eq!((left.trim(), left.len()), ("", text.len()));
            assert!(!format!("{found:?}").contains("gizli"), "{found:?}");
        }
    }

    #[test]
    fn schemas_that_speak_of_versions_are_no_dump() {
        assert!(!is_of_a_dump("resourceVersion:\n  type: string\nuid:\n  type: string\n"));
        assert!(is_of_a_dump("{\"resourceVersion\": \"17\", \"uid\": \"a\"}"));
    }
}
