//! Builds the page that compares the current state with another moment or another branch.

use crate::dashboard::app::App;
use crate::dashboard::app::open_scenario_state::{ComparisonBase, OpenScenario};
use crate::dashboard::page_model::Page;
use crate::dashboard::view_context::ViewContext;
use crate::dashboard::views::build_comparison_page;
use crate::narration::number_format;
use crate::runner::compare;

impl App {
    pub(super) fn comparison_page(
        &self,
        session: &OpenScenario,
        other: &ComparisonBase,
        cx: &ViewContext<'_>,
    ) -> Page {
        let now = number_format::format_timestamp(self.ui.display.lang, session.now());
        if let Some(other) = session.outcome_comparison_branch() {
            return self.ui.outcome_comparison_page(session, other);
        }
        match other {
            ComparisonBase::Moment(name, baseline) => {
                let diff = compare(baseline, cx.seen);
                build_comparison_page(cx, (name, &now), &diff)
            }
            ComparisonBase::Branch(number) => {
                let baseline =
                    session.live.branch(*number).and_then(|branch| branch.timeline().run().seen());
                let diff = baseline.map(|baseline| compare(baseline, cx.seen)).unwrap_or_default();
                let (left, right) = (
                    self.ui.branch_name(*number),
                    self.ui.branch_name(session.live.current_number()),
                );
                build_comparison_page(cx, (&left, &right), &diff)
            }
        }
    }
}
