//! Texts of the controllers view.

use crate::LocalizedText;

/// The view's name.
pub const NAME: LocalizedText = LocalizedText { tr: "Denetleyici", en: "Controllers" };

/// The help text of the view.
pub const HINT: LocalizedText = LocalizedText {
    tr: "Her denetleyici, kuyruğundan bir nesne alır; istenen durumla gözleneni karşılaştırıp farkı kapatır. Enter bir denetleyicinin kuyruğunu açar.",
    en: "Each controller takes a name from its queue, compares the desired state with the current state, and reconciles them. Enter opens its queue.",
};

crate::texts! {
    /// Labels of the controllers view.
    pub enum ControllerViewText {
        Name { tr: "denetleyici", en: "controller" },
        Waiting { tr: "kuyrukta", en: "queued" },
        Working { tr: "işlenen", en: "active" },
        Last { tr: "son baktığı", en: "last reconciled" },
        When { tr: "ne zaman", en: "ago" },
        Never { tr: "henüz iş çıkmadı", en: "no work yet" },
        Failed { tr: "{key}: başarısız, yeniden denenecek", en: "{key}: failed, will be tried again" },
        Nobody { tr: "Çalışan denetleyici yöneticisi yok", en: "no controller manager is running" },
        Nothing { tr: "Hiçbir denetleyici çalışmıyor; eksilen podların yerine yenisi gelmez.", en: "No controller is running: the cluster cannot replace what is missing." },
        Key { tr: "nesne", en: "object" },
        State { tr: "durum", en: "state" },
        IsWorking { tr: "işleniyor", en: "being reconciled" },
        IsWaiting { tr: "sırada", en: "queued" },
        Later { tr: "{at} anında yeniden bakılacak", en: "requeued for {at}" },
        Idle { tr: "Kuyruk boş: yapılacak iş yok.", en: "The queue is empty: there is nothing to do." },
    }
}
