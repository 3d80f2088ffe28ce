//! The files of an exercise in the learner's folder: which are laid out, which count, and their plan.
//!
//! An exercise with `files` or an `incident` has a scenario that the learner never gets, `stage.ron`.

use crate::api::Object;
use crate::scenario::Loaded;
use crate::scenario::diagnostic::{Arg, Diagnostic, Severity};
use crate::scenario::load::action_with_objects;
use crate::scenario::plan::Plan;
use crate::scenario::schema::{Apply, Scenario};
use crate::scenario::source::{FileId, Place, ReadError, Sources, Texts, join};
use crate::scenario::steps::Action;
use crate::texts::{Key as _, Lang};

use super::exercise_revision::{beside, without_comments};
use super::exercise_schema::{Exercise, Part, spoken};
use super::grading::{self, Work};
use super::grading_texts::Grading;
use super::{embedded_assets, incident_journal, ron_loader};

/// The scenario that stays out of sight.
pub(super) const STAGE: &str = "stage.ron";
/// The learner's file of release 0.1.0.
const OLD_ANSWER: &str = "scenario.ron";

impl Exercise {
    /// Whether its scenario stays out of the learner's sight.
    #[must_use]
    pub fn has_stage(&self) -> bool {
        !self.files.is_empty() || self.incident.is_some()
    }

    /// Whether a learner's solution must pass further seeds. Answers are about one run, and a
    /// journal names the pods of one run.
    #[must_use]
    pub fn has_seeds(&self) -> bool {
        !self.kind.answers() && self.incident.is_none()
    }

    /// The files that the learner writes, from the folder where Prova was started.
    #[must_use]
    pub fn desk_files(&self) -> Vec<String> {
        self.own_names().iter().map(|name| beside(self, name)).collect()
    }

    /// The same, and the answer of release 0.1.0 where the exercise has become manifests.
    #[must_use]
    pub fn watched_files(&self) -> Vec<String> {
        self.desk_files().into_iter().chain(self.old_answer()).collect()
    }

    fn old_answer(&self) -> Option<String> {
        (!self.files.is_empty()).then(|| beside(self, OLD_ANSWER))
    }

    pub(super) fn own_names(&self) -> Vec<&str> {
        if self.incident.is_some() {
            vec![incident_journal::FILE]
        } else if self.files.is_empty() {
            vec![self.kind.file()]
        } else {
            self.files.iter().map(String::as_str).collect()
        }
    }

    /// A file in the exercise's folder of the course.
    pub(super) fn asset(&self, file: &str) -> Option<&'static str> {
        embedded_assets::text(&join(&embedded_assets::path_of(&self.id, STAGE), file))
    }

    /// The texts of the learner's files at the start or in the solution, as the author wrote them.
    pub(super) fn authored(&self, is_solved: bool) -> Vec<String> {
        let text = |name: &str| match (self.incident.is_some(), self.files.is_empty(), is_solved) {
            (true, _, true) => self.asset("solution.sh"),
            (true, _, false) => None,
            (false, true, true) => self.asset("solution.ron"),
            (false, true, false) => self.asset("start.ron"),
            (false, false, _) => is_solved
                .then(|| self.asset(&format!("solution/{name}")))
                .flatten()
                .or_else(|| self.asset(&format!("start/{name}"))),
        };
        self.own_names().into_iter().map(|name| text(name).unwrap_or_default().to_owned()).collect()
    }

    /// Every file that the learner gets besides the task, with its text; their own come first.
    #[must_use]
    pub fn handouts(&self) -> Vec<(String, String)> {
        let mut own = self.authored(false);
        if self.incident.is_some() {
            own = vec![format!("{}\n", Grading::JournalHead.text(self.lang))];
        }
        let given = self.given.iter().filter_map(|path| {
            Some((beside(self, path.rsplit('/').next()?), self.asset(path)?.to_owned()))
        });
        let all = self.desk_files().into_iter().zip(own).chain(given);
        all.map(|(name, text)| (name, self.worded(&text))).collect()
    }

    /// The author's solution, to be shown.
    #[must_use]
    pub fn solution_text(&self) -> String {
        let texts = self.authored(true);
        if !self.has_stage() {
            return self.with_own_names(&texts.concat());
        }
        let named = self.files.iter().zip(&texts).map(|(name, text)| format!("# {name}\n{text}"));
        let text =
            if texts.len() > 1 { named.collect::<Vec<_>>().join("---\n") } else { texts.concat() };
        self.worded(&text)
    }

    /// The files that are graded. An answer of release 0.1.0 counts until a manifest is changed.
    #[must_use]
    pub fn counted_files(&self, disk: &dyn Sources) -> Vec<String> {
        let own = self.desk_files();
        let Some(old) = self.old_answer() else { return own };
        let is_begun = |read: Result<String, ReadError>| match read {
            Ok(text) => !self.is_start(&text),
            Err(why) => why != ReadError::NotFound,
        };
        let is_absent = |name: &String| disk.read(name) == Err(ReadError::NotFound);
        let counts = !is_absent(&old)
            && (own.iter().all(is_absent)
                || is_begun(disk.read(&old)) && !own.iter().any(|name| is_begun(disk.read(name))));
        if counts { vec![old] } else { own }
    }

    /// Which form is graded, where the folder holds an answer of release 0.1.0.
    #[must_use]
    pub fn form_notice(&self, disk: &dyn Sources) -> Option<String> {
        let old = self.old_answer().filter(|old| disk.read(old).is_ok())?;
        let counts = self.counted_files(disk).contains(&old);
        let key = if counts { Grading::OldAnswerCounts } else { Grading::ManifestsCount };
        Some(key.fill(self.lang, &[("old", old)]))
    }

    /// The text of the files that are graded, one after the other.
    #[must_use]
    pub fn learner_text(&self, disk: &dyn Sources) -> String {
        let texts = self.counted_files(disk).into_iter().filter_map(|name| disk.read(&name).ok());
        texts.collect::<Vec<_>>().join("\n")
    }

    /// Whether a text is what the learner got, in either language: one file or all of them.
    #[must_use]
    pub fn is_start(&self, text: &str) -> bool {
        let text = without_comments(text);
        if self.incident.is_some() {
            return text.lines().all(|line| line.starts_with("at "));
        }
        let mut starts = self.authored(false);
        starts.push(starts.join("\n"));
        starts.extend(self.asset("start.ron").map(str::to_owned));
        let english = spoken(&self.id, Lang::En).and_then(|loaded| loaded.value);
        starts.iter().any(|start| {
            without_comments(start) == text
                || english.as_ref().is_some_and(|it| without_comments(&it.worded(start)) == text)
        })
    }

    /// These texts as the learner's files.
    pub(super) fn desk_with(&self, texts: Vec<String>) -> Texts {
        let files = self.desk_files().into_iter().zip(texts);
        files.fold(Texts::new(), |desk, (name, text)| desk.with(name, text))
    }

    /// Whether a step applies one of the learner's manifests.
    pub(super) fn is_own_step(&self, action: &Action) -> bool {
        let Action::Apply(apply) = action else { return false };
        matches!(&apply.manifest.value, Apply::File(name) if self.files.contains(name))
    }
}

/// The course's files as if they lay in the learner's folder. Only the learner's own come from `disk`.
pub(super) struct Staged<'s> {
    pub(super) exercise: &'s Exercise,
    pub(super) disk: &'s dyn Sources,
    /// A text in place of the scenario.
    pub(super) scenario: Option<&'s str>,
}

impl Staged<'_> {
    /// The name of the scenario.
    pub(super) fn name(&self) -> String {
        beside(self.exercise, STAGE)
    }
}

impl Sources for Staged<'_> {
    fn read(&self, name: &str) -> Result<String, ReadError> {
        if let Some(text) = self.scenario.filter(|_| name == self.name()) {
            return Ok(text.to_owned());
        }
        if self.exercise.desk_files().iter().any(|own| own == name) {
            return self.disk.read(name);
        }
        embedded_assets::Desk { disk: &Texts::new() }.read(name)
    }
}

/// Reads the files that count.
pub(super) fn load(exercise: &Exercise, disk: &dyn Sources) -> Loaded<Work> {
    if exercise.incident.is_some() {
        return incident_journal::load(exercise, disk);
    }
    match exercise.old_answer().filter(|old| exercise.counted_files(disk).contains(old)) {
        Some(old) => old_answer(exercise, &old, disk),
        None => stage(exercise, disk),
    }
}

/// The stage with the learner's manifests in it.
pub(super) fn stage(exercise: &Exercise, disk: &dyn Sources) -> Loaded<Work> {
    let sources = Staged { exercise, disk, scenario: None };
    let mut loaded = grading::scenario(&sources.name(), &sources);
    if loaded.value.is_none()
        && !exercise.files.is_empty()
        && !exercise.is_start(&exercise.learner_text(disk))
    {
        point_at_own_files(&mut loaded, &exercise.desk_files());
    }
    loaded
}

/// Moves the diagnostics out of the stage, which the learner cannot look at.
fn point_at_own_files(loaded: &mut Loaded<Work>, own: &[String]) {
    let Loaded { files, diagnostics, .. } = loaded;
    // A file that is no manifest was not taken in, and nothing of it is quoted.
    let mut top_of = |name: &String| {
        let known = files.iter().position(|file| file.name == *name).map(FileId);
        Place { file: known.unwrap_or_else(|| files.add(name, "")), ..Place::default() }
    };
    let is_in_stage = |it: &Diagnostic| it.place.file == FileId(0);
    for found in diagnostics.iter_mut().filter(|it| is_in_stage(it)) {
        let is_named = |name: &&String| {
            found.args.iter().any(|(_, arg)| matches!(arg, Arg::Text(text) if text == *name))
        };
        if let Some(name) = own.iter().find(is_named) {
            found.place = top_of(name);
        }
    }
    // An object that cannot be read is missed by the steps too; that is no second mistake.
    if diagnostics.iter().any(|it| !is_in_stage(it) && it.severity == Severity::Error) {
        diagnostics.retain(|it| !is_in_stage(it));
    }
    // A step may name an object that the learner has renamed.
    let Some(first) = own.first() else { return };
    diagnostics.iter_mut().filter(|it| is_in_stage(it)).for_each(|it| it.place = top_of(first));
}

/// The plan of the author's start.
///
/// Errors: it cannot be read.
pub(super) fn start_plan(exercise: &Exercise) -> Result<Plan, String> {
    let loaded = grading::shelved(exercise, "start");
    let wrong = ron_loader::errors(&loaded, exercise.lang);
    match loaded.value {
        Some(Work::Scenario(both)) => Ok(both.0),
        Some(Work::Answers(_)) | None => Err(wrong),
    }
}

/// The objects of the start that are in none of the learner's manifests.
pub(super) fn given_objects(exercise: &Exercise, start: &Plan) -> Vec<Object> {
    let disk = exercise.desk_with(exercise.authored(false));
    let sources = Staged { exercise, disk: &disk, scenario: None };
    let read = |file: &String| {
        action_with_objects(&format!("apply({file:?})"), &sources.name(), &sources, exercise.lang)
    };
    let own: Vec<Object> = exercise.files.iter().flat_map(read).flat_map(|it| it.1).collect();
    start.objects.iter().filter(|it| !own.iter().any(|own| is_namesake(it, own))).cloned().collect()
}

pub(super) fn is_namesake(one: &Object, other: &Object) -> bool {
    one.kind() == other.kind() && one.key() == other.key()
}

/// An answer of release 0.1.0: its objects on today's stage, so that the same checks judge it.
pub(super) fn old_answer(exercise: &Exercise, name: &str, sources: &dyn Sources) -> Loaded<Work> {
    let mut loaded = grading::scenario(name, sources);
    let Some(Work::Scenario(both)) = &mut loaded.value else { return loaded };
    let Ok(mut plan) = start_plan(exercise) else { return grading::shelved(exercise, "start") };
    let (old, _): &mut (Plan, Scenario) = both;
    let given = given_objects(exercise, &plan);
    let own = old.objects.iter().filter(|it| !given.iter().any(|own| is_namesake(it, own)));
    plan.objects = given.iter().chain(own).cloned().collect();
    plan.further.retain(|place| *place <= plan.objects.len());
    plan.doubts.clone_from(&old.doubts);
    if !exercise.keep.contains(&Part::Steps) {
        plan.steps.clone_from(&old.steps);
    }
    *old = plan;
    loaded
}
