//! Finds the generated names of pods and ReplicaSets that a scenario refers to.
//!
//! A generated name depends on the template hash and on every object that was created earlier. A saved
//! scenario that contains such a name must therefore run with the same naming behavior as when it was
//! written.

use std::fmt::Debug;

use crate::kernel::OrderedSet;
use crate::plan::Plan;

/// The setting under which pod templates are defaulted and compared as in 0.2.0.
pub const LEGACY_TEMPLATES: &str = "kube-apiserver.legacy-templates";
/// The setting that skips Helm test hooks and gives `generateName` objects a numeric suffix.
pub(super) const ADAPT_CHARTS: &str = "kubeadm.adapt-charts";

/// Source: kubernetes/apimachinery:pkg/util/rand/rand.go `alphanums`.
const SUFFIX_ALPHABET: &str = "bcdfghjklmnpqrstvwxz2456789";
/// The characters that Kubernetes' `SafeEncodeString` produces from decimal digits, and therefore those of a
/// template hash.
const HASH_ALPHABET: &str = "456789bcdf";

impl Plan {
    /// Whether the setting `legacy-templates` is on.
    #[doc(hidden)]
    pub fn has_legacy_templates(&self) -> bool {
        self.cluster.settings.get(LEGACY_TEMPLATES).is_some_and(|value| value == "true")
    }
}

/// The words in a step or an expectation that end in a random suffix or a template hash.
///
/// The value's `Debug` output is searched, because a name may appear in any string, such as a path, a
/// command, a selector or a request body.
pub fn find_generated_names(value: &dyn Debug) -> OrderedSet<String> {
    let text = format!("{value:?}").replace("%3D", "=");
    let words = text.split(|ch: char| !ch.is_ascii_alphanumeric() && ch != '-');
    let words = words.map(|word| word.trim_matches('-'));
    words.filter(|word| is_generated(word)).map(str::to_owned).collect()
}

fn is_generated(word: &str) -> bool {
    let (prefix, last) = word.rsplit_once('-').unwrap_or(("", word));
    let consists_of = |alphabet: &str| last.chars().all(|ch| alphabet.contains(ch));
    let is_suffix = last.len() == 5 && !prefix.is_empty() && consists_of(SUFFIX_ALPHABET);
    let is_hash = (6..=10).contains(&last.len()) && consists_of(HASH_ALPHABET);
    is_suffix || is_hash && word.parse::<u64>().is_err()
}
