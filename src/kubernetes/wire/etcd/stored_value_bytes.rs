//! The bytes of a value as seen on etcd's disk or by `etcdctl get`.

use serde_json::Value as Json;

use crate::kernel::fnv;
use prova_api::omitted_values::shown_json;
use prova_api::{Kind, Object};

use super::kv::{KeyValue, Value};

/// The prefix of a protobuf-encoded Kubernetes object.
///
/// Source: kubernetes/apimachinery:pkg/runtime/serializer/protobuf/protobuf.go.
const MAGIC: &str = "k8s\\x00";

/// The number of ciphertext bytes to display.
const CIPHERTEXT_BYTES: u64 = 48;

/// Formats a stored value for a terminal, with `·` for unprintable bytes.
///
/// Simplified: only an object's strings are shown, in JSON order, like `strings` output. Ciphertext is
/// derived from the key and revision, so neither its bytes nor its length reveal the content.
pub fn format_stored_value(pair: &KeyValue) -> String {
    match &pair.value {
        Value::Text(text) => text.to_string(),
        Value::Sealed(sealed) => {
            let noise = (0..CIPHERTEXT_BYTES)
                .map(|index| ciphertext_char(&pair.key, pair.mod_revision, index));
            format!("{}{}…", sealed.by, noise.collect::<String>())
        }
        Value::Object(object) => {
            let mut texts = vec![MAGIC.to_owned()];
            let mut json = object.to_json();
            if object.kind() == Kind::Secret {
                decode_secret_data(object, &mut json);
            }
            collect_strings(&shown_json(json), &mut texts);
            texts.join("·")
        }
    }
}

/// Secret data is base64 in JSON but raw bytes in protobuf.
fn decode_secret_data(secret: &Object, json: &mut Json) {
    let Some(Json::Object(data)) = json.get_mut("data") else { return };
    for (key, value) in data {
        *value = Json::String(secret.text_of(key).unwrap_or_else(|| "··".to_owned()));
    }
}

/// Collects user-defined map keys and all string values.
fn collect_strings(json: &Json, texts: &mut Vec<String>) {
    match json {
        Json::String(text) if !text.is_empty() => texts.push(text.clone()),
        Json::Array(items) => items.iter().for_each(|item| collect_strings(item, texts)),
        Json::Object(fields) => {
            for (name, value) in fields {
                // Protobuf encodes field names as numbers but map keys as strings.
                if is_string_map(value) {
                    for (key, inner) in value.as_object().into_iter().flatten() {
                        texts.push(key.clone());
                        collect_strings(inner, texts);
                    }
                } else if name != "resourceVersion" {
                    collect_strings(value, texts);
                }
            }
        }
        Json::String(_) | Json::Null | Json::Bool(_) | Json::Number(_) => {}
    }
}

/// Whether the value is a string map, such as labels, annotations or data.
fn is_string_map(json: &Json) -> bool {
    let Json::Object(fields) = json else { return false };
    !fields.is_empty() && fields.values().all(Json::is_string)
}

fn ciphertext_char(key: &str, revision: i64, index: u64) -> char {
    const ALPHABET: &[u8] =
        b"0123456789abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ#$%&+/=?@";
    let seeds = key.bytes().map(u64::from).chain([revision.unsigned_abs(), index]);
    let hash = seeds.fold(fnv::OFFSET_64, |hash, part| {
        (hash ^ part).wrapping_mul(fnv::PRIME_64).rotate_left(17)
    });
    let mixed = (hash ^ hash >> 29).wrapping_mul(0xbf58_476d_1ce4_e5b9) >> 32;
    let index = mixed % (ALPHABET.len() as u64 * 2);
    usize::try_from(index)
        .ok()
        .and_then(|index| ALPHABET.get(index))
        .map_or('·', |byte| char::from(*byte))
}
