//! Draws the results of two branches as numbers side by side: recovered at 154 s instead of 424 s.

use crate::dashboard::cells::styled_line::width;
use crate::dashboard::color_palette::Tint;
use crate::dashboard::picture::{Futures, Row};
use crate::kernel::SimTime;
use crate::narration::number_format;
use crate::texts::dashboard::views::compare::Fate as W;
use crate::texts::{Key as _, Lang};

use super::canvas::Canvas;

/// What is compared, and how it came out in each future.
type Figure = [String; 3];

/// Blanks between two columns.
const GAP: usize = 4;

/// The names of the futures, when each of the first workloads was whole again, and what was lost.
pub(super) fn figures(lang: Lang, it: &Futures, most: usize) -> Vec<Figure> {
    let [old, new] = &it.sides;
    let mut all = vec![[String::new(), old.name.clone(), new.name.clone()]];
    all.extend(old.rows.iter().zip(&new.rows).take(most).map(|(old, new)| {
        let what = W::BackAt.fill(lang, &[("name", old.name.as_str())]);
        [what, back(lang, old), back(lang, new)]
    }));
    if old.lost + new.lost > 0 {
        let what = W::LostRequests.text(lang).to_owned();
        all.push([
            what,
            number_format::count(lang, old.lost),
            number_format::count(lang, new.lost),
        ]);
    }
    // Names alone compare nothing.
    if all.len() > 1 { all } else { Vec::new() }
}

/// When a workload had all its pods again.
fn back(lang: Lang, row: &Row) -> String {
    match row.gaps.last().map(|gap| gap.until) {
        None => W::NeverShort.text(lang).to_owned(),
        Some(None) => W::StaysShort.text(lang).to_owned(),
        Some(Some(at)) => {
            let nanos = at.since(SimTime::ZERO).as_nanos();
            format!("{} s", (nanos + 500_000_000) / 1_000_000_000)
        }
    }
}

/// The figures from a row on; what differs catches the eye.
pub(super) fn table(canvas: &mut Canvas<'_>, top: usize, figures: &[Figure]) {
    let wide = |place: usize| figures.iter().map(|one| width(&one[place])).max().unwrap_or(0);
    let first = 4 + wide(0) + GAP + wide(1);
    let second = first + GAP + wide(2);
    for (row, [what, old, new]) in (top..).zip(figures) {
        let tint = if row == top || old == new { Tint::Quiet } else { Tint::Loud };
        canvas.put(4, row, what, Tint::Text);
        canvas.right(first, row, old, tint);
        canvas.right(second, row, new, tint);
    }
}
