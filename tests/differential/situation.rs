//! A test case ("situation"): the steps that the driver runs, and the builder methods that generators use.
//!
//! In paths and bodies, `$NS` is the test case's namespace, and `$NAME` and `$UID` refer to the object that
//! the step picked.

use serde_json::{Value, json};

use crate::kinds::{self, ResourceKind};

pub(crate) const JSON: &str = "application/json";
pub(crate) const MERGE: &str = "application/merge-patch+json";
pub(crate) const STRATEGIC: &str = "application/strategic-merge-patch+json";
pub(crate) const JSON_PATCH: &str = "application/json-patch+json";
pub(crate) const APPLY: &str = "application/apply-patch+yaml";

/// The label that identifies a test case's cluster-scoped objects.
pub(crate) const LABEL: &str = "situation";

#[derive(Clone, Debug)]
pub(crate) struct HttpRequest {
    pub(crate) method: &'static str,
    pub(crate) path: String,
    pub(crate) content_type: &'static str,
    pub(crate) body: String,
}

impl HttpRequest {
    pub(crate) fn get(path: String) -> HttpRequest {
        HttpRequest { method: "GET", path, content_type: JSON, body: String::new() }
    }
}

/// Selects one of the objects that match a label selector, by index in the order of their normalised forms.
#[derive(Clone, Debug)]
pub(crate) struct ObjectPick {
    pub(crate) kind: ResourceKind,
    pub(crate) selector: String,
    pub(crate) index: usize,
}

/// A field that must have a value. `Null` waits until the field or the object is gone.
#[derive(Clone, Debug)]
pub(crate) struct WaitCondition {
    pub(crate) path: String,
    pub(crate) pointer: &'static str,
    pub(crate) value: Value,
}

#[derive(Clone, Debug)]
pub(crate) enum TestStep {
    Send {
        label: String,
        request: HttpRequest,
        pick: Option<ObjectPick>,
    },
    /// Waits until the cluster has settled and the conditions hold, then records the state.
    Settle(Vec<WaitCondition>),
}

/// How much of an object is recorded.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) enum RecordDetailLevel {
    /// Only fields set by controllers: pod specs and templates are abridged.
    Behavior,
    /// Records every stored field, including the fields of objects in responses.
    Fields,
    /// Like `Fields`, plus the field managers.
    Managers,
}

#[derive(Clone, Debug)]
pub(crate) struct TestCase {
    /// The test case name, in the form `generator:seed`.
    pub(crate) name: String,
    pub(crate) namespace: String,
    pub(crate) observed: &'static [ResourceKind],
    pub(crate) detail: RecordDetailLevel,
    pub(crate) steps: Vec<TestStep>,
    next_pick: Option<ObjectPick>,
}

impl TestCase {
    /// The first steps create a namespace and wait for its service account.
    pub(crate) fn new(
        generator: &str,
        seed: u32,
        observed: &'static [ResourceKind],
        detail: RecordDetailLevel,
    ) -> Self {
        let (name, namespace) = (format!("{generator}:{seed}"), format!("{generator}-{seed}"));
        let mut situation =
            TestCase { name, namespace, observed, detail, steps: Vec::new(), next_pick: None };
        situation.create(kinds::NAMESPACE, "$NS", json!({}));
        situation.wait_until(kinds::SERVICE_ACCOUNT, "default", "/metadata/name", json!("default"));
        situation
    }

    /// A checksum (FNV-1a) of the steps, used to detect records from an older generator.
    pub(crate) fn digest(&self) -> String {
        let add = |hash: u32, byte: u8| (hash ^ u32::from(byte)).wrapping_mul(0x0100_0193);
        format!("{:08x}", self.format_steps().bytes().fold(0x811c_9dc5, add))
    }

    pub(crate) fn format_steps(&self) -> String {
        let line = |step: &TestStep| match step {
            TestStep::Send {
                request: HttpRequest { method, path, content_type, body },
                pick,
                ..
            } => {
                let pick = pick.iter().map(|ObjectPick { kind, selector, index }| {
                    format!("with {} {index} of {selector:?}: ", kind.name)
                });
                format!("{}{method} {path} {content_type} {body}\n", pick.collect::<String>())
            }
            TestStep::Settle(conditions) => {
                let until = conditions.iter().map(|WaitCondition { path, pointer, value }| {
                    format!(" until {path} has {pointer} = {value}")
                });
                format!("rest{}\n", until.collect::<String>())
            }
        };
        self.steps.iter().map(line).collect()
    }

    /// Selects the object that supplies `$NAME` and `$UID` for the next request.
    pub(crate) fn pick(&mut self, kind: ResourceKind, selector: &str, index: usize) -> &mut Self {
        self.next_pick = Some(ObjectPick { kind, selector: selector.to_owned(), index });
        self
    }

    pub(crate) fn send(
        &mut self,
        method: &'static str,
        kind: ResourceKind,
        name: &str,
        body: Value,
    ) {
        self.push_request_step(method, (kind, name), JSON, &body);
    }

    /// `name` may end with a query, as in `web?dryRun=All`.
    pub(crate) fn create(&mut self, kind: ResourceKind, name: &str, body: Value) {
        let (base_name, query) = name.split_at(name.find('?').unwrap_or(name.len()));
        self.push_request_step(
            "POST",
            (kind, query),
            JSON,
            &with_kind_and_name(kind, base_name, body),
        );
        if let Some(TestStep::Send { label, .. }) = self.steps.last_mut() {
            *label = format!("POST {}/{name}", kind.name);
        }
    }

    pub(crate) fn patch(
        &mut self,
        content_type: &'static str,
        kind: ResourceKind,
        name: &str,
        body: Value,
    ) {
        self.push_request_step("PATCH", (kind, name), content_type, &body);
    }

    pub(crate) fn add_merge_patch_step(&mut self, kind: ResourceKind, name: &str, body: Value) {
        self.patch(MERGE, kind, name, body);
    }

    pub(crate) fn delete(&mut self, kind: ResourceKind, name: &str) {
        self.send("DELETE", kind, name, Value::Null);
    }

    pub(crate) fn delete_with_propagation(&mut self, kind: ResourceKind, name: &str, policy: &str) {
        self.delete(kind, &format!("{name}?propagationPolicy={policy}"));
    }

    pub(crate) fn settle(&mut self) {
        if !matches!(self.steps.last(), Some(TestStep::Settle(_))) {
            self.steps.push(TestStep::Settle(Vec::new()));
        }
    }

    /// Waits for a timer-driven change, such as a retry. Consecutive calls add conditions to the same step.
    pub(crate) fn wait_until(
        &mut self,
        kind: ResourceKind,
        name: &str,
        pointer: &'static str,
        value: Value,
    ) {
        self.settle();
        if let Some(TestStep::Settle(conditions)) = self.steps.last_mut() {
            conditions.push(WaitCondition { path: kind.path(name), pointer, value });
        }
    }

    fn push_request_step(
        &mut self,
        method: &'static str,
        target: (ResourceKind, &str),
        content_type: &'static str,
        body: &Value,
    ) {
        let (kind, name) = target;
        let body = if body.is_null() { String::new() } else { body.to_string() };
        let request = HttpRequest { method, path: kind.path(name), content_type, body };
        let label = format!("{method} {}/{name}", kind.name);
        self.steps.push(TestStep::Send { label, request, pick: self.next_pick.take() });
    }
}

/// Sets the API version, kind and name in `body`.
pub(crate) fn with_kind_and_name(kind: ResourceKind, name: &str, mut body: Value) -> Value {
    body["apiVersion"] = json!(kind.api_version);
    body["kind"] = json!(kind.name);
    body["metadata"]["name"] = json!(name);
    if !kind.is_namespaced {
        body["metadata"]["labels"][LABEL] = json!("$NS");
    }
    body
}
