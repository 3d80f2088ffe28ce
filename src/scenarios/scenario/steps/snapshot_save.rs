//! The step that runs `etcdctl snapshot save`.

use serde::Deserialize;

use crate::check::{DeclaredNames, ScenarioChecker};
use crate::context::StepContext;
use crate::simulation_texts::LocalizedText;
use crate::steps::{FaultDescription, OfferedAction, SelectedTarget, StepAction};
use crate::syntax_tree::spanned::Spanned;
use crate::wire::{FaultEffect, FaultKind, FaultSubject};

/// `snapshot_save("night")`: saves a snapshot from the first running etcd member to a file outside the
/// cluster.
#[derive(Clone, Debug, PartialEq, Deserialize)]
pub struct SnapshotSave {
    /// The name of the file. A later snapshot of the same name replaces it.
    pub name: Spanned<String>,
}

impl StepAction for SnapshotSave {
    const NAME: LocalizedText = LocalizedText { tr: "etcd yedeği", en: "etcd backup" };
    const DESCRIPTIONS: &'static [FaultDescription] = &[
        FaultDescription {
            kind: FaultKind::SnapshotSave,
            effect: FaultEffect::Changes,
            text: LocalizedText {
                tr: "etcdctl snapshot save: etcd'nin anlık görüntüsü alındı: {target}",
                en: "etcdctl snapshot save: a snapshot of etcd was saved: {target}",
            },
        },
        FaultDescription {
            kind: FaultKind::SnapshotNotSaved,
            effect: FaultEffect::Fails,
            text: LocalizedText {
                tr: "etcdctl snapshot save: anlık görüntü alınamadı, hiçbir üye yanıt vermiyor: {target}",
                en: "etcdctl snapshot save: no snapshot was saved, no member answers: {target}",
            },
        },
    ];

    fn check(&self, _: &mut ScenarioChecker<'_>) {}

    fn target_text(&self) -> String {
        self.name.value.clone()
    }

    fn names(&self, names: &mut DeclaredNames) {
        names.snapshots.insert(self.name.value.clone());
    }

    fn execute(&self, cx: &mut StepContext<'_>) {
        let saved = cx.save_snapshot(&self.name.value);
        let description = &Self::DESCRIPTIONS[usize::from(!saved)];
        cx.report_fault(description, FaultSubject::name(&self.name), &[]);
    }

    fn offers(selection: &SelectedTarget) -> Vec<OfferedAction> {
        let SelectedTarget::Member { .. } = selection else { return Vec::new() };
        let source = "snapshot_save(\"snapshot\")".to_owned();
        vec![OfferedAction::new("etcd'nin yedeğini al", "back up etcd", source)]
    }
}
