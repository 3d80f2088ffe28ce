//! Plays the runs of an exercise on one seed, and holds its checks and rules against them.

use std::sync::Arc;

use crate::api::Object;
use crate::kernel::OrderedMap;
use crate::lab::Run;
use crate::narration::verdict;
use crate::scenario::plan::Plan;
use crate::texts::{Key as _, Lang};

use super::built_in_rules::{Baseline, are_at_stake};
use super::exercise_attempt::FIRST_SEED;
use super::exercise_files::{given_objects, is_namesake, start_plan};
use super::exercise_schema::Exercise;
use super::grading::{Line, begin, line};
use super::grading_cases::trials;
use super::grading_texts::Grading;
use super::object_fields::{self, Fields};
use super::object_rules::{Evidence, difference};

/// The name of the line that finds a given object redefined.
const GIVEN: &str = "given";

/// The lines of the checks, then those of the rules; and what the rules were held against.
///
/// Manifests are the same on every seed, so only the first seed holds them against the rules.
pub(super) fn examine(
    exercise: &Exercise,
    plan: &Plan,
    seed: Option<u64>,
    lang: Lang,
) -> Result<(Vec<Line>, Option<Evidence>), String> {
    let turn = seed.filter(|seed| *seed != FIRST_SEED);
    let wants_evidence = exercise.has_rules() && (turn.is_none() || exercise.incident.is_some());
    let (mut lines, mut evidence) = (OrderedMap::<usize, Line>::new(), None);
    let mut baseline = None;
    for trial in trials(exercise, turn) {
        let (checks, gathers) = (trial.checks(exercise), wants_evidence && trial.case.is_none());
        // A case cannot mend a check that has failed.
        let is_open = |(number, _): &(usize, _)| lines.get(number).is_none_or(|line| line.held);
        if !checks.iter().any(is_open) && !gathers {
            continue;
        }
        let mut run = begin(Arc::new(trial.plan(exercise, plan)?), seed)?;
        let opening = exercise.incident.as_ref().filter(|_| gathers).map(|incident| {
            run.play_until(incident.opening());
            baseline = Baseline::of(&run);
            stored(&run)
        });
        let report = run.finish();
        for (place, ((number, check), outcome)) in
            checks.into_iter().zip(&report.outcomes).enumerate()
        {
            let that = run.plan().expect.get(place).map_or(&check.that, |it| &it.value);
            let mut line = line(exercise.check_name(number), that, (outcome, &run), lang);
            if let Some(why) = verdict::why_open(place, &run, &report, lang) {
                (line.held, line.seen) = (false, why);
            }
            if lines.get(&number).is_none_or(|earlier| earlier.held && !line.held) {
                lines.insert(number, Line { case: trial.name(), ..line });
            }
        }
        if gathers {
            evidence = Some(match opening {
                Some(before) => Evidence { before, after: stored(&run), run },
                None => written(exercise, plan, run)?,
            });
        }
    }
    let mut lines: Vec<Line> = lines.into_values().collect();
    if let Some(evidence) = &evidence {
        lines.extend(
            exercise
                .rules
                .iter()
                .map(|rule| untimed(&rule.name, &rule.note, rule.that.objection(evidence, lang))),
        );
    }
    if turn.is_none() && !exercise.files.is_empty() {
        lines.extend(redefined(exercise, plan, lang)?);
        baseline = end_of_start(exercise, plan, seed)?;
    }
    if let Some((baseline, evidence)) = baseline.zip(evidence.as_ref()) {
        let broken = baseline.broken(exercise, &evidence.run, lang).into_iter();
        lines.extend(broken.map(|(name, text, seen)| untimed(name, text.text(lang), Some(seen))));
    }
    Ok((lines, evidence))
}

impl Exercise {
    /// Whether anything asks what the learner's objects are like.
    fn has_rules(&self) -> bool {
        let mut signs = self.misconceptions.iter().flat_map(|it| &it.when);
        self.has_stage()
            || !self.rules.is_empty()
            || !self.debrief.did.is_empty()
            || signs.any(|it| it.that.is_some())
    }
}

/// The cluster that the start's manifests lead to, if the learner's can break a built-in rule.
fn end_of_start(
    exercise: &Exercise,
    plan: &Plan,
    seed: Option<u64>,
) -> Result<Option<Baseline>, String> {
    let start = start_plan(exercise)?;
    if !are_at_stake(plan, &start) {
        return Ok(None);
    }
    let mut run = begin(Arc::new(start.judged_by([])), seed)?;
    run.finish();
    Ok(Baseline::of(&run))
}

fn untimed(name: &str, demand: &str, objection: Option<String>) -> Line {
    Line {
        name: name.to_owned(),
        demand: demand.to_owned(),
        held: objection.is_none(),
        at: None,
        seen: objection.unwrap_or_default(),
        object: None,
        cause: None,
        fact: None,
        case: None,
        sides: None,
    }
}

fn stored(run: &Run) -> Vec<Fields> {
    object_fields::of_all(run.seen().into_iter().flat_map(|seen| seen.model.everything()))
}

/// The manifests of the start and of the learner, with those that the learner's steps apply.
fn written(exercise: &Exercise, plan: &Plan, run: Run) -> Result<Evidence, String> {
    let start = start_plan(exercise)?;
    let objects = |plan: &Plan| {
        let own = plan.steps.iter().filter(|step| {
            exercise.is_own_step(&step.action.value)
                || !start.steps.iter().any(|given| given.action == step.action)
        });
        object_fields::of_all(plan.objects.iter().chain(own.flat_map(|step| &step.objects)))
    };
    Ok(Evidence { before: objects(&start), after: objects(plan), run })
}

/// A failed line if the learner's manifests give another form to an object of the stage.
fn redefined(exercise: &Exercise, plan: &Plan, lang: Lang) -> Result<Option<Line>, String> {
    let later = plan.steps.iter().filter(|step| exercise.is_own_step(&step.action.value));
    let own: Vec<&Object> = plan.objects.iter().chain(later.flat_map(|it| &it.objects)).collect();
    let start = start_plan(exercise)?;
    // What the learner's later manifest is meant to change is not given.
    let meant = start.steps.iter().filter(|step| exercise.is_own_step(&step.action.value));
    let meant: Vec<&Object> = meant.flat_map(|step| &step.objects).collect();
    let mut given = given_objects(exercise, &start);
    given.retain(|given| !meant.iter().any(|it| is_namesake(it, given)));
    let objection = given.iter().find_map(|given| {
        let mut copies = own.iter().filter(|it| is_namesake(it, given));
        copies.find_map(|copy| difference(&Fields::of(given), &[Fields::of(copy)], &|_| true, lang))
    });
    Ok(objection.map(|seen| untimed(GIVEN, Grading::GivenStays.text(lang), Some(seen))))
}
