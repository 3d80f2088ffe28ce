//! Names, descriptions and key bar labels of the dashboard's commands.

use crate::LocalizedText;

const fn localized(tr: &'static str, en: &'static str) -> LocalizedText {
    LocalizedText { tr, en }
}

macro_rules! commands {
    ($($(#[$meta:meta])* $name:ident { $tr:literal $tr_help:literal, $en:literal $en_help:literal }),+ $(,)?) => {
        $(
            $(#[$meta])*
            #[doc = $en_help]
            pub const $name: (LocalizedText, LocalizedText) = (localized($tr, $en), localized($tr_help, $en_help));
        )+
    };
}

commands! {
    PLAY { "oynat" "Oynatır; oynuyorsa durdurur", "play" "Plays or pauses" },
    FORWARD { "adım" "Bir adım ileri: tek bir ileti ya da süreölçer", "step" "One step forward: a single message or timer" },
    BACK { "geri adım" "Bir adım geri", "step back" "One step back" },
    NEXT_FACT { "sonraki olay" "Aradaki bekleyişi atlayıp sonraki önemli olaya gider", "next event" "Skips to the next notable event" },
    PREVIOUS_FACT { "önceki olay" "Bir önceki önemli olaya döner", "previous event" "Goes back to the previous notable event" },
    LATER { "on saniye ileri" "Sanal saatte 10 s ileri", "ten seconds on" "10 s of virtual time forward" },
    EARLIER { "on saniye geri" "Sanal saatte 10 s geri", "ten seconds back" "10 s of virtual time back" },
    BEGIN { "başa dön" "Koşunun başına döner", "beginning" "To the beginning of the run" },
    END { "sona git" "Koşunun sonuna gider", "end" "To the end of the run" },
    FASTER { "hızlan" "Daha hızlı oynatır", "faster" "Plays faster" },
    SLOWER { "yavaşla" "Daha yavaş oynatır; en yavaşı olaydan olaya", "slower" "Plays slower; the slowest is event by event" },
    GOTO { "git" "Bir ana gider: 610 (saniye) · 2m30s · adım 4711 · yer imi · ilk Ready=False · son NodeNotReady", "goto" "Goes to a moment: 610 (seconds) · 2m30s · step 4711 · a bookmark · first Ready=False · last NodeNotReady" },
    UP { "yukarı" "Bir satır yukarı", "up" "One line up" },
    DOWN { "aşağı" "Bir satır aşağı", "down" "One line down" },
    IN { "aç" "Seçili olanı açar; derste, anlatılan ana gider", "open" "Opens the selection; in a lesson, jumps to the time described" },
    OUT { "kapat" "Bir üst düzeye, en sonda ders listesine döner", "close" "Goes back one level, up to the list of lessons" },
    LAST_VIEW { "son görünüm" "Bir önceki görünüme döner", "last view" "Back to the view before" },
    PANEL { "bölme değiştir" "Sonraki bölmeye geçer: görünüm, ders, neden, görev", "next panel" "To the next panel: view, lesson, why, task" },
    LIST { "liste" "Her şeyi satır satır gösterir: haritadaki podlar, grafikteki sayılar, bütün iletiler", "list" "Shows everything line by line: the map's pods, the chart's figures, all messages" },
    LAYER { "katman" "Haritanın sonraki katmanı: makineler, bileşenler, servisler, yapılandırma, birimler", "layer" "The map's next layer: machines, components, Services, configuration, volumes" },
    PALETTE { "komutlar" "Komut paleti: her komut, adıyla", "commands" "The palette: every command by its name" },
    FILTER { "süzgeç" "Satırları süzer: sözcükler, !istenmeyen", "filter" "Filters lines: words, !unwanted" },
    NEXT_MATCH { "sonraki eşleşme" "Süzgece uyan bir sonraki olaya gider", "next match" "To the next event that matches the filter" },
    PREVIOUS_MATCH { "önceki eşleşme" "Süzgece uyan bir önceki olaya döner", "previous match" "Back to the previous event that matches the filter" },
    MARK { "yer imi koy" "Bu ana bir yer imi koyar", "set bookmark" "Sets a bookmark here" },
    MARKS { "yer imleri" "Yer imlerini ve arızaları listeler; Enter o ana gider", "bookmarks" "Lists bookmarks and faults; Enter goes there" },
    WHY { "neden" "Seçili olanın nedenlerini gösterir", "why" "Shows the causes of the selected item" },
    COMPARE { "fark" "Şimdiyi bir yer imiyle ya da başka bir dalla karşılaştırır", "compare" "Compares now with a bookmark or another branch" },
    FORK { "çatalla" "Buradan yeni bir dal açar; eskisi de kalır", "fork" "Starts a new branch and keeps this one" },
    BRANCHES { "dallar" "Dalları listeler; Enter dala geçer", "branches" "Lists the branches; Enter goes to one" },
    DETAILS { "ayrıntı" "Seçili olanı açar", "details" "Opens what is chosen" },
    RAW { "yaml" "Seçili nesneyi YAML olarak gösterir", "as yaml" "Shows the chosen object as YAML" },
    MENU { "ne yapılabilir" "Seçili nesne üzerindeki eylemler: çökert, dondur, sil, ölçekle …", "actions" "Acts on the selection: crash, pause, delete, scale …" },
    KUBECTL { "kubectl" "kubectl istemini açar; komutlar bulunduğunuz anda çalışır", "kubectl" "Opens the kubectl prompt; commands run at the current moment" },
    SERVE { "sun" "Kümeyi gerçek kubectl, Helm ve k9s için sunar", "serve" "Serves the cluster to the real kubectl, Helm and k9s" },
    STOP_SERVING { "sunmayı bitir" "Sunucuyu ve bütün bağlantıları kapatır", "stop serving" "Closes the server and every connection" },
    HINT { "ipucu" "Bu ekranda ne var, ne denenebilir?", "hint" "What this screen shows, what to try" },
    EXERCISES { "alıştırmalar" "Alıştırmaları listeler; Enter birini açar", "exercises" "Lists the exercises; Enter opens one" },
    EDIT { "düzenle" "Alıştırmada: dosyanızı düzenleyicide açar", "edit" "In an exercise: opens your file in an editor" },
    AGAIN { "baştan başla" "kubectl adımını yeniden açar; alıştırmada ilk dosyaya döner, sizinkini saklar", "begin again" "Restarts a kubectl step, or restores an exercise's file; yours is kept" },
    SOLUTION { "çözüm" "Alıştırmada: bitince çözümü gösterir", "solution" "In an exercise: shows the solution when it is done" },
    SKIP { "atla" "Alıştırmayı ya da dersin bu adımını atlar", "skip" "Skips the exercise, or this step of the lesson" },
    HELP { "yardım" "Bütün tuşlar ve komutlar; yazınca arar, Enter çalıştırır", "help" "All keys and commands; typing searches, Enter runs" },
    LESSONS { "dersler" "Derslerin ve senaryoların listesi", "lessons" "The list of lessons and scenarios" },
    SEEDS { "tohum şeridi" "Bir sorunun yanıtını 20 tohumda gösterir", "seed strip" "The answer to one question over 20 seeds" },
    SAVE { "kaydet" "Oturumu, yaptıklarınızla birlikte senaryo olarak kaydeder", "save" "Writes the session with what you did as a scenario" },
    THEME { "tema" "Sonraki tema: koyu, açık, yüksek-karşıtlık, renk-körü, 16-renk, tek-renk", "theme" "The next theme: dark, light, high contrast, colour-blind, 16 colours, monochrome" },
    PROJECTOR { "sunum" "Koşuyu ders gibi sunar: ok tuşları duraktan durağa götürür", "projector" "Presents the run as a lecture: the arrow keys go from stop to stop" },
    MOTION { "hareket" "Haritadaki hareketi açar ya da kapatır", "motion" "Turns the animation of the map on or off" },
    ASCII { "ascii" "Simgeleri ASCII ile gösterir", "ascii" "Writes signs in ASCII" },
    LANGUAGE { "English" "Ekranı İngilizceye çevirir", "Türkçe" "Turns the screen to Turkish" },
    QUIT { "çık" "Prova'dan çıkar", "quit" "Quits Prova" },
}

/// The key bar label for playing.
pub const PLAY_BAR: LocalizedText = localized("oynat", "play");
/// The key bar label for pausing.
pub const PAUSE_BAR: LocalizedText = localized("durdur", "pause");
/// The key bar label for stepping.
pub const STEP_BAR: LocalizedText = localized("adım", "step");
/// The key bar label for jumping between events.
pub const FACT_BAR: LocalizedText = localized("olay", "event");
/// The key bar label for seeking.
pub const GOTO_BAR: LocalizedText = localized("git", "go");
/// The key bar label for showing causes.
pub const WHY_BAR: LocalizedText = localized("neden?", "why?");
/// The key bar label for forking.
pub const FORK_BAR: LocalizedText = localized("çatalla", "fork");
/// The key bar label for forking while the panel lists remedies.
pub const REMEDY_BAR: LocalizedText = localized("çözümü dene", "try remedy");
/// The key bar label for comparing.
pub const COMPARE_BAR: LocalizedText = localized("fark", "compare");
/// The key bar label for the action menu.
pub const MENU_BAR: LocalizedText = localized("eylemler", "actions");
/// The key bar label for switching panels.
pub const PANEL_BAR: LocalizedText = localized("bölme", "panel");
/// The key bar label for switching to the view panel.
pub const VIEW_PANEL_BAR: LocalizedText = localized("görünüm", "view");
/// The key bar label for switching to the lesson panel.
pub const LESSON_PANEL_BAR: LocalizedText = localized("ders", "lesson");
/// The key bar label for switching to the task panel.
pub const TASK_PANEL_BAR: LocalizedText = localized("görev", "task");
/// The key bar label for list mode.
pub const LIST_BAR: LocalizedText = localized("liste", "list");
pub const LAYER_BAR: LocalizedText = localized("katman", "layer");
/// The key bar label for opening the selection.
pub const IN_BAR: LocalizedText = localized("aç", "open");
/// The key bar label for closing.
pub const OUT_BAR: LocalizedText = localized("kapat", "close");
/// The key bar label for filtering.
pub const FILTER_BAR: LocalizedText = localized("süzgeç", "filter");
/// The key bar label for the bookmark list.
pub const MARKS_BAR: LocalizedText = localized("yer imleri", "bookmarks");
/// The key bar label for the command palette.
pub const PALETTE_BAR: LocalizedText = localized("komutlar", "commands");
pub const KUBECTL_BAR: LocalizedText = localized("kubectl", "kubectl");
/// The key bar label for hints.
pub const HINT_BAR: LocalizedText = localized("ipucu", "hint");
/// The key bar label for the exercise list.
pub const EXERCISES_BAR: LocalizedText = localized("alıştırmalar", "exercises");
/// The key bar label for editing an exercise.
pub const EDIT_BAR: LocalizedText = localized("düzenle", "edit");
/// The key bar label for answering a question.
pub const ANSWER_BAR: LocalizedText = localized("yanıtla", "answer");
/// The key bar label for the previous and the next stop of a lecture.
pub const STOP_BAR: LocalizedText = localized("durak", "stop");
/// The key bar label for leaving projector mode.
pub const PROJECTOR_BAR: LocalizedText = localized("bitir", "end");
/// The key bar label for the next exercise.
pub const NEXT_BAR: LocalizedText = localized("sıradaki", "next");
/// The key bar label for showing the solution.
pub const SOLUTION_BAR: LocalizedText = localized("çözüm", "solution");
/// The key bar label for restarting an exercise.
pub const AGAIN_BAR: LocalizedText = localized("baştan", "again");
/// The key bar label for jumping to a violation.
pub const VIOLATION_BAR: LocalizedText = localized("o ana git", "go there");
/// The key bar label for quitting.
pub const QUIT_BAR: LocalizedText = localized("çık", "quit");
/// The key bar label for the commands that do not fit.
pub const MORE_BAR: LocalizedText = localized("diğer", "more");
