//! Texts of the event log and the fact detail page.
//!
//! Kinds, fields and status words (Running, NotReady) stay English in both languages.

use crate::LocalizedText;

/// The view's name.
pub const NAME: LocalizedText = LocalizedText { tr: "Olay", en: "Log" };

/// The help text of the view.
pub const HINT: LocalizedText = LocalizedText {
    tr: "Olaylar sırayla listelenir; en yenisi en alttadır. {key_next_event} sonraki önemli olaya gider. Bir satırda {key_why} nedenini, Enter neye yol açtığını gösterir.",
    en: "What happened, the newest last. {key_next_event} goes to the next notable event. On a line, {key_why} shows its cause and Enter its effects.",
};

crate::texts! {
    /// Labels of the event log and the fact detail page.
    pub enum EventLogText {
        Times { tr: "{count} kez, sonuncusu {last}", en: "{count} times, last at {last}" },
        Time { tr: "An", en: "Time" },
        What { tr: "Ne oldu", en: "What happened" },
        Empty { tr: "Henüz bir şey olmadı.", en: "Nothing has happened yet." },
        NothingFits { tr: "Süzgeçle eşleşen kayıt yok: {filter}", en: "No entry matches the filter: {filter}" },
        At { tr: "an", en: "at" },
        Actor { tr: "süreç", en: "by" },
        Outside { tr: "senaryo", en: "the scenario" },
        About { tr: "nesne", en: "object" },
        Event { tr: "olay numarası", en: "event number" },
        Causes { tr: "Neden oldu?", en: "Why did it happen?" },
        Consequences { tr: "Neye yol açtı?", en: "What did it lead to?" },
        NoConsequences { tr: "Henüz başka bir olaya yol açmadı.", en: "It has had no effect yet." },
        Unknown { tr: "Bu olay henüz gerçekleşmedi.", en: "This event has not happened yet." },
    }
}
