//! LimitRanger admission: defaults the resources of containers and rejects objects outside a
//! LimitRange's bounds.
//!
//! Source: kubernetes/kubernetes:plugin/pkg/admission/limitranger/admission.go.

use std::sync::Arc;

use crate::api::limit_range::{CLAIM, CONTAINER, POD};
use crate::api::pod::Container;
use crate::api::{LimitRange, Object, Pod, PodSpec, Quantity, ResourceList, Str};

/// The annotation that tells what was filled in.
const ANNOTATION: Str = arcstr::literal!("kubernetes.io/limit-ranger");

/// What something asks for and may use.
struct Asks<'a> {
    requests: &'a ResourceList,
    /// None: it has no limits by its nature, as a claim.
    limits: Option<&'a ResourceList>,
}

impl LimitRange {
    /// Gives the containers of a pod the requests and limits that they do not state.
    pub fn complete_pod(&self, pod: &mut Arc<Pod>) {
        let (mut requests, mut limits) = (ResourceList::new(), ResourceList::new());
        for item in self.spec.limits.iter().filter(|item| item.kind == CONTAINER) {
            requests.extend(item.default_request.clone());
            limits.extend(item.default.clone());
        }
        let lacks = |container: &Container| {
            let own = &container.resources;
            requests.keys().any(|name| !own.requests.contains_key(name))
                || limits.keys().any(|name| !own.limits.contains_key(name))
        };
        let spec = &pod.spec;
        if !spec.containers.iter().chain(&*spec.init_containers).any(lacks) {
            return;
        }
        let pod = Arc::make_mut(pod);
        let mut said = Vec::new();
        let spec: &mut PodSpec = &mut pod.spec;
        for (what, list) in
            [("container", &mut spec.containers), ("init container", &mut spec.init_containers)]
        {
            for container in Arc::make_mut(list) {
                let own = &mut container.resources;
                for (sort, own, defaults) in
                    [("request", &mut own.requests, &requests), ("limit", &mut own.limits, &limits)]
                {
                    let set = fill(own, defaults);
                    if !set.is_empty() {
                        said.push(format!(
                            "{} {sort} for {what} {}",
                            set.join(", "),
                            container.name
                        ));
                    }
                }
            }
        }
        let text = format!("LimitRanger plugin set: {}", said.join("; "));
        pod.metadata.annotations = pod.metadata.annotations.with(ANNOTATION, text);
        pod.status.qos_class = Some(pod.spec.qos_class());
    }

    /// Why an object may not be made; none: nothing is against it.
    #[must_use]
    pub fn refusal(&self, object: &Object) -> Option<String> {
        let mut why = Vec::new();
        for item in &self.spec.limits {
            let mut check = |asks: &Asks<'_>| {
                why.extend(
                    item.min
                        .iter()
                        .filter_map(|(name, least)| below(&item.kind, (name, least), asks)),
                );
                why.extend(
                    item.max
                        .iter()
                        .filter_map(|(name, most)| above(&item.kind, (name, most), asks)),
                );
                why.extend(
                    item.max_limit_request_ratio
                        .iter()
                        .filter_map(|(name, most)| stretched(&item.kind, (name, most), asks)),
                );
            };
            match (item.kind.as_str(), object) {
                (CONTAINER, Object::Pod(pod)) => {
                    for container in pod.spec.containers.iter().chain(&*pod.spec.init_containers) {
                        let own = &container.resources;
                        check(&Asks { requests: &own.requests, limits: Some(&own.limits) });
                    }
                }
                (POD, Object::Pod(pod)) => {
                    // The bounds are for what the containers do; running them costs extra.
                    // Source: admission.go `podRequests`, `podLimits`.
                    let mut spec = PodSpec::clone(&pod.spec);
                    spec.overhead = ResourceList::new();
                    let (requests, limits) = (spec.requests(), spec.limits());
                    check(&Asks { requests: &requests, limits: Some(&limits) });
                }
                (CLAIM, Object::PersistentVolumeClaim(claim)) => {
                    check(&Asks { requests: &claim.spec.resources.requests, limits: None });
                }
                _ => {}
            }
        }
        let mut seen: Vec<String> = Vec::new();
        why.into_iter().for_each(|text| {
            if !seen.contains(&text) {
                seen.push(text)
            }
        });
        match seen.as_slice() {
            [] => None,
            [one] => Some(one.clone()),
            many => Some(format!("[{}]", many.join(", "))),
        }
    }
}

/// Takes over what is missing; its names.
fn fill(own: &mut ResourceList, defaults: &ResourceList) -> Vec<Str> {
    let missing: Vec<Str> =
        defaults.keys().filter(|name| !own.contains_key(*name)).cloned().collect();
    own.extend(missing.iter().map(|name| (name.clone(), defaults[name])));
    missing
}

fn below(kind: &str, (name, least): (&Str, &Quantity), asks: &Asks<'_>) -> Option<String> {
    let bound = format!("minimum {name} usage per {kind} is {least}");
    let limit = asks.limits.and_then(|limits| limits.get(name));
    match (asks.requests.get(name), limit) {
        (None, _) => Some(format!("{bound}.  No request is specified")),
        (Some(request), _) if request < least => Some(format!("{bound}, but request is {request}")),
        (Some(_), Some(limit)) if limit < least => Some(format!("{bound}, but limit is {limit}")),
        (Some(_), Some(_) | None) => None,
    }
}

fn above(kind: &str, (name, most): (&Str, &Quantity), asks: &Asks<'_>) -> Option<String> {
    let bound = format!("maximum {name} usage per {kind} is {most}");
    let request = asks.requests.get(name);
    if let Some(limits) = asks.limits {
        match limits.get(name) {
            None => return Some(format!("{bound}.  No limit is specified")),
            Some(limit) if limit > most => return Some(format!("{bound}, but limit is {limit}")),
            Some(_) => {}
        }
    } else if request.is_none() {
        return Some(format!("{bound}.  No request is specified"));
    }
    let request = request.filter(|request| *request > most)?;
    Some(format!("{bound}, but request is {request}"))
}

/// What has no limits by its nature has no ratio either.
///
/// Source: admission.go `PersistentVolumeClaimValidateLimitFunc`.
fn stretched(kind: &str, (name, most): (&Str, &Quantity), asks: &Asks<'_>) -> Option<String> {
    let limits = asks.limits?;
    let bound = format!("{name} max limit to request ratio per {kind} is {most}");
    let stated = |list: &ResourceList| list.get(name).filter(|amount| amount.nano > 0).copied();
    let Some(request) = stated(asks.requests) else {
        return Some(format!("{bound}, but no request is specified or request is 0"));
    };
    let Some(limit) = stated(limits) else {
        return Some(format!("{bound}, but no limit is specified or limit is 0"));
    };
    let (limit, request) = (limit.milli_value(), request.milli_value());
    let allowed = i128::from(request) * i128::from(most.milli_value());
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

    fn range(item: Value) -> Arc<LimitRange> {
        let json = json!({"metadata": {"name": "r"}, "spec": {"limits": [item]}});
        let mut object = Object::from_json(Kind::LimitRange, json).expect("a range");
        object.complete();
        LimitRange::of(&object).expect("a range").clone()
    }

    fn pod(resources: &Value) -> Arc<Pod> {
        let container = json!({"name": "main", "image": "x:1", "resources": resources});
        let json = json!({"metadata": {"name": "p"}, "spec": {"containers": [container]}});
        Pod::of(&Object::from_json(Kind::Pod, json).expect("a pod")).expect("a pod").clone()
    }

    #[test]
    fn a_container_gets_what_it_does_not_state() {
        let range = range(json!({"type": "Container", "default": {"memory": "512Mi"},
            "defaultRequest": {"memory": "256Mi"}}));
        let mut bare = pod(&json!({}));
        range.complete_pod(&mut bare);
        let own = &bare.spec.containers[0].resources;
        assert_eq!(
            (own.requests["memory"].to_string(), own.limits["memory"].to_string()),
            ("256Mi".into(), "512Mi".into())
        );
        let said = bare.metadata.annotations.get(&ANNOTATION).map(Str::as_str);
        assert_eq!(
            said,
            Some(
                "LimitRanger plugin set: memory request for container main; memory limit for container main"
            )
        );
        let mut full = pod(&json!({"requests": {"memory": "1Gi"}, "limits": {"memory": "1Gi"}}));
        let before = full.clone();
        range.complete_pod(&mut full);
        assert_eq!(full, before);
    }

    #[test]
    fn what_lies_outside_the_bounds_is_refused_in_kubernetes_words() {
        let check = |item: Value, resources: Value, want: Option<&str>| {
            let object = pod(&resources).into();
            assert_eq!(range(item).refusal(&object).as_deref(), want);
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
    fn a_claim_asks_for_neither_too_much_nor_too_little() {
        let claim = |storage: &str| {
            let json = json!({"spec": {"resources": {"requests": {"storage": storage}}}});
            Object::from_json(Kind::PersistentVolumeClaim, json).expect("a claim")
        };
        let range = range(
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
