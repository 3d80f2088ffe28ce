//! Reads a user's file or pipe as text, in any accepted encoding and within the limit of size.

use std::fmt;
use std::fs::File;
use std::io::{Error, ErrorKind, Read, Result};
use std::path::Path;

use crate::scenario::limits::{FILE_BYTES, OBJECT_BYTES, mebibytes};
use crate::scenario::text_encoding::{Decoded, decode};
use crate::texts::diagnostics::input::Input;
use crate::texts::{Key as _, Lang};

/// The limit that ended a reading, inside an [`Error`].
#[derive(Debug)]
struct TooLarge(Input, usize);

impl TooLarge {
    fn text(&self, lang: Lang) -> String {
        self.0.fill(lang, &[("most", mebibytes(self.1))])
    }
}

impl fmt::Display for TooLarge {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.text(Lang::En))
    }
}

impl std::error::Error for TooLarge {}

fn too_large(words: Input, most: usize) -> Error {
    Error::new(ErrorKind::FileTooLarge, TooLarge(words, most))
}

/// The limit that `why` is about, as words.
pub(super) fn limit(why: &Error, lang: Lang) -> Option<String> {
    Some(why.get_ref()?.downcast_ref::<TooLarge>()?.text(lang))
}

/// The text of a file; in place of [`std::fs::read_to_string`].
///
/// Errors: the system's reason, or a limit.
pub(super) fn read(path: impl AsRef<Path>) -> Result<String> {
    decoded(path).map(|decoded| decoded.text)
}

/// The text of a file with its encoding.
///
/// Errors: the system's reason, or a limit.
pub(super) fn decoded(path: impl AsRef<Path>) -> Result<Decoded> {
    let file = File::open(path)?;
    let metadata = file.metadata()?;
    if !metadata.is_file() {
        return stream(file);
    }
    let size = usize::try_from(metadata.len()).ok().filter(|size| *size <= FILE_BYTES);
    let size = size.ok_or_else(|| too_large(Input::FileTooLarge, FILE_BYTES))?;
    let mut bytes = Vec::new();
    bytes.try_reserve_exact(size)?;
    file.take(FILE_BYTES as u64).read_to_end(&mut bytes)?;
    Ok(decode(bytes))
}

/// The text of the standard input with its encoding.
///
/// Errors: the system's reason, or a limit.
pub(super) fn stdin() -> Result<Decoded> {
    stream(std::io::stdin().lock())
}

/// A pipe or a device has no size, and may have no end: it is looked at piece by piece.
fn stream(mut from: impl Read) -> Result<Decoded> {
    let mut bytes = Vec::new();
    loop {
        let start = bytes.len();
        let count = from.by_ref().take(OBJECT_BYTES as u64).read_to_end(&mut bytes)?;
        if bytes.len() > FILE_BYTES {
            return Err(too_large(Input::FileTooLarge, FILE_BYTES));
        }
        if count < OBJECT_BYTES {
            return Ok(decode(bytes));
        }
        if !b"\n ,".iter().any(|separator| bytes[start..].contains(separator)) {
            return Err(too_large(Input::EndlessValue, OBJECT_BYTES));
        }
    }
}
