//! The initial difference between two branches: a flag, a step, a user action or the random seed.

use crate::kernel::OrderedSet;
use crate::lab::Run;
use crate::narration::number_format;
use crate::scenario::plan::PlannedStep;
use crate::scenario::scalar_types::Duration;
use crate::scenario::settings;
use crate::scenario::steps::name_of;
use crate::texts::Key as _;
use crate::texts::Lang;
use crate::texts::dashboard::views::compare::Turn as W;

/// A difference at the beginning: in a sentence, and in a word for each side.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Turn {
    pub(super) says: String,
    pub(super) notes: [String; 2],
}

/// Everything that the second run has otherwise than the first.
pub(super) fn turns(first: &Run, second: &Run, lang: Lang) -> Vec<Turn> {
    let mut turns = flags(first, second, lang);
    turns.extend(steps(first, second, lang));
    turns.extend(deeds(first, second, lang));
    let seeds = [first, second].map(|run| run.sim().seed().to_string());
    if seeds[0] != seeds[1] {
        let args = [("old", seeds[0].as_str()), ("new", seeds[1].as_str())];
        turns.push(Turn {
            says: W::Seed.fill(lang, &args),
            notes: seeds.map(|seed| W::SeedNote.fill(lang, &[("seed", seed)])),
        });
    }
    turns
}

/// Flags with another value.
fn flags(first: &Run, second: &Run, lang: Lang) -> Vec<Turn> {
    let set = [first, second].map(|run| &run.plan().cluster.settings);
    let names: OrderedSet<&String> = set.iter().flat_map(|all| all.keys()).collect();
    let turn = |name: &String| {
        let setting = settings::find(name).ok()?;
        let value = |place: usize| set[place].get(name).unwrap_or(&setting.default).clone();
        let values = [value(0), value(1)];
        if values[0] == values[1] {
            return None;
        }
        let shown = values.map(|value| shown(setting.flag, &value, lang));
        let args = [("old", shown[0].as_str()), ("new", &shown[1]), ("flag", setting.flag)];
        let says = W::of_flag(setting.flag).fill(lang, &args);
        Some(Turn { says, notes: shown })
    };
    names.into_iter().filter_map(turn).collect()
}

/// A value of a flag; times with their unit.
fn shown(flag: &str, value: &str, lang: Lang) -> String {
    if flag.ends_with("-seconds") {
        return format!("{value} s");
    }
    let starts = value.starts_with(|letter: char| letter.is_ascii_digit());
    let counts = value.chars().all(|letter| letter.is_ascii_digit());
    let span = value.parse::<Duration>().ok().filter(|_| starts && !counts);
    span.map_or_else(|| value.to_owned(), |span| number_format::short(lang, span.0))
}

/// Steps of the plan that only one of both has.
fn steps(first: &Run, second: &Run, lang: Lang) -> Vec<Turn> {
    let (old, new) = (&first.plan().steps, &second.plan().steps);
    let alike = |one: &PlannedStep, other: &PlannedStep| {
        one.at == other.at && one.action.value == other.action.value
    };
    let only = |of: &[PlannedStep], than: &[PlannedStep], key: W| -> Vec<Turn> {
        let missing = of.iter().filter(|step| !than.iter().any(|other| alike(step, other)));
        let turn = |step: &PlannedStep| {
            let name = name_of(step.action.value.word(), lang);
            let told = !step.note.is_empty() && lang == Lang::Tr;
            let what = if told { step.note.as_str() } else { name };
            let args = [("at", number_format::moment(lang, step.at)), ("what", what.to_owned())];
            Turn { says: key.fill(lang, &args), notes: Default::default() }
        };
        missing.map(turn).collect()
    };
    let mut turns = only(old, new, W::Without);
    turns.extend(only(new, old, W::With));
    turns
}

/// What was done by hand in only one of both.
fn deeds(first: &Run, second: &Run, lang: Lang) -> Vec<Turn> {
    let told = |run: &Run| -> Vec<(String, String)> {
        let deeds = run.actions().iter();
        deeds.map(|(at, deed)| (number_format::moment(lang, at), deed.words.clone())).collect()
    };
    let (old, new) = (told(first), told(second));
    let only = |of: &[(String, String)], than: &[(String, String)], key: W| -> Vec<Turn> {
        let missing = of.iter().filter(|deed| !than.contains(deed));
        let turn = |(at, what): &(String, String)| {
            let says = key.fill(lang, &[("at", at.as_str()), ("what", what)]);
            Turn { says, notes: Default::default() }
        };
        missing.map(turn).collect()
    };
    let mut turns = only(&old, &new, W::Without);
    turns.extend(only(&new, &old, W::With));
    turns
}
