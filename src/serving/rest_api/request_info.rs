//! Parses the path and the query of a request, before any resource is looked up.
//!
//! Source: kubernetes/apiserver:pkg/endpoints/request/requestinfo.go `NewRequestInfo`.

use prova_apimachinery::message::Request;

use crate::auth::AccessAttributes;
use crate::selectors;

/// The parameters of a query, decoded.
#[derive(Clone, Debug, Default)]
pub(crate) struct QueryParams(Vec<(String, String)>);

impl QueryParams {
    fn parse(text: &str) -> QueryParams {
        let pairs = text.split('&').filter(|pair| !pair.is_empty()).map(|pair| {
            let pair = pair.replace('+', " ");
            let (name, value) = pair.split_once('=').unwrap_or((&pair, ""));
            (percent_decode(name), percent_decode(value))
        });
        QueryParams(pairs.collect())
    }

    /// The first value of a parameter.
    pub(crate) fn get(&self, name: &str) -> Option<&str> {
        self.0.iter().find(|(key, _)| key == name).map(|(_, value)| value.as_str())
    }

    /// Every value of a parameter, in order.
    pub(crate) fn get_all<'a>(&'a self, name: &'a str) -> impl Iterator<Item = &'a str> {
        self.0.iter().filter(move |(key, _)| key == name).map(|(_, value)| value.as_str())
    }

    /// A boolean parameter: everything but `false` and `0` is true.
    ///
    /// Source: kubernetes/apimachinery:pkg/runtime/conversion.go `Convert_Slice_string_To_bool`.
    pub(crate) fn flag(&self, name: &str) -> Option<bool> {
        self.get(name).map(|value| value != "0" && !value.eq_ignore_ascii_case("false"))
    }
}

/// The parsed path, query and verb of a request.
#[derive(Clone, Debug, Default)]
pub(crate) struct RequestInfo {
    /// The decoded path.
    pub(crate) path: String,
    pub(crate) query: QueryParams,
    /// The API verb, or the lowercase HTTP method for a non-resource path.
    pub(crate) verb: String,
    pub(crate) group: String,
    pub(crate) version: String,
    /// The namespace of the request. For a request to a Namespace object, this is that object's name.
    pub(crate) namespace: String,
    /// The resource name. Empty for a non-resource path.
    pub(crate) plural: String,
    pub(crate) name: String,
    pub(crate) subresource: String,
    /// Whether the path continues after the subresource.
    pub(crate) has_suffix: bool,
    /// Whether the path is under `namespaces/NAME`.
    pub(crate) is_in_namespace: bool,
    /// The object name that the field selector of a list or watch requires.
    selected_name: String,
}

impl RequestInfo {
    pub(crate) fn parse(request: &Request) -> RequestInfo {
        let (path, query) = request.target.split_once('?').unwrap_or((&request.target, ""));
        let path = percent_decode(path);
        let mut target = RequestInfo {
            path: path.clone(),
            query: QueryParams::parse(query),
            verb: request.method.to_ascii_lowercase(),
            ..RequestInfo::default()
        };
        let segments: Vec<&str> = path.trim_matches('/').split('/').collect();
        let (group, version, rest) = match segments.as_slice() {
            _ if segments.contains(&"") => return target,
            ["api", version, rest @ ..] if !rest.is_empty() => ("", *version, rest),
            ["apis", group, version, rest @ ..] if !rest.is_empty() => (*group, *version, rest),
            _ => return target,
        };
        (target.group, target.version) = (group.to_owned(), version.to_owned());
        let is_watch_path = rest.len() > 1 && rest[0] == "watch";
        target.parse_resource_segments(&rest[usize::from(is_watch_path)..]);
        target.set_verb_from_method(&request.method, is_watch_path);
        target
    }

    fn parse_resource_segments(&mut self, mut segments: &[&str]) {
        if let ["namespaces", namespace, rest @ ..] = segments {
            (*namespace).clone_into(&mut self.namespace);
            if !matches!(rest, [] | ["status" | "finalize", ..]) {
                (segments, self.is_in_namespace) = (rest, true);
            }
        }
        let segment = |index: usize| segments.get(index).copied().unwrap_or_default().to_owned();
        (self.plural, self.name, self.subresource) = (segment(0), segment(1), segment(2));
        self.has_suffix = segments.len() > 3;
    }

    fn set_verb_from_method(&mut self, method: &str, is_watch_path: bool) {
        let is_collection = self.name.is_empty();
        let verb = match method {
            "GET" if is_watch_path => "watch",
            _ if is_watch_path => "",
            "GET" if !is_collection => "get",
            "GET" if self.query.flag("watch") == Some(true) => "watch",
            "GET" => "list",
            "POST" => "create",
            "PUT" => "update",
            "PATCH" => "patch",
            "DELETE" if is_collection => "deletecollection",
            "DELETE" => "delete",
            _ => "",
        };
        verb.clone_into(&mut self.verb);
        if is_collection && matches!(verb, "list" | "watch") {
            let selector = self.query.get("fieldSelector").unwrap_or_default();
            self.selected_name = selectors::exact_name(selector).unwrap_or_default();
        }
    }

    /// The request attributes used for authorization. Connecting to a pod needs `create`, even with the `GET`
    /// of a WebSocket.
    ///
    /// Source: kubernetes/kubernetes:pkg/registry/core/pod/rest/authorize.go `ensureAuthorizedForVerb`.
    /// Simplified: a real WebSocket also needs `get`, without which kubectl falls back to a `POST`. Before
    /// Kubernetes 1.35, it needed only `get`.
    pub(crate) fn access_attributes(&self) -> AccessAttributes<'_> {
        let connects = self.group.is_empty()
            && self.plural == "pods"
            && matches!(self.subresource.as_str(), "exec" | "attach" | "portforward");
        AccessAttributes {
            verb: if connects { "create" } else { &self.verb },
            group: &self.group,
            resource: &self.plural,
            subresource: &self.subresource,
            namespace: &self.namespace,
            name: if self.name.is_empty() { &self.selected_name } else { &self.name },
            path: &self.path,
        }
    }
}

/// Decodes `%XX`; a `%` without two hexadecimal digits stays as it is.
pub(crate) fn percent_decode(text: &str) -> String {
    percent_encoding::percent_decode_str(text).decode_utf8_lossy().into_owned()
}
