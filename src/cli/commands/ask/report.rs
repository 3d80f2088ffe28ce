//! The answers of one `prova ask`, in the parts that every format shows.

use crate::api::Kind;
use crate::ask::{
    AnswerAssumption, QuestionAnswer, RemedyResult, Study, format_duration, localize,
};
use crate::cli::exit_codes::Exit;
use crate::kernel::Span;
use crate::lab::Status;
use crate::texts::Lang;
use crate::texts::ask::{Changing, Labelling};
use crate::texts::escaping::shell_word;

use super::keep::Kept;
use crate::cli::reports::junit;

pub(super) struct Report {
    pub(super) lang: Lang,
    pub(super) dump: String,
    pub(super) nodes: usize,
    pub(super) pods: usize,
    /// Each object with what is wrong with it.
    pub(super) already_broken: Vec<(String, String)>,
    /// What the reader of the dump says.
    pub(super) remarks: Vec<AnswerAssumption>,
    pub(super) entries: Vec<Entry>,
    /// The questions that do not apply, each with the reason.
    pub(super) skipped: Vec<(&'static str, String)>,
}

pub(super) struct Entry {
    pub(super) answer: QuestionAnswer,
    pub(super) kept: Kept,
    /// Whether it decides the exit code.
    pub(super) counts: bool,
}

impl Report {
    pub(super) fn new(dump: &str, study: &Study, lang: Lang) -> Report {
        Report {
            lang,
            dump: dump.to_owned(),
            nodes: study.count(Kind::Node),
            pods: study.count(Kind::Pod),
            already_broken: study.existing_problems(),
            remarks: Vec::new(),
            entries: Vec::new(),
            skipped: Vec::new(),
        }
    }

    pub(super) fn title(&self) -> String {
        localize!(
            self.lang,
            Labelling::Cluster,
            file = self.dump,
            nodes = self.nodes,
            pods = self.pods
        )
    }

    /// The worst status; a report without any answer shows nothing.
    pub(super) fn status(&self) -> Status {
        let counting = self.entries.iter().filter(|own| own.counts);
        counting.map(|own| own.answer.outcome.status).max().unwrap_or(Status::Inconclusive)
    }

    pub(super) fn exit(&self) -> Exit {
        if self.entries.iter().any(|own| own.answer.outcome.found_a_bug) {
            return Exit::Bug;
        }
        let codes = [(Status::Passed, Exit::Fine), (Status::Inconclusive, Exit::Untold)];
        codes
            .into_iter()
            .find(|(status, _)| *status == self.status())
            .map_or(Exit::Failed, |own| own.1)
    }

    /// The assumptions of all answers, each once; first those that an option changes.
    pub(super) fn assumptions(&self) -> Vec<AnswerAssumption> {
        let mut all: Vec<AnswerAssumption> = Vec::new();
        for own in self.entries.iter().flat_map(|own| &own.answer.assumptions).chain(&self.remarks)
        {
            if !all.contains(own) {
                all.push(own.clone());
            }
        }
        let seeds = || self.entries.iter().map(|own| own.answer.seeds);
        if let Some((least, most)) = seeds().min().zip(seeds().max()) {
            let seeds = AnswerAssumption::seeds(least, most, self.lang);
            all.retain(|own| own.flag != seeds.flag);
            all.push(seeds);
        }
        all.sort_by_key(|own| own.flag.is_none());
        all
    }

    pub(super) fn total(&self) -> String {
        let count =
            |status| self.entries.iter().filter(|own| own.answer.outcome.status == status).count();
        let (yes, no, open) =
            (count(Status::Passed), count(Status::Failed), count(Status::Inconclusive));
        localize!(
            self.lang,
            Labelling::Total,
            all = self.entries.len(),
            yes = yes,
            no = no,
            open = open
        )
    }

    /// A test case for each answer that counts.
    pub(super) fn junit(&self) -> String {
        let case = |entry: &Entry| {
            let mut lines = vec![entry.verdict(self.lang)];
            let parts = entry.findings(self.lang).into_iter().chain(entry.remarks(self.lang));
            lines.extend(parts.map(|(label, text)| {
                format!("{}: {}", localize!(self.lang, label), text.join("; "))
            }));
            lines.extend(
                entry.answer.outcome.rows.iter().map(|row| format!("{}: {}", row.object, row.text)),
            );
            (entry.answer.args.join(" "), entry.answer.outcome.status, lines.join("\n"))
        };
        let cases = self.entries.iter().filter(|own| own.counts).map(case).collect();
        let assumed = (1..)
            .zip(self.assumptions())
            .map(|(number, own)| (format!("assumption.{number}"), own.text));
        let status = ("status".to_owned(), self.status().word().to_owned());
        junit::of_cases(&self.dump, &[status].into_iter().chain(assumed).collect::<Vec<_>>(), cases)
    }
}

/// A label with its lines.
pub(super) type Part = (Labelling, Vec<String>);

impl Entry {
    /// `No. 2 workloads go down: …`
    pub(super) fn verdict(&self, lang: Lang) -> String {
        let outcome = &self.answer.outcome;
        let words = [(Status::Passed, Labelling::Yes), (Status::Inconclusive, Labelling::Open)];
        let word = words
            .into_iter()
            .find(|own| own.0 == outcome.status)
            .map_or(Labelling::No, |own| own.1);
        format!("{} {}", localize!(lang, word), outcome.summary)
    }

    /// The first break, its cause, what is not simulated, and the change that helps.
    pub(super) fn findings(&self, lang: Lang) -> Vec<Part> {
        let (outcome, mut parts) = (&self.answer.outcome, Vec::new());
        if let Some(first) = &outcome.first_failure {
            let when = match first.after < Span::secs(1) {
                true => localize!(lang, Labelling::AtOnce),
                false => {
                    localize!(lang, Labelling::After, time = format_duration(first.after, lang))
                }
            };
            parts.push((
                Labelling::FirstBreak,
                vec![format!("{when}: {} {}", first.object, first.text)],
            ));
            parts.push((Labelling::Cause, vec![first.cause.clone()]));
        }
        parts.push((Labelling::NotSimulated, outcome.caveats.clone()));
        let help = match &self.answer.remedy {
            RemedyResult::NotNeeded => Vec::new(),
            RemedyResult::NotTried => {
                vec![localize!(lang, Changing::NotTried, question = self.answer.args.join(" "))]
            }
            RemedyResult::NoneFound { trials: 0 } => vec![localize!(lang, Changing::NoneApplies)],
            RemedyResult::NoneFound { trials } => {
                vec![localize!(lang, Changing::NoneFound, count = trials)]
            }
            RemedyResult::Confirmed { changes, outcome, with_fewer_nodes: with_less, .. } => {
                let confirmed = localize!(lang, Changing::Confirmed, summary = outcome.summary);
                changes
                    .iter()
                    .map(|(_, text)| text.clone())
                    .chain([confirmed])
                    .chain(with_less.clone())
                    .collect()
            }
        };
        parts.push((Labelling::Change, help));
        parts.retain(|(_, lines)| lines.iter().any(|line| !line.is_empty()));
        parts
    }

    /// What chance changes, the notes, and the commands that open the kept scenarios.
    pub(super) fn remarks(&self, lang: Lang) -> Vec<Part> {
        let open = |file: &Option<String>| {
            file.iter().map(|name| format!("prova dashboard {}", shell_word(name))).collect()
        };
        let mut parts: Vec<Part> = vec![
            (Labelling::Chance, self.answer.describe_seed_variation(lang).into_iter().collect()),
            (Labelling::Note, self.answer.outcome.notes.clone()),
            (Labelling::Scenario, open(&self.kept.scenario)),
            (Labelling::WithChange, open(&self.kept.with_change)),
        ];
        parts.retain(|(_, lines)| !lines.is_empty());
        parts
    }
}
