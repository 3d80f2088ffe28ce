//! Makes a run without expectations inconclusive if a finalizer still blocks a deletion at the end.

use crate::api::{Kind, Pod};
use crate::final_health::dump_baseline::dumped;
use crate::final_health::is_built_in_finalizer;
use crate::simulation_texts::LocalizedText;

use super::Untested;
use super::check::{Check, CheckContext, Finding};

pub(super) const CHECK: Check = Check { name: "blocked-deletions", find };

const DELETION_BLOCKED: LocalizedText = LocalizedText {
    tr: "{object}: koşu bittiğinde bir finalizer silinmesini hâlâ engelliyor; --until ile koşuyu uzatın",
    en: "{object}: at the end, a finalizer still blocks its deletion; extend the run with --until",
};

fn find(cx: &CheckContext<'_>) -> Vec<Finding> {
    let Some(observation) = cx.kubernetes() else { return Vec::new() };
    let model = &observation.model;
    let mut findings = Vec::new();
    for object in model.everything().filter(|object| object.meta().is_terminating()) {
        let (id, meta) = ((object.kind(), object.key()), object.meta());
        let is_used = id.0 == Kind::PersistentVolumeClaim
            && model.of::<Pod>().any(|pod| {
                pod.metadata.namespace == meta.namespace
                    && pod.claim_names().any(|name| name == meta.name)
            });
        if (is_used || !meta.finalizers.iter().all(|name| is_built_in_finalizer(name)))
            && dumped(cx.run, &id).is_none_or(|old| !old.meta().is_terminating())
        {
            let blocked = Untested::of_object("deletion-blocked", DELETION_BLOCKED, id.0, &id.1);
            findings.push(Finding::untested(blocked));
        }
    }
    findings
}
