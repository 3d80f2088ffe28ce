//! Tests of CRDs, their schemas, and their custom resources.

use serde_json::json;

use super::*;

fn crd_with_schema(schema: &Json) -> Unstructured {
    let json = json!({"metadata": {"name": "shops.example.com"}, "spec": {"group": "example.com",
        "names": {"kind": "Shop", "plural": "shops"}, "scope": "Namespaced", "versions": [
            {"name": "v1", "served": true, "storage": true, "schema": {"openAPIV3Schema": {
                "type": "object", "properties": {"spec": schema}}}}]}});
    match Object::from_json(Kind::CustomResourceDefinition, json) {
        Ok(Object::Stored(crd)) => crd.as_ref().clone(),
        other => panic!("{other:?}"),
    }
}

fn make_custom_resource(spec: Json) -> Object {
    let json = json!({"metadata": {"name": "a", "namespace": "b"}, "spec": spec});
    Object::from_json(Kind::in_version("example.com/v1", "Shop"), json).expect("an object")
}

fn validation_errors(schema: &Json, new: Json, old: Option<Json>) -> Vec<String> {
    let old = old.map(make_custom_resource);
    let errors = check(&crd_with_schema(schema), &make_custom_resource(new), old.as_ref());
    errors.iter().map(ToString::to_string).collect()
}

/// Runs `check` on a schema at path `s` with the single field `a`.
pub(super) fn field_errors(
    check: fn(&Json, &str, &mut Vec<FieldError>),
    field: &Json,
) -> Vec<String> {
    let schema = json!({"type": "object", "properties": {"a": field}});
    let mut errors = Vec::new();
    check(&schema, "s", &mut errors);
    errors.iter().map(ToString::to_string).collect()
}

#[test]
fn prunes_unknown_fields_and_applies_defaults() {
    let schema = json!({"type": "object", "properties": {
        "size": {"type": "integer", "default": 3},
        "free": {"type": "object", "x-kubernetes-preserve-unknown-fields": true},
        "parts": {"type": "array", "items": {"type": "object", "properties": {
            "name": {"type": "string"}, "port": {"type": "integer", "default": 80}}}},
        "labels": {"type": "object", "additionalProperties": {"type": "string"}}}});
    let mut object =
        make_custom_resource(json!({"sise": 5, "free": {"a": {"b": 1}}, "labels": {"x": "y"},
        "size": null, "parts": [{"name": "a", "prot": 1}]}));
    let unknown = prune_and_default(&crd_with_schema(&schema), &mut object);
    assert_eq!(unknown, ["spec.parts[0].prot", "spec.sise"]);
    let expected = json!({"size": 3, "free": {"a": {"b": 1}}, "labels": {"x": "y"},
        "parts": [{"name": "a", "port": 80}]});
    assert_eq!(object.to_json()["spec"], expected);
    assert_eq!(object.meta().name, "a");
}

#[test]
fn schema_errors_match_upstream_messages() {
    let schema = json!({"type": "object", "required": ["size", "mode"], "properties": {
        "size": {"type": "integer", "minimum": 1, "maximum": 10},
        "mode": {"type": "string", "enum": ["fast", "slow"]},
        "name": {"type": "string", "pattern": "^[a-z]+$", "maxLength": 5},
        "port": {"x-kubernetes-int-or-string": true},
        "list": {"type": "array", "minItems": 1, "maxItems": 2, "items": {"type": "string"}},
        "set": {"type": "array", "x-kubernetes-list-type": "set", "items": {"type": "string"}}}});
    let valid = json!({"size": 2, "mode": "fast", "name": "abc", "port": "http", "list": ["a"]});
    assert_eq!(validation_errors(&schema, valid.clone(), None), [""; 0]);
    for (field, value, expected) in [
        (
            "size",
            json!("2"),
            "spec.size: Invalid value: \"string\": spec.size in body must be of type integer: \"string\"",
        ),
        (
            "size",
            json!(20),
            "spec.size: Invalid value: 20: spec.size in body should be less than or equal to 10",
        ),
        (
            "size",
            json!(1.5),
            "spec.size: Invalid value: \"number\": spec.size in body must be of type integer: \"number\"",
        ),
        (
            "mode",
            json!("x"),
            "spec.mode: Unsupported value: \"x\": supported values: \"fast\", \"slow\"",
        ),
        (
            "name",
            json!("A"),
            "spec.name: Invalid value: \"A\": spec.name in body should match '^[a-z]+$'",
        ),
        ("name", json!("abcdef"), "spec.name: Too long: may not be more than 5 bytes"),
        (
            "port",
            json!(true),
            "spec.port: Invalid value: \"boolean\": spec.port in body must be of type integer,string: \"boolean\"",
        ),
        (
            "list",
            json!([]),
            "spec.list: Invalid value: 0: spec.list in body should have at least 1 items",
        ),
        ("list", json!(["a", "b", "c"]), "spec.list: Too many: 3: must have at most 2 items"),
        (
            "list",
            json!([1]),
            "spec.list[0]: Invalid value: \"integer\": spec.list[0] in body must be of type string: \"integer\"",
        ),
        ("set", json!(["a", "a"]), "spec.set[1]: Duplicate value: \"a\""),
    ] {
        let mut spec = valid.clone();
        spec[field] = value;
        assert_eq!(validation_errors(&schema, spec.clone(), None), [expected]);
        // An unchanged invalid value is accepted.
        assert_eq!(validation_errors(&schema, spec.clone(), Some(spec)), [""; 0], "{field}");
    }
    assert_eq!(validation_errors(&schema, json!({"size": 2}), None), ["spec.mode: Required value"]);
}

#[test]
fn one_of_requires_exactly_one_match() {
    let schema = json!({"type": "object", "properties": {"a": {"type": "string"}, "b": {"type": "string"}},
        "oneOf": [{"required": ["a"]}, {"required": ["b"]}]});
    assert_eq!(validation_errors(&schema, json!({"a": "x"}), None), [""; 0]);
    let both = validation_errors(&schema, json!({"a": "x", "b": "y"}), None);
    let expected = "<nil>: Invalid value: \"\": \"spec\" must validate one and only one schema (oneOf). Found 2 valid alternatives";
    assert_eq!(both, [expected]);
    assert!(validation_errors(&schema, json!({}), None)[0].ends_with("(oneOf). Found none valid"));
}

#[test]
fn evaluates_rules_and_transition_rules() {
    let schema = json!({"type": "object",
        "x-kubernetes-validations": [
            {"rule": "self.least <= self.most", "message": "least must not exceed most"},
            {"rule": "self.most < 100", "messageExpression": "'at most 99, not ' + string(self.most)",
                "fieldPath": ".most", "reason": "FieldValueForbidden"},
            {"rule": "oldSelf.hasValue() || self.least == 1", "optionalOldSelf": true, "message": "begin with 1"}],
        "properties": {"least": {"type": "integer"}, "most": {"type": "integer"},
            "store-name": {"type": "string", "x-kubernetes-validations": [
                {"rule": "self == oldSelf", "message": "is immutable"}]}}});
    let spec =
        |min: i64, max: i64, name: &str| json!({"least": min, "most": max, "store-name": name});
    assert_eq!(validation_errors(&schema, spec(1, 5, "a"), None), [""; 0]);
    assert_eq!(
        validation_errors(&schema, spec(1, 0, "a"), None),
        ["spec: Invalid value: least must not exceed most"]
    );
    assert_eq!(
        validation_errors(&schema, spec(1, 200, "a"), None),
        ["spec.most: Forbidden: at most 99, not 200"]
    );
    assert_eq!(
        validation_errors(&schema, spec(2, 5, "a"), None),
        ["spec: Invalid value: begin with 1"]
    );
    assert_eq!(validation_errors(&schema, spec(2, 5, "a"), Some(spec(1, 5, "a"))), [""; 0]);
    let renamed = validation_errors(&schema, spec(1, 5, "b"), Some(spec(1, 5, "a")));
    assert_eq!(renamed, ["spec.store-name: Invalid value: \"b\": is immutable"]);
    // An unchanged violation is accepted. A type error prevents the rules from running.
    assert_eq!(validation_errors(&schema, spec(5, 1, "a"), Some(spec(5, 1, "a"))), [""; 0]);
    let errors = validation_errors(&schema, json!({"least": "x", "most": 1}), None);
    assert_eq!(errors.len(), 2);
    assert!(
        errors[1].starts_with("<nil>: Invalid value: null: some validation rules were not checked")
    );
}

#[test]
fn reports_rule_cost_limit_and_runtime_errors() {
    let schema = |rule: &str| {
        json!({"type": "object", "properties": {"a": {"type": "integer"}},
            "x-kubernetes-validations": [{"rule": rule}]})
    };
    let rule = "lists.range(9999).all(x, lists.range(9999).all(y, x == x))";
    let errors = validation_errors(&schema(rule), json!({"a": 1}), None);
    assert!(
        errors[0].contains("actual cost limit exceeded': no further validation rules"),
        "{errors:?}"
    );
    let errors = validation_errors(&schema("self.b > 1"), json!({"a": 1}), None);
    assert_eq!(
        errors,
        ["spec: Invalid value: \"object\": no such key: b evaluating rule: self.b > 1"]
    );
}

#[test]
fn rejects_crd_with_a_rule_that_does_not_compile() {
    let errors_for = |rule: &str| {
        let schema = json!({"type": "object", "x-kubernetes-validations": [{"rule": rule}],
            "properties": {"a": {"type": "integer"}, "b": {"type": "integer"}}});
        let mut errors = Vec::new();
        validate_crd(&crd_with_schema(&schema), &mut errors);
        errors.iter().map(ToString::to_string).collect::<Vec<_>>()
    };
    assert_eq!(errors_for("self.a > 1 && !has(oldSelf.b)"), [""; 0]);
    let path = "spec.validation.openAPIV3Schema.properties[spec].x-kubernetes-validations[0].rule";
    for (rule, expected) in [
        ("object.a > 1", "compilation failed: undeclared reference to 'object' (in container '')"),
        ("'a'", "cel expression must evaluate to a bool"),
    ] {
        assert_eq!(errors_for(rule), [format!("{path}: Invalid value: {rule:?}: {expected}")]);
    }
    assert!(errors_for("self.a >")[0].contains("compilation failed"));
}
