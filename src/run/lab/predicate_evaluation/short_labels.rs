//! Short labels for the parts of `all` and `any`, close to how a scenario spells them.

use crate::scenario::expect::event_filter::EventFilter;
use crate::scenario::expect::predicate::Predicate;

/// `ready(deployment/web)`. None for `all` and `any`, whose parts have their own labels.
pub(in crate::lab) fn label(predicate: &Predicate) -> Option<String> {
    let (word, subject) = match predicate {
        Predicate::Ready(what) => ("ready", what.of.value.to_string()),
        Predicate::Available(what) => ("available", what.of.value.to_string()),
        Predicate::RolledOut(what) => ("rolled_out", what.of.value.to_string()),
        Predicate::Exists(what) => ("exists", what.of.value.to_string()),
        Predicate::Encrypted(what) => ("encrypted", what.of.value.to_string()),
        Predicate::Pods(what) => {
            let of = what.of.as_ref().map(|of| of.value.to_string());
            let phase = what.phase.map(|phase| format!("{phase:?}"));
            let ready = what.ready.map(|ready| format!("ready: {ready}"));
            let on = what.on.as_ref().map(|node| format!("on: {}", node.value));
            ("pods", joined([of, phase, ready, on]))
        }
        Predicate::Condition(what) => ("condition", format!("{}, {}", what.of.value, what.kind)),
        Predicate::Endpoints(what) => ("endpoints", what.service.value.clone()),
        Predicate::Leader(election) => ("leader", election.to_string()),
        Predicate::Tainted(what) => ("tainted", format!("{}, {}", what.node.value, what.key)),
        Predicate::Cordoned(node) => ("cordoned", node.value.clone()),
        Predicate::Event(filter) => ("event", event(filter)),
        Predicate::Field(what) => ("field", format!("{}, {}", what.of.value, what.path.value)),
        Predicate::Can(what) => ("can", format!("{}, {} {}", what.user, what.verb, what.resource)),
        Predicate::WhoCan(what) => ("who_can", format!("{} {}", what.verb, what.resource)),
        Predicate::Data(what) => ("data", format!("{}, {}", what.of.value, what.path)),
        Predicate::Audited(what) => {
            let of = what.of.as_ref().map(|of| of.value.to_string());
            let code = what.code.map(|code| code.to_string());
            ("audited", joined([what.user.clone(), what.verb.clone(), of, code]))
        }
        Predicate::Answer(what) => ("answer", what.to.clone()),
        Predicate::Linearizable(what) => ("linearizable", what.key.clone()),
        Predicate::Holds(what) => {
            ("holds", what.property.as_ref().map(|it| it.value.clone()).unwrap_or_default())
        }
        Predicate::Etcd(state) => ("etcd", format!("{state:?}").to_lowercase()),
        Predicate::Not(part) => ("not", label(part)?),
        Predicate::All(_) | Predicate::Any(_) => return None,
    };
    Some(format!("{word}({subject})"))
}

fn event(filter: &EventFilter) -> String {
    joined([
        filter.reason.as_ref().map(|reason| reason.value.clone()),
        filter.kind.map(|kind| format!("{kind:?}")),
        filter.about.as_ref().map(|about| about.value.to_string()),
        filter.contains.as_ref().map(|part| format!("{part:?}")),
    ])
}

fn joined(parts: [Option<String>; 4]) -> String {
    parts.into_iter().flatten().collect::<Vec<_>>().join(", ")
}
