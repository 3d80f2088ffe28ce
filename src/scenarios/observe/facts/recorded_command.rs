//! The text of a command's note, which for an API request can also hold the typed command.

use crate::api::Str;
use crate::kernel::Span;

const SEPARATOR: &str = "  # ";

/// The two parts of a command's note. Verdicts read `sent`, so that the typed text never decides one.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct RecordedCommand<'t> {
    /// The command line, or the method and path of an API request.
    pub sent: &'t str,
    /// The typed command that sent the API request.
    pub typed: Option<&'t str>,
}

impl<'t> RecordedCommand<'t> {
    /// Splits the text of a note.
    pub fn parse(text: &'t str) -> Self {
        let is_request = text.split(' ').nth(1).is_some_and(|path| path.starts_with('/'));
        match text.split_once(SEPARATOR) {
            Some((sent, typed)) if is_request => RecordedCommand { sent, typed: Some(typed) },
            Some(_) | None => RecordedCommand { sent: text, typed: None },
        }
    }

    /// Joins the parts into the text of a note.
    pub fn to_text(self) -> Str {
        match self.typed {
            Some(typed) => format!("{}{SEPARATOR}{typed}", self.sent).into(),
            None => self.sent.into(),
        }
    }

    /// The text that the user knows the command by.
    pub fn shown(self) -> &'t str {
        self.typed.unwrap_or(self.sent)
    }

    /// Whether this request belongs to the same command as one with the same typed text that was sent `gap`
    /// earlier. `kubectl drain` retries an eviction every 5 s; other commands send their requests at once.
    pub fn continues_after(self, gap: Span) -> bool {
        gap <= Span::secs(if self.is_eviction() { 10 } else { 1 })
    }

    /// Whether the request is an eviction, which kubectl retries if it is refused.
    pub fn is_eviction(self) -> bool {
        self.sent.starts_with("POST /") && self.sent.ends_with("/eviction")
    }
}
