//! Stored files of a later format version, which are neither read nor written.

use std::fmt;
use std::io::Error;

use crate::course::learner_progress;
use crate::scenario::format_version::LaterVersion;
use crate::scenario::schema::LANGUAGE_VERSION;
use crate::texts::version_compatibility::Compatibility;
use crate::texts::{Key as _, Lang};

use crate::cli::output::file_error;
use crate::cli::output::file_error::Trouble;

/// Why a file is refused. It travels as an I/O error, so that it stops whatever would open the file.
#[derive(Debug)]
struct Refused(LaterVersion);

impl Refused {
    fn text(&self, lang: Lang) -> String {
        let args = [("found", self.0.found.to_string()), ("known", self.0.known.to_string())];
        Compatibility::LaterFormat.fill(lang, &args)
    }
}

impl fmt::Display for Refused {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.text(Lang::En))
    }
}

impl std::error::Error for Refused {}

/// The reason in the reader's language, if the error is such a refusal.
pub(in crate::cli) fn reason(why: &Error, lang: Lang) -> Option<String> {
    Some(why.get_ref()?.downcast_ref::<Refused>()?.text(lang))
}

/// Errors: the file `name` with these bytes is a progress of a later version.
pub(in crate::cli) fn refuse_progress(name: &str, bytes: &[u8]) -> Result<(), Trouble> {
    refuse(name, bytes, learner_progress::VERSION)
}

/// Errors: it is a session of a later version.
pub(in crate::cli) fn refuse_session(name: &str, bytes: &[u8]) -> Result<(), Trouble> {
    refuse(name, bytes, LANGUAGE_VERSION.into())
}

fn refuse(name: &str, bytes: &[u8], known: i128) -> Result<(), Trouble> {
    let later = LaterVersion::of_text(&String::from_utf8_lossy(bytes), known);
    later.map_or(Ok(()), |later| Err(file_error::unreadable(name, Error::other(Refused(later)))))
}
