//! The approver of kubelet client certificates and the signer of approved CSRs: two independent controllers.
//! Without them a kubelet's request stays pending and its certificate expires.
//!
//! Simplified: there is no `SubjectAccessReview`, since kubeadm binds the group `system:nodes` to the role
//! `system:certificates.k8s.io:certificatesigningrequests:selfnodeclient`. Old requests are not cleaned up.
//!
//! Source: kubernetes/kubernetes:pkg/controller/certificates/{approver/sarapprove,signer/signer}.go.

use std::sync::Arc;

use serde_json::{Value, json};

use crate::api::certificate_signing_request::signers::{self, CertificatePlaceholder};
use crate::api::certificate_signing_request::{
    BACKDATE, certificate_expiry, has_condition, is_self_node_client_csr, issue_certificate,
};
use crate::api::{Kind, Object, ObjectKey, Time, Unstructured};
use crate::kernel::Span;
use crate::wire::api::{ApiCall, VerbAndSubresource};

use super::config::Config;
use super::controller_trait::{
    Controller, ControllerView, QueueHandle, ReconcilePlan, status_update_call,
};
use super::informers::InformerEvent;

/// Approves CSRs in which a kubelet requests its own client certificate.
#[derive(Clone, Copy, Debug, Default)]
pub struct CertificateApprover;

/// Signs approved CSRs.
#[derive(Clone, Copy, Debug, Default)]
pub struct CertificateSigner;

/// Below this duration, backdating does not shorten a certificate's validity.
/// Source: pkg/controller/certificates/signer/signer.go `sign`.
const SHORT_VALIDITY: Span = Span::hours(8);
/// The number of workers of each controller.
/// Source: cmd/kube-controller-manager/app/certificates.go.
const WORKERS: u32 = 5;

const KINDS: &[Kind] = &[Kind::CertificateSigningRequest];

fn unsigned_kubelet_csr(view: &ControllerView<'_>, key: &ObjectKey) -> Option<Arc<Unstructured>> {
    let object = view.caches.object(Kind::CertificateSigningRequest, key)?;
    let Object::Stored(request) = object else { return None };
    (is_self_node_client_csr(&request) && certificate_expiry(&request).is_none()).then_some(request)
}

fn plan_status_field_update(
    request: &Unstructured,
    field: &str,
    value: Value,
) -> ReconcilePlan<()> {
    let mut status = request.at("/status").cloned().unwrap_or_else(|| json!({}));
    status[field] = value;
    ReconcilePlan::last(vec![status_update_call(request, status)])
}

impl Controller for CertificateApprover {
    type Key = ObjectKey;
    type Progress = ();

    const NAME: &'static str = "certificatesigningrequest-approving-controller";
    const ACCOUNT: &'static str = "certificate-controller";
    const KINDS: &'static [Kind] = KINDS;

    fn new(_config: &Config) -> Self {
        CertificateApprover
    }

    fn workers(_config: &Config) -> u32 {
        WORKERS
    }

    fn spelled(_call: &ApiCall) -> Option<VerbAndSubresource> {
        Some(("update", "approval"))
    }

    fn observe(
        &mut self,
        _: &ControllerView<'_>,
        change: &InformerEvent,
        queue: &mut QueueHandle<'_, ObjectKey>,
    ) {
        queue.add(change.key());
    }

    fn reconcile(&mut self, view: &ControllerView<'_>, key: &ObjectKey) -> ReconcilePlan<()> {
        let Some(request) = unsigned_kubelet_csr(view, key) else { return ReconcilePlan::done() };
        if ["Approved", "Denied"].into_iter().any(|kind| has_condition(&request, kind)) {
            return ReconcilePlan::done();
        }
        let message = "Auto approving self kubelet client certificate after SubjectAccessReview.";
        let approved = json!({"type": "Approved", "status": "True", "reason": "AutoApproved",
            "message": message, "lastUpdateTime": view.now});
        plan_status_field_update(&request, "conditions", json!([approved]))
    }
}

impl Controller for CertificateSigner {
    type Key = ObjectKey;
    type Progress = ();

    const NAME: &'static str = "certificatesigningrequest-signing-controller";
    const ACCOUNT: &'static str = "certificate-controller";
    const KINDS: &'static [Kind] = KINDS;

    fn new(_config: &Config) -> Self {
        CertificateSigner
    }

    fn workers(_config: &Config) -> u32 {
        WORKERS
    }

    fn observe(
        &mut self,
        _: &ControllerView<'_>,
        change: &InformerEvent,
        queue: &mut QueueHandle<'_, ObjectKey>,
    ) {
        queue.add(change.key());
    }

    fn reconcile(&mut self, view: &ControllerView<'_>, key: &ObjectKey) -> ReconcilePlan<()> {
        let Some(Object::Stored(request)) =
            view.caches.object(Kind::CertificateSigningRequest, key)
        else {
            return ReconcilePlan::done();
        };
        let is_issued = request.at("/status/certificate").is_some_and(|text| text != "");
        let has = |condition| has_condition(&request, condition);
        if is_issued || !has("Approved") || has("Denied") || has("Failed") {
            return ReconcilePlan::done();
        }
        let spec = request.at("/spec").unwrap_or(&Value::Null);
        let longest = view.config.cluster_signing_duration;
        let requested =
            spec["expirationSeconds"].as_u64().filter(|seconds| *seconds <= longest.as_secs());
        let validity = requested.map_or(longest, Span::secs);
        let validity =
            if validity < SHORT_VALIDITY { validity } else { validity.saturating_sub(BACKDATE) };
        let not_after = Time(view.now.0 + validity);
        let certificate = match signers::check_request(spec) {
            Some(Ok(())) => CertificatePlaceholder { issued: view.now, not_after }.encode(),
            Some(Err(message)) => {
                let failed = json!({"type": "Failed", "status": "True", "reason": "SignerValidationFailure",
                    "message": message, "lastUpdateTime": view.now, "lastTransitionTime": view.now});
                let conditions = request.at("/status/conditions").and_then(Value::as_array);
                let conditions = conditions.into_iter().flatten().cloned().chain([failed]);
                return plan_status_field_update(&request, "conditions", conditions.collect());
            }
            None if is_self_node_client_csr(&request) => issue_certificate(&request, not_after),
            None => return ReconcilePlan::done(),
        };
        plan_status_field_update(&request, "certificate", certificate.into())
    }
}

#[cfg(test)]
mod tests {
    use super::super::test_harness::Harness;
    use super::super::work_queue_runner::Runner;
    use super::*;
    use crate::api::certificate_signing_request::{
        kubelet_client_csr, node_user_name, set_requester,
    };

    /// Submits a kubelet CSR as `caller` and returns its final state.
    fn submit_csr(caller: &str) -> Unstructured {
        let entries = [Runner::<CertificateApprover>::ENTRY, Runner::<CertificateSigner>::ENTRY];
        let mut harness = Harness::new(&entries);
        harness.config.cluster_signing_duration = Span::hours(1);
        let Some(Object::Stored(mut csr)) = kubelet_client_csr("n1") else { panic!("a request") };
        set_requester(&mut csr, (&caller.into(), &[]));
        Arc::make_mut(&mut csr).metadata.name = "csr-1".into();
        harness.create(Object::Stored(csr));
        harness.run_until_idle();
        let key = (Kind::CertificateSigningRequest, ObjectKey::new("", "csr-1"));
        let Some(Object::Stored(csr)) = harness.store.objects.get(&key) else {
            panic!("it is there")
        };
        Unstructured::clone(csr)
    }

    #[test]
    fn csr_is_signed_only_for_the_requesting_kubelet() {
        let csr = submit_csr(&node_user_name("n1"));
        let since = csr.metadata.creation_timestamp.expect("it exists");
        let until = certificate_expiry(&csr).expect("it was signed");
        assert!(has_condition(&csr, "Approved"));
        assert_eq!(until.0.since(since.0), Span::hours(1));
        let other = submit_csr(&node_user_name("n2"));
        assert!(!has_condition(&other, "Approved") && certificate_expiry(&other).is_none());
    }
}
