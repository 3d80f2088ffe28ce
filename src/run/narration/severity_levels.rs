//! The severity of a line, which determines its symbol, label and colour.

use crate::texts::Key as _;
use crate::texts::Lang;
use crate::texts::narration::SymbolLabel;

/// The mood of a line: it gives sign and colour.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Tone {
    /// All is well.
    Good,
    /// Neither good nor bad.
    Neutral,
    /// Less important.
    Faint,
    /// Take care.
    Warning,
    /// Broken.
    Bad,
    /// A person does something.
    Act,
    /// A bookmark.
    Mark,
    /// A leader was found.
    Lead,
}

impl Tone {
    /// The sign before the line.
    #[must_use]
    pub fn sign(self) -> &'static str {
        match self {
            Tone::Good => "●",
            Tone::Neutral => "○",
            Tone::Faint => "·",
            Tone::Warning => "▲",
            Tone::Bad => "✖",
            Tone::Act => "❯",
            Tone::Mark => "◆",
            Tone::Lead => "★",
        }
    }

    /// Whether something went wrong.
    #[must_use]
    pub fn is_trouble(self) -> bool {
        matches!(self, Tone::Warning | Tone::Bad)
    }

    /// The mood in a word, for plain output.
    #[must_use]
    pub fn word(self, lang: Lang) -> &'static str {
        match self {
            Tone::Good => SymbolLabel::Good,
            Tone::Neutral | Tone::Faint => SymbolLabel::Neutral,
            Tone::Warning => SymbolLabel::Warning,
            Tone::Bad => SymbolLabel::Bad,
            Tone::Act => SymbolLabel::Act,
            Tone::Mark => SymbolLabel::Mark,
            Tone::Lead => SymbolLabel::Lead,
        }
        .text(lang)
    }
}
