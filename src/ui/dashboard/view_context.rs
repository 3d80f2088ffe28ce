//! The input of a view: the simulation state at the cursor and the user's selection.

use crate::api::{Kind, ObjectKey, Resource as _, Service};
use crate::narration::explanation::{Explanation, Subject, explain, explain_without_answers};
use crate::narration::story::stops::Stop;
use crate::observe::{Fact, FactKind, Observation};
use crate::runner::Run;
use crate::ui_texts::{Lang, fold_case_and_diacritics};
use crate::wire::Note;

use super::page_model::{SizeTier, Target};

/// The read-only input of a view.
#[derive(Clone, Copy, Debug)]
pub struct ViewContext<'a> {
    /// The state of the run at the cursor.
    pub run: &'a Run,
    /// The observed state of the run up to the timeline cursor.
    pub seen: &'a Observation,
    /// The observation up to the furthest simulated time, for views that look ahead, such as the timeline.
    pub known: &'a Observation,
    /// The stops of the run, which may reach beyond the cursor. A figure has no log, and so needs none.
    pub stops: &'a [Stop],
    /// The language of the user interface.
    pub lang: Lang,
    /// Whether to use ASCII characters only.
    pub ascii: bool,
    /// The size of the screen.
    pub tier: SizeTier,
    /// The selected item in this view.
    pub chosen: Option<&'a Target>,
    /// The item opened with Enter, whose details the view shows.
    pub inside: Option<&'a Target>,
    /// Whether the open item is shown in full: an object as YAML, an explanation with its whole causal chain.
    pub raw: bool,
    /// The filter for the view's lines.
    pub filter: &'a TextFilter,
    /// Whether an exercise has unanswered questions whose answers the scenario's bookmarks would reveal.
    pub asks: bool,
    /// Whether causes are hidden, because the learner must find them for an unsolved exercise or an open
    /// prediction.
    pub hides_answers: bool,
}

impl ViewContext<'_> {
    /// Explains a subject. While `hides_answers` is set, omits anything that would reveal the answer.
    pub fn explain(&self, subject: &Subject) -> Explanation {
        let explain = if self.hides_answers { explain_without_answers } else { explain };
        explain(self.run, subject, self.lang)
    }

    /// Whether a fact is hidden because its name would reveal an answer, or because it has no real counterpart.
    pub fn hides(&self, fact: &Fact) -> bool {
        self.asks && matches!(fact.what, FactKind::Noted(Note::Bookmark(_)))
            || matches!(&fact.what, FactKind::Noted(Note::Rules { service, .. }) if !self.has_proxy_rules(service))
    }

    /// Whether kube-proxy writes rules for a Service. The simulation also keeps rules for a Service without a
    /// cluster IP, but they stand for its DNS records.
    pub(crate) fn has_proxy_rules(&self, service: &ObjectKey) -> bool {
        let service = self.seen.model.get(Kind::Service, service).and_then(Service::of);
        service.is_none_or(|service| !["", "None"].contains(&service.spec.cluster_ip.as_str()))
    }
}

/// A line filter made of required words and `!`-prefixed excluded words.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct TextFilter {
    /// The user's input. An empty filter matches everything.
    pub text: String,
}

impl TextFilter {
    /// Whether the filter matches everything.
    pub fn is_empty(&self) -> bool {
        self.text.trim().is_empty()
    }

    /// Whether `line` matches the filter.
    ///
    /// All words must match, in any order, and no `!word` may match. Ignores case and Turkish diacritics.
    pub fn lets_through(&self, line: &str) -> bool {
        let line = fold_case_and_diacritics(line);
        self.text.split_whitespace().all(|word| match word.strip_prefix('!') {
            Some("") => true,
            Some(excluded) => !line.contains(&fold_case_and_diacritics(excluded)),
            None => line.contains(&fold_case_and_diacritics(word)),
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn filter_requires_all_words_and_rejects_negated_ones() {
        let filter = TextFilter { text: "düğüm !n3".to_owned() };
        assert!(filter.lets_through("n2 adlı DÜĞÜM"));
        assert!(!filter.lets_through("n3 adlı düğüm"));
        assert!(!filter.lets_through("pod web-1"));
        assert!(TextFilter::default().lets_through("anything"));
    }
}
