//! Fits text into boxes without access to font metrics.
//!
//! The widths are those of the widest common system font, so text fits in every other font too.

use crate::ui_texts::WordWrapper;

/// The font size in pixels. It must match `figures.css`.
const FONT_SIZE: i32 = 13;
pub(super) const LINE_HEIGHT: i32 = 16;

/// Returns the width of the text in pixels.
pub(super) fn text_width(text: &str, is_bold: bool) -> i32 {
    let sum = i32::try_from(font_size_thousandths(text)).unwrap_or(0);
    sum * FONT_SIZE / if is_bold { 875 } else { 1_000 } + 1
}

/// The width of regular text in thousandths of the font size. Unlike widths that are rounded to pixels, these
/// widths can be summed without error.
fn font_size_thousandths(text: &str) -> usize {
    let thousandths = |ch: char| match ch {
        'i' | 'l' | 'j' | 'ı' | 'I' | 'İ' | '\'' => 290,
        ' ' | '.' | ',' | ':' | ';' | '/' | '·' => 335,
        'f' | 't' | 'r' | '(' | ')' | '-' | '!' => 400,
        's' | 'ş' | 'c' | 'ç' | 'z' | '?' => 540,
        'm' | 'w' | 'M' | 'W' | '%' | '@' | '…' => 980,
        '=' | '+' | '×' | '<' | '>' => 840,
        _ if ch.is_uppercase() => 740,
        _ if ch.is_alphanumeric() => 630,
        _ => 900_usize,
    };
    text.chars().take(1_000).map(thousandths).sum()
}

/// A wrapper whose lines have a [`text_width`] of at most `max_width`.
pub(super) fn pixel_wrapper(max_width: i32) -> WordWrapper {
    let thousandths = max_width.saturating_mul(1_000).saturating_sub(1) / FONT_SIZE;
    WordWrapper::new(usize::try_from(thousandths).unwrap_or(0), font_size_thousandths)
}

/// The maximum width of text that is scaled horizontally to fit `max_width` instead of being truncated.
/// Slightly narrower letters are easier to read than a truncated word.
pub(super) const fn condensable_width(max_width: i32) -> i32 {
    max_width * 6 / 5
}

/// Truncates text with an ellipsis to fit `max_width`.
pub(super) fn truncate_text(text: &str, max_width: i32, is_bold: bool) -> String {
    if text_width(text, is_bold) <= max_width {
        return text.to_owned();
    }
    let mut prefix = String::new();
    for ch in text.chars() {
        if text_width(&format!("{prefix}{ch}…"), is_bold) > max_width {
            break;
        }
        prefix.push(ch);
    }
    prefix + "…"
}

/// Wraps text at spaces, after `/` and `-`, and inside `CamelCase`.
pub(super) fn wrap_text(text: &str, max_width: i32) -> Vec<String> {
    let (mut pieces, mut last) = (Vec::<String>::new(), ' ');
    for ch in text.chars() {
        let begins = ch != ' ' && matches!(last, ' ' | '/' | '-')
            || last.is_lowercase() && ch.is_uppercase();
        // Keep a number and its unit on one line.
        let is_unit = |piece: &str| ch == 's' && piece.trim_end().parse::<u64>().is_ok();
        match pieces.last_mut() {
            Some(piece) if !begins || is_unit(piece) => piece.push(ch),
            Some(_) | None => pieces.push(ch.to_string()),
        }
        last = ch;
    }
    let (mut wrapper, mut gap) = (pixel_wrapper(max_width), "");
    for piece in &pieces {
        let (word, spaces) = piece.split_at(piece.trim_end().len());
        wrapper.push(gap, word);
        gap = spaces;
    }
    wrapper.into_lines()
}
