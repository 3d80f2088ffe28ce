//! Variants of an exercise's solution: a near miss must fail, and another correct solution must
//! pass.

use serde::Deserialize;

use crate::texts::Key as _;
use crate::texts::Lang;
use crate::texts::course::Course;

use super::exercise_attempt::first_seed;
use super::exercise_schema::{Edit, Exercise};
use super::grading::{Verdict, Work, judge, on_seeds, shelved, work};
use super::grading_texts::Grading;
use super::learner_answers::Answer;
use super::{embedded_assets, incident_journal, ron_loader};

/// The solution with some words changed, or another text in its place.
#[derive(Clone, Debug, Default, PartialEq, Eq, Deserialize)]
#[serde(default)]
pub struct Variant {
    /// Words of the solution. Default: none; `to` is appended.
    pub from: String,
    /// What stands in their place, wherever they stand.
    pub to: String,
    /// Its name, which a misconception may give as its sample. Default: `to`.
    pub name: Option<String>,
    /// Further replacements.
    pub edits: Vec<Edit>,
    /// The start is changed, not the solution.
    pub start: bool,
    /// A file of the exercise that is taken in place of the solution.
    pub file: Option<String>,
    /// A text that is taken in place of the solution.
    pub text: Option<String>,
    /// Which of the learner's files it replaces or appends to. Default: the first.
    pub of: Option<String>,
    /// The check or rule that a near-miss fails.
    pub fails: Option<String>,
}

impl Variant {
    fn name(&self) -> &str {
        self.name.as_ref().or(self.file.as_ref()).or(self.text.as_ref()).unwrap_or(&self.to)
    }

    /// The learner's files in this variant.
    ///
    /// Errors: it names what is not there, so that its failing would prove nothing.
    fn texts(&self, exercise: &Exercise, lang: Lang) -> Result<Vec<String>, String> {
        let no_file = |file: &str| Grading::NoSuchFile.fill(lang, &[("file", file)]);
        let (mut texts, names) = (exercise.authored(!self.start), exercise.own_names());
        let place =
            |of: &String| names.iter().position(|name| name == of).ok_or_else(|| no_file(of));
        let chosen = self.of.as_ref().map(place).transpose()?;
        let file = self.file.as_ref().map(|file| exercise.asset(file).ok_or_else(|| no_file(file)));
        let whole = file.transpose()?.or(self.text.as_deref());
        if let Some((whole, text)) = whole.zip(texts.get_mut(chosen.unwrap_or(0))) {
            whole.clone_into(text);
        }
        let own = Edit { from: self.from.clone(), to: self.to.clone() };
        let edits = std::iter::once(&own).chain(&self.edits);
        for edit in edits.filter(|it| !it.from.is_empty() || !it.to.is_empty()) {
            let (only, mut is_found) = (chosen.or(edit.from.is_empty().then_some(0)), false);
            for (_, text) in
                texts.iter_mut().enumerate().filter(|(n, _)| only.is_none_or(|it| it == *n))
            {
                if let Some(edited) = edit.apply(text) {
                    (*text, is_found) = (edited, true);
                }
            }
            if !is_found {
                let args = [("file", names.join(", ")), ("text", edit.from.clone())];
                return Err(Grading::NoSuchText.fill(lang, &args));
            }
        }
        if texts == exercise.authored(true) {
            return Err(Course::ChangesNothing.text(lang).to_owned());
        }
        Ok(texts)
    }

    /// Errors: it cannot be read, or a command of its script fails.
    fn work(&self, exercise: &Exercise, lang: Lang) -> Result<Work, String> {
        let loaded =
            match self.file.as_ref().filter(|it| exercise.has_stage() && it.ends_with(".ron")) {
                Some(old_answer) => shelved(exercise, old_answer),
                None => {
                    let disk = exercise.desk_with(self.texts(exercise, lang)?);
                    work(exercise, &exercise.desk_file(), &embedded_assets::Desk { disk: &disk })
                }
            };
        let unreadable = ron_loader::errors(&loaded, lang);
        let own = loaded.value.ok_or(unreadable)?;
        incident_journal::failed_commands(exercise, &own, lang)
            .into_iter()
            .next()
            .map_or(Ok(own), Err)
    }
}

/// What is wrong with the variants of an exercise; good ones are tried on `seeds` seeds.
pub(super) fn wrong(exercise: &Exercise, seeds: u64, lang: Lang) -> Vec<String> {
    let almost = exercise.almost.iter().map(|variant| (variant, false));
    let all = almost.chain(exercise.also_right.iter().map(|variant| (variant, true)));
    let one = |(variant, is_right): (&Variant, bool)| {
        let say =
            |key: Grading, why: &str| key.fill(lang, &[("name", variant.name()), ("why", why)]);
        let tried = || {
            let own = variant.work(exercise, lang)?;
            let verdict = judge(exercise, &own, first_seed(exercise), lang)?;
            if !is_right {
                return Ok(near_miss(exercise, variant, &verdict, lang));
            }
            let failure = first_failure(exercise, (&own, &verdict), seeds, lang)?;
            Ok(failure.map(|why| say(Grading::CorrectFails, &why)))
        };
        tried().unwrap_or_else(|why: String| Some(say(Grading::Untried, &why)))
    };
    all.filter_map(one).collect()
}

/// What is wrong with the verdict on a near-miss.
fn near_miss(
    exercise: &Exercise,
    variant: &Variant,
    verdict: &Verdict,
    lang: Lang,
) -> Option<String> {
    let failed = verdict.lines.iter().filter(|line| !line.held);
    let failed: Vec<&str> = failed.map(|line| line.name.as_str()).collect();
    let (fails, listed) = (variant.fails.as_deref(), failed.join(", "));
    let key = match fails {
        _ if verdict.passed() => Grading::NearMissPasses,
        Some(fails) if !failed.contains(&fails) => Grading::OtherReason,
        None if exercise.has_stage() && embedded_assets::is_built_in(&exercise.id) => {
            Grading::NoReason
        }
        Some(_) | None => {
            let told = verdict.note.as_ref().map(|(name, _)| name);
            let mut shown = exercise
                .misconceptions
                .iter()
                .filter(|it| Some(&it.sample) == variant.name.as_ref());
            let untold = shown.find(|it| Some(&it.name) != told)?;
            return Some(
                Course::NoNote.fill(lang, &[("sample", &untold.sample), ("name", &untold.name)]),
            );
        }
    };
    Some(key.fill(
        lang,
        &[("name", variant.name()), ("fails", fails.unwrap_or_default()), ("failed", &listed)],
    ))
}

/// Why a solution does not pass, if it does not.
fn first_failure(
    exercise: &Exercise,
    (own, verdict): (&Work, &Verdict),
    seeds: u64,
    lang: Lang,
) -> Result<Option<String>, String> {
    if !verdict.passed() {
        let line = verdict.lines.iter().find(|line| !line.held);
        return Ok(Some(line.map(|it| format!("{} ({})", it.demand, it.seen)).unwrap_or_default()));
    }
    let (_, broken) = on_seeds(exercise, own, 2..=seeds)?;
    Ok(broken.map(|seed| Course::SeedFails.fill(lang, &[("seed", seed.to_string())])))
}

/// Questions whose tolerance takes twice the solution's number, or nothing at all, for right.
pub(super) fn lax(exercise: &Exercise, solution: &Work, lang: Lang) -> Vec<String> {
    let Work::Answers(answers) = solution else { return Vec::new() };
    let lax = exercise.questions.iter().filter(|question| match answers.get(&question.name) {
        Some(Answer::Number(truth)) => *truth > 0.0 && question.tolerance.room(*truth) >= *truth,
        Some(Answer::Hole | Answer::Text(_) | Answer::List(_)) | None => false,
    });
    lax.map(|question| Course::Lax.fill(lang, &[("name", &question.name)])).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::course::exercise_schema::{Tolerance, exercise};

    fn known(id: &str) -> Exercise {
        exercise(id).and_then(|loaded| loaded.value).expect("an exercise of the shelf")
    }

    #[test]
    fn a_near_miss_that_passes_a_good_one_that_fails_and_one_that_changes_nothing_are_told() {
        let mut own = known("02-a-kendi-kumen");
        assert_eq!(wrong(&own, 1, Lang::Tr), Vec::<String>::new());
        std::mem::swap(&mut own.almost, &mut own.also_right);
        own.almost.push(Variant { from: "nowhere".to_owned(), ..Variant::default() });
        assert_eq!(wrong(&own, 1, Lang::Tr).len(), own.almost.len() + own.also_right.len());
    }

    #[test]
    fn a_tolerance_that_takes_anything_is_told() {
        let mut own = known("05-b-olay-kayboldu");
        let solution = shelved(&own, "solution.ron").value.expect("a solution");
        assert_eq!(lax(&own, &solution, Lang::Tr), Vec::<String>::new());
        own.questions[0].tolerance = Tolerance::Percent(100.0);
        assert_eq!(lax(&own, &solution, Lang::Tr).len(), 1);
    }
}
