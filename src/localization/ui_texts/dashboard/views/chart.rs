//! Labels for charts.

crate::texts! {
    pub enum ChartLabel {
        Load { tr: "Yük", en: "Load" },
        Answered { tr: "Yanıtlanan", en: "Answered" },
        Lost { tr: "Kaybolan", en: "Lost" },
        Rate { tr: "{rate} istek/s", en: "{rate} requests/s" },
        OfRequest { tr: "{value} (resources.requests değerine oranla)", en: "{value} of resources.requests" },
        Unknown { tr: "ölçüm yok", en: "not measured" },
        NoMetrics { tr: "ölçüm yok", en: "no metrics" },
        LosesNow { tr: "{rate}/s kayıp, toplam {count}", en: "{rate}/s lost, {count} in all" },
        LostInAll { tr: "toplam {count} kayıp", en: "{count} lost in all" },
        Latency { tr: "Gecikme", en: "Latency" },
        Mean { tr: "ortalama {value}", en: "mean {value}" },
        NoAnswers { tr: "yanıtlanan istek yok", en: "no request is answered" },
        Peak { tr: "tepe {value}", en: "peak {value}" },
        Nodes { tr: "Düğümler", en: "Nodes" },
        Max { tr: "en çok {count}", en: "max {count}" },
        PodsOf { tr: "{name} podları", en: "{name} pods" },
        Ready { tr: "hazır {count}", en: "ready {count}" },
        Wanted { tr: "istenen {count}", en: "wanted {count}" },
        NewPod { tr: "yeni pod: {name}", en: "new pod: {name}" },
        Autoscaler { tr: "ölçekleyici", en: "autoscaler" },
        Time { tr: "zaman", en: "time" },
        Calculation { tr: "Ölçekleyicinin (HPA) son hesabı", en: "The autoscaler's (HPA) latest calculation" },
        Nothing { tr: "Henüz çizilecek bir şey yok.", en: "There is nothing to plot yet." },
        Receives { tr: "istemciler saniyede {rate} istek gönderiyor", en: "clients send {rate} requests per second" },
        ReadyOf { tr: "{wanted} podun {ready:part} hazır ¦ wanted=0: pod istenmiyor ¦ wanted=1 ready=0: tek pod hazır değil ¦ ready=0: {wanted} podun hiçbiri hazır değil ¦ wanted=1: {ready} pod hazır", en: "{ready} of {wanted} pod(s) ready" },
        Totals {
            tr: "Şimdiye kadar {served} istek yanıtlandı, {lost} istek kayboldu.",
            en: "So far {served} request(s) (was|were) answered and {lost} lost.",
        },
        AltPlot { tr: "{title}: {now}; en yüksek değer {at} anında {peak}.", en: "{title}: {now}; the peak was {peak}, at {at}." },
        AltFlat { tr: "{title}: {now}.", en: "{title}: {now}." },
        AltGap { tr: "{title}: {from} ile {to} arasında ölçüm yok.", en: "{title}: no metrics from {from} to {to}." },
        AltNodes { tr: "Hazır düğüm sayısı: {list}.", en: "The number of ready nodes: {list}." },
        AltScalings { tr: "Son ölçeklemeler (pod sayısı): {list}.", en: "The latest scalings, in pods: {list}." },
        AltSelected { tr: "Gösterilen ölçekleyici: {name}", en: "The autoscaler that is shown: {name}" },
        AltOther { tr: "Başka bir ölçekleyici: {name}", en: "Another autoscaler: {name}" },
    }
}

crate::texts! {
    pub enum ChartHeadline {
        NoWorkloads { tr: "Kümede Deployment, StatefulSet ya da DaemonSet yok.", en: "The cluster has no Deployment, StatefulSet or DaemonSet." },
        AllReady { tr: "Kubernetes'e göre istenen podların hepsi hazır.", en: "Kubernetes reports every wanted pod as ready." },
        Missing { tr: "İstenen podların {count:possessive} hazır değil.", en: "{count} wanted pod(s) (is|are) not ready." },
    }
}
