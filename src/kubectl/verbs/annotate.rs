//! `kubectl annotate`.

use crate::context::Context;
use crate::error::{Result, fail};
use crate::go_formatting::join;
use crate::json_field_access::Json;
use crate::object_selection::Select;
use crate::output_formats::Printer;
use crate::verbs::{Verb, label};

pub(super) const VERB: Verb = Verb {
    name: "annotate",
    aliases: &[],
    usage: "(TYPE NAME... | TYPE/NAME... | -f FILE) (KEY=VALUE | KEY-)...",
    summary: "Update the annotations on a resource",
    flags: label::FLAGS,
    run,
};

fn run(cx: &mut Context<'_>) -> Result {
    let args = cx.args;
    let printer = Printer::new(cx)?;
    let (objects, changes) = label::parse(args, "annotation")?;
    let both = label::contradictions(&changes).join(", ");
    if !both.is_empty() {
        return fail(format!(
            "can not both modify and remove the following annotation(s) in the same command: \
             {both}"
        ));
    }
    let selection = cx.select(Select::named(objects))?;
    if !selection.is_single && args.get("resource-version").is_some() {
        return fail("--resource-version may only be used with a single resource");
    }
    cx.visit(&selection, |cx, item| {
        let mut taken = label::overwritten(args, item.object.at("metadata.annotations"), &changes);
        taken.retain(|(key, _)| *key != super::rollout::CHANGE_CAUSE);
        if !taken.is_empty() {
            let taken = join(
                taken.iter().map(|(key, old)| format!("'{key}' already has a value ({old})")),
                "; ",
            );
            return fail(format!(
                "--overwrite is false but found the following declared annotation(s): {taken}"
            ));
        }
        let (_, stored) = label::update(cx, &printer, item, "annotations", &changes)?;
        match args.is_on("list") {
            true => label::list(cx, item, selection.is_single, "annotations", &stored),
            false => printer.print(cx, &stored, "annotated"),
        }
    })
}
