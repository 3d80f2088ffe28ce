//! Localized messages that describe a request's network path and DNS records.

#[doc(hidden)]
pub use crate::aliases::network::*;

crate::texts! {
    /// Describes the network path of a request.
    pub enum RequestPathText {
        Served { tr: "Son yanıtlanan istek ({at})", en: "The last request that was served ({at})" },
        Lost { tr: "Son kaybolan istek ({at})", en: "The last request that was lost ({at})" },
        Pods { tr: "Hangi pod yanıt verdi?", en: "Which pod answered?" },
        Others { tr: "öteki {count} pod", en: "{count} other pod(s)" },
        NoRequests {
            tr: "{client} istemcisinin sonuçlanan isteği yok.",
            en: "No request of the client {client} has ended.",
        },
        Clients { tr: "İstemciler: {names}", en: "Clients: {names}" },
        Name { tr: "ad", en: "name" },
        Door { tr: "kapı", en: "edge" },
        Rule { tr: "kural", en: "rule" },
        Pod { tr: "pod", en: "pod" },
        Policy { tr: "politika", en: "policy" },
        Answer { tr: "yanıt", en: "answer" },
        Fresh { tr: "{answer} (TTL {ttl})", en: "{answer} (TTL {ttl})" },
        FromServer { tr: "{answer} (TTL {ttl}; yanıtlayan: {server})", en: "{answer} (TTL {ttl}, from {server})" },
        FromCache { tr: "{answer} (önbellekten; kalan TTL {ttl})", en: "{answer} (from the cache, {ttl} of its TTL left)" },
        NoServer { tr: "{name}: sorulacak DNS podu yok", en: "{name}: there is no DNS pod to ask" },
        Awaited { tr: "{name}: {server} poduna soruldu, yanıt gelmedi", en: "{name}: {server} was asked and did not answer" },
        Balancer { tr: "dışarıdan yük dengeleyiciye ({address}), oradan {node}:{port}", en: "from outside to the load balancer ({address}), from there to {node}:{port}" },
        NodePort { tr: "dışarıdan {node}:{port} (NodePort)", en: "from outside to {node}:{port} (NodePort)" },
        Outside { tr: "dışarıdan {node} düğümüne", en: "from outside to node {node}" },
        Silent { tr: "{node} isteği işlemedi: kapalı ya da ulaşılamıyor", en: "{node} did not handle the request: it is off or unreachable" },
        NoRule { tr: "{node} düğümünde bu adres için kural yok", en: "{node} has no rule for this address" },
        NoPod { tr: "{node} düğümündeki kurallar hiçbir podu göstermiyor", en: "the rules of {node} lead to no pod" },
        Random { tr: "{node} düğümünde {mode}: {ends} arasından rastgele biri", en: "{mode} on {node}: one of {ends}, at random" },
        ByHand { tr: "{node} makinesinde elle yazılmış adresler: {ends} arasından biri", en: "addresses written by hand on {node}: one of {ends}" },
        InTurn { tr: "{node} düğümünde {mode} (rr): {ends} arasından sırası gelen", en: "{mode} (rr) on {node}: the next of {ends}" },
        ByAddress { tr: "{node} düğümünde {mode} (sh): {ends} arasından istemcinin adresine düşen", en: "{mode} (sh) on {node}: one of {ends}, by the client's address" },
        AsBefore { tr: "{node} düğümünde sessionAffinity: istemcinin önceki podu", en: "sessionAffinity on {node}: the pod that the client had before" },
        ByClient { tr: "kural yok (headless): {ends} arasından seçimi istemci yapar", en: "none (headless): the client itself takes one of {ends}" },
        ByController { tr: "{node} düğümündeki ingress denetleyicisi: {service} servisi, {ends} arasından biri", en: "the ingress controller on {node}: Service {service}, one of {ends}" },
        Everywhere { tr: "{count} uç", en: "{count} endpoint(s)" },
        Local { tr: "bu düğümdeki {count} uç (Local)", en: "{count} endpoint(s) on this node (Local)" },
        ForNode { tr: "bu düğüme ayrılmış {count} uç", en: "{count} endpoint(s) meant for this node" },
        ForZone { tr: "bu bölgeye ayrılmış {count} uç", en: "{count} endpoint(s) meant for this zone" },
        Barred { tr: "{policy} ağ politikası paketleri engelledi", en: "NetworkPolicy {policy} dropped the packets" },
        Came { tr: "{took} sonra geldi", en: "came after {took}" },
        Failed { tr: "{took} sonra: {why}", en: "after {took}: {why}" },
        Records { tr: "{service} servisinin DNS kayıtları", en: "DNS records of {service}" },
        NoRecords { tr: "{name}: böyle bir ad yok (NXDOMAIN)", en: "{name}: there is no such name (NXDOMAIN)" },
    }
}
