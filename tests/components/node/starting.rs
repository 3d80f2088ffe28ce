//! Container start failures and recovery.

use prova_api::pod::ContainerStateWaiting;
use prova_api::{ConfigMap, Container, Labels, ObjectMeta, Str};
use prova_kernel::{NoteDetailLevel, NoteRecord, Observer, SimTime, Span};
use prova_wire::node_machine_messages::RuntimeFault;
use prova_wire::{Msg, Note};
use serde_json::{Value, json};

use super::harness::{API, KUBELET, NodeHarness, NodeWorld, make_pod};
use super::{log_times, without_times};

/// A pod with extra container `fields` and the given `volumes`.
fn pod_with_fields_and_volumes(name: &str, fields: Value, volumes: Value) -> prova_api::Pod {
    make_pod(name, |pod, container| {
        let mut json = serde_json::to_value(&*container).unwrap();
        json.as_object_mut().unwrap().extend(fields.as_object().unwrap().clone());
        *container = serde_json::from_value::<Container>(json).unwrap();
        pod.spec.volumes = serde_json::from_value::<Vec<_>>(volumes).unwrap().into();
    })
}

fn config_map(name: &str, key: &str) -> ConfigMap {
    let metadata = ObjectMeta::named("default", Str::from(name));
    ConfigMap { metadata, data: Labels::default().with(key, "1"), ..ConfigMap::default() }
}

fn waiting_state(harness: &NodeHarness, name: &str) -> Option<ContainerStateWaiting> {
    harness.pod(name).unwrap().status.container_statuses[0].state.waiting.clone()
}

#[test]
fn container_starts_once_its_configmap_exists() {
    let mut harness = NodeHarness::new(0);
    let from = json!({"envFrom": [{"configMapRef": {"name": "recipe"}}]});
    harness.create(pod_with_fields_and_volumes("oven", from, json!([])));
    harness.run_until(60);
    let state = waiting_state(&harness, "oven").unwrap();
    assert_eq!(state.reason, "CreateContainerConfigError");
    assert_eq!(state.message, "configmap \"recipe\" not found");
    // The kubelet retries 10 to 15 s after each failure.
    let tries = log_times(&mut harness, "Failed: Error: configmap \"recipe\" not found");
    assert!((4..=6).contains(&tries.len()), "{tries:?}");
    assert!(tries.windows(2).all(|pair| (10_000..15_100).contains(&(pair[1] - pair[0]))));
    harness.create(config_map("recipe", "SALT"));
    harness.run_until(76);
    assert!(harness.pod("oven").unwrap().is_ready());
    assert_eq!(waiting_state(&harness, "oven"), None);
}

#[test]
fn container_restarts_from_a_cached_configmap_without_an_api_server() {
    let mut harness = NodeHarness::new(0);
    harness.create(config_map("recipe", "SALT"));
    let from = json!({"envFrom": [{"configMapRef": {"name": "recipe"}}]});
    harness.create(pod_with_fields_and_volumes("oven", from, json!([])));
    harness.run_until(10);
    harness.sim.crash(API);
    harness.run_until(12);
    let pod = prova_api::ObjectKey::new("default", "oven");
    harness.inject_fault(RuntimeFault::CrashContainer {
        pod,
        container: None,
        code: 1,
        oom: false,
    });
    harness.run_until(20);
    assert_eq!(harness.sim.world().machine.running(), 1);
}

#[test]
fn volume_mount_is_retried_with_backoff() {
    let mut harness = NodeHarness::new(0);
    let mounts = json!({"volumeMounts": [{"name": "conf", "mountPath": "/etc/app"}]});
    let volumes = json!([
        {"name": "conf", "configMap": {"name": "recipe", "items": [{"key": "salt", "path": "s"}]}},
        {"name": "unused", "secret": {"secretName": "nobody-asks"}},
    ]);
    harness.create(pod_with_fields_and_volumes("oven", mounts, volumes));
    harness.run_until(20);
    assert_eq!(waiting_state(&harness, "oven").unwrap().reason, "ContainerCreating");
    assert_eq!(harness.pod("oven").unwrap().status.pod_ip, "");
    let prefix = "FailedMount: MountVolume.SetUp failed for volume \"conf\" : ";
    let log = harness.take_log(&["FailedMount"]);
    assert!(
        log.iter().all(|line| line.contains(&format!("{prefix}configmap \"recipe\" not found")))
    );
    // Retries after 0.5, 1, 2, 4 and 8 s.
    assert_eq!(log.len(), 6, "{log:?}");
    harness.create(config_map("recipe", "pepper"));
    harness.run_until(40);
    let log = harness.take_log(&["FailedMount"]);
    let missing = format!("oven {prefix}configmap references non-existent config key: salt");
    assert_eq!(without_times(&log), [missing]);
    let object = config_map("recipe", "salt").into();
    harness
        .call(prova_wire::api::ApiCall::Update { object, part: prova_wire::api::ObjectPart::Main });
    harness.run_until(75);
    assert!(harness.pod("oven").unwrap().is_ready());
}

#[test]
fn pod_with_node_name_waits_for_its_claim() {
    let mut harness = NodeHarness::new(0);
    let mounts = json!({"volumeMounts": [{"name": "data", "mountPath": "/data"}]});
    let claim = json!([{"name": "data", "persistentVolumeClaim": {"claimName": "cellar"}}]);
    harness.create(pod_with_fields_and_volumes("oven", mounts, claim));
    harness.run_until(20);
    let log = harness.take_log(&["FailedMount"]);
    assert!(log[0].ends_with("persistentvolumeclaims \"cellar\" not found"), "{log:?}");
    assert!(!harness.pod("oven").unwrap().is_ready());
}

#[test]
fn a_pod_that_waits_for_a_volume_can_be_deleted() {
    let mut harness = NodeHarness::new(0);
    let mounts = json!({"volumeMounts": [{"name": "conf", "mountPath": "/etc/app"}]});
    harness.create(pod_with_fields_and_volumes(
        "oven",
        mounts,
        json!([{"name": "conf", "secret": {"secretName": "s"}}]),
    ));
    harness.run_until(20);
    harness.delete("oven", None);
    harness.run_until(21);
    assert!(harness.pod("oven").is_none());
}

#[test]
fn placeholder_image_is_never_pulled() {
    let mut harness = NodeHarness::new(0);
    harness.create(make_pod("web", |_, app| app.image = "<your-private-image>".into()));
    harness.run_until(120);
    let state = waiting_state(&harness, "web").unwrap();
    assert_eq!(state.reason, "InvalidImageName");
    assert!(state.message.ends_with("invalid reference format"), "{}", state.message);
    assert!(harness.take_log(&["Pulling"]).is_empty());
}

#[test]
fn short_lived_program_over_its_memory_limit_is_oom_killed() {
    let mut harness = NodeHarness::new(0);
    harness.create(make_pod("barn", |pod, _| {
        let limits = json!({"name": "sweep", "image": "sweep:1", "resources": {"limits": {"memory": "1Mi"}}});
        pod.spec.init_containers = [serde_json::from_value(limits).unwrap()].into();
    }));
    harness.run_until(60);
    let status = harness.pod("barn").unwrap().status.init_container_statuses[0].clone();
    let end = status.last_state.terminated.unwrap();
    assert_eq!((end.reason.as_str(), end.exit_code), ("OOMKilled", 137));
    assert!(status.restart_count >= 2);
    assert_eq!(harness.sim.world().machine.running(), 0);
}

#[test]
fn restarted_kubelet_does_not_refetch_config_of_running_pods() {
    let mut harness = NodeHarness::new(0);
    harness.create(config_map("recipe", "SALT"));
    let from = json!({"envFrom": [{"configMapRef": {"name": "recipe"}}]});
    harness.create(pod_with_fields_and_volumes("oven", from, json!([])));
    harness.run_until(10);
    harness.call(prova_wire::api::ApiCall::Delete {
        kind: prova_api::Kind::ConfigMap,
        key: prova_api::ObjectKey::new("default", "recipe"),
        options: prova_wire::api::DeleteOptions::default(),
    });
    harness.sim.crash(KUBELET);
    harness.sim.run_for(Span::secs(1));
    harness.sim.restart(KUBELET);
    harness.run_until(60);
    assert!(harness.pod("oven").unwrap().is_ready());
    assert!(harness.take_log(&["Failed"]).is_empty());
}

/// The times at which mounted files were updated.
#[derive(Debug, Default)]
struct FileUpdates(Vec<SimTime>);

impl Observer<NodeWorld> for FileUpdates {
    fn before(&mut self, _event: &prova_kernel::Event<Msg>) {}

    fn after(&mut self, _world: &NodeWorld, notes: &mut Vec<NoteRecord<Note>>) {
        let files = notes.drain(..).filter(|record| matches!(record.note, Note::Files { .. }));
        self.0.extend(files.map(|record| record.at));
    }
}

#[test]
fn mounted_configmap_updates_within_90_seconds() {
    let mut harness = NodeHarness::new(0);
    harness.create(config_map("recipe", "salt"));
    let mounts = json!({"volumeMounts": [{"name": "conf", "mountPath": "/etc/app"}]});
    harness.create(pod_with_fields_and_volumes(
        "oven",
        mounts,
        json!([{"name": "conf", "configMap": {"name": "recipe"}}]),
    ));
    harness.run_until(20);
    let object = config_map("recipe", "pepper").into();
    harness
        .call(prova_wire::api::ApiCall::Update { object, part: prova_wire::api::ObjectPart::Main });
    let mut updates = FileUpdates::default();
    harness.sim.observe(NoteDetailLevel::Full);
    harness.sim.run_until(SimTime::from_secs(300), &mut updates);
    let [at] = updates.0[..] else { panic!("{updates:?}") };
    assert!(at > SimTime::from_secs(60) && at <= SimTime::from_secs(105), "{at}");
    assert_eq!(harness.pod("oven").unwrap().status.container_statuses[0].restart_count, 0);
}
