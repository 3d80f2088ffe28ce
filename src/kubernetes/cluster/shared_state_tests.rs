//! Tests that the simulation behaves the same when etcd members share their key history and proxies share
//! their caches.

mod default_rbac_roles;

use std::sync::Arc;

use super::{ActorRole, Cluster, ClusterSpec, build};
use crate::api::pod::Container;
use crate::api::service::ServicePort;
use crate::api::{Deployment, Kind, LabelSelector, Labels, Object, ObjectKey, ObjectMeta, Service};
use crate::etcd::{EtcdConfig, Member, MemberSet};
use crate::kernel::{Digest, Sim, Slot, Span};
use crate::wire::kubectl_messages::{KubectlCommand, KubectlIn};

fn make_deployment(name: &str, replicas: i32) -> Object {
    let labels = Labels::from_iter([("app", name)]);
    let mut deployment =
        Deployment { metadata: ObjectMeta::named("default", name), ..Deployment::default() };
    deployment.spec.replicas = replicas;
    deployment.spec.selector = LabelSelector::of(labels.clone());
    deployment.spec.template.metadata.labels = labels;
    let container = Container { name: "c".into(), image: "web:1".into(), ..Container::default() };
    deployment.spec.template.spec.containers = Arc::from([container]);
    deployment.into()
}

/// Crashes and restarts each etcd member. One member stays down until the log entries that it needs have been
/// compacted.
fn run_with_etcd_crashes(seed: u64, unshared: bool) -> (Digest, Sim<Cluster>) {
    let spec = ClusterSpec {
        etcd_members: 3,
        control_planes: 1,
        settings: vec![("etcd-compaction-interval".into(), "10s".into())],
        ..ClusterSpec::with_workers(2)
    };
    let mut sim = build(&spec, seed).expect("the setting is real");
    // Keep the log short, so that a member must catch up from a snapshot.
    let config =
        EtcdConfig { snapshot_count: 40, snapshot_catch_up_entries: 10, ..EtcdConfig::default() };
    let peers: Arc<[Slot]> =
        (0..3).map(|member| sim.world().directory().slot(ActorRole::Etcd(member))).collect();
    let member = |index| Member::new(config.clone(), peers.clone(), index);
    let mut members = MemberSet::new((0..3).map(member).collect());
    if unshared {
        members.disable_sharing();
    }
    sim.world_mut().etcd = members;
    sim.boot();
    sim.run_for(Span::secs(5));
    let kubectl = sim.world().directory().slot(ActorRole::Kubectl);
    for (number, name) in ["a", "b", "c"].into_iter().enumerate() {
        let command = KubectlCommand::Apply(vec![make_deployment(name, 3)]);
        sim.inject(kubectl, KubectlIn::Do(Box::new(command)));
        let member = u32::try_from(number).expect("there are three");
        let victim = sim.world().directory().slot(ActorRole::Etcd(member));
        sim.run_for(Span::millis(200));
        sim.crash(victim);
        sim.run_for(Span::secs(if number == 1 { 45 } else { 5 }));
        sim.restart(victim);
        sim.run_for(Span::secs(8));
    }
    (sim.digest(), sim)
}

/// Crashes, pauses and partitions proxies while a Service's pods change.
fn run_with_proxy_faults(seed: u64, unshared: bool) -> (Digest, Sim<Cluster>) {
    let mut sim = build(&ClusterSpec::with_workers(4), seed).expect("there are no settings");
    if unshared {
        sim.world_mut().proxy_cache.disable_sharing();
    }
    sim.boot();
    sim.run_for(Span::secs(5));
    let kubectl = sim.world().directory().slot(ActorRole::Kubectl);
    let apply = |sim: &mut Sim<Cluster>, object: Object| {
        let command = KubectlCommand::Apply(vec![object]);
        sim.inject(kubectl, KubectlIn::Do(Box::new(command)));
    };
    let mut service = Service { metadata: ObjectMeta::named("default", "a"), ..Service::default() };
    service.spec.selector = Labels::from_iter([("app", "a")]);
    service.spec.ports = vec![ServicePort { port: 80, ..ServicePort::default() }];
    apply(&mut sim, service.into());
    let first = sim.world().directory().counts().control_planes;
    let proxy =
        |sim: &Sim<Cluster>, node| sim.world().directory().slot(ActorRole::Proxy(first + node));
    for (step, replicas) in [3, 40, 7, 0, 12].into_iter().enumerate() {
        apply(&mut sim, make_deployment("a", replicas));
        sim.run_for(Span::millis(1500));
        let (dead, hung) = (proxy(&sim, 0), proxy(&sim, 1));
        let site = sim.links().site_of(proxy(&sim, 2));
        let server = sim.links().site_of(sim.world().directory().slot(ActorRole::ApiServer(0)));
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
fn simulation_is_identical_with_shared_and_separate_proxy_caches() {
    for seed in 1..=3 {
        let ((shared, shared_sim), (unshared, unshared_sim)) =
            (run_with_proxy_faults(seed, false), run_with_proxy_faults(seed, true));
        assert_eq!(shared, unshared, "seed {seed}");
        let key = ObjectKey::new("default", "a");
        let nodes = shared_sim.world().stored(Kind::Node);
        let ready = |sim: &Sim<Cluster>| {
            let rules = nodes.iter().map(|node| sim.world().rules_on(&node.meta().name, &key));
            rules.map(|rules| rules.map(|rules| (rules.ready, rules.endpoints))).collect::<Vec<_>>()
        };
        assert_eq!(ready(&shared_sim), ready(&unshared_sim));
        // The crashed, paused and partitioned proxies have stale rules.
        let latest = ready(&shared_sim).pop().flatten();
        assert!(latest.is_some_and(|(ready, _)| ready > 0), "{latest:?}");
        assert!(
            ready(&shared_sim).iter().any(|rules| *rules != latest),
            "{:?}",
            ready(&shared_sim)
        );
    }
}

#[test]
fn simulation_is_identical_with_shared_and_separate_etcd_storage() {
    for seed in 1..=3 {
        let ((shared, shared_sim), (unshared, unshared_sim)) =
            (run_with_etcd_crashes(seed, false), run_with_etcd_crashes(seed, true));
        assert_eq!(shared, unshared, "seed {seed}");
        for kind in [crate::api::Kind::Pod, crate::api::Kind::Lease, crate::api::Kind::Event] {
            assert_eq!(shared_sim.world().stored(kind), unshared_sim.world().stored(kind));
        }
        assert!(!shared_sim.world().stored(crate::api::Kind::Pod).is_empty());
    }
}
