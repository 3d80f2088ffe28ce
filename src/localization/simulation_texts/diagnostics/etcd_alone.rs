//! Diagnostics for etcd-only clusters, etcd loads and etcd properties.

super::codes! {
    NEEDS_KUBERNETES = "P0580" {
        "`{what}` Kubernetes gerektirir; bu kümede yalnızca etcd var", "`{what}` needs Kubernetes, and this cluster is etcd alone";
        help: "bunu silin ya da `control_planes` değerini en az 1 yapın", "remove it, or set `control_planes` to at least 1";
        page: "`control_planes: 0` ve `nodes: []` yazılan bir kümede yalnızca etcd üyeleri ve istemcileri bulunur; API \
               sunucusu, düğüm ve pod yoktur. `etcdctl`, `etcd_load`, anlık görüntüler ve üyeleri ya da ağı hedef alan \
               arızalar kullanılabilir.",
              "A cluster with `control_planes: 0` and `nodes: []` has etcd's members and their clients, and no API \
               server, node or pod. It takes `etcdctl`, `etcd_load`, snapshots, and faults of members and of the network.";
    }
    PREDICATE_NEEDS_KUBERNETES = "P0581" {
        "bu koşul Kubernetes gerektirir; bu kümede yalnızca etcd var", "this predicate needs Kubernetes, and this cluster is etcd alone";
        help: "`holds`, `etcd`, `leader(etcd)`, `answer` ya da `linearizable` kullanın", "use `holds`, `etcd`, `leader(etcd)`, `answer` or `linearizable`";
        page: "Yalnızca etcd'den oluşan bir kümede Kubernetes nesnesi yoktur. Bu nesnelerle ilgili bir koşulun \
               sonucu hiçbir zaman değişmeyeceği için kabul edilmez.",
              "A cluster of etcd alone has no Kubernetes objects. A predicate about them could never change, so it is refused.";
    }
    UNKNOWN_PROPERTY = "P0582" {
        "etcd'nin {name} adlı bir özelliği yok", "etcd has no property called {name}";
        help: "özelliklerin listesi `book/manual/verdicts.md` dosyasında; `holds()` hepsini kapsar", "`book/manual/verdicts.md` lists the properties; `holds()` means all of them";
        page: "`holds(\"linearizability\")`, Raft'ın ya da etcd'nin bir güvenlik özelliği bozulmadığı sürece doğrudur. \
               Özellikler her olaydan sonra denetlenir.",
              "`holds(\"linearizability\")` is true until that safety property of Raft or etcd is broken. The \
               properties are checked after every event.";
    }
    OUT_OF_RANGE = "P0583" {
        "`{field}` en az {least}, en çok {most} olabilir", "`{field}` must be between {least} and {most}";
        page: "Prova her etcd üyesini, istemciyi ve isteği tek tek benzetir; çalışma süresi ve bellek bunların \
               sayısıyla birlikte artar.",
              "Prova simulates every etcd member, client and request, so time and memory grow with their number.";
    }
}
