//! Selects the sentence that describes a message or a timer, by its name in the message log.

use crate::api::Kind;
use crate::cluster::{ActorRole, Directory};
use crate::kernel::Slot;
use crate::observe::Delivery;
use crate::ui_texts::dashboard::views::last_step_sentences::StepDescriptionText;

pub(super) fn description_for_delivery(
    directory: &Directory,
    delivery: &Delivery,
) -> StepDescriptionText {
    let role = |slot: Slot| directory.role(slot);
    let object = delivery.object.as_ref();
    let from_node = matches!(role(delivery.from), Some(ActorRole::Kubelet(_)));
    let is_heartbeat = object.is_some_and(|(kind, _)| *kind == Kind::Lease) && from_node;
    let lookup = |table: &[(&str, StepDescriptionText)], name: &str| {
        table.iter().find(|(key, _)| *key == name).map(|(_, sentence)| *sentence)
    };
    if delivery.lost.is_some() {
        return StepDescriptionText::Lost;
    }
    if delivery.is_timer() {
        return lookup(TIMER_SENTENCES, delivery.chore).unwrap_or(StepDescriptionText::OnTimer);
    }
    // Some requests share a name with their response. The response is the one sent to the kubelet.
    let to_kubelet = matches!(role(delivery.to), Some(ActorRole::Kubelet(_)));
    match (delivery.word, object) {
        ("update" | "patch", _) if is_heartbeat => StepDescriptionText::Heartbeat,
        ("list", _) => StepDescriptionText::List,
        ("get", Some((_, key))) if key.name.is_empty() => StepDescriptionText::List,
        ("Response", None) => StepDescriptionText::Done,
        ("ImageStatus", _) if to_kubelet => StepDescriptionText::ImageTold,
        ("NodeUse", _) if to_kubelet => StepDescriptionText::RoomTold,
        ("Refused", _) if matches!(role(delivery.to), Some(ActorRole::Traffic(_))) => {
            StepDescriptionText::CallRefused
        }
        (name, _) => lookup(MESSAGE_SENTENCES, name).unwrap_or(StepDescriptionText::Other),
    }
}

const MESSAGE_SENTENCES: &[(&str, StepDescriptionText)] = &[
    ("get", StepDescriptionText::Read),
    ("create", StepDescriptionText::Create),
    ("update", StepDescriptionText::Update),
    ("patch", StepDescriptionText::Update),
    ("delete", StepDescriptionText::Delete),
    ("watch", StepDescriptionText::Watch),
    ("StopWatch", StepDescriptionText::Unwatch),
    ("Open", StepDescriptionText::Hello),
    ("Close", StepDescriptionText::Goodbye),
    ("Opened", StepDescriptionText::Welcome),
    ("Ping", StepDescriptionText::Alive),
    ("Healthz", StepDescriptionText::Alive),
    ("CheckHealth", StepDescriptionText::Alive),
    ("DnsQuery", StepDescriptionText::DnsQuery),
    ("DnsAnswer", StepDescriptionText::DnsAnswer),
    ("Resolving", StepDescriptionText::Resolving),
    ("AdmissionReview", StepDescriptionText::Review),
    ("AdmissionAnswer", StepDescriptionText::Reviewed),
    ("SubjectAccessReview", StepDescriptionText::AccessReview),
    ("AccessAnswer", StepDescriptionText::AccessReviewed),
    ("Pong", StepDescriptionText::Healthy),
    ("Healthy", StepDescriptionText::Healthy),
    ("EtcdLinkHeartbeat", StepDescriptionText::Healthy),
    ("Connect", StepDescriptionText::WhichServer),
    ("Connected", StepDescriptionText::ThisServer),
    ("Response", StepDescriptionText::Answer),
    ("ErrorResponse", StepDescriptionText::Refuse),
    ("Refused", StepDescriptionText::TurnedDown),
    ("EtcdRefused", StepDescriptionText::TurnedDown),
    ("EtcdPeerRefused", StepDescriptionText::TurnedDown),
    ("WatchAdded", StepDescriptionText::ToldNew),
    ("WatchModified", StepDescriptionText::ToldChange),
    ("WatchDeleted", StepDescriptionText::ToldGone),
    ("WatchSeveral", StepDescriptionText::ToldSeveral),
    ("WatchBookmark", StepDescriptionText::ToldNothing),
    ("WatchExpired", StepDescriptionText::ToldLate),
    ("WatchClosed", StepDescriptionText::ToldClosed),
    ("EtcdRequest", StepDescriptionText::EtcdAsk),
    ("EtcdResponse", StepDescriptionText::EtcdAnswer),
    ("EtcdWatchRequest", StepDescriptionText::EtcdWatch),
    ("EtcdWatch", StepDescriptionText::EtcdTold),
    ("EtcdForward", StepDescriptionText::EtcdForward),
    ("EtcdForwarded", StepDescriptionText::EtcdForwarded),
    ("AppendEntries", StepDescriptionText::Append),
    ("AppendAccepted", StepDescriptionText::Appended),
    ("AppendRejected", StepDescriptionText::AppendNo),
    ("Heartbeat", StepDescriptionText::Remind),
    ("HeartbeatResponse", StepDescriptionText::Reminded),
    ("InstallSnapshot", StepDescriptionText::Snapshot),
    ("TimeoutNow", StepDescriptionText::Succeed),
    ("TransferLeader", StepDescriptionText::HandOver),
    ("Propose", StepDescriptionText::Propose),
    ("ReadIndex", StepDescriptionText::ReadIndex),
    ("ReadIndexResponse", StepDescriptionText::ReadIndexIs),
    ("RequestPreVote", StepDescriptionText::Would),
    ("PreVoteGranted", StepDescriptionText::WouldYes),
    ("PreVoteRefused", StepDescriptionText::WouldNo),
    ("RequestVote", StepDescriptionText::Vote),
    ("VoteGranted", StepDescriptionText::VoteYes),
    ("VoteRefused", StepDescriptionText::VoteNo),
    ("RunPodSandbox", StepDescriptionText::Sandbox),
    ("SandboxRunning", StepDescriptionText::SandboxReady),
    ("StopPodSandbox", StepDescriptionText::SandboxStop),
    ("SandboxStopped", StepDescriptionText::SandboxStopped),
    ("RemovePodSandbox", StepDescriptionText::SandboxRemove),
    ("ListPodSandbox", StepDescriptionText::SandboxList),
    ("SandboxList", StepDescriptionText::SandboxListed),
    ("ImageStatus", StepDescriptionText::ImageAsk),
    ("PullImage", StepDescriptionText::Pull),
    ("ImagePulled", StepDescriptionText::Pulled),
    ("CreateContainer", StepDescriptionText::Make),
    ("ContainerCreated", StepDescriptionText::Made),
    ("StartContainer", StepDescriptionText::Start),
    ("ContainerStarted", StepDescriptionText::Started),
    ("StopContainer", StepDescriptionText::Stop),
    ("ContainerChanged", StepDescriptionText::Changed),
    ("RemoveContainer", StepDescriptionText::Remove),
    ("Probe", StepDescriptionText::Probe),
    ("ProbeResult", StepDescriptionText::Probed),
    ("ProbeSteady", StepDescriptionText::ProbeSteady),
    ("ProbesMayFail", StepDescriptionText::ProbesWake),
    ("WakeProbes", StepDescriptionText::ProbesWake),
    ("DeadProcesses", StepDescriptionText::DeadProcesses),
    ("NodeChanged", StepDescriptionText::NodeChanged),
    ("RunHook", StepDescriptionText::Hook),
    ("Exec", StepDescriptionText::Exec),
    ("RunProcess", StepDescriptionText::Exec),
    ("SetUpVolumes", StepDescriptionText::Volumes),
    ("HookEnded", StepDescriptionText::Hooked),
    ("ListPodSandboxStats", StepDescriptionText::UseAsk),
    ("Stats", StepDescriptionText::UseTold),
    ("Scrape", StepDescriptionText::UseAsk),
    ("Samples", StepDescriptionText::UseTold),
    ("MetricsQuery", StepDescriptionText::UseAsk),
    ("Metrics", StepDescriptionText::UseTold),
    ("NodeUse", StepDescriptionText::RoomAsk),
    ("Scarce", StepDescriptionText::Scarce),
    ("RuntimeUnavailable", StepDescriptionText::NoRuntime),
    ("RuntimeUnresponsive", StepDescriptionText::HungRuntime),
    ("RuntimeAvailable", StepDescriptionText::RuntimeBack),
    ("Retransmit", StepDescriptionText::Retransmit),
    ("PrepareForShutdown", StepDescriptionText::PowerOff),
    ("Fault", StepDescriptionText::Struck),
    ("Rules", StepDescriptionText::Rules),
    ("PodCalls", StepDescriptionText::PodCalls),
    ("Listed", StepDescriptionText::Listed),
    ("DescribeGroups", StepDescriptionText::GroupsAsk),
    ("NodeGroups", StepDescriptionText::GroupsTold),
    ("IncreaseSize", StepDescriptionText::GroupGrows),
    ("DeleteNodes", StepDescriptionText::GroupShrinks),
    ("NodeLeaves", StepDescriptionText::NodeLeaves),
    ("NodeStays", StepDescriptionText::NodeStays),
    ("ProcessStarted", StepDescriptionText::ProxyStarted),
    ("ProcessEnded", StepDescriptionText::ProxyEnded),
    ("Dial", StepDescriptionText::Dial),
    ("Routed", StepDescriptionText::Routed),
    ("Serve", StepDescriptionText::Serve),
    ("Served", StepDescriptionText::Served),
    ("SetRate", StepDescriptionText::Rate),
    ("kubectl", StepDescriptionText::Command),
];

const TIMER_SENTENCES: &[(&str, StepDescriptionText)] = &[
    ("send", StepDescriptionText::OnSend),
    ("check connection", StepDescriptionText::OnConnection),
    ("connect", StepDescriptionText::OnConnect),
    ("list again", StepDescriptionText::OnRelist),
    ("resync", StepDescriptionText::OnResync),
    ("lead", StepDescriptionText::OnLead),
    ("write event", StepDescriptionText::OnEvent),
    ("proceed", StepDescriptionText::OnProceed),
    ("check calls", StepDescriptionText::OnCalls),
    ("check watches", StepDescriptionText::OnWatches),
    ("ask etcd again", StepDescriptionText::OnEtcd),
    ("write events", StepDescriptionText::OnWriteEvents),
    ("compact", StepDescriptionText::OnCompact),
    ("renew endpoint", StepDescriptionText::OnRenewEndpoint),
    ("tell watchers", StepDescriptionText::OnGathered),
    ("check servers", StepDescriptionText::OnServers),
    ("work", StepDescriptionText::OnWork),
    ("look around", StepDescriptionText::OnLook),
    ("wake", StepDescriptionText::OnWake),
    ("restart", StepDescriptionText::OnRestart),
    ("tick", StepDescriptionText::OnTick),
    ("synced", StepDescriptionText::OnSynced),
    ("check requests", StepDescriptionText::OnRequests),
    ("check leases", StepDescriptionText::OnLeases),
    ("report progress", StepDescriptionText::OnProgress),
    ("serve", StepDescriptionText::OnServe),
    ("check snapshot", StepDescriptionText::OnSnapshot),
    ("check peers", StepDescriptionText::OnPeers),
    ("send late", StepDescriptionText::OnLate),
    ("go on", StepDescriptionText::OnCommand),
    ("renew", StepDescriptionText::OnRenew),
    ("report", StepDescriptionText::OnReport),
    ("register", StepDescriptionText::OnRegister),
    ("relist", StepDescriptionText::OnContainers),
    ("pod", StepDescriptionText::OnPod),
    ("probe", StepDescriptionText::OnProbe),
    ("write statuses", StepDescriptionText::OnStatuses),
    ("check room", StepDescriptionText::OnRoom),
    ("shut down", StepDescriptionText::OnShutDown),
    ("renew the certificate", StepDescriptionText::OnCertificate),
    ("scrape", StepDescriptionText::OnScrape),
    ("rules", StepDescriptionText::OnRules),
    ("exit", StepDescriptionText::OnExit),
    ("run processes", StepDescriptionText::OnProcess),
    ("served", StepDescriptionText::OnServed),
    ("pulled", StepDescriptionText::OnPulled),
    ("share CPU", StepDescriptionText::OnShareCpu),
    ("cycle", StepDescriptionText::OnCycle),
    ("flush", StepDescriptionText::OnFlush),
    ("call", StepDescriptionText::OnCall),
    ("give up", StepDescriptionText::OnGiveUp),
    ("check webhooks", StepDescriptionText::OnWebhooks),
    ("check nodes", StepDescriptionText::OnNodes),
];

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use super::*;
    use crate::course::embedded_assets::EmbeddedSources;
    use crate::runner::{Run, RunOptions};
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
                let Some(delivery) = observation.message_log.deliveries().next_back() else {
                    continue;
                };
                if last == Some(delivery.id) {
                    continue;
                }
                last = Some(delivery.id);
                let sentence = description_for_delivery(&observation.directory, delivery);
                assert!(
                    !matches!(sentence, StepDescriptionText::Other | StepDescriptionText::OnTimer),
                    "{name}: {delivery:?}"
                );
            }
        }
    }
}
