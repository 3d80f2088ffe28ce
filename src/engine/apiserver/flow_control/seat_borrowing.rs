//! Seat borrowing: priority levels lend each other unused seats.
//!
//! Every ten seconds the seats are dealt again, by what each level needed: nobody gets less than the
//! part that it does not lend, and what is left is shared by need.
//!
//! Simplified: the need of calls that are exempt takes nothing from the others.
//! Source: kubernetes/apiserver:pkg/util/flowcontrol/apf_controller.go `updateBorrowingLocked`,
//! conc_alloc.go; kubernetes/enhancements: KEP-1040.

use crate::kernel::SimTime;

use super::priority_level::Level;

/// How much of the last need counts on: half of it after five minutes.
/// Source: kubernetes/apiserver:pkg/util/flowcontrol/apf_controller.go `seatDemandSmoothingCoefficient`.
const MEMORY: f64 = 0.977;

/// A need that is not even this is as good as none.
const NEED_MIN: f64 = 0.001;

/// How many seats a level needed since seats were last lent: those that were taken and those for which
/// somebody waited.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Demand {
    now: u32,
    highest: u32,
    began: SimTime,
    changed: SimTime,
    /// The sum of the need over time \[seats × s\], and of its square.
    area: (f64, f64),
    smoothed: f64,
}

impl Demand {
    /// From now on this many are needed.
    pub(super) fn set(&mut self, now: SimTime, seats: u32) {
        self.go_on(now);
        self.now = seats;
        self.highest = self.highest.max(seats);
    }

    fn go_on(&mut self, now: SimTime) {
        let (seconds, seats) = (now.since(self.changed).as_secs_f64(), f64::from(self.now));
        self.area.0 += seats * seconds;
        self.area.1 += seats * seats * seconds;
        self.changed = now;
    }

    /// A new period begins; gives the highest need of the last one, and the smoothed one.
    fn next_period(&mut self, now: SimTime) -> (u32, f64) {
        self.go_on(now);
        let seconds = now.since(self.began).as_secs_f64();
        let (mean, squares) = if seconds > 0.0 {
            (self.area.0 / seconds, self.area.1 / seconds)
        } else {
            (f64::from(self.now), f64::from(self.now) * f64::from(self.now))
        };
        let envelope = mean + (squares - mean * mean).max(0.0).sqrt();
        self.smoothed = envelope.max(MEMORY * self.smoothed + (1.0 - MEMORY) * envelope);
        let highest = std::mem::replace(&mut self.highest, self.now);
        (self.began, self.area) = (now, (0.0, 0.0));
        (highest, self.smoothed)
    }
}

/// Gives each level its share of the server's seats.
pub(super) fn share(levels: &mut [Level], seats: usize) {
    let shares: u64 = levels.iter().map(|level| u64::from(level.spec.shares)).sum();
    for level in levels.iter_mut() {
        let own = (seats as u64 * u64::from(level.spec.shares)).div_ceil(shares.max(1));
        let own = u32::try_from(own).unwrap_or(u32::MAX);
        level.nominal = own;
        // Rounded to the nearest.
        level.lends = (own * level.spec.lendable_percent + 50) / 100;
        let borrows = level.spec.borrowing_percent.map(|percent| {
            let part = (u64::from(own) * u64::from(percent) + 50) / 100;
            u32::try_from(part.min(seats as u64)).unwrap_or(u32::MAX)
        });
        level.borrows = borrows.unwrap_or_else(|| u32::try_from(seats).unwrap_or(u32::MAX));
        level.set_widest();
        if !level.has_begun {
            level.has_begun = true;
            level.limit = own - level.lends / 2;
        }
    }
}

/// Deals the seats again, by what each level needed.
pub(super) fn lend(now: SimTime, levels: &mut [Level]) {
    let total: u32 = levels.iter().map(|level| level.nominal).sum();
    let claims: Vec<Claim> = levels
        .iter_mut()
        .map(|level| {
            let (highest, smoothed) = level.demand.next_period(now);
            if level.spec.is_exempt {
                return Claim { least: 0.0, most: 0.0, need: NEED_MIN };
            }
            let kept = level.nominal - level.lends;
            let least = f64::from(kept.max(level.nominal.min(highest)));
            let most = f64::from(level.nominal + level.borrows);
            Claim { least, most, need: least.max(smoothed).max(NEED_MIN) }
        })
        .collect();
    let fair = fair_part(f64::from(total), &claims);
    for (level, claim) in levels.iter_mut().zip(&claims) {
        // Simplified: upstream can leave a level without any seat for ten seconds.
        level.limit = whole(claim.at(fair)).max(1);
    }
}

/// The nearest whole number of seats.
#[expect(clippy::cast_possible_truncation, reason = "there are fewer seats than 2^32")]
#[expect(clippy::cast_sign_loss, reason = "no level gets less than nothing")]
fn whole(seats: f64) -> u32 {
    seats.round() as u32
}

/// What a level may get at least and at most, and what it needs.
#[derive(Clone, Copy, Debug)]
struct Claim {
    least: f64,
    most: f64,
    need: f64,
}

impl Claim {
    fn at(&self, part: f64) -> f64 {
        (self.need * part).clamp(self.least, self.most)
    }
}

/// The part of its need that every level gets, so that together they get `total`.
///
/// The sum grows with the part, so that halving finds it.
fn fair_part(total: f64, claims: &[Claim]) -> f64 {
    let largest = claims.iter().map(|claim| claim.most / claim.need).fold(0.0, f64::max);
    let (mut low, mut high) = (0.0, largest);
    for _ in 0..50 {
        let middle = (low + high) / 2.0;
        let sum: f64 = claims.iter().map(|claim| claim.at(middle)).sum();
        if sum < total { low = middle } else { high = middle }
    }
    high
}
