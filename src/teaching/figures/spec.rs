//! The specification of a figure, embedded in its page. All times are milliseconds of virtual time.

use serde::{Deserialize, Serialize};

use crate::dashboard::fault_toggles::Switch;
use crate::dashboard::picture::{LayerKind, Plot};
use crate::dashboard::views::raft_parts::RaftPart;
use crate::kernel::Span;
use crate::ui_texts::figures::FigureErrorText;
use crate::ui_texts::{Key as _, Lang};

use super::{FigureKind, KINDS};

/// A time and a step in scenario syntax.
pub type TimedStep = (u64, String);

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
#[serde(rename = "Spec")]
pub struct FigureSpec {
    /// The short name of a built-in scenario.
    pub scenario: String,
    pub kind: String,
    /// The name of the map layer, or of the part of a Raft figure. If empty, the map shows the machines.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub layer: String,
    /// Where the time slider begins.
    pub from: u64,
    /// Where the time slider ends.
    pub until: u64,
    /// The amount of virtual time that elapses per second of playback.
    pub pace: u64,
    /// The key prefixes that a `store` figure displays.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub keys: Vec<String>,
    /// The keys of the faults to show as buttons. Buttons that clear a fault are always shown.
    pub buttons: Vec<String>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub switches: Vec<Switch>,
    /// If this figure shows a part of a longer scene, the chart of that whole scene.
    #[serde(skip)]
    pub whole_chart: Option<WholeChart>,
}

/// A chart that spans a longer period than the slider does. A cursor on the chart marks the current time.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct WholeChart {
    pub from: u64,
    pub until: u64,
    pub plots: Vec<Plot>,
}

impl FigureSpec {
    pub(super) fn resolve_kind(&self, lang: Lang) -> Result<&'static FigureKind, String> {
        KINDS.iter().find(|kind| kind.name == self.kind).ok_or_else(|| {
            let names = KINDS.iter().map(|kind| kind.name).collect::<Vec<_>>().join(", ");
            FigureErrorText::NoKind.fill(lang, &[("name", &self.kind), ("all", &names)])
        })
    }

    /// The part of a Raft figure that `layer` names.
    pub fn raft_part(&self) -> Option<RaftPart> {
        RaftPart::find(&self.layer).filter(|_| self.kind == "raft")
    }

    pub(super) fn parse_layer(&self, lang: Lang) -> Result<LayerKind, String> {
        let name = |topic: LayerKind| format!("{topic:?}").to_ascii_lowercase();
        let matches = |topic: &LayerKind| self.layer.is_empty() || name(*topic) == self.layer;
        LayerKind::ALL.into_iter().find(matches).ok_or_else(|| {
            let names = LayerKind::ALL.map(name).join(", ");
            FigureErrorText::NoLayer.fill(lang, &[("name", &self.layer), ("all", &names)])
        })
    }

    /// Returns how long a message remains visible, which is roughly the duration of its animation.
    pub(super) fn message_lifetime(&self) -> Span {
        Span::millis(self.pace.clamp(2, 60_000) / 2)
    }
}
