//! The narration of a run: one sentence per entry.
//!
//! Names are never inflected: the Turkish suffix goes on the noun after the placeholder (`{pod} adlı pod`,
//! `{node} düğümünde`). Kubernetes terms are not translated.

crate::texts! {
    /// The names of fault targets. Each fault's description is in its own file.
    pub enum FaultTargetText {
        WholeNetwork { tr: "ağdaki bütün arızalar", en: "every fault of the network" },
        Node { tr: "{name} adlı düğüm", en: "node {name}" },
        Zone { tr: "{name} bölgesi", en: "zone {name}" },
        ControlPlane { tr: "cp-{name} adlı kontrol düzlemi düğümü", en: "control plane cp-{name}" },
        Etcd { tr: "etcd-{name}", en: "member etcd-{name}" },
        AllMembers { tr: "bütün etcd üyeleri", en: "all members of etcd" },
        Apiserver { tr: "apiserver-{name} adlı API sunucusu", en: "API server apiserver-{name}" },
        Scheduler { tr: "scheduler-{name} adlı zamanlayıcı", en: "scheduler scheduler-{name}" },
        Controllers {
            tr: "controller-manager-{name} adlı denetleyici yöneticisi",
            en: "controller manager controller-manager-{name}",
        },
        Kubelet { tr: "{name} düğümündeki kubelet", en: "the kubelet of {name}" },
        Runtime { tr: "{name} düğümündeki konteyner çalışma zamanı", en: "the container runtime of {name}" },
        Proxy { tr: "{name} düğümündeki kube-proxy", en: "the kube-proxy of {name}" },
        Leader { tr: "{name} lideri", en: "the leader of {name}" },
        Follower { tr: "bir {name} takipçisi", en: "a follower of {name}" },
        MetricsServer { tr: "ölçüm sunucusu (metrics-server)", en: "the metrics server" },
        HostOf { tr: "{name} nesnesinin bulunduğu düğüm", en: "the machine under {name}" },
        Outside { tr: "kümenin dışı", en: "the world outside" },
        Jitter { tr: "en çok {amount} rastgele gecikme", en: "jitter of up to {amount}" },
        Loss { tr: "%{amount} paket kaybı", en: "{amount}% packet loss" },
        Duplicates { tr: "paketlerin %{amount} kadarı yineleniyor", en: "{amount}% of packets duplicated" },
        Reordering { tr: "paketlerin %{amount} kadarı sırasız", en: "{amount}% of packets reordered" },
        UnreliableLink { tr: "arıza: ağ güvenilmez hâle geldi: {target}", en: "fault: the network is unreliable: {target}" },
    }
}

crate::texts! {
    /// Describes the changes lost by restoring an etcd snapshot.
    pub enum RestoreMessage {
        Same {
            tr: "etcd {at} anındaki hâlinde; o zamandan beri hiçbir nesne değişmemişti",
            en: "etcd is as it was at {at}; no object had changed since",
        },
        Lacks {
            tr: "etcd {at} anındaki hâline döndü, sonrası kayboldu: {parts}",
            en: "etcd is as it was at {at} and knows nothing of what came after: {parts}",
        },
        Gone { tr: "o zamandan beri yaratılan {count} nesne yok{names}", en: "{count} object(s) made since (is|are) gone{names}" },
        Back { tr: "silinmiş {count} nesne geri geldi{names}", en: "{count} deleted object(s) (is|are) back{names}" },
        Old { tr: "{count} nesne eski hâlinde", en: "{count} object(s) (is|are) as (it|they) (was|were)" },
    }
}

crate::texts! {
    /// Messages for all other events.
    pub enum NarrationMessage {
        Bookmark { tr: "yer imi: {name}", en: "bookmark: {name}" },
        NodeReady { tr: "{node} adlı düğüm hazır", en: "node {node} is ready" },
        NodeNotReady {
            tr: "{node} adlı düğüm hazır değil: Ready={status} ({reason})",
            en: "node {node} is not ready: Ready={status} ({reason})",
        },
        NodeShort {
            tr: "{node} adlı düğümde kaynak sıkıntısı: {condition}",
            en: "node {node} reports: {condition}",
        },
        NodeRelieved {
            tr: "{node} adlı düğüm düzeldi: {condition} kalktı",
            en: "node {node} has recovered: {condition} is over",
        },
        NodeTainted { tr: "{node} adlı düğüme leke kondu: {taints}", en: "node {node} was tainted: {taints}" },
        NodeUntainted { tr: "{node} adlı düğümün lekesi kalktı: {taints}", en: "node {node} lost the taint: {taints}" },
        NodeCordoned { tr: "{node} adlı düğüm yerleşime kapatıldı", en: "node {node} was cordoned" },
        NodeUncordoned { tr: "{node} adlı düğüm yerleşime açıldı", en: "node {node} was uncordoned" },
        SetUpByHand {
            tr: "{nodes} makinede {count} konteyner elle başlatıldı; Kubernetes yok",
            en: "{count} container(s) started by hand on {nodes} machine(s); there is no Kubernetes",
        },
        HandSetUp { tr: "elle başlatıldı: {container} ({machine})", en: "started by hand: {container} ({machine})" },
        HandFirstTable { tr: "adres tablosu {machine} makinesine yazıldı", en: "the table of addresses was written to {machine}" },
        HandStarted {
            tr: "nöbetçi {machine} makinesine bağlandı: docker start {container}",
            en: "the person on duty logged in to {machine}: docker start {container}",
        },
        HandCopied {
            tr: "nöbetçi yeni adres tablosunu {machine} makinesine kopyaladı",
            en: "the person on duty copied the new table of addresses to {machine}",
        },
        HandFoundDown {
            tr: "nöbetçi {machine} makinesinde durmuş bir konteyner buldu: {container}",
            en: "the person on duty found a container down on {machine}: {container}",
        },
        HandFoundMany {
            tr: "nöbetçi {machine} makinesinde durmuş {count} konteyner buldu; ilki {container}",
            en: "the person on duty found {count} container(s) down on {machine}; the first is {container}",
        },
        HandFoundSilent {
            tr: "nöbetçi {machine} makinesinden yanıt alamadı",
            en: "the person on duty got no answer from {machine}",
        },
        HandFoundMoved {
            tr: "adres tablosu eskimiş: {container} artık başka bir adreste",
            en: "the table of addresses is out of date: {container} has another address now",
        },
        HandSlept { tr: "nöbetçi uyudu", en: "the person on duty went to bed" },
        HandWoke { tr: "nöbetçi uyandı", en: "the person on duty woke up" },
        HandScript {
            tr: "{machine} makinesindeki betik {container} konteynerini yeniden başlattı",
            en: "the script on {machine} started {container} again",
        },
        HandForgotten {
            tr: "{container} durmuş, ama {machine} makinesindeki betikte adı geçmiyor",
            en: "{container} is down, but the script on {machine} does not know it",
        },
        Command { tr: "{command}", en: "{command}" },
        Answer { tr: "yanıt: {answer}", en: "answer: {answer}" },
        CommandFailed { tr: "komut başarısız: {command}: {error}", en: "the command failed: {command}: {error}" },
        Candidate {
            tr: "{member} aday oldu (dönem {term})",
            en: "{member} became a candidate (term {term})",
        },
        Elected {
            tr: "{member} etcd lideri seçildi (dönem {term})",
            en: "{member} was elected leader of etcd (term {term})",
        },
        RaftRole {
            tr: "{member} artık {role} (dönem {term})",
            en: "{member} is now {role} (term {term})",
        },
        Follower { tr: "takipçi", en: "follower" },
        PreCandidate { tr: "ön aday", en: "pre-candidate" },
        Leading { tr: "{lease}: {identity} lider oldu", en: "{lease}: {identity} leads" },
        LeadingLost { tr: "{lease}: {identity} artık lider değil; kirasını zamanında yenileyemedi (leader-elect-renew-deadline)", en: "{lease}: {identity} lost the lead: it could not renew its Lease in time (leader-elect-renew-deadline)" },
        PodsUnready {
            tr: "{workload}: {count} pod artık hazır sayılmıyor ({nodes})",
            en: "{workload}: {count} pod(s) no longer ready ({nodes})",
        },
        PodsRestarted {
            tr: "{workload}: {count} podda konteyner yeniden başladı (önceki çalışma: {why})",
            en: "{workload}: containers restarted in {count} pod(s) (last run: {why})",
        },
        PodsFiles {
            tr: "{workload}: {count} podda dosyalar {why} nesnesine göre güncellendi",
            en: "{workload}: files in {count} pod(s) follow the new {why}",
        },
        PodsWait {
            tr: "{workload}: {count} podda bir konteyner {why} servisini bekliyor",
            en: "{workload}: a container waits for Service {why} in {count} pod(s)",
        },
        PodsFailed { tr: "{workload}: {count} pod bitti: {phase}", en: "{workload}: {count} pod(s) ended: {phase}" },
        PodsUnschedulable {
            tr: "{workload}: {count} pod yerleştirilemiyor: {message}",
            en: "{workload}: {count} pod(s) cannot be scheduled: {message}",
        },
        Scaled {
            tr: "{object}: istenen kopya sayısı {from} → {to}",
            en: "{object}: wanted replicas {from} → {to}",
        },
        NewTemplate { tr: "{object}: yeni pod şablonu ({images})", en: "{object}: new pod template ({images})" },
        Rollout {
            tr: "{object}: {wanted} kopya isteniyor; {updated} yeni, {available} kullanılabilir",
            en: "{object}: of {wanted} replica(s) {updated} updated, {available} available",
        },
        EndpointsChanged {
            tr: "{service} servisinin hazır uçları {from} → {to}",
            en: "ready endpoints of service {service} {from} → {to}",
        },
        RequestsLost {
            tr: "{service} servisine giden istekler kayboluyor ({why})",
            en: "requests to service {service} are being lost ({why})",
        },
        RequestsStillLost {
            tr: "{service} servisi koşunun sonunda hâlâ istek kaybediyor; {from} anından beri {count} istek kayboldu",
            en: "service {service} still loses requests at the end of the run; {count} (was|were) lost (since {from})",
        },
        RequestsServed {
            tr: "{service} servisi yeniden her isteği yanıtlıyor; {from} ile {to} arasında {count} istek kayboldu",
            en: "service {service} answers every request again; {count} (was|were) lost (between {from} and {to})",
        },
        EventTold { tr: "{object}: {reason}: {message}", en: "{object}: {reason}: {message}" },
        EventMany {
            tr: "{object}: {reason} ({count} kez): {message}",
            en: "{object}: {reason} ({count} time(s)): {message}",
        },
        PodBound { tr: "{object}: {node} düğümüne bağlandı", en: "{object}: bound to node {node}" },
        PodPhase { tr: "{object}: {from} → {to}", en: "{object}: {from} → {to}" },
        PodFailed {
            tr: "{object}: {node} düğümünde sonlandırıldı ({reason}): {message}",
            en: "{object}: terminated on {node} ({reason}): {message}",
        },
        PodReady { tr: "{object}: hazır ({node})", en: "{object}: ready ({node})" },
        PodUnready { tr: "{object}: artık hazır değil ({node})", en: "{object}: no longer ready ({node})" },
        PodUnschedulable { tr: "{object}: yerleştirilemiyor: {message}", en: "{object}: cannot be scheduled: {message}" },
        PodRestarted {
            tr: "{object}: konteyner yeniden başladı ({restarts}. kez; önceki çalışma: {why})",
            en: "{object}: container restarted ({restarts} in all; last run: {why})",
        },
        PodFiles {
            tr: "{object}: {volume} birimindeki dosyalar {source} nesnesine göre güncellendi (subPath ile bağlananlar hariç)",
            en: "{object}: the volume {volume} follows the new {source}, except where it is mounted with subPath",
        },
        PodWaits {
            tr: "{object}: {container} konteyneri {service} servisini bekliyor",
            en: "{object}: container {container} waits for Service {service}",
        },
        PodBarred {
            tr: "{object}: {container} konteyneri {service} servisini bekliyor; {barred}",
            en: "{object}: container {container} waits for Service {service}; {barred}",
        },
        Barred {
            tr: "{policy} ağ politikasının hiçbir {direction} kuralı buna izin vermiyor",
            en: "no {direction} rule of NetworkPolicy {policy} allows it",
        },
        BarredName {
            tr: "{policy} ağ politikasının hiçbir {direction} kuralı DNS sorgusuna izin vermiyor",
            en: "no {direction} rule of NetworkPolicy {policy} allows the DNS lookup",
        },
        MachineOrdered {
            tr: "bulut: {node} makinesi {group} grubu için istendi, açılıyor",
            en: "cloud: machine {node} is ordered for group {group} and boots",
        },
        MachineBooted {
            tr: "bulut: {node} makinesi açıldı, kubelet başlıyor",
            en: "cloud: machine {node} has booted, its kubelet starts",
        },
        MachineReturned {
            tr: "bulut: {node} makinesi geri verildi",
            en: "cloud: machine {node} is given back",
        },
        MachineExhausted {
            tr: "bulut: {group} grubu için verilecek makine kalmadı",
            en: "cloud: no machine is left for group {group}",
        },
        PodHeld {
            tr: "{object}: tahliye reddedildi, kubectl 5 saniyede bir yeniden deniyor: {message}",
            en: "{object}: the eviction is refused, kubectl tries again every 5 seconds: {message}",
        },
        DeniedUnknown {
            tr: "API sunucusunun logu ({user}): {message}",
            en: "the API server's log, {user}: {message}",
        },
        Warned { tr: "API sunucusu uyardı: {message}", en: "the API server warns: {message}" },
        DeniedPassword {
            tr: "kullanıcı adı ve parola kimlik sayılmaz: basic auth Kubernetes 1.19'da kaldırıldı; istek system:anonymous olarak işlendi",
            en: "a user name with a password is ignored: basic auth was removed in Kubernetes 1.19; the call counts as system:anonymous",
        },
        DeniedRights {
            tr: "{user} için {rules} kurala bakıldı, hiçbiri buna izin vermiyor. Yetecek en küçük rol: {enough}",
            en: "{rules} rule(s) of {user} (was|were) searched, and none allows it. The smallest role that would do: {enough}",
        },
        BudgetCounted {
            tr: "{object}: {healthy} sağlıklı pod var, en az {desired} gerekli; {allowed} pod tahliye edilebilir",
            en: "{object}: {healthy} healthy pod(s), at least {desired} needed; {allowed} may be evicted",
        },
        QuotaUsed { tr: "{object}: kullanılan {used}", en: "{object}: used {used}" },
        Created { tr: "{object} yaratıldı", en: "{object} created" },
        CreatedBy { tr: "{object} yaratıldı (sahibi: {owner})", en: "{object} created (owner: {owner})" },
        Changed { tr: "{object} değişti", en: "{object} changed" },
        Columns { tr: "{object} değişti: {columns}", en: "{object} changed: {columns}" },
        Deleted { tr: "{object} silindi", en: "{object} deleted" },
        Terminating {
            tr: "{object} silinmek üzere işaretlendi (kapanma payı {grace} s)",
            en: "{object} marked for deletion (grace period {grace} s)",
        },
        LeaseHolder { tr: "{object}: kirayı {holder} tutuyor", en: "{object}: held by {holder}" },
        Decided {
            tr: "zamanlayıcı: {object} için {node} seçildi ({scored} düğüm puanlandı, {filtered} elendi)",
            en: "scheduler: {node} chosen for {object} ({scored} node(s) scored, {filtered} filtered)",
        },
        Undecided { tr: "zamanlayıcı: {object} için düğüm yok: {message}", en: "scheduler: no node for {object}: {message}" },
        Rules {
            tr: "{node} düğümünde kurallar yenilendi: {object}, {endpoints} uç",
            en: "rules written on {node}: {object}, {endpoints} endpoint(s)",
        },
        RequestLost {
            tr: "{client}: {object} isteği kayboldu ({why})",
            en: "{client}: request to {object} lost ({why})",
        },
        RequestLostNode {
            tr: "{client}: {object} isteği kayboldu ({why}; sorulan düğüm: {node})",
            en: "{client}: request to {object} lost ({why}; node asked: {node})",
        },
        RequestLostPod {
            tr: "{client}: {object} isteği kayboldu ({why}; seçilen pod: {pod})",
            en: "{client}: request to {object} lost ({why}; pod chosen: {pod})",
        },
        ProcessCrashed { tr: "{process} durdu", en: "{process} stopped" },
        ProcessStarted { tr: "{process} başladı", en: "{process} started" },
        ProcessPaused { tr: "{process} donduruldu", en: "{process} frozen" },
        ProcessResumed { tr: "{process} devam ediyor", en: "{process} goes on" },
        TimedOut { tr: "zaman aşımı", en: "timed out" },
        Refused { tr: "bağlantı reddedildi", en: "connection refused" },
        NoEndpoint { tr: "hazır uç yok", en: "no ready endpoint" },
        Closed { tr: "servis dışarıya kapalı", en: "the Service is closed to the outside" },
        PendingAddress { tr: "dış adres henüz yok", en: "no external address yet" },
        NoName { tr: "böyle bir ad yok (NXDOMAIN)", en: "no such name (NXDOMAIN)" },
        Leaves { tr: "ad kümenin dışını gösteriyor", en: "the name is outside the cluster" },
        NoRule { tr: "404, bu adres için bir kural yok", en: "404, no rule for this address" },
        Unavailable { tr: "503, kuralın gösterdiği serviste hazır pod yok", en: "503, no ready pod behind the rule" },
        BadBackend { tr: "500, kuralın gösterdiği yere istek gönderilemiyor", en: "500, the rule names an invalid backend" },
        ErrorStatus { tr: "pod hata koduyla yanıt verdi", en: "the pod answered with an error status" },
        Status { tr: "pod {status} koduyla yanıt verdi", en: "the pod answered with {status}" },
        NoDns { tr: "küme DNS'i yanıt vermiyor", en: "the cluster's DNS does not answer" },
        AndMore { tr: "ve {count} tane daha", en: "and {count} more" },
        NoNode { tr: "düğümsüz", en: "no node" },
        Unknown { tr: "{what}: {fields}", en: "{what}: {fields}" },
    }
}

crate::texts! {
    /// Labels that replace symbols in plain output.
    pub enum SymbolLabel {
        Good { tr: "iyi", en: "good" },
        Neutral { tr: "bilgi", en: "info" },
        Warning { tr: "uyarı", en: "warning" },
        Bad { tr: "sorun", en: "problem" },
        Act { tr: "komut", en: "command" },
        Mark { tr: "işaret", en: "mark" },
        Lead { tr: "lider", en: "leader" },
    }
}

crate::texts! {
    /// Messages that summarize repeated lines, or explain a cause that is not recorded in any API object.
    #[non_exhaustive]
    pub enum NarrationSummary {
        MoreSimilar { tr: "{text} ({count} benzeri daha var)", en: "{text} (and {count} more like it)" },
        MoreLines { tr: "… ve {count} satır daha", en: "… and {count} more line(s)" },
        MoreOfCode {
            tr: "{code} kodlu {count} bulgu daha gösterilmedi; `--json` hepsini listeler",
            en: "{count} more diagnostic(s) with the code {code} (is|are) not shown; `--json` lists all",
        },
        EtcdFull {
            tr: "etcd doldu: veritabanı `quota-backend-bytes` sınırını aştı (NOSPACE alarmı); yer açılıp `etcdctl alarm disarm` çalıştırılana kadar yazmalar reddedilir",
            en: "etcd is full: its database exceeds `quota-backend-bytes` (alarm NOSPACE); writes fail until space is freed and `etcdctl alarm disarm` is run",
        },
    }
}

crate::texts! {
    /// Clauses of the sentences in [`ExpectationText`](crate::verdict::ExpectationText).
    #[non_exhaustive]
    pub enum ExpectationClause {
        Must { tr: "olmalı", en: "must" },
        Recorded { tr: "{event} kaydedilmiş {must}", en: "{event} {must} be recorded" },
        IsTrue { tr: "“{that}” koşulu sağlanmış {must}", en: "it {must} be true that {that}" },
        JobSucceeds {
            tr: "{object} tamamlanmış ya da hiçbir podu başarısız olmadan çalışıyor {must}",
            en: "{object} {must} be complete, or running with no failed pod",
        },
    }
}
