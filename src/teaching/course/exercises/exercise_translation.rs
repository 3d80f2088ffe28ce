//! The English translation of an exercise: `en.ron` and `text.en.md` beside the Turkish.

use serde::Deserialize;

use crate::kernel::OrderedMap;
use crate::scenario::LoadOutcome;
use crate::simulation_texts::{Lang, fold_case_and_diacritics};

use super::exercise_schema::{Exercise, ExpectedAnswer};
use super::learner_answers::{LearnerAnswer, LearnerAnswers};
use crate::assets::{embedded_assets, ron_loader};

/// The schema of `en.ron`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Deserialize)]
#[serde(rename = "English")]
pub struct EnglishTranslation {
    /// The title.
    pub title: String,
    /// The translated hints, one for each of the four hint levels.
    pub hints: Vec<String>,
    /// The field names in the answer file, by question name.
    #[serde(default)]
    pub names: OrderedMap<String, String>,
    /// The question texts, by question name.
    #[serde(default)]
    pub asks: OrderedMap<String, String>,
    /// The check descriptions, by check name.
    #[serde(default)]
    pub checks: OrderedMap<String, String>,
    /// The feedback, by misconception name.
    #[serde(default)]
    pub notes: OrderedMap<String, String>,
    /// Translations of answers, units and case names, keyed by the Turkish text.
    #[serde(default)]
    pub words: OrderedMap<String, String>,
    /// Translations of the starter file's comments and notes, keyed by the Turkish text.
    #[serde(default)]
    pub start: OrderedMap<String, String>,
}

/// Loads the English translation of an exercise, if there is one.
pub fn load_english(id: &str) -> Option<LoadOutcome<EnglishTranslation>> {
    let path = embedded_assets::exercise_file_path(id, "en.ron");
    Some(ron_loader::from_str(&path, embedded_assets::text(&path)?, "english"))
}

/// The offset of a field in an answer file, ignoring comments.
fn find_field(file: &str, name: &str) -> Option<usize> {
    let mut offsets = file.match_indices(name).map(|(offset, _)| offset);
    offsets.find(|offset| {
        let line = file[..*offset].rsplit('\n').next().unwrap_or_default();
        let begins = !line.ends_with(|ch: char| ch.is_alphanumeric() || ch == '_');
        begins && !line.contains("//") && file[offset + name.len()..].trim_start().starts_with(':')
    })
}

impl Exercise {
    /// Replaces each Turkish text that has an English translation.
    pub(super) fn apply_translation(&mut self, english: EnglishTranslation) {
        let EnglishTranslation { title, hints, asks, checks, notes, words, start, names: _ } =
            english;
        self.lang = Lang::En;
        self.start = start;
        self.start.insert(std::mem::replace(&mut self.title, title.clone()), title);
        self.hints = hints;
        let replace = |target: &mut String, text: Option<&String>| {
            if let Some(text) = text {
                target.clone_from(text);
            }
        };
        let translate = |word: &mut String| {
            if let Some(translation) = words.get(word.as_str()) {
                word.clone_from(translation);
            }
        };
        let names: Vec<String> =
            (0..self.checks.len()).map(|index| self.check_name(index)).collect();
        for (check, name) in self.checks.iter_mut().zip(names) {
            replace(check.that.note_mut(), checks.get(&name));
            check.case.iter_mut().for_each(translate);
        }
        self.rules.iter_mut().for_each(|rule| replace(&mut rule.note, checks.get(&rule.name)));
        self.cases.iter_mut().for_each(|case| translate(&mut case.name));
        for question in &mut self.questions {
            replace(&mut question.ask, asks.get(&question.name));
            translate(&mut question.unit);
            match &mut question.is {
                ExpectedAnswer::Text(expected) => translate(&mut expected.is),
                ExpectedAnswer::Order(ordered) => ordered.is.iter_mut().for_each(translate),
                ExpectedAnswer::First(_)
                | ExpectedAnswer::Measure(_)
                | ExpectedAnswer::Count(_)
                | ExpectedAnswer::Near(_) => {}
            }
        }
        for mistake in &mut self.misconceptions {
            replace(&mut mistake.note, notes.get(&mistake.name));
            for text in mistake.when.iter_mut().filter_map(|when| when.text.as_mut()) {
                // The answer to an ordering question is comma-separated.
                let parts = text.split(", ");
                let parts: Vec<&str> =
                    parts.map(|part| words.get(part).map_or(part, String::as_str)).collect();
                *text = parts.join(", ");
            }
        }
        self.other_words = words;
    }

    /// The name of a question in the exercise's language.
    pub fn shown_name<'e>(&'e self, name: &'e str) -> &'e str {
        let english = self.english_names.get(name).filter(|_| self.lang == Lang::En);
        english.map_or(name, String::as_str)
    }

    /// The name of a question in this answer file, which may be in the other language.
    pub fn name_in<'e>(&'e self, name: &'e str, file: &str) -> &'e str {
        let english =
            self.english_names.get(name).filter(|alias| find_field(file, alias).is_some());
        english.map_or(name, String::as_str)
    }

    /// Translates the question names in an answer file into the exercise's language.
    pub fn with_own_names(&self, file: &str) -> String {
        let mut file = file.to_owned();
        for name in self.english_names.keys() {
            if let Some(offset) = find_field(&file, name) {
                file.replace_range(offset..offset + name.len(), self.shown_name(name));
            }
        }
        file
    }

    /// Replaces English question names with the original ones.
    pub(crate) fn canonicalize_names(&self, mut answers: LearnerAnswers) -> LearnerAnswers {
        for (name, english) in &self.english_names {
            if let Some(answer) = answers.remove(english) {
                answers.insert(name.clone(), answer);
            }
        }
        answers
    }

    /// Translates answers given in the other language into the exercise's language.
    pub(crate) fn translate_answers(&self, answers: &LearnerAnswers) -> LearnerAnswers {
        let translate = |word: &String| {
            let same = |(other, _): &(&String, &String)| {
                fold_case_and_diacritics(other) == fold_case_and_diacritics(word.trim())
            };
            let found = self.other_words.iter().find(same);
            found.map_or_else(|| word.clone(), |(_, translation)| translation.clone())
        };
        let answer = |answer: &LearnerAnswer| match answer {
            LearnerAnswer::Text(word) => LearnerAnswer::Text(translate(word)),
            LearnerAnswer::List(words) => {
                LearnerAnswer::List(words.iter().map(translate).collect())
            }
            LearnerAnswer::Hole | LearnerAnswer::Number(_) => answer.clone(),
        };
        answers.iter().map(|(name, value)| (name.clone(), answer(value))).collect()
    }

    /// The paths of the fields that the translation is missing.
    pub(super) fn missing_translations(&self, english: &EnglishTranslation) -> Vec<String> {
        let mut missing = Vec::new();
        if english.title.trim().is_empty() {
            missing.push("title".to_owned());
        }
        if english.hints.len() != self.hints.len() {
            missing.push("hints".to_owned());
        }
        let mut require = |field: &str, all: &OrderedMap<String, String>, name: &str| {
            if !all.contains_key(name) {
                missing.push(format!("{field}.{name}"));
            }
        };
        self.questions.iter().for_each(|question| require("asks", &english.asks, &question.name));
        for number in 0..self.checks.len() {
            require("checks", &english.checks, &self.check_name(number));
        }
        self.rules.iter().for_each(|rule| require("checks", &english.checks, &rule.name));
        self.misconceptions
            .iter()
            .for_each(|mistake| require("notes", &english.notes, &mistake.name));
        missing
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::course::exercises::exercise_schema::localized_exercise;

    #[test]
    fn translated_exercise_accepts_answers_in_both_languages() {
        let order = |lang: Lang| {
            let exercise = localized_exercise("03-a-sirala", lang).and_then(|loaded| loaded.value);
            exercise.expect("an exercise")
        };
        let (turkish, english) = (order(Lang::Tr), order(Lang::En));
        assert_ne!(turkish.title, english.title);
        assert_ne!(turkish.text(), english.text());
        let right = |exercise: &Exercise| match &exercise.questions[0].is {
            ExpectedAnswer::Order(ordered) => ordered.is.clone(),
            ExpectedAnswer::First(_)
            | ExpectedAnswer::Measure(_)
            | ExpectedAnswer::Count(_)
            | ExpectedAnswer::Near(_)
            | ExpectedAnswer::Text(_) => Vec::new(),
        };
        let answers = |words: Vec<String>| {
            LearnerAnswers::from([("sira".to_owned(), LearnerAnswer::List(words))])
        };
        let (in_turkish, in_english) = (answers(right(&turkish)), answers(right(&english)));
        assert_ne!(in_turkish, in_english);
        assert_eq!(turkish.translate_answers(&in_english), in_turkish);
        assert_eq!(english.translate_answers(&in_turkish), in_english);
        assert_eq!(
            localized_exercise("03-a-sirala", Lang::Tr).and_then(|loaded| loaded.value),
            Some(turkish)
        );
    }
}
