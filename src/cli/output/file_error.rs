//! An I/O error with the name of its file.

use crate::texts::cli::Talk;
use crate::texts::{Key as _, Lang};

use crate::cli::exit_codes::Exit;
use crate::cli::output::console::Screen;
use crate::cli::output::io_error_messages::reason;

/// A file that cannot be read or written, and why.
#[derive(Debug)]
pub(in crate::cli) struct Trouble {
    name: String,
    /// What was tried: to read, or to write.
    tried: Talk,
    why: std::io::Error,
}

impl Trouble {
    /// As a sentence.
    pub(in crate::cli) fn text(&self, lang: Lang) -> String {
        let args = [("file", self.name.clone()), ("reason", reason(&self.why, lang))];
        self.tried.fill(lang, &args)
    }

    /// The reason without the file.
    pub(in crate::cli) fn cause(self) -> std::io::Error {
        self.why
    }

    /// Says it where errors are said.
    pub(in crate::cli) fn told(&self, screen: &mut Screen) -> Exit {
        let text = self.text(screen.lang);
        screen.complain(&format!("{}: {text}", Talk::Error.text(screen.lang)));
        Exit::Files
    }
}

pub(in crate::cli) fn trouble(name: &str) -> impl Fn(std::io::Error) -> Trouble {
    move |why| Trouble { name: name.to_owned(), tried: Talk::FileUnwritable, why }
}

/// A file that cannot be read.
pub(in crate::cli) fn unreadable(name: &str, why: std::io::Error) -> Trouble {
    Trouble { name: name.to_owned(), tried: Talk::FileUnreadable, why }
}
