//! The flow diagram of a controller: watch events, keys in its work queue, and workers. Also
//! resolves a queued key to its object.

use crate::api::{Kind, ObjectKey};
use crate::controllers::QueueStatus;
use crate::dashboard::flow_diagram_model::{FlowDiagram, FlowStage, StageOutcome};
use crate::dashboard::page_model::Role;
use crate::dashboard::view_context::ViewContext;
use crate::narration::number_format;
use crate::ui_texts::dashboard::views::controllers::ControllerViewText;
use crate::ui_texts::dashboard::views::flow_diagrams::ControllerFlowText;
use crate::ui_texts::{Key as _, Lang};

use crate::views::shared_helpers::{format_age, status_line};

/// The maximum number of keys drawn as cells.
const CELLS_MAX: usize = 8;

/// The object kind that each controller's work queue holds, for controllers whose name does not indicate the
/// kind.
const QUEUE_KINDS: [(&str, Kind); 16] = [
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

#[derive(Debug)]
pub(crate) struct ControllerSnapshot {
    pub(crate) name: &'static str,
    pub(crate) waiting: usize,
    pub(crate) working: usize,
    pub(crate) queue: QueueStatus,
}

impl ControllerSnapshot {
    /// The name without the `-controller` suffix.
    pub(crate) fn short_name(&self) -> &'static str {
        self.name.strip_suffix("-controller").unwrap_or(self.name)
    }

    pub(crate) fn has_failed(&self) -> bool {
        matches!(self.queue.last, Some((_, _, false)))
    }

    /// Resolves a queue key to an object. The key may include the kind, as in `Pod default/web`.
    pub(crate) fn resolve_key(&self, key: &str) -> Option<(Kind, ObjectKey)> {
        let kind_named = |name: &str| {
            Kind::ALL.iter().copied().find(|kind| kind.name().eq_ignore_ascii_case(name))
        };
        let (kind, key) = match key.split_once(' ') {
            Some((kind, key)) => (kind_named(kind)?, key),
            None => {
                let other = QUEUE_KINDS.iter().find(|(name, _)| *name == self.short_name());
                (other.map(|(_, kind)| *kind).or_else(|| kind_named(self.short_name()))?, key)
            }
        };
        let (namespace, name) = key.split_once('/').unwrap_or(("", key));
        Some((kind, ObjectKey::new(namespace, name)))
    }
}

pub(crate) fn format_queue_key(key: &str, lang: Lang) -> String {
    match key.split_once(' ') {
        _ if key == "*" => ControllerFlowText::Everything.text(lang).to_owned(),
        Some(("zone", "")) => ControllerFlowText::Nodes.text(lang).to_owned(),
        Some(("zone", zone)) => ControllerFlowText::Zone.fill(lang, &[("zone", zone)]),
        Some(_) | None => key.strip_prefix("default/").unwrap_or(key).to_owned(),
    }
}

/// Draws one cell per key, followed by the count.
pub(crate) fn format_count_bar(count: usize, lang: Lang) -> String {
    let cells = "■".repeat(count.min(CELLS_MAX));
    format!("{cells} {}", number_format::format_count(lang, count as u64)).trim_start().to_owned()
}

/// Builds the diagram that shows how a work queue key moves through a controller.
pub(crate) fn build_diagram(cx: &ViewContext<'_>, controller: &ControllerSnapshot) -> FlowDiagram {
    let (lang, queue) = (cx.lang, &controller.queue);
    let first =
        |keys: &[String]| keys.first().map(|key| format_queue_key(key, lang)).unwrap_or_default();
    let station = |name: ControllerFlowText, count: usize, none: ControllerFlowText| match count {
        0 => {
            FlowStage::new(name.text(lang), StageOutcome::Plain, &format!("□ {}", none.text(lang)))
        }
        _ => FlowStage::new(name.text(lang), StageOutcome::Plain, &format_count_bar(count, lang)),
    };
    let later = queue.delayed.first().map(|(at, _)| {
        ControllerFlowText::Later.fill(lang, &[("at", number_format::format_timestamp(lang, *at))])
    });
    let last = ControllerFlowText::Last.text(lang);
    let last = match &queue.last {
        None => FlowStage::new(last, StageOutcome::Skipped, ControllerViewText::Never.text(lang)),
        Some((at, key, succeeded)) => {
            let (passing, label) = if *succeeded {
                (StageOutcome::Passes, ControllerFlowText::Done)
            } else {
                (StageOutcome::Holds, ControllerFlowText::Failed)
            };
            let ago = ControllerFlowText::Ago.fill(lang, &[("span", format_age(Some(*at), cx))]);
            FlowStage::new(last, passing, label.text(lang))
                .and(&format_queue_key(key, lang))
                .and(&ago)
        }
    };
    let stations = vec![
        FlowStage::new(
            ControllerFlowText::Watches.text(lang),
            StageOutcome::Plain,
            ControllerFlowText::Watch.text(lang),
        )
        .and(ControllerFlowText::Tells.text(lang)),
        station(ControllerFlowText::Queue, controller.waiting, ControllerFlowText::Empty)
            .and(&first(&queue.waiting))
            .and(&later.unwrap_or_default()),
        station(ControllerFlowText::Workers, controller.working, ControllerFlowText::Idle)
            .and(&first(&queue.working)),
        last,
    ];
    let (role, key) = match controller.waiting + controller.working {
        _ if controller.has_failed() => (Role::Warning, ControllerFlowText::SaysFailed),
        0 => (Role::Good, ControllerFlowText::SaysIdle),
        _ => (Role::Starting, ControllerFlowText::SaysBusy),
    };
    let (waiting, working) = (controller.waiting.to_string(), controller.working.to_string());
    let args = [("name", controller.short_name()), ("waiting", &waiting), ("working", &working)];
    FlowDiagram { target: None, says: status_line(cx, role, &key.fill(lang, &args)), stations }
}
