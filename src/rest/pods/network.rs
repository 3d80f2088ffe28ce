//! Traces a TCP connection from a container through the current network state, without sending packets.
//!
//! Simplified: latency and packet loss are ignored. The endpoint is chosen by hashing the current time, even
//! where IPVS would use round robin.

use prova_engine::api::{Kind, Pod, Str};
use prova_engine::kernel::fnv;
use prova_engine::runtime::ConnectionOutcome;
use prova_engine::wire::network_policy_table::ConnectionSource;
use prova_engine::wire::node_machine_messages::{ServiceRules, TargetEndpoint};

use super::command_inputs;
use super::dns::{self, Resolution};
use super::exec::ExecContext;
use crate::api_server_reachability;

pub(super) enum ConnectOutcome {
    /// The connection reached this pod.
    Answered(TargetEndpoint),
    /// DNS resolution failed.
    NoAddress,
    /// The connection to this address is refused.
    Refused(String),
    TimedOut,
}

/// Simulates a TCP connection to `host` and `port`. The error describes a feature that is not simulated.
pub(super) fn connect(
    context: &ExecContext<'_>,
    host: &str,
    port: i32,
) -> Result<ConnectOutcome, String> {
    context.connections.set(context.connections.get() + 1);
    let pod_ip = context.inputs.run.address.as_str();
    let is_loopback = matches!(host, "localhost" | "127.0.0.1");
    if is_loopback || host == pod_ip {
        let local = target_endpoint(context.pod, pod_ip, port);
        let address = if is_loopback { "127.0.0.1" } else { host };
        return deliver_connection(context, address, (local, context.pod.spec.node_name.clone()));
    }
    if host.split('.').all(|number| number.parse::<u8>().is_ok()) {
        return connect_to_address(context, host, port);
    }
    let Resolution::Records(mut records) = dns::resolve(context, host)? else {
        return Ok(ConnectOutcome::NoAddress);
    };
    records.retain(|record| record.kind == "A");
    let record =
        choose_by_hash(context, records, false).ok_or("a connection out of the cluster")?;
    connect_to_address(context, &record.data, port)
}

fn target_endpoint(pod: &Pod, address: &str, port: i32) -> TargetEndpoint {
    TargetEndpoint {
        address: address.into(),
        port,
        protocol: "TCP".into(),
        pod: pod.metadata.key(),
    }
}

/// Picks an item by hash. With `is_sticky`, a client always gets the same item.
fn choose_by_hash<T>(context: &ExecContext<'_>, all: Vec<T>, is_sticky: bool) -> Option<T> {
    let moment = if is_sticky {
        (0, 0)
    } else {
        (context.connections.get(), context.env.sim.now().as_nanos())
    };
    let hash = fnv::hash_64(&format!("{moment:?} {}", context.pod.metadata.name));
    let index = usize::try_from(hash >> 32).ok()?.checked_rem(all.len())?;
    all.into_iter().nth(index)
}

fn connect_to_address(
    context: &ExecContext<'_>,
    address: &str,
    port: i32,
) -> Result<ConnectOutcome, String> {
    let services = command_inputs::list_stored_services(context.env);
    if let Some(service) = services.iter().find(|service| service.spec.cluster_ip == address) {
        let rules = context.runtime.packet_rules().get(&service.metadata.key());
        // A cluster IP is virtual, so without a proxy rule the connection times out.
        return match rules.filter(|rules| rules.service.spec.cluster_ip == address) {
            Some(rules) => connect_via_service(context, rules, port),
            None => Ok(ConnectOutcome::TimedOut),
        };
    }
    let pods = context.env.sim.world().stored(Kind::Pod);
    let pods = pods.iter().filter_map(|object| object.as_kind::<Pod>());
    let holders = pods.filter(|pod| pod.status.pod_ip == address && !pod.spec.host_network);
    // A terminated pod keeps its IP in its status, although a newer pod may have reused it.
    let pod = holders.max_by_key(|pod| pod.metadata.creation_timestamp.map(|created| created.0));
    let pod = pod.ok_or_else(|| format!("the address {address}, which no pod or Service has,"))?;
    deliver_connection(
        context,
        address,
        (target_endpoint(pod, address, port), pod.spec.node_name.clone()),
    )
}

fn connect_via_service(
    context: &ExecContext<'_>,
    rules: &ServiceRules,
    port: i32,
) -> Result<ConnectOutcome, String> {
    let (meta, spec) = (&rules.service.metadata, &rules.service.spec);
    if meta.namespace == "default" && meta.name == "kubernetes" {
        return Err("a request from a container to the API server".to_owned());
    }
    if !spec
        .ports
        .iter()
        .any(|entry| entry.port == port && matches!(entry.protocol.as_str(), "" | "TCP"))
    {
        return Ok(ConnectOutcome::TimedOut);
    }
    let Some(endpoints) = context.runtime.reachable_endpoints(rules, port) else {
        return Ok(ConnectOutcome::TimedOut);
    };
    match choose_by_hash(context, endpoints, rules.service.affinity().is_some()) {
        Some(endpoint) => deliver_connection(context, &spec.cluster_ip, endpoint),
        None => Ok(ConnectOutcome::Refused(spec.cluster_ip.to_string())),
    }
}

/// Delivers a connection for `address` to a pod on a node.
fn deliver_connection(
    context: &ExecContext<'_>,
    address: &str,
    (target, node): (TargetEndpoint, Str),
) -> Result<ConnectOutcome, String> {
    let (pod, sim) = (context.pod, context.env.sim);
    let host = sim.world().runtime(&node).ok_or("a connection out of the cluster")?;
    let policies = context.runtime.packet_rules().policies().filter(|_| !pod.spec.host_network);
    if policies.is_some_and(|policies| policies.bars_leaving(pod, &target).is_some())
        || !can_reach_node(context, &node)
    {
        return Ok(ConnectOutcome::TimedOut);
    }
    let from = if pod.spec.host_network {
        ConnectionSource::Address(context.inputs.run.address.clone())
    } else {
        ConnectionSource::Pod(pod.metadata.key())
    };
    Ok(match host.arrival(sim.now(), &target, &from) {
        ConnectionOutcome::Answered => ConnectOutcome::Answered(target),
        ConnectionOutcome::Refused => ConnectOutcome::Refused(address.to_owned()),
        ConnectionOutcome::Unanswered => ConnectOutcome::TimedOut,
    })
}

/// Whether the container's machine can reach the given node.
pub(super) fn can_reach_node(context: &ExecContext<'_>, node: &str) -> bool {
    let cluster = context.env.sim.world();
    let machines = cluster.runtime_of(&context.pod.spec.node_name).zip(cluster.runtime_of(node));
    machines.is_some_and(|(from, to)| api_server_reachability::can_reach(context.env, from, to))
}
