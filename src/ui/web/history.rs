//! Stores the prompt's history, which all pages and tabs share.

use serde_json::json;

use crate::host::BrowserHost;

pub(crate) const HISTORY_FILE: &str = ".prova/history.json";

fn parse(text: &str) -> Vec<String> {
    serde_json::from_str(text).unwrap_or_default()
}

impl BrowserHost {
    /// Gives the prompt the stored history. Without one, it keeps the commands of a restored transcript.
    pub(crate) fn load_history(&mut self) {
        if let Some(text) = self.store.text(HISTORY_FILE) {
            self.app.restore_prompt_history(parse(text));
        }
        self.app.take_new_history();
    }

    pub(crate) fn store_new_history(&mut self) {
        if !self.app.take_new_history().is_empty() {
            self.store_history();
        }
    }

    /// Merges an imported history. Its commands that the prompt lacks become the oldest entries.
    pub(crate) fn merge_history(&mut self, text: &str) {
        let (mut merged, entered) = (parse(text), self.app.prompt_history());
        merged.retain(|entry| !entered.contains(entry));
        merged.extend_from_slice(entered);
        self.app.restore_prompt_history(merged);
        self.store_history();
    }

    fn store_history(&mut self) {
        self.store.store_file_only(HISTORY_FILE, &json!(self.app.prompt_history()).to_string());
    }
}
