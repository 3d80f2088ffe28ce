//! `prova explain FILE /registry/…`: shows etcd's keys as a tree, and a value as stored on disk.

use std::sync::Arc;

use serde_json::json;

use crate::lab::Run;
use crate::narration::etcd_key_tree::{self, Leaf};
use crate::texts::Key as _;
use crate::texts::cli::Keys;
use crate::wire::etcd::{KeyValue, NO_LEASE, stored_bytes};

use crate::cli::exit_codes::Exit;
use crate::cli::number_format;
use crate::cli::output::console::{Paint, Screen};

/// A folder with more keys than this is one line, unless it is the one that was asked for.
const SHOWN: usize = 12;

/// Shows what stands under a key or below a prefix.
pub(in crate::cli) fn show(run: &Run, prefix: &str, as_json: bool, screen: &mut Screen) -> Exit {
    let folder = prefix.trim_end_matches('/');
    let pairs = etcd_key_tree::inside(run.sim().world().stored_pairs(folder), folder);
    if as_json {
        screen.line(&to_json(&pairs, run).to_string());
        return Exit::Fine;
    }
    let lang = screen.lang;
    let at = ("at", number_format::moment(lang, run.now()));
    if pairs.is_empty() {
        let text = Keys::Nothing.fill(lang, &[at, ("key", prefix.to_owned())]);
        screen.line(&text);
        return Exit::Fine;
    }
    let count = ("count", number_format::count(lang, pairs.len() as u64));
    let title = Keys::Title.fill(lang, &[at, count, ("key", prefix.to_owned())]);
    screen.line(&screen.painted(&title, Paint::Bold));
    if let [only] = pairs.as_slice() {
        value(only, screen);
    } else {
        etcd_key_tree::tree(&pairs, folder, SHOWN).iter().for_each(|one| line(one, screen));
    }
    Exit::Fine
}

/// A folder, or a key with its revision.
fn line(line: &etcd_key_tree::Line<'_>, screen: &mut Screen) {
    let lang = screen.lang;
    let (indent, name) = ("  ".repeat(line.depth + 1), line.name);
    let more = match line.what {
        Leaf::Folder { is_open: true, .. } => return screen.line(&format!("{indent}{name}/")),
        Leaf::Folder { pairs, .. } => {
            Keys::Count.fill(lang, &[("count", number_format::count(lang, pairs.len() as u64))])
        }
        Leaf::Key(pair) => Keys::Revision.fill(lang, &numbers(pair)),
    };
    let slash = if matches!(line.what, Leaf::Folder { .. }) { "/" } else { "" };
    screen.line(&format!("{indent}{name}{slash}  {}", screen.painted(&more, Paint::Dim)));
}

/// One pair with its numbers and its bytes.
fn value(pair: &KeyValue, screen: &mut Screen) {
    let lang = screen.lang;
    screen.line(&format!("  {}", pair.key));
    let mut args = numbers(pair);
    args.push(("create", pair.create_revision.to_string()));
    screen.line(&format!("  {}", Keys::Numbers.fill(lang, &args)));
    if pair.lease != NO_LEASE {
        let lease = [("lease", format!("{:x}", pair.lease))];
        screen.line(&format!("  {}", Keys::Lease.fill(lang, &lease)));
    }
    screen.line("");
    screen.line(&screen.painted(Keys::Bytes.text(lang), Paint::Bold));
    screen.wrapped("  ", &stored_bytes(pair), Paint::Plain, 2);
}

fn numbers(pair: &KeyValue) -> Vec<(&'static str, String)> {
    vec![("revision", pair.mod_revision.to_string()), ("version", pair.version.to_string())]
}

fn to_json(pairs: &[Arc<KeyValue>], run: &Run) -> serde_json::Value {
    let keys = pairs.iter().map(|pair| {
        json!({
            "key": pair.key.as_str(), "create_revision": pair.create_revision,
            "mod_revision": pair.mod_revision, "version": pair.version, "lease": pair.lease,
            "bytes": stored_bytes(pair),
        })
    });
    let keys: Vec<serde_json::Value> = keys.collect();
    json!({"schema": "prova.etcd/1", "at_ns": run.now().as_nanos(), "keys": keys})
}
