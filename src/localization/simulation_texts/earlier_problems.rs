//! The part of an explanation that describes the problems before the end of a run.

crate::texts! {
    pub enum EarlierText {
        WellNow { tr: "Şu anda bir sorun görünmüyor.", en: "No problem is visible now." },
        Heading { tr: "Önceki sorunlar:", en: "Earlier problems:" },
        Ongoing { tr: "Şimdiye kadar:", en: "So far:" },
        CommandFailed { tr: "komut başarısız oldu ({command}): {message}", en: "the command failed ({command}): {message}" },
        Failure { tr: "Koşuyu başarısız kılan ({at}):", en: "What failed the run, at {at}:" },
        NotMet { tr: "beklenti tutmadı: {expectation}; görülen: {seen}", en: "an expectation was not met: {expectation}; seen: {seen}" },
        EndedAfter { tr: "bitmeden önceki son adım ({at}): {step}", en: "the last step before it ended, at {at}: {step}" },
        MorePhases { tr: "… {count} aşama daha (hepsi için -v)", en: "… {count} more phase(s) (-v shows all)" },
        More { tr: "{count} sorun daha var (hepsi için -v)", en: "{count} more problem(s) (-v shows all)" },
    }
}
