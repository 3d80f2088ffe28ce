//! Chooses between two versions of an answer, a run or a file.

use prova_course::incident_journal;
use prova_course::review::continues_journal;
use serde_json::Value;

use crate::store::file_name;
use crate::workspace::{RUN_PREFIX, exercise_of};

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Side {
    Imported,
    Here,
}

impl Side {
    pub(super) fn other(self) -> Side {
        if self == Side::Here { Side::Imported } else { Side::Here }
    }

    /// The one side of which something holds.
    pub(super) fn only(here: bool, imported: bool) -> Option<Side> {
        (here != imported).then_some(if here { Side::Here } else { Side::Imported })
    }

    pub(super) fn pick<T>(self, here: T, imported: T) -> T {
        if self == Side::Here { here } else { imported }
    }
}

/// The version that stays, and why.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Choice {
    Continues(Side),
    AlonePasses(Side),
    /// Neither continues the other.
    Differs(Side),
}

impl Choice {
    /// `longer` is the version that continues the other. Without one, `fallback` stays. Neither stays if only the
    /// other one passes.
    pub(super) fn new(
        longer: Option<Side>,
        fallback: Side,
        passes: impl Fn(Side) -> bool,
    ) -> Choice {
        let side = longer.unwrap_or(fallback);
        if passes(side.other()) && !passes(side) {
            return Choice::AlonePasses(side.other());
        }
        longer.map_or(Choice::Differs(fallback), Choice::Continues)
    }

    pub(super) fn side(self) -> Side {
        let (Choice::Continues(side) | Choice::AlonePasses(side) | Choice::Differs(side)) = self;
        side
    }
}

/// Whether a file only ever grows, so that a longer text cannot be an earlier one.
pub(super) fn is_record(name: &str) -> bool {
    name.starts_with(RUN_PREFIX) || is_journal(name)
}

fn is_journal(name: &str) -> bool {
    exercise_of(name).is_some() && file_name(name) == incident_journal::FILE
}

/// Whether the text `new` of the file `name` has all the work of `old`.
pub(super) fn contains(name: &str, new: &str, old: &str) -> bool {
    if name.starts_with(RUN_PREFIX) {
        return StoredRun::parse(new)
            .zip(StoredRun::parse(old))
            .is_some_and(|(new, old)| new.contains(&old));
    }
    if is_journal(name) {
        return continues_journal(new, old);
    }
    let mut new_lines = new.lines();
    old.lines().all(|line| new_lines.any(|other| other == line))
}

/// The version that continues the other, as far as their texts tell.
pub(super) fn longer_text(name: &str, here: &str, imported: &str) -> Option<Side> {
    match (contains(name, here, imported), contains(name, imported, here)) {
        // They differ only in reading and waiting.
        (true, true) => Some(if imported.len() > here.len() { Side::Imported } else { Side::Here }),
        (false, false) if name.starts_with(RUN_PREFIX) => {
            let (here, imported) = (StoredRun::parse(here)?, StoredRun::parse(imported)?);
            Side::only(
                here.steps.starts_with(&imported.steps),
                imported.steps.starts_with(&here.steps),
            )
        }
        (here, imported) => Side::only(here, imported),
    }
}

/// What an import compares of a scene's stored run.
struct StoredRun {
    steps: Vec<Value>,
    commands: Vec<String>,
    files: Vec<(String, Value)>,
}

impl StoredRun {
    fn parse(text: &str) -> Option<StoredRun> {
        let run: Value = serde_json::from_str(text).ok()?;
        let lines = run["transcript"].as_array()?.iter().filter_map(|line| line[1].as_str());
        Some(StoredRun {
            steps: run["steps"].as_array()?.clone(),
            commands: lines.filter(|line| line.starts_with("$ ")).map(str::to_owned).collect(),
            files: run["other_files"].as_object().cloned().into_iter().flatten().collect(),
        })
    }

    fn contains(&self, other: &StoredRun) -> bool {
        self.steps.starts_with(&other.steps)
            && self.commands.starts_with(&other.commands)
            && other.files.iter().all(|file| self.files.contains(file))
    }
}
