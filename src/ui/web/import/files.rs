//! Merges the imported answers, runs, sessions and other files.

use std::collections::{BTreeMap, BTreeSet};

use prova_course::Exercise;
use prova_course::answer_recheck::answer_passes;
use prova_course::exercise_revision::{FINGERPRINT_FILE, TASK_FILE, workspace_path};
use prova_course::exercise_schema::localized_exercise;
use prova_scenario::source::InMemorySources;
use prova_ui_texts::Lang;

use super::Import;
use super::choice::{Choice, Side};
use super::report::Outcome;
use crate::grader::has_work;
use crate::sessions::SESSION_STEM;
use crate::store::file_name;
use crate::workspace::{
    IMPORTED_SUFFIX, REPLACED_SUFFIX, RUN_PREFIX, exercise_of, kept_version_of, run_name,
    starter_files_of,
};

type File = (String, String);

impl Import<'_> {
    pub(super) fn merge_files(&mut self, files: &[File]) {
        let (versions, files): (Vec<&File>, Vec<&File>) =
            files.iter().partition(|(name, _)| kept_version_of(name).is_some());
        // These come first, so that they get the names under which Undo looks for them.
        versions.into_iter().for_each(|(name, text)| self.merge_kept_version(name, text));

        let mut answers: BTreeMap<&str, Vec<&File>> = BTreeMap::new();
        let mut others = Vec::new();
        for file in files {
            match exercise_of(&file.0) {
                Some(id) => answers.entry(id).or_default().push(file),
                None => others.push(file),
            }
        }
        answers.iter().for_each(|(id, files)| self.merge_exercise(id, files));
        for (name, text) in others {
            if name.starts_with(SESSION_STEM) {
                self.merge_session(name, text);
            } else {
                self.merge_file(name, text);
            }
        }
    }

    pub(super) fn merge_kept_version(&mut self, name: &str, text: &str) {
        let (store, original) = (&mut self.host.store, kept_version_of(name).unwrap_or(name));
        if store.text(name).is_none() && store.find_version(original, text).is_none() {
            store.store_file_only(name, text);
        } else {
            store.keep_version(original, IMPORTED_SUFFIX, text);
        }
    }

    /// The workspace's text of a file, if it differs from the imported one.
    fn other_text(&self, name: &str, imported: &str) -> Option<String> {
        self.host.store.user_text(name).filter(|here| *here != imported).map(str::to_owned)
    }

    /// Leaves the text of `side` as the file, and keeps the other one unless that is contained in it. Returns
    /// whether it kept one.
    pub(super) fn settle(&mut self, name: &str, imported: &str, side: Side) -> bool {
        let here = self.other_text(name, imported);
        let side = if here.is_some() { side } else { Side::Imported };
        let mut is_kept = false;
        if let Some(here) = &here {
            is_kept = self.needs_kept_version(name, here, imported, side);
            if is_kept {
                let suffix = side.pick(IMPORTED_SUFFIX, REPLACED_SUFFIX);
                self.host.store.keep_version(name, suffix, side.pick(imported, here));
            }
        }
        if self.host.store.user_text(name) == Some(imported) {
            self.own_lineage.add(name, imported);
        } else if side == Side::Imported {
            self.adopt(name, imported);
            self.inherit(name, name, imported);
        }
        is_kept
    }

    /// The files of an answer are graded together, so one side stays for all of them.
    fn merge_exercise(&mut self, id: &str, files: &[&File]) {
        let starters = starter_files_of(id);
        let is_work = |name: &str, text: &str| {
            ![TASK_FILE, FINGERPRINT_FILE].contains(&file_name(name))
                && !starters.iter().any(|(path, starter)| path == name && starter == text)
        };
        let choice = self.choose_answer(id, files);
        let side = choice.map_or(Side::Here, Choice::side);
        let (mut outcomes, mut is_kept) = (BTreeSet::new(), false);
        for (name, text) in files.iter().copied() {
            let Some(here) = self.other_text(name, text) else {
                if self.host.store.user_text(name).is_none() && is_work(name, text) {
                    outcomes.insert(Outcome::Added);
                }
                self.settle(name, text, side);
                continue;
            };
            // The task's text and the starter files are not the learner's work, so they get no kept version.
            match (is_work(name, &here), is_work(name, text)) {
                (false, false) if side == Side::Imported => self.adopt(name, text),
                (false, false) => {}
                (true, false) if side == Side::Here => {}
                (false, true) if side == Side::Imported || choice.is_none() => {
                    self.adopt(name, text);
                    self.inherit(name, name, text);
                    outcomes.insert(Outcome::Added);
                }
                _ => {
                    let choice = choice.unwrap_or_else(|| self.choose_text(name, &here, text));
                    is_kept |= self.settle(name, text, choice.side());
                    outcomes.insert(Outcome::Chosen(choice));
                }
            }
        }
        if choice.is_some() {
            self.run_sides.insert(run_name(id), side);
        }
        if outcomes.len() > 1 {
            outcomes.remove(&Outcome::Added);
        }
        for outcome in outcomes {
            self.report.add(outcome, self.labels.task(id), is_kept);
        }
    }

    /// `None` if the graded files do not differ.
    fn choose_answer(&self, id: &str, files: &[&File]) -> Option<Choice> {
        let differing = files
            .iter()
            .filter_map(|(name, text)| Some((name, self.other_text(name, text)?, text)));
        let mut differing = Vec::from_iter(differing);
        differing.first()?;
        let exercise: Exercise = localized_exercise(id, Lang::Tr)?.value?;
        differing.retain(|(name, ..)| exercise.watched_files().contains(name));
        differing.first()?;

        let store = &self.host.store;
        let local = store.files_in(&workspace_path(&exercise, ""));
        let all = local.into_iter().chain(files.iter().map(|(name, text)| (name, text)));
        let merged = all.fold(InMemorySources::new(), |merged, (name, text)| {
            merged.with(name.clone(), text.clone())
        });
        if let Some(side) = Side::only(has_work(&exercise, store), has_work(&exercise, &merged)) {
            return Some(Choice::Continues(side));
        }

        let sides =
            differing.iter().map(|(name, here, imported)| self.longer(name, here, imported));
        let sides = BTreeSet::from_iter(sides);
        let longer = if sides.len() == 1 { sides.into_iter().next().flatten() } else { None };
        let record = self.host.app.progress().exercises.get(id);
        let solved_by = record.map_or("", |record| &record.solved_by);
        Some(Choice::new(longer, Side::Here, |side| match side {
            Side::Here => answer_passes(&exercise, store, solved_by),
            Side::Imported => answer_passes(&exercise, &merged, solved_by),
        }))
    }

    pub(super) fn choose_text(&self, name: &str, here: &str, imported: &str) -> Choice {
        self.longer(name, here, imported).map_or(Choice::Differs(Side::Here), Choice::Continues)
    }

    pub(super) fn merge_file(&mut self, name: &str, text: &str) {
        if let Some(side) = self.run_sides.get(name).copied() {
            self.settle(name, text, side);
            return;
        }
        let Some(here) = self.other_text(name, text) else {
            let is_task_output = name.starts_with(RUN_PREFIX) && self.labels.is_run_of_task(name);
            if self.host.store.user_text(name).is_none() && !is_task_output {
                self.report.add(Outcome::Added, self.labels.place(name), false);
            }
            self.settle(name, text, Side::Imported);
            return;
        };
        let choice = self.choose_text(name, &here, text);
        let is_kept = self.settle(name, text, choice.side());
        self.report.add(Outcome::Chosen(choice), self.labels.file(name), is_kept);
    }

    /// Each browser numbers its sessions itself, so they are matched by their lineage. A session keeps all of
    /// its branches, and so has all the work of its earlier texts.
    fn merge_session(&mut self, name: &str, text: &str) {
        let sessions = self.host.store.files_in(SESSION_STEM);
        if sessions.iter().any(|(_, stored)| *stored == text) {
            return;
        }
        let related = sessions.iter().find_map(|(local, here)| {
            let descends =
                (self.own_lineage.has(local, text), self.imported_lineage.has(name, here));
            let side =
                Side::only(descends.0, descends.1).filter(|_| kept_version_of(local).is_none());
            Some((side?, (*local).clone()))
        });
        let (outcome, target) = match related {
            Some((side, local)) => (Outcome::Chosen(Choice::Continues(side)), local),
            None if self.host.store.text(name).is_none() => (Outcome::Added, name.to_owned()),
            None => (Outcome::Added, self.host.store.unused_name(SESSION_STEM, ".ron")),
        };
        if outcome != Outcome::Chosen(Choice::Continues(Side::Here)) {
            self.adopt(&target, text);
            self.inherit(&target, name, text);
            self.host.follow_session(&target);
        }
        self.report.add(outcome, self.labels.file(name), false);
    }
}
