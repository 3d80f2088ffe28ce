//! The step that restores a new etcd cluster from a snapshot.

use serde::Deserialize;

use crate::check::ScenarioChecker;
use crate::context::StepContext;
use crate::simulation_texts::LocalizedText;
use crate::steps::{FaultDescription, StepAction};
use crate::syntax_tree::spanned::Spanned;
use crate::wire::etcd::Revision;
use crate::wire::{FaultEffect, FaultKind, FaultSubject};

use super::encryption_config::provider_name;

/// `snapshot_restore(name: "night", bump_revision: 1000000000)`: stops the API servers, restores every
/// member's data directory (`etcdutl snapshot restore`), then starts the new cluster and the API servers. A
/// member whose machine is off starts with its machine. Writes made after the snapshot are lost.
///
/// Simplified: a snapshot that the API servers cannot decrypt is not restored. A real cluster would restore
/// it and fail every request for the unreadable objects.
#[derive(Clone, Debug, PartialEq, Deserialize)]
pub struct SnapshotRestore {
    /// The file name passed to `snapshot_save`.
    pub name: Spanned<String>,
    /// The amount to add to the snapshot's revision. Default: 0.
    ///
    /// Without a bump, revisions are reused, and a watch from a future revision gets no events until the
    /// cluster reaches it. With a bump, older revisions are marked compacted (`--mark-compacted`), so all
    /// clients relist. etcd recommends 1000000000 for Kubernetes: more than a week of 1,500 writes a second.
    /// Source: etcd.io/docs, op-guide/recovery, "Restoring with revision bump".
    #[serde(default)]
    pub bump_revision: u32,
}

impl StepAction for SnapshotRestore {
    const NAME: LocalizedText = LocalizedText { tr: "etcd'yi geri yükleme", en: "etcd restore" };
    const DESCRIPTIONS: &'static [FaultDescription] = &[
        FaultDescription {
            kind: FaultKind::SnapshotRestore,
            effect: FaultEffect::Changes,
            text: LocalizedText {
                tr: "etcdutl snapshot restore: yedekten yeni bir etcd kümesi kuruldu: {target}",
                en: "etcdutl snapshot restore: a new etcd cluster begins with a snapshot: {target}",
            },
        },
        FaultDescription {
            kind: FaultKind::SnapshotMissing,
            effect: FaultEffect::Fails,
            text: LocalizedText {
                tr: "etcdutl snapshot restore: böyle bir yedek dosyası yok: {target}",
                en: "etcdutl snapshot restore: there is no such snapshot: {target}",
            },
        },
        FaultDescription {
            kind: FaultKind::SnapshotSealed,
            effect: FaultEffect::Fails,
            text: LocalizedText {
                tr: "yedek geri yüklenmedi; API sunucularında artık bulunmayan anahtarlarla şifrelendiği için okunamazdı: {target}",
                en: "the snapshot was not restored: it is encrypted with keys that the API servers no longer have, and nobody could read it: {target}",
            },
        },
        FaultDescription {
            kind: FaultKind::SnapshotMinority,
            effect: FaultEffect::Fails,
            text: LocalizedText {
                tr: "yeni etcd kümesi lider seçemez; makinesi çalışan üyeler çoğunluğu sağlamıyor: {target}",
                en: "the new etcd cluster can elect no leader: the members whose machines are up are no majority: {target}",
            },
        },
    ];

    fn check(&self, check: &mut ScenarioChecker<'_>) {
        check.snapshot(&self.name);
    }

    fn target_text(&self) -> String {
        self.name.value.clone()
    }

    fn execute(&self, cx: &mut StepContext<'_>) {
        let name = &self.name.value;
        let bump = Revision::from(self.bump_revision);
        match cx.lacks_keys_of(name) {
            None => {
                cx.report_fault(&Self::DESCRIPTIONS[1], FaultSubject::name(name), &[]);
            }
            Some(missing) if !missing.is_empty() => {
                let missing: Vec<&str> =
                    missing.iter().map(|prefix| provider_name(prefix)).collect();
                cx.report_fault(
                    &Self::DESCRIPTIONS[2],
                    FaultSubject::name(format!("{name} ({})", missing.join(", "))),
                    &[],
                );
            }
            Some(_) => {
                let (started, total) = cx.restore_snapshot(&Self::DESCRIPTIONS[0], name, bump);
                if started * 2 <= total {
                    cx.report_fault(
                        &Self::DESCRIPTIONS[3],
                        FaultSubject::name(format!("{started}/{total}")),
                        &[],
                    );
                }
            }
        }
    }
}
