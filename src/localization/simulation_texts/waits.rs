//! Messages about waiting periods, and about the steps of a causal chain that are not recorded facts.

crate::texts! {
    /// A waiting period and its reason. Each reason is a general rule in the present tense, so that it suits
    /// both an ongoing and a finished wait.
    pub enum WaitText {
        Waited { tr: "{span} bekledi: {reason}", en: "waited {span}: {reason}" },
        Waiting { tr: "{since} anından beri bekliyor: {reason}", en: "waiting since {since}: {reason}" },
        WaitingUntil { tr: "bekliyor ({since} → {until}): {reason}", en: "waiting from {since} until {until}: {reason}" },
        NodeGrace { tr: "son yaşam sinyali (Lease) {last} anında geldi; düğüm bundan {value} sonra Unknown sayılır (node-monitor-grace-period). Denetleyici {period} arayla baktığı için bunu gecikmeyle fark eder", en: "the last heartbeat (Lease) came at {last}, and a node is marked Unknown {value} later (node-monitor-grace-period); the controller notices each only at its next check, every {period}" },
        NodeGraceAfterFault { tr: "düğüm, son yaşam sinyalinden (Lease) {value} sonra, denetleyicinin ilk kontrolünde Unknown sayılır (node-monitor-grace-period)", en: "a node is marked Unknown at the first check after {value} without a heartbeat on its Lease (node-monitor-grace-period)" },
        NodeGraceRestarted { tr: "görevi devralan denetleyici yöneticisi, her düğüme yaşam sinyali için yeniden {value} süre tanır (node-monitor-grace-period) ve düğümlere {period} arayla bakar", en: "a controller manager that takes over gives each node a new {value} for a heartbeat (node-monitor-grace-period), and checks every {period}" },
        EvictionRate { tr: "düğüm denetleyicisi saniyede en çok {value} düğüme NoExecute lekesi koyar (node-eviction-rate)", en: "the node controller puts the NoExecute taint on at most {value} nodes per second (node-eviction-rate)" },
        Pressure { tr: "kubelet, sıkıntı geçtikten sonra da bu durumu {value} boyunca bildirir (evictionPressureTransitionPeriod)", en: "the kubelet keeps the condition for {value} after the shortage (evictionPressureTransitionPeriod)" },
        TimeToLive { tr: "biten bir Job, {value} sonra podlarıyla birlikte silinir (ttlSecondsAfterFinished)", en: "a finished Job is deleted with its pods after {value} (ttlSecondsAfterFinished)" },
        Toleration { tr: "pod, {taint} lekesine {value} boyunca tolerans gösterir, sonra tahliye edilir (tolerationSeconds)", en: "the pod tolerates the taint {taint} for {value}, and is then evicted (tolerationSeconds)" },
        DefaultToleration { tr: "pod, lekeye {value} boyunca tolerans gösterir, sonra tahliye edilir ({flag})", en: "a pod tolerates the taint for {value}, and is then evicted ({flag})" },
        Lease { tr: "yedekler, liderin kirası (Lease) {value} boyunca yenilenmezse görevi devralır (leader-elect-lease-duration); yaklaşık {retry} arayla denerler (leader-elect-retry-period)", en: "a standby takes over when the Lease has not been renewed for {value} (leader-elect-lease-duration); it tries about every {retry} (leader-elect-retry-period)" },
        LeaseAfterStart { tr: "yeniden başlayan süreç, kirayı (Lease) hâlâ eski sahibinde bulur; devralmak için kiranın {value} boyunca yenilenmediğini görmesi gerekir (leader-elect-lease-duration)", en: "a restarted process finds the Lease held by its predecessor, and must see it unchanged for {value} before it takes over (leader-elect-lease-duration)" },
        DeviceToleration { tr: "aygıt talebi, aygıtın NoExecute lekesine bu süre boyunca tolerans gösterir (tolerationSeconds)", en: "the pod's claim tolerates the NoExecute taint of its device for this long (tolerationSeconds)" },
        Controllers { tr: "düğümleri yalnızca API sunucusuna ulaşabilen lider denetleyici yöneticisi izler", en: "only a controller manager that reaches the API server and leads watches the nodes" },
        Election { tr: "takipçi, liderden ses gelmezse {min} ile {max} arasında rastgele seçilen bir sürenin sonunda aday olur (election-timeout)", en: "a follower that hears no leader campaigns after a random time between {min} and {max} (election-timeout)" },
        ElectionRange { tr: "takipçi, liderden ses gelmezse {value} aralığından rastgele seçilen bir sürenin sonunda aday olur (raft.election_timeout)", en: "a follower that hears no leader campaigns after a random election timeout in {value} (raft.election_timeout)" },
        RestartBackOff { tr: "kubelet yeniden başlatmadan önce bekler; bu geri çekilme süresi {value} ile başlar, her seferinde ikiye katlanır, en çok {max} olur (containerBackOffPeriod)", en: "the back-off before a restart begins at {value} and doubles up to {max} (containerBackOffPeriod)" },
        ImageBackOff { tr: "kubelet imajı yeniden çekmeden önce bekler; bu geri çekilme süresi {value} ile başlar ve her seferinde ikiye katlanır (imageBackOffPeriod)", en: "the back-off before the next pull begins at {value} and doubles (imageBackOffPeriod)" },
        JobBackOff { tr: "Job, başarısız podun yenisini yaratmadan önce bekler; bu süre {value} ile başlar, ikiye katlanarak en çok {max} olur ve ayarlanamaz", en: "a Job replaces a failed pod after a back-off that begins at {value} and doubles up to {max}; no setting changes it" },
        ProbeThreshold { tr: "{probe} art arda {count} kez başarısız olmalıdır (failureThreshold); yoklamalar arası {period} (periodSeconds)", en: "the {probe} must fail {count} time(s) in a row (failureThreshold), {period} apart (periodSeconds)" },
        FirstProbe { tr: "program açılmalı ve {period} arayla çalışan {probe} başarılı olmalıdır (periodSeconds)", en: "the program must start and pass its {probe}, which runs every {period} (periodSeconds)" },
        DelayedProbe { tr: "{probe} ilk kez konteyner başladıktan {delay} sonra (initialDelaySeconds), ardından {period} arayla çalışır", en: "the {probe} first runs {delay} after the start (initialDelaySeconds), then every {period}" },
        DefaultWindow { tr: "küçülürken son {value} içinde hesaplanan en büyük sayı esas alınır (horizontal-pod-autoscaler-downscale-stabilization)", en: "for scaling down, the highest result of the last {value} counts (horizontal-pod-autoscaler-downscale-stabilization)" },
        DownWindow { tr: "küçülürken son {value} içinde hesaplanan en büyük sayı esas alınır (stabilizationWindowSeconds)", en: "for scaling down, the highest result of the last {value} counts (stabilizationWindowSeconds)" },
        UpWindow { tr: "büyürken son {value} içinde hesaplanan en küçük sayı esas alınır (stabilizationWindowSeconds)", en: "for scaling up, the lowest result of the last {value} counts (stabilizationWindowSeconds)" },
        ImagePull { tr: "düğümün {image} imajını çekmesi gerekir (image-pull-bandwidth)", en: "the node must pull {image} (image-pull-bandwidth)" },
        InitContainer { tr: "{name} adlı init konteyneri bitmeden sonraki konteynerler başlamaz", en: "the init container {name} must finish before the next containers start" },
        Detach { tr: "birim, yanıt vermeyen bir düğümden ancak {value} sonra zorla sökülür; bu süre ayarlanamaz, ama out-of-service lekesi beklemeyi hemen bitirir", en: "a volume is detached by force from a node that does not respond only after {value}, which no setting changes; the out-of-service taint ends the wait at once" },
        Boot { tr: "bulutta yeni bir makinenin açılması {value} sürer (autoscale.boot)", en: "a new cloud machine takes {value} to boot (autoscale.boot)" },
        TerminationGrace { tr: "konteynerlere preStop ve SIGTERM ile kapanmaları için en çok {value} tanınır; süre dolunca öldürülürler (terminationGracePeriodSeconds)", en: "containers have up to {value} for preStop and SIGTERM, and are then killed (terminationGracePeriodSeconds)" },
        LoadBalancer { tr: "bulut sağlayıcının yük dengeleyiciyi kurması {value} sürer (cloud-balancer-takes)", en: "the cloud provider takes {value} to create a load balancer (cloud-balancer-takes)" },
        Schedule { tr: "CronJob, takvimindeki bir sonraki çalışma anını bekler (schedule: {value})", en: "a CronJob runs at the next time of its schedule, {value}" },
        Scheduler { tr: "podları yalnızca lider zamanlayıcı yerleştirir", en: "only a leading scheduler places pods" },
        SuitableNode { tr: "podun yerleşebileceği bir düğüm gerekir", en: "the pod needs a node that it fits" },
        Confirmation { tr: "silinen pod, kubelet onun durduğunu doğrulayana ya da düğüm kümeden çıkarılana kadar kalır", en: "a deleted pod stays until its kubelet confirms that it has stopped, or its node is taken out of the cluster" },
        Rollout { tr: "güncelleme ilerleyemez: {reason}", en: "the rollout cannot go on: {reason}" },
        ScaleDown { tr: "küme ölçekleyicisi, gereksiz bir düğümü kaldırmadan önce {value} bekler ({flag})", en: "the cluster autoscaler lets {value} pass before it removes an unneeded node ({flag})" },
        Recheck { tr: "kaldırılamayan bir düğüme ancak {value} sonra yeniden bakılır ({flag})", en: "a node that cannot be removed is checked again after {value} ({flag})" },
        OtherNode { tr: "birimin önce eski düğümünden sökülmesi gerekir", en: "the volume must first be detached from its previous node" },
        Configuration { tr: "podun kullandığı ConfigMap ya da Secret var olmalıdır", en: "the ConfigMap or Secret that the pod uses must exist" },
    }
}

crate::texts! {
    pub enum ChainText {
        Because { tr: "çünkü", en: "because" },
        Besides { tr: "ayrıca", en: "and" },
        After { tr: "öncesi:", en: "after" },
        Votes { tr: "{term} numaralı dönemde {process} şu üyelerin oyunu aldı: {voters} ({all} üyeden {votes:possessive}) ¦ all=1: {term} numaralı dönemde {process} tek üyeydi; kendi oyu yetti", en: "in term {term}, {process} got the votes of {voters} ({votes} of {all})" },
        Transfer { tr: "önceki lider, liderliği {process} üyesine devretti", en: "the previous leader transferred the leadership to {process}" },
        RefusedVote { tr: "{voter}, {candidate} üyesine {term} numaralı dönem için oy vermedi: {reason}", en: "{voter} refused {candidate} its vote for term {term}: {reason}" },
        RefusedPreVote { tr: "{voter}, {candidate} üyesine {term} numaralı dönem için ön oy vermedi: {reason}", en: "{voter} refused {candidate} its pre-vote for term {term}: {reason}" },
        RepeatedRefusal { tr: "{text} (toplam {count} ret)", en: "{text} ({count} refusals in all)" },
        LogBehind { tr: "adayın günlüğü geride (son kaydı {index}, dönem {term}; oy verenin son kaydı {voter_index}, dönem {voter_term})", en: "the candidate's log is behind (last entry {index} of term {term}, against {voter_index} of term {voter_term})" },
        AlreadyVoted { tr: "o dönemdeki oyunu {member} üyesine vermişti", en: "it had already voted for {member} in that term" },
        HasLeader { tr: "lider olarak hâlâ {member} üyesini tanıyordu", en: "it still regarded {member} as the leader" },
        ReadLease { tr: "önceki liderin okuma kirası hâlâ geçerli olabilirdi", en: "the read lease of the previous leader could still be valid" },
        StaleTerm { tr: "kendisi {term} numaralı döneme geçmişti", en: "it was already in term {term}" },
        RenewDeadline { tr: "kirasını (Lease) {value} içinde yenileyemedi (leader-elect-renew-deadline)", en: "it could not renew its Lease within {value} (leader-elect-renew-deadline)" },
        NotSigned { tr: "kubelet'in sertifikası yenilenemedi: yeni sertifikaları denetleyici yöneticisi imzalar", en: "the kubelet's certificate was not renewed: only the controller manager signs a new one" },
        RotationOff { tr: "kubelet, kendi sertifikasını yenilemiyor (rotateCertificates: false)", en: "the kubelet does not renew its certificate (rotateCertificates: false)" },
        OnlyNode { tr: "öteki düğümler elendi: {filtered}", en: "the other nodes were filtered out: {filtered}" },
        Scores { tr: "puanlar: {scores}; farkı en çok {plugin} yarattı", en: "the scores were {scores}, mostly due to {plugin}" },
        ScoresByRequests { tr: "puanlar: {scores}; farkın çoğu, gerçek kullanıma değil podların taleplerine (requests) bakan {plugin} eklentisinden geliyor", en: "the scores were {scores}, mostly due to {plugin}, which counts the pods' requests and not their real use" },
        Preempted { tr: "zamanlayıcı, hiçbir düğüme sığmayan daha öncelikli {pod} için onu yerinden etti (preemption; öncelikler: {higher} > {lower})", en: "the scheduler preempted it for {pod}, which fitted no node and has the priority {higher} against {lower}" },
        EvictionOrder { tr: "kubelet önce talebinden (requests) fazlasını kullanan podları tahliye eder: en düşük öncelikliden (burada {priority}) başlar, öncelikler eşitse talebini en çok aşanı seçer", en: "the kubelet first evicts pods that use more than they request, by lowest priority (here {priority}) and then by largest excess" },
        Adopted { tr: "{owner}, etiketleri seçicisine uyan bu podu sahiplendi; böylece pod sayısı isteneni bir aştı", en: "its labels match the selector of {owner}, which adopted it and then had one pod too many" },
        Tie { tr: "puanlar: {scores}; eşitliği kura bozdu", en: "the scores were {scores}, and a tie is broken at random" },
        Filtered { tr: "{text}; elenenler: {filtered}", en: "{text}; filtered out: {filtered}" },
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::assert_all_keys_translated;

    #[test]
    fn every_message_has_turkish_and_english_text() {
        assert_all_keys_translated::<WaitText>();
        assert_all_keys_translated::<ChainText>();
    }
}
