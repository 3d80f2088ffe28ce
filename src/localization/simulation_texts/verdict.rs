//! Texts of verdicts, expectations, replays, sweeps and explanations.

mod storage_status;

pub use storage_status::StorageStatusText;

crate::texts! {
    /// Messages printed at the end of a run.
    pub enum VerdictText {
        PlainStage {
            tr: "Kubernetes yok · {nodes} makine · tohum {seed}",
            en: "no Kubernetes · {nodes} machine(s) · seed {seed}",
        },
        Stage {
            tr: "Kubernetes {version} · {planes} kontrol düzlemi · {etcd} etcd üyesi · {nodes} işçi düğüm · tohum {seed}",
            en: "Kubernetes {version} · {planes} control plane(s) · {etcd} etcd member(s) · {nodes} worker node(s) · seed {seed}",
        },
        Passed { tr: "Sonuç: {held}/{all} beklenti tuttu", en: "Verdict: {held}/{all} expectation(s) held" },
        Failed { tr: "Sonuç: {held}/{all} beklenti tuttu, {broken} tutmadı", en: "Verdict: {held}/{all} expectation(s) held, {broken} did not" },
        FailedAndOpen { tr: "Sonuç: {held}/{all} beklenti tuttu, {broken} tutmadı, {count} belirsiz", en: "Verdict: {held}/{all} expectation(s) held, {broken} did not, {count} (is|are) inconclusive" },
        Nothing {
            tr: "Sonuç: koşu bittiğinde her şey ayakta (beklenti yazılmamış)",
            en: "Verdict: everything that was applied is up at the end (no expectations were written)",
        },
        Down { tr: "Sonuç: {down} nesne reddedildi ya da koşu bittiğinde ayakta değil", en: "Verdict: {down} object(s) (was|were) refused or (is|are) down at the end" },
        NothingByHand {
            tr: "Sonuç: koşu bittiğinde bütün konteynerler çalışıyor, müşteriler yanıt alıyor (beklenti yazılmamış)",
            en: "Verdict: at the end all containers run and customers are answered (no expectations were written)",
        },
        DownByHand {
            tr: "Sonuç: koşu bittiğinde ayakta olmayanlar var (beklenti yazılmamış)",
            en: "Verdict: not everything is up at the end (no expectations were written)",
        },
        MachineOff {
            tr: "{machine} çalışmıyor; üzerindeki {count} konteyner de durmuş: {names}",
            en: "{machine} is off, and {count} container(s) with it: {names}",
        },
        NotRunning {
            tr: "{machine} açık, ama {count} konteyneri durmuş: {names}",
            en: "{machine} is up, but {count} of its containers (is|are) not running: {names}",
        },
        Unanswered {
            tr: "{client}: son {all} isteğin {lost:part} yanıtsız kaldı ¦ all=1: {client}: son istek yanıtsız kaldı",
            en: "{client}: {lost} of the last {all} request(s) got no answer",
        },
        Untold {
            tr: "Sonuç: belirsiz; benzetilmeyen {count} etken sonucu değiştirebilir",
            en: "Verdict: inconclusive; {count} thing(s) that (is|are) not simulated could change the result",
        },
        Waits { tr: "{object}: {field} konteynerlerin başlamasını engelleyebilir", en: "{object}: {field} could keep containers from starting" },
        Ends { tr: "{object}: {field} içindeki program kendiliğinden bitebilir; bu, çalıştırılmadan bilinemez", en: "{object}: the program in {field} could end by itself; that cannot be known without running it" },
        Fails {
            tr: "{object}: {field} başarılı da olabilir, başarısız da; sonuç, Prova'nın göremediği ya da benzetmediği şu şeye bağlı: {subject}",
            en: "{object}: {field} could succeed or fail; that depends on {subject}, which Prova cannot see or does not simulate",
        },
        Forbidden {
            tr: "{object}: programın gerek duyduğu izin verilmemiş ({field}); program bu yüzden başarısız olabilir",
            en: "{object}: {field} has not been given the permission that its program asks for; the program could fail because of that",
        },
        Blocks { tr: "{object}: {field} isteklerin ulaşmasını engelleyebilir", en: "{object}: {field} could keep requests from arriving" },
        Opens { tr: "{object}: {field} dışarıdan erişim sağlayabilir; ama bu kümede onu uygulayacak bir denetleyici yok", en: "{object}: {field} could let clients in from outside; there is no controller here that acts on it" },
        Brings { tr: "{object}: {field} bildirim dosyalarında yok; ama programlardan biri onu sonradan yaratabilir", en: "{object}: {field} is not in the manifests, but one of their programs could create it" },
        Accepted { tr: "uygulanan her nesne kabul edilir", en: "every object that is applied is accepted" },
        Asks { tr: "{object}: {field} küme dışında bir depolama gerektiriyor; Prova bunun var olup olmadığını bilemez", en: "{object}: {field} needs storage outside the cluster; Prova cannot check that it exists" },
        Vetoes { tr: "{object}: {field} bu nesneyi reddedebilir", en: "{object}: {field} could refuse this object" },
        Up { tr: "koşu bittiğinde her şey ayakta", en: "everything that was applied is up at the end" },
        StartsAgain {
            tr: "program {count} kez kapanıp yeniden başlatıldı; son çalışma süresi henüz öncekini geçmedi ({why})",
            en: "the program ended and was started again ({count} time(s)), and has not yet run longer than before ({why})",
        },
        Unnoticed {
            tr: "{node} makinesinde yanıt vermiyor; Kubernetes onu hâlâ hazır sanıyor",
            en: "it does not respond on {node}; Kubernetes still considers it ready",
        },
        Stale {
            tr: "Koşu bittiğinde kontrol düzlemi hiçbir şey yazamıyor: küme kendini onaramaz, nesneler son yazıldıkları hâliyle görünür.",
            en: "At the end the control plane can write nothing: the cluster cannot heal itself, and objects stay as they were last written.",
        },
        Unheeded { tr: "son değişikliğini hiçbir denetleyici işlemedi", en: "no controller has acted on its last change" },
        NoControllers {
            tr: "Koşu bittiğinde hiçbir denetleyici çalışmıyor: eksik pod tamamlanmaz, silinen nesnenin podları da silinmez.",
            en: "At the end no controller works: no missing pod is replaced, and the pods of what was deleted stay.",
        },
        NoScheduler {
            tr: "Koşu bittiğinde hiçbir zamanlayıcı çalışmıyor: yeni podlar düğümsüz bekler.",
            en: "At the end no scheduler works: new pods wait without a node.",
        },
        NobodyListens { tr: "podlarında {port} numaralı portu dinleyen yok, bağlantılar reddedilir", en: "nothing in its pods listens on port {port}: connections are refused" },
        SomePodRefuses { tr: "seçtiği podlardan {pod}, {port} numaralı portu dinlemiyor; bağlantıların bir kısmı reddedilir", en: "it selects {pod}, which does not listen on port {port}: some connections are refused" },
        Slow { tr: "program yavaş yanıt veriyor", en: "the program answers slowly" },
        Overloaded { tr: "pod aşırı yüklü; istekler sırada bekliyor", en: "it is overloaded, and requests queue" },
        ResizePending { tr: "istenen kaynak değişikliği uygulanmadı", en: "its resize is not applied" },
        NeverExits { tr: "{name} konteyneri kendiliğinden hiç bitmez; bu yüzden Job tamamlanamaz", en: "container {name} never exits by itself, so the Job cannot complete" },
        AwaitsMissing { tr: "betiği, var olmayan {object} servisini bekliyor", en: "its script waits for {object}, which does not exist" },
        NoIngressClass { tr: "{name} adında bir IngressClass yok (spec.ingressClassName); kümede de yoksa istekler yönlendirilmez", en: "the IngressClass {name} does not exist (spec.ingressClassName); unless the cluster has it, no request is routed" },
        GaveUp { tr: "Job başarısız oldu ({why})", en: "the Job failed ({why})" },
        NoNode {
            tr: "podları {count} düğümün hiçbirine uygun değil; hiç podu yok",
            en: "its pods suit no node ({count} in the cluster), so it has none",
        },
        NoTarget { tr: "ölçekleyeceği nesne yok: {object}", en: "its scale target is missing: {object}" },
        NotServed { tr: "istekler hata alıyor: {why}", en: "its requests get errors: {why}" },
        NotScaling { tr: "ölçekleme yapamıyor: {why}", en: "it cannot scale: {why}" },
        Unbound { tr: "talebe birim (volume) verilmiyor: {why}", en: "it gets no volume: {why}" },
        NoBackend { tr: "istekleri göndereceği nesne yok: {object}", en: "its backend does not exist: {object}" },
        DnsAssumed {
            tr: "Kontrol düzlemine ulaşılamazken de adların çözüldüğü varsayıldı. CoreDNS yalnızca orada çalışıyorsa (kubeadm init sonrasında öyledir) servisi adıyla çağıranlar yanıt alamaz. Görmek için: --set dns-queries=true",
            en: "Names were assumed to resolve while the control plane was out of reach. Where CoreDNS runs only there, as after kubeadm init, calls by name fail. To see it: --set dns-queries=true",
        },
        NoPort { tr: "istekleri göndereceği port yok: {object}, port {port}", en: "it sends requests to a port that is not there: {object}, port {port}" },
        Closed {
            tr: "{object}: {field} portunu dinleyen yok gibi görünüyor; istekler reddedilebilir",
            en: "{object}: nothing seems to listen on {field}; requests could be refused",
        },
        Evicts {
            tr: "{object}: {field} sınırından fazlası yazılıyor; kubelet podu tahliye edebilir (Evicted)",
            en: "{object}: {field} is less than what is written; the kubelet could evict the pod",
        },
        Unready {
            tr: "{object}: {field} konteynerlerin hazır olmasını engelleyebilir",
            en: "{object}: {field} could keep containers from being ready",
        },
        Stuck { tr: "silme tamamlanmıyor (finalizer: {names})", en: "its deletion does not end (finalizers: {names})" },
        Refused { tr: "komut başarısız: {why}", en: "the command failed: {why}" },
        DrainHeld {
            tr: "{node} düğümünü boşaltma komutu (drain) bitmedi: {budget} adlı kesinti bütçesi hiçbir tahliyeye izin vermiyor",
            en: "drain {node} has not ended: the budget {budget} allows no disruption",
        },
        DrainWaits { tr: "{node} düğümünü boşaltma komutu (drain) bitmedi", en: "drain {node} has not ended" },
        DrainFailed { tr: "{node} düğümünü boşaltma komutu (drain) başarısız oldu: {why}", en: "drain {node} failed: {why}" },
        Drained { tr: "her boşaltma (drain) biter", en: "every drain ends" },
        Broken { tr: "Sonuç: Prova'nın {count} değişmezi bozuldu", en: "Verdict: {count} of Prova's invariants were broken" },
        Held { tr: "tuttu:", en: "held:" },
        NotHeld { tr: "tutmadı:", en: "failed:" },
        Expected { tr: "beklenen", en: "expected" },
        Seen { tr: "görülen", en: "seen" },
        SeenAt { tr: "{seen} ({at} anında)", en: "{seen} (at {at})" },
        Delivered { tr: "iletilen olay", en: "events delivered" },
        Pods { tr: "pod", en: "pods" },
        PodsText {
            tr: "{created} yaratıldı, {deleted} silindi, sonda {ready}/{now} hazır",
            en: "{created} created, {deleted} deleted, {ready}/{now} ready at the end",
        },
        SystemPods { tr: "kube-system", en: "kube-system" },
        SystemPodsText { tr: "sonda {ready}/{now} pod hazır", en: "{ready}/{now} pod(s) ready at the end" },
        Writes { tr: "etcd", en: "etcd" },
        WritesText {
            tr: "{revisions} yazma, {elections} seçim, lidersiz geçen süre {leaderless}",
            en: "{revisions} write(s), {elections} election(s), {leaderless} without a leader",
        },
        Latency { tr: "yanıtlardaki gecikme ({client})", en: "latency of answers ({client})" },
        LatencyText { tr: "ortanca {median}, p99 {tail}, en uzun {max}", en: "median {median}, p99 {tail}, maximum {max}" },
        Requests { tr: "istekler ({service})", en: "requests ({service})" },
        RequestsText {
            tr: "{served} yanıtlandı, {lost} kayboldu, erişilebilirlik {percent}",
            en: "{served} served, {lost} lost, availability {percent}",
        },
        Percent { tr: "%{number}", en: "{number} %" },
        Digest { tr: "damga", en: "digest" },
    }
}

crate::texts! {
    /// Messages for a verdict's status, assumptions and collapsed repeats.
    #[non_exhaustive]
    pub enum VerdictStatusText {
        Verdict { tr: "Sonuç", en: "Verdict" },
        Passed { tr: "geçti", en: "passed" },
        Failed { tr: "başarısız", en: "failed" },
        Inconclusive { tr: "belirsiz", en: "inconclusive" },
        NotMet { tr: "{what} (görülen: {seen})", en: "{what} (seen: {seen})" },
        Open { tr: "belirsiz: {why}", en: "inconclusive: {why}" },
        NotObserved { tr: "koşu gözlenmedi", en: "the run was not observed" },
        ImagesAssumed {
            tr: "İmajların var olduğu ve çekilebildiği varsayıldı: {names}",
            en: "It is assumed that the images exist and can be pulled: {names}",
        },
        LegacyTemplatesAssumed {
            tr: "Kayıtlı pod adları geçerli kalsın diye şablonlar Prova 0.2.0'daki gibi işlendi: kaynak sınırı değişince talep değişmez. Kubernetes'in davranışı için: --set legacy-templates=false",
            en: "To keep stored pod names valid, templates were handled as in Prova 0.2.0: a request does not follow a changed limit. For the behavior of Kubernetes: --set legacy-templates=false",
        },
        NoSidecarAssumed {
            tr: "Şunların istediği sidecar konteynerleri eklenmedi; gerçek podlar daha çok kaynak isteyebilir ya da reddedilebilir: {requests}",
            en: "The sidecars that these ask for were not injected; real pods may need more resources or be rejected: {requests}",
        },
        LostServicesAssumed {
            tr: "Dökümden okunmayan değerlerde ve dosyalarda şu servislerin eski adreslerinin geçmediği varsayıldı: {names}",
            en: "Values and files that are not read from the dump are assumed not to hold the former addresses of these Services: {names}",
        },
        CallsAssumed {
            tr: "İsteklerin `through` alanındaki sırayı izlediği varsayıldı; şu servislerin adresini hangi değişkenin tuttuğu bilinmiyor: {names}",
            en: "Requests are assumed to follow `through`. It is unknown which variables hold the addresses of these Services: {names}",
        },
        CustomKindsAssumed {
            tr: "Şu özel kaynak türlerinin etkisi bilinmiyor; hiçbir şey oluşturmadıkları varsayıldı: {kinds}",
            en: "Custom kinds of unknown effect are assumed to create nothing: {kinds}",
        },
        StorageAssumed {
            tr: "Kümenin dışındaki depolamanın (NFS, iSCSI, Fibre Channel) var olduğu ve bağlanabildiği varsayıldı.",
            en: "It is assumed that storage outside the cluster (NFS, iSCSI, Fibre Channel) exists and can be mounted.",
        },
        DownInDump {
            tr: "Dökümde de sağlıklı olmadığı için sonuca katılmadı: {names}",
            en: "Not counted, as it was already unhealthy in the dump: {names}",
        },
        RunningInDump {
            tr: "Döküm daha ne kadar süreceğini göstermediği için süre sınırı (activeDeadlineSeconds) sınanmadı: {names}",
            en: "The deadline (activeDeadlineSeconds) is not tested, as the dump does not say how much work is left: {names}",
        },
        RequestsWaiting {
            tr: "{client}: {count} istek koşu bittiğinde hâlâ yanıt bekliyor; koşuyu uzatın ya da `timeout` değerini kısaltın",
            en: "{client}: {count} request(s) (is|are) still waiting at the end; run longer, or shorten `timeout`",
        },
        NeverExisted {
            tr: "{object} koşu boyunca hiç var olmadı; beklentideki türü, ad alanını ve adı gözden geçirin",
            en: "{object} never existed in this run; check the kind, namespace and name in the expectation",
        },
        AndMore { tr: "{names} ve {count} tane daha", en: "{names} and {count} more" },
        MoreSimilar { tr: "{error} (aynı türden {count} hata daha)", en: "{error} (and {count} more like it)" },
        CreatedLater { tr: "{error}; {object} ancak bundan sonra yaratıldı. kubectl nesneleri sırayla, bir klasörün dosyalarını da ad sırasıyla uygular: onu öne alın", en: "{error}; {object} was created only afterwards. kubectl applies objects in order, and a folder's files by name: put it first" },
        DefinitionsFirst {
            tr: "{error}. Önce tanımları (CRD) ayrı bir dosyadan uygulayın: prova run crds.yaml app.yaml. Kümenizde kuruluysalar --assume-crds ekleyin",
            en: "{error}. Apply the definitions first, from a file of their own: prova run crds.yaml app.yaml. If your cluster has them, add --assume-crds",
        },
        SameConditions { tr: "Makineler, müşteriler, arızalar ve tohum aynı.", en: "Machines, customers, faults and seed are the same." },
        MoreLines { tr: "… ve {count} tane daha (tümü için -v)", en: "… and {count} more (-v shows all)" },
        InconclusiveSeeds { tr: "{count} tohumda sonuç belirsiz: {seeds}", en: "inconclusive with {count} of the seeds: {seeds}" },
    }
}

crate::texts! {
    /// Descriptions of expectations. `{must}` is the modal verb, which changes if the expectation is negated.
    /// A time window comes first in a Turkish sentence and later in an English one, so its text includes the
    /// separating space.
    pub enum ExpectationText {
        Always { tr: "{window}her an {that}", en: "at all times{window}, {that}" },
        Never { tr: "{window}hiçbir anda {that}", en: "{that} at any time{window}" },
        Eventually { tr: "{window}bir noktada {that}", en: "at some point{window}, {that}" },
        Settles { tr: "{window}{that} ve öyle kalmalı", en: "{that}{window} and stay that way" },
        Before { tr: "önce {first}, ancak ondan sonra {then}", en: "first {first}, and only then {then}" },
        Count { tr: "{window}{event} {bounds} kez kaydedilmeli", en: "the number of times that {event} is recorded{window} must be {bounds}" },
        Elections { tr: "{window}{group} içinde kazanılan lider seçimi sayısı {bounds} olmalı", en: "the number of elections won in {group}{window} must be {bounds}" },
        Requests { tr: "{window}{bounds}", en: "{bounds}{window}" },
        RequestsOf { tr: "{window}{traffic} adlı istemci için {bounds}", en: "for client {traffic}, {bounds}{window}" },
        From { tr: "{from} anından sonra ", en: " after {from}" },
        Until { tr: "ilk {until} içinde ", en: " in the first {until}" },
        Between { tr: "{from} ile {until} arasında ", en: " between {from} and {until}" },
        Ready { tr: "{object} hazır {must}", en: "{object} {must} be ready" },
        ReadyCount { tr: "{object} en az {count} kopyayla hazır {must}", en: "{object} {must} have at least {count} ready replica(s)" },
        Available { tr: "{object} kullanılabilir {must}", en: "{object} {must} be available" },
        AvailableCount { tr: "{object} en az {count} kopyayla kullanılabilir {must}", en: "{object} {must} have at least {count} available replica(s)" },
        RolledOut { tr: "{object} bütünüyle güncellenmiş {must}", en: "{object} {must} be rolled out" },
        Pods { tr: "pod sayısı ({which}) {bounds} {must}", en: "the number of pods ({which}) {must} be {bounds}" },
        PodsAll { tr: "pod sayısı {bounds} {must}", en: "the number of pods {must} be {bounds}" },
        Condition { tr: "{object} nesnesinde {kind}={is} {must}", en: "{object} {must} have the condition {kind}={is}" },
        Exists { tr: "{object} var {must}", en: "{object} {must} exist" },
        Encrypted { tr: "{object} etcd'de şifreli {must}", en: "{object} {must} be encrypted in etcd" },
        Endpoints { tr: "{service} servisinin hazır uç sayısı {bounds} {must}", en: "the number of ready endpoints of service {service} {must} be {bounds}" },
        Leader { tr: "{group} içinde tek bir lider {must}", en: "{group} {must} have exactly one leader" },
        LeaderIs { tr: "{member} lider {must}", en: "{member} {must} be the leader" },
        Tainted { tr: "{node} düğümünde {taint} lekesi {must}", en: "node {node} {must} have the taint {taint}" },
        Cordoned { tr: "{node} düğümü yerleşime kapalı {must}", en: "node {node} {must} be cordoned" },
        Can { tr: "{user} kullanıcısının {namespace} ad alanında {verb} {resource} izni {must}", en: "{user} {must} be allowed to {verb} {resource} in {namespace}" },
        WhoCan {
            tr: "“{namespace}” ad alanında yöneticiler dışında {verb} {resource} izni olanların listesi “{are}” {must}",
            en: "besides the administrators, those who may {verb} {resource} in “{namespace}” {must} be {are}",
        },
        Nobody { tr: "kimse yok", en: "nobody" },
        CanAnywhere { tr: "{user} kullanıcısının bütün kümede {verb} {resource} izni {must}", en: "{user} {must} be allowed to {verb} {resource} in the whole cluster" },
        Event { tr: "{what} olayı", en: "an Event {what}" },
        AnyEvent { tr: "herhangi bir olay", en: "an Event" },
        Field { tr: "{object} nesnesinin {path} alanı {is} {must}", en: "the field {path} of {object} {must} be {is}" },
        Data { tr: "{object} podlarında {path} dosyasında “{is}” yazıyor {must}", en: "pods of {object} {must} find “{is}” in {path}" },
        File { tr: "{object} podlarında {path} dosyası {must}", en: "pods of {object} {must} find the file {path}" },
        Answer { tr: "`{command}` komutunun yanıtında “{says}” geçiyor {must}", en: "`{command}` {must} be answered with “{says}”" },
        Answered { tr: "`{command}` komutu yanıtlanmış {must}", en: "`{command}` {must} be answered" },
        Refused { tr: "`{command}` komutu “{says}” hatasını vermiş {must}", en: "`{command}` {must} fail with “{says}”" },
        CommandFails { tr: "`{command}` komutu hata vermiş {must}", en: "`{command}` {must} fail" },
        Linearizable { tr: "`{key}` için verilen yanıtlar tek bir sıraya dizilebilir {must}", en: "the answers about `{key}` {must} be linearizable" },
        Audited { tr: "denetim kaydında “{entry}” yazıyor {must}", en: "the audit trail {must} contain “{entry}”" },
        Not { tr: "olmamalı", en: "must not" },
        And { tr: "{one} ve {two}", en: "{one} and {two}" },
        Or { tr: "{one} ya da {two}", en: "{one} or {two}" },
        AtLeast { tr: "en az {count}", en: "at least {count}" },
        AtMost { tr: "en çok {count}", en: "at most {count}" },
        Exactly { tr: "tam {count}", en: "exactly {count}" },
        ActionsAtMost { tr: "elle en çok {count} işlem yapılmalı", en: "at most {count} human action(s) may be needed" },
        ActionsAtLeast { tr: "elle en az {count} işlem yapılmalı", en: "at least {count} human action(s) must be needed" },
        DowntimeAtMost { tr: "toplam kesinti en çok {span} olmalı", en: "the total downtime must be at most {span}" },
        DowntimeAtLeast { tr: "toplam kesinti en az {span} olmalı", en: "the total downtime must be at least {span}" },
        Databases { tr: "siparişler {count} veritabanında bulunmalı", en: "{count} database(s) must hold orders" },
        LostAtMost { tr: "en çok {count} istek kaybolabilir", en: "at most {count} request(s) may be lost" },
        LostAtLeast { tr: "en az {count} istek kaybolmalı", en: "at least {count} request(s) must be lost" },
        PodsAtMost { tr: "en çok {count} pod yanıt vermeli", en: "at most {count} pod(s) may answer" },
        PodsAtLeast { tr: "en az {count} pod yanıt vermeli", en: "at least {count} pod(s) must answer" },
        AvailabilityAtLeast { tr: "erişilebilirlik en az {percent} olmalı", en: "availability must be at least {percent}" },
        NearAtLeast { tr: "aynı düğümden gelen yanıtların oranı en az {percent} olmalı", en: "at least {percent} of the answers must come from the client's own node" },
        Latency { tr: "yanıtların yüzde 99'u en geç {span} içinde gelmeli", en: "99 of 100 answers must come within {span}" },
        LatencyAtLeast { tr: "p99 gecikme en az {span} olmalı", en: "the p99 latency must be at least {span}" },
        Any { tr: "en az 1", en: "at least 1" },
    }
}

crate::texts! {
    /// The values that failed expectations observed.
    pub enum ObservationText {
        Seen { tr: "görüldü", en: "seen" },
        NotSeen { tr: "görülmedi", en: "not seen" },
        Missing { tr: "öyle bir nesne yok", en: "there is no such object" },
        Exists { tr: "nesne var", en: "the object exists" },
        Readable { tr: "etcd'de düz metin", en: "it is plain text in etcd" },
        Ready { tr: "istenen {wanted}, hazır {have}", en: "{have} ready of {wanted}" },
        Available { tr: "istenen {wanted}, kullanılabilir {have}", en: "{have} available of {wanted}" },
        Endpoints { tr: "{count} hazır uç", en: "{count} ready endpoint(s)" },
        NoTaints { tr: "leke yok", en: "no taints" },
        Taints { tr: "lekeler: {names}", en: "taints: {names}" },
        Pods { tr: "{count} pod", en: "{count} pod(s)" },
        Events { tr: "{count} olay", en: "{count} Event(s)" },
        NoElection { tr: "hiçbir seçim kazanılmadı", en: "no election was won" },
        OneElection { tr: "1 seçim; kazanan {name}", en: "1 election, which {name} won" },
        Elections { tr: "{count} seçim; sonuncusunu kazanan {name}", en: "{count} elections, the last of which {name} won" },
        NoLeader { tr: "lider yok", en: "no leader" },
        Leader { tr: "lider {name}", en: "the leader is {name}" },
        Order { tr: "ilki {first}, ikincisi {then}", en: "the first one: {first}, the second one: {then}" },
        NeverCame { tr: "hiç olmadı", en: "never" },
        Requests {
            tr: "{served} istek yanıtlandı, {lost} istek kayboldu",
            en: "{served} request(s) served, {lost} lost",
        },
        Latency { tr: "; p99 gecikme {latency}", en: "; p99 latency {latency}" },
        Answered { tr: "; yanıt veren pod: {count}", en: "; pods that answered: {count}" },
        Near { tr: "; aynı düğümden gelen yanıt: {count}", en: "; answers from the client's own node: {count}" },
    }
}

crate::texts! {
    /// Messages for replaying a recording.
    pub enum ReplayText {
        Same {
            tr: "aynı: {count} damganın tümü eşleşti ({end} sanal süre, damga {digest})",
            en: "the same: all {count} digests match ({end} of virtual time, digest {digest})",
        },
        Differs { tr: "farklı: koşu kayıttan ayrıldı", en: "different: the run diverged from the recording" },
        Between {
            tr: "{after} anında hâlâ aynıydı, {at} anında farklı",
            en: "still equal at {after}, different at {at}",
        },
        Recorded { tr: "kayıtta", en: "recorded" },
        Found { tr: "şimdi", en: "now" },
        Checkpoint { tr: "{digest}, {delivered} olay", en: "{digest}, {delivered} event(s)" },
        FirstLine { tr: "farklı ilk olay", en: "first event that differs" },
        Missing { tr: "(yok)", en: "(nothing)" },
    }
}

crate::texts! {
    /// Messages for seed sweeps.
    pub enum SweepText {
        Title { tr: "{count} tohum: {first} – {last}", en: "{count} seed(s): {first} – {last}" },
        AllHeld { tr: "bütün tohumlarda bütün beklentiler tuttu", en: "every expectation held with every seed" },
        BrokenSeeds { tr: "{count} tohumda beklenti tutmadı", en: "an expectation failed with {count} seed(s)" },
        BrokenOne { tr: "{count} tohumda tutmadı: {what}", en: "failed with {count} seed(s): {what}" },
        Violations { tr: "{count} tohumda Prova'nın değişmezleri bozuldu: {seeds}", en: "Prova's invariants broke with {count} seed(s): {seeds}" },
        Seeds { tr: "tohumlar: {seeds}", en: "seeds: {seeds}" },
        Look { tr: "birine bakın: {command}", en: "look at one: {command}" },
        Shrunk {
            tr: "en kısa karşı örnek (tohum {seed}): {all} adımın {count:possessive} yetiyor; bunlardan herhangi biri silinince hata kayboluyor ¦ count=0: en kısa karşı örnek (tohum {seed}): hata hiçbir adım olmadan da çıkıyor ¦ count=1: en kısa karşı örnek (tohum {seed}): tek adım yetiyor; o da silinince hata kayboluyor",
            en: "the smallest counterexample (seed {seed}): {count} of {all} step(s) (is|are) enough; without any one of them the failure is gone",
        },
        ShrunkToNothing {
            tr: "tohum {seed} ile beklenti hiç adım yokken de tutmuyor; sorun adımlarda değil",
            en: "seed {seed} fails without any step, too: the cause is not among the steps",
        },
        StillBroken { tr: "tutmayan: {what}", en: "what fails: {what}" },
        NoValues { tr: "hiçbir koşuda ölçülemedi", en: "no run gave a value" },
        Median { tr: "ortanca", en: "median" },
        Mean { tr: "ortalama", en: "mean" },
        Count { tr: "n", en: "n" },
        Smallest { tr: "en az", en: "min" },
        Greatest { tr: "en çok", en: "max" },
        MeasureLeaderless { tr: "etcd'nin lidersiz kaldığı süreler", en: "every period without an etcd leader" },
        MeasureWriteGap { tr: "iki yazma arasındaki en uzun süre", en: "longest time between two writes" },
        MeasureRecovery {
            tr: "ilk arızadan bütün podlar yeniden hazır olana dek geçen süre",
            en: "from the first fault until every pod is ready again",
        },
        MeasureLost { tr: "kaybolan istekler", en: "requests lost" },
        MeasureDowntime {
            tr: "art arda istek kayıplarının süresi (beşinci kayıptan itibaren)",
            en: "duration of consecutive request losses, counted from the fifth in a row",
        },
        MeasureActions {
            tr: "kurulumdan sonra elle yazılan komutlar",
            en: "commands that people typed after everything was set up",
        },
        MeasureServed { tr: "yanıtlanan istekler", en: "requests served" },
        MeasurePending { tr: "sonda Pending olan podlar", en: "pods that are Pending at the end" },
        MeasureCreated { tr: "yaratılan podlar", en: "pods created" },
        MeasureElections { tr: "kazanılan Raft seçimleri", en: "Raft elections won" },
        MeasureEvents { tr: "iletilen olaylar", en: "events delivered" },
    }
}

crate::texts! {
    /// Messages that explain an object's state.
    pub enum ExplainText {
        WhoCan {
            tr: "{at} anında kimin izni var: {verb} {resource} ({namespace} ad alanında)",
            en: "who may {verb} {resource} in {namespace}, at {at}",
        },
        Nobody { tr: "kimsenin", en: "nobody" },
        State { tr: "{object}, {at} anında:", en: "{object} at {at}:" },
        Why { tr: "Neden?", en: "Why?" },
        Others { tr: "adı böyle başlayan başka nesneler de var: {names}", en: "others begin with the same name: {names}" },
        Gone { tr: "artık yok", en: "does not exist any more" },
        Columns { tr: "özet", en: "summary" },
        Phase { tr: "evre", en: "phase" },
        Node { tr: "düğüm", en: "node" },
        Conditions { tr: "koşullar", en: "conditions" },
        Containers { tr: "konteynerler", en: "containers" },
        Restarts { tr: "{name}: {state}, {count} kez yeniden başladı", en: "{name}: {state}, restarted {count} time(s)" },
        LastRun { tr: "{text} (önceki çalışma: {why})", en: "{text} (last run: {why})" },
        Replicas { tr: "kopyalar", en: "replicas" },
        ReplicasText {
            tr: "istenen {wanted}, var olan {have}, hazır {ready}, kullanılabilir {available}",
            en: "wanted {wanted}, there {have}, ready {ready}, available {available}",
        },
        Budget { tr: "bütçe", en: "budget" },
        BudgetText {
            tr: "{healthy} sağlıklı pod var, en az {desired} gerekli; {allowed} pod tahliye edilebilir",
            en: "healthy {healthy}, at least {desired} needed; {allowed} pod(s) may be evicted",
        },
        Used { tr: "kullanılan", en: "used" },
        Taints { tr: "lekeler", en: "taints" },
        Endpoints { tr: "hazır uçlar", en: "ready endpoints" },
        DeletionMark { tr: "silinmek üzere işaretli", en: "marked for deletion" },
        None { tr: "yok", en: "none" },
        Waiting { tr: "bekliyor ({why})", en: "waiting ({why})" },
        Storage { tr: "depolama", en: "storage" },
        Running { tr: "çalışıyor", en: "running" },
        Ended { tr: "bitti ({why})", en: "ended ({why})" },
    }
}

crate::texts! {
    /// Messages for comparing two runs.
    pub enum ComparisonText {
        Downtime { tr: "Kesinti", en: "Downtime" },
        Lost { tr: "Kaybolan sipariş", en: "Lost orders" },
        Actions { tr: "Elle yapılan işlem", en: "Human actions" },
        Served { tr: "Alınan sipariş", en: "Orders taken" },
        SetUp { tr: "Kurulumda yazılan komut", en: "Commands to set it up" },
        Databases { tr: "Siparişlerin dağıldığı veritabanı", en: "Databases that hold orders" },
        Missing { tr: "En dolu veritabanında eksik sipariş", en: "Orders missing in the fullest one" },
        Nodes { tr: "Makine (+ kontrol düzlemi)", en: "Machines (+ control plane)" },
        Hours { tr: "{h} sa {min} dk", en: "{h} h {min} min" },
        Minutes { tr: "{min} dk {s} s", en: "{min} min {s} s" },
        Seconds { tr: "{s} s", en: "{s} s" },
        Same {
            tr: "Makineler, programlar, müşteriler, arızalar ve tohum aynı. Bir yanda bir nöbetçi var; öteki yanda Kubernetes, kendi kontrol düzlemiyle birlikte.",
            en: "Machines, programs, customers, faults and seed are the same. One side has a person on duty; the other has Kubernetes, with a control plane of its own.",
        },
        Differs {
            tr: "Dikkat: iki senaryo şu yönlerden de farklı: {what}. Tablodaki farklar yalnızca yönetimden kaynaklanmıyor.",
            en: "Beware: the two scenarios also differ in this: {what}. The table compares more than who looks after them.",
        },
        Machines { tr: "makineler", en: "machines" },
        Images { tr: "programlar", en: "programs" },
        Traffic { tr: "müşteriler", en: "customers" },
        Faults { tr: "arızalar", en: "faults" },
        Length { tr: "süre", en: "length" },
        Seed { tr: "tohum", en: "seed" },
    }
}
