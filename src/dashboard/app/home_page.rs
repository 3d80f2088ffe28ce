//! The home page: the list of lessons and scenarios.

use std::sync::{Arc, LazyLock};

use crate::course::State;
use crate::course::chapter;
use crate::course::chapter_front_matter_passages::Head;
use crate::course::embedded_assets;
use crate::course::embedded_assets::Shelf;
use crate::course::scenario_translations::Texts;
use crate::dashboard::page_model::{Block, Column, Page, Role, Row, Table, Target, Text, Tier};
use crate::kernel::SimTime;
use crate::scenario::Overrides;
use crate::scenario::diagnostic::Severity;
use crate::scenario::load;
use crate::scenario::render_diagnostics;
use crate::texts::dashboard::prompts_and_notices::Say;
use crate::texts::{Key as _, Lang};

use super::App;
use super::open_scenario_state::{Focus, Opened};

/// Where a beginner begins: what a cluster is.
const FIRST: &str = "02-kumenin-haritasi";

impl App {
    /// What can be opened.
    pub(super) fn home_page(&self) -> Page {
        let lang = self.look.lang;
        let say = |key: Say| key.text(lang).to_owned();
        let heading = |key: Say| Block::Heading(Text::new(Role::Title, key.text(lang)));
        let column = |head: Say, from: Tier, least: u16, share: u16| Column {
            head: say(head),
            from,
            least,
            share,
            right: false,
        };
        let lessons = Table {
            columns: vec![
                column(Say::HomeLesson, Tier::Small, 24, 1),
                column(Say::HomeScenario, Tier::Normal, 16, 0),
                column(Say::HomeExercises, Tier::Small, 10, 0),
                column(Say::HomeMinutes, Tier::Wide, 6, 0),
            ],
            rows: self.lesson_rows(),
            empty: String::new(),
        };
        let scenarios = Table {
            columns: vec![
                column(Say::HomeName, Tier::Small, 20, 0),
                column(Say::HomeTitle, Tier::Small, 20, 1),
            ],
            rows: scenario_rows(self.look.lang),
            empty: String::new(),
        };
        let intro = self.words().text(Say::HomeIntro);
        Page {
            title: Text::plain(say(Say::HomeTop)),
            blocks: vec![
                Block::Prose(vec![Text::plain(intro)]),
                heading(Say::HomeLessons),
                Block::Table(lessons),
                heading(Say::HomeScenarios),
                Block::Table(scenarios),
                Block::Prose(self.drafts()),
            ],
        }
    }

    /// The chapters of which only the goals are written yet.
    fn drafts(&self) -> Vec<Text> {
        let titles: Vec<String> = heads()
            .iter()
            .filter(|head| head.draft)
            .map(|head| numbered(&head.id, head.name(self.look.lang)))
            .collect();
        if titles.is_empty() {
            return Vec::new();
        }
        let text = Say::HomeDrafts.fill(self.look.lang, &[("chapters", titles.join(" · "))]);
        vec![Text::new(Role::Faint, text)]
    }

    fn lesson_rows(&self) -> Vec<Row> {
        let begun = self.begun();
        let rows = heads().iter().filter(|head| !head.draft).map(|head| {
            let id = head.id.as_str();
            let title = numbered(id, head.name(self.look.lang));
            let done = head.exercises.iter().filter(|id| self.progress.state(id) == State::Done);
            let (done, all) = (done.count(), head.exercises.len());
            let role = if done == all { Role::Good } else { Role::Waiting };
            let exercises = match all {
                0 => Text::default(),
                _ => Text::state(role, format!("{done}/{all}"), self.look.ascii),
            };
            let cells = vec![
                Text::plain(title),
                Text::new(Role::Faint, head.scenarios.first().cloned().unwrap_or_default()),
                exercises,
                Text::plain(head.minutes.to_string()),
            ];
            let target = Target::Named(format!("lesson/{id}"));
            Row { target: Some(target), cells, now: id == begun }
        });
        rows.collect()
    }

    /// The chapter to go on with: that of the first exercise that is still open, for who has solved
    /// any.
    fn begun(&self) -> String {
        let ids = embedded_assets::exercise_ids();
        let done = |id: &&str| matches!(self.progress.state(id), State::Done | State::Skipped);
        let next = ids.iter().find(|id| !done(id)).filter(|_| ids.iter().any(done));
        let chapter = next.and_then(|id| Some(crate::course::exercise(id)?.value?.chapter));
        chapter.unwrap_or_else(|| FIRST.to_owned())
    }

    /// Opens what a line of the list names.
    pub(super) fn open_named(&mut self, target: &Target) {
        let Target::Named(name) = target else { return };
        if let Some(id) = name.strip_prefix("lesson/") {
            let head = chapter(id).and_then(|loaded| loaded.value).map(|chapter| chapter.head);
            let scenario = head.and_then(|head| head.scenarios.first().cloned());
            if let Some(scenario) = scenario {
                self.open_shelf(&scenario, Some(id));
            }
        } else if let Some(scenario) = name.strip_prefix("scenario/") {
            self.open_shelf(scenario, None);
        }
    }

    /// Opens a scenario that travels with the program.
    fn open_shelf(&mut self, scenario: &str, lesson: Option<&str>) {
        let lang = self.look.lang;
        let name = format!("scenarios/{scenario}.ron");
        let loaded = load(&[&name], &Overrides::default(), &Shelf);
        let text = embedded_assets::text(&name).map(str::to_owned);
        match loaded.value {
            Some(mut plan) => {
                Texts::of(lang).put_into(&mut plan);
                let lesson = lesson.map(str::to_owned);
                let opened = Opened { name, text, plan: Arc::new(plan), lesson };
                if let Err(why) = self.open(opened) {
                    self.tell(Role::Bad, why);
                }
            }
            None => {
                let errors =
                    loaded.diagnostics.iter().filter(|one| one.severity == Severity::Error);
                let all: Vec<_> = errors.cloned().collect();
                self.tell(Role::Bad, render_diagnostics::all_to_text(&all, &loaded.files, lang));
            }
        }
    }

    /// Opens the scenario of a passage that speaks of another one, at its moment.
    pub(super) fn open_passage(&mut self, name: &str) {
        let Some((scenario, bookmark)) =
            name.strip_prefix("passage/").and_then(|rest| rest.split_once('/'))
        else {
            return;
        };
        let lesson = self.stage.as_ref().and_then(|stage| stage.lesson.as_ref());
        let lesson = lesson.map(|lesson| lesson.head.id.clone());
        if self.warned() {
            return;
        }
        self.open_shelf(scenario, lesson.as_deref());
        if let Some(stage) = &mut self.stage {
            stage.focus = Focus::Lesson;
            // A bookmark that waits for something to be true is known once it was played.
            let marks = stage.marks();
            let known = marks.iter().find(|mark| mark.is_called(bookmark)).map(|mark| mark.at);
            match known {
                Some(at) => stage.go(at),
                None => {
                    stage.timeline_mut().explore_all();
                    let marks = stage.marks();
                    let at = marks.iter().find(|mark| mark.is_called(bookmark));
                    let at = at.map_or(SimTime::ZERO, |mark| mark.at);
                    stage.go(at);
                }
            }
        }
    }
}

/// What each chapter says of itself. Reading all of them takes longer than a frame, so it is done once.
fn heads() -> &'static [Head] {
    static HEADS: LazyLock<Vec<Head>> = LazyLock::new(|| {
        let paths = embedded_assets::chapters();
        let ids = paths.iter().filter_map(|path| path.rsplit('/').next()?.strip_suffix(".md"));
        ids.filter_map(|id| Some(chapter(id)?.value?.head)).collect()
    });
    &HEADS
}

/// `14  Arıza Günü`.
fn numbered(id: &str, title: &str) -> String {
    let number = id.split('-').next().unwrap_or_default().trim_start_matches('0');
    format!("{number:>2}  {title}")
}

fn scenario_rows(lang: Lang) -> Vec<Row> {
    let texts = Texts::of(lang);
    let rows = embedded_assets::scenarios().into_iter().map(|(name, title)| Row {
        target: Some(Target::Named(format!("scenario/{name}"))),
        cells: vec![Text::plain(name), Text::plain(texts.said(&title).unwrap_or(&title))],
        now: false,
    });
    rows.collect()
}
