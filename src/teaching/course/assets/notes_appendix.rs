//! The appendix that follows the original course notes, with the replays that each of its headings leads to.

use std::sync::{LazyLock, OnceLock};

use prova_book::{CORRECTIONS, STAGES};
use pulldown_cmark::{Event, Parser, Tag};

use crate::kernel::OrderedMap;
use crate::scenario::syntax_tree::SyntaxNode;
use crate::simulation_texts::{Lang, fold_case_and_diacritics};

use super::course_note_corrections::{self, Correction};
use super::embedded_assets;
use super::ron_loader::RonLoader;
use crate::lessons::directive_parser::parse_all_directives;
use crate::lessons::lesson_steps::{LessonStep, WatchStep, load_lesson};
use crate::lessons::markdown_to_blocks::{TextBlock, parse_blocks_keeping_backticks};
use crate::lessons::scene_marks::SceneMarks;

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
    /// The view, seed and frame that the chapter specifies for this moment.
    pub marks: SceneMarks,
}

/// The sections of the appendix, in order.
pub fn notes_sections(lang: Lang) -> &'static [NotesSection] {
    static SECTIONS: [OnceLock<Vec<NotesSection>>; 2] = [OnceLock::new(), OnceLock::new()];
    SECTIONS[usize::from(lang == Lang::En)].get_or_init(|| {
        let corrections = localized_corrections(lang);
        section_texts(lang).map(|text| parse_section(text, &corrections)).collect()
    })
}

/// The source of each section, without the first `#` of its heading.
fn section_texts(lang: Lang) -> impl Iterator<Item = &'static str> {
    let folder = if lang == Lang::En { "en/" } else { "" };
    let text = embedded_assets::text(&format!("book/src/{folder}{NOTES_APPENDIX}.md"));
    text.unwrap_or_default().trim_start_matches('#').split("\n#")
}

/// The headings of the course notes from which the appendix links to a chapter, without their marks.
pub fn headings_covered_by(chapter: &str, lang: Lang) -> Vec<&'static str> {
    let link = format!("]({chapter}.md");
    let linking = section_texts(lang).filter(|text| text.contains(&link));
    let headings = linking.filter_map(|text| text.strip_prefix("## ")?.split(['\n', '{']).next());
    headings.map(|heading| heading.trim_start_matches(['✔', '✎', '＋']).trim()).collect()
}

/// Parses one section. `text` begins after the first `#` of the section's heading.
fn parse_section(text: &str, corrections: &[Correction]) -> NotesSection {
    let (heading, body) = text.split_once('\n').unwrap_or((text, ""));
    let (marks, heading) = heading.split_once(' ').unwrap_or_default();
    let (mut ids, mut figures) = (Vec::new(), Vec::new());
    for directive in parse_all_directives(body) {
        match directive.word {
            "duzeltmeler" => ids.extend(directive.args.split_whitespace()),
            "cizim" | "sekil" => figures.push(format!("#{}-{}", directive.word, directive.args)),
            _ => {}
        }
    }
    let find_correction = |id: &str| corrections.iter().find(|entry| entry.id == id);
    let corrections: Vec<Correction> =
        ids.into_iter().filter_map(find_correction).cloned().collect();
    let from_start = |name: &str| Replay { scenario: name.to_owned(), ..Replay::default() };
    let (mut replays, mut others) = (Vec::<Replay>::new(), Vec::new());
    for event in Parser::new(body) {
        if let Event::Start(Tag::Link { dest_url, .. }) = &event {
            replays.extend(resolve_link(dest_url));
        } else if let Event::Code(command) = &event {
            others.extend(command.strip_prefix("prova run ").map(from_start));
        }
    }
    others.extend(figures.iter().filter_map(|link| resolve_link(link)));
    others.extend(corrections.iter().map(|entry| from_start(&entry.scenario)));
    for replay in others {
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
    let (list, time) = match kind {
        "sahne" => ("stages", "from"),
        "sekil" => ("figures", "from"),
        "cizim" => ("drawings", "at"),
        "an" => {
            let mut passages = scenes_of(page).iter().filter(|watch| watch.from.is_none());
            return passages.find_map(|WatchStep { scenario, to, marks, .. }| {
                let at = to.clone()?;
                (passage_anchor(scenario, &at) == id).then(|| Replay {
                    scenario: scenario.clone(),
                    at,
                    marks: marks.clone(),
                })
            });
        }
        _ => return None,
    };
    let field = |spec: &SyntaxNode, key: &str| Some(spec.get(key)?.text()?.to_owned());
    // Ids are unique only within a chapter, whose number also names its stage file.
    let files =
        SPECS.iter().filter(|(name, _)| name.starts_with(page.get(..2).unwrap_or_default()));
    let mut specs = files.filter_map(|(_, file)| file.get(list)).flat_map(SyntaxNode::items);
    let spec = specs.find(|spec| field(spec, "id").as_deref() == Some(id))?;
    let scenario = field(spec, "run")?;
    let stage =
        scenes_of(page).iter().find(|watch| watch.scenario == scenario && watch.from.is_some());
    let view = stage.and_then(|stage| stage.marks.view.clone());
    let at = field(spec, time).unwrap_or_default();
    Some(Replay { scenario, at, marks: SceneMarks { view, ..SceneMarks::default() } })
}

/// The part of a passage's anchor on the site that follows `an-`.
pub fn passage_anchor(scenario: &str, bookmark: &str) -> String {
    fold_case_and_diacritics(&format!("{scenario}-{bookmark}")).replace(' ', "-")
}

/// The scenes of a chapter as its lesson plays them. They are cached, because many links share a chapter.
fn scenes_of(page: &str) -> &'static [WatchStep] {
    static SCENES: LazyLock<OrderedMap<String, OnceLock<Vec<WatchStep>>>> = LazyLock::new(|| {
        embedded_assets::chapter_paths().into_iter().map(|path| (path, OnceLock::new())).collect()
    });
    let Some(scenes) = SCENES.get(&format!("book/src/{page}")) else { return &[] };
    scenes.get_or_init(|| {
        let lesson = load_lesson(page.trim_end_matches(".md"), Lang::Tr).and_then(Result::ok);
        let steps = lesson.into_iter().flat_map(|lesson| lesson.steps);
        steps
            .filter_map(|step| if let LessonStep::Watch(watch) = step { Some(watch) } else { None })
            .collect()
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
