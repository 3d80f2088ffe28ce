//! Variants of an exercise's solution: a near miss must fail, and another correct solution must
//! pass.

use serde::Deserialize;

use crate::scenario::source::{ReadError, Sources};
use crate::texts::Key as _;
use crate::texts::Lang;
use crate::texts::course::Course;

use super::exercise_attempt::first_seed;
use super::exercise_schema::Exercise;
use super::grading::{Work, judge, more_seeds, work};
use super::learner_answers::Answer;
use super::{embedded_assets, ron_loader};

/// The solution with some words changed.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
pub struct Variant {
    /// Words of `solution.ron`.
    pub from: String,
    /// What stands in their place, wherever they stand.
    pub to: String,
}

/// The shelf, with one text changed.
struct Changed<'t> {
    path: &'t str,
    text: String,
}

impl Sources for Changed<'_> {
    fn read(&self, name: &str) -> Result<String, ReadError> {
        if name == self.path { Ok(self.text.clone()) } else { embedded_assets::Shelf.read(name) }
    }
}

/// What is wrong with the variants of an exercise; good ones are tried on `seeds` seeds.
pub(super) fn wrong(exercise: &Exercise, seeds: u64, lang: Lang) -> Vec<String> {
    let almost = exercise.almost.iter().map(|variant| (variant, false));
    let all = almost.chain(exercise.also_right.iter().map(|variant| (variant, true)));
    let one = |(variant, good): (&Variant, bool)| {
        let say = |key: Course, why: &str| {
            key.fill(lang, &[("from", variant.from.as_str()), ("to", &variant.to), ("why", why)])
        };
        match first_failure(exercise, variant, if good { seeds } else { 0 }, lang) {
            Ok(None) if !good => Some(say(Course::AlmostPasses, "")),
            Ok(Some(why)) if good => Some(say(Course::AlsoRightFails, &why)),
            Ok(_) => None,
            Err(why) => Some(say(Course::NoVariant, &why)),
        }
    };
    all.filter_map(one).collect()
}

/// Why a variant does not pass, if it does not.
///
/// Errors: it changes nothing or cannot be read, so that its failing would prove nothing.
fn first_failure(
    exercise: &Exercise,
    variant: &Variant,
    seeds: u64,
    lang: Lang,
) -> Result<Option<String>, String> {
    let path = embedded_assets::path_of(&exercise.id, "solution.ron");
    let solution = embedded_assets::text(&path).unwrap_or_default();
    let text = solution.replace(&variant.from, &variant.to);
    if text == solution {
        return Err(Course::ChangesNothing.text(lang).to_owned());
    }
    let loaded = work(exercise, &path, &Changed { path: &path, text });
    let unreadable = ron_loader::errors(&loaded, lang);
    let own = loaded.value.ok_or(unreadable)?;
    let verdict = judge(exercise, &own, first_seed(exercise), lang)?;
    if !verdict.passed() {
        let line = verdict.lines.iter().find(|line| !line.held);
        return Ok(Some(line.map(|it| format!("{} ({})", it.demand, it.seen)).unwrap_or_default()));
    }
    let (_, broken) = more_seeds(exercise, &own, 1..=seeds)?;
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
    use crate::course::grading::shelved;

    fn known(id: &str) -> Exercise {
        exercise(id).and_then(|loaded| loaded.value).expect("an exercise of the shelf")
    }

    #[test]
    fn a_near_miss_that_passes_a_good_one_that_fails_and_one_that_changes_nothing_are_told() {
        let mut own = known("02-a-kendi-kumen");
        assert_eq!(wrong(&own, 1, Lang::Tr), Vec::<String>::new());
        std::mem::swap(&mut own.almost, &mut own.also_right);
        own.almost.push(Variant { from: "nowhere".to_owned(), to: String::new() });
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
