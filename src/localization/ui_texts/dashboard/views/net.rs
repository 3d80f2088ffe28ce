//! Texts of the network view: Services, endpoints, proxy rules and requests.
//!
//! Kinds, fields and status words (Running, NotReady) stay English in both languages.

use crate::LocalizedText;

/// The view's name.
pub const NAME: LocalizedText = LocalizedText { tr: "Ağ", en: "Net" };

/// The help text of the view.
pub const HINT: LocalizedText = LocalizedText {
    tr: "Üstte bir isteğin yolu görünür: ad, kural, pod, yanıt. Altta servisler, uçları ve düğümlerdeki kuralları yer alır. Bayat kuralları ve kayıp nedenlerini görmek için bir servisi Enter ile açın.",
    en: "At the top is the path of a request: DNS name, rule, pod, response. Below it are the Services, their endpoints and their rules on the nodes. Open a Service with Enter: where are rules stale, why are requests lost?",
};

crate::texts! {
    /// Labels of the network view.
    pub enum NetworkViewText {
        Service { tr: "Servis", en: "Service" },
        ReadyEnds { tr: "Hazır uç", en: "Endpoints" },
        Rules { tr: "Kurallar", en: "Rules" },
        Won { tr: "Yanıtlanan", en: "Served" },
        Lost { tr: "Kayıp", en: "Lost" },
        NoServices { tr: "Servis yok.", en: "There are no Services." },
        Endpoints { tr: "{service} servisinin uçları", en: "Endpoints of {service}" },
        NoEndpoints { tr: "Bu servisin hiç ucu yok.", en: "This Service has no endpoints." },
        Pod { tr: "Pod", en: "Pod" },
        Address { tr: "Adres", en: "Address" },
        EveryOther { tr: "(öteki adresler)", en: "(any other)" },
        Node { tr: "Düğüm", en: "Node" },
        State { tr: "Durum", en: "State" },
        RulesOf { tr: "{service} servisinin düğümlerdeki kuralları", en: "Rules of {service} on the nodes" },
        LeadsTo { tr: "Kuraldaki uç sayısı", en: "Endpoints in the rules" },
        Fresh { tr: "güncel", en: "up to date" },
        Stale { tr: "bayat", en: "stale" },
        Behind { tr: "eksik", en: "behind" },
        None { tr: "kural yok", en: "no rules" },
        Off { tr: "makine kapalı", en: "machine is off" },
        AllFresh { tr: "{fresh} güncel", en: "{fresh} up to date" },
        Cells { tr: "{fresh} güncel, {stale} bayat", en: "{fresh} up to date, {stale} stale" },
        StaleEnd { tr: "{pod} (hazır değil)", en: "{pod} (not ready)" },
        More { tr: "{count} düğüm daha (güncel)", en: "and {count} more node(s): up to date" },
        WhenOpened { tr: "açınca görünür", en: "shown when opened" },
        Requests { tr: "İstekler", en: "Requests" },
        Client { tr: "İstemci", en: "Client" },
        Share { tr: "Yanıt oranı", en: "Success rate" },
        Why { tr: "Neden kayboldu", en: "Reason" },
        NoRequests { tr: "Henüz istek yok.", en: "There have been no requests yet." },
        OpenOne { tr: "Uçlarını ve kurallarını görmek için bir servisi Enter ile açın.", en: "Open a Service for its endpoints and rules." },
    }
}
