//! The book generator: turns chapters with directives into pages whose claims are verified by runs.
//!
//! A chapter is Markdown with directives. `{{#iddia node-failure: EXPECTATION}}…{{/iddia}}` is a
//! sentence that stands only as long as the expectation holds in that scenario: the build plays
//! the scenario and fails, with the place of the sentence, when it does not. `{{#sayi fark}}49{{/sayi}}`
//! is a number that follows its run; when the run has moved far away, the build fails. It fails, too,
//! on a quantity that was typed and does not say why.
//!
//! | file | what lives there |
//! |---|---|
//! | `directive` | parsing of directives and their locations |
//! | `coverage` `chapter_structure` | coverage of the course's topics; the required structure of a chapter |
//! | `claim` | verifies a claim against a run of its scenario |
//! | `chapter_spec` | a chapter's numbers, animations and sliders (`book/stages/NN.ron`) |
//! | `measurements` `animation` `lane_state` `run_cache` | computes them with as few runs as possible |
//! | `run_inputs` `hardcoded_numbers` | a run's input values; hard-coded quantities |
//! | `turkish_numbers` `widgets` | number formatting; animations, predictions and sliders as HTML |
//! | `drawing` `sequence_diagram` `view_tables` | static pictures; sequence diagrams; dashboard tables |
//! | `worksheet` | printable worksheets |
//! | `quiz_html` | interactive quiz questions |
//! | `postprocess` `minify` | headings and language markup for screen readers; minification |
//! | `page` | expands directives to HTML with a text fallback |
//! | `sources` `embedded` | the book's source directory, read once; the built-in book, for use outside a checkout |
//! | `search` | the index for Turkish search |
//! | `build` `serve` | the mdBook build; a localhost server (feature `book`) |
//!
//! Proving needs no mdBook: `tests/course/book.rs` and `prova book check` do it in any build.
//!
//! Layer: 7
//! Imports: api, cluster, course, dashboard, kernel, lab, observe, raft, scenario, tell, texts, wire

pub mod animation;
#[cfg(feature = "book")]
pub mod build;
pub mod chapter_spec;
pub mod chapter_structure;
pub mod claim;
pub mod coverage;
pub mod directive;
pub mod drawing;
pub(crate) mod embedded;
pub mod hardcoded_numbers;
mod lane_state;
pub mod measurements;
pub mod minify;
pub mod page;
pub mod postprocess;
pub mod quiz_html;
pub mod run_cache;
pub mod run_inputs;
pub mod search;
pub mod sequence_diagram;
#[cfg(feature = "book")]
pub mod serve;
pub mod sources;
pub mod turkish_numbers;
pub mod view_tables;
pub mod widgets;
pub mod worksheet;

#[doc(hidden)]
pub use crate::aliases::book::*;

/// Something wrong in the book, with its place.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Fault {
    /// The file, seen from the folder of the project.
    pub file: String,
    /// The line, from 1.
    pub line: usize,
    /// What is wrong.
    pub what: String,
}

impl std::fmt::Display for Fault {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "{}:{}: {}", self.file, self.line, self.what)
    }
}
