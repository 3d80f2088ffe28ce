//! The informers of programs in pods: CoreDNS and the ingress and Gateway controllers. Each lists
//! with its pod's ServiceAccount at startup and relists when its watches end. One that never got a
//! response has an empty cache; one that is denied later keeps a stale one.
//!
//! Simplified: what it knows is what the node's rules say, and only lists are asked for.

use std::sync::Arc;

use serde_json::Value;

use crate::api::service_account::user_of_pods;
use crate::api::{Container, Kind, ObjectKey, Pod, Str};
use crate::kernel::{Purpose, Span, Ticket, Timer};
use crate::programs::reference::repository;
use crate::wire::Cx;
use crate::wire::api::{ApiCall, Scope};
use crate::wire::cri::ContainerId;
use crate::wire::kube_proxy_messages::ProxyIn;
use crate::wire::node_machine_messages::{Rules, RuntimeIn, RuntimeTimer};
use crate::wire::pod_api_calls::{Duty, Listing, PodCalls};

use super::Runtime;
use super::container_process::End;
use super::endpoint_selection::Ends;
use super::watches_required_by_image::{NGINX, Reading, readings};

/// When watches end.
const WATCH_END: Purpose = Purpose::named("watch end");
/// A watch lasts between once and twice as long.
/// Source: kubernetes/client-go:tools/cache/reflector.go `defaultMinWatchTimeout`.
const WATCH_LIFE: Span = Span::mins(5);
/// The shortest and the longest pause after a list that failed. Source: the same file.
const PAUSES: (Span, Span) = (Span::millis(800), Span::secs(30));
/// How a Go program ends that calls `klog.Fatal`.
const FATAL: i32 = 255;

/// Which informers: those of a container for one part of its work.
type Whose = (ContainerId, Duty);

/// What such a program knows of the cluster.
#[derive(Clone, Debug)]
pub(super) enum Knows {
    /// Its first lists are on their way.
    Soon,
    /// They have failed.
    Nothing,
    /// What is.
    All,
    /// What was when its watches ended.
    Stale(Arc<Rules>),
}

/// The informers for one part of a program's work.
#[derive(Clone, Debug)]
pub(super) struct Informers {
    pub(super) reading: Reading,
    pub(super) knows: Knows,
    again: Timer,
    pause: Span,
}

impl Informers {
    /// The rules by which the program works, while those of its node are `now`; none: it has none.
    pub(super) fn rules<'r>(&'r self, now: &'r Rules) -> Option<&'r Rules> {
        match &self.knows {
            Knows::Nothing => None,
            Knows::Stale(then) => Some(then),
            Knows::Soon | Knows::All => Some(now),
        }
    }

    /// Whether it looks at a namespace.
    pub(super) fn sees(&self, namespace: &Str) -> bool {
        self.reading.namespaces.is_empty() || self.reading.namespaces.contains(namespace)
    }

    fn lists(&self) -> Vec<ApiCall> {
        let Reading { kinds, namespaces, .. } = &self.reading;
        let of = |kind: &Kind| {
            let (kind, is_whole) = (*kind, namespaces.is_empty() || !kind.is_namespaced());
            let places = namespaces.iter().filter(move |_| !is_whole).cloned().map(Some);
            let places = places.chain(is_whole.then_some(None));
            places.map(move |namespace| ApiCall::List {
                kind,
                scope: Scope { namespace, ..Scope::default() },
            })
        };
        kinds.iter().flat_map(of).collect()
    }

    fn wait(&mut self, cx: &mut Cx<'_>, id: ContainerId, span: Span) {
        let duty = self.reading.duty;
        self.again
            .arm(cx, span, |own| RuntimeIn::Timer(RuntimeTimer::Relist(id, duty, own)).into());
    }
}

/// As whom the programs of a pod call: as nobody, where it has asked for no token.
fn caller(pod: &Pod) -> Str {
    let declines = pod.spec.rest.get("automountServiceAccountToken") == Some(&Value::Bool(false));
    if declines && pod.spec.volumes.iter().all(|own| own.projected.is_none()) {
        return arcstr::literal!("system:anonymous");
    }
    user_of_pods(&pod.metadata.namespace, &pod.spec)
}

impl Runtime {
    fn pod_and_container(&self, id: ContainerId) -> Option<(&Pod, &Container)> {
        let process = self.containers.get(&id).filter(|own| own.is_running())?;
        let pod = &self.sandboxes.get(&process.sandbox)?.pod;
        Some((pod, process.index.of(&pod.spec)?))
    }

    fn informers_mut(&mut self, (id, duty): Whose) -> Option<&mut Informers> {
        let process = self.containers.get_mut(&id).filter(|own| own.is_running())?;
        process.informers.iter_mut().find(|own| own.reading.duty == duty)
    }

    /// The program of a container starts, or has long been at work (`is_synced`).
    pub(super) fn begin_informers(&mut self, cx: &mut Cx<'_>, id: ContainerId, is_synced: bool) {
        let all = self.pod_and_container(id).map(|(pod, own)| readings(pod, own));
        for reading in all.unwrap_or_default() {
            let Some(process) = self.containers.get_mut(&id) else { return };
            let (whose, again) = ((id, reading.duty), Timer::default());
            process.informers.push(Informers {
                reading,
                knows: Knows::Soon,
                again,
                pause: PAUSES.0,
            });
            if is_synced {
                self.listed(cx, whose, Listing::Whole)
            } else {
                self.list_for(cx, whose, true)
            }
        }
    }

    /// Its watches have ended, or its pause.
    pub(super) fn relist(&mut self, cx: &mut Cx<'_>, whose: Whose, ticket: Ticket) {
        if self.informers_mut(whose).is_some_and(|own| own.again.rings(ticket)) {
            self.list_for(cx, whose, false);
        }
    }

    fn list_for(&mut self, cx: &mut Cx<'_>, (id, duty): Whose, is_first: bool) {
        let Some(informers) = self.informers_mut((id, duty)) else { return };
        // A proxy that dies takes the calls with it.
        informers.wait(cx, id, WATCH_LIFE);
        let mut calls = informers.lists();
        let Some((pod, own)) = self.pod_and_container(id) else { return };
        // Source: kubernetes/ingress-nginx:cmd/nginx/main.go `GetIngressPod`.
        let reads_pod = is_first && repository(&own.image) == NGINX;
        if self.is_kept_from_servers(pod) {
            return self.listed(
                cx,
                (id, duty),
                if reads_pod { Listing::NoPod } else { Listing::Failed },
            );
        }
        calls.extend(reads_pod.then(|| ApiCall::Get { kind: Kind::Pod, key: pod.metadata.key() }));
        let calls = Box::new(PodCalls { container: id, duty, user: caller(pod), calls });
        cx.hand_over(self.machine.proxy, Span::ZERO, ProxyIn::Carry(calls));
    }

    /// Whether network policies let a pod reach none of the API servers.
    fn is_kept_from_servers(&self, pod: &Pod) -> bool {
        let servers =
            self.rules.get(&ObjectKey::new("default", "kubernetes")).map(|own| Ends::of(own, 0));
        let Some((policies, servers)) = self.rules.policies().zip(servers) else { return false };
        servers.count > 0
            && servers.places().all(|(server, _)| policies.bars_leaving(pod, &server).is_some())
    }

    /// The answers are there.
    pub(super) fn listed(&mut self, cx: &mut Cx<'_>, (id, duty): Whose, listing: Listing) {
        let rules = self.rules.clone();
        let Some(informers) = self.informers_mut((id, duty)) else { return };
        if listing == Listing::Whole {
            (informers.knows, informers.pause) = (Knows::All, PAUSES.0);
            let more = Span::nanos(cx.chance(WATCH_END).below(WATCH_LIFE.as_nanos()));
            return informers.wait(cx, id, WATCH_LIFE + more);
        }
        match informers.knows {
            Knows::Soon => informers.knows = Knows::Nothing,
            Knows::All => informers.knows = Knows::Stale(rules),
            Knows::Nothing | Knows::Stale(_) => {}
        }
        let pause = informers.pause;
        informers.pause = pause.saturating_mul(2).min(PAUSES.1);
        if listing == Listing::Failed {
            informers.wait(cx, id, pause);
            return self.wake_probes_beside(cx, id);
        }
        self.wake_probes_beside(cx, id);
        let began = self.containers.get(&id).and_then(|own| own.since()).unwrap_or_default();
        self.schedule_end(cx, id, End { at: cx.now().max(began) + pause, code: FATAL, oom: false });
    }
}
