//! The version ranges of catalogue entries.

use serde::Deserialize;

use crate::reference::{LATEST, tag, version};

use super::word_list::Names;

/// A version as (major, minor).
pub(crate) type Version = (u32, u32);

/// A range of versions, without its end: `"8.4.."`, `"..1.53"`, `"2..3"`. Default: all.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Deserialize)]
#[serde(try_from = "String")]
pub(crate) struct Versions {
    pub(crate) since: Version,
    before: Option<Version>,
}

/// How the error for a malformed range begins; the range follows.
pub(crate) const BAD_RANGE: &str = "not a version range: ";

impl TryFrom<String> for Versions {
    type Error = String;

    fn try_from(text: String) -> Result<Self, String> {
        let bound = |text: &str| -> Option<Option<Version>> {
            if text.is_empty() {
                return Some(None);
            }
            let (major, minor) = text.split_once('.').unwrap_or((text, "0"));
            Some(Some((major.parse().ok()?, minor.parse().ok()?)))
        };
        let range = text.split_once("..").and_then(|(since, before)| {
            Some(Versions { since: bound(since)?.unwrap_or_default(), before: bound(before)? })
        });
        let range = range.filter(|range| range.contains(range.since));
        range.ok_or_else(|| format!("{BAD_RANGE}{text}"))
    }
}

impl Versions {
    pub(crate) fn contains(self, version: Version) -> bool {
        self.since <= version && self.before.is_none_or(|before| version < before)
    }

    /// Whether the tag of an image is in the range.
    pub(crate) fn has_tag_of(self, image: &str) -> bool {
        self.contains(version(tag(image)))
    }

    /// The first version after the range; `latest` if it has no end.
    pub(crate) fn end(self) -> Version {
        self.before.unwrap_or(LATEST)
    }
}

impl Names for [String] {
    fn has(&self, name: &str) -> bool {
        self.iter().any(|own| own == name)
    }
}
