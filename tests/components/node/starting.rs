//! What keeps a container from starting, and when it starts after all.

use prova::api::pod::ContainerStateWaiting;
use prova::api::{ConfigMap, Container, Labels, ObjectMeta, Str};
use prova::kernel::{Detail, NoteRecord, Observer, SimTime, Span};
use prova::wire::node_machine_messages::RuntimeFault;
use prova::wire::{Msg, Note};
use serde_json::{Value, json};

use super::harness::{API, KUBELET, Play, Stage, pod};
use super::{moments, without_times};

/// A pod whose container has these further fields; `volumes` are the pod's.
fn with(name: &str, fields: Value, volumes: Value) -> prova::api::Pod {
    pod(name, |pod, container| {
        let mut whole = serde_json::to_value(&*container).unwrap();
        whole.as_object_mut().unwrap().extend(fields.as_object().unwrap().clone());
        *container = serde_json::from_value::<Container>(whole).unwrap();
        pod.spec.volumes = serde_json::from_value::<Vec<_>>(volumes).unwrap().into();
    })
}

fn map(name: &str, key: &str) -> ConfigMap {
    let metadata = ObjectMeta::named("default", Str::from(name));
    ConfigMap { metadata, data: Labels::default().with(key, "1"), ..ConfigMap::default() }
}

fn waiting(play: &Play, name: &str) -> Option<ContainerStateWaiting> {
    play.pod(name).unwrap().status.container_statuses[0].state.waiting.clone()
}

#[test]
fn a_container_waits_for_its_configmap_and_starts_once_it_is_there() {
    let mut play = Play::new(0);
    let from = json!({"envFrom": [{"configMapRef": {"name": "recipe"}}]});
    play.create(with("oven", from, json!([])));
    play.run_until(60);
    let why = waiting(&play, "oven").unwrap();
    assert_eq!(why.reason, "CreateContainerConfigError");
    assert_eq!(why.message, "configmap \"recipe\" not found");
    // Tried again 10 to 15 s after each failure.
    let tries = moments(&mut play, "Failed: Error: configmap \"recipe\" not found");
    assert!((4..=6).contains(&tries.len()), "{tries:?}");
    assert!(tries.windows(2).all(|pair| (10_000..15_100).contains(&(pair[1] - pair[0]))));
    play.create(map("recipe", "SALT"));
    play.run_until(76);
    assert!(play.pod("oven").unwrap().is_ready());
    assert_eq!(waiting(&play, "oven"), None);
}

#[test]
fn a_container_starts_again_without_an_api_server_because_its_configmap_is_known() {
    let mut play = Play::new(0);
    play.create(map("recipe", "SALT"));
    let from = json!({"envFrom": [{"configMapRef": {"name": "recipe"}}]});
    play.create(with("oven", from, json!([])));
    play.run_until(10);
    play.sim.crash(API);
    play.run_until(12);
    let pod = prova::api::ObjectKey::new("default", "oven");
    play.fault(RuntimeFault::CrashContainer { pod, container: None, code: 1, oom: false });
    play.run_until(20);
    assert_eq!(play.sim.world().machine.running(), 1);
}

#[test]
fn a_pod_waits_for_its_volumes_with_growing_patience() {
    let mut play = Play::new(0);
    let mounts = json!({"volumeMounts": [{"name": "conf", "mountPath": "/etc/app"}]});
    let volumes = json!([
        {"name": "conf", "configMap": {"name": "recipe", "items": [{"key": "salt", "path": "s"}]}},
        {"name": "unused", "secret": {"secretName": "nobody-asks"}},
    ]);
    play.create(with("oven", mounts, volumes));
    play.run_until(20);
    assert_eq!(waiting(&play, "oven").unwrap().reason, "ContainerCreating");
    assert_eq!(play.pod("oven").unwrap().status.pod_ip, "");
    let words = "FailedMount: MountVolume.SetUp failed for volume \"conf\" : ";
    let log = play.told(&["FailedMount"]);
    assert!(
        log.iter().all(|line| line.contains(&format!("{words}configmap \"recipe\" not found")))
    );
    // After half a second, one, two, four, eight.
    assert_eq!(log.len(), 6, "{log:?}");
    play.create(map("recipe", "pepper"));
    play.run_until(40);
    let log = play.told(&["FailedMount"]);
    let missing = format!("oven {words}configmap references non-existent config key: salt");
    assert_eq!(without_times(&log), [missing]);
    let object = map("recipe", "salt").into();
    play.call(prova::wire::api::ApiCall::Update {
        object,
        part: prova::wire::api::ObjectPart::Main,
    });
    play.run_until(75);
    assert!(play.pod("oven").unwrap().is_ready());
}

#[test]
fn a_pod_that_chose_its_node_itself_waits_for_its_claim_there() {
    let mut play = Play::new(0);
    let mounts = json!({"volumeMounts": [{"name": "data", "mountPath": "/data"}]});
    let claim = json!([{"name": "data", "persistentVolumeClaim": {"claimName": "cellar"}}]);
    play.create(with("oven", mounts, claim));
    play.run_until(20);
    let log = play.told(&["FailedMount"]);
    assert!(log[0].ends_with("persistentvolumeclaims \"cellar\" not found"), "{log:?}");
    assert!(!play.pod("oven").unwrap().is_ready());
}

#[test]
fn a_pod_that_waits_for_a_volume_can_be_deleted() {
    let mut play = Play::new(0);
    let mounts = json!({"volumeMounts": [{"name": "conf", "mountPath": "/etc/app"}]});
    play.create(with("oven", mounts, json!([{"name": "conf", "secret": {"secretName": "s"}}])));
    play.run_until(20);
    play.delete("oven", None);
    play.run_until(21);
    assert!(play.pod("oven").is_none());
}

#[test]
fn an_image_whose_name_is_a_placeholder_is_never_fetched() {
    let mut play = Play::new(0);
    play.create(pod("web", |_, app| app.image = "<your-private-image>".into()));
    play.run_until(120);
    let why = waiting(&play, "web").unwrap();
    assert_eq!(why.reason, "InvalidImageName");
    assert!(why.message.ends_with("invalid reference format"), "{}", why.message);
    assert!(play.told(&["Pulling"]).is_empty());
}

#[test]
fn a_program_over_its_memory_limit_is_killed_even_if_it_would_end_by_itself() {
    let mut play = Play::new(0);
    play.create(pod("barn", |pod, _| {
        let limits = json!({"name": "sweep", "image": "sweep:1", "resources": {"limits": {"memory": "1Mi"}}});
        pod.spec.init_containers = [serde_json::from_value(limits).unwrap()].into();
    }));
    play.run_until(60);
    let status = play.pod("barn").unwrap().status.init_container_statuses[0].clone();
    let end = status.last_state.terminated.unwrap();
    assert_eq!((end.reason.as_str(), end.exit_code), ("OOMKilled", 137));
    assert!(status.restart_count >= 2);
    assert_eq!(play.sim.world().machine.running(), 0);
}

#[test]
fn a_restarted_kubelet_does_not_ask_again_for_what_runs() {
    let mut play = Play::new(0);
    play.create(map("recipe", "SALT"));
    let from = json!({"envFrom": [{"configMapRef": {"name": "recipe"}}]});
    play.create(with("oven", from, json!([])));
    play.run_until(10);
    play.call(prova::wire::api::ApiCall::Delete {
        kind: prova::api::Kind::ConfigMap,
        key: prova::api::ObjectKey::new("default", "recipe"),
        options: prova::wire::api::DeleteOptions::default(),
    });
    play.sim.crash(KUBELET);
    play.sim.run_for(Span::secs(1));
    play.sim.restart(KUBELET);
    play.run_until(60);
    assert!(play.pod("oven").unwrap().is_ready());
    assert!(play.told(&["Failed"]).is_empty());
}

/// When files were written anew.
#[derive(Debug, Default)]
struct Renewals(Vec<SimTime>);

impl Observer<Stage> for Renewals {
    fn before(&mut self, _event: &prova::kernel::Event<Msg>) {}

    fn after(&mut self, _world: &Stage, notes: &mut Vec<NoteRecord<Note>>) {
        let files = notes.drain(..).filter(|own| matches!(own.note, Note::Files { .. }));
        self.0.extend(files.map(|own| own.at));
    }
}

#[test]
fn files_follow_their_configmap_within_a_minute_and_a_half() {
    let mut play = Play::new(0);
    play.create(map("recipe", "salt"));
    let mounts = json!({"volumeMounts": [{"name": "conf", "mountPath": "/etc/app"}]});
    play.create(with("oven", mounts, json!([{"name": "conf", "configMap": {"name": "recipe"}}])));
    play.run_until(20);
    let object = map("recipe", "pepper").into();
    play.call(prova::wire::api::ApiCall::Update {
        object,
        part: prova::wire::api::ObjectPart::Main,
    });
    let mut renewals = Renewals::default();
    play.sim.observe(Detail::Full);
    play.sim.run_until(SimTime::from_secs(300), &mut renewals);
    let [at] = renewals.0[..] else { panic!("{renewals:?}") };
    assert!(at > SimTime::from_secs(60) && at <= SimTime::from_secs(105), "{at}");
    assert_eq!(play.pod("oven").unwrap().status.container_statuses[0].restart_count, 0);
}
