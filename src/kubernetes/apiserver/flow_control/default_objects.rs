//! The default priority levels and FlowSchemas, which reserve seats for system components.
//!
//! The `exempt` and `catch-all` priority levels and FlowSchemas are mandatory, and apply even if they are
//! deleted.
//!
//! Simplified: the `probes` schema is omitted, because health checks are not API requests here. Other deleted
//! defaults stay deleted, whereas upstream recreates them within a minute.
//! Source: kubernetes/apiserver:pkg/apis/flowcontrol/bootstrap/default.go.

use serde_json::{Value, json};

use crate::api::{Kind, Object};

use super::super::auth::authorize::MASTERS_GROUP;

/// Name, concurrency shares, lendable percent, queue count and hand size.
type PriorityLevelDefaults = (&'static str, u32, u32, u32, u32);

const LEVELS: [PriorityLevelDefaults; 6] = [
    ("system", 30, 33, 64, 6),
    ("node-high", 40, 25, 64, 6),
    ("leader-election", 10, 0, 16, 4),
    ("workload-high", 40, 50, 128, 6),
    ("workload-low", 100, 90, 128, 6),
    ("global-default", 20, 50, 128, 6),
];

const QUEUE_LENGTH_LIMIT: u32 = 50;

const WILDCARD: &str = "*";

pub(super) fn mandatory_objects() -> Vec<Object> {
    let exempt =
        json!({"type": "Exempt", "exempt": {"nominalConcurrencyShares": 0, "lendablePercent": 0}});
    let catch_all = json!({"type": "Limited", "limited": {
        "nominalConcurrencyShares": 5, "lendablePercent": 0, "limitResponse": {"type": "Reject"},
    }});
    vec![
        build_priority_level("exempt", &exempt),
        build_priority_level("catch-all", &catch_all),
        build_flow_schema(
            "exempt",
            "exempt",
            1,
            None,
            &[group_subject(MASTERS_GROUP)],
            &wildcard_resource_rules(),
        ),
        build_flow_schema(
            "catch-all",
            "catch-all",
            10_000,
            Some("ByUser"),
            &all_user_subjects(),
            &wildcard_resource_rules(),
        ),
    ]
}

/// The mandatory and suggested priority levels and FlowSchemas.
pub(in super::super) fn default_objects() -> Vec<Object> {
    let mut objects = mandatory_objects();
    objects.extend(LEVELS.iter().map(|(name, shares, lendable, queues, hand_size)| {
        let queuing = json!({"queues": queues, "handSize": hand_size, "queueLengthLimit": QUEUE_LENGTH_LIMIT});
        let spec = json!({"type": "Limited", "limited": {
            "nominalConcurrencyShares": shares, "lendablePercent": lendable,
            "limitResponse": {"type": "Queue", "queuing": queuing},
        }});
        build_priority_level(name, &spec)
    }));
    objects.extend(suggested_schemas());
    objects
}

fn suggested_schemas() -> [Object; 8] {
    let (user, namespace) = (Some("ByUser"), Some("ByNamespace"));
    let nodes = [group_subject("system:nodes")];
    let manager = [subject_json("User", "user", "system:kube-controller-manager")];
    let scheduler = [subject_json("User", "user", "system:kube-scheduler")];
    let system = [json!({"kind": "ServiceAccount",
        "serviceAccount": {"name": WILDCARD, "namespace": "kube-system"}})];
    let accounts = [group_subject("system:serviceaccounts")];
    let leaders = [manager.clone(), scheduler.clone(), system.clone()].concat();
    let leases = |verbs: &[&str]| resource_rule((verbs, "coordination.k8s.io", &["leases"]), false);
    let heartbeats =
        [resource_rule((&[WILDCARD], "", &["nodes", "nodes/status"]), true), leases(&[WILDCARD])];
    let elections = [leases(&["get", "create", "update"])];
    [
        build_flow_schema(
            "system-leader-election",
            "leader-election",
            100,
            user,
            &leaders,
            &elections,
        ),
        build_flow_schema("system-node-high", "node-high", 400, user, &nodes, &heartbeats),
        build_flow_schema("system-nodes", "system", 500, user, &nodes, &wildcard_resource_rules()),
        build_flow_schema(
            "kube-controller-manager",
            "workload-high",
            800,
            namespace,
            &manager,
            &wildcard_resource_rules(),
        ),
        build_flow_schema(
            "kube-scheduler",
            "workload-high",
            800,
            namespace,
            &scheduler,
            &wildcard_resource_rules(),
        ),
        build_flow_schema(
            "kube-system-service-accounts",
            "workload-high",
            900,
            namespace,
            &system,
            &wildcard_resource_rules(),
        ),
        build_flow_schema(
            "service-accounts",
            "workload-low",
            9000,
            user,
            &accounts,
            &wildcard_resource_rules(),
        ),
        build_flow_schema(
            "global-default",
            "global-default",
            9900,
            user,
            &all_user_subjects(),
            &wildcard_resource_rules(),
        ),
    ]
}

fn subject_json(kind: &str, field: &str, name: &str) -> Value {
    json!({"kind": kind, field: {"name": name}})
}

fn group_subject(name: &str) -> Value {
    subject_json("Group", "group", name)
}

fn all_user_subjects() -> [Value; 2] {
    [group_subject("system:unauthenticated"), group_subject("system:authenticated")]
}

fn resource_rule((verbs, api, resources): (&[&str], &str, &[&str]), cluster_scope: bool) -> Value {
    json!({
        "verbs": verbs, "apiGroups": [api], "resources": resources, "namespaces": [WILDCARD],
        "clusterScope": cluster_scope,
    })
}

fn wildcard_resource_rules() -> [Value; 1] {
    [resource_rule((&[WILDCARD], WILDCARD, &[WILDCARD]), true)]
}

fn build_flow_schema(
    name: &str,
    level: &str,
    precedence: u32,
    distinguisher: Option<&str>,
    subjects: &[Value],
    resources: &[Value],
) -> Object {
    let mut spec = json!({
        "priorityLevelConfiguration": {"name": level},
        "matchingPrecedence": precedence,
        "rules": [{"subjects": subjects, "resourceRules": resources}],
    });
    if let Some(distinguisher) = distinguisher {
        spec["distinguisherMethod"] = json!({"type": distinguisher});
    }
    object(Kind::FlowSchema, name, &spec)
}

fn build_priority_level(name: &str, spec: &Value) -> Object {
    object(Kind::PriorityLevelConfiguration, name, spec)
}

fn object(kind: Kind, name: &str, spec: &Value) -> Object {
    let annotations = json!({"apf.kubernetes.io/autoupdate-spec": "true"});
    let json = json!({"metadata": {"name": name, "annotations": annotations}, "spec": spec});
    Object::from_json(kind, json).expect("a valid built-in level or schema")
}
