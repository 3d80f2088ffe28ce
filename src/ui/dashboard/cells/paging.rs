//! Decides how far a page is scrolled, and estimates how much of it fits on the screen.

use crate::dashboard::page_model::{Page, SizeTier};
use crate::dashboard::screen_model::{Focus, tier_for_screen_size};
use crate::dashboard::selectable_lines::{LineSelection, default_selection};

use super::page_to_lines::{LayoutOptions, layout_page};
use super::styled_line::StyledLine;

/// The maximum combined height of the headline, timeline and bars.
const FRAME_ROWS: u16 = 9;
/// The height of the top bar, the title and the key bar around a page that has no run.
const PLAIN_FRAME_ROWS: u16 = 3;
/// The rows at the bottom of a task that the notice of a save may cover.
const NOTICE_ROWS: usize = 2;

/// The number of lines to scroll out of view, so that the selection is visible in `height` rows.
pub(super) fn scroll_offset(
    lines: &[StyledLine],
    selected: &LineSelection,
    height: usize,
    focus: Focus,
) -> usize {
    let is_selected = |line: &StyledLine| line.has_selection_target(selected);
    let Some(first) = lines.iter().position(is_selected) else { return 0 };
    // Scroll only when needed, keeping some lines visible below the selection. Prose keeps more, so that a
    // paragraph is not cut off.
    let is_prose = lines[first..].iter().take(2).any(|line| line.is_prose);
    let mut offset = first.saturating_sub(if is_prose { height / 3 } else { height * 2 / 3 });
    if lines[first].scrolls_to_top {
        offset = first;
    }
    if focus == Focus::Task {
        // The rows of a failed check end with what was seen.
        let end = lines.iter().rposition(is_selected).unwrap_or(first) + 1;
        offset = offset.max((end + NOTICE_ROWS).saturating_sub(height)).min(first);
    }
    offset.min(lines.len().saturating_sub(height))
}

/// Whether the default selection would scroll the beginning of a page without a run out of view.
pub(crate) fn opens_scrolled(page: &Page, size: (u16, u16)) -> bool {
    let layout = LayoutOptions {
        width: usize::from(size.0.saturating_sub(2)),
        tier: tier_for_screen_size(size),
        boxed: false,
        ascii: false,
        is_spaced: false,
    };
    let height = usize::from(size.1.saturating_sub(PLAIN_FRAME_ROWS));
    default_selection(page).is_some_and(|selected| {
        scroll_offset(&layout_page(page, layout), &selected, height, Focus::Main) > 0
    })
}

/// Returns a page's lines and a lower bound on how many are visible at once.
fn estimate_layout(page: &Page, size: (u16, u16)) -> (Vec<StyledLine>, usize) {
    let tier = tier_for_screen_size(size);
    let columns = if tier < SizeTier::Wide { size.0 } else { size.0 / 3 };
    let layout = LayoutOptions {
        width: usize::from(columns.saturating_sub(1)),
        tier,
        boxed: false,
        ascii: false,
        is_spaced: true,
    };
    (layout_page(page, layout), usize::from(size.1.saturating_sub(FRAME_ROWS)))
}

/// The height of an incident's task pane above its shell, or `None` if the shell needs the whole screen.
pub(crate) fn task_pane_rows(page: &Page, (columns, rows): (u16, u16)) -> Option<u16> {
    const MIN_SCREEN_ROWS: u16 = 29;
    let width = usize::from(columns.saturating_sub(4));
    let layout = LayoutOptions {
        width,
        tier: SizeTier::Normal,
        boxed: false,
        ascii: false,
        is_spaced: true,
    };
    let height = layout_page(page, layout).iter().take_while(|line| line.block == 0).count();
    // Add one row in total: two for the border, minus the blank line before the verdict, which was counted
    // but is not shown.
    let height = u16::try_from(height + 1).ok()?;
    (rows >= MIN_SCREEN_ROWS && height <= rows * 2 / 5).then_some(height)
}

/// Whether the page may be taller than the screen.
pub(crate) fn may_overflow_screen(page: &Page, size: (u16, u16)) -> bool {
    let (content, rows) = estimate_layout(page, size);
    content.len() > rows
}

/// Returns the selectable line about two thirds of a screen below or above `from`.
pub(crate) fn selection_after_paging(
    page: &Page,
    size: (u16, u16),
    from: &LineSelection,
    is_down: bool,
) -> Option<LineSelection> {
    let (content, rows) = estimate_layout(page, size);
    let (current, distance) =
        (content.iter().position(|line| line.has_selection_target(from))?, (rows * 2 / 3).max(1));
    let stops = crate::dashboard::selectable_lines::selectable_lines(page);
    let row =
        |stop: &LineSelection| content.iter().position(|line| line.has_selection_target(stop));
    if is_down {
        stops.iter().find(|stop| row(stop) >= Some(current + distance)).or(stops.last()).cloned()
    } else {
        stops
            .iter()
            .rfind(|stop| row(stop).is_some_and(|row| row + distance <= current))
            .or(stops.first())
            .cloned()
    }
}
