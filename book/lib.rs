//! The sources of the course book, as embedded files.
//!
//! A package can only embed files from its own directory, so this directory is a package.

use include_dir::{Dir, include_dir};

/// The folder `book/src`.
pub static CHAPTERS: Dir<'_> = include_dir!("$CARGO_MANIFEST_DIR/src");
/// The folder `book/quizzes`.
pub static QUIZZES: Dir<'_> = include_dir!("$CARGO_MANIFEST_DIR/quizzes");
/// The folder `book/stages`.
pub static STAGES: Dir<'_> = include_dir!("$CARGO_MANIFEST_DIR/stages");
/// The folder `book/theme`.
pub static THEME: Dir<'_> = include_dir!("$CARGO_MANIFEST_DIR/theme");
/// The file `book/corrections.ron`.
pub static CORRECTIONS: &str = include_str!("corrections.ron");
/// The file `book/rows.ron`.
pub static ROWS: &str = include_str!("rows.ron");

/// Compiles and runs the examples of the manual.
#[cfg(doctest)]
#[doc = include_str!("manual/library.md")]
struct LibraryPage;
