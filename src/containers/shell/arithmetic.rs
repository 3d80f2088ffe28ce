//! Integer arithmetic in `$((…))`, `((…))` and `let`. It wraps around at 64 bits.
//!
//! Source: bash(1), ARITHMETIC EVALUATION.

use crate::grammar::{is_name, is_name_char};
use crate::limits::MAX_SYNTAX_DEPTH;

/// The variables that an expression reads and assigns.
pub trait Variables {
    /// Returns the variable's value, which is empty if it is unset. Returning `None` makes the evaluation
    /// fail.
    fn get(&mut self, name: &str) -> Option<String>;
    /// Assigns a value to the variable. Returning `None` makes the evaluation fail.
    fn set(&mut self, name: &str, value: i64) -> Option<()>;

    /// Whether only the arithmetic of POSIX is accepted, as in dash: no `++`, `--`, `**`, `,` or `2#10`, and
    /// only numbers in variables.
    fn is_posix(&self) -> bool {
        false
    }
}

type Value = Result<i64, &'static str>;

const SYNTAX_ERROR: &str = "arithmetic syntax error";
pub(crate) const TOO_DEEP: &str = "expression recursion loop detected";
/// The maximum number of bytes evaluated from variables whose value is itself an expression. Without a limit,
/// nested references could take exponential time.
const MAX_INDIRECT_BYTES: usize = 1024;
/// The binary operators with their precedence. Longer operators are listed first.
#[rustfmt::skip]
const OPERATORS: [(&str, u8); 21] = [
    ("**", 13), ("<<", 10), (">>", 10), ("<=", 9), (">=", 9), ("==", 8), ("!=", 8), ("&&", 4), ("||", 3),
    ("*", 12), ("/", 12), ("%", 12), ("+", 11), ("-", 11), ("<", 9), (">", 9), ("&", 7), ("^", 6), ("|", 5),
    ("?", 2), (",", 1),
];

/// Evaluates an expression whose `$` expansions have already been replaced. On failure, returns the error
/// message that the shell prints.
pub fn evaluate(text: &str, variables: &mut dyn Variables) -> Result<i64, &'static str> {
    Evaluator { rest: text, variables, depth: 0, indirect_bytes: &mut 0, is_skipping: false }
        .whole()
}

struct Evaluator<'a> {
    rest: &'a str,
    variables: &'a mut dyn Variables,
    depth: u32,
    indirect_bytes: &'a mut usize,
    /// Whether the parser is inside an operand that `&&`, `||` or `?:` skips by short-circuit evaluation.
    is_skipping: bool,
}

impl<'a> Evaluator<'a> {
    fn whole(&mut self) -> Value {
        let value = if self.rest.trim().is_empty() { 0 } else { self.binary(0, false)? };
        self.rest.trim().is_empty().then_some(value).ok_or(SYNTAX_ERROR)
    }

    fn eat(&mut self, token: &str) -> bool {
        self.rest.trim_start().strip_prefix(token).map(|rest| self.rest = rest).is_some()
    }

    fn operand(&mut self) -> &'a str {
        let text = self.rest.trim_start();
        self.rest = text.trim_start_matches(|ch| is_name_char(ch) || ch == '#');
        &text[..text.len() - self.rest.len()]
    }

    /// Evaluates operators whose precedence is higher than `above`.
    fn binary(&mut self, above: u8, skip: bool) -> Value {
        if self.depth > MAX_SYNTAX_DEPTH {
            return Err(TOO_DEEP);
        }
        let outer = (self.depth, self.is_skipping);
        self.depth += 1;
        self.is_skipping |= skip;
        let mut left = self.unary()?;
        loop {
            self.rest = self.rest.trim_start();
            let next = OPERATORS.iter().find(|(operator, _)| self.rest.starts_with(operator));
            let Some(&(operator, level)) = next.filter(|(_, level)| *level > above) else { break };
            if self.variables.is_posix() && ["**", ","].contains(&operator) {
                return Err(SYNTAX_ERROR);
            }
            self.eat(operator);
            left = if operator == "?" {
                let then = self.binary(0, left == 0)?;
                self.eat(":").then_some(()).ok_or(SYNTAX_ERROR)?;
                let otherwise = self.binary(1, left != 0)?;
                if left == 0 { otherwise } else { then }
            } else {
                let skip = operator == if left == 0 { "&&" } else { "||" };
                let right = self.binary(level - u8::from(operator == "**"), skip)?;
                self.apply(left, operator, right)?
            };
        }
        (self.depth, self.is_skipping) = outer;
        Ok(left)
    }

    fn unary(&mut self) -> Value {
        let start = self.rest;
        if let Some(delta) = self.increment() {
            let name = self.operand();
            if is_name(name) {
                return self
                    .read(name)
                    .and_then(|value| self.assign(name, value.wrapping_add(delta)));
            }
            self.rest = start;
        }
        for (sign, left, operator) in [("-", 0, "-"), ("+", 0, "+"), ("!", 0, "=="), ("~", -1, "^")]
        {
            if self.eat(sign) {
                return self
                    .binary(u8::MAX, false)
                    .and_then(|right| self.apply(left, operator, right));
            }
        }
        if self.eat("(") {
            let value = self.binary(0, false)?;
            return self.eat(")").then_some(value).ok_or(SYNTAX_ERROR);
        }
        let name = self.operand();
        if !is_name(name) {
            let has_radix = self.variables.is_posix() && name.contains('#');
            return parse_number(name).filter(|_| !has_radix).ok_or(SYNTAX_ERROR);
        }
        if let Some(delta) = self.increment() {
            let value = self.read(name)?;
            return self.assign(name, value.wrapping_add(delta)).map(|_| value);
        }
        let assignments = ["=", "+=", "-=", "*=", "/=", "%=", "<<=", ">>=", "&=", "^=", "|="];
        let is_comparison = self.rest.trim_start().starts_with("==");
        let Some(operator) =
            assignments.into_iter().find(|token| !is_comparison && self.eat(token))
        else {
            return self.read(name);
        };
        let left = if operator == "=" { 0 } else { self.read(name)? };
        let right = self.binary(1, false)?;
        self.assign(name, self.apply(left, operator.trim_end_matches('='), right)?)
    }

    fn increment(&mut self) -> Option<i64> {
        if self.variables.is_posix() {
            return None;
        }
        self.eat("++").then_some(1).or_else(|| self.eat("--").then_some(-1))
    }

    fn read(&mut self, name: &str) -> Value {
        if self.is_skipping {
            return Ok(0);
        }
        let text = self.variables.get(name).ok_or(SYNTAX_ERROR)?;
        if let Some(number) = parse_number(&text) {
            return Ok(number);
        }
        let digits = text.trim().trim_start_matches(['-', '+']);
        if self.variables.is_posix() && !text.trim().is_empty() && parse_number(digits).is_none() {
            return Err("Illegal number");
        }
        *self.indirect_bytes += text.len();
        if *self.indirect_bytes > MAX_INDIRECT_BYTES {
            return Err(TOO_DEEP);
        }
        let (variables, indirect_bytes) = (&mut *self.variables, &mut *self.indirect_bytes);
        Evaluator { rest: &text, variables, indirect_bytes, depth: self.depth, is_skipping: false }
            .whole()
    }

    fn assign(&mut self, name: &str, value: i64) -> Value {
        if !self.is_skipping {
            self.variables.set(name, value).ok_or("the variable is read only")?;
        }
        Ok(value)
    }

    fn apply(&self, left: i64, operator: &str, right: i64) -> Value {
        Ok(match operator {
            _ if self.is_skipping => 0,
            "/" | "%" if right == 0 => return Err("divide by zero"),
            "**" if right < 0 => return Err("exponent less than 0"),
            "**" => left.wrapping_pow(u32::try_from(right).unwrap_or(u32::MAX)),
            "*" => left.wrapping_mul(right),
            "/" => left.wrapping_div(right),
            "%" => left.wrapping_rem(right),
            "+" => left.wrapping_add(right),
            "-" => left.wrapping_sub(right),
            "<<" => left << (right & 63),
            ">>" => left >> (right & 63),
            "&" => left & right,
            "^" => left ^ right,
            "|" => left | right,
            "<" => (left < right).into(),
            ">" => (left > right).into(),
            "<=" => (left <= right).into(),
            ">=" => (left >= right).into(),
            "==" => (left == right).into(),
            "!=" => (left != right).into(),
            "&&" => (left != 0 && right != 0).into(),
            "||" => (left != 0 || right != 0).into(),
            // The comma operator and plain assignment both evaluate to the right operand.
            _ => right,
        })
    }
}

/// Parses `10`, `010`, `0x10` or `2#10`.
pub(crate) fn parse_number(text: &str) -> Option<i64> {
    let (radix, digits) = if let Some((radix, digits)) = text.split_once('#') {
        (radix.parse().ok().filter(|radix| (2..=36).contains(radix))?, digits)
    } else if let Some(digits) = text.strip_prefix("0x").or(text.strip_prefix("0X")) {
        (16, digits)
    } else {
        (if text.starts_with('0') { 8 } else { 10 }, text)
    };
    let push = |sum: i64, ch: char| {
        Some(sum.wrapping_mul(radix.into()).wrapping_add(ch.to_digit(radix)?.into()))
    };
    digits.chars().try_fold(0, push).filter(|_| !digits.is_empty())
}
