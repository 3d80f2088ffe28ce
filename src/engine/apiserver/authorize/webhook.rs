//! The Webhook authorizer: queries a service outside the cluster and caches its decisions for a
//! time.
//!
//! Simplified: an expression of an admission policy that asks the authorizer does not wait: it gets what
//! the service would say.
//! Source: kubernetes/apiserver:plugin/pkg/authorizer/webhook/webhook.go.

use crate::kernel::{OrderedMap, SimTime};
use crate::wire::authorization_webhook_messages::AccessReview;

use super::super::auth_flags::Access;
use super::super::authenticate::Identity;
use super::{Attributes, Decision, Rights};

/// Whether the service allows something, or why it has not said.
pub(in super::super) type Said = Result<bool, &'static str>;

/// What the service has said.
#[derive(Clone, Debug, Default)]
pub(in super::super) struct Remembered {
    /// Answers that still count: until when, and whether it allowed.
    kept: OrderedMap<AccessReview, (SimTime, bool)>,
    /// What came of the questions for the call that is at the door just now.
    pub(in super::super) heard: Vec<(AccessReview, Said)>,
}

/// The question, as the server writes it to the service.
pub(super) fn question(who: &Identity, what: &Attributes<'_>) -> AccessReview {
    AccessReview {
        user: who.user.clone(),
        groups: who.caller().groups.to_vec(),
        verb: what.verb.into(),
        group: what.resource.group.into(),
        resource: what.resource.plural.into(),
        subresource: what.subresource.into(),
        namespace: what.namespace.into(),
        name: what.name.into(),
    }
}

/// No answer is no opinion: then the next authorizer decides, or nobody allows it.
pub(super) fn webhook(who: &Identity, what: &Attributes<'_>, rights: &Rights<'_>) -> Decision {
    let said = rights.remembered.said(rights.now, &question(who, what));
    let allows =
        said.map_or_else(|| rights.access.webhook_policy.allows(who, what), |own| own == Ok(true));
    if allows { Decision::Allow } else { Decision::NoOpinion }
}

impl Remembered {
    /// What came of a question; none when it has to be asked.
    pub(in super::super) fn said(&self, now: SimTime, question: &AccessReview) -> Option<Said> {
        let heard = self.heard.iter().find(|(own, _)| own == question).map(|(_, said)| *said);
        let kept = self.kept.get(question).filter(|(until, _)| now < *until);
        heard.or(kept.map(|(_, allowed)| Ok(*allowed)))
    }

    /// Takes in what came of a question. A failure counts for its own call alone.
    pub(in super::super) fn hear(
        &mut self,
        now: SimTime,
        (question, said): (AccessReview, Said),
        access: &Access,
    ) {
        self.kept.retain(|_, (until, _)| now < *until);
        if let Ok(allowed) = said {
            let ttl = if allowed { access.webhook_allowed_ttl } else { access.webhook_denied_ttl };
            self.kept.insert(question.clone(), (now + ttl, allowed));
        }
        self.heard.push((question, said));
    }
}
