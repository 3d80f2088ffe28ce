//! Checks and writes the output files of `--trace`, `--record` and `--junit`.
//!
//! Invariant: an existing file is replaced only if it is empty or is in a known version of the format that
//! the option writes. An input file of the same run is never replaced.

use std::fs::{self, File, Metadata, OpenOptions};
use std::io::{self, BufReader, ErrorKind, IsTerminal as _, Read as _, Seek as _, Write};
use std::path::{Path, PathBuf, is_separator};

use serde::Deserialize;

use crate::figures::distribution::SVG_SIGNATURE;
use crate::scenario::Overrides;
use crate::ui_texts::cli::CliMessage;
use crate::ui_texts::minor_commands::MinorCommandText;
use crate::ui_texts::output_files::OutputFileText;
use crate::ui_texts::sweep_plots::SweepPlotText;
use crate::ui_texts::{Key as _, Lang};

use crate::cli::exit_codes::CliExit;
use crate::cli::output::console::CliScreen;
use crate::cli::output::file_error::write_error_mapper;
use crate::cli::output::{atomic_write, owner_only_file};
use crate::cli::prepared_run::PreparedPlan;
use crate::cli::reports::junit;
use crate::cli::reports::recording_format::{FORMAT_VERSION, RecordingHeader, RecordingWriter};

#[derive(Debug)]
pub(crate) struct RunArgs {
    pub(crate) files: Vec<String>,
    pub(crate) overrides: Overrides,
    /// Where to write the trace.
    pub(crate) trace: Option<String>,
    /// Where to write the recording.
    pub(crate) record: Option<String>,
    /// Where to write the JUnit report.
    pub(crate) junit: Option<String>,
    pub(crate) json: bool,
}

/// Path prefixes that refer to open file descriptors. These are written in place, because the process that
/// holds the descriptor would not see a file that was replaced by a rename.
const DESCRIPTOR_PREFIXES: [&str; 3] = ["/dev/fd", "/dev/stderr", "/proc"];

#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum OutputFileFormat {
    /// The recording format written by `--trace` and `--record`.
    Recording,
    /// The XML report written by `--junit`.
    Junit,
    /// The plot written by `--plot`.
    Plot,
}

/// The destination of a recording or a report.
pub(crate) enum OutputDestination {
    Stdout,
    /// The null device, which discards the output.
    Null,
    /// A device, pipe or file descriptor, which is written during the run.
    Stream(File),
    /// A regular file. Output is buffered in an anonymous file until the run ends.
    File {
        path: PathBuf,
        buffer: File,
        format: OutputFileFormat,
        /// Whether only the owner may read the file.
        is_private: bool,
    },
}

impl OutputDestination {
    fn open(name: &str, format: OutputFileFormat) -> io::Result<Self> {
        if is_stdout(name) {
            return Ok(OutputDestination::Stdout);
        }
        if is_null_device(name) {
            return Ok(OutputDestination::Null);
        }
        let metadata = match fs::metadata(name) {
            Ok(metadata) => Some(metadata),
            Err(error) if error.kind() == ErrorKind::NotFound && !name.ends_with(is_separator) => {
                None
            }
            Err(error) => return Err(error),
        };
        if let Some(metadata) = metadata {
            let is_descriptor =
                DESCRIPTOR_PREFIXES.iter().any(|prefix| Path::new(name).starts_with(prefix));
            if is_descriptor || !metadata.is_file() {
                return File::create(name).map(OutputDestination::Stream);
            }
            // A rename would get around the write protection of the file.
            OpenOptions::new().write(true).open(name)?;
        }
        let path = atomic_write::resolve_symlinks(Path::new(name));
        Ok(OutputDestination::File {
            buffer: atomic_write::create_anonymous_sibling(&path)?,
            path,
            format,
            is_private: false,
        })
    }

    /// Atomically writes the buffered output to its path.
    ///
    /// Errors: any I/O error, in which case the existing file is unchanged.
    pub(crate) fn commit(&mut self) -> io::Result<()> {
        let OutputDestination::File { path, buffer, format, is_private } = self else {
            return self.flush();
        };
        // Check again: another file may have been saved at this path during the run.
        if !detect_content(path)?.is_replaceable_by(*format) {
            return Err(ErrorKind::AlreadyExists.into());
        }
        buffer.rewind()?;
        let fill = |file: &mut File| io::copy(buffer, file).map(drop);
        if *is_private {
            owner_only_file::replace_with(path, fill)
        } else {
            atomic_write::replace_with(path, fill)
        }
    }
}

impl Write for OutputDestination {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        match self {
            OutputDestination::Stdout => io::stdout().write(bytes),
            OutputDestination::Null => Ok(bytes.len()),
            OutputDestination::Stream(file) | OutputDestination::File { buffer: file, .. } => {
                file.write(bytes)
            }
        }
    }

    fn flush(&mut self) -> io::Result<()> {
        match self {
            OutputDestination::Stdout => io::stdout().flush(),
            OutputDestination::Null
            | OutputDestination::Stream(_)
            | OutputDestination::File { .. } => Ok(()),
        }
    }
}

/// Opens the writers of `--trace` and `--record`, each with its name. If one of them writes to
/// standard output, everything else goes to standard error from here on.
///
/// Errors: the exit code, after printing the error.
pub(crate) fn open_recording_writers(
    args: &RunArgs,
    prepared: &PreparedPlan,
    seed: u64,
    screen: &mut CliScreen,
) -> Result<Vec<(String, RecordingWriter)>, CliExit> {
    let lang = screen.lang;
    if let (Some(trace), Some(record)) = (&args.trace, &args.record)
        && is_same_destination(trace, record)
    {
        return Err(report_error(
            &OutputFileText::SameFile.fill(lang, &[("file", record)]),
            CliExit::Usage,
            screen,
        ));
    }
    let mut checked = Vec::new();
    for (option, name, events) in
        [("--trace", &args.trace, true), ("--record", &args.record, false)]
    {
        let Some(name) = name else { continue };
        let header = RecordingHeader::new(prepared, seed, events);
        if let Some(text) = check_recording_path(option, name, &header, lang) {
            return Err(report_error(&text, CliExit::Io, screen));
        }
        checked.push((name, header));
    }
    let mut writers = Vec::new();
    for (name, header) in checked {
        let mut destination = open_destination(name, OutputFileFormat::Recording, screen)?;
        // A recording includes the commands and ConfigMaps of a dump, which may hold passwords.
        if let OutputDestination::File { is_private, .. } = &mut destination {
            *is_private = !prepared.plan.cluster.dumps.is_empty();
        }
        writers.push((name.clone(), RecordingWriter::new(destination, &header)));
    }
    Ok(writers)
}

/// Opens the `--junit` output file. It is opened before the inputs are loaded, so that input errors can be
/// included in the report.
///
/// Errors: the exit code, after printing the error.
pub(crate) fn open_junit(
    name: &str,
    args: &RunArgs,
    screen: &mut CliScreen,
) -> Result<OutputDestination, CliExit> {
    let lang = screen.lang;
    for (option, other) in [("--trace", &args.trace), ("--record", &args.record)] {
        if other.as_ref().is_some_and(|other| is_same_destination(name, other)) {
            let text =
                MinorCommandText::JunitCollides.fill(lang, &[("option", option), ("file", name)]);
            return Err(report_error(&text, CliExit::Usage, screen));
        }
    }
    open_junit_file(name, &args.files, screen)
}

/// Opens the `--junit` file, which must not be one of `inputs`.
///
/// Errors: the exit code, after printing the error.
pub(crate) fn open_junit_file(
    name: &str,
    inputs: &[String],
    screen: &mut CliScreen,
) -> Result<OutputDestination, CliExit> {
    let lang = screen.lang;
    check_junit_is_not_input(name, inputs.iter(), screen)?;
    if !is_stdout(name) {
        let existing = detect_content(Path::new(name))
            .map_err(|error| write_error_mapper(name)(error).report(screen))?;
        if !existing.is_replaceable_by(OutputFileFormat::Junit) {
            return Err(report_error(
                &MinorCommandText::NoJunit.fill(lang, &[("file", name)]),
                CliExit::Io,
                screen,
            ));
        }
    }
    open_destination(name, OutputFileFormat::Junit, screen)
}

/// Errors: the exit code, after reporting that the `--junit` file is an input.
pub(crate) fn check_junit_is_not_input<'a>(
    name: &str,
    mut inputs: impl Iterator<Item = &'a String>,
    screen: &mut CliScreen,
) -> Result<(), CliExit> {
    if name == "-" || !inputs.any(|input| is_same_file(input, name)) {
        return Ok(());
    }
    let text = OutputFileText::IsInput.fill(screen.lang, &[("file", name), ("option", "--junit")]);
    Err(report_error(&text, CliExit::Io, screen))
}

/// Opens the `--plot` file before the first seed runs, so that errors are reported early.
///
/// Errors: the exit code, after printing the error.
pub(crate) fn open_plot(name: &str, screen: &mut CliScreen) -> Result<OutputDestination, CliExit> {
    if !is_stdout(name) {
        let existing = detect_content(Path::new(name))
            .map_err(|error| write_error_mapper(name)(error).report(screen))?;
        if !existing.is_replaceable_by(OutputFileFormat::Plot) {
            let text = SweepPlotText::NoPlot.fill(screen.lang, &[("file", name)]);
            return Err(report_error(&text, CliExit::Io, screen));
        }
    }
    open_destination(name, OutputFileFormat::Plot, screen)
}

/// Errors: the exit code, after printing the error.
pub(crate) fn write_plot(
    (name, mut destination): (&str, OutputDestination),
    svg: &str,
    screen: &mut CliScreen,
) -> Result<(), CliExit> {
    let result = destination.write_all(svg.as_bytes()).and_then(|()| destination.commit());
    result.map_err(|error| write_error_mapper(name)(error).report(screen))
}

/// Whether the file was written by `--trace` or `--record`.
pub(crate) fn is_recording(name: &str) -> bool {
    matches!(detect_content(Path::new(name)), Ok(ExistingContent::Recording(_)))
}

fn open_destination(
    name: &str,
    format: OutputFileFormat,
    screen: &mut CliScreen,
) -> Result<OutputDestination, CliExit> {
    let destination = OutputDestination::open(name, format)
        .map_err(|error| write_error_mapper(name)(error).report(screen))?;
    if matches!(destination, OutputDestination::Stdout) {
        screen.redirect_to_stderr();
    }
    Ok(destination)
}

fn report_error(text: &str, exit: CliExit, screen: &mut CliScreen) -> CliExit {
    screen.error(&format!("{}: {text}", CliMessage::Error.text(screen.lang)));
    exit
}

/// Returns an error message if a recording must not be written to this path.
fn check_recording_path(
    option: &str,
    name: &str,
    header: &RecordingHeader,
    lang: Lang,
) -> Option<String> {
    if name == "-" {
        return None;
    }
    let message = |key: OutputFileText, version: u64| {
        let version = version.to_string();
        Some(key.fill(lang, &[("file", name), ("option", option), ("found", version.as_str())]))
    };
    let is_input = |(input, _): (&String, &String)| is_same_file(input, name);
    if Path::new(name).is_file() && header.texts.iter().any(is_input) {
        return message(OutputFileText::IsInput, 0);
    }
    // The shell has already opened standard output and chosen whether to truncate or append.
    if is_stdout(name) {
        return None;
    }
    match detect_content(Path::new(name)) {
        Ok(content) if content.is_replaceable_by(OutputFileFormat::Recording) => None,
        Ok(ExistingContent::Recording(version)) => message(OutputFileText::LaterRecording, version),
        Ok(
            ExistingContent::Empty
            | ExistingContent::Junit
            | ExistingContent::Plot
            | ExistingContent::Other,
        ) => message(OutputFileText::NoRecording, 0),
        Err(error) => Some(write_error_mapper(name)(error).text(lang)),
    }
}

/// The content that writing to a path would overwrite.
#[derive(Clone, Copy)]
enum ExistingContent {
    Empty,
    /// A recording of this format version.
    Recording(u64),
    /// A JUnit report that Prova wrote.
    Junit,
    /// A plot that Prova drew.
    Plot,
    Other,
}

impl ExistingContent {
    fn is_replaceable_by(self, format: OutputFileFormat) -> bool {
        match self {
            ExistingContent::Empty => true,
            ExistingContent::Recording(version) => {
                format == OutputFileFormat::Recording && version <= u64::from(FORMAT_VERSION)
            }
            ExistingContent::Junit => format == OutputFileFormat::Junit,
            ExistingContent::Plot => format == OutputFileFormat::Plot,
            ExistingContent::Other => false,
        }
    }
}

fn detect_content(path: &Path) -> io::Result<ExistingContent> {
    #[derive(Deserialize)]
    struct Signature {
        prova: String,
        v: u64,
    }
    if is_null_device(&path.to_string_lossy()) {
        return Ok(ExistingContent::Empty);
    }
    let metadata = match fs::metadata(path) {
        Ok(metadata) => metadata,
        Err(error) if error.kind() == ErrorKind::NotFound => return Ok(ExistingContent::Empty),
        Err(error) => return Err(error),
    };
    #[cfg(unix)]
    if std::os::unix::fs::FileTypeExt::is_block_device(&metadata.file_type()) {
        return Ok(ExistingContent::Other);
    }
    if !metadata.is_file() || metadata.len() == 0 {
        return Ok(ExistingContent::Empty);
    }
    let mut file = File::open(path)?;
    let mut start = [0; junit::SIGNATURE.len()];
    if file.read_exact(&mut start).is_ok() && start == junit::SIGNATURE.as_bytes() {
        return Ok(ExistingContent::Junit);
    }
    file.rewind()?;
    let mut start = [0; SVG_SIGNATURE.len()];
    if file.read_exact(&mut start).is_ok() && start == SVG_SIGNATURE.as_bytes() {
        return Ok(ExistingContent::Plot);
    }
    file.rewind()?;
    let mut values = serde_json::Deserializer::from_reader(BufReader::new(file));
    Ok(match Signature::deserialize(&mut values) {
        Ok(first) if first.prova == "recording" => ExistingContent::Recording(first.v),
        Ok(_) | Err(_) => ExistingContent::Other,
    })
}

/// Whether two outputs have the same destination.
fn is_same_destination(first: &str, second: &str) -> bool {
    match (is_stdout(first), is_stdout(second)) {
        (false, false) => is_same_file(first, second) && !is_null_device(first),
        (first, second) => first && second,
    }
}

/// Whether two paths refer to the same file, including through links.
fn is_same_file(first: &str, second: &str) -> bool {
    let id_of = |name: &str| identity(&fs::metadata(name).ok()?);
    match (id_of(first), id_of(second)) {
        (Some(first), Some(second)) => first == second,
        _ => {
            atomic_write::resolve_symlinks(Path::new(first))
                == atomic_write::resolve_symlinks(Path::new(second))
        }
    }
}

/// Whether a path refers to `/dev/null` or, on Windows, to `NUL`.
fn is_null_device(name: &str) -> bool {
    if cfg!(windows) {
        // Reading the metadata of `NUL` fails, so the device is recognized by its absolute path.
        std::path::absolute(name)
            .is_ok_and(|path| path.as_os_str().eq_ignore_ascii_case(r"\\.\NUL"))
    } else {
        is_same_file(name, "/dev/null")
    }
}

/// Whether a path refers to standard output: `-`, `/dev/stdout`, or the target of a redirection.
fn is_stdout(name: &str) -> bool {
    // Several outputs may share `/dev/null`, because the data is discarded.
    let discards = || !io::stdout().is_terminal() && is_null_device(name);
    name == "-" || is_same_file(name, "/dev/stdout") && !discards()
}

#[cfg(unix)]
fn identity(metadata: &Metadata) -> Option<(u64, u64)> {
    use std::os::unix::fs::MetadataExt as _;
    Some((metadata.dev(), metadata.ino()))
}

#[cfg(not(unix))]
fn identity(_about: &Metadata) -> Option<(u64, u64)> {
    None
}
