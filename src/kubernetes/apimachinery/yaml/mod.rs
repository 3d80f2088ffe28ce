//! YAML output, byte for byte as `kubectl -o yaml` prints it.
//!
//! Source: yaml/go-yaml (v2):emitterc.go for the layout, sorter.go for the order of keys.

mod string_quoting;

use std::cmp::Ordering;

use serde_json::Value;

use crate::go_formatting;
use string_quoting::{QuoteStyle, is_line_break, is_printable};

/// Past this column a scalar is folded at its next space.
const WIDTH: usize = 80;

/// The maximum length in bytes of a key that can be written without the explicit key indicator `? `.
const MAX_SIMPLE_KEY_LEN: usize = 128;

/// Prints one document, with a final newline.
pub fn to_string(value: &Value) -> String {
    let mut writer = YamlWriter { text: String::new(), column: 0, is_indentation: true };
    writer.write_node(value, None, false);
    writer.indent(0);
    writer.text
}

struct YamlWriter {
    text: String,
    column: usize,
    /// Whether the line has only spaces and the indicators `-`, `?` and `:` so far.
    is_indentation: bool,
}

impl YamlWriter {
    fn write_char(&mut self, ch: char) {
        self.text.push(ch);
        self.is_indentation = is_line_break(ch);
        self.column = if self.is_indentation { 0 } else { self.column + 1 };
    }

    fn write(&mut self, text: &str) {
        text.chars().for_each(|ch| self.write_char(ch));
    }

    /// Indents to `column`, starting a new line unless the current line contains only indentation.
    fn indent(&mut self, column: usize) {
        if !self.is_indentation || self.column > column {
            self.write_char('\n');
        }
        self.text.extend(std::iter::repeat_n(' ', column - self.column));
        self.column = column;
    }

    fn write_indicator(&mut self, column: usize, indicator: char) {
        self.indent(column);
        self.write_char(indicator);
        self.is_indentation = true;
    }

    /// Writes a value inside a collection that is indented to `parent`.
    fn write_node(&mut self, value: &Value, parent: Option<usize>, is_after_key: bool) {
        let column = parent.map_or(0, |parent| parent + 2);
        let space = if parent.is_some() { " " } else { "" };
        match value {
            Value::Object(map) if !map.is_empty() => {
                let mut entries: Vec<_> = map.iter().collect();
                sort_entries(&mut entries);
                entries.into_iter().for_each(|(key, value)| self.write_entry(key, value, column));
            }
            Value::Array(items) if !items.is_empty() => {
                let column = parent.filter(|_| is_after_key).unwrap_or(column);
                for item in items {
                    self.write_indicator(column, '-');
                    self.write_node(item, Some(column), false);
                }
            }
            Value::String(text) => {
                self.write(space);
                self.write_scalar(text, column.max(2), true);
            }
            Value::Number(number) => {
                self.write(&format!("{space}{}", go_formatting::format_number(number)))
            }
            Value::Null | Value::Bool(_) | Value::Array(_) | Value::Object(_) => {
                self.write(&format!("{space}{value}"));
            }
        }
    }

    fn write_entry(&mut self, key: &str, value: &Value, column: usize) {
        let is_simple = key.len() <= MAX_SIMPLE_KEY_LEN && !key.contains(is_line_break);
        if is_simple {
            self.indent(column);
            self.write_scalar(key, column + 2, false);
            self.write_char(':');
        } else {
            self.write_indicator(column, '?');
            self.write_char(' ');
            self.write_scalar(key, column + 2, true);
            self.write_indicator(column, ':');
        }
        self.write_node(value, Some(column), is_simple);
    }

    fn write_scalar(&mut self, text: &str, column: usize, may_fold: bool) {
        let style = QuoteStyle::for_text(text);
        let quote = match style {
            QuoteStyle::Literal => return self.write_literal(text, column),
            QuoteStyle::Plain => "",
            QuoteStyle::SingleQuoted => "'",
            QuoteStyle::DoubleQuoted => "\"",
        };
        let is_double = style == QuoteStyle::DoubleQuoted;
        let escapes_all = text.starts_with('\u{feff}');
        self.write(quote);
        let (mut chars, mut previous) = (text.chars().peekable(), None);
        while let Some(ch) = chars.next() {
            let next = chars.peek().copied();
            let is_inner_space = ch == ' ' && previous.is_some_and(|prev| prev != ' ');
            let folds = may_fold && is_inner_space && self.column > WIDTH && next.is_some();
            let is_special = !is_printable(ch) || is_line_break(ch) || "\"\\".contains(ch);
            if is_double && (is_special || escapes_all) {
                self.write(&escape(ch));
            } else if folds && (is_double || next != Some(' ')) {
                self.indent(column);
                self.write(if next == Some(' ') { "\\" } else { "" });
            } else {
                if self.column == 0 && previous.is_some() && !is_line_break(ch) {
                    self.indent(column);
                }
                self.write(if ch == '\'' && style == QuoteStyle::SingleQuoted { "'" } else { "" });
                self.write_char(ch);
            }
            previous = Some(ch);
        }
        self.write(quote);
    }

    fn write_literal(&mut self, text: &str, column: usize) {
        self.write(if text.starts_with(|first| first == ' ' || is_line_break(first)) {
            "|2"
        } else {
            "|"
        });
        self.write(match text.strip_suffix(is_line_break) {
            None => "-\n",
            Some(rest) if rest.is_empty() || rest.ends_with(is_line_break) => "+\n",
            Some(_) => "\n",
        });
        for ch in text.chars() {
            if self.column == 0 && !is_line_break(ch) {
                self.indent(column);
            }
            self.write_char(ch);
        }
    }
}

fn escape(ch: char) -> String {
    const NAMED_ESCAPES: &str = "\0\x07\x08\t\n\x0b\x0c\r\x1b\"\\\u{85}\u{a0}\u{2028}\u{2029}";
    let name =
        NAMED_ESCAPES.chars().zip("0abtnvfre\"\\N_LP".chars()).find(|(escaped, _)| *escaped == ch);
    match (name, u32::from(ch)) {
        (Some((_, name)), _) => format!("\\{name}"),
        (None, code @ ..=0xff) => format!("\\x{code:02X}"),
        (None, code @ ..=0xffff) => format!("\\u{code:04X}"),
        (None, code) => format!("\\U{code:08X}"),
    }
}

/// Uses merge sort, because the key order is not always transitive and `sort_by` could panic.
fn sort_entries(entries: &mut Vec<(&String, &Value)>) {
    if entries.len() < 2 {
        return;
    }
    let mut right = entries.split_off(entries.len() / 2);
    sort_entries(entries);
    sort_entries(&mut right);
    let mut right = right.into_iter().peekable();
    for left in std::mem::take(entries) {
        entries.extend(std::iter::from_fn(|| {
            right.next_if(|entry| compare_keys(entry.0, left.0).is_lt())
        }));
        entries.push(left);
    }
    entries.extend(right);
}

/// Letters come after all other characters, and runs of digits compare as numbers.
fn compare_keys(left: &str, right: &str) -> Ordering {
    let difference = left.char_indices().zip(right.chars()).find(|((_, a), b)| a != b);
    let Some(((at, a), b)) = difference else { return left.len().cmp(&right.len()) };
    if a.is_alphabetic() || b.is_alphabetic() {
        return (a.is_alphabetic(), a).cmp(&(b.is_alphabetic(), b));
    }
    let mut before = left[..at].bytes().rev().take_while(u8::is_ascii_digit);
    let start = i64::from((a == '0' || b == '0') && before.any(|digit| digit != b'0'));
    let number = |text: &str| {
        text[at..].bytes().take_while(u8::is_ascii_digit).fold((start, 0), |(sum, count), digit| {
            (sum.wrapping_mul(10).wrapping_add(i64::from(digit - b'0')), count + 1)
        })
    };
    (number(left), a).cmp(&(number(right), b))
}
