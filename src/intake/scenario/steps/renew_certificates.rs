//! The step that renews the certificates of the control plane.

use serde::Deserialize;

use crate::scenario::check::Check;
use crate::scenario::context::StepContext;
use crate::scenario::steps::{Act, Telling};
use crate::texts::LocalizedText;
use crate::wire::FaultEffect;
use crate::wire::apiserver_messages::ExternalChange;

/// `renew_certificates()`: `kubeadm certs renew all`, and the control plane starts anew with them. They
/// hold for `certificateValidityPeriod` again, a year if nobody says otherwise.
#[derive(Clone, Debug, PartialEq, Deserialize)]
pub struct RenewCertificates {}

impl Act for RenewCertificates {
    const NAME: LocalizedText =
        LocalizedText { tr: "sertifika yenileme", en: "renew certificates" };
    const TOLD: &'static [Telling] = &[Telling {
        name: "renew_certificates",
        effect: FaultEffect::Changes,
        text: LocalizedText {
            tr: "kubeadm certs renew {target}: sertifikalar yenilendi",
            en: "kubeadm certs renew {target}: the certificates are new",
        },
    }];

    fn check(&self, _check: &mut Check<'_>) {}

    fn carry_out(&self, hands: &mut StepContext<'_>) {
        hands.tell(&Self::TOLD[0], "all".to_owned(), &[]);
        hands.tell_api_servers(ExternalChange::CertificatesRenewed);
    }
}
