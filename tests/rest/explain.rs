//! Tests of `kubectl explain`, and of the descriptions and enumerations behind it.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use prova_apimachinery::field_docs::{self, ANY_KIND, FIELD_DESCRIPTIONS, FIELD_ENUMS, WHOLE_TYPE};
use prova_apimachinery::schema::builtin_type_table::{BuiltinType, StructDefinition, kinds};
use prova_runner::{KubectlProgress, KubectlSession};
use prova_ui_texts::Lang;
use regex_lite::Regex;
use serde_json::{Value, json};

use crate::session::{EMPTY, RestSession};

/// The string values found in each field of each type.
type UsedFields = BTreeMap<(&'static str, &'static str), BTreeSet<String>>;

fn collect_fields(shape: &'static BuiltinType, value: &Value, used: &mut UsedFields) {
    if let BuiltinType::List(item) = shape {
        value.as_array().into_iter().flatten().for_each(|value| collect_fields(item, value, used));
    } else if let BuiltinType::Map(item) = shape {
        value
            .as_object()
            .into_iter()
            .flatten()
            .for_each(|(_, value)| collect_fields(item, value, used));
    } else if let BuiltinType::Either(object, _) = shape {
        collect_fields(object, value, used);
    } else if let (BuiltinType::Struct(name), Some(definition)) = (shape, shape.as_struct()) {
        for (key, field) in definition.names.iter().zip(&definition.fields) {
            let Some(value) = value.get(*key) else { continue };
            used.entry((*name, *key)).or_default().extend(value.as_str().map(str::to_owned));
            collect_fields(&field.shape, value, used);
        }
    }
}

/// The fields of the manifests in the chapters, exercises and scenarios.
fn course_fields() -> UsedFields {
    let embedded = Regex::new(r##"(?s)```yaml[^\n]*\n(.*?)```|r#"(.*?)"#"##).expect("a pattern");
    let folders =
        "book/src book/src/en book/stages scenarios scenarios/exercises scenarios/manifests";
    let root = Path::new(env!("CARGO_MANIFEST_DIR"));
    let mut texts = Vec::new();
    for entry in folders.split(' ').flat_map(|folder| root.join(folder).read_dir().expect(folder)) {
        let path = entry.expect("an entry").path();
        let text = std::fs::read_to_string(&path).unwrap_or_default();
        if path.extension().is_some_and(|extension| extension == "yaml") {
            texts.push(text);
        } else if text.contains("apiVersion") {
            let blocks =
                embedded.captures_iter(&text).filter_map(|block| block.get(1).or(block.get(2)));
            texts.extend(blocks.map(|block| block.as_str().to_owned()));
        }
    }
    let mut used = UsedFields::new();
    for text in texts.iter().flat_map(|text| text.split("---\n")) {
        // Some exercises start from invalid YAML.
        for object in prova_rest_api::parse_documents("a.yaml", text.into()).unwrap_or_default() {
            let mut rows = kinds().iter();
            let row = rows
                .find(|row| object["kind"] == row.kind && object["apiVersion"] == row.api_version);
            if let Some(shape @ BuiltinType::Struct(name)) = row.map(|row| &row.shape) {
                used.entry((*name, WHOLE_TYPE)).or_default();
                collect_fields(shape, &object, &mut used);
            }
        }
    }
    used
}

#[test]
fn every_kind_field_and_enum_value_of_the_course_is_documented() {
    let used = course_fields();
    assert!(used.len() > 500, "only {} fields were found", used.len());
    let mut missing = Vec::new();
    for ((name, field), mut values) in used {
        if field_docs::description(name, field).is_none() {
            missing.push(format!("{name} {field}"));
        }
        let listed = FIELD_ENUMS.get(&(name.to_owned(), field));
        values.retain(|value| {
            listed.is_some_and(|listed| !listed.split(',').any(|known| known == value))
        });
        missing.extend(values.iter().map(|value| format!("{name} {field}={value}")));
    }
    assert!(missing.is_empty(), "add to descriptions.txt or enums.txt: {missing:#?}");
}

#[test]
fn descriptions_and_enums_belong_to_fields_and_have_one_translation() {
    for (name, field) in
        FIELD_DESCRIPTIONS.keys().chain(FIELD_ENUMS.keys()).filter(|(name, _)| name != ANY_KIND)
    {
        let definition = StructDefinition::by_name(name).expect(name);
        assert!(*field == WHOLE_TYPE || definition.field(field).is_some(), "{name} {field}");
    }
    for (english, turkish) in FIELD_DESCRIPTIONS.values() {
        assert_eq!(field_docs::to_turkish(english), *turkish);
        for text in [english, turkish] {
            assert!(text.ends_with('.') && text.matches(". ").count() < 2, "{english}");
        }
    }
}

fn explain_in_turkish(session: &mut RestSession, path: &str) -> String {
    let mut command = KubectlSession::new(&["explain".into(), path.into()]).expect("a command");
    command.set_lang(Lang::Tr);
    assert_eq!(command.poll(&mut session.timeline), KubectlProgress::Exited(0));
    command.take_output().0
}

#[test]
fn explain_finds_fields_and_reports_errors_like_kubectl() {
    let mut session = RestSession::new(EMPTY);
    for (operands, code, expected) in [
        (
            "po.spec.restartPolicy",
            0,
            "<string>\nENUM:\n    Always\n    Never\n    OnFailure\n\nDESCRIPTION:\n    When",
        ),
        ("pvc.spec.accessModes", 0, "Possible values: ReadOnlyMany, ReadWriteMany,"),
        ("sts.spec.updateStrategy.type", 0, "ENUM:\n    OnDelete\n    Recreate\n"),
        ("pod.spec.containers.livenessProbe.httpGet.protocol", 0, "ENUM:\n    HTTP1\n"),
        ("deployments.apps.spec.", 0, "\n  selector\t<LabelSelector> -required-\n"),
        ("pod.spec.volumes.hostPath", 0, "enum: \"\", BlockDevice, CharDevice, Directory, ....\n"),
        ("hpa.spec --api-version=autoscaling/v1", 0, "targetCPUUtilizationPercentage"),
        ("crd --recursive", 0, "\n          not\t<JSONSchemaProps>\n          nullable\t"),
        ("pod.spec.nope", 1, "error: field \"nope\" does not exist"),
        ("nope.spec", 1, "the server doesn't have a resource type \"nope\""),
        ("pod --api-version=x/v9", 1, "couldn't find resource for \"x/v9, Resource=pods\""),
        ("pod --api-version=apps/v1", 1, "GVR (apps/v1, Resource=pods) not found"),
        ("pod..spec", 1, "invalid jsonpath syntax"),
        ("pod spec", 1, "We accept only this format"),
    ] {
        let (exit, text) = session.run_kubectl(&format!("explain {operands}"));
        assert!(exit == code && text.contains(expected), "{operands}: {text}");
    }
    let text = explain_in_turkish(&mut session, "pvc.spec.accessModes");
    assert!(text.contains("düğüm") && text.contains("Olası değerler: ReadOnlyMany"), "{text}");
}

#[test]
fn custom_resources_are_explained_in_their_authors_words() {
    let mut session = RestSession::new(EMPTY);
    let description = format!("{}end\n  \u{1b}[2J", "word ".repeat(15));
    let spec = json!({"type": "object", "required": ["size"], "properties": {
        "size": {"type": "integer", "enum": [1, 2], "description": description},
        "tags": {"type": "object", "additionalProperties": {"type": "string"}}}});
    let crd = json!({"apiVersion": "apiextensions.k8s.io/v1", "kind": "CustomResourceDefinition",
        "metadata": {"name": "cups.example.com"}, "spec": {"group": "example.com", "scope": "Namespaced",
        "names": {"plural": "cups", "kind": "Cup"}, "versions": [{"name": "v1", "served": true, "storage": true,
        "schema": {"openAPIV3Schema": {"type": "object", "properties": {"spec": spec}}}}]}});
    assert_eq!(
        session.send("POST", "/apis/apiextensions.k8s.io/v1/customresourcedefinitions", &crd).0,
        201
    );
    session.advance(6);
    let expected = format!(
        "GROUP:      example.com\nKIND:       Cup\nVERSION:    v1\n\nFIELD: spec <Object>\n\n\n\
         DESCRIPTION:\n    <empty>\nFIELDS:\n  size\t<integer> -required-\n  enum: 1, 2\n   {}\n    end\n      \
         ^[[2J\n\n  tags\t<map[string]string>\n    <no description>\n\n\n",
        " word".repeat(15)
    );
    assert_eq!(explain_in_turkish(&mut session, "cups.example.com.spec"), expected);
}

#[test]
fn field_paths_are_completed() {
    let complete =
        |word: &str| prova_kubectl::complete(&["explain".into(), word.into()], &|_, _| Vec::new());
    assert_eq!(complete("deplo"), ["deployments."]);
    assert_eq!(complete("netpol.sp"), ["netpol.spec."]);
    assert_eq!(complete("pod.spec.containers.imageP"), ["pod.spec.containers.imagePullPolicy"]);
    assert!(complete("pod.nope.").is_empty());
}
