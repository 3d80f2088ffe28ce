//! Says what an import or a restore did to each task.

use std::collections::BTreeMap;

use prova_ui_texts::{Key as _, Lang};

use super::choice::{Choice, Side};

/// How many tasks a line names, if nothing of theirs was set aside.
const NAMES_MAX: usize = 6;

prova_ui_texts::texts! {
    enum ReportText {
        Added { tr: "Eklendi: {names}", en: "Added: {names}" },
        DraftAdded { tr: "Düzenleyicide artık içe aktarılan taslak var: {names}", en: "The editor now has the imported draft: {names}" },
        Continued {
            tr: "İçe aktarılan çalışma buradakinin devamı olduğu için onun yerini aldı: {names}",
            en: "The imported work continues yours, and has replaced it: {names}",
        },
        Ahead { tr: "Buradaki çalışmanız daha ileride olduğu için değişmedi: {names}", en: "Your work here is further along, and stays: {names}" },
        ImportedPasses {
            tr: "Yalnızca içe aktarılan yanıt geçtiği için buradakinin yerini o aldı: {names}",
            en: "Only the imported answer passes, so it has replaced yours: {names}",
        },
        OwnPasses { tr: "Yalnızca buradaki yanıtınız geçtiği için değişmedi: {names}", en: "Only your answer here passes, so it stays: {names}" },
        ImportedIsLater {
            tr: "İçe aktarılan onarım farklı ve daha yeni olduğu için buradakinin yerini aldı: {names}",
            en: "The imported repair differs and is later, so it has replaced yours: {names}",
        },
        Differs { tr: "İçe aktarılan çalışma farklı; buradaki değişmedi: {names}", en: "The imported work differs, and yours here stays: {names}" },
        DraftSetAside {
            tr: "Burada yazıp denetlemediğiniz metin, içe aktarılan çalışmayı gizlememesi için ayrıca saklandı: {names}",
            en: "The unchecked text that you typed here was set aside, so that it does not hide the imported work: {names}",
        },
        ImportedDraftKept {
            tr: "İçe aktarılan taslak, buradaki çalışmanızı gizlememesi için ayrıca saklandı: {names}",
            en: "The imported draft was set aside, so that it does not hide your work here: {names}",
        },
        Late {
            tr: "Sınavın süresi ilk başlattığınız andan itibaren işler. Süre dolduktan sonra yazılanlar sayılmadı: {names}",
            en: "An exam's time runs from its first start. Work from after its end does not count: {names}",
        },
        EarlierClock {
            tr: "Sınavın süresi artık, daha önce başlatılan içe aktarılmış kopyaya göre işliyor: {names}",
            en: "The time now runs from the earlier start of the imported copy: {names}",
        },
        OtherSitting {
            tr: "İçe aktarılan kopyanın süresi, burada çalışırken dolmuştu; iki kopya birleştirilemez. Buradaki değişmedi: {names}",
            en: "The imported copy's time ran out before your work here, so the two cannot be merged. Yours here stays: {names}",
        },
        Restored { tr: "Geri yüklendi: {names}", en: "Restored: {names}" },
        AlreadyRestored { tr: "Saklanan komutlar şimdiki onarımınızda zaten var: {names}", en: "Your present repair already has the kept commands: {names}" },
        NotRestored {
            tr: "Şimdiki onarımınız geçiyor, saklanan ise geçmiyor; bu yüzden geri yüklenmedi: {names}",
            en: "Not restored, because your present repair passes and the kept one does not: {names}",
        },
        More { tr: "{names} ve {count} tane daha", en: "{names} and {count} more" },
        Kept {
            tr: "Öteki sürümler Çalışmam’da, “Saklanan sürümler” altında duruyor.",
            en: "The other version of each is in My work, under “Kept versions”.",
        },
    }
}

/// What happened to a task or a file. A notice has its lines in this order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Outcome {
    Late,
    OtherSitting,
    EarlierClock,
    Chosen(Choice),
    DraftSetAside,
    ImportedDraftKept,
    DraftAdded,
    Added,
    Restored,
    NotRestored,
    AlreadyRestored,
}

impl Outcome {
    fn text(self) -> ReportText {
        match self {
            Outcome::Late => ReportText::Late,
            Outcome::OtherSitting => ReportText::OtherSitting,
            Outcome::EarlierClock => ReportText::EarlierClock,
            Outcome::Chosen(Choice::Continues(Side::Imported)) => ReportText::Continued,
            Outcome::Chosen(Choice::Continues(Side::Here)) => ReportText::Ahead,
            Outcome::Chosen(Choice::AlonePasses(Side::Imported)) => ReportText::ImportedPasses,
            Outcome::Chosen(Choice::AlonePasses(Side::Here)) => ReportText::OwnPasses,
            Outcome::Chosen(Choice::Differs(Side::Imported)) => ReportText::ImportedIsLater,
            Outcome::Chosen(Choice::Differs(Side::Here)) => ReportText::Differs,
            Outcome::DraftSetAside => ReportText::DraftSetAside,
            Outcome::ImportedDraftKept => ReportText::ImportedDraftKept,
            Outcome::DraftAdded => ReportText::DraftAdded,
            Outcome::Added => ReportText::Added,
            Outcome::Restored => ReportText::Restored,
            Outcome::NotRestored => ReportText::NotRestored,
            Outcome::AlreadyRestored => ReportText::AlreadyRestored,
        }
    }
}

/// For each outcome, the names of its tasks, and whether each got a kept version.
#[derive(Debug, Default)]
pub(super) struct Report(BTreeMap<Outcome, BTreeMap<String, bool>>);

impl Report {
    pub(super) fn add(&mut self, outcome: Outcome, name: String, is_kept: bool) {
        *self.0.entry(outcome).or_default().entry(name).or_default() |= is_kept;
    }

    pub(super) fn lines(&self, lang: Lang) -> Vec<String> {
        let (mut lines, mut has_kept) = (Vec::new(), false);
        for (outcome, tasks) in &self.0 {
            let is_kept = tasks.values().any(|is_kept| *is_kept);
            let shown = if is_kept { tasks.len() } else { tasks.len().min(NAMES_MAX) };
            let mut names = Vec::from_iter(tasks.keys().take(shown).map(String::as_str)).join("; ");
            if shown < tasks.len() {
                let args = [("names", names), ("count", (tasks.len() - shown).to_string())];
                names = ReportText::More.fill(lang, &args);
            }
            lines.push(outcome.text().fill(lang, &[("names", names)]));
            has_kept |= is_kept;
        }
        lines.extend(has_kept.then(|| ReportText::Kept.text(lang).to_owned()));
        lines
    }
}
