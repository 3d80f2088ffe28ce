//! The pod data that the Pod Security checks inspect, and helper functions that format their messages.
//!
//! Source: kubernetes/pod-security-admission:policy/helpers.go, policy/visitor.go.

use crate::kernel::OrderedSet;

use serde_json::Value;

/// The minor version from which Windows pods are exempt from Linux-only checks.
const WINDOWS_EXEMPT_SINCE: u32 = 25;
/// The minor version from which checks are relaxed for pods in a user namespace.
const USER_NAMESPACES_SINCE: u32 = 35;

/// The pod or pod template being checked.
pub(super) struct PodUnderCheck<'a> {
    metadata: &'a Value,
    pub(super) spec: &'a Value,
    /// Init, regular and ephemeral containers.
    containers: Vec<&'a Value>,
    /// The Kubernetes minor version of the Pod Security Standard to apply.
    pub(super) minor: u32,
}

impl<'a> PodUnderCheck<'a> {
    pub(super) fn new(pod: &'a Value, minor: u32) -> Self {
        let (metadata, spec) = (&pod["metadata"], &pod["spec"]);
        let fields = ["initContainers", "containers", "ephemeralContainers"];
        let containers = fields.into_iter().flat_map(|field| list_field(spec, field)).collect();
        PodUnderCheck { metadata, spec, containers, minor }
    }

    /// Returns the names of the containers that match `predicate`.
    pub(super) fn matching_container_names(
        &self,
        mut predicate: impl FnMut(&'a Value) -> bool,
    ) -> Vec<&'a str> {
        let containers = self.containers.iter().copied();
        containers
            .filter(|&container| predicate(container))
            .map(|container| string_field(container, "name"))
            .collect()
    }

    /// Calls `pick` on each container. Returns the names of the containers that produced values, and the
    /// collected values.
    pub(super) fn collect_from_containers<T: Ord, I: IntoIterator<Item = T>>(
        &self,
        pick: impl Fn(&'a Value) -> I,
    ) -> (Vec<&'a str>, OrderedSet<T>) {
        let mut found = OrderedSet::new();
        let names = self.matching_container_names(|container| {
            let mut picked = pick(container).into_iter().peekable();
            let matched = picked.peek().is_some();
            found.extend(picked);
            matched
        });
        (names, found)
    }

    /// Returns the values of a `securityContext` field in the pod and its containers.
    pub(super) fn security_context_values(&self, field: &str) -> impl Iterator<Item = &'a Value> {
        let specs = std::iter::once(self.spec).chain(self.containers.iter().copied());
        specs.filter_map(move |spec| security_field(spec, field))
    }

    /// Finds forbidden profile types. Returns a description of the pod or containers that set them, and the
    /// types that were found.
    pub(super) fn unconfined_profiles(&self, field: &str) -> (Option<String>, OrderedSet<&'a str>) {
        let forbidden = |spec: &'a Value| {
            let kind = security_field(spec, field).map(|profile| string_field(profile, "type"));
            kind.filter(|kind| *kind != "RuntimeDefault" && *kind != "Localhost")
        };
        let (names, mut kinds) = self.collect_from_containers(forbidden);
        let pod_kind = forbidden(self.spec);
        kinds.extend(pod_kind);
        (format_violators(pod_kind.is_some(), &names), kinds)
    }

    /// Returns the message for containers that add capabilities outside `allowed`.
    pub(super) fn describe_added_capabilities(&self, allowed: &[&str]) -> Option<String> {
        let (names, forbidden) = self.collect_from_containers(|container| {
            let added = string_items(container.pointer("/securityContext/capabilities/add"));
            added.filter(|name| !allowed.contains(name)).collect::<Vec<_>>()
        });
        let (names, forbidden) = (format_containers(&names)?, join_quoted(&forbidden));
        Some(format!("{names} must not include {forbidden} in securityContext.capabilities.add"))
    }

    pub(super) fn annotations(&self) -> impl Iterator<Item = (&'a str, &'a str)> {
        let entries =
            self.metadata.get("annotations").and_then(Value::as_object).into_iter().flatten();
        entries.filter_map(|(name, value)| Some((name.as_str(), value.as_str()?)))
    }

    /// Whether `hostUsers` is false and this version of the standard takes that into account.
    pub(super) fn uses_user_namespace(&self) -> bool {
        self.minor >= USER_NAMESPACES_SINCE
            && self.spec.get("hostUsers") == Some(&Value::Bool(false))
    }

    /// Whether this is a Windows pod and this version of the standard takes that into account.
    pub(super) fn is_exempt_windows_pod(&self) -> bool {
        self.minor >= WINDOWS_EXEMPT_SINCE && string_field(&self.spec["os"], "name") == "windows"
    }
}

pub(super) fn list_field<'a>(
    parent: &'a Value,
    field: &str,
) -> impl Iterator<Item = &'a Value> + use<'a> {
    parent.get(field).and_then(Value::as_array).into_iter().flatten()
}

pub(super) fn string_items(list: Option<&Value>) -> impl Iterator<Item = &str> {
    list.and_then(Value::as_array).into_iter().flatten().filter_map(Value::as_str)
}

/// Returns an empty string if the field is missing.
pub(super) fn string_field<'a>(parent: &'a Value, field: &str) -> &'a str {
    parent.get(field).and_then(Value::as_str).unwrap_or_default()
}

/// Returns a field of the `securityContext` of a pod or container.
pub(super) fn security_field<'a>(parent: &'a Value, field: &str) -> Option<&'a Value> {
    parent.get("securityContext")?.get(field).filter(|value| !value.is_null())
}

pub(super) const fn pluralize(
    count: usize,
    singular: &'static str,
    many: &'static str,
) -> &'static str {
    if count == 1 { singular } else { many }
}

/// Formats items like `"a", "b"`.
pub(super) fn join_quoted<T: AsRef<str>>(items: impl IntoIterator<Item = T>) -> String {
    let items = items.into_iter().map(|item| format!("\"{}\"", item.as_ref()));
    items.collect::<Vec<_>>().join(", ")
}

/// Formats names like `containers "a", "b"`. Returns `None` if there are none.
pub(super) fn format_containers(names: &[&str]) -> Option<String> {
    let noun = pluralize(names.len(), "container", "containers");
    (!names.is_empty()).then(|| format!("{noun} {}", join_quoted(names)))
}

/// Formats the pod and containers that violate a check, such as `pod and container "a"`. Returns `None` if
/// there are none.
pub(super) fn format_violators(includes_pod: bool, names: &[&str]) -> Option<String> {
    match (includes_pod, format_containers(names)) {
        (true, Some(containers)) => Some(format!("pod and {containers}")),
        (true, None) => Some("pod".to_owned()),
        (false, containers) => containers,
    }
}
