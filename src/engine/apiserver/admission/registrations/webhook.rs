//! Webhooks, and what a scenario says of them.
//!
//! A webhook is a program behind a Service: without a ready endpoint nobody answers. What it answers is
//! for the scenario to say.
//!
//! Simplified: certificates are valid. No message travels: that a machine has died shows in its heartbeat,
//! and of several endpoints one that answers is found.
//! Source: kubernetes/apiserver:pkg/util/webhook/client.go; kubernetes/kube-aggregator:pkg/apiserver/resolvers.go.

use serde_json::Value as Json;

use crate::api::cel::{Expression, Value};
use crate::api::reasons::NS_KUBE_NODE_LEASE;
use crate::api::service::SERVICE_NAME_LABEL;
use crate::api::{EndpointSlice, Lease, Object, ObjectKey, Service, Stored, Str};
use crate::kernel::{OrderedMap, Span};
use crate::wire::webhook::{LATENCY, WebhookSaid};

use super::super::{Attributes, Stop};
use super::constraints::Constraints;
use super::input::Input;
use super::{hold, items, named, text};

/// A machine whose heartbeat is older than that does not answer. Kubelets renew it every ten seconds.
const SILENT: Span = Span::secs(15);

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
    timeout: Span,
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
    pub(super) fn all(own: &Stored, said: &OrderedMap<Str, WebhookSaid>) -> Vec<Webhook> {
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
                Err(super::super::super::status::forbidden(call.kind, &call.key.name, &why).into())
            }
        }
    }

    /// How long it takes until there is an answer or none will come, and why none comes.
    pub(in super::super) fn reach(&self, call: &Attributes<'_>) -> (Span, Option<Str>) {
        if let Some(why) = self.is_out_of_reach(call) {
            return (Span::ZERO, Some(self.failure(&why)));
        }
        let latency = self.said.latency.unwrap_or(LATENCY);
        if latency < self.timeout && !self.is_silent(call) {
            return (latency, None);
        }
        (self.timeout, Some(self.failure("context deadline exceeded")))
    }

    /// Whether every machine with a ready endpoint has fallen silent.
    fn is_silent(&self, call: &Attributes<'_>) -> bool {
        let Client::Service { key, .. } = &self.client else { return false };
        let is_old = |node: &Str| {
            let key = ObjectKey { namespace: NS_KUBE_NODE_LEASE, name: node.clone() };
            let lease = call.cached::<Lease>(&key);
            let renewed = lease.and_then(|own| own.spec.renew_time);
            renewed.is_some_and(|at| call.now.0.since(at.0) > SILENT)
        };
        ready(call, key).all(|node| is_old(&node))
    }

    fn is_out_of_reach(&self, call: &Attributes<'_>) -> Option<String> {
        let Client::Service { key, port, .. } = &self.client else { return None };
        let name = &key.name;
        let Some(service) = call.cached::<Service>(key) else {
            return Some(format!("service {name:?} not found"));
        };
        if !service.spec.ports.iter().any(|own| i64::from(own.port) == *port) {
            return Some(format!("no service port {port} found for service {name:?}"));
        }
        let is_ready = ready(call, key).next().is_some();
        (!is_ready).then(|| format!("no endpoints available for service {name:?}"))
    }

    /// Source: kubernetes/apiserver:pkg/util/webhook/error.go,
    /// pkg/admission/plugin/webhook/validating/dispatcher.go.
    fn failure(&self, why: &str) -> Str {
        let address = match &self.client {
            Client::Url(url) => url.to_string(),
            Client::Service { key: ObjectKey { namespace, name }, port, path } => {
                format!("https://{name}.{namespace}.svc:{port}/{}", path.trim_start_matches('/'))
            }
        };
        let seconds = self.timeout.as_nanos() / 1_000_000_000;
        arcstr::format!(
            "failed calling webhook {:?}: failed to call webhook: Post \"{address}?timeout={seconds}s\": \
             {why}",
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

/// The machines of the ready endpoints behind a Service.
fn ready<'a>(call: &'a Attributes<'_>, service: &'a ObjectKey) -> impl Iterator<Item = Str> + 'a {
    let slices = call.all::<EndpointSlice>().filter(|own| {
        own.metadata.namespace == service.namespace
            && own.metadata.labels.get(&SERVICE_NAME_LABEL) == Some(&service.name)
    });
    let all = slices.flat_map(|own| &own.endpoints).filter(|own| own.conditions.ready);
    all.map(|own| own.node_name.clone())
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
