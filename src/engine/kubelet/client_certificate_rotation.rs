//! The kubelet's client certificate, which authenticates the node until it expires, and its
//! rotation.
//!
//! The kubelet asks for a new one when 70 to 90 % of that time have passed. Two controllers of the controller
//! manager approve the request and sign it. Where nobody does, or `rotateCertificates` is off, the API server
//! answers 401 from one moment to the next: no heart-beat arrives any more, while the pods run on.
//!
//! Simplified: a certificate of a year, the default, outlives every run, and nobody looks at it. The first one
//! is there when the machine joins. The kubelet asks every few seconds whether its request was signed, in place
//! of a watch. One whose time is over stays so: in reality somebody has to join the machine again. Until
//! then this kubelet goes on; a real one that may renew its certificate ends once the time is over, and nobody
//! probes its containers or starts them again.
//!
//! Source: kubernetes/client-go:util/certificate/certificate_manager.go;
//! kubernetes/kubernetes:pkg/kubelet/certificate/{kubelet,transport}.go.

use std::sync::Arc;

use crate::api::certificate_signing_request::{
    BACKDATE, NODES, certificate_expiry, kubelet_client_csr, node_user_name,
};
use crate::api::{Kind, Object, ObjectKey};
use crate::kernel::{SimTime, Span, Ticket, Timer};
use crate::wire::Cx;
use crate::wire::api::{ApiCall, ApiOk, Status};
use crate::wire::credentials::{CLUSTER_CA, Certificate, Credential, Login};
use crate::wire::kubelet_messages::{KubeletIn, KubeletTimer};

use super::node_registration::NodeTag;
use super::pod_worker_context::Hub;

/// How often it looks whether its request was signed.
const LOOK: Span = Span::secs(5);
/// How long it waits for that. Source: the same, `certificateWaitTimeout`.
const PATIENCE: Span = Span::mins(15);
/// How long until it tries again. Source: the same, `Start`.
const RETRY: Span = Span::secs(32);

/// What the kubelet shows to the API server.
#[derive(Clone, Debug, Default)]
pub(super) struct Shown {
    /// On disk: from when until when it holds; none where nobody looks at it.
    holds: Option<(SimTime, SimTime)>,
    /// The request that waits, and since when.
    asked: Option<(ObjectKey, SimTime)>,
    timer: Timer,
}

impl Shown {
    /// The process dies; the certificate lies on the disk.
    pub(super) fn crash(&mut self) {
        *self = Shown { holds: self.holds, ..Shown::default() };
    }
}

impl Hub {
    /// A life begins: the kubelet shows what lies on its disk.
    pub(super) fn show_certificate(&mut self, cx: &mut Cx<'_>) {
        let Some(life) = self.config.certificate_life else { return };
        let now = cx.now();
        let (_, end) = *self.shown.holds.get_or_insert((now, now + life));
        self.sign_until(end);
        self.plan_rotation(cx);
    }

    fn sign_until(&mut self, not_after: SimTime) {
        let user = node_user_name(&self.facts.name);
        let (groups, issuer) = (vec![NODES], CLUSTER_CA);
        let own = Certificate { user: user.clone(), groups, issuer, not_after };
        let login = Login { credential: Credential::Certificate(own), acts_as: None };
        self.client.sign_as(user, Some(Arc::new(login)));
    }

    /// Source: the same, `jitteryDuration`.
    fn plan_rotation(&mut self, cx: &mut Cx<'_>) {
        let Some((made, end)) = self.shown.holds.filter(|_| self.config.rotate_certificates) else {
            return;
        };
        let life = end.since(made) + BACKDATE;
        let due = made + life.saturating_mul(7) / 10 + self.random_part(cx, life / 5);
        self.arm_certificate(cx, due.since(cx.now() + BACKDATE));
    }

    fn arm_certificate(&mut self, cx: &mut Cx<'_>, wait: Span) {
        let ring = |ticket| KubeletIn::Timer(KubeletTimer::Certificate(ticket)).into();
        self.shown.timer.arm(cx, wait, ring);
    }

    pub(super) fn certificate_due(&mut self, cx: &mut Cx<'_>, ticket: Ticket) {
        if !self.shown.timer.rings(ticket) {
            return;
        }
        match &self.shown.asked {
            Some((key, _)) => {
                let (kind, key) = (Kind::CertificateSigningRequest, key.clone());
                self.call_node(cx, NodeTag::Certificate, ApiCall::Get { kind, key });
            }
            None => {
                if let Some(object) = kubelet_client_csr(&self.facts.name) {
                    self.call_node(cx, NodeTag::Certificate, ApiCall::Create { object });
                }
            }
        }
    }

    /// The request was made, or looked at.
    pub(super) fn certificate_answer(&mut self, cx: &mut Cx<'_>, result: Result<ApiOk, Status>) {
        let now = cx.now();
        if let Ok(ApiOk::Object(Object::Stored(request))) = &result {
            if let Some(end) = certificate_expiry(request) {
                self.shown.asked = None;
                self.shown.holds = Some((now, end.0));
                self.sign_until(end.0);
                // Connections that were opened with the old one are closed.
                self.client.reconnect(cx);
                return self.plan_rotation(cx);
            }
            self.shown.asked.get_or_insert((request.metadata.key(), now));
        }
        let is_patient = |(_, since): &(ObjectKey, SimTime)| now.since(*since) < PATIENCE;
        self.shown.asked = self.shown.asked.take().filter(is_patient);
        let wait = if self.shown.asked.is_some() { LOOK } else { RETRY };
        self.arm_certificate(cx, wait);
    }
}
