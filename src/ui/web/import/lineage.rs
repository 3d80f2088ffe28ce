//! Records the texts that each file had when it was exported or imported.
//!
//! An edit may change any line, so two texts alone cannot tell which came from the other. A version continues
//! another if it descends from it.

use std::collections::BTreeMap;

use prova_course::exercise_revision::{FINGERPRINT_FILE, TASK_FILE};
use prova_course::learner_progress::fingerprint;
use serde_json::json;

use super::Import;
use super::choice::{Side, contains, is_record, longer_text};
use super::drafts::Draft;
use crate::host::BrowserHost;
use crate::own_files::TYPED_MANIFEST;
use crate::sessions::SESSION_STEM;
use crate::store::{BrowserStore, file_name};
use crate::workspace::{
    DRAFTS, FILES_FOLDER, FORM_ANSWERS, RUN_PREFIX, exercise_of, kept_version_of,
};

pub(super) const LINEAGE_FILE: &str = ".prova/lineage.json";
/// How many earlier texts of one file are remembered.
const TEXTS_MAX: usize = 16;

/// The fingerprints of each file's earlier texts, oldest first. A draft counts as a text of its file.
#[derive(Debug, Default)]
pub(super) struct Lineage(BTreeMap<String, Vec<String>>);

fn has_lineage(name: &str) -> bool {
    let is_answer =
        exercise_of(name).is_some() && ![TASK_FILE, FINGERPRINT_FILE].contains(&file_name(name));
    let prefixes = [FILES_FOLDER, FORM_ANSWERS, RUN_PREFIX, SESSION_STEM, TYPED_MANIFEST];
    kept_version_of(name).is_none()
        && (is_answer || prefixes.iter().any(|prefix| name.starts_with(prefix)))
}

impl Lineage {
    /// A damaged record counts as empty, which at worst keeps both versions of a file.
    pub(super) fn parse(text: &str) -> Lineage {
        Lineage(serde_json::from_str(text).unwrap_or_default())
    }

    pub(super) fn of_store(store: &BrowserStore) -> Lineage {
        Lineage::parse(store.text(LINEAGE_FILE).unwrap_or_default())
    }

    pub(super) fn store(&self, store: &mut BrowserStore) {
        if !self.0.is_empty() {
            store.store_file_only(LINEAGE_FILE, &json!(self.0).to_string());
        }
    }

    pub(super) fn add_all(&mut self, other: Lineage) {
        self.0.extend(other.0);
    }

    pub(super) fn has(&self, name: &str, text: &str) -> bool {
        self.0.get(name).is_some_and(|texts| texts.contains(&fingerprint(text)))
    }

    pub(super) fn add(&mut self, name: &str, text: &str) {
        if has_lineage(name) && !self.has(name, text) {
            let texts = self.0.entry(name.to_owned()).or_default();
            texts.push(fingerprint(text));
            texts.drain(..texts.len().saturating_sub(TEXTS_MAX));
        }
    }
}

impl Import<'_> {
    /// The version of the file `name` that continues the other.
    pub(super) fn longer(&self, name: &str, here: &str, imported: &str) -> Option<Side> {
        let descends =
            (self.own_lineage.has(name, imported), self.imported_lineage.has(name, here));
        Side::only(descends.0, descends.1).or_else(|| longer_text(name, here, imported))
    }

    /// Whether the text that gives way to that of `side` needs a kept version. The user may have made her text by
    /// deleting lines from the imported one, so it needs one unless the import descends from it.
    pub(super) fn needs_kept_version(
        &self,
        name: &str,
        here: &str,
        imported: &str,
        side: Side,
    ) -> bool {
        if side == Side::Here {
            return !contains(name, here, imported);
        }
        let is_earlier = is_record(name) || self.imported_lineage.has(name, here);
        !(is_earlier && contains(name, imported, here))
    }

    /// Records that the file `name` now descends from the text of the imported file `source`.
    pub(super) fn inherit(&mut self, name: &str, source: &str, text: &str) {
        self.own_lineage.0.remove(name);
        if let Some(earlier) = self.imported_lineage.0.get(source) {
            self.own_lineage.0.insert(name.to_owned(), earlier.clone());
        }
        self.own_lineage.add(name, text);
    }
}

impl BrowserHost {
    /// Records the texts that an export has taken along.
    pub(crate) fn record_export(&mut self) {
        self.store.load_unchecked();
        let mut lineage = Lineage::of_store(&self.store);
        for (name, _) in self.store.files_in("") {
            let Some(text) = self.store.user_text(name) else { continue };
            match name.strip_prefix(DRAFTS).zip(Draft::parse(text)) {
                Some((path, draft)) => lineage.add(path, &draft.text),
                None => lineage.add(name, text),
            }
        }
        lineage.store(&mut self.store);
    }
}
