//! Messages about the recorded reasons of the controllers and the cluster autoscaler.

crate::texts! {
    /// Why a ReplicaSet deleted some pods and kept another.
    pub enum DeletionText {
        Choice { tr: "{owner}, {at} anında {kept} yerine şunları sildi: {pods}; {criterion}", en: "at {at}, {owner} deleted {pods} rather than {kept}: {criterion}" },
        Chosen { tr: "{owner}, {kept} yerine bu podu seçti: {criterion}", en: "{owner} chose it rather than {kept}: {criterion}" },
        Unscheduled { tr: "önce düğümü olmayan podlar silinir", en: "a pod without a node goes first" },
        Phase { tr: "önce Running evresinde olmayan podlar silinir", en: "a pod that is not Running goes first" },
        Unready { tr: "önce hazır olmayan podlar silinir", en: "a pod that is not ready goes first" },
        Cost { tr: "önce pod-deletion-cost değeri düşük olan silinir ({first} < {second})", en: "the lower pod-deletion-cost goes first ({first} against {second})" },
        PodsOnNode { tr: "önce aynı düğümde daha çok kopyası olan pod silinir ({first} > {second})", en: "a pod with more replicas on the same node goes first ({first} against {second})" },
        ReadyTime { tr: "önce en son hazır olan pod silinir", en: "the pod that became ready most recently goes first" },
        Restarts { tr: "önce daha çok yeniden başlamış olan pod silinir", en: "the pod with more restarts goes first" },
        CreationTime { tr: "önce en yeni pod silinir", en: "the newest pod goes first" },
        SimilarAge { tr: "önce en yeni pod silinir, ama yaşları birbirine yakın olduğu için sırayı UID belirledi", en: "the newest pod goes first, but their ages were so close that the UID decided" },
        Tie { tr: "hiçbir ölçüt onları ayırmadı", en: "no criterion of the ranking told them apart" },
    }
}

crate::texts! {
    /// What blocks a rollout.
    pub enum RolloutText {
        HeldSince { tr: "güncelleme {since} anından beri bekliyor: {reason}", en: "it has been held since {since}: {reason}" },
        WasHeld { tr: "güncellemesi {since} ile {until} arasında ilerlemedi", en: "its rollout made no progress from {since} to {until}" },
        NodeFailed { tr: "node/{node} {at} anında hazır olmaktan çıktı", en: "node/{node} stopped being Ready at {at}" },
        Unavailable { tr: "maxUnavailable ({unavailable}) payını şunlar dolduruyor: {pods}", en: "maxUnavailable ({unavailable}) is used up by {pods}" },
        Surge { tr: "maxSurge ({surge}) payını şunlar dolduruyor: {pods}", en: "maxSurge ({surge}) is used up by {pods}" },
        SurgeAndUnavailable { tr: "maxSurge ({surge}) ve maxUnavailable ({unavailable}) paylarını şunlar dolduruyor: {pods}", en: "maxSurge ({surge}) and maxUnavailable ({unavailable}) are used up by {pods}" },
        OrderedReady { tr: "podManagementPolicy OrderedReady olduğu için şu pod bekleniyor: {pods}", en: "with podManagementPolicy OrderedReady, the next step waits for {pods}" },
        StopsAll { tr: "{object} Recreate stratejisini kullanıyor: yeni podları başlatmadan önce eskilerin hepsini durduruyor", en: "{object} has the Recreate strategy, which stops all old pods before it starts new ones" },
        AllUnavailable { tr: "{object} için maxUnavailable, kopyaların hepsini ({count}) kapsıyor; güncelleme, yeni bir pod hazır olmadan eskilerin hepsini durdurabilir", en: "the maxUnavailable of {object} covers all its replicas ({count}), so the rollout may stop every old pod before a new one is ready" },
        Recreate { tr: "Recreate stratejisinde yeni podlar ancak eskileri silinince yaratılır: {pods}", en: "with the Recreate strategy, new pods wait until the old ones are gone: {pods}" },
        PodOnNode { tr: "{pod} ({node} üzerinde)", en: "{pod} on {node}" },
        MissingPod { tr: "{node} üzerindeki eksik pod", en: "the missing pod of {node}" },
        OtherPods { tr: "eksik ya da kullanılamayan podlar", en: "pods that are missing or unavailable" },
        MinReady { tr: "{reason}; bir pod ancak {delay} s hazır kalınca sayılır (minReadySeconds)", en: "{reason}; a pod counts only after it has been ready for {delay} s (minReadySeconds)" },
    }
}

crate::texts! {
    /// Why the cluster autoscaler adds no node, and why it keeps or removes one.
    pub enum ClusterAutoscalerText {
        AddsNoNode { tr: "küme ölçekleyicisi yeni düğüm eklemiyor: {reason}", en: "the cluster autoscaler adds no node: {reason}" },
        Expendable { tr: "podun önceliği ({priority}), gözden çıkarılabilir pod sınırının ({cutoff}) altında (expendable-pods-priority-cutoff)", en: "the pod's priority, {priority}, is below the cutoff for expendable pods, {cutoff} (expendable-pods-priority-cutoff)" },
        DaemonSetPod { tr: "DaemonSet podlarını dikkate almaz", en: "it ignores the pods of DaemonSets" },
        Unhealthy { tr: "hazır olmayan düğüm sayısı çok yüksek olduğu için duraklamış (ClusterUnhealthy)", en: "it has paused, because too many nodes are not Ready (ClusterUnhealthy)" },
        MaxSize { tr: "{group} grubu üst sınırında (max node group size reached: {max})", en: "the group {group} is at its maximum (max node group size reached: {max})" },
        BackOff { tr: "{group} grubu büyütülemediği için {until} anına kadar yeniden denenmiyor (backoff)", en: "the group {group} is in backoff after a failed scale-up, until {until}" },
        Unfit { tr: "pod, {group} grubunun yeni bir düğümüne de sığmaz ({message})", en: "the pod would not fit a new node of the group {group} either ({message})" },
        Keeps { tr: "küme ölçekleyicisi bu düğümü kaldırmıyor: {reason}", en: "the cluster autoscaler keeps the node: {reason}" },
        Disabled { tr: "küçültme kapalı (scale-down-enabled)", en: "scale-down is turned off (scale-down-enabled)" },
        MinSize { tr: "{group} grubu alt sınırında ({min})", en: "the group {group} is at its minimum size, {min}" },
        Annotated { tr: "düğümde cluster-autoscaler.kubernetes.io/scale-down-disabled notu var", en: "it has the annotation cluster-autoscaler.kubernetes.io/scale-down-disabled" },
        Utilized { tr: "podlarının CPU ya da bellek talebi %{percent}; bu, eşiğin ({threshold}) üstünde (scale-down-utilization-threshold)", en: "its pods request {percent}% of its CPU or memory, which is above scale-down-utilization-threshold ({threshold})" },
        OnCompletion { tr: "{pod} ancak bitince taşınabilir (safe-to-evict: on-completion)", en: "{pod} must finish first (safe-to-evict: on-completion)" },
        NotReplicated { tr: "{pod} podunu başka düğümde yeniden yaratacak bir denetleyici yok", en: "no controller would recreate {pod} on another node" },
        SystemPod { tr: "{pod} kube-system içinde ve PodDisruptionBudget kapsamında değil", en: "{pod} is in kube-system, and has no PodDisruptionBudget" },
        NotSafeToEvict { tr: "{pod} podunda cluster-autoscaler.kubernetes.io/safe-to-evict: \"false\" notu var", en: "{pod} has the annotation cluster-autoscaler.kubernetes.io/safe-to-evict: \"false\"" },
        LocalStorage { tr: "{pod} yerel depolama kullanıyor (emptyDir ya da hostPath)", en: "{pod} uses local storage (emptyDir or hostPath)" },
        DisruptionBudget { tr: "{pod} podunu koruyan PodDisruptionBudget tahliyeye izin vermiyor", en: "the PodDisruptionBudget of {pod} allows no eviction" },
        NoOtherNode { tr: "{pod} başka hiçbir düğüme sığmıyor", en: "{pod} fits no other node" },
        Unneeded { tr: "küme ölçekleyicisi düğümü {since} anında gereksiz saydı: podlarının talebi %{percent} (scale-down-utilization-threshold: {threshold}) ve hiçbiri düğümün kaldırılmasına engel değil", en: "the cluster autoscaler found the node unneeded at {since}: its pods request {percent}% of it (scale-down-utilization-threshold: {threshold}), and none of them prevents its removal" },
    }
}
