//! The report of a storm, as text and as JSON.

use serde_json::{Value, json};

use crate::kernel::{SimTime, Span};
use crate::storm::{Counterexample, Played, Situation, Storm};
use crate::texts::escaping::shell_word;
use crate::texts::storm::{Storms, Written};
use crate::texts::{Key as _, Lang};

use super::Description;
use crate::cli::number_format;
use crate::cli::output::console::{Paint, Screen};
use crate::cli::shards::Job;

/// The runs up to and including the first violation.
pub(super) struct Summary<'j> {
    job: &'j Job<Description>,
    runs: u64,
    faults: u64,
    /// The runs in which a fault outside the fault model broke a property.
    excused: u64,
    virtual_ms: u64,
    /// Each with the number of runs that reached it.
    situations: Vec<(&'static Situation, u64)>,
    pub(super) violating_seed: Option<u64>,
}

/// A violation, shrunk and written.
pub(super) struct Found {
    pub(super) seed: u64,
    pub(super) example: Counterexample,
    pub(super) file: String,
}

impl<'j> Summary<'j> {
    pub(super) fn of(job: &'j Job<Description>, storm: &Storm, all: Vec<Option<Played>>) -> Self {
        let situations = storm.kind.situations.iter().map(|own| (own, 0)).collect();
        let mut summary = Summary {
            job,
            runs: 0,
            faults: 0,
            excused: 0,
            virtual_ms: 0,
            situations,
            violating_seed: None,
        };
        for (seed, played) in job.seeds.clone().zip(all.into_iter().map_while(|own| own)) {
            summary.runs += 1;
            summary.excused += u64::from(played.is_excused);
            summary.faults = summary.faults.saturating_add(played.faults);
            summary.virtual_ms = summary.virtual_ms.saturating_add(played.virtual_ms);
            for (situation, runs) in &mut summary.situations {
                *runs += u64::from(played.situations.iter().any(|own| own == situation.name));
            }
            if played.violation.is_some() {
                summary.violating_seed = Some(seed);
                break;
            }
        }
        summary
    }

    pub(super) fn print(&self, found: Option<&Found>, screen: &mut Screen) {
        if !screen.look.quiet {
            self.print_head(screen);
            self.print_situations(screen);
            screen.line("");
        }
        match found {
            Some(found) => found.print(screen),
            None => {
                screen.line(&format!("{} {}", screen.mark(true), Storms::Clean.text(screen.lang)))
            }
        }
    }

    fn print_head(&self, screen: &mut Screen) {
        let (lang, Job { seeds, description, .. }) = (screen.lang, self.job);
        let args = [
            ("kind", description.kind.clone()),
            ("first", seeds.start().to_string()),
            ("last", seeds.end().to_string()),
            ("time", number_format::short(lang, Span::millis(description.time_ms))),
            ("names", description.bugs.join(", ")),
            ("runs", number_format::count(lang, self.runs)),
            ("faults", number_format::count(lang, self.faults)),
            ("seconds", number_format::count(lang, self.virtual_ms / 1_000)),
        ];
        screen.line(&screen.painted(&Storms::Title.fill(lang, &args), Paint::Bold));
        if !description.bugs.is_empty() {
            screen.line(&Storms::Bugs.fill(lang, &args));
        }
        screen.line(&Storms::Totals.fill(lang, &args));
        if self.excused > 0 {
            let runs = number_format::count(lang, self.excused);
            screen.line(&Storms::Excused.fill(lang, &[("runs", runs)]));
        }
    }

    fn print_situations(&self, screen: &mut Screen) {
        let lang = screen.lang;
        let (reached, missed): (Vec<_>, Vec<_>) =
            self.situations.iter().copied().partition(|(_, runs)| *runs > 0);
        let args =
            [("reached", reached.len().to_string()), ("all", self.situations.len().to_string())];
        let width = self.situations.iter().map(|(own, _)| own.name.len()).max().unwrap_or(0);
        for (title, rows) in [(Storms::Reached, reached), (Storms::NotReached, missed)] {
            if !rows.is_empty() {
                screen.line("");
                screen.line(&screen.painted(&title.fill(lang, &args), Paint::Bold));
            }
            for (Situation { name, text, .. }, runs) in rows {
                let runs = number_format::count(lang, runs);
                screen.line(&format!("{runs:>7}  {name:width$}  {}", text.template(lang)));
            }
        }
    }

    pub(super) fn to_json(&self, found: Option<&Found>, lang: Lang) -> Value {
        let Job { seeds, description, .. } = self.job;
        let situation = |(own, runs): &(&Situation, u64)| json!({"name": own.name, "runs": runs});
        json!({
            "schema": "prova.storm/1",
            "kind": description.kind,
            "first_seed": seeds.start(),
            "last_seed": seeds.end(),
            "time_ms": description.time_ms,
            "bugs": description.bugs,
            "status": if found.is_some() { "failed" } else { "passed" },
            "runs": self.runs,
            "excused_runs": self.excused,
            "faults": self.faults,
            "virtual_ms": self.virtual_ms,
            "situations": self.situations.iter().map(situation).collect::<Vec<_>>(),
            "violation": found.map(|found| found.to_json(lang)),
        })
    }
}

impl Found {
    /// The commands that play the scenario, and that open it at the violation.
    fn commands(&self, lang: Lang) -> [String; 2] {
        let (file, bookmark) = (shell_word(&self.file), Written::Bookmark.text(lang));
        [format!("prova run {file}"), format!("prova dashboard {file} --at {bookmark}")]
    }

    fn print(&self, screen: &mut Screen) {
        let (lang, Counterexample { drawn, plan, violation, .. }) = (screen.lang, &self.example);
        let args = [
            ("seed", self.seed.to_string()),
            ("property", violation.property.clone()),
            ("before", drawn.step_count().to_string()),
            ("after", plan.step_count().to_string()),
            ("faults_before", drawn.fault_count().to_string()),
            ("faults_after", plan.fault_count().to_string()),
            ("at", number_format::moment(lang, SimTime::from_nanos(violation.at_ns))),
            ("seen", violation.seen_in(lang).to_owned()),
        ];
        let title = screen.painted(&Storms::Violated.fill(lang, &args), Paint::Bad);
        screen.line(&format!("{} {title}", screen.mark(false)));
        screen.line(&format!("  {}", Storms::Shrunk.fill(lang, &args)));
        for step in plan.written_steps() {
            screen.line(&format!("    {step}"));
        }
        screen.wrapped("  ", &Storms::Seen.fill(lang, &args), Paint::Plain, 4);
        for (key, command) in [Storms::Repeat, Storms::Look].into_iter().zip(self.commands(lang)) {
            screen.line(&format!("  {}", key.fill(lang, &[("command", command)])));
        }
    }

    fn to_json(&self, lang: Lang) -> Value {
        let Counterexample { drawn, plan, violation, trials } = &self.example;
        let [run, dashboard] = self.commands(lang);
        json!({
            "seed": self.seed,
            "property": violation.property,
            "at_ns": violation.at_ns,
            "seen": violation.seen,
            "drawn_steps": drawn.step_count(),
            "drawn_faults": drawn.fault_count(),
            "steps": plan.written_steps().collect::<Vec<_>>(),
            "faults": plan.fault_count(),
            "trials": trials,
            "scenario": self.file,
            "run": run,
            "dashboard": dashboard,
        })
    }
}
