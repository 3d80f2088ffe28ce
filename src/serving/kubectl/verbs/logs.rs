//! `kubectl logs`.

use prova_apimachinery::message::Request;
use serde_json::Value;

use crate::api_client::with_query;
use crate::argument_parser::KubectlArgs;
use crate::context::Context;
use crate::error::{Result, VerbResultExt, fail, fail_without_target, not_built_in};
use crate::go_formatting::{SECOND_NANOS, quote};
use crate::invocation_state_machine::IoRequest;
use crate::json_field_access::JsonFieldAccess;
use crate::object_selection::SelectOptions;
use crate::resource_discovery;
use crate::verbs::{Verb, get, target_pod};

pub(super) const VERB: Verb = Verb {
    name: "logs",
    aliases: &[],
    usage: "(POD | TYPE/NAME | -l SELECTOR) [-c CONTAINER]",
    summary: "Print the logs for a container in a pod",
    flags: &["c/container= f/follow p/previous l/selector= tail=int timestamps since=duration \
              since-time= limit-bytes=int all-containers all-pods prefix ignore-errors \
              pod-running-timeout=duration !max-log-requests= !insecure-skip-tls-verify-backend"],
    run,
};

/// One container's log.
struct LogSource {
    target: String,
    prefix: String,
}

fn requested_container_name(args: &KubectlArgs) -> Option<&str> {
    args.get("container").or(args.operands.get(1).map(String::as_str))
}

fn validate_args(args: &KubectlArgs) -> Result {
    let has_selector = !args.get_str("selector").is_empty();
    match args.operands.len() {
        1.. if has_selector => {
            return args.usage_error("only a selector (-l) or a POD name is allowed");
        }
        0 if has_selector => {}
        2 if args.get("container").is_some() => {
            return fail("only one of -c or an inline [CONTAINER] arg is allowed");
        }
        1 | 2 => {}
        _ => {
            return args.usage_error(
                "expected 'logs [-f] [-p] (POD | TYPE/NAME) [-c CONTAINER]'.\nPOD or TYPE/NAME is \
                 a required argument for the logs command",
            );
        }
    }
    if args.get("since").is_some() && args.get("since-time").is_some() {
        fail("at most one of `sinceTime` or `sinceSeconds` may be specified")
    } else if let Some(name) =
        requested_container_name(args).filter(|_| args.is_flag_enabled("all-containers"))
    {
        fail(format!("--all-containers=true should not be specified with container name {name}"))
    } else if args.get_int("limit-bytes").is_some_and(i64::is_negative) {
        fail("--limit-bytes must be greater than 0")
    } else if args.duration_nanos("since").is_some_and(i64::is_negative) {
        fail("--since must be greater than 0")
    } else if args.get_int("tail").is_some_and(|lines| lines < -1) {
        fail("--tail must be greater than or equal to -1")
    } else {
        Ok(())
    }
}

fn run(cx: &mut Context<'_>) -> Result {
    let args = cx.args;
    validate_args(args)?;
    let sources = cx.run_once(|cx| {
        let mut sources = Vec::new();
        for pod in find_pods(cx)? {
            let names = match requested_container_name(args) {
                _ if args.is_flag_enabled("all-containers") => target_pod::container_names(&pod),
                Some(name) if target_pod::container_names(&pod).contains(&name) => {
                    vec![name]
                }
                Some(name) => {
                    let message = format!("container {name} is not valid for pod {}", pod.name());
                    return fail_without_target(message);
                }
                None => {
                    vec![target_pod::default_container(cx, &pod, args.is_flag_enabled("all-pods"))]
                }
            };
            sources
                .extend(names.into_iter().map(|container| build_log_source(args, &pod, container)));
        }
        Ok(sources)
    })?;
    if args.is_flag_enabled("follow") && sources.len() > 1 {
        return Err(not_built_in("following several logs at once"));
    }
    cx.repeat_until_done(0, |cx, index: &mut usize| {
        let Some(source) = sources.get(*index) else { return Ok(Some(())) };
        match print_log(cx, source).catch_failure()? {
            Err(error) if args.is_flag_enabled("ignore-errors") => {
                cx.println(format!("error: {error}"))?
            }
            other => other?,
        }
        *index += 1;
        Ok(None)
    })
}

fn find_pods(cx: &mut Context<'_>) -> Result<Vec<Value>> {
    let args = cx.args;
    let operands =
        args.operands.first().map_or(["pods".to_owned()], |word| target_pod::pod_operand(word));
    let selection =
        cx.select_all(SelectOptions::by_name(&operands)).map_err(|error| {
            match error.status_code() {
                404 => error.reword(|error| {
                    let namespace = quote(args.namespace());
                    format!("error from server (NotFound): {error} in namespace {namespace}").into()
                }),
                _ => error,
            }
        })?;
    match &selection.items[..] {
        [] => get::print_no_resources(cx, true),
        [owner] if owner.resource.kind != "Pod" => {
            let mut pods = target_pod::find_pods(cx, &owner.object, "get the logs from", 20)?;
            if pods.len() > 1 && !args.is_flag_enabled("all-pods") {
                cx.eprintln(format!("Found {} pods, using pod/{}", pods.len(), pods[0].name()));
                pods.truncate(1);
            }
            return Ok(pods);
        }
        _ => {}
    }
    Ok(selection.items.iter().map(|item| item.object.clone()).collect())
}

fn build_log_source(args: &KubectlArgs, pod: &Value, container: &str) -> LogSource {
    let switch = |name| if args.is_flag_enabled(name) { "true" } else { "" };
    let number = |number: Option<i64>| number.map(|number| number.to_string()).unwrap_or_default();
    let tail =
        args.get_int("tail").or(args.get("selector").map(|_| 10)).filter(|lines| *lines >= 0);
    let since = args
        .duration_nanos("since")
        .map(|nanos| nanos.saturating_add(SECOND_NANOS / 2) / SECOND_NANOS);
    let query = [
        ("container", container),
        ("follow", switch("follow")),
        ("limitBytes", &number(args.get_int("limit-bytes").filter(|bytes| *bytes > 0))),
        ("previous", switch("previous")),
        ("sinceSeconds", &number(since.filter(|seconds| *seconds > 0))),
        ("sinceTime", args.get_str("since-time")),
        ("tailLines", &number(tail)),
        ("timestamps", switch("timestamps")),
    ];
    let target = with_query(
        &(resource_discovery::resource_path("v1", "pods", pod.namespace(), pod.name()) + "/log"),
        &query,
    );
    let has_prefix = args.is_flag_enabled("prefix") || args.is_flag_enabled("all-pods");
    LogSource {
        target,
        prefix: if has_prefix {
            format!("[pod/{}/{container}] ", pod.name())
        } else {
            String::new()
        },
    }
}

fn print_log(cx: &mut Context<'_>, source: &LogSource) -> Result {
    let request =
        Request { accept: "application/json, */*".into(), ..Request::new("GET", &source.target) };
    let print = |cx: &mut Context<'_>, line: &[u8]| {
        cx.print(format!("{}{}", source.prefix, String::from_utf8_lossy(line)))
    };
    if cx.args.is_flag_enabled("follow") {
        return cx
            .stream_lines(&request, None, (), |cx, (), line| print(cx, line).map(|()| false))
            .map(drop);
    }
    let log = cx.send_with_retries(&request, IoRequest::Send)?.body;
    log.split_inclusive(|byte| *byte == b'\n').try_for_each(|line| print(cx, line))
}
