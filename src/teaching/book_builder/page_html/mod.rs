//! Renders the contents of a page as HTML that is readable without scripts.
//!
//! | File | Contents |
//! |---|---|
//! | `directive_expansion` | expands directives to HTML with a text fallback |
//! | `interactive_widgets` | animations, predictions and sliders |
//! | `listing_html` | manifests and kubectl blocks |
//! | `quiz_html` | interactive quiz questions |
//! | `worksheet` | printable worksheets |
//! | `course_routes` | the table of the short course, and the notes on optional sections |
//! | `glossary` | terms, and the English term at first use |
//! | `workbench_attributes` | the HTML attributes that the workbench reads from a chapter |

mod course_routes;
pub mod directive_expansion;
pub(super) mod glossary;
pub mod interactive_widgets;
mod listing_html;
pub mod quiz_html;
mod workbench_attributes;
pub mod worksheet;
