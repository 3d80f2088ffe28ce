//! Seeded property tests: patches round-trip, and mutated input never panics.

use prova_apimachinery::managed_fields::{self, Manager};
use prova_apimachinery::{jsonpath, merge_patch, openapi, protobuf, strategic_merge, time, yaml};
use serde_json::{Value, json};

use super::{decode_hex, parse_cases, schema_of, str_or_empty};

const KEYS: &str = "$patch $retainKeys $setElementOrder/env $setElementOrder/finalizers name env \
    $deleteFromPrimitiveList/finalizers metadata managedFields annotations . k:{ f: properties items";

/// A xorshift generator.
struct XorshiftRng(u64);

impl XorshiftRng {
    fn next_index(&mut self, limit: usize) -> usize {
        self.0 ^= self.0 << 13;
        self.0 ^= self.0 >> 7;
        self.0 ^= self.0 << 17;
        usize::try_from(self.0 >> 33).unwrap() % limit.max(1)
    }

    fn pick<'a, T>(&mut self, items: &'a [T]) -> &'a T {
        &items[self.next_index(items.len())]
    }

    /// Replaces, adds or duplicates a random value.
    fn mutate(&mut self, value: &mut Value) {
        let replacement = json!([null, 1, -0.5, "", "delete", "replace", true, [], {}, [[]], [null], [{}], ["a", 1], [{"name": {}}]]);
        let replacement = self.pick(replacement.as_array().unwrap()).clone();
        let choice = self.next_index(10);
        if let (Value::Object(map), 1..) = (&mut *value, choice) {
            let index = self.next_index(map.len());
            match map.values_mut().nth(index).filter(|_| choice > 1) {
                Some(child) => self.mutate(child),
                None => drop(map.insert(
                    (*self.pick(&KEYS.split(' ').collect::<Vec<_>>())).to_owned(),
                    replacement,
                )),
            }
        } else if let (Value::Array(items), 1..) = (&mut *value, choice) {
            let index = self.next_index(items.len());
            match items.get_mut(index).filter(|_| choice > 2) {
                Some(child) => self.mutate(child),
                None => items
                    .push(items.first().cloned().filter(|_| choice == 1).unwrap_or(replacement)),
            }
        } else {
            *value = replacement;
        }
    }

    fn mutate_bytes(&mut self, bytes: &mut Vec<u8>, alphabet: &[u8]) {
        for _ in 0..=self.next_index(3) {
            let (at, byte) = (self.next_index(bytes.len()), *self.pick(alphabet));
            let end = (at + self.next_index(2)).min(bytes.len());
            bytes.splice(at..end, std::iter::repeat_n(byte, self.next_index(3)));
        }
    }
}

#[test]
fn a_two_way_patch_turns_the_original_into_the_modified_object() {
    let cases = parse_cases(include_str!("records/created_patches.jsonl"));
    let mut random = XorshiftRng(1);
    for _ in 0..2000 {
        let (original, modified) =
            (&random.pick(&cases)["original"], &random.pick(&cases)["modified"]);
        let mut merged = original.clone();
        json_patch::merge(&mut merged, &merge_patch::create_two_way_patch(original, modified));
        assert_eq!(merged, *modified);
        let schema = schema_of(original, &Value::Null);
        let patch = strategic_merge::create_two_way_patch(&schema, original, modified).unwrap();
        assert_eq!(
            strategic_merge::apply(&schema, original, &patch).as_ref(),
            Ok(modified),
            "{patch}"
        );
    }
}

#[test]
fn mutated_protobuf_does_not_panic() {
    let cases = parse_cases(include_str!("records/protobuf.jsonl"));
    let bodies: Vec<_> = cases.iter().map(|case| decode_hex(str_or_empty(&case["body"]))).collect();
    let (mut random, mut decoded, alphabet) = (XorshiftRng(2), 0, Vec::from_iter(0..=255));
    for round in 0..6000 {
        let mut body = random.pick(&bodies).clone();
        if round % 4 == 0 {
            random.mutate_bytes(&mut body, &alphabet);
        } else {
            let at = random.next_index(body.len());
            body[at] = *random.pick(&alphabet);
        }
        decoded += usize::from(protobuf::decode(&body).is_ok());
    }
    assert!((600..5400).contains(&decoded), "{decoded}");
}

#[test]
fn mutated_patches_do_not_panic() {
    let cases = parse_cases(include_str!("records/strategic_merge.jsonl"));
    let (mut random, mut applied) = (XorshiftRng(3), 0);
    for _ in 0..3000 {
        let case = random.pick(&cases);
        let schema = schema_of(&case["before"], &Value::Null);
        let (mut before, mut patch) = (case["before"].clone(), case["patch"].clone());
        random.mutate(&mut before);
        (0..2).for_each(|_| random.mutate(&mut patch));
        applied += usize::from(strategic_merge::apply(&schema, &before, &patch).is_ok());
        drop(strategic_merge::create_three_way_patch(&schema, &case["before"], &patch, &before));
        drop(merge_patch::create_three_way_patch(&case["before"], &patch, &before));
        drop((schema.check_types(&patch), schema.prune(&mut before), yaml::to_string(&patch)));
    }
    assert!((300..2700).contains(&applied), "{applied}");
}

#[test]
fn mutated_apply_inputs_do_not_panic() {
    let steps = parse_cases(include_str!("records/managed_fields.jsonl"));
    let widget =
        steps.iter().map(|step| &step["schema"]).find(|schema| schema.is_object()).unwrap();
    let steps: Vec<_> = steps.iter().filter(|step| step["after"].is_object()).collect();
    let (mut random, mut applied) = (XorshiftRng(4), 0);
    for _ in 0..1000 {
        let step = *random.pick(&steps);
        let mut values = [step["after"].clone(), step["body"].clone(), widget.clone()];
        let index = random.next_index(3);
        (0..2).for_each(|_| random.mutate(&mut values[index]));
        let [live, mut body, custom] = values;
        let schema = schema_of(&step["after"], &custom);
        let api_version = str_or_empty(&step["after"]["apiVersion"]).to_owned();
        let name = (*random.pick(&["a", "kubectl"])).to_owned();
        let manager = Manager { name, api_version, ..Manager::default() };
        applied +=
            usize::from(managed_fields::apply(&schema, Some(&live), &body, &manager, true).is_ok());
        managed_fields::update_field_ownership(&schema, Some(&live), &mut body, &manager);
        let resource =
            openapi::OpenApiResource { custom_schema: Some(custom), ..Default::default() };
        assert!(openapi::build_group_document("", "", &[resource]).is_some());
    }
    assert!((100..900).contains(&applied), "{applied}");
}

#[test]
fn mutated_templates_and_timestamps_do_not_panic() {
    let cases = parse_cases(include_str!("records/jsonpath.jsonl"));
    let (mut random, mut rendered) = (XorshiftRng(5), 0);
    let mutated = |random: &mut XorshiftRng, text: &str| {
        let mut bytes = text.as_bytes().to_vec();
        random.mutate_bytes(&mut bytes, b"{}[]()?@.,:*'\"\\-+=<09 uTZ\xff");
        String::from_utf8_lossy(&bytes).into_owned()
    };
    for _ in 0..10_000 {
        let template = str_or_empty(&random.pick(&cases)["template"]);
        let template = mutated(&mut random, template);
        rendered +=
            usize::from(jsonpath::render_template(&template, &cases[0]["object"], true).is_ok());
        let stamp = mutated(&mut random, "2026-01-02T03:04:05.678+09:00");
        drop((time::parse(&stamp), yaml::to_string(&json!({&stamp: template}))));
    }
    assert!((1000..9000).contains(&rendered), "{rendered}");
}
