//! Seat borrowing: priority levels lend each other unused seats.
//!
//! Seats are reallocated every ten seconds. Each level keeps at least its non-lendable seats, and the rest
//! are shared by demand.
//!
//! Simplified: the demand of exempt requests does not reduce the other levels' seats.
//! Source: kubernetes/apiserver:pkg/util/flowcontrol/apf_controller.go `updateBorrowingLocked`,
//! conc_alloc.go; kubernetes/enhancements: KEP-1040.

use crate::kernel::SimTime;

use super::priority_level::PriorityLevel;

/// The smoothing coefficient for seat demand, with a half-life of five minutes.
/// Source: kubernetes/apiserver:pkg/util/flowcontrol/apf_controller.go `seatDemandSmoothingCoefficient`.
const SMOOTHING: f64 = 0.977;

/// The lower bound on a level's target, effectively zero.
const MIN_TARGET: f64 = 0.001;

/// A level's demand (occupied plus queued seats) since the last adjustment.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct SeatDemand {
    current: u32,
    peak: u32,
    period_start: SimTime,
    changed: SimTime,
    /// The time integrals of the demand, in seat-seconds, and of its square.
    integrals: (f64, f64),
    smoothed: f64,
}

impl SeatDemand {
    /// Updates the current demand.
    pub(super) fn set(&mut self, now: SimTime, seats: u32) {
        self.accumulate_seat_seconds(now);
        self.current = seats;
        self.peak = self.peak.max(seats);
    }

    fn accumulate_seat_seconds(&mut self, now: SimTime) {
        let (seconds, seats) = (now.since(self.changed).as_secs_f64(), f64::from(self.current));
        self.integrals.0 += seats * seconds;
        self.integrals.1 += seats * seats * seconds;
        self.changed = now;
    }

    /// Starts a new period. Returns the previous period's peak demand and the smoothed demand.
    fn finish_period(&mut self, now: SimTime) -> (u32, f64) {
        self.accumulate_seat_seconds(now);
        let seconds = now.since(self.period_start).as_secs_f64();
        let (mean, squares) = if seconds > 0.0 {
            (self.integrals.0 / seconds, self.integrals.1 / seconds)
        } else {
            (f64::from(self.current), f64::from(self.current) * f64::from(self.current))
        };
        let envelope = mean + (squares - mean * mean).max(0.0).sqrt();
        self.smoothed = envelope.max(SMOOTHING * self.smoothed + (1.0 - SMOOTHING) * envelope);
        let peak = std::mem::replace(&mut self.peak, self.current);
        (self.period_start, self.integrals) = (now, (0.0, 0.0));
        (peak, self.smoothed)
    }
}

/// Gives each level its share of the server's seats.
pub(super) fn assign_nominal_seats(levels: &mut [PriorityLevel], seats: usize) {
    let shares: u64 = levels.iter().map(|level| u64::from(level.spec.shares)).sum();
    for level in levels.iter_mut() {
        let nominal = (seats as u64 * u64::from(level.spec.shares)).div_ceil(shares.max(1));
        let nominal = u32::try_from(nominal).unwrap_or(u32::MAX);
        level.nominal = nominal;
        // Round to the nearest seat.
        level.lendable = (nominal * level.spec.lendable_percent + 50) / 100;
        let borrows = level.spec.borrowing_percent.map(|percent| {
            let limit = (u64::from(nominal) * u64::from(percent) + 50) / 100;
            u32::try_from(limit.min(seats as u64)).unwrap_or(u32::MAX)
        });
        level.borrowable = borrows.unwrap_or_else(|| u32::try_from(seats).unwrap_or(u32::MAX));
        level.update_max_width();
        if !level.is_initialized {
            level.is_initialized = true;
            level.limit = nominal - level.lendable / 2;
        }
    }
}

/// Reallocates the seats according to each level's demand.
pub(super) fn update_borrowing(now: SimTime, levels: &mut [PriorityLevel]) {
    let total: u32 = levels.iter().map(|level| level.nominal).sum();
    let claims: Vec<SeatClaim> = levels
        .iter_mut()
        .map(|level| {
            let (peak, smoothed) = level.demand.finish_period(now);
            if level.spec.is_exempt {
                return SeatClaim { min: 0.0, max: 0.0, target: MIN_TARGET };
            }
            let reserved = level.nominal - level.lendable;
            let min = f64::from(reserved.max(level.nominal.min(peak)));
            let max = f64::from(level.nominal + level.borrowable);
            SeatClaim { min, max, target: min.max(smoothed).max(MIN_TARGET) }
        })
        .collect();
    let fair = fair_proportion(f64::from(total), &claims);
    for (level, claim) in levels.iter_mut().zip(&claims) {
        // Simplified: upstream can leave a level without any seat for ten seconds.
        level.limit = round_seats(claim.allocation(fair)).max(1);
    }
}

#[expect(clippy::cast_possible_truncation, reason = "there are fewer seats than 2^32")]
#[expect(clippy::cast_sign_loss, reason = "no level's value is negative")]
fn round_seats(seats: f64) -> u32 {
    seats.round() as u32
}

/// A level's lower bound, upper bound and target for seats.
#[derive(Clone, Copy, Debug)]
struct SeatClaim {
    min: f64,
    max: f64,
    target: f64,
}

impl SeatClaim {
    fn allocation(&self, proportion: f64) -> f64 {
        (self.target * proportion).clamp(self.min, self.max)
    }
}

/// Finds the proportion of each level's target that makes the allocations sum to `total`.
///
/// The sum is monotonic in the proportion, so bisection works.
fn fair_proportion(total: f64, claims: &[SeatClaim]) -> f64 {
    let largest = claims.iter().map(|claim| claim.max / claim.target).fold(0.0, f64::max);
    let (mut low, mut high) = (0.0, largest);
    for _ in 0..50 {
        let middle = (low + high) / 2.0;
        let sum: f64 = claims.iter().map(|claim| claim.allocation(middle)).sum();
        if sum < total { low = middle } else { high = middle }
    }
    high
}
