//! Shell arithmetic over variables whose values may be unknown.

use prova_shell::arithmetic::{Variables, evaluate};
use prova_shell::grammar::{Expression, Part, Word, is_name_char};

use super::interpreter::Interpreter;

/// Longer expressions are not evaluated.
const MAX_EXPRESSION_BYTES: usize = 512;

impl Variables for Interpreter<'_> {
    fn get(&mut self, name: &str) -> Option<String> {
        let text = self.variables.get(name)?.as_deref()?;
        Some(if text.is_empty() { 0 } else { text.parse::<i64>().ok()? }.to_string())
    }

    fn set(&mut self, name: &str, value: i64) -> Option<()> {
        self.set_variable(name, Some(value.to_string()));
        Some(())
    }
}

impl Interpreter<'_> {
    /// Evaluates `$((…))` or `((…))`. Returns `None` if any operand is unknown.
    pub(super) fn expand_arithmetic(&mut self, expression: &Expression) -> Option<i64> {
        let text = self.substitute_numbers(&expression.word);
        // An expansion that is left in the text makes the evaluation fail.
        self.eval_arithmetic(text.as_ref().unwrap_or(&expression.source))
    }

    fn substitute_numbers(&mut self, word: &Word) -> Option<String> {
        let texts = word.parts.iter().map(|part| match part {
            Part::Text(text) => Some(text.clone()),
            Part::Quoted(inner) => self.substitute_numbers(inner),
            Part::Variable { name, modifier } => self.get(name).filter(|_| modifier.is_none()),
            Part::Substitution { .. } | Part::Arithmetic(_) | Part::Unsupported(_) => None,
        });
        texts.collect()
    }

    /// Evaluates expanded text. Returns `None` if any operand is unknown.
    pub(super) fn eval_arithmetic(&mut self, text: &str) -> Option<i64> {
        let value = (1..=MAX_EXPRESSION_BYTES)
            .contains(&text.len())
            .then(|| evaluate(text, self).ok())
            .flatten();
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
