//! The view of a pod that the checks inspect, and helpers for their messages.
//!
//! Source: kubernetes/pod-security-admission:policy/helpers.go, policy/visitor.go.

use crate::kernel::OrderedSet;

use serde_json::Value;

/// Since when pods for Windows need not say what only Linux knows.
const WINDOWS: u32 = 25;
/// Since when pods with users of their own may do more.
const OWN_USERS: u32 = 35;

/// A pod, or the template of one.
pub(super) struct Subject<'a> {
    metadata: &'a Value,
    pub(super) spec: &'a Value,
    /// Of all sorts.
    containers: Vec<&'a Value>,
    /// The version of the standard.
    pub(super) minor: u32,
}

impl<'a> Subject<'a> {
    pub(super) fn new(pod: &'a Value, minor: u32) -> Self {
        let (metadata, spec) = (&pod["metadata"], &pod["spec"]);
        let sorts = ["initContainers", "containers", "ephemeralContainers"];
        let containers = sorts.into_iter().flat_map(|sort| list(spec, sort)).collect();
        Subject { metadata, spec, containers, minor }
    }

    /// The names of the containers of which something is so.
    pub(super) fn named(&self, mut is_so: impl FnMut(&'a Value) -> bool) -> Vec<&'a str> {
        let containers = self.containers.iter().copied();
        containers.filter(|&own| is_so(own)).map(|own| text(own, "name")).collect()
    }

    /// The names of the containers in which `pick` finds something, and all that it finds.
    pub(super) fn find<T: Ord, I: IntoIterator<Item = T>>(
        &self,
        pick: impl Fn(&'a Value) -> I,
    ) -> (Vec<&'a str>, OrderedSet<T>) {
        let mut found = OrderedSet::new();
        let names = self.named(|own| {
            let mut picked = pick(own).into_iter().peekable();
            let finds = picked.peek().is_some();
            found.extend(picked);
            finds
        });
        (names, found)
    }

    /// What pod and containers say of a field of their security contexts, where they say something.
    pub(super) fn contexts(&self, field: &str) -> impl Iterator<Item = &'a Value> {
        let holders = std::iter::once(self.spec).chain(self.containers.iter().copied());
        holders.filter_map(move |own| context(own, field))
    }

    /// Who asks for a profile that keeps nobody in, and for which sorts of profiles.
    pub(super) fn unconfined(&self, field: &str) -> (Option<String>, OrderedSet<&'a str>) {
        let open = |own: &'a Value| {
            let kind = context(own, field).map(|profile| text(profile, "type"));
            kind.filter(|kind| *kind != "RuntimeDefault" && *kind != "Localhost")
        };
        let (names, mut kinds) = self.find(open);
        let own = open(self.spec);
        kinds.extend(own);
        (setters(own.is_some(), &names), kinds)
    }

    /// What is said of containers that get capabilities beside the allowed ones.
    pub(super) fn added_capabilities(&self, allowed: &[&str]) -> Option<String> {
        let (names, others) = self.find(|own| {
            let added = texts(own.pointer("/securityContext/capabilities/add"));
            added.filter(|name| !allowed.contains(name)).collect::<Vec<_>>()
        });
        let (names, others) = (containers(&names)?, quoted(&others));
        Some(format!("{names} must not include {others} in securityContext.capabilities.add"))
    }

    pub(super) fn annotations(&self) -> impl Iterator<Item = (&'a str, &'a str)> {
        let all = self.metadata.get("annotations").and_then(Value::as_object).into_iter().flatten();
        all.filter_map(|(name, value)| Some((name.as_str(), value.as_str()?)))
    }

    /// Whether its users are none of the machine's, and the standard knows that.
    pub(super) fn has_own_users(&self) -> bool {
        self.minor >= OWN_USERS && self.spec.get("hostUsers") == Some(&Value::Bool(false))
    }

    /// Whether it is for Windows, and the standard knows that.
    pub(super) fn is_for_windows(&self) -> bool {
        self.minor >= WINDOWS && text(&self.spec["os"], "name") == "windows"
    }
}

pub(super) fn list<'a>(
    holder: &'a Value,
    field: &str,
) -> impl Iterator<Item = &'a Value> + use<'a> {
    holder.get(field).and_then(Value::as_array).into_iter().flatten()
}

pub(super) fn texts(list: Option<&Value>) -> impl Iterator<Item = &str> {
    list.and_then(Value::as_array).into_iter().flatten().filter_map(Value::as_str)
}

/// A field with a text; empty where there is none.
pub(super) fn text<'a>(holder: &'a Value, field: &str) -> &'a str {
    holder.get(field).and_then(Value::as_str).unwrap_or_default()
}

/// What the security context of a pod or of a container says.
pub(super) fn context<'a>(holder: &'a Value, field: &str) -> Option<&'a Value> {
    holder.get("securityContext")?.get(field).filter(|own| !own.is_null())
}

pub(super) const fn plural(count: usize, one: &'static str, many: &'static str) -> &'static str {
    if count == 1 { one } else { many }
}

/// `"a", "b"`.
pub(super) fn quoted<T: AsRef<str>>(items: impl IntoIterator<Item = T>) -> String {
    let items = items.into_iter().map(|item| format!("\"{}\"", item.as_ref()));
    items.collect::<Vec<_>>().join(", ")
}

/// `containers "a", "b"`; none: there are none.
pub(super) fn containers(names: &[&str]) -> Option<String> {
    let what = plural(names.len(), "container", "containers");
    (!names.is_empty()).then(|| format!("{what} {}", quoted(names)))
}

/// `pod and container "a"`: who says something that must not be said; none: nobody does.
pub(super) fn setters(does_pod: bool, names: &[&str]) -> Option<String> {
    match (does_pod, containers(names)) {
        (true, Some(containers)) => Some(format!("pod and {containers}")),
        (true, None) => Some("pod".to_owned()),
        (false, containers) => containers,
    }
}
