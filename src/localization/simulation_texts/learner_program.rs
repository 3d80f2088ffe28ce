//! Localized messages about a learner's own program when it is used in a simulation run.

crate::texts! {
    /// Messages about the learner's program.
    pub enum LearnerProgramMessage {
        Builds { tr: "programınız derleniyor: {file}", en: "compiling your program: {file}" },
        NotBuilt { tr: "program derlenemedi; yukarıdaki ilk hatadan başlayın", en: "the program was not compiled; begin with the first error above" },
        NoCargo {
            tr: "programı derlemek için Rust gerekir (cargo bulunamadı): rustup.rs",
            en: "compiling the program needs Rust (there is no cargo): rustup.rs",
        },
        Silent {
            tr: "program {seconds} saniyedir yanıt vermiyor; sonsuz döngüye girmiş olabilir. Son soru:\n{question}",
            en: "the program has not answered for {seconds} second(s); there may be an infinite loop. The last question:\n{question}",
        },
        Ended { tr: "program yanıt vermeden bitti. Son soru:\n{question}", en: "the program ended without an answer. The last question:\n{question}" },
        NotAnAnswer {
            tr: "program “{line}” yazdı; `create AD` ya da `delete AD` bekleniyordu. Ad yalnızca küçük harf, rakam ve tire içerebilir",
            en: "the program printed “{line}”; `create NAME` or `delete NAME` was expected. A name has only lower-case letters, digits and dashes",
        },
        NotAScore { tr: "program “{line}” yazdı; puan 0 ile 100 arasında olmalı", en: "the program printed “{line}”; a score is between 0 and 100" },
        Wrote {
            tr: "programın yaptıkları, programsız da oynatılabilen şu senaryoya yazıldı: {file}",
            en: "the program's actions are the steps of this scenario, which runs without it: {file}",
        },
        InTerminal {
            tr: "bu alıştırmada program yazacaksınız: buradan çıkıp `prova learn {shell_id}` komutunu çalıştırın ya da başka alıştırma seçin",
            en: "in this exercise you write a program: leave this and type `prova learn {shell_id}`, or choose another exercise",
        },
        Edit { tr: "düzenleyin: {file}; sonra çalıştırın: prova learn {shell_id}", en: "edit {file}; then again: prova learn {shell_id}" },
    }
}
