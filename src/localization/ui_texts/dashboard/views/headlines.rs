//! Texts of the headlines above the views.
//!
//! In an 80-column terminal, the first sentence may use 62 columns and the second 77.

crate::texts! {
    /// Headlines for the log, object, detail and cause views.
    pub enum ViewHeadline {
        WrongAnswers { tr: "Yanıtlarınızdan en az biri tutmadı.", en: "At least one of your answers is wrong." },
        AwaitingAnswers { tr: "Sorular yanıtınızı bekliyor.", en: "The questions are waiting for your answers." },
        NotRun { tr: "Kaydettiğiniz dosya çalıştırılamadı.", en: "The file that you saved could not be run." },
        EarlierRun { tr: "Görünen koşu, dosyanın önceki hâline ait.", en: "The run on the screen is that of an earlier save." },
        ProcessRuns { tr: "{name} çalışıyor.", en: "{name} is running." },
        ProcessPaused { tr: "{name} donmuş durumda.", en: "{name} is frozen." },
        ProcessDown { tr: "{name} çalışmıyor.", en: "{name} is not running." },
        MessageArrived { tr: "{from} bir ileti gönderdi; {to} aldı.", en: "{from} sent a message, and {to} received it." },
        MessageLost { tr: "{from} bir ileti gönderdi; {to} alamadı.", en: "{from} sent a message that never reached {to}." },
        Timer { tr: "{from} sürecinin süreölçeri doldu.", en: "A timer of {from} fired." },
        ObjectGone { tr: "{name} şu anda yok.", en: "{name} does not exist at this moment." },
        ObjectShown { tr: "{name} nesnesinin API'deki hâli.", en: "{name}, as the API stores it." },
        Changed { tr: "En son {age} önce değişti.", en: "It last changed {age} ago." },
        LastKnown { tr: "son bilinen durumu {word}", en: "last seen {word}" },
        ReadyOf { tr: "{ready}/{wanted} hazır", en: "{ready}/{wanted} ready" },
        Others { tr: "{count} nesne daha", en: "{count} more" },
        NotInDesiredState { tr: "Şu nesneler istenen durumda değil:", en: "These objects are not in their desired state:" },
        InDesiredState { tr: "Kayıtlara göre bütün düğümler ve iş yükleri hazır.", en: "All nodes and workloads are reported as ready." },
        NotUpdated { tr: "Küme yazma kabul etmiyor; bunlar son kaydedilen durumlar.", en: "The cluster accepts no writes; these are the last records." },
        NoNodes { tr: "Küme açılıyor; henüz düğüm yok.", en: "The cluster is starting; it has no nodes yet." },
        NoApi { tr: "Burada Kubernetes yok; makineler elle yönetiliyor.", en: "There is no Kubernetes here; the machines are run by hand." },
        Latest { tr: "Son önemli olay: {what}", en: "Latest notable event: {what}" },
        LatestAgo { tr: "{age} önce oldu. Aşağıdaki listede en yeni olay en alttadır.", en: "It happened {age} ago. The log below has the newest line last." },
        Quiet { tr: "Henüz önemli bir olay olmadı.", en: "Nothing notable has happened yet." },
        Running { tr: "Koşu henüz bitmedi.", en: "The run has not ended yet." },
    }
}

crate::texts! {
    /// Summary rows for collapsed entries.
    pub enum CollapsedRowText {
        Pods { tr: "+ {count} sistem podu (kube-system); Enter ile açın", en: "+ {count} system pods (kube-system); Enter unfolds them" },
        Objects { tr: "+ {count} sistem nesnesi; Enter ile açın", en: "+ {count} system objects; Enter unfolds them" },
        Lines { tr: "+ sistem nesneleriyle ilgili {count} satır; Enter ile açın", en: "+ {count} line(s) about system objects; Enter unfolds them" },
        OnlySystem { tr: "Sistem podlarından başka pod yok.", en: "There are no pods besides those of the system." },
        SameEndpoints {
            tr: "{service} servisinin uç listesi değişti; hazır uç sayısı yine {to}",
            en: "the endpoint list of service {service} changed; {to} still ready",
        },
    }
}

crate::texts! {
    pub enum SchedulerHeadline {
        NoScheduler { tr: "Lider zamanlayıcı yok; yeni podlar düğüm bekler.", en: "No scheduler leads, so new pods wait for a node." },
        Waits { tr: "{pod} düğüm bekliyor.", en: "{pod} is waiting for a node." },
        WaitMany { tr: "{count} pod düğüm bekliyor.", en: "{count} pods are waiting for a node." },
        Unschedulable { tr: "Hiçbir düğüm uygun değil: {why}.", en: "No node is suitable: {why}." },
        Placed { tr: "Son karar: {pod} → {node}.", en: "Last decision: {pod} → {node}." },
        Best { tr: "Uygun {count} düğüm arasında en yüksek puanı {node} aldı.", en: "{node} had the highest score of {count} feasible nodes." },
        Tie { tr: "En yüksek puanı {count} düğüm paylaştı; kurada {node} çıktı.", en: "{count} nodes tied for the highest score; {node} was picked at random." },
        Only { tr: "Elemeden geçen tek düğüm {node} oldu.", en: "{node} was the only node that passed the filters." },
        Idle { tr: "Düğüm bekleyen pod yok.", en: "No pod is waiting for a node." },
    }
}

crate::texts! {
    /// The network view's headline and the status of each traffic source.
    pub enum TrafficHeadline {
        Served { tr: "İstekler yerine ulaşıyor.", en: "Requests are getting through." },
        Fails { tr: "{client}: istekler {service} servisinde kayboluyor.", en: "{client}: requests are failing at {service}." },
        OtherServed { tr: "{client}: istekler yanıtlanıyor.", en: "{client}: requests are being served." },
        LostBefore { tr: "Şimdiye kadar {count} istek kayboldu.", en: "{count} request(s) failed so far." },
        NoneLost { tr: "Şimdiye kadar hiçbiri kaybolmadı.", en: "None has failed so far." },
        Idle { tr: "Şu anda istek gelmiyor.", en: "No requests are arriving now." },
        Losing { tr: "Bazı istekler kayboluyor.", en: "Some requests are failing." },
        NoEndpoint { tr: "{service} servisinin hazır ucu (endpoint) yok.", en: "The Service {service} has no ready endpoint." },
        NoPod { tr: "hazır pod yok", en: "no ready pod" },
        Stopped { tr: "istek göndermiyor", en: "sends no requests" },
        Services { tr: "Servisler", en: "Services" },
        Now { tr: "Şu anki yolu", en: "Path now" },
    }
}
