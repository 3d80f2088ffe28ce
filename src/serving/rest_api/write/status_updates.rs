//! Rules for writes to the `status` subresource: which metadata is writable, and how workload statuses are
//! validated.
//!
//! Simplified: a Job's indexes and uncounted pods are not validated.
//! Source: kubernetes/kubernetes:pkg/apis/{apps,batch}/validation/validation.go, pkg/registry/*/*/strategy.go.

use prova_api::Kind;
use prova_api::validation::FieldError;
use serde_json::Value;

/// The metadata fields that a status update may change. In newer API groups, it cannot change any metadata.
pub(super) fn writable_metadata(kind: Kind) -> &'static [&'static str] {
    match (kind.group(), kind.name()) {
        ("", "Pod") => &["labels", "annotations", "finalizers"],
        ("apps", "Deployment") => &["annotations", "finalizers", "ownerReferences"],
        ("" | "apps" | "autoscaling" | "batch" | "policy", _)
        | ("networking.k8s.io", "Ingress")
        | ("certificates.k8s.io", "CertificateSigningRequest") => {
            &["labels", "annotations", "finalizers", "ownerReferences"]
        }
        _ => &[],
    }
}

/// Validates the status of a served object. Errors that existed before the update are ignored.
pub(super) fn validate(kind: Kind, new: &Value, old: &Value) -> Vec<FieldError> {
    let tolerated = status_errors(kind, old);
    let mut errors = status_errors(kind, new);
    errors.retain(|error| !tolerated.contains(error));
    if kind == Kind::Job {
        // `status.succeeded` may decrease for an Indexed Job, because such a Job can be scaled down.
        let is_indexed = new["spec"]["completionMode"] == "Indexed";
        for field in ["failed", "succeeded"] {
            if count(new, field) < count(old, field) && (field == "failed" || !is_indexed) {
                errors.push(invalid(new, field, &format!("cannot decrease the {field} counter")));
            }
        }
        for name in ["Complete", "Failed", "FailureTarget"] {
            if has_condition(old, name) && !has_condition(new, name) {
                errors.push(invalid(
                    new,
                    "conditions",
                    &format!("cannot disable the terminal {name}=True condition"),
                ));
            }
        }
    }
    errors
}

fn count(object: &Value, field: &str) -> i64 {
    object["status"][field].as_i64().unwrap_or(0)
}

fn has_condition(object: &Value, name: &str) -> bool {
    let mut conditions = object["status"]["conditions"].as_array().into_iter().flatten();
    conditions.any(|condition| condition["type"] == name && condition["status"] == "True")
}

fn invalid(object: &Value, field: &str, detail: &str) -> FieldError {
    let value = object["status"][field].as_i64().map(|count| count.to_string());
    FieldError::invalid(format!("status.{field}"), value.unwrap_or_default(), detail)
}

fn status_errors(kind: Kind, object: &Value) -> Vec<FieldError> {
    if !matches!(kind.group(), "apps" | "batch" | "policy") && kind != Kind::ReplicationController {
        return Vec::new();
    }
    let fields = object["status"].as_object().into_iter().flat_map(|status| status.keys());
    let negative = fields.filter(|field| count(object, field) < 0);
    let mut errors: Vec<FieldError> = negative
        .map(|field| invalid(object, field, "must be greater than or equal to 0"))
        .collect();
    for part in ["updated", "fullyLabeled", "ready", "current", "available"] {
        let field = format!("{part}Replicas");
        if count(object, &field) > count(object, "replicas").max(0) {
            errors.push(invalid(object, &field, "cannot be greater than status.replicas"));
        }
    }
    if count(object, "availableReplicas") > count(object, "readyReplicas") {
        let prefix = if kind == Kind::StatefulSet { "status." } else { "" };
        errors.push(invalid(
            object,
            "availableReplicas",
            &format!("cannot be greater than {prefix}readyReplicas"),
        ));
    }
    if kind == Kind::Job {
        check_job_status(object, &mut errors);
    }
    errors
}

fn check_job_status(job: &Value, errors: &mut Vec<FieldError>) {
    let has = |name| has_condition(job, name);
    let (is_complete, is_failed) = (has("Complete"), has("Failed"));
    let is_finished = is_complete || is_failed;
    let (start, end) =
        (job["status"]["startTime"].as_str(), job["status"]["completionTime"].as_str());
    if is_complete && end.is_none() {
        errors.push(FieldError::required(
            "status.completionTime",
            "completionTime is required for Complete jobs",
        ));
    }
    let rules = [
        (
            is_complete && is_failed,
            "conditions",
            "cannot set Complete=True and Failed=true conditions",
        ),
        (
            is_failed && !has("FailureTarget"),
            "conditions",
            "cannot set Failed=True condition without the FailureTarget=true condition",
        ),
        (
            is_complete && !has("SuccessCriteriaMet"),
            "conditions",
            "cannot set Complete=True condition without the SuccessCriteriaMet=true condition",
        ),
        (
            end.is_some() && !is_complete,
            "completionTime",
            "cannot set completionTime when there is no Complete=True condition",
        ),
        (end.is_some() && end < start, "completionTime", "must be equal to or after `startTime`"),
        (is_finished && count(job, "active") > 0, "active", "active>0 is invalid for finished job"),
        (
            count(job, "ready") > count(job, "active"),
            "ready",
            "cannot set more ready pods than active",
        ),
    ];
    let broken = rules.into_iter().filter(|(is_broken, ..)| *is_broken);
    errors.extend(broken.map(|(_, field, detail)| invalid(job, field, detail)));
    if is_finished && start.is_none() {
        errors.push(FieldError::required(
            "status.startTime",
            "startTime is required for finished job",
        ));
    }
}
