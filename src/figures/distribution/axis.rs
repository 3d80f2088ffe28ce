//! The value axis of a distribution: linear or logarithmic, with round ends and ticks.

use super::rounded;

/// On a linear axis, half of a curve would lie in less than this part of the width.
const LOGARITHMIC_FROM: f64 = 10.0;
/// The most steps between the ticks of a linear axis, before its ends are rounded.
const STEPS_MAX: f64 = 7.0;

pub(super) struct Axis {
    pub(super) low: f64,
    pub(super) high: f64,
    pub(super) is_logarithmic: bool,
    pub(super) ticks: Vec<f64>,
}

impl Axis {
    /// `median` is the smallest median of any curve. A logarithmic axis has no place for zero.
    pub(super) fn new(min: f64, median: f64, max: f64) -> Axis {
        if min >= 1.0 && max > median * LOGARITHMIC_FROM {
            let low = round_numbers().take_while(|own| *own <= min).last().unwrap_or(1.0);
            let high = round_numbers().find(|own| *own >= max).unwrap_or(max);
            let every = if high / low > 500.0 { 3 } else { 1 };
            let ticks = round_numbers().step_by(every).filter(|own| (low..=high).contains(own));
            return Axis { low, high, is_logarithmic: true, ticks: ticks.collect() };
        }
        // The second bound keeps the ticks of huge values apart in an `f64`.
        let least = ((max - min) / STEPS_MAX).max(max / 1e12);
        let step = round_numbers().find(|own| *own >= least).unwrap_or(1.0);
        let (mut low, mut high) = ((min / step).floor() * step, (max / step).ceil() * step);
        if low >= high {
            (low, high) = ((low - step).max(0.0), high + step);
        }
        let ticks = (0..=rounded((high - low) / step)).map(|own| low + f64::from(own) * step);
        Axis { low, high, is_logarithmic: false, ticks: ticks.collect() }
    }

    /// Where a value lies, from 0 to 1.
    pub(super) fn place(&self, value: f64) -> f64 {
        let value = value.clamp(self.low, self.high);
        if self.is_logarithmic {
            log2(value / self.low) / log2(self.high / self.low)
        } else {
            (value - self.low) / (self.high - self.low)
        }
    }

    /// The cell of a value, on an axis of the cells 0 to `last`.
    pub(super) fn cell(&self, value: f64, last: i32) -> i32 {
        rounded(self.place(value) * f64::from(last))
    }
}

/// 1, 2, 5, 10, 20, … to beyond any `u64`.
fn round_numbers() -> impl Iterator<Item = f64> {
    let powers = std::iter::successors(Some(1.0), |power| Some(power * 10.0));
    powers.take(21).flat_map(|power| [power, power * 2.0, power * 5.0])
}

/// The logarithm of a number from 1 on, bit by bit: `f64::log2` differs between platforms.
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
