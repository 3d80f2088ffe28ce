//! `kubectl auth can-i` and `kubectl auth whoami`.

use serde_json::{Value, json};

use crate::context::Context;
use crate::error::{Error, Result, fail};
use crate::json_field_access::{JsonFieldAccess, go_format};
use crate::output_formats::{self, PrintFormat, Printer};
use crate::tab_writer;
use crate::verbs::Verb;
use crate::verbs::describe::format_policy_rule_rows;

pub(super) const CAN_I: Verb = Verb {
    name: "auth can-i",
    aliases: &[],
    usage: "VERB (TYPE | TYPE/NAME | URL) | --list",
    summary: "Check whether an action is allowed",
    flags: &["A/all-namespaces list no-headers q/quiet subresource="],
    run: run_can_i,
};

pub(super) const WHOAMI: Verb = Verb {
    name: "auth whoami",
    aliases: &[],
    usage: "",
    summary: "Print the attributes of the current user",
    flags: &[output_formats::FLAGS],
    run: run_whoami,
};

const RESOURCE_VERBS: &str = "get list watch create update patch delete deletecollection use bind \
                              impersonate * approve sign escalate attest";
const URL_VERBS: &str = "get put post head options delete patch *";

fn create_review(cx: &mut Context<'_>, group: &str, kind: &str, spec: Value) -> Result<Value> {
    let mut review =
        json!({"apiVersion": format!("{group}.k8s.io/v1"), "kind": kind, "metadata": {}});
    review.set_unless_empty("spec", spec);
    cx.send_write_request(
        "POST",
        &format!("/apis/{group}.k8s.io/v1/{}s", kind.to_lowercase()),
        "",
        &review,
    )
}

fn run_can_i(cx: &mut Context<'_>) -> Result {
    let args = cx.args;
    if args.is_flag_enabled("list") {
        return list_permissions(cx);
    }
    let [verb, target] = &args.operands[..] else {
        return fail(
            "you must specify two arguments: verb resource or verb resource/resourceName.\nSee \
             'kubectl auth can-i -h' for help and examples.",
        );
    };
    let (spec, known_verbs) = match target.starts_with('/') {
        true if args.get("subresource").is_some() => {
            return fail("--subresource can not be used with NonResourceURL");
        }
        true => (json!({"nonResourceAttributes": {"verb": verb, "path": target}}), URL_VERBS),
        false => (
            json!({"resourceAttributes": build_resource_attributes(cx, verb, target)?}),
            RESOURCE_VERBS,
        ),
    };
    if !known_verbs.split(' ').any(|name| name == verb) {
        cx.warn(&format!("verb '{verb}' is not a known verb\n"));
    }
    if args.is_flag_enabled("no-headers") {
        return fail("--no-headers cannot be set without --list specified");
    }
    let status = create_review(cx, "authorization", "SelfSubjectAccessReview", spec)?
        .value_at_mut("status")
        .take();
    let parts = match status.is_true("allowed") {
        true => vec!["yes"],
        false => ["no", status.str_at("reason"), status.str_at("evaluationError")]
            .into_iter()
            .filter(|w| !w.is_empty())
            .collect(),
    };
    if !args.is_flag_enabled("quiet") {
        cx.println(parts.join(" - "))?;
    }
    if status.is_true("allowed") { Ok(()) } else { Err(Error::Exit(String::new(), 1)) }
}

fn build_resource_attributes(cx: &mut Context<'_>, verb: &str, target: &str) -> Result<Value> {
    let (kind, name) = target.split_once('/').unwrap_or((target, ""));
    let mut attributes = json!({"verb": verb, "resource": kind});
    attributes.set_unless_empty("namespace", cx.args.list_namespace());
    attributes.set_unless_empty("subresource", cx.args.get_str("subresource"));
    attributes.set_unless_empty("name", name);
    let in_group = |group: &str| {
        if group.is_empty() { "\n".to_owned() } else { format!(" in group '{group}'\n") }
    };
    match cx.get_or_fetch_discovery()?.find_resource(kind) {
        Ok(resource) => {
            attributes.set_value_at("resource", resource.plural.as_str());
            attributes.set_unless_empty("group", resource.group.as_str());
            if !resource.is_namespaced && !cx.args.list_namespace().is_empty() {
                cx.warn(&format!(
                    "resource '{}' is not namespace scoped{}",
                    resource.plural,
                    in_group(&resource.group)
                ));
            }
        }
        Err(_) if ["*", "users", "groups"].contains(&kind) => {}
        Err(_) => {
            let (plural, group) = kind.split_once('.').unwrap_or((kind, ""));
            cx.warn(&format!(
                "the server doesn't have a resource type '{plural}'{}",
                in_group(group)
            ));
        }
    }
    Ok(attributes)
}

fn list_permissions(cx: &mut Context<'_>) -> Result {
    let args = cx.args;
    if !args.operands.is_empty() {
        return fail("list option must be specified with no arguments");
    } else if args.is_flag_enabled("quiet")
        || args.is_flag_enabled("all-namespaces")
        || args.get("subresource").is_some()
    {
        return fail(
            "list option can't be specified with neither quiet, all-namespaces nor subresource \
             options",
        );
    }
    let review = create_review(
        cx,
        "authorization",
        "SelfSubjectRulesReview",
        json!({"namespace": args.namespace()}),
    )?;
    if review.is_true("status.incomplete") {
        cx.warn(&format!(
            "the list may be incomplete: {}",
            review.str_at("status.evaluationError")
        ));
    }
    let rules =
        [review.array_at("status.resourceRules"), review.array_at("status.nonResourceRules")]
            .concat();
    let header = if args.is_flag_enabled("no-headers") {
        ""
    } else {
        "Resources\tNon-Resource URLs\tResource Names\tVerbs\n"
    };
    cx.print(tab_writer::align_table(
        &format_policy_rule_rows(&rules)
            .iter()
            .fold(header.to_owned(), |text, row| text + row + "\n"),
    ))
}

fn run_whoami(cx: &mut Context<'_>) -> Result {
    let printer = Printer::for_typed_objects(cx)?;
    let review = create_review(cx, "authentication", "SelfSubjectReview", Value::Null)?;
    if printer.format != PrintFormat::Report {
        return printer.print(cx, &review, "");
    }
    let (user, mut text) = (review.value_at("status.userInfo"), "ATTRIBUTE\tVALUE\n".to_owned());
    for (title, key) in [("Username", "username"), ("UID", "uid"), ("Groups", "groups")] {
        if user.has_value_at(key) {
            text += &format!("{title}\t{}\n", user.display_at(key));
        }
    }
    for (key, values) in user["extra"].as_object().into_iter().flatten() {
        text += &format!("Extra: {key}\t{}\n", go_format(values));
    }
    cx.print(tab_writer::align_table(&text))
}
