//! Texts of `serve`, `clock` and `kubectl`.

crate::texts! {
    #[non_exhaustive]
    pub enum ServeCommandText {
        About {
            tr: "Benzetilen kümeyi kubectl, Helm ve diğer istemcilere sunar",
            en: "Serve a simulated cluster to kubectl, Helm and other clients",
        },
        Files { tr: "senaryo ya da bildirim dosyaları; verilmezse boş bir küme", en: "Scenario or manifests; default: an empty cluster" },
        Speed { tr: "sanal saatin hızı (gerçek zamanın katı olarak)", en: "Speed of the virtual clock, as a multiple of real time" },
        Paused { tr: "saati duraklatılmış olarak başlatır", en: "Start with the clock paused" },
        Port { tr: "127.0.0.1 üzerindeki port; 0 (öntanımlı) boş bir port seçer", en: "Port on 127.0.0.1; 0, the default, picks a free one" },
        KubeconfigToWrite { tr: "yazılacak kubeconfig; öntanımlı: .prova/kubeconfig", en: "Kubeconfig to write; default: .prova/kubeconfig" },
        Save { tr: "oturumu bu adla senaryo olarak kaydeder; öntanımlı: .prova/serve-N.ron", en: "Save the session as this scenario; default: .prova/serve-N.ron" },
        Json { tr: "hazır olunca adresi ve kubeconfig yolunu tek satır JSON olarak yazar", en: "When ready, print the address and the kubeconfig as one line of JSON" },
        Ready {
            tr: "Küme {server} adresinde hazır. Başka bir pencereye şunu yapıştırın:",
            en: "The cluster is ready at {server}. Paste this into another window:",
        },
        Hints {
            tr: "Sonra deneyin: kubectl get nodes · prova clock pause · prova clock back 30s\nBitirmek için: Ctrl-C",
            en: "Then try: kubectl get nodes · prova clock pause · prova clock back 30s\nTo stop: Ctrl-C",
        },
        CannotListen {
            tr: "{port} numaralı port dinlenemiyor: {reason}; --port 0 boş bir port seçer",
            en: "cannot listen on port {port}: {reason}; --port 0 picks a free one",
        },
        DefaultKubeconfig {
            tr: "`{file}` kubectl'in kendi dosyasıdır, Prova ona dokunmaz; --kubeconfig için başka bir ad verin",
            en: "`{file}` is kubectl's own file, which Prova never touches; give --kubeconfig another name",
        },
        ForeignKubeconfig {
            tr: "`{file}` Prova'nın yazdığı bir kubeconfig olmadığı için üstüne yazılmaz; --kubeconfig için başka bir ad verin",
            en: "`{file}` is not a kubeconfig written by Prova and is not overwritten; give --kubeconfig another name",
        },
        KubeconfigInUse {
            tr: "`{file}` çalışmakta olan başka bir sunucuya ait; onu durdurun ya da --kubeconfig için başka bir ad verin",
            en: "`{file}` belongs to a server that is still running; stop it, or give --kubeconfig another name",
        },
        Saved {
            tr: "oturum kaydedildi (damga {digest}); yeniden oynatmak için: prova run {shell_file}",
            en: "session saved (digest {digest}); to replay it: prova run {shell_file}",
        },
        SavedInvalid {
            tr: "oturum kaydedildi (damga {digest}), ancak bu hâliyle oynatılamıyor; nedenini görmek için: prova check {shell_file}",
            en: "session saved (digest {digest}), but it does not load as it is; to see why: prova check {shell_file}",
        },
        Unsavable {
            tr: "bu girdiler tek bir senaryoya dönüştürülemediği için oturum kaydedilemez; bir senaryo dosyasıyla başlatın (küme gösterge panelinden sunuluyorsa orada `: kaydet` kullanın)",
            en: "the session cannot be saved, because these inputs do not fit into one scenario; start from a scenario file (if a dashboard serves the cluster, use `: save` there)",
        },
        ClockAbout { tr: "Çalışan `prova serve` komutunun saatini yönetir", en: "Control the clock of a running `prova serve`" },
        ClockCommand {
            tr: "status (durum), pause (duraklat), play (oynat), back (geri), forward (ileri), goto (git), do (yap) ya da save (kaydet)",
            en: "status, pause, play, back, forward, goto, do or save",
        },
        ClockValue { tr: "süre, an, senaryo adımı ya da dosya", en: "Duration, point in time, scenario step or file" },
        ClockUsage { tr: "bu komut şöyle yazılır: prova clock {example}", en: "this command is written like this: prova clock {example}" },
        KubeconfigToRead {
            tr: "sunucunun kubeconfig dosyası; öntanımlı: $KUBECONFIG, yoksa .prova/kubeconfig",
            en: "The server's kubeconfig; default: $KUBECONFIG, then .prova/kubeconfig",
        },
        NoKubeconfig {
            tr: "`prova serve` komutunun yazdığı bir kubeconfig bulunamadı; sunucunun gösterdiği satırı yapıştırın ya da dosyayı --kubeconfig ile verin",
            en: "found no kubeconfig written by `prova serve`; paste the line that the server printed, or name the file with --kubeconfig",
        },
        NotLoopback {
            tr: "{server} bu makinenin yerel adresi değil; prova clock yalnızca https://127.0.0.1:PORT gibi adreslere bağlanır",
            en: "{server} is not a loopback address; prova clock connects only to addresses like https://127.0.0.1:PORT",
        },
        Unreachable {
            tr: "{server} adresine ulaşılamadı: {reason}; `prova serve` çalışıyor mu?",
            en: "cannot reach {server}: {reason}; is `prova serve` running?",
        },
        BadDuration { tr: "`{word}` bir süre değil; örnek: 30s, 2m30s", en: "`{word}` is not a duration; example: 30s, 2m30s" },
        IsPaused { tr: "{now} · duraklatıldı", en: "{now} · paused" },
        Plays { tr: "{now} · oynatılıyor, hız: {speed}", en: "{now} · playing at speed {speed}" },
        InThePast { tr: "geçmiş bir anda; ulaşılan en ileri an: {furthest}", en: "in the past; simulated up to {furthest}" },
        KubectlAbout {
            tr: "Yerleşik kubectl'i bir koşunun istenen anında çalıştırır",
            en: "Run the built-in kubectl at any moment of a run",
        },
        KubectlArgs { tr: "kubectl'in argümanları; -- işaretinden sonra yazılır", en: "Arguments of kubectl, after --" },
        KubectlLimit { tr: "komutun bekleyebileceği en uzun sanal süre; öntanımlı: 15m", en: "Longest virtual time that the command may wait; default: 15m" },
        KubectlUsage {
            tr: "kubectl'in argümanları -- işaretinden sonra yazılır: prova kubectl first-pod -- get pods",
            en: "the arguments of kubectl come after --: prova kubectl first-pod -- get pods",
        },
        Resume {
            tr: "kaydedilmiş oturumu kaldığı yerden sürdürür; dosya verilmezse .prova içindeki en yenisini açar",
            en: "Continue a saved session where you left it; without a file, the newest in .prova",
        },
        Resumed { tr: "{file} oturumu {now} anından devam ediyor", en: "continuing {file} at {now}" },
        NoSession {
            tr: ".prova içinde kaydedilmiş oturum yok; dosyayı belirtin: prova serve --resume oturum.ron",
            en: "there is no saved session in .prova; name its file: prova serve --resume session.ron",
        },
        ResumeUsage {
            tr: "--resume tek bir oturum dosyası (.ron) alır; bildirim dosyalarını sunucu başladıktan sonra kubectl ile uygulayın",
            en: "--resume takes one session file (.ron); apply manifests with kubectl once the server runs",
        },
        OnlyKubectl {
            tr: "bir vakada küme yalnızca kubectl ile değiştirilebilir; örnek: prova clock do 'kubectl(\"get pods\")'",
            en: "in an incident only kubectl may change the cluster; example: prova clock do 'kubectl(\"get pods\")'",
        },
        CommandTimedOut { tr: "{limit} sanal süre geçti, kubectl hâlâ bekliyordu", en: "kubectl was still waiting after {limit} of virtual time" },
        StillWaits {
            tr: "{limit} sanal süre geçti, kubectl hâlâ bekliyordu; süreyi --limit ile değiştirebilirsiniz",
            en: "kubectl was still waiting after {limit} of virtual time; --limit changes that",
        },
    }
}
