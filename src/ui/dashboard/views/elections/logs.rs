//! Aligns the members' Raft logs, and omits the entries that are far from every log's end and commit index.

use crate::dashboard::picture::ElectionRow;
use crate::dashboard::view_context::ViewContext;
use crate::dashboard::views::raft_election::visible_log_index_range;
use crate::etcd::Member;
use crate::kernel::OrderedSet;
use crate::raft::Index;
use crate::ui_texts::Key as _;
use crate::ui_texts::dashboard::views::election::{ElectionStep, ElectionText};

/// The number of columns, including the gaps.
const COLUMNS: usize = 9;

/// The index in each column. `None` stands for omitted entries.
pub(in crate::dashboard::views) fn log_columns(
    cx: &ViewContext<'_>,
    rows: &[ElectionRow],
) -> Vec<Option<Index>> {
    let nodes = || cx.run.sim().world().etcd().map(Member::node);
    let end = nodes().map(|node| node.last().index).max().unwrap_or(0);
    // In priority order: the entry that violates a property, the last indexes, the first entry that was
    // erased or is being followed, then the commit indexes.
    let anchors = visible_log_index_range(cx, 2).rev();
    let anchors = anchors.chain(nodes().map(|node| node.last().index));
    let writes = rows
        .iter()
        .filter(|row| matches!(row.step, ElectionStep::Erased | ElectionStep::Replicates));
    let anchors = anchors.chain(writes.filter_map(|row| Some(row.entries.first()?.index)));
    let anchors: Vec<Index> = anchors.chain(nodes().map(|node| node.commit())).collect();
    let neighbours = (0..COLUMNS as u64).flat_map(|distance| {
        anchors
            .iter()
            .flat_map(move |index| [index.saturating_sub(distance), index + distance.min(1)])
    });
    let mut shown = OrderedSet::new();
    for index in neighbours.filter(|index| (1..=end).contains(index)) {
        if shown.insert(index) && with_gaps(&shown).len() > COLUMNS {
            shown.remove(&index);
        }
    }
    with_gaps(&shown)
}

fn with_gaps(indexes: &OrderedSet<Index>) -> Vec<Option<Index>> {
    let mut columns: Vec<Option<Index>> = Vec::new();
    for index in indexes.iter() {
        if columns.last().is_some_and(|previous| *previous != Some(index - 1)) {
            columns.push(None);
        }
        columns.push(Some(*index));
    }
    columns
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
