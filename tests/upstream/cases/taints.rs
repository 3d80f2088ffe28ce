//! `k8s/taints`: taints and tolerations.

use std::sync::Arc;

use prova_api::pod::PodSpec;
use prova_api::toleration::find_untolerated_taint;
use prova_api::{Labels, Pod, Taint};
use prova_scheduler::framework::{FilterPlugin, ScorePlugin};
use prova_scheduler::plugins::taint_toleration::TaintToleration;

use super::case::{ConformanceCase, check_eq, text_or};
use super::fixtures;

pub(crate) fn run(case: &ConformanceCase) -> Result<(), String> {
    let (input, expect) = (case.input(), case.expect());
    let tolerations = fixtures::tolerations(&input["tolerations"])?;
    let comparison = text_or(input, "gate", "") == "TaintTolerationComparisonOperators";
    let plugin = TaintToleration { comparison_operators: comparison };
    let pod = |tolerations| -> Pod {
        let spec = PodSpec { tolerations, ..PodSpec::default() };
        fixtures::pod(1, Labels::default(), spec)
    };
    match case.kind() {
        "filter" => {
            let mut node = fixtures::node("node", Labels::default());
            node.spec.taints = fixtures::taints(&input["taints"])?;
            let mut snapshot = fixtures::snapshot(vec![node], Vec::new());
            let id = snapshot.order()[0];
            let pod = fixtures::pod_info(pod(Arc::from(tolerations)));
            let verdict = plugin.filter(&(), &pod, snapshot.node(id));
            if let Err(rejection) = &verdict {
                check_eq("code", &rejection.code(), &"UnschedulableAndUnresolvable")?;
            }
            check_eq("fits", &Some(verdict.is_ok()), &expect["fits"].as_bool())
        }
        "score" => {
            let mut nodes = Vec::new();
            for (name, taints) in fixtures::object_entries(&input["nodes"]) {
                let mut node = fixtures::node(name, Labels::default());
                node.spec.taints = fixtures::taints(taints)?;
                nodes.push(node);
            }
            let mut snapshot = fixtures::snapshot(nodes, Vec::new());
            let ids = snapshot.order().to_vec();
            let pod = fixtures::pod_info(pod(Arc::from(tolerations)));
            let state = plugin.pre_score(&pod, &ids, &mut snapshot).ok_or("left out")?;
            let score = |id| plugin.score(&state, snapshot.node(id), &snapshot);
            let mut scores: Vec<i64> = ids.iter().copied().map(score).collect();
            plugin.normalize(&state, &mut scores);
            fixtures::check_scores(&snapshot, &ids, &scores, &expect["scores"])
        }
        "find_untolerated" => {
            let taints = fixtures::taints(&input["taints"])?;
            let considered = text_or(input, "considered", "all");
            let admit = |taint: &Taint| match considered.split_once('=') {
                None => considered != "none",
                Some((_, effect)) => taint.effect.name() == effect,
            };
            let found = find_untolerated_taint(&taints, &tolerations, comparison, admit);
            check_eq("all tolerated", &Some(found.is_none()), &expect["all_tolerated"].as_bool())
        }
        _ => case.unknown_kind(),
    }
}
