//! The part of an explanation that describes the problems before the end of a run.

crate::texts! {
    pub enum EarlierText {
        WellNow { tr: "Şu anda bir sorun görünmüyor.", en: "No problem is visible now." },
        Heading { tr: "Önceki sorunlar:", en: "Earlier problems:" },
        WithReason { tr: "{problem}; nedeni: {reason}", en: "{problem}, because {reason}" },
        Lost { tr: "{client} istemcisinin {count} isteği kayboldu", en: "the client {client} lost {count} request(s)" },
        CommandFailed { tr: "komut başarısız oldu ({command}): {message}", en: "the command failed ({command}): {message}" },
        Worst { tr: "En ciddisi ({at}):", en: "The worst, at {at}:" },
        Failure { tr: "Koşuyu başarısız kılan ({at}):", en: "What failed the run, at {at}:" },
        NotMet { tr: "beklenti tutmadı: {expectation}; görülen: {seen}", en: "an expectation was not met: {expectation}; seen: {seen}" },
        EndedAfter { tr: "Bitmeden önceki son adım ({at}): {step}", en: "The last step before it ended, at {at}: {step}" },
        More { tr: "{count} sorun daha var (hepsi için -v)", en: "{count} more problem(s) (-v shows all)" },
    }
}
