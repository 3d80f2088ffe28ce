//! Ends a scenario's script where the student's commands begin, for the terminal, the browser and the book's
//! check.

use super::scene_marks::SceneMarks;
use crate::assets::embedded_assets::is_built_in_page;
use crate::kernel::SimTime;
use crate::scenario::Plan;
use crate::scenario::insert_source_entry::with_field;
use crate::scenario::remove_source_entry::{without_entry, without_steps_after};
use crate::scenario::scalar_types::Duration;
use crate::scenario::schema::Bookmark;

/// A scenario without its later steps.
#[derive(Clone, Debug)]
pub struct CutScenario {
    pub plan: Plan,
    /// The source of `plan`, which links and saved sessions carry.
    pub text: Option<String>,
}

/// Removes the steps after `at` from a plan and from its source. Returns `None` if there is no such step.
///
/// The later bookmarks and all expectations are removed too, because they describe the whole script. Traffic
/// goes on, and a fault with a duration still ends.
pub fn cut_script(plan: &Plan, text: Option<&str>, at: SimTime) -> Option<CutScenario> {
    let kept = plan.steps.iter().position(|step| step.at > at)?;
    let is_later = |bookmark: &Bookmark| {
        bookmark.at.as_ref().is_some_and(|time| SimTime::ZERO + time.value.0 > at)
    };
    let cut_source = |text: &str| {
        let text = with_field(text, &["expect"], "[]")?;
        let mut text = without_steps_after(&text, Duration(at.since(SimTime::ZERO)))?;
        for (index, bookmark) in plan.bookmarks.iter().enumerate().rev() {
            if is_later(bookmark) {
                text = without_entry(&text, "bookmarks", index)?;
            }
        }
        Some(text)
    };
    let mut cut = plan.clone();
    cut.steps.truncate(kept);
    cut.expect.clear();
    cut.bookmarks.retain(|bookmark| !is_later(bookmark));
    Some(CutScenario { plan: cut, text: text.and_then(cut_source) })
}

/// Whether a `kubectl` block of this page runs without its scenario's later steps. A teacher's block may rely on
/// them without saying so, because earlier releases always ran them.
pub fn ends_script(page: &str, marks: &SceneMarks) -> bool {
    !marks.keeps_script && is_built_in_page(page)
}
