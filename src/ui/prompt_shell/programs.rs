//! The programs that exist on the workstation but not in containers.

use std::task::Poll;

use prova_shell::files::{FileError, absolute_path};
use prova_shell::limits::PIPE_BYTES;
use prova_shell::{NotSimulated, Pid, Spawn, Stream};

use crate::HostEffect;
use crate::course::grading_texts::GradingMessage;
use crate::course::incident_journal::{MAX_TIME, parse_sleep_duration, time_limit_message};
use crate::kernel::{SimTime, Span};
use crate::narration::number_format::format_timestamp;
use crate::runner::{BlockedWrite, Timeline};
use crate::scenario::steps::Action;
use crate::ui_texts::Key as _;
use crate::ui_texts::shell::ShellText;

use super::etcdctl::EtcdctlProcess;
use super::files::host_name;
use super::kubectl::KubectlProcess;
use super::step_advice::StepAdvice;
use super::{HostFiles, Output, Recipient, Workstation};

pub(super) const PROGRAMS: [&str; 19] = [
    "kubectl", "k", "sleep", "watch", "vi", "vim", "nano", "save", "rewind", "clear", "help",
    "yardim", "yardım", "minikube", "etcdctl", ":do", ":eylem", "less", "more",
];

/// The maximum duration of a `sleep`. It is also used for `sleep infinity`.
const MAX_SLEEP: Span = Span::hours(1_000);

#[derive(Debug)]
pub(super) struct Job {
    pub(super) pid: Pid,
    pub(super) command: Spawn,
    /// Whether the program belongs to a job that was started with `&`, and so must not move the clock.
    pub(super) is_background: bool,
    pub(super) program: Program,
    /// The front end's result for the last effect that this job requested.
    pub(super) answer: Option<HostFiles>,
}

#[derive(Debug)]
pub(super) enum Program {
    /// The job has not started, and has no state besides its arguments.
    New,
    Kubectl(Box<KubectlProcess>),
    Etcdctl(Box<EtcdctlProcess>),
    Sleep(SimTime),
    Watch(Watch),
}

#[derive(Debug)]
pub(super) struct Watch {
    line: String,
    interval: Span,
    has_title: bool,
    next: SimTime,
    /// The shell session that is currently running the watched command.
    pub(super) session: Option<Pid>,
    screen: Vec<u8>,
    pub(super) is_refused: bool,
}

/// The result of polling a job once.
pub(super) enum Turn {
    Blocked,
    Active,
    Exit(i32),
    Fail(i32, String),
    NotSimulated(String),
}

impl Watch {
    pub(super) fn append(&mut self, bytes: &[u8]) {
        self.screen.extend(bytes.iter().take(PIPE_BYTES.saturating_sub(self.screen.len())));
    }
}

impl Job {
    pub(super) fn wake_at(&self, soon: SimTime) -> Option<SimTime> {
        match &self.program {
            Program::New | Program::Etcdctl(_) => Some(soon),
            Program::Kubectl(process) => (!process.is_listening()).then_some(soon),
            Program::Sleep(until) => Some(*until),
            Program::Watch(watch) => watch.session.is_none().then_some(watch.next),
        }
    }

    pub(super) fn name(&self) -> &str {
        self.command.argv.first().and_then(|path| path.rsplit('/').next()).unwrap_or_default()
    }

    pub(super) fn args(&self) -> &[String] {
        self.command.argv.get(1..).unwrap_or_default()
    }
}

impl Workstation {
    /// Polls a job once. Returns whether anything happened.
    pub(super) fn run_job(&mut self, pid: Pid, timeline: &mut Timeline) -> bool {
        let Some(mut job) = self.jobs.remove(&pid) else { return false };
        let turn = match &mut job.program {
            Program::New => self.start_program(&mut job, timeline),
            Program::Kubectl(process) => self.run_kubectl(process, job.answer.take(), timeline),
            Program::Etcdctl(process) => self.run_etcdctl(process, timeline),
            Program::Sleep(until) if self.now < *until => Turn::Blocked,
            Program::Sleep(_) => Turn::Exit(0),
            Program::Watch(watch) => self.run_watch(pid, watch, &job.command),
        };
        match turn {
            Turn::Blocked | Turn::Active => {
                self.jobs.insert(pid, job);
                return matches!(turn, Turn::Active);
            }
            Turn::Exit(code) => self.table.external_exit(pid, code),
            Turn::Fail(code, message) => {
                self.table.external_output(pid, Stream::Stderr, format!("{message}\n").as_bytes());
                self.table.external_exit(pid, code);
            }
            Turn::NotSimulated(feature) => {
                let command = job.name().to_owned();
                self.table.external_not_simulated(pid, NotSimulated::Feature { command, feature });
            }
        }
        self.network.close_ports(pid);
        true
    }

    /// Ends what a killed job has started.
    pub(super) fn on_job_cancelled(&mut self, job: Job) {
        match job.program {
            Program::Watch(watch) => {
                watch.session.into_iter().for_each(|session| self.table.kill_session(session));
            }
            Program::Etcdctl(process) => self.interrupted_steps.extend(process.into_endless_step()),
            Program::Kubectl(process) => {
                self.interrupted_sessions.extend(process.into_closing_session());
            }
            Program::New | Program::Sleep(_) => {}
        }
    }

    fn start_program(&mut self, job: &mut Job, timeline: &mut Timeline) -> Turn {
        // These wait for the front end and not for the clock, so a background loop of them would hold the prompt.
        let asks_host = job.answer.is_none() && ["vi", "vim", "nano", "save"].contains(&job.name());
        if asks_host && job.is_background && !self.command_rate.admit(true, self.now) {
            return Turn::Blocked;
        }
        let is_step = ["etcdctl", ":do", ":eylem"].contains(&job.name());
        if is_step && timeline.admit_write(false) == Err(BlockedWrite::AwaitsExtension) {
            return Turn::Blocked;
        }
        match job.name() {
            "less" | "more" => self.run_pager(job),
            "kubectl" | "k" => self.start_kubectl(job, timeline),
            "etcdctl" => self.start_etcdctl(job, timeline),
            ":do" | ":eylem" => self.run_step(job, timeline).unwrap_or_else(|turn| turn),
            "sleep" => self.start_sleep(job),
            "watch" => self.start_watch(job),
            "vi" | "vim" | "nano" => self.edit(job),
            "save" if job.args().first().is_some_and(|word| word == "--session") => {
                self.save_session(job)
            }
            "save" => self.save(job),
            "minikube" => self.run_minikube(job, timeline),
            "rewind" => self.rewind(job, timeline),
            "clear" => {
                self.output.push(Output::Clear);
                Turn::Exit(0)
            }
            _ => {
                let help = format!("{}\n", ShellText::Help.text(self.lang));
                self.table.external_output(job.pid, Stream::Stdout, help.as_bytes());
                Turn::Exit(0)
            }
        }
    }

    pub(super) fn usage(&self, example: &str) -> Turn {
        Turn::Fail(2, ShellText::Usage.fill(self.lang, &[("example", example)]))
    }

    fn start_sleep(&mut self, job: &mut Job) -> Turn {
        let spans = job.args().iter().map(|word| match word.strip_suffix('d') {
            Some(days) => {
                parse_sleep_duration(&format!("{days}h")).map(|span| span.saturating_mul(24))
            }
            None if word == "infinity" => Some(MAX_SLEEP),
            None => parse_sleep_duration(word),
        });
        let total = spans.reduce(|sum, span| Some((sum? + span?).min(MAX_SLEEP)));
        let Some(until) = total.flatten().map(|span| self.now + span) else {
            return Turn::Fail(
                2,
                format!("sleep: {}", GradingMessage::InvalidDuration.text(self.lang)),
            );
        };
        if self.is_incident && until >= MAX_TIME {
            return Turn::Fail(2, time_limit_message(self.lang));
        }
        self.sleep_count += u32::from(!job.is_background);
        job.program = Program::Sleep(until);
        Turn::Active
    }

    fn start_watch(&self, job: &mut Job) -> Turn {
        let (mut interval, mut has_title) = (Some(Span::secs(2)), true);
        let mut words = job.args().iter().map(String::as_str).peekable();
        while let Some(option) = words.next_if(|word| word.starts_with('-')) {
            match (option, option.strip_prefix("-n").or(option.strip_prefix("--interval="))) {
                ("-n" | "--interval", _) => interval = words.next().and_then(parse_sleep_duration),
                (_, Some(value)) => interval = parse_sleep_duration(value),
                ("-t" | "--no-title", _) => has_title = false,
                // Simplified: nothing is highlighted.
                ("-d" | "--differences" | "-c" | "--color" | "--", _) => {}
                _ => return Turn::NotSimulated(option.to_owned()),
            }
        }
        let line = words.collect::<Vec<_>>().join(" ");
        let Some(interval) = interval.filter(|_| !line.is_empty()) else {
            return self.usage("watch -n 5 kubectl get pods");
        };
        let (interval, next, screen) = (interval.max(Span::millis(100)), self.now, Vec::new());
        job.program = Program::Watch(Watch {
            line,
            interval,
            has_title,
            next,
            session: None,
            screen,
            is_refused: false,
        });
        Turn::Active
    }

    pub(super) fn watch_of(&mut self, session: Pid) -> Option<&mut Watch> {
        self.jobs.values_mut().find_map(|job| {
            let Program::Watch(watch) = &mut job.program else { return None };
            (watch.session == Some(session)).then_some(watch)
        })
    }

    fn run_watch(&mut self, pid: Pid, watch: &mut Watch, command: &Spawn) -> Turn {
        match watch.session {
            _ if watch.is_refused => return Turn::Exit(126),
            None if self.now < watch.next => return Turn::Blocked,
            None if self.table.process_count() >= prova_shell::limits::MAX_PROCESSES => {
                return Turn::Fail(2, "watch: unable to fork process".to_owned());
            }
            None => {
                let argv = ["sh", "-c", &watch.line].map(str::to_owned).into();
                watch.session = Some(self.table.spawn(Spawn { argv, ..command.clone() }));
            }
            Some(session) if self.table.has_processes(session) => return Turn::Blocked,
            Some(_) => {
                self.output.extend(self.table.is_terminal(pid, 1).then_some(Output::Redraw));
                if watch.has_title {
                    let time = format_timestamp(self.lang, self.now);
                    let title = format!("Every {}: {}   {time}\n\n", watch.interval, watch.line);
                    self.table.external_output(pid, Stream::Stdout, title.as_bytes());
                }
                self.table.external_output(pid, Stream::Stdout, &std::mem::take(&mut watch.screen));
                (watch.session, watch.next) = (None, self.now + watch.interval);
            }
        }
        Turn::Active
    }

    pub(super) fn read_file(&mut self, path: &str) -> Poll<Result<Vec<u8>, FileError>> {
        let result = self.files.read(path);
        if result == Err(FileError::Unknown) && !self.ensure_loaded(path) {
            Poll::Pending
        } else {
            Poll::Ready(result)
        }
    }

    fn edit(&mut self, job: &mut Job) -> Turn {
        let (answer, program) = (job.answer.take(), job.name().to_owned());
        let [name] = job.args() else { return self.usage(&format!("{program} pod.yaml")) };
        let path = absolute_path(&job.command.cwd, name);
        let fail =
            |error: &dyn std::fmt::Display| Turn::Fail(1, format!("{program}: {name}: {error}"));
        self.step_advice = StepAdvice::for_file(&path, &path);
        let old = match self.read_file(&path) {
            Poll::Pending => return Turn::Blocked,
            Poll::Ready(Ok(bytes)) => bytes,
            Poll::Ready(Err(FileError::NotFound)) => Vec::new(),
            Poll::Ready(Err(error)) => return fail(&error),
        };
        let Ok(text) = String::from_utf8(old) else {
            return fail(&ShellText::NotText.text(self.lang));
        };
        match answer.map(|answer| answer.map(|mut files| files.pop().unwrap_or_default().1)) {
            Some(Ok(new)) if new == text.as_bytes() => Turn::Exit(0),
            Some(Ok(new)) => {
                if let Err(error) = self.files.write(&path, &new, self.now) {
                    return fail(&error);
                }
                self.files.mark_edited(&path, self.now);
                Turn::Exit(0)
            }
            Some(Err(error)) => fail(&error),
            None => {
                let name = path.rsplit('/').next().unwrap_or_default().to_owned();
                self.ask_host(
                    Recipient::Job(job.pid),
                    HostEffect::EditFile { program, name, text },
                );
                Turn::Blocked
            }
        }
    }

    /// Asks the front end to save the first file in the job's arguments, and then removes that file from the
    /// arguments.
    fn save(&mut self, job: &mut Job) -> Turn {
        let replace = job.args().first().is_some_and(|word| word == "-f");
        let index = 1 + usize::from(replace);
        let Some(name) = job.command.argv.get(index).filter(|name| !name.starts_with('-')) else {
            return self.usage("save [-f] pod.yaml · save --session session.ron");
        };
        let path = absolute_path(&job.command.cwd, name);
        let target = host_name(&path).or(path.rsplit('/').next()).unwrap_or_default().to_owned();
        let is_on_disk = host_name(&path).is_some() && !self.files.is_changed(&path);
        match (job.answer.take(), self.read_file(&path)) {
            (_, Poll::Pending) => return Turn::Blocked,
            (_, Poll::Ready(Err(error))) => return Turn::Fail(1, format!("save: {name}: {error}")),
            (Some(Err(error)), _) => return Turn::Fail(1, format!("save: {name}: {error}")),
            (None, Poll::Ready(Ok(bytes))) if !is_on_disk => {
                self.ask_host(
                    Recipient::Job(job.pid),
                    HostEffect::WriteFile { name: target, bytes, replace },
                );
                return Turn::Blocked;
            }
            (None | Some(Ok(_)), _) => self.files.on_saved(&path, true),
        }
        self.note(&ShellText::Saved.fill(self.lang, &[("file", target)]));
        job.command.argv.remove(index);
        if job.command.argv.len() > index { Turn::Active } else { Turn::Exit(0) }
    }

    fn save_session(&mut self, job: &mut Job) -> Turn {
        match (job.answer.take(), job.args()) {
            _ if self.earliest_time.is_none() => {
                Turn::Fail(1, ShellText::NoSession.text(self.lang).to_owned())
            }
            (Some(Err(error)), _) => Turn::Fail(1, error),
            (Some(Ok(_)), _) => {
                if self.has_background_write() {
                    self.note(ShellText::JobNotSaved.text(self.lang));
                }
                Turn::Exit(0)
            }
            (None, [_, name]) => {
                let path = absolute_path(&job.command.cwd, name);
                let name =
                    host_name(&path).or(path.rsplit('/').next()).unwrap_or_default().to_owned();
                self.ask_host(
                    Recipient::Job(job.pid),
                    HostEffect::Save { name, text: String::new() },
                );
                Turn::Blocked
            }
            (None, _) => self.usage("save --session session.ron"),
        }
    }

    fn rewind(&mut self, job: &Job, timeline: &mut Timeline) -> Turn {
        let Some(earliest) = self.earliest_time else {
            let text =
                if self.is_incident { ShellText::NoRewindInIncident } else { ShellText::NoRewind };
            return Turn::Fail(1, text.text(self.lang).to_owned());
        };
        if job.is_background {
            return Turn::Fail(1, ShellText::NoRewindInBackground.text(self.lang).to_owned());
        }
        let Some(span) = parse_sleep_duration(&job.args().concat()) else {
            return self.usage("rewind 30s");
        };
        let target = self.now.saturating_sub(span);
        timeline.rewind_to(target.max(earliest));
        let time = format_timestamp(self.lang, timeline.run().now());
        self.note(&ShellText::Rewound.fill(self.lang, &[("at", time)]));
        let undone = timeline.run().now()..self.now;
        if timeline.run().plan().steps.iter().any(|step| {
            undone.contains(&step.at) && matches!(step.action.value, Action::Request(_))
        }) {
            self.note(ShellText::SavedStepsStay.text(self.lang));
        }
        self.seek_files(target);
        self.files.forget_future();
        Turn::Exit(0)
    }
}
