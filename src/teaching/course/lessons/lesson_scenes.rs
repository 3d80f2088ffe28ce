//! Looks up the time range and the dashboard view of each animated scene in the book.

use prova_book::STAGES;

use crate::kernel::SimTime;
use crate::scenario::scalar_types::Duration;
use crate::scenario::syntax_tree::SyntaxNode;

use super::lesson_steps::WatchStep;
use crate::assets::embedded_assets::is_displaced;
use crate::assets::ron_loader::RonLoader;

/// The book's animated scenes in which a prediction's outcome is visible at the end of the run, rather than
/// at the time of the scene's still image.
const ANSWERED_AT_THE_END: [(&str, &str); 6] = [
    ("05", "kacan-olay"),
    ("10", "tarif"),
    ("12", "secim"),
    ("13", "iki-lider"),
    ("14", "sessizlik"),
    ("16", "silinen-talep"),
];

/// Returns the segment of the run that an animated scene in the book shows. For a prediction's result,
/// playback stops at the time of the scene's still image, because most scenes continue until the cluster has
/// recovered.
pub(super) fn build_stage_watch_step(
    chapter: &str,
    name: &str,
    view: Option<String>,
    is_result: bool,
) -> Option<WatchStep> {
    let number = chapter.split('-').next()?;
    if is_displaced(&format!("book/stages/{number}.ron")) {
        return None;
    }
    let text = STAGES.get_file(format!("{number}.ron"))?.contents_utf8()?;
    let mut reading = RonLoader::default();
    let file = reading.add_source_file("", text);
    let tree = reading.parse_tree(file)?;
    let mut stages = tree.get("stages")?.items().iter();
    let stage = stages.find(|stage| stage.get("id").and_then(|id| id.text()) == Some(name))?;
    let field = |key: &str| stage.get(key).and_then(|value| value.text()).map(str::to_owned);
    let from = field("from")?.parse::<Duration>().ok().map(|from| SimTime::ZERO + from.0);
    let is_still = is_result && !ANSWERED_AT_THE_END.contains(&(number, name));
    let shows_member = |lane: &SyntaxNode| {
        let source = lane.get("shows").and_then(|shows| text.get(shows.span.start..));
        source.is_some_and(|source| source.starts_with("member(") || source.starts_with("disk("))
    };
    let is_raft = stage.get("lanes")?.items().iter().any(shows_member);
    Some(WatchStep {
        view: view.or_else(|| is_raft.then(|| "raft".to_owned())),
        scenario: field("run")?,
        from,
        to: field(if is_still { "still" } else { "until" }),
        passage: vec![],
        answers: None,
    })
}
