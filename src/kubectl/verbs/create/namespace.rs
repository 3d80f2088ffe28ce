//! The generator of Namespaces.

use serde_json::json;

use crate::json_field_access::Json;
use crate::verbs::Verb;
use crate::verbs::create::{GENERATOR, finish, named};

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
