//! Probability distributions of durations, computed with integer arithmetic and lookup tables.

use super::distribution_tables::{EXPONENTIAL, NORMAL, POWER_OF_TWO};
use super::random_streams::Stream;
use super::time::Span;

/// A probability distribution of durations.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum DurationDistribution {
    /// A fixed duration.
    Constant(Span),
    /// Every value of the closed range is equally likely.
    Uniform {
        /// The minimum duration.
        low: Span,
        /// The maximum duration.
        high: Span,
    },
    /// An exponential distribution, which models arrivals of independent clients.
    Exponential {
        /// The mean duration.
        mean: Span,
    },
    /// An approximately log-normal distribution, which models latencies with a long tail.
    LogNormal {
        /// The median duration.
        median: Span,
        /// The 84th percentile as a percentage of the median: 150 = 1.5 times.
        spread_percent: u32,
    },
}

/// 1.0 in the tables' fixed-point format.
const ONE: u64 = 65_536;

impl DurationDistribution {
    /// Draws one duration.
    pub fn draw(&self, stream: &mut Stream) -> Span {
        match *self {
            DurationDistribution::Constant(span) => span,
            DurationDistribution::Uniform { low, high } => {
                Span::nanos(stream.between(low.as_nanos(), high.as_nanos().max(low.as_nanos())))
            }
            DurationDistribution::Exponential { mean } => {
                mean.scaled(sample_exponential(stream), ONE)
            }
            DurationDistribution::LogNormal { median, spread_percent } => {
                sample_log_normal(stream, median, spread_percent)
            }
        }
    }

    /// The median of the distribution.
    pub fn median(&self) -> Span {
        match *self {
            DurationDistribution::Constant(span) => span,
            DurationDistribution::Uniform { low, high } => (low + high) / 2,
            DurationDistribution::Exponential { mean } => mean.scaled(693_147, 1_000_000),
            DurationDistribution::LogNormal { median, .. } => median,
        }
    }
}

/// Draws a sample from an exponential distribution with mean 1, in units of [`ONE`].
fn sample_exponential(stream: &mut Stream) -> u64 {
    let mut offset = 0;
    loop {
        let bits = stream.below(256 * ONE);
        let (index, fraction) = (bits / ONE, bits % ONE);
        if index == 255 {
            // The last cell is unbounded. The distribution is memoryless, so add an offset and resample.
            offset += EXPONENTIAL[255];
            continue;
        }
        let cell = usize::try_from(index).unwrap_or(0);
        let (low, high) = (EXPONENTIAL[cell], EXPONENTIAL[cell + 1]);
        return offset + low + (high - low) * fraction / ONE;
    }
}

/// Draws a log-normal sample as `median * spread^z`, where `z` follows the standard normal distribution.
fn sample_log_normal(stream: &mut Stream, median: Span, spread_percent: u32) -> Span {
    let bits = stream.below(512 * ONE);
    let (upper, bits) = (bits >= 256 * ONE, bits % (256 * ONE));
    let (cell, fraction) = (usize::try_from(bits / ONE).unwrap_or(0), bits % ONE);
    let (low, high) = (NORMAL[cell], NORMAL[cell + 1]);
    let z = low + (high - low) * fraction / ONE;
    // spread^z = 2^(z * log2(spread)).
    let exponent = z * log2_percent(spread_percent) / ONE;
    let factor = power_of_two(exponent);
    if upper { median.scaled(factor, ONE) } else { median.scaled(ONE, factor) }
}

/// Computes `log2(percent / 100)` in units of [`ONE`] with a lookup table. Returns 0 below 100 percent.
fn log2_percent(percent: u32) -> u64 {
    let mut value = u64::from(percent.clamp(100, 6_400)) * ONE / 100;
    let mut int_part = 0;
    while value >= 2 * ONE {
        value /= 2;
        int_part += ONE;
    }
    let cell = POWER_OF_TWO.partition_point(|entry| *entry <= value).saturating_sub(1);
    let cell = cell.min(255);
    let (low, high) = (POWER_OF_TWO[cell], POWER_OF_TWO[cell + 1]);
    int_part + (cell as u64 * ONE + (value - low) * ONE / (high - low)) / 256
}

/// `2^(exponent / ONE)` in units of [`ONE`].
fn power_of_two(exponent: u64) -> u64 {
    let int_part = (exponent / ONE).min(30);
    let scaled = exponent % ONE * 256;
    let (cell, fraction) = (usize::try_from(scaled / ONE).unwrap_or(0), scaled % ONE);
    let (low, high) = (POWER_OF_TWO[cell], POWER_OF_TWO[cell + 1]);
    (low + (high - low) * fraction / ONE) << int_part
}

#[cfg(test)]
mod tests {
    use super::super::actor::Slot;
    use super::super::random_streams::Purpose;
    use super::*;

    fn sorted_samples(dist: DurationDistribution) -> Vec<u64> {
        let mut stream = Stream::new(1, Slot(0), Purpose::named("test"));
        let mut samples: Vec<u64> =
            (0..100_000).map(|_| dist.draw(&mut stream).as_nanos() / 1_000).collect();
        samples.sort_unstable();
        samples
    }

    /// Whether `actual` is within two percent of `expected`.
    fn is_close(actual: u64, expected: u64) -> bool {
        actual.abs_diff(expected) * 50 <= expected
    }

    #[test]
    fn exponential_has_the_expected_mean_and_quantiles() {
        let samples = sorted_samples(DurationDistribution::Exponential { mean: Span::millis(10) });
        assert!(is_close(samples.iter().sum::<u64>() / 100_000, 10_000));
        assert!(is_close(samples[50_000], 6_931), "median {}", samples[50_000]);
        assert!(is_close(samples[99_000], 46_052), "p99 {}", samples[99_000]);
    }

    #[test]
    fn log_normal_has_the_expected_median_and_spread() {
        let samples = sorted_samples(DurationDistribution::LogNormal {
            median: Span::millis(10),
            spread_percent: 150,
        });
        assert!(is_close(samples[50_000], 10_000), "median {}", samples[50_000]);
        assert!(is_close(samples[84_134], 15_000), "one sigma {}", samples[84_134]);
        assert!(is_close(samples[15_866], 6_667), "minus one sigma {}", samples[15_866]);
    }

    #[test]
    fn uniform_samples_stay_within_bounds() {
        let samples = sorted_samples(DurationDistribution::Uniform {
            low: Span::millis(1),
            high: Span::millis(2),
        });
        assert!(samples[0] >= 1_000 && samples[99_999] <= 2_000);
        assert!(is_close(samples[50_000], 1_500));
    }
}
