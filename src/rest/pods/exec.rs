//! Implements the `exec` subresource. It runs a single command, which only reads the simulation state and
//! takes no virtual time.

use std::cell::{Cell, OnceCell};

use prova_engine::api::Pod;
use prova_engine::programs::shell::{self, ExecOutput, FileChanges};
use prova_engine::runtime::Runtime;
use prova_engine::wire::cri::RunState;
use prova_protocol::message::{EXEC_RESULT, Response};
use serde_json::json;

use super::command_inputs::{ContainerInputs, format_date, unix_seconds};
use super::files::FileSystem;
use super::{container, dns, http_clients};
use crate::resource_routing::QueryParams;
use crate::{RestContext, status_responses};

/// The container that a command runs in.
pub(super) struct ExecContext<'a> {
    pub(super) env: RestContext<'a>,
    /// The pod as stored in etcd.
    pub(super) pod: &'a Pod,
    pub(super) runtime: &'a Runtime,
    pub(super) inputs: ContainerInputs<'a>,
    /// How many connections the command has opened.
    pub(super) connections: Cell<u64>,
    files: OnceCell<FileSystem>,
}

pub(super) fn handle_exec_request(
    env: RestContext<'_>,
    pod: &Pod,
    query: &QueryParams,
) -> Result<Response, Response> {
    let (index, name) = container::select_container(pod, query)?;
    if pod.spec.node_name.is_empty() {
        let name = &pod.metadata.name;
        return Err(status_responses::bad_request(&format!(
            "pod {name} does not have a host assigned"
        )));
    }
    let command: Vec<&str> = query.get_all("command").collect();
    if command.is_empty() {
        return Err(status_responses::bad_request(
            "you must specify at least one command for the container",
        ));
    }
    // Some clients always attach standard input. No simulated command reads it.
    if query.flag("tty") == Some(true) {
        return Err(not_simulated_response("a session with a terminal (-t)"));
    }
    let endpoint = container::kubelet_endpoint(env, pod)?;
    let runtime = container::connect_to_kubelet(env, pod).map_err(|reason| {
        container::backend_error(&format!(
            "error dialing backend: {}",
            reason.dial_error(&endpoint)
        ))
    })?;
    let mut runs = container::container_runs(runtime, pod, index).into_iter();
    let run = runs.find(|run| matches!(run.state, RunState::Running { .. }) && runtime.daemon_up());
    let inputs = run
        .and_then(|run| ContainerInputs::new(env, pod, run))
        .ok_or_else(|| container::backend_error(&format!("container not found ({name:?})")))?;
    let age = env.sim.now().since(inputs.started);
    let changes =
        inputs.run.behavior.map_or_else(FileChanges::default, |behavior| behavior.files.after(age));
    let (connections, files) = (Cell::new(0), OnceCell::new());
    let context = ExecContext { env, pod, runtime, inputs, connections, files };
    let host = |name: &str, arguments: &[&str]| context.run(name, arguments);
    let result = shell::execute(context.inputs.target_container(), changes, &command, &host);
    let ExecOutput { stdout, stderr, code } =
        result.map_err(|part| not_simulated_response(&part))?;
    let response =
        Response::json(200, &json!({"stdout": stdout, "stderr": stderr, "exitCode": code}));
    Ok(Response { content_type: EXEC_RESULT.to_owned(), ..response })
}

fn not_simulated_response(part: &str) -> Response {
    status_responses::bad_request(&format!(
        "{part} is not simulated: Prova runs no real containers. exec can run env, printenv, \
         hostname, echo, printf, cat and ls of mounted files, nslookup, wget and curl, also \
         within sh -c, without -i and -t"
    ))
}

impl ExecContext<'_> {
    /// Errors: returns the unsupported part of the command if the command cannot be fully simulated.
    fn run(&self, name: &str, arguments: &[&str]) -> Result<ExecOutput, String> {
        let files = || self.files.get_or_init(|| FileSystem::for_container(self));
        match name {
            "cat" => files().run_cat(arguments),
            "ls" => files().run_ls(arguments),
            "date" => self.run_date(arguments),
            "nslookup" => dns::run_nslookup(self, arguments),
            "wget" => http_clients::run_wget(self, arguments),
            "curl" => http_clients::run_curl(self, arguments),
            _ => Err(format!("the command {name:?}")),
        }
    }

    /// Simplified: always uses UTC and ignores `TZ`.
    fn run_date(&self, arguments: &[&str]) -> Result<ExecOutput, String> {
        let now = unix_seconds(self.env, self.env.sim.now());
        match arguments {
            [] | ["-u"] => Ok(ExecOutput::success(format!("{}\n", format_date(now)))),
            ["+%s"] | ["-u", "+%s"] => Ok(ExecOutput::success(format!("{now}\n"))),
            // `date` treats an argument that is not a format string as the time to set, which must be
            // numeric.
            [word] if word.bytes().all(|byte| byte.is_ascii_alphabetic()) => {
                Ok(ExecOutput::failure(1, format!("date: invalid date '{word}'\n")))
            }
            _ => Err(format!("date {}", arguments.join(" "))),
        }
    }
}
