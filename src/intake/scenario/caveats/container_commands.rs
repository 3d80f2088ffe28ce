//! Caveats for container commands whose outcome cannot be known without running them.

use super::host_volumes::Bound;
use super::impossible_mounts::Scene;
use super::missing_files::missing;
use super::network_policy_unspecified_caller::asked;
use super::object_index::Objects;
use super::predict_generated_secrets::is_made;
use super::{Caveat, Turn};
use crate::api::job::CompletionMode;
use crate::api::pod::RestartPolicy;
use crate::api::pod_env::EnvVar;
use crate::api::{Container, Kind, Object, ObjectMeta, PodSpec, Service, Str};
use crate::kernel::{OrderedSet, Span};
use crate::programs::Catalog;
use crate::programs::shell::{self, Behavior, End, Need};
use crate::wire::cri::ContainerIndex;

/// Where the pods of an Indexed Job find their number.
/// Source: kubernetes/kubernetes:pkg/controller/job/indexed_job_utils.go.
const INDEX: &str = "batch.kubernetes.io/job-completion-index";
const INDEX_VARIABLE: &str = "JOB_COMPLETION_INDEX";
/// So many pods of one Job or StatefulSet are looked at, and the last one.
const INDEXES_MAX: i32 = 4;

/// Ports of a machine that its kubelet and its kube-proxy hold.
/// Source: kubernetes/kubernetes:pkg/cluster/ports/ports.go, pkg/kubelet/apis/config/v1beta1/defaults.go.
const NODE: [i32; 4] = [10_248, 10_249, 10_250, 10_256];

/// Everything of an object's pods that could end otherwise than it is played.
pub(super) fn ends(object: &Object, spec: &PodSpec, objects: &Objects<'_>) -> Vec<Caveat> {
    let pods = pods(object, spec);
    let mut doubts = Vec::new();
    for (meta, spec) in &pods {
        let find = |kind: Kind, name: &Str| objects.named(kind, (&meta.namespace, name));
        for (own, place) in spec.init_containers.iter().chain(&*spec.containers).zip(0..) {
            let index = ContainerIndex(place);
            let given = own.with_values(&find);
            let played = spec.with_container(usize::from(place), given.clone());
            let asked: OrderedSet<String> = asked(objects.catalog, &played, index, meta)
                .into_iter()
                .map(|need| need.service)
                .collect();
            let script = with_script(objects.catalog, &given, spec, &find);
            let told = script.as_ref().map_or(own, |(_, read)| read);
            let scene = Scene { object, spec, objects, bound: &Bound::new() };
            if let Some(file) = missing(scene, told) {
                let is_init = usize::from(place) < spec.init_containers.len();
                let turn = if is_init || makes_jobs(object) { Turn::Fails } else { Turn::Ends };
                let field = format!("spec.containers[{}].args ({file})", own.name);
                doubts.push(Caveat::new(object, &field, turn));
            }
            if let Some((file, read)) = script {
                let played = spec.with_container(usize::from(place), read);
                // The run does not play such a script, so that it would not show a Service that is missing.
                let sight = |need: &Need| is_found(need, &meta.namespace, objects).then_some(true);
                for meta in with_ordinals(object, meta) {
                    let course = shell::course(objects.catalog, (&played, index), &meta, &sight);
                    doubts.extend(course.and_then(|it| ended(object, (own, &file), spec, &it)));
                }
                continue;
            }
            // Whoever waits for a Service finds it.
            let course = shell::course(objects.catalog, (&played, index), meta, &|_| Some(true));
            let ports = course.as_ref().and_then(|course| course.ports.clone()).unwrap_or_default();
            if let Some(port) = ports.iter().find(|own| spec.host_network && NODE.contains(own)) {
                let field = format!("spec.hostNetwork ({port})");
                doubts.push(Caveat::new(object, &field, Turn::Ends));
            }
            if course.is_none() && makes_jobs(object) && shell::is_server(objects.catalog, own) {
                let field = format!("spec.containers[{}].image (∞)", own.name);
                doubts.push(Caveat::new(object, &field, Turn::Fails));
            }
            doubts.extend(course.and_then(|course| doubt(object, own, &course)));
            if !asked.is_empty() && !knows_services(spec) {
                doubts.push(Caveat::new(object, "spec.dnsPolicy", Turn::Unready));
            }
            if makes_jobs(object) {
                // Elsewhere the run shows that it waits in vain.
                let names = asked.iter().filter(|name| !is_served(name, objects));
                let field = |name| format!("spec.containers[{}].command ({name})", own.name);
                doubts.extend(names.map(|name| Caveat::new(object, &field(name), Turn::Fails)));
            }
        }
    }
    doubts
}

/// The container with the text of its script in place of the file, and the file, if that comes from a
/// ConfigMap or Secret of the manifests.
pub(super) fn with_script<'o>(
    catalog: &Catalog,
    container: &Container,
    spec: &PodSpec,
    find: &dyn Fn(Kind, &Str) -> Option<&'o Object>,
) -> Option<(Str, Container)> {
    if shell::is_told_file(catalog, container) {
        return None;
    }
    let words = container.command.iter().chain(&container.args).map(Str::as_str);
    let words: Vec<&str> = words.collect();
    let file = Str::from(script_file(&words)?);
    let (kind, name, key) = source_of(&file, container, spec)?;
    let text = find(kind, name).filter(|own| !is_made(own))?.text_of(&key)?;
    let first = text.lines().next().filter(|line| line.starts_with("#!"));
    // Without a command the program of the image comes first, and the file may be its configuration.
    let is_run = !container.command.is_empty() || is_shell(words[0]) || file.ends_with(".sh");
    let is_plain = first.map_or(is_run, |line| line.split(['/', ' ']).any(is_shell));
    let command = ["sh", "-c", &text].map(Str::from).to_vec();
    is_plain.then(|| (file, Container { command, args: Vec::new(), ..container.clone() }))
}

/// The object and the key that a file of a container comes from, if a ConfigMap or Secret fills its
/// folder; without a key if they have no such file.
fn source_of<'s>(
    file: &str,
    container: &'s Container,
    spec: &'s PodSpec,
) -> Option<(Kind, &'s Str, String)> {
    let inner = |mount: &str| {
        let rest = file.strip_prefix(mount.trim_end_matches('/'))?;
        (rest.is_empty() || rest.starts_with('/')).then(|| rest.trim_matches('/').to_owned())
    };
    let mounts = container.volume_mounts.iter().filter(|own| inner(&own.mount_path).is_some());
    let mount = mounts.max_by_key(|own| own.mount_path.len())?;
    let volume = spec.volumes.iter().find(|own| own.name == mount.name)?;
    let map = volume.config_map.as_ref().map(|own| (Kind::ConfigMap, &own.name, &own.items));
    let secret = volume.secret.as_ref();
    let (kind, name, items) =
        map.or(secret.map(|own| (Kind::Secret, &own.secret_name, &own.items)))?;
    let inner = inner(&mount.mount_path).filter(|own| !own.is_empty());
    let path = inner.unwrap_or_else(|| mount.sub_path.to_string());
    let item = items.iter().find(|own| own.path == path).map(|own| own.key.to_string());
    Some((kind, name, if items.is_empty() { path } else { item.unwrap_or_default() }))
}

fn is_shell(word: &str) -> bool {
    ["ash", "bash", "dash", "sh"].contains(&word.rsplit('/').next().unwrap_or_default())
}

/// The file that a command runs: `/s/run.sh`, `sh -e /s/run.sh`, `sh -c "sh /s/run.sh"`. Options without a
/// shell before them are those of another program.
pub(super) fn script_file<'w>(words: &[&'w str]) -> Option<&'w str> {
    let mut rest = words.iter().copied().skip_while(|word| is_shell(word));
    let word = rest.next()?;
    if !word.starts_with('-') {
        return Some(word);
    }
    if !is_shell(words[0]) {
        return None;
    }
    let text = rest.next()?;
    if !word.ends_with('c') {
        return if text.starts_with('-') { None } else { Some(text) };
    }
    // Of a longer text the file is a part, and the text is read as it stands.
    let is_simple = !text.contains([';', '&', '|', '\n', '$', '(']);
    let words: Vec<&str> = text.split_whitespace().collect();
    is_simple.then(|| script_file(&words)).flatten()
}

/// What a script of the manifests comes to, if that is no good end.
fn ended(
    object: &Object,
    (container, file): (&Container, &Str),
    spec: &PodSpec,
    course: &Behavior,
) -> Option<Caveat> {
    let is_init = spec.init_containers.iter().any(|own| own.name == container.name);
    let stays = container.restart_policy.is_some()
        || !is_init && spec.restart_policy == RestartPolicy::Always;
    let End::Exits(after, code) = course.end else { return None };
    // Who runs so long and ends well is started again without a wait.
    // Source: kubernetes/kubernetes:pkg/kubelet/kubelet.go `MaxContainerBackOff`, twice of it.
    let stays = stays && (code != 0 || after < Span::mins(10));
    let turn = if stays { Turn::Ends } else { Turn::Fails };
    let field = format!("spec.containers[{}].command ({file})", container.name);
    (stays || code != 0 || course.hangs_on.is_some()).then(|| Caveat::new(object, &field, turn))
}

/// Whether the programs of a pod can look up Services.
///
/// Source: kubernetes/kubernetes:pkg/kubelet/network/dns/dns.go `getPodDNSType`.
pub(super) fn knows_services(spec: &PodSpec) -> bool {
    match spec.rest.get("dnsPolicy").and_then(|own| own.as_str()) {
        None | Some("ClusterFirst") => !spec.host_network,
        Some(policy) => policy != "Default",
    }
}

fn makes_jobs(object: &Object) -> bool {
    [Kind::Job, Kind::CronJob].contains(&object.kind())
}

/// Whether every cluster has a Service of this name, or every pod answers to it.
pub(in crate::scenario) fn is_always_there(name: &str) -> bool {
    [shell::HERE, "kubernetes", "kube-dns"].contains(&name)
}

/// Whether a Service of this name is in the manifests, or always there.
fn is_served(name: &str, objects: &Objects<'_>) -> bool {
    is_always_there(name) || objects.of_kind(Kind::Service).any(|it| it.meta().name == name)
}

/// Whether a pod in `namespace` can count on the Service that it asks for. One without an address of its own has
/// a name only while it has pods.
fn is_found(need: &Need, namespace: &str, objects: &Objects<'_>) -> bool {
    let namespace = need.namespace.as_deref().unwrap_or(namespace);
    let service = objects.named(Kind::Service, (namespace, &need.service));
    let is_sure = |own: &Object| {
        own.as_kind::<Service>().is_some_and(|own| need.answers || !own.spec.is_headless())
    };
    is_always_there(&need.service) || service.is_some_and(is_sure)
}

/// The pod `first`, or the first few and the last of a StatefulSet: a script may go by the number in its name.
fn with_ordinals(object: &Object, first: &ObjectMeta) -> Vec<ObjectMeta> {
    let Object::StatefulSet(set) = object else { return vec![first.clone()] };
    let named = |number| ObjectMeta {
        name: format!("{}-{number}", set.metadata.name).into(),
        ..first.clone()
    };
    some_of(set.spec.replicas).into_iter().map(named).collect()
}

fn doubt(object: &Object, container: &Container, course: &Behavior) -> Option<Caveat> {
    let field = format!("spec.containers[{}].command", container.name);
    if makes_jobs(object) && course.end == End::Never && container.restart_policy.is_none() {
        // A Job completes when its programs end.
        return Some(Caveat::new(object, &format!("{field} (∞)"), Turn::Fails));
    }
    match &course.hangs_on {
        Some(value) => Some(Caveat::new(object, &format!("{field} ({value})"), Turn::Fails)),
        // The pods of a Job are there to end.
        None if course.is_sure || makes_jobs(object) => None,
        None => Some(Caveat::new(object, &field, Turn::Ends)),
    }
}

/// Pods as the object makes them: one, or some of them where each has a number of its own.
fn pods(object: &Object, spec: &PodSpec) -> Vec<(ObjectMeta, PodSpec)> {
    let own = object.meta();
    let (labels, annotations) = object.template().map_or((&own.labels, &own.annotations), |it| {
        (&it.metadata.labels, &it.metadata.annotations)
    });
    let named = |name: String| ObjectMeta {
        name: name.into(),
        namespace: own.namespace.clone(),
        labels: labels.clone(),
        annotations: annotations.clone(),
        ..ObjectMeta::default()
    };
    let name = &object.meta().name;
    let job = if let Object::Job(job) = object {
        Some(&job.spec)
    } else if let Object::CronJob(own) = object {
        Some(&own.spec.job_template.spec)
    } else {
        None
    };
    if let Some(job) = job.filter(|own| own.completion_mode == CompletionMode::Indexed) {
        let of = |index| numbered((&named(format!("{name}-{index}-abcde")), spec), name, index);
        return some_of(job.completions.unwrap_or(1)).into_iter().map(of).collect();
    }
    let name = if object.kind() == Kind::Pod {
        name.to_string()
    } else if object.kind() == Kind::StatefulSet {
        format!("{name}-0")
    } else {
        format!("{name}-abcde")
    };
    vec![(named(name), spec.clone())]
}

/// The first few of so many numbers, and the last.
fn some_of(count: i32) -> Vec<i32> {
    let last = count.max(1) - 1;
    let mut indexes: Vec<i32> = (0..last.min(INDEXES_MAX)).collect();
    indexes.push(last);
    indexes
}

/// The pod of an Indexed Job with its number.
fn numbered((meta, spec): (&ObjectMeta, &PodSpec), job: &Str, index: i32) -> (ObjectMeta, PodSpec) {
    let mut meta = meta.clone();
    meta.labels = meta.labels.with(INDEX, index.to_string());
    meta.annotations = meta.annotations.with(INDEX, index.to_string());
    let mut spec = spec.clone();
    let variable =
        EnvVar { name: INDEX_VARIABLE.into(), value: index.to_string().into(), value_from: None };
    for list in [&mut spec.containers, &mut spec.init_containers] {
        let mut all = list.to_vec();
        for own in all.iter_mut().filter(|own| own.env.iter().all(|it| it.name != INDEX_VARIABLE)) {
            own.env.push(variable.clone());
        }
        *list = all.into();
    }
    spec.rest.set("hostname", Some(format!("{job}-{index}").into()));
    (meta, spec)
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn only_a_shell_or_a_path_runs_a_script() {
        let runs = |command: serde_json::Value, args: serde_json::Value| {
            let pod = json!({"metadata": {"name": "p"}, "spec": {"containers": [{"name": "c",
                "image": "x:1", "command": command, "args": args,
                "volumeMounts": [{"name": "v", "mountPath": "/s"}]}],
                "volumes": [{"name": "v", "configMap": {"name": "m"}}]}});
            let map =
                json!({"metadata": {"name": "m"}, "data": {"run": "exit 1", "run.sh": "exit 1"}});
            let read = |kind, json| Object::from_json(kind, json).expect("an object");
            let (pod, map) = (read(Kind::Pod, pod), read(Kind::ConfigMap, map));
            let spec = pod.pod_spec().expect("a pod");
            with_script(Catalog::built_in(), &spec.containers[0], spec, &|_, _| Some(&map))
                .is_some()
        };
        assert!(!runs(json!([]), json!(["-conf", "/s/run"])));
        assert!(!runs(json!([]), json!(["/s/run"])), "the image's program may read it");
        assert!(runs(json!([]), json!(["/s/run.sh"])));
        assert!(runs(json!([]), json!(["sh", "-e", "/s/run"])));
        assert!(runs(json!(["/s/run"]), json!([])));
        assert!(runs(json!(["sh", "-c"]), json!(["sh /s/run"])));
    }
}
