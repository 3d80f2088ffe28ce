//! `kubectl exec`.

use crate::context::Context;
use crate::error::{Result, fail};
use crate::verbs::remote_command::{RemoteCommand, Streams, check_exit_code};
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
    let (pod, container) = &target_pod::find_container(cx, target, "exec into")?;
    let streams = Streams::choose(cx, args.is_flag_enabled("stdin"), args.is_flag_enabled("tty"));
    check_exit_code(RemoteCommand { pod, container, command, streams }.run(cx)?.0)
}
