//! The messages about a panic during a sweep.

crate::texts! {
    #[non_exhaustive]
    pub enum SweepPanicText {
        InSeed {
            tr: "hata {seed} numaralı tohumda oluştu; yinelemek için:\n  {command}",
            en: "it happened with seed {seed}; to repeat it:\n  {command}",
        },
        WhileShrinking {
            tr: "hata {seed} numaralı tohumun adımları azaltılırken oluştu; yinelemek için:\n  {command}",
            en: "it happened while shrinking seed {seed}; to repeat it:\n  {command}",
        },
    }
}
