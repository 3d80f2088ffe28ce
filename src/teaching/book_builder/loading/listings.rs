//! Parses the listings of a page: its `manifest` and `kubectl` directives.

use crate::course::block_commands::{BlockCommand, parse_block_commands};
use crate::course::scene_marks::SceneMarks;
use crate::ui_texts::book_listings::ListingText;
use crate::ui_texts::{Key as _, Lang};

use super::directive_parser::{Directive, parse_all_directives, split_args, subslice_line_number};

/// The longest manifest line that a lesson can show untruncated in an 80-column terminal.
const MAX_COLUMNS: usize = 76;

/// A line number and an error message.
pub(crate) type PageProblem = (usize, String);

/// A YAML file that a page shows.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct ManifestListing<'t> {
    pub(crate) name: String,
    /// The scenario whose objects the manifest must match.
    pub(crate) scenario: Option<String>,
    pub(crate) yaml: &'t str,
    /// The line of the page on which the YAML begins.
    pub(crate) line: usize,
}

/// Commands that run at a given time in a scenario.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct KubectlBlock {
    pub(crate) scenario: String,
    /// When to run the commands, given as a bookmark name or a time.
    pub(crate) at: String,
    pub(crate) commands: Vec<BlockCommand>,
    pub(crate) marks: SceneMarks,
    pub(crate) line: usize,
}

/// The parsed listings of a page, and any parse errors.
#[derive(Debug, Default)]
pub(crate) struct Listings<'t> {
    pub(crate) manifests: Vec<ManifestListing<'t>>,
    /// The blocks, each with its [`block_key`].
    pub(crate) blocks: Vec<(String, KubectlBlock)>,
    pub(crate) problems: Vec<PageProblem>,
    /// The lines of manifests that are too wide for the book.
    pub(crate) wide_lines: Vec<PageProblem>,
}

impl<'t> Listings<'t> {
    pub(crate) fn parse(page: &'t str, lang: Lang) -> Listings<'t> {
        let mut listings = Listings::default();
        for directive in parse_all_directives(page) {
            let body = directive.body.unwrap_or_default();
            match directive.word {
                "manifest" => {
                    listings.add_manifest(&directive, subslice_line_number(page, body), lang)
                }
                "kubectl" => {
                    match parse_block(&directive, subslice_line_number(page, body), lang) {
                        Ok(block) => listings.blocks.push((block_key(&directive), block)),
                        Err(problem) => listings.problems.push(problem),
                    }
                }
                _ => {}
            }
        }
        listings
    }

    fn add_manifest(&mut self, directive: &Directive<'t>, line: usize, lang: Lang) {
        let mut args = split_args(directive.args).into_iter();
        let name = args.next().filter(|name| name.ends_with(".yaml") && !name.contains('/'));
        let (Some(name), scenario, None) = (name, args.next(), args.next()) else {
            self.problems.push((directive.line, ListingText::ManifestUsage.text(lang).to_owned()));
            return;
        };
        if self.manifests.iter().any(|other| other.name == name) {
            self.problems
                .push((directive.line, ListingText::DuplicateName.fill(lang, &[("name", &name)])));
        }
        let yaml = directive.body.unwrap_or_default();
        for (line, width) in (line..).zip(yaml.lines().map(|text| text.chars().count())) {
            if width > MAX_COLUMNS {
                let args = [("width", width.to_string()), ("most", MAX_COLUMNS.to_string())];
                self.wide_lines.push((line, ListingText::TooWide.fill(lang, &args)));
            }
        }
        self.manifests.push(ManifestListing { name, scenario, yaml, line });
    }
}

/// Returns a key that identifies a `kubectl` block within its page. The key is the same in every language
/// edition.
pub(crate) fn block_key(directive: &Directive<'_>) -> String {
    let lines = directive.body.unwrap_or_default().lines().map(str::trim);
    let lines: Vec<&str> = lines.filter(|line| !line.is_empty()).collect();
    format!("{}\n{}", split_args(directive.args).join(" "), lines.join("\n"))
}

fn parse_block(
    directive: &Directive<'_>,
    first_line: usize,
    lang: Lang,
) -> Result<KubectlBlock, PageProblem> {
    let (args, marks) = SceneMarks::parse(directive).unwrap_or_default();
    let Ok([scenario, at]) = <[String; 2]>::try_from(args) else {
        return Err((directive.line, ListingText::KubectlUsage.text(lang).to_owned()));
    };
    let (commands, invalid) = parse_block_commands(directive.body.unwrap_or_default(), first_line);
    if let Some((line, text)) = invalid.first() {
        return Err((*line, ListingText::BadLine.fill(lang, &[("line", text)])));
    }
    if commands.is_empty() {
        return Err((directive.line, ListingText::NoCommand.text(lang).to_owned()));
    }
    Ok(KubectlBlock { scenario, at, commands, marks, line: directive.line })
}
