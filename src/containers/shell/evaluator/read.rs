//! The `read` builtin.

use super::fields::{DEFAULT_IFS, separators};
use super::variables::check_size;
use super::{Frame, Shell, builtins, error};
use crate::command::{Context, Input, Outcome, Step, Stop};
use crate::grammar::is_name;
use crate::utilities::{Options, parse_duration};

#[derive(Clone, Debug)]
pub(super) struct Reading {
    names: Vec<String>,
    fd: u16,
    is_raw: bool,
    delimiter: u8,
    max_bytes: Option<u32>,
    deadline: Option<u64>,
    /// The bytes read so far, each with whether it was escaped by a backslash.
    line: Vec<(u8, bool)>,
    follows_backslash: bool,
}

impl Reading {
    /// Adds one byte of input to the line. Returns whether the line is complete.
    fn accept(&mut self, byte: u8) -> bool {
        if std::mem::take(&mut self.follows_backslash) {
            self.line.extend((byte != b'\n').then_some((byte, true)));
        } else if byte == self.delimiter {
            return true;
        } else if byte == b'\\' && !self.is_raw {
            self.follows_backslash = true;
        } else {
            self.line.push((byte, false));
        }
        u32::try_from(self.line.len()).ok() == self.max_bytes
    }
}

impl Shell {
    pub(super) fn start_read(&mut self, cx: &mut Context, arguments: &[String]) -> Outcome {
        let options = Options::parse(cx, arguments, "rsp:n:t:d:u:")?;
        if let Some(name) = options.operands.iter().find(|name| !is_name(name)) {
            return Err(Stop::Failed(1, format!("'{name}': bad variable name")));
        }
        if let Some(prompt) = options.value('p').filter(|_| cx.is_terminal(0)) {
            cx.eprint(prompt);
        }
        let timeout = options
            .value('t')
            .map(|text| parse_duration(text).ok_or_else(|| error("invalid timeout")));
        cx.has_effect |= timeout.is_some();
        self.push(Frame::Read(Box::new(Reading {
            names: options.operands.to_vec(),
            fd: options.value('u').map_or(Ok(0), builtins::number)?,
            is_raw: options.has('r'),
            delimiter: options.value('d').map_or(b'\n', |text| text.bytes().next().unwrap_or(0)),
            max_bytes: options.value('n').map(builtins::number).transpose()?,
            deadline: timeout.transpose()?.map(|timeout| cx.now().saturating_add(timeout)),
            line: Vec::new(),
            follows_backslash: false,
        })));
        Ok(Step::Continue)
    }

    pub(super) fn continue_read(&mut self, cx: &mut Context, mut reading: Box<Reading>) -> Outcome {
        let is_bytewise = reading.delimiter != b'\n' || reading.max_bytes.is_some();
        let status = loop {
            match cx.read_from(reading.fd, is_bytewise.then_some(1)) {
                Input::Data(bytes) => {
                    check_size(reading.line.len() + bytes.len())?;
                    if bytes.into_iter().any(|byte| reading.accept(byte)) {
                        break 0;
                    }
                }
                Input::Pending if reading.deadline.is_none_or(|deadline| cx.now() < deadline) => {
                    let step = Step::Wait(reading.deadline);
                    self.push(Frame::Read(reading));
                    return Ok(step);
                }
                Input::Pending | Input::End => break 1,
            }
        };
        self.assign_fields(cx, &reading.names, &reading.line)?;
        Ok(self.finish(status))
    }

    fn assign_fields(
        &mut self,
        cx: &mut Context,
        names: &[String],
        line: &[(u8, bool)],
    ) -> Result<(), Stop> {
        let text = |field: &[(u8, bool)]| {
            let bytes: Vec<u8> =
                field.iter().map(|(byte, _)| *byte).filter(|byte| *byte != 0).collect();
            String::from_utf8_lossy(&bytes).into_owned()
        };
        if names.is_empty() {
            return self.assign(cx, "REPLY", &text(line));
        }
        let separators = separators(cx);
        let is_separator = |(byte, is_protected): &(u8, bool)| {
            !is_protected && separators.as_bytes().contains(byte)
        };
        let is_space =
            |item: &&(u8, bool)| is_separator(item) && DEFAULT_IFS.as_bytes().contains(&item.0);
        let line = &line[..line.len() - line.iter().rev().take_while(is_space).count()];
        let skip_spaces = |from: usize| from + line[from..].iter().take_while(is_space).count();
        let mut start = skip_spaces(0);
        for (index, name) in names.iter().enumerate() {
            let end = line[start..]
                .iter()
                .position(is_separator)
                .map_or(line.len(), |length| start + length);
            let next = skip_spaces(end);
            let next = skip_spaces(next + usize::from(line.get(next).is_some_and(is_separator)));
            let takes_rest = index + 1 == names.len() && next < line.len();
            self.assign(cx, name, &text(&line[start..if takes_rest { line.len() } else { end }]))?;
            start = next;
        }
        Ok(())
    }
}
