//! The English translation of an exercise: `en.ron` and `text.en.md` beside the Turkish.

use serde::Deserialize;

use crate::kernel::OrderedMap;
use crate::scenario::Loaded;
use crate::texts::{Lang, fold};

use super::exercise_schema::{Exercise, Truth};
use super::learner_answers::{Answer, Answers};
use super::{embedded_assets, ron_loader};

/// What stands in an `en.ron`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Deserialize)]
pub struct English {
    /// The title.
    pub title: String,
    /// The four rungs of the hint.
    pub hints: Vec<String>,
    /// What each question is called in the learner's file, by its name.
    #[serde(default)]
    pub names: OrderedMap<String, String>,
    /// What each question asks, by its name.
    #[serde(default)]
    pub asks: OrderedMap<String, String>,
    /// What each check demands, by its name.
    #[serde(default)]
    pub checks: OrderedMap<String, String>,
    /// What is told about each misconception, by its name.
    #[serde(default)]
    pub notes: OrderedMap<String, String>,
    /// Words of answers, units and cases, by the Turkish.
    #[serde(default)]
    pub words: OrderedMap<String, String>,
    /// Comments and notes of the file that the learner gets, by the Turkish.
    #[serde(default)]
    pub start: OrderedMap<String, String>,
}

/// Reads the English of an exercise; none when there is none.
#[must_use]
pub fn english(id: &str) -> Option<Loaded<English>> {
    let path = embedded_assets::path_of(id, "en.ron");
    Some(ron_loader::one(&path, embedded_assets::text(&path)?, "english"))
}

/// Where the field of this name begins in a file of answers; comments have none.
fn field(file: &str, name: &str) -> Option<usize> {
    let mut places = file.match_indices(name).map(|(place, _)| place);
    places.find(|place| {
        let line = file[..*place].rsplit('\n').next().unwrap_or_default();
        let begins = !line.ends_with(|letter: char| letter.is_alphanumeric() || letter == '_');
        begins && !line.contains("//") && file[place + name.len()..].trim_start().starts_with(':')
    })
}

impl Exercise {
    /// Puts the English in the place of the Turkish, wherever there is any.
    pub(super) fn speak_english(&mut self, english: English) {
        let English { title, hints, asks, checks, notes, words, start, names: _ } = english;
        self.lang = Lang::En;
        self.start = start;
        self.start.insert(std::mem::replace(&mut self.title, title.clone()), title);
        self.hints = hints;
        let put = |place: &mut String, text: Option<&String>| {
            if let Some(text) = text {
                place.clone_from(text);
            }
        };
        let translate = |word: &mut String| {
            if let Some(own) = words.get(word.as_str()) {
                word.clone_from(own);
            }
        };
        let names: Vec<String> = (0..self.checks.len()).map(|own| self.check_name(own)).collect();
        for (check, name) in self.checks.iter_mut().zip(names) {
            put(check.that.note_mut(), checks.get(&name));
            check.case.iter_mut().for_each(translate);
        }
        self.rules.iter_mut().for_each(|rule| put(&mut rule.note, checks.get(&rule.name)));
        self.cases.iter_mut().for_each(|case| translate(&mut case.name));
        for question in &mut self.questions {
            put(&mut question.ask, asks.get(&question.name));
            translate(&mut question.unit);
            match &mut question.is {
                Truth::Text(worded) => translate(&mut worded.is),
                Truth::Order(ordered) => ordered.is.iter_mut().for_each(translate),
                Truth::First(_) | Truth::Measure(_) | Truth::Count(_) | Truth::Near(_) => {}
            }
        }
        for mistake in &mut self.misconceptions {
            put(&mut mistake.note, notes.get(&mistake.name));
            for text in mistake.when.iter_mut().filter_map(|when| when.text.as_mut()) {
                // An order is written with commas.
                let parts = text.split(", ");
                let parts: Vec<&str> =
                    parts.map(|part| words.get(part).map_or(part, String::as_str)).collect();
                *text = parts.join(", ");
            }
        }
        self.other_words = words;
    }

    /// What a question is called in the exercise's own language.
    #[must_use]
    pub fn shown_name<'e>(&'e self, name: &'e str) -> &'e str {
        let english = self.english_names.get(name).filter(|_| self.lang == Lang::En);
        english.map_or(name, String::as_str)
    }

    /// What a question is called in this file of answers, which may be of a sitting in the other
    /// language.
    #[must_use]
    pub fn name_in<'e>(&'e self, name: &'e str, file: &str) -> &'e str {
        let english = self.english_names.get(name).filter(|own| field(file, own).is_some());
        english.map_or(name, String::as_str)
    }

    /// A file of answers with its questions called as the exercise's own language does.
    #[must_use]
    pub fn with_own_names(&self, file: &str) -> String {
        let mut file = file.to_owned();
        for name in self.english_names.keys() {
            if let Some(place) = field(&file, name) {
                file.replace_range(place..place + name.len(), self.shown_name(name));
            }
        }
        file
    }

    /// Answers by the names of their questions, in whichever language the file calls them.
    pub(super) fn by_names(&self, mut answers: Answers) -> Answers {
        for (name, english) in &self.english_names {
            if let Some(answer) = answers.remove(english) {
                answers.insert(name.clone(), answer);
            }
        }
        answers
    }

    /// The answers in the exercise's own language: a word may be given in the other one, too.
    pub(super) fn understood(&self, answers: &Answers) -> Answers {
        let own = |word: &String| {
            let same = |(other, _): &(&String, &String)| fold(other) == fold(word.trim());
            let found = self.other_words.iter().find(same);
            found.map_or_else(|| word.clone(), |(_, own)| own.clone())
        };
        let answer = |answer: &Answer| match answer {
            Answer::Text(word) => Answer::Text(own(word)),
            Answer::List(words) => Answer::List(words.iter().map(own).collect()),
            Answer::Hole | Answer::Number(_) => answer.clone(),
        };
        answers.iter().map(|(name, one)| (name.clone(), answer(one))).collect()
    }

    /// What the English lacks, by the names of its fields.
    pub(super) fn untold(&self, english: &English) -> Vec<String> {
        let mut untold = Vec::new();
        if english.title.trim().is_empty() {
            untold.push("title".to_owned());
        }
        if english.hints.len() != self.hints.len() {
            untold.push("hints".to_owned());
        }
        let mut demand = |field: &str, all: &OrderedMap<String, String>, name: &str| {
            if !all.contains_key(name) {
                untold.push(format!("{field}.{name}"));
            }
        };
        self.questions.iter().for_each(|own| demand("asks", &english.asks, &own.name));
        for number in 0..self.checks.len() {
            demand("checks", &english.checks, &self.check_name(number));
        }
        self.rules.iter().for_each(|own| demand("checks", &english.checks, &own.name));
        self.misconceptions.iter().for_each(|own| demand("notes", &english.notes, &own.name));
        untold
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::course::exercise_schema::{exercise, spoken};

    #[test]
    fn an_exercise_speaks_english_and_understands_both() {
        let order = |lang: Lang| {
            let exercise = spoken("03-a-sirala", lang).and_then(|loaded| loaded.value);
            exercise.expect("an exercise")
        };
        let (turkish, english) = (order(Lang::Tr), order(Lang::En));
        assert_ne!(turkish.title, english.title);
        assert_ne!(turkish.text(), english.text());
        let right = |exercise: &Exercise| match &exercise.questions[0].is {
            Truth::Order(ordered) => ordered.is.clone(),
            Truth::First(_)
            | Truth::Measure(_)
            | Truth::Count(_)
            | Truth::Near(_)
            | Truth::Text(_) => Vec::new(),
        };
        let given = |words: Vec<String>| Answers::from([("sira".to_owned(), Answer::List(words))]);
        let (in_turkish, in_english) = (given(right(&turkish)), given(right(&english)));
        assert_ne!(in_turkish, in_english);
        assert_eq!(turkish.understood(&in_english), in_turkish);
        assert_eq!(english.understood(&in_turkish), in_english);
        assert_eq!(exercise("03-a-sirala").and_then(|loaded| loaded.value), Some(turkish));
    }
}
