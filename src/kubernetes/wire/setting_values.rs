//! Parses and formats optional settings, and those whose types belong to the kernel or to Raft.

use crate::kernel::{DurationDistribution, Span};
use crate::raft::{ElectionTimerResetPolicy, ReadConfirmationMode};
use crate::setting_definition::SettingValue;

/// The value of a setting that can also be `none`.
pub trait OptionalSettingValue: Sized {
    /// The expected format, including `none`, for error messages.
    const EXPECTED: &'static str;
    fn read(text: &str) -> Option<Self>;
    fn write(&self) -> String;
}

impl<T: OptionalSettingValue> SettingValue for Option<T> {
    const EXPECTED: &'static str = T::EXPECTED;

    fn read(text: &str) -> Option<Self> {
        if text == "none" { Some(None) } else { T::read(text).map(Some) }
    }

    fn write(&self) -> String {
        self.as_ref().map_or_else(|| "none".to_owned(), T::write)
    }
}

/// Parses an ascending range such as `150ms..300ms`.
pub fn parse_range(text: &str) -> Option<(Span, Span)> {
    let (low, high) = text.split_once("..")?;
    let (low, high) = (low.trim().parse().ok()?, high.trim().parse().ok()?);
    (low <= high).then_some((low, high))
}

impl SettingValue for DurationDistribution {
    const EXPECTED: &'static str = "up to 1m: a duration (3ms), a range (1ms..6ms), or a median and a spread from 100% to 1000% (3ms~150%)";

    fn read(text: &str) -> Option<Self> {
        let dist = if let Some((low, high)) = parse_range(text) {
            (high <= Span::mins(1)).then_some(DurationDistribution::Uniform { low, high })?
        } else if let Some((median, spread)) = text.split_once('~') {
            let spread = spread.strip_suffix('%')?.parse().ok();
            let spread_percent = spread.filter(|percent| (100..=1000).contains(percent))?;
            DurationDistribution::LogNormal { median: median.parse().ok()?, spread_percent }
        } else {
            DurationDistribution::Constant(text.parse().ok()?)
        };
        (dist.median() <= Span::mins(1)).then_some(dist)
    }

    fn write(&self) -> String {
        match *self {
            DurationDistribution::Constant(_) | DurationDistribution::Exponential { .. } => {
                self.median().to_string()
            }
            DurationDistribution::Uniform { low, high } => format!("{low}..{high}"),
            DurationDistribution::LogNormal { median, spread_percent } => {
                format!("{median}~{spread_percent}%")
            }
        }
    }
}

impl SettingValue for ElectionTimerResetPolicy {
    const EXPECTED: &'static str =
        "etcd (every new term restarts the timer) or paper (it does not)";

    fn read(text: &str) -> Option<Self> {
        [ElectionTimerResetPolicy::Etcd, ElectionTimerResetPolicy::Paper]
            .into_iter()
            .find(|timer| timer.write() == text)
    }

    fn write(&self) -> String {
        if *self == ElectionTimerResetPolicy::Paper { "paper" } else { "etcd" }.to_owned()
    }
}

impl SettingValue for ReadConfirmationMode {
    const EXPECTED: &'static str = "safe (a quorum confirms reads) or lease (the clock does)";

    fn read(text: &str) -> Option<Self> {
        [ReadConfirmationMode::Safe, ReadConfirmationMode::Lease]
            .into_iter()
            .find(|option| option.write() == text)
    }

    fn write(&self) -> String {
        if *self == ReadConfirmationMode::Lease { "lease" } else { "safe" }.to_owned()
    }
}
