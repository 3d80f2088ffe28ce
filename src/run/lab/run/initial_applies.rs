//! The initial `kubectl apply` commands of a plan, run in sequence with the waits that installation
//! guides prescribe.

use crate::api::service::SERVICE_NAME_LABEL;
use crate::api::{EndpointSlice, Kind, Object, ObjectKey, Resource as _};
use crate::cluster::{ActorRole, Cluster};
use crate::kernel::{SimTime, Span};
use crate::wire::kubectl_messages::{KubectlCommand, KubectlIn};

use super::scheduled_actions::Due;
use super::{Run, is_registration};

/// How often the person looks whether the next command can be typed.
const LOOKS_AGAIN: Span = Span::millis(100);

/// How long the person waits for webhooks that do not answer.
const PATIENCE: Span = Span::mins(2);

impl Run {
    /// Types a `kubectl apply` of the plan: the first at once, a further one when the one `before` has
    /// ended and its webhooks answer.
    ///
    /// Simplified: nobody types `kubectl wait --for condition=Established`, since a definition is
    /// established with the answer to its `kubectl apply`.
    pub(super) fn apply(&mut self, at: SimTime, (number, before): (usize, SimTime)) {
        let plan = self.plan.clone();
        let place = number.checked_sub(1).and_then(|last| plan.further.get(last));
        let applied = &plan.objects[..place.copied().unwrap_or_default()];
        let world = self.sim.world();
        let has_patience = at.since(before) < PATIENCE;
        if number > 0 && (world.kubectl_busy() > 0 || has_patience && is_silent(applied, world, at))
        {
            return self.put(at + LOOKS_AGAIN, Due::Apply(number, before));
        }
        let mut rest = plan.applies().skip(number);
        if let Some(objects) = rest.next() {
            let kubectl = world.directory().slot(ActorRole::Kubectl);
            let command = KubectlCommand::Apply(objects.to_vec());
            self.sim.inject(kubectl, KubectlIn::Do(Box::new(command)));
        }
        if rest.next().is_some() {
            self.put(at + LOOKS_AGAIN, Due::Apply(number + 1, at));
        }
    }
}

/// Whether nobody answers yet behind a Service among these objects that a webhook among them names.
fn is_silent(applied: &[Object], world: &Cluster, now: SimTime) -> bool {
    let services = applied.iter().filter(|own| is_registration(own)).flat_map(asked);
    let is_there = |key: &ObjectKey| {
        applied.iter().any(|own| own.kind() == Kind::Service && own.key() == *key)
    };
    let mut services = services.filter(is_there).peekable();
    if services.peek().is_none() {
        return false;
    }
    let slices = world.stored(Kind::EndpointSlice);
    let answers = |key: &ObjectKey| {
        slices.iter().filter_map(EndpointSlice::of).any(|slice| {
            let of = slice.metadata.labels.get(&SERVICE_NAME_LABEL);
            slice.metadata.namespace == key.namespace
                && of == Some(&key.name)
                && slice
                    .endpoints
                    .iter()
                    .any(|own| own.conditions.ready && world.listens(slice, own, now))
        })
    };
    services.any(|key| !answers(&key))
}

/// The Services that the webhooks of a registration name.
fn asked(object: &Object) -> Vec<ObjectKey> {
    let Object::Stored(own) = object else { return Vec::new() };
    let hooks = own.at("/webhooks").and_then(|hooks| hooks.as_array()).into_iter().flatten();
    let services = hooks.filter_map(|hook| {
        let service = hook.pointer("/clientConfig/service")?;
        Some(ObjectKey::new(service["namespace"].as_str()?, service["name"].as_str()?))
    });
    services.collect()
}
