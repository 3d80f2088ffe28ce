//! Decodes the bytes of a user's file: UTF-8, or UTF-16 with a byte order mark.
//!
//! No encoding is guessed, because a wrong guess would change letters without notice.

use std::borrow::Cow;

use crate::diagnostic::Diagnostic;
use crate::render_diagnostics::render_single_line;
use crate::simulation_texts::Lang;
use crate::simulation_texts::diagnostics::input;
use crate::source::{FileId, SourceFile, SourceFiles, SourceLocation, Span};

/// The result of [`decode`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct DecodedFile {
    /// The text, without a byte order mark at its start.
    pub text: String,
    /// Whether invalid bytes were replaced with U+FFFD.
    pub has_invalid_bytes: bool,
    /// Whether the bytes were UTF-16.
    pub is_utf16: bool,
}

/// Decodes a file as `kubectl` does. Lines that end with CR alone get LF instead.
pub fn decode(mut bytes: Vec<u8>) -> DecodedFile {
    let (decoded, encoding, has_invalid_bytes) = encoding_rs::UTF_8.decode(&bytes);
    let mut text = match decoded {
        Cow::Owned(text) => text,
        // Reuse the buffer, because a cluster dump can be a gigabyte in size.
        Cow::Borrowed(text) => {
            let mark_bytes = bytes.len() - text.len();
            bytes.drain(..mark_bytes);
            String::from_utf8(bytes).unwrap_or_default()
        }
    };

    // A program that kept the mark as a character writes a second one.
    text.drain(..text.len() - without_mark(&text).len());
    if !text.contains('\n') && text.contains('\r') {
        text = text.replace('\r', "\n");
    }
    DecodedFile { text, has_invalid_bytes, is_utf16: encoding != encoding_rs::UTF_8 }
}

/// Removes the byte order mark from text that did not come from [`decode`], such as that of a library's caller.
pub fn without_mark(text: &str) -> &str {
    text.trim_start_matches('\u{feff}')
}

impl DecodedFile {
    /// The first line with an invalid byte or a NUL, for readers that must not accept either.
    pub fn unreadable_line(&self) -> Option<usize> {
        unreadable_line(&self.text, self.has_invalid_bytes)
    }

    /// The error P0009 as one line with its advice, if the text has a NUL.
    pub fn zero_byte_error(&self, lang: Lang) -> Option<String> {
        let at = self.text.find('\0')?;
        let mut files = SourceFiles::new();
        let location =
            SourceLocation { file: files.add("", &self.text[..at]), span: Span::new(at, at) };
        let error = Diagnostic::error(&input::ZERO_BYTE, location);
        Some(format!("{}; {}", render_single_line(&error, &files, lang), error.help_text(lang)?))
    }

    /// The warning P0008 as one line, if bytes were replaced.
    pub fn warning(&self, name: &str, lang: Lang) -> Option<String> {
        self.has_invalid_bytes.then(|| render_invalid_bytes_warning(name, &self.text, lang))
    }
}

/// See [`DecodedFile::unreadable_line`].
pub fn unreadable_line(text: &str, has_invalid_bytes: bool) -> Option<usize> {
    let replaced = has_invalid_bytes.then(|| text.find(char::REPLACEMENT_CHARACTER)).flatten();
    let at = replaced.into_iter().chain(text.find('\0')).min()?;
    Some(text[..at].matches('\n').count() + 1)
}

/// The warning P0008 for a file that had invalid bytes, at its first replacement character.
pub fn invalid_bytes_warning(id: FileId, file: &SourceFile) -> Diagnostic {
    let at = file.text.find(char::REPLACEMENT_CHARACTER).unwrap_or(0);
    let location = SourceLocation { file: id, span: Span::new(at, at) };
    Diagnostic::warning(&input::INVALID_BYTES, location).arg("file", file.name.as_str())
}

/// Renders [`invalid_bytes_warning`] as one line that begins with the file's name.
pub fn render_invalid_bytes_warning(name: &str, text: &str, lang: Lang) -> String {
    let mut files = SourceFiles::new();
    let id = files.add(name, text);
    let Some(file) = files.get(id) else { return String::new() };
    format!("{name}:{}", render_single_line(&invalid_bytes_warning(id, file), &files, lang))
}

#[cfg(test)]
mod tests {
    use super::*;

    const TEXT: &str = "kind: x\nname: “Iğdır’da İŞ” – 5 €\n";

    fn utf16(text: &str, unit: fn(u16) -> [u8; 2]) -> Vec<u8> {
        text.encode_utf16().flat_map(unit).collect()
    }

    #[test]
    fn utf8_and_marked_utf16_give_the_same_text() {
        let marked = format!("\u{feff}{TEXT}");
        for bytes in [
            TEXT.into(),
            marked.clone().into(),
            format!("\u{feff}{marked}").into(),
            TEXT.replace('\n', "\r").into(),
            utf16(&marked, u16::to_le_bytes),
            utf16(&marked, u16::to_be_bytes),
        ] {
            let decoded = decode(bytes);
            assert_eq!((decoded.text.as_str(), decoded.unreadable_line()), (TEXT, None));
        }
    }

    #[test]
    fn other_encodings_are_not_guessed() {
        let code_page = decode(b"a\nAy\xfee\n".to_vec());
        assert_eq!(code_page.text, "a\nAy\u{fffd}e\n");
        assert_eq!(code_page.unreadable_line(), Some(2));
        let warning = code_page.warning("a.yaml", Lang::En).expect("a warning");
        assert!(warning.starts_with("a.yaml:2:3: ") && warning.ends_with("(P0008)"), "{warning}");

        let utf32 = "\u{feff}a\n".chars().flat_map(|ch| u32::from(ch).to_le_bytes()).collect();
        for bytes in [utf16("a\n", u16::to_le_bytes), utf32] {
            assert_eq!(decode(bytes).unreadable_line(), Some(1));
        }
    }

    #[test]
    fn a_zero_byte_is_reported_with_its_place_and_advice() {
        let error = decode("a\nbc\0".into()).zero_byte_error(Lang::En).expect("an error");
        assert!(
            error.starts_with("2:3: there is a zero byte") && error.ends_with("as UTF-8"),
            "{error}"
        );
        assert_eq!(decode("a".into()).zero_byte_error(Lang::En), None);
    }

    #[test]
    fn a_written_replacement_character_is_valid() {
        let decoded = decode("a\u{fffd}".into());
        assert_eq!((decoded.unreadable_line(), decoded.warning("a", Lang::En)), (None, None));
    }
}
