//! The appendix that follows the original course notes, with the replays that each of its headings leads to.

use std::sync::{LazyLock, OnceLock};

use prova_book::{CORRECTIONS, STAGES};

use crate::scenario::syntax_tree::SyntaxNode;
use crate::simulation_texts::{Lang, fold_case_and_diacritics};

use super::course_note_corrections::{self, Correction};
use super::embedded_assets;
use super::ron_loader::RonLoader;
use crate::lessons::markdown_to_blocks::{TextBlock, parse_blocks_keeping_backticks};

/// The appendix's file name, which `--lesson` takes.
pub const NOTES_APPENDIX: &str = "ek-notlar";

/// A heading of the appendix and its content.
#[derive(Clone, Debug)]
pub struct NotesSection {
    /// The heading's level. A level 3 heading corresponds to a heading in the original course notes.
    pub level: usize,
    pub heading: String,
    pub blocks: Vec<TextBlock>,
    pub corrections: Vec<Correction>,
    pub replays: Vec<Replay>,
}

/// A moment of a built-in scenario.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Replay {
    pub scenario: String,
    /// A bookmark or a time. Empty for the beginning.
    pub at: String,
    /// The dashboard view that the chapter specifies for this moment.
    pub view: Option<String>,
}

/// The sections of the appendix, in order.
pub fn notes_sections(lang: Lang) -> &'static [NotesSection] {
    static SECTIONS: [OnceLock<Vec<NotesSection>>; 2] = [OnceLock::new(), OnceLock::new()];
    SECTIONS[usize::from(lang == Lang::En)].get_or_init(|| {
        let folder = if lang == Lang::En { "en/" } else { "" };
        let text = embedded_assets::text(&format!("book/src/{folder}{NOTES_APPENDIX}.md"));
        let corrections = localized_corrections(lang);
        let sections = text.unwrap_or_default().trim_start_matches('#').split("\n#");
        sections.map(|text| parse_section(text, &corrections)).collect()
    })
}

/// Parses one section. `text` begins after the first `#` of the section's heading.
fn parse_section(text: &str, corrections: &[Correction]) -> NotesSection {
    let (heading, body) = text.split_once('\n').unwrap_or((text, ""));
    let (marks, heading) = heading.split_once(' ').unwrap_or_default();
    let between = |open: &'static str, close: char| {
        body.split(open).skip(1).filter_map(move |rest| rest.split(close).next())
    };
    let ids = between("{{#duzeltmeler ", '}').flat_map(str::split_whitespace);
    let corrections: Vec<Correction> =
        ids.filter_map(|id| corrections.iter().find(|entry| entry.id == id)).cloned().collect();
    let figures = between("{{#cizim ", '}').map(|id| format!("#cizim-{id}"));
    let figures = figures.chain(between("{{#sekil ", '}').map(|id| format!("#sekil-{id}")));
    let from_start = |name: &str| Replay { scenario: name.to_owned(), ..Replay::default() };
    let mut replays: Vec<Replay> = between("](", ')').filter_map(resolve_link).collect();
    let others = between("`prova run ", '`')
        .map(from_start)
        .chain(figures.filter_map(|link| resolve_link(&link)));
    for replay in others.chain(corrections.iter().map(|entry| from_start(&entry.scenario))) {
        if !replay.scenario.is_empty()
            && replays.iter().all(|other| other.scenario != replay.scenario)
        {
            replays.push(replay);
        }
    }
    NotesSection {
        level: marks.len() + 1,
        heading: heading.split(" {{").next().unwrap_or_default().trim().to_owned(),
        blocks: parse_blocks_keeping_backticks(body),
        corrections,
        replays,
    }
}

/// Resolves a link to a passage (`#an-…`), scene, drawing or figure of the book to its replay.
pub fn resolve_link(link: &str) -> Option<Replay> {
    static SPECS: LazyLock<Vec<(String, SyntaxNode)>> = LazyLock::new(|| parse_ron_files(&STAGES));
    let (page, anchor) = link.split_once('#')?;
    let (kind, id) = anchor.split_once('-')?;
    let chapter = embedded_assets::text(&format!("book/src/{page}")).unwrap_or_default();
    let directives =
        |name: &'static str| chapter.split(name).skip(1).filter_map(|rest| rest.split("}}").next());
    let view_of = |args: &str| Some(args.split_once("view=")?.1.split(' ').next()?.to_owned());
    let field = |spec: &SyntaxNode, key: &str| Some(spec.get(key)?.text()?.to_owned());
    let find_spec = |list: &str, id: &str| {
        // Ids are unique only within a chapter, whose number also names its stage file.
        let files =
            SPECS.iter().filter(|(name, _)| name.starts_with(page.get(..2).unwrap_or_default()));
        let mut specs = files.filter_map(|(_, file)| file.get(list)).flat_map(SyntaxNode::items);
        specs.find(|spec| field(spec, "id").as_deref() == Some(id))
    };
    let scene_view = |scenario: &str| {
        directives("{{#sahne ").find_map(|args| {
            let spec = find_spec("stages", args.split(' ').next()?)?;
            view_of(args).filter(|_| field(spec, "run").as_deref() == Some(scenario))
        })
    };
    let (spec, time) = match kind {
        "sahne" => (find_spec("stages", id)?, "from"),
        "sekil" => (find_spec("figures", id)?, "from"),
        "cizim" => (find_spec("drawings", id)?, "at"),
        "an" => {
            return directives("{{#an ").find_map(|args| {
                let (scenario, rest) = args.split_once(" \"")?;
                let (at, rest) = rest.split_once('"')?;
                let name = fold_case_and_diacritics(&format!("{scenario}-{at}")).replace(' ', "-");
                (name == id).then(|| Replay {
                    view: view_of(rest).or_else(|| scene_view(scenario)),
                    scenario: scenario.to_owned(),
                    at: at.to_owned(),
                })
            });
        }
        _ => return None,
    };
    let scenario = field(spec, "run")?;
    Some(Replay {
        view: scene_view(&scenario),
        at: field(spec, time).unwrap_or_default(),
        scenario,
    })
}

/// The corrections in `lang`. English translations come from the chapters' overlays.
fn localized_corrections(lang: Lang) -> Vec<Correction> {
    let loaded = course_note_corrections::parse("corrections.ron", CORRECTIONS);
    let mut corrections = loaded.value.unwrap_or_default();
    let overlays =
        STAGES.get_dir("en").filter(|_| lang == Lang::En).map(parse_ron_files).unwrap_or_default();
    for text in corrections.iter_mut().flat_map(|entry| [&mut entry.claim, &mut entry.truth]) {
        if let Some(english) = overlays.iter().find_map(|(_, overlay)| overlay.get(text)?.text()) {
            english.clone_into(text);
        }
    }
    corrections
}

fn parse_ron_files(folder: &include_dir::Dir<'_>) -> Vec<(String, SyntaxNode)> {
    let files =
        folder.files().filter(|file| file.path().extension().is_some_and(|end| end == "ron"));
    let parse = |text| {
        let mut loader = RonLoader::default();
        let file = loader.add_source_file("", text);
        loader.parse_tree(file)
    };
    files
        .filter_map(|file| Some((file.path().to_str()?.to_owned(), parse(file.contents_utf8()?)?)))
        .collect()
}
