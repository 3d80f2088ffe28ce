//! Container logs.
//!
//! Invariant: every line that the simulator adds, as opposed to container output, begins with `[prova]`.

use prova_shell::{Event, GuessKind, NotSimulated};

use crate::images::Catalog;
use crate::images::commands::{ContainerImage, MainProgram};
use crate::kernel::{OrderedSet, Shared, SimTime};
use crate::runtime::Runtime;
use crate::runtime::container_process::{CommandMode, ContainerProcess};
use crate::runtime::cri_calls::SIGKILLED;
use crate::wire::Cx;
use crate::wire::cri::{ContainerId, RunState};

use super::pod_processes::{MAIN, PodProcesses};

/// At this size, the older half of a log is dropped.
pub const MAX_LOG_BYTES: usize = 512 << 10;
/// Source: containerd/containerd:internal/cri/config/config_unix.go `MaxContainerLogLineSize`.
const MAX_LINE_BYTES: usize = 16 << 10;

const MAX_NOTICES: usize = 64;

/// A line with its line break, and the time at which it was completed.
pub type LogLine = (SimTime, Vec<u8>);

#[derive(Clone, Debug, Default)]
pub(super) struct Log {
    /// The log's content: the complete lines, followed by any unfinished last line.
    bytes: Vec<u8>,
    /// The time and the end offset of each complete line.
    lines: Vec<(SimTime, usize)>,
    dropped_lines: u64,
    /// Whether the log is complete, meaning that all of the container's output is simulated.
    is_exact: bool,
    /// The notices that have been written, so that each appears only once.
    notices: OrderedSet<String>,
}

/// A reader's position in a log. The default is the beginning.
#[derive(Clone, Debug, Default)]
pub struct LogCursor {
    next_line: u64,
    /// A copy of the pod's processes, advanced to the time of the last read, so that following a log does not
    /// run them again from the start.
    pod: Option<Shared<PodProcesses>>,
}

/// Returns a one-line message that names the program, file, host, output or feature that is not simulated.
pub(super) fn describe(what: &NotSimulated) -> String {
    let subject = match what {
        NotSimulated::Program(_) => "the program ",
        NotSimulated::File(_) => "the content of ",
        NotSimulated::Host(_) => "the response of ",
        NotSimulated::Output(_) => "the output of ",
        NotSimulated::Feature { .. } => "",
    };
    format!("{subject}{what} is not simulated").replace(char::is_control, " ")
}

impl Log {
    /// The log of a container that has just started.
    pub(super) fn new(
        at: SimTime,
        source: (&Catalog, ContainerImage<'_>),
        process: &ContainerProcess,
    ) -> Log {
        let (mut log, program) = (Log::default(), process.main_program(source.1));
        // Add no notices at the start of a script's log, because users pipe it into other commands and count
        // its lines.
        if program == MainProgram::Script {
            log.is_exact = true;
            return log;
        }
        log.notice(at, "container started");
        if matches!(program, MainProgram::KnownServer | MainProgram::Unknown) {
            match source.1.startup_log(source.0, at).filter(|_| process.crash.is_none()) {
                Some(lines) => log.write(at, lines.as_bytes()),
                None => log.notice(at, "output that is not simulated"),
            }
        }
        log
    }

    /// Adds a notice to the log when the container's script reaches something that is not simulated.
    pub(super) fn explain(&mut self, at: SimTime, event: &Event) {
        if let Event::NotSimulated { session: MAIN, what } = event {
            self.notice_once(at, format!("{}; the script cannot go on without it", describe(what)));
        } else if let Event::Skipped { session: MAIN, what } = event {
            self.notice_once(at, format!("{}; the container goes on without it", describe(what)));
        } else if let Event::Assumed { session: MAIN, guess, is_decisive: false } = event {
            let subject = guess.subject.clone();
            match guess.kind {
                GuessKind::File => self.notice_once(
                    at,
                    format!("{}; it is assumed to exist", describe(&NotSimulated::File(subject))),
                ),
                GuessKind::Response => {
                    self.notice_once(
                        at,
                        format!(
                            "{}; it is assumed to succeed",
                            describe(&NotSimulated::Host(subject))
                        ),
                    );
                }
                GuessKind::Exit
                | GuessKind::Output
                | GuessKind::Server
                | GuessKind::Variable
                | GuessKind::ShellOption
                | GuessKind::Program
                | GuessKind::Configuration
                | GuessKind::BindAddress
                | GuessKind::Duration
                | GuessKind::RunTime => {}
            }
        }
    }

    pub(super) fn notice_once(&mut self, at: SimTime, text: String) {
        self.is_exact = false;
        if self.notices.len() < MAX_NOTICES && !self.notices.contains(&text) {
            self.notice(at, &text);
            self.notices.insert(text);
        }
    }

    /// Appends a server's log lines. Marks the log as inexact, because the server's other output is unknown.
    pub(super) fn write_lines(&mut self, at: SimTime, lines: &str) {
        self.is_exact = false;
        self.complete_line(at);
        self.write(at, lines.as_bytes());
    }

    pub(super) fn notice(&mut self, at: SimTime, text: &str) {
        self.complete_line(at);
        self.write(at, format!("[prova] {text}\n").as_bytes());
    }

    fn complete_line(&mut self, at: SimTime) {
        if self.bytes.last().is_some_and(|byte| *byte != b'\n') {
            self.write(at, b"\n");
        }
    }

    fn start_of(&self, line: usize) -> usize {
        line.checked_sub(1).and_then(|before| self.lines.get(before)).map_or(0, |(_, end)| *end)
    }

    pub(super) fn write(&mut self, at: SimTime, bytes: &[u8]) {
        for part in bytes
            .split_inclusive(|byte| *byte == b'\n')
            .flat_map(|line| line.chunks(MAX_LINE_BYTES))
        {
            self.bytes.extend_from_slice(part);
            if part.ends_with(b"\n")
                || self.bytes.len() - self.start_of(self.lines.len()) >= MAX_LINE_BYTES
            {
                self.lines.push((at, self.bytes.len()));
            }
            if self.bytes.len() > MAX_LOG_BYTES {
                let count = self.lines.partition_point(|(_, end)| *end <= MAX_LOG_BYTES / 2);
                let size = self.start_of(count);
                self.bytes.drain(..size);
                self.lines.drain(..count);
                self.lines.iter_mut().for_each(|(_, end)| *end -= size);
                self.dropped_lines += count as u64;
            }
        }
    }

    /// Returns the last `count` lines, with `[prova]` notices removed.
    pub(super) fn tail(&self, count: usize) -> Vec<u8> {
        let bytes = &self.bytes[self.start_of(self.lines.len().saturating_sub(count))..];
        let lines = bytes.split_inclusive(|byte| *byte == b'\n');
        lines.filter(|line| !line.starts_with(b"[prova] ")).flatten().copied().collect()
    }

    fn read(&self, next_line: &mut u64) -> Vec<LogLine> {
        let omitted = self.lines.first().filter(|_| *next_line < self.dropped_lines);
        let omitted = omitted.map(|(at, _)| {
            (*at, b"[prova] output omitted: the log is at its size limit\n".to_vec())
        });
        let first =
            usize::try_from(next_line.saturating_sub(self.dropped_lines)).unwrap_or(usize::MAX);
        *next_line = self.dropped_lines + self.lines.len() as u64;
        let lines = self.lines.iter().enumerate().skip(first);
        let lines =
            lines.map(|(line, (at, end))| (*at, self.bytes[self.start_of(line)..*end].to_vec()));
        omitted.into_iter().chain(lines).collect()
    }

    /// Appends the lines that describe how the container terminated.
    fn close(&mut self, process: &ContainerProcess) {
        let RunState::Exited { at, code, oom, .. } = process.state else { return };
        if let Some(crash) = &process.crash {
            // A script's programs write their own errors, and a container that cannot start has no output.
            if process.mode == CommandMode::Opaque
                && process.can_start()
                && !crash.message.is_empty()
            {
                self.write_lines(at, &crash.message);
            }
            let line = format!("[prova] {}\n", crash.reason);
            if !self.bytes.windows(line.len()).any(|bytes| bytes == line.as_bytes()) {
                self.complete_line(at);
                self.write(at, line.as_bytes());
            }
        }
        let end = match code {
            _ if !process.can_start() => "could not start its command",
            _ if oom => "was killed for exceeding its memory (OOMKilled)",
            SIGKILLED => "was killed",
            _ if self.is_exact && !self.bytes.is_empty() => {
                if self.start_of(self.lines.len()) < self.bytes.len() {
                    self.lines.push((at, self.bytes.len()));
                }
                return;
            }
            _ => "exited",
        };
        self.notice(at, &format!("container {end}, exit code {code}"));
    }
}

impl Runtime {
    /// The lines of a container's log from the cursor up to `now`. `None` if it has not started.
    pub fn read_log(
        &self,
        now: SimTime,
        id: ContainerId,
        cursor: &mut LogCursor,
    ) -> Option<Vec<LogLine>> {
        let (process, image, catalog) =
            (self.containers.get(&id)?, self.image_of(id)?, &self.config.catalog);
        let since = match process.state {
            RunState::Running { since } | RunState::Exited { since, .. } if since <= now => since,
            RunState::Created | RunState::Running { .. } | RunState::Exited { .. } => return None,
        };
        let current = self.processes.pods.get(&process.sandbox);
        if cursor.pod.as_ref().map(|pod| pod.revision) != current.map(|pod| pod.revision) {
            cursor.pod = current.cloned();
        }
        if let Some(pod) = cursor.pod.as_mut().filter(|pod| pod.next_due(now).is_some()) {
            pod.advance(catalog, now);
        }
        let mut log = match cursor.pod.as_ref().and_then(|pod| pod.containers.get(&id)) {
            Some(shell) => shell.log.clone(),
            None if process.can_start() => Shared::new(Log::new(since, (catalog, image), process)),
            None => Shared::new(Log::default()),
        };
        if !process.is_running() {
            log.close(process);
        }
        Some(log.read(&mut cursor.next_line))
    }

    /// Appends a server's access log entry to the container's log.
    pub fn append_log(&mut self, cx: &mut Cx<'_>, id: ContainerId, line: &str) {
        self.enter(cx, id);
        self.processes.logged_requests += 1;
        if let Some(shell) = self.shell_mut(id) {
            shell.log.write(cx.now(), line.as_bytes());
            shell.log.complete_line(cx.now());
        }
    }

    /// How many requests the servers of this machine have logged.
    pub const fn logged_requests(&self) -> u64 {
        self.processes.logged_requests
    }
}
