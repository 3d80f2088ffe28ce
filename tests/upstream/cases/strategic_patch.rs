//! `k8s/strategic_patch`: what `kubectl apply` makes of three versions of an object.

use prova::kubectl::three_way_merge::MergeStrategy;

use super::case::{Case, same, text_or};

/// The type of upstream's tests: it has a field for every way to merge.
const MERGE_ITEM: MergeStrategy<'static> = MergeStrategy {
    keys: &[("mergingList", "name"), ("mergeItemPtr", "name"), ("retainKeysMergingList", "name")],
    sets: &["mergingIntList"],
    retained: &["retainKeysMap", "retainKeysMergingList"],
};

/// Runs one case.
pub(crate) fn run(case: &Case) -> Result<(), String> {
    let (input, expect) = (case.input(), case.expect());
    if case.kind() != "three_way" {
        return case.unknown_kind();
    }
    let strategy = match text_or(input, "type", "") {
        "MergeItem" => MERGE_ITEM,
        "custom" => MergeStrategy::CUSTOM,
        other => return Err(format!("unknown type {other:?}")),
    };
    let got = strategy.merged(&input["present"], &input["last"], &input["now"]);
    same("result", &got, &expect["result"])
}
