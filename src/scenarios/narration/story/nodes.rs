//! Reports changes of nodes and Services, and merges their expected consequences into the same lines.

use crate::LineSeverity;
use crate::api::{Kind, Node, ObjectKey, Resource as _, well_known_constants};
use crate::kernel::{SimTime, Span};
use crate::simulation_texts::narration::NarrationMessage;
use crate::simulation_texts::story::StoryText;
use crate::simulation_texts::{Key as _, Lang};

use super::story_line::{Folding, StoryLine};
use super::{BOOT_END, CONSEQUENCE_WINDOW, Story, StoryFact};

/// The reason of the Ready condition of a Node for which no kubelet has ever reported.
const NEVER_REPORTED: &str = "NodeStatusNeverUpdated";
/// The prefix of the taints that Kubernetes derives from a node's state.
const CONDITION_TAINT: &str = "node.kubernetes.io/";
/// A node that becomes ready by this time is treated as part of the cluster's startup.
const JOIN_END: SimTime = SimTime::from_secs(30);
/// The time that a recovered node takes to have its taints removed.
const RECOVERY_WINDOW: Span = Span::secs(15);

impl Story {
    /// Finds the recent line that reported the node's recovery (if `is_well`) or its failure.
    pub(super) fn node_line(
        &mut self,
        node: &str,
        at: SimTime,
        is_well: bool,
    ) -> Option<&mut StoryLine> {
        let window = if is_well { RECOVERY_WINDOW } else { CONSEQUENCE_WINDOW };
        let tone = if is_well { LineSeverity::Good } else { LineSeverity::Bad };
        self.timeline.line_to_extend(at, window, |line| is_node_line(line, node, tone))
    }

    fn has_just_recovered(&mut self, node: &str, at: SimTime) -> bool {
        let is_recovery = |line: &StoryLine| is_node_line(line, node, LineSeverity::Good);
        self.timeline.latest(at.saturating_sub(RECOVERY_WINDOW), is_recovery).is_some()
    }

    pub(super) fn on_node_fact(&mut self, fact: StoryFact<'_>) {
        let is_known = self.ready_nodes.contains(fact.name());
        match fact.fields.what {
            "node.ready" if is_known || fact.field("reason") == NEVER_REPORTED => {
                self.add_own_line(fact, fact.name())
            }
            "node.ready" if fact.field("status") == "True" => self.on_node_joined(fact),
            "node.untainted" if !is_known && has_reported(fact) => self.on_node_joined(fact),
            "node.tainted" | "node.untainted" if is_known => self.on_taints(fact),
            "node.cordoned" if !self.follows_command(fact) => self.add_own_line(fact, fact.name()),
            "node.pressure" => self.add_own_line(fact, fact.name()),
            _ => {}
        }
    }

    fn on_node_joined(&mut self, fact: StoryFact<'_>) {
        self.ready_nodes.insert(fact.name().to_owned());
        if fact.at > JOIN_END {
            let args = [("node", fact.name().to_owned())];
            let line =
                StoryLine::new(fact.at, LineSeverity::Good, NarrationMessage::NodeReady, &args);
            self.timeline.add(fact.as_outcome(line.about(fact.name(), Folding::Alike)));
        }
    }

    fn on_taints(&mut self, fact: StoryFact<'_>) {
        let (taints, is_added) = (fact.field("taints"), fact.fields.what == "node.tainted");
        let key = (fact.name().to_owned(), taints.to_owned());
        // Report the removal of a taint only if its addition was reported. This omits the taints that a node
        // had while it joined the cluster.
        let is_news = if is_added { self.taints.insert(key) } else { self.taints.remove(&key) };
        let condition = taints.strip_prefix(CONDITION_TAINT);
        if !is_news || condition == Some("unschedulable:NoSchedule") || self.follows_command(fact) {
            return;
        }
        // A recovered node loses its taints as a matter of course, so that gets no stop.
        let is_routine = condition.is_some() && !is_added;
        if self.is_unfolded() && is_routine && self.has_just_recovered(fact.name(), fact.at) {
            return;
        }
        match (condition, self.node_line(fact.name(), fact.at, !is_added)) {
            (Some(taint), Some(line)) => {
                if is_added {
                    line.taints.entry(taint.to_owned()).or_default().push(fact.name().to_owned());
                }
            }
            _ => self.add_own_line(fact, fact.name()),
        }
    }

    /// Handles an endpoint change. A change that merely results from a pod change gets no separate line. A
    /// removed endpoint is mentioned on the line that reports its cause.
    pub(super) fn on_endpoints(&mut self, fact: StoryFact<'_>) {
        let (service, from, to) = (fact.field("service"), fact.field("from"), fact.field("to"));

        if from == to || fact.at < BOOT_END {
            return;
        }
        let is_loss = to.parse::<u64>().ok() < from.parse().ok();
        let since = fact.at.saturating_sub(Span::secs(1));
        let is_cause = |line: &StoryLine| {
            line.pattern.starts_with(NarrationMessage::PodsUnready.text(Lang::En))
                || line.effects.iter().any(|(effect, _)| *effect == StoryText::ItsPodsUnready)
        };
        if is_loss
            && let Some(line) = self.timeline.line_to_extend(fact.at, Span::secs(1), is_cause)
        {
            let change = line
                .endpoints
                .entry(service.to_owned())
                .or_insert((from.to_owned(), String::new()));
            to.clone_into(&mut change.1);
        } else if self.last_pod_change < since {
            let mut line = fact.line(self.lang).about(service, Folding::Similar);
            line.tone = if is_loss { LineSeverity::Warning } else { LineSeverity::Good };
            self.timeline.add(line);
        }
    }
}

fn is_node_line(line: &StoryLine, node: &str, tone: LineSeverity) -> bool {
    line.tone == tone && matches!(line.object, Some((Kind::Node, _))) && line.concerns(node)
}

/// Whether the node's kubelet has ever posted a status. The removal of the `not-ready` taint does not prove
/// this, because the taint is also removed from a Node that has no conditions.
fn has_reported(fact: StoryFact<'_>) -> bool {
    let stored = fact.observation.model.get(Kind::Node, &ObjectKey::new("", fact.name()));
    stored.and_then(Node::of).is_none_or(|node| {
        let ready = node.status.conditions.get(&well_known_constants::READY);
        ready.is_some_and(|ready| ready.reason != NEVER_REPORTED)
    })
}
