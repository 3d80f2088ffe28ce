//! Stores the files that are dropped on the dashboard or written at its prompt.

use std::collections::BTreeMap;
use std::sync::Arc;

use prova_course::embedded_assets::WORKSPACE_DIR;
use prova_scenario::load::{classify_manifest_name, load_manifests};
use prova_scenario::source::Sources as _;
use prova_ui_texts::Key as _;

use crate::host::BrowserHost;
use crate::sessions::STORED_BYTES_MAX;
use crate::texts::WebMessage;
use crate::workspace::{DASHBOARD_FOLDER, REPLACED_SUFFIX};

/// The files that the prompt has written by name, with `None` for a deleted one.
pub(crate) type PromptFiles = BTreeMap<String, Option<Arc<Vec<u8>>>>;

impl BrowserHost {
    /// Makes a file available to the dashboard, and stores it without the secrets of a cluster dump.
    pub(crate) fn add_dropped_file(&mut self, name: &str, bytes: Vec<u8>) {
        self.store.dropped.insert(name.to_owned(), bytes.clone());
        match self.storable_text(name, &bytes) {
            // The editor's own manifest is stored already.
            Some(text) if self.store.text(name) == Some(&text) => {}
            // It may be a dump, whose secrets can be removed only once it has been read.
            Some(_) if self.is_invalid_manifest(name) => {}
            Some(text) => {
                self.store.replace_and_keep(&format!("{DASHBOARD_FOLDER}{name}"), &text);
                self.update_prompt_copy(name);
            }
            None => self.warn_of_unstored_file(name),
        }
        // Until the next reload, kubectl sends the file as it came.
        self.store.dropped.insert(name.to_owned(), bytes);
    }

    fn is_invalid_manifest(&self, name: &str) -> bool {
        classify_manifest_name(name) == Some(true)
            && load_manifests(&[name], &self.all_sources()).value.is_none()
    }

    fn storable_text(&self, name: &str, bytes: &[u8]) -> Option<String> {
        if bytes.len() > STORED_BYTES_MAX {
            return None;
        }
        let sources = self.all_sources();
        match classify_manifest_name(name) {
            None => return String::from_utf8(bytes.to_vec()).ok(),
            // Loading replaces the text of a dump with the redacted one.
            Some(true) => drop(load_manifests(&[name], &sources)),
            Some(false) => {}
        }
        sources.read(name).ok()
    }

    fn warn_of_unstored_file(&mut self, name: &str) {
        let args = [("file", name.to_owned()), ("size", (STORED_BYTES_MAX >> 20).to_string())];
        self.show_message(WebMessage::FileNotStored.fill(self.lang(), &args), false);
    }

    /// Gives the shell the stored text of a file that it has written itself, and so no longer reads.
    pub(crate) fn update_prompt_copy(&mut self, name: &str) {
        if let Some(text) = self.store.text(&format!("{DASHBOARD_FOLDER}{name}"))
            && self.prompt_files.contains_key(name)
            && let Some(shell) = self.app.started_shell_mut()
        {
            shell.add_file(name, text);
        }
    }

    pub(crate) fn store_prompt_files(&mut self) {
        let files = self.app.shell().map(|shell| shell.file_changes()).unwrap_or_default();
        let before = std::mem::replace(&mut self.prompt_files, files.clone());
        for (name, bytes) in files {
            // An exercise stores its own files.
            if before.get(&name) == Some(&bytes) || name.starts_with(WORKSPACE_DIR) {
                continue;
            }
            let path = format!("{DASHBOARD_FOLDER}{name}");
            let Some(bytes) = bytes else {
                self.store.remove(&path);
                continue;
            };
            let text = str::from_utf8(&bytes).ok().filter(|text| text.len() <= STORED_BYTES_MAX);
            let Some(text) = text else {
                self.warn_of_unstored_file(&name);
                continue;
            };
            // A lesson provides its own files, which hide the stored ones of the same name.
            if self.app.current_chapter_id().is_some()
                && !before.contains_key(&name)
                && let Some(hidden) = self.store.text(&path).filter(|old| *old != text)
            {
                let hidden = hidden.to_owned();
                self.store.keep_version(&path, REPLACED_SUFFIX, &hidden);
            }
            self.store.store_file_only(&path, text);
        }
    }
}
