//! The texts of `prova exam`, and of the exports for teachers.

crate::texts! {
    pub enum ExamText {
        GiftHelp {
            tr: "soruları sormak yerine Moodle'ın GIFT biçiminde yazar; bölüm verilmezse hepsini",
            en: "Write the questions in Moodle's GIFT format instead of asking; all of them if no chapter is given",
        },
        StudentsHelp {
            tr: "çözümleri ve öğretmen kılavuzunu siteye koymaz",
            en: "Leave the solutions and the teacher's guide out of the site",
        },
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::texts::assert_all_keys_translated;

    #[test]
    fn all_messages_have_english_and_turkish_text() {
        assert_all_keys_translated::<ExamText>();
    }
}
