//! Texts of the objects view: kinds, kubectl's columns and object details.
//!
//! Kinds, fields and status words (Running, NotReady) stay English in both languages.

use crate::LocalizedText;

/// The view's name.
pub const NAME: LocalizedText = LocalizedText { tr: "Nesne", en: "Objects" };

/// The help text of the view.
pub const HINT: LocalizedText = LocalizedText {
    tr: "API'deki nesneler, kubectl get gibi. Enter bir türü, sonra bir nesneyi açar; {key_as_yaml} YAML olarak gösterir; {key_filter} süzer.",
    en: "The objects of the API, as kubectl get lists them. Enter opens a kind, then an object; {key_as_yaml} shows it as YAML; {key_filter} filters.",
};

crate::texts! {
    /// Labels of the objects view.
    pub enum ObjectViewText {
        Kind { tr: "Tür", en: "Kind" },
        Count { tr: "Sayı", en: "Count" },
        Summary { tr: "Durumlar", en: "States" },
        Name { tr: "Ad", en: "Name" },
        Ready { tr: "Hazır", en: "Ready" },
        Status { tr: "Durum", en: "Status" },
        Restarts { tr: "Yeniden başlama", en: "Restarts" },
        Age { tr: "Yaş", en: "Age" },
        OwnAge { tr: "yaş", en: "age" },
        Address { tr: "IP", en: "IP" },
        Node { tr: "Düğüm", en: "Node" },
        UpToDate { tr: "Güncel", en: "Up-to-date" },
        Available { tr: "Kullanılabilir", en: "Available" },
        Desired { tr: "İstenen", en: "Desired" },
        Current { tr: "Var olan", en: "Current" },
        Type { tr: "Tür", en: "Type" },
        ClusterIp { tr: "ClusterIP", en: "ClusterIP" },
        Ports { tr: "Portlar", en: "Ports" },
        Endpoints { tr: "Uçlar", en: "Endpoints" },
        Roles { tr: "Roller", en: "Roles" },
        Version { tr: "Sürüm", en: "Version" },
        Reference { tr: "Ölçeklenen", en: "Reference" },
        Targets { tr: "Hedef", en: "Targets" },
        Least { tr: "En az", en: "Min" },
        Most { tr: "En çok", en: "Max" },
        Replicas { tr: "Kopya", en: "Replicas" },
        Holder { tr: "Sahibi", en: "Holder" },
        Renewed { tr: "Yenilendi", en: "Renewed" },
        Data { tr: "Veri", en: "Data" },
        LastSeen { tr: "Son", en: "Last seen" },
        Reason { tr: "Neden", en: "Reason" },
        Message { tr: "İleti", en: "Message" },
        More { tr: "ve {count} tane daha; / ile süzün", en: "and {count} more; filter with /" },
        Sifted {
            tr: "Nesne sayısı yüksek: süzgeç, adında, düğümünde ya da durumunda ilk sözcük geçen ilk {count} nesneyi tarar.",
            en: "There are many: the filter reads the first {count} with its first word in their name, node or state.",
        },
        Empty { tr: "Bu türden nesne yok.", en: "There is no object of this kind." },
        NoObjects { tr: "Henüz hiç nesne yok.", en: "There are no objects yet." },
        Gone { tr: "Bu nesne artık (ya da henüz) yok.", en: "This object does not exist at this moment." },
        Labels { tr: "etiketler", en: "labels" },
        Owner { tr: "sahip", en: "owner" },
        Owned { tr: "Sahip olduğu nesneler", en: "Dependents" },
        Details { tr: "Ayrıntılar", en: "Details" },
        PodsOnNode { tr: "Bu düğümdeki podlar", en: "Pods on this node" },
        NodeSummary {
            tr: "{node} düğümü {age} önce {state} oldu; üzerinde {count} pod var",
            en: "node {node} has been {state} for {age}, and has {count} pod(s)",
        },
        Revision { tr: "revizyon", en: "revision" },
        Uid { tr: "kimlik", en: "uid" },
        LastChange { tr: "son değişim", en: "last change" },
        Conditions { tr: "Koşullar", en: "Conditions" },
        Condition { tr: "Koşul", en: "Condition" },
        Since { tr: "Süre", en: "Since" },
        Ago { tr: "{age} önce", en: "{age} ago" },
        Events { tr: "Bu nesnenin Event kayıtları", en: "Events about this object" },
        Others { tr: "{count} benzeri daha", en: "{count} more like it" },
        NoEvents { tr: "Bu nesneyle ilgili Event yok.", en: "There are no Events about this object." },
        Raw { tr: "YAML", en: "YAML" },
        Times { tr: "{count} kez", en: "{count} time(s)" },
        Minutes { tr: "dk", en: "min" },
    }
}
