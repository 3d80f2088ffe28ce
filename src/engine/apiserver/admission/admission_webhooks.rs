//! The `MutatingAdmissionWebhook` and `ValidatingAdmissionWebhook` plugins: call external webhooks.
//!
//! Those that may change an object are asked one after the other, the others all at one time.
//!
//! Source: kubernetes/apiserver:pkg/admission/plugin/webhook/{mutating,validating}/dispatcher.go,
//! pkg/admission/plugin/webhook/errors/statuserror.go.

use crate::api::{Object, Str};
use crate::kernel::Span;
use crate::wire::api::StatusReason;
use crate::wire::node_machine_messages::Target;

use super::super::status_errors::refuse;
use super::apply_mutations::patched;
use super::registrations::{Answer, Webhook, is_exempt};
use super::{Attributes, Plugin, Stop};

/// The plugin that changes objects.
pub(super) struct MutatingAdmissionWebhook;

/// The plugin that only looks at them.
pub(super) struct ValidatingAdmissionWebhook;

/// A webhook is called, or nobody is there.
#[derive(Clone, Debug)]
pub(in super::super) struct Asked {
    /// Its configuration and its name.
    webhook: Str,
    /// Whether it is the second time.
    is_again: bool,
    /// What stands before the reason of a failure.
    failure: Str,
    /// The pods of which one is called, each with its node.
    pub(in super::super) ends: Vec<(Target, Str)>,
    /// How long its program needs.
    pub(in super::super) latency: Span,
    /// How long the call takes; its time limit as long as nothing was heard.
    pub(in super::super) took: Span,
    /// Why there is no answer.
    pub(in super::super) why: Option<String>,
}

impl Plugin for MutatingAdmissionWebhook {
    /// Errors: a webhook has to be asked first; it denies the write; it does not answer and may not be
    /// left out.
    fn admit(&self, call: &Attributes<'_>, mut object: Option<&mut Object>) -> Result<(), Stop> {
        let webhooks = &call.known.registrations.mutating_webhooks;
        if webhooks.is_empty() || is_exempt(call.kind) {
            return Ok(());
        }
        for webhook in webhooks {
            let name = (webhook.id.as_str(), "");
            let now = object.as_deref();
            if !call.is_turn_of(name, now) || !webhook.is_asked(call, now)? {
                continue;
            }
            mutate(call, webhook, object.as_deref_mut())?;
            if webhook.is_reinvoked {
                call.may_ask_again(name, object.as_deref());
            }
        }
        Ok(())
    }

    fn is_from_outside(&self) -> bool {
        true
    }

    fn remarks(&self, call: &Attributes<'_>, _object: Option<&Object>) -> Vec<String> {
        told(call, &call.known.registrations.mutating_webhooks)
    }
}

/// Lets one webhook change an object.
fn mutate(
    call: &Attributes<'_>,
    webhook: &Webhook,
    object: Option<&mut Object>,
) -> Result<(), Stop> {
    let Some(asked) = found(call, webhook) else {
        return Err(Stop::Outside(vec![asking(call, webhook)]));
    };
    if !answers(webhook, asked)? {
        return Ok(());
    }
    match (webhook.answer(call, object.as_deref())?, object) {
        (Answer::Allowed, _) | (Answer::Patched(_), None) => {}
        (Answer::Denied(why), _) => return Err(denied(webhook, why)),
        (Answer::Patched(patch), Some(object)) => {
            *object = patched(object, patch).map_err(|why| {
                refuse(StatusReason::InternalError, format!("Internal error occurred: {why}"))
            })?;
        }
    }
    Ok(())
}

impl Plugin for ValidatingAdmissionWebhook {
    /// Errors: as above.
    fn validate(&self, call: &Attributes<'_>, object: Option<&Object>) -> Result<(), Stop> {
        let webhooks = &call.known.registrations.validating_webhooks;
        if webhooks.is_empty() || is_exempt(call.kind) {
            return Ok(());
        }
        let mut meant = Vec::new();
        for webhook in webhooks {
            if webhook.is_asked(call, object)? {
                meant.push(webhook);
            }
        }
        let unasked = meant.iter().filter(|own| found(call, own).is_none());
        let unasked: Vec<Asked> = unasked.map(|own| asking(call, own)).collect();
        if !unasked.is_empty() {
            return Err(Stop::Outside(unasked));
        }
        for webhook in meant {
            let Some(asked) = found(call, webhook) else { continue };
            if answers(webhook, asked)?
                && let Answer::Denied(why) = webhook.answer(call, object)?
            {
                return Err(denied(webhook, why));
            }
        }
        Ok(())
    }

    fn remarks(&self, call: &Attributes<'_>, _object: Option<&Object>) -> Vec<String> {
        told(call, &call.known.registrations.validating_webhooks)
    }
}

impl Asked {
    /// Why there is no answer, as the caller is told.
    fn failure(&self) -> Option<String> {
        self.why.as_ref().map(|why| format!("{}: {why}", self.failure))
    }
}

/// What came of calling a webhook for this write.
fn found<'a>(call: &Attributes<'a>, webhook: &Webhook) -> Option<&'a Asked> {
    let mut asked = call.known.beside.asked.iter();
    asked.find(|own| own.webhook == webhook.id && own.is_again == call.is_again)
}

fn asking(call: &Attributes<'_>, webhook: &Webhook) -> Asked {
    let (ends, took, why) = match webhook.endpoints(call) {
        Ok(ends) => (ends, webhook.timeout, "context deadline exceeded".to_owned()),
        Err(why) => (Vec::new(), Span::ZERO, why),
    };
    Asked {
        webhook: webhook.id.clone(),
        is_again: call.is_again,
        failure: webhook.failure(),
        ends,
        latency: webhook.latency(),
        took,
        why: Some(why),
    }
}

/// Whether a webhook has answered; one that has not may be left out, or not.
///
/// Errors: `InternalError`.
fn answers(webhook: &Webhook, asked: &Asked) -> Result<bool, Stop> {
    match asked.failure() {
        None => Ok(true),
        Some(_) if webhook.ignores_failures => Ok(false),
        Some(why) => {
            let said = format!("Internal error occurred: {why}");
            Err(refuse(StatusReason::InternalError, said).into())
        }
    }
}

fn denied(webhook: &Webhook, why: &str) -> Stop {
    let name = webhook.name.as_str();
    let said = format!("admission webhook {name:?} denied the request: {why}");
    refuse(StatusReason::Forbidden, said).into()
}

/// Who was asked, and who did not answer.
fn told(call: &Attributes<'_>, webhooks: &[Webhook]) -> Vec<String> {
    let asked = call.known.beside.asked.iter();
    let now = asked.filter(|own| own.is_again == call.is_again);
    let mine = now.filter(|own| webhooks.iter().any(|it| it.id == own.webhook));
    mine.map(|own| match own.failure() {
        Some(why) => why,
        None => format!("{} · {}", own.webhook, own.took),
    })
    .collect()
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use crate::api::Kind;

    use super::super::registrations::Registrations;
    use super::super::tests::creating;
    use super::super::{Beside, Known};
    use super::*;

    #[test]
    fn nobody_behind_a_service_means_no_answer() {
        let said = |policy: &str| {
            let configuration = json!({"metadata": {"name": "guard"}, "webhooks": [{
                "name": "pods.guard.example", "failurePolicy": policy, "timeoutSeconds": 5,
                "clientConfig": {"service": {"name": "guard", "namespace": "safe", "path": "/pods"}},
                "rules": [{"operations": ["*"], "apiGroups": ["*"], "apiVersions": ["*"], "resources": ["*"]}]}]});
            let kind = Kind::ValidatingWebhookConfiguration;
            let configuration = Object::from_json(kind, configuration).expect("a configuration");
            let registrations = Registrations::of_objects(&[configuration]);
            let mut beside = Beside::default();
            for _ in 0..2 {
                let verdict = creating(Kind::Pod, |call| {
                    let known =
                        Known { registrations: &registrations, beside: &beside, ..call.known };
                    ValidatingAdmissionWebhook.validate(&Attributes { known, ..call }, None)
                });
                match verdict {
                    Err(Stop::Outside(asked)) => beside.has_asked(asked, Span::ZERO),
                    Err(Stop::Refused(status)) => return status.message.to_string(),
                    Ok(()) => return "passed".to_owned(),
                    Err(other) => panic!("{other:?}"),
                }
            }
            "asked for ever".to_owned()
        };
        assert_eq!(
            said("Fail"),
            "Internal error occurred: failed calling webhook \"pods.guard.example\": failed to call \
             webhook: Post \"https://guard.safe.svc:443/pods?timeout=5s\": service \"guard\" not found"
        );
        assert_eq!(said("Ignore"), "passed");
    }
}
