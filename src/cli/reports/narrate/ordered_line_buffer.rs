//! A buffer that keeps lines in time order while some are still incomplete.
//!
//! A summary line has the time of its first fact, and later lines must not precede it. The buffer therefore
//! releases lines only up to the first incomplete one.

use std::collections::VecDeque;

use crate::kernel::SimTime;

use crate::narration::LineSeverity;

/// One line of the timeline.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct NarrationLine {
    pub(crate) at: SimTime,
    pub(crate) tone: LineSeverity,
    pub(crate) text: String,
    /// The scenario author's note.
    pub(crate) note: String,
}

/// A position that is reserved for an incomplete line.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct LineSlot(u64);

#[derive(Clone, Debug)]
enum BufferedLine {
    Reserved,
    Done(NarrationLine),
    /// The reserved slot produced no line.
    Dropped,
}

/// The lines that have not been printed yet.
#[derive(Clone, Debug, Default)]
pub(super) struct OrderedLineBuffer {
    first: u64,
    entries: VecDeque<BufferedLine>,
}

impl OrderedLineBuffer {
    /// Appends a complete line.
    pub(super) fn push(&mut self, line: NarrationLine) {
        self.entries.push_back(BufferedLine::Done(line));
    }

    /// Reserves a slot at the end for a line that is completed later.
    pub(super) fn reserve(&mut self) -> LineSlot {
        self.entries.push_back(BufferedLine::Reserved);
        LineSlot(self.first + self.entries.len() as u64 - 1)
    }

    /// Completes a reserved slot, or drops it if `line` is `None`.
    pub(super) fn fill(&mut self, slot: LineSlot, line: Option<NarrationLine>) {
        let index = usize::try_from(slot.0 - self.first).unwrap_or(usize::MAX);
        if let Some(entry) = self.entries.get_mut(index) {
            *entry = line.map_or(BufferedLine::Dropped, BufferedLine::Done);
        }
    }

    /// Removes and returns the lines before the first reserved slot.
    pub(super) fn take_finished(&mut self) -> Vec<NarrationLine> {
        let mut lines = Vec::new();
        while let Some(entry) = self.entries.pop_front() {
            match entry {
                BufferedLine::Reserved => {
                    self.entries.push_front(BufferedLine::Reserved);
                    break;
                }
                BufferedLine::Done(line) => lines.push(line),
                BufferedLine::Dropped => {}
            }
            self.first += 1;
        }
        lines
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn make_line(text: &str) -> NarrationLine {
        NarrationLine {
            at: SimTime::ZERO,
            tone: LineSeverity::Neutral,
            text: text.to_owned(),
            note: String::new(),
        }
    }

    #[test]
    fn buffer_holds_lines_until_earlier_reserved_slots_are_filled() {
        let mut buffer = OrderedLineBuffer::default();
        buffer.push(make_line("a"));
        let slot = buffer.reserve();
        let other = buffer.reserve();
        buffer.push(make_line("c"));
        assert_eq!(buffer.take_finished(), [make_line("a")]);
        buffer.fill(other, None);
        assert!(buffer.take_finished().is_empty());
        buffer.fill(slot, Some(make_line("b")));
        assert_eq!(buffer.take_finished(), [make_line("b"), make_line("c")]);
    }
}
