//! Texts of the view of controllers and their work queues.

use crate::texts::Pair;

/// The view's name.
pub const NAME: Pair = Pair { tr: "Denetleyici", en: "Controllers" };

/// What it shows, and what to try there.
pub const HINT: Pair = Pair {
    tr: "Her denetleyici kuyruğundan bir ad alır, istenenle olanı karşılaştırır, farkı kapatır. Enter bir denetleyicinin kuyruğunu açar.",
    en: "Each controller takes a name from its queue, compares what is wanted with what is, and makes up for the difference. Enter opens the queue of one.",
};

crate::texts! {
    /// The controllers.
    pub enum ControllerWords {
        Name { tr: "denetleyici", en: "controller" },
        Waiting { tr: "kuyrukta", en: "queued" },
        Working { tr: "elinde", en: "at work" },
        Last { tr: "son baktığı", en: "last looked at" },
        When { tr: "ne zaman", en: "ago" },
        Never { tr: "henüz iş çıkmadı", en: "no work yet" },
        Failed { tr: "{key}: olmadı, yeniden denenecek", en: "{key}: failed, will be tried again" },
        Nobody { tr: "Çalışan denetleyici yöneticisi yok", en: "no controller manager works" },
        Nothing { tr: "Şu an hiçbir denetleyici çalışmıyor: küme eksiğini tamamlayamaz.", en: "No controller works now: the cluster cannot make up for what is missing." },
        Key { tr: "nesne", en: "object" },
        State { tr: "durum", en: "state" },
        IsWorking { tr: "bakılıyor", en: "being looked at" },
        IsWaiting { tr: "sırada", en: "queued" },
        Later { tr: "{at} anında yeniden bakılacak", en: "looked at again at {at}" },
        Idle { tr: "Kuyruk boş: yapılacak iş yok.", en: "The queue is empty: there is nothing to do." },
    }
}
