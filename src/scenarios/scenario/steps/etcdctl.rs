//! The step that runs `etcdctl` directly against etcd.

use serde::Deserialize;

use crate::api::Str;
use crate::check::ScenarioChecker;
use crate::cluster::{ActorRole, ElectionGroup};
use crate::context::StepContext;
use crate::etcd::Member;
use crate::kernel::Slot;
use crate::simulation_texts::LocalizedText;
use crate::steps::{FaultDescription, OfferedAction, SelectedTarget, StepAction};
use crate::syntax_tree::spanned::Spanned;
use crate::wire::etcd::{CompactRequest, EtcdRequest};
use crate::wire::etcdctl_commands::{self, Endpoints, EtcdctlRequest};
use crate::wire::kubectl_messages::KubectlCommand;
use crate::wire::{FaultEffect, FaultKind};

/// `etcdctl("alarm list")`, `etcdctl("get /registry/pods --prefix --keys-only --consistency=s
/// --endpoints=etcd-2")`: runs an etcdctl command line. Supports `get`, `put`, `del`, `txn`, `watch`,
/// `lease`, `compact` (`compact $rev` up to the newest revision), `defrag`, `alarm list`, `alarm disarm`,
/// `endpoint status`, `member list`, `member add etcd-2 --learner`, `member promote`, `member remove` and
/// `move-leader`. Members are named `etcd-1`, `etcd-2`, ….
#[derive(Clone, Debug, PartialEq, Deserialize)]
#[serde(rename = "Etcdctl")]
pub struct RunEtcdctl {
    /// The arguments to `etcdctl`.
    pub command: Spanned<String>,
}

/// Reports that a removed member cannot be started.
pub(crate) const STAYS_REMOVED: FaultDescription = FaultDescription {
    kind: FaultKind::StaysRemoved,
    effect: FaultEffect::Harms,
    text: LocalizedText {
        tr: "{target} başlayamadı: kümeden çıkarılan üye ancak `etcdctl member add` ile geri döner",
        en: "{target} cannot start: a removed member returns only after `etcdctl member add`",
    },
};

/// The endpoints of `--cluster`: those in the member list of the member that has applied the most entries.
fn listed_members(cx: &StepContext<'_>, members: Vec<Slot>) -> Vec<Slot> {
    let newest = cx.world().etcd().max_by_key(|member| member.node().applied_index());
    let is_listed = |slot: &Slot| {
        let Some((newest, member)) = newest.zip(cx.member(*slot)) else { return false };
        newest.store().member(member.id().0).is_some()
    };
    let listed: Vec<Slot> = members.iter().copied().filter(is_listed).collect();
    if listed.is_empty() { members } else { listed }
}

impl StepAction for RunEtcdctl {
    const NAME: LocalizedText = LocalizedText { tr: "etcdctl", en: "etcdctl" };
    const DESCRIPTIONS: &'static [FaultDescription] = &[
        // The etcd member reports this event itself when it learns that `member remove` has removed it.
        FaultDescription {
            kind: FaultKind::MemberRemoved,
            effect: FaultEffect::Silences,
            text: LocalizedText {
                tr: "{target} etcd kümesinden çıkarıldığını öğrendi ve durdu",
                en: "{target} learned that it was removed from the etcd cluster and stopped",
            },
        },
        STAYS_REMOVED,
    ];

    fn check(&self, check: &mut ScenarioChecker<'_>) {
        check.etcdctl(&self.command);
    }

    fn target_text(&self) -> String {
        self.command.value.clone()
    }

    fn execute(&self, cx: &mut StepContext<'_>) {
        let Ok(etcdctl_commands::EtcdctlCommandLine { text, endpoints, request }) =
            self.command.value.parse()
        else {
            // Without endpoints no request is sent, and the command prints its parse error.
            return cx.types(KubectlCommand::EtcdctlAt {
                text: self.command.value.trim().trim_start_matches("etcdctl ").into(),
                endpoints: Vec::new(),
                request: Box::new(EtcdctlRequest::Plain(EtcdRequest::Status)),
            });
        };
        let members = cx.of_role(|role| matches!(role, ActorRole::Etcd(_)));
        let targets = match endpoints {
            Endpoints::All => listed_members(cx, members),
            Endpoints::Members(numbers) => {
                let index = |number: u32| usize::try_from(number).ok()?.checked_sub(1);
                let slot = |number: u32| members.get(index(number)?).copied();
                numbers.into_iter().filter_map(slot).collect()
            }
            Endpoints::First => {
                let alive = |slot: Slot| cx.serves(slot);
                let needs_leader = matches!(
                    &request,
                    EtcdctlRequest::Plain(EtcdRequest::Member(_) | EtcdRequest::MoveLeader(_))
                );
                let leader = cx.world().leader(ElectionGroup::Etcd, alive).filter(|_| needs_leader);
                let running = members.iter().copied().filter(|slot| alive(*slot));
                let not_serving = |slot: &Slot| !cx.member(*slot).is_some_and(Member::is_serving);
                leader
                    .or(running.min_by_key(not_serving))
                    .or(members.first().copied())
                    .into_iter()
                    .collect()
            }
        };
        let request = if request == EtcdctlRequest::CompactAll {
            let revision = cx.world().etcd_revision();
            EtcdctlRequest::Plain(EtcdRequest::Compact(CompactRequest {
                revision,
                physical: false,
            }))
        } else {
            request
        };
        let with_name = |slot: Slot| (slot, cx.world().directory().name(slot).to_string().into());
        let targets: Vec<(Slot, Str)> = targets.into_iter().map(with_name).collect();
        let request = Box::new(request);
        cx.types(KubectlCommand::EtcdctlAt { text: text.into(), endpoints: targets, request });
    }

    fn offers(selection: &SelectedTarget) -> Vec<OfferedAction> {
        let SelectedTarget::Member { number, .. } = selection else { return Vec::new() };
        let source = format!("etcdctl(\"endpoint status --endpoints=etcd-{number}\")");
        vec![OfferedAction::open("etcdctl …", "etcdctl …", source)]
    }
}
