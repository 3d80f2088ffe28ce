//! P04xx: names in a scenario that are unknown or refer to the wrong kind of thing.

super::codes! {
    UNKNOWN_NODE = "P0401" {
        "{name} adlı bir düğüm yok", "there is no node called {name}";
        help: "düğüm adları `cluster.nodes` içinden gelir; `count` yazılmışsa ada sıra numarası eklenir: n1, n2, …",
              "node names come from `cluster.nodes`; with `count` a number is added: n1, n2, …";
        page: "İşçi düğümler senaryonun `cluster.nodes` listesinde tanımlanır. `(name: \"n\", count: 3)` \
               n1, n2 ve n3 adlı üç düğüm demektir; `count` yazılmazsa düğümün adı tam olarak `name` olur. \
               Kontrol düzlemi düğümlerinin adları cp-1, cp-2, … biçimindedir.",
              "Worker nodes are defined in `cluster.nodes`. `(name: \"n\", count: 3)` means three nodes n1, \
               n2 and n3; without `count` the node is called exactly `name`. The control plane nodes are \
               called cp-1, cp-2, …";
    }
    UNKNOWN_ZONE = "P0402" {
        "{name} adlı bir bölge yok", "there is no zone called {name}";
        help: "bölgeler `cluster.nodes` içindeki `zone` alanlarından gelir",
              "zones come from the `zone` fields in `cluster.nodes`";
        page: "Bölge (zone), birlikte arızalanabilen düğümlerden oluşan bir gruptur; düğümlere \
               `topology.kubernetes.io/zone` etiketi olarak yazılır. Kümenin dışı `outside` diye anılır.",
              "A zone is a set of nodes that may fail together; it becomes the label \
               `topology.kubernetes.io/zone`. The world outside the cluster is called `outside`.";
    }
    NO_SUCH_MEMBER = "P0403" {
        "{what}({number}) yok; bu kümede numaralar 1 ile {count} arasında",
        "there is no {what}({number}); this cluster has numbers 1 to {count}";
        page: "Kontrol düzlemi düğümleri ve etcd üyeleri 1'den başlayarak numaralanır. Sayıları \
               `cluster.control_planes` ve `cluster.etcd` ile belirlenir; öntanımlı değer 1'dir.",
              "Control plane machines and etcd members are numbered from 1. `cluster.control_planes` and \
               `cluster.etcd` say how many there are; the default is 1.";
    }
    UNKNOWN_OBJECT = "P0404" {
        "bildirim dosyalarında {name} adlı bir `{kind}` yok", "no manifest holds a `{kind}` called {name}";
        help: "başka bir ad alanındaysa `tür/ad-alanı/ad` yazın",
              "write `kind/namespace/name` if it is in another namespace";
        page: "Adımlar ve beklentiler, `apply` ile uygulanan bildirim dosyalarındaki nesnelere başvurur. Ad alanı \
               yazılmazsa `default` kullanılır. Deployment'ların yarattığı podların adları önceden bilinemez; \
               onları `pod/frontend-*` gibi bir kalıpla belirtin.",
              "Steps and expectations name objects of the manifests that `apply` brings. Without a \
               namespace `default` is meant. Names of pods made by a Deployment cannot be known before; \
               write a pattern such as `pod/frontend-*`.";
    }
    UNKNOWN_SERVICE = "P0405" {
        "bildirim dosyalarında {name} adlı bir servis yok", "no manifest holds a Service called {name}";
        page: "Trafik tanımlarına ve uçlarla ilgili beklentilere bir servisin adı yazılır: `frontend` ya da başka \
               bir ad alanındaysa `shop/frontend`.",
              "Traffic and expectations about endpoints name a Service: `frontend`, or `shop/frontend` if \
               it is in another namespace.";
    }
    UNKNOWN_TRAFFIC = "P0406" {
        "{name} adlı bir trafik tanımlanmamış", "no traffic is called {name}";
        page: "İstek gönderen istemciler senaryonun `traffic` listesinde adlarıyla tanımlanır; adımlar ve \
               beklentiler onları bu adla bulur.",
              "Clients that send requests are defined by name in the scenario's `traffic` list; steps and \
               expectations find them by that name.";
    }
    UNKNOWN_FAULT = "P0407" {
        "{name} adlı bir ağ arızası yok", "no network fault is called {name}";
        help: "adı `partition(…, name: \"…\")` ya da `slow_link(…, name: \"…\")` ile verin; adsız `heal` hepsini bitirir",
              "give the name with `partition(…, name: \"…\")` or `slow_link(…, name: \"…\")`; `heal` alone ends all";
        page: "`heal(\"ad\")` yalnızca o adı taşıyan ağ arızasını bitirir. Adsız `heal`, bütün ağ \
               bölünmelerini ve yavaş bağlantıları bitirir.",
              "`heal(\"name\")` ends the network fault of that name only. `heal` alone ends every partition \
               and slow link.";
    }
    UNKNOWN_GUARANTEE = "P0435" {
        "{name} diye bir güvence yok", "there is no guarantee called {name}";
        help: "güvenceleri `prova explain P0435` listeler",
              "`prova explain P0435` lists the guarantees";
        page: "`guarantee`, Kubernetes'in kendi verdiği sözlerden birini sınar: `node-not-overcommitted`, \
               `one-pod-per-ordinal`, `budgets-honored`, `finalizers-honored`, `no-surplus-pods`, \
               `replicas-converged` ya da `endpoints-converged`.",
              "`guarantee` checks one of the promises that Kubernetes itself makes: `node-not-overcommitted`, \
               `one-pod-per-ordinal`, `budgets-honored`, `finalizers-honored`, `no-surplus-pods`, \
               `replicas-converged` or `endpoints-converged`.";
    }
    UNKNOWN_SNAPSHOT = "P0425" {
        "{name} adlı etcd anlık görüntüsünü alan bir adım yok", "no step saves an etcd snapshot called {name}";
        help: "önce `snapshot_save(\"…\")` adımıyla alın; `snapshot_restore` o dosyayı kullanır",
              "save it first with the step `snapshot_save(\"…\")`; `snapshot_restore` needs that file";
        page: "`snapshot_save(\"gece\")`, etcd'nin o andaki içeriğini bir dosyaya yazar; \
               `snapshot_restore(\"gece\")` o dosyadan yeni bir etcd kümesi kurar. Alınmamış bir yedek geri \
               yüklenemez.",
              "`snapshot_save(\"night\")` writes what etcd contains at that moment into a file; \
               `snapshot_restore(\"night\")` makes a new etcd cluster of it. Nobody can return to a backup \
               that was never made.";
    }
    UNKNOWN_RESOURCE = "P0426" {
        "{name} diye bir kaynak yok", "there is no resource {name}";
        help: "çoğul adıyla yazın: `secrets`, `deployments.apps`; bir grubun hepsi için `*.apps`, her şey için `*.*`",
              "write its plural: `secrets`, `deployments.apps`; all of a group is `*.apps`, everything `*.*`";
        page: "`encryption_config`, etcd'ye şifreli yazılacak kaynakları Kubernetes'in EncryptionConfiguration \
               dosyasındaki gibi listeler: küçük harfle çoğul ad yazılır; çekirdek grubun dışındaki kaynaklarda \
               buna nokta ve grup adı eklenir.",
              "`encryption_config` lists what is stored encrypted as Kubernetes' EncryptionConfiguration does: \
               the plural in lower case, with a dot and the group outside the core group.";
    }
    DUPLICATE_NAME = "P0408" {
        "`{list}` içinde {name} adı ikinci kez kullanılmış", "the name {name} is used twice in `{list}`";
        page: "Düğümler, trafikler ve yer imleri adlarıyla bulunur; bu yüzden bir listede her ad bir kez \
               kullanılır. Adı `n` olan grup, `count: 3` ile n1, n2, n3 adlarını alır.",
              "Nodes, traffic and bookmarks are found by name, so each name is used once in its list. A \
               group `n` with `count: 3` takes the names n1, n2, n3.";
    }
    UNKNOWN_CONTAINER = "P0409" {
        "pod şablonunda {name} adlı bir konteyner yok", "the pod template has no container called {name}";
        page: "Konteyner adı, Deployment'ın pod şablonundaki `containers` listesinde yazan addır. Yazılmazsa ilk \
               konteyner kullanılır.",
              "The name is the one in the `containers` list of the Deployment's pod template. Without it \
               the first container is meant.";
    }
    WRONG_KIND = "P0410" {
        "{name} burada kullanılamaz; beklenen türler: {kinds}", "{name} is not allowed here; expected kinds: {kinds}";
        page: "Her adım belirli türden nesnelere uygulanır: yalnızca Deployment ve ReplicaSet ölçeklenir, \
               yalnızca Deployment geri alınır, konteynerler yalnızca podlarda çalışır.",
              "Every step needs objects of certain kinds: only a Deployment or ReplicaSet is scaled, only a \
               Deployment is rolled back, only pods have containers.";
    }
    UNKNOWN_IMAGE = "P0411" {
        "hiçbir pod {name} imajını kullanmıyor", "no pod uses the image {name}";
        page: "Arıza, bildirim dosyalarında ya da `set_image` adımlarında geçen bir imajı hedef almalıdır; yoksa \
               hiçbir etkisi olmaz. Etiketsiz bir ad imajın bütün etiketleri, sonda `*` bulunan bir ad ise öyle \
               başlayan bütün imajlar demektir.",
              "The fault should name an image of the manifests or of a `set_image` step; otherwise it has no \
               effect. A name without a tag means every tag, and one that ends with `*` every image that \
               begins so.";
    }
    UNKNOWN_REASON = "P0412" {
        "Prova'nın hiçbir bileşeni, nedeni {name} olan bir olay yazmaz",
        "no component of Prova writes events with reason {name}";
        page: "Kubernetes olaylarının nedenleri (reason) sabit sözcüklerdir: Scheduled, Pulled, Started, \
               NodeNotReady gibi. Yanlış yazılmış bir neden hiç görülmez ve beklenti anlamını yitirir.",
              "Reasons of Kubernetes Events are fixed words such as Scheduled, Pulled, Started, NodeNotReady. \
               A misspelt one is never seen, and the expectation misses its point.";
    }
    UNKNOWN_PORT = "P0413" {
        "{service} adlı servisin {port} numaralı portu yok", "Service {service} has no port {port}";
        page: "Trafik, servisin `spec.ports[].port` alanındaki bir porta gider; `targetPort` podun kendi \
               portudur ve burada yazılmaz.",
              "Traffic goes to a port in `spec.ports[].port` of the Service; `targetPort` is the pod's own \
               and is not written here.";
    }
    BAD_CLIENT_LOCATION = "P0414" {
        "istemciler {target} üzerinde çalışamaz", "clients cannot be located at {target}";
        help: "`outside` ya da `node(\"n1\")` yazın; bir servis ötekini çağırıyorsa ilkini `service` alanına, sonrakileri `through` listesine yazın",
              "write `outside` or `node(\"n1\")`; for one Service that calls another, name the first in `service` and the next in `through`";
        page: "İstemciler ya kümenin dışındadır ya da bir işçi düğümün üzerinde; istekleri o düğümün \
               kube-proxy kurallarıyla yönlendirilir.",
              "Clients run outside the cluster or on a worker node; their requests follow the kube-proxy rules \
               of that node.";
    }
    BAD_URL = "P0427" {
        "`{found}` bir web adresi değil", "`{found}` is not a URL";
        help: "sunucunun adını ve yolu yazın: `http://magaza.example/sepet`",
              "write the host and the path: `http://shop.example/cart`";
        page: "Ingress, her isteği adresteki sunucu adına ve yola göre bir servise yollar. Port, sorgu bölümü ve \
               sertifika burada dikkate alınmaz.",
              "An Ingress sends a request to a Service by the host and the path of its address. Port, query \
               and certificate play no role here.";
    }
    LANGUAGE_VERSION = "P0415" {
        "senaryo dilinin {found} sürümü bilinmiyor; bu program {known} sürümünü okur",
        "version {found} of the scenario language is not known; this program reads {known}";
        page: "`version`, senaryo dilinin sürümüdür; dosyanın kaçıncı hâli olduğunu göstermez. Daha yeni bir \
               sürüm için Prova'yı güncelleyin.",
              "`version` is that of the scenario language, not of your file. For a newer one update Prova.";
    }
    KUBERNETES_VERSION = "P0416" {
        "Kubernetes {found} sürümünün öntanımlı değerleri bilinmiyor", "the defaults of Kubernetes {found} are not known";
        help: "bilinenler: {known}", "known: {known}";
        page: "Öntanımlı değerler sürümden sürüme değişir: `node-monitor-grace-period` 1.32'de 40 saniyeden 50 \
               saniyeye çıktı; StatefulSet'lerde `maxUnavailable` 1.37'den beri geçerlidir. Hangi sürümün \
               değerlerinin geçerli olduğunu senaryodaki `cluster: (kubernetes: \"1.33\")` alanı belirler; \
               yazılmazsa bilinen en yeni sürüm geçerlidir. Tek tek değerler `settings` ile değiştirilir.",
              "Defaults change between versions: `node-monitor-grace-period` went from 40 to 50 seconds in \
               1.32, and `maxUnavailable` of a StatefulSet counts since 1.37. The scenario selects the \
               version, `cluster: (kubernetes: \"1.33\")`; the default is the newest known version. Single \
               values are changed with `settings`.";
    }
    ETCD_MEMBERS = "P0417" {
        "etcd üyelerinin sayısı 1 ile 7 arasında olmalı; {found} yazılmış",
        "the number of etcd members must be between 1 and 7, found {found}";
        page: "Her yazmayı üyelerin yarısından fazlası diske kaydeder. Üye sayısı arttıkça yazma yavaşlar; etcd \
               belgeleri en çok yedi üye önerir.",
              "More than half of the members write every change to disk. The more members, the slower the \
               writes; the documentation of etcd recommends seven at most.";
    }
    CONTROL_PLANES = "P0418" {
        "kontrol düzlemi düğümü sayısı 1 ile 7 arasında olmalı; {found} yazılmış",
        "the number of control planes must be between 1 and 7, found {found}";
        help: "yalnızca etcd'den oluşan bir küme için `control_planes: 0` ile birlikte `nodes: []` yazın",
              "for a cluster of etcd alone, write `nodes: []` with `control_planes: 0`";
        page: "Her kontrol düzlemi düğümünde bir API sunucusu, bir zamanlayıcı ve bir denetleyici yöneticisi \
               çalışır. API sunucularının hepsi birden çalışır; zamanlayıcılardan ve denetleyici yöneticilerinden \
               ise yalnızca lider olan iş yapar.",
              "Every control plane machine runs an API server, a scheduler and a controller manager. All API \
               servers work at once; of the others only one leader each does.";
    }
    UNKNOWN_PATH = "P0419" {
        "`{kind}` nesnelerinde `{path}` diye bir alan olamaz", "a `{kind}` can have no field `{path}`";
        help: "nokta içeren anahtarlar köşeli parantezle yazılır: `metadata.annotations['deployment.kubernetes.io/revision']`",
              "a key with a dot goes in brackets: `metadata.annotations['deployment.kubernetes.io/revision']`";
        page: "`field` bir nesnenin Kubernetes'teki JSON biçimine bakar: `status.readyReplicas`, \
               `spec.template.spec.containers[0].image`. Alan adları büyük-küçük harfe duyarlıdır; listelerin \
               öğeleri 0'dan başlayarak numaralanır.",
              "`field` looks at an object's JSON form in Kubernetes: `status.readyReplicas`, \
               `spec.template.spec.containers[0].image`. Names of fields are case-sensitive; the items of \
               lists are numbered from 0.";
    }
    ETCD_EVEN = "P0421" {
        "{found} üyeli etcd, {less} üyeli olandan daha çok arızaya dayanmaz",
        "{found} etcd members survive no more failures than {less}";
        help: "tek sayı yazın: 1, 3, 5 ya da 7", "write an odd number: 1, 3, 5 or 7";
        page: "Yeter çoğunluk, üyelerin yarısından fazlasıdır: 4 üye de 3 üye gibi tek arızaya dayanır, 2 üye \
               ise hiçbirine. Fazladan üye yalnızca her yazmayı yavaşlatır.",
              "A quorum is more than half of the members: 4 survive one failure, as 3 do, and 2 survive none. \
               The further member only slows every write.";
    }
    ELECTION_TIMEOUT_TOO_SHORT = "P0477" {
        "gerçek etcd bu ayarlarla açılmaz: election-timeout {timeout}, heartbeat-interval {interval}",
        "a real etcd does not start with election-timeout {timeout} and heartbeat-interval {interval}";
        help: "zaman aşımı, yaşam sinyali aralığının en az beş katı olmalı",
              "the timeout must be at least five heartbeat intervals";
        page: "Zaman aşımı çok kısaysa geciken tek bir yaşam sinyali bile seçim başlatır; etcd böyle bir ayarı \
               açılırken reddeder. Prova ise ne olacağını görebilesiniz diye senaryoyu yine de oynatır.",
              "With too short a timeout a single late heartbeat begins an election, so etcd refuses such a \
               setting when it starts. Prova runs the scenario anyway, to show what would happen.";
    }
    GROUP_SIZES = "P0475" {
        "en az {min}, en çok {max} düğümlük bir grup {count} düğümle başlayamaz",
        "a group of at least {min} and at most {max} node(s) cannot begin with {count}";
        help: "`min` ≤ `count` ≤ `max` olmalı", "`min` ≤ `count` ≤ `max` must hold";
        page: "`autoscale` bir düğüm grubunun kaç düğüme inip çıkabileceğini söyler; `count` ise koşunun \
               başındaki düğüm sayısıdır. Yazılmazsa grup `min` düğümle başlar.",
              "`autoscale` says how small and how large a group of nodes may get; `count` is how many there are \
               when the run begins. Without it the group begins with `min`.";
    }
    NO_GROUP = "P0476" {
        "düğüm ölçekleyicinin büyütebileceği bir düğüm grubu yok",
        "there is no group of nodes that the cluster autoscaler could make larger";
        help: "bir gruba sınırlarını yazın: `(name: \"n\", count: 2, autoscale: (min: 2, max: 5))`",
              "give a group its bounds: `(name: \"n\", count: 2, autoscale: (min: 2, max: 5))`";
        page: "Düğüm ölçekleyici (cluster autoscaler) makineleri buluttan gruplar hâlinde ister. Hangi grubun kaç \
               makineye kadar büyüyebileceğini siz belirlersiniz; ölçekleyici öteki gruplara dokunmaz.",
              "The cluster autoscaler orders machines from the cloud in groups. You say which group may grow to \
               how many machines; it never touches the others.";
    }
    NO_CLUSTER_AUTOSCALER = "P0478" {
        "{name} grubunda `autoscale` var, ama `cluster_autoscaler` eklentisi açık değil; grup büyümez",
        "the node group {name} has `autoscale`, but the add-on `cluster_autoscaler` is not enabled, so it will not grow";
        help: "`cluster` içine şunu yazın: `addons: [{addons}]`", "write this in `cluster`: `addons: [{addons}]`";
        page: "`autoscale` yalnızca bir düğüm grubunun sınırlarını belirler. Düğümleri ekleyip çıkaran, düğüm \
               ölçekleyicidir (cluster autoscaler). `addons` listesi varsayılan listenin yerini alır; bu yüzden \
               HPA'nın ihtiyaç duyduğu `metrics_server` eklentisini de yazın.",
              "`autoscale` only sets the bounds of a node group. It is the cluster autoscaler that adds and removes \
               nodes. The list `addons` replaces the default one, so also name `metrics_server`, which an HPA needs.";
    }
    OBJECT_NOT_FOUND = "P0420" {
        "kümede şu an {name} adlı bir `{kind}` yok", "the cluster has no `{kind}` called {name} now";
        page: "Koşu sırasında elle yapılan bir eylem, o anda var olan nesnelere uygulanır. Aradığınız nesne henüz \
               yaratılmamış ya da silinmiş olabilir; Nesne görünümü o anki nesneleri gösterir.",
              "What is done by hand during a run names objects that exist at that moment. An object may not \
               have been created yet, or be deleted already; the view Objects shows what there is.";
    }
}
