//! File descriptors, and the buffers behind pipes, here-documents, files being read and a session's input.

use std::sync::Arc;

use crate::command::Input;
use crate::host::{Pid, Stream};
use crate::limits::{MAX_BUFFER_BYTES, PIPE_BYTES};

pub(crate) type BufferId = u64;

/// The target of a file descriptor.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Descriptor {
    Null,
    Zero,
    /// Reads from a buffer. Simplified: a reader sees a file's contents as they were when it was opened.
    Reader(BufferId),
    Writer(BufferId),
    /// The output of a session.
    Output(Pid, Stream),
    /// Writes to a file. Simplified: every write appends to whichever file is at this path at that moment.
    File(Arc<str>),
}

#[derive(Clone, Debug, Default)]
pub(crate) struct Buffer {
    bytes: Arc<Vec<u8>>,
    offset: usize,
    /// The number of unread bytes that have already been searched and contain no newline.
    scanned: usize,
    pub(crate) has_reader: bool,
    pub(crate) has_writer: bool,
    pub(crate) is_terminal: bool,
    /// Whether Ctrl-D was typed. Only one reader then sees the end of the file.
    pub(crate) has_end_mark: bool,
    /// Whether it stands for an endless device, or for a command that copies one.
    pub(crate) is_endless: bool,
    /// The number of reads and writes so far.
    pub(crate) transfers: u64,
}

impl Buffer {
    pub(crate) fn new(bytes: Arc<Vec<u8>>, has_writer: bool) -> Self {
        Self { bytes, has_reader: true, has_writer, ..Self::default() }
    }

    pub(crate) fn unread(&self) -> &[u8] {
        &self.bytes[self.offset..]
    }

    /// Whether a blocked reader should try to read again.
    pub(crate) fn has_news(&self) -> bool {
        self.unread().len() > self.scanned || !self.has_writer || self.has_end_mark
    }

    pub(crate) fn is_full(&self) -> bool {
        self.has_reader && self.unread().len() - self.scanned >= PIPE_BYTES
    }

    pub(crate) fn write(&mut self, bytes: &[u8]) {
        let stored = Arc::make_mut(&mut self.bytes);
        if self.offset > stored.len() / 2 {
            stored.drain(..std::mem::take(&mut self.offset));
        }
        stored.extend_from_slice(bytes);
        self.transfers += 1;
    }

    pub(crate) fn clear(&mut self) {
        (self.bytes, self.offset, self.scanned) = Default::default();
    }

    /// Reads at most `max` bytes, or waits for a whole line if there is no maximum.
    pub(crate) fn read(&mut self, max: Option<usize>) -> Input {
        let unread = self.unread();
        let is_ending = !self.has_writer || self.has_end_mark;
        let line = || {
            unread[self.scanned..]
                .iter()
                .position(|byte| *byte == b'\n')
                .map(|end| self.scanned + end + 1)
        };
        let length = match max {
            // A read from a terminal returns at most one line.
            Some(max) if self.is_terminal => line().unwrap_or(unread.len()).min(max),
            Some(max) => unread.len().min(max),
            None if is_ending || unread.len() >= MAX_BUFFER_BYTES => line().unwrap_or(unread.len()),
            None => line().unwrap_or(0),
        };
        if length == 0 {
            self.scanned = unread.len();
            self.transfers += u64::from(std::mem::take(&mut self.has_end_mark));
            return if is_ending { Input::End } else { Input::Pending };
        }
        let bytes = unread[..length].to_vec();
        self.offset += length;
        self.scanned = 0;
        self.transfers += 1;
        Input::Data(bytes)
    }
}
