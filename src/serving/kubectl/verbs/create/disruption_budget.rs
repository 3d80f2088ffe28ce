//! Implements `kubectl create poddisruptionbudget`.

use serde_json::json;

use crate::context::Context;
use crate::error::{Result, fail};
use crate::json_field_access::JsonFieldAccess;
use crate::label_selector_text;
use crate::verbs::Verb;
use crate::verbs::create::{GENERATOR_FLAGS, create_and_print, new_object};
use crate::verbs::mutation_helpers::parse_int_or_string;

pub(in crate::verbs) const DISRUPTION_BUDGET: Verb = Verb {
    name: "create poddisruptionbudget",
    aliases: &["pdb"],
    usage: "NAME --selector=SELECTOR (--min-available=N | --max-unavailable=N)",
    summary: "Create a pod disruption budget",
    flags: &[GENERATOR_FLAGS, "selector= min-available= max-unavailable="],
    run: create_disruption_budget,
};

fn create_disruption_budget(cx: &mut Context<'_>) -> Result {
    let args = cx.args;
    let mut object = new_object(args, "policy/v1", "PodDisruptionBudget")?;
    if args.get_str("selector").is_empty() {
        return fail("a selector must be specified");
    }
    let (flag, field, amount) = match (args.get("min-available"), args.get("max-unavailable")) {
        (None, None) => return fail("one of min-available or max-unavailable must be specified"),
        (Some(_), Some(_)) => {
            return fail("min-available and max-unavailable cannot be both specified");
        }
        (Some(amount), None) => ("min-available", "spec.minAvailable", amount),
        (None, Some(amount)) => ("max-unavailable", "spec.maxUnavailable", amount),
    };
    if amount.strip_suffix('%').unwrap_or(amount).parse::<u32>().is_err() {
        return fail(format!("invalid format specified for {flag}"));
    }
    object.set_value_at(field, parse_int_or_string(amount));
    object.set_value_at(
        "spec.selector",
        label_selector_text::parse_selector(args.get_str("selector"))?,
    );
    object.set_value_at("status", json!({"currentHealthy": 0, "desiredHealthy": 0, "disruptionsAllowed": 0, "expectedPods": 0}));
    create_and_print(cx, "poddisruptionbudgets", "poddisruptionbudgets:", object)
}
