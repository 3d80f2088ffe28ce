//! Texts of the causal chain view.

use crate::texts::Pair;

/// The page's name.
pub const NAME: Pair = Pair { tr: "Neden?", en: "Why?" };

crate::texts! {
    /// Causes.
    pub enum WhyWords {
        Nothing {
            tr: "Bununla ilgili bir olay görülmedi. Bir pod, düğüm ya da olay satırı seçip yeniden sorun.",
            en: "Nothing was seen about this. Choose a pod, a node or a line of the log and ask again.",
        },
        Recent { tr: "Kümedeki son Event kayıtları", en: "The last Events of the cluster" },
        Chosen { tr: "Seçili satırın içi", en: "Inside the chosen line" },
        Machines { tr: "Makineler", en: "Machines" },
        Happened { tr: "Son olanlar, en yenisi üstte", en: "What happened last, the newest on top" },
        Events { tr: "Event kayıtları", en: "Events" },
        Silence {
            tr: "son yaşam sinyali; kira sonraki {span} boyunca yenilenmedi (fark etme payı: {grace})",
            en: "the last heartbeat; the Lease was not renewed for the next {span} (grace period: {grace})",
        },
        Alone {
            tr: "Bunun bilinen bir nedeni yok: hikâye burada başlıyor.",
            en: "No cause of this is known: the story begins here.",
        },
        HowToRead {
            tr: "En üstte sorulan, altında nedeni, onun altında nedenin nedeni durur.",
            en: "What was asked stands on top, its cause below it, and the cause's cause below that.",
        },
    }
}
