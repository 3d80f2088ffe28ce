//! Caveats for admission that could reject an object: webhooks without a configured response, and
//! policies that use functions that are not simulated.

use serde_json::Value;

use super::object_index::Objects;
use super::{Caveat, Turn};
use crate::api::cel::Expression;
use crate::api::{Kind, LabelSelector, Labels, Object};
use crate::scenario::manifest::judges;

/// Objects of the manifests that a webhook or a policy of the manifests could refuse.
///
/// Source: kubernetes/apiserver:pkg/admission/plugin/webhook/predicates/rules/rules.go.
pub(super) fn vetoes(objects: &Objects<'_>) -> Vec<Caveat> {
    let mut doubts = Vec::new();
    for (number, judge) in objects.iter().enumerate() {
        let json = || judge.to_json();
        let mut doubt = |(rules, from): (&Value, &Value), field: &str, turn: Turn| {
            // What was there before it is not asked again; pods come later.
            let is_asked = |(place, it): &(usize, &&Object)| {
                (*place > number && judges(rules, it.kind())
                    || it.pod_spec().is_some() && judges(rules, Kind::Pod))
                    && is_chosen(from, it, objects)
            };
            let asked = objects.iter().enumerate().filter(is_asked);
            doubts.extend(asked.map(|(_, it)| Caveat::new(it, field, turn)));
        };
        let field = format!("{}/{}", judge.kind().name(), judge.meta().name);
        if matches!(
            judge.kind(),
            Kind::MutatingWebhookConfiguration | Kind::ValidatingWebhookConfiguration
        ) {
            let json = json();
            for webhook in json["webhooks"].as_array().into_iter().flatten() {
                doubt((&webhook["rules"], webhook), &field, Turn::Answers);
                // A scenario says what the webhook answers, not whether it is asked at all.
                let mut lacks = Vec::new();
                expressions(&webhook["matchConditions"], &mut lacks);
                if !lacks.is_empty() {
                    let field = beyond_field(&field, &mut lacks);
                    doubt((&webhook["rules"], webhook), &field, Turn::Vetoes);
                }
            }
        } else if let Some((policy, mut lacks)) = beyond(judge, objects) {
            let constraints = &policy["spec"]["matchConstraints"];
            let field = beyond_field(&field, &mut lacks);
            doubt((&constraints["resourceRules"], constraints), &field, Turn::Vetoes);
        }
    }
    doubts
}

/// The policy of a binding, if it needs functions that are not simulated, and these.
fn beyond(binding: &Object, objects: &Objects<'_>) -> Option<(Value, Vec<String>)> {
    let kind = if binding.kind() == Kind::ValidatingAdmissionPolicyBinding {
        Kind::ValidatingAdmissionPolicy
    } else if binding.kind() == Kind::MutatingAdmissionPolicyBinding {
        Kind::MutatingAdmissionPolicy
    } else {
        return None;
    };
    let spec = &binding.to_json()["spec"];
    let mut actions = spec["validationActions"].as_array().into_iter().flatten();
    if kind == Kind::ValidatingAdmissionPolicy && !actions.any(|own| own == "Deny") {
        return None;
    }
    let named = spec["policyName"].as_str().unwrap_or_default();
    let policy = objects.iter().find(|it| it.kind() == kind && it.meta().name == named)?.to_json();
    let mut lacks = Vec::new();
    expressions(&policy["spec"], &mut lacks);
    if !finds_params(&policy["spec"]["paramKind"], objects) {
        lacks.push("paramKind".to_owned());
    }
    (!lacks.is_empty()).then_some((policy, lacks))
}

/// A judge with what it needs and is not simulated.
fn beyond_field(judge: &str, lacks: &mut Vec<String>) -> String {
    lacks.sort();
    lacks.dedup();
    format!("{judge} ({})", lacks.join(", "))
}

/// Whether the API server finds the parameters of a policy: where objects of a custom kind lie is
/// guessed from its name.
fn finds_params(wanted: &Value, objects: &Objects<'_>) -> bool {
    let text = |field: &str| wanted[field].as_str().unwrap_or_default();
    let kind = Kind::in_version(text("apiVersion"), text("kind"));
    if wanted.is_null() || !matches!(kind, Kind::Custom(_)) {
        return true;
    }
    let defined = objects.iter().find_map(|own| {
        let Object::Stored(own) = own else { return None };
        own.definition().filter(|it| it.is_of(kind)).map(|it| it.kind())
    });
    defined.is_some_and(|own| own.is_namespaced() && own.plural() == kind.plural())
}

/// What the expressions below a value need that is not simulated. Those of messages refuse nothing.
fn expressions(value: &Value, lacks: &mut Vec<String>) {
    if let Some(text) = value.get("expression").and_then(Value::as_str)
        && let Ok(expression) = Expression::read(text)
    {
        lacks.extend(expression.lacks());
    }
    value.as_array().into_iter().flatten().for_each(|own| expressions(own, lacks));
    value.as_object().into_iter().flatten().for_each(|(_, own)| expressions(own, lacks));
}

/// Whether the selectors of a webhook or policy choose an object.
fn is_chosen(from: &Value, object: &Object, objects: &Objects<'_>) -> bool {
    let selector = |field: &str| -> LabelSelector {
        serde_json::from_value(from[field].clone()).unwrap_or_default()
    };
    let name = &object.meta().namespace;
    let written = objects.named(Kind::Namespace, ("", name));
    let labels = written.map(|it| it.meta().labels.clone()).unwrap_or_default();
    let labels: Labels = labels.with("kubernetes.io/metadata.name", name.clone());
    let own = object.template().map_or(&object.meta().labels, |template| &template.metadata.labels);
    selector("namespaceSelector").matches(&labels) && selector("objectSelector").matches(own)
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn nobody_is_asked_about_judges() {
        let all = json!([{"apiGroups": ["*"], "apiVersions": ["*"], "resources": ["*"], "operations": ["CREATE"]}]);
        let webhooks =
            json!({"metadata": {"name": "a"}, "webhooks": [{"name": "a.b.c", "rules": all}]});
        let object = |kind: Kind, json: &Value| Object::from_json(kind, json.clone()).expect("one");
        let named = json!({"metadata": {"name": "b", "namespace": "default"}});
        let objects = [
            object(Kind::MutatingWebhookConfiguration, &webhooks),
            object(Kind::ValidatingWebhookConfiguration, &json!({"metadata": {"name": "b"}})),
            object(Kind::ConfigMap, &named),
        ];
        let doubts = vetoes(&Objects::of(objects.iter().collect()));
        let about: Vec<&str> = doubts.iter().map(|own| own.object.as_str()).collect();
        assert_eq!(about, ["ConfigMap/default/b"]);
    }
}
