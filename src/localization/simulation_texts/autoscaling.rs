//! Messages about the decisions of a HorizontalPodAutoscaler.

crate::texts! {
    pub enum FormulaText {
        Memory { tr: "Bellek", en: "Memory" },
        Percent { tr: "%{number}", en: "{number}%" },
        Target { tr: "hedef {value}", en: "target {value}" },
        Pods { tr: "{count} pod", en: "{count} pod(s)" },
    }
}

crate::texts! {
    /// What the autoscaler chose, and when. Its status may be old, so these say nothing about the present.
    pub enum ScalingHeadline {
        Grows { tr: "{at} anında {metric} hedefin üstündeydi: pod sayısı arttı ({from} → {to}).", en: "At {at}, {metric} was above target: scaled up from {from} to {to} pod(s)." },
        Shrinks { tr: "{at} anında {metric} hedefin altındaydı: pod sayısı azaldı ({from} → {to}).", en: "At {at}, {metric} was below target: scaled down from {from} to {to} pod(s)." },
        Rescaled { tr: "Ölçekleyici {at} anında pod sayısını değiştirdi ({from} → {to}).", en: "At {at}, the autoscaler scaled from {from} to {to} pod(s)." },
        Kept { tr: "Ölçekleyici {at} anında {to} podda karar kıldı.", en: "At {at}, the autoscaler kept {to} pod(s)." },
        HeldDown { tr: "Ölçekleyici {at} anında pod sayısını azaltmadı: {to} pod.", en: "At {at}, the autoscaler held back a scale-down: {to} pod(s)." },
        HeldUp { tr: "Ölçekleyici {at} anında pod sayısını artırmadı: {to} pod.", en: "At {at}, the autoscaler held back a scale-up: {to} pod(s)." },
        AtMax { tr: "Ölçekleyici {at} anında üst sınırda ({to} pod) kaldı.", en: "At {at}, the autoscaler stayed at its maximum, {to} pod(s)." },
        AtMin { tr: "Ölçekleyici {at} anında alt sınırda ({to} pod) kaldı.", en: "At {at}, the autoscaler stayed at its minimum, {to} pod(s)." },
        NoResult { tr: "Ölçekleyici {at} anında pod sayısını belirlemedi.", en: "At {at}, the autoscaler did not set the number of pods." },
    }
}

crate::texts! {
    /// Explains how the autoscaler applied or limited the computed replica count.
    pub enum ScalingDecisionText {
        Applied { tr: "Karar: {from} → {to} pod.", en: "Decision: {from} → {to} pod(s)." },
        Same { tr: "Karar: {to} pod, değişiklik yok.", en: "Decision: {to} pod(s), no change." },
        Tolerance { tr: "Karar: {to} pod. Hedeften sapma, tolerans ({detail}) içinde kalıyor.", en: "Decision: {to} pod(s). The deviation is within the tolerance of {detail}." },
        DownWindow { tr: "Karar: {to} pod. Son {detail} içindeki en büyük sonuç geçerli (stabilization).", en: "Decision: {to} pod(s), the highest result of the last {detail} (stabilization)." },
        UpWindow { tr: "Karar: {to} pod. Son {detail} içindeki en küçük sonuç geçerli (stabilization).", en: "Decision: {to} pod(s), the lowest result of the last {detail} (stabilization)." },
        Max { tr: "Karar: {to} pod. maxReplicas daha fazlasına izin vermedi.", en: "Decision: {to} pod(s). maxReplicas allowed no more." },
        Min { tr: "Karar: {to} pod. minReplicas daha azına izin vermedi.", en: "Decision: {to} pod(s). minReplicas allowed no fewer." },
        UpPolicy { tr: "Karar: {to} pod. Büyüme kuralı (scaleUp policy) daha fazlasına izin vermedi.", en: "Decision: {to} pod(s). The scale-up policy allowed no more." },
        DownPolicy { tr: "Karar: {to} pod. Küçülme kuralı (scaleDown policy) daha azına izin vermedi.", en: "Decision: {to} pod(s). The scale-down policy allowed no fewer." },
        Disabled { tr: "Hesap yok: kopya sayısı elle sıfırlanınca ölçekleme kapanır.", en: "No calculation: a workload that is scaled to zero by hand is left alone." },
        NoRequest { tr: "Hesap yok: hedef, talebe (requests) oranlanır; bir konteynerin talebi yok.", en: "No calculation: the target is a share of requests; a container has none." },
        NoMetrics { tr: "Hesap yok: bir ölçüm alınamadı. Pod sayısı değişmez.", en: "No calculation: a metric is missing. The number of pods stays." },
        Failed { tr: "Hata: {detail}", en: "Error: {detail}" },
        NotYet { tr: "Henüz hesap yok.", en: "No calculation yet." },
    }
}

crate::texts! {
    pub enum ScalingCauseText {
        Utilization {
            tr: "{metric} kullanımı, resources.requests değerine oranla {value}; hedef {target}",
            en: "{metric} use was {value} of resources.requests; the target is {target}",
        },
        Value { tr: "{metric} ölçümü {value}; hedef {target}", en: "{metric} was {value}; the target is {target}" },
        OtherWorkloads { tr: "{target} seçicisi ({selector}) başka podlara da uyuyor; ölçekleyici onları da ölçüyor: {names}", en: "the selector of {target} ({selector}) also matches the pods of {names}, and the autoscaler measures them too" },
        Load { tr: "yük: saniyede {rate} istek", en: "the load was {rate} requests per second" },
        Lag { tr: "son ölçüm alınırken saniyede {before} istek geliyordu; şimdi {rate} istek geliyor", en: "its latest measurement was taken at {before} requests per second, and the load is now {rate}" },
        LoadRose { tr: "yük arttı: saniyede {before} istek gelirken bu sayı {since} anından başlayarak {rate} oldu", en: "the load rose from {before} to {rate} requests per second, starting at {since}" },
        LoadFell { tr: "yük azaldı: saniyede {before} istek gelirken bu sayı {since} anından başlayarak {rate} oldu", en: "the load fell from {before} to {rate} requests per second, starting at {since}" },
    }
}
