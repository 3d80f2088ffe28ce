//! Generated text of the book's pages, and messages of the translation checks.

crate::texts! {
    /// Labels that the book build adds to the content of each page.
    pub enum BookPageText {
        ChapterInfo {
            tr: "{number}. bölüm · {times}",
            en: "Chapter {number} · {times}",
        },
        Optional { tr: "İsteğe bağlı", en: "Optional" },
        SkipOptional { tr: "Bu kısmı atla ↓", en: "Skip this part ↓" },
        ShortCourse { tr: "kısa kurs", en: "short course" },
        NextByShortCourse { tr: "Kısa kursla devam: ", en: "On with the short course: " },
        NextByBookOrder { tr: "Kitabın sırasıyla devam: ", en: "On in the book's order: " },
        ShortCourseDone { tr: "Kısa kurs bitti: bütün bölümler", en: "The short course ends here: all chapters" },
        ShortCourseColumns {
            tr: "| Bölüm | Ders (dk) | Alıştırmalar (dk) | İsteğe bağlı alıştırmalar (dk) |",
            en: "| Chapter | Lesson (min) | Exercises (min) | Optional exercises (min) |",
        },
        Total { tr: "Toplam", en: "Total" },
        Unfinished { tr: "taslak: henüz bitmedi", en: "draft: not finished yet" },
        Draft { tr: "taslak", en: "draft" },
        ReadFirst { tr: "önce okuyun:", en: "read first:" },
        ShowOnStage { tr: "{mark}: sahnede göster", en: "{mark}: show on the stage" },
        Moment { tr: "{scenario} senaryosunda {mark} anı", en: "The moment {mark} of the scenario {scenario}" },
        VerifiedIn { tr: "{scenario} senaryosunda sınandı", en: "verified in the scenario {scenario}" },
        Verified { tr: "sınandı", en: "verified" },
        Wrong { tr: "yanlış", en: "wrong" },
        Outdated { tr: "eskimiş", en: "outdated" },
        Missing { tr: "eksik", en: "incomplete" },
        Imprecise { tr: "yarısı doğru", en: "half right" },
        Right { tr: "doğru", en: "right" },
        Noted { tr: "Notlarda ({verdict}):", en: "In the notes ({verdict}):" },
        NotNoted { tr: "Notlarda eksikti:", en: "Missing from the notes:" },
        WhySkipped { tr: "Neden gözden kaçar?", en: "Why is it easy to miss?" },
        InFull { tr: "Tamamı:", en: "In full:" },
        WhyApt { tr: "Neden yerinde?", en: "Why is it apt?" },
        Addition { tr: "Ek olarak:", en: "In addition:" },
        WhyPlausible { tr: "Neden akla yatkın?", en: "Why is it plausible?" },
        Truth { tr: "Doğrusu:", en: "In fact:" },
        TryIt { tr: "Deneyin:", en: "Try it:" },
        Source { tr: "Kaynak:", en: "Source:" },
        Exercise { tr: "Alıştırma", en: "Exercise" },
        ToStart { tr: "Başlamak için: `prova learn {id}`", en: "To start: `prova learn {id} --lang en`" },
        Keys { tr: "Gösterge panelinin tuşları", en: "The keys of the dashboard" },
        Key { tr: "Tuş", en: "Key" },
        Command { tr: "Komut", en: "Command" },
        Effect { tr: "Ne yapar?", en: "What it does" },
        FromPalette { tr: "paletten", en: "from the palette" },
        OpensView { tr: "Bu görünümü açar", en: "Opens this view" },
        Outcome { tr: "Ne oldu:", en: "What happened:" },
        Because { tr: "Çünkü:", en: "Because:" },
        YourName { tr: "Adınız:", en: "Your name:" },
        OnlyThisSheet { tr: "Yalnızca bu kâğıdı seç", en: "Select only this sheet" },
        PlayIt { tr: "Panelde oynatın: <code>prova dashboard {args}</code>", en: "Run it in the dashboard: <code>prova dashboard {args} --lang en</code>" },
        OpenIt { tr: "Panelde açın: <code>prova dashboard {args}</code>", en: "Open it in the dashboard: <code>prova dashboard {args} --lang en</code>" },
        MoreChanges { tr: "; ve {count} değişiklik daha", en: "; further changes: {count}" },
        Never { tr: "hiçbir zaman", en: "never" },
        Question { tr: "Soru", en: "Question" },
        Correct { tr: "✔ Doğru.", en: "✔ Right." },
        Incorrect { tr: "✖ Yanlış.", en: "✖ No." },
        ShowAnswer { tr: "Yanıtı göster", en: "Show the answer" },
        MachineOff { tr: "makine kapalı", en: "machine is off" },
        NoNode { tr: "düğümü yok", en: "no node" },
        Runs { tr: "çalışıyor", en: "running" },
        Stopped { tr: "durdu", en: "stopped" },
        ApiServer { tr: "API sunucusu", en: "API server" },
        Scheduler { tr: "zamanlayıcı", en: "scheduler" },
        Controllers { tr: "denetleyici yöneticisi", en: "controller manager" },
        Runtime { tr: "çalışma zamanı", en: "container runtime" },
        EtcdKey { tr: "Anahtar", en: "Key" },
        Revision { tr: "Sürüm", en: "Revision" },
        Next { tr: "Sonraki: ", en: "Next: " },
        Neighbours { tr: "Önceki ve sonraki bölüm", en: "Previous and next chapter" },
    }
}

crate::texts! {
    /// Text of the page template, referenced as `%Name%` in `theme/index.hbs` and the build.
    pub enum BookThemeText {
        SkipToContent { tr: "İçeriğe geç", en: "Skip to content" },
        Search { tr: "Kitapta ara", en: "Search the book" },
        Chapters { tr: "Bölümler", en: "Chapters" },
        TestedAgainst {
            tr: "Prova, Kubernetes {version} davranışına göre sınanmıştır.",
            en: "Prova is tested against the behaviour of Kubernetes {version}.",
        },
        Dashboard { tr: "Panel", en: "Dashboard" },
        InBrowser { tr: "Tarayıcıda aç", en: "Open in the browser" },
        Practice { tr: "Pratik", en: "Practice" },
        Install { tr: "Kurulum", en: "Install" },
        SolveInBrowser { tr: "Tarayıcıda çözün", en: "Solve it in the browser" },
        StillsOnly {
            tr: "Kitabın bu kopyasında motor yok; şekiller hareketsizdir.",
            en: "This copy of the book has no engine, so its figures are stills.",
        },
        HowToGetEngine { tr: "Motor nasıl eklenir?", en: "How to add the engine" },
        Description {
            tr: "Tarayıcıda çalışan bir Kubernetes benzeticisi ve dersi. Bir düğümü kapatın, olanları izleyin, zamanı geri sarıp nedenini sorun.",
            en: "A Kubernetes simulator and course in your browser. Kill a node, watch what follows, then rewind and ask why.",
        },
        Numbers { tr: "Sayılar", en: "The numbers" },
        WastedTerm { tr: "boşa giden dönem", en: "a wasted term" },
        Table { tr: "Tablo", en: "Table" },
        Code { tr: "Kod örneği", en: "Code example" },
        NotFound { tr: "Sayfa bulunamadı", en: "Page not found" },
        NotFoundHelp {
            tr: "Bu adreste bir sayfa yok. Bölüm listesini ya da aramayı kullanın.",
            en: "There is no page at this address. Use the list of chapters or the search.",
        },
    }
}

crate::texts! {
    /// Built-in lane labels. A phrase must be listed before the words it contains.
    pub enum LaneLabel {
        NoRequests { tr: "istek yok", en: "no requests" },
        NoRules { tr: "kural yok", en: "no rules" },
        AllLost { tr: "hepsi kayboluyor", en: "all are lost" },
        SomeLost { tr: "bir bölümü kayboluyor", en: "some are lost" },
        Answered { tr: "yanıt buluyor", en: "answered" },
        LiveAddresses { tr: "açık adres", en: "live addresses" },
        Absent { tr: "yok", en: "none" },
        Old { tr: "eski", en: "old" },
        New { tr: "yeni", en: "new" },
        Idle { tr: "boşta", en: "idle" },
        Written { tr: "yazdı", en: "written" },
        Writing { tr: "yazıyor", en: "writing" },
        Down { tr: "kapalı", en: "down" },
        Running { tr: "çalışıyor", en: "running" },
        Frozen { tr: "donmuş", en: "frozen" },
        Leader { tr: "lider", en: "leader" },
        Candidate { tr: "aday", en: "candidate" },
        PreCandidate { tr: "soruyor", en: "pre-candidate" },
        Follower { tr: "takipçi", en: "follower" },
        Term { tr: "dönem", en: "term" },
    }
}

crate::texts! {
    /// Errors reported to translators.
    pub enum TranslationCheckText {
        HardcodedNumber {
            tr: "“{words}” elle yazılmış: koşudan alın (`sayi`) ya da gerekçesini yazın (`elle`)",
            en: "“{words}” is typed: take it from the run (`sayi`) or say why not (`elle`)",
        },
        OutsideClaim { tr: "bu sayı bir iddianın içinde değil", en: "this number is not inside a claim" },
        NoNumber { tr: "`{written}` bir sayı değil", en: "`{written}` does not begin with a number" },
        NumberChanged {
            tr: "burada {written} yazıyor, koşuda ise {new}; cümleyi yeniden okuyun",
            en: "this says {written}, but the run says {new}; read the sentence again",
        },
        MissingTopic { tr: "{id}: bu başlığın altında “{says}” yazmıyor", en: "{id}: “{says}” does not stand under this heading" },
        NoTranslation { tr: "{file} dosyasının İngilizcesi yok", en: "{file} has no translation" },
        NoOriginal { tr: "bu dosyanın Türkçesi yok", en: "this file has no Turkish original" },
        NoSentence { tr: "şunun İngilizcesi yok: {text}", en: "no translation of: {text}" },
        Stale { tr: "Türkçesinde artık yok: {text}", en: "no longer in the Turkish: {text}" },
        OtherNumbers {
            tr: "çeviride aynı sayılar geçmeli; Türkçesinde: {names}",
            en: "the translation must name the same numbers; the Turkish has: {names}",
        },
        OtherFrontMatter {
            tr: "ön bilgi, `title` ve `en` dışında Türkçesiyle aynı olmalı",
            en: "the front matter must equal the Turkish, apart from `title` and `en`",
        },
        MissingItem { tr: "{place} içindeki şu öğe burada yok: {item}", en: "this is in {place} but not here: {item}" },
        Extra { tr: "Türkçesinde böyle değil: {item}", en: "this is not so in the Turkish: {item}" },
        OtherOrder { tr: "Türkçesinde burada şu var: {item}", en: "at this place the Turkish has: {item}" },
        TurkishLeft {
            tr: "sayfada Türkçe metin kalmış: {words}",
            en: "Turkish is left on the page: {words} (put a name in backticks, or in <span lang=\"tr\">)",
        },
    }
}
