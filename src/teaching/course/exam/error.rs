//! The errors of exam codes and files.

use crate::simulation_texts::{Key as _, Lang};

#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum ExamError {
    MistypedCode,
    /// The code or file has a format that this release does not know.
    NewerRelease,
    /// The installed incident causes differ from those that the code or file was created with.
    OtherCauses,
    NotAnExamFile,
    /// The file does not match its checksum.
    Edited,
    TimeIsUp,
    NoSuchPart {
        count: usize,
    },
    UnknownTopic {
        topic: String,
        known: Vec<String>,
    },
    /// The exam settings are outside the range that an exam code can encode.
    OutOfRange,
    /// A localized message from the generator or the grader.
    Incident(String),
}

crate::texts! {
    pub enum ExamErrorText {
        MistypedCode {
            tr: "kod yanlış yazılmış; dörder karakterlik altı grubun hepsini kontrol edin",
            en: "the code is mistyped; check all six groups of four characters",
        },
        NewerRelease {
            tr: "bu sınav Prova'nın daha yeni bir sürümüyle hazırlanmış; Prova'yı güncelleyin",
            en: "this exam was made with a newer release of Prova; update Prova",
        },
        OtherCauses {
            tr: "bu sınav başka arıza nedenleriyle hazırlanmış; Prova'yı güncelleyin ya da öğretmenin klasörünü --course ile verin",
            en: "this exam was made with other causes; update Prova, or give the teacher's folder with --course",
        },
        NotAnExamFile { tr: "bu bir sınav dosyası değil ya da eksik kopyalanmış", en: "not an exam file, or an incomplete copy of one" },
        Edited { tr: "dosya Prova dışında değiştirilmiş", en: "the file was changed outside Prova" },
        TimeIsUp {
            tr: "Süre doldu. O ana dek yaptıklarınız kaydedildi; yeni değişiklikler sayılmaz.",
            en: "Time is up. Your work until then is saved; further changes do not count.",
        },
        NoSuchPart { tr: "1 ile {count} arasında bir soru numarası verin", en: "give a part number from 1 to {count}" },
        UnknownTopic { tr: "`{topic}` diye bir konu yok; konular: {known}", en: "there is no topic `{topic}`; the topics are: {known}" },
        OutOfRange {
            tr: "sınavın düzeyi 1-3, soru sayısı 1-15, süresi 1-1000 dakika olmalı; yalnızca ilk 32 konu seçilebilir",
            en: "an exam has a level of 1-3, 1-15 parts and 1-1000 minutes, and its topics are among the first 32",
        },
    }
}

impl ExamError {
    pub fn text(&self, lang: Lang) -> String {
        let (key, args) = match self {
            ExamError::MistypedCode => (ExamErrorText::MistypedCode, vec![]),
            ExamError::NewerRelease => (ExamErrorText::NewerRelease, vec![]),
            ExamError::OtherCauses => (ExamErrorText::OtherCauses, vec![]),
            ExamError::NotAnExamFile => (ExamErrorText::NotAnExamFile, vec![]),
            ExamError::Edited => (ExamErrorText::Edited, vec![]),
            ExamError::TimeIsUp => (ExamErrorText::TimeIsUp, vec![]),
            ExamError::OutOfRange => (ExamErrorText::OutOfRange, vec![]),
            ExamError::NoSuchPart { count } => {
                (ExamErrorText::NoSuchPart, vec![("count", count.to_string())])
            }
            ExamError::UnknownTopic { topic, known } => (
                ExamErrorText::UnknownTopic,
                vec![("topic", topic.clone()), ("known", known.join(", "))],
            ),
            ExamError::Incident(message) => return message.clone(),
        };
        key.fill(lang, &args)
    }
}
