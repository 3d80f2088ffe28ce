//! Chooses the writes of `etcdctl` that the Raft logs show, and words them.
//!
//! Invariant: no value of a key under `/registry` is shown, because it may be a Secret's.

use crate::dashboard::picture::{ElectionRow, LoggedWrite, elide};
use crate::dashboard::view_context::ViewContext;
use crate::etcd::Member;
use crate::kernel::StableSort as _;
use crate::observe::election_log::EtcdctlWrite;
use crate::raft::Position;
use crate::ui_texts::dashboard::views::election::{ElectionStep, LoggedWriteText};
use crate::ui_texts::escaping::escape_unprintable;
use crate::ui_texts::{Key as _, Lang};
use crate::wire::etcd::{
    Compare, CompareOp, CompareTarget, KeyRange, Mutation, PutRequest, RangeEnd, RequestOp,
    TxnRequest, Value,
};

use super::RECENT;

/// The number of characters that are kept at each end of a longer key or value.
const KEPT_CHARS: usize = 60;

/// The writes that are in a member's log or have just been erased, the most important first. Those that the most
/// up-to-date log lacks alternate with those that it has, so that a value that loses is shown beside one that wins.
pub(super) fn writes_by_priority(cx: &ViewContext<'_>, rows: &[ElectionRow]) -> Vec<LoggedWrite> {
    let nodes = || cx.run.sim().world().etcd().map(Member::node);
    let Some(newest) = nodes().max_by_key(|node| (node.last().term, node.last().index)) else {
        return Vec::new();
    };
    let erasure = rows.iter().rfind(|row| row.step == ElectionStep::Erased);
    let mut losing: Vec<LoggedWrite> = Vec::new();
    let mut kept: Vec<LoggedWrite> = Vec::new();
    for recorded in cx.seen.elections.etcdctl_writes().rev() {
        let Position { index, term } = recorded.entry;
        let is_erased = erasure.is_some_and(|row| row.entries.contains(&recorded.entry));
        if !is_erased && nodes().all(|node| node.term_at(index) != Some(term)) {
            continue;
        }
        let Some(mut write) = describe(cx.lang, recorded) else { continue };
        let is_settled =
            nodes().all(|node| node.term_at(index) == Some(term) && node.commit() >= index);
        write.is_current = !is_settled || cx.run.now().since(recorded.at) <= RECENT;
        if newest.term_at(index) == Some(term) { kept.push(write) } else { losing.push(write) }
    }

    losing.stable_sort_by_key(|write| kept.iter().all(|rival| rival.key != write.key));
    if let Some(first) = losing.first()
        && let Some(rival) = kept.iter().position(|write| write.key == first.key)
    {
        kept[..=rival].rotate_right(1);
    }
    let ranked = losing.into_iter().enumerate().chain(kept.into_iter().enumerate());
    let mut ranked: Vec<(usize, LoggedWrite)> = ranked.collect();
    ranked.stable_sort_by_key(|(rank, _)| *rank);
    ranked.into_iter().map(|(_, write)| write).collect()
}

/// The first write of `etcdctl` among these entries.
pub(super) fn write_among(cx: &ViewContext<'_>, entries: &[Position]) -> Option<LoggedWrite> {
    let writes = cx.seen.elections.etcdctl_writes();
    writes.filter(|write| entries.contains(&write.entry)).find_map(|write| describe(cx.lang, write))
}

/// Returns `None` for a write that touches only Kubernetes' keys.
fn describe(lang: Lang, write: &EtcdctlWrite) -> Option<LoggedWrite> {
    let mutation = &write.command.mutation;
    if let Mutation::Put(put) = mutation {
        describe_put(write.entry, put)
    } else if let Mutation::DeleteRange(delete) = mutation {
        describe_delete(write.entry, &delete.range)
    } else if let Mutation::Txn(txn) = mutation {
        describe_txn(lang, write.entry, txn)
    } else {
        None
    }
}

fn is_kubernetes_key(key: &str) -> bool {
    key.strip_prefix("/registry").is_some_and(|rest| rest.is_empty() || rest.starts_with('/'))
}

fn new_write(entry: Position, verb: &str, key: &str) -> Option<LoggedWrite> {
    if is_kubernetes_key(key) {
        return None;
    }
    let (verb, key) = (verb.to_owned(), quote(key));
    Some(LoggedWrite { entry, verb, key, value: None, rest: String::new(), is_current: false })
}

fn describe_put(entry: Position, put: &PutRequest) -> Option<LoggedWrite> {
    if put.ignore_value {
        let rest = " --ignore-value".to_owned();
        return Some(LoggedWrite { rest, ..new_write(entry, "put ", &put.key)? });
    }
    Some(LoggedWrite { value: Some(quote_value(&put.value)), ..new_write(entry, "", &put.key)? })
}

fn describe_delete(entry: Position, range: &KeyRange) -> Option<LoggedWrite> {
    let rest = match &range.end {
        RangeEnd::Single => String::new(),
        RangeEnd::Until(end) => format!(" {}", quote(end)),
        RangeEnd::Prefix => " --prefix".to_owned(),
        RangeEnd::FromKey => " --from-key".to_owned(),
    };
    Some(LoggedWrite { rest, ..new_write(entry, "del ", &range.key)? })
}

/// An entry holds both branches of a transaction, and each member evaluates the comparisons when it applies the
/// entry. So the text has the condition, and not the outcome. It begins with the writes, which stay if it is shortened.
fn describe_txn(lang: Lang, entry: Position, txn: &TxnRequest) -> Option<LoggedWrite> {
    let describe_all = |operations: &[RequestOp]| -> Vec<LoggedWrite> {
        let describe = |operation: &RequestOp| match operation {
            RequestOp::Range(_) => None,
            RequestOp::Put(put) => describe_put(entry, put),
            RequestOp::DeleteRange(delete) => describe_delete(entry, &delete.range),
            RequestOp::Txn(nested) => describe_txn(lang, entry, nested),
        };
        operations.iter().filter_map(describe).collect()
    };
    let (success, failure) = (describe_all(&txn.success), describe_all(&txn.failure));
    let (key, writes, others) = match (success.is_empty(), failure.is_empty()) {
        (true, _) => (LoggedWriteText::Unless, failure, success),
        (false, true) => (LoggedWriteText::If, success, failure),
        (false, false) => (LoggedWriteText::IfElse, success, failure),
    };
    let (first, later) = writes.split_first()?;

    let mut rest = first.rest.clone();
    rest.extend(later.iter().map(|write| format!(", {}", write.text())));
    if !txn.compare.is_empty() {
        let conditions: Vec<String> = txn.compare.iter().map(describe_comparison).collect();
        let others: Vec<String> = others.iter().map(LoggedWrite::text).collect();
        let args = [("conditions", conditions.join(", ")), ("writes", others.join(", "))];
        rest = format!("{rest} ({})", key.fill(lang, &args));
    }
    Some(LoggedWrite { verb: format!("txn {}", first.verb), rest, ..first.clone() })
}

fn describe_comparison(compare: &Compare) -> String {
    let (field, operand) = match &compare.target {
        CompareTarget::Version(version) => ("version", version.to_string()),
        CompareTarget::Create(revision) => ("create", revision.to_string()),
        CompareTarget::Mod(revision) => ("mod", revision.to_string()),
        CompareTarget::Lease(lease) => ("lease", format!("{lease:x}")),
        CompareTarget::Value(_) if is_kubernetes_key(&compare.range.key) => ("value", "…".into()),
        CompareTarget::Value(value) => ("value", quote_value(value)),
    };
    let operator = match compare.op {
        CompareOp::Equal => "=",
        CompareOp::Greater => ">",
        CompareOp::Less => "<",
        CompareOp::NotEqual => "!=",
    };
    format!("{field}({}) {operator} {operand}", quote(&compare.range.key))
}

fn quote_value(value: &Value) -> String {
    value.as_text().map_or_else(|| "…".to_owned(), quote)
}

/// Makes a key or a value one printable line, in quotes if it could be mistaken for the text around it.
fn quote(text: &str) -> String {
    let text = elide(text, KEPT_CHARS, KEPT_CHARS);
    let is_plain = |ch: char| !ch.is_whitespace() && !matches!(ch, '"' | '=' | '\\');
    if !text.is_empty() && text.chars().all(is_plain) {
        return escape_unprintable(&text).into_owned();
    }
    let mut quoted = String::from('"');
    for ch in text.chars() {
        match ch {
            '"' | '\\' | '\n' | '\r' | '\t' => quoted.extend(ch.escape_default()),
            _ => quoted.push(ch),
        }
    }
    escape_unprintable(&(quoted + "\"")).into_owned()
}
