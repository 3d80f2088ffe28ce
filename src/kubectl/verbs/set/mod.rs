//! `kubectl set`: changes to the pod template of a workload.

mod env;

use prova_protocol::kubectl_rules::pod_template::{for_containers, set_image};
use serde_json::Value;

use crate::context::Context;
use crate::error::{Catch, Error, Result, all_of, fail};
use crate::json_field_access::Json;
use crate::object_selection::{Item, Select};
use crate::output_formats::{self, Printer};
use crate::verbs::mutation_helpers::{self, objects_and_changes, refuse_all_with_selector};
use crate::verbs::{FILES, Verb, WRITE, create, target_pod};

pub(super) use env::ENV;

const FLAGS: &str = "all l/selector= !local !record";

pub(super) const IMAGE: Verb = Verb {
    name: "set image",
    aliases: &[],
    usage: "(TYPE NAME | TYPE/NAME | -f FILE) CONTAINER=IMAGE...",
    summary: "Update the image of a pod template",
    flags: &[FILES, WRITE, output_formats::FLAGS, FLAGS],
    run: image,
};

pub(super) const RESOURCES: Verb = Verb {
    name: "set resources",
    aliases: &[],
    usage: "(TYPE NAME | TYPE/NAME | -f FILE) [--requests=LIST] [--limits=LIST]",
    summary: "Update the resource requests and limits of a pod template",
    flags: &[FILES, WRITE, output_formats::FLAGS, FLAGS, "c/containers= requests= limits="],
    run: resources,
};

pub(super) const SERVICE_ACCOUNT: Verb = Verb {
    name: "set serviceaccount",
    aliases: &["sa"],
    usage: "(TYPE NAME | TYPE/NAME | -f FILE) SERVICE_ACCOUNT",
    summary: "Update the service account of a pod template",
    flags: &[FILES, WRITE, output_formats::FLAGS, "all !local !record"],
    run: service_account,
};

/// Changes a pod spec, and returns what it could not do.
type Change<'a> = dyn FnMut(&mut Context<'_>, &Item, &mut Value) -> Result<Vec<Error>> + 'a;

/// Changes the pod spec of every selected object. `words` are the report, and the subject of a failure.
fn update(
    cx: &mut Context<'_>,
    operands: &[String],
    words: [&str; 2],
    change: &mut Change<'_>,
) -> Result {
    let printer = Printer::typed(cx)?;
    let selection = cx.select_all(Select::named(operands))?;
    cx.visit(&selection, |cx, item| {
        let Some(path) = target_pod::spec_path(&item.resource.kind) else {
            let (name, go_type) = (item.short_name(), target_pod::go_type(&item.object));
            return fail(format!(
                "error: {name} the object is not a pod or does not have a pod template: {go_type}"
            ));
        };
        let mut changed = item.object.clone();
        let problems = change(cx, item, changed.slot(path))?;
        if changed != item.object && !cx.args.is_on("list") {
            let result = mutation_helpers::send(cx, &printer, item, "kubectl-set", changed);
            let result = result.or_say(|error| format!("failed to patch {} {error}", words[1]))?;
            printer.print(cx, &result, words[0])?;
        }
        all_of(problems)
    })
}

fn image(cx: &mut Context<'_>) -> Result {
    let (objects, changes) = objects_and_changes(cx.args, "image")?;
    let pairs = changes
        .iter()
        .map(|word| word.split_once('=').ok_or(format!("invalid image format: {word}").into()));
    let pairs = pairs.collect::<Result<Vec<_>>>()?;
    if pairs.is_empty() {
        cx.select_all(Select::named(objects))?;
        return fail("at least one image update is required");
    } else if pairs.len() > 1 && pairs.iter().any(|(name, _)| *name == "*") {
        return fail(
            "all containers are already specified by *, but saw more than one \
             container_name=container_image pairs",
        );
    }
    update(cx, objects, ["image updated", "image update to pod template:"], &mut |_, _, spec| {
        let refused = pairs.iter().filter_map(|(name, image)| set_image(spec, name, image).err());
        Ok(refused.map(Error::from).collect())
    })
}

fn resources(cx: &mut Context<'_>) -> Result {
    let args = cx.args;
    refuse_all_with_selector(args)?;
    if args.get("limits").or(args.get("requests")).is_none() {
        return fail(
            "you must specify an update to requests or limits (in the form of --requests/--limits)",
        );
    }
    let limits = ("resources.limits", create::resource_list(args.text("limits"))?);
    let lists = [limits, ("resources.requests", create::resource_list(args.text("requests"))?)];
    let pattern = args.get("containers").unwrap_or("*");
    let words = ["resource requirements updated", "resources update to pod template"];
    update(cx, &args.operands, words, &mut |_, _, spec| {
        let is_found = for_containers::<Error>(spec, pattern, |container| {
            for (path, list) in &lists {
                list.pairs("")
                    .into_iter()
                    .for_each(|(name, amount)| container.insert(path, name, amount));
            }
            Ok(())
        })?;
        Ok(Vec::from_iter(
            (!is_found).then(|| format!("error: unable to find container named {pattern}").into()),
        ))
    })
}

fn service_account(cx: &mut Context<'_>) -> Result {
    let Some((account, objects)) = cx.args.operands.split_last() else {
        return fail("serviceaccount is required");
    };
    update(cx, objects, ["serviceaccount updated", "ServiceAccountName"], &mut |_, _, spec| {
        spec.set("serviceAccountName", account.as_str());
        Ok(Vec::new())
    })
}
