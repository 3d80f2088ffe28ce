//! Messages of `prova ask` about the cluster dump itself.

crate::texts! {
    /// Messages about the contents and the limitations of a cluster dump.
    pub enum DumpText {
        FromManifests {
            tr: "Elinizde yalnızca bildirim dosyaları varsa küme gerekmez. Prova onları benzetilmiş bir kümede çalıştırır; o kümenin dökümünü alıp sorun:\n  prova kubectl {files} -- {get} kume.yaml\n  prova ask kume.yaml",
            en: "If you have only manifests, you need no cluster. Prova runs them on a simulated one; dump that, and ask about the dump:\n  prova kubectl {files} -- {get} cluster.yaml\n  prova ask cluster.yaml",
        },
        HowToDump {
            tr: "Bir kümenin dökümünü alan komutu `prova ask --how` yazar.",
            en: "`prova ask --how` prints the command that dumps a cluster.",
        },
        MissingKinds {
            tr: "Dökümde şu türlerden hiç nesne yok: {names}. Kümede varsa yanıtı değiştirebilirler (prova ask --how).",
            en: "The dump has no {names}. If the cluster has any, they can change the answer (prova ask --how).",
        },
        Mutated {
            tr: "Giriş denetiminin yaptığı eklemeler ({changes}) şu iş yüklerinin yeni podlarına da uygulanır: {names}.",
            en: "New pods get what admission added ({changes}) to the pods of {names}.",
        },
        UnobservedInjection {
            tr: "Şu ad alanları sidecar eklenmesini istiyor, ama dökümde bunun örneği yok; yeni podlara sidecar eklenmez: {names}.",
            en: "New pods get no sidecar in these namespaces, which request injection, because no pod of the dump shows one: {names}.",
        },
        ExternalChecks {
            tr: "Sunucusu ya da parametreleri dökümde olmayan şu webhook ve politikalar her isteği kabul eder: {names}.",
            en: "These webhooks and policies admit everything, because their servers or parameters are not in the dump: {names}.",
        },
        HookUnknown {
            tr: "preStop kancası hemen biterse istekler kaybolur; gerçekte ne kadar sürdüğü bilinmiyor",
            en: "requests are lost if the preStop hook ends at once, and its real duration is unknown",
        },
    }
}
