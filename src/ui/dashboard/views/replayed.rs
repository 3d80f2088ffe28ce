//! The part of an explanation that comes from replays: the lines `cause:` and "What would have helped".

use crate::ask::InvestigationResult;
use crate::dashboard::page_model::{Block, ChainLink, Role, Target, Text};
use crate::dashboard::picture::Headline;
use crate::dashboard::view_context::ViewContext;
use crate::ui_texts::Key as _;
use crate::ui_texts::dashboard::views::why::CauseViewText;

const REMEDY_PREFIX: &str = "remedy/";

/// The replay results that are available so far for an explanation.
#[derive(Clone, Copy, Debug, Default)]
#[doc(hidden)]
pub struct Replayed<'a> {
    /// Whether the replays are still running.
    pub is_searching: bool,
    /// The causes and remedies, once the replays have ended.
    pub result: Option<&'a InvestigationResult>,
    /// The key that opens a remedy's fork, if there is such a key.
    pub fork_key: Option<&'a str>,
}

/// If `target` refers to a remedy, returns its index in the list of remedies.
pub(crate) fn remedy_index(target: &Target) -> Option<usize> {
    let Target::Named(name) = target else { return None };
    name.strip_prefix(REMEDY_PREFIX)?.parse().ok()
}

fn line(depth: u32, role: Role, text: impl Into<String>) -> ChainLink {
    ChainLink { target: None, depth, at: String::new(), text: Text::new(role, text) }
}

impl Replayed<'_> {
    /// Replaces the diagnosis' first reason, which replays may have ruled out, with the confirmed cause.
    pub(crate) fn correct_headline(self, headline: Headline, cx: &ViewContext<'_>) -> Headline {
        let is_decided = |result: &&InvestigationResult| {
            result.problems.iter().all(|problem| result.causes.status_of(problem) != "over-limit")
        };
        let causes =
            self.result.filter(is_decided).map(|result| result.cause_lines(cx.run, cx.lang));
        let Some(cause) = causes.into_iter().flatten().next() else { return headline };
        let more = if headline.more.is_empty() { headline.says } else { headline.more };
        Headline { says: super::capitalize_sentence(&cause, cx.lang), more, step: headline.step }
    }

    /// Draws the causes and the remedies, or says that they are being searched for.
    pub(crate) fn blocks(self, cx: &ViewContext<'_>) -> Vec<Block> {
        let lang = cx.lang;
        let Some(result) = self.result else {
            let notice = line(0, Role::Faint, CauseViewText::Replaying.text(lang));
            return self.is_searching.then(|| Block::Chain(vec![notice])).into_iter().collect();
        };
        let causes = result.cause_lines(cx.run, lang).into_iter();
        let causes: Vec<ChainLink> = causes.map(|cause| line(0, Role::Strong, cause)).collect();
        let mut blocks = Vec::from_iter((!causes.is_empty()).then_some(Block::Chain(causes)));
        let Some(heading) = result.remedies.heading(lang) else { return blocks };
        let mut lines = Vec::new();
        for (index, remedy) in result.remedies.remedies.iter().enumerate() {
            let target = Some(Target::Named(format!("{REMEDY_PREFIX}{index}")));
            lines.push(ChainLink { target, ..line(0, Role::Plain, remedy.text(lang)) });
            let commands = remedy.command_lines(lang).into_iter();
            lines.extend(commands.map(|command| line(1, Role::Faint, command)));
        }
        let key = self.fork_key.filter(|_| !lines.is_empty());
        let hint = key.map(|key| CauseViewText::Fork.fill(lang, &[("key", key)]));
        lines.extend(result.remedies.remark(lang).map(|remark| line(0, Role::Plain, remark)));
        lines.extend(hint.map(|hint| line(0, Role::Accent, hint)));
        let heading = Text::new(Role::Title, heading.trim_end_matches(':'));
        blocks.extend([Block::Heading(heading), Block::Chain(lines)]);
        blocks
    }
}
