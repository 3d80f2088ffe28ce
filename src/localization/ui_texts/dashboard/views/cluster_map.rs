//! Labels for the cluster map and the process detail page.
//!
//! Kinds, fields and status words (Running, NotReady) stay English in both languages.

use crate::LocalizedText;

/// The view's name.
pub const NAME: LocalizedText = LocalizedText { tr: "Harita", en: "Map" };

/// The help text of the view.
pub const HINT: LocalizedText = LocalizedText {
    tr: "Her kutu bir makinedir; içinde podları ve süreçleri görünür. ↑ ↓ ile birini seçin; Enter ayrıntılarını açar, {key_actions} eylemleri listeler (çökert, dondur, boşalt), {key_why} nedenini söyler.",
    en: "Each box is a machine with its pods and processes. Choose one with ↑ ↓; Enter opens it, {key_actions} lists what can be done (crash, freeze, drain), {key_why} says why.",
};

crate::texts! {
    /// Map labels for machines without Kubernetes.
    pub enum ManualHostsText {
        Summary {
            tr: "Kubernetes yok · elle {actions} işlem · {minutes} dk kesinti · sipariş alan veritabanı: {databases}",
            en: "no Kubernetes · {actions} human action(s) · down for {minutes} min · databases with orders: {databases}",
        },
        Machine { tr: "makine", en: "machine" },
        Runs { tr: "çalışan", en: "running" },
        Down { tr: "durmuş konteynerler", en: "containers that are down" },
        Off { tr: "kapalı", en: "off" },
        Container { tr: "konteyner", en: "container" },
        State { tr: "durum", en: "state" },
        Image { tr: "imaj", en: "image" },
        IsUp { tr: "çalışıyor", en: "runs" },
        IsDown { tr: "durmuş", en: "down" },
        Sheet { tr: "Nöbetçinin elle yazdığı adres tablosu", en: "The table of addresses, as somebody typed it" },
        Service { tr: "aranan ad", en: "name" },
        Address { tr: "yazılı adres", en: "address in the table" },
        Leads { tr: "o adreste", en: "who is there" },
        ToNobody { tr: "artık kimse yok", en: "nobody any more" },
    }
}

crate::texts! {
    /// Labels of the cluster map.
    pub enum ClusterMapText {
        Summary {
            tr: "düğüm {ready}/{nodes} Ready · pod {running}/{pods} Running",
            en: "{ready} of {nodes} node(s) Ready · {running} of {pods} pod(s) Running",
        },
        ControlPlane { tr: "Kontrol düzlemi", en: "Control plane" },
        Nodes { tr: "Düğümler", en: "Nodes" },
        NoMatch { tr: "Süzgece uyan bir makine ya da pod yok.", en: "No machine or pod matches the filter." },
        Zone { tr: "Bölge: {zone}", en: "Zone: {zone}" },
        Waiting { tr: "Bekleyenler", en: "Waiting" },
        WithoutNode { tr: "düğümü olmayan {count} pod", en: "{count} pod(s) without a node" },
        Cordoned { tr: "yerleşime kapalı (cordon)", en: "closed for new pods (cordon)" },
        Off { tr: "makine kapalı; küme bunu ancak ses gelmeyince anlar", en: "the machine is off; the cluster learns so from its silence only" },
        Frozen { tr: "makine dondu; küme bunu ancak ses gelmeyince anlar", en: "the machine is frozen; the cluster learns so from its silence only" },
        ProcessDown { tr: "{process} çöktü", en: "{process} has crashed" },
        ProcessPaused { tr: "{process} donduruldu", en: "{process} is frozen" },
        Works { tr: "çalışıyor", en: "running" },
        Crashed { tr: "çöktü", en: "crashed" },
        Paused { tr: "donduruldu", en: "frozen" },
        Leader { tr: "lider", en: "leader" },
        Standby { tr: "yedekte", en: "stands by" },
        Term { tr: "{role}, dönem {term}", en: "{role}, term {term}" },
        FirstOf { tr: "{count} düğümün {shown:possessive} (önce hazır olmayanlar); hepsi için :nodes", en: "{shown} of {count} nodes, those that are not ready first; :nodes has all" },
        NodeCount { tr: "{zone}: {count} düğüm", en: "{zone}: {count} node(s)" },
        NodesIn { tr: "{count} düğüm {state}", en: "{count} node(s) {state}" },
        Process { tr: "süreç", en: "process" },
        Machine { tr: "makine", en: "machine" },
        State { tr: "durum", en: "state" },
        Nothing { tr: "Küme henüz ayağa kalkmadı.", en: "The cluster is not up yet." },
    }
}
