//! Handles watch requests by converting etcd changes to watch events.
//!
//! Source: kubernetes/apiserver:pkg/storage/cacher/cache_watcher.go `convertToWatchEvent`.

use prova_api::{Kind, Object, ObjectKey};
use prova_apimachinery::message::{JSON, Request, Response};
use prova_apiserver::etcd_keys;
use prova_kernel::{SimTime, Span};
use prova_wire::etcd::{Key, KeyValue, Revision};
use serde_json::{Value, json};

use crate::api_server_reachability::{self, ApiConnectivity};
use crate::derived::Collection;
use crate::etcd_reads::{self, EtcdReader};
use crate::list_options::ListOptions;
use crate::read::is_selected;
use crate::render_response::ResponseFormat;
use crate::resource_routing::ResourceRoute;
use crate::selectors::RequestSelectors;
use crate::served_resources::ServedResource;
use crate::{
    RequestOutcome, ResponseStream, RestContext, StreamChunk, StreamSource, status_responses,
};

/// The soft size limit of a chunk, in bytes. Chunks end on revision boundaries.
const CHUNK_SIZE: usize = 256 * 1024;

/// Source: kubernetes/apiserver:pkg/storage/cacher/cacher.go `defaultBookmarkFrequency`.
const BOOKMARK_PERIOD: Span = Span::secs(60);

#[derive(Clone, Debug)]
pub(crate) struct WatchStream {
    resource: ServedResource,
    /// The prefix of the collection's keys.
    prefix: String,
    /// The key of a custom resource's definition.
    definition: Option<Key>,
    selectors: RequestSelectors,
    format: ResponseFormat,
    /// Every change up to this revision has been sent.
    revision: Revision,
    /// The requested start revision, if etcd has not reached it yet.
    pub(crate) awaited_revision: Option<Revision>,
    /// The key, relative to `prefix`, at which the initial events resume.
    initial_from: Option<String>,
    /// Whether a bookmark marks the end of the existing objects.
    marks_initial_end: bool,
    /// When the next periodic bookmark is due, or `None` if bookmarks are disabled.
    bookmark_at: Option<SimTime>,
    is_closed: bool,
}

/// Opens a watch on a collection, or on the one object that the route names.
pub(crate) fn open(
    env: RestContext<'_>,
    route: ResourceRoute,
    request: &Request,
) -> Result<RequestOutcome, Response> {
    let format = ResponseFormat::negotiate(request, &route.query, false)?;
    let options = ListOptions::parse(&route.query, true)?;
    let mut selectors = RequestSelectors::parse(&route.resource, &route.query)?;
    if !route.name.is_empty() {
        selectors.require_name(&route.name);
    }
    if options.resource_version.is_none() && !api_server_reachability::has_quorum(env) {
        return Ok(RequestOutcome::Hangs);
    }
    let newest = EtcdReader::new(env).revision;
    let requested = options.resource_version.filter(|version| *version > 0);
    let sends_initial = options.send_initial_events.unwrap_or(requested.is_none());
    let revision = requested.unwrap_or(newest);
    if sends_initial && revision > newest {
        return Err(status_responses::version_too_large_response(revision, newest));
    }
    let name = ObjectKey::new("", route.resource.qualified_name());
    let definition = route.resource.definition.as_ref();
    let watch = WatchStream {
        prefix: etcd_reads::collection_prefix(&route),
        definition: definition.map(|_| etcd_keys::key(Kind::CustomResourceDefinition, &name)),
        resource: route.resource,
        selectors,
        format,
        revision: if sends_initial { newest } else { revision },
        awaited_revision: (revision > newest).then_some(revision),
        initial_from: sends_initial.then(String::new),
        marks_initial_end: options.send_initial_events == Some(true) && options.allows_bookmarks,
        bookmark_at: options.allows_bookmarks.then(|| env.sim.now() + BOOKMARK_PERIOD),
        is_closed: false,
    };
    let head = Response { status: 200, content_type: JSON.to_owned(), ..Response::default() };
    Ok(RequestOutcome::Stream(head, ResponseStream(StreamSource::Watch(Box::new(watch)))))
}

impl WatchStream {
    pub(crate) fn poll(&mut self, env: RestContext<'_>) -> StreamChunk {
        let mut bytes = Vec::new();
        match api_server_reachability::api_connectivity(env) {
            ApiConnectivity::Open if !self.is_closed => self.advance(env, &mut bytes),
            ApiConnectivity::Refused => self.is_closed = true,
            ApiConnectivity::Open | ApiConnectivity::Hangs => {}
        }
        StreamChunk { bytes, is_last: self.is_closed }
    }

    pub(crate) fn encode_expired_event(&self) -> Vec<u8> {
        expired_event(&format!(
            "resource version {} is from before the cluster was rewound",
            self.revision
        ))
    }

    fn advance(&mut self, env: RestContext<'_>, bytes: &mut Vec<u8>) {
        let storage = EtcdReader::new(env);
        self.awaited_revision.take_if(|awaited| *awaited <= storage.revision);
        if self.awaited_revision.is_some() {
            return;
        }
        if self.revision > storage.revision {
            (*bytes, self.is_closed) = (self.encode_expired_event(), true);
            return;
        }
        if self.revision < storage.compacted {
            let message =
                format!("too old resource version: {} ({})", self.revision, storage.compacted);
            (*bytes, self.is_closed) = (expired_event(&message), true);
            return;
        }
        if let Some(start) = self.initial_from.take() {
            self.send_existing_objects(env, &start, bytes);
        }
        if self.initial_from.is_some() {
            return;
        }
        if self.revision < storage.revision {
            self.send_changes(env, bytes);
        }
        let now = env.sim.now();
        if !self.is_closed && self.bookmark_at.is_some_and(|due| due <= now) {
            self.bookmark_at = Some(now + BOOKMARK_PERIOD);
            self.send_bookmark(false, bytes);
        }
    }

    fn send_existing_objects(&mut self, env: RestContext<'_>, start: &str, bytes: &mut Vec<u8>) {
        let range = etcd_reads::range_from(&self.prefix, start);
        for pair in Collection::new(env, self.resource.kind).range(&range, self.revision) {
            if bytes.len() >= CHUNK_SIZE {
                self.initial_from = pair.key.strip_prefix(&self.prefix).map(str::to_owned);
                return;
            }
            if is_selected(&pair, &self.selectors) {
                self.send(env, "ADDED", etcd_reads::decode_object(&pair), bytes);
            }
        }
        if self.marks_initial_end {
            self.send_bookmark(true, bytes);
        }
    }

    fn send_changes(&mut self, env: RestContext<'_>, bytes: &mut Vec<u8>) {
        let storage = EtcdReader::new(env);
        let collection = Collection::new(env, self.resource.kind);
        for change in storage.changes_after(self.revision) {
            if bytes.len() >= CHUNK_SIZE && change.mod_revision > self.revision {
                return;
            }
            self.revision = change.mod_revision;
            if self.definition.as_ref() == Some(&change.key) && is_crd_spec_change(storage, change)
            {
                self.is_closed = true;
                return;
            }
            let versions = collection.effect_of(change, &self.prefix);
            let (event, pair) =
                match versions.map(|pair| pair.filter(|pair| is_selected(pair, &self.selectors))) {
                    [None, None] => continue,
                    [None, Some(after)] => ("ADDED", after),
                    [Some(_), Some(after)] => ("MODIFIED", after),
                    [Some(before), None] => ("DELETED", before),
                };
            self.send(env, event, pair.value.object_at(change.mod_revision), bytes);
        }
        self.revision = storage.revision;
    }

    fn send(
        &mut self,
        env: RestContext<'_>,
        event: &str,
        object: Option<Object>,
        bytes: &mut Vec<u8>,
    ) {
        if let Some(object) = object {
            write_event(event, &self.format.render_object(env, &self.resource, &object), bytes);
            self.format.omit_columns();
        }
    }

    fn send_bookmark(&self, ends_initial: bool, bytes: &mut Vec<u8>) {
        let mut metadata = json!({"resourceVersion": self.revision.to_string()});
        if ends_initial {
            metadata["annotations"] = json!({"k8s.io/initial-events-end": "true"});
        }
        write_event("BOOKMARK", &self.format.render_bookmark(&self.resource, &metadata), bytes);
    }
}

/// Whether a change deletes a CustomResourceDefinition or changes its spec. Either ends the watches
/// of its resources, whose clients then see the new schema and columns.
fn is_crd_spec_change(storage: EtcdReader<'_>, change: &KeyValue) -> bool {
    let generation = |pair: &KeyValue| pair.value.as_object().map(|crd| crd.meta().generation);
    storage.previous_version(change).is_some_and(|before| generation(before) != generation(change))
}

fn expired_event(message: &str) -> Vec<u8> {
    let mut bytes = Vec::new();
    write_event(
        "ERROR",
        &status_responses::failure_body(410, "Expired", message, Value::Null),
        &mut bytes,
    );
    bytes
}

fn write_event(event: &str, object: &Value, bytes: &mut Vec<u8>) {
    bytes.extend(format!("{{\"type\":\"{event}\",\"object\":{object}}}\n").into_bytes());
}
