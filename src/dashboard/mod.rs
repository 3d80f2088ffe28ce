//! The dashboard: shows a run beside its lesson, with playback, rewinding, branching and causal
//! explanations.
//!
//! Every screen begins as a *page*: what is to be said, with meaning and without looks
//! ([`model`]). A view is a pure function from a [`scene`] (the world at the cursor) to a page,
//! one file each. The [`app`] holds what a reader did (branches, panels, what is open) and makes a
//! [`screen`] of pages; renderers read the same screen, so all say the same: [`cells`] draws it
//! for a terminal, [`speak`] and [`plain`] make sentences, [`frame`] makes pictures.
//!
//! This module uses no terminal, thread, clock or file: keys come in as [`keys::Press`], time as
//! spans, and what is to be written goes out as an effect. So the same dashboard can run in a
//! terminal, in a test, in a picture of the book, and later in a browser.
//!
//! | file | what lives there |
//! |---|---|
//! | `model` `stops` | pages: text with roles, tables, maps, lanes, chains, series; their lines |
//! | `picture` | the cluster, or an election, as a picture |
//! | `diagram` | flow diagrams: an API call, a request, a work queue |
//! | `notable` | selection of important facts |
//! | `scene` | the input of a view |
//! | `views` | the views, one file each, and their list |
//! | `lesson` | the lesson's passages at a moment |
//! | `task` | an exercise: its task, the verdict on the last save, the hints so far |
//! | `keys` `bindings` | terminal-independent key presses; the table of default bindings |
//! | `keymap` `keyfile` | the effective keymap; the user's key bindings file |
//! | `app` | the state, and its updates on key presses and elapsed time |
//! | `screen` | the semantic model of a whole screen |
//! | `theme` `inks` | the styles of text roles; the colours of the picture |
//! | `cells` | renders a screen into terminal cells |
//! | `speak` `plain` | a page, and a screen, as sentences |
//! | `frame` | a screen as text, with ANSI colours, as SVG |
//!
//! Floor: 7
//! Imports: hosts, controllers, kernel, api, lab, observe, texts, tell, cluster, raft, wire, course, scenario, runtime, traffic, etcd

pub mod app;
pub mod bindings;
pub mod cells;
pub mod diagram;
pub mod frame;
pub mod inks;
pub mod keyfile;
pub mod keymap;
pub mod keys;
pub mod lesson;
pub mod model;
pub mod notable;
pub mod picture;
pub mod plain;
pub mod scene;
pub mod screen;
pub mod speak;
pub mod stops;
pub mod task;
pub mod theme;
pub mod views;
