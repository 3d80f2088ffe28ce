//! `kubectl run`.

use prova_apimachinery::message::Request;
use serde_json::{Value, json};

use crate::argument_parser::{DryRun, KubectlArgs};
use crate::context::Context;
use crate::error::{Error, Result, VerbResultExt, fail};
use crate::go_formatting::quote;
use crate::json_field_access::JsonFieldAccess;
use crate::label_selector_text;
use crate::output_formats::{self, PrintFormat, Printer};
use crate::resource_discovery::resource_path;
use crate::verbs::mutation_helpers::apply_overrides;
use crate::verbs::{Verb, WRITE_FLAGS, attach, create};

pub(super) const VERB: Verb = Verb {
    name: "run",
    aliases: &[],
    usage: "NAME --image=IMAGE [--command] [-- ARGUMENT...]",
    summary: "Run a particular image on the cluster",
    flags: &[
        WRITE_FLAGS,
        output_formats::FLAGS,
        "image= image-pull-policy= env= port= l/labels= annotations= restart= command expose \
         privileged overrides= override-type= save-config attach i/stdin t/tty rm q/quiet \
         leave-stdin-open pod-running-timeout=duration !cascade=?background !f/filename= \
         !k/kustomize= !R/recursive !force !grace-period= !timeout= !wait record",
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
    let attaches = attach::is_requested(args)?;
    if args.is_flag_enabled("rm") && !attaches {
        return args.usage_error("--rm should only be used for attached containers");
    } else if attaches && printer.dry_run != DryRun::None {
        let flags = "(--attach, --stdin, or --tty)";
        return args.usage_error(format!(
            "--dry-run=[server|client] can't be used with attached containers options {flags}"
        ));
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
    if attaches {
        let result = run_attached(cx, &pod).catch_failure()?;
        return remove_created(cx, name).and(result);
    }
    printer.print_next(cx, &pod, "created", !args.is_flag_enabled("expose"))
}

/// Attaches to the new pod. With `restartPolicy: Never`, waits for the pod to finish and exits with the
/// container's exit code.
fn run_attached(cx: &mut Context<'_>, pod: &Value) -> Result {
    let container = pod["spec"]["containers"][0].str_at("name");
    attach::attach_when_started(cx, pod, container)?;
    if pod["spec"]["restartPolicy"] != "Never" || cx.args.is_flag_enabled("leave-stdin-open") {
        return Ok(());
    }
    let pod = attach::await_pod(cx, pod, &|_| false)?;
    let name = format!("{}/{}", pod.namespace(), pod.name());
    let end = attach::find_named(&pod["status"], container).value_at("state.terminated");
    match i32::try_from(end.i64_at("exitCode")).unwrap_or(1) {
        0 if pod["status"]["phase"] == "Succeeded" => Ok(()),
        0 => fail(format!("pod {name} failed with unknown exit code")),
        code => {
            let (reason, message) = (end.str_at("reason"), end.str_at("message"));
            Err(Error::Exit(format!("pod {name} terminated ({reason})\n{message}"), code))
        }
    }
}

/// Implements `--rm`.
fn remove_created(cx: &mut Context<'_>, name: &str) -> Result {
    let (args, namespace) = (cx.args, cx.args.namespace());
    let kinds = if args.is_flag_enabled("expose") { &["pod", "service"][..] } else { &["pod"] };
    for kind in kinds.iter().filter(|_| args.is_flag_enabled("rm")) {
        let path = |name| resource_path("v1", &format!("{kind}s"), namespace, name);
        let deleted = cx.send(Request::new("DELETE", path(name))).ignore_not_found()?;
        if deleted.is_some() && !args.is_flag_enabled("quiet") {
            cx.println(format!("{kind} {} deleted from {namespace} namespace", quote(name)))?;
        }
        cx.await_object(&path(""), name, None, &mut |_, object| Ok(object.is_none()))?;
    }
    Ok(())
}

/// Applies the flags that `run` and `debug` share.
pub(super) fn set_common_fields(args: &KubectlArgs, container: &mut Value, env: &[&str]) -> Result {
    match args.get_str("image-pull-policy") {
        policy @ ("" | "Always" | "IfNotPresent" | "Never") => {
            container.set_unless_empty("imagePullPolicy", policy)
        }
        other => return args.usage_error(format!("invalid image pull policy: {other}")),
    }
    let mut variables = Vec::new();
    for pair in env {
        let (name, value) = pair
            .split_once('=')
            .filter(|(name, _)| !name.is_empty())
            .ok_or(format!("invalid env: {pair}"))?;
        let mut variable = json!({"name": name});
        variable.set_unless_empty("value", value);
        variables.push(variable);
    }
    container.set_unless_empty("env", variables);
    for flag in ["stdin", "tty"] {
        container.set_unless_empty(flag, args.is_flag_enabled(flag));
    }
    Ok(())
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
    container.set_unless_empty(
        if args.is_flag_enabled("command") { "command" } else { "args" },
        &args.operands[1..],
    );
    container.set_unless_empty("securityContext.privileged", args.is_flag_enabled("privileged"));
    set_common_fields(args, &mut container, &args.get_all("env"))?;
    container.set_unless_empty(
        "stdinOnce",
        args.is_flag_enabled("stdin") && !args.is_flag_enabled("leave-stdin-open"),
    );
    if let Some(text) = args.get("port") {
        let port: i32 = text
            .parse()
            .map_err(|_| format!("strconv.Atoi: parsing {}: invalid syntax", quote(text)))?;
        container.set_value_at("ports", json!([{"containerPort": port}]));
    }
    Ok(container)
}
