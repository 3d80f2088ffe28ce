//! Tests that creating Events and objects that were added after release 0.3.0 does not change any pod name.

use prova_api::{Kind, Object, ObjectReference, Str};
use prova_client::{ApiClient, ClientConfig, EventDetails, EventRecorder, EventsConfig, Incoming};
use prova_cluster::{ActorRole, Cluster, ClusterSpec, build};
use prova_kernel::{Event, Sim, Slot, Span, StartReason, World};
use prova_wire::api::ApiCall;
use prova_wire::kubectl_messages::{KubectlCommand, KubectlIn};
use prova_wire::scheduler_messages::SchedulerIn;
use prova_wire::{Cx, Msg, Note, additions};
use serde_json::json;

#[derive(Clone, Debug)]
enum Write {
    Nothing,
    Event(EventDetails),
    Object(Object),
}

/// A cluster with a mock of a component that a future release might add. The mock replaces the metrics
/// server, and writes to the API server whenever it receives an external message.
#[derive(Clone, Debug)]
struct LaterCluster {
    cluster: Cluster,
    slot: Slot,
    client: ApiClient<()>,
    recorder: EventRecorder,
    write: Write,
}

impl World for LaterCluster {
    type Msg = Msg;
    type Note = Note;

    fn deliver(&mut self, cx: &mut Cx<'_>, event: Event<Msg>) {
        if event.to.slot != self.slot {
            return self.cluster.deliver(cx, event);
        }
        if let Msg::Api(reply) = event.msg {
            self.client.handle(cx, event.from.slot, reply);
        } else if let Msg::Scheduler(SchedulerIn::Client(timer)) = event.msg {
            self.client.timer(cx, timer);
        } else if let Write::Event(details) = self.write.clone() {
            let involved = ObjectReference { name: "web".into(), ..ObjectReference::default() };
            self.recorder.record(cx, &mut self.client, &involved, details);
        } else if let Write::Object(object) = self.write.clone() {
            self.client.call(cx, (), ApiCall::Create { object });
        }
        while let Some(incoming) = self.client.next() {
            if let Incoming::Events(input) = incoming {
                self.recorder.handle(cx, &mut self.client, input);
            }
        }
    }

    fn start(&mut self, cx: &mut Cx<'_>, slot: Slot, start: StartReason) {
        if slot == self.slot { self.client.start(cx) } else { self.cluster.start(cx, slot, start) }
    }

    fn crash(&mut self, slot: Slot) {
        self.cluster.crash(slot);
    }

    fn refused(&mut self, cx: &mut Cx<'_>, event: &Event<Msg>) {
        self.cluster.refused(cx, event);
    }
}

fn start(control_planes: u32, seed: u64) -> Sim<LaterCluster> {
    let (etcd_members, base) = (control_planes, ClusterSpec::with_workers(3));
    let spec = ClusterSpec { control_planes, etcd_members, metrics_server: false, ..base };
    let built = build(&spec, seed).expect("there are no settings");
    let (cluster, directory) = (built.world().clone(), built.world().directory());
    let (config, balancer) =
        (ClientConfig::new("kubernetes-admin"), directory.slot(ActorRole::Balancer));
    let world = LaterCluster {
        cluster,
        slot: directory.slot(ActorRole::Metrics),
        client: ApiClient::new(config, balancer, |timer| SchedulerIn::Client(timer).into()),
        recorder: EventRecorder::new(EventsConfig::new("later", "")),
        write: Write::Nothing,
    };
    let mut sim = Sim::new(world, directory.names().len(), built.links().clone(), seed);
    sim.boot();
    sim.run_for(Span::secs(30));
    sim
}

fn write(sim: &mut Sim<LaterCluster>, write: Write) {
    sim.world_mut().write = write;
    sim.inject(sim.world().slot, SchedulerIn::Flush(prova_kernel::TimerToken(0)));
}

/// Creates a Deployment, and performs the write `meanwhile` 20 times while its pods are being created.
/// Returns the pod names.
fn deploy(sim: &mut Sim<LaterCluster>, replicas: usize, meanwhile: &Write) -> Vec<Str> {
    let template = json!({"metadata": {"labels": {"app": "web"}}, "spec": {"containers": [{"name": "c", "image": "web:1"}]}});
    let spec = json!({"replicas": replicas, "selector": {"matchLabels": {"app": "web"}}, "template": template});
    let deployment = json!({"metadata": {"namespace": "default", "name": "web"}, "spec": spec});
    let command = KubectlCommand::Apply(vec![
        Object::from_json(Kind::Deployment, deployment).expect("valid"),
    ]);
    let kubectl = sim.world().cluster.directory().slot(ActorRole::Kubectl);
    sim.inject(kubectl, KubectlIn::Do(Box::new(command)));
    for _ in 0..20 {
        write(sim, meanwhile.clone());
        sim.run_for(Span::millis(7));
    }
    sim.run_for(Span::secs(20));
    let pods = sim.world().cluster.stored(Kind::Pod).into_iter().map(|pod| pod.key());
    let names: Vec<Str> =
        pods.filter(|key| key.namespace == "default").map(|key| key.name).collect();
    assert_eq!(names.len(), replicas);
    names
}

/// The `count` field of each stored Event from the mock component.
fn event_counts(sim: &Sim<LaterCluster>) -> Vec<i32> {
    let stored = sim.world().cluster.stored(Kind::Event);
    let events = stored.iter().filter_map(Object::as_kind::<prova_api::Event>);
    events.filter(|event| event.source.component == "later").map(|event| event.count).collect()
}

#[test]
fn an_added_event_renames_no_pod() {
    for (control_planes, seed) in
        [1, 3].into_iter().flat_map(|count| (1..=4).map(move |seed| (count, seed)))
    {
        let sim = start(control_planes, seed);
        let names = deploy(&mut sim.clone(), 40, &Write::Nothing);
        let old_reason = EventDetails::normal("Pulled", "again");
        for details in [EventDetails::normal("LeaderElection", "new"), old_reason.clone().added()] {
            let mut sim = sim.clone();
            assert_eq!(
                deploy(&mut sim, 40, &Write::Event(details)),
                names,
                "{control_planes}, seed {seed}"
            );
            assert_eq!(event_counts(&sim), [20]);
        }
        if control_planes == 1 {
            assert_ne!(
                deploy(&mut sim.clone(), 40, &Write::Event(old_reason)),
                names,
                "without the mark"
            );
        }
    }
}

#[test]
fn an_added_event_waits_for_etcd_and_is_created_again_after_it_has_expired() {
    let mut sim = start(1, 1);
    let event = Write::Event(EventDetails::normal("LeaderElection", "new"));
    let member = sim.world().cluster.directory().slot(ActorRole::Etcd(0));
    sim.crash(member);
    write(&mut sim, event.clone());
    sim.run_for(Span::secs(5));
    sim.restart(member);
    sim.run_for(Span::secs(30));
    assert_eq!(event_counts(&sim), [1]);
    sim.run_for(Span::mins(65));
    assert!(event_counts(&sim).is_empty());
    write(&mut sim, event);
    sim.run_for(Span::secs(1));
    assert_eq!(event_counts(&sim), [2]);
}

#[test]
fn an_added_object_draws_nothing_from_the_stream_of_names() {
    let sim = start(1, 1);
    let names_after = |kind: Kind, is_marked: bool| {
        let json = json!({"metadata": {"namespace": "default", "name": "added"}});
        let (mut sim, mut object) = (sim.clone(), Object::from_json(kind, json).expect("valid"));
        if is_marked {
            additions::mark(object.meta_mut());
        }
        write(&mut sim, Write::Object(object.clone()));
        sim.run_for(Span::secs(1));
        let stored = sim.world().cluster.find(kind, &object.key()).expect("it was created");
        assert!(!additions::is_marked(stored.meta()));
        deploy(&mut sim, 1, &Write::Nothing)
    };
    let names = deploy(&mut sim.clone(), 1, &Write::Nothing);
    assert_eq!(names_after(Kind::Secret, false), names, "no component created this kind");
    assert_eq!(names_after(Kind::ConfigMap, true), names);
    assert_ne!(names_after(Kind::ConfigMap, false), names);
}
