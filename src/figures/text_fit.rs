//! Fits text into boxes without a font at hand.
//!
//! The widths are those of the widest common system font, so text fits in every other font too.

/// The size of all text \[px\]; `figures.css` has the same.
const SIZE: i32 = 13;
/// The distance between two lines \[px\].
pub(super) const LINE: i32 = 16;

/// The width of a text \[px\].
pub(super) fn width(text: &str, is_bold: bool) -> i32 {
    let thousandths = |letter: char| match letter {
        'i' | 'l' | 'j' | 'ı' | 'I' | 'İ' | '\'' => 290,
        ' ' | '.' | ',' | ':' | ';' | '/' | '·' => 335,
        'f' | 't' | 'r' | '(' | ')' | '-' | '!' => 400,
        's' | 'ş' | 'c' | 'ç' | 'z' | '?' => 540,
        'm' | 'w' | 'M' | 'W' | '%' | '@' | '…' => 980,
        '=' | '+' | '×' | '<' | '>' => 840,
        _ if letter.is_uppercase() => 740,
        _ if letter.is_alphanumeric() => 630,
        _ => 900,
    };
    let sum: i32 = text.chars().take(1_000).map(thousandths).sum();
    sum * SIZE / if is_bold { 875 } else { 1_000 } + 1
}

/// The text, or as much of it as fits with an ellipsis.
pub(super) fn shortened(text: &str, most: i32, is_bold: bool) -> String {
    if width(text, is_bold) <= most {
        return text.to_owned();
    }
    let mut kept = String::new();
    for letter in text.chars() {
        if width(&format!("{kept}{letter}…"), is_bold) > most {
            break;
        }
        kept.push(letter);
    }
    kept + "…"
}

/// The lines of a text. They break at blanks, after `/` and `-`, and inside `CamelCase`.
pub(super) fn wrapped(text: &str, most: i32) -> Vec<String> {
    let (mut pieces, mut last) = (Vec::<String>::new(), ' ');
    for letter in text.chars() {
        let begins =
            matches!(last, ' ' | '/' | '-') || last.is_lowercase() && letter.is_uppercase();
        // A number keeps its unit.
        let is_unit = |piece: &str| letter == 's' && piece.trim_end().parse::<u64>().is_ok();
        match pieces.last_mut() {
            Some(piece) if !begins || is_unit(piece) => piece.push(letter),
            Some(_) | None => pieces.push(letter.to_string()),
        }
        last = letter;
    }
    let mut lines: Vec<String> = Vec::new();
    for piece in pieces {
        match lines.last_mut() {
            Some(line) if width(format!("{line}{piece}").trim_end(), false) <= most => {
                line.push_str(&piece);
            }
            Some(_) | None => lines.push(piece),
        }
    }
    lines.iter().map(|line| line.trim_end().to_owned()).collect()
}
