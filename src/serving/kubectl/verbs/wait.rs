//! `kubectl wait`.

use prova_apimachinery::jsonpath;
use serde_json::Value;

use crate::context::Context;
use crate::error::{Result, VerbResultExt, aggregate_errors, fail, fail_without_target};
use crate::go_formatting::{SECOND_NANOS, quote};
use crate::json_field_access::{JsonFieldAccess, go_format};
use crate::object_selection::{ResourceInfo, SelectOptions};
use crate::output_formats::{self, Printer};
use crate::table_output::normalize_jsonpath;
use crate::verbs::Verb;

pub(super) const VERB: Verb = Verb {
    name: "wait",
    aliases: &[],
    usage: "(TYPE [NAME... | -l SELECTOR | --all] | TYPE/NAME... | -f FILE) --for=CONDITION",
    summary: "Wait for a specific condition on one or many resources",
    flags: &[
        output_formats::FLAGS,
        "f/filename= all A/all-namespaces l/selector= field-selector= for= timeout=duration \
         !local !R/recursive",
    ],
    run,
};

pub(super) const TIMED_OUT: &str = "timed out waiting for the condition";

enum WaitCondition {
    Created,
    Deleted,
    Status { condition_type: String, status: String },
    Field { path: String, value: Option<String> },
}

impl WaitCondition {
    fn parse(text: &str) -> Result<WaitCondition> {
        match text.split_once('=') {
            _ if text.eq_ignore_ascii_case("create") => Ok(WaitCondition::Created),
            _ if text.eq_ignore_ascii_case("delete") => Ok(WaitCondition::Deleted),
            Some(("condition", rest)) => {
                let (name, status) = rest.split_once('=').unwrap_or((rest, "true"));
                Ok(WaitCondition::Status {
                    condition_type: name.to_owned(),
                    status: status.to_owned(),
                })
            }
            Some(("jsonpath", "")) => fail("jsonpath expression cannot be empty"),
            // A `==` is part of a JSONPath filter, so it does not separate the path from the value.
            Some(("jsonpath", rest)) => match rest
                .replace("==", "\0")
                .split('=')
                .map(|part| part.replace('\0', "=="))
                .collect::<Vec<_>>()
                .as_slice()
            {
                [path] => Ok(WaitCondition::Field { path: normalize_jsonpath(path)?, value: None }),
                [_, value] if value.is_empty() => fail(
                    "jsonpath wait has to have a value after equal sign, like \
                     --for=jsonpath='{.status.readyReplicas}'=3",
                ),
                [path, value] => {
                    let value = Some(value.trim_matches(['\'', '"']).trim().to_owned());
                    Ok(WaitCondition::Field { path: normalize_jsonpath(path)?, value })
                }
                _ => fail(
                    "jsonpath wait format must be --for=jsonpath='{.status.readyReplicas}'=3 or \
                     --for=jsonpath='{.status.readyReplicas}'",
                ),
            },
            _ => fail(format!("unrecognized condition: {}", quote(text))),
        }
    }

    fn is_met(&self, object: &Value) -> Result<bool> {
        match self {
            WaitCondition::Created => Ok(true),
            WaitCondition::Deleted => Ok(false),
            WaitCondition::Status { condition_type, status } => {
                let has_type = |c: &&Value| c.str_at("type").eq_ignore_ascii_case(condition_type);
                let Some(condition) = object.array_at("status.conditions").iter().find(has_type)
                else {
                    return Ok(false);
                };
                let observed = condition["observedGeneration"]
                    .as_i64()
                    .or(object.value_at("status.observedGeneration").as_i64());
                let is_stale = observed
                    .is_some_and(|observed| observed < object.i64_at("metadata.generation"));
                Ok(!is_stale && condition.str_at("status").eq_ignore_ascii_case(status))
            }
            WaitCondition::Field { path, value } => {
                match (&jsonpath::find_values_at_path(path, object)?[..], value) {
                    ([], _) => Ok(false),
                    ([_], None) => Ok(true),
                    ([Value::Array(_) | Value::Object(_)], _) => {
                        fail("jsonpath leads to a nested object or list which is not supported")
                    }
                    ([actual], Some(value)) => Ok(go_format(actual).trim() == value),
                    _ => fail("given jsonpath expression matches more than one value"),
                }
            }
        }
    }
}

fn run(cx: &mut Context<'_>) -> Result {
    let args = cx.args;
    let printer = Printer::new(cx)?;
    let condition = WaitCondition::parse(args.get_str("for"))?;
    let timeout = args.duration_nanos("timeout").unwrap_or(30 * SECOND_NANOS);
    let deadline = (timeout >= 0).then_some(cx.now_nanos.saturating_add(timeout));
    let selection = cx.repeat_until_done((), |cx, ()| {
        let selection = cx.select_objects(SelectOptions::by_name(&args.operands))?;
        let is_missing = selection.errors.iter().all(|error| error.status_code() == 404)
            && (selection.items.is_empty() || !selection.errors.is_empty());
        if !(matches!(condition, WaitCondition::Created) && is_missing) {
            return Ok(Some(selection));
        }
        if deadline.is_some_and(|deadline| cx.now_nanos >= deadline) {
            return fail(TIMED_OUT);
        }
        cx.sleep(500).map(|()| None)
    })?;
    let is_deletion = matches!(condition, WaitCondition::Deleted);
    let mut errors = selection.errors.clone();
    errors.retain(|error| !(is_deletion && error.status_code() == 404));
    if selection.items.is_empty() && errors.is_empty() && !is_deletion {
        return fail_without_target("no matching resources found");
    }
    errors.extend(cx.for_each(&selection.items, |cx, item| {
        if timeout == 0 && !condition.is_met(&item.object)? {
            return fail(format!("condition not met for {}", item.short_name()));
        }
        if is_deletion {
            wait_for_deletion(cx, item, item.object.str_at("metadata.uid"), deadline)?;
            return printer.print(cx, &item.object, "condition met");
        }
        let is_met =
            cx.await_object(&item.collection_path(), &item.name, deadline, &mut |cx, current| {
                let Some(current) = current else { return Ok(false) };
                let met = condition.is_met(current)?;
                if met {
                    printer.print(cx, current, "condition met")?;
                }
                Ok(met)
            })?;
        if is_met { Ok(()) } else { fail(format!("{TIMED_OUT} on {}", item.short_name())) }
    })?);
    aggregate_errors(errors)
}

/// Waits until the object with this UID is deleted, even if its name is reused.
pub(super) fn wait_for_deletion(
    cx: &mut Context<'_>,
    item: &ResourceInfo,
    uid: &str,
    deadline_nanos: Option<i64>,
) -> Result {
    let is_deleted = |object: Option<&Value>| {
        object.is_none_or(|o| !uid.is_empty() && o.str_at("metadata.uid") != uid)
    };
    if is_deleted(cx.get(&item.path()).ignore_not_found()?.as_ref())
        || cx.await_object(
            &item.collection_path(),
            &item.name,
            deadline_nanos,
            &mut |_, object| Ok(is_deleted(object)),
        )?
    {
        return Ok(());
    }
    fail(format!("{TIMED_OUT} on {}", item.short_name()))
}
