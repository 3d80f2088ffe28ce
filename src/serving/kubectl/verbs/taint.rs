//! `kubectl taint`.

use prova_apimachinery::kubectl_rules::taints::{self, matches_taint};
use serde_json::{Value, json};

use crate::context::Context;
use crate::error::{Error, Result, VerbResultExt, aggregate_errors, fail};
use crate::go_formatting::join;
use crate::json_field_access::JsonFieldAccess;
use crate::object_selection::{ResourceInfo, SelectOptions};
use crate::output_formats::{self, Printer};
use crate::verbs::{VALIDATE_FLAG, Verb, WRITE_FLAGS, label, mutation_helpers};

pub(super) const VERB: Verb = Verb {
    name: "taint",
    aliases: &[],
    usage: "TYPE NAME... (KEY[=VALUE]:EFFECT | KEY[:EFFECT]-)...",
    summary: "Update the taints on one or more nodes",
    flags: &[WRITE_FLAGS, VALIDATE_FLAG, output_formats::FLAGS, "all l/selector= overwrite"],
    run,
};

fn run(cx: &mut Context<'_>) -> Result {
    let args = cx.args;
    let printer = Printer::for_typed_objects(cx)?;
    let is_taint = |arg: &String| arg.contains(['=', ':']) || arg.ends_with('-');
    let count = args.operands.iter().position(is_taint).unwrap_or(args.operands.len());
    let (objects, specs) = args.operands.split_at(count);
    if let Some(misplaced) = specs.iter().find(|arg| !is_taint(arg)) {
        return fail(format!("all resources must be specified before taint changes: {misplaced}"));
    }
    let Some(kind) = objects.first() else {
        return fail("one or more resources must be specified as <resource> <name>");
    };
    if specs.is_empty() {
        return fail("at least one taint update is required");
    }
    let (mut added, mut removed) = (Vec::new(), Vec::new());
    for arg in specs {
        let taint = parse_taint(arg)
            .catch_failure()?
            .or_else(|problem| args.usage_error(problem.to_string()))?;
        if arg.ends_with('-') { &mut removed } else { &mut added }.push(taint);
    }
    if cx.get_or_fetch_discovery()?.find_resource(kind)?.kind != "Node" {
        return fail(format!("invalid resource type {kind}, only node types are supported"));
    }
    let conflicts = removed.iter().filter(|old| added.iter().any(|new| matches_taint(old, new)));
    let conflicts = join(
        conflicts.map(|taint| format!("{}={}", taint.str_at("key"), taint.str_at("effect"))),
        ", ",
    );
    if !conflicts.is_empty() {
        return fail(format!(
            "can not both modify and remove the following taint(s) in the same command: {conflicts}"
        ));
    } else if args.is_flag_enabled("all") && args.get("selector").is_some() {
        return fail("setting 'all' parameter with a non empty selector is prohibited");
    } else if !args.is_flag_enabled("all") && args.get("selector").is_none() && objects.len() < 2 {
        return fail(
            "at least one resource name must be specified since 'all' parameter is not set",
        );
    }
    let selection = cx.select_objects(SelectOptions::by_name(objects))?;
    cx.for_each_selected_object(&selection, |cx, node| {
        update_taints(cx, &printer, node, &added, &removed)
    })
}

/// Parses a taint of the form `KEY[=VALUE]:EFFECT`. The effect is optional when the taint is being removed.
fn parse_taint(arg: &str) -> Result<Value> {
    let spec = arg.strip_suffix('-').unwrap_or(arg);
    let (pair, effect) = spec.split_once(':').unwrap_or((spec, ""));
    let (key, value) = pair.split_once('=').unwrap_or((pair, ""));
    if effect.contains(':')
        || value.contains('=')
        || !spec.contains(':') && (spec == arg || spec.contains('='))
    {
        return fail(format!("invalid taint spec: {spec}"));
    } else if spec.contains(':')
        && !["NoSchedule", "PreferNoSchedule", "NoExecute"].contains(&effect)
    {
        return fail(format!("invalid taint effect: {effect}, unsupported taint effect"));
    } else if let Some(problem) = label::label_value_error(value) {
        return fail(format!("invalid taint spec: {spec}, {problem}"));
    }
    let mut taint = json!({"key": key, "effect": effect});
    taint.set_unless_empty("value", value);
    Ok(taint)
}

fn update_taints(
    cx: &mut Context<'_>,
    printer: &Printer,
    node: &ResourceInfo,
    added: &[Value],
    removed: &[Value],
) -> Result {
    let updated =
        taints::update_taints(&node.object, (added, removed), cx.args.is_flag_enabled("overwrite"));
    let (taints, operation) = match updated {
        Ok(updated) => updated,
        Err(errors) => return aggregate_errors(errors.into_iter().map(Error::from).collect()),
    };
    let mut changed = node.object.clone();
    changed.remove("spec", "taints");
    changed.set_unless_empty("spec.taints", taints);
    let result = mutation_helpers::send_patch(cx, printer, node, "kubectl-taint", changed)?;
    printer.without_dry_run_note().print(cx, &result, operation)
}
