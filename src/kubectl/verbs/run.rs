//! `kubectl run`.

use serde_json::{Value, json};

use crate::argument_parser::KubectlArgs;
use crate::context::Context;
use crate::error::{Result, fail};
use crate::go_formatting::quote;
use crate::json_field_access::JsonFieldAccess;
use crate::label_selector_text;
use crate::output_formats::{self, PrintFormat, Printer};
use crate::verbs::mutation_helpers::apply_overrides;
use crate::verbs::{Verb, WRITE_FLAGS, create};

pub(super) const VERB: Verb = Verb {
    name: "run",
    aliases: &[],
    usage: "NAME --image=IMAGE [--command] [-- ARGUMENT...]",
    summary: "Run a particular image on the cluster",
    flags: &[
        WRITE_FLAGS,
        output_formats::FLAGS,
        "image= image-pull-policy= env= port= l/labels= annotations= restart= command expose \
         privileged overrides= override-type= save-config !attach !i/stdin !t/tty !rm !q/quiet \
         !leave-stdin-open !pod-running-timeout= !cascade=?background !f/filename= !k/kustomize= \
         !R/recursive !force !grace-period= !timeout= !wait !record",
    ],
    run,
};

const MANAGER: &str = "kubectl-run";

fn run(cx: &mut Context<'_>) -> Result {
    let args = cx.args;
    args.require_flags(&["image"])?;
    let printer = Printer::for_typed_objects(cx)?;
    let Some(name) = args.split_at_dash().0.first() else {
        return args.usage_error("NAME is required for run");
    };
    if args.is_flag_enabled("expose") && args.get("port").is_none() {
        return args.usage_error("--port must be set when exposing a service");
    }
    let restart = args.get("restart").unwrap_or("Always");
    if !["Always", "OnFailure", "Never"].contains(&restart) {
        return args.usage_error(format!("invalid restart policy: {restart}"));
    }
    let labels =
        args.get("labels").map_or(Ok(json!({"run": name})), label_selector_text::parse_labels)?;
    let container = build_container(args, name)?;
    let port = container["ports"][0]["containerPort"].clone();
    let mut pod = json!({
        "apiVersion": "v1", "kind": "Pod", "metadata": {"name": name, "labels": labels},
        "spec": {"containers": [container], "dnsPolicy": "ClusterFirst", "restartPolicy": restart},
        "status": {},
    });
    for pair in args.get_all("annotations") {
        let (key, value) =
            pair.split_once('=').ok_or(format!("invalid annotations format: {pair}"))?;
        pod.insert("metadata.annotations", key, value);
    }
    apply_overrides(args, &mut pod)?;
    let pod = create::create_object(cx, &printer, "pods", MANAGER, pod)?;
    if args.is_flag_enabled("expose") {
        let mut service = create::new_service(name);
        service.set_value_at("spec", json!({"selector": labels, "ports": [{"port": port, "protocol": "TCP", "targetPort": port}]}));
        if args.get("labels").is_some() {
            service.set_value_at("metadata.labels", labels);
        }
        let service = create::create_object(cx, &printer, "services", MANAGER, service)?;
        printer.print(cx, &service, "created")?;
        cx.print(if printer.format == PrintFormat::Yaml { "---\n" } else { "" })?;
    }
    printer.print_next(cx, &pod, "created", !args.is_flag_enabled("expose"))
}

fn build_container(args: &KubectlArgs, name: &str) -> Result<Value> {
    let image = args.get_str("image");
    let repository =
        image.rsplit('/').next().and_then(|last| last.split([':', '@']).next()).unwrap_or_default();
    if image.is_empty() {
        return fail("--image is required");
    } else if image.contains(' ')
        || repository.is_empty()
        || repository.contains(char::is_uppercase)
    {
        return fail(format!("Invalid image name {}: invalid reference format", quote(image)));
    }
    let mut container = json!({"name": name, "image": image, "resources": {}});
    match args.get_str("image-pull-policy") {
        policy @ ("" | "Always" | "IfNotPresent" | "Never") => {
            container.set_unless_empty("imagePullPolicy", policy)
        }
        other => return args.usage_error(format!("invalid image pull policy: {other}")),
    }
    container.set_unless_empty(
        if args.is_flag_enabled("command") { "command" } else { "args" },
        &args.operands[1..],
    );
    container.set_unless_empty("securityContext.privileged", args.is_flag_enabled("privileged"));
    let mut variables = Vec::new();
    for pair in args.get_all("env") {
        let (name, value) = pair
            .split_once('=')
            .filter(|(name, _)| !name.is_empty())
            .ok_or(format!("invalid env: {pair}"))?;
        let mut variable = json!({"name": name});
        variable.set_unless_empty("value", value);
        variables.push(variable);
    }
    container.set_unless_empty("env", variables);
    if let Some(text) = args.get("port") {
        let port: i32 = text
            .parse()
            .map_err(|_| format!("strconv.Atoi: parsing {}: invalid syntax", quote(text)))?;
        container.set_value_at("ports", json!([{"containerPort": port}]));
    }
    Ok(container)
}
