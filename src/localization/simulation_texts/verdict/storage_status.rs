//! The text that names the volume of a claim.

crate::texts! {
    /// Describes a pod's storage.
    pub enum StorageStatusText {
        Bound { tr: "{claim} talebine {volume} birimi verilmiş", en: "claim {claim} has the volume {volume}" },
    }
}
