//! Captions and validation messages for the book's manifest and kubectl listings.

crate::texts! {
    /// Captions and validation errors for listings and collapsible sections.
    pub enum ListingText {
        Manifest { tr: "{name} dosyası", en: "The file {name}" },
        Terminal { tr: "Komutlar ve çıktıları", en: "Commands and their output" },
        Source {
            tr: "Çıktı, <code>{scenario}</code> koşusunun “{at}” anından alındı.",
            en: "The output is from the run of <code>{scenario}</code> at “{at}”.",
        },
        Answer { tr: "Yanıt ve açıklaması (önce tahmin edin)", en: "The answer and why (predict first)" },
        ForReadersOfNotes {
            tr: "Ders notlarını okumuş olanlar için düzeltmeler",
            en: "For those who have read the course notes: corrections to the notes",
        },
        NeedsInstalled {
            tr: "İsteğe bağlı: <a href=\"{link}\">bilgisayarınızda Prova kuruluysa</a>",
            en: "Optional: <a href=\"{link}\">if Prova is installed on your computer</a>",
        },
        NoView { tr: "`{view}` diye bir görünüm yok; görünümler: {all}", en: "there is no view `{view}`; the views: {all}" },
        Shown {
            tr: "`{command}` çıktısında “{text}” olmamalıydı:\n{output}",
            en: "the output of `{command}` should not have “{text}”:\n{output}",
        },
        Unclosed {
            tr: "kapatılmamış ya da hiç açılmamış yönerge: {found}",
            en: "a directive that is never closed or never opened: {found}",
        },
        NoPrediction {
            tr: "bu yanıttan önce `{id}` diye bir tahmin yok",
            en: "no prediction `{id}` stands before this answer",
        },
        OneMark {
            tr: "tahminde tek bir seçenek `* [x] …` ile işaretlenmeli; işaretli seçenek: {count}",
            en: "exactly one option of a prediction must be marked `* [x] …`; marked: {count}",
        },
        NoTerm { tr: "“{word}” sözlükte (sozluk.md) yok", en: "“{word}” is not in the glossary (sozluk.md)" },
        MisplacedOptional { tr: "`secmeli` yalnızca bir `## ` başlığında durabilir", en: "`secmeli` can only stand in a `## ` heading" },
        BlockMissing { tr: "bölümde hiç `{word}` bloğu yok", en: "the chapter has no `{word}` block" },
        ManifestUsage {
            tr: "blok şöyle başlamalı: manifest AD.yaml [SENARYO]",
            en: "a manifest must begin like this: manifest NAME.yaml [SCENARIO]",
        },
        KubectlUsage {
            tr: "blok şöyle başlamalı: kubectl SENARYO \"yer imi ya da zaman\"",
            en: "a block must begin like this: kubectl SCENARIO \"bookmark or time\"",
        },
        DuplicateName {
            tr: "bu sayfada {name} adlı bir bildirim dosyası zaten var; başka bir ad verin",
            en: "this page has a manifest {name} already; choose another name",
        },
        TooWide {
            tr: "satır {width} sütun; sınır {most} sütun",
            en: "the line has {width} columns; at most {most} fit",
        },
        Refused {
            tr: "API sunucusu {name} dosyasını kabul etmedi:\n{output}",
            en: "the API server did not accept {name}:\n{output}",
        },
        NotApplied {
            tr: "{scenario} senaryosu {object} diye bir nesne uygulamıyor; uyguladıkları: {all}",
            en: "the scenario {scenario} applies no {object}; it applies: {all}",
        },
        Differs {
            tr: "{path} burada {shown}, {scenario} senaryosunda ise {applied}",
            en: "{path} is {shown} here, but {applied} in the scenario {scenario}",
        },
        NoCommand { tr: "blokta hiç komut yok", en: "the block has no command" },
        BadLine {
            tr: "`{line}`: her satır ya tek bir komut ya da komutu izleyen bir `# shows: …`, `# lacks: …` veya `# fails: …` olmalı",
            en: "`{line}`: a line must be one command line, or `# shows: …`, `# lacks: …` or `# fails: …` after a command",
        },
        NoMoment {
            tr: "{scenario} koşusunda `{at}` diye bir an yok; yer imleri: {all}",
            en: "the run of {scenario} has no moment `{at}`; its bookmarks: {all}",
        },
        Failed { tr: "`{command}` başarısız oldu:\n{output}", en: "`{command}` failed:\n{output}" },
        DidNotFail {
            tr: "`{command}` başarısız olmalıydı, olmadı:\n{output}",
            en: "`{command}` should have failed, but did not:\n{output}",
        },
        NotShown {
            tr: "`{command}` çıktısında “{text}” yok:\n{output}",
            en: "the output of `{command}` lacks “{text}”:\n{output}",
        },
        NeverEnds {
            tr: "`{command}` {limit} içinde bitmedi:\n{output}",
            en: "`{command}` did not end within {limit}:\n{output}",
        },
    }
}
