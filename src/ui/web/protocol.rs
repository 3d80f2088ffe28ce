//! The messages between the dashboard page and its worker.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

/// The request that the page sends first, to initialize the dashboard.
#[derive(Debug, Default, Deserialize)]
#[serde(default)]
#[serde(rename = "Start")]
pub(crate) struct StartRequest {
    pub(crate) lang: String,
    pub(crate) size: Option<(u16, u16)>,
    pub(crate) dark: bool,
    /// Whether the user prefers reduced motion.
    pub(crate) still: bool,
    /// The files in browser storage, by name.
    pub(crate) files: BTreeMap<String, String>,
    /// The URL fragment, without the leading `#`.
    pub(crate) fragment: String,
    /// An optional, reduced limit on the number of simulation steps that opening a link may run.
    pub(crate) link_steps: Option<u64>,
}

/// A file from the user, with its bytes in Base64.
#[derive(Debug, Deserialize)]
pub(crate) struct Upload {
    pub(crate) name: String,
    pub(crate) bytes: String,
}

/// How uploaded files are used.
#[derive(Clone, Copy, Debug, Deserialize, PartialEq, Eq)]
#[serde(rename_all = "snake_case")]
#[serde(rename = "Purpose")]
pub(crate) enum UploadPurpose {
    /// If the kubectl prompt is open, the files are kept for use with `-f`. Otherwise they are opened.
    Drop,
    /// Opens the files as a new run.
    Open,
    /// Applies the files to the open run.
    Apply,
    /// Keeps the files so that a later kubectl command can read them with `-f`.
    Keep,
}

/// A user input event: a key press, a mouse click or a button press.
#[derive(Debug, Deserialize)]
#[serde(rename_all = "snake_case")]
#[serde(rename = "Input")]
pub(crate) enum PageInput {
    /// A key press, identified by a key name such as `Enter` or `shift+right`.
    Key(String),
    /// Text, sent as one key press per character.
    Type(String),
    Paste(String),
    /// A button press, identified by the English name of the button's command.
    Button(String),
    Click {
        column: u16,
        row: u16,
    },
    /// Selects a sentence of the accessible text by 1-based index.
    Choose(usize),
    Scroll(i16),
    /// Seeks to a timeline position from 0 to 10,000.
    Scrub(u64),
    /// Cancels a seek at the current position.
    Stop,
}

/// A request after startup.
#[derive(Debug, Deserialize)]
#[serde(rename_all = "snake_case")]
#[serde(rename = "Request")]
pub(crate) enum PageRequest {
    /// Resizes the screen to the given columns and rows.
    Size(u16, u16),
    Dark(bool),
    Input(PageInput),
    /// Reports that real time has elapsed. If `idle` is set, background grading may run.
    Tick {
        millis: u64,
        idle: bool,
    },
    /// Opens a link. `anyway` ignores a version mismatch.
    Link {
        fragment: String,
        anyway: bool,
    },
    /// Asks for the fragment that the address bar should show.
    Address,
    Share,
    Download,
    Add {
        files: Vec<Upload>,
        purpose: UploadPurpose,
    },
    /// Opens the editor's own manifest as a new run, or applies it to the open one.
    Typed {
        text: String,
        purpose: UploadPurpose,
    },
    /// The page's drafts and answers in forms, for the `Import`, `Export` or `Contents` that follows.
    Unchecked(BTreeMap<String, String>),
    /// The page is about to replace this file of an exercise.
    KeepAnswer(String),
    /// Merges progress and exercise files into the stored ones.
    Import(Vec<Upload>),
    /// The page has exported the stored files, and asks for a warning if solved exercises no longer pass.
    Export,
    /// Asks which files of the workspace are answers, and for the titles of all.
    Contents,
    /// Restores one part of a kept copy of an exam, or all of its parts.
    RestoreExam {
        name: String,
        part: Option<usize>,
    },
    /// Requests diagnostics for the text in the editor.
    Check {
        name: String,
        text: String,
    },
    /// Replaces a stored file.
    Save {
        name: String,
        text: String,
    },
    /// The text saved by `kubectl edit`.
    Edited(String),
    /// Another tab changed a stored file. `conflict` is set if that change took precedence over a write from
    /// this tab.
    Stored {
        name: String,
        text: Option<String>,
        conflict: bool,
    },
}

/// A file for the editor.
#[derive(Debug, Serialize)]
pub(crate) struct EditorDocument {
    pub(crate) name: String,
    pub(crate) text: String,
    pub(crate) readonly: bool,
}

/// A command for the page.
#[derive(Debug, Serialize)]
#[serde(rename_all = "snake_case", tag = "do")]
pub(crate) enum PageCommand {
    /// Shows a message. `anyway` is the URL fragment of a link that the user can choose to open despite the
    /// message.
    Message {
        text: String,
        bad: bool,
        anyway: Option<String>,
    },
    /// Opens the files of an exercise in the editor.
    Edit {
        name: String,
        files: Vec<EditorDocument>,
    },
    /// Opens a file that failed to load in the editor, so that the user can fix it.
    Repair {
        name: String,
        text: String,
    },
    /// Opens an object in the editor for `kubectl edit`, or a file for `vi`.
    EditObject {
        name: String,
        text: String,
    },
    Download {
        name: String,
        text: String,
    },
    /// Says that the session is too large to be stored, and offers to download it.
    Unstored {
        text: String,
    },
    /// Says that a file is not stored. Unlike a `Message`, this is not replaced by the file's errors.
    FileNotStored {
        text: String,
    },
    Address {
        fragment: String,
    },
    /// Shows the link to the current time (or the reason there is none), and the lesson or exercise link.
    Share {
        moment: Option<String>,
        why: Option<String>,
        #[serde(rename = "place")]
        course_link: Option<String>,
        own_text: bool,
    },
    /// Says that a passing answer was replaced, and is now this kept version.
    AnswerKept {
        version: String,
    },
    /// Describes the workspace.
    Contents {
        /// The names of the files that `prova grade` reads.
        answers: Vec<String>,
        /// What a learner calls each file, by name.
        titles: BTreeMap<String, String>,
    },
    Diagnostics {
        found: Vec<serde_json::Value>,
    },
}
