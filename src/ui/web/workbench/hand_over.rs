//! Takes the open run, with the student's files, to the full dashboard.

use prova_ui_texts::Key as _;
use serde_json::json;

use super::{Source, Workbench};
use crate::texts::WebMessage;
use crate::workspace::{DASHBOARD_FOLDER, stored_path, user_file_name};

impl Workbench {
    /// Answers with the dashboard's address. A run that no link can hold becomes a stored session.
    pub(super) fn hand_over(&mut self) {
        self.open.is_playing = false;
        let link = self.host.moment_fragment().ok().or_else(|| self.host.course_fragment());
        let fragment = link.or_else(|| {
            self.host.begin_session();
            self.host.autosave_session();
            Some(format!("session={}", self.host.session_id()?))
        });
        let replaced = if fragment.is_some() { self.copy_files_to_dashboard() } else { Vec::new() };

        let lang = self.host.lang();
        let note = if fragment.is_none() {
            Some(WebMessage::TooLargeForDashboard.text(lang).to_owned())
        } else if replaced.is_empty() {
            None
        } else {
            Some(WebMessage::DashboardFilesKept.fill(lang, &[("names", replaced.join(", "))]))
        };
        self.events.push(json!({ "do": "hand_over", "fragment": fragment, "note": note }));
    }

    /// Returns the names of the dashboard's files that had another text, which is kept.
    fn copy_files_to_dashboard(&mut self) -> Vec<String> {
        // The dashboard opens an exercise with its files.
        let folder = self.folder().filter(|_| !matches!(self.open.source, Source::Exercise));
        let Some(folder) = folder else { return Vec::new() };
        let store = &mut self.host.store;
        let files = store.files_in(&folder).into_iter().filter_map(|(path, text)| {
            Some((user_file_name(&folder, path)?.to_owned(), text.clone()))
        });
        let mut replaced = Vec::new();
        for (name, text) in Vec::from_iter(files) {
            let path = stored_path(DASHBOARD_FOLDER, &name);
            if store.text(&path).is_some_and(|old| old != text) {
                replaced.push(name);
            }
            store.replace_and_keep(&path, &text);
        }
        replaced
    }
}
