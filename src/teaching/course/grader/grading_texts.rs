//! Grader messages about manifests, rules and incidents, for learners and exercise authors.

crate::texts! {
    pub enum GradingMessage {
        Differs { tr: "{object}: {path} alanı değişmiş: {before} → {after}", en: "{object}: {path} was {before} and is now {after}" },
        Unset { tr: "boş", en: "unset" },
        Missing { tr: "{object} yok", en: "{object} does not exist" },
        Present { tr: "{object}: {path} alanı tanımlı", en: "{object}: {path} is set" },
        WrongValue { tr: "{object}: {path} alanı istenen değerde değil", en: "{object}: {path} does not have the required value" },
        Added { tr: "{object} eklenmiş", en: "{object} was added" },
        StillExists { tr: "{object} hâlâ duruyor", en: "{object} still exists" },
        OtherOutput { tr: "`{command}` beklenenden farklı bir çıktı verdi: {output}", en: "`{command}` printed something other than expected: {output}" },
        NoOutput { tr: "`{command}` beklenen değerleri yazdıramadı", en: "`{command}` could not print the expected values" },
        HiddenOutput { tr: "beklenen çıktı yok", en: "the expected output is missing" },
        PodsNotReady { tr: "podların bir kısmı hazır değil ya da eski şablonla çalışıyor", en: "some pods are not ready, or still run an earlier template" },
        RecordLost { tr: "kayıt yazılamadı ya da sonradan okunamadı", en: "the record could not be written, or could not be read later" },
        OtherState { tr: "küme şu anki hâliyle bu koşulu sağlamıyor", en: "the cluster does not provide this as it is" },
        Provisional {
            tr: "Ön sonuç: ilk denemede {held}/{held} koşul sağlandı. {all} deneme daha yapılıyor …",
            en: "Provisional: {held}/{held} hold on the first seed. Trying {all} more seeds …",
        },
        RunPasses { tr: "Koşuda başka hiçbir şey başarısız olmaz ya da belirsiz kalmaz", en: "Nothing else in the run fails or is inconclusive" },
        FailingProbe {
            tr: "{object}: {path} hiçbir zaman başarılı olamaz; program bu adreste, portta ya da yolda yanıt vermiyor",
            en: "{object}: {path} can never succeed; the program does not answer this host, port or path",
        },
        MissingPermission { tr: "{user} şunu yapamıyor: {what}", en: "{user} may not: {what}" },
        ExtraPermission { tr: "{user} şunları da yapabiliyor: {what}", en: "{user} may also: {what}" },
        ProvidedObjectsUnchanged { tr: "Kümede önceden bulunan nesneler olduğu gibi kalır", en: "The objects that the cluster already has stay as they are" },
        SystemObjectsUnchanged { tr: "kube-system ad alanındaki nesneler olduğu gibi kalır", en: "The objects in the namespace kube-system stay as they are" },
        NoNewPermissions { tr: "Kimse, görevin gerektirmediği bir izin kazanmaz", en: "Nobody gains a permission that the task does not call for" },
        OldAnswerCounts { tr: "YAML dosyalarına dokunmadığınız için eski yanıtınız denetleniyor: {old}", en: "You have not changed the YAML files, so your earlier answer is graded: {old}" },
        ManifestsCount { tr: "YAML dosyaları denetleniyor; {old} dikkate alınmıyor.", en: "The YAML files are graded; {old} is ignored." },
        Example { tr: "örnek: {example}", en: "example: {example}" },

        InvalidLine { tr: "her satır kubectl, sleep, at ya da request ile başlamalıdır", en: "each line must begin with kubectl, sleep, at or request" },
        InvalidDuration { tr: "bir süre yazın, örneğin 30 ya da 2m", en: "write a duration, such as 30 or 2m" },
        TimeGoesBack { tr: "saat geri alınamaz", en: "the clock cannot go back" },
        TooLate { tr: "bir vaka en çok {most} sürer; --reset ile baştan başlayın", en: "an incident lasts {most} at most; begin again with --reset" },
        OpenHeredoc { tr: "{end} satırı eksik", en: "the line {end} is missing" },
        JournalHead {
            tr: "# Bu vakada kümeye yazdıklarınız. Bu dosyayı Prova yazar ve denetlerken yeniden oynatır.",
            en: "# What you wrote to the cluster in this incident. Prova writes this file and replays it to grade you.",
        },

        FewNearMisses { tr: "en az iki yanlış çözüm (almost) ve farklı bir doğru çözüm (also_right) gerekli", en: "it needs at least two near-misses (almost) and one other correct solution (also_right)" },
        NoReason { tr: "“{name}” adlı yanlış çözümde `fails` yazılmamış; kaldığı denetimler: {failed}", en: "the near-miss “{name}” does not say which check it fails (fails); it fails: {failed}" },
        OtherReason { tr: "“{name}” adlı yanlış çözüm {fails} denetiminden kalmalıydı; kaldıkları: {failed}", en: "the near-miss “{name}” should fail {fails}; it fails: {failed}" },
        NearMissPasses { tr: "“{name}” adlı yanlış çözüm geçiyor", en: "the near-miss “{name}” passes" },
        CorrectFails { tr: "“{name}” adlı doğru çözüm geçmiyor: {why}", en: "the correct solution “{name}” fails: {why}" },
        CannotRun { tr: "“{name}” denenemedi: {why}", en: "“{name}” cannot be tried: {why}" },
        NoSuchText { tr: "{file} içinde “{text}” yok", en: "{file} does not contain “{text}”" },
        NoSuchFile { tr: "{file} yok", en: "{file} does not exist" },
        NoSuchCheck { tr: "{name} adında bir denetim yok", en: "there is no check called {name}" },
        IdleCase { tr: "“{name}” durumunda hiçbir şey denetlenmiyor", en: "nothing is checked in the case “{name}”" },
        EditsInIncident { tr: "bir vakanın geçmişi değiştirilemez: edits yerine steps yazın", en: "the past of an incident cannot change: write steps instead of edits" },
        CommandFails { tr: "“{command}” başarısız oldu: {why}", en: "“{command}” fails: {why}" },
    }
}
