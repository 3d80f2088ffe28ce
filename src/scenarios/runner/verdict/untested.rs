//! Findings about the parts of a scenario that tested nothing. Any such finding turns a passing verdict into
//! an inconclusive one.

use crate::api::{Kind, ObjectKey};
use crate::scenario::source::Span;
use crate::simulation_texts::{Lang, LocalizedText};

use super::open_questions::object_name;

const WITH_SUGGESTION: LocalizedText = LocalizedText {
    tr: "{text}. Şunu mu demek istediniz: `{name}`?",
    en: "{text}. Did you mean `{name}`?",
};

/// A step that had no effect, or an expectation that had nothing to evaluate.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Untested {
    /// A stable name for the kind of finding, such as `no-target`.
    pub code: &'static str,
    /// The index of the affected expectation in the plan.
    pub expectation: Option<usize>,
    /// The location in the scenario file.
    pub span: Option<Span>,
    /// A likely spelling of the name that matched nothing.
    pub suggestion: Option<String>,
    /// The map key that the finding is about. It is stored because a plan has no source locations for keys.
    key: Option<String>,
    /// The object that `--ignore` must select to exclude this finding from the verdict.
    pub(super) object: Option<ObjectKey>,
    turkish: String,
    english: String,
}

impl Untested {
    /// Creates a finding. `text` returns a sentence without a final period.
    #[doc(hidden)]
    pub fn new(code: &'static str, text: impl Fn(Lang) -> String) -> Untested {
        let (turkish, english) = (text(Lang::Tr), text(Lang::En));
        Untested {
            code,
            expectation: None,
            span: None,
            suggestion: None,
            key: None,
            object: None,
            turkish,
            english,
        }
    }

    /// Creates a finding about an object, whose name replaces `{object}` in `text`.
    pub(super) fn of_object(
        code: &'static str,
        text: LocalizedText,
        kind: Kind,
        key: &ObjectKey,
    ) -> Untested {
        let args = [("object", object_name(kind, key))];
        Untested::new(code, |lang| text.fill(lang, &args)).about(key)
    }

    #[doc(hidden)]
    #[must_use]
    pub fn of_expectation(self, number: usize) -> Untested {
        Untested { expectation: Some(number), ..self }
    }

    /// Sets the source location, unless it is the empty span of a generated value.
    #[doc(hidden)]
    #[must_use]
    pub fn at(self, span: Span) -> Untested {
        Untested { span: Some(span).filter(|span| *span != Span::default()), ..self }
    }

    pub(super) fn about(self, object: &ObjectKey) -> Untested {
        Untested { object: Some(object.clone()), ..self }
    }

    pub(crate) fn at_key(self, key: String) -> Untested {
        Untested { key: Some(key), ..self }
    }

    /// The byte offset of the source location in the scenario's text.
    pub fn offset_in(&self, scenario: &str) -> Option<usize> {
        let key = || scenario.find(&format!("\"{}\":", self.key.as_ref()?));
        self.span.map(|span| span.start).or_else(key)
    }

    /// Sets the suggested spelling to the first of `names`.
    #[doc(hidden)]
    #[must_use]
    pub fn suggest(self, names: impl IntoIterator<Item = String>) -> Untested {
        Untested { suggestion: names.into_iter().next(), ..self }
    }

    /// The message, including the likely spelling.
    pub fn text(&self, lang: Lang) -> String {
        let text = match lang {
            Lang::Tr => &self.turkish,
            Lang::En => &self.english,
        };
        let Some(name) = &self.suggestion else { return text.clone() };
        WITH_SUGGESTION.fill(lang, &[("text", text), ("name", name)])
    }
}
