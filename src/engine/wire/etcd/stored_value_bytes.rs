//! The bytes of a value as seen on etcd's disk or by `etcdctl get`.

use serde_json::Value as Json;

use crate::api::{Kind, Object};
use crate::kernel::fnv;

use super::kv::{KeyValue, Value};

/// How a Kubernetes object in protocol buffers begins.
///
/// Source: kubernetes/apimachinery:pkg/runtime/serializer/protobuf/protobuf.go.
const MAGIC: &str = "k8s\\x00";

/// So many bytes of a ciphertext are shown.
const SHOWN: u64 = 48;

/// The bytes of a pair as a terminal shows them, `·` for what is no letter.
///
/// Simplified: of an object only its texts are shown, in the order of its JSON, as `strings` would
/// find them; the numbers and field tags between them are left out. A ciphertext is made of the key
/// and its revision, never of what is in it, so nothing can be learnt from it; in its length, too.
pub fn stored_bytes(pair: &KeyValue) -> String {
    match &pair.value {
        Value::Text(text) => text.to_string(),
        Value::Sealed(sealed) => {
            let noise = (0..SHOWN).map(|place| noise(&pair.key, pair.mod_revision, place));
            format!("{}{}…", sealed.by, noise.collect::<String>())
        }
        Value::Object(object) => {
            let mut texts = vec![MAGIC.to_owned()];
            let mut json = object.to_json();
            if object.kind() == Kind::Secret {
                uncover(object, &mut json);
            }
            gather(&json, &mut texts);
            texts.join("·")
        }
    }
}

/// Base64 is how JSON spells bytes. In protocol buffers a Secret holds the bytes themselves.
fn uncover(secret: &Object, json: &mut Json) {
    let Some(Json::Object(data)) = json.get_mut("data") else { return };
    for (key, value) in data {
        *value = Json::String(secret.text_of(key).unwrap_or_else(|| "··".to_owned()));
    }
}

/// All names of a map that a person chose, and all texts.
fn gather(json: &Json, texts: &mut Vec<String>) {
    match json {
        Json::String(text) if !text.is_empty() => texts.push(text.clone()),
        Json::Array(items) => items.iter().for_each(|item| gather(item, texts)),
        Json::Object(fields) => {
            for (name, value) in fields {
                // The names of fields are numbers in protocol buffers; those in maps are texts.
                if is_map(value) {
                    for (key, inner) in value.as_object().into_iter().flatten() {
                        texts.push(key.clone());
                        gather(inner, texts);
                    }
                } else if name != "resourceVersion" {
                    gather(value, texts);
                }
            }
        }
        Json::String(_) | Json::Null | Json::Bool(_) | Json::Number(_) => {}
    }
}

/// Whether a field holds texts by names that are no fields: labels, annotations, data.
fn is_map(json: &Json) -> bool {
    let Json::Object(fields) = json else { return false };
    !fields.is_empty() && fields.values().all(Json::is_string)
}

/// One byte of a ciphertext, as two digits or a letter.
fn noise(key: &str, revision: i64, place: u64) -> char {
    const LETTERS: &[u8] =
        b"0123456789abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ#$%&+/=?@";
    let seeds = key.bytes().map(u64::from).chain([revision.unsigned_abs(), place]);
    let hash = seeds.fold(fnv::OFFSET_64, |hash, part| {
        (hash ^ part).wrapping_mul(fnv::PRIME_64).rotate_left(17)
    });
    let mixed = (hash ^ hash >> 29).wrapping_mul(0xbf58_476d_1ce4_e5b9) >> 32;
    let place = mixed % (LETTERS.len() as u64 * 2);
    usize::try_from(place)
        .ok()
        .and_then(|place| LETTERS.get(place))
        .map_or('·', |it| char::from(*it))
}
