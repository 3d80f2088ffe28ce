//! Diagnoses pods that do not exist: the API server rejects them, or their controller does not create them.

use crate::api::service::SERVICE_NAME_LABEL;
use crate::api::stateful_set::PodManagementPolicy;
use crate::api::well_known_constants::REPLICA_FAILURE;
use crate::api::{EndpointSlice, Event, Kind, LimitRange, Object, ObjectKey, Str};
use crate::observe::FactId;
use crate::simulation_texts::diagnosis::CreationDiagnosis;

use super::explainer::versions;
use super::{Args, Condition, Explainer, Finding, list, name};

/// The text between two markers, or up to the end.
fn between<'t>(text: &'t str, start: &str, end: &str) -> Option<&'t str> {
    let rest = text.split_once(start)?.1;
    Some(rest.split_once(end).map_or(rest, |(inner, _)| inner))
}

impl Explainer<'_> {
    /// Why a workload or Job has fewer pods than desired. `has_unready_pod` is true if one of its pods is not
    /// ready.
    pub(super) fn creation_problem(
        &self,
        object: &Object,
        has_unready_pod: bool,
    ) -> Option<Finding> {
        if let Some(outage) = self.controller_outage() {
            return Some(outage);
        }
        let meta = object.meta();
        let sets = self
            .model
            .in_namespace(Kind::ReplicaSet, &meta.namespace)
            .take_while(|_| object.kind() == Kind::Deployment);
        let sets =
            sets.filter(|set| set.meta().controller().is_some_and(|owner| owner.uid == meta.uid));
        let message = sets.chain([object]).find_map(|creator| {
            // A ReplicaSet reports the failure in its status. For other controllers, treat the failure Event
            // as current until the next pod is created.
            let condition =
                creator.conditions().and_then(|conditions| conditions.get(&REPLICA_FAILURE));
            let event = self.event(creator.meta(), |event| {
                event.reason == "FailedCreate"
                    || condition.is_none() && event.reason == "SuccessfulCreate"
            });
            let event = event.filter(|event| {
                event.reason == "FailedCreate"
                    && (condition.is_some() || creator.kind() != Kind::ReplicaSet)
            });
            let message =
                event.map(|event| &event.message).or(condition.map(|condition| &condition.message));
            Some((message?, event))
        });
        if let Some((message, event)) = message {
            let rejection = || {
                self.problem(CreationDiagnosis::Rejected, &[])
                    .because([self.admission_rejection(message, object)])
            };
            let finding =
                event.and_then(|event| self.outdated_rejection(event)).unwrap_or_else(rejection);
            return Some(finding.classified(Condition::CreationRejected));
        }
        let is_ordered = matches!(object, Object::StatefulSet(set) if set.spec.pod_management_policy == PodManagementPolicy::OrderedReady);
        if is_ordered && has_unready_pod {
            return Some(
                self.remark(CreationDiagnosis::Ordered, &[]).field("spec.podManagementPolicy"),
            );
        }
        let account = format!("kube-system:{}-controller", object.kind().name().to_lowercase());
        let is_creator = |user: &str| {
            user.ends_with(&account) || user.ends_with("kube-system:replicaset-controller")
        };
        self.run.sim().world().misses_roles().then(|| self.denial(is_creator)).flatten()
    }

    /// Reports that an object that affects admission has changed since the last rejected attempt.
    fn outdated_rejection(&self, event: &Event) -> Option<Finding> {
        let (rejected, _) = self.model.changed(Kind::Event, &event.metadata.key())?;
        let message = event
            .message
            .split_once("is forbidden: ")
            .map_or(event.message.as_str(), |(_, reason)| reason);
        let mut changes =
            self.changes(self.end()).take_while(|(id, _)| self.time_of(*id) > rejected);
        let (id, change) = changes.find(|(_, change)| {
            let is_near =
                change.key.namespace.is_empty() || change.key.namespace == event.metadata.namespace;
            let is_edit = change
                .old
                .as_ref()
                .zip(change.new.as_ref())
                .is_none_or(|(old, new)| !old.same_spec(new));
            let decides = match change.kind.name() {
                "LimitRange" => message.contains(" usage per ") || message.contains("must specify"),
                "ResourceQuota" | "ServiceAccount" | "PriorityClass" => {
                    message.contains(change.key.name.as_str())
                }
                _ => false,
            };
            is_near && is_edit && decides
        })?;
        let args: Args<'_> = &[
            ("at", &self.time(rejected)),
            ("message", &message),
            ("object", &name(change.kind, &change.key)),
            ("changed", &self.time(self.time_of(id))),
        ];
        Some(self.in_progress(CreationDiagnosis::AwaitsRetry, args).caused_by(Some(id)))
    }

    /// Finds the object that caused the rejection in the API server's message.
    fn admission_rejection(&self, message: &str, workload: &Object) -> Finding {
        let namespace = &workload.meta().namespace;
        let message = message.split_once("is forbidden: ").map_or(message, |(_, reason)| reason);
        let message = message.trim_start_matches("Error creating: ");
        let missing = |field: &'static str, kind: Kind, key: ObjectKey| {
            self.problem(CreationDiagnosis::Names, &[("field", &field), ("name", &key.name)])
                .field(field)
                .because([self.missing(kind, &key)])
        };
        let spec = workload.pod_spec();
        if let Some(finding) =
            self.quota_rejection(message, namespace).or_else(|| self.webhook_rejection(message))
        {
            finding
        } else if let Some(spec) =
            spec.filter(|_| message.contains("error looking up service account"))
        {
            missing(
                "spec.serviceAccountName",
                Kind::ServiceAccount,
                ObjectKey::new(namespace.clone(), spec.service_account_name.clone()),
            )
        } else if let Some(spec) = spec.filter(|_| message.contains("no PriorityClass with name")) {
            missing(
                "spec.priorityClassName",
                Kind::PriorityClass,
                ObjectKey::new("", spec.priority_class_name.clone()),
            )
        } else if message.contains("violates PodSecurity") {
            self.problem(
                CreationDiagnosis::PodSecurity,
                &[("namespace", namespace), ("message", &message)],
            )
            .field("securityContext")
        } else if message.contains(" usage per ") || message.contains("limit to request ratio") {
            let ranges = list(
                self.all::<LimitRange>(namespace)
                    .map(|range| name(Kind::LimitRange, &range.metadata.key())),
            );
            self.problem(
                CreationDiagnosis::LimitRange,
                &[("names", &ranges), ("message", &message)],
            )
            .field("resources")
        } else {
            self.problem(CreationDiagnosis::Message, &[("message", &message)])
        }
    }

    fn quota_rejection(&self, message: &str, namespace: &Str) -> Option<Finding> {
        let quota = |quota_name: &str| ObjectKey::new(namespace.clone(), quota_name);
        if let Some(quota_name) = between(message, "failed quota: ", ":") {
            let args: Args<'_> = &[
                ("quota", &name(Kind::ResourceQuota, &quota(quota_name))),
                ("required", &between(message, "must specify ", "\n")?),
            ];
            return Some(self.problem(CreationDiagnosis::QuotaRequires, args).field("resources"));
        }
        let key = quota(between(message, "exceeded quota: ", ",")?);
        let args: Args<'_> = &[
            ("quota", &name(Kind::ResourceQuota, &key)),
            ("requested", &between(message, "requested: ", ", used")?),
            ("used", &between(message, "used: ", ", limited")?),
            ("limited", &between(message, "limited: ", "\n")?),
        ];
        Some(
            self.problem(CreationDiagnosis::QuotaExceeded, args)
                .about(Kind::ResourceQuota, &key)
                .field("spec.hard"),
        )
    }

    fn webhook_rejection(&self, message: &str) -> Option<Finding> {
        let webhook = between(message, "failed calling webhook \"", "\"")?;
        let mut host = between(message, "https://", "/")
            .filter(|host| host.contains(".svc"))
            .into_iter()
            .flat_map(|host| host.split('.'));
        let service =
            host.next().zip(host.next()).map(|(name, namespace)| ObjectKey::new(namespace, name));
        let reason = service.as_ref().and_then(|service| self.service_problem(service));
        let answer = || {
            self.problem(
                CreationDiagnosis::Message,
                &[("message", &message.rsplit("\": ").next().unwrap_or(message))],
            )
        };
        let cause = service
            .filter(|service| self.model.ready_endpoints(service) == 0)
            .and_then(|service| self.last_endpoint_loss(&service));
        let finding = self
            .problem(CreationDiagnosis::WebhookUnreachable, &[("webhook", &webhook)])
            .field("failurePolicy");
        Some(finding.caused_by(cause).because([reason.unwrap_or_else(answer)]))
    }

    /// The change in which a Service lost its last ready endpoint. A webhook's replacement pod may be
    /// rejected because that same webhook is down, so the current state does not show the original cause.
    pub(super) fn last_endpoint_loss(&self, service: &ObjectKey) -> Option<FactId> {
        let is_ready = |slice: &EndpointSlice| {
            slice.endpoints.iter().any(|endpoint| endpoint.conditions.ready)
        };
        let mut changes = self
            .changes(self.end())
            .filter(|(_, change)| change.key.namespace == service.namespace);
        let loss = changes.find(|(_, change)| {
            let (old, new) = versions::<EndpointSlice>(change);
            let old = old
                .filter(|old| old.metadata.labels.get(&SERVICE_NAME_LABEL) == Some(&service.name));
            old.is_some_and(is_ready) && !new.is_some_and(is_ready)
        });
        loss.map(|(id, _)| id)
    }
}
