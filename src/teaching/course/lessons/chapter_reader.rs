//! Reads the body of a chapter into passages, in the order of the source. The guided lesson shows one
//! passage per step, and the notes beside a run show the same passages.
//!
//! The book's website finds the directives with the same parser, but converts them to HTML with its own code. The
//! appendix on the course notes has its own parser, in `assets/notes_appendix.rs`. Its links to scenes take their
//! view and seed from the chapter's lesson, so that they open what the lesson shows.

use crate::simulation_texts::Lang;

use super::block_commands::{BlockCommand, parse_block_commands};
use super::chapter::{ChapterPassage, PassageKind, ScenarioBookmark};
use super::directive_parser::{ChapterPart, Directive, split_chapter, subslice_line_number};
use super::figure_steps::step_figure_id;
use super::lesson_figures::figure_markdown;
use super::lesson_steps::FILE_NAME_LEVEL;
use super::markdown_to_blocks::{TextBlock, parse_blocks_keeping_backticks, push_plain_text};
use super::scene_marks::SceneMarks;

/// The maximum number of paragraphs after a command block that are shown beside its output.
const COMMENTS_MAX: usize = 2;

#[derive(Default)]
pub(super) struct ChapterReader<'t> {
    text: &'t str,
    /// The language of the figures, or `None` to leave them out.
    figures: Option<Lang>,
    pub(super) passages: Vec<ChapterPassage>,
    /// The arguments of each invalid scene directive, and its wrong mark if it has one.
    pub(super) errors: Vec<(&'t str, Option<String>)>,
    open: ChapterPassage,
    /// The Markdown that has been read since the last block directive and is not yet part of a passage.
    markdown: String,
    is_answer: bool,
    /// The id of the latest figure that is a step.
    step_figure: Option<&'t str>,
    /// The first passage of the current section. `None` before the first section.
    section: Option<usize>,
    /// Whether the current section corrects the course notes, so that only the site shows it.
    is_correction: bool,
}

impl<'t> ChapterReader<'t> {
    /// Reads `body`, which is a part of the file `text`.
    pub(super) fn read(text: &'t str, body: &'t str, figures: Option<Lang>) -> Self {
        let mut reader = ChapterReader { text, figures, ..ChapterReader::default() };
        reader.read_parts(body);
        reader.add_markdown(false);
        reader.end_section();
        reader
    }

    fn read_parts(&mut self, body: &'t str) {
        for part in split_chapter(body) {
            let ChapterPart::Directive(directive) = &part else {
                push_plain_text(&mut self.markdown, &part);
                continue;
            };
            let body = directive.body.unwrap_or_default();
            match directive.word {
                "ayar" | "cizim" | "dagilim" | "kurulu" => {
                    let figure = self.figures.and_then(|lang| figure_markdown(directive, lang));
                    self.markdown.push_str(&figure.unwrap_or_default());
                    self.read_parts(body);
                }
                "yanit" if self.step_figure == Some(directive.args) => self.add_figure_answer(body),
                "yanit" => {
                    self.add_markdown(false);
                    self.is_answer = true;
                    self.read_parts(body);
                    self.add_markdown(false);
                    self.is_answer = false;
                }
                "an" | "sahne" | "kubectl" | "manifest" | "tahmin" | "alistirma" | "sinama"
                | "duzeltme" | "sekil" => {
                    self.add_markdown(directive.is_literal());
                    self.add_block_directive(directive);
                }
                _ => push_plain_text(&mut self.markdown, &part),
            }
        }
    }

    /// Adds the answer to a figure's question. The notes beside a run have no figures, so they omit it.
    fn add_figure_answer(&mut self, body: &'t str) {
        self.add_markdown(false);
        if self.figures.is_some() {
            self.begin(PassageKind::FigureAnswer);
            self.read_parts(body);
            self.add_markdown(false);
        }
    }

    fn add_block_directive(&mut self, directive: &Directive<'t>) {
        self.step_figure = step_figure_id(directive).or(self.step_figure);
        let body = directive.body.unwrap_or_default();
        let name = directive.args.split_whitespace().next().unwrap_or_default().to_owned();
        match directive.word {
            "manifest" => self.add_blocks(&[
                TextBlock::Heading(FILE_NAME_LEVEL, name),
                TextBlock::Code(body.lines().map(str::to_owned).collect()),
            ]),
            "tahmin" => {
                self.begin(PassageKind::Prediction(name));
                self.add_blocks(&parse_blocks_keeping_backticks(body));
                self.close();
            }
            "alistirma" | "sinama" => {
                let task =
                    if directive.word == "sinama" { TextBlock::Quiz } else { TextBlock::Exercise };
                self.close();
                self.add_blocks(&[task(name)]);
                self.close();
            }
            "duzeltme" => self.is_correction = true,
            // The notes beside a run have no buttons, so they leave the caption out.
            "sekil" if self.figures.is_some() && step_figure_id(directive).is_some() => {
                self.begin(PassageKind::Figure(name));
                self.open.marks.line = subslice_line_number(self.text, directive.args);
                self.read_parts(body);
                self.add_markdown(false);
            }
            // On the website, a figure replaces the current picture, so it ends the current scene.
            "sekil" => {}
            _ => {
                if let Err(mark) = self.add_scene(directive) {
                    self.errors.push((directive.args, mark));
                }
            }
        }
    }

    /// Errors: the invalid mark, or `None` if the directive is unclosed or lacks a name or bookmark.
    fn add_scene(&mut self, directive: &Directive<'t>) -> Result<(), Option<String>> {
        // A directive that lacks its closing braces extends to the closing braces of the next directive.
        if directive.args.contains("{{") {
            return Err(None);
        }
        let (args, mut marks) = SceneMarks::parse(directive)?;
        let (name, bookmark) = args.split_first().ok_or(None)?;
        let moment = ScenarioBookmark { scenario: name.clone(), bookmark: bookmark.join(" ") };
        match directive.word {
            "sahne" => self.begin(PassageKind::Stage(moment.scenario, bookmark.first().cloned())),
            _ if moment.bookmark.is_empty() => return Err(None),
            "an" => {
                self.begin(PassageKind::Text);
                self.open.moment = Some(moment);
            }
            _ => {
                let introduction = self.take_introduction();
                self.begin(PassageKind::Commands(moment));
                self.add_blocks(introduction.as_slice());
                let (commands, _) = parse_block_commands(directive.body.unwrap_or_default(), 0);
                let lines = commands.iter().map(BlockCommand::on_one_line).collect();
                self.add_blocks(&[TextBlock::Code(lines)]);
                marks.checks = commands.into_iter().map(|command| command.check).collect();
            }
        }
        self.open.marks =
            SceneMarks { line: subslice_line_number(self.text, directive.args), ..marks };
        Ok(())
    }

    /// Removes and returns the paragraph that introduces a block of commands, unless it is a scene's only
    /// one.
    fn take_introduction(&mut self) -> Option<TextBlock> {
        let is_paragraph = |block: &TextBlock| matches!(block, TextBlock::Text(_));
        let can_spare = |last: &&mut ChapterPassage| {
            last.moment.is_some()
                && last.blocks.iter().filter(|block| is_paragraph(block)).count() > 1
        };
        let passage = match self.open.blocks.is_empty() {
            true => self.passages.last_mut().filter(can_spare)?,
            false => &mut self.open,
        };
        passage.blocks.pop_if(|block| is_paragraph(block))
    }

    /// Appends the first pending blocks to the open scene or command passage, and the rest as plain text.
    fn add_markdown(&mut self, precedes_listing: bool) {
        let blocks = parse_blocks_keeping_backticks(&std::mem::take(&mut self.markdown));
        let mut rest = blocks.as_slice();
        if !self.open.is_plain_text() {
            let count = match self.open.kind {
                PassageKind::Text => scene_text_length(rest),
                // The last paragraph introduces the next listing.
                PassageKind::Commands(_) => {
                    let is_comment = |block: &&TextBlock| matches!(block, TextBlock::Text(text) if !text.ends_with(':'));
                    let max = rest.len().saturating_sub(usize::from(precedes_listing));
                    rest.iter().take(max.min(COMMENTS_MAX)).take_while(is_comment).count()
                }
                PassageKind::Prediction(_) | PassageKind::Stage(..) => 0,
                PassageKind::Figure(_) | PassageKind::FigureAnswer => rest.len(),
            };
            self.add_blocks(&rest[..count]);
            self.close();
            rest = &rest[count..];
        }
        for block in rest {
            if let TextBlock::Heading(level, _) = block {
                self.end_section();
                // Every page already shows the title.
                if *level == 1 {
                    continue;
                }
                self.section = Some(self.passages.len());
            }
            self.add_blocks(std::slice::from_ref(block));
        }
    }

    fn add_blocks(&mut self, blocks: &[TextBlock]) {
        self.open.is_answer |= self.is_answer && !blocks.is_empty();
        self.open.blocks.extend_from_slice(blocks);
    }

    fn begin(&mut self, kind: PassageKind) {
        self.close();
        self.open.kind = kind;
    }

    /// Ends the open passage. A heading without text stays open, because it belongs to the next passage.
    fn close(&mut self) {
        let has_text =
            self.open.blocks.iter().any(|block| !matches!(block, TextBlock::Heading(..)));
        if has_text || !self.open.is_plain_text() {
            self.passages.push(std::mem::take(&mut self.open));
        }
    }

    fn end_section(&mut self) {
        self.close();
        if let (true, Some(first)) = (std::mem::take(&mut self.is_correction), self.section.take())
        {
            self.passages.truncate(first);
            self.open = ChapterPassage::default();
        }
    }
}

/// The number of blocks that are shown beside a scene. Tables and code need a page of their own.
fn scene_text_length(blocks: &[TextBlock]) -> usize {
    let is_prose = |block: &&TextBlock| matches!(block, TextBlock::Text(_) | TextBlock::Quote(_));
    let is_item = |block: &&TextBlock| matches!(block, TextBlock::Item(_));
    let prose = blocks.iter().take_while(is_prose).count();
    match blocks.get(prose) {
        None | Some(TextBlock::Heading(..)) => prose,
        // A paragraph stays with the list or the code that it introduces.
        Some(_) if prose > 1 => prose - 1,
        Some(_) => prose + blocks[prose..].iter().take_while(is_item).count(),
    }
}
