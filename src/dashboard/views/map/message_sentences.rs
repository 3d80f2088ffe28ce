//! Selects the sentence that describes a message or a timer, by its name in the message log.

use crate::api::Kind;
use crate::cluster::{ActorRole, Directory};
use crate::kernel::Slot;
use crate::observe::Delivery;
use crate::texts::dashboard::views::last_step_sentences::StepDescriptionText as W;

pub(super) fn description_for_delivery(directory: &Directory, delivery: &Delivery) -> W {
    let role = |slot: Slot| directory.role(slot);
    let object = delivery.object.as_ref();
    let from_node = matches!(role(delivery.from), Some(ActorRole::Kubelet(_)));
    let is_heartbeat = object.is_some_and(|(kind, _)| *kind == Kind::Lease) && from_node;
    let lookup = |table: &[(&str, W)], name: &str| {
        table.iter().find(|(key, _)| *key == name).map(|(_, sentence)| *sentence)
    };
    if delivery.lost.is_some() {
        return W::Lost;
    }
    if delivery.is_timer() {
        return lookup(TIMER_SENTENCES, delivery.chore).unwrap_or(W::OnTimer);
    }
    // Some requests share a name with their response. The response is the one sent to the kubelet.
    let to_kubelet = matches!(role(delivery.to), Some(ActorRole::Kubelet(_)));
    match (delivery.word, object) {
        ("update" | "patch", _) if is_heartbeat => W::Heartbeat,
        ("list", _) => W::List,
        ("get", Some((_, key))) if key.name.is_empty() => W::List,
        ("Response", None) => W::Done,
        ("ImageStatus", _) if to_kubelet => W::ImageTold,
        ("NodeUse", _) if to_kubelet => W::RoomTold,
        ("Refused", _) if matches!(role(delivery.to), Some(ActorRole::Traffic(_))) => {
            W::CallRefused
        }
        (name, _) => lookup(MESSAGE_SENTENCES, name).unwrap_or(W::Other),
    }
}

const MESSAGE_SENTENCES: &[(&str, W)] = &[
    ("get", W::Read),
    ("create", W::Create),
    ("update", W::Update),
    ("patch", W::Update),
    ("delete", W::Delete),
    ("watch", W::Watch),
    ("StopWatch", W::Unwatch),
    ("Open", W::Hello),
    ("Close", W::Goodbye),
    ("Opened", W::Welcome),
    ("Ping", W::Alive),
    ("Healthz", W::Alive),
    ("CheckHealth", W::Alive),
    ("DnsQuery", W::DnsQuery),
    ("DnsAnswer", W::DnsAnswer),
    ("Resolving", W::Resolving),
    ("AdmissionReview", W::Review),
    ("AdmissionAnswer", W::Reviewed),
    ("SubjectAccessReview", W::AccessReview),
    ("AccessAnswer", W::AccessReviewed),
    ("Pong", W::Healthy),
    ("Healthy", W::Healthy),
    ("EtcdLinkHeartbeat", W::Healthy),
    ("Connect", W::WhichServer),
    ("Connected", W::ThisServer),
    ("Response", W::Answer),
    ("ErrorResponse", W::Refuse),
    ("Refused", W::TurnedDown),
    ("EtcdRefused", W::TurnedDown),
    ("EtcdPeerRefused", W::TurnedDown),
    ("WatchAdded", W::ToldNew),
    ("WatchModified", W::ToldChange),
    ("WatchDeleted", W::ToldGone),
    ("WatchSeveral", W::ToldSeveral),
    ("WatchBookmark", W::ToldNothing),
    ("WatchExpired", W::ToldLate),
    ("WatchClosed", W::ToldClosed),
    ("EtcdRequest", W::EtcdAsk),
    ("EtcdResponse", W::EtcdAnswer),
    ("EtcdWatchRequest", W::EtcdWatch),
    ("EtcdWatch", W::EtcdTold),
    ("EtcdForward", W::EtcdForward),
    ("EtcdForwarded", W::EtcdForwarded),
    ("AppendEntries", W::Append),
    ("AppendAccepted", W::Appended),
    ("AppendRejected", W::AppendNo),
    ("Heartbeat", W::Remind),
    ("HeartbeatResponse", W::Reminded),
    ("InstallSnapshot", W::Snapshot),
    ("TimeoutNow", W::Succeed),
    ("TransferLeader", W::HandOver),
    ("Propose", W::Propose),
    ("ReadIndex", W::ReadIndex),
    ("ReadIndexResponse", W::ReadIndexIs),
    ("RequestPreVote", W::Would),
    ("PreVoteGranted", W::WouldYes),
    ("PreVoteRefused", W::WouldNo),
    ("RequestVote", W::Vote),
    ("VoteGranted", W::VoteYes),
    ("VoteRefused", W::VoteNo),
    ("RunPodSandbox", W::Sandbox),
    ("SandboxRunning", W::SandboxReady),
    ("StopPodSandbox", W::SandboxStop),
    ("SandboxStopped", W::SandboxStopped),
    ("RemovePodSandbox", W::SandboxRemove),
    ("ListPodSandbox", W::SandboxList),
    ("SandboxList", W::SandboxListed),
    ("ImageStatus", W::ImageAsk),
    ("PullImage", W::Pull),
    ("ImagePulled", W::Pulled),
    ("CreateContainer", W::Make),
    ("ContainerCreated", W::Made),
    ("StartContainer", W::Start),
    ("ContainerStarted", W::Started),
    ("StopContainer", W::Stop),
    ("ContainerChanged", W::Changed),
    ("RemoveContainer", W::Remove),
    ("Probe", W::Probe),
    ("ProbeResult", W::Probed),
    ("ProbeSteady", W::ProbeSteady),
    ("ProbesMayFail", W::ProbesWake),
    ("WakeProbes", W::ProbesWake),
    ("RunHook", W::Hook),
    ("Exec", W::Exec),
    ("RunProcess", W::Exec),
    ("SetUpVolumes", W::Volumes),
    ("HookEnded", W::Hooked),
    ("ListPodSandboxStats", W::UseAsk),
    ("Stats", W::UseTold),
    ("Scrape", W::UseAsk),
    ("Samples", W::UseTold),
    ("MetricsQuery", W::UseAsk),
    ("Metrics", W::UseTold),
    ("NodeUse", W::RoomAsk),
    ("Scarce", W::Scarce),
    ("RuntimeUnavailable", W::NoRuntime),
    ("RuntimeAvailable", W::RuntimeBack),
    ("PrepareForShutdown", W::PowerOff),
    ("Fault", W::Struck),
    ("Rules", W::Rules),
    ("PodCalls", W::PodCalls),
    ("Listed", W::Listed),
    ("DescribeGroups", W::GroupsAsk),
    ("NodeGroups", W::GroupsTold),
    ("IncreaseSize", W::GroupGrows),
    ("DeleteNodes", W::GroupShrinks),
    ("NodeLeaves", W::NodeLeaves),
    ("NodeStays", W::NodeStays),
    ("ProcessStarted", W::ProxyStarted),
    ("ProcessEnded", W::ProxyEnded),
    ("Dial", W::Dial),
    ("Routed", W::Routed),
    ("Serve", W::Serve),
    ("Served", W::Served),
    ("SetRate", W::Rate),
    ("kubectl", W::Command),
];

const TIMER_SENTENCES: &[(&str, W)] = &[
    ("send", W::OnSend),
    ("check connection", W::OnConnection),
    ("connect", W::OnConnect),
    ("list again", W::OnRelist),
    ("resync", W::OnResync),
    ("lead", W::OnLead),
    ("write event", W::OnEvent),
    ("proceed", W::OnProceed),
    ("check calls", W::OnCalls),
    ("check watches", W::OnWatches),
    ("ask etcd again", W::OnEtcd),
    ("compact", W::OnCompact),
    ("renew endpoint", W::OnRenewEndpoint),
    ("tell watchers", W::OnGathered),
    ("check servers", W::OnServers),
    ("work", W::OnWork),
    ("look around", W::OnLook),
    ("wake", W::OnWake),
    ("restart", W::OnRestart),
    ("tick", W::OnTick),
    ("synced", W::OnSynced),
    ("check requests", W::OnRequests),
    ("check leases", W::OnLeases),
    ("report progress", W::OnProgress),
    ("serve", W::OnServe),
    ("check snapshot", W::OnSnapshot),
    ("check peers", W::OnPeers),
    ("send late", W::OnLate),
    ("go on", W::OnCommand),
    ("renew", W::OnRenew),
    ("report", W::OnReport),
    ("register", W::OnRegister),
    ("relist", W::OnContainers),
    ("pod", W::OnPod),
    ("probe", W::OnProbe),
    ("write statuses", W::OnStatuses),
    ("check room", W::OnRoom),
    ("shut down", W::OnShutDown),
    ("renew the certificate", W::OnCertificate),
    ("scrape", W::OnScrape),
    ("rules", W::OnRules),
    ("exit", W::OnExit),
    ("run processes", W::OnProcess),
    ("served", W::OnServed),
    ("pulled", W::OnPulled),
    ("cycle", W::OnCycle),
    ("flush", W::OnFlush),
    ("call", W::OnCall),
    ("give up", W::OnGiveUp),
    ("check webhooks", W::OnWebhooks),
    ("check nodes", W::OnNodes),
];

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use super::*;
    use crate::course::embedded_assets::EmbeddedSources;
    use crate::lab::{Run, RunOptions};
    use crate::scenario::{Overrides, load};

    #[test]
    fn every_message_and_timer_has_a_specific_description() {
        for name in ["first-pod", "leader-election", "node-shutdown", "scale-up", "runtime-stopped"]
        {
            let file = format!("scenarios/{name}.ron");
            let plan =
                load(&[&file], &Overrides::default(), &EmbeddedSources).value.expect("a plan");
            let mut run = Run::new(Arc::new(plan), RunOptions::default()).expect("a run");
            let mut last = None;
            while run.step() {
                let observation = run.seen().expect("it is observed");
                let Some(delivery) = observation.tape.deliveries().next_back() else { continue };
                if last == Some(delivery.id) {
                    continue;
                }
                last = Some(delivery.id);
                let sentence = description_for_delivery(&observation.directory, delivery);
                assert!(!matches!(sentence, W::Other | W::OnTimer), "{name}: {delivery:?}");
            }
        }
    }
}
