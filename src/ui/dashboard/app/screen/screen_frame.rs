//! The elements around the panels: run position, title, view tabs and timeline.

use crate::dashboard::page_model::{Role, Text};
use crate::dashboard::screen_model::{Tab, TimelineStrip, format_tenths_clock};
use crate::dashboard::views::{VIEWS, View};
use crate::kernel::StableSort as _;
use crate::narration::number_format;
use crate::narration::story::stops::{LabelKind, Stop, StopLabel};
use crate::runner::MarkKind;
use crate::ui_texts::dashboard::general::DashboardText;
use crate::ui_texts::{Key as _, Lang};

use crate::dashboard::app::App;
use crate::dashboard::app::open_scenario_state::OpenScenario;
use crate::dashboard::app::playback::goto_parser::mark_name;

impl App {
    /// Whether an exercise fills the screen, without its run's headline, timeline and tabs.
    pub(super) fn is_run_hidden(&self) -> bool {
        self.ui.session.as_ref().is_some_and(|session| session.shows_task_alone())
            && self.exercises.is_open()
            && !self.exercises.are_views_locked()
            && !self.kubectl.is_open()
    }

    pub(super) fn timeline_strip(&self) -> Option<TimelineStrip> {
        if self.exercises.are_views_locked() || self.is_run_hidden() {
            return None;
        }
        let mut strip = build_timeline_strip(self.ui.session.as_ref()?, self.ui.display.lang);
        strip.marks.extend(self.exercises.violation_markers(&self.ui));
        strip.marks.stable_sort_by_key(|mark| mark.at);
        Some(strip)
    }

    pub(super) fn top_bar_text(&self) -> Text {
        if self.is_run_hidden() {
            return self.exercises.status_line(&self.ui);
        }
        let lang = self.ui.display.lang;
        let Some(session) = &self.ui.session else {
            let title = if self.exercises.is_open() {
                self.exercises.no_run_message().text(lang)
            } else {
                DashboardText::HomeTop.text(lang)
            };
            return Text::new(Role::Title, title);
        };
        let run = session.timeline().run();
        // The standard media player icons, also shown above the diagram.
        let (key, role, icons) = if session.is_seeking() {
            (DashboardText::StateChasing, Role::Warning, ["▶▶", ">>"])
        } else if session.playback.playing {
            (DashboardText::StatePlays, Role::Good, ["▶", ">"])
        } else {
            (DashboardText::StateStands, Role::Waiting, ["❚❚", "||"])
        };
        let icon = icons[usize::from(self.ui.display.ascii)];
        let pace = match session.playback.pace.hundredths_per_second() {
            None => DashboardText::PaceFacts.text(lang).to_owned(),
            Some(hundredths) => format_speed(hundredths, lang),
        };
        let mut end = session.timeline().end().since(crate::kernel::SimTime::ZERO);
        let at = if self.exercises.is_in_incident() {
            end = crate::kernel::Span::secs(end.as_secs());
            format_tenths_clock(lang, session.now())
        } else {
            number_format::format_timestamp(lang, session.now())
        };
        let args = [("at", at), ("end", number_format::compact_duration(lang, end))];
        // Omit thousands separators: next to `64.501`, the comma in `60,000 s` would look like one too.
        let step = run.steps().to_string();
        let seed = run.sim().seed().to_string();
        let mut top = Text::new(role, format!("{icon} {} {pace}", key.text(lang)))
            .and(Role::Plain, "  ")
            .and(Role::Strong, DashboardText::TopTime.fill(lang, &args))
            .and(
                Role::Faint,
                format!("  {}  ", DashboardText::TopStep.fill(lang, &[("step", step)])),
            )
            .and(Role::Title, run.plan().title.as_str())
            .and(
                Role::Faint,
                format!("  {}", DashboardText::TopSeed.fill(lang, &[("seed", seed)])),
            );
        if session.live.current_number() > 0
            || session.live.branch_count() > 1 && !self.exercises.is_open()
        {
            top = top.and(
                Role::Mark,
                format!("  {}", self.ui.branch_name(session.live.current_number())),
            );
        }
        if let Some(serving) = self.server_status_text() {
            top = top.and(Role::Good, format!("  {serving}"));
        }
        top
    }

    /// The scenario's title, followed by the branch and the playback speed where relevant.
    pub(in crate::app) fn title(&self) -> Text {
        let Some(session) = &self.ui.session else { return Text::default() };
        let mut title = Text::plain(session.timeline().run().plan().title.as_str());
        if session.live.current_number() > 0
            || session.live.branch_count() > 1 && !self.exercises.is_open()
        {
            title = title.and(
                Role::Mark,
                format!(" · {}", self.ui.branch_name(session.live.current_number())),
            );
        }
        if session.is_seeking() {
            let label =
                DashboardText::StateChasing.text(self.ui.display.lang).trim_end_matches([' ', '·']);
            title = title.and(Role::Faint, format!(" · {label}"));
        } else if session.playback.playing
            && let Some(hundredths) = session.playback.pace.hundredths_per_second()
        {
            title = title
                .and(Role::Faint, format!(" · {}", format_speed(hundredths, self.ui.display.lang)));
        }
        title
    }

    pub(super) fn build_view_tabs(&self) -> Vec<Tab> {
        let Some(session) = &self.ui.session else { return Vec::new() };
        // A guided step chooses its own view. The keys of the others still work.
        if self.is_run_hidden() || self.lessons.is_active() && !self.exercises.is_open() {
            return Vec::new();
        }
        let tab = |(index, view): (usize, &View)| Tab {
            key: view.key,
            view: index,
            name: view.name.template(self.ui.display.lang).to_owned(),
            here: index == session.view,
        };
        // A view without a key binding gets a tab only while it is active.
        VIEWS.iter().enumerate().map(tab).filter(|tab| tab.here || tab.key.is_some()).collect()
    }
}

/// Formats a speed given in hundredths of real time: `0,10×`, `30×`.
pub(in crate::app) fn format_speed(hundredths: u64, lang: Lang) -> String {
    if hundredths < 100 {
        format!("{}×", crate::ui_texts::localize_decimal(lang, &format!("0.{hundredths:02}")))
    } else {
        format!("{}×", hundredths / 100)
    }
}

/// The labels of the stops so far, and the markers of the steps and bookmarks that lie ahead.
fn build_timeline_strip(session: &OpenScenario, lang: Lang) -> TimelineStrip {
    let now = session.now();
    let shows_steps = session.shows_future() || !session.spoilers.has_open_questions;
    let is_shown = |stop: &Stop, label: &StopLabel| match label.kind {
        LabelKind::Step => shows_steps,
        LabelKind::Outcome => stop.lines.iter().any(|line| line.known_at <= now),
        LabelKind::OwnBookmark | LabelKind::Bookmark | LabelKind::Action => true,
    };
    let mut marks = Vec::new();
    for stop in session.lecture.stops() {
        let labels = stop.labels.iter().filter(|label| label.at <= now && is_shown(stop, label));
        marks.extend(labels.cloned());
    }

    for mark in session.visible_marks() {
        // The stops have no bookmark of the scenario while an exercise asks for its time.
        let has_stop = mark.kind != MarkKind::Bookmark || !session.spoilers.has_open_questions;
        if mark.at <= now && has_stop {
            continue;
        }
        let has_note = mark.kind == MarkKind::Step && !mark.note.is_empty();
        let name = if has_note { &mark.note } else { mark_name(&mark, lang) };
        marks.push(StopLabel { at: mark.at, kind: mark.kind.into(), name: name.to_owned() });
    }
    TimelineStrip {
        now,
        known: session.timeline().frontier().at,
        end: session.timeline().end(),
        marks,
    }
}
