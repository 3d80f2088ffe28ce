//! The step that starts a client load on etcd.
//!
//! Every value is unique, and no request is sent twice. New operations arrive whether or not earlier ones were
//! answered. Of every three clients, one picks a random member for each request, one moves to another member after
//! a failure, and one always stays with its member. Some reads list all keys or read a past revision. A lock takes
//! two keys with a lease of 3 s, renews the lease every second, and then either revokes or abandons it.

use serde::Deserialize;

use crate::check::ScenarioChecker;
use crate::cluster::ActorRole;
use crate::context::StepContext;
use crate::kernel::Span;
use crate::limits;
use crate::scalar_types::{Duration, Rps};
use crate::simulation_texts::LocalizedText;
use crate::steps::{FaultDescription, OfferedAction, SelectedTarget, StepAction};
use crate::syntax_tree::spanned::Spanned;
use crate::wire::etcd_load_messages::{EtcdLoadOperation, EtcdLoadSpec};
use crate::wire::{FaultEffect, FaultKind};

/// Generates client load on etcd, for example `etcd_load("60s")` or `etcd_load(duration: "1m", clients: 8,
/// rate: 50, mix: (put: 1, get: 1))`. Clients send requests directly to the members, and every response is
/// checked.
#[derive(Clone, Debug, PartialEq, Deserialize)]
#[non_exhaustive]
pub struct EtcdLoad {
    /// How long the load runs.
    pub duration: Duration,
    /// How many clients send requests. Default: 6.
    #[serde(default)]
    pub clients: Option<Spanned<u32>>,
    /// Total operations per second across all clients. Default: 20.
    #[serde(default)]
    pub rate: Option<Spanned<Rps>>,
    /// The number of keys that the clients share. Default: 8.
    #[serde(default)]
    pub keys: Option<Spanned<u32>>,
    /// The number of additional clients that watch the keys. Default: 2.
    #[serde(default)]
    pub watchers: Option<Spanned<u32>>,
    /// The request timeout. Default: 2 s.
    #[serde(default)]
    pub timeout: Option<Duration>,
    /// The relative weights of the operations. The default mix includes every operation type.
    #[serde(default)]
    pub mix: Option<Spanned<Mix>>,
}

/// The weights of the operations. Omitted weights are 0.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Deserialize)]
#[serde(default)]
#[non_exhaustive]
pub struct Mix {
    /// Writes of a unique value.
    pub put: u32,
    /// Linearizable reads.
    pub get: u32,
    /// Serializable reads, served from a member's local state.
    pub serializable_get: u32,
    /// The relative weight of delete operations.
    pub delete: u32,
    /// Compare-and-swap transactions.
    pub txn: u32,
    /// Attempts to take a lock with a lease.
    pub lock: u32,
    /// The relative weight of compaction operations.
    pub compact: u32,
}

const DEFAULT_MIX: Mix =
    Mix { put: 30, get: 35, serializable_get: 10, delete: 5, txn: 15, lock: 4, compact: 1 };

impl Mix {
    fn weights(self) -> Vec<(EtcdLoadOperation, u32)> {
        vec![
            (EtcdLoadOperation::Put, self.put),
            (EtcdLoadOperation::Get, self.get),
            (EtcdLoadOperation::SerializableGet, self.serializable_get),
            (EtcdLoadOperation::Delete, self.delete),
            (EtcdLoadOperation::Txn, self.txn),
            (EtcdLoadOperation::Lock, self.lock),
            (EtcdLoadOperation::Compact, self.compact),
        ]
    }
}

impl StepAction for EtcdLoad {
    const NAME: LocalizedText = LocalizedText { tr: "etcd yükü", en: "etcd load" };
    const DESCRIPTIONS: &'static [FaultDescription] = &[FaultDescription {
        kind: FaultKind::EtcdLoad,
        effect: FaultEffect::Changes,
        text: LocalizedText {
            tr: "istemciler etcd'ye istek göndermeye başladı (süre: {target})",
            en: "clients begin to send requests to etcd, for {target}",
        },
    }];

    fn target_text(&self) -> String {
        self.duration.to_string()
    }

    fn check(&self, check: &mut ScenarioChecker<'_>) {
        let counts = [
            ("clients", &self.clients, 1, limits::ETCD_LOAD_CLIENTS),
            ("watchers", &self.watchers, 0, limits::ETCD_LOAD_CLIENTS),
            ("keys", &self.keys, 1, limits::ETCD_LOAD_KEYS),
        ];
        for (field, count, min, max) in counts {
            if let Some(count) = count.as_ref().filter(|count| !(min..=max).contains(&count.value))
            {
                check.report_out_of_range(field, count.span, (min, max));
            }
        }
        // Rates are stored in thousandths of an operation per second.
        let rates = 1..=limits::REQUESTS_PER_SECOND * 1000;
        if let Some(rate) = self.rate.as_ref().filter(|rate| !rates.contains(&rate.value.0)) {
            check.report_out_of_range("rate", rate.span, ("0.001", limits::REQUESTS_PER_SECOND));
        }
        let zeros = [
            ("mix", self.mix.as_ref().is_some_and(|mix| mix.value == Mix::default())),
            ("duration", self.duration.0.is_zero()),
            ("timeout", self.timeout.is_some_and(|timeout| timeout.0.is_zero())),
        ];
        for (field, _) in zeros.into_iter().filter(|(_, is_zero)| *is_zero) {
            check.does_nothing(field);
        }
    }

    fn execute(&self, cx: &mut StepContext<'_>) {
        let count = |value: &Option<Spanned<u32>>, default| {
            value.as_ref().map_or(default, |count| count.value)
        };
        let rate = self.rate.as_ref().map_or(20_000, |rate| rate.value.0.max(1));
        let load = EtcdLoadSpec {
            members: cx.of_role(|role| matches!(role, ActorRole::Etcd(_))),
            clients: count(&self.clients, 6).max(1),
            watchers: count(&self.watchers, 2),
            keys: count(&self.keys, 8).max(1),
            interval: Span::secs(1000) / rate,
            timeout: self.timeout.map_or(Span::secs(2), |timeout| timeout.0),
            duration: self.duration.0,
            mix: self.mix.as_ref().map_or(DEFAULT_MIX, |mix| mix.value).weights(),
        };
        if !load.members.is_empty() {
            let event = cx.report_fault(&Self::DESCRIPTIONS[0], self.subject(), &[]);
            cx.start_etcd_load(event, load);
        }
    }

    fn offers(selection: &SelectedTarget) -> Vec<OfferedAction> {
        let SelectedTarget::Member { .. } = selection else { return Vec::new() };
        let source = "etcd_load(\"60s\")".to_owned();
        vec![OfferedAction::new("60 s istemci yükü başlat", "start a client load for 60 s", source)]
    }
}
