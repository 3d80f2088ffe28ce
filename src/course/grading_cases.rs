//! Cases: further runs that vary what a solution must not rely on.

use serde::Deserialize;

use crate::kernel::{SimTime, Span};
use crate::scenario::expect::Expectation;
use crate::scenario::load::action_with_objects;
use crate::scenario::plan::{Plan, PlannedStep};
use crate::scenario::scalar_types::Duration;
use crate::scenario::schema::Step;
use crate::texts::Key as _;

use super::exercise_files::{STAGE, Staged};
use super::exercise_schema::{CheckLine, Exercise, Part};
use super::grading::{self, Work};
use super::grading_texts::Grading;
use super::{embedded_assets, ron_loader};

/// What a case writes where the values of `each` go.
const EACH: &str = "{each}";

/// A further run: the learner's solution under other circumstances.
#[derive(Clone, Debug, PartialEq, Deserialize)]
pub struct Case {
    /// Its name.
    pub name: String,
    /// What happens besides.
    #[serde(default)]
    pub steps: Vec<Step>,
    /// Changes of the scenario's text: its steps, cluster, traffic or end.
    #[serde(default)]
    pub edits: Vec<Edit>,
    /// It is played once for each of these, which stands for `{each}` in `steps` and `edits`.
    #[serde(default)]
    pub each: Vec<String>,
    /// The names of checks of the plain run that must hold here too.
    #[serde(default)]
    pub checks: Vec<String>,
    /// In an incident, how long it is observed. Default: as long as the plain run.
    #[serde(default)]
    pub watch: Option<Duration>,
}

/// A replacement in a text.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
#[non_exhaustive]
pub struct Edit {
    /// What is replaced, wherever it stands. Default: nothing; `to` is appended.
    #[serde(default)]
    pub from: String,
    /// What stands in its place.
    pub to: String,
}

impl Edit {
    /// The changed text; none if it does not contain `from`.
    pub(super) fn apply(&self, text: &str) -> Option<String> {
        if self.from.is_empty() {
            return Some(format!("{}\n{}\n", text.trim_end(), self.to));
        }
        text.contains(&self.from).then(|| text.replace(&self.from, &self.to))
    }
}

/// One run of an exercise: the plain one, or a case with one of its values.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Trial<'e> {
    pub(super) case: Option<&'e Case>,
    value: Option<&'e str>,
}

/// The plain run and the cases. With `turn`, each case has only one of its values, to save time.
pub(super) fn trials(exercise: &Exercise, turn: Option<u64>) -> Vec<Trial<'_>> {
    let mut all = vec![Trial::default()];
    for case in &exercise.cases {
        let count = case.each.len() as u64;
        let values = (0..).zip(&case.each).filter(|(n, _)| turn.is_none_or(|it| it % count == *n));
        all.extend(values.map(|(_, value)| Trial { case: Some(case), value: Some(value) }));
        all.extend((count == 0).then_some(Trial { case: Some(case), value: None }));
    }
    all
}

impl Trial<'_> {
    /// What the learner is told it is called; none for the plain run.
    pub(super) fn name(&self) -> Option<String> {
        let name = &self.case?.name;
        Some(self.value.map_or_else(|| name.clone(), |value| format!("{name}: {value}")))
    }

    /// The checks that must hold in it, with their numbers.
    pub(super) fn checks<'e>(&self, exercise: &'e Exercise) -> Vec<(usize, &'e CheckLine)> {
        let is_wanted = |(number, check): &(usize, &CheckLine)| {
            check.case.as_ref() == self.case.map(|case| &case.name)
                || self.case.is_some_and(|case| case.checks.contains(&exercise.check_name(*number)))
        };
        exercise.checks.iter().enumerate().filter(is_wanted).collect()
    }

    fn filled(&self, text: &str) -> String {
        text.replace(EACH, self.value.unwrap_or(EACH))
    }

    /// The text of the exercise's scenario with the case's edits.
    pub(super) fn scenario(&self, exercise: &Exercise, file: &str) -> Result<String, String> {
        let text = exercise.asset(file).unwrap_or_default().to_owned();
        self.case.iter().flat_map(|case| &case.edits).try_fold(text, |text, edit| {
            let args = [("file", file), ("text", edit.from.as_str())];
            let edited = Edit { from: edit.from.clone(), to: self.filled(&edit.to) }.apply(&text);
            edited.ok_or_else(|| Grading::NoSuchText.fill(exercise.lang, &args))
        })
    }

    /// The case's own steps, with their times counted from `origin`.
    pub(super) fn steps(
        &self,
        exercise: &Exercise,
        origin: SimTime,
    ) -> Result<Vec<PlannedStep>, String> {
        let path = embedded_assets::path_of(&exercise.id, "exercise.ron");
        let text = embedded_assets::text(&path).unwrap_or_default().trim_start_matches('\u{feff}');
        let planned = |step: &Step| {
            let (mut action, mut objects) = (step.action.clone(), Vec::new());
            // Only its words hold the placeholder and lead to its manifest.
            let words = text.get(action.span.start..action.span.end).unwrap_or_default();
            let brings = ["apply", "kubectl", "put_manifest"].contains(&action.value.word());
            if brings || words.contains(EACH) {
                let (words, shelf) = (self.filled(words), &embedded_assets::Shelf);
                (action.value, objects) = action_with_objects(&words, &path, shelf, exercise.lang)?;
            }
            let (at, note) = (origin + step.at.value.0, self.filled(&step.note));
            Ok(PlannedStep { at, action, objects, note })
        };
        self.case.iter().flat_map(|case| &case.steps).map(planned).collect()
    }

    /// The learner's plan with the changes of the case and the checks of the exercise.
    ///
    /// Errors: a mistake of the exercise.
    pub(super) fn plan(&self, exercise: &Exercise, plan: &Plan) -> Result<Plan, String> {
        let (mut plan, mut origin) = (plan.clone(), SimTime::ZERO);
        if let Some(incident) = &exercise.incident {
            origin = plan.until + incident.settle.0;
            plan.until = origin + self.case.and_then(|case| case.watch).unwrap_or(incident.watch).0;
        }
        if self.case.is_some_and(|case| !case.edits.is_empty()) {
            self.edit(exercise, &mut plan)?;
        }
        plan.steps.extend(self.steps(exercise, origin)?);
        plan.steps.sort_by_key(|step| step.at);
        let timed = |(_, check): (usize, &CheckLine)| {
            let opening = exercise.incident.as_ref().filter(|_| check.meanwhile);
            shifted(&check.that, opening.map_or(origin.since(SimTime::ZERO), |it| it.opens.0))
        };
        Ok(plan.judged_by(self.checks(exercise).into_iter().map(timed)))
    }

    /// Puts the parts of the scenario that the edits change into the learner's plan.
    fn edit(&self, exercise: &Exercise, plan: &mut Plan) -> Result<(), String> {
        if exercise.incident.is_some() {
            return Err(Grading::EditsInIncident.text(exercise.lang).to_owned());
        }
        let file = if exercise.has_stage() { STAGE } else { "start.ron" };
        let disk = exercise.desk_with(exercise.authored(false));
        let read = |trial: &Trial<'_>| {
            let text = trial.scenario(exercise, file)?;
            let sources = Staged { exercise, disk: &disk, scenario: Some(&text) };
            let loaded = grading::scenario(&sources.name(), &sources);
            let wrong = ron_loader::errors(&loaded, exercise.lang);
            let Some(Work::Scenario(both)) = loaded.value else { return Err(wrong) };
            Ok(*both)
        };
        let ((_, before), (mut edited, after)) = (read(&Trial::default())?, read(self)?);
        let differs = |part: Part| !grading::same(part, &before, &after);
        if differs(Part::Steps) {
            for step in edited.steps.iter_mut().filter(|it| exercise.is_own_step(&it.action.value))
            {
                let own = plan.steps.iter().find(|own| own.action == step.action);
                own.inspect(|own| step.objects.clone_from(&own.objects));
            }
            plan.steps = edited.steps;
        }
        if before.cluster != after.cluster {
            if !differs(Part::Settings) {
                edited.cluster.settings.clone_from(&plan.cluster.settings);
            }
            plan.cluster = edited.cluster;
        }
        if differs(Part::Traffic) {
            plan.traffic = edited.traffic;
        }
        if differs(Part::Until) {
            plan.until = edited.until;
        }
        Ok(())
    }
}

/// An expectation whose window is later by `span`.
fn shifted(that: &Expectation, span: Span) -> Expectation {
    let mut that = that.clone();
    let (from, until) = match &mut that {
        Expectation::Always(it) | Expectation::Never(it) => (&mut it.from, it.until.as_mut()),
        Expectation::Eventually(it) | Expectation::Settles(it) => (&mut it.from, None),
        Expectation::Count(it) => (&mut it.from, it.until.as_mut()),
        Expectation::Requests(it) => (&mut it.from, it.until.as_mut()),
        Expectation::Guarantee(it) => (&mut it.from, it.until.as_mut()),
        Expectation::Before(_) | Expectation::Upkeep(_) => return that,
    };
    std::iter::once(from).chain(until).for_each(|time| time.value.0 += span);
    that
}
