//! The faults that the action menu offers for a process other than the selected item: a leader's follower, and an
//! autoscaler's metrics server.

use crate::api::Kind;
use crate::cluster::Cluster;
use crate::dashboard::page_model::Target;
use crate::kernel::{ActorState, Sim, Slot};
use crate::scenario::steps::OfferedAction;
use crate::scenario::target::{Election, FaultTarget};

pub(super) fn related_faults(sim: &Sim<Cluster>, target: &Target) -> Vec<OfferedAction> {
    if let Target::Process(slot) = target {
        follower_faults(sim, *slot)
    } else if let Target::Object(Kind::HorizontalPodAutoscaler, _) = target {
        metrics_server_faults(sim)
    } else {
        Vec::new()
    }
}

fn follower_faults(sim: &Sim<Cluster>, leader: Slot) -> Vec<OfferedAction> {
    let is_running = |slot| sim.state(slot) == ActorState::Running;
    for election in [Election::Etcd, Election::Scheduler, Election::ControllerManager] {
        if sim.world().leader(election.into(), is_running) == Some(leader)
            && sim.world().follower(election.into(), is_running).is_some()
        {
            let step = format!("crash({})", FaultTarget::Follower(election));
            return vec![OfferedAction::new("bir takipçisini çökert", "crash a follower", step)];
        }
    }
    Vec::new()
}

fn metrics_server_faults(sim: &Sim<Cluster>) -> Vec<OfferedAction> {
    let Some(slot) = sim.world().metrics_server_slot() else { return Vec::new() };
    let offer = |tr, en, verb: &str| {
        OfferedAction::new(tr, en, format!("{verb}({})", FaultTarget::MetricsServer))
    };
    match sim.state(slot) {
        ActorState::Running => vec![
            offer("ölçüm sunucusunu çökert", "crash the metrics server", "crash"),
            offer("ölçüm sunucusunu dondur", "freeze the metrics server", "pause"),
        ],
        ActorState::Crashed => {
            vec![offer("ölçüm sunucusunu yeniden başlat", "start the metrics server", "recover")]
        }
        ActorState::Paused => {
            vec![offer("ölçüm sunucusunun donmasını bitir", "wake the metrics server up", "resume")]
        }
    }
}
