//! Checks the client history of an etcd key for linearizability.
//!
//! A history is linearizable if the commands can be ordered so that each takes effect between its start and
//! end, and each read returns the latest write.
//! Source: Herlihy and Wing, "Linearizability: A Correctness Condition for Concurrent Objects" (1990);
//! etcd-io/etcd:tests/robustness/validate checks the same property.
//!
//! Simplified: checks one key, written only by `etcdctl`. Only the writes of a transaction count, and a
//! leased key may expire at any later time.

mod search;

use crate::observe::EtcdctlOperation;
use crate::observed_value::ObservedValue;
use crate::predicate_evaluation::Evaluation;
use crate::scenario::expect::predicate::Linearizable;
use crate::wire::etcd::{EtcdRequest, NO_LEASE, PutRequest, RangeRequest, RequestOp};

/// A read or write of the checked key.
#[derive(Clone, Copy, Debug)]
struct KeyOperation<'h> {
    command: &'h str,
    writes: bool,
    /// The value written or read. `None` means that the key does not exist.
    value: Option<&'h str>,
    began: u64,
    /// `None` for a failed or pending write, which may take effect at any later time, or never.
    ended: Option<u64>,
}

/// Whether the key's history is linearizable and, if not, the first impossible read.
///
/// A history with no completed read is trivially linearizable.
pub(super) fn check_linearizable<'h>(
    spec: &Linearizable,
    history: impl Iterator<Item = (&'h EtcdctlOperation, &'h EtcdRequest)>,
) -> Evaluation {
    let mut calls = Vec::new();
    for (operation, request) in history {
        if !spec.without.as_ref().is_some_and(|part| operation.command.contains(part.as_str())) {
            add_calls(&mut calls, (operation, request), &spec.key);
        }
    }
    if calls.iter().all(|call| call.writes) {
        return Evaluation::new(true, ObservedValue::NotSeen);
    }
    match search::first_impossible_read(&calls) {
        Some(read) => {
            let observed = ObservedValue::ImpossibleRead {
                command: read.command.to_owned(),
                value: read.value.map(str::to_owned),
            };
            Evaluation::new(false, observed)
        }
        None => Evaluation::new(true, ObservedValue::Seen),
    }
}

/// Adds a command's operations on `key`. Unanswered reads are ignored.
fn add_calls<'h>(
    calls: &mut Vec<KeyOperation<'h>>,
    (operation, request): (&'h EtcdctlOperation, &'h EtcdRequest),
    key: &str,
) {
    let answer = operation.ended.as_ref();
    let answer = answer.and_then(|(at, outcome)| Some((*at, outcome.as_ref().ok()?.as_str())));
    let (command, ended) = (operation.command.as_str(), answer.map(|(at, _)| at));
    let deletion =
        KeyOperation { command, writes: true, value: None, began: operation.began, ended };
    let add_put = |calls: &mut Vec<KeyOperation<'h>>, put: &'h PutRequest| {
        if *put.key == *key {
            calls.extend(
                (!put.ignore_value)
                    .then(|| KeyOperation { value: put.value.as_text(), ..deletion }),
            );
            calls.extend(
                (put.lease != NO_LEASE).then_some(KeyOperation { ended: None, ..deletion }),
            );
        }
    };
    if let EtcdRequest::Put(put) = request {
        add_put(calls, put);
    } else if let EtcdRequest::DeleteRange(delete) = request {
        calls.extend(delete.range.contains(key).then_some(deletion));
    } else if let (EtcdRequest::Range(read), Some((_, text))) = (request, answer) {
        calls.extend(parse_read_value(read, text, key).map(|value| KeyOperation {
            writes: false,
            value,
            ..deletion
        }));
    } else if let EtcdRequest::Txn(txn) = request {
        // Without a response, either branch may have run.
        let may_have_run = |word: &str| answer.is_none_or(|(_, text)| text.starts_with(word));
        let branches = [("SUCCESS", &txn.success), ("FAILURE", &txn.failure)];
        for op in
            branches.into_iter().filter(|(word, _)| may_have_run(word)).flat_map(|branch| branch.1)
        {
            if let RequestOp::Put(put) = op {
                add_put(calls, put);
            } else if let RequestOp::DeleteRange(delete) = op {
                calls.extend(delete.range.contains(key).then_some(deletion));
            }
        }
    }
}

/// Parses the key's value from a read's output. `None` if the read does not return the current value.
fn parse_read_value<'h>(read: &RangeRequest, text: &'h str, key: &str) -> Option<Option<&'h str>> {
    let is_full_read = !read.keys_only && !read.count_only && read.limit == 0 && read.revision == 0;
    let value = |pair: &'h str| match pair.strip_prefix(key)? {
        "" => Some(""),
        rest => rest.strip_prefix("  "),
    };
    (is_full_read && read.range.contains(key)).then(|| {
        if read.range.is_single() { value(text) } else { text.split("; ").find_map(value) }
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::wire::etcdctl_commands::{EtcdctlCommandLine, EtcdctlRequest};

    /// Each entry is (command, start, end, response). The response `!` is an error.
    fn is_linearizable(history: &[(&str, u64, u64, &str)]) -> bool {
        let operation =
            |&(words, began, ended, answer): &(&str, u64, u64, &str)| EtcdctlOperation {
                command: format!("etcdctl {words}").into(),
                began,
                ended: Some((
                    ended,
                    if answer == "!" { Err(answer.into()) } else { Ok(answer.into()) },
                )),
            };
        let history: Vec<EtcdctlOperation> = history.iter().map(operation).collect();
        let request = |op: &EtcdctlOperation| match op
            .command
            .parse::<EtcdctlCommandLine>()
            .map(|parsed| parsed.request)
        {
            Ok(EtcdctlRequest::Plain(request)) => request,
            other => panic!("{other:?}"),
        };
        let requests: Vec<EtcdRequest> = history.iter().map(request).collect();
        let spec = Linearizable { key: "k".to_owned(), without: Some("--consistency=s".into()) };
        check_linearizable(&spec, history.iter().zip(&requests)).holds
    }

    #[test]
    fn read_sees_a_completed_write_and_may_see_a_concurrent_one() {
        let (first, second) = (("put k 1", 1, 2, "OK"), ("put k 2", 3, 8, "OK"));
        assert!(is_linearizable(&[
            first,
            second,
            ("get k", 4, 5, "k  1"),
            ("get k", 6, 7, "k  2")
        ]));
        assert!(!is_linearizable(&[
            first,
            second,
            ("get k", 4, 5, "k  2"),
            ("get k", 6, 7, "k  1")
        ]));
        assert!(!is_linearizable(&[first, second, ("get k", 9, 10, "k  1")]));
        assert!(!is_linearizable(&[first, ("get k", 9, 10, "0 keys")]));
        assert!(is_linearizable(&[first, ("del k", 3, 4, "1"), ("get k", 9, 10, "0 keys")]));
    }

    #[test]
    fn stale_prefix_read_is_not_linearizable() {
        let (first, second) = (("put k 1", 1, 2, "OK"), ("put k 2", 3, 4, "OK"));
        assert!(is_linearizable(&[first, second, ("get k --prefix", 5, 6, "k  2; kk  1")]));
        assert!(!is_linearizable(&[first, second, ("get k --prefix", 5, 6, "k  1; kk  2")]));
    }

    #[test]
    fn failed_write_is_linearizable_unless_reverted_after_being_read() {
        let (first, lost) = (("put k 1", 1, 2, "OK"), ("put k 2", 3, 4, "!"));
        assert!(is_linearizable(&[first, lost, ("get k", 5, 6, "k  1")]));
        assert!(is_linearizable(&[first, lost, ("get k", 5, 6, "k  1"), ("get k", 7, 8, "k  2")]));
        assert!(!is_linearizable(&[first, lost, ("get k", 5, 6, "k  2"), ("get k", 7, 8, "k  1")]));
    }

    #[test]
    fn transaction_applies_only_the_executed_branch() {
        let (first, txn) = (("put k 1", 1, 2, "OK"), "txn <<< value(k) = 1; ; put k 2; ; del k");
        for (answer, possible) in [("SUCCESS; OK", "2"), ("FAILURE; 1", "-"), ("!", "12-")] {
            for (mark, read) in [("1", "k  1"), ("2", "k  2"), ("-", "0 keys")] {
                let history = [first, (txn, 3, 4, answer), ("get k", 5, 6, read)];
                assert_eq!(
                    is_linearizable(&history),
                    possible.contains(mark),
                    "{answer}, then {read}"
                );
            }
        }
    }

    #[test]
    fn checker_handles_quoted_values_and_lease_expiry() {
        assert!(is_linearizable(&[("put k 'a; b'", 1, 2, "OK"), ("get k", 3, 4, "k  a; b")]));
        let (leased, missing) = (("put k 1 --lease=$lease", 1, 2, "OK"), ("get k", 3, 4, "0 keys"));
        assert!(is_linearizable(&[leased, missing]));
        assert!(!is_linearizable(&[leased, missing, ("get k", 5, 6, "k  1")]));
    }

    #[test]
    fn a_history_without_a_read_of_the_key_is_linearizable() {
        assert!(is_linearizable(&[]));
        let first = ("put k 1", 1, 2, "OK");
        assert!(is_linearizable(&[first, ("get k", 3, 4, "!"), ("get other", 5, 6, "0 keys")]));
        assert!(is_linearizable(&[
            first,
            ("get k --consistency=s", 3, 4, "0 keys"),
            ("get k", 5, 6, "k  1")
        ]));
    }
}
