//! Glob patterns: `*`, `?`, `[…]`, and a backslash that makes the next character literal.
//!
//! Source: pubs.opengroup.org/onlinepubs/9799919799/utilities/V3_chap02.html, 2.14.

use crate::command::{Context, Stop};
use crate::limits::MAX_STEP_WORK_BYTES;

/// Whether the pattern matches the whole text.
pub fn matches(pattern: &str, text: &str) -> bool {
    Pattern::new(pattern).search(text, false).0.last() == Some(&text.len())
}

enum Token<'a> {
    Star,
    Any,
    Char(char),
    /// The text between the brackets of a bracket expression.
    Set(&'a str),
}

pub(crate) struct Pattern<'a>(Vec<Token<'a>>);

/// The maximum length of a bracket expression. A longer expression is treated as literal text, so that
/// parsing takes linear time.
const MAX_SET_BYTES: usize = 256;

impl<'a> Pattern<'a> {
    pub(crate) fn new(pattern: &'a str) -> Self {
        let (mut chars, mut tokens) = (pattern.chars(), Vec::new());
        while let Some(ch) = chars.next() {
            let rest = chars.as_str();
            tokens.push(match ch {
                '*' if matches!(tokens.last(), Some(Token::Star)) => continue,
                '*' => Token::Star,
                '?' => Token::Any,
                '\\' => Token::Char(chars.next().unwrap_or(ch)),
                '[' => set_length(rest.as_bytes()).map_or(Token::Char(ch), |length| {
                    chars = rest[length + 1..].chars();
                    Token::Set(&rest[..length])
                }),
                _ => Token::Char(ch),
            });
        }
        Self(tokens)
    }

    /// Returns the pattern as literal text, or `None` if it contains a wildcard.
    pub(crate) fn as_literal(&self) -> Option<String> {
        self.0
            .iter()
            .map(|token| if let Token::Char(ch) = token { Some(*ch) } else { None })
            .collect()
    }

    pub(crate) fn matches(&self, cx: &mut Context, text: &str) -> Result<bool, Stop> {
        Ok(self.lengths(cx, text, false)?.last() == Some(&text.len()))
    }

    /// The lengths of all prefixes or suffixes that match, in ascending order.
    pub(crate) fn lengths(
        &self,
        cx: &mut Context,
        text: &str,
        at_end: bool,
    ) -> Result<Vec<usize>, Stop> {
        let (lengths, work) = self.search(text, at_end);
        cx.charge_within_limit(work).map(|()| lengths)
    }

    /// Returns the lengths of the matching prefixes or suffixes, and the amount of work done. Stops early at
    /// the work limit.
    fn search(&self, text: &str, at_end: bool) -> (Vec<usize>, usize) {
        let count = self.0.len();
        let token = |index| {
            (index < count).then(|| &self.0[if at_end { count - 1 - index } else { index }])
        };
        // `states` holds the active positions in the pattern, in ascending order. Reaching a `*` discards the
        // earlier positions, because the `*` matches everything that they could.
        let enter = |states: &mut Vec<usize>, mut index: usize| {
            while let Some(Token::Star) = token(index) {
                states.clear();
                states.push(index);
                index += 1;
            }
            states.push(index);
        };
        let (mut states, mut previous, mut lengths, mut work) =
            (Vec::new(), Vec::new(), Vec::new(), 0_usize);
        let mut chars = text.chars();
        enter(&mut states, 0);
        while let Some(&last) = states.last().filter(|_| work <= MAX_STEP_WORK_BYTES) {
            lengths.extend((last == count).then(|| text.len() - chars.as_str().len()));
            let Some(ch) = (if at_end { chars.next_back() } else { chars.next() }) else { break };
            work += 4 * states.len();
            std::mem::swap(&mut states, &mut previous);
            for index in previous.drain(..) {
                match token(index) {
                    Some(Token::Star) => enter(&mut states, index),
                    Some(Token::Any) => enter(&mut states, index + 1),
                    Some(Token::Char(wanted)) if *wanted == ch => enter(&mut states, index + 1),
                    Some(Token::Set(set)) if set_contains(set, ch) => enter(&mut states, index + 1),
                    Some(Token::Char(_) | Token::Set(_)) | None => {}
                }
            }
        }
        (lengths, work)
    }
}

fn set_length(text: &[u8]) -> Option<usize> {
    let text = &text[..text.len().min(MAX_SET_BYTES)];
    let first = usize::from(matches!(text.first()?, b'!' | b'^'));
    let mut index = first;
    loop {
        index += match text.get(index..)? {
            [b']', ..] if index > first => return Some(index),
            [b'[', b':', rest @ ..] => {
                rest.windows(2).position(|end| end == b":]").map_or(1, |end| end + 4)
            }
            [b'\\', ..] => 2,
            _ => 1,
        };
    }
}

fn set_contains(set: &str, ch: char) -> bool {
    let negated = set.strip_prefix(['!', '^']);
    let mut chars = negated.unwrap_or(set).chars();
    let next = |chars: &mut std::str::Chars| {
        chars.next().filter(|ch| *ch != '\\').or_else(|| chars.next())
    };
    let mut found = false;
    loop {
        if let Some((class, rest)) =
            chars.as_str().strip_prefix("[:").and_then(|rest| rest.split_once(":]"))
        {
            found |= class_contains(class, ch);
            chars = rest.chars();
            continue;
        }
        let Some(low) = next(&mut chars) else { return found == negated.is_none() };
        let is_range = chars.as_str().len() > 1 && chars.as_str().starts_with('-');
        let high = if is_range { chars.next().and_then(|_| next(&mut chars)) } else { None };
        found |= (low..=high.unwrap_or(low)).contains(&ch);
    }
}

pub(crate) fn class_contains(class: &str, ch: char) -> bool {
    match class {
        "alnum" => ch.is_ascii_alphanumeric(),
        "alpha" => ch.is_ascii_alphabetic(),
        "blank" => ch == ' ' || ch == '\t',
        "cntrl" => ch.is_ascii_control(),
        "digit" => ch.is_ascii_digit(),
        "graph" => ch.is_ascii_graphic(),
        "lower" => ch.is_ascii_lowercase(),
        "print" => ch == ' ' || ch.is_ascii_graphic(),
        "punct" => ch.is_ascii_punctuation(),
        "space" => ch == '\x0b' || ch.is_ascii_whitespace(),
        "upper" => ch.is_ascii_uppercase(),
        "xdigit" => ch.is_ascii_hexdigit(),
        _ => false,
    }
}
