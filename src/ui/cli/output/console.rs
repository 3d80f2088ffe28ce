//! Writes to stdout and stderr, handling color, terminal width, closed pipes and write errors.
//!
//! A closed pipe (`prova | head`) is not an error: further output is dropped, and the exit code is unchanged.
//! Any other failed write is reported by [`CliScreen::finish`].
//!
//! Invariant: all text passes through [`escape_unprintable`]; the only escape sequences that reach a
//! terminal are our own colours.

#![expect(clippy::disallowed_types, reason = "user text must not be able to forge colour markers")]

use std::collections::hash_map::RandomState;
use std::hash::BuildHasher as _;
use std::io::{BufWriter, ErrorKind, IsTerminal, Stdout, Write as _};
use std::sync::LazyLock;

use terminal_size::{Height, Width, terminal_size_of};

use crate::cli::output::temporary_dirs::exit_if_interrupted;
use crate::ui_texts::cli::CliMessage;
use crate::ui_texts::escaping::{escape_unprintable, shell_quote};
use crate::ui_texts::output_files::OutputFileText;
use crate::ui_texts::verdict::VerdictText;
use crate::ui_texts::{Key as _, Lang};

use crate::cli::exit_codes::CliExit;
use crate::cli::output::io_error_messages::describe_io_error;
use crate::cli::output::progress::ProgressLine;
use crate::cli::output::unsaved_copies::UnsavedCopies;

/// A placeholder for `ESC [` in styled text until it is written. Styled pieces are concatenated with user
/// input, and only this marker distinguishes our escape sequences from theirs.
static MARKER: LazyLock<String> =
    LazyLock::new(|| format!("\u{1b}{:016x}", RandomState::new().hash_one(())));

/// When to use colour.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum ColourMode {
    /// Use colour when writing to a terminal, unless `NO_COLOR` is set.
    #[default]
    Auto,
    Always,
    Never,
}

#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct OutputOptions {
    pub(crate) colour: ColourMode,
    /// Use words instead of symbols.
    pub(crate) plain: bool,
    /// Print only the result.
    pub(crate) quiet: bool,
    /// Show every event instead of summaries.
    pub(crate) verbose: bool,
}

/// A text style. Color is never the only way that information is shown.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum CliTextStyle {
    Plain,
    Good,
    Warning,
    Bad,
    Dim,
    Bold,
}

impl CliTextStyle {
    /// Returns the ANSI code for this style. Blue, orange and red are distinguishable with every kind of
    /// colour blindness.
    fn ansi_code(self) -> &'static str {
        match self {
            CliTextStyle::Plain => "",
            CliTextStyle::Good => "94",
            CliTextStyle::Warning => "33",
            CliTextStyle::Bad => "1;91",
            CliTextStyle::Dim => "2",
            CliTextStyle::Bold => "1",
        }
    }
}

/// Buffered stdout with the output settings and global options.
#[derive(Debug)]
pub(crate) struct CliScreen {
    pub(crate) lang: Lang,
    pub(crate) options: OutputOptions,
    /// The errors reported so far, which are kept so that they can be included in a report file.
    pub(crate) errors: Vec<String>,
    /// The `--catalog` directories, which apply to every command.
    pub(crate) catalog: Vec<String>,
    /// The directory that was passed to `--course`.
    pub(crate) course: Option<String>,
    /// Whether the result is printed as JSON.
    pub(crate) is_json: bool,
    /// Whether to hide diagnoses, because the input belongs to an unsolved exercise and they would reveal its
    /// answer.
    pub(crate) hides_answers: bool,
    /// The typed text that exists nowhere else. [`CliScreen::finish`] says where it is, however the command ends.
    pub(crate) unsaved: UnsavedCopies,
    /// The progress line, which is cleared before each write.
    pub(super) progress: ProgressLine,
    out: BufWriter<Stdout>,
    colour: bool,
    width: Option<usize>,
    closed: bool,
    /// The error of a failed write, unless it was a closed pipe.
    write_error: Option<std::io::Error>,
    /// Whether normal output is redirected to stderr because a recording is being written to stdout.
    uses_stderr: bool,
}

impl CliScreen {
    pub(crate) fn new(lang: Lang, options: OutputOptions) -> Self {
        let out = std::io::stdout();
        let (colour, width) = (has_colour(options, &out), terminal_width(terminal_size_of(&out)));
        let out = BufWriter::new(out);
        CliScreen {
            lang,
            options,
            errors: Vec::new(),
            catalog: Vec::new(),
            course: None,
            is_json: false,
            hides_answers: false,
            unsaved: UnsavedCopies::default(),
            progress: ProgressLine::default(),
            out,
            colour,
            width,
            closed: false,
            write_error: None,
            uses_stderr: false,
        }
    }

    pub(crate) fn redirect_to_stderr(&mut self) {
        self.flush();
        let out = std::io::stderr();
        (self.colour, self.width) =
            (has_colour(self.options, &out), terminal_width(terminal_size_of(&out)));
        self.uses_stderr = true;
    }

    /// Flushes and returns the exit code. If the results could not be written, prints an error and returns 6.
    pub(crate) fn finish(mut self, exit: CliExit) -> CliExit {
        exit_if_interrupted();
        self.flush();
        self.unsaved.finish(self.lang);
        let Some(error) = &self.write_error else { return exit };
        let lang = self.lang;
        let text = OutputFileText::ResultsUnwritten
            .fill(lang, &[("reason", describe_io_error(error, lang))]);
        print_stderr(&format!("{}: {text}", CliMessage::Error.text(lang)));
        if exit == CliExit::Bug { exit } else { CliExit::Io }
    }

    /// The terminal's width in columns, or `None` for a pipe or a file.
    pub(crate) fn width(&self) -> Option<usize> {
        self.width
    }

    /// Limits the width at which later text is wrapped to `columns`, also in a pipe.
    pub(crate) fn limit_width(&mut self, columns: usize) {
        self.width = Some(self.width.map_or(columns, |width| width.min(columns)));
    }

    /// Whether a write has failed, so that further output is dropped.
    pub(crate) fn is_closed(&self) -> bool {
        self.closed
    }

    /// Writes text, with its control characters escaped.
    pub(crate) fn write(&mut self, text: &str) {
        self.write_raw(&render_escapes(text));
    }

    /// Writes without escaping, for text that is already escaped and has its own colors.
    pub(crate) fn write_raw(&mut self, text: &str) {
        if self.closed {
            return;
        }
        let result = self.progress.suspend(|must_flush| {
            if self.uses_stderr {
                return std::io::stderr().write_all(text.as_bytes());
            }
            self.out.write_all(text.as_bytes())?;
            if must_flush { self.out.flush() } else { Ok(()) }
        });
        self.record_write_result(result);
    }

    /// Drops further output without an error, because nobody can read it.
    pub(crate) fn on_terminal_closed(&mut self) {
        (self.closed, self.write_error) = (true, None);
    }

    fn record_write_result(&mut self, result: std::io::Result<()>) {
        if let Err(error) = result {
            self.closed = true;
            self.write_error = Some(error).filter(|error| error.kind() != ErrorKind::BrokenPipe);
        }
    }

    pub(crate) fn write_line(&mut self, text: &str) {
        self.write(&format!("{text}\n"));
    }

    /// Adds `--course` to the commands that a message suggests, because they would not find the exercises
    /// of a teacher's course without it.
    pub(crate) fn with_course_option(&self, message: &str) -> String {
        let Some(course) = &self.course else { return message.to_owned() };
        let lines = message.lines().map(|line| {
            if !line.contains("prova ") {
                return line.to_owned();
            }
            // Prova's options end at a closing backtick, at kubectl's arguments, or with the line.
            let terminator = if line.contains("`prova ") { "`" } else { " -- get " };
            let (command, rest) = line.split_at(line.rfind(terminator).unwrap_or(line.len()));
            format!("{command} --course {}{rest}", shell_quote(course))
        });
        lines.collect::<Vec<_>>().join("\n")
    }

    /// Writes a message that suggests a command of the course.
    pub(crate) fn write_suggestion(&mut self, message: &str) {
        self.write_line(&self.with_course_option(message));
    }

    /// Writes a line, wrapped at the terminal's width with a hanging indent.
    pub(crate) fn write_wrapped(
        &mut self,
        head: &str,
        text: &str,
        paint: CliTextStyle,
        indent: usize,
    ) {
        let max_width = self.width.map_or(usize::MAX, |width| width.saturating_sub(indent).max(20));
        let mut first = true;
        // If no maximum width is set, keep the text's own line breaks and do not wrap it.
        let lines = text
            .split(|ch| ch == '\n' && self.width.is_some())
            .flat_map(|line| crate::ui_texts::wrap_words(line, max_width));
        for part in lines.collect::<Vec<_>>() {
            let painted = self.styled(&part, paint);
            let prefix = if first { head.to_owned() } else { " ".repeat(indent) };
            self.write_line(&format!("{prefix}{painted}"));
            first = false;
        }
    }

    /// A pass or fail symbol, or a word in plain output.
    pub(crate) fn status_mark(&self, passed: bool) -> String {
        let (sign, word, paint) = if passed {
            ("✔", VerdictText::Held, CliTextStyle::Good)
        } else {
            ("✖", VerdictText::NotHeld, CliTextStyle::Bad)
        };
        let text = if self.options.plain { word.text(self.lang) } else { sign };
        self.styled(text, paint)
    }

    pub(crate) fn flush(&mut self) {
        if !self.closed {
            let flushed = self.out.flush();
            self.record_write_result(flushed);
        }
    }

    /// Applies a style if color is enabled. Only this module can write the result.
    pub(crate) fn styled(&self, text: &str, paint: CliTextStyle) -> String {
        if self.colour && paint != CliTextStyle::Plain && !text.is_empty() {
            format!("{marker}{}m{text}{marker}0m", paint.ansi_code(), marker = *MARKER)
        } else {
            text.to_owned()
        }
    }

    /// Prints a message to stderr, unless `--quiet` is set.
    pub(crate) fn print_info(&mut self, text: &str) {
        if !self.options.quiet {
            self.flush();
            print_stderr(text);
        }
    }

    /// Prints an error to stderr and records it.
    pub(crate) fn error(&mut self, text: &str) {
        exit_if_interrupted();
        self.errors.push(text.to_owned());
        self.flush();
        print_stderr(text);
    }
}

/// Prints a line to stderr, ignoring write errors.
pub(crate) fn print_stderr(text: &str) {
    let _ = writeln!(std::io::stderr().lock(), "{}", render_escapes(text.trim_end()));
}

/// Converts color markers to escape sequences and escapes all other control characters.
fn render_escapes(text: &str) -> String {
    if !text.contains('\u{1b}') {
        return escape_unprintable(text).into_owned();
    }
    text.split(MARKER.as_str()).map(escape_unprintable).collect::<Vec<_>>().join("\u{1b}[")
}

fn has_colour(options: OutputOptions, out: &impl IsTerminal) -> bool {
    // Always call this: it enables escape sequences on a Windows console.
    let is_supported = crate::cli::windows_support::has_colour_console() || !cfg!(windows);
    let enabled = match options.colour {
        ColourMode::Always => true,
        ColourMode::Never => false,
        ColourMode::Auto => is_supported && out.is_terminal() && !is_colour_disabled(),
    };
    enabled && !options.plain
}

fn terminal_width(size: Option<(Width, Height)>) -> Option<usize> {
    size.map(|(columns, _)| usize::from(columns.0))
}

/// Whether the environment disables color.
pub(crate) fn is_colour_disabled() -> bool {
    let set = |name: &str| std::env::var_os(name).is_some_and(|value| !value.is_empty());
    set("NO_COLOR") || std::env::var_os("TERM").is_some_and(|term| term == "dumb")
}
