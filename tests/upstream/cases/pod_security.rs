//! `k8s/pod_security`: what a namespace demands of its pods, and in what a pod breaks it.

use prova::api::pod_security::{
    NamespacePolicy, PodSecurityViolation, SecurityLevel, Standard, changes_images,
    default_volume_sources, existing_pod_warnings, label_errors, violations,
};
use prova::api::{Kind, Labels, Object, Pod, Resource};
use serde_json::{Value, json};

use super::case::{Case, same, text_or};

/// The newest version that the server knows, where a case does not say.
const NEWEST: u32 = 37;

/// Runs one case.
pub(crate) fn run(case: &Case) -> Result<(), String> {
    let (input, expect) = (case.input(), case.expect());
    match case.kind() {
        "check" => check(input, expect),
        "standard" => standard(input, expect),
        "policy" => policy(input, expect),
        "namespace" => namespace(input, expect),
        "update" => {
            let (now, before) = (pod(input["pod"].clone())?, pod(input["old"].clone())?);
            let (now, before) = (Pod::of(&now).ok_or("no pod")?, Pod::of(&before).ok_or("no pod")?);
            same("significant", &json!(changes_images(now, before)), &expect["significant"])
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

fn number(value: &Value, otherwise: u32) -> u32 {
    value.as_u64().and_then(|own| own.try_into().ok()).unwrap_or(otherwise)
}

fn found(input: &Value, pod: &Value, version: Option<u32>) -> Vec<PodSecurityViolation> {
    let level = match text_or(input, "level", "baseline") {
        "restricted" => SecurityLevel::Restricted,
        "privileged" => SecurityLevel::Privileged,
        _ => SecurityLevel::Baseline,
    };
    violations(pod, Standard { level, version }, number(&input["newest"], NEWEST))
}

/// One rule, as it was in a version.
fn check(input: &Value, expect: &Value) -> Result<(), String> {
    let broken = found(input, &input["pod"], Some(number(&input["version"], NEWEST)));
    let broken = broken.iter().find(|own| own.check == text_or(input, "check", ""));
    same("allowed", &Some(broken.is_none()), &expect["allowed"].as_bool())?;
    let reason = broken.map_or("", |own| own.reason);
    same("reason", &reason, &text_or(expect, "reason", ""))?;
    let detail = broken.map_or("", |own| own.detail.as_str());
    same("detail", &detail, &text_or(expect, "detail", ""))
}

/// A whole standard, in each of its `versions` from the first to the last, or in the newest.
fn standard(input: &Value, expect: &Value) -> Result<(), String> {
    let bounds = &input["versions"];
    let versions = number(&bounds[0], NEWEST)..=number(&bounds[1], NEWEST);
    let versions: Vec<Option<u32>> =
        if bounds.is_array() { versions.map(Some).collect() } else { vec![None] };
    let mut pod = input["pod"].clone();
    default_volume_sources(&mut pod);
    for version in versions {
        let broken = found(input, &pod, version);
        let reasons: Vec<&str> = broken.iter().map(|own| own.reason).collect();
        let what = format!("allowed in {version:?}, {reasons:?}");
        same(&what, &Some(broken.is_empty()), &expect["allowed"].as_bool())?;
        let reason = text_or(expect, "reason", "");
        if !reasons.is_empty() && !reasons.iter().any(|own| own.contains(reason)) {
            return Err(format!("in {version:?}: got {reasons:?}, expected {reason:?}"));
        }
    }
    Ok(())
}

fn policy(input: &Value, expect: &Value) -> Result<(), String> {
    let (policy, errors) = NamespacePolicy::read(&labels(&input["labels"])?);
    let NamespacePolicy { enforce, audit, warn } = policy;
    for (mode, standard) in [("enforce", enforce), ("audit", audit), ("warn", warn)] {
        same(mode, &standard.to_string().as_str(), &text_or(expect, mode, "privileged:latest"))?;
    }
    same("valid", &Some(errors.is_empty()), &expect["valid"].as_bool())
}

/// A namespace with new labels; its pods say themselves what is wrong with them.
fn namespace(input: &Value, expect: &Value) -> Result<(), String> {
    let now = labels(&input["labels"])?;
    let before = input.get("old").map(labels).transpose()?;
    let errors = label_errors(&now, before.as_ref());
    let error = errors.first().map_or("", |own| own.detail.as_str());
    same("error", &error, &text_or(expect, "error", ""))?;
    let now = NamespacePolicy::read(&now).0;
    let is_stricter =
        before.is_some_and(|old| now.is_stricter_than(&NamespacePolicy::read(&old).0));
    let looks = errors.is_empty() && is_stricter;
    same("looks at pods", &Some(looks), &expect["looks"].as_bool())?;
    if !looks {
        return Ok(());
    }
    let objects: Vec<Object> =
        input["pods"].as_array().into_iter().flatten().map(existing).collect::<Result<_, _>>()?;
    let pods: Vec<&Pod> = objects.iter().filter_map(Pod::of).map(|own| &**own).collect();
    let bound = usize::try_from(number(&input["bound"], 3_000)).map_err(|e| e.to_string())?;
    let reasons = |pod: &Pod| {
        pod.metadata.annotations.get("error").map(ToString::to_string).unwrap_or_default()
    };
    let said = existing_pod_warnings(("test", now.enforce), &pods, bound, reasons);
    same("warnings", &json!(said), &expect["warnings"])
}

/// `[name, what is wrong, the number of its controller?]`.
fn existing(own: &Value) -> Result<Object, String> {
    let mut json = json!({"metadata": {"name": own[0], "annotations": {"error": own[1]}}});
    if let Some(number) = own[2].as_u64() {
        let uid = format!("00000000-0000-0000-0000-{number:012}");
        json["metadata"]["ownerReferences"] = json!([{"apiVersion": "apps/v1", "kind": "ReplicaSet",
            "name": "r", "uid": uid, "controller": true}]);
    }
    pod(json)
}
