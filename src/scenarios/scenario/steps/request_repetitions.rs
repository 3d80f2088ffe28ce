//! The field `again` of a `request` step, which stores a loop of equal requests as one step.
//!
//! It lists the gaps between the requests: `"50ms*3 1s"` sends four more, after 50, 100, 150 and 1,150 ms. The gaps
//! are exact, because a request uses CPU time, and so decides what autoscalers do and how later pods are named.

use std::fmt;
use std::str::FromStr;

use crate::kernel::{SimTime, Span};
use crate::limits;

use super::request::SendRequest;

/// The gaps between a request and its repetitions, with equal neighbors counted.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Repetitions {
    gaps: Vec<(Span, u32)>,
}

impl Repetitions {
    /// Adds a repetition that follows the last one after `gap`.
    pub fn push(&mut self, gap: Span) {
        match self.gaps.last_mut() {
            Some((last, count)) if *last == gap => *count += 1,
            Some(_) | None => self.gaps.push((gap, 1)),
        }
    }

    /// The number of repetitions, without the first request.
    pub fn count(&self) -> u64 {
        self.gaps.iter().map(|(_, count)| u64::from(*count)).sum()
    }

    /// The time from the first request to the last.
    pub fn duration(&self) -> Span {
        let nanos =
            self.gaps.iter().map(|(gap, count)| gap.as_nanos().saturating_mul((*count).into()));
        Span::nanos(nanos.fold(0, u64::saturating_add))
    }

    /// The times of a request at `first` and of its repetitions.
    pub fn times(&self, first: SimTime) -> impl Iterator<Item = SimTime> {
        let gaps = self.gaps.iter().flat_map(|(gap, count)| (0..*count).map(move |_| *gap));
        let later = gaps.scan(first, |at, gap| {
            *at = SimTime::from_nanos(at.as_nanos().saturating_add(gap.as_nanos()));
            Some(*at)
        });
        std::iter::once(first).chain(later)
    }
}

impl fmt::Display for Repetitions {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for (index, (gap, count)) in self.gaps.iter().enumerate() {
            write!(f, "{}{gap}", if index == 0 { "" } else { " " })?;
            if *count > 1 {
                write!(f, "*{count}")?;
            }
        }
        Ok(())
    }
}

impl FromStr for Repetitions {
    /// The form that was expected.
    type Err = String;

    fn from_str(text: &str) -> Result<Repetitions, String> {
        let parse_word = |word: &str| {
            let (gap, count) = word.split_once('*').unwrap_or((word, "1"));
            let gap = gap.parse::<Span>().ok().filter(|gap| !gap.is_zero())?;
            Some((gap, count.parse::<u32>().ok().filter(|count| *count > 0)?))
        };
        let gaps: Option<Vec<_>> = text.split_whitespace().map(parse_word).collect();
        gaps.map(|gaps| Repetitions { gaps }).ok_or_else(|| "again: \"50ms*20 1s\"".to_owned())
    }
}

/// Counts the repetitions of one file against the limits, because a short text can ask for any number of them.
#[derive(Debug, Default)]
pub struct RepetitionBudget {
    count: u64,
    bytes: u64,
}

impl RepetitionBudget {
    /// Returns the request as it is sent each time, and its repetitions.
    ///
    /// Errors: what `again` must be instead.
    pub fn split(&mut self, request: &SendRequest) -> Result<(SendRequest, Repetitions), String> {
        let mut single = request.clone();
        let Some(again) = single.again.take() else { return Ok((single, Repetitions::default())) };
        let repetitions: Repetitions = again.value.parse()?;

        let bytes = repetitions.count().saturating_mul(single.size_bytes());
        self.count = self.count.saturating_add(repetitions.count());
        self.bytes = self.bytes.saturating_add(bytes);
        if self.count > limits::REPEATED_REQUESTS || self.bytes > limits::COPIES_BYTES as u64 {
            let size = limits::format_mebibytes(limits::COPIES_BYTES);
            return Err(format!("again ≤ {}, ≤ {size}", limits::REPEATED_REQUESTS));
        }
        Ok((single, repetitions))
    }
}

#[cfg(test)]
mod tests {
    use prova_apimachinery::message::Request;

    use super::*;
    use crate::syntax_tree::spanned::Spanned;

    #[test]
    fn gaps_give_the_times_and_are_written_as_they_were_read() {
        let repetitions: Repetitions = "50ms*3 1s1ns".parse().unwrap();
        let times: Vec<u64> = repetitions.times(SimTime::ZERO).map(SimTime::as_nanos).collect();
        assert_eq!(times, [0, 50_000_000, 100_000_000, 150_000_000, 1_150_000_001]);
        assert_eq!(repetitions.duration(), Span::nanos(1_150_000_001));
        assert_eq!(repetitions.to_string(), "50ms*3 1s1ns");
        for text in ["0s", "1s*0", "1s*", "*3", "fast", "1s*-1", "1s*99999999999"] {
            assert!(text.parse::<Repetitions>().is_err(), "{text}");
        }
    }

    #[test]
    fn the_limits_apply_to_all_steps_of_a_file_together() {
        let repeated = |path: &str| SendRequest {
            again: Some(Spanned::bare("1ms*600000".to_owned())),
            ..SendRequest::of(&Request::new("POST", path))
        };
        let mut budget = RepetitionBudget::default();
        assert!(budget.split(&repeated("/prova/network")).is_ok());
        assert!(budget.split(&repeated("/prova/network")).is_err());
        assert!(RepetitionBudget::default().split(&repeated(&"/api".repeat(300))).is_err());
    }
}
