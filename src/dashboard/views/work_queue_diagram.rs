//! The flow diagram of a controller: watch events, keys in its work queue, and workers. Also
//! resolves a queued key to its object.

use crate::api::{Kind, ObjectKey};
use crate::controllers::QueueStatus;
use crate::dashboard::flow_diagram_model::{Diagram, Passing, Station};
use crate::dashboard::page_model::Role;
use crate::dashboard::view_context::Scene;
use crate::narration::number_format;
use crate::texts::Key as _;
use crate::texts::Lang;
use crate::texts::dashboard::views::controllers::ControllerWords;
use crate::texts::dashboard::views::flow_diagrams::Loop as W;

use super::shared_helpers::{age, headline};

/// So many names have a cell each.
const CELLS_MAX: usize = 8;

/// Controllers whose queue holds another kind than the one that they are called after.
const KINDS: [(&str, Kind); 16] = [
    ("certificatesigningrequest-approving", Kind::CertificateSigningRequest),
    ("certificatesigningrequest-signing", Kind::CertificateSigningRequest),
    ("disruption", Kind::PodDisruptionBudget),
    ("endpointslice", Kind::Service),
    ("ephemeral-volume", Kind::Pod),
    ("horizontal-pod-autoscaler", Kind::HorizontalPodAutoscaler),
    ("node-lifecycle", Kind::Node),
    ("persistentvolume-attach-detach", Kind::PersistentVolume),
    ("persistentvolume-protection", Kind::PersistentVolume),
    ("persistentvolumeclaim-protection", Kind::PersistentVolumeClaim),
    ("root-ca-certificate-publisher", Kind::Namespace),
    ("service-lb", Kind::Service),
    ("serviceaccount", Kind::Namespace),
    ("serviceaccount-token", Kind::Secret),
    ("taint-eviction", Kind::Pod),
    ("ttl-after-finished", Kind::Job),
];

/// One controller at a moment.
#[derive(Debug)]
pub(super) struct Controller {
    pub(super) name: &'static str,
    pub(super) waiting: usize,
    pub(super) working: usize,
    pub(super) desk: QueueStatus,
}

impl Controller {
    /// The name without what all names end with.
    pub(super) fn short(&self) -> &'static str {
        self.name.strip_suffix("-controller").unwrap_or(self.name)
    }

    pub(super) fn has_failed(&self) -> bool {
        matches!(self.desk.last, Some((_, _, false)))
    }

    /// The object that a name in its queue stands for; a name may say its kind itself: `Pod default/web`.
    pub(super) fn object(&self, key: &str) -> Option<(Kind, ObjectKey)> {
        let called = |name: &str| {
            Kind::ALL.iter().copied().find(|kind| kind.name().eq_ignore_ascii_case(name))
        };
        let (kind, key) = match key.split_once(' ') {
            Some((kind, key)) => (called(kind)?, key),
            None => {
                let other = KINDS.iter().find(|(name, _)| *name == self.short());
                (other.map(|(_, kind)| *kind).or_else(|| called(self.short()))?, key)
            }
        };
        let (namespace, name) = key.split_once('/').unwrap_or(("", key));
        Some((kind, ObjectKey::new(namespace, name)))
    }
}

/// A name of a queue as people read it.
pub(super) fn shown(key: &str, lang: Lang) -> String {
    match key.split_once(' ') {
        _ if key == "*" => W::Everything.text(lang).to_owned(),
        Some(("zone", "")) => W::Nodes.text(lang).to_owned(),
        Some(("zone", zone)) => W::Zone.fill(lang, &[("zone", zone)]),
        Some(_) | None => key.strip_prefix("default/").unwrap_or(key).to_owned(),
    }
}

/// A cell for each of so many names, and their number.
pub(super) fn cells(count: usize, lang: Lang) -> String {
    let cells = "■".repeat(count.min(CELLS_MAX));
    format!("{cells} {}", number_format::count(lang, count as u64)).trim_start().to_owned()
}

/// The way of a name through a controller.
pub(super) fn diagram(scene: &Scene<'_>, it: &Controller) -> Diagram {
    let (lang, desk) = (scene.lang, &it.desk);
    let first = |keys: &[String]| keys.first().map(|key| shown(key, lang)).unwrap_or_default();
    let holder = |name: W, count: usize, none: W| match count {
        0 => Station::new(name.text(lang), Passing::Plain, &format!("□ {}", none.text(lang))),
        _ => Station::new(name.text(lang), Passing::Plain, &cells(count, lang)),
    };
    let later = desk
        .delayed
        .first()
        .map(|(at, _)| W::Later.fill(lang, &[("at", number_format::moment(lang, *at))]));
    let last = W::Last.text(lang);
    let last = match &desk.last {
        None => Station::new(last, Passing::Skipped, ControllerWords::Never.text(lang)),
        Some((at, key, well)) => {
            let (passing, word) =
                if *well { (Passing::Passes, W::Done) } else { (Passing::Holds, W::Failed) };
            let ago = W::Ago.fill(lang, &[("span", age(Some(*at), scene))]);
            Station::new(last, passing, word.text(lang)).and(&shown(key, lang)).and(&ago)
        }
    };
    let stations = vec![
        Station::new(W::Watches.text(lang), Passing::Plain, W::Watch.text(lang))
            .and(W::Tells.text(lang)),
        holder(W::Queue, it.waiting, W::Empty)
            .and(&first(&desk.waiting))
            .and(&later.unwrap_or_default()),
        holder(W::Workers, it.working, W::Idle).and(&first(&desk.working)),
        last,
    ];
    let (role, key) = match it.waiting + it.working {
        _ if it.has_failed() => (Role::Warning, W::SaysFailed),
        0 => (Role::Good, W::SaysIdle),
        _ => (Role::Starting, W::SaysBusy),
    };
    let (waiting, working) = (it.waiting.to_string(), it.working.to_string());
    let args = [("name", it.short()), ("waiting", &waiting), ("working", &working)];
    Diagram { target: None, says: headline(scene, role, &key.fill(lang, &args)), stations }
}
