//! Represents results that are unknown because they are not simulated, so that a script can continue.
//!
//! Unknown text is represented by a marker character, which passes through variables, pipes and arguments
//! like any other character. An uncertain exit status has a flag above its low byte. A session that assumes
//! results continues with both, but stops before it branches on the output of a program that is not
//! simulated.

use crate::command::{Context, Stop};
use crate::host::{Event, NotSimulated};

/// The marker for the unknown output of a program. The markers are Unicode noncharacters, so they do not
/// occur in ordinary text.
pub(crate) const OUTPUT: char = '\u{fdd0}';
/// The marker for the unknown value of a variable that is set.
pub(crate) const VALUE: char = '\u{fdd1}';
/// The marker for a variable that the manifest does not set but the image might.
pub(crate) const IMAGE_VALUE: char = '\u{fdd2}';
pub(crate) const MARKERS: [char; 3] = [OUTPUT, VALUE, IMAGE_VALUE];

/// The marker with which the owner of a process table represents an unknown word or text.
pub const UNKNOWN_WORD: &str = "\u{fdd1}";

/// Flags an exit status that depends on unknown output.
pub(crate) const STATUS_UNKNOWN: i32 = 1 << 8;
/// Flags the exit status of a program that is assumed to succeed.
pub(crate) const STATUS_ASSUMED: i32 = 1 << 9;
/// Flags a guessed exit status of a check that could equally well have succeeded or failed.
pub(crate) const STATUS_GUESSED: i32 = 1 << 10;
pub(crate) const STATUS_FLAGS: i32 = STATUS_UNKNOWN | STATUS_ASSUMED | STATUS_GUESSED;

/// A session reports at most this many different guesses.
const MAX_GUESSES: usize = 64;
const MAX_SUBJECT_CHARS: usize = 120;

/// What is assumed about the subject of a [`Guess`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum GuessKind {
    /// The file exists, with the content that the script needs.
    File,
    /// The request succeeds.
    Response,
    /// The program exits with 0.
    Exit,
    /// The program's output, or the variable's value, is assumed to be the one that the script expects.
    Output,
    /// The program keeps running.
    Server,
    /// The image does not set the variable.
    Variable,
    /// The image's shell supports the option or the syntax.
    ShellOption,
    /// The image contains the program.
    Program,
    /// The server accepts the configuration in this path.
    Configuration,
    /// The option's value is the address on which the program listens.
    BindAddress,
    /// The loop takes as long as in the simulation, which is slower than a real shell.
    Duration,
    /// The program takes as long as in the simulation, where it was stopped before its end.
    RunTime,
}

impl GuessKind {
    /// Whether this is only an assumption about the image's contents, rather than about a command's result.
    pub const fn is_about_image(self) -> bool {
        matches!(self, Self::ShellOption | Self::Program)
    }
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Guess {
    pub kind: GuessKind,
    pub subject: String,
}

impl Guess {
    pub fn new(kind: GuessKind, subject: &str) -> Guess {
        let printable = |ch: char| if ch.is_control() { ' ' } else { ch };
        let subject = subject.replace(MARKERS, "…");
        Guess { kind, subject: subject.chars().take(MAX_SUBJECT_CHARS).map(printable).collect() }
    }
}

/// Whether the text contains a marker for an unknown value.
pub fn is_unknown(text: &str) -> bool {
    text.contains(MARKERS)
}

pub(crate) fn has_marker(bytes: &[u8]) -> bool {
    bytes.contains(&0xb7) && bytes.windows(3).any(|part| matches!(part, [0xef, 0xb7, 0x90..=0x92]))
}

/// Replaces each marker with an ellipsis, which has the same length in UTF-8.
pub(crate) fn to_printable(bytes: &[u8]) -> Vec<u8> {
    let mut printable = bytes.to_vec();
    for start in 0..bytes.len().saturating_sub(2) {
        if has_marker(&bytes[start..start + 3]) {
            printable[start..start + 3].copy_from_slice("…".as_bytes());
        }
    }
    printable
}

impl Context<'_> {
    /// Whether this session continues with an assumption when a result is unknown.
    pub(crate) fn assumes(&self) -> bool {
        self.table.sessions.get(&self.current().session).is_some_and(|session| session.assumes)
    }

    /// Records an assumption that affects the next exit status.
    pub(crate) fn guess(&mut self, kind: GuessKind, subject: &str) {
        self.report_guess(kind, subject);
        let session = self.current().session;
        self.table.sessions.entry(session).or_default().last_guess =
            Some(Guess::new(kind, subject));
    }

    pub(crate) fn report_guess(&mut self, kind: GuessKind, subject: &str) {
        let (guess, session) = (Guess::new(kind, subject), self.current().session);
        let state = self.table.sessions.entry(session).or_default();
        if state.guesses.len() < MAX_GUESSES && state.guesses.insert((guess.clone(), false)) {
            self.table.events.push(Event::Assumed { session, guess, is_decisive: false });
        }
    }

    /// Handles a command that hit a simulator limit. In a container's script, the command is reported as not
    /// simulated, so that the limit cannot fail a run. In a user's session, it fails with an ordinary error.
    pub(crate) fn resolve_limit(&self, stop: Stop) -> Stop {
        match stop {
            Stop::Limit(_, message) if self.assumes() => {
                self.unsupported(format!("at a limit of the simulator: {message}"))
            }
            Stop::Limit(code, message) => Stop::Failed(code, message),
            Stop::Failed(..) | Stop::NotSimulated(_) => stop,
        }
    }

    /// Reports that the script's control flow depends on the latest guess, so that a later failure is treated
    /// as inconclusive.
    pub(crate) fn rely_on_last_guess(&mut self) {
        let session = self.current().session;
        let state = self.table.sessions.entry(session).or_default();
        if let Some(guess) = state.last_guess.clone()
            && state.guesses.len() < 2 * MAX_GUESSES
            && state.guesses.insert((guess.clone(), true))
        {
            self.table.events.push(Event::Assumed { session, guess, is_decisive: true });
        }
    }

    /// Reports that a feature was skipped because it is not simulated. After that, both a success and a
    /// failure of the script are inconclusive.
    pub(crate) fn skip_feature(&mut self, what: NotSimulated) {
        let session = self.current().session;
        let skipped = &mut self.table.sessions.entry(session).or_default().skipped;
        if skipped.len() < MAX_GUESSES && !skipped.contains(&what) {
            skipped.push(what.clone());
            self.table.events.push(Event::Skipped { session, what });
        }
    }

    /// The error to report when a script branches on unknown text.
    pub(crate) fn unknown_output(&self) -> NotSimulated {
        let session = self.table.sessions.get(&self.current().session);
        let source = session.map(|session| session.unknown_source.clone()).unwrap_or_default();
        NotSimulated::Output(source)
    }

    /// Records the program or variable that produced unknown text, so that the error message can name it if
    /// the script branches on that text.
    pub(crate) fn set_unknown_source(&mut self, source: &str) {
        let session = self.current().session;
        self.table.sessions.entry(session).or_default().unknown_source =
            Guess::new(GuessKind::Exit, source).subject;
    }

    /// Writes the marker for unknown output to a pipe or file. Writes nothing if standard output goes
    /// directly to the session.
    pub(crate) fn print_unknown(&mut self) {
        if !self.table.is_session_stream(self.current().pid, 1) {
            self.process().has_unknown_input = false;
            self.print(format!("{OUTPUT}\n"));
            (self.write_error, self.has_broken_pipe) = (None, false);
        }
    }
}
