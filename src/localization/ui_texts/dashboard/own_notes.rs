//! Messages about a user's notes that are shown beside a run.

crate::texts! {
    #[non_exhaustive]
    pub enum OwnNotesText {
        Image { tr: "resim", en: "image" },
        Empty { tr: "Bu dosyada metin yok.", en: "This file has no text." },
        Shortened {
            tr: "Bu dosya çok uzun; yalnızca ilk {size} KiB gösteriliyor. Kalanını görmek için dosyayı bölün.",
            en: "This file is too long, so only its first {size} KiB are shown. Split it to see the rest.",
        },
        LongLine {
            tr: "Bu satır çok uzun; yalnızca başı gösteriliyor:",
            en: "This line is too long, so only its start is shown:",
        },
        Skipped { tr: "{file} atlandı: {reason}", en: "{file} was skipped: {reason}" },
        Binary { tr: "metin dosyası değil", en: "it is not a text file" },
        NoNotes {
            tr: "{folder} klasöründe not yok; içinde metin olan .md ya da .txt dosyalarının bulunduğu bir klasör seçin",
            en: "the folder {folder} has no notes; name a folder that has .md or .txt files with text in them",
        },
        TooManyFiles {
            tr: "{folder} klasöründe çok fazla dosya var (en çok {notes} not ve toplam {entries} dosya olabilir); alt klasörlerinden birini seçin",
            en: "the folder {folder} has too many files (the limits are {notes} notes and {entries} files in all); name one of its subfolders",
        },
        TooLarge {
            tr: "{folder} klasöründeki notlar çok büyük (sınır toplam {size} ve {lines} satır; en büyük dosya {file}); bir alt klasör ya da tek bir dosya seçin",
            en: "the notes in {folder} are too large (the limits are {size} and {lines} lines in all, and the largest file is {file}); name a subfolder or a single file",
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
