//! Reports the API server's validation errors at their source locations.
//!
//! The rules are the API server's own ([`crate::api::validation`]); they stand nowhere else. Here
//! the way to a field, as Kubernetes spells it, becomes a place, and its sentence the reader's words.
//!
//! | file | what lives there |
//! |---|---|
//! | `enum_values` | invalid enum values |
//! | `custom_resources` | violations of a CustomResourceDefinition |
//! | `locate_field_path` | resolves `spec.containers[0].name` to a node of the syntax tree |
//! | `messages_by_rule` | dedicated messages for particular rules |

mod custom_resources;
mod enum_values;
mod locate_field_path;
mod messages_by_rule;

use std::sync::Arc;

use super::accepted_kinds::KindRow;
use super::document_to_object::FREE;
use super::json_to_api_types;
use crate::api::service_account::DEFAULT_SERVICE_ACCOUNT;
use crate::api::validation::{self, ErrorType, FieldError};
use crate::api::{Object, Uid};
use crate::scenario::diagnostic::Diagnostic;
use crate::scenario::did_you_mean::nearest;
use crate::scenario::source::Place;
use crate::scenario::syntax_tree::deserializer::{self, Cx};
use crate::scenario::syntax_tree::{Entry, Node, Value};
use crate::texts::diagnostics::{api_validation, schema_mismatch};
pub(crate) use custom_resources::check_defined;
use locate_field_path::Spot;

/// So many unknown words of one object are told.
const WRONG_WORDS_MAX: usize = 20;

/// An error of the API server and the place that it is about.
struct Refusal<'n> {
    error: FieldError,
    spot: Spot<'n>,
    root: &'n Node,
    kind: &'n str,
}

/// Holds an object to the API server's rules and tells everything that breaks one.
///
/// What has no right shape was told before and is left out, so that one slip does not hide another.
/// Then only rules with words of their own speak: others may break for what is left out.
pub(super) fn tell(row: &KindRow, root: &Node, cx: &mut Cx<'_>) {
    for _ in 0..WRONG_WORDS_MAX {
        let Some(json) = written(row, root, cx) else { return };
        match json_to_api_types::view(row, json.clone()) {
            Ok(object) => return judge(object, row.kind, root, cx),
            Err(error) if enum_values::tell(&error, (row, root, &json), cx) => {}
            Err(_) => return,
        }
    }
}

/// What of a document can be read.
fn written(row: &KindRow, root: &Node, cx: &mut Cx<'_>) -> Option<serde_json::Value> {
    let rules = cx.rules.take();
    let json: Option<serde_json::Value> = deserializer::read(root, row.kind, cx);
    cx.rules = rules;
    // A map with a key that is no text cannot be read at all; these kinds have little else.
    let is_flat = ["ConfigMap", "Secret"].contains(&row.kind);
    let mut json = json.or_else(|| is_flat.then(|| serde_json::Map::new().into()))?;
    keep_keys((row.kind, root), &mut json);
    Some(json)
}

/// The same for an object that has been read.
pub(super) fn judge(mut object: Object, kind: &str, root: &Node, cx: &mut Cx<'_>) {
    let is_whole = !cx.found.has_errors();
    // What the server gives a new object is there when it looks.
    object.meta_mut().uid = Uid::new(1);
    object.prepare_for_create();
    object.complete();
    // Admission has given a pod its account before the rules are asked.
    if let Object::Pod(pod) = &mut object
        && pod.spec.service_account_name.is_empty()
    {
        Arc::make_mut(pod).spec.service_account_name = DEFAULT_SERVICE_ACCOUNT;
    }
    let mut of_others = Vec::new();
    let version = root.get("apiVersion").and_then(Node::text).unwrap_or_default();
    let mut errors = validation::validate_create_as(&object, version);
    for error in &mut errors {
        error.path = json_to_api_types::as_written(version, &error.path);
    }
    for error in &errors {
        let spot = Spot::find(root, &error.path);
        let is_told = match spot.node() {
            // A bracket at the end is about the key, not about its value.
            Some(node) => cx.is_spoiled(node) && !error.path.ends_with(']'),
            None => spot.path == "metadata.name",
        };
        if is_told {
            continue;
        }
        let refusal = Refusal { error: error.clone(), spot, root, kind };
        let own = messages_by_rule::own(&refusal, cx);
        if !own.is_empty() {
            // Many rules break for one struct that is missing.
            for found in own {
                if !cx.found.iter().any(|told| *told == found) {
                    cx.found.push(found);
                }
            }
        } else if is_whole && (refusal.is_written() || refusal.is_alone(&errors)) {
            let found = refusal.plain(cx);
            cx.found.push(found);
        } else if is_whole {
            of_others.push(refusal.plain(cx));
        }
    }
    // What nobody wrote is wrong because of something else, which has been told if it could be.
    if !cx.found.has_errors() {
        cx.found.extend(of_others);
    }
}

/// Gives maps of texts their keys back whose values cannot be read: a key has rules of its own.
fn keep_keys((name, node): (&str, &Node), json: &mut serde_json::Value) {
    if let Some(items) = json.as_array_mut().filter(|items| items.len() == node.items().len()) {
        items.iter_mut().zip(node.items()).for_each(|(json, node)| keep_keys((name, node), json));
    }
    let Some(fields) = json.as_object_mut() else { return };
    for entry in node.entries().iter().filter(|entry| !entry.key.is_empty()) {
        match fields.get_mut(&entry.key) {
            Some(json) => keep_keys((&entry.key, &entry.value), json),
            None if FREE.contains(&name) => {
                fields.insert(entry.key.clone(), String::new().into());
            }
            None if FREE.contains(&entry.key.as_str()) && !entry.value.entries().is_empty() => {
                let mut texts = serde_json::Map::new().into();
                keep_keys((&entry.key, &entry.value), &mut texts);
                fields.insert(entry.key.clone(), texts);
            }
            None => {}
        }
    }
}

impl Refusal<'_> {
    /// Whether the wrong value is there. Labels that are, have words of their own; the server adds
    /// others, such as a Job's name.
    fn is_written(&self) -> bool {
        let field = self.spot.path.rsplit('.').next().unwrap_or_default();
        self.spot.node().is_some() && !FREE.contains(&field)
    }

    /// Whether a value that is not found where upstream says is wrong by itself: nothing is missing,
    /// and the server did not copy it from one that is written and wrong, too.
    fn is_alone(&self, errors: &[FieldError]) -> bool {
        let own = &self.error;
        let field = self.spot.path.rsplit('.').next().unwrap_or_default();
        let is_origin = |other: &FieldError| {
            (other.kind, &other.value, &other.detail) == (own.kind, &own.value, &own.detail)
                && Spot::find(self.root, &other.path).node().is_some()
        };
        own.kind != ErrorType::Required && !FREE.contains(&field) && !errors.iter().any(is_origin)
    }

    /// The key, if that is what is wrong and not its value: `limits[gpu]: Invalid value: "gpu"`.
    fn wrong_key(&self) -> Option<&Entry> {
        let key = self.spot.key().filter(|_| self.error.path.ends_with(']'));
        key.filter(|own| own.key == self.value())
    }

    /// The place of the value, or of what comes nearest to it.
    fn place(&self, cx: &Cx<'_>) -> Place {
        cx.place(self.wrong_key().map_or_else(|| self.spot.span(), |own| own.key_span))
    }

    /// The value as it is written; as the server shows it, if it is not written or the path ends at
    /// what holds it.
    fn found(&self, cx: &Cx<'_>) -> String {
        let is_scalar = |node: &&Node| !matches!(node.value, Value::Map(_) | Value::Seq(_));
        match self.spot.node().filter(is_scalar).filter(|_| self.wrong_key().is_none()) {
            Some(node) => match node.text() {
                Some(text) => text.to_owned(),
                None => cx.file.slice(node.span).to_owned(),
            },
            None => self.value(),
        }
    }

    /// The value as the server shows it, without quotes.
    fn value(&self) -> String {
        let value = &self.error.value;
        serde_json::from_str(value).unwrap_or_else(|_| value.trim_matches('"').to_owned())
    }

    /// That the first field on the way is not written.
    fn missing(&self, cx: &Cx<'_>) -> Diagnostic {
        let path = self.spot.first_missing();
        let (owner, field) = path.rsplit_once('.').unwrap_or((self.kind, path));
        let missing =
            Diagnostic::error(&schema_mismatch::MISSING_FIELD, cx.place(self.spot.head()));
        missing.arg("owner", owner).arg("field", if field.is_empty() { self.kind } else { field })
    }

    /// The refusal in the words that fit every rule.
    fn plain(&self, cx: &Cx<'_>) -> Diagnostic {
        let path = if self.spot.path.is_empty() { self.kind } else { &self.spot.path };
        if self.error.kind == ErrorType::Required {
            return self.missing(cx);
        }
        if self.error.kind == ErrorType::NotSupported {
            let known = self.error.detail.trim_start_matches("supported values: ");
            let known: Vec<&str> = known.split(", ").map(|word| word.trim_matches('"')).collect();
            let found = self.found(cx);
            let owner = self.wrong_key().and_then(|own| path.strip_suffix(own.key.as_str()));
            return Diagnostic::error(&schema_mismatch::UNKNOWN_VARIANT, self.place(cx))
                .arg("path", owner.map_or(path, |own| own.trim_end_matches('.')))
                .arg("choices", known.join(", "))
                .suggest(nearest(&found, known.iter().copied()))
                .arg("found", found);
        }
        let said = self.error.to_string();
        let reason = said.strip_prefix(&self.error.path).unwrap_or(&said);
        let refused = Diagnostic::error(&api_validation::REFUSED, self.place(cx));
        refused.arg("path", path).arg("reason", reason.trim_start_matches(": "))
    }
}

#[cfg(test)]
mod tests {
    use crate::scenario::load::{Overrides, load};
    use crate::scenario::source::Texts;

    #[test]
    fn where_a_name_is_wrong_its_key_is_shown_and_not_its_value() {
        let shown = |spec: &str| {
            let pod = format!("apiVersion: v1\nkind: Pod\nmetadata: {{name: p}}\nspec: {spec}\n");
            let loaded =
                load(&["p.yaml"], &Overrides::default(), &Texts::new().with("p.yaml", pod));
            let first = loaded.diagnostics.first().expect("a finding");
            let file = loaded.files.get(first.place.file).expect("a file");
            (first.code.code, file.slice(first.place.span).to_owned())
        };
        let of_pod = "{resources: {limits: {pids: '1024'}}, containers: [{name: c, image: x}]}";
        assert_eq!(shown(of_pod), ("P0212", "pids".to_owned()));
        let of_one = "{containers: [{name: c, image: x, resources: {limits: {gpu: 1}}}]}";
        assert_eq!(shown(of_one), ("P0337", "gpu".to_owned()));
    }
}
