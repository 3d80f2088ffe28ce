//! The generators, each of which makes a situation from a seed, and the manifests that they share.
//!
//! A situation must have one outcome. So it rests after every request that starts a controller, gives
//! pods that could tie different deletion costs, and stays inside its namespace: it never changes a
//! node, and its cluster-scoped objects have names that begin with `$NS`.

mod apply;
mod budgets;
mod custom_resources;
mod daemon_sets;
mod deletion;
mod deployments;
mod jobs;
mod patches;
mod quotas;
mod replica_sets;
mod scheduling;
mod services;
mod stateful_sets;
mod validation;
mod volumes;

use serde_json::{Value, json};

use crate::Result;
use crate::kinds::*;
use crate::situation::{Detail, Situation};

pub(crate) struct Generator {
    pub(crate) name: &'static str,
    observed: &'static [Kind],
    detail: Detail,
    write: fn(&mut Situation, &mut Dice),
}

const fn generator(
    name: &'static str,
    observed: &'static [Kind],
    detail: Detail,
    write: fn(&mut Situation, &mut Dice),
) -> Generator {
    Generator { name, observed, detail, write }
}

pub(crate) static GENERATORS: [Generator; 15] = {
    use Detail::{Behavior, Fields, Managers};
    [
        generator("apply", &[], Managers, apply::write),
        generator("budgets", &[BUDGET, POD], Behavior, budgets::write),
        generator("custom-resources", &[DEFINITION, WIDGET], Fields, custom_resources::write),
        generator("daemonsets", &[DAEMON_SET, REVISION, POD], Behavior, daemon_sets::write),
        generator(
            "deletion",
            &[NAMESPACE, CONFIG_MAP, DEPLOYMENT, REPLICA_SET, POD],
            Behavior,
            deletion::write,
        ),
        generator("deployments", &[DEPLOYMENT, REPLICA_SET, POD], Behavior, deployments::write),
        generator("jobs", &[JOB, POD], Behavior, jobs::write),
        generator("patches", &[], Fields, patches::write),
        generator(
            "quotas",
            &[QUOTA, LIMIT_RANGE, DEPLOYMENT, REPLICA_SET, POD],
            Behavior,
            quotas::write,
        ),
        generator("replicasets", &[REPLICA_SET, POD], Behavior, replica_sets::write),
        generator("scheduling", &[POD], Behavior, scheduling::write),
        generator("services", &[SERVICE, SLICE], Behavior, services::write),
        generator(
            "statefulsets",
            &[STATEFUL_SET, REVISION, POD, CLAIM],
            Behavior,
            stateful_sets::write,
        ),
        generator("validation", &[], Fields, validation::write),
        generator("volumes", &[VOLUME, CLAIM, POD], Behavior, volumes::write),
    ]
};

pub(crate) fn find(name: &str) -> Result<&'static Generator> {
    GENERATORS.iter().find(|generator| generator.name == name).ok_or_else(|| {
        let names: Vec<&str> = GENERATORS.iter().map(|generator| generator.name).collect();
        format!("there is no generator {name:?}; there are: {}", names.join(", "))
    })
}

impl Generator {
    pub(crate) fn situation(&self, seed: u32) -> Situation {
        let mut situation = Situation::new(self.name, seed, self.observed, self.detail);
        let state = self
            .name
            .bytes()
            .fold(u64::from(seed), |sum, byte| sum.wrapping_mul(257).wrapping_add(byte.into()));
        (self.write)(&mut situation, &mut Dice { seed, state });
        situation
    }
}

/// SplitMix64. The records depend on its sequence, so it must not change with a dependency.
struct Dice {
    seed: u32,
    state: u64,
}

impl Dice {
    fn below(&mut self, limit: usize) -> usize {
        self.state = self.state.wrapping_add(0x9e37_79b9_7f4a_7c15);
        let mixed = (self.state ^ (self.state >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
        let mixed = (mixed ^ (mixed >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
        usize::try_from((mixed ^ (mixed >> 31)) % limit as u64).unwrap_or_default()
    }

    fn one_in(&mut self, count: usize) -> bool {
        self.below(count) == 0
    }

    fn pick<T: Clone>(&mut self, choices: &[T]) -> T {
        choices[self.below(choices.len())].clone()
    }

    /// An element of a JSON array.
    fn among(&mut self, choices: Value) -> Value {
        self.pick(crate::elements(&choices))
    }

    /// Consecutive seeds take turns, so that a few of them cover all `count` variants.
    fn variant(&self, count: usize) -> usize {
        self.seed as usize % count
    }
}

/// Seconds that outlast every situation; `nodes.py` has the same number.
const NEVER: u32 = 100_000;
const HOLD: &str = "example.com/hold";
const HOSTNAME: &str = "kubernetes.io/hostname";

/// A pod, or a pod template, with the label `app`. One that is not to get ready is never probed.
fn pod(app: &str, version: usize, gets_ready: bool) -> Value {
    let mut container = json!({"name": "main", "image": format!("app:v{version}")});
    if !gets_ready {
        container["readinessProbe"] =
            json!({"tcpSocket": {"port": 80}, "initialDelaySeconds": NEVER});
    }
    json!({"metadata": {"labels": {"app": app}}, "spec": {"containers": [container]}})
}

/// A workload that selects its template's label `app`.
fn workload(replicas: usize, template: Value) -> Value {
    let selector = json!({"matchLabels": {"app": template["metadata"]["labels"]["app"]}});
    json!({"spec": {"replicas": replicas, "selector": selector, "template": template}})
}

fn set_spec(situation: &mut Situation, kind: Kind, name: &str, spec: Value) {
    situation.merge(kind, name, json!({"spec": spec}));
}

fn scale(situation: &mut Situation, kind: Kind, name: &str, replicas: usize) {
    set_spec(situation, kind, &format!("{name}/scale"), json!({"replicas": replicas}));
}

fn set_finalizers(situation: &mut Situation, kind: Kind, name: &str, finalizers: &[&str]) {
    situation.merge(kind, name, json!({"metadata": {"finalizers": finalizers}}));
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
