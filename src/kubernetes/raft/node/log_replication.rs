//! Log replication from the leader to one follower: appends, responses, snapshots.

use super::{Node, RoleState};
use crate::follower_progress::{AppendDue, ProgressState};
use crate::log_value_types::{Data, Entries, Index, NodeId, Position};
use crate::message::{MessageBody, ReadContext};

/// A batch of entries that can be reused for the next follower.
type SharedBatch<D> = Option<(Index, Entries<D>)>;

impl<D: Data, S: Clone> Node<D, S> {
    /// Sends the scheduled appends. Followers at the same index share one batch.
    pub(super) fn flush_appends(&mut self) {
        let RoleState::Leader(lead) = &mut self.state else { return };
        if !std::mem::take(&mut lead.due) {
            return;
        }
        let mut shared: SharedBatch<D> = None;
        for peer in 0..lead.progress.len() {
            let RoleState::Leader(lead) = &mut self.state else { return };
            let (to, progress) = &mut lead.progress[peer];
            let mut due = std::mem::replace(&mut progress.due, AppendDue::No);
            if *to == self.config.id {
                continue;
            }
            while due != AppendDue::No && self.send_append(peer, due, &mut shared) {
                due = AppendDue::IfEntries;
            }
        }
    }

    /// Sends one append, or a snapshot if the entries were compacted. Returns whether anything was sent.
    fn send_append(&mut self, peer: usize, due: AppendDue, shared: &mut SharedBatch<D>) -> bool {
        let RoleState::Leader(lead) = &mut self.state else { return false };
        let (to, progress) = &mut lead.progress[peer];
        let to = *to;
        if progress.is_paused() {
            return false;
        }
        let index = progress.next - 1;
        let Some(term) = self.log.term(index) else {
            return self.send_snapshot(peer);
        };
        let full = progress.state == ProgressState::Replicate && progress.is_inflight_full();
        let entries = match shared {
            // Send an empty append even when the window is full, to detect lost messages.
            _ if full => Entries::from([]),
            Some((from, entries)) if *from == progress.next => entries.clone(),
            Some(_) | None => {
                let entries =
                    self.log.copy_entries_from(progress.next, self.config.max_size_per_msg);
                *shared = Some((progress.next, entries.clone()));
                entries
            }
        };
        if entries.is_empty() && due != AppendDue::Always {
            return false;
        }
        let commit = self.log.committed_index();
        progress.record_sent_entries(entries.len() as Index, commit);
        self.send(to, MessageBody::Append { prev: Position { index, term }, entries, commit });
        true
    }

    fn send_snapshot(&mut self, peer: usize) -> bool {
        let RoleState::Leader(lead) = &mut self.state else { return false };
        let (to, progress) = &mut lead.progress[peer];
        let to = *to;
        // Do not send an expensive snapshot to an inactive member.
        if !progress.recent_active {
            return false;
        }
        let snapshot = self.log.snapshot().expect("a snapshot covers the compacted entries");
        progress.become_snapshot(snapshot.position.index);
        let body = MessageBody::Snapshot(snapshot.clone());
        self.send(to, body);
        true
    }

    /// Handles a follower's acknowledgement of the entries up to `index`.
    pub(super) fn handle_append_accepted(&mut self, from: NodeId, index: Index) {
        let first = self.log.first_index();
        let RoleState::Leader(lead) = &mut self.state else { return };
        let Some(progress) = lead.progress_mut(from) else { return };
        if index > self.log.last_position().index {
            return self.halt_with_failure(
                "a follower acknowledges entries that its leader does not have",
            );
        }
        progress.recent_active = true;
        let updated = progress.try_advance_match_index(index);
        let ends_probing = progress.state == ProgressState::Probe && progress.matched == index;
        if !(updated || ends_probing) {
            return;
        }
        match progress.state {
            ProgressState::Probe => progress.become_replicate(),
            // Resume sending entries once the leader's log contains everything that the follower still
            // needs, regardless of which snapshot the follower applied.
            ProgressState::Snapshot { .. } if progress.matched + 1 >= first => {
                progress.become_probe();
                progress.become_replicate();
            }
            ProgressState::Snapshot { .. } => {}
            ProgressState::Replicate => progress.free_inflight(index),
        }
        let committed = self.maybe_commit();
        let commit = self.log.committed_index();
        let RoleState::Leader(lead) = &mut self.state else { return };
        let can_bump =
            lead.progress_mut(from).is_some_and(|progress| progress.can_bump_commit(commit));
        lead.schedule_append(
            from,
            if can_bump && !committed { AppendDue::Always } else { AppendDue::IfEntries },
        );
        self.continue_transfer(from);
    }

    /// Probes an earlier index after a rejection, skipping terms that cannot match.
    pub(super) fn handle_append_rejected(&mut self, from: NodeId, rejected: Index, hint: Position) {
        let RoleState::Leader(lead) = &mut self.state else { return };
        let Some(progress) = lead.progress_mut(from) else { return };
        progress.recent_active = true;
        let next = match hint.term {
            0 => hint.index,
            term => self.log.find_conflict_by_term(hint.index, term).index,
        };
        if progress.try_rewind_next_index(rejected, next) {
            if progress.state == ProgressState::Replicate {
                progress.become_probe();
            }
            lead.schedule_append(from, AppendDue::Always);
        }
    }

    /// Marks the follower as active, and resends log entries if the follower is behind.
    pub(super) fn handle_heartbeat_response(&mut self, from: NodeId, context: Option<ReadContext>) {
        let last = self.log.last_position().index;
        let RoleState::Leader(lead) = &mut self.state else { return };
        let Some(progress) = lead.progress_mut(from) else { return };
        progress.recent_active = true;
        progress.resume();
        if progress.matched < last || progress.state == ProgressState::Probe {
            lead.schedule_append(from, AppendDue::Always);
        }
        if let Some(context) = context {
            self.confirm_reads(from, self.apply_context_match_bug(context));
        }
    }

    /// Reports that `to` is unreachable, which stops pipelining to it.
    pub fn report_unreachable(&mut self, to: NodeId) {
        let RoleState::Leader(lead) = &mut self.state else { return };
        if let Some(progress) = lead.progress_mut(to)
            && progress.state == ProgressState::Replicate
        {
            progress.become_probe();
        }
    }

    /// Reports whether a snapshot was delivered to `to`.
    ///
    /// A delivered snapshot may not be applied yet, so appends resume only when the follower responds.
    pub fn report_snapshot(&mut self, to: NodeId, delivered: bool) {
        let RoleState::Leader(lead) = &mut self.state else { return };
        let Some(progress) = lead.progress_mut(to) else { return };
        if matches!(progress.state, ProgressState::Snapshot { .. }) {
            if delivered {
                progress.on_snapshot_delivered();
            } else {
                progress.on_snapshot_failed();
            }
        }
    }
}
