//! Renders objects and lists in the requested form: full, metadata only, or Table.
//!
//! Source: kubernetes/apiserver:pkg/endpoints/handlers/response.go `transformResponseObject`.

use prova_api::{Kind, Object, Pod};
use prova_apimachinery::message::{Request, Response};
use serde_json::{Value, json};

use crate::resource_routing::QueryParams;
use crate::served_resources::ServedResource;
use crate::{RestContext, content_negotiation, convert, status_responses, table_columns};

const TABLE: &str = "Table";
const METADATA: &str = "PartialObjectMetadata";
const METADATA_LIST: &str = "PartialObjectMetadataList";

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum ResponseShape {
    Object,
    Metadata,
    Table,
}

/// The representation of a response.
#[derive(Clone, Copy, Debug)]
pub(crate) struct ResponseFormat {
    shape: ResponseShape,
    /// The `apiVersion` of Tables and metadata.
    meta_version: &'static str,
    /// The form of the object included in each Table row.
    row_object: Option<ResponseShape>,
    has_columns: bool,
}

impl ResponseFormat {
    /// Chooses the response format for a list, or for the individual objects of a get or watch.
    ///
    /// Errors: returns 406 if no requested format is supported, or 400 if `includeObject` is invalid.
    pub(crate) fn negotiate(
        request: &Request,
        query: &QueryParams,
        is_list: bool,
    ) -> Result<ResponseFormat, Response> {
        let range = content_negotiation::negotiate_media_range(&request.accept, |range| {
            range.group == "meta.k8s.io"
                && matches!(range.version, "v1" | "v1beta1")
                && matches!(range.kind, TABLE | METADATA | METADATA_LIST)
        })?;
        let shape = match range.kind {
            "" => ResponseShape::Object,
            TABLE => ResponseShape::Table,
            kind if (kind == METADATA_LIST) == is_list => ResponseShape::Metadata,
            kind => {
                let actual = if is_list { "a list" } else { "not a list" };
                let message = format!("you requested {kind}, but the requested object is {actual}");
                return Err(status_responses::not_acceptable(&message));
            }
        };
        let row_object = match query.get("includeObject").filter(|_| shape == ResponseShape::Table)
        {
            None | Some("" | "Metadata") => Some(ResponseShape::Metadata),
            Some("Object") => Some(ResponseShape::Object),
            Some("None") => None,
            Some(other) => {
                return Err(status_responses::bad_request(&format!(
                    "Unable to convert to Table as requested: includeObject: Invalid value: \
                     {other:?}: must be 'Metadata', 'Object', 'None', or empty"
                )));
            }
        };
        let meta_version =
            if range.version == "v1beta1" { "meta.k8s.io/v1beta1" } else { "meta.k8s.io/v1" };
        Ok(ResponseFormat { shape, meta_version, row_object, has_columns: true })
    }

    pub(crate) fn is_table(self) -> bool {
        self.shape == ResponseShape::Table
    }

    /// Omits the column definitions from subsequent Tables. A watch sends them only with its first event.
    pub(crate) fn omit_columns(&mut self) {
        self.has_columns = false;
    }

    pub(crate) fn render_object(
        self,
        env: RestContext<'_>,
        resource: &ServedResource,
        object: &Object,
    ) -> Value {
        let item = self.render_item(env, resource, object);
        if !self.is_table() {
            return item;
        }
        let metadata = json!({"resourceVersion": object.meta().resource_version.to_string()});
        self.render_table(&metadata, &table_columns::columns(resource), &[item])
    }

    pub(crate) fn render_scale(
        self,
        env: RestContext<'_>,
        resource: &ServedResource,
        object: &Object,
    ) -> Result<Value, Response> {
        let served = convert::to_response_json(resource, object, env.time_offset);
        let scale = convert::scale_of(resource, &served).ok_or_else(|| {
            let path = resource.definition.as_ref().map(|crd| &crd["subresources"]["scale"]);
            let path = path.map_or(&Value::Null, |scale| &scale["specReplicasPath"]);
            let message =
                format!("Internal error occurred: the spec replicas field {path} does not exist");
            Response::failure(500, "InternalError", &message)
        })?;
        if !self.is_table() {
            return Ok(self.apply_shape(self.shape, scale));
        }
        let metadata = json!({"resourceVersion": scale["metadata"]["resourceVersion"]});
        let (columns, cells) = table_columns::scale_table(env, object, &scale);
        Ok(self.render_table(&metadata, &columns, &[self.render_row(cells, || scale)]))
    }

    /// Items are serialized one at a time, because the JSON tree of a large list takes several times the
    /// memory of its text.
    pub(crate) fn render_list(
        self,
        env: RestContext<'_>,
        resource: &ServedResource,
        metadata: Value,
        objects: &[Object],
    ) -> Response {
        let head = |kind: &str, api_version: &str| {
            Value::from_iter([
                ("kind", kind.into()),
                ("apiVersion", api_version.into()),
                ("metadata", metadata),
            ])
        };
        let (head, field) = match self.shape {
            ResponseShape::Object => (head(&resource.list_kind, &resource.api_version()), "items"),
            ResponseShape::Metadata => (head(METADATA_LIST, self.meta_version), "items"),
            ResponseShape::Table => {
                let mut head = head(TABLE, self.meta_version);
                head["columnDefinitions"] = table_columns::columns(resource);
                (head, "rows")
            }
        };
        let omits_types =
            self.shape == ResponseShape::Object && !matches!(resource.kind, Kind::Custom(_));
        let mut text = head.to_string();
        text.pop();
        text += &format!(",\"{field}\":[");
        for (index, object) in objects.iter().enumerate() {
            let mut item = self.render_item(env, resource, object);
            if let Some(fields) = item.as_object_mut().filter(|_| omits_types) {
                fields.remove("apiVersion");
                fields.remove("kind");
            }
            text += if index == 0 { "" } else { "," };
            text += &item.to_string();
        }
        text += "]}\n";
        Response { body: text.into_bytes(), ..Response::json(200, &Value::Null) }
    }

    /// The object of a BOOKMARK event.
    pub(crate) fn render_bookmark(self, resource: &ServedResource, metadata: &Value) -> Value {
        let object = json!({
            "kind": resource.kind_name, "apiVersion": resource.api_version(), "metadata": metadata,
        });
        if !self.is_table() {
            return self.apply_shape(self.shape, object);
        }
        // A Table has no annotations, so a row carries the initial-events-end annotation.
        let row = metadata.get("annotations").map(|_| self.render_row(Vec::new(), || object));
        let metadata = json!({"resourceVersion": metadata["resourceVersion"]});
        self.render_table(&metadata, &Value::Null, row.as_slice())
    }

    pub(crate) fn render_table(self, metadata: &Value, columns: &Value, rows: &[Value]) -> Value {
        json!({
            "kind": TABLE, "apiVersion": self.meta_version, "metadata": metadata,
            "columnDefinitions": self.has_columns.then_some(columns), "rows": rows,
        })
    }

    /// Renders a Table row. `served` is called only if the row includes the object.
    pub(crate) fn render_row(self, cells: Vec<Value>, served: impl FnOnce() -> Value) -> Value {
        let object = self.row_object.map_or(Value::Null, |shape| self.apply_shape(shape, served()));
        Value::from_iter([("cells", Value::Array(cells)), ("object", object)])
    }

    /// Renders an object as a list item or a Table row.
    fn render_item(
        self,
        env: RestContext<'_>,
        resource: &ServedResource,
        object: &Object,
    ) -> Value {
        let served = || {
            let shape = if self.is_table() { self.row_object } else { Some(self.shape) };
            let is_partial = shape == Some(ResponseShape::Metadata);
            let stripped = is_partial.then(|| without_spec_and_status(object)).flatten();
            let object = stripped.as_ref().unwrap_or(object);
            let mut json = convert::to_response_json(resource, object, env.time_offset);
            crate::aggregated_roles::fill_rules(env, object, &mut json);
            crate::derived::control_plane_flags::fill_command(env, object, &mut json);
            json
        };
        match self.shape {
            ResponseShape::Table => {
                self.render_row(table_columns::row_cells(env, resource, object), served)
            }
            ResponseShape::Object | ResponseShape::Metadata => {
                self.apply_shape(self.shape, served())
            }
        }
    }

    /// Reduces the object in the response to a write to its metadata, if the client requested that.
    pub(crate) fn reshape_response(self, response: &mut Response) {
        if self.shape == ResponseShape::Metadata
            && let Ok(body) = serde_json::from_slice::<Value>(&response.body)
            && body["metadata"]["name"].is_string()
        {
            response.body =
                Response::json(response.status, &self.apply_shape(self.shape, body)).body;
        }
    }

    fn apply_shape(self, shape: ResponseShape, mut served: Value) -> Value {
        if shape != ResponseShape::Metadata {
            return served;
        }
        let mut partial = json!({"kind": METADATA, "apiVersion": self.meta_version});
        partial["metadata"] = served["metadata"].take();
        partial
    }
}

/// A pod with only its metadata, so that a long list converts no more than it returns. `None` if the served
/// metadata depends on other fields, as `managedFields` does on the status. Other kinds are seldom numerous.
fn without_spec_and_status(object: &Object) -> Option<Object> {
    let metadata = &object.as_kind::<Pod>()?.metadata;
    let is_managed = metadata.rest.at("/metadata/managedFields").is_some();
    (!is_managed).then(|| Pod { metadata: metadata.clone(), ..Pod::default() }.into())
}
