//! A situation: the steps that the driver plays, and the methods with which generators write them.
//!
//! In paths and bodies, `$NS` is the situation's namespace, and `$NAME` and `$UID` are those of the
//! object that the step has picked.

use serde_json::{Value, json};

use crate::kinds::{self, Kind};

pub(crate) const JSON: &str = "application/json";
pub(crate) const MERGE: &str = "application/merge-patch+json";
pub(crate) const STRATEGIC: &str = "application/strategic-merge-patch+json";
pub(crate) const JSON_PATCH: &str = "application/json-patch+json";
pub(crate) const APPLY: &str = "application/apply-patch+yaml";

/// The label by which a situation finds its cluster-scoped objects.
pub(crate) const LABEL: &str = "situation";

#[derive(Clone, Debug)]
pub(crate) struct Request {
    pub(crate) method: &'static str,
    pub(crate) path: String,
    pub(crate) content_type: &'static str,
    pub(crate) body: String,
}

impl Request {
    pub(crate) fn get(path: String) -> Request {
        Request { method: "GET", path, content_type: JSON, body: String::new() }
    }
}

/// One of the objects that a label selector matches, counted in the order of their normalised forms.
#[derive(Clone, Debug)]
pub(crate) struct Pick {
    pub(crate) kind: Kind,
    pub(crate) selector: String,
    pub(crate) index: usize,
}

/// A field that must have a value. `Null` waits until the field or the object is gone.
#[derive(Clone, Debug)]
pub(crate) struct Condition {
    pub(crate) path: String,
    pub(crate) pointer: &'static str,
    pub(crate) value: Value,
}

#[derive(Clone, Debug)]
pub(crate) enum Step {
    Send {
        label: String,
        request: Request,
        pick: Option<Pick>,
    },
    /// Waits for rest, again and again until the conditions hold, and observes.
    Rest(Vec<Condition>),
}

/// How much of an object is recorded.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) enum Detail {
    /// What controllers decide: pod specs and templates are cut down.
    Behavior,
    /// Every stored field, also of the objects in responses.
    Fields,
    /// As `Fields`, and who manages them.
    Managers,
}

#[derive(Clone, Debug)]
pub(crate) struct Situation {
    /// `generator:seed`
    pub(crate) name: String,
    pub(crate) namespace: String,
    pub(crate) observed: &'static [Kind],
    pub(crate) detail: Detail,
    pub(crate) steps: Vec<Step>,
    next_pick: Option<Pick>,
}

impl Situation {
    /// Starts with a namespace, and a rest in which it gets its service account.
    pub(crate) fn new(
        generator: &str,
        seed: u32,
        observed: &'static [Kind],
        detail: Detail,
    ) -> Self {
        let (name, namespace) = (format!("{generator}:{seed}"), format!("{generator}-{seed}"));
        let mut situation =
            Situation { name, namespace, observed, detail, steps: Vec::new(), next_pick: None };
        situation.create(kinds::NAMESPACE, "$NS", json!({}));
        situation.rest_until(kinds::SERVICE_ACCOUNT, "default", "/metadata/name", json!("default"));
        situation
    }

    /// A checksum (FNV-1a) of the steps, by which a record of an older generator is recognised.
    pub(crate) fn digest(&self) -> String {
        let add = |hash: u32, byte: u8| (hash ^ u32::from(byte)).wrapping_mul(0x0100_0193);
        format!("{:08x}", self.listing().bytes().fold(0x811c_9dc5, add))
    }

    /// The steps, one on a line.
    pub(crate) fn listing(&self) -> String {
        let line = |step: &Step| match step {
            Step::Send { request: Request { method, path, content_type, body }, pick, .. } => {
                let pick = pick.iter().map(|Pick { kind, selector, index }| {
                    format!("with {} {index} of {selector:?}: ", kind.name)
                });
                format!("{}{method} {path} {content_type} {body}\n", pick.collect::<String>())
            }
            Step::Rest(conditions) => {
                let until = conditions.iter().map(|Condition { path, pointer, value }| {
                    format!(" until {path} has {pointer} = {value}")
                });
                format!("rest{}\n", until.collect::<String>())
            }
        };
        self.steps.iter().map(line).collect()
    }

    /// Gives the next request its `$NAME` and `$UID`.
    pub(crate) fn pick(&mut self, kind: Kind, selector: &str, index: usize) -> &mut Self {
        self.next_pick = Some(Pick { kind, selector: selector.to_owned(), index });
        self
    }

    pub(crate) fn send(&mut self, method: &'static str, kind: Kind, name: &str, body: Value) {
        self.push(method, (kind, name), JSON, &body);
    }

    /// `name` may end with a query, as in `web?dryRun=All`.
    pub(crate) fn create(&mut self, kind: Kind, name: &str, body: Value) {
        let (own, query) = name.split_at(name.find('?').unwrap_or(name.len()));
        self.push("POST", (kind, query), JSON, &object(kind, own, body));
        if let Some(Step::Send { label, .. }) = self.steps.last_mut() {
            *label = format!("POST {}/{name}", kind.name);
        }
    }

    pub(crate) fn patch(
        &mut self,
        content_type: &'static str,
        kind: Kind,
        name: &str,
        body: Value,
    ) {
        self.push("PATCH", (kind, name), content_type, &body);
    }

    pub(crate) fn merge(&mut self, kind: Kind, name: &str, body: Value) {
        self.patch(MERGE, kind, name, body);
    }

    pub(crate) fn delete(&mut self, kind: Kind, name: &str) {
        self.send("DELETE", kind, name, Value::Null);
    }

    pub(crate) fn delete_with(&mut self, kind: Kind, name: &str, policy: &str) {
        self.delete(kind, &format!("{name}?propagationPolicy={policy}"));
    }

    pub(crate) fn rest(&mut self) {
        if !matches!(self.steps.last(), Some(Step::Rest(_))) {
            self.steps.push(Step::Rest(Vec::new()));
        }
    }

    /// For what a timer brings about, such as a retry. Calls in a row add conditions to one rest.
    pub(crate) fn rest_until(
        &mut self,
        kind: Kind,
        name: &str,
        pointer: &'static str,
        value: Value,
    ) {
        self.rest();
        if let Some(Step::Rest(conditions)) = self.steps.last_mut() {
            conditions.push(Condition { path: kind.path(name), pointer, value });
        }
    }

    fn push(
        &mut self,
        method: &'static str,
        target: (Kind, &str),
        content_type: &'static str,
        body: &Value,
    ) {
        let (kind, name) = target;
        let body = if body.is_null() { String::new() } else { body.to_string() };
        let request = Request { method, path: kind.path(name), content_type, body };
        let label = format!("{method} {}/{name}", kind.name);
        self.steps.push(Step::Send { label, request, pick: self.next_pick.take() });
    }
}

/// Completes `body` with its kind and name.
pub(crate) fn object(kind: Kind, name: &str, mut body: Value) -> Value {
    body["apiVersion"] = json!(kind.api_version);
    body["kind"] = json!(kind.name);
    body["metadata"]["name"] = json!(name);
    if !kind.is_namespaced {
        body["metadata"]["labels"][LABEL] = json!("$NS");
    }
    body
}
