//! The generators of Namespaces, ResourceQuotas, PodDisruptionBudgets and PriorityClasses.

use serde_json::{Value, json};

use crate::error::{Result, fail};
use crate::json_field_access::Json;
use crate::label_selector_text;
use crate::quantity::{Quantity, QuantityError, QuantityExt};
use crate::suspend_and_resume::Context;
use crate::verbs::Verb;
use crate::verbs::create::{GENERATOR, finish, named};
use crate::verbs::mutation_helpers::int_or_string;

pub(in crate::verbs) const NAMESPACE: Verb = Verb {
    name: "create namespace",
    aliases: &["ns"],
    usage: "NAME",
    summary: "Create a namespace",
    flags: &[GENERATOR],
    run: |cx| {
        let mut object = named(cx.args, "v1", "Namespace")?;
        object.set("spec", json!({}));
        object.set("status", json!({}));
        finish(cx, "namespaces", "", object)
    },
};

pub(in crate::verbs) const QUOTA: Verb = Verb {
    name: "create quota",
    aliases: &["resourcequota"],
    usage: "NAME [--hard=RESOURCE=QUANTITY,...] [--scopes=SCOPE,...]",
    summary: "Create a resource quota",
    flags: &[GENERATOR, "hard= scopes="],
    run: quota,
};

pub(in crate::verbs) const DISRUPTION_BUDGET: Verb = Verb {
    name: "create poddisruptionbudget",
    aliases: &["pdb"],
    usage: "NAME --selector=SELECTOR (--min-available=N | --max-unavailable=N)",
    summary: "Create a pod disruption budget",
    flags: &[GENERATOR, "selector= min-available= max-unavailable="],
    run: disruption_budget,
};

pub(in crate::verbs) const PRIORITY_CLASS: Verb = Verb {
    name: "create priorityclass",
    aliases: &["pc"],
    usage: "NAME --value=VALUE",
    summary: "Create a priority class",
    flags: &[GENERATOR, "value=int global-default description= preemption-policy="],
    run: priority_class,
};

/// Parses `cpu=1,memory=2Gi`.
pub(in crate::verbs) fn resource_list(text: &str) -> Result<Value> {
    let mut list = json!({});
    for pair in text.split_terminator(',') {
        let (name, amount) = pair
            .split_once('=')
            .ok_or(format!("Invalid argument syntax {pair}, expected <resource>=<value>"))?;
        list.insert(
            "",
            name,
            Quantity::parse(amount).ok_or(QuantityError.to_string())?.to_string(),
        );
    }
    Ok(list)
}

fn quota(cx: &mut Context<'_>) -> Result {
    let mut object = named(cx.args, "v1", "ResourceQuota")?;
    object.set("spec", json!({}));
    object.set("status", json!({}));
    object.set_unless_empty("spec.hard", resource_list(cx.args.text("hard"))?);
    object.set_unless_empty("spec.scopes", cx.args.list("scopes"));
    finish(cx, "resourcequotas", "quota:", object)
}

fn disruption_budget(cx: &mut Context<'_>) -> Result {
    let args = cx.args;
    let mut object = named(args, "policy/v1", "PodDisruptionBudget")?;
    if args.text("selector").is_empty() {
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
    object.set(field, int_or_string(amount));
    object.set("spec.selector", label_selector_text::parse_selector(args.text("selector"))?);
    object.set("status", json!({"currentHealthy": 0, "desiredHealthy": 0, "disruptionsAllowed": 0, "expectedPods": 0}));
    finish(cx, "poddisruptionbudgets", "poddisruptionbudgets:", object)
}

fn priority_class(cx: &mut Context<'_>) -> Result {
    let args = cx.args;
    let mut object = named(args, "scheduling.k8s.io/v1", "PriorityClass")?;
    object.set("value", args.int("value").unwrap_or(0));
    object.set("preemptionPolicy", args.get("preemption-policy").unwrap_or("PreemptLowerPriority"));
    object.set_unless_empty("globalDefault", args.is_on("global-default"));
    object.set_unless_empty("description", args.text("description"));
    finish(cx, "priorityclasses", "priorityclass:", object)
}
