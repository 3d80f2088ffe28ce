//! Texts of the metrics view.
//!
//! Kinds, fields and status words (Running, NotReady) stay English in both languages.

use crate::LocalizedText;

/// The view's name.
pub const NAME: LocalizedText = LocalizedText { tr: "Ölçüm", en: "Metrics" };

/// The help text of the view.
pub const HINT: LocalizedText = LocalizedText {
    tr: "Yükün, podların ve ölçekleyici hesabının zamanla değişimi. Gecikmeler ve kuyruklar listededir.",
    en: "Load, pods and the autoscaler's calculation over time. Its list has latencies and queues.",
};

crate::texts! {
    /// Labels of the metrics view.
    pub enum MetricsViewText {
        Workloads { tr: "İstenen ve olan", en: "Desired and actual" },
        Workload { tr: "İş yükü", en: "Workload" },
        Desired { tr: "İstenen", en: "Desired" },
        Present { tr: "Var olan", en: "There" },
        Ready { tr: "Hazır", en: "Ready" },
        Available { tr: "Kullanılabilir", en: "Available" },
        NoWorkloads { tr: "İş yükü yok.", en: "There are no workloads." },
        Requests { tr: "İstekler ve süreleri", en: "Requests and their times" },
        Client { tr: "İstemci", en: "Client" },
        Served { tr: "Yanıtlanan", en: "Served" },
        Lost { tr: "Kaybolan", en: "Lost" },
        Availability { tr: "Erişilebilirlik", en: "Availability" },
        NoRequests { tr: "Henüz istek yok.", en: "There were no requests yet." },
        Figures { tr: "Küme", en: "Cluster" },
        RaftLeader { tr: "etcd lideri", en: "etcd leader" },
        Leaderless { tr: "lidersiz süre", en: "time without a leader" },
        LeaderlessText { tr: "toplam {total}, {count} kez", en: "{total} in all, {count} time(s)" },
        NoLeaderSince { tr: "{at} anından beri lider yok", en: "no leader since {at}" },
        Elections { tr: "kazanılan seçim", en: "elections won" },
        Pending { tr: "düğüm bekleyen pod", en: "pods waiting for a node" },
        Unready { tr: "hazır olmayan pod", en: "pods not ready" },
        Refused { tr: "reddedilen istek", en: "refused calls" },
        RefusedTimes { tr: "{count} kez {code}", en: "{count} × {code}" },
        Writes { tr: "yazma süresi", en: "time of writes" },
        WriteGap { tr: "iki yazma arasındaki en uzun süre", en: "longest time between two writes" },
        Commands { tr: "süren kubectl komutu", en: "kubectl commands in flight" },
        SchedulerQueue { tr: "zamanlayıcının kuyruğu", en: "the scheduler's queue" },
        SchedulerQueueText {
            tr: "sırada {active}, deneniyor {tried}, bekletiliyor {backoff}, yer bekliyor {parked}",
            en: "next {active}, being tried {tried}, backing off {backoff}, unschedulable {parked}",
        },
        ControllerQueue { tr: "denetleyici kuyrukları", en: "controllers' queues" },
        ControllerQueueText { tr: "{name}: sırada {waiting}, işleniyor {working}", en: "{name}: {waiting} waiting, {working} active" },
        Queue { tr: "yoldaki ileti ve süreölçer", en: "messages and timers in flight" },
        Percentiles { tr: "p50 {half}, p90 {ninety}, p99 {most}", en: "p50 {half}, p90 {ninety}, p99 {most}" },
        None { tr: "yok", en: "none" },
    }
}
