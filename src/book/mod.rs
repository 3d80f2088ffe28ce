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
//! | `coverage` `model` | coverage of the course's topics; the required structure of a chapter |
//! | `claim` | verifies a claim against a run of its scenario |
//! | `stage` | a chapter's numbers, animations and sliders (`book/stages/NN.ron`) |
//! | `play` `scene` `sight` `playbill` | computes them with as few runs as possible |
//! | `input` `typed` | a run's input values; hard-coded quantities |
//! | `number` `show` | number formatting; animations, predictions and sliders as HTML |
//! | `drawing` `talk` `figure` | static pictures; sequence diagrams; dashboard tables |
//! | `sheet` | printable worksheets |
//! | `question` | interactive quiz questions |
//! | `finish` `lean` | headings and language markup for screen readers; minification |
//! | `page` | expands directives to HTML with a text fallback |
//! | `shelf` | the book's source directory, read once |
//! | `search` | the index for Turkish search |
//! | `build` `serve` | the mdBook build; a localhost server (feature `book`) |
//!
//! Proving needs no mdBook: `tests/book.rs` and `prova book check` do it in any build.
//!
//! Floor: 7
//! Imports: api, cluster, course, dashboard, kernel, lab, observe, raft, scenario, tell, texts, wire

#[cfg(feature = "book")]
pub mod build;
pub mod claim;
pub mod coverage;
pub mod directive;
pub mod drawing;
pub mod figure;
pub mod finish;
pub mod input;
pub mod lean;
pub mod model;
pub mod number;
pub mod page;
pub mod play;
pub mod playbill;
pub mod question;
pub mod scene;
pub mod search;
#[cfg(feature = "book")]
pub mod serve;
pub mod sheet;
pub mod shelf;
pub mod show;
mod sight;
pub mod stage;
pub mod talk;
pub mod typed;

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
