//! Reads one YAML document into one object, or reports all its errors.

use super::accepted_kinds::{self, KindRow};
use super::explicit_nulls::Nulls;
use super::{
    common_error_causes, json_to_api_types, normalize_to_stored_form, rules, validation_errors,
};
use crate::api::{Kind, Object};
use crate::scenario::diagnostic::{Diagnostic, Diagnostics, Severity};
use crate::scenario::did_you_mean::nearest;
use crate::scenario::source::{FileId, Files, Place, SourceFile, Span};
use crate::scenario::syntax_tree::deserializer::{self, Cx};
use crate::scenario::syntax_tree::{Node, Value};
use crate::scenario::yaml;
use crate::texts::diagnostics::{
    CodeText, api_validation, schema_mismatch, yaml_syntax as yaml_texts,
};

/// What one manifest file holds.
#[derive(Clone, Debug, Default)]
pub struct Manifest {
    /// The objects to create, in the order of the file.
    pub objects: Vec<ManifestObject>,
    /// Its beginning, if there is nothing but comments behind it.
    pub(crate) nothing: Option<Place>,
    /// The number of the argument that it came with: a folder is one, whatever it holds.
    pub(crate) argument: usize,
}

/// One object with the place it came from.
#[derive(Clone, Debug)]
pub struct ManifestObject {
    /// The object; a namespaced one without a namespace is in `default`.
    pub object: Object,
    /// Where its name stands.
    pub place: Place,
    /// The document, for checks that need the place of a word.
    pub node: Node,
}

/// Reads a manifest: every object in it, and every finding about it.
///
/// `part` is the part of the text that holds it, or `None` for all.
pub fn read(
    files: &Files,
    (id, part): (FileId, Option<Span>),
    found: &mut Diagnostics,
) -> Manifest {
    let Some(file) = files.get(id) else { return Manifest::default() };
    let part = Place { file: id, span: part.unwrap_or(file.whole()) };
    let (mut manifest, own) = parse(file, part);
    if own.has_errors() {
        found.extend(common_error_causes::explained(file, part, own));
    } else {
        found.extend(own);
        if !file.slice(part.span).is_ascii() {
            found.extend(common_error_causes::harmless_looking((file, id), &manifest));
        }
    }
    manifest.nothing = manifest.nothing.filter(|_| !found.has_errors());
    manifest
}

/// The objects in a part of a text, and the findings as they arise.
pub(super) fn parse(file: &SourceFile, part: Place) -> (Manifest, Diagnostics) {
    let (mut manifest, mut syntax, id) = (Manifest::default(), Diagnostics::new(), part.file);
    let documents = yaml::read(file, (id, part.span), &mut syntax);
    let mut found = Diagnostics::new();
    // `kubectl` drops a tag that it does not know and applies the manifest.
    found.extend(syntax.into_iter().map(|own| {
        let is_tag = std::ptr::eq(own.code, &yaml_texts::YAML_TAG);
        if is_tag { Diagnostic { severity: Severity::Warning, ..own } } else { own }
    }));
    let mut ignored = json_to_api_types::Ignored::default();
    let mut any = false;
    for document in documents {
        if document.root.value != Value::Null {
            any = true;
            let mut reading = Reading { file, id, found: &mut found, ignored: &mut ignored };
            reading.document(document.root, &mut manifest);
        }
    }
    let start = Place { file: id, span: Span::new(part.span.start, part.span.start) };
    manifest.nothing = (!any).then_some(start);
    found.extend(ignored.into_note(id));
    (manifest, found)
}

struct Reading<'a> {
    file: &'a SourceFile,
    id: FileId,
    found: &'a mut Diagnostics,
    ignored: &'a mut json_to_api_types::Ignored,
}

impl Reading<'_> {
    fn place(&self, node: &Node) -> Place {
        Place { file: self.id, span: node.span }
    }

    /// One document, which may be a list of objects.
    fn document(&mut self, root: Node, manifest: &mut Manifest) {
        if !matches!(root.value, Value::Map(_)) {
            let place = Place { file: self.id, span: first_line(self.file, &root) };
            let found = Diagnostic::error(&schema_mismatch::NOT_AN_OBJECT, place);
            self.found.push(found.arg("found", root.type_word()));
            return;
        }
        if let Some(code) = self.other_tool(&root) {
            let key = root.entries().first().map_or(root.span, |entry| entry.key_span);
            self.found.push(Diagnostic::error(code, Place { file: self.id, span: key }));
            return;
        }
        let is_list = root.get("kind").and_then(Node::text) == Some("List");
        if is_list || root.entry("items").is_some() {
            for item in root.get("items").map(Node::items).unwrap_or_default() {
                self.document(item_of(&root, item), manifest);
            }
            return;
        }
        let text = |field: &str| root.get(field).and_then(Node::text);
        if let (Some(version), Some(kind)) = (text("apiVersion"), text("kind"))
            && !accepted_kinds::is_builtin_group(version)
        {
            return self.custom((version, kind), &root, manifest);
        }
        if let Some(row) = self.row(&root) {
            self.object(row, root, manifest);
        }
    }

    /// What to say of a document that was written for another program.
    fn other_tool(&self, root: &Node) -> Option<&'static CodeText> {
        let text = |field: &str| root.get(field).and_then(Node::text);
        let group = text("apiVersion").unwrap_or_default();
        let name = self.file.name.rsplit('/').next().unwrap_or_default();
        if group.starts_with("kustomize.config.k8s.io/")
            || group.is_empty() && name.starts_with("kustomization.")
        {
            return Some(&schema_mismatch::KUSTOMIZATION);
        }
        let services = root.get("services").is_some_and(|all| matches!(all.value, Value::Map(_)));
        (group.is_empty() && text("kind").is_none() && services)
            .then_some(&schema_mismatch::COMPOSE_FILE)
    }

    /// Which kind the document is; what is wrong about `kind` and `apiVersion` is told.
    fn row(&mut self, root: &Node) -> Option<&'static KindRow> {
        let head = root.entries().first().map_or(root.span, |entry| entry.key_span);
        let head = Place { file: self.id, span: head };
        let kind = root.get("kind");
        let version = root.get("apiVersion");
        for (field, node) in [("apiVersion", version), ("kind", kind)] {
            let Some(node) = node else {
                let missing =
                    Diagnostic::error(&schema_mismatch::MISSING_FIELD, head).arg("field", field);
                let owner = kind.and_then(Node::text).unwrap_or("Object");
                self.found.push(missing.arg("owner", owner));
                continue;
            };
            if node.text().is_none() {
                let wrong = Diagnostic::error(&schema_mismatch::WRONG_TYPE, self.place(node));
                let wrong =
                    wrong.arg("path", field).arg("expected", schema_mismatch::ValueTypeName::Text);
                self.found.push(wrong.arg("found", node.type_word()));
            }
        }
        let (kind, kind_node) = (kind.and_then(Node::text)?, kind?);
        let version_text = version.and_then(Node::text);
        if let Some(row) = accepted_kinds::find(kind, version_text) {
            return Some(row);
        }
        if let (Some(row), Some(node)) = (accepted_kinds::find(kind, None), version) {
            let wrong = Diagnostic::error(&schema_mismatch::WRONG_API_VERSION, self.place(node))
                .arg("kind", kind)
                .arg("found", version_text.unwrap_or_default())
                .arg("expected", row.api_version)
                .suggest([row.api_version.to_owned()]);
            self.found.push(wrong);
            return Some(row);
        }
        let near = nearest(kind, accepted_kinds::all().iter().map(|row| row.kind));
        let unknown = Diagnostic::error(&schema_mismatch::UNKNOWN_KIND, self.place(kind_node));
        self.found.push(unknown.arg("kind", kind).suggest(near));
        None
    }

    /// A custom resource: kept as it is written. What its definition demands is not checked.
    fn custom(&mut self, (version, kind): (&str, &str), root: &Node, manifest: &mut Manifest) {
        let nulls = Nulls::of(root);
        let mut root = root.clone();
        normalize_to_stored_form::metadata(&mut root, true);
        let mut cx = Cx::new(self.file, self.id);
        cx.yaml = true;
        let json: Option<serde_json::Value> = deserializer::read(&root, kind, &mut cx);
        rules::check_name(&root, &mut cx);
        let its_kind = Kind::in_version(version, kind);
        let view =
            json.clone().and_then(|json| json_to_api_types::custom(its_kind, json, &nulls).ok());
        if let Some(object) = view {
            validation_errors::judge(object, kind, &root, &mut cx);
        }
        let clean = !cx.found.has_errors();
        self.found.extend(std::mem::take(&mut cx.found));
        let Some(json) = json.filter(|_| clean) else { return };
        let span = root.at(&["metadata", "name"]).map_or(root.span, |node| node.span);
        let place = Place { file: self.id, span };
        match json_to_api_types::custom(its_kind, json, &nulls) {
            Ok(object) => {
                manifest.objects.push(ManifestObject { object, place, node: root });
            }
            Err(detail) => {
                let bad = Diagnostic::error(&schema_mismatch::BAD_VALUE, place);
                self.found.push(bad.arg("path", kind).arg("detail", detail));
            }
        }
    }

    fn object(&mut self, row: &'static KindRow, mut root: Node, manifest: &mut Manifest) {
        let is_namespaced =
            Kind::ALL.iter().all(|kind| kind.name() != row.kind || kind.is_namespaced());
        let mut early = Cx::new(self.file, self.id);
        rules::check_empty(row.kind, &root, &mut early);
        let empty = std::mem::take(&mut early.found);
        let nulls = Nulls::of(&root);
        normalize_to_stored_form::metadata(&mut root, is_namespaced);
        normalize_to_stored_form::typed(&mut root, row.shape);
        normalize_to_stored_form::values(&mut root, row.kind);
        let mut cx = Cx::new(self.file, self.id);
        cx.rules = Some(rules::check);
        cx.yaml = true;
        for field in ["apiVersion", "kind"] {
            // Checked above; a wrong one must not hide what is wrong with the rest.
            if let Some(node) = root.get(field) {
                cx.spoil(node);
            }
        }
        let fits = row.fits(&root, &mut cx);
        rules::check_name(&root, &mut cx);
        validation_errors::tell(row, &root, &mut cx);
        cx.found.extend(empty);
        let clean = !cx.found.has_errors();
        self.found.extend(std::mem::take(&mut cx.found));
        if !fits || !clean {
            return;
        }
        let mut plain = Cx::new(self.file, self.id);
        plain.yaml = true;
        let Some(json) = deserializer::read(&root, row.kind, &mut plain) else { return };
        let place = root.at(&["metadata", "name"]).map_or(root.span, |node| node.span);
        let place = Place { file: self.id, span: place };
        let object = match json_to_api_types::object((row, json), (&root, &nulls), self.ignored) {
            Ok((object, fits)) => {
                if !fits {
                    let large = Diagnostic::warning(&api_validation::TOO_LARGE_TO_APPLY, place);
                    self.found
                        .push(large.arg("kind", row.kind).arg("name", object.key().to_string()));
                }
                object
            }
            Err(detail) => {
                let bad = Diagnostic::error(&schema_mismatch::BAD_VALUE, place);
                self.found.push(bad.arg("path", row.kind).arg("detail", detail));
                return;
            }
        };
        manifest.objects.push(ManifestObject { object, place, node: root });
    }
}

/// Maps of texts whose keys the writer invents.
pub(super) const FREE: &[&str] =
    &["annotations", "binaryData", "data", "labels", "matchLabels", "nodeSelector", "stringData"];

/// An object of a list. Those of a `ConfigMapList` may leave out their kind and version.
///
/// Source: kubernetes/apimachinery:pkg/apis/meta/v1/unstructured/helpers.go, `decodeToList`.
fn item_of(list: &Node, item: &Node) -> Node {
    let mut item = item.clone();
    let kind = list.entry("kind").and_then(|entry| entry.value.text()?.strip_suffix("List"));
    let (Value::Map(entries), Some(kind)) = (&mut item.value, kind.filter(|it| !it.is_empty()))
    else {
        return item;
    };
    if entries.iter().all(|entry| entry.key != "kind") {
        let inherited =
            list.entries().iter().filter(|it| it.key == "kind" || it.key == "apiVersion");
        for entry in inherited {
            let mut entry = entry.clone();
            if entry.key == "kind" {
                entry.value.value = Value::Str(kind.to_owned());
            }
            entries.retain(|known| known.key != entry.key);
            entries.push(entry);
        }
    }
    item
}

/// The first line of a value, so that a caret does not run over a whole document.
fn first_line(file: &SourceFile, node: &Node) -> Span {
    let text = file.slice(node.span);
    let length = text.find('\n').unwrap_or(text.len());
    Span::new(node.span.start, node.span.start + length)
}
