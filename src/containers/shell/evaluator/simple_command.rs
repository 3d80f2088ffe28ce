//! Simple commands: assignments, redirections, and calls of aliases, functions, builtins and programs.

use super::builtins::{SPECIAL_BUILTINS, is_builtin, is_listed};
use super::variables::DECLARATIONS;
use super::{Cleanup, Expanded, Frame, Shell};
use crate::command::{Context, Outcome, Step, Stop};
use crate::files::{Device, FileError, absolute_path};
use crate::grammar::{
    Node, Redirect, RedirectKind, SimpleCommand, Syntax, Word, is_name_char, quote,
};
use crate::host::Stream;
use crate::streams::Descriptor;
use crate::unknown::{self, GuessKind};

impl Shell {
    pub(super) fn start_simple(
        &mut self,
        cx: &mut Context,
        command: &SimpleCommand,
    ) -> Expanded<Step> {
        let literal = command.words.first().and_then(Word::as_literal).unwrap_or_default();
        let argv = self.expand_words(cx, &command.words, is_listed(DECLARATIONS, literal))?;
        let targets = self.expand_targets(cx, &command.redirects)?;
        let name = argv.first().map_or("", String::as_str);
        let is_special = is_listed(SPECIAL_BUILTINS, name);
        let is_temporary =
            !argv.is_empty() && (!is_special || name == "exec" || self.scope.is_bash());
        let mut saved = Vec::new();
        for (name, word) in &command.assignments {
            let value = self.expand_text(cx, word)?;
            let old = cx.variables().entry(name).cloned();
            self.assign(cx, name, &value)?;
            if is_temporary {
                cx.variables().export(name, &value);
                saved.push((name.clone(), old));
            }
        }
        if self.has_option('x') {
            trace(cx, command, &argv);
        }
        let is_last = self.is_last_command(cx);
        self.push(Frame::Check);
        let count = cx.current().saved_descriptors.len();
        if !saved.is_empty() || !targets.is_empty() {
            self.push(Frame::Cleanup(Cleanup::Restore(count, saved)));
        }
        if !self.redirect(cx, &command.redirects, targets)? {
            let is_fatal = is_special && !cx.current().is_interactive && !self.scope.is_bash();
            return Ok(if is_fatal { self.exit(cx, self.scope.status) } else { Step::Continue });
        }
        if argv.is_empty() {
            return Ok(self.finish(self.substitutions.last().map_or(0, |(_, status)| *status)));
        }
        if argv == ["exec"] {
            cx.process().saved_descriptors.truncate(count);
        }
        let is_active = self.scope.active_aliases.iter().any(|alias| alias == literal);
        if let Some(text) = self.scope.aliases.get(literal).filter(|_| !is_active) {
            if self.scope.syntax != Syntax::Any
                && !cx.current().is_interactive
                && !cx.is_workstation()
            {
                // In a script, whether an alias applies depends on the shell and on the line that defines it.
                return Err(cx.unsupported(format!("alias {literal}")).into());
            }
            // Simplified: an alias is replaced when its command runs, not when it is parsed.
            let script =
                argv[1..].iter().fold(text.clone(), |script, word| script + " " + &quote(word));
            self.scope.active_aliases.push(literal.into());
            self.push(Frame::Cleanup(Cleanup::Alias));
            self.push(Frame::Script(script.into(), 0));
        } else if let Some(body) = self.scope.functions.get(name).cloned() {
            let outer = std::mem::replace(&mut self.scope.arguments, argv[1..].into());
            self.scope.call_depth += 1;
            self.push(Frame::Cleanup(Cleanup::Function(outer, Vec::new())));
            self.push(Frame::Run(Node::clone(&body)));
        } else if is_last && !is_builtin(name) {
            return Ok(cx.exec(&argv));
        } else {
            return Ok(self.run_command(cx, &argv, is_special)?);
        }
        Ok(Step::Continue)
    }

    /// Whether the current command is the shell's last, so that it can replace the shell process as with
    /// `exec`.
    pub(super) fn is_last_command(&self, cx: &Context) -> bool {
        self.stack.is_empty() && cx.current().env.traps.values().all(|action| action.is_empty())
    }

    /// Runs a builtin or a program. An error in a special builtin ends a script.
    pub(super) fn run_command(
        &mut self,
        cx: &mut Context,
        argv: &[String],
        is_special: bool,
    ) -> Outcome {
        let Some((name, arguments)) = argv.split_first() else { return Ok(self.finish(0)) };
        if !is_builtin(name) {
            let pid = cx.spawn(argv.to_vec())?.pid;
            return Ok(self.await_children(cx, vec![pid]));
        }
        if self.lacks_builtin(name) {
            self.report(cx, &format!("{name}: not found"));
            return Ok(self.finish(127));
        } else if name == "time" && cx.assumes() {
            return self.run_command(cx, arguments, false);
        }
        cx.builtin = Some(name.clone());
        let outcome = self.check_builtin(cx, name, arguments).and_then(|status| {
            match status.or_else(|| Self::status_for_unknown_arguments(cx, name, arguments)) {
                Some(status) => Ok(self.finish(status)),
                None => self.run_builtin(cx, name, arguments),
            }
        });
        let outcome = match outcome {
            Err(Stop::NotSimulated(what)) if cx.assumes() => {
                Ok(self.finish(Self::assume_builtin(cx, name, what)))
            }
            outcome => outcome,
        };
        cx.builtin = None;
        match cx.write_error.take().map_or(outcome, Err).map_err(|stop| cx.resolve_limit(stop)) {
            Err(Stop::Failed(code, message)) if is_special && !self.scope.is_bash() => {
                Err(Stop::Failed(code, format!("{name}: {message}")))
            }
            Err(Stop::Failed(code, message)) => {
                self.report(cx, &format!("{name}: {message}"));
                Ok(self.finish(self.failure_status(name, code)))
            }
            outcome => outcome,
        }
    }

    pub(super) fn expand_targets(
        &mut self,
        cx: &mut Context,
        redirects: &[Redirect],
    ) -> Expanded<Vec<String>> {
        redirects.iter().map(|redirect| self.expand_text(cx, redirect.target())).collect()
    }

    /// Applies redirections. If one fails, reports it and returns false.
    pub(super) fn redirect(
        &mut self,
        cx: &mut Context,
        redirects: &[Redirect],
        targets: Vec<String>,
    ) -> Result<bool, Stop> {
        for (redirect, target) in redirects.iter().zip(targets) {
            let opened = self.open(cx, redirect.kind, target);
            if let Err(Stop::Failed(code, message)) = opened {
                self.report(cx, &message);
                self.scope.status = if self.scope.is_dash() { 2 } else { code };
                return Ok(false);
            }
            let old = cx.set_descriptor(redirect.fd.into(), opened?);
            cx.process().saved_descriptors.push((redirect.fd.into(), old));
        }
        Ok(true)
    }

    fn open(
        &self,
        cx: &mut Context,
        kind: RedirectKind,
        target: String,
    ) -> Result<Option<Descriptor>, Stop> {
        let duplicate = |fd: Option<u16>| {
            let descriptor = fd.and_then(|fd| cx.current().env.descriptors.get(&fd)).cloned();
            descriptor
                .map(Some)
                .ok_or_else(|| Stop::Failed(1, format!("{target}: Bad file descriptor")))
        };
        let path = match kind {
            RedirectKind::Text => return cx.reader(target.into_bytes().into()).map(Some),
            RedirectKind::Duplicate if target == "-" => return Ok(None),
            RedirectKind::Duplicate => return duplicate(target.parse().ok()),
            RedirectKind::ReadWrite => return Err(cx.unsupported("<>")),
            RedirectKind::Read
            | RedirectKind::Write
            | RedirectKind::Overwrite
            | RedirectKind::Append => cx.absolute(&target),
        };
        let path = cx.files.resolve_file(&path).into_owned();
        match (Device::at(&path), path.as_str()) {
            (Some(Device::Null), _) => Ok(Some(Descriptor::Null)),
            (Some(Device::Zero), _) => Ok(Some(Descriptor::Zero)),
            (Some(Device::Stdin), _) => duplicate(Some(0)),
            (Some(Device::Stdout), _) | (None, "/proc/self/fd/1") => duplicate(Some(1)),
            (Some(Device::Stderr), _) | (None, "/proc/self/fd/2") => duplicate(Some(2)),
            (None, "/proc/1/fd/1") => Ok(Some(Descriptor::Output(1, Stream::Stdout))),
            (None, "/proc/1/fd/2") => Ok(Some(Descriptor::Output(1, Stream::Stderr))),
            (None, _) if path.starts_with("/dev/tcp/") || path.starts_with("/dev/udp/") => {
                Err(cx.unsupported(path))
            }
            (None, _) if cx.assumes() => self.open_or_assume(cx, kind, &target).map(Some),
            (None, _) => self.open_file(cx, kind, &target).map(Some),
        }
    }

    /// Opens a file. If it is unknown whether the file or its directory exists, assumes that they do.
    fn open_or_assume(
        &self,
        cx: &mut Context,
        kind: RedirectKind,
        name: &str,
    ) -> Result<Descriptor, Stop> {
        let path = cx.absolute(name);
        let open = |cx: &mut Context| {
            let opened = (!unknown::is_unknown(name)).then(|| self.open_file(cx, kind, name));
            opened.filter(|opened| !matches!(opened, Err(Stop::NotSimulated(_))))
        };
        if let Some(opened) = open(cx) {
            return opened;
        } else if kind == RedirectKind::Read {
            cx.guess(GuessKind::File, &path);
            cx.set_unknown_source(&path);
            let reader = cx.reader(format!("{}\n", unknown::OUTPUT).into_bytes().into())?;
            if crate::is_endless_device(&path) {
                cx.mark_endless(&reader);
            }
            return Ok(reader);
        }
        let directory = absolute_path(&path, "..");
        cx.guess(GuessKind::File, &directory);
        cx.files.assume_directory(&directory);
        open(cx).unwrap_or(Ok(Descriptor::Null))
    }

    fn open_file(
        &self,
        cx: &mut Context,
        kind: RedirectKind,
        name: &str,
    ) -> Result<Descriptor, Stop> {
        let path = cx.absolute(name);
        let failure = |verb: &str, if_missing: &str, reason: FileError| {
            let is_missing = matches!(reason, FileError::NotFound | FileError::NotDirectory);
            let reason = if is_missing { if_missing.to_owned() } else { reason.to_string() };
            Stop::Failed(1, format!("can't {verb} {name}: {reason}"))
        };
        if kind == RedirectKind::Read {
            let bytes = cx.known(name, cx.files.read(&path))?;
            return cx.reader(bytes.map_err(|reason| failure("open", "no such file", reason))?);
        }
        let (now, _) = cx.unix_time();
        let is_masked = cx.umask() != 0o022 && cx.files.stat(&path).is_err();
        let mut result = if kind == RedirectKind::Append {
            cx.files.append(&path, &[], now)
        } else if kind == RedirectKind::Write
            && self.has_option('C')
            && cx.known(name, cx.files.stat(&path))?.is_ok()
        {
            Err(FileError::Exists)
        } else {
            cx.files.write(&path, &[], now)
        };
        if is_masked && result.is_ok() {
            result = cx.files.set_mode(&path, 0o666 & !cx.umask());
        }
        cx.known(name, result)?
            .map_err(|reason| failure("create", "nonexistent directory", reason))?;
        Ok(Descriptor::File(path.into()))
    }
}

/// Prints a command for `set -x`.
fn trace(cx: &mut Context, command: &SimpleCommand, argv: &[String]) {
    let show = |text: &str| {
        let is_plain = text.chars().all(|ch| is_name_char(ch) || "%+,-./:@]".contains(ch));
        if is_plain { text.to_owned() } else { quote(text) }
    };
    let variables = &cx.current().env.variables;
    let names = command.assignments.iter().map(|(name, _)| name);
    let assignments =
        names.map(|name| format!("{name}={}", show(variables.get(name).unwrap_or_default())));
    let words: Vec<String> = assignments.chain(argv.iter().map(|word| show(word))).collect();
    cx.eprint(format!("{}{}\n", variables.get("PS4").unwrap_or("+ "), words.join(" ")));
}
