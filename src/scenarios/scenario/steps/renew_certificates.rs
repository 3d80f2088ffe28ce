//! The step that renews the certificates of the control plane.

use serde::Deserialize;

use crate::check::ScenarioChecker;
use crate::context::StepContext;
use crate::simulation_texts::LocalizedText;
use crate::steps::{FaultDescription, StepAction};
use crate::wire::apiserver_messages::ExternalChange;
use crate::wire::{FaultEffect, FaultKind, FaultSubject};

/// `renew_certificates()`: runs `kubeadm certs renew all` and restarts the control plane. The new
/// certificates are valid for `certificateValidityPeriod` (default: one year).
#[derive(Clone, Debug, PartialEq, Deserialize)]
pub struct RenewCertificates {}

impl StepAction for RenewCertificates {
    const NAME: LocalizedText =
        LocalizedText { tr: "sertifika yenileme", en: "renew certificates" };
    const DESCRIPTIONS: &'static [FaultDescription] = &[FaultDescription {
        kind: FaultKind::RenewCertificates,
        effect: FaultEffect::Changes,
        text: LocalizedText {
            tr: "kubeadm certs renew {target}: sertifikalar yenilendi",
            en: "kubeadm certs renew {target}: the certificates are new",
        },
    }];

    fn check(&self, _check: &mut ScenarioChecker<'_>) {}

    fn execute(&self, cx: &mut StepContext<'_>) {
        cx.report_fault(&Self::DESCRIPTIONS[0], FaultSubject::name("all"), &[]);
        cx.tell_api_servers(ExternalChange::CertificatesRenewed);
    }
}
