//! The step that runs `etcdctl` directly against etcd.

use serde::Deserialize;

use crate::api::Str;
use crate::cluster::{ActorRole, ElectionGroup};
use crate::etcd::Member;
use crate::kernel::Slot;
use crate::scenario::check::Check;
use crate::scenario::context::StepContext;
use crate::scenario::steps::{Act, Chosen, Offer, Telling};
use crate::scenario::syntax_tree::spanned::Spanned;
use crate::texts::LocalizedText;
use crate::wire::FaultEffect;
use crate::wire::etcd::{CompactRequest, EtcdRequest};
use crate::wire::etcdctl_commands::{self, Endpoints, EtcdctlRequest};
use crate::wire::kubectl_messages::KubectlCommand;

/// `etcdctl("alarm list")`, `etcdctl("get /registry/pods --prefix --keys-only --consistency=s
/// --endpoints=etcd-2")`: the words as one would type them. Known are `get`, `put`, `del`, `txn`, `watch`,
/// `lease`, `compact` (`compact $rev` up to the newest revision), `defrag`, `alarm list`, `alarm disarm`,
/// `endpoint status`, `member list`, `member add etcd-2 --learner`, `member promote`, `member remove` and
/// `move-leader`; members are called `etcd-1`, `etcd-2`, ….
#[derive(Clone, Debug, PartialEq, Deserialize)]
pub struct Etcdctl {
    /// The words behind `etcdctl`.
    pub command: Spanned<String>,
}

/// How it is told that a removed member cannot be started.
pub(in crate::scenario) const STAYS_REMOVED: Telling = Telling {
    name: "stays_removed",
    effect: FaultEffect::Harms,
    text: LocalizedText {
        tr: "{target} başlayamadı: kümeden çıkarılan üye ancak `etcdctl member add` ile geri döner",
        en: "{target} cannot start: a removed member returns only after `etcdctl member add`",
    },
};

impl Act for Etcdctl {
    const NAME: LocalizedText = LocalizedText { tr: "etcdctl", en: "etcdctl" };
    const TOLD: &'static [Telling] = &[
        // The member itself reports this, whenever it learns of `member remove`.
        Telling {
            name: "member_removed",
            effect: FaultEffect::Silences,
            text: LocalizedText {
                tr: "{target} etcd kümesinden çıkarıldığını öğrendi ve durdu",
                en: "{target} learned that it was removed from the etcd cluster and stopped",
            },
        },
        STAYS_REMOVED,
    ];

    fn check(&self, check: &mut Check<'_>) {
        check.etcdctl(&self.command);
    }

    fn whom(&self) -> String {
        self.command.value.clone()
    }

    fn carry_out(&self, hands: &mut StepContext<'_>) {
        let Ok(etcdctl_commands::Etcdctl { text, endpoints, request }) = self.command.value.parse()
        else {
            // Without endpoints no request is sent, and the command prints its parse error.
            return hands.types(KubectlCommand::EtcdctlAt {
                text: self.command.value.trim().trim_start_matches("etcdctl ").into(),
                endpoints: Vec::new(),
                request: Box::new(EtcdctlRequest::Plain(EtcdRequest::Status)),
            });
        };
        let all = hands.of_role(|role| matches!(role, ActorRole::Etcd(_)));
        let asked = match endpoints {
            Endpoints::All => all,
            Endpoints::Members(numbers) => {
                let place = |number: u32| usize::try_from(number).ok()?.checked_sub(1);
                let slot = |number: u32| all.get(place(number)?).copied();
                numbers.into_iter().filter_map(slot).collect()
            }
            Endpoints::First => {
                let alive = |slot: Slot| hands.serves(slot);
                let needs_leader = matches!(
                    &request,
                    EtcdctlRequest::Plain(EtcdRequest::Member(_) | EtcdRequest::MoveLeader(_))
                );
                let leader =
                    hands.world().leader(ElectionGroup::Etcd, alive).filter(|_| needs_leader);
                let lives = all.iter().copied().filter(|slot| alive(*slot));
                let waits = |slot: &Slot| !hands.member(*slot).is_some_and(Member::is_serving);
                leader.or(lives.min_by_key(waits)).or(all.first().copied()).into_iter().collect()
            }
        };
        let request = if request == EtcdctlRequest::CompactAll {
            let revision = hands.world().etcd_revision();
            EtcdctlRequest::Plain(EtcdRequest::Compact(CompactRequest {
                revision,
                physical: false,
            }))
        } else {
            request
        };
        // Only these are about one member, and go to each endpoint.
        let is_for_each =
            matches!(request, EtcdctlRequest::Plain(EtcdRequest::Status | EtcdRequest::Defragment));
        let named = |slot: Slot| (slot, hands.world().directory().name(slot).to_string().into());
        let asked: Vec<(Slot, Str)> = asked.into_iter().map(named).collect();
        let request = Box::new(request);
        if !is_for_each || asked.len() == 1 {
            return hands.types(KubectlCommand::EtcdctlAt {
                text: text.into(),
                endpoints: asked,
                request,
            });
        }
        let chooses = |word: &&str| *word == "--cluster" || word.starts_with("--endpoints=");
        let words: Vec<&str> = text.split_whitespace().filter(|word| !chooses(word)).collect();
        for endpoint in asked {
            let text = format!("{} --endpoints={}", words.join(" "), endpoint.1).into();
            let (endpoints, request) = (vec![endpoint], request.clone());
            hands.types(KubectlCommand::EtcdctlAt { text, endpoints, request });
        }
    }

    fn offers(on: &Chosen) -> Vec<Offer> {
        let Chosen::Member { number, .. } = on else { return Vec::new() };
        let words = format!("etcdctl(\"endpoint status --endpoints=etcd-{number}\")");
        vec![Offer::open("etcdctl …", "etcdctl …", words)]
    }
}
