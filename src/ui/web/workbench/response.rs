//! Finishes a request, and collects what has changed.

use prova_dashboard::page_model::Role;
use serde_json::{Value, json};

use super::Workbench;

impl Workbench {
    pub(super) fn build_response(&mut self) -> Value {
        self.settle();
        self.request_replays();
        self.advance_fork();
        self.host.refresh_solved_answers();
        let exercise = self.exercise_view();
        self.echo_news(&exercise);
        let is_repaired =
            self.host.app.is_in_incident() && exercise["verdict"]["status"] == "passed";
        if std::mem::replace(&mut self.open.is_repaired, is_repaired) != is_repaired {
            self.open.drawn = None;
        }
        let mut parts = vec![
            ("player", self.player_view()),
            (
                "place",
                json!(self.folder().map(|folder| json!({ "id": self.open.id, "folder": folder }))),
            ),
            ("files", self.files_view()),
            ("exercise", exercise),
            ("exam", json!(self.exam_view())),
            ("progress", self.progress_view()),
        ];
        let app = &self.host.app;
        let state = app.visible_state().map(|cx| {
            (app.run_number(), cx.run.steps(), cx.run.now().as_nanos(), self.open.is_playing)
        });
        if state.is_none() || state != self.open.drawn && !app.is_chasing() {
            self.open.drawn = state;
            if self.shows_picture || state.is_none() {
                parts.push(("picture", json!(self.picture_view())));
            }
            if self.shows_objects || state.is_none() {
                parts.push(("objects", json!(self.objects_view())));
            }
            parts.push(("selection", json!(self.selection_view())));
        }
        self.events.extend(self.host.outputs.drain(..).map(|output| json!(output)));
        let has_idle_work =
            self.host.app.is_replaying() || self.host.next_unchecked_answer().is_some();
        let mut response = json!({
            "writes": self.host.store.take_writes(),
            "events": std::mem::take(&mut self.events),
            "wake": self.wake_millis().or(has_idle_work.then_some(0)).or(self.exam_millis_left()),
            "terminal": self.terminal.update(&self.host.app),
        });
        for (name, part) in parts {
            if self.sent.get(name) != Some(&part) {
                response[name] = part.clone();
                self.sent.insert(name, part);
            }
        }
        response
    }

    /// Also prints the results of `hint` and `check` at an incident's prompt, because on a phone the prompt
    /// hides the task.
    fn echo_news(&mut self, exercise: &Value) {
        let before = self.sent.get("exercise").filter(|before| before["id"] == exercise["id"]);
        let Some(before) = before.filter(|_| self.host.app.is_in_incident()) else { return };
        let mut print = |role, text: &Value| {
            let text = text.as_str().unwrap_or_default().replace('`', "").replace('\n', " ");
            self.host.app.print_at_prompt(role, &text);
        };
        let known = before["hints"].as_array().map_or(0, Vec::len);
        exercise["hints"]
            .as_array()
            .into_iter()
            .flatten()
            .skip(known)
            .for_each(|hint| print(Role::Mark, hint));
        for (status, role) in [("passed", Role::Good), ("failed", Role::Bad)] {
            if before["verdict"]["status"] == "grading" && exercise["verdict"]["status"] == status {
                print(role, &exercise["verdict"]["summary"]);
            }
        }
    }

    /// Executes the pending effects, and stores the student's work.
    fn settle(&mut self) {
        self.host.execute_effects();
        if let Err(error) = self.record_exam() {
            self.host.warn(error.text(self.host.lang()));
        }
        self.recheck_repair();
        if self.host.compare_digests()
            && let Some((Role::Good, text)) = self.host.app.take_notice()
        {
            self.host.show_message(text, false);
        }
        self.host.app.ensure_prompt();
        if !self.host.app.is_chasing() {
            self.host.link_steps_left = None;
            self.adopt_run();
            self.follow_changes();
            self.store_files();
            self.store_work();
        }
    }
}
