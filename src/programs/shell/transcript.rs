//! The transcript of a container's command: what it prints and writes, and when.
//!
//! The command is interpreted again whenever a client asks, so a run without clients records nothing.
//!
//! Invariant: what is printed where the model cannot decide a condition is recorded as unknown.
//! Simplified: `trap` handlers print nothing, and a program that is not modelled changes only the
//! files that its arguments name.

use std::cell::Cell;
use std::sync::Arc;

use crate::Catalog;
use crate::api::{ObjectMeta, PodSpec, Service};
use crate::container_index::ContainerIndex;
use crate::kernel::Span;

use super::command_duration_models::{Argument, is_in};
use super::interpreter::{Flow, Place, Play};
use super::parser::Command;
use super::script_stdout::{Output, SOME_WORD, UNKNOWN};
use super::{End, Links, Need};

/// The most text that a transcript holds. Unit: bytes.
const BYTES_MAX: usize = 1 << 20;
/// Programs that leave the contents of the files in their arguments as they are.
const READERS: &str = "cat chgrp chmod chown cut diff du echo grep head ls md5sum mkdir printf \
    sha256sum stat tail touch wc";

/// A container whose command is interpreted.
#[derive(Clone, Copy, Debug)]
pub struct Subject<'s> {
    /// The known images.
    pub catalog: &'s Catalog,
    /// The pod's spec, with the values of the container's environment.
    pub spec: &'s PodSpec,
    /// The container.
    pub index: ContainerIndex,
    /// The pod's metadata.
    pub meta: &'s ObjectMeta,
    /// The Services whose environment variables it has; of two with one name, the last counts.
    pub services: &'s [Arc<Service>],
}

impl Subject<'_> {
    pub(super) fn service(&self, name: &str) -> Option<Arc<Service>> {
        self.services.iter().rev().find(|own| own.metadata.name == name).cloned()
    }
}

/// Something that a command does.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Effect {
    /// It prints this; `…` stands for a value that is not known.
    Prints(String),
    /// It may print something that is not known.
    PrintsUnknown,
    /// It does more than the transcript holds.
    Omits,
    /// It writes into a file.
    Writes {
        /// The absolute path.
        path: String,
        /// None when it is not known.
        text: Option<String>,
        /// Whether the earlier contents stay.
        appends: bool,
    },
    /// It may change every file whose path begins with this.
    Alters(String),
}

/// What a command has done up to some age of its container.
#[derive(Clone, Debug, Default)]
pub struct Transcript {
    /// In order, each with the container's age.
    pub effects: Vec<(Span, Effect)>,
    /// The earliest age at which there can be more.
    pub next: Option<Span>,
}

/// How much has happened so far.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Counts {
    pub(super) effects: usize,
    bytes: usize,
    /// Commands in the additional iterations of endless loops.
    pub(super) steps: u32,
    /// Lookups of Services that succeeded, or may have.
    pub(super) found: usize,
    /// Lookups of Services that failed.
    pub(super) missed: usize,
}

/// Collects effects. It stands outside the interpreter's state, which is cloned at each fork.
pub(super) struct Recorder<'r> {
    pub(super) until: Span,
    pub(super) date: &'r dyn Fn(Span) -> String,
    pub(super) counts: Cell<Counts>,
    /// Whether there was a command to interpret.
    pub(super) has_command: Cell<bool>,
    /// When the current command started.
    clock: Cell<Span>,
    effects: Cell<Vec<(Span, Effect)>>,
    next: Cell<Option<Span>>,
}

impl Recorder<'_> {
    pub(super) fn count(&self, change: impl FnOnce(&mut Counts)) {
        let mut counts = self.counts.get();
        change(&mut counts);
        self.counts.set(counts);
    }

    pub(super) fn continues_at(&self, at: Span) {
        self.next.set(Some(self.next.get().map_or(at, |next| next.min(at))));
    }

    fn add(&self, at: Span, effect: Effect) {
        let bytes = self.counts.get().bytes;
        if bytes > BYTES_MAX {
            return;
        }
        if at > self.until {
            return self.continues_at(at);
        }
        let size = match &effect {
            Effect::Prints(text) | Effect::Alters(text) => text.len(),
            Effect::Writes { path, text, .. } => path.len() + text.as_ref().map_or(0, String::len),
            Effect::PrintsUnknown | Effect::Omits => 0,
        };
        let effect = if bytes + size > BYTES_MAX { Effect::Omits } else { effect };
        let mut effects = self.effects.take();
        let is_repeated = effect == Effect::PrintsUnknown
            && effects.last().is_some_and(|(_, last)| *last == Effect::PrintsUnknown);
        if !is_repeated {
            effects.push((at, effect));
        }
        self.count(|counts| (counts.effects, counts.bytes) = (effects.len(), bytes + size));
        self.effects.set(effects);
    }
}

/// What the command of a container does up to the age `until`.
///
/// `sees` tells whether a Service was there at an age, and `date` what `date` printed then.
#[must_use]
pub fn transcript(
    subject: Subject<'_>,
    until: Span,
    sees: &dyn Fn(&Need, Span) -> Option<bool>,
    date: &dyn Fn(Span) -> String,
) -> Transcript {
    let recorder = Recorder {
        until,
        date,
        counts: Cell::default(),
        has_command: Cell::default(),
        clock: Cell::default(),
        effects: Cell::default(),
        next: Cell::default(),
    };
    let sight = |need: &Need| {
        let found = sees(need, recorder.clock.get());
        recorder.count(|counts| match found {
            Some(false) => counts.missed += 1,
            Some(true) | None => counts.found += 1,
        });
        found
    };
    let find = |name: &str| subject.service(name);
    let links: Links<'_> = &find;
    let place = (subject.spec, subject.index);
    let course = super::interpret(
        subject.catalog,
        place,
        subject.meta,
        (&sight, Some(links)),
        Some(&recorder),
    );
    if !recorder.has_command.get() {
        recorder.add(Span::ZERO, Effect::PrintsUnknown);
        if let Some(course) = course
            && let (End::Exits(after, _), Some(words)) = (course.end, &course.last_words)
        {
            recorder.add(after, Effect::Prints(words.trim_end_matches(UNKNOWN).to_owned()));
        }
    }
    let mut effects = recorder.effects.take();
    // Background jobs are interpreted ahead of the commands that follow them.
    effects.sort_by_key(|(at, _)| *at);
    Transcript { effects, next: recorder.next.get() }
}

impl Play<'_> {
    /// Whether what is printed now goes to a transcript.
    pub(super) fn is_logging(&self) -> bool {
        self.output.as_ref().is_some_and(|own| own.is_log)
    }

    pub(super) fn record(&self, effect: Effect) {
        let Some(recorder) = self.recorder else { return };
        let effect = match effect {
            Effect::Prints(_) if self.forks > 0 => Effect::PrintsUnknown,
            Effect::Writes { path, .. } if self.forks > 0 => Effect::Alters(path),
            Effect::Prints(_)
            | Effect::PrintsUnknown
            | Effect::Omits
            | Effect::Writes { .. }
            | Effect::Alters(_) => effect,
        };
        recorder.add(self.elapsed, effect);
    }

    pub(super) fn record_print(&self, text: &str) {
        if text.chars().eq([UNKNOWN]) {
            self.record(Effect::PrintsUnknown);
        } else {
            self.record(Effect::Prints(text.replace(SOME_WORD, "…")));
        }
    }

    /// Every file whose path begins with `prefix` may change.
    pub(super) fn record_change(&self, prefix: &str) {
        if self.recorder.is_some() {
            self.record(Effect::Alters(prefix.to_owned()));
        }
    }

    /// A program starts, which may look up a Service or change the files that it is given.
    pub(super) fn record_program(&self, name: &str, arguments: &[Argument]) {
        let Some(recorder) = self.recorder else { return };
        recorder.clock.set(self.elapsed);
        if is_in(READERS, name.rsplit('/').next().unwrap_or(name)) {
            return;
        }
        for path in arguments.iter().flatten().filter(|own| own.starts_with('/')) {
            self.record_change(path.split(['*', '?', '[']).next().unwrap_or(path));
        }
    }

    /// The shell opens a file for a redirection of `command`.
    pub(super) fn record_opening(&self, command: &Command, file: &str) {
        if self.recorder.is_none() || file.starts_with("/dev/") {
            return;
        }
        if !file.starts_with('/') {
            return self.record_change("/");
        }
        let text = (command.to_file && command.writes.len() == 1).then(String::new);
        self.record(Effect::Writes { path: file.to_owned(), text, appends: command.appends });
    }

    /// Runs a command whose standard output goes elsewhere, and records what a file gets of it.
    pub(super) fn redirect(&mut self, command: &Command, words: &[Argument], place: Place) -> Flow {
        let file = match command.writes.as_slice() {
            [file] if command.to_file && self.recorder.is_some() => self.expand(file),
            _ => None,
        };
        let Some(path) = file.filter(|own| own.starts_with('/') && !own.starts_with("/dev/"))
        else {
            return self.unheard(|play| play.program(words, place));
        };
        let outer = self.output.replace(Output::default());
        let flow = self.program(words, place);
        let text = std::mem::replace(&mut self.output, outer).map(|own| own.text);
        let is_exec = words.first().is_some_and(|own| own.as_deref() == Some("exec"));
        let text = text.filter(|own| !is_exec && !own.contains([UNKNOWN, SOME_WORD]));
        self.record(Effect::Writes { path, text, appends: true });
        flow
    }

    /// What a program prints that only a transcript follows.
    pub(super) fn recorded_output(&self, name: &str, words: &[Option<&str>]) -> Option<String> {
        let recorder = self.recorder?;
        match (name, words) {
            ("date", []) => Some(format!("{}\n", (recorder.date)(self.elapsed))),
            ("hostname", []) => Some(format!("{}\n", self.variables.get("HOSTNAME")?.as_ref()?)),
            ("printf", _) => printf(&words.iter().copied().collect::<Option<Vec<&str>>>()?),
            _ => None,
        }
    }
}

/// What `printf` prints; none for a format with more than `%s`, `%d`, `%%`, `\n`, `\t` and `\\`.
pub(super) fn printf(words: &[&str]) -> Option<String> {
    let (format, mut values) = words.split_first().filter(|(own, _)| !own.starts_with('-'))?;
    let mut text = String::new();
    loop {
        let (mut letters, before) = (format.chars(), values.len());
        while let Some(letter) = letters.next() {
            if !matches!(letter, '%' | '\\') {
                text.push(letter);
                continue;
            }
            match (letter, letters.next()?) {
                ('\\', 'n') => text.push('\n'),
                ('\\', 't') => text.push('\t'),
                ('\\', '\\') | ('%', '%') => text.push(letter),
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
        if text.len() > super::expansion::TEXT_MAX {
            return None;
        }
        // The format is used again as long as it consumes values.
        if values.is_empty() || values.len() == before {
            return Some(text);
        }
    }
}
