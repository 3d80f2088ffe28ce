//! The files of volumes that the kubelet fills: ConfigMaps, Secrets and the downward API.
//!
//! Simplified: downward API files are updated immediately, not at the pod's next sync.

use prova_engine::api::pod_volumes::VolumeMount;
use prova_engine::api::{Container, Kind, Labels, Object, ObjectKey};
use serde_json::Value;

use super::command_inputs;
use super::exec::ExecContext;
use super::files::FileContents;
use crate::etcd_reads::{self, EtcdReader};

/// Source: kubernetes/kubernetes:plugin/pkg/admission/serviceaccount/admission.go.
pub(super) const SERVICE_ACCOUNT: &str = "/var/run/secrets/kubernetes.io/serviceaccount";

/// Returns the files that the admission controller mounts at [`SERVICE_ACCOUNT`], unless automounting is
/// disabled.
pub(super) fn service_account_files(context: &ExecContext<'_>) -> Option<FileContents> {
    const FIELD: &str = "automountServiceAccountToken";
    let (spec, namespace) = (&context.pod.spec, context.pod.metadata.namespace.as_str());
    let from_account = || {
        let key = ObjectKey::new(namespace, spec.service_account_name.as_str());
        EtcdReader::new(context.env).get(Kind::ServiceAccount, &key)?.to_json()[FIELD].as_bool()
    };
    let is_mounted = spec.rest.get(FIELD).and_then(Value::as_bool).or_else(from_account);
    let files = [("ca.crt", None), ("namespace", Some(namespace.to_owned())), ("token", None)];
    let files = files.into_iter().map(|(name, text)| (name.to_owned(), text));
    (is_mounted != Some(false)).then(|| files.collect())
}

/// The files in a mount's volume, by relative path, or `None` if unknown.
pub(super) fn volume_files(
    context: &ExecContext<'_>,
    container: &Container,
    mount: &VolumeMount,
) -> Option<FileContents> {
    let pod = EtcdReader::new(context.env).get(Kind::Pod, &context.pod.metadata.key())?.to_json();
    let volumes = pod["spec"]["volumes"].as_array()?;
    let volume = volumes.iter().find(|volume| volume["name"] == mount.name.as_str())?;
    let projected = volume["projected"]["sources"].as_array();
    let mut files = FileContents::new();
    for source in projected.map_or(std::slice::from_ref(volume), Vec::as_slice) {
        if let Some(from) = source.get("configMap") {
            files.extend(files_from_object(context, mount, Kind::ConfigMap, from)?);
        } else if let Some(from) = source.get("secret") {
            files.extend(files_from_object(context, mount, Kind::Secret, from)?);
        } else if let Some(from) = source.get("downwardAPI") {
            for item in from["items"].as_array().into_iter().flatten() {
                files.insert(
                    item["path"].as_str()?.to_owned(),
                    downward_api_value(context, container, item),
                );
            }
        } else {
            files.insert(source["serviceAccountToken"]["path"].as_str()?.to_owned(), None);
        }
    }
    Some(files)
}

fn files_from_object(
    context: &ExecContext<'_>,
    mount: &VolumeMount,
    kind: Kind,
    source: &Value,
) -> Option<FileContents> {
    let name = source["name"].as_str().or(source["secretName"].as_str())?;
    let Some(object) = mounted_object(context, mount, kind, name)? else {
        return Some(FileContents::new());
    };
    let json = object.to_json();
    let maps = ["data", "binaryData", "stringData"].map(|field| json[field].as_object());
    let keys: Vec<&str> =
        maps.into_iter().flatten().flat_map(|map| map.keys()).map(String::as_str).collect();
    let file = |key: &str, path: &str| (path.to_owned(), object.text_of(key));
    let Some(items) = source["items"].as_array().filter(|items| !items.is_empty()) else {
        return Some(keys.into_iter().map(|key| file(key, key)).collect());
    };
    let items = items.iter().filter_map(|item| item["key"].as_str().zip(item["path"].as_str()));
    Some(items.filter(|(key, _)| keys.contains(key)).map(|(key, path)| file(key, path)).collect())
}

/// The version of an object that is visible in a mount. `None` if unknown, `Some(None)` for a missing
/// optional object.
fn mounted_object(
    context: &ExecContext<'_>,
    mount: &VolumeMount,
    kind: Kind,
    name: &str,
) -> Option<Option<Object>> {
    let (store, pod) = (EtcdReader::new(context.env), context.pod);
    let key = ObjectKey::new(pod.metadata.namespace.as_str(), name);
    let version = context.env.sim.world().mounted_resource_version(pod, &mount.name, (kind, name));
    let revision = match version {
        Some(0) => return Some(None),
        Some(version) => i64::try_from(version).ok()?,
        None => store.revision,
    };
    let mut pair = store.key_value_at(kind, &key, revision)?;
    if !mount.sub_path.is_empty() && pair.version > 1 {
        // A `subPath` mount keeps the file that was there when its container started.
        // Simplified: if the container has never restarted, the pod's creation time is used as the
        // container's start time.
        let created =
            store.key_value_at(Kind::Pod, &pod.metadata.key(), store.revision)?.create_revision;
        let is_known = context.inputs.run.attempt == 0 || pair.mod_revision < created;
        pair = store.key_value_at(kind, &key, created).filter(|_| is_known)?;
    }
    etcd_reads::decode_object(pair).map(Some)
}

/// Source: kubernetes/kubernetes:pkg/fieldpath/fieldpath.go `ExtractFieldPathAsString`.
fn downward_api_value(
    context: &ExecContext<'_>,
    container: &Container,
    item: &Value,
) -> Option<String> {
    let meta = &context.pod.metadata;
    let Some(path) = item["fieldRef"]["fieldPath"].as_str() else {
        let field = serde_json::from_value(item["resourceFieldRef"].clone()).ok()?;
        return command_inputs::resource_field_value(&context.pod.spec, container, &field);
    };
    let lines = |map: &Labels| {
        let lines = map.iter().map(|(key, value)| format!("{key}={:?}", value.as_str()));
        lines.collect::<Vec<String>>().join("\n")
    };
    let value =
        |map: &Labels, key: &str| map.get(key).map(|value| value.to_string()).unwrap_or_default();
    match path.strip_suffix("']").and_then(|rest| rest.split_once("['")).unwrap_or((path, "")) {
        ("metadata.name", _) => Some(meta.name.to_string()),
        ("metadata.namespace", _) => Some(meta.namespace.to_string()),
        ("metadata.uid", _) => Some(meta.uid.to_string()),
        ("metadata.labels", "") => Some(lines(&meta.labels)),
        ("metadata.annotations", "") => Some(lines(&meta.annotations)),
        ("metadata.labels", key) => Some(value(&meta.labels, key)),
        ("metadata.annotations", key) => Some(value(&meta.annotations, key)),
        _ => None,
    }
}
