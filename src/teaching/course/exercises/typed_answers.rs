//! Parses typed answers: durations in words, numbers with units, and multiple-choice answers.

use crate::simulation_texts::{Key as _, Lang, fold_case_and_diacritics};

use super::exercise_schema::{Exercise, ExerciseQuestion, ExpectedAnswer};

/// Begins the sentence that translates the names in an English task. It lists no choices.
const TURKISH_NAMES: &str = "Turkish names:";

crate::texts! {
    pub enum AnswerText {
        YesOrNo { tr: "evet · hayır", en: "yes · no" },
        NotAChoice {
            tr: "“{answer}” seçeneklerden biri değil: {choices}",
            en: "“{answer}” is not one of the choices: {choices}",
        },
        MeantMinutes {
            tr: "{number} saniye olarak anlaşıldı; dakika demek istediyseniz “{number} dk” yazın",
            en: "read as {number} seconds; if you meant minutes, write “{number} min”",
        },
        WhyWrong { tr: "“{answer}” neden yanlış? {note}", en: "Why is “{answer}” wrong? {note}" },
        TwoWay { tr: "{count} yanıtınızdan en az biri yanlış", en: "At least one of your {count} answers is wrong" },
        SomeWrong { tr: "{answers}. Hangisi olduğunu söylemek doğru yanıtı ele verirdi.", en: "{answers}. Saying which would give its answer away." },
    }
}

const TIME_UNITS: [(f64, &str); 4] = [
    (0.001, "ms milisaniye millisecond milliseconds"),
    (1.0, "s sn san saniye sec secs second seconds"),
    (60.0, "m dk dak dakika min mins minute minutes"),
    (3600.0, "h sa saat hr hrs hour hours"),
];

fn seconds_in(unit: &str) -> Option<f64> {
    let found = TIME_UNITS.iter().find(|(_, names)| names.split(' ').any(|name| name == unit));
    found.map(|(seconds, _)| *seconds)
}

/// Reads `52 dk`, `1,5 saat` or `1 minute 30 s` as seconds. Every number needs a unit.
pub fn parse_seconds(input: &str) -> Option<f64> {
    let text = fold_case_and_diacritics(input).replace(',', ".");
    let (mut rest, mut total) = (text.trim(), None);
    while !rest.is_empty() {
        let (number, tail) =
            rest.split_at(rest.find(|ch: char| !ch.is_ascii_digit() && ch != '.')?);
        let (unit, tail) =
            tail.split_at(tail.find(|ch: char| ch.is_ascii_digit()).unwrap_or(tail.len()));
        let unit = unit.trim_end_matches(" and ").trim_end_matches(" ve ").trim_matches([' ', '.']);
        *total.get_or_insert(0.0) += number.parse::<f64>().ok()? * seconds_in(unit)?;
        rest = tail;
    }
    total.filter(|total: &f64| total.is_finite())
}

/// Parses a quantity and returns its value in `unit`. The input may omit the unit. A duration may be given in
/// any unit of time.
pub fn parse_quantity(input: &str, unit: &str) -> Option<f64> {
    // Strip quotation marks. Durations are quoted in answer files, and learners copy that style.
    let input = input.trim().trim_matches(['"', '“', '”']);
    let (text, unit) = (fold_case_and_diacritics(input), fold_case_and_diacritics(unit));
    let bare = text.strip_suffix(&unit).or_else(|| text.strip_prefix(&unit)).unwrap_or(&text);
    let number =
        bare.trim().replace(',', ".").parse::<f64>().ok().filter(|number| number.is_finite());
    number.or_else(|| Some(parse_seconds(&text)? / seconds_in(&unit)?))
}

/// Turns `1,000 ms` or `1.000 ms` into `1000 ms`, and leaves other text as it is.
pub(crate) fn remove_thousands_separator(input: &str) -> String {
    let grouped = input.trim().split_once([',', '.']).filter(|(head, tail)| {
        matches!(head.parse::<u16>(), Ok(1..=999))
            && tail.bytes().take_while(u8::is_ascii_digit).count() == 3
    });
    grouped.map_or_else(|| input.to_owned(), |(head, tail)| [head, tail].concat())
}

impl Exercise {
    /// The possible answers to a question: either yes and no, or a list taken from the task text. That list
    /// consists of the inline code spans of the last sentence that has several spans, including the correct
    /// answer. Empty if the answer is free text.
    pub fn choices(&self, question: &ExerciseQuestion) -> Vec<String> {
        let ExpectedAnswer::Text(expected) = &question.is else { return Vec::new() };
        let (right, task) = (expected.is.as_str(), self.text().replace('\n', " "));
        let sentences = task.rsplit(". ").flat_map(|part| part.rsplit("? "));
        let listed = sentences
            .filter(|sentence| !sentence.contains(TURKISH_NAMES))
            .map(|sentence| sentence.split('`').skip(1).step_by(2).collect());
        let yes_or_no: Vec<&str> = AnswerText::YesOrNo.text(self.lang).split(" · ").collect();
        let mut lists =
            std::iter::once(yes_or_no).chain(listed).filter(|_| right.parse::<u64>().is_err());
        let found = lists.find(|words| words.len() > 1 && words.contains(&right));
        found.into_iter().flatten().map(str::to_owned).collect()
    }

    /// The Turkish form of an option that is given in either language. It identifies the option in both.
    pub fn option_key<'e>(&'e self, word: &'e str) -> &'e str {
        let [turkish, english] =
            [Lang::Tr, Lang::En].map(|lang| AnswerText::YesOrNo.text(lang).split(" · "));
        let translated = self.other_words.iter().map(|(other, shown)| match self.lang {
            Lang::Tr => (shown.as_str(), other.as_str()),
            Lang::En => (other.as_str(), shown.as_str()),
        });
        let found = translated.chain(turkish.zip(english)).find(|(_, english)| *english == word);
        found.map_or(word, |(turkish, _)| turkish)
    }

    /// Whether an answer to one of the questions may begin with `ch`.
    pub fn may_answer_begin_with(&self, ch: char) -> bool {
        let begins = |word: &String| fold_case_and_diacritics(word).starts_with(ch);
        let may_begin = |question: &ExerciseQuestion| match (&question.is, self.choices(question)) {
            (ExpectedAnswer::Text(text), choices) if choices.is_empty() => {
                text.is.parse::<u64>().is_err()
            }
            (_, choices) => choices.iter().any(begins),
        };
        self.questions.iter().any(may_begin)
    }

    /// Errors: the question offers choices, and `answer` is none of them in either language.
    pub fn check_choice(&self, question: &ExerciseQuestion, answer: &str) -> Result<(), String> {
        let (choices, typed) = (self.choices(question), fold_case_and_diacritics(answer.trim()));
        let others = self.other_words.iter().filter(|(_, word)| choices.contains(word));
        let mut words = choices.iter().chain(others.map(|(other, _)| other));
        if choices.is_empty() || words.any(|word| fold_case_and_diacritics(word) == typed) {
            return Ok(());
        }
        Err(AnswerText::NotAChoice
            .fill(self.lang, &[("answer", answer), ("choices", &choices.join(" · "))]))
    }
}
