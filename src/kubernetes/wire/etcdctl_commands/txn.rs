//! The standard input of `etcdctl txn`: comparisons, requests on success, requests on failure.
//!
//! An empty line ends each of the three sections. `;` also acts as a line break, so a transaction can be
//! written on one line.
//! Source: etcd-io/etcd:etcdctl/ctlv3/command/txn_command.go.

use super::arguments::{Error, UnconsumedFlags, next_word, parse_lease_id, split_words};
use crate::etcd::{Compare, CompareOp, CompareTarget, RequestOp, TxnRequest};

const MALFORMED: Error =
    "a comparison is value(KEY) = TEXT, or the same with version, create, mod or lease";

/// Splits a heredoc into the command before `<<WORD` and the body up to `WORD`.
pub(super) fn split_heredoc(text: &str) -> Option<(&str, &str)> {
    let (first, rest) = text.split_once('\n')?;
    let (line, mark) = first.split_once("<<").filter(|(_, mark)| !mark.starts_with('<'))?;
    let mark = mark.trim().trim_start_matches('-').trim().trim_matches(['"', '\'']);
    let (input, last) = rest.rsplit_once('\n').unwrap_or(("", rest));
    Some((line, if last.trim() == mark { input } else { rest }))
}

/// Splits the input into lines and removes trailing empty lines.
pub(super) fn split_lines(input: &str) -> Vec<&str> {
    let (mut quote, mut is_escaped, mut begins_word) = (None, false, true);
    let ends_line = |ch: char| {
        let ends = ch == '\n' || ch == ';' && quote.is_none();
        if ends || quote == Some(ch) && !is_escaped {
            quote = None;
        } else if quote.is_none() && begins_word && matches!(ch, '"' | '\'') {
            quote = Some(ch);
        }
        is_escaped = !is_escaped && ch == '\\' && quote == Some('"');
        begins_word = ends || ch == '(' || ch.is_whitespace();
        ends
    };
    let mut lines: Vec<&str> = input.split(ends_line).map(str::trim).collect();
    while lines.pop_if(|line| line.is_empty()).is_some() {}
    lines
}

pub(super) fn parse(lines: &[&str]) -> Result<TxnRequest, Error> {
    if lines.is_empty() {
        return Err("txn needs its input: txn <<< value(k) = 1; ; put k 2; ; get k");
    }
    let mut parts = lines.split(|line| line.is_empty());
    let mut part = || parts.next().unwrap_or_default().iter().copied();
    let txn = TxnRequest {
        compare: part().map(parse_compare).collect::<Result<_, _>>()?,
        success: part().map(parse_request).collect::<Result<_, _>>()?,
        failure: part().map(parse_request).collect::<Result<_, _>>()?,
    };
    if parts.next().is_some() {
        return Err("a txn has three parts: comparisons, success requests, failure requests");
    }
    Ok(txn)
}

/// Source: etcd-io/etcd:etcdctl/ctlv3/command/txn_command.go, `ParseCompare`.
fn parse_compare(line: &str) -> Result<Compare, Error> {
    if matches!(line.split_whitespace().next(), Some("get" | "put" | "del")) {
        return Err(
            "an empty line, or `; ;`, ends the comparisons: txn <<< value(k) = 1; ; put k 2",
        );
    }
    let (field, rest) = line.split_once('(').ok_or(MALFORMED)?;
    let (key, rest) = next_word(rest, |ch| ch == ')')?;
    let rest = split_words(rest.strip_prefix(')').ok_or(MALFORMED)?)?;
    let [relation, value] = rest.as_slice() else { return Err(MALFORMED) };
    let relation = match relation.as_str() {
        "=" => CompareOp::Equal,
        "!=" => CompareOp::NotEqual,
        "<" => CompareOp::Less,
        ">" => CompareOp::Greater,
        _ => return Err("a comparison has =, !=, < or >"),
    };
    let number = || value.parse().map_err(|_| "a version or a revision is a number");
    let target = match field {
        "ver" | "version" => CompareTarget::Version(number()?),
        "c" | "create" => CompareTarget::Create(number()?),
        "m" | "mod" => CompareTarget::Mod(number()?),
        "val" | "value" => CompareTarget::Value(value.as_str().into()),
        "lease" => CompareTarget::Lease(parse_lease_id(value)?),
        _ => return Err(MALFORMED),
    };
    Ok(Compare::new(key.as_str(), relation, target))
}

fn parse_request(line: &str) -> Result<RequestOp, Error> {
    let (words, mut flags) = UnconsumedFlags::parse(line)?;
    let words: Vec<&str> = words.iter().map(String::as_str).collect();
    let request = flags.parse_operation(&words)?;
    flags.reject_unknown_flags().map(|()| request)
}
