//! Aligns the members' Raft logs, and omits the entries that are far from every log's end and commit index,
//! and hold no write of `etcdctl`.

use crate::dashboard::picture::{ElectionPicture, with_gaps};
use crate::dashboard::view_context::ViewContext;
use crate::dashboard::views::raft_election::visible_log_index_range;
use crate::etcd::Member;
use crate::kernel::OrderedSet;
use crate::raft::Index;
use crate::ui_texts::Key as _;
use crate::ui_texts::dashboard::views::election::{ElectionStep, ElectionText};

use super::logged_writes::writes_by_priority;

/// The number of columns, including the gaps.
const COLUMNS: usize = 9;
/// The number of writes that get a column however far they are from the logs' ends.
const MAX_DISTANT_WRITES: usize = 6;
/// So many of them come before the ends of the shorter logs and the commit indexes.
const FIRST_WRITES: usize = 3;
/// If the logs have writes, only so many entries lead up to each column that matters, so that the writes stand out.
const CONTEXT_BESIDE_WRITES: u64 = 2;

/// Chooses the picture's columns, and the writes in them.
pub(in crate::dashboard::views) fn choose_columns(
    cx: &ViewContext<'_>,
    picture: &mut ElectionPicture,
) {
    let nodes = || cx.run.sim().world().etcd().map(Member::node);
    let end = nodes().map(|node| node.last().index).max().unwrap_or(0);
    let mut writes = writes_by_priority(cx, &picture.rows);
    // An erased write can lie beyond the end of every log.
    let end = writes.iter().map(|write| write.entry.index).fold(end, Index::max);
    let distant = writes.iter().take(MAX_DISTANT_WRITES).map(|write| write.entry.index);
    // A distant write needs a gap too.
    let max_columns = COLUMNS + 2 * distant.len();

    // In priority order: the main writes, the entry that violates a property, the last indexes, the first entry
    // that was erased or is being followed, the commit indexes, then the other writes.
    let mut anchors: Vec<Index> = distant.clone().take(FIRST_WRITES).collect();
    anchors.extend(visible_log_index_range(cx, 2).rev());
    anchors.extend(nodes().map(|node| node.last().index));
    for row in &picture.rows {
        if matches!(row.step, ElectionStep::Erased | ElectionStep::Replicates) {
            anchors.extend(row.entries.first().map(|entry| entry.index));
        }
    }
    anchors.extend(nodes().map(|node| node.commit()));
    anchors.extend(distant.skip(FIRST_WRITES));
    let max_distance = if writes.is_empty() { COLUMNS as u64 - 1 } else { CONTEXT_BESIDE_WRITES };
    let neighbours = (0..=max_distance).flat_map(|distance| {
        anchors
            .iter()
            .flat_map(move |index| [index.saturating_sub(distance), index + distance.min(1)])
    });

    let mut shown = OrderedSet::new();
    for index in neighbours.filter(|index| (1..=end).contains(index)) {
        if !shown.insert(index) {
            continue;
        }
        if with_gaps(&shown).len() > max_columns {
            shown.remove(&index);
        } else {
            picture.column_priority.push(index);
        }
    }
    writes.retain(|write| shown.contains(&write.entry.index));
    picture.columns = with_gaps(&shown);
    picture.writes = writes;
}

/// States a member's commit index, and how its log differs from the most up-to-date one.
pub(in crate::dashboard::views) fn describe_log(cx: &ViewContext<'_>, member: &Member) -> String {
    let (lang, last) = (cx.lang, member.node().last());
    let nodes = cx.run.sim().world().etcd().map(Member::node);
    let newest = nodes.max_by_key(|node| (node.last().term, node.last().index));
    let newest = newest.unwrap_or(member.node());
    let text =
        ElectionText::CommittedTo.fill(lang, &[("index", member.node().commit().to_string())]);
    let behind = newest.last().index.saturating_sub(last.index);
    if last.index > newest.last().index
        || newest.term_at(last.index).is_some_and(|term| term != last.term)
    {
        format!("{text}, {}", ElectionText::Conflicts.text(lang))
    } else if behind > 0 {
        format!("{text}, {}", ElectionText::Behind.fill(lang, &[("count", behind.to_string())]))
    } else {
        text
    }
}
