//! Tests of Job defaulting, validation and counting.

use crate::api::{Kind, Object, Uid};
use serde_json::{Value, json};

fn make_job(spec: &Value, policy: &str) -> Object {
    let pod = json!({"restartPolicy": policy, "containers": [{"name": "c", "image": "x:1"}]});
    let mut manifest = json!({"metadata": {"name": "once", "namespace": "default"},
        "spec": {"template": {"spec": pod}}});
    for (name, value) in spec.as_object().into_iter().flatten() {
        manifest["spec"][name] = value.clone();
    }
    let mut object = Object::from_json(Kind::Job, manifest).expect("a Job");
    object.meta_mut().uid = Uid::new(7);
    object.prepare_for_create();
    object.complete();
    object
}

fn validation_errors(object: &Object) -> Vec<String> {
    let mut errors = Vec::new();
    object.check(&mut errors);
    errors.iter().map(ToString::to_string).collect()
}

#[test]
fn job_gets_defaults_and_a_generated_selector() {
    let once = make_job(&json!({}), "Never");
    assert_eq!(validation_errors(&once), Vec::<String>::new());
    let json = once.to_json();
    assert_eq!(
        (&json["spec"]["completions"], &json["spec"]["backoffLimit"]),
        (&json!(1), &json!(6))
    );
    let uid = &json["spec"]["selector"]["matchLabels"]["batch.kubernetes.io/controller-uid"];
    assert_eq!(*uid, json!(Uid::new(7).to_string()));
    let queue = make_job(&json!({"parallelism": 3}), "Never").to_json();
    assert_eq!(queue["spec"]["completions"], Value::Null);
}

#[test]
fn rejects_selector_and_labels_that_were_not_generated() {
    let selector = json!({"matchLabels": {"a": "b"}});
    let want = "spec.selector: Invalid value: ";
    let errors = validation_errors(&make_job(&json!({"selector": selector}), "Never"));
    assert!(errors[0].starts_with(want) && errors[0].ends_with("`selector` not auto-generated"));
    // Simulate a Job that was exported from a cluster and is now being created again.
    let old = json!({"controller-uid": "b52bf7a7-8a1b-4a6e-9d67-1ad4ee7d4a40"});
    let mut recreated = make_job(&json!({}), "Never").to_json();
    recreated["spec"]["template"]["metadata"]["labels"] = old;
    let mut recreated = Object::from_json(Kind::Job, recreated).expect("a Job");
    recreated.meta_mut().uid = Uid::new(8);
    recreated.prepare_for_create();
    assert!(
        validation_errors(&recreated)
            .iter()
            .any(|error| error.contains("labels[controller-uid]: Invalid value"))
    );
}

#[test]
fn rejects_invalid_restart_policy_and_completion_settings() {
    let want =
        "spec.template.spec.restartPolicy: Required value: valid values: \"OnFailure\", \"Never\"";
    assert_eq!(validation_errors(&make_job(&json!({}), "Always")), [want]);
    assert_eq!(
        validation_errors(&make_job(
            &json!({"completionMode": "Indexed", "parallelism": 2}),
            "Never"
        ))
        .len(),
        1
    );
    assert_eq!(validation_errors(&make_job(&json!({"backoffLimitPerIndex": 2}), "Never")).len(), 1);
    assert_eq!(
        validation_errors(&make_job(&json!({"podFailurePolicy": {"rules": []}}), "OnFailure"))
            .len(),
        1
    );
}

#[test]
fn validates_indexed_job_limits() {
    let errors_for = |completions: i32, extra: &Value| {
        let mut spec = json!({"completionMode": "Indexed", "completions": completions});
        for (name, value) in extra.as_object().into_iter().flatten() {
            spec[name] = value.clone();
        }
        validation_errors(&make_job(&spec, "Never")).join("; ")
    };
    assert_eq!(errors_for(100_000, &json!({"parallelism": 100_000})), "");
    let want = "spec.parallelism: Invalid value: 100001: must be less than or equal to 100000 when completion mode is Indexed";
    assert_eq!(errors_for(5, &json!({"parallelism": 100_001})), want);
    let want = "spec.maxFailedIndexes: Invalid value: 6: must be less than or equal to completions";
    assert_eq!(errors_for(5, &json!({"backoffLimitPerIndex": 1, "maxFailedIndexes": 6})), want);
    let want =
        "spec.maxFailedIndexes: Required value: must be specified when completions is above 100000";
    assert_eq!(errors_for(100_001, &json!({"backoffLimitPerIndex": 1})), want);
    let want = "spec.managedBy: Invalid value: \"kueue\": must be a domain-prefixed path (such as \"acme.io/foo\")";
    assert_eq!(errors_for(5, &json!({"managedBy": "kueue"})), want);
    assert_eq!(errors_for(5, &json!({"managedBy": "acme.io/kueue"})), "");
}

#[test]
fn indexed_job_name_must_fit_the_index_suffix() {
    let name_errors = |length: usize, completions: i32, mode: &str| {
        let spec = json!({"completionMode": mode, "completions": completions});
        let mut job = make_job(&spec, "Never");
        job.meta_mut().name = "a".repeat(length).into();
        validation_errors(&job).iter().filter(|error| error.starts_with("metadata.name")).count()
    };
    assert_eq!([name_errors(61, 10, "Indexed"), name_errors(61, 11, "Indexed")], [0, 1]);
    assert_eq!([name_errors(61, 0, "Indexed"), name_errors(61, 11, "NonIndexed")], [0, 0]);
}

#[test]
fn validates_pod_failure_policy_rules() {
    let errors_for = |rule: &Value| {
        let spec = json!({"podFailurePolicy": {"rules": [rule]}});
        validation_errors(&make_job(&spec, "Never"))
            .join("; ")
            .replace("spec.podFailurePolicy.rules[0]", "")
    };
    let codes = |operator: &str, values: &[i32], container: Option<&str>| {
        errors_for(&json!({"action": "Ignore", "onExitCodes":
            {"operator": operator, "values": values, "containerName": container}}))
    };
    assert_eq!(codes("In", &[1, 3], Some("c")), "");
    assert_eq!(codes("NotIn", &[0], None), "");
    let want =
        ".onExitCodes.operator: Unsupported value: \"Is\": supported values: \"In\", \"NotIn\"";
    assert_eq!(codes("Is", &[1], None), want);
    let want = ".onExitCodes.values[0]: Invalid value: 0: must not be 0 for the In operator";
    assert_eq!(codes("In", &[0, 1], None), want);
    let want = ".onExitCodes.values: Invalid value: [3,1]: must be ordered";
    assert_eq!(codes("In", &[3, 1], None), want);
    assert_eq!(codes("In", &[3, 3], None), ".onExitCodes.values[1]: Duplicate value: 3");
    assert!(codes("In", &[], None).ends_with("at least one value is required"));
    assert!(codes("In", &[1; 256], None).contains("Too many: 256: must have at most 255 items"));
    assert!(codes("In", &[1], Some("d")).starts_with(".onExitCodes.containerName: Invalid"));
    let want = ": Invalid value: specifying one of OnExitCodes and OnPodConditions is required";
    assert_eq!(errors_for(&json!({"action": "Ignore"})), want);
    let disrupted = json!([{"type": "DisruptionTarget"}]);
    let want = ".action: Invalid value: \"FailIndex\": requires the backoffLimitPerIndex to be set";
    assert_eq!(errors_for(&json!({"action": "FailIndex", "onPodConditions": disrupted})), want);
    let both = json!({"action": "Ignore", "onPodConditions": disrupted,
        "onExitCodes": {"operator": "In", "values": [1]}});
    assert!(errors_for(&both).ends_with("both OnExitCodes and OnPodConditions is not supported"));
}

#[test]
fn validates_success_policy_indexes_and_count() {
    let errors_for = |rule: &Value| {
        let spec = json!({"completionMode": "Indexed", "completions": 8,
            "successPolicy": {"rules": [rule]}});
        validation_errors(&make_job(&spec, "Never"))
            .join("; ")
            .replace("spec.successPolicy.rules[0]", "")
    };
    for valid in [
        json!({"succeededIndexes": "0,2-4,7", "succeededCount": 5}),
        json!({"succeededCount": 8}),
        json!({"succeededIndexes": ""}),
    ] {
        assert_eq!(errors_for(&valid), "", "{valid}");
    }
    let parse = |indexes: &str, detail: &str| {
        let want = format!(
            ".succeededIndexes: Invalid value: {indexes:?}: error parsing succeededIndexes: {detail}"
        );
        assert_eq!(errors_for(&json!({"succeededIndexes": indexes})), want);
    };
    parse("8", "too large index: \"8\"");
    parse("7-3", "non-increasing order, previous: 7, current: 3");
    parse("3-3", "non-increasing order, previous: 3, current: 3");
    parse("2-4,4", "non-increasing order, previous: 4, current: 4");
    parse("0,,1", "cannot convert string to integer for index: \"\"");
    parse(
        "1-2-3",
        "the fragment \"1-2-3\" violates the requirement that an index interval can have at most two parts separated by '-'",
    );
    let count = |indexes: Option<&str>, count: i32| {
        errors_for(&json!({"succeededIndexes": indexes, "succeededCount": count}))
    };
    let want = ".succeededCount: Invalid value: 5: must be less than or equal to 4 (the number of indexes in the specified succeededIndexes field)";
    assert_eq!(count(Some("0,2-4"), 5), want);
    assert!(count(None, 9).ends_with("8 (the number of specified completions)"));
    assert!(errors_for(&json!({})).starts_with(": Required value: at least one of succeededCount"));
    let none = make_job(
        &json!({"completionMode": "Indexed", "completions": 8, "successPolicy": {}}),
        "Never",
    );
    assert!(validation_errors(&none)[0].starts_with("spec.successPolicy.rules: Required value"));
}
