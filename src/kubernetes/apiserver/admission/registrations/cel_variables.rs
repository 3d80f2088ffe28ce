//! The variables available to the CEL expressions of policies and webhooks.

use std::cell::{Cell, OnceCell};

use serde_json::{Value as Json, json};

use crate::api::cel::{
    AuthorizerCheck, AuthorizerDecision, Expression, OpaqueValue, Value, VariableResolver,
};
use crate::api::{Kind, Namespace, Object, ObjectKey, Str};

use super::super::{AdmissionStop, Attributes, Operation};

/// The admission request and its objects, converted to CEL values.
#[derive(Clone)]
pub(in super::super) struct AdmissionCelInput<'c> {
    call: Attributes<'c>,
    object: Value,
    old: Value,
    request: Value,
    namespace: Value,
}

/// The CEL evaluation context, which combines the admission request with a policy's parameters and variables.
pub(in super::super) struct PolicyActivation<'a> {
    input: &'a AdmissionCelInput<'a>,
    params: &'a Value,
    variables: &'a [(Str, Expression)],
    /// The lazily evaluated value of each variable.
    values: Vec<OnceCell<Result<Value, String>>>,
    /// The evaluation cost not yet charged to a budget.
    pending_cost: Cell<u64>,
}

/// The scope of a variable's expression, which includes only earlier variables.
struct VariableScope<'a>(&'a PolicyActivation<'a>, usize);

impl<'c> AdmissionCelInput<'c> {
    /// Errors: the namespace must be read from etcd first.
    pub(in super::super) fn new(
        call: &Attributes<'c>,
        object: Option<&Object>,
    ) -> Result<AdmissionCelInput<'c>, AdmissionStop> {
        let namespace = if call.kind.is_namespaced() {
            let key = ObjectKey { namespace: Str::new(), name: call.key.namespace.clone() };
            call.get_from_cache_or_etcd::<Namespace>(key)?
                .map(|namespace| Object::Namespace(namespace).to_json())
        } else {
            None
        };
        let value = |object: Option<&Object>| {
            object.map_or(Value::Null, |object| to_cel_value(call, object))
        };
        Ok(AdmissionCelInput {
            call: *call,
            object: value(object),
            old: value(call.old),
            request: admission_request(call),
            namespace: namespace.as_ref().map_or(Value::Null, Value::from),
        })
    }

    /// Binds parameters and variables. Each variable is evaluated once, on first use.
    pub(in super::super) fn bind_params_and_variables<'a>(
        &'a self,
        params: &'a Value,
        variables: &'a [(Str, Expression)],
    ) -> PolicyActivation<'a> {
        let values = variables.iter().map(|_| OnceCell::new()).collect();
        PolicyActivation { input: self, params, variables, values, pending_cost: Cell::new(0) }
    }
}

impl PolicyActivation<'_> {
    /// Returns and resets the accumulated cost of variable evaluation.
    ///
    /// Source: kubernetes/apiserver:pkg/admission/plugin/cel/composition.go `GetAndResetCost`.
    pub(super) fn take_cost(&self) -> u64 {
        self.pending_cost.take()
    }

    /// Evaluates `name` if it is among the first `count` variables.
    fn evaluate_variable(&self, name: &str, count: usize) -> Option<Result<Value, String>> {
        let index = self.variables[..count].iter().position(|(declared, _)| declared == name)?;
        let result = self.values[index].get_or_init(|| {
            let (value, cost) = self.variables[index].1.count(&VariableScope(self, index));
            self.pending_cost.set(self.pending_cost.get().saturating_add(cost));
            value
                .map_err(|error| format!("composited variable {name:?} fails to evaluate: {error}"))
        });
        Some(result.clone())
    }

    /// Resolves a built-in name or one of the first `count` variables.
    fn resolve(&self, name: &str, count: usize) -> Option<Result<Value, String>> {
        let value = match name {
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
            _ => return self.evaluate_variable(name.strip_prefix("variables.")?, count),
        };
        Some(Ok(value.clone()))
    }
}

/// Converts an object to a CEL value. Requests to the `scale` subresource get a `Scale` object.
fn to_cel_value(call: &Attributes<'_>, object: &Object) -> Value {
    if call.subresource != "scale" {
        let mut json = object.to_json();
        add_pod_defaults(&mut json);
        if object.kind() == Kind::Pod {
            // This default applies to pods but not to pod templates. Source: `SetDefaults_Pod`.
            if let Some(spec) = json["spec"].as_object_mut() {
                spec.entry("enableServiceLinks").or_insert(json!(true));
            }
            add_token_volume(&mut json["spec"]);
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

/// Adds the pod defaults that Prova does not store. For example, without a `securityContext`,
/// `has(spec.securityContext.runAsUser)` must be false and not an error.
///
/// Source: kubernetes/kubernetes:pkg/apis/core/v1/defaults.go `SetDefaults_PodSpec` `SetDefaults_Container`.
/// Non-pointer structs are always serialized (kubernetes/apimachinery:pkg/runtime/converter.go).
fn add_pod_defaults(json: &mut Json) {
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
            let containers = fields.get_mut(name).and_then(Json::as_array_mut);
            for container in containers.into_iter().flatten().filter_map(Json::as_object_mut) {
                container.entry("resources").or_insert_with(|| json!({}));
                container.entry("terminationMessagePath").or_insert(json!("/dev/termination-log"));
                container.entry("terminationMessagePolicy").or_insert(json!("File"));
            }
        }
    }
    for name in ["spec", "template", "jobTemplate"] {
        fields.get_mut(name).into_iter().for_each(add_pod_defaults);
    }
}

/// Adds the service account token volume, so that `spec.volumes.all(…)` finds a list.
///
/// Simplified: the token volume is added only if the pod has no other volume, and its name has no random
/// suffix.
/// Source: kubernetes/kubernetes:plugin/pkg/admission/serviceaccount/admission.go `mountServiceAccountToken`.
fn add_token_volume(spec: &mut Json) {
    const NAME: &str = "kube-api-access";
    let Some(fields) = spec.as_object_mut() else { return };
    if fields.get("automountServiceAccountToken") == Some(&Json::Bool(false)) {
        return;
    }
    fields.entry("volumes").or_insert_with(|| json!([{"name": NAME, "projected": {}}]));
    for name in ["containers", "initContainers"] {
        let containers = fields.get_mut(name).and_then(Json::as_array_mut);
        for container in containers.into_iter().flatten().filter_map(Json::as_object_mut) {
            let path = "/var/run/secrets/kubernetes.io/serviceaccount";
            let mount = json!([{"name": NAME, "readOnly": true, "mountPath": path}]);
            container.entry("volumeMounts").or_insert(mount);
        }
    }
}

/// Source: kubernetes/apiserver:pkg/admission/plugin/cel/condition.go `CreateAdmissionRequest`.
fn admission_request(call: &Attributes<'_>) -> Value {
    let Attributes { kind, key, subresource, .. } = *call;
    let version = kind.api_version().rsplit('/').next().unwrap_or_default();
    let user = call.user.map(super::super::super::auth::authenticate::UserIdentity::as_rbac_user);
    let mut groups: Vec<&str> =
        user.iter().flat_map(|user| user.groups.iter().map(Str::as_str)).collect();
    // Component identities omit their groups, so fill them in here.
    if groups.is_empty() {
        let is_node = call.user.is_some_and(|user| user.node_name().is_some());
        groups.extend(is_node.then_some("system:nodes"));
        groups.push("system:authenticated");
    }
    // Simplified: a Namespace's name is used as the request namespace, as upstream.
    let namespace = if kind == Kind::Namespace { &key.name } else { &key.namespace };
    // Simplified: requests never use an older API version, so `kind` equals `requestKind`.
    let request_kind = json!({"group": kind.group(), "version": version, "kind": kind.name()});
    let resource = json!({"group": kind.group(), "version": version, "resource": kind.plural()});
    let options = match call.operation {
        Operation::Create => "CreateOptions",
        Operation::Update => "UpdateOptions",
        Operation::Delete => "DeleteOptions",
    };
    Value::from(&json!({
        "kind": request_kind,
        "resource": resource,
        "subResource": subresource,
        "requestKind": request_kind,
        "requestResource": resource,
        "requestSubResource": subresource,
        "name": key.name.as_str(),
        "namespace": namespace.as_str(),
        "operation": call.operation.name(),
        "userInfo": {
            "username": user.map_or("system:apiserver", |user| user.name), "groups": groups,
            "uid": "", "extra": {},
        },
        "dryRun": false,
        "options": {"apiVersion": "meta.k8s.io/v1", "kind": options},
    }))
}

impl VariableResolver for PolicyActivation<'_> {
    fn get(&self, name: &str) -> Option<Result<Value, String>> {
        self.resolve(name, self.variables.len())
    }

    fn decide(&self, check: &AuthorizerCheck, verb: &str) -> AuthorizerDecision {
        self.input.call.check_access(check, verb)
    }
}

impl VariableResolver for VariableScope<'_> {
    fn get(&self, name: &str) -> Option<Result<Value, String>> {
        self.0.resolve(name, self.1)
    }

    fn decide(&self, check: &AuthorizerCheck, verb: &str) -> AuthorizerDecision {
        self.0.decide(check, verb)
    }
}
