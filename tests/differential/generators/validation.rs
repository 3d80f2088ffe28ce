//! Defaults and validation: a valid object of a kind, and the same object with one field changed.

use super::*;

pub(super) fn generate(situation: &mut TestCase, rng: &mut SplitMix64) {
    let (kind, valid, changes) = match rng.variant(8) {
        0 | 1 => pod_cases(),
        2 => deployment_cases(),
        3 => stateful_set_cases(),
        4 => job_cases(),
        5 => cron_job_cases(),
        6 => service_cases(),
        _ => claim_cases(),
    };
    situation.create(kind, "valid", valid.clone());
    // Let the controllers finish writing before the object is patched.
    situation.settle();
    let mut changes = crate::array_or_empty(&changes).to_vec();
    for _ in 0..5 {
        let change = changes.swap_remove(rng.next_below(changes.len()));
        let (pointer, value) = (crate::str_or_empty(&change[0]), change[1].clone());
        if rng.sample_one_in(3) {
            let patch = json!([{"op": "add", "path": pointer, "value": value}]);
            situation.patch(crate::situation::JSON_PATCH, kind, "valid?dryRun=All", patch);
        } else {
            let mut changed = valid.clone();
            let (parent, field) = pointer.rsplit_once('/').unwrap_or_default();
            if let Some(parent) = changed.pointer_mut(parent) {
                parent[field] = value;
            }
            situation.create(kind, "changed?dryRun=All", changed);
        }
    }
    situation.create(kind, rng.pick(&["Upper", "under_score", "valid", ""]), valid);
}

/// Validation test data: a resource kind, a valid object, and the (JSON pointer, value) changes to try on it.
type ValidationCases = (ResourceKind, Value, Value);

fn pod_cases() -> ValidationCases {
    let mut valid = make_pod("web", 1, true);
    valid["spec"]["schedulerName"] = json!("nobody");
    let changes = json!([
        ["/spec/containers/0/name", "Main"],
        ["/spec/containers/0/image", ""],
        ["/spec/containers/0/image", "app:latest"],
        ["/spec/containers/0/ports", [{"containerPort": 70000}]],
        ["/spec/containers/0/resources", {"requests": {"cpu": "2"}, "limits": {"cpu": "1"}}],
        ["/spec/containers/0/resources", {"limits": {"cpu": "1", "memory": "1Gi"}}],
        ["/spec/containers/0/volumeMounts", [{"name": "absent", "mountPath": "/data"}]],
        ["/spec/containers/0/livenessProbe", {"httpGet": {"port": 80}}],
        ["/spec/containers/0/livenessProbe", {"periodSeconds": 5}],
        ["/spec/restartPolicy", "Sometimes"],
        ["/spec/activeDeadlineSeconds", 0],
        ["/metadata/labels/app", "not valid"],
    ]);
    (POD, valid, changes)
}

fn deployment_cases() -> ValidationCases {
    let mut valid = make_workload(1, make_pod("web", 1, true));
    valid["spec"]["paused"] = json!(true);
    let changes = json!([
        ["/spec/replicas", -1],
        ["/spec/replicas", "two"],
        ["/spec/template/metadata/labels/app", "other"],
        ["/spec/template/spec/restartPolicy", "Never"],
        ["/spec/strategy", {"rollingUpdate": {"maxSurge": 0, "maxUnavailable": 0}}],
        ["/spec/strategy", {"rollingUpdate": {"maxUnavailable": "150%"}}],
        ["/spec/strategy", {"type": "Recreate"}],
        ["/spec/minReadySeconds", 700],
        ["/spec/unknown", 1],
    ]);
    (DEPLOYMENT, valid, changes)
}

fn stateful_set_cases() -> ValidationCases {
    let changes = json!([
        ["/spec/serviceName", "other"],
        ["/spec/podManagementPolicy", "Random"],
        ["/spec/podManagementPolicy", "Parallel"],
        ["/spec/updateStrategy", {"type": "RollingUpdate", "rollingUpdate": {"partition": -1}}],
        ["/spec/updateStrategy", {"type": "OnDelete"}],
        ["/spec/ordinals", {"start": -1}],
        ["/spec/persistentVolumeClaimRetentionPolicy", {"whenScaled": "Delete"}],
        ["/spec/minReadySeconds", -5],
    ]);
    (STATEFUL_SET, make_workload(0, make_pod("db", 1, true)), changes)
}

fn job_spec() -> Value {
    let mut template = make_pod("work", 1, true);
    template["spec"]["restartPolicy"] = json!("Never");
    json!({"suspend": true, "template": template})
}

fn job_cases() -> ValidationCases {
    let changes = json!([
        ["/spec/parallelism", -1],
        ["/spec/parallelism", 3],
        ["/spec/completions", 4],
        ["/spec/completionMode", "Indexed"],
        ["/spec/backoffLimit", -1],
        ["/spec/backoffLimitPerIndex", 1],
        ["/spec/podReplacementPolicy", "Failed"],
        ["/spec/ttlSecondsAfterFinished", -1],
    ]);
    (JOB, json!({"spec": job_spec()}), changes)
}

fn cron_job_cases() -> ValidationCases {
    let valid = json!({"spec": {"schedule": "0 3 * * *", "suspend": true, "jobTemplate": {"spec": job_spec()}}});
    let changes = json!([
        ["/spec/schedule", "0 3 * *"],
        ["/spec/schedule", "61 * * * *"],
        ["/spec/schedule", "@hourly"],
        ["/spec/schedule", "TZ=UTC 0 3 * * *"],
        ["/spec/timeZone", "Mars/Olympus"],
        ["/spec/concurrencyPolicy", "Queue"],
        ["/spec/startingDeadlineSeconds", -1],
        ["/spec/jobTemplate/spec/template/spec/restartPolicy", "Always"],
    ]);
    (CRON_JOB, valid, changes)
}

fn service_cases() -> ValidationCases {
    let changes = json!([
        ["/spec/ports", []],
        ["/spec/ports", [{"port": 80}, {"port": 443}]],
        ["/spec/ports/0/port", 0],
        ["/spec/ports/0/protocol", "HTTP"],
        ["/spec/ports/0/nodePort", 30001],
        ["/spec/ports/0/targetPort", "8080"],
        ["/spec/clusterIP", "None"],
        ["/spec/type", "ExternalName"],
        ["/spec/sessionAffinity", "ClientIP"],
        ["/spec/externalTrafficPolicy", "Local"],
    ]);
    (SERVICE, json!({"spec": {"ports": [{"port": 80}]}}), changes)
}

fn claim_cases() -> ValidationCases {
    let changes = json!([
        ["/spec/resources/requests/storage", "0"],
        ["/spec/resources/requests/storage", "1.5Gi"],
        ["/spec/resources/requests/storage", "much"],
        ["/spec/accessModes", []],
        ["/spec/accessModes", ["ReadWriteOncePod", "ReadOnlyMany"]],
        ["/spec/volumeMode", "Raw"],
        ["/metadata/annotations", {"not valid": "x"}],
    ]);
    (CLAIM, claim("1Gi"), changes)
}
