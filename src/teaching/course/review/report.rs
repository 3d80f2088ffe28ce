//! Formats a review as text and as JSON. All front ends use this wording.

use serde_json::{Value, json};

use crate::grader::grading::format_time;
use crate::simulation_texts::{Key as _, Lang};

use super::{Review, ReviewedCommand};

crate::texts! {
    /// The effect that a command had on the repair.
    pub enum Effect {
        Needed { tr: "gerekli", en: "needed" },
        Undoes { tr: "gerekli, ama yalnızca önceki bir komutu telafi etmek için", en: "needed, but only to make up for an earlier command" },
        Interchangeable { tr: "{other}. komutla aynı işi görüyor; biri yeterdi", en: "does the same as command {other}; either would do" },
        Harmless { tr: "zararsız; sonucu değiştirmedi", en: "harmless; it did not change the result" },
        Harmful { tr: "zararlı", en: "harmful" },
        Unknown { tr: "belirsiz; bu komut çıkarılınca sonrakiler başka podları etkiliyor", en: "cannot tell; without it, later commands mean other pods" },
    }
}

crate::texts! {
    pub enum ReviewText {
        Title { tr: "Komutlarınızın değerlendirmesi", en: "Review of your commands" },
        Method { tr: "Vaka, her seferinde bir komut çıkarılarak yeniden oynatıldı.", en: "The incident was replayed without each command in turn." },
        Coarse { tr: "Kayıt uzun olduğu için komutlar gruplar hâlinde değerlendirildi.", en: "The journal is long, so its commands were reviewed in groups." },
        Unsolved { tr: "Vaka çözülmediği için zararsız görünen bir komut da onarımın bir adımı olabilir.", en: "The incident is not solved, so a harmless command may still be a step towards the repair." },
        Cost { tr: "{count} isteğin kaybına yol açtı", en: "lost requests: {count}" },
        FailsCheck { tr: "bir koşulu bozuyor", en: "it breaks a requirement" },
        More { tr: "ve {count} komut daha", en: "and {count} more" },
        Chart { tr: "{from} ile {until} arasında kaybolan istekler", en: "Lost requests from {from} to {until}" },
        Nothing { tr: "onarımsız", en: "no repair" },
        Repair { tr: "bu onarım", en: "this repair" },
        Reference { tr: "örnek çözüm", en: "reference" },
        RetryAtPrompt { tr: "Bir komutun öncesine dönüp yeniden denemek için: yeniden N", en: "To try again from just before a command: retry N" },
        RetryInPanel { tr: "Bir komutun öncesine dönüp yeniden denemek için onu ok tuşlarıyla seçip Enter'a basın.", en: "To try again from just before a command, select it with the arrow keys and press Enter." },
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
            Effect::Undoes => "undoes",
            Effect::Interchangeable => "interchangeable",
            Effect::Harmless => "harmless",
            Effect::Harmful => "harmful",
            Effect::Unknown => "unknown",
        }
    }
}

impl ReviewedCommand {
    pub fn label(&self, lang: Lang) -> String {
        match &self.labels[..] {
            [first, _, ..] => format!(
                "{first} ({})",
                ReviewText::More.fill(lang, &[("count", (self.labels.len() - 1).to_string())])
            ),
            labels => labels.concat(),
        }
    }

    pub fn verdict(&self, lang: Lang) -> String {
        let effect =
            self.effect.fill(lang, &[("other", self.alternative.unwrap_or(0).to_string())]);
        match self.lost_requests {
            0 if self.effect == Effect::Harmful => {
                format!("{effect}; {}", ReviewText::FailsCheck.text(lang))
            }
            0 => effect,
            count => format!(
                "{effect}; {}",
                ReviewText::Cost.fill(lang, &[("count", count.to_string())])
            ),
        }
    }
}

impl Review {
    pub fn method(&self, lang: Lang) -> String {
        let is_coarse = self.commands.iter().any(|command| command.labels.len() > 1);
        let method = if is_coarse { ReviewText::Coarse } else { ReviewText::Method }.text(lang);
        if self.is_solved {
            method.to_owned()
        } else {
            format!("{method} {}", ReviewText::Unsolved.text(lang))
        }
    }

    /// A caption and one line for each compared run. Empty if the incident has no traffic.
    pub fn chart(&self, lang: Lang, is_ascii: bool) -> Vec<String> {
        let levels: Vec<char> = if is_ascii { "_.:=#" } else { "·▂▄▆█" }.chars().collect();
        let level = |(served, lost): &(u64, u64)| {
            levels[usize::try_from((lost * 4).div_ceil((served + lost).max(1))).unwrap_or(0)]
        };
        if self.futures.iter().flat_map(|future| &future.requests).all(|counts| *counts == (0, 0)) {
            return Vec::new();
        }
        let times = [
            ("from", format_time(self.period.0, lang)),
            ("until", format_time(self.period.1, lang)),
        ];
        let rows = self.futures.iter().map(|future| {
            let (bars, lost) = (
                future.requests.iter().map(level).collect::<String>(),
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
