//! Reads a user's file or pipe as text, up to a size limit.

#![expect(clippy::disallowed_types, reason = "standard input is one stream for all threads")]

use std::collections::VecDeque;
use std::fmt;
use std::fs::File;
use std::io::{BufRead as _, Error, ErrorKind, IsTerminal as _, Read, Result, stdin};
use std::path::Path;
use std::sync::Mutex;

use crate::prompt_shell::MAX_LINE_BYTES;
use crate::scenario::limits::{FILE_BYTES, OBJECT_BYTES, format_mebibytes};
use crate::scenario::text_encoding::{DecodedFile, decode};
use crate::ui_texts::diagnostics::input::InputLimitMessage;
use crate::ui_texts::{Key as _, Lang};

/// Why an input is refused. It is wrapped in an [`Error`].
#[derive(Clone, Copy, Debug)]
enum Refusal {
    /// The message and the limit in bytes.
    SizeLimit(InputLimitMessage, usize),
    NotUtf8 {
        line: usize,
    },
}

impl Refusal {
    fn text(self, lang: Lang) -> String {
        match self {
            Refusal::SizeLimit(message, max) => {
                message.fill(lang, &[("most", format_mebibytes(max))])
            }
            Refusal::NotUtf8 { line } => {
                InputLimitMessage::NotUtf8.fill(lang, &[("line", line.to_string())])
            }
        }
    }
}

impl fmt::Display for Refusal {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.text(Lang::En))
    }
}

impl std::error::Error for Refusal {}

fn size_limit_error(message: InputLimitMessage, max: usize) -> Error {
    Error::new(ErrorKind::FileTooLarge, Refusal::SizeLimit(message, max))
}

/// Returns the text of a file in which no letter may be lost.
///
/// Errors: the file has an invalid byte or a NUL.
pub(super) fn require_text(decoded: DecodedFile) -> Result<String> {
    match decoded.unreadable_line() {
        Some(line) => Err(Error::new(ErrorKind::InvalidData, Refusal::NotUtf8 { line })),
        None => Ok(decoded.text),
    }
}

/// Returns the localized message if `error` comes from this module.
pub(super) fn refusal_message(error: &Error, lang: Lang) -> Option<String> {
    Some(error.get_ref()?.downcast_ref::<Refusal>()?.text(lang))
}

/// Reads a file as text, replacing invalid bytes. Use this instead of [`std::fs::read_to_string`].
///
/// Errors: any I/O error, or an exceeded size limit.
pub(super) fn read(path: impl AsRef<Path>) -> Result<String> {
    read_decoded(path).map(|decoded| decoded.text)
}

/// Like [`read`], but an invalid byte or a NUL is an error.
pub(super) fn read_strictly(path: impl AsRef<Path>) -> Result<String> {
    read_decoded(path).and_then(require_text)
}

/// Like [`read`], but also tells whether bytes were replaced.
pub(super) fn read_decoded(path: impl AsRef<Path>) -> Result<DecodedFile> {
    read_bytes_up_to(path, FILE_BYTES).map(decode)
}

/// Reads a file without decoding it.
///
/// Errors: any I/O error, or more than `max` bytes.
pub(super) fn read_bytes_up_to(path: impl AsRef<Path>, max: usize) -> Result<Vec<u8>> {
    let path = path.as_ref();
    // Check for a directory explicitly, because Windows reports opening a directory as "access denied".
    let file = File::open(path).map_err(|error| {
        if path.is_dir() { Error::from(ErrorKind::IsADirectory) } else { error }
    })?;
    let metadata = file.metadata()?;
    if !metadata.is_file() {
        return read_stream(file, max);
    }
    let size = usize::try_from(metadata.len()).ok().filter(|size| *size <= max);
    let size = size.ok_or_else(|| size_limit_error(InputLimitMessage::FileTooLarge, max))?;
    let mut bytes = Vec::new();
    bytes.try_reserve_exact(size)?;
    file.take(max as u64).read_to_end(&mut bytes)?;
    Ok(bytes)
}

/// Reads the standard input without decoding it.
///
/// Errors: any I/O error, or an exceeded size limit.
pub(super) fn read_stdin_bytes() -> Result<Vec<u8>> {
    read_stream(stdin().lock(), FILE_BYTES)
}

/// Like [`read_decoded`], for the standard input.
pub(super) fn read_stdin() -> Result<DecodedFile> {
    read_stdin_bytes().map(decode)
}

/// Reads the whole standard input for a command of the prompt. [`stdin_warning`] tells of invalid bytes.
pub(crate) fn read_piped_text() -> Option<String> {
    let decoded = read_stdin().ok()?;
    if decoded.has_invalid_bytes {
        STDIN.lock().ok()?.replaced = Some(decoded.clone());
    }
    Some(decoded.text)
}

/// What is known about the standard input. The threads that read it have no screen to report to.
struct StdinState {
    /// The lines that are decoded, but not yet returned.
    lines: VecDeque<String>,
    returned_lines: usize,
    /// The line that ended a script, because it is not text.
    refused_line: Option<usize>,
    /// The input of [`read_piped_text`], if it had invalid bytes.
    replaced: Option<DecodedFile>,
}

static STDIN: Mutex<StdinState> = Mutex::new(StdinState {
    lines: VecDeque::new(),
    returned_lines: 0,
    refused_line: None,
    replaced: None,
});

/// The message that a script on the standard input was refused.
pub(crate) fn stdin_refusal(lang: Lang) -> Option<String> {
    let line = STDIN.lock().ok()?.refused_line?;
    Some(format!("stdin: {}", Refusal::NotUtf8 { line }.text(lang)))
}

/// The warning P0008 for the input of [`read_piped_text`].
pub(crate) fn stdin_warning(lang: Lang) -> Option<String> {
    STDIN.lock().ok()?.replaced.as_ref()?.warning("stdin", lang)
}

/// Reads the next line of standard input, including its line ending. An overlong line is cut off at
/// `MAX_LINE_BYTES`, which is long enough for the shell to reject it.
///
/// A script that is not text ends the input, and [`stdin_refusal`] says why. In a terminal, reading goes on.
pub(crate) fn read_line() -> Option<String> {
    next_line(!stdin().is_terminal())
}

/// Like [`read_line`], but replaces invalid bytes and reads on.
pub(crate) fn read_line_lossy() -> Option<String> {
    next_line(false)
}

fn next_line(is_script: bool) -> Option<String> {
    // The state is not locked during a read, which may block until the program ends.
    let mut input = stdin().lock();
    let returned_lines = {
        let mut state = STDIN.lock().ok()?;
        if state.refused_line.is_some() {
            return None;
        } else if let Some(line) = state.lines.pop_front() {
            state.returned_lines += 1;
            return Some(line);
        }
        state.returned_lines
    };

    let mut refused_line = None;
    // A script that has arrived whole is refused before any of it runs.
    if is_script && returned_lines == 0 {
        refused_line = unreadable_whole_line(input.fill_buf().ok()?);
    }
    let mut bytes = Vec::new();
    (&mut input).take(MAX_LINE_BYTES as u64).read_until(b'\n', &mut bytes).ok()?;
    let mut decoded = decode(bytes.clone());
    if decoded.is_utf16 {
        // A newline byte may be part of another character, so the rest of the input is decoded at once.
        decoded = decode(read_stream(bytes.as_slice().chain(input), FILE_BYTES).ok()?);
        refused_line = None;
    }

    let mut state = STDIN.lock().ok()?;
    // An overlong line may have been cut off within a character.
    if is_script && bytes.len() < MAX_LINE_BYTES {
        refused_line = refused_line.or(decoded.unreadable_line());
    }
    if let Some(line) = refused_line {
        state.refused_line = Some(returned_lines + line);
        return None;
    }
    state.lines.extend(decoded.text.split_inclusive('\n').map(str::to_owned));
    state.returned_lines += 1;
    state.lines.pop_front()
}

/// The first line that is not text. What follows the last line ending is ignored, because it may be incomplete.
fn unreadable_whole_line(bytes: &[u8]) -> Option<usize> {
    let end = bytes.iter().rposition(|byte| *byte == b'\n')?;
    decode(bytes[..=end].to_vec()).unreadable_line()
}

/// Reads in chunks, because a pipe or device has no size and may never end.
fn read_stream(mut reader: impl Read, max: usize) -> Result<Vec<u8>> {
    let mut bytes = Vec::new();
    loop {
        let start = bytes.len();
        let count = reader.by_ref().take(OBJECT_BYTES as u64).read_to_end(&mut bytes)?;
        if bytes.len() > max {
            return Err(size_limit_error(InputLimitMessage::FileTooLarge, max));
        }
        if count < OBJECT_BYTES {
            return Ok(bytes);
        }
        if !b"\n ,".iter().any(|separator| bytes[start..].contains(separator)) {
            return Err(size_limit_error(InputLimitMessage::ValueTooLong, OBJECT_BYTES));
        }
    }
}
