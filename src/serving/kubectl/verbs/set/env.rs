//! `kubectl set env`.

use serde_json::{Value, json};

use crate::context::Context;
use crate::error::{Result, fail};
use crate::go_formatting::quote;
use crate::json_field_access::JsonFieldAccess;
use crate::object_selection::SelectOptions;
use crate::output_formats;
use crate::verbs::mutation_helpers::split_objects_and_changes;
use crate::verbs::set::{FLAGS, update_matching_containers, update_pod_specs};
use crate::verbs::{FILE_FLAGS, Verb, WRITE_FLAGS};

pub(in crate::verbs) const ENV: Verb = Verb {
    name: "set env",
    aliases: &[],
    usage: "(TYPE NAME | TYPE/NAME | -f FILE) (KEY=VALUE | KEY-)...",
    summary: "Update the environment variables of a pod template",
    flags: &[
        FILE_FLAGS,
        WRITE_FLAGS,
        output_formats::FLAGS,
        FLAGS,
        "c/containers= e/env= from= keys= prefix= list overwrite !resolve",
    ],
    run,
};

fn run(cx: &mut Context<'_>) -> Result {
    let args = cx.args;
    let (objects, changes) = split_objects_and_changes(args, "environment")?;
    if args.get("keys").is_some() && args.get("from").is_none() {
        return fail("when specifying --keys, a configmap or secret must be provided with --from");
    }
    let (mut added, mut removed) = (Vec::new(), Vec::new());
    for word in args.get_all("env").into_iter().chain(changes.iter().map(String::as_str)) {
        match (word.split_once('='), word.strip_suffix('-')) {
            (Some((name, "")), _) => added.push(json!({"name": name})),
            (Some((name, value)), _) => added.push(json!({"name": name, "value": value})),
            (None, Some(name)) => removed.push(name),
            (None, None) => return fail(format!("unknown environment variable: {word}")),
        }
    }
    added.extend(env_from_source(cx)?);
    for variable in &mut added {
        variable
            .set_value_at("name", format!("{}{}", args.get_str("prefix"), variable.str_at("name")));
    }
    let pattern = args.get("containers").unwrap_or("*");
    update_pod_specs(
        cx,
        objects,
        ["env updated", "env update to pod template:"],
        &mut |cx, item, spec| {
            let (kind, name) = (&item.resource.kind, &item.name);
            let is_found =
                update_matching_containers::<crate::error::Error>(spec, pattern, |container| {
                    let mut variables = container.array_at("env").to_vec();
                    variables.retain(|variable| !removed.contains(&variable.str_at("name")));
                    for new in &added {
                        match variables.iter_mut().find(|old| old["name"] == new["name"]) {
                            Some(old)
                                if args.is_flag_disabled("overwrite")
                                    && old["value"] != new["value"] =>
                            {
                                let (object, key, value) =
                                    (item.short_name(), old.str_at("name"), old.str_at("value"));
                                return fail(format!(
                                    "error: {object} '{key}' already has a value ({value}), and \
                             --overwrite is false"
                                ));
                            }
                            Some(old) => old.clone_from(new),
                            None => variables.push(new.clone()),
                        }
                    }
                    if args.is_flag_enabled("list") {
                        cx.println(format!(
                            "# {kind} {name}, container {}",
                            container.str_at("name")
                        ))?;
                        variables
                            .iter()
                            .try_for_each(|variable| cx.println(format_env_var(variable)))?;
                    }
                    container.remove("", "env");
                    container.set_unless_empty("env", variables);
                    Ok(())
                })?;
            if !is_found {
                cx.warn(&format!(
                    "{kind}/{name} does not have any containers matching {}",
                    quote(pattern)
                ));
            }
            Ok(Vec::new())
        },
    )
}

/// Builds an environment variable for each key of the ConfigMap or Secret specified with `--from`.
fn env_from_source(cx: &mut Context<'_>) -> Result<Vec<Value>> {
    let (args, mut variables) = (cx.args, Vec::new());
    let Some(from) = args.get("from") else { return Ok(variables) };
    for item in &cx
        .select_all(SelectOptions {
            ignores_selector: true,
            ..SelectOptions::by_name(&[from.to_owned()])
        })?
        .items
    {
        let field = match item.resource.kind.as_str() {
            "Secret" => "secretKeyRef",
            "ConfigMap" => "configMapKeyRef",
            _ => return fail("unsupported resource specified in --from"),
        };
        let keys = args.get_list("keys");
        for (key, _) in item
            .object
            .string_entries_at("data")
            .into_iter()
            .filter(|(key, _)| keys.is_empty() || keys.contains(key))
        {
            let name = key.replace(|c: char| !c.is_ascii_alphanumeric(), "_").to_uppercase();
            if name != key {
                cx.warn(&format!("key {key} transferred to {name}"));
            }
            variables
                .push(json!({"name": name, "valueFrom": {field: {"name": item.name, "key": key}}}));
        }
    }
    Ok(variables)
}

fn format_env_var(variable: &Value) -> String {
    let (name, from) = (variable.str_at("name"), &variable["valueFrom"]);
    let key = |kind, field: &str| {
        format!("{kind} {}, key {}", from[field].str_at("name"), from[field].str_at("key"))
    };
    let source = match from.as_object().and_then(|fields| fields.keys().next()).map(String::as_str)
    {
        None => return format!("{name}={}", variable.str_at("value")),
        Some(field @ "configMapKeyRef") => key("configmap", field),
        Some(field @ "secretKeyRef") => key("secret", field),
        Some("fieldRef") => format!("field path {}", from.str_at("fieldRef.fieldPath")),
        Some(_) => format!("resource field {}", from.str_at("resourceFieldRef.resource")),
    };
    format!("# {name} from {source}")
}
