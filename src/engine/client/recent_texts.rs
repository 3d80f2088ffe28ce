//! Interning of the texts that one component repeats, such as the reasons and messages of its Events.

use crate::api::Str;
use crate::kernel::Digest;

/// Texts that are remembered. A kubelet says six different things about each pod that it starts.
const SLOTS: usize = 8;

/// The last different texts, each with its hash, so that a search reads none but the right one.
#[derive(Clone, Debug, Default)]
pub(super) struct RecentTexts {
    /// The one used last comes first.
    texts: [(u64, Str); SLOTS],
}

impl RecentTexts {
    /// The same text, in the allocation of an equal recent one if there is one.
    pub(super) fn share(&mut self, text: Str) -> Str {
        let mut digest = Digest::default();
        digest.fold_str(&text);
        let hash = digest.value();
        let found = self.texts.iter().position(|(known, own)| *known == hash && *own == text);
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
    fn a_text_that_keeps_coming_is_shared_while_others_pass() {
        let mut recent = RecentTexts::default();
        let first = recent.share("Started".into());
        for number in 0..100 {
            let other = format!("pod-{number}");
            assert_eq!(recent.share(other.as_str().into()), other);
            assert!(Str::ptr_eq(&recent.share("Started".into()), &first));
        }
    }
}
