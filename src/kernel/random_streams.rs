//! Random numbers: one stream per (seed, actor, purpose).
//!
//! Each purpose of each actor has its own stream, so an extra draw in the scheduler does not affect the
//! kubelets, and variants of a scenario stay comparable. The generator is ChaCha8, which is specified,
//! portable and of ample quality.

use rand::{Rng, SeedableRng};
use rand_chacha::ChaCha8Rng;

use super::actor::Slot;
use super::fnv;

/// Identifies what a stream is used for. Derived from a name at compile time.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Purpose(u32);

impl Purpose {
    /// Jitter, loss, duplication and reordering of the messages that an actor sends.
    pub const LINK: Purpose = Purpose::named("link");

    /// Creates a purpose from the FNV-1a hash of `name`.
    pub const fn named(name: &str) -> Purpose {
        Purpose(fnv::hash_32(name.as_bytes()))
    }
}

/// All random streams of a run. A clone continues with the same sequences.
#[derive(Clone, Debug)]
pub struct RandomStreams {
    seed: u64,
    /// The random streams of each actor, indexed by slot. An actor has only a few streams, so a short list is
    /// faster than a map.
    streams: Vec<Vec<(Purpose, Stream)>>,
    /// The link streams by slot, stored separately because every sent message uses one.
    links: Vec<Option<Stream>>,
}

/// A stream of random numbers. It generates only integers.
#[derive(Clone, Debug)]
pub struct Stream(ChaCha8Rng);

impl RandomStreams {
    /// Creates the streams for a run with `seed`.
    pub fn new(seed: u64) -> Self {
        RandomStreams { seed, streams: Vec::new(), links: Vec::new() }
    }

    /// The seed that all streams are derived from.
    pub const fn seed(&self) -> u64 {
        self.seed
    }

    /// The stream of `slot` for `purpose`, created on first use.
    #[inline]
    pub fn stream(&mut self, slot: Slot, purpose: Purpose) -> &mut Stream {
        if purpose != Purpose::LINK {
            return self.listed_stream(slot, purpose);
        }
        let index = slot_index(slot);
        if self.links.get(index).is_none_or(Option::is_none) {
            self.add_link_stream(slot);
        }
        self.links[index].as_mut().expect("the stream was just added")
    }

    #[cold]
    fn add_link_stream(&mut self, slot: Slot) {
        let index = slot_index(slot);
        self.links.resize(self.links.len().max(index + 1), None);
        self.links[index] = Some(Stream::new(self.seed, slot, Purpose::LINK));
    }

    fn listed_stream(&mut self, slot: Slot, purpose: Purpose) -> &mut Stream {
        let index = slot_index(slot);
        if index >= self.streams.len() {
            self.streams.resize_with(index + 1, Vec::new);
        }
        let streams = &mut self.streams[index];
        let found = streams.iter().position(|(other, _)| *other == purpose);
        let pos = found.unwrap_or_else(|| {
            streams.push((purpose, Stream::new(self.seed, slot, purpose)));
            streams.len() - 1
        });
        &mut streams[pos].1
    }
}

/// Maps `Slot::OUTSIDE` to 0 and shifts all other slots by one.
#[inline]
fn slot_index(slot: Slot) -> usize {
    if slot == Slot::OUTSIDE { 0 } else { slot.index() + 1 }
}

impl Stream {
    /// The stream for one purpose of one actor.
    pub fn new(seed: u64, slot: Slot, purpose: Purpose) -> Self {
        let mut key = [0u8; 32];
        key[..8].copy_from_slice(&seed.to_le_bytes());
        let mut rng = ChaCha8Rng::from_seed(key);
        rng.set_stream(u64::from(slot.0) << 32 | u64::from(purpose.0));
        Stream(rng)
    }

    /// 64 random bits.
    #[inline]
    pub fn bits(&mut self) -> u64 {
        self.0.next_u64()
    }

    /// A number in `0 .. bound`; 0 when `bound` is 0.
    ///
    /// Uses multiply-and-shift: the bias is below 2^-32 for the bounds used here, and no rejection loop is
    /// needed.
    #[inline]
    pub fn below(&mut self, bound: u64) -> u64 {
        let product = u128::from(self.0.next_u64()) * u128::from(bound);
        u64::try_from(product >> 64).unwrap_or(0)
    }

    /// An index in `0 .. len`; 0 when `len` is 0.
    #[inline]
    pub fn index(&mut self, len: usize) -> usize {
        usize::try_from(self.below(len as u64)).unwrap_or(0)
    }

    /// A number in `low ..= high`.
    #[inline]
    pub fn between(&mut self, low: u64, high: u64) -> u64 {
        assert!(low <= high, "a range has its lower end first");
        match (high - low).checked_add(1) {
            Some(width) => low + self.below(width),
            None => self.bits(),
        }
    }

    /// Returns true with probability `per_million` / 1,000,000.
    #[inline]
    pub fn happens(&mut self, per_million: u32) -> bool {
        per_million > 0 && self.below(1_000_000) < u64::from(per_million)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn streams_are_independent() {
        let (a, b) = (Purpose::named("a"), Purpose::named("b"));
        let mut first = RandomStreams::new(7);
        let mut second = RandomStreams::new(7);
        first.stream(Slot(3), b).bits();
        first.stream(Slot(4), a).bits();
        let left: Vec<u64> = (0..8).map(|_| first.stream(Slot(3), a).bits()).collect();
        let right: Vec<u64> = (0..8).map(|_| second.stream(Slot(3), a).bits()).collect();
        assert_eq!(left, right);
    }

    #[test]
    fn stream_depends_on_seed_slot_and_purpose() {
        let draw = |seed, slot, name| Stream::new(seed, Slot(slot), Purpose::named(name)).bits();
        let base = draw(1, 1, "x");
        assert_ne!(base, draw(2, 1, "x"));
        assert_ne!(base, draw(1, 2, "x"));
        assert_ne!(base, draw(1, 1, "y"));
    }

    #[test]
    fn random_values_stay_within_the_requested_range() {
        let mut stream = Stream::new(1, Slot(0), Purpose::LINK);
        let mut seen = [false; 5];
        for _ in 0..1000 {
            let value = stream.between(10, 14);
            seen[usize::try_from(value - 10).unwrap_or(9)] = true;
        }
        assert_eq!(seen, [true; 5]);
        assert_eq!(stream.below(0), 0);
    }
}
