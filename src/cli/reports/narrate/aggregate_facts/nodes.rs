//! Aggregates facts about nodes.

use crate::api::{Kind, Node, ObjectKey, Resource as _, well_known_constants};
use crate::kernel::SimTime;
use crate::narration::LineSeverity;
use crate::narration::fact_sentence::{field, format_fact};
use crate::observe::{FactFields, Observation};

use super::super::fact_group_summaries::FactGroupKey;
use super::super::ordered_line_buffer::{NarrationLine, OrderedLineBuffer};
use super::{FactAggregator, NEVER_REPORTED};

impl FactAggregator {
    pub(super) fn on_node_ready(
        &mut self,
        buffer: &mut OrderedLineBuffer,
        at: SimTime,
        (fact, node): (&FactFields, String),
    ) {
        if self.ready_nodes.contains(&node) || field(fact, "reason") == NEVER_REPORTED {
            self.emit_node_change(buffer, at, fact, format!("Ready={}", field(fact, "status")));
        } else if field(fact, "status") == "True" {
            self.on_node_joined(buffer, at, node);
        }
    }

    /// Taints on a node that has never been ready are part of its startup.
    pub(super) fn on_taint_change(
        &mut self,
        buffer: &mut OrderedLineBuffer,
        at: SimTime,
        (fact, node): (&FactFields, String),
        observation: &Observation,
    ) {
        if fact.what == "node.untainted" && !self.ready_nodes.contains(&node) {
            // The `not-ready` taint is also removed from a Node that has no conditions.
            let stored = observation.model.get(Kind::Node, &ObjectKey::new("", node.as_str()));
            let has_reported = stored.and_then(Node::of).is_none_or(|node| {
                let ready = node.status.conditions.get(&well_known_constants::READY);
                ready.is_some_and(|ready| ready.reason != NEVER_REPORTED)
            });
            if has_reported {
                self.on_node_joined(buffer, at, node);
            }
            return;
        }
        let key = (node, field(fact, "taints").to_owned());
        let is_new = if fact.what == "node.tainted" {
            self.ready_nodes.contains(&key.0) && self.taints.insert(key)
        } else {
            self.taints.remove(&key)
        };
        if is_new {
            let removed = if fact.what == "node.tainted" { "" } else { "-" };
            self.emit_node_change(buffer, at, fact, format!("{}{removed}", field(fact, "taints")));
        }
    }

    /// Reports a change to a node, unless many other nodes just had the same change.
    fn emit_node_change(
        &mut self,
        buffer: &mut OrderedLineBuffer,
        at: SimTime,
        fact: &FactFields,
        change: String,
    ) {
        let (tone, text) = format_fact(fact, self.lang);
        let name = fact.object.as_ref().map_or("", |(_, key)| key.name.as_str());
        if !self.repeats.try_collapse(buffer, (at, tone), (change, name)) {
            buffer.push(NarrationLine { at, tone, text, note: String::new() });
        }
    }

    /// Handles a node that accepts pods for the first time.
    fn on_node_joined(&mut self, buffer: &mut OrderedLineBuffer, at: SimTime, node: String) {
        self.ready_nodes.insert(node.clone());
        if let Some(boot_message) = self.boot_message.take() {
            buffer.push(NarrationLine {
                at,
                tone: LineSeverity::Neutral,
                text: boot_message,
                note: String::new(),
            });
        }
        self.add_member(buffer, at, FactGroupKey::Nodes, (node, String::new()));
    }
}
