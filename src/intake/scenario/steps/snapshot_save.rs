//! The step that runs `etcdctl snapshot save`.

use serde::Deserialize;

use crate::scenario::check::{Check, Names};
use crate::scenario::context::StepContext;
use crate::scenario::steps::{Act, Chosen, Offer, Telling};
use crate::scenario::syntax_tree::spanned::Spanned;
use crate::texts::LocalizedText;
use crate::wire::FaultEffect;

/// `snapshot_save("night")`: everything that etcd contains now stands in a file outside the cluster.
/// One member is asked, the first that lives.
#[derive(Clone, Debug, PartialEq, Deserialize)]
pub struct SnapshotSave {
    /// The name of the file. A later snapshot of the same name replaces it.
    pub name: Spanned<String>,
}

impl Act for SnapshotSave {
    const NAME: LocalizedText = LocalizedText { tr: "etcd yedeği", en: "etcd backup" };
    const TOLD: &'static [Telling] = &[
        Telling {
            name: "snapshot_save",
            effect: FaultEffect::Changes,
            text: LocalizedText {
                tr: "etcdctl snapshot save: etcd'nin anlık görüntüsü alındı: {target}",
                en: "etcdctl snapshot save: a snapshot of etcd was saved: {target}",
            },
        },
        Telling {
            name: "snapshot_not_saved",
            effect: FaultEffect::Fails,
            text: LocalizedText {
                tr: "etcdctl snapshot save: anlık görüntü alınamadı, hiçbir üye yanıt vermiyor: {target}",
                en: "etcdctl snapshot save: no snapshot was saved, no member answers: {target}",
            },
        },
    ];

    fn check(&self, _: &mut Check<'_>) {}

    fn whom(&self) -> String {
        self.name.value.clone()
    }

    fn names(&self, names: &mut Names) {
        names.snapshots.insert(self.name.value.clone());
    }

    fn carry_out(&self, hands: &mut StepContext<'_>) {
        let saved = hands.save_snapshot(&self.name.value);
        let told = &Self::TOLD[usize::from(!saved)];
        hands.tell(told, self.name.value.clone(), &[]);
    }

    fn offers(on: &Chosen) -> Vec<Offer> {
        let Chosen::Member { .. } = on else { return Vec::new() };
        let words = "snapshot_save(\"snapshot\")".to_owned();
        vec![Offer::new("etcd'nin yedeğini al", "back up etcd", words)]
    }
}
