//! Fact fields for the routing rule or NetworkPolicy that applied to a request or program.

use crate::api::Kind;
use crate::api::network_policy::PolicyDirection;
use crate::wire::ingress_routing_table::MatchedRoute;
use crate::wire::network_policy_table::PolicyDenial;

use super::FactFields;

/// Adds the Ingress or route rule that matched the request, if any.
pub(super) fn with_routing_rule(fields: FactFields, routing: Option<&MatchedRoute>) -> FactFields {
    match routing {
        Some(routing) => {
            let key = if routing.kind == Kind::Ingress { "ingress" } else { "route" };
            fields.with_field(key, &routing.by).with_field("rule", &routing.rule)
        }
        None => fields,
    }
}

/// Adds the NetworkPolicy that blocked the traffic, if any.
pub(super) fn with_blocking_policy(
    fields: FactFields,
    blocked: Option<&PolicyDenial>,
) -> FactFields {
    let Some(PolicyDenial { policy, direction, by_name }) = blocked else { return fields };
    let direction = match direction {
        PolicyDirection::Ingress => "Ingress",
        PolicyDirection::Egress => "Egress",
    };
    let fields = fields.with_field("policy", policy).with_field("direction", direction);
    if *by_name { fields.with_field("asks", "dns") } else { fields }
}
