//! The dashboard: shows a run beside its lesson, with playback, rewinding, branching and causal
//! explanations.
//!
//! Every screen begins as a *page*: what is to be said, with meaning and without looks
//! ([`page_model`]). A view is a pure function from a [`view_context`] (the world at the cursor) to a page,
//! one file each. The [`app`] holds what a reader did (branches, panels, what is open) and makes a
//! [`screen_model`] of pages; renderers read the same screen, so all say the same: [`cells`] draws it
//! for a terminal, [`screen_reader`] and [`plain_text_renderer`] make sentences, [`screen_export`] makes pictures.
//!
//! This module uses no terminal, thread, clock or file: keys come in as [`key_press::Press`], time as
//! spans, and what is to be written goes out as an effect. So the same dashboard can run in a
//! terminal, in a test, in a picture of the book, and in a browser.
//!
//! | file | what lives there |
//! |---|---|
//! | `page_model` `selectable_lines` | pages: text with roles, tables, maps, lanes, chains, series; their lines |
//! | `picture` | the cluster, an election or a chart as a picture |
//! | `flow_diagram_model` | flow diagrams: an API call, a request, a work queue |
//! | `autoscaling` | an autoscaler's decisions, and the load behind them |
//! | `notable_facts` | selection of important facts |
//! | `view_context` | the input of a view |
//! | `views` | the views, one file each, and their list |
//! | `lesson_panel` | the lesson's passages at a moment |
//! | `lesson_card` `lesson_prose` | the guided path's part of a screen; a chapter's text as its paragraphs |
//! | `exercise_panel` | an exercise: its task, the verdict on the last save, the hints so far |
//! | `key_press` `default_key_bindings` | terminal-independent key presses; the table of default bindings |
//! | `effective_keymap` `key_bindings_parser` | the effective keymap; the user's key bindings file |
//! | `app` | the state, and its updates on key presses and elapsed time |
//! | `hosting` | what the terminal and the browser do alike with effects |
//! | `screen_model` | the semantic model of a whole screen |
//! | `theme` `color_palette` | the styles of text roles; the colours of the picture |
//! | `cells` | renders a screen into terminal cells |
//! | `screen_reader` `plain_text_renderer` | a page, and a screen, as sentences |
//! | `screen_export` | a screen as text, with ANSI colours, as SVG |
//!
//! Layer: 7
//! Imports: hosts, controllers, kernel, api, lab, observe, texts, narration, cluster, raft, wire, course, scenario, runtime, traffic, etcd

// Modules have the same `crate::` path in every package.
extern crate self as dashboard;
use prova_course as course;
use prova_run::{
    api, cluster, controllers, etcd, hosts, kernel, lab, narration, observe, raft, runtime,
    scenario, traffic, wire,
};
use prova_texts as texts;

mod aliases;
pub mod app;
pub mod autoscaling;
pub mod cells;
pub mod color_palette;
pub mod default_key_bindings;
pub mod effective_keymap;
pub mod exercise_panel;
pub mod flow_diagram_model;
#[doc(hidden)]
pub mod hosting;
pub mod key_bindings_parser;
pub mod key_press;
#[doc(hidden)]
pub mod lesson_card;
pub mod lesson_panel;
mod lesson_prose;
pub mod notable_facts;
pub mod page_model;
pub mod picture;
pub mod plain_text_renderer;
pub mod screen_export;
pub mod screen_model;
pub mod screen_reader;
pub mod selectable_lines;
pub mod theme;
pub mod view_context;
pub mod views;

#[doc(hidden)]
pub use crate::aliases::dashboard::*;
