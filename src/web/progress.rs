//! The stored progress: reading it, and merging it with that of other tabs and of imported files.
//!
//! Invariant: a stored file is only ever merged into, or set aside under another name.

use prova_course::LearnerProgress;
use prova_course::embedded_assets::{self, WORKSPACE_DIR};
use prova_course::learner_progress::{VERSION, parse};
use prova_course::lesson_progress::LessonProgress;
use prova_course::progress_recovery::recover;
use prova_dashboard::hosting::{self, LESSONS_FILE, PROGRESS_FILE};
use prova_run::scenario::format_version::NewerFormatVersion;
use prova_texts::Key as _;

use crate::host::Host;
use crate::store::file_name;
use crate::texts::Web;

/// The manifest that the page's editor stores.
const TYPED: &str = "manifest.yaml";

/// Whether a text is a progress in the exercises or the lessons, and the name of its stored file.
pub(crate) fn kind_of(text: &str) -> Option<&'static str> {
    let has = |field: &str| text.lines().any(|line| line.trim_start().starts_with(field));
    let is_ron = text.trim_start().starts_with('(') && has("version:");
    [("exercises:", PROGRESS_FILE), ("chapters:", LESSONS_FILE)]
        .into_iter()
        .find_map(|(field, file)| (is_ron && has(field)).then_some(file))
}

/// The stored name of a file of an exercise, a session or the typed manifest, whatever folder it came in.
fn stored_name(name: &str) -> Option<String> {
    let parts: Vec<&str> = name.rsplit('/').collect();
    match parts.as_slice() {
        [file, ".prova", ..] if file.starts_with("oturum") => Some(format!(".prova/{file}")),
        [file, id, ..] if embedded_assets::exercise_ids().contains(id) && !file.is_empty() => {
            Some(format!("{WORKSPACE_DIR}/{id}/{file}"))
        }
        [TYPED, ..] => Some(TYPED.to_owned()),
        _ => None,
    }
}

impl Host {
    /// A stored file as a value; none if it is of a later format version. A damaged one is set aside,
    /// and `recover` gets its text.
    fn stored<T: Default>(
        &mut self,
        file: &'static str,
        read: fn(&str) -> Option<T>,
        recover: fn(&str) -> T,
    ) -> Option<T> {
        let Some(text) = self.store.text(file).map(str::to_owned) else {
            return Some(T::default());
        };
        if NewerFormatVersion::from_text(&text, VERSION).is_some() {
            if self.refused.insert(file) {
                self.warn(Web::Later.fill(self.lang(), &[("file", file)]));
            }
            return None;
        }
        read(&text).or_else(|| {
            let aside = self.store.set_aside(file, ".bozuk")?;
            self.warn(Web::SetAside.fill(self.lang(), &[("file", file), ("aside", &aside)]));
            Some(recover(&text))
        })
    }

    fn update_progress(&mut self, change: impl FnOnce(&mut LearnerProgress, &LearnerProgress)) {
        let recover = |text: &str| recover(PROGRESS_FILE, text.as_bytes()).progress;
        let read = |text: &str| parse(PROGRESS_FILE, text).value;
        let Some(mut stored) = self.stored(PROGRESS_FILE, read, recover) else { return };
        let before = self.store.text(PROGRESS_FILE).map(|_| stored.clone()).unwrap_or_default();
        change(&mut stored, self.app.progress());
        if stored != before {
            self.store.put(PROGRESS_FILE, &stored.to_text());
        }
        self.app.merge_progress(&stored);
    }

    /// Stores the record of one exercise.
    pub(crate) fn save_record(&mut self, id: &str) {
        self.update_progress(|stored, own| hosting::merge_record(stored, own, id));
    }

    /// Gives the stored progress and the dashboard's what each lacks of the other.
    pub(crate) fn merge_progress(&mut self) {
        self.update_progress(LearnerProgress::merge);
    }

    /// The same for the lessons; the place of this tab counts. Only `is_due` stores the result, or two
    /// tabs would answer each other for ever.
    pub(crate) fn merge_lessons(&mut self, is_due: bool) {
        let stored =
            self.stored(LESSONS_FILE, LessonProgress::parse, |_| LessonProgress::default());
        let Some(mut merged) = stored else { return };
        merged.take(self.app.lessons());
        if is_due {
            self.store.put(LESSONS_FILE, &merged.to_text());
        }
        self.app.set_lessons(merged);
    }

    /// The chapter at which a reload would resume.
    pub(crate) fn stored_chapter(&self) -> Option<String> {
        Some(LessonProgress::parse(self.store.text(LESSONS_FILE)?)?.last)
    }

    /// Takes in a file as another tab has stored it.
    pub(crate) fn stored_elsewhere(&mut self, name: &str, text: Option<String>, conflict: bool) {
        let is_removed = text.is_none();
        self.store.mirror(name, text);
        match name {
            PROGRESS_FILE | LESSONS_FILE if is_removed => {}
            PROGRESS_FILE => self.merge_progress(),
            LESSONS_FILE => self.merge_lessons(conflict),
            _ => {
                if let Some(exercise) = &self.grader.exercise {
                    let Ok(()) = hosting::create_exercise_files(exercise, &mut self.store);
                }
                self.grader.changed(name, &mut self.app, &self.store, false);
            }
        }
    }

    /// Merges files of the installed program, or of an export, into the stored ones.
    pub(crate) fn import(&mut self, files: Vec<(String, String)>) {
        let (lang, mut lines, mut taken, mut is_bad) = (self.lang(), Vec::new(), 0, false);
        for (name, text) in files {
            let is_copy = file_name(&name).contains(".bozuk");
            let outcome = match (kind_of(&text).filter(|_| !is_copy), stored_name(&name)) {
                (Some(kind), _) => self.import_progress(kind, &text),
                (None, Some(stored)) => {
                    lines.extend(self.import_work(&stored, &text));
                    taken += 1;
                    continue;
                }
                (None, None) => Web::NotImported,
            };
            is_bad |= outcome != Web::Merged;
            lines.push(outcome.fill(lang, &[("file", &name)]));
        }
        if taken > 0 {
            lines.push(Web::Taken.fill(lang, &[("count", taken.to_string())]));
        }
        self.message(lines.join("\n"), is_bad);
    }

    fn import_progress(&mut self, kind: &str, text: &str) -> Web {
        if NewerFormatVersion::from_text(text, VERSION).is_some() {
            return Web::Later;
        } else if kind == PROGRESS_FILE {
            let Some(progress) = parse(kind, text).value else { return Web::Unreadable };
            self.app.merge_progress(&progress);
            self.merge_progress();
        } else {
            let Some(mut lessons) = LessonProgress::parse(text) else { return Web::Unreadable };
            // An older copy must not replace a guess that was made here, or how it went.
            let mut own = self.app.lessons().clone();
            lessons.last.retain(|_| own.last.is_empty());
            for (id, local) in &own.chapters {
                lessons.of(id).guesses.retain(|name, _| !local.guesses.contains_key(name));
            }
            own.take(&lessons);
            self.app.set_lessons(own);
            self.merge_lessons(true);
        }
        Web::Merged
    }

    /// Stores a file unless another text has its name; then it goes beside that, which is said.
    fn import_work(&mut self, name: &str, text: &str) -> Option<String> {
        if self.store.work(name).is_none_or(|own| own == text) {
            self.store.put_alone(name, text);
            self.grader.changed(name, &mut self.app, &self.store, false);
            return None;
        }
        let wanted = format!("{name}.gelen");
        let is_known = self.store.text(&wanted) == Some(text);
        let aside = if is_known { wanted } else { self.store.unused(&wanted, "") };
        self.store.put_alone(&aside, text);
        Some(Web::Beside.fill(self.lang(), &[("file", name), ("aside", &aside)]))
    }
}
