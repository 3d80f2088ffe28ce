//! The step that crashes etcd's leader as the Raft paper's benchmark does.

use serde::Deserialize;

use crate::scenario::check::Check;
use crate::scenario::context::StepContext;
use crate::scenario::scalar_types::Duration;
use crate::scenario::steps::{Act, Telling};
use crate::texts::LocalizedText;
use crate::wire::FaultEffect;

/// `election_trial(uneven_logs: true, freeze: true)`: as soon as there is a leader, it sends one last
/// heartbeat to everybody and crashes. From this step on, a period without a leader lasts until every
/// running member has heard the new one.
#[derive(Clone, Copy, Debug, Default, PartialEq, Deserialize)]
#[serde(default)]
#[non_exhaustive]
pub struct ElectionTrial {
    /// Whether every follower first gets a log of another length. Default: no.
    pub uneven_logs: bool,
    /// From the last heartbeat to the crash. Default: uniform within the heartbeat interval.
    pub crash_after: Option<Duration>,
    /// Whether all members are paused once they know the new leader, so that the rest of the run costs
    /// nothing. Default: no.
    pub freeze: bool,
}

/// How the end of a trial that freezes the members is told.
pub(in crate::scenario) const OVER: Telling = Telling {
    name: "trial_over",
    effect: FaultEffect::Changes,
    text: LocalizedText {
        tr: "seçim denemesi bitti, üyeler donduruldu; yeni lider: {target}",
        en: "the election trial is over and the members are frozen; the new leader is {target}",
    },
};

impl Act for ElectionTrial {
    const NAME: LocalizedText = LocalizedText { tr: "seçim denemesi", en: "election trial" };
    const TOLD: &'static [Telling] = &[
        Telling {
            name: "election_trial",
            effect: FaultEffect::Changes,
            text: LocalizedText {
                tr: "seçim denemesi başladı: {target} son bir kalp atışı gönderip çökecek",
                en: "an election trial begins: {target} will send a last heartbeat and crash",
            },
        },
        Telling {
            name: "trial_crash",
            effect: FaultEffect::Silences,
            text: LocalizedText {
                tr: "arıza: lider {target} çöktü",
                en: "fault: the leader {target} crashed",
            },
        },
        OVER,
    ];

    fn check(&self, _check: &mut Check<'_>) {}

    fn carry_out(&self, hands: &mut StepContext<'_>) {
        hands.go_on_with_trial(*self, None);
    }
}
