//! Messages of `prova ask` about Services, PodDisruptionBudgets, Jobs and blocked drains, and its summary.

crate::texts! {
    /// Messages for findings, their causes, and the notes attached to their expectations.
    pub enum FindingText {
        NothingToIgnore {
            tr: "`--ignore {name}` dökümdeki ya da bildirim dosyalarındaki hiçbir nesneye uymuyor",
            en: "`--ignore {name}` matches no object of the dump or the manifests",
        },
        OthersPlaced {
            tr: "Yok sayılanlar dışında, yerleşemeyen pod yok.",
            en: "Apart from the ignored workloads, no pod lacks a node.",
        },
        KeepsMinimum {
            tr: "{object} için en az {count} hazır pod var",
            en: "{object} has at least {count} ready pod(s)",
        },
        ServesAgain { tr: "{object} için sonunda hazır bir pod var", en: "{object} has a ready pod in the end" },
        NoEndpoint {
            tr: "etiketleri başka bir poda verilmedikçe hiç ucu kalmıyor",
            en: "is left without an endpoint, unless another pod is given its labels",
        },
        NoEndpointMeanwhile {
            tr: "podları yenilenene kadar hiç ucu kalmıyor",
            en: "has no endpoint until its pods are replaced",
        },
        BelowMinimum {
            tr: "en az {needed} sağlıklı pod istiyor, ama {ready} pod kalıyor",
            en: "is left with {ready} of the {needed} healthy pod(s) that it requires",
        },
        BelowMinimumMeanwhile {
            tr: "kaybedilen podlar yenilenene kadar, gereken {needed} sağlıklı poda ulaşamıyor",
            en: "lacks the {needed} healthy pod(s) that it requires until the lost ones are replaced",
        },
        DependsOn { tr: "şu podlara bağımlı: {pods}", en: "it depends on {pods}" },
        JobContinues { tr: "{object} çalışmayı sürdürebiliyor", en: "{object} can continue" },
        JobFails { tr: "kalıcı olarak başarısız oluyor", en: "fails for good" },
        JobWaits { tr: "çalışmayı sürdüremiyor", en: "cannot continue" },
        NoRetryLeft {
            tr: "kaybettiği pod başarısız sayılıyor ve yeniden denenmiyor ({reason})",
            en: "the pod that it loses counts as failed, and is not retried ({reason})",
        },
        LastPodEvicted {
            tr: "son hazır podu, yenisi hazır olmadan tahliye ediliyor",
            en: "its last ready pod is evicted before a replacement is ready",
        },
        Finalizers {
            tr: "{pod} podu Terminating durumunda kalıyor; beklediği finalizer: {names}",
            en: "pod {pod} stays Terminating because of its finalizers: {names}",
        },
        BarePod {
            tr: "{pod} podunun denetleyicisi yok; kubectl onu yalnızca --force ile siler",
            en: "pod {pod} declares no controller, so kubectl deletes it only with --force",
        },
        SeveralBudgets {
            tr: "{pod} podunu birden çok PodDisruptionBudget seçiyor ({names}); böyle bir pod tahliye edilemez",
            en: "pod {pod} has more than one PodDisruptionBudget ({names}), and such a pod cannot be evicted",
        },
        AwaitsOperator {
            tr: "bütçe, benzetilmeyen {object} operatörünü bekliyor; `--ignore {name}` operatörün çalıştığını varsayar",
            en: "the budget waits for the operator of {object}, which is not simulated; `--ignore {name}` assumes that it works",
        },
        OperatorWorks {
            tr: "Operatörler podlarını taşır ve onlara yer bulur; şu bütçeler boşaltmayı durdurmaz: {names}.",
            en: "Operators move their pods and find room for them, so these budgets block no drain: {names}.",
        },
        IsNeeded { tr: "çıkarılamıyor", en: "cannot be removed" },
        NoOtherNode {
            tr: "{pod} podu başka bir düğüme yerleşmiyor",
            en: "pod {pod} is not scheduled on another node",
        },
        Blocks { tr: "şu düğümlerin boşaltılmasını engelliyor: {nodes}", en: "blocks the drain of {nodes}" },
        OutageFails {
            tr: "Kendiliğinden sona eren bir kesinti de yanıtı “hayır” yapabilir.",
            en: "An outage can make the answer “no” even though it ends by itself.",
        },
        OutagePasses {
            tr: "“Evet” yanıtında adı geçen kesintiler kendiliğinden bittiği için kabul edilir.",
            en: "The outages that a “yes” names are accepted, because they end by themselves.",
        },
    }
}

crate::texts! {
    /// Advice for findings that no command can fix safely.
    pub enum AdviceText {
        ControlPlane {
            tr: "en az üç kontrol düzlemi düğümü çalıştırın; çoğu {names} dışında olsun",
            en: "run at least three control plane nodes, most of them outside {names}",
        },
        NodesElsewhere {
            tr: "{names} dışında düğümler ekleyin ve podları onlara dağıtın",
            en: "add nodes outside {names}, and spread the pods over them",
        },
        Database {
            tr: "{names} veri tutuyor gibi görünüyor; ölçeklemek yerine programın kendi veri çoğaltma düzenini kurun ya da kesintiyi planlayın",
            en: "set up replication, or plan for the downtime, of what seems to hold data and cannot just be scaled: {names}",
        },
        MoveData {
            tr: "{names} podlarını birimleriyle birlikte, birer birer ayrı yerlere taşıyın",
            en: "move the pods of {names} apart, one at a time and with their volumes",
        },
        FailOver {
            tr: "{names} için yük devretme kurun ya da seçiciyi genişletin",
            en: "give {names} a failover or a wider selector",
        },
        SpreadMembers {
            tr: "{names} için başka yerlerde yeterli sayıda üye çalıştırın",
            en: "run enough members elsewhere to satisfy {names}",
        },
        RepairFirst {
            tr: "önce {names} iş yükünün hazır olmayan podlarını onarın",
            en: "first repair the pods of {names} that are not ready",
        },
        RestartsAll {
            tr: "{names} için kesinti planlayın ya da birkaç kopyayla kademeli güncelleme kullanın; şablondaki her değişiklik bütün podları durduruyor",
            en: "plan for downtime, or use rolling updates with several replicas: any change to the template stops all pods of {names}",
        },
        AntiAffinity {
            tr: "{names} podlarını esnek (preferred) bir podAntiAffinity ile dağıtın",
            en: "spread the pods of {names} with a preferred podAntiAffinity rule",
        },
        PreStopCommand {
            tr: "{names} için `sleep 5` komutunu çalıştıran bir preStop kancası ekleyin",
            en: "add a preStop hook that runs `sleep 5` to {names}",
        },
        WaitForJob { tr: "{names} bitene kadar bekleyin", en: "wait for the end of {names}" },
        AddController {
            tr: "{names} yerine bir Deployment ya da StatefulSet kullanın",
            en: "replace {names} with a Deployment or a StatefulSet",
        },
        Force {
            tr: "{names} yerine bir Deployment kullanın; kalıcı olarak silmek içinse `kubectl drain --force` kullanın ve --force ile yeniden sorun",
            en: "replace {names} with a Deployment; or, to delete for good, use `kubectl drain --force` and ask again with --force",
        },
        Finalizer {
            tr: "{names} üzerindeki finalizer'ı kaldırması gereken denetleyiciyi onarın",
            en: "repair the controller that should remove the finalizer of {names}",
        },
        SeparateBudgets {
            tr: "şu bütçelerin seçicilerini ortak pod kalmayacak biçimde daraltın: {names}",
            en: "narrow the selectors of the budgets {names} until they share no pod",
        },
        AddOn {
            tr: "şunlar tek kopyalı operatör ya da eklenti olabilir; kesintiyi kabul edin (--ignore) ya da belgelerine bakın: {names}",
            en: "accept the pause (--ignore) or check the documentation before scaling; probably an operator or add-on that runs once: {names}",
        },
    }
}

crate::texts! {
    /// Messages of the per-workload summary.
    pub enum WorkloadSummaryText {
        Heading { tr: "İş yüklerine göre özet", en: "Summary by workload" },
        NothingAffected { tr: "Hiçbir iş yükü etkilenmiyor.", en: "No workload is affected." },
        WholeCluster { tr: "bütün küme", en: "the whole cluster" },
        StaysDown { tr: "kapalı kalır", en: "stays down" },
        DownFor { tr: "{time} kapalı", en: "down {time}" },
        Interrupted { tr: "kesintiye uğrar", en: "interrupted" },
        Fails { tr: "başarısız olur", en: "fails" },
        BelowMinimum { tr: "sınırın altında", en: "below minimum" },
        Short { tr: "{ready}/{wanted} hazır", en: "{ready}/{wanted} ready" },
        Blocks { tr: "engeller", en: "blocks" },
        Unknown { tr: "belirsiz", en: "inconclusive" },
        MoreAssumptions {
            tr: "Öteki {count} varsayım için -v ekleyin.",
            en: "-v shows {count} more assumption(s).",
        },
    }
}
