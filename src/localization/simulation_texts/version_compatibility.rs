//! Messages about version mismatches: newer formats, recordings and changed exercises.

crate::texts! {
    /// Messages about files written by other versions.
    #[non_exhaustive]
    pub enum VersionCompatibilityMessage {
        LaterFormat {
            tr: "biçim sürümü {found}, bu Prova'nın okuduğu sürüm ise {known}; dosyaya dokunulmadı. Prova'yı güncelleyin ya da başka bir klasörde çalışın",
            en: "it has format version {found}, and this Prova reads version {known}; the file is left as it is. Update Prova, or work in another folder",
        },
        SessionSavedElsewhere {
            tr: "Yaptıklarınız bu yüzden {file} dosyasına kaydedildi; senaryoya çevirmek için: prova new --from {shell_file} benim.ron",
            en: "What you did is kept in {file} instead; to make it a scenario: prova new --from {shell_file} mine.ron",
        },
        LaterTraceLine {
            tr: "olay satırlarının biçim sürümü {found}; bu Prova'nın okuduğu sürüm {known}",
            en: "its events have format version {found}; this Prova reads version {known}",
        },
        WithEngine { tr: "{version} (motor {engine})", en: "{version} (engine {engine})" },
        OtherEngine {
            tr: "kayıt Prova {recorded} ile yazılmış, bu ise Prova {now}; farklar sürümden kaynaklanabilir",
            en: "the recording was written by Prova {recorded}, this is Prova {now}; differences may come from the version",
        },

        ExerciseChanged {
            tr: "Bu alıştırma siz başladıktan sonra değişti; dosyanız önceki bir sürümü için yazılmış. Dosyanız da ilerlemeniz de yerinde duruyor.",
            en: "This exercise has changed since you began; your file was written for an earlier version of it. Your file and your progress are kept.",
        },
        ExerciseMayHaveChanged {
            tr: "Bu alıştırma siz başladıktan sonra değişmiş olabilir: dosyanız şimdiki sürümüne uymuyor, hangi sürümle başladığınız da kayıtlı değil. Dosyanız da ilerlemeniz de yerinde duruyor.",
            en: "This exercise may have changed since you began: your file does not fit its current version, and the version that you began with was not recorded. Your file and your progress are kept.",
        },
        SolvedBefore {
            tr: "Alıştırmayı daha önce bu dosyayla çözmüştünüz; o zamandan beri alıştırma ya da Prova'nın sürümü değişti. Alıştırma yine de bitmiş sayılıyor.",
            en: "This file solved the exercise before; the exercise or the version of Prova has changed since. The exercise still counts as done.",
        },
        ResetCommand {
            tr: "şimdiki sürümle baştan başlamak için (dosyanız saklanır): prova learn {shell_id} --reset",
            en: "to begin the current version (your file is kept): prova learn {shell_id} --reset",
        },
        ResetLine {
            tr: "şimdiki sürümle baştan başlamak için (dosyanız saklanır): r ya da prova learn {shell_id} --reset",
            en: "to begin the current version (your file is kept): r, or prova learn {shell_id} --reset",
        },
        ResetKey {
            tr: "{key_begin_again}: şimdiki sürümle baştan başlar (dosyanız saklanır)",
            en: "{key_begin_again}: begins the current version (your file is kept)",
        },
        OtherRevision {
            tr: "dosyanız alıştırmanın şimdiki sürümüne ait görünmüyor; {key_begin_again}: baştan başla",
            en: "your file seems to be for another version of the exercise; {key_begin_again}: begin again",
        },
        PartOfCurrent {
            tr: "`{part}` bölümü alıştırmanın şimdiki sürümündekiyle aynı",
            en: "`{part}` is as in the current version of the exercise",
        },
        PartDiffers { tr: "şimdiki sürümde bu bölüm farklı", en: "the current version has a different one" },
    }
}
