//! The narrative output of `prova run`: the timeline, the closing lines of the verdict, and translations of
//! Kubernetes' messages.

crate::texts! {
    /// Lines of the timeline, and their parts.
    #[non_exhaustive]
    pub enum StoryText {
        Applied { tr: "{count} nesne uygulandı", en: "{count} object(s) applied" },
        AllReady { tr: "hepsi hazır: {names}", en: "all ready: {names}" },
        SomeReady { tr: "hazır: {names}", en: "ready: {names}" },
        NotReady { tr: "hazır değil: {names}", en: "not ready: {names}" },
        PodsReady { tr: "{subject}: {pods} pod {span} içinde hazır oldu ({to})", en: "{subject}: {pods} pod(s) ready after {span} ({to})" },
        PodsReplaced {
            tr: "{subject}: {pods} podun yerine yenisi geldi ({from} → {to}), {span} içinde hazır oldu",
            en: "{subject}: {pods} pod(s) replaced ({from} → {to}), ready after {span}",
        },
        PodsRemoved { tr: "{subject}: {removed} pod siliniyor ({from})", en: "{subject}: {removed} pod(s) terminating ({from})" },
        PodsStarting { tr: "{subject}: {starting} pod yaratıldı, ama hazır değil", en: "{subject}: {starting} pod(s) created, but not ready" },
        PodsMissing { tr: "{subject}: istenen {wanted} poddan {ready:possessive} hazır ¦ wanted=1 ready=0: {subject}: istenen tek pod hazır değil ¦ ready=0: {subject}: istenen {wanted} podun hiçbiri hazır değil", en: "{subject}: {ready} of {wanted} wanted pod(s) ready" },
        Scaled { tr: "{subject}: {before} → {wanted} pod", en: "{subject}: {before} → {wanted} pod(s)" },
        ScaledReady { tr: "{subject}: {before} → {wanted} pod; hepsi {span} içinde hazır oldu", en: "{subject}: {before} → {wanted} pod(s), ready after {span}" },
        RolledOut { tr: "{subject}: güncelleme ({images}) bitti; {span} içinde {pods} pod yenilendi", en: "{subject}: rolled out ({images}); {pods} pod(s) replaced in {span}" },
        TemplateTaken { tr: "{subject}: bütün podlar yeni şablona uyuyor ({images})", en: "{subject}: all pods match the new template ({images})" },
        RolloutStands {
            tr: "{subject}: güncelleme ({images}) bitmedi; {wanted} kopyadan {updated:possessive} yeni, {ready} pod hazır ¦ updated=0: {subject}: güncelleme ({images}) bitmedi; henüz yeni kopya yok, {ready} pod hazır ¦ wanted=1: {subject}: güncelleme ({images}) bitmedi; {updated} kopya yeni, {ready} pod hazır",
            en: "{subject}: the rollout ({images}) is not complete; {updated} of {wanted} updated, {ready} ready",
        },
        ReadyAgain { tr: "{workload}: {count} pod yeniden hazır ({nodes})", en: "{workload}: {count} pod(s) ready again ({nodes})" },
        JobCreated { tr: "{subject}: yeni bir Job yaratıldı", en: "{subject}: a Job was created" },
        Grows { tr: "{subject} büyüyor: {steps} pod", en: "{subject} grows {steps} pods" },
        Shrinks { tr: "{subject} küçülüyor: {steps} pod", en: "{subject} shrinks {steps} pods" },
        NewPodsReady { tr: "yeni podlar {span} içinde hazır", en: "new pods are ready in {span}" },
        FirstDecision { tr: "ilk hesap: {formula}", en: "first: {formula}" },
        LastDecision { tr: "son hesap: {formula}", en: "last:  {formula}" },
        OnlyDecision { tr: "hesap: {formula}", en: "{formula}" },
        AtMax { tr: "maxReplicas sınırı: {count}", en: "maxReplicas allows {count}" },
        AtMin { tr: "minReplicas sınırı: {count}", en: "minReplicas keeps {count}" },
        InWindow { tr: "pencere nedeniyle {count} pod", en: "the window keeps {count}" },
        LoadRises { tr: "yük artıyor (istek/s): {names}", en: "the load rises (requests/s): {names}" },
        LoadFalls { tr: "yük azalıyor (istek/s): {names}", en: "the load falls (requests/s): {names}" },
        LoadCycles { tr: "yük {span} süren döngülerle inip çıkıyor (istek/s): {names}", en: "the load rises and falls every {span} (requests/s): {names}" },
        Elected { tr: "{member}, {votes}/{voters} oyla etcd lideri seçildi (dönem {term})", en: "{member} was elected leader of etcd (term {term}, {votes} of {voters} vote(s))" },
        Leaderless { tr: "etcd {span} lidersiz kaldı", en: "no leader for {span}" },
        NoMajority { tr: "adaylar çoğunluğu sağlayamadı (dönem {terms}): {names}", en: "candidates without a majority (term {terms}): {names}" },
        RequestsLost { tr: "{service} servisine giden {lost} istek kayboldu ({why})", en: "{lost} request(s) to service {service} (was|were) lost ({why})" },
        StillLost { tr: "koşu bittiğinde kayıplar sürüyordu", en: "losses go on at the end" },
        Evicted {
            tr: "tolerans süresi doldu, podlar tahliye ediliyor (TaintManagerEviction): {names}",
            en: "the toleration has run out, pods are evicted (TaintManagerEviction): {names}",
        },
        Tainted { tr: "leke: {names}", en: "tainted: {names}" },
        ItsPodsUnready { tr: "üzerindeki podlar hazır sayılmıyor: {names}", en: "its pods are no longer ready: {names}" },
        ItsPodsReady { tr: "üzerindeki podlar yeniden hazır: {names}", en: "its pods are ready again: {names}" },
        Endpoints { tr: "hazır uçlar: {names}", en: "ready endpoints: {names}" },
        Likewise { tr: "aynı durumda: {names}", en: "likewise {names}" },
        Times { tr: "{text} ({count} kez)", en: "{text} ({count} times)" },
    }
}

crate::texts! {
    /// The lines after the verdict's headline.
    #[non_exhaustive]
    pub enum StoryEnding {
        PodsAtEnd { tr: "{end} sonunda {ready}/{all} pod hazır.", en: "After {end}, {ready}/{all} pods are ready." },
        NotMet { tr: "Tutmayanlar:", en: "Not met:" },
        NoneLost { tr: "Hiçbir istek kaybolmadı. Yanıtlanan: {names}", en: "No request was lost. Served: {names}" },
        StillDown { tr: "Hâlâ çalışmayanlar: {names}", en: "Still down: {names}" },
        NotReady { tr: "Hazır olmayanlar: {names}", en: "Not ready: {names}" },
        NotReached { tr: "Ulaşılmayan yer imleri: {names}", en: "Bookmarks not reached: {names}" },
        Assumed { tr: "Varsayım: {what}", en: "Assumed: {what}" },
        Programs {
            tr: "{count} iş yükünün programı beklendiği gibi çalışıyor",
            en: "{count} workload(s) (has|have) working programs",
        },
        Images { tr: "{count} imaj çekilebiliyor", en: "{count} image(s) can be pulled" },
        FromInside { tr: "{names} servise kümenin içinden, bir yük dengeleyicinin seçtiği düğümden ulaşıyor", en: "requests of {names} start inside the cluster, on a node that a load balancer picks" },
        AskWhy { tr: "Nedenini sorun", en: "Ask why" },
        EveryEvent { tr: "bütün olaylar için -v", en: "-v shows every event" },
        SameRun { tr: "Aynı koşu", en: "Same run" },
        BesideNotes { tr: "Notlarıyla birlikte", en: "Beside its notes" },
        Chapter { tr: "{number}. bölüm", en: "Chapter {number}" },
    }
}

crate::texts! {
    /// Messages of Kubernetes' components. The English text also serves as the pattern that recognizes a
    /// message, and the first match is used. `{why}` and each item of `{list}` are translated recursively.
    #[non_exhaustive]
    pub enum ComponentMessage {
        NoNode { tr: "{count} düğümün hiçbiri uygun değil: {list}", en: "0/{count} nodes are available: {list}" },
        NoNodes { tr: "kümede düğüm yok", en: "no nodes available to schedule pods" },
        Taint { tr: "{count} düğümdeki {taint} lekesine podun toleransı yok", en: "{count} node(s) had untolerated taint {taint}" },
        Taints { tr: "{count} düğümdeki lekelere podun toleransı yok", en: "{count} node(s) had untolerated taint(s)" },
        Insufficient { tr: "{count} düğümde {resource} yetmiyor", en: "{count} Insufficient {resource}" },
        TooManyPods { tr: "{count} düğümde pod sınırı dolu", en: "{count} Too many pods" },
        Cordoned { tr: "{count} düğüm yerleşime kapalı", en: "{count} node(s) were unschedulable" },
        Selector { tr: "{count} düğüm podun nodeSelector ya da nodeAffinity koşuluna uymuyor", en: "{count} node(s) didn't match Pod's node affinity/selector" },
        VolumeAffinity { tr: "{count} düğüm birime (PV) ulaşamıyor", en: "{count} node(s) didn't match PersistentVolume's node affinity" },
        Affinity { tr: "{count} düğüm {kind} kurallarına uymuyor", en: "{count} node(s) didn't match pod {kind} rules" },
        OthersAffinity { tr: "{count} düğüm öteki podların anti-affinity kurallarına uymuyor", en: "{count} node(s) didn't satisfy existing pods anti-affinity rules" },
        Spread { tr: "{count} düğüm topologySpreadConstraints koşuluna uymuyor", en: "{count} node(s) didn't match pod topology spread constraints" },
        Plugins { tr: "{count} düğümü {names} eklentisi eledi", en: "{count} node(s) didn't satisfy plugin(s) [{names}]" },
        Ports { tr: "{count} düğümde istenen port dolu", en: "{count} node(s) didn't have free ports for the requested pod ports" },
        Storage { tr: "{count} düğümde yeterli depolama yok", en: "{count} node(s) did not have enough free storage" },
        Volumes { tr: "{count} düğümde bağlanacak boş birim yok", en: "{count} node(s) didn't find available persistent volumes to bind" },
        Devices { tr: "{count} düğümde istenen aygıtlar ayrılamıyor", en: "{count} cannot allocate all claims" },
        UnboundClaim { tr: "podun birim talebine (PVC) henüz birim verilmedi", en: "pod has unbound immediate PersistentVolumeClaims" },
        NoScaleUp { tr: "yeni düğüm eklense de pod yerleşemez: {list}", en: "pod didn't trigger scale-up: {list}" },
        GroupFull { tr: "{count} düğüm grubu üst sınırına ulaştı", en: "{count} max node group size reached" },
        Unready { tr: "hazır olmayan konteynerler: {names}", en: "containers with unready status: [{names}]{_}" },
        ProbeFailed { tr: "{probe} yoklaması başarısız: {why}", en: "{probe} probe failed: {why}" },
        ProbeFailedSilently { tr: "{probe} yoklaması başarısız", en: "{probe} probe failed:" },
        ProbeErrored { tr: "{probe} yoklaması çalıştırılamadı: {why}", en: "{probe} probe errored and resulted in unknown state: {why}" },
        ProbeKill { tr: "{name} konteyneri {probe} yoklamasını geçemedi, yeniden başlatılacak", en: "Container {name} failed {probe} probe, will be restarted" },
        Status { tr: "HTTP {code} yanıtı geldi", en: "HTTP probe failed with statuscode: {code}" },
        GetRefused { tr: "{url} bağlantıyı reddetti", en: "Get \"{url}\": dial tcp {_}: connect: connection refused" },
        GetLate { tr: "{url} zamanında yanıt vermedi", en: "Get \"{url}\": context deadline exceeded" },
        DialRefused { tr: "{address} bağlantıyı reddetti", en: "dial tcp {address}: connect: connection refused" },
        DialLate { tr: "{address} zamanında yanıt vermedi", en: "dial tcp {address}: i/o timeout" },
        Error { tr: "{why}", en: "Error: {why}" },
        Pull { tr: "{image} imajı çekilemedi: {why}", en: "Failed to pull image \"{image}\": {why}" },
        NotServed { tr: "imaj deposu bu imajı vermiyor", en: "the registry does not serve this image" },
        Registry { tr: "imaj deposu yanıt vermiyor", en: "the registry does not answer" },
        NoServer { tr: "hiçbir API sunucusuna ulaşılamıyor", en: "no API server can be reached" },
        Mount { tr: "{volume} birimi bağlanamadı: {why}", en: "MountVolume.SetUp failed for volume \"{volume}\" : {why}" },
        MountLate { tr: "birimler zamanında bağlanamadı: {names}", en: "Unable to attach or mount volumes: unmounted volumes=[{names}]{_}" },
        MultiAttach { tr: "{volume} birimi başka bir düğüme takılı (Multi-Attach)", en: "Multi-Attach error for volume \"{volume}\"{_}" },
        ForeignClaim { tr: "{claim} talebi bu poda ait değil", en: "{_}PVC {claim} was not created for pod {_}" },
        Create { tr: "pod yaratılamadı: {why}", en: "Error creating: {why}" },
        Quota { tr: "{quota} kotası aşılıyor; istenen {requested}, kullanılan {used}, sınır {limit}", en: "{_}is forbidden: exceeded quota: {quota}, requested: {requested}, used: {used}, limited: {limit}" },
        QuotaNeeds { tr: "{quota} kotası şunların belirtilmesini istiyor: {names}", en: "{_}is forbidden: failed quota: {quota}: must specify {names} for: {_}" },
        Security { tr: "PodSecurity {level} düzeyine aykırı: {fields}", en: "{_}is forbidden: violates PodSecurity \"{level}\": {fields}" },
        SecurityWarning { tr: "PodSecurity {level} düzeyine aykırı olur: {fields}", en: "would violate PodSecurity \"{level}\": {fields}" },
        Webhook { tr: "{name} adlı webhook çağrılamadı: {why}", en: "{_}failed calling webhook \"{name}\": failed to call webhook: Post \"{_}\": {why}" },
        NoEndpoints { tr: "{service} servisinin hazır ucu yok", en: "no endpoints available for service \"{service}\"" },
        Forbidden { tr: "{user} için {verb} {resource} izni yok", en: "{_}is forbidden: User \"{user}\" cannot {verb} resource \"{resource}\"{_}" },
        NotFound { tr: "{name} adlı {kind} yok", en: "{kind} \"{name}\" not found" },
        Reclaim { tr: "kubelet {resource} için yer açmaya çalışıyor", en: "Attempting to reclaim {resource}" },
        LowOn { tr: "düğümde {resource} azaldı: eşik {limit}, kalan {free}", en: "The node was low on resource: {resource}. Threshold quantity: {limit}, available: {free}. {_}" },
        LowOnOnly { tr: "düğümde {resource} azaldı: eşik {limit}, kalan {free}", en: "The node was low on resource: {resource}. Threshold quantity: {limit}, available: {free}" },
        Pressure { tr: "düğüm {condition} durumunda", en: "The node had condition: [{condition}]" },
        PodDisk { tr: "pod, ephemeral-storage sınırını ({limit}) aştı", en: "Pod ephemeral local storage usage exceeds the total limit of containers {limit}" },
        EmptyDir { tr: "{volume} adlı emptyDir birimi {limit} sınırını aştı", en: "Usage of EmptyDir volume \"{volume}\" exceeds the limit \"{limit}\"" },
        Preempted { tr: "{node} düğümündeki yerini daha öncelikli bir poda bıraktı", en: "Preempted by {_} on node {node}" },
        Marked { tr: "silinmek üzere işaretleniyor", en: "Marking for deletion" },
        Resize { tr: "düğümde {resource} yetmiyor: istenen {requested}, kullanılan {used}, kapasite {capacity}", en: "Node didn't have enough resource: {resource}, requested: {requested}, used: {used}, capacity: {capacity}" },
        DaemonPod { tr: "{node} düğümündeki {pod} podu başarısız oldu, silinecek", en: "Found failed daemon pod {pod} on node {node}, will try to kill it" },
        Budget { tr: "{name} bütçesi {needed} sağlıklı pod istiyor, şu an {healthy} var", en: "The disruption budget {name} needs {needed} healthy pods and has {healthy} currently" },
        NoMetrics { tr: "podların {resource} ölçümü alınamadı", en: "failed to get {resource} utilization: did not receive metrics{_}" },
        NoRequest { tr: "{container} konteynerinde {resource} talebi (requests) yok", en: "{_}missing request for {resource} in container {container} of Pod {_}" },
        JobCompleted { tr: "Job tamamlandı", en: "Job completed" },
        JobSuspended { tr: "Job askıya alındı", en: "Job suspended" },
        JobResumed { tr: "Job sürdürülüyor", en: "Job resumed" },
        JobActive { tr: "önceki Job sürüyor, yenisi başlatılmadı (concurrencyPolicy: Forbid)", en: "Not starting job because prior execution is running{_}" },
        JobForeign { tr: "{name} adlı Job, denetleyicinin yarattığı Job'lardan biri değil", en: "Saw a job that the controller did not create or forgot: {name}" },
        JobBackoff { tr: "Job, deneme sınırına (backoffLimit) ulaştı", en: "Job has reached the specified backoff limit" },
        JobDeadline { tr: "Job, süre sınırını (activeDeadlineSeconds) aştı", en: "Job was active longer than specified deadline" },
        Expired { tr: "sertifikanın süresi {end} anında dolmuş (x509)", en: "x509: certificate has expired or is not yet valid: current time {_} is after {end}" },
        Authority { tr: "sertifikayı tanınmayan bir otorite imzalamış (x509)", en: "x509: certificate signed by unknown authority" },
        Token { tr: "ServiceAccount jetonunun süresi dolmuş", en: "[invalid bearer token, service account token has expired]" },
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{Key as _, extract_placeholder_names};

    #[test]
    fn every_message_has_turkish_and_english_text() {
        for message in ComponentMessage::ALL {
            let mut captured = extract_placeholder_names(message.pair().en);
            captured.retain(|name| *name != "_");
            assert_eq!(captured, extract_placeholder_names(message.pair().tr), "{message:?}");
        }
    }
}
