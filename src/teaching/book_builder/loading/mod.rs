//! Reads the book's sources, and parses the directives and RON files of its chapters.
//!
//! | File | Contents |
//! |---|---|
//! | `source_loader` `embedded_sources` | the book's source directory, read once; the built-in book, for use outside a checkout |
//! | `listings` | parsing of a page's manifests and kubectl blocks |
//! | `chapter_ron_schema` | a chapter's numbers, animations and sliders (`book/stages/NN.ron`) |
//! | `page_selection` | checking only some pages; counting runs |

pub mod chapter_ron_schema;
pub mod embedded_sources;
pub(super) mod listings;
pub mod page_selection;
pub mod source_loader;

pub use crate::course::directive_parser;
