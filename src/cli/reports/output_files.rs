//! Checks and writes the output files of `--trace`, `--record` and `--junit`.
//!
//! Invariant: the only files that are replaced are empty ones and those of the option's own format
//! (of a known version), and never an input of the same run.

use std::fs::{self, File, Metadata, OpenOptions};
use std::io::{self, BufReader, ErrorKind, IsTerminal as _, Read as _, Seek as _, Write};
use std::path::{Path, PathBuf, is_separator};

use serde::Deserialize;

use crate::figures::distribution::SVG_SIGNATURE;
use crate::scenario::Overrides;
use crate::texts::Key as _;
use crate::texts::Lang;
use crate::texts::cli::Talk;
use crate::texts::minor_commands::Commands;
use crate::texts::output_files::Output;
use crate::texts::sweep_plots::Plots;

use crate::cli::exit_codes::Exit;
use crate::cli::output::atomic_write;
use crate::cli::output::console::Screen;
use crate::cli::output::file_error::trouble;
use crate::cli::prepared_run::Prepared;
use crate::cli::reports::junit;
use crate::cli::reports::recording_format::{Header, VERSION, Writer};

/// The arguments of `run`.
#[derive(Debug)]
pub(in crate::cli) struct RunArgs {
    pub(in crate::cli) files: Vec<String>,
    pub(in crate::cli) overrides: Overrides,
    /// Where to write the trace.
    pub(in crate::cli) trace: Option<String>,
    /// Where to write the recording.
    pub(in crate::cli) record: Option<String>,
    /// Where to write the JUnit report.
    pub(in crate::cli) junit: Option<String>,
    pub(in crate::cli) json: bool,
}

/// Names of open file descriptors: their owner reads the open file, not one that took its name.
const DESCRIPTORS: [&str; 3] = ["/dev/fd", "/dev/stderr", "/proc"];

/// What an output option writes.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(in crate::cli) enum Format {
    /// `--trace` and `--record`.
    Recording,
    /// `--junit`.
    Junit,
    /// `--plot`.
    Plot,
}

/// What receives a recording or a report.
pub(in crate::cli) enum Destination {
    /// Standard output.
    Stdout,
    /// A device, a pipe or an open file descriptor: written to as the run plays.
    Stream(File),
    /// A regular file: the bytes wait in a file without a name until the run has ended.
    File { path: PathBuf, waiting: File, format: Format },
}

impl Destination {
    fn open(name: &str, format: Format) -> io::Result<Self> {
        if is_stdout(name) {
            return Ok(Destination::Stdout);
        }
        let about = match fs::metadata(name) {
            Ok(about) => Some(about),
            Err(why) if why.kind() == ErrorKind::NotFound && !name.ends_with(is_separator) => None,
            Err(why) => return Err(why),
        };
        if let Some(about) = about {
            let is_descriptor = DESCRIPTORS.iter().any(|lead| Path::new(name).starts_with(lead));
            if is_descriptor || !about.is_file() {
                return File::create(name).map(Destination::Stream);
            }
            // A rename would get around the write protection of the file.
            OpenOptions::new().write(true).open(name)?;
        }
        let path = atomic_write::resolved(Path::new(name));
        Ok(Destination::File { waiting: atomic_write::unnamed_beside(&path)?, path, format })
    }

    /// Puts the file in its place.
    ///
    /// Errors: the system's reason; the former file is unchanged then.
    pub(in crate::cli) fn commit(&mut self) -> io::Result<()> {
        let Destination::File { path, waiting, format } = self else { return self.flush() };
        // A long run leaves time to save something else under this name.
        if !content(path)?.is_replaceable_by(*format) {
            return Err(ErrorKind::AlreadyExists.into());
        }
        waiting.rewind()?;
        atomic_write::replace_with(path, |file| io::copy(waiting, file).map(drop))
    }
}

impl Write for Destination {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        match self {
            Destination::Stdout => io::stdout().write(bytes),
            Destination::Stream(file) | Destination::File { waiting: file, .. } => {
                file.write(bytes)
            }
        }
    }

    fn flush(&mut self) -> io::Result<()> {
        match self {
            Destination::Stdout => io::stdout().flush(),
            Destination::Stream(_) | Destination::File { .. } => Ok(()),
        }
    }
}

/// Opens the writers of `--trace` and `--record`, each with its name. If one of them writes to
/// standard output, everything else goes to standard error from here on.
///
/// Errors: the exit code, after the reason was shown.
pub(in crate::cli) fn open_all(
    wishes: &RunArgs,
    staged: &Prepared,
    seed: u64,
    screen: &mut Screen,
) -> Result<Vec<(String, Writer)>, Exit> {
    let lang = screen.lang;
    if let (Some(trace), Some(record)) = (&wishes.trace, &wishes.record)
        && collide(trace, record)
    {
        return Err(refuse(&Output::SameFile.fill(lang, &[("file", record)]), Exit::Usage, screen));
    }
    let mut checked = Vec::new();
    for (option, name, events) in
        [("--trace", &wishes.trace, true), ("--record", &wishes.record, false)]
    {
        let Some(name) = name else { continue };
        let header = Header::of(staged, seed, events);
        if let Some(text) = objection(option, name, &header, lang) {
            return Err(refuse(&text, Exit::Files, screen));
        }
        checked.push((name, header));
    }
    let mut writers = Vec::new();
    for (name, header) in checked {
        let destination = opened(name, Format::Recording, screen)?;
        writers.push((name.clone(), Writer::new(destination, &header)));
    }
    Ok(writers)
}

/// Opens the file of `--junit`. This comes before loading, so that invalid input is reported in it.
///
/// Errors: the exit code, after the reason was shown.
pub(in crate::cli) fn open_junit(
    name: &str,
    wishes: &RunArgs,
    screen: &mut Screen,
) -> Result<Destination, Exit> {
    let lang = screen.lang;
    for (option, other) in [("--trace", &wishes.trace), ("--record", &wishes.record)] {
        if other.as_ref().is_some_and(|other| collide(name, other)) {
            let text = Commands::JunitCollides.fill(lang, &[("option", option), ("file", name)]);
            return Err(refuse(&text, Exit::Usage, screen));
        }
    }
    open_junit_beside(name, &wishes.files, screen)
}

/// Opens the file of `--junit`, which must be none of `inputs`.
///
/// Errors: the exit code, after the reason was shown.
pub(in crate::cli) fn open_junit_beside(
    name: &str,
    inputs: &[String],
    screen: &mut Screen,
) -> Result<Destination, Exit> {
    let lang = screen.lang;
    check_junit_is_no_input(name, inputs.iter(), screen)?;
    if !is_stdout(name) {
        let found = content(Path::new(name)).map_err(|why| trouble(name)(why).told(screen))?;
        if !found.is_replaceable_by(Format::Junit) {
            return Err(refuse(
                &Commands::NoJunit.fill(lang, &[("file", name)]),
                Exit::Files,
                screen,
            ));
        }
    }
    opened(name, Format::Junit, screen)
}

/// Errors: the exit code, after saying that the file of `--junit` is one of the inputs.
pub(in crate::cli) fn check_junit_is_no_input<'a>(
    name: &str,
    mut inputs: impl Iterator<Item = &'a String>,
    screen: &mut Screen,
) -> Result<(), Exit> {
    if name == "-" || !inputs.any(|input| same_file(input, name)) {
        return Ok(());
    }
    let text = Output::IsInput.fill(screen.lang, &[("file", name), ("option", "--junit")]);
    Err(refuse(&text, Exit::Files, screen))
}

/// Opens the file of `--plot`. This comes before the first seed, so that a refusal wastes no time.
///
/// Errors: the exit code, after the reason was shown.
pub(in crate::cli) fn open_plot(name: &str, screen: &mut Screen) -> Result<Destination, Exit> {
    if !is_stdout(name) {
        let found = content(Path::new(name)).map_err(|why| trouble(name)(why).told(screen))?;
        if !found.is_replaceable_by(Format::Plot) {
            let text = Plots::NoPlot.fill(screen.lang, &[("file", name)]);
            return Err(refuse(&text, Exit::Files, screen));
        }
    }
    opened(name, Format::Plot, screen)
}

/// Errors: the exit code, after the reason was shown.
pub(in crate::cli) fn write_plot(
    (name, mut destination): (&str, Destination),
    svg: &str,
    screen: &mut Screen,
) -> Result<(), Exit> {
    let written = destination.write_all(svg.as_bytes()).and_then(|()| destination.commit());
    written.map_err(|why| trouble(name)(why).told(screen))
}

/// Whether a name stands for a file that `--trace` or `--record` wrote.
pub(in crate::cli) fn is_recording(name: &str) -> bool {
    matches!(content(Path::new(name)), Ok(Content::Recording(_)))
}

fn opened(name: &str, format: Format, screen: &mut Screen) -> Result<Destination, Exit> {
    let destination =
        Destination::open(name, format).map_err(|why| trouble(name)(why).told(screen))?;
    if matches!(destination, Destination::Stdout) {
        screen.leave_stdout();
    }
    Ok(destination)
}

fn refuse(text: &str, exit: Exit, screen: &mut Screen) -> Exit {
    screen.complain(&format!("{}: {text}", Talk::Error.text(screen.lang)));
    exit
}

/// Why a recording must not be written under this name.
fn objection(option: &str, name: &str, header: &Header, lang: Lang) -> Option<String> {
    if name == "-" {
        return None;
    }
    let told = |key: Output, found: u64| {
        let found = found.to_string();
        Some(key.fill(lang, &[("file", name), ("option", option), ("found", found.as_str())]))
    };
    let is_input = |(input, _): (&String, &String)| same_file(input, name);
    if Path::new(name).is_file() && header.texts.iter().any(is_input) {
        return told(Output::IsInput, 0);
    }
    // The shell has opened it, and has decided whether to truncate or to append.
    if is_stdout(name) {
        return None;
    }
    match content(Path::new(name)) {
        Ok(content) if content.is_replaceable_by(Format::Recording) => None,
        Ok(Content::Recording(version)) => told(Output::LaterRecording, version),
        Ok(Content::Nothing | Content::Junit | Content::Plot | Content::Other) => {
            told(Output::NoRecording, 0)
        }
        Err(why) => Some(trouble(name)(why).text(lang)),
    }
}

/// What writing to a place would destroy.
#[derive(Clone, Copy)]
enum Content {
    Nothing,
    /// A recording of this format version.
    Recording(u64),
    /// A JUnit report that Prova wrote.
    Junit,
    /// A plot that Prova drew.
    Plot,
    Other,
}

impl Content {
    fn is_replaceable_by(self, format: Format) -> bool {
        match self {
            Content::Nothing => true,
            Content::Recording(version) => {
                format == Format::Recording && version <= u64::from(VERSION)
            }
            Content::Junit => format == Format::Junit,
            Content::Plot => format == Format::Plot,
            Content::Other => false,
        }
    }
}

fn content(path: &Path) -> io::Result<Content> {
    #[derive(Deserialize)]
    struct Signature {
        prova: String,
        v: u64,
    }
    let about = match fs::metadata(path) {
        Ok(about) => about,
        Err(why) if why.kind() == ErrorKind::NotFound => return Ok(Content::Nothing),
        Err(why) => return Err(why),
    };
    #[cfg(unix)]
    if std::os::unix::fs::FileTypeExt::is_block_device(&about.file_type()) {
        return Ok(Content::Other);
    }
    if !about.is_file() || about.len() == 0 {
        return Ok(Content::Nothing);
    }
    let mut file = File::open(path)?;
    let mut start = [0; junit::SIGNATURE.len()];
    if file.read_exact(&mut start).is_ok() && start == junit::SIGNATURE.as_bytes() {
        return Ok(Content::Junit);
    }
    file.rewind()?;
    let mut start = [0; SVG_SIGNATURE.len()];
    if file.read_exact(&mut start).is_ok() && start == SVG_SIGNATURE.as_bytes() {
        return Ok(Content::Plot);
    }
    file.rewind()?;
    let mut values = serde_json::Deserializer::from_reader(BufReader::new(file));
    Ok(match Signature::deserialize(&mut values) {
        Ok(first) if first.prova == "recording" => Content::Recording(first.v),
        Ok(_) | Err(_) => Content::Other,
    })
}

/// Whether two outputs would end up in one place.
fn collide(one: &str, other: &str) -> bool {
    match (is_stdout(one), is_stdout(other)) {
        (false, false) => same_file(one, other) && !same_file(one, "/dev/null"),
        (one, other) => one && other,
    }
}

/// Whether two names lead to one file, by any kind of link.
fn same_file(one: &str, other: &str) -> bool {
    let of = |name: &str| identity(&fs::metadata(name).ok()?);
    match (of(one), of(other)) {
        (Some(one), Some(other)) => one == other,
        _ => atomic_write::resolved(Path::new(one)) == atomic_write::resolved(Path::new(other)),
    }
}

/// Whether a name stands for standard output: `-`, `/dev/stdout`, or the file of a redirection.
fn is_stdout(name: &str) -> bool {
    // Nothing is mixed where everything is thrown away.
    let discards = || !io::stdout().is_terminal() && same_file(name, "/dev/null");
    name == "-" || same_file(name, "/dev/stdout") && !discards()
}

#[cfg(unix)]
fn identity(about: &Metadata) -> Option<(u64, u64)> {
    use std::os::unix::fs::MetadataExt as _;
    Some((about.dev(), about.ino()))
}

#[cfg(not(unix))]
fn identity(_about: &Metadata) -> Option<(u64, u64)> {
    None
}
