//! Compares the kernel's queue with `std`'s binary heap under the same load.
//!
//! The load is PHOLD-like: every popped event schedules another after a random delay, so the number of
//! pending events is constant. Both loops compute the same digest. The target is a ratio, since absolute
//! times depend on the machine.
//!
//! Run with `cargo bench --bench queue`. With `-- --tiny`, and in `cargo test`, the benchmark only checks
//! that both queues produce the same result.

#![expect(clippy::disallowed_types, clippy::print_stdout, reason = "a benchmark reads the clock")]

use std::cmp::Reverse;
use std::collections::BinaryHeap;
use std::time::Instant;

use prova_kernel::{Digest, Queue, SimTime};

/// A dummy event as large as a real one, so that the benchmark includes the cost of moving it.
#[derive(Clone, Debug)]
struct EventPayload {
    number: u64,
    _padding: [u64; 9],
}

impl EventPayload {
    fn new(number: u64) -> Self {
        EventPayload { number, _padding: [number; 9] }
    }
}

/// A heap entry, ordered by time and then by insertion order.
struct HeapEntry {
    at: u64,
    seq: u64,
    payload: EventPayload,
}

impl PartialEq for HeapEntry {
    fn eq(&self, other: &Self) -> bool {
        (self.at, self.seq) == (other.at, other.seq)
    }
}
impl Eq for HeapEntry {}
impl PartialOrd for HeapEntry {
    fn partial_cmp(&self, other: &Self) -> Option<std::cmp::Ordering> {
        Some(self.cmp(other))
    }
}
impl Ord for HeapEntry {
    fn cmp(&self, other: &Self) -> std::cmp::Ordering {
        (self.at, self.seq).cmp(&(other.at, other.seq))
    }
}

/// A fast random number generator used by both benchmarks.
struct LcgRng(u64);

impl LcgRng {
    /// Returns a random delay that averages about a millisecond. Some events end up simultaneous.
    fn next_delay(&mut self) -> u64 {
        self.0 =
            self.0.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1_442_695_040_888_963_407);
        (self.0 >> 43) & !0x3f
    }
}

fn bench_queue(pending: u64, events: u64) -> (u64, f64) {
    let (mut rng, mut queue) = (LcgRng(1), Queue::new());
    let mut number = 0;
    for _ in 0..pending {
        queue.push(SimTime::from_nanos(rng.next_delay()), EventPayload::new(number));
        number += 1;
    }
    let mut digest = Digest::default();
    let start = Instant::now();
    for _ in 0..events {
        let (at, payload) = queue.pop().expect("one event schedules the next");
        digest.fold(at.as_nanos() ^ payload.number);
        let next = SimTime::from_nanos(at.as_nanos() + rng.next_delay());
        queue.push(next, EventPayload::new(number));
        number += 1;
    }
    (digest.value(), start.elapsed().as_secs_f64())
}

fn bench_heap(pending: u64, events: u64) -> (u64, f64) {
    let (mut rng, mut heap) = (LcgRng(1), BinaryHeap::new());
    let mut seq = 0;
    for _ in 0..pending {
        heap.push(Reverse(HeapEntry {
            at: rng.next_delay(),
            seq,
            payload: EventPayload::new(seq),
        }));
        seq += 1;
    }
    let mut digest = Digest::default();
    let start = Instant::now();
    for _ in 0..events {
        let Reverse(entry) = heap.pop().expect("one event schedules the next");
        digest.fold(entry.at ^ entry.payload.number);
        heap.push(Reverse(HeapEntry {
            at: entry.at + rng.next_delay(),
            seq,
            payload: EventPayload::new(seq),
        }));
        seq += 1;
    }
    (digest.value(), start.elapsed().as_secs_f64())
}

fn median(mut samples: Vec<f64>) -> f64 {
    samples.sort_by(f64::total_cmp);
    samples[samples.len() / 2]
}

fn main() {
    let tiny =
        !std::env::args().any(|arg| arg == "--bench") || std::env::args().any(|a| a == "--tiny");
    println!("pending      queue Mev/s   heap Mev/s   ratio (bar)   digest");
    for (pending, target) in [(1_000, 1.2), (100_000, 2.5), (1_000_000, 5.0)] {
        let (pending, events, rounds) =
            if tiny { (pending / 100, 2_000, 1) } else { (pending, 3_000_000, 5) };
        let (mut fast, mut slow, mut ratios, mut digest) = (vec![], vec![], vec![], 0);
        for _ in 0..rounds {
            let (queue_digest, queue_secs) = bench_queue(pending, events);
            let (heap_digest, heap_secs) = bench_heap(pending, events);
            assert_eq!(queue_digest, heap_digest, "both must deliver in the same order");
            digest = queue_digest;
            fast.push(events as f64 / queue_secs / 1e6);
            slow.push(events as f64 / heap_secs / 1e6);
            ratios.push(heap_secs / queue_secs);
        }
        let ratio = median(ratios);
        println!(
            "{pending:>9}   {:>10.1}   {:>10.1}   {ratio:>5.2} ({target})   {digest:016x}",
            median(fast),
            median(slow)
        );
    }
}
