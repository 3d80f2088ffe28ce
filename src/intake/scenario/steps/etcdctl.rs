//! The step that runs `etcdctl` directly against etcd.

use serde::Deserialize;

use crate::cluster::{Group, Role};
use crate::kernel::Slot;
use crate::scenario::check::Check;
use crate::scenario::context::StepContext;
use crate::scenario::steps::{Act, Chosen, Offer, Telling};
use crate::scenario::syntax_tree::spanned::Spanned;
use crate::texts::Pair;
use crate::wire::FaultEffect;
use crate::wire::etcd::{CompactRequest, EtcdRequest};
use crate::wire::etcdctl_commands::{self, Endpoints, EtcdctlRequest};
use crate::wire::kubectl_messages::Command;

/// `etcdctl("alarm list")`, `etcdctl("get /registry/pods --prefix --keys-only --consistency=s
/// --endpoints=etcd-2")`: the words as one would type them. Known are `get`, `put`, `del`, `compact`
/// (`compact $rev` up to the newest revision), `defrag`, `alarm list`, `alarm disarm`, `endpoint status`,
/// `member list`, `member add etcd-2 --learner`, `member promote`, `member remove` and `move-leader`; members are called `etcd-1`, `etcd-2`, ….
#[derive(Clone, Debug, PartialEq, Deserialize)]
pub struct Etcdctl {
    /// The words behind `etcdctl`.
    pub command: Spanned<String>,
}

impl Act for Etcdctl {
    const NAME: Pair = Pair { tr: "etcdctl", en: "etcdctl" };
    // The member itself reports this, whenever it learns of `member remove`.
    const TOLD: &'static [Telling] = &[Telling {
        name: "member_removed",
        effect: FaultEffect::Silences,
        text: Pair {
            tr: "{target} etcd kümesinden çıkarıldığını öğrendi ve durdu",
            en: "{target} learned that it was removed from the etcd cluster and stopped",
        },
    }];

    fn check(&self, check: &mut Check<'_>) {
        check.etcdctl(&self.command);
    }

    fn whom(&self) -> String {
        self.command.value.clone()
    }

    fn carry_out(&self, hands: &mut StepContext<'_>) {
        let Ok(etcdctl_commands::Etcdctl { text, endpoints, request }) = self.command.value.parse()
        else {
            return;
        };
        let all = hands.of_role(|role| matches!(role, Role::Etcd(_)));
        let asked = match endpoints {
            Endpoints::All => all,
            Endpoints::Members(numbers) => {
                let place = |number: u32| usize::try_from(number).ok()?.checked_sub(1);
                let slot = |number: u32| all.get(place(number)?).copied();
                numbers.into_iter().filter_map(slot).collect()
            }
            Endpoints::First => {
                let alive = |slot: Slot| hands.serves(slot);
                let changes = matches!(&request, EtcdctlRequest::Plain(EtcdRequest::Member(_)));
                let leader = hands.world().leader(Group::Etcd, alive).filter(|_| changes);
                let lives = all.iter().copied().find(|slot| alive(*slot));
                leader.or(lives).or(all.first().copied()).into_iter().collect()
            }
        };
        let several = asked.len() > 1;
        for to in asked {
            let request = match &request {
                EtcdctlRequest::Plain(request) => request.clone(),
                EtcdctlRequest::CompactAll => {
                    let revision = hands.world().etcd_revision();
                    EtcdRequest::Compact(CompactRequest { revision, physical: false })
                }
            };
            let name = hands.world().directory().name(to);
            let text = text.replace("--cluster", "").trim().to_owned();
            let text = if several { format!("{text} --endpoints={name}") } else { text };
            hands.types(Command::Etcdctl { text: text.into(), to, request: Box::new(request) });
        }
    }

    fn offers(on: &Chosen) -> Vec<Offer> {
        let Chosen::Member { number, .. } = on else { return Vec::new() };
        let words = format!("etcdctl(\"endpoint status --endpoints=etcd-{number}\")");
        vec![Offer::open("etcdctl …", "etcdctl …", words)]
    }
}
