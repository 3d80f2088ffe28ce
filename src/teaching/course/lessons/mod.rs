//! Chapters, the lesson steps that are made from them, and their quizzes.
//!
//! | File | Contents |
//! |---|---|
//! | `chapter` `markdown_to_blocks` | a chapter: front matter, timed passages, plain text |
//! | `chapter_pieces` `lesson_steps` | splits a chapter at its directives and into lesson steps |
//! | `lesson_scenes` `lesson_figures` | the runs, views, tables and charts of a lesson |
//! | `lesson_positions` | restores the learner's saved position after a chapter is edited |
//! | `quiz` `quiz_gift` | questions with known answers; quizzes in Moodle's GIFT format |
//! | `option_order` | the order in which options are shown |

pub mod chapter;
mod chapter_pieces;
mod lesson_figures;
pub(super) mod lesson_positions;
mod lesson_scenes;
#[doc(hidden)]
pub mod lesson_steps;
pub(super) mod markdown_to_blocks;
#[doc(hidden)]
pub mod option_order;
pub mod quiz;
#[doc(hidden)]
pub mod quiz_gift;
