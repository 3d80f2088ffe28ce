//! Diagnostics: an error or warning, its source location, and help.
//!
//! A diagnostic consists of a code, a source location and placeholder values. The language and the format
//! (text or JSON) are chosen when it is rendered.

use crate::kernel::{OrderedMap, OrderedSet, StableSort as _};
use crate::limits;
use crate::simulation_texts::diagnostics::{CodeText, SecondaryLabel};
use crate::simulation_texts::{Lang, LocalizedText};
use crate::source::SourceLocation;

/// The name of the argument that holds an example of correct input, with which the help text ends.
pub const EXAMPLE_ARG: &str = "correct_example";
const EXAMPLE: LocalizedText =
    LocalizedText { tr: "örnek: {correct_example}", en: "example: {correct_example}" };

/// The severity of a diagnostic.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Severity {
    /// The input cannot be used.
    Error,
    /// The input is usable but probably not what the author intended.
    Warning,
    /// Informational; no action is needed.
    Note,
}

/// A secondary location, such as "first used here".
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RelatedLocation {
    /// The source location.
    pub place: SourceLocation,
    /// The label, formatted with the diagnostic's arguments.
    pub label: SecondaryLabel,
}

#[doc(inline)]
pub use crate::simulation_texts::argument::PlaceholderValue;

/// An error, warning or note about an input file.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Diagnostic {
    /// The code, with its message, help text and documentation page.
    pub code: &'static CodeText,
    /// The severity level.
    pub severity: Severity,
    /// The location of the offending token.
    pub place: SourceLocation,
    /// The placeholder values for the message and the help text.
    pub args: Vec<(&'static str, PlaceholderValue)>,
    /// Suggested corrections, best first.
    pub suggestions: Vec<String>,
    /// Secondary locations.
    pub related: Vec<RelatedLocation>,
}

impl Diagnostic {
    /// An error of kind `code` at `location`.
    pub fn error(code: &'static CodeText, location: SourceLocation) -> Diagnostic {
        Diagnostic {
            code,
            severity: Severity::Error,
            place: location,
            args: Vec::new(),
            suggestions: Vec::new(),
            related: Vec::new(),
        }
    }

    /// A warning of kind `code` at `location`.
    pub fn warning(code: &'static CodeText, location: SourceLocation) -> Diagnostic {
        Diagnostic { severity: Severity::Warning, ..Diagnostic::error(code, location) }
    }

    /// A note of kind `code` at `location`.
    pub fn note(code: &'static CodeText, location: SourceLocation) -> Diagnostic {
        Diagnostic { severity: Severity::Note, ..Diagnostic::error(code, location) }
    }

    /// Sets the value of the placeholder `name`.
    #[must_use]
    pub fn arg(mut self, name: &'static str, value: impl Into<PlaceholderValue>) -> Diagnostic {
        self.args.push((name, value.into()));
        self
    }

    /// The placeholder values, localized to `lang`.
    pub fn words(&self, lang: Lang) -> Vec<(&'static str, String)> {
        let word = |arg: &PlaceholderValue| match arg {
            PlaceholderValue::Text(text) => truncate_middle(text),
            PlaceholderValue::Words(pair) => pair.template(lang).to_owned(),
        };
        self.args.iter().map(|(name, arg)| (*name, word(arg))).collect()
    }

    /// Formats the message in `lang`.
    pub fn message(&self, lang: Lang) -> String {
        self.code.message.fill(lang, &self.words(lang))
    }

    /// Formats the help text and the example in `lang`, if there are any.
    #[doc(hidden)]
    pub fn help_text(&self, lang: Lang) -> Option<String> {
        let has_example = self.args.iter().any(|(name, _)| *name == EXAMPLE_ARG);
        let texts = self.code.help.into_iter().chain(has_example.then_some(EXAMPLE));
        let texts: Vec<String> = texts.map(|text| text.fill(lang, &self.words(lang))).collect();
        (!texts.is_empty()).then(|| texts.join("; "))
    }

    /// Adds suggested corrections.
    #[must_use]
    pub fn suggest(mut self, suggestions: impl IntoIterator<Item = String>) -> Diagnostic {
        self.suggestions.extend(suggestions);
        self
    }

    /// Adds a secondary location.
    #[must_use]
    pub fn also(mut self, location: SourceLocation, label: SecondaryLabel) -> Diagnostic {
        self.related.push(RelatedLocation { place: location, label });
        self
    }

    /// Adds a secondary location unless its span is empty, as for default values.
    #[must_use]
    pub fn also_if(self, location: SourceLocation, label: SecondaryLabel) -> Diagnostic {
        if location.span.start == location.span.end { self } else { self.also(location, label) }
    }
}

/// Shortens long text by removing its middle. The end is kept because Kubernetes messages state the reason
/// last.
fn truncate_middle(text: &str) -> String {
    let half = limits::QUOTED_CHARACTERS / 2;
    let head = text.char_indices().nth(half).map(|(at, _)| at);
    let tail = text.char_indices().nth_back(half - 1).map(|(at, _)| at);
    match head.zip(tail).filter(|(head, tail)| head < tail) {
        Some((head, tail)) => format!("{} … {}", &text[..head], &text[tail..]),
        None => text.to_owned(),
    }
}

/// The diagnostics collected during one load.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Diagnostics {
    entries: Vec<Diagnostic>,
    keys: OrderedSet<(SourceLocation, &'static str, String)>,
    counts: OrderedMap<(&'static str, Severity), usize>,
}

impl Diagnostics {
    /// Creates an empty collection.
    pub fn new() -> Diagnostics {
        Diagnostics::default()
    }

    /// Adds a diagnostic, ignoring duplicates and keeping at most a thousand per code.
    pub fn push(&mut self, diagnostic: Diagnostic) {
        let count = self.counts.entry((diagnostic.code.code, diagnostic.severity)).or_default();
        if *count == limits::FINDINGS_PER_CODE {
            return;
        }
        let key = (diagnostic.place, diagnostic.code.code, format!("{:?}", diagnostic.args));
        if self.keys.insert(key) {
            *count += 1;
            self.entries.push(diagnostic);
        }
    }

    /// Adds all diagnostics in `others`.
    pub fn extend(&mut self, others: impl IntoIterator<Item = Diagnostic>) {
        for diagnostic in others {
            self.push(diagnostic);
        }
    }

    /// Whether any diagnostic is an error.
    pub fn has_errors(&self) -> bool {
        self.entries.iter().any(|diagnostic| diagnostic.severity == Severity::Error)
    }

    /// The number of diagnostics with this severity.
    pub fn count(&self, severity: Severity) -> usize {
        self.entries.iter().filter(|diagnostic| diagnostic.severity == severity).count()
    }

    /// Iterates in insertion order.
    pub fn iter(&self) -> impl Iterator<Item = &Diagnostic> {
        self.entries.iter()
    }

    /// Returns the diagnostics sorted by file, position and severity, without those that only follow from a
    /// missing `---`.
    pub fn into_sorted(mut self) -> Vec<Diagnostic> {
        crate::yaml::missing_separator::remove_consequences(&mut self.entries);
        self.entries.stable_sort_by(|a, b| {
            let key =
                |diagnostic: &Diagnostic| (diagnostic.place.file, diagnostic.place.span.start);
            key(a).cmp(&key(b)).then(a.severity.cmp(&b.severity)).then(a.code.code.cmp(b.code.code))
        });
        self.entries
    }
}

impl IntoIterator for Diagnostics {
    type Item = Diagnostic;
    type IntoIter = std::vec::IntoIter<Diagnostic>;

    fn into_iter(self) -> Self::IntoIter {
        self.entries.into_iter()
    }
}
