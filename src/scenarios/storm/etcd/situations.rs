//! The rare situations of an `etcd` storm. Most are detected by the etcd invariant checks.

use crate::observe::{FactKind, Situation};
use crate::runner::Run;
use crate::storm::RareSituation;
use crate::ui_texts::LocalizedText;
use crate::wire::{FaultKind, Note};

macro_rules! situations {
    ($($observed:ident $tr:literal $en:literal;)+ @extra $($name:literal $extra_tr:literal $extra_en:literal $is_reached:expr;)+) => {
        pub(super) const ALL: &[RareSituation] = &[
            $(RareSituation {
                name: Situation::$observed.name(),
                text: LocalizedText { tr: $tr, en: $en },
                is_reached: |run| run.reached_situations().contains(&Situation::$observed),
            },)+
            $(RareSituation { name: $name, text: LocalizedText { tr: $extra_tr, en: $extra_en }, is_reached: $is_reached },)+
        ];
    };
}

situations! {
    SplitVote "oylar bölündü" "a vote was split";
    DeposedLeader "eski lider kendini hâlâ lider sanıyordu" "a deposed leader still believed that it led";
    DeposedLeaderAsked "bir istemci böyle bir lidere başvurdu" "a client asked such a leader";
    LeaderTransfer "liderlik devredildi" "leadership was transferred";
    SnapshotInstalled "bir üye liderin anlık görüntüsünü yükledi" "a member installed a snapshot";
    LogTruncated "çakışan girdiler silindi" "conflicting entries were removed";
    UnsyncedEntriesLost "diske yazılmamış girdiler çökmede kayboldu" "a crash lost unsynced entries";
    OldTermCommitted "önceki dönemin bir girdisi kesinleşti" "an entry of an earlier term was committed";
    MembershipChange "üyeler değişti" "the members changed";
    MembershipChangeUnderPartition "üyeler ağ bölünmüşken değişti" "the members changed during a partition";
    LeaseExpired "bir kiranın süresi doldu" "a lease expired";
    WatchResumed "bir izleme akışı kaldığı yerden sürdü" "a watch resumed in the past";
    WatchCompacted "izlenmek istenen revizyon sıkıştırılmıştı" "a watch met a compacted revision";
    TimedOutWriteApplied "başarısız görünen bir yazma uygulandı" "a write that had failed took effect";
    StaleSerializableRead "yerel bir okuma bayat çıktı" "a serializable read was stale";
    TxnConflict "bir işlemin karşılaştırması tutmadı" "a transaction's comparison failed";
    @extra
    "learner-promoted" "yeni bir üye oy hakkı kazandı" "a learner was promoted to a voter"
        |run| member_counts_after(run, "promote").next().is_some();
    "single-member-grown" "tek üyeli kümeye ikinci bir üye eklendi" "a cluster of one member got a second one"
        |run| member_counts_after(run, "add").any(|members| members == 2);
    "log-repaired" "bir üye yarım kalmış bir yazmayı onardı" "a member repaired a torn write"
        |run| has_fault_note(run, FaultKind::LogRepaired);
}

/// The member count in the output of each successful `etcdctl member VERB`.
fn member_counts_after(run: &Run, verb: &str) -> impl Iterator<Item = usize> {
    let start = format!("etcdctl member {verb}");
    let answers = run.seen().into_iter().flat_map(|observation| observation.answers.iter());
    let matching = answers.filter(move |(command, _)| command.sent.starts_with(&start));
    matching.filter_map(|(_, answer)| Some(answer.as_ref().ok()?.matches("etcd-").count()))
}

fn has_fault_note(run: &Run, expected: FaultKind) -> bool {
    let mut facts = run.seen().into_iter().flat_map(|observation| observation.facts.iter());
    facts.any(
        |(_, fact)| matches!(&fact.what, FactKind::Noted(Note::Fault { kind, .. }) if *kind == expected),
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn situation_table_contains_every_enum_variant() {
        assert!(
            Situation::ALL
                .iter()
                .all(|situation| ALL.iter().any(|listed| listed.name == situation.name()))
        );
    }
}
