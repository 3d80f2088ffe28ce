//! Texts of the view that compares two points in time or two branches.

use crate::LocalizedText;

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
    }
}
