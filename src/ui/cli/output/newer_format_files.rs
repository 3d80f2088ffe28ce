//! Rejects stored files of a newer format version, so that they are neither read nor overwritten.

use std::fmt;
use std::io::Error;

use crate::course::learner_progress;
use crate::scenario::format_version::NewerFormatVersion;
use crate::scenario::schema::LANGUAGE_VERSION;
use crate::ui_texts::version_compatibility::VersionCompatibilityMessage;
use crate::ui_texts::{Key as _, Lang};

use crate::cli::output::file_error;
use crate::cli::output::file_error::FileAccessError;

/// The error for a file with a newer format version. It is wrapped in an I/O error, so that it aborts any
/// operation that opens the file.
#[derive(Debug)]
struct NewerFormatError(NewerFormatVersion);

impl NewerFormatError {
    fn text(&self, lang: Lang) -> String {
        let args =
            [("found", self.0.declared.to_string()), ("known", self.0.supported.to_string())];
        VersionCompatibilityMessage::LaterFormat.fill(lang, &args)
    }
}

impl fmt::Display for NewerFormatError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.text(Lang::En))
    }
}

impl std::error::Error for NewerFormatError {}

/// The localized message, if `error` wraps a `NewerFormatError`.
pub(crate) fn describe_error(error: &Error, lang: Lang) -> Option<String> {
    Some(error.get_ref()?.downcast_ref::<NewerFormatError>()?.text(lang))
}

/// Returns an error if `bytes` is a progress file with a newer format version.
pub(crate) fn check_progress_version(name: &str, bytes: &[u8]) -> Result<(), FileAccessError> {
    check_version(name, bytes, learner_progress::VERSION)
}

/// Returns an error if `bytes` is a session file with a newer format version.
pub(crate) fn check_session_version(name: &str, bytes: &[u8]) -> Result<(), FileAccessError> {
    check_version(name, bytes, LANGUAGE_VERSION.into())
}

fn check_version(name: &str, bytes: &[u8], supported: i128) -> Result<(), FileAccessError> {
    let newer = NewerFormatVersion::from_text(&String::from_utf8_lossy(bytes), supported);
    newer.map_or(Ok(()), |newer| {
        Err(file_error::wrap_read_error(name, Error::other(NewerFormatError(newer))))
    })
}
