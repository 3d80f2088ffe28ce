//! P01xx (first half): YAML syntax errors.

super::codes! {
    YAML_SYNTAX = "P0101" {
        "YAML olarak okunamadı ({detail})", "this is not YAML ({detail})";
        page: "Metin YAML kurallarına uymuyor; ayrıştırıcının İngilizce açıklaması parantez içindedir. Sık \
               görülen nedenler: eksik `:` ya da tırnak, kaymış girinti, `:` sonrasında unutulmuş boşluk. Sorun \
               çoğu zaman gösterilen satırda ya da bir öncekindedir.",
              "The text breaks the rules of YAML; the parser's message is in brackets. Usual causes: a missing \
               `:` or quote, shifted indentation, no space after `:`. The mistake is usually on the line shown \
               or on the one before.";
    }
    YAML_TAB = "P0102" {
        "girinti sekme (tab) karakteriyle yapılmış", "indentation is made with a tab";
        help: "YAML girintisi boşlukla yapılır; her düzey için iki boşluk kullanın",
              "YAML is indented with spaces; use two for each level";
        page: "YAML, girintide sekme karakterini yasaklar, çünkü sekmenin genişliği her düzenleyicide başkadır. \
               Kubernetes bildirim dosyalarında alışılmış girinti iki boşluktur.",
              "YAML forbids tabs in indentation because their width differs from editor to editor. \
               Kubernetes manifests are customarily indented by two spaces.";
    }
    YAML_INDENT = "P0103" {
        "girinti, üstündeki satırlarla uyuşmuyor", "the indentation does not match the lines above";
        help: "aynı düzeydeki anahtarlar aynı sütunda başlar",
              "keys of one level start in the same column";
        page: "YAML'de yapıyı girinti belirler: aynı düzeydeki anahtarlar aynı sütunda, alt anahtarlar daha \
               içeride başlar. Bir boşluk eksik ya da fazla olunca anahtar başka bir düzeye düşer.",
              "In YAML indentation is structure: sibling keys start in one column, children further \
               in. One space too many or too few puts a key on another level.";
    }
    YAML_VALUE_HERE = "P0104" {
        "burada `anahtar: değer` yazılamaz", "`key: value` is not allowed here";
        help: "değerin içinde `: ` varsa değeri tırnak içine alın; yoksa girintiye bakın",
              "quote the value if it contains `: `; otherwise check the indentation";
        page: "Bir satırda ikinci bir `: ` var ya da anahtar, bitmemiş bir değerin altına kaymış. `command: echo \
               a: b` gibi değerler tırnak içine alınmalıdır: `command: \"echo a: b\"`.",
              "A second `: ` was met on one line, or a key slid under a value that has not ended. \
               Values such as `command: echo a: b` need quotes: `command: \"echo a: b\"`.";
    }
    YAML_QUOTE = "P0105" {
        "tırnak kapanmamış", "a quote is not closed";
        page: "Tek ya da çift tırnakla başlayan bir değer aynı tırnakla bitmelidir. Çift tırnak \
               içinde `\\` özel anlamlıdır; yolları ve düzenli ifadeleri tek tırnakla yazın.",
              "A value that begins with a single or double quote must end with the same one. Inside \
               double quotes `\\` is special; write paths and patterns in single quotes.";
    }
    YAML_BRACKET = "P0106" {
        "köşeli ya da süslü parantez kapanmamış", "a bracket or brace is not closed";
        page: "`[a, b]` ve `{a: 1}` yazımlarında her açılan parantez kapanmalı, öğeler virgülle ayrılmalıdır. `{{ \
               … }}` içeren şablonlar önce bir şablon aracından (Helm gibi) geçmelidir.",
              "In `[a, b]` and `{a: 1}` every bracket must be closed and items are separated by \
               commas. Templates with `{{ … }}` must first go through their tool (such as Helm).";
    }
    YAML_DUPLICATE_KEY = "P0107" {
        "`{key}` anahtarı aynı yerde ikinci kez yazılmış", "key `{key}` is written twice in one place";
        help: "sonuncusu geçerli; ötekini silin", "the last one counts; remove the other";
        page: "Bir eşlemede her anahtar bir kez bulunmalıdır. `kubectl` yinelenen anahtar için uyarı vermez: \
               sonuncuyu alır, öncekini atar. Prova da sonuncuyu alır, ama sizi uyarır.",
              "A mapping should hold each key once. `kubectl` says nothing about a second one: it takes the \
               last and drops the one before. Prova takes the last, too, but tells you.";
    }
    YAML_UNKNOWN_ANCHOR = "P0108" {
        "bilinmeyen bir çapaya başvuruluyor", "an alias refers to an unknown anchor";
        help: "`&ad` çapası, `*ad` başvurusundan önce ve aynı belgede tanımlanmalı",
              "the anchor `&name` must be defined before `*name`, in the same document";
        page: "YAML'de `&ad` bir değere ad verir, `*ad` onu yineler. Çapalar `---` çizgisinden sonra geçerli \
               değildir: her belge kendi çapalarını tanımlar. `*/2 * * * *` gibi `*` ile başlayan bir metin \
               tırnak içine alınmalıdır.",
              "In YAML `&name` names a value and `*name` repeats it. Anchors do not cross a `---` \
               line: every document defines its own. A text that begins with `*`, such as `*/2 * * * *`, \
               needs quotes.";
    }
    YAML_TOO_BIG = "P0109" {
        "belge çok derin ya da çok büyük", "the document is too deep or too large";
        help: "bir nesne, çapalar açıldığında en çok {depth} düzey, {values} değer ve {bytes} olabilir; bir \
               dosyada çapalarla en çok {aliases} kopyalanabilir",
              "with its aliases expanded, an object has at most {depth} levels, {values} values and {bytes}; the \
               aliases of a file copy at most {aliases}";
        page: "Prova, her nesnenin derinliğini, değer sayısını ve bayt sayısını sınırlar (çapaların yinelenmesi \
               dahil); bir `List` içindeki her öğe ayrı bir nesnedir. Kubernetes de benzer sınırlar koyar: bunlar, \
               küçük bir dosyanın milyarlarca değere açılmasını önler.",
              "Prova limits the depth, the values and the bytes of every object, repeated anchors included; each \
               item of a `List` is an object of its own. Kubernetes has similar limits: they keep a small file \
               from unfolding into billions of values.";
    }
    YAML_KEY_KIND = "P0110" {
        "anahtar düz bir metin olmalı", "a key must be plain text";
        page: "YAML eşlemelerin ve listelerin anahtar olmasına izin verir, JSON vermez. Kubernetes \
               nesneleri JSON'dur; bu yüzden her anahtar bir metindir.",
              "YAML allows mappings and lists as keys, JSON does not. Kubernetes objects are JSON, \
               so every key is a text.";
    }
    YAML_NUMBER = "P0111" {
        "`{value}` sayısı kullanılamaz", "the number `{value}` cannot be used";
        help: "metin olacaksa tırnak içine alın", "quote it if it is meant as text";
        page: "`.inf` ve `.nan` JSON'da gösterilemez; Kubernetes nesneleri ise JSON'dur.",
              "`.inf` and `.nan` have no JSON form, and Kubernetes objects are JSON.";
    }
    YAML_TAG = "P0112" {
        "`{tag}` YAML etiketinin Kubernetes'te bir anlamı yok; değere katılmaz",
        "YAML tag `{tag}` means nothing to Kubernetes and is not part of the value";
        help: "`!` değerin parçasıysa değeri tırnak içine alın", "quote the value if `!` belongs to it";
        page: "Kubernetes bildirim dosyalarında yalnızca YAML'in kendi türleri (`!!str`, `!!int`, `!!binary` \
               gibi) anlamlıdır. `kubectl` başka etiketleri sessizce atar; Prova da atar, ama uyarır. Küme \
               dökümlerinde ve ayarlarda böyle bir etiket hatadır.",
              "Only YAML's own types (such as `!!str`, `!!int` and `!!binary`) mean something in Kubernetes \
               manifests. `kubectl` silently drops other tags; Prova drops them with a warning. In cluster dumps \
               and settings such a tag is an error.";
    }
    YAML_TEMPLATE = "P0113" {
        "`{{ … }}` bir şablon; YAML değil", "`{{ … }}` is a template, not YAML";
        help: "önce şablonu işleyin; örneğin `helm template … > bildirim.yaml`",
              "render it first, for example `helm template … > manifest.yaml`";
        page: "Helm ve benzeri araçlar bildirim dosyalarını şablonlardan üretir. Şablonun kendisi geçerli YAML \
               değildir; Prova, `kubectl` gibi, üretilmiş bildirim dosyasını okur.",
              "Helm and similar tools make manifests from templates. The template itself is not valid YAML; \
               Prova, like `kubectl`, reads the manifest that comes out.";
    }
    YAML_TAB_VALUE = "P0114" {
        "`-` işaretinden sonra sekme (tab) var", "there is a tab after `-`";
        help: "sekme yerine bir boşluk yazın", "write a space in place of the tab";
        page: "`-` işaretinden sonra bir boşluk gelir. Sekme ekranda boşluk gibi görünür, ama `kubectl` onu \
               burada kabul etmez.",
              "A space follows `-`. A tab looks like one on the screen, but `kubectl` does not take it here.";
    }
    YAML_FENCE = "P0115" {
        "``` satırları Markdown'a ait, bu dosyaya değil", "the ``` lines belong to Markdown, not to this file";
        help: "dosyanın başındaki ve sonundaki ``` satırlarını silin",
              "remove the ``` lines at the beginning and the end";
        page: "Bir sayfadan ya da sohbetten kopyalanan örnekler çoğunlukla ``` satırları arasında yer alır. \
               Dosyada yalnızca bu satırların arasındaki metin bulunmalıdır.",
              "Examples copied from a page or a chat mostly stand between ``` lines. The manifest is only the text \
               between them.";
    }
    YAML_NO_BREAK_SPACE = "P0116" {
        "burada bölünmez boşluk var", "there is a no-break space here";
        help: "dosyadaki bütün bölünmez boşlukları sıradan boşlukla değiştirin",
              "write an ordinary space in its place, throughout the file";
        page: "Web sayfalarından ve kelime işlemcilerden kopyalanan metinlerde bölünmez boşluk (U+00A0) \
               bulunabilir. Ekranda boşluk gibi görünür, ama YAML onu bir harf sayar: `ad:` ile değer birbirine \
               yapışır.",
              "Texts copied from web pages and word processors may hold no-break spaces (U+00A0). They look \
               like spaces on the screen, but to YAML they are ordinary characters, so the key is not \
               separated from its value.";
    }
}
