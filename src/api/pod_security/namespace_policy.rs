//! The policy that a namespace's labels set, and the warnings when it becomes stricter.
//!
//! Source: kubernetes/pod-security-admission:api/helpers.go, admission/admission.go.

use crate::api::validation::FieldError;
use crate::api::{Container, Labels, Pod};
use crate::kernel::{OrderedMap, OrderedSet};

use super::{Level, Standard};

/// How all labels of a namespace begin that speak of the standards.
const PREFIX: &str = "pod-security.kubernetes.io/";

/// What a namespace demands of its pods.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Policy {
    /// What a pod must keep to.
    pub enforce: Standard,
    /// What is noted in the audit log when a pod does not keep to it.
    pub audit: Standard,
    /// What its author is told when a pod does not keep to it.
    pub warn: Standard,
}

/// What the labels say of one way to demand.
struct Stated {
    /// None: nothing; an error: no level that there is.
    level: Option<Result<Level, ()>>,
    has_version: bool,
    version: Option<u32>,
}

impl Stated {
    fn read(labels: &Labels, mode: &str, errors: &mut Vec<FieldError>) -> Stated {
        let mut refuse = |name: String, value: &str, why| {
            errors.push(FieldError::invalid_text(format!("metadata.labels[{name}]"), value, why));
        };
        let name = format!("{PREFIX}{mode}");
        let level = labels.get(&name).map(|value| {
            level(value).ok_or_else(|| {
                refuse(name.clone(), value, "must be one of privileged, baseline, restricted");
            })
        });
        let name = format!("{PREFIX}{mode}-version");
        let stated = labels.get(&name);
        let version = stated.and_then(|value| {
            let minor = minor(value);
            if minor.is_none() && value.as_str() != "latest" {
                refuse(name.clone(), value, "must be \"latest\" or \"v1.x\"");
            }
            minor
        });
        Stated { level, has_version: stated.is_some(), version }
    }

    /// The standard; `otherwise` counts where the level is none that there is.
    fn standard(&self, otherwise: Level) -> Standard {
        let level = self.level.map_or(Level::Privileged, |level| level.unwrap_or(otherwise));
        Standard { level, version: self.version }
    }
}

fn level(text: &str) -> Option<Level> {
    match text {
        "privileged" => Some(Level::Privileged),
        "baseline" => Some(Level::Baseline),
        "restricted" => Some(Level::Restricted),
        _ => None,
    }
}

/// The minor version in `v1.33`.
fn minor(text: &str) -> Option<u32> {
    let digits = text.strip_prefix("v1.")?;
    let is_plain = digits.len() == 1 || !digits.starts_with('0');
    let is_number = digits.bytes().all(|byte| byte.is_ascii_digit());
    if is_plain && is_number { digits.parse().ok() } else { None }
}

impl Policy {
    /// What labels demand, and what is wrong with them. Who enforces something is warned of it, too.
    #[must_use]
    pub fn read(labels: &Labels) -> (Policy, Vec<FieldError>) {
        // Most namespaces demand nothing, and every new pod asks.
        if !labels.iter().any(|(name, _)| name.starts_with(PREFIX)) {
            return (Policy::default(), Vec::new());
        }
        let mut errors = Vec::new();
        let [enforce, audit, warn] =
            ["enforce", "audit", "warn"].map(|mode| Stated::read(labels, mode, &mut errors));
        let mut policy = Policy {
            enforce: enforce.standard(Level::Restricted),
            audit: audit.standard(Level::Privileged),
            warn: warn.standard(Level::Privileged),
        };
        let is_clear = matches!(enforce.level, Some(Ok(_)));
        if warn.level.is_none() && is_clear && policy.enforce.level > policy.warn.level {
            policy.warn.level = policy.enforce.level;
            if !warn.has_version {
                policy.warn.version = policy.enforce.version;
            }
        }
        (policy, errors)
    }

    /// Whether pods that were allowed `before` may be forbidden now.
    #[must_use]
    pub fn is_stricter_than(&self, before: &Policy) -> bool {
        let (now, before) = (self.enforce, before.enforce);
        let is_relaxed = now.version == before.version && now.level <= before.level;
        now.level != Level::Privileged && !is_relaxed
    }
}

/// What is wrong with the labels of a namespace; what was wrong `before` may stay.
#[must_use]
pub fn wrong_labels(labels: &Labels, before: Option<&Labels>) -> Vec<FieldError> {
    let errors = Policy::read(labels).1;
    let is_old = before.is_some_and(|before| Policy::read(before).1 == errors);
    if is_old { Vec::new() } else { errors }
}

/// Whether a pod must keep to the standards anew: of all that can be changed, only images matter.
///
/// Simplified: nobody adds ephemeral containers.
/// Source: `isSignificantPodUpdate`.
#[must_use]
pub fn changes_images(pod: &Pod, before: &Pod) -> bool {
    let differ = |now: &[Container], before: &[Container]| {
        let mut pairs = now.iter().zip(before);
        now.len() != before.len() || pairs.any(|(now, before)| now.image != before.image)
    };
    differ(&pod.spec.containers, &before.spec.containers)
        || differ(&pod.spec.init_containers, &before.spec.init_containers)
}

/// What is said of the pods that a namespace already has when it demands more. `reasons` says what is
/// wrong with a pod, and nothing of a good one; at most `bound` are looked at, and of the pods of one
/// controller first only one.
///
/// Source: `EvaluatePodsInNamespace`, `prioritizePods`, `decoratePodWarnings`.
#[must_use]
pub fn warnings(
    (namespace, demanded): (&str, Standard),
    pods: &[&Pod],
    bound: usize,
    reasons: impl Fn(&Pod) -> String,
) -> Vec<String> {
    let mut controllers = OrderedSet::new();
    let (first, others): (Vec<&Pod>, Vec<&Pod>) = pods.iter().copied().partition(|pod| {
        pod.metadata.controller().is_none_or(|owner| controllers.insert(owner.uid))
    });
    let mut wrong: OrderedMap<String, (&str, usize)> = OrderedMap::new();
    for pod in first.into_iter().chain(others).take(bound) {
        let (why, name) = (reasons(pod), pod.metadata.name.as_str());
        if !why.is_empty() {
            let (least, count) = wrong.entry(why).or_insert((name, 0));
            *least = name.min(*least);
            *count += 1;
        }
    }
    let mut said = Vec::new();
    if pods.len() > bound {
        said.push(format!(
            "new PodSecurity enforce level only checked against the first {bound} of {} existing pods",
            pods.len()
        ));
    }
    if !wrong.is_empty() {
        said.push(format!(
            "existing pods in namespace {namespace:?} violate the new PodSecurity enforce level \
             \"{demanded}\""
        ));
    }
    let mut lines: Vec<String> = wrong
        .into_iter()
        .map(|(reasons, (name, count))| match count {
            1 => format!("{name}: {reasons}"),
            2 => format!("{name} (and 1 other pod): {reasons}"),
            _ => format!("{name} (and {} other pods): {reasons}", count - 1),
        })
        .collect();
    lines.sort_unstable();
    said.extend(lines);
    said
}
