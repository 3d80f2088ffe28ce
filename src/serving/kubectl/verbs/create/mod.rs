//! `kubectl create -f`, and helpers shared by the generators.

mod config_map;
mod disruption_budget;
mod ingress;
mod namespace;
mod priority_class;
mod quota;
mod rbac;
mod secret;
mod service;
mod workload;

use serde_json::{Value, json};

use crate::argument_parser::KubectlArgs;
use crate::context::Context;
use crate::error::{Error, Result, VerbResultExt, fail};
use crate::json_field_access::JsonFieldAccess;
use crate::object_selection::SelectOptions;
use crate::output_formats::{self, Printer};
use crate::resource_discovery;
use crate::verbs::mutation_helpers::{record_change_cause, require_files, with_saved_config};
use crate::verbs::{FILE_FLAGS, VALIDATE_FLAG, Verb, WRITE_FLAGS};

pub(super) use config_map::CONFIG_MAP;
pub(super) use disruption_budget::DISRUPTION_BUDGET;
pub(super) use ingress::INGRESS;
pub(super) use namespace::NAMESPACE;
pub(super) use priority_class::PRIORITY_CLASS;
pub(super) use quota::{QUOTA, parse_resource_list};
pub(super) use rbac::{
    CLUSTER_ROLE, CLUSTER_ROLE_BINDING, ROLE, ROLE_BINDING, SERVICE_ACCOUNT, TOKEN,
};
pub(super) use secret::{SECRET_GENERIC, SECRET_REGISTRY, SECRET_TLS};
pub(super) use service::{CLUSTER_IP, EXTERNAL_NAME, LOAD_BALANCER, NODE_PORT, new_service};
pub(super) use workload::{CRON_JOB, DEPLOYMENT, JOB};

pub(super) const VERB: Verb = Verb {
    name: "create",
    aliases: &[],
    usage: "-f FILE",
    summary: "Create a resource from a file",
    flags: &[
        FILE_FLAGS,
        WRITE_FLAGS,
        VALIDATE_FLAG,
        output_formats::FLAGS,
        "l/selector= save-config !edit !raw= !windows-line-endings record",
    ],
    run,
};

const GENERATOR_FLAGS: &str = "dry-run=?unchanged field-manager= validate=?strict save-config o/output= \
                         template= allow-missing-template-keys show-managed-fields";

const MANAGER: &str = "kubectl-create";

const CLUSTER_SCOPED: [&str; 4] =
    ["namespaces", "clusterroles", "clusterrolebindings", "priorityclasses"];

fn run(cx: &mut Context<'_>) -> Result {
    let args = cx.args;
    require_files(args)?;
    let printer = Printer::new(cx)?;
    let selection =
        cx.select_objects(SelectOptions { is_offline: true, ..SelectOptions::default() })?;
    if selection.items.is_empty() && selection.errors.is_empty() {
        return fail("no objects passed to create");
    }
    cx.for_each_selected_object(&selection, |cx, item| {
        let mut object = with_saved_config(args, &item.object);
        record_change_cause(args, &mut object);
        if !printer.is_client_dry_run() {
            object.remove("metadata", "resourceVersion");
            let created = cx.send_write_request("POST", &item.collection_path(), MANAGER, &object);
            object = created.map_err(|error| error.with_source("creating", &item.source))?;
        }
        printer.print_next(cx, &object, "created", selection.is_first(item))
    })
}

/// Returns the NAME operand, which must be the only one before `--`.
fn name_operand(args: &KubectlArgs) -> Result<&str> {
    match args.split_at_dash().0 {
        [name] => Ok(name),
        names => args.usage_error(format!("exactly one NAME is required, got {}", names.len())),
    }
}

/// An empty object with the name from the command line.
fn new_object(args: &KubectlArgs, api_version: &str, kind: &str) -> Result<Value> {
    Ok(json!({"apiVersion": api_version, "kind": kind, "metadata": {"name": name_operand(args)?}}))
}

/// Creates a generated object, unless this is a dry run on the client.
pub(super) fn create_object(
    cx: &mut Context<'_>,
    printer: &Printer,
    plural: &str,
    manager: &str,
    mut object: Value,
) -> Result<Value> {
    let (args, mut namespace) = (cx.args, "");
    if !CLUSTER_SCOPED.contains(&plural) {
        namespace = args.namespace();
        object.set_unless_empty("metadata.namespace", args.get_str("namespace"));
    }
    record_change_cause(args, &mut object);
    let object = with_saved_config(args, &object);
    if printer.is_client_dry_run() {
        return Ok(object);
    }
    cx.send_write_request(
        "POST",
        &resource_discovery::resource_path(object.str_at("apiVersion"), plural, namespace, ""),
        manager,
        &object,
    )
}

/// Creates and prints a generated object. If `subject` is set, errors are prefixed with "failed to create"
/// and `subject`.
fn create_and_print(cx: &mut Context<'_>, plural: &str, subject: &str, object: Value) -> Result {
    let printer = Printer::for_typed_objects(cx)?;
    let created =
        create_object(cx, &printer, plural, MANAGER, object).catch_failure()?.map_err(|error| {
            match subject {
                "" => error,
                _ => error
                    .reword(|error| Error::Message(format!("failed to create {subject} {error}"))),
            }
        })?;
    printer.print(cx, &created, "created")
}
