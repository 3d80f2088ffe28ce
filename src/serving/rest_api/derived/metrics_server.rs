//! Derives the metrics server's Deployment, APIService and ClusterRole if the add-on is installed.
//!
//! Simplified: the process runs on a dedicated machine, so the Deployment has no ReplicaSet and no pod.
//! It and the APIService are unavailable as soon as the process crashes or is paused, and a watch does not report
//! that change.
//! Source: kubernetes-sigs/metrics-server:manifests/base/{deployment,apiservice}.yaml.

use prova_api::rbac::metrics_reader_role;
use prova_api::{Kind, Object, ObjectKey, Time};
use prova_apiserver::etcd_keys;
use prova_kernel::ActorState;
use prova_wire::etcd::{Key, KeyValue};
use serde_json::{Value, json};

use super::control_plane_flags::setting_flags;
use crate::RestContext;
use crate::resource_metrics::{GROUP, VERSION};

const NAME: &str = "metrics-server";
const NAMESPACE: &str = "kube-system";

fn object_key(kind: Kind) -> Option<ObjectKey> {
    if kind == Kind::Deployment {
        return Some(ObjectKey::new(NAMESPACE, NAME));
    }
    if kind == Kind::ClusterRole {
        return Some(metrics_reader_role().key());
    }
    (kind == Kind::APIService).then(|| ObjectKey::new("", format!("{VERSION}.{GROUP}")))
}

/// The key of the metrics server's object of this kind.
pub(super) fn key(kind: Kind) -> Option<Key> {
    Some(etcd_keys::key(kind, &object_key(kind)?))
}

/// Whether to derive the metrics server's objects. They are not derived for a cluster from a dump, or for one
/// without system pods.
fn has_objects(env: RestContext<'_>) -> bool {
    let cluster = &env.plan.cluster;
    env.sim.world().metrics_server().is_some()
        && cluster.snapshot.is_none()
        && cluster.settings.get("kubeadm.system-pods").is_none_or(|value| value != "false")
}

pub(super) fn derive(env: RestContext<'_>, kind: Kind, key: &Key) -> Option<KeyValue> {
    if kind == Kind::ClusterRole {
        return derive_role(env, key);
    }
    let name =
        object_key(kind).filter(|name| etcd_keys::key(kind, name) == *key && has_objects(env))?;
    let is_up = env.sim.state(env.sim.world().metrics_server_slot()?) == ActorState::Running;
    let mut json =
        if kind == Kind::Deployment { deployment(env, is_up) } else { api_service(is_up) };
    json["metadata"] = json!({
        "namespace": name.namespace, "name": name.name, "labels": {"k8s-app": NAME},
        "uid": super::stable_uid(key), "creationTimestamp": Time::default(),
        "generation": i32::from(kind == Kind::Deployment),
    });
    let mut object = Object::from_json(kind, json).ok()?;
    object.complete();
    Some(super::key_value(key, object, 1))
}

fn derive_role(env: RestContext<'_>, key: &Key) -> Option<KeyValue> {
    if self::key(Kind::ClusterRole)? != *key {
        return None;
    }
    let mut role = env.sim.world().implied_role()?.clone();
    role.meta_mut().uid = super::stable_uid(key);
    role.meta_mut().creation_timestamp = Some(Time::default());
    Some(super::key_value(key, role, 1))
}

fn available_condition(is_up: bool, (reason, message): (&str, &str)) -> Value {
    json!({
        "type": "Available", "status": if is_up { "True" } else { "False" },
        "reason": reason, "message": message, "lastTransitionTime": Time::default(),
    })
}

fn deployment(env: RestContext<'_>, is_up: bool) -> Value {
    let cause = if is_up {
        ("MinimumReplicasAvailable", "Deployment has minimum availability.")
    } else {
        ("MinimumReplicasUnavailable", "Deployment does not have minimum availability.")
    };
    let container = json!({
        "name": NAME, "image": "registry.k8s.io/metrics-server/metrics-server:v0.8.0",
        "args": setting_flags(env, NAME), "ports": [{"name": "https", "containerPort": 10250}],
    });
    let labels = json!({"k8s-app": NAME});
    json!({
        "spec": {
            "replicas": 1, "selector": {"matchLabels": labels},
            "template": {"metadata": {"labels": labels}, "spec": {"containers": [container]}},
        },
        "status": {
            "observedGeneration": 1, "replicas": 1, "updatedReplicas": 1, "readyReplicas": i32::from(is_up),
            "availableReplicas": i32::from(is_up), "unavailableReplicas": i32::from(!is_up),
            "conditions": [available_condition(is_up, cause)],
        },
    })
}

/// Source: kubernetes/kube-aggregator, `AvailableConditionController.sync`.
fn api_service(is_up: bool) -> Value {
    let missing = format!(
        "endpoints for service/{NAME} in {NAMESPACE:?} have no addresses with port name \"https\""
    );
    let cause = if is_up {
        ("Passed", "all checks passed")
    } else {
        ("MissingEndpoints", missing.as_str())
    };
    json!({
        "spec": {
            "group": GROUP, "version": VERSION, "groupPriorityMinimum": 100, "versionPriority": 100,
            "insecureSkipTLSVerify": true, "service": {"namespace": NAMESPACE, "name": NAME, "port": 443},
        },
        "status": {"conditions": [available_condition(is_up, cause)]},
    })
}
