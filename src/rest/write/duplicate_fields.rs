//! Finds the keys that occur twice in one object of a JSON text. Parsing keeps only the last value.

use std::collections::BTreeSet;

use serde_json::Value;

/// Limits on the messages, which may become headers.
const MAX_MESSAGES: usize = 20;
const MAX_PATH_CHARS: usize = 200;

/// An object or a list that has not been closed yet.
enum Scope {
    Object { keys: BTreeSet<String>, current: String },
    List { index: usize },
}

/// Returns messages such as `duplicate field "data.a"`, or none if the body is not JSON.
pub(super) fn find(body: &[u8]) -> Vec<String> {
    if serde_json::from_slice::<Value>(body).is_err() {
        return Vec::new();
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

fn format_path(scopes: &[Scope]) -> String {
    let steps = scopes.iter().map(|scope| match scope {
        Scope::Object { current, .. } => format!(".{current}"),
        Scope::List { index } => format!("[{index}]"),
    });
    steps.collect::<String>().trim_start_matches('.').chars().take(MAX_PATH_CHARS).collect()
}
