//! Reads a user's file or pipe as text, in any supported encoding and up to a size limit.

#![expect(clippy::disallowed_types, reason = "standard input is one stream for all threads")]

use std::collections::VecDeque;
use std::fmt;
use std::fs::File;
use std::io::{BufRead as _, Error, ErrorKind, Read, Result};
use std::path::Path;
use std::sync::Mutex;

use crate::prompt_shell::MAX_LINE_BYTES;
use crate::scenario::limits::{FILE_BYTES, OBJECT_BYTES, format_mebibytes};
use crate::scenario::text_encoding::{DecodedFile, decode};
use crate::ui_texts::diagnostics::input::InputLimitMessage;
use crate::ui_texts::{Key as _, Lang};

/// Indicates that the input exceeded a size limit. It is wrapped in an [`Error`].
#[derive(Debug)]
struct SizeLimitError(InputLimitMessage, usize);

impl SizeLimitError {
    fn text(&self, lang: Lang) -> String {
        self.0.fill(lang, &[("most", format_mebibytes(self.1))])
    }
}

impl fmt::Display for SizeLimitError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.text(Lang::En))
    }
}

impl std::error::Error for SizeLimitError {}

fn size_limit_error(message: InputLimitMessage, max: usize) -> Error {
    Error::new(ErrorKind::FileTooLarge, SizeLimitError(message, max))
}

/// Returns the localized message if `error` was caused by exceeding a size limit.
pub(super) fn size_limit_message(error: &Error, lang: Lang) -> Option<String> {
    Some(error.get_ref()?.downcast_ref::<SizeLimitError>()?.text(lang))
}

/// Reads a file as text. Use this instead of [`std::fs::read_to_string`].
///
/// Errors: any I/O error, or an exceeded size limit.
pub(super) fn read(path: impl AsRef<Path>) -> Result<String> {
    read_decoded(path).map(|decoded| decoded.text)
}

/// The text of a file with its encoding.
///
/// Errors: any I/O error, or an exceeded size limit.
pub(super) fn read_decoded(path: impl AsRef<Path>) -> Result<DecodedFile> {
    let path = path.as_ref();
    // Check for a directory explicitly, because Windows reports opening a directory as "access denied".
    let file = File::open(path).map_err(|error| {
        if path.is_dir() { Error::from(ErrorKind::IsADirectory) } else { error }
    })?;
    let metadata = file.metadata()?;
    if !metadata.is_file() {
        return read_stream(file);
    }
    let size = usize::try_from(metadata.len()).ok().filter(|size| *size <= FILE_BYTES);
    let size = size.ok_or_else(|| size_limit_error(InputLimitMessage::FileTooLarge, FILE_BYTES))?;
    let mut bytes = Vec::new();
    bytes.try_reserve_exact(size)?;
    file.take(FILE_BYTES as u64).read_to_end(&mut bytes)?;
    Ok(decode(bytes))
}

/// The text of the standard input with its encoding.
///
/// Errors: any I/O error, or an exceeded size limit.
pub(super) fn read_stdin() -> Result<DecodedFile> {
    read_stream(std::io::stdin().lock())
}

/// Reads the next line of standard input, including its line ending, in any supported encoding. An overlong
/// line is cut off at `MAX_LINE_BYTES`, which is long enough for the shell to reject it.
pub(crate) fn read_line() -> Option<String> {
    static DECODED_LINES: Mutex<VecDeque<String>> = Mutex::new(VecDeque::new());
    let mut lines = DECODED_LINES.lock().ok()?;
    if lines.is_empty() {
        let (mut input, mut bytes) = (std::io::stdin().lock(), Vec::new());
        (&mut input).take(MAX_LINE_BYTES as u64).read_until(b'\n', &mut bytes).ok()?;
        // In UTF-16 a newline byte may be part of another character, so the rest of the input is decoded at
        // once.
        let is_utf16 = matches!(
            bytes.as_slice(),
            [0xff, 0xfe, ..] | [0xfe, 0xff, ..] | [1..=0x7f, 0, ..] | [0, 1..=0x7f, ..]
        );
        let decoded =
            if is_utf16 { read_stream(bytes.as_slice().chain(input)).ok()? } else { decode(bytes) };
        lines.extend(decoded.text.split_inclusive('\n').map(str::to_owned));
    }
    lines.pop_front()
}

/// Reads in chunks, because a pipe or device has no size and may never end.
fn read_stream(mut reader: impl Read) -> Result<DecodedFile> {
    let mut bytes = Vec::new();
    loop {
        let start = bytes.len();
        let count = reader.by_ref().take(OBJECT_BYTES as u64).read_to_end(&mut bytes)?;
        if bytes.len() > FILE_BYTES {
            return Err(size_limit_error(InputLimitMessage::FileTooLarge, FILE_BYTES));
        }
        if count < OBJECT_BYTES {
            return Ok(decode(bytes));
        }
        if !b"\n ,".iter().any(|separator| bytes[start..].contains(separator)) {
            return Err(size_limit_error(InputLimitMessage::ValueTooLong, OBJECT_BYTES));
        }
    }
}
