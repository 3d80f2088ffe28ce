//! The card below a figure step: its question, and after a button the result and the written answer. Every page
//! ends with the buttons.

use crate::course::chapter::TextBlock;
use crate::course::figure_steps::FigureStep;
use crate::course::lesson_steps::LessonStep;
use crate::dashboard::app::open_scenario_state::OpenScenario;
use crate::dashboard::app::ui_state::UiState;
use crate::dashboard::cells::lesson_pages::{paginate_above_buttons, row_count};
use crate::dashboard::fault_toggles::button_result;
use crate::dashboard::lesson_card::{LessonRow, Paragraph};
use crate::dashboard::lesson_prose::blocks_to_paragraphs;
use crate::dashboard::page_model::{Role, Text};
use crate::kernel::SimTime;
use crate::narration::story::StoryEntry;
use crate::ui_texts::dashboard::figure_step::FigureStepText;
use crate::ui_texts::dashboard::guided_path::GuidedPathText;
use crate::ui_texts::{Key as _, Lang};

use super::guided_figure::buttons;
use super::guided_path::GuidedPath;

/// The state of a stopped run, for which a result was built.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Stop {
    branch: usize,
    at: SimTime,
    action_count: usize,
    lang: Lang,
}

/// What has happened since the student's latest action.
#[derive(Debug, Default)]
pub(super) struct FigureResult {
    /// `None` while the clock runs.
    stop: Option<Stop>,
    /// The lines of the story, the action first. Empty while the clock runs, and before the first action.
    entries: Vec<StoryEntry>,
    /// The run's time at the latest update of the step.
    pub(super) updated_at: SimTime,
}

impl FigureResult {
    /// Rebuilds the result if the run has changed. Returns whether it did.
    pub(super) fn update(&mut self, session: &OpenScenario, lang: Lang) -> bool {
        let stop = (!session.playback.playing && !session.is_seeking()).then(|| Stop {
            branch: session.live.current_number(),
            at: session.now(),
            action_count: session.timeline().actions().len(),
            lang,
        });
        if stop == self.stop {
            return false;
        }
        self.stop = stop;
        self.entries = match stop {
            Some(_) => button_result(session.timeline().run(), lang),
            None => Vec::new(),
        };
        true
    }

    pub(super) const fn is_empty(&self) -> bool {
        self.entries.is_empty()
    }
}

/// The parts of the card, in the order of its pages.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum CardPart {
    Question,
    Result,
    Answer,
}

pub(super) struct FigureCard {
    pub(super) pages: Vec<Vec<LessonRow>>,
    /// The part to which each page belongs.
    parts: Vec<CardPart>,
}

impl FigureCard {
    pub(super) fn new(ui: &UiState, guide: &GuidedPath, figure: &FigureStep) -> FigureCard {
        let (size, buttons) = (ui.display.size, button_row(ui, figure));
        let mut card = FigureCard { pages: Vec::new(), parts: Vec::new() };
        let mut add = |part: CardPart, paragraphs: &[Paragraph]| {
            card.pages.extend(paginate_above_buttons(paragraphs, &buttons, size));
            card.parts.resize(card.pages.len(), part);
        };
        let prose = |blocks: &[TextBlock]| blocks_to_paragraphs(blocks, size.0);
        let error = guide.error.iter().filter_map(|error| error.lines().next());
        let error = error.map(|error| Paragraph::new(Text::new(Role::Bad, error)));
        add(CardPart::Question, &error.chain(prose(&figure.caption)).collect::<Vec<_>>());

        // The action is in the heading, to leave the card's few rows to what followed it.
        if let Some((_, outcomes)) = guide.figure_result.entries.split_first() {
            let mut paragraphs = entry_paragraphs(outcomes, None);
            if paginate_above_buttons(&paragraphs, &buttons, size).len() > 1 {
                paragraphs = entry_paragraphs(outcomes, Some(size.0));
            }
            add(CardPart::Result, &paragraphs);
            if !figure.answer.is_empty() {
                add(CardPart::Answer, &prose(&figure.answer));
            }
        }
        card
    }

    /// The page that is shown for the index `page`, which may be past the end.
    pub(super) fn clamp(&self, page: usize) -> usize {
        page.min(self.parts.len().saturating_sub(1))
    }

    pub(super) fn part(&self, page: usize) -> Option<CardPart> {
        self.parts.get(page).copied()
    }

    /// The index of `page` within its part, and that part's number of pages.
    pub(super) fn position_in_part(&self, page: usize) -> (usize, usize) {
        let current = self.part(page);
        let first = self.parts.iter().position(|part| Some(*part) == current).unwrap_or(0);
        let count = self.parts.iter().filter(|part| Some(**part) == current).count();
        (page - first, count)
    }

    /// The page that opens when the clock starts or stops: the first of the result, if there is one.
    pub(super) fn opening_page(&self) -> usize {
        self.parts.iter().position(|part| *part == CardPart::Result).unwrap_or(0)
    }
}

impl GuidedPath {
    /// The index and the total by which one of the step's `count` pages is numbered. A figure numbers its question,
    /// result and answer separately, so that a result opens on page 1.
    pub(super) fn page_position(&self, ui: &UiState, page: usize, count: usize) -> (usize, usize) {
        let LessonStep::Figure(figure) = self.current_step() else { return (page, count) };
        FigureCard::new(ui, self, figure).position_in_part(page)
    }
}

/// The text in the card's top border: the action above its result, or else the section's heading and a hint.
pub(super) fn figure_heading(ui: &UiState, guide: &GuidedPath, figure: &FigureStep) -> Text {
    let (lang, card) = (ui.display.lang, FigureCard::new(ui, guide, figure));
    let hint = match (card.part(card.clamp(guide.page)), guide.figure_result.entries.first()) {
        (Some(CardPart::Result), Some(action)) => {
            return Text::new(Role::Title, format!("{}  {}", action.time, action.text));
        }
        (Some(CardPart::Answer), _) => FigureStepText::Answer.text(lang),
        _ if ui.is_playing() => GuidedPathText::Watching.text(lang),
        _ => FigureStepText::PressDigit.text(lang),
    };
    match guide.lesson.headings.get(&guide.step) {
        Some(heading) => Text::new(Role::Title, format!("{heading} · {hint}")),
        None => Text::new(Role::Title, hint),
    }
}

fn button_row(ui: &UiState, figure: &FigureStep) -> Paragraph {
    let mut row = Text::default();
    for (index, button) in buttons(ui, figure).into_iter().enumerate() {
        let Some(button) = button else { continue };
        if !row.0.is_empty() {
            row = row.and(Role::Faint, " · ");
        }
        row = row.and(Role::Key, format!("{} ", index + 1)).and(Role::Strong, button.label);
    }
    Paragraph::new(row)
}

/// One paragraph for each line of the story, after a column of times. With `columns`, each line is shortened to
/// one row of a screen of that width, if it has such a form.
fn entry_paragraphs(entries: &[StoryEntry], columns: Option<u16>) -> Vec<Paragraph> {
    let width = entries.iter().map(|entry| entry.time.chars().count()).max().unwrap_or(0);
    let mut paragraphs = Vec::new();
    for entry in entries {
        let paragraph = |text: &str| Paragraph {
            lead: Text::new(Role::Faint, format!("{:>width$}  ", entry.time)),
            ..Paragraph::new(Text::plain(text))
        };
        let mut forms = shorter_lines(&entry.text).into_iter().map(|text| paragraph(&text));
        let short = columns.and_then(|columns| forms.find(|form| row_count(form, columns) == 1));
        paragraphs.push(short.unwrap_or_else(|| paragraph(&entry.text)));
    }
    paragraphs
}

/// A line of the story and its shorter forms, in which its last clauses or a parenthesis of its first are left out.
fn shorter_lines(text: &str) -> Vec<String> {
    let clauses: Vec<&str> = text.split("; ").collect();
    let first = clauses.first().copied().unwrap_or_default();
    let bare = first.split_once(" (").and_then(|(before, rest)| {
        let (_, after) = rest.split_once(')')?;
        Some(format!("{before}{after}"))
    });
    let mut forms = Vec::new();
    for count in (1..=clauses.len()).rev() {
        forms.push(clauses[..count].join("; "));
        if let Some(bare) = &bare {
            forms.push([&[bare.as_str()], &clauses[1..count]].concat().join("; "));
        }
    }
    forms
}
