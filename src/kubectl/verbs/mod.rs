//! The list of verbs. It drives parsing, help and completion.

mod get;

use crate::context::Context;
use crate::error::Result;

/// One command of kubectl.
#[derive(Debug)]
pub(crate) struct Verb {
    /// Its words, such as `rollout status`.
    pub(crate) name: &'static str,
    /// Other spellings of the last word.
    pub(crate) aliases: &'static [&'static str],
    /// Its operands. A leading `TYPE`, `POD` or `NODE` selects what is completed.
    pub(crate) usage: &'static str,
    pub(crate) summary: &'static str,
    /// Lists in the notation of [`crate::arguments::Flag`].
    pub(crate) flags: &'static [&'static str],
    pub(crate) run: fn(&mut Context<'_>) -> Result,
}

pub(crate) const VERBS: &[Verb] = &[get::VERB];

/// The commands of kubectl that are not built in.
pub(crate) const ABSENT: &[&str] = &[
    "alpha",
    "apply edit-last-applied",
    "apply set-last-applied",
    "apply view-last-applied",
    "attach",
    "auth reconcile",
    "certificate",
    "cluster-info",
    "completion",
    "config",
    "cp",
    "debug",
    "diff",
    "explain",
    "kustomize",
    "options",
    "plugin",
    "port-forward",
    "proxy",
    "set selector",
    "set subject",
];

/// The flags of a verb that reads manifests.
const FILES: &str = "f/filename= !k/kustomize= !R/recursive";

/// The flags of a verb that writes.
const WRITE: &str = "dry-run=?unchanged field-manager=";

/// The flag of a verb whose writes are checked for unknown fields.
const VALIDATE: &str = "validate=?strict";

pub(crate) fn find(path: &str) -> Option<&'static Verb> {
    VERBS.iter().find(|verb| verb.name == path)
}

pub(crate) fn is_absent(path: &str) -> bool {
    ABSENT.contains(&path)
}

/// The words that may follow `path`.
pub(crate) fn children(path: &str) -> Vec<&'static str> {
    let prefix = format!("{path} ");
    let below = VERBS.iter().filter_map(|verb| verb.name.strip_prefix(prefix.trim_start()));
    let mut words: Vec<_> = below.filter_map(|rest| rest.split(' ').next()).collect();
    words.dedup();
    words
}

/// The path of the verb or group that `word` names below `path`.
pub(crate) fn extend(path: &str, word: &str) -> Option<String> {
    let word = if (path, word) == ("create", "svc") { "service" } else { word };
    let paths = children(path)
        .into_iter()
        .map(|child| (child, format!("{path} {child}").trim_start().to_owned()));
    let has_alias = |path: &str| find(path).is_some_and(|verb| verb.aliases.contains(&word));
    paths.into_iter().find(|(child, path)| *child == word || has_alias(path)).map(|(_, path)| path)
}
