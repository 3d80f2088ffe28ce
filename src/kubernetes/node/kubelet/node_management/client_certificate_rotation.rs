//! The kubelet's client certificate, which authenticates the node until it expires, and its
//! rotation.
//!
//! The kubelet requests a new certificate after 70 to 90 % of the lifetime. Two controllers in the controller
//! manager approve and sign the request. If they do not, or `rotateCertificates` is off, the API server
//! returns 401 on expiry: heartbeats stop while the pods keep running.
//!
//! Simplified: the default one-year certificate outlasts every run and is not checked. The first certificate
//! exists when the node joins. The kubelet polls its request instead of watching it. An expired certificate
//! is never replaced; a real node would have to rejoin. This kubelet keeps running, whereas a real one with
//! rotation enabled exits on expiry, so its containers are no longer probed or restarted.
//!
//! Source: kubernetes/client-go:util/certificate/certificate_manager.go;
//! kubernetes/kubernetes:pkg/kubelet/certificate/{kubelet,transport}.go.

use std::sync::Arc;

use crate::api::certificate_signing_request::{
    BACKDATE, NODES, certificate_expiry, kubelet_client_csr, node_user_name,
};
use crate::api::{Kind, Object, ObjectKey};
use crate::kernel::{SimTime, Span, Timer, TimerToken};
use crate::wire::Cx;
use crate::wire::api::{ApiCall, ApiOk, Status};
use crate::wire::credentials::{CLUSTER_CA, Certificate, Credential, Login};
use crate::wire::kubelet_messages::{KubeletIn, KubeletTimer};

use super::node_registration::NodeRequestTag;
use crate::kubelet::pod_worker_context::WorkerContext;

/// How often to check whether the CSR was signed.
const POLL_INTERVAL: Span = Span::secs(5);
/// How long to wait for signing. Source: `certificateWaitTimeout`.
const WAIT_TIMEOUT: Span = Span::mins(15);
/// Source: certificate_manager.go, `Start`.
const RETRY_DELAY: Span = Span::secs(32);

#[derive(Clone, Debug, Default)]
pub(crate) struct ClientCertificate {
    /// The validity period, stored on disk. `None` if expiry is not simulated.
    validity: Option<(SimTime, SimTime)>,
    /// The pending CSR and its creation time.
    pending_csr: Option<(ObjectKey, SimTime)>,
    timer: Timer,
}

impl ClientCertificate {
    /// Resets everything except the certificate on disk.
    pub(crate) fn reset_volatile_state(&mut self) {
        *self = ClientCertificate { validity: self.validity, ..ClientCertificate::default() };
    }
}

impl WorkerContext {
    /// Loads the certificate from disk when the kubelet starts.
    pub(crate) fn load_certificate(&mut self, cx: &mut Cx<'_>) {
        let Some(lifetime) = self.config.certificate_life else { return };
        let now = cx.now();
        let (_, end) = *self.certificate.validity.get_or_insert((now, now + lifetime));
        self.install_client_certificate(end);
        self.schedule_rotation(cx);
    }

    fn install_client_certificate(&mut self, not_after: SimTime) {
        let user = node_user_name(&self.facts.name);
        let (groups, issuer) = (vec![NODES], CLUSTER_CA);
        let certificate = Certificate { user: user.clone(), groups, issuer, not_after };
        let login = Login { credential: Credential::Certificate(certificate), acts_as: None };
        self.client.sign_as(user, Some(Arc::new(login)));
    }

    /// Source: certificate_manager.go, `jitteryDuration`.
    fn schedule_rotation(&mut self, cx: &mut Cx<'_>) {
        let Some((issued, end)) =
            self.certificate.validity.filter(|_| self.config.rotate_certificates)
        else {
            return;
        };
        let lifetime = end.since(issued) + BACKDATE;
        let due = issued + lifetime.saturating_mul(7) / 10 + self.random_delay(cx, lifetime / 5);
        self.arm_certificate_timer(cx, due.since(cx.now() + BACKDATE));
    }

    fn arm_certificate_timer(&mut self, cx: &mut Cx<'_>, wait: Span) {
        let message = |ticket| KubeletIn::Timer(KubeletTimer::Certificate(ticket)).into();
        self.certificate.timer.arm(cx, wait, message);
    }

    pub(crate) fn on_certificate_timer(&mut self, cx: &mut Cx<'_>, ticket: TimerToken) {
        if !self.certificate.timer.rings(ticket) {
            return;
        }
        match &self.certificate.pending_csr {
            Some((key, _)) => {
                let (kind, key) = (Kind::CertificateSigningRequest, key.clone());
                self.send_node_request(cx, NodeRequestTag::Certificate, ApiCall::Get { kind, key });
            }
            None => {
                if let Some(object) = kubelet_client_csr(&self.facts.name) {
                    self.send_node_request(
                        cx,
                        NodeRequestTag::Certificate,
                        ApiCall::Create { object },
                    );
                }
            }
        }
    }

    /// Handles the response to creating or polling the CSR.
    pub(crate) fn on_csr_response(&mut self, cx: &mut Cx<'_>, result: Result<ApiOk, Status>) {
        let now = cx.now();
        if let Ok(ApiOk::Object(Object::Stored(request))) = &result {
            if let Some(end) = certificate_expiry(request) {
                self.certificate.pending_csr = None;
                self.certificate.validity = Some((now, end.0));
                self.install_client_certificate(end.0);
                // Close connections that use the old certificate.
                self.client.reconnect(cx);
                return self.schedule_rotation(cx);
            }
            self.certificate.pending_csr.get_or_insert((request.metadata.key(), now));
        }
        let within_timeout = |(_, since): &(ObjectKey, SimTime)| now.since(*since) < WAIT_TIMEOUT;
        self.certificate.pending_csr = self.certificate.pending_csr.take().filter(within_timeout);
        let wait = if self.certificate.pending_csr.is_some() { POLL_INTERVAL } else { RETRY_DELAY };
        self.arm_certificate_timer(cx, wait);
    }
}
