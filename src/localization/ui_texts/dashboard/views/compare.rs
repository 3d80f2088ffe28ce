//! Texts of the view that compares two points in time or two branches.

use crate::LocalizedText;

#[doc(hidden)]
pub use crate::aliases::dashboard_views_compare::*;

/// The page's name.
pub const NAME: LocalizedText = LocalizedText { tr: "Fark", en: "Difference" };

crate::texts! {
    /// Labels of the object diff.
    pub enum CompareViewText {
        Between { tr: "{left} ile {right} arasında {count} fark", en: "{count} difference(s) between {left} and {right}" },
        Added { tr: "Eklenenler", en: "Added" },
        Removed { tr: "Silinenler", en: "Removed" },
        Changed { tr: "Değişenler", en: "Changed" },
        Same { tr: "Fark yok: iki tarafta aynı nesneler aynı durumda.", en: "No difference: both sides have the same objects in the same state." },
        Object { tr: "Nesne", en: "Object" },
        Field { tr: "Alan", en: "Field" },
        Old { tr: "Eski", en: "Old" },
        New { tr: "Yeni", en: "New" },
        Because { tr: "Neden", en: "Reason" },
    }
}

crate::texts! {
    /// Describes the change that distinguishes two branches.
    pub enum BranchChangeText {
        Flag { tr: "{flag} ayarı {old} yerine {new}.", en: "{flag} is {new} instead of {old}." },
        Seed { tr: "Tohum {old} yerine {new}: aynı senaryo, başka rastlantılar.", en: "Seed {new} instead of {old}: the same scenario with other random choices." },
        SeedNote { tr: "tohum {seed}", en: "seed {seed}" },
        Without { tr: "{at} anındaki `{what}` çıkarıldı.", en: "Removed `{what}` at {at}." },
        With { tr: "{at} anında `{what}` eklendi.", en: "Added `{what}` at {at}." },
        Nothing { tr: "Ayarlarda da adımlarda da fark yok.", en: "No setting and no step differs." },
        // No longer shown, but public since release 0.1.0.
        Unreachable { tr: "Susan düğümün podları {old} yerine {new} bekletildi.", en: "The pods of a silent node were waited for {new} instead of {old}." },
        NotReady { tr: "Hazır olmayan düğümün podları {old} yerine {new} bekletildi.", en: "The pods of a node that is not ready were waited for {new} instead of {old}." },
        Grace { tr: "Kubernetes susan bir düğüm için {old} yerine {new} bekledi.", en: "Kubernetes waited {new} instead of {old} for a silent node." },
        Election { tr: "etcd üyeleri liderden ses gelmeyince {old} yerine {new} sabretti.", en: "The members of etcd were patient with a silent leader for {new} instead of {old}." },
    }
}

impl BranchChangeText {
    /// Returns the sentence about a changed setting. It is no longer used, but public since release 0.1.0.
    #[must_use]
    pub fn of_flag(flag: &str) -> Self {
        match flag {
            "default-unreachable-toleration-seconds" => Self::Unreachable,
            "default-not-ready-toleration-seconds" => Self::NotReady,
            "node-monitor-grace-period" => Self::Grace,
            "election-timeout" => Self::Election,
            _ => Self::Flag,
        }
    }
}

crate::texts! {
    /// Labels of the figures of two branches.
    pub enum BranchOutcomeText {
        Leader { tr: "etcd lideri", en: "etcd leader" },
        NoLeader { tr: "etcd: çalışan bir lider olmadan geçen süre", en: "etcd: time without a running leader" },
        TooFew { tr: "{name}: hazır pod sayısının eksik kaldığı süre", en: "{name}: time with fewer ready pods than desired" },
        ReadyPods { tr: "{name}: {from}–{until} s arasında hazır pod", en: "{name}: ready pods during {from}–{until} s" },
        LostRequests { tr: "kaybolan istek", en: "lost requests" },
        Legend {
            tr: "Çubuklar: hazır/istenen pod. Duran makinedeki podlar ve iki koşuda ortak olan açılış sayılmaz.",
            en: "Bars: ready/desired pods. Pods on a stopped machine do not count, nor does a startup that both runs share.",
        },
        NoPods { tr: "yok", en: "none" },
        SoFar { tr: "{at} anına dek oynatıldı.", en: "Run up to {at}." },
        Missing { tr: "{side}: {name} {from} – {until} arasında eksik ({works}/{wanted}), {span}", en: "{side}: {name} short from {from} to {until} ({works}/{wanted}), {span}" },
        MissingOn { tr: "{side}: {name} {from} anından sona dek eksik ({works}/{wanted})", en: "{side}: {name} short from {from} to the end ({works}/{wanted})" },
        At { tr: "{side}: {at} {name}", en: "{side}: {at} {name}" },
        Both { tr: "ikisinde de: {at} {name}", en: "both: {at} {name}" },
        Fields { tr: "alan farkları", en: "fields" },
        Together { tr: "birlikte sar", en: "together" },
        Branches { tr: "dallar", en: "branches" },
        // No longer shown, but public since release 0.1.0.
        Sooner { tr: "{name} {span} daha erken toparlandı.", en: "{name} was back {span} earlier." },
        Later { tr: "{name} {span} daha geç toparlandı.", en: "{name} was back {span} later." },
        Shorter { tr: "{name}: eksik kaldığı süre toplam {span} kısaldı.", en: "{name} was short of pods for {span} less in all." },
        Longer { tr: "{name}: eksik kaldığı süre toplam {span} uzadı.", en: "{name} was short of pods for {span} more in all." },
        Recovers { tr: "{name} bu kez toparlandı; ötekinde sona dek eksik kalmıştı.", en: "{name} became whole again this time; in the other it never did." },
        NeverBack { tr: "{name} bu kez sona dek eksik kaldı; ötekinde toparlanmıştı.", en: "{name} never became whole again this time; in the other it did." },
        Spared { tr: "{name} bu kez hiç eksilmedi.", en: "{name} lost nothing this time." },
        Struck { tr: "{name} bu kez {span} eksik kaldı; ötekinde hiç eksilmemişti.", en: "{name} was short of pods for {span} this time; in the other it never was." },
        FewerLost { tr: "Kaybolan istek sayısı {count} azaldı.", en: "{count} requests fewer were lost." },
        MoreLost { tr: "Kaybolan istek sayısı {count} arttı.", en: "{count} requests more were lost." },
        SameLost { tr: "Kaybolan istek aynı: {lost}.", en: "As many requests were lost: {lost}." },
        LostInstead { tr: "Kaybolan istek: {old} yerine {new}.", en: "Lost requests: {new} instead of {old}." },
        NoneLost { tr: "İkisinde de istek kaybolmadı.", en: "No request was lost in either." },
        Same { tr: "İkisi de aynı sonuca vardı.", en: "Both came out the same." },
        WritesSooner { tr: "etcd'ye yazılamayan süre {span} kısaldı.", en: "Writes to etcd stopped for {span} less." },
        WritesLater { tr: "etcd'ye yazılamayan süre {span} uzadı.", en: "Writes to etcd stopped for {span} more." },
        Writes { tr: "yazma", en: "writes" },
        Earlier { tr: "{span} daha erken", en: "{span} earlier" },
        After { tr: "{span} daha geç", en: "{span} later" },
        WhyLost {
            tr: "Kayıplar aynı, çünkü {node} düğümünün sustuğu iki koşuda da aynı anda fark edildi ({at}); kayıp ancak o zaman azalır.",
            en: "The losses are the same: what ends them is that the silence of {node} is noticed, and that came at the same moment in both ({at}).",
        },
        WhyNoticed {
            tr: "Kayıplar farklı, çünkü {node} düğümünün sustuğu başka anlarda fark edildi: {old} ve {new}.",
            en: "The losses differ since the silence of {node} was noticed at different moments: {old} and {new}.",
        },
        BackAt { tr: "{name} yeniden eksiksiz", en: "{name} whole again" },
        NeverShort { tr: "hiç eksilmedi", en: "never short" },
        StaysShort { tr: "eksik kaldı", en: "stays short" },
        Whole { tr: "{side}: {name} hiç eksilmedi", en: "{side}: {name} was never short" },
        LostOf { tr: "{side}: {lost} kayıp", en: "{side}: {lost} lost" },
        Outcome { tr: "sonuçlar", en: "outcomes" },
    }
}
