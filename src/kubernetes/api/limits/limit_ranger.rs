//! LimitRanger admission: defaults the resources of containers and rejects objects outside a
//! LimitRange's bounds.
//!
//! Source: kubernetes/kubernetes:plugin/pkg/admission/limitranger/admission.go.

use std::sync::Arc;

use crate::api::limit_range::{CLAIM, CONTAINER, POD};
use crate::api::pod::Container;
use crate::api::{LimitRange, Object, Pod, PodSpec, Quantity, ResourceList, Str};

/// The annotation that records which defaults were applied.
const ANNOTATION: Str = arcstr::literal!("kubernetes.io/limit-ranger");

struct RequestsAndLimits<'a> {
    requests: &'a ResourceList,
    /// The object's resource limits, or `None` if it cannot have limits, as with a PersistentVolumeClaim.
    limits: Option<&'a ResourceList>,
}

impl LimitRange {
    /// Applies the default requests and limits to a pod's containers.
    pub fn complete_pod(&self, pod: &mut Arc<Pod>) {
        let (mut requests, mut limits) = (ResourceList::new(), ResourceList::new());
        for item in self.spec.limits.iter().filter(|item| item.kind == CONTAINER) {
            requests.extend(item.default_request.clone());
            limits.extend(item.default.clone());
        }
        let needs_defaults = |container: &Container| {
            let resources = &container.resources;
            requests.keys().any(|name| !resources.requests.contains_key(name))
                || limits.keys().any(|name| !resources.limits.contains_key(name))
        };
        let spec = &pod.spec;
        if !spec.containers.iter().chain(&*spec.init_containers).any(needs_defaults) {
            return;
        }
        let pod = Arc::make_mut(pod);
        let mut notes = Vec::new();
        let spec: &mut PodSpec = &mut pod.spec;
        for (role, list) in
            [("container", &mut spec.containers), ("init container", &mut spec.init_containers)]
        {
            for container in Arc::make_mut(list) {
                let resources = &mut container.resources;
                for (kind, amounts, defaults) in [
                    ("request", &mut resources.requests, &requests),
                    ("limit", &mut resources.limits, &limits),
                ] {
                    let set = insert_missing(amounts, defaults);
                    if !set.is_empty() {
                        notes.push(format!(
                            "{} {kind} for {role} {}",
                            set.join(", "),
                            container.name
                        ));
                    }
                }
            }
        }
        let text = format!("LimitRanger plugin set: {}", notes.join("; "));
        pod.metadata.annotations = pod.metadata.annotations.with(ANNOTATION, text);
        pod.status.qos_class = Some(pod.spec.qos_class());
    }

    /// Returns the reason to reject an object, or `None` if it is within the limits.
    pub fn refusal(&self, object: &Object) -> Option<String> {
        let mut violations = Vec::new();
        for item in &self.spec.limits {
            let mut check = |usage: &RequestsAndLimits<'_>| {
                violations.extend(item.min.iter().filter_map(|(name, min)| {
                    check_min_constraint(&item.kind, (name, min), usage)
                }));
                violations.extend(item.max.iter().filter_map(|(name, max)| {
                    check_max_constraint(&item.kind, (name, max), usage)
                }));
                violations.extend(item.max_limit_request_ratio.iter().filter_map(|(name, max)| {
                    check_ratio_constraint(&item.kind, (name, max), usage)
                }));
            };
            match (item.kind.as_str(), object) {
                (CONTAINER, Object::Pod(pod)) => {
                    for container in pod.spec.containers.iter().chain(&*pod.spec.init_containers) {
                        let resources = &container.resources;
                        check(&RequestsAndLimits {
                            requests: &resources.requests,
                            limits: Some(&resources.limits),
                        });
                    }
                }
                (POD, Object::Pod(pod)) => {
                    // Pod overhead does not count towards the limits.
                    // Source: admission.go `podRequests`, `podLimits`.
                    let mut spec = PodSpec::clone(&pod.spec);
                    spec.overhead = ResourceList::new();
                    let (requests, limits) = (spec.requests(), spec.limits());
                    check(&RequestsAndLimits { requests: &requests, limits: Some(&limits) });
                }
                (CLAIM, Object::PersistentVolumeClaim(claim)) => {
                    check(&RequestsAndLimits {
                        requests: &claim.spec.resources.requests,
                        limits: None,
                    });
                }
                _ => {}
            }
        }
        let mut unique: Vec<String> = Vec::new();
        violations.into_iter().for_each(|text| {
            if !unique.contains(&text) {
                unique.push(text)
            }
        });
        match unique.as_slice() {
            [] => None,
            [only] => Some(only.clone()),
            many => Some(format!("[{}]", many.join(", "))),
        }
    }
}

/// Inserts the missing defaults and returns their names.
fn insert_missing(amounts: &mut ResourceList, defaults: &ResourceList) -> Vec<Str> {
    let missing: Vec<Str> =
        defaults.keys().filter(|name| !amounts.contains_key(*name)).cloned().collect();
    amounts.extend(missing.iter().map(|name| (name.clone(), defaults[name])));
    missing
}

fn check_min_constraint(
    kind: &str,
    (name, min): (&Str, &Quantity),
    usage: &RequestsAndLimits<'_>,
) -> Option<String> {
    let bound = format!("minimum {name} usage per {kind} is {min}");
    let limit = usage.limits.and_then(|limits| limits.get(name));
    match (usage.requests.get(name), limit) {
        (None, _) => Some(format!("{bound}.  No request is specified")),
        (Some(request), _) if request < min => Some(format!("{bound}, but request is {request}")),
        (Some(_), Some(limit)) if limit < min => Some(format!("{bound}, but limit is {limit}")),
        (Some(_), Some(_) | None) => None,
    }
}

fn check_max_constraint(
    kind: &str,
    (name, max): (&Str, &Quantity),
    usage: &RequestsAndLimits<'_>,
) -> Option<String> {
    let bound = format!("maximum {name} usage per {kind} is {max}");
    let request = usage.requests.get(name);
    if let Some(limits) = usage.limits {
        match limits.get(name) {
            None => return Some(format!("{bound}.  No limit is specified")),
            Some(limit) if limit > max => return Some(format!("{bound}, but limit is {limit}")),
            Some(_) => {}
        }
    } else if request.is_none() {
        return Some(format!("{bound}.  No request is specified"));
    }
    let request = request.filter(|request| *request > max)?;
    Some(format!("{bound}, but request is {request}"))
}

/// Checks the limit-to-request ratio. Objects that cannot have limits are exempt.
///
/// Source: admission.go `PersistentVolumeClaimValidateLimitFunc`.
fn check_ratio_constraint(
    kind: &str,
    (name, max): (&Str, &Quantity),
    usage: &RequestsAndLimits<'_>,
) -> Option<String> {
    let limits = usage.limits?;
    let bound = format!("{name} max limit to request ratio per {kind} is {max}");
    let positive = |list: &ResourceList| list.get(name).filter(|amount| amount.nano > 0).copied();
    let Some(request) = positive(usage.requests) else {
        return Some(format!("{bound}, but no request is specified or request is 0"));
    };
    let Some(limit) = positive(limits) else {
        return Some(format!("{bound}, but no limit is specified or limit is 0"));
    };
    let (limit, request) = (limit.milli_value(), request.milli_value());
    let allowed = i128::from(request) * i128::from(max.milli_value());
    if i128::from(limit) * 1_000 <= allowed {
        return None;
    }
    #[expect(clippy::cast_precision_loss, reason = "the ratio is only shown")]
    let ratio = limit as f64 / request as f64;
    Some(format!("{bound}, but provided ratio is {ratio:.6}"))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::api::{Kind, Resource};
    use serde_json::{Value, json};

    fn limit_range(item: Value) -> Arc<LimitRange> {
        let json = json!({"metadata": {"name": "r"}, "spec": {"limits": [item]}});
        let mut object = Object::from_json(Kind::LimitRange, json).expect("a range");
        object.complete();
        LimitRange::of(&object).expect("a range").clone()
    }

    fn make_pod(resources: &Value) -> Arc<Pod> {
        let container = json!({"name": "main", "image": "x:1", "resources": resources});
        let json = json!({"metadata": {"name": "p"}, "spec": {"containers": [container]}});
        Pod::of(&Object::from_json(Kind::Pod, json).expect("a pod")).expect("a pod").clone()
    }

    #[test]
    fn applies_default_requests_and_limits() {
        let range = limit_range(json!({"type": "Container", "default": {"memory": "512Mi"},
            "defaultRequest": {"memory": "256Mi"}}));
        let mut empty = make_pod(&json!({}));
        range.complete_pod(&mut empty);
        let resources = &empty.spec.containers[0].resources;
        assert_eq!(
            (resources.requests["memory"].to_string(), resources.limits["memory"].to_string()),
            ("256Mi".into(), "512Mi".into())
        );
        let annotation = empty.metadata.annotations.get(&ANNOTATION).map(Str::as_str);
        assert_eq!(
            annotation,
            Some(
                "LimitRanger plugin set: memory request for container main; memory limit for container main"
            )
        );
        let mut full =
            make_pod(&json!({"requests": {"memory": "1Gi"}, "limits": {"memory": "1Gi"}}));
        let before = full.clone();
        range.complete_pod(&mut full);
        assert_eq!(full, before);
    }

    #[test]
    fn rejects_out_of_range_pods_with_upstream_messages() {
        let check = |item: Value, resources: Value, want: Option<&str>| {
            let object = make_pod(&resources).into();
            assert_eq!(limit_range(item).refusal(&object).as_deref(), want);
        };
        let between = json!({"type": "Container", "min": {"cpu": "200m"}, "max": {"cpu": "800m"}});
        let cpu = |request: &str, limit: &str| json!({"requests": {"cpu": request}, "limits": {"cpu": limit}});
        check(between.clone(), cpu("500m", "800m"), None);
        check(
            between.clone(),
            cpu("500m", "1500m"),
            Some("maximum cpu usage per Container is 800m, but limit is 1500m"),
        );
        check(
            between.clone(),
            cpu("100m", "800m"),
            Some("minimum cpu usage per Container is 200m, but request is 100m"),
        );
        check(
            between,
            json!({}),
            Some(
                "[minimum cpu usage per Container is 200m.  No request is specified, maximum cpu usage per Container is 800m.  No limit is specified]",
            ),
        );
        let ratio = json!({"type": "Pod", "maxLimitRequestRatio": {"cpu": "2"}});
        check(ratio.clone(), cpu("500m", "1"), None);
        check(
            ratio,
            cpu("400m", "1"),
            Some("cpu max limit to request ratio per Pod is 2, but provided ratio is 2.500000"),
        );
    }

    #[test]
    fn claim_storage_must_be_within_range() {
        let claim = |storage: &str| {
            let json = json!({"spec": {"resources": {"requests": {"storage": storage}}}});
            Object::from_json(Kind::PersistentVolumeClaim, json).expect("a claim")
        };
        let range = limit_range(
            json!({"type": "PersistentVolumeClaim", "min": {"storage": "1Gi"}, "max": {"storage": "2Gi"}}),
        );
        assert_eq!(range.refusal(&claim("2Gi")), None);
        assert_eq!(
            range.refusal(&claim("5Gi")).as_deref(),
            Some("maximum storage usage per PersistentVolumeClaim is 2Gi, but request is 5Gi")
        );
        assert!(range.refusal(&claim("500Mi")).is_some());
    }
}
