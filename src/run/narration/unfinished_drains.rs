//! Sentences for drains that wait or have failed.

use crate::texts::Key as _;
use crate::texts::Lang;
use crate::texts::verdict::VerdictText;

pub use crate::lab::unfinished_drains::{Drain, Why, drains};

impl Drain {
    /// `drain n1 has not ended: the budget web allows no disruption`.
    #[must_use]
    pub fn text(&self, lang: Lang) -> String {
        let node = ("node", self.node.as_str());
        match &self.why {
            Why::Held(budget) => {
                VerdictText::DrainHeld.fill(lang, &[node, ("budget", budget.as_str())])
            }
            Why::Waits => VerdictText::DrainWaits.fill(lang, &[node]),
            Why::Failed(why) => VerdictText::DrainFailed.fill(lang, &[node, ("why", why.as_str())]),
        }
    }
}
