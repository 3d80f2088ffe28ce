//! The timeline strip: an axis with marks, and a line of labels.
//!
//! A marker beyond the simulated part of the run has an icon but no label. The learner can navigate to the
//! marker, but its label would reveal the answer to a prediction. Conditional bookmarks appear only after
//! their condition becomes true.

use crate::dashboard::page_model::Role;
use crate::dashboard::screen_model::TimelineStrip;
use crate::kernel::{SimTime, StableSort as _};
use crate::narration::number_format;
use crate::narration::story::stops::{LabelKind, StopLabel};
use crate::ui_texts::Lang;

use super::styled_line::{StyledLine, display_width};

/// The columns that the time axis occupies.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct AxisRange {
    pub(super) from: usize,
    pub(super) width: usize,
}

/// Returns the axis line, the label line and the axis's column range.
pub(super) fn timeline_lines(
    strip: &TimelineStrip,
    lang: Lang,
    ascii: bool,
    available_width: usize,
) -> ([StyledLine; 2], AxisRange) {
    let end = number_format::compact_duration(lang, strip.end.since(SimTime::ZERO));
    let tail = format!(" {end}");
    let width_of_track = available_width.saturating_sub(display_width(&tail) + 1).max(8);
    let track = AxisRange { from: 1, width: width_of_track };
    ([render_axis_line(strip, ascii, track, &tail), render_mark_labels(strip, track)], track)
}

pub(super) fn column_at(at: SimTime, strip: &TimelineStrip, track: AxisRange) -> usize {
    let end = strip.end.as_nanos().max(1);
    let last = u128::try_from(track.width.saturating_sub(1)).unwrap_or(0);
    let column = u128::from(at.as_nanos().min(end)) * last / u128::from(end);
    usize::try_from(column).unwrap_or(0)
}

/// The last step or bookmark in each column of the track. A request loop leaves far more marks than there are
/// columns.
fn marks_by_column(strip: &TimelineStrip, track: AxisRange) -> Vec<Option<&StopLabel>> {
    let mut columns = vec![None; track.width.max(1)];
    for mark in strip.marks.iter().filter(|mark| mark.kind != LabelKind::Outcome) {
        columns[column_at(mark.at, strip, track)] = Some(mark);
    }
    columns
}

fn mark_role(kind: LabelKind) -> Role {
    match kind {
        LabelKind::Step => Role::Warning,
        LabelKind::Bookmark | LabelKind::OwnBookmark => Role::Mark,
        LabelKind::Action => Role::Act,
        LabelKind::Outcome => Role::Waiting,
    }
}

fn render_axis_line(
    strip: &TimelineStrip,
    ascii: bool,
    track: AxisRange,
    tail: &str,
) -> StyledLine {
    let (past, ahead, unknown, cursor) =
        if ascii { ("=", "-", ".", "O") } else { ("━", "─", "·", "◉") };
    let now = column_at(strip.now, strip, track);
    let frontier = column_at(strip.known, strip, track);
    let mut line = StyledLine::default();
    line.push(Role::Plain, " ");
    for (column, mark) in marks_by_column(strip, track).into_iter().enumerate() {
        match mark {
            _ if column == now => line.push(Role::Strong, cursor),
            Some(mark) => {
                let role = mark_role(mark.kind);
                line.push(role, role.sign(ascii).unwrap_or("|"));
            }
            None if column < now => line.push(Role::Key, past),
            None if column <= frontier => line.push(Role::Faint, ahead),
            None => line.push(Role::Faint, unknown),
        }
    }
    line.push(Role::Faint, tail);
    line
}

#[derive(Clone, Copy, Debug)]
struct MarkLabel<'a> {
    column: usize,
    /// The first column after the previous marker. If the label started any earlier, it would appear to
    /// belong to that marker.
    min_start: usize,
    /// The width allocated to the label.
    length: usize,
    mark: &'a StopLabel,
}

/// The number of columns between two labels.
const GAP: usize = 2;
/// The preferred maximum width of a label. A label may exceed it only if no other label needs the space.
const PREFERRED_LABEL_WIDTH: usize = 28;

/// Places as many labels as fit, by their kinds and then starting nearest to the cursor. A label that does not fit is
/// omitted.
pub(super) fn render_mark_labels(strip: &TimelineStrip, track: AxisRange) -> StyledLine {
    let reached_marks = strip.marks.iter().filter(|mark| mark.at <= strip.known);
    let mut order: Vec<&StopLabel> = reached_marks.collect();
    let distance = |mark: &&StopLabel| mark.at.as_nanos().abs_diff(strip.now.as_nanos());
    // A bookmark is the author's own name for a moment, so no step or outcome takes its room.
    order.stable_sort_by_key(|mark| (mark.kind.max(LabelKind::Bookmark), distance(mark)));
    let available_width = track.from + track.width;
    let columns = marks_by_column(strip, track);
    let mut labels: Vec<MarkLabel<'_>> = Vec::new();
    for mark in order {
        let offset = column_at(mark.at, strip, track);
        let column = track.from + offset;
        let previous = columns[..offset].iter().rposition(Option::is_some);
        let min_start = previous.map_or(0, |previous| track.from + previous + 1);
        let label = MarkLabel {
            column,
            min_start,
            length: display_width(&mark.name).min(PREFERRED_LABEL_WIDTH),
            mark,
        };
        // Marks in the same column share one icon and one label.
        if label.length == 0 || labels.iter().any(|other| other.column == column) {
            continue;
        }
        let candidate = with_label_inserted(&labels, label);
        if position_labels(&candidate, available_width).is_some() {
            labels = candidate;
        }
    }
    for index in 0..labels.len() {
        let full_width = display_width(&labels[index].mark.name);
        let mut longer = (labels[index].length + 1..=full_width).rev().map(|length| {
            let mut candidate = labels.clone();
            candidate[index].length = length;
            candidate
        });
        if let Some(candidate) =
            longer.find(|candidate| position_labels(candidate, available_width).is_some())
        {
            labels = candidate;
        }
    }
    let mut line = StyledLine::default();
    for (label, start) in
        labels.iter().zip(position_labels(&labels, available_width).unwrap_or_default())
    {
        line.pad_to(start);
        line.push(
            mark_role(label.mark.kind),
            super::styled_line::truncate(&label.mark.name, label.length),
        );
    }
    line
}

/// Returns a copy with `label` inserted in time order.
fn with_label_inserted<'a>(labels: &[MarkLabel<'a>], label: MarkLabel<'a>) -> Vec<MarkLabel<'a>> {
    let index = labels.partition_point(|other| other.column < label.column);
    let mut candidate = labels.to_vec();
    candidate.insert(index, label);
    candidate
}

/// Returns the start column of each label, shifted left from its mark as needed, or `None` if the labels
/// don't fit.
///
/// Invariant: a label always covers the column of its mark.
fn position_labels(labels: &[MarkLabel<'_>], available_width: usize) -> Option<Vec<usize>> {
    // First pass: place each label as far left as possible.
    let mut starts = Vec::with_capacity(labels.len());
    let mut free = 1;
    for label in labels {
        let start = free.max(label.min_start).max((label.column + 1).saturating_sub(label.length));
        if start > label.column || start + label.length > available_width {
            return None;
        }
        starts.push(start);
        free = start + label.length + GAP;
    }
    // Second pass, in reverse: move each label back toward its mark.
    let mut end = available_width;
    for (label, start) in labels.iter().zip(&mut starts).rev() {
        *start = label.column.min(end.saturating_sub(label.length)).max(*start);
        end = start.saturating_sub(GAP);
    }
    Some(starts)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn cursor_and_marks_are_drawn_at_their_times() {
        let mark = |secs, name: &str| StopLabel {
            at: SimTime::from_secs(secs),
            kind: LabelKind::Bookmark,
            name: name.to_owned(),
        };
        let strip = TimelineStrip {
            now: SimTime::from_secs(50),
            known: SimTime::from_secs(75),
            end: SimTime::from_secs(100),
            marks: vec![mark(0, "baş"), mark(60, "orta"), mark(100, "son")],
        };
        let ([time, names], track) = timeline_lines(&strip, Lang::Tr, true, 60);
        let text: String = time.spans.iter().map(|span| span.text.as_str()).collect();
        assert_eq!(
            text.chars().position(|sign| sign == 'O'),
            Some(track.from + track.width.saturating_sub(1) / 2)
        );
        assert!(text.trim_end().ends_with("100 s") && text.contains('.'), "{text}");
        let names: String = names.spans.iter().map(|span| span.text.as_str()).collect();
        assert!(names.trim_start().starts_with("baş") && names.ends_with("orta"), "{names}");
        assert!(!names.contains("son"), "what was not played has no name yet: {names}");
    }

    #[test]
    fn long_label_is_truncated_only_when_it_would_overlap_the_next_label() {
        let long_name = "ihlal: n1, n2 ve n3 bir dakika içinde hazırdır";
        let mark = |secs, name: &str| StopLabel {
            at: SimTime::from_secs(secs),
            kind: LabelKind::OwnBookmark,
            name: name.to_owned(),
        };
        let render = |marks: Vec<StopLabel>| {
            let at = SimTime::from_secs;
            let strip = TimelineStrip { now: at(100), known: at(100), end: at(100), marks };
            let line = render_mark_labels(&strip, AxisRange { from: 1, width: 100 });
            line.spans.iter().map(|span| span.text.as_str()).collect::<String>()
        };
        for secs in [10, 90] {
            assert!(render(vec![mark(secs, long_name)]).contains(long_name), "{secs}");
        }
        let text = render(vec![mark(10, long_name), mark(40, "sonra")]);
        assert!(text.contains('…') && text.ends_with("sonra"), "{text}");
    }

    /// If each mark were compared with every other, this would take hours.
    #[test]
    fn many_marks_in_a_column_are_drawn_as_one() {
        let render = |copies: usize| {
            let at = SimTime::from_secs;
            let mark = |secs| StopLabel { at: at(secs), kind: LabelKind::Step, name: "GET".into() };
            let marks =
                [10, 11, 60].into_iter().flat_map(|secs| vec![mark(secs); copies]).collect();
            let strip = TimelineStrip { now: at(100), known: at(100), end: at(100), marks };
            let (lines, _) = timeline_lines(&strip, Lang::En, true, 120);
            lines.map(|line| line.spans.iter().map(|span| span.text.as_str()).collect::<String>())
        };
        assert_eq!(render(1)[1].matches("GET").count(), 2);
        assert_eq!(render(100_000), render(1));
    }

    #[test]
    fn adjacent_labels_are_shifted_to_avoid_truncation() {
        let mark = |secs, name: &str| StopLabel {
            at: SimTime::from_secs(secs),
            kind: LabelKind::Bookmark,
            name: name.to_owned(),
        };
        let at = SimTime::from_secs;
        for width in 40..100 {
            for marks in [
                vec![mark(30, "etcd lideri çöktü"), mark(50, "yeni lider")],
                vec![mark(10, "çökme"), mark(18, "fark edildi"), mark(68, "tahliye")],
                vec![mark(60, "sürüm değişti"), mark(98, "geri alındı")],
            ] {
                let expected = marks.clone();
                let strip = TimelineStrip { now: at(100), known: at(100), end: at(100), marks };
                let line = render_mark_labels(&strip, AxisRange { from: 4, width });
                let text: String = line.spans.iter().map(|span| span.text.as_str()).collect();
                assert!(!text.contains('…'), "{width}: {text}");
                assert!(expected.iter().all(|mark| text.contains(&mark.name)), "{width}: {text}");
                // Each label is below its own mark.
                for mark in &expected {
                    let column = 4 + column_at(mark.at, &strip, AxisRange { from: 4, width });
                    let before = &text[..text.find(&mark.name).unwrap_or(0)];
                    let start = before.chars().count();
                    let end = start + mark.name.chars().count();
                    assert!(start <= column, "{width} {}: {text}", mark.name);
                    assert!(column < end, "{width} {}: {text}", mark.name);
                }
            }
        }
    }
}
