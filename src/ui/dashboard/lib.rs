//! The dashboard: shows a run beside its lesson, with playback, rewinding, branching and causal
//! explanations.
//!
//! Every screen starts as a *page*: semantic content without styling ([`page_model`]). A view, one per file,
//! is a pure function from a [`view_context`] (the state at the cursor) to a page. The [`app`] holds the
//! user's state (branches, panels, open items) and builds a [`screen_model`] from pages. All renderers use
//! that model: [`cells`] draws it for a terminal, [`screen_reader`] and [`plain_text_renderer`] produce
//! sentences, and [`screen_export`] produces images.
//!
//! This package uses no terminal, thread, clock or file. Keys are passed in as [`key_press::KeyPress`], time
//! as spans, and writes are returned as effects. The same dashboard therefore runs in a terminal, in tests,
//! for the book's figures and in a browser.
//!
//! | File | Contents |
//! |---|---|
//! | `page_model` `selectable_lines` | page content and selectable lines |
//! | `picture` | models of the cluster map, elections and charts |
//! | `flow_diagram_model` | flow diagrams: an API call, a request, a work queue |
//! | `notable_facts` | selection of the important recorded events (facts) |
//! | `view_context` | the input of a view |
//! | `views` | the views and their registry |
//! | `lesson_panel` | the lesson text for the current time |
//! | `lesson_card` `lesson_prose` | the guided path's view model and paragraph formatting |
//! | `scene_items` `scene_frames` | what a page draws; the frame at which a scene of a lesson stops |
//! | `fault_toggles` | the buttons of a live figure, for the terminal and the browser |
//! | `exercise_panel` | an exercise's task, latest verdict and hints |
//! | `key_press` `default_key_bindings` | terminal-independent key presses; the table of default bindings |
//! | `effective_keymap` `key_bindings_parser` | the effective keymap; the user's key bindings file |
//! | `app` | application state and event handling |
//! | `hosting` | effect handling shared by the terminal and the browser |
//! | `screen_model` | the semantic model of a whole screen |
//! | `theme` `color_palette` | the style of each kind of text; the colours of diagrams |
//! | `cells` | renders a screen into terminal cells |
//! | `screen_reader` `plain_text_renderer` | plain-text descriptions of pages and screens |
//! | `screen_export` | export to text, ANSI and SVG |

extern crate self as dashboard;
use prova_api as api;
use prova_ask as ask;
use prova_cluster as cluster;
use prova_controllers as controllers;
use prova_course as course;
use prova_etcd as etcd;
use prova_hosts as hosts;
use prova_kernel as kernel;
use prova_narration as narration;
use prova_node::runtime;
use prova_observe as observe;
use prova_prompt_shell as prompt_shell;
use prova_raft as raft;
use prova_runner as runner;
use prova_scenario as scenario;
use prova_traffic as traffic;
use prova_ui_texts as ui_texts;
use prova_wire as wire;

pub mod app;
pub mod cells;
pub mod color_palette;
pub mod default_key_bindings;
pub mod effective_keymap;
pub mod exercise_panel;
pub mod fault_toggles;
pub mod flow_diagram_model;
pub mod hosting;
pub mod key_bindings_parser;
pub mod key_press;
pub mod lesson_card;
pub mod lesson_panel;
mod lesson_prose;
pub mod notable_facts;
pub mod page_model;
pub mod picture;
pub mod plain_text_renderer;
pub mod scene_frames;
pub mod scene_items;
pub mod screen_export;
pub mod screen_model;
pub mod screen_reader;
pub mod selectable_lines;
pub mod theme;
pub mod view_context;
pub mod views;
