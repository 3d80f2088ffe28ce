//! stdout and stderr: colour, width, closed pipes, failed writes.
//!
//! A reader that goes away (`prova | head`) is no error: what follows is not written, and the exit
//! code stays the command's own. Any other failed write is reported by [`Screen::finish`].
//!
//! Invariant: all text passes through [`printable`]; the only escape sequences that reach a
//! terminal are our own colours.

#![expect(clippy::disallowed_types, reason = "users' text must not guess the marker of a colour")]

use std::collections::hash_map::RandomState;
use std::hash::BuildHasher as _;
use std::io::{BufWriter, ErrorKind, IsTerminal, Stdout, Write as _};
use std::sync::LazyLock;

use terminal_size::{Height, Width, terminal_size_of};
use unicode_width::UnicodeWidthStr as _;

use crate::texts::Key as _;
use crate::texts::Lang;
use crate::texts::cli::Talk;
use crate::texts::escaping::printable;
use crate::texts::output_files::Output;
use crate::texts::verdict::Verdict;

use crate::cli::exit_codes::Exit;
use crate::cli::output::io_error_messages::reason;
use crate::cli::output::progress::Line;

/// What stands for `ESC [` in painted text until it is written. Painted pieces are joined with
/// users' text into plain strings, and only this marker tells our sequences from theirs.
static MARKER: LazyLock<String> =
    LazyLock::new(|| format!("\u{1b}{:016x}", RandomState::new().hash_one(())));

/// When to use colour.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(in crate::cli) enum Colour {
    /// On a terminal, unless `NO_COLOR` is set.
    #[default]
    Auto,
    /// Always.
    Always,
    /// Never.
    Never,
}

/// How things shall look.
#[derive(Clone, Copy, Debug, Default)]
pub(in crate::cli) struct OutputOptions {
    /// When to use colour.
    pub(in crate::cli) colour: Colour,
    /// Words instead of signs.
    pub(in crate::cli) plain: bool,
    /// Only the result.
    pub(in crate::cli) quiet: bool,
    /// Nothing is summed up.
    pub(in crate::cli) verbose: bool,
}

/// A way of painting words; colour never carries a meaning alone.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::cli) enum Paint {
    /// As it is.
    Plain,
    /// All is well.
    Good,
    /// Take care.
    Warning,
    /// Broken.
    Bad,
    /// Of less weight.
    Dim,
    /// A heading.
    Bold,
}

impl Paint {
    /// The ANSI code. Blue, orange and red differ for every kind of colour blindness.
    fn code(self) -> &'static str {
        match self {
            Paint::Plain => "",
            Paint::Good => "94",
            Paint::Warning => "33",
            Paint::Bad => "1;91",
            Paint::Dim => "2",
            Paint::Bold => "1",
        }
    }
}

/// stdout, with everything that is known about it.
#[derive(Debug)]
pub(in crate::cli) struct Screen {
    /// The language.
    pub(in crate::cli) lang: Lang,
    /// How things shall look.
    pub(in crate::cli) look: OutputOptions,
    /// The errors reported so far, for a report file that must repeat them.
    pub(in crate::cli) errors: Vec<String>,
    /// The folders of `--catalog`, which like the language hold for every verb.
    pub(in crate::cli) catalog: Vec<String>,
    /// The folder of `--course`.
    pub(in crate::cli) course: Option<String>,
    /// Whether the result is asked for as JSON.
    pub(in crate::cli) is_json: bool,
    /// The line that shows progress, which gives way to what is written.
    pub(super) progress: Line,
    out: BufWriter<Stdout>,
    colour: bool,
    width: Option<usize>,
    closed: bool,
    /// Why the results are incomplete, unless their reader went away.
    failed: Option<std::io::Error>,
    /// Whether stdout carries a recording, and everything else goes to stderr.
    left_stdout: bool,
}

impl Screen {
    /// stdout as it is now.
    pub(in crate::cli) fn new(lang: Lang, look: OutputOptions) -> Self {
        let out = std::io::stdout();
        let (colour, width) = (has_colour(look, &out), width(terminal_size_of(&out)));
        let out = BufWriter::new(out);
        Screen {
            lang,
            look,
            errors: Vec::new(),
            catalog: Vec::new(),
            course: None,
            is_json: false,
            progress: Line::default(),
            out,
            colour,
            width,
            closed: false,
            failed: None,
            left_stdout: false,
        }
    }

    /// Writes to stderr from now on.
    pub(in crate::cli) fn leave_stdout(&mut self) {
        self.flush();
        let out = std::io::stderr();
        (self.colour, self.width) = (has_colour(self.look, &out), width(terminal_size_of(&out)));
        self.left_stdout = true;
    }

    /// Flushes and gives the exit code: 6, with a sentence, if results could not be written.
    pub(in crate::cli) fn finish(mut self, exit: Exit) -> Exit {
        self.flush();
        let Some(why) = &self.failed else { return exit };
        let lang = self.lang;
        let text = Output::ResultsUnwritten.fill(lang, &[("reason", reason(why, lang))]);
        whisper(&format!("{}: {text}", Talk::Error.text(lang)));
        if exit == Exit::Bug { exit } else { Exit::Files }
    }

    /// The columns of the terminal; none for a pipe or a file.
    pub(in crate::cli) fn width(&self) -> Option<usize> {
        self.width
    }

    /// Nobody reads any more.
    pub(in crate::cli) fn closed(&self) -> bool {
        self.closed
    }

    /// Writes text, with its control characters escaped.
    pub(in crate::cli) fn write(&mut self, text: &str) {
        self.write_sequences(&rendered(text));
    }

    /// Writes as it is: for text that has colours of its own and was escaped when it was drawn.
    pub(in crate::cli) fn write_sequences(&mut self, text: &str) {
        if self.closed {
            return;
        }
        let written = self.progress.aside(|must_flush| {
            if self.left_stdout {
                return std::io::stderr().write_all(text.as_bytes());
            }
            self.out.write_all(text.as_bytes())?;
            if must_flush { self.out.flush() } else { Ok(()) }
        });
        self.note(written);
    }

    fn note(&mut self, written: std::io::Result<()>) {
        if let Err(why) = written {
            self.closed = true;
            self.failed = Some(why).filter(|why| why.kind() != ErrorKind::BrokenPipe);
        }
    }

    /// Writes a line.
    pub(in crate::cli) fn line(&mut self, text: &str) {
        self.write(&format!("{text}\n"));
    }

    /// Writes a line, folded at the terminal's width with `hang` columns before what follows.
    pub(in crate::cli) fn wrapped(&mut self, head: &str, text: &str, paint: Paint, hang: usize) {
        let room = self.width.map_or(usize::MAX, |width| width.saturating_sub(hang).max(20));
        let mut first = true;
        for part in fold(text, room) {
            let painted = self.painted(&part, paint);
            let lead = if first { head.to_owned() } else { " ".repeat(hang) };
            self.line(&format!("{lead}{painted}"));
            first = false;
        }
    }

    /// The mark of something that held or did not: a sign, or a word in plain output.
    pub(in crate::cli) fn mark(&self, held: bool) -> String {
        let (sign, word, paint) = if held {
            ("✔", Verdict::Held, Paint::Good)
        } else {
            ("✖", Verdict::NotHeld, Paint::Bad)
        };
        let text = if self.look.plain { word.text(self.lang) } else { sign };
        self.painted(text, paint)
    }

    /// What was written goes out now.
    pub(in crate::cli) fn flush(&mut self) {
        if !self.closed {
            let flushed = self.out.flush();
            self.note(flushed);
        }
    }

    /// Painted, if there is colour; only this module can write the result.
    pub(in crate::cli) fn painted(&self, text: &str, paint: Paint) -> String {
        if self.colour && paint != Paint::Plain && !text.is_empty() {
            format!("{marker}{}m{text}{marker}0m", paint.code(), marker = *MARKER)
        } else {
            text.to_owned()
        }
    }

    /// A word for people, on stderr, unless it shall be quiet.
    pub(in crate::cli) fn talk(&mut self, text: &str) {
        if !self.look.quiet {
            self.flush();
            whisper(text);
        }
    }

    /// Something went wrong: on stderr, always.
    pub(in crate::cli) fn complain(&mut self, text: &str) {
        self.errors.push(text.to_owned());
        self.flush();
        whisper(text);
    }
}

/// A line on stderr; a closed stderr is nobody's problem.
pub(in crate::cli) fn whisper(text: &str) {
    let _ = writeln!(std::io::stderr().lock(), "{}", rendered(text.trim_end()));
}

/// The text with our colours as escape sequences, and every other control character escaped.
fn rendered(text: &str) -> String {
    if !text.contains('\u{1b}') {
        return printable(text).into_owned();
    }
    text.split(MARKER.as_str()).map(printable).collect::<Vec<_>>().join("\u{1b}[")
}

fn has_colour(look: OutputOptions, out: &impl IsTerminal) -> bool {
    // Asked in any case: until then a console of Windows shows escape sequences as text.
    let is_able = crate::cli::windows_support::has_colour_console() || !cfg!(windows);
    let wanted = match look.colour {
        Colour::Always => true,
        Colour::Never => false,
        Colour::Auto => is_able && out.is_terminal() && !no_colour(),
    };
    wanted && !look.plain
}

fn width(size: Option<(Width, Height)>) -> Option<usize> {
    size.map(|(columns, _)| usize::from(columns.0))
}

/// Whether the environment wants no colour.
pub(in crate::cli) fn no_colour() -> bool {
    let set = |name: &str| std::env::var_os(name).is_some_and(|value| !value.is_empty());
    set("NO_COLOR") || std::env::var_os("TERM").is_some_and(|term| term == "dumb")
}

/// Breaks a text between words so that no line is wider than `room` columns.
fn fold(text: &str, room: usize) -> Vec<String> {
    if text.width() <= room {
        return vec![text.to_owned()];
    }
    let mut lines = vec![String::new()];
    for word in text.split(' ') {
        let line = lines.last_mut().expect("there is always a line");
        if line.is_empty() {
            line.push_str(word);
        } else if line.width() + 1 + word.width() <= room {
            line.push(' ');
            line.push_str(word);
        } else {
            lines.push(word.to_owned());
        }
    }
    lines
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn long_lines_break_between_words_and_lose_none() {
        let text = "bir iki üç dört beş altı yedi sekiz dokuz on";
        let lines = fold(text, 12);
        assert!(lines.iter().all(|line| line.width() <= 12), "{lines:?}");
        assert_eq!(lines.join(" "), text);
        assert_eq!(fold("kısa", 80), ["kısa"]);
    }
}
