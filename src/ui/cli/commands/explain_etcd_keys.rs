//! `prova explain FILE /registry/…`: shows etcd's keys as a tree, and a value as stored on disk.

use std::sync::Arc;

use serde_json::json;

use crate::narration::etcd_key_tree::{self, KeyTreeNode};
use crate::runner::Run;
use crate::ui_texts::Key as _;
use crate::ui_texts::cli::EtcdKeysText;
use crate::wire::etcd::{KeyValue, NO_LEASE, format_stored_value};

use crate::cli::exit_codes::CliExit;
use crate::cli::number_format;
use crate::cli::output::console::{CliScreen, CliTextStyle};

/// A directory with more keys than this is collapsed to one line, unless it is the requested one.
const MAX_EXPANDED_KEYS: usize = 12;

/// Prints the value of a key, or the keys under a prefix.
pub(crate) fn print_key_or_prefix(
    run: &Run,
    prefix: &str,
    as_json: bool,
    screen: &mut CliScreen,
) -> CliExit {
    let folder = prefix.trim_end_matches('/');
    let pairs = etcd_key_tree::filter_by_folder(run.sim().world().stored_pairs(folder), folder);
    if as_json {
        screen.write_line(&to_json(&pairs, run).to_string());
        return CliExit::Success;
    }
    let lang = screen.lang;
    let at = ("at", number_format::format_timestamp(lang, run.now()));
    if pairs.is_empty() {
        let text = EtcdKeysText::Nothing.fill(lang, &[at, ("key", prefix.to_owned())]);
        screen.write_line(&text);
        return CliExit::Success;
    }
    let count = ("count", number_format::format_count(lang, pairs.len() as u64));
    let title = EtcdKeysText::Title.fill(lang, &[at, count, ("key", prefix.to_owned())]);
    screen.write_line(&screen.styled(&title, CliTextStyle::Bold));
    if let [pair] = pairs.as_slice() {
        print_value(pair, screen);
    } else {
        etcd_key_tree::build_tree(&pairs, folder, MAX_EXPANDED_KEYS)
            .iter()
            .for_each(|line| print_tree_line(line, screen));
    }
    CliExit::Success
}

/// Prints a directory, or a key with its revision.
fn print_tree_line(line: &etcd_key_tree::KeyTreeLine<'_>, screen: &mut CliScreen) {
    let lang = screen.lang;
    let (indent, name) = ("  ".repeat(line.depth + 1), line.name);
    let detail = match line.what {
        KeyTreeNode::Folder { is_open: true, .. } => {
            return screen.write_line(&format!("{indent}{name}/"));
        }
        KeyTreeNode::Folder { pairs, .. } => EtcdKeysText::Count
            .fill(lang, &[("count", number_format::format_count(lang, pairs.len() as u64))]),
        KeyTreeNode::Key(pair) => EtcdKeysText::Revision.fill(lang, &revision_args(pair)),
    };
    let slash = if matches!(line.what, KeyTreeNode::Folder { .. }) { "/" } else { "" };
    screen.write_line(&format!(
        "{indent}{name}{slash}  {}",
        screen.styled(&detail, CliTextStyle::Dim)
    ));
}

/// Prints a key with its revisions and stored bytes.
fn print_value(pair: &KeyValue, screen: &mut CliScreen) {
    let lang = screen.lang;
    screen.write_line(&format!("  {}", pair.key));
    let mut args = revision_args(pair);
    args.push(("create", pair.create_revision.to_string()));
    screen.write_line(&format!("  {}", EtcdKeysText::Numbers.fill(lang, &args)));
    if pair.lease != NO_LEASE {
        let lease = [("lease", format!("{:x}", pair.lease))];
        screen.write_line(&format!("  {}", EtcdKeysText::Lease.fill(lang, &lease)));
    }
    screen.write_line("");
    screen.write_line(&screen.styled(EtcdKeysText::Bytes.text(lang), CliTextStyle::Bold));
    screen.write_wrapped("  ", &format_stored_value(pair), CliTextStyle::Plain, 2);
}

fn revision_args(pair: &KeyValue) -> Vec<(&'static str, String)> {
    vec![("revision", pair.mod_revision.to_string()), ("version", pair.version.to_string())]
}

fn to_json(pairs: &[Arc<KeyValue>], run: &Run) -> serde_json::Value {
    let keys = pairs.iter().map(|pair| {
        json!({
            "key": pair.key.as_str(), "create_revision": pair.create_revision,
            "mod_revision": pair.mod_revision, "version": pair.version, "lease": pair.lease,
            "bytes": format_stored_value(pair),
        })
    });
    let keys: Vec<serde_json::Value> = keys.collect();
    json!({"schema": "prova.etcd/1", "at_ns": run.now().as_nanos(), "keys": keys})
}
