//! Creates a container's shell: its environment, its mounts and the files that the kubelet writes.

use std::sync::Arc;

use prova_shell::files::{Content, FileError, Inode, absolute_path};
use prova_shell::{Mount, ProcessTable, Spawn, Volume};
use serde_json::Value;

use crate::api::service::dns_service_key;
use crate::api::{Container, Kind, Pod, Service};
use crate::images::commands::{
    ContainerImage, MainProgram, ProgramHistory, ProgramRole, allow_unknown_files,
    expand_references,
};
use crate::kernel::{Shared, SimTime};
use crate::runtime::Runtime;
use crate::runtime::sandbox::Sandbox;
use crate::wire::Cx;
use crate::wire::cri::{ContainerId, ContainerIndex};

use super::log::Log;
use super::mentions;
use super::pod_processes::{ContainerSetup, ContainerShell, PodProcesses, Schedule, unix_seconds};
use super::projected_volumes::{Projection, is_projected, resource_value};
use super::running_servers::RunningServers;
use super::storage::is_storage;

/// Source: kubernetes/kubernetes:plugin/pkg/admission/serviceaccount/admission.go.
pub(super) const SERVICE_ACCOUNT_PATH: &str = "/var/run/secrets/kubernetes.io/serviceaccount";
/// Source: kubernetes/kubernetes:cmd/kubeadm/app/apis/kubeadm/v1beta4/defaults.go `DefaultClusterDNSIP`.
const DEFAULT_NAMESERVER: &str = "10.96.0.10";
/// Simplified: if there are more Services than this, a container gets environment variables only for the
/// Services that it refers to.
const MAX_LINKED_SERVICES: usize = 100;
/// The commands that can end an apparently endless loop or have an effect outside the pod. A script that
/// mentions one of them is not treated as self-contained.
const EFFECT_WORDS: &str = "break curl eval exec exit kill kubectl nc nslookup ping return set source test timeout until wget";

fn items(value: Option<&Value>) -> impl Iterator<Item = &Value> {
    value.and_then(Value::as_array).into_iter().flatten()
}

/// Source: kubernetes/kubernetes:pkg/kubelet/kubelet_pods.go `managedHostsFileContent`.
fn hosts_file(sandbox: &Sandbox, hostname: &str) -> String {
    let (spec, namespace) = (&sandbox.pod.spec, &sandbox.pod.metadata.namespace);
    let subdomain =
        spec.rest.get("subdomain").and_then(Value::as_str).filter(|name| !name.is_empty());
    let full_name = subdomain
        .map(|subdomain| format!("{hostname}.{subdomain}.{namespace}.svc.cluster.local\t"));
    let mut text = format!(
        "# Kubernetes-managed hosts file.\n127.0.0.1\tlocalhost\n::1\tlocalhost ip6-localhost ip6-loopback\n\
         fe00::0\tip6-localnet\nfe00::0\tip6-mcastprefix\nfe00::1\tip6-allnodes\nfe00::2\tip6-allrouters\n\
         {}\t{}{hostname}\n",
        sandbox.ip,
        full_name.unwrap_or_default()
    );
    for (position, alias) in items(spec.rest.get("hostAliases")).enumerate() {
        let words: Vec<&str> = alias
            .get("ip")
            .into_iter()
            .chain(items(alias.get("hostnames")))
            .filter_map(Value::as_str)
            .collect();
        let heading = if position == 0 { "\n# Entries added by HostAliases.\n" } else { "" };
        text.extend([heading, &words.join("\t"), "\n"]);
    }
    text
}

/// Builds a pod's `/etc/resolv.conf`. Returns `None` if the pod inherits the node's file, which is unknown.
///
/// Source: kubernetes/kubernetes:pkg/kubelet/network/dns/dns.go `GetPodDNS`.
fn resolv_conf(pod: &Pod, nameserver: &str) -> Option<String> {
    let domain = format!("{}.svc.cluster.local", pod.metadata.namespace);
    let (mut searches, mut servers, mut options) =
        match pod.spec.rest.get("dnsPolicy").and_then(Value::as_str) {
            Some("None") => (Vec::new(), Vec::new(), Vec::new()),
            Some("Default") => return None,
            None | Some("ClusterFirst") if pod.spec.host_network => return None,
            Some(_) | None => (
                vec![domain.as_str(), "svc.cluster.local", "cluster.local"],
                vec![nameserver],
                vec!["ndots:5".to_owned()],
            ),
        };
    searches.extend(items(pod.spec.rest.at("/dnsConfig/searches")).filter_map(Value::as_str));
    servers.extend(items(pod.spec.rest.at("/dnsConfig/nameservers")).filter_map(Value::as_str));
    for option in items(pod.spec.rest.at("/dnsConfig/options")) {
        let name = option["name"].as_str().unwrap_or_default();
        options.retain(|other| other.split(':').next() != Some(name));
        options.push(
            option["value"]
                .as_str()
                .map_or_else(|| name.to_owned(), |value| format!("{name}:{value}")),
        );
    }
    let lines = [
        ("search", searches.join(" ")),
        ("nameserver", servers.join("\nnameserver ")),
        ("options", options.join(" ")),
    ];
    Some(
        lines
            .iter()
            .filter(|(_, text)| !text.is_empty())
            .flat_map(|(key, text)| [*key, " ", text, "\n"])
            .collect(),
    )
}

/// Whether an inline script has no effects that are visible outside its pod.
fn is_self_contained(pod: &Pod, argv: &[String]) -> bool {
    let containers = pod.spec.init_containers.iter().chain(&*pod.spec.containers);
    let mut probes = containers
        .flat_map(|container| container.readiness_probe.iter().chain(&container.liveness_probe));
    let has_volumes = !pod.spec.volumes.is_empty();
    mentions(argv, "tail while")
        && !probes.any(|probe| probe.exec.is_some() || probe.http_get.is_some() && has_volumes)
        && !mentions(argv, EFFECT_WORDS)
        && argv.iter().all(|word| {
            let mut conditions = word.split("while ").skip(1);
            !(word.starts_with('-') && word.contains('e'))
                && conditions.all(|rest| {
                    ["true", ":", "sleep"].iter().any(|always| rest.starts_with(always))
                })
        })
}

impl Runtime {
    /// Creates a container's shell and file system. Returns `None` if the container is not running.
    pub(super) fn create_shell(&mut self, cx: &mut Cx<'_>, id: ContainerId) -> Option<()> {
        let process = self.containers.get(&id)?.clone();
        let (since, sandbox) =
            (process.running_since()?, self.sandboxes.get(&process.sandbox)?.clone());
        let (config, index) = (self.config.clone(), process.index);
        let image = ContainerImage::new(&config.catalog, &sandbox.pod, index)?;
        let resolved = self.with_downward_api(&sandbox, image.container());
        let launch = image.launch(&resolved, &self.linked_services(&sandbox.pod, &resolved, since));
        let (program, spawn) = (process.main_program(image), &launch.spawn);
        let mut pod = self.processes.pods.remove(&process.sandbox).unwrap_or_default();
        let mut mounts = self.mount_own_files(&mut pod, (&sandbox, index, image), program, since);
        self.mount_volumes(&mut pod, (&sandbox, index, image), spawn, since, &mut mounts);
        let (mut table, mut schedule) = (ProcessTable::new(), Schedule::default());
        if program == MainProgram::Script {
            launch.start(&mut table, spawn.clone());
            schedule.is_self_contained = !pod.volume_indexes.keys().any(|name| is_storage(name))
                && is_self_contained(&sandbox.pod, &spawn.argv);
        } else {
            table.spawn_opaque(spawn.argv.clone());
        }
        schedule.wake_by(cx.now());
        let model = self.model_without_command(&sandbox.pod, index);
        // If the container's script is not executed, as in a container from a cluster dump, assume that it
        // may have installed programs.
        let mut history = ProgramHistory::default();
        history.has_prepared =
            program == MainProgram::Unknown && image.main_program() == MainProgram::Script;
        let setup = Arc::new(ContainerSetup {
            pod: sandbox.pod.clone(),
            index,
            launch,
            role: ProgramRole {
                runs_for: model.runs_for,
                stops_after: model.stops_after,
                stop_code: model.stop_code,
            },
            mounts,
            user: image.user(),
            hostname: image.hostname(),
            flavour: image.flavour(),
            dialect: image.dialect(history),
            is_sleep: program == MainProgram::Sleep,
        });
        let shell = ContainerShell {
            setup,
            table,
            log: Shared::new(Log::new(since, (&config.catalog, image), &process)),
            schedule,
            handlers: Vec::new(),
            history,
            servers: RunningServers::default(),
            is_signalled: false,
            last_request: None,
            failed_hosts: Vec::new(),
            has_guessed_variable: false,
            crash: None,
        };
        pod.containers.insert(id, shell);
        self.processes.pods.insert(process.sandbox, pod);
        Some(())
    }

    /// Resolves the downward API environment variables that depend on the node, and drops optional variables
    /// whose ConfigMap or Secret key is missing.
    fn with_downward_api(&self, sandbox: &Sandbox, original: &Container) -> Container {
        let (mut container, spec) = (original.clone(), &sandbox.pod.spec);
        container.env.retain_mut(|variable| {
            let Some(from) = variable.value_from.clone() else { return true };
            let value = match from.field_ref.as_ref().map(|selector| selector.field_path.as_str()) {
                Some("status.podIP" | "status.podIPs") => Some(sandbox.ip.clone()),
                Some("status.hostIP" | "status.hostIPs") => Some(self.machine.address.clone()),
                Some("spec.serviceAccountName") => Some(spec.service_account_name.clone()),
                Some(_) | None => from.resource_field_ref.as_ref().and_then(|field| {
                    resource_value(&self.machine, spec, Some(original), field).map(Into::into)
                }),
            };
            if let Some(value) = value {
                (variable.value, variable.value_from) = (value, None);
            }
            let key = from.config_map_key_ref.as_ref().or(from.secret_key_ref.as_ref());
            key.is_none_or(|selector| selector.optional != Some(true))
        });
        container
    }

    /// The Services for which a container that started at `since` has environment variables.
    ///
    /// Source: kubernetes/kubernetes:pkg/kubelet/kubelet_pods.go `getServiceEnvVarMap`.
    /// Simplified: a Service is omitted if it was deleted before the container's shell was first used.
    fn linked_services(
        &self,
        pod: &Pod,
        container: &Container,
        since: SimTime,
    ) -> Vec<Arc<Service>> {
        let has_links = pod.spec.rest.get("enableServiceLinks") != Some(&Value::Bool(false));
        let words = container
            .command
            .iter()
            .chain(&container.args)
            .chain(container.env.iter().map(|variable| &variable.value));
        let mut services = Vec::new();
        for service in self.rules.services().map(|rules| &rules.service) {
            let meta = &service.metadata;
            let is_mentioned = || {
                let name = meta.name.to_ascii_uppercase().replace('-', "_");
                words.clone().any(|word| word.contains(&name))
            };
            if meta.namespace == "default" && meta.name == "kubernetes" {
                services.insert(0, service.clone());
            } else if has_links
                && meta.namespace == pod.metadata.namespace
                && !(service.spec.cluster_ip.is_empty() || service.spec.is_headless())
                && meta
                    .creation_timestamp
                    .is_none_or(|created| created.is_past() || created.0 <= since)
                && (services.len() < MAX_LINKED_SERVICES || is_mentioned())
            {
                services.push(service.clone());
            }
        }
        services
    }

    /// Mounts a fresh root file system, the termination message file and `/dev/shm`.
    fn mount_own_files(
        &self,
        pod: &mut PodProcesses,
        (sandbox, index, image): Target<'_>,
        program: MainProgram,
        since: SimTime,
    ) -> Vec<Mount> {
        let (mtime, hostname) = (unix_seconds(since), image.hostname());
        let mut root = image.root_volume(mtime);
        let dns = self.rules.get(&dns_service_key());
        let resolver = resolv_conf(
            &sandbox.pod,
            dns.map_or(DEFAULT_NAMESERVER, |rules| &rules.service.spec.cluster_ip),
        );
        let files = [
            ("etc/hostname", Some(format!("{hostname}\n"))),
            ("etc/hosts", Some(hosts_file(sandbox, &hostname))),
            ("etc/resolv.conf", resolver),
        ];
        for (path, text) in files {
            let inode = text
                .map_or(Inode::new(Content::ImageFile, 0o644), |text| Inode::file(text.as_bytes()));
            root.insert(path, Inode { mtime, ..inode });
        }
        root.remove("var/run/secrets");
        if program == MainProgram::Unknown {
            allow_unknown_files(&mut root, "", 0, false);
        }
        let name = format!("root/{}", index.0);
        let mounts =
            image.mount_root(&mut root, pod.replace_volume(&name, Volume::default()), mtime);
        pod.replace_volume(&name, root);
        mounts
    }

    /// Source: kubernetes/kubernetes:pkg/kubelet/kubelet_pods.go `makeMounts`.
    fn mount_volumes(
        &mut self,
        pod: &mut PodProcesses,
        (sandbox, index, image): Target<'_>,
        spawn: &Spawn,
        since: SimTime,
        mounts: &mut Vec<Mount>,
    ) {
        const AUTOMOUNT: &str = "automountServiceAccountToken";
        let (spec, mtime) = (&sandbox.pod.spec, unix_seconds(since));
        let account = pod.objects.iter().find(|object| object.kind() == Kind::ServiceAccount);
        let automount = spec.rest.get(AUTOMOUNT).and_then(Value::as_bool);
        if automount.or_else(|| account?.to_json()[AUTOMOUNT].as_bool()) != Some(false) {
            let files =
                Projection { machine: &self.machine, pod: &sandbox.pod, objects: &[], mtime }
                    .service_account();
            let volume = pod.replace_volume(&format!("token/{}", index.0), files);
            mounts.push(Mount {
                path: SERVICE_ACCOUNT_PATH.to_owned(),
                volume,
                sub_path: String::new(),
                read_only: true,
            });
        }
        for (number, mount) in image.container().volume_mounts.iter().enumerate() {
            let Some(position) = spec.volumes.iter().position(|volume| volume.name == mount.name)
            else {
                continue;
            };
            let mut volume = self.open_volume(pod, &sandbox.pod, position, mtime);
            let sub_path = match image.field(&format!("volumeMounts/{number}/subPathExpr")).as_str()
            {
                Some(text) => expand_sub_path(text, &spawn.env),
                None => mount.sub_path.to_string(),
            };
            let sub_path = absolute_path("/", &sub_path).trim_matches('/').to_owned();
            let is_projected = is_projected(spec, position);
            if is_projected && !sub_path.is_empty() {
                // A `subPath` mount keeps the file that was there when its container started.
                volume = pod.replace_volume(
                    &format!("subPath/{}/{number}", index.0),
                    pod.volumes[volume].clone(),
                );
            }
            create_sub_path(&mut pod.volumes[volume], &sub_path);
            let read_only = is_projected || spec.is_declared_read_only(mount);
            let path = absolute_path("/", &mount.mount_path);
            mounts.retain(|other| other.path != path);
            mounts.push(Mount { path, volume, sub_path, read_only });
        }
        // Simplified: an image's `VOLUME` is mounted only where it hides a volume of the pod.
        for path in self.image_volumes(&image.container().image) {
            let is_above = |mount: &Mount| path.starts_with(&format!("{}/", mount.path));
            if mounts.iter().any(is_above) && mounts.iter().all(|mount| mount.path != path) {
                let root = Inode { mtime, ..Inode::new(Content::ImageDirectory, 0o777) };
                let name = format!("image/{}{path}", index.0);
                let volume = pod.replace_volume(&name, Volume::new(root));
                mounts.push(Mount { path, volume, sub_path: String::new(), read_only: false });
            }
        }
    }

    /// The paths that an image declares with `VOLUME`.
    pub fn image_volumes(&self, image: &str) -> Vec<String> {
        self.config.catalog.image_volumes(image)
    }
}

/// The container that is being set up.
type Target<'a> = (&'a Sandbox, ContainerIndex, ContainerImage<'a>);

/// Expands a `subPathExpr`. It stays as written if the result would be too long for a path.
fn expand_sub_path(text: &str, env: &[(String, String)]) -> String {
    let expanded = expand_references(text, &|name| {
        env.iter().rfind(|(other, _)| other == name).map(|(_, value)| Some(value.clone()))
    });
    let path = expanded.filter(|path| path.len() <= prova_shell::limits::MAX_PATH_BYTES);
    path.unwrap_or_else(|| text.to_owned())
}

/// Creates a missing `subPath` as a directory with the permissions of the volume's root.
fn create_sub_path(volume: &mut Volume, path: &str) {
    if volume.get(path) == Err(FileError::NotFound)
        && let Ok(root) = volume.get("").cloned()
    {
        volume.insert(path, root);
    }
}
