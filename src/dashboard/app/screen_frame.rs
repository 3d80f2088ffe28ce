//! The elements around the panels: run position, title, view tabs and timeline.

use crate::dashboard::page_model::{Role, Text};
use crate::dashboard::screen_model::{Strip, StripMark, Tab};
use crate::dashboard::views::{VIEWS, View};
use crate::narration::number_format;
use crate::texts::dashboard::general::Say;
use crate::texts::{Key as _, Lang};

use super::App;
use super::goto_parser::mark_name;
use super::open_scenario_state::Stage;

impl App {
    pub(super) fn top(&self) -> Text {
        let lang = self.ui.look.lang;
        let Some(stage) = &self.ui.stage else {
            let say = if self.exercises.is_open() {
                self.exercises.why_no_run().text(lang)
            } else {
                Say::HomeTop.text(lang)
            };
            return Text::new(Role::Title, say);
        };
        let run = stage.timeline().run();
        // The signs of every player, as above the picture.
        let (key, role, signs) = if stage.is_chasing() {
            (Say::StateChasing, Role::Warning, ["▶▶", ">>"])
        } else if stage.playing {
            (Say::StatePlays, Role::Good, ["▶", ">"])
        } else {
            (Say::StateStands, Role::Waiting, ["❚❚", "||"])
        };
        let sign = signs[usize::from(self.ui.look.ascii)];
        let pace = match stage.pace.hundredths() {
            None => Say::PaceFacts.text(lang).to_owned(),
            Some(hundredths) => pace_words(hundredths, lang),
        };
        let args = [
            ("at", number_format::moment(lang, stage.now())),
            (
                "end",
                number_format::short(
                    lang,
                    stage.timeline().end().since(crate::kernel::SimTime::ZERO),
                ),
            ),
        ];
        // Without separators: `64.501` would make the comma of `60,000 s` look like one, too.
        let step = run.steps().to_string();
        let seed = run.sim().seed().to_string();
        let mut top = Text::new(role, format!("{sign} {} {pace}", key.text(lang)))
            .and(Role::Plain, "  ")
            .and(Role::Strong, Say::TopTime.fill(lang, &args))
            .and(Role::Faint, format!("  {}  ", Say::TopStep.fill(lang, &[("step", step)])))
            .and(Role::Title, run.plan().title.as_str())
            .and(Role::Faint, format!("  {}", Say::TopSeed.fill(lang, &[("seed", seed)])));
        if stage.branches.len() > 1 {
            top = top.and(Role::Mark, format!("  {}", self.ui.branch_name(stage.current)));
        }
        if let Some(serving) = self.serving_words() {
            top = top.and(Role::Good, format!("  {serving}"));
        }
        top
    }

    /// The scenario's title; a pace or a branch is told where it is not the usual one.
    pub(super) fn title(&self) -> Text {
        let Some(stage) = &self.ui.stage else { return Text::default() };
        let mut title = Text::plain(stage.timeline().run().plan().title.as_str());
        if stage.branches.len() > 1 {
            title = title.and(Role::Mark, format!(" · {}", self.ui.branch_name(stage.current)));
        }
        if stage.is_chasing() {
            let word = Say::StateChasing.text(self.ui.look.lang).trim_end_matches([' ', '·']);
            title = title.and(Role::Faint, format!(" · {word}"));
        } else if stage.playing
            && let Some(hundredths) = stage.pace.hundredths()
        {
            title =
                title.and(Role::Faint, format!(" · {}", pace_words(hundredths, self.ui.look.lang)));
        }
        title
    }

    pub(super) fn tabs(&self) -> Vec<Tab> {
        let Some(stage) = &self.ui.stage else { return Vec::new() };
        let tab = |(place, view): (usize, &View)| Tab {
            key: view.key,
            view: place,
            name: view.name.template(self.ui.look.lang).to_owned(),
            here: place == stage.view,
        };
        // A view without a key takes no room in the line until somebody stands in it.
        VIEWS.iter().enumerate().map(tab).filter(|tab| tab.here || tab.key.is_some()).collect()
    }
}

/// A pace in virtual hundredths of a second per real second: `0,10×`, `30×`.
pub(super) fn pace_words(hundredths: u64, lang: Lang) -> String {
    if hundredths < 100 {
        format!("{}×", crate::texts::decimal(lang, &format!("0.{hundredths:02}")))
    } else {
        format!("{}×", hundredths / 100)
    }
}

pub(super) fn strip(stage: &Stage, lang: Lang) -> Strip {
    let marks = stage.told_marks().into_iter().map(|mark| StripMark {
        at: mark.at,
        kind: mark.kind,
        name: if mark.note.is_empty() || mark.kind != crate::lab::MarkKind::Step {
            mark_name(&mark, lang).to_owned()
        } else {
            mark.note
        },
    });
    Strip {
        now: stage.now(),
        known: stage.timeline().frontier().at,
        end: stage.timeline().end(),
        marks: marks.collect(),
    }
}
