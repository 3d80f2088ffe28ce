//! Texts of the Raft view: etcd's members and their logs.
//!
//! Kinds, fields and status words (Running, NotReady) stay English in both languages.

use crate::LocalizedText;

/// The view's name.
pub const NAME: LocalizedText = LocalizedText { tr: "Raft", en: "Raft" };

/// The help text of the view.
pub const HINT: LocalizedText = LocalizedText {
    tr: "etcd üyeleri: lider kim, kaçıncı dönemde, kimin seçim sayacı ne zaman dolacak, hangi girdiler kesinleşti. {key_next_event} ile bir seçimi olay olay izleyin.",
    en: "The members of etcd: who leads, in which term, whose election timeout expires when, what is committed. Follow an election with {key_next_event}.",
};

crate::texts! {
    /// Labels of the Raft view.
    pub enum RaftViewText {
        HowToRead {
            tr: "Lider, girdiyi günlüğüne yazar ve üyelere gönderir; çoğunluğun diske yazdığı girdi kesinleşir, sonra işlenir. Seçim sayacı dolan takipçi aday olur; liderden gelen her yaşam sinyali sayacı sıfırlar.",
            en: "The leader writes an entry into its log and replicates it; an entry on the disks of a majority is committed, then applied. A follower whose election timer expires becomes a candidate; every heartbeat of the leader resets the timer.",
        },
        Title { tr: "{leader} lider, dönem {term}", en: "{leader} leads, term {term}" },
        NoLeader { tr: "lider yok", en: "no leader" },
        LeaderlessFor {
            tr: "{at} anından beri lidersiz ({span}); bu sürede hiçbir yazma kesinleşmez",
            en: "without a leader since {at} ({span}); nothing is committed meanwhile",
        },
        Member { tr: "Üye", en: "Member" },
        State { tr: "Durum", en: "State" },
        Term { tr: "Dönem", en: "Term" },
        Vote { tr: "Oyu", en: "Vote" },
        Clock { tr: "Seçim sayacı", en: "Election timer" },
        Last { tr: "Günlük sonu", en: "Log end" },
        Commit { tr: "Kesin", en: "Commit" },
        Applied { tr: "İşlenen", en: "Applied" },
        Stable { tr: "Diskte", en: "On disk" },
        PausedLeader { tr: "{role} (lider olduğunu sanıyor)", en: "{role} (believes it leads)" },
        TicksShort { tr: "{elapsed}/{timeout}", en: "{elapsed}/{timeout}" },
        Ticks { tr: "{elapsed}/{timeout} tik", en: "{elapsed}/{timeout} ticks" },
        LastText { tr: "{index} (d{term})", en: "{index} (t{term})" },
        NoMembers { tr: "Bu kümede etcd yok.", en: "This cluster has no etcd." },
        Progress { tr: "Lidere ({leader}) göre üyeler", en: "The members as {leader}, the leader, knows them" },
        Mode { tr: "Kip", en: "Mode" },
        Match { tr: "match", en: "match" },
        Next { tr: "next", en: "next" },
        Behind { tr: "Geride", en: "Behind" },
        Inflight { tr: "Yolda", en: "In flight" },
        Heard { tr: "Sesi", en: "Heard" },
        Active { tr: "geliyor", en: "answers" },
        Silent { tr: "yok", en: "silent" },
        Itself { tr: "kendisi", en: "itself" },
        Log { tr: "Günlüğün son girdileri (sayı: girdinin dönemi)", en: "The last log entries (the number: an entry's term)" },
        Index { tr: "Sıra", en: "Index" },
        EntryApplied { tr: "işlendi", en: "applied" },
        EntryCommitted { tr: "kesin", en: "committed" },
        EntryStable { tr: "diskte", en: "on disk" },
        EntryVolatile { tr: "bellekte", en: "in memory" },
        EntryOther { tr: "çelişiyor", en: "conflicts" },
        EntryMissing { tr: "yok", en: "missing" },
        EntryCompacted { tr: "özette", en: "in snapshot" },
        NoEntries { tr: "Günlük boş.", en: "The log is empty." },
        Votes {
            tr: "{member} {count} oy aldı; {majority} oy gerekiyor (dönem {term})",
            en: "Votes for {member}: {count} of {majority} needed (term {term})",
        },
        PreVotes {
            tr: "{member} ön oylamada {count} evet aldı; {majority} evet gerekiyor (dönem hâlâ {term})",
            en: "Pre-votes for {member}: {count} of {majority} needed (still term {term})",
        },
        Answer { tr: "Yanıt", en: "Answer" },
        Granted { tr: "verdi", en: "granted" },
        Refused { tr: "vermedi", en: "refused" },
        Awaited { tr: "bekleniyor", en: "awaited" },
        Elections { tr: "kazanılan seçim", en: "elections won" },
        LeaderlessTotal { tr: "toplam lidersiz süre", en: "time without a leader so far" },
        LeaderlessText { tr: "{total}, {count} kez", en: "{total}, {count} time(s)" },
        Majority { tr: "yeter çoğunluk", en: "quorum" },
        MajorityText {
            tr: "gereken: {majority} / {voters} üye; çalışan: {alive}",
            en: "needed: {majority} of {voters} member(s); up: {alive}",
        },
        MajorityLost { tr: "{text}: çoğunluk yok, yazılamıyor", en: "{text}: no quorum, no writes" },
    }
}
