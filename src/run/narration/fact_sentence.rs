//! Describes one fact in one sentence.

use crate::api::Kind;
use crate::api::ObjectKey;
use crate::observe::FactFields;
use crate::observe::Observation;
use crate::texts::Key as _;
use crate::texts::Lang;
use crate::texts::narration::Narration;

use super::client_names::client_name;
use super::etcd_restore_losses;
use super::fault_target;
use super::severity_levels::Tone;

/// A fact's sentence with its mood.
pub fn one_sentence(told: &FactFields, lang: Lang) -> (Tone, String) {
    if told.what == "fault" {
        return fault_target::sentence(field(told, "name"), field(told, "target"), lang);
    }
    if told.what == "etcd.restored" {
        return etcd_restore_losses::sentence(told, lang);
    }
    let (tone, key) = key_of(told);
    if key == Narration::Unknown {
        return (Tone::Faint, unknown(told, lang));
    }
    (tone, key.fill(lang, &args(told, lang)))
}

/// The value called `name`; empty when there is none.
pub fn field<'t>(told: &'t FactFields, name: &str) -> &'t str {
    told.field(name).unwrap_or_default()
}

/// Mood and sentence for the word of a fact.
fn key_of(told: &FactFields) -> (Tone, Narration) {
    match told.what {
        "object.created" if told.field("owner").is_some() => (Tone::Faint, Narration::CreatedBy),
        "object.created" => (Tone::Faint, Narration::Created),
        "object.changed" => (Tone::Faint, Narration::Changed),
        "object.columns" => (Tone::Faint, Narration::Columns),
        "object.deleted" => (Tone::Neutral, Narration::Deleted),
        "object.terminating" => (Tone::Neutral, Narration::Terminating),
        "object.scaled" => (Tone::Neutral, Narration::Scaled),
        "deployment.template" => (Tone::Neutral, Narration::NewTemplate),
        "deployment.progress" => (Tone::Faint, Narration::Rollout),
        "endpoints.ready" => (Tone::Neutral, Narration::EndpointsChanged),
        "lease.holder" => (Tone::Faint, Narration::LeaseHolder),
        "bookmark" => (Tone::Mark, Narration::Bookmark),
        "event" => event(told),
        _ => of_pod_or_node(told)
            .or_else(|| of_process(told))
            .unwrap_or((Tone::Faint, Narration::Unknown)),
    }
}

fn event(told: &FactFields) -> (Tone, Narration) {
    let tone = if field(told, "type") == "Warning" { Tone::Warning } else { Tone::Faint };
    let once = matches!(field(told, "count"), "" | "0" | "1");
    (tone, if once { Narration::EventTold } else { Narration::EventMany })
}

fn of_pod_or_node(told: &FactFields) -> Option<(Tone, Narration)> {
    let is = |name: &str, value: &str| field(told, name) == value;
    Some(match told.what {
        "pod.bound" => (Tone::Faint, Narration::PodBound),
        "pod.failed" => (Tone::Bad, Narration::PodFailed),
        "pod.phase" if is("to", "Running") => (Tone::Good, Narration::PodPhase),
        "pod.phase" if is("to", "Failed") => (Tone::Bad, Narration::PodPhase),
        "pod.phase" => (Tone::Neutral, Narration::PodPhase),
        "pod.ready" if is("ready", "true") => (Tone::Good, Narration::PodReady),
        "pod.ready" => (Tone::Warning, Narration::PodUnready),
        "pod.unschedulable" => (Tone::Warning, Narration::PodUnschedulable),
        "pod.restarted" => (Tone::Warning, Narration::PodRestarted),
        "pod.files" => (Tone::Neutral, Narration::PodFiles),
        "pod.waits" if told.field("policy").is_some() => (Tone::Warning, Narration::PodBarred),
        "pod.waits" => (Tone::Warning, Narration::PodWaits),
        "pod.held" => (Tone::Warning, Narration::PodHeld),
        "budget.counted" => (Tone::Faint, Narration::BudgetCounted),
        "quota.used" => (Tone::Faint, Narration::QuotaUsed),
        "node.ready" if is("status", "True") => (Tone::Good, Narration::NodeReady),
        "node.ready" => (Tone::Bad, Narration::NodeNotReady),
        "node.pressure" if is("holds", "true") => (Tone::Bad, Narration::NodeShort),
        "node.pressure" => (Tone::Good, Narration::NodeRelieved),
        "node.tainted" => (Tone::Warning, Narration::NodeTainted),
        "node.untainted" => (Tone::Neutral, Narration::NodeUntainted),
        "node.cordoned" if is("cordoned", "true") => (Tone::Neutral, Narration::NodeCordoned),
        "node.cordoned" => (Tone::Neutral, Narration::NodeUncordoned),
        _ => return None,
    })
}

fn of_process(told: &FactFields) -> Option<(Tone, Narration)> {
    let has = |name: &str| told.field(name).is_some();
    Some(match told.what {
        "raft.role" if field(told, "role") == "leader" => (Tone::Lead, Narration::Elected),
        "raft.role" if field(told, "role") == "candidate" => (Tone::Neutral, Narration::Candidate),
        "raft.role" => (Tone::Faint, Narration::RaftRole),
        "lease.leader" if field(told, "leads") == "true" => (Tone::Lead, Narration::Leading),
        "lease.leader" => (Tone::Warning, Narration::LeadingLost),
        "scheduler.decision" if field(told, "node").is_empty() => {
            (Tone::Warning, Narration::Undecided)
        }
        "scheduler.decision" => (Tone::Faint, Narration::Decided),
        "proxy.rules" => (Tone::Faint, Narration::Rules),
        "request.lost" if !field(told, "pod").is_empty() => (Tone::Bad, Narration::RequestLostPod),
        "request.lost" if !field(told, "node").is_empty() => {
            (Tone::Bad, Narration::RequestLostNode)
        }
        "request.lost" => (Tone::Bad, Narration::RequestLost),
        "kubectl" if has("error") => (Tone::Bad, Narration::CommandFailed),
        "kubectl" if has("answer") => (Tone::Faint, Narration::Answer),
        "kubectl" => (Tone::Act, Narration::Command),
        "access.denied" if has("shown") => (Tone::Faint, Narration::DeniedPassword),
        "access.denied" if has("enough") => (Tone::Faint, Narration::DeniedRights),
        "access.denied" => (Tone::Faint, Narration::DeniedUnknown),
        "access.warned" => (Tone::Warning, Narration::Warned),
        "hand.set-up" => (Tone::Act, Narration::HandSetUp),
        "hand.first-table" => (Tone::Act, Narration::HandFirstTable),
        "hand.started" => (Tone::Act, Narration::HandStarted),
        "hand.copied" => (Tone::Act, Narration::HandCopied),
        "hand.found-down" if field(told, "count") != "1" => {
            (Tone::Warning, Narration::HandFoundMany)
        }
        "hand.found-down" => (Tone::Warning, Narration::HandFoundDown),
        "hand.found-silent" => (Tone::Bad, Narration::HandFoundSilent),
        "hand.found-moved" => (Tone::Warning, Narration::HandFoundMoved),
        "hand.slept" => (Tone::Neutral, Narration::HandSlept),
        "hand.woke" => (Tone::Neutral, Narration::HandWoke),
        "hand.script" => (Tone::Good, Narration::HandScript),
        "hand.forgotten" => (Tone::Bad, Narration::HandForgotten),
        "machine.ordered" => (Tone::Act, Narration::MachineOrdered),
        "machine.booted" => (Tone::Good, Narration::MachineBooted),
        "machine.returned" => (Tone::Neutral, Narration::MachineReturned),
        "machine.exhausted" => (Tone::Bad, Narration::MachineExhausted),
        "process.crashed" => (Tone::Bad, Narration::ProcessCrashed),
        "process.started" => (Tone::Good, Narration::ProcessStarted),
        "process.paused" => (Tone::Bad, Narration::ProcessPaused),
        "process.resumed" => (Tone::Good, Narration::ProcessResumed),
        _ => return None,
    })
}

/// What fills the holes: the fact's own values, with those put into words that have some.
fn args(told: &FactFields, lang: Lang) -> Vec<(&str, String)> {
    let node = Kind::Node;
    let mut args: Vec<(&str, String)> = Vec::new();
    if let Some((kind, key)) = &told.object {
        let name = if *kind == node { "node" } else { "object" };
        args.push((name, if *kind == node { key.name.to_string() } else { object(*kind, key) }));
        args.push(("object", object(*kind, key)));
    }
    for (name, value) in &told.fields {
        let (name, value) = match *name {
            "grace_s" => ("grace", value.clone()),
            "role" if value == "follower" => ("role", Narration::Follower.text(lang).to_owned()),
            "role" if value == "pre-candidate" => {
                ("role", Narration::PreCandidate.text(lang).to_owned())
            }
            // cp-1_6b0c…: the machine is enough.
            "identity" | "holder" => {
                (*name, value.split('_').next().unwrap_or_default().to_owned())
            }
            "client" => ("client", client_name(lang, value).to_owned()),
            "error" => ("error", super::shorten_messages::folded(value, lang)),
            "command" => ("command", command(value, lang)),
            "reason" if told.what == "request.lost" => ("why", why_lost(told, lang)),
            "policy" => ("barred", barred_words(told, lang).unwrap_or_default()),
            "pod" => ("pod", value.trim_start_matches("default/").to_owned()),
            "node" if value.is_empty() => ("node", Narration::NoNode.text(lang).to_owned()),
            name => (name, value.clone()),
        };
        args.push((name, value));
    }
    args
}

/// A command as it was typed; only the remark behind it is for people.
fn command(typed: &str, lang: Lang) -> String {
    let remark = typed.rsplit_once("  # ").and_then(|(typed, remark)| {
        let count = remark.strip_suffix(" objects").filter(|_| lang == Lang::Tr)?;
        Some(format!("{typed}  # {count} nesne"))
    });
    remark.unwrap_or_else(|| typed.to_owned())
}

/// What a fault strikes, in words.
pub fn target_words(target: &str, lang: Lang) -> String {
    fault_target::words(target, lang)
}

/// Why a request was lost, with the network policy that was in the way.
pub fn why_lost(told: &FactFields, lang: Lang) -> String {
    let lost = lost_words(field(told, "reason"), lang).to_owned();
    match barred_words(told, lang) {
        Some(barred) => format!("{lost}; {barred}"),
        None => lost,
    }
}

/// Which network policy was in the way, in words; none if none was.
pub fn barred_words(told: &FactFields, lang: Lang) -> Option<String> {
    let policy = told.field("policy")?.trim_start_matches("default/").to_owned();
    let args = [("policy", policy), ("direction", field(told, "direction").to_owned())];
    let key = if told.field("asks").is_some() { Narration::BarredName } else { Narration::Barred };
    Some(key.fill(lang, &args))
}

/// Why a request was lost, in words.
pub fn lost_words(name: &str, lang: Lang) -> &'static str {
    match name {
        "no-endpoint" => Narration::NoEndpoint,
        "refused" => Narration::Refused,
        "closed" => Narration::Closed,
        "pending" => Narration::PendingAddress,
        "no-name" => Narration::NoName,
        "leaves" => Narration::Leaves,
        "no-rule" => Narration::NoRule,
        "unavailable" => Narration::Unavailable,
        "bad-backend" => Narration::BadBackend,
        "no-dns" => Narration::NoDns,
        _ => Narration::TimedOut,
    }
    .text(lang)
}

fn unknown(told: &FactFields, lang: Lang) -> String {
    let fields: Vec<String> =
        told.fields.iter().map(|(name, value)| format!("{name}={value}")).collect();
    let args = [("what", told.what.to_owned()), ("fields", fields.join(" "))];
    Narration::Unknown.fill(lang, &args)
}

/// An object as kubectl names it: `pod/web-1`, `deployment/shop/web` outside `default`.
pub fn object(kind: Kind, key: &ObjectKey) -> String {
    let kind = kind.name().to_ascii_lowercase();
    if key.namespace.is_empty() || key.namespace == "default" {
        format!("{kind}/{}", key.name)
    } else {
        format!("{kind}/{}/{}", key.namespace, key.name)
    }
}

/// The workload that an object belongs to: the Deployment above a pod, or the object itself.
pub fn workload_of(kind: Kind, key: &ObjectKey, owner: Option<&str>, seen: &Observation) -> String {
    let named = |name: &str| {
        if key.namespace.is_empty() || key.namespace == "default" {
            name.to_owned()
        } else {
            format!("{}/{name}", key.namespace)
        }
    };
    let above = |kind: Kind, name: &str| {
        let key = ObjectKey::new(key.namespace.clone(), name);
        let found =
            seen.model.get(kind, &key).and_then(|object| object.meta().controller().cloned());
        found.map(|owner| (owner.kind.to_string(), owner.name.to_string()))
    };
    let said = owner.and_then(|owner| owner.split_once('/'));
    let said = said.map(|(kind, name)| (kind.to_owned(), name.to_owned()));
    match said.or_else(|| above(kind, &key.name)) {
        Some((kind, name)) if kind == Kind::ReplicaSet.name() => {
            named(&above(Kind::ReplicaSet, &name).map_or(name, |(_, deployment)| deployment))
        }
        // A mirror of a static pod belongs to its node, and is nobody's replica.
        Some((kind, _)) if kind == Kind::Node.name() => named(&key.name),
        Some((_, name)) => named(&name),
        None => named(&key.name),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn told(what: &'static str, fields: &[(&'static str, &str)]) -> FactFields {
        let object = Some((Kind::Pod, ObjectKey::new("default", "web-1")));
        FactFields {
            what,
            object,
            fields: fields.iter().map(|(name, value)| (*name, (*value).to_owned())).collect(),
        }
    }

    #[test]
    fn every_word_of_a_fact_has_a_sentence_without_open_holes() {
        let event = [("type", "Warning"), ("reason", "Failed"), ("message", "m")];
        let facts = [
            told("object.created", &[("owner", "ReplicaSet/web")]),
            told("object.terminating", &[("grace_s", "30")]),
            told("object.scaled", &[("from", "1"), ("to", "3")]),
            told("pod.bound", &[("node", "n1")]),
            told("pod.phase", &[("from", "Pending"), ("to", "Running"), ("node", "n1")]),
            told("pod.ready", &[("ready", "false"), ("node", "")]),
            told("pod.unschedulable", &[("reason", "Unschedulable"), ("message", "0/3 nodes")]),
            told("pod.files", &[("volume", "conf"), ("source", "configmap/web")]),
            told("pod.waits", &[("container", "init"), ("service", "db")]),
            told("pod.held", &[("message", "The disruption budget web needs 1 healthy pods")]),
            told("budget.counted", &[("healthy", "3"), ("desired", "2"), ("allowed", "1")]),
            told("object.columns", &[("columns", "Status Failed")]),
            told("quota.used", &[("used", "pods: 3/10")]),
            told("pod.restarted", &[("restarts", "2"), ("why", "OOMKilled, 137")]),
            told("deployment.progress", &[("updated", "1"), ("available", "2"), ("wanted", "3")]),
            told("endpoints.ready", &[("service", "web"), ("from", "1"), ("to", "2")]),
            told(
                "raft.role",
                &[("member", "etcd-1"), ("term", "2"), ("role", "leader"), ("leader", "etcd-1")],
            ),
            told(
                "raft.role",
                &[("member", "etcd-1"), ("term", "2"), ("role", "follower"), ("leader", "")],
            ),
            told(
                "scheduler.decision",
                &[("node", "n1"), ("filtered", "0"), ("scored", "3"), ("message", "")],
            ),
            told(
                "lease.leader",
                &[("lease", "kube-scheduler"), ("identity", "cp-1"), ("leads", "true")],
            ),
            told("proxy.rules", &[("node", "n1"), ("endpoints", "2")]),
            told("request.lost", &[("client", "c"), ("pod", ""), ("reason", "timed-out")]),
            told(
                "pod.waits",
                &[("container", "c"), ("service", "db"), ("policy", "p"), ("direction", "Egress")],
            ),
            told("kubectl", &[("command", "kubectl get"), ("error", "no")]),
            told("kubectl", &[("command", "kubectl get"), ("answer", "yes")]),
            told("access.denied", &[("user", "ayse"), ("message", "x509: too old")]),
            told("access.denied", &[("user", "ayse"), ("shown", "password")]),
            told(
                "access.denied",
                &[("user", "ayse"), ("rules", "2"), ("enough", "kubectl create role")],
            ),
            told("event", &[&event[..], &[("source", "s"), ("count", "3")]].concat()),
            told("access.warned", &[("message", "would violate")]),
            told("process.crashed", &[("process", "kubelet@n1")]),
            told("lease.holder", &[("holder", "x")]),
            told("etcd.restored", &[("saved_ns", "60000000000"), ("made", "2"), ("deleted", "1")]),
            told("bookmark", &[("name", "x")]),
            told("something.new", &[("a", "b")]),
        ];
        for told in facts {
            for lang in [Lang::Tr, Lang::En] {
                let (_, text) = one_sentence(&told, lang);
                assert!(!text.contains('{') && !text.contains('}'), "{}: {text}", told.what);
            }
        }
    }

    #[test]
    fn objects_are_named_as_kubectl_does() {
        assert_eq!(object(Kind::Pod, &ObjectKey::new("default", "a")), "pod/a");
        assert_eq!(object(Kind::Pod, &ObjectKey::new("shop", "a")), "pod/shop/a");
        assert_eq!(object(Kind::Node, &ObjectKey::new("", "n1")), "node/n1");
    }
}
