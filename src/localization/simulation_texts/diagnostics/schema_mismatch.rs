//! P02xx: well-formed documents that do not match the expected schema.

super::codes! {
    UNKNOWN_FIELD = "P0201" {
        "`{owner}` içinde `{field}` adlı bir alan yok", "`{owner}` has no field called `{field}`";
        page: "Alan adları büyük-küçük harfe duyarlıdır ve yalnızca kendi düzeylerinde geçerlidir: `replicas` \
               `spec` altında vardır, `metadata` altında yoktur. Kubernetes API sunucusu bilinmeyen bir alanı \
               katı denetimde geri çevirir; eskiden sessizce atardı ve yazım hataları aylarca fark edilmezdi.",
              "Field names are case sensitive and valid only at their level: `replicas` exists under `spec`, \
               not under `metadata`. Under strict validation the Kubernetes API server refuses unknown fields; \
               it used to drop them silently, and typing errors went unnoticed for months.";
    }
    WRONG_TYPE = "P0202" {
        "`{path}` için {expected} bekleniyor, {found} yazılmış",
        "`{path}` expects {expected}, found {found}";
        page: "Her alanın bir türü vardır: metin, tam sayı, mantıksal değer, liste ya da alanlardan \
               oluşan bir nesne. YAML'de `- ` bir liste öğesi, `ad: değer` bir nesne alanı başlatır.",
              "Every field has a type: text, integer, boolean, list, or an object made of fields. \
               In YAML `- ` starts an item of a list and `name: value` a field of an object.";
    }
    NEEDS_QUOTES = "P0203" {
        "`{path}` metin bekliyor; YAML `{found}` değerini {kind} olarak okur",
        "`{path}` expects text; YAML reads `{found}` as {kind}";
        help: "tırnak içine alın: \"{found}\"", "quote it: \"{found}\"";
        page: "YAML tırnaksız `8080` değerini sayı, `yes`, `on`, `true` değerlerini mantıksal değer olarak okur. \
               Ortam değişkenleri, etiketler ve notlar (annotation) metindir; bu yüzden böyle değerler tırnak \
               içine alınmalıdır. Kubernetes bunları kendiliğinden metne çevirmez.",
              "Without quotes YAML reads `8080` as a number and `yes`, `on`, `true` as booleans. \
               Environment variables, labels and annotations are texts, so such values must be \
               quoted. Kubernetes does not convert them on its own.";
    }
    MISSING_FIELD = "P0204" {
        "`{owner}` içinde zorunlu `{field}` alanı yok", "`{owner}` lacks the required field `{field}`";
        page: "Bu alanın öntanımlı bir değeri yoktur; bu yüzden değerini sizin yazmanız gerekir.",
              "This field has no default value, so it must be set.";
    }
    NOT_AN_OBJECT = "P0205" {
        "bir Kubernetes nesnesi bekleniyor, {found} yazılmış",
        "a Kubernetes object is expected, found {found}";
        help: "her belge `apiVersion`, `kind` ve `metadata` ile başlar",
              "every document starts with `apiVersion`, `kind` and `metadata`";
        page: "Bildirim dosyası, `---` ile ayrılmış nesnelerden oluşur. Her nesne hangi sürümden (`apiVersion`) \
               ve hangi türden (`kind`) olduğunu belirtir.",
              "A manifest is a series of objects separated by `---`. Every object says of which \
               version (`apiVersion`) and kind (`kind`) it is.";
    }
    UNKNOWN_KIND = "P0206" {
        "`{kind}` adlı bir tür yok", "there is no kind called `{kind}`";
        page: "Kubernetes'in bu adla yerleşik bir türü yok. Özel bir türse `apiVersion` alanına kendi grubu \
               yazılmalı (`example.com/v1` gibi) ve tanımı (CustomResourceDefinition) da verilmelidir.",
              "Kubernetes has no kind of this name built in. A custom kind has a group of its own in \
               `apiVersion` (such as `example.com/v1`) and needs its CustomResourceDefinition.";
    }
    WRONG_API_VERSION = "P0207" {
        "`{kind}` türü `{found}` sürümünde değil, `{expected}` sürümündedir",
        "kind `{kind}` is not in `{found}` but in `{expected}`";
        page: "Her tür bir API grubuna ve sürümüne aittir: Deployment `apps/v1` içinde, Service `v1` içinde. Eski \
               sürümler (`extensions/v1beta1` gibi) Kubernetes'ten kaldırılmıştır.",
              "Every kind lives in an API group and version: Deployment in `apps/v1`, Service in \
               `v1`. Old versions (such as `extensions/v1beta1`) have been removed from Kubernetes.";
    }
    FIELDS_NOT_SIMULATED = "P0210" {
        "{count} alan benzetilmiyor: {fields}", "{count} field(s) (is|are) not simulated: {fields}";
        page: "Kubernetes bu alanları bilir ve Prova onları kabul eder, ama bu alanlar benzetimi etkilemez \
               (`mountPropagation` gibi). Her alan, dosya başına bir kez listelenir.",
              "Kubernetes knows these fields and Prova accepts them, but they do not affect the simulation \
               (`mountPropagation`, for example). Each path is listed once per file.";
    }
    CUSTOM_KIND = "P0216" {
        "`{version}` içindeki `{kind}` özel bir tür; tanımı (CustomResourceDefinition) verilen dosyalarda yok, bu yüzden boş bir küme onu reddeder",
        "`{kind}` of `{version}` is a custom kind, and the files hold no definition of it, so a bare cluster refuses it";
        help: "tanım kümenizde kuruluysa `prova run` komutuna `--assume-crds` ekleyin",
              "if your cluster has the definition, add `--assume-crds` to `prova run`";
        page: "API grubu Kubernetes'in kendisine ait değil: tür, CustomResourceDefinition ile eklenir \
               (Istio, Argo, cert-manager gibi). Tanım kümede yoksa kubectl nesneyi gönderemez; önce tanımı \
               uygulayın.",
              "The API group is not Kubernetes' own: the kind is added by a CustomResourceDefinition \
               (Istio, Argo, cert-manager and so on). Without the definition in the cluster kubectl cannot \
               send the object; apply the definition first.";
    }
    ONLY_STORED = "P0219" {
        "şu nesneler yalnızca saklanıyor, benzetimde onları işleyen bir bileşen yok: {kinds}",
        "these objects are only stored, nothing in the simulation acts on them: {kinds}";
        page: "Prova bu nesneleri denetler, saklar, listeler ve siler. Gerçek bir kümede onları bir denetleyici, \
               bir sürücü ya da bir operatör işler; benzetimde bunun karşılığı yoktur. Pod, düğüm ya da Secret \
               yaratacak bir özel kaynak koşuyu etkiliyorsa sonuç belirsiz sayılır.",
              "Prova checks, stores, lists and deletes these objects. On a real cluster a controller, a driver \
               or an operator acts on them; the simulation has none. Where it matters that a custom resource would create \
               pods, nodes or a Secret, the verdict is inconclusive.";
    }
    KUSTOMIZATION = "P0217" {
        "bu bir kustomize dosyası; Kubernetes nesnesi değil", "this is a file of kustomize, not an object of Kubernetes";
        help: "klasörünü verin: prova run -k KLASÖR", "give its folder: prova run -k FOLDER";
        page: "`kustomization.yaml`, başka bildirim dosyalarının nasıl birleştirileceğini söyler. `kubectl apply \
               -k` gibi `prova run -k` da klasörü alır ve birleştirmeyi kurulu `kubectl`'e ya da `kustomize`'a \
               yaptırır.",
              "`kustomization.yaml` says how other manifests are put together. Like `kubectl apply -k`, \
               `prova run -k` takes the folder and lets the installed `kubectl` or `kustomize` do it.";
    }
    COMPOSE_FILE = "P0218" {
        "bu bir Compose dosyası; Kubernetes bildirim dosyası değil",
        "this is a Compose file, not a manifest of Kubernetes";
        help: "önce dönüştürün; örneğin `kompose convert` ile", "convert it first, for example with `kompose convert`";
        page: "Docker Compose, servisleri başka bir dille tanımlar. `kompose` gibi araçlar onlardan Deployment ve \
               Service nesneleri üretir; Prova bunları okur.",
              "Docker Compose describes services in another language. Tools such as `kompose` make Deployments \
               and Services of them; Prova reads those.";
    }
    OUT_OF_RANGE = "P0211" {
        "`{path}` {min} ile {max} arasında olmalı; {found} yazılmış",
        "`{path}` must be between {min} and {max}, found {found}";
        page: "Değer, bu alanın kabul ettiği aralığın dışında. Portlar 1–65535 arasındadır, kopya sayıları ve \
               süreler negatif olamaz.",
              "The value lies outside what this field accepts. Ports are 1–65535, replica counts and \
               durations cannot be negative.";
    }
    UNKNOWN_VARIANT = "P0212" {
        "`{path}` için `{found}` diye bir seçenek yok", "`{path}` has no choice called `{found}`";
        help: "seçenekler: {choices}", "choices: {choices}";
        page: "Buraya yalnızca belirli değerler yazılabilir. Büyük-küçük harf önemlidir: `Always` geçerlidir, \
               `always` değildir.",
              "Only certain values are allowed here. Case matters: `Always` is one of them, `always` is not.";
    }
    WRONG_COUNT = "P0213" {
        "`{path}` için {expected} değer bekleniyor, {found} değer yazılmış",
        "`{path}` expects {expected} value(s), found {found}";
        page: "Parantez içindeki değerlerin sayısı ve sırası bellidir; örneğin `ready(\"deployment/web\", 3)` iki \
               değer alır.",
              "The number and order of the values in brackets is fixed; `ready(\"deployment/web\", 3)` \
               takes two, for example.";
    }
    BAD_VALUE = "P0214" {
        "`{path}` okunamadı: {detail}", "`{path}` could not be read: {detail}";
        page: "Değer doğru türde, ama Kubernetes'in bu alan için beklediği biçimde değil. İletide ayrıştırıcının \
               kendi açıklaması gösterilir.",
              "The value has the right type but not the form Kubernetes expects here; the parser's message is \
               shown.";
    }
    BAD_TIME = "P0215" {
        "`{path}` geçerli bir zaman değil: `{found}`", "`{path}` is not a time: `{found}`";
        help: "RFC 3339 biçimi: 2025-01-31T12:00:00Z; Lease ve Event için saniye altı ondalık basamakla yazılır",
              "RFC 3339 form: 2025-01-31T12:00:00Z; Lease and Event want seconds with six decimals";
        page: "Kubernetes, zamanları RFC 3339 biçiminde yazar: yıl-ay-gün, `T`, saat:dakika:saniye ve saat \
               dilimi. `creationTimestamp` gibi alanları bildirim dosyasında yazmaya gerek yoktur.",
              "Kubernetes writes times as RFC 3339: year-month-day, `T`, hour:minute:second and zone. \
               Fields such as `creationTimestamp` need not be written in a manifest.";
    }
}

crate::texts! {
    /// The names of expected and found types in schema errors.
    pub enum ValueTypeName {
        Text { tr: "metin", en: "text" },
        Integer { tr: "tam sayı", en: "an integer" },
        Number { tr: "sayı", en: "a number" },
        Boolean { tr: "mantıksal değer (true/false)", en: "a boolean (true/false)" },
        List { tr: "liste", en: "a list" },
        Object { tr: "alanlardan oluşan bir nesne", en: "an object made of fields" },
        Map { tr: "eşleme", en: "a mapping" },
        Nothing { tr: "boş değer", en: "nothing" },
        Word { tr: "seçenek adı", en: "the name of a choice" },
        Tuple { tr: "parantez içinde değerler", en: "values in brackets" },
        Duration { tr: "süre (\"50s\")", en: "a duration (\"50s\")" },
        Size { tr: "boyut (\"512Mi\")", en: "a size (\"512Mi\")" },
        Cpu { tr: "işlemci miktarı (\"250m\")", en: "an amount of CPU (\"250m\")" },
        Ratio { tr: "0 ile 1 arasında bir oran", en: "a ratio between 0 and 1" },
        Rate { tr: "saniyede istek sayısı", en: "a number of requests per second" },
        ObjectRef { tr: "nesne adı (\"deployment/frontend\")", en: "the name of an object (\"deployment/frontend\")" },
        Manifest { tr: "dosya adı ya da inline(…)", en: "the name of a file or inline(…)" },
        IntOrPercent { tr: "tam sayı ya da yüzde (metin)", en: "an integer or a percentage (text)" },
    }
}
