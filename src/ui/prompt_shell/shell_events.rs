//! Handles the events of the workstation's processes.

use prova_shell::{Event, Pid, Spawn, Stdin, Stream};

use crate::ui_texts::Key as _;
use crate::ui_texts::shell::ShellText;

use super::programs::{Job, Program};
use super::step_advice::StepAdvice;
use super::{Output, Workstation, refusals, screen_text};

impl Workstation {
    /// Whether a process belongs to a background job. `watch` runs its command in a session of its own.
    fn is_background(&self, session: Pid, pid: Pid) -> bool {
        let runs_session = |job: &Job| matches!(&job.program, Program::Watch(watch) if watch.session == Some(session));
        self.table.is_in_background_job(pid)
            || self.jobs.values().any(|job| job.is_background && runs_session(job))
    }

    pub(super) fn handle_event(&mut self, event: Event) {
        match event {
            Event::Output { session, stream, bytes } => match (self.watch_of(session), stream) {
                (Some(watch), _) => watch.append(&bytes),
                (None, Stream::Stdout) => self.output.push(Output::Stdout(bytes)),
                (None, Stream::Stderr) => {
                    let text = screen_text(&bytes);
                    self.output.push(Output::Stderr(bytes));
                    self.hint_at_windows_path(&text);
                    if std::mem::take(&mut self.network.is_name_unknown) {
                        self.note(ShellText::OutsideCluster.text(self.lang));
                    }
                }
            },
            Event::Prompt { continuation: true, .. } => "> ".clone_into(&mut self.label),
            Event::Exited { session, code } if session == self.shell => {
                self.exit_code = Some(code);
                self.end_background_jobs();
            }
            Event::Network { session, id, request } => {
                // Nothing waits for the request of a process that has been killed meanwhile.
                let requester = self.table.requester(id);
                let is_background = requester.is_none_or(|pid| self.is_background(session, pid));
                self.send_request(id, &request, is_background);
            }
            Event::External { session, pid, argv, env, cwd } => {
                let command = Spawn { argv, env, cwd, stdin: Stdin::Closed };
                let is_background = self.is_background(session, pid);
                let job = Job { pid, command, is_background, program: Program::New, answer: None };
                self.jobs.insert(pid, job);
            }
            Event::Cancelled { pid } => {
                self.network.close_ports(pid);
                self.jobs.remove(&pid).into_iter().for_each(|job| self.on_job_cancelled(job));
            }
            Event::NotSimulated { session, what } => {
                self.note(&refusals::describe(&what, self.is_incident, self.lang));
                self.step_advice = StepAdvice::for_refusal(&what, &self.network.line);
                self.hint_at_windows_path(&what.to_string());
                self.watch_of(session).into_iter().for_each(|watch| watch.is_refused = true);
            }
            Event::Prompt { .. }
            | Event::Exited { .. }
            | Event::Signalled { .. }
            | Event::Assumed { .. }
            | Event::Skipped { .. }
            | Event::ProgramStarted { .. } => {}
        }
    }
}
