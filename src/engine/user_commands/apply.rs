//! `kubectl apply`: gets each object, then creates it or updates it by a three-way merge.
//!
//! kubectl writes what it applied into an annotation. When it applies again it compares three
//! versions: what was applied last, what is applied now, and what is there. A field that was applied
//! and no longer is goes; a field that was never applied (an autoscaler's `replicas`) stays as it is,
//! unless the manifest sets it to `null`.
//! An object that is refused does not stop the rest.
//!
//! Source: kubernetes/kubectl:pkg/cmd/apply/{apply,patcher}.go;
//! kubernetes/apimachinery:pkg/util/{jsonmergepatch,strategicpatch}.

use std::collections::VecDeque;

use serde_json::{Map, Value};

use crate::api::custom_resources::is_same_version;
use crate::api::json_deserializer::remove_nulls;
use crate::api::well_known_constants::ANNOTATION_LAST_APPLIED;
use crate::api::{Kind, Object, ObjectKey, Str};
use crate::wire::api::{ApiCall, ApiOk, Patch, Status, StatusReason};

use super::three_way_merge::Strategy;

/// How many times a change is tried again after a conflict.
/// Source: kubernetes/kubectl:pkg/cmd/apply/patcher.go, `maxPatchRetry`.
const RETRIES_MAX: u8 = 5;

/// An apply under way.
#[derive(Clone, Debug, Default)]
pub(super) struct Apply {
    /// Custom kinds that are looked up before anything is written: what one object of the file
    /// defines, another one cannot use yet.
    /// Source: kubernetes/kubectl:pkg/cmd/apply/apply.go `GetObjects`; kubernetes/kubectl issue 1179.
    to_map: Vec<Kind>,
    rest: VecDeque<Object>,
    step: Step,
    retries: u8,
    applied: usize,
    errors: Vec<Str>,
}

/// What was asked about the first object.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
enum Step {
    /// Whether a custom kind is defined.
    Map(Kind),
    /// Whether it is there.
    #[default]
    Look,
    /// To make or change it.
    Write,
}

impl Apply {
    pub(super) fn new(objects: Vec<Object>) -> Self {
        let mut to_map = Vec::new();
        for kind in objects.iter().map(Object::kind) {
            let is_new = || !to_map.iter().any(|own| is_same_version(*own, kind));
            if matches!(kind, Kind::Custom(_)) && is_new() {
                to_map.push(kind);
            }
        }
        Apply { to_map, rest: objects.into(), ..Apply::default() }
    }

    /// The first call for the next object; none when all had their turn.
    pub(super) fn next(&mut self) -> Option<ApiCall> {
        if let Some(kind) = self.to_map.pop() {
            self.step = Step::Map(kind);
            let facts = kind.facts();
            let key = ObjectKey::new("", format!("{}.{}", facts.plural, facts.group()));
            return Some(ApiCall::Get { kind: Kind::CustomResourceDefinition, key });
        }
        self.rest.front()?;
        Some(self.look())
    }

    fn look(&mut self) -> ApiCall {
        self.step = Step::Look;
        let object =
            self.rest.front().map(namespaced).unwrap_or_else(|| Object::Pod(Default::default()));
        ApiCall::Get { kind: object.kind(), key: object.key() }
    }

    /// What follows from the answer to the last call.
    pub(super) fn answered(&mut self, result: Result<ApiOk, Status>) -> Option<ApiCall> {
        let object = self.rest.front().map(namespaced)?;
        match (self.step, result) {
            (Step::Map(kind), Ok(found)) => {
                if !serves(&found, kind) {
                    self.unmapped(kind, None);
                }
                self.next()
            }
            (Step::Map(kind), Err(status)) => {
                let is_missing = status.reason == StatusReason::NotFound;
                self.unmapped(kind, Some(status.message).filter(|_| !is_missing));
                self.next()
            }
            (Step::Look, Ok(ApiOk::Object(current))) => match change(&current, &object) {
                Some(patch) => {
                    self.step = Step::Write;
                    let (kind, key) = (object.kind(), object.key());
                    Some(ApiCall::Patch { kind, key, patch: Box::new(Patch::Merge(patch)) })
                }
                None => self.done(),
            },
            (Step::Look, Err(status)) if status.reason == StatusReason::NotFound => {
                self.step = Step::Write;
                Some(ApiCall::Create { object })
            }
            (Step::Write, Ok(_)) | (Step::Look, Ok(_)) => self.done(),
            // Somebody was first: look again.
            (Step::Write, Err(status))
                if matches!(
                    status.reason,
                    StatusReason::AlreadyExists | StatusReason::Conflict
                ) && self.retries < RETRIES_MAX =>
            {
                self.retries += 1;
                Some(self.look())
            }
            (_, Err(status)) => self.failed(status.message),
        }
    }

    /// What the terminal shows at the end.
    pub(super) fn outcome(self) -> Result<Str, Str> {
        if self.errors.is_empty() {
            return Ok(format!("{} applied", self.applied).into());
        }
        Err(self.errors.join("\n").into())
    }

    /// Nobody knows this kind in this version, or `why` it cannot be asked: its objects are left out, and
    /// the others still come.
    fn unmapped(&mut self, kind: Kind, why: Option<Str>) {
        let (known, unknown): (Vec<Object>, Vec<Object>) = std::mem::take(&mut self.rest)
            .into_iter()
            .partition(|it| !is_same_version(it.kind(), kind));
        self.rest = known.into();
        let (word, version) = (kind.name(), kind.api_version());
        self.errors.extend(unknown.iter().map(|it| {
            let name = &it.meta().name;
            why.clone().unwrap_or_else(|| {
                Str::from(format!(
                    "resource mapping not found for name: \"{name}\": no matches for kind \"{word}\" in version \"{version}\"; ensure CRDs are installed first"
                ))
            })
        }));
    }

    fn done(&mut self) -> Option<ApiCall> {
        self.applied += 1;
        self.leave()
    }

    fn failed(&mut self, why: impl Into<Str>) -> Option<ApiCall> {
        self.errors.push(why.into());
        self.leave()
    }

    fn leave(&mut self) -> Option<ApiCall> {
        self.retries = 0;
        self.rest.pop_front();
        self.next()
    }
}

/// Whether a definition brings a kind in its version.
fn serves(found: &ApiOk, kind: Kind) -> bool {
    let ApiOk::Object(Object::Stored(stored)) = found else { return false };
    stored.definition().is_some_and(|own| own.is_of(kind) && own.serves(kind.api_version()))
}

/// The object with the namespace that kubectl would give it.
fn namespaced(object: &Object) -> Object {
    let mut object = object.clone();
    if object.kind().is_namespaced() && object.meta().namespace.is_empty() {
        object.meta_mut().namespace = crate::api::well_known_constants::NS_DEFAULT;
    }
    object
}

/// The merge patch that brings `current` to what `wanted` says; none when nothing differs.
fn change(current: &Object, wanted: &Object) -> Option<Value> {
    let last = applied(current).unwrap_or(Value::Null);
    let mut present = current.to_json();
    let mut next = match applied(wanted) {
        Some(mut written) => {
            let text = wanted.meta().annotations.get(&ANNOTATION_LAST_APPLIED).map(Str::as_str);
            written["metadata"]["annotations"][ANNOTATION_LAST_APPLIED.as_str()] = text.into();
            let is_custom =
                matches!(wanted.kind(), Kind::Custom(_) | Kind::CustomResourceDefinition);
            let strategy = if is_custom { Strategy::CUSTOM } else { Strategy::TYPED };
            strategy.merged(&present, &last, &written)
        }
        // Not from a manifest: the object itself is all there is to go by.
        None => {
            let mut json = wanted.to_json();
            json.as_object_mut()?.remove("status");
            Strategy::without_past().merged(&present, &Value::Null, &json)
        }
    };
    if !matches!(wanted.kind(), Kind::Custom(_)) {
        // A list that is replaced as a whole still has its `null` fields, which mean "not set".
        [&mut present, &mut next].into_iter().for_each(remove_nulls);
    }
    difference(&present, &next)
}

/// What kubectl wrote about the object when it was last applied.
fn applied(object: &Object) -> Option<Value> {
    serde_json::from_str(object.meta().annotations.get(&ANNOTATION_LAST_APPLIED)?).ok()
}

/// The merge patch (RFC 7386) from one value to another; none when they are equal.
fn difference(from: &Value, to: &Value) -> Option<Value> {
    if from == to {
        return None;
    }
    let (Value::Object(from), Value::Object(to)) = (from, to) else { return Some(to.clone()) };
    let mut patch: Map<String, Value> = from
        .keys()
        .filter(|name| !to.contains_key(*name))
        .map(|name| (name.clone(), Value::Null))
        .collect();
    for (name, value) in to {
        let change = match from.get(name) {
            Some(before) => difference(before, value),
            None => Some(value.clone()),
        };
        patch.extend(change.map(|change| (name.clone(), change)));
    }
    (!patch.is_empty()).then_some(Value::Object(patch))
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    fn check(present: Value, last: Value, now: Value, want: Option<Value>) {
        let next = Strategy::TYPED.merged(&present, &last, &now);
        assert_eq!(difference(&present, &next), want);
    }

    #[test]
    fn a_version_that_nobody_serves_is_not_mapped() {
        let json = json!({"metadata": {"name": "shops.example.com"}, "spec": {"group": "example.com",
            "names": {"kind": "Shop", "plural": "shops"}, "scope": "Namespaced", "versions": [
                {"name": "v1", "served": true}, {"name": "v1beta1", "served": false}]}});
        let definition = Object::from_json(Kind::CustomResourceDefinition, json).expect("one");
        let shop = |version: &str, name: &str| {
            let kind = Kind::in_version(version, "Shop");
            Object::from_json(kind, json!({"metadata": {"name": name}})).expect("a shop")
        };
        let all = vec![shop("example.com/v1", "a"), shop("example.com/v1beta1", "b")];
        let mut apply = Apply::new(all);
        let mut call = apply.next();
        while let Some(ApiCall::Get { kind: Kind::CustomResourceDefinition, .. }) = call {
            call = apply.answered(Ok(ApiOk::Object(definition.clone())));
        }
        assert!(matches!(call, Some(ApiCall::Get { key, .. }) if key.name == "a"));
        assert_eq!(apply.rest.len(), 1);
        assert!(apply.errors[0].contains("kind \"Shop\" in version \"example.com/v1beta1\""));
    }

    #[test]
    fn three_versions_decide_what_changes() {
        // An autoscaler's number stays when the manifest has none.
        check(
            json!({"replicas": 5, "a": 1}),
            json!({"a": 1}),
            json!({"a": 2}),
            Some(json!({"a": 2})),
        );
        // A number that the manifest states wins.
        check(
            json!({"replicas": 5}),
            json!({"replicas": 1}),
            json!({"replicas": 1}),
            Some(json!({"replicas": 1})),
        );
        // What was applied and no longer is goes.
        check(
            json!({"a": 1, "b": 2}),
            json!({"a": 1, "b": 2}),
            json!({"a": 1}),
            Some(json!({"b": null})),
        );
        check(
            json!({"a": {"b": 1, "c": 2}}),
            json!({"a": {"b": 1}}),
            json!({"a": {}}),
            Some(json!({"a": {"b": null}})),
        );
        check(json!({"a": 1}), json!({"a": 1}), json!({"a": 1}), None);
    }

    #[test]
    fn one_choice_leaves_nothing_of_another() {
        let rolling = json!({"type": "RollingUpdate", "rollingUpdate": {"maxSurge": "25%"}});
        check(
            json!({"strategy": rolling}),
            json!({}),
            json!({"strategy": {"type": "Recreate"}}),
            Some(json!({"strategy": {"type": "Recreate", "rollingUpdate": null}})),
        );
        check(
            json!({"strategy": rolling}),
            json!({}),
            json!({"strategy": {"type": "RollingUpdate"}}),
            Some(json!({"strategy": {"rollingUpdate": null}})),
        );
        check(
            json!({"volumes": [{"name": "v", "emptyDir": {}}]}),
            json!({}),
            json!({"volumes": [{"name": "v", "configMap": {"name": "m"}}]}),
            Some(json!({"volumes": [{"name": "v", "configMap": {"name": "m"}}]})),
        );
    }

    #[test]
    fn what_the_server_adds_to_a_port_stays() {
        let port = json!({"port": 80, "protocol": "TCP", "nodePort": 30080});
        let (last, now) = (json!({"ports": [{"port": 80}]}), json!({"ports": [{"port": 80}]}));
        check(json!({"ports": [port]}), last.clone(), now, None);
        check(
            json!({"ports": [port]}),
            last,
            json!({"ports": [{"port": 8080}]}),
            Some(json!({"ports": [{"port": 8080}]})),
        );
    }

    #[test]
    fn containers_are_merged_by_name() {
        check(
            json!({"containers": [{"name": "a", "image": "1", "tty": true}, {"name": "sidecar"}, {"name": "old"}]}),
            json!({"containers": [{"name": "a", "image": "1"}, {"name": "old"}]}),
            json!({"containers": [{"name": "a", "image": "2"}]}),
            Some(
                json!({"containers": [{"name": "a", "image": "2", "tty": true}, {"name": "sidecar"}]}),
            ),
        );
    }
}
