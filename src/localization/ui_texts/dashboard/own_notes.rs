//! Messages about a notes file that is shown beside a run.

crate::texts! {
    #[non_exhaustive]
    pub enum OwnNotesText {
        Image { tr: "resim", en: "image" },
        Empty { tr: "Bu dosyada metin yok.", en: "This file has no text." },
        Shortened {
            tr: "Bu dosya çok uzun; yalnızca ilk {size} KiB gösteriliyor. Kalanını görmek için dosyayı bölün.",
            en: "This file is too long, so only its first {size} KiB are shown. Split it to see the rest.",
        },
        NotText {
            tr: "{file} bir metin dosyası değil; notlarınızı Markdown ya da düz metin olarak kaydedin",
            en: "{file} is not a text file; save your notes as Markdown or plain text",
        },
        NeedsScenario {
            tr: "notlar bir koşunun yanında gösterilir; bir senaryo adı da yazın:\n  {command}",
            en: "notes are shown beside a run, so name a scenario too:\n  {command}",
        },
    }
}
