//! P03xx: manifests that match the schema but fail Kubernetes' validation.

super::codes! {
    BAD_QUANTITY = "P0301" {
        "`{path}` geçerli bir miktar değil: `{found}`", "`{path}` is not a quantity: `{found}`";
        help: "örnekler: işlemci \"250m\" ya da \"2\", bellek \"128Mi\" ya da \"1Gi\"",
              "examples: CPU \"250m\" or \"2\", memory \"128Mi\" or \"1Gi\"";
        page: "Kubernetes miktarları bir sayıdan ve isteğe bağlı bir son ekten oluşur: `m` binde bir; `k`, `M`, \
               `G`, `T`, `P`, `E` 1000'in kuvvetleri; `Ki`, `Mi`, `Gi`, `Ti`, `Pi`, `Ei` 1024'ün kuvvetleridir. \
               `MB`, `GB`, `mb` ya da boşlukla ayrılmış birimler geçersizdir.",
              "A Kubernetes quantity is a number and an optional suffix: `m` is a thousandth; `k`, \
               `M`, `G`, `T`, `P`, `E` are powers of 1000; `Ki`, `Mi`, `Gi`, `Ti`, `Pi`, `Ei` powers \
               of 1024. `MB`, `GB`, `mb` or a unit after a space are not valid.";
    }

    BAD_NAME = "P0302" {
        "`{path}` geçerli bir ad değil: `{found}`", "`{path}` is not a valid name: `{found}`";
        help: "en çok 63 küçük harf (a–z), rakam ya da `-` kullanın; ad harf ya da rakamla başlayıp bitmeli",
              "lower-case letters (a–z), digits and `-`; begins and ends with a letter or digit, at most 63";
        page: "Kubernetes adları DNS adlarında geçer, bu yüzden DNS'in kurallarına uyar (RFC 1123): \
               yalnızca küçük harf, rakam ve tire. Türkçe harfler, büyük harfler, alt çizgi ve boşluk \
               kullanılamaz. Çoğu türün adında nokta da bulunabilir; Service ve Namespace adlarında bulunamaz.",
              "Kubernetes names become part of DNS names and follow DNS's rules (RFC 1123): only lower-case \
               letters, digits and hyphens. Most kinds also allow dots in their names; Service and Namespace \
               do not.";
    }
    BAD_LABEL_KEY = "P0303" {
        "`{path}` içinde geçersiz bir anahtar var: `{found}`", "`{path}` has an invalid key: `{found}`";
        help: "biçim: `ad` ya da `önek/ad`; ad en çok 63 karakter: harf, rakam, `-`, `_`, `.`",
              "form: `name` or `prefix/name`; a name has at most 63 letters, digits, `-`, `_`, `.`";
        page: "Etiket ve not (annotation) anahtarları isteğe bağlı bir DNS öneki ile bir addan oluşur: \
               `app.kubernetes.io/name`. Ad harf ya da rakamla başlar ve biter.",
              "Keys of labels and annotations are a name with an optional DNS prefix: \
               `app.kubernetes.io/name`. The name begins and ends with a letter or digit.";
    }
    BAD_LABEL_VALUE = "P0304" {
        "`{path}` geçerli bir etiket değeri değil: `{found}`",
        "`{path}` is not a valid label value: `{found}`";
        help: "en çok 63 karakter: harf, rakam, `-`, `_`, `.`; uzun metinler için not (annotation) kullanın",
              "at most 63 letters, digits, `-`, `_`, `.`; use an annotation for longer text";
        page: "Etiketler nesne seçmeye yarar, bu yüzden kısa ve yalındır. Boşluk, eğik çizgi ve Türkçe harf \
               içeremezler. Serbest metin `annotations` altına yazılır.",
              "Labels are for selecting, so they are short and plain: no spaces, no slashes. Free text \
               belongs under `annotations`.";
    }
    BAD_PORT_NAME = "P0305" {
        "`{path}` geçerli bir port adı değil: `{found}`", "`{path}` is not a valid port name: `{found}`";
        help: "en çok 15 küçük harf, rakam ya da `-` kullanın; en az biri harf olmalı",
              "at most 15 lower-case letters, digits and `-`, at least one letter";
        page: "Konteyner portlarının adları IANA servis adı kurallarına uyar (RFC 6335): ad en çok 15 karakter \
               olabilir, en az bir harf içermelidir ve art arda iki tire içeremez.",
              "Names of container ports follow IANA's rules for service names (RFC 6335): at most 15 \
               characters, at least one letter, no two hyphens in a row.";
    }
    SELECTOR_MISMATCH = "P0306" {
        "seçicinin aradığı `{label}` etiketi şablonda yok",
        "the selector wants `{label}`, the template's labels do not have it";
        help: "`spec.selector.matchLabels` ile `spec.template.metadata.labels` uyuşmalı",
              "`spec.selector.matchLabels` and `spec.template.metadata.labels` must agree";
        page: "Bir denetleyici kendi podlarını seçicisiyle tanır. Şablondan yarattığı podlar seçiciye \
               uymasaydı onları hiç görmez, durmadan yenilerini yaratırdı; API sunucusu buna izin vermez.",
              "A controller knows its own pods by its selector. If the pods of its template did not match, \
               it would never see them and make new ones for ever; the API server does not allow that.";
    }
    EMPTY_SELECTOR = "P0307" {
        "`{path}` boş; hiçbir podu seçmiyor", "`{path}` is empty and selects nothing";
        help: "`matchLabels` yazın, örneğin `app: web`", "write `matchLabels`, for example `app: web`";
        page: "apps/v1 grubunda seçici zorunludur ve sonradan değiştirilemez. `matchLabels` ya da \
               `matchExpressions` içermelidir.",
              "In apps/v1 the selector is required and cannot be changed later. It must hold \
               `matchLabels` or `matchExpressions`.";
    }
    REQUEST_OVER_LIMIT = "P0308" {
        "`{path}` ({request}), kaynak sınırını ({limit}) aşıyor", "`{path}` ({request}) exceeds its limit ({limit})";
        page: "Kaynak talebi (`requests`), zamanlayıcının konteyner için ayırdığı paydır; kaynak sınırı \
               (`limits`) ise konteynerin kullanabileceği en yüksek miktardır. Talep, sınırı aşamaz.",
              "A request is what the scheduler sets aside for a container; a limit is the most it may use. The \
               request cannot exceed the limit.";
    }
    DUPLICATE_OBJECT = "P0309" {
        "{name} adlı `{kind}` iki kez tanımlanmış", "`{kind}` {name} is written twice";
        help: "sonuncusu geçerli; ötekini silin", "the last one counts; remove the other";
        page: "Türü, ad alanı ve adı aynı olan iki nesne olamaz: `kubectl apply` ikinciyi birincinin üstüne \
               yazar, Prova da öyle yapar. Bu durum çoğunlukla kopyalayıp yapıştırırken ortaya çıkar.",
              "There cannot be two objects of one kind, namespace and name: `kubectl apply` writes the second \
               over the first, and so does Prova. Mostly this is a leftover of copy and paste.";
    }
    DUPLICATE_CONTAINER = "P0310" {
        "pod içinde {name} adlı ikinci bir konteyner var", "the pod has a second container called {name}";
        page: "Bir pod içindeki konteynerlerin adları (init konteynerleri dahil) birbirinden farklı olmalıdır; \
               loglar, yoklamalar ve durum bu adla bulunur.",
              "Containers of one pod, init containers included, must have different names; logs, probes \
               and status are found by that name.";
    }
    DUPLICATE_VOLUME = "P0311" {
        "pod içinde {name} adlı ikinci bir birim var", "the pod has a second volume called {name}";
        page: "Birimler konteynerlere adlarıyla bağlanır; aynı ad iki birimi gösteremez.",
              "Volumes are mounted into containers by name; one name cannot mean two volumes.";
    }
    UNKNOWN_VOLUME = "P0312" {
        "{name} adlı bir birim tanımlanmamış", "no volume is called {name}";
        help: "`spec.volumes` listesine ekleyin", "add it to `spec.volumes`";
        page: "`volumeMounts` içindeki ad, aynı podun `volumes` listesindeki (ya da bir StatefulSet'in \
               `volumeClaimTemplates` listesindeki) bir birimi göstermelidir.",
              "The name in `volumeMounts` must be that of a volume in the pod's `volumes` (or in the \
               `volumeClaimTemplates` of a StatefulSet).";
    }
    DUPLICATE_PORT_NAME = "P0313" {
        "{name} adlı ikinci bir port var", "there is a second port called {name}";
        page: "Servisler portları adlarıyla gösterebilir (`targetPort: http`); bu yüzden iki port aynı adı \
               taşıyamaz.",
              "Services may point at ports by name (`targetPort: http`), so the names are unique.";
    }
    PROBE_WITHOUT_HANDLER = "P0314" {
        "`{path}` içinde neyin yoklanacağı belirtilmemiş", "`{path}` does not say what to probe";
        help: "`httpGet`, `tcpSocket`, `exec` ve `grpc` alanlarından birini yazın",
              "write one of `httpGet`, `tcpSocket`, `exec` and `grpc`";
        page: "Yoklama dört yöntemden biriyle yapılır: HTTP isteği, TCP bağlantısı, konteyner içinde bir komut ya \
               da gRPC sağlık denetimi. Yalnızca süreleri yazmak yoklama tanımlamaya yetmez.",
              "A probe has one of four handlers: an HTTP request, a TCP connection, a command in the \
               container, or a gRPC health check. Timing fields alone do not define a probe.";
    }
    PROBE_WITH_TWO_HANDLERS = "P0315" {
        "`{path}` birden çok yoklama yöntemi içeriyor", "`{path}` has more than one probe handler";
        page: "Bir yoklamada yalnızca bir yöntem kullanılabilir. İki şeyi denetlemek için ikisini de sınayan bir \
               komut (`exec`) ya da bir sağlık adresi (`httpGet`) yazın.",
              "A probe has exactly one handler. To check two things write a command (`exec`) or a health \
               endpoint (`httpGet`) that tests both.";
    }
    RESTART_POLICY = "P0316" {
        "`{kind}` podları `restartPolicy: {found}` ile çalışamaz",
        "pods of a `{kind}` cannot have `restartPolicy: {found}`";
        help: "`Always` yazın ya da satırı silin; bir kez çalışıp bitecek işler için Job kullanın",
              "write `Always` or drop the line; use a Job for work that ends";
        page: "Deployment, ReplicaSet, StatefulSet ve DaemonSet sürekli çalışan podlar içindir; bu \
               yüzden yalnızca `Always` kabul ederler.",
              "Deployment, ReplicaSet, StatefulSet and DaemonSet are for long-running pods; they take only \
               `Always`.";
    }
    JOB_RESTART_POLICY = "P0328" {
        "Job podlarında `restartPolicy: OnFailure` ya da `Never` yazılmalı",
        "the pods of a Job need `restartPolicy: OnFailure` or `Never`";
        help: "konteynerin aynı podda yeniden başlaması için `OnFailure`, her denemede yeni pod yaratılması için \
               `Never` yazın",
              "write `OnFailure` to restart the container in the same pod, `Never` for a new pod each time";
        page: "Job, çalışıp biten işler içindir. Alan yazılmazsa öntanımlı değeri `Always` olur; o zaman pod hiç \
               bitmez ve API sunucusu Job'u geri çevirir.",
              "A Job is for work that ends. Without the field its default is `Always`; such a pod never ends, \
               and the API server refuses the Job.";
    }
    ROLLING_UPDATE_STUCK = "P0317" {
        "`maxSurge` ve `maxUnavailable` aynı anda 0 olamaz",
        "`maxSurge` and `maxUnavailable` cannot both be 0";
        page: "Kademeli güncelleme ya fazladan pod yaratarak ya da eski podları silerek ilerler. İkisi de \
               yasaklanırsa ilk adımı bile atamaz.",
              "A rolling update proceeds by creating extra pods or by deleting old ones. With both forbidden \
               it cannot take its first step.";
    }
    MIN_OVER_MAX = "P0318" {
        "`minReplicas` ({min}) `maxReplicas` değerinden ({max}) büyük",
        "`minReplicas` ({min}) exceeds `maxReplicas` ({max})";
        page: "HorizontalPodAutoscaler kopya sayısını bu iki sınır arasında tutar; alt sınır üst sınırı \
               aşamaz.",
              "The HorizontalPodAutoscaler keeps the number of replicas between these bounds; the lower \
               cannot exceed the upper.";
    }
    SERVICE_WITHOUT_PORTS = "P0319" {
        "servisin hiç portu yok", "the Service has no ports";
        page: "Bir servis en az bir port açar; yalnızca headless (`clusterIP: None`) ve `ExternalName` servisleri \
               portsuz olabilir.",
              "A Service opens at least one port; only headless (`clusterIP: None`) and `ExternalName` \
               Services may have none.";
    }
    PORT_NEEDS_NAME = "P0320" {
        "birden çok portu olan serviste her portun bir adı olmalı",
        "in a Service with several ports every port needs a name";
        help: "örneğin `name: http` ekleyin", "add `name: http`, for example";
        page: "Tek port adsız olabilir. Birden çok port varsa uçlar portlarla adları üzerinden eşleştirilir.",
              "A single port may go without a name. With several, endpoints are matched to ports by name.";
    }
    NODE_PORT_RANGE = "P0321" {
        "`nodePort` {first} ile {last} arasında olmalı; {found} yazılmış",
        "`nodePort` must be between {first} and {last}, found {found}";
        help: "satırı silerseniz API sunucusu boş bir port seçer",
              "without the line the API server picks a free one";
        page: "Düğüm portları her düğümde açılır; Kubernetes onlara, başka programlarla çakışmasın diye \
               ayrı bir aralık verir (`--service-node-port-range`).",
              "Node ports open on every node; Kubernetes gives them a range of their own so that they do \
               not clash with other programs (`--service-node-port-range`).";
    }
    EXTERNAL_NAME_MISSING = "P0322" {
        "`ExternalName` türündeki serviste `externalName` alanı zorunludur",
        "an `ExternalName` Service needs `externalName`";
        page: "ExternalName servisi bir DNS takma adıdır; neyin takma adı olduğu `externalName` alanında \
               yazar.",
              "An ExternalName Service is an alias in DNS; `externalName` says for what.";
    }
    BAD_PERCENT = "P0323" {
        "`{path}` bir sayı ya da yüzde değil: `{found}`", "`{path}` is neither a number nor a percentage: `{found}`";
        help: "örneğin `1` ya da \"25%\"", "for example `1` or \"25%\"";
        page: "Bu alan ya negatif olmayan bir tam sayı ya da `25%` gibi, `%` ile biten bir metin alır.",
              "This field takes a whole number from zero up, or a text that ends with `%`, such as `25%`.";
    }
    SERVICE_SELECTS_NOTHING = "P0324" {
        "{name} adlı servisin seçicisi hiçbir pod şablonuna uymuyor",
        "the selector of Service {name} matches no pod template";
        help: "seçiciyi, Deployment şablonundaki etiketlerle karşılaştırın",
              "compare it with the labels in the Deployment's template";
        page: "Servis, istekleri seçicisindeki bütün etiketleri taşıyan podlara yönlendirir. Hiçbir pod uymazsa \
               servisin ucu olmaz ve ona gelen her istek başarısız olur.",
              "A Service forwards to pods that carry every label of its selector. If none does, it has no \
               endpoints and every request to it fails.";
    }
    SCALE_TARGET_MISSING = "P0325" {
        "ölçeklenecek nesne bildirim dosyalarında yok: {target}",
        "the object to scale is not in the manifests: {target}";
        page: "HorizontalPodAutoscaler bir Deployment ya da ReplicaSet'in kopya sayısını değiştirir; o \
               nesne aynı ad alanında bulunmalıdır.",
              "The HorizontalPodAutoscaler changes the replica count of a Deployment or ReplicaSet, which \
               must exist in the same namespace.";
    }
    BAD_BASE64 = "P0326" {
        "`{path}` base64 değil: `{found}`", "`{path}` is not base64: `{found}`";
        help: "düz metni `stringData` altına yazın; API sunucusu onu kendisi base64'e çevirir",
              "write plain text under `stringData`; the API server converts it";
        page: "Secret içindeki `data` değerleri base64 ile yazılır; bu bir şifreleme değil, ikili \
               verileri metin olarak taşıma yoludur. `stringData` düz metin alır.",
              "Values under `data` of a Secret are written in base64, which is not encryption but a way to \
               carry binary data as text. `stringData` takes plain text.";
    }
    NAMESPACE_MISSING = "P0327" {
        "{name} adlı ad alanı bildirim dosyalarında yok; içindeki nesneleri API sunucusu reddeder",
        "namespace {name} is not in the manifests; the API server will refuse the objects in it";
        help: "bildirim dosyalarına bir `kind: Namespace` nesnesi ekleyin ya da `--create-namespace` yazın",
              "add an object of `kind: Namespace`, or give `--create-namespace`";
        page: "Bir nesne ancak var olan bir ad alanında yaratılabilir. Yeni kümede `default`, `kube-system`, \
               `kube-public` ve `kube-node-lease` vardır; ötekiler bir Namespace nesnesiyle yaratılır.",
              "An object can only be created in a namespace that exists. A new cluster has `default`, \
               `kube-system`, `kube-public` and `kube-node-lease`; others need a Namespace object.";
    }
    BAD_SCHEDULE = "P0329" {
        "`{path}` geçerli bir cron ifadesi değil: `{found}`", "`{path}` is not a cron schedule: `{found}`";
        help: "beş alan: dakika, saat, gün, ay, haftanın günü; örneğin `0 3 * * *`",
              "five fields: minute, hour, day, month, weekday; for example `0 3 * * *`";
        page: "CronJob, işi ne zaman başlatacağını cron biçiminde okur. `*` her değeri, `*/5` her beş değerden \
               birini, `1-5` bir aralığı seçer; `@daily` gibi sözcükler de geçerlidir.",
              "A CronJob reads in cron's form when to begin. `*` is every value, `*/5` every fifth, `1-5` a \
               range; words such as `@daily` are valid, too.";
    }
    BUDGET_WITH_BOTH = "P0330" {
        "`minAvailable` ile `maxUnavailable` birlikte yazılamaz", "`minAvailable` and `maxUnavailable` exclude each other";
        page: "Kesinti bütçesi ya kaç podun kalması gerektiğini ya da kaçının gidebileceğini söyler; ikisi \
               birlikte yazılsaydı çelişebilirdi.",
              "A disruption budget says either how many pods must stay or how many may go; both together could \
               contradict each other.";
    }
    BAD_DATA_KEY = "P0331" {
        "`{path}` içinde geçersiz bir anahtar var: `{found}`", "`{path}` has an invalid key: `{found}`";
        help: "harf, rakam, `-`, `_` ve `.` kullanın", "use letters, digits, `-`, `_` and `.`";
        page: "Birim olarak bağlanan bir ConfigMap'in ya da Secret'ın her anahtarı bir dosya adı olur; bu yüzden \
               boşluk ve `/` içeremez.",
              "Mounted as a volume, every key of a ConfigMap or Secret becomes the name of a file; so it cannot \
               hold blanks or `/`.";
    }
    SECRET_KEY_MISSING = "P0332" {
        "`{kind}` türündeki Secret'ta `{key}` anahtarı bulunmalı", "a Secret of type `{kind}` needs the key `{key}`";
        page: "Kubernetes'in kendi Secret türleri, onları kullananların aradığı anahtarları içermelidir: örneğin \
               `kubernetes.io/tls` türünde `tls.crt` ile `tls.key` zorunludur.",
              "Kubernetes' own types of Secrets must hold the keys that their users look for: \
               `kubernetes.io/tls`, for example, needs `tls.crt` and `tls.key`.";
    }
    HOST_PORT_DIFFERS = "P0333" {
        "`hostNetwork` kullanan podda `hostPort` ile `containerPort` aynı olmalı",
        "with `hostNetwork` `hostPort` and `containerPort` must be the same";
        help: "`hostPort` satırını silin", "remove `hostPort`";
        page: "`hostNetwork: true` olan bir pod, makinenin ağını kullanır: konteynerin dinlediği port makinenin \
               portudur, başka bir porttan yönlendirme yapılmaz.",
              "A pod with `hostNetwork: true` uses the network of its machine: the port on which the container \
               listens is a port of the machine and is not forwarded from another.";
    }
    INIT_CONTAINER_FIELD_FORBIDDEN = "P0334" {
        "çalışıp biten bir init konteyneri `{field}` içeremez", "an init container that ends cannot have `{field}`";
        help: "sidecar olacaksa `restartPolicy: Always` ekleyin",
              "if it is meant as a sidecar, add `restartPolicy: Always`";
        page: "`initContainers` sırayla çalışıp biter, sonra asıl konteynerler başlar; yoklamalar ve yaşam \
               döngüsü kancaları yalnızca sürekli çalışan konteynerlerde anlamlıdır.",
              "`initContainers` run one after the other and end before the main containers start; probes and \
               lifecycle hooks mean something only for containers that go on running.";
    }
    PRIVILEGED_ESCALATES = "P0335" {
        "`privileged: true` ile `allowPrivilegeEscalation: false` birlikte yazılamaz",
        "`privileged: true` and `allowPrivilegeEscalation: false` exclude each other";
        page: "Ayrıcalıklı bir konteyner zaten bütün yetkilere sahiptir; yetki yükseltmesi yasaklanamaz.",
              "A privileged container has every privilege already; it cannot be forbidden to gain more.";
    }
    TOO_LARGE_TO_APPLY = "P0336" {
        "`{kind}` {name}, düz `kubectl apply` için çok büyük; `--server-side` ile uygulanmış sayılıyor",
        "`{kind}` {name} is too large for plain `kubectl apply`; taken as applied with `--server-side`";
        help: "gerçek kümede: kubectl apply --server-side -f …", "on a real cluster: kubectl apply --server-side -f …";
        page: "`kubectl apply`, uyguladığı metni bir nota (annotation) yazar; bir nesnenin notlarının toplamı 256 \
               KiB'yi aşamaz. Büyük CustomResourceDefinition nesneleri bu yüzden geri çevrilir. `--server-side` \
               bu notu yazmaz.",
              "`kubectl apply` writes the text that it applies into an annotation, and all annotations of an object \
               together cannot exceed 256 KiB. Large CustomResourceDefinitions are refused for that reason. \
               `--server-side` writes no such annotation.";
    }
    REFUSED = "P0337" {
        "API sunucusu `{path}` alanını bu hâliyle kabul etmez", "the API server rejects `{path}`";
        help: "sunucunun iletisi: {reason}", "its message: {reason}";
        page: "Yazılanın biçimi doğru, ama API sunucusunun kurallarından birine uymuyor. Prova, dosyaları \
               benzetimdeki API sunucusunun kurallarıyla denetler; gerçek küme de nesneyi aynı iletiyle geri \
               çevirir.",
              "What is written has the right shape but breaks a rule of the API server. Prova checks manifests by the \
               very rules of the simulated API server; a real cluster refuses the object in the same words.";
    }
    STATIC_MANIFEST_IGNORED = "P0338" {
        "kubelet bu dosyayı çalıştırmaz: {object}", "the kubelet does not run this file: {object}";
        help: "kubelet'in logunda yazan: {reason}", "what its log says: {reason}";
        page: "Statik pod, API sunucusu olmadan da başlayabilmelidir. Bu yüzden Secret, ConfigMap, servis hesabı \
               ya da birim talebi kullanamaz; bunları yalnızca API sunucusu bilir. Klasörde pod dışında bir nesne \
               de işe yaramaz. Kubelet böyle bir dosyayı atlar; neden atladığını yalnızca makinedeki loguna \
               yazar.",
              "A static pod must be able to start without the API server. So it cannot ask for Secrets, ConfigMaps, \
               service accounts or persistent volumes, which only the API server knows. Objects other than pods do \
               nothing in the folder either. The kubelet skips such a file and logs the reason only on the machine.";
    }
    INGRESS_ANNOTATION = "P0340" {
        "{name} Ingress'in yönlendirmesini değiştirebilir, ama benzetilmiyor",
        "{name} may change the routing of the Ingress, but is not simulated";
        help: "bu Ingress'ten geçen trafikle ilgili sonuçlar belirsiz sayılır",
              "a verdict on the traffic through this Ingress is inconclusive";
        page: "Prova, ingress-nginx notlarından `rewrite-target`, `use-regex` ve HTTPS'e yönlendirme notlarını uygular. \
               Arka ucu ya da durum kodunu değiştirebilen öteki notları ve `(?!api)` gibi PCRE gerektiren yolları \
               benzetmez. Türü `ImplementationSpecific` olmayan bir yolda düzenli ifade varsa, denetleyicinin kabul \
               webhook'u bu Ingress'i reddedebilir.",
              "Of the annotations of ingress-nginx, Prova applies `rewrite-target`, `use-regex` and those for the \
               redirect to HTTPS. It does not simulate others that may change the backend or the status, or paths \
               that need PCRE, such as `(?!api)`. The controller's admission webhook may refuse a regular \
               expression in a path whose type is not `ImplementationSpecific`.";
    }
    INGRESS_LITERAL_PATH = "P0341" {
        "`{path}` yolu harfi harfine eşleştirilir; ingress-nginx ise öntanımlı ayarlarıyla bu yolu reddeder",
        "the path `{path}` is matched literally, and ingress-nginx refuses it by default";
        help: "`Prefix` türünde joker gerekmez: `/api` yolu `/api/users` ile de eşleşir",
              "the type `Prefix` needs no wildcard: `/api` also matches `/api/users`";
        page: "`Prefix` ve `Exact` türündeki yollarda joker ya da düzenli ifade olmaz; `/api/*` yolu `/api/users` ile \
               eşleşmez. ingress-nginx'in kabul webhook'u, böyle bir yolda `*` gibi bir karakter varsa Ingress'in \
               tamamını reddeder. Bu yüzden, trafiği bu Ingress'ten geçen bir koşu başarılı sayılmaz.",
              "A path of the type `Prefix` or `Exact` has no wildcards or regular expressions, so `/api/*` does not \
               match `/api/users`. The admission webhook of ingress-nginx refuses the whole Ingress if such a path \
               has a character like `*`. A run with traffic through this Ingress therefore does not pass.";
    }
    MILLIBYTES = "P0339" {
        "kesirli bayt değeri: {value} içindeki `m` megabayt değil, baytın binde biri demektir",
        "fractional byte value: the `m` in {value} means thousandths of a byte, not megabytes";
        help: "mebibayt için {meant} yazın", "write {meant} for mebibytes";
        page: "`m` son eki her kaynakta binde bir anlamına gelir: `400m` bellek 0,4 bayttır. API sunucusu bu değeri \
               uyarı vererek kabul eder, ancak bellek sınırı bu kadar düşük olan bir konteyner hiç başlayamaz.",
              "The suffix `m` means one thousandth for every resource: `400m` of memory is 0.4 bytes. The API server \
               accepts the value with a warning, but a container with such a memory limit never starts.";
    }
    API_WARNING = "P0346" {
        "API sunucusu bu nesneyi bir uyarıyla kabul eder: {warning}",
        "the API server accepts this object with a warning: {warning}";
        help: "uyarının gösterdiği alanı düzeltin", "correct the field that the warning names";
        page: "API sunucusu geçerli olan, ama büyük olasılıkla istenen etkiyi göstermeyen alanlar için uyarı verir: \
               seçicisi olmayan bir dağılım kısıtı, kullanımdan kalkmış bir düğüm etiketi ya da iki kez tanımlanmış \
               bir değişken gibi. `kubectl apply` da aynı uyarıyı yazar. Uyarı, koşunun sonucunu değiştirmez.",
              "The API server warns about fields that are valid but probably do not have the intended effect, such as \
               a spread constraint without a selector, a deprecated node label or a variable that is defined twice. \
               `kubectl apply` prints the same warning. It does not change the verdict.";
    }
    SECRET_NEWLINE = "P0345" {
        "{name} değişkeninin bir Secret'tan aldığı değer satır sonu karakteriyle bitiyor",
        "the variable {name} gets a value from a Secret that ends in a newline";
        help: "değeri `echo -n DEĞER | base64` ile kodlayın ya da stringData kullanın",
              "encode the value with `echo -n VALUE | base64`, or use stringData";
        page: "`echo DEĞER | base64` komutu sondaki satır sonunu da kodlar; Kubernetes bu karakteri silmez. Parola artık \
               sandığınız parola değildir; MySQL ve MongoDB imajları böyle bir root parolasıyla başlamaz.",
              "`echo VALUE | base64` encodes the final newline too, and Kubernetes does not remove it. The password \
               then differs from the one that you meant, and the images of MySQL and MongoDB exit on such a root \
               password.";
    }
}
