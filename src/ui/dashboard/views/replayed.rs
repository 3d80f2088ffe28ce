//! The part of an explanation that comes from replays: the lines `cause:` and "What would have helped".

use crate::ask::{InvestigationResult, Remedy};
use crate::dashboard::page_model::{Block, ChainLink, Role, Target, Text};
use crate::dashboard::view_context::ViewContext;
use crate::narration::explanation::EarlierProblem;
use crate::narration::number_format::format_count;
use crate::scenario::settings;
use crate::ui_texts::dashboard::views::why::CauseViewText;
use crate::ui_texts::escaping::quote_word;
use crate::ui_texts::{Key as _, Lang};

const REMEDY_PREFIX: &str = "remedy/";

/// The replay results that are available so far for an explanation.
#[derive(Clone, Copy, Debug, Default)]
pub struct Replayed<'a> {
    /// Whether the replays are still running.
    pub is_searching: bool,
    /// The problem whose phases to show, once the subject's history is known.
    pub phases: Option<&'a EarlierProblem>,
    /// The causes and remedies, once the replays have ended.
    pub result: Option<&'a InvestigationResult>,
    /// The key that opens a remedy's fork, if there is such a key.
    pub fork_key: Option<&'a str>,
    /// The key that opens the whole causal chain, if there is such a key.
    pub why_key: Option<&'a str>,
    /// The `--set` values with which the run was made, and the remedies were measured.
    pub settings: &'a [String],
}

/// What a remedy gains, as a clause such as "315 fewer requests lost (846 instead of 1,161 in all)".
pub fn remedy_gain(remedy: &Remedy, lang: Lang) -> String {
    let saved = remedy.lost_before.saturating_sub(remedy.lost);
    let args = [("count", saved), ("after", remedy.lost), ("before", remedy.lost_before)];
    let args = args.map(|(name, count)| (name, format_count(lang, count)));
    let parts = [
        (remedy.passes, CauseViewText::Passes),
        (saved > 0, CauseViewText::FewerLostOfAll),
        (saved == 0 && !remedy.passes, CauseViewText::Repairs),
        (remedy.still_fails, CauseViewText::StillFails),
    ];
    let parts = parts.into_iter().filter(|(applies, _)| *applies);
    parts.map(|(_, key)| key.fill(lang, &args)).collect::<Vec<_>>().join("; ")
}

/// If `target` refers to a remedy, returns its index in the list of remedies.
pub fn remedy_index(target: &Target) -> Option<usize> {
    let Target::Named(name) = target else { return None };
    name.strip_prefix(REMEDY_PREFIX)?.parse().ok()
}

pub(super) fn line(depth: u32, role: Role, text: impl Into<String>) -> ChainLink {
    ChainLink { target: None, depth, at: String::new(), text: Text::new(role, text) }
}

/// The `cause:` lines. That no step is the cause tells a reader nothing that the diagnosis does not.
fn cause_lines(result: &InvestigationResult, cx: &ViewContext<'_>) -> Vec<String> {
    let mut named = result.clone();
    named.problems.retain(|problem| result.causes.status_of(problem) != "no-step");
    named.cause_lines(cx.run, cx.lang)
}

impl Replayed<'_> {
    /// Draws the causes and the remedies, or says that they are being searched for.
    pub(crate) fn blocks(self, cx: &ViewContext<'_>) -> Vec<Block> {
        self.cause_block(cx).into_iter().chain(self.remedy_blocks(cx)).collect()
    }

    pub(super) fn cause_block(self, cx: &ViewContext<'_>) -> Option<Block> {
        let Some(result) = self.result else {
            let notice = line(0, Role::Faint, CauseViewText::Replaying.text(cx.lang));
            return self.is_searching.then(|| Block::Chain(vec![notice]));
        };
        let causes = cause_lines(result, cx).into_iter();
        let causes: Vec<ChainLink> = causes.map(|cause| line(0, Role::Strong, cause)).collect();
        (!causes.is_empty()).then_some(Block::Chain(causes))
    }

    /// The run's `--set` options that `assignment` does not replace, each followed by a space.
    fn other_settings(self, assignment: &str) -> String {
        let name = |setting: &str| {
            settings::find(setting.split('=').next()?).ok().map(|found| found.full_name())
        };
        let others = self.settings.iter().filter(|setting| name(setting) != name(assignment));
        others.flat_map(|setting| ["--set ".to_owned(), quote_word(setting), " ".into()]).collect()
    }

    pub(super) fn remedy_blocks(self, cx: &ViewContext<'_>) -> Vec<Block> {
        let lang = cx.lang;
        let Some(result) = self.result else { return Vec::new() };
        let Some(heading) = result.remedies.heading(lang) else { return Vec::new() };
        let mut lines = Vec::new();
        for (index, remedy) in result.remedies.remedies.iter().enumerate() {
            let target = Some(Target::Named(format!("{REMEDY_PREFIX}{index}")));
            let change = super::capitalize_sentence(&remedy.change(lang), lang);
            let text = format!("{change}: {}", remedy_gain(remedy, lang));
            lines.push(ChainLink { target, ..line(0, Role::Plain, text) });
            let earlier = remedy.assignment().map(|new| self.other_settings(new));
            let earlier = earlier.unwrap_or_default();
            let commands = remedy.command_lines(lang).into_iter();
            lines.extend(commands.map(|command| line(1, Role::Faint, earlier.clone() + &command)));
        }
        let key = self.fork_key.filter(|_| !lines.is_empty());
        let hint = key.map(|key| CauseViewText::Fork.fill(lang, &[("key", key)]));
        lines.extend(result.remedies.remark(lang).map(|remark| line(0, Role::Plain, remark)));
        lines.extend(hint.map(|hint| line(0, Role::Accent, hint)));
        let heading = Text::new(Role::Title, heading.trim_end_matches(':'));
        vec![Block::Heading(heading), Block::Chain(lines)]
    }
}
