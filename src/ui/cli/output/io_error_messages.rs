//! Describes operating system errors in the user's language.
//!
//! Rare errors without a translation use the system's message.

use std::io::{Error, ErrorKind};

use crate::ui_texts::cli::IoErrorText;
use crate::ui_texts::{Key as _, Lang};

const MESSAGES: &[(ErrorKind, IoErrorText)] = &[
    (ErrorKind::NotFound, IoErrorText::NotFound),
    (ErrorKind::PermissionDenied, IoErrorText::Denied),
    (ErrorKind::AlreadyExists, IoErrorText::There),
    (ErrorKind::IsADirectory, IoErrorText::Folder),
    (ErrorKind::NotADirectory, IoErrorText::NoFolder),
    (ErrorKind::StorageFull, IoErrorText::Full),
    (ErrorKind::QuotaExceeded, IoErrorText::Full),
    (ErrorKind::ReadOnlyFilesystem, IoErrorText::ReadOnly),
    (ErrorKind::FileTooLarge, IoErrorText::TooLarge),
    (ErrorKind::InvalidFilename, IoErrorText::BadName),
    (ErrorKind::InvalidInput, IoErrorText::BadName),
    (ErrorKind::InvalidData, IoErrorText::NotUtf8),
    (ErrorKind::BrokenPipe, IoErrorText::Closed),
    (ErrorKind::UnexpectedEof, IoErrorText::Closed),
    (ErrorKind::Interrupted, IoErrorText::Interrupted),
    (ErrorKind::TimedOut, IoErrorText::Late),
];

pub(crate) fn describe_io_error(error: &Error, lang: Lang) -> String {
    if let Some(text) = crate::cli::output::newer_format_files::describe_error(error, lang) {
        return text;
    }
    if let Some(refusal) = crate::cli::read_text_file::refusal_message(error, lang) {
        return refusal;
    }
    let entry = MESSAGES.iter().find(|(kind, _)| *kind == error.kind());
    entry.map_or_else(|| error.to_string(), |(_, message)| message.text(lang).to_owned())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn io_errors_are_localized() {
        let missing = std::fs::read("/no/such/file").expect_err("it is not there");
        assert_eq!(describe_io_error(&missing, Lang::Tr), "böyle bir dosya ya da klasör yok");
        assert_eq!(describe_io_error(&missing, Lang::En), "there is no such file or folder");
        assert_eq!(describe_io_error(&Error::other("tuhaf"), Lang::Tr), "tuhaf");
    }
}
