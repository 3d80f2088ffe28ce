//! The severity of a line, which determines its symbol, label and colour.

use crate::simulation_texts::narration::SymbolLabel;
use crate::simulation_texts::{Key as _, Lang};

/// The severity of a line, which determines its symbol and color.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LineSeverity {
    /// A success.
    Good,
    /// Informational.
    Neutral,
    /// A low-priority message.
    Faint,
    /// A warning.
    Warning,
    /// A failure.
    Bad,
    /// A user action.
    Act,
    /// A bookmark.
    Mark,
    /// A leader was elected.
    Lead,
}

impl LineSeverity {
    /// The symbol that prefixes the line.
    pub fn sign(self) -> &'static str {
        match self {
            LineSeverity::Good => "●",
            LineSeverity::Neutral => "○",
            LineSeverity::Faint => "·",
            LineSeverity::Warning => "▲",
            LineSeverity::Bad => "✖",
            LineSeverity::Act => "❯",
            LineSeverity::Mark => "◆",
            LineSeverity::Lead => "★",
        }
    }

    /// Whether something went wrong.
    pub fn is_trouble(self) -> bool {
        matches!(self, LineSeverity::Warning | LineSeverity::Bad)
    }

    /// The localized label, for plain output.
    pub fn word(self, lang: Lang) -> &'static str {
        match self {
            LineSeverity::Good => SymbolLabel::Good,
            LineSeverity::Neutral | LineSeverity::Faint => SymbolLabel::Neutral,
            LineSeverity::Warning => SymbolLabel::Warning,
            LineSeverity::Bad => SymbolLabel::Bad,
            LineSeverity::Act => SymbolLabel::Act,
            LineSeverity::Mark => SymbolLabel::Mark,
            LineSeverity::Lead => SymbolLabel::Lead,
        }
        .text(lang)
    }
}
