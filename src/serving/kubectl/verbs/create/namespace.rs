//! Implements `kubectl create namespace`.

use serde_json::json;

use crate::json_field_access::JsonFieldAccess;
use crate::verbs::Verb;
use crate::verbs::create::{GENERATOR_FLAGS, create_and_print, new_object};

pub(in crate::verbs) const NAMESPACE: Verb = Verb {
    name: "create namespace",
    aliases: &["ns"],
    usage: "NAME",
    summary: "Create a namespace",
    flags: &[GENERATOR_FLAGS],
    run: |cx| {
        let mut object = new_object(cx.args, "v1", "Namespace")?;
        object.set_value_at("spec", json!({}));
        object.set_value_at("status", json!({}));
        create_and_print(cx, "namespaces", "", object)
    },
};
