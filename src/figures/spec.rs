//! What a figure shows, as its page carries it. All times are milliseconds of virtual time.

use serde::{Deserialize, Serialize};

use crate::dashboard::picture::LayerKind;
use crate::kernel::Span;
use crate::texts::figures::FigureError;
use crate::texts::{Key as _, Lang};

use super::{KINDS, Kind};

/// A step in a scenario's words, and its time.
pub type TimedStep = (u64, String);

/// A figure.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Spec {
    /// The short name of a built-in scenario.
    pub scenario: String,
    /// The kind of figure.
    pub kind: String,
    /// The map's layer; empty for the machines.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub layer: String,
    /// Where the time slider begins.
    pub from: u64,
    /// Where it ends.
    pub until: u64,
    /// The virtual time that passes in one second of playing.
    pub pace: u64,
    /// The prefixes of the keys that a `store` shows.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub keys: Vec<String>,
    /// The breaks that have a button, by key. Every repair has one.
    pub buttons: Vec<String>,
    /// Breaks of the author's own.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub switches: Vec<Switch>,
}

/// A break that an author writes, with its repair.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Switch {
    /// Its key.
    pub id: String,
    /// The label of its button.
    pub say: String,
    /// Its steps, in a scenario's words.
    pub steps: Vec<String>,
    /// The label of the repair; empty where the button can be pressed again and again.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub undo: String,
    /// The steps of the repair.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub undo_steps: Vec<String>,
}

impl Spec {
    pub(super) fn kind(&self, lang: Lang) -> Result<&'static Kind, String> {
        KINDS.iter().find(|kind| kind.name == self.kind).ok_or_else(|| {
            let all = KINDS.iter().map(|kind| kind.name).collect::<Vec<_>>().join(", ");
            FigureError::NoKind.fill(lang, &[("name", &self.kind), ("all", &all)])
        })
    }

    pub(super) fn topic(&self, lang: Lang) -> Result<LayerKind, String> {
        let name = |topic: LayerKind| format!("{topic:?}").to_ascii_lowercase();
        let is_it = |topic: &LayerKind| self.layer.is_empty() || name(*topic) == self.layer;
        LayerKind::ALL.into_iter().find(is_it).ok_or_else(|| {
            let all = LayerKind::ALL.map(name).join(", ");
            FigureError::NoLayer.fill(lang, &[("name", &self.layer), ("all", &all)])
        })
    }

    /// How long a message stays in the picture: about as long as its animation takes.
    pub(super) fn trail(&self) -> Span {
        Span::millis(self.pace.clamp(2, 60_000) / 2)
    }
}
