//! Reads the objects of an incident's cluster in a normalized form, so that rules check what a workload does
//! and not how it is written.

use serde_json::Value;

use crate::api::Kind;
use crate::runner::Run;

use super::object_fields::{ObjectFields, flatten_user_objects, parse_path};
use super::object_rules::find_same_object;

const CONTAINERS: &str = "/spec/template/spec/containers";
const CRON_JOB_CONTAINERS: &str = "/spec/jobTemplate/spec/template/spec/containers";

/// Returns the user's objects. Containers that exist in `earlier` keep their index, although a strategic
/// merge patch inserts a new container first.
pub(crate) fn stored_objects(run: &Run, earlier: &[ObjectFields]) -> Vec<ObjectFields> {
    let everything = run.seen().into_iter().flat_map(|observation| observation.model.everything());
    let mut objects = flatten_user_objects(everything);
    let limit_ranges: Vec<Value> = objects
        .iter()
        .filter(|object| object.kind == Kind::LimitRange)
        .map(|object| object.source.to_json())
        .collect();
    for workload in objects.iter_mut().filter(|object| object.source.template().is_some()) {
        let pointer = if workload.kind == Kind::CronJob { CRON_JOB_CONTAINERS } else { CONTAINERS };
        let mut json = workload.source.to_json();
        let Some(containers) = json.pointer_mut(pointer).and_then(Value::as_array_mut) else {
            continue;
        };
        if let Some(old) = find_same_object(workload, earlier) {
            let old = old.source.to_json();
            let old = old.pointer(pointer).and_then(Value::as_array).map_or(&[][..], Vec::as_slice);
            containers.sort_by_key(|new| {
                old.iter().position(|old| old["name"] == new["name"]).unwrap_or(old.len())
            });
        }
        let namespace = workload.key.namespace.as_str();
        let defaults: Vec<&Value> = limit_ranges
            .iter()
            .filter(|range| range["metadata"]["namespace"] == namespace)
            .flat_map(|range| range["spec"]["limits"].as_array().into_iter().flatten())
            .collect();
        let mut implied = Vec::new();
        for (index, container) in containers.iter().enumerate() {
            let prefix = format!("{}[{index}]", pointer.replace('/', "."));
            let fields = implied_resources(container, &defaults).into_iter();
            let fields = fields.chain(implied_http_probes(container));
            implied
                .extend(fields.map(|(path, value)| (parse_path(&(prefix.clone() + &path)), value)));
        }
        // The deprecated `serviceAccount` applies if `serviceAccountName` is absent.
        let pod = pointer.trim_end_matches("/containers");
        let account = json.pointer(&format!("{pod}/serviceAccount")).cloned();
        let path = parse_path(&format!("{}.serviceAccountName", pod.replace('/', ".")));
        implied.extend(account.map(|account| (path, account)));
        *workload = workload.with_fields(json);
        for (path, value) in
            implied.into_iter().filter(|(path, _)| !workload.values.contains_key(path))
        {
            workload.implied.entry(path).or_insert(value);
        }
    }
    objects
}

/// The resources that a container gets implicitly: a limit is also the default request, and a LimitRange
/// provides the remaining values. Earlier entries take precedence.
fn implied_resources(container: &Value, defaults: &[&Value]) -> Vec<(String, Value)> {
    let sources = [("requests", &container["resources"]["limits"])].into_iter().chain(
        defaults
            .iter()
            .flat_map(|item| [("limits", &item["default"]), ("requests", &item["defaultRequest"])]),
    );
    let mut fields = Vec::new();
    for (list, amounts) in sources {
        for (name, amount) in amounts.as_object().into_iter().flatten() {
            fields.push((format!(".resources.{list}['{name}']"), amount.clone()));
        }
    }
    fields
}

/// Converts each exec probe that only fetches a page from its own pod into the equivalent HTTP probe.
fn implied_http_probes(container: &Value) -> Vec<(String, Value)> {
    let fields =
        ["livenessProbe", "readinessProbe", "startupProbe"].into_iter().filter_map(|probe| {
            let command = container[probe]["exec"]["command"].as_array()?;
            let words: Vec<&str> = command.iter().filter_map(Value::as_str).collect();
            let (port, path) = match words[..] {
                ["sh" | "/bin/sh", "-c", script] => {
                    local_request(&script.split_whitespace().collect::<Vec<_>>())
                }
                _ => local_request(&words),
            }?;
            Some([
                (format!(".{probe}.httpGet.port"), port.into()),
                (format!(".{probe}.httpGet.path"), path.into()),
            ])
        });
    fields.flatten().collect()
}

/// The port and path that a single `wget` or `curl -f` requests. Without `-f`, curl succeeds on any status.
fn local_request(words: &[&str]) -> Option<(u16, String)> {
    let is_fail_option = |word: &&str| {
        *word == "--fail" || !word.starts_with("--") && word.starts_with('-') && word.contains('f')
    };
    let reports_status = match *words.first()? {
        "wget" => true,
        "curl" => words.iter().any(is_fail_option),
        _ => false,
    };
    let is_single_command = !words.iter().any(|word| word.contains([';', '|', '&']));
    let address =
        words.iter().filter(|_| reports_status && is_single_command).find_map(|word| {
            let url = word.trim_start_matches("http://");
            url.strip_prefix("localhost:").or(url.strip_prefix("127.0.0.1:"))
        })?;
    let (port, path) = address.split_once('/').unwrap_or((address, ""));
    Some((port.parse().ok()?, format!("/{path}")))
}
