//! Tells the reason of a lost request in the past tense, if its object has changed since the request was sent.
//!
//! A client is reported for some time after its last loss, and a request that times out is lost seconds after
//! it was sent. Either can outlast the repair.

use crate::api::network_policy::PolicyDirection;
use crate::api::service::dns_service_key;
use crate::api::{Kind, ObjectKey};
use crate::kernel::SimTime;
use crate::observe::{FactId, ObjectChange};
use crate::simulation_texts::diagnosis::RequestDiagnosis;
use crate::wire::Note;
use crate::wire::network_policy_table::PolicyDenial;
use crate::wire::observer_notes::RequestNote;

use super::{Args, Explainer, Finding, name};

crate::simulation_texts::texts! {
    /// The reasons of a lost request that no longer hold.
    enum PastReasonText {
        DeletedPolicy { tr: "{policy}, {at} anında silinene kadar {service} servisine giden bağlantıları engelledi", en: "{policy} dropped the connections to {service} until it was deleted at {at}" },
        ChangedPolicies { tr: "{policy}, {service} servisine giden bağlantıyı engelledi; {changed} bundan sonra, {at} anında değişti", en: "{policy} dropped the connection to {service}; {changed} changed afterwards, at {at}" },
        UpdatedRules { tr: "kube-proxy kuralları, isteği artık var olmayan {pod} poduna gönderdi", en: "the kube-proxy rules sent the request to {pod}, which no longer exists" },
        NowExposed { tr: "istemci kümenin dışında; {service} ise o sırada ClusterIP türündeydi (spec.type)", en: "the client is outside the cluster, and {service} was of type ClusterIP at the time (spec.type)" },
    }
}

impl<'r> Explainer<'r> {
    /// The latest change since `since` that satisfies `matches`.
    fn change_since(
        &self,
        since: SimTime,
        matches: impl Fn(&ObjectChange) -> bool,
    ) -> Option<(FactId, &'r ObjectChange)> {
        let mut recent = self.changes(self.end()).take_while(|(id, _)| self.time_of(*id) >= since);
        recent.find(|(_, change)| matches(change))
    }

    /// Reports a connection that a policy dropped at `dropped_at`. `None` if the policies are still the same.
    pub(super) fn past_denial(
        &self,
        denial: &PolicyDenial,
        service: &ObjectKey,
        dropped_at: SimTime,
    ) -> Option<Finding> {
        let (kind, policy) = (Kind::NetworkPolicy, &denial.policy);
        let (text, id) = if self.model.get(kind, policy).is_none() {
            (PastReasonText::DeletedPolicy, self.observation.facts.newest(kind, policy)?)
        } else {
            // Any policy of the namespace may allow the connection now.
            let (id, _) = self.change_since(dropped_at, |change| {
                change.kind == kind && change.key.namespace == policy.namespace
            })?;
            (PastReasonText::ChangedPolicies, id)
        };
        let service = if denial.by_name { dns_service_key() } else { service.clone() };
        let args: Args<'_> = &[
            ("policy", &name(kind, policy)),
            ("service", &name(Kind::Service, &service)),
            ("changed", &name(kind, self.change(id).map_or(policy, |change| &change.key))),
            ("at", &self.time(self.time_of(id))),
        ];
        let field = match denial.direction {
            PolicyDirection::Ingress => "spec.ingress",
            PolicyDirection::Egress => "spec.egress",
        };
        let written = self.latest_change(id, (kind, policy), |change| change.new.is_some());
        Some(self.problem(text, args).about(kind, policy).field(field).caused_by(written))
    }

    /// Reports a request that was sent to a deleted pod. `None` if the Service's rules are still the same.
    pub(super) fn past_rules(
        &self,
        request: &RequestNote,
        pod: &ObjectKey,
        sent: SimTime,
    ) -> Option<Finding> {
        let entry = request.asked.and_then(|slot| self.observation.directory.machine_of(slot));
        let mut recent = self.notes(self.end()).take_while(|(id, _)| self.time_of(*id) >= sent);
        let is_updated = recent.any(|(_, note)| {
            let Note::Rules { node, service, .. } = note else { return false };
            service == request.told_of() && entry.is_none_or(|machine| machine.name == *node)
        });
        let args: Args<'_> = &[("pod", &name(Kind::Pod, pod))];
        is_updated.then(|| self.problem(PastReasonText::UpdatedRules, args))
    }

    /// Reports a request from outside the cluster to a Service of type ClusterIP.
    pub(super) fn unexposed_service(&self, service: &ObjectKey, sent: SimTime) -> Finding {
        let args: Args<'_> = &[("service", &name(Kind::Service, service))];
        let is_edit =
            |change: &ObjectChange| change.kind == Kind::Service && change.key == *service;
        match self.change_since(sent, is_edit) {
            Some(_) => self.problem(PastReasonText::NowExposed, args),
            None => self.problem(RequestDiagnosis::NotExposed, args),
        }
    }
}
