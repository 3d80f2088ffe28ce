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
        Unreachable { tr: "Susan düğümün podları {old} yerine {new} bekletildi.", en: "The pods of a silent node were waited for {new} instead of {old}." },
        NotReady { tr: "Hazır olmayan düğümün podları {old} yerine {new} bekletildi.", en: "The pods of a node that is not ready were waited for {new} instead of {old}." },
        Grace { tr: "Kubernetes susan bir düğüm için {old} yerine {new} bekledi.", en: "Kubernetes waited {new} instead of {old} for a silent node." },
        Election { tr: "etcd üyeleri liderden ses gelmeyince {old} yerine {new} bekledi.", en: "The members of etcd waited for a silent leader for {new} instead of {old}." },
        Flag { tr: "{flag}: {old} yerine {new}.", en: "{flag}: {new} instead of {old}." },
        Seed { tr: "Tohum {old} yerine {new}: aynı senaryo, başka rastlantılar.", en: "Seed {new} instead of {old}: the same scenario with other random choices." },
        SeedNote { tr: "tohum {seed}", en: "seed {seed}" },
        Without { tr: "{at} anındaki adım artık yok: {what}.", en: "Not this time, at {at}: {what}." },
        With { tr: "{at} anında yeni adım: {what}.", en: "This time, at {at}: {what}." },
        Nothing { tr: "Başlangıçları aynı: ayarlar da adımlar da değişmedi.", en: "They start the same: no setting and no step differs." },
    }
}

impl BranchChangeText {
    /// Selects the message for a changed flag.
    pub fn of_flag(flag: &str) -> BranchChangeText {
        match flag {
            "default-unreachable-toleration-seconds" => BranchChangeText::Unreachable,
            "default-not-ready-toleration-seconds" => BranchChangeText::NotReady,
            "node-monitor-grace-period" => BranchChangeText::Grace,
            "election-timeout" => BranchChangeText::Election,
            _ => BranchChangeText::Flag,
        }
    }
}

crate::texts! {
    /// Describes how and why the outcomes of two branches differ.
    pub enum BranchOutcomeText {
        Sooner { tr: "{name} {span} daha erken toparlandı.", en: "{name} was back {span} earlier." },
        Later { tr: "{name} {span} daha geç toparlandı.", en: "{name} was back {span} later." },
        Shorter { tr: "{name}: podların eksik kaldığı süre {span} kısaldı.", en: "{name} was short of pods for {span} less in all." },
        Longer { tr: "{name}: podların eksik kaldığı süre {span} uzadı.", en: "{name} was short of pods for {span} more in all." },
        Recovers { tr: "{name} bu kez toparlandı; öteki dalda hiç toparlanamamıştı.", en: "{name} recovered this time; in the other branch it never did." },
        NeverBack { tr: "{name} bu kez toparlanamadı; öteki dalda toparlanmıştı.", en: "{name} never recovered this time; in the other branch it did." },
        Spared { tr: "{name} bu kez pod kaybetmedi.", en: "{name} lost nothing this time." },
        Struck { tr: "{name} bu kez {span} eksik podla çalıştı; ötekinde podları tamdı.", en: "{name} was short of pods for {span} this time; in the other it never was." },
        FewerLost { tr: "Kaybolan istek sayısı {count} azaldı.", en: "{count} fewer request(s) lost." },
        MoreLost { tr: "Kaybolan istek sayısı {count} arttı.", en: "{count} more request(s) lost." },
        SameLost { tr: "Kayıp sayısı aynı: {lost}.", en: "As many requests were lost: {lost}." },
        LostInstead { tr: "Kaybolan istek: {old} yerine {new}.", en: "Lost requests: {new} instead of {old}." },
        NoneLost { tr: "İkisinde de istek kaybolmadı.", en: "No request was lost in either." },
        OtherVerdict { tr: "Sonuç: {new} (ilk dalda: {old}).", en: "Verdict: {new} (first branch: {old})." },
        Same { tr: "İkisi de aynı sonuca vardı.", en: "Both came out the same." },
        WritesSooner { tr: "etcd'ye yazılamayan süre {span} kısaldı.", en: "Writes to etcd stopped for {span} less." },
        WritesLater { tr: "etcd'ye yazılamayan süre {span} uzadı.", en: "Writes to etcd stopped for {span} more." },
        Writes { tr: "yazma", en: "writes" },
        Earlier { tr: "{span} daha erken", en: "{span} earlier" },
        After { tr: "{span} daha geç", en: "{span} later" },
        WhyLost {
            tr: "Kayıplar aynı, çünkü onları bitiren, {node} düğümünün sustuğunun fark edilmesidir; bu da iki koşuda aynı anda ({at}) oldu.",
            en: "The losses are the same: what ends them is that the silence of {node} is noticed, and that came at the same moment in both ({at}).",
        },
        WhyNoticed {
            tr: "Kayıplar farklı, çünkü {node} düğümünün sustuğu farklı anlarda anlaşıldı: {old} ve {new}.",
            en: "The losses differ since the silence of {node} was noticed at different moments: {old} and {new}.",
        },
        BackAt { tr: "{name} toparlandı", en: "{name} recovered" },
        NeverShort { tr: "hiç eksilmedi", en: "never short" },
        StaysShort { tr: "eksik kaldı", en: "stays short" },
        LostRequests { tr: "kaybolan istek", en: "lost requests" },
        NoPods { tr: "yok", en: "none" },
        SoFar { tr: "{at} anına dek oynatıldı.", en: "Run up to {at}." },
        Missing { tr: "{side}: {name} {from} – {until} arasında eksik ({works}/{wanted}), {span}", en: "{side}: {name} short from {from} to {until} ({works}/{wanted}), {span}" },
        MissingOn { tr: "{side}: {name} {from} anından sona dek eksik ({works}/{wanted})", en: "{side}: {name} short from {from} to the end ({works}/{wanted})" },
        Whole { tr: "{side}: {name} hiç eksilmedi", en: "{side}: {name} was never short" },
        LostOf { tr: "{side}: {lost} kayıp", en: "{side}: {lost} lost" },
        At { tr: "{side}: {at} {name}", en: "{side}: {at} {name}" },
        Both { tr: "ikisinde de: {at} {name}", en: "both: {at} {name}" },
        Fields { tr: "alan farkları", en: "fields" },
        Together { tr: "birlikte sar", en: "together" },
        Branches { tr: "dallar", en: "branches" },
        Outcome { tr: "sonuçlar", en: "outcomes" },
    }
}
