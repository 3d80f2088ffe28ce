//! The table of kubectl subcommands, used for argument parsing, help and completion.

mod annotate;
mod api_resources;
mod apply;
mod attach;
mod auth;
mod autoscale;
mod config;
mod cordon;
mod cp;
mod create;
mod debug;
mod delete;
mod describe;
mod diff;
mod drain;
mod edit;
mod events;
mod exec;
mod explain;
mod expose;
mod get;
mod label;
mod logs;
mod mutation_helpers;
mod patch;
mod port_forward;
mod remote_command;
mod replace;
mod rollout;
mod run;
mod scale;
mod set;
mod taint;
mod target_pod;
mod top;
mod version;
mod wait;

use crate::context::Context;
use crate::error::Result;

/// A kubectl command.
#[derive(Debug)]
pub(crate) struct Verb {
    /// The command path, such as `rollout status`.
    pub(crate) name: &'static str,
    /// Aliases for the last word of the path.
    pub(crate) aliases: &'static [&'static str],
    /// The operand syntax. A leading `TYPE`, `POD` or `NODE` selects the completions.
    pub(crate) usage: &'static str,
    pub(crate) summary: &'static str,
    /// The accepted flags, in the notation of [`crate::argument_parser::Flag`].
    pub(crate) flags: &'static [&'static str],
    pub(crate) run: fn(&mut Context<'_>) -> Result,
}

impl Verb {
    /// Whether the purpose of the command is to change an API object.
    pub(crate) fn writes(&self) -> bool {
        const WRITING: [&str; 17] = [
            "annotate",
            "apply",
            "autoscale",
            "cordon",
            "create",
            "delete",
            "drain",
            "expose",
            "label",
            "patch",
            "replace",
            "rollout",
            "run",
            "scale",
            "set",
            "taint",
            "uncordon",
        ];
        const EXCEPTIONS: [&str; 3] = ["create token", "rollout history", "rollout status"];

        let first_word = self.name.split(' ').next().unwrap_or_default();
        WRITING.contains(&first_word) && !EXCEPTIONS.contains(&self.name)
    }
}

pub(crate) const VERBS: &[Verb] = &[
    create::VERB,
    create::NAMESPACE,
    create::DEPLOYMENT,
    create::JOB,
    create::CRON_JOB,
    create::CONFIG_MAP,
    create::SECRET_GENERIC,
    create::SECRET_TLS,
    create::SECRET_REGISTRY,
    create::CLUSTER_IP,
    create::NODE_PORT,
    create::LOAD_BALANCER,
    create::EXTERNAL_NAME,
    create::INGRESS,
    create::SERVICE_ACCOUNT,
    create::TOKEN,
    create::ROLE,
    create::CLUSTER_ROLE,
    create::ROLE_BINDING,
    create::CLUSTER_ROLE_BINDING,
    create::QUOTA,
    create::DISRUPTION_BUDGET,
    create::PRIORITY_CLASS,
    expose::VERB,
    run::VERB,
    set::IMAGE,
    set::ENV,
    set::RESOURCES,
    set::SELECTOR,
    set::SERVICE_ACCOUNT,
    explain::VERB,
    get::VERB,
    edit::VERB,
    delete::VERB,
    rollout::STATUS,
    rollout::HISTORY,
    rollout::UNDO,
    rollout::RESTART,
    rollout::PAUSE,
    rollout::RESUME,
    scale::VERB,
    autoscale::VERB,
    top::POD,
    top::NODE,
    cordon::CORDON,
    cordon::UNCORDON,
    drain::VERB,
    taint::VERB,
    describe::VERB,
    logs::VERB,
    attach::VERB,
    exec::VERB,
    port_forward::VERB,
    port_forward::PROXY,
    cp::VERB,
    debug::VERB,
    auth::CAN_I,
    auth::WHOAMI,
    events::VERB,
    diff::VERB,
    apply::VERB,
    patch::VERB,
    replace::VERB,
    wait::VERB,
    label::VERB,
    annotate::VERB,
    api_resources::RESOURCES,
    api_resources::VERSIONS,
    config::CLUSTER_INFO,
    config::VIEW,
    config::CURRENT_CONTEXT,
    config::GET_CONTEXTS,
    config::GET_CLUSTERS,
    config::GET_USERS,
    config::USE_CONTEXT,
    config::SET_CONTEXT,
    config::SET_CREDENTIALS,
    config::RENAME_CONTEXT,
    config::DELETE_CONTEXT,
    config::DELETE_USER,
    version::VERB,
];

/// The kubectl commands that the built-in client does not support.
pub(crate) const UNSUPPORTED: &[&str] = &[
    "alpha",
    "apply edit-last-applied",
    "apply set-last-applied",
    "apply view-last-applied",
    "auth reconcile",
    "certificate",
    "cluster-info dump",
    "completion",
    "config delete-cluster",
    "config set",
    "config set-cluster",
    "config unset",
    "kustomize",
    "options",
    "plugin",
    "set subject",
];

/// The flags shared by subcommands that read manifests.
const FILE_FLAGS: &str = "f/filename= !k/kustomize= !R/recursive";

/// The flags shared by subcommands that modify objects.
const WRITE_FLAGS: &str = "dry-run=?unchanged field-manager=";

/// The `--validate` flag, accepted by subcommands whose write requests are checked for unknown fields.
const VALIDATE_FLAG: &str = "validate=?strict";

pub(crate) fn find_verb_by_path(path: &str) -> Option<&'static Verb> {
    VERBS.iter().find(|verb| verb.name == path)
}

pub(crate) fn is_unsupported(path: &str) -> bool {
    UNSUPPORTED.contains(&path)
}

pub(crate) fn subcommands(path: &str) -> Vec<&'static str> {
    let prefix = format!("{path} ");
    let suffixes = VERBS.iter().filter_map(|verb| verb.name.strip_prefix(prefix.trim_start()));
    let mut words: Vec<_> = suffixes.filter_map(|rest| rest.split(' ').next()).collect();
    words.dedup();
    words
}

/// Returns the full command path for the subcommand `word` under the parent command `path`, resolving any
/// alias.
pub(crate) fn resolve_subcommand(path: &str, word: &str) -> Option<String> {
    let word = if (path, word) == ("create", "svc") { "service" } else { word };
    let paths = subcommands(path)
        .into_iter()
        .map(|child| (child, format!("{path} {child}").trim_start().to_owned()));
    let has_alias =
        |path: &str| find_verb_by_path(path).is_some_and(|verb| verb.aliases.contains(&word));
    paths.into_iter().find(|(child, path)| *child == word || has_alias(path)).map(|(_, path)| path)
}
