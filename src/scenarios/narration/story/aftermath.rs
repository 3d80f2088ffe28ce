//! The part of a run's story that follows an action of the user.

use crate::LineSeverity;
use crate::api::Kind;
use crate::kernel::SimTime;
use crate::observe::FactKind;
use crate::runner::Run;
use crate::simulation_texts::story::StoryText;
use crate::simulation_texts::{Key as _, Lang};
use crate::wire::Note;

use super::load_changes::{load_lines, performed_load_changes};
use super::story_line::StoryLine;
use super::{Story, StoryEntry};

crate::simulation_texts::texts! {
    /// What the story says about the losses and the pods of a run that has not ended.
    enum AftermathText {
        StillLost { tr: "kayıplar sürüyor", en: "losses go on" },
        NoneLost { tr: "hiçbir istek kaybolmadı", en: "no request was lost" },
        NotScaled { tr: "pod sayısı değişmedi", en: "the number of pods has not changed" },
    }
}

/// The lines of the story from the user's action at `since` up to the run's current time. The action comes first.
/// A period that began earlier and lasts beyond the action, such as an outage, is told in full.
pub fn aftermath(run: &Run, since: SimTime, lang: Lang) -> Vec<StoryEntry> {
    let Some(observation) = run.seen() else { return Vec::new() };
    let mut story = Story::new(lang, run.plan());
    let mut load_changes = performed_load_changes(run);
    load_changes.retain(|(at, _)| *at <= run.now());
    story.load = load_lines(run.plan(), &load_changes, run.now(), lang);
    story.load.reverse();

    let (mut has_losses, mut has_acted) = (false, false);
    for (id, fact) in observation.facts.iter() {
        if fact.at >= since {
            if !std::mem::replace(&mut has_acted, true) {
                // Earlier rescales are not a part of this action's series.
                story.series.close(&mut story.timeline, (run, true), lang);
            }
            // This keeps the action from being merged into the line of an earlier one.
            story.timeline.last_step = story.timeline.last_step.max(since);
            has_losses |= matches!(&fact.what, FactKind::Noted(Note::Request(_)));
        }
        story.add_fact(id, fact, observation);
    }

    let mut lines = story.take_finished(run, true);
    // An outcome at the very time of the action, such as the election at which the clock stopped, preceded it.
    lines.retain(|line| line.to > since || line.to == since && line.outcome.is_none());
    lines.retain(|line| line.tone != LineSeverity::Mark);
    if let Some(action) = lines.iter().position(|line| line.is_step && line.from >= since) {
        lines[..=action].rotate_right(1);
    }
    // The first reaction of Kubernetes goes ahead of warnings that overlap it, so that a short card has room for it.
    let is_warning = |line: &StoryLine| line.tone == LineSeverity::Warning;
    let is_reaction = |line: &StoryLine| {
        !line.is_step && !is_warning(line) && line.message != StoryText::RequestsLost.pair()
    };
    if let Some(reaction) = lines.iter().position(is_reaction)
        && let Some(warning) = lines[..reaction].iter().skip(1).position(is_warning)
        && lines[reaction].from <= lines[warning + 1].to
    {
        lines[warning + 1..=reaction].rotate_right(1);
    }
    summarize_load_change(&mut lines, run);
    for clause in lines.iter_mut().flat_map(|line| &mut line.clauses) {
        if *clause == StoryText::StillLost.text(lang) {
            AftermathText::StillLost.text(lang).clone_into(clause);
        }
    }
    if !has_losses && !lines.is_empty() && !run.plan().traffic.is_empty() {
        let mut line = StoryLine::new(since, LineSeverity::Good, AftermathText::NoneLost, &[]);
        line.to = run.now();
        lines.push(line);
    }
    lines.into_iter().map(|line| story.entry(run, line)).collect()
}

/// After a change of the load, reduces the outcomes to the rescales and then the lost requests. The probe failures and
/// restarts of an overload would fill several pages.
fn summarize_load_change(lines: &mut Vec<StoryLine>, run: &Run) {
    let is_any = |line: &StoryLine, texts: [StoryText; 2]| {
        texts.iter().any(|text| line.message == text.pair())
    };
    let Some(action) = lines.first() else { return };
    let has_autoscaler =
        run.seen().is_some_and(|seen| seen.model.count(Kind::HorizontalPodAutoscaler) > 0);
    let is_load = action.is_step && is_any(action, [StoryText::LoadRises, StoryText::LoadFalls]);
    if !is_load || !has_autoscaler {
        return;
    }

    let since = action.from;
    let outcomes = lines.split_off(1).into_iter();
    let (rescales, others): (Vec<StoryLine>, Vec<StoryLine>) =
        outcomes.partition(|line| is_any(line, [StoryText::Grows, StoryText::Shrinks]));
    if rescales.is_empty() {
        let mut line = StoryLine::new(since, LineSeverity::Neutral, AftermathText::NotScaled, &[]);
        line.to = run.now();
        lines.push(line);
    }
    lines.extend(rescales);
    lines.extend(others.into_iter().filter(|line| line.tone == LineSeverity::Bad));
}
