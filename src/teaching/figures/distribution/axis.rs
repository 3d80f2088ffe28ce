//! The value axis of a distribution: linear or logarithmic, with round ends and ticks.

use super::round_to_i32;

/// The axis is logarithmic if the maximum exceeds the median by this factor.
const LOG_SCALE_THRESHOLD: f64 = 10.0;
/// The maximum number of tick intervals on a linear axis, before its ends are rounded.
const STEPS_MAX: f64 = 7.0;

pub(super) struct Axis {
    pub(super) low: f64,
    pub(super) high: f64,
    pub(super) is_logarithmic: bool,
    pub(super) ticks: Vec<f64>,
}

impl Axis {
    /// `median` is the smallest median of any curve. A logarithmic axis cannot show zero.
    pub(super) fn new(min: f64, median: f64, max: f64) -> Axis {
        if min >= 1.0 && max > median * LOG_SCALE_THRESHOLD {
            let low = round_tick_values().take_while(|value| *value <= min).last().unwrap_or(1.0);
            let high = round_tick_values().find(|value| *value >= max).unwrap_or(max);
            let every = if high / low > 500.0 { 3 } else { 1 };
            let ticks =
                round_tick_values().step_by(every).filter(|value| (low..=high).contains(value));
            return Axis { low, high, is_logarithmic: true, ticks: ticks.collect() };
        }
        // The second lower bound ensures that adjacent ticks remain distinct `f64` values when the data is
        // very large.
        let min_step = ((max - min) / STEPS_MAX).max(max / 1e12);
        let step = round_tick_values().find(|value| *value >= min_step).unwrap_or(1.0);
        let (mut low, mut high) = ((min / step).floor() * step, (max / step).ceil() * step);
        if low >= high {
            (low, high) = ((low - step).max(0.0), high + step);
        }
        let ticks =
            (0..=round_to_i32((high - low) / step)).map(|index| low + f64::from(index) * step);
        Axis { low, high, is_logarithmic: false, ticks: ticks.collect() }
    }

    /// The value's position on the axis, from 0 to 1.
    pub(super) fn position(&self, value: f64) -> f64 {
        let value = value.clamp(self.low, self.high);
        if self.is_logarithmic {
            log2(value / self.low) / log2(self.high / self.low)
        } else {
            (value - self.low) / (self.high - self.low)
        }
    }

    /// Returns the index of the cell that contains `value`, when the axis is divided into cells `0..=last`.
    pub(super) fn cell_index(&self, value: f64, last: i32) -> i32 {
        round_to_i32(self.position(value) * f64::from(last))
    }
}

/// Yields the tick values 1, 2, 5, 10, 20, … until they exceed `u64::MAX`.
fn round_tick_values() -> impl Iterator<Item = f64> {
    let powers = std::iter::successors(Some(1.0), |power| Some(power * 10.0));
    powers.take(21).flat_map(|power| [power, power * 2.0, power * 5.0])
}

/// Computes log2 of a value of at least 1 bit by bit, because `f64::log2` differs between platforms.
fn log2(mut value: f64) -> f64 {
    let (mut sum, mut bit) = (0.0, 1.0);
    while value >= 2.0 {
        value /= 2.0;
        sum += 1.0;
    }
    for _ in 0..24 {
        value *= value;
        bit /= 2.0;
        if value >= 2.0 {
            value /= 2.0;
            sum += bit;
        }
    }
    sum
}
