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
    pub enum ScalingHeadline {
        Grows { tr: "{metric} hedefi aştı: ölçekleyici pod sayısını artırdı ({from} → {to}).", en: "{metric} rose above target: scaled up from {from} to {to} pod(s)." },
        Shrinks { tr: "{metric} hedefin altında: ölçekleyici pod sayısını azalttı ({from} → {to}).", en: "{metric} fell below target: scaled down from {from} to {to} pod(s)." },
        Rescaled { tr: "Ölçekleyici pod sayısını değiştirdi ({from} → {to}).", en: "The autoscaler scaled from {from} to {to} pod(s)." },
        Enough { tr: "Bu yük için {to} pod yetiyor.", en: "{to} pod(s) (is|are) enough for this load." },
        WaitsToShrink { tr: "Daha az pod yeterli, ama ölçekleyici küçültmeden önce bekliyor.", en: "Fewer pods would do, but the autoscaler waits to scale down." },
        WaitsToGrow { tr: "Daha çok pod gerekiyor, ama ölçekleyici büyütmeden önce bekliyor.", en: "More pods are needed, but the autoscaler waits to scale up." },
        AtMax { tr: "Daha çok pod gerekiyor, ama üst sınır {to}.", en: "More pods are needed, but the maximum is {to}." },
        AtMin { tr: "Yük az: ölçekleyici alt sınırda ({to} pod) duruyor.", en: "The load is low: the autoscaler stays at its minimum, {to} pod(s)." },
        WaitsForPods { tr: "Ölçekleyici, henüz ölçülemeyen podları bekliyor.", en: "The autoscaler waits for pods that are not measured yet." },
        NoMetrics { tr: "Ölçekleyici ölçüm bekliyor.", en: "The autoscaler is waiting for metrics." },
        Stuck { tr: "Ölçekleyici çalışamıyor: pod sayısı yüke göre değişmez.", en: "The autoscaler cannot work: pods will not follow the load." },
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
        Max { tr: "Karar: {to} pod. maxReplicas daha fazlasına izin vermiyor.", en: "Decision: {to} pod(s). maxReplicas allows no more." },
        Min { tr: "Karar: {to} pod. minReplicas daha azına izin vermiyor.", en: "Decision: {to} pod(s). minReplicas allows no fewer." },
        UpPolicy { tr: "Karar: {to} pod. Büyüme hızı sınırlı (scaleUp policy).", en: "Decision: {to} pod(s). The scale-up policy limits the rate of growth." },
        DownPolicy { tr: "Karar: {to} pod. Küçülme hızı sınırlı (scaleDown policy).", en: "Decision: {to} pod(s). The scale-down policy limits the rate of removal." },
        Unmeasured { tr: "Karar: {to} pod. Hazır olmayan ya da ölçülemeyen podlar ihtiyatla sayıldı.", en: "Decision: {to} pod(s). Unready or unmeasured pods count conservatively." },
        Rounding { tr: "Karar: {to} pod. Kayan noktalı sonuç yukarı yuvarlandı.", en: "Decision: {to} pod(s). The floating-point result was rounded up." },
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
        Load { tr: "yük: saniyede {rate} istek", en: "the load was {rate} requests per second" },
        LoadRose { tr: "yük arttı: {since} anında saniyede {before} istek geliyordu; bu sayı {rate} oldu", en: "the load rose from {before} requests per second at {since} to {rate}" },
        LoadFell { tr: "yük azaldı: {since} anında saniyede {before} istek geliyordu; bu sayı {rate} oldu", en: "the load fell from {before} requests per second at {since} to {rate}" },
    }
}
