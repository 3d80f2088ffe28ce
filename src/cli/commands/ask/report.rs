//! The report of `prova ask`, independent of the output format.

use crate::api::Kind;
use crate::ask::{
    AnswerAssumption, ClusterDumpStudy, QuestionAnswer, RemedyResult, format_duration, localize,
};
use crate::cli::exit_codes::CliExit;
use crate::kernel::Span;
use crate::lab::VerdictStatus;
use crate::texts::Lang;
use crate::texts::ask::{AskReportLabel, RemedyText};
use crate::texts::escaping::shell_quote;

use super::keep::SavedScenarios;
use crate::cli::reports::junit;

pub(super) struct AskReport {
    pub(super) lang: Lang,
    pub(super) dump: String,
    pub(super) nodes: usize,
    pub(super) pods: usize,
    /// The problems that the dump already has, as pairs of object and description.
    pub(super) already_broken: Vec<(String, String)>,
    /// The warnings and notes that were produced while loading the cluster dump.
    pub(super) remarks: Vec<AnswerAssumption>,
    pub(super) entries: Vec<AnswerEntry>,
    /// The questions that do not apply, each with the reason.
    pub(super) skipped: Vec<(&'static str, String)>,
}

pub(super) struct AnswerEntry {
    pub(super) answer: QuestionAnswer,
    pub(super) saved: SavedScenarios,
    pub(super) affects_exit_code: bool,
}

impl AskReport {
    pub(super) fn new(dump: &str, study: &ClusterDumpStudy, lang: Lang) -> AskReport {
        AskReport {
            lang,
            dump: dump.to_owned(),
            nodes: study.count_objects(Kind::Node),
            pods: study.count_objects(Kind::Pod),
            already_broken: study.existing_problems(),
            remarks: Vec::new(),
            entries: Vec::new(),
            skipped: Vec::new(),
        }
    }

    pub(super) fn title(&self) -> String {
        localize!(
            self.lang,
            AskReportLabel::Cluster,
            file = self.dump,
            nodes = self.nodes,
            pods = self.pods
        )
    }

    /// The worst status. A report without answers is inconclusive.
    pub(super) fn status(&self) -> VerdictStatus {
        let relevant = self.entries.iter().filter(|entry| entry.affects_exit_code);
        relevant
            .map(|entry| entry.answer.outcome.status)
            .max()
            .unwrap_or(VerdictStatus::Inconclusive)
    }

    pub(super) fn exit_code(&self) -> CliExit {
        if self.entries.iter().any(|entry| entry.answer.outcome.found_a_bug) {
            return CliExit::Bug;
        }
        let codes = [
            (VerdictStatus::Passed, CliExit::Success),
            (VerdictStatus::Inconclusive, CliExit::Inconclusive),
        ];
        codes
            .into_iter()
            .find(|(status, _)| *status == self.status())
            .map_or(CliExit::Failed, |entry| entry.1)
    }

    /// The distinct assumptions of all answers. Those that an option can change come first.
    pub(super) fn assumptions(&self) -> Vec<AnswerAssumption> {
        let mut unique: Vec<AnswerAssumption> = Vec::new();
        for assumption in
            self.entries.iter().flat_map(|entry| &entry.answer.assumptions).chain(&self.remarks)
        {
            if !unique.contains(assumption) {
                unique.push(assumption.clone());
            }
        }
        let seeds = || self.entries.iter().map(|entry| entry.answer.seeds);
        if let Some((min, max)) = seeds().min().zip(seeds().max()) {
            let seeds = AnswerAssumption::for_seed_count(min, max, self.lang);
            unique.retain(|assumption| assumption.flag != seeds.flag);
            unique.push(seeds);
        }
        unique.sort_by_key(|assumption| assumption.flag.is_none());
        unique
    }

    pub(super) fn format_totals(&self) -> String {
        let count = |status| {
            self.entries.iter().filter(|entry| entry.answer.outcome.status == status).count()
        };
        let (yes, no, inconclusive) = (
            count(VerdictStatus::Passed),
            count(VerdictStatus::Failed),
            count(VerdictStatus::Inconclusive),
        );
        localize!(
            self.lang,
            AskReportLabel::Total,
            all = self.entries.len(),
            yes = yes,
            no = no,
            open = inconclusive
        )
    }

    /// Renders JUnit XML with a test case for each answer that affects the exit code.
    pub(super) fn to_junit_xml(&self) -> String {
        let case = |entry: &AnswerEntry| {
            let mut lines = vec![entry.format_verdict(self.lang)];
            let parts = entry
                .failure_details(self.lang)
                .into_iter()
                .chain(entry.additional_details(self.lang));
            lines.extend(parts.map(|(label, text)| {
                format!("{}: {}", localize!(self.lang, label), text.join("; "))
            }));
            lines.extend(
                entry.answer.outcome.rows.iter().map(|row| format!("{}: {}", row.object, row.text)),
            );
            (entry.answer.args.join(" "), entry.answer.outcome.status, lines.join("\n"))
        };
        let cases = self.entries.iter().filter(|entry| entry.affects_exit_code).map(case).collect();
        let properties = (1..)
            .zip(self.assumptions())
            .map(|(number, assumption)| (format!("assumption.{number}"), assumption.text));
        let status = ("status".to_owned(), self.status().word().to_owned());
        junit::render_cases_report(
            &self.dump,
            &[status].into_iter().chain(properties).collect::<Vec<_>>(),
            cases,
        )
    }
}

pub(super) type LabeledLines = (AskReportLabel, Vec<String>);

impl AnswerEntry {
    /// Formats a verdict such as `No. 2 workloads go down: …`.
    pub(super) fn format_verdict(&self, lang: Lang) -> String {
        let outcome = &self.answer.outcome;
        let labels = [
            (VerdictStatus::Passed, AskReportLabel::Yes),
            (VerdictStatus::Inconclusive, AskReportLabel::Inconclusive),
        ];
        let label = labels
            .into_iter()
            .find(|entry| entry.0 == outcome.status)
            .map_or(AskReportLabel::No, |entry| entry.1);
        format!("{} {}", localize!(lang, label), outcome.summary)
    }

    /// The first failure, its cause, the features that are not simulated, and the remedy.
    pub(super) fn failure_details(&self, lang: Lang) -> Vec<LabeledLines> {
        let (outcome, mut parts) = (&self.answer.outcome, Vec::new());
        if let Some(first) = &outcome.first_failure {
            let when = match first.after < Span::secs(1) {
                true => localize!(lang, AskReportLabel::AtOnce),
                false => localize!(
                    lang,
                    AskReportLabel::After,
                    time = format_duration(first.after, lang)
                ),
            };
            parts.push((
                AskReportLabel::FirstBreak,
                vec![format!("{when}: {} {}", first.object, first.text)],
            ));
            parts.push((AskReportLabel::Cause, vec![first.cause.clone()]));
        }
        parts.push((AskReportLabel::NotSimulated, outcome.caveats.clone()));
        let remedy = match &self.answer.remedy {
            RemedyResult::NotNeeded => Vec::new(),
            RemedyResult::NotTried => {
                vec![localize!(lang, RemedyText::NotTried, question = self.answer.args.join(" "))]
            }
            RemedyResult::NoneFound { trials: 0 } => vec![localize!(lang, RemedyText::NoneApplies)],
            RemedyResult::NoneFound { trials } => {
                vec![localize!(lang, RemedyText::NoneFound, count = trials)]
            }
            RemedyResult::Confirmed { changes, outcome, with_fewer_nodes, .. } => {
                let confirmed = localize!(lang, RemedyText::Confirmed, summary = outcome.summary);
                changes
                    .iter()
                    .map(|(_, text)| text.clone())
                    .chain([confirmed])
                    .chain(with_fewer_nodes.clone())
                    .collect()
            }
        };
        parts.push((AskReportLabel::Change, remedy));
        parts.retain(|(_, lines)| lines.iter().any(|line| !line.is_empty()));
        parts
    }

    /// The variation between seeds, the notes, and the commands that open the saved scenarios.
    pub(super) fn additional_details(&self, lang: Lang) -> Vec<LabeledLines> {
        let open = |file: &Option<String>| {
            file.iter().map(|name| format!("prova dashboard {}", shell_quote(name))).collect()
        };
        let mut parts: Vec<LabeledLines> = vec![
            (
                AskReportLabel::Randomness,
                self.answer.describe_seed_variation(lang).into_iter().collect(),
            ),
            (AskReportLabel::Note, self.answer.outcome.notes.clone()),
            (AskReportLabel::Scenario, open(&self.saved.scenario)),
            (AskReportLabel::WithChange, open(&self.saved.with_change)),
        ];
        parts.retain(|(_, lines)| !lines.is_empty());
        parts
    }
}
