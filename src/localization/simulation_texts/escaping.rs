//! Escaping of users' text for terminals, shells, RON and XML.
//!
//! Titles, notes, images, annotations and file names may hold any character. Every output passes
//! through [`escape_unprintable`], and every word of a proposed command through [`shell_quote`].

use std::borrow::Cow;
use std::fmt::Write as _;

/// Whether a character could control a terminal, reorder surrounding text, or make XML invalid: C0 except tab
/// and line feed, DEL, C1, the bidirectional controls, the line and paragraph separators, U+FFFE and U+FFFF.
pub fn is_unprintable(ch: char) -> bool {
    let bidi = matches!(
        ch,
        '\u{61c}' | '\u{200e}' | '\u{200f}' | '\u{202a}'..='\u{202e}' | '\u{2066}'..='\u{2069}'
    );
    let other = matches!(ch, '\u{2028}' | '\u{2029}' | '\u{fffe}' | '\u{ffff}');
    bidi || other || ch.is_control() && !matches!(ch, '\t' | '\n')
}

/// Escapes unprintable characters in the form `\u001b` and converts CRLF to LF.
///
/// These are JSON escapes, so serialized JSON stays valid and keeps its values.
pub fn escape_unprintable(text: &str) -> Cow<'_, str> {
    if !text.contains(is_unprintable) {
        return Cow::Borrowed(text);
    }
    let mut out = String::with_capacity(text.len() + 16);
    for ch in text.replace("\r\n", "\n").chars() {
        if is_unprintable(ch) {
            // Writing to a String cannot fail.
            let _ = write!(out, "\\u{:04x}", u32::from(ch));
        } else {
            out.push(ch);
        }
    }
    Cow::Owned(out)
}

/// Escapes the content of an XML or HTML element. XML 1.0 cannot represent most control
/// characters, so they are spelled out.
pub fn escape_xml_content(text: &str) -> String {
    escape_unprintable(text).replace('&', "&amp;").replace('<', "&lt;").replace('>', "&gt;")
}

/// Like [`escape_xml_content`], but also valid in a double-quoted attribute.
pub fn escape_xml(text: &str) -> String {
    escape_xml_content(text).replace('"', "&quot;")
}

/// The inverse of [`escape_unprintable`] for serialized JSON. A serializer escapes C0 itself, so those
/// escapes stay.
pub fn unescape_printable_json(text: &str) -> String {
    let mut out = String::with_capacity(text.len());
    let mut rest = text;
    while let Some((before, after)) = rest.split_once('\\') {
        out.push_str(before);
        let digits = after.strip_prefix('u').and_then(|after| after.get(..4));
        let ch = digits.and_then(|hex| char::from_u32(u32::from_str_radix(hex, 16).ok()?));
        if let Some(ch) = ch.filter(|ch| *ch > ' ' && is_unprintable(*ch)) {
            out.push(ch);
            rest = &after[5..];
        } else {
            // An escaped backslash does not start an escape sequence.
            let (escaped, after) = after.split_at(usize::from(after.starts_with('\\')));
            out.push('\\');
            out.push_str(escaped);
            rest = after;
        }
    }
    out + rest
}

/// Quotes an argument for this platform's shells.
pub fn shell_quote(word: &str) -> String {
    if cfg!(windows) { quote_for_windows(word) } else { quote_for_posix(word) }
}

/// Double-quotes an argument if needed. This works in PowerShell, cmd and Git Bash; where they differ, it
/// follows PowerShell.
fn quote_for_windows(word: &str) -> String {
    let is_safe = |ch: char| ch.is_alphanumeric() || "-_./=:+".contains(ch);
    let needs_escape = |ch: char| ch.is_control() || is_unprintable(ch);
    if word.chars().all(is_safe) && !word.is_empty() {
        return word.to_owned();
    }
    let mut out = '"'.to_string();
    for ch in word.chars() {
        if needs_escape(ch) {
            // Writing to a String cannot fail.
            let _ = write!(out, "$([char]{})", u32::from(ch));
            continue;
        }
        // PowerShell treats curly quotes as quotes.
        if "$`\"“”„".contains(ch) {
            out.push('`');
        }
        out.push(ch);
    }
    out + "\""
}

/// Quotes an argument if needed, by the POSIX rules that the prompt and `kubectl` steps use on every platform.
pub fn quote_word(word: &str) -> String {
    let is_safe = |ch: char| ch.is_alphanumeric() || "-_./=:,+@%".contains(ch);
    if word.chars().all(is_safe) && !word.is_empty() { word.to_owned() } else { single_quote(word) }
}

/// Puts a text in the single quotes of a POSIX shell.
pub fn single_quote(text: &str) -> String {
    format!("'{}'", text.replace('\'', r"'\''"))
}

/// Formats a text as a RON string. RON has the escapes of Rust, so `{:?}` in a format string does the same.
pub fn quote_ron_string(text: &str) -> String {
    format!("{text:?}")
}

/// Like [`quote_word`], but uses `$'…'` if the argument has unprintable characters.
fn quote_for_posix(word: &str) -> String {
    let needs_escape = |ch: char| ch.is_control() || is_unprintable(ch);
    if !word.contains(needs_escape) {
        return quote_word(word);
    }
    let mut out = "$'".to_owned();
    for ch in word.chars() {
        if needs_escape(ch) || matches!(ch, '\'' | '\\') {
            for byte in ch.encode_utf8(&mut [0; 4]).bytes() {
                // Writing to a String cannot fail.
                let _ = write!(out, "\\{byte:03o}");
            }
        } else {
            out.push(ch);
        }
    }
    out + "'"
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn words_are_quoted_only_if_a_shell_would_change_them() {
        for (word, quoted) in [("a@b:ş", "a@b:ş"), ("", "''"), ("a'b $c", r"'a'\''b $c'")] {
            assert_eq!(quote_word(word), quoted);
        }
    }

    #[test]
    fn ron_strings_hold_no_unprintable_character() {
        assert_eq!(quote_ron_string("ş\"\\\n\u{1b}\u{202e}"), r#""ş\"\\\n\u{1b}\u{202e}""#);
    }

    #[test]
    fn windows_quoting_uses_double_quotes_and_prevents_expansion() {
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
            assert_eq!(quote_for_windows(word), quoted);
        }
    }
}
