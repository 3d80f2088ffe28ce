//! The generator of PriorityClasses.

use crate::context::Context;
use crate::error::Result;
use crate::json_field_access::Json;
use crate::verbs::Verb;
use crate::verbs::create::{GENERATOR, finish, named};

pub(in crate::verbs) const PRIORITY_CLASS: Verb = Verb {
    name: "create priorityclass",
    aliases: &["pc"],
    usage: "NAME --value=VALUE",
    summary: "Create a priority class",
    flags: &[GENERATOR, "value=int global-default description= preemption-policy="],
    run: priority_class,
};

fn priority_class(cx: &mut Context<'_>) -> Result {
    let args = cx.args;
    let mut object = named(args, "scheduling.k8s.io/v1", "PriorityClass")?;
    object.set("value", args.int("value").unwrap_or(0));
    object.set("preemptionPolicy", args.get("preemption-policy").unwrap_or("PreemptLowerPriority"));
    object.set_unless_empty("globalDefault", args.is_on("global-default"));
    object.set_unless_empty("description", args.text("description"));
    finish(cx, "priorityclasses", "priorityclass:", object)
}
