//! Tests protobuf decoding, unknown fields and type errors against recorded results.

use prova_apimachinery::protobuf;
use prova_apimachinery::schema::Schema;
use serde_json::{Value, json};

use super::{Differences, decode_hex, parse_cases, schema_of, str_or_empty};

#[test]
fn protobuf_decodes_to_the_json_that_go_prints() {
    let mut differences = Differences::default();
    for mut case in parse_cases(include_str!("records/protobuf.jsonl")) {
        let mut actual = protobuf::decode(&decode_hex(str_or_empty(&case["body"]))).unwrap();
        if case["ignores_managed_fields"] == true {
            // The two encodings come from two requests, whose times may differ.
            actual["metadata"]["managedFields"] = Value::Null;
            case["json"]["metadata"]["managedFields"] = Value::Null;
        }
        differences.compare(str_or_empty(&actual["kind"]), &actual, &case["json"]);
    }
    differences.assert_none();
}

#[test]
fn delete_options_decode_in_any_version() {
    let body = b"k8s\0\x0a\x18\x0a\x07apps/v1\x12\x0dDeleteOptions\x12\x0a\x08\x00\x22\x06Orphan";
    let options = json!({"apiVersion": "apps/v1", "kind": "DeleteOptions", "gracePeriodSeconds": 0, "propagationPolicy": "Orphan"});
    assert_eq!(protobuf::decode(body), Ok(options));
}

#[test]
fn unknown_field_and_type_errors_match_a_real_api_server() {
    let mut differences = Differences::default();
    for mut case in parse_cases(include_str!("records/decoding.jsonl")) {
        let schema = schema_of(&case["body"], &case["schema"]);
        let error = schema.check_types(&case["body"]).err().or_else(|| {
            let unknown = schema.prune(&mut case["body"]);
            let unknown: Vec<_> =
                unknown.iter().map(|path| format!("unknown field {path:?}")).collect();
            assert_eq!(schema.prune(&mut case["body"]).len(), 0);
            (!unknown.is_empty()).then(|| format!("strict decoding error: {}", unknown.join(", ")))
        });
        let real = str_or_empty(&case["error"]).split_once("cannot be handled as a ");
        let real = real.and_then(|(_, rest)| rest.split_once(": ")).map(|(_, cause)| cause);
        differences.compare(str_or_empty(&case["body"]["kind"]), &error.into(), &real.into());
    }
    differences.assert_none();
}

#[test]
fn visit_times_skips_non_timestamp_fields() {
    let mut lease = json!({
        "metadata": {"creationTimestamp": "a", "labels": {"creationTimestamp": "b"}, "managedFields": [{"time": "c"}]},
        "spec": {"holderIdentity": "d", "renewTime": "e"},
    });
    let (schema, mut seen) =
        (Schema::built_in("coordination.k8s.io/v1", "Lease").unwrap(), Vec::new());
    schema.visit_times(&mut lease, &mut |time, is_micro| seen.push(format!("{time} {is_micro}")));
    assert_eq!(seen, ["a false", "c false", "e true"]);
}
