//! The appendix on the original course notes: the list of its headings, and a page with the replays of each.
//!
//! The pages are stacked on the home page, so closing a replay returns to the heading that opened it.

use crate::course::chapter::TextBlock;
use crate::course::course_note_corrections::ClaimAccuracy;
use crate::course::embedded_assets;
use crate::course::notes_appendix::{NOTES_APPENDIX, NotesSection, Replay, notes_sections};
use crate::course::scenario_translations::{ScenarioTranslations, bookmark_names};
use crate::dashboard::app::App;
use crate::dashboard::app::open_scenario_state::load_builtin_scenario;
use crate::dashboard::app::ui_state::UiState;
use crate::dashboard::cells::paging::opens_scrolled;
use crate::dashboard::lesson_prose::{blocks_to_paragraphs, highlight_inline_code};
use crate::dashboard::page_model::{Block, ChainLink, Page, Role, Target, Text};
use crate::dashboard::selectable_lines::LineSelection;
use crate::ui_texts::dashboard::general::DashboardText;
use crate::ui_texts::{Key as _, Lang};

/// A selectable line that opens `path`, which is empty (the list), `/SECTION` or `/SECTION/REPLAY`.
pub(super) fn notes_link(path: &str, text: Text) -> ChainLink {
    let target = Some(Target::Named(format!("{NOTES_APPENDIX}{path}")));
    ChainLink { target, depth: 0, at: String::new(), text }
}

/// Parses the section and replay numbers in a target's path. `None` if the target is not in the appendix.
fn parse_path(target: &Target) -> Option<Vec<usize>> {
    let Target::Named(name) = target else { return None };
    name.strip_prefix(NOTES_APPENDIX)?.split('/').skip(1).map(|part| part.parse().ok()).collect()
}

/// The open page of the appendix, if there is one.
pub(super) fn notes_page(ui: &UiState) -> Option<Page> {
    let (path, lang) = (parse_path(ui.home.open_targets.last()?)?, ui.display.lang);
    let sections = notes_sections(lang);
    let blocks = match path.first() {
        Some(&number) => section_blocks(number, sections.get(number)?, lang),
        None => sections.iter().enumerate().flat_map(|entry| list_blocks(entry, lang)).collect(),
    };
    Some(Page { title: Text::default(), blocks })
}

fn list_blocks((number, section): (usize, &NotesSection), lang: Lang) -> Vec<Block> {
    let mut blocks = Vec::new();
    if section.level < 3 {
        blocks.extend([heading(&section.heading), prose(&section.blocks)]);
    }
    if !section.replays.is_empty() {
        let corrections = DashboardText::NotesCorrections.text(lang);
        let label = if section.level < 3 { corrections } else { &section.heading };
        let text = Text::plain(format!("  {label}"));
        blocks.push(Block::Chain(vec![notes_link(&format!("/{number}"), text)]));
    }
    blocks
}

fn section_blocks(number: usize, section: &NotesSection, lang: Lang) -> Vec<Block> {
    let (texts, titles) = (ScenarioTranslations::of(lang), embedded_assets::scenarios());
    let bookmarks = (lang == Lang::En).then(bookmark_names).unwrap_or_default();
    let link = |(index, Replay { scenario, at, .. }): (usize, &Replay)| {
        let title =
            titles.iter().find(|(name, _)| name == scenario).map_or(scenario, |(_, title)| title);
        let details = format!("  {scenario} {}", bookmarks.get(at).unwrap_or(at));
        let text = Text::plain(texts.said(title).unwrap_or(title)).and(Role::Faint, details);
        notes_link(&format!("/{number}/{index}"), text)
    };
    let mut blocks = vec![
        heading(&section.heading),
        prose(&section.blocks),
        heading(DashboardText::NotesReplays.text(lang)),
        Block::Chain(section.replays.iter().enumerate().map(link).collect()),
    ];
    blocks.extend(
        (!section.corrections.is_empty())
            .then(|| heading(DashboardText::NotesCorrections.text(lang))),
    );
    for correction in &section.corrections {
        let is_addition =
            [ClaimAccuracy::Right, ClaimAccuracy::Missing].contains(&correction.verdict);
        let claim = format!("{} {}", if is_addition { "＋" } else { "✎" }, correction.claim);
        blocks.push(Block::Prose(vec![
            Text::new(Role::Strong, claim),
            Text::plain(correction.truth.as_str()),
        ]));
    }
    blocks
}

fn heading(text: &str) -> Block {
    Block::Heading(Text::new(Role::Title, text))
}

fn prose(blocks: &[TextBlock]) -> Block {
    let lines = blocks_to_paragraphs(blocks, u16::MAX).into_iter().map(|paragraph| {
        let text = highlight_inline_code(&paragraph.text);
        Text([paragraph.lead.0, text.0].concat())
    });
    Block::Prose(lines.collect())
}

impl App {
    /// Whether a page of the appendix is on the screen.
    pub(in crate::app) fn is_in_notes(&self) -> bool {
        let is_home =
            self.ui.session.is_none() && !self.exercises.is_open() && !self.lessons.is_active();
        is_home && !self.ui.home.open_targets.is_empty()
    }

    /// Opens a page or a replay of the appendix. Other targets are ignored.
    pub(in crate::app) fn open_notes_target(&mut self, target: &Target) {
        let Some(path) = parse_path(target) else { return };
        let [section, replay] = path[..] else {
            self.ui.home.open_detail_page(target.clone());
            // A page opens at its first link, unless that would hide the start of its text.
            let size = self.ui.display.size;
            let is_long = notes_page(&self.ui).is_some_and(|page| opens_scrolled(&page, size));
            self.ui.home.selected = is_long.then_some(LineSelection::Line(0, 0));
            return;
        };
        let section = notes_sections(self.ui.display.lang).get(section);
        let Some(replay) = section.and_then(|section| section.replays.get(replay)) else { return };
        if let Err(error) = self.open_replay(replay) {
            self.tell(Role::Bad, error);
        }
    }

    /// Opens the run at the frame at which the lesson stops for the same passage.
    fn open_replay(&mut self, Replay { scenario, at, marks }: &Replay) -> Result<(), String> {
        let lang = self.ui.display.lang;
        self.open(load_builtin_scenario(scenario, lang)?.with_seed(marks.seed))?;
        let Some(session) = &mut self.ui.session else { return Ok(()) };
        session.show_scene_view(marks.view.as_deref());
        if at.is_empty() {
            self.go_to_start_of_notes();
            return Ok(());
        }
        let bookmark = session.explore_to_time(Some(marks.after.as_ref().unwrap_or(at)));
        let frame = session.find_frame(bookmark, marks, lang)?;
        session.go_to_time(frame);
        Ok(())
    }
}
