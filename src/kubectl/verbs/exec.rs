//! Implements `kubectl exec` for a single command that reads no input.

use prova_protocol::message::{EXEC_RESULT, Request};

use crate::api_client::with_query;
use crate::context::Context;
use crate::error::{Error, Result, fail};
use crate::go_formatting::url_encode;
use crate::json_field_access::JsonFieldAccess;
use crate::object_selection::SelectOptions;
use crate::resource_discovery;
use crate::verbs::{Verb, target_pod};

pub(super) const VERB: Verb = Verb {
    name: "exec",
    aliases: &[],
    usage: "(POD | TYPE/NAME) [-c CONTAINER] -- COMMAND [ARGUMENT...]",
    summary: "Execute a command in a container",
    flags: &["c/container= q/quiet i/stdin t/tty pod-running-timeout=duration !f/filename="],
    run,
};

fn run(cx: &mut Context<'_>) -> Result {
    let args = cx.args;
    let (target, command) = match args.split_at_dash() {
        ([], _) => return fail("pod, type/name or --filename must be specified"),
        ([_, _, ..], _) if args.dash.is_none() => {
            return args.usage_error(
                "exec [POD] [COMMAND] is not supported anymore. Use exec [POD] -- [COMMAND] \
                 instead",
            );
        }
        (_, []) => return fail("you must specify at least one command for the container"),
        ([target, ..], command) => (target, command),
    };
    let selection = cx.select_all(SelectOptions::by_name(&target_pod::pod_operand(target)))?;
    let mut pod = selection.items.first().map(|item| item.object.clone()).unwrap_or_default();
    if pod["kind"] != "Pod" {
        pod = target_pod::find_pods(cx, &pod, "attach to", 60)?.swap_remove(0);
    }
    if target_pod::is_finished(&pod) {
        let phase = pod.str_at("status.phase");
        return fail(format!(
            "cannot exec into a container in a completed pod; current phase is {phase}"
        ));
    }
    let container = match args.get_str("container") {
        "" => target_pod::default_container(cx, &pod, args.is_flag_enabled("quiet")),
        name => name,
    };
    if args.is_flag_enabled("tty")
        && args.is_flag_enabled("stdin")
        && !args.is_flag_enabled("quiet")
    {
        cx.eprintln("Unable to use a TTY - input is not a terminal or the right kind of file");
    }
    let params: Vec<_> = command.iter().map(|arg| format!("command={}", url_encode(arg))).collect();
    let path = format!(
        "{}/exec?{}",
        resource_discovery::resource_path("v1", "pods", pod.namespace(), pod.name()),
        params.join("&")
    );
    let target =
        with_query(&path, &[("container", container), ("stderr", "true"), ("stdout", "true")]);
    let result =
        cx.send(Request { accept: EXEC_RESULT.to_owned(), ..Request::new("POST", target) })?;
    cx.print(result.str_at("stdout"))?;
    cx.eprint(result.str_at("stderr"));
    match i32::try_from(result.i64_at("exitCode")).unwrap_or(1) {
        0 => Ok(()),
        code => Err(Error::Exit(format!("command terminated with exit code {code}"), code)),
    }
}
