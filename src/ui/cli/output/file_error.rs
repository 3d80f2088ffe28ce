//! An I/O error with the name of its file.

use crate::ui_texts::cli::CliMessage;
use crate::ui_texts::{Key as _, Lang};

use crate::cli::exit_codes::CliExit;
use crate::cli::output::console::CliScreen;
use crate::cli::output::io_error_messages::describe_io_error;

/// A failure to read or write a file.
#[derive(Debug)]
pub(crate) struct FileAccessError {
    name: String,
    /// The message for the failed operation: reading or writing.
    message: CliMessage,
    error: std::io::Error,
}

impl FileAccessError {
    pub(crate) fn text(&self, lang: Lang) -> String {
        let args = [("file", self.name.clone()), ("reason", describe_io_error(&self.error, lang))];
        self.message.fill(lang, &args)
    }

    pub(crate) fn into_io_error(self) -> std::io::Error {
        self.error
    }

    /// Prints the error to stderr and returns the exit code.
    pub(crate) fn report(&self, screen: &mut CliScreen) -> CliExit {
        let text = self.text(screen.lang);
        screen.error(&format!("{}: {text}", CliMessage::Error.text(screen.lang)));
        CliExit::Io
    }
}

pub(crate) fn write_error_mapper(name: &str) -> impl Fn(std::io::Error) -> FileAccessError {
    move |error| FileAccessError {
        name: name.to_owned(),
        message: CliMessage::FileUnwritable,
        error,
    }
}

pub(crate) fn wrap_read_error(name: &str, error: std::io::Error) -> FileAccessError {
    FileAccessError { name: name.to_owned(), message: CliMessage::FileUnreadable, error }
}
