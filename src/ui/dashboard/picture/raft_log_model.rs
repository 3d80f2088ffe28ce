//! The writes that the Raft logs show, and the choice of the columns that fit a drawing.

use crate::kernel::OrderedSet;
use crate::raft::{Index, Position, Term};

use super::ElectionPicture;

/// A drawing shortens the writes until three of them fit. If that makes them too short, it settles for two.
const MAIN_WRITES: [usize; 2] = [3, 2];
/// The number of characters of a key that stay until the value has been shortened to as few.
const MIN_KEY_CHARS: usize = 7;
/// The length of a write in a sentence.
const SENTENCE_CHARS: usize = 100;

/// A write of `etcdctl` in a log entry. Its texts are quoted and escaped, so each is one printable line.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LoggedWrite {
    /// The entry that holds the write.
    pub entry: Position,
    /// `del ` or `txn `. A put has none.
    pub verb: String,
    /// The key, or the first key that a transaction writes.
    pub key: String,
    /// The value that is put.
    pub value: Option<String>,
    /// The flags, or the rest of a transaction.
    pub rest: String,
    /// Whether the write is new, or the members' logs still differ about it.
    pub is_current: bool,
}

impl LoggedWrite {
    /// The write for a sentence: `mark=4711`, `del mark` or `txn mark=2 (if value(mark) = 1)`.
    pub fn text(&self) -> String {
        self.shorten(SENTENCE_CHARS)
    }

    /// The longest form of the write that `fits`.
    pub fn fit(&self, fits: impl Fn(&str) -> bool) -> String {
        let longest = self.text().chars().count();
        let mut forms = (1..=longest).rev().map(|max| self.shorten(max));
        forms.find(|form| fits(form)).unwrap_or_else(|| self.shorten(0))
    }

    /// Shortens the rest first, then the key and the value. A key keeps its end and a value both of its ends, because
    /// that is where similar ones differ.
    fn shorten(&self, max: usize) -> String {
        let length = |text: &str| text.chars().count();
        let value = self.value.as_deref();
        let fixed = length(&self.verb) + usize::from(value.is_some());
        let (key_length, value_length) = (length(&self.key), value.map_or(0, length));
        let rest_room = max.saturating_sub(fixed + key_length + value_length);
        let rest = match self.rest.as_str() {
            rest if length(rest) <= rest_room => rest.to_owned(),
            rest if rest_room > MIN_KEY_CHARS => elide(rest, rest_room - 1, 0),
            _ => " …".to_owned(),
        };

        let room = max.saturating_sub(fixed + length(&rest));
        let key_share = MIN_KEY_CHARS.min(room / 2).max(room / 3);
        let key_room = room.saturating_sub(value_length).max(key_share).max(2);
        let key = elide(&self.key, 0, key_room - 1);
        let Some(value) = value else { return format!("{}{key}{rest}", self.verb) };
        let kept = room.saturating_sub(length(&key) + 1).max(2);
        format!("{}{key}={}{rest}", self.verb, elide(value, kept / 2, kept.div_ceil(2)))
    }
}

/// Replaces what is between the first `head` and the last `tail` characters with an ellipsis, if that is shorter.
pub(crate) fn elide(text: &str, head: usize, tail: usize) -> String {
    let length = text.chars().count();
    if length <= head + tail + 1 {
        return text.to_owned();
    }
    text.chars().take(head).chain(['…']).chain(text.chars().skip(length - tail)).collect()
}

/// A column of the logs as a drawing shows it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct DrawnColumn {
    /// The log index. `None` stands for omitted entries.
    pub index: Option<Index>,
    /// The term and the shortened text of each write that has this index.
    pub writes: Vec<(Term, String)>,
}

impl DrawnColumn {
    /// The text of the write in the entry of this term.
    pub fn write_of(&self, term: Term) -> Option<&str> {
        self.writes.iter().find(|(other, _)| *other == term).map(|(_, text)| text.as_str())
    }
}

/// The indexes in order, with `None` wherever entries are omitted.
pub(crate) fn with_gaps(indexes: &OrderedSet<Index>) -> Vec<Option<Index>> {
    let mut columns: Vec<Option<Index>> = Vec::new();
    for index in indexes.iter() {
        if columns.last().is_some_and(|previous| *previous != Some(index - 1)) {
            columns.push(None);
        }
        columns.push(Some(*index));
    }
    columns
}

impl ElectionPicture {
    /// The write in the entry at this position.
    pub fn write_at(&self, entry: Position) -> Option<&LoggedWrite> {
        self.writes.iter().find(|write| write.entry == entry)
    }

    /// The term of an entry in the log of `member`, if the entry has a column.
    pub fn term_in(&self, member: &super::ElectionMember, index: Index) -> Option<Term> {
        let column = self.columns.iter().position(|other| *other == Some(index))?;
        *member.column_terms.get(column)?
    }

    /// The most important columns that fit into `room`. The writes get the first of `write_widths` with which the
    /// main ones fit, or else the last.
    pub fn fit_columns(
        &self,
        room: usize,
        write_widths: &[usize],
        text_width: impl Fn(&str) -> usize,
        column_width: impl Fn(&DrawnColumn) -> usize,
    ) -> Vec<DrawnColumn> {
        let mut columns = Vec::new();
        let attempts = MAIN_WRITES
            .into_iter()
            .flat_map(|count| write_widths.iter().map(move |max| (count, max)));
        for (main_count, max) in attempts {
            let shorten = |write: &LoggedWrite| write.fit(|text| text_width(text) <= *max);
            let texts: Vec<String> = self.writes.iter().map(shorten).collect();
            let to_column = |index: Option<Index>| {
                let writes = self.writes.iter().zip(&texts);
                let writes = writes.filter(|(write, _)| Some(write.entry.index) == index);
                let writes = writes.map(|(write, text)| (write.entry.term, text.clone()));
                DrawnColumn { index, writes: writes.collect() }
            };

            let mut shown = OrderedSet::new();
            columns.clear();
            for index in &self.column_priority {
                shown.insert(*index);
                let more: Vec<DrawnColumn> = with_gaps(&shown).into_iter().map(to_column).collect();
                if more.iter().map(&column_width).sum::<usize>() <= room {
                    columns = more;
                } else {
                    shown.remove(index);
                }
            }
            let mut main_writes = self.writes.iter().take(main_count);
            if main_writes.all(|write| shown.contains(&write.entry.index)) {
                break;
            }
        }
        columns
    }
}
