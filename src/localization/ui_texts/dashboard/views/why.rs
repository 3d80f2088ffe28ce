//! Texts of the causal chain view.

use crate::LocalizedText;

/// The page's name.
pub const NAME: LocalizedText = LocalizedText { tr: "Neden?", en: "Why?" };

crate::texts! {
    /// Labels of the causal chain view.
    pub enum CauseViewText {
        Nothing {
            tr: "Bununla ilgili bir olay görülmedi. Bir pod, düğüm ya da olay satırı seçip yeniden sorun.",
            en: "Nothing is recorded for it. Choose a pod, a node or a line of the log and ask again.",
        },
        Recent { tr: "Kümedeki son Event kayıtları", en: "Latest Events" },
        Chosen { tr: "Seçili satır", en: "Selected" },
        Machines { tr: "Makineler", en: "Machines" },
        Happened { tr: "Son olanlar, en yenisi üstte", en: "Recent activity, newest first" },
        Events { tr: "Event kayıtları", en: "Events" },
        Causes { tr: "Buraya nasıl gelindi?", en: "What led to it" },
        WholeChain { tr: "bütün neden zinciri", en: "the whole causal chain" },
        Phases { tr: "Aşamalar", en: "Phases" },
        MorePhases { tr: "ve {count} aşama daha", en: "and {count} more phase(s)" },
        PodReady { tr: "bu pod {at} anından beri {node} üzerinde hazır", en: "this pod has been ready on {node} since {at}" },
        NoProblem { tr: "{name} için şu an bir sorun görünmüyor", en: "nothing is wrong with {name} now" },
        LastChange { tr: "son değişiklik {at} anında oldu: {event}", en: "the last change was at {at}: {event}" },
        FewerLostOfAll {
            tr: "{count} istek daha az kayboluyor (toplam {before} yerine {after})",
            en: "{count} fewer request(s) lost ({after} instead of {before} in all)",
        },
        Passes { tr: "koşu geçiyor", en: "the run passes" },
        Repairs { tr: "bu sorun gideriliyor", en: "this problem is solved" },
        StillFails { tr: "koşu yine de geçmiyor", en: "the run still does not pass" },
        OtherProblems { tr: "Başka sorunlar", en: "Other problems" },
        Remarks { tr: "Notlar", en: "Remarks" },
        Replaying { tr: "Neyin işe yarayacağı yeniden çalıştırılarak aranıyor…", en: "Replaying the run to find what would have helped…" },
        Fork {
            tr: "{key}: seçili çözümü (seçim yoksa ilkini) bu koşunun yanında bir dal olarak açar",
            en: "{key}: open the selected remedy, or else the first, beside this run",
        },
        Slowed {
            tr: "Hiçbir nesnede şu an sorun görünmüyor, ama bir arıza istekleri yavaşlatmış olabilir:",
            en: "No object shows a problem now, but a fault may have slowed requests:",
        },
        NothingWrong {
            tr: "Kümede şu an bir sorun yok. Bir podun ya da düğümün geçmişi için onu seçip yeniden sorun.",
            en: "Nothing is wrong in the cluster now. For the history of a pod or a node, select it and ask again.",
        },
        Cluster { tr: "küme", en: "cluster" },
        NotAsWanted { tr: "Kümede bir şey istenen durumda değil.", en: "Something in the cluster is not as wanted." },
        Alone {
            tr: "Bunun bilinen bir nedeni yok: hikâye burada başlıyor.",
            en: "No cause of this is known: the story begins here.",
        },
        HowToRead {
            tr: "Her satırın nedeni, bir altındaki satırdır.",
            en: "Each line is caused by the line below it.",
        },
    }
}
