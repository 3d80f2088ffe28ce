//! Tests of message delivery over network links.

use super::super::actor::ActorId;
use super::super::event::{Event, EventId};
use super::super::queue::Queue;
use super::*;

const HOP: LinkSpec = LinkSpec::clean(Span::millis(1), Span::ZERO);

/// Two zones with one host each, running actors 0 and 1.
fn two_zone_network() -> (Links, [SiteId; 4]) {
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
    let (mut links, _) = two_zone_network();
    let mut rng = RandomStreams::new(1);
    let delivery = links.send_datagram(&mut rng, Slot(0), Slot(1));
    assert_eq!(delivery, DeliveryOutcome::Arrives(Span::millis(3)));
}

#[test]
fn one_way_zone_partition_blocks_hosts_in_one_direction() {
    let (mut links, [za, zb, ..]) = two_zone_network();
    let cut = links.cut(&[za], &[zb], false);
    assert!(links.is_cut(Slot(0), Slot(1)) && !links.is_cut(Slot(1), Slot(0)));
    assert!(links.severs(Slot(0), Slot(1)) && links.severs(Slot(1), Slot(0)));
    assert!(links.heal(cut) && !links.heal(cut));
    assert!(!links.is_cut(Slot(0), Slot(1)) && !links.severs(Slot(0), Slot(1)));
}

#[test]
fn slow_link_adds_latency_until_healed() {
    let (mut links, [_, _, ha, hb]) = two_zone_network();
    let mut rng = RandomStreams::new(1);
    let slow = links.slow(&[ha], &[hb], LinkSpec::clean(Span::millis(80), Span::ZERO));
    let delivery = links.send_datagram(&mut rng, Slot(0), Slot(1));
    assert_eq!(delivery, DeliveryOutcome::Arrives(Span::millis(83)));
    assert!(!links.severs(Slot(0), Slot(1)), "slow is not cut");
    assert!(links.heal(slow));
    let delivery = links.send_datagram(&mut rng, Slot(0), Slot(1));
    assert_eq!(delivery, DeliveryOutcome::Arrives(Span::millis(3)));
}

#[test]
fn certain_delay_is_that_of_a_datagram_and_draws_nothing_on_a_faulty_link() {
    let (mut links, [_, _, ha, hb]) = two_zone_network();
    let (pair, limit) = ((Slot(0), Slot(1)), Span::millis(10));
    let (mut skipping, mut sending) = (RandomStreams::new(1), RandomStreams::new(1));
    let jitter = LinkSpec::clean(Span::ZERO, Span::millis(5));
    links.slow(&[ha], &[hb], jitter);
    for fault in [
        LinkSpec { loss_ppm: 1, ..HOP },
        LinkSpec { duplicate_ppm: 1, ..HOP },
        LinkSpec { reorder_ppm: 1, ..HOP },
        jitter,
    ] {
        let id = links.slow(&[ha], &[hb], fault);
        assert_eq!(links.certain_delay(&mut skipping, pair, limit), None, "{fault:?}");
        links.heal(id);

        let delay = links.certain_delay(&mut skipping, pair, limit).expect("a link without faults");
        let sent = links.send_datagram(&mut sending, pair.0, pair.1);
        assert_eq!(sent, DeliveryOutcome::Arrives(delay));
    }
    links.cut(&[ha], &[hb], false);
    assert_eq!(links.certain_delay(&mut skipping, pair, limit), None);
}

#[test]
fn a_stream_keeps_its_order_over_a_lossy_jittery_link() {
    let (mut links, [za, zb, ..]) = two_zone_network();
    let bad = LinkSpec {
        latency: Span::millis(1),
        jitter: Span::millis(50),
        loss_ppm: 300_000,
        duplicate_ppm: 500_000,
        reorder_ppm: 500_000,
    };
    links.join(za, zb, bad);
    let mut rng = RandomStreams::new(1);
    let mut last = SimTime::ZERO;
    for step in 0..200 {
        let now = SimTime::from_nanos(step * 1_000_000);
        let DeliveryOutcome::Arrives(delay) =
            links.send_on_stream(&mut rng, now, (Slot(0), Slot(1)))
        else {
            panic!("a stream loses nothing without a partition");
        };
        assert!(now + delay >= last);
        last = now + delay;
    }
    let lost = (0..1000)
        .filter(|_| links.send_datagram(&mut rng, Slot(0), Slot(1)) == DeliveryOutcome::Lost)
        .count();
    assert!((200..400).contains(&lost), "about 30 % of datagrams are lost, not {lost}");
}

/// Sends a message every 100 ms for 20 s from actor 0 to actor 1, and delivers what is due by then.
fn build_backlog(links: &mut Links, rng: &mut RandomStreams) -> Queue<Event<()>> {
    let mut queue = Queue::new();
    let [from, to] = [0, 1].map(|slot| ActorId { slot: Slot(slot), life: 0 });
    for number in 1..=200 {
        let now = SimTime::ZERO + Span::millis(100 * number);
        let DeliveryOutcome::Arrives(delay) = links.send_on_stream(rng, now, (from.slot, to.slot))
        else {
            panic!("a stream loses nothing without a partition");
        };
        let (at, id) = (now + delay, EventId(number));
        queue.push(at, Event { at, id, cause: EventId::NONE, from, to, msg: () });
    }
    while queue.next_at().is_some_and(|at| at <= HEAL_TIME) {
        queue.pop();
    }
    queue
}

const HEAL_TIME: SimTime = SimTime::from_secs(20);

#[test]
fn queued_stream_messages_are_delivered_in_order_after_link_recovers() {
    let lossy = LinkSpec { loss_ppm: 900_000, ..HOP };
    for fault in [lossy, LinkSpec::clean(Span::secs(90), Span::secs(9))] {
        let (mut links, [za, zb, ..]) = two_zone_network();
        let (mut rng, slow) = (RandomStreams::new(1), links.slow(&[za], &[zb], fault));
        let mut queue = build_backlog(&mut links, &mut rng);
        let pending = queue.len() as u64;
        assert!(pending > 100 && links.heal_and_resend(slow, &mut queue, &mut rng, HEAL_TIME));
        let max_delay = Span::millis(203);
        for number in 201 - pending..=200 {
            let (at, event) = queue.pop().expect("nothing is lost");
            assert_eq!((event.id, event.at), (EventId(number), at));
            assert!(at <= HEAL_TIME + max_delay);
        }
        let next = links.send_on_stream(&mut rng, HEAL_TIME, (Slot(0), Slot(1)));
        assert_eq!(next, DeliveryOutcome::Arrives(max_delay), "a new message follows the backlog");
    }
}

#[test]
fn backlog_waits_until_all_faults_on_its_route_are_healed() {
    let (mut links, [za, zb, ha, hb]) = two_zone_network();
    let slow = links.slow(&[za], &[zb], LinkSpec::clean(Span::secs(90), Span::ZERO));
    let mut rng = RandomStreams::new(1);
    let mut queue = build_backlog(&mut links, &mut rng);
    let (forward, back) = (links.cut(&[ha], &[hb], false), links.cut(&[hb], &[ha], false));
    let first = queue.next_at();
    for fault in [slow, back] {
        links.heal_and_resend(fault, &mut queue, &mut rng, HEAL_TIME);
        assert_eq!(queue.next_at(), first);
    }
    links.heal_and_resend(forward, &mut queue, &mut rng, HEAL_TIME);
    assert_eq!((queue.next_at(), queue.len()), (Some(HEAL_TIME + Span::millis(203)), 200));
}
