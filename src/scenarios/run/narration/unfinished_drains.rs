//! Describes pending and failed drains.

use crate::simulation_texts::verdict::VerdictText;
use crate::simulation_texts::{Key as _, Lang};

pub use crate::lab::unfinished_drains::{DrainStatus, UnfinishedDrain, unfinished_drains};

#[doc(hidden)]
pub use crate::aliases::narration_unfinished_drains::*;

impl UnfinishedDrain {
    /// Describes the drain, for example `drain n1 has not ended: the budget web allows no disruption`.
    pub fn text(&self, lang: Lang) -> String {
        let node = ("node", self.node.as_str());
        match &self.why {
            DrainStatus::Held(budget) => {
                VerdictText::DrainHeld.fill(lang, &[node, ("budget", budget.as_str())])
            }
            DrainStatus::Waits => VerdictText::DrainWaits.fill(lang, &[node]),
            DrainStatus::Failed(error) => {
                VerdictText::DrainFailed.fill(lang, &[node, ("why", error.as_str())])
            }
        }
    }
}
