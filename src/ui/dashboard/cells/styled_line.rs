//! Lines of styled spans, each with a role and a target; wrapping, padding and truncation.

use unicode_width::UnicodeWidthStr as _;

use crate::dashboard::page_model::{Role, Text};
use crate::dashboard::selectable_lines::LineSelection;
use crate::ui_texts::WordWrapper;

#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct StyledSpan {
    pub(super) text: String,
    pub(super) role: Role,
    /// The item that is selected through this span, as opposed to the whole line.
    pub(super) selection: Option<LineSelection>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct StyledLine {
    pub(super) spans: Vec<StyledSpan>,
    /// The selection target of the whole line.
    pub(super) selection: Option<LineSelection>,
    /// Whether this is a table header.
    pub(super) is_header: bool,
    /// Whether the line is prose, whose selection is highlighted only in the margin.
    pub(super) is_prose: bool,
    /// Whether the panel scrolls this line to its top row when it is selected, as a pager does.
    pub(super) scrolls_to_top: bool,
    /// The index of the line's block.
    pub(super) block: usize,
}

/// The display width in terminal columns.
pub(super) fn display_width(text: &str) -> usize {
    text.width()
}

impl StyledLine {
    pub(super) fn from_text(text: &Text) -> StyledLine {
        let mut line = StyledLine::default();
        line.push_text(text);
        line
    }

    pub(super) fn push(&mut self, role: Role, text: impl Into<String>) {
        self.spans.push(StyledSpan { text: text.into(), role, selection: None });
    }

    pub(super) fn push_text(&mut self, text: &Text) {
        for span in &text.0 {
            self.push(span.role, span.text.as_str());
        }
    }

    pub(super) fn with_selection(mut self, selection: Option<LineSelection>) -> StyledLine {
        self.selection = selection;
        self
    }

    pub(super) fn width(&self) -> usize {
        self.spans.iter().map(|span| display_width(&span.text)).sum()
    }

    pub(super) fn pad_to(&mut self, column: usize) {
        let current = self.width();
        if current < column {
            self.push(Role::Plain, " ".repeat(column - current));
        }
    }

    /// Whether the line or one of its spans has this selection target.
    pub(super) fn has_selection_target(&self, selection: &LineSelection) -> bool {
        self.selection.as_ref() == Some(selection)
            || self.spans.iter().any(|span| span.selection.as_ref() == Some(selection))
    }
}

/// Truncates text to `max_width` columns, ending it with an ellipsis if it was shortened.
pub(super) fn truncate(text: &str, max_width: usize) -> String {
    if display_width(text) <= max_width {
        return text.to_owned();
    }
    let mut out = String::new();
    for ch in text.chars() {
        let mut next = out.clone();
        next.push(ch);
        if display_width(&next) + 1 > max_width {
            break;
        }
        out = next;
    }
    if max_width > 0 {
        out.push('…');
    }
    out
}

/// Truncates styled text, preserving its roles.
pub(super) fn truncate_text(text: &Text, max_width: usize) -> Text {
    let mut out = Text::default();
    let mut left = max_width;
    for span in &text.0 {
        let piece_width = display_width(&span.text);
        if piece_width <= left {
            out = out.and(span.role, span.text.as_str());
            left -= piece_width;
        } else {
            return out.and(span.role, truncate(&span.text, left));
        }
    }
    out
}

/// Drops trailing spans that would show only a few characters.
pub(super) fn drop_clipped_spans(text: &Text, max_width: usize) -> Text {
    const MIN_VISIBLE_WIDTH: usize = 12;
    let mut left = max_width;
    let visible = text.0.iter().take_while(|span| {
        let fits = left >= display_width(&span.text).min(MIN_VISIBLE_WIDTH);
        left = left.saturating_sub(display_width(&span.text));
        fits
    });
    Text(visible.cloned().collect())
}

/// Word-wraps `text` to `max_width` columns. A word that is too long is split.
pub(super) fn wrap_styled_text(text: &Text, max_width: usize) -> Vec<Text> {
    let max_width = max_width.max(8);
    let mut lines = vec![Text::default()];
    let mut wrapper = WordWrapper::new(max_width, display_width);
    let mut gap = String::new();
    for (index, span) in text.0.iter().enumerate() {
        for (blank, word) in split_words(&span.text) {
            gap.push_str(blank);
            // Split the word rather than leave its icon alone on a line.
            let is_icon = wrapper.used_width() == 1;
            let parts = break_word(word, if is_icon { max_width - 2 } else { max_width });
            let mut is_break = parts.len() > 1 && !is_icon && wrapper.make_room(&gap, word);
            // Keep parentheses on the same line as the inline code that they enclose.
            if span.text.ends_with(word) && !gap.is_empty() && parts.len() == 1 {
                let next = text.0[index + 1..].iter().flat_map(|span| span.text.chars());
                let joined =
                    word.chars().chain(next.take_while(|ch| *ch != ' ')).collect::<String>();
                let has_bracket = word == "(" || joined[word.len()..].starts_with(')');
                is_break |= has_bracket && wrapper.make_room(&gap, &joined);
            }
            for part in parts {
                is_break |= wrapper.push(if is_break { "" } else { gap.as_str() }, part);
                if std::mem::take(&mut is_break) {
                    lines.push(Text::default());
                    gap.clear();
                }
                let line = lines.last_mut().expect("there is always a line");
                *line = std::mem::take(line).and(span.role, format!("{gap}{part}"));
                gap.clear();
            }
        }
    }
    lines
}

/// Returns each word with its leading spaces.
fn split_words(text: &str) -> Vec<(&str, &str)> {
    let mut out = Vec::new();
    let mut rest = text;
    while !rest.is_empty() {
        let blank = rest.len() - rest.trim_start_matches(' ').len();
        let tail = &rest[blank..];
        let end = tail.find(' ').unwrap_or(tail.len());
        out.push((&rest[..blank], &tail[..end]));
        rest = &tail[end..];
    }
    out
}

/// Splits a word into parts that fit, preferably after a separator such as `-`.
fn break_word(word: &str, max_width: usize) -> Vec<&str> {
    let mut out = Vec::new();
    let mut rest = word;
    // Measuring the whole rest for each part would take quadratic time.
    let is_too_wide = display_width(word) > max_width;
    while is_too_wide && !rest.is_empty() {
        let mut end = 0;
        for (offset, ch) in rest.char_indices() {
            let next = offset + ch.len_utf8();
            if display_width(&rest[..next]) > max_width {
                break;
            }
            end = next;
        }
        if end == 0 || end == rest.len() {
            break;
        }
        let separator = rest[..end].rfind(['-', '/', '.', ':', ',']).map(|offset| offset + 1);
        let end = separator.filter(|separator| separator * 2 > end).unwrap_or(end);
        out.push(&rest[..end]);
        rest = &rest[end..];
    }
    if !rest.is_empty() {
        out.push(rest);
    }
    out
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    #[test]
    fn truncated_text_ends_with_an_ellipsis() {
        assert_eq!(truncate("düğümler", 8), "düğümler");
        assert_eq!(truncate("düğümler", 5), "düğü…");
        assert_eq!(truncate("x", 0), "");
    }

    #[test]
    fn long_name_wraps_at_hyphen_and_keeps_icon_on_first_line() {
        let wrapped = |text: &str, max_width| -> Vec<String> {
            wrap_styled_text(&Text::plain(text), max_width).iter().map(Text::letters).collect()
        };
        assert_eq!(wrapped("frontend-6fbd7cc8cd-tvsmm", 24), ["frontend-6fbd7cc8cd-", "tvsmm"]);
        assert_eq!(wrapped("● frontend-6fbd7cc8cd-tvsmm", 26), ["● frontend-6fbd7cc8cd-", "tvsmm"]);
    }

    proptest! {
        #[test]
        fn wrapping_preserves_text_and_respects_the_width(
            words in proptest::collection::vec("[a-zğüşıöç●]{1,30}", 0..20),
            max_width in 8_usize..50,
        ) {
            let text = Text::plain(words.join(" ")).and(Role::Bad, " son");
            let lines = wrap_styled_text(&text, max_width);
            for line in &lines {
                prop_assert!(display_width(&line.letters()) <= max_width);
            }
            let joined: String = lines.iter().map(Text::letters).collect();
            let plain = |text: &str| text.replace(' ', "");
            prop_assert_eq!(plain(&joined), plain(&text.letters()));
        }
    }
}
