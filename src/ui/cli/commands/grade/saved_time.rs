//! The time at which a submitted file was saved, on a disk or according to a zip file.
//!
//! A date before 1981 stands for an unknown time. The web page exports such a date for files that 0.11.0 or earlier
//! stored.

use std::path::Path;

use zip::ExtraField;

use crate::kernel::calendar::days_since_epoch;

/// Copying resets a file's time, so two times that are closer than this say nothing about their order.
const MIN_DIFFERENCE_SECONDS: i64 = 120;
/// The largest difference between a local time and UTC.
const MAX_ZONE_OFFSET_SECONDS: i64 = 14 * 3_600;
/// An entry of a zip file has a date in this year if its writer gave it none.
const FIRST_ZIP_YEAR: u16 = 1980;
/// The end of that year. Unpacking such an entry gives a file an earlier time, which is unknown too.
const FIRST_KNOWN_SECONDS: i64 = 347_155_200;
/// NTFS counts intervals of 100 ns since 1601.
const NTFS_TICKS_PER_SECOND: u64 = 10_000_000;

/// A time in seconds since 1970, on each clock for which it is known.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct SavedTime {
    utc: Option<i64>,
    /// The student's local time. Many zip files have only this, and none says which time zone it is in.
    local: Option<i64>,
}

impl SavedTime {
    pub(super) fn of_file(file: &Path) -> SavedTime {
        let seconds = || {
            let modified = file.metadata().ok()?.modified().ok()?;
            i64::try_from(modified.duration_since(std::time::UNIX_EPOCH).ok()?.as_secs()).ok()
        };
        SavedTime { utc: seconds().filter(|time| *time >= FIRST_KNOWN_SECONDS), local: None }
    }

    pub(super) fn of_zip_entry<'f>(
        modified: Option<zip::DateTime>,
        mut fields: impl Iterator<Item = &'f ExtraField>,
    ) -> SavedTime {
        let utc = fields.find_map(|field| {
            if let ExtraField::ExtendedTimestamp(times) = field {
                return times.mod_time().map(i64::from);
            }
            let ExtraField::Ntfs(times) = field else { return None };
            let seconds = i64::try_from(times.mtime() / NTFS_TICKS_PER_SECOND).ok()?;
            (seconds > 0).then_some(seconds + days_since_epoch(1601, 1, 1)? * 86_400)
        });
        let local = modified.filter(|time| time.year() > FIRST_ZIP_YEAR).and_then(|time| {
            let days =
                days_since_epoch(time.year().into(), time.month().into(), time.day().into())?;
            let minutes = (days * 24 + i64::from(time.hour())) * 60 + i64::from(time.minute());
            Some(minutes * 60 + i64::from(time.second()))
        });
        SavedTime { utc: utc.filter(|time| *time >= FIRST_KNOWN_SECONDS), local }
    }

    /// Whether this time is certainly the later one. An unknown time is neither later nor earlier.
    pub(super) fn is_later_than(self, other: SavedTime) -> bool {
        if let Some((time, other)) = self.utc.zip(other.utc).or(self.local.zip(other.local)) {
            return time - other >= MIN_DIFFERENCE_SECONDS;
        }
        let Some((time, other)) = self.utc.or(self.local).zip(other.utc.or(other.local)) else {
            return false;
        };
        time - other >= MAX_ZONE_OFFSET_SECONDS + MIN_DIFFERENCE_SECONDS
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_time_is_later_only_if_neither_copying_nor_a_time_zone_explains_the_difference() {
        let utc = |seconds| SavedTime { utc: Some(seconds), local: None };
        let local = |seconds| SavedTime { utc: None, local: Some(seconds) };
        assert!(utc(120).is_later_than(utc(0)) && !utc(119).is_later_than(utc(0)));
        assert!(local(120).is_later_than(local(0)) && !local(0).is_later_than(local(120)));
        assert!(local(86_400).is_later_than(utc(0)) && !local(3 * 3_600).is_later_than(utc(0)));
        assert!(!utc(86_400).is_later_than(SavedTime::default()));
    }
}
