//! The default priority levels and FlowSchemas, which reserve seats for system components.
//!
//! Two of each are mandatory (`exempt`, `catch-all`) and count also when somebody deletes them.
//!
//! Simplified: the schema `probes` has no line, since a health check here is no call; whoever deletes
//! one of the others deletes it, where upstream makes it again within a minute.
//! Source: kubernetes/apiserver:pkg/apis/flowcontrol/bootstrap/default.go.

use serde_json::{Value, json};

use crate::api::{Kind, Object};

use super::super::authorize::MASTERS;

/// Name, shares, percent of them that can be lent, queues, queues for each flow.
type LevelRow = (&'static str, u32, u32, u32, u32);

const LEVELS: [LevelRow; 6] = [
    ("system", 30, 33, 64, 6),
    ("node-high", 40, 25, 64, 6),
    ("leader-election", 10, 0, 16, 4),
    ("workload-high", 40, 50, 128, 6),
    ("workload-low", 100, 90, 128, 6),
    ("global-default", 20, 50, 128, 6),
];

/// The longest queue.
const QUEUE_LENGTH: u32 = 50;

/// Whether a list says "all".
const ALL: &str = "*";

/// The levels and schemas that are always there.
pub(super) fn mandatory() -> Vec<Object> {
    let exempt =
        json!({"type": "Exempt", "exempt": {"nominalConcurrencyShares": 0, "lendablePercent": 0}});
    let last = json!({"type": "Limited", "limited": {
        "nominalConcurrencyShares": 5, "lendablePercent": 0, "limitResponse": {"type": "Reject"},
    }});
    vec![
        level("exempt", &exempt),
        level("catch-all", &last),
        schema(("exempt", "exempt", 1), None, &[group(MASTERS)], &anything()),
        schema(("catch-all", "catch-all", 10_000), Some("ByUser"), &everybody(), &anything()),
    ]
}

/// All of them, as the server makes them.
pub(in super::super) fn objects() -> Vec<Object> {
    let mut objects = mandatory();
    objects.extend(LEVELS.iter().map(|(name, shares, lendable, queues, hand)| {
        let queuing = json!({"queues": queues, "handSize": hand, "queueLengthLimit": QUEUE_LENGTH});
        let spec = json!({"type": "Limited", "limited": {
            "nominalConcurrencyShares": shares, "lendablePercent": lendable,
            "limitResponse": {"type": "Queue", "queuing": queuing},
        }});
        level(name, &spec)
    }));
    objects.extend(schemas());
    objects
}

fn schemas() -> [Object; 8] {
    let (user, namespace) = (Some("ByUser"), Some("ByNamespace"));
    let nodes = [group("system:nodes")];
    let manager = [named("User", "user", "system:kube-controller-manager")];
    let scheduler = [named("User", "user", "system:kube-scheduler")];
    let system = [json!({"kind": "ServiceAccount",
        "serviceAccount": {"name": ALL, "namespace": "kube-system"}})];
    let accounts = [group("system:serviceaccounts")];
    let leaders = [manager.clone(), scheduler.clone(), system.clone()].concat();
    let leases = |verbs: &[&str]| rule((verbs, "coordination.k8s.io", &["leases"]), false);
    let heartbeats = [rule((&[ALL], "", &["nodes", "nodes/status"]), true), leases(&[ALL])];
    let elections = [leases(&["get", "create", "update"])];
    [
        schema(("system-leader-election", "leader-election", 100), user, &leaders, &elections),
        schema(("system-node-high", "node-high", 400), user, &nodes, &heartbeats),
        schema(("system-nodes", "system", 500), user, &nodes, &anything()),
        schema(("kube-controller-manager", "workload-high", 800), namespace, &manager, &anything()),
        schema(("kube-scheduler", "workload-high", 800), namespace, &scheduler, &anything()),
        schema(
            ("kube-system-service-accounts", "workload-high", 900),
            namespace,
            &system,
            &anything(),
        ),
        schema(("service-accounts", "workload-low", 9000), user, &accounts, &anything()),
        schema(("global-default", "global-default", 9900), user, &everybody(), &anything()),
    ]
}

fn named(kind: &str, field: &str, name: &str) -> Value {
    json!({"kind": kind, field: {"name": name}})
}

fn group(name: &str) -> Value {
    named("Group", "group", name)
}

fn everybody() -> [Value; 2] {
    [group("system:unauthenticated"), group("system:authenticated")]
}

fn rule((verbs, api, resources): (&[&str], &str, &[&str]), cluster_scope: bool) -> Value {
    json!({
        "verbs": verbs, "apiGroups": [api], "resources": resources, "namespaces": [ALL],
        "clusterScope": cluster_scope,
    })
}

fn anything() -> [Value; 1] {
    [rule((&[ALL], ALL, &[ALL]), true)]
}

/// `of` is the name, the level and the precedence.
fn schema(
    (name, level, precedence): (&str, &str, u32),
    by: Option<&str>,
    subjects: &[Value],
    resources: &[Value],
) -> Object {
    let mut spec = json!({
        "priorityLevelConfiguration": {"name": level},
        "matchingPrecedence": precedence,
        "rules": [{"subjects": subjects, "resourceRules": resources}],
    });
    if let Some(by) = by {
        spec["distinguisherMethod"] = json!({"type": by});
    }
    object(Kind::FlowSchema, name, &spec)
}

fn level(name: &str, spec: &Value) -> Object {
    object(Kind::PriorityLevelConfiguration, name, spec)
}

fn object(kind: Kind, name: &str, spec: &Value) -> Object {
    let annotations = json!({"apf.kubernetes.io/autoupdate-spec": "true"});
    let json = json!({"metadata": {"name": name, "annotations": annotations}, "spec": spec});
    Object::from_json(kind, json).expect("a level or a schema that is written here")
}
