//! The reasons why a pod does not fit a node, and their messages.

use std::fmt;
use std::fmt::Write;
use std::sync::Arc;

use crate::api::Str;
use crate::api::well_known_constants::{CPU, EPHEMERAL_STORAGE, MEMORY, PODS};
use crate::kernel::{OrderedMap, StableSort as _};
use crate::wire::decision_reasons::{NodeRejection, RejectionCause};

use super::framework::PluginId;

/// The reason why a plugin rejects a node. Formatted lazily, since 5,000 rejections usually share two or
/// three messages.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum FilterReason {
    /// A static message.
    Plain(&'static str),
    /// Several fixed messages. Each is counted separately in the FailedScheduling summary.
    Several(&'static [&'static str]),
    /// A dynamic message.
    Text(Str),
    /// A taint without a matching toleration.
    Untolerated {
        /// The taint's key.
        key: Str,
        /// The taint's value.
        value: Str,
    },
    /// The node has insufficient resources. Each resource is counted separately in the FailedScheduling
    /// summary.
    Insufficient(InsufficientResources),
}

#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct InsufficientResources {
    /// The node is at its pod limit.
    pub pods: bool,
    pub cpu: bool,
    pub memory: bool,
    pub ephemeral_storage: bool,
    /// The names of the insufficient scalar resources.
    pub scalar: Option<Arc<[Str]>>,
}

impl InsufficientResources {
    /// Whether all resources are sufficient.
    pub const fn is_none(&self) -> bool {
        !(self.pods || self.cpu || self.memory || self.ephemeral_storage) && self.scalar.is_none()
    }

    fn names(&self) -> impl Iterator<Item = Str> {
        let named = [
            (self.pods, PODS),
            (self.cpu, CPU),
            (self.memory, MEMORY),
            (self.ephemeral_storage, EPHEMERAL_STORAGE),
        ];
        let named = named.into_iter().filter_map(|(is_short, name)| is_short.then_some(name));
        named.chain(self.scalar.iter().flat_map(|names| names.iter().cloned()))
    }
}

impl FilterReason {
    /// Upstream's messages for this reason.
    pub fn texts(&self) -> Vec<String> {
        match self {
            FilterReason::Plain(text) => vec![(*text).to_owned()],
            FilterReason::Several(texts) => texts.iter().map(|text| (*text).to_owned()).collect(),
            FilterReason::Text(text) => vec![text.to_string()],
            // Some versions leave the taint out of FailedScheduling: see `SchedulingAlgorithm::diagnose_failure`.
            FilterReason::Untolerated { key, value } => {
                vec![format!("node(s) had untolerated taint {{{key}: {value}}}")]
            }
            FilterReason::Insufficient(short) => {
                let text = |name: Str| {
                    if name == PODS {
                        "Too many pods".to_owned()
                    } else {
                        format!("Insufficient {name}")
                    }
                };
                short.names().map(text).collect()
            }
        }
    }
}

/// A filter plugin's rejection of a node.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FilterRejection {
    pub plugin: PluginId,
    /// Whether evicting other pods could help (`Unschedulable`); if not, it is
    /// `UnschedulableAndUnresolvable`.
    pub resolvable: bool,
    pub reason: FilterReason,
    /// The rule that rejected the node. Only observers read it.
    pub cause: RejectionCause,
}

impl FilterRejection {
    /// A rejection that preemption could resolve.
    pub const fn unschedulable(plugin: PluginId, reason: FilterReason) -> Self {
        FilterRejection { plugin, resolvable: true, reason, cause: RejectionCause::Other }
    }

    /// A rejection that preemption cannot resolve.
    pub const fn unresolvable(plugin: PluginId, reason: FilterReason) -> Self {
        FilterRejection { plugin, resolvable: false, reason, cause: RejectionCause::Other }
    }

    #[must_use]
    pub fn by(self, cause: RejectionCause) -> Self {
        FilterRejection { cause, ..self }
    }

    pub(super) fn to_note(&self) -> NodeRejection {
        let names = match &self.reason {
            FilterReason::Untolerated { key, .. } => vec![key.clone()],
            FilterReason::Insufficient(short) => short.names().collect(),
            FilterReason::Plain(_) | FilterReason::Several(_) | FilterReason::Text(_) => Vec::new(),
        };
        NodeRejection { cause: self.cause, names, is_resolvable: self.resolvable }
    }

    /// Returns the name that kube-scheduler uses for this rejection's status code.
    pub const fn code(&self) -> &'static str {
        if self.resolvable { "Unschedulable" } else { "UnschedulableAndUnresolvable" }
    }
}

/// The FailedScheduling message for a pod that fits no node.
///
/// Source: kubernetes/kubernetes:pkg/scheduler/framework/types.go `FitError.Error`.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct FitError {
    /// The total number of nodes.
    pub nodes: usize,
    /// The PreFilter message, if PreFilter rejected the pod.
    pub pre_filter: String,
    pub pre_filter_cause: RejectionCause,
    /// The number of nodes that were rejected with each message.
    pub reasons: OrderedMap<String, usize>,
    /// The PostFilter (preemption) message.
    pub post_filter: String,
}

impl FitError {
    /// Adds `nodes` to the count for a reason.
    pub fn count(&mut self, reason: &FilterReason, nodes: usize) {
        for text in reason.texts() {
            *self.reasons.entry(text).or_insert(0) += nodes;
        }
    }
}

impl fmt::Display for FitError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "0/{} nodes are available:", self.nodes)?;
        if !self.pre_filter.is_empty() {
            write!(f, " {}.", self.pre_filter)?;
        } else if !self.reasons.is_empty() {
            let mut counted: Vec<String> =
                self.reasons.iter().map(|(text, nodes)| format!("{nodes} {text}")).collect();
            // Sort the entries as strings, as kube-scheduler does, so "10 …" comes before "2 …".
            counted.stable_sort();
            write!(f, " {}.", counted.join(", "))?;
        }
        if !self.post_filter.is_empty() {
            f.write_char(' ')?;
            f.write_str(&self.post_filter)?;
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn reasons_are_counted_and_sorted_as_strings() {
        let mut error = FitError { nodes: 13, ..FitError::default() };
        error.count(&FilterReason::Plain("node(s) were unschedulable"), 2);
        let short =
            InsufficientResources { cpu: true, memory: true, ..InsufficientResources::default() };
        error.count(&FilterReason::Insufficient(short), 10);
        let taint = FilterReason::Untolerated { key: "k".into(), value: "v".into() };
        error.count(&taint, 1);
        assert_eq!(
            error.to_string(),
            "0/13 nodes are available: 1 node(s) had untolerated taint {k: v}, \
             10 Insufficient cpu, 10 Insufficient memory, 2 node(s) were unschedulable."
        );
    }
}
