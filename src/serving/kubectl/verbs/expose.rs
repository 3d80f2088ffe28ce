//! `kubectl expose`.

use serde_json::{Value, json};

use crate::context::Context;
use crate::error::{Result, fail};
use crate::go_formatting::{non_empty_or, quote};
use crate::json_field_access::JsonFieldAccess;
use crate::label_selector_text;
use crate::object_selection::{ResourceInfo, SelectOptions};
use crate::output_formats::{self, Printer};
use crate::resource_discovery::qualified_name;
use crate::verbs::mutation_helpers::{apply_overrides, parse_int_or_string};
use crate::verbs::{FILE_FLAGS, Verb, WRITE_FLAGS, create, target_pod};

pub(super) const VERB: Verb = Verb {
    name: "expose",
    aliases: &[],
    usage: "(TYPE NAME | TYPE/NAME | -f FILE) [--port=PORT] [--target-port=PORT] [--type=TYPE]",
    summary: "Expose a deployment, replica set, service or pod as a new service",
    flags: &[
        FILE_FLAGS,
        WRITE_FLAGS,
        output_formats::FLAGS,
        "port= target-port= protocol= name= type= l/labels= selector= cluster-ip= external-ip= \
         load-balancer-ip= session-affinity= overrides= override-type= save-config record",
    ],
    run,
};

fn run(cx: &mut Context<'_>) -> Result {
    let args = cx.args;
    let printer = Printer::for_typed_objects(cx)?;
    let is_offline = args.get("filename").is_some();
    let selection = cx.select_objects(SelectOptions {
        is_offline,
        ignores_selector: true,
        ..SelectOptions::by_name(&args.operands)
    })?;
    cx.for_each_selected_object(&selection, |cx, item| {
        let mut service = build_service(cx, item)?;
        apply_overrides(args, &mut service)?;
        let service = create::create_object(cx, &printer, "services", "kubectl-expose", service)?;
        printer.print(cx, &service, "exposed")
    })
}

fn build_service(cx: &Context<'_>, item: &ResourceInfo) -> Result<Value> {
    let (args, object) = (cx.args, &item.object);
    let kind = item.resource.kind.as_str();
    let default_selector = match kind {
        "Pod" => object.value_at("metadata.labels"),
        "Service" | "ReplicationController" => object.value_at("spec.selector"),
        "Deployment" | "ReplicaSet" => object.value_at("spec.selector.matchLabels"),
        _ => {
            return fail(format!("cannot expose a {}", qualified_name(kind, &item.resource.group)));
        }
    };
    let problem = "couldn't retrieve selectors via --selector flag or introspection";
    let selector = match args.get_str("selector") {
        "" if object.has_value_at("spec.selector.matchExpressions") => {
            return fail(format!(
                "{problem}: couldn't convert expressions to map-based selector format"
            ));
        }
        "" if default_selector.string_entries_at("").is_empty() => {
            let reason = if kind == "Pod" {
                "pod has no labels and cannot be exposed"
            } else {
                "service has no pod selector set"
            };
            return fail(format!("{problem}: the {reason}"));
        }
        "" => default_selector.clone(),
        text => label_selector_text::parse_labels(text)?,
    };
    let name: String = non_empty_or(args.get_str("name"), &item.name).chars().take(63).collect();
    let mut service = create::new_service(&name);
    service.set_value_at("spec.selector", selector);
    let labels = args.get("labels").map(label_selector_text::parse_labels).transpose()?;
    service.set_unless_empty(
        "metadata.labels",
        labels.unwrap_or(object.value_at("metadata.labels").clone()),
    );
    service.set_unless_empty("spec.ports", service_ports(cx, object)?);
    service.set_unless_empty("spec.externalIPs", Vec::from_iter(args.get("external-ip")));
    service.set_unless_empty("spec.type", args.get_str("type"));
    service.set_unless_empty("spec.clusterIP", args.get_str("cluster-ip"));
    if args.get_str("type") == "LoadBalancer" {
        service.set_unless_empty("spec.loadBalancerIP", args.get_str("load-balancer-ip"));
    }
    match args.get_str("session-affinity") {
        affinity @ ("" | "None" | "ClientIP") => {
            service.set_unless_empty("spec.sessionAffinity", affinity)
        }
        other => return fail(format!("unknown session affinity: {other}")),
    }
    Ok(service)
}

fn service_ports(cx: &Context<'_>, object: &Value) -> Result<Vec<Value>> {
    let args = cx.args;
    let containers = target_pod::spec_path(object.str_at("kind"))
        .map_or(&[][..], |path| object.value_at(path).array_at("containers"));
    let declared = containers
        .iter()
        .flat_map(|container| container.array_at("ports"))
        .chain(object.array_at("spec.ports"));
    let declared: Vec<(i64, &str)> = declared
        .map(|p| {
            (
                p.i64_at("containerPort").max(p.i64_at("port")),
                non_empty_or(p.str_at("protocol"), "TCP"),
            )
        })
        .collect();
    let mut numbers = Vec::new();
    for text in args.get_list("port") {
        numbers.push(
            text.parse()
                .map_err(|_| format!("strconv.Atoi: parsing {}: invalid syntax", quote(text)))?,
        );
    }
    if numbers.is_empty() {
        numbers.extend(declared.iter().map(|(number, _)| *number));
        numbers.dedup();
    }
    if numbers.is_empty() && args.get_str("cluster-ip") != "None" {
        return fail("couldn't find port via --port flag or introspection");
    }
    let mut ports = Vec::new();
    for (index, number) in numbers.iter().enumerate() {
        let mut protocols: Vec<&str> =
            declared.iter().filter(|(n, _)| n == number).map(|(_, protocol)| *protocol).collect();
        if protocols.is_empty() || args.get("protocol").is_some() {
            protocols = vec![non_empty_or(args.get_str("protocol"), "TCP")];
        }
        for protocol in &protocols {
            let target = args.get("target-port").map_or((*number).into(), parse_int_or_string);
            let mut port = json!({"port": number, "protocol": protocol, "targetPort": target});
            if protocols.len() > 1 {
                port.set_value_at(
                    "name",
                    format!("port-{}-{}", index + 1, protocol.to_lowercase()),
                );
            } else if numbers.len() > 1 {
                port.set_value_at("name", format!("port-{}", index + 1));
            }
            ports.push(port);
        }
    }
    Ok(ports)
}
