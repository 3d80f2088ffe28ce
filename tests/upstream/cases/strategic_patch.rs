//! `k8s/strategic_patch`: the three-way merge of `kubectl apply`.

use prova_apimachinery::kubectl_rules::apply::merge;
use prova_apimachinery::schema::Schema;
use serde_json::{Value, json};

use super::case::{ConformanceCase, check_eq, text_or};

/// The schema of upstream's test type, which has a field for each merge strategy and contains itself.
fn merge_item_schema(depth: usize) -> Value {
    if depth == 0 {
        return json!({});
    }
    let item = merge_item_schema(depth - 1);
    let list = |strategy: &str| json!({"items": item, "x-kubernetes-patch-strategy": strategy, "x-kubernetes-patch-merge-key": "name"});
    json!({"properties": {
        "mergingList": list("merge"),
        "mergeItemPtr": list("merge"),
        "retainKeysMergingList": list("merge,retainKeys"),
        "mergingIntList": {"items": {}, "x-kubernetes-patch-strategy": "merge"},
        "retainKeysMap": {"properties": item["properties"], "x-kubernetes-patch-strategy": "retainKeys"},
    }})
}

pub(crate) fn run(case: &ConformanceCase) -> Result<(), String> {
    let (input, expect) = (case.input(), case.expect());
    if case.kind() != "three_way" {
        return case.unknown_kind();
    }
    let schema = match text_or(input, "type", "") {
        "MergeItem" => Some(Schema::custom(Some(&merge_item_schema(3)))),
        "custom" => None,
        other => return Err(format!("unknown type {other:?}")),
    };
    let got = merge(schema.as_ref(), &input["last"], &input["now"], &input["present"])?;
    check_eq("result", &got, &expect["result"])
}
