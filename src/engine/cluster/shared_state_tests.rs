//! Tests that shared state does not change behavior: etcd members' versions, and proxies' caches.

mod default_rbac_roles;

use std::sync::Arc;

use super::{Cluster, ClusterSpec, Role, build};
use crate::api::pod::Container;
use crate::api::service::ServicePort;
use crate::api::{Deployment, Kind, LabelSelector, Labels, Object, ObjectKey, ObjectMeta, Service};
use crate::etcd::{EtcdConfig, Member, Members};
use crate::kernel::{Digest, Sim, Slot, Span};
use crate::wire::kubectl_messages::{Command, KubectlIn};

fn application(name: &str, replicas: i32) -> Object {
    let labels = Labels::from_iter([("app", name)]);
    let mut it =
        Deployment { metadata: ObjectMeta::named("default", name), ..Deployment::default() };
    it.spec.replicas = replicas;
    it.spec.selector = LabelSelector::of(labels.clone());
    it.spec.template.metadata.labels = labels;
    let container = Container { name: "c".into(), image: "web:1".into(), ..Container::default() };
    it.spec.template.spec.containers = Arc::from([container]);
    it.into()
}

/// Members die and come back, one for so long that the others have forgotten what it needs.
fn play(seed: u64, apart: bool) -> (Digest, Sim<Cluster>) {
    let spec = ClusterSpec {
        etcd_members: 3,
        control_planes: 1,
        settings: vec![("etcd-compaction-interval".into(), "10s".into())],
        ..ClusterSpec::with_workers(2)
    };
    let mut sim = build(&spec, seed).expect("the setting is real");
    // So short a log that a member can only catch up by a snapshot.
    let config =
        EtcdConfig { snapshot_count: 40, snapshot_catch_up_entries: 10, ..EtcdConfig::default() };
    let peers: Arc<[Slot]> =
        (0..3).map(|member| sim.world().directory().slot(Role::Etcd(member))).collect();
    let member = |place| Member::new(config.clone(), peers.clone(), place);
    let mut members = Members::new((0..3).map(member).collect());
    if apart {
        members.keep_apart();
    }
    sim.world_mut().etcd = members;
    sim.boot();
    sim.run_for(Span::secs(5));
    let kubectl = sim.world().directory().slot(Role::Kubectl);
    for (number, name) in ["a", "b", "c"].into_iter().enumerate() {
        let command = Command::Apply(vec![application(name, 3)]);
        sim.inject(kubectl, KubectlIn::Do(Box::new(command)));
        let member = u32::try_from(number).expect("there are three");
        let victim = sim.world().directory().slot(Role::Etcd(member));
        sim.run_for(Span::millis(200));
        sim.crash(victim);
        sim.run_for(Span::secs(if number == 1 { 45 } else { 5 }));
        sim.restart(victim);
        sim.run_for(Span::secs(8));
    }
    (sim.digest(), sim)
}

/// Proxies die, hang and are cut off while the pods behind a Service change.
fn play_proxies(seed: u64, apart: bool) -> (Digest, Sim<Cluster>) {
    let mut sim = build(&ClusterSpec::with_workers(4), seed).expect("there are no settings");
    if apart {
        sim.world_mut().learned.keep_apart();
    }
    sim.boot();
    sim.run_for(Span::secs(5));
    let kubectl = sim.world().directory().slot(Role::Kubectl);
    let apply = |sim: &mut Sim<Cluster>, object: Object| {
        let command = Command::Apply(vec![object]);
        sim.inject(kubectl, KubectlIn::Do(Box::new(command)));
    };
    let mut service = Service { metadata: ObjectMeta::named("default", "a"), ..Service::default() };
    service.spec.selector = Labels::from_iter([("app", "a")]);
    service.spec.ports = vec![ServicePort { port: 80, ..ServicePort::default() }];
    apply(&mut sim, service.into());
    let first = sim.world().directory().counts().control_planes;
    let proxy = |sim: &Sim<Cluster>, node| sim.world().directory().slot(Role::Proxy(first + node));
    for (step, replicas) in [3, 40, 7, 0, 12].into_iter().enumerate() {
        apply(&mut sim, application("a", replicas));
        sim.run_for(Span::millis(1500));
        let (dead, hung) = (proxy(&sim, 0), proxy(&sim, 1));
        let site = sim.links().site_of(proxy(&sim, 2));
        let server = sim.links().site_of(sim.world().directory().slot(Role::ApiServer(0)));
        if step % 2 == 0 {
            sim.crash(dead);
            sim.pause(hung);
            sim.links_mut().cut(&[site], &[server], true);
        } else {
            sim.restart(dead);
            sim.resume(hung);
            sim.links_mut().heal_all();
        }
        sim.run_for(Span::secs(20));
    }
    (sim.digest(), sim)
}

#[test]
fn proxies_that_share_what_they_know_do_what_proxies_do_that_work_it_out() {
    for seed in 1..=3 {
        let ((together, one), (apart, other)) =
            (play_proxies(seed, false), play_proxies(seed, true));
        assert_eq!(together, apart, "seed {seed}");
        let key = ObjectKey::new("default", "a");
        let nodes = one.world().stored(Kind::Node);
        let ready = |sim: &Sim<Cluster>| {
            let rules = nodes.iter().map(|node| sim.world().rules_on(&node.meta().name, &key));
            rules.map(|rules| rules.map(|rules| (rules.ready, rules.endpoints))).collect::<Vec<_>>()
        };
        assert_eq!(ready(&one), ready(&other));
        // Whoever died, hangs or is cut off has stayed behind.
        let now = ready(&one).pop().flatten();
        assert!(now.is_some_and(|(ready, _)| ready > 0), "{now:?}");
        assert!(ready(&one).iter().any(|rules| *rules != now), "{:?}", ready(&one));
    }
}

#[test]
fn members_that_share_their_versions_do_what_members_with_their_own_do() {
    for seed in 1..=3 {
        let ((together, one), (apart, other)) = (play(seed, false), play(seed, true));
        assert_eq!(together, apart, "seed {seed}");
        for kind in [crate::api::Kind::Pod, crate::api::Kind::Lease, crate::api::Kind::Event] {
            assert_eq!(one.world().stored(kind), other.world().stored(kind));
        }
        assert!(!one.world().stored(crate::api::Kind::Pod).is_empty());
    }
}
