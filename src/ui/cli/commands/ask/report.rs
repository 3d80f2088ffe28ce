//! The report of `prova ask`, independent of the output format.

use crate::api::Kind;
use crate::ask::{
    AnswerAssumption, ClusterDumpStudy, QuestionAnswer, RemedyResult, SuggestedChange,
    WorkloadImpact, format_duration, format_names, localize,
};
use crate::cli::exit_codes::CliExit;
use crate::kernel::{Span, StableSort as _};
use crate::runner::VerdictStatus;
use crate::ui_texts::Lang;
use crate::ui_texts::ask::findings::{FindingText, WorkloadSummaryText};
use crate::ui_texts::ask::{AskReportLabel, RemedyText};
use crate::ui_texts::escaping::shell_quote;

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
            match unique.iter_mut().find(|known| known.text == assumption.text) {
                Some(known) => known.is_relevant |= assumption.is_relevant,
                None => unique.push(assumption.clone()),
            }
        }
        let seeds = || self.entries.iter().map(|entry| entry.answer.seeds);
        if let Some((min, max)) = seeds().min().zip(seeds().max()) {
            let mut seeds = AnswerAssumption::for_seed_count(min, max, self.lang);
            seeds.is_relevant =
                unique.iter().any(|known| known.flag == seeds.flag && known.is_relevant);
            unique.retain(|assumption| assumption.flag != seeds.flag);
            unique.push(seeds);
        }
        unique.stable_sort_by_key(|assumption| assumption.flag.is_none());
        unique
    }

    /// Returns the assumptions that could change an answer, followed by a line with the number of omitted
    /// assumptions. With `is_verbose`, no assumption is omitted.
    pub(super) fn visible_assumptions(&self, is_verbose: bool) -> Vec<AnswerAssumption> {
        let (mut visible, hidden): (Vec<_>, Vec<_>) =
            self.assumptions().into_iter().partition(|entry| is_verbose || entry.is_relevant);
        let more = localize!(self.lang, WorkloadSummaryText::MoreAssumptions, count = hidden.len());
        visible.extend((!hidden.is_empty()).then(|| AnswerAssumption::without_flag(more)));
        visible
    }

    pub(super) fn format_totals(&self) -> String {
        let entries = || self.entries.iter().filter(|entry| !entry.answer.is_guess);
        let count =
            |status| entries().filter(|entry| entry.answer.outcome.status == status).count();
        let (yes, no, inconclusive) = (
            count(VerdictStatus::Passed),
            count(VerdictStatus::Failed),
            count(VerdictStatus::Inconclusive),
        );
        localize!(
            self.lang,
            AskReportLabel::Total,
            all = entries().count(),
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
                entry.rows(self.lang).iter().map(|row| format!("{}: {}", row.object, row.text)),
            );
            // Report an inconclusive answer as failed, because test viewers show a skipped case as harmless.
            let has_passed = entry.answer.outcome.status == VerdictStatus::Passed;
            let status = if has_passed { VerdictStatus::Passed } else { VerdictStatus::Failed };
            (entry.answer.args.join(" "), status, lines.join("\n"))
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

pub(super) struct ReportRow<'a> {
    /// How the impact on this object is rated, such as passed or failed. `None` if the object is unaffected.
    pub(super) status: Option<VerdictStatus>,
    pub(super) object: &'a str,
    pub(super) text: String,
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
        parts.push((AskReportLabel::Change, self.remedy_lines(lang)));
        parts.retain(|(_, lines)| lines.iter().any(|line| !line.is_empty()));
        parts
    }

    /// Returns the kubectl commands of the suggested fix. They also appear in [`Self::failure_details`].
    pub(super) fn commands(&self) -> Vec<&String> {
        self.changes().iter().filter_map(|change| change.command.as_ref()).collect()
    }

    fn changes(&self) -> &[SuggestedChange] {
        match &self.answer.remedy {
            RemedyResult::Confirmed { changes, .. } | RemedyResult::Partial { changes, .. } => {
                changes
            }
            RemedyResult::NotNeeded | RemedyResult::NotTried | RemedyResult::NoneFound { .. } => {
                &[]
            }
        }
    }

    fn remedy_lines(&self, lang: Lang) -> Vec<String> {
        let QuestionAnswer { remedy, advice, args, .. } = &self.answer;
        let changes = self.changes().iter();
        let mut lines: Vec<String> = changes
            .flat_map(|change| [&change.text].into_iter().chain(&change.command))
            .cloned()
            .collect();
        match remedy {
            RemedyResult::NotNeeded => {}
            RemedyResult::NotTried => {
                lines.push(localize!(lang, RemedyText::NotTried, question = args.join(" ")))
            }
            RemedyResult::NoneFound { .. } if !advice.is_empty() => {}
            RemedyResult::NoneFound { trials: 0 } => {
                lines.push(localize!(lang, RemedyText::NoneApplies))
            }
            RemedyResult::NoneFound { trials } => {
                lines.push(localize!(lang, RemedyText::NoneFound, count = trials))
            }
            RemedyResult::Partial { cured, .. } => {
                lines.push(localize!(lang, RemedyText::Partial, names = format_names(cured, lang)))
            }
            RemedyResult::Confirmed { outcome, with_fewer_nodes, .. } => {
                lines.push(localize!(lang, RemedyText::Confirmed, summary = outcome.summary));
                lines.extend(with_fewer_nodes.clone());
            }
        }
        lines
            .extend(advice.iter().map(|text| localize!(lang, RemedyText::Untested, advice = text)));
        lines
    }

    /// Returns the report's rows: first the objects that block a drain, then the affected objects.
    pub(super) fn rows(&self, lang: Lang) -> Vec<ReportRow<'_>> {
        let outcome = &self.answer.outcome;
        let blockers = outcome.blockers.iter().map(|blocker| {
            let mut text =
                localize!(lang, FindingText::Blocks, nodes = format_names(&blocker.nodes, lang));
            if outcome.first_failure.as_ref().is_none_or(|first| first.cause != blocker.cause) {
                text = format!("{text}: {}", blocker.cause);
            }
            ReportRow {
                status: Some(outcome.status_of(&blocker.object)),
                object: &blocker.object,
                text,
            }
        });
        let workloads = outcome.rows.iter().map(|row| {
            let is_harmed = !matches!(row.state, WorkloadImpact::Moved | WorkloadImpact::Placed);
            let status = is_harmed.then(|| outcome.status_of(&row.object));
            ReportRow { status, object: &row.object, text: row.text.clone() }
        });
        let mut rows: Vec<ReportRow<'_>> = workloads.collect();
        rows.stable_sort_by_key(|row| std::cmp::Reverse(row.status));
        blockers.chain(rows).collect()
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
