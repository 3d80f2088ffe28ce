//! Formats entries, facts and messages for the transcripts.

use prova_raft::{Entry, MessageBody, NodeStateChange, Payload};

use super::RaftTestMessage;

pub(crate) fn payload_text(entry: &Entry<String>) -> String {
    match &entry.payload {
        Payload::Empty => "-".to_owned(),
        Payload::Normal(data) => data.clone(),
    }
}

/// Formats an index and its term, for example `7t3`.
pub(crate) fn format_position(position: prova_raft::Position) -> String {
    format!("{}t{}", position.index, position.term)
}

pub(crate) fn describe_entry(entry: &Entry<String>) -> String {
    format!("{} {}", format_position(entry.position()), payload_text(entry))
}

pub(crate) fn describe_fact(fact: NodeStateChange) -> String {
    match fact {
        NodeStateChange::BecameRole { role, term } => format!("is {} in term {term}", role.name()),
        NodeStateChange::LeaderChanged { leader: None, term } => {
            format!("knows no leader in term {term}")
        }
        NodeStateChange::LeaderChanged { leader: Some(leader), term } => {
            format!("follows leader {leader} in term {term}")
        }
        NodeStateChange::Voted { candidate, term } => {
            format!("votes for {candidate} in term {term}")
        }
        NodeStateChange::Appended { first, last, term } => {
            format!("appends {first}..={last} of term {term}")
        }
        NodeStateChange::Truncated { from } => format!("truncates from {from}"),
        NodeStateChange::Restored { index, term } => {
            format!("restores a snapshot at {index}t{term}")
        }
        NodeStateChange::Committed { to } => format!("commits to {to}"),
    }
}

pub(crate) fn describe_message(message: &RaftTestMessage) -> String {
    let head =
        format!("{}->{} {} term={}", message.from, message.to, message.body.name(), message.term);
    let rest = match &message.body {
        MessageBody::Append { prev, entries, commit } => {
            let entries: Vec<String> = entries.iter().map(describe_entry).collect();
            format!(" prev={} commit={commit} [{}]", format_position(*prev), entries.join(", "))
        }
        MessageBody::AppendAccepted { index } => format!(" matches to {index}"),
        MessageBody::AppendRejected { rejected, hint } => {
            format!(" rejects {rejected}, hint {}", format_position(*hint))
        }
        MessageBody::Heartbeat { commit, context } => {
            format!(
                " commit={commit}{}",
                context.map_or(String::new(), |c| format!(" read={}", c.0))
            )
        }
        MessageBody::HeartbeatResponse { context } => {
            context.map_or(String::new(), |context| format!(" read={}", context.0))
        }
        MessageBody::Vote { last, transfer, .. } => {
            let reason = if *transfer { " by transfer" } else { "" };
            format!(" last={}{reason}", format_position(*last))
        }
        MessageBody::VoteResponse { granted, .. } => {
            if *granted { " yes" } else { " no" }.to_owned()
        }
        MessageBody::Snapshot(snapshot) => {
            format!(" at {}: {}", format_position(snapshot.position), snapshot.data)
        }
        MessageBody::TimeoutNow => String::new(),
        MessageBody::TransferLeader { to } => format!(" to {to}"),
        MessageBody::Propose { data } => format!(" {data}"),
        MessageBody::ReadIndex { context } => format!(" read={}", context.0),
        MessageBody::ReadIndexResponse { context, index } => {
            format!(" read={} index={index}", context.0)
        }
    };
    head + &rest
}
