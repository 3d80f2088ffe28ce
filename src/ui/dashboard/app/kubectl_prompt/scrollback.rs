//! The kubectl prompt's bounded output buffer, which keeps printable text and wraps it.

use std::collections::VecDeque;

use unicode_width::UnicodeWidthChar as _;

use crate::dashboard::page_model::{Role, Text};
use crate::ui_texts::WordWrapper;
use crate::ui_texts::escaping::escape_unprintable;

const MAX_LINES: usize = 10_000;
/// Longer lines are split to keep wrapping cheap.
const MAX_LINE_BYTES: usize = 16 * 1024;
const TAB_STOP: usize = 8;

#[derive(Debug, Default)]
pub(super) struct Scrollback {
    lines: VecDeque<(Role, String)>,
    /// Whether the last line has no trailing newline yet.
    is_unfinished: bool,
    /// How many lines belong to the latest command.
    latest: usize,
    /// The number of rows below the visible area.
    rows_below: usize,
    /// The width at the last render.
    columns: usize,
}

impl Scrollback {
    /// Marks the start of a command's output and scrolls to the bottom.
    pub(super) fn begin_command(&mut self) {
        (self.latest, self.rows_below) = (0, 0);
    }

    /// Erases the latest command's output, but not its echo.
    pub(super) fn erase_output(&mut self) {
        self.lines.truncate(self.lines.len().saturating_sub(self.latest.saturating_sub(1)));
        (self.latest, self.is_unfinished) = (self.latest.min(1), false);
    }

    /// Prints a dashboard message on a separate line.
    pub(super) fn print_line(&mut self, role: Role, text: &str) {
        self.is_unfinished = false;
        self.write(role, text);
        self.is_unfinished = false;
    }

    /// Prints text with word wrapping.
    pub(super) fn print_wrapped(&mut self, role: Role, text: &str, columns: usize) {
        for row in WordWrapper::new(columns, |text| text.chars().count()).join(text.split(' '), " ")
        {
            self.print_line(role, &row);
        }
    }

    /// Appends a chunk of command output.
    pub(super) fn write(&mut self, role: Role, text: &str) {
        for ch in escape_unprintable(text).chars() {
            let can_append =
                |(last, line): &(Role, String)| *last == role && line.len() < MAX_LINE_BYTES;
            if !self.is_unfinished || !self.lines.back().is_some_and(can_append) {
                self.lines.push_back((role, String::new()));
                self.latest += 1;
                if self.lines.len() > MAX_LINES {
                    self.lines.pop_front();
                }
            }
            self.is_unfinished = ch != '\n';
            let Some((_, line)) = self.lines.back_mut() else { continue };
            match ch {
                // Keep the scroll position if the user has scrolled back.
                '\n' if self.rows_below > 0 => {
                    self.rows_below += split_into_rows(line, self.columns).len()
                }
                '\n' => {}
                '\t' => line.push_str(&" ".repeat(TAB_STOP - line.chars().count() % TAB_STOP)),
                _ => line.push(ch),
            }
        }
    }

    /// Positive `rows` scroll toward older output, negative toward newer.
    pub(super) fn scroll(&mut self, rows: isize) {
        self.rows_below = self.rows_below.saturating_add_signed(rows);
    }

    pub(super) fn lines(&self) -> impl DoubleEndedIterator<Item = &(Role, String)> {
        self.lines.iter()
    }

    pub(super) fn rows_below(&self) -> usize {
        self.rows_below
    }

    /// The number of rows at the width of the last render.
    pub(super) fn row_count(&self) -> usize {
        let rows = |line: &str| {
            if line.len() <= self.columns { 1 } else { split_into_rows(line, self.columns).len() }
        };
        self.lines.iter().map(|(_, line)| rows(line)).sum()
    }

    pub(super) fn visible_rows(&mut self, columns: usize, height: usize) -> Vec<Text> {
        self.columns = columns;
        let rows = self.lines.iter().rev().flat_map(|(role, line)| {
            split_into_rows(line, columns).into_iter().rev().map(move |row| (*role, row))
        });
        let rows: Vec<(Role, String)> = rows.take(self.rows_below.saturating_add(height)).collect();
        self.rows_below = rows.len().saturating_sub(height);
        rows.into_iter()
            .skip(self.rows_below)
            .rev()
            .map(|(role, row)| Text::new(role, row))
            .collect()
    }

    /// The latest command and its output.
    pub(super) fn latest_command_lines(&self) -> Vec<String> {
        let older = self.lines.len().saturating_sub(self.latest);
        self.lines.iter().skip(older).map(|(_, line)| line.clone()).collect()
    }
}

/// Wraps a line into one or more rows. As in a terminal, spaces are preserved and long words are split.
fn split_into_rows(line: &str, columns: usize) -> Vec<String> {
    if line.is_empty() {
        return vec![String::new()];
    }
    let mut wrapper = WordWrapper::new(columns, cell_count);
    for word in line.split_inclusive(' ') {
        // Fast path for a word that fits in the row. This function runs for every line in every frame.
        if wrapper.used_width() + cell_count(word) <= columns {
            wrapper.push("", word);
            continue;
        }
        if !wrapper.current_line().trim().is_empty() {
            wrapper.make_room("", word.trim_end_matches(' '));
        }
        for character in word.split_inclusive(|_: char| true) {
            wrapper.push("", character);
        }
    }
    wrapper.into_lines()
}

fn cell_count(text: &str) -> usize {
    text.chars().filter_map(|ch| ch.width()).sum()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn visible_rows(output: &mut Scrollback) -> Vec<String> {
        output.visible_rows(4, 2).iter().map(Text::letters).collect()
    }

    #[test]
    fn scroll_position_is_kept_while_output_arrives() {
        let mut output = Scrollback::default();
        output.write(Role::Plain, "a\nbbb");
        output.write(Role::Plain, "bc\n");
        assert_eq!(visible_rows(&mut output), ["bbbb", "c"]);
        output.scroll(100);
        assert_eq!(visible_rows(&mut output), ["a", "bbbb"]);
        output.write(Role::Plain, "ddddd\n");
        assert_eq!(visible_rows(&mut output), ["a", "bbbb"]);
        output.scroll(-100);
        assert_eq!(visible_rows(&mut output), ["dddd", "d"]);
    }

    #[test]
    fn oldest_lines_are_dropped_at_the_limit() {
        let mut output = Scrollback::default();
        output.write(Role::Plain, &format!("old\n{}", "new\n".repeat(MAX_LINES)));
        assert_eq!(output.latest_command_lines(), vec!["new"; MAX_LINES]);
    }
}
