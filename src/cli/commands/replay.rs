//! `prova replay`: replays a recorded run and reports the first difference.

use std::collections::VecDeque;

use clap::ArgMatches;
use serde::Deserialize;
use serde_json::{Value, json};

use crate::kernel::SimTime;
use crate::kernel::Span;
use crate::lab::{Checkpoint, Difference, Run, first_difference};
use crate::observe::{FactId, Observation, TRACE_SCHEMA, trace_lines};
use crate::texts::Key as _;
use crate::texts::Lang;
use crate::texts::cli::{Help, Talk};
use crate::texts::verdict::Replays;
use crate::texts::version_compatibility::Compatibility;

use super::Verb;
use crate::cli::clap_command_tree::{flag, positional, sub};
use crate::cli::engine_fingerprint::Build;
use crate::cli::exit_codes::Exit;
use crate::cli::input_sources::Shelf;
use crate::cli::number_format;
use crate::cli::output::console::{Paint, Screen};
use crate::cli::output::io_error_messages::reason;
use crate::cli::output::progress::Progress;
use crate::cli::reports::recording_format::Recording;
use crate::cli::run_playback_loop::{Reader, play};
use crate::cli::run_setup::{begin, load_named};
use crate::cli::shared_options;

pub(super) const VERB: Verb = Verb { name: "replay", alias: "oynat", define, run };

/// The arguments of `replay`.
struct ReplayArgs {
    /// The recording.
    file: String,
    json: bool,
}

fn define(lang: Lang, names: (&'static str, &'static str)) -> clap::Command {
    sub(lang, names, Help::Replay, "DOSYA")
        .arg(positional(lang, "file", "DOSYA", Help::Recording).required(true))
        .arg(flag(lang, "json", None, Help::Json))
}

fn run(matches: &ArgMatches, screen: &mut Screen) -> Exit {
    let file = shared_options::text(matches, "file").unwrap_or_default();
    replay(&ReplayArgs { file, json: matches.get_flag("json") }, screen)
}

/// Reads along: compares every event and keeps every digest.
struct Comparer {
    events: bool,
    waiting: VecDeque<String>,
    /// The first event that differs: as recorded, as found.
    differs: Option<(Option<String>, Option<String>)>,
    found: Vec<Checkpoint>,
}

impl Reader for Comparer {
    fn fact(&mut self, id: FactId, seen: &Observation) {
        if !self.events || self.differs.is_some() {
            return;
        }
        for line in trace_lines(&seen.facts, id, &seen.directory) {
            let recorded = self.waiting.pop_front();
            if recorded.as_ref() != Some(&line) {
                self.differs = Some((recorded, Some(line)));
                return;
            }
        }
    }

    fn mark(&mut self, _run: &Run, checkpoint: &Checkpoint) {
        self.found.push(checkpoint.clone());
    }
}

/// Plays again and compares.
fn replay(wishes: &ReplayArgs, screen: &mut Screen) -> Exit {
    let lang = screen.lang;
    let recording = match read(&wishes.file, lang) {
        Ok(recording) => recording,
        Err((text, exit)) => {
            screen.complain(&format!("{}: {text}", Talk::Error.text(lang)));
            return exit;
        }
    };
    let header = &recording.header;
    let recorded = Build { version: header.version.clone(), engine: header.engine.clone() };
    let caveat = recorded.caveat(lang);
    let mut shelf = Shelf::sealed(header.texts.clone());
    shelf.catalog.clone_from(&header.catalog);
    let loaded = load_named(header.files.clone(), &header.overrides(), shelf, wishes.json, screen);
    let mut run = match loaded.and_then(|staged| begin(&staged, screen)) {
        Ok(run) => run,
        Err(exit) => {
            // Another version may have accepted these inputs.
            if let Some(caveat) = &caveat {
                screen.complain(caveat);
            }
            return exit;
        }
    };
    let mut comparer = Comparer {
        events: header.events,
        waiting: recording.events.iter().cloned().collect(),
        differs: None,
        found: Vec::new(),
    };
    play(&mut run, None, &mut [&mut comparer], &Progress::begin(Talk::Playing, screen));
    if comparer.events && comparer.differs.is_none() && !comparer.waiting.is_empty() {
        comparer.differs = Some((comparer.waiting.pop_front(), None));
    }
    let difference = first_difference(&recording.checkpoints, &comparer.found);
    let same = difference.is_none() && comparer.differs.is_none();
    if wishes.json {
        let mut value = to_json(&recording, difference.as_ref(), &comparer);
        value["recorded_by"] = json!(recorded);
        value["replayed_by"] = json!(Build::current());
        value["other_engine"] = json!(caveat.is_some());
        value["remarks"] = json!(caveat.as_slice());
        screen.line(&value.to_string());
    } else if same {
        told_same(&run, &comparer, screen);
    } else {
        told_different(difference.as_ref(), &comparer, screen);
    }
    if let Some(caveat) = caveat.filter(|_| !wishes.json) {
        screen.wrapped("  ", &caveat, Paint::Warning, 4);
    }
    if same { Exit::Fine } else { Exit::Differs }
}

fn read(file: &str, lang: Lang) -> Result<Recording, (String, Exit)> {
    let bytes = if file == "-" {
        crate::cli::read_text_file::stdin().map(|read| read.text.into_bytes())
    } else {
        crate::cli::read_text_file::read(file).map(String::into_bytes)
    };
    let bytes = bytes.map_err(|why| {
        let args = [("file", file.to_owned()), ("reason", reason(&why, lang))];
        let missing = why.kind() == std::io::ErrorKind::NotFound;
        let key = if missing { Talk::FileNotFound } else { Talk::FileUnreadable };
        (key.fill(lang, &args), Exit::Files)
    })?;
    let recording = Recording::read(&String::from_utf8_lossy(&bytes), lang);
    recording.and_then(|recording| known_lines(recording, lang)).map_err(|reason| {
        let args = [("file", file.to_owned()), ("reason", reason)];
        (Talk::NoRecording.fill(lang, &args), Exit::Files)
    })
}

/// Errors: an event has a later format version, so that it cannot be compared; in words.
fn known_lines(recording: Recording, lang: Lang) -> Result<Recording, String> {
    #[derive(Deserialize)]
    struct Line {
        v: u64,
    }
    let versions = recording.events.iter().filter_map(|line| serde_json::from_str(line).ok());
    match versions.map(|line: Line| line.v).find(|found| *found > u64::from(TRACE_SCHEMA)) {
        Some(found) => {
            let args = [("found", found.to_string()), ("known", TRACE_SCHEMA.to_string())];
            Err(Compatibility::LaterTraceLine.fill(lang, &args))
        }
        None => Ok(recording),
    }
}

fn at(nanos: u64) -> SimTime {
    SimTime::ZERO + Span::nanos(nanos)
}

fn told_same(run: &Run, comparer: &Comparer, screen: &mut Screen) {
    let lang = screen.lang;
    let args = [
        ("count", comparer.found.len().to_string()),
        ("end", number_format::moment(lang, run.now())),
        ("digest", run.sim().digest().to_string()),
    ];
    let sign = screen.mark(true);
    screen.wrapped(&format!("{sign} "), &Replays::Same.fill(lang, &args), Paint::Plain, 2);
}

fn told_different(found: Option<&Difference>, comparer: &Comparer, screen: &mut Screen) {
    let lang = screen.lang;
    let sign = screen.mark(false);
    screen.wrapped(&format!("{sign} "), Replays::Differs.text(lang), Paint::Bad, 2);
    if let Some(found) = found {
        let args = [
            ("after", number_format::moment(lang, at(found.after_ns))),
            ("at", number_format::moment(lang, at(found.at_ns))),
        ];
        screen.wrapped("  ", &Replays::Between.fill(lang, &args), Paint::Plain, 4);
        for (label, mark) in [(Replays::Recorded, &found.recorded), (Replays::Found, &found.found)]
        {
            let args = [
                ("digest", mark.digest.clone()),
                ("delivered", number_format::count(lang, mark.delivered)),
            ];
            let text = format!("{}: {}", label.text(lang), Replays::Checkpoint.fill(lang, &args));
            screen.wrapped("    ", &text, Paint::Plain, 6);
        }
    }
    if let Some((recorded, now)) = &comparer.differs {
        screen.wrapped("  ", Replays::FirstLine.text(lang), Paint::Plain, 4);
        for (label, line) in [(Replays::Recorded, recorded), (Replays::Found, now)] {
            let line = line.as_deref().unwrap_or(Replays::Missing.text(lang));
            screen.wrapped("    ", &format!("{}: {line}", label.text(lang)), Paint::Plain, 6);
        }
    }
}

fn to_json(recording: &Recording, difference: Option<&Difference>, comparer: &Comparer) -> Value {
    let first = difference.map(|found| {
        json!({
            "after_ns": found.after_ns, "at_ns": found.at_ns,
            "recorded": found.recorded, "found": found.found,
        })
    });
    let event = comparer
        .differs
        .as_ref()
        .map(|(recorded, found)| json!({"recorded": recorded, "found": found}));
    json!({
        "schema": "prova.replay/1",
        "same": difference.is_none() && comparer.differs.is_none(),
        "checkpoints": recording.checkpoints.len(),
        "difference": first,
        "event": event,
    })
}
