//! Short labels for the operands of `all` and `any`, similar to scenario syntax.

use crate::observed_value::OperandLabel;
use crate::scenario::expect::event_filter::EventFilter;
use crate::scenario::expect::predicate::Predicate;

/// Returns a label such as `ready(deployment/web)`, or `None` for `all` and `any`, whose operands have their
/// own labels.
pub(crate) fn predicate_label(predicate: &Predicate) -> Option<OperandLabel> {
    let (word, subject) = match predicate {
        Predicate::Ready(spec) => ("ready", spec.of.value.to_string()),
        Predicate::Available(spec) => ("available", spec.of.value.to_string()),
        Predicate::RolledOut(spec) => ("rolled_out", spec.of.value.to_string()),
        Predicate::Exists(spec) => ("exists", spec.of.value.to_string()),
        Predicate::Encrypted(spec) => ("encrypted", spec.of.value.to_string()),
        Predicate::Pods(spec) => {
            let target = spec.of.as_ref().map(|target| target.value.to_string());
            let phase = spec.phase.map(|phase| format!("{phase:?}"));
            let ready = spec.ready.map(|ready| format!("ready: {ready}"));
            let node = spec.on.as_ref().map(|node| format!("on: {}", node.value));
            ("pods", join_present([target, phase, ready, node]))
        }
        Predicate::Condition(spec) => ("condition", format!("{}, {}", spec.of.value, spec.kind)),
        Predicate::Endpoints(spec) => ("endpoints", spec.service.value.clone()),
        Predicate::Leader(spec) => ("leader", spec.of.to_string()),
        Predicate::Tainted(spec) => ("tainted", format!("{}, {}", spec.node.value, spec.key)),
        Predicate::Cordoned(node) => ("cordoned", node.value.clone()),
        Predicate::Event(filter) => ("event", event_label(filter)),
        Predicate::Field(spec) => ("field", format!("{}, {}", spec.of.value, spec.path.value)),
        Predicate::Can(spec) => ("can", format!("{}, {} {}", spec.user, spec.verb, spec.resource)),
        Predicate::WhoCan(spec) => ("who_can", format!("{} {}", spec.verb, spec.resource)),
        Predicate::Data(spec) => ("data", format!("{}, {}", spec.of.value, spec.path)),
        Predicate::Audited(spec) => {
            let target = spec.of.as_ref().map(|target| target.value.to_string());
            let code = spec.code.map(|code| code.to_string());
            ("audited", join_present([spec.user.clone(), spec.verb.clone(), target, code]))
        }
        Predicate::Answer(spec) => ("answer", spec.to.clone()),
        Predicate::Linearizable(spec) => ("linearizable", spec.key.clone()),
        Predicate::Holds(spec) => (
            "holds",
            spec.property.as_ref().map(|property| property.value.clone()).unwrap_or_default(),
        ),
        Predicate::Etcd(state) => ("etcd", format!("{state:?}").to_lowercase()),
        Predicate::Not(part) => {
            let label = predicate_label(part)?;
            return Some(OperandLabel { text: format!("not({})", label.text), ..label });
        }
        Predicate::All(_) | Predicate::Any(_) => return None,
    };
    Some(OperandLabel { text: format!("{word}({subject})"), subject })
}

fn event_label(filter: &EventFilter) -> String {
    join_present([
        filter.reason.as_ref().map(|reason| reason.value.clone()),
        filter.kind.map(|kind| format!("{kind:?}")),
        filter.about.as_ref().map(|target| target.value.to_string()),
        filter.contains.as_ref().map(|part| format!("{part:?}")),
    ])
}

fn join_present(parts: [Option<String>; 4]) -> String {
    parts.into_iter().flatten().collect::<Vec<_>>().join(", ")
}
