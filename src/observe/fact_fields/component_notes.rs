//! The fields of facts that come from the notes of components.

use crate::api::{Kind, Str};
use crate::cluster::Directory;
use crate::kernel::KernelNote;
use crate::wire::Note;
use crate::wire::etcd::member_number;
use crate::wire::manual_deployment_messages::ManualAction;
use crate::wire::observer_notes::{Denial, RaftNote, RaftRole, RequestLost, RequestNote};

use super::{FactFields, cloud_machines, etcd_restore_losses, network_rules};

/// What a component has noted; none for what only other views show.
pub(super) fn noted(note: &Note, directory: &Directory) -> Option<FactFields> {
    Some(match note {
        Note::Kernel(kernel) => return kernel_note(*kernel, directory),
        Note::Raft(RaftNote::Role { member, term, role, leader }) => FactFields::new("raft.role")
            .with("member", member_name(*member))
            .with("term", term)
            .with("role", role_name(*role))
            .with("leader", if *leader == 0 { Str::new() } else { member_name(*leader) }),
        Note::Decision(decision) => FactFields::of("scheduler.decision", Kind::Pod, &decision.pod)
            .with("node", decision.node.clone().unwrap_or_default())
            .with("filtered", decision.filtered.len())
            .with("scored", decision.scored.len())
            .with("message", &decision.message),
        Note::Leading { lease, identity, leads } => FactFields::new("lease.leader")
            .with("lease", lease)
            .with("identity", identity)
            .with("leads", leads),
        Note::Rules { node, service, endpoints } => {
            FactFields::of("proxy.rules", Kind::Service, service)
                .with("node", node)
                .with("endpoints", endpoints)
        }
        Note::Files { pod, volume, source: (kind, key) } => {
            let source = format!("{}/{}", kind.name().to_ascii_lowercase(), key.name);
            FactFields::of("pod.files", Kind::Pod, pod)
                .with("volume", volume)
                .with("source", source)
        }
        Note::Waits { pod, container, service, barred } => {
            let told = FactFields::of("pod.waits", Kind::Pod, pod)
                .with("container", container)
                .with("service", &service.name);
            network_rules::barred_by(told, barred.as_deref())
        }
        Note::Request(request) => {
            let told = FactFields::of("request.lost", Kind::Service, request.told_of())
                .with("client", &request.client)
                .with("pod", request.pod.as_ref().map(ToString::to_string).unwrap_or_default())
                .with("node", asked(request, directory))
                .with("reason", request.lost.map_or("", lost_name));
            network_rules::barred_by(
                network_rules::led_by(told, request.led.as_deref()),
                request.barred.as_deref(),
            )
        }
        Note::Kubectl { command, outcome } => typed(command, outcome.as_ref()),
        Note::Hand(hand) => FactFields::new(hand_name(hand.what))
            .with("machine", &hand.machine)
            .with("container", &hand.container)
            .with("count", hand.count),
        Note::Machine(it) => cloud_machines::told(it),
        Note::EvictionRefused { pod, why } => {
            FactFields::of("pod.held", Kind::Pod, pod).with("message", why)
        }
        Note::Denied(denial) => denied(denial),
        Note::Warned(text) => FactFields::new("access.warned").with("message", text),
        Note::Fault { name, target, .. } => {
            FactFields::new("fault").with("name", name).with("target", target)
        }
        Note::Restored(it) => etcd_restore_losses::told(it),
        Note::Bookmark(name) => FactFields::new("bookmark").with("name", name),
        Note::Raft(_)
        | Note::Applied(_)
        | Note::Call(_)
        | Note::Audited(_)
        | Note::Hop(_)
        | Note::Wrote { .. }
        | Note::EtcdClient(_)
        | Note::Because(_) => return None,
    })
}

/// The name of the etcd member with a Raft id.
fn member_name(id: u64) -> Str {
    format!("etcd-{}", member_number(id)).into()
}

/// A command, or what came of it.
fn typed(command: &Str, outcome: Option<&Result<Str, Str>>) -> FactFields {
    let told = FactFields::new("kubectl").with("command", command);
    match outcome {
        None => told,
        Some(Ok(text)) => told.with("answer", text),
        Some(Err(text)) => told.with("error", text),
    }
}

/// Who was turned away, and what the server knows of it.
fn denied(denial: &Denial) -> FactFields {
    let told = FactFields::new("access.denied")
        .with("user", &denial.user)
        .with("code", denial.reason.code())
        .with("message", &denial.log);
    if denial.by_password {
        return told.with("shown", "password");
    }
    if denial.enough.is_empty() {
        return told;
    }
    told.with("rules", denial.rules.len()).with("enough", &denial.enough)
}

/// What was done or found by hand, in a word.
fn hand_name(what: ManualAction) -> &'static str {
    match what {
        ManualAction::SetUp => "hand.set-up",
        ManualAction::FirstTable => "hand.first-table",
        ManualAction::Started => "hand.started",
        ManualAction::Copied => "hand.copied",
        ManualAction::FoundDown => "hand.found-down",
        ManualAction::FoundSilent => "hand.found-silent",
        ManualAction::FoundMoved => "hand.found-moved",
        ManualAction::Slept => "hand.slept",
        ManualAction::Woke => "hand.woke",
        ManualAction::Script => "hand.script",
        ManualAction::Forgotten => "hand.forgotten",
    }
}

/// The machine that was asked for a Service.
fn asked(request: &RequestNote, directory: &Directory) -> Str {
    let machine = request.asked.and_then(|slot| directory.machine_of(slot));
    machine.map(|machine| machine.name.clone()).unwrap_or_default()
}

fn kernel_note(note: KernelNote, directory: &Directory) -> Option<FactFields> {
    let (what, slot) = match note {
        KernelNote::Crashed(slot) => ("process.crashed", slot),
        KernelNote::Restarted(slot) => ("process.started", slot),
        KernelNote::Paused(slot) => ("process.paused", slot),
        KernelNote::Resumed(slot) => ("process.resumed", slot),
        KernelNote::Lost { .. } | KernelNote::Held { .. } => return None,
    };
    Some(FactFields::new(what).with("process", directory.name(slot)))
}

/// A role as the Raft paper names it.
#[must_use]
pub fn role_name(role: RaftRole) -> &'static str {
    match role {
        RaftRole::Follower => "follower",
        RaftRole::PreCandidate => "pre-candidate",
        RaftRole::Candidate => "candidate",
        RaftRole::Leader => "leader",
    }
}

/// Why a request was lost, in a word.
#[must_use]
pub fn lost_name(why: RequestLost) -> &'static str {
    match why {
        RequestLost::NoEndpoint => "no-endpoint",
        RequestLost::Refused => "refused",
        RequestLost::TimedOut => "timed-out",
        RequestLost::Closed => "closed",
        RequestLost::Pending => "pending",
        RequestLost::NoName => "no-name",
        RequestLost::Leaves => "leaves",
        RequestLost::NoRule => "no-rule",
        RequestLost::Unavailable => "unavailable",
        RequestLost::BadBackend => "bad-backend",
        RequestLost::NoDns => "no-dns",
    }
}
