//! Formats the results of `prova storm` as text or JSON.

use serde_json::{Value, json};

use crate::kernel::{SimTime, Span};
use crate::storm::{Counterexample, RareSituation, Storm, StormSeedResult};
use crate::ui_texts::escaping::shell_quote;
use crate::ui_texts::storm::{StormScenarioText, StormText};
use crate::ui_texts::{Key as _, Lang};

use super::StormParameters;
use crate::cli::number_format;
use crate::cli::output::console::{CliScreen, CliTextStyle};
use crate::cli::shards::ShardedJob;

/// A summary of the randomized runs, up to and including the first one that violates a property.
pub(super) struct StormSummary<'j> {
    job: &'j ShardedJob<StormParameters>,
    runs: u64,
    faults: u64,
    /// The runs in which a fault outside the fault model broke a property.
    excused: u64,
    virtual_ms: u64,
    /// The rare situations that are tracked, each paired with the number of runs in which it occurred.
    situations: Vec<(&'static RareSituation, u64)>,
    pub(super) violating_seed: Option<u64>,
}

/// A minimized violation and the file that it was saved to.
pub(super) struct ShrunkViolation {
    pub(super) seed: u64,
    pub(super) example: Counterexample,
    pub(super) file: String,
}

impl<'j> StormSummary<'j> {
    pub(super) fn new(
        job: &'j ShardedJob<StormParameters>,
        storm: &Storm,
        results: Vec<Option<StormSeedResult>>,
    ) -> Self {
        let situations = storm.kind.situations.iter().map(|situation| (situation, 0)).collect();
        let mut summary = StormSummary {
            job,
            runs: 0,
            faults: 0,
            excused: 0,
            virtual_ms: 0,
            situations,
            violating_seed: None,
        };
        for (seed, result) in job.seeds.clone().zip(results.into_iter().map_while(|result| result))
        {
            summary.runs += 1;
            summary.excused += u64::from(result.is_excused);
            summary.faults = summary.faults.saturating_add(result.faults);
            summary.virtual_ms = summary.virtual_ms.saturating_add(result.virtual_ms);
            for (situation, runs) in &mut summary.situations {
                *runs += u64::from(result.situations.iter().any(|name| name == situation.name));
            }
            if result.violation.is_some() {
                summary.violating_seed = Some(seed);
                break;
            }
        }
        summary
    }

    pub(super) fn print(&self, violation: Option<&ShrunkViolation>, screen: &mut CliScreen) {
        if !screen.options.quiet {
            self.print_header(screen);
            self.print_situations(screen);
            screen.write_line("");
        }
        match violation {
            Some(violation) => violation.print(screen),
            None => screen.write_line(&format!(
                "{} {}",
                screen.status_mark(true),
                StormText::Clean.text(screen.lang)
            )),
        }
    }

    fn print_header(&self, screen: &mut CliScreen) {
        let (lang, ShardedJob { seeds, description, .. }) = (screen.lang, self.job);
        let args = [
            ("kind", description.kind.clone()),
            ("first", seeds.start().to_string()),
            ("last", seeds.end().to_string()),
            ("time", number_format::compact_duration(lang, Span::millis(description.time_ms))),
            ("names", description.bugs.join(", ")),
            ("runs", number_format::format_count(lang, self.runs)),
            ("faults", number_format::format_count(lang, self.faults)),
            ("seconds", number_format::format_count(lang, self.virtual_ms / 1_000)),
        ];
        screen.write_line(&screen.styled(&StormText::Title.fill(lang, &args), CliTextStyle::Bold));
        if !description.bugs.is_empty() {
            screen.write_line(&StormText::Bugs.fill(lang, &args));
        }
        screen.write_line(&StormText::Totals.fill(lang, &args));
        if self.excused > 0 {
            let runs = number_format::format_count(lang, self.excused);
            screen.write_line(&StormText::Excused.fill(lang, &[("runs", runs)]));
        }
    }

    fn print_situations(&self, screen: &mut CliScreen) {
        let lang = screen.lang;
        let (reached, missed): (Vec<_>, Vec<_>) =
            self.situations.iter().copied().partition(|(_, runs)| *runs > 0);
        let args =
            [("reached", reached.len().to_string()), ("all", self.situations.len().to_string())];
        let width =
            self.situations.iter().map(|(situation, _)| situation.name.len()).max().unwrap_or(0);
        for (title, rows) in [(StormText::Reached, reached), (StormText::NotReached, missed)] {
            if !rows.is_empty() {
                screen.write_line("");
                screen.write_line(&screen.styled(&title.fill(lang, &args), CliTextStyle::Bold));
            }
            for (RareSituation { name, text, .. }, runs) in rows {
                let runs = number_format::format_count(lang, runs);
                screen.write_line(&format!("{runs:>7}  {name:width$}  {}", text.template(lang)));
            }
        }
    }

    pub(super) fn to_json(&self, violation: Option<&ShrunkViolation>, lang: Lang) -> Value {
        let ShardedJob { seeds, description, .. } = self.job;
        let situation = |(situation, runs): &(&RareSituation, u64)| json!({"name": situation.name, "runs": runs});
        json!({
            "schema": "prova.storm/1",
            "kind": description.kind,
            "first_seed": seeds.start(),
            "last_seed": seeds.end(),
            "time_ms": description.time_ms,
            "bugs": description.bugs,
            "status": if violation.is_some() { "failed" } else { "passed" },
            "runs": self.runs,
            "excused_runs": self.excused,
            "faults": self.faults,
            "virtual_ms": self.virtual_ms,
            "situations": self.situations.iter().map(situation).collect::<Vec<_>>(),
            "violation": violation.map(|violation| violation.to_json(lang)),
        })
    }
}

impl ShrunkViolation {
    /// Returns two commands: one runs the saved scenario, and the other opens it in the dashboard at the time
    /// of the violation.
    fn reproduction_commands(&self, lang: Lang) -> [String; 2] {
        let (file, bookmark) = (shell_quote(&self.file), StormScenarioText::Bookmark.text(lang));
        [format!("prova run {file}"), format!("prova dashboard {file} --at {bookmark}")]
    }

    fn print(&self, screen: &mut CliScreen) {
        let (lang, Counterexample { original, plan, violation, .. }) = (screen.lang, &self.example);
        let args = [
            ("seed", self.seed.to_string()),
            ("property", violation.property.clone()),
            ("before", original.step_count().to_string()),
            ("after", plan.step_count().to_string()),
            ("faults_before", original.fault_count().to_string()),
            ("faults_after", plan.fault_count().to_string()),
            ("at", number_format::format_timestamp(lang, SimTime::from_nanos(violation.at_ns))),
            ("seen", violation.localized_evidence(lang).to_owned()),
        ];
        let title = screen.styled(&StormText::Violated.fill(lang, &args), CliTextStyle::Bad);
        screen.write_line(&format!("{} {title}", screen.status_mark(false)));
        screen.write_line(&format!("  {}", StormText::Shrunk.fill(lang, &args)));
        for step in plan.formatted_steps() {
            screen.write_line(&format!("    {step}"));
        }
        screen.write_wrapped("  ", &StormText::Observed.fill(lang, &args), CliTextStyle::Plain, 4);
        for (key, command) in [StormText::Repeat, StormText::InspectHint]
            .into_iter()
            .zip(self.reproduction_commands(lang))
        {
            screen.write_line(&format!("  {}", key.fill(lang, &[("command", command)])));
        }
    }

    fn to_json(&self, lang: Lang) -> Value {
        let Counterexample { original, plan, violation, trials } = &self.example;
        let [run, dashboard] = self.reproduction_commands(lang);
        json!({
            "seed": self.seed,
            "property": violation.property,
            "at_ns": violation.at_ns,
            "seen": violation.seen,
            "drawn_steps": original.step_count(),
            "drawn_faults": original.fault_count(),
            "steps": plan.formatted_steps().collect::<Vec<_>>(),
            "faults": plan.fault_count(),
            "trials": trials,
            "scenario": self.file,
            "run": run,
            "dashboard": dashboard,
        })
    }
}
