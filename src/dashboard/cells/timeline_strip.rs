//! The timeline strip: one line of time with its marks, one line of names.
//!
//! What lies beyond the furthest moment that was played has its sign, but not its name: that
//! something is going to happen there is no secret, and a learner may steer to it; what it is would
//! answer the question before a prediction was made. Bookmarks that wait for a condition have no
//! place before it holds.

use crate::dashboard::page_model::Role;
use crate::dashboard::screen_model::{Strip, StripMark};
use crate::kernel::SimTime;
use crate::lab::MarkKind;
use crate::narration::number_format;
use crate::texts::Lang;

use super::styled_line::{Line, width};

/// The part of the first line that shows time: its first column and how many.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Track {
    pub(super) from: usize,
    pub(super) width: usize,
}

/// The two lines, and where time stands on the first.
pub(super) fn lines(strip: &Strip, lang: Lang, ascii: bool, room: usize) -> ([Line; 2], Track) {
    let end = number_format::short(lang, strip.end.since(SimTime::ZERO));
    let tail = format!(" {end}");
    let width_of_track = room.saturating_sub(width(&tail) + 1).max(8);
    let track = Track { from: 1, width: width_of_track };
    ([time(strip, ascii, track, &tail), names(strip, track)], track)
}

pub(super) fn place(at: SimTime, strip: &Strip, track: Track) -> usize {
    let end = strip.end.as_nanos().max(1);
    let last = u128::try_from(track.width.saturating_sub(1)).unwrap_or(0);
    let place = u128::from(at.as_nanos().min(end)) * last / u128::from(end);
    usize::try_from(place).unwrap_or(0)
}

fn role(kind: MarkKind) -> Role {
    match kind {
        MarkKind::Step => Role::Warning,
        MarkKind::Bookmark | MarkKind::Own => Role::Mark,
        MarkKind::Action => Role::Act,
    }
}

fn time(strip: &Strip, ascii: bool, track: Track, tail: &str) -> Line {
    let (past, ahead, unknown, cursor) =
        if ascii { ("=", "-", ".", "O") } else { ("━", "─", "·", "◉") };
    let now = place(strip.now, strip, track);
    let known = place(strip.known, strip, track);
    let mut line = Line::default();
    line.put(Role::Plain, " ");
    for spot in 0..track.width {
        let mark = strip.marks.iter().rev().find(|mark| place(mark.at, strip, track) == spot);
        match mark {
            _ if spot == now => line.put(Role::Strong, cursor),
            Some(mark) => {
                let role = role(mark.kind);
                line.put(role, role.sign(ascii).unwrap_or("|"));
            }
            None if spot < now => line.put(Role::Key, past),
            None if spot <= known => line.put(Role::Faint, ahead),
            None => line.put(Role::Faint, unknown),
        }
    }
    line.put(Role::Faint, tail);
    line
}

/// A name below its mark.
#[derive(Clone, Copy, Debug)]
struct Label<'a> {
    /// The column of the mark.
    column: usize,
    /// The first column behind the mark before: a name below that one would seem to be its name.
    floor: usize,
    /// How long it is, where it has its room.
    long: usize,
    mark: &'a StripMark,
}

/// Columns between two names.
const GAP: usize = 2;
/// More of a long name is shown where no other name needs the room.
const MOST: usize = 28;

/// Names below their marks, whole, as many as find room: the nearest to the cursor first. A name that
/// finds none is left out: a piece of it would say nothing.
pub(super) fn names(strip: &Strip, track: Track) -> Line {
    let known = strip.marks.iter().filter(|mark| mark.at <= strip.known);
    let mut order: Vec<&StripMark> = known.collect();
    let far = |mark: &&StripMark| mark.at.as_nanos().abs_diff(strip.now.as_nanos());
    // Of one moment, the bookmark says it in fewer words.
    order.sort_by_key(|mark| (far(mark), mark.kind == MarkKind::Step));
    // Where the reader stands, a whole sentence has its place; elsewhere it must not push out names.
    if let Some((_, others)) = order.split_first_mut() {
        others.sort_by_key(|mark| width(&mark.name) > MOST);
    }
    let room = track.from + track.width;
    let mut shown: Vec<Label<'_>> = Vec::new();
    for mark in order {
        let column = track.from + place(mark.at, strip, track);
        let columns = strip.marks.iter().map(|other| track.from + place(other.at, strip, track));
        let floor = columns.filter(|other| *other < column).max().map_or(0, |other| other + 1);
        let label = Label { column, floor, long: width(&mark.name).min(MOST), mark };
        // Two marks of one column are one sign: one name tells it.
        if label.long == 0 || shown.iter().any(|other| other.column == column) {
            continue;
        }
        let both = with(&shown, label);
        if laid(&both, room).is_some() {
            shown = both;
        }
    }
    for place in 0..shown.len() {
        let whole = width(&shown[place].mark.name);
        let mut longer = (shown[place].long + 1..=whole).rev().map(|long| {
            let mut all = shown.clone();
            all[place].long = long;
            all
        });
        if let Some(all) = longer.find(|all| laid(all, room).is_some()) {
            shown = all;
        }
    }
    let mut line = Line::default();
    for (label, start) in shown.iter().zip(laid(&shown, room).unwrap_or_default()) {
        line.pad(start);
        line.put(role(label.mark.kind), super::styled_line::cut(&label.mark.name, label.long));
    }
    line
}

/// One more name, in the order of time.
fn with<'a>(shown: &[Label<'a>], label: Label<'a>) -> Vec<Label<'a>> {
    let place = shown.partition_point(|other| other.column < label.column);
    let mut all = shown.to_vec();
    all.insert(place, label);
    all
}

/// Where the names begin: each at its mark, or as far to the left as the others need. None where they
/// do not fit.
///
/// Invariant: a name always has a letter in the column of its mark.
fn laid(labels: &[Label<'_>], room: usize) -> Option<Vec<usize>> {
    // As far to the left as each may stand, from the first on.
    let mut least = Vec::with_capacity(labels.len());
    let mut free = 1;
    for label in labels {
        let start = free.max(label.floor).max((label.column + 1).saturating_sub(label.long));
        if start > label.column || start + label.long > room {
            return None;
        }
        least.push(start);
        free = start + label.long + GAP;
    }
    // From there back to their marks, from the last on.
    let mut end = room;
    for (label, start) in labels.iter().zip(&mut least).rev() {
        *start = label.column.min(end.saturating_sub(label.long)).max(*start);
        end = start.saturating_sub(GAP);
    }
    Some(least)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_cursor_and_every_mark_stand_at_their_time() {
        let mark = |secs, name: &str| StripMark {
            at: SimTime::from_secs(secs),
            kind: MarkKind::Bookmark,
            name: name.to_owned(),
        };
        let strip = Strip {
            now: SimTime::from_secs(50),
            known: SimTime::from_secs(75),
            end: SimTime::from_secs(100),
            marks: vec![mark(0, "baş"), mark(60, "orta"), mark(100, "son")],
        };
        let ([time, names], track) = lines(&strip, Lang::Tr, true, 60);
        let letters: String = time.bits.iter().map(|bit| bit.text.as_str()).collect();
        assert_eq!(
            letters.chars().position(|sign| sign == 'O'),
            Some(track.from + track.width.saturating_sub(1) / 2)
        );
        assert!(letters.trim_end().ends_with("100 s") && letters.contains('.'), "{letters}");
        let names: String = names.bits.iter().map(|bit| bit.text.as_str()).collect();
        assert!(names.trim_start().starts_with("baş") && names.ends_with("orta"), "{names}");
        assert!(!names.contains("son"), "what was not played has no name yet: {names}");
    }

    #[test]
    fn a_long_name_is_cut_only_where_another_needs_its_room() {
        let long = "ihlal: n1, n2 ve n3 bir dakika içinde hazırdır";
        let mark = |secs, name: &str| StripMark {
            at: SimTime::from_secs(secs),
            kind: MarkKind::Own,
            name: name.to_owned(),
        };
        let said = |marks: Vec<StripMark>| {
            let at = SimTime::from_secs;
            let strip = Strip { now: at(100), known: at(100), end: at(100), marks };
            let line = names(&strip, Track { from: 1, width: 100 });
            line.bits.iter().map(|bit| bit.text.as_str()).collect::<String>()
        };
        for secs in [10, 90] {
            assert!(said(vec![mark(secs, long)]).contains(long), "{secs}");
        }
        let both = said(vec![mark(10, long), mark(40, "sonra")]);
        assert!(both.contains('…') && both.ends_with("sonra"), "{both}");
    }

    #[test]
    fn names_move_aside_before_one_is_cut() {
        let mark = |secs, name: &str| StripMark {
            at: SimTime::from_secs(secs),
            kind: MarkKind::Bookmark,
            name: name.to_owned(),
        };
        let at = SimTime::from_secs;
        for width in 40..100 {
            for marks in [
                vec![mark(30, "etcd lideri çöktü"), mark(50, "yeni lider")],
                vec![mark(10, "çökme"), mark(18, "fark edildi"), mark(68, "tahliye")],
                vec![mark(60, "sürüm değişti"), mark(98, "geri alındı")],
            ] {
                let whole = marks.clone();
                let strip = Strip { now: at(100), known: at(100), end: at(100), marks };
                let line = names(&strip, Track { from: 4, width });
                let text: String = line.bits.iter().map(|bit| bit.text.as_str()).collect();
                assert!(!text.contains('…'), "{width}: {text}");
                assert!(whole.iter().all(|mark| text.contains(&mark.name)), "{width}: {text}");
                // Every name stands below its own mark.
                for mark in &whole {
                    let column = 4 + place(mark.at, &strip, Track { from: 4, width });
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
