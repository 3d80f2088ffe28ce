//! Implements `kubectl create quota`.

use serde_json::{Value, json};

use crate::context::Context;
use crate::error::Result;
use crate::json_field_access::JsonFieldAccess;
use crate::quantity::{Quantity, QuantityError, QuantityExt};
use crate::verbs::Verb;
use crate::verbs::create::{GENERATOR_FLAGS, create_and_print, new_object};

pub(in crate::verbs) const QUOTA: Verb = Verb {
    name: "create quota",
    aliases: &["resourcequota"],
    usage: "NAME [--hard=RESOURCE=QUANTITY,...] [--scopes=SCOPE,...]",
    summary: "Create a resource quota",
    flags: &[GENERATOR_FLAGS, "hard= scopes="],
    run: create_quota,
};

/// Parses `cpu=1,memory=2Gi`.
pub(in crate::verbs) fn parse_resource_list(text: &str) -> Result<Value> {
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

fn create_quota(cx: &mut Context<'_>) -> Result {
    let mut object = new_object(cx.args, "v1", "ResourceQuota")?;
    object.set_value_at("spec", json!({}));
    object.set_value_at("status", json!({}));
    object.set_unless_empty("spec.hard", parse_resource_list(cx.args.get_str("hard"))?);
    object.set_unless_empty("spec.scopes", cx.args.get_list("scopes"));
    create_and_print(cx, "resourcequotas", "quota:", object)
}
