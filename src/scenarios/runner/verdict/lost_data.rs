//! Makes a run without expectations inconclusive if data that was written can no longer be read.

use crate::api::Kind;
use crate::final_health::root_owner;
use crate::scenario::ignored_objects::is_ignored;
use crate::simulation_texts::LocalizedText;
use crate::written_data::{FileOutcome, database_with_lost_orders, written_files};

use super::Untested;
use super::check::{Check, CheckContext, Finding};
use super::program_findings::top_owner;

pub(super) const CHECK: Check = Check { name: "lost-data", find };

const DATA_LOST: LocalizedText = LocalizedText {
    tr: "{object}: yazılan veri artık okunamıyor",
    en: "{object}: data that was written can no longer be read",
};

fn find(cx: &CheckContext<'_>) -> Vec<Finding> {
    let run = cx.run;
    let Some(observation) = cx.kubernetes() else { return Vec::new() };
    let files = written_files(run, observation);
    let mut findings = Vec::new();
    for file in files.iter().filter(|file| file.outcome != FileOutcome::Readable) {
        let (_, owner) = top_owner(run, &root_owner(file.writer, &observation.model));
        let lost =
            Untested::of_object("data-lost", DATA_LOST, Kind::Pod, &file.writer.metadata.key());
        findings.push(Finding::untested(lost.about(&owner)));
        // Report only the first file whose owner `--ignore` does not exclude.
        if !is_ignored(&run.plan().ignored_names(), &owner) {
            break;
        }
    }
    if let Some(service) = database_with_lost_orders(run, observation) {
        let lost = Untested::of_object("data-lost", DATA_LOST, Kind::Service, service);
        findings.push(Finding::untested(lost));
    }
    findings
}
