//! The text that names the volume of a claim.

crate::texts! {
    /// Describes the state of a pod's storage.
    pub enum StorageStatusText {
        Bound { tr: "{claim} talebine {volume} birimi verilmiş", en: "claim {claim} has the volume {volume}" },
        // No longer shown, but public since release 0.1.0.
        Missing { tr: "{claim} adında bir birim talebi (PVC) yok", en: "there is no claim {claim}" },
        Lost { tr: "{claim} talebinin birimi ({volume}) artık yok; içindeki veri kayıp", en: "claim {claim} has lost its volume {volume}, and the data in it" },
        Named { tr: "{claim} talebi {volume} birimini bekliyor: o birim ya yok ya uymuyor ya da başkasının", en: "claim {claim} waits for the volume {volume}, which is not there, does not fit, or belongs to another claim" },
        NoClass { tr: "{claim} talebine uyan boş birim yok; talebin sınıfı da olmadığından kimse yeni birim yaratmıyor", en: "no free volume fits claim {claim}, and without a class nobody makes one" },
        UnknownClass { tr: "{claim} talebinin birimi yok: {class} adında bir StorageClass bulunmuyor", en: "claim {claim} has no volume: there is no StorageClass {class}" },
        ByHand { tr: "{claim} talebine uyan boş birim yok; {class} sınıfının birimleri elle yaratılır", en: "no free volume fits claim {claim}, and volumes of the class {class} are made by hand" },
        Waits { tr: "{claim} talebi, onu kullanan ilk pod bir düğüme yerleşince birim alacak", en: "claim {claim} gets its volume when its first pod has a node" },
        Made { tr: "{claim} talebi için {class} sınıfından bir birim yaratılıyor", en: "a volume of the class {class} is being made for claim {claim}" },
        Elsewhere { tr: "{volume} birimi hâlâ {other} düğümüne takılı; oradan sökülmeden {node} düğümüne takılamaz", en: "the volume {volume} is still attached to {other}; it cannot come to {node} before it is detached there" },
        Comes { tr: "{volume} birimi {node} düğümüne takılıyor", en: "the volume {volume} is being attached to {node}" },
        OutOfReach { tr: "{volume} birimine yalnızca {place} etiketli düğümler ulaşır; onlardan pod alabilecek durumda olan yok", en: "only nodes with {place} reach the volume {volume}, and none of them takes pods now" },
    }
}
