//! Implements `kubectl create` for ServiceAccounts, tokens, roles and role bindings.

use std::collections::BTreeMap;

use serde_json::{Value, json};

use crate::context::Context;
use crate::error::{Result, VerbResultExt, fail};
use crate::go_formatting::SECOND_NANOS;
use crate::json_field_access::JsonFieldAccess;
use crate::output_formats::{self, PrintFormat, Printer};
use crate::verbs::Verb;
use crate::verbs::create::{GENERATOR_FLAGS, create_and_print, name_operand, new_object};
use crate::{label_selector_text, resource_discovery};

const GROUP: &str = "rbac.authorization.k8s.io";
const API_VERSION: &str = "rbac.authorization.k8s.io/v1";
const RULE_FLAGS: &str = "verb= resource= resource-name=";
const SUBJECT_FLAGS: &str = "clusterrole= user= group= serviceaccount=";
const STANDARD_VERBS: &str = "* get delete list create update patch watch proxy deletecollection \
                              use bind escalate impersonate";

pub(in crate::verbs) const SERVICE_ACCOUNT: Verb = Verb {
    name: "create serviceaccount",
    aliases: &["sa"],
    usage: "NAME",
    summary: "Create a service account",
    flags: &[GENERATOR_FLAGS],
    run: |cx| {
        create_and_print(
            cx,
            "serviceaccounts",
            "serviceaccount:",
            new_object(cx.args, "v1", "ServiceAccount")?,
        )
    },
};

pub(in crate::verbs) const TOKEN: Verb = Verb {
    name: "create token",
    aliases: &[],
    usage: "SERVICE_ACCOUNT",
    summary: "Request a service account token",
    flags: &[
        output_formats::FLAGS,
        "audience= duration=duration bound-object-kind= bound-object-name= bound-object-uid=",
    ],
    run: create_token,
};

pub(in crate::verbs) const ROLE: Verb = Verb {
    name: "create role",
    aliases: &[],
    usage: "NAME --verb=VERB --resource=RESOURCE",
    summary: "Create a role",
    flags: &[GENERATOR_FLAGS, RULE_FLAGS],
    run: |cx| create_role(cx, "Role", ""),
};

pub(in crate::verbs) const CLUSTER_ROLE: Verb = Verb {
    name: "create clusterrole",
    summary: "Create a cluster role",
    flags: &[GENERATOR_FLAGS, RULE_FLAGS, "non-resource-url= aggregation-rule="],
    run: |cx| create_role(cx, "ClusterRole", "clusterrole:"),
    ..ROLE
};

pub(in crate::verbs) const ROLE_BINDING: Verb = Verb {
    name: "create rolebinding",
    aliases: &[],
    usage: "NAME (--role=NAME | --clusterrole=NAME) [--user=NAME] [--group=NAME] \
            [--serviceaccount=NAMESPACE:NAME]",
    summary: "Create a role binding",
    flags: &[GENERATOR_FLAGS, SUBJECT_FLAGS, "role="],
    run: |cx| create_binding(cx, "RoleBinding"),
};

pub(in crate::verbs) const CLUSTER_ROLE_BINDING: Verb = Verb {
    name: "create clusterrolebinding",
    aliases: &[],
    usage: "NAME --clusterrole=NAME [--user=NAME] [--group=NAME] [--serviceaccount=NAMESPACE:NAME]",
    summary: "Create a cluster role binding",
    flags: &[GENERATOR_FLAGS, SUBJECT_FLAGS],
    run: |cx| {
        cx.args
            .require_flags(&["clusterrole"])
            .and_then(|()| create_binding(cx, "ClusterRoleBinding"))
    },
};

fn create_token(cx: &mut Context<'_>) -> Result {
    let args = cx.args;
    let path = resource_discovery::resource_path(
        "v1",
        "serviceaccounts",
        args.namespace(),
        name_operand(args)?,
    ) + "/token";
    let printer = Printer::for_typed_objects(cx)?;
    let nanos = args.duration_nanos("duration").unwrap_or(0);
    if nanos < 0 {
        return fail("--duration must be greater than or equal to 0");
    } else if nanos % SECOND_NANOS != 0 {
        return fail("--duration cannot be expressed in units less than seconds");
    }
    let mut request = json!({"apiVersion": "authentication.k8s.io/v1", "kind": "TokenRequest", "metadata": {}, "spec": {}});
    request.set_unless_empty("spec.audiences", args.get_all("audience"));
    request.set_unless_empty("spec.expirationSeconds", nanos / SECOND_NANOS);
    match (args.get_str("bound-object-kind"), args.get_str("bound-object-name")) {
        ("", "") if args.get("bound-object-uid").is_none() => {}
        ("", "") => {
            return fail("--bound-object-uid can only be set if --bound-object-kind is provided");
        }
        ("", _) => {
            return fail("--bound-object-name can only be set if --bound-object-kind is provided");
        }
        ("Node" | "Pod" | "Secret", "") => {
            return fail("--bound-object-name is required if --bound-object-kind is provided");
        }
        (kind @ ("Node" | "Pod" | "Secret"), name) => {
            request.set_value_at(
                "spec.boundObjectRef",
                json!({"apiVersion": "v1", "kind": kind, "name": name}),
            );
            request.set_unless_empty("spec.boundObjectRef.uid", args.get_str("bound-object-uid"));
        }
        _ => return fail("supported --bound-object-kind values are Node, Pod, Secret"),
    }
    let response = cx
        .send_write_request("POST", &path, "", &request)
        .map_err_message(|error| format!("failed to create token: {error}"))?;
    match printer.format == PrintFormat::Report {
        true => cx.print(response.str_at("status.token")),
        false => printer.print(cx, &response, "created"),
    }
}

fn deduplicate<T: PartialEq>(items: impl IntoIterator<Item = T>) -> Vec<T> {
    items.into_iter().fold(Vec::new(), |mut unique, item| {
        if !unique.contains(&item) {
            unique.push(item);
        }
        unique
    })
}

fn create_role(cx: &mut Context<'_>, kind: &str, subject: &str) -> Result {
    let args = cx.args;
    let mut object = new_object(args, API_VERSION, kind)?;
    let plural = kind.to_lowercase() + "s";
    let (urls, mut verbs) = (args.get_list("non-resource-url"), deduplicate(args.get_list("verb")));
    if let Some(selector) = args.get("aggregation-rule") {
        if !verbs.is_empty() || !urls.is_empty() || args.get("resource").is_some() {
            return fail(
                "aggregation rule must be specified without nonResourceURLs, verbs, resources or \
                 resourceNames",
            );
        }
        object.set_value_at(
            "aggregationRule.clusterRoleSelectors",
            json!([{"matchLabels": label_selector_text::parse_labels(selector)?}]),
        );
        object.set_value_at("rules", Value::Null);
        return create_and_print(cx, &plural, subject, object);
    }
    if verbs.is_empty() {
        return fail("at least one verb must be specified");
    } else if verbs.contains(&"*") {
        verbs = vec!["*"];
    }
    if args.get("resource").is_none() && urls.is_empty() {
        return fail(if kind == "Role" {
            "at least one resource must be specified"
        } else {
            "one of resource or nonResourceURL must be specified"
        });
    }
    for verb in verbs.iter().filter(|verb| {
        args.get("resource").is_some()
            && !STANDARD_VERBS.split(' ').any(|standard| standard == **verb)
    }) {
        cx.warn(&format!("'{verb}' is not a standard resource verb"));
    }
    let mut groups = BTreeMap::<String, Vec<String>>::new();
    for text in args.get_list("resource") {
        let (type_name, subresource) = text.split_at(text.find('/').unwrap_or(text.len()));
        let (plural, group) = type_name.split_once('.').unwrap_or((type_name, ""));
        let (plural, group) = match cx.get_or_fetch_discovery()?.find_resource(type_name) {
            _ if plural == "*" => (plural.to_owned(), group.to_owned()),
            Ok(resource) => (resource.plural.clone(), resource.group.clone()),
            Err(_) if verbs == ["impersonate"] => (plural.to_owned(), group.to_owned()),
            Err(error) => {
                return Err(error.reword(|error| crate::error::Error::Exit(error.to_string(), 1)));
            }
        };
        groups.entry(group).or_default().push(plural + subresource);
    }
    let rule = |(group, resources): (String, Vec<String>)| {
        let mut rule =
            json!({"apiGroups": [group], "resources": deduplicate(resources), "verbs": verbs});
        rule.set_unless_empty("resourceNames", deduplicate(args.get_all("resource-name")));
        rule
    };
    let mut rules: Vec<Value> = groups.into_iter().map(rule).collect();
    rules.extend((!urls.is_empty()).then(|| json!({"nonResourceURLs": urls, "verbs": verbs})));
    object.set_value_at("rules", rules);
    create_and_print(cx, &plural, subject, object)
}

fn create_binding(cx: &mut Context<'_>, kind: &str) -> Result {
    let args = cx.args;
    let mut object = new_object(args, API_VERSION, kind)?;
    let (role_kind, role) = match (args.get("role"), args.get("clusterrole")) {
        (Some(role), None) => ("Role", role),
        (None, Some(role)) => ("ClusterRole", role),
        _ => return fail("exactly one of clusterrole or role must be specified"),
    };
    object.set_value_at("roleRef", json!({"apiGroup": GROUP, "kind": role_kind, "name": role}));
    let mut subjects = Vec::new();
    for (flag, kind) in [("user", "User"), ("group", "Group")] {
        subjects.extend(
            args.get_all(flag)
                .iter()
                .map(|name| json!({"apiGroup": GROUP, "kind": kind, "name": name})),
        );
    }
    for account in args.get_all("serviceaccount") {
        let pair = account.split_once(':').filter(|(namespace, name)| {
            !namespace.is_empty() && !name.is_empty() && !name.contains(':')
        });
        let (namespace, name) =
            pair.ok_or("serviceaccount must be <namespace>:<name>".to_owned())?;
        subjects.push(json!({"kind": "ServiceAccount", "name": name, "namespace": namespace}));
    }
    object.set_unless_empty("subjects", subjects);
    let singular = kind.to_lowercase();
    create_and_print(cx, &format!("{singular}s"), &format!("{singular}:"), object)
}
