//! The initial difference between two branches: a flag, a step, a user action or the random seed.

use crate::kernel::OrderedSet;
use crate::narration::number_format;
use crate::runner::Run;
use crate::scenario::plan::PlannedStep;
use crate::scenario::scalar_types::Duration;
use crate::scenario::settings;
use crate::scenario::steps::action_label;
use crate::ui_texts::dashboard::views::compare::BranchChangeText;
use crate::ui_texts::{Key as _, Lang};

/// One difference in the inputs, with a summary and a short note for each branch.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct BranchDifference {
    pub(super) summary: String,
    pub(super) notes: [String; 2],
}

/// All differences between the inputs of two runs.
pub(super) fn branch_differences(first: &Run, second: &Run, lang: Lang) -> Vec<BranchDifference> {
    let mut differences = flag_differences(first, second, lang);
    differences.extend(step_differences(first, second, lang));
    differences.extend(user_action_differences(first, second, lang));
    let seeds = [first, second].map(|run| run.sim().seed().to_string());
    if seeds[0] != seeds[1] {
        let args = [("old", seeds[0].as_str()), ("new", seeds[1].as_str())];
        differences.push(BranchDifference {
            summary: BranchChangeText::Seed.fill(lang, &args),
            notes: seeds.map(|seed| BranchChangeText::SeedNote.fill(lang, &[("seed", seed)])),
        });
    }
    differences
}

fn flag_differences(first: &Run, second: &Run, lang: Lang) -> Vec<BranchDifference> {
    let overrides = [first, second].map(|run| &run.plan().cluster.settings);
    let names: OrderedSet<&String> =
        overrides.iter().flat_map(|settings| settings.keys()).collect();
    let describe = |name: &String| {
        let setting = settings::find(name).ok()?;
        let value = |side: usize| overrides[side].get(name).unwrap_or(&setting.default).clone();
        let values = [value(0), value(1)];
        if values[0] == values[1] {
            return None;
        }
        let formatted = values.map(|value| format_flag_value(setting.flag, &value, lang));
        let args = [("old", formatted[0].as_str()), ("new", &formatted[1]), ("flag", setting.flag)];
        let summary = BranchChangeText::of_flag(setting.flag).fill(lang, &args);
        Some(BranchDifference { summary, notes: formatted })
    };
    names.into_iter().filter_map(describe).collect()
}

/// Formats a flag's value, adding a unit if it is a duration.
fn format_flag_value(flag: &str, value: &str, lang: Lang) -> String {
    if flag.ends_with("-seconds") {
        return format!("{value} s");
    }
    let starts = value.starts_with(|ch: char| ch.is_ascii_digit());
    let counts = value.chars().all(|ch| ch.is_ascii_digit());
    let span = value.parse::<Duration>().ok().filter(|_| starts && !counts);
    span.map_or_else(|| value.to_owned(), |span| number_format::compact_duration(lang, span.0))
}

/// Plan steps that only one of the runs has.
fn step_differences(first: &Run, second: &Run, lang: Lang) -> Vec<BranchDifference> {
    let (old, new) = (&first.plan().steps, &second.plan().steps);
    let is_same = |step: &PlannedStep, other: &PlannedStep| {
        step.at == other.at && step.action.value == other.action.value
    };
    let only_in = |from: &[PlannedStep],
                   others: &[PlannedStep],
                   key: BranchChangeText|
     -> Vec<BranchDifference> {
        let missing = from.iter().filter(|step| !others.iter().any(|other| is_same(step, other)));
        let describe = |step: &PlannedStep| {
            let name = action_label(step.action.value.word(), lang);
            let has_note = !step.note.is_empty() && lang == Lang::Tr;
            let label = if has_note { step.note.as_str() } else { name };
            let args = [
                ("at", number_format::format_timestamp(lang, step.at)),
                ("what", label.to_owned()),
            ];
            BranchDifference { summary: key.fill(lang, &args), notes: Default::default() }
        };
        missing.map(describe).collect()
    };
    let mut differences = only_in(old, new, BranchChangeText::Without);
    differences.extend(only_in(new, old, BranchChangeText::With));
    differences
}

/// User actions that only one of the runs has.
fn user_action_differences(first: &Run, second: &Run, lang: Lang) -> Vec<BranchDifference> {
    let describe_actions = |run: &Run| -> Vec<(String, String)> {
        let actions = run.actions().iter();
        actions
            .map(|(at, action)| (number_format::format_timestamp(lang, at), action.words.clone()))
            .collect()
    };
    let (old, new) = (describe_actions(first), describe_actions(second));
    let only_in = |from: &[(String, String)],
                   others: &[(String, String)],
                   key: BranchChangeText|
     -> Vec<BranchDifference> {
        let missing = from.iter().filter(|action| !others.contains(action));
        let describe = |(at, label): &(String, String)| {
            let summary = key.fill(lang, &[("at", at.as_str()), ("what", label)]);
            BranchDifference { summary, notes: Default::default() }
        };
        missing.map(describe).collect()
    };
    let mut differences = only_in(&old, &new, BranchChangeText::Without);
    differences.extend(only_in(&new, &old, BranchChangeText::With));
    differences
}
