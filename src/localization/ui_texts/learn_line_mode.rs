//! Messages for line mode and `--repair` in `prova learn`.

#[doc(hidden)]
pub use crate::aliases::learn_line_mode::*;

crate::texts! {
    /// The commands of line mode and the results of `--repair`.
    pub enum LineModeText {
        HintWord { tr: "ipucu", en: "hint" },
        HintHelp { tr: "sıradaki ipucu", en: "one hint more" },
        TaskWord { tr: "görev", en: "task" },
        TaskHelp { tr: "görevi yeniden gösterir", en: "shows the task again" },
        VerdictWord { tr: "denetle", en: "verdict" },
        VerdictHelp { tr: "çözümünüzü denetler (ya da boş satır)", en: "checks your work; so does an empty line" },
        NextWord { tr: "sıradaki", en: "next" },
        NextHelp { tr: "sıradaki açık alıştırmaya geçer", en: "goes on to the next open exercise" },
        ListWord { tr: "liste", en: "list" },
        ListHelp { tr: "bütün alıştırmaları listeler", en: "lists all exercises" },
        SolutionWord { tr: "çözüm", en: "solution" },
        SolutionHelp { tr: "bitmiş alıştırmanın çözümünü gösterir", en: "shows the solution, once the exercise is done" },
        SkipWord { tr: "atla", en: "skip" },
        SkipHelp { tr: "alıştırmayı atlar; ardından çözüme bakabilirsiniz", en: "gives up; you can then see the solution" },
        ResetWord { tr: "baştan", en: "reset" },
        ResetHelp { tr: "dosyayı ilk hâline döndürür; önce sorar, eskisini saklar", en: "resets the file; asks first, keeps the old one" },
        HelpWord { tr: "yardım", en: "help" },
        HelpHelp { tr: "bu liste", en: "this list" },
        QuitWord { tr: "çık", en: "quit" },
        QuitHelp { tr: "çıkar", en: "ends" },
        NotKnown { tr: "komut anlaşılamadı; yazabilecekleriniz: {commands}", en: "this was not understood; what you can type: {commands}" },
        Sure { tr: "{file} ilk hâline dönsün mü? Sizinki saklanır. Onay için yine r, vazgeçmek için başka bir şey yazın", en: "reset {file}? Yours is kept. r again to confirm, any other line to leave it" },
        NextOffer { tr: "sıradaki: n · {id}", en: "next: n · {id}" },
        NoOther { tr: "başka açık alıştırma yok", en: "there is no other open exercise" },
        HintHere { tr: "ipucu için: h", en: "for a hint: h" },
        SolutionHere { tr: "çözüm için: s · sıradaki için: n", en: "for the solution: s · for the next one: n" },
        SolutionHow { tr: "çözüm için: prova learn {shell_id} --solution", en: "for the solution: prova learn {shell_id} --solution" },
        SkipHere { tr: "vazgeçmek için: atla", en: "to give up: skip" },
        SkipHow { tr: "vazgeçmek için: prova learn {shell_id} --skip", en: "to give up: prova learn {shell_id} --skip" },
        WatchRun { tr: "koşuyu görmek için: prova run {shell_file} -v", en: "to see the run: prova run {shell_file} -v" },
        Unanswered { tr: "yanıt bekleyen sorular: {names}", en: "still without an answer: {names}" },

        Aside { tr: "{file} okunamadı; {aside} adıyla kenara kondu", en: "{file} could not be read; it was set aside as {aside}" },
        FromAside { tr: "{id}: {state} · kenara konan dosyadan: {file}", en: "{id}: {state} · from the file set aside: {file}" },
        FromSolved { tr: "{id}: {state} · dosyanız geçiyor: {file}", en: "{id}: {state} · your file passes: {file}" },
        FromTried { tr: "{id}: {state} · dosyanız henüz geçmiyor: {file}", en: "{id}: {state} · your file does not pass yet: {file}" },
        Lost { tr: "{id}: {file} içindeki kaydı okunamadı", en: "{id}: its record in {file} could not be read" },
        Restored { tr: "geri yüklenen kayıt: {count}, zaten var olan: {kept} ({file})", en: "records restored: {count}, already in place: {kept} ({file})" },
        NothingToRestore { tr: "geri yüklenecek bir şey yok; var olan kayıt: {kept}", en: "there is nothing to restore; records in place: {kept}" },
    }
}
