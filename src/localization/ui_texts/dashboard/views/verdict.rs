//! The texts of the verdict view.

use crate::LocalizedText;

pub const NAME: LocalizedText = LocalizedText { tr: "Sonuç", en: "Verdict" };

/// The help text of the view.
pub const HINT: LocalizedText = LocalizedText {
    tr: "Koşunun sonucu (geçti, başarısız ya da belirsiz), nedenleri ve varsayımları. Sonuç, koşunun sonunda verilir.",
    en: "Whether the run passed, failed or is inconclusive, with reasons and assumptions. It is given at the end of the run.",
};

crate::texts! {
    #[non_exhaustive]
    pub enum VerdictViewText {
        NotYet { tr: "Sonuç, koşunun sonunda verilir. Sona gitmek için End tuşuna basın.", en: "The verdict is given at the end of the run. The End key goes there." },
        Short { tr: "Sonuç: {status}.", en: "Verdict: {status}." },
        Unmet { tr: "Tutmayan beklenti — {reason}", en: "Not met — {reason}" },
        NoFaultSeen { tr: "Görünen bir sorun yok, ama sonuç belirsiz.", en: "No fault is seen, but the result is inconclusive." },
        ImagesAssumed { tr: "İmajların çekilebildiği varsayıldı.", en: "Images are assumed to be pullable." },
    }
}
