//! Builds an incident's initial objects from the manifests of its templates, and applies the templates'
//! `before` scripts to them as patches.

use prova_apimachinery::schema::Schema;
use prova_apimachinery::strategic_merge;
use serde_json::Value;

use crate::api::Kind;
use crate::assets::ron_loader::RonLoader;
use crate::kernel::StableSort as _;
use crate::scenario::source::SourceFile;
use crate::scenario::syntax_tree::{self, SyntaxNode};
use crate::scenario::yaml::parse_yaml_documents;

use super::messages::{PracticeText, Problem};
use super::part::{Part, Parts};
use super::script::{Command, Edit};

/// Parses YAML that begins at `line` of `file`. Returns each document with its line.
pub(super) fn parse_yaml(
    file: &SourceFile,
    line: usize,
    yaml: &str,
) -> Result<Vec<(usize, Value)>, Problem> {
    let padded = SourceFile::new(&file.name, "\n".repeat(line.saturating_sub(1)) + yaml);
    let mut loader = RonLoader::default();
    let id = loader.add_source_file(&padded.name, &padded.text);
    let documents = parse_yaml_documents(&padded, (id, padded.whole()), &mut loader.diagnostics);
    let values = documents
        .iter()
        .map(|document| (padded.line_of(document.root.span.start), to_json(&document.root)));
    Problem::check(loader, Some(values.filter(|(_, value)| !value.is_null()).collect()))
}

/// Converts a node to JSON. Unlike `SyntaxNode::json`, it keeps nulls, because a patch uses them to remove
/// fields.
fn to_json(node: &SyntaxNode) -> Value {
    if let syntax_tree::Value::Map(entries) = &node.value {
        entries.iter().map(|entry| (entry.key.clone(), to_json(&entry.value))).collect()
    } else if let syntax_tree::Value::Seq(items) = &node.value {
        items.iter().map(to_json).collect()
    } else {
        node.json()
    }
}

/// Turns `deploy/web` into `deployment/NAMESPACE/web`, the form that rules use.
pub(super) fn qualify(object: &str, namespace: &str) -> String {
    let (word, name) = object.split_once('/').unwrap_or((object, "*"));
    let kind = word.to_lowercase().parse::<Kind>().ok();
    let word = kind.map_or(word, |kind| kind.name()).to_lowercase();
    if name == "*" || name.contains('/') || kind.is_some_and(|kind| !kind.is_namespaced()) {
        format!("{word}/{name}")
    } else {
        format!("{word}/{namespace}/{name}")
    }
}

fn schema_of(object: &Value) -> Option<Schema> {
    Schema::built_in(object["apiVersion"].as_str()?, object["kind"].as_str()?)
}

/// Finds misspelt fields and wrong types early, while errors can still name the template's line.
fn check_fields(object: &Value) -> Result<(), Problem> {
    let Some(schema) = schema_of(object) else { return Ok(()) };
    if let Some(field) = schema.prune(&mut object.clone()).first() {
        return Err(Problem::new(PracticeText::NoSuchField, field));
    }
    schema.check_types(object).map_err(|error| Problem::new(PracticeText::BadObject, &error))
}

/// Objects with their qualified names.
#[derive(Debug, Default)]
pub(super) struct Manifests(pub(super) Vec<(String, Value)>);

impl Manifests {
    pub(super) fn build<'p>(parts: impl Iterator<Item = &'p Part>) -> Result<Manifests, Problem> {
        let mut manifests = Manifests::default();
        for Part { file, body, namespace, before, .. } in parts {
            for (line, object) in
                parse_yaml(file, file.line_of(body.objects.span.start), &body.objects.value)?
            {
                manifests.add(object, namespace).map_err(|problem| problem.at(file, line))?;
            }
            for (line, command) in &before.0 {
                manifests.edit(command).map_err(|problem| problem.at(file, *line))?;
            }
        }
        Ok(manifests)
    }

    fn add(&mut self, mut object: Value, namespace: &str) -> Result<(), Problem> {
        let missing = |field| Problem::new(PracticeText::MissingField, field);
        let kind = object["kind"].as_str().ok_or_else(|| missing("kind"))?;
        let name = object["metadata"]["name"].as_str().ok_or_else(|| missing("metadata.name"))?;
        let namespace = object["metadata"]["namespace"].as_str().unwrap_or(namespace).to_owned();
        let name = qualify(&format!("{kind}/{name}"), &namespace);
        if name.matches('/').count() > 1 {
            object["metadata"]["namespace"] = namespace.into();
        }
        check_fields(&object)?;
        self.0.retain(|(other, _)| *other != name);
        self.0.push((name, object));
        Ok(())
    }

    fn edit(&mut self, command: &Command) -> Result<(), Problem> {
        let Command::Kubectl { edit: Some(Edit { object, patch }), .. } = command else {
            return Err(Problem::new(PracticeText::NotBefore, ""));
        };
        let names = || self.0.iter().map(|(name, _)| name.as_str());
        let index = names()
            .position(|name| name == object)
            .ok_or_else(|| Problem::unknown(object, names()))?;
        let Some(patch) = patch else {
            self.0.remove(index);
            return Ok(());
        };
        let object = &mut self.0[index].1;
        match schema_of(object) {
            Some(schema) => {
                *object = strategic_merge::apply(&schema, object, patch)
                    .map_err(|error| Problem::new(PracticeText::BadObject, &error))?;
            }
            None => json_patch::merge(object, patch),
        }
        check_fields(object)
    }
}

/// The manifest file of an incident.
pub(super) fn to_yaml(parts: &Parts) -> Result<String, Problem> {
    let Manifests(mut objects) = Manifests::build(parts.iter())?;
    // Pods come last, so that a cause's quota or policy already applies to them.
    objects.stable_sort_by_key(|(_, object)| {
        (
            object["kind"] != "Namespace",
            object["spec"]["template"].is_object(),
            object["kind"] == "Pod",
        )
    });
    let documents: Vec<String> =
        objects.iter().map(|(_, object)| format!("---\n{object}\n")).collect();
    Ok(documents.concat())
}
