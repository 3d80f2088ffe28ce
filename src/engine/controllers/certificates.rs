//! The CSR approver and signer for kubelet client certificates: two independent controllers.
//! Without them a kubelet's request stays pending and its certificate expires.
//!
//! Simplified: `SubjectAccessReview` is not asked, since kubeadm binds the group `system:nodes` to the role
//! `system:certificates.k8s.io:certificatesigningrequests:selfnodeclient`; requests for other signers are
//! never signed, approved or not; old requests stay.
//!
//! Source: kubernetes/kubernetes:pkg/controller/certificates/{approver/sarapprove,signer/signer}.go.

use std::sync::Arc;

use serde_json::{Value, json};

use crate::api::certificate_signing_request::{
    BACKDATE, certificate_expiry, has_condition, is_self_node_client_csr, issue_certificate,
};
use crate::api::{Kind, Object, ObjectKey, Time, Unstructured};
use crate::kernel::Span;
use crate::wire::api::{ApiCall, Spelling};

use super::config::Config;
use super::controller_trait::{Controller, Plan, Queue, View, write_status};
use super::informers::Change;

/// Says yes to kubelets that ask for themselves.
#[derive(Clone, Copy, Debug, Default)]
pub struct CertificateApprover;

/// Signs what was approved.
#[derive(Clone, Copy, Debug, Default)]
pub struct CertificateSigner;

/// A shorter certificate loses nothing by holding since some time before it was signed.
/// Source: pkg/controller/certificates/signer/signer.go `sign`.
const SHORT: Span = Span::hours(8);
/// How many requests each of them works on at once.
/// Source: cmd/kube-controller-manager/app/certificates.go.
const WORKERS: u32 = 5;

const KINDS: &[Kind] = &[Kind::CertificateSigningRequest];

fn request_of(view: &View<'_>, key: &ObjectKey) -> Option<Arc<Unstructured>> {
    let found = view.caches.object(Kind::CertificateSigningRequest, key)?;
    let Object::Stored(request) = found else { return None };
    (is_self_node_client_csr(&request) && certificate_expiry(&request).is_none()).then_some(request)
}

/// Writes a field of the status.
fn write(request: &Unstructured, field: &str, value: Value) -> Plan<()> {
    let mut status = request.at("/status").cloned().unwrap_or_else(|| json!({}));
    status[field] = value;
    Plan::last(vec![write_status(request, status)])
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

    fn spelled(_call: &ApiCall) -> Option<Spelling> {
        Some(("update", "approval"))
    }

    fn observe(&mut self, _: &View<'_>, change: &Change, queue: &mut Queue<'_, ObjectKey>) {
        queue.add(change.key());
    }

    fn reconcile(&mut self, view: &View<'_>, key: &ObjectKey) -> Plan<()> {
        let Some(request) = request_of(view, key) else { return Plan::done() };
        if ["Approved", "Denied"].into_iter().any(|kind| has_condition(&request, kind)) {
            return Plan::done();
        }
        let message = "Auto approving self kubelet client certificate after SubjectAccessReview.";
        let approved = json!({"type": "Approved", "status": "True", "reason": "AutoApproved",
            "message": message, "lastUpdateTime": view.now});
        write(&request, "conditions", json!([approved]))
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

    fn observe(&mut self, _: &View<'_>, change: &Change, queue: &mut Queue<'_, ObjectKey>) {
        queue.add(change.key());
    }

    fn reconcile(&mut self, view: &View<'_>, key: &ObjectKey) -> Plan<()> {
        let Some(request) = request_of(view, key) else { return Plan::done() };
        if !has_condition(&request, "Approved") || has_condition(&request, "Failed") {
            return Plan::done();
        }
        let life = view.config.cluster_signing_duration;
        let life = if life < SHORT { life } else { life.saturating_sub(BACKDATE) };
        write(&request, "certificate", issue_certificate(&request, Time(view.now.0 + life)).into())
    }
}

#[cfg(test)]
mod tests {
    use super::super::test_harness::Rig;
    use super::super::work_queue_runner::Runner;
    use super::*;
    use crate::api::certificate_signing_request::{
        kubelet_client_csr, node_user_name, set_requester,
    };

    /// What became of the request of a kubelet that `caller` wrote.
    fn asked(caller: &str) -> Unstructured {
        let entries = [Runner::<CertificateApprover>::ENTRY, Runner::<CertificateSigner>::ENTRY];
        let mut rig = Rig::new(&entries);
        rig.config.cluster_signing_duration = Span::hours(1);
        let Some(Object::Stored(mut own)) = kubelet_client_csr("n1") else { panic!("a request") };
        set_requester(&mut own, (&caller.into(), &[]));
        Arc::make_mut(&mut own).metadata.name = "csr-1".into();
        rig.create(Object::Stored(own));
        rig.settle();
        let key = (Kind::CertificateSigningRequest, ObjectKey::new("", "csr-1"));
        let Some(Object::Stored(own)) = rig.store.objects.get(&key) else { panic!("it is there") };
        Unstructured::clone(own)
    }

    #[test]
    fn only_a_kubelet_that_asks_for_itself_gets_a_certificate() {
        let own = asked(&node_user_name("n1"));
        let since = own.metadata.creation_timestamp.expect("it was made");
        let until = certificate_expiry(&own).expect("it was signed");
        assert!(has_condition(&own, "Approved"));
        assert_eq!(until.0.since(since.0), Span::hours(1));
        let other = asked(&node_user_name("n2"));
        assert!(!has_condition(&other, "Approved") && certificate_expiry(&other).is_none());
    }
}
