//! Tests that each exercise requires only fields and commands that its chapter or an earlier chapter teaches.

use std::collections::BTreeSet;

use prova_course::embedded_assets::{chapter_paths, exercise_file_path, exercise_ids, text};
use prova_course::exercise_revision::{RevisionStatus, workspace_path};
use prova_course::{Exercise, localized_exercise};
use prova_scenario::diagnostic::Diagnostics;
use prova_scenario::source::{FileId, InMemorySources, SourceFile};
use prova_scenario::yaml::parse_yaml_documents;
use prova_ui_texts::Lang;
use regex_lite::Regex;
use serde_json::Value;

/// Paths such as `pod.spec.containers.image`, and commands such as `kubectl set image`.
type Fields = BTreeSet<String>;

/// Map fields with arbitrary keys, such as labels. Their keys are not schema fields.
const OPEN_MAPS: &str = ".labels .annotations .matchLabels .nodeSelector .data .stringData \
    .properties service.spec.selector";

/// Path prefixes that share a schema, each with the canonical prefix that replaces it.
const SAME_SCHEMA: [(&str, &str); 9] = [
    ("cronjob.spec.jobTemplate", "job"),
    ("deployment.spec.template", "pod"),
    ("replicaset.spec.template", "pod"),
    ("statefulset.spec.template", "pod"),
    ("daemonset.spec.template", "pod"),
    ("job.spec.template", "pod"),
    ("pod.spec.initContainers", "pod.spec.containers"),
    ("pv", "persistentvolume"),
    ("pvc", "persistentvolumeclaim"),
];

fn parse(yaml: &str) -> Vec<Value> {
    let file = SourceFile::new("a.yaml", yaml);
    let documents = parse_yaml_documents(&file, (FileId(0), file.whole()), &mut Diagnostics::new());
    documents.iter().map(|document| document.root.json()).collect()
}

fn child_path(path: &str, key: &str) -> String {
    if OPEN_MAPS.split_whitespace().any(|map| path.ends_with(map)) {
        return path.to_owned();
    }
    let same = SAME_SCHEMA.iter().find(|(prefix, _)| *prefix == path);
    let parent = same.map_or(path, |(_, other)| other);
    if key == "metadata" { key.to_owned() } else { format!("{parent}.{key}") }
}

fn collect(path: &str, value: &Value, fields: &mut Fields) {
    for item in value.as_array().into_iter().flatten() {
        collect(path, item, fields);
    }
    // In a patch, null removes a field.
    for (key, child) in value.as_object().into_iter().flatten().filter(|pair| !pair.1.is_null()) {
        let path = child_path(path, key);
        collect(&path, child, fields);
        fields.insert(path);
    }
}

fn manifest_fields(yaml: &str) -> Fields {
    let mut fields = Fields::new();
    for object in parse(yaml) {
        let version = object["apiVersion"].as_str().unwrap_or_default();
        // Skip custom resources, because their fields are defined by the exercise's own CRD.
        if !version.contains('.') || version.contains(".k8s.io/") {
            let kind = object["kind"].as_str().unwrap_or_default().to_lowercase();
            collect(&kind, &object, &mut fields);
        }
    }
    fields
}

fn patch_fields(line: &str) -> Fields {
    let kind = line.split([' ', '/']).skip_while(|word| *word != "patch").nth(1).unwrap();
    let patch = parse(line.split('\'').nth(1).unwrap()).remove(0);
    let mut fields = Fields::new();
    let Some(operations) = patch.as_array() else {
        collect(kind, &patch, &mut fields);
        return fields;
    };
    for operation in operations.iter().filter(|operation| operation["op"] != "remove") {
        let keys = operation["path"].as_str().unwrap().split('/');
        let keys = keys.filter(|key| key.starts_with(char::is_alphabetic));
        let path = keys.fold(kind.to_owned(), |path, key| child_path(&path, key));
        collect(&path, &operation["value"], &mut fields);
        fields.insert(path);
    }
    fields
}

/// The kubectl commands in a text. They are collected because a command such as `kubectl scale` sets a field
/// without any YAML.
fn commands(text: &str) -> Fields {
    let command = Regex::new("kubectl ((set|create|rollout) )?[a-z]+").unwrap();
    command.find_iter(text).map(|found| found.as_str().to_owned()).collect()
}

/// The fields of the manifests that begin on the line after `open` and end at `close`.
fn enclosed_fields(text: &str, open: &str, close: &str) -> Fields {
    let bodies = text.split(open).skip(1).filter_map(|rest| rest.split_once('\n'));
    let bodies = bodies.filter_map(|(_, rest)| rest.split_once(close));
    bodies.flat_map(|(yaml, _)| manifest_fields(yaml)).collect()
}

fn script_fields(script: &str) -> Fields {
    let lines = || script.lines().filter(|line| line.starts_with("kubectl "));
    let mut fields = enclosed_fields(script, "<<", "\nEOF");
    fields.extend(lines().filter(|line| line.starts_with("kubectl patch ")).flat_map(patch_fields));
    fields.extend(lines().flat_map(commands));
    fields
}

fn added_fields(exercise: &Exercise) -> Fields {
    let read = |file: &str| text(&exercise_file_path(&exercise.id, file)).unwrap_or_default();
    let mut fields = script_fields(read("solution.sh"));
    for name in &exercise.files {
        let of = |folder: &str| manifest_fields(read(&format!("{folder}/{name}")));
        fields.extend(&of("solution") - &of("start"));
    }
    if !exercise.has_hidden_scenario() {
        let of = |file: &str| enclosed_fields(read(file), "inline(r#\"", "\"#");
        fields.extend(&of("solution.ron") - &of("start.ron"));
    }
    fields
}

fn exercises() -> Vec<Exercise> {
    let load = |id| localized_exercise(id, Lang::Tr).unwrap().value.unwrap();
    exercise_ids().into_iter().map(load).collect()
}

#[test]
fn every_field_that_a_solution_adds_was_shown_in_a_manifest() {
    let (mut shown, mut missing, mut waiting) = (Fields::new(), Vec::new(), exercises());
    for path in chapter_paths().into_iter().collect::<BTreeSet<_>>() {
        let chapter = text(&path).unwrap();
        shown.extend(enclosed_fields(chapter, "{{#manifest ", "{{/manifest}}"));
        shown.extend(commands(chapter));
        for exercise in waiting.extract_if(.., |exercise| path.contains(&exercise.chapter)) {
            let unseen = &added_fields(&exercise) - &shown;
            missing.extend(unseen.iter().map(|field| format!("{}: {field}", exercise.id)));
        }
    }
    missing.extend(waiting.iter().map(|exercise| format!("{}: no chapter", exercise.id)));
    assert!(missing.is_empty(), "not shown in time:\n{}", missing.join("\n"));
}

#[test]
fn added_fields_are_found_in_manifests_patches_and_commands() {
    for (id, field) in [
        ("09-b-son-musteri", "pod.spec.containers.lifecycle.preStop.sleep.seconds"),
        ("07-x-bitmeyen-yayin", "pod.spec.containers.startupProbe.failureThreshold"),
        ("09-y-stok-yanit-vermiyor", "networkpolicy.spec.egress.to.namespaceSelector"),
        ("10-x-kesilmeyen-faturalar", "pod.spec.containers.env.valueFrom.secretKeyRef.key"),
        ("06-x-baslamayan-rapor", "kubectl set resources"),
    ] {
        let fields = added_fields(&localized_exercise(id, Lang::Tr).unwrap().value.unwrap());
        assert!(fields.contains(field), "{id}: {fields:?}");
        assert!(!fields.contains("pod.spec.containers.image"), "{id}: {fields:?}");
    }
    let script = "kubectl apply -f - <<EOF\nkind: Job\nspec: {backoffLimit: 1}\nEOF\n";
    assert!(script_fields(script).contains("job.spec.backoffLimit"));
}

#[test]
fn exercises_follow_the_chapters_and_need_no_scenario_file_before_chapter_11() {
    let all = exercises();
    assert!(all.is_sorted_by_key(|exercise| exercise.chapter.clone()));
    for exercise in all.iter().filter(|exercise| exercise.chapter.as_str() < "11") {
        let edits_scenario =
            exercise.learner_paths().iter().any(|path| path.ends_with("scenario.ron"));
        // Rust exercises are exempt, because the learner edits only the program and not the scenario.
        assert!(!edits_scenario || exercise.program.is_some(), "{}", exercise.id);
    }
}

#[test]
fn rewording_a_task_does_not_outdate_a_folder_of_the_first_release() {
    let exercise = localized_exercise("07-b-uzayan-bekleyis", Lang::Tr).unwrap().value.unwrap();
    let task = text(&exercise_file_path(&exercise.id, "text.en.md")).unwrap();
    let (stored, _) = task.split_once("Turkish names:").unwrap();
    let status = |task: String| {
        let disk = InMemorySources::default().with(workspace_path(&exercise, "text.md"), task);
        RevisionStatus::from_workspace(&exercise, &disk)
    };
    assert_eq!(status(format!("{stored}My notes.")), RevisionStatus::Current);
    assert_eq!(status(stored.replace("fourth", "third")), RevisionStatus::Changed);
}
