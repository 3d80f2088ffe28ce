//! A scenario file to which steps are added in place, at a cost that does not grow with the file.
//!
//! The file has blank space at the end of `steps`. A step is first written there as a `//` comment, and is
//! then committed by overwriting those two bytes.
//!
//! Invariant: the file is always a complete scenario, even if the process is killed or a write fails.

#![expect(clippy::disallowed_types, reason = "a file's modification time reveals an edit")]

use std::fs::{File, Metadata, OpenOptions};
use std::io::{self, ErrorKind, Seek as _, SeekFrom, Write as _};
use std::ops::Range;
use std::path::{Path, PathBuf};
use std::time::SystemTime;

use crate::kernel::SimTime;
use crate::runner::format_time_field;
use crate::scenario::insert_source_entry::{field_span, with_field};

/// The fields that are updated in place.
const TIME_FIELDS: [&str; 2] = ["until", "clock"];
/// The number of bytes reserved for the value of each of [`TIME_FIELDS`].
const TIME_BYTES: usize = 48;
const MIN_BLANK_BYTES: usize = 16 * 1024;

/// Creates or replaces a file atomically.
pub(crate) type WriteFile = fn(&Path, &[u8]) -> io::Result<()>;

/// The values of [`TIME_FIELDS`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct SessionTimes {
    pub(crate) end: SimTime,
    /// The time at which the session continues.
    pub(crate) clock: SimTime,
}

#[derive(Debug)]
pub(crate) struct GrowingScenario {
    path: PathBuf,
    file: File,
    contents: Vec<u8>,
    /// The file's modification time after the last write of this program.
    modified: Option<SystemTime>,
    /// The position of the value of each of [`TIME_FIELDS`] that the file has.
    time_offsets: [Option<usize>; 2],
    blank: Range<usize>,
}

impl GrowingScenario {
    /// Writes a scenario. Steps can be added only if its `steps` end with a comma. The blank space is as large as
    /// the text, so the file doubles at each rewrite and all rewrites together take linear time.
    pub(crate) fn write(path: &Path, text: &str, write: WriteFile) -> io::Result<GrowingScenario> {
        let with_steps =
            field_span(text, "steps").is_none().then(|| with_field(text, &["steps"], "[]"));
        let text = with_steps.as_ref().and_then(Option::as_deref).unwrap_or(text);
        let mut text = text.to_owned();
        for field in TIME_FIELDS {
            if let Some(value) = field_span(&text, field) {
                let padded = format!("{:TIME_BYTES$}", &text[value.start..value.end]);
                text.replace_range(value.start..value.end, &padded);
            }
        }
        let steps = field_span(&text, "steps").ok_or(ErrorKind::InvalidData)?;
        let (before, after) = text.split_at(text[..steps.end - 1].trim_end().len());
        let write_with = |size: usize| {
            let contents = [before, &" ".repeat(size), after].concat().into_bytes();
            write(path, &contents).map(|()| contents)
        };
        // If the write fails, retry without the blank space, because a nearly full disk may still fit the
        // text.
        let contents = write_with(text.len().max(MIN_BLANK_BYTES)).or_else(|_| write_with(0))?;
        let size = contents.len() - text.len();
        let file = OpenOptions::new().write(true).open(path)?;
        Ok(GrowingScenario {
            path: path.to_owned(),
            modified: file.metadata()?.modified().ok(),
            file,
            contents,
            time_offsets: TIME_FIELDS.map(|field| {
                let start = field_span(&text, field)?.start;
                Some(start + if start > steps.start { size } else { 0 })
            }),
            blank: before.len()..before.len() + size,
        })
    }

    /// Whether the file has been neither replaced, deleted nor edited. This compares the size and the modification
    /// time, because they are available on every platform.
    pub(crate) fn is_in_place(&self) -> bool {
        let identity = |metadata: Metadata| (metadata.len(), metadata.modified().ok());
        let Ok(open) = self.file.metadata() else { return false };
        (open.len(), open.modified().ok()) == (self.contents.len() as u64, self.modified)
            && self.path.metadata().map(identity).is_ok_and(|named| named == identity(open))
    }

    /// The bytes that have been written.
    pub(crate) fn contents(&self) -> &[u8] {
        &self.contents
    }

    /// Sets the session's end, and the time at which it continues.
    ///
    /// Errors: the file lacks a field that is needed, or an I/O error.
    pub(crate) fn set_times(&mut self, times: SessionTimes) -> io::Result<()> {
        let SessionTimes { end, clock } = times;
        let padded = |time: SimTime| format!("{:TIME_BYTES$}", format_time_field(time));
        let [until_offset, clock_offset] = self.time_offsets;
        self.write_at(until_offset.ok_or(ErrorKind::InvalidData)?, &padded(end))?;
        match clock_offset {
            Some(offset) => self.write_at(offset, &padded(clock)),
            None if clock == end => Ok(()),
            None => Err(ErrorKind::InvalidInput.into()),
        }
    }

    /// Appends a step to the file.
    ///
    /// Errors: the step does not fit into the blank space or on one line, or an I/O error.
    pub(crate) fn push_step(&mut self, step: &str) -> io::Result<()> {
        let line = format!("\n//      {step},");
        if line.len() > self.blank.len() || step.contains(['\n', '\r']) {
            return Err(ErrorKind::InvalidInput.into());
        }
        self.write_at(self.blank.start, &line)?;
        self.write_at(self.blank.start + 1, "  ")?;
        self.blank.start += line.len();
        Ok(())
    }

    fn write_at(&mut self, offset: usize, text: &str) -> io::Result<()> {
        self.file.seek(SeekFrom::Start(offset as u64))?;
        self.file.write_all(text.as_bytes())?;
        self.contents[offset..offset + text.len()].copy_from_slice(text.as_bytes());
        self.modified = self.file.metadata()?.modified().ok();
        Ok(())
    }
}
