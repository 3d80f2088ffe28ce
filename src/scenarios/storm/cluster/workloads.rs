//! The workloads of a `cluster` storm, and their manifests.

use crate::kernel::Stream;
use crate::storm::draw::{pick_random_value, sample_bool_with_percent};

/// The finalizer that only a user removes.
pub(super) const FINALIZER: &str = "example.com/hold";

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum StormWorkloadKind {
    Deployment,
    StatefulSet,
    DaemonSet,
    Job,
    /// A pod without a controller.
    Pod,
}

/// An optional feature of a workload.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum WorkloadFeature {
    Service,
    Probes,
    MemoryLimit,
    MinAvailable,
    MaxUnavailable,
    Finalizer,
    /// The StatefulSet uses local volumes, which tie each pod to its node.
    Volume,
    /// Uses `podManagementPolicy: Parallel` for a StatefulSet, or the `Recreate` strategy for a Deployment.
    OtherStrategy,
    /// The program takes several seconds to stop.
    SlowStop,
}

#[derive(Clone, Debug)]
pub(super) struct StormWorkload {
    pub(super) name: &'static str,
    pub(super) shape: StormWorkloadKind,
    pub(super) replicas: u64,
    /// The CPU request per pod, in millicores.
    pub(super) cpu: u64,
    features: Vec<WorkloadFeature>,
}

/// A workload's name, kind, probability in percent, and features with their probabilities.
type StormWorkloadTemplate =
    (&'static str, StormWorkloadKind, u32, &'static [(WorkloadFeature, u32)]);

const DEPLOYMENT_FEATURES: &[(WorkloadFeature, u32)] = &[
    (WorkloadFeature::Service, 85),
    (WorkloadFeature::Probes, 70),
    (WorkloadFeature::MemoryLimit, 50),
    (WorkloadFeature::MinAvailable, 50),
    (WorkloadFeature::MaxUnavailable, 50),
    (WorkloadFeature::Finalizer, 20),
    (WorkloadFeature::OtherStrategy, 20),
    (WorkloadFeature::SlowStop, 40),
];

const STATEFUL_SET_FEATURES: &[(WorkloadFeature, u32)] = &[
    (WorkloadFeature::Service, 100),
    (WorkloadFeature::Probes, 50),
    (WorkloadFeature::MemoryLimit, 50),
    (WorkloadFeature::MinAvailable, 30),
    (WorkloadFeature::MaxUnavailable, 40),
    (WorkloadFeature::Volume, 30),
    (WorkloadFeature::OtherStrategy, 40),
    (WorkloadFeature::SlowStop, 60),
];

const TEMPLATES: &[StormWorkloadTemplate] = &[
    ("web", StormWorkloadKind::Deployment, 100, DEPLOYMENT_FEATURES),
    ("api", StormWorkloadKind::Deployment, 35, DEPLOYMENT_FEATURES),
    ("db", StormWorkloadKind::StatefulSet, 75, STATEFUL_SET_FEATURES),
    (
        "agent",
        StormWorkloadKind::DaemonSet,
        40,
        &[(WorkloadFeature::Probes, 30), (WorkloadFeature::MemoryLimit, 50)],
    ),
    ("report", StormWorkloadKind::Job, 40, &[(WorkloadFeature::Finalizer, 20)]),
    (
        "keeper",
        StormWorkloadKind::Pod,
        40,
        &[(WorkloadFeature::Finalizer, 100), (WorkloadFeature::SlowStop, 50)],
    ),
];

pub(super) fn generate(rng: &mut Stream) -> Vec<StormWorkload> {
    let instantiate = |(name, shape, share, features): &StormWorkloadTemplate| {
        let mut features: Vec<WorkloadFeature> = features
            .iter()
            .filter(|(_, share)| sample_bool_with_percent(rng, *share))
            .map(|entry| entry.0)
            .collect();
        // The Eviction API rejects evictions of a pod that has two PodDisruptionBudgets.
        if features.contains(&WorkloadFeature::MinAvailable) {
            features.retain(|feature| *feature != WorkloadFeature::MaxUnavailable);
        }
        let (replicas, cpu) = match shape {
            StormWorkloadKind::Deployment => {
                (rng.between(2, 5), pick_random_value(rng, [200, 300, 500]))
            }
            StormWorkloadKind::StatefulSet | StormWorkloadKind::Job => {
                (rng.between(2, 3), pick_random_value(rng, [100, 300]))
            }
            StormWorkloadKind::DaemonSet | StormWorkloadKind::Pod => (1, 100),
        };
        sample_bool_with_percent(rng, *share).then_some(StormWorkload {
            name,
            shape: *shape,
            replicas,
            cpu,
            features,
        })
    };
    TEMPLATES.iter().filter_map(instantiate).collect()
}

/// Renders all workloads as YAML. Pods pinned to one node get a higher priority, so that they can preempt
/// others.
pub(super) fn render_manifests(workloads: &[StormWorkload]) -> String {
    let classes = workloads.iter().filter_map(|workload| {
        let (name, value) = (workload.name, workload.priority()?);
        let head = manifest_header("scheduling.k8s.io/v1", "PriorityClass", name);
        Some(format!("{head}value: {value}\n"))
    });
    let documents = workloads.iter().flat_map(|workload| {
        [Some(workload.workload_yaml()), workload.service_yaml(), workload.budget_yaml()]
    });
    classes.chain(documents.flatten()).collect::<Vec<_>>().join("---\n")
}

fn manifest_header(version: &str, kind: &str, metadata: &str) -> String {
    format!("apiVersion: {version}\nkind: {kind}\nmetadata: {{name: {metadata}}}\n")
}

fn indent_lines(text: &str, depth: usize) -> String {
    text.lines().map(|line| format!("{:depth$}{line}\n", "")).collect()
}

impl StormWorkload {
    pub(super) fn has_feature(&self, extra: WorkloadFeature) -> bool {
        self.features.contains(&extra)
    }

    /// The lowercase kind, as used by kubectl.
    pub(super) fn kind(&self) -> String {
        format!("{:?}", self.shape).to_lowercase()
    }

    /// Returns the kubectl reference, such as `deployment/web`.
    pub(super) fn reference(&self) -> String {
        format!("{}/{}", self.kind(), self.name)
    }

    pub(super) fn is_scalable(&self) -> bool {
        matches!(self.shape, StormWorkloadKind::Deployment | StormWorkloadKind::StatefulSet)
    }

    /// The CPU requested by pods that can run on any node, including rollout surge.
    pub(super) fn movable_cpu(&self) -> u64 {
        match self.shape {
            StormWorkloadKind::Deployment => (self.replicas + self.replicas.div_ceil(4)) * self.cpu,
            StormWorkloadKind::StatefulSet | StormWorkloadKind::Job | StormWorkloadKind::Pod => {
                self.replicas * self.cpu
            }
            StormWorkloadKind::DaemonSet => 0,
        }
    }

    /// The CPU requested by pods that volumes may pin to one node.
    pub(super) fn pinned_cpu(&self) -> u64 {
        if self.has_feature(WorkloadFeature::Volume) { self.replicas * self.cpu } else { 0 }
    }

    pub(super) fn daemon_cpu(&self) -> u64 {
        if self.shape == StormWorkloadKind::DaemonSet { self.cpu } else { 0 }
    }

    pub(super) fn shrink_candidates(&self) -> Vec<StormWorkload> {
        let without = |extra: &WorkloadFeature| {
            let features =
                self.features.iter().copied().filter(|feature| feature != extra).collect();
            StormWorkload { features, ..self.clone() }
        };
        let fewer = (self.replicas > 1)
            .then(|| StormWorkload { replicas: self.replicas - 1, ..self.clone() });
        self.features.iter().map(without).chain(fewer).collect()
    }

    /// The workload's entry in the scenario's `images`.
    pub(super) fn image_entry(&self) -> Option<String> {
        let behavior = match self.shape {
            StormWorkloadKind::Job => "runs_for: \"20s\"",
            StormWorkloadKind::Deployment
            | StormWorkloadKind::StatefulSet
            | StormWorkloadKind::DaemonSet
            | StormWorkloadKind::Pod => {
                self.has_feature(WorkloadFeature::SlowStop).then_some("stop: \"6s\"")?
            }
        };
        Some(format!("\"shop/{}\": ({behavior})", self.name))
    }

    fn priority(&self) -> Option<u32> {
        match self.shape {
            StormWorkloadKind::DaemonSet => Some(2000),
            StormWorkloadKind::StatefulSet => Some(1000),
            StormWorkloadKind::Deployment | StormWorkloadKind::Job | StormWorkloadKind::Pod => None,
        }
    }

    fn text_if_feature_enabled(&self, extra: WorkloadFeature, text: &'static str) -> &'static str {
        if self.has_feature(extra) { text } else { "" }
    }

    fn pod_spec(&self) -> String {
        let StormWorkload { name, cpu, .. } = self;
        let class = self.priority().map(|_| format!("priorityClassName: {name}\n"));
        let restart =
            if self.shape == StormWorkloadKind::Job { "restartPolicy: Never\n" } else { "" };
        let limit =
            self.text_if_feature_enabled(WorkloadFeature::MemoryLimit, ", limits: {memory: 512Mi}");
        let probes = self.text_if_feature_enabled(
            WorkloadFeature::Probes,
            "    readinessProbe: {httpGet: {port: 8080}, periodSeconds: 5}\n    \
             livenessProbe: {httpGet: {port: 8080}, periodSeconds: 5, initialDelaySeconds: 5}\n",
        );
        let mount = self.text_if_feature_enabled(
            WorkloadFeature::Volume,
            "    volumeMounts: [{name: data, mountPath: /data}]\n",
        );
        format!(
            "{}{restart}terminationGracePeriodSeconds: 10\ncontainers:\n  - name: main\n    \
             image: shop/{name}:v1\n    \
             resources: {{requests: {{cpu: {cpu}m, memory: 128Mi}}{limit}}}\n{probes}{mount}",
            class.unwrap_or_default()
        )
    }

    fn workload_yaml(&self) -> String {
        let StormWorkload { name, replicas, .. } = self;
        let metadata = self
            .has_feature(WorkloadFeature::Finalizer)
            .then(|| format!("{name}, finalizers: [{FINALIZER}]"));
        let head = |version| {
            manifest_header(
                version,
                &format!("{:?}", self.shape),
                metadata.as_deref().unwrap_or(name),
            )
        };
        let selector = format!("selector: {{matchLabels: {{app: {name}}}}}\n");
        let (version, spec) = match self.shape {
            StormWorkloadKind::Pod => {
                return format!("{}spec:\n{}", head("v1"), indent_lines(&self.pod_spec(), 2));
            }
            StormWorkloadKind::Deployment => {
                let strategy = self.text_if_feature_enabled(
                    WorkloadFeature::OtherStrategy,
                    "strategy: {type: Recreate}\n",
                );
                ("apps/v1", format!("replicas: {replicas}\n{strategy}{selector}"))
            }
            StormWorkloadKind::StatefulSet => {
                let policy = self.text_if_feature_enabled(
                    WorkloadFeature::OtherStrategy,
                    "podManagementPolicy: Parallel\n",
                );
                let claims = self.text_if_feature_enabled(
                    WorkloadFeature::Volume,
                    "volumeClaimTemplates:\n  - metadata: {name: data}\n    \
                     spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}\n",
                );
                let service = format!("serviceName: {name}\n");
                ("apps/v1", format!("replicas: {replicas}\n{service}{policy}{claims}{selector}"))
            }
            StormWorkloadKind::DaemonSet => ("apps/v1", selector),
            StormWorkloadKind::Job => {
                ("batch/v1", format!("parallelism: {replicas}\ncompletions: {}\n", replicas * 3))
            }
        };
        let pod = indent_lines(&self.pod_spec(), 4);
        let template =
            format!("template:\n  metadata: {{labels: {{app: {name}}}}}\n  spec:\n{pod}");
        format!("{}spec:\n{}", head(version), indent_lines(&(spec + &template), 2))
    }

    fn service_yaml(&self) -> Option<String> {
        let name = self.name;
        let headless =
            if self.shape == StormWorkloadKind::StatefulSet { "clusterIP: None, " } else { "" };
        let spec = format!("{{{headless}selector: {{app: {name}}}, ports: [{{port: 8080}}]}}");
        self.has_feature(WorkloadFeature::Service)
            .then(|| format!("{}spec: {spec}\n", manifest_header("v1", "Service", name)))
    }

    fn budget_yaml(&self) -> Option<String> {
        let name = self.name;
        let bound = if self.has_feature(WorkloadFeature::MinAvailable) {
            format!("minAvailable: {}", self.replicas - 1)
        } else {
            self.has_feature(WorkloadFeature::MaxUnavailable)
                .then(|| "maxUnavailable: 1".to_owned())?
        };
        let head = manifest_header("policy/v1", "PodDisruptionBudget", name);
        Some(format!("{head}spec: {{{bound}, selector: {{matchLabels: {{app: {name}}}}}}}\n"))
    }
}
