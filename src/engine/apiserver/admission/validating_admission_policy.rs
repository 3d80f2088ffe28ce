//! `ValidatingAdmissionPolicy`: validates objects with CEL expressions.
//!
//! Simplified: a policy's own `auditAnnotations` are not worked out.
//! Source: kubernetes/apiserver:pkg/admission/plugin/policy/validating/dispatcher.go.

use serde_json::json;

use crate::api::Object;
use crate::wire::api::{Status, StatusReason};
use crate::wire::observer_notes::Notice;

use super::super::status_errors::forbidden;
use super::registrations::{Binding, Input, Policy, is_exempt};
use super::{Attributes, Plugin, Stop};

/// The annotation in the audit trail that lists what is not true, for bindings with `Audit`.
const VALIDATION_FAILURE: &str = "validation.policy.admission.k8s.io/validation_failure";

/// The plugin.
pub(super) struct ValidatingAdmissionPolicy;

/// Something that is not true of a write.
struct Objection<'a> {
    policy: &'a Policy,
    binding: &'a Binding,
    /// Which of the policy's validations it is.
    place: usize,
    reason: StatusReason,
    why: String,
    /// The binding does not work: whatever follows from an objection, this one refuses.
    is_broken: bool,
}

impl Plugin for ValidatingAdmissionPolicy {
    /// Errors: `Invalid`, or what the policy says, for the first thing that is not true.
    fn validate(&self, call: &Attributes<'_>, object: Option<&Object>) -> Result<(), Stop> {
        let mut refusal = None;
        each_objection(call, object, &mut |own| {
            if refusal.is_none() && (own.is_broken || own.binding.does("Deny")) {
                refusal = Some(own.refusal(call));
            }
        })?;
        refusal.map_or(Ok(()), |status| Err(status.into()))
    }

    fn remarks(&self, call: &Attributes<'_>, object: Option<&Object>) -> Vec<String> {
        let mut remarks = Vec::new();
        let told = each_objection(call, object, &mut |own| {
            if own.binding.does("Warn") || own.binding.does("Audit") {
                remarks.push(own.warning());
            }
        });
        if told.is_ok() { remarks } else { Vec::new() }
    }

    fn notices(&self, call: &Attributes<'_>, object: Option<&Object>) -> Vec<Notice> {
        let (mut notices, mut failures) = (Vec::new(), Vec::new());
        let told = each_objection(call, object, &mut |own| {
            if own.binding.does("Warn") {
                notices.push(Notice::Warning(own.warning().into()));
            }
            if own.binding.does("Audit") && !own.is_broken {
                failures.push(own.failure());
            }
        });
        if !failures.is_empty() {
            let all = arcstr::format!("[{}]", failures.join(","));
            notices.push(Notice::Audit(VALIDATION_FAILURE, all));
        }
        if told.is_ok() { notices } else { Vec::new() }
    }
}

impl Objection<'_> {
    fn refusal(&self, call: &Attributes<'_>) -> Status {
        let why = format!(
            "ValidatingAdmissionPolicy '{}' with binding '{}' denied request: {}",
            self.policy.name, self.binding.name, self.why
        );
        Status { reason: self.reason, ..forbidden(call.kind, &call.key.name, &why) }
    }

    /// Its part of the annotation, with the fields in upstream's order.
    fn failure(&self) -> String {
        format!(
            r#"{{"message":{},"policy":{},"binding":{},"expressionIndex":{},"validationActions":{}}}"#,
            json!(self.why),
            json!(self.policy.name),
            json!(self.binding.name),
            self.place,
            json!(self.binding.actions),
        )
    }

    fn warning(&self) -> String {
        format!(
            "Validation failed for ValidatingAdmissionPolicy '{}' with binding '{}': {}",
            self.policy.name, self.binding.name, self.why
        )
    }
}

/// Calls `hear` with everything that is not true of a write, policy by policy.
///
/// Errors: an object has to be looked up first.
fn each_objection(
    call: &Attributes<'_>,
    object: Option<&Object>,
    hear: &mut impl FnMut(Objection<'_>),
) -> Result<(), Stop> {
    let policies = &call.known.registrations.validating_policies;
    if policies.is_empty() || is_exempt(call.kind) {
        return Ok(());
    }
    let mut input = None;
    for policy in policies.iter().filter(|own| !own.bindings.is_empty() && !own.is_beyond()) {
        if !policy.constraints.match_write(call, object)? {
            continue;
        }
        for binding in &policy.bindings {
            if !binding.match_write(call, object)? {
                continue;
            }
            let objection = |(place, reason, why), is_broken| Objection {
                policy,
                binding,
                place,
                reason,
                why,
                is_broken,
            };
            let params = match policy.params(call, binding)? {
                Ok(params) => params,
                Err(_) if policy.ignores_failures => continue,
                Err(why) => {
                    let why = format!("failed to configure binding: {why}");
                    hear(objection((0, StatusReason::Invalid, why), true));
                    continue;
                }
            };
            let known = match input.take() {
                Some(known) => known,
                None => Input::of(call, object)?,
            };
            for params in &params {
                let found = policy.objections(&known.with(params, &policy.variables));
                found.into_iter().for_each(|own| hear(objection(own, false)));
            }
            input = Some(known);
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use crate::api::{Kind, ObjectKey};

    use super::super::registrations::Registrations;
    use super::super::tests::creating;
    use super::super::{Beside, Known};
    use super::*;

    /// What a policy with one binding says of a Deployment with seven replicas.
    fn said(spec: Value, actions: &[&str]) -> (u16, String, Vec<String>) {
        let read = |kind: Kind, json: Value| Object::from_json(kind, json).expect("an object");
        let policy = json!({"metadata": {"name": "limit"}, "spec": spec});
        let binding = json!({"metadata": {"name": "here"},
            "spec": {"policyName": "limit", "validationActions": actions}});
        let registrations = Registrations::of_objects(&[
            read(Kind::ValidatingAdmissionPolicy, policy),
            read(Kind::ValidatingAdmissionPolicyBinding, binding),
        ]);
        let web =
            json!({"metadata": {"name": "web", "namespace": "shop"}, "spec": {"replicas": 7}});
        let web = read(Kind::Deployment, web);
        let shop = json!({"metadata": {"name": "shop", "labels": {"env": "test"}}});
        let mut beside = Beside::default();
        let shop = read(Kind::Namespace, shop);
        beside.has_read(Kind::Namespace, ObjectKey::new("", "shop"), Some(shop));
        creating(Kind::Deployment, |call| {
            let known = Known { registrations: &registrations, beside: &beside, ..call.known };
            let call = Attributes { known, ..call };
            let remarks = ValidatingAdmissionPolicy.remarks(&call, Some(&web));
            match ValidatingAdmissionPolicy.validate(&call, Some(&web)) {
                Ok(()) => (201, String::new(), remarks),
                Err(Stop::Refused(status)) => {
                    (status.reason.code(), status.message.to_string(), remarks)
                }
                Err(other) => panic!("{other:?}"),
            }
        })
    }

    fn spec(validation: Value) -> Value {
        json!({"validations": [validation], "matchConstraints": {"resourceRules": [
            {"operations": ["CREATE"], "apiGroups": ["apps"], "apiVersions": ["v1"], "resources": ["deployments"]}]}})
    }

    #[test]
    fn what_is_not_true_is_refused_in_upstreams_words() {
        let rule = json!({"expression": "object.spec.replicas <= 5"});
        let (code, why, _) = said(spec(rule.clone()), &["Deny"]);
        assert_eq!(code, 422);
        assert_eq!(
            why,
            "deployments.apps \"web\" is forbidden: ValidatingAdmissionPolicy 'limit' with binding 'here' \
             denied request: failed expression: object.spec.replicas <= 5"
        );
        let rule = json!({"expression": "object.spec.replicas <= 5", "reason": "Forbidden",
            "messageExpression": "string(object.spec.replicas) + ' are too many'"});
        let (code, why, _) = said(spec(rule), &["Deny"]);
        assert!(code == 403 && why.ends_with("denied request: 7 are too many"), "{why}");
        let rule = json!({"expression": "object.spec.size <= 5"});
        let (code, why, _) = said(spec(rule), &["Deny"]);
        let wanted = "expression 'object.spec.size <= 5' resulted in error: no such key: size";
        assert!(code == 422 && why.ends_with(wanted), "{why}");
    }

    #[test]
    fn only_who_is_meant_is_judged() {
        let rule = || spec(json!({"expression": "false", "message": "never"}));
        let (code, _, remarks) = said(rule(), &["Warn"]);
        assert_eq!((code, remarks.len()), (201, 1));
        for (field, value, wanted) in [
            (
                "matchConditions",
                json!([{"name": "a", "expression": "request.operation != 'CREATE'"}]),
                201,
            ),
            (
                "matchConditions",
                json!([{"name": "a", "expression": "namespaceObject.metadata.labels.env == 'test'"}]),
                422,
            ),
            ("variables", json!([{"name": "a", "expression": r"'a'.matches('^\\pL$')"}]), 201),
        ] {
            let mut own = rule();
            own[field] = value;
            assert_eq!(said(own, &["Deny"]).0, wanted, "{field}");
        }
        let mut own = rule();
        own["matchConstraints"]["namespaceSelector"] = json!({"matchLabels": {"env": "live"}});
        assert_eq!(said(own, &["Deny"]).0, 201);
    }

    #[test]
    fn expressions_have_a_limit_each_and_together() {
        let dear = json!({"expression": "lists.range(720).distinct().size() > 0"});
        let (code, why, _) = said(spec(dear.clone()), &["Deny"]);
        let wanted = "resulted in error: operation cancelled: actual cost limit exceeded";
        assert!(code == 422 && why.ends_with(wanted), "{why}");
        let mut own = spec(dear.clone());
        own["validations"] = vec![dear.clone(); 10].into();
        let (_, why, _) = said(own, &["Deny"]);
        let wanted = "denied request: validation failed due to running out of cost budget, no further \
                      validation rules will be run";
        assert!(why.ends_with(wanted), "{why}");
        // A variable that nobody names costs nothing.
        let mut own = spec(json!({"expression": "variables.b && !variables.c"}));
        own["variables"] = json!([
            {"name": "a", "expression": dear["expression"]},
            {"name": "b", "expression": "true"},
            {"name": "c", "expression": "!variables.b"}]);
        assert_eq!(said(own, &["Deny"]).0, 201);
    }
}
