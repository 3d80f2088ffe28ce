//! Shell builtins: `exit`, `exec`, `wait`, `trap`, `set`, `[`, functions.

use super::command_duration_models::Argument;
use super::interpreter::{Flow, Place, Play, STEPS_MAX, Trap, Way};

/// Parts of a script, functions and programs that stand deeper in one another are not played.
pub(super) const DEPTH_MAX: u32 = 120;

/// The variables that hold the arguments of a function.
const POSITIONS: [&str; 9] = ["1", "2", "3", "4", "5", "6", "7", "8", "9"];

impl Play<'_> {
    /// A function begins; what its caller had for arguments. None of this counts as a change.
    fn give_arguments(&mut self, arguments: &[Argument]) -> Vec<Option<Argument>> {
        // An argument that nobody knows may be several, or none.
        let known = arguments.iter().position(Option::is_none).unwrap_or(usize::MAX);
        let give = |(place, name): (usize, &str)| {
            let value = arguments.get(place).cloned().unwrap_or_else(|| Some(String::new()));
            self.variables.insert(name.to_owned(), value.filter(|_| place < known))
        };
        POSITIONS.into_iter().enumerate().map(give).collect()
    }

    fn restore_arguments(&mut self, outer: Vec<Option<Argument>>) {
        for (name, value) in POSITIONS.into_iter().zip(outer) {
            match value {
                Some(value) => drop(self.variables.insert(name.to_owned(), value)),
                None => drop(self.variables.remove(name)),
            }
        }
    }

    /// `shift`, `set --`, a new shell: the arguments are other ones now.
    pub(super) fn forget_arguments(&mut self) {
        for name in POSITIONS {
            if let Some(value) = self.variables.get_mut(name) {
                *value = None;
            }
        }
    }

    /// Runs a program, a function or what the shell does itself.
    pub(super) fn program(&mut self, words: &[Argument], place: Place) -> Flow {
        self.guessed = false;
        let Some((Some(name), arguments)) = words.split_first() else {
            return self.unknown(place);
        };
        if let Some(body) = self.functions.get(name).cloned() {
            if self.depth > DEPTH_MAX || self.steps > STEPS_MAX {
                self.unsure = true;
                return Flow::End(Way::Never);
            }
            let outer = self.give_arguments(arguments);
            let flow = self.node(&body, place);
            self.restore_arguments(outer);
            let over = matches!(flow, Flow::Next | Flow::Return);
            return if over { self.checked(place) } else { flow };
        }
        let number = arguments.first().and_then(|own| own.as_ref()?.parse::<i32>().ok());
        match name.as_str() {
            "exit" => {
                // A value that is not known is no code, unless it is that of a command before.
                self.unsure_code |= arguments.first() == Some(&None) && self.status.is_some();
                self.status = number.or(self.status).map(|code| code & 0xff);
                return Flow::End(Way::Exits(self.status.unwrap_or(0)));
            }
            "return" => {
                self.status = number.or(self.status);
                return Flow::Return;
            }
            "break" | "continue" => {
                let loops = number.and_then(|loops| u32::try_from(loops).ok()).unwrap_or(1);
                return if name == "break" { Flow::Break(loops) } else { Flow::Continue(loops) };
            }
            "exec" if arguments.is_empty() => {}
            "exec" => {
                let flow = self.program(arguments, Place { last: true, asked: false });
                return Flow::End(self.way(flow));
            }
            "eval" => {
                let text: Option<Vec<&str>> = arguments.iter().map(Option::as_deref).collect();
                if text.is_none() {
                    self.print_unknown();
                }
                return self.script(&text.unwrap_or_default().join(" "), place);
            }
            "wait" => return self.wait(arguments, place),
            "kill" if self.kill(arguments) => return self.checked(place),
            "let" => return self.set_sums(arguments, place),
            _ => return self.setting(name, arguments, place),
        }
        self.status = Some(0);
        Flow::Next
    }

    /// Runs what changes or asks the shell's own state, and else a program.
    fn setting(&mut self, name: &str, arguments: &[Argument], place: Place) -> Flow {
        // Without a word these list what there is.
        if arguments.is_empty() && ["set", "export", "declare", "alias", "trap"].contains(&name) {
            self.print_unknown();
        }
        match name {
            "trap" => self.set_trap(arguments),
            "set" => {
                let is_option = |own: &str| own != "--" && own.starts_with(['-', '+']);
                if !arguments.iter().all(|own| own.as_deref().is_some_and(is_option)) {
                    self.forget_arguments();
                }
                self.set_options(arguments);
            }
            "[" | "test" => {
                let end = arguments.len() - usize::from(name == "[" && !arguments.is_empty());
                self.status = self.test(&arguments[..end]);
                return self.checked(place);
            }
            "export" | "local" | "declare" | "readonly" | "typeset" => {
                // `export $(cat file)`
                self.has_more |= arguments.contains(&None);
                for set in arguments.iter().flatten().filter_map(|own| own.split_once('=')) {
                    self.put(set.0, Some(set.1.to_owned()));
                }
            }
            "unset" => {
                arguments.iter().flatten().for_each(|name| self.put(name, Some(String::new())))
            }
            "cd" if arguments.len() == 1 => {
                let folder = arguments.first().and_then(|own| own.as_deref()).unwrap_or("~");
                self.status = Some(i32::from(self.finds(folder) == Some(false)));
                self.has_moved = true;
                return self.checked(place);
            }
            "shift" => self.forget_arguments(),
            "cd" | "alias" | "shopt" | "hash" => {}
            _ => return self.ran(name, arguments, place),
        }
        self.status = Some(0);
        Flow::Next
    }

    /// `let i=i+1`: it fails when the last sum is nothing.
    fn set_sums(&mut self, sums: &[Argument], place: Place) -> Flow {
        let values = sums.iter().map(|sum| self.sum(sum.as_deref()?));
        self.status = values.last().flatten().map(|value| i32::from(value == 0));
        self.checked(place)
    }

    /// `set -e`, `set +e`, `set -eo pipefail`, `set -o errexit`.
    fn set_options(&mut self, arguments: &[Argument]) {
        let mut words = arguments.iter().flatten();
        while let Some(word) = words.next() {
            let on = word.starts_with('-');
            let Some(letters) = word.strip_prefix(['-', '+']).filter(|own| *own != "-") else {
                return;
            };
            if letters.contains('e') {
                self.options.strict = on;
            }
            if letters.contains('u') {
                self.options.needs_values = on;
            }
            match letters.ends_with('o').then(|| words.next().map(String::as_str)).flatten() {
                Some("errexit") => self.options.strict = on,
                Some("nounset") => self.options.needs_values = on,
                Some("pipefail") => self.options.pipefail = on,
                Some(_) | None => {}
            }
        }
    }

    fn set_trap(&mut self, arguments: &[Argument]) {
        let signals = ["TERM", "SIGTERM", "15"];
        let is_term = |own: &Argument| own.as_deref().is_some_and(|own| signals.contains(&own));
        if !arguments.iter().skip(1).any(is_term) {
            return;
        }
        let handler = arguments.first().and_then(|own| own.as_deref()).unwrap_or_default();
        self.trap = match handler.split_once("exit") {
            Some((_, code)) => {
                let code = code.trim().split(|letter: char| !letter.is_ascii_digit()).next();
                Some(Trap::Exits(code.and_then(|code| code.parse().ok()).unwrap_or(0)))
            }
            // The handler of the shell ends what it waits for, as a rule.
            None if handler.contains("kill") => Some(Trap::Exits(143)),
            None if handler == "-" => None,
            None => Some(Trap::GoesOn),
        };
    }

    pub(super) fn change_files(&mut self, arguments: &[Argument], there: bool) {
        for file in arguments.iter().flatten().filter(|own| !own.starts_with('-')) {
            self.files.change(file.clone(), self.elapsed, there);
        }
    }
}
