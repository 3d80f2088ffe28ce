//! The texts with which `prova learn --verify` reports on a teacher's own chapters.

crate::texts! {
    #[non_exhaustive]
    pub enum OwnCourseText {
        Checked { tr: "{count} bölüm çalıştırıldı", en: "{count} chapter(s) run" },
        Warning { tr: "uyarı: {text}", en: "warning: {text}" },
        VerifiedWithWarnings {
            tr: "{count} alıştırma denetlendi; yukarıdaki uyarılara bakın",
            en: "{count} exercise(s) verified; see the warnings above",
        },
        NoScenario { tr: "böyle bir senaryo yok: {file}", en: "there is no scenario {file}" },
        NoExercise {
            tr: "`{name}` diye bir alıştırma yok; scenarios/exercises altındaki klasörünün tam adını yazın",
            en: "there is no exercise `{name}`; write the whole name of its folder in scenarios/exercises",
        },
        NoQuestion {
            tr: "book/quizzes altındaki {number}.ron dosyasında `{name}` diye bir soru yok",
            en: "there is no question `{name}` in {number}.ron of book/quizzes",
        },
        NoStage {
            tr: "`{name}` diye bir sahne yok; kendi senaryonuzu `an` yönergesiyle gösterin",
            en: "there is no stage `{name}`; show a scenario of your own with the directive `an`",
        },
        NoDirective {
            tr: "`{word}` diye bir yönerge yok; yönergelerin listesi book/README.md dosyasındadır",
            en: "there is no directive `{word}`; book/README.md lists them all",
        },
        ClaimUsage { tr: "iddia `senaryo: beklenti` biçiminde olmalı", en: "write a claim as `scenario: expectation`" },
        FalseClaim { tr: "iddia doğru değil; görülen: {why}", en: "the claim is false; seen: {why}" },
        UnreadableClaim { tr: "iddia okunamadı: {why}", en: "the claim cannot be read: {why}" },
        Unmet { tr: "beklenti tutmadı; görülen: {why}", en: "the expectation does not hold; seen: {why}" },
    }
}
