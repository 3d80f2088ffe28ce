//! Shell builtins: `exit`, `exec`, `wait`, `trap`, `set`, `[`, functions.

use super::command_duration_models::Argument;
use super::interpreter::{
    CommandPosition, Interpreter, MAX_STEPS, ShellFlow, SigtermTrapEffect, Termination,
};

/// The nesting limit for compound commands, functions and wrapper programs.
pub(super) const MAX_DEPTH: u32 = 120;

const POSITIONAL_PARAMS: [&str; 9] = ["1", "2", "3", "4", "5", "6", "7", "8", "9"];

impl Interpreter<'_> {
    /// Sets the positional parameters for a function call and returns the caller's parameters. This does not
    /// count as a variable change.
    fn bind_arguments(&mut self, arguments: &[Argument]) -> Vec<Option<Argument>> {
        // An unknown argument may expand to any number of words.
        let known_count = arguments.iter().position(Option::is_none).unwrap_or(usize::MAX);
        let bind = |(index, name): (usize, &str)| {
            let value = arguments.get(index).cloned().unwrap_or_else(|| Some(String::new()));
            self.variables.insert(name.to_owned(), value.filter(|_| index < known_count))
        };
        POSITIONAL_PARAMS.into_iter().enumerate().map(bind).collect()
    }

    fn restore_arguments(&mut self, outer: Vec<Option<Argument>>) {
        for (name, value) in POSITIONAL_PARAMS.into_iter().zip(outer) {
            match value {
                Some(value) => drop(self.variables.insert(name.to_owned(), value)),
                None => drop(self.variables.remove(name)),
            }
        }
    }

    /// Marks the positional parameters as unknown, after `shift` or `set --` or in a new shell.
    pub(super) fn invalidate_arguments(&mut self) {
        for name in POSITIONAL_PARAMS {
            if let Some(value) = self.variables.get_mut(name) {
                *value = None;
            }
        }
    }

    /// Runs a program, function or builtin.
    pub(super) fn run_command(
        &mut self,
        words: &[Argument],
        position: CommandPosition,
    ) -> ShellFlow {
        self.assumes_success = false;
        let Some((Some(name), arguments)) = words.split_first() else {
            return self.run_unknown_program(position);
        };
        if let Some(body) = self.functions.get(name).cloned() {
            if self.depth > MAX_DEPTH || self.steps > MAX_STEPS {
                self.uncertain = true;
                return ShellFlow::End(Termination::Never);
            }
            let outer = self.bind_arguments(arguments);
            let flow = self.run_node(&body, position);
            self.restore_arguments(outer);
            let returned = matches!(flow, ShellFlow::Next | ShellFlow::Return);
            return if returned { self.apply_errexit(position) } else { flow };
        }
        let number = arguments.first().and_then(|arg| arg.as_ref()?.parse::<i32>().ok());
        match name.as_str() {
            "exit" => {
                // An unknown argument makes the exit code uncertain, unless it is the previous command's
                // status.
                self.uncertain_code |= arguments.first() == Some(&None) && self.status.is_some();
                self.status = number.or(self.status).map(|code| code & 0xff);
                return ShellFlow::End(Termination::Exits(self.status.unwrap_or(0)));
            }
            "return" => {
                self.status = number.or(self.status);
                return ShellFlow::Return;
            }
            "break" | "continue" => {
                let loops = number.and_then(|loops| u32::try_from(loops).ok()).unwrap_or(1);
                return if name == "break" {
                    ShellFlow::Break(loops)
                } else {
                    ShellFlow::Continue(loops)
                };
            }
            "exec" if arguments.is_empty() => {}
            "exec" => {
                let flow = self
                    .run_command(arguments, CommandPosition { last: true, is_condition: false });
                return ShellFlow::End(self.resolve_termination(flow));
            }
            "eval" => {
                let text: Option<Vec<&str>> = arguments.iter().map(Option::as_deref).collect();
                if text.is_none() {
                    self.print_unknown_placeholder();
                }
                return self.run_script(&text.unwrap_or_default().join(" "), position);
            }
            "wait" => return self.run_wait(arguments, position),
            "kill" if self.run_kill(arguments) => return self.apply_errexit(position),
            "let" => return self.run_let(arguments, position),
            _ => return self.run_builtin(name, arguments, position),
        }
        self.status = Some(0);
        ShellFlow::Next
    }

    /// Runs a builtin that reads or changes shell state, falling back to an external program.
    fn run_builtin(
        &mut self,
        name: &str,
        arguments: &[Argument],
        position: CommandPosition,
    ) -> ShellFlow {
        // Without arguments, these builtins print the current state.
        if arguments.is_empty() && ["set", "export", "declare", "alias", "trap"].contains(&name) {
            self.print_unknown_placeholder();
        }
        match name {
            "trap" => self.set_trap(arguments),
            "set" => {
                let is_option = |arg: &str| arg != "--" && arg.starts_with(['-', '+']);
                if !arguments.iter().all(|arg| arg.as_deref().is_some_and(is_option)) {
                    self.invalidate_arguments();
                }
                self.set_options(arguments);
            }
            "[" | "test" => {
                let end = arguments.len() - usize::from(name == "[" && !arguments.is_empty());
                self.status = self.eval_test(&arguments[..end]);
                return self.apply_errexit(position);
            }
            "export" | "local" | "declare" | "readonly" | "typeset" => {
                // An unknown argument, as in `export $(cat file)`, may define any variable.
                self.has_more |= arguments.contains(&None);
                for set in arguments.iter().flatten().filter_map(|arg| arg.split_once('=')) {
                    self.set_variable(set.0, Some(set.1.to_owned()));
                }
            }
            "unset" => arguments
                .iter()
                .flatten()
                .for_each(|name| self.set_variable(name, Some(String::new()))),
            "cd" if arguments.len() == 1 => {
                let folder = arguments.first().and_then(|arg| arg.as_deref()).unwrap_or("~");
                self.status = Some(i32::from(self.file_exists(folder) == Some(false)));
                self.changed_dir = true;
                return self.apply_errexit(position);
            }
            "shift" => self.invalidate_arguments(),
            "cd" | "alias" | "shopt" | "hash" => {}
            _ => return self.run_external(name, arguments, position),
        }
        self.status = Some(0);
        ShellFlow::Next
    }

    /// Runs `let`, which fails if the last expression is zero.
    fn run_let(&mut self, exprs: &[Argument], position: CommandPosition) -> ShellFlow {
        let values = exprs.iter().map(|expr| self.eval_arithmetic(expr.as_deref()?));
        self.status = values.last().flatten().map(|value| i32::from(value == 0));
        self.apply_errexit(position)
    }

    /// Handles `set -e`, `set +e`, `set -eo pipefail` and `set -o errexit`.
    fn set_options(&mut self, arguments: &[Argument]) {
        let mut words = arguments.iter().flatten();
        while let Some(word) = words.next() {
            let enabled = word.starts_with('-');
            let Some(chars) = word.strip_prefix(['-', '+']).filter(|arg| *arg != "-") else {
                return;
            };
            if chars.contains('e') {
                self.options.errexit = enabled;
            }
            if chars.contains('u') {
                self.options.nounset = enabled;
            }
            match chars.ends_with('o').then(|| words.next().map(String::as_str)).flatten() {
                Some("errexit") => self.options.errexit = enabled,
                Some("nounset") => self.options.nounset = enabled,
                Some("pipefail") => self.options.pipefail = enabled,
                Some(_) | None => {}
            }
        }
    }

    fn set_trap(&mut self, arguments: &[Argument]) {
        let signals = ["TERM", "SIGTERM", "15"];
        let is_term = |arg: &Argument| arg.as_deref().is_some_and(|arg| signals.contains(&arg));
        if !arguments.iter().skip(1).any(is_term) {
            return;
        }
        let handler = arguments.first().and_then(|arg| arg.as_deref()).unwrap_or_default();
        self.trap = match handler.split_once("exit") {
            Some((_, code)) => {
                let code = code.trim().split(|ch: char| !ch.is_ascii_digit()).next();
                Some(SigtermTrapEffect::Exits(code.and_then(|code| code.parse().ok()).unwrap_or(0)))
            }
            // A trap handler that calls `kill` usually terminates the process that the shell is waiting for.
            None if handler.contains("kill") => Some(SigtermTrapEffect::Exits(143)),
            None if handler == "-" => None,
            None => Some(SigtermTrapEffect::Continues),
        };
    }

    pub(super) fn record_file_existence(&mut self, arguments: &[Argument], exists: bool) {
        for file in arguments.iter().flatten().filter(|arg| !arg.starts_with('-')) {
            self.files.record_change(file.clone(), self.elapsed, exists);
        }
    }
}
