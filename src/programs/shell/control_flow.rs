//! Interprets a script's loops and `case` statements.

use super::command_duration_models::Argument;
use super::endless_loop_transcript::Loop;
use super::interpreter::{Flow, Place, Play, STEPS_MAX, Way};
use super::lexer::Word;
use super::parser::{Node, is_constant, leaves};
use super::script_stdout::plain;
use super::transcript::Effect;

/// Longer words and patterns are not compared \[letters\].
const PATTERN_MAX: usize = 256;

/// What one round of a loop leads to.
pub(super) enum Round {
    /// The next one.
    On,
    /// The end of the loop.
    Over(Flow),
}

impl Flow {
    /// What follows in a loop whose body came to this.
    pub(super) fn round(self) -> Round {
        match self {
            Flow::Next | Flow::Continue(0 | 1) => Round::On,
            Flow::Break(0 | 1) => Round::Over(Flow::Next),
            Flow::Break(loops) => Round::Over(Flow::Break(loops - 1)),
            Flow::Continue(loops) => Round::Over(Flow::Continue(loops - 1)),
            flow @ (Flow::Return | Flow::End(_)) => Round::Over(flow),
        }
    }
}

impl Play<'_> {
    /// `while`, `until`, and `for ((…))` with a `step` after each round.
    pub(super) fn repeat(
        &mut self,
        until: bool,
        (both, step): (&(Node, Node), Option<&str>),
        place: Place,
    ) -> Flow {
        let inner = Place { last: false, ..place };
        let is_fixed = matches!(&both.0, Node::List(nodes) if is_constant(nodes));
        let mut rounds = 0;
        loop {
            let before = (self.changes, self.files.changes.len(), self.jobs.len());
            let flow = self.node(&both.0, Place { last: false, asked: true });
            if flow != Flow::Next {
                return flow;
            }
            let goes_on = self.status.map(|code| (code == 0) != until);
            if goes_on == Some(false) {
                self.status = Some(0);
                return Flow::Next;
            }
            self.forks += u32::from(goes_on.is_none());
            let flow = self.node(&both.1, inner);
            self.forks -= u32::from(goes_on.is_none());
            if let Round::Over(flow) = flow.round() {
                return flow;
            }
            if let Some(step) = step {
                let _ = self.sum(step);
            }
            rounds += 1;
            if goes_on.is_none() {
                // It waits for something, and what is waited for comes; or for the end of a server.
                self.remember(Way::Never, self.elapsed, None);
                self.status = Some(0);
                return Flow::Next;
            }
            // Nothing has changed, so that the next round is like this one.
            let stands = before == (self.changes, self.files.changes.len(), self.jobs.len());
            let never_left = is_fixed && self.functions.is_empty() && !leaves(&both.1);
            if never_left || stands && rounds > 1 {
                return self.continue_loop(Loop { until, both, step }, true, place);
            }
            if self.steps > STEPS_MAX || rounds > STEPS_MAX {
                let in_function = |body: &std::sync::Arc<Node>| leaves(body);
                self.unsure |=
                    !is_fixed || leaves(&both.1) || self.functions.values().any(in_function);
                return self.continue_loop(Loop { until, both, step }, false, place);
            }
        }
    }

    pub(super) fn each(&mut self, name: &str, of: &[Word], (body, place): (&Node, Place)) -> Flow {
        for value in self.items(of) {
            if value.is_none() {
                // Nobody knows how many rounds there are.
                self.print_unknown();
            }
            self.put(name, value);
            if let Round::Over(flow) = self.node(body, place).round() {
                return flow;
            }
            if self.steps > STEPS_MAX {
                self.unsure = true;
                self.record(Effect::Omits);
                return Flow::End(Way::Never);
            }
        }
        Flow::Next
    }

    pub(super) fn case(
        &mut self,
        value: &Argument,
        arms: &[(Vec<Word>, Node)],
        place: Place,
    ) -> Flow {
        for (number, (patterns, body)) in arms.iter().enumerate() {
            match self.is_one_of(value, patterns) {
                Some(true) => return self.node(body, place),
                Some(false) => {}
                None => return self.perhaps(value, (body, &arms[number + 1..]), place),
            }
        }
        self.status = Some(0);
        Flow::Next
    }

    /// Nobody knows whether this arm is the one: both ways are played.
    fn perhaps(
        &mut self,
        value: &Argument,
        (body, rest): (&Node, &[(Vec<Word>, Node)]),
        place: Place,
    ) -> Flow {
        if self.depth > super::builtins::DEPTH_MAX {
            self.unsure = true;
            return self.unknown(place);
        }
        self.depth += 1;
        (self.status, self.guessed) = (None, false);
        let this = |play: &mut Self| {
            let flow = play.node(body, place);
            // The arm for whatever else is a guard; one that names its word is not.
            play.unsure |= matches!(flow, Flow::End(Way::Exits(code)) if code != 0);
            flow
        };
        let flow = self.branch(this, |play| play.case(value, rest, place));
        self.depth -= 1;
        flow
    }

    /// Whether a word fits one of these patterns, if that is known.
    fn is_one_of(&mut self, value: &Argument, patterns: &[Word]) -> Option<bool> {
        let mut known = Some(false);
        for pattern in patterns {
            let pattern = self.expand(pattern);
            if pattern.as_deref() == Some("*") {
                return Some(true);
            }
            self.steps += 1;
            let (value, pattern) = (plain(value), plain(&pattern));
            let fits = value.as_deref().zip(pattern.as_deref());
            match fits.and_then(|(value, pattern)| fits_pattern(value, pattern)) {
                Some(true) => return Some(true),
                Some(false) => {}
                None => known = None,
            }
        }
        known
    }
}

/// Whether a text fits a pattern with `*`, `?` and `[a-z]`; none when that is too much to ask.
///
/// Source: pubs.opengroup.org/onlinepubs/9799919799/utilities/V3_chap02.html, 2.14.
/// Simplified: such a letter in quotes is taken for one without.
pub(super) fn fits_pattern(text: &str, pattern: &str) -> Option<bool> {
    if !pattern.contains(['*', '?', '[']) {
        return Some(text == pattern);
    }
    if text.len() > PATTERN_MAX || pattern.len() > PATTERN_MAX {
        return None;
    }
    let (text, pattern): (Vec<char>, Vec<char>) =
        (text.chars().collect(), pattern.chars().collect());
    let (mut here, mut there) = (0, 0);
    // Where the last `*` stands, and up to where it reaches.
    let mut star = None;
    while here < text.len() {
        if pattern.get(there) == Some(&'*') {
            star = Some((there, here));
            there += 1;
        } else if let Some(length) = one_letter(text[here], &pattern[there..]) {
            here += 1;
            there += length;
        } else if let Some((place, reach)) = star {
            star = Some((place, reach + 1));
            (there, here) = (place + 1, reach + 1);
        } else {
            return Some(false);
        }
    }
    Some(pattern[there..].iter().all(|letter| *letter == '*'))
}

/// How much of a pattern stands for this letter, if its beginning does.
fn one_letter(letter: char, pattern: &[char]) -> Option<usize> {
    match pattern.first()? {
        '?' => Some(1),
        '[' if pattern.contains(&']') => {
            let end = pattern.iter().skip(2).position(|own| *own == ']')? + 2;
            let not = matches!(pattern[1], '!' | '^');
            let set = &pattern[1 + usize::from(not)..end];
            let range = |own: &[char]| own[1] == '-' && (own[0]..=own[2]).contains(&letter);
            let is_in = set.contains(&letter) || set.windows(3).any(range);
            (is_in != not).then_some(end + 1)
        }
        own => (*own == letter).then_some(1),
    }
}
