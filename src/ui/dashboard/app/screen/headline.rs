//! Selects the headline from the current view, the causes panel, or an override.

use std::sync::Arc;

use crate::dashboard::default_key_bindings::Command;
use crate::dashboard::page_model::{Block, Role, Text};
use crate::dashboard::picture::{Headline, Picture};
use crate::dashboard::screen_model::{Focus, Panel};
use crate::dashboard::views::{VIEWS, headline, target_subject};
use crate::ui_texts::dashboard::views::headlines::ViewHeadline;

use crate::dashboard::app::App;
use crate::dashboard::app::open_scenario_state::OpenScenario;

impl App {
    /// Replaces the view's headline when it is outdated or would give away an answer. The first override that
    /// applies wins.
    fn headline_override(&self, panels: &[Panel]) -> Option<Headline> {
        let outdated = self.exercises.is_run_outdated(&self.ui).then(|| Headline {
            says: self.words().text(ViewHeadline::NotRun),
            more: self.words().text(ViewHeadline::EarlierRun),
            step: String::new(),
        });
        outdated
            .or_else(|| self.unanswered_exercise_headline())
            .or_else(|| self.exercises.finished_incident_headline(&self.ui))
            .or_else(|| self.exercises.hidden_cause_headline(&self.ui))
            .or_else(|| self.ui.prediction_headline())
            .or_else(|| self.stop_headline())
            .or_else(|| self.fork_headline(panels))
    }

    /// Compares a fork with the original run, in the views whose headline would give the verdict.
    fn fork_headline(&self, panels: &[Panel]) -> Option<Headline> {
        let session = self.ui.session.as_deref()?;
        let (change, comparison) = session.compare_with_base(self.ui.display.lang)?;
        let main = panels.iter().find(|panel| panel.focus == Focus::Main)?;
        let is_diagram =
            matches!(main.page.picture(), Some(Picture::Cluster(_) | Picture::Chart(_)));
        (is_diagram || session.shows_verdict()).then(|| Headline {
            says: comparison.sentence(self.ui.display.lang),
            more: format!("{change} {}", comparison.differences.join(". ")).trim_end().to_owned(),
            step: String::new(),
        })
    }

    /// Returns a headline that does not reveal the answers while an exercise's questions are shown.
    fn unanswered_exercise_headline(&self) -> Option<Headline> {
        let session = self.ui.session.as_deref()?;
        let text = self.words().text(if self.exercises.has_verdict() {
            ViewHeadline::WrongAnswers
        } else {
            ViewHeadline::AwaitingAnswers
        });
        (session.spoilers.has_open_questions && session.focus == Focus::Task)
            .then(|| Headline { says: text, ..Headline::default() })
    }

    /// Returns the headline for `panels`. An override also replaces the headlines inside their diagrams.
    pub(in crate::app) fn headline(&mut self, panels: &mut [Panel]) -> Headline {
        if self.is_run_hidden() {
            return Headline::default();
        }
        let Some(text) = self.headline_override(panels) else {
            return self.build_view_headline(panels);
        };
        for panel in panels.iter_mut().filter(|panel| panel.page.picture().is_some()) {
            let page = Arc::make_mut(&mut panel.page);
            let old = std::mem::replace(&mut page.title, Text::plain(text.says.as_str()));
            panel.title.0.retain(|span| span.role == Role::Title || !old.0.contains(span));
            if let Some(Block::Picture(picture)) = page.blocks.first_mut() {
                match picture {
                    Picture::Cluster(figure) => figure.head = text.clone(),
                    Picture::Ballot(figure) => figure.head = text.clone(),
                    Picture::Futures(figure) => figure.head = text.clone(),
                    Picture::Chart(figure) => figure.head = text.clone(),
                }
            }
        }
        text
    }

    fn build_view_headline(&mut self, panels: &[Panel]) -> Headline {
        let Some(focus) = self.ui.session.as_ref().map(|session| session.focus) else {
            return Headline::default();
        };
        let has_picture = panels.iter().any(|panel| panel.page.picture().is_some());
        let focus = if focus == Focus::Why && !has_picture { Focus::Why } else { Focus::Main };
        let page = self.cached_page(focus);
        if let Some((_, cached)) =
            self.ui.cache.headline.as_ref().filter(|entry| Arc::ptr_eq(&entry.0, &page))
        {
            return cached.clone();
        }
        let Some(session) = self.ui.session.as_deref() else { return Headline::default() };
        let cx = self.ui.view_context(session, focus);
        let mut result = match (focus, &session.comparison) {
            (Focus::Why, _) => {
                let target = self.causes_panel_target(session);
                let subject = target.as_ref().and_then(|target| target_subject(&cx, target));
                headline::headline_for_causes(&cx, &page, subject.as_ref())
            }
            (_, Some(_)) => headline::headline_for_page(&page),
            (_, None) => VIEWS[session.view].build_headline(&cx, &page),
        };
        // Views have no access to the user's key bindings.
        result.more = result.more.replace("{key_list}", &self.words().key(Command::List));
        self.ui.cache.headline = Some((page, result.clone()));
        result
    }
}

impl OpenScenario {
    /// Whether a diagnosis would give away the answer to an exercise or to a prediction.
    pub(in crate::app) fn hides_answers(&self) -> bool {
        self.spoilers.is_unsolved || self.spoilers.prediction_headline.is_some()
    }
}
