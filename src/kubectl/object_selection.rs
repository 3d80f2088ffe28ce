//! The objects that a command line names by type, name, selector or file.
//!
//! Source: kubernetes/cli-runtime:pkg/resource/builder.go.

use std::sync::Arc;

use prova_protocol::message::Request;
use prova_protocol::schema::Schema;
use serde_json::Value;

use crate::api_client::{items_of, with_query};
use crate::context::Context;
use crate::error::{Catch, Error, Result, all_of, fail, not_built_in};
use crate::go_formatting::{or, quote};
use crate::invocation_state_machine::Need;
use crate::json_field_access::Json;
use crate::label_selector_text;
use crate::resource_discovery::{self, Resource};

/// One object. In a table or an unflattened list, one collection.
#[derive(Clone, Debug)]
pub(crate) struct Item {
    pub(crate) resource: Arc<Resource>,
    pub(crate) namespace: String,
    pub(crate) name: String,
    /// The file that it came from, or empty.
    pub(crate) source: String,
    pub(crate) object: Value,
}

impl Item {
    pub(crate) fn path(&self) -> String {
        self.resource.path(&self.namespace, &self.name)
    }

    pub(crate) fn collection(&self) -> String {
        self.resource.path(&self.namespace, "")
    }

    /// As in `deployments/web`.
    pub(crate) fn short_name(&self) -> String {
        format!("{}/{}", self.resource.plural, self.name)
    }

    /// `None` for a custom resource.
    pub(crate) fn schema(&self) -> Option<Schema> {
        Schema::built_in(&self.resource.api_version(), &self.resource.kind)
    }
}

/// The objects that were found, and the failures on the way.
#[derive(Debug, Default)]
pub(crate) struct Selection {
    pub(crate) items: Vec<Item>,
    pub(crate) errors: Vec<Error>,
    /// The command line names exactly one object.
    pub(crate) is_single: bool,
}

impl Selection {
    /// Whether `item` is the first of [`Selection::items`] itself.
    pub(crate) fn is_first(&self, item: &Item) -> bool {
        self.items.first().is_some_and(|first| std::ptr::eq(first, item))
    }
}

/// How a verb selects.
#[derive(Clone, Copy, Default)]
pub(crate) struct Select<'a> {
    pub(crate) operands: &'a [String],
    /// A type without a name or a selector means all of its objects.
    pub(crate) lists_by_default: bool,
    /// Named objects are not requested: those of files stay as written, and others are null.
    pub(crate) is_offline: bool,
    /// A list stays one item.
    pub(crate) keeps_lists: bool,
    /// `--selector` has another meaning.
    pub(crate) ignores_selector: bool,
    /// Requests tables.
    pub(crate) as_table: bool,
}

impl<'a> Select<'a> {
    pub(crate) fn named(operands: &'a [String]) -> Select<'a> {
        Select { operands, ..Select::default() }
    }

    pub(crate) fn listed(operands: &'a [String]) -> Select<'a> {
        Select { operands, lists_by_default: true, ..Select::default() }
    }
}

const NOTHING_NAMED: &str = "You must provide one or more resources by argument or filename.
Example resource specifications include:
   '-f rsrc.yaml'
   '--filename=rsrc.json'
   '<resource> <name>'
   '<resource>'";

/// Splits `TYPE/NAME`.
pub(crate) fn type_and_name(operand: &str) -> Result<(&str, &str)> {
    match operand.split('/').collect::<Vec<_>>()[..] {
        [kind, name] if !kind.is_empty() && !name.is_empty() && !kind.contains(',') => {
            Ok((kind, name))
        }
        [_, _] => fail("arguments in resource/name form must have a single resource and name"),
        [_] => fail(
            "there is no need to specify a resource type as a separate argument when passing \
             arguments in resource/name form (e.g. 'kubectl get resource/<resource_name>' instead \
             of 'kubectl get resource resource/<resource_name>'",
        ),
        _ => fail("arguments in resource/name form may not have more than one slash"),
    }
}

impl Context<'_> {
    /// Finds the objects. What makes the whole command line wrong is an error.
    pub(crate) fn select(&mut self, select: Select<'_>) -> Result<Arc<Selection>> {
        self.once(|cx| {
            let mut named = cx.targets(select)?;
            let mut found =
                Selection { items: Vec::new(), errors: std::mem::take(&mut named.errors), ..named };
            for item in named.items {
                if select.is_offline && !(item.name.is_empty() && item.source.is_empty()) {
                    found.items.push(item);
                    continue;
                }
                match &*cx.once(|cx| cx.load(select, &item).caught())? {
                    Ok(items) => found.items.extend_from_slice(items),
                    Err(error @ Error::Exit(..)) => return Err(error.clone()),
                    Err(error) => found.errors.push(error.clone()),
                }
            }
            Ok(found)
        })
    }

    /// Like [`Context::select`], but any failure is an error.
    pub(crate) fn select_all(&mut self, select: Select<'_>) -> Result<Arc<Selection>> {
        let selection = self.select(select)?;
        all_of(selection.errors.clone()).map(|()| selection)
    }

    /// Calls `body` for every object that was found, and then fails with all failures.
    pub(crate) fn visit(
        &mut self,
        selection: &Selection,
        mut body: impl FnMut(&mut Self, &Item) -> Result,
    ) -> Result {
        let errors = self.each(&selection.items, &mut body)?;
        all_of([selection.errors.clone(), errors].concat())
    }

    /// What to request: objects, or collections as items without a name.
    fn targets(&mut self, select: Select<'_>) -> Result<Selection> {
        let (args, operands) = (self.args, select.operands);
        if args.get("filename").is_some() {
            if !operands.is_empty() {
                return fail(
                    "when paths, URLs, or stdin is provided as input, you may not specify \
                     resource arguments as well",
                );
            }
            return self.manifests(if select.ignores_selector {
                ""
            } else {
                args.text("selector")
            });
        }
        let has_selector =
            !args.text("selector").is_empty() || !args.text("field-selector").is_empty();
        let selects = has_selector && !select.ignores_selector || args.is_on("all");
        let Some((types, names)) = operands.split_first() else {
            let no_type = "at least one resource must be specified to use a selector";
            return fail(if selects { no_type } else { NOTHING_NAMED });
        };
        self.warn_of_ambiguity(types)?;
        let mut pairs = Vec::new();
        if operands.iter().any(|operand| operand.contains('/')) {
            let split: Result<Vec<_>> = operands.iter().map(|o| type_and_name(o)).collect();
            for (kind, name) in split? {
                pairs.push((self.discovery()?.find(kind)?, name));
            }
            if selects {
                return fail(
                    "selectors and the all flag cannot be used when passing resource/name \
                     arguments",
                );
            }
        } else {
            if selects && !names.is_empty() {
                return fail("name cannot be provided when a selector is specified");
            }
            for resource in self.discovery()?.find_all(types)? {
                pairs.extend(names.iter().map(|name| (resource.clone(), name.as_str())));
                pairs.extend(names.is_empty().then_some((resource, "")));
            }
            if names.is_empty() && !selects && !select.lists_by_default {
                return fail("resource(s) were provided, but no name was specified");
            }
            if names.iter().any(String::is_empty) {
                return fail("resource name may not be empty");
            }
        }
        let is_single = matches!(&pairs[..], [(_, name)] if !name.is_empty());
        let mut selection = Selection { is_single, ..Selection::default() };
        for (resource, name) in pairs {
            if resource.is_namespaced && !name.is_empty() && args.scope().is_empty() {
                return fail("a resource cannot be retrieved by name across all namespaces");
            }
            let namespace = if resource.is_namespaced { args.scope() } else { "" }.to_owned();
            let (name, source) = (name.to_owned(), String::new());
            selection.items.push(Item { resource, namespace, name, source, object: Value::Null });
        }
        Ok(selection)
    }

    /// The request for an item as `select` wants it.
    pub(crate) fn read_request(&self, select: Select<'_>, target: &str) -> Request {
        if !select.as_table {
            return Request::new("GET", target);
        }
        let include = if self.args.text("sort-by").is_empty() { "" } else { "Object" };
        let accept = "application/json;as=Table;v=v1;g=meta.k8s.io,application/json".to_owned();
        Request { accept, ..Request::new("GET", with_query(target, &[("includeObject", include)])) }
    }

    fn load(&mut self, select: Select<'_>, item: &Item) -> Result<Vec<Item>> {
        if item.name.is_empty() && !item.source.is_empty() {
            return fail("resource name may not be empty");
        }
        if !item.name.is_empty() {
            let path = format!("{}/{}", item.path(), self.args.text("subresource"));
            let found =
                self.send(self.read_request(select, path.trim_end_matches('/'))).caught()?;
            if found.as_ref().is_err_and(|error| error.code() == 404)
                && !["", "default"].contains(&&*item.namespace)
            {
                // A missing namespace explains more than a missing object.
                let namespace =
                    self.get(&resource_discovery::path("v1", "namespaces", "", &item.namespace));
                if let Some(error) = namespace.caught()?.err().filter(|error| error.code() == 404) {
                    return Err(error);
                }
            }
            return Ok(vec![Item { object: found?, ..item.clone() }]);
        }
        let (labels, fields) = (self.args.text("selector"), self.args.text("field-selector"));
        let target =
            with_query(&item.path(), &[("fieldSelector", fields), ("labelSelector", labels)]);
        let list = self.send(self.read_request(select, &target)).map_err(|error| {
            let subject = quote(&item.resource.long_name());
            match error.code() {
                400 | 404 if labels.is_empty() && fields.is_empty() => {
                    error.prefixed(&format!("Unable to list {subject}: "))
                }
                400 | 404 => error.prefixed(&format!(
                    "Unable to find {subject} that match label selector {}, field selector {}: ",
                    quote(labels),
                    quote(fields)
                )),
                _ => error,
            }
        })?;
        if select.keeps_lists {
            return Ok(vec![Item { object: list, ..item.clone() }]);
        }
        let member = |object: Value| {
            let (namespace, name) = (object.namespace().to_owned(), object.name().to_owned());
            Item { namespace, name, object, ..item.clone() }
        };
        Ok(items_of(list).into_iter().map(member).collect())
    }

    /// The objects in the files of `-f`, filtered by `-l`.
    fn manifests(&mut self, selector: &str) -> Result<Selection> {
        let (mut documents, mut selection) = (Vec::new(), Selection::default());
        let paths = self.args.list("filename");
        for path in &paths {
            if path.starts_with("http://") || path.starts_with("https://") {
                return fail(not_built_in("reading a URL"));
            }
            let found = self.documents(Need::Manifests((*path).to_owned()))?;
            selection.is_single = paths.len() == 1
                && matches!(&found[..], [(file, only)] if !only.has("items") && (file == path || *path == "-"));
            for (file, document) in found.into_iter().filter(|(_, document)| !document.is_null()) {
                let source = if *path == "-" { "STDIN".to_owned() } else { file };
                let is_list = document.text("kind").ends_with("List") && document.has("items");
                let objects = if is_list { items_of(document) } else { vec![document] };
                documents.extend(objects.into_iter().map(|object| (source.clone(), object)));
            }
        }
        self.discovery()?;
        let selector = label_selector_text::parse_selector(selector)?;
        for (source, object) in documents {
            if label_selector_text::matches(&selector, object.at("metadata.labels")) {
                match self.manifest_item(source, object).caught()? {
                    Ok(item) => selection.items.push(item),
                    Err(error) => selection.errors.push(error),
                }
            }
        }
        Ok(selection)
    }

    /// Finds the resource type and the namespace of a manifest.
    fn manifest_item(&mut self, source: String, mut object: Value) -> Result<Item> {
        let missing = ["apiVersion", "kind"].into_iter().filter(|key| object.text(key).is_empty());
        if let Err(error) = all_of(missing.map(|key| format!("{key} not set").into()).collect()) {
            return fail(format!(
                "error validating {}: error validating data: {error}; if you choose to ignore \
                 these errors, turn validation off with --validate=false",
                quote(&source)
            ));
        }
        let (api_version, kind) = (object.text("apiVersion"), object.text("kind"));
        let Some(resource) = self.discovery()?.of_kind(api_version, kind) else {
            let [name, namespace, source, kind, version] =
                [object.name(), object.namespace(), &source, kind, api_version].map(quote);
            return fail(format!(
                "resource mapping not found for name: {name} namespace: {namespace} from \
                 {source}: no matches for kind {kind} in version {version}\nensure CRDs are \
                 installed first"
            ));
        };
        let mut namespace = String::new();
        if resource.is_namespaced {
            let wanted = self.args.text("namespace");
            namespace = or(object.namespace(), self.args.namespace()).to_owned();
            if !wanted.is_empty() && namespace != wanted {
                return fail(format!(
                    "the namespace from the provided object {} does not match the namespace {}. \
                     You must pass '--namespace={namespace}' to perform this operation.",
                    quote(&namespace),
                    quote(wanted)
                ));
            }
            object.set("metadata.namespace", namespace.as_str());
        } else {
            object.remove("metadata", "namespace");
        }
        Ok(Item { resource, namespace, name: object.name().to_owned(), source, object })
    }
}
