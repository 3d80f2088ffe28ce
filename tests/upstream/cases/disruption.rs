//! `k8s/disruption`: how many disruptions a PodDisruptionBudget allows.

use std::sync::Arc;

use prova_api::well_known_constants::READY;
use prova_api::{
    Condition, Kind, Object, OwnerReference, Pod, PodDisruptionBudget, Resource, Str, Time, Uid,
};
use prova_controllers::disruption::status;
use serde_json::{Value, json};

use super::case::{ConformanceCase, check_eq};

pub(crate) fn run(case: &ConformanceCase) -> Result<(), String> {
    let (input, expect) = (case.input(), case.expect());
    let budget = Object::from_json(Kind::PodDisruptionBudget, json!({"spec": input["budget"]}));
    let budget = budget.map_err(|e| e.to_string())?;
    let budget = PodDisruptionBudget::of(&budget).ok_or("no budget")?;
    let owners = input["owners"].as_object().ok_or("no owners")?;
    let mut pods = Vec::new();
    for group in input["pods"].as_array().ok_or("no pods")? {
        let index = owners.keys().position(|name| Some(name.as_str()) == group["owner"].as_str());
        for (ready, count) in [(true, &group["ready"]), (false, &group["unready"])] {
            for _ in 0..count.as_u64().unwrap_or(0) {
                pods.push(Arc::new(pod(pods.len(), index, ready)));
            }
        }
    }
    let pods: Vec<&Arc<Pod>> = pods.iter().collect();
    let scale_of = |_: &Pod, owner: &OwnerReference| {
        let replicas = owner.name.parse().ok().and_then(|index| owners.values().nth(index));
        let replicas = replicas.and_then(Value::as_i64).and_then(|count| i32::try_from(count).ok());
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
        check_eq(name, &Some(i64::from(number)), &expect[name].as_i64())?;
    }
    Ok(())
}

/// `owner` is an index into the case's owners.
fn pod(number: usize, owner: Option<usize>, ready: bool) -> Pod {
    let mut pod = Pod::default();
    pod.metadata.name = format!("pod-{number}").into();
    if let Some(index) = owner {
        pod.metadata.owner_references.push(OwnerReference {
            kind: Kind::ReplicaSet,
            name: index.to_string().into(),
            uid: Uid::new(index as u64 + 1),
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
