//! Rewrites two versions of an object so that corresponding fields have the same path.

use serde_json::Value;

use crate::solution_rules::object_fields::ObjectFields;

const POD_SPECS: [&str; 3] =
    ["/spec/jobTemplate/spec/template/spec", "/spec/template/spec", "/spec"];
/// The security settings that a container inherits from its pod.
const INHERITED: [&str; 3] = ["runAsNonRoot", "runAsUser", "seccompProfile"];

/// Aligns two versions of an object: each list entry in the new version gets its index from the old version.
pub(super) fn align(old: &ObjectFields, new: &ObjectFields) -> (ObjectFields, ObjectFields) {
    let (mut earlier, mut later) = (old.source.to_json(), new.source.to_json());
    align_lists(&earlier, &mut later, "");
    for object in [&mut earlier, &mut later] {
        let has_containers =
            |path: &&str| object.pointer(path).is_some_and(|spec| spec["containers"].is_array());
        if let Some(spec) =
            POD_SPECS.into_iter().find(has_containers).and_then(|path| object.pointer_mut(path))
        {
            normalize_pod(spec);
        }
    }
    (old.with_fields(earlier), new.with_fields(later))
}

fn align_lists(old: &Value, new: &mut Value, key: &str) {
    if let Some(fields) = new.as_object_mut() {
        fields.iter_mut().for_each(|(key, value)| align_lists(&old[key], value, key));
    }
    let Some((old, new)) =
        old.as_array().zip(new.as_array_mut()).filter(|_| !["command", "args"].contains(&key))
    else {
        return;
    };
    let identity =
        |entry: &Value| entry.get("mountPath").or(entry.get("name")).unwrap_or(entry).clone();
    let mut rest = std::mem::take(new);
    let mut take = |entry: &Value| {
        Some(rest.remove(rest.iter().position(|other| identity(other) == identity(entry))?))
    };
    let matched: Vec<Option<Value>> = old.iter().map(&mut take).collect();
    // Pair each unmatched old entry with the next unmatched new entry, as a rename or an edit. In `env` and
    // `volumeMounts`, treat it as removed instead.
    let (mut rest, is_named) = (rest.into_iter(), ["env", "volumeMounts"].contains(&key));
    new.extend(
        matched
            .into_iter()
            .map(|entry| entry.or_else(|| (!is_named).then(|| rest.next())?).unwrap_or_default()),
    );
    new.extend(rest);
    old.iter().zip(new).for_each(|(old, new)| align_lists(old, new, ""));
}

/// Copies the inherited pod security settings into each container, and replaces the volume name in each mount
/// with the volume's index.
fn normalize_pod(spec: &mut Value) {
    let volumes = spec["volumes"].as_array().cloned().unwrap_or_default();
    let context = spec.get_mut("securityContext").and_then(Value::as_object_mut);
    let inherited =
        context.map(|context| INHERITED.map(|key| context.remove_entry(key))).unwrap_or_default();
    for list in ["containers", "initContainers"] {
        let containers = spec.get_mut(list).and_then(Value::as_array_mut).into_iter().flatten();
        for container in containers.filter(|container| container.is_object()) {
            for (key, value) in inherited.iter().flatten() {
                if container["securityContext"][key].is_null() {
                    container["securityContext"][key] = value.clone();
                }
            }
            for mount in container
                .get_mut("volumeMounts")
                .and_then(Value::as_array_mut)
                .into_iter()
                .flatten()
            {
                let index = volumes.iter().position(|volume| volume["name"] == mount["name"]);
                let Some(index) = index.filter(|_| mount.is_object()) else { continue };
                mount["name"] = format!("volumes[{index}]").into();
                // These volume types are always mounted read-only.
                if ["configMap", "projected", "secret"]
                    .iter()
                    .any(|source| volumes[index].get(source).is_some())
                {
                    mount["readOnly"] = Value::Null;
                }
            }
        }
    }
}
