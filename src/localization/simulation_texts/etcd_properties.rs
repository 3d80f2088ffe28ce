//! Messages for violations of etcd's safety properties and for the verdict.

crate::texts! {
    /// Describes how a property was violated.
    pub enum ViolationDetail {
        TwoLeaders { tr: "{term}. dönemin iki lideri var: {first} ve {second}", en: "{first} and {second} both lead term {term}" },
        TwoVotes { tr: "{member}, {term}. dönemde iki adaya oy verdi: {first} ve {second}", en: "{member} voted for both {first} and {second} in term {term}" },
        LeaderTruncated { tr: "{term}. dönemin lideri {member}, {index}. girdiyi kendi günlüğünden sildi", en: "{member}, the leader of term {term}, removed entry {index} from its own log" },
        EntriesDiffer { tr: "{member} günlüğündeki {index}. girdinin (dönem {term}) içeriği ya da öncülü başka bir günlüktekinden farklı", en: "entry {index} of term {term} has another content or predecessor on {member} than in another log" },
        LeaderLacksEntry { tr: "{member}, günlüğünde kesinleşmiş {index}. girdi olmadığı hâlde {term}. dönemin lideri oldu", en: "{member} became the leader of term {term} without the committed entry {index}" },
        CommitsDiffer { tr: "{member}, {term}. dönemde {index}. sırada, daha önce kesinleşenden farklı bir girdiyi kesinleştirdi", en: "in term {term}, {member} committed another entry at index {index} than the one committed before" },
        NotOnQuorum { tr: "{member}, {index}. girdiyi (dönem {term}) çoğunluğun diskine yazılmadan kesinleşmiş saydı", en: "{member} committed entry {index} of term {term} while it was not on the disks of a quorum" },
        CommittedEntryDropped { tr: "{member}, kesinleşmiş {index}. girdiyi günlüğünden sildi", en: "{member} removed the committed entry {index} from its log" },
        CommitBeyondLog { tr: "{member}, {index}. girdiyi kesinleşmiş sayıyor; oysa günlüğü {last}. girdide bitiyor", en: "{member} takes entry {index} for committed, but its log ends at {last}" },
        MarkWentBack { tr: "{member} üyesinin `{mark}` değeri geriledi: önce {before}, sonra {after}", en: "`{mark}` of {member} went back from {before} to {after}" },
        DiskWentBack { tr: "{member} üyesinin diski geriledi (dönem/son girdi): önce {before}, sonra {after}", en: "the disk of {member} went back from {before} to {after} (term/last index)" },
        DisjointQuorums { tr: "art arda gelen iki yapılandırmanın kesişmeyen çoğunlukları var: [{before}] ve [{after}]", en: "the consecutive configurations [{before}] and [{after}] have disjoint quorums" },
        TwoPendingChanges { tr: "{member}, {first}. girdideki üyelik değişikliği kesinleşmeden {second}. girdide yenisini kabul etti", en: "{member} accepted a membership change at index {second} before the one at {first} was committed" },
        StoreDiffers { tr: "{member} üyesinin {revision}. revizyonda {key} için tuttuğu veri, kesinleşmiş günlükle uyuşmuyor", en: "{member} stores other data for {key} at revision {revision} than the committed log gives" },
        WrongRevision { tr: "{member}, {index}. girdiden sonra {revision}. revizyonda; kesinleşmiş günlüğe göre doğrusu {expected}", en: "{member} is at revision {revision} after entry {index}; the committed log gives {expected}" },
        AcknowledgedWriteLost { tr: "istemciye onayı verilen {revision}. revizyon, {member} üyesinin sürdürdüğü günlükte yok", en: "revision {revision} was acknowledged to a client and is not in the log that {member} continues" },
        AcknowledgedWriteUnknown { tr: "{member}, {key} yazmasını {revision}. revizyonla onayladı; kesinleşmiş günlükte bu revizyon o yazmaya ait değil", en: "{member} acknowledged a write of {key} with revision {revision}, which the committed log does not give to that write" },
        LeaseEndedEarly { tr: "{lease} kirası, istemciye söz verilen andan {ms} ms önce sonlandırıldı", en: "lease {lease} was revoked {ms} ms before the time promised to its client" },
        LeaseKeysDiffer { tr: "{member}, {revision}. revizyonda biten kiranın anahtarlarını eksik ya da fazla sildi: {key}", en: "{member} did not delete exactly the keys of the lease that ended in revision {revision}: {key}" },
        Panicked { tr: "{member}, iç denetimi başarısız olunca durdu: {reason}", en: "{member} exited on a failed assertion: {reason}" },
        StaleAnswer { tr: "{member}, {key} isteğini {revision}. revizyonla yanıtladı; oysa istek gönderilmeden önce bir istemci {floor}. revizyonu görmüştü", en: "{member} answered a request for {key} at revision {revision}, although a client had seen revision {floor} before it was sent" },
        WrongAnswer { tr: "{member}, {key} isteğine {revision}. revizyonda kesinleşmiş günlükle bağdaşmayan bir yanıt verdi", en: "{member} gave an answer about {key} at revision {revision} that contradicts the committed log" },
        WrittenTwice { tr: "{key} için gönderilen tek bir yazma iki kez uygulandı: {first}. ve {second}. revizyonlarda", en: "one write of {key} took effect twice, in revisions {first} and {second}" },
        WrongSnapshotRead { tr: "{member}, {revision}. revizyonda {key} okumasına, istenen revizyondakinden farklı bir veriyle yanıt verdi", en: "at revision {revision}, {member} answered a read of {key} with other data than the revision that was read had" },
        EventOutOfOrder { tr: "izleme akışı, {key} anahtarının {revision}. revizyonunu daha yeni bir olaydan sonra iletti", en: "a watch delivered revision {revision} of {key} after a later event" },
        EventRepeated { tr: "izleme akışı, {key} anahtarının {revision}. revizyonunu yeniden iletti", en: "a watch delivered revision {revision} of {key} again" },
        EventSkipped { tr: "izleme akışı, {key} anahtarının {revision}. revizyonunu atladı", en: "a watch skipped revision {revision} of {key}" },
        EventInvented { tr: "izleme akışı, {key} için {revision}. revizyonda hiç kesinleşmemiş bir değişiklik iletti", en: "a watch delivered a change of {key} at revision {revision} that was never committed" },
        RevisionSplit { tr: "izleme akışı, {revision}. revizyonu {key} olayı olmadan iletti", en: "a watch delivered revision {revision} without its event for {key}" },
        ResumedElsewhere { tr: "kaldığı yerden sürdürülen izleme akışı, {key} anahtarının {revision}. revizyonunu iletmedi", en: "a resumed watch did not deliver revision {revision} of {key}" },
        WrongPrevValue { tr: "izleme akışı, {key} anahtarının {revision}. revizyonunda önceki değeri yanlış iletti", en: "a watch delivered a wrong previous value with revision {revision} of {key}" },
    }
}

crate::texts! {
    pub enum EtcdRunMessage {
        Violated { tr: "{property} bozuldu ({at}): {seen}", en: "{property} broke at {at}: {seen}" },
        Excused { tr: "{broken}; nedeni `{excuse}`: etcd bu durumda güvence vermez", en: "{broken}; `{excuse}` explains it: etcd gives no guarantee then" },
        Failed { tr: "Sonuç: etcd'nin {count} özelliği bozuldu", en: "Verdict: {count} propert(y|ies) of etcd broke" },
        Passed { tr: "Sonuç: etcd verdiği bütün güvenceleri korudu (beklenti yazılmamış)", en: "Verdict: etcd kept all its guarantees (no expectations were written)" },
        Leaderless { tr: "Sonuç: etcd'nin hiçbir güvenlik özelliği bozulmadı, ama koşu bittiğinde lideri yok (beklenti yazılmamış)", en: "Verdict: no safety property of etcd broke, but it has no leader at the end (no expectations were written)" },
        CommandsFailed { tr: "Sonuç: {count} komut başarısız oldu", en: "Verdict: {count} command(s) failed" },
        Header { tr: "yalnızca etcd · {etcd} üye · tohum {seed}", en: "etcd alone · {etcd} member(s) · seed {seed}" },
        NoView { tr: "Bu kümede yalnızca etcd var; {view} görünümünde gösterilecek bir şey yok. Raft görünümüne bakın.", en: "This cluster is etcd alone, so the view {view} has nothing to show. See the Raft view." },
        Holds { tr: "`{property}` özelliği geçerli", en: "the property `{property}` holds" },
        AllHold { tr: "etcd'nin bütün özellikleri geçerli", en: "all properties of etcd hold" },
        IsViolated { tr: "{property} bozuldu", en: "{property} is broken" },
        Converged { tr: "bütün etcd üyeleri aynı lideri izliyor ve aynı girdileri uygulamış durumda", en: "all etcd members follow one leader and have applied the same entries" },
        Serving { tr: "etcd son arızadan beri bir yazmayı ve bir okumayı yanıtladı", en: "etcd has answered a write and a read since the last fault" },
        Load { tr: "etcd yükü", en: "etcd load" },
        LoadCounts { tr: "{answered} istek yanıtlandı, {failed} istek başarısız oldu", en: "{answered} request(s) answered, {failed} failed" },
        Reached { tr: "ender durumlar", en: "rare situations" },
    }
}
