//! The pod filters of `kubectl drain`.
//!
//! Source: kubernetes/kubectl:pkg/drain/filters.go `makeFilters`, pkg/drain/drain.go.

use serde_json::Value;

use super::{controller_reference, is_finished};
use crate::json_field_access::JsonFieldAccess;

/// The delay before retrying an eviction that returned 429.
///
/// Source: pkg/cmd/drain/drain.go `EvictErrorRetryDelay`.
pub const RETRY_SECONDS: u32 = 5;

/// The interval for polling whether an evicted pod is deleted.
pub const POLL_SECONDS: u32 = 1;

/// Flags that override the checks which block a drain.
#[derive(Clone, Copy, Debug, Default)]
pub struct DrainOverrideFlags {
    /// Whether the `--ignore-daemonsets` flag is set.
    pub ignore_daemonsets: bool,
    /// Whether the `--delete-emptydir-data` flag is set.
    pub delete_emptydir_data: bool,
    /// Whether the `--force` flag is set.
    pub force: bool,
}

/// The result of fetching the DaemonSet whose name [`owning_daemon_set_name`] returned.
#[derive(Clone, Debug)]
pub enum DaemonSetLookup {
    Found,
    /// The DaemonSet does not exist. Holds the error message.
    NotFound(String),
    /// The request failed. Holds the error message.
    Unreadable(String),
}

/// The name of the DaemonSet that controls a running pod.
pub fn owning_daemon_set_name(pod: &Value) -> Option<&str> {
    let owner =
        controller_reference(pod).filter(|owner| owner["kind"] == "DaemonSet" && !is_finished(pod));
    owner.map(|owner| owner.str_at("name"))
}

/// Pod names grouped by message, in order of first occurrence.
#[derive(Clone, Debug, Default)]
struct PodsByMessage(Vec<(String, Vec<String>)>);

impl PodsByMessage {
    fn add_pod(&mut self, message: &str, pod: &Value) {
        let pod = format!("{}/{}", pod.namespace(), pod.name());
        match self.0.iter_mut().find(|(existing, _)| existing == message) {
            Some((_, pods)) => pods.push(pod),
            None => self.0.push((message.to_owned(), vec![pod])),
        }
    }

    fn lines(&self) -> impl Iterator<Item = String> {
        self.0.iter().map(|(message, pods)| format!("{message}: {}", pods.join(", ")))
    }
}

/// Filters the pods of one node and collects warnings and errors.
#[derive(Clone, Debug, Default)]
pub struct DrainFilter {
    flags: DrainOverrideFlags,
    warnings: PodsByMessage,
    errors: PodsByMessage,
}

impl DrainFilter {
    pub fn new(flags: DrainOverrideFlags) -> DrainFilter {
        DrainFilter { flags, ..DrainFilter::default() }
    }

    /// Whether to remove the pod. `daemon_set` is set for pods controlled by a DaemonSet.
    pub fn should_remove(&mut self, pod: &Value, daemon_set: Option<DaemonSetLookup>) -> bool {
        const UNMANAGED: &str =
            "cannot delete Pods that declare no controller (use --force to override)";
        let flags = self.flags;
        let is_local =
            pod.array_at("spec.volumes").iter().any(|volume| volume.has_value_at("emptyDir"));
        let error = match daemon_set {
            Some(DaemonSetLookup::Found) if flags.ignore_daemonsets => {
                self.warnings.add_pod("ignoring DaemonSet-managed Pods", pod);
                return false;
            }
            Some(DaemonSetLookup::Found) => {
                "DaemonSet-managed Pods (use --ignore-daemonsets to ignore)".to_owned()
            }
            Some(DaemonSetLookup::Unreadable(error)) => error,
            Some(DaemonSetLookup::NotFound(error)) if !flags.force => error,
            _ if pod.annotation("kubernetes.io/config.mirror").is_some() => return false,
            _ if is_finished(pod) => return true,
            _ if is_local && !flags.delete_emptydir_data => {
                "Pods with local storage (use --delete-emptydir-data to override)".to_owned()
            }
            _ if controller_reference(pod).is_some() => return true,
            _ if flags.force => {
                self.warnings.add_pod("deleting Pods that declare no controller", pod);
                return true;
            }
            Some(DaemonSetLookup::NotFound(_)) | None => UNMANAGED.to_owned(),
        };
        self.errors.add_pod(&error, pod);
        false
    }

    /// The errors that block the drain, if any.
    pub fn errors(&self) -> Vec<String> {
        self.errors.lines().map(|line| format!("cannot delete {line}")).collect()
    }

    /// The line that is printed before the first eviction.
    pub fn format_warning_line(&self) -> Option<String> {
        let lines: Vec<String> = self.warnings.lines().collect();
        (!lines.is_empty()).then(|| format!("Warning: {}", lines.join("; ")))
    }
}
