//! PriorityClass: a named pod priority.

use serde::{Deserialize, Serialize};

use crate::api::kind_behavior::Describe;
use crate::api::kind_metadata::{KindMetadata, facts};
use crate::api::meta::{ObjectMeta, Str};
use crate::api::pod::Pod;
use crate::api::printer_columns::Column;
use crate::api::validation::FieldError;

/// The highest priority that users can set. Higher values are reserved for the system.
/// Source: kubernetes/kubernetes:pkg/apis/scheduling/types.go, `HighestUserDefinablePriority`.
pub const HIGHEST_USER_DEFINABLE_PRIORITY: i32 = 1_000_000_000;

/// The name prefix reserved for system classes.
const SYSTEM_PREFIX: &str = "system-";

/// Maps a name to a pod priority.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct PriorityClass {
    /// Standard object metadata. Pods select this class by setting `priorityClassName` to its name.
    pub metadata: ObjectMeta,
    /// The priority of pods in this class. Higher is more important.
    pub value: i32,
    /// Whether this is the default for pods without a class.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub global_default: bool,
    /// `PreemptLowerPriority` (the default if empty) or `Never`.
    #[serde(skip_serializing_if = "Str::is_empty")]
    pub preemption_policy: Str,
}

impl Describe for PriorityClass {
    const FACTS: KindMetadata = facts!(
        PriorityClass,
        "priorityclasses",
        ["pc"],
        "scheduling.k8s.io/v1",
        CLUSTER,
        "priorityclasses",
        COUNTED,
        Simulated
    );
    const COLUMNS: &'static [Column<Self>] = &[
        Column::NAME,
        Column::new("Value", |class, _| class.value.to_string()),
        Column::new("Global-Default", |class, _| class.global_default.to_string()),
        Column::AGE,
        Column::new("PreemptionPolicy", |class, _| {
            let policy = class.preemption_policy.as_str();
            (if policy.is_empty() { "PreemptLowerPriority" } else { policy }).to_owned()
        }),
    ];

    /// Source: kubernetes/kubernetes:pkg/apis/scheduling/validation/validation.go.
    fn check(&self, errors: &mut Vec<FieldError>) {
        let is_system = self.metadata.name.starts_with(SYSTEM_PREFIX);
        if is_system && !SYSTEM_CLASSES.iter().any(|(name, _)| *name == self.metadata.name) {
            let detail =
                "priority class names with 'system-' prefix are reserved for system use only";
            errors.push(FieldError::forbidden("metadata.name", detail));
        }
        if !is_system && self.value > HIGHEST_USER_DEFINABLE_PRIORITY {
            let detail = format!(
                "maximum allowed value of a user defined priority is {HIGHEST_USER_DEFINABLE_PRIORITY}"
            );
            errors.push(FieldError::forbidden("value", &detail));
        }
        check_preemption_policy(&self.preemption_policy, || "preemptionPolicy".to_owned(), errors);
    }

    fn check_update(&self, stored: &Self, errors: &mut Vec<FieldError>) {
        if self.value != stored.value {
            errors.push(FieldError::forbidden("value", "may not be changed in an update."));
        }
    }
}

/// Source: kubernetes/kubernetes:pkg/apis/core/validation/validation.go, `ValidatePreemptionPolicy`.
pub(crate) fn check_preemption_policy(
    policy: &str,
    path: impl Fn() -> String,
    errors: &mut Vec<FieldError>,
) {
    let policies = ["PreemptLowerPriority", "Never"];
    if !policy.is_empty() && !policies.contains(&policy) {
        errors.push(FieldError::not_supported(path(), policy, &policies));
    }
}

/// The lowest priority of critical pods, which nodes avoid evicting.
/// Source: kubernetes/kubernetes:pkg/apis/scheduling/types.go, `SystemCriticalPriority`.
pub const SYSTEM_CRITICAL_PRIORITY: i32 = 2 * HIGHEST_USER_DEFINABLE_PRIORITY;

impl Pod {
    /// Whether the pod has a system-critical priority.
    pub fn has_critical_priority(&self) -> bool {
        self.spec.priority >= SYSTEM_CRITICAL_PRIORITY
    }

    /// Whether the pod has critical priority or is a static pod. The kubelet never evicts such pods.
    ///
    /// Source: kubernetes/kubernetes:pkg/kubelet/types/pod_update.go, `IsCriticalPod`.
    pub fn is_critical(&self) -> bool {
        let annotations = &self.metadata.annotations;
        let is_static = || {
            annotations.get("kubernetes.io/config.mirror").is_some()
                || annotations.get("kubernetes.io/config.source").is_some()
        };
        self.has_critical_priority() || is_static()
    }
}

/// The built-in priority classes and their values.
/// Source: kubernetes/kubernetes:pkg/apis/scheduling/v1/helpers.go.
pub const SYSTEM_CLASSES: [(Str, i32); 2] = [
    (arcstr::literal!("system-cluster-critical"), 2_000_000_000),
    (arcstr::literal!("system-node-critical"), 2_000_001_000),
];
