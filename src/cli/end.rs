//! What is down at the end, for people and programs, where nobody wrote expectations.

use crate::api::{Kind, ObjectKey, Pod, Resource as _};
use crate::lab::{
    Fallen, Halt, Missing, Outcome, Report, Run, Why, down, fallen, halt, unanswered,
};
use crate::observe::Model;
use crate::scenario::Plan;
use crate::scenario::doubt::Doubt;
use crate::scenario::expect::Expectation;
use crate::scenario::expect::predicate::{Predicate, Replicas};
use crate::scenario::expect::sometime::Sometime;
use crate::scenario::tree::spanned::Spanned;
use crate::scenario::values::ObjectRef;
use crate::texts::Key as _;
use crate::texts::Lang;
use crate::texts::verdict::Verdict;

use super::{demands, sights, state};

/// So many containers of one machine are named.
const NAMED_MAX: usize = 4;

/// Something that is down.
pub(super) enum Down {
    /// What somebody applied.
    Object {
        about: (Kind, ObjectKey),
        why: Why,
        /// That it is up, as an expectation.
        expected: Box<Expectation>,
    },
    /// What somebody started by hand, or a client.
    ByHand(Fallen),
}

/// Everything that is down at the end and of which no broken expectation tells.
pub(super) fn all(run: &Run, report: &Report) -> Vec<Down> {
    let by_hand = run.plan().is_bare.then(|| fallen(run)).into_iter().flatten().map(Down::ByHand);
    found(run, report).into_iter().filter(Down::is_fault).chain(by_hand).collect()
}

/// What does nothing at the end, and clients without an answer, though that may be meant so.
pub(super) fn idle(run: &Run, report: &Report) -> Vec<Down> {
    let is_told = run.plan().is_bare && run.plan().by_hand.is_none();
    let clients = unanswered(run).filter(|_| is_told).map(Down::ByHand);
    found(run, report).into_iter().filter(|one| !one.is_fault()).chain(clients).collect()
}

/// What was assumed of the cluster on the way, and could turn the answer.
pub(super) fn assumed(run: &Run, lang: Lang) -> Vec<&'static str> {
    let halted = halt(run).map(|halt| match halt {
        Halt::Writes => Verdict::Stale,
        Halt::Controllers => Verdict::NoControllers,
        Halt::Scheduler => Verdict::NoScheduler,
    });
    let dns = run.sim().world().assumes_dns().then_some(Verdict::DnsAssumed);
    halted.into_iter().chain(dns).map(|key| key.text(lang)).collect()
}

fn found(run: &Run, report: &Report) -> Vec<Down> {
    let plan = run.plan();
    if !plan.is_bare {
        return Vec::new();
    }
    let outcomes = plan.expect.iter().zip(&report.outcomes);
    let broken = || outcomes.clone().filter(|(_, outcome)| Outcome::is_broken(outcome));
    let told: Vec<&ObjectRef> =
        broken().filter_map(|(one, _)| demands::object_of(&one.value)).collect();
    let services: Vec<(&str, &str)> =
        broken().filter_map(|(one, _)| demands::service_of(&one.value)).collect();
    let is_told = |(kind, key): &(Kind, ObjectKey)| {
        let own = (key.namespace.as_str(), key.name.as_str());
        told.iter().any(|of| of.matches(*kind, own.0, own.1))
            || *kind == Kind::Service && services.contains(&own)
    };
    let found = down(run).into_iter();
    found
        .filter(|(about, _)| !is_told(about))
        .map(|(about, why)| Down::Object { expected: Box::new(is_up(&about)), about, why })
        .collect()
}

fn is_up((kind, key): &(Kind, ObjectKey)) -> Expectation {
    let (namespace, name) = (key.namespace.to_string(), key.name.to_string());
    let of = Spanned::bare(ObjectRef { kind: *kind, namespace, name });
    let that = Predicate::Ready(Replicas { of, replicas: None });
    Expectation::Settles(Sometime {
        that,
        from: Spanned::default(),
        within: None,
        note: String::new(),
    })
}

/// `n1: machine is off; 4 of its containers do not run: cache-n1, …`.
fn by_hand(fallen: &Fallen, lang: Lang) -> String {
    match fallen {
        Fallen::Containers { machine, is_off, down } => {
            let key = if *is_off { Verdict::MachineOff } else { Verdict::NotRunning };
            let more = if down.len() > NAMED_MAX { ", …" } else { "" };
            let named: Vec<&str> = down.iter().take(NAMED_MAX).map(|name| name.as_str()).collect();
            let (count, names) = (down.len().to_string(), format!("{}{more}", named.join(", ")));
            key.fill(lang, &[("machine", machine.to_string()), ("count", count), ("names", names)])
        }
        Fallen::Client { name, lost, of } => {
            let (lost, all) = (lost.to_string(), of.to_string());
            let args = [("client", name.as_str()), ("lost", &lost), ("all", &all)];
            Verdict::Unanswered.fill(lang, &args)
        }
    }
}

impl Down {
    /// Whether it is a fault; else it is worth a word.
    fn is_fault(&self) -> bool {
        match self {
            Down::Object { why, .. } => why.is_fault(),
            Down::ByHand(_) => true,
        }
    }

    /// Whether something that is not simulated could still bring it up.
    pub(super) fn is_open(&self, plan: &Plan) -> bool {
        match self {
            Down::Object { expected, .. } => plan.is_open(expected, true),
            Down::ByHand(_) => false,
        }
    }

    /// Whether it could be up after all, if what the doubt names were simulated.
    pub(super) fn is_turned_by(&self, doubt: &Doubt) -> bool {
        match self {
            Down::Object { expected, .. } => doubt.turns(expected, true),
            Down::ByHand(_) => false,
        }
    }

    /// `deployment/web: pod/web-…: Pending, ImagePullBackOff`.
    pub(super) fn text(&self, model: &Model, lang: Lang) -> String {
        match self {
            Down::Object { about, why, .. } => of_object((about, why), model, lang),
            Down::ByHand(fallen) => by_hand(fallen, lang),
        }
    }
}

fn of_object(((kind, key), why): (&(Kind, ObjectKey), &Why), model: &Model, lang: Lang) -> String {
    let object = state::name(*kind, key);
    let of_pod = |pod: &ObjectKey, why: String| {
        if *kind == Kind::Pod { why } else { format!("{}: {why}", state::name(Kind::Pod, pod)) }
    };
    let pod = |key| model.get(Kind::Pod, key).and_then(Pod::of);
    let missing = |own: &Missing| {
        state::name(own.kind, &ObjectKey::new(key.namespace.clone(), own.name.clone()))
    };
    let why = match why {
        Why::Pod(key) => {
            let why = pod(key).map(|pod| state::why_not_ready(pod, model));
            of_pod(key, why.unwrap_or_default())
        }
        Why::Again(key) => {
            let all = pod(key).map(|pod| pod.status.container_statuses.as_slice());
            let own = all.unwrap_or_default().iter().max_by_key(|own| own.restart_count);
            let end = own.and_then(|own| own.last_state.terminated.as_ref());
            let why = end.map(|end| format!("{}, {}", end.reason, end.exit_code));
            let count = own.map_or(0, |own| own.restart_count).to_string();
            let args = [("count", count), ("why", why.unwrap_or_default())];
            of_pod(key, Verdict::StartsAgain.fill(lang, &args))
        }
        Why::Unnoticed(key) => {
            let node = pod(key).map(|pod| pod.spec.node_name.as_str()).unwrap_or_default();
            of_pod(key, Verdict::Unnoticed.fill(lang, &[("node", node)]))
        }
        Why::Unheeded => Verdict::Unheeded.text(lang).to_owned(),
        Why::TooFew { ready, wanted } => sights::sentence(&format!("ready {ready}/{wanted}"), lang),
        Why::GaveUp(why) => Verdict::GaveUp.fill(lang, &[("why", why.as_str())]),
        Why::Closed(port) => {
            Verdict::NobodyListens.fill(lang, &[("port", port.to_string().as_str())])
        }
        Why::Nobody => sights::sentence("0 ready endpoints", lang),
        Why::NoNode => {
            let count = model.count(Kind::Node).to_string();
            Verdict::NoNode.fill(lang, &[("count", count)])
        }
        Why::NoTarget(own) => Verdict::NoTarget.fill(lang, &[("object", missing(own))]),
        Why::NotServed(why) => Verdict::NotServed.fill(lang, &[("why", why)]),
        Why::NotScaling(why) | Why::NeverScaling(why) => {
            Verdict::NotScaling.fill(lang, &[("why", why)])
        }
        Why::Unbound { why, .. } => Verdict::Unbound.fill(lang, &[("why", why)]),
        Why::NoBackend { service: own, .. } => {
            Verdict::NoBackend.fill(lang, &[("object", state::name(Kind::Service, own))])
        }
        Why::NoPort(own, port) => {
            let args = [("object", state::name(Kind::Service, own)), ("port", port.to_string())];
            Verdict::NoPort.fill(lang, &args)
        }
        Why::Stuck(finalizers) => {
            let names = finalizers.join(", ");
            Verdict::Stuck.fill(lang, &[("names", if names.is_empty() { "-" } else { &names })])
        }
    };
    format!("{object}: {why}")
}
