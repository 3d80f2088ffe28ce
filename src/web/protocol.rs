//! The requests of the dashboard's page, and what the host asks of it.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

/// The first request.
#[derive(Debug, Default, Deserialize)]
#[serde(default)]
pub(crate) struct Start {
    pub(crate) lang: String,
    pub(crate) size: Option<(u16, u16)>,
    pub(crate) dark: bool,
    /// The reader prefers reduced motion.
    pub(crate) still: bool,
    /// What the browser has stored, by name.
    pub(crate) files: BTreeMap<String, String>,
    /// The fragment of the address, without `#`.
    pub(crate) fragment: String,
    /// Lowers the limit on the steps that a link may play.
    pub(crate) link_steps: Option<u64>,
}

/// A file from the user, with its bytes in Base64.
#[derive(Debug, Deserialize)]
pub(crate) struct Upload {
    pub(crate) name: String,
    pub(crate) bytes: String,
}

/// What becomes of files that are added.
#[derive(Clone, Copy, Debug, Deserialize, PartialEq, Eq)]
#[serde(rename_all = "snake_case")]
pub(crate) enum Purpose {
    /// At the kubectl prompt they wait for `-f`; elsewhere they are opened.
    Drop,
    /// They are opened as a new run.
    Open,
    /// They are applied to the open run.
    Apply,
    /// They wait for `-f`.
    Keep,
}

/// A key, a click or a button.
#[derive(Debug, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(crate) enum Input {
    /// A key by its name: `Enter`, `shift+right`.
    Key(String),
    /// Letters, one key each.
    Type(String),
    Paste(String),
    /// A button, by the English name of its command.
    Button(String),
    Click {
        column: u16,
        row: u16,
    },
    /// A sentence of the text version, from 1.
    Choose(usize),
    Scroll(i16),
    /// A share of the timeline, of 10,000.
    Scrub(u64),
    /// Ends a seek where it is.
    Stop,
}

/// Every later request.
#[derive(Debug, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(crate) enum Request {
    /// Columns and rows.
    Size(u16, u16),
    Dark(bool),
    Input(Input),
    /// Real time has passed; `idle` allows grading that nobody waits for.
    Tick {
        millis: u64,
        idle: bool,
    },
    /// Opens a link; `anyway`, even if it is of another version.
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
        purpose: Purpose,
    },
    /// Merges progress and exercise files into the stored ones.
    Import(Vec<Upload>),
    /// Asks for the diagnostics of a text in the editor.
    Check {
        name: String,
        text: String,
    },
    /// Replaces a stored file.
    Save {
        name: String,
        text: String,
    },
    /// The end of `kubectl edit`.
    Edited(String),
    /// Another tab has changed a stored file; with `conflict`, instead of our last write.
    Stored {
        name: String,
        text: Option<String>,
        conflict: bool,
    },
}

/// A file for the editor.
#[derive(Debug, Serialize)]
pub(crate) struct Document {
    pub(crate) name: String,
    pub(crate) text: String,
    pub(crate) readonly: bool,
}

/// Something that the page is to do.
#[derive(Debug, Serialize)]
#[serde(rename_all = "snake_case", tag = "do")]
pub(crate) enum Output {
    /// Shows a message; `anyway` is a fragment that the reader may still open.
    Message {
        text: String,
        bad: bool,
        anyway: Option<String>,
    },
    /// Opens the files of an exercise in the editor.
    Edit {
        name: String,
        files: Vec<Document>,
    },
    /// Opens a text that could not be loaded.
    Repair {
        name: String,
        text: String,
    },
    /// Opens the text of `kubectl edit`.
    EditObject {
        name: &'static str,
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
    Address {
        fragment: String,
    },
    /// Shows links: to the moment, or else why there is none, and to the lesson or exercise.
    Share {
        moment: Option<String>,
        why: Option<String>,
        place: Option<String>,
        own_text: bool,
    },
    Diagnostics {
        found: Vec<serde_json::Value>,
    },
}
