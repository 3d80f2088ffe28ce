//! Reports an expectation that had no sample to examine, whether it held or not.

use crate::judge::MissingSample;
use crate::kernel::SimTime;
use crate::scenario::expect::predicate::Predicate;
use crate::scenario::steps::Action;
use crate::verdict::Untested;
use crate::wire::etcd::{EtcdRequest, RequestOp};

use super::messages;
use super::object_history::ObjectHistory;

pub(super) fn check(number: usize, history: &ObjectHistory<'_>) -> Option<Untested> {
    match history.run.missing_sample(number)? {
        MissingSample::Request => Some(messages::NO_REQUEST.with(&[])),
        MissingSample::Answer(bound) => Some(messages::NO_ANSWER.with(&[("name", &bound)])),
        MissingSample::Predicate(leaf, at) => describe_predicate(&leaf, at, history),
    }
}

fn describe_predicate(
    leaf: &Predicate,
    at: SimTime,
    history: &ObjectHistory<'_>,
) -> Option<Untested> {
    if let Predicate::Data(spec) = leaf {
        return Some(messages::NO_READY_POD.with(&[("name", &spec.of)]).at(spec.of.span));
    }
    if let Predicate::Field(spec) = leaf {
        let found = messages::NO_NUMBER.with(&[("path", &spec.path), ("name", &spec.of)]);
        return Some(found.at(spec.path.span));
    }
    if let Predicate::Linearizable(spec) = leaf {
        let keys =
            history.commands().filter_map(|command| command.etcd_request()).flat_map(keys_of);
        let found = messages::NO_READ.unless_known(&spec.key, keys);
        return found
            .or_else(|| Some(messages::NO_READ_YET.with(&[("name", &spec.key), ("at", &at)])));
    }

    let has_load = history.actions().any(|action| matches!(action, Action::EtcdLoad(_)));
    let Predicate::Holds(spec) = leaf else {
        let message = if has_load { messages::NO_SERVING_SAMPLE } else { messages::NO_LOAD };
        return Some(message.with(&[("name", &"etcd(serving)"), ("at", &at)]));
    };
    let property = spec.property.as_ref()?;
    let message = if has_load { messages::NO_PROPERTY_SAMPLE } else { messages::NO_LOAD };
    Some(message.with(&[("name", property), ("at", &at)]).at(property.span))
}

/// The keys that a request reads or writes. Of a range, only the first is listed.
fn keys_of(request: &EtcdRequest) -> Vec<&str> {
    if let EtcdRequest::Range(read) = request {
        return vec![read.range.key.as_str()];
    } else if let EtcdRequest::Put(put) = request {
        return vec![put.key.as_str()];
    } else if let EtcdRequest::DeleteRange(delete) = request {
        return vec![delete.range.key.as_str()];
    }
    let EtcdRequest::Txn(txn) = request else { return Vec::new() };
    let operations = txn.success.iter().chain(&txn.failure).filter_map(|op| match op {
        RequestOp::Range(read) => Some(&read.range.key),
        RequestOp::Put(put) => Some(&put.key),
        RequestOp::DeleteRange(delete) => Some(&delete.range.key),
        RequestOp::Txn(_) => None,
    });
    let compared = txn.compare.iter().map(|compare| &compare.range.key);
    compared.chain(operations).map(|key| key.as_str()).collect()
}
