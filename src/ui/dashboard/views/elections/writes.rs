//! The rows of the sequence diagram that follow a write: to the disks, to its commit, or to its erasure.

use crate::dashboard::color_palette::Tint;
use crate::dashboard::picture::{ArrowState, ElectionRow, LoggedWrite};
use crate::dashboard::view_context::ViewContext;
use crate::dashboard::views::raft_election::has_slow_disk;
use crate::kernel::{SimTime, StableSort as _};
use crate::narration::number_format::format_span;
use crate::observe::election_log::{ElectionEvent, TracedWrite};
use crate::raft::{Index, Position};
use crate::ui_texts::Key as _;
use crate::ui_texts::dashboard::views::election::{ElectionStep as Step, ElectionText};

use super::logged_writes::write_among;
use super::rows::RowBuilder;
use super::{Election, RECENT};

/// The longest name of an object in a label.
const MAX_NAME_CHARS: usize = 12;
/// The longest key and value in a label.
const MAX_WRITE_CHARS: usize = 16;

/// The write that the diagram shows instead of an election that ended long ago.
pub(in crate::dashboard::views) fn shown_write<'s>(
    cx: &ViewContext<'s>,
    election: &Election<'_>,
) -> Option<&'s TracedWrite> {
    let (now, write) = (cx.run.now(), cx.seen.elections.traced_write()?);
    let is_latest = election.events.last().is_none_or(|event| event.at < write.at);
    let is_slow = (0..write.saved.len()).any(|member| has_slow_disk(cx, member));
    (is_latest && is_slow && !election.is_recent(now) && now.since(write.at) <= RECENT)
        .then_some(write)
}

/// Says on how many disks the write is, and whether that is enough.
pub(in crate::dashboard::views) fn describe_write(
    cx: &ViewContext<'_>,
    write: &TracedWrite,
) -> String {
    let key = match write.committed {
        Some(_) => ElectionText::WriteCommitted,
        None => ElectionText::WriteWaits,
    };
    let saved = write.saved.iter().flatten().count();
    let args = [
        ("index", write.entry.index.to_string()),
        ("count", saved.to_string()),
        ("all", write.saved.len().to_string()),
    ];
    key.fill(cx.lang, &args)
}

fn short_text(write: &LoggedWrite) -> String {
    write.fit(|text| text.chars().count() <= MAX_WRITE_CHARS)
}

impl RowBuilder<'_, '_> {
    /// Adds the leader's request to append an entry.
    pub(super) fn add_write(
        &mut self,
        (at, leader): (SimTime, usize),
        step: Step,
        entry: Position,
        key: &str,
    ) -> &mut ElectionRow {
        let (name, key) = match write_among(self.cx, &[entry]) {
            Some(write) => (short_text(&write), write.text()),
            None => {
                let name = key.rsplit('/').next().unwrap_or(key);
                (name.chars().take(MAX_NAME_CHARS).collect(), key.to_owned())
            }
        };
        let draft = self.push((at, leader), step, None);
        draft.with("index", entry.index).with("object", name).with("key", key);
        draft.row.entries = vec![entry];
        &mut draft.row
    }

    /// Adds a new leader's first commit.
    pub(super) fn add_commit(&mut self, event: &ElectionEvent, index: Index) {
        let entry =
            self.latest_round(event.member).map(|round| Position { index, term: round.term });
        let draft = self.push((event.at, event.member), Step::Committed, None);
        draft.with("index", index).row.entries.extend(entry);
    }

    /// Adds the erasure of entries, and strikes out the write that was among them.
    pub(super) fn add_erasure(&mut self, event: &ElectionEvent, entries: &[Position]) {
        let Some((first, last)) = entries.first().zip(entries.last()) else { return };
        for row in self.drafts.iter_mut().map(|draft| &mut draft.row) {
            if (row.step, row.lane) == (Step::Unreplicated, event.member)
                && row.entries.iter().any(|entry| entries.contains(entry))
            {
                (row.is_struck_out, row.tint) = (true, Tint::Lost);
            }
        }
        let is_recent = self.cx.run.now().since(event.at) <= RECENT;
        let indexes = match first == last {
            true => first.index.to_string(),
            false => format!("{}–{}", first.index, last.index),
        };
        let write = write_among(self.cx, entries).as_ref().map(short_text);
        let draft = self.push((event.at, event.member), Step::Erased, None);
        match write {
            Some(write) => draft.with("index", format!("{indexes}, {write}")).with("object", write),
            None => draft.with("index", &indexes).with("object", &indexes),
        };
        draft.row.entries = if is_recent { entries.to_vec() } else { Vec::new() };
    }

    /// Adds the request, each member's sync and the commit of a write.
    pub(super) fn add_traced_write(&mut self, write: &TracedWrite) {
        let (cx, now) = (self.cx, self.cx.run.now());
        let node = |member: usize| Some(cx.run.sim().world().etcd_member(member)?.node());
        let has_entry = |member: &usize| {
            node(*member).is_some_and(|node| node.last().index >= write.entry.index)
        };
        let members = (0..write.saved.len()).filter(has_entry);
        let peers = members.clone().filter(|member| *member != write.leader);
        let peers = peers.map(|peer| (peer, ArrowState::Arrived)).collect();
        self.add_write((write.at, write.leader), Step::Replicates, write.entry, &write.key).peers =
            peers;
        for member in members.clone() {
            let Some(at) = write.saved[member] else { continue };
            let span = format_span(cx.lang, at.since(write.at));
            self.push((at, member), Step::EntrySaved, None).with("span", span);
        }
        if let Some(at) = write.committed {
            let draft = self.push((at, write.leader), Step::Committed, None);
            draft.with("index", write.entry.index).row.entries = vec![write.entry];
        }
        self.drafts.stable_sort_by_key(|draft| draft.row.at);
        for member in members.filter(|member| write.saved[*member].is_none()) {
            let Some(node) = node(member) else { continue };
            let unsaved = node.stable_index() + 1..=node.last().index;
            let entries = unsaved.filter_map(|index| Some(node.entry(index)?.position()));
            self.push((now, member), Step::SavingEntry, None).row.entries = entries.collect();
        }
    }
}
