//! Tests strategic and JSON merge patches against recorded results.

use prova_apimachinery::{merge_patch, strategic_merge};
use serde_json::{Value, json};

use super::{Differences, parse_cases, schema_of};

#[test]
fn strategic_merge_patches_apply_as_on_a_real_api_server() {
    let mut differences = Differences::default();
    for (index, case) in
        parse_cases(include_str!("records/strategic_merge.jsonl")).iter().enumerate()
    {
        let schema = schema_of(&case["before"], &Value::Null);
        let label = format!("line {}", index + 1);
        match strategic_merge::apply(&schema, &case["before"], &case["patch"]) {
            Ok(mut after) => {
                schema.normalize(&mut after);
                differences.compare(&label, &after, &case["after"]);
            }
            Err(error) => differences.compare(&label, &error.into(), &case["error"]),
        }
    }
    differences.assert_none();
}

#[test]
fn created_patches_match_kubectl_apply_and_edit() {
    let mut differences = Differences::default();
    for (index, case) in
        parse_cases(include_str!("records/created_patches.jsonl")).iter().enumerate()
    {
        let (original, modified, current) =
            (&case["original"], &case["modified"], &case["current"]);
        let schema = schema_of(modified, &Value::Null);
        let patch = match schema.is_custom() {
            _ if current.is_null() => {
                strategic_merge::create_two_way_patch(&schema, original, modified).unwrap()
            }
            true => merge_patch::create_three_way_patch(original, modified, current),
            false => strategic_merge::create_three_way_patch(&schema, original, modified, current)
                .unwrap(),
        };
        differences.compare(&format!("line {}", index + 1), &patch, &case["patch"]);
    }
    differences.assert_none();
}

#[test]
fn repeated_merges_into_one_item_are_limited() {
    let pod = json!({"apiVersion": "v1", "kind": "Pod", "spec": {"containers": [{"name": "a"}]}});
    let apply = |count| {
        let patch = json!({"spec": {"containers": vec![json!({"name": "a"}); count]}});
        strategic_merge::apply(&schema_of(&pod, &Value::Null), &pod, &patch)
    };
    assert_eq!(apply(16).as_ref(), Ok(&pod));
    assert_eq!(apply(17).unwrap_err(), "more than 16 items of the patch have the same merge key");
}
