//! Sentences for what is down at the end of a run.

use crate::api::{Kind, ObjectKey, Pod, Resource as _};
use crate::lab::{HostFailure, Missing, Why};
use crate::narration::client_names::client_name;
use crate::narration::{object_state, observed_values};
use crate::observe::CommittedState;
use crate::texts::Key as _;
use crate::texts::Lang;
use crate::texts::verdict::VerdictText;

/// So many containers of one machine are named.
const NAMED_MAX: usize = 4;

/// `n1: machine is off; 4 of its containers do not run: cache-n1, …`.
pub(super) fn by_hand(fallen: &HostFailure, lang: Lang) -> String {
    match fallen {
        HostFailure::Containers { machine, is_off, down } => {
            let key = if *is_off { VerdictText::MachineOff } else { VerdictText::NotRunning };
            let more = if down.len() > NAMED_MAX { ", …" } else { "" };
            let named: Vec<&str> = down.iter().take(NAMED_MAX).map(|name| name.as_str()).collect();
            let (count, names) = (down.len().to_string(), format!("{}{more}", named.join(", ")));
            key.fill(lang, &[("machine", machine.to_string()), ("count", count), ("names", names)])
        }
        HostFailure::Client { name, lost, of } => {
            let (lost, all) = (lost.to_string(), of.to_string());
            let args = [("client", client_name(lang, name)), ("lost", &lost), ("all", &all)];
            VerdictText::Unanswered.fill(lang, &args)
        }
    }
}

/// `deployment/web: pod/web-…: Pending, ImagePullBackOff`.
pub(super) fn sentence(
    (kind, key): (Kind, &ObjectKey),
    why: &Why,
    model: &CommittedState,
    lang: Lang,
) -> String {
    let object = object_state::name(kind, key);
    let of_pod = |pod: &ObjectKey, why: String| {
        if kind == Kind::Pod {
            why
        } else {
            format!("{}: {why}", object_state::name(Kind::Pod, pod))
        }
    };
    let pod = |key| model.get(Kind::Pod, key).and_then(Pod::of);
    let missing = |own: &Missing| {
        object_state::name(own.kind, &ObjectKey::new(key.namespace.clone(), own.name.clone()))
    };
    let why = match why {
        Why::Pod(key) => {
            let why = pod(key).map(|pod| object_state::why_not_ready(pod, model));
            of_pod(key, why.unwrap_or_default())
        }
        Why::Again(key) => {
            let all = pod(key).map(|pod| pod.status.container_statuses.as_slice());
            let own = all.unwrap_or_default().iter().max_by_key(|own| own.restart_count);
            let end = own.and_then(|own| own.last_state.terminated.as_ref());
            let why = end.map(|end| format!("{}, {}", end.reason, end.exit_code));
            let count = own.map_or(0, |own| own.restart_count).to_string();
            let args = [("count", count), ("why", why.unwrap_or_default())];
            of_pod(key, VerdictText::StartsAgain.fill(lang, &args))
        }
        Why::Unnoticed(key) => {
            let node = pod(key).map(|pod| pod.spec.node_name.as_str()).unwrap_or_default();
            of_pod(key, VerdictText::Unnoticed.fill(lang, &[("node", node)]))
        }
        Why::Unheeded => VerdictText::Unheeded.text(lang).to_owned(),
        Why::TooFew { ready, wanted } => {
            observed_values::sentence(&format!("ready {ready}/{wanted}"), lang)
        }
        Why::GaveUp(why) => VerdictText::GaveUp.fill(lang, &[("why", why.as_str())]),
        Why::Closed(port) => {
            VerdictText::NobodyListens.fill(lang, &[("port", port.to_string().as_str())])
        }
        Why::Nobody => observed_values::sentence("0 ready endpoints", lang),
        Why::NoNode => {
            let count = model.count(Kind::Node).to_string();
            VerdictText::NoNode.fill(lang, &[("count", count)])
        }
        Why::NoTarget(own) => VerdictText::NoTarget.fill(lang, &[("object", missing(own))]),
        Why::NotServed(why) => VerdictText::NotServed.fill(lang, &[("why", why)]),
        Why::NotScaling(why) | Why::NeverScaling(why) => {
            VerdictText::NotScaling.fill(lang, &[("why", why)])
        }
        Why::Unbound { why, .. } => VerdictText::Unbound.fill(lang, &[("why", why)]),
        Why::NoBackend { service: own, .. } => {
            VerdictText::NoBackend.fill(lang, &[("object", object_state::name(Kind::Service, own))])
        }
        Why::NoPort(own, port) => {
            let args =
                [("object", object_state::name(Kind::Service, own)), ("port", port.to_string())];
            VerdictText::NoPort.fill(lang, &args)
        }
        Why::Stuck(finalizers) => {
            let names = finalizers.join(", ");
            VerdictText::Stuck.fill(lang, &[("names", if names.is_empty() { "-" } else { &names })])
        }
    };
    format!("{object}: {why}")
}
