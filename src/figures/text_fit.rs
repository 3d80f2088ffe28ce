//! Fits text into boxes without access to font metrics.
//!
//! The widths are those of the widest common system font, so text fits in every other font too.

/// The font size in pixels. It must match `figures.css`.
const FONT_SIZE: i32 = 13;
pub(super) const LINE_HEIGHT: i32 = 16;

/// Returns the width of the text in pixels.
pub(super) fn text_width(text: &str, is_bold: bool) -> i32 {
    let thousandths = |ch: char| match ch {
        'i' | 'l' | 'j' | 'ı' | 'I' | 'İ' | '\'' => 290,
        ' ' | '.' | ',' | ':' | ';' | '/' | '·' => 335,
        'f' | 't' | 'r' | '(' | ')' | '-' | '!' => 400,
        's' | 'ş' | 'c' | 'ç' | 'z' | '?' => 540,
        'm' | 'w' | 'M' | 'W' | '%' | '@' | '…' => 980,
        '=' | '+' | '×' | '<' | '>' => 840,
        _ if ch.is_uppercase() => 740,
        _ if ch.is_alphanumeric() => 630,
        _ => 900,
    };
    let sum: i32 = text.chars().take(1_000).map(thousandths).sum();
    sum * FONT_SIZE / if is_bold { 875 } else { 1_000 } + 1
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
        let begins = matches!(last, ' ' | '/' | '-') || last.is_lowercase() && ch.is_uppercase();
        // Keep a number and its unit on one line.
        let is_unit = |piece: &str| ch == 's' && piece.trim_end().parse::<u64>().is_ok();
        match pieces.last_mut() {
            Some(piece) if !begins || is_unit(piece) => piece.push(ch),
            Some(_) | None => pieces.push(ch.to_string()),
        }
        last = ch;
    }
    let mut lines: Vec<String> = Vec::new();
    for piece in pieces {
        match lines.last_mut() {
            Some(line) if text_width(format!("{line}{piece}").trim_end(), false) <= max_width => {
                line.push_str(&piece);
            }
            Some(_) | None => lines.push(piece),
        }
    }
    lines.iter().map(|line| line.trim_end().to_owned()).collect()
}
