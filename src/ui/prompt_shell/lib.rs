//! The student's shell, on a workstation outside the cluster. The dashboard, incidents and `prova shell` are
//! front ends of it.
//!
//! A front end calls [`Workstation::poll`], prints the output, and does what the [`Status`] asks for.
//!
//! Invariant: the workstation reaches the cluster only through API requests and journaled steps, so a session replays without it.
//!
//! Invariant: a background job waits for the clock, and never moves it beyond the nanosecond that the journal gives
//! each action. Otherwise a loop that was started with `&` would always have work, and the prompt would not return.
//!
//! | File | Contents |
//! |---|---|
//! | `files` | the session's files, laid over the working folder |
//! | `programs` | `sleep`, `watch`, the editor, `save` and `rewind` |
//! | `pager` | `less` and `more` |
//! | `minikube` | `minikube ip` and `minikube service --url` |
//! | `kubectl` | the built-in kubectl as a process |
//! | `command_rate` | the limit on how fast a loop starts kubectl and etcdctl |
//! | `background_writes` | the wait for background jobs when a session ends |
//! | `write_limits` | writes at the end of a run, and in a session that is too long |
//! | `etcdctl` | etcdctl as a process |
//! | `steps` | `:do`, and the journaling of steps |
//! | `step_advice` | the `:do` line that replaces a refused command |
//! | `run_processes` | running the shell's processes until all of them wait |
//! | `shell_events` | the events of the shell's processes |
//! | `network` | requests to the cluster and to forwarded ports |
//! | `output` | what a command prints |
//! | `api_proxy` | requests to the API server, directly or through `kubectl proxy` |
//! | `assumed_images` | the note that an image is only assumed to exist |
//! | `refusals` | messages about what is not simulated |
//! | `windows_paths` | the hint for a path with backslashes |
//! | `settings` | saving and restoring the user's shell settings |
//! | `host_effect` | the side effects that the front end (terminal or browser) executes |
//! | `command_line` | the optional `kubectl` |
//! | `completion` | the Tab key |
//! | `typed_command` | the text under which a command is journaled, with secrets hidden |

use prova_api as api;
use prova_course as course;
use prova_kernel as kernel;
use prova_narration as narration;
use prova_runner as runner;
use prova_scenario as scenario;
use prova_ui_texts as ui_texts;
use prova_wire as wire;

mod api_proxy;
mod assumed_images;
mod background_writes;
mod command_line;
mod command_rate;
mod completion;
mod etcdctl;
mod files;
mod host_effect;
mod kubectl;
mod minikube;
mod network;
mod output;
mod pager;
mod programs;
mod refusals;
mod run_processes;
mod settings;
mod shell_events;
mod status;
mod step_advice;
mod steps;
mod typed_command;
mod windows_paths;
mod write_limits;

use std::collections::BTreeMap;

use prova_shell::{Pid, ProcessTable, Spawn, Stdin, signals};

use crate::course::Exercise;
use crate::course::exercise_revision::workspace_path;
use crate::kernel::{SimTime, Span};
use crate::runner::{KubectlSession, Timeline};
use crate::ui_texts::shell::ShellText;
use crate::ui_texts::{Key as _, Lang};

use background_writes::BackgroundWait;
pub use command_line::{join_words, with_kubectl};
pub use files::{FileContent, FileVersion};
use files::{HOME, SessionFiles};
pub use host_effect::HostEffect;
pub use kubectl::separate_exec;
pub use output::{Output, screen_text};
use programs::Job;
pub use prova_shell::limits::MAX_BUFFER_BYTES as MAX_LINE_BYTES;
pub use prova_shell::line_editor::{LineEditor, MAX_HISTORY_ENTRIES};
pub use status::{Status, last_job_turn, next_job_turn};
pub use steps::parse_typed_step;
pub use typed_command::{kubectl_text, values_of_secret};

/// The virtual time between two polls of a command that waits for the cluster.
const POLL_INTERVAL: Span = Span::millis(50);
/// The maximum number of `run_round` calls in one poll. The limit lets a front end read Ctrl-C during an
/// endless loop.
const MAX_ROUNDS: u32 = 200;

/// The front end's result for a [`HostEffect`]: file names with their contents, or an error message.
pub type HostFiles = Result<Vec<(String, Vec<u8>)>, String>;

/// The operation or job that is waiting for the front end to execute an effect.
#[derive(Debug)]
enum Recipient {
    /// This path of the working folder is being loaded.
    Load(String),
    /// This file is being written to the exercise's folder.
    WriteBack(String),
    Job(Pid),
}

#[derive(Debug)]
pub struct Workstation {
    pub lang: Lang,
    /// How far back `rewind` may go, if the front end allows it.
    pub earliest_time: Option<SimTime>,
    /// Whether the front end gives the run a later end when [`Self::take_extension_request`] asks for one.
    pub can_extend_run: bool,
    /// Whether the commands are a part of a teacher's course, so that YAML which `kubectl` refuses is only a warning.
    pub is_stored_work: bool,
    needs_extension: bool,
    line_writes: write_limits::LineWrites,
    /// Whether the background jobs end with the present wait for them.
    is_ending: bool,
    /// Whether kubectl looks for a file in the working folder before the exercise's folder.
    prefers_working_folder: bool,
    is_interactive: bool,
    is_incident: bool,
    /// Whether etcdctl may be used. Most incidents refuse it.
    allows_etcdctl: bool,
    table: ProcessTable,
    shell: Pid,
    files: SessionFiles,
    jobs: BTreeMap<Pid, Job>,
    network: network::Network,
    status: Status,
    label: String,
    output: Vec<Output>,
    effect: Option<HostEffect>,
    recipient: Option<Recipient>,
    now: SimTime,
    /// The offset of the processes' clock from virtual time. A rewind increases it, because that clock must
    /// not go back.
    rewound_seconds: u64,
    wake_at: Option<SimTime>,
    exit_code: Option<i32>,
    background_wait: BackgroundWait,
    /// The number of foreground `sleep` calls since the last line of input.
    sleep_count: u32,
    /// The number of turns that `wait` has given to background jobs since the last line of input.
    wait_turns: u32,
    command_rate: command_rate::CommandRate,
    /// The start time of the last `kubectl exec`.
    last_exec_at: Option<SimTime>,
    /// The etcdctl commands whose process was ended, and whose step still has to be stopped.
    interrupted_steps: Vec<etcdctl::RunningStep>,
    /// The kubectl commands that Ctrl-C has ended, and whose connection to a pod still has to be closed.
    interrupted_sessions: Vec<KubectlSession>,
    /// The words of the current command that look like paths with backslashes.
    windows_paths: Vec<String>,
    image_note: assumed_images::ImageNote,
    /// Whether the user has been told, for the current command line, that a pod does not read a body.
    is_body_noted: bool,
    /// The pending advice for the last refused command. It is printed once the run is available to look up names.
    step_advice: Option<step_advice::StepAdvice>,
}

impl Workstation {
    /// Starts a shell in the exercise's folder, or else in the working folder. An interactive shell does not
    /// exit on errors, and lets the user omit `kubectl`.
    pub fn new(lang: Lang, exercise: Option<&Exercise>, is_interactive: bool) -> Workstation {
        let folder = exercise.map(|exercise| format!("{HOME}/{}", workspace_path(exercise, "")));
        let mut workstation = Workstation {
            lang,
            earliest_time: None,
            can_extend_run: false,
            is_stored_work: false,
            needs_extension: false,
            line_writes: write_limits::LineWrites::default(),
            is_ending: false,
            prefers_working_folder: false,
            is_interactive,
            is_incident: exercise.is_some_and(|exercise| exercise.incident.is_some()),
            allows_etcdctl: exercise
                .is_none_or(|exercise| exercise.incident.is_none() || exercise.is_etcd_incident()),
            table: ProcessTable::default(),
            shell: 0,
            files: SessionFiles::new(folder),
            jobs: BTreeMap::new(),
            network: network::Network::default(),
            status: Status::Ready,
            label: String::new(),
            output: Vec::new(),
            effect: None,
            recipient: None,
            now: SimTime::ZERO,
            rewound_seconds: 0,
            wake_at: None,
            exit_code: None,
            background_wait: BackgroundWait::NotWaiting,
            sleep_count: 0,
            wait_turns: 0,
            command_rate: command_rate::CommandRate::default(),
            last_exec_at: None,
            interrupted_steps: Vec::new(),
            interrupted_sessions: Vec::new(),
            windows_paths: Vec::new(),
            image_note: assumed_images::ImageNote::Idle,
            is_body_noted: false,
            step_advice: None,
        };
        workstation.restart_shell();
        workstation
    }

    /// Prepares a single command that the user runs in `subfolder` of the workspace, so that its file arguments are
    /// relative to that folder. Below the exercise's folder, the shell starts there.
    pub fn start_in_subfolder(&mut self, subfolder: &str) {
        self.prefers_working_folder = true;
        self.files.start_in(format!("{HOME}/{subfolder}"));
        self.restart_shell();
    }

    /// Ends all processes and starts a new shell. The files stay.
    pub fn restart_shell(&mut self) {
        let env = [("HOME", HOME), ("PATH", "/usr/local/bin:/usr/bin:/bin"), ("USER", "student")];
        self.table = ProcessTable::for_workstation(match self.lang {
            Lang::Tr => |bytes| files::decode_script(bytes, Lang::Tr),
            Lang::En => |bytes| files::decode_script(bytes, Lang::En),
        });
        self.shell = self.table.spawn(Spawn {
            argv: vec!["bash".to_owned()],
            env: env.map(|(name, value)| (name.to_owned(), value.to_owned())).into(),
            cwd: self.files.start_directory().to_owned(),
            stdin: if self.is_interactive { Stdin::Terminal } else { Stdin::Open },
        });
        std::mem::take(&mut self.jobs).into_values().for_each(|job| self.on_job_cancelled(job));
        (self.network, self.recipient, self.effect) = Default::default();
        (self.exit_code, self.status) = (None, Status::Ready);
        self.run_processes();
    }

    pub fn status(&self) -> Status {
        self.status
    }

    /// The exit code of the last command line, or `None` while it runs.
    pub fn last_exit_code(&self) -> Option<i32> {
        self.table.last_status(self.shell).filter(|_| self.status == Status::Ready)
    }

    /// Whether the prompt has returned, and a job goes on behind it.
    pub fn has_background_job(&self) -> bool {
        self.status == Status::Ready && self.table.process_count() > 1
    }

    /// Whether no command is running, including background jobs.
    pub fn is_idle(&self) -> bool {
        self.status == Status::Ready
            && self.table.process_count() == 1
            && self.interrupted_steps.is_empty()
            && self.interrupted_sessions.is_empty()
    }

    /// The prompt text before the input line, if the shell is waiting for a line.
    pub fn prompt(&self) -> Option<&str> {
        let reading = (self.status == Status::Reading).then_some(self.label.as_str());
        reading.or((self.status == Status::Ready).then_some("$ "))
    }

    /// Whether the next line continues a command, as the lines of a here-document do.
    pub fn is_continuing_command(&self) -> bool {
        self.prompt() == Some("> ")
    }

    /// Sends a line of input, and returns it with `kubectl` in front if the user left that word out.
    pub fn enter_line(&mut self, line: &str) -> String {
        let is_command = self.status == Status::Ready;
        if is_command {
            self.files.forget_working_folder();
            self.windows_paths.clear();
        }
        self.remember_windows_paths(line);
        let line =
            if is_command && self.is_interactive { with_kubectl(line) } else { line.to_owned() };
        if is_command {
            self.network.on_command_line(&line, self.table.process_count() > 1);
        }
        let quoted = if is_command { steps::quote_step(&line) } else { None };
        self.table
            .write_stdin(self.shell, format!("{}\n", quoted.as_ref().unwrap_or(&line)).as_bytes());
        self.on_input();
        line
    }

    /// Signals the end of input, on Ctrl-D or at the end of a script.
    pub fn end_input(&mut self) {
        // Writing to stdin grants the shell extra execution steps. An empty write therefore lets it run even
        // if background jobs have used up its step budget.
        self.table.write_stdin(self.shell, &[]);
        self.table.close_stdin(self.shell);
        self.on_input();
    }

    /// Handles Ctrl-C, which ends the line unless a pod has the terminal (`-t`).
    pub fn interrupt(&mut self) {
        if !self.interrupt_pod() {
            self.table.interrupt(self.shell);
        }
        self.on_input();
    }

    /// Ends the foreground command, even one that ignores Ctrl-C.
    pub fn stop_command(&mut self) {
        if self.status == Status::Ready {
            return;
        }
        (self.recipient, self.effect) = (None, None);
        self.table.interrupt(self.shell);
        self.run_processes();
        self.status = Status::Ready;
        if !self.table.is_waiting_for_command(self.shell) {
            self.restart_shell();
        }
    }

    /// Ends the running commands, because they have observed state that the rewind discarded. If another run
    /// was opened, its times are unrelated, so the files are not rewound.
    pub fn on_rewind(&mut self, is_other_run: bool) {
        self.stop_command();
        self.table.kill_background_jobs();
        self.jobs.keys().for_each(|pid| self.table.signal(*pid, signals::KILL));
        // Stopping their steps would be an action at the new time, which discards the later actions.
        self.run_processes();
        self.interrupted_steps.clear();
        self.interrupted_sessions.clear();
        self.network.drop_background_requests();
        self.background_wait = BackgroundWait::NotWaiting;
        if is_other_run {
            self.files.forget_history();
        }
    }

    fn on_input(&mut self) {
        self.command_rate = command_rate::CommandRate::default();
        self.line_writes = write_limits::LineWrites::default();
        (self.is_body_noted, self.network.is_name_unknown) = (false, false);
        (self.sleep_count, self.wait_turns) = (0, 0);
        (self.status, self.label) = (Status::Busy, String::new());
    }

    /// Adds a file to the session's working folder.
    pub fn add_file(&mut self, name: &str, text: &str) {
        let _ = self.files.write(&format!("{HOME}/{name}"), text.as_bytes(), SimTime::ZERO);
    }

    /// The files of the working folder that exist only in this session.
    pub fn unsaved_files(&self) -> Vec<&str> {
        self.files.written().filter_map(files::host_name).collect()
    }

    pub fn take_output(&mut self) -> Vec<Output> {
        std::mem::take(&mut self.output)
    }

    pub fn take_effect(&mut self) -> Option<HostEffect> {
        self.effect.take()
    }

    /// Delivers the front end's result for the last effect to the operation or job that requested it.
    pub fn provide(&mut self, answer: HostFiles) {
        let (text, path, error) = match self.recipient.take() {
            None => return,
            Some(Recipient::Job(pid)) => {
                self.jobs.entry(pid).and_modify(|job| job.answer = Some(answer));
                return;
            }
            Some(Recipient::Load(path)) => {
                let error = self.files.load(&path, answer, self.lang);
                (ShellText::Unreadable, path, error)
            }
            Some(Recipient::WriteBack(path)) => {
                self.files.on_saved(&path, answer.is_ok());
                (ShellText::NotWritten, path, answer.err())
            }
        };
        if let Some(error) = error {
            let file = files::host_name(&path).unwrap_or(&path);
            self.note(&text.fill(self.lang, &[("file", file), ("why", &error)]));
        }
    }

    fn ask_host(&mut self, recipient: Recipient, effect: HostEffect) {
        (self.recipient, self.effect) = (Some(recipient), Some(effect));
    }

    /// Whether `path` is loaded. If not, asks the front end to load its next missing component.
    fn ensure_loaded(&mut self, path: &str) -> bool {
        let Some((path, effect)) = self.files.next_load(path) else { return true };
        self.ask_host(Recipient::Load(path), effect);
        false
    }

    /// Adds a message of Prova to the output.
    pub fn note(&mut self, text: &str) {
        self.output.push(Output::Note(format!("[prova] {text}")));
    }

    /// Runs until all processes are blocked. Only API writes, `etcdctl`, `exec` and `rewind` in the foreground
    /// change the virtual time.
    pub fn poll(&mut self, timeline: &mut Timeline) -> Status {
        timeline.set_extensible(self.can_extend_run);
        // Discard a blocked write from a client of the API server, so that it is not reported for
        // this shell.
        timeline.take_blocked_write();
        let is_blocked =
            (0..MAX_ROUNDS).any(|_| self.recipient.is_some() || !self.run_round(timeline));
        self.status = if is_blocked { self.blocked_status(timeline) } else { Status::Busy };
        timeline.set_extensible(false);
        self.needs_extension |= self.can_extend_run && self.is_stuck_at_end(timeline.end());
        if self.status == Status::Reading
            && self.is_interactive
            && let Some(Output::Stdout(bytes) | Output::Stderr(bytes)) = self.output.last_mut()
        {
            // An unterminated last line, such as the prompt of a shell in a pod, becomes the label of the
            // input line.
            let start = bytes.iter().rposition(|byte| *byte == b'\n').map_or(0, |end| end + 1);
            self.label += &screen_text(&bytes.split_off(start));
        }
        self.status
    }

    /// Polls each process, job and request once. Returns whether anything happened.
    fn run_round(&mut self, timeline: &mut Timeline) -> bool {
        let now = timeline.run().now();
        if now < self.now {
            self.rewound_seconds += self.now.as_secs() - now.as_secs() + 1;
        }
        self.now = now;
        self.seek_files(now);
        self.note_assumed_image(timeline);
        // The clock has moved since the last poll, so a command must see its response before its timeout.
        let mut is_active = self.limit_writes(true, timeline, Self::poll_background_requests);
        is_active |= self.run_processes();
        self.note_step_advice(timeline.run());
        self.stop_interrupted_steps(timeline);
        self.close_interrupted_sessions(timeline);
        let jobs: Vec<(Pid, bool)> =
            self.jobs.values().map(|job| (job.pid, job.is_background)).collect();
        for (pid, is_background) in jobs {
            let run = |shell: &mut Self, timeline: &mut Timeline| shell.run_job(pid, timeline);
            is_active |=
                self.recipient.is_none() && self.limit_writes(is_background, timeline, run);
        }
        // Poll network requests last, so that kubectl reports a forwarded connection before the client exits.
        is_active
            || self.limit_writes(false, timeline, Self::poll_foreground_requests)
            || timeline.run().now() != now
    }
}
