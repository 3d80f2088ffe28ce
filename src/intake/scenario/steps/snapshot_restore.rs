//! The step that restores a new etcd cluster from a snapshot.

use serde::Deserialize;

use crate::scenario::check::Check;
use crate::scenario::context::StepContext;
use crate::scenario::steps::{Act, Telling};
use crate::scenario::syntax_tree::spanned::Spanned;
use crate::texts::LocalizedText;
use crate::wire::FaultEffect;
use crate::wire::etcd::Revision;

use super::encryption_config::shown;

/// `snapshot_restore(name: "night", bump_revision: 1000000000)`: the API servers stop, every member
/// gets its data directory from the snapshot (`etcdutl snapshot restore`), the new cluster starts, then
/// the API servers. A member whose machine is off starts when that does. What was written after the snapshot is unknown to it.
///
/// Simplified: a snapshot that the API servers have no keys for is not restored. In life it would be, and
/// every request for what they cannot read would fail.
#[derive(Clone, Debug, PartialEq, Deserialize)]
pub struct SnapshotRestore {
    /// The name of the file, as `snapshot_save` has it.
    pub name: Spanned<String>,
    /// By how many revisions the new cluster begins later than the snapshot. Default: 0.
    ///
    /// Without it revisions are given out a second time, and whoever watches from one that does not
    /// exist yet hears nothing until the new cluster gets there. With it older revisions count as
    /// compacted (`--mark-compacted`), so all clients list anew. etcd recommends 1000000000 for
    /// Kubernetes: more than a week of 1,500 writes a second.
    /// Source: etcd.io/docs, op-guide/recovery, "Restoring with revision bump".
    #[serde(default)]
    pub bump_revision: u32,
}

impl Act for SnapshotRestore {
    const NAME: LocalizedText = LocalizedText { tr: "etcd'yi geri yükleme", en: "etcd restore" };
    const TOLD: &'static [Telling] = &[
        Telling {
            name: "snapshot_restore",
            effect: FaultEffect::Changes,
            text: LocalizedText {
                tr: "etcdutl snapshot restore: yedekten yeni bir etcd kümesi kuruldu: {target}",
                en: "etcdutl snapshot restore: a new etcd cluster begins with a snapshot: {target}",
            },
        },
        Telling {
            name: "snapshot_missing",
            effect: FaultEffect::Fails,
            text: LocalizedText {
                tr: "etcdutl snapshot restore: böyle bir yedek dosyası yok: {target}",
                en: "etcdutl snapshot restore: there is no such snapshot: {target}",
            },
        },
        Telling {
            name: "snapshot_sealed",
            effect: FaultEffect::Fails,
            text: LocalizedText {
                tr: "yedek geri yüklenmedi, API sunucularında artık olmayan anahtarlarla şifrelenmiş; kimse okuyamazdı: {target}",
                en: "the snapshot was not restored: it is encrypted with keys that the API servers no longer have, and nobody could read it: {target}",
            },
        },
        Telling {
            name: "snapshot_minority",
            effect: FaultEffect::Fails,
            text: LocalizedText {
                tr: "yeni etcd kümesi lider seçemez: makinesi çalışan üyeler çoğunluk değil: {target}",
                en: "the new etcd cluster can elect no leader: the members whose machines are up are no majority: {target}",
            },
        },
    ];

    fn check(&self, check: &mut Check<'_>) {
        check.snapshot(&self.name);
    }

    fn whom(&self) -> String {
        self.name.value.clone()
    }

    fn carry_out(&self, hands: &mut StepContext<'_>) {
        let name = &self.name.value;
        let bump = Revision::from(self.bump_revision);
        match hands.lacks_keys_of(name) {
            None => {
                hands.tell(&Self::TOLD[1], name.clone(), &[]);
            }
            Some(lacks) if !lacks.is_empty() => {
                let lacks: Vec<&str> = lacks.iter().map(|prefix| shown(prefix)).collect();
                hands.tell(&Self::TOLD[2], format!("{name} ({})", lacks.join(", ")), &[]);
            }
            Some(_) => {
                let (started, all) = hands.restore_snapshot(&Self::TOLD[0], name, bump);
                if started * 2 <= all {
                    hands.tell(&Self::TOLD[3], format!("{started}/{all}"), &[]);
                }
            }
        }
    }
}
