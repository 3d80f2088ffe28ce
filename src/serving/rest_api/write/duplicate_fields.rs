//! Finds the keys that occur twice in one object of a JSON or YAML text. Parsing keeps only the last value.

use std::collections::BTreeSet;

use prova_simulation_texts::diagnostics::yaml_syntax::YAML_DUPLICATE_KEY;
use prova_syntax::diagnostic::{Diagnostic, Diagnostics};
use prova_syntax::source::{FileId, SourceFile};
use prova_syntax::yaml;
use serde_json::Value;

/// The messages are limited in number and size, because they may be sent as `Warning` headers.
const MAX_MESSAGES: usize = 20;
const MAX_PATH_CHARS: usize = 200;

/// An object or a list that has not been closed yet.
enum Scope {
    Object { keys: BTreeSet<String>, current: String },
    List { index: usize },
}

/// Returns messages such as `duplicate field "data.a"`.
pub(super) fn find(body: &[u8]) -> Vec<String> {
    if serde_json::from_slice::<Value>(body).is_err() {
        // Protobuf starts with this magic number.
        let text = str::from_utf8(body).ok().filter(|text| !text.starts_with("k8s\0"));
        return text.map(find_in_yaml).unwrap_or_default();
    }
    let (mut scopes, mut messages) = (Vec::new(), Vec::new());
    let (mut rest, mut last_string) = (body, String::new());
    while let Some(byte) = rest.first().filter(|_| messages.len() < MAX_MESSAGES) {
        let mut length = 1;
        match (*byte, scopes.last_mut()) {
            (b'"', _) => {
                let mut strings = serde_json::Deserializer::from_slice(rest).into_iter::<String>();
                last_string = strings.next().and_then(Result::ok).unwrap_or_default();
                length = strings.byte_offset().max(1);
            }
            (b':', Some(Scope::Object { keys, current })) => {
                current.clone_from(&last_string);
                if !keys.insert(std::mem::take(&mut last_string)) {
                    messages.push(format!("duplicate field {:?}", format_path(&scopes)));
                }
            }
            (b',', Some(Scope::List { index })) => *index += 1,
            (b'{', _) => {
                scopes.push(Scope::Object { keys: BTreeSet::new(), current: String::new() })
            }
            (b'[', _) => scopes.push(Scope::List { index: 0 }),
            (b'}' | b']', _) => drop(scopes.pop()),
            _ => {}
        }
        rest = rest.get(length..).unwrap_or_default();
    }
    messages.dedup();
    messages
}

fn find_in_yaml(text: &str) -> Vec<String> {
    let (file, mut diagnostics) = (SourceFile::new("body", text), Diagnostics::new());
    drop(yaml::parse_yaml_documents(&file, (FileId::default(), file.whole()), &mut diagnostics));
    let message = |found: &Diagnostic| {
        let key: String = file.slice(found.place.span).chars().take(MAX_PATH_CHARS).collect();
        format!("key {key:?} already set in map")
    };
    let duplicates = diagnostics.iter().filter(|found| *found.code == YAML_DUPLICATE_KEY);
    duplicates.take(MAX_MESSAGES).map(message).collect()
}

fn format_path(scopes: &[Scope]) -> String {
    let steps = scopes.iter().map(|scope| match scope {
        Scope::Object { current, .. } => format!(".{current}"),
        Scope::List { index } => format!("[{index}]"),
    });
    steps.collect::<String>().trim_start_matches('.').chars().take(MAX_PATH_CHARS).collect()
}
