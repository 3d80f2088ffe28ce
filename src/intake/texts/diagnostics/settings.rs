//! P045x: flags that no component has, or values that they cannot hold.

super::codes! {
    UNKNOWN_SETTING = "P0451" {
        "`{name}` adlı bir ayar yok", "there is no setting called `{name}`";
        page: "Ayarlar, Kubernetes bileşenlerinin gerçek bayrak adlarıyla yazılır: \
               `node-monitor-grace-period`, `kube-scheduler.kube-api-qps`. Yalnızca Prova'nın benzettiği \
               sabitler değiştirilebilir. Bir sürümün bütün öntanımlı değerleri için `settings` yerine \
               `cluster: (kubernetes: \"1.33\")` yazılır.",
              "Settings have the names of the components' real flags: `node-monitor-grace-period`, \
               `kube-scheduler.kube-api-qps`. Only constants that Prova simulates can be changed. \
               For all defaults of a version write `cluster: (kubernetes: \"1.33\")` instead.";
    }
    BAD_SETTING = "P0452" {
        "`{name}` için {kind} bekleniyor, `{found}` yazılmış", "`{name}` expects {kind}, found `{found}`";
        help: "öntanımlı değeri {default}", "its default is {default}";
        page: "Her ayarın bir türü vardır: süreler birimiyle (\"50s\"), sayılar birimsiz, anahtarlar `true` \
               ya da `false` olarak yazılır.",
              "Every setting has a type: durations with a unit (\"50s\"), numbers without one, switches as \
               `true` or `false`.";
    }
    SMALL_SETTING = "P0455" {
        "`{name}` en az {least} olabilir, `{found}` yazılmış", "`{name}` can be no less than {least}, found `{found}`";
        help: "öntanımlı değeri {default}", "its default is {default}";
        page: "Her büyüklüğün anlamlı bir en küçük değeri vardır. Nanosaniyede bir yapılan bir iş, kümeye başka iş \
               yapacak zaman bırakmaz ve belleği doldurur. Kapatılabilen bir iş `0s` ile kapanır: \
               `etcd-compaction-interval` gibi.",
              "Every quantity has a least value that makes sense. Work that is done every nanosecond leaves a cluster \
               no time for anything else, and fills the memory. What can be switched off is off at `0s`, such as \
               `etcd-compaction-interval`.";
    }
    AMBIGUOUS_SETTING = "P0453" {
        "`{name}` birden çok bileşende var; bileşeni de yazın", "several components have `{name}`; write the component too";
        page: "Aynı adlı bayrak birden çok bileşende bulunabilir (`kube-api-qps` gibi). Böyle durumda \
               bileşenin adı başa yazılır: `kube-scheduler.kube-api-qps`.",
              "Several components may have a flag of the same name (such as `kube-api-qps`). Then the \
               component comes first: `kube-scheduler.kube-api-qps`.";
    }
    ROLES_ALONE = "P0454" {
        "`can` ve `who_can` yalnızca rollere bakar; bu kümede başkaları da karar veriyor: {mode}",
        "`can` and `who_can` look at roles alone; in this cluster others decide, too: {mode}";
        help: "izni bir komutla deneyin ve sonucunu bekleyin", "try it with a command, and expect what comes of it";
        page: "`authorization-mode` içinde Node ve RBAC dışında bir ad varsa (ABAC, Webhook, AlwaysAllow, \
               AlwaysDeny), bir iznin olup olmadığını yalnızca API sunucusu bilir.",
              "If `authorization-mode` names others than Node and RBAC (ABAC, Webhook, AlwaysAllow, \
               AlwaysDeny), only the API server knows whether somebody may do something.";
    }
    NO_TRAIL = "P0456" {
        "bu kümede denetim kaydı tutulmuyor; `audited` hiçbir zaman gerçekleşmez",
        "this cluster keeps no audit trail, so `audited` never holds";
        help: "`cluster.settings` içinde `audit-policy-file` ile bir politika verin", "give a policy with `audit-policy-file` in `cluster.settings`";
        page: "API sunucusu kimin ne yaptığını ancak bir denetim politikası (`audit.k8s.io/v1`, `Policy`) varsa \
               yazar. Politika, `audit-policy-file` ayarına YAML olarak yazılır.",
              "The API server writes down who did what only if it has an audit policy (`audit.k8s.io/v1`, \
               `Policy`). The setting `audit-policy-file` takes it as YAML.";
    }
}

crate::texts! {
    /// What a setting holds, as an argument of messages.
    pub enum Kind {
        Duration { tr: "süre (\"50s\")", en: "a duration (\"50s\")" },
        Count { tr: "tam sayı", en: "a whole number" },
        Number { tr: "sayı", en: "a number" },
        Moment {
            tr: "tarih ve saat, örneğin `2026-03-29T01:55:00+01:00`",
            en: "a date and a time such as `2026-03-29T01:55:00+01:00`"
        },
        Switch { tr: "`true` ya da `false`", en: "`true` or `false`" },
        Addresses { tr: "10.96.0.0/12 gibi bir adres aralığı", en: "a range such as 10.96.0.0/12" },
        Ports { tr: "30000-32767 gibi bir kapı aralığı", en: "a range such as 30000-32767" },
        ProxyMode { tr: "iptables, nftables ya da ipvs", en: "iptables, nftables or ipvs" },
        IpvsScheduler {
            tr: "rr (sırayla) ya da sh (istemcinin adresine göre)",
            en: "rr (round robin) or sh (source hashing)",
        },
        AtLeast { tr: "en az {least}", en: "at least {least}" },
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
        Strategy {
            tr: "LeastAllocated, MostAllocated ya da RequestedToCapacityRatio:0=0,100=10 (doluluk=puan, artan sırada)",
            en: "LeastAllocated, MostAllocated, or RequestedToCapacityRatio:0=0,100=10 (utilisation=score, rising)",
        },
    }
}
