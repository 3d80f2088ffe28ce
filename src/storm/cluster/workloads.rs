//! The workloads of a `cluster` storm, and their manifests.

use crate::kernel::Stream;
use crate::storm::draw::{one_of, percent};

/// The finalizer that only a user removes.
pub(super) const FINALIZER: &str = "example.com/hold";

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Shape {
    Deployment,
    StatefulSet,
    DaemonSet,
    Job,
    /// A pod without a controller.
    Pod,
}

/// What a workload may have besides its pods.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Extra {
    Service,
    Probes,
    MemoryLimit,
    MinAvailable,
    MaxUnavailable,
    Finalizer,
    /// A StatefulSet's claim of a local volume, which ties each pod to its node.
    Volume,
    /// A StatefulSet's `podManagementPolicy: Parallel`, a Deployment's `Recreate`.
    OtherStrategy,
    /// The program takes several seconds to stop.
    SlowStop,
}

#[derive(Clone, Debug)]
pub(super) struct Workload {
    pub(super) name: &'static str,
    pub(super) shape: Shape,
    pub(super) replicas: u64,
    /// The request of each pod \[m\].
    pub(super) cpu: u64,
    extras: Vec<Extra>,
}

/// Each workload with the share of runs that have it \[%\], and the same for its extras.
type Template = (&'static str, Shape, u32, &'static [(Extra, u32)]);

const OF_DEPLOYMENTS: &[(Extra, u32)] = &[
    (Extra::Service, 85),
    (Extra::Probes, 70),
    (Extra::MemoryLimit, 50),
    (Extra::MinAvailable, 50),
    (Extra::MaxUnavailable, 50),
    (Extra::Finalizer, 20),
    (Extra::OtherStrategy, 20),
    (Extra::SlowStop, 40),
];

const OF_STATEFUL_SETS: &[(Extra, u32)] = &[
    (Extra::Service, 100),
    (Extra::Probes, 50),
    (Extra::MemoryLimit, 50),
    (Extra::MinAvailable, 30),
    (Extra::MaxUnavailable, 40),
    (Extra::Volume, 30),
    (Extra::OtherStrategy, 40),
    (Extra::SlowStop, 60),
];

const TEMPLATES: &[Template] = &[
    ("web", Shape::Deployment, 100, OF_DEPLOYMENTS),
    ("api", Shape::Deployment, 35, OF_DEPLOYMENTS),
    ("db", Shape::StatefulSet, 75, OF_STATEFUL_SETS),
    ("agent", Shape::DaemonSet, 40, &[(Extra::Probes, 30), (Extra::MemoryLimit, 50)]),
    ("report", Shape::Job, 40, &[(Extra::Finalizer, 20)]),
    ("keeper", Shape::Pod, 40, &[(Extra::Finalizer, 100), (Extra::SlowStop, 50)]),
];

pub(super) fn draw(random: &mut Stream) -> Vec<Workload> {
    let one = |(name, shape, share, extras): &Template| {
        let mut extras: Vec<Extra> =
            extras.iter().filter(|(_, share)| percent(random, *share)).map(|own| own.0).collect();
        // The Eviction API refuses a pod with two budgets.
        if extras.contains(&Extra::MinAvailable) {
            extras.retain(|own| *own != Extra::MaxUnavailable);
        }
        let (replicas, cpu) = match shape {
            Shape::Deployment => (random.between(2, 5), one_of(random, [200, 300, 500])),
            Shape::StatefulSet | Shape::Job => (random.between(2, 3), one_of(random, [100, 300])),
            Shape::DaemonSet | Shape::Pod => (1, 100),
        };
        percent(random, *share).then_some(Workload { name, shape: *shape, replicas, cpu, extras })
    };
    TEMPLATES.iter().filter_map(one).collect()
}

/// The YAML of all. Pods that fit on only one node outrank the others, so that they can make room there.
pub(super) fn manifests(all: &[Workload]) -> String {
    let classes = all.iter().filter_map(|own| {
        let (name, value) = (own.name, own.priority()?);
        let head = head("scheduling.k8s.io/v1", "PriorityClass", name);
        Some(format!("{head}value: {value}\n"))
    });
    let documents = all.iter().flat_map(|own| [Some(own.object()), own.service(), own.budget()]);
    classes.chain(documents.flatten()).collect::<Vec<_>>().join("---\n")
}

fn head(version: &str, kind: &str, metadata: &str) -> String {
    format!("apiVersion: {version}\nkind: {kind}\nmetadata: {{name: {metadata}}}\n")
}

fn indented(text: &str, depth: usize) -> String {
    text.lines().map(|line| format!("{:depth$}{line}\n", "")).collect()
}

impl Workload {
    pub(super) fn has(&self, extra: Extra) -> bool {
        self.extras.contains(&extra)
    }

    /// Its kind as kubectl takes it.
    pub(super) fn kind(&self) -> String {
        format!("{:?}", self.shape).to_lowercase()
    }

    /// `deployment/web`.
    pub(super) fn reference(&self) -> String {
        format!("{}/{}", self.kind(), self.name)
    }

    pub(super) fn is_scalable(&self) -> bool {
        matches!(self.shape, Shape::Deployment | Shape::StatefulSet)
    }

    /// The CPU of its pods that the scheduler spreads, with the surge of a rollout.
    pub(super) fn movable_cpu(&self) -> u64 {
        match self.shape {
            Shape::Deployment => (self.replicas + self.replicas.div_ceil(4)) * self.cpu,
            Shape::StatefulSet | Shape::Job | Shape::Pod => self.replicas * self.cpu,
            Shape::DaemonSet => 0,
        }
    }

    /// The CPU of its pods that their volumes may tie to one node.
    pub(super) fn pinned_cpu(&self) -> u64 {
        if self.has(Extra::Volume) { self.replicas * self.cpu } else { 0 }
    }

    pub(super) fn daemon_cpu(&self) -> u64 {
        if self.shape == Shape::DaemonSet { self.cpu } else { 0 }
    }

    pub(super) fn simpler(&self) -> Vec<Workload> {
        let without = |extra: &Extra| {
            let extras = self.extras.iter().copied().filter(|own| own != extra).collect();
            Workload { extras, ..self.clone() }
        };
        let fewer =
            (self.replicas > 1).then(|| Workload { replicas: self.replicas - 1, ..self.clone() });
        self.extras.iter().map(without).chain(fewer).collect()
    }

    /// Its entry in the scenario's `images`.
    pub(super) fn image(&self) -> Option<String> {
        let behavior = match self.shape {
            Shape::Job => "runs_for: \"20s\"",
            Shape::Deployment | Shape::StatefulSet | Shape::DaemonSet | Shape::Pod => {
                self.has(Extra::SlowStop).then_some("stop: \"6s\"")?
            }
        };
        Some(format!("\"shop/{}\": ({behavior})", self.name))
    }

    fn priority(&self) -> Option<u32> {
        match self.shape {
            Shape::DaemonSet => Some(2000),
            Shape::StatefulSet => Some(1000),
            Shape::Deployment | Shape::Job | Shape::Pod => None,
        }
    }

    fn text_of(&self, extra: Extra, text: &'static str) -> &'static str {
        if self.has(extra) { text } else { "" }
    }

    fn pod_spec(&self) -> String {
        let Workload { name, cpu, .. } = self;
        let class = self.priority().map(|_| format!("priorityClassName: {name}\n"));
        let restart = if self.shape == Shape::Job { "restartPolicy: Never\n" } else { "" };
        let limit = self.text_of(Extra::MemoryLimit, ", limits: {memory: 512Mi}");
        let probes = self.text_of(
            Extra::Probes,
            "    readinessProbe: {httpGet: {port: 8080}, periodSeconds: 5}\n    \
             livenessProbe: {httpGet: {port: 8080}, periodSeconds: 5, initialDelaySeconds: 5}\n",
        );
        let mount =
            self.text_of(Extra::Volume, "    volumeMounts: [{name: data, mountPath: /data}]\n");
        format!(
            "{}{restart}terminationGracePeriodSeconds: 10\ncontainers:\n  - name: main\n    \
             image: shop/{name}:v1\n    \
             resources: {{requests: {{cpu: {cpu}m, memory: 128Mi}}{limit}}}\n{probes}{mount}",
            class.unwrap_or_default()
        )
    }

    fn object(&self) -> String {
        let Workload { name, replicas, .. } = self;
        let held = self.has(Extra::Finalizer).then(|| format!("{name}, finalizers: [{FINALIZER}]"));
        let head =
            |version| head(version, &format!("{:?}", self.shape), held.as_deref().unwrap_or(name));
        let selector = format!("selector: {{matchLabels: {{app: {name}}}}}\n");
        let (version, spec) = match self.shape {
            Shape::Pod => return format!("{}spec:\n{}", head("v1"), indented(&self.pod_spec(), 2)),
            Shape::Deployment => {
                let strategy = self.text_of(Extra::OtherStrategy, "strategy: {type: Recreate}\n");
                ("apps/v1", format!("replicas: {replicas}\n{strategy}{selector}"))
            }
            Shape::StatefulSet => {
                let policy = self.text_of(Extra::OtherStrategy, "podManagementPolicy: Parallel\n");
                let claims = self.text_of(
                    Extra::Volume,
                    "volumeClaimTemplates:\n  - metadata: {name: data}\n    \
                     spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}\n",
                );
                let service = format!("serviceName: {name}\n");
                ("apps/v1", format!("replicas: {replicas}\n{service}{policy}{claims}{selector}"))
            }
            Shape::DaemonSet => ("apps/v1", selector),
            Shape::Job => {
                ("batch/v1", format!("parallelism: {replicas}\ncompletions: {}\n", replicas * 3))
            }
        };
        let pod = indented(&self.pod_spec(), 4);
        let template =
            format!("template:\n  metadata: {{labels: {{app: {name}}}}}\n  spec:\n{pod}");
        format!("{}spec:\n{}", head(version), indented(&(spec + &template), 2))
    }

    fn service(&self) -> Option<String> {
        let name = self.name;
        let headless = if self.shape == Shape::StatefulSet { "clusterIP: None, " } else { "" };
        let spec = format!("{{{headless}selector: {{app: {name}}}, ports: [{{port: 8080}}]}}");
        self.has(Extra::Service).then(|| format!("{}spec: {spec}\n", head("v1", "Service", name)))
    }

    fn budget(&self) -> Option<String> {
        let name = self.name;
        let bound = if self.has(Extra::MinAvailable) {
            format!("minAvailable: {}", self.replicas - 1)
        } else {
            self.has(Extra::MaxUnavailable).then(|| "maxUnavailable: 1".to_owned())?
        };
        let head = head("policy/v1", "PodDisruptionBudget", name);
        Some(format!("{head}spec: {{{bound}, selector: {{matchLabels: {{app: {name}}}}}}}\n"))
    }
}
