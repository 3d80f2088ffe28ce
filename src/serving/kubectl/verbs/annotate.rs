//! `kubectl annotate`.

use crate::context::Context;
use crate::error::{Result, fail};
use crate::go_formatting::join;
use crate::json_field_access::JsonFieldAccess;
use crate::object_selection::SelectOptions;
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
    let (objects, changes) = label::parse_changes(args, "annotation")?;
    let conflicts = label::conflicting_keys(&changes).join(", ");
    if !conflicts.is_empty() {
        return fail(format!(
            "can not both modify and remove the following annotation(s) in the same command: \
             {conflicts}"
        ));
    }
    let selection = cx.select_objects(SelectOptions::by_name(objects))?;
    if !selection.is_single && args.get("resource-version").is_some() {
        return fail("--resource-version may only be used with a single resource");
    }
    cx.for_each_selected_object(&selection, |cx, item| {
        let mut existing = label::find_overwrite_conflicts(
            args,
            item.object.value_at("metadata.annotations"),
            &changes,
        );
        existing.retain(|(key, _)| *key != super::rollout::CHANGE_CAUSE);
        if !existing.is_empty() {
            let existing = join(
                existing.iter().map(|(key, old)| format!("'{key}' already has a value ({old})")),
                "; ",
            );
            return fail(format!(
                "--overwrite is false but found the following declared annotation(s): {existing}"
            ));
        }
        let (_, stored) = label::update_metadata(cx, &printer, item, "annotations", &changes)?;
        match args.is_flag_enabled("list") {
            true => label::print_entries(cx, item, selection.is_single, "annotations", &stored),
            false => printer.print(cx, &stored, "annotated"),
        }
    })
}
