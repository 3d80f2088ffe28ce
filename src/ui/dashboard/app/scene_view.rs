//! Resolves the view names used in lesson scenes, such as `raft`, `raft:list` or `map:services`.

use crate::dashboard::page_model::Target;
use crate::dashboard::picture::LayerKind;
use crate::dashboard::views::{VIEWS, find_view, is_autoscaling_scenario};
use crate::scenario::plan::Plan;

use super::open_scenario_state::OpenScenario;

/// Lists each view name that a scene may use, with the index of the view and the page to open in it.
pub fn scene_views() -> Vec<(String, usize, Option<Target>)> {
    let mut all = Vec::new();
    for (index, view) in VIEWS.iter().enumerate() {
        all.push((view.id.to_owned(), index, None));
        if let Some(list) = view.list {
            all.push((format!("{}:list", view.id), index, Some(Target::Named(list.to_owned()))));
        }
    }
    all.extend(
        find_view("raft")
            .map(|raft| ("raft:logs".to_owned(), raft, Some(Target::Named("logs".to_owned())))),
    );
    let layer = |kind: LayerKind| {
        (format!("map:{kind:?}").to_lowercase(), 0, Some(kind.selection_target()))
    };
    all.extend(LayerKind::ALL.map(layer));
    all
}

/// The view in which a scenario opens.
pub(super) fn default_view(plan: &Plan) -> usize {
    let raft = find_view("raft").filter(|_| plan.is_etcd_alone());
    find_view("metrics").filter(|_| is_autoscaling_scenario(plan)).or(raft).unwrap_or(0)
}

impl OpenScenario {
    pub(super) fn show_scene_view(&mut self, name: Option<&str>) {
        self.view = default_view(self.timeline().run().plan());
        let found = scene_views().into_iter().find(|(known, ..)| Some(known.as_str()) == name);
        if let Some((_, view, page)) = found {
            self.view = view;
            page.into_iter().for_each(|page| self.panes[view].open_detail_page(page));
        }
    }
}
