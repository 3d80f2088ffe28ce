//! What a predicate or an expectation observed.
//!
//! Invariant: verdicts and sentences are decided by the variant and its fields. The English text is only the
//! `Display`, which JSON output carries, so it must not change.

use std::fmt;

use crate::api::Str;
use crate::kernel::{SimTime, Span};
use crate::operating_cost::OperatingCost;

/// The value that made a predicate true or false, or that violated an expectation.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub enum ObservedValue {
    /// Nothing has been evaluated.
    #[default]
    Nothing,
    /// The Event, the answer or the state of etcd occurred.
    Seen,
    /// The Event, the answer or the state of etcd did not occur.
    NotSeen,
    /// No object matches the reference.
    Missing,
    /// An object matches the reference.
    Exists,
    /// The number of ready replicas.
    Ready(ReplicaCount),
    /// The number of available replicas.
    Available(ReplicaCount),
    /// The progress of a rollout.
    Rollout {
        /// The replicas that have the current template.
        updated: ReplicaCount,
        /// The available replicas of all revisions.
        available: i64,
        /// The replicas of all revisions.
        total: i64,
    },
    /// The number of matching pods.
    Pods(u64),
    /// The number of ready endpoints of a Service.
    ReadyEndpoints(u64),
    /// The number of matching Events.
    Events(u64),
    /// The elections that were won in a window.
    Elections {
        /// The number of elections.
        count: u64,
        /// The winner of the last election.
        last_winner: Option<Str>,
    },
    /// The name of the leader, if there is one.
    Leader(Option<String>),
    /// The keys of a node's taints.
    Taints(Vec<Str>),
    /// A node's `spec.unschedulable`.
    Unschedulable(bool),
    /// The prefix of an encrypted value in etcd, or `None` for plain text.
    Encryption(Option<String>),
    /// A condition of an object.
    Condition {
        /// The condition's `type`.
        kind: String,
        /// Its `status` and `reason`, or `None` if the object lacks the condition.
        status: Option<(String, String)>,
    },
    /// A field of an object.
    Field {
        /// The field's path.
        path: String,
        /// The field's value, as text.
        value: String,
    },
    /// The binding or group that grants a permission, or `None` if it is denied.
    Grant(Option<String>),
    /// The subjects that have a permission.
    Subjects(Vec<String>),
    /// A `data` predicate had no pod to read.
    NoReadyPod,
    /// A file in a pod.
    File {
        /// The pod's name.
        pod: Str,
        /// The file's content, or `None` if there is no such file.
        content: Option<String>,
    },
    /// No entry of the audit log matches.
    NoAuditEntry,
    /// The matching entry of the audit log.
    AuditEntry {
        /// Who sent the request.
        user: String,
        /// The request's verb.
        verb: String,
        /// The name of the object.
        name: Str,
    },
    /// What a command printed.
    CommandOutput(String),
    /// A read that no linearizable history explains.
    ImpossibleRead {
        /// The command line.
        command: String,
        /// The value that it returned, or `None` if the key did not exist.
        value: Option<String>,
    },
    /// The name of a violated safety property of etcd.
    ViolatedProperty(&'static str),
    /// The object and the values that violate a guarantee.
    ViolatedGuarantee(String),
    /// The times at which the predicates of a `before` first held.
    Order {
        /// The time of the predicate `first`.
        first: Option<SimTime>,
        /// The time of the predicate `then`.
        then: Option<SimTime>,
    },
    /// The requests in an expectation's window.
    Requests(Box<ObservedRequests>),
    /// The downtime and the manual work.
    Upkeep(Box<OperatingCost>),
    /// Every operand of an `all` holds.
    AllHold,
    /// The value of the object that decided a predicate with a name pattern.
    OfObject(Str, Box<ObservedValue>),
    /// The value of an operand of `all` or `any`.
    OfOperand(OperandLabel, Box<ObservedValue>),
    /// The values of the operands of an `any`, none of which holds.
    Alternatives(Vec<ObservedValue>),
}

/// A number of replicas beside the desired number.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ReplicaCount {
    /// The observed number.
    pub actual: i64,
    /// The number in the predicate, or else in the object's spec.
    pub desired: i64,
}

/// The short label of an operand of `all` or `any`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct OperandLabel {
    /// The whole label, such as `not(ready(deployment/web))`.
    pub text: String,
    /// What the operand examines, such as `deployment/web`.
    pub subject: String,
}

/// The requests that a `requests` expectation counted.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ObservedRequests {
    /// The number of served requests, including those that were in flight at the end of the run.
    pub served: u64,
    /// The number of lost requests, including those that were in flight at the end of the run.
    pub lost: u64,
    /// The highest 99th percentile latency of all clients, or `None` if no latency was measured. It is the lowest
    /// one if `is_too_fast`.
    pub p99: Option<Span>,
    /// Whether the latency is below `p99_at_least`, while `p99_at_most` is met or not set.
    pub is_too_fast: bool,
    /// Whether that percentile is a request that timed out, so that `p99` is only a lower bound.
    pub is_p99_timeout: bool,
    /// The number of pods that answered, if the expectation limits it.
    pub pods: Option<u64>,
    /// The number of answers from the client's own node, if the expectation limits it.
    pub node_local: Option<u64>,
    /// `served` and `lost` at the end of the run, if requests in flight were lost afterwards.
    pub at_end: Option<(u64, u64)>,
}

impl ObservedValue {
    /// The label of the operand that decided an `all` or `any`. Alternatives all failed, so the first stands for them.
    pub fn deciding_operand(&self) -> Option<&OperandLabel> {
        if let ObservedValue::Alternatives(values) = self {
            return values.first()?.deciding_operand();
        }
        let ObservedValue::OfOperand(label, _) = self else { return None };
        Some(label)
    }

    /// Whether the deciding predicate found no object. Of alternatives, only the last is considered.
    pub(crate) fn is_missing_object(&self) -> bool {
        if let ObservedValue::Alternatives(values) = self {
            values.last().is_some_and(ObservedValue::is_missing_object)
        } else if let ObservedValue::OfOperand(_, value) | ObservedValue::OfObject(_, value) = self
        {
            value.is_missing_object()
        } else {
            *self == ObservedValue::Missing
        }
    }

    /// The first count of ready replicas that is lower than the desired number.
    pub fn ready_shortfall(&self) -> Option<ReplicaCount> {
        if let ObservedValue::Alternatives(values) = self {
            return values.iter().find_map(ObservedValue::ready_shortfall);
        }
        if let ObservedValue::OfOperand(_, value) | ObservedValue::OfObject(_, value) = self {
            return value.ready_shortfall();
        }
        let ObservedValue::Ready(count) = self else { return None };
        (count.actual < count.desired).then_some(*count)
    }

    /// The counts of a `requests` expectation.
    pub fn requests(&self) -> Option<&ObservedRequests> {
        let ObservedValue::Requests(requests) = self else { return None };
        Some(requests)
    }
}

impl fmt::Display for ObservedValue {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            ObservedValue::Nothing => Ok(()),
            ObservedValue::Seen => f.write_str("seen"),
            ObservedValue::NotSeen => f.write_str("not seen"),
            ObservedValue::Missing => f.write_str("missing"),
            ObservedValue::Exists => f.write_str("exists"),
            ObservedValue::Ready(count) => write!(f, "ready {count}"),
            ObservedValue::Available(count) => write!(f, "available {count}"),
            ObservedValue::Rollout { updated, available, total } => {
                write!(f, "updated {updated}, available {available}, total {total}")
            }
            ObservedValue::Pods(count) => write!(f, "{count} pods"),
            ObservedValue::ReadyEndpoints(count) => write!(f, "{count} ready endpoints"),
            ObservedValue::Events(count) => write!(f, "{count}"),
            ObservedValue::Elections { count: 1, .. } => f.write_str("1 election"),
            ObservedValue::Elections { count, .. } => write!(f, "{count} elections"),
            ObservedValue::Leader(Some(name)) => write!(f, "leader {name}"),
            ObservedValue::Leader(None) => f.write_str("no leader"),
            ObservedValue::Taints(keys) => write!(f, "taints [{}]", keys.join(", ")),
            ObservedValue::Unschedulable(value) => write!(f, "unschedulable={value}"),
            ObservedValue::Encryption(prefix) => {
                f.write_str(prefix.as_deref().unwrap_or("readable"))
            }
            ObservedValue::Condition { kind, status: Some((status, reason)) } => {
                write!(f, "{kind}={status} ({reason})")
            }
            ObservedValue::Condition { kind, status: None } => write!(f, "{kind} unset"),
            ObservedValue::Field { path, value } => write!(f, "{path} = {value}"),
            ObservedValue::Grant(Some(source)) => write!(f, "yes: {source}"),
            ObservedValue::Grant(None) => f.write_str("no"),
            ObservedValue::Subjects(subjects) => f.write_str(&subjects.join(", ")),
            ObservedValue::NoReadyPod => f.write_str("no ready pod"),
            ObservedValue::File { pod, content: Some(content) } => write!(f, "{pod}: {content:?}"),
            ObservedValue::File { pod, content: None } => write!(f, "{pod}: no such file"),
            ObservedValue::NoAuditEntry => f.write_str("no such entry"),
            ObservedValue::AuditEntry { user, verb, name } => write!(f, "{user} {verb} {name}"),
            ObservedValue::CommandOutput(text) | ObservedValue::ViolatedGuarantee(text) => {
                f.write_str(text)
            }
            ObservedValue::ImpossibleRead { command, value } => {
                write!(f, "{command} → {}", value.as_deref().unwrap_or("-"))
            }
            ObservedValue::ViolatedProperty(name) => write!(f, "broken {name}"),
            ObservedValue::Order { first, then } => {
                write!(f, "first: {}, then: {}", or_dash(*first), or_dash(*then))
            }
            ObservedValue::Requests(requests) => write!(f, "{requests}"),
            ObservedValue::Upkeep(cost) => write!(f, "{cost}"),
            ObservedValue::AllHold => f.write_str("all hold"),
            ObservedValue::OfObject(name, value) => write!(f, "`{name}`: {value}"),
            ObservedValue::OfOperand(label, value) => write!(f, "`{}`: {value}", label.text),
            ObservedValue::Alternatives(values) => {
                let texts: Vec<String> = values.iter().map(ToString::to_string).collect();
                f.write_str(&texts.join("; "))
            }
        }
    }
}

fn or_dash(value: Option<impl fmt::Display>) -> String {
    value.map_or_else(|| "-".to_owned(), |value| value.to_string())
}

impl ReplicaCount {
    /// Converts both numbers.
    pub fn new(actual: impl Into<i64>, desired: impl Into<i64>) -> ReplicaCount {
        ReplicaCount { actual: actual.into(), desired: desired.into() }
    }
}

impl fmt::Display for ReplicaCount {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}/{}", self.actual, self.desired)
    }
}

impl ObservedRequests {
    /// The percentile in the notation of scenario files, such as `32ms`, `>5s` or `-`.
    pub fn p99_text(&self) -> String {
        format!("{}{}", if self.is_p99_timeout { ">" } else { "" }, or_dash(self.p99))
    }
}

impl fmt::Display for ObservedRequests {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "served {}, lost {}, p99 {}", self.served, self.lost, self.p99_text())?;
        if let Some(pods) = self.pods {
            write!(f, ", pods {pods}")?;
        }
        if let Some(node_local) = self.node_local {
            write!(f, ", near {node_local}")?;
        }
        if let Some((served, lost)) = self.at_end {
            write!(f, ", by the end {served}/{lost}")?;
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn operand(text: &str, value: ObservedValue) -> ObservedValue {
        let label = OperandLabel { text: text.to_owned(), subject: String::new() };
        ObservedValue::OfOperand(label, Box::new(value))
    }

    #[test]
    fn text_of_the_user_is_not_a_missing_object() {
        let field = ObservedValue::Field { path: "data.state".into(), value: "missing".into() };
        assert!(!field.is_missing_object());
        assert!(!ObservedValue::CommandOutput("missing".into()).is_missing_object());
        assert!(operand("exists(pod/a)", ObservedValue::Missing).is_missing_object());
    }

    #[test]
    fn shortfall_is_the_first_ready_count_below_the_desired_one() {
        let ready = |actual, desired| ObservedValue::Ready(ReplicaCount { actual, desired });
        let value = ObservedValue::Alternatives(vec![
            operand("ready(a)", ready(3, 2)),
            ObservedValue::Available(ReplicaCount::new(0, 4)),
            operand("ready(b)", ready(1, 2)),
        ]);
        assert_eq!(value.ready_shortfall(), Some(ReplicaCount::new(1, 2)));
        assert_eq!(ObservedValue::CommandOutput("ready 1/2".into()).ready_shortfall(), None);
    }

    #[test]
    fn alternatives_are_listed_in_order_and_the_first_one_decides() {
        let value = ObservedValue::Alternatives(vec![
            operand("pods()", ObservedValue::Pods(2)),
            operand("leader(etcd)", ObservedValue::Leader(None)),
        ]);
        assert_eq!(value.to_string(), "`pods()`: 2 pods; `leader(etcd)`: no leader");
        assert_eq!(value.deciding_operand().map(|label| label.text.as_str()), Some("pods()"));
    }
}
