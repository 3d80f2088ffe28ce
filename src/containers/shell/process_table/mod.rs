//! The processes of one container or workstation.
//!
//! | File | Contents |
//! |---|---|
//! | `process` | the state of one process |
//! | `scheduler` | which process runs, and the budget of steps |
//! | `request_budget` | what a network request takes from that budget |
//! | `termination` | signals and exits |
//! | `background_jobs` | the processes that were started with `&` |
//! | `context` | a running process's access to the table and the host |
//! | `program_lookup` | finds and starts programs and scripts |
//! | `modeled_programs` | runs the programs that are not simulated |

mod background_jobs;
mod context;
mod modeled_programs;
mod process;
mod program_lookup;
mod request_budget;
mod scheduler;
mod termination;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

pub(crate) use context::Context;
use process::External;
pub(crate) use process::{Body, Environment, Process, Revision, Variable, Variables};
use request_budget::RequestPace;

use crate::command::{Input, Stop};
use crate::evaluator::Shell;
use crate::host::{Event, NotSimulated, Pid, Spawn, Stdin, Stream, signals};
use crate::limits::{BURST_STEPS, MAX_BUFFER_BYTES, STEPS_PER_SECOND};
use crate::network::NetworkReply;
use crate::streams::{Buffer, BufferId, Descriptor};
use crate::unknown::{self, Guess};

/// Linux's highest process ID.
const MAX_PID: Pid = 1 << 22;

/// The processes of one container or workstation. After any method that changes it, call [`Self::run`].
#[derive(Clone, Debug, Default)]
pub struct ProcessTable {
    /// The processes in order of creation, oldest first.
    pub(crate) processes: Vec<Process>,
    pub(crate) sessions: BTreeMap<Pid, Session>,
    buffers: BTreeMap<BufferId, Buffer>,
    /// Whether a descriptor has been closed since the buffers' readers and writers were last counted.
    needs_sweep: bool,
    pub(crate) events: Vec<Event>,
    last_pid: Pid,
    turns: u64,
    /// The last ID assigned to a buffer or a network request.
    last_id: u64,
    signal_count: u64,
    random_count: u64,
    /// Whether a budget of steps has delayed a request since `take_delayed_request` was last called.
    has_delayed_request: bool,
    /// Whether `date` supports only Unix timestamps (`+%s`), which scripts use to measure elapsed time.
    pub(crate) hides_calendar: bool,
    /// The function that decodes a script's bytes into text. It is set only on a workstation.
    pub(crate) script_decoder: Option<ScriptDecoder>,
}

type ScriptDecoder = fn(&[u8]) -> DecodedScript;

/// The text of a script.
#[derive(Debug)]
pub struct DecodedScript {
    pub text: String,
    /// Why the script must not run, if its bytes are not text.
    pub refusal: Option<String>,
}

#[derive(Clone, Debug, Default)]
pub(crate) struct Session {
    input: BufferId,
    stdin: Stdin,
    /// The remaining budget of steps. One expensive step can make it negative.
    steps: i64,
    refilled_at: u64,
    request_pace: RequestPace,
    /// The number of side effects, such as output or reading the clock. A loop that has any is not suspended
    /// as idle.
    effects: u64,
    /// Whether the session continues with an assumption when a result is unknown.
    pub(crate) assumes: bool,
    /// The guesses that have been reported, each with whether the script's control flow depended on it.
    pub(crate) guesses: BTreeSet<(Guess, bool)>,
    pub(crate) last_guess: Option<Guess>,
    pub(crate) skipped: Vec<NotSimulated>,
    /// The program or variable that last produced unknown text.
    pub(crate) unknown_source: String,
}

impl ProcessTable {
    /// Creates the process table of a container. Its first process is PID 1, which ignores the signals that
    /// it does not trap.
    pub fn new() -> Self {
        Self::default()
    }

    /// Creates the process table of a workstation. No process is PID 1. `decode` converts the bytes of a
    /// script to text.
    pub fn for_workstation(decode: fn(&[u8]) -> DecodedScript) -> Self {
        Self { last_pid: 1, script_decoder: Some(decode), ..Self::default() }
    }

    /// Starts a session.
    pub fn spawn(&mut self, spawn: Spawn) -> Pid {
        let pid = self.next_pid();
        let mut buffer = Buffer::new(Arc::default(), spawn.stdin != Stdin::Closed);
        buffer.is_terminal = spawn.stdin == Stdin::Terminal;
        let input = self.add_buffer(buffer);
        self.sessions.insert(
            pid,
            Session { input, stdin: spawn.stdin, steps: BURST_STEPS, ..Session::default() },
        );
        let output = |stream| Descriptor::Output(pid, stream);
        let mut env = Environment {
            cwd: crate::files::absolute_path("/", &format!("/{}", spawn.cwd)).into(),
            umask: 0o022,
            descriptors: [
                (0, Descriptor::Reader(input)),
                (1, output(Stream::Stdout)),
                (2, output(Stream::Stderr)),
            ]
            .into(),
            ..Environment::default()
        };
        spawn.env.iter().for_each(|(name, value)| env.variables.export(name, value));
        let argv = spawn.argv.into();
        self.processes.push(Process {
            pid,
            session: pid,
            group: pid,
            argv,
            env,
            ..Process::default()
        });
        pid
    }

    /// Adds a process such as nginx, which `ps` shows and `kill` can signal. [`Self::external_exit`] ends it.
    pub fn spawn_opaque(&mut self, argv: Vec<String>) -> Pid {
        let pid = self.spawn(Spawn { argv, ..Spawn::default() });
        self.make_opaque(pid);
        pid
    }

    /// Marks the values of these variables as unknown. If `image_may_set_more` is true, every unset
    /// upper-case variable that is expanded without a default is unknown too.
    pub fn set_unknown_variables(
        &mut self,
        session: Pid,
        names: &[String],
        image_may_set_more: bool,
    ) {
        let Some(process) = self.process_mut(session) else { return };
        process.env.variables.is_incomplete = image_may_set_more;
        for name in names {
            let unknown = Variable {
                value: Some("…".into()),
                is_exported: true,
                is_unknown: true,
                is_read_only: false,
            };
            process.env.variables.replace(name, Some(unknown));
        }
    }

    /// Lets a session continue with an assumption when a result is unknown. Each assumption is reported.
    pub fn assume_unknown_results(&mut self, session: Pid) {
        self.sessions.entry(session).and_modify(|session| session.assumes = true);
    }

    /// Makes the calendar date and the time of day unknown to `date`.
    pub const fn hide_calendar(&mut self) {
        self.hides_calendar = true;
    }

    /// Whether a session's first process is a shell in an infinite loop, which only a signal can end.
    pub fn is_in_endless_loop(&self, session: Pid) -> bool {
        self.shell(session).is_some_and(Shell::is_in_endless_loop)
    }

    pub fn is_alive(&self, pid: Pid) -> bool {
        self.process(pid).is_some()
    }

    /// Whether a process has a trap or a handler for a signal.
    pub fn handles(&self, pid: Pid, signal: u8) -> bool {
        self.process(pid).is_some_and(|process| process.env.handles(signal))
    }

    fn has_open_stdin(&self, pid: Pid) -> bool {
        self.session_of_stream(pid, 0).is_some_and(|session| session.stdin != Stdin::Closed)
    }

    /// Appends to a session's standard input. The session ends if its unread input exceeds the limit.
    pub fn write_stdin(&mut self, session: Pid, bytes: &[u8]) {
        // Grant extra steps, so that a typed line runs even if a background job has used up the step budget
        // and the clock is paused.
        self.grant_steps(session, BURST_STEPS);
        let Some(input) = self.input_mut(session).filter(|input| input.has_writer) else { return };
        if input.unread().len() + bytes.len() > MAX_BUFFER_BYTES {
            let message = format!("sh: more than {} MiB of unread input\n", MAX_BUFFER_BYTES >> 20);
            self.emit(session, Stream::Stderr, message.as_bytes());
            return self.kill_session(session);
        }
        input.write(bytes);
    }

    /// Closes a session's standard input. On a terminal this acts as Ctrl-D, so only one reader sees the end
    /// of the file.
    pub fn close_stdin(&mut self, session: Pid) {
        let Some(input) = self.input_mut(session) else { return };
        input.has_end_mark = true;
        input.has_writer &= input.is_terminal;
    }

    /// Ctrl-C: discards unread input and interrupts the foreground processes.
    pub fn interrupt(&mut self, session: Pid) {
        self.input_mut(session).into_iter().for_each(Buffer::clear);
        let group = self.foreground(session);
        self.signal_all(|process| process.group == group, signals::INT);
        // PID 1 ignores signals that it does not handle, but a real shell handles `SIGINT` by exiting. End a
        // script that runs as PID 1 explicitly.
        let is_script = self.process(session).is_some_and(|process| {
            !process.is_interactive && !process.env.traps.contains_key(&signals::INT)
        });
        if session == 1 && group == 1 && is_script && self.shell(session).is_some() {
            self.exit(session, 128 + i32::from(signals::INT));
        }
    }

    /// Handles the client's disconnection. Only a session with a terminal gets `SIGHUP`, and its background
    /// jobs keep running.
    pub fn hang_up(&mut self, session: Pid) {
        let group = self.foreground(session);
        let Some(input) = self.input_mut(session) else { return };
        input.has_writer = false;
        if input.is_terminal {
            self.signal_all(|process| [group, session].contains(&process.group), signals::HUP);
        }
    }

    /// Kills all processes of the session.
    pub fn kill_session(&mut self, session: Pid) {
        self.signal_all(|process| process.session == session, signals::KILL);
    }

    /// Sends a signal from outside the container. Unlike a signal from inside, `KILL` then also ends PID 1.
    pub fn signal(&mut self, pid: Pid, signal: u8) {
        self.signal_all(|process| process.pid == pid, signal);
    }

    /// Delivers the reply to an [`Event::Network`] request. The reply is dropped if the command no longer
    /// waits for it.
    pub fn answer(&mut self, id: u64, reply: NetworkReply) {
        if let Some(process) = self.processes.iter_mut().find(|process| process.request == Some(id))
        {
            // If the packet was dropped, keep the request pending, so that the command counts as waiting for
            // its timeout rather than as sleeping.
            let is_dropped =
                matches!(reply, NetworkReply::TimedOut { .. } | NetworkReply::NoServer);
            let is_success = matches!(reply, NetworkReply::Http { status: 200..300, .. });
            (process.request, process.reply) = (is_dropped.then_some(id), Some(reply));
            (process.wait.is_blocked, process.wait.is_urgent) = (false, true);
            if is_success {
                let session = process.session;
                self.refill_after_response(session);
            }
        }
    }

    pub fn is_reading_stdin(&self, session: Pid) -> bool {
        let Some(session) = self.sessions.get(&session) else { return false };
        self.live().any(|process| process.wait.input == Some(session.input))
    }

    /// Whether the session's shell is waiting for a new command, rather than for a continuation line.
    pub fn is_waiting_for_command(&self, session: Pid) -> bool {
        self.is_reading_stdin(session)
            && self.shell(session).is_some_and(Shell::is_between_commands)
    }

    /// `$?` of the session's shell.
    pub fn last_status(&self, session: Pid) -> Option<i32> {
        self.shell(session).map(Shell::status)
    }

    /// Returns commands that recreate this shell's working directory, variables and aliases in a new shell.
    pub fn settings_script(&self, shell: Pid) -> Vec<String> {
        let Some(process) = self.process(shell) else { return Vec::new() };
        let quote = crate::grammar::quote;
        let variables = process.env.variables.iter().filter_map(|(name, variable)| {
            let prefix = if variable.is_exported { "export " } else { "" };
            Some(format!(
                "{prefix}{name}={}",
                quote(variable.value.as_deref().filter(|_| !variable.is_read_only)?)
            ))
        });
        let mut script: Vec<String> =
            variables.chain([format!("cd {}", quote(&process.env.cwd))]).collect();
        if let Body::Shell(shell) = &process.body {
            script.extend(
                shell
                    .aliases()
                    .iter()
                    .map(|(name, text)| format!("alias {}", quote(&format!("{name}={text}")))),
            );
        }
        script
    }

    /// Whether any process of the session is still running, including background jobs.
    pub fn has_processes(&self, session: Pid) -> bool {
        self.live().any(|process| process.session == session)
    }

    pub fn process_count(&self) -> usize {
        self.live().count()
    }

    /// Whether a process of the session waits for time to pass, other than for a request's timeout.
    pub fn is_sleeping(&self, session: Pid) -> bool {
        self.live().any(|process| {
            process.session == session && process.wait.until.is_some() && process.request.is_none()
        })
    }

    pub fn is_opaque(&self, pid: Pid) -> bool {
        self.process(pid).is_some_and(|process| {
            matches!(process.body, Body::External(External { is_opaque: true, .. }))
        })
    }

    /// Whether the process was started with `&`, so that Ctrl-C does not reach it.
    pub fn is_background(&self, pid: Pid) -> bool {
        self.process(pid).is_some_and(|process| {
            process.group != self.foreground(process.session)
                || process.env.traps.get(&signals::INT).is_some_and(|action| action.is_empty())
        })
    }

    pub fn cwd(&self, pid: Pid) -> Option<&str> {
        Some(&self.process(pid)?.env.cwd)
    }

    /// Whether the descriptor is the session's input or output, as opposed to a pipe or a file.
    pub fn is_session_stream(&self, pid: Pid, fd: u8) -> bool {
        self.session_of_stream(pid, fd).is_some()
    }

    pub fn is_terminal(&self, pid: Pid, fd: u8) -> bool {
        self.session_of_stream(pid, fd).is_some_and(|session| session.stdin == Stdin::Terminal)
    }

    /// Removes and returns the input available to an external program, and whether that input has ended. If
    /// it has not, run the table and call this again. The program is terminated if its input exceeds the
    /// limit.
    pub fn external_stdin(&mut self, pid: Pid) -> (Vec<u8>, bool) {
        let descriptor = self.process(pid).and_then(|process| process.env.descriptors.get(&0));
        let Some(&Descriptor::Reader(id)) = descriptor else { return (Vec::new(), true) };
        let mut bytes = Vec::new();
        let has_ended = loop {
            match self
                .buffers
                .get_mut(&id)
                .map_or(Input::End, |buffer| buffer.read(Some(usize::MAX)))
            {
                Input::Data(more) => bytes.extend(more),
                Input::Pending => break false,
                Input::End => break true,
            }
        };
        let Some(Process { body: Body::External(external), wait, .. }) = self.process_mut(pid)
        else {
            return (bytes, true);
        };
        wait.input = (!has_ended).then_some(id);
        external.read_bytes += bytes.len();
        if unknown::has_marker(&bytes) {
            let what = NotSimulated::Output(String::new());
            self.external_not_simulated(pid, what);
            self.events.push(Event::Cancelled { pid });
            return (Vec::new(), false);
        } else if external.read_bytes > MAX_BUFFER_BYTES {
            let limit = Stop::Limit(1, "out of memory".into());
            self.update_external(pid, |external| external.result = Some(Err(limit)));
            self.events.push(Event::Cancelled { pid });
            return (Vec::new(), false);
        }
        (bytes, has_ended)
    }

    pub fn external_output(&mut self, pid: Pid, stream: Stream, bytes: &[u8]) {
        self.update_external(pid, |external| external.output.push((stream, bytes.to_vec())));
    }

    pub fn external_exit(&mut self, pid: Pid, code: i32) {
        self.update_external(pid, |external| external.result = Some(Ok(code)));
    }

    /// Ends an external program whose result is unknown.
    pub fn external_not_simulated(&mut self, pid: Pid, what: NotSimulated) {
        self.update_external(pid, |external| external.result = Some(Err(what.into())));
    }

    fn update_external(&mut self, pid: Pid, update: impl FnOnce(&mut External)) {
        if let Some(Process { body: Body::External(external), wait, .. }) = self.process_mut(pid) {
            (wait.is_blocked, wait.is_urgent) = (false, true);
            update(external);
        }
    }

    pub(crate) fn live(&self) -> impl Iterator<Item = &Process> {
        self.processes.iter().filter(|process| !process.has_exited)
    }

    pub(crate) fn process(&self, pid: Pid) -> Option<&Process> {
        self.live().find(|process| process.pid == pid)
    }

    fn process_mut(&mut self, pid: Pid) -> Option<&mut Process> {
        self.processes.iter_mut().find(|process| process.pid == pid && !process.has_exited)
    }

    /// Returns the innermost interactive shell, or the session's first process if there is no such shell.
    fn foreground(&self, session: Pid) -> Pid {
        let shells =
            self.live().filter(|process| process.session == session && process.is_interactive);
        shells.last().map_or(session, |shell| shell.pid)
    }

    fn shell(&self, session: Pid) -> Option<&Shell> {
        let Body::Shell(shell) = &self.process(self.foreground(session))?.body else { return None };
        Some(shell)
    }

    fn session_of_stream(&self, pid: Pid, fd: u8) -> Option<&Session> {
        let process = self.process(pid)?;
        let descriptor = process.env.descriptors.get(&fd.into())?;
        self.sessions.get(&process.session).filter(|session| {
            *descriptor == Descriptor::Reader(session.input)
                || matches!(descriptor, Descriptor::Output(..))
        })
    }

    fn input_mut(&mut self, session: Pid) -> Option<&mut Buffer> {
        self.buffers.get_mut(&self.sessions.get(&session)?.input)
    }

    fn signal_all(&mut self, is_target: impl Fn(&Process) -> bool, signal: u8) {
        let targets = self.live().filter(|process| is_target(process));
        for (pid, session) in
            targets.map(|process| (process.pid, process.session)).collect::<Vec<_>>()
        {
            self.grant_steps(session, 10 * STEPS_PER_SECOND);
            self.deliver(pid, signal, None);
        }
    }

    fn grant_steps(&mut self, session: Pid, steps: i64) {
        self.sessions.entry(session).and_modify(|session| session.steps = session.steps.max(steps));
    }

    fn next_pid(&mut self) -> Pid {
        loop {
            self.last_pid = if self.last_pid < MAX_PID { self.last_pid + 1 } else { 2 };
            if self.process(self.last_pid).is_none() && !self.sessions.contains_key(&self.last_pid)
            {
                return self.last_pid;
            }
        }
    }

    fn add_buffer(&mut self, buffer: Buffer) -> BufferId {
        self.last_id += 1;
        self.needs_sweep = true;
        self.buffers.insert(self.last_id, buffer);
        self.last_id
    }

    fn emit(&mut self, to: Pid, on: Stream, more: &[u8]) {
        if unknown::has_marker(more) {
            return self.emit(to, on, &unknown::to_printable(more));
        }
        if let Some(Event::Output { session, stream, bytes }) = self.events.last_mut()
            && (*session, *stream) == (to, on)
        {
            return bytes.extend_from_slice(more);
        }
        self.events.push(Event::Output { session: to, stream: on, bytes: more.to_vec() });
    }
}
