//! The file that `--trace` and `--record` write: one JSON object a line.
//!
//! ```json
//! {"prova":"recording","v":1,"version":"0.2.0","engine":"…","files":["a.ron"],"seed":1,"texts":{…}}
//! {"v":1,"n":0,"t_ns":…,"what":"raft.role",…}
//! {"checkpoint":{"t_ns":10000000000,"delivered":9120,"digest":"…"}}
//! ```
//!
//! The header carries the texts, so a recording replays where the files are not. A recording has
//! no lines of events; a trace has.

use std::io::{BufWriter, Write as _};

use serde::{Deserialize, Serialize};
use serde_json::json;

use crate::kernel::OrderedMap;
use crate::lab::{Checkpoint, Run};
use crate::observe::{FactId, Observation, trace_lines};
use crate::scenario::Overrides;
use crate::texts::Key as _;
use crate::texts::Lang;
use crate::texts::cli::Talk;
use crate::texts::escaping::{printable, restored_json};

use crate::cli::engine_fingerprint::Build;
use crate::cli::prepared_run::Prepared;
use crate::cli::reports::output_files::Destination;
use crate::cli::run_playback_loop::Reader;

/// The version of the form.
pub(in crate::cli) const VERSION: u32 = 1;

/// The first line.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(in crate::cli) struct Header {
    /// Always `recording`.
    prova: String,
    /// The version of the form.
    v: u32,
    /// The version of Prova.
    pub(in crate::cli) version: String,
    /// The fingerprint of its engine; 0.1.0 wrote none.
    #[serde(default)]
    pub(in crate::cli) engine: Option<String>,
    /// The names that were loaded.
    pub(in crate::cli) files: Vec<String>,
    /// The seed.
    pub(in crate::cli) seed: u64,
    /// `--nodes`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(in crate::cli) nodes: Option<u32>,
    /// `--until`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(in crate::cli) until: Option<String>,
    /// `--set`.
    #[serde(default)]
    pub(in crate::cli) set: Vec<String>,
    /// `--create-namespace`.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub(in crate::cli) create_namespace: bool,
    /// Folders of which all manifests were named.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub(in crate::cli) folders: Vec<String>,
    /// The entries of `--catalog`; they are among the texts.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub(in crate::cli) catalog: Vec<String>,
    /// Whether lines of events follow.
    #[serde(default)]
    pub(in crate::cli) events: bool,
    /// Every text that was read.
    pub(in crate::cli) texts: OrderedMap<String, String>,
}

impl Header {
    /// The header for a run that is about to be played.
    pub(in crate::cli) fn of(staged: &Prepared, seed: u64, events: bool) -> Self {
        let Build { version, engine } = Build::current();
        Header {
            prova: "recording".to_owned(),
            v: VERSION,
            version,
            engine,
            files: staged.names.clone(),
            seed,
            nodes: staged.overrides.nodes,
            until: staged.overrides.until.clone(),
            set: staged.overrides.settings.clone(),
            create_namespace: staged.overrides.namespaces,
            folders: staged.overrides.folders.clone(),
            catalog: staged.shelf.catalog.clone(),
            events,
            texts: staged.shelf.read_so_far(),
        }
    }

    /// What stood in place of the files' words.
    pub(in crate::cli) fn overrides(&self) -> Overrides {
        Overrides {
            seed: Some(self.seed),
            until: self.until.clone(),
            nodes: self.nodes,
            settings: self.set.clone(),
            namespaces: self.create_namespace,
            folders: self.folders.clone(),
        }
    }
}

/// A recording, read.
#[derive(Clone, Debug)]
pub(in crate::cli) struct Recording {
    /// The first line.
    pub(in crate::cli) header: Header,
    /// The lines of events, as written.
    pub(in crate::cli) events: Vec<String>,
    /// The digests.
    pub(in crate::cli) checkpoints: Vec<Checkpoint>,
}

#[derive(Deserialize)]
struct Mark {
    checkpoint: Checkpoint,
}

impl Recording {
    /// Reads the text of a recording.
    ///
    /// Errors: a sentence that says why it is none.
    pub(in crate::cli) fn read(text: &str, lang: Lang) -> Result<Self, String> {
        let mut lines = text.lines().zip(1u64..).filter(|(line, _)| !line.trim().is_empty());
        let first = lines.next().map(|(line, _)| line).unwrap_or_default();
        let header: Header = match serde_json::from_str(first) {
            Ok(header) => header,
            Err(_) => return Err(newer(first, lang)),
        };
        if header.v != VERSION || header.prova != "recording" {
            return Err(newer(first, lang));
        }
        let mut recording = Recording { header, events: Vec::new(), checkpoints: Vec::new() };
        for (line, number) in lines {
            if line.starts_with("{\"checkpoint\"") {
                let mark: Result<Mark, _> = serde_json::from_str(line);
                let bad = |_| Talk::BadLine.fill(lang, &[("line", number.to_string())]);
                recording.checkpoints.push(mark.map_err(bad)?.checkpoint);
            } else if line.starts_with('{') {
                recording.events.push(restored_json(line));
            } else {
                return Err(Talk::BadLine.fill(lang, &[("line", number.to_string())]));
            }
        }
        if recording.checkpoints.is_empty() {
            return Err(Talk::NoCheckpoints.text(lang).to_owned());
        }
        Ok(recording)
    }
}

/// Why a first line is no header: perhaps because it is a later Prova's.
fn newer(line: &str, lang: Lang) -> String {
    let value: Option<serde_json::Value> = serde_json::from_str(line).ok();
    let version =
        value.as_ref().filter(|value| value["prova"] == "recording").map(|value| &value["v"]);
    match version.and_then(serde_json::Value::as_u64).filter(|found| *found != u64::from(VERSION)) {
        Some(found) => {
            let args = [("found", found.to_string()), ("known", VERSION.to_string())];
            Talk::NewerRecording.fill(lang, &args)
        }
        None => Talk::NoHeader.text(lang).to_owned(),
    }
}

/// Writes a recording while the run plays.
pub(in crate::cli) struct Writer {
    out: BufWriter<Destination>,
    events: bool,
    failed: Option<std::io::Error>,
}

impl Writer {
    /// Writes the header.
    pub(in crate::cli) fn new(out: Destination, header: &Header) -> Self {
        let mut writer = Writer { out: BufWriter::new(out), events: header.events, failed: None };
        writer.line(&json!(header).to_string());
        writer
    }

    /// Puts the whole recording in its place.
    ///
    /// Errors: why not everything could be written.
    pub(in crate::cli) fn close(mut self) -> std::io::Result<()> {
        self.failed.map_or(Ok(()), Err)?;
        self.out.flush()?;
        self.out.get_mut().commit()
    }

    fn line(&mut self, text: &str) {
        if self.failed.is_none()
            && let Err(why) = writeln!(self.out, "{}", printable(text))
        {
            self.failed = Some(why);
        }
    }
}

impl Reader for Writer {
    fn fact(&mut self, id: FactId, seen: &Observation) {
        if self.events {
            for line in trace_lines(&seen.facts, id, &seen.directory) {
                self.line(&line);
            }
        }
    }

    fn mark(&mut self, _run: &Run, checkpoint: &Checkpoint) {
        self.line(&json!({ "checkpoint": checkpoint }).to_string());
    }

    fn enough(&self) -> bool {
        self.failed.is_some()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_is_no_recording_says_why() {
        let wrong = [
            ("", "ilk satırda başlık yok"),
            ("apiVersion: v1", "ilk satırda başlık yok"),
            (
                r#"{"prova":"recording","v":9}"#,
                "kayıt biçiminin sürümü 9; bu Prova 1 sürümünü okur",
            ),
        ];
        for (text, why) in wrong {
            assert_eq!(Recording::read(text, Lang::Tr).map(|_| ()), Err(why.to_owned()), "{text}");
        }
    }

    #[test]
    fn a_broken_line_is_named_by_its_number() {
        let header = r#"{"prova":"recording","v":1,"version":"0","files":[],"seed":1,"texts":{}}"#;
        let text = format!("{header}\n\nnonsense\n");
        assert_eq!(
            Recording::read(&text, Lang::En).map(|_| ()),
            Err("line 3 cannot be read".into())
        );
        let text = format!("{header}\n{{\"checkpoint\":{{}}}}\n");
        assert_eq!(
            Recording::read(&text, Lang::En).map(|_| ()),
            Err("line 2 cannot be read".into())
        );
        assert!(Recording::read(header, Lang::En).is_err());
    }
}
