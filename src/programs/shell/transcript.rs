//! A timestamped record of a container command's output and file writes.
//!
//! The command is reinterpreted on each client request, so a run without clients records nothing.
//!
//! Invariant: output under a condition that cannot be evaluated is recorded as unknown.
//! Simplified: `trap` handlers print nothing, and a program that is not modelled changes only the
//! files that its arguments name.

use std::cell::Cell;
use std::sync::Arc;

use crate::Catalog;
use crate::api::{ObjectMeta, PodSpec, Service};
use crate::container_index::ContainerIndex;
use crate::kernel::Span;

use super::command_duration_models::{Argument, contains_word};
use super::interpreter::{CommandPosition, Interpreter, ShellFlow};
use super::parser::SimpleCommand;
use super::script_stdout::{CapturedOutput, UNKNOWN_OUTPUT, UNKNOWN_WORD};
use super::{ProcessEnd, ServiceDependency, ServiceLinks};

const MAX_TRANSCRIPT_BYTES: usize = 1 << 20;
/// Commands that do not change the contents of the files in their arguments.
const CONTENT_PRESERVING_COMMANDS: &str = "cat chgrp chmod chown cut diff du echo grep head ls md5sum mkdir printf \
    sha256sum stat tail touch wc";

/// A container whose command is interpreted.
#[derive(Clone, Copy, Debug)]
pub struct TargetContainer<'s> {
    pub catalog: &'s Catalog,
    /// The pod spec, with the values of the container's environment variables filled in.
    pub spec: &'s PodSpec,
    pub index: ContainerIndex,
    pub meta: &'s ObjectMeta,
    /// The Services whose environment variables are injected. The last duplicate name wins.
    pub services: &'s [Arc<Service>],
}

impl TargetContainer<'_> {
    pub(super) fn find_service(&self, name: &str) -> Option<Arc<Service>> {
        self.services.iter().rev().find(|service| service.metadata.name == name).cloned()
    }
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum CommandEffect {
    /// Output text. `…` marks an unknown value.
    Prints(String),
    /// The command may print output, but its contents are unknown.
    PrintsUnknown,
    /// Some effects were omitted from the transcript.
    Truncated,
    Writes {
        /// The absolute path.
        path: String,
        /// The text written to the file, or `None` if it is unknown.
        text: Option<String>,
        appends: bool,
    },
    /// Any file with this path prefix may have changed.
    Alters(String),
}

/// The output and file writes of a container's command, up to a given time after the container started.
#[derive(Clone, Debug, Default)]
pub struct CommandTranscript {
    /// The command's effects, sorted by the time since the container started.
    pub effects: Vec<(Span, CommandEffect)>,
    /// The earliest time, measured from container start, at which the command can have another effect.
    pub next: Option<Span>,
}

#[derive(Clone, Copy, Debug, Default)]
pub(super) struct RecorderCounts {
    pub(super) effects: usize,
    bytes: usize,
    /// The number of commands run in extra iterations of infinite loops.
    pub(super) steps: u32,
    /// The number of Service lookups that succeeded or may have succeeded.
    pub(super) found: usize,
    /// The number of failed Service lookups.
    pub(super) missed: usize,
}

/// Collects effects. Kept separate from the interpreter state, which is cloned at each branch.
pub(super) struct CommandEffectRecorder<'r> {
    pub(super) until: Span,
    pub(super) date: &'r dyn Fn(Span) -> String,
    pub(super) counts: Cell<RecorderCounts>,
    /// Whether there was a command to interpret.
    pub(super) has_command: Cell<bool>,
    /// When the current command started.
    clock: Cell<Span>,
    effects: Cell<Vec<(Span, CommandEffect)>>,
    next: Cell<Option<Span>>,
}

impl CommandEffectRecorder<'_> {
    pub(super) fn update_counts(&self, change: impl FnOnce(&mut RecorderCounts)) {
        let mut counts = self.counts.get();
        change(&mut counts);
        self.counts.set(counts);
    }

    pub(super) fn note_next_effect_time(&self, at: Span) {
        self.next.set(Some(self.next.get().map_or(at, |next| next.min(at))));
    }

    fn add_effect(&self, at: Span, effect: CommandEffect) {
        let bytes = self.counts.get().bytes;
        if bytes > MAX_TRANSCRIPT_BYTES {
            return;
        }
        if at > self.until {
            return self.note_next_effect_time(at);
        }
        let size = match &effect {
            CommandEffect::Prints(text) | CommandEffect::Alters(text) => text.len(),
            CommandEffect::Writes { path, text, .. } => {
                path.len() + text.as_ref().map_or(0, String::len)
            }
            CommandEffect::PrintsUnknown | CommandEffect::Truncated => 0,
        };
        let effect =
            if bytes + size > MAX_TRANSCRIPT_BYTES { CommandEffect::Truncated } else { effect };
        let mut effects = self.effects.take();
        let is_repeated = effect == CommandEffect::PrintsUnknown
            && effects.last().is_some_and(|(_, last)| *last == CommandEffect::PrintsUnknown);
        if !is_repeated {
            effects.push((at, effect));
        }
        self.update_counts(|counts| (counts.effects, counts.bytes) = (effects.len(), bytes + size));
        self.effects.set(effects);
    }
}

/// Records the effects of a container's command up to the age `until`.
///
/// `lookup_at` returns whether a Service was reachable at a given age, and `date` returns the output of
/// `date` at that age.
pub fn record_transcript(
    subject: TargetContainer<'_>,
    until: Span,
    lookup_at: &dyn Fn(&ServiceDependency, Span) -> Option<bool>,
    date: &dyn Fn(Span) -> String,
) -> CommandTranscript {
    let recorder = CommandEffectRecorder {
        until,
        date,
        counts: Cell::default(),
        has_command: Cell::default(),
        clock: Cell::default(),
        effects: Cell::default(),
        next: Cell::default(),
    };
    let lookup = |need: &ServiceDependency| {
        let found = lookup_at(need, recorder.clock.get());
        recorder.update_counts(|counts| match found {
            Some(false) => counts.missed += 1,
            Some(true) | None => counts.found += 1,
        });
        found
    };
    let find = |name: &str| subject.find_service(name);
    let links: ServiceLinks<'_> = &find;
    let container = (subject.spec, subject.index);
    let behavior = super::interpret_command(
        subject.catalog,
        container,
        subject.meta,
        (&lookup, Some(links)),
        Some(&recorder),
    );
    if !recorder.has_command.get() {
        recorder.add_effect(Span::ZERO, CommandEffect::PrintsUnknown);
        if let Some(behavior) = behavior
            && let (ProcessEnd::Exits(after, _), Some(words)) = (behavior.end, &behavior.last_words)
        {
            recorder.add_effect(
                after,
                CommandEffect::Prints(words.trim_end_matches(UNKNOWN_OUTPUT).to_owned()),
            );
        }
    }
    let mut effects = recorder.effects.take();
    // Background jobs are interpreted ahead of the commands that follow them.
    effects.sort_by_key(|(at, _)| *at);
    CommandTranscript { effects, next: recorder.next.get() }
}

impl Interpreter<'_> {
    /// Whether output currently goes to a transcript.
    pub(super) fn is_logging(&self) -> bool {
        self.output.as_ref().is_some_and(|output| output.is_log)
    }

    pub(super) fn record_effect(&self, effect: CommandEffect) {
        let Some(recorder) = self.recorder else { return };
        let effect = match effect {
            CommandEffect::Prints(_) if self.forks > 0 => CommandEffect::PrintsUnknown,
            CommandEffect::Writes { path, .. } if self.forks > 0 => CommandEffect::Alters(path),
            CommandEffect::Prints(_)
            | CommandEffect::PrintsUnknown
            | CommandEffect::Truncated
            | CommandEffect::Writes { .. }
            | CommandEffect::Alters(_) => effect,
        };
        recorder.add_effect(self.elapsed, effect);
    }

    pub(super) fn record_print(&self, text: &str) {
        if text.chars().eq([UNKNOWN_OUTPUT]) {
            self.record_effect(CommandEffect::PrintsUnknown);
        } else {
            self.record_effect(CommandEffect::Prints(text.replace(UNKNOWN_WORD, "…")));
        }
    }

    /// Records that any file whose path starts with `prefix` may change.
    pub(super) fn record_change(&self, prefix: &str) {
        if self.recorder.is_some() {
            self.record_effect(CommandEffect::Alters(prefix.to_owned()));
        }
    }

    /// Records the start of a program, which may look up a Service or change the files in its arguments.
    pub(super) fn record_program(&self, name: &str, arguments: &[Argument]) {
        let Some(recorder) = self.recorder else { return };
        recorder.clock.set(self.elapsed);
        if contains_word(CONTENT_PRESERVING_COMMANDS, name.rsplit('/').next().unwrap_or(name)) {
            return;
        }
        for path in arguments.iter().flatten().filter(|arg| arg.starts_with('/')) {
            self.record_change(path.split(['*', '?', '[']).next().unwrap_or(path));
        }
    }

    /// Records that a redirection of `command` opens `file`.
    pub(super) fn record_file_open(&self, command: &SimpleCommand, file: &str) {
        if self.recorder.is_none() || file.starts_with("/dev/") {
            return;
        }
        if !file.starts_with('/') {
            return self.record_change("/");
        }
        let text = (command.to_file && command.writes.len() == 1).then(String::new);
        self.record_effect(CommandEffect::Writes {
            path: file.to_owned(),
            text,
            appends: command.appends,
        });
    }

    /// Runs a command with redirected stdout and records the file write.
    pub(super) fn run_redirected(
        &mut self,
        command: &SimpleCommand,
        words: &[Argument],
        position: CommandPosition,
    ) -> ShellFlow {
        let file = match command.writes.as_slice() {
            [file] if command.to_file && self.recorder.is_some() => self.expand_word(file),
            _ => None,
        };
        let Some(path) = file.filter(|path| path.starts_with('/') && !path.starts_with("/dev/"))
        else {
            return self.run_uncaptured(|shell| shell.run_command(words, position));
        };
        let outer = self.output.replace(CapturedOutput::default());
        let flow = self.run_command(words, position);
        let text = std::mem::replace(&mut self.output, outer).map(|output| output.text);
        let is_exec = words.first().is_some_and(|arg| arg.as_deref() == Some("exec"));
        let text = text.filter(|text| !is_exec && !text.contains([UNKNOWN_OUTPUT, UNKNOWN_WORD]));
        self.record_effect(CommandEffect::Writes { path, text, appends: true });
        flow
    }

    /// The output of commands that are modeled only for transcripts.
    pub(super) fn recorded_output(&self, name: &str, words: &[Option<&str>]) -> Option<String> {
        let recorder = self.recorder?;
        match (name, words) {
            ("date", []) => Some(format!("{}\n", (recorder.date)(self.elapsed))),
            ("hostname", []) => Some(format!("{}\n", self.variables.get("HOSTNAME")?.as_ref()?)),
            ("printf", _) => format_printf(&words.iter().copied().collect::<Option<Vec<&str>>>()?),
            _ => None,
        }
    }
}

/// Formats like `printf`. Returns `None` for anything other than `%s`, `%d`, `%%`, `\n`, `\t` and `\\`.
pub(super) fn format_printf(words: &[&str]) -> Option<String> {
    let (format, mut values) =
        words.split_first().filter(|(format, _)| !format.starts_with('-'))?;
    let mut text = String::new();
    loop {
        let (mut chars, before) = (format.chars(), values.len());
        while let Some(ch) = chars.next() {
            if !matches!(ch, '%' | '\\') {
                text.push(ch);
                continue;
            }
            match (ch, chars.next()?) {
                ('\\', 'n') => text.push('\n'),
                ('\\', 't') => text.push('\t'),
                ('\\', '\\') | ('%', '%') => text.push(ch),
                ('%', conversion @ ('s' | 'd')) => {
                    let value = values.first().copied();
                    values = values.get(1..).unwrap_or_default();
                    if conversion == 's' {
                        text.push_str(value.unwrap_or_default());
                    } else {
                        text.push_str(&value.unwrap_or("0").parse::<i64>().ok()?.to_string());
                    }
                }
                _ => return None,
            }
        }
        if text.len() > super::expansion::MAX_VALUE_BYTES {
            return None;
        }
        // The format is used again as long as it consumes values.
        if values.is_empty() || values.len() == before {
            return Some(text);
        }
    }
}
