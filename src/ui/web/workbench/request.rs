//! The workbench's requests, which `book/theme/workbench-protocol.d.ts` documents.

use std::collections::BTreeMap;

use prova_figures::{Switch, TimedStep};
use serde::Deserialize;

use crate::protocol::Upload;

/// A map from names to text values.
pub(super) type Texts = BTreeMap<String, String>;

#[derive(Debug, Deserialize)]
#[serde(rename_all = "snake_case", tag = "do")]
pub(super) enum Request {
    Layout(Layout),
    Tick { millis: u64 },
    Scene(Box<Scene>),
    Exercise { id: String },
    Practice { topic: Option<String>, level: Option<u8>, seed: Option<u64> },
    Topics,
    Exam { code: String, part: Option<usize> },
    HandIn,
    Link { fragment: String, anyway: Option<bool> },
    Play { on: bool },
    Seek { at: u64 },
    View { key: String },
    Press { key: String },
    Select { key: Option<String> },
    Act { key: String },
    CloseFork,
    Undo,
    Reset,
    Input { data: String },
    Run { text: String, files: Option<Texts>, drafts: Option<Texts>, own: Option<bool> },
    Edited { text: String },
    Lint { name: String, text: String },
    Save { files: Texts },
    Check { answers: Option<Texts> },
    ShowVerdict,
    Hint,
    Solution,
    Predict { chapter: String, name: String, option: usize },
    Quiz { chapter: String, id: String, answer: String },
    Read { chapter: String, finished: Option<bool> },
    Share,
    Download,
    HandOver,
    Unchecked { files: Texts },
    Stored { name: String, text: Option<String>, conflict: bool },
    Import { files: Vec<Upload> },
    Export,
    Contents,
    RestoreExam { name: String, part: Option<usize> },
}

#[derive(Clone, Copy, Debug, Deserialize)]
pub(super) struct Layout {
    pub(super) columns: Option<u16>,
    pub(super) rows: Option<u16>,
    pub(super) narrow: Option<bool>,
    pub(super) picture: Option<bool>,
    pub(super) objects: Option<bool>,
}

#[derive(Clone, Debug, Deserialize)]
#[serde(untagged)]
pub(super) enum Moment {
    Millis(u64),
    /// A duration or a bookmark.
    Named(String),
}

#[derive(Clone, Debug, Default, Deserialize)]
#[serde(default)]
pub(super) struct Scene {
    pub(super) id: String,
    pub(super) scenario: String,
    pub(super) seed: Option<u64>,
    pub(super) kind: Option<String>,
    pub(super) layer: Option<String>,
    pub(super) from: Option<Moment>,
    pub(super) until: Option<Moment>,
    /// How many milliseconds playback continues after `until`.
    pub(super) after: u64,
    pub(super) at: Option<Moment>,
    pub(super) shows: Option<SceneGoal>,
    pub(super) pace: Option<u64>,
    /// A setting and the value that it has in this scene.
    pub(super) setting: Option<(String, String)>,
    /// The period of the longer scene that this one belongs to. A chart shows all of it.
    pub(super) whole: Option<(u64, u64)>,
    pub(super) keys: Vec<String>,
    pub(super) buttons: Vec<String>,
    pub(super) switches: Vec<Switch>,
    pub(super) actions: Vec<TimedStep>,
    pub(super) files: Texts,
    /// The commands that the page suggests for this scene.
    pub(super) commands: Vec<String>,
    pub(super) script: Script,
    /// Whether the scene waits for the reader's prediction.
    pub(super) predicting: bool,
}

/// The `shows` mark of a scene, with the view to which it applies and the bookmark at which the search starts.
#[derive(Clone, Debug, Deserialize)]
pub(super) struct SceneGoal {
    pub(super) conditions: String,
    pub(super) view: Option<String>,
    pub(super) since: Moment,
}

/// How the scenario's own steps are handled.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(super) enum Script {
    #[default]
    Kept,
    Removed,
    /// The steps are removed when the user injects the first fault.
    Replaceable,
    /// The steps after the scene's `at` are removed.
    Cut,
}
