//! `k8s/pod_security`: Pod Security Standards and namespace policies.

use prova_api::pod_security::{
    NamespacePolicy, PodSecurityStandard, PodSecurityViolation, SecurityLevel,
    apply_volume_source_defaults, existing_pod_warnings, has_image_changes, label_errors,
    violations,
};
use prova_api::{Kind, Labels, Object, Pod, Resource};
use serde_json::{Value, json};

use super::case::{ConformanceCase, check_eq, text_or};

/// The server's minor version, unless the case sets one.
const LATEST_MINOR: u32 = 37;

pub(crate) fn run(case: &ConformanceCase) -> Result<(), String> {
    let (input, expect) = (case.input(), case.expect());
    match case.kind() {
        "check" => check_single_rule(input, expect),
        "standard" => check_standard(input, expect),
        "policy" => check_policy(input, expect),
        "namespace" => check_namespace_update(input, expect),
        "update" => {
            let (now, before) = (pod(input["pod"].clone())?, pod(input["old"].clone())?);
            let (now, before) = (Pod::of(&now).ok_or("no pod")?, Pod::of(&before).ok_or("no pod")?);
            check_eq("significant", &json!(has_image_changes(now, before)), &expect["significant"])
        }
        _ => case.unknown_kind(),
    }
}

fn pod(json: Value) -> Result<Object, String> {
    Object::from_json(Kind::Pod, json).map_err(|e| e.to_string())
}

fn labels(json: &Value) -> Result<Labels, String> {
    let pairs = json.as_object().into_iter().flatten();
    pairs.into_iter().try_fold(Labels::default(), |all, (name, value)| {
        let value = value.as_str().ok_or("a label without a text")?;
        Ok(all.with(format!("pod-security.kubernetes.io/{name}"), value))
    })
}

fn u32_or_fallback(value: &Value, default: u32) -> u32 {
    value.as_u64().and_then(|raw| raw.try_into().ok()).unwrap_or(default)
}

fn find_violations(input: &Value, pod: &Value, version: Option<u32>) -> Vec<PodSecurityViolation> {
    let level = match text_or(input, "level", "baseline") {
        "restricted" => SecurityLevel::Restricted,
        "privileged" => SecurityLevel::Privileged,
        _ => SecurityLevel::Baseline,
    };
    violations(
        pod,
        PodSecurityStandard { level, version },
        u32_or_fallback(&input["newest"], LATEST_MINOR),
    )
}

/// Runs one check at one version.
fn check_single_rule(input: &Value, expect: &Value) -> Result<(), String> {
    let broken = find_violations(
        input,
        &input["pod"],
        Some(u32_or_fallback(&input["version"], LATEST_MINOR)),
    );
    let broken = broken.iter().find(|violation| violation.check == text_or(input, "check", ""));
    check_eq("allowed", &Some(broken.is_none()), &expect["allowed"].as_bool())?;
    let reason = broken.map_or("", |violation| violation.reason);
    check_eq("reason", &reason, &text_or(expect, "reason", ""))?;
    let detail = broken.map_or("", |violation| violation.detail.as_str());
    check_eq("detail", &detail, &text_or(expect, "detail", ""))
}

/// Checks a whole standard in each of `versions`, or in the latest version.
fn check_standard(input: &Value, expect: &Value) -> Result<(), String> {
    let bounds = &input["versions"];
    let versions =
        u32_or_fallback(&bounds[0], LATEST_MINOR)..=u32_or_fallback(&bounds[1], LATEST_MINOR);
    let versions: Vec<Option<u32>> =
        if bounds.is_array() { versions.map(Some).collect() } else { vec![None] };
    let mut pod = input["pod"].clone();
    apply_volume_source_defaults(&mut pod);
    for version in versions {
        let broken = find_violations(input, &pod, version);
        let reasons: Vec<&str> = broken.iter().map(|violation| violation.reason).collect();
        let label = format!("allowed in {version:?}, {reasons:?}");
        check_eq(&label, &Some(broken.is_empty()), &expect["allowed"].as_bool())?;
        let reason = text_or(expect, "reason", "");
        if !reasons.is_empty() && !reasons.iter().any(|text| text.contains(reason)) {
            return Err(format!("in {version:?}: got {reasons:?}, expected {reason:?}"));
        }
    }
    Ok(())
}

fn check_policy(input: &Value, expect: &Value) -> Result<(), String> {
    let (policy, errors) = NamespacePolicy::read(&labels(&input["labels"])?);
    let NamespacePolicy { enforce, audit, warn } = policy;
    for (mode, check_standard) in [("enforce", enforce), ("audit", audit), ("warn", warn)] {
        check_eq(
            mode,
            &check_standard.to_string().as_str(),
            &text_or(expect, mode, "privileged:latest"),
        )?;
    }
    check_eq("valid", &Some(errors.is_empty()), &expect["valid"].as_bool())
}

/// Checks a namespace label update. Each pod's violation comes from its `error` annotation.
fn check_namespace_update(input: &Value, expect: &Value) -> Result<(), String> {
    let now = labels(&input["labels"])?;
    let before = input.get("old").map(labels).transpose()?;
    let errors = label_errors(&now, before.as_ref());
    let error = errors.first().map_or("", |error| error.detail.as_str());
    check_eq("error", &error, &text_or(expect, "error", ""))?;
    let now = NamespacePolicy::read(&now).0;
    let is_stricter =
        before.is_some_and(|old| now.is_stricter_than(&NamespacePolicy::read(&old).0));
    let checks_pods = errors.is_empty() && is_stricter;
    check_eq("looks at pods", &Some(checks_pods), &expect["looks"].as_bool())?;
    if !checks_pods {
        return Ok(());
    }
    let objects: Vec<Object> = input["pods"]
        .as_array()
        .into_iter()
        .flatten()
        .map(existing_pod)
        .collect::<Result<_, _>>()?;
    let pods: Vec<&Pod> = objects.iter().filter_map(Pod::of).map(|pod| &**pod).collect();
    let bound =
        usize::try_from(u32_or_fallback(&input["bound"], 3_000)).map_err(|e| e.to_string())?;
    let reasons = |pod: &Pod| {
        pod.metadata.annotations.get("error").map(ToString::to_string).unwrap_or_default()
    };
    let messages = existing_pod_warnings(("test", now.enforce), &pods, bound, reasons);
    check_eq("warnings", &json!(messages), &expect["warnings"])
}

/// Parses `[name, violation, controller number?]`.
fn existing_pod(raw: &Value) -> Result<Object, String> {
    let mut json = json!({"metadata": {"name": raw[0], "annotations": {"error": raw[1]}}});
    if let Some(number) = raw[2].as_u64() {
        let uid = format!("00000000-0000-0000-0000-{number:012}");
        json["metadata"]["ownerReferences"] = json!([{"apiVersion": "apps/v1", "kind": "ReplicaSet",
            "name": "r", "uid": uid, "controller": true}]);
    }
    pod(json)
}
