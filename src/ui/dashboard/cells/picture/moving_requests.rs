//! Draws requests moving from the clients to a machine.

use crate::dashboard::color_palette::Tint;
use crate::observe::ResponseCounts;

use super::canvas::PictureCanvas;

/// Hashes `key` into 0..1000, so that the animation is deterministic.
fn hash_permille(key: [usize; 4]) -> usize {
    let mut value: u32 = 2_166_136_261;
    for part in key {
        let part = u32::try_from(part % 1_000_003).unwrap_or(0) + 77;
        value = (value ^ part).wrapping_mul(16_777_619);
        value ^= value >> 13;
    }
    usize::try_from(value % 1_000).unwrap_or(0)
}

/// The dots of a braille cell, from top to bottom, in its left and right column.
const DOTS: [[u32; 4]; 2] = [[1, 2, 4, 64], [8, 16, 32, 128]];

const STREAK_DOTS: usize = 3;

/// Draws the requests from the last three seconds as moving lines. A higher request rate produces more lanes
/// and denser lines, and the proportion of red lines matches the proportion of lost requests.
pub(super) fn draw_request_streaks(
    canvas: &mut PictureCanvas<'_>,
    middle: usize,
    top: usize,
    bottom: usize,
    available_width: usize,
    answers: ResponseCounts,
) {
    let rate = usize::try_from(answers.all()).unwrap_or(0).div_ceil(3);
    if rate == 0 {
        return;
    }
    let lost = usize::try_from(answers.lost).unwrap_or(0) * 1_000;
    let lost = lost / usize::try_from(answers.all()).unwrap_or(1);
    let lanes = (3 + rate * 2 / 7).min(available_width.saturating_sub(2));
    let pitch = 14_usize.saturating_sub(rate / 7).max(6);
    let left = middle.saturating_sub(lanes / 2);
    let tick = usize::try_from(canvas.motion.frame % 1_000_000).unwrap_or(0);
    for lane in 0..lanes {
        let half = usize::from(hash_permille([middle, lane, 9, 0]) < 500);
        let shift = hash_permille([middle, lane, 5, 0]) * pitch / 1_000 + tick;
        for row in top..bottom {
            let (mut dots, mut red) = (0, false);
            for (dot, bit) in DOTS[half].iter().enumerate() {
                let position = (row - top) * 4 + dot + shift;
                let start = hash_permille([middle, lane, position / pitch, 1])
                    * (pitch - STREAK_DOTS)
                    / 1_000;
                if (start..start + STREAK_DOTS).contains(&(position % pitch)) {
                    dots |= bit;
                    red |= hash_permille([middle, lane, position / pitch, 3]) < lost;
                }
            }
            if let Some(sign) = char::from_u32(0x2800 + dots).filter(|_| dots > 0) {
                let tint = if red { Tint::Lost } else { Tint::Live };
                canvas.draw_text(left + lane, row, &sign.to_string(), tint);
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn hash_is_deterministic_and_evenly_distributed() {
        let sum: usize = (0..1_000).map(|key| hash_permille([key, 1, 2, 3])).sum();
        assert!((400_000..600_000).contains(&sum), "{sum}");
        assert_eq!(hash_permille([1, 2, 3, 4]), hash_permille([1, 2, 3, 4]));
    }
}
