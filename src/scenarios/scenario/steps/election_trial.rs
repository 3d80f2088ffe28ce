//! The step that crashes etcd's leader as the Raft paper's benchmark does.

use serde::Deserialize;

use crate::check::ScenarioChecker;
use crate::context::StepContext;
use crate::scalar_types::Duration;
use crate::simulation_texts::LocalizedText;
use crate::steps::{FaultDescription, StepAction};
use crate::wire::{FaultEffect, FaultKind};

/// `election_trial(uneven_logs: true, freeze: true)`: as soon as there is a leader, it broadcasts a last
/// heartbeat and crashes. From this step on, a leaderless period lasts until every running member knows the
/// new leader.
#[derive(Clone, Copy, Debug, Default, PartialEq, Deserialize)]
#[serde(default)]
#[non_exhaustive]
pub struct ElectionTrial {
    /// Whether the followers first get logs of different lengths. Default: no.
    pub uneven_logs: bool,
    /// The time from the last heartbeat to the crash. Default: uniform within the heartbeat interval.
    pub crash_after: Option<Duration>,
    /// Whether all members are paused once they know the new leader, so that the rest of the run costs
    /// nothing. Default: no.
    pub freeze: bool,
}

/// Describes the end of a trial that freezes the members.
pub(crate) const TRIAL_OVER: FaultDescription = FaultDescription {
    kind: FaultKind::TrialOver,
    effect: FaultEffect::Changes,
    text: LocalizedText {
        tr: "seçim denemesi bitti, üyeler donduruldu; yeni lider: {target}",
        en: "the election trial is over and the members are frozen; the new leader is {target}",
    },
};

impl StepAction for ElectionTrial {
    const NAME: LocalizedText = LocalizedText { tr: "seçim denemesi", en: "election trial" };
    const DESCRIPTIONS: &'static [FaultDescription] = &[
        FaultDescription {
            kind: FaultKind::ElectionTrial,
            effect: FaultEffect::Changes,
            text: LocalizedText {
                tr: "seçim denemesi başladı: {target} son bir yaşam sinyali gönderip çökecek",
                en: "an election trial begins: {target} will send a last heartbeat and crash",
            },
        },
        FaultDescription {
            kind: FaultKind::TrialCrash,
            effect: FaultEffect::Silences,
            text: LocalizedText {
                tr: "arıza: lider {target} çöktü",
                en: "fault: the leader {target} crashed",
            },
        },
        TRIAL_OVER,
    ];

    fn check(&self, _check: &mut ScenarioChecker<'_>) {}

    fn execute(&self, cx: &mut StepContext<'_>) {
        cx.advance_trial(*self, None);
    }
}
