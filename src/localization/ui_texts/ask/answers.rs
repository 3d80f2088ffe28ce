//! Answer messages of `prova ask`.

crate::texts! {
    /// The summary that follows "Yes" or "No".
    pub enum AnswerSummaryText {
        AllServe { tr: "Her iş yükünün en az bir podu hep hazır kalıyor.", en: "Every workload keeps a ready pod." },
        StayUnderReplicated {
            tr: "{count} iş yükü eksik kopyayla çalışıyor: {names}.",
            en: "{count} workload(s) (stays|stay) short of replicas: {names}.",
        },
        GoDown { tr: "{count} iş yükü duruyor: {names}.", en: "{count} workload(s) (goes|go) down: {names}." },
        LoseEndpoints {
            tr: "{count} servisin hiç ucu kalmıyor: {names}.",
            en: "{count} Service(s) (loses|lose) all endpoints: {names}.",
        },
        BelowBudgets {
            tr: "{count} kesinti bütçesinin altına iniliyor: {names}.",
            en: "The minimum of {count} budget(s) is not met: {names}.",
        },
        ComeBack {
            tr: "{count} iş yükü, podları yenilenene kadar duruyor: {names}.",
            en: "{count} workload(s) (pauses|pause) until replaced: {names}.",
        },
        JobsFail {
            tr: "{count} Job kalıcı olarak başarısız oluyor: {names}.",
            en: "{count} Job(s) (fails|fail) for good: {names}.",
        },
        NoNodeSurvives { tr: "Geriye hiç düğüm kalmıyor.", en: "No other node is left." },
        MoreBlockers { tr: "{count} engel daha var: {names}.", en: "{count} more blocker(s): {names}." },
        MayFinish { tr: "Boşaltmalar bitebilir.", en: "The drains may finish." },
        Guessed {
            tr: "Bu havuzun kaldırılacağı yalnızca bir tahmindir ve çıkış kodunu etkilemez; kaldırılacaksa `{question}` sorusunu sorun.",
            en: "That this pool is to go is only a guess, which does not affect the exit code; if it is, ask `{question}`.",
        },
        ControlPlaneStops { tr: "Kontrol düzlemi duruyor.", en: "The control plane stops." },
        StuckOnBudget {
            tr: "{budget} bütçesi boşaltmayı {node} düğümünde ({number}/{all}) durduruyor.",
            en: "Budget {budget} blocks the drain of {node}, node {number} of {all}.",
        },
        Stuck {
            tr: "Boşaltma {node} düğümünde ({number}/{all}) takılıyor.",
            en: "The drain gets stuck at {node}, node {number} of {all}.",
        },
        Drained {
            tr: "Boşaltma {time} sürüyor; hiçbir bütçe engel olmuyor.",
            en: "It takes {time}, and no budget blocks it.",
        },
        ReplicasMissing {
            tr: "Ancak sonunda şunların kopyaları eksik: {names}.",
            en: "But replicas are missing at the end: {names}.",
        },
        TemporarilyDown {
            tr: "Bu sırada {count} iş yükü bir süre duruyor: {names}.",
            en: "Meanwhile, {count} workload(s) (is|are) down for a while: {names}.",
        },
        Removable {
            tr: "{all} düğümden {count:possessive} aynı anda çıkarılabilir: {names}. ¦ count=0: Hiçbir düğüm çıkarılamaz. ¦ all=1: Tek düğüm çıkarılabilir: {names}.",
            en: "{count} of {all} nodes can be removed: {names}.",
        },
        NoneRemovable {
            tr: "Bütün düğümler gerekli; çıkarmaya en uygunu {node}.",
            en: "Every node is needed; the best candidate is {node}.",
        },
        RolledOut { tr: "Güncelleme {time} içinde bitiyor.", en: "It finishes in {time}." },
        NotRolledOut { tr: "Güncelleme bitmiyor.", en: "It does not finish." },
        NoneLost { tr: "{all} isteğin hiçbiri kaybolmuyor.", en: "None of {all} requests is lost." },
        Lost { tr: "{all} istekten {count:possessive} kayboluyor. ¦ count=0: Hiçbir istek kaybolmuyor.", en: "Of {all} requests, {count} (is|are) lost." },
        FailAnyway {
            tr: "İstekler güncelleme olmadan da başarısız oluyor.",
            en: "Requests fail even without it.",
        },
        NoService {
            tr: "Podlarına yönlenen bir servis portu olmadığı için istek gönderilmedi.",
            en: "No Service port leads to its pods, so no requests were sent.",
        },
        Overloaded {
            tr: "{ready} hazır pod var, pod başına yük %{load} (hedef: %100); en az {needed} pod gerekli.",
            en: "It has {ready} ready pod(s), each at {load}% of its target; it needs at least {needed}.",
        },
        Absorbed {
            tr: "Var olan {ready} pod yetiyor; pod başına yük %{load} (hedef: %100).",
            en: "Its {ready} pod(s) (is|are) enough, each at {load}% of its target.",
        },
        Scaled {
            tr: "Pod sayısı artıyor ({before} → {ready}) ve {time} sonra yeterli oluyor. O zamana kadar pod başına yük en çok %{load} (hedef: %100).",
            en: "It grows from {before} to {ready} pods, and has enough after {time}. Until then the pods are at up to {load}% of their target.",
        },
        OthersDisplaced { tr: "Ancak başka iş yükleri yerinden oluyor.", en: "But other workloads are displaced." },
        Placed { tr: "Bütün podlar yerleşiyor ve hazır oluyor.", en: "All pods are scheduled and start." },
        NoWorkloads {
            tr: "Nesneler kabul ediliyor, ama benzetimde hiç pod oluşmuyor.",
            en: "The objects are accepted, and create no simulated pod.",
        },
        Refused { tr: "API sunucusu bildirim dosyalarını reddediyor.", en: "The API server refuses it." },
        NotPlaced { tr: "Şunların bazı podları başlamıyor: {names}.", en: "Not all pods of {names} come up." },
        EndsUnhealthy {
            tr: "Podlar yerleşiyor, ama koşu bittiğinde küme sağlıklı değil.",
            en: "The pods are scheduled, but the cluster is not healthy at the end of the run.",
        },
        EndsUndecided {
            tr: "Podlar yerleşiyor, ama kümenin sağlıklı kalıp kalmayacağı belli değil.",
            en: "The pods are scheduled, but it is unknown whether the cluster stays healthy.",
        },
        Displaces {
            tr: "Kendi podları yerleşiyor, ama şunlara yer kalmıyor: {names}.",
            en: "Its pods are scheduled, but leave too little room for {names}.",
        },
        Preempts { tr: "Şunların podları yerinden ediliyor: {names}.", en: "It preempts pods of {names}." },
    }
}

crate::texts! {
    /// Descriptions of failures and their causes.
    pub enum ProblemText {
        NoReadyPod { tr: "hazır podu kalmıyor", en: "has no ready pod" },
        OnlyPod {
            tr: "hazır olan tek podu {nodes} üzerinde",
            en: "its only ready pod runs on {nodes}",
        },
        AllPods {
            tr: "hazır {count} podunun hepsi şu düğümlerde: {nodes}",
            en: "all its {count} ready pods run on {nodes}",
        },
        PreemptedByLost {
            tr: "zamanlayıcı, kaybedilen daha öncelikli podların yerine yenilerini koymak için şunları çıkarıyor: {pods}",
            en: "the scheduler preempts {pods} to replace lost pods of a higher priority",
        },
        PreemptedByNew {
            tr: "{count} podu, yerini {strategy} güncellemesinin daha öncelikli podlarına bırakıyor",
            en: "its {count} pod(s) (is|are) preempted by the new pods of the {strategy}",
        },
        ControlPlane { tr: "kontrol düzlemi", en: "the control plane" },
        Stops { tr: "duruyor", en: "stops" },
        ControlPlaneLost {
            tr: "{all} kontrol düzlemi düğümünden {count:possessive} kaybediliyor; etcd çoğunluğu yitiriyor ¦ all=1: tek kontrol düzlemi düğümü kaybediliyor; etcd çoğunluğu yitiriyor",
            en: "{count} of {all} control plane node(s) (is|are) lost, which leaves etcd without a quorum",
        },
        UntilNodeIsBack { tr: "düğüm geri gelene kadar hizmet dışı", en: "down until the node is back" },
        UntilZoneIsBack { tr: "bölge geri gelene kadar hizmet dışı", en: "down until the zone is back" },
        StaysDown { tr: "hizmet dışı kalıyor", en: "stays down" },
        StillDown { tr: "{time} sonra hâlâ hizmet dışı", en: "still down after {time}" },
        DownFor { tr: "{time} boyunca hizmet dışı", en: "down for {time}" },
        ServesWith { tr: "{ready}/{wanted} podla hizmet veriyor", en: "serves with {ready} of {wanted} pods" },
        EndsWith { tr: "{ready}/{wanted} hazır podla kalıyor", en: "is left with {ready} of {wanted} ready pods" },
        ReadyOf { tr: "{ready}/{wanted} pod hazır", en: "{ready} of {wanted} pod(s) ready" },
        Pending {
            tr: "{count} pod Pending durumunda kalıyor ({why})",
            en: "{count} pod(s) (stays|stay) Pending ({why})",
        },
        NeedsLabels { tr: "podun istediği etiket: {labels}", en: "the pod needs {labels}" },
        Spread { tr: "{key} için dağılım kuralı DoNotSchedule", en: "its spread rule on {key} is DoNotSchedule" },
        SpreadCountsLost {
            tr: "{key} için dağılım kuralı DoNotSchedule; kaybedilen düğümler de hesaba katılıyor",
            en: "its spread rule on {key} is DoNotSchedule, and the lost nodes still count",
        },
        Refused { tr: "yeni podları reddediliyor ({why})", en: "its new pods are refused ({why})" },
        NoController {
            tr: "denetleyicisi olmayan bir pod yeniden oluşturulmaz",
            en: "nothing recreates a pod that has no controller",
        },
        UnsimulatedController {
            tr: "podlarını yenileyen denetleyici benzetilmiyor",
            en: "the controller that replaces its pods is not simulated",
        },
        Bound { tr: "podları kendi düğümlerine bağlı", en: "its pods are bound to their nodes" },
        NotReady { tr: "{pod} hazır değil ({why})", en: "{pod} is not ready ({why})" },
        StatefulSetWaits {
            tr: "{pod}, {node} üzerinde Terminating durumunda kalıyor; StatefulSet böyle bir podun yerine yenisini koymaz",
            en: "{pod} stays Terminating on {node}, and a StatefulSet does not replace such a pod",
        },
        NotEvicted {
            tr: "{pod}, kaybedilen {node} düğümünden tahliye edilmiyor",
            en: "{pod} is not evicted from the lost node {node}",
        },
        NodeNotReady { tr: "hazır değil; kapalı sayılır", en: "not ready; taken to be off" },
        NodeMissing {
            tr: "üzerinde podlar var, ama kendisi dökümde yok; kapalı sayılır",
            en: "has pods, but is not in the dump; taken to be off",
        },
        NodeUnschedulable {
            tr: "yeni pod almıyor (yerleşime kapalı ya da kaynağı az)",
            en: "takes no new pods (cordoned, or under pressure)",
        },
        UnhealthyInDump { tr: "Bu düğüm dökümde sağlıklı değildi", en: "This node was not healthy in the dump" },
        BudgetExhausted { tr: "hiçbir kesintiye izin vermiyor", en: "allows no disruption" },
        BudgetRefuses {
            tr: "boşaltılamıyor: {budget} bütçesi tahliyeyi hep reddediyor",
            en: "cannot be drained: budget {budget} refuses the eviction for ever",
        },
        BudgetNumbers {
            tr: "{all} poddan {healthy:possessive} sağlıklı; bütçe en az {needed} pod istiyor ¦ healthy=0: sağlıklı pod yok; bütçe en az {needed} pod istiyor ¦ all=1: tek pod var, o da sağlıklı; bütçe en az {needed} pod istiyor",
            en: "{healthy} of {all} pod(s) (is|are) healthy, and the budget needs {needed}",
        },
        BudgetNeverAllows {
            tr: "bütün podlar sağlıklıyken bile hiçbirinin tahliyesine izin vermiyor",
            en: "it lets no pod go even when all are healthy",
        },
        DrainFails { tr: "boşaltılamıyor: kubectl hata veriyor", en: "cannot be drained: kubectl gives up" },
        DrainHangs { tr: "boşaltılamıyor: komut bitmiyor", en: "cannot be drained: the command does not end" },
        PodsStay { tr: "şu podlar düğümde kalıyor: {pods}", en: "these pods do not go away: {pods}" },
        Moves { tr: "{count} pod: {from} → {to}", en: "{count} pod(s): {from} → {to}" },
        LeavesUnhealthy { tr: "uygulandıktan sonra bir sorun kalıyor", en: "leaves a problem once it is applied" },
        RolloutStops { tr: "güncellemesi tamamlanmıyor", en: "does not finish its rollout" },
        StrategyWaits {
            tr: "güncelleme stratejisi ({strategy}) bütün podları kendiliğinden yenilemiyor",
            en: "its update strategy ({strategy}) does not replace all pods by itself",
        },
        StrategyStopsAll {
            tr: "{count} kopya varken {strategy} stratejisi, yeni bir pod hazır olmadan son eski podu durduruyor",
            en: "with {count} replica(s), the strategy {strategy} stops the last old pod before a new one is ready",
        },
        LosesRequests { tr: "istek kaybediyor", en: "loses requests" },
        NoPreStop {
            tr: "preStop kancası olmadığı için eski pod hemen kapanıyor, oysa kube-proxy ona bir süre daha istek gönderiyor",
            en: "without a preStop hook an old pod stops at once, while kube-proxy still sends it requests",
        },
        NoProbe {
            tr: "hazırlık yoklaması olmadığı için yeni pod, daha dinlemeye başlamadan istek alıyor",
            en: "without a readiness probe a new pod gets requests before it listens",
        },
        HookTooShort {
            tr: "preStop kancası, kube-proxy podu kurallarından çıkarmadan önce bitiyor",
            en: "the preStop hook ends before kube-proxy has removed the pod from its rules",
        },
        LostBefore {
            tr: "istekler güncellemeden önce de başarısız oluyor; bu kayıplar güncellemeden kaynaklanmıyor",
            en: "requests fail even before the rollout, which is not to blame for that",
        },
        NoScaler { tr: "onu ölçekleyen bir HorizontalPodAutoscaler yok", en: "no HorizontalPodAutoscaler scales it" },
        ScalerLacksMetrics {
            tr: "{scaler} ölçekleyicisi yükü göremiyor ({why})",
            en: "autoscaler {scaler} cannot see the load ({why})",
        },
        NoRequests {
            tr: "konteynerlerden birinde ölçülen kaynak için talep yok",
            en: "a container has no request for the measured resource",
        },
        AtMaximum {
            tr: "{scaler} ölçekleyicisinin maxReplicas değeri {count}",
            en: "autoscaler {scaler} has maxReplicas {count}",
        },
        ScalerIdle {
            tr: "{scaler} ölçekleyicisi daha fazla pod istemiyor; CPU sınırına ve `behavior.scaleUp` alanına bakın",
            en: "autoscaler {scaler} asks for no more pods; see the CPU limit and `behavior.scaleUp`",
        },
        StopsAt {
            tr: "{needed} pod gerekirken {ready} podda kalıyor",
            en: "stops at {ready} of the {needed} pods that it needs",
        },
        ApplyRefused { tr: "uygulanamıyor", en: "is refused" },
        PlacedOf {
            tr: "{wanted} podundan {placed:possessive} yerleşiyor ¦ wanted=1 placed=0: tek podu yerleşemiyor ¦ placed=0: {wanted} podundan hiçbiri yerleşemiyor ¦ wanted=1: tek podu yerleşiyor",
            en: "gets {placed} of {wanted} pod(s) scheduled",
        },
        RunsOn { tr: "{count} pod: {nodes}", en: "{count} pod(s) on {nodes}" },
        HasRun { tr: "podları yerleşiyor, çalışıyor ve bitiyor", en: "its pods are scheduled, run and end" },
        NoVolume {
            tr: "dökümdeki hiçbir StorageClass bu birimi sağlamıyor; döküm, --how ile gösterilen komutla alınmadıysa sınıflar eksik olabilir",
            en: "no StorageClass of the dump provides its volume; a dump that was not taken as --how shows may lack them",
        },
        NoPods { tr: "şu anda çalışan podu yok", en: "has no running pod now" },
        Preempted {
            tr: "{count} podu yer açmak için çıkarılıyor: {pods}",
            en: "{count} pod(s) (is|are) preempted: {pods}",
        },
    }
}

crate::texts! {
    /// Notes for an answer and for its scenario's expectations.
    pub enum AnswerNoteText {
        KeepsServing { tr: "{object} için hep hazır bir pod var", en: "{object} keeps a ready pod" },
        ServesElsewhere {
            tr: "{object} için {place} dışında da hazır bir pod var",
            en: "{object} has a ready pod outside {place}",
        },
        Recovers { tr: "{object} sonunda eski sağlığına kavuşuyor", en: "{object} ends as healthy as it began" },
        Noticed { tr: "Kontrol düzlemi kaybı fark ediyor", en: "The control plane notices the loss" },
        ControlPlaneWorks { tr: "Kontrol düzlemi çalışmayı sürdürüyor", en: "The control plane goes on working" },
        Drained { tr: "{node} boşaltılıyor", en: "{node} is drained" },
        Accepted { tr: "{object}: komut kabul ediliyor", en: "{object}: the command is accepted" },
        RollsOut { tr: "{object} güncellemesi tamamlanıyor", en: "{object} finishes its rollout" },
        NoneLost { tr: "Hiçbir istek kaybolmuyor", en: "No request is lost" },
        IsPlaced { tr: "{object}: bütün podlar başlıyor", en: "{object} gets all its pods" },
        CarriesLoad {
            tr: "{object} yükün gerektirdiği {count} poda ulaşıyor",
            en: "{object} gets the {count} pod(s) that the load needs",
        },
        LoadMetric {
            tr: "{metric} ölçümü yerine `load` kullanılır: toplam yükün tek bir podun hedefine oranı (yüzde)",
            en: "`load` stands for the metric {metric}: the whole load, in percent of one pod's target",
        },
        UntilNoticed {
            tr: "Kayıp {time} sonra fark ediliyor; o zamana kadar ölü podlara giden istekler başarısız oluyor.",
            en: "The loss is noticed after {time}; until then, requests that go to the dead pods fail.",
        },
        NothingMoves {
            tr: "Öteki düğümlerdeki podlar çalışmayı sürdürür, ama hiçbiri yenilenmez ve ölü podlar istek almaya devam eder.",
            en: "Pods on other nodes keep running, but none is replaced, and the dead pods go on getting requests.",
        },
        JobsHit { tr: "Yarıda kalan işler: {names}.", en: "Jobs that are interrupted: {names}." },
        OperatedPodsHit {
            tr: "Operatörlerine bırakıldığı için değerlendirilmeyenler: {names}.",
            en: "Left to their operators, and not judged: {names}.",
        },
        MoreCriticalNodes {
            tr: "Şu düğümler denenmedi, ama onlar da bir iş yükünün bütün hazır podlarını taşıyor: {names}.",
            en: "These nodes were not simulated, but also hold all ready pods of a workload: {names}.",
        },
        NoNodeLeft {
            tr: "Bu, bütün işçi düğümleri yerleşime kapatır. Yalnızca eski havuz için --selector, düğümler geri gelecekse --in-place ekleyin.",
            en: "This cordons every worker. Add --selector for the old pool only, or --in-place for nodes that come back.",
        },
        NoReserve {
            tr: "Kalan düğümlerde, düğüm kaybını ya da yük artışını karşılayacak yer olmayabilir.",
            en: "The remaining nodes may have no reserve for a lost node or a spike.",
        },
        More {
            tr: "{object} için {count} kopyalık daha yer var; fazlası düğümlere sığmıyor.",
            en: "{object}: {count} more replica(s) would fit; then the nodes are full.",
        },
        MoreUntil {
            tr: "{object} için {count} kopyalık daha yer var; fazlası istenirse {why}.",
            en: "{object}: {count} more replica(s) would fit; beyond that, {why}.",
        },
        AtLeastMore {
            tr: "{object} için en az {count} kopyalık daha yer var.",
            en: "{object}: at least {count} more replicas would fit.",
        },
        SomeSeeds {
            tr: "{seeds} koşudan {count:possessive} böyle sonuçlanıyor. ¦ seeds=1: Tek koşu böyle sonuçlanıyor.",
            en: "This happens with {count} of {seeds} seeds.",
        },
        OutageRange {
            tr: "{seeds} koşuda, düzelen en uzun kesinti {least} ile {most} arasında sürüyor.",
            en: "Over {seeds} seeds, the longest outage that ends takes {least} to {most}.",
        },
        DurationRange {
            tr: "{seeds} koşuda süre {least} ile {most} arasında.",
            en: "Over {seeds} seeds, it takes {least} to {most}.",
        },
        LostRange {
            tr: "{seeds} koşuda {least} ile {most} arasında istek kayboluyor.",
            en: "Over {seeds} seeds, {least} to {most} requests are lost.",
        },
        NodesRange {
            tr: "{seeds} koşuda {least} ile {most} arasında düğüm çıkarılabiliyor.",
            en: "Over {seeds} seeds, {least} to {most} nodes can go.",
        },
    }
}

crate::texts! {
    /// Suggested fixes.
    pub enum RemedyText {
        Nodes { tr: "şuna benzer {count} düğüm ekleyin: {likes}", en: "add {count} node(s) like {likes}" },
        LikeInZone { tr: "{node}, ama {zone} bölgesinde", en: "{node}, but in zone {zone}" },
        Replicas { tr: "{object} için kopya sayısını {count} yapın", en: "scale {object} to {count} replicas" },
        MinReplicas {
            tr: "{scaler} ölçekleyicisinde minReplicas değerini {count} yapın",
            en: "raise minReplicas of autoscaler {scaler} to {count}",
        },
        MaxReplicas {
            tr: "{scaler} ölçekleyicisinde maxReplicas değerini {count} yapın",
            en: "raise maxReplicas of autoscaler {scaler} to {count}",
        },
        Budget {
            tr: "{budget} bütçesinde maxUnavailable: {count} kullanın",
            en: "set budget {budget} to maxUnavailable: {count}",
        },
        Unhealthy {
            tr: "{budget} bütçesine unhealthyPodEvictionPolicy: AlwaysAllow ekleyin",
            en: "set budget {budget} to unhealthyPodEvictionPolicy: AlwaysAllow",
        },
        Quota {
            tr: "{quota} kotasında {resource} sınırını {amount} yapın",
            en: "raise {resource} of quota {quota} to {amount}",
        },
        Spread {
            tr: "{object} için dağılım kuralını ScheduleAnyway yapın",
            en: "set the spread rule of {object} to ScheduleAnyway",
        },
        PreStop {
            tr: "{object} podlarına {seconds} s bekleyen bir preStop kancası ekleyin",
            en: "give {object} a preStop hook that sleeps for {seconds} s",
        },
        AddSpread {
            tr: "{object} podlarını {key} etiketine göre dağıtın",
            en: "spread the pods of {object} over {key}",
        },
        MaxUnavailable {
            tr: "{object} için kademeli güncellemede maxUnavailable: 1 kullanın",
            en: "set the rolling update of {object} to maxUnavailable: 1",
        },
        AddBudget {
            tr: "maxUnavailable: 1 ile {budget} bütçesini oluşturun",
            en: "create budget {budget} with maxUnavailable: 1",
        },
        DeleteBudget {
            tr: "{budget} bütçesini silin; podlarını başka bir bütçe de koruyor",
            en: "delete budget {budget}, whose pods another budget protects too",
        },
        SetField { tr: "{object} için {field} değerini {value} yapın", en: "set {field} of {object} to {value}" },
        AddProbe { tr: "{object} podlarına bir {probe} ekleyin", en: "give {object} a {probe}" },
        EvictSooner { tr: "podları {old} yerine {new} sonra tahliye edin", en: "evict pods after {new} instead of {old}" },
        EvictNotReadySooner {
            tr: "hazır olmayan düğümdeki podları {old} yerine {new} sonra tahliye edin",
            en: "evict pods from a NotReady node after {new} instead of {old}",
        },
        ShorterGracePeriod { tr: "düğümü {old} yerine {new} sonra Unknown sayın", en: "mark a node Unknown after {new} instead of {old}" },
        ShorterLease { tr: "{component} için Lease süresini {old} yerine {new} yapın", en: "let the Lease of {component} expire after {new} instead of {old}" },
        ShorterElectionTimeout { tr: "etcd'nin seçim zaman aşımını {old} yerine {new} yapın", en: "shorten etcd's election timeout from {old} to {new}" },
        HigherEvictionRate {
            tr: "tahliye hızını saniyede {old} yerine {new} düğüm yapın",
            en: "raise the eviction rate from {old} to {new} nodes per second",
        },
        ShorterPressure {
            tr: "düğümün baskı durumunu {old} yerine {new} sonra kaldırın",
            en: "clear a node's pressure condition after {new} instead of {old}",
        },
        ShorterStabilization {
            tr: "pod sayısını azaltmadan önce {old} yerine {new} bekleyin",
            en: "let an autoscaler remove pods after {new} instead of {old}",
        },
        ShorterScaleDown {
            tr: "düğüm kaldırmadan önce {old} yerine {new} bekleyin",
            en: "let the cluster autoscaler wait {new} instead of {old} before it removes a node",
        },
        Helped { tr: "İşe yarayan değişiklikler (denendi):", en: "What would have helped (replayed):" },
        Effect { tr: "{change}: {effect}", en: "{change}: {effect}" },
        Command { tr: "{at} anında: {command}", en: "at {at}: {command}" },
        Passes { tr: "koşu geçiyor", en: "the run passes" },
        FewerLost { tr: "{before} yerine {after} istek kayboluyor", en: "{after} request(s) lost instead of {before}" },
        PassesWithFewerLost { tr: "koşu geçiyor; {before} yerine {after} istek kayboluyor", en: "the run passes, with {after} request(s) lost instead of {before}" },
        StillFails { tr: "{effect}; koşu yine de geçmiyor", en: "{effect}; the run still does not pass" },
        OfAllClients { tr: "{effect} (bütün istemcilerde)", en: "{effect} (all clients)" },
        WithTotal { tr: "{effect} (bütün istemcilerde {before} yerine {after})", en: "{effect} (all clients: {after} instead of {before})" },
        Repairs { tr: "{object} düzeliyor", en: "this repairs {object}" },
        NothingHelps { tr: "{count} değişiklik denendi; hiçbiri koşuyu geçirmiyor ya da istek kaybını azaltmıyor.", en: "{count} change(s) (was|were) tried, and none makes the whole run pass or saves requests." },
        NothingSaves { tr: "{count} değişiklik denendi; hiçbiri istek kaybını azaltmıyor.", en: "{count} change(s) (was|were) tried, and none saves requests." },
        NothingSolves { tr: "{count} değişiklik denendi; hiçbiri bu sorunu gidermiyor.", en: "{count} change(s) (was|were) tried, and none solves this problem." },
        SearchLimited { tr: "Bu koşu, olası değişikliklerin hepsini denemek için fazla büyük.", en: "This run is too large to try every possible change." },
        Reverted {
            tr: "{change}; ancak bunu {controller} üzerinden yapın, yoksa değişiklik geri alınır",
            en: "{change}, but through {controller}, which would revert a direct change",
        },
        Partial {
            tr: "Bu değişiklik ikinci koşuda yalnızca şunları düzeltti: {names}.",
            en: "In a second run, this solved the problem only for {names}.",
        },
        Untested { tr: "Denenmedi: {advice}.", en: "Untested: {advice}." },
        With { tr: "Şu değişiklikle: {changes}.", en: "With this change: {changes}." },
        Confirmed { tr: "İkinci bir koşuyla doğrulandı: {summary}", en: "Confirmed by a second run: {summary}" },
        WithLess { tr: "{count} düğüm yetmiyor: {summary}", en: "{count} node(s) (is|are) too few: {summary}" },
        NoneFound { tr: "bulunamadı ({count} deneme yapıldı)", en: "none was found in {count} trial(s)" },
        NoneApplies {
            tr: "bulunamadı: Prova'nın bildiği değişikliklerin hiçbiri bu nedeni gidermiyor",
            en: "none was found: no change that Prova knows addresses this cause",
        },
        NotTried {
            tr: "aranmadı; `{question}` sorusunu tek başına sorun",
            en: "not looked for; ask `{question}` by itself",
        },
    }
}
