//! Implements `kubectl create priorityclass`.

use crate::context::Context;
use crate::error::Result;
use crate::json_field_access::JsonFieldAccess;
use crate::verbs::Verb;
use crate::verbs::create::{GENERATOR_FLAGS, create_and_print, new_object};

pub(in crate::verbs) const PRIORITY_CLASS: Verb = Verb {
    name: "create priorityclass",
    aliases: &["pc"],
    usage: "NAME --value=VALUE",
    summary: "Create a priority class",
    flags: &[GENERATOR_FLAGS, "value=int global-default description= preemption-policy="],
    run: create_priority_class,
};

fn create_priority_class(cx: &mut Context<'_>) -> Result {
    let args = cx.args;
    let mut object = new_object(args, "scheduling.k8s.io/v1", "PriorityClass")?;
    object.set_value_at("value", args.get_int("value").unwrap_or(0));
    object.set_value_at(
        "preemptionPolicy",
        args.get("preemption-policy").unwrap_or("PreemptLowerPriority"),
    );
    object.set_unless_empty("globalDefault", args.is_flag_enabled("global-default"));
    object.set_unless_empty("description", args.get_str("description"));
    create_and_print(cx, "priorityclasses", "priorityclass:", object)
}
