//! Formats a review as text and as JSON. All front ends use this wording.

use serde_json::{Value, json};

use crate::grader::grading::format_time;
use crate::kernel::{SimTime, Span};
use crate::simulation_texts::{Key as _, Lang};

use super::effects::Reason;
use super::{Review, ReviewedCommand};

/// The maximum number of requirements that the verdict on one command lists.
const MAX_NAMED: usize = 2;

crate::texts! {
    /// The effect that a command had on the repair.
    pub enum Effect {
        Needed { tr: "gerekli", en: "needed" },
        Partial { tr: "yeterli değil", en: "not enough" },
        Undone { tr: "gereksiz", en: "not needed" },
        Undoes { tr: "gerekli, ama yalnızca önceki bir komutu telafi etmek için", en: "needed, but only to make up for an earlier command" },
        Interchangeable { tr: "{other}. komutla aynı işi görüyor; biri yeterdi", en: "does the same as command {other}; either would do" },
        Harmless { tr: "zararsız; sonucu değiştirmedi", en: "harmless; it did not change the result" },
        Harmful { tr: "zararlı", en: "harmful" },
        Unknown { tr: "belirsiz; bu komut ötekilerden ayrı olarak yeniden oynatılamıyor", en: "cannot tell; it cannot be replayed apart from the other commands" },
    }
}

crate::texts! {
    pub enum ReviewText {
        Title { tr: "Komutlarınızın değerlendirmesi", en: "Review of your commands" },
        Method { tr: "Vaka, her seferinde bir komut çıkarılarak yeniden oynatıldı.", en: "The incident was replayed without each command in turn." },
        Coarse { tr: "Kayıt uzun olduğu için komutlar gruplar hâlinde değerlendirildi.", en: "The journal is long, so its commands were reviewed in groups." },
        Unsolved { tr: "Vaka çözülmediği için notu değiştirmeyen bir komut da onarımın bir adımı olabilir.", en: "The incident is not solved, so a command that did not change the mark may still be a step towards the repair." },
        SameFailures { tr: "notu değiştirmedi; bu komut olmasa da aynı koşullar eksik kalırdı", en: "did not change the mark; the same requirements fail without it" },
        PartOfRepair { tr: "onarımın bir parçası", en: "part of the repair" },
        Replaced { tr: "sildiği nesneyi {other}. komut yeniden yaratıyor; hata bu komutta değil", en: "command {other} creates again what it deletes; the mistake is not here" },
        PutsIntoEffect { tr: "yalnızca {other}. komuttaki değişikliği podlara yansıtıyor; hata bu komutta değil", en: "it only puts command {other} into effect; the mistake is not here" },
        Rejected { tr: "yaptığı değişiklik kabul edilmiyor ({change})", en: "its change is rejected ({change})" },
        Voids { tr: "{object} artık etkili bir {kind} ile korunmuyor", en: "it leaves {object} without an effective {kind}" },
        AdmitsPods { tr: "bu komut olmasa kota şunların yeni podlarını reddederdi: {objects}", en: "without it, the quota would refuse the new pods of {objects}" },
        Cost { tr: "{count} isteğin kaybına yol açtı", en: "lost requests: {count}" },
        Breaks { tr: "bozdukları: {requirements}", en: "it breaks {requirements}" },
        Blocks { tr: "şunların sağlanmasını engelliyor: {requirements}", en: "it prevents meeting {requirements}" },
        WouldBreak { tr: "geri alınmasa bozacakları: {requirements}", en: "otherwise it would break {requirements}" },
        StillFails { tr: "hâlâ sağlanmayanlar: {requirements}", en: "still not met: {requirements}" },
        UndoneBy { tr: "{other}. komutla geri alındı", en: "undone by command {other}" },
        UndoesCommand { tr: "yalnızca {other}. komutu geri almak için gerekli", en: "needed only to undo command {other}" },
        MoreRequirements { tr: "{count} koşul daha", en: "and {count} more" },
        More { tr: "ve {count} komut daha", en: "and {count} more" },
        Chart { tr: "{from} ile {until} arasında kaybolan istekler", en: "Lost requests from {from} to {until}" },
        Nothing { tr: "onarımsız", en: "no repair" },
        Repair { tr: "bu onarım", en: "this repair" },
        Reference { tr: "örnek çözüm", en: "reference" },
        RetryAtPrompt { tr: "Bir komutun öncesine dönüp yeniden denemek için: yeniden N", en: "To try again from just before a command: retry N" },
        RetryInPanel { tr: "Bir komutun öncesinden yeniden denemek için onu seçip Enter'a basın.", en: "To try again from just before a command, select it and press Enter." },
        RetryKey { tr: "yeniden dene", en: "try again" },
        RetryInShell { tr: "Bir komutun öncesine dönüp yeniden denemek için: prova learn {id} --retry N", en: "To try again from just before a command: prova learn {id} --retry N" },
        RetryHelp { tr: "vakayı, değerlendirmedeki bu komuttan hemen önceki hâline döndürür", en: "Take an incident back to just before this command of its review" },
        Retried { tr: "Küme {number}. komuttan önceki hâline döndü. Önceki kaydınız: {file}", en: "The cluster is as it was before command {number}. Your earlier journal is kept in {file}" },
        NoSuchCommand { tr: "bu numarada bir komut yok; kümeyi değiştiren {count} komutunuz var", en: "there is no such command; {count} of yours changed the cluster" },
        NotFinished { tr: "geri dönmek için önce vakayı çözün ya da atlayın", en: "solve or skip the incident before you go back" },
    }
}

impl Effect {
    /// The effect's name in JSON output.
    pub const fn name(self) -> &'static str {
        match self {
            Effect::Needed => "needed",
            Effect::Partial => "partial",
            Effect::Undone => "undone",
            Effect::Undoes => "undoes",
            Effect::Interchangeable => "interchangeable",
            Effect::Harmless => "harmless",
            Effect::Harmful => "harmful",
            Effect::Unknown => "unknown",
        }
    }
}

pub(super) fn group_label(labels: &[String], lang: Lang) -> String {
    match labels {
        [first, rest @ ..] if !rest.is_empty() => {
            format!(
                "{first} ({})",
                ReviewText::More.fill(lang, &[("count", rest.len().to_string())])
            )
        }
        labels => labels.concat(),
    }
}

impl ReviewedCommand {
    pub fn label(&self, lang: Lang) -> String {
        group_label(&self.labels, lang)
    }

    pub fn verdict(&self, lang: Lang) -> String {
        let other = [("other", self.alternative.or(self.counterpart).unwrap_or(0).to_string())];
        let mut clauses = match (self.effect, self.counterpart) {
            _ if self.reason == Some(Reason::Replaced) => {
                vec![ReviewText::Replaced.fill(lang, &other)]
            }
            _ if self.reason == Some(Reason::PutsIntoEffect) => {
                vec![ReviewText::PutsIntoEffect.fill(lang, &other)]
            }
            // What still fails is due to other commands, or to the other cause.
            (Effect::Partial, _) if self.requirements.is_empty() => {
                vec![ReviewText::PartOfRepair.text(lang).to_owned()]
            }
            (Effect::Needed, _) if self.reason.is_some() => {
                vec![ReviewText::PartOfRepair.text(lang).to_owned()]
            }
            (Effect::Undoes, Some(_)) => vec![ReviewText::UndoesCommand.fill(lang, &other)],
            // Do not call the command harmless: it may have made a failing requirement better or worse.
            (Effect::Harmless, None) if !self.is_solved => {
                vec![ReviewText::SameFailures.text(lang).to_owned()]
            }
            (effect, Some(_)) => {
                vec![effect.fill(lang, &other), ReviewText::UndoneBy.fill(lang, &other)]
            }
            (effect, None) => vec![effect.fill(lang, &other)],
        };
        if let Some(Reason::Voids((kind, workload))) = &self.reason {
            clauses.push(ReviewText::Voids.fill(lang, &[("kind", *kind), ("object", workload)]));
        } else if let Some(Reason::Rejected(change)) = &self.reason {
            clauses.push(ReviewText::Rejected.fill(lang, &[("change", change)]));
        } else if let Some(Reason::AdmitsPods(workloads)) = &self.reason {
            clauses.push(ReviewText::AdmitsPods.fill(lang, &[("objects", workloads)]));
        }
        if self.lost_requests > 0 {
            clauses.push(ReviewText::Cost.fill(lang, &[("count", self.lost_requests.to_string())]));
        }
        if !self.requirements.is_empty() {
            let named = self.requirements.iter().take(MAX_NAMED).map(|text| format!("“{text}”"));
            let rest = self.requirements.len().saturating_sub(MAX_NAMED);
            let more = ReviewText::MoreRequirements.fill(lang, &[("count", rest.to_string())]);
            let list: Vec<String> = named.chain((rest > 0).then_some(more)).collect();
            let key = if self.effect == Effect::Partial {
                ReviewText::StillFails
            } else if self.counterpart.is_some() {
                ReviewText::WouldBreak
            } else if self.blocks_repair {
                ReviewText::Blocks
            } else {
                ReviewText::Breaks
            };
            clauses.push(key.fill(lang, &[("requirements", list.join(", "))]));
        }
        clauses.join("; ")
    }
}

impl Review {
    fn is_coarse(&self) -> bool {
        self.commands.iter().any(|command| command.labels.len() > 1)
    }

    /// Returns [`Review::method`] as a caveat on the verdicts if commands were grouped or the attempt failed.
    pub fn caveat(&self, lang: Lang) -> Option<String> {
        (self.is_coarse() || !self.is_solved).then(|| self.method(lang))
    }

    pub fn method(&self, lang: Lang) -> String {
        let method =
            if self.is_coarse() { ReviewText::Coarse } else { ReviewText::Method }.text(lang);
        if self.is_solved {
            method.to_owned()
        } else {
            format!("{method} {}", ReviewText::Unsolved.text(lang))
        }
    }

    /// A caption and one line for each compared run. Empty if all runs lose the same requests, such as none.
    pub fn chart(&self, lang: Lang, is_ascii: bool) -> Vec<String> {
        self.condensed_chart(1, lang, is_ascii)
    }

    /// Like [`Review::chart`], but merges every `periods` columns into one.
    pub fn condensed_chart(&self, periods: usize, lang: Lang, is_ascii: bool) -> Vec<String> {
        let levels: Vec<char> = if is_ascii { "_.:=#" } else { "·▂▄▆█" }.chars().collect();
        let level = |column: &[(u64, u64)]| {
            let (served, lost) =
                column.iter().fold((0, 0), |sum, counts| (sum.0 + counts.0, sum.1 + counts.1));
            levels
                [usize::try_from(u64::div_ceil(lost * 4, u64::max(served + lost, 1))).unwrap_or(0)]
        };
        let lost = |index: usize| self.futures[index].requests.iter().map(|counts| counts.1);
        if (1..self.futures.len()).all(|index| lost(index).eq(lost(0))) {
            return Vec::new();
        }
        let times = [
            ("from", format_time(self.period.0, lang)),
            ("until", format_time(SimTime::ZERO + Span::secs(self.period.1.as_secs()), lang)),
        ];
        let rows = self.futures.iter().map(|future| {
            let (bars, lost) = (
                future.requests.chunks(periods).map(level).collect::<String>(),
                future.requests.iter().map(|counts| counts.1).sum::<u64>(),
            );
            format!("{bars} {} ({lost})", future.title.text(lang))
        });
        std::iter::once(ReviewText::Chart.fill(lang, &times)).chain(rows).collect()
    }

    pub fn to_json(&self, lang: Lang) -> Value {
        let commands = self.commands.iter().map(|command| {
            json!({
                "number": command.number, "commands": command.labels, "effect": command.effect.name(),
                "lost_requests": command.lost_requests, "alternative": command.alternative,
                "counterpart": command.counterpart, "requirements": command.requirements,
                "label": command.label(lang), "verdict": command.verdict(lang),
            })
        });
        let futures = self.futures.iter().map(|future| {
            let (served, lost): (Vec<u64>, Vec<u64>) = future.requests.iter().copied().unzip();
            json!({"name": future.name, "served": served, "lost": lost})
        });
        json!({
            "title": ReviewText::Title.text(lang), "method": self.method(lang), "commands": commands.collect::<Value>(),
            "futures": futures.collect::<Value>(), "chart": self.chart(lang, false),
        })
    }
}
