//! The variables available to the CEL expressions of policies and webhooks.

use std::cell::{Cell, OnceCell};

use serde_json::{Value as Json, json};

use crate::api::cel::{
    AuthorizerCheck, AuthorizerDecision, Expression, OpaqueValue, Value, Variables,
};
use crate::api::{Kind, Namespace, Object, ObjectKey, Str};

use super::super::{Attributes, Operation, Stop};

/// One write, as expressions see it.
#[derive(Clone)]
pub(in super::super) struct Input<'c> {
    call: Attributes<'c>,
    object: Value,
    old: Value,
    request: Value,
    namespace: Value,
}

/// The same with a policy's parameters and variables.
pub(in super::super) struct Seen<'a> {
    input: &'a Input<'a>,
    params: &'a Value,
    variables: &'a [(Str, Expression)],
    /// What each variable comes to, as soon as somebody names it.
    found: Vec<OnceCell<Result<Value, String>>>,
    /// What that has cost and nobody has paid for yet.
    owed: Cell<u64>,
}

/// What a variable can name: those that stand before it.
struct Before<'a>(&'a Seen<'a>, usize);

impl<'c> Input<'c> {
    /// Errors: the namespace has to be looked up first.
    pub(in super::super) fn of(
        call: &Attributes<'c>,
        object: Option<&Object>,
    ) -> Result<Input<'c>, Stop> {
        let namespace = if call.kind.is_namespaced() {
            let key = ObjectKey { namespace: Str::new(), name: call.key.namespace.clone() };
            call.find::<Namespace>(key)?.map(|own| Object::Namespace(own).to_json())
        } else {
            None
        };
        let value = |own: Option<&Object>| own.map_or(Value::Null, |own| shown(call, own));
        Ok(Input {
            call: *call,
            object: value(object),
            old: value(call.old),
            request: request(call),
            namespace: namespace.as_ref().map_or(Value::Null, Value::from),
        })
    }

    /// The same with parameters and variables; each variable is worked out once, when it is needed.
    pub(in super::super) fn with<'a>(
        &'a self,
        params: &'a Value,
        variables: &'a [(Str, Expression)],
    ) -> Seen<'a> {
        let found = variables.iter().map(|_| OnceCell::new()).collect();
        Seen { input: self, params, variables, found, owed: Cell::new(0) }
    }
}

impl Seen<'_> {
    /// What variables have cost since somebody asked last.
    ///
    /// Source: kubernetes/apiserver:pkg/admission/plugin/cel/composition.go `GetAndResetCost`.
    pub(super) fn settle(&self) -> u64 {
        self.owed.take()
    }

    /// One of the first `count` variables.
    fn variable(&self, name: &str, count: usize) -> Option<Result<Value, String>> {
        let place = self.variables[..count].iter().position(|(own, _)| own == name)?;
        let worked_out = self.found[place].get_or_init(|| {
            let (found, cost) = self.variables[place].1.count(&Before(self, place));
            self.owed.set(self.owed.get().saturating_add(cost));
            found.map_err(|why| format!("composited variable {name:?} fails to evaluate: {why}"))
        });
        Some(worked_out.clone())
    }

    /// What can be named while the first `count` variables are known.
    fn named(&self, name: &str, count: usize) -> Option<Result<Value, String>> {
        let found = match name {
            "object" => &self.input.object,
            "oldObject" => &self.input.old,
            "request" => &self.input.request,
            "namespaceObject" => &self.input.namespace,
            "params" => self.params,
            "authorizer" => return Some(Ok(OpaqueValue::Check(AuthorizerCheck::default()).into())),
            "authorizer.requestResource" => {
                let Attributes { kind, key, subresource, .. } = self.input.call;
                let check = AuthorizerCheck {
                    group: kind.group().to_owned(),
                    resource: kind.plural().to_owned(),
                    subresource: subresource.to_owned(),
                    namespace: key.namespace.to_string(),
                    name: key.name.to_string(),
                    ..AuthorizerCheck::default()
                };
                return Some(Ok(OpaqueValue::Check(check).into()));
            }
            _ => return self.variable(name.strip_prefix("variables.")?, count),
        };
        Some(Ok(found.clone()))
    }
}

/// An object in the version of the request; a scale has a form of its own.
fn shown(call: &Attributes<'_>, object: &Object) -> Value {
    if call.subresource != "scale" {
        let mut json = object.to_json();
        complete(&mut json);
        if object.kind() == Kind::Pod {
            // A default of pods, not of their templates. Source: `SetDefaults_Pod`.
            if let Some(spec) = json["spec"].as_object_mut() {
                spec.entry("enableServiceLinks").or_insert(json!(true));
            }
            mount_token(&mut json["spec"]);
        }
        return Value::from(&json);
    }
    let meta = object.meta();
    Value::from(&json!({
        "apiVersion": "autoscaling/v1", "kind": "Scale",
        "metadata": {"name": meta.name.as_str(), "namespace": meta.namespace.as_str()},
        "spec": {"replicas": object.replicas().unwrap_or(0)},
    }))
}

/// Adds what the server fills in for pods and Prova does not keep: `has(spec.securityContext.runAsUser)`
/// is false where nobody wrote a `securityContext`, and no failure.
///
/// Source: kubernetes/kubernetes:pkg/apis/core/v1/defaults.go `SetDefaults_PodSpec` `SetDefaults_Container`;
/// a structure that is not behind a pointer is always there (kubernetes/apimachinery:pkg/runtime/converter.go).
fn complete(json: &mut Json) {
    let Some(fields) = json.as_object_mut() else { return };
    if fields.get("containers").is_some_and(Json::is_array) {
        for (name, value) in [
            ("restartPolicy", json!("Always")),
            ("terminationGracePeriodSeconds", json!(30)),
            ("dnsPolicy", json!("ClusterFirst")),
            ("securityContext", json!({})),
            ("schedulerName", json!("default-scheduler")),
        ] {
            fields.entry(name).or_insert(value);
        }
        for name in ["containers", "initContainers"] {
            let all = fields.get_mut(name).and_then(Json::as_array_mut);
            for own in all.into_iter().flatten().filter_map(Json::as_object_mut) {
                own.entry("resources").or_insert_with(|| json!({}));
                own.entry("terminationMessagePath").or_insert(json!("/dev/termination-log"));
                own.entry("terminationMessagePolicy").or_insert(json!("File"));
            }
        }
    }
    for name in ["spec", "template", "jobTemplate"] {
        fields.get_mut(name).into_iter().for_each(complete);
    }
}

/// By now each pod has a volume with the token of its account: `spec.volumes.all(…)` finds a list.
///
/// Simplified: it is shown where a pod has no other volume, and its name does not end with five letters.
/// Source: kubernetes/kubernetes:plugin/pkg/admission/serviceaccount/admission.go `mountServiceAccountToken`.
fn mount_token(spec: &mut Json) {
    const NAME: &str = "kube-api-access";
    let Some(fields) = spec.as_object_mut() else { return };
    if fields.get("automountServiceAccountToken") == Some(&Json::Bool(false)) {
        return;
    }
    fields.entry("volumes").or_insert_with(|| json!([{"name": NAME, "projected": {}}]));
    for name in ["containers", "initContainers"] {
        let all = fields.get_mut(name).and_then(Json::as_array_mut);
        for own in all.into_iter().flatten().filter_map(Json::as_object_mut) {
            let path = "/var/run/secrets/kubernetes.io/serviceaccount";
            let mount = json!([{"name": NAME, "readOnly": true, "mountPath": path}]);
            own.entry("volumeMounts").or_insert(mount);
        }
    }
}

/// Source: kubernetes/apiserver:pkg/admission/plugin/cel/condition.go `CreateAdmissionRequest`.
fn request(call: &Attributes<'_>) -> Value {
    let Attributes { kind, key, subresource, .. } = *call;
    let version = kind.api_version().rsplit('/').next().unwrap_or_default();
    let who = call.who.map(super::super::super::authenticate::Identity::caller);
    let mut groups: Vec<&str> =
        who.iter().flat_map(|who| who.groups.iter().map(Str::as_str)).collect();
    // Those of components are left out where nobody asks for them.
    if groups.is_empty() {
        let is_node = call.who.is_some_and(|who| who.node().is_some());
        groups.extend(is_node.then_some("system:nodes"));
        groups.push("system:authenticated");
    }
    // Simplified: a namespace is its own namespace upstream, too.
    let namespace = if kind == Kind::Namespace { &key.name } else { &key.namespace };
    // Simplified: nobody asks by an older version of the kind, so both descriptions are the same.
    let asked_kind = json!({"group": kind.group(), "version": version, "kind": kind.name()});
    let resource = json!({"group": kind.group(), "version": version, "resource": kind.plural()});
    let options = match call.operation {
        Operation::Create => "CreateOptions",
        Operation::Update => "UpdateOptions",
        Operation::Delete => "DeleteOptions",
    };
    Value::from(&json!({
        "kind": asked_kind,
        "resource": resource,
        "subResource": subresource,
        "requestKind": asked_kind,
        "requestResource": resource,
        "requestSubResource": subresource,
        "name": key.name.as_str(),
        "namespace": namespace.as_str(),
        "operation": call.operation.name(),
        "userInfo": {
            "username": who.map_or("system:apiserver", |who| who.name), "groups": groups,
            "uid": "", "extra": {},
        },
        "dryRun": false,
        "options": {"apiVersion": "meta.k8s.io/v1", "kind": options},
    }))
}

impl Variables for Seen<'_> {
    fn get(&self, name: &str) -> Option<Result<Value, String>> {
        self.named(name, self.variables.len())
    }

    fn decide(&self, check: &AuthorizerCheck, verb: &str) -> AuthorizerDecision {
        self.input.call.decide(check, verb)
    }
}

impl Variables for Before<'_> {
    fn get(&self, name: &str) -> Option<Result<Value, String>> {
        self.0.named(name, self.1)
    }

    fn decide(&self, check: &AuthorizerCheck, verb: &str) -> AuthorizerDecision {
        self.0.decide(check, verb)
    }
}
