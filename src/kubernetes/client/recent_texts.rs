//! Interns strings that a component repeats, such as Event reasons and messages.

use crate::api::Str;
use crate::kernel::Digest;

/// The cache size. A kubelet emits six distinct strings for each pod that it starts.
const SLOTS: usize = 8;

/// A small cache of the most recently used strings. Each string's hash is stored to skip most string
/// comparisons.
#[derive(Clone, Debug, Default)]
pub(super) struct StringInterner {
    /// The cached strings and their hashes, ordered from most to least recently used.
    texts: [(u64, Str); SLOTS],
}

impl StringInterner {
    /// Returns a recent equal string if there is one, so that the allocation is shared.
    pub(super) fn intern(&mut self, text: Str) -> Str {
        let mut digest = Digest::default();
        digest.fold_str(&text);
        let hash = digest.value();
        let found = self.texts.iter().position(|(other, cached)| *other == hash && *cached == text);
        self.texts[..=found.unwrap_or(SLOTS - 1)].rotate_right(1);
        if found.is_none() {
            self.texts[0] = (hash, text);
        }
        self.texts[0].1.clone()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn frequently_used_text_stays_interned() {
        let mut recent = StringInterner::default();
        let first = recent.intern("Started".into());
        for number in 0..100 {
            let other = format!("pod-{number}");
            assert_eq!(recent.intern(other.as_str().into()), other);
            assert!(Str::ptr_eq(&recent.intern("Started".into()), &first));
        }
    }
}
