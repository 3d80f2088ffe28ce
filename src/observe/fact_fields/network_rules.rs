//! The fields that name the network rules that a request or a program encountered.

use crate::api::Kind;
use crate::api::network_policy::PolicyDirection;
use crate::wire::ingress_routing_table::MatchedRoute;
use crate::wire::network_policy_table::PolicyDenial;

use super::FactFields;

/// Which rule of an Ingress or of a route a request followed, if one.
pub(super) fn led_by(told: FactFields, led: Option<&MatchedRoute>) -> FactFields {
    match led {
        Some(led) => {
            let by = if led.kind == Kind::Ingress { "ingress" } else { "route" };
            told.with(by, &led.by).with("rule", &led.rule)
        }
        None => told,
    }
}

/// Which network policy was in the way, if one was.
pub(super) fn barred_by(told: FactFields, barred: Option<&PolicyDenial>) -> FactFields {
    let Some(PolicyDenial { policy, direction, by_name }) = barred else { return told };
    let direction = match direction {
        PolicyDirection::Ingress => "Ingress",
        PolicyDirection::Egress => "Egress",
    };
    let told = told.with("policy", policy).with("direction", direction);
    if *by_name { told.with("asks", "dns") } else { told }
}
