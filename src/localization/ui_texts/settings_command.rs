//! The texts of `prova settings`.

crate::texts! {
    #[non_exhaustive]
    pub enum SettingsCommandText {
        About {
            tr: "Benzetilen ayarları öntanımlı değerleri ve kaynaklarıyla listeler",
            en: "List the simulated settings with their defaults and sources",
        },
        Filter {
            tr: "bileşen ya da ayar adının bir parçası: etcd, eviction",
            en: "Part of the name of a component or setting: etcd, eviction",
        },
        Name { tr: "AD", en: "NAME" },
        Default { tr: "ÖNTANIMLI", en: "DEFAULT" },
        Kind { tr: "TÜR", en: "KIND" },
        Source { tr: "KAYNAK", en: "SOURCE" },
        Also { tr: "öteki adı: {names}", en: "also: {names}" },
        NotSimulated { tr: "Gerçekte olup benzetilmeyenler:", en: "Real, but not simulated:" },
        Summary {
            tr: "Benzetilen ayar: {count} (Prova'ya özgü: {own}). Öntanımlı değerler Kubernetes {version} içindir.",
            en: "Simulated settings: {count} (Prova's own: {own}). Defaults are those of Kubernetes {version}.",
        },
        Nothing { tr: "Adında `{filter}` geçen bir ayar yok.", en: "No setting has `{filter}` in its name." },
    }
}
