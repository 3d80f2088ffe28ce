//! Diagnoses pods that do not exist: the API server rejects them, or their controller does not create them.

use crate::api::quota_usage::QuotaViolation;
use crate::api::stateful_set::PodManagementPolicy;
use crate::api::well_known_constants::REPLICA_FAILURE;
use crate::api::{Event, Kind, LimitRange, Object, ObjectKey, Pod, Str};
use crate::observe::{FactId, ObjectChange};
use crate::simulation_texts::diagnosis::CreationDiagnosis;
use crate::wire::decision_reasons::{AdmissionDenial, DecisionReason};

use super::{Args, Condition, Explainer, Finding, list, name};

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
        // The failure of an old ReplicaSet, which its Deployment copies, is not about the present template.
        let (current, old): (Vec<_>, Vec<_>) =
            sets.partition(|set| set.pod_spec() == object.pod_spec());
        let sets = if current.is_empty() { [old, vec![object]].concat() } else { current };
        let message = sets.into_iter().find_map(|creator| {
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
            Some((creator, message?, event))
        });
        if let Some((creator, message, event)) = message {
            let denial = self.reasons(creator.kind(), creator.meta()).find_map(|(_, reason)| {
                let DecisionReason::PodRejection(denial) = reason else { return None };
                Some(denial.as_deref())
            });
            let denial = denial.flatten();
            let rejection = || {
                let reason = match denial {
                    Some(denial) => self.admission_rejection(denial, &meta.namespace),
                    None => self.problem(CreationDiagnosis::Message, &[("message", message)]),
                };
                self.problem(CreationDiagnosis::Rejected, &[]).because([reason])
            };
            let outdated = event
                .zip(denial)
                .and_then(|(event, denial)| self.outdated_rejection(event, denial));
            let finding = outdated.unwrap_or_else(rejection);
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
    fn outdated_rejection(&self, event: &Event, denial: &AdmissionDenial) -> Option<Finding> {
        let (rejected, _) = self.model.changed(Kind::Event, &event.metadata.key())?;
        let decides = |kind: Kind, name: &Str| match denial {
            AdmissionDenial::Quota(_, QuotaViolation::Unspecified(_))
                if kind == Kind::LimitRange =>
            {
                true
            }
            AdmissionDenial::Quota(quota, _) => kind == Kind::ResourceQuota && name == quota,
            AdmissionDenial::LimitRange(_) => kind == Kind::LimitRange,
            AdmissionDenial::MissingServiceAccount(account) => {
                kind == Kind::ServiceAccount && name == account
            }
            AdmissionDenial::MissingPriorityClass(class) => {
                kind == Kind::PriorityClass && name == class
            }
            AdmissionDenial::PodSecurity(_) => {
                kind == Kind::Namespace && *name == event.metadata.namespace
            }
            AdmissionDenial::WebhookUnreachable { service, .. } => {
                let has_returned = |service: &ObjectKey| {
                    name.starts_with(service.name.as_str())
                        && self.service_problem(service).is_none()
                };
                kind.name().ends_with("WebhookConfiguration")
                    || kind == Kind::EndpointSlice && service.as_ref().is_some_and(has_returned)
            }
        };
        let is_decisive = |(_, change): &(FactId, &ObjectChange)| {
            let is_near =
                change.key.namespace.is_empty() || change.key.namespace == event.metadata.namespace;
            let is_edit = change
                .old
                .as_ref()
                .zip(change.new.as_ref())
                .is_none_or(|(old, new)| !old.same_spec(new) || change.kind == Kind::Namespace);
            (is_near && is_edit || change.kind == Kind::EndpointSlice)
                && decides(change.kind, &change.key.name)
        };
        let is_later = |(id, _): &(FactId, &ObjectChange)| self.time_of(*id) > rejected;
        let (id, change) = self.changes(self.end()).take_while(is_later).find(is_decisive)?;
        // The pods are missing because of the rejection, and not because of the change that may end it.
        let cause = self.changes(id).skip_while(is_later).find(is_decisive);
        let rejection = self.admission_rejection(denial, &event.metadata.namespace);
        let args: Args<'_> = &[
            ("at", &self.time(rejected)),
            ("message", &rejection.text),
            ("object", &name(change.kind, &change.key)),
            ("changed", &self.time(self.time_of(id))),
        ];
        let finding = self.in_progress(CreationDiagnosis::AwaitsRetry, args);
        let finding = Finding { refusing_quota: rejection.refusing_quota, ..finding };
        Some(finding.caused_by(cause.map(|(id, _)| id)))
    }

    /// Explains an admission denial that the API server recorded, by naming the object that caused it.
    fn admission_rejection(&self, denial: &AdmissionDenial, namespace: &Str) -> Finding {
        let missing = |field: &'static str, kind: Kind, key: ObjectKey| {
            self.problem(CreationDiagnosis::Names, &[("field", &field), ("name", &key.name)])
                .field(field)
                .because([self.missing(kind, &key)])
        };
        let local = |name: &Str| ObjectKey::new(namespace.clone(), name.clone());
        match denial {
            AdmissionDenial::Quota(quota, violation) => {
                let finding = self.quota_rejection(&local(quota), violation);
                Finding { refusing_quota: Some(local(quota)), ..finding }
            }
            AdmissionDenial::WebhookUnreachable { webhook, service, error } => {
                self.webhook_rejection(webhook, service.as_ref(), error)
            }
            AdmissionDenial::MissingServiceAccount(account) => {
                missing("spec.serviceAccountName", Kind::ServiceAccount, local(account))
            }
            AdmissionDenial::MissingPriorityClass(class) => missing(
                "spec.priorityClassName",
                Kind::PriorityClass,
                ObjectKey::new("", class.clone()),
            ),
            AdmissionDenial::PodSecurity(message) => {
                let args: Args<'_> = &[("namespace", namespace), ("message", message)];
                self.problem(CreationDiagnosis::PodSecurity, args).field("securityContext")
            }
            AdmissionDenial::LimitRange(message) => {
                let ranges = self.all::<LimitRange>(namespace);
                let ranges =
                    list(ranges.map(|range| name(Kind::LimitRange, &range.metadata.key())));
                let args: Args<'_> = &[("names", &ranges), ("message", message)];
                self.problem(CreationDiagnosis::LimitRange, args).field("resources")
            }
        }
    }

    /// Reports that a LimitRange, and not the manifest, set the `request` or `limit` of a container, or of any
    /// container of the pod. Admission lists what it set in an annotation, as in `cpu, memory limit for
    /// container app; cpu request for container app`.
    pub(super) fn limit_range_default(
        &self,
        pod: &Pod,
        container: Option<&str>,
        resource: &str,
        bound: &str,
    ) -> Option<Finding> {
        let annotation = pod.metadata.annotations.get("kubernetes.io/limit-ranger")?;
        let container = annotation.split("; ").find_map(|entry| {
            let (resources, rest) = entry.split_once(&format!(" {bound} for "))?;
            let is_set = resources.split([' ', ',']).any(|word| word == resource);
            rest.rsplit(' ')
                .next()
                .filter(|name| is_set && container.is_none_or(|only| only == *name))
        })?;
        let ranges = self.all::<LimitRange>(&pod.metadata.namespace).filter(|range| {
            let mut items = range.spec.limits.iter();
            items.any(|item| {
                if bound == "limit" { &item.default } else { &item.default_request }
                    .get(resource)
                    .is_some()
            })
        });
        let ranges = list(ranges.map(|range| name(Kind::LimitRange, &range.metadata.key())));
        let args: Args<'_> = &[
            ("name", &container),
            ("field", &format!("resources.{bound}s.{resource}")),
            ("ranges", &if ranges.is_empty() { Kind::LimitRange.name() } else { &ranges }),
        ];
        Some(self.remark(CreationDiagnosis::Defaulted, args))
    }

    fn quota_rejection(&self, key: &ObjectKey, violation: &QuotaViolation) -> Finding {
        let quota = name(Kind::ResourceQuota, key);
        match violation {
            QuotaViolation::Unspecified(required) => {
                // Each entry also lists its containers, as in `requests.cpu for: app`.
                let resources =
                    list(required.split("; ").filter_map(|entry| entry.split(' ').next()));
                let args: Args<'_> = &[("quota", &quota), ("required", &resources)];
                self.problem(CreationDiagnosis::QuotaRequires, args).field("resources")
            }
            QuotaViolation::UsageUnknown(_) => self
                .problem(CreationDiagnosis::Message, &[("message", &violation.message(&key.name))]),
            QuotaViolation::Exceeded { requested, used, hard } => {
                let args: Args<'_> = &[
                    ("quota", &quota),
                    ("requested", requested),
                    ("used", used),
                    ("limited", hard),
                ];
                self.problem(CreationDiagnosis::QuotaExceeded, args)
                    .about(Kind::ResourceQuota, key)
                    .field("spec.hard")
            }
        }
    }

    fn webhook_rejection(
        &self,
        webhook: &Str,
        service: Option<&ObjectKey>,
        error: &Str,
    ) -> Finding {
        let reason = service.and_then(|service| self.service_problem(service));
        let answer = || self.problem(CreationDiagnosis::Message, &[("message", error)]);
        let cause = service
            .filter(|service| self.model.ready_endpoints(service) == 0)
            .and_then(|service| self.last_endpoint_loss(service));
        let finding = self
            .problem(CreationDiagnosis::WebhookUnreachable, &[("webhook", webhook)])
            .field("failurePolicy");
        finding.caused_by(cause).because([reason.unwrap_or_else(answer)])
    }

    /// The change in which a Service lost its last ready endpoint. A webhook's replacement pod may be
    /// rejected because that same webhook is down, so the current state does not show the original cause.
    pub(super) fn last_endpoint_loss(&self, service: &ObjectKey) -> Option<FactId> {
        let start = self.outage_start(service, self.end())?;
        self.change(start)?.old.is_some().then_some(start)
    }
}
