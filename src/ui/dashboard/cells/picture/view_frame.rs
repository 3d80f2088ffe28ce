//! Draws the frame that all views share: the clock and the headline above, the timeline and the
//! tabs below.

use crate::dashboard::cells::styled_line::{display_width, truncate};
use crate::dashboard::cells::{ClickableRegion, HitTarget};
use crate::dashboard::color_palette::Tint;
use crate::dashboard::page_model::{Block, Text};
use crate::dashboard::picture::{ClusterPicture, Picture, RecentEvent};
use crate::dashboard::screen_model::{Screen, TimelineStrip, floor_to_tenth};
use crate::kernel::SimTime;
use crate::ui_texts::dashboard::views::cluster_picture::PictureLabel;
use crate::ui_texts::dashboard::views::map_layers::LayerLabel;
use crate::ui_texts::{Key as _, Lang, wrap_words};

use super::canvas::PictureCanvas;
use super::caption::{bounds_below_caption, draw_caption};
use super::headline_fit::{HeadlineRoom, truncate_at_clause};
use super::time_axis::{self, draw_timeline};

/// The parts of the frame shown below the panels.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::dashboard::cells) enum FooterLayout {
    /// Shows the tabs and the timeline, including successful and lost requests.
    Full,
    /// Omits the row of successful requests, to save space on a short screen.
    Compact,
    /// Only the tabs, for a picture that has its own time axis.
    Tabs,
    /// Shows only the time axis and its labels. This is used by the projector, and with the kubectl
    /// prompt, where the number keys do not switch views.
    Axis,
}

impl FooterLayout {
    pub(in crate::dashboard::cells) const fn row_count(self) -> u16 {
        match self {
            FooterLayout::Full => 5,
            FooterLayout::Compact => 4,
            FooterLayout::Tabs => 1,
            FooterLayout::Axis => 2,
        }
    }
}

/// The rows available to the picture inside the frame.
#[derive(Clone, Copy, Debug)]
pub(super) struct PictureBounds {
    pub(super) top: usize,
    pub(super) bottom: usize,
}

/// The minimum screen height at which a sentence of the lesson text is shown below the diagram.
const GUIDED_SCREEN_ROWS: u16 = 24;
/// The column where the headline starts, after the clock.
const INDENT: usize = 15;
/// Below this width, as on a phone, a long headline summary also uses the row of the detail text.
const NARROW_COLUMNS: usize = 56;

/// Draws the clock, the summary, and either the last step's effect or further detail.
fn draw_headline(canvas: &mut PictureCanvas<'_>, screen: &Screen, strip: &TimelineStrip) {
    let head = &screen.headline;
    let sign = match (canvas.motion.plays, canvas.motion.fast) {
        (true, true) => "▶▶ ",
        (true, false) => "▶  ",
        (false, _) => "❚❚ ",
    };
    let time = canvas.draw_text(2, 0, sign, Tint::Quiet);
    // Milliseconds are unreadable during playback, and a lesson needs them only for Raft.
    let mut pictures = screen.panels.iter().filter_map(|panel| panel.page.picture());
    let needs_millis = screen.lesson.is_none()
        || canvas.motion.stepped
        || pictures.any(|picture| matches!(picture, Picture::Ballot(_)));
    let display_time =
        if needs_millis && !canvas.motion.plays { strip.now } else { floor_to_tenth(strip.now) };
    let time = canvas.draw_text(time, 0, &format_clock(canvas.lang, display_time), Tint::Loud);
    if let Some(caption) = &screen.caption {
        return draw_caption(canvas, screen, caption, time);
    }
    let indent = INDENT.max(time + 2);
    let available_width = canvas.width().saturating_sub(indent + 2);
    let stepped = canvas.motion.stepped && !head.step.is_empty();
    let detail = if stepped { &head.step } else { &head.more };
    let room = HeadlineRoom {
        first: available_width,
        second: canvas.width().saturating_sub(3),
        is_narrow: canvas.width() < NARROW_COLUMNS,
    };
    let [summary, text] = room.fit(&head.says, detail);
    let first = canvas.draw_text(indent, 0, &summary, Tint::Loud);
    // The second row has no clock, so a long sentence can start further left.
    let start = canvas.width().saturating_sub(display_width(&text) + 1).clamp(2, indent);
    let second = canvas.draw_text(start, 1, &text, Tint::Text);
    draw_title(canvas, screen, [first, second]);
}

/// Draws the scenario's title on the first row that has enough space. If the title does not fit, shows only
/// the branch name and playback speed.
fn draw_title(canvas: &mut PictureCanvas<'_>, screen: &Screen, ends: [usize; 2]) {
    let suffix: String = screen.title.0.iter().skip(1).map(|span| span.text.as_str()).collect();
    for title in [screen.title.letters().as_str(), suffix.trim_start_matches([' ', '·'])] {
        if let Some(row) =
            ends.iter().position(|end| end + display_width(title) + 6 <= canvas.width())
        {
            return canvas.draw_right_aligned(canvas.width() - 2, row, title, Tint::Quiet);
        }
    }
}

/// Trims trailing zeros but keeps at least one decimal: `62,5 s`.
fn format_clock(lang: Lang, at: SimTime) -> String {
    let text = crate::narration::number_format::format_timestamp(lang, at);
    let number = text.trim_end_matches(" s");
    let short = number.trim_end_matches('0');
    let short = if short.ends_with([',', '.']) { format!("{short}0") } else { short.to_owned() };
    format!("{short} s")
}

/// Draws the frame on a canvas that spans the screen, so that its parts never move.
pub(in crate::dashboard::cells) fn draw_frame(
    canvas: &mut PictureCanvas<'_>,
    screen: &Screen,
    footer: FooterLayout,
) {
    let Some(strip) = &screen.strip else { return };
    draw_headline(canvas, screen, strip);
    let last = canvas.height().saturating_sub(1);
    if !screen.projector && footer != FooterLayout::Axis {
        draw_tabs(canvas, screen, last);
    }
    let axis = match footer {
        FooterLayout::Full | FooterLayout::Compact => last.saturating_sub(time_axis::ROWS - 1),
        FooterLayout::Axis => last.saturating_sub(1),
        FooterLayout::Tabs => return,
    };
    let track = draw_timeline(canvas, (axis, footer), strip, &screen.requests);
    let number = |value: usize| u16::try_from(value).unwrap_or(0);
    let area = ratatui::layout::Rect {
        x: canvas.area.x + number(track.from),
        y: canvas.area.bottom().saturating_sub(footer.row_count()),
        width: number(track.width),
        height: footer.row_count() - u16::from(footer != FooterLayout::Axis),
    };
    canvas.hits.push(ClickableRegion { area, what: HitTarget::Strip });
}

/// Returns the rows available to a picture that includes past events, and so needs no log.
pub(super) fn bounds_without_log(canvas: &mut PictureCanvas<'_>, screen: &Screen) -> PictureBounds {
    if let Some(bounds) = bounds_below_caption(canvas, screen) {
        return bounds;
    }
    let bottom = canvas.height().saturating_sub(usize::from(FooterLayout::Full.row_count()));
    match guiding_sentences(screen) {
        Some(_) => draw_log_and_get_bounds(canvas, screen, &[]),
        None => PictureBounds { top: if canvas.height() < 28 { 2 } else { 3 }, bottom },
    }
}

/// Returns the rows available to a picture. On a tall screen, draws the log below them.
pub(super) fn draw_log_and_get_bounds(
    canvas: &mut PictureCanvas<'_>,
    screen: &Screen,
    log: &[RecentEvent],
) -> PictureBounds {
    if let Some(bounds) = bounds_below_caption(canvas, screen) {
        return bounds;
    }
    let height = canvas.height();
    let bottom = height.saturating_sub(usize::from(FooterLayout::Full.row_count()));
    if guiding_sentences(screen).is_some() {
        // To make room for the lesson sentence, also use the row that normally shows answered requests and
        // the blank row above the diagram.
        return draw_guiding_sentence(canvas, screen, PictureBounds { top: 2, bottom: bottom + 1 });
    }
    if height < 33 || screen.projector {
        return PictureBounds { top: 3, bottom };
    }
    for (row, entry) in (bottom - 4..bottom - 1).zip(log) {
        canvas.draw_right_aligned(12, row, &entry.at, Tint::Quiet);
        let width = canvas.width().saturating_sub(17);
        // If the event is too wide, as it may be beside the lesson panel, drop the final parentheses, which
        // name the timeout and its setting.
        let short = entry.text.rsplit_once(" (").filter(|_| display_width(&entry.text) > width);
        let text = truncate(short.map_or(&entry.text, |(short, _)| short), width);
        canvas.draw_text(15, row, &text, Tint::Quiet);
        canvas.add_selectable_region((2, row), (10, 1), &entry.target);
    }
    PictureBounds { top: 3, bottom: bottom - 5 }
}

/// The first sentences of the lesson text, which are shown if the diagram is the only panel.
pub(crate) fn guiding_sentences(screen: &Screen) -> Option<&[Text]> {
    let [panel] = &screen.panels[..] else { return None };
    let Block::Prose(sentences) = panel.spare.first()?.blocks.first()? else { return None };
    (panel.page.picture().is_some() && screen.size.1 >= GUIDED_SCREEN_ROWS).then_some(sentences)
}

/// Draws as many whole sentences of the lesson text as fit in the last two rows, and returns the bounds that
/// remain for the diagram.
pub(super) fn draw_guiding_sentence(
    canvas: &mut PictureCanvas<'_>,
    screen: &Screen,
    frame: PictureBounds,
) -> PictureBounds {
    let Some(sentences) = guiding_sentences(screen) else { return frame };
    let (width, bottom) = (canvas.width().saturating_sub(5), frame.bottom.saturating_sub(2));
    let wrap = |count: usize| {
        wrap_words(
            &sentences[..count].iter().map(Text::letters).collect::<Vec<_>>().join(" "),
            width,
        )
    };
    let lines = (1..=sentences.len()).rev().map(wrap).find(|lines| lines.len() <= 2);
    let lines = lines.unwrap_or_else(|| wrap(sentences.len().min(1)));
    let rest = lines.get(1..).unwrap_or_default().join(" ");
    for (y, line) in (bottom..)
        .zip(lines.first().into_iter().chain([&rest]))
        .filter(|(_, line)| !line.is_empty())
    {
        canvas.draw_text(2, y, if screen.ascii { "#" } else { "▌" }, Tint::Live);
        canvas.draw_text(4, y, &truncate_at_clause(line, width), Tint::Text);
    }
    PictureBounds { bottom, ..frame }
}

fn draw_tabs(canvas: &mut PictureCanvas<'_>, screen: &Screen, y: usize) {
    let total_width: usize = screen.tabs.iter().map(|tab| display_width(&tab.words())).sum();
    let gaps = screen.tabs.len().saturating_sub(1);
    // Try a smaller gap before hiding the names.
    let gap = [2, 1].into_iter().find(|gap| 2 + total_width + gaps * gap <= canvas.width());
    let mut x = 2;
    for tab in &screen.tabs {
        let label = tab.words();
        let key = tab.key.map(String::from).unwrap_or_default();
        let text = if gap.is_some() || tab.here { label } else { key };
        let tint = if tab.here { Tint::Loud } else { Tint::Quiet };
        let end = canvas.draw_text(x, y, &text, tint);
        let number = |value: usize| u16::try_from(value).unwrap_or(0);
        let (left, top) = (canvas.area.x + number(x), canvas.area.y + number(y));
        let area = ratatui::layout::Rect { x: left, y: top, width: number(end - x), height: 1 };
        canvas.hits.push(ClickableRegion { area, what: HitTarget::Tab(tab.view) });
        x = end + gap.unwrap_or(2);
    }
}

/// Draws the clients' request rate and lost requests.
pub(super) fn draw_client_summary(
    canvas: &mut PictureCanvas<'_>,
    y: usize,
    cluster: &ClusterPicture,
) {
    let Some(clients) = cluster.customers else { return };
    let width = canvas.width().saturating_sub(4);
    canvas.fill_background((2, y), (width, 1), Tint::Band);
    let x = canvas.draw_text(4, y, &cluster.client_label, Tint::Quiet);
    let rate = crate::narration::number_format::format_rate(canvas.lang, clients.rate);
    let x = canvas.draw_text(
        x + 2,
        y,
        &PictureLabel::Rate.fill(canvas.lang, &[("rate", rate)]),
        Tint::Text,
    );
    if clients.lost > 0 {
        let count = crate::narration::number_format::format_count(canvas.lang, clients.lost);
        let text = if clients.is_loss_over() {
            LayerLabel::LostEarlier.fill(canvas.lang, &[("count", count)])
        } else {
            format!("✖ {}", PictureLabel::Lost.fill(canvas.lang, &[("count", count)]))
        };
        // Highlight only ongoing losses.
        let tint = if clients.late.lost > 0 { Tint::Lost } else { Tint::Quiet };
        canvas.draw_text(x + 3, y, &text, tint);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::kernel::Span;

    #[test]
    fn text_truncates_at_clause_boundary_and_clock_omits_extra_zeros() {
        let text = "Makineler çalışıyor; kopan yalnızca Kubernetes'e giden yol.";
        assert_eq!(truncate_at_clause(text, 30), "Makineler çalışıyor.");
        assert_eq!(truncate_at_clause(text, 70), text);
        let at = |millis| format_clock(Lang::Tr, SimTime::ZERO + Span::millis(millis));
        assert_eq!([at(62_500), at(60_000), at(61_328)], ["62,5 s", "60,0 s", "61,328 s"]);
    }
}
