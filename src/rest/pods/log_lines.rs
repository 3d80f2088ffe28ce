//! The log of one run of a container: what its command printed, between lines about its lifecycle.

use prova_engine::kernel::SimTime;
use prova_engine::programs::shell::CommandEffect;
use prova_engine::wire::cri::RunState;

use super::command_inputs::Inputs;
use crate::Env;

const STARTED: &str = "[prova] container started\n";
const UNKNOWN: &str = "[prova] output that is not simulated\n";
const OMITTED: &str = "[prova] output omitted: the log is at its size limit\n";
/// The exit code after SIGKILL.
const KILLED: i32 = 137;

/// A line with its line feed, and the moment at which it was complete.
pub(super) type Line = (SimTime, String);

#[derive(Default)]
pub(super) struct Log {
    pub(super) lines: Vec<Line>,
    /// The last lines of a container that has ended; empty while it runs.
    pub(super) closing: Vec<Line>,
    /// The earliest moment at which it can print more.
    pub(super) next: Option<SimTime>,
    /// The beginning of a line, which the runtime holds back.
    partial: String,
}

impl Log {
    pub(super) fn of(env: Env<'_>, inputs: &Inputs<'_>) -> Log {
        let mut log = Log::default();
        let starts = inputs.run.behavior.is_none_or(|own| own.starts);
        if starts {
            log.note(inputs.started, STARTED);
            log.transcribe(env, inputs);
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

    fn transcribe(&mut self, env: Env<'_>, inputs: &Inputs<'_>) {
        let transcript = inputs.transcript(env);
        self.next = transcript.next.map(|age| inputs.started + age);
        for (age, effect) in transcript.effects {
            let at = inputs.started + age;
            match effect {
                CommandEffect::Prints(text) => self.print(at, &text),
                CommandEffect::PrintsUnknown if !self.partial.is_empty() => self.print(at, "…\n"),
                CommandEffect::PrintsUnknown => self.note(at, UNKNOWN),
                CommandEffect::Truncated => self.note(at, OMITTED),
                CommandEffect::Writes { .. } | CommandEffect::Alters(_) => {}
            }
        }
    }

    fn print(&mut self, at: SimTime, text: &str) {
        for part in text.split_inclusive('\n') {
            self.partial.push_str(part);
            if part.ends_with('\n') {
                self.lines.push((at, std::mem::take(&mut self.partial)));
            }
        }
    }

    fn note(&mut self, at: SimTime, line: &str) {
        if self.lines.last().is_none_or(|(_, last)| last != line) {
            self.lines.push((at, line.to_owned()));
        }
    }
}
