//! Texts of a lesson step in which the student changes a run with buttons.

crate::texts! {
    #[non_exhaustive]
    pub enum FigureStepText {
        PressDigit { tr: "Bir rakama basın", en: "Press a digit" },
        BarAgain { tr: "baştan başla", en: "start over" },
        BarQuestion { tr: "soru", en: "question" },
        BarAnswer { tr: "yanıtı göster", en: "show the answer" },
        BarNextPage { tr: "sonraki sayfa", en: "next page" },
        Answer { tr: "Yanıt", en: "The answer" },
        NoButton {
            tr: "Şu an {digit} numaralı bir düğme yok. {key_begin_again} adımı baştan başlatır.",
            en: "There is no button {digit} now. {key_begin_again} starts the step again.",
        },
        RunOver {
            tr: "Koşu bitti. {key_begin_again} adımı baştan başlatır.",
            en: "The run is over. {key_begin_again} starts the step again.",
        },
    }
}
