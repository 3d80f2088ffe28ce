//! Messages to kubectl: commands to run, and the API server's responses.
//!
//! kubectl is an ordinary API client: each command sends the same requests as the real kubectl.

use std::fmt;
use std::sync::Arc;

use crate::kernel::{Digest, Slot, Span};
use prova_api::{Kind, Object, ObjectKey, ResourceList, Str, Taint};

use crate::api::{ApiReply, ClientTimer};
use crate::credentials::{Login, TokenRequest};
use crate::etcd::EtcdRequest;
use crate::etcdctl_commands::EtcdctlRequest;

/// A message to kubectl.
#[derive(Clone, Debug)]
pub enum KubectlIn {
    /// A reply from the API server or its load balancer.
    Api(ApiReply),
    /// A timer of the API client (see `client`).
    Client(ClientTimer),
    /// Run a command injected by the simulation.
    Do(Box<KubectlCommand>),
    /// A message for the etcd load generator, whose clients run on the same machine as kubectl.
    EtcdLoad(crate::etcd_load_messages::EtcdLoadMessage),
    /// Resume a waiting command (a drain).
    Retry(u64),
    /// An `etcdctl` command timed out.
    GiveUp(u64),
}

/// A kubectl or etcdctl command.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum KubectlCommand {
    /// `kubectl apply -f`, which creates missing objects and updates those that differ from the manifest.
    Apply(Vec<Object>),
    /// `kubectl delete`
    Delete {
        kind: Kind,
        key: ObjectKey,
        /// `--grace-period`; `None` uses the object's default.
        grace_period_seconds: Option<i64>,
    },
    /// `kubectl scale`
    Scale {
        /// Deployment or ReplicaSet.
        kind: Kind,
        key: ObjectKey,
        replicas: i32,
    },
    /// `kubectl set image`
    SetImage {
        /// The target Deployment, StatefulSet or DaemonSet.
        of: (Kind, ObjectKey),
        /// The container name; empty means all containers.
        container: Str,
        image: Str,
    },
    /// `kubectl rollout undo`
    RolloutUndo {
        deployment: ObjectKey,
        /// `--to-revision`; 0 means the previous revision.
        revision: i64,
    },
    /// `kubectl rollout pause` and `resume`
    RolloutPause { deployment: ObjectKey, paused: bool },
    /// `kubectl rollout restart`
    RolloutRestart {
        /// The target Deployment, StatefulSet or DaemonSet.
        of: (Kind, ObjectKey),
    },
    /// `kubectl create job NAME-manual --from=cronjob/NAME`
    CreateJob { from: ObjectKey },
    /// `kubectl cordon` and `uncordon`
    Cordon { node: Str, unschedulable: bool },
    /// `kubectl drain`: cordon, then evict every pod
    Drain { node: Str, flags: DrainFlags },
    /// `kubectl taint`
    Taint {
        node: Str,
        taint: Taint,
        /// Whether to add or remove the taint.
        on: bool,
    },
    /// `kubectl label`
    Label {
        kind: Kind,
        key: ObjectKey,
        label: Str,
        /// The label value, or `None` to remove the label.
        value: Option<Str>,
    },
    /// `kubectl config use-context`: runs later commands as another user.
    UseContext {
        /// The name in the certificate.
        user: Str,
        /// The groups in the certificate.
        groups: Vec<Str>,
    },
    /// `kubectl patch pod … --subresource resize`
    Resize {
        pod: ObjectKey,
        /// The container name; empty for pod-level resources.
        container: Str,
        /// Whether the container is a sidecar, listed in `initContainers`.
        is_sidecar: bool,
        /// The new requests. Unlisted resources are unchanged.
        requests: ResourceList,
        /// The new limits. Unlisted resources are unchanged.
        limits: ResourceList,
    },
    /// `kubectl config set-credentials` and `use-context`: later commands use these credentials.
    SignIn {
        /// The user name in the kubeconfig.
        user: Str,
        /// The groups in the user's certificate.
        groups: Vec<Str>,
        login: Arc<Login>,
    },
    /// `kubectl create token`: later commands use a ServiceAccount token, if the current user may create one.
    CreateToken { account: ObjectKey, request: TokenRequest },
    /// `kubectl get -o json | kubectl replace -f -`: rewrites the object unchanged.
    Replace { kind: Kind, key: ObjectKey },
    /// Sends an `etcdctl` command to the first of these members that responds.
    EtcdctlAt {
        /// The `etcdctl` arguments.
        text: Str,
        /// The slot and name of each member.
        endpoints: Vec<(Slot, Str)>,
        request: Box<EtcdctlRequest>,
    },
    /// Runs an `etcdctl` command that sends a single request to one etcd member.
    Etcdctl {
        /// The `etcdctl` arguments.
        text: Str,
        /// The member's slot.
        to: Slot,
        request: Box<EtcdRequest>,
    },
    /// Repeatedly list all objects of a kind.
    Flood(ListFlood),
}

/// A misbehaving client that sends LIST requests in a tight loop.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct ListFlood {
    pub user: Str,
    pub kind: Kind,
    /// The number of concurrent requests.
    pub at_once: u32,
    /// The duration of the flood.
    pub lasting: Span,
}

/// The flags of `kubectl drain`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct DrainFlags {
    /// `--ignore-daemonsets`: skip DaemonSet pods instead of failing.
    pub ignore_daemonsets: bool,
    /// `--force`: also evict pods without a controller. They are not recreated.
    pub force: bool,
    /// `--delete-emptydir-data`: also evict pods with emptyDir volumes, losing their data.
    pub delete_emptydir_data: bool,
    /// `--disable-eviction`: delete pods directly, bypassing PodDisruptionBudgets.
    pub disable_eviction: bool,
    /// `--grace-period`; `None` uses each pod's default.
    pub grace_period_seconds: Option<i64>,
    /// `--timeout`; `None` waits forever.
    pub timeout: Option<Span>,
}

impl fmt::Display for DrainFlags {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let flags = [
            (self.ignore_daemonsets, " --ignore-daemonsets"),
            (self.force, " --force"),
            (self.delete_emptydir_data, " --delete-emptydir-data"),
            (self.disable_eviction, " --disable-eviction"),
        ];
        flags.iter().filter(|(enabled, _)| *enabled).try_for_each(|(_, text)| f.write_str(text))?;
        if let Some(seconds) = self.grace_period_seconds {
            write!(f, " --grace-period={seconds}")?;
        }
        self.timeout.map_or(Ok(()), |span| write!(f, " --timeout={}s", span.as_secs()))
    }
}

/// Builds the strategic merge patch that updates the resources of a container in `list`.
fn resize_patch(
    (list, container): (&str, &str),
    requests: &ResourceList,
    limits: &ResourceList,
) -> String {
    let amounts = |list: &ResourceList| -> String {
        let pairs = list.iter().map(|(name, amount)| format!("\"{name}\":\"{amount}\""));
        pairs.collect::<Vec<_>>().join(",")
    };
    let fields = [("requests", requests), ("limits", limits)];
    let non_empty = fields.iter().filter(|(_, list)| !list.is_empty());
    let fields = non_empty.map(|(field, list)| format!("\"{field}\":{{{}}}", amounts(list)));
    let resources = fields.collect::<Vec<_>>().join(",");
    if container.is_empty() {
        return format!("{{\"spec\":{{\"resources\":{{{resources}}}}}}}");
    }
    format!(
        "{{\"spec\":{{\"{list}\":[{{\"name\":\"{container}\",\"resources\":{{{resources}}}}}]}}}}"
    )
}

fn write_apply_command(f: &mut fmt::Formatter<'_>, objects: &[Object]) -> fmt::Result {
    write!(f, "kubectl apply -f -")?;
    match objects {
        [object] => {
            write!(f, "  # {}/{}", object.kind().name().to_ascii_lowercase(), object.meta().name)
        }
        objects => write!(f, "  # {} objects", objects.len()),
    }
}

fn write_grace_period_flags(f: &mut fmt::Formatter<'_>, seconds: Option<i64>) -> fmt::Result {
    match seconds {
        // Without `--force`, kubectl sends 1 in place of 0.
        // Source: kubernetes/kubectl:pkg/cmd/delete/delete.go `Complete`.
        Some(0) => f.write_str(" --grace-period=0 --force"),
        Some(seconds) => write!(f, " --grace-period={seconds}"),
        None => Ok(()),
    }
}

impl fmt::Display for KubectlCommand {
    /// Formats the command as the equivalent kubectl command line.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let lower = |kind: &Kind| kind.name().to_ascii_lowercase();
        let name = |key: &ObjectKey| -> String {
            if key.namespace.is_empty() || key.namespace == "default" {
                key.name.to_string()
            } else {
                format!("{} -n {}", key.name, key.namespace)
            }
        };
        match self {
            KubectlCommand::Apply(objects) => write_apply_command(f, objects),
            KubectlCommand::Delete { kind, key, grace_period_seconds } => {
                write!(f, "kubectl delete {} {}", lower(kind), name(key))?;
                write_grace_period_flags(f, *grace_period_seconds)
            }
            KubectlCommand::Scale { kind, key, replicas } => {
                write!(f, "kubectl scale {} {} --replicas={replicas}", lower(kind), name(key))
            }
            KubectlCommand::SetImage { of: (kind, key), container, image } => {
                let container = if container.is_empty() { "*" } else { container.as_str() };
                write!(f, "kubectl set image {} {} {container}={image}", lower(kind), name(key))
            }
            KubectlCommand::Resize { pod, container, is_sidecar, requests, limits } => {
                let list = if *is_sidecar { "initContainers" } else { "containers" };
                write!(f, "kubectl patch pod {} --subresource resize --patch '", name(pod))?;
                write!(f, "{}'", resize_patch((list, container), requests, limits))
            }
            KubectlCommand::RolloutUndo { deployment, revision: 0 } => {
                write!(f, "kubectl rollout undo deployment {}", name(deployment))
            }
            KubectlCommand::RolloutUndo { deployment, revision } => {
                let name = name(deployment);
                write!(f, "kubectl rollout undo deployment {name} --to-revision={revision}")
            }
            KubectlCommand::RolloutPause { deployment, paused } => {
                let verb = if *paused { "pause" } else { "resume" };
                write!(f, "kubectl rollout {verb} deployment {}", name(deployment))
            }
            KubectlCommand::RolloutRestart { of: (kind, key) } => {
                write!(f, "kubectl rollout restart {} {}", lower(kind), name(key))
            }
            KubectlCommand::CreateJob { from } => {
                let job = ObjectKey::new(from.namespace.clone(), format!("{}-manual", from.name));
                write!(f, "kubectl create job {} --from=cronjob/{}", name(&job), from.name)
            }
            KubectlCommand::Cordon { node, unschedulable } => {
                write!(f, "kubectl {} {node}", if *unschedulable { "cordon" } else { "uncordon" })
            }
            KubectlCommand::Drain { node, flags } => write!(f, "kubectl drain {node}{flags}"),
            KubectlCommand::Taint { node, taint, on } => write_taint_command(f, (node, taint), *on),
            KubectlCommand::Label { kind, key, label, value } => {
                let value = value.as_ref().map_or("-".to_owned(), |value| format!("={value}"));
                write!(f, "kubectl label {} {} {label}{value}", lower(kind), name(key))
            }
            KubectlCommand::Flood(flood) => write_flood_command(f, flood),
            KubectlCommand::Etcdctl { text, .. } | KubectlCommand::EtcdctlAt { text, .. } => {
                write!(f, "etcdctl {text}")
            }
            KubectlCommand::Replace { kind, key } => {
                let (kind, name) = (lower(kind), name(key));
                write!(f, "kubectl get {kind} {name} -o json | kubectl replace -f -")
            }
            KubectlCommand::UseContext { user, groups } => {
                write!(f, "kubectl config use-context {user}")?;
                if groups.is_empty() { Ok(()) } else { write!(f, "  # {}", groups.join(", ")) }
            }
            KubectlCommand::SignIn { user, login, .. } => login.write_kubectl_command(f, user),
            KubectlCommand::CreateToken { account, request } => {
                request.write_kubectl_command(f, account)
            }
        }
    }
}

fn write_flood_command(f: &mut fmt::Formatter<'_>, flood: &ListFlood) -> fmt::Result {
    let ListFlood { user, kind, at_once, lasting: duration } = flood;
    let (kind, seconds) = (kind.plural(), duration.as_secs());
    write!(f, "timeout {seconds} watch -n 0 kubectl get {kind} -A --as={user}  # × {at_once}")
}

fn write_taint_command(
    f: &mut fmt::Formatter<'_>,
    (node, taint): (&Str, &Taint),
    enabled: bool,
) -> fmt::Result {
    let Taint { key, value, effect, .. } = taint;
    let (equals, minus) = (if value.is_empty() { "" } else { "=" }, if enabled { "" } else { "-" });
    write!(f, "kubectl taint node {node} {key}{equals}{value}:{}{minus}", effect.name())
}

impl KubectlIn {
    /// The message name shown in traces and diagrams.
    pub fn label(&self) -> &'static str {
        match self {
            KubectlIn::Api(reply) => reply.label(),
            KubectlIn::Client(_) => "ClientTimer",
            KubectlIn::Do(_) => "kubectl",
            KubectlIn::EtcdLoad(_) => "EtcdLoad",
            KubectlIn::Retry(_) => "Retry",
            KubectlIn::GiveUp(_) => "GiveUp",
        }
    }

    /// Adds this message to the run digest.
    pub fn digest(&self, digest: &mut Digest) {
        match self {
            KubectlIn::Api(reply) => reply.digest(digest),
            KubectlIn::Client(timer) => timer.digest(digest),
            KubectlIn::Do(command) => digest.fold_content(command),
            KubectlIn::EtcdLoad(message) => message.digest(digest),
            KubectlIn::Retry(job) => digest.fold(job << 8 | 0x31),
            KubectlIn::GiveUp(command) => digest.fold(command << 8 | 0x32),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn sidecar_resize_patches_init_containers() {
        let line = |is_sidecar| {
            let command = KubectlCommand::Resize {
                pod: ObjectKey::new("default", "a"),
                container: "log".into(),
                is_sidecar,
                requests: ResourceList::default(),
                limits: ResourceList::default(),
            };
            command.to_string()
        };
        assert!(line(true).contains("\"initContainers\":[{\"name\":\"log\""), "{}", line(true));
        assert!(line(false).contains("{\"containers\":[{\"name\":\"log\""), "{}", line(false));
    }
}
