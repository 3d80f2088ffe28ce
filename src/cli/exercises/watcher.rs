//! Sets up and watches the learner's file while an exercise is open, and grades it in the
//! background.
//!
//! A save is judged on a thread of its own, then the further seeds are played there, one news each;
//! a newer save makes the older work stop at its next seed. The screen never waits for any of it.

#![expect(
    clippy::disallowed_methods,
    clippy::disallowed_types,
    reason = "a face may work for a person on threads of its own and ask when a file was saved; a run itself knows neither"
)]

use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::mpsc::{Receiver, Sender, channel};
use std::thread::JoinHandle;
use std::time::SystemTime;

use rayon::prelude::*;

use crate::course::Exercise;
use crate::course::exercise_attempt::MORE_SEEDS;
use crate::course::exercise_schema::spoken;
use crate::dashboard::app::{App, News};
use crate::dashboard::hosting;
use crate::dashboard::page_model::Role;

use crate::texts::Key as _;
use crate::texts::Lang;
use crate::texts::dashboard::exercise_panel::Task;

use crate::cli::exercises::learner_workspace;
use crate::cli::input_sources::Shelf;

/// The exercise whose file is watched, if one is.
#[derive(Debug)]
pub(in crate::cli) struct Watch {
    open: Option<Open>,
    sender: Sender<(u64, News)>,
    news: Receiver<(u64, News)>,
    /// The number of the newest work; older work is not wanted any more.
    newest: Arc<AtomicU64>,
    hands: Vec<JoinHandle<()>>,
}

#[derive(Debug)]
struct Open {
    exercise: Arc<Exercise>,
    file: String,
    modified: Option<Mark>,
    lang: Lang,
    /// How often it was not there when it was looked for.
    missed: u32,
    /// It was saved, and no verdict on it was handed on yet.
    uncounted: bool,
}

/// So many looks without a file mean that it is gone, not that an editor replaces it.
const GONE: u32 = 4;

/// What tells two saves apart.
pub(in crate::cli) type Mark = (SystemTime, u64);

/// One file to judge.
struct Job {
    number: u64,
    exercise: Arc<Exercise>,
    lang: Lang,
    saved: bool,
}

impl Watch {
    /// Nothing is watched yet.
    pub(in crate::cli) fn new() -> Watch {
        let (sender, news) = channel();
        Watch { open: None, sender, news, newest: Arc::default(), hands: Vec::new() }
    }

    /// Whether there is a file to look at from time to time.
    pub(in crate::cli) fn is_on(&self) -> bool {
        self.open.is_some()
    }

    /// Whether something is being judged or played.
    pub(in crate::cli) fn is_busy(&self) -> bool {
        !self.hands.is_empty()
    }

    /// Lays out an exercise's files and judges what lies there.
    pub(in crate::cli) fn sit(&mut self, id: &str, app: &mut App) {
        self.open = None;
        let lang = app.look().lang;
        let Some(exercise) = spoken(id, lang).and_then(|loaded| loaded.value) else { return };
        if let Err(trouble) = learner_workspace::lay_out(&exercise) {
            app.news(News::Wrong(trouble.text(lang)));
            return;
        }
        let file = exercise.desk_file();
        let modified = modified(&exercise);
        if let Some(notice) = exercise.form_notice(&Shelf::new(lang)) {
            app.tell(Role::Warning, notice);
        }
        self.open = Some(Open {
            exercise: Arc::new(exercise),
            file,
            modified,
            lang,
            missed: 0,
            uncounted: false,
        });
        self.judge(app);
    }

    /// The start again; what the learner had is kept.
    pub(in crate::cli) fn again(&mut self, app: &mut App) {
        let Some(open) = &mut self.open else { return };
        let lang = app.look().lang;
        match learner_workspace::reset(&open.exercise) {
            Ok(old) => {
                open.modified = modified(&open.exercise);
                let old = old.unwrap_or_else(|| "-".to_owned());
                let args = [("file", open.file.clone()), ("old", old)];
                open.uncounted = false;
                self.judge(app);
                app.tell(Role::Mark, Task::WasReset.fill(lang, &args));
            }
            Err(trouble) => app.tell(Role::Bad, trouble.text(lang)),
        }
    }

    /// The dashboard has written the learner's file itself, and wants no verdict on it.
    pub(in crate::cli) fn pass_over(&mut self) {
        self.open.iter_mut().for_each(|open| open.modified = modified(&open.exercise));
    }

    /// The name of a file for `-f`, which may lie in the folder of the open exercise.
    pub(in crate::cli) fn located(&self, name: &str) -> String {
        let own =
            self.open.as_ref().map(|open| super::incident_shell::located(&open.exercise, name));
        own.unwrap_or_else(|| name.to_owned())
    }

    /// Looks whether the file was saved, and hands on the news; true when the screen is another.
    pub(in crate::cli) fn look(&mut self, app: &mut App) -> bool {
        let mut dirty = false;
        if let Some(open) = &mut self.open {
            let now = modified(&open.exercise);
            // While an editor replaces the file there is none for a moment.
            let saved = now.is_some() && now != open.modified;
            open.missed = if now.is_none() { open.missed + 1 } else { 0 };
            if open.missed == GONE {
                open.modified = None;
                let gone = app.words().fill(Task::Gone, &[("file", open.file.as_str())]);
                // What is still being judged is of a file that is no more.
                self.newest.fetch_add(1, Ordering::SeqCst);
                app.news(News::Wrong(gone));
                dirty = true;
            }
            let turned = app.look().lang != open.lang;
            if saved {
                open.modified = now;
                open.uncounted = true;
            }
            open.lang = app.look().lang;
            if saved || turned {
                self.judge(app);
                dirty = true;
            }
        }
        let newest = self.newest.load(Ordering::SeqCst);
        while let Ok((number, news)) = self.news.try_recv() {
            let Some(open) = self.open.as_mut().filter(|_| number == newest) else { continue };
            if matches!(news, News::Judged { .. } | News::Wrong(_)) {
                open.uncounted = false;
            }
            app.news(news);
            dirty = true;
        }
        self.hands.retain(|hand| !hand.is_finished());
        dirty
    }

    /// Waits until everything is judged: for those who read lines instead of a screen.
    pub(in crate::cli) fn settle(&mut self, app: &mut App) {
        while self.is_busy() {
            std::thread::sleep(std::time::Duration::from_millis(5));
            self.look(app);
        }
        self.look(app);
    }

    fn judge(&mut self, app: &mut App) {
        let Some(open) = &self.open else { return };
        let number = self.newest.fetch_add(1, Ordering::SeqCst) + 1;
        let job =
            Job { number, exercise: open.exercise.clone(), lang: open.lang, saved: open.uncounted };
        app.set_revision(crate::cli::exercises::started_revision::of_folder(&open.exercise));
        app.news(News::Judging);
        let (sender, newest) = (self.sender.clone(), self.newest.clone());
        self.hands.push(std::thread::spawn(move || job.work(&sender, &newest)));
    }
}

impl Job {
    fn work(&self, sender: &Sender<(u64, News)>, newest: &AtomicU64) {
        let (exercise, lang) = (&self.exercise, self.lang);
        // Whoever listened may have left; then nobody misses the news.
        let send = |news: News| drop(sender.send((self.number, news)));
        let (news, more) = hosting::grade(exercise, &Shelf::new(lang), lang, self.saved);
        send(news);
        let Some(own) = more else { return };
        let wanted = || newest.load(Ordering::SeqCst) == self.number;
        let seeds: Vec<u64> = MORE_SEEDS.collect();
        let seeds = seeds.into_par_iter().filter(|_| wanted());
        seeds.for_each(|seed| send(hosting::grade_seed(exercise, &own, seed, lang)));
    }
}

/// The last save of the learner's files; none while one of them is not there.
pub(in crate::cli) fn modified(exercise: &Exercise) -> Option<Mark> {
    let mark = |file: &String| {
        let about = std::fs::metadata(file).ok()?;
        Some((about.modified().ok()?, about.len()))
    };
    exercise.desk_files().iter().try_for_each(|file| mark(file).map(drop))?;
    let marks = exercise.watched_files().into_iter().filter_map(|file| mark(&file));
    marks.reduce(|all, one| (all.0.max(one.0), all.1 + one.1))
}
