//! `exec` and `attach` sessions, and the programs in containers that run outside the simulation.

use std::collections::VecDeque;
use std::sync::Arc;

use prova_shell::limits::{MAX_BUFFER_BYTES, MAX_OUTPUT_BYTES};
use prova_shell::{Event, Flavour, Pid, ProcessTable, Spawn, Stdin, Stream};

use crate::api::Pod;
use crate::kernel::{Shared, SimTime};
use crate::runtime::Runtime;
use crate::runtime::cri_calls::SIGKILLED;
use crate::wire::Cx;
use crate::wire::cri::{ContainerId, SandboxId};
use crate::wire::process_messages::{ProcessId, SessionId};

use super::container_setup::SERVICE_ACCOUNT_PATH;
use super::log::describe;
use super::pod_processes::{ContainerSetup, MAIN};
use super::storage::FileContent;

/// How many ended sessions a machine keeps for their clients to read.
const MAX_ENDED_SESSIONS: usize = 64;
/// The overhead that is added to the size of each output chunk when memory use is counted.
const CHUNK_OVERHEAD_BYTES: usize = 128;

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum SessionOutput {
    Stdout(Vec<u8>),
    Stderr(Vec<u8>),
    /// The prompt that an interactive shell prints when it waits for a line of input.
    Prompt(String),
}

/// An `exec` or `attach` session.
#[derive(Clone, Debug, Default)]
pub struct Session {
    pub exit_code: Option<i32>,
    /// The runtime's error if the command could not start.
    pub start_error: Option<String>,
    /// The most recent feature that was not simulated. A notice about it was written to standard error.
    pub not_simulated: Option<String>,
    /// Whether the session has written a file, sent a signal or left a process running.
    pub has_changed: bool,
    pub is_reading_stdin: bool,
    /// How many times the client has sent input.
    pub input_count: u64,
    /// Whether the session is waiting for a network reply or an external program, rather than sleeping or
    /// reading input.
    pub awaits_reply: bool,
    sandbox: SandboxId,
    container: ContainerId,
    pid: Pid,
    stdin: Stdin,
    is_bash: bool,
    /// Whether the command is `ls` of one directory, which succeeds even if some names are unknown.
    is_listing: bool,
    has_sent_request: bool,
    output: VecDeque<SessionOutput>,
    output_bytes: usize,
    dropped_chunks: usize,
}

/// A running `kubectl` process, which is executed outside the simulation engine.
#[derive(Clone, Debug)]
pub struct ExternalProgram {
    pub id: ProcessId,
    pub pod: Arc<Pod>,
    pub argv: Vec<String>,
    pub cwd: String,
    /// Whether the service account's token is mounted.
    pub has_token: bool,
    /// Whether a user's `exec` or `attach` session started it, rather than the container's own command.
    pub is_in_session: bool,
    /// The standard input received so far.
    pub stdin: Vec<u8>,
    pub is_stdin_closed: bool,
}

impl SessionOutput {
    fn size(&self) -> usize {
        CHUNK_OVERHEAD_BYTES
            + match self {
                SessionOutput::Stdout(bytes) | SessionOutput::Stderr(bytes) => bytes.len(),
                SessionOutput::Prompt(text) => text.len(),
            }
    }
}

impl Session {
    /// The output chunks from index `offset` on, excluding those that have been discarded.
    pub fn output_from(&self, offset: usize) -> impl Iterator<Item = &SessionOutput> {
        self.output.iter().skip(offset.saturating_sub(self.dropped_chunks))
    }

    /// The total number of output chunks that the session has produced so far.
    pub fn output_end(&self) -> usize {
        self.dropped_chunks + self.output.len()
    }

    fn push(&mut self, chunk: SessionOutput) {
        while self.output_bytes > 2 * MAX_OUTPUT_BYTES
            && let Some(oldest) = self.output.pop_front()
        {
            self.output_bytes -= oldest.size();
            self.dropped_chunks += 1;
        }
        self.output_bytes += chunk.size();
        self.output.push_back(chunk);
    }

    fn prompt(&mut self, setup: &ContainerSetup, cwd: &str) {
        let (user, sign) =
            if setup.user.uid == 0 { ("root", '#') } else { ("I have no name!", '$') };
        self.push(SessionOutput::Prompt(match setup.flavour {
            _ if self.is_bash => format!("{user}@{}:{cwd}{sign} ", setup.hostname),
            Flavour::Gnu => format!("{sign} "),
            Flavour::Busybox | Flavour::Busybox128 => format!("{cwd} {sign} "),
        }));
    }

    fn end(&mut self, code: i32) {
        (self.exit_code, self.is_reading_stdin, self.awaits_reply) = (Some(code), false, false);
    }
}

pub(super) const fn session_of(event: &Event) -> Option<Pid> {
    match event {
        Event::Output { session, .. }
        | Event::Prompt { session, .. }
        | Event::Exited { session, .. }
        | Event::Network { session, .. }
        | Event::External { session, .. }
        | Event::Assumed { session, .. }
        | Event::Skipped { session, .. }
        | Event::ProgramStarted { session, .. }
        | Event::NotSimulated { session, .. } => Some(*session),
        Event::Cancelled { .. } | Event::Signalled { .. } => None,
    }
}

impl Runtime {
    /// A session that is running or has ended recently.
    pub fn session(&self, id: SessionId) -> Option<&Session> {
        self.processes.sessions.get(&id).map(|session| &**session)
    }

    pub(super) fn start_session(
        &mut self,
        cx: &mut Cx<'_>,
        id: SessionId,
        container: ContainerId,
        argv: Vec<String>,
        stdin: Stdin,
    ) {
        let ended =
            self.processes.sessions.iter().rev().filter(|(_, session)| session.exit_code.is_some());
        for old in ended.skip(MAX_ENDED_SESSIONS).map(|(id, _)| *id).collect::<Vec<_>>() {
            self.processes.sessions.remove(&old);
        }
        self.enter(cx, container);
        let sandbox =
            self.containers.get(&container).map(|process| process.sandbox).unwrap_or_default();
        let start_error = self.exec_error(container, argv.first());
        let mut session =
            Session { sandbox, container, pid: MAIN, stdin, start_error, ..Session::default() };
        if let Some(shell) = self.shell_mut(container).filter(|_| session.start_error.is_none()) {
            let main = &shell.setup.launch.spawn;
            session.is_bash =
                argv.iter().chain(&main.argv).next().is_some_and(|name| name.ends_with("bash"));
            session.is_listing = argv.len() <= 2 && argv.first().is_some_and(|name| name == "ls");
            if argv.is_empty() {
                session.stdin = if stdin == Stdin::Closed { stdin } else { main.stdin };
                if session.stdin == Stdin::Terminal && shell.table.is_waiting_for_command(MAIN) {
                    session.prompt(&shell.setup, shell.table.cwd(MAIN).unwrap_or("/"));
                }
            } else {
                let mut spawn = Spawn { argv, stdin, ..main.clone() };
                spawn.env.extend(
                    (stdin == Stdin::Terminal).then(|| ("TERM".to_owned(), "xterm".to_owned())),
                );
                session.pid = shell.table.spawn(spawn);
                // In an `exec` session, treat variables that the manifest does not set as empty instead of
                // unknown. This is safe because no verdict depends on a session.
                shell.table.set_unknown_variables(
                    session.pid,
                    &shell.setup.launch.unknown_variables,
                    false,
                );
            }
        } else {
            session.end(127);
        }
        self.processes.sessions.insert(id, Shared::new(session));
        self.with_shell(cx, container, |_| {});
    }

    /// Source: opencontainers/runc:libcontainer/setns_init_linux.go.
    pub(super) fn exec_error(&self, id: ContainerId, program: Option<&String>) -> Option<String> {
        let Some(shell) = self.shell(id).filter(|shell| shell.schedule.ended_at.is_none()) else {
            return Some("cannot exec in a stopped container".to_owned());
        };
        let program = program.filter(|program| {
            self.image_of(id).is_some_and(|image| image.lacks(program, shell.history))
        })?;
        let reason = if program.contains('/') {
            let content = self.pod_of(id)?.read(id, program);
            if matches!(content, FileContent::Bytes(_))
                || content == FileContent::Unknown && shell.history.has_prepared
            {
                return None;
            }
            format!("stat {program}: no such file or directory")
        } else {
            "executable file not found in $PATH".to_owned()
        };
        Some(format!(
            "OCI runtime exec failed: exec failed: unable to start container process: exec: {program:?}: {reason}"
        ))
    }

    pub(super) fn send_input(
        &mut self,
        cx: &mut Cx<'_>,
        id: SessionId,
        input: &dyn Fn(&mut ProcessTable, Pid),
    ) {
        let Some(session) = self.processes.sessions.get_mut(&id) else { return };
        let (container, pid) = (session.container, session.pid);
        if session.exit_code.is_none() && (pid != MAIN || session.stdin != Stdin::Closed) {
            session.has_changed |= pid == MAIN;
            session.input_count += 1;
            self.with_shell(cx, container, |shell| input(&mut shell.table, pid));
        }
    }

    /// Whether a container's standard input closes when the first attached client leaves.
    fn has_stdin_once(&self, id: ContainerId) -> bool {
        self.image_of(id).is_some_and(|image| image.field("stdinOnce") == true)
    }

    /// Source: containerd/containerd:internal/cri/io/container_io.go `Attach`.
    pub(super) fn close_input(&mut self, cx: &mut Cx<'_>, id: SessionId) {
        let Some(session) = self.session(id) else { return };
        if session.pid == MAIN
            && session.stdin == Stdin::Open
            && !self.has_stdin_once(session.container)
        {
            return self.hang_up(cx, id);
        }
        self.send_input(cx, id, &|table, pid| table.close_stdin(pid));
    }

    pub(super) fn hang_up(&mut self, cx: &mut Cx<'_>, id: SessionId) {
        let Some(session) = self.session(id) else { return };
        if session.pid != MAIN {
            self.send_input(cx, id, &|table, pid| table.hang_up(pid));
        } else if session.stdin == Stdin::Open && self.has_stdin_once(session.container) {
            self.send_input(cx, id, &|table, pid| table.close_stdin(pid));
        }
        if let Some(session) =
            self.processes.sessions.get_mut(&id).filter(|session| session.exit_code.is_none())
        {
            session.end(0);
        }
    }

    pub(super) fn forward_to_sessions(&mut self, id: ContainerId, event: &Event) {
        let open = self.processes.sessions.values_mut();
        for session in open.filter(|session| session.container == id && session.exit_code.is_none())
        {
            let pod = self.processes.pods.get_mut(&session.sandbox);
            let Some(shell) = pod.and_then(|pod| pod.containers.get_mut(&id)) else { continue };
            if session_of(event).is_some_and(|pid| pid != session.pid) {
                session.has_changed |= matches!(event, Event::Output { session: MAIN, .. });
                continue;
            }
            match event {
                Event::Output { stream: Stream::Stdout, bytes, .. } => {
                    session.push(SessionOutput::Stdout(bytes.clone()))
                }
                Event::Output { stream: Stream::Stderr, bytes, .. } => {
                    session.push(SessionOutput::Stderr(bytes.clone()))
                }
                Event::Prompt { continuation: true, .. } => {
                    session.push(SessionOutput::Prompt("> ".to_owned()))
                }
                Event::Prompt { cwd, .. } => session.prompt(&shell.setup, cwd),
                Event::Exited { code, .. } => {
                    let leaves_processes = shell.table.has_processes(session.pid);
                    session.has_changed |= leaves_processes;
                    shell.schedule.is_self_contained &= !leaves_processes;
                    let is_partial_listing = session.is_listing
                        && session.not_simulated.is_some()
                        && matches!(session.output.front(), Some(SessionOutput::Stdout(_)));
                    session.end(if is_partial_listing { 0 } else { *code });
                }
                Event::Network { .. } | Event::External { .. } => session.has_sent_request = true,
                Event::Signalled { .. } => {
                    (session.has_changed, shell.schedule.is_self_contained) = (true, false)
                }
                Event::NotSimulated { what, .. } => {
                    session.not_simulated = Some(what.to_string());
                    session.push(SessionOutput::Stderr(
                        format!("[prova] {}\n", describe(what)).into_bytes(),
                    ));
                }
                Event::ProgramStarted { .. } => session.has_changed = true,
                Event::Cancelled { .. } | Event::Assumed { .. } | Event::Skipped { .. } => {}
            }
        }
    }

    /// Marks all open sessions of a pod as having changed its state, after a write in that pod.
    pub(super) fn note_change_in_sessions(&mut self, sandbox: SandboxId) {
        let open = self.processes.sessions.values_mut();
        for session in
            open.filter(|session| session.sandbox == sandbox && session.exit_code.is_none())
        {
            session.has_changed = true;
        }
    }

    /// Updates whether each open session of a pod is waiting for input or for a reply. Returns whether the
    /// pod has any open sessions.
    pub(super) fn update_sessions(&mut self, sandbox: SandboxId) -> bool {
        let (pod, mut has_sessions) = (self.processes.pods.get(&sandbox), false);
        let open = self.processes.sessions.values_mut();
        for session in
            open.filter(|session| session.sandbox == sandbox && session.exit_code.is_none())
        {
            let Some(shell) = pod.and_then(|pod| pod.containers.get(&session.container)) else {
                continue;
            };
            session.is_reading_stdin = shell.table.is_reading_stdin(session.pid);
            session.awaits_reply = session.has_sent_request
                && !session.is_reading_stdin
                && !shell.table.is_sleeping(session.pid);
            has_sessions = true;
        }
        has_sessions
    }

    /// Ends the sessions and external programs of a container that has exited with `code`.
    pub(super) fn end_sessions(&mut self, id: ContainerId, code: i32) {
        let open = self.processes.sessions.values_mut();
        for session in open.filter(|session| session.container == id && session.exit_code.is_none())
        {
            let code = if session.pid == MAIN { code } else { SIGKILLED };
            session.end(code);
        }
        let programs = self.processes.externals.keys().filter(|program| program.container == id);
        programs
            .copied()
            .collect::<Vec<_>>()
            .into_iter()
            .for_each(|program| self.remove_external(program));
    }

    pub fn external_programs(&self) -> impl Iterator<Item = &ExternalProgram> {
        self.processes.externals.values()
    }

    pub(super) fn add_external(
        &mut self,
        id: ProcessId,
        leader: Pid,
        argv: Vec<String>,
        cwd: String,
    ) {
        let Some(setup) = self.shell(id.container).map(|shell| &shell.setup) else { return };
        let has_token = setup.mounts.iter().any(|mount| mount.path == SERVICE_ACCOUNT_PATH);
        // A program that does not read standard input must not consume it, because the shell may read it
        // later.
        let is_stdin_closed =
            !argv.iter().any(|word| ["-", "-f-", "-f=-", "--filename=-"].contains(&word.as_str()));
        let is_in_session = (self.processes.sessions.values()).any(|session| {
            (session.container, session.pid) == (id.container, leader)
                && (leader != MAIN || session.input_count > 0)
        });
        let program = ExternalProgram {
            id,
            pod: setup.pod.clone(),
            argv,
            cwd,
            has_token,
            is_in_session,
            stdin: Vec::new(),
            is_stdin_closed,
        };
        self.processes.externals.insert(id, program);
        self.processes.changes.get_or_insert_default().has_external_programs = true;
    }

    pub(super) fn remove_external(&mut self, id: ProcessId) {
        self.processes.externals.remove(&id);
        self.processes.changes.get_or_insert_default().has_external_programs = true;
    }

    pub(super) fn read_external_input(&mut self, now: SimTime, sandbox: SandboxId) {
        for program in
            self.processes.externals.values_mut().filter(|program| !program.is_stdin_closed)
        {
            let pod = self.processes.pods.get_mut(&sandbox);
            let Some(shell) = pod.and_then(|pod| pod.containers.get_mut(&program.id.container))
            else {
                continue;
            };
            let (bytes, has_ended) = shell.table.external_stdin(program.id.pid);
            if has_ended || !bytes.is_empty() {
                program.stdin.extend(bytes);
                program.is_stdin_closed = has_ended || program.stdin.len() > MAX_BUFFER_BYTES;
                shell.schedule.wake_by(now);
                self.processes.changes.get_or_insert_default().has_external_programs = true;
            }
        }
    }
}
