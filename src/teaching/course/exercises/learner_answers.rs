//! Parses the learner's answers. Each answer has a name and is a number, a string or a list, or is still
//! blank.

use crate::kernel::OrderedMap;
use crate::scenario::LoadOutcome;
use crate::scenario::diagnostic::{Diagnostic, Diagnostics};
use crate::scenario::scalar_types::Duration;
use crate::scenario::source::{SourceLocation, Sources, Span};
use crate::scenario::syntax_tree::{SyntaxNode, Value};
use crate::simulation_texts::diagnostics::ron_syntax::RON_SINGLE_QUOTES;
use crate::simulation_texts::fold_case_and_diacritics;

use crate::assets::ron_loader::RonLoader;

/// One answer.
#[derive(Clone, Debug, PartialEq)]
pub enum LearnerAnswer {
    /// Not answered yet.
    Hole,
    /// A numeric answer. Times are in seconds.
    Number(f64),
    /// A text answer.
    Text(String),
    /// An ordered list of words.
    List(Vec<String>),
}

impl LearnerAnswer {
    /// Formats the answer for display.
    pub fn shown(&self) -> String {
        match self {
            LearnerAnswer::Hole => "?".to_owned(),
            LearnerAnswer::Number(number) => number.to_string(),
            LearnerAnswer::Text(text) => text.clone(),
            LearnerAnswer::List(words) => words.join(", "),
        }
    }

    /// Whether the answer equals `text`, ignoring case and diacritics.
    pub fn is(&self, text: &str) -> bool {
        fold_case_and_diacritics(self.shown().trim()) == fold_case_and_diacritics(text.trim())
    }
}

/// All answers by the names of their questions.
pub type LearnerAnswers = OrderedMap<String, LearnerAnswer>;

/// Reads an answer file.
pub fn load(name: &str, sources: &dyn Sources) -> LoadOutcome<LearnerAnswers> {
    let mut reading = RonLoader::default();
    let tree = reading.read_file(name, sources).and_then(|id| reading.parse_tree(id));
    let answers = tree.map(|tree| {
        tree.entries().iter().map(|entry| (entry.key.clone(), parse_answer(&entry.value))).collect()
    });
    if let Some(error) = find_unquoted_name(&reading) {
        reading.diagnostics = Diagnostics::new();
        reading.diagnostics.push(error);
    }
    reading.finish(answers)
}

/// Explains a syntax error inside an answer such as `etcd-1`, which RON reads as several values.
fn find_unquoted_name(reading: &RonLoader) -> Option<Diagnostic> {
    let SourceLocation { file, span } = reading.diagnostics.iter().next()?.place;
    let text = &reading.files.get(file)?.text;
    let is_in_name = |ch: char| ch.is_alphanumeric() || "-./_".contains(ch);
    let (before, after) = text.split_at_checked(span.start)?;
    let (before, after) =
        (before.trim_end_matches(is_in_name), after.trim_start_matches(is_in_name));
    let span = Span::new(before.len(), text.len() - after.len());
    let name = &text[span.start..span.end];
    let error = Diagnostic::error(&RON_SINGLE_QUOTES, SourceLocation { file, span });
    (name.starts_with(char::is_alphabetic)
        && name.contains(['-', '.', '/'])
        && !after.starts_with(':'))
    .then(|| error.arg("found", format!("\"{name}\"")))
}

#[expect(clippy::cast_precision_loss, reason = "learners' answers are small numbers")]
fn parse_answer(node: &SyntaxNode) -> LearnerAnswer {
    match &node.value {
        Value::Int(number) => LearnerAnswer::Number(*number as f64),
        Value::Float(number) => LearnerAnswer::Number(*number),
        Value::Bool(value) => LearnerAnswer::Text(value.to_string()),
        Value::Str(text) => parse_text(text),
        Value::Word(text) if text == "None" => LearnerAnswer::Hole,
        Value::Word(text) => LearnerAnswer::Text(text.clone()),
        Value::Seq(items) | Value::Tuple(None, items) => parse_list(items),
        Value::Tuple(Some(_), items) => items.first().map_or(LearnerAnswer::Hole, parse_answer),
        Value::Null | Value::Map(_) | Value::Fields(..) => LearnerAnswer::Hole,
    }
}

fn parse_text(text: &str) -> LearnerAnswer {
    let text = text.trim();
    if text.is_empty() || text == "?" {
        return LearnerAnswer::Hole;
    }
    let starts = text.starts_with(|ch: char| ch.is_ascii_digit());
    match text.parse::<Duration>() {
        Ok(span) if starts => LearnerAnswer::Number(span.0.as_secs_f64()),
        Ok(_) | Err(_) => super::typed_answers::parse_seconds(text)
            .map_or_else(|| LearnerAnswer::Text(text.to_owned()), LearnerAnswer::Number),
    }
}

fn parse_list(items: &[SyntaxNode]) -> LearnerAnswer {
    let words: Vec<LearnerAnswer> = items.iter().map(parse_answer).collect();
    if words.is_empty() || words.contains(&LearnerAnswer::Hole) {
        return LearnerAnswer::Hole;
    }
    LearnerAnswer::List(words.iter().map(LearnerAnswer::shown).collect())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::scenario::source::InMemorySources;

    #[test]
    fn parses_numbers_durations_words_and_lists() {
        let text =
            "(a: 50, b: \"1m\", c: \"n2\", d: None, e: \"?\", f: [\"x\", \"y\"], g: [\"?\"])";
        let sources = InMemorySources::new().with("a.ron", text);
        let answers = load("a.ron", &sources).value.unwrap_or_default();
        let displayed: Vec<String> = answers.values().map(LearnerAnswer::shown).collect();
        assert_eq!(displayed, ["50", "60", "n2", "?", "?", "x, y", "?"]);
    }
}
