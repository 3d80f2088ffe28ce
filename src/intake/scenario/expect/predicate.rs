//! Predicates on the state of a cluster at one point in time.
//!
//! A predicate here is data; `observe` answers it over the objects of the API server and over what
//! it has seen. A name pattern needs at least one match, and every match must fit. Predicates about the past (`event`) become true once and stay true.

use serde::Deserialize;

use super::event_filter::EventFilter;
use super::field_path::FieldPath;
use crate::api::{ConditionStatus, PodPhase, TaintEffect};
use crate::scenario::check::Check;
use crate::scenario::scalar_types::ObjectRef;
use crate::scenario::syntax_tree::spanned::Spanned;
use crate::scenario::target::Election;

/// What can be true at a moment.
#[derive(Clone, Debug, PartialEq, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Predicate {
    /// So many pods of a workload (or the pod, or the node) are ready. A pod that
    /// has done its work and is not to be started again counts, too.
    Ready(Replicas),
    /// So many pods of a workload have been ready for `minReadySeconds`.
    Available(Replicas),
    /// A Deployment, StatefulSet or DaemonSet has nothing but updated, available pods.
    RolledOut(Whose),
    /// So many pods of an object, in a phase, on a machine.
    Pods(Pods),
    /// A status condition has a value.
    Condition(HasCondition),
    /// There is such an object.
    Exists(Whose),
    /// There is such an object, and all of them are encrypted in etcd.
    Encrypted(Whose),
    /// So many ready addresses stand behind a Service.
    Endpoints(Endpoints),
    /// Exactly one leads, and the others (or the API server) know it.
    Leader(Election),
    /// A machine has a taint.
    Tainted(Tainted),
    /// Pods may not be placed on a machine (`spec.unschedulable`).
    Cordoned(Spanned<String>),
    /// Such an Event has been seen.
    Event(EventFilter),
    /// A field of an object, in Kubernetes' JSON form, has a value.
    Field(Field),
    /// Somebody may do something: `kubectl auth can-i`.
    Can(Access),
    /// Exactly these may do something, besides the cluster's administrators.
    WhoCan(WhoCan),
    /// Every ready pod of an object finds this in a file.
    Data(Data),
    /// Such an entry stands in the audit trail. It becomes true once and stays true.
    Audited(Audited),
    /// A typed command was answered so. It becomes true once and stays true.
    Answer(Answer),
    /// One copy of an etcd key could have given all answers so far. It also holds before the first read
    /// is answered.
    Linearizable(Linearizable),
    /// A safety property of etcd, or each of them, has not been broken so far.
    Holds(Holds),
    /// etcd is in this state.
    Etcd(EtcdState),
    /// All of these hold.
    All(Vec<Predicate>),
    /// At least one of these holds.
    Any(Vec<Predicate>),
    /// This does not hold.
    Not(Box<Predicate>),
}

/// A safety property of etcd.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
#[non_exhaustive]
pub struct Holds {
    /// Its name: `linearizability`. Default: all of them.
    #[serde(default)]
    pub property: Option<Spanned<String>>,
}

/// What etcd must come back to when the faults are over.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum EtcdState {
    /// All members run, follow one leader, and have applied its whole log, with the same data.
    Converged,
    /// A write and a linearizable read of a load, sent since a fault last began or ended, have succeeded.
    Serving,
}

/// What somebody wants to do.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
pub struct Access {
    /// The user name; that of a service account is `system:serviceaccount:NAMESPACE:NAME`.
    pub user: String,
    /// `get`, `list`, `create`, `delete` …
    pub verb: String,
    /// With what, as rules spell it: `pods`, `pods/log`, `deployments.apps`; or a path, `/healthz`.
    pub resource: String,
    /// Where. Default: `default`; empty means the whole cluster.
    #[serde(default = "default_namespace")]
    pub namespace: String,
    /// The user's groups. Default: none but that of everybody who is known.
    #[serde(default)]
    pub groups: Vec<String>,
    /// With which object. Default: with any.
    #[serde(default)]
    pub name: String,
}

/// Who may do something.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
pub struct WhoCan {
    /// `get`, `list`, `create`, `delete` …
    pub verb: String,
    /// With what, as rules spell it: `pods`, `pods/log`, `deployments.apps`.
    pub resource: String,
    /// Where. Default: `default`; empty means the whole cluster.
    #[serde(default = "default_namespace")]
    pub namespace: String,
    /// Who: `user/ayse`, `group/dev`, `serviceaccount/shop/robot`. Default: nobody.
    #[serde(default)]
    pub are: Vec<String>,
}

fn default_namespace() -> String {
    "default".to_owned()
}

/// An object and a number of replicas.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
pub struct Replicas {
    /// Which object.
    pub of: Spanned<ObjectRef>,
    /// At least how many. Default: as many as it wants (`spec.replicas`).
    #[serde(default)]
    pub replicas: Option<u32>,
}

/// An object.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
pub struct Whose {
    /// Which object.
    pub of: Spanned<ObjectRef>,
}

/// A number of pods.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
pub struct Pods {
    /// Whose: a Deployment, ReplicaSet or Service, a namespace, or pods by name.
    /// Default: all pods but those of the cluster itself, in `kube-system`.
    #[serde(default)]
    pub of: Option<Spanned<ObjectRef>>,
    /// In this phase. Default: in any.
    #[serde(default)]
    pub phase: Option<PodPhase>,
    /// Ready or not. Default: both.
    #[serde(default)]
    pub ready: Option<bool>,
    /// On this machine. Default: on any or none.
    #[serde(default)]
    pub on: Option<Spanned<String>>,
    /// At least so many.
    #[serde(default)]
    pub at_least: Option<u64>,
    /// At most so many.
    #[serde(default)]
    pub at_most: Option<u64>,
    /// Exactly so many.
    #[serde(default)]
    pub exactly: Option<u64>,
}

/// A condition of an object.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
pub struct HasCondition {
    /// Which object.
    pub of: Spanned<ObjectRef>,
    /// The condition, such as `Ready`.
    pub kind: String,
    /// Its value.
    pub is: ConditionStatus,
    /// Its reason. Default: any.
    #[serde(default)]
    pub reason: Option<String>,
}

/// A number of addresses behind a Service.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
pub struct Endpoints {
    /// Which Service: `frontend` or `shop/frontend`.
    pub service: Spanned<String>,
    /// At least so many.
    #[serde(default)]
    pub at_least: Option<u64>,
    /// At most so many.
    #[serde(default)]
    pub at_most: Option<u64>,
    /// Exactly so many.
    #[serde(default)]
    pub exactly: Option<u64>,
}

/// A taint of a machine.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
pub struct Tainted {
    /// Which machine.
    pub node: Spanned<String>,
    /// The key of the taint.
    pub key: String,
    /// Its effect. Default: any.
    #[serde(default)]
    pub effect: Option<TaintEffect>,
}

/// A field of an object.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
pub struct Field {
    /// Which object.
    pub of: Spanned<ObjectRef>,
    /// The way to the field: `status.readyReplicas`, `spec.template.spec.containers[0].image`,
    /// `metadata.annotations['deployment.kubernetes.io/revision']`.
    pub path: Spanned<FieldPath>,
    /// Its value as text.
    pub is: crate::scenario::schema::Scalar,
}

/// Entries of the audit trail; what is not written does not matter.
#[derive(Clone, Debug, Default, PartialEq, Eq, Deserialize)]
#[serde(default)]
pub struct Audited {
    /// Who: the user name, also that of whom somebody acts as.
    pub user: Option<String>,
    /// `get`, `create`, `patch`, `delete` …
    pub verb: Option<String>,
    /// With which object.
    pub of: Option<Spanned<ObjectRef>>,
    /// The HTTP code of the answer.
    pub code: Option<u16>,
}

/// What the terminal shows for a command.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
pub struct Answer {
    /// How the command begins: `etcdctl get /registry/pods`, `kubectl scale`.
    pub to: String,
    /// A part of the answer, or of the error. Default: any.
    #[serde(default)]
    pub says: Option<String>,
    /// Whether it is an error. Default: either.
    #[serde(default)]
    pub failed: Option<bool>,
}

/// What `etcdctl` did with one key.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
pub struct Linearizable {
    /// The key; nobody else writes it.
    pub key: String,
    /// Commands with these words do not count: `--consistency=s`. Default: all count.
    #[serde(default)]
    pub without: Option<String>,
}

/// What pods find in a file. Without a ready pod it does not hold.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
pub struct Data {
    /// Whose pods: a pod, or whatever has made them.
    pub of: Spanned<ObjectRef>,
    /// The file, as the program sees it.
    pub path: String,
    /// What is in it. Default: anything, as long as the file is there.
    #[serde(default)]
    pub is: Option<crate::scenario::schema::Scalar>,
    /// Which container looks. Default: the first.
    #[serde(default)]
    pub container: Option<String>,
}

impl Predicate {
    /// Checks every name in it.
    pub(in crate::scenario) fn check(&self, check: &mut Check<'_>) {
        if check.refuses_predicate(self) {
            return;
        }
        match self {
            Predicate::Ready(what) | Predicate::Available(what) => check.readiness(&what.of),
            Predicate::RolledOut(what) => check.rolling(&what.of),
            Predicate::Exists(what) | Predicate::Encrypted(what) => check.object(&what.of),
            Predicate::Pods(pods) => {
                if let Some(of) = &pods.of {
                    check.pod_source(of);
                }
                if let Some(node) = &pods.on {
                    check.node(node);
                }
                check.bounds([pods.at_least, pods.at_most, pods.exactly]);
            }
            Predicate::Condition(condition) => check.conditions(&condition.of),
            Predicate::Endpoints(endpoints) => {
                check.service(&endpoints.service);
                check.bounds([endpoints.at_least, endpoints.at_most, endpoints.exactly]);
            }
            Predicate::Leader(_) | Predicate::Answer(_) | Predicate::Linearizable(_) => {}
            Predicate::Holds(what) => what.property.iter().for_each(|name| check.property(name)),
            Predicate::Etcd(_) => {}
            Predicate::Can(_) | Predicate::WhoCan(_) => check.roles_alone(),
            Predicate::Tainted(tainted) => check.node(&tainted.node),
            Predicate::Cordoned(node) => check.node(node),
            Predicate::Event(filter) => filter.check(check),
            Predicate::Audited(filter) => {
                filter.of.iter().for_each(|of| check.object(of));
                check.trail();
            }
            Predicate::Data(data) => check.pod_owner(&data.of),
            Predicate::Field(field) => {
                check.object(&field.of);
                check.field(&field.of, &field.path);
            }
            Predicate::All(parts) | Predicate::Any(parts) => {
                parts.iter().for_each(|part| part.check(check));
            }
            Predicate::Not(part) => part.check(check),
        }
    }
}
