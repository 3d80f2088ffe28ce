//! Route attachment: the Gateway listeners that accept a route, and for which hostnames.
//!
//! Source: kubernetes-sigs/gateway-api:apis/v1/gateway_types.go `AllowedRoutes`,
//! apis/v1/httproute_types.go `Hostnames`, apis/v1/shared_types.go `RouteConditionAccepted`.

use super::{From, GROUP, Listener, Parent, RouteRules};
use crate::api::{Labels, Str};

/// Why a listener does not take a route. The last one tells most: the others were no hindrance.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Refusal {
    /// The route names another listener.
    NoMatchingParent,
    /// The listener takes no routes of that kind, or from that namespace.
    NotAllowedByListeners,
    /// They have no host in common.
    NoMatchingListenerHostname,
}

impl Refusal {
    /// The reason of the condition `Accepted`.
    #[must_use]
    pub const fn reason(self) -> &'static str {
        match self {
            Refusal::NoMatchingParent => "NoMatchingParent",
            Refusal::NotAllowedByListeners => "NotAllowedByListeners",
            Refusal::NoMatchingListenerHostname => "NoMatchingListenerHostname",
        }
    }
}

/// The hosts for which a listener of a Gateway in `home` takes an HTTPRoute; an empty one means every
/// host. `labels` are those of the route's namespace.
///
/// Errors: it does not take the route.
pub fn accepts(
    (home, listener): (&str, &Listener),
    (route, parent): (&RouteRules, &Parent),
    labels: &Labels,
) -> Result<Vec<Str>, Refusal> {
    let is_named = parent.section_name.as_ref().is_none_or(|own| *own == listener.name)
        && parent.port.is_none_or(|own| own == listener.port);
    if !is_named {
        return Err(Refusal::NoMatchingParent);
    }
    let allowed = &listener.allowed_routes;
    let is_near = match allowed.namespaces.from {
        From::All => true,
        From::Same => route.key.namespace == home,
        From::Selector => allowed.namespaces.selector.matches(labels),
        From::None => false,
    };
    let mut kinds = allowed.kinds.iter();
    let is_kind = matches!(listener.protocol.as_str(), "HTTP" | "HTTPS")
        && (allowed.kinds.is_empty()
            || kinds.any(|own| own.group == GROUP && own.kind == "HTTPRoute"));
    if !is_near || !is_kind {
        return Err(Refusal::NotAllowedByListeners);
    }
    if route.hostnames.is_empty() {
        return Ok(vec![listener.hostname.clone()]);
    }
    let shared = route.hostnames.iter().filter_map(|own| common(&listener.hostname, own));
    let shared: Vec<Str> = shared.cloned().collect();
    if shared.is_empty() { Err(Refusal::NoMatchingListenerHostname) } else { Ok(shared) }
}

/// The narrower one of two hosts, if it lies within the other.
fn common<'h>(one: &'h Str, other: &'h Str) -> Option<&'h Str> {
    if one.is_empty() || one == other || is_within(other, one) {
        return Some(other);
    }
    is_within(one, other).then_some(one)
}

/// Whether a host, which may have a wildcard itself, lies within one with a wildcard.
///
/// Unlike that of an Ingress, the wildcard stands for several names, too.
pub(super) fn is_within(host: &str, wide: &str) -> bool {
    wide.strip_prefix('*').is_some_and(|end| host.len() > end.len() && host.ends_with(end))
}

#[cfg(test)]
mod tests {
    use super::super::tests::route;
    use super::*;
    use serde_json::{Value, json};

    fn taken(listener: Value, spec: Value) -> Result<String, Refusal> {
        let listener: Listener = serde_json::from_value(listener).expect("a listener");
        let route = route(spec);
        let labels = Labels::from_iter([("door", "open")]);
        accepts(("infra", &listener), (&route, &route.parents[0]), &labels).map(|own| own.join(" "))
    }

    #[test]
    fn a_listener_takes_routes_of_its_own_namespace_unless_it_says_more() {
        let of = |from: Value| {
            let listener = json!({"protocol": "HTTP", "allowedRoutes": {"namespaces": from}});
            taken(listener, json!({"parentRefs": [{"name": "g"}]}))
        };
        assert_eq!(of(json!({})), Err(Refusal::NotAllowedByListeners));
        assert_eq!(of(json!({"from": "All"})), Ok(String::new()));
        let chosen =
            |label: &str| json!({"from": "Selector", "selector": {"matchLabels": {"door": label}}});
        assert_eq!(of(chosen("open")), Ok(String::new()));
        assert_eq!(of(chosen("shut")), Err(Refusal::NotAllowedByListeners));
    }

    #[test]
    fn a_route_is_served_for_the_hosts_that_it_shares_with_the_listener() {
        let of = |own: &str, hosts: Value| {
            let all = json!({"namespaces": {"from": "All"}});
            let listener = json!({"protocol": "HTTP", "hostname": own, "allowedRoutes": all});
            taken(listener, json!({"parentRefs": [{"name": "g"}], "hostnames": hosts}))
        };
        assert_eq!(of("*.shop.example", json!([])).as_deref(), Ok("*.shop.example"));
        let two = json!(["a.b.shop.example", "shop.example"]);
        assert_eq!(of("*.shop.example", two).as_deref(), Ok("a.b.shop.example"));
        assert_eq!(of("a.shop.example", json!(["*.example"])).as_deref(), Ok("a.shop.example"));
        assert_eq!(of("", json!(["a.example"])).as_deref(), Ok("a.example"));
        let other = of("a.example", json!(["b.example"]));
        assert_eq!(other, Err(Refusal::NoMatchingListenerHostname));
    }

    #[test]
    fn a_route_may_name_one_listener_and_only_of_its_own_kind() {
        let all = json!({"namespaces": {"from": "All"}});
        let of = |protocol: &str, section: &str| {
            let listener = json!({"name": "web", "protocol": protocol, "allowedRoutes": all});
            taken(listener, json!({"parentRefs": [{"name": "g", "sectionName": section}]}))
        };
        assert_eq!(of("HTTP", "web"), Ok(String::new()));
        assert_eq!(of("HTTP", "admin"), Err(Refusal::NoMatchingParent));
        assert_eq!(of("TLS", "web"), Err(Refusal::NotAllowedByListeners));
    }
}
