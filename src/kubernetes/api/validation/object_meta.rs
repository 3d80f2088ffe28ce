//! Validates object metadata: names, labels, annotations and finalizers.
//!
//! Source: kubernetes/apimachinery:pkg/api/validation/objectmeta.go, pkg/util/validation.

use crate::api::name_syntax::{
    LABEL_LENGTH_MAX, dns1123_label_errors, dns1123_subdomain_errors, is_label_value,
    is_qualified_name, label_key_errors, mask_trailing_dash,
};
use crate::api::{Kind, Labels, Object, ObjectMeta, OwnerReference};

use super::FieldError;
use super::networking::ip_addresses::ip_name_errors;

pub(crate) const DNS1035_ERROR: &str = "a DNS-1035 label must consist of lower case alphanumeric characters or '-', start with an alphabetic character, and end with an alphanumeric character (e.g. 'my-name',  or 'abc-123', regex used for validation is '[a-z]([-a-z0-9]*[a-z0-9])?')";
pub(crate) const LABEL_VALUE_ERROR: &str = "a valid label must be an empty string or consist of alphanumeric characters, '-', '_' or '.', and must start and end with an alphanumeric character (e.g. 'MyValue',  or 'my_value',  or '12345', regex used for validation is '(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])?')";

/// The maximum total size of an object's annotation keys and values.
/// Source: kubernetes/apimachinery:pkg/api/validation/objectmeta.go, `TotalAnnotationSizeLimitB`.
const ANNOTATIONS_BYTES_MAX: usize = 256 * 1024;

/// Kinds whose names only need to be valid path segments.
/// Source: kubernetes/kubernetes:pkg/apis/rbac/validation/validation.go, `ValidateRBACName`. A
/// ClusterTrustBundle's name contains its signer with colons and is validated separately.
/// PodDisruptionBudgets and `v1` Events have no name rule of their own.
const PATH_SEGMENT_KINDS: [Kind; 7] = [
    Kind::Event,
    Kind::PodDisruptionBudget,
    Kind::Role,
    Kind::RoleBinding,
    Kind::ClusterRole,
    Kind::ClusterRoleBinding,
    Kind::ClusterTrustBundle,
];

/// Source: kubernetes/apimachinery:pkg/api/validation/path/name.go.
pub(super) fn is_path_segment(name: &str) -> bool {
    !name.is_empty() && name != "." && name != ".." && !name.contains(['/', '%'])
}

/// Source: as above, `IsPathSegmentName`.
fn path_segment_errors(name: &str) -> Vec<String> {
    if name == "." || name == ".." {
        return vec![format!("may not be '{name}'")];
    }
    let illegal = ['/', '%'].into_iter().filter(|part| name.contains(*part));
    illegal.map(|part| format!("may not contain '{part}'")).collect()
}

pub(crate) fn check_dns_label(path: impl AsRef<str>, text: &str, errors: &mut Vec<FieldError>) {
    push_invalid_value_errors(path.as_ref(), text, &dns1123_label_errors(text), errors);
}

pub(super) fn check_dns_subdomain(path: impl AsRef<str>, text: &str, errors: &mut Vec<FieldError>) {
    push_invalid_value_errors(path.as_ref(), text, &dns1123_subdomain_errors(text), errors);
}

pub(super) fn check_path_segment(path: &str, text: &str, errors: &mut Vec<FieldError>) {
    push_invalid_value_errors(path, text, &path_segment_errors(text), errors);
}

fn push_invalid_value_errors(
    path: &str,
    text: &str,
    details: &[String],
    errors: &mut Vec<FieldError>,
) {
    errors.extend(details.iter().map(|detail| FieldError::invalid_text(path, text, detail)));
}

/// Checks the metadata of a new object.
pub(super) fn check_metadata(object: &Object, errors: &mut Vec<FieldError>) {
    let (kind, meta) = (object.kind(), object.meta());
    check_name(kind, meta, errors);
    if kind.is_namespaced() {
        if meta.namespace.is_empty() {
            errors.push(FieldError::required("metadata.namespace", ""));
        } else {
            check_dns_label("metadata.namespace", &meta.namespace, errors);
        }
    } else if !meta.namespace.is_empty() {
        errors.push(FieldError::forbidden("metadata.namespace", "not allowed on this type"));
    }
    check_common_metadata(meta, errors);
    if !matches!(kind, Kind::Custom(_)) {
        check_finalizers(meta, errors);
    }
}

/// Source: kubernetes/kubernetes:pkg/apis/core/validation/validation.go `validateKubeFinalizerName`,
/// pkg/apis/core/helper/helpers.go `standardFinalizers`.
fn check_finalizers(meta: &ObjectMeta, errors: &mut Vec<FieldError>) {
    for (index, finalizer) in meta.finalizers.iter().enumerate() {
        check_finalizer(finalizer, &|| format!("metadata.finalizers[{index}]"), errors);
    }
}

/// A finalizer must be a standard name or have a domain prefix.
pub(crate) fn check_finalizer(
    finalizer: &str,
    at: &dyn Fn() -> String,
    errors: &mut Vec<FieldError>,
) {
    let standard = ["foregroundDeletion", "kubernetes", "orphan"];
    if !finalizer.contains('/') && !standard.contains(&finalizer) {
        let detail = "name is neither a standard finalizer name nor is it fully qualified";
        errors.push(FieldError::invalid_text(at(), finalizer, detail));
    }
}

/// Validates a metadata update.
pub(super) fn check_update(meta: &ObjectMeta, stored: &ObjectMeta, errors: &mut Vec<FieldError>) {
    check_common_metadata(meta, errors);
    if stored.is_terminating() {
        let mut new = meta.finalizers.iter().filter(|name| !stored.finalizers.contains(name));
        if let Some(new) = new.next() {
            let detail = format!(
                "no new finalizers can be added if the object is being deleted, found new finalizers []string{{{new:?}}}"
            );
            errors.push(FieldError::forbidden("metadata.finalizers", &detail));
        }
    }
    check_immutable_fields(meta, stored, errors);
}

/// Rejects changes to metadata that is immutable after creation.
///
/// Source: kubernetes/apimachinery:pkg/api/validation/objectmeta.go
/// `ValidateObjectMetaAccessorUpdate`.
fn check_immutable_fields(meta: &ObjectMeta, stored: &ObjectMeta, errors: &mut Vec<FieldError>) {
    const IMMUTABLE: &str = "field is immutable";
    for (field, new, old) in
        [("name", &meta.name, &stored.name), ("namespace", &meta.namespace, &stored.namespace)]
    {
        if new != old {
            errors.push(FieldError::invalid_text(format!("metadata.{field}"), new, IMMUTABLE));
        }
    }
    if meta.uid != stored.uid {
        let uid = if meta.uid.is_unset() { String::new() } else { meta.uid.to_string() };
        errors.push(FieldError::invalid_text("metadata.uid", &uid, IMMUTABLE));
    }
    if meta.generation < stored.generation {
        let value = meta.generation.to_string();
        errors.push(FieldError::invalid("metadata.generation", value, "must not be decremented"));
    }
    for (field, new, old) in [
        ("creationTimestamp", meta.creation_timestamp, stored.creation_timestamp),
        ("deletionTimestamp", meta.deletion_timestamp, stored.deletion_timestamp),
    ] {
        if new != old {
            let value = new.map_or("null".to_owned(), |time| format!("{:?}", time.rfc3339()));
            errors.push(FieldError::invalid(format!("metadata.{field}"), value, IMMUTABLE));
        }
    }
    let grace = meta.deletion_grace_period_seconds;
    if grace != stored.deletion_grace_period_seconds {
        let value = grace.map_or("null".to_owned(), |seconds| seconds.to_string());
        errors.push(FieldError::invalid("metadata.deletionGracePeriodSeconds", value, IMMUTABLE));
    }
}

/// Source: kubernetes/apimachinery:pkg/api/validation/objectmeta.go `ValidateObjectMetaAccessor`.
fn check_name(kind: Kind, meta: &ObjectMeta, errors: &mut Vec<FieldError>) {
    let is_segment = PATH_SEGMENT_KINDS.contains(&kind);
    let validate = if matches!(kind, Kind::Service | Kind::Namespace | Kind::StatefulSet) {
        dns1123_label_errors
    } else if is_segment {
        path_segment_errors
    } else if kind == Kind::IPAddress {
        ip_name_errors
    } else {
        dns1123_subdomain_errors
    };
    let prefix = meta.generate_name.as_str();
    if !prefix.is_empty() {
        let checked = if is_segment { prefix.into() } else { mask_trailing_dash(prefix) };
        push_invalid_value_errors("metadata.generateName", prefix, &validate(&checked), errors);
    }
    if meta.name.is_empty() {
        let detail = "name or generateName is required";
        errors.push(FieldError::required("metadata.name", detail));
    } else {
        push_invalid_value_errors("metadata.name", &meta.name, &validate(&meta.name), errors);
    }
}

fn check_common_metadata(meta: &ObjectMeta, errors: &mut Vec<FieldError>) {
    check_labels(&meta.labels, "metadata.labels", errors);
    check_annotations(&meta.annotations, "metadata.annotations", errors);
    for finalizer in &meta.finalizers {
        check_label_key(finalizer, "metadata.finalizers", errors);
    }
    let has_finalizer = |name: &str| meta.finalizers.iter().any(|finalizer| finalizer == name);
    if has_finalizer("orphan") && has_finalizer("foregroundDeletion") {
        let detail = "finalizer orphan and foregroundDeletion cannot be both set";
        errors.push(FieldError::invalid_json("metadata.finalizers", &meta.finalizers, detail));
    }
    check_owners(&meta.owner_references, errors);
}

/// Source: kubernetes/apimachinery:pkg/api/validation/objectmeta.go `ValidateOwnerReferences`.
fn check_owners(owners: &[OwnerReference], errors: &mut Vec<FieldError>) {
    const PATH: &str = "metadata.ownerReferences";
    let mut controller: Option<&OwnerReference> = None;
    for (index, owner) in owners.iter().enumerate() {
        let version = owner.kind.api_version();
        let mut parts = version.rsplit('/');
        if parts.next().is_none_or(str::is_empty) || parts.count() > 1 {
            let path = format!("{PATH}[{index}].apiVersion");
            let detail = "must be <group>/<version> or <version>";
            errors.push(FieldError::invalid_text(path, version, detail));
        }
        if owner.name.is_empty() {
            let path = format!("{PATH}[{index}].name");
            errors.push(FieldError::required(path, "must not be empty"));
        }
        if owner.kind == Kind::Event {
            let detail = "/v1, Kind=Event is disallowed from being an owner";
            errors.push(FieldError::invalid_json(format!("{PATH}[{index}]"), owner, detail));
        }
        match controller {
            // The server drops duplicate references.
            Some(first) if owner.controller && first != owner => {
                let detail = format!(
                    "Only one reference can have Controller set to true. Found \"true\" in references for {}/{} and {}/{}",
                    first.kind, first.name, owner.kind, owner.name
                );
                errors.push(FieldError::invalid_json(PATH, &owners, &detail));
            }
            None if owner.controller => controller = Some(owner),
            Some(_) | None => {}
        }
    }
}

/// Checks a name like `acme.io/foo`.
///
/// Source: kubernetes/apimachinery:pkg/util/validation/validation.go, `IsDomainPrefixedPath`.
pub(super) fn check_domain_path(name: &str, path: &str, errors: &mut Vec<FieldError>) {
    const PATH: &str =
        "Invalid path (regex used for validation is '[A-Za-z0-9/\\-._~%!$&'()*+,;=:]+')";
    let is_valid = |byte: u8| byte.is_ascii_alphanumeric() || b"/-._~%!$&'()*+,;=:".contains(&byte);
    match name.split_once('/') {
        _ if name.is_empty() => errors.push(FieldError::required(path, "")),
        Some((domain, rest)) if !domain.is_empty() && !rest.is_empty() => {
            check_dns_subdomain(path, domain, errors);
            if !rest.bytes().all(is_valid) {
                errors.push(FieldError::invalid_text(path, rest, PATH));
            }
        }
        Some(_) | None => {
            let detail = "must be a domain-prefixed path (such as \"acme.io/foo\")";
            errors.push(FieldError::invalid_text(path, name, detail));
        }
    }
}

/// Checks the key of a label or annotation.
pub(crate) fn check_label_key(key: &str, path: &str, errors: &mut Vec<FieldError>) {
    let details = label_key_errors(key);
    errors.extend(details.iter().map(|detail| FieldError::invalid_text(path, key, detail)));
}

pub(super) fn check_label_value(value: &str, path: &str, errors: &mut Vec<FieldError>) {
    if value.len() > LABEL_LENGTH_MAX {
        let detail = format!("must be no more than {LABEL_LENGTH_MAX} bytes");
        errors.push(FieldError::invalid_text(path, value, &detail));
    } else if !is_label_value(value) {
        errors.push(FieldError::invalid_text(path, value, LABEL_VALUE_ERROR));
    }
}

pub(super) fn check_labels(labels: &Labels, path: &str, errors: &mut Vec<FieldError>) {
    for (key, value) in labels.iter() {
        check_label_key(key, path, errors);
        check_label_value(value, path, errors);
    }
}

/// Validates annotation keys and the total size.
pub(super) fn check_annotations(annotations: &Labels, path: &str, errors: &mut Vec<FieldError>) {
    let mut size = 0;
    for (key, value) in annotations.iter() {
        size += key.len() + value.len();
        if !is_qualified_name(key) {
            push_invalid_value_errors(
                path,
                key,
                &label_key_errors(&key.to_ascii_lowercase()),
                errors,
            );
        }
    }
    if size > ANNOTATIONS_BYTES_MAX {
        errors.push(FieldError::too_long(path, ANNOTATIONS_BYTES_MAX));
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::api::{Deployment, Namespace, Node, Pod, Service};

    fn error_paths(object: impl Into<Object>) -> Vec<String> {
        let mut errors = Vec::new();
        check_metadata(&object.into(), &mut errors);
        errors.into_iter().map(|error| error.path).collect()
    }

    #[test]
    fn name_syntax_depends_on_the_kind() {
        let meta = ObjectMeta::named;
        let ok: [String; 0] = [];
        assert_eq!(error_paths(Pod { metadata: meta("default", "web.1"), ..Pod::default() }), ok);
        let name = ["metadata.name"];
        assert_eq!(error_paths(Pod { metadata: meta("default", "Web"), ..Pod::default() }), name);
        assert_eq!(
            error_paths(Service { metadata: meta("default", "a.b"), ..Default::default() }),
            name
        );
        assert_eq!(
            error_paths(Service { metadata: meta("default", "1web"), ..Default::default() }),
            ok
        );
        assert_eq!(
            error_paths(Namespace { metadata: meta("", "a.b"), ..Namespace::default() }),
            name
        );
    }

    #[test]
    fn namespace_must_match_the_kind_scope() {
        let namespace = ["metadata.namespace"];
        let meta = ObjectMeta::named;
        assert_eq!(
            error_paths(Node { metadata: meta("default", "n1"), ..Node::default() }),
            namespace
        );
        assert_eq!(
            error_paths(Deployment { metadata: meta("", "x"), ..Deployment::default() }),
            namespace
        );
    }

    #[test]
    fn rejects_new_finalizers_on_a_terminating_object() {
        let mut stored = ObjectMeta::named("default", "web");
        stored.deletion_timestamp = Some(Default::default());
        let mut meta = stored.clone();
        meta.finalizers.push("example.com/late".into());
        let mut errors = Vec::new();
        check_update(&meta, &stored, &mut errors);
        assert_eq!(
            errors.first().map(ToString::to_string).as_deref(),
            Some(
                "metadata.finalizers: Forbidden: no new finalizers can be added if the object is being deleted, found new finalizers []string{\"example.com/late\"}"
            )
        );
    }
}
