//! Texts of the flow diagrams: box labels, and the headline of each diagram.
//!
//! Names are placeholders and are never inflected; Turkish suffixes attach to the following noun.

crate::texts! {
    /// The diagram of authentication, authorization and admission.
    pub enum AccessControlFlowText {
        Caller { tr: "istemci", en: "caller" },
        Nobody { tr: "bilinmiyor", en: "unknown" },
        Who { tr: "kimlik", en: "identity" },
        May { tr: "yetki", en: "rights" },
        Known { tr: "tanındı", en: "known" },
        Anonymous { tr: "anonim", en: "anonymous" },
        NotKnown { tr: "tanınmadı", en: "not known" },
        Allowed { tr: "izinli", en: "allowed" },
        NotAllowed { tr: "izin yok", en: "not allowed" },
        Changed { tr: "değiştirdi", en: "changed it" },
        MoreFields { tr: "ve {count} alan daha", en: "and {count} more" },
        Written { tr: "yazıldı", en: "written" },
        Read { tr: "okundu", en: "read" },
        Revision { tr: "revizyon {revision}", en: "revision {revision}" },
        SaysWho {
            tr: "Sunucu, istemcinin kimliğini doğrulayamadı: istek ilk bekçiden döndü.",
            en: "The server could not identify the caller: authentication rejected the request.",
        },
        SaysMay {
            tr: "{user} kullanıcısının buna izni yok: istek ikinci bekçiden döndü.",
            en: "{user} may not do this: authorization rejected the request.",
        },
        SaysAdmission {
            tr: "İzin var, ama giriş denetimi kabul etmedi: istek üçüncü bekçiden döndü.",
            en: "The caller is authorized, but admission rejected the request.",
        },
        SaysQueue {
            tr: "Sunucu dolu: istek kuyrukta reddedildi.",
            en: "The server is busy: the request was rejected at its queue.",
        },
        SaysInvalid {
            tr: "İstek geçerli değil: etcd'ye bir şey yazılmadı.",
            en: "The request is not valid: nothing was written to etcd.",
        },
        SaysFailed {
            tr: "İstek bekçilerden geçti, ama hatayla sonuçlandı: {reason}.",
            en: "The request passed every check, but it failed: {reason}.",
        },
        SaysRead {
            tr: "Okuma isteği ilk iki bekçiden geçti; okumalar üçüncüye uğramaz.",
            en: "The read was authenticated and authorized; reads skip admission.",
        },
        SaysPassed { tr: "İstek üç bekçiden de geçti.", en: "The request was authenticated, authorized and admitted." },
        SaysWritten {
            tr: "İstek üç bekçiden de geçti ve etcd'ye yazıldı.",
            en: "The request passed every check and was written to etcd.",
        },
        SaysChanged {
            tr: "İstek üç bekçiden de geçti; giriş denetimi nesneyi değiştirdi.",
            en: "The request passed every check; admission mutated the object.",
        },
        SentFor { tr: "Bu istek neden gönderildi?", en: "Why was this request sent?" },
    }
}

crate::texts! {
    /// The diagram of a client request, from DNS lookup to response.
    pub enum RequestFlowText {
        Client { tr: "istemci", en: "client" },
        Via { tr: "ara pod", en: "in flight" },
        Router { tr: "yönlendirici", en: "router" },
        Container { tr: "konteyner", en: "container" },
        NotCome { tr: "gelmedi", en: "none" },
        Cached { tr: "önbellekten", en: "cached" },
        Found { tr: "bulundu", en: "found" },
        NoName { tr: "ad yok", en: "no name" },
        Outward { tr: "dış ad", en: "outside" },
        Silent { tr: "yanıt yok", en: "no answer" },
        Open { tr: "açık", en: "open" },
        Shut { tr: "kapalı", en: "closed" },
        NoAddress { tr: "adres yok", en: "no address" },
        Among { tr: "{count} uçtan biri", en: "1 of {count}" },
        NoEnd { tr: "uç yok", en: "no endpoint" },
        Dropped { tr: "düşürdü", en: "dropped" },
        Refuses { tr: "reddetti", en: "refused" },
        Reached { tr: "ulaştı", en: "reached" },
        SaysName {
            tr: "Son kaybolan isteğin aradığı ad çözülemedi: {why}.",
            en: "The name in the last lost request did not resolve: {why}.",
        },
        SaysDoor {
            tr: "Son kaybolan istek içeri alınmadı: {why}.",
            en: "The last lost request did not get in: {why}.",
        },
        SaysRule {
            tr: "Son kaybolan isteği poda yönlendirecek kural yoktu: {why}.",
            en: "No rule led the last lost request to a pod: {why}.",
        },
        SaysPolicy {
            tr: "Son kaybolan isteğin paketlerini {policy} adlı NetworkPolicy düşürdü.",
            en: "The NetworkPolicy {policy} dropped the packets of the last lost request.",
        },
        SaysPod {
            tr: "Son kaybolan istek {pod} hedefine gönderilmişti: {why}.",
            en: "The last lost request was sent to {pod}: {why}.",
        },
        SaysServed {
            tr: "Son istek yerine ulaştı; yanıt {took} sonra geldi.",
            en: "The last request was served in {took}.",
        },
        NoneLost {
            tr: "Bu istemcinin hiçbir isteği kaybolmadı.",
            en: "This client has lost no request.",
        },
        Answerer { tr: "Son yanıtı veren pod", en: "The pod that answered last" },
    }
}

crate::texts! {
    /// The diagram of a controller's watch, work queue and workers.
    pub enum ControllerFlowText {
        Watch { tr: "değişimi", en: "tells what" },
        Watches { tr: "API sunucusu", en: "API server" },
        Tells { tr: "bildirir", en: "has changed" },
        Queue { tr: "kuyruk", en: "queue" },
        Empty { tr: "boş", en: "empty" },
        Later { tr: "yine: {at}", en: "again: {at}" },
        Workers { tr: "işçiler", en: "workers" },
        Idle { tr: "boşta", en: "idle" },
        Last { tr: "son iş", en: "last sync" },
        Done { tr: "bitti", en: "done" },
        Failed { tr: "başarısız", en: "failed" },
        Ago { tr: "{span} önce", en: "{span} ago" },
        Everything { tr: "(hepsi)", en: "(all)" },
        Zone { tr: "bölge {zone}", en: "zone {zone}" },
        Nodes { tr: "(bütün düğümler)", en: "(all nodes)" },
        SaysBusy {
            tr: "{name} denetleyicisi çalışıyor: {waiting} nesne kuyrukta, {working} nesne işleniyor.",
            en: "The {name} controller is busy: {waiting} queued, {working} in progress.",
        },
        SaysFailed {
            tr: "{name} denetleyicisi son işini bitiremedi; yeniden deneyecek.",
            en: "The {name} controller could not finish its last sync; it will try again.",
        },
        SaysIdle {
            tr: "{name} denetleyicisinin kuyruğu boş; bir değişiklik bekliyor.",
            en: "The queue of the {name} controller is empty; it waits for a change.",
        },
        WhyLast {
            tr: "Son işlediği nesne: {key} ({span} önce).",
            en: "It last synced {key} ({span} ago).",
        },
        WhyStory { tr: "O nesnenin son değişimi ve nedenleri:", en: "The last change of that object, and its causes:" },
        WhyNever {
            tr: "Henüz bitirdiği bir iş yok: denetleyici yalnızca kuyruğuna giren nesneleri işler.",
            en: "It has finished no work yet: a controller syncs only the keys that enter its queue.",
        },
    }
}

crate::texts! {
    /// The diagram of how an object is encrypted and stored in etcd.
    pub enum StorageFlowText {
        Server { tr: "API sunucusu", en: "API server" },
        Encryption { tr: "şifreleme", en: "encryption" },
        Without { tr: "yok", en: "none" },
        Encrypts { tr: "şifreledi", en: "encrypted" },
        Disk { tr: "disk", en: "disk" },
        Readable { tr: "okunur", en: "readable" },
        Unreadable { tr: "okunamaz", en: "unreadable" },
        SaysTree {
            tr: "Kümenin bütün durumu bu ağaçta: her nesne bir anahtar.",
            en: "This tree is the whole state of the cluster: every object is a key.",
        },
        SaysSecrets {
            tr: "{count} Secret diskte şifresiz: diske erişen herkes okuyabilir.",
            en: "Unencrypted Secrets on the disk: {count}. Anyone who can read the disk can read them.",
        },
        SaysPlain {
            tr: "Bu değer diske şifresiz yazıldı: diske erişen okuyabilir.",
            en: "This value was written to the disk unencrypted: anyone who can read the disk can read it.",
        },
        SaysSealed {
            tr: "API sunucusu bu değeri şifreledi: diske erişen okuyamaz.",
            en: "The API server encrypted this value: it cannot be read from the disk.",
        },
        WhyNewest {
            tr: "Bu klasörde en son şu anahtar yazıldı: {key}",
            en: "The key that was written last in this folder: {key}",
        },
        WhyWritten {
            tr: "Son yazıldığı revizyon: {revision}. Nesnenin kayda değer son değişimi ve nedenleri:",
            en: "It was last written at revision {revision}. The object's last notable change, and its causes:",
        },
        WhyRoutine {
            tr: "Son yazıldığı revizyon: {revision}. Bu anahtarın kayda değer bir değişimi görülmedi.",
            en: "It was last written at revision {revision}. No notable change of this key was seen.",
        },
        WhyMany {
            tr: "Bu klasörde çok fazla anahtar var; klasörü açıp birini seçin.",
            en: "This folder has too many keys; open it and choose one.",
        },
    }
}

crate::texts! {
    /// The diagram of manual service discovery on a machine without Kubernetes.
    pub enum AddressTableText {
        Machine { tr: "makine", en: "machine" },
        Seeks { tr: "aranan: {service}", en: "seeks {service}" },
        Table { tr: "adres tablosu", en: "table of addresses" },
        Typed { tr: "elle yazılmış", en: "typed by hand" },
        There { tr: "o adreste", en: "who is there" },
        Nobody { tr: "kimse yok", en: "nobody" },
        SaysStale {
            tr: "Tablodaki {service} adresi eskimiş: orada artık kimse yok.",
            en: "The address of {service} in the table is out of date: nobody is there any more.",
        },
        SaysFresh {
            tr: "Bu makine ötekileri elle yazılmış bir tablodan bulur; şimdilik her adres doğru.",
            en: "This machine finds others by a table that somebody typed; so far every address is right.",
        },
        WhyOff {
            tr: "{machine} çalışmıyor. Kubernetes olmadığı için konteynerleri başka makineye taşınmaz.",
            en: "{machine} is down. There is no Kubernetes: nothing moves its containers elsewhere.",
        },
        WhyDown {
            tr: "Çalışmayanlar: {names}. Kubernetes yok: onları ancak nöbetçi ya da onun betiği başlatır.",
            en: "Not running: {names}. There is no Kubernetes: only the person on duty or a script starts them.",
        },
        WhyRuns {
            tr: "{name} çalışıyor. Kubernetes yok: burada çalışan her şeyi nöbetçi ya da onun betiği başlattı.",
            en: "{name} runs. There is no Kubernetes: the person on duty or a script started all that runs here.",
        },
        Happened { tr: "Olanlar, en yenisi üstte", en: "What happened, the newest on top" },
    }
}
