//! P09xx: the user's key bindings for the dashboard.

super::codes! {
    NO_SUCH_COMMAND = "P0901" {
        "`{name}` adlı bir komut yok", "there is no command called `{name}`";
        help: "komut adlarını palette (`:`) ya da tuş çubuğunda göründüğü gibi yazın",
              "commands are called as in the palette (`:`) or on the key bar";
        page: "`keys` içindeki adlar gösterge panelinin komutlarıdır; Türkçesi de İngilizcesi de yazılabilir, \
               büyük-küçük harf fark etmez. Yanlış bir ad sessizce atlansaydı tuşun neden çalışmadığı \
               anlaşılmazdı.",
              "The names in `keys` are the commands of the dashboard, in Turkish or English; case does not \
               matter. Unknown names are rejected, so that a typo does not silently disable a key.";
    }
    NO_SUCH_KEY = "P0902" {
        "`{name}` diye bir tuş yok", "there is no key `{name}`";
        help: "örnekler: p · Ö · Space · PgDn · ⇧→ · ^P", "for example: p · Ö · Space · PgDn · ⇧→ · ^P";
        page: "Tuşlar ekranda göründükleri gibi yazılır; `shift+right` ya da `ctrl-p` yazımı da geçerlidir. \
               Yalnızca terminalin ayırt edebildiği tuşlar kullanılabilir: Shift, harfleri büyütür; ok ve sayfa \
               tuşlarıyla da kullanılır. Ctrl ise bu tuşlarla ve a-z harfleriyle kullanılır.",
              "Keys are written as the screen shows them; `shift+right` and `ctrl-p` will do, too. Only keys \
               that a terminal can tell apart are usable: Shift makes capitals and goes with arrows and page \
               keys, Control with these and the letters a-z.";
    }
    KEY_TAKEN = "P0903" {
        "`{key}` tuşu iki komuta birden atanmış: `{command}` ve `{owner}`",
        "`{key}` would belong to two commands: `{command}` and `{owner}`";
        help: "`{owner}` için de bir satır ekleyin: başka bir tuş verin ya da `[]` ile tuşsuz bırakın",
              "give `{owner}` a line of its own: another key, or `[]` for none";
        page: "Bir tuş her görünümde tek bir iş yapar. Dosyada adı geçmeyen komutlar öntanımlı tuşlarını \
               korur; onlardan birinin tuşunu almak için o komuta başka bir tuş verin ya da `[]` ile tuşsuz \
               bırakın. Tuşsuz komutlar paletten adlarıyla çağrılır.",
              "A key does one thing in every view. Commands that the file does not name keep their keys; to \
               take one, give its command another key, or none with `[]`. A command without keys is still \
               called by its name in the palette.";
    }
    VIEW_KEY_RESERVED = "P0904" {
        "görünümlerin tuşları değiştirilemez: `{key}` tuşu `{view}` görünümünü açar",
        "views keep their digits: `{key}` opens the view `{view}`";
        page: "1 ile 9 arasındaki rakamlar görünümleri açar ve sekmelerde yazılıdır. Bu yüzden başka bir komuta \
               atanamazlar; görünümlere de başka tuş atanamaz.",
              "The digits 1 to 9 open the views and are shown on the tabs. So no command gets one of them, and \
               no view gets another key.";
    }
    KEY_NOT_REBINDABLE = "P0905" {
        "`{key}` tuşu `{command}` komutunda kalmalı", "`{key}` must stay with `{command}`";
        help: "`{command}` komutuna başka tuşlar da verilebilir, ama `{key}` ondan alınamaz",
              "`{command}` may get further keys, but `{key}` is not taken from it";
        page: "Enter, Esc, ↑ ve ↓ panelin bütün sorularını yanıtlar ve her listede aynı işi yapar. Onlarsız bir \
               ekrandan çıkılamazdı; bu yüzden kaldırılamazlar, ancak yanlarına yeni tuşlar eklenebilir.",
              "Enter, Esc, ↑ and ↓ answer every question of the dashboard and do the same in every list. \
               Without them there would be no way out of a screen; so others may be added, but these stay.";
    }
    NO_KEY_LEFT = "P0906" {
        "`{command}` komutu tuşsuz kalamaz", "`{command}` cannot be left without a key";
        help: "en az bir tuş yazın", "write at least one key";
        page: "Tuşu olmayan komutlara komut paletinden ulaşılır; çıkmak için de bir tuş gerekir. Bu iki komutun \
               en az bir tuşu olmalıdır. Ctrl-C her zaman programı kapatır.",
              "The palette leads to every command that has no key, and quitting needs a key, too. These two \
               must have at least one. Control-C always quits.";
    }
    TERMINAL_KEY_RESERVED = "P0907" {
        "`{key}` bir komuta atanamaz: bu tuşu terminal kullanır", "`{key}` cannot be rebound: the terminal uses it";
        help: "başka bir tuş seçin", "choose another key";
        page: "Ctrl-C her zaman programı kapatır, Ctrl-Z askıya alır; Ctrl-I ile Ctrl-M ise terminalde Tab ve \
               Enter olarak görünür, onlardan ayırt edilemez.",
              "Control-C always quits and Control-Z suspends; Control-I and Control-M arrive as Tab and Enter \
               and cannot be distinguished from them.";
    }
    KEYS_VERSION = "P0908" {
        "tuş dosyasının {found} sürümü bilinmiyor; bu program {known} sürümünü okur",
        "version {found} of the key bindings file is not known; this program reads {known}";
        page: "`version`, tuş dosyasının biçim sürümüdür. Daha yeni bir sürüm için Prova'yı güncelleyin; bu \
               program için `version: 1` yazın.",
              "`version` is the format version of the key bindings file. For a newer one update Prova; for \
               this program write `version: 1`.";
    }
}
