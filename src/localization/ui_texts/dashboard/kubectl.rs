//! Texts of the dashboard's kubectl prompt and of its server.

crate::texts! {
    /// Labels and status messages shown around kubectl's output.
    #[non_exhaustive]
    pub enum KubectlPromptText {
        Title { tr: "kubectl · {at} · {state}", en: "kubectl · {at} · {state}" },
        Welcome {
            tr: "Komutlar, bulunduğunuz andaki kümede çalışır. Deneyin: k get pods · help",
            en: "Commands run against the cluster at the current moment. Try: k get pods · help",
        },
        InExercise {
            tr: "Burada yaptıklarınız ayrı bir dalda kalır; yalnızca dosyanız değerlendirilir.",
            en: "What you do here stays on a separate branch; only your file is graded.",
        },
        Waits { tr: "komut bekliyor; Esc komutu sonlandırır", en: "the command is waiting; Esc stops it" },
        WaitsPaused {
            tr: "komut bekliyor ama saat duruyor; {key_play} oynatır, Esc komutu sonlandırır",
            en: "the command is waiting, but the clock is paused; {key_play} plays, Esc stops it",
        },
        WaitsAtEnd {
            tr: "komut bekliyor ama koşu bitti; Esc komutu sonlandırır",
            en: "the command is waiting, but the run is over; Esc stops it",
        },
        StillRuns {
            tr: "Önceki komut hâlâ çalışıyor; Esc ile sonlandırabilirsiniz.",
            en: "The previous command is still running; Esc stops it.",
        },
        JobCutShort {
            tr: "Arka plandaki iş bitmeden koşu sona erdi; kalan komutları çalışmadı.",
            en: "The run ended before a background job had run all its commands.",
        },
        Rewound {
            tr: "Zaman geri alındığı ya da dal değiştiği için komut sonlandırıldı.",
            en: "The command was stopped, because time went back or the branch changed.",
        },
        Branched {
            tr: "{number}. dal açıldı; önceki koşunun devamı dal listesinde duruyor.",
            en: "Branch {number} opened; the former future stays in the list of branches.",
        },
        MoreCandidates { tr: "… ve {count} seçenek daha", en: "… and {count} more" },
        Scrolled { tr: "aşağıda {count} satır daha var", en: "rows below: {count}" },
        BarRun { tr: "çalıştır", en: "run" },
        BarComplete { tr: "tamamla", en: "complete" },
        BarHistory { tr: "geçmiş", en: "history" },
        BarScroll { tr: "kaydır", en: "scroll" },
        BarStop { tr: "sonlandır", en: "stop" },
        ScreenReaderHint {
            tr: "Bir kubectl komutu yazın; boş satır istemi kapatır.",
            en: "Type a kubectl command; an empty line closes the prompt.",
        },
        ScreenReaderLessonHint {
            tr: "Enter tuşu yerine enter sözcüğünü yazın ya da kendi komutunuzu girin; boş satır istemi kapatır.",
            en: "Type the word enter for the Enter key, or your own command; an empty line closes the prompt.",
        },
        NoEditor {
            tr: "düz kipte düzenleyici açılamaz; patch ya da apply -f kullanın",
            en: "plain mode cannot open an editor; use patch or apply -f",
        },
        MenuLines {
            tr: "Sağda aynı işi yapan kubectl komutu (yoksa senaryo adımı) yazar.",
            en: "On the right: the same in kubectl, or the scenario step if kubectl cannot.",
        },
        ServeTitle { tr: "Küme sunuluyor", en: "Serving the cluster" },
        ServeUsage {
            tr: "Bu klasördeyken şu komut da yeterli:\nkubectl --kubeconfig {shell_file} get nodes\n\nİstemciler, bulunduğunuz anı ve dalı görür.\n{key_play} saati başlatır ya da durdurur; “{key_stop_serving}” sunucuyu kapatır.",
            en: "In this folder, this is enough too:\nkubectl --kubeconfig {shell_file} get nodes\n\nClients see the current moment and branch.\n{key_play} plays or pauses the clock; “{key_stop_serving}” closes the server.",
        },
        Serving { tr: "sunuluyor {address}", en: "serving {address}" },
        ServeEnded { tr: "Sunucu kapatıldı.", en: "The server is closed." },
        NotServing { tr: "Küme sunulmuyor; “{key_serve}” sunucuyu başlatır.", en: "Nothing is being served; “{key_serve}” starts the server." },
        CannotListen { tr: "sunucu başlatılamadı: {reason}", en: "cannot start the server: {reason}" },
        ClientsBranch { tr: "API istemcileri", en: "API clients" },
        ClientAction { tr: "istemci: {what}", en: "client: {what}" },
    }
}
