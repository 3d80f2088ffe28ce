//! Implements the `kubectl create service` subcommands.

use serde_json::{Value, json};

use crate::context::Context;
use crate::error::{Result, fail};
use crate::go_formatting::quote;
use crate::json_field_access::JsonFieldAccess;
use crate::verbs::Verb;
use crate::verbs::create::{GENERATOR_FLAGS, create_and_print, name_operand};
use crate::verbs::mutation_helpers::parse_int_or_string;

pub(in crate::verbs) const CLUSTER_IP: Verb = Verb {
    name: "create service clusterip",
    aliases: &[],
    usage: "NAME --tcp=PORT[:TARGET_PORT]",
    summary: "Create a ClusterIP service",
    flags: &[GENERATOR_FLAGS, "tcp= clusterip="],
    run: |cx| create_service(cx, "ClusterIP"),
};

pub(in crate::verbs) const NODE_PORT: Verb = Verb {
    name: "create service nodeport",
    summary: "Create a NodePort service",
    flags: &[GENERATOR_FLAGS, "tcp= node-port=int"],
    run: |cx| create_service(cx, "NodePort"),
    ..CLUSTER_IP
};

pub(in crate::verbs) const LOAD_BALANCER: Verb = Verb {
    name: "create service loadbalancer",
    summary: "Create a LoadBalancer service",
    flags: &[GENERATOR_FLAGS, "tcp="],
    run: |cx| create_service(cx, "LoadBalancer"),
    ..CLUSTER_IP
};

pub(in crate::verbs) const EXTERNAL_NAME: Verb = Verb {
    name: "create service externalname",
    aliases: &[],
    usage: "NAME --external-name=HOST",
    summary: "Create an ExternalName service",
    flags: &[GENERATOR_FLAGS, "tcp= external-name="],
    run: |cx| {
        cx.args.require_flags(&["external-name"]).and_then(|()| create_service(cx, "ExternalName"))
    },
};

pub(in crate::verbs) fn new_service(name: &str) -> Value {
    json!({"apiVersion": "v1", "kind": "Service", "metadata": {"name": name}, "status": {"loadBalancer": {}}})
}

fn create_service(cx: &mut Context<'_>, service_type: &str) -> Result {
    let args = cx.args;
    let mut object = new_service(name_operand(args)?);
    if args.get("tcp").is_none()
        && args.get_str("clusterip") != "None"
        && service_type != "ExternalName"
    {
        return fail("at least one tcp port specifier must be provided");
    }
    let mut ports = Vec::new();
    for pair in args.get_list("tcp") {
        let (port, target) = pair.split_once(':').unwrap_or((pair, pair));
        let number: u16 = port
            .parse()
            .map_err(|_| format!("strconv.ParseUint: parsing {}: invalid syntax", quote(port)))?;
        let mut port = json!({"name": pair.replace(':', "-"), "port": number, "protocol": "TCP", "targetPort": parse_int_or_string(target)});
        port.set_unless_empty("nodePort", args.get_int("node-port"));
        ports.push(port);
    }
    let labels = json!({"app": object.name()});
    object.set_value_at("spec", json!({"type": service_type, "selector": labels}));
    object.set_value_at("metadata.labels", labels);
    object.set_unless_empty("spec.ports", ports);
    object.set_unless_empty("spec.clusterIP", args.get_str("clusterip"));
    object.set_unless_empty("spec.externalName", args.get_str("external-name"));
    create_and_print(cx, "services", &format!("{service_type} service:"), object)
}
