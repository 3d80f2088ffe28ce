//! `kubectl set selector`.
//!
//! Source: the output of kubectl 1.34.

use crate::context::Context;
use crate::error::{Result, fail};
use crate::json_field_access::JsonFieldAccess;
use crate::label_selector_text::parse_selector;
use crate::object_selection::SelectOptions;
use crate::output_formats::{self, Printer};
use crate::verbs::{FILE_FLAGS, Verb, WRITE_FLAGS, mutation_helpers};

pub(in crate::verbs) const SELECTOR: Verb = Verb {
    name: "set selector",
    aliases: &[],
    usage: "(TYPE NAME | TYPE/NAME | -f FILE) KEY=VALUE[,KEY=VALUE]",
    summary: "Replace the selector of a Service",
    flags: &[
        FILE_FLAGS,
        WRITE_FLAGS,
        output_formats::FLAGS,
        "all !resource-version= !local record",
    ],
    run,
};

fn run(cx: &mut Context<'_>) -> Result {
    let Some((text, objects)) = cx.args.operands.split_last() else {
        return fail("one selector is required");
    };
    if text.contains("!=") {
        return fail("\"!=\" is not a valid label selector operator");
    }
    let selector = parse_selector(text)?;
    let printer = Printer::for_typed_objects(cx)?;
    let selection = cx.select_all(SelectOptions::by_name(objects))?;
    cx.for_each_selected_object(&selection, |cx, item| {
        if item.resource.kind != "Service" {
            return fail("setting a selector is only supported for Services");
        }
        if let Some(expressions) = selector["matchExpressions"].as_array() {
            let text = |value: &serde_json::Value| value.as_str().unwrap_or_default().to_owned();
            let format = |expression: &serde_json::Value| {
                let values: Vec<String> =
                    expression["values"].as_array().into_iter().flatten().map(text).collect();
                format!(
                    "{{{} {} [{}]}}",
                    text(&expression["key"]),
                    text(&expression["operator"]),
                    values.join(" ")
                )
            };
            let expressions: Vec<String> = expressions.iter().map(format).collect();
            return fail(format!(
                "match expression [{}] not supported on this object",
                expressions.join(" ")
            ));
        }
        let mut changed = item.object.clone();
        changed.set_value_at("spec.selector", selector["matchLabels"].clone());
        mutation_helpers::record_change_cause(cx.args, &mut changed);
        let result = mutation_helpers::send_patch(cx, &printer, item, "kubectl-set", changed)?;
        printer.print(cx, &result, "selector updated")
    })
}
