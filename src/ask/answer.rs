//! Plays an experiment with all its seeds, and looks for a small change that turns its verdict.

use crate::lab::{Status, each};
use crate::texts::Lang;
use crate::texts::ask::{Assuming, Changing, Noting};

use super::outcome::{Measure, Outcome};
use super::remedy::{Change, merge};
use super::script::Script;
use super::study::{Progress, Refusal, Study};
use super::trial::{PATIENCE, QUIET, Trial};
use super::{duration, say};

/// So many sets of changes are tried for one answer.
const TRIALS_MAX: usize = 5;

/// One thing that is done to the cluster.
pub(super) trait Experiment: Sync {
    /// The question in words.
    fn title(&self, lang: Lang) -> String;

    /// The words after `prova ask DUMP` that ask for it alone.
    fn words(&self) -> Vec<String>;

    /// Adds what must be there when the run begins.
    fn set_up(&self, _script: &mut Script) {}

    /// Does it to a settled run, and judges it.
    fn play(&self, study: &Study, trial: Trial) -> Result<Outcome, Refusal>;

    /// What it takes for granted.
    fn assumptions(&self, study: &Study) -> Vec<Assumed>;
}

/// An assumption, with the option that changes it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Assumed {
    pub text: String,
    pub flag: Option<&'static str>,
}

impl Assumed {
    pub(super) fn new(text: String, flag: &'static str) -> Assumed {
        Assumed { text, flag: Some(flag) }
    }

    /// That each answer was played with `least` to `most` seeds.
    pub fn seeds(least: u64, most: u64, lang: Lang) -> Assumed {
        let text = match most {
            1 => say!(lang, Assuming::OneSeed),
            _ if least == most => say!(lang, Assuming::Seeds, count = most),
            _ => say!(lang, Assuming::SeedsUpTo, least = least, most = most),
        };
        Assumed::new(text, "--seeds")
    }

    pub fn fixed(text: String) -> Assumed {
        Assumed { text, flag: None }
    }
}

/// The result of the search for a change.
#[derive(Clone, Debug)]
pub enum Help {
    /// The answer is not "no".
    NotNeeded,
    /// Only the worst of many answers get a search.
    NotTried,
    NoneFound {
        trials: usize,
    },
    Confirmed {
        /// Each with a word for programs.
        changes: Vec<(&'static str, String)>,
        trials: usize,
        /// What happens with them.
        outcome: Box<Outcome>,
        /// What happens with one node fewer.
        with_less: Option<String>,
    },
}

/// The answer to one question.
#[derive(Clone, Debug)]
pub struct Answer {
    /// The words after `prova ask DUMP`; the first is the question.
    pub words: Vec<String>,
    pub title: String,
    /// That of the worst seed.
    pub outcome: Outcome,
    pub seeds: u64,
    /// The seeds that did not pass.
    pub failing_seeds: Vec<u64>,
    /// The least and the greatest value of the outcome's measure.
    pub range: Option<(u64, u64)>,
    pub help: Help,
    pub assumptions: Vec<Assumed>,
    /// One of many: a line is enough.
    pub is_brief: bool,
}

impl Answer {
    /// What chance changes, if anything.
    pub fn chance(&self, lang: Lang) -> Option<String> {
        let (failing, seeds) = (self.failing_seeds.len(), self.seeds);
        let mut parts = Vec::new();
        if failing > 0 && (failing as u64) < seeds {
            parts.push(say!(lang, Noting::SomeSeeds, count = failing, seeds = seeds));
        }
        let range = self.range.filter(|(least, most)| least < most);
        if let Some(((least, most), (what, _))) = range.zip(self.outcome.measure) {
            let time = |secs| duration(crate::kernel::Span::secs(secs), lang);
            let (text, least, most) = match what {
                Measure::OutageSeconds => (Noting::OutageRange, time(least), time(most)),
                Measure::DurationSeconds => (Noting::DurationRange, time(least), time(most)),
                Measure::RequestsLost => (Noting::LostRange, least.to_string(), most.to_string()),
                Measure::NodesRemoved => (Noting::NodesRange, least.to_string(), most.to_string()),
            };
            parts.push(say!(lang, text, least = least, most = most, seeds = seeds));
        }
        (!parts.is_empty()).then(|| parts.join(" "))
    }
}

fn play(
    study: &Study,
    experiment: &dyn Experiment,
    changes: &[Change],
    seed: u64,
) -> Result<Outcome, Refusal> {
    let lang = study.lang;
    let mut script = Script { seed, title: experiment.title(lang), ..study.base.clone() };
    experiment.set_up(&mut script);
    changes.iter().for_each(|change| change.set_up(&mut script));
    let texts: Vec<String> = changes.iter().map(|change| change.text(lang)).collect();
    let mut trial = study.fork(script)?;
    let mut has_acted = false;
    for (words, note) in
        changes.iter().zip(&texts).filter_map(|(it, note)| Some((it.step()?, note)))
    {
        trial.act(study, words, note.clone())?;
        has_acted = true;
    }
    if has_acted {
        trial.settle((QUIET, PATIENCE), &mut |_| false);
        let earlier = trial.survey.clone();
        trial.get_ready(study, Some(&earlier));
    }
    let mut outcome = experiment.play(study, trial)?;
    let with = (!texts.is_empty()).then(|| say!(lang, Changing::With, changes = texts.join("; ")));
    let notes: Vec<String> = with.into_iter().chain([outcome.summary.clone()]).collect();
    outcome.script.notes = notes.join(" ");
    (study.progress)(Progress::Played);
    Ok(outcome)
}

fn worst(outcomes: Vec<Outcome>) -> Option<Outcome> {
    // Of equals, the first seed.
    outcomes.into_iter().rev().max_by_key(|own| (own.found_a_bug, own.severity()))
}

/// Plays experiments on all cores, without looking for changes.
pub(super) fn play_all<E: Experiment>(
    study: &Study,
    all: &[E],
    seeds: u64,
) -> Result<Vec<Answer>, Refusal> {
    let runs: Vec<(&E, u64)> =
        all.iter().flat_map(|own| (1..=seeds).map(move |seed| (own, seed))).collect();
    (study.progress)(Progress::Planned(runs.len() as u64));
    let played = each(runs, |(own, seed)| play(study, own, &[], seed));
    let mut played = played.into_iter().collect::<Result<Vec<_>, _>>()?.into_iter();
    let answer = |experiment: &E| {
        let outcomes: Vec<Outcome> = (0..seeds).filter_map(|_| played.next()).collect();
        let failing = outcomes.iter().filter(|own| own.status != Status::Passed);
        let failing_seeds = failing.map(|own| own.script.seed).collect();
        let measures: Vec<(Measure, u64)> = outcomes.iter().filter_map(|own| own.measure).collect();
        let outcome = worst(outcomes)?;
        let is_alike = |own: &&(Measure, u64)| outcome.measure.is_some_and(|it| it.0 == own.0);
        let values = || measures.iter().filter(is_alike).map(|(_, value)| *value);
        let range = values().min().zip(values().max());
        let mut assumptions = experiment.assumptions(study);
        assumptions.extend(study.assumptions());
        assumptions.push(Assumed::seeds(seeds, seeds, study.lang));
        assumptions.extend(outcome.assumed.iter().cloned().map(Assumed::fixed));
        let help = if outcome.status == Status::Failed { Help::NotTried } else { Help::NotNeeded };
        let (words, title) = (experiment.words(), experiment.title(study.lang));
        Some(Answer {
            words,
            title,
            outcome,
            seeds,
            failing_seeds,
            range,
            help,
            assumptions,
            is_brief: false,
        })
    };
    Ok(all.iter().filter_map(answer).collect())
}

/// Looks for changes for these answers, on all cores.
pub(super) fn find_help<E: Experiment>(
    study: &Study,
    all: Vec<(&E, &mut Answer)>,
) -> Result<(), Refusal> {
    let search = |(experiment, answer): (&E, &mut Answer)| -> Result<(), Refusal> {
        if answer.outcome.status == Status::Failed {
            let seed = answer.outcome.script.seed;
            let mut search = Search { study, experiment, seeds: answer.seeds, seed, trials: 0 };
            answer.help = search.run(answer.outcome.remedies.clone())?;
        }
        Ok(())
    };
    each(all, search).into_iter().collect()
}

/// The whole answers of these experiments.
pub(super) fn answers<E: Experiment>(
    study: &Study,
    all: &[E],
    seeds: u64,
) -> Result<Vec<Answer>, Refusal> {
    let mut answers = play_all(study, all, seeds)?;
    find_help(study, all.iter().zip(&mut answers).collect())?;
    Ok(answers)
}

struct Search<'s> {
    study: &'s Study,
    experiment: &'s dyn Experiment,
    seeds: u64,
    /// The seed that failed.
    seed: u64,
    trials: usize,
}

impl Search<'_> {
    /// Each trial adds what the one before still lacked.
    fn run(&mut self, mut more: Vec<Change>) -> Result<Help, Refusal> {
        let mut changes = Vec::new();
        while self.trials < TRIALS_MAX {
            let before = changes.clone();
            merge(&mut changes, more);
            if changes == before {
                break;
            }
            let outcome = self.attempt(&changes)?;
            if outcome.status == Status::Passed {
                return self.shrink(changes, outcome);
            }
            more = outcome.remedies;
        }
        Ok(Help::NoneFound { trials: self.trials })
    }

    /// The outcome with the seed that failed; if that passes, the worst of all seeds.
    fn attempt(&mut self, changes: &[Change]) -> Result<Outcome, Refusal> {
        self.trials += 1;
        let Search { study, experiment, seed, .. } = *self;
        (study.progress)(Progress::Planned(1));
        let first = play(study, experiment, changes, seed)?;
        if first.status != Status::Passed {
            return Ok(first);
        }
        let others: Vec<u64> = (1..=self.seeds).filter(|own| *own != seed).collect();
        (study.progress)(Progress::Planned(others.len() as u64));
        let others = each(others, |seed| play(study, experiment, changes, seed));
        let mut others = others.into_iter().collect::<Result<Vec<_>, _>>()?;
        others.retain(|own| own.status != Status::Passed);
        Ok(worst(others).unwrap_or(first))
    }

    /// Spends the remaining trials on a binary search for the fewest nodes.
    fn shrink(&mut self, mut changes: Vec<Change>, mut outcome: Outcome) -> Result<Help, Refusal> {
        let (lang, mut too_few, mut with_less) = (self.study.lang, 0, None);
        while self.trials < TRIALS_MAX {
            let mut fewer = changes.clone();
            let counts = fewer.iter_mut().filter_map(|own| {
                let Change::Nodes { count, .. } = own else { return None };
                Some(count)
            });
            let Some(count) = counts.take(1).find(|count| **count > too_few + 1) else { break };
            // The estimate is seldom far off.
            *count = if self.trials == 1 { *count - 1 } else { (*count + too_few).div_ceil(2) };
            let count = *count;
            let tried = self.attempt(&fewer)?;
            if tried.status == Status::Passed {
                (changes, outcome) = (fewer, tried);
            } else {
                too_few = count;
                with_less =
                    Some(say!(lang, Changing::WithLess, count = count, summary = tried.summary));
            }
        }
        let changes = changes.iter().map(|own| (own.word(), own.text(lang))).collect();
        Ok(Help::Confirmed { changes, trials: self.trials, outcome: Box::new(outcome), with_less })
    }
}
