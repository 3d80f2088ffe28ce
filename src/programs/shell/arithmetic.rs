//! Shell arithmetic in `$(( … ))`, `((…))` and `let`: integers, variables and assignments.
//!
//! Source: the manual of bash(1), ARITHMETIC EVALUATION. Simplified: no bits, no powers, no `?:`.

use super::interpreter::Play;
use super::lexer::is_name;

/// A longer sum is not worked out \[letters\].
const LETTERS_MAX: usize = 256;
/// More brackets within brackets are in no honest sum.
const DEPTH_MAX: u32 = 20;
/// What stands between two values, the weakest first.
const SIGNS: &[&[&str]] =
    &[&["||"], &["&&"], &["==", "!="], &["<=", ">=", "<", ">"], &["+", "-"], &["*", "/", "%"]];

impl Play<'_> {
    /// The value of a sum, if everything in it is known.
    pub(super) fn sum(&mut self, text: &str) -> Option<i64> {
        let letters: Vec<char> = text.chars().filter(|own| !own.is_whitespace()).collect();
        let value = if letters.len() > LETTERS_MAX {
            None
        } else {
            let mut sum = Sum { letters, place: 0, depth: 0, play: self };
            let value = sum.level(0);
            value.filter(|_| sum.place == sum.letters.len())
        };
        if value.is_none() && (text.contains('=') || text.contains("++") || text.contains("--")) {
            // Whatever it changes is not known any more.
            let names = text.split(|letter| !is_name(letter));
            let changed: Vec<&str> =
                names.filter(|own| self.variables.contains_key(*own)).collect();
            changed.into_iter().for_each(|name| self.put(name, None));
        }
        value
    }
}

/// What is left of a sum.
struct Sum<'p, 's> {
    letters: Vec<char>,
    place: usize,
    depth: u32,
    play: &'p mut Play<'s>,
}

impl Sum<'_, '_> {
    fn eat(&mut self, sign: &str) -> bool {
        let rest = self.letters.get(self.place..).unwrap_or_default();
        let there =
            rest.len() >= sign.len() && sign.chars().zip(rest).all(|(one, two)| one == *two);
        self.place += if there { sign.len() } else { 0 };
        there
    }

    fn level(&mut self, level: usize) -> Option<i64> {
        let Some(signs) = SIGNS.get(level) else { return self.atom() };
        let mut value = self.level(level + 1)?;
        while let Some(sign) = signs.iter().find(|sign| self.eat(sign)) {
            let next = self.level(level + 1)?;
            value = match *sign {
                "||" => i64::from(value != 0 || next != 0),
                "&&" => i64::from(value != 0 && next != 0),
                "==" => i64::from(value == next),
                "!=" => i64::from(value != next),
                "<=" => i64::from(value <= next),
                ">=" => i64::from(value >= next),
                "<" => i64::from(value < next),
                ">" => i64::from(value > next),
                "+" => value.checked_add(next)?,
                "-" => value.checked_sub(next)?,
                "*" => value.checked_mul(next)?,
                "/" => value.checked_div(next)?,
                _ => value.checked_rem(next)?,
            };
        }
        Some(value)
    }

    fn atom(&mut self) -> Option<i64> {
        self.depth += 1;
        let value = if self.depth > DEPTH_MAX { None } else { self.one() };
        self.depth -= 1;
        value
    }

    fn one(&mut self) -> Option<i64> {
        for (sign, by) in [("++", 1), ("--", -1)] {
            if self.eat(sign) {
                let name = self.name();
                let value = self.value_of(&name)?.checked_add(by)?;
                self.play.put(&name, Some(value.to_string()));
                return Some(value);
            }
        }
        if self.eat("-") {
            return self.atom()?.checked_neg();
        }
        if self.eat("!") {
            return self.atom().map(|value| i64::from(value == 0));
        }
        if self.eat("(") {
            let value = self.level(0)?;
            return self.eat(")").then_some(value);
        }
        let braced = self.eat("$") && self.eat("{");
        let name = self.name();
        if name.is_empty() || braced && !self.eat("}") {
            return None;
        }
        self.changed(&name)
    }

    fn name(&mut self) -> String {
        let rest = self.letters.get(self.place..).unwrap_or_default();
        let name: String = rest.iter().take_while(|letter| is_name(**letter)).collect();
        self.place += name.len();
        name
    }

    fn value_of(&self, name: &str) -> Option<i64> {
        let known = self.play.variables.get(name).map(|value| value.as_deref());
        let text = known.unwrap_or(Some(name))?;
        if text.is_empty() { Some(0) } else { text.parse().ok() }
    }

    /// A number, a variable, or a variable that gets another value: `i`, `i++`, `i += 2`, `i = 3`.
    fn changed(&mut self, name: &str) -> Option<i64> {
        for (sign, by) in [("++", 1), ("--", -1)] {
            if self.eat(sign) {
                let value = self.value_of(name)?;
                self.play.put(name, Some(value.checked_add(by)?.to_string()));
                return Some(value);
            }
        }
        let signs = ["+=", "-=", "*=", "/=", "%="];
        let sign = signs.into_iter().find(|sign| self.eat(sign));
        let is_equal =
            self.letters.get(self.place..).is_some_and(|own| own.starts_with(&['=', '=']));
        if sign.is_none() && (is_equal || !self.eat("=")) {
            return self.value_of(name);
        }
        let next = self.level(0)?;
        let value = match sign {
            None => next,
            Some("+=") => self.value_of(name)?.checked_add(next)?,
            Some("-=") => self.value_of(name)?.checked_sub(next)?,
            Some("*=") => self.value_of(name)?.checked_mul(next)?,
            Some("/=") => self.value_of(name)?.checked_div(next)?,
            Some(_) => self.value_of(name)?.checked_rem(next)?,
        };
        self.play.put(name, Some(value.to_string()));
        Some(value)
    }
}
