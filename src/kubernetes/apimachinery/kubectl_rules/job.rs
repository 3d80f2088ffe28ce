//! Builds a Job from a CronJob for `kubectl create job --from`.
//!
//! Source: kubernetes/kubectl:pkg/cmd/create/create_job.go `createJobFromCronJob`.

use serde_json::{Value, json};

use crate::json_field_access::JsonFieldAccess;

/// Copies the template of `cron_job` into `job` and sets the owner reference.
pub fn fill_from_cron_job(job: &mut Value, cron_job: &Value) {
    let template = cron_job.value_at("spec.jobTemplate");
    job.insert("metadata.annotations", "cronjob.kubernetes.io/instantiate", "manual");
    for (key, value) in template.string_entries_at("metadata.annotations") {
        job.insert("metadata.annotations", key, value);
    }
    job.set_unless_empty("metadata.labels", template.value_at("metadata.labels").clone());
    let (name, uid) = (cron_job.name(), cron_job.value_at("metadata.uid"));
    let owner = json!({"apiVersion": "batch/v1", "kind": "CronJob", "name": name, "uid": uid, "controller": true});
    job.set_value_at("metadata.ownerReferences", [owner]);
    job.set_value_at("spec", template["spec"].clone());
}
