//! Interprets a script's loops and case statements.

use super::command_duration_models::Argument;
use super::endless_loop_transcript::WhileLoop;
use super::interpreter::{CommandPosition, Interpreter, MAX_STEPS, ShellFlow, Termination};
use super::lexer::ShellWord;
use super::parser::{ShellNode, can_exit_loop, is_constant_condition};
use super::script_stdout::value_if_fully_known;
use super::transcript::CommandEffect;

/// The maximum length of a word or pattern. Pattern matching is skipped for longer input.
const MAX_PATTERN_LEN: usize = 256;

/// Whether a loop continues after an iteration.
pub(super) enum LoopControl {
    Continue,
    Exit(ShellFlow),
}

impl ShellFlow {
    /// Converts the result of a loop body into the loop's next action.
    pub(super) fn loop_control(self) -> LoopControl {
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
        until: bool,
        (parts, step): (&(ShellNode, ShellNode), Option<&str>),
        position: CommandPosition,
    ) -> ShellFlow {
        let inner = CommandPosition { last: false, ..position };
        let is_fixed = matches!(&parts.0, ShellNode::List(nodes) if is_constant_condition(nodes));
        let mut iterations = 0;
        loop {
            let before = (self.changes, self.files.changes.len(), self.jobs.len());
            let flow = self.run_node(&parts.0, CommandPosition { last: false, is_condition: true });
            if flow != ShellFlow::Next {
                return flow;
            }
            let continues = self.status.map(|code| (code == 0) != until);
            if continues == Some(false) {
                self.status = Some(0);
                return ShellFlow::Next;
            }
            self.forks += u32::from(continues.is_none());
            let flow = self.run_node(&parts.1, inner);
            self.forks -= u32::from(continues.is_none());
            if let LoopControl::Exit(flow) = flow.loop_control() {
                return flow;
            }
            if let Some(step) = step {
                let _ = self.eval_arithmetic(step);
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
            let never_exits = is_fixed && self.functions.is_empty() && !can_exit_loop(&parts.1);
            if never_exits || is_unchanged && iterations > 1 {
                return self.continue_loop(WhileLoop { until, parts, step }, true, position);
            }
            if self.steps > MAX_STEPS || iterations > MAX_STEPS {
                let in_function = |body: &std::sync::Arc<ShellNode>| can_exit_loop(body);
                self.uncertain |= !is_fixed
                    || can_exit_loop(&parts.1)
                    || self.functions.values().any(in_function);
                return self.continue_loop(WhileLoop { until, parts, step }, false, position);
            }
        }
    }

    pub(super) fn run_for_each(
        &mut self,
        name: &str,
        words: &[ShellWord],
        (body, position): (&ShellNode, CommandPosition),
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
                self.record_effect(CommandEffect::Truncated);
                return ShellFlow::End(Termination::Never);
            }
        }
        ShellFlow::Next
    }

    pub(super) fn run_case(
        &mut self,
        value: &Argument,
        arms: &[(Vec<ShellWord>, ShellNode)],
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
        (body, rest): (&ShellNode, &[(Vec<ShellWord>, ShellNode)]),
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
    fn matches_any(&mut self, value: &Argument, patterns: &[ShellWord]) -> Option<bool> {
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
    let (text, pattern): (Vec<char>, Vec<char>) =
        (text.chars().collect(), pattern.chars().collect());
    let (mut text_pos, mut pattern_pos) = (0, 0);
    // The position of the last `*` and the end of the text that it matches.
    let mut star = None;
    while text_pos < text.len() {
        if pattern.get(pattern_pos) == Some(&'*') {
            star = Some((pattern_pos, text_pos));
            pattern_pos += 1;
        } else if let Some(length) = match_char(text[text_pos], &pattern[pattern_pos..]) {
            text_pos += 1;
            pattern_pos += length;
        } else if let Some((star_pos, reach)) = star {
            star = Some((star_pos, reach + 1));
            (pattern_pos, text_pos) = (star_pos + 1, reach + 1);
        } else {
            return Some(false);
        }
    }
    Some(pattern[pattern_pos..].iter().all(|ch| *ch == '*'))
}

/// The length of the first pattern element, if it matches the character.
fn match_char(ch: char, pattern: &[char]) -> Option<usize> {
    match pattern.first()? {
        '?' => Some(1),
        '[' if pattern.contains(&']') => {
            let end = pattern.iter().skip(2).position(|member| *member == ']')? + 2;
            let negated = matches!(pattern[1], '!' | '^');
            let set = &pattern[1 + usize::from(negated)..end];
            let range = |window: &[char]| window[1] == '-' && (window[0]..=window[2]).contains(&ch);
            let in_set = set.contains(&ch) || set.windows(3).any(range);
            (in_set != negated).then_some(end + 1)
        }
        literal => (*literal == ch).then_some(1),
    }
}
