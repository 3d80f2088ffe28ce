//! Shows a chapter beside the run: opens on its text, asks a question before an event occurs, and
//! hides the answer until then.

use std::sync::Arc;

use crate::course::chapter::ScenarioBookmark;
use crate::course::embedded_assets;
use crate::dashboard::effective_keymap::Words;
use crate::dashboard::lesson_panel::{Reading, notes_page};
use crate::dashboard::page_model::{Block, Page, Role, Text, Tier};
use crate::dashboard::picture::{Cluster, Headline, Picture};
use crate::dashboard::screen_model::{Focus, Panel, tier};
use crate::kernel::{SimTime, Span};
use crate::lab::{Mark, MarkKind};
use crate::scenario::scalar_types::Duration;
use crate::texts::Key as _;
use crate::texts::dashboard::general::Say;

use super::App;
use super::open_scenario_state::{Stage, lesson_for, short_name};
use super::prompt_overlay::Ask;
use super::ui_state::UiState;

/// A lesson begins so long before the first thing that it tells.
const BEFORE: Span = Span::secs(8);
/// The chapter that tells how a cluster comes up begins where that does.
const BIRTH: &str = "02-kumenin-haritasi";

/// What is to be said when the run stands again.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) enum Then {
    /// Nothing: the reader went where he wanted to be.
    #[default]
    Nothing,
    /// What is to be predicted.
    Ask,
    /// That, and what the lesson says here.
    Tell,
}

impl Stage {
    /// The reader sees the present moment.
    pub(super) fn look(&mut self) {
        self.reached = self.reached.max(self.now());
    }

    /// Where a lesson begins that does not tell how a cluster comes up, for who plays from the very
    /// beginning.
    pub(super) fn prologue(&self) -> Option<SimTime> {
        let (lesson, scenario) = (self.lesson.as_ref()?, short_name(&self.name));
        let own = |moment: &ScenarioBookmark| moment.scenario == scenario;
        let tells = lesson.passages.iter().any(|told| told.moment.as_ref().is_some_and(own));
        let to = self.beginning();
        (tells && self.now() == SimTime::ZERO && to > SimTime::ZERO).then_some(to)
    }

    /// What the chapter says at the cursor.
    pub(super) fn read<T>(
        &self,
        words: Words<'_>,
        take: impl FnOnce(Reading<'_>) -> T,
    ) -> Option<T> {
        let lesson = self.lesson.as_ref()?;
        let marks = self.marks();
        let forked = self.current > 0 && self.branches[self.current].given.is_none();
        let original = self.branches[0].timeline.marks();
        Some(take(Reading {
            lesson,
            scenario: short_name(&self.name),
            bookmarks: &self.timeline().run().plan().bookmarks,
            marks: &marks,
            original: forked.then_some(original.as_slice()),
            now: self.now(),
            // What an exercise asks is not told to who has only been there.
            reached: if self.asks { SimTime::ZERO } else { self.reached },
            secret: self.secret,
            bets: &self.bets,
            words,
        }))
    }

    /// The lesson's panel: the chapter, else the scenario's own notes.
    pub(super) fn lesson_page(&self, words: Words<'_>) -> Page {
        self.read(words, |reading| reading.page()).unwrap_or_else(|| {
            let plan = self.timeline().run().plan();
            // Notes of the reader's own are no secret.
            let ours = embedded_assets::text(&self.name).is_some();
            let all = self.timeline().known().bookmarks().len() == plan.bookmarks.len();
            let seen = all && self.marks().iter().all(|mark| mark.at <= self.reached);
            let seen = seen && !self.asks;
            notes_page(&plan.title, &plan.notes, seen || !ours, words)
        })
    }

    /// The marks that may be named: while something is to be guessed, not those ahead; while an
    /// exercise asks, none but the reader's own.
    pub(super) fn told_marks(&self) -> Vec<Mark> {
        let mut marks = self.marks();
        let own = |mark: &Mark| matches!(mark.kind, MarkKind::Own | MarkKind::Action);
        let seen = |mark: &Mark| !self.asks && mark.at <= self.reached;
        // A lesson asks when a moment that nobody planned will come, however its scenario was opened.
        let is_asked = |mark: &Mark| {
            let mut all = self.timeline().run().plan().bookmarks.iter();
            self.lesson.is_some()
                && all.any(|own| own.first.is_some() && own.name.value == mark.name)
        };
        let is_open = !self.secret && self.guessing.is_none();
        marks.retain(|mark| is_open && !is_asked(mark) || own(mark) || seen(mark));
        marks
    }

    /// Just before the first thing that the chapter tells; the cluster stands by then.
    fn beginning(&self) -> SimTime {
        let birth = self.lesson.as_ref().is_some_and(|lesson| lesson.head.id == BIRTH);
        let first = self.marks().first().map_or(SimTime::ZERO, |mark| mark.at);
        if birth || first.as_nanos() < 3 * BEFORE.as_nanos() {
            return SimTime::ZERO;
        }
        SimTime::ZERO + Span::nanos(first.as_nanos() - BEFORE.as_nanos())
    }
}

impl UiState {
    /// A chapter was opened: its text comes first, and one key begins it.
    pub(super) fn begin_reading(&mut self) {
        let Some(stage) = &mut self.stage else { return };
        (stage.reads, stage.secret) = (true, true);
        stage.focus = Focus::Lesson;
        let at = stage.beginning();
        stage.go(at);
    }

    /// Reads the chapter beside the run in the reader's language.
    pub(super) fn translate_lesson(&mut self) {
        let lang = self.look.lang;
        let Some(stage) = self.stage.as_mut().filter(|it| it.lesson_source.1 != lang) else {
            return;
        };
        let (id, plan) = (stage.lesson_source.0.as_deref(), stage.timeline().run().plan());
        stage.lesson = lesson_for(id, lang, short_name(&stage.name), plan);
        stage.lesson_source.1 = lang;
    }

    /// The headline that does not answer the open prediction.
    pub(super) fn open_prediction(&self) -> Option<Headline> {
        let says = self.stage.as_ref()?.guessing.clone()?;
        Some(Headline { says, ..Headline::default() })
    }

    /// Whether the text and the picture have no room beside each other.
    fn is_narrow(&self) -> bool {
        tier(self.look.size) < Tier::Wide
    }

    /// Who plays on a narrow screen wants to see it.
    pub(super) fn look_at_run(&mut self) {
        let narrow = self.is_narrow();
        let reads =
            |stage: &&mut Box<Stage>| narrow && matches!(stage.focus, Focus::Lesson | Focus::Task);
        if let Some(stage) = self.stage.as_mut().filter(reads) {
            stage.focus = Focus::Main;
        }
    }

    fn tell_passage(&mut self) -> bool {
        let (words, narrow) = (self.words(), self.is_narrow());
        let stage = self.stage.as_ref().filter(|_| narrow);
        let told = stage.and_then(|stage| {
            stage.read(words, |reading| {
                let parts = [reading.came(), reading.in_short()].into_iter().flatten();
                parts.collect::<Vec<_>>().join(" ")
            })
        });
        let Some(text) = told.filter(|text| !text.is_empty()) else { return false };
        let text = words.fill(Say::LessonMore, &[("text", text)]);
        self.tell(Role::Mark, text);
        true
    }

    pub(super) fn ask_bet(&mut self, name: &str) {
        let (lang, words) = (self.look.lang, self.words());
        let read = |stage: &Stage| {
            stage.read(words, |reading| Some((reading.question()?, reading.came())))?
        };
        let Some((question, came)) = self.stage.as_deref().and_then(read) else { return };
        if question.name != name {
            return;
        }
        let mut text: Vec<Text> =
            came.map(|came| Text::new(Role::Strong, came)).into_iter().collect();
        text.push(Text::plain(question.text(lang)));
        text.push(Text::new(Role::Faint, words.text(Say::BetOr)));
        let (title, label) = (Say::BetHead.text(lang), Say::BetLabel.text(lang));
        self.ask_titled(Ask::Bet(question.name), title, Some(label), Vec::new());
        if let Some(overlay) = &mut self.overlay {
            overlay.text = text;
        }
    }

    /// A prediction was written: now it is played.
    ///
    /// Errors: it is no time.
    pub(super) fn bet(&mut self, name: &str, typed: &str) -> Result<(), String> {
        let number = typed.trim().replace(',', ".");
        let span = number.parse::<Duration>().or_else(|_| format!("{number}s").parse());
        let span = span.map_err(|_| Say::BetWrong.text(self.look.lang).to_owned())?;
        if let Some(stage) = &mut self.stage {
            stage.bets.insert(name.to_owned(), span.0);
            stage.play();
        }
        self.look_at_run();
        Ok(())
    }
}

impl App {
    /// While a prediction is asked, the picture does not say how long anything will take.
    pub(super) fn hide_forecasts(&mut self, panels: &mut [Panel]) {
        let is_asked = self.ui.overlay.as_ref().is_some_and(|it| matches!(it.ask, Ask::Bet(_)));
        let is_read = panels.iter().any(|panel| panel.focus == Focus::Lesson);
        let is_guessing = is_asked || is_read && self.bet_due().is_some();
        let mut says = Say::BetHead.text(self.ui.look.lang).to_owned();
        for panel in panels.iter_mut().filter(|it| is_guessing && it.page.picture().is_some()) {
            let page = Arc::make_mut(&mut panel.page);
            if let Some(Block::Picture(Picture::Cluster(cluster))) = page.blocks.first_mut() {
                remove_forecasts(cluster);
                // What has happened may be said, unless it comes with a figure.
                let is_figure = |word: &str| word.starts_with(|it: char| it.is_ascii_digit());
                if !cluster.head.says.split_whitespace().any(is_figure) {
                    says.clone_from(&cluster.head.says);
                }
            }
        }
        if let Some(stage) = &mut self.ui.stage {
            stage.guessing = is_guessing.then_some(says);
        }
    }

    /// The run has come to stand: what is to be predicted is asked before it happens, and on a narrow
    /// screen the beginning of what the chapter says stands under the picture. True when something
    /// was said.
    pub(super) fn tell_where_it_stands(&mut self) -> bool {
        let working = self.exercises.is_open();
        let Some(stage) = &mut self.ui.stage else { return false };
        if stage.playing || stage.is_chasing() || stage.then == Then::Nothing {
            return false;
        }
        stage.look();
        let then = std::mem::take(&mut stage.then);
        // Who reads the lesson sees there what it asks and says.
        let reads = stage.focus == Focus::Lesson;
        if working
            || reads
            || self.ui.overlay.is_some()
            || self.kubectl.is_in_kubectl(&self.ui)
            || self.is_served()
        {
            return false;
        }
        let unasked = self.bet_due().filter(|name| {
            let stage = self.ui.stage.as_mut();
            stage.is_some_and(|stage| stage.asked.insert(name.clone()))
        });
        match unasked {
            Some(name) => {
                self.ui.ask_bet(&name);
                true
            }
            None => then == Then::Tell && self.ui.tell_passage(),
        }
    }

    /// The question that waits for a prediction at the cursor.
    pub(super) fn bet_due(&self) -> Option<String> {
        let stage = self.ui.stage.as_ref().filter(|_| !self.exercises.is_open())?;
        stage.read(self.words(), |reading| reading.question())?.map(|question| question.name)
    }
}

/// Takes the countdowns out of a picture.
fn remove_forecasts(cluster: &mut Cluster) {
    cluster.countdowns.clear();
    for node in cluster.zones.iter_mut().flat_map(|zone| &mut zone.nodes) {
        node.beat = None;
    }
    if let Some(scaler) = &mut cluster.scaler {
        scaler.next = None;
    }
}
