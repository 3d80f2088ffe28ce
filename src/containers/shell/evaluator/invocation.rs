//! Parses the options of `sh` and `set`, and reads commands from scripts and standard input.

use std::sync::Arc;

use super::variables::check_size;
use super::{Frame, Scope, Shell, error};
use crate::command::{Context, Input, Outcome, Step, Stop};
use crate::grammar::{Node, Repetition, Syntax, SyntaxError, check_line, parse_line};

use crate::limits::MAX_VARIABLE_BYTES;
use crate::process_table::Body;

/// The placeholder letter for `pipefail`, which has no single-letter option.
pub(super) const PIPEFAIL: char = '|';
const LONG_OPTIONS: [(&str, char); 9] = [
    ("allexport", 'a'),
    ("errexit", 'e'),
    ("errtrace", 'E'),
    ("noclobber", 'C'),
    ("noexec", 'n'),
    ("noglob", 'f'),
    ("nounset", 'u'),
    ("pipefail", PIPEFAIL),
    ("xtrace", 'x'),
];

/// Pending lines are stored in shared chunks of this size, so that cloning the process table after each line
/// does not copy all earlier lines.
const CHUNK_BYTES: usize = 4096;

#[derive(Clone, Debug, Default)]
pub(super) struct LineReader {
    /// The lines of an incomplete command.
    chunks: Vec<Arc<String>>,
    pub(super) size_bytes: usize,
    /// The incomplete command without the lines that did not change the parser's state. Only this text is
    /// parsed again after each line, so that reading a long command takes linear time.
    outline: String,
    /// The repeating constructs, such as command lists, in which lines of `outline` end, each with the
    /// offset of that line's end. If a later line ends in the same construct, `outline` is truncated to
    /// that offset.
    repetitions: Vec<(Repetition, usize)>,
    /// The delimiter of an open here-document. The command is not parsed again until this line arrives.
    delimiter: Option<String>,
    has_prompted: bool,
    /// The bytes from the first line that is not UTF-8. They are decoded once the whole script has been read.
    undecoded: Vec<u8>,
    /// The number of lines that the shell has read before `undecoded`.
    line_count: usize,
}

fn is_utf8_text(line: &[u8]) -> bool {
    !line.contains(&0) && str::from_utf8(line).is_ok()
}

impl LineReader {
    /// Appends a line to the pending command. Returns the command's text if it is now complete.
    fn add_line(&mut self, cx: &mut Context, line: &str, syntax: Syntax) -> Option<String> {
        match self.chunks.last_mut() {
            Some(chunk) if chunk.len() < CHUNK_BYTES => Arc::make_mut(chunk).push_str(line),
            Some(_) | None => self.chunks.push(Arc::new(line.to_owned())),
        }
        self.size_bytes += line.len();
        self.has_prompted = false;
        let may_continue = line.ends_with('\n') && self.size_bytes <= MAX_VARIABLE_BYTES;
        if may_continue && self.is_incomplete_after(cx, line, syntax) {
            return None;
        }
        Some(self.chunks.iter().map(|chunk| chunk.as_str()).collect())
    }

    fn is_incomplete_after(&mut self, cx: &mut Context, line: &str, syntax: Syntax) -> bool {
        if self.delimiter.as_ref().is_some_and(|end| end.trim() != line.trim()) {
            return true;
        }
        self.outline.push_str(line);
        cx.charge(self.outline.len());
        let (reason, repetition) = check_line(&self.outline, syntax);
        self.delimiter = match reason {
            Some(SyntaxError::OpenHereDocument(end)) => Some(end),
            Some(SyntaxError::Incomplete(_)) => None,
            Some(SyntaxError::Unexpected(_) | SyntaxError::Invalid(_) | SyntaxError::TooDeep)
            | None => return false,
        };
        let Some(repetition) = repetition else { return true };
        if let Some(index) = self.repetitions.iter().position(|(known, _)| *known == repetition) {
            self.outline.truncate(self.repetitions[index].1);
            self.repetitions.truncate(index);
        }
        self.repetitions.push((repetition, self.outline.len()));
        true
    }
}

/// Starts `sh` or `bash`.
pub(crate) fn start(cx: &mut Context, arguments: &[String]) -> Outcome {
    let (name, pid) = (cx.current().argv[0].as_str().into(), cx.current().pid);
    let syntax = super::dialects::syntax_of(cx);
    cx.process().env.is_bash = syntax == Syntax::Bash;
    let scope = Scope { name, pid, started_at: cx.now(), syntax, ..Scope::default() };
    let mut shell = Shell { scope, random: cx.random_seed(), ..Shell::default() };
    shell.initialize_variables(cx)?;
    let mut operands = shell.set_options(cx, arguments, "cils")?.unwrap_or_default().iter();
    if shell.has_option('c') {
        let script = operands.next().ok_or_else(|| error("-c requires an argument"))?;
        if shell.scope.is_dash() {
            // Debian's dash does not replace itself with its last command, so it stays PID 1.
            shell.push(Frame::List([].into(), 0));
        }
        shell.push(Frame::Script(script.as_str().into(), 0));
        operands.next().into_iter().for_each(|name| shell.scope.name = name.as_str().into());
    } else if !shell.has_option('s')
        && let Some(path) = operands.next()
    {
        shell.scope.name = path.as_str().into();
        // Push an empty frame, so that the last command runs as a child instead of replacing the shell
        // process.
        shell.push(Frame::List([].into(), 0));
        shell.push(Frame::Script(read_script(cx, path)?, 0));
    } else {
        if shell.has_option('i') || cx.is_terminal(0) {
            (cx.process().is_interactive, cx.process().group) = (true, pid);
            shell.set_option('i', true);
        }
        shell.push(Frame::Lines(LineReader::default()));
    }
    shell.scope.arguments = operands.as_slice().into();
    cx.next_body = Some(Body::Shell(shell.into()));
    Ok(Step::Continue)
}

pub(super) fn read_script(cx: &mut Context, path: &str) -> Result<Arc<str>, Stop> {
    let bytes = cx.known(path, cx.files.read(&cx.absolute(path)))?;
    let bytes = bytes.map_err(|reason| error(format!("can't open '{path}': {reason}")))?;
    cx.charge(bytes.len());
    script_text(cx, path, &bytes)
}

fn script_text(cx: &Context, name: &str, bytes: &[u8]) -> Result<Arc<str>, Stop> {
    let script = cx.decode_script(bytes);
    match script.refusal {
        Some(reason) => Err(error(format!("{name}: {reason}"))),
        None => Ok(script.text.into()),
    }
}

impl Shell {
    pub(super) fn set_option(&mut self, flag: char, is_on: bool) {
        self.scope.options.retain(|other| other != flag);
        self.scope.options.extend(is_on.then_some(flag));
    }

    /// Applies the options in `arguments` and returns the operands. Returns `None` if there is no operand and
    /// no `--`.
    pub(super) fn set_options<'a>(
        &mut self,
        cx: &mut Context,
        arguments: &'a [String],
        more_letters: &str,
    ) -> Result<Option<&'a [String]>, Stop> {
        let mut words = arguments.iter();
        loop {
            let operands = words.as_slice();
            let Some(word) = words.next() else { return Ok(None) };
            let letters = match word.strip_prefix(['-', '+']) {
                None => return Ok(Some(operands)),
                Some("-" | "") => return Ok(Some(words.as_slice())),
                Some("-login" | "-norc" | "-noprofile") => continue,
                Some(letters) => letters,
            };
            for mut flag in letters.chars() {
                if flag == 'o' {
                    let name = words.next().map_or("", String::as_str);
                    if name.ends_with('\r') || name == "errtrace" && self.scope.is_dash() {
                        return Err(error(format!("illegal option -o {name}")));
                    } else if name == "pipefail" {
                        self.check_pipefail(cx)?;
                    }
                    let option = LONG_OPTIONS.iter().find(|option| option.0 == name);
                    flag = option.ok_or_else(|| cx.unsupported(format!("-o {name}")))?.1;
                } else if flag == '\r' {
                    return Err(error("illegal option -\r"));
                } else if !more_letters.contains(flag)
                    && LONG_OPTIONS.iter().all(|option| option.1 != flag)
                {
                    return Err(cx.unsupported(word));
                }
                self.set_option(flag, word.starts_with('-'));
            }
        }
    }

    /// Parses and runs the next line of a script. As in a real shell, the lines before a syntax error are
    /// executed.
    pub(super) fn continue_script(
        &mut self,
        cx: &mut Context,
        text: &Arc<str>,
        offset: usize,
    ) -> Result<(), Stop> {
        let line = parse_line(&text[offset..], self.scope.syntax, false)
            .map_err(|reason| self.syntax_error(cx, &text[offset..], &reason))?;
        let (node, rest, end) = (line.node, line.rest, text.len() - line.rest.len());
        line.extension.into_iter().for_each(|extension| self.assume_extension(cx, extension));
        cx.charge(4 * (end - offset));
        if !rest.trim_start().is_empty() {
            self.push(Frame::Script(text.clone(), end));
        } else if self.stack.is_empty() && self.outlives_last_line(&text[offset..end], rest, &node)
        {
            // The shell replaces itself with a command only if nothing is left on its stack. With an empty
            // list there, it runs the last command as a child and stays PID 1.
            self.push(Frame::List([].into(), 0));
        }
        self.run_line(cx, node);
        Ok(())
    }

    fn run_line(&mut self, cx: &Context, node: Node) {
        if let Node::List(nodes) = node
            && (!self.has_option('n') || cx.current().is_interactive)
        {
            self.continue_list(nodes, 0);
        }
    }

    fn syntax_error(&self, cx: &Context, text: &str, reason: &SyntaxError) -> Stop {
        // Bash has syntax that this parser lacks, such as `select` and `@(a|b)`, so the script may be valid.
        let may_be_bash = self.scope.is_bash() && !cx.current().is_interactive;
        if *reason == SyntaxError::TooDeep
            || may_be_bash && matches!(reason, SyntaxError::Unexpected(_) | SyntaxError::Invalid(_))
        {
            return cx.unsupported(format!("({reason})"));
        }
        if text.contains("\r\n")
            && parse_line(&text.replace("\r\n", "\n"), self.scope.syntax, false).is_ok()
        {
            return error(format!("{reason}\n{}", crate::CRLF_NOTICE));
        }
        error(reason.to_string())
    }

    pub(super) fn read_commands(&mut self, cx: &mut Context, mut reader: LineReader) -> Outcome {
        if cx.current().is_interactive && !std::mem::replace(&mut reader.has_prompted, true) {
            cx.prompt(reader.size_bytes > 0);
        }
        // On a workstation, only child shells need to decode their input. The session's first shell gets its
        // lines from the front end, which has already decoded them.
        let is_encoded = cx.is_workstation() && cx.current().pid != cx.current().session;
        let line = match cx.read_line() {
            Input::Data(line)
                if is_encoded && (!is_utf8_text(&line) || !reader.undecoded.is_empty()) =>
            {
                reader.undecoded.extend(line);
                let size_bytes = reader.undecoded.len();
                self.push(Frame::Lines(reader));
                return check_size(size_bytes).map(|()| Step::Continue);
            }
            Input::End if !reader.undecoded.is_empty() => {
                // The lines before them count toward the line number of a refusal.
                let mut bytes = vec![b'\n'; reader.line_count];
                bytes.extend(&reader.undecoded);
                self.push(Frame::Script(script_text(cx, "stdin", &bytes)?, 0));
                return Ok(Step::Continue);
            }
            Input::Data(line) if is_encoded => cx.decode_script(&line).text,
            Input::Data(line) => String::from_utf8_lossy(&line).into_owned(),
            Input::End if reader.size_bytes == 0 => return Ok(Step::Continue),
            Input::End => String::new(),
            Input::Pending => {
                self.push(Frame::Lines(reader));
                return Ok(Step::Wait(None));
            }
        };
        reader.line_count += 1;
        let Some(text) = reader.add_line(cx, &line, self.scope.syntax) else {
            self.push(Frame::Lines(reader));
            return Ok(Step::Continue);
        };
        let line_count = reader.line_count;
        self.push(Frame::Lines(LineReader { line_count, ..LineReader::default() }));
        let parsed = parse_line(&text, self.scope.syntax, line.ends_with('\n'))
            .map_err(|reason| self.syntax_error(cx, &text, &reason))?;
        self.run_line(cx, parsed.node);
        Ok(Step::Continue)
    }
}
