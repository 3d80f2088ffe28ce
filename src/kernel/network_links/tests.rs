//! Tests of message delivery over network links.

use super::super::actor::ActorId;
use super::super::event::{Event, EventId};
use super::super::queue::Queue;
use super::*;

const HOP: LinkSpec = LinkSpec::clean(Span::millis(1), Span::ZERO);

/// Two zones with one host each; actors 0 and 1 stand on the hosts.
fn two_zones() -> (Links, [SiteId; 4]) {
    let mut links = Links::default();
    let (za, zb) = (links.add_site(None), links.add_site(None));
    let (ha, hb) = (links.add_site(Some((za, HOP))), links.add_site(Some((zb, HOP))));
    links.join(za, zb, HOP);
    links.place(Slot(0), ha);
    links.place(Slot(1), hb);
    (links, [za, zb, ha, hb])
}

#[test]
fn latency_adds_up_along_the_path() {
    let (mut links, _) = two_zones();
    let mut chance = Chance::new(1);
    let passage = links.datagram(&mut chance, Slot(0), Slot(1));
    assert_eq!(passage, Passage::Arrives(Span::millis(3)));
}

#[test]
fn a_one_way_partition_of_zones_cuts_their_hosts_one_way() {
    let (mut links, [za, zb, ..]) = two_zones();
    let cut = links.cut(&[za], &[zb], false);
    assert!(links.is_cut(Slot(0), Slot(1)) && !links.is_cut(Slot(1), Slot(0)));
    assert!(links.severs(Slot(0), Slot(1)) && links.severs(Slot(1), Slot(0)));
    assert!(links.heal(cut) && !links.heal(cut));
    assert!(!links.is_cut(Slot(0), Slot(1)) && !links.severs(Slot(0), Slot(1)));
}

#[test]
fn a_slow_way_costs_more_until_it_is_healed() {
    let (mut links, [_, _, ha, hb]) = two_zones();
    let mut chance = Chance::new(1);
    let slow = links.slow(&[ha], &[hb], LinkSpec::clean(Span::millis(80), Span::ZERO));
    let there = links.datagram(&mut chance, Slot(0), Slot(1));
    assert_eq!(there, Passage::Arrives(Span::millis(83)));
    assert!(!links.severs(Slot(0), Slot(1)), "slow is not cut");
    assert!(links.heal(slow));
    let there = links.datagram(&mut chance, Slot(0), Slot(1));
    assert_eq!(there, Passage::Arrives(Span::millis(3)));
}

#[test]
fn a_stream_keeps_its_order_over_a_lossy_jittery_link() {
    let (mut links, [za, zb, ..]) = two_zones();
    let bad = LinkSpec {
        latency: Span::millis(1),
        jitter: Span::millis(50),
        loss_ppm: 300_000,
        duplicate_ppm: 500_000,
        reorder_ppm: 500_000,
    };
    links.join(za, zb, bad);
    let mut chance = Chance::new(1);
    let mut last = SimTime::ZERO;
    for step in 0..200 {
        let now = SimTime::from_nanos(step * 1_000_000);
        let Passage::Arrives(delay) = links.stream(&mut chance, now, (Slot(0), Slot(1))) else {
            panic!("a stream loses nothing without a partition");
        };
        assert!(now + delay >= last);
        last = now + delay;
    }
    let lost = (0..1000)
        .filter(|_| links.datagram(&mut chance, Slot(0), Slot(1)) == Passage::Lost)
        .count();
    assert!((200..400).contains(&lost), "about 30 % of datagrams are lost, not {lost}");
}

/// Sends a message every 100 ms for 20 s from actor 0 to actor 1, and delivers what is due by then.
fn backlog(links: &mut Links, chance: &mut Chance) -> Queue<Event<()>> {
    let mut queue = Queue::new();
    let [from, to] = [0, 1].map(|slot| ActorId { slot: Slot(slot), life: 0 });
    for number in 1..=200 {
        let now = SimTime::ZERO + Span::millis(100 * number);
        let Passage::Arrives(delay) = links.stream(chance, now, (from.slot, to.slot)) else {
            panic!("a stream loses nothing without a partition");
        };
        let (at, id) = (now + delay, EventId(number));
        queue.push(at, Event { at, id, cause: EventId::NONE, from, to, msg: () });
    }
    while queue.next_at().is_some_and(|at| at <= HEALED) {
        queue.pop();
    }
    queue
}

const HEALED: SimTime = SimTime::from_secs(20);

#[test]
fn a_healed_stream_delivers_its_backlog_promptly_and_in_order() {
    let lossy = LinkSpec { loss_ppm: 900_000, ..HOP };
    for fault in [lossy, LinkSpec::clean(Span::secs(90), Span::secs(9))] {
        let (mut links, [za, zb, ..]) = two_zones();
        let (mut chance, slow) = (Chance::new(1), links.slow(&[za], &[zb], fault));
        let mut queue = backlog(&mut links, &mut chance);
        let held = queue.len() as u64;
        assert!(held > 100 && links.heal_and_resend(slow, &mut queue, &mut chance, HEALED));
        let prompt = Span::millis(203);
        for number in 201 - held..=200 {
            let (at, event) = queue.pop().expect("nothing is lost");
            assert_eq!((event.id, event.at), (EventId(number), at));
            assert!(at <= HEALED + prompt);
        }
        let next = links.stream(&mut chance, HEALED, (Slot(0), Slot(1)));
        assert_eq!(next, Passage::Arrives(prompt), "a new message follows the backlog");
    }
}

#[test]
fn a_backlog_waits_until_the_last_fault_on_its_way_is_healed() {
    let (mut links, [za, zb, ha, hb]) = two_zones();
    let slow = links.slow(&[za], &[zb], LinkSpec::clean(Span::secs(90), Span::ZERO));
    let mut chance = Chance::new(1);
    let mut queue = backlog(&mut links, &mut chance);
    let (forth, back) = (links.cut(&[ha], &[hb], false), links.cut(&[hb], &[ha], false));
    let first = queue.next_at();
    for fault in [slow, back] {
        links.heal_and_resend(fault, &mut queue, &mut chance, HEALED);
        assert_eq!(queue.next_at(), first);
    }
    links.heal_and_resend(forth, &mut queue, &mut chance, HEALED);
    assert_eq!((queue.next_at(), queue.len()), (Some(HEALED + Span::millis(203)), 200));
}
