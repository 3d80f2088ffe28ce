//! Determines which Gateway listeners accept a route, and for which hostnames.
//!
//! Source: kubernetes-sigs/gateway-api:apis/v1/gateway_types.go `AllowedRoutes`,
//! apis/v1/httproute_types.go `Hostnames`, apis/v1/shared_types.go `RouteConditionAccepted`.

use super::{FromNamespaces, GROUP, Listener, Parent, RouteRules};
use crate::api::{Labels, Str};

/// The reason that a listener rejects a route. Each variant implies that the earlier checks passed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum AttachmentError {
    /// The route references a different listener.
    NoMatchingParent,
    /// The listener does not allow the route's kind or namespace.
    NotAllowedByListeners,
    /// The route and the listener have no hostname in common.
    NoMatchingListenerHostname,
}

impl AttachmentError {
    /// Returns the reason for the `Accepted` condition.
    pub const fn reason(self) -> &'static str {
        match self {
            AttachmentError::NoMatchingParent => "NoMatchingParent",
            AttachmentError::NotAllowedByListeners => "NotAllowedByListeners",
            AttachmentError::NoMatchingListenerHostname => "NoMatchingListenerHostname",
        }
    }
}

/// Returns the hostnames for which a listener accepts an HTTPRoute. An empty hostname matches all hosts.
/// `labels` are those of the route's namespace.
///
/// Errors: the listener rejects the route.
pub fn accepted_hostnames(
    (gateway_ns, listener): (&str, &Listener),
    (route, parent): (&RouteRules, &Parent),
    labels: &Labels,
) -> Result<Vec<Str>, AttachmentError> {
    let is_named = parent.section_name.as_ref().is_none_or(|name| *name == listener.name)
        && parent.port.is_none_or(|port| port == listener.port);
    if !is_named {
        return Err(AttachmentError::NoMatchingParent);
    }
    let allowed = &listener.allowed_routes;
    let namespace_ok = match allowed.namespaces.from {
        FromNamespaces::All => true,
        FromNamespaces::Same => route.key.namespace == gateway_ns,
        FromNamespaces::Selector => allowed.namespaces.selector.matches(labels),
        FromNamespaces::None => false,
    };
    let mut kinds = allowed.kinds.iter();
    let kind_ok = matches!(listener.protocol.as_str(), "HTTP" | "HTTPS")
        && (allowed.kinds.is_empty()
            || kinds.any(|kind| kind.group == GROUP && kind.kind == "HTTPRoute"));
    if !namespace_ok || !kind_ok {
        return Err(AttachmentError::NotAllowedByListeners);
    }
    if route.hostnames.is_empty() {
        return Ok(vec![listener.hostname.clone()]);
    }
    let shared =
        route.hostnames.iter().filter_map(|host| intersect_hosts(&listener.hostname, host));
    let shared: Vec<Str> = shared.cloned().collect();
    if shared.is_empty() { Err(AttachmentError::NoMatchingListenerHostname) } else { Ok(shared) }
}

/// If one hostname matches all hosts that the other does, returns the more specific of the two.
fn intersect_hosts<'h>(host: &'h Str, other: &'h Str) -> Option<&'h Str> {
    if host.is_empty() || host == other || matches_wildcard(other, host) {
        return Some(other);
    }
    matches_wildcard(host, other).then_some(host)
}

/// Whether a wildcard pattern covers `host`, which may be a wildcard itself.
///
/// Unlike in an Ingress, the wildcard can match several labels.
pub(super) fn matches_wildcard(host: &str, pattern: &str) -> bool {
    pattern
        .strip_prefix('*')
        .is_some_and(|suffix| host.len() > suffix.len() && host.ends_with(suffix))
}

#[cfg(test)]
mod tests {
    use super::super::tests::make_route;
    use super::*;
    use serde_json::{Value, json};

    fn attach_route(listener: Value, spec: Value) -> Result<String, AttachmentError> {
        let listener: Listener = serde_json::from_value(listener).expect("a listener");
        let route = make_route(spec);
        let labels = Labels::from_iter([("door", "open")]);
        accepted_hostnames(("infra", &listener), (&route, &route.parents[0]), &labels)
            .map(|hosts| hosts.join(" "))
    }

    #[test]
    fn listener_accepts_only_same_namespace_routes_by_default() {
        let check = |from: Value| {
            let listener = json!({"protocol": "HTTP", "allowedRoutes": {"namespaces": from}});
            attach_route(listener, json!({"parentRefs": [{"name": "g"}]}))
        };
        assert_eq!(check(json!({})), Err(AttachmentError::NotAllowedByListeners));
        assert_eq!(check(json!({"from": "All"})), Ok(String::new()));
        let selector =
            |label: &str| json!({"from": "Selector", "selector": {"matchLabels": {"door": label}}});
        assert_eq!(check(selector("open")), Ok(String::new()));
        assert_eq!(check(selector("shut")), Err(AttachmentError::NotAllowedByListeners));
    }

    #[test]
    fn route_hostnames_are_intersected_with_the_listener() {
        let check = |host: &str, hosts: Value| {
            let all = json!({"namespaces": {"from": "All"}});
            let listener = json!({"protocol": "HTTP", "hostname": host, "allowedRoutes": all});
            attach_route(listener, json!({"parentRefs": [{"name": "g"}], "hostnames": hosts}))
        };
        assert_eq!(check("*.shop.example", json!([])).as_deref(), Ok("*.shop.example"));
        let hosts = json!(["a.b.shop.example", "shop.example"]);
        assert_eq!(check("*.shop.example", hosts).as_deref(), Ok("a.b.shop.example"));
        assert_eq!(check("a.shop.example", json!(["*.example"])).as_deref(), Ok("a.shop.example"));
        assert_eq!(check("", json!(["a.example"])).as_deref(), Ok("a.example"));
        let other = check("a.example", json!(["b.example"]));
        assert_eq!(other, Err(AttachmentError::NoMatchingListenerHostname));
    }

    #[test]
    fn route_must_match_listener_name_and_protocol() {
        let all = json!({"namespaces": {"from": "All"}});
        let check = |protocol: &str, section: &str| {
            let listener = json!({"name": "web", "protocol": protocol, "allowedRoutes": all});
            attach_route(listener, json!({"parentRefs": [{"name": "g", "sectionName": section}]}))
        };
        assert_eq!(check("HTTP", "web"), Ok(String::new()));
        assert_eq!(check("HTTP", "admin"), Err(AttachmentError::NoMatchingParent));
        assert_eq!(check("TLS", "web"), Err(AttachmentError::NotAllowedByListeners));
    }
}
