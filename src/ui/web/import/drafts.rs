//! Merges unchecked text: the editor's drafts, and the answers in forms.
//!
//! Invariant: unchecked text stays in view only over the answer over which it was typed, or over one without work.

use std::collections::BTreeMap;

use prova_course::embedded_assets::WORKSPACE_DIR;
use prova_course::exercise_schema::localized_exercise;
use prova_ui_texts::Lang;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use super::choice::{Side, contains};
use super::report::Outcome;
use super::{Import, Texts};
use crate::grader::has_work;
use crate::workspace::{
    DRAFTS, FORM_ANSWERS, IMPORTED_SUFFIX, REPLACED_SUFFIX, exercise_of, form_answer_of,
    kept_version_of, starter_files_of,
};

/// What was typed in the editor, and the text of the file at that time.
#[derive(Deserialize, Serialize)]
pub(crate) struct Draft {
    pub(crate) base: Option<String>,
    pub(crate) text: String,
}

impl Draft {
    pub(crate) fn parse(text: &str) -> Option<Draft> {
        serde_json::from_str(text).ok()
    }
}

pub(super) fn is_readable(name: &str, text: &str) -> bool {
    if name.starts_with(DRAFTS) {
        return Draft::parse(text).is_some();
    }
    serde_json::from_str::<Value>(text).is_ok_and(|answer| answer["value"].is_string())
}

/// The file that a draft or an answer in an exercise's form would change.
fn checked_file_of(name: &str) -> Option<String> {
    let of_form = || Some(format!("{WORKSPACE_DIR}/{}/answer.ron", form_answer_of(name)?));
    name.strip_prefix(DRAFTS).map(str::to_owned).or_else(of_form)
}

impl Import<'_> {
    /// For each unchecked text of the workspace, the text of its file before the import.
    pub(super) fn edited_files(&self) -> BTreeMap<String, Option<String>> {
        let store = &self.host.store;
        let names = [DRAFTS, FORM_ANSWERS].into_iter().flat_map(|folder| store.files_in(folder));
        let names = names.filter(|(name, _)| kept_version_of(name).is_none());
        let before =
            |name: &String| Some(store.user_text(&checked_file_of(name)?).map(str::to_owned));
        names.filter_map(|(name, _)| Some((name.clone(), before(name)?))).collect()
    }

    /// The text of a file, unless it is a starter file in either language.
    fn work_in(&self, path: &str) -> Option<String> {
        let text = self.host.store.user_text(path)?;
        let starters = exercise_of(path).map(starter_files_of).unwrap_or_default();
        let is_starter = starters.iter().any(|(name, starter)| name == path && starter == text);
        (!is_starter).then(|| text.to_owned())
    }

    fn has_answer(&self, id: &str) -> bool {
        let exercise = localized_exercise(id, Lang::Tr).and_then(|loaded| loaded.value);
        exercise.is_some_and(|exercise| has_work(&exercise, &self.host.store))
    }

    fn store_draft(&mut self, path: &str, text: String) {
        let draft = Draft { base: self.host.store.user_text(path).map(str::to_owned), text };
        self.host.store.store_file_only(&format!("{DRAFTS}{path}"), &json!(draft).to_string());
    }

    /// Sets aside the unchecked text whose file the import has replaced.
    pub(super) fn displace_drafts(&mut self, edited: BTreeMap<String, Option<String>>) {
        for (name, before) in edited {
            let path = checked_file_of(&name).unwrap_or_default();
            let Some(stored) = self.host.store.text(&name).map(str::to_owned) else { continue };
            if self.host.store.user_text(&path) == before.as_deref() {
                continue;
            }
            if let Some(id) = form_answer_of(&name) {
                if self.has_answer(id) {
                    self.host.store.keep_version(&name, REPLACED_SUFFIX, &stored);
                    self.host.store.remove(&name);
                    self.report.add(Outcome::DraftSetAside, self.labels.task(id), true);
                }
                continue;
            }
            let Some(draft) = Draft::parse(&stored) else { continue };
            match self.work_in(&path) {
                None => self.store_draft(&path, draft.text),
                Some(work) if draft.base.as_ref() == Some(&work) => {}
                Some(work) => {
                    self.host.store.remove(&name);
                    if !contains(&path, &work, &draft.text) {
                        self.host.store.keep_version(&path, REPLACED_SUFFIX, &draft.text);
                        self.report.add(Outcome::DraftSetAside, self.labels.file(&path), true);
                    }
                }
            }
        }
    }

    /// `imported` has the import's checked files.
    pub(super) fn merge_unchecked(&mut self, name: &str, text: &str, imported: &Texts) {
        if kept_version_of(name).is_some() {
            return self.merge_kept_version(name, text);
        }
        if let Some((path, draft)) = name.strip_prefix(DRAFTS).zip(Draft::parse(text)) {
            return self.merge_draft(path, draft);
        }
        if let Some((id, path)) = form_answer_of(name).zip(checked_file_of(name))
            && self.host.store.text(name) != Some(text)
            && self.host.store.user_text(&path) != imported.get(&path).map(String::as_str)
            && self.has_answer(id)
        {
            self.host.store.keep_version(name, IMPORTED_SUFFIX, text);
            return self.report.add(Outcome::ImportedDraftKept, self.labels.task(id), true);
        }
        self.merge_file(name, text);
    }

    fn merge_draft(&mut self, path: &str, draft: Draft) {
        let typed = self.host.store.text(&format!("{DRAFTS}{path}")).and_then(Draft::parse);
        let (typed, work) = (typed.map(|typed| typed.text), self.work_in(path));
        if typed.as_ref() == Some(&draft.text) || self.host.store.text(path) == Some(&draft.text) {
            return;
        }
        let label = self.labels.file(path);
        if work.is_some() && work != draft.base {
            let is_contained =
                typed.iter().chain(&work).any(|text| contains(path, text, &draft.text));
            if !is_contained {
                self.host.store.keep_version(path, IMPORTED_SUFFIX, &draft.text);
                self.report.add(Outcome::ImportedDraftKept, label, true);
            }
            return;
        }
        let mut side = Side::Imported;
        if let Some(typed) = &typed {
            let choice = self.choose_text(path, typed, &draft.text);
            side = choice.side();
            let is_kept = self.needs_kept_version(path, typed, &draft.text, side);
            if is_kept {
                let suffix = side.pick(IMPORTED_SUFFIX, REPLACED_SUFFIX);
                self.host.store.keep_version(path, suffix, side.pick(&draft.text, typed));
            }
            self.report.add(Outcome::Chosen(choice), label, is_kept);
        } else {
            self.report.add(Outcome::DraftAdded, label, false);
        }
        if side == Side::Imported {
            self.own_lineage.add(path, &draft.text);
            self.store_draft(path, draft.text);
        }
    }
}
