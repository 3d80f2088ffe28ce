//! Texts of the scheduler view.
//!
//! Kinds, fields and status words (Running, NotReady) stay English in both languages.

use crate::LocalizedText;

/// The view's name.
pub const NAME: LocalizedText = LocalizedText { tr: "Zamanlayıcı", en: "Scheduler" };

/// The help text of the view.
pub const HINT: LocalizedText = LocalizedText {
    tr: "Podun neden o düğüme yerleştiğini gösterir: düğümler önce elenir, kalanlar puanlanır. Bir kararı Enter ile açın.",
    en: "Why a pod went to its node: filters rule nodes out, then the rest is scored. Open a decision with Enter.",
};

crate::texts! {
    /// Labels of the scheduler view.
    pub enum SchedulerViewText {
        HowToRead {
            tr: "Zamanlayıcı önce podun sığmadığı ya da yerleşemeyeceği düğümleri eler (Filter). Sonra kalanları puanlar (Score); gösterilen puanlar ağırlıklıdır. Toplamı en yüksek olan kazanır; eşitlikte kura çekilir.",
            en: "The scheduler filters first: it removes the nodes where the pod does not fit or may not run. Then it scores the rest; the scores include the weights. The highest total wins, and a tie is broken at random.",
        },
        Queue { tr: "kuyruk", en: "queue" },
        QueueText {
            tr: "{active} sırada, {tried} deneniyor, {backoff} bekletiliyor, {parked} yer bekliyor",
            en: "{active} active, {tried} in flight, {backoff} backing off, {parked} unschedulable",
        },
        Leads { tr: "etkin zamanlayıcı", en: "active scheduler" },
        NoLeader { tr: "etkin zamanlayıcı yok: yeni podlar bekler", en: "no active scheduler: new pods wait" },
        Decisions { tr: "Son kararlar", en: "Latest decisions" },
        Time { tr: "Zaman", en: "Time" },
        Pod { tr: "Pod", en: "Pod" },
        Outcome { tr: "Karar", en: "Decision" },
        Filtered { tr: "Elenen", en: "Filtered" },
        Scored { tr: "Puanlanan", en: "Scored" },
        NoPlace { tr: "yer yok", en: "unschedulable" },
        NoDecisions {
            tr: "Henüz karar yok. (Büyük kümelerde yalnızca özet tutulur; kararlar saklanmaz.)",
            en: "No decision yet. (Large clusters are only summarized; decisions are not kept.)",
        },
        NothingFits { tr: "Şu süzgece uyan karar yok: {filter}", en: "No decision matches the filter: {filter}" },
        DecisionOn { tr: "{pod} adlı pod için karar", en: "The decision on {pod}" },
        Node { tr: "Düğüm", en: "Node" },
        Verdict { tr: "Sonuç", en: "Verdict" },
        Chosen { tr: "seçildi", en: "selected" },
        Suitable { tr: "uygun", en: "feasible" },
        Out { tr: "elendi", en: "filtered" },
        Total { tr: "Toplam", en: "Total" },
        Why { tr: "Eleme nedeni", en: "Filtered by, and why" },
        Scores { tr: "Puanlar ya da eleme nedeni", en: "Scores, or why it was filtered" },
        OnlyOne {
            tr: "kalan tek düğüm; puanlamaya gerek kalmadı",
            en: "the only node left; no scoring was needed",
        },
        More { tr: "… ve {count} düğüm daha", en: "… and {count} more node(s)" },
        NoNodes { tr: "Hiçbir düğüme bakılmadı.", en: "No node was evaluated." },
    }
}
