//! Groups of related facts, and their summary lines.

use crate::kernel::{OrderedMap, OrderedSet, SimTime, Span};
use crate::texts::narration::NarrationMessage;
use crate::texts::{Key as _, Lang};

use super::ordered_line_buffer::{LineSlot, NarrationLine};
use crate::narration::{LineSeverity, number_format};

/// A summary line also shows the time of its last event if the first and last events are at least this far
/// apart.
const MIN_REPORTED_SPREAD: Span = Span::secs(1);
const MAX_LISTED_NAMES: usize = 4;

/// Identifies a group of facts.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum FactGroupKey {
    Nodes,
    Created(String),
    Ready(String),
    Unready(String),
    Terminating(String),
    Deleted(String),
    Restarted(String, String),
    Files(String, String),
    Waits(String, String),
    Ended(String, String),
    Unschedulable(String, String),
    Rollout(String),
    Endpoints(String),
    Rules,
    Evicted,
    Event(String, String, String),
}

/// The facts that a group has collected so far.
#[derive(Clone, Debug)]
pub(super) struct FactGroup {
    pub(super) slot: LineSlot,
    pub(super) started_at: SimTime,
    pub(super) last: SimTime,
    /// Each member's name with a detail, such as its node.
    pub(super) members: OrderedMap<String, String>,
    /// The initial value of a changing quantity. `to` is the latest.
    pub(super) from: String,
    pub(super) to: String,
}

impl FactGroup {
    pub(super) fn new(slot: LineSlot, at: SimTime) -> Self {
        FactGroup {
            slot,
            started_at: at,
            last: at,
            members: OrderedMap::new(),
            from: String::new(),
            to: String::new(),
        }
    }

    /// The summary line, or `None` if there was no net change.
    pub(super) fn summary_line(&self, lang: Lang, group: &FactGroupKey) -> Option<NarrationLine> {
        let (tone, text) = summarize(lang, group, self)?;
        Some(NarrationLine { at: self.started_at, tone, text, note: String::new() })
    }
}

fn summarize(
    lang: Lang,
    group: &FactGroupKey,
    state: &FactGroup,
) -> Option<(LineSeverity, String)> {
    Some(match group {
        FactGroupKey::Rollout(_) => (LineSeverity::Neutral, state.to.clone()),
        FactGroupKey::Endpoints(service) => endpoints_summary(lang, service, state)?,
        FactGroupKey::Nodes => nodes_summary(lang, state),
        FactGroupKey::Rules => rules_summary(lang, state),
        FactGroupKey::Evicted => {
            let workloads = format_name_list(lang, state.members.keys().map(String::as_str));
            (
                LineSeverity::Warning,
                NarrationMessage::Evicted.fill(lang, &[("workloads", workloads)]),
            )
        }
        FactGroupKey::Event(owner, reason, kind) => event_line(lang, (owner, reason), kind, state),
        FactGroupKey::Created(owner) => {
            pods_summary(lang, (LineSeverity::Neutral, NarrationMessage::PodsCreated), owner, state)
        }
        FactGroupKey::Ready(owner) => {
            pods_summary(lang, (LineSeverity::Good, NarrationMessage::PodsReady), owner, state)
        }
        FactGroupKey::Unready(owner) => {
            pods_summary(lang, (LineSeverity::Warning, NarrationMessage::PodsUnready), owner, state)
        }
        FactGroupKey::Terminating(owner) => pods_summary(
            lang,
            (LineSeverity::Neutral, NarrationMessage::PodsTerminating),
            owner,
            state,
        ),
        FactGroupKey::Deleted(owner) => {
            pods_summary(lang, (LineSeverity::Neutral, NarrationMessage::PodsDeleted), owner, state)
        }
        FactGroupKey::Restarted(owner, reason) => {
            let key = (LineSeverity::Warning, NarrationMessage::PodsRestarted);
            pods_summary_with_reason(lang, key, (owner, reason), state)
        }
        FactGroupKey::Files(owner, source) => pods_summary_with_reason(
            lang,
            (LineSeverity::Neutral, NarrationMessage::PodsFiles),
            (owner, source),
            state,
        ),
        FactGroupKey::Waits(owner, service) => pods_summary_with_reason(
            lang,
            (LineSeverity::Warning, NarrationMessage::PodsWait),
            (owner, service),
            state,
        ),
        FactGroupKey::Ended(owner, phase) => {
            let tone = if phase == "Failed" { LineSeverity::Bad } else { LineSeverity::Neutral };
            let args = [
                ("workload", owner.clone()),
                ("count", state.members.len().to_string()),
                ("phase", phase.clone()),
            ];
            (tone, NarrationMessage::PodsFailed.fill(lang, &args))
        }
        FactGroupKey::Unschedulable(owner, message) => {
            let count = state.members.len().to_string();
            let args =
                [("workload", owner.clone()), ("count", count), ("message", message.clone())];
            (LineSeverity::Warning, NarrationMessage::PodsUnschedulable.fill(lang, &args))
        }
    })
}

fn pods_summary(
    lang: Lang,
    key: (LineSeverity, NarrationMessage),
    owner: &str,
    state: &FactGroup,
) -> (LineSeverity, String) {
    pods_summary_with_reason(lang, key, (owner, ""), state)
}

fn pods_summary_with_reason(
    lang: Lang,
    (tone, key): (LineSeverity, NarrationMessage),
    (owner, reason): (&str, &str),
    state: &FactGroup,
) -> (LineSeverity, String) {
    let nodes: OrderedSet<&str> =
        state.members.values().map(String::as_str).filter(|node| !node.is_empty()).collect();
    let nodes = if nodes.is_empty() {
        NarrationMessage::NoNode.text(lang).to_owned()
    } else {
        format_name_list(lang, nodes.into_iter())
    };
    let args = [
        ("workload", owner.to_owned()),
        ("count", state.members.len().to_string()),
        ("nodes", nodes),
        ("why", reason.to_owned()),
    ];
    let text = key.fill(lang, &args);
    if state.members.len() == 1 || state.last.since(state.started_at) < MIN_REPORTED_SPREAD {
        return (tone, text);
    }
    let args = [("text", text), ("at", number_format::format_timestamp(lang, state.last))];
    (tone, NarrationMessage::LastAt.fill(lang, &args))
}

fn endpoints_summary(
    lang: Lang,
    service: &str,
    state: &FactGroup,
) -> Option<(LineSeverity, String)> {
    if state.from == state.to {
        return None;
    }
    let number = |text: &str| text.parse::<u64>().unwrap_or(0);
    let tone = if number(&state.to) < number(&state.from) {
        LineSeverity::Warning
    } else {
        LineSeverity::Good
    };
    let args =
        [("service", service.to_owned()), ("from", state.from.clone()), ("to", state.to.clone())];
    let text = NarrationMessage::EndpointsChanged.fill(lang, &args);
    if state.members.is_empty() {
        return Some((tone, text));
    }
    let args = [("text", text), ("count", state.members.len().to_string())];
    Some((tone, NarrationMessage::WithRules.fill(lang, &args)))
}

fn nodes_summary(lang: Lang, state: &FactGroup) -> (LineSeverity, String) {
    let list = format_name_list(lang, state.members.keys().map(String::as_str));
    if state.members.len() == 1 {
        return (LineSeverity::Good, NarrationMessage::NodeReady.fill(lang, &[("node", list)]));
    }
    let args = [("count", state.members.len().to_string()), ("names", list)];
    (LineSeverity::Good, NarrationMessage::NodesReady.fill(lang, &args))
}

fn rules_summary(lang: Lang, state: &FactGroup) -> (LineSeverity, String) {
    let nodes: OrderedSet<&String> = state.members.values().collect();
    let services: OrderedSet<&str> =
        state.members.keys().filter_map(|member| Some(member.split_once(' ')?.1)).collect();
    let args = [
        ("count", nodes.len().to_string()),
        ("services", format_name_list(lang, services.into_iter())),
    ];
    (LineSeverity::Faint, NarrationMessage::ProxyRules.fill(lang, &args))
}

fn event_line(
    lang: Lang,
    (owner, reason): (&str, &str),
    kind: &str,
    state: &FactGroup,
) -> (LineSeverity, String) {
    let tone = if kind == "Warning" { LineSeverity::Warning } else { LineSeverity::Neutral };
    let message = state.members.values().next().cloned().unwrap_or_default();
    let args = [
        ("object", owner.to_owned()),
        ("reason", reason.to_owned()),
        ("count", state.members.len().to_string()),
        ("message", message),
    ];
    let key = if state.members.len() == 1 {
        NarrationMessage::EventTold
    } else {
        NarrationMessage::EventMany
    };
    (tone, key.fill(lang, &args))
}

/// Lists the first few names and counts the rest.
pub(super) fn format_name_list<'n>(lang: Lang, names: impl Iterator<Item = &'n str>) -> String {
    let names: Vec<&str> = names.collect();
    let listed = names.iter().take(MAX_LISTED_NAMES).copied().collect::<Vec<_>>().join(", ");
    match names.len().saturating_sub(MAX_LISTED_NAMES) {
        0 => listed,
        omitted => {
            format!(
                "{listed} {}",
                NarrationMessage::AndMore.fill(lang, &[("count", omitted.to_string())])
            )
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn long_name_lists_are_truncated_with_a_count() {
        let names = ["n1", "n2", "n3", "n4", "n5", "n6"];
        assert_eq!(format_name_list(Lang::Tr, names.into_iter()), "n1, n2, n3, n4 ve 2 tane daha");
        assert_eq!(format_name_list(Lang::Tr, names.into_iter().take(2)), "n1, n2");
    }
}
