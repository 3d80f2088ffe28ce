//! Implements `kubectl create ingress`.

use serde_json::{Value, json};

use crate::context::Context;
use crate::error::{Result, fail};
use crate::json_field_access::JsonFieldAccess;
use crate::verbs::Verb;
use crate::verbs::create::{GENERATOR_FLAGS, create_and_print, new_object};

pub(in crate::verbs) const INGRESS: Verb = Verb {
    name: "create ingress",
    aliases: &["ing"],
    usage: "NAME --rule=HOST/PATH=SERVICE:PORT[,tls[=SECRET]]",
    summary: "Create an ingress",
    flags: &[GENERATOR_FLAGS, "rule= class= default-backend= annotation="],
    run: create_ingress,
};

/// Parses `SERVICE:PORT`.
fn parse_backend(text: &str) -> Option<Value> {
    let (name, port) =
        text.split_once(':').filter(|(name, port)| !name.is_empty() && !port.is_empty())?;
    let port =
        port.parse::<i32>().map_or(json!({"name": port}), |number| json!({"number": number}));
    Some(json!({"service": {"name": name, "port": port}}))
}

fn create_ingress(cx: &mut Context<'_>) -> Result {
    let args = cx.args;
    let mut object = new_object(args, "networking.k8s.io/v1", "Ingress")?;
    if args.get("rule").or(args.get("default-backend")).is_none() {
        return fail(
            "not enough information provided: every ingress has to either specify a \
             default-backend (which catches all traffic) or a list of rules (which catch specific \
             paths)",
        );
    }
    let (mut rules, mut tls) = (Vec::<Value>::new(), Vec::<Value>::new());
    for rule in args.get_all("rule") {
        let invalid = || {
            format!(
                "rule {rule} is invalid and should be in format \
                 host/path=svcname:svcport[,tls[=secret]]"
            )
        };
        let (route, option) = rule.split_once(',').unwrap_or((rule, ""));
        let (url, target) = route.split_once('=').ok_or_else(invalid)?;
        let (host, path) = url.split_at(url.find('/').ok_or_else(invalid)?);
        let (path, path_type) =
            path.strip_suffix('*').map_or((path, "Exact"), |prefix| (prefix, "Prefix"));
        let path = json!({"path": path, "pathType": path_type, "backend": parse_backend(target).ok_or_else(invalid)?});
        append_to_group(&mut rules, ("host", host), "http.paths", path);
        if let Some(secret) = option.strip_prefix("tls") {
            append_to_group(
                &mut tls,
                ("secretName", secret.trim_start_matches('=')),
                "hosts",
                host.into(),
            );
        } else if !option.is_empty() {
            return fail(invalid());
        }
    }
    for pair in args.get_all("annotation") {
        let (key, value) = pair
            .split_once('=')
            .ok_or(format!("annotation {pair} is invalid and should be in format key=[value]"))?;
        object.insert("metadata.annotations", key, value);
    }
    if let Some(text) = args.get("default-backend") {
        object.set_value_at(
            "spec.defaultBackend",
            parse_backend(text)
                .ok_or("default-backend should be in format servicename:serviceport".to_owned())?,
        );
    }
    object.set_unless_empty("spec.ingressClassName", args.get_str("class"));
    object.set_unless_empty("spec.rules", rules);
    object.set_unless_empty("spec.tls", tls);
    object.set_value_at("status.loadBalancer", json!({}));
    create_and_print(cx, "ingresses", "ingress:", object)
}

/// Finds or creates the group in which the field `key.0` equals `key.1`, and appends `item` to that group's
/// list at `path`.
fn append_to_group(groups: &mut Vec<Value>, key: (&str, &str), path: &str, item: Value) {
    let index = groups.iter().position(|group| group.str_at(key.0) == key.1).unwrap_or_else(|| {
        groups.push(json!({}));
        groups.len() - 1
    });
    let group = &mut groups[index];
    group.set_unless_empty(key.0, key.1);
    if item != "" && !group.array_at(path).contains(&item) {
        group.set_value_at(path, [group.array_at(path), &[item]].concat());
    }
}
