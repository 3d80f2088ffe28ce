//! Texts of the etcd view: keys, and values as stored on disk.

use crate::LocalizedText;

/// The view's name.
pub const NAME: LocalizedText = LocalizedText { tr: "etcd", en: "etcd" };

/// The help text of the view.
pub const HINT: LocalizedText = LocalizedText {
    tr: "Kümenin bütün durumu buradadır: her nesne /registry altında bir anahtardır. Enter bir klasörü ya da anahtarı açar; {key_filter} ad arar. Şifreleme kapalıysa diski okuyabilen, Secret'ları da okur.",
    en: "The whole state of the cluster: every object is a key below /registry. Enter opens a folder or a key; {key_filter} looks for a name. Without encryption anyone who can read the disk can read Secrets.",
};

crate::texts! {
    /// Labels of the etcd key browser.
    pub enum EtcdViewText {
        Title { tr: "{path} · {count} anahtar · son revizyon {revision}", en: "{path} · {count} key(s) · last revision {revision}" },
        Key { tr: "anahtar", en: "key" },
        Revision { tr: "revizyon", en: "revision" },
        Version { tr: "sürüm", en: "version" },
        Disk { tr: "diskte", en: "on the disk" },
        Count { tr: "{count} anahtar", en: "{count} key(s)" },
        SealedSome { tr: "{count:possessive} şifreli", en: "{count} encrypted" },
        Sealed { tr: "şifreli", en: "encrypted" },
        Nothing { tr: "Burada anahtar yok.", en: "There are no keys here." },
        Many {
            tr: "Bu kadar çok anahtar varken süzgeç alt klasörlerin içine bakmaz; aramak için bir klasör açın.",
            en: "With this many keys the filter does not search folders; open one to search it.",
        },
        Created { tr: "oluşturulduğu revizyon", en: "created at revision" },
        Changed { tr: "son değiştiği revizyon", en: "last changed at revision" },
        Lease { tr: "kira; dolunca anahtar silinir", en: "lease; the key expires with it" },
        OnDisk { tr: "Diskteki değer (okunabilen parçaları)", en: "The value on the disk (what can be read of it)" },
    }
}
