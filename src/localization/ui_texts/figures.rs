//! Labels, buttons and error messages for the book's interactive figures.
//!
//! Names are placeholders and are never inflected; Turkish suffixes attach to the following noun.

crate::texts! {
    pub enum FigureLabel {
        ControlPlane { tr: "kontrol düzlemi", en: "control plane" },
        ControlNode { tr: "{name}: kontrol düzlemi düğümü", en: "{name}: control plane node" },
        Worker { tr: "işçi düğüm", en: "worker node" },
        Also { tr: "ayrıca: {names}", en: "also here: {names}" },
        Cluster { tr: "küme", en: "cluster" },
        SchedulerRole { tr: "düğüm seçer", en: "picks nodes" },
        ControllerRole { tr: "farkı kapatır", en: "reconcile state" },
        EtcdRole { tr: "durumu tutar", en: "keeps state" },
        ApiServerRole { tr: "herkes yalnızca onunla konuşur", en: "every component talks only to it" },
        Runs { tr: "çalışıyor", en: "running" },
        Stopped { tr: "durdu", en: "stopped" },
        Unscheduled { tr: "düğümü olmayan podlar", en: "pods without a node" },
        Starting { tr: "başlıyor", en: "starting" },
        Reserved { tr: "CPU talebi", en: "CPU requests" },
        Refused { tr: "yanıt yok", en: "no answer" },
        Committed { tr: "kesinleşti", en: "committed" },
        Uncommitted { tr: "kesinleşmedi", en: "not committed" },
        Conflicts { tr: "çelişiyor", en: "conflicts" },
        Logs { tr: "günlükler (sayı: girdinin dönemi)", en: "logs (number: the entry's term)" },
        Ring { tr: "halka: seçim zaman aşımı", en: "ring: election timeout" },
        Key { tr: "anahtar → değer", en: "key → value" },
        Revision { tr: "sürüm", en: "revision" },
        Majority { tr: "{up}/{all} ayakta; çoğunluk için {need} gerekir", en: "{up} of {all} up; a majority is {need}" },
        Authentication { tr: "Kimsin?", en: "Who are you?" },
        Authorization { tr: "İznin var mı?", en: "May you?" },
        Admission { tr: "Kurala uyar mı?", en: "Within the rules?" },
        NoRequest { tr: "Henüz kimse bir istek göndermedi.", en: "Nobody has sent a request yet." },
        NoHeartbeat { tr: "yaşam sinyali yok", en: "no heartbeat" },
        UnknownIn { tr: "{secs} s → Unknown", en: "Unknown in {secs} s" },
        Standby { tr: "yedek", en: "standby" },
        Leaderless { tr: "lider yok", en: "no leader" },
        Index { tr: "indeks", en: "index" },
        StaleRules { tr: "kurallar eski", en: "stale rules" },
        NotReadySince { tr: "{secs}. saniyeden beri hazır değil", en: "not ready since second {secs}" },
    }
}

crate::texts! {
    pub enum FigureControlLabel {
        Kill { tr: "Öldür: {name}", en: "Kill {name}" },
        Revive { tr: "{name} makinesini aç", en: "Power {name} on" },
        Stop { tr: "Durdur: {name}", en: "Stop {name}" },
        Start { tr: "Başlat: {name}", en: "Start {name}" },
        Cut { tr: "{name} bağlantısını kes", en: "Cut off {name}" },
        Heal { tr: "{name} bağlantısını onar", en: "Reconnect {name}" },
        KillLeader { tr: "Lideri öldür", en: "Kill the leader" },
        CutLeader { tr: "Lideri ağdan ayır", en: "Isolate the leader" },
        DeletePod { tr: "{name} podunu sil", en: "Delete the pod {name}" },
        DeleteAnyPod { tr: "Bir podu sil", en: "Delete a pod" },
        Play { tr: "Oynat", en: "Play" },
        Pause { tr: "Duraklat", en: "Pause" },
        Time { tr: "Sanal zaman", en: "Virtual time" },
        Open { tr: "Bu anı panelde açın", en: "Open this moment in the dashboard" },
        NoEngine {
            tr: "Bu kopyada şekiller hareketsiz. Oynatmak için:",
            en: "In this copy the figures are stills. To play them:",
        },
    }
}

crate::texts! {
    /// Errors in a figure's definition.
    pub enum FigureErrorText {
        NoScenario { tr: "{name} diye bir senaryo yok", en: "there is no scenario {name}" },
        NoKind { tr: "`{name}` diye bir şekil türü yok; türler: {all}", en: "there is no kind of figure `{name}`; there are: {all}" },
        NoLayer { tr: "`{name}` diye bir katman yok; katmanlar: {all}", en: "there is no layer `{name}`; there are: {all}" },
        Time {
            tr: "anlar `from` ile `until` arasında, `until` de senaryonun bitiminden ({end}) önce olmalı",
            en: "times must lie between `from` and `until`, and `until` before the scenario's end ({end})",
        },
        TooLarge { tr: "bu küme bu şekle sığmaz", en: "this cluster does not fit into this figure" },
        TooMany { tr: "çok fazla değişiklik var; baştan başlayın", en: "there are too many changes; reset the figure" },
        TooLong { tr: "bu koşu bir şekil için çok uzun; baştan başlayın", en: "this run is too long for a figure; reset it" },
        Step { tr: "bir şekilde `{name}` adımı kullanılamaz", en: "a figure cannot use the step `{name}`" },
        NoButton { tr: "şekilde `{name}` diye bir düğme yok; düğmeler: {all}", en: "the figure has no button `{name}`; it has: {all}" },
        NoButtons { tr: "şeklin en az bir düğmesi (`buttons`) olmalı", en: "a figure needs at least one button (`buttons`)" },
        Frames { tr: "`frames` dört an içermeli; `still` bunlardan biri olmalı", en: "`frames` must hold four times, and `still` must be one of them" },
        Unknown { tr: "{name} şekli book/stages içinde yok", en: "book/stages has no figure {name}" },
        Duplicate { tr: "{name} adında iki şekil var", en: "there are two figures {name}" },
    }
}
