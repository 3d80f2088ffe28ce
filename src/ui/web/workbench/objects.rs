//! The tables of objects, and the selected node, pod, process or object with its actions.

use prova_api::{Kind, Object, ObjectKey, rbac};
use prova_dashboard::app::App;
use prova_dashboard::page_model::{Block, Page, PageRow, Role, Target, Text};
use prova_dashboard::view_context::ViewContext;
use prova_dashboard::views::{VIEWS, find_view, pod_interior};
use prova_kernel::{ActorState, StableSort as _};
use prova_ui_texts::Key as _;
use prova_ui_texts::escaping::shell_quote;
use serde_json::{Value, json};

use super::Workbench;
use crate::texts::WebMessage;

/// The kinds that are shown as tables, in display order. Other kinds are available only through kubectl.
const KINDS: &str = "Pod Deployment ReplicaSet StatefulSet DaemonSet Job CronJob HorizontalPodAutoscaler \
    Service EndpointSlice Ingress NetworkPolicy ConfigMap Secret PersistentVolumeClaim PersistentVolume \
    PodDisruptionBudget ResourceQuota LimitRange Role RoleBinding Node";
/// The key of the action that shows a pod's containers in the cluster diagram.
const OPEN_POD: &str = "containers";
const ROWS_MAX: usize = 100;

/// An action on the selection. It runs as a command if it has one, or else as scenario steps.
struct Offer {
    label: String,
    steps: Vec<String>,
    command: Option<String>,
}

impl Offer {
    fn key(&self) -> String {
        self.command.clone().unwrap_or_else(|| self.steps.join(" "))
    }
}

fn detail_page(cx: &ViewContext<'_>, target: &Target) -> Option<Page> {
    Some(VIEWS.get(find_view("objects")?)?.page(&ViewContext { inside: Some(target), ..*cx }))
}

fn is_built_in(kind: Kind, key: &ObjectKey) -> bool {
    key.namespace.starts_with("kube-")
        || ["kubernetes", "kube-root-ca.crt"].contains(&key.name.as_str())
        || rbac::is_default_object(kind, key)
}

pub(super) fn tone_of(texts: &[Text]) -> &'static str {
    let has = |role| texts.iter().flat_map(|text| &text.0).any(|segment| segment.role == role);
    let tones = [(Role::Bad, "bad"), (Role::Warning, "warning"), (Role::Good, "good")];
    tones.iter().find(|(role, _)| has(*role)).map_or("plain", |(_, tone)| tone)
}

fn row_view(row: &PageRow) -> Option<Value> {
    let Some(Target::Object(kind, key)) = &row.target else { return None };
    (!is_built_in(*kind, key)).then(|| {
        json!({
            "key": format!("{}/{}/{}", kind.name(), key.namespace, key.name),
            "cells": row.cells.iter().map(Text::letters).collect::<Value>(),
            "tone": tone_of(&row.cells),
        })
    })
}

/// Resolves the key of a table's row or of a figure's element.
pub(super) fn find_target(cx: &ViewContext<'_>, key: &str) -> Option<Target> {
    if let [kind, namespace, name] = key.split('/').collect::<Vec<_>>()[..] {
        let (kind, key) = (kind.parse().ok()?, ObjectKey::new(namespace, name));
        return cx.seen.model.get(kind, &key).map(|_| Target::Object(kind, key));
    }
    let (prefix, name) = key.split_once(':').unwrap_or(("", key));
    let kind = if prefix == "pod" { Kind::Pod } else { Kind::Node };
    let object = cx.seen.model.keys(kind).find(|key| key.name == name);
    object
        .map(|key| Target::Object(kind, key.clone()))
        .or_else(|| cx.seen.directory.find(name).map(Target::Process))
}

/// Returns the name-value pairs to show for a target: an object's table row, or else the summary from the
/// target's detail page.
fn facts(cx: &ViewContext<'_>, target: &Target) -> Option<Vec<(String, String)>> {
    if let Target::Object(kind, _) = target
        && let Some(Block::Table(table)) =
            detail_page(cx, &Target::Named(format!("kind/{kind}")))?.blocks.first()
        && let Some(row) = table.rows.iter().find(|row| row.target.as_ref() == Some(target))
    {
        let cells = table.columns.iter().zip(&row.cells).skip(1);
        return Some(cells.map(|(column, cell)| (column.head.clone(), cell.letters())).collect());
    }
    let Block::Pairs(pairs) = detail_page(cx, target)?.blocks.into_iter().next()? else {
        return None;
    };
    Some(pairs.into_iter().map(|(name, text)| (name, text.letters())).collect())
}

/// Whether a pod is bound to a node whose machine is running.
fn is_on_running_machine(cx: &ViewContext<'_>, key: &ObjectKey) -> bool {
    let Some(Object::Pod(pod)) = cx.seen.model.get(Kind::Pod, key) else { return false };
    let sim = cx.run.sim();
    let runtime = sim.world().runtime_of(&pod.spec.node_name);
    runtime.is_some_and(|slot| sim.state(slot) == ActorState::Running)
}

impl Workbench {
    pub(super) fn objects_view(&self) -> Option<Vec<Value>> {
        let cx = self.host.app.visible_state()?;
        let table = |name: &str| {
            let kind = name.parse().ok()?;
            cx.seen.model.keys(kind).find(|key| !is_built_in(kind, key))?;
            let page = detail_page(&cx, &Target::Named(format!("kind/{name}")))?;
            let Block::Table(table) = page.blocks.first()? else { return None };
            let columns: Value = table.columns.iter().map(|column| column.head.as_str()).collect();
            let rows: Value = table.rows.iter().filter_map(row_view).take(ROWS_MAX).collect();
            Some(json!({ "kind": name, "columns": columns, "rows": rows }))
        };
        Some(KINDS.split(' ').filter_map(table).collect())
    }

    fn offers(&self) -> Vec<Offer> {
        let (app, mut offers) = (&self.host.app, Vec::new());
        let (Some(cx), Some(selected)) = (app.visible_state(), &self.open.selected) else {
            return offers;
        };
        let target = find_target(&cx, selected);
        let mut menu =
            target.as_ref().map(|target| app.offered_actions(target)).unwrap_or_default();
        for toggle in self.open.toggles.iter().filter(|toggle| toggle.key == *selected) {
            let same = menu.iter().position(|(_, step, _)| toggle.steps.contains(step));
            let command = same.and_then(|index| menu.remove(index).2);
            offers.push(Offer {
                label: toggle.label.clone(),
                steps: toggle.steps.clone(),
                command,
            });
        }
        if let Some(Target::Object(kind, key)) = &target {
            let mut name = shell_quote(&key.name).to_string();
            if !["", "default"].contains(&key.namespace.as_str()) {
                name += &format!(" -n {}", key.namespace);
            }
            let describe =
                (WebMessage::Describe, format!("describe {}", kind.name().to_ascii_lowercase()));
            let has_logs = *kind == Kind::Pod && is_on_running_machine(&cx, key);
            let logs = has_logs.then(|| (WebMessage::Logs, "logs".to_owned()));
            offers.extend([describe].into_iter().chain(logs).map(|(label, verb)| Offer {
                label: label.text(cx.lang).to_owned(),
                steps: Vec::new(),
                command: Some(format!("kubectl {verb} {name}")),
            }));
        }
        // Omit the faults that end automatically, which duplicate other entries, and `heal()`, which already
        // has a button in the cluster diagram.
        menu.retain(|(_, step, _)| !step.contains("(target: ") && step != "heal()");
        menu.stable_sort_by_key(|(.., command)| command.is_none());
        offers.extend(menu.into_iter().map(|(label, step, command)| Offer {
            label,
            steps: vec![step],
            command,
        }));
        offers.retain(|offer| offer.command.is_some() || !app.is_in_incident());
        offers
    }

    pub(super) fn selection_view(&self) -> Option<Value> {
        let (cx, key) = (self.host.app.visible_state()?, self.open.selected.as_ref()?);
        let page = find_target(&cx, key).and_then(|target| detail_page(&cx, &target));
        let offers = Some(self.offers()).filter(|offers| page.is_some() || !offers.is_empty())?;
        let action = |offer: &Offer| {
            let is_fault = offer.steps.iter().any(|step| App::is_fault(step));
            json!({ "key": offer.key(), "label": offer.label, "command": offer.command, "fault": is_fault })
        };
        Some(json!({
            "key": key,
            "explanation": self.explanation_view(),
            "title": page.as_ref().map_or_else(|| key.replace(':', "/"), |page| page.title.letters()),
            "facts": find_target(&cx, key).and_then(|target| facts(&cx, &target)).unwrap_or_default(),
            "opens": matches!(find_target(&cx, key), Some(Target::Object(Kind::Pod, _))).then_some(OPEN_POD),
            "actions": offers.iter().map(action).collect::<Value>(),
        }))
    }

    /// Shows the containers of the selected pod in the cluster diagram.
    fn open_pod(&mut self) {
        let selected = self.open.selected.take().zip(self.host.app.visible_state());
        if let Some(Target::Object(_, key)) = selected.and_then(|(key, cx)| find_target(&cx, &key))
        {
            self.set_view("map:containers");
            self.open.opened_pod = Some(pod_interior(&key));
        }
    }

    pub(super) fn act(&mut self, key: &str) -> Result<(), String> {
        if key == OPEN_POD {
            self.open_pod();
            return Ok(());
        }
        match self.offers().into_iter().find(|offer| offer.key() == key) {
            Some(Offer { command: Some(line), .. }) => self.run_lines(&line),
            Some(Offer { steps, .. }) => self.perform(&steps),
            None => self.open_fork(key),
        }
    }
}
