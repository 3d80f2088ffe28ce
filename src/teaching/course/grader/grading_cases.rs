//! Grading cases: extra runs that vary the conditions a solution must not depend on.

use serde::Deserialize;

use crate::kernel::{SimTime, Span, StableSort as _};
use crate::runner::Variation;
use crate::scenario::caveats::CaveatKind;
use crate::scenario::expect::Expectation;
use crate::scenario::load::parse_action_with_objects;
use crate::scenario::plan::{Plan, PlannedStep};
use crate::scenario::scalar_types::Duration;
use crate::scenario::schema::{Scenario, Step};
use crate::simulation_texts::Key as _;

use super::grading::{self, Submission};
use super::grading_texts::GradingMessage;
use crate::assets::{embedded_assets, ron_loader};
use crate::exercises::exercise_files::{ExerciseSources, HIDDEN_SCENARIO_FILE};
use crate::exercises::exercise_schema::{CheckLine, Exercise, ScenarioPart};

/// The placeholder for the values of `each`.
const EACH: &str = "{each}";

/// An extra run of the learner's solution under different conditions.
#[derive(Clone, Debug, PartialEq, Deserialize)]
#[serde(rename = "Case")]
pub struct GradingCase {
    /// The case name.
    pub name: String,
    /// Additional steps.
    #[serde(default, deserialize_with = "crate::scenario::schema::deserialize_steps")]
    pub steps: Vec<Step>,
    /// Edits to the scenario source that change its steps, cluster, traffic or end time.
    #[serde(default)]
    pub edits: Vec<TextEdit>,
    /// The case runs once per value, which replaces `{each}` in `steps` and `edits`.
    #[serde(default)]
    pub each: Vec<String>,
    /// The names of base-run checks that also apply to this case.
    #[serde(default)]
    pub checks: Vec<String>,
    /// How long the cluster is observed in an incident exercise. Defaults to the value for the base run.
    #[serde(default)]
    pub watch: Option<Duration>,
}

/// A find-and-replace edit.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
#[non_exhaustive]
#[serde(rename = "Edit")]
pub struct TextEdit {
    /// The text to replace everywhere. If empty (the default), `to` is appended.
    #[serde(default)]
    pub from: String,
    /// The replacement.
    pub to: String,
}

impl TextEdit {
    /// Returns the edited text, or `None` if it does not contain `from`.
    pub(crate) fn apply(&self, text: &str) -> Option<String> {
        if self.from.is_empty() {
            return Some(format!("{}\n{}\n", text.trim_end(), self.to));
        }
        text.contains(&self.from).then(|| text.replace(&self.from, &self.to))
    }
}

/// One grading run of an exercise. It is either the base run or a grading case with one specific parameter
/// value.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct GradingRun<'e> {
    pub(crate) case: Option<&'e GradingCase>,
    value: Option<&'e str>,
}

/// Lists the base run and the runs for all grading cases. If `rotation` is set, each case uses only one of
/// its parameter values, to save time.
pub(crate) fn list_grading_runs(exercise: &Exercise, rotation: Option<u64>) -> Vec<GradingRun<'_>> {
    let mut all = vec![GradingRun::default()];
    for case in &exercise.cases {
        let count = case.each.len() as u64;
        let values =
            (0..).zip(&case.each).filter(|(n, _)| rotation.is_none_or(|index| index % count == *n));
        all.extend(values.map(|(_, value)| GradingRun { case: Some(case), value: Some(value) }));
        all.extend((count == 0).then_some(GradingRun { case: Some(case), value: None }));
    }
    all
}

impl GradingRun<'_> {
    /// The display name, or `None` for the base run.
    pub(crate) fn name(&self) -> Option<String> {
        let name = &self.case?.name;
        Some(self.value.map_or_else(|| name.clone(), |value| format!("{name}: {value}")))
    }

    /// The checks that apply to this run, with their indices.
    pub(crate) fn checks<'e>(&self, exercise: &'e Exercise) -> Vec<(usize, &'e CheckLine)> {
        let applies = |(number, check): &(usize, &CheckLine)| {
            check.case.as_ref() == self.case.map(|case| &case.name)
                || self.case.is_some_and(|case| case.checks.contains(&exercise.check_name(*number)))
        };
        exercise.checks.iter().enumerate().filter(applies).collect()
    }

    pub(super) fn has_edits(&self) -> bool {
        self.case.is_some_and(|case| !case.edits.is_empty())
    }

    fn fill_placeholder(&self, text: &str) -> String {
        text.replace(EACH, self.value.unwrap_or(EACH))
    }

    /// The text of the exercise's scenario with the case's edits.
    pub(crate) fn scenario_text(&self, exercise: &Exercise, file: &str) -> Result<String, String> {
        let text = exercise.read_asset(file).unwrap_or_default().to_owned();
        self.case.iter().flat_map(|case| &case.edits).try_fold(text, |text, edit| {
            let args = [("file", file), ("text", edit.from.as_str())];
            let edited = TextEdit { from: edit.from.clone(), to: self.fill_placeholder(&edit.to) }
                .apply(&text);
            edited.ok_or_else(|| GradingMessage::NoSuchText.fill(exercise.lang, &args))
        })
    }

    /// The case's own steps, with their times counted from `origin`.
    pub(crate) fn steps(
        &self,
        exercise: &Exercise,
        origin: SimTime,
    ) -> Result<Vec<PlannedStep>, String> {
        let path = embedded_assets::exercise_file_path(&exercise.id, "exercise.ron");
        let text = embedded_assets::text(&path).unwrap_or_default();
        let planned = |step: &Step| {
            let (mut action, mut objects) = (step.action.clone(), Vec::new());
            // Only the step's source text has the placeholder and the manifest reference.
            let source = text.get(action.span.start..action.span.end).unwrap_or_default();
            let has_manifest = ["apply", "kubectl", "put_manifest"].contains(&action.value.word());
            if has_manifest || source.contains(EACH) {
                let (source, sources) =
                    (self.fill_placeholder(source), &embedded_assets::EmbeddedSources);
                (action.value, objects) =
                    parse_action_with_objects(&source, &path, sources, exercise.lang)?;
            }
            let (at, note) = (origin + step.at.value.0, self.fill_placeholder(&step.note));
            Ok(PlannedStep { at, action, objects, note })
        };
        self.case.iter().flat_map(|case| &case.steps).map(planned).collect()
    }

    /// Builds the plan to run by adding the grading case's changes and the exercise's checks to the learner's
    /// plan.
    ///
    /// Errors: the exercise is invalid.
    pub(crate) fn build_plan(&self, exercise: &Exercise, plan: &Plan) -> Result<Plan, String> {
        let (mut plan, mut origin) = (plan.clone(), SimTime::ZERO);
        if let Some(incident) = &exercise.incident {
            origin = plan.until + incident.settle.0;
            plan.until = origin + self.case.and_then(|case| case.watch).unwrap_or(incident.watch).0;
        }
        if exercise.is_lenient() {
            plan =
                Variation::with_setting("clients-follow-ports".into(), "true".into()).apply(&plan);
        }
        if self.has_edits() {
            self.apply_edits(exercise, &mut plan)?;
        }
        if self.case.is_some_and(|case| !case.steps.is_empty()) {
            // The case's steps may remove the targets of the scenario's own steps. Clear the source location
            // of those steps, so that the verdict does not report them as having had no effect.
            for step in &mut plan.steps {
                step.action.span = crate::scenario::source::Span::default();
            }
        }
        plan.steps.extend(self.steps(exercise, origin)?);
        plan.steps.stable_sort_by_key(|step| step.at);
        let timed = |(_, check): (usize, &CheckLine)| {
            let opening = exercise.incident.as_ref().filter(|_| check.meanwhile);
            shift_window(
                &check.that,
                opening.map_or(origin.since(SimTime::ZERO), |incident| incident.opens.0),
            )
        };
        // Without expectations, these caveats only qualify a client's losses. They must not affect a mark.
        let expects_health = plan.expects_health;
        plan.caveats.retain(|caveat| !expects_health || caveat.turn != CaveatKind::Blocks);
        Ok(plan.with_expectations(self.checks(exercise).into_iter().map(timed)))
    }

    /// Applies the case's scenario edits to the learner's plan.
    fn apply_edits(&self, exercise: &Exercise, plan: &mut Plan) -> Result<(), String> {
        if exercise.incident.is_some() {
            return Err(GradingMessage::EditsInIncident.text(exercise.lang).to_owned());
        }
        let file = if exercise.has_hidden_scenario() { HIDDEN_SCENARIO_FILE } else { "start.ron" };
        let disk = exercise.build_in_memory_workspace(exercise.reference_texts(false));
        let text = self.scenario_text(exercise, file)?;
        let sources = ExerciseSources { exercise, disk: &disk, scenario: Some(&text) };
        let loaded = grading::load_scenario(exercise, &sources.hidden_scenario_path(), &sources);
        let errors = ron_loader::render_load_errors(&loaded, exercise.lang);
        let Some(Submission::Scenario(parsed)) = loaded.value else { return Err(errors) };
        let (mut edited, after) = *parsed;
        // Only parse the original scenario, because the comparison does not need its manifests.
        let original = exercise.read_asset(file).unwrap_or_default();
        let original = ron_loader::from_str::<Scenario>(file, original, "scenario");
        let errors = ron_loader::render_load_errors(&original, exercise.lang);
        let before = original.value.ok_or(errors)?;
        let differs = |part: ScenarioPart| !grading::is_part_equal(part, &before, &after);
        if differs(ScenarioPart::Steps) {
            for step in edited
                .steps
                .iter_mut()
                .filter(|step| exercise.applies_learner_manifest(&step.action.value))
            {
                let submitted = plan.steps.iter().find(|submitted| submitted.action == step.action);
                submitted.inspect(|submitted| step.objects.clone_from(&submitted.objects));
            }
            plan.steps = edited.steps;
        }
        if before.cluster != after.cluster {
            if !differs(ScenarioPart::Settings) {
                edited.cluster.settings.clone_from(&plan.cluster.settings);
            }
            plan.cluster = edited.cluster;
        }
        if differs(ScenarioPart::Traffic) {
            plan.traffic = edited.traffic;
        }
        if differs(ScenarioPart::Until) {
            plan.until = edited.until;
        }
        Ok(())
    }
}

/// Shifts an expectation's time window later by `span`.
fn shift_window(expectation: &Expectation, span: Span) -> Expectation {
    let mut expectation = expectation.clone();
    let (from, until) = match &mut expectation {
        Expectation::Always(window) | Expectation::Never(window) => {
            (&mut window.from, window.until.as_mut())
        }
        Expectation::Eventually(window) | Expectation::Settles(window) => (&mut window.from, None),
        Expectation::Count(window) => (&mut window.from, window.until.as_mut()),
        Expectation::Elections(window) => (&mut window.from, window.until.as_mut()),
        Expectation::Requests(window) => (&mut window.from, window.until.as_mut()),
        Expectation::Guarantee(window) => (&mut window.from, window.until.as_mut()),
        Expectation::Before(_) | Expectation::Upkeep(_) => return expectation,
    };
    std::iter::once(from).chain(until).for_each(|time| time.value.0 += span);
    expectation
}
