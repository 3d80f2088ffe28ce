//! Cluster DNS: the records of a Service, and the queries and answers for its name.
//!
//! Simplified: there are no records for IPv6, none that lead from an address back to a name, and none of
//! pods by their addresses.
//! Source: kubernetes/dns:docs/specification.md; coredns/coredns:plugin/kubernetes/README.md.

use std::sync::Arc;

use crate::api::service::ServiceType;
use crate::api::{EndpointSlice, ObjectKey, Service, Str};
use crate::kernel::{Slot, Span};

use super::node_machine_messages::{Dial, ServiceRules, Target};

/// One record.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Record {
    /// What is asked for.
    pub name: String,
    /// `A`, `CNAME` or `SRV`.
    pub kind: &'static str,
    /// An address, another name, or a port and a name.
    pub data: String,
}

/// What comes of asking for a Service's name.
#[derive(Clone, Debug)]
pub enum Answer {
    /// The Service as it was then, or the one that its aliases lead to.
    Found(Arc<ServiceRules>),
    /// There is no such name (NXDOMAIN).
    NoName,
    /// There is nobody to ask.
    NoServer,
    /// The question is on its way, or lost.
    Awaited,
}

/// An answer, and where it comes from.
#[derive(Clone, Debug)]
pub struct Lookup {
    /// The answer.
    pub answer: Answer,
    /// How long it still holds.
    pub ttl: Span,
    /// Whether the resolver had it already.
    pub is_cached: bool,
    /// The pod that was asked, where questions travel.
    pub server: Option<Str>,
}

/// A resolver asks a pod of the cluster's DNS.
#[derive(Clone, Debug)]
pub struct Query {
    /// The connection that waits for the answer.
    pub dial: Dial,
    /// The resolver's machine.
    pub asker: Slot,
    /// The pod.
    pub server: Target,
    /// What it says; [`Answer::Awaited`] on the way there.
    pub answer: Answer,
    /// Whether a slow pod has had its time for it.
    pub has_waited: bool,
}

/// The whole name of a Service.
#[must_use]
pub fn name_of(service: &ObjectKey) -> String {
    format!("{}.{}.svc.cluster.local", service.name, service.namespace)
}

/// All records of a Service with these slices: those of its own name first.
#[must_use]
pub fn records<'s>(
    service: &Service,
    slices: impl IntoIterator<Item = &'s Arc<EndpointSlice>>,
) -> Vec<Record> {
    let (own, spec) = (name_of(&service.metadata.key()), &service.spec);
    let record =
        |name: &str, kind, data: &str| Record { name: name.into(), kind, data: data.into() };
    // Only a port with a name has a record.
    let of_port = |(name, protocol, port): (&Str, &Str, i32), host: &str| {
        let protocol = if protocol.is_empty() { "tcp".to_owned() } else { protocol.to_lowercase() };
        let asked = format!("_{name}._{protocol}.{own}");
        (!name.is_empty()).then(|| record(&asked, "SRV", &format!("{port} {host}")))
    };
    let mut all = Vec::new();
    if spec.kind == ServiceType::ExternalName {
        all.push(record(&own, "CNAME", &spec.external_name));
    } else if spec.is_headless() {
        for slice in slices {
            for end in slice.endpoints.iter().filter(|end| end.conditions.ready) {
                let Some(address) = end.addresses.first() else { continue };
                let host = match end.hostname.as_str() {
                    "" => format!("{}.{own}", address.replace('.', "-")),
                    name => format!("{name}.{own}"),
                };
                all.extend([record(&own, "A", address), record(&host, "A", address)]);
                let ports = slice.ports.iter().map(|it| (&it.name, &it.protocol, it.port));
                all.extend(ports.filter_map(|port| of_port(port, &host)));
            }
        }
    } else {
        all.push(record(&own, "A", &spec.cluster_ip));
        let ports = spec.ports.iter().map(|it| (&it.name, &it.protocol, it.port));
        all.extend(ports.filter_map(|port| of_port(port, &own)));
    }
    all.sort_by_key(|it| (it.name != own, it.kind, it.clone()));
    all.dedup();
    all
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::*;
    use crate::api::{Kind, Object};

    fn lines(spec: Value) -> Vec<String> {
        let read = |kind, json| Object::from_json(kind, json).expect("an object");
        let meta = json!({"namespace": "shop", "name": "db"});
        let service = read(Kind::Service, json!({"metadata": meta, "spec": spec}));
        let end = |address: &str, hostname: &str, ready: bool| json!({"addresses": [address], "hostname": hostname, "conditions": {"ready": ready}});
        let ends = [end("10.1.0.2", "db-0", true), end("10.1.0.3", "db-1", false)];
        let slice = json!({"endpoints": ends, "ports": [{"name": "sql", "port": 5432}]});
        let slice = read(Kind::EndpointSlice, slice);
        let service = service.as_kind::<Service>().expect("a Service");
        let line = |it: &Record| format!("{} {} {}", it.name, it.kind, it.data);
        let all = records(service, slice.as_kind::<EndpointSlice>());
        all.iter().map(|it| line(it).replace(".shop.svc.cluster.local", "")).collect()
    }

    #[test]
    fn a_name_stands_for_one_address_for_the_ready_pods_or_for_another_name() {
        let ports = json!([{"name": "sql", "port": 80}]);
        let usual = lines(json!({"clusterIP": "10.96.0.7", "ports": ports}));
        assert_eq!(usual, ["db A 10.96.0.7", "_sql._tcp.db SRV 80 db"]);
        let headless = lines(json!({"clusterIP": "None", "ports": ports}));
        assert_eq!(
            headless,
            ["db A 10.1.0.2", "db-0.db A 10.1.0.2", "_sql._tcp.db SRV 5432 db-0.db"]
        );
        let alias = lines(json!({"type": "ExternalName", "externalName": "db.example.com"}));
        assert_eq!(alias, ["db CNAME db.example.com"]);
    }
}
