//! Texts of the cluster picture: its labels and its headline.
//!
//! Names are placeholders and are never inflected; Turkish suffixes attach to the following noun.

crate::texts! {
    /// Labels in the cluster picture.
    pub enum PictureLabel {
        Believed { tr: "Kubernetes'in bildiği", en: "what Kubernetes believes" },
        Person { tr: "nöbetçi", en: "on duty" },
        Known { tr: "nöbetçinin bildiği", en: "what the person on duty knows" },
        True { tr: "gerçek", en: "the truth" },
        AllClients { tr: "tüm istemciler", en: "all clients" },
        ClientStopped { tr: "{node} durduğu için istek göndermiyor", en: "sends nothing: {node} is down" },
        Zone { tr: "{zone} bölgesi", en: "zone {zone}" },
        Rate { tr: "{rate} istek/s", en: "{rate} request(s)/s" },
        Lost { tr: "{count} kayıp", en: "{count} lost" },
        Answered { tr: "yanıt", en: "served" },
        AnsweredRate { tr: "yanıt/s", en: "served/s" },
        LostRate { tr: "kayıp/s", en: "lost/s" },
        Cpu { tr: "işlemci", en: "CPU" },
        CpuFree { tr: "işlemci: {free} boş", en: "CPU: {free} free" },
        CoresFree { tr: "işlemci: {free} çekirdek boş", en: "CPU: {free} core(s) free" },
        Core { tr: "{number}. çekirdek", en: "core {number}" },
        LostRow { tr: "kayıp", en: "lost" },
        Leader { tr: "lider", en: "leader" },
        Follower { tr: "takipçi", en: "follower" },
        Candidate { tr: "aday", en: "candidate" },
        Dead { tr: "öldü", en: "dead" },
        Frozen { tr: "dondu", en: "frozen" },
        OldLeader { tr: "eski lider", en: "old leader" },
        NoLeader { tr: "lider yok: yazılamıyor", en: "no leader: no writes" },
        NoMajority { tr: "çoğunluk yok: yazılamıyor", en: "no majority: no writes" },
        NoApi { tr: "API sunucusu yanıt vermiyor", en: "no API server answers" },
        Silent { tr: "♥ {secs} s önce", en: "♥ {secs} s ago" },
        Cut { tr: "ağ koptu", en: "network cut" },
        Deleted { tr: "silindi", en: "deleted" },
        Learner { tr: "öğrenci", en: "learner" },
        Removed { tr: "çıkarıldı", en: "removed" },
        Unstarted { tr: "başlatılmadı", en: "unstarted" },
        Boots { tr: "açılıyor", en: "boots" },
        MachineOff { tr: "makine öldü", en: "machine dead" },
        NotRun { tr: "çalışmıyor", en: "not running" },
        ShutDown { tr: "makine kapalı", en: "machine off" },
        SlowDisk { tr: "disk yavaş", en: "slow disk" },
        SlowOf { tr: "{name} yavaş", en: "{name} is slow" },
        Servers { tr: "API sunucusu {up}/{all}", en: "API servers {up}/{all}" },
        Unauthorized { tr: "sertifika geçersiz", en: "certificate refused" },
        Forbidden { tr: "yetki yok", en: "not allowed" },
        Throttled { tr: "API sunucusu dolu", en: "API server is full" },
        KubeletFrozen { tr: "kubelet dondu", en: "kubelet frozen" },
        KubeletDead { tr: "kubelet çöktü", en: "kubelet dead" },
        RuntimeDead { tr: "runtime çöktü", en: "runtime dead" },
        RuntimeFrozen { tr: "runtime dondu", en: "runtime frozen" },
        ProxyDead { tr: "kube-proxy durdu", en: "kube-proxy stopped" },
        NoSpace { tr: "etcd dolu: yazılamıyor", en: "etcd is full: no writes" },
        NoFit { tr: "sığmıyor", en: "no room" },
        NoMatch { tr: "uygun düğüm yok", en: "no node fits" },
        NotPlaced { tr: "düğüm bekliyor", en: "waiting for a node" },
        Full { tr: "yetişemiyor", en: "overloaded" },
        FullOf { tr: "{name} yetişemiyor", en: "{name} is too slow" },
        Cordoned { tr: "pod almaz", en: "cordoned" },
        NoScheduler { tr: "zamanlayıcı lidersiz", en: "no scheduler leads" },
        NoControllers { tr: "denetleyici lidersiz", en: "no controller leads" },
        Scaler { tr: "HPA  {name}: {pods} pod", en: "HPA  {name}: {pods} pod(s)" },
        ScalerWants { tr: "HPA  {name}: {pods} → {wanted} pod", en: "HPA  {name}: {pods} → {wanted} pod(s)" },
        ScalerNext { tr: "{secs} s sonra bakacak", en: "syncs in {secs} s" },
        GivenUp { tr: "{count} ?", en: "{count} ?" },
        Minutes { tr: "{count} dk", en: "{count} min" },
        MorePods { tr: "+{count}", en: "+{count}" },
        Timer { tr: "sayaç", en: "timer" },
        Votes { tr: "oylar", en: "votes" },
        Log { tr: "günlük", en: "log" },
        Term { tr: "dönem {term}", en: "term {term}" },
        VotedFor { tr: "oyu: {name}", en: "voted: {name}" },
        AskVote { tr: "oy ver", en: "vote?" },
        AskWould { tr: "verir misin?", en: "would you?" },
        SayYes { tr: "evet", en: "yes" },
        SayNo { tr: "hayır", en: "no" },
        SayLead { tr: "liderim", en: "I lead" },
        SayWrite { tr: "yaz", en: "write" },
        SayHave { tr: "yazdım", en: "written" },
    }
}

crate::texts! {
    /// Texts for manually operated machines and their operator.
    pub enum ManualOperationText {
        Building { tr: "Nöbetçi mağazayı kuruyor.", en: "The person on duty sets up the shop." },
        BuildingMore { tr: "Konteynerleri tek tek elle başlatıyor.", en: "Every container is started by hand." },
        Sleeps { tr: "uyuyor, {span} sonra uyanacak", en: "asleep, wakes up in {span}" },
        Starts { tr: "{name} konteynerini başlatıyor", en: "starts {name}" },
        Copies { tr: "{name} makinesine yeni adresleri yazıyor", en: "writes the new addresses to {name}" },
        Queue { tr: "sırada {count} iş", en: "tasks left: {count}" },
        Rests { tr: "ekrana {span} arayla bakıyor", en: "looks at the screen every {span}" },
        SetsUp { tr: "konteynerleri başlatıyor", en: "starts the containers" },
        Saw { tr: "{up}/{all} çalışıyor", en: "{up}/{all} run" },
        SawNone { tr: "yanıt vermiyor", en: "no answer" },
        Never { tr: "henüz bakmadı", en: "has not looked yet" },
        Ago { tr: "{span} önce baktı", en: "looked {span} ago" },
        Sum { tr: "çalışan konteyner: {up}/{all}", en: "{up} of {all} container(s) (runs|run)" },
        Stale { tr: "{count} eski adres", en: "{count} old (address|addresses)" },
        Down { tr: "durdu", en: "down" },
        MachineOff { tr: "{node} kapalı.", en: "{node} is off." },
        MachinesOff { tr: "{count} makine kapalı: {names}.", en: "{count} machines are off: {names}." },
        ContainersDown { tr: "{node} açık, ama {count} konteyneri durmuş.", en: "{node} is up, but {count} of its containers are down." },
        ManyDown { tr: "Makineler açık, ama {count} konteyner durmuş.", en: "The machines are up, but {count} containers are down." },
        NobodyLooks { tr: "Nöbetçi uyuyor; {span} boyunca kimse fark etmeyecek.", en: "The person on duty sleeps: for {span} nobody will see it." },
        NotSeen { tr: "Nöbetçi bunu henüz görmedi.", en: "The person on duty has not seen it yet." },
        OneByOne { tr: "Bunları birinin tek tek, elle başlatması gerekir.", en: "Only a person starts them, one by one." },
        StaleMore { tr: "Konteynerler çalışıyor; ama {count} adreste artık kimse yok.", en: "The containers run, but {count} (address|addresses) (leads|lead) to nobody any more." },
        Diverged { tr: "Veritabanları birbirini tutmuyor.", en: "The databases have diverged." },
        Drifts {
            tr: "Siparişler {count} veritabanına dağılıyor ({orders}); hiçbirinde tamamı yok.",
            en: "Orders go to {count} databases ({orders}); none of them has all.",
        },
    }
}

crate::texts! {
    /// Machine states in the large font, which has only capital letters.
    pub enum LargeStatusLabel {
        Ready { tr: "HAZIR", en: "READY" },
        Dead { tr: "ÖLDÜ", en: "DEAD" },
        Frozen { tr: "DONDU", en: "FROZEN" },
        Cut { tr: "KOPUK", en: "CUT" },
        Silent { tr: "SUSTU", en: "SILENT" },
        Broken { tr: "BOZUK", en: "BROKEN" },
        Waits { tr: "YOLDA", en: "SOON" },
        Off { tr: "KAPALI", en: "OFF" },
        Fails { tr: "HATA", en: "ERROR" },
        Busy { tr: "YÜKLÜ", en: "BUSY" },
        Pressed { tr: "DARDA", en: "SHORT" },
    }
}

crate::texts! {
    /// Headlines that describe the cluster's most important condition and its effect.
    pub enum PictureHeadline {
        Building { tr: "Küme kuruluyor.", en: "The cluster comes up." },
        BuildingMore { tr: "Henüz hiçbir düğüm kaydolmadı.", en: "No node has registered yet." },
        BuildingNodes { tr: "Hazır düğüm: {ready}/{nodes}.", en: "Ready nodes: {ready} of {nodes}." },
        NotAllReady { tr: "Hazır olmayan düğüm var.", en: "Not every node is ready." },
        Calm { tr: "Görünen bir sorun yok.", en: "No problem is visible." },
        CalmMore { tr: "Bütün podlar çalışıyor ({pods}).", en: "Every pod is running ({pods})." },
        CalmEmpty { tr: "Düğümler hazır; sistem podlarından başka çalışan pod yok.", en: "The nodes are ready; no pods run but those of the system." },
        CalmServed { tr: "Saniyede {rate} istek geliyor; hepsi yanıtlanıyor.", en: "{rate} request(s) (comes|come) every second; all are answered." },
        Starting { tr: "Podlar başlıyor.", en: "Pods are starting." },
        Ending { tr: "{count} pod kapanıyor.", en: "{count} pod(s) (is|are) terminating." },
        Stopping { tr: "{count} podda konteyner durduruluyor.", en: "A container is stopping in {count} pod(s)." },
        Slowed { tr: "{name} podları geç yanıt veriyor.", en: "The {name} pods answer late." },
        SlowedMore { tr: "Müşteri beklemekten vazgeçerse isteği kaybolur.", en: "A customer who gives up waiting loses the request." },
        ServersDown { tr: "{count} API sunucusu çalışmıyor.", en: "API servers are down ({count})." },
        ServersDownMore { tr: "Ötekiler çalışıyor.", en: "The others are running." },
        SlowDisks { tr: "etcd'nin {count} üyesinin diski yavaş.", en: "Members of etcd have a slow disk ({count})." },
        SlowMembers { tr: "Diski yavaş olanlar: {names}.", en: "With a slow disk: {names}." },
        SlowDisksMore { tr: "Her yazma, çoğunluğun diskine ulaşana dek bekler.", en: "Every write waits until a majority has it on disk." },
        Throttled { tr: "API sunucusu isteklere yetişemiyor.", en: "The API server cannot keep up." },
        ThrottledMore { tr: "Kuyruğa sığmayan istekler 429 ile geri çevriliyor.", en: "Whoever finds the queue full is turned away with 429." },
        Missing { tr: "{count} pod eksik.", en: "{count} pod(s) (is|are) missing." },
        NoRole { tr: "{name} işini yapamıyor: yetkisi yok.", en: "{name} cannot do its work: it is not allowed to." },
        NoRoleMore {
            tr: "İsteklerine 403 yanıtı geliyor; rolü ya da rol bağı değişmiş.",
            en: "The API server answers it with 403; its role or its binding has changed.",
        },
        WarmingUp { tr: "{pods} podun {running:part} çalışıyor, {ready:possessive} hazır. ¦ pods=1: Pod çalışıyor, ama henüz hazır değil. ¦ running=1 ready=0: {pods} podun biri çalışıyor, ama o da henüz hazır değil. ¦ ready=0: {pods} podun {running:part} çalışıyor, ama henüz hiçbiri hazır değil.", en: "Running: {running} of {pods}; with its program started up: {ready}." },
        StartingMore { tr: "Çalışan pod: {ready}/{pods}.", en: "Running pods: {ready} of {pods}." },
        Unheard { tr: "{node} öldü. Kubernetes bunu henüz bilmiyor.", en: "{node} is dead. Kubernetes does not know yet." },
        UnheardMore {
            tr: "Son yaşam sinyali {secs} saniye önceydi; Kubernetes en az {grace} saniye bekler.",
            en: "Its last heartbeat came {secs} second(s) ago; Kubernetes waits for at least {grace}.",
        },
        UnheardLost {
            tr: "İstemciler farkında: {node} makinesine giden istekler yanıtsız kalıyor.",
            en: "The clients know: requests to {node} get no answer.",
        },
        Heard { tr: "{node} öldü; Kubernetes sessizliği fark etti.", en: "{node} is dead. Kubernetes noticed its silence." },
        DeadNotReady { tr: "{node} öldü; zaten hazır sayılmıyordu.", en: "{node} is dead; it was already not ready." },
        Off { tr: "{node} kapalı.", en: "{node} is off." },
        HeardMore { tr: "{node} üzerindeki {count} pod henüz tahliye edilmedi.", en: "{count} pod(s) on {node} (has|have) not been evicted." },
        HeardTerminating { tr: "{node} üzerindeki {count} pod Terminating durumunda.", en: "{count} pod(s) on {node} (is|are) Terminating." },
        ReadyInCluster { tr: "Kümede istenen pod: {wanted}; hazır olan: {ready}.", en: "In the cluster, {ready} of {wanted} wanted pod(s) (is|are) ready." },
        HeardStays {
            tr: "{node} üzerindeki podların yerine yenisi açılmaz.",
            en: "Nothing replaces the pods on {node}.",
        },
        HeardEmpty {
            tr: "{node} üzerinde uygulama podu yok.",
            en: "No application has a pod on {node}.",
        },
        ZoneDead { tr: "{zone} bölgesi çöktü: {names}.", en: "Zone {zone} is down: {names}." },
        ManyDead { tr: "{count} makine çalışmıyor: {names}.", en: "{count} machines are down: {names}." },
        ManyDeadMore { tr: "Kubernetes {known} makineyi artık hazır saymıyor.", en: "Kubernetes has marked {known} of them as not ready." },
        ManyUnheard { tr: "Kubernetes henüz hiçbirini fark etmedi.", en: "Kubernetes knows of none of them yet." },
        MachineFrozen { tr: "{node} dondu: yaşam sinyali de yanıt da gelmiyor.", en: "{node} is frozen: no heartbeats, no answers." },
        ZoneCut { tr: "{zone} bölgesi {secs} saniyedir sessiz.", en: "Zone {zone} has been silent for {secs} second(s)." },
        NodeCut { tr: "{node} düğümü {secs} saniyedir sessiz.", en: "{node} has been silent for {secs} second(s)." },
        ManyCut { tr: "{count} düğüm sessiz: {names}.", en: "{count} nodes are silent: {names}." },
        CutMore {
            tr: "Makineler çalışıyor, ama Kubernetes'e ulaşamıyor.",
            en: "The machines are running; they cannot reach Kubernetes.",
        },
        CutKnown { tr: "Kubernetes {count} düğümden haber alamıyor; bu, çalışan podları durdurmaz.", en: "Nodes that Kubernetes does not hear from: {count}; that stops no running pod." },
        KubeletFrozen { tr: "{node} düğümünün kubelet'i dondu.", en: "The kubelet of {node} is frozen." },
        KubeletDead { tr: "{node} düğümünün kubelet'i çöktü.", en: "The kubelet of {node} has crashed." },
        KubeletMore { tr: "Bu, çalışan podları durdurmaz; ama Kubernetes'e haber gitmiyor.", en: "That stops no running pod, but Kubernetes gets no updates." },
        NodeDeleted { tr: "Düğüm silindi, makinesi çalışıyor: {names}.", en: "The Node is deleted, and its machine keeps running: {names}." },
        NodeDeletedMore {
            tr: "Kubernetes oraya pod göndermez; kubelet yeniden başlarsa düğümü yine kaydeder.",
            en: "Kubernetes sends no pod there; the kubelet registers it anew when it restarts.",
        },
        NoKubernetes {
            tr: "Bu senaryoda Kubernetes olmadığı için {view} görünümü boş. Her işi bir insan yapıyor; haritaya bakın.",
            en: "There is no Kubernetes in this scenario, and so nothing for the view {view}. A person does all the work: see the map.",
        },
        KubeletLacks {
            tr: "Orada bir pod çalışmıyor; kubelet onaramıyor, Kubernetes de görmüyor.",
            en: "A pod there is not running: the kubelet cannot fix it, and Kubernetes does not see it.",
        },
        RuntimeDead { tr: "{node} düğümünde çalışma zamanı çöktü.", en: "The container runtime of {node} has crashed." },
        RuntimeFrozen { tr: "{node} düğümünde çalışma zamanı dondu.", en: "The container runtime of {node} is frozen." },
        RuntimeMore { tr: "Bu, çalışan podları durdurmaz; ama yenisi başlatılamaz, eskisi durdurulamaz.", en: "That stops no running pod, but none can be started or stopped." },
        ProxyDead { tr: "{node} düğümünde kube-proxy durdu.", en: "The kube-proxy of {node} has stopped." },
        ProxyMore {
            tr: "Yazdığı kurallar yerinde duruyor, ama podlar değişince güncellenmeyecek.",
            en: "The rules that it wrote stay; they go stale when pods change.",
        },
        NoSpace { tr: "etcd'nin kotası doldu (NOSPACE).", en: "etcd has reached its quota (NOSPACE)." },
        MemberCut { tr: "{names}, etcd'nin çoğunluğuna ulaşamıyor.", en: "{names} cannot reach a majority of etcd." },
        MemberCutMore {
            tr: "Kopan taraf hiçbir şey yazamaz; bildikleri eskiyebilir.",
            en: "That side can write nothing, and what it knows may go stale.",
        },
        Expired { tr: "API sunucusu, bileşenlerin sertifikalarını reddediyor (401).", en: "The API server refuses the components' certificates (401)." },
        Unready { tr: "{name} podu çalışıyor, ama hazır değil.", en: "A pod of {name} runs, and is not ready." },
        Pressed { tr: "{names} düğümü darda: {word}.", en: "{names} runs short: {word}." },
        ManyPressed { tr: "{count} düğüm darda: {names}.", en: "{count} nodes run short: {names}." },
        PressedMore {
            tr: "Kubelet yer açmak için pod tahliye edebilir; yeni podlar buradan uzak tutulur.",
            en: "The kubelet may evict pods to make room; new pods are kept away.",
        },
        DnsAssumed { tr: "DNS'in çalıştığı varsayıldı.", en: "DNS is assumed to work." },
        Returned {
            tr: "Kubernetes {count} düğümün döndüğünü henüz bilmiyor.",
            en: "Nodes are back ({count}), and Kubernetes does not know yet.",
        },
        ReturnedMore {
            tr: "Makineler çalışıyor; yaşam sinyalleri ulaşınca yeniden Ready olacaklar.",
            en: "The machines are running; they are Ready again once their heartbeats arrive.",
        },
        MembersDown {
            tr: "etcd'nin {count} üyesi çalışmıyor; çoğunluk ayakta.",
            en: "Members of etcd are down ({count}); a majority is up.",
        },
        MembersDownMore { tr: "Yazmak için çoğunluk yeter; {count} üye daha durursa hiçbir şey yazılamaz.", en: "A write needs only a majority; with {count} more down, nothing can be written." },
        NoLeader { tr: "etcd'nin lideri yok.", en: "etcd has no leader." },
        NoLeaderMore { tr: "Bir üye seçimi kazanmadıkça hiçbir şey yazılamaz. Çalışan podlar etkilenmez.", en: "Nothing can be written until a member wins an election. Running pods run on." },
        NoMajority {
            tr: "etcd çoğunluğunu kaybetti; ayakta kalan üye: {alive}/{all}.",
            en: "etcd has lost its majority: {alive} of {all} member(s) (is|are) up.",
        },
        NoMember { tr: "etcd'nin hiçbir üyesi çalışmıyor.", en: "No member of etcd is running." },
        UnstartedMore { tr: "Hiçbir şey yazılamaz. Eklenen ama başlatılmayan üye de sayılır: {names}.", en: "Nothing can be written. Added but never started, and still counted: {names}." },
        NoMajorityMore { tr: "Hiçbir şey yazılamaz. Çalışan podlar etkilenmez.", en: "Nothing can be written. Running pods run on." },
        NoApi { tr: "API sunucusu yanıt vermiyor.", en: "No API server answers." },
        NoApiMore { tr: "Kümenin durumu okunamaz ve değiştirilemez. Çalışan podlar etkilenmez.", en: "Nobody can learn or change the state. Running pods run on." },
        NoScheduler {
            tr: "Lider zamanlayıcı yok: {count} pod düğüm bekliyor.",
            en: "No scheduler leads; pods without a node: {count}.",
        },
        IdleScheduler { tr: "Lider zamanlayıcı yok: yeni podlar yerleşemez.", en: "No scheduler leads: new pods find no node." },
        IdleControllers { tr: "Lider denetleyici yok: eksilen podların yerine yenisi gelmez.", en: "No controller manager leads: missing pods are not replaced." },
        IdleMore { tr: "Çalışan podlar bundan etkilenmez.", en: "Running pods run on." },
        NoRoom { tr: "{count} pod bekliyor: uygun düğümlerde yer yok.", en: "No eligible node has room; pods waiting: {count}." },
        NoRoomMore { tr: "{name} podu {cpu} çekirdek istiyor.", en: "A {name} pod requests {cpu} core(s)." },
        NoMemory { tr: "{count} pod bekliyor: uygun düğümlerin belleği yetmiyor.", en: "No eligible node has enough memory; pods waiting: {count}." },
        NoMatch {
            tr: "{count} pod bekliyor: hiçbir düğüm istenen koşullara uymuyor.",
            en: "No node meets their requirements; pods waiting: {count}.",
        },
        Placing { tr: "{count} pod düğüm bekliyor.", en: "Pods waiting for a node: {count}." },
        Overload { tr: "{name} podları yüke yetişemiyor.", en: "The {name} pods cannot keep up." },
        OverloadMore { tr: "İstekler sırada bekliyor; çok bekleyenler kayboluyor.", en: "Requests queue up; those that wait too long are lost." },
        OverloadScaler { tr: "HPA {secs} saniye sonra yeniden bakacak.", en: "The HPA syncs again in {secs} second(s)." },
        Losing { tr: "İstekler kayboluyor: son üç saniyede {lost} kayıp.", en: "Requests are being lost: {lost} in the last three seconds." },
        LastLoss { tr: "En son {secs} saniye önce bir istek kayboldu.", en: "The last lost request was {secs} second(s) ago." },
        LosingMore {
            tr: "Aynı sürede {served} istek yanıtlandı.",
            en: "Answered in the same time: {served}.",
        },
        Broken { tr: "{name} podu hazır değil: {word}.", en: "A pod of {name} is not ready: {word}." },
        AilingAmong { tr: "Küme genelinde {count} pod çalışamıyor.", en: "Pods that fail in the whole cluster: {count}." },
        RolloutStuck {
            tr: "Güncelleme ilerlemiyor; {old} sürümünün {ready} podu çalışmayı sürdürüyor.",
            en: "The update does not go on; running pods of {old}: {ready}.",
        },
        Asks { tr: "{name} oy istiyor.", en: "{name} asks for votes." },
        Probes { tr: "{name} soruyor: aday olsa oy alır mı?", en: "{name} asks first: would it get votes?" },
        AsksMore { tr: "{all} üyeli kümede lider olmak için {majority} oy gerekir.", en: "Whoever gets the votes of {majority} of {all} member(s) leads." },
        Leads { tr: "{name} lider; dönem {term}.", en: "{name} leads in term {term}." },
        LeadsMore { tr: "Yaşam sinyalleri seçim sayaçlarını sıfırlar.", en: "Its heartbeats reset the election timers." },
        Leaderless { tr: "Lider yok: süresi ilk dolan, aday olur.", en: "No leader: the first to time out becomes a candidate." },
        ShortQuota { tr: "{quota} kotası yeni {name} podlarına izin vermiyor.", en: "The quota {quota} allows no new {name} pods." },
        Short { tr: "Yeni {name} podları yaratılamıyor.", en: "No new {name} pods can be created." },
        ShortUntilRetry { tr: "Eksik {name} podları, denetleyicinin yeniden denemesini bekliyor.", en: "The missing {name} pods wait for their controller to try again." },
        ShortMore {
            tr: "İstenen pod: {wanted}; var olan: {have}.",
            en: "Pods wanted: {wanted}; pods there: {have}.",
        },
        Held { tr: "{node} boşaltılamıyor: {budget} bütçesi izin vermiyor.", en: "The budget {budget} holds the drain of {node}." },
        HeldMore {
            tr: "Yeterli sayıda pod sağlıklı olana dek kubectl yeniden dener.",
            en: "kubectl tries again until enough pods are healthy.",
        },
        Rollout { tr: "{name} güncelleniyor: {old} podlarının yerini {new} alıyor.", en: "{name} is being updated: {new} takes the place of {old}." },
        RolloutMore { tr: "Hazır pod: {ready}; istenen: {wanted}.", en: "Ready pods: {ready}; wanted: {wanted}." },
    }
}

crate::texts! {
    /// Screen reader text for the picture's symbols.
    pub enum PictureAltText {
        Beat { tr: "son yaşam sinyali {secs} s önce", en: "last heartbeat {secs} s ago" },
        GivesUp { tr: "{secs} s daha ses gelmezse Unknown sayılacak", en: "after {secs} s more of silence it will be Unknown" },
        LostHere { tr: "buraya gelen {all} isteğin {lost:part} kayboldu ¦ lost=0: buraya gelen isteklerin hiçbiri kaybolmadı ¦ all=1: buraya gelen tek istek kayboldu", en: "{lost} of {all} request(s) lost here" },
        Works { tr: "çalışıyor", en: "running" },
        Starts { tr: "başlıyor, %{percent}", en: "starts, {percent}%" },
        Ends { tr: "sonlanıyor", en: "ends" },
        Gone { tr: "makinesiyle birlikte durdu", en: "went down with its machine" },
        OnDownMachine { tr: "{status}; makinesi çalışmıyor", en: "{status}, and its machine is not running" },
    }
}

crate::texts! {
    /// The label before a fault's sentence, which a headline leaves out.
    pub enum PictureLogText {
        Fault { tr: "arıza", en: "fault" },
    }
}

crate::texts! {
    /// Clauses about a disruption, for the event log and the headline.
    #[non_exhaustive]
    pub enum DisruptionText {
        Preempted {
            tr: "{node} düğümündeki bir {name} podu, yerini daha öncelikli bir poda bıraktı (preemption)",
            en: "a pod of {name} on {node} was preempted for one of higher priority",
        },
        Drained { tr: "{node} boşaltılırken bir {name} podu tahliye edildi", en: "the drain of {node} evicted a pod of {name}" },
        Evicted { tr: "{node} düğümünden bir {name} podu tahliye edildi", en: "a pod of {name} was evicted from {node}" },
        KubeletEvicted { tr: "{node} düğümünün kubelet'i bir {name} podunu tahliye etti", en: "the kubelet of {node} evicted a pod of {name}" },
        ShutDown { tr: "{node} düzgünce kapatılırken bir {name} podu durduruldu", en: "the graceful shutdown of {node} stopped a pod of {name}" },
    }
}
