//! Tests of the Events that the recorder writes to the API server.

use super::*;
use crate::api::Object;
use crate::kernel::{Sim, Slot, StartReason};
use crate::testing::{BALANCER, ClientHarness, TestComponent, partition_component};
use crate::wire::Msg;
use crate::wire::api::ApiReply;
use crate::wire::apiserver_balancer_messages::BalancerIn;
use crate::wire::scheduler_messages::SchedulerIn;
use crate::{ClientConfig, Incoming};

/// A component that records one Event per trigger message.
#[derive(Clone, Debug)]
struct EventEmitter {
    client: ApiClient<()>,
    recorder: EventRecorder,
    next: (Str, EventDetails),
}

impl TestComponent for EventEmitter {
    fn start(&mut self, cx: &mut Cx<'_>, _: StartReason) {
        self.client.start(cx);
    }

    fn handle(&mut self, cx: &mut Cx<'_>, from: Slot, msg: Msg) {
        if let Msg::Scheduler(SchedulerIn::Api(reply)) = msg {
            self.client.handle(cx, from, reply);
        } else if let Msg::Scheduler(SchedulerIn::Client(timer)) = msg {
            self.client.timer(cx, timer);
        } else {
            let (name, details) = self.next.clone();
            let involved = ObjectReference { name, ..ObjectReference::default() };
            self.recorder.record(cx, &mut self.client, &involved, details);
        }
        while let Some(incoming) = self.client.next() {
            if let Incoming::Events(input) = incoming {
                self.recorder.handle(cx, &mut self.client, input);
            }
        }
    }

    fn crash(&mut self) {
        self.client.crash();
        self.recorder.crash();
    }
}

fn build_emitter_sim() -> Sim<ClientHarness<EventEmitter>> {
    let wrap = |timer| Msg::from(SchedulerIn::Client(timer));
    let emitter = EventEmitter {
        client: ApiClient::new(ClientConfig::new("teller"), BALANCER, wrap),
        recorder: EventRecorder::new(EventsConfig::new("teller", "")),
        next: (Str::new(), EventDetails::normal("", "")),
    };
    let reply = |reply: ApiReply| Msg::from(SchedulerIn::Api(reply));
    let mut sim = ClientHarness::start_simulation(1, vec![emitter], reply);
    sim.run_for(Span::secs(1));
    sim
}

fn record_event(
    sim: &mut Sim<ClientHarness<EventEmitter>>,
    involved: impl Into<Str>,
    details: EventDetails,
) {
    sim.world_mut().components[0].next = (involved.into(), details);
    let slot = sim.world().component_slot(0);
    sim.inject(slot, BalancerIn::Connect);
    sim.run_for(Span::millis(1));
}

fn stored_events(sim: &Sim<ClientHarness<EventEmitter>>) -> Vec<Arc<Event>> {
    sim.world().store.list(Kind::Event).filter_map(Object::as_kind).cloned().collect()
}

#[test]
fn repeated_event_increments_the_count() {
    let mut sim = build_emitter_sim();
    for _ in 0..3 {
        record_event(&mut sim, "web", EventDetails::warning("BackOff", "Back-off restarting"));
        sim.run_for(Span::secs(10));
    }
    let events = stored_events(&sim);
    assert_eq!(events.len(), 1);
    let event = &events[0];
    assert_eq!((event.count, event.reason.as_str()), (3, "BackOff"));
    assert!(event.metadata.name.starts_with("web.") && event.metadata.namespace == "default");
    assert!(event.last_timestamp > event.first_timestamp);
    assert_eq!(event.source.component, "teller");
}

#[test]
fn events_recorded_at_the_same_time_get_unique_names() {
    let mut sim = build_emitter_sim();
    for n in 0..9 {
        record_event(
            &mut sim,
            format!("web-{}", n / 3),
            EventDetails::normal("Created", format!("{n}")),
        );
    }
    sim.run_for(Span::secs(10));
    assert_eq!(stored_events(&sim).len(), 9);
}

#[test]
fn expired_event_is_recreated_with_its_count() {
    let mut sim = build_emitter_sim();
    record_event(&mut sim, "web", EventDetails::normal("Pulled", "again"));
    sim.run_for(Span::secs(1));
    let key = stored_events(&sim)[0].key();
    sim.world_mut().store.remove(Kind::Event, &key);
    record_event(&mut sim, "web", EventDetails::normal("Pulled", "again"));
    sim.run_for(Span::secs(1));
    assert_eq!(stored_events(&sim)[0].count, 2);
}

#[test]
fn events_are_queued_during_a_partition_and_overflow_is_dropped() {
    let mut sim = build_emitter_sim();
    partition_component(&mut sim, 0);
    for n in 0..1100 {
        record_event(&mut sim, format!("web-{n}"), EventDetails::normal("Created", "so"));
    }
    assert_eq!(sim.world().components[0].recorder.dropped(), 1100 - 1 - 1000);
    sim.run_for(Span::secs(60));
    assert!(stored_events(&sim).is_empty());
    sim.links_mut().heal_all();
    sim.run_for(Span::mins(5));
    assert_eq!(stored_events(&sim).len(), 1001);
    assert_eq!(sim.world().components[0].recorder.pending(), 0);
}
