//! Formats audit events as the real API server writes them to its audit log.
//!
//! Simplified: a component's patch is logged only if it has a well-known wire form. Entries have no source IP
//! or user agent.
//! Source: kubernetes/apiserver:pkg/apis/audit/v1/types.go.

use serde_json::{Map, Value, json};

use crate::api::Time;
use crate::kernel::SimTime;
use crate::wire::api::{ApiCall, Patch};
use crate::wire::audit_event::AuditEvent;

/// Formats one line of the audit log.
pub fn audit_event_to_json(at: SimTime, event: &AuditEvent) -> Value {
    let mut user = json!({"username": event.user.as_str()});
    if !event.groups.is_empty() {
        user["groups"] = event.groups.iter().map(|group| group.as_str()).collect();
    }
    let mut line = json!({
        "kind": "Event", "apiVersion": "audit.k8s.io/v1", "level": event.level,
        "auditID": format!("{:08x}-0000-4000-8000-{:012x}", event.id.0.0, event.id.1.0),
        "stage": event.stage, "requestURI": request_uri(event), "verb": event.verb, "user": user,
        "objectRef": object_ref(event),
        "requestReceivedTimestamp": Time(event.received).rfc3339(),
        "stageTimestamp": Time(at).rfc3339(),
    });
    if let Some(impersonated) = &event.acts_as {
        line["impersonatedUser"] = json!({"username": impersonated.as_str()});
    }
    if event.code != 0 {
        line["responseStatus"] = json!({"metadata": {}, "code": event.code});
        let allowed = event.refused.as_ref().is_none_or(|_| event.code != 403);
        line["annotations"] = json!({
            "authorization.k8s.io/decision": if allowed { "allow" } else { "forbid" },
            "authorization.k8s.io/reason": event.allowed_by.as_str(),
        });
    }
    for (key, text) in &event.annotations {
        line["annotations"][*key] = text.as_str().into();
    }
    if let Some((reason, message)) = &event.refused {
        let status = &mut line["responseStatus"];
        status["status"] = "Failure".into();
        status["reason"] = format!("{reason:?}").into();
        status["message"] = message.as_str().into();
    }
    if let Some(body) = event.request.as_ref().and_then(request_body) {
        line["requestObject"] = body;
    }
    if let Some(object) = &event.response {
        line["responseObject"] = object.to_json();
    }
    crate::api::omitted_values::shown_json(line)
}

fn object_ref(event: &AuditEvent) -> Value {
    let (group, version) =
        event.kind.api_version().split_once('/').unwrap_or(("", event.kind.api_version()));
    let fields = [
        ("resource", event.kind.plural()),
        ("namespace", event.key.namespace.as_str()),
        ("name", event.key.name.as_str()),
        ("apiGroup", group),
        ("apiVersion", version),
        ("subresource", event.part),
    ];
    let present = fields.into_iter().filter(|(_, value)| !value.is_empty());
    Value::Object(
        present.map(|(name, value)| (name.to_owned(), value.into())).collect::<Map<_, _>>(),
    )
}

/// Returns the URL path of an API request, such as `/apis/apps/v1/namespaces/shop/deployments/web/scale`.
fn request_uri(event: &AuditEvent) -> String {
    let version = event.kind.api_version();
    let mut path = if version.contains('/') { "/apis/" } else { "/api/" }.to_owned() + version;
    if !event.key.namespace.is_empty() {
        path += &format!("/namespaces/{}", event.key.namespace);
    }
    path += &format!("/{}", event.kind.plural());
    let is_create = event.verb == "create" && event.part.is_empty();
    for part in [if is_create { "" } else { event.key.name.as_str() }, event.part] {
        if !part.is_empty() {
            path += &format!("/{part}");
        }
    }
    path
}

/// The request body. `None` for reads and for patches that have only an internal form.
fn request_body(call: &ApiCall) -> Option<Value> {
    match call {
        ApiCall::Create { object } | ApiCall::Update { object, .. } => Some(object.to_json()),
        ApiCall::Delete { options, .. } | ApiCall::Evict { options, .. } => {
            let grace = options.grace_period_seconds?;
            Some(json!({"kind": "DeleteOptions", "gracePeriodSeconds": grace}))
        }
        ApiCall::Patch { patch, .. } => match &**patch {
            Patch::Merge(changes) => Some(changes.clone()),
            Patch::Scale(replicas) => Some(json!({"spec": {"replicas": replicas}})),
            Patch::Unschedulable(unschedulable) => {
                Some(json!({"spec": {"unschedulable": unschedulable}}))
            }
            // Besides the status, only the UID is sent.
            Patch::Status(object) => {
                let (uid, status) = (object.meta().uid, object.to_json()["status"].clone());
                let metadata = if uid.is_unset() { json!({}) } else { json!({"uid": uid}) };
                Some(json!({"metadata": metadata, "status": status}))
            }
            Patch::Conditions(_)
            | Patch::Unscheduled { .. }
            | Patch::Taints { .. }
            | Patch::Labels(_)
            | Patch::Annotations(_)
            | Patch::Owner { .. }
            | Patch::RemoveFinalizers(_)
            | Patch::Resize { .. } => None,
        },
        ApiCall::Bind { node, .. } => {
            Some(json!({"kind": "Binding", "target": {"name": node.as_str()}}))
        }
        ApiCall::Get { .. } | ApiCall::List { .. } | ApiCall::Token { .. } => None,
    }
}
