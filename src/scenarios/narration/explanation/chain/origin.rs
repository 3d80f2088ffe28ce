//! Decides whether a causal chain answers why a problem exists.
//!
//! Invariant: the chain of a problem ends at its *origin*: a fault, a change of load or a user's command. A repair
//! is no origin, and the installation is one only for an object that has not worked since.

use crate::LineSeverity;
use crate::api::{Kind, Node, ObjectKey};
use crate::autoscaling::follows_load_curve;
use crate::explanation::{Finding, flatten, top_level_owner};
use crate::observe::FactId;
use crate::wire::recorded_command::CommandVerb;
use crate::wire::{FaultEffect, FaultKind, Note};

use super::{Explainer, Link, Relation};

impl Explainer<'_> {
    /// Whether a chain leads back to an origin of these findings.
    pub(crate) fn leads_to_origin(&self, chain: &[Link], findings: &[Finding]) -> bool {
        let causes = chain.iter().take_while(|link| link.relation.is_causal());
        let path: Vec<&Link> =
            causes.filter(|link| link.is_fact && link.relation != Relation::Besides).collect();
        let Some((root, effects)) = path.split_last() else { return false };
        // A client's own load curve has no fact, so the chain ends with the rescale that it set off.
        if !self.observation.facts.is_beginning(root.fact) {
            return follows_load_curve(self.run, root.fact);
        }

        let first_effect = effects.last().map(|link| link.fact);
        if self.is_recovery(root.fact) || first_effect.is_some_and(|id| self.reopens_node(id)) {
            return false;
        } else if !self.is_installation(root.fact) {
            return true;
        }
        let has_worked = effects.iter().any(|link| link.severity == LineSeverity::Good);
        let installed = first_effect.and_then(|id| self.change(id));
        !has_worked
            && installed.is_some_and(|change| self.is_diagnosed(change.kind, &change.key, findings))
    }

    pub(super) fn is_recovery(&self, id: FactId) -> bool {
        let Some(Note::Fault { kind, effect, .. }) = self.note(id) else { return false };
        matches!(effect, FaultEffect::Mends | FaultEffect::Heals)
            || *kind == FaultKind::RenewCertificates
    }

    /// Whether a change uncordons a node or removes one of its taints.
    fn reopens_node(&self, id: FactId) -> bool {
        self.updated::<Node>(id).is_some_and(|(old, new)| {
            old.spec.unschedulable && !new.spec.unschedulable
                || old.spec.taints.len() > new.spec.taints.len()
        })
    }

    /// Whether a fact is a command that applies the scenario's initial manifests.
    pub(crate) fn is_installation(&self, id: FactId) -> bool {
        let Some(Note::Kubectl { command, .. }) = self.note(id) else { return false };
        let at = self.time_of(id);
        let planned = self.run.plan().steps.iter().map(|step| step.at);
        let mut steps = planned.chain(self.run.actions().iter().map(|(at, _)| at));
        command.verb == CommandVerb::Apply && steps.all(|step| step != at)
    }

    /// Whether a finding is about this object, or about another one of its workload.
    fn is_diagnosed(&self, kind: Kind, key: &ObjectKey, findings: &[Finding]) -> bool {
        let owner = top_level_owner(self.run, (kind, key.clone()));
        let direct = flatten(findings).into_iter().filter(|(_, one)| !is_passed_on(one));
        let mut objects = direct.filter_map(|(_, one)| one.object.clone());
        objects.any(|object| top_level_owner(self.run, object) == owner)
    }
}

/// Whether a finding is about a Service that only suffers from a problem of its pods or their workload.
fn is_passed_on(finding: &Finding) -> bool {
    let is_about_service = |one: &Finding| matches!(one.object, Some((Kind::Service, _)));
    let is_about_other = |reason: &Finding| reason.object.is_some() && !is_about_service(reason);
    is_about_service(finding) && finding.reasons.iter().any(is_about_other)
}
