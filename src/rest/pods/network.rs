//! Follows a TCP connection from a container through the network as it is now, without sending it.
//!
//! Simplified: latency and packet loss are ignored, and the endpoint is chosen by a hash of the
//! moment, also where IPVS would take turns.

use prova_engine::api::{Kind, Pod, Str};
use prova_engine::kernel::fnv;
use prova_engine::runtime::ConnectionOutcome;
use prova_engine::wire::network_policy_table::ConnectionSource;
use prova_engine::wire::node_machine_messages::{ServiceRules, TargetEndpoint};

use super::command_inputs;
use super::dns::{self, Resolution};
use super::exec::Context;
use crate::api_server_reachability;

/// What becomes of a connection.
pub(super) enum Outcome {
    /// This pod answers.
    Answered(TargetEndpoint),
    /// The name is not resolved.
    NoAddress,
    /// The connection to this address is refused.
    Refused(String),
    TimedOut,
}

/// Errors: what is not simulated.
pub(super) fn connect(context: &Context<'_>, host: &str, port: i32) -> Result<Outcome, String> {
    context.connections.set(context.connections.get() + 1);
    let own_address = context.inputs.run.address.as_str();
    let is_loopback = matches!(host, "localhost" | "127.0.0.1");
    if is_loopback || host == own_address {
        let own = target(context.pod, own_address, port);
        let address = if is_loopback { "127.0.0.1" } else { host };
        return deliver(context, address, (own, context.pod.spec.node_name.clone()));
    }
    if host.split('.').all(|number| number.parse::<u8>().is_ok()) {
        return to_address(context, host, port);
    }
    let Resolution::Records(mut records) = dns::resolve(context, host)? else {
        return Ok(Outcome::NoAddress);
    };
    records.retain(|own| own.kind == "A");
    let record = choose(context, records, false).ok_or("a connection out of the cluster")?;
    to_address(context, &record.data, port)
}

fn target(pod: &Pod, address: &str, port: i32) -> TargetEndpoint {
    TargetEndpoint {
        address: address.into(),
        port,
        protocol: "TCP".into(),
        pod: pod.metadata.key(),
    }
}

/// One of several; always the same one for a client that `stays`.
fn choose<T>(context: &Context<'_>, all: Vec<T>, stays: bool) -> Option<T> {
    let moment =
        if stays { (0, 0) } else { (context.connections.get(), context.env.sim.now().as_nanos()) };
    let hash = fnv::hash_64(&format!("{moment:?} {}", context.pod.metadata.name));
    let place = usize::try_from(hash >> 32).ok()?.checked_rem(all.len())?;
    all.into_iter().nth(place)
}

fn to_address(context: &Context<'_>, address: &str, port: i32) -> Result<Outcome, String> {
    let services = command_inputs::services(context.env);
    if let Some(service) = services.iter().find(|own| own.spec.cluster_ip == address) {
        let rules = context.runtime.packet_rules().get(&service.metadata.key());
        // No machine has a Service's address: without a rule for it, nothing answers.
        return match rules.filter(|own| own.service.spec.cluster_ip == address) {
            Some(rules) => through_rules(context, rules, port),
            None => Ok(Outcome::TimedOut),
        };
    }
    let pods = context.env.sim.world().stored(Kind::Pod);
    let pods = pods.iter().filter_map(|own| own.as_kind::<Pod>());
    let holders = pods.filter(|own| own.status.pod_ip == address && !own.spec.host_network);
    // A pod that has ended still shows the address that a newer one may have.
    let pod = holders.max_by_key(|own| own.metadata.creation_timestamp.map(|created| created.0));
    let pod = pod.ok_or_else(|| format!("the address {address}, which no pod or Service has,"))?;
    deliver(context, address, (target(pod, address, port), pod.spec.node_name.clone()))
}

fn through_rules(
    context: &Context<'_>,
    rules: &ServiceRules,
    port: i32,
) -> Result<Outcome, String> {
    let (meta, spec) = (&rules.service.metadata, &rules.service.spec);
    if meta.namespace == "default" && meta.name == "kubernetes" {
        return Err("a request from a container to the API server".to_owned());
    }
    if !spec.ports.iter().any(|own| own.port == port && matches!(own.protocol.as_str(), "" | "TCP"))
    {
        return Ok(Outcome::TimedOut);
    }
    let Some(endpoints) = context.runtime.reachable_endpoints(rules, port) else {
        return Ok(Outcome::TimedOut);
    };
    match choose(context, endpoints, rules.service.affinity().is_some()) {
        Some(endpoint) => deliver(context, &spec.cluster_ip, endpoint),
        None => Ok(Outcome::Refused(spec.cluster_ip.to_string())),
    }
}

/// A connection to the address `called` goes to a pod on a node.
fn deliver(
    context: &Context<'_>,
    called: &str,
    (target, node): (TargetEndpoint, Str),
) -> Result<Outcome, String> {
    let (pod, sim) = (context.pod, context.env.sim);
    let host = sim.world().runtime(&node).ok_or("a connection out of the cluster")?;
    let policies = context.runtime.packet_rules().policies().filter(|_| !pod.spec.host_network);
    if policies.is_some_and(|own| own.bars_leaving(pod, &target).is_some())
        || !reaches(context, &node)
    {
        return Ok(Outcome::TimedOut);
    }
    let from = if pod.spec.host_network {
        ConnectionSource::Address(context.inputs.run.address.clone())
    } else {
        ConnectionSource::Pod(pod.metadata.key())
    };
    Ok(match host.arrival(sim.now(), &target, &from) {
        ConnectionOutcome::Answered => Outcome::Answered(target),
        ConnectionOutcome::Refused => Outcome::Refused(called.to_owned()),
        ConnectionOutcome::Unanswered => Outcome::TimedOut,
    })
}

/// Whether packets travel between the container's machine and that of a node.
pub(super) fn reaches(context: &Context<'_>, node: &str) -> bool {
    let cluster = context.env.sim.world();
    let machines = cluster.runtime_of(&context.pod.spec.node_name).zip(cluster.runtime_of(node));
    machines.is_some_and(|(here, there)| api_server_reachability::reaches(context.env, here, there))
}
