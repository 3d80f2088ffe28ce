//! The initial difference between two branches: a flag, a step, a user action or the random seed.

use crate::kernel::{OrderedSet, SimTime};
use crate::narration::number_format;
use crate::runner::{CommandStarts, Run};
use crate::scenario::scalar_types::Duration;
use crate::scenario::settings;
use crate::scenario::steps::Action;
use crate::ui_texts::dashboard::views::compare::BranchChangeText;
use crate::ui_texts::{Key as _, Lang};

/// When a step or command began, and the words that the user knows it by.
type DatedLabel = (SimTime, String);

/// Sentences about what differs, and a short note for each branch.
type BranchDifference = (String, [String; 2]);

/// Says what was changed between two runs. The notes are the values of the first setting or of the seed.
pub(crate) fn describe_differences(runs: [&Run; 2], lang: Lang) -> BranchDifference {
    let mut differences = flag_differences(runs, lang);
    let seeds = runs.map(|run| run.sim().seed().to_string());
    if seeds[0] != seeds[1] {
        differences.push((
            BranchChangeText::Seed.fill(lang, &[("old", &seeds[0]), ("new", &seeds[1])]),
            seeds.map(|seed| BranchChangeText::SeedNote.fill(lang, &[("seed", seed)])),
        ));
    }
    let (mut sentences, notes): (Vec<String>, Vec<_>) = differences.into_iter().unzip();
    let [old, new] = runs.map(|run| labeled_steps(run, lang));
    for (steps, mut others, key) in [
        (&old, new.clone(), BranchChangeText::Without),
        (&new, old.clone(), BranchChangeText::With),
    ] {
        let mut last = None;
        for (at, action, label) in steps {
            if let Some(index) = others.iter().position(|one| (one.0, one.1) == (*at, *action)) {
                others.remove(index);
            // One command can send several requests.
            } else if last.replace(label) != Some(label) {
                let at = number_format::compact_timestamp(lang, label.0);
                sentences.push(key.fill(lang, &[("at", &at), ("what", &label.1)]));
            }
        }
    }
    sentences.extend(sentences.is_empty().then(|| BranchChangeText::Nothing.text(lang).to_owned()));
    (sentences.join(" "), notes.into_iter().next().unwrap_or_default())
}

fn flag_differences(runs: [&Run; 2], lang: Lang) -> Vec<BranchDifference> {
    let overrides = runs.map(|run| &run.plan().cluster.settings);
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
        Some((BranchChangeText::Flag.fill(lang, &args), formatted))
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

/// The steps of the plan and the user's actions.
fn labeled_steps(run: &Run, lang: Lang) -> Vec<(SimTime, &Action, DatedLabel)> {
    let planned = run.plan().steps.iter().map(|step| (step.at, &step.action.value, None));
    let performed = run.actions().iter().map(|(at, step)| {
        let is_request = matches!(step.action, Action::Request(_));
        (at, &step.action, (!is_request).then(|| step.words.clone()))
    });
    let (mut commands, mut start) = (CommandStarts::default(), SimTime::ZERO);
    let mut steps = Vec::new();
    for (at, action, words) in planned.chain(performed) {
        if commands.is_start(at, action) {
            start = at;
        }
        steps.push((at, action, (start, words.unwrap_or_else(|| action.title(lang)))));
    }
    steps
}
