//! The version ranges of catalogue entries.

use serde::Deserialize;

use crate::reference::{LATEST, parse_tag_version, tag};

use super::word_list::ContainsName;

/// A version as (major, minor).
pub(crate) type ImageVersion = (u32, u32);

/// A half-open version range: `"8.4.."`, `"..1.53"`, `"2..3"`. Defaults to all versions.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Deserialize)]
#[serde(try_from = "String")]
pub(crate) struct ImageVersionRange {
    pub(crate) since: ImageVersion,
    before: Option<ImageVersion>,
}

/// The prefix of the error message for a malformed range.
pub(crate) const BAD_RANGE: &str = "not a version range: ";

impl TryFrom<String> for ImageVersionRange {
    type Error = String;

    fn try_from(text: String) -> Result<Self, String> {
        let bound = |text: &str| -> Option<Option<ImageVersion>> {
            if text.is_empty() {
                return Some(None);
            }
            let (major, minor) = text.split_once('.').unwrap_or((text, "0"));
            Some(Some((major.parse().ok()?, minor.parse().ok()?)))
        };
        let range = text.split_once("..").and_then(|(since, before)| {
            Some(ImageVersionRange {
                since: bound(since)?.unwrap_or_default(),
                before: bound(before)?,
            })
        });
        let range = range.filter(|range| range.contains(range.since));
        range.ok_or_else(|| format!("{BAD_RANGE}{text}"))
    }
}

impl ImageVersionRange {
    pub(crate) fn contains(self, version: ImageVersion) -> bool {
        self.since <= version && self.before.is_none_or(|before| version < before)
    }

    /// Whether the tag of an image is in the range.
    pub(crate) fn matches_image(self, image: &str) -> bool {
        self.contains(parse_tag_version(tag(image)))
    }

    /// The first version after the range; `latest` if it has no end.
    pub(crate) fn end(self) -> ImageVersion {
        self.before.unwrap_or(LATEST)
    }
}

/// Parses the database version from an image tag. For example, `latest-pg16` means PostgreSQL 16.
pub(crate) fn database_version(tag: &str) -> (u32, u32) {
    let mut parts = tag.split(['.', '-']);
    let number = parts.find_map(|part| part.strip_prefix("pg")?.parse().ok());
    number.map_or_else(|| parse_tag_version(tag), |number| (number, u32::MAX))
}

impl ContainsName for [String] {
    fn has(&self, name: &str) -> bool {
        self.iter().any(|entry| entry == name)
    }
}
