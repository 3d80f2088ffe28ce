//! Parses a namespace's Pod Security labels and warns about existing pods when the policy becomes stricter.
//!
//! Source: kubernetes/pod-security-admission:api/helpers.go, admission/admission.go.

use crate::api::validation::FieldError;
use crate::api::{Container, Labels, Pod};
use crate::kernel::{OrderedMap, OrderedSet};

use super::{PodSecurityStandard, SecurityLevel};

/// The prefix of all Pod Security labels.
const PREFIX: &str = "pod-security.kubernetes.io/";

/// The Pod Security policy of a namespace.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct NamespacePolicy {
    /// Pods that violate this standard are rejected.
    pub enforce: PodSecurityStandard,
    /// Violations of this standard are recorded in the audit log.
    pub audit: PodSecurityStandard,
    /// Violations of this standard return a warning to the client.
    pub warn: PodSecurityStandard,
}

/// The level and version labels of one mode: `enforce`, `audit` or `warn`.
struct ModeLabels {
    /// `None` if the label is unset, `Err` if it is invalid.
    level: Option<Result<SecurityLevel, ()>>,
    has_version: bool,
    version: Option<u32>,
}

impl ModeLabels {
    fn parse(labels: &Labels, mode: &str, errors: &mut Vec<FieldError>) -> ModeLabels {
        let mut reject = |name: String, value: &str, detail| {
            errors.push(FieldError::invalid_text(
                format!("metadata.labels[{name}]"),
                value,
                detail,
            ));
        };
        let name = format!("{PREFIX}{mode}");
        let level = labels.get(&name).map(|value| {
            parse_level(value).ok_or_else(|| {
                reject(name.clone(), value, "must be one of privileged, baseline, restricted");
            })
        });
        let name = format!("{PREFIX}{mode}-version");
        let label = labels.get(&name);
        let version = label.and_then(|value| {
            let minor = parse_minor_version(value);
            if minor.is_none() && value.as_str() != "latest" {
                reject(name.clone(), value, "must be \"latest\" or \"v1.x\"");
            }
            minor
        });
        ModeLabels { level, has_version: label.is_some(), version }
    }

    /// Returns the standard that the labels select, using `fallback` if the level is invalid.
    fn to_standard(&self, fallback: SecurityLevel) -> PodSecurityStandard {
        let level = self.level.map_or(SecurityLevel::Privileged, |level| level.unwrap_or(fallback));
        PodSecurityStandard { level, version: self.version }
    }
}

fn parse_level(text: &str) -> Option<SecurityLevel> {
    match text {
        "privileged" => Some(SecurityLevel::Privileged),
        "baseline" => Some(SecurityLevel::Baseline),
        "restricted" => Some(SecurityLevel::Restricted),
        _ => None,
    }
}

/// Parses the minor version from a string such as `v1.33`.
fn parse_minor_version(text: &str) -> Option<u32> {
    let digits = text.strip_prefix("v1.")?;
    let is_canonical = digits.len() == 1 || !digits.starts_with('0');
    let is_number = digits.bytes().all(|byte| byte.is_ascii_digit());
    if is_canonical && is_number { digits.parse().ok() } else { None }
}

impl NamespacePolicy {
    /// Parses the policy and returns any label errors. The warn level defaults to the enforce level.
    pub fn read(labels: &Labels) -> (NamespacePolicy, Vec<FieldError>) {
        // Fast path: this runs for every new pod, and most namespaces have no policy.
        if !labels.iter().any(|(name, _)| name.starts_with(PREFIX)) {
            return (NamespacePolicy::default(), Vec::new());
        }
        let mut errors = Vec::new();
        let [enforce, audit, warn] =
            ["enforce", "audit", "warn"].map(|mode| ModeLabels::parse(labels, mode, &mut errors));
        let mut policy = NamespacePolicy {
            enforce: enforce.to_standard(SecurityLevel::Restricted),
            audit: audit.to_standard(SecurityLevel::Privileged),
            warn: warn.to_standard(SecurityLevel::Privileged),
        };
        let is_valid = matches!(enforce.level, Some(Ok(_)));
        if warn.level.is_none() && is_valid && policy.enforce.level > policy.warn.level {
            policy.warn.level = policy.enforce.level;
            if !warn.has_version {
                policy.warn.version = policy.enforce.version;
            }
        }
        (policy, errors)
    }

    /// Whether this policy may reject pods that the previous policy, `before`, allowed.
    pub fn is_stricter_than(&self, before: &NamespacePolicy) -> bool {
        let (new, before) = (self.enforce, before.enforce);
        let is_relaxed = new.version == before.version && new.level <= before.level;
        new.level != SecurityLevel::Privileged && !is_relaxed
    }
}

/// Validates a namespace's Pod Security labels. Errors that are unchanged from `before` are ignored.
pub fn label_errors(labels: &Labels, before: Option<&Labels>) -> Vec<FieldError> {
    let errors = NamespacePolicy::read(labels).1;
    let unchanged = before.is_some_and(|before| NamespacePolicy::read(before).1 == errors);
    if unchanged { Vec::new() } else { errors }
}

/// Whether an update changes an image or adds an ephemeral container. Pod Security admission evaluates a pod
/// again only for such updates.
///
/// Source: `isSignificantPodUpdate`.
pub fn has_image_changes(pod: &Pod, before: &Pod) -> bool {
    let differ = |new: &[Container], before: &[Container]| {
        let mut pairs = new.iter().zip(before);
        new.len() != before.len() || pairs.any(|(new, before)| new.image != before.image)
    };
    differ(&pod.spec.containers, &before.spec.containers)
        || differ(&pod.spec.init_containers, &before.spec.init_containers)
        || pod.spec.ephemeral_containers() != before.spec.ephemeral_containers()
}

/// Returns warnings about existing pods when a namespace's policy becomes stricter. `reasons` is empty for a
/// compliant pod. At most `limit` pods are checked, starting with one pod from each controller.
///
/// Source: `EvaluatePodsInNamespace`, `prioritizePods`, `decoratePodWarnings`.
pub fn existing_pod_warnings(
    (namespace, enforced): (&str, PodSecurityStandard),
    pods: &[&Pod],
    limit: usize,
    reasons: impl Fn(&Pod) -> String,
) -> Vec<String> {
    let mut controllers = OrderedSet::new();
    let (first, others): (Vec<&Pod>, Vec<&Pod>) = pods.iter().copied().partition(|pod| {
        pod.metadata.controller().is_none_or(|owner| controllers.insert(owner.uid))
    });
    let mut violators: OrderedMap<String, (&str, usize)> = OrderedMap::new();
    for pod in first.into_iter().chain(others).take(limit) {
        let (detail, name) = (reasons(pod), pod.metadata.name.as_str());
        if !detail.is_empty() {
            let (first_name, count) = violators.entry(detail).or_insert((name, 0));
            *first_name = name.min(*first_name);
            *count += 1;
        }
    }
    let mut warnings = Vec::new();
    if pods.len() > limit {
        warnings.push(format!(
            "new PodSecurity enforce level only checked against the first {limit} of {} existing pods",
            pods.len()
        ));
    }
    if !violators.is_empty() {
        warnings.push(format!(
            "existing pods in namespace {namespace:?} violate the new PodSecurity enforce level \
             \"{enforced}\""
        ));
    }
    let mut lines: Vec<String> = violators
        .into_iter()
        .map(|(reasons, (name, count))| match count {
            1 => format!("{name}: {reasons}"),
            2 => format!("{name} (and 1 other pod): {reasons}"),
            _ => format!("{name} (and {} other pods): {reasons}", count - 1),
        })
        .collect();
    lines.sort_unstable();
    warnings.extend(lines);
    warnings
}
