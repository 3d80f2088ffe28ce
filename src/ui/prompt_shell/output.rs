//! The output of the workstation, and its conversion to text.

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Output {
    Stdout(Vec<u8>),
    Stderr(Vec<u8>),
    /// A message from Prova itself. It is not affected by shell redirections.
    Note(String),
    /// Erase the screen.
    Clear,
    /// Erase the output of the running command.
    Redraw,
}

impl Output {
    /// The text that a transcript shows.
    pub fn text(&self) -> String {
        match self {
            Output::Stdout(bytes) | Output::Stderr(bytes) => screen_text(bytes),
            Output::Note(note) => format!("{note}\n"),
            Output::Clear | Output::Redraw => String::new(),
        }
    }
}

/// Converts output to text. Removes the carriage returns of CRLF line endings, as in HTTP headers, and the
/// escape sequence that `clear` prints in a pod.
pub fn screen_text(bytes: &[u8]) -> String {
    String::from_utf8_lossy(bytes).replace("\r\n", "\n").replace("\x1b[H\x1b[J", "")
}
