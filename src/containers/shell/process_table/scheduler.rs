//! Runs processes in turn, within each session's budget of steps.
//!
//! Commands normally take no virtual time. The step budget is a token bucket that refills over time, so a
//! busy loop does advance the clock.

use super::process::Wait;
use super::{Body, Context, Process, ProcessTable, Revision};
use crate::command::{Outcome, Step, Stop};
use crate::files::Files;
use crate::host::{Host, Progress, Stream, signals};
use crate::limits::{BURST_STEPS, BYTES_PER_STEP, STEPS_PER_SECOND};
use crate::streams::Buffer;
use crate::unknown::{STATUS_ASSUMED, STATUS_FLAGS, STATUS_GUESSED, STATUS_UNKNOWN};

const NANOS_PER_STEP: u64 = 1_000_000_000 / STEPS_PER_SECOND.unsigned_abs();
/// The number of steps that a process runs before the next process gets its turn.
const STEPS_PER_TURN: i64 = 250;

impl ProcessTable {
    /// Runs until every process is blocked. Everything happens at the time `host.now`. To simulate a longer
    /// period, call this once for each [`Progress::wake_at`].
    pub fn run(&mut self, host: &mut Host) -> Progress {
        self.refill_budgets(host.now);
        while let Some(index) = self.next_process(host.now, &host.files) {
            self.turns += 1;
            self.processes[index].turn = self.turns;
            self.take_turn(index, host);
        }
        self.record_exhausted_budgets();
        self.progress()
    }

    /// Wakes the processes that are due at `now`. Returns whether [`Self::run`] would then run no process and
    /// report no event.
    pub fn is_idle_at(&mut self, now: u64, files: &Files<'_>) -> bool {
        self.refill_budgets(now);
        self.next_process(now, files).is_none() && self.events.is_empty()
    }

    fn refill_budgets(&mut self, now: u64) {
        for session in self.sessions.values_mut() {
            let steps = now.saturating_sub(session.refilled_at) / NANOS_PER_STEP;
            // An exhausted budget is refilled only after one second's worth of steps has accrued, regardless
            // of how often `run` is called.
            let total = session.steps.saturating_add_unsigned(steps);
            if session.steps > 0 || total >= STEPS_PER_SECOND {
                session.steps = total.min(BURST_STEPS);
                session.refilled_at += steps * NANOS_PER_STEP;
            }
        }
    }

    /// Wakes the processes that are due, and returns the index of the one that has waited longest for its turn.
    fn next_process(&mut self, now: u64, files: &Files<'_>) -> Option<usize> {
        self.sweep();
        self.wake(now, (files.version(), self.signal_count));
        let ready = self.processes.iter().enumerate().filter(|(_, process)| {
            self.is_ready(process) && (process.wait.is_urgent || self.steps_left(process) > 0)
        });
        ready.min_by_key(|(_, process)| process.turn).map(|(index, _)| index)
    }

    fn steps_left(&self, process: &Process) -> i64 {
        self.sessions.get(&process.session).map_or(0, |session| session.steps)
    }

    pub(super) fn is_ready(&self, process: &Process) -> bool {
        let is_held =
            process.wait.output.and_then(|id| self.buffers.get(&id)).is_some_and(Buffer::is_full);
        !(process.wait.is_blocked || process.is_stopped || process.has_exited || is_held)
    }

    fn wake(&mut self, now: u64, revision: Revision) {
        for Process { wait, .. } in
            self.processes.iter_mut().filter(|process| process.wait.is_blocked)
        {
            if wait.revision.take_if(|seen| *seen != revision).is_some() {
                match (wait.period.take(), &mut wait.until) {
                    // Resume the suspended loop at the end of the iteration that it would be in if it had
                    // kept running.
                    (Some(period @ 1..), Some(until)) => {
                        *until = until
                            .saturating_add(now.saturating_sub(*until).div_ceil(period) * period);
                    }
                    (_, _) => wait.is_blocked = false,
                }
            }
            wait.is_urgent = wait.period.is_none() && wait.until.is_some_and(|until| until <= now);
            let has_input =
                wait.input.is_some_and(|id| self.buffers.get(&id).is_none_or(Buffer::has_news));
            wait.is_blocked &= !wait.is_urgent && !has_input;
        }
    }

    fn progress(&mut self) -> Progress {
        let mut progress =
            Progress { events: std::mem::take(&mut self.events), ..Progress::default() };
        for process in self.processes.iter().filter(|process| !process.is_stopped) {
            let wait = &process.wait;
            let starved = self.sessions.get(&process.session).filter(|_| self.is_ready(process));
            let refill = starved.map(|session| {
                session
                    .refilled_at
                    .saturating_add(session.steps.abs_diff(STEPS_PER_SECOND) * NANOS_PER_STEP)
            });
            let timer = wait
                .until
                .filter(|until| wait.is_blocked && wait.period.is_none() && *until < u64::MAX);
            progress.wake_at = [progress.wake_at, refill, timer].into_iter().flatten().min();
            progress.is_busy |= starved.is_some() || wait.period == Some(0);
            progress.watches_files |= wait.revision.is_some();
        }
        progress
    }

    fn take_turn(&mut self, index: usize, host: &mut Host) {
        let allowed = self.steps_left(&self.processes[index]).min(STEPS_PER_TURN);
        let mut cx = Context::new(self, index, host);
        let mut used = 0;
        loop {
            cx.process().wait = Wait::default();
            let outcome = cx.step();
            cx.conclude(outcome);
            let work = std::mem::take(&mut cx.work_bytes) / BYTES_PER_STEP;
            used += 1 + i64::try_from(work).map_or(BURST_STEPS, |work| work.min(BURST_STEPS));
            if used >= allowed || !cx.table.is_ready(cx.current()) {
                break;
            }
        }
        let (session, has_effect) = (cx.current().session, cx.has_effect);
        self.sessions.entry(session).and_modify(|session| {
            session.steps = (session.steps - used).max(-BURST_STEPS);
            session.effects += u64::from(has_effect);
        });
    }
}

impl Context<'_> {
    fn step(&mut self) -> Outcome {
        let mut body = std::mem::take(&mut self.process().body);
        self.is_shell = matches!(body, Body::Shell(_));
        let outcome = match &mut body {
            Body::Starting => self.start_program(),
            Body::Shell(shell) => shell.step(self),
            Body::Command(command) => command.step(self),
            Body::External(external) => {
                for (stream, bytes) in external.output.drain(..) {
                    self.write(if stream == Stream::Stdout { 1 } else { 2 }, &bytes);
                }
                external
                    .result
                    .clone()
                    .map_or(Ok(Step::Wait(None)), |result| Ok(Step::Exit(result?)))
            }
        };
        let outcome = match outcome {
            outcome if self.is_shell => outcome,
            Err(Stop::NotSimulated(what)) => self.start_modeled_program(what),
            Ok(Step::Exit(_)) | Err(Stop::Failed(..)) if self.current().has_unknown_input => {
                Ok(Step::Exit(self.end_on_unknown_input()))
            }
            outcome => outcome,
        };
        self.process().body = self.next_body.take().unwrap_or(body);
        outcome
    }

    /// Ends a command that has read unknown input: marks its output as unknown, and returns its exit status.
    fn end_on_unknown_input(&mut self) -> i32 {
        if !matches!(self.name(), "cat" | "tee") {
            self.print_unknown();
        }
        if matches!(self.name(), "diff" | "egrep" | "grep") {
            STATUS_UNKNOWN
        } else {
            STATUS_ASSUMED
        }
    }

    fn exit(&mut self, code: i32) {
        let Process { pid, session, .. } = *self.current();
        let (code, flags) = (code & 0xff, if code < 0 { 0 } else { code & STATUS_FLAGS });
        if pid == session && pid != 1 && flags & STATUS_UNKNOWN != 0 {
            // A probe or hook such as `status | grep UP` does not branch on the result, so it can be assumed
            // to succeed.
            self.guess(crate::GuessKind::Output, &self.unknown_output().to_string());
            return self.table.exit(pid, 0);
        } else if pid == session && flags & STATUS_UNKNOWN != 0 {
            return self.table.stop_not_simulated(self.index, self.unknown_output());
        } else if pid == session && code != 0 && flags & (STATUS_ASSUMED | STATUS_GUESSED) != 0 {
            self.rely_on_last_guess();
        }
        self.table.exit(pid, code | flags);
    }

    fn conclude(&mut self, outcome: Outcome) {
        let (pid, now) = (self.current().pid, self.now());
        if std::mem::take(&mut self.has_broken_pipe) {
            self.table.deliver(pid, signals::PIPE, None);
        }
        let is_unknown = matches!(outcome, Err(Stop::NotSimulated(_)));
        let is_shell = matches!(self.current().body, Body::Shell(_));
        let outcome =
            self.write_error.take().filter(|_| !is_unknown && !is_shell).map_or(outcome, Err);
        match outcome.map_err(|stop| self.resolve_limit(stop)) {
            Err(Stop::NotSimulated(what)) => self.table.stop_not_simulated(self.index, what),
            Err(Stop::Failed(code, message) | Stop::Limit(code, message)) => {
                self.warn(message);
                self.table.exit(pid, code);
            }
            Ok(Step::Exit(code)) => self.exit(code),
            Ok(Step::Continue) => {}
            Ok(Step::Wait(until)) => {
                let wait = &mut self.process().wait;
                (wait.is_blocked, wait.until) = (until.is_none_or(|until| until > now), until);
            }
            Ok(Step::Become(command)) => {
                self.process().body = Body::Command(command);
                self.process().wait.is_urgent = true;
            }
        }
    }
}
