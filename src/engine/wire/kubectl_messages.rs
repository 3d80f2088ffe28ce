//! Messages to kubectl: commands to run, and the API server's responses.
//!
//! kubectl has no special powers: every command becomes the calls
//! that the real kubectl makes.

use std::fmt;
use std::sync::Arc;

use crate::api::{Kind, Object, ObjectKey, ResourceList, Str, Taint};
use crate::kernel::{Digest, Slot, Span};

use super::api::{ApiReply, ClientTimer};
use super::credentials::{Login, TokenRequest};
use super::etcd::EtcdRequest;
use super::etcdctl_commands::EtcdctlRequest;

/// The inbox of kubectl.
#[derive(Clone, Debug)]
pub enum KubectlIn {
    /// From the API server or the balancer.
    Api(ApiReply),
    /// A timer of the API client (see `client`).
    Client(ClientTimer),
    /// From outside: do this.
    Do(Box<Command>),
    /// For the loads on etcd, whose clients run on the same machine.
    #[doc(hidden)]
    EtcdLoad(super::etcd_load_messages::LoadIn),
    /// A command that waits goes on (a drain).
    Retry(u64),
    /// `etcdctl` has waited long enough.
    GiveUp(u64),
}

/// A command, as one would type it.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Command {
    /// `kubectl apply -f`: create what is missing, change what differs.
    Apply(Vec<Object>),
    /// `kubectl delete`
    Delete {
        /// Which kind.
        kind: Kind,
        /// Which object.
        key: ObjectKey,
        /// `--grace-period` \[s\]; unset means the object's own.
        grace_period_seconds: Option<i64>,
    },
    /// `kubectl scale`
    Scale {
        /// Deployment or ReplicaSet.
        kind: Kind,
        /// Which one.
        key: ObjectKey,
        /// How many.
        replicas: i32,
    },
    /// `kubectl set image`
    SetImage {
        /// Which Deployment, StatefulSet or DaemonSet.
        of: (Kind, ObjectKey),
        /// Which container; empty means all.
        container: Str,
        /// The new image.
        image: Str,
    },
    /// `kubectl rollout undo`
    RolloutUndo {
        /// Which Deployment.
        deployment: ObjectKey,
        /// `--to-revision`; 0 means the one before.
        revision: i64,
    },
    /// `kubectl rollout pause` and `resume`
    RolloutPause {
        /// Which Deployment.
        deployment: ObjectKey,
        /// Pause or resume.
        paused: bool,
    },
    /// `kubectl rollout restart`
    RolloutRestart {
        /// Which Deployment, StatefulSet or DaemonSet.
        of: (Kind, ObjectKey),
    },
    /// `kubectl create job NAME-manual --from=cronjob/NAME`
    CreateJob {
        /// Which CronJob.
        from: ObjectKey,
    },
    /// `kubectl cordon` and `uncordon`
    Cordon {
        /// Which node.
        node: Str,
        /// Cordon or uncordon.
        unschedulable: bool,
    },
    /// `kubectl drain`: cordon, then evict every pod
    Drain {
        /// Which node.
        node: Str,
        /// What else was typed.
        flags: DrainFlags,
    },
    /// `kubectl taint`
    Taint {
        /// Which node.
        node: Str,
        /// The taint.
        taint: Taint,
        /// Put on or take off.
        on: bool,
    },
    /// `kubectl label`
    Label {
        /// Which kind.
        kind: Kind,
        /// Which object.
        key: ObjectKey,
        /// Which label.
        label: Str,
        /// The value; none removes it.
        value: Option<Str>,
    },
    /// `kubectl config use-context`: the next commands come from somebody else.
    UseContext {
        /// The name in the certificate.
        user: Str,
        /// The groups in the certificate.
        groups: Vec<Str>,
    },
    /// `kubectl patch pod … --subresource resize`
    Resize {
        /// Which pod.
        pod: ObjectKey,
        /// Which container; empty for all together.
        container: Str,
        /// Whether that is a sidecar, which stands in `initContainers`.
        is_sidecar: bool,
        /// What it asks for; what is not named stays.
        requests: ResourceList,
        /// What it may use; what is not named stays.
        limits: ResourceList,
    },
    /// `kubectl config set-credentials` and `use-context`: the next commands show this.
    SignIn {
        /// The name in the list of known users.
        user: Str,
        /// The groups in his certificate.
        groups: Vec<Str>,
        /// What is shown.
        login: Arc<Login>,
    },
    /// `kubectl create token`: the next commands show a token of a service account, if whoever typed so
    /// far may have one.
    CreateToken {
        /// The account.
        account: ObjectKey,
        /// Which token.
        request: TokenRequest,
    },
    /// `kubectl get -o json | kubectl replace -f -`: written back as it was.
    Replace {
        /// Which kind.
        kind: Kind,
        /// Which object.
        key: ObjectKey,
    },
    /// `etcdctl`: one command, to the first of these members that answers.
    EtcdctlAt {
        /// The words behind `etcdctl`.
        text: Str,
        /// Where the members live, and their names.
        endpoints: Vec<(Slot, Str)>,
        /// What is asked.
        request: Box<EtcdctlRequest>,
    },
    /// `etcdctl`: one request to one member.
    Etcdctl {
        /// The words behind `etcdctl`.
        text: Str,
        /// Where the member lives.
        to: Slot,
        /// What it is asked.
        request: Box<EtcdRequest>,
    },
    /// A program that lists all objects of a kind again and again.
    Flood(Flood),
}

/// A careless program: it lists everything, and as soon as it has it, again.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Flood {
    /// As whom it calls.
    pub user: Str,
    /// What it lists.
    pub kind: Kind,
    /// So many lists are under way at one time.
    pub at_once: u32,
    /// For how long.
    pub lasting: Span,
}

/// The flags of `kubectl drain`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct DrainFlags {
    /// `--ignore-daemonsets`: the pods of DaemonSets stay, and are no reason to stop.
    pub ignore_daemonsets: bool,
    /// `--force`: pods that nobody manages go, too, and do not come back.
    pub force: bool,
    /// `--delete-emptydir-data`: pods go with the data that lies only on this node.
    pub delete_emptydir_data: bool,
    /// `--disable-eviction`: pods are deleted, and no budget is asked.
    pub disable_eviction: bool,
    /// `--grace-period` \[s\]; unset means each pod's own.
    pub grace_period_seconds: Option<i64>,
    /// `--timeout`; unset means for ever.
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
        flags.iter().filter(|(on, _)| *on).try_for_each(|(_, text)| f.write_str(text))?;
        if let Some(seconds) = self.grace_period_seconds {
            write!(f, " --grace-period={seconds}")?;
        }
        self.timeout.map_or(Ok(()), |span| write!(f, " --timeout={}s", span.as_secs()))
    }
}

/// The strategic merge patch of new resources for a container in `list`.
fn resize_patch(
    (list, container): (&str, &str),
    requests: &ResourceList,
    limits: &ResourceList,
) -> String {
    let amounts = |list: &ResourceList| -> String {
        let pairs = list.iter().map(|(name, amount)| format!("\"{name}\":\"{amount}\""));
        pairs.collect::<Vec<_>>().join(",")
    };
    let both = [("requests", requests), ("limits", limits)];
    let stated = both.iter().filter(|(_, own)| !own.is_empty());
    let both = stated.map(|(field, own)| format!("\"{field}\":{{{}}}", amounts(own)));
    let resources = both.collect::<Vec<_>>().join(",");
    if container.is_empty() {
        return format!("{{\"spec\":{{\"resources\":{{{resources}}}}}}}");
    }
    format!(
        "{{\"spec\":{{\"{list}\":[{{\"name\":\"{container}\",\"resources\":{{{resources}}}}}]}}}}"
    )
}

fn apply_line(f: &mut fmt::Formatter<'_>, objects: &[Object]) -> fmt::Result {
    write!(f, "kubectl apply -f -")?;
    match objects {
        [one] => {
            write!(f, "  # {}/{}", one.kind().name().to_ascii_lowercase(), one.meta().name)
        }
        many => write!(f, "  # {} objects", many.len()),
    }
}

fn grace_period_flags(f: &mut fmt::Formatter<'_>, seconds: Option<i64>) -> fmt::Result {
    match seconds {
        // Without `--force`, kubectl sends 1 in place of 0.
        // Source: kubernetes/kubectl:pkg/cmd/delete/delete.go `Complete`.
        Some(0) => f.write_str(" --grace-period=0 --force"),
        Some(seconds) => write!(f, " --grace-period={seconds}"),
        None => Ok(()),
    }
}

impl fmt::Display for Command {
    /// The command line of the real kubectl.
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
            Command::Apply(objects) => apply_line(f, objects),
            Command::Delete { kind, key, grace_period_seconds } => {
                write!(f, "kubectl delete {} {}", lower(kind), name(key))?;
                grace_period_flags(f, *grace_period_seconds)
            }
            Command::Scale { kind, key, replicas } => {
                write!(f, "kubectl scale {} {} --replicas={replicas}", lower(kind), name(key))
            }
            Command::SetImage { of: (kind, key), container, image } => {
                let container = if container.is_empty() { "*" } else { container.as_str() };
                write!(f, "kubectl set image {} {} {container}={image}", lower(kind), name(key))
            }
            Command::Resize { pod, container, is_sidecar, requests, limits } => {
                let list = if *is_sidecar { "initContainers" } else { "containers" };
                write!(f, "kubectl patch pod {} --subresource resize --patch '", name(pod))?;
                write!(f, "{}'", resize_patch((list, container), requests, limits))
            }
            Command::RolloutUndo { deployment, revision: 0 } => {
                write!(f, "kubectl rollout undo deployment {}", name(deployment))
            }
            Command::RolloutUndo { deployment, revision } => {
                let name = name(deployment);
                write!(f, "kubectl rollout undo deployment {name} --to-revision={revision}")
            }
            Command::RolloutPause { deployment, paused } => {
                let verb = if *paused { "pause" } else { "resume" };
                write!(f, "kubectl rollout {verb} deployment {}", name(deployment))
            }
            Command::RolloutRestart { of: (kind, key) } => {
                write!(f, "kubectl rollout restart {} {}", lower(kind), name(key))
            }
            Command::CreateJob { from } => {
                let own = ObjectKey::new(from.namespace.clone(), format!("{}-manual", from.name));
                write!(f, "kubectl create job {} --from=cronjob/{}", name(&own), from.name)
            }
            Command::Cordon { node, unschedulable } => {
                write!(f, "kubectl {} {node}", if *unschedulable { "cordon" } else { "uncordon" })
            }
            Command::Drain { node, flags } => write!(f, "kubectl drain {node}{flags}"),
            Command::Taint { node, taint, on } => tainted(f, (node, taint), *on),
            Command::Label { kind, key, label, value } => {
                let value = value.as_ref().map_or("-".to_owned(), |value| format!("={value}"));
                write!(f, "kubectl label {} {} {label}{value}", lower(kind), name(key))
            }
            Command::Flood(flood) => flooded(f, flood),
            Command::Etcdctl { text, .. } | Command::EtcdctlAt { text, .. } => {
                write!(f, "etcdctl {text}")
            }
            Command::Replace { kind, key } => {
                let (kind, name) = (lower(kind), name(key));
                write!(f, "kubectl get {kind} {name} -o json | kubectl replace -f -")
            }
            Command::UseContext { user, groups } => {
                write!(f, "kubectl config use-context {user}")?;
                if groups.is_empty() { Ok(()) } else { write!(f, "  # {}", groups.join(", ")) }
            }
            Command::SignIn { user, login, .. } => login.typed(f, user),
            Command::CreateToken { account, request } => request.typed(f, account),
        }
    }
}

fn flooded(f: &mut fmt::Formatter<'_>, flood: &Flood) -> fmt::Result {
    let Flood { user, kind, at_once, lasting } = flood;
    let (kind, seconds) = (kind.plural(), lasting.as_secs());
    write!(f, "timeout {seconds} watch -n 0 kubectl get {kind} -A --as={user}  # × {at_once}")
}

fn tainted(f: &mut fmt::Formatter<'_>, (node, taint): (&Str, &Taint), on: bool) -> fmt::Result {
    let Taint { key, value, effect, .. } = taint;
    let (equals, minus) = (if value.is_empty() { "" } else { "=" }, if on { "" } else { "-" });
    write!(f, "kubectl taint node {node} {key}{equals}{value}:{}{minus}", effect.name())
}

impl KubectlIn {
    /// The message's name, as traces and diagrams show it.
    #[must_use]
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

    /// Folds what tells this message from another.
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
    fn a_sidecar_is_resized_where_it_stands() {
        let line = |is_sidecar| {
            let command = Command::Resize {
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
