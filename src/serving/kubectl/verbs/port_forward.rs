//! `kubectl port-forward` and `kubectl proxy`. Their ports belong to the simulated workstation.
//!
//! Source: kubernetes/kubectl:pkg/cmd/portforward/portforward.go.

use prova_apimachinery::message::Request;
use serde_json::Value;

use crate::context::{Context, unexpected_reply_error};
use crate::error::{Result, VerbResultExt, fail};
use crate::invocation_state_machine::{IoReply, IoRequest};
use crate::json_field_access::JsonFieldAccess;
use crate::verbs::{Verb, target_pod};

pub(super) const VERB: Verb = Verb {
    name: "port-forward",
    aliases: &[],
    usage: "(POD | TYPE/NAME) [LOCAL_PORT:]REMOTE_PORT...",
    summary: "Forward local ports to a pod",
    flags: &["address= pod-running-timeout=duration"],
    run,
};

pub(super) const PROXY: Verb = Verb {
    name: "proxy",
    aliases: &[],
    usage: "[--port=PORT]",
    summary: "Run a proxy to the API server",
    flags: &["p/port=int !address= !accept-hosts= !accept-paths= !api-prefix= !disable-filter \
              !reject-methods= !reject-paths= !u/unix-socket= !w/www="],
    run: run_proxy,
};

/// The first port to try when searching for a free local port.
const FIRST_FREE_PORT: u16 = 40_000;

fn run(cx: &mut Context<'_>) -> Result {
    // Each connection resumes the command, which must not decode the pods again.
    cx.run_once(forward_ports)?;
    cx.repeat_until_done((), |cx, ()| {
        let port = accept(cx)?;
        cx.println(format!("Handling connection for {port}")).map(|()| None)
    })
}

fn forward_ports(cx: &mut Context<'_>) -> Result {
    let args = cx.args;
    let Some((target, pairs @ [_, ..])) = args.operands.split_first() else {
        return args.usage_error("TYPE/NAME and list of ports are required for port-forward");
    };
    let object = target_pod::find_object(cx, target)?;
    let pod = target_pod::first_pod(cx, &object)?;
    let phase = pod.str_at("status.phase");
    if phase != "Running" {
        return fail(format!(
            "unable to forward port because pod is not running. Current status={phase}"
        ));
    }
    for pair in pairs {
        let (local, remote) =
            pair.split_once(':').map_or((None, &**pair), |(local, remote)| (Some(local), remote));
        let (default_local, remote) = resolve_port(&object, &pod, remote)?;
        let local = local.map_or(Ok(default_local), parse_local_port)?;
        let target = format!("{}/portforward?port={remote}", target_pod::pod_path(&pod));
        let forward = Request { caller: cx.caller()?, ..Request::new("POST", target) };
        cx.send_with_retries(&forward, IoRequest::Send)?;
        let local = listen(cx, local, Some(&forward))?;
        for address in args
            .get("address")
            .unwrap_or("localhost")
            .replace("localhost", "127.0.0.1,[::1]")
            .split(',')
        {
            cx.println(format!("Forwarding from {address}:{local} -> {remote}"))?;
        }
    }
    Ok(())
}

fn run_proxy(cx: &mut Context<'_>) -> Result {
    let port = parse_local_port(cx.args.get("port").unwrap_or("8001"))?;
    let port = listen(cx, port, None)?;
    cx.println(format!("Starting to serve on 127.0.0.1:{port}"))?;
    cx.repeat_until_done((), |cx, ()| accept(cx).map(|_| None))
}

fn parse_local_port(text: &str) -> Result<u16> {
    format!("0{text}").parse().or_else(|_| fail(format!("error parsing local port '{text}'")))
}

/// Listens on `port`, or on any free port if `port` is 0.
fn listen(cx: &mut Context<'_>, port: u16, forward: Option<&Request>) -> Result<u16> {
    let caller = cx.caller()?;
    let mut try_port = |port| {
        let (forward, caller) = (forward.cloned(), caller.clone());
        cx.request_io(|| IoRequest::Listen { port, forward, caller }).map(|_| port)
    };
    if port != 0 {
        return try_port(port);
    }
    for port in FIRST_FREE_PORT + 1..FIRST_FREE_PORT + 32 {
        if let Ok(port) = try_port(port).catch_failure()? {
            return Ok(port);
        }
    }
    try_port(FIRST_FREE_PORT)
}

fn accept(cx: &mut Context<'_>) -> Result<u16> {
    let reply = cx.request_io(|| IoRequest::Accept)?;
    if let IoReply::Connection(port) = *reply { Ok(port) } else { Err(unexpected_reply_error()) }
}

/// Resolves a port name or number of a Service or pod. Returns the port number and its target container port.
fn resolve_port(object: &Value, pod: &Value, port: &str) -> Result<(u16, u16)> {
    if object["kind"] != "Service" {
        return container_port(pod, port).map(|number| (number, number));
    }
    let mut entries = object.array_at("spec.ports").iter();
    let Some(entry) =
        entries.find(|entry| entry["name"] == port || entry.display_at("port") == port)
    else {
        return fail(format!("Service {} does not have a service port {port}", object.name()));
    };
    let target = if object["spec"]["clusterIP"] == "None" { "port" } else { "targetPort" };
    Ok((
        parse_local_port(&entry.display_at("port"))?,
        container_port(pod, &entry.display_at(target))?,
    ))
}

fn container_port(pod: &Value, port: &str) -> Result<u16> {
    let mut ports =
        pod.array_at("spec.containers").iter().flat_map(|container| container.array_at("ports"));
    let named =
        ports.find(|entry| entry["name"] == port).map(|entry| entry.i64_at("containerPort"));
    match named.or(port.parse().ok()).map(u16::try_from) {
        Some(Ok(0) | Err(_)) => fail("remote port must be from 1 to 65535"),
        Some(Ok(number)) => Ok(number),
        None => fail(format!("Pod '{}' does not have a named port '{port}'", pod.name())),
    }
}
