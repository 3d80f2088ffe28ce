//! Looks up the time range and the dashboard view of each animated scene in the book.

use prova_book::STAGES;

use crate::kernel::SimTime;
use crate::scenario::scalar_types::Duration;
use crate::scenario::syntax_tree::SyntaxNode;

use super::chapter::{ChapterPassage, PassageKind};
use super::lesson_steps::WatchStep;
use crate::assets::embedded_assets::is_displaced;
use crate::assets::ron_loader::RonLoader;

/// Returns the segment of the run that an animated scene in the book shows. Unless the chapter says when to
/// stop, a prediction's result stops at the time of the scene's still image, because most scenes continue
/// until the cluster has recovered.
pub(super) fn build_stage_watch_step(
    chapter: &str,
    passage: &ChapterPassage,
    is_result: bool,
) -> Option<WatchStep> {
    let PassageKind::Stage(name, bookmark) = &passage.kind else { return None };
    let number = chapter.split('-').next()?;
    if is_displaced(&format!("book/stages/{number}.ron")) {
        return None;
    }
    let text = STAGES.get_file(format!("{number}.ron"))?.contents_utf8()?;
    let mut reading = RonLoader::default();
    let file = reading.add_source_file("", text);
    let tree = reading.parse_tree(file)?;
    let mut stages = tree.get("stages")?.items().iter();
    let stage =
        stages.find(|stage| stage.get("id").and_then(|id| id.text()) == Some(name.as_str()))?;
    let field = |key: &str| stage.get(key).and_then(|value| value.text()).map(str::to_owned);
    let from = field("from")?.parse::<Duration>().ok().map(|from| SimTime::ZERO + from.0);
    let shows_member = |lane: &SyntaxNode| {
        let source = lane.get("shows").and_then(|shows| text.get(shows.span.start..));
        source.is_some_and(|source| source.starts_with("member(") || source.starts_with("disk("))
    };
    let is_raft = stage.get("lanes")?.items().iter().any(shows_member);
    let mut marks = passage.marks.clone();
    marks.view = marks.view.or_else(|| is_raft.then(|| "raft".to_owned()));
    let end = if is_result { "still" } else { "until" };
    let to = bookmark.clone().or_else(|| field(if marks.shows.is_empty() { end } else { "from" }));
    Some(WatchStep { scenario: field("run")?, from, to, marks, ..WatchStep::default() })
}
