//! P045x and P046x: unknown or unsimulated flags, and invalid flag values.

super::codes! {
    UNKNOWN_SETTING = "P0451" {
        "`{name}` adlı bir ayar yok", "there is no setting called `{name}`";
        page: "Ayarlar, Kubernetes bileşenlerinin gerçek bayrak adlarıyla yazılır: \
               `node-monitor-grace-period`, `kube-scheduler.kube-api-qps`. Değiştirilebilen ayarları \
               `prova settings` listeler. Bir sürümün bütün öntanımlı değerleri için `settings` yerine \
               `cluster: (kubernetes: \"1.33\")` yazılır.",
              "Settings have the names of the components' real flags: `node-monitor-grace-period`, \
               `kube-scheduler.kube-api-qps`. `prova settings` lists those that can be changed. \
               For all defaults of a version write `cluster: (kubernetes: \"1.33\")` instead.";
    }
    BAD_SETTING = "P0452" {
        "`{name}` için {kind} bekleniyor, `{found}` yazılmış", "`{name}` expects {kind}, found `{found}`";
        help: "öntanımlı değeri {default}", "its default is {default}";
        page: "Her ayarın bir türü vardır: süreler birimiyle (\"50s\"), sayılar birimsiz, açılıp kapanan ayarlar \
               `true` ya da `false` olarak yazılır. Gerçek bileşenin kabul ettiği yazım da geçerlidir: \
               `election-timeout=1000`, `evictionHard.nodefs.available=10%`.",
              "Every setting has a type: durations with a unit (\"50s\"), numbers without one, switches as \
               `true` or `false`. The spelling of the real component works, too: `election-timeout=1000`, \
               `evictionHard.nodefs.available=10%`.";
    }
    SMALL_SETTING = "P0455" {
        "`{name}` en az {least} olmalı; `{found}` yazılmış", "`{name}` can be no less than {least}, found `{found}`";
        help: "öntanımlı değeri {default}", "its default is {default}";
        page: "Her sayısal ayarın bir alt sınırı vardır. Nanosaniyede bir yapılan bir iş, kümeye başka iş yapacak \
               zaman bırakmaz ve belleği doldurur. Kapatılabilen bir iş `0s` ile kapanır: \
               `etcd-compaction-interval` gibi.",
              "Every numeric setting has a minimum. Work that is done every nanosecond leaves a cluster no time \
               for anything else, and fills the memory. What can be switched off is off at `0s`, such as \
               `etcd-compaction-interval`.";
    }
    AMBIGUOUS_SETTING = "P0453" {
        "`{name}` birden çok bileşende var; bileşeni de yazın", "several components have `{name}`; write the component too";
        page: "Aynı adlı bayrak birden çok bileşende bulunabilir (`kube-api-qps` gibi). Bu durumda bileşenin adı \
               başa yazılır: `kube-scheduler.kube-api-qps`.",
              "Several components may have a flag of the same name (such as `kube-api-qps`). Then the \
               component comes first: `kube-scheduler.kube-api-qps`.";
    }
    ONLY_RBAC_CHECKED = "P0454" {
        "`can` ve `who_can` yalnızca rollere bakar; bu kümede başka yetkilendirme kipleri de var: {mode}",
        "`can` and `who_can` look at roles alone; in this cluster others decide, too: {mode}";
        help: "izni bir komutla deneyin ve sonucu için bir beklenti yazın",
              "try it with a command, and write an expectation about its result";
        page: "`authorization-mode` içinde Node ve RBAC dışında bir ad varsa (ABAC, Webhook, AlwaysAllow, \
               AlwaysDeny), bir iznin olup olmadığını yalnızca API sunucusu bilir.",
              "If `authorization-mode` names others than Node and RBAC (ABAC, Webhook, AlwaysAllow, \
               AlwaysDeny), only the API server knows whether somebody may do something.";
    }
    NO_AUDIT_LOG = "P0456" {
        "bu kümede denetim kaydı tutulmuyor; `audited` hiçbir zaman gerçekleşmez",
        "this cluster keeps no audit trail, so `audited` never holds";
        help: "`cluster.settings` içinde `audit-policy-file` ile bir politika verin", "give a policy with `audit-policy-file` in `cluster.settings`";
        page: "API sunucusu kimin ne yaptığını ancak bir denetim politikası (`audit.k8s.io/v1`, `Policy`) varsa \
               yazar. Politika, `audit-policy-file` ayarına YAML olarak yazılır.",
              "The API server records who did what only if it has an audit policy (`audit.k8s.io/v1`, \
               `Policy`). The setting `audit-policy-file` takes it as YAML.";
    }
    NOT_SIMULATED = "P0457" {
        "`{name}`, {component} bileşeninde gerçekten bulunan bir {what}; ancak Prova bunu benzetmiyor",
        "`{name}` is a real {what} of {component}, but Prova does not simulate it";
        help: "bunu kaldırın; benzetilen ayarları `prova settings` listeler",
              "remove it; `prova settings` lists the settings that are simulated";
        page: "Ad doğru yazılmış, ancak bu ayarın Prova'da bir karşılığı yok. Prova böyle bir ayarı sessizce yok \
               saymaz; yoksa koşu, hiç denenmemiş bir ayarı denemiş gibi görünürdü.",
              "The name is spelled correctly, but Prova has nothing that it could change. Prova does not \
               ignore such a setting, because the run would then seem to have tested it.";
    }
    VALUE_NOT_SIMULATED = "P0458" {
        "`{name}` gerçek bir kümede `{found}` olabilir; ancak Prova bu değeri benzetmiyor",
        "`{name}` can be `{found}` in a real cluster, but Prova does not simulate this value";
        help: "şöyle yazın: {kind}", "write {kind}";
        page: "Bazı ayarların yalnızca bir biçimi benzetilir. Örneğin bellek için tahliye eşiği miktar olarak \
               (`500Mi`), disk ve süreçler için tam sayı yüzde olarak (`10%`) yazılır.",
              "Only one form of some settings is simulated. For example, an eviction threshold is an amount \
               for memory (`500Mi`), and a whole percentage for disks and processes (`10%`).";
    }
    DOES_NOT_START = "P0459" {
        "gerçek {component} bu ayarlarla açılmaz: {found}", "a real {component} does not start with {found}";
        help: "{rule}", "{rule}";
        page: "Bileşenler açılırken ayarlarının birbirine uyup uymadığını denetler. Yazmadığınız ayarlar \
               öntanımlı değerleriyle hesaba katılır; bu değerleri `prova settings` gösterir.",
              "At startup a component checks that its settings go together. Settings that you did not write \
               count with their defaults, which `prova settings` shows.";
    }
    LARGE_SETTING = "P0460" {
        "`{name}` en çok {most} olabilir; `{found}` yazılmış", "`{name}` can be no more than {most}, found `{found}`";
        help: "gerçek {component} daha büyük bir değerle açılmaz; öntanımlı değeri {default}",
              "a real {component} does not start with more; the default is {default}";
        page: "Gerçek bileşen bu ayarın üst sınırını açılırken denetler ve sınır aşılmışsa durur. Örneğin etcd, \
               50 saniyeden uzun bir seçim zaman aşımını kabul etmez.",
              "The real component checks the upper limit of this setting at startup, and exits if it is \
               exceeded. For example, etcd refuses an election timeout of more than 50 seconds.";
    }
    BAD_LIST = "P0461" {
        "`{name}` listesindeki `{found}` öğesi okunamıyor", "cannot read the item `{found}` of `{name}`";
        help: "şöyle yazın: `{name}={example}`", "write it like `{name}={example}`";
        page: "Liste alan bayraklarda öğeler virgülle ayrılır. Tahliye eşiklerinde ad ile değer arasına `<`, \
               öteki listelerde `=` yazılır.",
              "The items of a list are separated by commas. An eviction threshold has `<` between its name \
               and its value; the other lists have `=`.";
    }
    UNKNOWN_ITEM = "P0462" {
        "Prova `{name}` adlı bir {what} tanımıyor", "Prova knows no {what} called `{name}`";
        help: "benzetilenleri `prova settings` listeler", "`prova settings` lists what is simulated";
        page: "Prova, Kubernetes 1.31 ile 1.34'teki adları ve sonraki sürümlerde eklenenlerin bir bölümünü tanır. \
               Bu ad ya yanlış yazılmış ya da başka bir sürüme ait; her iki durumda da benzetilmez.",
              "Prova knows the names of Kubernetes 1.31 and 1.34, and some of later versions. This name is \
               misspelled or belongs to another version; either way it is not simulated.";
    }
    IGNORED_SETTING = "P0463" {
        "`{other}` varken `{name}` etkisiz kalıyor", "`{name}` has no effect with `{other}`";
        page: "Aynı ayar iki ayrı adla yazılmışsa değerlerden yalnızca biri geçerli olur. kube-proxy de \
               yalnızca çalıştığı kipin ayarlarını okur.",
              "If one setting is written under two names, only one of the values counts. Likewise, \
               kube-proxy reads only the settings of the mode in which it runs.";
    }
    MILLI_CPU = "P0464" {
        "`{name}` için yazılan `{found}`, {found} çekirdek değil {found}m olarak okunuyor",
        "`{found}` for `{name}` is read as {found}m, not as whole cores";
        help: "çekirdeği kastediyorsanız `{found}000m` yazın", "for cores, write `{found}000m`";
        page: "Bu ayarda birimsiz bir tam sayı, çekirdeğin binde biri demektir; gerçek kubelet ise onu çekirdek \
               olarak okur. `500m` ve `0.5` ikisinde de aynı anlama gelir.",
              "In this setting a bare integer means thousandths of a core, whereas a real kubelet reads it \
               as cores. `500m` and `0.5` mean the same to both.";
    }
}

crate::texts! {
    /// Where a setting's name comes from.
    pub enum SettingOrigin {
        Flag { tr: "bayrak", en: "flag" },
        Field { tr: "yapılandırma alanı", en: "configuration field" },
        FeatureGate { tr: "özellik kapısı", en: "feature gate" },
        AdmissionPlugin { tr: "giriş denetimi eklentisi", en: "admission plugin" },
        Prova { tr: "Prova'ya özgü", en: "Prova's own" },
    }
}

crate::texts! {
    /// The expected format of a setting whose real flag has a special syntax.
    pub enum FlagFormat {
        Millis { tr: "milisaniye (1000) ya da süre (\"1s\")", en: "milliseconds (1000) or a duration (\"1s\")" },
        Seconds { tr: "saniye (40) ya da süre (\"40s\")", en: "seconds (40) or a duration (\"40s\")" },
        Percent { tr: "tam sayılı bir yüzde (10%)", en: "a whole percentage such as 10%" },
        Quantity { tr: "250m ya da 512Mi gibi bir miktar", en: "a quantity such as 250m or 512Mi" },
        Cloud { tr: "`external` ya da boş bir değer", en: "`external` or an empty value" },
        AtMost { tr: "en çok {most}", en: "at most {most}" },
    }
}

crate::texts! {
    /// A rule that a real component checks at startup.
    pub enum StartupRule {
        PluginsOverlap { tr: "bir eklenti hem açık hem kapalı olamaz", en: "a plugin cannot be both enabled and disabled" },
        Seats {
            tr: "API Priority and Fairness açıkken iki sınırın toplamı pozitif olmalı",
            en: "with priority and fairness, the sum of both limits must be positive",
        },
        DuplicateMode { tr: "her kip yalnızca bir kez yazılabilir", en: "each mode can be named only once" },
        Abac {
            tr: "ABAC kipi ile `authorization-policy-file` birlikte verilmeli",
            en: "the mode ABAC and `authorization-policy-file` must be given together",
        },
        Webhook { tr: "`authorization-mode` içine Webhook ekleyin", en: "add Webhook to `authorization-mode`" },
        Oidc {
            tr: "`oidc-issuer-url` ile `oidc-client-id` birlikte verilmeli",
            en: "`oidc-issuer-url` and `oidc-client-id` must be given together",
        },
        Https { tr: "adres `https://` ile başlamalı", en: "the URL must begin with `https://`" },
        LeaseDuration {
            tr: "kira süresi, yenileme süresinden uzun olmalı",
            en: "the lease duration must be longer than the renew deadline",
        },
        RenewDeadline {
            tr: "yenileme süresi, deneme aralığının 1,2 katından uzun olmalı",
            en: "the renew deadline must be longer than 1.2 retry periods",
        },
        Backoff {
            tr: "ilk bekleme, en uzun beklemeyi aşamaz",
            en: "the initial backoff cannot be longer than the maximum",
        },
        Shutdown {
            tr: "kritik podlara ayrılan süre `shutdownGracePeriod` değerini aşamaz",
            en: "the period for critical pods cannot be longer than `shutdownGracePeriod`",
        },
        ZeroOrSecond { tr: "süre ya sıfır ya da en az 1s olmalı", en: "the period must be zero or at least 1s" },
        LeaseTicks {
            tr: "okuma kirası etcd'nin saat tıklarıyla ölçülür; `raft.election_timeout` yerine `election-timeout` kullanın",
            en: "a read lease counts etcd's ticks; use `election-timeout` in place of `raft.election_timeout`",
        },
        SoftGrace {
            tr: "yumuşak eşik için bir süre de verin: `eviction-soft-grace-period=memory.available=1m`",
            en: "a soft threshold needs a grace period: `eviction-soft-grace-period=memory.available=1m`",
        },
    }
}

crate::texts! {
    /// The expected type of a setting, as shown in messages.
    pub enum SettingTypeName {
        Duration { tr: "süre (\"50s\")", en: "a duration (\"50s\")" },
        Count { tr: "tam sayı", en: "a whole number" },
        Number { tr: "sayı", en: "a number" },
        Moment {
            tr: "tarih ve saat, örneğin `2026-03-29T01:55:00+01:00`",
            en: "a date and a time such as `2026-03-29T01:55:00+01:00`"
        },
        Switch { tr: "`true` ya da `false`", en: "`true` or `false`" },
        Addresses { tr: "10.96.0.0/12 gibi bir adres aralığı", en: "a range such as 10.96.0.0/12" },
        Ports { tr: "30000-32767 gibi bir port aralığı", en: "a range such as 30000-32767" },
        ProxyMode { tr: "iptables, nftables ya da ipvs", en: "iptables, nftables or ipvs" },
        IpvsScheduler {
            tr: "rr (sırayla) ya da sh (istemcinin adresine göre)",
            en: "rr (round robin) or sh (source hashing)",
        },
        Word { tr: "boşluksuz bir sözcük", en: "a word without spaces" },
        Words { tr: "virgülle ayrılmış sözcükler", en: "words with commas between them" },
        Modes {
            tr: "virgülle ayrılmış Node, RBAC, ABAC, Webhook, AlwaysAllow, AlwaysDeny",
            en: "Node, RBAC, ABAC, Webhook, AlwaysAllow, AlwaysDeny with commas between them",
        },
        Tokens {
            tr: "token,user,uid,\"group1,group2\" gibi satırlar",
            en: "lines such as token,user,uid,\"group1,group2\"",
        },
        Policies {
            tr: "her biri bir ABAC Policy olan JSON satırları",
            en: "lines of JSON, each an ABAC Policy",
        },
        AuditPolicy { tr: "`audit.k8s.io/v1` sürümünden bir Policy", en: "a Policy of audit.k8s.io/v1" },
        Profiles {
            tr: "`siki: NodeResourcesFitArgs.scoringStrategy=MostAllocated ImageLocality.weight=5 disabled=PodTopologySpread; digeri: …` gibi profiller",
            en: "profiles such as tight: NodeResourcesFitArgs.scoringStrategy=MostAllocated ImageLocality.weight=5 disabled=PodTopologySpread; another: …",
        },
        Plugins {
            tr: "giriş denetimi eklentilerinin virgülle ayrılmış adları, örneğin LimitRanger,PodSecurity",
            en: "names of admission plugins with commas between them, such as LimitRanger,PodSecurity",
        },
        Network {
            tr: "`calico` (ağ politikalarını uygular) ya da `flannel` (uygulamaz)",
            en: "calico (enforces network policies) or flannel (does not)",
        },
        TimeoutRange {
            tr: "`none` ya da `150ms..300ms` gibi bir aralık (önce kısa olan; ikisi de 2ms ile 50s arasında)",
            en: "none, or a range such as 150ms..300ms, the shorter first, both from 2ms to 50s",
        },
        ElectionTimer {
            tr: "`etcd` (sayaç her yeni dönemde sıfırlanır) ya da `paper` (sıfırlanmaz)",
            en: "etcd (every new term restarts the timer) or paper (it does not)",
        },
        Distribution {
            tr: "en çok 1m olmak üzere bir süre (`3ms`), bir aralık (`1ms..6ms`) ya da ortanca ve %100–%1000 arası yayılım (`3ms~150%`)",
            en: "up to 1m: a duration (3ms), a range (1ms..6ms), or a median and a spread from 100% to 1000% (3ms~150%)",
        },
        ReadOnly {
            tr: "`safe` (okumayı çoğunluk onaylar) ya da `lease` (saate güvenilir)",
            en: "safe (a quorum confirms reads) or lease (the clock does)",
        },
        Bug {
            tr: "`none` ya da `prova run --help` çıktısındaki etcd kusurlarından biri, örneğin commit-old-term",
            en: "none, or a bug of etcd that `prova run --help` lists, such as commit-old-term",
        },
        Strategy {
            tr: "LeastAllocated, MostAllocated ya da RequestedToCapacityRatio:0=0,100=10 (doluluk=puan, artan sırada)",
            en: "LeastAllocated, MostAllocated, or RequestedToCapacityRatio:0=0,100=10 (utilisation=score, rising)",
        },
    }
}
