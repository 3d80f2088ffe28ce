//! `k8s/strategic_patch`: the three-way merge of `kubectl apply`.

use prova::kubectl::three_way_merge::MergeStrategy;

use super::case::{ConformanceCase, check_eq, text_or};

/// Upstream's test type, with a field for each merge strategy.
const MERGE_ITEM: MergeStrategy<'static> = MergeStrategy {
    keys: &[("mergingList", "name"), ("mergeItemPtr", "name"), ("retainKeysMergingList", "name")],
    sets: &["mergingIntList"],
    retained: &["retainKeysMap", "retainKeysMergingList"],
};

pub(crate) fn run(case: &ConformanceCase) -> Result<(), String> {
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
    check_eq("result", &got, &expect["result"])
}
