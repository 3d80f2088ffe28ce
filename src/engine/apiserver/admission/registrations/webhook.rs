//! Registered admission webhooks and the responses that a scenario configures for them.
//!
//! A webhook is a program behind a Service: without a ready endpoint nobody answers. What it answers is
//! for the scenario to say.
//!
//! Simplified: certificates are valid. The server chooses an endpoint itself, as with
//! `--enable-aggregator-routing`, and anew for each call: no connection is kept. A webhook that is called by
//! its URL, or at an address that is no pod's, stands outside of the play: only its latency counts.
//! Source: kubernetes/apiserver:pkg/util/webhook/client.go; kubernetes/kube-aggregator:pkg/apiserver/resolvers.go.

use serde_json::Value as Json;

use crate::api::cel::{Expression, Value};
use crate::api::service::SERVICE_NAME_LABEL;
use crate::api::{
    EndpointSlice, Kind, Object, ObjectKey, Resource as _, Service, Str, Unstructured,
};
use crate::kernel::{OrderedMap, Span};
use crate::wire::admission_webhook_messages::{LATENCY, WebhookSaid};
use crate::wire::node_machine_messages::Target;

use super::super::{Attributes, Stop};
use super::cel_variables::Input;
use super::match_constraints::Constraints;
use super::{hold, items, named, text};

/// A webhook.
#[derive(Clone, Debug)]
pub(in super::super) struct Webhook {
    /// Its own name: `validate.shop.example`.
    pub(in super::super) name: Str,
    /// Its configuration and its name.
    pub(in super::super) id: Str,
    /// Whether a write goes on when it does not answer.
    pub(in super::super) ignores_failures: bool,
    /// Whether it is asked again when somebody behind it has changed the object.
    pub(in super::super) is_reinvoked: bool,
    constraints: Constraints,
    conditions: Vec<(Str, Expression)>,
    /// How long the server waits for it.
    pub(in super::super) timeout: Span,
    client: Client,
    said: WebhookSaid,
    when: Option<Expression>,
}

/// Where it is reached.
#[derive(Clone, Debug)]
enum Client {
    Url(Str),
    Service { key: ObjectKey, port: i64, path: Str },
}

/// What a webhook answers.
pub(in super::super) enum Answer<'a> {
    Allowed,
    Denied(&'a str),
    Patched(&'a Json),
}

impl Webhook {
    /// All of a configuration.
    pub(super) fn all(own: &Unstructured, said: &OrderedMap<Str, WebhookSaid>) -> Vec<Webhook> {
        let configuration = &own.metadata.name;
        let read = |hook: &Json| {
            let name = text(hook, "name");
            let said = said.get(&name).cloned().unwrap_or_default();
            let seconds = hook["timeoutSeconds"].as_u64().unwrap_or(10);
            Webhook {
                id: arcstr::format!("{configuration}/{name}"),
                ignores_failures: hook["failurePolicy"] == "Ignore",
                is_reinvoked: hook["reinvocationPolicy"] == "IfNeeded",
                constraints: Constraints::read(hook),
                conditions: named(hook.get("matchConditions")),
                timeout: Span::secs(seconds),
                client: Client::of(&hook["clientConfig"]),
                when: said.when.as_ref().and_then(|own| Expression::read(own).ok()),
                said,
                name,
            }
        };
        items(own.at("/webhooks")).map(read).collect()
    }

    /// Whether it is asked about a write.
    ///
    /// Errors: the namespace has to be looked up first; a condition fails.
    pub(in super::super) fn is_asked(
        &self,
        call: &Attributes<'_>,
        object: Option<&Object>,
    ) -> Result<bool, Stop> {
        if !self.constraints.match_write(call, object)? {
            return Ok(false);
        }
        if self.conditions.is_empty() {
            return Ok(true);
        }
        let input = Input::of(call, object)?;
        match hold(&self.conditions, &input.with(&Value::Null, &[])) {
            Ok(holds) => Ok(holds),
            Err(_) if self.ignores_failures => Ok(false),
            Err(why) => {
                Err(super::super::super::status_errors::forbidden(call.kind, &call.key.name, &why)
                    .into())
            }
        }
    }

    /// How long its program needs.
    pub(in super::super) fn latency(&self) -> Span {
        self.said.latency.unwrap_or(LATENCY)
    }

    /// The ready endpoints behind its Service, each with its node; none for a URL.
    ///
    /// Errors: why there is nobody to call.
    /// Source: kubernetes/apiserver:pkg/util/proxy/proxy.go `ResolveEndpoint`.
    pub(in super::super) fn endpoints(
        &self,
        call: &Attributes<'_>,
    ) -> Result<Vec<(Target, Str)>, String> {
        let Client::Service { key, port, .. } = &self.client else { return Ok(Vec::new()) };
        let name = &key.name;
        let Some(service) = call.cached::<Service>(key) else {
            return Err(format!("service {name:?} not found"));
        };
        let Some(port) = service.spec.ports.iter().find(|own| i64::from(own.port) == *port) else {
            return Err(format!("no service port {port} found for service {name:?}"));
        };
        let ends = ready(call, key, &port.name);
        if ends.is_empty() {
            return Err(format!("no endpoints available for service {name:?}"));
        }
        Ok(ends)
    }

    /// What stands before the reason when a call fails.
    ///
    /// Source: kubernetes/apiserver:pkg/util/webhook/error.go,
    /// pkg/admission/plugin/webhook/validating/dispatcher.go.
    pub(in super::super) fn failure(&self) -> Str {
        let address = match &self.client {
            Client::Url(url) => url.to_string(),
            Client::Service { key: ObjectKey { namespace, name }, port, path } => {
                format!("https://{name}.{namespace}.svc:{port}/{}", path.trim_start_matches('/'))
            }
        };
        let seconds = self.timeout.as_nanos() / 1_000_000_000;
        arcstr::format!(
            "failed calling webhook {:?}: failed to call webhook: Post \"{address}?timeout={seconds}s\"",
            self.name.as_str()
        )
    }

    /// What it answers, once it is reached.
    ///
    /// Errors: the namespace has to be looked up first.
    pub(in super::super) fn answer(
        &self,
        call: &Attributes<'_>,
        object: Option<&Object>,
    ) -> Result<Answer<'_>, Stop> {
        if let Some(when) = &self.when {
            let input = Input::of(call, object)?;
            let holds = when.evaluate(&input.with(&Value::Null, &[]));
            if holds.ok().and_then(|own| own.as_bool()) != Some(true) {
                return Ok(Answer::Allowed);
            }
        }
        Ok(match (&self.said.deny, &self.said.patch) {
            (Some(why), _) => Answer::Denied(why),
            (None, Some(patch)) => Answer::Patched(patch),
            (None, None) => Answer::Allowed,
        })
    }
}

/// The ready endpoints behind a port of a Service, each with its node.
fn ready(call: &Attributes<'_>, service: &ObjectKey, port: &Str) -> Vec<(Target, Str)> {
    let slices = call.known.caches[Kind::EndpointSlice.index()].in_namespace(&service.namespace);
    let slices = slices
        .filter_map(EndpointSlice::of)
        .filter(|own| own.metadata.labels.get(&SERVICE_NAME_LABEL) == Some(&service.name));
    let mut all = Vec::new();
    for slice in slices {
        let Some(own) = slice.ports.iter().find(|own| own.name == *port) else { continue };
        for end in slice.endpoints.iter().filter(|end| end.conditions.ready) {
            let Some(address) = end.addresses.first().cloned() else { continue };
            let pod = end.target_ref.as_ref().map(|pod| pod.key()).unwrap_or_default();
            let target = Target { address, port: own.port, protocol: own.protocol.clone(), pod };
            all.push((target, end.node_name.clone()));
        }
    }
    all
}

impl Client {
    fn of(json: &Json) -> Client {
        let Some(service) = json.get("service") else { return Client::Url(text(json, "url")) };
        Client::Service {
            key: ObjectKey { namespace: text(service, "namespace"), name: text(service, "name") },
            port: service["port"].as_i64().unwrap_or(443),
            path: text(service, "path"),
        }
    }
}
