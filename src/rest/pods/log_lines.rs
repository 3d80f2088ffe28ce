//! Builds a container's log from its command output and lifecycle notices.

use prova_engine::kernel::SimTime;
use prova_engine::programs::shell::CommandEffect;
use prova_engine::wire::cri::RunState;

use super::command_inputs::ContainerInputs;
use crate::RestContext;

const STARTED: &str = "[prova] container started\n";
const UNKNOWN: &str = "[prova] output that is not simulated\n";
const OMITTED: &str = "[prova] output omitted: the log is at its size limit\n";
/// The exit code after SIGKILL.
const KILLED: i32 = 137;

/// A log line, including its newline, and the time at which it was completed.
pub(super) type TimedLogLine = (SimTime, String);

#[derive(Default)]
pub(super) struct ContainerLog {
    pub(super) lines: Vec<TimedLogLine>,
    /// The final log lines of a terminated container. Empty while the container is running.
    pub(super) closing: Vec<TimedLogLine>,
    /// The earliest time of further output.
    pub(super) next: Option<SimTime>,
    /// An incomplete line, which the runtime buffers.
    partial: String,
}

impl ContainerLog {
    pub(super) fn from_inputs(env: RestContext<'_>, inputs: &ContainerInputs<'_>) -> ContainerLog {
        let mut log = ContainerLog::default();
        let starts = inputs.run.behavior.is_none_or(|behavior| behavior.starts);
        if starts {
            log.push_notice(inputs.started, STARTED);
            log.append_transcript(env, inputs);
        }
        if let RunState::Exited { at, code, oom, .. } = inputs.run.state {
            if !log.partial.is_empty() {
                log.closing.push((at, format!("{}\n", log.partial)));
            }
            let end = match code {
                _ if !starts => "could not start its command",
                _ if oom => "was killed for exceeding its memory (OOMKilled)",
                KILLED => "was killed",
                _ => "exited",
            };
            log.closing.push((at, format!("[prova] container {end}, exit code {code}\n")));
        }
        log
    }

    fn append_transcript(&mut self, env: RestContext<'_>, inputs: &ContainerInputs<'_>) {
        let transcript = inputs.transcript(env);
        self.next = transcript.next.map(|age| inputs.started + age);
        for (age, effect) in transcript.effects {
            let at = inputs.started + age;
            match effect {
                CommandEffect::Prints(text) => self.append_output(at, &text),
                CommandEffect::PrintsUnknown if !self.partial.is_empty() => {
                    self.append_output(at, "…\n")
                }
                CommandEffect::PrintsUnknown => self.push_notice(at, UNKNOWN),
                CommandEffect::Truncated => self.push_notice(at, OMITTED),
                CommandEffect::Writes { .. } | CommandEffect::Alters(_) => {}
            }
        }
    }

    fn append_output(&mut self, at: SimTime, text: &str) {
        for part in text.split_inclusive('\n') {
            self.partial.push_str(part);
            if part.ends_with('\n') {
                self.lines.push((at, std::mem::take(&mut self.partial)));
            }
        }
    }

    fn push_notice(&mut self, at: SimTime, line: &str) {
        if self.lines.last().is_none_or(|(_, last)| last != line) {
            self.lines.push((at, line.to_owned()));
        }
    }
}
