//! Feeds files and standard input to a filter, as the data arrives.

use std::collections::VecDeque;
use std::sync::Arc;

use super::*;
use crate::limits::PIPE_BYTES;

/// The maximum number of lines processed in one step, which keeps the output of a step small.
const LINES_PER_STEP: usize = 16;

/// The amount of input that is passed in one [`Item::Data`].
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Unit {
    /// One line, including its newline. The last line of the input may have no newline.
    Line,
    /// All input that is currently available.
    Chunk,
    /// A whole file, even an empty one.
    File,
}

pub(crate) enum Item<'a> {
    /// The start of the file with this name, which is `-` for standard input.
    Open(&'a str),
    Data(&'a [u8]),
    Close,
    /// The end of all input, with the exit code, which is nonzero if a file could not be read.
    Finish(i32),
}

pub(crate) enum Flow {
    More,
    SkipFile,
    Leave(Step),
}

#[derive(Clone)]
enum Source {
    Stdin(Vec<u8>),
    Zero,
    File(Arc<Vec<u8>>, usize),
    Exhausted,
}

impl Source {
    fn open(cx: &Context, name: &str) -> Result<Self, FileError> {
        let path = cx.absolute(name);
        match if name == "-" { Some(Device::Stdin) } else { Device::at(&path) } {
            Some(Device::Stdin) => Ok(Self::Stdin(Vec::new())),
            Some(Device::Zero) => Ok(Self::Zero),
            Some(_) | None => cx.files.read(&path).map(|bytes| Self::File(bytes, 0)),
        }
    }

    fn read(&mut self, cx: &mut Context, unit: Unit) -> Result<Input, Stop> {
        let data = match (&mut *self, unit) {
            (Self::Exhausted, _) => return Ok(Input::End),
            (Self::Stdin(_), Unit::Line) => return Ok(cx.read_line()),
            (Self::Stdin(_), Unit::Chunk) => return Ok(cx.read()),
            (Self::Stdin(buffer), Unit::File) => loop {
                check_memory(buffer.len())?;
                match cx.read() {
                    Input::Data(bytes) => buffer.extend(bytes),
                    Input::Pending => return Ok(Input::Pending),
                    Input::End => break std::mem::take(buffer),
                }
            },
            (Self::Zero, Unit::Chunk) => vec![0; PIPE_BYTES],
            (Self::Zero, _) => return Err(failure("out of memory")),
            (Self::File(bytes, _), Unit::File) => bytes.to_vec(),
            (Self::File(bytes, offset), _) => {
                let rest = &bytes[*offset..];
                let part = if unit == Unit::Line {
                    lines(rest).next()
                } else {
                    rest.chunks(PIPE_BYTES).next()
                };
                let Some(part) = part else { return Ok(Input::End) };
                *offset += part.len();
                part.to_vec()
            }
        };
        if unit == Unit::File {
            *self = Self::Exhausted;
        }
        cx.charge(data.len());
        Ok(Input::Data(data))
    }
}

/// Calls `handle` with the contents of the named files, or of standard input if there are none.
pub(crate) fn filter(
    names: Vec<String>,
    unit: Unit,
    mut handle: impl FnMut(&mut Context, Item) -> Result<Flow, Stop> + Clone + Send + Sync + 'static,
) -> Outcome {
    let names = if names.is_empty() { vec!["-".to_owned()] } else { names };
    let mut reader = Reader { names: names.into(), unit, source: None, code: 0 };
    resume(move |cx| reader.step(cx, &mut handle))
}

#[derive(Clone)]
struct Reader {
    names: VecDeque<String>,
    unit: Unit,
    source: Option<Source>,
    code: i32,
}

impl Reader {
    fn step(
        &mut self,
        cx: &mut Context,
        handle: &mut dyn FnMut(&mut Context, Item) -> Result<Flow, Stop>,
    ) -> Outcome {
        for _ in 0..if self.unit == Unit::Line { LINES_PER_STEP } else { 2 } {
            let flow = if let Some(source) = &mut self.source {
                match source.read(cx, self.unit)? {
                    Input::Pending => return Ok(Step::Wait(None)),
                    Input::Data(bytes) => handle(cx, Item::Data(&bytes))?,
                    Input::End => {
                        self.source = None;
                        handle(cx, Item::Close)?
                    }
                }
            } else if let Some(name) = self.names.pop_front() {
                match Source::open(cx, &name) {
                    Ok(source) => self.source = Some(source),
                    Err(error) => {
                        self.code = warn(cx, open_error(cx, &name, error))?;
                        continue;
                    }
                }
                handle(cx, Item::Open(&name))?
            } else if let Flow::Leave(step) = handle(cx, Item::Finish(self.code))? {
                return Ok(step);
            } else {
                return Ok(Step::Exit(self.code));
            };
            match flow {
                Flow::More => {}
                Flow::SkipFile => self.source = self.source.take().map(|_| Source::Exhausted),
                Flow::Leave(step) => return Ok(step),
            }
        }
        Ok(Step::Continue)
    }
}

/// Splits bytes into lines, keeping the newlines.
pub(crate) fn lines(bytes: &[u8]) -> impl DoubleEndedIterator<Item = &[u8]> {
    bytes.split_inclusive(|byte| *byte == b'\n')
}

pub(crate) fn without_newline(line: &[u8]) -> &[u8] {
    line.strip_suffix(b"\n").unwrap_or(line)
}
