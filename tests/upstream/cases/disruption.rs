//! `k8s/disruption`: how many pods a disruption budget lets go.

use std::sync::Arc;

use prova::api::well_known_constants::READY;
use prova::api::{
    Condition, Kind, Object, OwnerReference, Pod, PodDisruptionBudget, Resource, Str, Time, Uid,
};
use prova::controllers::disruption::status;
use serde_json::{Value, json};

use super::case::{Case, same};

/// Runs one case.
pub(crate) fn run(case: &Case) -> Result<(), String> {
    let (input, expect) = (case.input(), case.expect());
    let budget = Object::from_json(Kind::PodDisruptionBudget, json!({"spec": input["budget"]}));
    let budget = budget.map_err(|e| e.to_string())?;
    let budget = PodDisruptionBudget::of(&budget).ok_or("no budget")?;
    let owners = input["owners"].as_object().ok_or("no owners")?;
    let mut pods = Vec::new();
    for group in input["pods"].as_array().ok_or("no pods")? {
        let place = owners.keys().position(|name| Some(name.as_str()) == group["owner"].as_str());
        for (ready, count) in [(true, &group["ready"]), (false, &group["unready"])] {
            for _ in 0..count.as_u64().unwrap_or(0) {
                pods.push(Arc::new(pod(pods.len(), place, ready)));
            }
        }
    }
    let pods: Vec<&Arc<Pod>> = pods.iter().collect();
    let scale_of = |_: &Pod, owner: &OwnerReference| {
        let replicas = owner.name.parse().ok().and_then(|place| owners.values().nth(place));
        let replicas = replicas.and_then(Value::as_i64).and_then(|it| i32::try_from(it).ok());
        replicas.map(|replicas| (owner.uid, replicas)).ok_or_else(|| "no owner".to_owned())
    };
    let expected = status::expected_pod_counts(budget, &pods, scale_of)?;
    let (status, _) = status::compute_status(budget, &pods, &expected, Time::default());
    for (name, number) in [
        ("allowed", status.disruptions_allowed),
        ("healthy", status.current_healthy),
        ("desired", status.desired_healthy),
        ("expected", status.expected_pods),
    ] {
        same(name, &Some(i64::from(number)), &expect[name].as_i64())?;
    }
    Ok(())
}

/// A pod of the owner at this place.
fn pod(number: usize, owner: Option<usize>, ready: bool) -> Pod {
    let mut pod = Pod::default();
    pod.metadata.name = format!("pod-{number}").into();
    if let Some(place) = owner {
        pod.metadata.owner_references.push(OwnerReference {
            kind: Kind::ReplicaSet,
            name: place.to_string().into(),
            uid: Uid::new(place as u64 + 1),
            controller: true,
            block_owner_deletion: true,
        });
    }
    if ready {
        let condition = Condition::new(READY, true, Str::new(), Str::new());
        pod.status.conditions.set(condition, Time::default());
    }
    pod
}
