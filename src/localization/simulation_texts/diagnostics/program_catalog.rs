//! P07xx: entries for the catalogue of programs.

super::codes! {
    NOT_AN_ENTRY = "P0701" {
        "{file} bir katalog girdisi değil", "{file} is not a catalogue entry";
        help: "bir girdi şöyle yazılır: `(repositories: [\"shop/web\"], ports: [8080])`",
              "an entry looks like this: `(repositories: [\"shop/web\"], ports: [8080])`";
        page: "Senaryodaki `programs` alanı ve `--catalog KLASÖR` seçeneği, program kataloğuna girdi ekler. Her \
               girdi, parantezle başlayan bir RON dosyası ya da bir `inline(…)` metnidir.",
              "A scenario's `programs` and `--catalog DIR` add entries to the catalogue of programs. Each entry is \
               a RON file or an `inline(…)` text that begins with a parenthesis.";
    }
    UNKNOWN_NAME = "P0702" {
        "katalog girdisinde burada `{name}` kullanılamaz", "a catalogue entry has no `{name}` here";
        help: "alanlar ve değerleri book/manual/catalog.md sayfasında listelenir",
              "book/manual/catalog.md lists the fields and their values";
        page: "Yanlış yazılmış bir kural sessizce atlanmasın diye bilinmeyen alanlar ve değerler reddedilir.",
              "Unknown fields and values are refused, so that a misspelt rule is not silently ignored.";
    }
    MISSING_FIELD = "P0703" {
        "katalog girdisinde `{name}` alanı eksik", "the catalogue entry lacks the field `{name}`";
        help: "alanı ekleyin; anlamı book/manual/catalog.md sayfasında",
              "add the field; book/manual/catalog.md says what it means";
        page: "Her girdi ve her varyant, `repositories` alanında en az bir imaj deposu belirtir. Bazı kuralların \
               kendi zorunlu alanları da vardır.",
              "Every entry and every variant names at least one repository in `repositories`. Some rules have \
               required fields of their own.";
    }
    BAD_VERSIONS = "P0704" {
        "`{name}` bir sürüm aralığı değil", "`{name}` is not a range of versions";
        help: "\"8.4..\", \"..2\" ya da \"2..3\" biçiminde yazın", "write \"8.4..\", \"..2\" or \"2..3\"";
        page: "Aralık, başlangıç sürümünü içerir, bitiş sürümünü içermez; boş olamaz. Bir sürüm en çok iki \
               sayıdan oluşur.",
              "A range includes its start and excludes its end, and is not empty. A version has at most two numbers.";
    }
    BAD_REPOSITORY = "P0705" {
        "`{name}` hiçbir imaj deposuyla eşleşmez", "`{name}` cannot match any repository";
        help: "sunucu adını, `library/` önekini ve etiketi çıkarın: `quay.io/shop/web:1` yerine `shop/web`",
              "leave out the registry, `library/` and the tag: `shop/web` for `quay.io/shop/web:1`";
        page: "Depo adı küçük harflerden, rakamlardan ve `._-/` işaretlerinden oluşur. `*` yalnızca başta ya da \
               sonda kullanılabilir.",
              "A repository consists of lower-case letters, digits and `._-/`. A `*` may stand at either end only.";
    }
    BAD_VARIANT = "P0706" {
        "`{name}` için yazılan varyant bu girdiye uymuyor", "the variant for `{name}` does not fit this entry";
        help: "depoyu girdinin kendi `repositories` alanına da yazın ve varyantları iç içe koymayın",
              "list the repository in the entry's own `repositories`, too, and do not nest variants";
        page: "Varyant, girdideki depoların yalnızca bir kısmı için geçerli olan alanları ekler.",
              "A variant adds fields that hold for only some of the repositories of its entry.";
    }
    UNREADABLE = "P0707" {
        "katalog girdisi okunamıyor: {detail}", "the catalogue entry cannot be read: {detail}";
        help: "buradaki parantezleri, virgülleri ve değerin türünü book/manual/catalog.md ile karşılaştırın",
              "compare the brackets, the commas and the type of the value here with book/manual/catalog.md";
        page: "Girdiler RON ile yazılır: kurallar `( )`, listeler `[ ]` içinde, metinler çift tırnakla.",
              "Entries are written in RON: rules in `( )`, lists in `[ ]`, texts in double quotes.";
    }
}

crate::texts! {
    /// Localized messages for the `--catalog` option.
    #[non_exhaustive]
    pub enum CatalogOptionText {
        Help {
            tr: "bu klasördeki *.ron girdilerini program kataloğuna ekler (ya da: --katalog)",
            en: "Add the *.ron entries in this folder to the catalogue of programs",
        },
        Folder { tr: "KLASÖR", en: "FOLDER" },
        Empty {
            tr: "`{folder}` içinde katalog girdisi yok; --catalog için *.ron dosyaları içeren bir klasör verin",
            en: "`{folder}` has no catalogue entry; give --catalog a folder with *.ron files",
        },
    }
}
