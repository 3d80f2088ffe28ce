//! Messages about output files.

crate::texts! {
    /// Messages for output that is rejected, fails or is saved under another name.
    #[non_exhaustive]
    pub enum OutputFileText {
        ResultsUnwritten {
            tr: "sonuçlar standart çıktıya yazılamadı: {reason}",
            en: "the results cannot be written to standard output: {reason}",
        },
        WorkspaceAbove {
            tr: "Çalışma alanı: {folder}. İletilerde `alistirmalar` ya da `.prova` ile başlayan yollar bu klasöre göredir.",
            en: "Workspace: {folder}. In messages, paths that begin with `alistirmalar` or `.prova` are relative to it.",
        },
        WorkspaceNested {
            tr: "Bu klasördeki `alistirmalar` kullanılıyor, ancak klasör başka bir çalışma alanının içinde: {folder}. Öğretmeniniz oradaki kopyayı notlandırabilir. Yanıtlarınızı oraya taşıyın, sonra buradaki `alistirmalar` klasörünü silin.",
            en: "The `alistirmalar` in this folder is used, but it lies inside another workspace: {folder}. Your teacher may grade the copy there. Move your answers there, and then delete the `alistirmalar` here.",
        },
        NoRecording {
            tr: "`{file}` bir Prova kaydı olmadığı için üstüne yazılmaz; {option} için başka bir ad verin",
            en: "`{file}` is not a Prova recording and is not overwritten; give {option} another name",
        },
        LaterRecording {
            tr: "`{file}` daha yeni bir Prova sürümünün kaydı (biçim sürümü {found}) olduğu için üstüne yazılmaz; {option} için başka bir ad verin",
            en: "`{file}` is a recording of a later Prova (format version {found}) and is not overwritten; give {option} another name",
        },
        IsInput {
            tr: "`{file}` bu koşunun girdilerinden biri olduğu için üstüne yazılmaz; {option} için başka bir ad verin",
            en: "`{file}` is an input of this run and is not overwritten; give {option} another name",
        },
        SameFile {
            tr: "--trace ile --record aynı yere yazamaz (`{file}`); --trace çıktısı tek başına da yeniden oynatılabilir",
            en: "--trace and --record cannot write to the same place (`{file}`); a trace alone can be replayed too",
        },
        NotRon {
            tr: "senaryolar RON biçiminde yazılır, adları .ron ile biter; `{file}` yerine `{better}` yazın",
            en: "a scenario is written in RON and its name ends in .ron; use `{better}` instead of `{file}`",
        },
        FormerSession {
            tr: "Önceki bir oturum {file} dosyasında saklı; senaryoya dönüştürmek için: prova new --from {shell_file} onceki.ron",
            en: "An earlier session is kept in {file}; to make it a scenario: prova new --from {shell_file} earlier.ron",
        },
        SessionRescued {
            tr: "{error}; oturum şimdilik {file} dosyasına kaydediliyor",
            en: "{error}; for now the session is saved in {file}",
        },
        SessionContinuesBeside {
            tr: "{other} dosyasını başka biri değiştirdi; o dosyaya dokunulmadı. Bu oturum {file} dosyasında sürüyor.",
            en: "Someone else has written {other}, so it is left as it is. This session continues in {file}.",
        },
        NewerSessionCopy {
            tr: "Bu klasördeki bir oturum diske yazılamamıştı; daha yeni kopyasını sürdürmek için: prova shell --resume {shell_file}",
            en: "A session of this folder could not be written; to continue its newer copy: prova shell --resume {shell_file}",
        },
        PromptFilesNotKept {
            tr: "Komut satırında yazdığınız dosyalar oturumla birlikte saklanamadı: {why}. Birini diske yazmak için: save DOSYA",
            en: "The prompt's files cannot be kept with the session: {why}. To keep one: save FILE",
        },
        PromptFileRenamed {
            tr: "Klasörde daha yeni bir {file} var; oturumdaki hâli artık {copy} adında.",
            en: "The folder has a newer {file}; the session's version is now {copy}.",
        },
        SessionInMemory {
            tr: "{error}; son değişiklikler şimdilik yalnızca bellekte. Yazma yeniden denenecek; başka bir yere kaydetmek için: {command}",
            en: "{error}; the latest changes are only in memory for now. Writing is retried; to save elsewhere: {command}",
        },
        SessionNotSaved {
            tr: "oturum kaydedilemedi: {why}",
            en: "the session is not kept: {why}",
        },
        SetAside {
            tr: "{file} dosyasının önceki hâli {copy} adıyla saklandı; elle yaptığınız değişiklikleri oradan alabilirsiniz.",
            en: "The former {file} is kept as {copy}; copy any edits of your own from there.",
        },
        UnsavedKept {
            tr: "Kaydedilmemiş dosyalar {folder} klasöründe saklandı: {names}\nGeri getirmek için: cp {shell_file} .",
            en: "Unsaved files are kept in {folder}: {names}\nTo get one back: cp {shell_file} .",
        },
        UnsavedLost {
            tr: "Kaydedilmemiş {file} dosyası saklanamadı: {why}",
            en: "The unsaved file {file} could not be kept: {why}",
        },
        NoBook {
            tr: "`{folder}` klasöründe kitaba ait olmayan dosyalar var; üstüne yazılmaz, önce klasörü taşıyın ya da silin",
            en: "`{folder}` holds something other than a built book and is not overwritten; move or delete it first",
        },
    }
}
