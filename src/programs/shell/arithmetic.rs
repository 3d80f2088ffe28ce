//! Shell arithmetic in `$(( … ))`, `((…))` and `let`: integers, variables and assignments.
//!
//! Source: bash(1), ARITHMETIC EVALUATION. Simplified: no bitwise operators, exponentiation or `?:`.

use super::interpreter::Interpreter;
use super::lexer::is_name_char;

/// Expressions with more characters are not evaluated.
const MAX_EXPRESSION_LEN: usize = 256;
/// The nesting limit for expressions.
const MAX_DEPTH: u32 = 20;
/// Ordered from lowest to highest precedence.
const BINARY_OPERATORS: &[&[&str]] =
    &[&["||"], &["&&"], &["==", "!="], &["<=", ">=", "<", ">"], &["+", "-"], &["*", "/", "%"]];

impl Interpreter<'_> {
    /// Evaluates an arithmetic expression. Returns `None` if any operand is unknown.
    pub(super) fn eval_arithmetic(&mut self, text: &str) -> Option<i64> {
        let chars: Vec<char> = text.chars().filter(|ch| !ch.is_whitespace()).collect();
        let value = if chars.len() > MAX_EXPRESSION_LEN {
            None
        } else {
            let mut parser = ArithmeticParser { chars, position: 0, depth: 0, interpreter: self };
            let value = parser.eval_binary(0);
            value.filter(|_| parser.position == parser.chars.len())
        };
        if value.is_none() && (text.contains('=') || text.contains("++") || text.contains("--")) {
            // Variables that the expression may assign become unknown.
            let names = text.split(|ch| !is_name_char(ch));
            let changed: Vec<&str> =
                names.filter(|name| self.variables.contains_key(*name)).collect();
            changed.into_iter().for_each(|name| self.set_variable(name, None));
        }
        value
    }
}

/// A recursive-descent evaluator for arithmetic expressions.
struct ArithmeticParser<'p, 's> {
    chars: Vec<char>,
    position: usize,
    depth: u32,
    interpreter: &'p mut Interpreter<'s>,
}

impl ArithmeticParser<'_, '_> {
    fn consume_operator(&mut self, op: &str) -> bool {
        let rest = self.chars.get(self.position..).unwrap_or_default();
        let found =
            rest.len() >= op.len() && op.chars().zip(rest).all(|(left, right)| left == *right);
        self.position += if found { op.len() } else { 0 };
        found
    }

    fn eval_binary(&mut self, level: usize) -> Option<i64> {
        let Some(ops) = BINARY_OPERATORS.get(level) else { return self.eval_operand() };
        let mut value = self.eval_binary(level + 1)?;
        while let Some(op) = ops.iter().find(|op| self.consume_operator(op)) {
            let rhs = self.eval_binary(level + 1)?;
            value = match *op {
                "||" => i64::from(value != 0 || rhs != 0),
                "&&" => i64::from(value != 0 && rhs != 0),
                "==" => i64::from(value == rhs),
                "!=" => i64::from(value != rhs),
                "<=" => i64::from(value <= rhs),
                ">=" => i64::from(value >= rhs),
                "<" => i64::from(value < rhs),
                ">" => i64::from(value > rhs),
                "+" => value.checked_add(rhs)?,
                "-" => value.checked_sub(rhs)?,
                "*" => value.checked_mul(rhs)?,
                "/" => value.checked_div(rhs)?,
                _ => value.checked_rem(rhs)?,
            };
        }
        Some(value)
    }

    fn eval_operand(&mut self) -> Option<i64> {
        self.depth += 1;
        let value = if self.depth > MAX_DEPTH { None } else { self.eval_unary() };
        self.depth -= 1;
        value
    }

    fn eval_unary(&mut self) -> Option<i64> {
        for (op, delta) in [("++", 1), ("--", -1)] {
            if self.consume_operator(op) {
                let name = self.parse_name();
                let value = self.operand_value(&name)?.checked_add(delta)?;
                self.interpreter.set_variable(&name, Some(value.to_string()));
                return Some(value);
            }
        }
        if self.consume_operator("-") {
            return self.eval_operand()?.checked_neg();
        }
        if self.consume_operator("!") {
            return self.eval_operand().map(|value| i64::from(value == 0));
        }
        if self.consume_operator("(") {
            let value = self.eval_binary(0)?;
            return self.consume_operator(")").then_some(value);
        }
        let braced = self.consume_operator("$") && self.consume_operator("{");
        let name = self.parse_name();
        if name.is_empty() || braced && !self.consume_operator("}") {
            return None;
        }
        self.eval_assignment(&name)
    }

    fn parse_name(&mut self) -> String {
        let rest = self.chars.get(self.position..).unwrap_or_default();
        let name: String = rest.iter().take_while(|ch| is_name_char(**ch)).collect();
        self.position += name.len();
        name
    }

    fn operand_value(&self, name: &str) -> Option<i64> {
        let variable = self.interpreter.variables.get(name).map(|value| value.as_deref());
        let text = variable.unwrap_or(Some(name))?;
        if text.is_empty() { Some(0) } else { text.parse().ok() }
    }

    /// Evaluates a number, a variable or an assignment: `i`, `i++`, `i += 2`, `i = 3`.
    fn eval_assignment(&mut self, name: &str) -> Option<i64> {
        for (op, delta) in [("++", 1), ("--", -1)] {
            if self.consume_operator(op) {
                let value = self.operand_value(name)?;
                self.interpreter.set_variable(name, Some(value.checked_add(delta)?.to_string()));
                return Some(value);
            }
        }
        let ops = ["+=", "-=", "*=", "/=", "%="];
        let op = ops.into_iter().find(|op| self.consume_operator(op));
        let is_equal =
            self.chars.get(self.position..).is_some_and(|rest| rest.starts_with(&['=', '=']));
        if op.is_none() && (is_equal || !self.consume_operator("=")) {
            return self.operand_value(name);
        }
        let rhs = self.eval_binary(0)?;
        let value = match op {
            None => rhs,
            Some("+=") => self.operand_value(name)?.checked_add(rhs)?,
            Some("-=") => self.operand_value(name)?.checked_sub(rhs)?,
            Some("*=") => self.operand_value(name)?.checked_mul(rhs)?,
            Some("/=") => self.operand_value(name)?.checked_div(rhs)?,
            Some(_) => self.operand_value(name)?.checked_rem(rhs)?,
        };
        self.interpreter.set_variable(name, Some(value.to_string()));
        Some(value)
    }
}
