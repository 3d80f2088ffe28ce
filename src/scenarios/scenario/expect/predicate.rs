//! Predicates on the state of a cluster at one point in time.
//!
//! Predicates are plain data; `observe` evaluates them against the API objects and its history. A name
//! pattern needs at least one match, and every match must satisfy the predicate. Predicates about the past
//! (`event`) stay true once they are true.

use serde::Deserialize;

use super::event_filter::EventFilter;
use super::field_path::FieldPath;
use crate::api::{ConditionStatus, PodPhase, TaintEffect};
use crate::check::ScenarioChecker;
use crate::scalar_types::ObjectRef;
use crate::syntax_tree::spanned::Spanned;
use crate::target::Election;

/// A condition on the cluster at one point in time.
#[derive(Clone, Debug, PartialEq, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Predicate {
    /// The pod or node is ready, or the workload has enough ready pods. A completed pod that will not restart
    /// also counts.
    Ready(Replicas),
    /// Enough pods of a workload have been ready for `minReadySeconds`.
    Available(Replicas),
    /// All pods of a Deployment, StatefulSet or DaemonSet are updated and available.
    RolledOut(ObjectArg),
    /// The number of matching pods is within bounds.
    Pods(PodsPredicate),
    /// An object's status condition has the expected value.
    Condition(HasCondition),
    /// A matching object exists.
    Exists(ObjectArg),
    /// A matching object exists, and all matches are encrypted in etcd.
    Encrypted(ObjectArg),
    /// The number of a Service's ready endpoints is within bounds.
    Endpoints(EndpointsPredicate),
    /// There is exactly one leader, known to its peers or the API server.
    Leader(LeaderPredicate),
    /// A node has a taint.
    Tainted(Tainted),
    /// A node is cordoned (`spec.unschedulable`).
    Cordoned(Spanned<String>),
    /// A matching Event has occurred.
    Event(EventFilter),
    /// A field in the object's Kubernetes JSON representation has the expected value, or is within bounds.
    Field(FieldPredicate),
    /// A user is allowed to perform an action, as in `kubectl auth can-i`.
    Can(AccessCheck),
    /// Exactly these subjects may perform an action, apart from cluster administrators.
    WhoCan(WhoCan),
    /// A file has the expected content in every ready pod of an object.
    Data(FileContentPredicate),
    /// The audit log contains a matching entry. Stays true once it is true.
    Audited(Audited),
    /// A command produced matching output. Stays true once it is true.
    Answer(CommandOutputPredicate),
    /// The history of an etcd key is linearizable so far. Also holds before the first read.
    Linearizable(Linearizable),
    /// The specified etcd safety property has held so far. If no property is specified, all of them are
    /// checked.
    Holds(Holds),
    /// etcd is in this state.
    Etcd(EtcdState),
    /// All of these hold.
    All(Vec<Predicate>),
    /// At least one of the nested predicates is true.
    Any(Vec<Predicate>),
    /// The inner predicate is false.
    Not(Box<Predicate>),
}

/// A group that must have a leader.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
#[serde(rename = "Leader")]
pub struct LeaderPredicate {
    /// The group.
    pub of: Election,
    /// The number of the member that must lead. Default: any.
    #[serde(default)]
    pub is: Option<Spanned<u32>>,
}

/// A safety property of etcd.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
#[non_exhaustive]
pub struct Holds {
    /// The property name, such as `linearizability`. Default: all properties.
    #[serde(default)]
    pub property: Option<Spanned<String>>,
}

/// A state that etcd must recover to after faults.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum EtcdState {
    /// All members are running, follow one leader, have applied its whole log and store the same data.
    Converged,
    /// A load client completed a write and a linearizable read, both sent after the last fault began or
    /// ended.
    Serving,
}

/// An action to check authorization for.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
#[serde(rename = "Access")]
pub struct AccessCheck {
    /// The subject: `ayse`, `user/ayse`, `group/dev`, `serviceaccount/shop/robot` or
    /// `system:serviceaccount:shop:robot`.
    pub user: String,
    /// The API verb to check, such as `get`, `list`, `create` or `delete`.
    pub verb: String,
    /// The RBAC resource (`pods`, `pods/log`, `deployments.apps`) or a path (`/healthz`).
    pub resource: String,
    /// The namespace. Default: `default`; empty means cluster-wide.
    #[serde(default = "default_namespace")]
    pub namespace: String,
    /// The user's groups. Default: only `system:authenticated`.
    #[serde(default)]
    pub groups: Vec<String>,
    /// The object name. Default: any.
    #[serde(default)]
    pub name: String,
}

/// The subjects that are allowed to perform an action.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
pub struct WhoCan {
    /// The API verb to check, such as `get`, `list`, `create` or `delete`.
    pub verb: String,
    /// The RBAC resource: `pods`, `pods/log`, `deployments.apps`.
    pub resource: String,
    /// The namespace. Default: `default`; empty means cluster-wide.
    #[serde(default = "default_namespace")]
    pub namespace: String,
    /// The expected subjects: `user/ayse`, `group/dev`, `serviceaccount/shop/robot`. Default: none.
    #[serde(default)]
    pub are: Vec<String>,
}

fn default_namespace() -> String {
    "default".to_owned()
}

/// An object and a number of replicas.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
pub struct Replicas {
    /// The object to check.
    pub of: Spanned<ObjectRef>,
    /// The minimum number of replicas. Default: `spec.replicas`.
    #[serde(default)]
    pub replicas: Option<u32>,
}

/// The argument of a predicate that takes only an object.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
#[serde(rename = "Whose")]
pub struct ObjectArg {
    /// The object to check.
    pub of: Spanned<ObjectRef>,
}

/// Bounds on the number of matching pods.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
#[serde(rename = "Pods")]
pub struct PodsPredicate {
    /// A Deployment, ReplicaSet, Service, namespace or pod name. Default: all pods except the system pods in
    /// `kube-system`.
    #[serde(default)]
    pub of: Option<Spanned<ObjectRef>>,
    /// The pod phase. Default: any.
    #[serde(default)]
    pub phase: Option<PodPhase>,
    /// The required readiness. Default: any.
    #[serde(default)]
    pub ready: Option<bool>,
    /// The node that the pods run on. Default: any node or none.
    #[serde(default)]
    pub on: Option<Spanned<String>>,
    /// The minimum count.
    #[serde(default)]
    pub at_least: Option<u64>,
    /// The maximum count.
    #[serde(default)]
    pub at_most: Option<u64>,
    /// The exact count.
    #[serde(default)]
    pub exactly: Option<u64>,
}

/// A predicate that checks a status condition of an object.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
pub struct HasCondition {
    /// The object to check.
    pub of: Spanned<ObjectRef>,
    /// The condition, such as `Ready`.
    pub kind: String,
    /// The expected status.
    pub is: ConditionStatus,
    /// The expected reason. Default: any.
    #[serde(default)]
    pub reason: Option<String>,
}

/// Bounds on the number of a Service's ready endpoints.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
#[serde(rename = "Endpoints")]
pub struct EndpointsPredicate {
    /// The Service: `frontend` or `shop/frontend`.
    pub service: Spanned<String>,
    /// The minimum count.
    #[serde(default)]
    pub at_least: Option<u64>,
    /// The maximum count.
    #[serde(default)]
    pub at_most: Option<u64>,
    /// The exact count.
    #[serde(default)]
    pub exactly: Option<u64>,
}

/// A taint on a node.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
pub struct Tainted {
    /// The node name.
    pub node: Spanned<String>,
    /// The key of the taint.
    pub key: String,
    /// The taint effect. Default: any.
    #[serde(default)]
    pub effect: Option<TaintEffect>,
}

/// A predicate that checks the value of a field in an object.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
#[serde(rename = "Field")]
pub struct FieldPredicate {
    /// The object to check.
    pub of: Spanned<ObjectRef>,
    /// The field path: `status.readyReplicas`, `spec.template.spec.containers[0].image`,
    /// `metadata.annotations['deployment.kubernetes.io/revision']`.
    pub path: Spanned<FieldPath>,
    /// The expected value, which is compared according to the field's type.
    #[serde(default)]
    pub is: Option<crate::schema::Scalar>,
    /// The minimum of a number or a quantity, in place of `is`.
    #[serde(default)]
    pub at_least: Option<Spanned<crate::schema::Scalar>>,
    /// The maximum of a number or a quantity, in place of `is`.
    #[serde(default)]
    pub at_most: Option<Spanned<crate::schema::Scalar>>,
}

/// Selects audit log entries. Unset fields match anything.
#[derive(Clone, Debug, Default, PartialEq, Eq, Deserialize)]
#[serde(default)]
pub struct Audited {
    /// The authenticated or impersonated subject, written as for `can`.
    pub user: Option<String>,
    /// The API verb to match, such as `get`, `create`, `patch` or `delete`.
    pub verb: Option<String>,
    /// The object of the request.
    pub of: Option<Spanned<ObjectRef>>,
    /// The HTTP status code.
    pub code: Option<u16>,
}

/// The expected output of a command.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
#[serde(rename = "Answer")]
pub struct CommandOutputPredicate {
    /// The command's prefix: `etcdctl get /registry/pods`, `kubectl scale`.
    pub to: String,
    /// A substring of the output or error. Default: any.
    #[serde(default)]
    pub says: Option<String>,
    /// Whether the command is expected to fail. By default, both successful and failed commands match.
    #[serde(default)]
    pub failed: Option<bool>,
}

/// Selects the `etcdctl` operations on one key.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
pub struct Linearizable {
    /// The key. No other client may write it.
    pub key: String,
    /// Ignores commands that contain this text, such as `--consistency=s`. Default: none are ignored.
    #[serde(default)]
    pub without: Option<String>,
}

/// The expected content of a file in pods. False if no pod is ready.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
#[serde(rename = "Data")]
pub struct FileContentPredicate {
    /// A pod or workload.
    pub of: Spanned<ObjectRef>,
    /// The path inside the container.
    pub path: String,
    /// The expected content. Default: the file only has to exist.
    #[serde(default)]
    pub is: Option<crate::schema::Scalar>,
    /// The container name. Default: the first container.
    #[serde(default)]
    pub container: Option<String>,
}

impl Predicate {
    /// The RBAC subjects that this predicate itself names, as they are written.
    pub fn subjects(&self) -> &[String] {
        if let Predicate::Can(spec) = self {
            // Without a user, the predicate asks about its `groups` alone.
            let is_about_groups = spec.user.is_empty() && !spec.groups.is_empty();
            if is_about_groups { &[] } else { std::slice::from_ref(&spec.user) }
        } else if let Predicate::WhoCan(spec) = self {
            &spec.are
        } else if let Predicate::Audited(spec) = self {
            // The entry of a caller who could not be authenticated has an empty user.
            if spec.user.as_deref() == Some("") { &[] } else { spec.user.as_slice() }
        } else {
            &[]
        }
    }

    /// Checks every name in the predicate.
    pub(crate) fn check(&self, check: &mut ScenarioChecker<'_>) {
        if check.reject_kubernetes_predicate(self) {
            return;
        }
        self.subjects().iter().for_each(|subject| check.check_subject(subject));
        match self {
            Predicate::Ready(args) | Predicate::Available(args) => {
                check.check_readiness_target(&args.of);
                check.check_replica_bound(args.replicas);
            }
            Predicate::RolledOut(args) => check.rolling(&args.of),
            Predicate::Exists(args) | Predicate::Encrypted(args) => check.object(&args.of),
            Predicate::Pods(pods) => {
                if let Some(reference) = &pods.of {
                    check.check_pod_source(reference);
                }
                if let Some(node) = &pods.on {
                    check.node(node);
                }
                check.check_count_bounds([pods.at_least, pods.at_most, pods.exactly]);
            }
            Predicate::Condition(condition) => check.check_condition_target(&condition.of),
            Predicate::Endpoints(endpoints) => {
                check.service(&endpoints.service);
                check.check_count_bounds([
                    endpoints.at_least,
                    endpoints.at_most,
                    endpoints.exactly,
                ]);
            }
            Predicate::Leader(leader) => {
                if let Some(number) = &leader.is {
                    check.check_candidate(leader.of, number);
                }
            }
            Predicate::Answer(_) | Predicate::Linearizable(_) => {}
            Predicate::Holds(args) => {
                args.property.iter().for_each(|name| check.check_etcd_property(name))
            }
            Predicate::Etcd(_) => {}
            Predicate::Can(_) | Predicate::WhoCan(_) => check.roles_alone(),
            Predicate::Tainted(tainted) => check.node(&tainted.node),
            Predicate::Cordoned(node) => check.node(node),
            Predicate::Event(filter) => filter.check(check),
            Predicate::Audited(filter) => {
                filter.of.iter().for_each(|reference| check.object(reference));
                check.require_audit_log();
            }
            Predicate::Data(data) => check.pod_owner(&data.of),
            Predicate::Field(field) => {
                check.object(&field.of);
                check.field(&field.of, &field.path);
                check.check_field_value(field);
            }
            Predicate::All(parts) | Predicate::Any(parts) => {
                check.check_operand_count(matches!(self, Predicate::All(_)), parts.len());
                parts.iter().for_each(|part| part.check(check));
            }
            Predicate::Not(part) => part.check(check),
        }
    }
}
