//! Interprets a script's loops and case statements.

use prova_shell::grammar::{Node, WhileLoop, Word};

use super::command_duration_models::Argument;
use super::interpreter::{CommandPosition, Interpreter, MAX_STEPS, ShellFlow, Termination};
use super::script_stdout::value_if_fully_known;
use super::syntax_analysis::{can_exit_loop, is_constant_condition};

/// The maximum length of a word or pattern. Pattern matching is skipped for longer input.
const MAX_PATTERN_LEN: usize = 256;

/// Whether a loop continues after an iteration.
enum LoopControl {
    Continue,
    Exit(ShellFlow),
}

impl ShellFlow {
    /// Converts the result of a loop body into the loop's next action.
    fn loop_control(self) -> LoopControl {
        match self {
            ShellFlow::Next | ShellFlow::Continue(0 | 1) => LoopControl::Continue,
            ShellFlow::Break(0 | 1) => LoopControl::Exit(ShellFlow::Next),
            ShellFlow::Break(loops) => LoopControl::Exit(ShellFlow::Break(loops - 1)),
            ShellFlow::Continue(loops) => LoopControl::Exit(ShellFlow::Continue(loops - 1)),
            flow @ (ShellFlow::Return | ShellFlow::End(_)) => LoopControl::Exit(flow),
        }
    }
}

impl Interpreter<'_> {
    /// Runs `while`, `until`, or `for ((…))`, which evaluates `step` after each iteration.
    pub(super) fn run_loop(
        &mut self,
        WhileLoop { until, test, body, step }: &WhileLoop,
        position: CommandPosition,
    ) -> ShellFlow {
        let inner = CommandPosition { last: false, ..position };
        let is_fixed = matches!(test, Node::List(nodes) if is_constant_condition(nodes));
        let mut iterations = 0;
        loop {
            let before = (self.changes, self.files.changes.len(), self.jobs.len());
            let flow = self.run_node(test, CommandPosition { last: false, is_condition: true });
            if flow != ShellFlow::Next {
                return flow;
            }
            let continues = self.status.map(|code| (code == 0) != *until);
            if continues == Some(false) {
                self.status = Some(0);
                return ShellFlow::Next;
            }
            let flow = self.run_node(body, inner);
            if let LoopControl::Exit(flow) = flow.loop_control() {
                return flow;
            }
            if let Some(step) = step {
                let _ = self.expand_arithmetic(step);
            }
            iterations += 1;
            if continues.is_none() {
                // Assume that the awaited condition is eventually met. The loop could also run forever,
                // waiting for a server to exit.
                self.record_alternative_exit(Termination::Never, self.elapsed, None);
                self.status = Some(0);
                return ShellFlow::Next;
            }
            // If no state changed, the next iteration is identical.
            let is_unchanged = before == (self.changes, self.files.changes.len(), self.jobs.len());
            let never_exits = is_fixed && self.functions.is_empty() && !can_exit_loop(body);
            if never_exits || is_unchanged && iterations > 1 {
                return ShellFlow::End(Termination::Never);
            }
            if self.steps > MAX_STEPS || iterations > MAX_STEPS {
                let in_function = |body: &std::sync::Arc<Node>| can_exit_loop(body);
                self.uncertain |=
                    !is_fixed || can_exit_loop(body) || self.functions.values().any(in_function);
                return ShellFlow::End(Termination::Never);
            }
        }
    }

    pub(super) fn run_for_each(
        &mut self,
        name: &str,
        words: &[Word],
        (body, position): (&Node, CommandPosition),
    ) -> ShellFlow {
        for value in self.expand_loop_items(words) {
            if value.is_none() {
                // The number of iterations is unknown.
                self.print_unknown_placeholder();
            }
            self.set_variable(name, value);
            if let LoopControl::Exit(flow) = self.run_node(body, position).loop_control() {
                return flow;
            }
            if self.steps > MAX_STEPS {
                self.uncertain = true;
                return ShellFlow::End(Termination::Never);
            }
        }
        ShellFlow::Next
    }

    pub(super) fn run_case(
        &mut self,
        value: &Argument,
        arms: &[(Vec<Word>, Node)],
        position: CommandPosition,
    ) -> ShellFlow {
        for (number, (patterns, body)) in arms.iter().enumerate() {
            match self.matches_any(value, patterns) {
                Some(true) => return self.run_node(body, position),
                Some(false) => {}
                None => {
                    return self.run_uncertain_arm(value, (body, &arms[number + 1..]), position);
                }
            }
        }
        self.status = Some(0);
        ShellFlow::Next
    }

    /// Explores both branches when it is unknown whether this arm matches.
    fn run_uncertain_arm(
        &mut self,
        value: &Argument,
        (body, rest): (&Node, &[(Vec<Word>, Node)]),
        position: CommandPosition,
    ) -> ShellFlow {
        if self.depth > super::builtins::MAX_DEPTH {
            self.uncertain = true;
            return self.run_unknown_program(position);
        }
        self.depth += 1;
        (self.status, self.assumes_success) = (None, false);
        let run_arm = |shell: &mut Self| {
            let flow = shell.run_node(body, position);
            // If the default `case` branch fails, assume that it is input validation and is never reached.
            // If any other branch fails, the result is uncertain.
            shell.uncertain |=
                matches!(flow, ShellFlow::End(Termination::Exits(code)) if code != 0);
            flow
        };
        let flow = self.branch_on_status(run_arm, |shell| shell.run_case(value, rest, position));
        self.depth -= 1;
        flow
    }

    /// Whether `value` matches any of `patterns`, if known.
    fn matches_any(&mut self, value: &Argument, patterns: &[Word]) -> Option<bool> {
        let mut result = Some(false);
        for pattern in patterns {
            let pattern = self.expand_word(pattern);
            if pattern.as_deref() == Some("*") {
                return Some(true);
            }
            self.steps += 1;
            let (value, pattern) = (value_if_fully_known(value), value_if_fully_known(&pattern));
            let pair = value.as_deref().zip(pattern.as_deref());
            match pair.and_then(|(value, pattern)| glob_match(value, pattern)) {
                Some(true) => return Some(true),
                Some(false) => {}
                None => result = None,
            }
        }
        result
    }
}

/// Matches a pattern with `*`, `?` and `[a-z]`. Returns `None` if the input is too long.
///
/// Source: pubs.opengroup.org/onlinepubs/9799919799/utilities/V3_chap02.html, 2.14.
/// Simplified: quoted metacharacters are treated as unquoted.
pub(super) fn glob_match(text: &str, pattern: &str) -> Option<bool> {
    if !pattern.contains(['*', '?', '[']) {
        return Some(text == pattern);
    }
    if text.len() > MAX_PATTERN_LEN || pattern.len() > MAX_PATTERN_LEN {
        return None;
    }
    Some(prova_shell::pattern::matches(&pattern.replace('\\', r"\\"), text))
}
