//! Seeded test case generators and their shared manifests.
//!
//! A test case must be deterministic. It waits for the cluster to settle after every request that triggers a
//! controller, and assigns different deletion costs to pods that could otherwise rank equally. It also stays
//! in its namespace: it never changes a node, and the names of its cluster-scoped objects begin with `$NS`.

mod apply;
mod budgets;
mod custom_resources;
mod daemon_sets;
mod deletion;
mod deployments;
mod finalizers;
mod jobs;
mod patches;
mod quotas;
mod replica_sets;
mod samples;
mod scheduling;
mod services;
mod stateful_sets;
mod updates;
mod validation;
mod volumes;
mod zero_values;

use serde_json::{Value, json};

use crate::Result;
use crate::kinds::*;
use crate::situation::{RecordDetailLevel, TestCase};

pub(crate) struct Generator {
    pub(crate) name: &'static str,
    observed: &'static [ResourceKind],
    detail: RecordDetailLevel,
    generate: fn(&mut TestCase, &mut SplitMix64),
}

const fn generator(
    name: &'static str,
    observed: &'static [ResourceKind],
    detail: RecordDetailLevel,
    generate: fn(&mut TestCase, &mut SplitMix64),
) -> Generator {
    Generator { name, observed, detail, generate }
}

pub(crate) static GENERATORS: [Generator; 18] = {
    use RecordDetailLevel::{Behavior, Fields, Managers};
    [
        generator("apply", &[], Managers, apply::generate),
        generator("budgets", &[BUDGET, POD], Behavior, budgets::generate),
        generator("custom-resources", &[CRD, WIDGET], Fields, custom_resources::generate),
        generator("daemonsets", &[DAEMON_SET, REVISION, POD], Behavior, daemon_sets::generate),
        generator(
            "deletion",
            &[NAMESPACE, CONFIG_MAP, DEPLOYMENT, REPLICA_SET, POD],
            Behavior,
            deletion::generate,
        ),
        generator("deployments", &[DEPLOYMENT, REPLICA_SET, POD], Behavior, deployments::generate),
        generator("finalizers", &[CONFIG_MAP], Fields, finalizers::generate),
        generator("jobs", &[JOB, POD], Behavior, jobs::generate),
        generator("patches", &[], Fields, patches::generate),
        generator(
            "quotas",
            &[QUOTA, LIMIT_RANGE, DEPLOYMENT, REPLICA_SET, POD],
            Behavior,
            quotas::generate,
        ),
        generator("replicasets", &[REPLICA_SET, POD], Behavior, replica_sets::generate),
        generator("scheduling", &[POD], Behavior, scheduling::generate),
        generator("services", &[SERVICE, SLICE], Behavior, services::generate),
        generator(
            "statefulsets",
            &[STATEFUL_SET, REVISION, POD, CLAIM],
            Behavior,
            stateful_sets::generate,
        ),
        generator("updates", &[REPLICA_SET, REVISION], Fields, updates::generate),
        generator("validation", &[], Fields, validation::generate),
        generator("volumes", &[VOLUME, CLAIM, POD], Behavior, volumes::generate),
        generator("zero-values", &[REPLICA_SET, REVISION], Fields, zero_values::generate),
    ]
};

pub(crate) fn find(name: &str) -> Result<&'static Generator> {
    GENERATORS.iter().find(|generator| generator.name == name).ok_or_else(|| {
        let names: Vec<&str> = GENERATORS.iter().map(|generator| generator.name).collect();
        format!("there is no generator {name:?}; there are: {}", names.join(", "))
    })
}

impl Generator {
    pub(crate) fn generate_test_case(&self, seed: u32) -> TestCase {
        let mut situation = TestCase::new(self.name, seed, self.observed, self.detail);
        let state = self
            .name
            .bytes()
            .fold(u64::from(seed), |sum, byte| sum.wrapping_mul(257).wrapping_add(byte.into()));
        (self.generate)(&mut situation, &mut SplitMix64 { seed, state });
        situation
    }
}

/// A SplitMix64 random number generator. It is implemented here so that a dependency update cannot change the
/// sequence that the stored records rely on.
struct SplitMix64 {
    seed: u32,
    state: u64,
}

impl SplitMix64 {
    fn next_below(&mut self, limit: usize) -> usize {
        self.state = self.state.wrapping_add(0x9e37_79b9_7f4a_7c15);
        let mixed = (self.state ^ (self.state >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
        let mixed = (mixed ^ (mixed >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
        usize::try_from((mixed ^ (mixed >> 31)) % limit as u64).unwrap_or_default()
    }

    fn sample_one_in(&mut self, count: usize) -> bool {
        self.next_below(count) == 0
    }

    fn pick<T: Clone>(&mut self, choices: &[T]) -> T {
        choices[self.next_below(choices.len())].clone()
    }

    /// Picks a random element of a JSON array.
    fn pick_json(&mut self, choices: Value) -> Value {
        self.pick(crate::array_or_empty(&choices))
    }

    /// Cycles through `count` variants by seed, so that a few consecutive seeds cover them all.
    fn variant(&self, count: usize) -> usize {
        self.seed as usize % count
    }
}

/// A number of seconds longer than any test case. Must match `nodes.py`.
const NEVER: u32 = 100_000;
const FINALIZER: &str = "example.com/hold";
const HOSTNAME: &str = "kubernetes.io/hostname";

/// A pod or pod template with the label `app`. Unless `gets_ready`, its readiness probe never runs.
fn make_pod(app: &str, version: usize, gets_ready: bool) -> Value {
    let mut container = json!({"name": "main", "image": format!("app:v{version}")});
    if !gets_ready {
        container["readinessProbe"] =
            json!({"tcpSocket": {"port": 80}, "initialDelaySeconds": NEVER});
    }
    json!({"metadata": {"labels": {"app": app}}, "spec": {"containers": [container]}})
}

/// Builds a workload whose selector matches the `app` label of its pod template.
fn make_workload(replicas: usize, template: Value) -> Value {
    let selector = json!({"matchLabels": {"app": template["metadata"]["labels"]["app"]}});
    json!({"spec": {"replicas": replicas, "selector": selector, "template": template}})
}

fn set_spec(situation: &mut TestCase, kind: ResourceKind, name: &str, spec: Value) {
    situation.add_merge_patch_step(kind, name, json!({"spec": spec}));
}

fn scale(situation: &mut TestCase, kind: ResourceKind, name: &str, replicas: usize) {
    set_spec(situation, kind, &format!("{name}/scale"), json!({"replicas": replicas}));
}

fn set_finalizers(situation: &mut TestCase, kind: ResourceKind, name: &str, finalizers: &[&str]) {
    situation.add_merge_patch_step(kind, name, json!({"metadata": {"finalizers": finalizers}}));
}

/// A PersistentVolume called `$NS-name`, of the class `$NS`.
fn volume(name: &str, size: &str) -> Value {
    json!({"spec": {
        "capacity": {"storage": size}, "accessModes": ["ReadWriteOnce"], "storageClassName": "$NS",
        "hostPath": {"path": format!("/data/{name}")},
    }})
}

fn claim(size: &str) -> Value {
    json!({"spec": {
        "accessModes": ["ReadWriteOnce"], "storageClassName": "$NS",
        "resources": {"requests": {"storage": size}},
    }})
}
