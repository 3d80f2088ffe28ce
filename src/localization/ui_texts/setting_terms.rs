//! The course's terms for the settings that it teaches.

use crate::{Lang, LocalizedText, fold_case_and_diacritics};

macro_rules! terms {
    ($($flag:literal { tr: $tr:literal, en: $en:literal },)*) => {
        &[$(($flag, LocalizedText { tr: $tr, en: $en })),*]
    };
}

/// Each flag with the course's term for it. The flags that are changed most often come first.
pub const TERMS: &[(&str, LocalizedText)] = terms! {
    "default-unreachable-toleration-seconds" { tr: "tolerans süresi: ulaşılamayan düğüm", en: "toleration of an unreachable node" },
    "node-monitor-grace-period" { tr: "fark etme payı", en: "grace period of a silent node" },
    "default-not-ready-toleration-seconds" { tr: "tolerans süresi: hazır olmayan düğüm", en: "toleration of a node that is not ready" },
    "node-monitor-period" { tr: "düğüm denetleyicisinin bakış aralığı", en: "interval of the node checks" },
    "node-startup-grace-period" { tr: "yeni düğüme tanınan açılış payı", en: "grace period of a new node" },
    "nodeLeaseDurationSeconds" { tr: "düğümün kira süresi (yaşam sinyali)", en: "node's Lease duration (heartbeat)" },
    "nodeStatusUpdateFrequency" { tr: "düğüm durumunu güncelleme aralığı", en: "interval of node status updates" },
    "node-eviction-rate" { tr: "tahliye hızı", en: "eviction rate" },
    "secondary-node-eviction-rate" { tr: "sağlıksız bölgede tahliye hızı", en: "eviction rate in an unhealthy zone" },
    "unhealthy-zone-threshold" { tr: "sağlıksız bölge eşiği", en: "threshold of an unhealthy zone" },
    "election-timeout" { tr: "seçim zaman aşımı", en: "Raft election timeout" },
    "heartbeat-interval" { tr: "liderin yaşam sinyali aralığı", en: "Raft heartbeat interval" },
    "pre-vote" { tr: "ön oylama", en: "Raft pre-vote" },
    "check-quorum" { tr: "liderin yeter çoğunluk denetimi", en: "leader's quorum check" },
    "fsync-time" { tr: "etcd'nin diske yazma süresi", en: "etcd's disk latency" },
    "snapshot-count" { tr: "iki anlık görüntü arasındaki girdi", en: "log entries between snapshots" },
    "quota-backend-bytes" { tr: "etcd'nin kotası", en: "etcd's storage quota" },
    "leader-elect-lease-duration" { tr: "liderin kira süresi", en: "leader's Lease duration" },
    "leader-elect-renew-deadline" { tr: "kirayı yenileme süresi", en: "deadline to renew the Lease" },
    "leader-elect-retry-period" { tr: "kirayı yenileme aralığı", en: "interval of Lease renewals" },
    "horizontal-pod-autoscaler-sync-period" { tr: "otomatik ölçekleme aralığı (HPA)", en: "autoscaling interval (HPA)" },
    "horizontal-pod-autoscaler-downscale-stabilization" { tr: "küçülmeden önce bekleme (HPA)", en: "wait before scaling down (HPA)" },
    "horizontal-pod-autoscaler-tolerance" { tr: "ölçekleme eşiği (HPA)", en: "scaling threshold (HPA)" },
    "metric-resolution" { tr: "ölçüm aralığı", en: "metrics interval" },
    "scan-interval" { tr: "küme ölçekleyicinin tarama aralığı", en: "cluster autoscaler's interval" },
    "scale-down-unneeded-time" { tr: "gereksiz makineyi bekletme süresi", en: "wait before removing a node" },
    "containerBackOffPeriod" { tr: "ilk geri çekilme süresi", en: "first restart back-off" },
    "crashLoopBackOff.maxContainerRestartPeriod" { tr: "en uzun geri çekilme süresi", en: "longest restart back-off" },
    "imageBackOffPeriod" { tr: "imaj çekmede geri çekilme süresi", en: "image pull back-off" },
    "image-pull-bandwidth" { tr: "imaj çekme hızı", en: "image download speed" },
    "shutdownGracePeriod" { tr: "düğümün kapanma payı", en: "grace period of a node shutdown" },
    "evictionHard.memory.available" { tr: "bellek için tahliye eşiği", en: "eviction threshold for memory" },
    "evictionHard.nodefs.available" { tr: "disk için tahliye eşiği", en: "eviction threshold for the disk" },
    "maxPods" { tr: "düğüm başına en çok pod", en: "pods per node" },
    "NodeResourcesFitArgs.scoringStrategy" { tr: "zamanlayıcının puanlama yöntemi", en: "scheduler's scoring strategy" },
    "network-plugin" { tr: "ağ eklentisi", en: "network plugin" },
    "balancerHealthCheckInterval" { tr: "yük dengeleyicinin yoklama aralığı", en: "load balancer's health check interval" },
    "requestTimeout" { tr: "istemcinin zaman aşımı", en: "client's timeout" },
    "authorization-mode" { tr: "yetkilendirme yöntemi", en: "authorization mode" },
    "anonymous-auth" { tr: "kimlik doğrulamasız istekler", en: "requests without authentication" },
    "enable-admission-plugins" { tr: "giriş denetimi eklentileri", en: "admission plugins" },
    "event-ttl" { tr: "olay kayıtlarının ömrü", en: "lifetime of Events" },
};

/// The position of a flag in [`TERMS`], and its term.
pub fn find(flag: &str, lang: Lang) -> Option<(usize, &'static str)> {
    let index = TERMS.iter().position(|(name, _)| *name == flag)?;
    Some((index, TERMS[index].1.template(lang)))
}

/// Whether a flag's term, in either language, has all the words of `query`.
pub fn matches(flag: &str, query: &str) -> bool {
    let query = fold_case_and_diacritics(query);
    let terms = [Lang::Tr, Lang::En].into_iter().filter_map(|lang| find(flag, lang));
    let mut terms = terms.map(|(_, term)| fold_case_and_diacritics(term));
    terms.any(|term| query.split_whitespace().all(|word| term.contains(word)))
}
