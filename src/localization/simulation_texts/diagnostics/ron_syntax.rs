//! P01xx (second half): RON syntax errors, and malformed values of the scenario language.

super::codes! {
    RON_UNEXPECTED = "P0150" {
        "{expected} beklenirken {found} bulundu", "expected {expected}, found {found}";
        page: "RON'da bir değer metin (\"…\"), sayı, `true`/`false`, liste `[…]`, eşleme `{…}` ya da parantezli \
               yapı `(…)` olabilir. Alanlar `ad: değer` biçiminde yazılır ve virgülle ayrılır.",
              "In RON a value is text (\"…\"), a number, `true`/`false`, a list `[…]`, a map `{…}` or a \
               bracket `(…)`. Fields are written `name: value` and separated by commas.";
    }
    RON_UNCLOSED = "P0151" {
        "bu parantez kapanmamış; `{expected}` eksik", "this bracket is never closed; `{expected}` is missing";
        page: "Her açılan `(`, `[` ve `{` kapanmalıdır. Gösterilen yer, kapanmayan parantezin açıldığı yerdir; \
               eksik parantezin yeri çoğu zaman birkaç satır aşağıdadır.",
              "Every `(`, `[` and `{` must be closed. The position shown is where the bracket opens; what is \
               missing is usually a few lines below.";
    }
    RON_COMMA = "P0152" {
        "burada virgül eksik", "a comma is missing here";
        page: "Alanlar ve liste öğeleri virgülle ayrılır. Son öğeden sonra da virgül konabilir; her satırı \
               virgülle bitirmek, sonradan satır eklerken bu hatayı önler.",
              "Fields and items are separated by commas. A comma after the last one is allowed too; ending \
               every line with one avoids this mistake when lines are added.";
    }
    RON_STRING = "P0153" {
        "tırnak kapanmamış", "a quote is not closed";
        help: "metnin içinde `\"` geçiyorsa `\\\"` yazın ya da r#\"…\"# kullanın",
              "write `\\\"` for a quote inside the text, or use r#\"…\"#";
        page: "Metinler çift tırnakla başlar ve biter. Çok satırlı ya da tırnak içeren metinler için ham metin \
               yazımı daha kolaydır: r#\"…\"#.",
              "Texts begin and end with a double quote. For texts with many lines or quotes inside, the raw \
               form is easier: r#\"…\"#.";
    }
    RON_ESCAPE = "P0154" {
        "`{found}` bilinmeyen bir kaçış dizisi", "`{found}` is not a known escape";
        help: "ters bölü çizgisinin kendisi için `\\\\` yazın", "write `\\\\` for a backslash itself";
        page: "Metin içinde `\\n` satır sonu, `\\t` sekme, `\\\"` tırnak, `\\\\` ters bölü, `\\u{11f}` bir \
               Unicode karakteridir. Ham metinlerde (r#\"…\"#) kaçış dizisi yoktur.",
              "Inside text `\\n` is a line break, `\\t` a tab, `\\\"` a quote, `\\\\` a backslash, `\\u{11f}` \
               a Unicode character. Raw texts (r#\"…\"#) have no escapes.";
    }
    RON_NUMBER = "P0155" {
        "`{found}` bir sayı değil", "`{found}` is not a number";
        page: "Sayılar `12`, `-3`, `0.25`, `1_000` ya da `0x1F` gibi yazılır; ondalık ayırıcı noktadır. \
               64 bite sığmayan tam sayılar kabul edilmez.",
              "Numbers are written `12`, `-3`, `0.25`, `1_000` or `0x1F`, with a point for fractions. \
               Integers beyond 64 bits are refused.";
    }
    RON_CHARACTER = "P0156" {
        "`{found}` burada yazılamaz", "`{found}` cannot stand here";
        help: "alanlar `ad: değer` biçiminde yazılır, virgülle ayrılır",
              "fields are written `name: value` and separated by commas";
        page: "RON yalnızca `( ) [ ] { } , :` işaretlerini kullanır. `=` yerine `:`, `;` yerine `,` yazın; \
               kıvrık tırnaklar (“ ”) düz tırnak (\") olmalıdır.",
              "RON uses only the signs `( ) [ ] { } , :`. Write `:` for `=` and `,` for `;`; curly quotes \
               (“ ”) must be straight (\").";
    }
    RON_COMMENT = "P0157" {
        "yorum kapanmamış; `*/` eksik", "a comment is not closed; `*/` is missing";
        page: "`/*` ile başlayan yorum `*/` ile biter; iç içe yazılabilir. Satır sonuna kadar süren \
               yorumlar `//` ile başlar.",
              "A comment that begins with `/*` ends with `*/`; they may be nested. Comments to the end of \
               the line begin with `//`.";
    }
    RON_TRAILING = "P0158" {
        "senaryo bittikten sonra fazladan metin var: `{found}`", "there is text after the end of the scenario: `{found}`";
        help: "önceki satırlarda fazladan bir `)` olabilir", "there may be one `)` too many above";
        page: "Bir dosyada tek bir senaryo bulunur: `( … )`. Son parantezden sonra yalnızca yorum gelebilir.",
              "A file holds one scenario: `( … )`. Only comments may follow the last bracket.";
    }
    RON_MIXED = "P0159" {
        "adsız bir değer, adlı değerlerden sonra geliyor", "a value without a name follows values with names";
        help: "adsız değerler önce yazılır: `eventually(ready(\"pod/web\"), within: \"60s\")`",
              "values without names come first: `eventually(ready(\"pod/web\"), within: \"60s\")`";
        page: "Parantez içinde önce adsız değerler, sonra adlı alanlar yazılır: `crash(node(\"n1\"), for: \
               \"30s\")`. Hepsine ad da verilebilir: `crash(target: node(\"n1\"), for: \"30s\")`.",
              "Positional arguments come first, then named ones: `crash(node(\"n1\"), for: \"30s\")`. All of them may have names, \
               too: `crash(target: node(\"n1\"), for: \"30s\")`.";
    }
    RON_DUPLICATE = "P0160" {
        "`{key}` ikinci kez yazılmış", "`{key}` is written twice";
        page: "Bir yapıda ya da eşlemede her ad yalnızca bir kez yazılabilir; yoksa hangi değerin geçerli olduğu \
               bilinemez.",
              "A name may appear only once in a struct or map; a duplicate would be ambiguous.";
    }
    RON_MISMATCH = "P0161" {
        "`{expected}` beklenirken `{found}` bulundu", "expected `{expected}`, found `{found}`";
        page: "Her parantez kendi eşiyle kapanır: `(` için `)`, `[` için `]`, `{` için `}` gerekir.",
              "Brackets close with their own kind: `(` with `)`, `[` with `]`, `{` with `}`.";
    }
    RON_COLON = "P0162" {
        "bu addan sonra `:` ve bir değer bekleniyor", "`:` and a value are expected after this name";
        page: "Alanlar `ad: değer` biçimindedir. Alanların arasına değeri olmayan bir ad yazılamaz.",
              "Fields have the form `name: value`. A name alone cannot stand between fields.";
    }
    RON_TOO_DEEP = "P0163" {
        "iç içe çok fazla parantez var", "brackets are nested too deeply";
        page: "Prova en çok 100 düzey iç içe parantez okur. Bir senaryo bundan çok daha azıyla yazılır.",
              "Prova reads at most 100 levels of brackets. A scenario needs far fewer.";
    }
    RON_SINGLE_QUOTES = "P0164" {
        "metinler çift tırnakla yazılır: {found}", "strings need double quotes: {found}";
        page: "RON'da tek tırnak tek bir karakter içindir ('x'); metinler çift tırnakla yazılır (\"x\").",
              "In RON single quotes hold one character ('x'); strings need double quotes (\"x\").";
    }
    RON_FOREIGN_COMMENT = "P0167" {
        "senaryolarda `{found}` yorum başlatmaz", "`{found}` begins no comment in a scenario";
        page: "Senaryo dosyalarında yorumlar `//` ile başlar ya da `/*` ile `*/` arasına yazılır. `#` yalnızca YAML'de geçerlidir.",
              "In a scenario, a comment begins with `//` or stands between `/*` and `*/`. `#` is valid only in YAML.";
    }
    RON_DECIMAL_COMMA = "P0168" {
        "ondalık sayılar virgülle değil, noktayla yazılır: `{found}`", "a decimal number needs a point, not a comma: `{found}`";
        page: "Virgül değerleri birbirinden ayırır; bu yüzden `0,9` iki ayrı değer olarak okunur. `0.9` yazın.",
              "A comma separates values, so `0,9` is read as two of them. Write `0.9`.";
    }
    RON_UNIT = "P0165" {
        "birimli değerler tırnak içinde yazılır: `{found}`", "values with a unit need quotes: `{found}`";
        help: "\"{found}\" yazın", "write \"{found}\"";
        page: "Süreler (\"50s\"), boyutlar (\"512Mi\") ve işlemci miktarları (\"250m\") metin olarak yazılır; \
               yalnızca birimsiz sayılar tırnaksız yazılabilir.",
              "Durations (\"50s\"), sizes (\"512Mi\") and amounts of CPU (\"250m\") are written as text; \
               without quotes only numbers without a unit are valid.";
    }
    BAD_DURATION = "P0170" {
        "`{path}` bir süre değil: `{found}`", "`{path}` is not a duration: `{found}`";
        help: "sayı ve birim yazın: \"500ms\", \"50s\", \"1m30s\", \"2h\"",
              "write number and unit: \"500ms\", \"50s\", \"1m30s\", \"2h\"";
        page: "Süreler tırnak içinde, sayı ve birimle yazılır. Birimler `ns`, `us`, `ms`, `s`, `m` (dakika) ve \
               `h` (saat) olabilir; büyükten küçüğe art arda gelebilirler: \"1h30m\". Birimsiz sayı kabul \
               edilmez, çünkü saniye mi milisaniye mi olduğu anlaşılmaz. Süre negatif olamaz; saati geri almak \
               için `clock_jump` adımına `back: true` yazılır.",
              "Durations are a number and a unit, in quotes. The units are `ns`, `us`, `ms`, `s`, `m` \
               (minutes) and `h`; they may follow each other: \"1h30m\". A number without a unit is refused \
               because it is ambiguous. A duration is never negative; `clock_jump` takes `back: true` to set a \
               clock back.";
    }
    BAD_SIZE = "P0171" {
        "`{path}` bir boyut değil: `{found}`", "`{path}` is not a size: `{found}`";
        help: "Kubernetes birimleriyle yazın: \"512Mi\", \"2Gi\", \"500M\"",
              "write it with Kubernetes' units: \"512Mi\", \"2Gi\", \"500M\"";
        page: "Boyutlar Kubernetes miktarları gibi yazılır: `Ki`, `Mi`, `Gi` 1024'ün, `k`, `M`, `G` 1000'in \
               kuvvetleridir. Boyut negatif olamaz.",
              "Sizes are written like Kubernetes quantities: `Ki`, `Mi`, `Gi` are powers of 1024, \
               `k`, `M`, `G` powers of 1000. A size cannot be negative.";
    }
    BAD_CPU = "P0172" {
        "`{path}` bir işlemci miktarı değil: `{found}`", "`{path}` is not an amount of CPU: `{found}`";
        help: "çekirdek ya da binde bir çekirdek cinsinden yazın: \"4\", \"1.5\", \"250m\"",
              "cores or thousandths of a core: \"4\", \"1.5\", \"250m\"";
        page: "İşlemci miktarı çekirdekle ölçülür; `m` binde bir çekirdektir: \"250m\" çeyrek \
               çekirdek demektir. Binde birden küçük miktar yoktur.",
              "CPU is measured in cores; `m` is a thousandth: \"250m\" is a quarter of a core. There \
               is nothing smaller than a thousandth.";
    }
    BAD_RATIO = "P0173" {
        "`{path}` 0 ile 1 arasında bir oran olmalı; `{found}` yazılmış",
        "`{path}` must be a ratio between 0 and 1, found `{found}`";
        help: "yüzde 5 için 0.05 yazın", "write 0.05 for five per cent";
        page: "Kayıp, yinelenme ve sıra bozulması birer olasılıktır: 0 hiçbir zaman, 1 her zaman demektir.",
              "Loss, duplication and reordering are probabilities: 0 means never, 1 always.";
    }
    BAD_RATE = "P0175" {
        "`{path}` geçerli bir istek hızı değil: `{found}`",
        "`{path}` is not a number of requests per second: `{found}`";
        help: "örneğin 20 ya da 0.5; en çok üç ondalık basamak",
              "for example 20 or 0.5; at most three digits after the point";
        page: "İstek hızı saniyedeki istek sayısıdır ve negatif olamaz. İstekler rastgele aralıklarla gelir \
               (`even: true` ile eşit aralıklarla); yazılan değer ortalama hızdır.",
              "A rate is the number of requests per second and cannot be negative. Requests come at random \
               intervals (even ones with `even: true`) that average to this rate.";
    }
    BAD_OBJECT_REF = "P0174" {
        "`{path}` bir nesne adı değil: `{found}`", "`{path}` does not name an object: `{found}`";
        help: "tür/ad ya da tür/ad-alanı/ad yazın: \"deployment/frontend\", \"pod/default/web-0\"",
              "write kind/name or kind/namespace/name: \"deployment/frontend\", \"pod/default/web-0\"";
        page: "Nesneler türleri ve adlarıyla belirtilir. Ad alanı yazılmazsa `default` kullanılır. Tür, \
               kubectl'de olduğu gibi küçük harfle, tekil, çoğul ya da kısaltma olarak yazılabilir: `deployment`, \
               `deployments`, `deploy`.",
              "Objects are named by kind and name. Without a namespace `default` is meant. As in \
               kubectl the kind is written in lower case, singular, plural or short: `deployment`, \
               `deployments`, `deploy`.";
    }
}

crate::texts! {
    /// The names of expected and found tokens in RON errors.
    pub enum RonTokenName {
        Value { tr: "bir değer", en: "a value" },
        Key { tr: "bir anahtar", en: "a key" },
        Field { tr: "bir alan adı", en: "the name of a field" },
        CommaOrBracket { tr: "virgül ya da kapanış parantezi", en: "a comma or a closing bracket" },
        Text { tr: "metin", en: "text" },
        Number { tr: "sayı", en: "a number" },
        End { tr: "dosyanın sonu", en: "the end of the file" },
    }
}
