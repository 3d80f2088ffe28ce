//! Cluster DNS: the records of a Service, and the queries and answers for its name.
//!
//! Simplified: there are no AAAA, PTR or per-address pod records.
//! Source: kubernetes/dns:docs/specification.md; coredns/coredns:plugin/kubernetes/README.md.

use std::sync::Arc;

use crate::kernel::{Slot, Span, StableSort as _};
use prova_api::service::ServiceType;
use prova_api::{EndpointSlice, ObjectKey, Service, Str};

use crate::node_machine_messages::{DialRequest, ServiceRules, TargetEndpoint};

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct DnsRecord {
    pub name: String,
    /// `A`, `CNAME` or `SRV`.
    pub kind: &'static str,
    /// The record data: an IP address, a canonical name, or a port and a target name.
    pub data: String,
}

/// The result of resolving a Service name.
#[derive(Clone, Debug)]
pub enum DnsAnswer {
    /// The Service at query time, after following aliases.
    Found(Arc<ServiceRules>),
    /// There is no such name (NXDOMAIN).
    NoName,
    /// No DNS server is available.
    NoServer,
    /// The query is in flight or lost.
    Awaited,
}

/// A DNS answer and its source.
#[derive(Clone, Debug)]
pub struct DnsLookupResult {
    pub answer: DnsAnswer,
    /// The remaining time to live.
    pub ttl: Span,
    /// Whether the answer came from the resolver's cache.
    pub is_cached: bool,
    /// The DNS pod that was queried, if a query was sent.
    pub server: Option<Str>,
}

/// A query from a resolver to a cluster DNS pod.
#[derive(Clone, Debug)]
pub struct DnsQuery {
    /// The connection that waits for the answer.
    pub dial: DialRequest,
    /// The resolver's machine.
    pub asker: Slot,
    pub server: TargetEndpoint,
    /// [`DnsAnswer::Awaited`] until the server responds.
    pub answer: DnsAnswer,
    /// Whether a slow server's delay has been applied.
    pub has_waited: bool,
}

/// A Service's fully qualified domain name.
pub fn service_fqdn(service: &ObjectKey) -> String {
    format!("{}.{}.svc.cluster.local", service.name, service.namespace)
}

/// All records of a Service, starting with those for the Service name.
pub fn records<'s>(
    service: &Service,
    slices: impl IntoIterator<Item = &'s Arc<EndpointSlice>>,
) -> Vec<DnsRecord> {
    let (fqdn, spec) = (service_fqdn(&service.metadata.key()), &service.spec);
    let record =
        |name: &str, kind, data: &str| DnsRecord { name: name.into(), kind, data: data.into() };
    // Only named ports have SRV records.
    let srv_record = |(name, protocol, port): (&Str, &Str, i32), host: &str| {
        let protocol = if protocol.is_empty() { "tcp".to_owned() } else { protocol.to_lowercase() };
        let srv_name = format!("_{name}._{protocol}.{fqdn}");
        (!name.is_empty()).then(|| record(&srv_name, "SRV", &format!("{port} {host}")))
    };
    let mut all = Vec::new();
    if spec.kind == ServiceType::ExternalName {
        all.push(record(&fqdn, "CNAME", &spec.external_name));
    } else if spec.is_headless() {
        for slice in slices {
            for endpoint in slice.endpoints.iter().filter(|endpoint| endpoint.conditions.ready) {
                let Some(address) = endpoint.addresses.first() else { continue };
                let host = match endpoint.hostname.as_str() {
                    "" => format!("{}.{fqdn}", address.replace('.', "-")),
                    name => format!("{name}.{fqdn}"),
                };
                all.extend([record(&fqdn, "A", address), record(&host, "A", address)]);
                let ports = slice.ports.iter().map(|port| (&port.name, &port.protocol, port.port));
                all.extend(ports.filter_map(|port| srv_record(port, &host)));
            }
        }
    } else {
        all.push(record(&fqdn, "A", &spec.cluster_ip));
        let ports = spec.ports.iter().map(|port| (&port.name, &port.protocol, port.port));
        all.extend(ports.filter_map(|port| srv_record(port, &fqdn)));
    }
    all.stable_sort_by_key(|record| (record.name != fqdn, record.kind, record.clone()));
    all.dedup();
    all
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::*;
    use prova_api::{Kind, Object};

    fn formatted_records(spec: Value) -> Vec<String> {
        let read = |kind, json| Object::from_json(kind, json).expect("an object");
        let meta = json!({"namespace": "shop", "name": "db"});
        let service = read(Kind::Service, json!({"metadata": meta, "spec": spec}));
        let endpoint = |address: &str, hostname: &str, ready: bool| json!({"addresses": [address], "hostname": hostname, "conditions": {"ready": ready}});
        let endpoints = [endpoint("10.1.0.2", "db-0", true), endpoint("10.1.0.3", "db-1", false)];
        let slice = json!({"endpoints": endpoints, "ports": [{"name": "sql", "port": 5432}]});
        let slice = read(Kind::EndpointSlice, slice);
        let service = service.as_kind::<Service>().expect("a Service");
        let line = |record: &DnsRecord| format!("{} {} {}", record.name, record.kind, record.data);
        let all = records(service, slice.as_kind::<EndpointSlice>());
        all.iter().map(|record| line(record).replace(".shop.svc.cluster.local", "")).collect()
    }

    #[test]
    fn records_cover_cluster_ip_headless_and_external_name_services() {
        let ports = json!([{"name": "sql", "port": 80}]);
        let normal = formatted_records(json!({"clusterIP": "10.96.0.7", "ports": ports}));
        assert_eq!(normal, ["db A 10.96.0.7", "_sql._tcp.db SRV 80 db"]);
        let headless = formatted_records(json!({"clusterIP": "None", "ports": ports}));
        assert_eq!(
            headless,
            ["db A 10.1.0.2", "db-0.db A 10.1.0.2", "_sql._tcp.db SRV 5432 db-0.db"]
        );
        let alias =
            formatted_records(json!({"type": "ExternalName", "externalName": "db.example.com"}));
        assert_eq!(alias, ["db CNAME db.example.com"]);
    }
}
