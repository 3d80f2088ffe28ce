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
        Binary { tr: "metin dosyası değil; UTF-8 olarak kaydedin", en: "it is not a text file; save it as UTF-8" },
        Document {
            tr: "yalnızca .md ve .txt dosyaları okunur; bu biçimlerden biriyle kaydedin",
            en: "only .md and .txt files are read; save it as one of those",
        },
        MoreDocuments {
            tr: "Aynı nedenle {count} belge daha atlandı.",
            en: "{count} more document(s) (was|were) skipped for the same reason.",
        },
        NoTitles {
            tr: "Hiçbir başlık tanınmadı; bu yüzden notlar koşuyu izlemiyor. Bileşenin adını (örneğin Kubelet) onu anlatan paragrafın üstüne, ayrı bir satıra yazın.",
            en: "No title was recognized, so these notes do not follow the run. Write a component's name, such as Kubelet, on a line of its own above its passage.",
        },
        BarPage { tr: "sayfa", en: "page" },
        Search { tr: "ara", en: "search" },
        SearchTitle { tr: "Notlarda ara", en: "Search the notes" },
        SearchHow {
            tr: "Enter, yazdığınız sözcüklerin hepsini içeren ilk satıra gider.\n{key_next_match} ve {key_previous_match} ile eşleşmeler arasında gezilir.",
            en: "Enter goes to the next line that has all these words.\n{key_next_match} and {key_previous_match} then go from match to match.",
        },
        SearchFirst { tr: "Önce {key_filter} ile bir sözcük arayın.", en: "Search for a word first, with {key_filter}." },
        Found {
            tr: "Bulundu: {text} · {key_next_match} sonraki, {key_previous_match} önceki",
            en: "Found: {text} · {key_next_match} next, {key_previous_match} previous",
        },
        FoundFromStart { tr: "Arama notların başından sürdü: {text}", en: "The search continued at the start: {text}" },
        FoundFromEnd { tr: "Arama notların sonundan sürdü: {text}", en: "The search continued at the end: {text}" },
        NotFound { tr: "Notlarda bulunamadı: {text}", en: "Not found in the notes: {text}" },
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
            tr: "{file} bir metin dosyası değil; notlarınızı UTF-8 kodlamasıyla, Markdown ya da düz metin olarak kaydedin",
            en: "{file} is not a text file; save your notes as Markdown or plain text in UTF-8",
        },
        NeedsScenario {
            tr: "notlar bir koşunun yanında gösterilir; bir senaryo adı da yazın:\n  {command}",
            en: "notes are shown beside a run, so name a scenario too:\n  {command}",
        },
    }
}
