//! Escaping of users' text for terminals, shells and XML.
//!
//! Titles, notes, images, annotations and file names may hold any character. Every output passes
//! through [`printable`], and every word of a proposed command through [`shell_word`].

use std::borrow::Cow;
use std::fmt::Write as _;

/// Whether a character could command a terminal, reorder what stands around it, or make XML
/// invalid: C0 but for tab and line feed, DEL, C1, the bidirectional controls, the line and
/// paragraph separators, U+FFFE and U+FFFF.
pub fn is_unprintable(letter: char) -> bool {
    let bidi = matches!(
        letter,
        '\u{61c}' | '\u{200e}' | '\u{200f}' | '\u{202a}'..='\u{202e}' | '\u{2066}'..='\u{2069}'
    );
    let other = matches!(letter, '\u{2028}' | '\u{2029}' | '\u{fffe}' | '\u{ffff}');
    bidi || other || letter.is_control() && !matches!(letter, '\t' | '\n')
}

/// The text with every unprintable character spelled `\u001b`, and CRLF as a line feed.
///
/// The spelling is JSON's, so serialized JSON stays valid and keeps its values.
pub fn printable(text: &str) -> Cow<'_, str> {
    if !text.contains(is_unprintable) {
        return Cow::Borrowed(text);
    }
    let mut out = String::with_capacity(text.len() + 16);
    for letter in text.replace("\r\n", "\n").chars() {
        if is_unprintable(letter) {
            // Writing to a String cannot fail.
            let _ = write!(out, "\\u{:04x}", u32::from(letter));
        } else {
            out.push(letter);
        }
    }
    Cow::Owned(out)
}

/// Escapes the content of an XML or HTML element. XML 1.0 cannot represent most control
/// characters, so they are spelled out.
pub fn escape_xml_content(text: &str) -> String {
    printable(text).replace('&', "&amp;").replace('<', "&lt;").replace('>', "&gt;")
}

/// Like [`escape_xml_content`], but also valid in a double-quoted attribute.
pub fn escape_xml(text: &str) -> String {
    escape_xml_content(text).replace('"', "&quot;")
}

/// The inverse of [`printable`] for serialized JSON. A serializer escapes C0 itself, so those
/// escapes stay.
pub fn restored_json(text: &str) -> String {
    let mut out = String::with_capacity(text.len());
    let mut rest = text;
    while let Some((before, after)) = rest.split_once('\\') {
        out.push_str(before);
        let digits = after.strip_prefix('u').and_then(|after| after.get(..4));
        let letter = digits.and_then(|it| char::from_u32(u32::from_str_radix(it, 16).ok()?));
        if let Some(letter) = letter.filter(|it| *it > ' ' && is_unprintable(*it)) {
            out.push(letter);
            rest = &after[5..];
        } else {
            // An escaped backslash begins no escape.
            let (escaped, after) = after.split_at(usize::from(after.starts_with('\\')));
            out.push('\\');
            out.push_str(escaped);
            rest = after;
        }
    }
    out + rest
}

/// The word as the shells of this platform must read it.
pub fn shell_word(word: &str) -> String {
    if cfg!(windows) { windows_word(word) } else { posix_word(word) }
}

/// The word bare or in double quotes, which PowerShell, cmd and Git Bash read alike. Where they
/// differ, it is written for PowerShell.
fn windows_word(word: &str) -> String {
    let bare = |letter: char| letter.is_alphanumeric() || "-_./=:+".contains(letter);
    let hidden = |letter: char| letter.is_control() || is_unprintable(letter);
    if word.chars().all(bare) && !word.is_empty() {
        return word.to_owned();
    }
    let mut out = '"'.to_string();
    for letter in word.chars() {
        if hidden(letter) {
            // Writing to a String cannot fail.
            let _ = write!(out, "$([char]{})", u32::from(letter));
            continue;
        }
        // PowerShell takes typographic quotes for quotes.
        if "$`\"“”„".contains(letter) {
            out.push('`');
        }
        out.push(letter);
    }
    out + "\""
}

/// The word as a POSIX shell must read it: bare, in single quotes, or as `$'…'` where it holds
/// characters that cannot be shown.
fn posix_word(word: &str) -> String {
    let bare = |letter: char| letter.is_alphanumeric() || "-_./=:,+".contains(letter);
    let hidden = |letter: char| letter.is_control() || is_unprintable(letter);
    if word.chars().all(bare) && !word.is_empty() {
        return word.to_owned();
    }
    if !word.contains(hidden) {
        return format!("'{}'", word.replace('\'', r"'\''"));
    }
    let mut out = "$'".to_owned();
    for letter in word.chars() {
        if hidden(letter) || matches!(letter, '\'' | '\\') {
            for byte in letter.encode_utf8(&mut [0; 4]).bytes() {
                // Writing to a String cannot fail.
                let _ = write!(out, "\\{byte:03o}");
            }
        } else {
            out.push(letter);
        }
    }
    out + "'"
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn words_for_windows_stand_in_double_quotes_and_expand_nothing() {
        for (word, quoted) in [
            ("C:/ödev/a.ron", "C:/ödev/a.ron"),
            ("", r#""""#),
            ("a b;c&d.ron", r#""a b;c&d.ron""#),
            ("Ali'nin.ron", r#""Ali'nin.ron""#),
            ("a=1,b=2", r#""a=1,b=2""#),
            (r"a\b.ron", r#""a\b.ron""#),
            ("$(x)`\"”", r#""`$(x)```"`”""#),
            ("a\u{1b}b", r#""a$([char]27)b""#),
        ] {
            assert_eq!(windows_word(word), quoted);
        }
    }
}
