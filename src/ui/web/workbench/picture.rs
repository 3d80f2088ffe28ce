//! The figure of the open run, its buttons, and the other figures that suit the run.

use prova_api::Kind;
use prova_dashboard::fault_toggles::button_result;
use prova_dashboard::picture::LayerKind;
use prova_dashboard::view_context::ViewContext;
use prova_dashboard::views::raft_parts::RaftPart;
use prova_figures::{FaultToggle, FigureFrame, RenderOptions, draw_live, suitable_kind};
use prova_kernel::StableSort as _;
use prova_ui_texts::Key as _;
use prova_ui_texts::dashboard::views::cluster_picture::PictureHeadline;
use serde_json::{Value, json};

use super::request::Script;
use super::{Source, Workbench};
use crate::texts::WebMessage;

/// The number of fault buttons to show if the scene does not specify any.
const DEFAULT_BUTTONS: usize = 3;

impl Workbench {
    /// Switches to the figure that `key` names, as `KIND` or `KIND:LAYER`. If that kind is unknown or cannot
    /// show this run, falls back to the dashboard's view of the run.
    pub(super) fn set_view(&mut self, key: &str) {
        let Some(branch) = self.host.app.current_branch() else { return };
        let mut parts = key.split(':');
        let names = [parts.next().unwrap_or_default(), branch.view, "map", "raft"];
        let kind = names.iter().find_map(|name| suitable_kind(name, branch.timeline.run().plan()));
        let has_layers = matches!(kind, Some("map" | "architecture"));
        let is_part = |layer: &str| kind == Some("raft") && RaftPart::find(layer).is_some();
        let layer =
            parts.next().filter(|layer| has_layers && *layer != "machines" || is_part(layer));
        kind.unwrap_or("map").clone_into(&mut self.open.spec.kind);
        layer.unwrap_or_default().clone_into(&mut self.open.spec.layer);
        (self.open.reserved_height, self.open.opened_pod) = (0, None);
    }

    /// Returns the keys and labels of the figures that are not empty for this run.
    fn views(&self, cx: &ViewContext<'_>) -> Vec<(String, &'static str)> {
        let (plan, mut views) = (cx.run.plan(), Vec::new());
        let has = |kind| {
            cx.seen
                .model
                .keys(kind)
                .any(|key| !key.namespace.starts_with("kube-") && !key.name.starts_with("kube"))
        };
        let mut offer = |kind: &str, layer: &str, label, is_useful: bool| {
            let is_current = self.open.spec.kind == kind && self.open.spec.layer == layer;
            let key = format!("{kind}:{layer}");
            let is_new = views.iter().all(|(other, _)| *other != key);
            if is_new && (is_current || is_useful && suitable_kind(kind, plan).is_some()) {
                views.push((key, label));
            }
        };
        for layer in LayerKind::ALL {
            let (name, is_useful) = match layer {
                LayerKind::Machines => ("", true),
                LayerKind::Components => ("components", plan.manual_deployment.is_none()),
                LayerKind::Services => ("services", has(Kind::Service)),
                LayerKind::Configuration => {
                    ("configuration", has(Kind::ConfigMap) || has(Kind::Secret))
                }
                LayerKind::Volumes => ("volumes", has(Kind::PersistentVolumeClaim)),
                LayerKind::Containers => ("containers", plan.manual_deployment.is_none()),
            };
            offer("map", name, layer.label().text(cx.lang), is_useful);
        }
        if self.open.spec.raft_part().is_some() {
            offer("raft", &self.open.spec.layer, WebMessage::Figure.text(cx.lang), true);
        }
        offer("raft", "", "Raft", plan.cluster.etcd > 1);
        offer("chart", "", WebMessage::Chart.text(cx.lang), has(Kind::HorizontalPodAutoscaler));
        if let Source::Scene(shown) = &self.open.source
            && let Some(kind) = shown.kind.as_ref().and_then(|name| suitable_kind(name, plan))
        {
            let layer = shown.layer.as_deref().filter(|_| kind == "architecture");
            offer(kind, layer.unwrap_or_default(), WebMessage::Figure.text(cx.lang), true);
        }
        views
    }

    pub(super) fn picture_view(&mut self) -> Option<Value> {
        self.open.toggles.clear();
        let fork = self.fork_view();
        let (app, spec) = (&self.host.app, &self.open.spec);
        let cx = ViewContext { inside: self.open.opened_pod.as_ref(), ..app.visible_state()? };
        let options = RenderOptions {
            lang: cx.lang,
            narrow: self.is_narrow || fork.is_some(),
            reserved_height: self.open.reserved_height,
        };
        let mut frame = draw_live(&cx, spec, options);
        frame.toggles.retain(|_| !app.is_in_incident());
        frame.toggles.stable_sort_by_key(|toggle| {
            spec.buttons.iter().position(|key| *key == toggle.key).unwrap_or(usize::MAX)
        });
        if let Some(exercise) = self.host.grader.exercise.as_ref().filter(|_| app.hides_headline())
        {
            frame.text = frame.text.replace(&frame.headline, "").replace(&frame.detail, "");
            (frame.headline, frame.detail) = (exercise.title.clone(), String::new());
        }
        self.announce_repair(&mut frame);
        let mut buttons: Vec<&String> = spec.buttons.iter().collect();
        if buttons.is_empty() && app.current_exercise_id().is_none() {
            let prefix = if spec.kind == "raft" { "etcd" } else { "node:" };
            let keys = frame.toggles.iter().map(|toggle| &toggle.key);
            buttons.extend(keys.filter(|key| key.starts_with(prefix)).take(DEFAULT_BUTTONS));
        }
        let button = |FaultToggle { key, label, repairs, .. }: &FaultToggle| {
            let shown = buttons.contains(&key) || *repairs && !buttons.is_empty();
            // A switch that the author defined need not be a fault. For example, it may create a pod.
            let is_fault = !repairs && spec.switches.iter().all(|switch| switch.id != *key);
            json!({ "key": key, "label": label, "repairs": repairs, "fault": is_fault, "shown": shown })
        };
        let current = format!("{}:{}", spec.kind, spec.layer);
        let view = |(key, label)| json!({ "current": key == current, "key": key, "label": label });
        let replaced =
            self.open.has_rewritten_past.then(|| WebMessage::ScriptReplaced.text(cx.lang));
        let note = self.open.fault_notice.clone().or(replaced.map(str::to_owned));
        let picture = json!({
            "svg": frame.svg, "says": frame.headline, "more": frame.detail, "text": frame.text,
            "breaks": frame.toggles.iter().map(button).collect::<Value>(),
            "views": self.views(&cx).into_iter().map(view).collect::<Value>(),
            "note": note.or_else(|| app.scripted_fault_notice()),
            "fork": fork,
            "result": self.result_view(&cx),
        });
        (self.open.reserved_height, self.open.toggles) = (frame.reserved_height, frame.toggles);
        Some(picture)
    }

    /// What has happened since the student's latest action in a figure that is a step. Empty while the clock runs.
    fn result_view(&self, cx: &ViewContext<'_>) -> Vec<Value> {
        let is_step = matches!(&self.open.source, Source::Scene(spec)
            if spec.script == Script::Cut && !spec.buttons.is_empty());
        if !is_step || self.open.is_playing {
            return Vec::new();
        }
        let entries = button_result(cx.run, cx.lang).into_iter();
        entries.map(|entry| json!({ "time": entry.time, "text": entry.text })).collect()
    }

    /// Reports in the headline that the incident is repaired. The cluster may have other problems, which the
    /// student did not have to repair.
    fn announce_repair(&self, frame: &mut FigureFrame) {
        let lang = self.host.lang();
        if self.open.is_repaired {
            let finding =
                std::mem::replace(&mut frame.headline, WebMessage::Repaired.text(lang).to_owned());
            if finding != PictureHeadline::Calm.text(lang) {
                frame.detail = WebMessage::AlsoSeen.fill(lang, &[("finding", finding)]);
            }
        }
    }

    /// Performs a button's action. A button whose target no longer exists does nothing.
    pub(super) fn press(&mut self, key: &str) -> Result<(), String> {
        self.finish_seek();
        self.picture_view();
        let toggle = self.open.toggles.iter().find(|toggle| toggle.key == key).cloned();
        toggle.map_or(Ok(()), |toggle| self.perform(&toggle.steps))
    }
}
