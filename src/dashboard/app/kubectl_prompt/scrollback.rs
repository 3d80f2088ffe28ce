//! The output of the kubectl prompt: bounded, printable, and wrapped as a terminal wraps it.

use std::collections::VecDeque;

use unicode_width::UnicodeWidthChar as _;

use crate::dashboard::page_model::{Role, Text};
use crate::texts::escaping::printable;

/// How many lines are kept.
const LINES_MAX: usize = 10_000;
/// A longer line is continued as another one, so that wrapping one stays cheap.
const LINE_BYTES: usize = 16 * 1024;
const TAB_STOP: usize = 8;

#[derive(Debug, Default)]
pub(super) struct Scrollback {
    lines: VecDeque<(Role, String)>,
    /// The last line has had no line feed yet.
    is_unfinished: bool,
    /// How many lines belong to the latest command.
    latest: usize,
    /// How many rows lie below the window.
    below: usize,
    /// The columns of the last window.
    columns: usize,
}

impl Scrollback {
    /// Shows the end again, where the output of the next command begins.
    pub(super) fn begin_command(&mut self) {
        (self.latest, self.below) = (0, 0);
    }

    /// Adds a line of the dashboard's own.
    pub(super) fn note(&mut self, role: Role, text: &str) {
        self.is_unfinished = false;
        self.write(role, text);
        self.is_unfinished = false;
    }

    /// Adds a part of a command's output.
    pub(super) fn write(&mut self, role: Role, text: &str) {
        for letter in printable(text).chars() {
            let goes_on = |(last, line): &(Role, String)| *last == role && line.len() < LINE_BYTES;
            if !self.is_unfinished || !self.lines.back().is_some_and(goes_on) {
                self.lines.push_back((role, String::new()));
                self.latest += 1;
                if self.lines.len() > LINES_MAX {
                    self.lines.pop_front();
                }
            }
            self.is_unfinished = letter != '\n';
            let Some((_, line)) = self.lines.back_mut() else { continue };
            match letter {
                // A window that was scrolled back stays where it is.
                '\n' if self.below > 0 => self.below += wrapped(line, self.columns).len(),
                '\n' => {}
                '\t' => line.push_str(&" ".repeat(TAB_STOP - line.chars().count() % TAB_STOP)),
                _ => line.push(letter),
            }
        }
    }

    /// Scrolls toward older output by so many rows; toward newer output if negative.
    pub(super) fn scroll(&mut self, rows: isize) {
        self.below = self.below.saturating_add_signed(rows);
    }

    pub(super) fn below(&self) -> usize {
        self.below
    }

    /// The visible rows, from the top.
    pub(super) fn window(&mut self, columns: usize, height: usize) -> Vec<Text> {
        self.columns = columns;
        let rows = self.lines.iter().rev().flat_map(|(role, line)| {
            wrapped(line, columns).into_iter().rev().map(move |row| (*role, row))
        });
        let rows: Vec<(Role, &str)> = rows.take(self.below.saturating_add(height)).collect();
        self.below = rows.len().saturating_sub(height);
        rows.into_iter().skip(self.below).rev().map(|(role, row)| Text::new(role, row)).collect()
    }

    /// The latest command and its output.
    pub(super) fn latest(&self) -> Vec<String> {
        let older = self.lines.len().saturating_sub(self.latest);
        self.lines.iter().skip(older).map(|(_, line)| line.clone()).collect()
    }
}

/// The rows of a line; at least one.
fn wrapped(line: &str, columns: usize) -> Vec<&str> {
    let (mut rows, mut start, mut used) = (Vec::new(), 0, 0);
    for (place, letter) in line.char_indices() {
        let width = letter.width().unwrap_or(0);
        if used + width > columns && used > 0 {
            rows.push(&line[start..place]);
            (start, used) = (place, 0);
        }
        used += width;
    }
    rows.push(&line[start..]);
    rows
}

#[cfg(test)]
mod tests {
    use super::*;

    fn window(output: &mut Scrollback) -> Vec<String> {
        output.window(4, 2).iter().map(Text::letters).collect()
    }

    #[test]
    fn a_scrolled_window_stays_while_output_arrives() {
        let mut output = Scrollback::default();
        output.write(Role::Plain, "a\nbbb");
        output.write(Role::Plain, "bc\n");
        assert_eq!(window(&mut output), ["bbbb", "c"]);
        output.scroll(100);
        assert_eq!(window(&mut output), ["a", "bbbb"]);
        output.write(Role::Plain, "ddddd\n");
        assert_eq!(window(&mut output), ["a", "bbbb"]);
        output.scroll(-100);
        assert_eq!(window(&mut output), ["dddd", "d"]);
    }

    #[test]
    fn the_oldest_lines_go_when_there_are_too_many() {
        let mut output = Scrollback::default();
        output.write(Role::Plain, &format!("old\n{}", "new\n".repeat(LINES_MAX)));
        assert_eq!(output.latest(), vec!["new"; LINES_MAX]);
    }
}
