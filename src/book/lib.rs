//! The book generator: turns chapters with directives into pages whose claims are verified by runs.
//!
//! A chapter is Markdown with directives. `{{#iddia node-failure: EXPECTATION}}…{{/iddia}}` marks a claim:
//! the build runs the scenario and fails at that sentence if the expectation does not hold. `{{#sayi
//! fark}}49{{/sayi}}` is a number that is updated from its run; the build fails if the value drifts too far.
//! It also fails on a hard-coded quantity without a stated reason.
//!
//! | File | Contents |
//! |---|---|
//! | `directive_parser` | parsing of directives and their locations |
//! | `topic_coverage` `chapter_structure_check` | coverage of the course's topics; the required structure of a chapter |
//! | `claim_verification` | verifies a claim against a run of its scenario |
//! | `chapter_ron_schema` | a chapter's numbers, animations and sliders (`book/stages/NN.ron`) |
//! | `scenario_measurements` `animation_model` `animation_lane_state` `run_cache` | computes numbers and animations with as few runs as possible |
//! | `scenario_input_values` `hardcoded_number_check` | a run's input values; hard-coded quantities |
//! | `turkish_numbers` `interactive_widgets` | number formatting; animations, predictions and sliders as HTML |
//! | `static_cluster_picture` `sequence_diagram` `dashboard_view_tables` | static pictures; sequence diagrams; dashboard tables |
//! | `listings` `manifest_check` `kubectl_transcripts` `listing_html` | manifests and kubectl blocks: parsing, checking, running, HTML |
//! | `figure_stills` `figure_html` | still images and HTML of interactive figures |
//! | `distribution_figures` | distributions over many seeds, beside published quantiles |
//! | `lesson_figures` | tables and charts as text, for the lessons in the terminal |
//! | `glossary` | terms, and the English term at first use |
//! | `page_selection` | checking only some pages; counting runs |
//! | `english_edition` `translation_overlay` `translation_check` `english_numbers` | assembly, overlay files, checks and number parsing for the English edition |
//! | `student_edition` | the book without the solutions and the teacher's guide |
//! | `worksheet` | printable worksheets |
//! | `quiz_html` | interactive quiz questions |
//! | `html_postprocess` `minify` | headings and language markup for screen readers; minification |
//! | `directive_expansion` | expands directives to HTML with a text fallback |
//! | `source_loader` `embedded_sources` | the book's source directory, read once; the built-in book, for use outside a checkout |
//! | `dashboard_page` | the standalone dashboard page |
//! | `workbench_attributes` `workbench_pages` `theme_bundle` | what the workbench reads in a chapter; its panel and pages; its scripts |
//! | `search` | the search index |
//! | `build` `serve` | the mdBook build; a localhost server (feature `book`) |
//! | `browser_links` `web_engine` `site_inventory` | links into the dashboard page; the engine folder; the list of a site's files |
//!
//! Verification does not need mdBook: `tests/course/book.rs` and `prova book check` work in any build.
//!
//! Layer: 7
//! Imports: api, cluster, course, dashboard, figures, kernel, lab, observe, raft, scenario, narration, texts, wire

// Modules have the same `crate::` path in every package.
extern crate self as book;
use prova_course as course;
use prova_dashboard as dashboard;
use prova_figures as figures;
use prova_run::{api, cluster, kernel, lab, narration, observe, raft, scenario, wire};
use prova_texts as texts;

mod aliases;
mod animation_lane_state;
pub mod animation_model;
#[cfg(feature = "book")]
mod browser_links;
#[cfg(feature = "book")]
pub mod build;
pub mod chapter_ron_schema;
pub mod chapter_structure_check;
pub mod claim_verification;
#[cfg(feature = "book")]
pub(crate) mod dashboard_page;
pub mod dashboard_view_tables;
pub mod directive_expansion;
pub mod directive_parser;
#[doc(hidden)]
pub mod distribution_figures;
pub mod embedded_sources;
mod english_edition;
mod english_numbers;
mod figure_html;
#[doc(hidden)]
pub mod figure_stills;
mod glossary;
pub mod hardcoded_number_check;
pub mod html_postprocess;
pub mod interactive_widgets;
#[doc(hidden)]
pub mod kubectl_transcripts;
mod lesson_figures;
mod listing_html;
mod listings;
mod manifest_check;
pub mod minify;
#[doc(hidden)]
pub mod page_selection;
pub mod quiz_html;
pub mod run_cache;
pub mod scenario_input_values;
pub mod scenario_measurements;
pub mod search;
pub mod sequence_diagram;
#[cfg(feature = "book")]
pub mod serve;
#[cfg(feature = "book")]
pub mod site_inventory;
pub mod source_loader;
pub mod static_cluster_picture;
#[cfg(feature = "book")]
mod student_edition;
#[cfg(feature = "book")]
mod theme_bundle;
pub mod topic_coverage;
mod translation_check;
mod translation_overlay;
pub mod turkish_numbers;
#[cfg(feature = "book")]
pub mod web_engine;
mod workbench_attributes;
#[cfg(feature = "book")]
mod workbench_pages;
pub mod worksheet;

#[doc(hidden)]
pub use crate::aliases::book::*;

/// An error in the book's sources, with its location.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct BookError {
    /// The file path, relative to the project root.
    pub file: String,
    /// The 1-based line number.
    pub line: usize,
    /// The error message.
    pub what: String,
}

impl BookError {
    fn in_file(file: &str, (line, message): (usize, String)) -> BookError {
        BookError { file: file.to_owned(), line, what: message }
    }
}

impl std::fmt::Display for BookError {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "{}:{}: {}", self.file, self.line, self.what)
    }
}
