//! Resolves a chapter argument, which may be a number, an id or an id prefix.

use crate::scenario::did_you_mean::find_similar_words;
use crate::ui_texts::cli::CliMessage;
use crate::ui_texts::dashboard::guided_path::GuidedPathText;
use crate::ui_texts::{Key, fold_case_and_diacritics};

use super::exit_codes::CliExit;
use super::output::console::CliScreen;

pub(super) use crate::dashboard::hosting::{chapter_ids, find_chapter};

/// Returns the id of the chapter that `input` refers to.
///
/// Errors: the exit code, after reporting that no chapter matches.
pub(super) fn resolve_chapter(input: &str, screen: &mut CliScreen) -> Result<String, CliExit> {
    let ids = chapter_ids();
    find_chapter(input, &ids)
        .map(str::to_owned)
        .ok_or_else(|| report_unknown_id(GuidedPathText::NoChapter, input, &ids, screen))
}

/// Reports that `input` is not in `ids`, and suggests similar ids.
pub(super) fn report_unknown_id(
    message: impl Key,
    input: &str,
    ids: &[String],
    screen: &mut CliScreen,
) -> CliExit {
    let mut text = message.fill(screen.lang, &[("id", input)]);
    // Also match IDs without the chapter number, because users are more likely to remember a chapter's name.
    let slug = |id: &str| id.split_once('-').map_or(id, |(_, rest)| rest).to_owned();
    let slugs: Vec<String> = ids.iter().map(|id| slug(id)).collect();
    let candidates = ids.iter().chain(&slugs).map(String::as_str);
    let folded = fold_case_and_diacritics(input);
    let partial = ids.iter().filter(|id| folded.len() > 2 && id.contains(&folded)).cloned();
    let mut similar: Vec<String> = partial.collect();
    for name in find_similar_words(input, candidates) {
        let id = ids.iter().find(|id| **id == name || slug(id) == name);
        similar.extend(id.filter(|id| !similar.contains(*id)).cloned());
    }
    if similar.is_empty() {
        similar = ids.to_vec();
    }
    let hint = CliMessage::DidYouMean.fill(screen.lang, &[("names", similar.join(", "))]);
    text = format!("{text}\n  {hint}");
    screen.error(&format!("{}: {text}", CliMessage::Error.text(screen.lang)));
    CliExit::Usage
}

/// The book chapter to suggest for each scenario that no chapter mentions. Scenarios are matched by the
/// prefix of their name.
const RELATED_CHAPTERS: [(&str, &[&str]); 16] = [
    ("01", &["before-kubernetes", "with-kubernetes"]),
    ("04", &["api-flood", "asked-again", "stolen-node", "who-deleted"]),
    ("05", &["replication-controller"]),
    ("06", &["device", "extended-resources", "preemption"]),
    ("07", &["graceful-shutdown", "restart-rules"]),
    ("09", &["proxy-modes"]),
    ("11", &["etcd-"]),
    ("12", &["raft/", "two-managers"]),
    ("13", &["bugs/"]),
    ("15", &["node-shutdown", "node-upgrade"]),
    ("16", &["storage-capacity", "zonal-volume"]),
    ("17", &["scale"]),
    ("18", &["fault-tour", "own-cluster"]),
    ("19", &["cron-job"]),
    ("20", &["full-disk", "inodes-and-pids", "resize-pod"]),
    ("21", &["gateway", "ingress", "network-policy"]),
];

/// Returns the chapter with the most passages about a scenario, and the number of those passages. If no
/// chapter has any, returns the chapter that mentions the scenario most often.
pub(crate) fn chapter_of_scenario(scenario: &str) -> Option<(String, usize)> {
    let passage = format!("{{{{#an {scenario} ");
    let mentions = [
        format!("\"{scenario}\""),
        format!("`{scenario}`"),
        format!("run {scenario}`"),
        format!(" {scenario}: "),
        format!(" {scenario} \""),
    ];
    let relevance = |id: String| {
        let (_, text, _) = crate::course::chapter::chapter_source(&id, crate::ui_texts::Lang::Tr)?;
        let text = Some(text).filter(|text| text.contains(scenario))?;
        let mentioned: usize = mentions.iter().map(|mention| text.matches(mention).count()).sum();
        (mentioned > 0).then(|| ((text.matches(&passage).count(), mentioned), id))
    };
    let related = || {
        let covers = |names: &[&str]| names.iter().any(|name| scenario.starts_with(name));
        let (number, _) = RELATED_CHAPTERS.iter().find(|(_, names)| covers(names))?;
        Some(((0, 0), chapter_ids().into_iter().find(|id| id.starts_with(number))?))
    };
    let mentioning = chapter_ids().into_iter().rev().filter_map(relevance);
    let ((passages, _), id) = mentioning.max_by_key(|(score, _)| *score).or_else(related)?;
    Some((id, passages))
}
