//! `kubectl debug`: adds an ephemeral container to a pod, or creates a changed copy of the pod.
//!
//! Source: kubernetes/kubectl:pkg/cmd/debug/{debug,profiles}.go.

use prova_api::command_failure::ErrorDetail;
use prova_apimachinery::message::{JSON, Request};
use serde_json::{Value, json};

use crate::api_client::STRATEGIC_PATCH;
use crate::argument_parser::KubectlArgs;
use crate::context::Context;
use crate::error::{Error, Result, fail};
use crate::go_formatting::quote;
use crate::json_field_access::JsonFieldAccess;
use crate::resource_discovery::resource_path;
use crate::verbs::target_pod::{self, pod_path};
use crate::verbs::{Verb, attach, run};

pub(super) const VERB: Verb = Verb {
    name: "debug",
    aliases: &[],
    usage: "POD [--image=IMAGE] [--copy-to=NAME] [-- COMMAND [ARGUMENT...]]",
    summary: "Add a debugging container to a pod or to a copy of it",
    flags: &["arguments-only attach c/container= copy-to= env= image= image-pull-policy= \
              keep-annotations keep-init-containers keep-labels keep-liveness keep-readiness \
              keep-startup profile= q/quiet replace same-node set-image= share-processes i/stdin \
              target= t/tty !custom= !f/filename="],
    run: debug,
};

const MANAGER: &str = "kubectl-debug";

fn debug(cx: &mut Context<'_>) -> Result {
    let args = cx.args;
    let [target] = args.split_at_dash().0 else {
        return fail("exactly one NAME is required for debug");
    };
    validate(args)?;
    let attaches = attach::is_requested(args)?;
    let pod = target_pod::find_object(cx, target)?;
    match pod.str_at("kind") {
        "Pod" => {}
        "Node" => {
            let error = Error::from("a node's shell is not simulated; use kubectl describe node");
            return Err(error.with_detail(ErrorDetail::NotSimulated));
        }
        kind => return fail(format!("{} not supported by debug", quote(kind))),
    }
    let mut name = args.get_str("container").to_owned();
    if name.is_empty() && args.get("image").is_some() {
        name = generate_name(&pod);
        if !args.is_flag_enabled("quiet") {
            cx.println(format!("Defaulting debug container name to {name}."))?;
        }
    }
    let mut container = build_container(args, &name)?;
    let debugged = if args.get("copy-to").is_some() {
        let pods = resource_path("v1", "pods", pod.namespace(), "");
        cx.send_write_request("POST", &pods, MANAGER, &copy_pod(args, &pod, container)?)?
    } else {
        container.set_unless_empty("targetContainerName", args.get_str("target"));
        let mut containers = pod.array_at("spec.ephemeralContainers").to_vec();
        containers.push(container);
        let patch = json!({"spec": {"ephemeralContainers": containers}});
        cx.patch(
            &format!("{}/ephemeralcontainers", pod_path(&pod)),
            MANAGER,
            STRATEGIC_PATCH,
            &patch,
        )?
    };
    if args.is_flag_enabled("replace") {
        cx.send(
            Request::new("DELETE", pod_path(&pod))
                .with_body(JSON, &json!({"gracePeriodSeconds": 0})),
        )?;
    }
    if attaches && !name.is_empty() {
        attach::attach_when_started(cx, &debugged, &name)
    } else {
        Ok(())
    }
}

fn validate(args: &KubectlArgs) -> Result {
    let (has, has_command) =
        (|flag: &str| args.get(flag).is_some(), !args.split_at_dash().1.is_empty());
    if !has("copy-to") {
        return match ["replace", "same-node", "set-image"].into_iter().find(|flag| has(flag)) {
            Some(flag) => fail(format!("--{flag} may only be used with --copy-to.")),
            None if has("image") => Ok(()),
            None => fail("you must specify --image when not using --copy-to."),
        };
    }
    if has("target") {
        fail("--target is incompatible with --copy-to. Use --share-processes instead.")
    } else if !has("image") && !has("set-image") && !has_command {
        fail("you must specify --image, --set-image or command arguments.")
    } else if has_command && !has("image") && !has("container") {
        fail("you must specify an existing container or a new image when specifying args.")
    } else {
        Ok(())
    }
}

/// Generates the debug container's name. Simplified: its suffix is derived from the pod, whereas kubectl's is
/// random.
fn generate_name(pod: &Value) -> String {
    const ALPHABET: &[u8] = b"bcdfghjklmnpqrstvwxz2456789";
    let seed = pod.name().bytes().fold(0, |seed, byte| (seed * 31 + usize::from(byte)) % 9_999_991);
    let name = |number: usize| {
        let digits =
            (0..5).map(|power| ALPHABET[number / ALPHABET.len().pow(power) % ALPHABET.len()]);
        format!("debugger-{}", digits.map(char::from).collect::<String>())
    };
    let taken = target_pod::container_names(pod);
    (seed..=seed + taken.len())
        .map(name)
        .find(|name| !taken.contains(&name.as_str()))
        .unwrap_or_default()
}

fn build_container(args: &KubectlArgs, name: &str) -> Result<Value> {
    let mut container = json!({"name": name});
    let command_field = if args.is_flag_enabled("arguments-only") { "args" } else { "command" };
    container.set_unless_empty(command_field, args.split_at_dash().1);
    container.set_unless_empty("image", args.get_str("image"));
    run::set_common_fields(args, &mut container, &args.get_list("env"))?;
    let security = match args.get("profile").unwrap_or("legacy") {
        "legacy" | "baseline" => json!({}),
        "general" => json!({"capabilities": {"add": ["SYS_PTRACE"]}}),
        "netadmin" => json!({"capabilities": {"add": ["NET_ADMIN", "NET_RAW"]}}),
        "sysadmin" => json!({"privileged": true}),
        "restricted" => json!({
            "runAsNonRoot": true, "allowPrivilegeEscalation": false,
            "capabilities": {"drop": ["ALL"]}, "seccompProfile": {"type": "RuntimeDefault"},
        }),
        other => return fail(format!("unknown profile: {other}")),
    };
    container.set_unless_empty("securityContext", security);
    Ok(container)
}

fn copy_pod(args: &KubectlArgs, pod: &Value, debugger: Value) -> Result<Value> {
    let metadata = json!({"name": args.get_str("copy-to")});
    let mut copy =
        json!({"apiVersion": "v1", "kind": "Pod", "metadata": metadata, "spec": pod["spec"]});
    // The legacy profile ignores the --keep flags, and drops only the labels.
    let is_legacy = args.get("profile").is_none_or(|profile| profile == "legacy");
    let keeps = |part: &str| match is_legacy {
        true => part != "labels",
        false => args.get_bool(&format!("keep-{part}")).unwrap_or(part == "init-containers"),
    };
    for part in ["labels", "annotations"].into_iter().filter(|part| keeps(part)) {
        copy["metadata"].set_unless_empty(part, pod["metadata"][part].clone());
    }
    copy.remove("spec", "ephemeralContainers");
    if !keeps("init-containers") {
        copy.remove("spec", "initContainers");
    }
    if !args.is_flag_enabled("same-node") {
        copy.remove("spec", "nodeName");
    }
    copy.set_unless_empty(
        "spec.shareProcessNamespace",
        args.get_bool("share-processes").unwrap_or(!is_legacy),
    );
    let (mut containers, images) =
        (pod.array_at("spec.containers").to_vec(), args.get_list("set-image"));
    if let Some(pair) = images.iter().find(|pair| !pair.contains('=')) {
        return fail(format!("{pair} must be formatted as key=value"));
    }
    for container in &mut containers {
        let image_of =
            |name: &str| images.iter().find_map(|pair| pair.strip_prefix(name)?.strip_prefix('='));
        let image = image_of(container.str_at("name")).or(image_of("*"));
        container.set_unless_empty("image", image.unwrap_or_default());
        for probe in ["liveness", "readiness", "startup"].into_iter().filter(|probe| !keeps(probe))
        {
            container.remove("", &format!("{probe}Probe"));
        }
    }
    if let Some(existing) =
        containers.iter_mut().find(|container| container["name"] == debugger["name"])
    {
        if debugger.has_value_at("command") {
            existing.remove("", "args");
        }
        json_patch::merge(existing, &debugger);
    } else if debugger.has_value_at("image") {
        containers.push(debugger);
    } else if images.is_empty() {
        return fail("you must specify image when creating new container");
    }
    copy.set_value_at("spec.containers", containers);
    Ok(copy)
}
