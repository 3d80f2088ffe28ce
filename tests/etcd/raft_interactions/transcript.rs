//! Formats Prova's Raft values as they appear in upstream transcripts, and selects the lines to compare.

use prova_raft::{
    ConfChange, Data, Entry, Message, MessageBody, NodeId, Position, Progress, ProgressState,
    Snapshot,
};

/// A proposal and its text in upstream's format.
#[derive(Debug, Clone)]
pub(super) struct TestProposal {
    pub(super) text: String,
    pub(super) change: Option<ConfChange>,
}

impl Data for TestProposal {
    fn size(&self) -> u64 {
        self.text.size()
    }

    fn changes_members(&self) -> bool {
        self.change.is_some()
    }

    fn leaves_joint(&self) -> bool {
        self.change.as_ref().is_some_and(ConfChange::leaves_joint)
    }

    fn leave_joint() -> Option<Self> {
        Some(Self { text: "EntryConfChangeV2".to_owned(), change: Some(ConfChange::leave_joint()) })
    }
}

/// Drops log lines, captions, messages within one node, and headings with nothing below them.
pub(super) fn comparable_lines<'a>(lines: impl Iterator<Item = &'a str>) -> Vec<&'a str> {
    let mut selected: Vec<&str> = Vec::new();
    let mut heading = None;
    let mut in_local_entries = false;
    for line in lines.map(str::trim) {
        let route = line.split(' ').next().and_then(|word| word.split_once("->"));
        let is_local = route.is_some_and(|(from, to)| from == to || line.contains("Thread"));
        if is_local || in_local_entries {
            in_local_entries =
                if is_local { line.ends_with("Entries:[") } else { !line.starts_with(']') };
        } else if line.starts_with("> ") {
            heading = Some(line);
        } else if !is_noise(line) {
            selected.extend(heading.take());
            selected.push(line);
        }
    }
    selected
}

fn is_noise(line: &str) -> bool {
    const CAPTIONS: [&str; 9] = [
        "ok",
        "]",
        "Messages:",
        "Processing:",
        "Responses:",
        "no messages",
        "<empty Ready>",
        "Ready MustSync=false:",
        // Prova's `step` also drops a message from an unknown peer, but does not return an error.
        "raft: cannot step as peer not found",
    ];
    CAPTIONS.contains(&line)
        || ["DEBUG ", "INFO ", "WARN ", "ERROR "].iter().any(|level| line.starts_with(level))
}

/// Formats a field as ` name:value`, or returns an empty string if the value is zero.
pub(super) fn format_field(name: &str, value: u64) -> String {
    if value == 0 { String::new() } else { format!(" {name}:{value}") }
}

pub(super) fn format_entries<'a>(
    entries: impl IntoIterator<Item = &'a Entry<TestProposal>>,
) -> String {
    let line = |entry: &Entry<TestProposal>| {
        let text = entry.data().map_or("EntryNormal \"\"", |command| &command.text);
        format!("{}/{} {text}\n", entry.term, entry.index)
    };
    entries.into_iter().map(line).collect()
}

pub(super) fn format_snapshot(Snapshot { position, voters, .. }: &Snapshot<()>) -> String {
    let list = |ids: &[NodeId]| ids.iter().map(NodeId::to_string).collect::<Vec<_>>().join(" ");
    format!(
        "Index:{} Term:{} ConfState:Voters:[{}] VotersOutgoing:[{}] Learners:[{}] \
         LearnersNext:[{}] AutoLeave:{}",
        position.index,
        position.term,
        list(voters.ids()),
        list(voters.outgoing()),
        list(voters.learners()),
        list(voters.learners_next()),
        voters.auto_leave(),
    )
}

pub(super) fn format_message(
    Message { from, to, term, body }: &Message<TestProposal, ()>,
) -> String {
    let none = Position::default();
    let format_list = |list: &[Entry<TestProposal>]| match list.len() {
        0 => String::new(),
        1 => format!(" Entries:[{}]", format_entries(list).trim_end()),
        _ => format!(" Entries:[\n{}]", format_entries(list)),
    };
    let (log, rest) = match body {
        MessageBody::Append { prev, entries, commit } => {
            (*prev, format_field("Commit", *commit) + &format_list(entries))
        }
        MessageBody::AppendAccepted { index } => {
            (Position { index: *index, term: 0 }, String::new())
        }
        MessageBody::AppendRejected { rejected, hint } => (
            Position { index: *rejected, term: hint.term },
            format!(" Rejected (Hint: {})", hint.index),
        ),
        MessageBody::Heartbeat { commit, .. } => (none, format_field("Commit", *commit)),
        MessageBody::Vote { last, .. } => (*last, String::new()),
        MessageBody::VoteResponse { granted: false, .. } => {
            (none, " Rejected (Hint: 0)".to_owned())
        }
        MessageBody::Snapshot(image) => (none, format!("\nSnapshot: {}", format_snapshot(image))),
        MessageBody::Propose { data } => (none, format!(" Entries:[0/0 {}]", data.text)),
        MessageBody::VoteResponse { granted: true, .. }
        | MessageBody::HeartbeatResponse { .. }
        | MessageBody::TimeoutNow
        | MessageBody::TransferLeader { .. }
        | MessageBody::ReadIndex { .. }
        | MessageBody::ReadIndexResponse { .. } => (none, String::new()),
    };
    format!("{from}->{to} {} Term:{term} Log:{}/{}{rest}\n", body.name(), log.term, log.index)
}

pub(super) fn format_progress(id: NodeId, progress: &Progress, is_learner: bool) -> String {
    let pending =
        if let ProgressState::Snapshot { pending } = progress.state { pending } else { 0 };
    let flags = [
        (is_learner, " learner".to_owned()),
        (progress.is_paused(), " paused".to_owned()),
        (pending > 0, format!(" pendingSnap={pending}")),
        (!progress.recent_active, " inactive".to_owned()),
        (progress.inflight() > 0, format!(" inflight={}", progress.inflight())),
        (progress.is_inflight_full(), "[full]".to_owned()),
    ];
    let flags: String =
        flags.into_iter().filter_map(|(is_set, mark)| is_set.then_some(mark)).collect();
    let Progress { state, matched, next, .. } = progress;
    format!("{id}: {} match={matched} next={next}{flags}\n", state.name())
}
