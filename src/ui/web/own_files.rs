//! Stores the files that are dropped on the dashboard or written at its prompt.

use std::collections::BTreeMap;
use std::sync::Arc;

use prova_course::embedded_assets::WORKSPACE_DIR;
use prova_scenario::load::{classify_manifest_name, load_manifests};
use prova_scenario::text_encoding::decode;
use prova_scenario::yaml::text_prescan::looks_like_manifest;
use prova_ui_texts::Key as _;

use crate::host::BrowserHost;
use crate::protocol::{PageCommand, UploadPurpose};
use crate::sessions::STORED_BYTES_MAX;
use crate::texts::WebMessage;
use crate::workspace::{DASHBOARD_FOLDER, REPLACED_SUFFIX, stored_path};

/// The manifest that is typed in the page's editor. It is stored outside the folder of the prompt's files.
pub(crate) const TYPED_MANIFEST: &str = "manifest.yaml";

/// The files that the prompt has written by name, with `None` for a deleted one.
pub(crate) type PromptFiles = BTreeMap<String, Option<Arc<Vec<u8>>>>;

impl BrowserHost {
    /// Makes a file available to the dashboard, and stores it without the secrets of a cluster dump.
    pub(crate) fn add_dropped_file(&mut self, name: &str, bytes: Vec<u8>) {
        self.typed_alias.take_if(|alias| alias == name);
        self.store.dropped.insert(name.to_owned(), bytes.clone());
        match self.storable_text(name, &bytes) {
            Ok(text) => {
                self.store.replace_and_keep(&stored_path(DASHBOARD_FOLDER, name), &text);
                self.update_prompt_copy(name);
            }
            Err(reason) => self.warn_of_unstored_file(name, reason),
        }
        // Until the next reload, kubectl sends the file as it came.
        self.store.dropped.insert(name.to_owned(), bytes);
    }

    /// Runs or applies the editor's manifest. If a dropped or written file has its name, it gets another one.
    pub(crate) fn use_typed_manifest(&mut self, text: String, purpose: UploadPurpose) {
        if let Some(alias) =
            self.typed_alias.take().filter(|alias| !self.prompt_files.contains_key(alias))
        {
            self.store.dropped.remove(&alias);
        }
        let numbered = (2_u64..).map(|number| format!("manifest-{number}.yaml"));
        let mut names = std::iter::once(TYPED_MANIFEST.to_owned()).chain(numbered);
        let is_free = |name: &String| {
            !self.store.dropped.contains_key(name) && !self.prompt_files.contains_key(name)
        };
        let name = names.find(is_free).unwrap_or_default();
        self.store.store_file_only(TYPED_MANIFEST, &text);
        if name != TYPED_MANIFEST {
            self.store.dropped.insert(name.clone(), text.into_bytes());
            self.typed_alias = Some(name.clone());
        }
        self.use_files(&[name], purpose);
        // The editor has the text already.
        self.outputs.retain(|output| !matches!(output, PageCommand::Repair { .. }));
    }

    /// The text to store for a dropped file, or the reason why it is not stored.
    fn storable_text(&self, name: &str, bytes: &[u8]) -> Result<String, WebMessage> {
        if bytes.len() > STORED_BYTES_MAX {
            return Err(WebMessage::FileNotStored);
        }
        let (text, is_manifest) = (decode(bytes.to_vec()).text, classify_manifest_name(name));
        // As in kubectl, a manifest may have any name, such as `dump.txt`.
        if is_manifest.is_none() && !looks_like_manifest(&text) {
            return String::from_utf8(bytes.to_vec()).or(Err(WebMessage::FileNotStored));
        }
        if is_manifest == Some(false) || text.trim().is_empty() {
            return Ok(text);
        }
        // The loader redacts a dump. If it cannot find the secrets, it keeps only white space.
        let loaded = load_manifests(&[name], &self.all_sources());
        let file = loaded.files.iter().find(|file| file.name == name);
        let file = file.filter(|file| !file.text.trim().is_empty());
        Ok(file.ok_or(WebMessage::DumpNotStored)?.text.clone())
    }

    pub(crate) fn warn_of_unstored_file(&mut self, name: &str, reason: WebMessage) {
        let args = [("file", name.to_owned()), ("size", (STORED_BYTES_MAX >> 20).to_string())];
        self.outputs.push(PageCommand::FileNotStored { text: reason.fill(self.lang(), &args) });
    }

    /// Updates the shell's copy of a file from the store. The shell keeps its own copy of each file
    /// that it has written, which would hide the new text.
    pub(crate) fn update_prompt_copy(&mut self, name: &str) {
        if let Some(text) = self.store.text(&stored_path(DASHBOARD_FOLDER, name))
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
            let path = stored_path(DASHBOARD_FOLDER, &name);
            let Some(bytes) = bytes else {
                self.store.remove(&path);
                continue;
            };
            // No size limit applies, because no other copy exists. If the browser's storage refuses
            // the file, an export still includes it.
            let Ok(text) = str::from_utf8(&bytes) else {
                self.warn_of_unstored_file(&name, WebMessage::FileNotStored);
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
